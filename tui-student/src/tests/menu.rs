//! Tests for the menu and the catalogue.

use lectern_tui_kit::testkit::{check_catalogue, check_menu};

use super::open;
use crate::app::program::Student;
use crate::home::screen::Home;

#[test]
fn catalogue_is_consistent() {
    check_catalogue::<Student>();
}

#[test]
fn every_action_is_found_by_its_label_from_the_home() {
    check_menu(&open(Home::default()), &["home"]);
}
