//! Finds the results that a submission's own output has torn apart or hidden.
//!
//! This looks only for the tests of the solution's run, so it never changes which tests there are.

use std::collections::{BTreeMap, BTreeSet};

use super::verdicts::is_summary;
use crate::contracts::c::reports_failure;
use crate::outcome::results::Status;

/// The names of the expected tests, each with the number of tests that have it.
pub(super) type Names<'a> = BTreeMap<&'a str, usize>;

const MAX_NAME_BYTES: usize = 500;
const PASSED: [&str; 5] = ["PASSED", "PASS", "OK", "✓", "✔"];
const FAILED: [&str; 6] = ["FAILED", "FAIL", "ERROR", "✗", "✘", "✕"];

/// What the output after a test's name says about the test.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Finding {
    Nothing,
    Result(Status),
    /// The test's verdict can't be told from the submission's output.
    Garbled,
}

/// Returns at most the last `max_bytes` of a line. Output without a line break comes before a result.
pub(super) fn tail(line: &str, max_bytes: usize) -> &str {
    &line[line.ceil_char_boundary(line.len().saturating_sub(max_bytes))..]
}

/// Returns the expected test that a line announces, as in `push... `, and the rest of the line.
pub(super) fn announced<'a>(line: &'a str, expected: &Names) -> Option<(&'a str, &'a str)> {
    let head = &line[..line.floor_char_boundary(MAX_NAME_BYTES)];
    let ends = head.rmatch_indices([' ', '.', ':']).map(|(end, _)| end);
    let is_file = |rest: &str| rest.strip_prefix('.').is_some_and(|it| it.starts_with(char::is_alphanumeric));

    let mut splits = ends.map(|end| line.split_at(end));
    let at_start = splits.find(|(name, rest)| expected.contains_key(*name) && !is_file(rest));
    at_start.or_else(|| {
        let (before, rest) = line.split_once("...")?;
        Some((ending(before.trim_end(), expected)?, rest))
    })
}

/// Returns the longest expected name at the end of `text`.
pub(super) fn ending<'a>(text: &'a str, expected: &Names) -> Option<&'a str> {
    let text = tail(text, MAX_NAME_BYTES);
    text.char_indices().map(|(at, _)| &text[at..]).find(|name| expected.contains_key(*name))
}

/// Finds a test's verdict in the `lines` between its name and the next test. Words such as `lookup ok` count only if
/// the test `has_ended`, and nothing is clearer.
pub(super) fn find_verdict(lines: &[&str], has_ended: bool) -> Finding {
    let mut clear = Vec::new();
    let mut vague = Vec::new();
    for (index, line) in lines.iter().enumerate() {
        let line = without_duration(line).trim_matches([' ', '.', ':', '!', '[', ']', '-']);
        // A summary ends the tests, and may have a verdict of its own. unittest's starts with `Ran`.
        let counts_tests = line.rsplit_once(' ').is_some_and(|(start, _)| {
            is_summary(start) && start.contains(|letter: char| letter == '/' || letter.is_alphabetic())
        });
        if index > 0 && (counts_tests || line.starts_with("Ran ")) && !(clear.is_empty() && vague.is_empty()) {
            break;
        }

        match last_word(line) {
            _ if index > 0 && counts_tests => {}
            Some((Status::Passed, _)) if is_complaint(line) => return Finding::Garbled,
            Some((status, true)) => clear.push(status),
            _ if reports_failure(line) => clear.push(Status::Failed),
            Some((status, false)) => vague.push(status),
            None => {}
        }
    }

    let found = if clear.is_empty() { &vague } else { &clear };
    match found.first() {
        // Some testers report a failure only with a line such as `test 2: output incorrect`.
        None if lines.first().is_some_and(|line| line.ends_with(" incorrect")) => Finding::Result(Status::Failed),
        None if lines.iter().any(|line| explains_failure(line)) => Finding::Result(Status::Failed),
        None => Finding::Nothing,
        Some(first) if found.iter().any(|other| other != first) => Finding::Garbled,
        Some(Status::Passed) if clear.is_empty() && !has_ended => Finding::Garbled,
        Some(status) => Finding::Result(*status),
    }
}

/// Returns true for a verdict with its reason, such as `failed ASSERT n == 1`.
pub(super) fn explains_failure(line: &str) -> bool {
    reports_failure(line) || line.trim_start_matches([' ', '.', ':']).starts_with("failed ")
}

/// Removes a duration in brackets from the end of a line, such as `(2 ms)` or munit's `[ 0.0001 / 0.0002 CPU ]`.
fn without_duration(line: &str) -> &str {
    let Some(unclosed) = line.trim_end().strip_suffix([']', ')']) else { return line };
    let Some((before, inside)) = unclosed.rsplit_once(['[', '(']) else { return line };

    let number = ["ms", "s", "CPU"].into_iter().find_map(|unit| inside.trim_end().strip_suffix(unit));
    let is_numeric = |letter: char| letter.is_ascii_digit() || "<./ ".contains(letter);
    let is_duration = number.is_some_and(|number| !number.is_empty() && number.chars().all(is_numeric));
    if is_duration { before } else { line }
}

/// Returns true for a line such as `expected OK`, whose last word may be a value.
fn is_complaint(line: &str) -> bool {
    let lower = line.to_lowercase();
    reports_failure(line)
        || lower.starts_with("fail")
        || ["expected", "wrong", "should"].iter().any(|it| lower.contains(it))
}

/// Returns the verdict that ends a line, and whether it is alone or in capitals.
fn last_word(line: &str) -> Option<(Status, bool)> {
    let capitals = line.to_ascii_uppercase();
    let word = PASSED.into_iter().chain(FAILED).find(|word| capitals.ends_with(word))?;
    let before = capitals[..line.len() - word.len()].trim_end();

    let is_clear = before.is_empty() || line.ends_with(word);
    if !is_clear && capitals.ends_with("OOK") {
        return None;
    }
    let is_negated = before.ends_with("NOT") || before.ends_with("N'T");
    Some((super::status(PASSED.contains(&word) && !is_negated), is_clear))
}

/// Splits a line such as `push: PASS` before its last word, if that word says that something has passed.
pub(crate) fn split_pass_word(line: &str) -> Option<(&str, &str)> {
    let line = without_duration(line).trim_end_matches([' ', '!', ']']);
    let line = line.strip_suffix('.').unwrap_or(line);
    if last_word(line)?.0 != Status::Passed {
        return None;
    }

    let capitals = line.to_ascii_uppercase();
    let word = PASSED.into_iter().find(|word| capitals.ends_with(word))?;
    Some(line.split_at(line.len() - word.len()))
}

/// Removes each word for passing that ends a line, unless it is among the tests' `own` words.
pub(super) fn without_other_pass_words(output: &str, own: &BTreeSet<&str>) -> String {
    let mut kept = String::new();
    for line in output.lines() {
        let other = split_pass_word(line).filter(|(_, word)| !own.contains(word) && !reports_failure(line));
        kept.extend([other.map_or(line, |(before, _)| before), "\n"]);
    }
    kept
}

/// Starts a new line at each expected TAP result that follows other output.
pub(super) fn separate_tap(output: &str, expected: &Names) -> String {
    let is_expected = |rest: &str| {
        let name = rest.trim_start_matches(|letter: char| letter.is_ascii_digit()).trim().trim_start_matches("- ");
        expected.contains_key(name) || expected.contains_key(format!("Test {rest}").as_str())
    };

    let mut separated = String::new();
    for line in output.lines() {
        let is_tap = ["#", "ok ", "not ok "].iter().any(|start| line.trim_start().starts_with(start));
        let end = if is_tap { "" } else { tail(line, MAX_NAME_BYTES) };
        let result = end.match_indices("ok ").find(|(at, word)| is_expected(&end[at + word.len()..]));

        let noise = result.map_or("", |(at, _)| &line[..line.len() - end.len() + at]);
        let noise = noise.strip_suffix("not ").unwrap_or(noise);
        if !noise.is_empty() {
            separated.extend([noise, "\n"]);
        }
        separated.extend([&line[noise.len()..], "\n"]);
    }
    separated
}
