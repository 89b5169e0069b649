//! The results of the tests that the cluster runs on a submission.

use std::time::{Duration, Instant};

use lectern_cli::{Session, output, text};
use lectern_proto::v1::{self, CheckState, TestResult};

/// The longest wait for a result.
const PATIENCE: Duration = Duration::from_secs(15);
/// The time between two questions.
const BETWEEN: Duration = Duration::from_millis(500);
/// The width of a line, beside git's `remote: `.
const WIDTH: usize = 92;
/// The length of what a test says on its line.
const SAID: usize = 80;

/// Waits for the tests of an attempt and describes them; `None` if it has none.
pub async fn results(submission: &v1::Submission, session: &Session) -> Option<String> {
    let (started, mut is_told) = (Instant::now(), false);
    loop {
        let request = v1::GetCheckRequest {
            course: submission.course_slug.clone(),
            assignment: submission.assignment_slug.clone(),
            user: String::new(),
            attempt: submission.attempt,
        };
        // A cluster of an earlier release runs no tests.
        let check = session.call(request).await.ok()?.check?;
        let is_done = check.shown_at_ms.is_some() || matches!(check.state(), CheckState::Checked | CheckState::Failed);
        if is_done || started.elapsed() >= PATIENCE {
            return Some(describe(&check));
        }
        if !std::mem::replace(&mut is_told, true) {
            output::note("Running the tests …");
        }
        tokio::time::sleep(BETWEEN).await;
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
        CheckState::Checked => described(check),
        CheckState::Failed => {
            "The tests could not be run. That says nothing about your work. Your instructor was notified.".into()
        }
        _ => {
            let before = match check.before {
                0 => String::new(),
                count => format!(" after {}", text::count(count, "other submission", "other submissions")),
            };
            format!("The tests run{before}. Push again to see the results: nothing is submitted twice.")
        }
    }
}

fn described(check: &v1::Check) -> String {
    let report = check.report.clone().unwrap_or_default();
    let mut lines = packed(report.tests.iter().map(test));
    if check.hidden_tests > 0 {
        lines.push(format!("{} not shown now", text::count(check.hidden_tests, "test is", "tests are")));
    }
    if !report.limit.is_empty() {
        lines.push(format!("Stopped: {}", text::clean(&report.limit)));
    }
    if report.max_score > 0 {
        lines.push(format!("{} of {}", text::points(report.score), text::with_points(report.max_score)));
    }
    lines.join("\n")
}

/// Describes a test: `✗ zero minutes: expected "0 min", got ""`.
fn test(test: &TestResult) -> String {
    let name = text::clean(if test.name.is_empty() { &test.number } else { &test.name });
    if test.passed {
        return format!("✓ {name}");
    }
    let first = || test.output.lines().map(text::clean).find(|line| !line.trim().is_empty()).unwrap_or_default();
    let compared = test.output.split_once("Expected:\n").and_then(|(_, rest)| rest.split_once("\nActual:"));
    let said = compared.map_or_else(first, |(right, got)| format!("expected {:?}, got {:?}", right.trim(), got.trim()));
    let cut: String = said.trim().chars().take(SAID).collect();
    let more = if cut.len() < said.trim().len() { "…" } else { "" };
    if cut.is_empty() { format!("✗ {name}") } else { format!("✗ {name}: {cut}{more}") }
}

/// Writes as many tests on a line as it has room for.
fn packed(tests: impl Iterator<Item = String>) -> Vec<String> {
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
    fn results_are_short_and_failures_say_why() {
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
        assert!(describe(&check).contains("2 tests are not shown now"));
        check.set_state(CheckState::Failed);
        assert!(describe(&check).contains("says nothing about your work"));
        check.set_state(CheckState::Waiting);
        check.before = 1;
        assert!(describe(&check).starts_with("The tests run after 1 other submission."));
        check.shown_at_ms = Some(0);
        assert!(describe(&check).starts_with("You have seen all results for now."));
    }

    #[test]
    fn many_tests_take_several_lines_and_what_one_says_is_cut() {
        let names = (0..30).map(|number| test(&result(&format!("test {number}"), "")));
        let lines = packed(names);
        assert!(lines.len() > 2 && lines.iter().all(|line| line.chars().count() <= WIDTH), "{lines:?}");
        assert!(test(&result("long", &"x".repeat(500))).ends_with("x…"));
    }
}
