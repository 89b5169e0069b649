//! Tests which reads the server's events cause, and when.

use lectern_client::WatchItem;
use lectern_proto::v1::{self, EventKind};
use lectern_tui_kit::app::Input;
use lectern_tui_kit::program::Incoming;
use lectern_tui_kit::shared::{self, notifications};
use lectern_tui_kit::testkit::Harness;

use super::flows::settle;
use super::server::{ServerMode, respond, unreachable};
use super::{DAY_MS, NOW_MS, open, quizzes, sample_assignment};
use crate::effects::{Effect, Message, Read};
use crate::program::Student;
use crate::screens::assignment::AssignmentScreen;
use crate::screens::course::Course;
use crate::screens::draft::Draft;
use crate::screens::home::Home;
use crate::screens::quiz::take::QuizAttemptScreen;

/// Sends an event as the server does. Unlike `Harness::change`, this skips no delay.
fn send(harness: &mut Harness<Student>, kind: EventKind, at_ms: i64) {
    let event = v1::WatchEvent { kind: kind.into(), at_ms, ..Default::default() };
    harness.input(Input::Incoming(Incoming::Changed(WatchItem::Event(event))));
}

/// Answers all requests, and returns the reads among them.
fn reads(harness: &mut Harness<Student>) -> Vec<Effect> {
    let mut seen = Vec::new();
    harness.settle(|effect| {
        seen.extend(matches!(effect, Effect::Home | Effect::Read(_)).then(|| effect.clone()));
        respond(ServerMode::Ready, effect)
    });
    seen
}

fn reply(harness: &mut Harness<Student>, wanted: impl Fn(&Effect) -> bool, message: Message) {
    let request = harness.take(wanted).expect("the screen has asked");
    harness.finish(&request, vec![message]);
}

#[test]
fn hidden_home_reloads_once_when_shown() {
    let mut harness = open(Home::default());
    harness.keys("c");
    settle(&mut harness);
    for kind in [EventKind::Draft, EventKind::Thread, EventKind::Grade] {
        send(&mut harness, kind, 0);
    }
    harness.advance_time(4_000);
    assert_eq!(reads(&mut harness), []);
    harness.keys("esc");
    assert_eq!(reads(&mut harness), [Effect::Home]);
}

#[test]
fn many_replies_cause_one_delayed_read() {
    let mut harness = open(Home::default());
    settle(&mut harness);
    (0..10).for_each(|at_ms| send(&mut harness, EventKind::Thread, at_ms));
    assert_eq!(reads(&mut harness), []);
    harness.advance_time(4_000);
    assert_eq!(reads(&mut harness), [Effect::Home]);
}

#[test]
fn extension_reaches_open_editor() {
    let mut harness = open(AssignmentScreen::new(sample_assignment()));
    settle(&mut harness);
    harness.keys("e");
    settle(&mut harness);
    harness.assert_shows("saved on the server");
    send(&mut harness, EventKind::Assignment, 0);
    harness.advance_time(4_000);
    assert!(reads(&mut harness).contains(&Effect::Read(Read::Assignment(sample_assignment()))));
}

#[test]
fn grade_posted_behind_hidden_home_is_marked_read() {
    let mut harness = open(Course::on_tab("cs101", 4));
    settle(&mut harness);
    send(&mut harness, EventKind::Grade, 0);
    harness.keys("enter");
    let item = v1::UnreadItem {
        course_slug: "cs101".into(),
        assignment_slug: harness.app().model().grades["cs101"].rows[0].assignment_slug.clone(),
        kind: v1::NotificationKind::Grade.into(),
        notification_id: "new".into(),
        ..Default::default()
    };
    let home = v1::GetHomeResponse { unread: vec![item], ..Default::default() };
    reply(&mut harness, |effect| *effect == Effect::Home, Message::Home(Ok(home)));
    let read = notifications::Effect::Read { course: "cs101".into(), id: "new".into() };
    let read = Effect::Shared(shared::Effect::Notifications(read));
    assert!(harness.effects().any(|effect| *effect == read));
}

/// An echo can arrive before or after the save's response. A second event with its time is a teammate's save.
#[test]
fn draft_ignores_only_its_own_echo() {
    for (before, after, expected) in [(1, 0, 0), (0, 1, 0), (1, 1, 1), (2, 0, 1), (0, 2, 1)] {
        let mut harness = open(Draft::new(sample_assignment()));
        settle(&mut harness);
        harness.type_text("!");
        reply(&mut harness, |effect| matches!(effect, Effect::Pause { .. }), Message::Paused);
        (0..before).for_each(|_| send(&mut harness, EventKind::Draft, 77));
        let saved = Some(v1::DraftRevision { revision: 4, saved_at_ms: 77, ..Default::default() });
        let response = Message::DraftSaved(Ok(v1::SaveDraftResponse { saved, conflicting_revision: None }));
        reply(&mut harness, |effect| matches!(effect, Effect::SaveDraft { .. }), response);
        (0..after).for_each(|_| send(&mut harness, EventKind::Draft, 77));
        assert_eq!(reads(&mut harness).len(), expected, "{before} before, {after} after");
    }
}

fn open_exam() -> Harness<Student> {
    let mut harness = open(QuizAttemptScreen::new(quizzes::place(), 2));
    settle(&mut harness);
    harness
}

#[test]
fn quiz_ignores_only_its_own_echo() {
    let mut harness = open_exam();
    harness.keys("1");
    settle(&mut harness);
    send(&mut harness, EventKind::Quiz, NOW_MS);
    assert_eq!(reads(&mut harness), []);
    send(&mut harness, EventKind::Quiz, NOW_MS + 1);
    assert_eq!(reads(&mut harness).len(), 1);
}

fn is_announcements(effect: &Effect) -> bool {
    matches!(effect, Effect::Read(Read::LatestAnnouncements(_)))
}

fn announce(harness: &mut Harness<Student>, body: &str) {
    send(harness, EventKind::Announcement, 0);
    harness.advance_time(4_000);
    let new =
        v1::Announcement { title: "Correction".into(), body: body.into(), created_at_ms: NOW_MS, ..Default::default() };
    let old = v1::Announcement { title: "Welcome".into(), created_at_ms: NOW_MS - DAY_MS, ..Default::default() };
    reply(harness, is_announcements, Message::LatestAnnouncements(Ok(vec![new, old])));
}

#[test]
fn announcement_stays_on_exam_and_takes_no_keys() {
    let mut harness = open_exam();
    harness.keys("tab 3 .");
    announce(&mut harness, "The diameter is 2.");
    harness.type_text("14");
    harness.assert_shows("3.14");
    harness.keys("tab");
    harness.advance_time(300_000);
    harness.assert_shows("The diameter is 2.");
    harness.assert_hides("Welcome");
}

#[test]
fn long_announcement_leaves_room_for_question() {
    let mut harness = open_exam();
    announce(&mut harness, &format!("{}The end.", "Read this.\n".repeat(40)));
    harness.assert_shows("Which of these are loops?");
    harness.assert_shows("Press f4");
    harness.keys("f4");
    harness.assert_shows("19 min left");
    harness.keys("G");
    harness.assert_shows("The end.");
    // The exam is hidden now, and catches up when it is shown again.
    send(&mut harness, EventKind::Quiz, 0);
    settle(&mut harness);
    harness.keys("esc");
    assert_eq!(reads(&mut harness), [Effect::Read(Read::QuizAttempt(quizzes::place(), 2))]);
}

#[test]
fn exam_repeats_failed_read_of_announcements() {
    let mut harness = open(QuizAttemptScreen::new(quizzes::place(), 2));
    reply(&mut harness, is_announcements, Message::LatestAnnouncements(Err(unreachable())));
    reply(&mut harness, |effect| matches!(effect, Effect::Pause { .. }), Message::Paused);
    assert!(harness.effects().any(is_announcements));
}
