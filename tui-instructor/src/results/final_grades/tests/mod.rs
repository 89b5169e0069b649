//! Tests of the end-of-term screens, which post grades and set final grades.

mod report;

use lectern_proto::v1;
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::remote::Failure;

use super::registrar_file::{Completed, Exported};
use super::report::exams_to_post;
use super::{Complete, FinalGrades, PostAll, Posted, Report, Sources, Total};
use crate::app::Instructor;
use crate::grading::grades::running_exams::StillWorking;
use crate::tests::fake::data::{assignments, course, gradebook, home, stale};
use crate::tests::fake::{Call, Fake};
use crate::tests::{keys, start_and_press};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &FinalGrades| fake.if_busy(|| report(fake)));
    call.query(|_: &Exported| {
        let exported = v1::GetFinalGradesResponse { csv: b"sis_user_id\n".to_vec(), students: 0, others: 0 };
        (exported, report(fake).summary(" "))
    });
    call.change(|_: &PostAll| Posted { changed: 3, ..Posted::default() });
    call.accept::<v1::SetFinalGradeRequest>();
    call.change(|Complete(request): &Complete| v1::UpdateCourseResponse {
        course: Some(v1::Course { state: request.state().into(), ..course() }),
        ..Default::default()
    });
}

/// Returns sources that consist of a gradebook only.
fn sources(book: &v1::GetGradebookResponse) -> Sources<'_> {
    Sources { book, assignments: &[], home: None, time_requests: 0, notes: &[], team_work: &[] }
}

fn report(fake: &Fake) -> Report {
    let mut book = gradebook(fake.students, "");
    for row in &mut book.rows {
        row.sis_user_id = "s1".into();
    }
    Sources { assignments: &assignments(), home: home(true).courses.first(), ..sources(&book) }.report()
}

#[test]
fn posting_all_grades_needs_confirmation() {
    let (mut program, mut fake) = start_and_press("enter 6");
    program.keys("T");
    program.answer_query::<FinalGrades>(Ok(Report { hidden: 3, ..report(&fake) }));
    keys(&mut program, &mut fake, "P");
    program.assert_shows("Post 3 hidden grades in cs101?");
    assert_eq!(program.sent::<PostAll>(), []);
    keys(&mut program, &mut fake, "y");
    assert_eq!(program.sent::<PostAll>(), [PostAll { course: "cs101".into() }]);
    program.assert_shows("Posted 3 grades.");
}

#[test]
fn posting_all_grades_warns_of_running_exams() {
    let mut all = assignments();
    assert!(exams_to_post(&all).is_empty());
    for assignment in &mut all {
        assignment.settings.as_mut().unwrap().time_limit_seconds = 3_600;
    }

    let (mut program, mut fake) = start_and_press("enter 6");
    program.keys("T");
    program.answer_query::<FinalGrades>(Ok(Report { exams_to_post: exams_to_post(&all), ..report(&fake) }));
    program.keys("P");
    assert_eq!(program.last::<StillWorking>().assignments, ["hw1"], "the others have no hidden grades");

    program.answer_query::<StillWorking>(Ok(Some("2 students are still working on hw1.".into())));
    program.assert_shows("2 students are still working on hw1.");
    assert_eq!(program.sent::<PostAll>(), []);

    keys(&mut program, &mut fake, "y");
    program.assert_shows("Posted 3 grades.");
}

#[test]
fn final_grade_can_be_set_to_incomplete() {
    let (program, _) = start_and_press("enter 6 T A tab I tab tab i l l ctrl-s");
    let [request] = &*program.sent::<v1::SetFinalGradeRequest>() else { panic!("{:?}", program.operations()) };
    assert_eq!((&*request.label, request.percent, &*request.reason), ("I", None, "ill"));
}

#[test]
fn form_rejects_percentage_combined_with_letter() {
    let (program, _) = start_and_press("enter 6 T A 9 0 tab I tab tab i l l ctrl-s");
    program.assert_shows("Fill in only one");
    assert_eq!(program.sent::<v1::SetFinalGradeRequest>(), []);
}

#[test]
fn long_warnings_can_be_shown_in_full() {
    start_and_press("enter 6 T").0.assert_hides("instead of");
    start_and_press("enter 6 T !").0.assert_shows("instead of");
}

#[test]
fn missing_ids_come_from_a_list() {
    let (mut program, _) = start_and_press("enter 6 T");
    program.keys("R");
    program.answer_query::<Exported>(Ok((v1::GetFinalGradesResponse { others: 2, ..Default::default() }, None)));
    program.assert_shows("id is missing for 2 students");
    program.keys("ctrl-s");
    program.assert_shows("Name a list, or leave the students out.");
    program.type_text("registrar.csv");
    program.keys("ctrl-s");
    assert!(matches!(program.last(), Completed { list: Some(_), without_others: false, .. }));
}

#[test]
fn refused_export_is_shown_in_full() {
    let (mut program, _) = start_and_press("enter 6 T");
    program.keys("R");
    program.answer_query::<Exported>(Err(Failure::local("the grade of ada cannot be calculated")));
    program.assert_shows("No file for the registrar yet");
}

#[test]
fn refused_completion_names_the_unfinished_work() {
    let (mut program, _) = start_and_press("enter S right");
    program.keys("ctrl-s");
    let refusal = "1 final grade is unfinished.\nNot graded yet: essay (bob). Grade the work.";
    program.answer_change::<Complete>(Err(Failure::local(refusal)));
    program.assert_shows("Not graded yet: essay (bob). Grade the work.");
}

/// Saves a final grade from the gradebook, although somebody else has changed the student's total to `theirs`.
fn save_with_conflict(theirs: v1::CourseTotal) -> (Harness<Instructor>, Fake) {
    let (mut program, fake) = start_and_press("enter 6 A shift-tab");
    program.type_text("an appeal");
    program.keys("ctrl-s");
    program.answer_change::<v1::SetFinalGradeRequest>(Err(stale()));
    program.answer_query::<Total>(Ok(Some(theirs)));
    (program, fake)
}

#[test]
fn edits_are_merged_after_conflict() {
    let (mut program, mut fake) = save_with_conflict(v1::CourseTotal { override_revision: 5, ..Default::default() });
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<v1::SetFinalGradeRequest>();
    assert_eq!((&*request.reason, request.base_revision), ("an appeal", 5));
}

#[test]
fn form_refreshes_calculated_grade() {
    let (mut program, _) = save_with_conflict(v1::CourseTotal { r#final: Some(8_750), ..Default::default() });
    program.assert_shows("Calculated: 87.5%.");
    program.size = (40, 12);
    program.assert_shows("Someone else changed this. The form");
}

#[test]
fn export_of_final_grades_warns_about_unscored_work() {
    let (mut program, mut fake) = start_and_press("enter 6 R");
    program.assert_shows("Not scored or not posted: hw1 (4 without a grade");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("Saved as final-cs101.csv");
    program.assert_shows("Not scored or not posted");
}
