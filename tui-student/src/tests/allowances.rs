//! Tests of what one student alone has: extra attempts, late days, excuses.

use lectern_proto::v1;
use lectern_tui_kit::testkit::Harness;

use super::server::{Mood, answer};
use super::world::{assignments, late_policy};
use super::{HOUR_MS, NOW_MS, open, place};
use crate::effects::{Effect, Message, Read};
use crate::program::Student;
use crate::screens::assignment::AssignmentScreen;
use crate::screens::course::Course;
use crate::screens::submit::HandIn;

/// The assignment of a student with this state of it.
fn assignment(mine: v1::MySubmissionState) -> Harness<Student> {
    let mut harness = open(AssignmentScreen::new(place()));
    settle(&mut harness, mine);
    harness
}

fn settle(harness: &mut Harness<Student>, mine: v1::MySubmissionState) {
    harness.settle(|effect| match effect {
        Effect::Read(Read::Assignment(place)) => {
            let found = assignments().into_iter().find(|it| it.slug == place.assignment).expect("it is one of them");
            let found = v1::Assignment { mine: Some(mine), ..found };
            Some(vec![Message::Assignment(Ok((found, NOW_MS)))])
        }
        other => answer(Mood::Ready, other),
    });
}

/// Hands the draft in, as far as the question.
fn hand_in(mine: v1::MySubmissionState) -> Harness<Student> {
    let mut harness = assignment(mine);
    harness.keys("e");
    settle(&mut harness, mine);
    harness.keys("ctrl-s ctrl-s");
    harness
}

#[test]
fn attempts_that_an_override_adds_are_shown_and_can_be_used() {
    let mine = v1::MySubmissionState { attempts_used: 3, allowed_attempts: 4, ..Default::default() };
    assignment(mine).assert_shows("3 of 4 attempts");
    let last = hand_in(mine);
    last.assert_shows("Submit cs101/hw2?");
    last.assert_shows("This is the last");
    last.assert_shows("This one will count.");
    let used_up = hand_in(v1::MySubmissionState { attempts_used: 4, ..mine });
    used_up.assert_shows("You have used all 4 attempts.");
    used_up.assert_hides("Submit cs101/hw2?");
    let mut nothing_left = assignment(v1::MySubmissionState { attempts_used: 4, ..mine });
    nothing_left.keys("f");
    nothing_left.assert_shows("You have used all 4 attempts.");
}

#[test]
fn a_user_who_hands_in_a_text_and_then_a_file_is_told_that_the_second_counts_alone() {
    let first = v1::MySubmissionState::default();
    hand_in(first).assert_shows("You can submit again");
    hand_in(v1::MySubmissionState { allowed_attempts: 3, ..first }).assert_shows("This is attempt 1 of 3.");
    hand_in(v1::MySubmissionState { attempts_used: 1, ..first }).assert_shows("This one will count.");
    let mut unknown = open(HandIn::new(place(), "A proof.".into(), Vec::new()));
    unknown.keys("ctrl-s");
    unknown.assert_shows("Earlier attempts are kept.");
}

#[test]
fn what_lateness_costs_is_told_before_late_work_is_handed_in() {
    let mine = v1::MySubmissionState {
        due_at_ms: Some(NOW_MS - HOUR_MS),
        late_policy: Some(late_policy()),
        late_days_left: Some(2),
        ..Default::default()
    };
    assignment(mine).assert_shows("late: 2 late days left, then 10 % off for each day begun, down to 50 %");
    hand_in(mine).assert_shows("late: 2 late days left, then 10 % off");
    let in_time = v1::MySubmissionState { attempts_used: 1, submitted_at_ms: Some(NOW_MS - 2 * HOUR_MS), ..mine };
    let question = hand_in(in_time);
    question.assert_shows("on time and still counts");
    question.assert_hides("10 % off");
}

#[test]
fn late_days_that_are_left_stand_under_the_grades() {
    let mut harness = open(Course::new("cs101"));
    harness.settle(|effect| answer(Mood::Ready, effect));
    harness.keys("5");
    harness.settle(|effect| answer(Mood::Ready, effect));
    harness.assert_shows("Late: 2 late days left, then 10 % off");
}

#[test]
fn excused_work_says_so_whatever_else_is_known_of_it() {
    let excused = v1::MySubmissionState { excused: true, due_at_ms: Some(NOW_MS - HOUR_MS), ..Default::default() };
    assignment(excused).assert_shows("excused");
    assignment(v1::MySubmissionState { score: Some(0), ..excused }).assert_shows("excused");
}
