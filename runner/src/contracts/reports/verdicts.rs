//! Reads lines such as `PASS: push` and `pop ... FAILED`, which many small tools and hand-written test programs print.

use std::sync::LazyLock;

use fancy_regex::Regex;

use super::reading::{Format, Reading};
use super::{POINT, status};
use crate::{Status, Test};

const MAX_LINE_BYTES: usize = 500;
const VERDICT: &str = r"(?:(?<passed>(?i:passed)|PASS|OK|ok|[✓✔])|(?i:failed)|FAIL|ERROR|[✗✘])";
/// What may follow a result: its duration, or the progress.
const SUFFIX: &str = r"(?: +[\[(]?[<\d. ]+(?:m?s|%)[\])]?)?";

static FORMS: LazyLock<[Regex; 2]> = LazyLock::new(|| {
    let first = format!(r"^[\[ ]*{VERDICT} *[\]: ][ :-]*(?<name>.+?){SUFFIX}$");
    let last = format!(r"^(?<name>.+?)[ .:\[-]+{VERDICT}[ \]!.]*{SUFFIX}$");
    [first, last].map(|form| Regex::new(&form).expect("the regex is valid"))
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

pub(super) fn read(output: &str) -> Reading {
    let mut tests: Vec<Test> = Vec::new();
    let mut is_in_failure = false;

    for line in output.lines() {
        let text = Some(line.trim()).filter(|text| text.len() <= MAX_LINE_BYTES).unwrap_or_default();
        let result = FORMS.iter().find_map(|form| form.captures(text).ok()?);

        if let Some(result) = result.filter(|result| !is_summary(&result["name"])) {
            let is_passed = result.name("passed").is_some();
            tests.push(Test::new(&result["name"], POINT, status(is_passed), if is_passed { "" } else { text }));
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
    let mut words = name.split(|letter: char| !letter.is_alphabetic()).filter(|word| !word.is_empty());
    !is_numbered && (name.starts_with("all ") || words.all(|word| SUMMARY_WORDS.contains(&word)))
}

/// Gives a failure such as `FAIL: push: got 3` the name of the `expected` test that it starts with.
pub(super) fn rename_failures(tests: &mut [Test], is_expected: impl Fn(&str) -> bool) {
    for test in tests.iter_mut().filter(|test| test.status == Status::Failed && !is_expected(&test.name)) {
        let ends = test.name.rmatch_indices([' ', ':', ',']).map(|(end, _)| end);
        if let Some(end) = ends.into_iter().find(|end| is_expected(&test.name[..*end])) {
            test.name.truncate(end);
        }
    }
}
