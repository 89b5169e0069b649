//! Results as the cluster takes them.

use std::time::Duration;

use lectern_client::{Client, new_key, now_ms, v1};
use lectern_runner::{MOST_OF_A_TEST, Report, Status, Test, Visibility, shortened};
use serde_json::Value;

use super::worker::Verdict;

/// The pause between two attempts to report.
const AGAIN: Duration = Duration::from_secs(2);
/// The longest reason for a failure.
const MOST_OF_A_REASON: usize = 4_000;

/// Tells the cluster, until it answers or the lease has ended.
pub async fn send(client: &Client, lease: &v1::CheckLease, verdict: &Verdict) {
    let (mut request, mut key) = (request(lease, verdict), new_key());
    loop {
        match client.call_with_key(&key, request.clone()).await {
            Ok(answer) if answer.accepted => return,
            Ok(_) => return tracing::info!("the result came too late, or another runner was faster"),
            Err(error) if error.is_transient() && now_ms() < lease.ends_at_ms => tokio::time::sleep(AGAIN).await,
            Err(error) if request.report.is_some() && !error.is_transient() => {
                // The staff learn why there is no result.
                request.report = None;
                request.failure = format!("the server refused the result: {error}");
                key = new_key();
            }
            Err(error) => return tracing::warn!("a result was not reported: {error}"),
        }
    }
}

fn request(lease: &v1::CheckLease, verdict: &Verdict) -> v1::ReportCheckRequest {
    let (report, failure) = match verdict {
        Verdict::Checked(report) => (Some((**report).clone()), String::new()),
        Verdict::Broken(reason) | Verdict::Trouble(reason) | Verdict::GivenBack(reason) => {
            (None, shortened(reason.trim(), MOST_OF_A_REASON))
        }
    };
    v1::ReportCheckRequest { check_id: lease.check_id.clone(), lease: lease.lease.clone(), report, failure }
}

/// Writes a report. `protected`: students' code could neither read the tests nor change the result.
pub fn written(mut report: Report, protected: bool) -> v1::CheckReport {
    hide_overall_result(&mut report);
    v1::CheckReport {
        score: report.score,
        max_score: report.max_score,
        tests: report.tests.into_iter().map(test).collect(),
        output: report.output,
        log: shortened(&report.log, MOST_OF_A_TEST),
        log_visibility: visibility(report.log_visibility.unwrap_or(Visibility::Hidden)).into(),
        limit: report.reached.map(|reached| reached.to_string()).unwrap_or_default(),
        protected,
    }
}

/// Moves the overall text, and points that belong to no test, into a test of their own if students may not see them yet.
/// Servers of every release hide tests, and then show only the sum of the others.
fn hide_overall_result(report: &mut Report) {
    let of_tests = report.tests.iter().map(|test| test.score).fold(0, i64::saturating_add);
    let score = report.score.saturating_sub(of_tests);
    let has_own_content = score != 0 || report.tests.is_empty() || !report.output.is_empty();
    if report.visibility != Visibility::Visible && has_own_content {
        let test = Test::of("Overall result", 0, Status::Passed, std::mem::take(&mut report.output));
        report.tests.push(Test { score, visibility: report.visibility, ..test });
    }
}

fn test(test: Test) -> v1::TestResult {
    let word = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let tags = test.others.get("tags").and_then(Value::as_array);
    v1::TestResult {
        number: test.others.get("number").filter(|number| !number.is_null()).map(word).unwrap_or_default(),
        tags: tags.into_iter().flatten().map(word).collect(),
        name: test.name,
        score: test.score,
        max_score: test.max_score,
        passed: test.status == Status::Passed,
        visibility: visibility(test.visibility).into(),
        output: test.output,
    }
}

fn visibility(visibility: Visibility) -> v1::TestVisibility {
    match visibility {
        Visibility::Visible => v1::TestVisibility::Visible,
        Visibility::AfterDueDate => v1::TestVisibility::AfterDueDate,
        Visibility::AfterPublished => v1::TestVisibility::AfterPublished,
        Visibility::Hidden => v1::TestVisibility::Hidden,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_report_keeps_numbers_and_tags_and_hides_the_log() {
        let mut own = Test::of("hours", 20_000, Status::Passed, "fine");
        own.others.insert("number".into(), json!(1.5));
        own.others.insert("tags".into(), json!(["style", 7]));
        let report = written(Report { log: "x".repeat(1 << 20), ..Report::of(vec![own]) }, true);
        let test = &report.tests[0];
        assert_eq!((&*test.number, test.tags.join(" "), test.score), ("1.5", "style 7".into(), 20_000));
        assert_eq!(report.log_visibility(), v1::TestVisibility::Hidden);
        assert!(report.protected && report.log.len() < MOST_OF_A_TEST + 100);
    }

    #[test]
    fn hidden_overall_result() {
        let visible = Test::of("compiles", 4, Status::Passed, "");
        for (tests, score, shown) in [(vec![], 44, 0), (vec![], 0, 0), (vec![visible], 44, 4)] {
            let report =
                Report { score, output: "44 of 50".into(), visibility: Visibility::Hidden, ..Report::of(tests) };
            let check = crate::shown::to_student(&lectern_runner::Outcome::Checked(report), false);
            let report = check.report.unwrap();
            assert_eq!((report.score, &*report.output, check.hidden_tests), (shown, "", 1));
        }
    }

    #[test]
    fn a_failure_has_a_reason_and_no_result() {
        let sent = request(&v1::CheckLease::default(), &Verdict::Broken("x".repeat(1 << 20)));
        assert!(sent.report.is_none() && sent.failure.len() < MOST_OF_A_REASON + 100);
    }
}
