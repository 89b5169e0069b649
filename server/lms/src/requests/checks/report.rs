//! The size of reports. They travel through the log, which a class whose programs print without end must not fill.

use std::collections::BTreeMap;

use lectern_proto::v1::{CheckReport, ReportCheckRequest, TestResult};
use prost::Message as _;

use crate::store::limits;
use crate::store::refusal::{Result, refuse};
use crate::store::words::because;

/// Texts of a report together.
const TEXT_BYTES: usize = 256 * 1024;
/// One text.
const ONE_TEXT_BYTES: usize = 64 * 1024;
/// A whole report in the log, names of tests included.
const REPORT_BYTES: usize = 1024 * 1024;
/// The number of values of `TestVisibility`.
const VISIBILITIES: usize = 5;
/// The name of a test, and its number or a tag.
const NAME_BYTES: usize = 200;
const LABEL_BYTES: usize = 40;
/// Tags of a test.
const TAGS: usize = 10;
/// The reason of a failure.
const REASON_BYTES: usize = 500;

/// Refuses a report that was not shortened.
pub(crate) fn check(report: &CheckReport) -> Result<()> {
    if report.encoded_len() > REPORT_BYTES {
        return refuse(because::report_too_large(&REPORT_BYTES));
    }
    Ok(())
}

/// Returns a reason of the length that is kept.
pub(crate) fn reason(failure: &str) -> &str {
    &failure[..failure.floor_char_boundary(REASON_BYTES)]
}

/// Shortens a report to what the log takes. Each text keeps its beginning, and says how much is missing: the longest ones lose
/// the most.
pub fn shorten(request: &mut ReportCheckRequest) {
    request.failure.truncate(reason(&request.failure).len());
    let Some(report) = &mut request.report else { return };
    merge_excess(&mut report.tests);
    report.tests.iter_mut().for_each(shorten_labels);
    (report.score, report.max_score) = (points(report.score).max(0), points(report.max_score).max(0));
    cut(&mut report.limit, NAME_BYTES);
    let outputs = report.tests.iter_mut().map(|test| &mut test.output);
    let mut texts: Vec<&mut String> = outputs.chain([&mut report.output, &mut report.log]).collect();
    let most = longest(texts.iter().map(|text| text.len().min(ONE_TEXT_BYTES)).collect());
    for text in &mut texts {
        let kept = text.floor_char_boundary(most);
        let missing = text.len() - kept;
        if missing > 0 {
            text.truncate(kept);
            text.extend(["\n[", &*missing.to_string(), " more bytes were cut]"]);
        }
    }
}

/// Replaces the tests over the limit by one test for each visibility, so that hidden points stay hidden.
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

fn points(score: i64) -> i64 {
    score.clamp(-limits::MAX_POINTS, limits::MAX_POINTS)
}

fn shorten_labels(test: &mut TestResult) {
    cut(&mut test.name, NAME_BYTES);
    cut(&mut test.number, LABEL_BYTES);
    test.tags.truncate(TAGS);
    test.tags.iter_mut().for_each(|tag| cut(tag, LABEL_BYTES));
    (test.score, test.max_score) = (points(test.score), points(test.max_score));
}

fn cut(text: &mut String, most: usize) {
    text.truncate(text.floor_char_boundary(most));
}

/// Returns the length up to which texts of these lengths are kept, so that they fit together.
fn longest(mut lengths: Vec<usize>) -> usize {
    lengths.sort_unstable();
    let (mut room, mut left) = (TEXT_BYTES, lengths.len());
    for length in lengths {
        if length > room / left {
            return room / left;
        }
        (room, left) = (room - length, left - 1);
    }
    ONE_TEXT_BYTES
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
    fn long_texts_are_cut_and_short_ones_stay() {
        let report = report(&[2_000_000, 100, 500_000, 90_000, 90_000, 90_000]);
        let mut request = ReportCheckRequest { report: Some(report), ..ReportCheckRequest::default() };
        shorten(&mut request);
        let shortened = request.report.clone().unwrap();
        let lengths: Vec<usize> = shortened.tests.iter().map(|test| test.output.len()).collect();
        assert_eq!(lengths[1], 100);
        assert!(lengths.iter().sum::<usize>() <= TEXT_BYTES + 6 * 50, "{lengths:?}");
        assert!(lengths[0] > 50_000, "{lengths:?}");
        assert!(shortened.tests[0].output.ends_with("more bytes were cut]"));
        check(&shortened).unwrap();
    }

    #[test]
    fn a_report_that_fits_is_not_changed() {
        let mut request = ReportCheckRequest { report: Some(report(&[100, 60_000])), ..ReportCheckRequest::default() };
        let before = request.clone();
        shorten(&mut request);
        assert_eq!(request, before);
    }

    #[test]
    fn a_thousand_tests_with_the_longest_names_are_taken() {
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
            ReportCheckRequest { report: Some(report), failure: "é".repeat(1_000), ..ReportCheckRequest::default() };
        shorten(&mut request);
        check(request.report.as_ref().unwrap()).unwrap();
        assert_eq!(request.failure.len(), REASON_BYTES);
    }
}
