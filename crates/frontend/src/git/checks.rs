//! Waits for the results of a submission's automatic tests and formats them for `git push` output.

use std::time::{Duration, Instant};

use lectern_proto::v1::{self, CheckState, TestResult};

use crate::features::checks::check::{self, advice};
use crate::session::args::AssignmentRef;
use crate::session::{OptionalRead as _, Session, output};
use crate::text;

const RESULTS_TIMEOUT: Duration = Duration::from_secs(15);
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// The maximum line width, excluding git's `remote: ` prefix.
const WIDTH: usize = 92;
/// How many characters of a failed test's output are shown.
const MAX_DETAIL_CHARS: usize = 80;
/// If more tests pass, they are counted instead of named.
const MAX_NAMED_PASSES: usize = 10;

/// Waits for a submission's tests to finish and returns a summary. Returns `None` if the submission has no tests. A
/// failed read is only a warning, because the work has been submitted.
pub async fn wait_for_results(submission: &v1::Submission, session: &Session) -> Option<String> {
    let (started, mut printed_progress) = (Instant::now(), false);
    let assignment = AssignmentRef::new(&submission.course_slug, &submission.assignment_slug);
    loop {
        let check = check::get(&assignment, "", submission.attempt, session).await.or_warn("the test results")??;
        let is_done = check.shown_at_ms.is_some() || matches!(check.state(), CheckState::Checked | CheckState::Failed);
        if is_done || started.elapsed() >= RESULTS_TIMEOUT {
            return Some(describe(&check));
        }
        if !std::mem::replace(&mut printed_progress, true) {
            output::note("Running the tests …");
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn describe(check: &v1::Check) -> String {
    if let Some(shown_at_ms) = check.shown_at_ms {
        return format!(
            "You have seen all results for now. Push again after {} to see this one.",
            text::time(shown_at_ms)
        );
    }
    match check.state() {
        CheckState::Checked => format_report(check),
        CheckState::Failed if !check.compiler_errors.is_empty() => {
            format!("Your work doesn't compile, so it has no score.\n{}", text::clean_body(&check.compiler_errors))
        }
        CheckState::Failed if check.unreadable => {
            let reason = if check.failure.is_empty() { "The tests' results can't be read." } else { &check.failure };
            format!("Your work has no score. {}\n{}", text::clean(reason), advice(check).unwrap_or_default())
        }
        CheckState::Failed => {
            "The tests could not be run. This doesn't mean that your work is wrong. Your instructor was notified."
                .into()
        }
        _ => {
            let progress = match check.before {
                0 => "Tests are running".into(),
                count => format!("The tests run after {}", text::count(count, "other submission", "other submissions")),
            };
            format!("{progress}. Push again to see the results: nothing is submitted twice.")
        }
    }
}

fn format_report(check: &v1::Check) -> String {
    let report = check.report.clone().unwrap_or_default();
    let passed = report.tests.iter().filter(|it| it.passed).count();
    let mut lines = Vec::new();
    if passed > MAX_NAMED_PASSES {
        lines.push(format!("✓ {passed} tests passed"));
        lines.extend(pack_lines(report.tests.iter().filter(|it| !it.passed).map(test)));
    } else {
        lines.extend(pack_lines(report.tests.iter().map(test)));
    }

    if check.hidden_tests > 0 {
        lines.push(format!("{} hidden for now", text::count(check.hidden_tests, "test is", "tests are")));
    }
    if !report.limit.is_empty() {
        lines.push(format!("Stopped: {}", text::clean(&report.limit)));
    }
    if report.max_score > 0 {
        lines.push(format!("{} of {}", text::points(report.score), text::with_points(report.max_score)));
    }
    lines.join("\n")
}

/// Formats one test result, e.g. `✗ zero minutes: expected "0 min", got ""`.
fn test(test: &TestResult) -> String {
    let name = text::clean(if test.name.is_empty() { &test.number } else { &test.name });
    if test.passed {
        return format!("✓ {name}");
    }
    let first_line = || test.output.lines().map(text::clean).find(|line| !line.trim().is_empty()).unwrap_or_default();
    let compared = test.output.split_once("Expected:\n").and_then(|(_, rest)| rest.split_once("\nActual:"));
    let detail = compared
        .map_or_else(first_line, |(expected, got)| format!("expected {:?}, got {:?}", expected.trim(), got.trim()));
    let truncated: String = detail.trim().chars().take(MAX_DETAIL_CHARS).collect();
    let ellipsis = if truncated.len() < detail.trim().len() { "…" } else { "" };
    if truncated.is_empty() { format!("✗ {name}") } else { format!("✗ {name}: {truncated}{ellipsis}") }
}

/// Packs formatted test results into lines, fitting as many as possible within `WIDTH`.
fn pack_lines(tests: impl Iterator<Item = String>) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for test in tests {
        match lines.last_mut() {
            Some(line) if line.chars().count() + 2 + test.chars().count() <= WIDTH => {
                line.push_str("  ");
                line.push_str(&test);
            }
            _ => lines.push(test),
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    fn result(name: &str, output: &str) -> TestResult {
        TestResult { name: name.into(), output: output.into(), passed: output.is_empty(), ..TestResult::default() }
    }

    #[test]
    fn describes_each_check_state() {
        let tests = vec![
            result("hours", ""),
            result("days", ""),
            result("zero minutes", "Input:\n0\nExpected:\n0 min\nActual:\n"),
        ];
        let report = v1::CheckReport { score: 4 * POINT, max_score: 5 * POINT, tests, ..Default::default() };
        let mut check = v1::Check { report: Some(report), ..Default::default() };
        check.set_state(CheckState::Checked);
        assert_eq!(describe(&check), "✓ hours  ✓ days  ✗ zero minutes: expected \"0 min\", got \"\"\n4 of 5 points");
        check.hidden_tests = 2;
        assert!(describe(&check).contains("2 tests are hidden for now"));
        check.set_state(CheckState::Failed);
        assert!(describe(&check).contains("doesn't mean that your work is wrong"));
        check.set_state(CheckState::Waiting);
        check.before = 1;
        assert!(describe(&check).starts_with("The tests run after 1 other submission."));
        check.shown_at_ms = Some(0);
        assert!(describe(&check).starts_with("You have seen all results for now."));
    }

    #[test]
    fn wraps_results_and_truncates_output() {
        let names = (0..30).map(|number| test(&result(&format!("test {number}"), "")));
        let lines = pack_lines(names);
        assert!(lines.len() > 2 && lines.iter().all(|line| line.chars().count() <= WIDTH), "{lines:?}");
        assert!(test(&result("long", &"x".repeat(500))).ends_with("x…"));
    }

    #[test]
    fn long_report_names_the_failures_only() {
        let report = |passes: usize| {
            let mut tests = vec![result("a", ""); passes];
            tests.push(result("b", "wrong"));
            let report = v1::CheckReport { tests, ..Default::default() };
            format_report(&v1::Check { report: Some(report), ..Default::default() })
        };
        assert_eq!(report(11), "✓ 11 tests passed\n✗ b: wrong");
        assert_eq!(report(10), "✓ a  ".repeat(10) + "✗ b: wrong");
    }
}
