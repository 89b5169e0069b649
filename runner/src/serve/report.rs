//! Converts check results to API messages and reports them to the cluster.

use std::time::Duration;

use lectern_client::{Client, new_key, now_ms, v1};
use lectern_frontend::session::Error;
use lectern_runner::{MAX_TEST_OUTPUT, Report, Status, Test, Visibility, truncate_middle};
use serde_json::Value;

use super::metadata;
use super::worker::Verdict;

const RETRY_DELAY: Duration = Duration::from_secs(2);
/// The longest delay after repeated refusals.
const MAX_RETRY_DELAY: Duration = Duration::from_mins(1);
/// The maximum length of a failure message, in bytes.
const MAX_REASON_BYTES: usize = 4_000;

/// Reports a verdict to the cluster, retrying until the cluster records an outcome or the lease expires.
///
/// The cluster keeps a lease while its runner is alive, so giving up earlier would leave the work running for hours.
pub async fn send(client: &Client, lease: &v1::CheckLease, verdict: &Verdict) {
    let call = |key: String, request: v1::ReportCheckRequest| async move { client.call_with_key(&key, request).await };
    send_with(call, request(lease, verdict), lease.ends_at_ms, RETRY_DELAY).await;
}

async fn send_with<F: Future<Output = Result<v1::ReportCheckResponse, Error>>>(
    mut call: impl FnMut(String, v1::ReportCheckRequest) -> F,
    mut request: v1::ReportCheckRequest,
    ends_at_ms: i64,
    mut delay: Duration,
) {
    let (mut key, mut is_first_refusal) = (new_key(), true);
    loop {
        let error = match call(key.clone(), request.clone()).await {
            Ok(response) if response.accepted => return,
            Ok(_) => return tracing::info!("the result came too late, or another runner was faster"),
            Err(error) => error,
        };
        if !error.is_transient() {
            tracing::warn!("the server refused a report: {error}");
            key = new_key();
            let reason = truncate_middle(&format!("the server refused the result: {error}"), MAX_REASON_BYTES);
            if std::mem::take(&mut is_first_refusal) && request.trial.is_some() {
                // After a plain failure, the server would drop the reason and queue the trial again.
                request.trial = Some(v1::Trial { problems: vec![reason], ..Default::default() });
                continue;
            }
            if request.report.take().is_some() || request.trial.take().is_some() {
                // Report the refusal as a failure, which ends the lease.
                request.failure = reason;
                continue;
            }
            delay = (delay * 2).min(MAX_RETRY_DELAY);
        }
        if now_ms() >= ends_at_ms {
            return tracing::warn!("a result was not reported: {error}");
        }
        tokio::time::sleep(delay).await;
    }
}

fn request(lease: &v1::CheckLease, verdict: &Verdict) -> v1::ReportCheckRequest {
    let (report, failure) = match verdict {
        Verdict::Checked(report) => (Some((**report).clone()), String::new()),
        Verdict::Tried(_) => (None, String::new()),
        Verdict::NeedsApproval(reason)
        | Verdict::NotCompiled { reason, .. }
        | Verdict::Unreadable(reason)
        | Verdict::TestsFailed(reason)
        | Verdict::RunnerFailed(reason)
        | Verdict::GivenBack(reason) => (None, truncate_middle(reason.trim(), MAX_REASON_BYTES)),
    };
    let trial = if let Verdict::Tried(trial) = verdict { Some((**trial).clone()) } else { None };
    let compiler_errors =
        if let Verdict::NotCompiled { errors, .. } = verdict { errors.clone() } else { String::new() };
    v1::ReportCheckRequest {
        check_id: lease.check_id.clone(),
        lease: lease.lease.clone(),
        report,
        failure,
        trial,
        compiler_errors,
        unreadable: matches!(verdict, Verdict::Unreadable(_)),
        runner_is_faulty: matches!(verdict, Verdict::RunnerFailed(_)),
    }
}

/// Converts a report to its API message. `protected` is true if students' code couldn't read the tests or change the
/// result.
pub fn to_proto_report(mut report: Report, protected: bool) -> v1::CheckReport {
    hide_overall_result(&mut report);
    v1::CheckReport {
        extra_data: metadata::extra_data(&report),
        score: report.score,
        max_score: report.max_score,
        tests: report.tests.into_iter().map(test).collect(),
        output: report.output,
        log: truncate_middle(&report.log, MAX_TEST_OUTPUT),
        log_visibility: visibility(report.log_visibility.unwrap_or(Visibility::Hidden)).into(),
        limit: report.limit_reached.map_or_default(|reached| reached.to_string()),
        protected,
    }
}

/// Moves the overall result into a separate test if students may not see that result yet. The overall result is the
/// report's text and any points that belong to no test. This works with servers of every release, since they all omit
/// hidden tests and sum only the visible ones.
fn hide_overall_result(report: &mut Report) {
    let of_tests = report.tests.iter().map(|test| test.score).fold(0, i64::saturating_add);
    let score = report.score.saturating_sub(of_tests);
    let has_own_content = score != 0 || report.tests.is_empty() || !report.output.is_empty();
    if report.visibility != Visibility::Visible && has_own_content {
        let test = Test::new("Overall result", 0, Status::Passed, std::mem::take(&mut report.output));
        report.tests.push(Test { score, visibility: report.visibility, ..test });
    }
}

fn test(test: Test) -> v1::TestResult {
    let to_text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let tags = test.extra_fields.get("tags").and_then(Value::as_array);
    v1::TestResult {
        number: test.extra_fields.get("number").filter(|number| !number.is_null()).map_or_default(to_text),
        tags: tags.into_iter().flatten().map(to_text).collect(),
        name: test.name,
        score: test.score,
        max_score: test.max_score,
        passed: test.status == Status::Passed,
        visibility: visibility(test.visibility).into(),
        output: test.output,
        trace: test.trace,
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
    fn conversion_keeps_tags_and_hides_log() {
        let mut input = Test::new("hours", 20_000, Status::Passed, "fine");
        input.extra_fields.insert("number".into(), json!(1.5));
        input.extra_fields.insert("tags".into(), json!(["style", 7]));
        let report = to_proto_report(Report { log: "x".repeat(1 << 20), ..Report::from_tests(vec![input]) }, true);
        let test = &report.tests[0];
        assert_eq!((&*test.number, test.tags.join(" "), test.score), ("1.5", "style 7".into(), 20_000));
        assert_eq!(report.log_visibility(), v1::TestVisibility::Hidden);
        assert!(report.protected && report.log.len() < MAX_TEST_OUTPUT + 100);
    }

    #[test]
    fn failure_sends_truncated_reason_without_report() {
        let sent = request(&v1::CheckLease::default(), &Verdict::TestsFailed("x".repeat(1 << 20)));
        assert!(sent.report.is_none() && sent.failure.len() < MAX_REASON_BYTES + 100);
    }

    #[tokio::test]
    async fn refused_trial_reports_reason_first() {
        let mut sent = Vec::new();
        let call = |_, request: v1::ReportCheckRequest| {
            let has_reason = request.trial.map(|trial| trial.problems.concat().contains("no room"));
            sent.push((has_reason, request.failure.contains("no room")));
            let accepted = v1::ReportCheckResponse { accepted: true };
            std::future::ready(if sent.len() < 4 { Err(Error::usage("no room")) } else { Ok(accepted) })
        };
        let trial = request(&v1::CheckLease::default(), &Verdict::Tried(Box::default()));
        send_with(call, trial, i64::MAX, Duration::ZERO).await;
        assert_eq!(sent, [(Some(false), false), (Some(true), false), (None, true), (None, true)]);
    }
}
