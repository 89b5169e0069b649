//! Finds the compiler's errors about a student's own files in the output of a script that wrote no report.
//!
//! The rest of that output is for staff, because it may quote hidden tests. Code is quoted from the submission itself.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::LazyLock;

use fancy_regex::Regex;
use lectern_frontend::bundle::test_files::{Layout, file_name};

use crate::contracts::MAX_TEXT_BYTES;
use crate::contracts::bundle::Bundle;
use crate::outcome::failures::is_missing_something;
use crate::outcome::formats::without_escapes;
use crate::outcome::results::Outcome;
use crate::sandbox::safe_folder::Folder;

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
    r"^error(?:\[E\d+\])?: (?<message>.+)\n *--> (?<file>[^:\n]+):(?<line>\d+):(?:.*\n(?:[ \d]+\|.*\n)*? +\|[ |_-]*\^+[ -]* (?<label>.+))?",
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

/// What tools print if the code doesn't build or load, beside the errors in [`FORMATS`].
const BUILD_FAILURES: [&str; 17] = [
    ": error",
    "\nError: ",
    "error: could not compile",
    "undefined reference",
    "No rule to make target",
    "No such file",
    ": not found",
    "command not found",
    "syntax error",
    "SyntaxError",
    "ImportError",
    "ModuleNotFoundError",
    "Cannot find module",
    "Can't locate",
    "cannot open",
    "cannot load such file",
    "[build failed]",
];
/// The folders of libraries, whose files may have the same names as a student's.
const LIBRARY_FOLDERS: [&str; 4] = ["node_modules/", "site-packages/", "/usr/", "/.cargo/"];

struct CompilerError<'a> {
    file: &'a str,
    line: usize,
    message: String,
}

/// Returns the errors of a failed run that concern the files in the folder `submission`. It is empty if there are none.
pub fn compiler_errors(outcome: &Outcome, bundle: &Bundle, submission: &Path) -> String {
    let output = match outcome {
        Outcome::Failed { reason, output } if !is_missing_something(reason) => output,
        _ => return String::new(),
    };

    let Ok(folder) = Folder::open(submission) else { return String::new() };
    select(&without_escapes(output), &own_files(&folder, bundle), &test_files(bundle), |path| read(&folder, path))
}

/// Explains why a submission didn't build, given that the solution does. It is empty if `output` has no known error.
pub(crate) fn build_errors(output: &str, bundle: &Bundle, submission: &Path) -> String {
    let Ok(folder) = Folder::open(submission) else { return String::new() };
    let errors = select(output, &own_files(&folder, bundle), &test_files(bundle), |path| read(&folder, path));

    if errors.is_empty() && !bundle.hides_tests() { in_tests(output) } else { errors }
}

/// Returns the lines of `output` that name a place in the submission. They stand in for errors of an unknown format.
pub(crate) fn lines_about(output: &str, bundle: &Bundle, submission: &Path) -> String {
    Folder::open(submission).map_or_default(|folder| in_any_language(output, &own_files(&folder, bundle)))
}

/// Returns true if `output` has a sign that some code didn't build or load.
pub(crate) fn shows_failed_build(output: &str) -> bool {
    BUILD_FAILURES.iter().any(|sign| output.contains(sign)) || !parse(output).is_empty()
}

fn test_files(bundle: &Bundle) -> Vec<&str> {
    if bundle.contract.project().is_some() {
        bundle.restored_files()
    } else {
        bundle.files.replacing(Layout::Repository)
    }
}

fn own_files(submission: &Folder, bundle: &Bundle) -> Vec<String> {
    // A script may copy its tests to any folder.
    let is_project = bundle.contract.project().is_some();
    let is_copy =
        |path: &str, test: &str| if is_project { may_be_same(path, test) } else { file_name(path) == file_name(test) };

    let tests = test_files(bundle);
    let mut own = submission.file_paths().unwrap_or_default();
    own.retain(|path| !tests.iter().any(|test| is_copy(path, test)));
    own
}

/// Returns true if one path ends with the other. A compiler's paths start wherever it ran.
fn may_be_same(one: &str, other: &str) -> bool {
    let parts = one.rsplit('/').zip(other.rsplit('/'));
    parts.take_while(|(part, _)| !matches!(*part, "." | "..")).all(|(part, other)| part == other)
}

/// Returns the student's file that a compiler calls `file`. One that was submitted without its folder has moved.
fn own_path<'a>(file: &str, own: &'a [String], tests: &[&str]) -> Option<&'a String> {
    if LIBRARY_FOLDERS.iter().any(|folder| file.contains(folder)) || tests.iter().any(|test| may_be_same(file, test)) {
        return None;
    }

    let mut named = own.iter().filter(|path| file_name(path) == file_name(file));
    let same = named.clone().filter(|path| may_be_same(file, path));
    let best = same.min_by_key(|path| path.len().abs_diff(file.len()));
    if best.is_some() || tests.iter().any(|test| file_name(test) == file_name(file)) {
        return best;
    }
    named.next()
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
        let mut words: Vec<&str> =
            part("message").lines().step_by(3).map(|it| it.trim().trim_start_matches("symbol:").trim()).collect();
        words.extend(groups.name("label").map(|label| label.as_str()));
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
fn select(output: &str, own: &[String], tests: &[&str], read: impl Fn(&str) -> Vec<u8>) -> String {
    join(parse(output).into_iter().filter_map(|CompilerError { file, line, message }| {
        let path = own_path(file, own, tests)?;

        let source = String::from_utf8_lossy(&read(path)).into_owned();
        let code = source.lines().nth(line.saturating_sub(1)).unwrap_or_default().trim();
        Some(format!("{path}:{line}: error: {message}\n    {}", clip(code)))
    }))
}

/// Returns the errors in the tests' own code, such as a call of a missing function. It quotes none of that code.
fn in_tests(output: &str) -> String {
    let of_compiler = parse(output).into_iter().map(|it| format!("{}:{}: {}", clip(it.file), it.line, it.message));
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
            (
                "error: types\n --> src/a.rs:2:5\n  |\n2 | x\n  | ^ not `u8`",
                "src/a.rs:2: error: types: not `u8`\n    two",
            ),
            ("error: secret\n --> week2/a.rs:2:5\n  |", ""),
            ("node_modules/m/a.js:558\nx +;\n   ^\n\nSyntaxError: no", ""),
            ("# hw\n./a.go:1:7: undefined: x", "a.go:1: error: undefined: x\n    one"),
            ("/w/a.js:1\nx +;\n   ^\n\nSyntaxError: no", "a.js:1: error: SyntaxError: no\n    one"),
            ("    SyntaxError: /w/a.js: Unexpected token (2:4)", "a.js:2: error: Unexpected token\n    two"),
            ("a.ts(1,5): error TS1005: no", "a.ts:1: error: TS1005: no\n    one"),
            ("tests.c:1:1: error: secret\na.c:1:1: warning: unused", ""),
        ] {
            assert_eq!(select(output, &own, &["week2/a.rs"], |_| b"one\ntwo".to_vec()), expected);
        }
    }

    #[test]
    fn errors_in_tests_quote_no_code() {
        let errors =
            in_tests("t.c:9:1: error: too few arguments\n 9 | secret\nt.c:(.text): undefined reference to `f'");

        assert!(errors.ends_with("types.\nt.c:9: too few arguments\nundefined reference to `f'"), "{errors}");
        assert_eq!(in_tests("secret"), "");
    }

    #[test]
    fn unknown_format_is_found_by_its_place() {
        let output = "secret a.rb\n/w/a.rb:3: syntax error\ntest.rb:1: secret\nsyntax error at a.pl line 2, near";
        let own = ["lib/a.rb", "a.pl"].map(String::from);

        assert_eq!(in_any_language(output, &own), "/w/a.rb:3: syntax error\nsyntax error at a.pl line 2, near");
    }
}
