//! Size limits for check reports. Reports are stored in the Raft log. Without these limits, a student's program that
//! prints endless output could fill the log.

use std::collections::BTreeMap;

use lectern_proto::MAX_TRACE_BYTES;
use lectern_proto::v1::{CheckReport, ReportCheckRequest, TestResult};
use prost::Message as _;

use crate::store::prelude::*;

/// The maximum combined size of a report's texts (test outputs, overall output and log).
const MAX_TOTAL_TEXT_BYTES: usize = 256 * 1024;
/// The maximum size of a single output or log.
const MAX_TEXT_BYTES: usize = 64 * 1024;
/// The maximum encoded size of a whole report, including test names.
const MAX_REPORT_BYTES: usize = 1024 * 1024;
/// The number of values of `TestVisibility`.
const VISIBILITIES: usize = 5;
const MAX_NAME_BYTES: usize = 200;
/// The maximum size of a test's number or of one tag.
const MAX_LABEL_BYTES: usize = 40;
const MAX_TAGS: usize = 10;
/// The maximum size of a runner's failure message.
const MAX_REASON_BYTES: usize = 500;
/// The maximum size of the compiler's errors in a failed check.
const MAX_ERRORS_BYTES: usize = 3_000;

/// Refuses a report larger than `MAX_REPORT_BYTES`. Call `shorten` on the report first.
pub(crate) fn check_size(report: &CheckReport) -> Result<()> {
    if report.encoded_len() > MAX_REPORT_BYTES {
        return refuse(because::report_too_large(&MAX_REPORT_BYTES));
    }
    Ok(())
}

/// Truncates a failure message to `MAX_REASON_BYTES`, at a character boundary.
pub(crate) fn truncate_reason(failure: &str) -> &str {
    &failure[..failure.floor_char_boundary(MAX_REASON_BYTES)]
}

/// Truncates the compiler's errors to `MAX_ERRORS_BYTES`, at a character boundary.
pub(crate) fn truncate_errors(errors: &str) -> &str {
    &errors[..errors.floor_char_boundary(MAX_ERRORS_BYTES)]
}

/// Shortens a report so that it fits in the Raft log.
///
/// The longest texts are truncated first. A truncated text keeps its beginning and ends with a note of how many bytes
/// were cut.
pub fn shorten(request: &mut ReportCheckRequest) {
    request.failure.truncate(truncate_reason(&request.failure).len());
    request.compiler_errors.truncate(truncate_errors(&request.compiler_errors).len());
    let Some(report) = &mut request.report else { return };
    merge_excess(&mut report.tests);
    report.tests.iter_mut().for_each(shorten_labels);
    drop_excess_traces(&mut report.tests);
    (report.score, report.max_score) = (clamp_points(report.score).max(0), clamp_points(report.max_score).max(0));
    truncate(&mut report.limit, MAX_NAME_BYTES);
    // A part of JSON would be unreadable.
    if report.extra_data.len() > MAX_TEXT_BYTES {
        report.extra_data.clear();
        report.log.insert_str(0, "The extra_data was dropped, because it is larger than 64 KiB.\n");
    }
    let outputs = report.tests.iter_mut().map(|test| &mut test.output);
    let mut texts: Vec<&mut String> = outputs.chain([&mut report.output, &mut report.log]).collect();
    let max_len = max_text_len(texts.iter().map(|text| text.len().min(MAX_TEXT_BYTES)).collect());
    for text in &mut texts {
        let kept = text.floor_char_boundary(max_len);
        let missing = text.len() - kept;
        if missing > 0 {
            text.truncate(kept);
            text.extend(["\n[", &*missing.to_string(), " more bytes were cut]"]);
        }
    }
}

/// Merges the tests that exceed the limit on the number of tests. Only tests with the same visibility are merged
/// together, so that the points of hidden tests stay hidden.
fn merge_excess(tests: &mut Vec<TestResult>) {
    if tests.len() <= limits::TESTS_PER_REPORT {
        return;
    }
    let mut merged = BTreeMap::new();
    for test in tests.split_off(limits::TESTS_PER_REPORT - VISIBILITIES) {
        let visibility = i32::from(test.visibility());
        let empty = || (0, TestResult { passed: true, visibility, ..TestResult::default() });
        let (count, sum) = merged.entry(visibility).or_insert_with(empty);
        *count += 1_usize;
        sum.score = sum.score.saturating_add(test.score);
        sum.max_score = sum.max_score.saturating_add(test.max_score);
        sum.passed &= test.passed;
    }
    tests.extend(merged.into_values().map(|(count, sum)| TestResult { name: format!("Other tests ({count})"), ..sum }));
}

/// Drops the traces that don't fit into `MAX_TRACE_BYTES` together. A part of a trace would be unreadable.
fn drop_excess_traces(tests: &mut [TestResult]) {
    let mut room = MAX_TRACE_BYTES;
    for test in tests {
        match room.checked_sub(test.trace.len()) {
            Some(rest) => room = rest,
            None => test.trace.clear(),
        }
    }
}

/// Returns a report without its traces. The staff can read a submission's report, and it is kept for the whole term.
pub(crate) fn without_traces(report: &CheckReport) -> CheckReport {
    let mut report = report.clone();
    for test in &mut report.tests {
        test.trace.clear();
    }
    report
}

fn clamp_points(score: i64) -> i64 {
    score.clamp(-limits::MAX_POINTS, limits::MAX_POINTS)
}

fn shorten_labels(test: &mut TestResult) {
    truncate(&mut test.name, MAX_NAME_BYTES);
    truncate(&mut test.number, MAX_LABEL_BYTES);
    test.tags.truncate(MAX_TAGS);
    test.tags.iter_mut().for_each(|tag| truncate(tag, MAX_LABEL_BYTES));
    (test.score, test.max_score) = (clamp_points(test.score), clamp_points(test.max_score));
}

fn truncate(text: &mut String, max_len: usize) {
    text.truncate(text.floor_char_boundary(max_len));
}

/// Returns the length to which each text must be truncated, so that all texts together fit in `MAX_TOTAL_TEXT_BYTES`.
fn max_text_len(mut lengths: Vec<usize>) -> usize {
    lengths.sort_unstable();
    let (mut budget, mut remaining) = (MAX_TOTAL_TEXT_BYTES, lengths.len());
    for length in lengths {
        if length > budget / remaining {
            return budget / remaining;
        }
        (budget, remaining) = (budget - length, remaining - 1);
    }
    MAX_TEXT_BYTES
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    fn report(outputs: &[usize]) -> CheckReport {
        let test = |length: &usize| TestResult { output: "é".repeat(length / 2), ..TestResult::default() };
        CheckReport { tests: outputs.iter().map(test).collect(), score: POINT, ..CheckReport::default() }
    }

    #[test]
    fn truncates_only_long_texts() {
        let report = report(&[2_000_000, 100, 500_000, 90_000, 90_000, 90_000]);
        let mut request = ReportCheckRequest { report: Some(report), ..Default::default() };
        shorten(&mut request);
        let shortened = request.report.clone().unwrap();
        let lengths: Vec<usize> = shortened.tests.iter().map(|test| test.output.len()).collect();
        assert_eq!(lengths[1], 100);
        assert!(lengths.iter().sum::<usize>() <= MAX_TOTAL_TEXT_BYTES + 6 * 50, "{lengths:?}");
        assert!(lengths[0] > 50_000, "{lengths:?}");
        assert!(shortened.tests[0].output.ends_with("more bytes were cut]"));
        check_size(&shortened).unwrap();
    }

    #[test]
    fn traces_share_one_limit() {
        let test = |kib: usize| TestResult { trace: "x".repeat(kib << 10), ..TestResult::default() };
        let report = CheckReport { tests: [40, 40, 24, 1].map(test).into(), ..CheckReport::default() };
        let mut request = ReportCheckRequest { report: Some(report), ..Default::default() };
        shorten(&mut request);
        assert_eq!(request.report.unwrap().tests, [40, 0, 24, 0].map(test));
    }

    #[test]
    fn small_report_is_unchanged() {
        let mut request = ReportCheckRequest { report: Some(report(&[100, 60_000])), ..Default::default() };
        let before = request.clone();
        shorten(&mut request);
        assert_eq!(request, before);
    }

    #[test]
    fn worst_case_report_fits_after_shortening() {
        let test = TestResult {
            name: "n".repeat(1_000),
            number: "1".repeat(1_000),
            tags: vec!["t".repeat(1_000); 50],
            output: "o".repeat(1_000),
            score: i64::MAX,
            ..TestResult::default()
        };
        let report = CheckReport { tests: vec![test; 2_000], score: -1, ..CheckReport::default() };
        let mut request =
            ReportCheckRequest { report: Some(report), failure: "é".repeat(1_000), ..Default::default() };
        shorten(&mut request);
        check_size(request.report.as_ref().unwrap()).unwrap();
        assert_eq!(request.failure.len(), MAX_REASON_BYTES);
    }
}
