//! Tests for per-student allowances: extra attempts, late days and excused work.

use lectern_proto::v1;
use lectern_test_kit::screens::Harness;

use super::fixtures::{hw2, late_policy, late_terms};
use super::{HOUR_MS, NOW_MS, loaded, open, press, sample_assignment, settle_with};
use crate::app::course_screen::Course;
use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::courses::AssignmentDetails;
use crate::submit::screen::SubmitScreen;

/// Opens the assignment screen for a student whose submission state is `mine`.
fn open_assignment(mine: v1::MySubmissionState) -> Harness<Student> {
    let mut harness = open(AssignmentScreen::new(sample_assignment()));
    settle(&mut harness, mine);
    harness
}

fn settle(harness: &mut Harness<Student>, mine: v1::MySubmissionState) {
    let found = v1::Assignment { mine: Some(mine), late_terms: late_terms(&mine), ..hw2() };
    settle_with::<AssignmentDetails>(harness, &(found, NOW_MS));
}

/// Starts submitting the draft, and stops at the confirmation prompt.
fn start_submit(mine: v1::MySubmissionState) -> Harness<Student> {
    let mut harness = open_assignment(mine);
    harness.keys("e");
    settle(&mut harness, mine);
    harness.keys("ctrl-s ctrl-s");
    harness
}

#[test]
fn extra_attempts_are_shown_and_usable() {
    let mine = v1::MySubmissionState { attempts_used: 3, allowed_attempts: 4, ..Default::default() };
    open_assignment(mine).assert_shows("3 of 4 attempts");
    let last = start_submit(mine);
    last.assert_shows("Submit cs101/hw2?");
    last.assert_shows("This is the last");
    last.assert_shows("This one will count.");
    let used_up = start_submit(v1::MySubmissionState { attempts_used: 4, ..mine });
    used_up.assert_shows("You have used all 4 attempts.");
    used_up.assert_hides("Submit cs101/hw2?");
    let mut nothing_left = open_assignment(v1::MySubmissionState { attempts_used: 4, ..mine });
    nothing_left.keys("f");
    nothing_left.assert_shows("You have used all 4 attempts.");
}

/// The attempt also replaces what a teammate has submitted.
#[test]
fn submit_prompt_mentions_the_team() {
    start_submit(v1::MySubmissionState::default()).assert_shows("Your work:");

    let mut harness = open(AssignmentScreen::new(sample_assignment()));
    let team_work = (v1::Assignment { team: Some(v1::Team::default()), ..hw2() }, NOW_MS);
    for keys in ["e", "ctrl-s ctrl-s"] {
        settle_with::<AssignmentDetails>(&mut harness, &team_work);
        harness.keys(keys);
    }
    harness.assert_shows("Your team's work:");
}

/// If a student submits text as one attempt and then a file as another, the prompt must say that only the second
/// attempt counts.
#[test]
fn submit_prompt_explains_which_attempt_counts() {
    let first = v1::MySubmissionState::default();
    start_submit(first).assert_shows("You can submit again");
    start_submit(v1::MySubmissionState { allowed_attempts: 3, ..first }).assert_shows("This is attempt 1 of 3.");
    start_submit(v1::MySubmissionState { attempts_used: 1, ..first }).assert_shows("This one will count.");
    let mut unknown = open(SubmitScreen::new(sample_assignment(), "A proof.".into(), Vec::new()));
    unknown.keys("ctrl-s");
    unknown.assert_shows("Earlier attempts are kept.");
}

#[test]
fn late_penalty_is_shown_before_submitting() {
    let mine = v1::MySubmissionState {
        due_at_ms: Some(NOW_MS - HOUR_MS),
        late_policy: Some(late_policy()),
        late_days_left: Some(2),
        ..Default::default()
    };
    open_assignment(mine).assert_shows("late: 2 late days left, then 10% off per day or part of a day, down to 50%");
    start_submit(mine).assert_shows("uses 1 late day");
    let on_time = v1::MySubmissionState { attempts_used: 1, submitted_at_ms: Some(NOW_MS - 2 * HOUR_MS), ..mine };
    let prompt = start_submit(on_time);
    prompt.assert_shows("on time and still counts");
    prompt.assert_hides("late day");
}

#[test]
fn grades_tab_shows_remaining_late_days() {
    let mut harness = loaded(Course::new("cs101"));
    press(&mut harness, "5");
    harness.assert_shows("Late: 2 late days left, then 10% off");
}

#[test]
fn excused_status_is_shown_instead_of_due_date_and_score() {
    let excused = v1::MySubmissionState { excused: true, due_at_ms: Some(NOW_MS - HOUR_MS), ..Default::default() };
    open_assignment(excused).assert_shows("excused");
    open_assignment(v1::MySubmissionState { score: Some(0), ..excused }).assert_shows("excused");
}
