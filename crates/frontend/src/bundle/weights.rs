//! Reads [`POINTS_FILE`], in which an instructor says what tests are worth.

use std::collections::BTreeMap;

use lectern_grading::points;
use serde::Deserialize;
use toml::Value;

use crate::session::{Error, Result};

/// The file with the weights, at the top of a bundle.
pub const POINTS_FILE: &str = "points.toml";
const EXAMPLE: &str = r#"Write lines like "test_big*" = 4 or "bonus*" = { total = 5, extra_credit = true }"#;
/// A test can't be worth more than any assignment.
const MAX_POINTS: f64 = 1e6;

/// What the tests that match one pattern are worth.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Worth {
    Each(i64),
    Together(i64),
}

/// One line of the file. What it leaves out comes from a less specific line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Rule {
    pub pattern: String,
    pub worth: Option<Worth>,
    pub extra_credit: Option<bool>,
    pub all_or_nothing: Option<bool>,
}

/// A line's value as it is written.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct Written {
    points: Option<f64>,
    total: Option<f64>,
    extra_credit: Option<bool>,
    all_or_nothing: Option<bool>,
}

/// The lines of [`POINTS_FILE`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Weights(pub(crate) Vec<Rule>);

impl Weights {
    /// Parses the file's text. An error names the line.
    pub fn parse(text: &str) -> Result<Self> {
        let lines: BTreeMap<String, Value> = toml::from_str(text).map_err(|error| {
            let before = &text.as_bytes()[..error.span().map_or(0, |span| span.start).min(text.len())];
            let line = before.split(|byte| *byte == b'\n').count();
            invalid(&format!("line {line}: {}", error.message().trim()))
        })?;

        let parse = |(pattern, value): (String, Value)| {
            parse_rule(&pattern, value).map_err(|problem| invalid(&format!("`{pattern}`: {}", problem.trim())))
        };
        lines.into_iter().map(parse).collect::<Result<_>>().map(Self)
    }

    /// Returns true if the file is missing or has no lines.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns true if the instructor has asked for all points or none.
    pub fn has_all_or_nothing(&self) -> bool {
        self.0.iter().any(|rule| rule.all_or_nothing == Some(true))
    }
}

/// Returns the refusal of weights for tests that aren't listed as passing or failing.
pub fn without_list() -> Error {
    Error::local_file(format!(
        "{POINTS_FILE} can't change tests that have points of their own, so change those instead. For a script that \
         writes XML or TAP, give your solution"
    ))
}

fn invalid(problem: &str) -> Error {
    Error::local_file(crate::text::clean(&format!("{POINTS_FILE}, {}. {EXAMPLE}", problem.replace('\n', " "))))
}

fn parse_rule(pattern: &str, value: Value) -> std::result::Result<Rule, String> {
    let written = if value.is_table() {
        value.try_into::<Written>()
    } else {
        value.try_into().map(|points| Written { points: Some(points), ..Written::default() })
    };
    let written = written.map_err(|error| error.message().replace("f64", "a number"))?;

    let worth = match (written.points, written.total) {
        (Some(_), Some(_)) => return Err("give either `points` or `total`".into()),
        (Some(each), None) => Some(Worth::Each(to_points(each)?)),
        (None, Some(total)) => Some(Worth::Together(to_points(total)?)),
        (None, None) => None,
    };
    let Written { extra_credit, all_or_nothing, .. } = written;
    Ok(Rule { pattern: pattern.into(), worth, extra_credit, all_or_nothing })
}

fn to_points(number: f64) -> std::result::Result<i64, String> {
    let parsed = points::parse(&format!("{number:.4}")).ok().filter(|_| (0.0..=MAX_POINTS).contains(&number));
    parsed.ok_or_else(|| format!("points must be between 0 and {MAX_POINTS}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mistakes_are_named() {
        for (text, cause) in [
            ("a = 1\nb* = 2", "line 2"),
            ("a = '4'", "`a`: invalid type: string"),
            ("a = -1", "between 0 and"),
            ("a = nan", "between 0 and"),
            ("a = { point = 1 }", "unknown field `point`"),
            ("a = { points = 1, total = 2 }", "either"),
            ("test_a.py = 2", "unknown field `py`"),
        ] {
            let error = Weights::parse(text).unwrap_err().to_string();
            assert!(error.starts_with(POINTS_FILE) && error.contains(cause), "{error}");
        }
    }
}
