//! Finds the plainly wrong scores of tests from before release 0.8, whose reader guesses anew in every run.

use std::collections::BTreeSet;

use super::masks::{MAX_LINE_BYTES, normalise};
use super::summaries::{Likeness, likeness};
use super::words::{Side, Word, trim_name, words};
use crate::contracts::reports::noise::tail;
use crate::contracts::reports::verdicts::is_summary;

/// Returns true if `output` says that one of the `passed` tests has not passed. If they are all the tests, it is also
/// true if a test fails whose name was taken for a summary.
pub(crate) fn contradicts(output: &str, passed: &BTreeSet<&str>, is_all: bool) -> bool {
    let is_contradiction = |word: Word| {
        let is_dropped = is_summary(word.name()) && matches!(likeness(word), Likeness::No | Likeness::Maybe);
        let is_failed_test = matches!(word.text, "FAIL" | "FAILED") && word.side() != Side::Middle && is_dropped;
        (is_all && is_failed_test) || negated_name(word).is_some_and(|name| passed.contains(name))
    };
    output.lines().any(|line| words(tail(&normalise(line), MAX_LINE_BYTES)).any(is_contradiction))
}

/// Returns the name in a line such as `NOT PASSED: add` or `add: NOK`.
fn negated_name(word: Word<'_>) -> Option<&str> {
    let before = if word.says_failed() && word.is_negated() {
        word.before.trim_end_matches([' ', '_', '-']).trim_end_matches(|it: char| it.is_alphabetic() || it == '\'')
    } else if word.text.eq_ignore_ascii_case("nok") {
        word.before
    } else {
        return None;
    };
    let before = trim_name(before);
    let is_helper_verb = before.eq_ignore_ascii_case("did");
    Some(if before.is_empty() || is_helper_verb { trim_name(word.after) } else { before })
}
