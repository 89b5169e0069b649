//! Finds the compiler's errors about a student's own files in the output of a script that wrote no report.
//!
//! The rest of that output is for staff, because it may quote hidden tests. Code is quoted from the submission itself.

use std::collections::BTreeSet;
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

/// The formats of errors. Each captures the `file`, the `line` and the `message`.
const FORMATS: [&str; 8] = [
    // GCC, Clang, javac, Kotlin and Swift.
    r"^[ \t]*(?:\[javac\] )?(?<file>[^:\n]+):(?<line>\d+):(?:\d+:)? (?:fatal )?error: (?<message>.+(?:\n.*\n.*\n +symbol: .+)?)",
    // Maven.
    r"^\[ERROR\] (?<file>[^:\n]+):\[(?<line>\d+),\d+\] (?<message>.+)",
    // Python.
    r#"^ *File "(?<file>[^"\n]+)", line (?<line>\d+)\n(?:    .*\n)*(?<message>(?:Syntax|Indentation|Tab)Error: .+)"#,
    // Rust.
    r"^error(?:\[E\d+\])?: (?<message>.+)\n *--> (?<file>[^:\n]+):(?<line>\d+):",
    // Go.
    r"^(?<file>[^:\s]+\.go):(?<line>\d+):\d+: (?<message>.+)",
    // Node.js and Mocha.
    r"^(?: *Exception during run: )?(?:file://)?(?<file>[^:\n]+):(?<line>\d+)\n.*\n.*\n\n?(?<message>SyntaxError: .+)",
    // Jest.
    r"^ *SyntaxError: (?<file>[^:\n]+): (?<message>.+) \((?<line>\d+):\d+\)",
    // TypeScript and C#.
    r"^(?<file>[^(\n]+)\((?<line>\d+),\d+\): error (?<message>.+)",
];
static ERRORS: LazyLock<[Regex; 8]> =
    LazyLock::new(|| FORMATS.map(|format| Regex::new(&format!("(?m){format}")).expect("the regex is valid")));

/// An error in a compiler's output.
struct CompilerError<'a> {
    file: &'a str,
    line: usize,
    message: String,
}

/// Returns the errors of a failed run that concern the files in the folder `submission`. It is empty if there are none.
pub fn compiler_errors(outcome: &Outcome, bundle: &Bundle, submission: &Path) -> String {
    let output = match outcome {
        Outcome::Failed { reason, output } if !tools::is_missing_something(reason) => output,
        _ => return String::new(),
    };

    let Ok(folder) = Folder::open(submission) else { return String::new() };
    select(&without_escapes(output), &own_files(&folder, bundle), |path| read(&folder, path))
}

/// Explains why a submission didn't build, given that the solution does. It is empty if `output` has no known error.
pub(crate) fn build_errors(output: &str, bundle: &Bundle, submission: &Path) -> String {
    let Ok(folder) = Folder::open(submission) else { return String::new() };
    let errors = select(output, &own_files(&folder, bundle), |path| read(&folder, path));

    let hides_tests = bundle.visibility_patterns().next().is_some();
    if errors.is_empty() && !hides_tests { in_tests(output) } else { errors }
}

/// Returns the lines of `output` that name a place in the submission. They stand in for errors of an unknown format.
pub(crate) fn lines_about(output: &str, bundle: &Bundle, submission: &Path) -> String {
    Folder::open(submission).map(|folder| in_any_language(output, &own_files(&folder, bundle))).unwrap_or_default()
}

fn own_files(submission: &Folder, bundle: &Bundle) -> Vec<String> {
    let tests = if bundle.contract.project().is_some() {
        bundle.restored_files()
    } else {
        bundle.files.replacing(Layout::Repository)
    };
    let mut own = submission.file_paths().unwrap_or_default();
    own.retain(|path| !tests.iter().any(|test| file_name(test) == file_name(path)));
    own
}

fn read(folder: &Folder, path: &str) -> Vec<u8> {
    folder.read(path, MAX_TEXT_BYTES).ok().flatten().unwrap_or_default()
}

fn clip(text: &str) -> &str {
    &text[..text.floor_char_boundary(MAX_LINE_BYTES)]
}

fn parse(output: &str) -> Vec<CompilerError<'_>> {
    let mut errors = Vec::new();
    for groups in ERRORS.iter().flat_map(|format| format.captures_iter(output).flatten()).take(MAX_READ) {
        let part = |name: &str| groups.name(name).map_or("", |group| group.as_str());
        let Ok(line) = part("line").parse::<usize>() else { continue };

        // javac names a missing symbol three lines below the message.
        let words: Vec<&str> =
            part("message").lines().step_by(3).map(|it| it.trim().trim_start_matches("symbol:").trim()).collect();
        errors.push(CompilerError { file: part("file"), line, message: clip(&words.join(": ")).to_owned() });
    }
    errors
}

/// Joins the first few different errors.
fn join(errors: impl Iterator<Item = String>) -> String {
    let mut shown = Vec::new();
    for error in errors {
        if !shown.contains(&error) {
            shown.push(error);
        }
        if shown.len() == MAX_ERRORS {
            break;
        }
    }
    shown.join("\n")
}

/// Returns the errors in the files `own`, each with its line of code.
fn select(output: &str, own: &[String], read: impl Fn(&str) -> Vec<u8>) -> String {
    join(parse(output).into_iter().filter_map(|CompilerError { file, line, message }| {
        let named = own.iter().filter(|path| file_name(path) == file_name(file));
        let path = named.max_by_key(|path| file.ends_with(path.as_str()))?;

        let source = String::from_utf8_lossy(&read(path)).into_owned();
        let code = source.lines().nth(line.saturating_sub(1)).unwrap_or_default().trim();
        Some(format!("{path}:{line}: error: {message}\n    {}", clip(code)))
    }))
}

/// Returns the errors in the tests' own code, such as a call of a missing function. It quotes none of that code.
fn in_tests(output: &str) -> String {
    let of_compiler = parse(output).into_iter().map(|error| error.message);
    let of_linker =
        output.lines().filter_map(|line| Some(clip(&line[line.find("undefined reference to ")?..]).to_owned()));

    let errors = join(of_compiler.chain(of_linker));
    if errors.is_empty() {
        return errors;
    }
    format!("The tests don't compile with your code. Check your names and types.\n{errors}")
}

/// Returns the lines that name a place in one of the files `own`, as in `a.rb:3` or `a.pl line 3`.
fn in_any_language(output: &str, own: &[String]) -> String {
    let names: BTreeSet<&str> = own.iter().map(|path| file_name(path)).collect();
    let names_place = |line: &&str| {
        let words = line.split(|c: char| c.is_whitespace() || "/:()[],\"'".contains(c));
        let words: Vec<&str> = words.filter(|word| !matches!(*word, "" | "line" | "on")).collect();
        words.windows(2).any(|pair| names.contains(pair[0]) && pair[1].trim_end_matches('.').parse::<u32>().is_ok())
    };

    let lines = output.lines().filter(|line| !line.contains("warning") && !line.contains("note:"));
    join(lines.filter(names_place).map(|line| clip(line.trim()).to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shows_only_errors_in_own_files() {
        let own = ["a.c", "src/A.java", "a.py", "src/a.rs", "a.go", "a.js", "a.ts"].map(String::from);
        for (output, expected) in [
            ("/autograder/submission/a.c:2:5: error: no ';'\n 2 | secret", "a.c:2: error: no ';'\n    two"),
            ("A.java:1: error: not found\nsecret\n^\n  symbol:   x", "src/A.java:1: error: not found: x\n    one"),
            ("[ERROR] /w/A.java:[1,2] no\n[ERROR] /w/A.java:[1,2] no", "src/A.java:1: error: no\n    one"),
            ("  File \"a.py\", line 1\n    x\n    ^\nSyntaxError: no", "a.py:1: error: SyntaxError: no\n    one"),
            ("error[E0425]: no `x`\n --> src/a.rs:2:5\n  |", "src/a.rs:2: error: no `x`\n    two"),
            ("# hw\n./a.go:1:7: undefined: x", "a.go:1: error: undefined: x\n    one"),
            ("/w/a.js:1\nx +;\n   ^\n\nSyntaxError: no", "a.js:1: error: SyntaxError: no\n    one"),
            ("    SyntaxError: /w/a.js: Unexpected token (2:4)", "a.js:2: error: Unexpected token\n    two"),
            ("a.ts(1,5): error TS1005: no", "a.ts:1: error: TS1005: no\n    one"),
            ("tests.c:1:1: error: secret\na.c:1:1: warning: unused", ""),
        ] {
            assert_eq!(select(output, &own, |_| b"one\ntwo".to_vec()), expected);
        }
    }

    #[test]
    fn errors_in_tests_quote_no_code() {
        let errors =
            in_tests("t.c:9:1: error: too few arguments\n 9 | secret\nt.c:(.text): undefined reference to `f'");

        assert!(errors.ends_with("types.\ntoo few arguments\nundefined reference to `f'"), "{errors}");
        assert_eq!(in_tests("secret"), "");
    }

    #[test]
    fn unknown_format_is_found_by_its_place() {
        let output = "secret a.rb\n/w/a.rb:3: syntax error\ntest.rb:1: secret\nsyntax error at a.pl line 2, near";
        let own = ["lib/a.rb", "a.pl"].map(String::from);

        assert_eq!(in_any_language(output, &own), "/w/a.rb:3: syntax error\nsyntax error at a.pl line 2, near");
    }
}
