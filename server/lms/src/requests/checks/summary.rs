//! Summarises a student's test results for the home page and the list of assignments.

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::{self, CheckState};

use crate::access::context::View;
use crate::records::checks::checker;
use crate::requests::checks::get_check;
use crate::store::refusal::{Failure, Result};

/// Summarises the tests of the caller's latest attempt. The summary is built from the response of `get_check`, so it
/// can't reveal anything that `get_check` hides.
pub(crate) fn of_caller(
    view: &View<'_>,
    course: &str,
    assignment: &AssignmentRecord,
) -> Result<Option<v1::TestSummary>> {
    if checker::of(view.store, assignment)?.is_none() {
        return Ok(None);
    }
    let request =
        v1::GetCheckRequest { course: course.into(), assignment: assignment.slug.clone(), ..Default::default() };
    let check = match get_check(view, &request) {
        Ok(response) => response.check.unwrap_or_default(),
        Err(Failure::Refused(_)) => return Ok(None),
        Err(error) => return Err(error),
    };
    if matches!(check.state(), CheckState::Waiting | CheckState::Running) {
        return Ok(Some(v1::TestSummary { pending: true, ..Default::default() }));
    }
    if check.state() == CheckState::Failed {
        return Ok(Some(v1::TestSummary { unscored: true, ..Default::default() }));
    }
    let report = check.report.filter(|report| !report.tests.is_empty() || check.hidden_tests == 0);
    Ok(report.map(|report| {
        let count = |passed: bool| report.tests.iter().filter(|test| test.passed == passed).count();
        let [passed, failed] = [true, false].map(|passed| u32::try_from(count(passed)).unwrap_or(u32::MAX));
        v1::TestSummary { passed, failed, score: report.score, max_score: report.max_score, ..Default::default() }
    }))
}

/// Returns the files that the tests need from a student.
///
/// Of several files, some may be the solution's own secret, so it returns only those that the student's view names.
fn expected_files(view: &View<'_>, assignment: &AssignmentRecord, found: &v1::Assignment) -> Result<Vec<String>> {
    let record = checker::of(view.store, assignment)?.filter(|record| !record.removed);
    let paths = record.and_then(|record| record.trial).unwrap_or_default().student_files;
    if paths.len() == 1 && !found.content_hidden {
        return Ok(paths);
    }

    let description = found.settings.as_ref().map_or("", |settings| &settings.description);
    let words = description.split(|letter: char| !letter.is_alphanumeric() && !"._-".contains(letter));
    let visible_name = |path: &String| {
        let name = file_name(path);
        let attached = found.attachments.iter().map(|file| &file.name).filter(|other| file_name(other) == name);
        let is_described = || words.clone().any(|word| word.trim_end_matches('.') == name);
        attached.max_by_key(|other| *other == path).cloned().or_else(|| is_described().then(|| name.to_owned()))
    };
    Ok(paths.iter().filter_map(visible_name).collect())
}

fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Adds the expected files to a student's view of an assignment. Also adds a summary of the test results, unless the
/// work is graded and past its due date.
pub(crate) fn add_to(view: &View<'_>, assignment: &AssignmentRecord, found: &mut v1::Assignment) -> Result<()> {
    if found.mine.is_some() {
        found.expected_files = expected_files(view, assignment, found)?;
    }

    let Some(mine) = found.mine.as_mut().filter(|mine| mine.attempts_used > 0) else { return Ok(()) };
    if mine.score.is_none() || mine.due_at_ms.is_none_or(|due_at_ms| due_at_ms >= view.now_ms) {
        let summary = of_caller(view, &found.course_slug, assignment)?;
        (mine.tests, mine.tests_unscored) = v1::TestSummary::split(summary);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;
    use lectern_proto::v1::{CheckerSettings, TestResult, TestVisibility};

    use super::*;
    use crate::requests::checks::fixture::{CheckFixture, report_of, test};

    fn summary(checked: &CheckFixture) -> Option<v1::TestSummary> {
        checked.class.view_of("ada").assignment("hw1").unwrap().mine.unwrap().tests
    }

    #[test]
    fn summary_counts_only_visible_tests() {
        let mut checked = CheckFixture::new(CheckerSettings::default());
        assert_eq!(summary(&checked), None);
        checked.submit("ada", "1");
        assert!(summary(&checked).unwrap().pending);
        let result = |score, visibility| TestResult { passed: score == 10, ..test("t", score, visibility) };
        let visible = TestVisibility::Visible;
        let tests = vec![result(10, visible), result(0, visible), result(0, TestVisibility::Hidden)];
        checked.report_next(report_of(tests));
        let expected =
            v1::TestSummary { passed: 1, failed: 1, score: 10 * POINT, max_score: 20 * POINT, ..Default::default() };
        assert_eq!(summary(&checked), Some(expected));
        checked.set_stopped(true);
        assert_eq!(summary(&checked), None);
    }
}
