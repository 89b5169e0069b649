use lectern_proto::v1::{AccountRights, Citation};

use super::*;
use crate::fixture::{Class, RunResult, cs101, sample};

/// Returns a class in which Ada has asked the tutor `owl`.
fn asked() -> Class {
    let mut class = Class::with_tutor();
    ask(&mut class, "ada", ThreadVisibility::Private).unwrap();
    class
}

/// Like [`asked`], but the tutor has answered.
fn answered() -> Class {
    let mut class = asked();
    answer(&mut class, "owl", request(1, TutorEnd::Answered)).unwrap();
    class
}

/// Like [`answered`], but the answer waits for the staff's approval.
fn held_for_review() -> Class {
    let mut class = Class::with_tutor();
    set_tutor_mode(&mut class, TutorMode::Review);
    ask(&mut class, "ada", ThreadVisibility::Private).unwrap();
    answer(&mut class, "owl", request(1, TutorEnd::Answered)).unwrap();
    class
}

fn ask(class: &mut Class, who: &str, visibility: ThreadVisibility) -> RunResult<v1::Thread> {
    let question = sample::question("When does it end?", "When does a while loop end?", visibility);
    Ok(class.send(who, v1::CreateThreadRequest { asked_of: AskedOf::Tutor.into(), ..question })?.thread.unwrap())
}

fn request(answers: u32, end: TutorEnd) -> v1::AnswerAsTutorRequest {
    let citation = Citation { material_slug: "notes".into(), pages: vec![42], ..Citation::default() };
    let answer = TutorAnswer { citations: vec![citation], end: end.into(), ..TutorAnswer::default() };
    v1::AnswerAsTutorRequest {
        number: 1,
        answers,
        body: "When its condition is false [1].".into(),
        answer: Some(answer),
        ..cs101()
    }
}

fn answer(class: &mut Class, who: &str, request: v1::AnswerAsTutorRequest) -> RunResult<u32> {
    class.send(who, request).map(|it| it.message)
}

fn reply(class: &mut Class, who: &str, body: &str) -> RunResult<v1::Thread> {
    class.by(who).reply(1, body).map(|it| it.thread.unwrap())
}

fn hand_over(class: &mut Class, who: &str) -> RunResult<v1::Thread> {
    class.send(who, v1::AskInstructorRequest { number: 1, ..cs101() }).map(|it| it.thread.unwrap())
}

fn endorse(class: &mut Class, who: &str, message: u32, withdraw: bool) -> RunResult<Option<String>> {
    let endorsed = class.send(who, v1::EndorseAnswerRequest { number: 1, message, withdraw, ..cs101() })?;
    Ok(endorsed.message.unwrap().endorsed_by.map(|person| person.username))
}

fn get(class: &Class, who: &str) -> RunResult<v1::GetThreadResponse> {
    class.view_of(who).thread(1)
}

fn open_thread_count(class: &Class, who: &str) -> usize {
    class.ask(who, &v1::ListThreadsRequest { open_only: true, ..cs101() }).unwrap().threads.len()
}

/// The question also doesn't appear in the staff's list of open threads.
#[test]
fn question_to_tutor_is_private() {
    let mut class = Class::with_tutor();
    assert_eq!(ask(&mut class, "ada", ThreadVisibility::Course).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(ask(&mut class, "tom", ThreadVisibility::Private).unwrap_err(), "WRONG_ROLE");
    let thread = ask(&mut class, "ada", ThreadVisibility::Unspecified).unwrap();
    assert_eq!((thread.asked_of(), thread.visibility()), (AskedOf::Tutor, ThreadVisibility::Private));
    assert_eq!(open_thread_count(&class, "ines"), 0);
    assert_eq!(get(&class, "bob").unwrap_err(), "NOT_FOUND");
    assert!(get(&class, "ines").is_ok(), "the staff see what their students ask");
}

/// Also checks that no other account can answer as the tutor.
#[test]
fn tutor_can_answer_last_message_only_once() {
    let mut class = asked();
    for who in ["ada", "bob", "tom", "ines", "root"] {
        assert_eq!(answer(&mut class, who, request(1, TutorEnd::Answered)).unwrap_err(), "WRONG_ROLE", "{who}");
    }
    assert_eq!(answer(&mut class, "owl", request(2, TutorEnd::Answered)).unwrap_err(), "WRONG_STATE");
    assert_eq!(answer(&mut class, "owl", request(1, TutorEnd::Unspecified)).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(answer(&mut class, "owl", request(1, TutorEnd::Answered)), Ok(2));
    assert_eq!(class.world.events[0].audience, Audience::UserAndStaff(class.ada.clone()));
    assert_eq!(answer(&mut class, "owl", request(1, TutorEnd::Answered)).unwrap_err(), "WRONG_STATE");
    assert_eq!(answer(&mut class, "owl", request(2, TutorEnd::Answered)).unwrap_err(), "WRONG_STATE", "not itself");
    let got = get(&class, "ada").unwrap();
    assert_eq!(got.thread.unwrap().state(), ThreadState::Answered);
    let message = &got.messages[1];
    assert_eq!(message.author.as_ref().unwrap().username, "owl");
    assert_eq!(message.tutor.as_ref().unwrap().citations[0].pages, [42]);
    assert!(message.unread && !message.from_staff);
    assert_eq!(reply(&mut class, "ada", "Why?").unwrap().state(), ThreadState::Open);
    assert_eq!(answer(&mut class, "owl", request(3, TutorEnd::Quoted)), Ok(4));
}

/// The question only goes to the staff when the asker hands it over.
#[test]
fn question_stays_open_if_tutor_finds_nothing() {
    let mut class = asked();
    answer(&mut class, "owl", request(1, TutorEnd::NothingFound)).unwrap();
    assert_eq!(get(&class, "ada").unwrap().thread.unwrap().state(), ThreadState::Open);
    assert_eq!(hand_over(&mut class, "bob").unwrap_err(), "NOT_FOUND");
    let thread = hand_over(&mut class, "ada").unwrap();
    assert_eq!((thread.state(), thread.asked_of()), (ThreadState::Open, AskedOf::Instructor));
    assert_eq!(open_thread_count(&class, "ines"), 1);
    assert_eq!(hand_over(&mut class, "ada").unwrap_err(), "WRONG_STATE");
    reply(&mut class, "ada", "Anybody?").unwrap();
    assert_eq!(answer(&mut class, "owl", request(3, TutorEnd::Answered)).unwrap_err(), "NOT_FOUND");
}

#[test]
fn staff_take_over_thread_from_tutor_by_replying() {
    let mut class = answered();
    let thread = reply(&mut class, "tom", "Not quite: look at break.").unwrap();
    assert_eq!((thread.state(), thread.asked_of()), (ThreadState::Answered, AskedOf::Instructor));
    reply(&mut class, "ada", "Oh.").unwrap();
    assert_eq!(open_thread_count(&class, "tom"), 1);
    assert_eq!(answer(&mut class, "owl", request(4, TutorEnd::Answered)).unwrap_err(), "NOT_FOUND");
}

#[test]
fn staff_can_endorse_tutor_answer() {
    let mut class = answered();
    assert_eq!(endorse(&mut class, "ada", 2, false).unwrap_err(), "WRONG_ROLE");
    assert_eq!(endorse(&mut class, "tom", 1, false).unwrap_err(), "NOT_FOUND");
    assert_eq!(endorse(&mut class, "tom", 2, false), Ok(Some("tom".into())));
    let shown = get(&class, "ada").unwrap().messages[1].endorsed_by.clone();
    assert_eq!(shown.unwrap().username, "tom");
    assert_eq!(endorse(&mut class, "ines", 2, true), Ok(None));
}

/// A tutor account can't be enrolled or be an administrator, and an enrolled user can't become a tutor.
#[test]
fn tutor_account_has_no_course_access() {
    let mut class = asked();
    assert_eq!(get(&class, "owl").unwrap_err(), "NOT_FOUND");
    assert_eq!(reply(&mut class, "owl", "Hello").unwrap_err(), "NOT_FOUND");
    let refused = class.by("ines").enroll("owl", v1::EnrollmentType::Student);
    assert_eq!(refused.unwrap_err(), "INVALID_ARGUMENT");
    let tutor_and_admin = AccountRights { tutor: true, admin: true, ..AccountRights::default() };
    let create = v1::CreateUserRequest { rights: Some(tutor_and_admin), ..sample::user("eagle", "Eagle") };
    let refused = class.send("root", create);
    assert_eq!(refused.unwrap_err(), "INVALID_ARGUMENT");
    let rights = Some(AccountRights { tutor: true, ..AccountRights::default() });
    let refused = class.send("root", v1::UpdateUserRequest { user: "bob".into(), rights, ..Default::default() });
    assert_eq!(refused.unwrap_err(), "INVALID_ARGUMENT");
}

#[test]
fn rejects_oversized_tutor_answer() {
    let mut class = asked();
    let mut many = request(1, TutorEnd::Answered);
    many.answer.as_mut().unwrap().citations = vec![Citation::default(); MAX_CITATIONS + 1];
    assert_eq!(answer(&mut class, "owl", many).unwrap_err(), "TOO_LONG");
    let mut long = request(1, TutorEnd::Answered);
    long.answer.as_mut().unwrap().model = "m".repeat(limits::NAME_BYTES + 1);
    assert_eq!(answer(&mut class, "owl", long).unwrap_err(), "TOO_LONG");
    let mut wordy = request(1, TutorEnd::Answered);
    wordy.body = "x".repeat(limits::BODY_BYTES + 1);
    assert_eq!(answer(&mut class, "owl", wordy).unwrap_err(), "TOO_LONG");
}

fn set_tutor_mode(class: &mut Class, mode: TutorMode) {
    class.send("ines", v1::UpdateCourseRequest { tutor_mode: Some(mode.into()), ..cs101() }).unwrap();
}

fn correct(class: &mut Class, who: &str, message: u32, body: &str) -> RunResult<v1::ThreadMessage> {
    correct_at_revision(class, who, message, body, None)
}

fn correct_at_revision(
    class: &mut Class,
    who: &str,
    message: u32,
    body: &str,
    base_revision: Option<u32>,
) -> RunResult<v1::ThreadMessage> {
    let request =
        v1::EndorseAnswerRequest { number: 1, message, withdraw: false, body: body.into(), base_revision, ..cs101() };
    Ok(class.send(who, request)?.message.unwrap())
}

#[test]
fn review_mode_holds_answer_until_endorsed() {
    let mut class = held_for_review();
    class.by("ada").mark_thread_read(1).unwrap();
    let got = get(&class, "ada").unwrap();
    let message = &got.messages[1];
    assert!(message.held && message.body.is_empty() && message.tutor.as_ref().unwrap().citations.is_empty());
    assert_eq!((open_thread_count(&class, "ines"), got.thread.unwrap().state()), (1, ThreadState::Open));
    assert!(!get(&class, "tom").unwrap().messages[1].body.is_empty());
    assert_eq!(endorse(&mut class, "tom", 2, true).unwrap_err(), "INVALID_ARGUMENT");
    endorse(&mut class, "tom", 2, false).unwrap();
    let got = get(&class, "ada").unwrap();
    assert!(!got.messages[1].held && got.messages[1].unread && !got.messages[1].body.is_empty());
    assert_eq!((open_thread_count(&class, "ines"), got.thread.unwrap().state()), (0, ThreadState::Answered));
}

/// The student sees the corrected text. Only staff can see the tutor's original text.
#[test]
fn staff_correction_replaces_tutor_answer() {
    let mut class = answered();
    assert_eq!(correct(&mut class, "ada", 2, "No.").unwrap_err(), "WRONG_ROLE");
    hand_over(&mut class, "ada").unwrap();
    correct(&mut class, "tom", 2, "Or at `break`.").unwrap();
    assert_eq!(open_thread_count(&class, "tom"), 0, "the correction resolves the escalated thread");
    let twice = correct(&mut class, "ines", 2, "Also at `break`.").unwrap();
    assert_eq!(twice.original_body, request(1, TutorEnd::Answered).body);
    let shown = &get(&class, "ada").unwrap().messages[1];
    assert_eq!((shown.body.as_str(), shown.original_body.as_str()), ("Also at `break`.", ""));
    assert_eq!(shown.corrected_by.as_ref().unwrap().username, "ines");
}

#[test]
fn correction_rejects_stale_revision() {
    let mut class = answered();
    assert_eq!(correct_at_revision(&mut class, "tom", 2, "Or at `break`.", Some(0)).unwrap().revision, 1);
    let late = correct_at_revision(&mut class, "ines", 2, "Or never.", Some(0));
    assert_eq!(late.unwrap_err(), "STALE_REVISION");
    let unseen = correct_at_revision(&mut class, "ines", 2, "", Some(0));
    assert_eq!(unseen.unwrap_err(), "STALE_REVISION", "approval requires the current revision");
    assert_eq!(correct_at_revision(&mut class, "ines", 2, "Or never.", Some(1)).unwrap().revision, 2);
}

#[test]
fn pending_approval_is_cleared_when_staff_reply() {
    let mut class = held_for_review();
    reply(&mut class, "tom", "Look at page 3.").unwrap();
    assert_eq!(open_thread_count(&class, "ines"), 0);
    assert!(get(&class, "ada").unwrap().messages[1].body.is_empty(), "the unapproved answer stays hidden");
}

#[test]
fn disabled_tutor_rejects_questions_and_answers() {
    let mut class = asked();
    set_tutor_mode(&mut class, TutorMode::Off);
    assert_eq!(ask(&mut class, "ada", ThreadVisibility::Private).unwrap_err(), "TUTOR_OFF");
    assert_eq!(answer(&mut class, "owl", request(1, TutorEnd::Answered)).unwrap_err(), "TUTOR_OFF");
}

/// Hides the tutor's answer as Tom, or unhides it if `withdraw` is true.
fn hide_answer(class: &mut Class, withdraw: bool) -> v1::Thread {
    class.send("tom", v1::HideMessageRequest { number: 1, message: 2, withdraw, ..cs101() }).unwrap().thread.unwrap()
}

#[test]
fn hidden_answer_needs_no_approval_until_unhidden() {
    let mut class = held_for_review();
    hand_over(&mut class, "ada").unwrap();
    hide_answer(&mut class, false);
    let resolve = v1::SetThreadStateRequest { number: 1, state: ThreadState::Resolved.into(), ..cs101() };
    class.send("tom", resolve).unwrap();
    assert_eq!(open_thread_count(&class, "ines"), 0);
    hide_answer(&mut class, true);
    assert_eq!(open_thread_count(&class, "ines"), 1);
}

#[test]
fn hiding_tutor_answer_reopens_question_for_staff() {
    let mut class = answered();
    let thread = hide_answer(&mut class, false);
    assert_eq!((thread.state(), thread.asked_of()), (ThreadState::Open, AskedOf::Instructor));
    assert_eq!(open_thread_count(&class, "ines"), 1);
    assert_eq!((get(&class, "ada").unwrap().messages.len(), get(&class, "ines").unwrap().messages.len()), (1, 2));
    assert_eq!(endorse(&mut class, "tom", 2, false).unwrap_err(), "WRONG_STATE");
    assert_eq!(answer(&mut class, "owl", request(2, TutorEnd::Answered)).unwrap_err(), "NOT_FOUND");
}

#[test]
fn chat_is_unread_for_staff_only_after_hand_over() {
    let mut class = answered();
    let unread =
        |class: &Class| ["ada", "tom", "ines"].map(|who| get(class, who).unwrap().thread.unwrap().unread_count);
    assert_eq!(unread(&class), [1, 0, 0]);
    hand_over(&mut class, "ada").unwrap();
    assert_eq!(unread(&class), [1, 2, 2]);
}
