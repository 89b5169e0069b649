use lectern_proto::POINT;
use lectern_proto::v1::{GradingPolicy, OverrideSettings, SubmissionType};

use super::*;
use crate::fixture::late::daily;
use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on};
use crate::requests::results::gradebook;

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

fn explain(class: &Class, who: &str, user: &str, posted_only: bool) -> RunResult<v1::ExplainCourseGradeResponse> {
    class.ask(who, &v1::ExplainCourseGradeRequest { user: user.into(), posted_only, ..cs101() })
}

fn set_prerequisite(class: &mut Class, who: &str, formula: &str) -> RunResult<v1::UpdateAssignmentResponse> {
    class.by(who).update_assignment("final", |settings| settings.prerequisite = formula.into())
}

#[test]
fn gradebook_shows_calculated_columns_and_course_result() {
    let mut class = class();
    class.by("ines").grade("mid", "ada", 70).unwrap();
    let book = class.view_of("ines").gradebook().unwrap();
    let ada = book.rows.iter().find(|row| row.student.as_ref().unwrap().username == "ada").unwrap();
    assert_eq!((book.calculated_columns.clone(), ada.calculated[0].value), (vec!["score".into()], Some(70 * POINT)));
    let total = ada.total.clone().unwrap();
    assert_eq!((total.r#final, &*total.final_level), (Some(7_000), "pass"));
    let csv = class.world.gradebook_csv();
    assert!(csv.contains(",score (calculated)") && csv.contains(",70.00,pass,,70.00,70"), "{csv}");
}

#[test]
fn students_see_only_posted_grades() {
    let mut class = class();
    class.by("ines").grade("mid", "ada", 70).unwrap();
    let label = |class: &Class, who, user, posted_only| {
        explain(class, who, user, posted_only).map(|it| it.reached.unwrap().label)
    };
    assert_eq!(label(&class, "ada", "", false).unwrap(), "fail");
    assert_eq!(label(&class, "tom", "ada", false).unwrap(), "pass");
    assert_eq!(explain(&class, "tom", "ada", true), explain(&class, "ada", "", false));
    assert_eq!(label(&class, "bob", "ada", false).unwrap_err(), "WRONG_ROLE");
    class.by("ines").post_grades("mid").unwrap();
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
    assert_eq!(class.delete_work("ines", "mid").unwrap_err(), "WRONG_STATE");
    class.set_policy(GradingPolicy::default()).unwrap();
    set_prerequisite(&mut class, "ines", "mid >= 50").unwrap();
    assert_eq!(class.delete_work("ines", "mid").unwrap_err(), "WRONG_STATE");
    class.delete_work("ines", "final").unwrap();
    class.delete_work("ines", "mid").unwrap();
}

#[test]
fn only_posted_grades_satisfy_prerequisite() {
    let mut class = class();
    assert_eq!(set_prerequisite(&mut class, "tom", "mid >= 50").unwrap_err(), "WRONG_ROLE");
    assert_eq!(set_prerequisite(&mut class, "ines", "midterm >= 50").unwrap_err(), "INVALID_ARGUMENT");
    set_prerequisite(&mut class, "ines", "mid >= 50").unwrap();
    class.by("ines").grade("mid", "ada", 50).unwrap();
    assert_eq!(class.by("ada").submit("final", "An answer").unwrap_err(), "NOT_ADMITTED");
    class.by("ines").post_grades("mid").unwrap();
    class.by("ada").submit("final", "An answer").unwrap();
}

#[test]
fn staff_can_waive_prerequisite() {
    let mut class = class();
    set_prerequisite(&mut class, "ines", "mid >= 50").unwrap();
    class.set_override("final", "bob", OverrideSettings { admitted: true, ..OverrideSettings::default() });
    class.by("bob").submit("final", "An answer").unwrap();
    let request = v1::ListAdmissionsRequest { ..on("final") };
    let list = class.ask("tom", &request).unwrap();
    let admitted = list.students.iter().filter(|it| it.admission.as_ref().unwrap().admitted);
    assert_eq!(admitted.map(|it| &*it.student.as_ref().unwrap().username).collect::<Vec<_>>(), ["bob"]);
    assert_eq!(class.ask("ada", &request).unwrap_err(), "WRONG_ROLE");
}

#[test]
fn unmet_prerequisite_blocks_quiz_attempt() {
    let mut class = class();
    class.assignment("quiz", 0, |settings| {
        (settings.submission_types, settings.prerequisite) = (vec![SubmissionType::Quiz.into()], "mid >= 50".into());
    });
    let started = class.send("ada", v1::StartQuizAttemptRequest { ..on("quiz") });
    assert_eq!(started.unwrap_err(), "NOT_ADMITTED");
}

fn book(class: &Class) -> v1::GetGradebookResponse {
    class.view_of("ines").gradebook().unwrap()
}

/// Returns ada's course grade.
fn total(class: &Class) -> v1::CourseTotal {
    book(class).rows.remove(0).total.unwrap()
}

fn add(class: &mut Class, group: &str, slug: &str, published: bool) {
    class.create_work("ines", slug, |it| (it.group, it.published) = (group.into(), published)).unwrap();
}

#[test]
fn weights_keep_their_places() {
    let mut class = Class::new();
    class.create_group("essays", 0);
    for (slug, published) in [("first", false), ("second", true), ("third", false)] {
        add(&mut class, "essays", slug, published);
    }
    class.set_policy(policy(&[("score", "sum(essays * [0.2, 0.3, 0.5])"), ("usual", "mean(essays)")], &[])).unwrap();
    class.give_points("second", "ada", 90);
    assert_eq!(book(&class).rows[0].calculated[1].value, Some(90 * POINT), "a mean leaves drafts out");
    let check = |class: &Class, warnings: usize| {
        assert_eq!((total(class).r#final, book(class).rule_warnings.len()), (Some(2_700), warnings));
    };
    check(&class, 2);
    class.edit_work("ines", "third", |it| it.published = true).unwrap();
    check(&class, 1);
    class.delete_work("ines", "first").unwrap();
    check(&class, 1);
    add(&mut class, "essays", "new-first", true);
    check(&class, 0);
    add(&mut class, "essays", "fourth", false);
    check(&class, 1);
    class.edit_work("ines", "fourth", |it| it.published = true).unwrap();
    assert_eq!(total(&class).r#final, None, "the fourth essay has no weight");
}

#[test]
fn draft_beside_a_lone_assignment_changes_no_formula() {
    let mut class = Class::new();
    class.create_group("essays", 0);
    class.create_group("closing", 0);
    for slug in ["loops", "lists"] {
        add(&mut class, "essays", slug, true);
        class.give_points(slug, "ada", 4);
    }
    class.set_policy(policy(&[("score", "mean(max(essays, closing))")], &[])).unwrap();
    add(&mut class, "closing", "oral", true);
    class.give_points("oral", "ada", 9);
    add(&mut class, "closing", "makeup2", false);
    assert_eq!(total(&class).r#final, Some(900));
    class.edit_work("ines", "makeup2", |it| it.published = true).unwrap();
    assert!(total(&class).problem.contains("oral has no partner"));
}

#[test]
fn new_work_rebinds_neither_names_nor_pairs() {
    let mut class = Class::new();
    class.create_group("hw", 0);
    class.create_group("redo", 0);
    for (group, slug, points) in [("hw", "hw1", 1), ("hw", "hw2", 2), ("redo", "redo2", 9), ("", "exam", 50)] {
        add(&mut class, group, slug, true);
        class.give_points(slug, "ada", points);
    }
    add(&mut class, "", "oral", true);
    class.set_policy(policy(&[("score", "exam + oral + sum(max(hw, redo))")], &[])).unwrap();
    class.create_group("exam", 0);
    class.create_group("oral", 0);
    add(&mut class, "exam", "mock", true);
    add(&mut class, "hw", "hw2-extra", true);
    assert_eq!(total(&class).r#final, Some(6_000));
    assert_eq!(class.delete_work("ines", "oral").unwrap_err(), "WRONG_STATE");
}

#[test]
fn weighted_group_without_work_is_reported() {
    let mut class = Class::new();
    for (group, slug, published) in [("homework", "hw", true), ("exams", "exam", false)] {
        class.create_group(group, 50);
        add(&mut class, group, slug, published);
    }
    assert_eq!(explain(&class, "ada", "", false).unwrap().total.unwrap().empty_groups, ["exams"]);
    assert_eq!(book(&class).rule_warnings, ["exams (has a weight but no published points, and is left out)"]);
}

#[test]
fn typed_zero_is_done_only_on_paper() {
    for (kind, done) in [(SubmissionType::Text, 0), (SubmissionType::None, 0), (SubmissionType::OnPaper, 200)] {
        let mut class = Class::new();
        class.create_work("ines", "hw", |it| it.submission_types = vec![kind.into()]).unwrap();
        class.set_policy(policy(&[("score", "done(hw) + on_time(hw)")], &[])).unwrap();
        class.give_points("hw", "ada", 0);
        assert_eq!(total(&class).r#final, Some(done), "{kind:?}");
    }
}

#[test]
fn pass_fail_follows_the_result_table() {
    let mut class = Class::new();
    for (slug, points) in [("hw", 100), ("exam", 20)] {
        add(&mut class, "", slug, true);
        class.give_points(slug, "ada", points);
    }
    for (base_revision, (rows, pass_mark, expected)) in (0..).zip([
        (&["A: exam >= 50", "B: hw >= 50", "F"][..], 7_000, "P"),
        (&["A: total >= 90", "D: total >= 60", "F"], 7_000, "NP"),
        (&["resit: exam < 40", "pass"], 5_000, "NP"),
        (&["fail: exam < 10", "pass"], 5_000, "P"),
    ]) {
        let levels =
            [("P", pass_mark), ("NP", 0)].map(|(name, from)| v1::GradingLevel { name: name.into(), from }).into();
        class.send("ines", v1::SetFinalGradeRequest { user: "ada".into(), levels, base_revision, ..cs101() }).unwrap();
        class.set_policy(policy(&[], rows)).unwrap();
        assert_eq!([total(&class).current_level, total(&class).final_level], [expected; 2], "{rows:?}");
    }
}

/// One late day has to cover two overdue assignments.
#[test]
fn forecasts_come_true_for_late_work() {
    let mut class = Class::new();
    let results = policy(&[], &["A: total >= 90", "B: total >= 60", "F"]).results;
    class.set_policy(GradingPolicy { results, ..daily(25, 1) }).unwrap();
    for slug in ["hw1", "hw2"] {
        class.assignment(slug, 100, |it| it.post_manually = false);
    }
    class.advance(30 * HOUR_MS);
    let what_if = ["hw1", "hw2"].map(|slug| v1::WhatIfScore { assignment_slug: slug.into(), score: Some(100 * POINT) });
    let request = v1::ListMyGradesRequest { what_if: what_if.into(), ..cs101() };
    let mut forecasts = Vec::new();
    for slug in ["hw1", "hw2"] {
        let list = class.ask("ada", &request).unwrap();
        let best = explain(&class, "ada", "", false).unwrap().outlook.pop().unwrap();
        forecasts.push((list.projection.unwrap().total.unwrap().r#final, best.label));
        class.submit("ada", slug, "work", "").unwrap();
    }
    for slug in ["hw1", "hw2"] {
        class.by("ines").grade_attempt(slug, "ada", 1, 100).unwrap();
    }
    assert_eq!(total(&class).r#final, Some(6_250));
    assert_eq!(forecasts, vec![(Some(6_250), "B".to_owned()); 2]);
}

#[test]
fn upgrade_corrects_running_courses_and_says_so() {
    for (state, label, correction) in
        [(CourseState::Available, "C", "70.00 A to 70.00 C"), (CourseState::Completed, "A", "")]
    {
        let mut class = Class::new();
        class.move_to("bob", "B");
        add(&mut class, "", "hw", true);
        class.create_work("ines", "exam-b", |it| it.sections = vec!["B".into()]).unwrap();
        class.set_policy(policy(&[], &["A: points >= 90", "C"])).unwrap();
        class.give_points("hw", "ada", 70);
        class.set_course_state(state);
        class.world.convert_from(10);
        class.advance(1);
        assert_eq!(total(&class).final_level, label);
        assert_eq!(book(&class).rows.iter().map(|row| &*row.correction).collect::<Vec<_>>(), [correction, ""]);
        let list = class.view_of("ines").notifications().unwrap();
        let is_told = list.iter().any(|it| it.kind() == v1::NotificationKind::GradesCorrected);
        assert_eq!(is_told, !correction.is_empty());
    }
}

#[test]
fn negative_grade_is_not_escaped() {
    assert_eq!(["-3", "-0.5", "-3+1", "-"].map(gradebook::text_cell), ["-3", "-0.5", "'-3+1", "'-"]);
}

#[test]
fn anonymous_work_meets_a_prerequisite_at_once() {
    let mut class = class();
    class.change_settings("mid", |it| it.anonymous_grading = true);
    set_prerequisite(&mut class, "ines", "done(mid)").unwrap();
    assert_eq!(class.by("ada").submit("final", "An answer").unwrap_err(), "NOT_ADMITTED");
    class.submit("ada", "mid", "work", "").unwrap();
    class.by("ada").submit("final", "An answer").unwrap();
}
