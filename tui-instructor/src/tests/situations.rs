//! Tests of situations that could mislead instructors about grades.

use lectern_proto::{POINT, v1};
use lectern_test_kit::screens::Harness;

use super::fake::{Fake, Scenario};
use super::{fill, keys, start_and_press, start_with};
use crate::app::program::Instructor;
use crate::grading::submissions::Submissions;
use crate::ui::records::GradebookPage;

/// Removes the number that makes a fake student's name unique.
fn strip_name_suffix(person: &mut v1::PersonRef) {
    person.name = person.name.trim_end_matches(|letter: char| letter.is_ascii_digit()).trim_end().to_owned();
}

/// Presses the keys in `pressed` in a course where up to three students share a name.
fn with_duplicate_names(pressed: &str) -> Harness<Instructor> {
    let (mut program, mut fake) = start_and_press("");
    let mut rows = fake.submissions();
    rows.iter_mut().filter_map(|row| row.submitter.as_mut()).for_each(strip_name_suffix);
    let mut page = super::fake::data::gradebook(fake.students, "");
    page.rows.iter_mut().filter_map(|row| row.student.as_mut()).for_each(strip_name_suffix);
    for key in pressed.split_whitespace() {
        program.keys(key);
        program.serve_with(&mut fake, |call| {
            call.query(|_: &Submissions| rows.clone());
            call.query(|_: &GradebookPage| page.clone());
        });
    }
    program
}

/// Opens the grading screen with a three-criterion rubric. If `late` is set, all submissions are late.
fn open_rubric_grading(late: bool) -> (Harness<Instructor>, Fake) {
    let mut fake = Fake { late, ..Fake::with_rubric() };
    let program = start_with(&mut fake, "enter enter enter");
    (program, fake)
}

#[test]
fn duplicate_names_are_shown_with_usernames() {
    let lists = with_duplicate_names("enter enter");
    lists.assert_shows("Ada Lovelace (ada)");
    lists.assert_shows("Ada Lovelace (ada1)");
    with_duplicate_names("enter 6").assert_shows("Ada Lovelace (ada1)");
    with_duplicate_names("enter enter / a d a 1 enter enter").assert_shows("Ada Lovelace (ada1) · 1 of 1");
    with_duplicate_names("enter enter / a d a 1 enter o").assert_shows("Extension for Ada Lovelace (ada1) in hw1");
    with_duplicate_names("enter 6 / a d a 1 enter o").assert_shows("Extension for Ada Lovelace (ada1) in hw1");
}

#[test]
fn filter_matches_usernames_and_ignores_accents() {
    for path in ["enter enter", "enter 6"] {
        let (mut program, mut fake) = start_and_press(path);
        program.keys("/");
        program.type_text("angstrom 2");
        program.serve(&mut fake);
        program.assert_shows("Håkan Ångström 2");
        program.assert_hides("Ada Lovelace");
    }
    let (mut program, _) = start_and_press("enter 6");
    program.keys("/");
    program.type_text("hakan1");
    program.assert_shows("Håkan Ångström 2");
}

/// Pressing `c` once too often moves past the criteria to the score adjustment. The user may then type a digit,
/// intending to select a level. That digit must not add points.
#[test]
fn adjustment_requires_plus_or_minus() {
    let (mut program, mut fake) = open_rubric_grading(false);
    program.assert_shows("Adjustment");
    keys(&mut program, &mut fake, "c c c 1");
    program.assert_shows("An adjustment begins with + or -.");
    keys(&mut program, &mut fake, "ctrl-s");
    assert!(fake.rubric.mark_requests.is_empty());
    keys(&mut program, &mut fake, "+ 1 ctrl-s");
    let overall = fake.rubric.mark_requests.last().and_then(|request| request.overall.clone());
    assert_eq!(overall.map(|overall| overall.adjustment), Some(POINT));
}

#[test]
fn incomplete_rubric_counts_as_partly_graded() {
    let (mut program, mut fake) = open_rubric_grading(false);
    program.size = (120, 40);
    keys(&mut program, &mut fake, "1 n");
    program.assert_shows("1 partly graded");
    program.assert_shows("2 left");
    program.assert_hides("1 saved");
    keys(&mut program, &mut fake, "n l g enter");
    program.assert_shows("Ada Lovelace · 1 of 20");
    program.assert_shows("2 unscored");
}

#[test]
fn shows_late_deduction_while_grading() {
    let (mut program, mut fake) = open_rubric_grading(true);
    keys(&mut program, &mut fake, "A");
    program.assert_shows("Score 10 of 10");
    program.assert_shows("Grade 9, late penalty 1");
    keys(&mut program, &mut fake, "L");
    program.assert_hides("late penalty");

    let mut fake = Fake { late: true, ..Fake::new(Scenario::Busy) };
    let program = start_with(&mut fake, "enter enter enter 8");
    program.assert_shows("Grade 7, late penalty 1");
}

#[test]
fn one_key_gives_full_points() {
    let (mut program, mut fake) = open_rubric_grading(false);
    keys(&mut program, &mut fake, "A n");
    let mark_count = |request: &v1::SetMarksRequest| request.marks.len();
    assert_eq!(fake.rubric.mark_requests.iter().map(mark_count).collect::<Vec<_>>(), [3]);
    keys(&mut program, &mut fake, "p");
    program.assert_shows("Score 10 of 10");
    keys(&mut program, &mut fake, "A");
    program.assert_shows("Every criterion has a score.");

    // If one criterion already has less than full points, `A` gives full points only for the other criteria.
    keys(&mut program, &mut fake, "n 2 A n p");
    program.assert_shows("Score 8 of 10");

    let (_, fake) = start_and_press("enter enter enter A n");
    assert_eq!(fake.grades.last().map(|(_, request)| request.score), Some(10 * POINT));
}

#[test]
fn score_above_maximum_needs_confirming() {
    let (mut program, mut fake) = start_and_press("enter enter enter 9 9 n");
    program.assert_shows("99 is too high. The maximum is 10, or 20 with extra credit.");
    keys(&mut program, &mut fake, "1 9 n");
    program.assert_shows("19 is above the maximum of 10.");
    keys(&mut program, &mut fake, "n 2 0 n");
    assert!(fake.grades.is_empty());
    keys(&mut program, &mut fake, "y");
    program.assert_shows("Blaise Pascal · 2 of 20");
    assert_eq!(fake.grades.last().map(|(_, request)| request.score), Some(20 * POINT));
}

#[test]
fn jump_to_next_ungraded_student_skips_missing_submissions() {
    // Fatima submitted nothing.
    for path in ["enter enter j j j j enter N", "enter 6 j j j j enter N"] {
        start_and_press(path).0.assert_shows("Gerda Philipsborn");
    }
}

#[test]
fn missing_work_stays_missing_after_grading() {
    let (mut program, mut fake) = start_and_press("enter enter j j j j j enter 0 ctrl-s esc");
    keys(&mut program, &mut fake, "/ f a t i m a enter");
    program.assert_shows("missing");
}

#[test]
fn new_quiz_without_group_shows_warning() {
    let (mut program, mut fake) = start_and_press("enter b m z");
    fill(&mut program, &["quiz2"]);
    program.type_text("Loops");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("does not count towards");

    let (mut program, mut fake) = start_and_press("enter b m z");
    fill(&mut program, &["quiz2"]);
    program.type_text("Loops");
    keys(&mut program, &mut fake, "tab tab right ctrl-s");
    program.assert_hides("does not count towards");
    let crate::quizzes::quiz::Create { assignment: settings, quiz: asked, .. } = program.last();
    assert_eq!(settings.group, "homework");
    assert!(asked.shuffle_options && !asked.shuffle_questions);
}

#[test]
fn shows_notice_when_weights_are_scaled() {
    let (mut program, mut fake) = start_and_press("enter 6");
    program.keys("w");
    let mut policy = super::fake::data::policy();
    policy.groups[1].settings.get_or_insert_default().weight = 3_000;
    program.serve_with(&mut fake, |call| call.query(|_: &crate::results::policy::Policy| policy.clone()));
    program.assert_shows("The weights add up to 90%, so they are scaled:");
    program.assert_shows("homework 66.67%");
}

#[test]
fn copying_course_shows_preview_of_new_dates() {
    let (mut program, mut fake) = start_and_press("d");
    fill(&mut program, &["cs101-s27"]);
    program.type_text("2027-04-12");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("due Mon 2027-04-12 23:59");
    assert_eq!(program.sent::<crate::courses::folder::CopyOptions>(), []);
    keys(&mut program, &mut fake, "ctrl-s");
    assert_eq!(program.last::<crate::courses::folder::CopyOptions>().to, "cs101-s27");
    program.assert_shows("cs101-s27 created.");
}

#[test]
fn regrade_list_is_opened_for_course_that_has_requests() {
    // The selected course has no regrade requests, so the program shows those of cs101.
    start_and_press("j R").0.assert_shows("Regrade requests in cs101");
}

#[test]
fn accepts_late_work_from_detail_screen() {
    let (mut program, mut fake) = start_and_press("enter 7 enter");
    program.assert_shows("Here it is.");
    keys(&mut program, &mut fake, "y ctrl-s");
    assert!(program.last::<v1::DecideExtensionRequestRequest>().accept);
    program.assert_shows("Requests in cs101");
}
