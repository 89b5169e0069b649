//! Builds a command that the user can paste into a shell.

use std::fmt;

use lectern_course::settings::Settings;

use crate::ui::settings::flags;

pub(super) struct Line {
    words: Vec<String>,
    /// The text for its standard input.
    input: Option<String>,
}

impl Line {
    /// Starts a line with a subcommand, such as `late set`, and its first argument.
    pub(super) fn new(subcommand: &str, target: &str) -> Self {
        Self { words: vec![subcommand.into(), quote(target)], input: None }
    }

    pub(super) fn word(mut self, word: &str) -> Self {
        self.words.push(quote(word));
        self
    }

    /// Adds `--name=value`. Every flag accepts that form, whatever its value starts with.
    pub(super) fn flag(mut self, name: &str, value: &str) -> Self {
        self.words.push(format!("--{name}={}", quote(value)));
        self
    }

    pub(super) fn reason(self) -> Self {
        self.flag("reason", "undo")
    }

    pub(super) fn input(self, text: String) -> Self {
        Self { input: Some(text), ..self }
    }

    /// Adds the flags that turn `current` into `wanted`. Returns `None` if there are none.
    pub(super) fn settings<T: Settings>(self, current: &T, wanted: &T) -> Option<Self> {
        let flags = flags::differences(current, wanted);
        (!flags.is_empty()).then(|| flags.iter().fold(self, |line, (name, value)| line.flag(name, value)))
    }
}

impl fmt::Display for Line {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.words.join(" "))?;
        let Some(input) = &self.input else { return Ok(()) };

        // The shell would run whatever follows the delimiter, so the text must not contain it as it is printed.
        let input = lectern_frontend::text::clean_body(input);
        let mut delimiter = String::from("END");
        while input.contains(&delimiter) {
            delimiter.push('_');
        }
        write!(f, " <<'{delimiter}'\n{}\n{delimiter}", input.trim_end())
    }
}

fn quote(word: &str) -> String {
    shell_words::quote(word).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_and_texts_never_become_shell_code() {
        let line = Line::new("team set", "cs1").word("Bob's $team").flag("title", "").input("END\n".into());
        assert_eq!(line.to_string(), "team set cs1 'Bob'\\''s $team' --title='' <<'END_'\nEND\nEND_");
    }
}
