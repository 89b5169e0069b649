//! Compares the tests that were found in a command's output with the command's own summary.
//!
//! A title such as `returns the correct sum` reads like a verdict. Only the tool's count shows that it is none.

use std::collections::BTreeMap;

use lectern_frontend::bundle::expected_tests::ExpectedTests;

use super::masks::{split, without_numbers};
use super::reading::read;
use super::recording::Recording;
use super::summaries::{failure_count, test_count};
use crate::outcome::results::Status;

/// Why the tests that were found can't be the command's own.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Contradiction {
    #[error("The command prints `{summary}`, but Lectern finds a result for {found} of them.")]
    Count { summary: String, found: usize },
    #[error("The command prints `{summary}` for the starter code, but {passed} of its lines read as a pass.")]
    Passes { summary: String, passed: usize },
}

/// Checks a recording against the output of the `solution` and the `starter` code.
pub(crate) fn contradiction(recording: &Recording, solution: &str, starter: &str) -> Option<Contradiction> {
    let found = recording.tests.len();
    let counts = summaries(solution);

    // Each of several programs may count only its own tests.
    let mut sums: BTreeMap<String, usize> = BTreeMap::new();
    for (line, count) in &counts {
        *sums.entry(without_numbers(line).replace("tests", "test")).or_default() += count;
    }
    let mut totals = counts.iter().map(|(_, count)| *count).chain(sums.into_values());
    if !totals.any(|total| total == found.max(1)) {
        let (summary, _) = counts.into_iter().max_by_key(|(_, count)| *count)?;
        return Some(Contradiction::Count { summary, found });
    }

    let reading = read(starter, &ExpectedTests(recording.tests.clone()), &recording.ignored, false);
    let passed = reading.tests.iter().filter(|test| test.status == Status::Passed).count();
    let is_contradicted =
        |(line, count): &(String, usize)| *count == found && passed + failure_count(line).min(found) > found;
    let (summary, _) = summaries(starter).into_iter().find(is_contradicted)?;
    Some(Contradiction::Passes { summary, passed })
}

/// Returns the lines that say how many tests there are, each with that number.
fn summaries(output: &str) -> Vec<(String, usize)> {
    split(output).into_iter().filter_map(|line| test_count(&line).map(|count| (line, count))).collect()
}

#[cfg(test)]
mod tests {
    use super::super::{Samples, record};
    use super::*;

    fn check(solution: &str, starter: &str) -> Option<Contradiction> {
        contradiction(&record(Samples { solution, ..Samples::default() }).unwrap(), solution, starter)
    }

    #[test]
    fn own_count_must_fit() {
        for (summary, fits) in [
            ("", true),
            ("2 of 2 tests passed", true),
            ("Ran 2 tests in 0.004s", true),
            ("Tests run: 2, Failures: 0", true),
            ("1 test passed\n1 test passed", true),
            ("0 tests failed\nAll 40 assertions passed", true),
            ("5 examples, 0 failures", false),
            ("Tests: 34 passed, 34 total", false),
        ] {
            assert_eq!(check(&format!("a: PASS\nb: PASS\n{summary}"), "").is_none(), fits, "{summary}");
        }
    }

    #[test]
    fn exit_code_is_no_result_for_several_tests() {
        assert_eq!(check("OK (1 test)", ""), None);
        assert!(matches!(check("...\n3 examples, 0 failures", ""), Some(Contradiction::Count { found: 0, .. })));
    }

    #[test]
    fn title_that_passes_in_a_failed_run_is_refused() {
        let titles = "sum is correct\nproduct is correct";
        let solution = format!("{titles}\n2 examples, 0 failures");
        let with_failures = |count| check(&solution, &format!("{titles}\n2 examples, {count} failures"));

        assert_eq!(with_failures(0), None);
        assert!(matches!(with_failures(1), Some(Contradiction::Passes { passed: 2, .. })));
    }
}
