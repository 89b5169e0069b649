//! The home: what to do now, what this machine knows of it, and what it shows while no server answers.

use lectern_proto::v1;
use lectern_tui_kit::testkit::Harness;

use super::flows::settle;
use super::server::{Mood, answer, unreachable};
use super::world::home;
use super::{HOUR_MS, NOW_MS, open, place, quizzes};
use crate::effects::{Effect, Message, Read};
use crate::program::Student;
use crate::screens::home::Home;

/// The program, opened with this home.
fn opened(found: &v1::GetHomeResponse) -> Harness<Student> {
    let mut harness = open(Home::default());
    harness.settle(|effect| match effect {
        Effect::Home => Some(vec![Message::Home(Ok(found.clone()))]),
        other => answer(Mood::Ready, other),
    });
    harness
}

fn line<'a>(screen: &'a str, words: &str) -> &'a str {
    screen.lines().find(|line| line.contains(words)).unwrap_or_else(|| panic!("`{words}` is not on:\n{screen}"))
}

#[test]
fn what_is_queued_is_to_be_done_now_and_never_called_submitted() {
    let mut submitted = home();
    submitted.due[1] =
        v1::DueItem { submitted: true, due_at_ms: Some(NOW_MS + 99 * HOUR_MS), ..submitted.due[1].clone() };
    let mut harness = open(Home::default());
    let sending = harness.take(|effect| matches!(effect, Effect::SendQueued { .. })).expect("it is looked for");
    harness.settle(|effect| match effect {
        Effect::Home => Some(vec![Message::Home(Ok(submitted.clone()))]),
        other => answer(Mood::Ready, other),
    });
    assert!(line(&harness.screen(), "cs101/hw2").contains("DONE"), "{}", harness.screen());
    // The home hears of it although nobody asks the server again.
    harness.finish(&sending, vec![Message::Queued(Ok([place()].into()))]);
    let screen = harness.screen();
    let queued = line(&screen, "cs101/hw2");
    assert!(queued.contains("NOW") && queued.contains("NOT submitted"), "{screen}");
}

#[test]
fn a_quiz_that_is_under_way_says_how_much_time_is_left() {
    let mut found = home();
    let quiz = v1::DueItem { under_way: true, assignment_slug: "quiz1".into(), ..found.due[3].clone() };
    found.due.push(quiz);
    let harness = opened(&found);
    let screen = harness.screen();
    assert!(line(&screen, "quiz1").contains("20 min left"), "{screen}");
    harness.assert_shows("1 of 4 answered. Press enter to continue.");
    assert!(harness.app().wakes_at().is_some(), "the time that is left is counted");
}

#[test]
fn the_description_of_selected_work_is_asked_for_once_and_only_where_it_is_shown() {
    let asks = |harness: &Harness<Student>| {
        harness.effects().filter(|effect| matches!(effect, Effect::Read(Read::Assignments(_)))).count()
    };
    let mut harness = open(Home::default());
    settle(&mut harness);
    harness.keys("j k j");
    assert_eq!(asks(&harness), 0);
    harness.size = (120, 40);
    harness.screen();
    harness.keys("j k j k");
    assert_eq!(asks(&harness), 1);
    settle(&mut harness);
    harness.assert_shows("Write a function that");
}

#[test]
fn without_a_server_the_last_home_is_shown_with_its_age_and_drafts_can_be_written() {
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
    let first = harness.take(|effect| matches!(effect, Effect::KeepDraft(..))).expect("it is saved at once");
    harness.finish(&first, vec![Message::Kept(Ok(()))]);
    let kept =
        harness.effects().any(|effect| matches!(effect, Effect::KeepDraft(_, kept) if kept.text == "On a train."));
    assert!(kept, "it is saved on this machine");
    harness.keys("esc esc esc");
    settle(&mut harness);
    harness.assert_hides("As of");
}

#[test]
fn what_came_first_since_the_home_was_kept_is_selected() {
    let mut before = home();
    before.due.remove(0);
    let mut harness = open(Home::default());
    let known = harness.take(|effect| matches!(effect, Effect::LastHome { .. })).expect("it is on this machine");
    harness.finish(&known, vec![Message::LastHome(Some(Box::new(before)))]);
    let selected = |harness: &Harness<Student>, name: &str| line(&harness.screen(), name).contains('▸');
    assert!(selected(&harness, "cs101/hw2"), "{}", harness.screen());
    settle(&mut harness);
    assert!(selected(&harness, "cs101/hw1"), "{}", harness.screen());
}

#[test]
fn a_place_is_reached_by_its_name_from_any_screen() {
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
fn after_signing_out_nothing_of_the_home_stays_on_this_machine() {
    let mut harness = open(Home::default());
    settle(&mut harness);
    harness.keys("O y");
    harness.settle(|effect| match effect {
        Effect::ForgetHome { .. } => None,
        other => answer(Mood::Ready, other),
    });
    assert!(harness.effects().any(|effect| *effect == Effect::ForgetHome { username: "zoe".into() }));
}

#[test]
fn a_user_who_comes_back_from_a_quiz_is_told_how_it_stands_then() {
    let mut found = home();
    found.due = vec![v1::DueItem { under_way: true, assignment_slug: "quiz1".into(), ..found.due[3].clone() }];
    let mut harness = opened(&found);
    harness.keys("enter");
    settle(&mut harness);
    harness.keys("esc");
    harness.settle(|effect| match effect {
        Effect::Home => Some(vec![Message::Home(Ok(found.clone()))]),
        Effect::Read(Read::Quiz(_)) => {
            let mut quiz = quizzes::quiz();
            quiz.attempts[1].questions_answered = 3;
            Some(vec![Message::Quiz(Ok(quiz))])
        }
        other => answer(Mood::Ready, other),
    });
    harness.assert_shows("3 of 4 answered");
}
