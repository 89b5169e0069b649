//! Quizzes: what the server of the tests says of them, and what people do.

use lectern_proto::v1::{Answer, ItemKind, QuizAttemptState, ResultsWhen};
use lectern_proto::{POINT, v1};
use lectern_tui_kit::app::Input;
use lectern_tui_kit::program::Incoming;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::screen::{Issued, Work};
use lectern_tui_kit::testkit::Harness;

use super::accounts::sign_in_again;
use super::flows::changed;
use super::server::{Mood, answer};
use super::{HOUR_MS, NOW_MS, open};
use crate::answers::{ToSend, Waiting};
use crate::effects::{Effect, Message, Read};
use crate::model::AssignmentRef;
use crate::program::Student;
use crate::screens::home::Home;
use crate::screens::quiz::QuizScreen;
use crate::screens::quiz::take::Take;

pub fn place() -> AssignmentRef {
    AssignmentRef::new("cs101", "quiz1")
}

/// A quiz with an attempt that is over and one that is under way.
pub fn quiz() -> v1::GetQuizResponse {
    let quiz = v1::Quiz {
        course_slug: "cs101".into(),
        slug: "quiz1".into(),
        title: "Loops and lists".into(),
        revision: 1,
        questions: 4,
        points_possible: 8 * POINT,
        time_limit_seconds: 1_800,
        keep: v1::KeepScore::Highest.into(),
        scores: ResultsWhen::AfterAttempt.into(),
        answers: ResultsWhen::AfterClose.into(),
        ..Default::default()
    };
    let without = |attempt: v1::QuizAttempt| v1::QuizAttempt { questions: Vec::new(), ..attempt };
    v1::GetQuizResponse { quiz: Some(quiz), attempts: vec![without(attempt(1)), without(attempt(2))], now_ms: NOW_MS }
}

pub fn begun(now_ms: i64) -> v1::StartQuizAttemptResponse {
    v1::StartQuizAttemptResponse { attempt: 2, resumed: true, ends_at_ms: Some(NOW_MS + HOUR_MS / 3), now_ms }
}

pub fn saved(base: u64) -> v1::SaveAnswerResponse {
    v1::SaveAnswerResponse { revision: base + 1, saved_at_ms: NOW_MS, ends_at_ms: Some(NOW_MS + HOUR_MS / 3) }
}

/// The first attempt is over, the others run.
pub fn attempt(number: u32) -> v1::QuizAttempt {
    let over = number == 1;
    let question = |number: u32, kind: ItemKind, prompt: &str, options: &[&str]| v1::Question {
        number,
        kind: kind.into(),
        prompt: prompt.into(),
        options: options.iter().map(|it| (*it).to_owned()).collect(),
        points: 2 * POINT,
        ..Default::default()
    };
    let mut questions = vec![
        question(1, ItemKind::Choice, "How often does `for i in range(3)` run?", &["never", "twice", "three times"]),
        question(2, ItemKind::Choices, "Which of these are loops?", &["for", "if", "while"]),
        question(3, ItemKind::Numeric, "How long is a circle of diameter 1?", &[]),
        question(4, ItemKind::Ordering, "Put them into the order in which they run.", &["step", "test", "begin"]),
    ];
    questions[0].answer = Some(Answer { chosen: vec![3], text: String::new() });
    questions[0].revision = 1;
    if over {
        let right = v1::QuestionResult {
            score: 2 * POINT,
            right: true,
            right_options: vec![3],
            feedback: "0, 1 and 2.".into(),
            ..Default::default()
        };
        questions[0].result = Some(right);
        for question in &mut questions[1..] {
            question.result = Some(v1::QuestionResult::default());
        }
    }
    let state = if over { QuizAttemptState::Complete } else { QuizAttemptState::InProgress };
    v1::QuizAttempt {
        course_slug: "cs101".into(),
        assignment_slug: "quiz1".into(),
        title: "Loops and lists".into(),
        attempt: number,
        state: state.into(),
        started_at_ms: NOW_MS - HOUR_MS / 6,
        ends_at_ms: (!over).then_some(NOW_MS + HOUR_MS / 3),
        completed_at_ms: over.then_some(NOW_MS - HOUR_MS),
        score: over.then_some(2 * POINT),
        points_possible: 8 * POINT,
        questions_total: 4,
        questions_answered: 1,
        questions,
        ..Default::default()
    }
}

/// The attempt that runs.
fn taking() -> Harness<Student> {
    let mut harness = open(Take::new(place(), 2));
    harness.settle(|effect| answer(Mood::Ready, effect));
    harness.assert_shows("Question 2 of 4");
    harness.keys("g");
    harness
}

/// The first question is answered, and the answer is on its way.
fn answering() -> (Harness<Student>, Issued<Student>) {
    let mut harness = taking();
    harness.keys("1");
    let asked = harness.take(|effect| matches!(effect, Effect::SaveAnswer { .. })).expect("it is kept as it is given");
    (harness, asked)
}

fn saves(harness: &mut Harness<Student>) -> Vec<(u32, Answer, u64)> {
    let mut found = Vec::new();
    while let Some(asked) = harness.take(|effect| matches!(effect, Effect::SaveAnswer { .. })) {
        if let Work::Program(Effect::SaveAnswer { number, answer, base, .. }) = &asked.work {
            found.push((*number, answer.clone(), *base));
        }
        harness.finish(&asked, vec![Message::AnswerSaved(Ok(saved(0)))]);
    }
    found
}

fn chosen(numbers: &[u32]) -> Answer {
    Answer { chosen: numbers.to_vec(), text: String::new() }
}

#[test]
fn a_quiz_is_taken_with_the_number_keys_and_every_answer_is_kept_as_it_is_given() {
    let mut harness = taking();
    harness.keys("1");
    assert_eq!(saves(&mut harness), [(1, chosen(&[1]), 1)]);
    harness.keys("n 1 3");
    assert_eq!(saves(&mut harness), [(2, chosen(&[1]), 0), (2, chosen(&[1, 3]), 1)]);
    harness.keys("n tab 3 2");
    assert_eq!(saves(&mut harness), [], "an order is saved when it is whole");
    harness.keys("1");
    assert_eq!(saves(&mut harness), [(4, chosen(&[3, 2, 1]), 0)]);
    assert!(harness.screen().contains("all answers are saved"), "{}", harness.screen());
}

#[test]
fn an_order_that_is_taken_apart_counts_no_longer() {
    let mut harness = taking();
    harness.keys("G 3 2 1");
    assert_eq!(saves(&mut harness), [(4, chosen(&[3, 2, 1]), 0)]);
    harness.keys("1");
    assert_eq!(saves(&mut harness), [(4, chosen(&[]), 1)], "what is shown is what counts");
    harness.assert_shows("2 of 3 in order, no answer yet");
    harness.keys("1");
    assert_eq!(saves(&mut harness), [(4, chosen(&[3, 2, 1]), 1)]);
}

#[test]
fn enter_selects_the_option_under_the_cursor_and_goes_on_when_it_is_the_answer() {
    let mut harness = taking();
    harness.keys("j enter");
    assert_eq!(saves(&mut harness), [(1, chosen(&[2]), 1)]);
    harness.assert_shows("Question 1 of 4");
    harness.keys("enter");
    harness.assert_shows("Question 2 of 4");
    assert_eq!(saves(&mut harness), []);
}

#[test]
fn a_number_is_just_typed_and_enter_goes_on() {
    let mut harness = taking();
    harness.keys("n n");
    harness.type_text("3");
    harness.keys("enter");
    harness.assert_shows("Question 4 of 4");
    assert_eq!(saves(&mut harness), [(3, Answer { chosen: Vec::new(), text: "3".into() }, 0)]);
    harness.keys("p esc");
    harness.assert_shows("Question 3 of 4");
    harness.keys("5");
    harness.assert_shows("Answer: 35");
}

#[test]
fn what_is_typed_is_kept_when_the_field_is_left() {
    let mut harness = taking();
    harness.keys("n n");
    harness.type_text("3.14");
    harness.keys("esc");
    assert_eq!(saves(&mut harness), [(3, Answer { chosen: Vec::new(), text: "3.14".into() }, 0)]);
}

#[test]
fn a_user_who_types_without_a_rest_until_time_is_over_has_an_answer() {
    let mut harness = taking();
    harness.keys("n n");
    harness.type_text("3.");
    let pause = harness.take(|effect| *effect == Effect::Pause { ms: 1_500 }).expect("it is kept in a moment");
    harness.type_text("1");
    harness.finish(&pause, vec![Message::Paused]);
    assert_eq!(saves(&mut harness), [(3, Answer { chosen: Vec::new(), text: "3.1".into() }, 0)]);
    harness.now_ms += HOUR_MS / 3 - 1_000;
    harness.type_text("4");
    assert!(harness.effects().any(|effect| *effect == Effect::Pause { ms: 500 }), "a second is left");
}

#[test]
fn what_waits_for_the_cluster_is_shown_as_not_kept_and_goes_nowhere() {
    let (mut harness, asked) = answering();
    let away = Failure { transient: true, ..Failure::local("there is no leader") };
    harness.finish(&asked, vec![Message::AnswerWaits(away)]);
    assert!(harness.screen().contains("NOT saved yet: there is no leader"), "{}", harness.screen());
    harness.keys("ctrl-s");
    assert!(harness.screen().contains("still being saved"), "{}", harness.screen());
    harness.pass(HOUR_MS);
    harness.assert_shows("time is over, unless the server was away");
}

/// The attempt is opened again where answer 2, and behind it 1, were given to the first question and not sent before.
fn going_on() -> Harness<Student> {
    let sent = ToSend { key: "01A".into(), number: 1, answer: chosen(&[2]), base: 1 };
    let mut harness = open(Take::new(place(), 2));
    harness.settle(|effect| match effect {
        Effect::WaitingAnswers { .. } => {
            Some(vec![Message::WaitingAnswers(vec![Waiting { sent: sent.clone(), last: chosen(&[1]) }])])
        }
        Effect::KeepAnswer { .. } | Effect::SaveAnswer { .. } => None,
        other => answer(Mood::Ready, other),
    });
    harness.keys("g");
    harness
}

#[test]
fn what_was_given_before_the_program_ended_is_sent_as_it_was_when_the_attempt_is_opened_again() {
    let mut harness = going_on();
    harness.assert_shows("1 (•) never");
    let first = harness.take(|effect| matches!(effect, Effect::SaveAnswer { key, .. } if key == "01A"));
    let kept = harness.take(|effect| matches!(effect, Effect::KeepAnswer { .. })).expect("both stay on the disk");
    assert!(matches!(&kept.work, Work::Program(Effect::KeepAnswer { waiting, .. }) if waiting.last == chosen(&[1])));
    harness.finish(&first.expect("it may have arrived"), vec![Message::AnswerSaved(Ok(saved(1)))]);
    assert_eq!(saves(&mut harness), [(1, chosen(&[1]), 2)]);
    harness.assert_shows("all answers are saved");
}

#[test]
fn what_was_given_before_the_program_ended_takes_the_place_of_no_newer_answer() {
    let mut harness = going_on();
    let first = harness.take(|effect| matches!(effect, Effect::SaveAnswer { .. })).expect("it may have arrived");
    let stale = Failure { reason: "STALE_REVISION".into(), ..Failure::local("another window") };
    harness.finish(&first, vec![Message::AnswerSaved(Err(stale))]);
    harness.assert_shows("Your answer was: 1");
    assert_eq!(saves(&mut harness), []);
}

#[test]
fn what_waits_for_an_answer_that_is_on_its_way_is_kept_on_the_disk() {
    let (mut harness, _on_its_way) = answering();
    harness.keys("2");
    let kept = harness.take(|effect| matches!(effect, Effect::KeepAnswer { .. })).expect("it is kept");
    let Work::Program(Effect::KeepAnswer { waiting, .. }) = &kept.work else { panic!("{kept:?}") };
    assert_eq!((&waiting.sent.answer, &waiting.last), (&chosen(&[1]), &chosen(&[2])));
}

#[test]
fn an_answer_that_is_taken_back_counts_no_more_before_the_cluster_has_heard_of_it() {
    let mut harness = taking();
    harness.assert_shows("1 of 4 answered");
    harness.keys("x");
    harness.assert_shows("0 of 4 answered");
}

#[test]
fn an_answer_that_needed_a_sign_in_is_not_called_kept_and_is_given_again_after_it() {
    let (mut harness, asked) = answering();
    let nobody = Failure { reason: "NOT_SIGNED_IN".into(), ..Failure::local("the token has expired") };
    harness.finish(&asked, vec![Message::AnswerSaved(Err(nobody))]);
    harness.assert_shows("answer 1 is NOT saved");
    harness.keys("ctrl-s");
    harness.assert_shows("The answer to question 1 is not saved.");
    sign_in_again(&mut harness);
    assert_eq!(saves(&mut harness), [(1, chosen(&[1]), 1)]);
    harness.assert_shows("all answers are saved");
}

/// The attempt that runs, over the screen of its quiz.
fn taking_over_the_quiz() -> Harness<Student> {
    let mut harness = open(QuizScreen::new(place()));
    harness.settle(|effect| answer(Mood::Ready, effect));
    harness.keys("b");
    harness.settle(|effect| answer(Mood::Ready, effect));
    harness.keys("g");
    harness
}

#[test]
fn an_answer_that_waits_for_the_one_before_it_is_kept_though_its_screen_is_left() {
    let mut harness = taking_over_the_quiz();
    harness.keys("1");
    let first = harness.take(|effect| matches!(effect, Effect::SaveAnswer { .. })).expect("it is kept as it is given");
    harness.keys("2 esc");
    harness.assert_shows("It is still being sent.");
    harness.keys("y");
    assert_eq!(saves(&mut harness), []);
    harness.finish(&first, vec![Message::AnswerSaved(Ok(saved(1)))]);
    assert_eq!(saves(&mut harness), [(1, chosen(&[2]), 2)]);
}

#[test]
fn an_answer_that_waits_is_sent_once_though_its_attempt_is_opened_again_meanwhile() {
    let mut harness = taking_over_the_quiz();
    harness.keys("1");
    let first = harness.take(|effect| matches!(effect, Effect::SaveAnswer { .. })).expect("it is kept as it is given");
    harness.keys("2 esc y");
    let kept = harness.effects().find_map(|effect| match effect {
        Effect::KeepAnswer { waiting, .. } => Some(waiting.clone()),
        _ => None,
    });
    let server = |effect: &Effect| match effect {
        Effect::WaitingAnswers { .. } => Some(vec![Message::WaitingAnswers(kept.iter().cloned().collect())]),
        Effect::SaveAnswer { .. } => None,
        other => answer(Mood::Ready, other),
    };
    harness.settle(server);
    harness.keys("b");
    harness.settle(server);
    harness.finish(&first, vec![Message::AnswerSaved(Ok(saved(1)))]);
    assert_eq!(saves(&mut harness), [(1, chosen(&[1]), 1), (1, chosen(&[2]), 1)]);
}

#[test]
fn nobody_is_told_that_an_answer_is_on_its_way_which_was_refused() {
    let mut harness = taking_over_the_quiz();
    harness.keys("1");
    let asked = harness.take(|effect| matches!(effect, Effect::SaveAnswer { .. })).expect("it is kept as it is given");
    harness.finish(&asked, vec![Message::AnswerSaved(Err(Failure::local("the cluster is full")))]);
    harness.keys("esc");
    harness.assert_shows("Discard your answer to question 1?");
}

#[test]
fn an_answer_that_is_not_a_number_is_named_before_submitting_and_backspace_edits_it() {
    let mut harness = taking();
    harness.keys("tab tab e 7 esc");
    super::flows::settle(&mut harness);
    harness.keys("ctrl-s");
    harness.assert_shows("question 3 is not a number");
    harness.keys("n backspace backspace 4");
    harness.assert_shows("Answer: 4");
}

#[test]
fn handing_in_names_the_quiz_and_what_is_not_answered() {
    let mut harness = taking();
    harness.keys("ctrl-s");
    let screen = harness.screen();
    assert!(
        screen.contains("Submit attempt 2 of cs101/quiz1?") && screen.contains("3 questions are not answered."),
        "{screen}"
    );
    harness.keys("y");
    assert!(harness.take(|effect| matches!(effect, Effect::FinishQuiz { attempt: 2, .. })).is_some());
}

#[test]
fn another_window_is_not_overwritten_and_what_was_given_here_is_told() {
    let (mut harness, asked) = answering();
    let stale = Failure { reason: "STALE_REVISION".into(), ..Failure::local("another window") };
    harness.finish(&asked, vec![Message::AnswerSaved(Err(stale))]);
    assert!(harness.screen().contains("Your answer was: 1"), "{}", harness.screen());
    assert!(
        harness.take(|effect| matches!(effect, Effect::Read(Read::QuizAttempt(..)))).is_some(),
        "it asks what is there"
    );
}

#[test]
fn an_answer_that_is_kept_while_the_attempt_is_read_again_stays() {
    let mut harness = taking();
    harness.change(changed(v1::EventKind::Quiz));
    let reading =
        harness.take(|effect| matches!(effect, Effect::Read(Read::QuizAttempt(..)))).expect("it is read again");
    harness.keys("1");
    let save = harness.take(|effect| matches!(effect, Effect::SaveAnswer { .. })).expect("it is kept as it is given");
    harness.finish(&save, vec![Message::AnswerSaved(Ok(saved(1)))]);
    // An older answer of the cluster arrives last.
    harness.finish(&reading, vec![Message::QuizAttempt(Ok((attempt(2), NOW_MS)))]);
    harness.assert_shows("1 (•) never");
    harness.keys("2");
    assert_eq!(saves(&mut harness), [(1, chosen(&[2]), 2)]);
}

#[test]
fn more_time_is_asked_for_also_while_an_answer_is_on_its_way() {
    let (mut harness, _on_its_way) = answering();
    harness.change(changed(v1::EventKind::Assignment));
    assert!(harness.take(|effect| matches!(effect, Effect::Read(Read::QuizAttempt(..)))).is_some());
}

#[test]
fn an_attempt_that_is_over_takes_no_answer() {
    let mut harness = open(Take::new(place(), 1));
    harness.settle(|effect| answer(Mood::Ready, effect));
    harness.keys("1");
    assert!(harness.screen().contains("This attempt is over."), "{}", harness.screen());
    assert!(saves(&mut harness).is_empty());
}

#[test]
fn a_user_who_left_before_a_quiz_began_is_told_that_its_time_runs() {
    let mut harness = open(Home::default());
    harness.settle(|effect| answer(Mood::Ready, effect));
    let begun = Message::QuizStarted(Ok(begun(NOW_MS)));
    harness.input(Input::Incoming(Incoming::Message { to: None, request: RequestId::default(), message: begun }));
    harness.assert_shows("has started, and its time is running");
}

#[test]
fn an_attempt_begins_after_a_question_and_not_with_the_key_that_opened_the_quiz() {
    let mut harness = open(QuizScreen::new(place()));
    harness.settle(|effect| match effect {
        Effect::Read(Read::Quiz(_)) => {
            Some(vec![Message::Quiz(Ok(v1::GetQuizResponse { attempts: Vec::new(), ..quiz() }))])
        }
        other => answer(Mood::Ready, other),
    });
    let begins = |effect: &Effect| matches!(effect, Effect::StartQuiz { .. });
    harness.keys("enter");
    assert!(harness.take(begins).is_none());
    harness.assert_shows("You have 30 minutes once you start.");
    harness.keys("y");
    assert!(harness.take(begins).is_some());
}

/// The quiz where one attempt is allowed, and these were begun.
fn allowed_once(attempts: &[v1::QuizAttempt]) -> Harness<Student> {
    let mut harness = open(QuizScreen::new(place()));
    let once = quiz().quiz.map(|quiz| v1::Quiz { allowed_attempts: 1, ..quiz });
    let found = v1::GetQuizResponse { quiz: once, attempts: attempts.to_vec(), now_ms: NOW_MS };
    harness.settle(|effect| match effect {
        Effect::Read(Read::Quiz(_)) => Some(vec![Message::Quiz(Ok(found.clone()))]),
        other => answer(Mood::Ready, other),
    });
    harness.keys("b");
    harness
}

#[test]
fn who_has_one_attempt_is_told_before_it_begins_and_offered_no_second() {
    allowed_once(&[]).assert_shows("This is your only");
    let used_up = allowed_once(&[attempt(1)]);
    used_up.assert_shows("You have used your only attempt.");
    used_up.assert_hides("Start a new attempt");
}

#[test]
fn the_attempt_under_way_is_gone_on_with() {
    let mut harness = open(QuizScreen::new(place()));
    harness.settle(|effect| answer(Mood::Ready, effect));
    harness.assert_shows("Attempt 2: 20 min left. Press b to continue.");
    harness.keys("b");
    harness.settle(|effect| answer(Mood::Ready, effect));
    assert!(harness.screen().contains("20 min left"), "{}", harness.screen());
}

/// An attempt whose third question is answered in writing.
fn with_an_essay(number: u32) -> Harness<Student> {
    let mut harness = open(Take::new(place(), number));
    harness.settle(|effect| match effect {
        Effect::Read(Read::QuizAttempt(_, number)) => {
            let mut attempt = attempt(*number);
            let essay = &mut attempt.questions[2];
            essay.set_kind(ItemKind::Essay);
            if essay.result.is_some() {
                essay.answer = Some(Answer { text: "One.\nTwo.".into(), ..Answer::default() });
                essay.result = Some(v1::QuestionResult { waits: true, ..Default::default() });
                (attempt.score, attempt.waits_for_marking) = (None, 1);
            }
            Some(vec![Message::QuizAttempt(Ok((attempt, NOW_MS)))])
        }
        effect => answer(Mood::Ready, effect),
    });
    harness.keys("g n n");
    harness
}

#[test]
fn a_written_answer_has_several_lines_and_is_saved_like_the_others() {
    let mut harness = with_an_essay(2);
    harness.assert_shows("write your answer; a person marks it");
    harness.type_text("One.");
    harness.keys("enter");
    harness.type_text("Two.");
    harness.keys("tab");
    harness.assert_shows("Question 4 of 4");
    assert_eq!(saves(&mut harness), [(3, Answer { chosen: Vec::new(), text: "One.\nTwo.".into() }, 0)]);
}

#[test]
fn an_attempt_says_that_an_answer_waits_for_marking() {
    let harness = with_an_essay(1);
    harness.assert_shows("not graded yet");
    harness.assert_shows("Two.");
    harness.assert_hides("wrong");
}
