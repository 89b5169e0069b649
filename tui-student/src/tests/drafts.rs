//! Drafts while they are written: kept here, saved on the server, changed on another device.

use std::time::Instant;

use lectern_client::Link;
use lectern_proto::v1;
use lectern_tui_kit::program::{Incoming, KitAnswer};
use lectern_tui_kit::screen::{KitWork, Work};
use lectern_tui_kit::testkit::Harness;

use super::flows::{changed, settle};
use super::server::{Mood, answer, unreachable};
use super::world::draft;
use super::{open, place};
use crate::drafts::{LOST_REVISION, LocalDraft};
use crate::effects::{Effect, Message, Other, Read};
use crate::program::Student;
use crate::screens::assignment::AssignmentScreen;
use crate::screens::draft::Draft;

/// The texts that were saved on the server, each with its base, of the effects that wait.
fn saves(harness: &Harness<Student>) -> Vec<(String, u64)> {
    let saves = harness.effects().filter_map(|effect| match effect {
        Effect::SaveDraft { text, base, .. } => Some((text.clone(), *base)),
        _ => None,
    });
    saves.collect()
}

/// Time passes until the draft goes to the server.
fn pause(harness: &mut Harness<Student>) {
    let waiting = harness.take(|effect| matches!(effect, Effect::Pause { .. })).expect("a pause is awaited");
    harness.finish(&waiting, vec![Message::Paused]);
}

#[test]
fn what_is_typed_is_kept_here_at_once_and_on_the_server_after_a_pause() {
    let mut harness = open(Draft::new(place()));
    settle(&mut harness);
    harness.assert_shows("saved on the server, revision 3");
    harness.type_text("!");
    let kept = harness.take(|effect| matches!(effect, Effect::KeepDraft(..))).expect("it is kept at once");
    let text = format!("{}!", draft().text);
    let Work::Program(Effect::KeepDraft(_, written)) = &kept.work else { panic!("{kept:?}") };
    assert_eq!(*written, LocalDraft { username: "zoe".into(), text: text.clone(), base: 3, synced: false });
    harness.assert_shows("… saved here");
    harness.assert_hides("✓ saved here");
    harness.finish(&kept, vec![Message::Kept(Ok(()))]);
    harness.assert_shows("✓ saved here");
    assert_eq!(saves(&harness), []);
    pause(&mut harness);
    assert_eq!(saves(&harness), [(text, 3)]);
    harness.assert_shows("saving on the server …");
    settle(&mut harness);
    harness.assert_shows("saved here");
    harness.assert_shows("saved on the server, revision 4");
}

#[test]
fn a_write_on_this_machine_that_takes_long_is_told_in_words() {
    let mut harness = open(Draft::new(place()));
    settle(&mut harness);
    harness.type_text("!");
    let kept = harness.take(|effect| matches!(effect, Effect::KeepDraft(..))).expect("it is kept at once");
    pause(&mut harness);
    harness.assert_shows("saving here …");
    harness.finish(&kept, vec![Message::Kept(Ok(()))]);
    harness.assert_shows("✓ saved here");
}

#[test]
fn one_save_is_on_its_way_at_a_time_and_the_last_text_wins() {
    let mut harness = open(Draft::new(place()));
    harness.settle(|effect| answer(Mood::Empty, effect));
    harness.type_text("a");
    pause(&mut harness);
    let first = harness.take(|effect| matches!(effect, Effect::SaveDraft { .. })).expect("it is saved");
    harness.type_text("b");
    let writes = harness.effects().filter(|effect| matches!(effect, Effect::KeepDraft(..))).count();
    assert_eq!(writes, 1, "two writes at once could end in the wrong order");
    assert_eq!(saves(&harness), []);
    let saved = v1::DraftRevision { revision: 1, ..Default::default() };
    let response = v1::SaveDraftResponse { saved: Some(saved), conflicting_revision: None };
    harness.finish(&first, vec![Message::DraftSaved(Ok(response))]);
    pause(&mut harness);
    assert_eq!(saves(&harness), [("ab".into(), 1)]);
}

#[test]
fn a_version_of_another_device_is_kept_beside_this_one_and_can_be_taken() {
    let mut harness = open(Draft::new(place()));
    harness.settle(|effect| answer(Mood::Empty, effect));
    harness.type_text("mine");
    pause(&mut harness);
    let save = harness.take(|effect| matches!(effect, Effect::SaveDraft { .. })).expect("it is saved");
    let saved = v1::DraftRevision { revision: 5, ..Default::default() };
    let response = v1::SaveDraftResponse { saved: Some(saved), conflicting_revision: Some(3) };
    harness.finish(&save, vec![Message::DraftSaved(Ok(response))]);
    settle(&mut harness);
    harness.assert_shows("mine");
    harness.assert_shows("Another device saved revision 3 at the same time.");
    harness.keys("ctrl-t");
    settle(&mut harness);
    harness.assert_shows("Merge sort is stable");
    harness.assert_shows("lab-pc-7");
    harness.keys("enter");
    settle(&mut harness);
    harness.assert_shows("because equal elements");
    harness.keys("alt-u");
    harness.assert_shows("mine");
}

#[test]
fn a_version_that_is_kept_no_longer_takes_the_place_of_no_text() {
    let mut harness = open(Draft::new(place()));
    let opening = harness.take(|effect| matches!(effect, Effect::OpenDraft { .. })).expect("it is opened");
    let apart = v1::DraftRevision { base_revision: 0, ..draft() };
    let kept = LocalDraft { username: "zoe".into(), text: "mine".into(), base: 2, synced: true };
    harness.finish(&opening, vec![Message::KeptDraft(Ok(Some(kept))), Message::ServerDraft(Ok(Some(apart)))]);
    harness.keys("ctrl-t");
    let asked = harness.take(|effect| matches!(effect, Effect::OtherDraft(..))).expect("it is asked for");
    harness.finish(&asked, vec![Message::ServerDraft(Ok(None))]);
    harness.assert_shows("it is kept no longer");
    harness.keys("enter esc");
    harness.assert_shows("because equal elements keep their order.");
}

#[test]
fn a_draft_of_this_machine_that_never_reached_the_server_is_saved_when_it_is_opened_again() {
    let mut harness = open(Draft::new(place()));
    let opening = harness.take(|effect| matches!(effect, Effect::OpenDraft { .. })).expect("it is opened");
    let kept = LocalDraft { username: "zoe".into(), text: "typed on the train".into(), base: 3, synced: false };
    harness.finish(&opening, vec![Message::KeptDraft(Ok(Some(kept))), Message::ServerDraft(Ok(Some(draft())))]);
    harness.assert_shows("typed on the train");
    pause(&mut harness);
    assert_eq!(saves(&harness), [("typed on the train".into(), 3)]);
}

#[test]
fn a_draft_of_this_machine_that_did_reach_the_server_is_kept_as_one_that_is_there() {
    let mut harness = open(Draft::new(place()));
    let opening = harness.take(|effect| matches!(effect, Effect::OpenDraft { .. })).expect("it is opened");
    let kept = LocalDraft { username: "zoe".into(), text: draft().text, base: 2, synced: false };
    let there = LocalDraft { base: 3, synced: true, ..kept.clone() };
    harness.finish(&opening, vec![Message::KeptDraft(Ok(Some(kept))), Message::ServerDraft(Ok(Some(draft())))]);
    assert!(harness.effects().any(|effect| matches!(effect, Effect::KeepDraft(_, now) if *now == there)));
}

/// A draft that was begun alone is opened again after a team was joined, which has this draft.
fn joined(team: Option<v1::DraftRevision>) -> Harness<Student> {
    let mut harness = open(Draft::new(place()));
    let opening = harness.take(|effect| matches!(effect, Effect::OpenDraft { .. })).expect("it is opened");
    let kept = LocalDraft { username: "zoe".into(), text: "Written alone.".into(), base: 5, synced: true };
    harness.finish(&opening, vec![Message::KeptDraft(Ok(Some(kept))), Message::ServerDraft(Ok(team))]);
    harness
}

#[test]
fn a_draft_that_was_begun_alone_can_be_saved_for_the_team_that_was_joined_since() {
    let mut harness = joined(None);
    harness.assert_shows("Written alone.");
    pause(&mut harness);
    assert_eq!(saves(&harness), [("Written alone.".into(), 0)], "the cluster knows of no revision 5 of that draft");
    assert!(harness.effects().any(|effect| matches!(effect, Effect::SaveDraft { start_over: true, .. })));
}

#[test]
fn the_draft_of_a_team_that_was_joined_is_shown_and_what_was_written_alone_can_be_brought_back() {
    let writer = Some(v1::PersonRef::default());
    let mut harness = joined(Some(v1::DraftRevision { revision: 2, text: "The team's.".into(), writer, ..draft() }));
    harness.assert_shows("The team's.");
    harness.assert_shows("Press alt-u to get back what you wrote.");
    harness.keys("alt-u");
    harness.assert_shows("Written alone.");
}

#[test]
fn what_was_written_alone_is_shown_beside_a_newer_draft_of_the_team_that_was_joined() {
    let writer = Some(v1::PersonRef::default());
    let newer = v1::DraftRevision { revision: 9, base_revision: 8, text: "The team's.".into(), writer, ..draft() };
    let mut harness = joined(Some(v1::DraftRevision { own_revision: 5, ..newer }));
    harness.assert_shows("The team's.");
    harness.assert_shows("What you wrote alone is kept, too. Press ctrl-t to see it.");
    harness.keys("ctrl-t");
    assert!(harness.effects().any(|effect| matches!(effect, Effect::OtherDraft(_, Other::Alone))));
    settle(&mut harness);
    harness.assert_shows("What you wrote alone, saved by lab-pc-7");
}

#[test]
fn a_teams_draft_goes_on_from_the_backup_with_what_was_written_here_since_beside_it() {
    let mut harness = open(Draft::new(place()));
    let opening = harness.take(|effect| matches!(effect, Effect::OpenDraft { .. })).expect("it is opened");
    let kept = LocalDraft { username: "zoe".into(), text: "Lost there.".into(), base: LOST_REVISION, synced: true };
    let writer = Some(v1::PersonRef::default());
    let team = v1::DraftRevision { revision: 2, text: "The backup's.".into(), writer, ..draft() };
    harness.finish(&opening, vec![Message::KeptDraft(Ok(Some(kept))), Message::ServerDraft(Ok(Some(team)))]);
    harness.assert_shows("Lost there.");
    assert_eq!(saves(&harness), [("Lost there.".into(), 0)], "it is kept before anything takes its place");
    let save = harness.take(|effect| matches!(effect, Effect::SaveDraft { .. })).expect("it is saved");
    let saved = v1::DraftRevision { revision: 3, ..Default::default() };
    let response = v1::SaveDraftResponse { saved: Some(saved), conflicting_revision: Some(2) };
    harness.finish(&save, vec![Message::DraftSaved(Ok(response))]);
    harness.assert_shows("The backup's.");
    harness.assert_shows("Revision 3 is kept, too. Press ctrl-t to see it.");
    assert_eq!(saves(&harness), [("The backup's.".into(), 2)], "nothing is put on top of what the team has");
}

#[test]
fn a_user_who_leaves_before_the_draft_of_a_restored_cluster_is_here_has_theirs_saved_beside_it() {
    let mut harness = open(Draft::new(place()));
    let opening = harness.take(|effect| matches!(effect, Effect::OpenDraft { .. })).expect("it is opened");
    let kept = LocalDraft { username: "zoe".into(), text: "Lost there.".into(), base: LOST_REVISION, synced: false };
    harness.finish(&opening, vec![Message::KeptDraft(Ok(Some(kept)))]);
    harness.input(lectern_tui_kit::app::Input::Leaving);
    assert_eq!(saves(&harness), [("Lost there.".into(), 0)]);
}

#[test]
fn a_newer_version_of_another_device_is_shown_where_nothing_was_typed_since() {
    let mut harness = open(Draft::new(place()));
    settle(&mut harness);
    harness.change(changed(v1::EventKind::Draft));
    let asked = harness.take(|effect| matches!(effect, Effect::Read(Read::ServerDraft(_)))).expect("it is asked for");
    let newer = v1::DraftRevision { revision: 4, text: "From the other laptop.".into(), ..draft() };
    harness.finish(&asked, vec![Message::ServerDraft(Ok(Some(newer)))]);
    harness.assert_shows("From the other laptop.");
    harness.assert_shows("lab-pc-7 saved a newer version");
}

#[test]
fn what_is_saved_elsewhere_while_the_draft_is_being_read_is_read_too() {
    let mut harness = open(Draft::new(place()));
    settle(&mut harness);
    harness.change(changed(v1::EventKind::Draft));
    harness.change(changed(v1::EventKind::Draft));
    for (revision, text) in [(4, "Half of"), (5, "Half of it, and the rest.")] {
        let asked =
            harness.take(|effect| matches!(effect, Effect::Read(Read::ServerDraft(_)))).expect("it is asked for");
        let newer = v1::DraftRevision { revision, text: text.into(), ..draft() };
        harness.finish(&asked, vec![Message::ServerDraft(Ok(Some(newer)))]);
    }
    harness.assert_shows("Half of it, and the rest.");
}

#[test]
fn a_letter_that_was_taken_back_does_not_return_with_an_answer_from_before_it_was_saved() {
    let mut harness = open(Draft::new(place()));
    settle(&mut harness);
    harness.change(changed(v1::EventKind::Draft));
    let reading = harness.take(|effect| matches!(effect, Effect::Read(Read::ServerDraft(_)))).expect("it is asked for");
    harness.type_text("x");
    pause(&mut harness);
    let save = harness.take(|effect| matches!(effect, Effect::SaveDraft { .. })).expect("it is saved");
    harness.keys("backspace");
    let saved = v1::DraftRevision { revision: 4, text: format!("{}x", draft().text), ..draft() };
    let response = v1::SaveDraftResponse { saved: Some(saved.clone()), conflicting_revision: None };
    harness.finish(&save, vec![Message::DraftSaved(Ok(response))]);
    harness.finish(&reading, vec![Message::ServerDraft(Ok(Some(draft())))]);
    let again =
        harness.take(|effect| matches!(effect, Effect::Read(Read::ServerDraft(_)))).expect("it is asked for once more");
    harness.finish(&again, vec![Message::ServerDraft(Ok(Some(saved)))]);
    harness.assert_hides("keep their order.x");
}

#[test]
fn what_another_device_saved_without_the_words_that_are_here_does_not_hide_them_for_good() {
    let mut harness = open(Draft::new(place()));
    settle(&mut harness);
    harness.change(changed(v1::EventKind::Draft));
    let asked = harness.take(|effect| matches!(effect, Effect::Read(Read::ServerDraft(_)))).expect("it is asked for");
    let apart = v1::DraftRevision { revision: 4, base_revision: 2, text: "Typed at the same time.".into(), ..draft() };
    harness.finish(&asked, vec![Message::ServerDraft(Ok(Some(apart)))]);
    harness.assert_shows("Typed at the same time.");
    harness.assert_shows("Revision 3 is kept, too. Press ctrl-t to see it.");
}

#[test]
fn a_user_who_comes_back_to_a_draft_that_went_on_without_their_words_is_told_where_those_are() {
    let mut harness = open(Draft::new(place()));
    let opening = harness.take(|effect| matches!(effect, Effect::OpenDraft { .. })).expect("it is opened");
    let kept = LocalDraft { username: "zoe".into(), text: draft().text, base: 3, synced: true };
    let newer = v1::DraftRevision { revision: 90, base_revision: 89, text: "Typed on the train.".into(), ..draft() };
    let newer = v1::DraftRevision { apart_revisions: vec![3], ..newer };
    harness.finish(&opening, vec![Message::KeptDraft(Ok(Some(kept))), Message::ServerDraft(Ok(Some(newer)))]);
    harness.assert_shows("Typed on the train.");
    harness.assert_shows("Revision 3 is kept, too. Press ctrl-t to see it.");
}

#[test]
fn typing_goes_on_while_no_leader_is_there_and_the_save_ends_by_itself() {
    let mut harness = open(Draft::new(place()));
    settle(&mut harness);
    harness.type_text(" One");
    settle(&mut harness);
    pause(&mut harness);
    let save = harness.take(|effect| matches!(effect, Effect::SaveDraft { .. })).expect("it is saved");
    harness.link(Link::Retrying { since: Instant::now(), reason: "no leader".into() });
    let input = Message::DraftWaits(unreachable());
    harness.input(lectern_tui_kit::app::Input::Incoming(Incoming::Message {
        to: save.to,
        request: save.request,
        message: input,
    }));
    harness.type_text(" two");
    harness.assert_shows("order. One two");
    harness.assert_shows("not on the server yet, trying again");
    harness.assert_shows("Your work is safe.");
    harness.link(Link::Up { node: "a".into(), leader: None });
    let saved = v1::DraftRevision { revision: 4, ..Default::default() };
    let response = v1::SaveDraftResponse { saved: Some(saved), conflicting_revision: None };
    harness.finish(&save, vec![Message::DraftSaved(Ok(response))]);
    settle(&mut harness);
    pause(&mut harness);
    settle(&mut harness);
    harness.assert_shows("saved on the server, revision 5");
}

#[test]
fn leaving_a_draft_saves_it_without_waiting_for_the_pause() {
    let mut harness = open(AssignmentScreen::new(place()));
    settle(&mut harness);
    harness.keys("e");
    settle(&mut harness);
    harness.type_text("!");
    harness.keys("esc esc");
    assert_eq!(saves(&harness), [(format!("{}!", draft().text), 3)]);
    harness.assert_shows("What to do");
}

#[test]
fn the_person_s_own_editor_writes_into_the_draft() {
    let mut harness = open(Draft::new(place()));
    settle(&mut harness);
    harness.keys("ctrl-e");
    let editing = harness.take_kit().expect("the editor is asked for");
    assert!(matches!(&editing.work, Work::Kit(KitWork::Edit { text, .. }) if *text == draft().text));
    harness.finish_kit(&editing, KitAnswer::Edited(Ok("Written in vi.\n".into())));
    harness.assert_shows("Written in vi.");
    settle(&mut harness);
    pause(&mut harness);
    assert_eq!(saves(&harness), [("Written in vi.".into(), 3)]);
}

/// The draft comes back from the person's own editor as `text`, and a teammate saved revision 4 meanwhile.
fn edited_while_a_teammate_saved(text: &str) -> Harness<Student> {
    let newer = v1::DraftRevision { revision: 4, text: "From a teammate.".into(), ..draft() };
    let server = |effect: &Effect| match effect {
        Effect::Read(Read::ServerDraft(_)) => Some(vec![Message::ServerDraft(Ok(Some(newer.clone())))]),
        other => answer(Mood::Ready, other),
    };
    let mut harness = open(Draft::new(place()));
    settle(&mut harness);
    harness.keys("ctrl-e");
    let editing = harness.take_kit().expect("the editor is asked for");
    harness.change(changed(v1::EventKind::Draft));
    harness.settle(server);
    harness.finish_kit(&editing, KitAnswer::Edited(Ok(format!("{text}\n"))));
    harness.settle(server);
    harness
}

#[test]
fn what_a_teammate_saves_while_the_draft_is_in_an_editor_is_not_written_over_unnoticed() {
    let mut harness = edited_while_a_teammate_saved("Written in vi.");
    pause(&mut harness);
    assert_eq!(saves(&harness), [("Written in vi.".into(), 3)], "the cluster sees that revision 4 came in between");
}

#[test]
fn an_editor_that_changed_nothing_brings_no_older_draft_back() {
    let harness = edited_while_a_teammate_saved(&draft().text);
    harness.assert_shows("From a teammate.");
    assert_eq!(saves(&harness), []);
}

#[test]
fn what_the_editor_had_saved_when_a_signal_came_is_saved_at_once() {
    let mut harness = open(Draft::new(place()));
    settle(&mut harness);
    harness.keys("ctrl-e");
    let editing = harness.take_kit().expect("the editor is asked for");
    harness.input(lectern_tui_kit::app::Input::Leaving);
    harness.finish_kit(&editing, KitAnswer::Interrupted("Half a page.\n".into()));
    assert_eq!(saves(&harness), [("Half a page.".into(), 3)]);
    assert!(
        harness.effects().any(|effect| matches!(effect, Effect::KeepDraft(_, kept) if kept.text == "Half a page."))
    );
}

#[test]
fn earlier_versions_are_listed_and_can_be_put_into_the_editor() {
    let mut harness = open(Draft::new(place()));
    settle(&mut harness);
    harness.type_text(" More.");
    harness.keys("ctrl-t");
    settle(&mut harness);
    harness.assert_shows("Versions of your draft for cs101/hw2");
    harness.assert_shows("laptop");
    harness.keys("j enter");
    settle(&mut harness);
    harness.assert_shows("revision 2");
    harness.keys("enter");
    settle(&mut harness);
    harness.assert_hides("Versions of your draft");
    harness.assert_hides("More.");
    harness.keys("alt-u");
    harness.assert_shows("More.");
}

#[test]
fn a_user_who_comes_back_to_a_draft_that_another_device_changed_is_told_so() {
    let mut harness = open(Draft::new(place()));
    let opening = harness.take(|effect| matches!(effect, Effect::OpenDraft { .. })).expect("it is opened");
    let kept = LocalDraft { username: "zoe".into(), text: "A paragraph.".into(), base: 2, synced: true };
    harness.finish(&opening, vec![Message::KeptDraft(Ok(Some(kept))), Message::ServerDraft(Ok(Some(draft())))]);
    harness.assert_hides("A paragraph.");
    harness.assert_shows("lab-pc-7 saved a newer version");
}

#[test]
fn ctrl_c_leaves_the_program_while_one_types_and_nothing_is_lost() {
    let mut harness = open(Draft::new(place()));
    settle(&mut harness);
    harness.type_text("!");
    harness.keys("ctrl-c");
    assert_eq!(saves(&harness), [(format!("{}!", draft().text), 3)]);
    settle(&mut harness);
    assert!(harness.app().has_ended());
}
