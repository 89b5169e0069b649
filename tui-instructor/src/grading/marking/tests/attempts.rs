//! Tests of attempts and grades on the grading screen.

use lectern_proto::{POINT, v1};

use super::saving::{open_grading, work_ref};
use super::{serve_event, serve_rows, serve_work, work};
use crate::grading::marking::grading_session::GradingSession;
use crate::grading::marking::sheet::Sheet;
use crate::grading::marking::work::{Attempt, FileContent, FileText, Work};
use crate::tests::fake::{Fake, Scenario, event, rubric, unreachable_failure};
use crate::tests::{keys, start_and_press, start_with};

/// After a grade is deleted, the student's next grade is sent with base revision 0, as if the student had never been
/// graded.
#[test]
fn deleted_grade_resets_base_revision() {
    let (mut program, mut fake) = open_grading();
    keys(&mut program, &mut fake, "n n n");
    program.assert_shows("8 by Bob Ross");
    program.change(event(v1::EventKind::Grade));
    let rows: Vec<_> = fake.submissions().into_iter().map(|row| v1::SubmissionSummary { grade: None, ..row }).collect();
    serve_rows(&mut program, &mut fake, &rows);
    program.assert_hides("8 by Bob Ross");
    keys(&mut program, &mut fake, "7 ctrl-s");
    let (_, request) = fake.grades.last().expect("a grade was sent");
    assert_eq!((request.user.as_str(), request.base_revision), ("dorothy", 0));
}

#[test]
fn warns_of_new_attempt_while_typing_score() {
    let (mut program, mut fake) = open_grading();
    program.size = (120, 40);
    program.keys("9");
    program.change(event(v1::EventKind::Submission));
    serve_work(&mut program, &mut fake, |work| {
        work.submission.attempt = 2;
        work.attempts = 2;
    });
    program.assert_shows("Attempt 2 counts now. You typed for attempt 1.");
}

/// Covers an attempt that arrives while the grading screen is closed, and one that arrives while the work is loading.
#[test]
fn grading_screen_shows_newest_attempt() {
    let (mut program, mut fake) = open_grading();
    keys(&mut program, &mut fake, "esc");
    fake.attempts = 2;
    serve_event(&mut program, &mut fake, v1::EventKind::Submission);
    keys(&mut program, &mut fake, "enter");
    program.assert_shows("attempt 2 of 2");

    program.change(event(v1::EventKind::Submission));
    let in_flight = program.pending().find_map(|it| it.get::<Attempt>()).expect("the submission is requested");
    assert_eq!(in_flight.work_ref.user, "ada");
    let old = work(in_flight, &fake);
    fake.attempts = 3;
    program.change(event(v1::EventKind::Submission));
    program.answer_query::<Attempt>(Ok(old));
    program.serve(&mut fake);
    program.assert_shows("attempt 3 of 3");
}

#[test]
fn grade_applies_to_counted_attempt_while_viewing_earlier_one() {
    let (mut program, mut fake) = open_grading();
    program.keys("<");
    program.assert_shows("There are no other attempts.");

    fake.attempts = 3;
    let mut program = start_with(&mut fake, "enter enter enter <");
    program.assert_shows("attempt 2 of 3");
    program.assert_shows("This attempt does not count.");
    keys(&mut program, &mut fake, "v");
    program.assert_shows("def minutes");
    keys(&mut program, &mut fake, "i");
    program.assert_shows("You cannot comment on lines here.");
    keys(&mut program, &mut fake, "9 ctrl-s");
    assert_eq!(fake.grades.last().map(|(_, request)| request.attempt), Some(3));
    keys(&mut program, &mut fake, "< <");
    program.assert_shows("attempt 3 of 3");
    program.assert_hides("does not count");
    keys(&mut program, &mut fake, "< n");
    program.assert_shows("attempt 3 of 3");
}

#[test]
fn late_deduction_is_toggled_by_waive_key() {
    let (mut program, _) = open_grading();
    program.keys("9 L");
    program.assert_shows("This submission is not late");

    let mut fake = Fake { late: true, ..Fake::new(Scenario::Busy) };
    let mut program = start_with(&mut fake, "enter enter enter L");
    program.assert_shows("Give a score first.");
    keys(&mut program, &mut fake, "9 L ctrl-s");
    program.assert_shows("penalty waived");
    keys(&mut program, &mut fake, "L ctrl-s");
    program.assert_hides("penalty waived");
    let sent: Vec<(i64, bool)> = fake.grades.iter().map(|(_, it)| (it.score / POINT, it.waive_late)).collect();
    assert_eq!(sent, [(9, true), (9, false)]);
}

#[test]
fn post_dialog_shows_assignment_and_student_count() {
    let (mut program, mut fake) = start_and_press("enter enter");
    program.keys("P");
    program.assert_shows("Post the grades of hw1");
    program.assert_shows("1 student will see their score and feedback.");
    keys(&mut program, &mut fake, "y");
    assert!(!program.last::<v1::PostGradesRequest>().hide);
}

#[test]
fn posting_one_grade_needs_confirmation() {
    let (mut program, mut fake) = start_and_press("enter enter j j j p");
    program.assert_shows("Post the grade of Dorothy Vaughan in hw1?");
    assert!(program.sent::<v1::PostGradesRequest>().is_empty());
    keys(&mut program, &mut fake, "y");
    program.assert_shows("1 grade posted.");
    assert_eq!(program.last::<v1::PostGradesRequest>().users, ["dorothy"]);
}

/// The form's hint shows the due date that applies to all other students.
#[test]
fn gives_extension_from_grading_queue() {
    let (mut program, mut fake) = start_and_press("enter enter j j j j j o");
    program.assert_shows("Extension for Fatima al-Fihri in hw1");
    program.keys("tab tab");
    program.assert_shows("+3d counts from now; empty: 2026-11-25 00:00");
    program.type_text("+5d");
    program.keys("shift-tab");
    program.type_text("ill");
    keys(&mut program, &mut fake, "ctrl-s");
    assert_eq!(program.last::<lectern_proto::v1::SetOverrideRequest>().user, "fatima");
}

/// If a student chooses an earlier attempt as the one that counts, the grader sees that attempt's rubric scores.
#[test]
fn rubric_scores_follow_counted_attempt() {
    let (mut grading, ada) = (GradingSession::default(), work_ref(0));
    grading.set_rubric(&ada.hw, rubric());
    for attempt in [2, 1] {
        let marking = v1::Marking { attempt, adjustment: i64::from(attempt) * POINT, ..Default::default() };
        let request = grading.start_load(&ada);
        grading.finish_load(&ada, request, Ok(Work { marking: Some(marking), ..Work::default() }));
        assert_eq!(grading.sheet(&ada).map(Sheet::adjustment), Some(attempt.to_string()));
    }
    // A late response with the other attempt's rubric scores must be ignored.
    let other = v1::Marking { attempt: 2, adjustment: 7 * POINT, ..Default::default() };
    grading.update_marks(&ada, &v1::GetMarkingResponse { marking: Some(other), grade: None });
    assert_eq!(grading.sheet(&ada).map(Sheet::adjustment), Some("1".into()));
}

/// Teammates share files. Evicting one teammate's work from the cache must not drop files that another teammate still
/// needs.
#[test]
fn cache_eviction_keeps_shared_team_files() {
    let mut grading = GradingSession::default();
    let files = vec![v1::FileRef { file_id: "f1".into(), ..Default::default() }];
    let submission = v1::Submission { files, ..Default::default() };
    for at in 0..=64 {
        let request = grading.start_load(&work_ref(at));
        grading.finish_load(&work_ref(at), request, Ok(Work { submission: submission.clone(), ..Work::default() }));
        if at == 0 {
            grading.set_file_text("f1".into(), FileText::Text("fn main() {}".into()));
        }
    }
    assert!(grading.work(&work_ref(0)).is_none());
    assert!(grading.file_text("f1").is_some(), "the file text stays cached");
}

#[test]
fn shows_changes_between_attempts() {
    let (mut program, mut fake) = open_grading();
    program.keys("d");
    program.assert_shows("There are no other attempts.");

    fake.attempts = 3;
    let mut program = start_with(&mut fake, "enter enter enter d");
    program.assert_shows("Attempt 2 to attempt 3: 1 file, 1 line added, 1 removed");
    program.assert_shows("-    return 0");
    keys(&mut program, &mut fake, "<");
    program.assert_shows("Attempt 1 to attempt 3");
    keys(&mut program, &mut fake, "<");
    program.assert_shows("Attempt 2 to attempt 3");
    keys(&mut program, &mut fake, "esc < d");
    program.assert_shows("Attempt 1 to attempt 2");
    keys(&mut program, &mut fake, "esc < d");
    program.assert_shows("This is the first attempt.");
}

#[test]
fn failed_loads_are_shown_and_repeated_on_refresh() {
    let (mut program, mut fake) = start_and_press("enter enter");
    program.keys("enter");
    program.serve_with(&mut fake, |call| call.refuse::<FileContent>(unreachable_failure()));
    program.keys("n v");
    program.assert_shows("Could not load the file");
    keys(&mut program, &mut fake, "ctrl-r");
    program.assert_shows("def minutes");
}
