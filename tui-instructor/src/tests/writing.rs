//! Tests for text that is typed in forms or in the external editor. Such text must never be lost, and must never
//! silently overwrite another user's changes.

use lectern_frontend::features::messages::threads::ThreadMessages;
use lectern_proto::v1;
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::{Issued, KitWork, Work};
use lectern_tui_kit::shared;
use lectern_tui_kit::shared::discussion::{self, Conversation, Role, ThreadScreen};

use super::fake::data::{stale, stale_with};
use super::fake::{Fake, NOW, Scenario, event};
use super::{signed_in, start_and_press, start_on};
use crate::app::effects::{Effect, Message};
use crate::app::model::AssignmentRef;
use crate::app::program::Instructor;
use crate::grading::rubrics::screen::RubricScreen;
use crate::quizzes::quiz::exam::SaveRules;
use crate::quizzes::quiz::screen::QuizScreen;

fn hw() -> AssignmentRef {
    AssignmentRef { course: "cs101".into(), assignment: "hw1".into() }
}

/// Presses `E` to open the external editor. Returns the editor request and its initial text.
fn open_editor(program: &mut Harness<Instructor>) -> (Issued<Instructor>, String) {
    program.keys("E");
    let editor = program.take_kit().expect("an editor is open");
    let Work::Kit(KitWork::Edit { text, .. }) = &editor.work else { panic!("{editor:?}") };
    let text = text.clone();
    (editor, text)
}

#[test]
fn conflicting_quiz_edit_needs_second_save() {
    let mut fake = Fake::new(Scenario::Busy);
    let mut program = start_on(QuizScreen::new(hw()), &mut fake);
    let (editor, text) = open_editor(&mut program);
    program.change(event(v1::EventKind::Quiz));
    let mut newer = super::fake::quizzes::results();
    newer.quiz.revision = 4;
    program.answer_query::<crate::quizzes::quiz::Results>(Ok(newer));
    program.finish_kit(&editor, KitAnswer::Edited(Ok(text.replace("30m", "45m"))));
    assert_eq!(program.last::<SaveRules>().request.base_revision, 3);
    program.answer_change::<SaveRules>(Err(stale()));
    program.assert_shows("somebody else changed it");
    let (editor, text) = open_editor(&mut program);
    assert!(text.contains("45m"), "{text}");
    program.finish_kit(&editor, KitAnswer::Edited(Ok(text)));
    assert_eq!(program.last::<SaveRules>().request.base_revision, 4);
}

fn open_thread() -> Harness<Instructor> {
    Harness::new(signed_in(), ThreadScreen::new(v1::Thread::default(), Role::Staff), NOW)
}

/// Loads a thread with one tutor answer. `revision` is the number of staff corrections to that answer.
fn serve_tutor_thread(program: &mut Harness<Instructor>, revision: u32) {
    let tutor = Some(v1::TutorAnswer::default());
    let answer = v1::ThreadMessage { number: 2, body: "It ends.".into(), tutor, revision, ..Default::default() };
    program.answer_query::<ThreadMessages>(Ok(Conversation { messages: vec![answer], ..Conversation::default() }));
}

fn is_thread_change(effect: &Effect) -> bool {
    matches!(effect, Effect::Shared(shared::Effect::Discussion(discussion::Effect::Change { .. })))
}

/// Returns a `STALE_REVISION` refusal for a change to a thread or announcement.
fn stale_refusal(message: &str) -> Vec<Message> {
    vec![Message::Shared(shared::Message::Discussion(discussion::Message::Changed(Err(stale_with(message)))))]
}

#[test]
fn conflicting_tutor_correction_needs_second_save() {
    let mut program = open_thread();
    serve_tutor_thread(&mut program, 0);
    let correct = |program: &mut Harness<Instructor>, text: &str| {
        program.keys("w");
        let editor = program.take_kit().expect("an editor is open");
        program.change(event(v1::EventKind::Thread));
        serve_tutor_thread(program, 1);
        program.finish_kit(&editor, KitAnswer::Edited(Ok(text.into())));
        (editor, program.take(is_thread_change).expect("the change is sent"))
    };
    let revision = |sent: &Issued<Instructor>| match &sent.work {
        Work::Program(Effect::Shared(shared::Effect::Discussion(discussion::Effect::Change {
            change: discussion::Change::Endorse(request),
            ..
        }))) => request.base_revision,
        other => panic!("{other:?}"),
    };
    let (_, sent) = correct(&mut program, "Or at a break.");
    assert_eq!(revision(&sent), Some(0), "the base revision predates the colleague's edit");
    program.finish(&sent, stale_refusal("tom corrected this in between"));
    program.assert_shows("tom corrected this in between");
    let (editor, sent) = correct(&mut program, "Or at a break.");
    assert!(matches!(&editor.work, Work::Kit(KitWork::Edit { text, .. }) if text == "Or at a break."), "{editor:?}");
    assert_eq!(revision(&sent), Some(1));
}

#[test]
fn unsent_correction_of_tutor_answer_is_kept_until_discarded() {
    let mut program = open_thread();
    serve_tutor_thread(&mut program, 0);
    let is_correction_recall = |effect: &Effect| {
        let Effect::Shared(shared::Effect::Discussion(discussion::Effect::LoadDraft { about, .. })) = effect else {
            return false;
        };
        matches!(about, discussion::Change::Endorse(_))
    };
    let recalling = program.take(is_correction_recall).expect("the local draft is requested");
    let unsent = discussion::Unsent { key: "K".into(), body: "Or at a break.".into(), ..Default::default() };
    let recalled = discussion::Message::DraftLoaded(Some(unsent));
    program.finish(&recalling, vec![Message::Shared(shared::Message::Discussion(recalled))]);
    program.keys("w");
    let editor = program.take_kit().expect("an editor is open");
    assert!(matches!(&editor.work, Work::Kit(KitWork::Edit { text, .. }) if text == "Or at a break."), "{editor:?}");
    program.finish_kit(&editor, KitAnswer::Edited(Ok("It ends.".into())));
    let is_forgotten = program.effects().any(
        |effect| matches!(effect, Effect::Shared(shared::Effect::Discussion(discussion::Effect::DeleteDraft { key, .. })) if key == "K"),
    );
    assert!(is_forgotten);
}

#[test]
fn announcement_conflict_is_shown_before_overwriting() {
    let (mut program, _) = start_and_press("enter 5 enter e");
    program.type_text(" B");
    let save_announcement = |program: &mut Harness<Instructor>| {
        program.keys("ctrl-s");
        let sent = program.take(is_thread_change).expect("the change is sent");
        let request = match &sent.work {
            Work::Program(Effect::Shared(shared::Effect::Discussion(discussion::Effect::Change {
                change: discussion::Change::Edit(request),
                ..
            }))) => request.clone(),
            other => panic!("{other:?}"),
        };
        (sent, request)
    };
    let (sent, first) = save_announcement(&mut program);
    program.finish(&sent, stale_refusal("tom changed this in between"));
    let edited_by = Some(v1::PersonRef { name: "Tom Kilburn".into(), ..Default::default() });
    let theirs = v1::Announcement {
        revision: 4,
        body: "It stays in room 7.".into(),
        edited_by,
        ..crate::tests::fake::data::announcement()
    };
    program.answer_query::<discussion::AnnouncementDetails>(Ok(theirs));
    program.assert_shows("Tom Kilburn also changed it");
    program.assert_shows("It stays in room 7.");
    program.keys("esc");
    program.assert_shows("Discard the change to this announcement?");
    program.keys("n");
    assert_eq!(save_announcement(&mut program).1, v1::UpdateAnnouncementRequest { base_revision: Some(4), ..first });
}

/// The invalid text is restored only when the same question is edited again. Leaving the screen asks for confirmation
/// before the text is discarded.
#[test]
fn invalid_question_text_is_kept_as_draft() {
    let (mut program, _) = start_and_press("enter b");
    let (editor, text) = open_editor(&mut program);
    program.finish_kit(&editor, KitAnswer::Edited(Ok(format!("{text}[["))));
    program.assert_shows("Not saved: ");
    program.keys("j");
    let (editor, text) = open_editor(&mut program);
    assert!(text.contains("circle of diameter 1"), "{text}");
    program.finish_kit(&editor, KitAnswer::Edited(Ok(text)));
    program.keys("k");
    let (editor, text) = open_editor(&mut program);
    assert!(text.ends_with("[["), "{text}");
    program.finish_kit(&editor, KitAnswer::Edited(Err(Failure::local("the editor fell over"))));
    program.keys("esc");
    program.assert_shows("Discard what you wrote?");
    assert!(!program.operations().iter().any(lectern_tui_kit::operation::Operation::is_change));
}

#[test]
fn unedited_example_rubric_is_not_saved() {
    let mut fake = Fake::new(Scenario::Busy);
    let mut program = start_on(RubricScreen::new(hw()), &mut fake);
    let (editor, text) = open_editor(&mut program);
    program.finish_kit(&editor, KitAnswer::Edited(Ok(text)));
    program.serve(&mut fake);
    assert!(!program.operations().iter().any(lectern_tui_kit::operation::Operation::is_change));
    program.assert_shows("so no rubric was saved");
}

#[test]
fn unanswered_question_opens_at_its_beginning() {
    for (count, is_at_beginning) in [(1, true), (2, false)] {
        let message = v1::ThreadMessage { body: "A line.\n".repeat(100), ..Default::default() };
        let conversation = Conversation { messages: vec![message; count], ..Conversation::default() };
        let mut program = open_thread();
        program.answer_query::<ThreadMessages>(Ok(conversation));
        assert_eq!(program.screen().contains("This thread is"), is_at_beginning);
    }
}
