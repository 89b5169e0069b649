//! Tests for text that is typed in forms or in the external editor. Such text must never be lost, and must never
//! silently overwrite another user's changes.

use lectern_proto::{POINT, v1};
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::{Issued, KitWork, Screen, Work};
use lectern_tui_kit::shared;
use lectern_tui_kit::shared::discussion::{self, Conversation, Role, ThreadScreen};
use lectern_tui_kit::testkit::Harness;

use super::fake::{Fake, NOW, Scenario, event};
use super::{keys, settle_altered, signed_in, start_and_press};
use crate::app::effects::{Change, Effect, Message};
use crate::app::model::AssignmentRef;
use crate::app::program::Instructor;
use crate::grading::rubrics::screen::RubricScreen;
use crate::quizzes::quiz::screen::QuizScreen;

/// Opens `screen` and answers all of its requests.
fn open(screen: impl Screen<Instructor> + 'static, fake: &mut Fake) -> Harness<Instructor> {
    let mut program = Harness::new(signed_in(), screen, NOW);
    program.serve(fake);
    program
}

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

/// Takes the pending `SetQuiz` request and returns it with its base revision.
fn take_quiz_save(program: &mut Harness<Instructor>) -> (Issued<Instructor>, u64) {
    let issued = program.take(|effect| matches!(effect, Effect::Change { .. })).expect("a change is sent");
    let Work::Program(Effect::Change { change: Change::SetQuiz(request), .. }) = &issued.work else {
        panic!("{issued:?}")
    };
    let revision = request.base_revision;
    (issued, revision)
}

#[test]
fn conflicting_quiz_edit_needs_second_save() {
    let mut fake = Fake::new(Scenario::Busy);
    let mut program = open(QuizScreen::new(hw()), &mut fake);
    let (editor, text) = open_editor(&mut program);
    program.change(event(v1::EventKind::Quiz));
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::Quiz(Ok(results)) = message {
            results.quiz.revision = 4;
        }
    });
    program.finish_kit(&editor, KitAnswer::Edited(Ok(text.replace("30m", "45m"))));
    let (saving, revision) = take_quiz_save(&mut program);
    assert_eq!(revision, 3);
    let stale = Failure { reason: "STALE_REVISION".into(), ..Failure::local("somebody else changed it") };
    program.finish(&saving, vec![Message::Changed(Err(stale))]);
    program.assert_shows("somebody else changed it");
    let (editor, text) = open_editor(&mut program);
    assert!(text.contains("45m"), "{text}");
    program.finish_kit(&editor, KitAnswer::Edited(Ok(text)));
    assert_eq!(take_quiz_save(&mut program).1, 4);
}

/// Saves the open form, and makes the fake cluster refuse the request as stale, as if another user had saved first.
fn save_with_conflict(program: &mut Harness<Instructor>) {
    let sent = save(program);
    refuse_as_stale(program, &sent);
}

fn save(program: &mut Harness<Instructor>) -> Issued<Instructor> {
    program.keys("ctrl-s");
    program.take(|effect| matches!(effect, Effect::Change { .. })).expect("the change is sent")
}

fn refuse_as_stale(program: &mut Harness<Instructor>, sent: &Issued<Instructor>) {
    let stale = Failure { reason: "STALE_REVISION".into(), ..Failure::local("somebody else changed it") };
    program.finish(sent, vec![Message::Changed(Err(stale))]);
}

/// Opens a form with `open_keys`, types `typed` and saves, causing a conflict. Returns the change sent by a second
/// save.
///
/// `theirs` applies the other user's edit to the reloaded data.
fn resave_after_conflict(open_keys: &str, typed: &str, theirs: impl Fn(&mut Message)) -> Change {
    let (mut program, mut fake) = start_and_press(open_keys);
    program.type_text(typed);
    save_with_conflict(&mut program);
    settle_altered(&mut program, &mut fake, theirs);
    keys(&mut program, &mut fake, "ctrl-s");
    fake.changes.pop().expect("the change is saved")
}

#[test]
fn comment_on_regrade_is_kept_after_a_grade_conflict() {
    let (mut program, mut fake) = start_and_press("R y 8 tab");
    program.type_text("You are right.");
    save_with_conflict(&mut program);
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::Regrades(Ok(threads)) = message {
            for regrade in threads.iter_mut().filter_map(|it| it.regrade.as_mut()) {
                regrade.grade_revision = 5;
            }
        }
    });
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::DecideRegrade(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!((&*request.body, request.score, request.grade_revision), ("You are right.", Some(8 * POINT), 5));
}

#[test]
fn edits_to_extensions_and_final_grades_are_merged_after_conflict() {
    let change = resave_after_conflict("enter o enter shift-tab", "ill", |message| {
        let Message::Overrides(Ok(all)) = message else { return };
        for it in all {
            it.revision = 5;
            it.settings.get_or_insert_default().extra_attempts = 2;
        }
    });
    let Change::SetOverride(request) = change else { panic!("{change:?}") };
    let attempts = request.settings.map(|settings| settings.extra_attempts);
    assert_eq!((&*request.user, request.base_revision, attempts), ("blaise", 5, Some(2)));

    let change = resave_after_conflict("enter 6 M shift-tab", "an appeal", |message| {
        let Message::Gradebook(Ok(page)) = message else { return };
        for total in page.rows.iter_mut().filter_map(|row| row.total.as_mut()) {
            total.override_revision = 5;
        }
    });
    let Change::SetFinalGrade(request) = change else { panic!("{change:?}") };
    assert_eq!((&*request.reason, request.base_revision), ("an appeal", 5));
}

#[test]
fn final_grade_form_refreshes_calculated_grade() {
    let (mut program, mut fake) = start_and_press("enter 6 M shift-tab");
    program.type_text("an appeal");
    save_with_conflict(&mut program);
    settle_altered(&mut program, &mut fake, |message| {
        let Message::Gradebook(Ok(page)) = message else { return };
        for total in page.rows.iter_mut().filter_map(|row| row.total.as_mut()) {
            total.r#final = Some(8_750);
        }
    });
    program.assert_shows("Calculated: 87.5 %.");
    program.size = (40, 12);
    program.assert_shows("Others changed this. The form now has");
}

/// Moving a team member affects only the intended student, even if another user has reordered the members.
#[test]
fn team_forms_merge_concurrent_changes() {
    let theirs = |message: &mut Message| {
        let Message::Teams(Ok(teams)) = message else { return };
        for team in teams {
            team.revision = 4;
            team.members.rotate_left(1);
        }
    };
    for (open_keys, typed, team, username) in
        [("enter 2 T enter e", " zoe", "Team 1", "zoe"), ("enter 2 T enter m", "", "Team 2", "ada")]
    {
        let change = resave_after_conflict(open_keys, typed, theirs);
        let Change::SetTeam(request) = change else { panic!("{change:?}") };
        assert_eq!((&*request.team, request.base_revision), (team, Some(4)));
        assert_eq!((request.members.len(), request.members.last().map(String::as_str)), (5, Some(username)));
    }
}

#[test]
fn form_switches_to_editing_if_new_item_already_exists() {
    let (mut program, mut fake) = start_and_press("enter o a shift-tab");
    program.type_text("ill");
    program.keys("tab tab");
    program.type_text("blaise");
    save_with_conflict(&mut program);
    program.serve(&mut fake);
    program.assert_shows("Extension for Blaise Pascal");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::SetOverride(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    let time = request.settings.map(|settings| settings.extra_seconds);
    assert_eq!((&*request.user, &*request.reason, request.base_revision, time), ("blaise", "ill", 2, Some(900)));

    let (mut program, mut fake) = start_and_press("enter 2 T enter a");
    program.type_text("Team 1");
    program.keys("tab");
    program.type_text("zoe");
    save_with_conflict(&mut program);
    program.serve(&mut fake);
    program.assert_shows("Others also changed Members.");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::SetTeam(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!(
        (&*request.team, &*request.members, request.base_revision),
        ("Team 1", &["zoe".to_owned()][..], Some(3))
    );
}

/// Returns a responder that serves a thread with one tutor answer. `revision` is the number of staff corrections to
/// that answer.
fn serve_tutor_thread(revision: u32) -> impl Fn(&Effect) -> Option<Vec<Message>> {
    let tutor = Some(v1::TutorAnswer::default());
    let answer = v1::ThreadMessage { number: 2, body: "It ends.".into(), tutor, revision, ..Default::default() };
    let conversation = Conversation { messages: vec![answer], ..Conversation::default() };
    move |effect| {
        let is_thread_read =
            matches!(effect, Effect::Shared(shared::Effect::Discussion(discussion::Effect::Thread { .. })));
        let thread = || discussion::Message::Thread(Ok(conversation.clone()));
        is_thread_read.then(|| vec![Message::Shared(shared::Message::Discussion(thread()))])
    }
}

fn is_thread_change(effect: &Effect) -> bool {
    matches!(effect, Effect::Shared(shared::Effect::Discussion(discussion::Effect::Change { .. })))
}

/// Returns a `STALE_REVISION` refusal for a change to a thread or announcement.
fn stale_refusal(message: &str) -> Vec<Message> {
    let stale = Failure { reason: "STALE_REVISION".into(), ..Failure::local(message) };
    vec![Message::Shared(shared::Message::Discussion(discussion::Message::Changed(Err(stale))))]
}

#[test]
fn conflicting_tutor_correction_needs_second_save() {
    let mut program: Harness<Instructor> =
        Harness::new(signed_in(), ThreadScreen::new(v1::Thread::default(), None, Role::Staff), NOW);
    program.settle(serve_tutor_thread(0));
    let correct = |program: &mut Harness<Instructor>, text: &str| {
        program.keys("w");
        let editor = program.take_kit().expect("an editor is open");
        program.change(event(v1::EventKind::Thread));
        program.settle(serve_tutor_thread(1));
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
    let mut program: Harness<Instructor> =
        Harness::new(signed_in(), ThreadScreen::new(v1::Thread::default(), None, Role::Staff), NOW);
    program.settle(serve_tutor_thread(0));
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
    let (mut program, mut fake) = start_and_press("enter 5 enter e");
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
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::Shared(shared::Message::Discussion(discussion::Message::Announcement(Ok(it)))) = message {
            (it.revision, it.body) = (4, "It stays in room 7.".into());
            it.edited_by = Some(v1::PersonRef { name: "Tom Kilburn".into(), ..Default::default() });
        }
    });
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
    let (mut program, fake) = start_and_press("enter b");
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
    assert!(fake.changes.is_empty());
}

#[test]
fn unedited_example_rubric_is_not_saved() {
    let mut fake = Fake::new(Scenario::Busy);
    let mut program = open(RubricScreen::new(hw()), &mut fake);
    let (editor, text) = open_editor(&mut program);
    program.finish_kit(&editor, KitAnswer::Edited(Ok(text)));
    program.serve(&mut fake);
    assert!(fake.changes.is_empty());
    program.assert_shows("so no rubric was saved");
}

#[test]
fn unanswered_question_opens_at_its_beginning() {
    for (count, is_at_beginning) in [(1, true), (2, false)] {
        let message = v1::ThreadMessage { body: "A line.\n".repeat(100), ..Default::default() };
        let conversation = Conversation { messages: vec![message; count], ..Conversation::default() };
        let mut program: Harness<Instructor> =
            Harness::new(signed_in(), ThreadScreen::new(v1::Thread::default(), None, Role::Staff), NOW);
        program.settle(|effect| {
            let is_asked =
                matches!(effect, Effect::Shared(shared::Effect::Discussion(discussion::Effect::Thread { .. })));
            let thread = || discussion::Message::Thread(Ok(conversation.clone()));
            is_asked.then(|| vec![Message::Shared(shared::Message::Discussion(thread()))])
        });
        assert_eq!(program.screen().contains("This thread is"), is_at_beginning);
    }
}
