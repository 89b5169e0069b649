//! Reads `visibility.toml`, which hides tests from students. The runner and the instructor app share this parser.

use std::collections::BTreeMap;

use toml::Spanned;

use crate::bundle::VISIBILITY_FILE;
use crate::session::{Error, Result};
use crate::text;

const VALUES: &str = "after_due_date, after_published, hidden or visible";

/// When students may see a test.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Visibility {
    /// Immediately.
    #[default]
    Visible,
    /// Once nobody in the course can submit any more.
    AfterDueDate,
    /// Once the grade is posted.
    AfterPublished,
    /// Never.
    Hidden,
}

impl Visibility {
    /// Returns Gradescope's name for this visibility.
    pub fn name(self) -> &'static str {
        match self {
            Self::Visible => "visible",
            Self::AfterDueDate => "after_due_date",
            Self::AfterPublished => "after_published",
            Self::Hidden => "hidden",
        }
    }

    /// Parses one of Gradescope's visibility names.
    pub fn from_name(name: &str) -> Option<Self> {
        [Self::Visible, Self::AfterDueDate, Self::AfterPublished, Self::Hidden].into_iter().find(|v| v.name() == name)
    }
}

/// Returns each pattern of tests with its visibility. An error names the line and the valid values.
pub fn parse(source: &str) -> Result<Vec<(String, Visibility)>> {
    let error_at = |offset: usize, problem: &str| {
        let line = source.as_bytes()[..offset.min(source.len())].split(|byte| *byte == b'\n').count();
        Error::local_file(format!("{VISIBILITY_FILE}, line {line}: {}", text::clean(problem)))
    };

    let lines: BTreeMap<String, Spanned<String>> = toml::from_str(source).map_err(|error| {
        let problem = error.message().trim().replace('\n', ", ");
        let advice = format!("Write lines like \"test name\" = \"hidden\", with both in quotes. Use {VALUES}");
        error_at(error.span().map_or(0, |span| span.start), &format!("{problem}. {advice}"))
    })?;

    let mut rules = Vec::new();
    for (pattern, value) in lines {
        let name = value.get_ref();
        let Some(visibility) = Visibility::from_name(name) else {
            return Err(error_at(value.span().start, &format!("`{name}` is not a visibility. Use {VALUES}")));
        };
        rules.push((pattern, visibility));
    }
    Ok(rules)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn error_names_the_line_and_values() {
        assert_eq!(parse("'a*' = 'hidden'").unwrap(), [("a*".to_owned(), Visibility::Hidden)]);

        for mistake in ["b = 'later'", "b = hidden", "b* = 'hidden'", "b.py = 'hidden'", "b = true", "a = 'visible'"] {
            let error = parse(&format!("a = 'hidden'\n\n{mistake}\n")).unwrap_err().to_string();
            assert!(error.starts_with("visibility.toml, line 3: ") && error.ends_with(VALUES), "{error}");
        }
    }
}
