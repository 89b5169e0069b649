//! Fixtures and tests for practice questions.

use lectern_features::courses::material::MaterialDetails;
use lectern_proto::v1;
use lectern_proto::v1::{Answer, ExplanationStyle, ItemKind, TopicMastery};
use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::testkit::Harness;

use crate::app::program::Student;
use crate::practice::NextQuestion;
use crate::practice::screen::{Mastery, PracticeScreen};
use crate::tests::server::ServerMode;
use crate::tests::{NOW_MS, open, pending};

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
        ..Default::default()
    }
}

fn open_practice() -> Harness<Student> {
    let mut harness = open(PracticeScreen::new("cs101", "loops"));
    harness.serve(&mut ServerMode::Ready);
    harness
}

#[test]
fn submitting_answer_shows_result_immediately() {
    let mut harness = open_practice();
    harness.keys("3 2");
    assert!(harness.sent::<v1::AnswerPracticeRequest>().is_empty(), "selecting an option doesn't submit it");
    harness.keys("enter");
    harness.serve(&mut ServerMode::Ready);
    let screen = harness.screen();
    assert!(screen.contains("right answer: three times (option 2)") && screen.contains("1 of 1 right"), "{screen}");
    harness.keys("enter");
    assert_eq!(pending::<NextQuestion>(&harness).len(), 1, "the next question is requested");
}

/// Pressing Enter without an answer sends nothing. Pressing `s` sends an empty answer to reveal the solution.
#[test]
fn question_is_skipped_with_s_but_not_with_enter() {
    let mut harness = open_practice();
    harness.keys("enter");
    assert!(harness.screen().contains("No answer yet"), "{}", harness.screen());
    harness.keys("s");
    assert_eq!(harness.last::<v1::AnswerPracticeRequest>().answer, Some(Answer::default()));
}

#[test]
fn pressing_enter_starts_practice_on_selected_topic() {
    let mut harness = open(ListScreen::new(Mastery::new("cs101")));
    harness.serve(&mut ServerMode::Ready);
    harness.keys("j enter");
    assert_eq!(harness.last::<NextQuestion>().topic, "loops");
}

#[test]
fn wrong_answer_shows_passage() {
    let mut harness = open_practice();
    harness.keys("1 enter");
    harness.serve(&mut ServerMode::Ready);
    harness.assert_shows("Read again: Notes 2, page 3");
    harness.assert_shows("The end is excluded.");
    harness.keys("o");
    assert_eq!(harness.last::<MaterialDetails>().material, "m1");
    harness.serve(&mut ServerMode::Ready);
    harness.assert_shows("page 3 of 3");
    harness.keys("esc");
    harness.keys("n");
    harness.serve(&mut ServerMode::Ready);
    harness.keys("2 enter");
    harness.serve(&mut ServerMode::Ready);
    assert!(!harness.screen().contains("Read again"), "{}", harness.screen());
}

#[test]
fn style_key_changes_tutor_style() {
    let mut harness = open(ListScreen::new(Mastery::new("cs101")));
    harness.serve(&mut ServerMode::Ready);
    harness.assert_shows("hw2 tests 60%");
    harness.assert_shows("The tutor's answers follow your level.");
    harness.keys("Y");
    harness.serve(&mut ServerMode::Ready);
    harness.assert_shows("The tutor answers with an example.");
}
