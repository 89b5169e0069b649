use lectern_frontend::session::Error;
use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::{POINT, v1};
use lectern_test_kit::screens::Harness;

use super::{AddQuestion, BuilderScreen, Part, QuizAndBank, SaveQuestion, half_done};
use crate::app::Instructor;
use crate::assignments::blueprint::{Blueprint, Load, WriteTests};
use crate::tests::fake::{Call, Fake, NOW, Scenario, data, quizzes, rubric};
use crate::tests::{fill, keys, signed_in, start_on};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|Load(hw): &Load| blueprint(hw, fake));
    call.query(|QuizAndBank(Load(hw)): &QuizAndBank| blueprint(hw, fake));
    call.change(|change: &WriteTests| {
        fake.written_tests = Some(change.clone());
        v1::SetCheckerResponse::default()
    });
    call.accept::<AddQuestion>();
    call.accept::<SaveQuestion>();
}

pub fn blueprint(hw: &AssignmentRef, fake: &Fake) -> Blueprint {
    if hw.assignment == "quiz1" {
        return quizzes::blueprint();
    }
    let written = fake.written_tests.as_ref();
    Blueprint {
        assignment: v1::Assignment { slug: hw.assignment.clone(), ..data::assignments().remove(0) },
        rubric: fake.rubric.rubric.clone(),
        tests: Some(written.map_or_default(|it| it.tests.clone())),
        checker: written.map(|WriteTests { request, .. }| v1::Checker {
            settings: request.settings.clone(),
            total: request.total.unwrap_or(0),
            ..Default::default()
        }),
        ..Default::default()
    }
}

fn open(slug: &str, part: Part, pressed: &str) -> (Harness<Instructor>, Fake) {
    let mut fake = Fake::with_rubric();
    let mut program = start_on(BuilderScreen::new(AssignmentRef::new("cs101", slug), part), &mut fake);
    keys(&mut program, &mut fake, pressed);
    (program, fake)
}

#[test]
fn dates_row_shows_the_time_limit() {
    let mut fake = Fake::new(Scenario::Busy);
    let hw = AssignmentRef::new("cs101", "hw1");
    let mut timed = blueprint(&hw, &fake);
    timed.assignment.settings.as_mut().expect("settings").time_limit_seconds = 45 * 60;

    let mut program = Harness::new(signed_in(), BuilderScreen::new(hw, Part::Task), NOW);
    program.serve_with(&mut fake, |call| call.query(|_: &Load| timed.clone()));
    program.assert_shows("45 minutes, due");
}

#[test]
fn renaming_keeps_the_keys_that_scores_use() {
    let (mut program, mut fake) = open("hw1", Part::Criterion("right".into()), "e");
    fill(&mut program, &["Correct", "", "Always"]);
    keys(&mut program, &mut fake, "ctrl-s");
    let mut expected = rubric().criteria;
    expected[0].title = "Correct".into();
    expected[0].levels[0].title = "Always".into();
    assert_eq!(program.last::<v1::SetRubricRequest>().criteria, expected);
}

#[test]
fn new_criterion_joins_a_colleagues_change() {
    let (mut program, mut fake) = open("hw1", Part::NewCriterion, "enter");
    fill(&mut program, &["Style", "4", "很好", "4", "一般", "2.5"]);
    program.keys("ctrl-s");
    fake.rubric.rubric.criteria.pop();
    fake.rubric.rubric.revision = 2;
    program.answer_change::<v1::SetRubricRequest>(Err(data::stale_with("changed")));
    program.serve(&mut fake);
    keys(&mut program, &mut fake, "ctrl-s");
    let saved: v1::SetRubricRequest = program.last();
    assert_eq!(saved.base_revision, 2);
    assert!(saved.criteria[2].key.starts_with("style-"));
    let levels: Vec<_> = saved.criteria[2].levels.iter().map(|it| (&*it.key, it.points)).collect();
    assert_eq!([levels[0].1, levels[1].1], [4 * POINT, 25_000]);
    assert!(levels[0].0.starts_with("level-") && levels[0].0 != levels[1].0, "{levels:?}");
}

#[test]
fn moves_at_once_but_asks_before_deleting() {
    let (mut program, mut fake) = open("hw1", Part::Criterion("right".into()), "K J x");
    let sent = program.sent::<v1::SetRubricRequest>();
    assert_eq!((sent.len(), &*sent[0].criteria[1].key), (1, "right"));
    keys(&mut program, &mut fake, "y");
    assert_eq!(program.last::<v1::SetRubricRequest>().criteria, rubric().criteria[1..]);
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
    let WriteTests { tests, request } = program.last();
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
    let [AddQuestion { content, .. }] = &program.sent()[..] else { panic!("{:?}", program.operations()) };
    assert_eq!(
        (content.kind(), content.options.len(), &*content.numbers[0].tolerance),
        (v1::ItemKind::Numeric, 0, "0.01")
    );
}

#[test]
fn points_change_only_in_this_quiz() {
    let (mut program, mut fake) = open("quiz1", Part::Question(2), "e");
    program.form().unwrap().focus("points");
    keys(&mut program, &mut fake, "5 ctrl-s");
    let [SaveQuestion { content: None, points: Some(request) }] = &program.sent()[..] else {
        panic!("{:?}", program.operations())
    };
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
    assert_eq!((program.effects().count(), program.pending().count()), (0, 0));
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
        keys(&mut program, &mut fake, &format!("left {pressed} ctrl-s"));
        let [WriteTests { request, .. }] = &program.sent()[..] else { panic!("{:?}", program.operations()) };
        assert_eq!(request.settings.as_ref().unwrap().scores(), expected);
    }
}

#[test]
fn refused_second_step_is_reported_but_a_lost_one_is_retried() {
    let outcome = |error| half_done::<()>(Err(error), "Half saved");
    assert!(outcome(Error::usage("no")).unwrap().unwrap().starts_with("Half saved: no"));
    assert!(outcome(Error::unreachable("down")).is_err());
}
