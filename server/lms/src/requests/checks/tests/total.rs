//! Tests a checker's total (the test score that earns full points), and the notifications that instructors get.

use crate::fixture::{RunResult, on};
use crate::requests::checks::fixture::{CheckFixture, failure, graded, report_of, test};
use crate::requests::grading::rubrics::fixture::criterion;
use lectern_proto::POINT;
use lectern_proto::v1::{
    self, CheckScores, CheckerSettings, CriterionTests, NotificationKind, RerunAction, Scoring, TestResult,
    TestVisibility, TotalSource,
};

/// Returns a visible test with the tag `unit`.
fn scored(name: &str, score: i64, max_score: i64) -> TestResult {
    TestResult { max_score: max_score * POINT, tags: vec!["unit".into()], ..test(name, score, TestVisibility::Visible) }
}

impl CheckFixture {
    /// Configures the checker with new test files. `total` is the test score that earns full points. `solution` is the
    /// maximum score that the tests reported when run on the instructor's solution.
    pub(super) fn set_total(
        &mut self,
        settings: CheckerSettings,
        total: Option<i64>,
        solution: Option<i64>,
    ) -> RunResult<v1::Checker> {
        let upload_id = self.class.upload("ines", &[("tests.zip", b"tests")]);
        let request = v1::SetCheckerRequest {
            settings: Some(CheckerSettings { upload_id, ..settings }),
            base_version: self.checker("ines").checker.map_or(0, |checker| checker.version),
            total: total.map(|total| total * POINT),
            solution_max_score: solution.map(|total| total * POINT),
            ..on("hw1")
        };
        Ok(self.class.send("ines", request)?.checker.unwrap())
    }

    /// Submits new work for Ada, reports `tests` as the result of its check, and returns the grade of that attempt.
    fn grade_for(&mut self, tests: Vec<TestResult>) -> Option<i64> {
        self.submit("ada", &self.class.world.now_ms.to_string());
        self.report_next(report_of(tests));
        let attempt = self.check("ada", "").unwrap().attempt;
        self.score("ada").filter(|(_, graded)| *graded == attempt).map(|(score, _)| score)
    }

    fn set_rubric(&mut self, criteria: &[(&str, i64)]) {
        let request = v1::SetRubricRequest {
            criteria: criteria.iter().map(|(key, points)| criterion(key, *points, Scoring::One, &[])).collect(),
            ..on("hw1")
        };
        self.class.send("ines", request).unwrap();
    }

    pub(super) fn is_notified(&self, who: &str, kind: NotificationKind) -> bool {
        self.class.view_of(who).unread_notifications().unwrap().iter().any(|notification| notification.kind() == kind)
    }
}

fn filling(tests: &[&str]) -> CheckerSettings {
    let tests = tests.iter().map(|&name| name.to_owned()).collect();
    let criteria = vec![CriterionTests { criterion: "tests".into(), tests }];
    CheckerSettings { scores: CheckScores::Criteria.into(), criteria, ..CheckerSettings::default() }
}

#[test]
fn tests_missing_from_report_earn_no_points() {
    let mut checked = CheckFixture::new(graded());
    assert_eq!(checked.grade_for(vec![scored("exists", 1, 1), scored("square", 7, 9)]), Some(8));
    assert!(!checked.class.needs_grading("hw1", "ada"));

    assert_eq!(checked.grade_for(vec![scored("exists", 1, 1)]), Some(1));
    assert!(checked.class.needs_grading("hw1", "ada"));
    for (who, user) in [("ada", ""), ("tom", "ada")] {
        assert_eq!(checked.check(who, user).unwrap().report.unwrap().max_score, 10 * POINT);
    }
}

/// Four of four tests might be worth all ten points, or four of them.
#[test]
fn smaller_maximum_gives_no_grade_until_instructor_sets_total() {
    let mut checked = CheckFixture::new(graded());
    assert_eq!(checked.grade_for(vec![scored("all", 4, 4)]), None);
    assert!(checked.is_notified("ines", NotificationKind::CheckerTotal));

    checked.set_total(graded(), Some(4), None).unwrap();
    checked.class.advance(0);
    checked.report_next(report_of(vec![scored("all", 4, 4)]));
    assert_eq!(checked.score("ada"), Some((10, 1)));
}

/// The score may be extra credit, so it still becomes the grade.
#[test]
fn score_above_any_total_is_reported() {
    for (total, solution) in [(Some(4), None), (None, Some(4))] {
        let mut checked = CheckFixture::without_checker();
        checked.set_total(graded(), total, solution).unwrap();
        checked.grade_for(vec![scored("all", 4, 4)]);
        assert!(!checked.is_notified("ines", NotificationKind::CheckerTotal));

        assert_eq!(checked.grade_for(vec![scored("all", 4, 4), scored("mine", 2, 2)]), Some(15));
        assert!(checked.is_notified("ines", NotificationKind::CheckerTotal));
    }
}

#[test]
fn score_without_maximum_is_graded() {
    assert_eq!(CheckFixture::new(graded()).grade_for(vec![scored("all", 7, 0)]), Some(7));
}

#[test]
fn total_comes_from_instructor_then_solution_then_assignment() {
    let mut checked = CheckFixture::without_checker();
    for (total, solution, expected) in [
        (None, None, (10, TotalSource::Assignment)),
        (None, Some(4), (4, TotalSource::Solution)),
        (None, None, (4, TotalSource::Solution)),
        (Some(50), Some(4), (50, TotalSource::Instructor)),
        (None, Some(4), (50, TotalSource::Instructor)),
    ] {
        let saved = checked.set_total(graded(), total, solution).unwrap();
        assert_eq!((saved.total / POINT, saved.total_source()), expected);
    }
    // Clients from earlier releases send no total.
    assert_eq!(checked.change("ines", graded()).unwrap().total, 50 * POINT);
    assert_eq!(checked.grade_for(vec![scored("some", 15, 15)]), Some(3));
    for total in [0, -1, 1_000_001] {
        assert_eq!(checked.set_total(graded(), Some(total), None).unwrap_err(), "INVALID_ARGUMENT");
    }
}

#[test]
fn checker_total_is_kept_when_assignment_points_change() {
    let mut checked = CheckFixture::new(graded());
    checked.class.change_settings("hw1", |settings| settings.points_possible = 20 * POINT);
    assert_eq!(checked.grade_for(vec![scored("all", 5, 10)]), Some(10));
}

#[test]
fn best_attempt_is_measured_against_checker_total() {
    let mut checked = CheckFixture::new(CheckerSettings { best_counts: true, ..graded() });
    checked.grade_for(vec![scored("all", 8, 10)]);
    checked.grade_for(vec![scored("exists", 1, 1)]);
    assert_eq!(checked.score("ada"), Some((8, 1)));
}

/// The tests score out of 100, but the assignment is worth 10 points, and the instructor hasn't said which test score
/// earns full points. Used as it is, a score of 50 would earn the highest possible grade.
#[test]
fn oversized_score_is_withheld_until_instructor_sets_total() {
    let mut checked = CheckFixture::new(graded());
    assert_eq!(checked.grade_for(vec![scored("all", 50, 100)]), None);
    assert!(checked.is_notified("ines", NotificationKind::CheckerTotal));

    checked.set_total(graded(), Some(100), None).unwrap();
    assert!(!checked.is_notified("ines", NotificationKind::CheckerTotal));
    checked.rerun(RerunAction::Start).unwrap();
    checked.report_next(report_of(vec![scored("all", 50, 100)]));
    checked.rerun(RerunAction::Apply).unwrap();
    assert_eq!(checked.score("ada"), Some((5, 1)));
}

#[test]
fn later_grades_are_withheld_once_score_exceeds_total() {
    for (good, broken) in
        [(scored("all", 90, 100), scored("some", 10, 10)), (scored("all", 90, 0), scored("all", 15, 0))]
    {
        let mut checked = CheckFixture::new(graded());
        assert_eq!(checked.grade_for(vec![good]), None);

        // Saving the checker clears the instructor's notification about withheld grades, until another grade is
        // withheld.
        checked.change("ines", graded()).unwrap();
        assert!(!checked.is_notified("ines", NotificationKind::CheckerTotal));
        assert_eq!(checked.grade_for(vec![broken]), None);
        assert!(checked.is_notified("ines", NotificationKind::CheckerTotal));
    }
}

#[test]
fn checker_cannot_set_grade_that_bypasses_rubric() {
    let mut checked = CheckFixture::new(graded());
    checked.set_rubric(&[("tests", 6), ("style", 4)]);
    assert!(checked.checker("ines").checker.unwrap().blocked_by_rubric);
    assert_eq!(checked.grade_for(vec![scored("all", 10, 10)]), None);
    assert!(checked.class.needs_grading("hw1", "ada"));
}

#[test]
fn missing_tests_prevent_full_points_for_rubric_criterion() {
    let (exists, square) = (scored("exists", 1, 1), scored("square", 1, 1));
    for (names, total, tests, expected) in [
        (&["unit"][..], None, vec![exists.clone()], None),
        (&["exists", "square"], None, vec![exists.clone()], None),
        (&["unit"], Some(2), vec![exists.clone()], None),
        (&["unit"], Some(2), vec![exists, square], Some(10)),
    ] {
        let mut checked = CheckFixture::without_checker();
        checked.set_rubric(&[("tests", 10)]);
        checked.set_total(filling(names), total, None).unwrap();
        assert_eq!(checked.grade_for(tests), expected, "{names:?}, total {total:?}");
    }
}

#[test]
fn criterion_takes_patterns() {
    for (names, expected) in [(&["test_*"][..], Some(5)), (&["*", "test_a"], Some(8)), (&["test_*", "tset_*"], None)] {
        let mut checked = CheckFixture::without_checker();
        checked.set_rubric(&[("tests", 10)]);
        checked.set_total(filling(names), Some(5), None).unwrap();

        let tests = vec![scored("test_a", 1, 1), scored("B::test_b[1]", 0, 1), scored("style", 3, 3)];
        assert_eq!(checked.grade_for(tests), expected, "{names:?} ");
    }
}

#[test]
fn student_sees_only_compiler_errors() {
    let mut checked = CheckFixture::with_submission();

    let lease = checked.lease("robin", 1).remove(0);
    let outcome = v1::ReportCheckRequest { compiler_errors: "a.c:1: error".into(), ..failure("secret") };
    checked.send_outcome("robin", &lease, outcome);
    checked.class.advance(0);

    let seen = checked.check("ada", "").unwrap();
    assert_eq!((&*seen.compiler_errors, &*seen.failure), ("a.c:1: error", ""));
    assert_eq!(checked.score("ada"), None);
}

#[test]
fn unreadable_result_goes_to_staff_at_once() {
    let mut checked = CheckFixture::with_submission();

    let lease = checked.lease("robin", 1).remove(0);
    let outcome = v1::ReportCheckRequest { unreadable: true, ..failure("Cut off.\nsecret") };
    checked.send_outcome("robin", &lease, outcome);
    checked.class.advance(0);

    let seen = checked.check("ada", "").unwrap();
    assert_eq!((seen.unreadable, &*seen.failure), (true, "Cut off."));
    assert!(checked.is_notified("ines", NotificationKind::CheckFailed));
    assert!(checked.lease("robin", 1).is_empty());
    assert_eq!(checked.score("ada"), None);
}

#[test]
fn failed_check_notifies_instructors() {
    let mut checked = CheckFixture::with_submission();
    for _ in 0..3 {
        assert!(!checked.is_notified("ines", NotificationKind::CheckFailed));
        let lease = checked.lease("robin", 1).remove(0);
        checked.fail("robin", &lease);
    }
    let notified = ["ines", "tom", "ada"].map(|who| checked.is_notified(who, NotificationKind::CheckFailed));
    assert_eq!(notified, [true, false, false]);
    assert_eq!(checked.score("ada"), None);
}
