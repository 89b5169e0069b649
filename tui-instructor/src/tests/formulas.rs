//! Tests of the screens that use formulas: calculated gradebook columns, the rules that decide a course result, and
//! admission lists (who meets an assignment's prerequisite).

use lectern_proto::{POINT, v1};

use super::fake::Fake;
use super::{keys, settle_altered, start_and_press};
use crate::app::effects::{Change, Message};

fn saved_policy(fake: &Fake) -> v1::GradingPolicy {
    let [Change::UpdateGradingPolicy(request)] = &*fake.changes else { panic!("{:?}", fake.changes) };
    request.policy.clone().unwrap()
}

#[test]
fn syntax_error_in_formula_is_highlighted() {
    let (mut program, mut fake) = start_and_press("enter 6 = a x tab");
    program.type_text("max(hw1 hw2)");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("max(hw1 >>hw2<<): expected a comma or )");
    assert_eq!(fake.changes, []);
}

#[test]
fn adding_capped_column_keeps_grading_scale() {
    let (_, fake) = start_and_press("enter 6 = < x tab t o t a l tab 9 9 ctrl-s");
    let policy = saved_policy(&fake);
    assert_eq!((&*policy.columns[0].formula, policy.levels.len()), ("min(total, 99)", 3));
}

#[test]
fn minimum_score_template_creates_result_rules() {
    let (_, fake) = start_and_press("enter 6 = h h w 1 tab 4 0 ctrl-s");
    let rows: Vec<String> = saved_policy(&fake).results.iter().map(lectern_grading::results::format_row).collect();
    assert_eq!(rows, ["{letter}: percent(hw1) >= 40", "F"]);
}

#[test]
fn gradebook_shows_calculated_columns() {
    let (mut program, mut fake) = start_and_press("enter");
    program.keys("6");
    settle_altered(&mut program, &mut fake, |message| {
        let Message::Gradebook(Ok(page)) = message else { return };
        page.calculated_columns = vec!["exams".into()];
        for (index, row) in page.rows.iter_mut().enumerate() {
            row.calculated =
                vec![v1::CalculatedValue { value: (index != 2).then_some(777 * POINT), problem: String::new() }];
        }
    });
    keys(&mut program, &mut fake, "$");
    for text in ["exams", "777", "error"] {
        program.assert_shows(text);
    }
    keys(&mut program, &mut fake, "0 l o");
    program.assert_shows("in hw1");
}

#[test]
fn grade_explanation_can_switch_to_student_view() {
    let (mut program, mut fake) = start_and_press("enter 6 W");
    program.assert_shows("met     percent(exam) is 55 (at least 40 needed)");
    keys(&mut program, &mut fake, "v");
    program.assert_shows("as the student sees it");
    program.assert_shows("open    percent(exam) is 0");
}

#[test]
fn admission_list_shows_unmet_prerequisite() {
    let (mut program, mut fake) = start_and_press("enter A");
    program.assert_shows("This assignment has no prerequisite.");
    program.keys("ctrl-r");
    let mut all = super::fake::data::assignments();
    for assignment in &mut all {
        assignment.settings.get_or_insert_default().prerequisite = "exam".into();
    }
    program.serve_with(&mut fake, |call| call.query(|_: &crate::assignments::assignment::Assignments| all.clone()));
    keys(&mut program, &mut fake, "A");
    program.assert_shows(": 1 of 2");
    program.assert_shows("not admitted: percent(exam) is 39");
}
