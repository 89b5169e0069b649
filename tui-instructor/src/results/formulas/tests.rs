//! Tests of the screens that use formulas: calculated gradebook columns, the rules that decide a course result, and
//! admission lists (who meets an assignment's prerequisite).

use lectern_proto::v1;
use lectern_test_kit::screens::Harness;

use super::course_grade::CourseGradeScreen;
use super::{Admissions, add_hurdle, parse_rows, rename_column, set_column};
use crate::app::Instructor;
use crate::assignments::assignment::Assignments;
use crate::grading::grades::CourseGrade;
use crate::results::policy::{column_lines, result_lines};
use crate::tests::fake::formulas::admissions;
use crate::tests::fake::{Call, Fake, NOW, data, person};
use crate::tests::{keys, signed_in, start_and_press};

type SavePolicy = v1::UpdateGradingPolicyRequest;

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Admissions| fake.if_busy(admissions));
    call.accept::<SavePolicy>();
}

fn saved_policy(program: &Harness<Instructor>) -> v1::GradingPolicy {
    let [request] = &*program.sent::<SavePolicy>() else { panic!("{:?}", program.operations()) };
    request.policy.clone().unwrap()
}

#[test]
fn renaming_column_updates_all_references() {
    let mut policy = v1::GradingPolicy { results: parse_rows("{mark,1}: mark >= 4\n\nfail"), ..Default::default() };
    set_column(&mut policy, "mark", "exam / 10".into());
    set_column(&mut policy, "score", "10 * mark".into());
    rename_column(&mut policy, "mark", "grade");
    assert_eq!(column_lines(&policy).collect::<Vec<_>>(), ["grade = exam / 10", "score = 10 * grade"]);
    assert_eq!(result_lines(&policy).collect::<Vec<_>>(), ["{grade,1}: grade >= 4", "fail"]);
}

#[test]
fn hurdle_adds_condition_to_passing_grades() {
    let mut policy = v1::GradingPolicy { results: parse_rows("A: a or b\nF"), ..Default::default() };
    add_hurdle(&mut policy, "2nd-exam", "40", None);
    assert_eq!(result_lines(&policy).collect::<Vec<_>>(), ["A: (a or b) and percent('2nd-exam') >= 40", "F"]);
}

#[test]
fn syntax_error_in_formula_is_highlighted() {
    let (mut program, mut fake) = start_and_press("enter 6 = a x tab");
    program.type_text("max(hw1 hw2)");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("max(hw1 >>hw2<<): expected a comma or )");
    assert_eq!(program.sent::<SavePolicy>(), []);
}

#[test]
fn adding_capped_column_keeps_grading_scale() {
    let (program, _) = start_and_press("enter 6 = < x tab t o t a l tab 9 9 ctrl-s");
    let policy = saved_policy(&program);
    assert_eq!((&*policy.columns[0].formula, policy.levels.len()), ("min(total, 99)", 3));
}

#[test]
fn minimum_score_template_creates_result_rules() {
    let (program, _) = start_and_press("enter 6 = h h w 1 tab 4 0 ctrl-s");
    let rows: Vec<String> = saved_policy(&program).results.iter().map(lectern_grading::results::format_row).collect();
    assert_eq!(rows, ["{letter}: percent(hw1) >= 40", "F"]);
}

#[test]
fn grade_explanation_can_switch_to_student_view() {
    let (mut program, mut fake) = start_and_press("enter 6 W");
    program.assert_shows("met     percent(exam) is 55 (at least 40 needed)");
    keys(&mut program, &mut fake, "v");
    program.assert_shows("as the student sees it");
    program.assert_shows("open    percent(exam) is 0");
}

/// Opens the explanation for a student who has a B so far, and an F if the open exam scores 0.
fn explain_with_open_exam(completed: bool) -> Harness<Instructor> {
    let total = v1::CourseTotal { current_level: "B".into(), final_level: "F".into(), ..Default::default() };
    let open = vec!["exam".into()];
    let explanation = v1::ExplainCourseGradeResponse { total: Some(total), open, completed, ..Default::default() };

    let mut program = Harness::new(signed_in(), CourseGradeScreen::new("cs101", &person(0)), NOW);
    program.answer_query::<CourseGrade>(Ok(explanation));
    program
}

#[test]
fn grade_explanation_leads_with_current_grade() {
    let screen = explain_with_open_exam(false).screen();
    let current_at = screen.find("Current grade: B").unwrap();
    let final_at = screen.find("Final grade: F, if all open work scores 0").unwrap();
    assert!(current_at < final_at, "{screen}");
}

#[test]
fn completed_course_leads_with_final_grade() {
    let screen = explain_with_open_exam(true).screen();
    let current_at = screen.find("Current grade: B").unwrap();
    let final_at = screen.rfind("Final grade: F").unwrap();
    assert!(final_at < current_at, "{screen}");
}

#[test]
fn admission_list_shows_unmet_prerequisite() {
    let (mut program, mut fake) = start_and_press("enter A");
    program.assert_shows("This assignment has no prerequisite.");
    program.keys("ctrl-r");
    let mut all = data::assignments();
    for assignment in &mut all {
        assignment.settings.get_or_insert_default().prerequisite = "exam".into();
    }
    program.serve_with(&mut fake, |call| call.query(|_: &Assignments| all.clone()));
    keys(&mut program, &mut fake, "A");
    program.assert_shows(": 1 of 2");
    program.assert_shows("not admitted: percent(exam) is 39");
}
