//! Tests for the menu and the catalogue.

use lectern_tui_kit::testkit::{Harness, check_catalogue, check_menu};

use super::server::ServerMode;
use super::{open, sample_assignment};
use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::home::screen::Home;

#[test]
fn catalogue_is_consistent() {
    check_catalogue::<Student>();
}

#[test]
fn every_action_is_found_by_its_label_from_the_home() {
    check_menu(&open(Home::default()), &["sign-in", "browser", "home", "add-key", "exam-questions"]);
}

/// Two editors of one draft would overwrite each other's text.
#[test]
fn opening_a_draft_again_returns_to_it() {
    let mut harness = open(AssignmentScreen::new(sample_assignment()));
    harness.serve(&mut ServerMode::Ready);
    harness.keys("e");
    harness.serve(&mut ServerMode::Ready);
    let title_line = |harness: &Harness<Student>| harness.screen().lines().next().unwrap_or_default().to_owned();
    let in_draft = title_line(&harness);

    harness.keys("f1");
    harness.type_text("submissions and receipts\n");
    harness.serve(&mut ServerMode::Ready);
    assert_eq!(harness.app().scope().map(|scope| scope.name), Some("assignment"));

    harness.keys("e");
    assert_eq!(title_line(&harness), in_draft);
}
