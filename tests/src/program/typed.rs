//! Runs shell-style command lines in a user's working directory. With these helpers, a scenario test reads like a
//! terminal session.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use serde_json::Value;

use super::{Person, RunResult, Running};

impl Person {
    /// Returns the user's working directory, creating it if needed.
    pub fn folder(&self) -> PathBuf {
        let folder = self.folder.clone().unwrap_or_else(|| self.home.join("files"));
        fs::create_dir_all(&folder).expect("the folder is writable");
        folder
    }

    /// Returns a copy of this user that works in a subdirectory of the current working directory.
    #[must_use]
    pub fn inside(&self, folder: &str) -> Self {
        Self { folder: Some(self.folder().join(folder)), ..self.clone() }
    }

    /// Writes a file in the user's working directory.
    pub fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        let path = self.folder().join(name);
        fs::create_dir_all(path.parent().expect("the path has a parent")).expect("the folder is writable");
        fs::write(path, content).expect("the folder is writable");
    }

    /// Reads a file in the user's working directory.
    #[track_caller]
    pub fn read(&self, name: &str) -> String {
        let path = self.folder().join(name);
        fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
    }

    /// Runs the program to completion with `--json`, in the user's working directory. `line` holds the arguments as
    /// typed in a shell, so quote arguments that contain spaces.
    pub fn run_line(&self, line: &str) -> RunResult {
        RunResult::retry_unknown_outcome(|| {
            RunResult::new(
                self.command_line(&[line]),
                self.command_from_line(line).output().expect("the program starts"),
            )
        })
    }

    /// Starts the program in the background with the shell-style arguments in `line`.
    pub fn start_line(&self, line: &str) -> Running {
        Running {
            command: self.command_line(&[line]),
            child: self.command_from_line(line).spawn().expect("the program starts"),
        }
    }

    fn command_from_line(&self, line: &str) -> Command {
        let args = split_args(line);
        let mut command = self.command(&args.iter().map(String::as_str).collect::<Vec<_>>());
        command.current_dir(self.folder());
        command
    }
}

impl RunResult {
    /// Returns the value of `field` for each item in the JSON array named `list`. The values are returned in order, as
    /// strings. The field can be a path, as in `column("enrollments", "person/username")`.
    #[track_caller]
    pub fn column(self, list: &str, field: &str) -> Vec<String> {
        let printed = self.json();
        let rows = printed[list].as_array().unwrap_or_else(|| panic!("there is no list `{list}` in {printed}"));
        let text = |row: &Value| match row.pointer(&format!("/{field}")) {
            Some(Value::String(text)) => text.clone(),
            Some(value) => value.to_string(),
            None => panic!("there is no `{field}` in {row}"),
        };
        rows.iter().map(text).collect()
    }
}

/// Splits a line into arguments like a shell, honoring single and double quotes.
fn split_args(line: &str) -> Vec<String> {
    let mut args = Vec::new();
    let mut word: Option<String> = None;
    let mut open_quote = None;
    for ch in line.chars() {
        match open_quote {
            Some(open) if open == ch => open_quote = None,
            None if ch == '"' || ch == '\'' => {
                open_quote = Some(ch);
                word.get_or_insert_default();
            }
            None if ch.is_whitespace() => args.extend(word.take()),
            _ => word.get_or_insert_default().push(ch),
        }
    }
    assert!(open_quote.is_none(), "a quotation mark is not closed: {line}");
    args.extend(word);
    args
}

#[cfg(test)]
mod tests {
    use super::split_args;

    #[test]
    fn splits_arguments_like_a_shell() {
        assert_eq!(split_args("item list  cs101"), ["item", "list", "cs101"]);
        assert_eq!(split_args(r#"--title "It's over" --body='a b' '' "#), ["--title", "It's over", "--body=a b", ""]);
    }
}
