//! Tests for creating quizzes, importing questions, viewing attempts and regrading.

use lectern_proto::{POINT, v1};
use lectern_tui_kit::testkit::Harness;

use super::fake::{Fake, NOW, Scenario};
use super::{keys, signed_in, start_and_press};
use crate::app::effects::Change;
use crate::app::model::AssignmentRef;
use crate::app::program::Instructor;
use crate::quizzes::quiz::screen::QuizScreen;

#[test]
fn creates_quiz_from_selected_questions() {
    let (mut program, mut fake) = start_and_press("enter b z");
    program.assert_shows("The questions come next.");
    keys(&mut program, &mut fake, "esc j m g m m z");
    program.type_text("quiz2");
    program.keys("tab");
    program.type_text("Loops");
    keys(&mut program, &mut fake, "tab tab tab tab tab");
    program.type_text("45m");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::CreateQuiz { hw, settings, asked }) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!((hw.assignment.as_str(), settings.title.as_str(), settings.published), ("quiz2", "Loops", true));
    assert_eq!(settings.submission_types, [i32::from(v1::SubmissionType::Quiz)]);
    let items: Vec<u32> = asked.entries.iter().map(|entry| entry.item).collect();
    assert_eq!((items, asked.time_limit_seconds), (vec![1], 2_700), "marking an item twice deselects it");
    program.assert_shows("Quiz created, for 4 points.");
    keys(&mut program, &mut fake, "z");
    program.assert_shows("The questions come next.");
}

#[test]
fn creates_quiz_with_question_pool() {
    let (mut program, mut fake) = start_and_press("enter b m m m z");
    program.type_text("quiz2");
    program.keys("tab");
    program.type_text("Loops");
    program.keys("tab tab tab");
    program.type_text("2");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("Type how many points each gives");
    program.type_text("1.5");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::CreateQuiz { asked, .. }) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    let pool = v1::ItemPool { draw: 2, items: vec![1, 2, 3], ..Default::default() };
    let entry = v1::QuizEntry { pool: Some(pool), points: 3 * POINT / 2, ..Default::default() };
    assert_eq!(asked.entries, [entry]);
}

#[test]
fn imported_questions_match_their_preview() {
    let (mut program, mut fake) = start_and_press("enter b i");
    program.type_text("questions.zip");
    program.keys("tab");
    program.type_text("loops, lists");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("1 added, 1 left out");
    assert!(fake.changes.is_empty());
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::CreateItems(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!(request.items[0].topics, ["loops", "lists"]);
    program.assert_shows("Done: 1 added.");
}

/// Opens the results screen of `quiz1` and waits for it to load.
fn open_quiz_results(fake: &mut Fake) -> Harness<Instructor> {
    let hw = AssignmentRef { course: "cs101".into(), assignment: "quiz1".into() };
    let mut program = Harness::new(signed_in(), QuizScreen::new(hw), NOW);
    program.serve(fake);
    program
}

#[test]
fn opened_attempt_shows_answers() {
    let mut fake = Fake::new(Scenario::Busy);
    let mut program = open_quiz_results(&mut fake);
    keys(&mut program, &mut fake, "tab enter");
    program.assert_shows("[x] 1  never");
    program.assert_shows("right answer: three times (option 2)");
}

#[test]
fn question_can_be_regraded_to_accept_another_answer() {
    let mut fake = Fake::new(Scenario::Busy);
    let mut program = open_quiz_results(&mut fake);
    keys(&mut program, &mut fake, "j r tab");
    program.type_text("3.1");
    program.keys("tab");
    program.type_text("it can be read in two ways");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::RegradeItem(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    let regrade = request.regrade.clone().unwrap_or_default();
    assert_eq!((regrade.item, regrade.rule(), &*regrade.text), (2, v1::RegradeRule::AlsoRight, "3.1"));
    program.assert_shows("2 scores changed.");
    keys(&mut program, &mut fake, "tab r");
    program.assert_shows("Press tab and select a question");
}

/// On the grading screen, `p` only moves. Here it would give away an answer.
#[test]
fn releasing_question_needs_confirming() {
    let (mut program, mut fake) = start_and_press("enter b p");
    program.assert_shows("Release question 1");
    assert!(fake.changes.is_empty());
    keys(&mut program, &mut fake, "y");
    assert!(matches!(&fake.changes[..], [Change::ReleaseItems(request)] if !request.withdraw));
}
