use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{GradingPolicy, OverrideSettings, SubmissionType};

use crate::fixture::Class;
use crate::requests::{assignments, gradebook};
use crate::store::levels;

use super::*;

type RunResult<R> = std::result::Result<R, String>;

fn policy(columns: &[(&str, &str)], rows: &[&str]) -> GradingPolicy {
    let column =
        |(name, formula): &(&str, &str)| v1::CalculatedColumn { name: (*name).into(), formula: (*formula).into() };
    let results = rows.iter().map(|row| lectern_grading::results::parse_row(row)).collect();
    GradingPolicy { columns: columns.iter().map(column).collect(), results, ..GradingPolicy::default() }
}

/// Returns a class with a midterm and a final. The better of the two scores counts, and a student needs 50 to pass.
fn class() -> Class {
    let mut class = Class::new();
    class.assignment("mid", 100, |_| {});
    class.assignment("final", 100, |_| {});
    class.set_policy(policy(&[("score", "max(mid, final)")], &["pass: score >= 50", "fail"])).unwrap();
    class
}

fn grade(class: &mut Class, assignment: &str, score: i64) {
    let (course, assignment, user) = ("cs101".into(), assignment.into(), "ada".into());
    let request = v1::SetGradeRequest { course, assignment, user, score: score * POINT, ..Default::default() };
    class.world.run::<v1::SetGradeResponse>("ines", Body::SetGrade(request)).unwrap();
}

fn post(class: &mut Class, assignment: &str) {
    let request = v1::PostGradesRequest { course: "cs101".into(), assignment: assignment.into(), ..Default::default() };
    class.world.run::<v1::PostGradesResponse>("ines", Body::PostGrades(request)).unwrap();
}

fn explain(class: &Class, who: &str, user: &str, posted_only: bool) -> RunResult<v1::ExplainCourseGradeResponse> {
    let request = v1::ExplainCourseGradeRequest { course: "cs101".into(), user: user.into(), posted_only };
    class.world.query(who, |view| explain_course_grade(view, &request))
}

fn set_prerequisite(class: &mut Class, who: &str, formula: &str) -> RunResult<v1::UpdateAssignmentResponse> {
    let (course, assignment) = ("cs101".to_owned(), "final".to_owned());
    let get = v1::GetAssignmentRequest { course: course.clone(), assignment: assignment.clone() };
    let current = class.world.query(who, |view| assignments::get_assignment(view, &get))?.assignment.unwrap();
    let settings = Some(v1::AssignmentSettings { prerequisite: formula.into(), ..current.settings.unwrap() });
    let request =
        v1::UpdateAssignmentRequest { course, assignment, settings, revision: current.revision, ..Default::default() };
    class.world.run(who, Body::UpdateAssignment(request))
}

fn submit(class: &mut Class, who: &str) -> RunResult<v1::SubmitResponse> {
    let (course, assignment) = ("cs101".into(), "final".into());
    let request = v1::SubmitRequest { course, assignment, text: "An answer".into(), ..Default::default() };
    class.world.run(who, Body::Submit(request))
}

fn delete(class: &mut Class, assignment: &str) -> RunResult<v1::DeleteAssignmentResponse> {
    let request =
        v1::DeleteAssignmentRequest { course: "cs101".into(), assignment: assignment.into(), ..Default::default() };
    class.world.run("ines", Body::DeleteAssignment(request))
}

#[test]
fn gradebook_shows_calculated_columns_and_course_result() {
    let mut class = class();
    grade(&mut class, "mid", 70);
    let request = v1::GetGradebookRequest { course: "cs101".into(), ..Default::default() };
    let book = class.world.query("ines", |view| gradebook::get_gradebook(view, &request)).unwrap();
    let ada = book.rows.iter().find(|row| row.student.as_ref().unwrap().username == "ada").unwrap();
    assert_eq!((book.calculated_columns.clone(), ada.calculated[0].value), (vec!["score".into()], Some(70 * POINT)));
    let total = ada.total.clone().unwrap();
    assert_eq!((total.r#final, &*total.final_level), (Some(7_000), "pass"));
    let csv = class.world.query("ines", |view| {
        let header = gradebook::csv_header(view, "cs101")?;
        Ok([header.clone(), gradebook::csv_page(view, "cs101", &header, None)?.0].concat())
    });
    let csv = String::from_utf8(csv.unwrap()).unwrap();
    assert!(csv.contains(",score (calculated)") && csv.contains(",70.00,pass,,,70"), "{csv}");
}

#[test]
fn students_see_only_posted_grades() {
    let mut class = class();
    grade(&mut class, "mid", 70);
    let label = |class: &Class, who, user, posted_only| {
        explain(class, who, user, posted_only).map(|it| it.reached.unwrap().label)
    };
    assert_eq!(label(&class, "ada", "", false).unwrap(), "fail");
    assert_eq!(label(&class, "tom", "ada", false).unwrap(), "pass");
    assert_eq!(explain(&class, "tom", "ada", true), explain(&class, "ada", "", false));
    assert_eq!(label(&class, "bob", "ada", false).unwrap_err(), "WRONG_ROLE");
    post(&mut class, "mid");
    assert_eq!(label(&class, "ada", "", false).unwrap(), "pass");
}

#[test]
fn closed_work_is_not_listed_as_open() {
    let mut class = class();
    let past = class.world.now_ms - 1_000;
    class.change_settings("mid", |settings| (settings.due_at_ms, settings.lock_at_ms) = (Some(past), Some(past)));
    assert_eq!(explain(&class, "ada", "", false).unwrap().open, ["final"]);
}

#[test]
fn retake_is_not_open_without_enough_allowance() {
    let mut class = class();
    class.change_settings("final", |it| it.retake = Some(v1::Retake { allowance: "retakes".into(), units: 1 }));
    for (units, open) in [(1, &["mid", "final"][..]), (0, &["mid"][..])] {
        let allowances = vec![v1::Allowance { name: "retakes".into(), units }];
        class.set_policy(GradingPolicy { allowances, ..GradingPolicy::default() }).unwrap();
        assert_eq!(explain(&class, "ada", "", false).unwrap().open, open);
    }
}

#[test]
fn policy_with_invalid_formula_is_rejected() {
    let mut class = class();
    for (policy, reason) in [
        (policy(&[("a", "midterm")], &[]), "INVALID_ARGUMENT"),
        (policy(&[("a", "b"), ("b", "a")], &[]), "INVALID_ARGUMENT"),
        (policy(&[("mid", "1")], &[]), "DUPLICATE_NAME"),
        (policy(&[], &["pass: mid >= 50"]), "INVALID_ARGUMENT"),
        (policy(&[], &["pass: score >= 50", "fail"]), "WRONG_STATE"),
    ] {
        assert_eq!(class.set_policy(policy.clone()).unwrap_err(), reason, "{policy:?}");
    }
}

#[test]
fn grade_threshold_in_points_not_percent_is_rejected() {
    let levels = [("A", 90_000), ("F", 0)].map(|(name, from)| v1::GradingLevel { name: name.into(), from }).into();
    assert_eq!(Class::new().set_policy(GradingPolicy { levels, ..policy(&[], &[]) }).unwrap_err(), "INVALID_ARGUMENT");
}

#[test]
fn assignment_used_in_formula_cannot_be_deleted() {
    let mut class = class();
    assert_eq!(delete(&mut class, "mid").unwrap_err(), "WRONG_STATE");
    class.set_policy(GradingPolicy::default()).unwrap();
    set_prerequisite(&mut class, "ines", "mid >= 50").unwrap();
    assert_eq!(delete(&mut class, "mid").unwrap_err(), "WRONG_STATE");
    delete(&mut class, "final").unwrap();
    delete(&mut class, "mid").unwrap();
}

#[test]
fn only_posted_grades_satisfy_prerequisite() {
    let mut class = class();
    assert_eq!(set_prerequisite(&mut class, "tom", "mid >= 50").unwrap_err(), "WRONG_ROLE");
    assert_eq!(set_prerequisite(&mut class, "ines", "midterm >= 50").unwrap_err(), "INVALID_ARGUMENT");
    set_prerequisite(&mut class, "ines", "mid >= 50").unwrap();
    grade(&mut class, "mid", 50);
    assert_eq!(submit(&mut class, "ada").unwrap_err(), "NOT_ADMITTED");
    post(&mut class, "mid");
    submit(&mut class, "ada").unwrap();
}

#[test]
fn staff_can_waive_prerequisite() {
    let mut class = class();
    set_prerequisite(&mut class, "ines", "mid >= 50").unwrap();
    class.set_override("final", "bob", OverrideSettings { admitted: true, ..OverrideSettings::default() });
    submit(&mut class, "bob").unwrap();
    let request =
        v1::ListAdmissionsRequest { course: "cs101".into(), assignment: "final".into(), ..Default::default() };
    let list = class.world.query("tom", |view| list_admissions(view, &request)).unwrap();
    let admitted = list.students.iter().filter(|it| it.admission.as_ref().unwrap().admitted);
    assert_eq!(admitted.map(|it| &*it.student.as_ref().unwrap().username).collect::<Vec<_>>(), ["bob"]);
    assert_eq!(class.world.query("ada", |view| list_admissions(view, &request)).unwrap_err(), "WRONG_ROLE");
}

#[test]
fn unmet_prerequisite_blocks_quiz_attempt() {
    let mut class = class();
    class.assignment("quiz", 0, |settings| {
        (settings.submission_types, settings.prerequisite) = (vec![SubmissionType::Quiz.into()], "mid >= 50".into());
    });
    let request =
        v1::StartQuizAttemptRequest { course: "cs101".into(), assignment: "quiz".into(), ..Default::default() };
    let started = class.world.run::<v1::StartQuizAttemptResponse>("ada", Body::StartQuizAttempt(request));
    assert_eq!(started.unwrap_err(), "NOT_ADMITTED");
}

#[test]
fn formulas_require_feature_level() {
    let settings = Some(v1::AssignmentSettings { prerequisite: "1".into(), ..Default::default() });
    let admitted = Some(OverrideSettings { admitted: true, ..OverrideSettings::default() });
    let policy = Some(policy(&[("a", "1")], &[]));
    for body in [
        Body::UpdateGradingPolicy(v1::UpdateGradingPolicyRequest { policy, ..Default::default() }),
        Body::CreateAssignment(v1::CreateAssignmentRequest { settings: settings.clone(), ..Default::default() }),
        Body::UpdateAssignment(v1::UpdateAssignmentRequest { settings, ..Default::default() }),
        Body::SetOverride(v1::SetOverrideRequest { settings: admitted, ..Default::default() }),
    ] {
        assert_eq!(levels::required_level(&body), levels::FORMULAS);
    }
}
