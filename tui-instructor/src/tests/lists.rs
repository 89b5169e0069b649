//! Tests of where a list puts its cursor.

use lectern_frontend::features::messages::threads::ThreadList;
use lectern_proto::v1;
use lectern_test_kit::screens::Harness;

use super::fake::{Fake, NOW, Scenario, data};
use super::{at_home, keys, start_and_press};
use crate::app::Instructor;
use crate::assignments::assignment::Assignments;
use crate::home::queries::{Agenda, CourseAgenda};
use crate::requests::Requests;
use crate::requests::tests::listed;

/// Presses keys in a course whose first homework is graded and posted.
fn after_first_homework(pressed: &str) -> Harness<Instructor> {
    let mut all = data::assignments();
    all[0].settings.as_mut().unwrap().due_at_ms = Some(NOW - 1);
    all[0].counts = Some(v1::AssignmentCounts { graded: 19, posted: 19, ..Default::default() });

    let mut fake = Fake::new(Scenario::Busy);
    let mut program = at_home();
    for key in ["f5"].into_iter().chain(pressed.split(' ')) {
        program.keys(key);
        program.serve_with(&mut fake, |call| {
            call.query(|_: &Assignments| all.clone());
            call.query(|_: &Agenda| CourseAgenda { assignments: all.clone(), time_requests: 0 });
        });
    }
    program
}

#[test]
fn assignments_open_on_current_work() {
    after_first_homework("enter").assert_shows("▸ Homework 2");
    after_first_homework("enter k f5").assert_shows("▸ Homework 1");
}

#[test]
fn gradebook_opens_on_current_work() {
    assert_eq!(after_first_homework("enter 6").app().selection().assignment, "hw2");
    assert_eq!(after_first_homework("enter 6 h f5").app().selection().assignment, "hw1");
}

fn with_copies(slugs: &[&str]) -> Vec<v1::Assignment> {
    let mut all = data::assignments();
    for slug in slugs {
        all.push(v1::Assignment { slug: (*slug).into(), ..all[0].clone() });
    }
    all
}

#[test]
fn duplicating_selects_the_first_copy() {
    let (mut program, mut fake) = start_and_press("enter d");
    program.keys("ctrl-s");
    program.serve_with(&mut fake, |call| call.query(|_: &Assignments| with_copies(&["hw3", "hw4"])));
    assert_eq!(program.app().selection().assignment, "hw3");

    // A colleague's assignment doesn't take the cursor.
    program.change(super::fake::event(v1::EventKind::Assignment));
    program.serve_with(&mut fake, |call| call.query(|_: &Assignments| with_copies(&["other", "hw3", "hw4"])));
    program.assert_shows("other");
    assert_eq!(program.app().selection().assignment, "hw3");
}

/// Returns requests for the assignments `a` to `d`, of which those in `pending` are undecided.
fn late_work(pending: &str) -> Vec<v1::ExtensionRequest> {
    let request = |slug: &str| v1::ExtensionRequest {
        request_id: slug.into(),
        assignment_slug: slug.into(),
        ..data::late_work_requests().remove(usize::from(!pending.contains(slug)))
    };
    ["a", "b", "c", "d"].map(request).into()
}

#[test]
fn deciding_a_request_selects_the_next_pending_one() {
    let (mut program, mut fake) = start_and_press("enter");
    for (pressed, pending, selected) in
        [("7", "bd", "b"), ("y ctrl-s", "ad", "d"), ("y ctrl-s", "a", "a"), ("y ctrl-s", "", "a")]
    {
        program.keys(pressed);
        program.serve_with(&mut fake, |call| call.query(|_: &Requests| listed(late_work(pending), Vec::new())));
        assert_eq!(program.app().selection().assignment, selected);
    }
}

#[test]
fn answering_a_thread_offers_the_next() {
    let thread = |number, state: v1::ThreadState| v1::Thread { number, state: state.into(), ..data::thread() };
    let all =
        [thread(9, v1::ThreadState::Open), thread(8, v1::ThreadState::Resolved), thread(7, v1::ThreadState::Open)];
    let (mut program, mut fake) = start_and_press("enter");
    program.keys("4");
    program.serve_with(&mut fake, |call| call.query(|_: &ThreadList| all.to_vec()));

    keys(&mut program, &mut fake, "enter r N o esc n");
    program.assert_shows("Send or delete your answer first.");

    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("Press n for the next question.");

    keys(&mut program, &mut fake, "n");
    program.assert_shows("thread 7");
}
