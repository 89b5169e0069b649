//! Test helpers that change rules and grades as the instructor.

pub(super) use crate::fixture::late::daily;
use crate::fixture::{Class, cs101, on};
use crate::records::{grade, marking, policy, rubric};
use crate::requests::checks::fixture::CheckFixture;
use crate::store::Rows;
use crate::store::prelude::*;
use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{AssignmentRecord, outcome};
use lectern_proto::v1::rule_change::Request;
use lectern_proto::v1::{self, AssignmentSettings, GradingPolicy, OverrideSettings};

/// Returns a score in whole points, and whether it is frozen.
pub(super) fn score(class: &Class, slug: &str, user: &str) -> Option<(i64, bool)> {
    class.stored_grade(slug, user).map(|grade| (grade::score(&grade) / POINT, grade.is_frozen))
}

pub(super) fn set_grade(class: &mut Class, slug: &str, user: &str, attempt: u32, points: i64, waive_late: bool) {
    class.send("ines", v1::SetGradeRequest { waive_late, ..class.grade_request(slug, user, attempt, points) }).unwrap();
}

/// Sends feedback together with the stored score, as the grading screen does.
pub(super) fn comment(class: &mut Class, slug: &str, user: &str, feedback: &str) {
    let grade = class.stored_grade(slug, user).unwrap();
    let request = v1::SetGradeRequest {
        user: user.into(),
        score: grade.entered_score,
        feedback: feedback.into(),
        attempt: grade.attempt,
        waive_late: grade.late_waived,
        base_revision: grade.revision,
        ..on(slug)
    };
    class.send("ines", request).unwrap();
}

/// Scores one criterion or written answer of Ada's first attempt.
pub(super) fn mark(class: &mut Class, slug: &str, criterion: &str, points: i64, comment: &str) {
    let marking = marking::read(&class.world.store, &class.assignment_record(slug), UserId::new(&class.ada), 1)
        .unwrap()
        .unwrap_or_default();
    let change = v1::MarkChange {
        criterion: criterion.into(),
        points: Some(points * POINT),
        comment: comment.into(),
        base_revision: marking.marks.iter().find(|it| it.criterion == criterion).map_or(0, |it| it.revision),
        ..Default::default()
    };
    let request = v1::SetMarksRequest { user: "ada".into(), attempt: 1, marks: vec![change], ..on(slug) };
    class.send("ines", request).unwrap();
}

/// Builds a request that replaces the rubric of `hw1`, without consent.
pub(super) fn new_rubric(class: &Class, criteria: Vec<v1::Criterion>) -> Request {
    let base_revision = rubric::record(&class.world.store, &class.assignment_record("hw1")).unwrap().revision;
    Request::SetRubric(v1::SetRubricRequest { criteria, base_revision, ..on("hw1") })
}

/// Runs new tests on the submitted work, which now gets `points`, and applies the results.
pub(super) fn rerun(checked: &mut CheckFixture, settings: v1::CheckerSettings, points: i64) {
    checked.set(settings).unwrap();
    checked.rerun(v1::RerunAction::Start).unwrap();
    checked.check_all_with(|_| points);
    checked.rerun(v1::RerunAction::Apply).unwrap();
}

pub(super) fn post(class: &mut Class, slug: &str) {
    class.by("ines").post_grades(slug).unwrap();
}

pub(super) fn new_policy(class: &Class, policy: GradingPolicy, lower: bool) -> Request {
    Request::UpdateGradingPolicy(v1::UpdateGradingPolicyRequest {
        course: "cs101".into(),
        policy: Some(policy),
        revision: policy::read(&class.world.store, class.course_id()).unwrap().revision,
        lower,
        ..Default::default()
    })
}

pub(super) fn update(class: &Class, slug: &str, lower: bool, change: impl FnOnce(&mut AssignmentSettings)) -> Request {
    let AssignmentRecord { mut settings, revision, .. } = class.assignment_record(slug);
    change(settings.as_mut().unwrap());
    Request::UpdateAssignment(v1::UpdateAssignmentRequest { settings, revision, lower, ..on(slug) })
}

/// Builds a request that changes Ada's extension. It includes an extra attempt, so that its settings are never empty.
pub(super) fn extend(class: &Class, slug: &str, lower: bool, change: impl FnOnce(&mut OverrideSettings)) -> Request {
    let assignment = class.assignment_record(slug);
    let key = (assignment.id(), &*class.ada);
    let before = class.world.store.get(tables::Overrides, key).unwrap().unwrap_or_default();
    let mut settings = OverrideSettings { extra_attempts: 1, ..before.settings.unwrap_or_default() };
    change(&mut settings);
    Request::SetOverride(v1::SetOverrideRequest {
        user: "ada".into(),
        settings: Some(settings),
        base_revision: before.revision,
        lower,
        ..on(slug)
    })
}

pub(super) fn recalculate(lower: bool) -> Request {
    Request::RecalculateGrades(v1::RecalculateGradesRequest { lower, ..cs101() })
}

/// Previews rule changes, and merges all pages of the result into one response.
pub(super) fn preview(class: &Class, changes: &[Request]) -> v1::PreviewRuleChangesResponse {
    let changes = changes.iter().map(|request| v1::RuleChange { request: Some(request.clone()) }).collect();
    let mut request = v1::PreviewRuleChangesRequest { changes, ..cs101() };
    let mut all = v1::PreviewRuleChangesResponse::default();
    loop {
        let page = class.ask("ines", &request).unwrap();
        (all.up, all.down, all.letters) = (all.up + page.up, all.down + page.down, all.letters + page.letters);
        (all.posted_down, all.frozen) = (all.posted_down + page.posted_down, all.frozen + page.frozen);
        all.typed_scores += page.typed_scores;
        all.scores.extend(page.scores);
        all.letter_changes.extend(page.letter_changes);
        all.total_changes.extend(page.total_changes);
        if page.next_page_token.is_empty() {
            return all;
        }
        request.page_token = page.next_page_token;
    }
}

/// Sends a rule change as the instructor. Only the first batch of the resulting grade recalculation runs.
pub(super) fn send(class: &mut Class, request: Request) {
    let body = match request {
        Request::UpdateAssignment(it) => Body::UpdateAssignment(it),
        Request::UpdateGradingPolicy(it) => Body::UpdateGradingPolicy(it),
        Request::SetOverride(it) => Body::SetOverride(it),
        Request::UpdateEnrollment(it) => Body::UpdateEnrollment(it),
        Request::ImportRoster(it) => Body::ImportRoster(it),
        Request::GiveUnits(it) => Body::GiveUnits(it),
        Request::ExtendForOutage(it) => Body::ExtendForOutage(it),
        Request::SetQuiz(it) => Body::SetQuiz(it),
        Request::SetChecker(it) => Body::SetChecker(it),
        Request::SetRubric(it) => Body::SetRubric(it),
        Request::RegradeItem(it) => Body::RegradeItem(it),
        Request::RerunChecks(it) => Body::RerunChecks(it),
        Request::ChangeGrades(it) => Body::ChangeGrades(it),
        Request::RecalculateGrades(it) => Body::RecalculateGrades(it),
        other => panic!("the fixture doesn't support {other:?}"),
    };
    let result = class.world.run_with_key("ines", "", body).result;
    assert!(matches!(result, Some(outcome::Result::Response(_))), "{result:?}");
}

/// Previews a rule change, applies it, and asserts that the scores changed exactly as previewed. Returns the preview.
pub(super) fn apply(class: &mut Class, request: impl FnOnce(&Class) -> Request) -> v1::PreviewRuleChangesResponse {
    let scores = |class: &Class| -> std::collections::BTreeMap<_, _> {
        let grades = class.world.store.records(tables::Grades, (), None, Order::Ascending, usize::MAX).unwrap();
        grades.into_iter().map(|(key, grade)| (key, grade::score(&grade))).collect()
    };
    let points = |class: &Class, key: &[u8]| {
        let id = std::str::from_utf8(&key[..key.len() / 2]).unwrap();
        class.assignment_record(id).settings.unwrap().points_possible
    };
    let request = request(class);
    let (previewed, mut expected) = (preview(class, std::slice::from_ref(&request)), scores(class));
    let former_points: Vec<_> = expected.keys().map(|key| (key.clone(), points(class, key))).collect();
    send(class, request);
    class.advance(0);
    let actual = scores(class);
    // The preview doesn't list scores that were merely scaled to the new points possible, so scale them here.
    for (key, former) in former_points.into_iter().filter(|(key, former)| *former != points(class, key)) {
        let scaled = lectern_grading::points::share(expected[&key], former, points(class, &key));
        expected.extend(scaled.map(|scaled| (key, scaled)));
    }
    for change in &previewed.scores {
        let key = tables::Grades
            .key((class.assignment_record(&change.assignment_slug).id(), change.student.as_ref().unwrap().user_id()));
        expected.remove(&key);
        expected.extend(change.after.map(|after| (key, after)));
    }
    assert_eq!(actual, expected, "{previewed:?}");
    previewed
}

/// Returns the rows of the tables in which a grade recalculation stores its results.
pub(super) fn caches(class: &Class) -> [Rows; 5] {
    [Table::Grades, Table::Submissions, Table::Counted, Table::GradebookRows, Table::NeedsGrading]
        .map(|table| class.world.store.prefix(table, (), None, Order::Ascending, usize::MAX).unwrap())
}
