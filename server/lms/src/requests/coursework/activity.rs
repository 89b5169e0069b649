//! Summarises an assignment's submissions for staff: when they arrived, and which tests they fail.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::v1::{self, CheckState};
use prost::Message as _;

use crate::access::prelude::*;
use crate::records::{anonymous, assignment, checks, earn_back, effective_attempt};

const MAX_TESTS: usize = 20;
/// The maximum total size of the test reports that one query reads. Reports can be large, since they include test
/// output.
const MAX_REPORT_BYTES: usize = 64 << 20;

/// Returns the submission times and the most failed tests. Counts only students whom the caller can see.
pub fn get_activity(view: &View<'_>, request: &v1::GetActivityRequest) -> Result<v1::GetActivityResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let assignment = assignment::open(view.store, &access, &request.assignment)?;
    let id = assignment.id();
    let mut response = v1::GetActivityResponse::default();
    // Count the students for each check id. Identical submissions are only checked once, so they have the same id.
    let mut students_by_check: BTreeMap<String, u32> = BTreeMap::new();
    paging::each(view.store, tables::Enrollments, access.course.id(), limits::STUDENTS_COUNTED, |member| {
        if !enrollment::is_graded_student(&member) || !access.sees(&member) {
            return Ok(());
        }
        let Some(submission) = effective_attempt::of(view.store, id, member.user_id())?.submission else {
            return Ok(());
        };
        response.submitted_at_ms.push(submission.submitted_at_ms);
        response.late += u32::from(earn_back::is_work_late(view.store, Some(&submission))?);
        if assignment.checker
            && let Some(checked) = checks::of_attempt(view.store, id, member.user_id(), submission.attempt)?
            && !checked.check_id.is_empty()
        {
            *students_by_check.entry(checked.check_id).or_default() += 1;
        }
        Ok(())
    })?;
    response.submitted_at_ms.sort_unstable();
    let min_checks = if anonymous::is_active(&assignment) { 2 } else { 1 };
    (response.tested, response.failed_tests) = count_failures(view.store, &students_by_check, min_checks)?;
    Ok(response)
}

/// Returns the number of students who have a test result, and the most often failed tests. Omits tests that failed for
/// fewer than `min_checks` distinct submissions.
fn count_failures(
    store: &dyn Store,
    students_by_check: &BTreeMap<String, u32>,
    min_checks: u32,
) -> Result<(u32, Vec<v1::FailedTest>)> {
    // Maps each test's name to `(students who failed it, checks in which it failed)`.
    let mut failures: BTreeMap<String, (u32, u32)> = BTreeMap::new();
    let (mut tested, mut bytes) = (0, 0);
    for (check_id, students) in students_by_check {
        if bytes >= MAX_REPORT_BYTES {
            break;
        }
        if checks::check(store, check_id)?.is_none_or(|check| check.state() != CheckState::Checked) {
            continue;
        }
        let record = store.get(tables::CheckReports, check_id)?;
        let report = record.and_then(|record| record.report).unwrap_or_default();
        tested += students;
        bytes += report.encoded_len();
        let names: BTreeSet<String> =
            report.tests.into_iter().filter(|test| !test.passed).map(|test| test.name).collect();
        for name in names {
            let counts = failures.entry(name).or_default();
            *counts = (counts.0 + students, counts.1 + 1);
        }
    }
    let mut failed: Vec<v1::FailedTest> = failures
        .into_iter()
        .filter(|(_, (_, check_count))| *check_count >= min_checks)
        .map(|(name, (students, _))| v1::FailedTest { name, students })
        .collect();
    failed.sort_by_key(|test| Reverse(test.students));
    failed.truncate(MAX_TESTS);
    Ok((tested, failed))
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::{TestResult, TestVisibility};

    use super::*;
    use crate::fixture::{RunResult, on};
    use crate::requests::checks::fixture::{CheckFixture, graded, report_of, test};

    /// Submits each `(user, text)` pair and reports test results for it. The text names the tests that fail: "day hour"
    /// fails the tests `day` and `hour`.
    fn submit_and_check(fixture: &mut CheckFixture, work: &[(&str, &str)]) {
        for (user, text) in work {
            fixture.submit(user, text);
        }
        while let Some(lease) = fixture.lease("robin", 1).pop() {
            let result =
                |name: &str| TestResult { passed: !lease.text.contains(name), ..test(name, 0, TestVisibility::Hidden) };
            assert!(fixture.report("robin", &lease, report_of(["day", "hour", "zero"].map(result).into())));
        }
    }

    fn ask(fixture: &CheckFixture, who: &str) -> RunResult<v1::GetActivityResponse> {
        fixture.class.ask(who, &v1::GetActivityRequest { ..on("hw1") })
    }

    fn failures(fixture: &CheckFixture, who: &str) -> Vec<String> {
        let tests = ask(fixture, who).unwrap().failed_tests;
        tests.iter().map(|test| format!("{} {}", test.name, test.students)).collect()
    }

    #[test]
    fn activity_ignores_replaced_attempts() {
        let mut fixture = CheckFixture::new(graded());
        fixture.class.add_student("cy");
        submit_and_check(&mut fixture, &[("ada", "zero"), ("ada", "hour"), ("bob", "hour"), ("cy", "day hour")]);
        let activity = ask(&fixture, "tom").unwrap();
        assert_eq!((activity.submitted_at_ms.len(), activity.tested), (3, 3));
        assert_eq!(failures(&fixture, "tom"), ["hour 3", "day 1"]);
        assert_eq!(ask(&fixture, "ada").unwrap_err(), "WRONG_ROLE");
    }

    #[test]
    fn ta_sees_only_own_sections() {
        let mut fixture = CheckFixture::new(graded());
        submit_and_check(&mut fixture, &[("ada", "day"), ("bob", "hour")]);
        fixture.class.put_in_toms_section("ada", "Lab A");
        assert_eq!(ask(&fixture, "tom").unwrap().submitted_at_ms.len(), 1);
        assert_eq!(failures(&fixture, "tom"), ["day 1"]);
    }

    /// If only one submission fails a test, the test's name may come from that student's file name and identify them.
    #[test]
    fn anonymous_grading_hides_tests_failed_by_one_submission() {
        let mut fixture = CheckFixture::new(graded());
        fixture.class.change_settings("hw1", |it| (it.anonymous_grading, it.post_manually) = (true, true));
        submit_and_check(&mut fixture, &[("ada", "day hour"), ("bob", "hour")]);
        assert_eq!(failures(&fixture, "ines"), ["hour 2"]);
    }
}
