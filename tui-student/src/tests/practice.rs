//! Fixtures and tests for practice questions.

use lectern_proto::v1::{self, Answer, ExplanationStyle, ItemKind, TopicMastery};
use lectern_tui_kit::listing::ListingScreen;
use lectern_tui_kit::screen::Work;
use lectern_tui_kit::shared::{self, discussion};
use lectern_tui_kit::testkit::Harness;

use super::server::{ServerMode, respond};
use super::{NOW_MS, open};
use crate::effects::Effect;
use crate::program::Student;
use crate::screens::practice::{Mastery, PracticeScreen};

/// Returns the student's mastery of each topic, weakest first.
pub fn topics() -> Vec<TopicMastery> {
    let topic = |topic: &str, answers, right, percent| TopicMastery {
        topic: topic.into(),
        answers,
        right,
        percent,
        answered_at_ms: NOW_MS,
        style: match percent {
            Some(..40) => ExplanationStyle::WorkedExample,
            Some(76..) => ExplanationStyle::Questions,
            _ => ExplanationStyle::Hints,
        }
        .into(),
        coursework: Vec::new(),
    };
    let coursework = vec![v1::Coursework { assignment_slug: "hw2".into(), percent: 60, from_tests: true }];
    vec![
        topic("recursion", 8, 2, Some(31)),
        TopicMastery { coursework, ..topic("loops", 12, 9, Some(68)) },
        topic("numbers", 9, 9, Some(88)),
        topic("lists", 3, 2, None),
    ]
}

/// Returns a multiple-choice question about loops.
pub fn question() -> v1::PracticeQuestion {
    let question = v1::Question {
        number: 1,
        kind: ItemKind::Choice.into(),
        prompt: "How often does `for i in range(3)` run?".into(),
        options: ["never", "three times", "twice"].map(str::to_owned).to_vec(),
        ..Default::default()
    };
    v1::PracticeQuestion {
        number: 7,
        question: Some(question),
        topics: vec!["loops".into()],
        difficulty: 2,
        ..Default::default()
    }
}

/// Returns the passage that explains [`question`].
pub fn passage() -> v1::Excerpt {
    let (material_id, material_title) = ("m1".into(), "Notes 2".into());
    let citation = v1::Citation { material_id, material_title, pages: vec![3], ..Default::default() };
    v1::Excerpt { citation: Some(citation), section: "Ranges".into(), text: "The end is excluded.".into() }
}

/// Returns the server's response to `answer`. Option 2 is correct.
pub fn answer_response(answer: &Answer) -> v1::AnswerPracticeResponse {
    let right = answer.chosen == [2];
    let result =
        v1::QuestionResult { right, right_options: vec![2], feedback: "For 0, 1 and 2.".into(), ..Default::default() };
    v1::AnswerPracticeResponse {
        result: Some(result),
        counted: !answer.chosen.is_empty(),
        topics: vec![topics().remove(1)],
    }
}

fn open_practice() -> Harness<Student> {
    let mut harness = open(PracticeScreen::new("cs101", "loops"));
    harness.settle(|effect| respond(ServerMode::Ready, effect));
    harness
}

#[test]
fn submitting_answer_shows_result_immediately() {
    let mut harness = open_practice();
    harness.keys("3 2");
    assert!(
        harness.take(|effect| matches!(effect, Effect::AnswerPractice { .. })).is_none(),
        "selecting an option doesn't submit it"
    );
    harness.keys("enter");
    harness.settle(|effect| respond(ServerMode::Ready, effect));
    let screen = harness.screen();
    assert!(screen.contains("right answer: three times (option 2)") && screen.contains("1 of 1 right"), "{screen}");
    harness.keys("enter");
    assert!(
        harness.take(|effect| matches!(effect, Effect::Practise { .. })).is_some(),
        "the next question is requested"
    );
}

/// Pressing Enter without an answer sends nothing. Pressing `s` sends an empty answer to reveal the solution.
#[test]
fn question_is_skipped_with_s_but_not_with_enter() {
    let mut harness = open_practice();
    harness.keys("enter");
    assert!(harness.screen().contains("No answer yet"), "{}", harness.screen());
    harness.keys("s");
    let asked = harness.take(|effect| matches!(effect, Effect::AnswerPractice { .. })).unwrap();
    let Work::Program(Effect::AnswerPractice { answer, .. }) = &asked.work else { panic!("{asked:?}") };
    assert_eq!(*answer, Answer::default());
}

#[test]
fn pressing_enter_starts_practice_on_selected_topic() {
    let mut harness = open(ListingScreen::new(Mastery::new("cs101")));
    harness.settle(|effect| respond(ServerMode::Ready, effect));
    harness.keys("j enter");
    let asked = harness.take(|effect| matches!(effect, Effect::Practise { .. })).unwrap();
    let Work::Program(Effect::Practise { topic, .. }) = &asked.work else { panic!("{asked:?}") };
    assert_eq!(topic, "loops");
}

#[test]
fn wrong_answer_shows_passage() {
    let mut harness = open_practice();
    harness.keys("1 enter");
    harness.settle(|effect| respond(ServerMode::Ready, effect));
    harness.assert_shows("Read again: Notes 2, page 3");
    harness.assert_shows("The end is excluded.");
    harness.keys("o");
    let is_cited = |effect: &Effect| {
        matches!(effect, Effect::Shared(shared::Effect::Discussion(discussion::Effect::Cited { page: 3, .. })))
    };
    assert!(harness.take(is_cited).is_some());
    harness.keys("n");
    harness.settle(|effect| respond(ServerMode::Ready, effect));
    harness.keys("2 enter");
    harness.settle(|effect| respond(ServerMode::Ready, effect));
    assert!(!harness.screen().contains("Read again"), "{}", harness.screen());
}

#[test]
fn style_key_changes_tutor_style() {
    let mut harness = open(ListingScreen::new(Mastery::new("cs101")));
    harness.settle(|effect| respond(ServerMode::Ready, effect));
    harness.assert_shows("hw2 tests 60 %");
    harness.assert_shows("The tutor's answers follow your level.");
    harness.keys("Y");
    harness.settle(|effect| respond(ServerMode::Ready, effect));
    harness.assert_shows("The tutor answers with an example.");
}
