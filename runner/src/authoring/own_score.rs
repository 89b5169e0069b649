//! Finds a score that a project's command prints itself. Lectern counts tests instead, so the two can disagree.

use std::sync::LazyLock;

use fancy_regex::Regex;

use crate::contracts::bundle::Bundle;
use crate::outcome::results::Report;

const MAX_LINE_BYTES: usize = 200;

/// A line such as `Total: 3/3` or `Your score is 40 out of 40`.
static SCORE: LazyLock<Regex> = LazyLock::new(|| {
    let form = r"(?i)(?:total|score|grade|points|marks)(?: is)?[ \t:=]+[\d.]+ ?(?:/|of|out of) ?(?<possible>\d+)";
    Regex::new(form).expect("the regex is valid")
});

/// Warns if the solution's run ends with a total that isn't the number of its tests.
pub(crate) fn warning(bundle: &Bundle, solution: &Report) -> Option<String> {
    bundle.contract.project()?;
    let tests = bundle.expected_tests()?.0.len();
    let printed = other_total(&solution.log, tests)?;

    Some(format!(
        "Warning: the command prints its own score (`{printed}`), but Lectern gives one point for each test. \
         To weight the tests, give the assignment a rubric, and use --criteria."
    ))
}

/// Returns the last score in `log`, unless it counts the tests, alone or with the other programs' scores.
fn other_total(log: &str, tests: usize) -> Option<&str> {
    let lines = log.lines().filter(|line| line.len() <= MAX_LINE_BYTES);
    let scores: Vec<(&str, usize)> = lines.filter_map(parse).collect();
    let sum = scores.iter().map(|(_, possible)| *possible).fold(0, usize::saturating_add);

    let (printed, possible) = *scores.last()?;
    (possible != tests && sum != tests).then_some(printed)
}

fn parse(line: &str) -> Option<(&str, usize)> {
    let score = SCORE.captures(line).ok()??;
    Some((score.get(0)?.as_str(), score.name("possible")?.as_str().parse().ok()?))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn finds_only_totals_that_differ() {
        for (log, expected) in [
            ("Question q1: 1/1\nTotal: 3/3\nDone.", Some("Total: 3/3")),
            ("Your score is 40.0 out of 40\r\n", Some("score is 40.0 out of 40")),
            ("---\tTOTAL\t\t100/100", Some("TOTAL\t\t100/100")),
            ("Score: 4/4\nTotal: 9/9", None),
            ("Score: 4/4\nScore: 5/5", None),
            ("PASS: total of 1/2 and 1/3", None),
        ] {
            assert_eq!(other_total(log, 9), expected, "{log}");
        }
    }

    proptest! {
        #[test]
        fn quotes_no_escape_code(log in "(Total|of|[9٣]{1,25}|[é:/. \n\u{1b}]){0,12}") {
            prop_assert!(other_total(&log, 9).is_none_or(|printed| !printed.contains('\x1b')));
        }
    }
}
