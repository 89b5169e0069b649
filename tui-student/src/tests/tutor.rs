//! Tests for asking the tutor a question and showing its answer.

use lectern_client::WatchItem;
use lectern_frontend::features::courses::material::MaterialDetails;
use lectern_frontend::features::messages::threads::ThreadMessages;
use lectern_proto::v1;
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::Issued;
use lectern_tui_kit::shared;
use lectern_tui_kit::shared::discussion;
use lectern_tui_kit::shared::discussion::{Change, ChangeResult, Role, ThreadScreen, WriteScreen};

use super::{NOW_MS, open, settle};
use crate::app::effects::{Effect, Message};
use crate::app::program::Student;

pub fn thread(asked_of: v1::AskedOf) -> v1::Thread {
    v1::Thread {
        course_slug: "cs101".into(),
        number: 12,
        title: "When does it end?".into(),
        visibility: v1::ThreadVisibility::Private.into(),
        state: v1::ThreadState::Open.into(),
        asked_of: asked_of.into(),
        ..v1::Thread::default()
    }
}

pub fn message(number: u32, body: &str, tutor: Option<v1::TutorAnswer>) -> v1::ThreadMessage {
    let name = if tutor.is_some() { "Tutor" } else { "Zoe Adelwart" };
    let author = Some(v1::PersonRef { name: name.into(), ..v1::PersonRef::default() });
    v1::ThreadMessage { number, body: body.into(), tutor, author, created_at_ms: NOW_MS, ..Default::default() }
}

pub fn thread_effect(effect: &Effect) -> Option<&discussion::Effect> {
    match effect {
        Effect::Shared(shared::Effect::Discussion(effect)) => Some(effect),
        _ => None,
    }
}

/// Returns the write that an effect sends, such as a question or a reply.
pub fn change(effect: &Effect) -> Option<&Change> {
    if let discussion::Effect::Change { change, .. } = thread_effect(effect)? { Some(change) } else { None }
}

#[track_caller]
pub fn new_thread(harness: &Harness<Student>) -> v1::CreateThreadRequest {
    let Some(Change::Ask(request)) = harness.effects().find_map(change) else { panic!("no question is sent") };
    request.clone()
}

#[track_caller]
pub fn finish_change(harness: &mut Harness<Student>, result: Result<ChangeResult, Failure>) {
    harness.reply(|effect| change(effect).is_some(), wrap_message(discussion::Message::Changed(result)));
}

pub fn wrap_message(message: discussion::Message) -> Message {
    Message::Shared(shared::Message::Discussion(message))
}

pub fn tutor_event(event: v1::ask_event::Event) -> Message {
    wrap_message(discussion::Message::Tutor(discussion::TutorUpdate::Event(event)))
}

pub fn tutor_failed(failure: Failure) -> Message {
    wrap_message(discussion::Message::Tutor(discussion::TutorUpdate::Failed(failure)))
}

/// Completes the pending thread request with `messages`.
pub fn load(harness: &mut Harness<Student>, asked_of: v1::AskedOf, messages: Vec<v1::ThreadMessage>) {
    harness.answer_query::<ThreadMessages>(Ok(discussion::Conversation { thread: thread(asked_of), messages }));
}

pub fn is_ask_tutor(effect: &Effect) -> bool {
    matches!(thread_effect(effect), Some(discussion::Effect::AskTutor { .. }))
}

/// Opens a thread addressed to the tutor, which has these messages.
fn open_thread(messages: Vec<v1::ThreadMessage>) -> Harness<Student> {
    let mut harness = open(ThreadScreen::new(thread(v1::AskedOf::Tutor), Role::Student));
    load(&mut harness, v1::AskedOf::Tutor, messages);
    harness
}

/// Opens a thread addressed to the tutor, and returns the harness with the pending `AskTutor` effect.
fn ask_tutor() -> (Harness<Student>, Issued<Student>) {
    let mut harness = open_thread(vec![message(1, "When?", None)]);
    let asking = harness.expect(is_ask_tutor);
    (harness, asking)
}

/// Presses the key that forwards the question to the instructor, and completes the request.
fn forward_to_instructor(harness: &mut Harness<Student>) {
    harness.keys("i");
    finish_change(harness, Ok(ChangeResult::Thread(thread(v1::AskedOf::Instructor))));
}

#[test]
fn question_to_tutor_is_private_and_opens_a_thread() {
    let mut harness = open(WriteScreen::question("cs101", "", Role::Student));
    harness.type_text("When does it end?\nI do not see it.");
    harness.keys("alt-t");
    harness.assert_shows("only you and the staff see it.");
    harness.keys("ctrl-s");
    let request = new_thread(&harness);
    assert_eq!((request.asked_of(), request.visibility()), (v1::AskedOf::Tutor, v1::ThreadVisibility::Private));
    finish_change(&mut harness, Ok(ChangeResult::Thread(thread(v1::AskedOf::Tutor))));
    load(&mut harness, v1::AskedOf::Tutor, vec![message(1, "I do not see it.", None)]);
    harness.assert_shows("searching the course");
}

#[test]
fn streamed_answer_ends_up_in_thread() {
    let (mut harness, asking) = ask_tutor();
    let piece = v1::AnswerPiece { text: "When its condition is false [1].".into(), unverified: false };
    let done = v1::ask_event::Event::Done(v1::AnswerDone::default());
    harness.finish(&asking, vec![tutor_event(v1::ask_event::Event::Waiting(2))]);
    harness.assert_shows("2 questions are ahead of yours");
    harness.finish(&asking, vec![tutor_event(v1::ask_event::Event::Piece(piece))]);
    harness.assert_shows("When its condition is false [1].");
    harness.finish(&asking, vec![tutor_event(done)]);
    let answer =
        message(2, "When its condition is false [1].\n\n- [1] Notes, page 3", Some(v1::TutorAnswer::default()));
    load(&mut harness, v1::AskedOf::Tutor, vec![message(1, "When?", None), answer]);
    harness.assert_shows("(a language model)");
    harness.assert_shows("Notes, page 3");
    assert!(harness.take(is_ask_tutor).is_none(), "the answer is not requested again");
}

#[test]
fn citation_key_opens_cited_page() {
    let citation = v1::Citation { material_id: "m1".into(), pages: vec![3, 4], ..v1::Citation::default() };
    let answer = v1::TutorAnswer { citations: vec![citation], ..v1::TutorAnswer::default() };
    let mut harness = open_thread(vec![message(2, "When it is false [1].", Some(answer))]);
    harness.keys("o");
    assert_eq!(harness.last::<MaterialDetails>().material, "m1");
    let material =
        v1::Material { title: "Notes".into(), kind: v1::MaterialKind::Pdf.into(), ..v1::Material::default() };
    harness.answer_query::<MaterialDetails>(Ok(material));
    harness.assert_shows("Notes");
    settle(&mut harness);
    harness.assert_shows("page 3 of 3");
}

/// Returns a question, and a quoted answer that is longer than the screen.
fn long_quotation() -> Vec<v1::ThreadMessage> {
    let answer = v1::TutorAnswer { end: v1::TutorEnd::Quoted.into(), ..Default::default() };
    let body = format!("The best passage.{}", "\n\nAnother one.".repeat(40));
    vec![message(1, "When?", None), message(2, &body, Some(answer))]
}

/// Streams more than a screen of text, ending in `last_line`.
fn stream_page(harness: &mut Harness<Student>, asking: &Issued<Student>, last_line: &str) {
    let piece = v1::AnswerPiece { text: format!("{}{last_line}\n\n", "A line.\n\n".repeat(40)), unverified: false };
    harness.finish(asking, vec![tutor_event(v1::ask_event::Event::Piece(piece))]);
}

#[test]
fn long_quotation_is_shown_from_its_start() {
    let harness = open_thread(long_quotation());
    harness.assert_shows("The best passage.");
}

#[test]
fn view_follows_answer_only_while_scrolled_to_bottom() {
    let (mut harness, asking) = ask_tutor();
    stream_page(&mut harness, &asking, "First.");
    harness.assert_shows("First.");

    harness.keys("g");
    stream_page(&mut harness, &asking, "Second.");
    harness.assert_shows("This thread is");

    harness.keys("G");
    stream_page(&mut harness, &asking, "Third.");
    harness.assert_shows("Third.");

    harness.keys("g");
    harness.finish(&asking, vec![tutor_event(v1::ask_event::Event::Done(v1::AnswerDone::default()))]);
    load(&mut harness, v1::AskedOf::Tutor, long_quotation());
    harness.assert_shows("This thread is");
}

/// The saved answer can arrive before the tutor's stream ends.
#[test]
fn late_end_of_stream_does_not_scroll() {
    let (mut harness, asking) = ask_tutor();
    harness.keys("ctrl-r");
    load(&mut harness, v1::AskedOf::Tutor, long_quotation());
    harness.assert_shows("The best passage.");
    harness.finish(&asking, vec![tutor_event(v1::ask_event::Event::Done(v1::AnswerDone::default()))]);
    harness.assert_shows("The best passage.");
}

#[test]
fn pressing_b_requests_shorter_answer() {
    let mut answer =
        v1::TutorAnswer { style: "hints".into(), citations: vec![v1::Citation::default()], ..Default::default() };
    answer.set_confidence(v1::TutorConfidence::Unsure);
    let mut harness = open_thread(vec![message(2, "It ends.", Some(answer))]);
    harness.assert_shows("no source found");
    harness.assert_shows("B briefer");
    harness.keys("B");
    assert!(matches!(harness.effects().find_map(change), Some(Change::Reply(reply)) if reply.body.contains("Shorter")));
}

#[test]
fn question_can_be_forwarded_to_instructor() {
    let mut harness = open_thread(vec![message(1, "When?", Some(v1::TutorAnswer::default()))]);
    forward_to_instructor(&mut harness);
    harness.assert_shows("Your instructor gets the question now.");
}

#[test]
fn tutor_error_is_shown_in_full_until_question_is_forwarded() {
    let (mut harness, asking) = ask_tutor();
    let long = "the tutor at 127.0.0.1:38383 cannot be reached: nobody listens where it said that it would be";
    harness.finish(&asking, vec![tutor_failed(Failure::local(long))]);
    harness.assert_shows("that it would be");
    forward_to_instructor(&mut harness);
    harness.assert_hides("The tutor does not answer");
}

#[test]
fn tutor_error_is_hidden_once_question_is_answered() {
    let (mut harness, asking) = ask_tutor();
    let busy = Failure::local("the tutor is still answering your last question");
    harness.finish(&asking, vec![tutor_failed(busy)]);
    harness.assert_shows("The tutor does not answer");
    // The student had already asked from another session, and that answer arrives now.
    harness.change(WatchItem::Resync { index: 1 });
    let answer = message(2, "When its condition is false.", Some(v1::TutorAnswer::default()));
    load(&mut harness, v1::AskedOf::Tutor, vec![message(1, "When?", None), answer]);
    harness.assert_shows("When its condition is false.");
    harness.assert_hides("The tutor does not answer");
}

#[test]
fn one_line_is_whole_question_for_tutor() {
    let mut harness = open(WriteScreen::question("cs101", "", Role::Student));
    harness.type_text("What is a stack?");
    harness.keys("alt-t ctrl-s");
    assert_eq!(new_thread(&harness).body, "What is a stack?");
}
