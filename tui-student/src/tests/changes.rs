//! Tests which reads the server's events cause, and when.

use std::fmt::Debug;

use lectern_client::WatchItem;
use lectern_frontend::features::courses::search::Search;
use lectern_frontend::features::coursework::sitting::announcements::{Announcements, LatestAnnouncements};
use lectern_frontend::features::coursework::sitting::{SittingStatus, Status};
use lectern_frontend::features::messages::notification::mark_read;
use lectern_proto::v1;
use lectern_proto::v1::EventKind;
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::app::Input;
use lectern_tui_kit::program::Incoming;
use lectern_tui_kit::shared::BestEffort;

use super::server::{ServerMode, respond, unreachable};
use super::{DAY_MS, NOW_MS, loaded, open, press, sample_assignment, settle};
use crate::app::course_screen::Course;
use crate::app::effects::{Effect, Message};
use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::courses::{AssignmentDetails, AssignmentList};
use crate::drafts::screen::Draft;
use crate::home::HomeData;
use crate::home::screen::Home;
use crate::quizzes;
use crate::quizzes::QuizAttempt;
use crate::quizzes::screen::QuizScreen;
use crate::quizzes::screen::take::QuizAttemptScreen;
use crate::tests::pending;
use crate::tests::server::WithEffects;

/// Sends an event as the server does. Unlike `Harness::change`, this skips no delay.
fn send(harness: &mut Harness<Student>, kind: EventKind, at_ms: i64) {
    let event = v1::WatchEvent { kind: kind.into(), at_ms, ..Default::default() };
    harness.input(Input::Incoming(Incoming::Changed(WatchItem::Event(event))));
}

/// Answers all requests, and returns the reads among them.
fn reads(harness: &mut Harness<Student>) -> Vec<String> {
    let (mut queries, mut drafts) = (Vec::new(), Vec::new());
    let mut server = WithEffects(ServerMode::Ready, |effect: &Effect| {
        drafts.extend(matches!(effect, Effect::ReloadDraft(_)).then(|| format!("{effect:?}")));
        respond(ServerMode::Ready, effect)
    });
    harness.serve_with(&mut server, |call| {
        queries.extend((!call.operation.is_change()).then(|| format!("{:?}", call.operation)));
    });
    [queries, drafts].concat()
}

const NONE: [&str; 0] = [];

/// Returns the name under which `reads` lists a query.
fn name(query: &impl Debug) -> String {
    format!("Reading({query:?})")
}

#[test]
fn hidden_home_reloads_once_when_shown() {
    let mut harness = open(Home::default());
    press(&mut harness, "c");
    for kind in [EventKind::Draft, EventKind::Thread, EventKind::Grade] {
        send(&mut harness, kind, 0);
    }
    harness.advance_time(4_000);
    assert_eq!(reads(&mut harness), NONE);
    harness.keys("esc");
    assert_eq!(reads(&mut harness), [name(&HomeData)]);
}

#[test]
fn many_replies_cause_one_delayed_read() {
    let mut harness = loaded(Home::default());
    (0..10).for_each(|at_ms| send(&mut harness, EventKind::Thread, at_ms));
    assert_eq!(reads(&mut harness), NONE);
    harness.advance_time(4_000);
    assert_eq!(reads(&mut harness), [name(&HomeData)]);
}

fn send_post(harness: &mut Harness<Student>, course: &str, count: u32, unread_messages: u32) {
    let item = v1::UnreadItem {
        course_slug: course.into(),
        thread_number: 99,
        title: "Off by one?".into(),
        at_ms: NOW_MS,
        count,
        ..Default::default()
    };
    let unread = Some(Box::new(v1::UnreadThread { item: Some(item), unread_messages }));
    let event = v1::WatchEvent { kind: EventKind::Thread.into(), unread, ..Default::default() };
    harness.input(Input::Incoming(Incoming::Changed(WatchItem::Event(event))));
}

#[test]
fn post_is_shown_without_a_read_and_counts_once() {
    let mut harness = loaded(Home::default());

    send_post(&mut harness, "cs101", 2, 40);
    let screen = harness.screen();
    assert!(screen.lines().any(|line| line.contains("Off by one?") && line.contains("2 messages")), "{screen}");

    send_post(&mut harness, "cs101", 2, 40);
    assert_eq!(harness.screen(), screen);
    harness.advance_time(4_000);
    assert_eq!(reads(&mut harness), NONE);
}

#[test]
fn post_in_an_unknown_course_causes_a_read() {
    let mut harness = loaded(Home::default());
    send_post(&mut harness, "joined-just-now", 1, 1);
    assert_eq!(reads(&mut harness), [name(&HomeData)]);
}

#[test]
fn post_survives_an_older_answer() {
    let mut harness = loaded(Home::default());
    send(&mut harness, EventKind::ReadState, 0);
    send_post(&mut harness, "cs101", 1, 1);

    assert_eq!(reads(&mut harness), [name(&HomeData)]);
    harness.assert_shows("Off by one?");
}

#[test]
fn extension_reaches_open_editor() {
    let mut harness = loaded(AssignmentScreen::new(sample_assignment()));
    press(&mut harness, "e");
    harness.assert_shows("saved on the server");
    send(&mut harness, EventKind::Assignment, 0);
    harness.advance_time(4_000);
    assert!(reads(&mut harness).contains(&name(&AssignmentDetails(sample_assignment()))));
}

#[test]
fn grade_posted_behind_hidden_home_is_marked_read() {
    let mut harness = loaded(Course::on_tab("cs101", "Grades"));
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
    harness.answer_query::<HomeData>(Ok(home));
    assert_eq!(harness.last::<BestEffort<_>>(), BestEffort(mark_read("cs101", vec!["new".into()])));
}

/// An echo can arrive before or after the save's response. A second event with its time is a teammate's save.
#[test]
fn draft_ignores_only_its_own_echo() {
    for (before, after, expected) in [(1, 0, 0), (0, 1, 0), (1, 1, 1), (2, 0, 1), (0, 2, 1)] {
        let mut harness = loaded(Draft::new(sample_assignment()));
        harness.type_text("!");
        harness.reply(|effect| matches!(effect, Effect::Pause { .. }), Message::Paused);
        (0..before).for_each(|_| send(&mut harness, EventKind::Draft, 77));
        let saved = Some(v1::DraftRevision { revision: 4, saved_at_ms: 77, ..Default::default() });
        let response = Message::DraftSaved(Ok(v1::SaveDraftResponse { saved, ..Default::default() }));
        harness.reply(|effect| matches!(effect, Effect::SaveDraft { .. }), response);
        (0..after).for_each(|_| send(&mut harness, EventKind::Draft, 77));
        assert_eq!(reads(&mut harness).len(), expected, "{before} before, {after} after");
    }
}

fn open_exam() -> Harness<Student> {
    loaded(QuizAttemptScreen::new(quizzes::tests::place(), 2))
}

#[test]
fn quiz_ignores_only_its_own_echo() {
    let mut harness = open_exam();
    press(&mut harness, "1");
    send(&mut harness, EventKind::Quiz, NOW_MS);
    assert_eq!(reads(&mut harness), NONE);
    send(&mut harness, EventKind::Quiz, NOW_MS + 1);
    assert_eq!(reads(&mut harness).len(), 1);
}

#[test]
fn started_quiz_is_read_once() {
    let start = v1::StartQuizAttemptResponse { attempt: 2, now_ms: NOW_MS, ..Default::default() };
    let mut harness = loaded(QuizAttemptScreen::started(quizzes::tests::place(), start));
    send(&mut harness, EventKind::Quiz, NOW_MS);
    assert_eq!(reads(&mut harness), NONE);
}

#[test]
fn start_of_an_opened_exam_does_not_reload_the_home() {
    let mut harness = open(AssignmentScreen::new(sample_assignment()));
    let exam = v1::Assignment { assignment_id: "opened".into(), ..Default::default() };
    harness.serve_with(&mut ServerMode::Ready, |call| call.query(|_: &AssignmentDetails| (exam.clone(), NOW_MS)));
    let mut reads_after_start = |id: &str| {
        let event = v1::WatchEvent { kind: EventKind::Quiz.into(), id: id.into(), ..Default::default() };
        harness.change(WatchItem::Event(event));
        reads(&mut harness)
    };

    assert!(reads_after_start("another").contains(&name(&HomeData)));
    let queries = reads_after_start("opened");
    assert!(queries.contains(&name(&SittingStatus(sample_assignment()))) && !queries.contains(&name(&HomeData)));
}

fn announce(harness: &mut Harness<Student>, body: &str) {
    send(harness, EventKind::Announcement, 0);
    harness.advance_time(4_000);
    let new =
        v1::Announcement { title: "Correction".into(), body: body.into(), created_at_ms: NOW_MS, ..Default::default() };
    let old = v1::Announcement { title: "Welcome".into(), created_at_ms: NOW_MS - DAY_MS, ..Default::default() };
    harness.answer_query::<LatestAnnouncements>(Ok(Announcements { all: vec![new, old] }));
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
    assert_eq!(reads(&mut harness), [name(&QuizAttempt(quizzes::tests::place(), 2))]);
}

#[test]
fn timed_quiz_keeps_its_timer_after_leaving_it() {
    let mut harness = loaded(QuizScreen::new(quizzes::tests::place()));
    press(&mut harness, "b");
    harness.assert_hides("until 12:20:00");

    press(&mut harness, "esc");
    harness.assert_shows("until 12:20:00");

    send(&mut harness, EventKind::Quiz, 0);
    harness.answer_query::<SittingStatus>(Ok(Status { timed_out: true, now_ms: NOW_MS, ..Status::default() }));
    harness.assert_shows("Time is up in cs101/quiz1. Your saved answers count.");
    harness.assert_hides("until 12:20:00");
}

#[test]
fn exam_repeats_failed_read_of_announcements() {
    let mut harness = open(QuizAttemptScreen::new(quizzes::tests::place(), 2));
    harness.answer_query::<QuizAttempt>(Ok((quizzes::tests::attempt(2), NOW_MS)));
    harness.answer_query::<LatestAnnouncements>(Err(unreachable()));
    harness.reply(|effect| matches!(effect, Effect::Pause { .. }), Message::Paused);
    assert_eq!(pending::<LatestAnnouncements>(&harness).len(), 1);
}

#[test]
fn events_of_another_course_cause_no_read() {
    let mut harness = open(Course::new("cs101"));
    let listed = vec![v1::Assignment { course_slug: "cs101".into(), course_id: "c1".into(), ..Default::default() }];
    harness.answer_query::<AssignmentList>(Ok(listed));
    for (course_id, expected) in [("c2", 0), ("c1", 1)] {
        let event =
            v1::WatchEvent { kind: EventKind::Assignment.into(), course_id: course_id.into(), ..Default::default() };
        harness.change(WatchItem::Event(event));
        assert_eq!(pending::<AssignmentList>(&harness).len(), expected);
    }
}

#[test]
fn typing_keeps_one_search_in_flight() {
    let mut harness = loaded(Home::default());
    harness.keys("F");
    harness.type_text("sort");
    settle(&mut harness);
    assert_eq!(harness.sent::<Search>().into_iter().map(|request| request.query).collect::<Vec<_>>(), ["s", "sort"]);
}
