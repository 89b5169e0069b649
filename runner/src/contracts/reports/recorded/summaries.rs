//! Tells a line that sums up tests from one that is a test.

use std::sync::LazyLock;

use fancy_regex::Regex;

use super::masks::MAX_LINE_BYTES;
use super::words::{Side, Word, words};

const PLURALS: [&str; 7] = ["tests", "cases", "testcases", "checks", "assertions", "suites", "examples"];
const FAILURES: [&str; 5] = ["fail", "failed", "failure", "failures", "errors"];
/// The names of a verdict on the whole run.
const TOTALS: [&str; 9] = ["all", "everything", "final", "overall", "result", "results", "status", "summary", "total"];
const OTHER_WORDS: [&str; 26] = [
    "and",
    "are",
    "case",
    "completed",
    "done",
    "finished",
    "have",
    "ignored",
    "in",
    "number",
    "of",
    "ok",
    "out",
    "pass",
    "passed",
    "ran",
    "rate",
    "run",
    "score",
    "skipped",
    "some",
    "successfully",
    "suite",
    "test",
    "the",
    "were",
];
const PRAISE: [&str; 5] = ["congrat", "you ", "your ", "everything", "well done"];

/// `3/4`, `3 of 4` or `3 out of 4`.
static FRACTION: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"([0-9]+) ?(?:/|of|out of) ?([0-9]+)").expect("the regex is valid"));
/// A number of failures that isn't 0.
static FAILURE_COUNT: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"(?i)(?:^|[,;] |[a-z] |: )([1-9][0-9]*) (?:tests? )?fail[a-z]*(?:$|[^:a-z])|fail[a-z]*: ([1-9][0-9]*)")
        .expect("the regex is valid")
});

/// A number of tests, as in `5 examples` or `Tests run: 5`. Assertions and suites are something else.
static TEST_COUNT: LazyLock<Regex> = LazyLock::new(|| {
    let noun = "(?:test ?cases?|tests?|cases?|examples?)";
    Regex::new(&format!(r"(?i)\b([0-9]+) {noun}\b(?! fail| suite)|\b(?:tests|examples)(?: run)?: ([0-9]+)"))
        .expect("the regex is valid")
});

/// How much a line looks like a summary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Likeness {
    No,
    /// A test could have this name, as in `all small cases`.
    Maybe,
    /// It is only a word such as `total`, or a number. Its place decides.
    Bare,
    Surely,
}

/// Judges a line by the text beside its `verdict`.
pub(super) fn likeness(verdict: Word) -> Likeness {
    let rest = verdict.rest().to_lowercase();
    let terms: Vec<&str> = rest.split(|letter: char| !letter.is_alphabetic()).filter(|it| !it.is_empty()).collect();
    let has = |known: &[&str]| terms.iter().any(|term| known.contains(term));
    let is_known = |term: &&str| [&PLURALS[..], &FAILURES, &TOTALS, &OTHER_WORDS].iter().any(|it| it.contains(term));
    let has_number = rest.contains(|letter: char| letter.is_ascii_digit());
    let has_only_known = !terms.is_empty() && terms.iter().all(is_known);
    let is_whole = fraction(&rest) == Some(true) || rest.contains("100%");
    let has_no_failures = [" 0 fail", "failed: 0", "failures: 0"].iter().any(|count| rest.contains(count));

    if is_numbered(&rest) {
        Likeness::No
    } else if has_no_failures || (is_whole && terms.is_empty()) || (has_only_known && (has_number || has(&PLURALS))) {
        Likeness::Surely
    } else if has_only_known || rest.parse::<u32>().is_ok() {
        Likeness::Bare
    } else if is_whole || has(&PLURALS) || PRAISE.iter().any(|praise| rest.contains(praise)) {
        Likeness::Maybe
    } else {
        Likeness::No
    }
}

/// Returns true for a name such as `test 3.1` or `test case #2`.
fn is_numbered(name: &str) -> bool {
    let labels = ["test case", "testcase", "test", "case", "check"];
    let number = labels.into_iter().find_map(|label| name.strip_prefix(label)).unwrap_or_default();
    number.trim_start_matches([' ', '#', '_']).starts_with(|letter: char| letter.is_ascii_digit())
}

/// Returns whether the first fraction in a text is whole, if there is one.
pub(super) fn fraction(text: &str) -> Option<bool> {
    let numbers = FRACTION.captures(text).ok()??;
    Some(numbers.get(1)?.as_str() == numbers.get(2)?.as_str())
}

/// Returns true if a line counts tests, such as `3 of 4 tests passed`.
pub(super) fn counts_tests(line: &str) -> bool {
    let verdict = words(line).find(|word| word.says_passed() || word.says_failed());
    let whole = Word { before: line, text: "", after: "" };
    likeness(verdict.unwrap_or(whole)) == Likeness::Surely
}

/// Returns the number of failures that a summary states.
pub(super) fn failure_count(line: &str) -> usize {
    numbers(&FAILURE_COUNT, line).max().unwrap_or(0)
}

/// Returns the number of tests, if a line is a summary that states it.
pub(super) fn test_count(line: &str) -> Option<usize> {
    let count = numbers(&TEST_COUNT, line).max().filter(|count| *count > 0)?;
    // unittest and others add their duration.
    let summary = line.split(" in ").next().unwrap_or(line);
    counts_tests(summary).then_some(count)
}

fn numbers(form: &Regex, line: &str) -> impl Iterator<Item = usize> {
    let found = form.captures_iter(line).flatten();
    found.filter_map(|found| found.get(1).or(found.get(2))?.as_str().parse().ok())
}

/// Returns true for a line such as `test_add failed`. One such as `connection failed` may be the program's own log.
pub(crate) fn names_failed_test(line: &str) -> bool {
    let is_verdict = |word: Word| {
        let is_failure = word.says_failed() && (word.is_mark() || word.text.eq_ignore_ascii_case("failed"));
        is_failure && word.side() != Side::Middle && word.name().to_lowercase().contains("test")
    };
    line.len() <= MAX_LINE_BYTES && words(line).any(is_verdict) && !counts_tests(line)
}

/// Returns true if a line that isn't counted has the tests' own `verdict`, and doesn't read as a summary.
pub(crate) fn resembles_test(line: &str, verdict: &str) -> bool {
    words(line).any(|word| word.text == verdict && word.side() != Side::Alone && likeness(word) == Likeness::No)
}
