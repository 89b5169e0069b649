//! Finds the compiler's errors about a student's own files in the output of a script that wrote no report.
//!
//! The rest of that output is for staff, because it may quote hidden tests. Code is quoted from the submission itself.

use std::path::Path;
use std::sync::LazyLock;

use fancy_regex::Regex;
use lectern_bundle::test_files::{Layout, file_name};

use crate::contracts::MAX_TEXT_BYTES;
use crate::contracts::formats::without_escapes;
use crate::safe_folder::Folder;
use crate::{Bundle, Outcome, tools};

/// The numbers of errors that are read, and that are shown.
const MAX_READ: usize = 200;
const MAX_ERRORS: usize = 5;
const MAX_LINE_BYTES: usize = 200;

/// The errors of GCC, Clang and javac; of Maven; and of Python. Each captures the file, the line and the message.
static ERROR: LazyLock<Regex> = LazyLock::new(|| {
    let patterns = [
        r"^[ \t]*(?:\[javac\] )?([^:\n]+):(\d+):(?:\d+:)? (?:fatal )?error: (.+(?:\n.*\n.*\n +symbol: .+)?)",
        r"^\[ERROR\] ([^:\n]+):\[(\d+),\d+\] (.+)",
        r#"^ *File "([^"\n]+)", line (\d+)\n(?:    .*\n)*((?:Syntax|Indentation|Tab)Error: .+)"#,
    ];
    Regex::new(&format!("(?m){}", patterns.join("|"))).expect("the regex is valid")
});

/// Returns the errors of a failed run that concern the files in the folder `submission`. It is empty if there are none.
pub fn compiler_errors(outcome: &Outcome, bundle: &Bundle, submission: &Path) -> String {
    let output = match outcome {
        Outcome::Failed { reason, output } if !tools::is_missing_something(reason) => output,
        _ => return String::new(),
    };

    let Ok(folder) = Folder::open(submission) else { return String::new() };
    let tests = bundle.files.replacing(Layout::Repository);
    let mut own = folder.file_paths().unwrap_or_default();
    own.retain(|path| !tests.iter().any(|test| file_name(test) == file_name(path)));

    let read = |path: &str| folder.read(path, MAX_TEXT_BYTES).ok().flatten().unwrap_or_default();
    select(&without_escapes(output), &own, read)
}

fn select(output: &str, own: &[String], read: impl Fn(&str) -> Vec<u8>) -> String {
    let clip = |text: &str| text[..text.floor_char_boundary(MAX_LINE_BYTES)].to_owned();
    let mut errors = Vec::new();

    for groups in ERROR.captures_iter(output).flatten().take(MAX_READ) {
        let parts: Vec<&str> = groups.iter().skip(1).flatten().map(|group| group.as_str()).collect();
        let [path, line, message] = parts[..] else { continue };
        let named = own.iter().filter(|file| file_name(file) == file_name(path));
        let Some(file) = named.max_by_key(|file| path.ends_with(file.as_str())) else { continue };
        let Ok(line) = line.parse::<usize>() else { continue };

        // javac names a missing symbol three lines below the message.
        let words: Vec<&str> =
            message.lines().step_by(3).map(|it| it.trim().trim_start_matches("symbol:").trim()).collect();
        let source = String::from_utf8_lossy(&read(file)).into_owned();
        let code = source.lines().nth(line.saturating_sub(1)).unwrap_or_default().trim();
        let error = format!("{file}:{line}: error: {}\n    {}", clip(&words.join(": ")), clip(code));
        if errors.len() < MAX_ERRORS && !errors.contains(&error) {
            errors.push(error);
        }
    }
    errors.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shows_only_errors_in_own_files() {
        let own = ["a.c", "src/A.java", "a.py"].map(String::from);
        for (output, expected) in [
            ("/autograder/submission/a.c:2:5: error: no ';'\n 2 | secret", "a.c:2: error: no ';'\n    two"),
            ("A.java:1: error: not found\nsecret\n^\n  symbol:   x", "src/A.java:1: error: not found: x\n    one"),
            ("[ERROR] /w/A.java:[1,2] no\n[ERROR] /w/A.java:[1,2] no", "src/A.java:1: error: no\n    one"),
            ("  File \"a.py\", line 1\n    x\n    ^\nSyntaxError: no", "a.py:1: error: SyntaxError: no\n    one"),
            ("tests.c:1:1: error: secret\na.c:1:1: warning: unused", ""),
        ] {
            assert_eq!(select(output, &own, |_| b"one\ntwo".to_vec()), expected);
        }
    }
}
