//! Prints results and progress. A closed pipe is no error, because the launcher must still clean up after itself.

use std::fmt::Display;
use std::io::{self, IsTerminal as _, Write as _};

/// The width of a standard terminal.
const COLUMNS: usize = 80;

/// Prints a result to standard output.
pub fn print(text: impl Display) {
    let _ = writeln!(io::stdout(), "{text}");
}

/// Prints progress to standard error, unless `QUIET` is set.
pub fn say(text: impl Display) {
    if std::env::var_os("QUIET").is_none_or(|value| value.is_empty()) {
        print_message(&text.to_string());
    }
}

/// Prints an error to standard error.
pub fn error(text: impl Display) {
    print_message(&format!("error: {text}"));
}

/// Prints to standard error. A terminal would break a long line in the middle of a word, so it gets wrapped lines.
fn print_message(text: &str) {
    let mut stderr = io::stderr().lock();
    for line in text.split('\n') {
        let line = if stderr.is_terminal() { wrap_prose(line) } else { line.to_owned() };
        let _ = writeln!(stderr, "{line}");
    }
}

/// Wraps a line between words. A line with a command stays whole, so that it can be copied.
fn wrap_prose(line: &str) -> String {
    if line.starts_with(' ') || line.contains(" --") {
        return line.to_owned();
    }

    let options = textwrap::Options::new(COLUMNS)
        .break_words(false)
        .word_separator(textwrap::WordSeparator::AsciiSpace)
        .word_splitter(textwrap::WordSplitter::NoHyphenation);
    textwrap::fill(line, options)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wraps_prose_but_not_paths_or_commands() {
        let path = "/a-folder".repeat(10);
        assert_eq!(wrap_prose(&format!("See {path} for more.")), format!("See\n{path}\nfor more."));

        for command in [format!("  export PATH={path}"), format!("To stop: scripts/demo --stop --dir {path}")] {
            assert_eq!(wrap_prose(&command), command);
        }
    }
}
