//! Finds the tests in a C file.

use std::collections::BTreeSet;

use super::is_named_as_test;
use super::tokens::{skip_brackets, tokens};
use crate::bundle::test_files::file_name;

/// The macros with which minunit, Acutest and utest.h supply a `main` that returns the result.
const MAIN_MACROS: [&str; 3] = ["RUN_TESTS", "TEST_LIST", "UTEST_MAIN"];

/// The library that a C test file uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CLibrary {
    /// Each `RUN_TEST(name)` is a test.
    Unity,
    /// Each `Test(suite, name)` is a test.
    Criterion,
    /// The program is one test, which passes if it exits with 0.
    Check,
    /// The program is one test, and needs no library.
    Plain,
}

/// A test file that is built into a program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Program {
    pub library: CLibrary,
    pub tests: Vec<String>,
}

impl Program {
    /// Returns `None` if the file is no test program.
    pub fn read(path: &str, text: &str) -> Option<Self> {
        let includes = |header: &str| text.lines().any(|line| line.contains("#include") && line.contains(header));
        let libraries =
            [("criterion/", CLibrary::Criterion), ("unity.h", CLibrary::Unity), ("<check.h>", CLibrary::Check)];
        let library = libraries.into_iter().find(|(header, _)| includes(header)).map_or(CLibrary::Plain, |it| it.1);
        let tokens = tokens(text);

        if library == CLibrary::Criterion {
            let tests = criterion_tests(&tokens);
            return (!tests.is_empty()).then_some(Self { library, tests });
        }

        let whole = vec![file_name(path).trim_end_matches(".c").to_owned()];
        let Some(main) = tokens.windows(2).rposition(|pair| pair == ["main", "("]) else {
            let has_macro = tokens.iter().any(|token| MAIN_MACROS.contains(token));
            return (has_macro && is_named_as_test(path)).then_some(Self { library: CLibrary::Plain, tests: whole });
        };

        let tests = match library {
            CLibrary::Unity => unity_tests(&tokens),
            CLibrary::Plain if !is_named_as_test(path) => return None,
            // Such a program would pass whatever the student submits, or is the student's to write.
            _ if !can_fail(&tokens, main) || includes("CUnit") || path.contains("student_test") => Vec::new(),
            _ => whole,
        };
        Some(Self { library, tests })
    }
}

fn criterion_tests(mut rest: &[&str]) -> Vec<String> {
    let mut tests = Vec::new();
    while !rest.is_empty() {
        let ["Test", "(", suite, ",", name, "," | ")", ..] = rest else {
            rest = &rest[1..];
            continue;
        };

        let after = skip_brackets(&rest[1..]);
        if !rest[..rest.len() - after.len()].windows(3).any(|option| option == ["disabled", "=", "true"]) {
            tests.push(format!("{suite}::{name}"));
        }
        rest = after;
    }
    tests
}

/// Returns the tests that `main` runs, except for those that begin with `TEST_IGNORE`.
fn unity_tests(tokens: &[&str]) -> Vec<String> {
    let mut ignored = BTreeSet::new();
    let mut tests = Vec::new();

    for at in 0..tokens.len() {
        match tokens[at..] {
            ["RUN_TEST", "(", name, ..] => tests.push(name),
            [name, "(", "void", ")", "{", first, ..] | [name, "(", ")", "{", first, ..]
                if first.starts_with("TEST_IGNORE") =>
            {
                ignored.insert(name);
            }
            _ => {}
        }
    }

    // Inserting also drops a test that is run twice.
    tests.into_iter().filter(|name| ignored.insert(*name)).map(str::to_owned).collect()
}

/// Returns true if a program can stop with an error, or the exit code of its `main` depends on what happened.
fn can_fail(tokens: &[&str], main: usize) -> bool {
    let body = skip_brackets(&tokens[main + 1..]);
    let body = &body[..body.len() - skip_brackets(body).len()];
    let is_result =
        |words: &[&str]| words[0] == "return" && !matches!(words[1..], ["0" | "EXIT_SUCCESS", ";"] | ["(", "0"]);

    let stops = |call: &[&str]| match call {
        ["assert" | "abort", "(", _] => true,
        // `int` begins a declaration of the function.
        ["exit", "(", code] => !matches!(*code, "0" | "EXIT_SUCCESS" | "int"),
        _ => false,
    };

    tokens.windows(3).any(stops) || body.windows(3).any(is_result)
}
