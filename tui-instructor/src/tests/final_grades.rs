//! Tests of the end-of-term screens, which post grades and set final grades.

use super::{keys, settle_altered, start_and_press};
use crate::app::effects::{Change, Effect, ImportFiles, Message, Read};

#[test]
fn posting_all_grades_needs_confirmation() {
    let (mut program, mut fake) = start_and_press("enter 6");
    program.keys("T");
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::EndOfTerm(Ok(report)) = message {
            report.hidden = 3;
        }
    });
    keys(&mut program, &mut fake, "P");
    program.assert_shows("Post 3 hidden grades in cs101?");
    assert_eq!(fake.changes, []);
    keys(&mut program, &mut fake, "y");
    assert_eq!(fake.changes, [Change::PostAll("cs101".into())]);
    program.assert_shows("Posted 3 grades.");
}

#[test]
fn final_grade_can_be_set_to_incomplete() {
    let (_, fake) = start_and_press("enter 6 T M tab I tab tab i l l ctrl-s");
    let [Change::SetFinalGrade(request)] = &*fake.changes else { panic!("{:?}", fake.changes) };
    assert_eq!((&*request.label, request.percent, &*request.reason), ("I", None, "ill"));
}

#[test]
fn form_rejects_percentage_combined_with_letter() {
    let (program, fake) = start_and_press("enter 6 T M 9 0 tab I tab tab i l l ctrl-s");
    program.assert_shows("Fill in only one");
    assert_eq!(fake.changes, []);
}

#[test]
fn gradebook_shows_final_grade_once_nothing_is_due() {
    let (mut program, mut fake) = start_and_press("enter");
    program.keys("6");
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::Gradebook(Ok(page)) = message {
            page.rows[0].is_final = true;
            page.rows[2].total.get_or_insert_default().override_label = "Audit".into();
        }
    });
    program.assert_shows("50 F");
    program.assert_shows("Audit");
}

#[test]
fn long_warnings_can_be_shown_in_full() {
    start_and_press("enter 6 T").0.assert_hides("instead of");
    start_and_press("enter 6 T w").0.assert_shows("instead of");
}

#[test]
fn missing_ids_come_from_a_list() {
    let (mut program, mut fake) = start_and_press("enter 6 T");
    program.keys("R");
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::FinalGrades(Ok((exported, _))) = message {
            exported.others = 2;
        }
    });
    program.assert_shows("id is missing for 2 students");
    program.keys("ctrl-s");
    program.assert_shows("Name a list, or leave the students out.");
    program.type_text("registrar.csv");
    program.keys("ctrl-s");
    assert!(program.effects().any(|effect| matches!(
        effect,
        Effect::Read(Read::Preview(ImportFiles::Registrar { list: Some(_), without_others: false, .. }))
    )));
}

#[test]
fn export_warns_that_future_work_counts_as_zero() {
    start_and_press("enter 6 E").0.assert_shows("count future work as 0");
}
