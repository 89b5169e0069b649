//! Tests which screens read again after a change on the server.

use lectern_frontend::features::messages::threads::ThreadList;
use lectern_proto::v1::EventKind;
use lectern_test_kit::screens::Harness;

use super::fake::event;
use super::start_and_press;
use crate::app::program::Instructor;
use crate::assignments::assignment::Assignments;
use crate::home::{Agenda, Home};

#[test]
fn home_names_product_and_quit_key() {
    let (program, _) = start_and_press("");
    program.assert_shows("Lectern / home");
    program.assert_shows("q quit");
}

/// Before a deadline, submissions arrive many times a second.
#[test]
fn only_shown_screen_reloads_after_submission() {
    let (mut program, _) = start_and_press("enter enter");
    program.change(event(EventKind::Submission));
    assert!(program.pending().any(|it| it.get::<crate::grading::submissions::Submissions>().is_some()));
    assert!(!program.pending().any(|it| it.get::<Assignments>().is_some()));
    assert!(!program.pending().any(|it| it.get::<Home>().is_some() || it.get::<Agenda>().is_some()));
}

#[test]
fn hidden_tab_catches_up_when_it_is_shown() {
    let (mut program, _) = start_and_press("enter 4 1 enter");
    let reads_threads = |program: &Harness<Instructor>| program.pending().any(|it| it.get::<ThreadList>().is_some());
    program.change(event(EventKind::Thread));
    assert!(!reads_threads(&program));
    program.keys("esc");
    assert!(!reads_threads(&program));
    program.keys("4");
    assert!(reads_threads(&program));
}
