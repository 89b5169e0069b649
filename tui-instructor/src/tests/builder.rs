//! Tests for building an assignment or a quiz in forms, and for trying it.

use lectern_proto::{POINT, v1};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::testkit::Harness;

use super::fake::{Fake, NOW, Scenario, rubric};
use super::{fill, keys, signed_in, start_and_press};
use crate::app::effects::{Change, Effect, Message};
use crate::app::model::AssignmentRef;
use crate::app::program::Instructor;
use crate::assignments::builder::{BuilderScreen, Part};

fn open(slug: &str, part: Part, pressed: &str) -> (Harness<Instructor>, Fake) {
    let mut fake = Fake::new(Scenario::Busy);
    fake.rubric.rubric = rubric();
    let mut program = Harness::new(signed_in(), BuilderScreen::new(AssignmentRef::new("cs101", slug), part), NOW);
    program.serve(&mut fake);
    keys(&mut program, &mut fake, pressed);
    (program, fake)
}

fn saved_rubric(fake: &Fake) -> &v1::SetRubricRequest {
    let Some(Change::SetRubric(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    request
}

#[test]
fn renaming_keeps_the_keys_that_scores_use() {
    let (mut program, mut fake) = open("hw1", Part::Criterion("right".into()), "e");
    fill(&mut program, &["Correct", "", "Always"]);
    keys(&mut program, &mut fake, "ctrl-s");
    let mut expected = rubric().criteria;
    expected[0].title = "Correct".into();
    expected[0].levels[0].title = "Always".into();
    assert_eq!(saved_rubric(&fake).criteria, expected);
}

#[test]
fn new_criterion_joins_a_colleagues_change() {
    let (mut program, mut fake) = open("hw1", Part::NewCriterion, "enter");
    fill(&mut program, &["Style", "4", "很好", "4", "一般", "2.5"]);
    program.keys("ctrl-s");
    fake.rubric.rubric.criteria.pop();
    fake.rubric.rubric.revision = 2;
    let save = program.take(|effect| matches!(effect, Effect::Change { .. })).unwrap();
    program.finish(
        &save,
        vec![Message::Changed(Err(Failure { reason: "STALE_REVISION".into(), ..Failure::local("changed") }))],
    );
    program.serve(&mut fake);
    keys(&mut program, &mut fake, "ctrl-s");
    let saved = saved_rubric(&fake);
    assert_eq!((saved.base_revision, &*saved.criteria[2].key), (2, "style-2"));
    let levels: Vec<_> = saved.criteria[2].levels.iter().map(|it| (&*it.key, it.points)).collect();
    assert_eq!(levels, [("part", 4 * POINT), ("part-2", 25_000)]);
}

#[test]
fn moves_at_once_but_asks_before_deleting() {
    let (mut program, mut fake) = open("hw1", Part::Criterion("right".into()), "K J x");
    assert_eq!((fake.changes.len(), &*saved_rubric(&fake).criteria[1].key), (1, "right"));
    keys(&mut program, &mut fake, "y");
    assert_eq!(saved_rubric(&fake).criteria, rubric().criteria[1..]);
}

#[test]
fn tests_fill_a_criterion_and_set_the_total() {
    let (mut program, mut fake) = open("hw1", Part::NewTest, "enter");
    fill(&mut program, &["adds", "./sum", "1 2", "3", "6"]);
    keys(&mut program, &mut fake, "ctrl-s enter");
    fill(&mut program, &["adds", "", "0 0", "0", "1.5"]);
    program.keys("ctrl-s");
    program.assert_shows("Another test has this name.");
    keys(&mut program, &mut fake, "0 ctrl-s");
    let Some(Change::WriteTests { tests, request }) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!((&*tests[1].get("run"), request.total), ("./sum", Some(75_000)));
    assert_eq!(request.settings.as_ref().unwrap().criteria[0].tests, ["adds", "adds0"]);
    keys(&mut program, &mut fake, "g j j x");
    program.assert_shows("Tests fill this criterion.");
}

#[test]
fn changing_the_kind_leaves_out_other_answers() {
    let (mut program, mut fake) = open("quiz1", Part::NewQuestion, "enter");
    fill(&mut program, &["Pi?", "", "three", "", "four"]);
    program.keys("ctrl-s");
    program.assert_shows("No option is right yet.");
    program.keys("up right right down");
    fill(&mut program, &["3.14", "0.01"]);
    keys(&mut program, &mut fake, "ctrl-s");
    let [Change::AddQuestion(_, content)] = &fake.changes[..] else { panic!("{:?}", fake.changes) };
    assert_eq!(
        (content.kind(), content.options.len(), &*content.numbers[0].tolerance),
        (v1::ItemKind::Numeric, 0, "0.01")
    );
}

#[test]
fn points_change_only_in_this_quiz() {
    let (mut program, mut fake) = open("quiz1", Part::Question(2), "e shift-tab shift-tab");
    keys(&mut program, &mut fake, "5 ctrl-s");
    let [Change::Several(changes)] = &fake.changes[..] else { panic!("{:?}", fake.changes) };
    let [Change::SetQuiz(request)] = &changes[..] else { panic!("{changes:?}") };
    assert_eq!(request.settings.as_ref().unwrap().entries[1].points, 5 * POINT);
}

#[test]
fn trial_is_scored_without_any_call() {
    let (mut program, _) = open("quiz1", Part::Task, "");
    program.keys("t 2 n");
    fill(&mut program, &["3.2", "ada  LOVELACE"]);
    program.keys("ctrl-s n");
    program.assert_shows("4 of 6 points");
    program.assert_shows("right answer: 3.14 ± 0.01");
    assert_eq!(program.effects().count(), 0);
}

#[test]
fn attendance_creates_its_meeting() {
    let (program, fake) = start_and_press("enter M ctrl-s");
    let [Change::CreateAssignment(request)] = &fake.changes[..] else { panic!("{:?}", fake.changes) };
    let settings = request.settings.as_ref().unwrap();
    assert_eq!((settings.due_at_ms, settings.submission_types().next()), (None, Some(v1::SubmissionType::None)));
    program.assert_shows("Attendance in meeting-2026-11-24");
}

#[test]
fn first_meeting_counts_only_on_request() {
    for (pressed, points) in [("enter M ctrl-s", 0), ("enter M tab space ctrl-s", POINT)] {
        let (_, fake) = start_and_press(pressed);
        let [Change::CreateAssignment(request)] = &fake.changes[..] else { panic!("{:?}", fake.changes) };
        assert_eq!(request.settings.as_ref().unwrap().points_possible, points);
    }
}

#[test]
fn digit_starts_a_typed_answer_in_a_trial() {
    let (mut program, _) = open("quiz1", Part::Task, "");
    program.keys("t n esc");
    program.type_text("3.14");
    program.keys("ctrl-s");
    program.assert_shows("not answered");
    program.keys("y n");
    program.assert_shows("3.14");
    program.assert_hides("0 of 6 points");
}

#[test]
fn random_keys_never_panic() {
    let all: Vec<&str> = "enter esc tab up down right space a e x y t J K G 1 2 ctrl-s ctrl-u".split(' ').collect();
    for seed in 0..24_u8 {
        let (mut program, mut fake) = open(["hw1", "quiz1"][usize::from(seed % 2)], Part::NewQuestion, "");
        for byte in *blake3::hash(&[seed]).as_bytes() {
            keys(&mut program, &mut fake, all[usize::from(byte) % all.len()]);
            program.size = (u16::from(byte), u16::from(byte % 31));
            program.screen();
        }
    }
}

#[test]
fn first_test_can_leave_the_grade_to_the_staff() {
    for (pressed, expected) in [("", v1::CheckScores::Grade), ("tab space", v1::CheckScores::Shown)] {
        let (mut program, mut fake) = open("hw1", Part::NewTest, "enter");
        fill(&mut program, &["adds", "./sum", "1 2", "3", "6"]);
        keys(&mut program, &mut fake, &format!("tab left {pressed} ctrl-s"));
        let [Change::WriteTests { request, .. }] = &fake.changes[..] else { panic!("{:?}", fake.changes) };
        assert_eq!(request.settings.as_ref().unwrap().scores(), expected);
    }
}
