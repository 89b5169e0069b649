//! Reads lines such as `PASS: push` and `pop ... FAILED`, which many small tools and hand-written test programs print.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use fancy_regex::{Captures, Regex};

use super::reading::{Format, Reading};
use super::{POINT, status};
use crate::Test;

const MAX_LINE_BYTES: usize = 500;
const VERDICT: &str = r"(?:(?<passed>(?i:passed)|PASS|OK|ok|[✓✔])|(?i:failed)|FAIL|[✗✘])";
/// What may follow a result: its duration, or the progress.
const SUFFIX: &str = r"(?: +[\[(]?[<\d./ ]+(?:m?s|%|CPU )[\])]?)?";

/// A verdict before the name, one after it, and one that follows other output in its line.
static FORMS: LazyLock<[Regex; 3]> = LazyLock::new(|| {
    let first = format!(r"^[\[ ]*{VERDICT} *[\]: ][ :-]*(?<name>.+?){SUFFIX}$");
    let last = format!(r"^(?<name>.+?)(?<gap>[ .:\[-]+)(?:{VERDICT}|ERROR)[ \]!.]*{SUFFIX}$");
    let inside = format!(r"(?:(?<passed>PASS)|FAIL)(?:ED)? *[\]:][ :-]*(?<name>.+?){SUFFIX}$");
    [first, last, inside].map(|form| Regex::new(&form).expect("the regex is valid"))
});

/// The words that summaries such as `All 3 tests passed` consist of.
const SUMMARY_WORDS: [&str; 18] = [
    "all",
    "assertions",
    "cases",
    "checks",
    "errors",
    "fail",
    "failed",
    "failures",
    "of",
    "out",
    "pass",
    "passed",
    "result",
    "skipped",
    "some",
    "test",
    "tests",
    "total",
];

/// Reads the verdicts. A name with other output around it is cut down to an `expected` one.
pub(super) fn read(output: &str, expected: &BTreeSet<&str>) -> Reading {
    let mut tests: Vec<Test> = Vec::new();
    let mut is_in_failure = false;

    for line in output.lines() {
        let text = Some(line.trim()).filter(|text| text.len() <= MAX_LINE_BYTES).unwrap_or_default();
        let result = FORMS.iter().find_map(|form| form.captures(text).ok()?);

        if let Some(result) = result.filter(|result| !is_summary(&result["name"]) && !is_sentence(result)) {
            let is_passed = result.name("passed").is_some();
            let name = expected_part(&result["name"], is_passed, expected).unwrap_or(&result["name"]);
            tests.push(Test::new(name, POINT, status(is_passed), if is_passed { "" } else { text }));
            is_in_failure = !is_passed;
        } else if let Some(test) = tests.last_mut().filter(|_| is_in_failure && line.starts_with([' ', '\t'])) {
            test.output.extend(["\n", text]);
        } else {
            is_in_failure = false;
        }
    }
    Reading::new(Format::Verdicts, tests)
}

/// Returns true for the rest of a line that counts tests. `Test 3` names one.
fn is_summary(name: &str) -> bool {
    let name = name.to_lowercase();
    let is_numbered =
        name.strip_prefix("test").is_some_and(|rest| rest.trim_start_matches([' ', '#', '_']).parse::<u32>().is_ok());
    let words: Vec<&str> = name.split(|letter: char| !letter.is_alphabetic()).filter(|word| !word.is_empty()).collect();
    let has_plural = words.iter().any(|word| matches!(*word, "tests" | "cases" | "checks" | "assertions"));
    let has_count = name.contains(|letter: char| letter.is_ascii_digit());

    let is_only_summary = words.iter().all(|word| SUMMARY_WORDS.contains(word));
    let is_counted = (has_plural || has_count) && is_only_summary && !is_numbered;
    is_counted || (has_plural && name.starts_with("all ")) || matches!(name.as_str(), "all" | "test" | "result")
}

/// Returns true for a line such as `config loaded OK`, which any program may log.
fn is_sentence(result: &Captures<str>) -> bool {
    let part = |name: &str| result.name(name).map_or("", |group| group.as_str());
    part("gap") == " " && part("passed").eq_ignore_ascii_case("ok")
}

/// Finds an `expected` name in the name of a result. Other output may come before it, and a failure's reason after it.
fn expected_part<'a>(name: &'a str, is_passed: bool, expected: &BTreeSet<&str>) -> Option<&'a str> {
    let after_noise = name.match_indices(' ').map(|(at, _)| &name[at + 1..]);
    let before_reason = name.rmatch_indices([' ', ':', ',']).map(|(end, _)| &name[..end]).filter(|_| !is_passed);
    std::iter::once(name).chain(before_reason).chain(after_noise).find(|part| expected.contains(part))
}
