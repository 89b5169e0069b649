//! Tests for editing drafts: local saves, server saves, and changes from other devices.

use std::time::Instant;

use lectern_client::Link;
use lectern_proto::v1;
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::app::Input;
use lectern_tui_kit::program::{Incoming, KitAnswer};
use lectern_tui_kit::screen::{KitWork, Work};

use crate::app::effects::{Effect, Message};
use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::drafts::screen::Draft;
use crate::drafts::{DraftVersion, LOST_REVISION, LocalDraft, OtherVersion};
use crate::tests::fixtures::draft;
use crate::tests::server::{ServerMode, WithEffects, respond, unreachable};
use crate::tests::{loaded, open, press, sample_assignment, settle};

/// Returns the text and base revision of each pending `SaveDraft` effect.
fn pending_saves(harness: &Harness<Student>) -> Vec<(String, u64)> {
    let saves = harness.effects().filter_map(|effect| match effect {
        Effect::SaveDraft { text, base, .. } => Some((text.clone(), *base)),
        _ => None,
    });
    saves.collect()
}

fn local(text: &str, base: u64, synced: bool) -> LocalDraft {
    LocalDraft { username: "zoe".into(), text: text.into(), base, synced }
}

/// Opens the editor with a draft on this machine, and perhaps one on the server.
fn reopen(local: LocalDraft, on_server: Option<v1::DraftRevision>) -> Harness<Student> {
    let mut harness = open(Draft::new(sample_assignment()));
    let opening = harness.expect(|effect| matches!(effect, Effect::OpenDraft { .. }));
    harness.finish(&opening, vec![Message::KeptDraft(Ok(Some(local))), Message::ServerDraft(Ok(on_server))]);
    harness
}

fn is_save(effect: &Effect) -> bool {
    matches!(effect, Effect::SaveDraft { .. })
}

/// Returns the answer to a save that has become `revision`.
fn saved_as(revision: u64, conflicting_revision: Option<u64>) -> Message {
    let saved = Some(v1::DraftRevision { revision, ..Default::default() });
    Message::DraftSaved(Ok(v1::SaveDraftResponse { saved, conflicting_revision, ..Default::default() }))
}

#[track_caller]
fn finish_reload(harness: &mut Harness<Student>, on_server: v1::DraftRevision) {
    harness.reply(|effect| matches!(effect, Effect::ReloadDraft(_)), Message::ServerDraft(Ok(Some(on_server))));
}

/// Completes the pending `Pause` effect, which triggers saving the draft to the server.
fn finish_pause(harness: &mut Harness<Student>) {
    harness.reply(|effect| matches!(effect, Effect::Pause { .. }), Message::Paused);
}

#[test]
fn draft_is_saved_locally_first_then_to_server() {
    let mut harness = loaded(Draft::new(sample_assignment()));
    harness.assert_shows("saved on the server, revision 3");
    harness.type_text("!");
    let local_save = harness.expect(|effect| matches!(effect, Effect::SaveLocalDraft(..)));
    let text = format!("{}!", draft().text);
    let Work::Program(Effect::SaveLocalDraft(_, written)) = &local_save.work else { panic!("{local_save:?}") };
    assert_eq!(*written, local(&text, 3, false));
    harness.assert_shows("… saved here");
    harness.assert_hides("✓ saved here");
    harness.finish(&local_save, vec![Message::Kept(Ok(()))]);
    harness.assert_shows("✓ saved here");
    assert_eq!(pending_saves(&harness), []);
    finish_pause(&mut harness);
    assert_eq!(pending_saves(&harness), [(text, 3)]);
    harness.assert_shows("saving on the server …");
    settle(&mut harness);
    harness.assert_shows("saved here");
    harness.assert_shows("saved on the server, revision 4");
}

#[test]
fn slow_local_save_shows_saving_message() {
    let mut harness = loaded(Draft::new(sample_assignment()));
    harness.type_text("!");
    let local_save = harness.expect(|effect| matches!(effect, Effect::SaveLocalDraft(..)));
    finish_pause(&mut harness);
    harness.assert_shows("saving here …");
    harness.finish(&local_save, vec![Message::Kept(Ok(()))]);
    harness.assert_shows("✓ saved here");
}

#[test]
fn saves_are_sequential_and_latest_text_wins() {
    let mut harness = open(Draft::new(sample_assignment()));
    harness.serve(&mut ServerMode::Empty);
    harness.type_text("a");
    finish_pause(&mut harness);
    let first = harness.expect(is_save);
    harness.type_text("b");
    let writes = harness.effects().filter(|effect| matches!(effect, Effect::SaveLocalDraft(..))).count();
    assert_eq!(writes, 1, "concurrent writes could finish out of order");
    assert_eq!(pending_saves(&harness), []);
    harness.finish(&first, vec![saved_as(1, None)]);
    finish_pause(&mut harness);
    assert_eq!(pending_saves(&harness), [("ab".into(), 1)]);
}

#[test]
fn conflicting_revision_can_be_viewed_and_restored() {
    let mut harness = open(Draft::new(sample_assignment()));
    harness.serve(&mut ServerMode::Empty);
    harness.type_text("mine");
    finish_pause(&mut harness);
    harness.reply(is_save, saved_as(5, Some(3)));
    settle(&mut harness);
    harness.assert_shows("mine");
    harness.assert_shows("Another device saved revision 3 at the same time.");
    press(&mut harness, "ctrl-t");
    harness.assert_shows("Merge sort is stable");
    harness.assert_shows("lab-pc-7");
    press(&mut harness, "enter");
    harness.assert_shows("because equal elements");
    harness.keys("alt-u");
    harness.assert_shows("mine");
}

#[test]
fn deleted_revision_does_not_replace_draft() {
    let diverged = v1::DraftRevision { base_revision: 0, ..draft() };
    let mut harness = reopen(local("mine", 2, true), Some(diverged));
    harness.keys("ctrl-t");
    harness.answer_query::<DraftVersion>(Ok(None));
    harness.assert_shows("this version was deleted");
    harness.keys("enter esc");
    harness.assert_shows("because equal elements keep their order.");
}

#[test]
fn unsynced_draft_is_saved_on_open() {
    let mut harness = reopen(local("typed on the train", 3, false), Some(draft()));
    harness.assert_shows("typed on the train");
    finish_pause(&mut harness);
    assert_eq!(pending_saves(&harness), [("typed on the train".into(), 3)]);
}

#[test]
fn draft_matching_server_is_marked_synced() {
    let local_draft = local(&draft().text, 2, false);
    let expected = LocalDraft { base: 3, synced: true, ..local_draft.clone() };
    let harness = reopen(local_draft, Some(draft()));
    assert!(harness.effects().any(|effect| matches!(effect, Effect::SaveLocalDraft(_, now) if *now == expected)));
}

/// Reopens a draft that the student wrote alone before joining a team. `team` is the team's draft, if any.
fn reopen_after_joining_team(team: Option<v1::DraftRevision>) -> Harness<Student> {
    reopen(local("Written alone.", 5, true), team)
}

fn team_draft(revision: u64, text: &str) -> v1::DraftRevision {
    v1::DraftRevision { revision, text: text.into(), writer: Some(v1::PersonRef::default()), ..draft() }
}

#[test]
fn solo_draft_is_saved_for_new_team() {
    let mut harness = reopen_after_joining_team(None);
    harness.assert_shows("Written alone.");
    finish_pause(&mut harness);
    assert_eq!(
        pending_saves(&harness),
        [("Written alone.".into(), 0)],
        "the base revision is reset for the team draft"
    );
    assert!(harness.effects().any(|effect| matches!(effect, Effect::SaveDraft { start_over: true, .. })));
}

#[test]
fn undo_replaces_team_draft_with_solo_draft() {
    let mut harness = reopen_after_joining_team(Some(team_draft(2, "The team's.")));
    harness.assert_shows("The team's.");
    harness.assert_shows("Press f2 to get back what you wrote.");
    harness.keys("alt-u");
    harness.assert_shows("Written alone.");
}

#[test]
fn solo_draft_stays_available_after_joining_team() {
    let newer = v1::DraftRevision { base_revision: 8, own_revision: 5, ..team_draft(9, "The team's.") };
    let mut harness = reopen_after_joining_team(Some(newer));
    harness.assert_shows("The team's.");
    harness.assert_shows("What you wrote alone is kept, too. Press ctrl-t to see it.");
    harness.keys("ctrl-t");
    assert_eq!(harness.last::<DraftVersion>().1, OtherVersion::BeforeTeam);
    settle(&mut harness);
    harness.assert_shows("What you wrote alone, saved by lab-pc-7");
}

/// The cluster was restored from a backup. Editing continues from the backup's draft, and the newer local text is saved
/// as a separate revision.
#[test]
fn local_text_is_kept_separately_when_team_draft_is_restored() {
    let mut harness = reopen(local("Lost there.", LOST_REVISION, true), Some(team_draft(2, "The backup's.")));
    harness.assert_shows("Lost there.");
    assert_eq!(pending_saves(&harness), [("Lost there.".into(), 0)], "the local text is saved before it is replaced");
    harness.reply(is_save, saved_as(3, Some(2)));
    harness.assert_shows("The backup's.");
    harness.assert_shows("Revision 3 is kept, too. Press ctrl-t to see it.");
    assert_eq!(pending_saves(&harness), [("The backup's.".into(), 2)], "the team's draft is not overwritten");
}

/// The user quits before the draft from the restored cluster has loaded. The local text is saved as a separate
/// revision.
#[test]
fn local_draft_is_saved_on_early_exit_after_a_restore() {
    let mut harness = open(Draft::new(sample_assignment()));
    let opening = harness.expect(|effect| matches!(effect, Effect::OpenDraft { .. }));
    let local_draft = local("Lost there.", LOST_REVISION, false);
    harness.finish(&opening, vec![Message::KeptDraft(Ok(Some(local_draft)))]);
    harness.input(Input::Terminating);
    assert_eq!(pending_saves(&harness), [("Lost there.".into(), 0)]);
}

#[test]
fn unedited_draft_is_replaced_by_revision_from_server() {
    let mut harness = loaded(Draft::new(sample_assignment()));
    harness.event(v1::EventKind::Draft);
    let newer = v1::DraftRevision { revision: 4, text: "From the other laptop.".into(), ..draft() };
    finish_reload(&mut harness, newer);
    harness.assert_shows("From the other laptop.");
    harness.assert_shows("lab-pc-7 saved a newer version");
}

#[test]
fn draft_is_reloaded_if_it_changes_while_loading() {
    let mut harness = loaded(Draft::new(sample_assignment()));
    harness.event(v1::EventKind::Draft);
    harness.event(v1::EventKind::Draft);
    for (revision, text) in [(4, "Half of"), (5, "Half of it, and the rest.")] {
        let newer = v1::DraftRevision { revision, text: text.into(), ..draft() };
        finish_reload(&mut harness, newer);
    }
    harness.assert_shows("Half of it, and the rest.");
}

#[test]
fn stale_response_does_not_restore_deleted_character() {
    let mut harness = loaded(Draft::new(sample_assignment()));
    harness.event(v1::EventKind::Draft);
    let reading = harness.expect(|effect| matches!(effect, Effect::ReloadDraft(_)));
    harness.type_text("x");
    finish_pause(&mut harness);
    let save = harness.expect(is_save);
    harness.keys("backspace");
    let saved = v1::DraftRevision { revision: 4, text: format!("{}x", draft().text), ..draft() };
    let response = v1::SaveDraftResponse { saved: Some(saved.clone()), ..Default::default() };
    harness.finish(&save, vec![Message::DraftSaved(Ok(response))]);
    harness.finish(&reading, vec![Message::ServerDraft(Ok(Some(draft())))]);
    finish_reload(&mut harness, saved);
    harness.assert_hides("keep their order.x");
}

#[test]
fn previous_revision_is_offered_when_server_draft_diverges() {
    let mut harness = loaded(Draft::new(sample_assignment()));
    harness.event(v1::EventKind::Draft);
    let diverged =
        v1::DraftRevision { revision: 4, base_revision: 2, text: "Typed at the same time.".into(), ..draft() };
    finish_reload(&mut harness, diverged);
    harness.assert_shows("Typed at the same time.");
    harness.assert_shows("Revision 3 is kept, too. Press ctrl-t to see it.");
}

#[test]
fn own_revision_is_offered_when_reopening_a_diverged_draft() {
    let newer = v1::DraftRevision { revision: 90, base_revision: 89, text: "Typed on the train.".into(), ..draft() };
    let newer = v1::DraftRevision { apart_revisions: vec![3], ..newer };
    let harness = reopen(local(&draft().text, 3, true), Some(newer));
    harness.assert_shows("Typed on the train.");
    harness.assert_shows("Revision 3 is kept, too. Press ctrl-t to see it.");
}

#[test]
fn editing_continues_while_save_is_retried() {
    let mut harness = loaded(Draft::new(sample_assignment()));
    harness.type_text(" One");
    settle(&mut harness);
    finish_pause(&mut harness);
    let save = harness.expect(is_save);
    harness.link(Link::Retrying { since: Instant::now(), reason: "no leader".into() });
    let message = Message::DraftWaits(unreachable());
    harness.input(Input::Incoming(Incoming::Message { to: save.to, request: save.request, message }));
    harness.type_text(" two");
    harness.assert_shows("order. One two");
    harness.assert_shows("not on the server yet, trying again");
    harness.assert_shows("Your work is safe.");
    harness.link(Link::Up { node: "a".into(), leader: None });
    harness.finish(&save, vec![saved_as(4, None)]);
    settle(&mut harness);
    finish_pause(&mut harness);
    settle(&mut harness);
    harness.assert_shows("saved on the server, revision 5");
}

#[test]
fn leaving_draft_saves_immediately() {
    let mut harness = loaded(AssignmentScreen::new(sample_assignment()));
    press(&mut harness, "e");
    harness.type_text("!");
    harness.keys("esc esc");
    assert_eq!(pending_saves(&harness), [(format!("{}!", draft().text), 3)]);
    harness.assert_shows("What to do");
}

#[test]
fn external_editor_updates_draft() {
    let mut harness = loaded(Draft::new(sample_assignment()));
    harness.keys("ctrl-e");
    let editing = harness.take_kit().expect("the editor is requested");
    assert!(matches!(&editing.work, Work::Kit(KitWork::Edit { text, .. }) if *text == draft().text));
    harness.finish_kit(&editing, KitAnswer::Edited(Ok("Written in vi.\n".into())));
    harness.assert_shows("Written in vi.");
    settle(&mut harness);
    finish_pause(&mut harness);
    assert_eq!(pending_saves(&harness), [("Written in vi.".into(), 3)]);
}

/// Edits the draft in the external editor, which returns `text`. Meanwhile, a teammate saves revision 4.
fn edited_while_a_teammate_saved(text: &str) -> Harness<Student> {
    let newer = v1::DraftRevision { revision: 4, text: "From a teammate.".into(), ..draft() };
    let server = |effect: &Effect| match effect {
        Effect::ReloadDraft(_) => Some(vec![Message::ServerDraft(Ok(Some(newer.clone())))]),
        other => respond(ServerMode::Ready, other),
    };
    let mut harness = loaded(Draft::new(sample_assignment()));
    harness.keys("ctrl-e");
    let editing = harness.take_kit().expect("the editor is requested");
    harness.event(v1::EventKind::Draft);
    harness.serve(&mut WithEffects(ServerMode::Ready, server));
    harness.finish_kit(&editing, KitAnswer::Edited(Ok(format!("{text}\n"))));
    harness.serve(&mut WithEffects(ServerMode::Ready, server));
    harness
}

#[test]
fn external_edit_does_not_silently_overwrite_text_of_teammate() {
    let mut harness = edited_while_a_teammate_saved("Written in vi.");
    finish_pause(&mut harness);
    assert_eq!(
        pending_saves(&harness),
        [("Written in vi.".into(), 3)],
        "the save keeps base revision 3 to detect the conflict"
    );
}

#[test]
fn newer_draft_is_kept_if_external_editor_changes_nothing() {
    let harness = edited_while_a_teammate_saved(&draft().text);
    harness.assert_shows("From a teammate.");
    assert_eq!(pending_saves(&harness), []);
}

#[test]
fn interrupted_external_edit_is_saved_immediately() {
    let mut harness = loaded(Draft::new(sample_assignment()));
    harness.keys("ctrl-e");
    let editing = harness.take_kit().expect("the editor is requested");
    harness.input(Input::Terminating);
    harness.finish_kit(&editing, KitAnswer::Interrupted("Half a page.\n".into()));
    assert_eq!(pending_saves(&harness), [("Half a page.".into(), 3)]);
    assert!(
        harness
            .effects()
            .any(|effect| matches!(effect, Effect::SaveLocalDraft(_, kept) if kept.text == "Half a page."))
    );
}

#[test]
fn earlier_revision_can_be_restored() {
    let mut harness = loaded(Draft::new(sample_assignment()));
    harness.type_text(" More.");
    press(&mut harness, "ctrl-t");
    harness.assert_shows("Versions of your draft for cs101/hw2");
    harness.assert_shows("laptop");
    press(&mut harness, "j enter");
    harness.assert_shows("revision 2");
    press(&mut harness, "enter");
    harness.assert_hides("Versions of your draft");
    harness.assert_hides("More.");
    harness.keys("alt-u");
    harness.assert_shows("More.");
}

#[test]
fn reopening_draft_reports_newer_remote_revision() {
    let harness = reopen(local("A paragraph.", 2, true), Some(draft()));
    harness.assert_hides("A paragraph.");
    harness.assert_shows("lab-pc-7 saved a newer version");
}

#[test]
fn ctrl_c_saves_draft_and_quits() {
    let mut harness = loaded(Draft::new(sample_assignment()));
    harness.type_text("!");
    harness.keys("ctrl-c");
    assert_eq!(pending_saves(&harness), [(format!("{}!", draft().text), 3)]);
    settle(&mut harness);
    assert!(harness.app().has_ended());
}

/// Returns a draft with a second letter, after the leader has answered the save of the first in this way.
fn typing_after(autosave_interval_ms: u32) -> Harness<Student> {
    let mut harness = open(Draft::new(sample_assignment()));
    harness.serve(&mut ServerMode::Empty);
    harness.type_text("a");
    harness.serve(&mut ServerMode::Empty);
    finish_pause(&mut harness);
    let save = harness.expect(is_save);
    let saved = Some(v1::DraftRevision { revision: 1, ..Default::default() });
    let response = v1::SaveDraftResponse { saved, autosave_interval_ms, ..Default::default() };
    harness.finish(&save, vec![Message::DraftSaved(Ok(response))]);

    harness.type_text("b");
    harness
}

#[test]
fn leader_names_the_autosave_interval() {
    for (interval_ms, expected_ms) in [(1_500, 1_500), (7_000, 7_000), (60_000, 10_000)] {
        let harness = typing_after(interval_ms);
        assert!(harness.effects().any(|effect| matches!(effect, Effect::Pause { ms } if *ms == expected_ms)));
    }
}

#[test]
fn failed_local_save_ends_the_wait_for_a_busy_leader() {
    let mut harness = typing_after(10_000);
    harness.reply(|effect| matches!(effect, Effect::SaveLocalDraft(..)), Message::Kept(Err(unreachable())));

    harness.reply(|effect| matches!(effect, Effect::Pause { ms: 1_500 }), Message::Paused);
    assert_eq!(pending_saves(&harness), [("ab".into(), 1)]);
}

#[test]
fn busy_leader_stretches_autosave_until_leaving() {
    let mut harness = typing_after(10_000);
    harness.keys("esc esc");
    assert_eq!(pending_saves(&harness), [("ab".into(), 1)]);
}
