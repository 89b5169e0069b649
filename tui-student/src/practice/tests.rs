//! Fixtures and tests for practice questions.

use lectern_frontend::features::courses::material::MaterialDetails;
use lectern_frontend::features::quizzes::rounds::Topic;
use lectern_proto::v1;
use lectern_proto::v1::{Answer, ExplanationStyle, ItemKind, TopicMastery};
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::list_screen::ListScreen;

use crate::app::program::Student;
use crate::practice::NextQuestion;
use crate::practice::screen::{Mastery, PracticeScreen};
use crate::tests::{NOW_MS, loaded, open, pending, press, settle};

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

/// Returns the topics in the course's order. A review of numbers is due.
pub fn plan() -> Vec<Topic> {
    let all = topics();
    let topic = |at: usize, review_at_ms: Option<i64>, done_for_today| {
        let mastery = all[at].clone();
        let review_due = review_at_ms.is_some();
        let practice = v1::PracticeTopic {
            mastery: Some(mastery.clone()),
            questions: 9,
            review_at_ms,
            review_due,
            done_for_today,
        };
        Topic { mastery, practice: Some(practice), is_next: review_due }
    };
    vec![topic(2, Some(NOW_MS), false), topic(1, None, false), topic(3, None, true), topic(0, None, false)]
}

fn round(results: &[bool]) -> Box<v1::PracticeRound> {
    let mastery = Some(topics().remove(1));
    Box::new(v1::PracticeRound {
        topic: "loops".into(),
        size: 5,
        results: results.into(),
        mastery,
        ..Default::default()
    })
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
        round: Some(round(&[true, false])),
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
        round: Some(round(&[true, false, right])),
        summary: None,
    }
}

fn open_practice() -> Harness<Student> {
    loaded(PracticeScreen::new("cs101", "loops"))
}

#[test]
fn submitting_answer_shows_result_immediately() {
    let mut harness = open_practice();
    harness.keys("3 2");
    assert!(harness.sent::<v1::AnswerPracticeRequest>().is_empty(), "selecting an option doesn't submit it");
    press(&mut harness, "enter");
    let screen = harness.screen();
    assert!(screen.contains("The answer is option 2: three times") && screen.contains("✓ ✗ ✓ ○ ○"), "{screen}");
    harness.keys("enter");
    assert_eq!(pending::<NextQuestion>(&harness).len(), 1, "the next question is requested");
}

/// Pressing Enter without an answer sends nothing. Pressing `s` sends an empty answer to reveal the solution.
#[test]
fn question_is_skipped_with_s_but_not_with_enter() {
    let mut harness = open_practice();
    harness.keys("enter");
    harness.assert_shows("No answer yet");
    harness.keys("s");
    assert_eq!(harness.last::<v1::AnswerPracticeRequest>().answer, Some(Answer::default()));
}

#[test]
fn answer_that_is_no_number_is_refused() {
    let numeric = v1::Question { kind: ItemKind::Numeric.into(), ..Default::default() };
    let mut harness = open(PracticeScreen::new("cs101", "loops"));
    harness.answer_query::<NextQuestion>(Ok(v1::PracticeQuestion { question: Some(numeric), ..question() }));

    harness.type_text("3x\n");
    harness.assert_shows("not a number, so it didn't count");
    assert_eq!(harness.sent::<v1::AnswerPracticeRequest>(), []);

    harness.keys("backspace enter");
    assert_eq!(harness.last::<v1::AnswerPracticeRequest>().answer.unwrap().text, "3");
}

#[test]
fn pressing_enter_starts_practice_on_selected_topic() {
    let mut harness = loaded(ListScreen::new(Mastery::new("cs101")));
    harness.keys("j enter");
    assert_eq!(harness.last::<NextQuestion>().topic, "loops");
}

#[test]
fn wrong_answer_shows_passage() {
    let mut harness = open_practice();
    press(&mut harness, "1 enter");
    harness.assert_shows("Read again: Notes 2, page 3");
    harness.assert_shows("The end is excluded.");
    harness.keys("o");
    assert_eq!(harness.last::<MaterialDetails>().material, "m1");
    settle(&mut harness);
    harness.assert_shows("page 3 of 3");
    harness.keys("esc");
    press(&mut harness, "n");
    press(&mut harness, "2 enter");
    harness.assert_hides("Read again");
}

#[test]
fn tutor_reads_the_passage_of_a_missed_question() {
    let mut harness = open_practice();
    press(&mut harness, "1 enter");
    press(&mut harness, "ctrl-g");
    harness.assert_shows("About page 3 of Notes 2");
}

#[test]
fn style_key_changes_tutor_style() {
    let mut harness = loaded(ListScreen::new(Mastery::new("cs101")));
    harness.assert_shows("hw2 tests 60%");
    harness.assert_shows("The tutor's answers follow your level.");
    press(&mut harness, "Y");
    harness.assert_shows("The tutor answers with an example.");
}

/// Returns the screen after the last answer of a round on loops, for which the server suggests numbers.
fn finished_round(loops_is_done: bool) -> Harness<Student> {
    let mut harness = open_practice();
    let mut topics = plan().into_iter().map(|topic| topic.practice);
    let next = topics.next().flatten();
    let topic = topics.next().flatten().map(|it| v1::PracticeTopic { done_for_today: loops_is_done, ..it });
    let missed = vec![v1::MissedQuestion { prompt: "What is `n`?".into(), corrected: true, right_answer: "3".into() }];
    let answered = v1::AnswerPracticeResponse {
        round: Some(round(&[true, false, true, true, true])),
        summary: Some(Box::new(v1::RoundSummary {
            before: Some(self::topics().remove(0)),
            topic,
            missed,
            next,
            needs_help: false,
        })),
        ..answer_response(&Answer { chosen: vec![2], ..Default::default() })
    };

    harness.keys("2 enter");
    harness.answer_change::<v1::AnswerPracticeRequest>(Ok(answered));
    harness.keys("enter");
    harness
}

#[test]
fn round_ends_with_the_level_and_the_next_step() {
    let mut harness = finished_round(true);
    for text in ["4 of 5 right", "beginning 31%", "developing 68%", "What is n?", "done for today", "review numbers"] {
        harness.assert_shows(text);
    }
    harness.keys("enter");
    assert_eq!(harness.last::<NextQuestion>().topic, "");

    let mut harness = finished_round(true);
    harness.keys("m");
    assert_eq!(pending::<NextQuestion>(&harness)[0].topic, "loops");
}

#[test]
fn end_of_round_fills_a_large_screen() {
    let mut harness = finished_round(true);
    harness.size = (120, 40);
    assert_eq!(harness.screen().lines().filter(|row| row.is_empty()).count(), 2, "{}", harness.screen());
}

#[test]
fn chosen_topic_stays_while_there_is_more_to_gain() {
    let mut harness = finished_round(false);
    harness.assert_shows("another round of loops");
    harness.keys("enter");
    assert_eq!(pending::<NextQuestion>(&harness)[0].topic, "loops");
}

#[test]
fn backticks_stay_if_they_tell_options_apart() {
    for (other, expected) in [("pwd", "( ) ls"), ("ls", "( ) `ls`")] {
        let mut asked = question();
        asked.question.as_mut().unwrap().options = vec![other.into(), "`ls`".into()];
        let mut harness = open(PracticeScreen::new("cs101", ""));
        harness.answer_query::<NextQuestion>(Ok(asked));
        harness.assert_shows(&format!("2 {expected}"));
    }
}
