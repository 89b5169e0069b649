use lectern_proto::v1::{AskedOf, TutorEnd};

use super::*;
use crate::fixture::{Class, RunResult, cs101};

const ANSWER_TEXT: &str = "When its condition is false.";

/// Returns a class in which Ada's question to the tutor is thread 1.
fn class() -> Class {
    let mut class = Class::with_tutor();
    let question = v1::CreateThreadRequest { answer: String::new(), asked_of: AskedOf::Tutor.into(), ..request() };
    create(&mut class, "ada", question).unwrap();
    class
}

fn request() -> v1::CreateThreadRequest {
    v1::CreateThreadRequest {
        title: "When does a loop end?".into(),
        body: "When does a loop end?".into(),
        answer: ANSWER_TEXT.into(),
        ..cs101()
    }
}

fn create(class: &mut Class, who: &str, request: v1::CreateThreadRequest) -> RunResult<v1::Thread> {
    class.send(who, request).map(|it| it.thread.unwrap())
}

/// Returns the published answers that the tutor receives with Ada's question.
fn offered_answers(class: &Class) -> Vec<String> {
    let prepared = class.ask("ada", &v1::PrepareAnswerRequest { number: 1, ..cs101() }).unwrap();
    prepared.published.into_iter().map(|it| it.answer).collect()
}

fn endorse(class: &mut Class, withdraw: bool, body: &str) -> RunResult<v1::EndorseAnswerResponse> {
    let request =
        v1::EndorseAnswerRequest { number: 2, message: 2, withdraw, body: body.into(), base_revision: None, ..cs101() };
    class.send("ines", request)
}

fn reuse(class: &mut Class, published_thread: u64, body: &str) -> RunResult<u64> {
    let answer = Some(v1::TutorAnswer { end: TutorEnd::Quoted.into(), published_thread, ..Default::default() });
    class.send("owl", v1::AnswerAsTutorRequest { number: 1, answers: 1, body: body.into(), answer, ..cs101() })?;
    Ok(class.view_of("ada").thread(1).unwrap().messages[1].tutor.as_ref().unwrap().published_thread)
}

#[test]
fn students_and_tutor_see_published_answer() {
    let mut class = class();
    let thread = create(&mut class, "ines", request()).unwrap();
    assert_eq!((thread.published, thread.state(), thread.message_count), (true, ThreadState::Answered, 2));
    let answer = class.view_of("bob").thread(2).unwrap().messages.remove(1);
    assert_eq!((&*answer.body, answer.from_staff, &*answer.endorsed_by.unwrap().username), (ANSWER_TEXT, true, "ines"));
    create(&mut class, "tom", v1::CreateThreadRequest { answer: "Or at a break.".into(), ..request() }).unwrap();
    assert_eq!(offered_answers(&class), ["Or at a break.", ANSWER_TEXT]);
}

#[test]
fn publishing_requires_staff_and_valid_answer() {
    let mut class = class();
    assert_eq!(create(&mut class, "bob", request()).unwrap_err(), "WRONG_ROLE");
    for (answer, reason) in [(" \n".to_owned(), "INVALID_ARGUMENT"), ("x".repeat(MAX_ANSWER_BYTES + 1), "TOO_LONG")] {
        assert_eq!(create(&mut class, "ines", v1::CreateThreadRequest { answer, ..request() }).unwrap_err(), reason);
    }
    assert!(offered_answers(&class).is_empty());
}

#[test]
fn rejects_answer_about_unpublished_assignment() {
    let mut class = class();
    class.assignment("hw1", 10, |_| {});
    class.assignment("exam", 10, |settings| settings.published = false);
    let about = |assignment: &str| v1::CreateThreadRequest { assignment: assignment.into(), ..request() };
    assert_eq!(create(&mut class, "ines", about("exam")).unwrap_err(), "WRONG_STATE");
    assert!(create(&mut class, "ines", about("hw1")).unwrap().published);
}

#[test]
fn tutor_gets_no_hidden_or_private_answers() {
    let mut class = class();
    create(&mut class, "ines", request()).unwrap();
    for message in [1, 2] {
        for withdraw in [false, true] {
            class.send("ines", v1::HideMessageRequest { number: 2, message, withdraw, ..cs101() }).unwrap();
            assert_eq!(offered_answers(&class).len(), usize::from(withdraw), "message {message}");
        }
    }
    class.send("ines", v1::MakeThreadPrivateRequest { number: 2, ..cs101() }).unwrap();
    let visibility = ThreadVisibility::Private.into();
    create(&mut class, "ines", v1::CreateThreadRequest { visibility, ..request() }).unwrap();
    assert!(offered_answers(&class).is_empty());
    assert_eq!(reuse(&mut class, 2, ANSWER_TEXT).unwrap_err(), "WRONG_STATE");
}

#[test]
fn staff_can_correct_or_withdraw_published_answer() {
    let mut class = class();
    create(&mut class, "ines", request()).unwrap();
    endorse(&mut class, true, "").unwrap();
    assert!(offered_answers(&class).is_empty());
    assert_eq!(endorse(&mut class, false, &"x".repeat(MAX_ANSWER_BYTES + 1)).unwrap_err(), "TOO_LONG");
    endorse(&mut class, false, "Or at a break.").unwrap();
    assert_eq!(offered_answers(&class), ["Or at a break."]);
}

#[test]
fn reused_answer_must_contain_published_text() {
    let mut class = class();
    create(&mut class, "ines", request()).unwrap();
    assert_eq!(reuse(&mut class, 2, "Never.").unwrap_err(), "WRONG_STATE");
    assert_eq!(reuse(&mut class, 1, ANSWER_TEXT).unwrap_err(), "WRONG_STATE");
    assert_eq!(reuse(&mut class, 2, &format!("The staff say: {ANSWER_TEXT}")), Ok(2));
}
