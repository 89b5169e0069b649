//! Tests for the home screen: the to-do list, its local cache, and offline use.

use lectern_proto::v1;
use lectern_tui_kit::testkit::Harness;

use super::fixtures::home;
use super::flows::settle;
use super::server::{ServerMode, respond, unreachable};
use super::{HOUR_MS, NOW_MS, open, quizzes, sample_assignment};
use crate::effects::{Effect, Message, Read};
use crate::program::Student;
use crate::screens::home::Home;

/// Opens the home screen, with `response` as the server's reply.
fn open_home(response: &v1::GetHomeResponse) -> Harness<Student> {
    let mut harness = open(Home::default());
    harness.settle(|effect| match effect {
        Effect::Home => Some(vec![Message::Home(Ok(response.clone()))]),
        other => respond(ServerMode::Ready, other),
    });
    harness
}

fn line_containing<'a>(screen: &'a str, text: &str) -> &'a str {
    screen.lines().find(|line| line.contains(text)).unwrap_or_else(|| panic!("`{text}` is not on:\n{screen}"))
}

#[test]
fn queued_work_is_shown_as_urgent_and_not_submitted() {
    let mut submitted = home();
    submitted.due[1] =
        v1::DueItem { submitted: true, due_at_ms: Some(NOW_MS + 99 * HOUR_MS), ..submitted.due[1].clone() };
    let mut harness = open(Home::default());
    let sending = harness.take(|effect| matches!(effect, Effect::SendQueued { .. })).expect("it is looked for");
    harness.settle(|effect| match effect {
        Effect::Home => Some(vec![Message::Home(Ok(submitted.clone()))]),
        other => respond(ServerMode::Ready, other),
    });
    assert!(line_containing(&harness.screen(), "cs101/hw2").contains("DONE"), "{}", harness.screen());
    // The home screen updates without another request to the server.
    harness.finish(&sending, vec![Message::Queued(Ok([sample_assignment()].into()))]);
    let screen = harness.screen();
    let queued = line_containing(&screen, "cs101/hw2");
    assert!(queued.contains("NOW") && queued.contains("NOT submitted"), "{screen}");
}

#[test]
fn running_quiz_shows_time_left() {
    let mut response = home();
    let quiz = v1::DueItem { under_way: true, assignment_slug: "quiz1".into(), ..response.due[3].clone() };
    response.due.push(quiz);
    let harness = open_home(&response);
    let screen = harness.screen();
    assert!(line_containing(&screen, "quiz1").contains("20 min left"), "{screen}");
    harness.assert_shows("1 of 4 answered. Press enter to continue.");
    assert!(harness.app().wakes_at().is_some(), "the time that is left is counted");
}

#[test]
fn description_loads_once_and_only_when_visible() {
    let request_count = |harness: &Harness<Student>| {
        harness.effects().filter(|effect| matches!(effect, Effect::Read(Read::Assignments(_)))).count()
    };
    let mut harness = open(Home::default());
    settle(&mut harness);
    harness.keys("j k j");
    assert_eq!(request_count(&harness), 0);
    harness.size = (120, 40);
    harness.screen();
    harness.keys("j k j k");
    assert_eq!(request_count(&harness), 1);
    settle(&mut harness);
    harness.assert_shows("Write a function that");
}

#[test]
fn cached_home_and_drafts_are_available_offline() {
    let mut harness = open(Home::default());
    let known = harness.take(|effect| matches!(effect, Effect::LastHome { .. })).expect("it is on this machine");
    harness.finish(&known, vec![Message::LastHome(Some(Box::new(home())))]);
    harness.assert_shows("As of Tue 24 Nov 12:00. Loading");
    harness.settle(|effect| match effect {
        Effect::Home => Some(vec![Message::Home(Err(unreachable()))]),
        _ => None,
    });
    harness.assert_shows("As of Tue 24 Nov 12:00. The server does not answer.");
    harness.keys("j enter");
    harness.assert_shows("Press e to write your draft.");
    harness.keys("e");
    let opening = harness.take(|effect| matches!(effect, Effect::OpenDraft { .. })).expect("it is read from the disk");
    harness.finish(&opening, vec![Message::KeptDraft(Ok(None)), Message::ServerDraft(Err(unreachable()))]);
    harness.type_text("On a train.");
    let first = harness.take(|effect| matches!(effect, Effect::SaveLocalDraft(..))).expect("it is saved at once");
    harness.finish(&first, vec![Message::Kept(Ok(()))]);
    let kept =
        harness.effects().any(|effect| matches!(effect, Effect::SaveLocalDraft(_, kept) if kept.text == "On a train."));
    assert!(kept, "it is saved on this machine");
    harness.keys("esc esc esc");
    settle(&mut harness);
    harness.assert_hides("As of");
}

#[test]
fn new_first_item_is_selected_when_fresh_data_arrives() {
    let mut cached = home();
    cached.due.remove(0);
    let mut harness = open(Home::default());
    let known = harness.take(|effect| matches!(effect, Effect::LastHome { .. })).expect("it is on this machine");
    harness.finish(&known, vec![Message::LastHome(Some(Box::new(cached)))]);
    let selected = |harness: &Harness<Student>, name: &str| line_containing(&harness.screen(), name).contains('▸');
    assert!(selected(&harness, "cs101/hw2"), "{}", harness.screen());
    settle(&mut harness);
    assert!(selected(&harness, "cs101/hw1"), "{}", harness.screen());
}

#[test]
fn palette_opens_screens_by_name() {
    let mut harness = open(Home::default());
    settle(&mut harness);
    for (name, shown) in [
        ("hw2", "Write a function that"),
        ("cs101", "Sorting a list"),
        ("grades", "Current grade"),
        ("calendar", "Calendar"),
    ] {
        harness.keys(":");
        harness.type_text(name);
        harness.keys("enter");
        settle(&mut harness);
        harness.assert_shows(shown);
    }
}

#[test]
fn sign_out_deletes_cached_home() {
    let mut harness = open(Home::default());
    settle(&mut harness);
    harness.keys("O y");
    harness.settle(|effect| match effect {
        Effect::ForgetHome { .. } => None,
        other => respond(ServerMode::Ready, other),
    });
    assert!(harness.effects().any(|effect| *effect == Effect::ForgetHome { username: "zoe".into() }));
}

#[test]
fn returning_from_quiz_refreshes_progress() {
    let mut response = home();
    response.due = vec![v1::DueItem { under_way: true, assignment_slug: "quiz1".into(), ..response.due[3].clone() }];
    let mut harness = open_home(&response);
    harness.keys("enter");
    settle(&mut harness);
    harness.keys("esc");
    harness.settle(|effect| match effect {
        Effect::Home => Some(vec![Message::Home(Ok(response.clone()))]),
        Effect::Read(Read::Quiz(_)) => {
            let mut quiz = quizzes::quiz();
            quiz.attempts[1].questions_answered = 3;
            Some(vec![Message::Quiz(Ok(quiz))])
        }
        other => respond(ServerMode::Ready, other),
    });
    harness.assert_shows("3 of 4 answered");
}
