//! Fixtures and tests for quizzes.

use lectern_client::WatchItem;
use lectern_proto::v1::{Answer, ItemKind, QuizAttemptState, ResultsWhen};
use lectern_proto::{POINT, v1};
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::app::Input;
use lectern_tui_kit::program::Incoming;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::screen::{Issued, Work};

use crate::app::effects::{Effect, Message};
use crate::app::model::AssignmentRef;
use crate::app::program::Student;
use crate::home::screen::Home;
use crate::quizzes::answers::{AnswerRequest, PendingAnswer};
use crate::quizzes::screen::QuizScreen;
use crate::quizzes::screen::take::QuizAttemptScreen;
use crate::quizzes::{QuizAttempt, QuizOverview};
use crate::tests::accounts::sign_in_again;
use crate::tests::server::{ServerMode, WithEffects, respond, unreachable};
use crate::tests::{HOUR_MS, NOW_MS, loaded, open, pending, press, settle};

pub fn place() -> AssignmentRef {
    AssignmentRef::new("cs101", "quiz1")
}

/// Returns a quiz with one finished attempt and one attempt in progress.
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
    let without_questions = |attempt: v1::QuizAttempt| v1::QuizAttempt { questions: Vec::new(), ..attempt };
    v1::GetQuizResponse {
        quiz: Some(quiz),
        attempts: vec![without_questions(attempt(1)), without_questions(attempt(2))],
        now_ms: NOW_MS,
        assignment: None,
    }
}

pub fn start_response(now_ms: i64) -> v1::StartQuizAttemptResponse {
    v1::StartQuizAttemptResponse { attempt: 2, resumed: true, ends_at_ms: Some(NOW_MS + HOUR_MS / 3), now_ms }
}

pub fn save_response(base: u64) -> v1::SaveAnswerResponse {
    v1::SaveAnswerResponse { revision: base + 1, saved_at_ms: NOW_MS, ends_at_ms: Some(NOW_MS + HOUR_MS / 3) }
}

/// Returns the attempt with this number. Attempt 1 is finished, and all others are in progress.
pub fn attempt(number: u32) -> v1::QuizAttempt {
    let finished = number == 1;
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
    if finished {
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
    let state = if finished { QuizAttemptState::Complete } else { QuizAttemptState::InProgress };
    v1::QuizAttempt {
        course_slug: "cs101".into(),
        assignment_slug: "quiz1".into(),
        title: "Loops and lists".into(),
        attempt: number,
        state: state.into(),
        started_at_ms: NOW_MS - HOUR_MS / 6,
        ends_at_ms: (!finished).then_some(NOW_MS + HOUR_MS / 3),
        completed_at_ms: finished.then_some(NOW_MS - HOUR_MS),
        score: finished.then_some(2 * POINT),
        points_possible: 8 * POINT,
        questions_total: 4,
        questions_answered: 1,
        questions,
        ..Default::default()
    }
}

/// Opens the attempt in progress, at its first question.
fn open_attempt() -> Harness<Student> {
    let mut harness = loaded(QuizAttemptScreen::new(place(), 2));
    harness.assert_shows("Question 2 of 4");
    harness.keys("g");
    harness
}

fn is_save(effect: &Effect) -> bool {
    matches!(effect, Effect::SaveAnswer(..))
}

/// Answers the first question, and returns the harness with the pending `SaveAnswer` effect.
fn answer_first_question() -> (Harness<Student>, Issued<Student>) {
    let mut harness = open_attempt();
    harness.keys("1");
    let asked = harness.expect(is_save);
    (harness, asked)
}

/// Completes all pending `SaveAnswer` effects. Returns the question number, answer and base revision of each.
fn complete_saves(harness: &mut Harness<Student>) -> Vec<(u32, Answer, u64)> {
    let mut found = Vec::new();
    while let Some(asked) = harness.take(is_save) {
        if let Work::Program(Effect::SaveAnswer(_, sent)) = &asked.work {
            found.push((sent.number, sent.answer.clone(), sent.base));
        }
        harness.finish(&asked, vec![Message::AnswerSaved(Ok(save_response(0)))]);
    }
    found
}

fn chosen(numbers: &[u32]) -> Answer {
    Answer { chosen: numbers.to_vec(), text: String::new() }
}

/// Attempt 1 shows results, and attempt 2 takes answers.
#[test]
fn long_question_of_every_kind_scrolls_to_its_end() {
    use ItemKind::{Choice, Choices, Essay, Numeric, Ordering, ShortText};
    let rows: Vec<String> = (10..40).map(|row| format!("row{row}")).collect();

    for (index, kind) in [(0, Choice), (1, Choices), (2, Numeric), (2, ShortText), (2, Essay), (3, Ordering)] {
        for (number, size) in [(1, (125, 13)), (2, (125, 13)), (2, (125, 10)), (2, (80, 24))] {
            let mut long = attempt(number);
            long.questions =
                vec![v1::Question { kind: kind.into(), prompt: rows.join("\n"), ..long.questions.remove(index) }];
            let mut harness = open(QuizAttemptScreen::new(place(), number));
            harness.answer_query::<QuizAttempt>(Ok((long, NOW_MS)));
            harness.size = size;

            let mut seen = harness.screen();
            while harness.screen().contains('▼') {
                let before = harness.screen();
                harness.keys("pagedown");
                assert_ne!(harness.screen(), before);
                seen += &harness.screen();
            }
            assert!(rows.iter().all(|row| seen.contains(row)), "{kind:?}:\n{seen}");
            harness.assert_shows("▲");
        }
    }
}

#[test]
fn pressing_a_digit_picks_and_saves_answer_immediately() {
    let mut harness = open_attempt();
    harness.keys("1");
    assert_eq!(complete_saves(&mut harness), [(1, chosen(&[1]), 1)]);
    harness.keys("n 1 3");
    assert_eq!(complete_saves(&mut harness), [(2, chosen(&[1]), 0), (2, chosen(&[1, 3]), 1)]);
    harness.keys("n tab 3 2");
    assert_eq!(complete_saves(&mut harness), [], "an incomplete ordering is not saved");
    harness.keys("1");
    assert_eq!(complete_saves(&mut harness), [(4, chosen(&[3, 2, 1]), 0)]);
    harness.assert_shows("all answers are saved");
}

#[test]
fn saved_answer_is_cleared_while_ordering_is_incomplete() {
    let mut harness = open_attempt();
    harness.keys("G 3 2 1");
    assert_eq!(complete_saves(&mut harness), [(4, chosen(&[3, 2, 1]), 0)]);
    harness.keys("1");
    assert_eq!(complete_saves(&mut harness), [(4, chosen(&[]), 1)], "an incomplete ordering clears the saved answer");
    harness.assert_shows("2 of 3 in order, no answer yet");
    harness.keys("1");
    assert_eq!(complete_saves(&mut harness), [(4, chosen(&[3, 2, 1]), 1)]);
}

#[test]
fn pressing_enter_selects_option_then_advances() {
    let mut harness = open_attempt();
    harness.keys("j enter");
    assert_eq!(complete_saves(&mut harness), [(1, chosen(&[2]), 1)]);
    harness.assert_shows("Question 1 of 4");
    harness.keys("enter");
    harness.assert_shows("Question 2 of 4");
    assert_eq!(complete_saves(&mut harness), []);
}

#[test]
fn numeric_answer_is_typed_directly() {
    let mut harness = open_attempt();
    harness.keys("n n");
    harness.type_text("3");
    harness.keys("enter");
    harness.assert_shows("Question 4 of 4");
    assert_eq!(complete_saves(&mut harness), [(3, Answer { chosen: Vec::new(), text: "3".into() }, 0)]);
    harness.keys("p esc");
    harness.assert_shows("Question 3 of 4");
    harness.keys("5");
    harness.assert_shows("Answer: 35");
}

#[test]
fn typed_answer_is_saved_when_student_leaves_field() {
    let mut harness = open_attempt();
    harness.keys("n n");
    harness.type_text("3.14");
    harness.keys("esc");
    assert_eq!(complete_saves(&mut harness), [(3, Answer { chosen: Vec::new(), text: "3.14".into() }, 0)]);
}

#[test]
fn continuous_typing_is_saved_before_time_limit() {
    let mut harness = open_attempt();
    harness.keys("n n");
    harness.type_text("3.");
    let pause = harness.expect(|effect| *effect == Effect::Pause { ms: 1_500 });
    harness.type_text("1");
    harness.finish(&pause, vec![Message::Paused]);
    assert_eq!(complete_saves(&mut harness), [(3, Answer { chosen: Vec::new(), text: "3.1".into() }, 0)]);
    harness.now_ms += HOUR_MS / 3 - 1_000;
    harness.type_text("4");
    assert!(
        harness.effects().any(|effect| *effect == Effect::Pause { ms: 500 }),
        "the save delay shrinks near the time limit"
    );
}

#[test]
fn unsaved_answer_is_flagged_and_blocks_submit() {
    let (mut harness, asked) = answer_first_question();
    let no_leader = Failure { transient: true, ..Failure::local("there is no leader") };
    harness.finish(&asked, vec![Message::AnswerWaits(no_leader)]);
    harness.assert_shows("NOT saved yet: there is no leader");
    harness.keys("ctrl-s");
    harness.assert_shows("still being saved");
    harness.advance_time(HOUR_MS);
    harness.assert_shows("time is up, unless the server was down");
}

fn is_submitted(harness: &Harness<Student>) -> bool {
    harness.effects().any(|effect| matches!(effect, Effect::FinishQuiz { .. }))
}

#[test]
fn submission_waits_for_the_last_answer() {
    for keys in ["1 ctrl-s y", "n n 3 ctrl-s y", "n n 3 enter ctrl-s y"] {
        let mut harness = open_attempt();
        harness.keys(keys);
        assert!(!is_submitted(&harness), "{keys}");

        assert_eq!(complete_saves(&mut harness).len(), 1, "{keys}");
        assert!(is_submitted(&harness), "{keys}");
    }
}

#[test]
fn refused_answer_withdraws_the_submission() {
    let refusal = || vec![Message::AnswerSaved(Err(Failure::local("the answer is too long")))];
    for (before, after) in [("ctrl-s y", ""), ("ctrl-s", "y")] {
        let (mut harness, asked) = answer_first_question();
        harness.keys(before);
        harness.finish(&asked, refusal());
        harness.keys(after);
        harness.assert_shows("Not submitted.");

        harness.keys("2");
        assert_eq!(complete_saves(&mut harness).len(), 1);
        assert!(!is_submitted(&harness), "{before}");
    }
}

/// Reopens an attempt whose first question has two unconfirmed answers stored on disk. Option 2 was being sent when the
/// program ended. The student had chosen option 1 while that request was in flight.
fn resume_with_unsent_answers() -> Harness<Student> {
    let sent = AnswerRequest { key: "01A".into(), number: 1, answer: chosen(&[2]), base: 1 };
    let mut harness = open(QuizAttemptScreen::new(place(), 2));
    harness.serve(&mut WithEffects(ServerMode::Ready, |effect: &Effect| match effect {
        Effect::WaitingAnswers(_) => {
            Some(vec![Message::WaitingAnswers(vec![PendingAnswer { sent: sent.clone(), last: chosen(&[1]) }])])
        }
        Effect::SaveLocalAnswer(..) | Effect::SaveAnswer(..) => None,
        other => respond(ServerMode::Ready, other),
    }));
    harness.keys("g");
    harness
}

#[test]
fn resumed_attempt_resends_unconfirmed_answers() {
    let mut harness = resume_with_unsent_answers();
    harness.assert_shows("1 (•) never");
    let first = harness.take(|effect| matches!(effect, Effect::SaveAnswer(_, sent) if sent.key == "01A"));
    let kept = harness.expect(|effect| matches!(effect, Effect::SaveLocalAnswer(..)));
    assert!(matches!(&kept.work, Work::Program(Effect::SaveLocalAnswer(_, waiting)) if waiting.last == chosen(&[1])));
    harness.finish(&first.expect("the unconfirmed answer is resent"), vec![Message::AnswerSaved(Ok(save_response(1)))]);
    assert_eq!(complete_saves(&mut harness), [(1, chosen(&[1]), 2)]);
    harness.assert_shows("all answers are saved");
}

#[test]
fn resent_answer_does_not_overwrite_newer_one() {
    let mut harness = resume_with_unsent_answers();
    let first = harness.expect(is_save);
    let stale = Failure { reason: "STALE_REVISION".into(), ..Failure::local("another window") };
    harness.finish(&first, vec![Message::AnswerSaved(Err(stale))]);
    harness.assert_shows("Your answer was: 1");
    assert_eq!(complete_saves(&mut harness), []);
}

#[test]
fn answer_waiting_for_earlier_save_is_stored_locally() {
    let (mut harness, _pending_save) = answer_first_question();
    harness.keys("2");
    let kept = harness.expect(|effect| matches!(effect, Effect::SaveLocalAnswer(..)));
    let Work::Program(Effect::SaveLocalAnswer(_, waiting)) = &kept.work else { panic!("{kept:?}") };
    assert_eq!((&waiting.sent.answer, &waiting.last), (&chosen(&[1]), &chosen(&[2])));
}

#[test]
fn count_is_updated_as_soon_as_an_answer_is_cleared() {
    let mut harness = open_attempt();
    harness.assert_shows("1 of 4 answered");
    harness.keys("x");
    harness.assert_shows("0 of 4 answered");
}

#[test]
fn answer_is_resent_after_sign_in() {
    let (mut harness, asked) = answer_first_question();
    let signed_out = Failure { reason: "NOT_SIGNED_IN".into(), ..Failure::local("the token has expired") };
    harness.finish(&asked, vec![Message::AnswerSaved(Err(signed_out))]);
    harness.assert_shows("answer 1 is NOT saved");
    harness.keys("ctrl-s");
    harness.assert_shows("The answer to question 1 is not saved.");
    sign_in_again(&mut harness);
    assert_eq!(complete_saves(&mut harness), [(1, chosen(&[1]), 1)]);
    harness.assert_shows("all answers are saved");
}

/// Opens the attempt in progress from the quiz screen, so that Esc returns to that screen.
fn open_attempt_from_quiz_screen() -> Harness<Student> {
    let mut harness = loaded(QuizScreen::new(place()));
    press(&mut harness, "b");
    harness.keys("g");
    harness
}

#[test]
fn queued_answer_is_sent_after_leaving_screen() {
    let mut harness = open_attempt_from_quiz_screen();
    harness.keys("1");
    let first = harness.expect(is_save);
    harness.keys("2 esc");
    harness.assert_shows("It is still being sent.");
    harness.keys("y");
    assert_eq!(complete_saves(&mut harness), []);
    harness.finish(&first, vec![Message::AnswerSaved(Ok(save_response(1)))]);
    assert_eq!(complete_saves(&mut harness), [(1, chosen(&[2]), 2)]);
}

#[test]
fn reopening_attempt_sends_queued_answer_once() {
    let mut harness = open_attempt_from_quiz_screen();
    harness.keys("1");
    let first = harness.expect(is_save);
    harness.keys("2 esc y");
    let kept = harness.effects().find_map(|effect| match effect {
        Effect::SaveLocalAnswer(_, waiting) => Some(waiting.clone()),
        _ => None,
    });
    let server = |effect: &Effect| match effect {
        Effect::WaitingAnswers(_) => Some(vec![Message::WaitingAnswers(kept.iter().cloned().collect())]),
        Effect::SaveAnswer(..) => None,
        other => respond(ServerMode::Ready, other),
    };
    harness.serve(&mut WithEffects(ServerMode::Ready, server));
    harness.keys("b");
    harness.serve(&mut WithEffects(ServerMode::Ready, server));
    harness.finish(&first, vec![Message::AnswerSaved(Ok(save_response(1)))]);
    assert_eq!(complete_saves(&mut harness), [(1, chosen(&[1]), 1), (1, chosen(&[2]), 1)]);
}

#[test]
fn leaving_with_refused_answer_asks_to_discard() {
    let mut harness = open_attempt_from_quiz_screen();
    harness.keys("1");
    harness.reply(is_save, Message::AnswerSaved(Err(Failure::local("the cluster is full"))));
    harness.keys("esc");
    harness.assert_shows("Discard your answer to question 1?");
}

#[test]
fn submitting_reports_an_invalid_numeric_answer() {
    let mut harness = open_attempt();
    press(&mut harness, "tab tab e 7 esc");
    harness.keys("ctrl-s");
    harness.assert_shows("question 3 is not a number");
    harness.keys("n backspace backspace 4");
    harness.assert_shows("Answer: 4");
}

#[test]
fn submit_prompt_shows_number_of_unanswered_questions() {
    let mut harness = open_attempt();
    harness.keys("ctrl-s");
    harness.assert_shows("Submit attempt 2 of cs101/quiz1?");
    harness.assert_shows("3 questions are not answered.");
    harness.keys("y");
    assert!(harness.take(|effect| matches!(effect, Effect::FinishQuiz { attempt: 2, .. })).is_some());
}

#[test]
fn conflicting_answer_is_reported_and_attempt_reloaded() {
    let (mut harness, asked) = answer_first_question();
    let stale = Failure { reason: "STALE_REVISION".into(), ..Failure::local("another window") };
    harness.finish(&asked, vec![Message::AnswerSaved(Err(stale))]);
    harness.assert_shows("Your answer was: 1");
    assert!(!pending::<QuizAttempt>(&harness).is_empty(), "the attempt is reloaded after a conflict");
}

/// The event about added time can overtake the response to an earlier save, which still has the old end.
#[test]
fn event_during_a_save_reloads_unless_it_is_the_echo() {
    let reloads_after = |delays_ms: &[i64]| {
        let (mut harness, save) = answer_first_question();
        let saved = save_response(1);
        for delay_ms in delays_ms {
            let at_ms = saved.saved_at_ms + delay_ms;
            let event = v1::WatchEvent { kind: v1::EventKind::Quiz.into(), at_ms, ..Default::default() };
            harness.change(WatchItem::Event(event));
        }

        harness.finish(&save, vec![Message::AnswerSaved(Ok(saved))]);
        !pending::<QuizAttempt>(&harness).is_empty()
    };

    assert!(!reloads_after(&[0]));
    assert!(reloads_after(&[0, 1]));
    assert!(reloads_after(&[0, 0]));
}

#[test]
fn stale_reload_does_not_revert_saved_answer() {
    let mut harness = open_attempt();
    harness.event(v1::EventKind::Quiz);

    harness.keys("1");
    harness.reply(is_save, Message::AnswerSaved(Ok(save_response(1))));
    // The response to the earlier read arrives last, and doesn't include the new answer.
    harness.answer_query::<QuizAttempt>(Ok((attempt(2), NOW_MS)));
    harness.assert_shows("1 (•) never");
    harness.keys("2");
    assert_eq!(complete_saves(&mut harness), [(1, chosen(&[2]), 2)]);
}

/// The attempt must be reloaded, because a change to the assignment may have given the student more time.
#[test]
fn attempt_is_reloaded_if_assignment_changes_during_a_save() {
    let (mut harness, _pending_save) = answer_first_question();
    harness.event(v1::EventKind::Assignment);
    assert!(!pending::<QuizAttempt>(&harness).is_empty());
}

#[test]
fn screen_follows_a_reopened_attempt() {
    let timed_out = v1::QuizAttempt { timed_out: true, questions: Vec::new(), ..attempt(1) };
    let mut harness = open(QuizAttemptScreen::new(place(), 1));
    harness.answer_query::<QuizAttempt>(Ok((timed_out.clone(), NOW_MS)));
    harness.assert_shows("Time ran out, and your saved answers were submitted.");

    harness.event(v1::EventKind::Quiz);
    harness.answer_query::<QuizAttempt>(Ok((v1::QuizAttempt { reopened: true, ..timed_out }, NOW_MS)));
    settle(&mut harness);
    harness.assert_shows("It continues as attempt 2.");

    harness.keys("1");
    assert!(harness.take(|effect| matches!(effect, Effect::SaveAnswer(attempt, _) if attempt.number == 2)).is_some());
}

#[test]
fn only_an_unexpected_end_is_explained() {
    let end_after = |keys: &str, timed_out: bool| {
        let mut harness = open_attempt();
        harness.keys(keys);
        harness.event(v1::EventKind::Quiz);

        let ended = v1::QuizAttempt { state: QuizAttemptState::Complete.into(), timed_out, ..attempt(2) };
        harness.answer_query::<QuizAttempt>(Ok((ended, NOW_MS)));
        harness
    };

    let explanation = "The staff or another window ended this attempt.";
    end_after("tab", false).assert_shows(explanation);
    end_after("tab", true).assert_hides(explanation);
    end_after("ctrl-s y", false).assert_hides(explanation);
}

#[test]
fn finished_attempt_rejects_answers() {
    let mut harness = loaded(QuizAttemptScreen::new(place(), 1));
    harness.keys("1");
    harness.assert_shows("This attempt is over.");
    assert!(complete_saves(&mut harness).is_empty());
}

#[test]
fn start_of_quiz_is_reported_after_leaving_screen() {
    let mut harness = loaded(Home::default());
    let begun = Message::QuizStarted(Ok(start_response(NOW_MS)));
    harness.input(Input::Incoming(Incoming::Message { to: None, request: RequestId::default(), message: begun }));
    harness.assert_shows("has started, and its time is running");
}

fn open_quiz(found: &v1::GetQuizResponse) -> Harness<Student> {
    let mut harness = open(QuizScreen::new(place()));
    harness.serve_with(&mut ServerMode::Ready, |call| call.query(|_: &QuizOverview| found.clone()));
    harness
}

#[test]
fn starting_attempt_needs_confirmation() {
    let mut harness = open_quiz(&v1::GetQuizResponse { attempts: Vec::new(), ..quiz() });
    let begins = |effect: &Effect| matches!(effect, Effect::StartQuiz { .. });
    harness.keys("enter");
    assert!(harness.take(begins).is_none());
    harness.assert_shows("You have 30 minutes once you start.");
    harness.keys("y");
    assert!(harness.take(begins).is_some());
}

/// Starts an attempt, whose event arrives before its answer.
fn start_and_hear_of_it() -> (Harness<Student>, Issued<Student>) {
    let mut harness = open_quiz(&v1::GetQuizResponse { attempts: Vec::new(), ..quiz() });
    harness.keys("enter y");
    let start = harness.expect(|effect| matches!(effect, Effect::StartQuiz { .. }));

    let event =
        v1::WatchEvent { kind: v1::EventKind::Quiz.into(), id: "q".into(), at_ms: NOW_MS, ..Default::default() };
    harness.change(WatchItem::Event(event));
    (harness, start)
}

#[test]
fn start_reads_only_the_attempt() {
    let (mut harness, start) = start_and_hear_of_it();
    assert_eq!(harness.pending().count(), 0);

    harness.finish(&start, vec![Message::QuizStarted(Ok(start_response(NOW_MS)))]);
    assert_eq!((harness.pending().count(), harness.sent::<QuizAttempt>().len()), (1, 1));
}

#[test]
fn start_without_an_answer_is_found() {
    let (mut harness, start) = start_and_hear_of_it();

    harness.finish(&start, vec![Message::QuizStarted(Err(unreachable()))]);
    settle(&mut harness);
    harness.assert_shows("Press b to continue.");
}

/// Opens a quiz that allows only one attempt, then presses the start key. `attempts` holds the attempts that the
/// student has already made.
fn start_single_attempt_quiz(attempts: &[v1::QuizAttempt]) -> Harness<Student> {
    let once = quiz().quiz.map(|quiz| v1::Quiz { allowed_attempts: 1, ..quiz });
    let mut harness = open_quiz(&v1::GetQuizResponse { quiz: once, attempts: attempts.to_vec(), ..quiz() });
    harness.keys("b");
    harness
}

#[test]
fn quiz_with_one_attempt_warns_and_refuses_a_second_attempt() {
    start_single_attempt_quiz(&[]).assert_shows("This is your only");
    let used_up = start_single_attempt_quiz(&[attempt(1)]);
    used_up.assert_shows("You have used your only attempt.");
    used_up.assert_hides("Start a new attempt");
}

#[test]
fn running_attempt_can_be_resumed() {
    let mut harness = loaded(QuizScreen::new(place()));
    harness.assert_shows("Attempt 2: 20 min left. Press b to continue.");
    press(&mut harness, "b");
    harness.assert_shows("20 min left");
}

/// Opens attempt `number` at its third question, which is an essay.
fn open_essay_question(number: u32) -> Harness<Student> {
    let mut harness = open(QuizAttemptScreen::new(place(), number));
    harness.serve_with(&mut ServerMode::Ready, |call| {
        call.query(|QuizAttempt(_, number): &QuizAttempt| {
            let mut attempt = attempt(*number);
            let essay = &mut attempt.questions[2];
            essay.set_kind(ItemKind::Essay);
            if essay.result.is_some() {
                essay.answer = Some(Answer { text: "One.\nTwo.".into(), ..Answer::default() });
                essay.result = Some(v1::QuestionResult { waits: true, ..Default::default() });
                (attempt.score, attempt.waits_for_marking) = (None, 1);
            }
            (attempt, NOW_MS)
        });
    });
    harness.keys("g n n");
    harness
}

#[test]
fn multiline_essay_answer_is_saved() {
    let mut harness = open_essay_question(2);
    harness.assert_shows("write your answer; the staff grade it");
    harness.type_text("One.");
    harness.keys("enter");
    harness.type_text("Two.");
    harness.keys("tab");
    harness.assert_shows("Question 4 of 4");
    assert_eq!(complete_saves(&mut harness), [(3, Answer { chosen: Vec::new(), text: "One.\nTwo.".into() }, 0)]);
}

#[test]
fn ungraded_essay_is_not_shown_as_wrong() {
    let harness = open_essay_question(1);
    harness.assert_shows("not graded yet");
    harness.assert_shows("Two.");
    harness.assert_hides("wrong");
}

#[test]
fn removing_a_typed_answer_asks_first() {
    let mut harness = open_essay_question(2);
    harness.type_text("It shrinks.");
    harness.keys("esc");
    complete_saves(&mut harness);

    harness.keys("x enter");
    assert_eq!(complete_saves(&mut harness), []);
    harness.assert_shows("It shrinks.");

    harness.keys("x y");
    assert_eq!(complete_saves(&mut harness), [(3, Answer::default(), 1)]);
}
