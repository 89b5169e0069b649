use lectern_proto::POINT;
use lectern_proto::v1::QuizSettings;
use prost::Message;

use super::*;
use crate::fixture::on;
use crate::requests::quizzes::fixture::{Exam, LIMIT_MS, add_items, chosen, item, settings, single, typed};

/// Returns whether ada can see the questions, scores and right answers of her finished attempt.
fn visible_parts(exam: &Exam) -> (bool, bool, bool) {
    let attempt = exam.attempt("ada", "", 1).unwrap();
    let results: Vec<_> = attempt.questions.iter().filter_map(|question| question.result.as_ref()).collect();
    let answers = results.iter().any(|it| !it.right_options.is_empty() || !it.feedback.is_empty());
    assert_eq!(attempt.score.is_some(), !results.is_empty());
    (!attempt.questions.is_empty(), attempt.score.is_some(), answers)
}

/// Posts everyone's grades, or hides them.
fn post(exam: &mut Exam, hide: bool) {
    exam.class.send("ines", v1::PostGradesRequest { hide, ..on("q1") }).unwrap();
}

fn set_visibility(exam: &mut Exam, scores: ResultsWhen, answers: ResultsWhen) {
    let quiz = QuizSettings { scores: scores.into(), answers: answers.into(), ..settings(vec![single(1), single(4)]) };
    exam.set(quiz).unwrap();
}

#[test]
fn running_attempt_hides_right_answers() {
    let mut exam = Exam::started();
    exam.save("ada", (1, 1), chosen(&[2]), 0).unwrap();
    let attempt = exam.attempt("ada", "", 1).unwrap();
    assert_eq!((attempt.score, attempt.questions.len()), (None, 5));
    assert!(attempt.questions.iter().all(|question| question.result.is_none() && question.item == 0));
    let bytes = attempt.encode_to_vec();
    for secret in ["about option", "why it is so", "Ada Lovelace", "3.14"] {
        assert!(!bytes.windows(secret.len()).any(|window| window == secret.as_bytes()), "{secret}");
    }
}

#[test]
fn result_visibility_follows_quiz_settings() {
    use ResultsWhen::{AfterAttempt, AfterClose, Never};
    for (scores, answers, after_attempt, after_close) in [
        (AfterAttempt, AfterAttempt, (true, true, true), (true, true, true)),
        (AfterAttempt, AfterClose, (true, true, false), (true, true, true)),
        (AfterClose, AfterClose, (false, false, false), (true, true, true)),
        (AfterClose, Never, (false, false, false), (true, true, false)),
        (Never, Never, (false, false, false), (false, false, false)),
    ] {
        let mut exam = Exam::new();
        set_visibility(&mut exam, scores, answers);
        exam.take("ada", &[chosen(&[2])]);
        assert_eq!(visible_parts(&exam), after_attempt, "{scores:?} {answers:?}");
        exam.class.advance_time(2 * LIMIT_MS + 1);
        assert_eq!(visible_parts(&exam), after_close, "{scores:?} {answers:?}");
    }
}

#[test]
fn results_stay_hidden_until_extensions_end() {
    let mut exam = Exam::new();
    set_visibility(&mut exam, ResultsWhen::AfterClose, ResultsWhen::AfterClose);
    let later = Some(exam.class.world.now_ms + 3 * LIMIT_MS);
    let lock = Some(v1::OverriddenDate { at_ms: later });
    exam.set_override("bob", v1::OverrideSettings { lock, ..Default::default() });
    exam.take("ada", &[chosen(&[2])]);
    exam.class.advance_time(2 * LIMIT_MS + LIMIT_MS / 2);
    assert_eq!(visible_parts(&exam), (false, false, false), "bob can still start the quiz");
    exam.start("bob").unwrap();
    exam.class.advance_time(LIMIT_MS / 2 - 1);
    assert_eq!(visible_parts(&exam), (false, false, false), "bob's attempt is in progress");
    exam.class.advance_time(2);
    assert_eq!(visible_parts(&exam), (true, true, true));
}

#[test]
fn completing_course_closes_open_ended_quiz() {
    let mut exam = Exam::new();
    exam.change_assignment(|it| it.lock_at_ms = None);
    set_visibility(&mut exam, ResultsWhen::AfterAttempt, ResultsWhen::AfterClose);
    exam.take("ada", &[chosen(&[2])]);
    exam.class.advance_time(10 * LIMIT_MS);
    assert_eq!(visible_parts(&exam), (true, true, false));
    exam.class.set_course_state(v1::CourseState::Completed);
    assert_eq!(visible_parts(&exam), (true, true, true));
}

#[test]
fn results_are_hidden_until_posted_by_hand() {
    let mut exam = Exam::new();
    exam.change_assignment(|it| it.post_manually = true);
    exam.take("ada", &[chosen(&[2])]);
    assert_eq!(visible_parts(&exam), (false, false, false));
    post(&mut exam, false);
    assert_eq!(visible_parts(&exam), (true, true, true));
}

#[test]
fn results_of_attempt_are_hidden_when_grade_is_hidden() {
    let mut exam = Exam::new();
    exam.take("ada", &[chosen(&[2])]);
    assert_eq!(visible_parts(&exam), (true, true, true));
    post(&mut exam, true);
    assert_eq!(visible_parts(&exam), (false, false, false));
    post(&mut exam, false);
    assert_eq!(visible_parts(&exam), (true, true, true));
}

#[test]
fn feedback_differs_for_right_and_wrong_answers() {
    let mut exam = Exam::new();
    let asked = ItemContent {
        right_feedback: "Yes, her.".into(),
        wrong_feedback: "Read chapter 1.".into(),
        ..item(ItemKind::ShortText)
    };
    let number = add_items(&mut exam.class, vec![asked]).unwrap().first_number;
    exam.set(settings(vec![single(number)])).unwrap();
    for (who, answer, expected, unexpected) in
        [("ada", "Ada Lovelace", "Yes, her.", "chapter 1"), ("bob", "Babbage", "Read chapter 1.", "Yes")]
    {
        exam.take(who, &[typed(answer)]);
        let feedback = exam.attempt(who, "", 1).unwrap().questions[0].result.clone().unwrap().feedback;
        assert!(feedback.contains(expected) && !feedback.contains(unexpected), "{who}: {feedback}");
    }
}

#[test]
fn options_in_results_are_numbered_as_displayed() {
    let mut exam = Exam::new();
    exam.take("ada", &[chosen(&[1]), chosen(&[3, 1]), typed("3"), typed("ada lovelace")]);
    let attempt = exam.attempt("ada", "", 1).unwrap();
    let result = |number: usize| attempt.questions[number - 1].result.clone().unwrap();
    assert_eq!((result(1).score, result(1).right_options), (0, vec![2]));
    assert_eq!(result(1).feedback, "about option 1\nwhy it is so");
    assert_eq!((result(2).score, result(2).right_options), (2 * POINT, vec![1, 3]));
    assert_eq!(result(3).right_texts, ["3.14 ± 0.01"]);
    assert_eq!(result(4).right_texts, ["Ada Lovelace"]);
}

#[test]
fn only_staff_see_other_students_attempts() {
    let mut exam = Exam::new();
    exam.take("ada", &[chosen(&[2])]);
    assert_eq!(exam.attempt("bob", "ada", 1), Err("WRONG_ROLE".into()));
    assert_eq!(exam.attempt("bob", "", 1), Err("NOT_FOUND".into()));
    assert_eq!(exam.attempt("tom", "ada", 1).unwrap().questions[0].item, 1);
    let request = v1::ListQuizAttemptsRequest { ..on("q1") };
    let listed = |who: &str| exam.class.ask(who, &request).unwrap().attempts.len();
    assert_eq!((listed("ada"), listed("bob"), listed("tom")), (1, 0, 1));
}
