//! Tests that run the program without a terminal, clock or network. Each test sends key presses, then checks the
//! resulting effects and rendered screens.

mod changes;
mod classroom;
mod consent;
mod daily;
pub mod fake;
mod flows;
mod forms;
mod guide;
mod lists;
mod menu;
pub mod pictures;
mod previews;
mod random;
mod situations;
mod tasks;
mod teams;
mod writing;

use fake::{Fake, NOW, Scenario};
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::screen::Screen;
use lectern_tui_kit::shared::account;

use crate::app::model::Model;
use crate::app::program::Instructor;
use crate::home::screen::HomeScreen;

pub fn signed_in() -> Model {
    Model { account: account::State::signed_in("grace"), me: Some(fake::me()), ..Model::default() }
}

/// Starts the program on the home screen, with its initial requests still unanswered.
pub fn at_home() -> Harness<Instructor> {
    Harness::new(signed_in(), HomeScreen::default(), NOW)
}

/// Starts the program on the home screen and answers all its initial requests.
pub fn settled(fake: &mut Fake) -> Harness<Instructor> {
    start_on(HomeScreen::default(), fake)
}

/// Starts the program on `screen` and answers all its initial requests.
pub fn start_on(screen: impl Screen<Instructor> + 'static, fake: &mut Fake) -> Harness<Instructor> {
    let mut program = Harness::new(signed_in(), screen, NOW);
    program.serve(fake);
    program
}

/// Starts the program against a fake cluster with sample data, and presses the given keys.
pub fn start_and_press(pressed: &str) -> (Harness<Instructor>, Fake) {
    let mut fake = Fake::new(Scenario::Busy);
    (start_with(&mut fake, pressed), fake)
}

/// Starts the program against `fake`, and presses the given keys.
pub fn start_with(fake: &mut Fake, pressed: &str) -> Harness<Instructor> {
    let mut program = settled(fake);
    keys(&mut program, fake, pressed);
    program
}

/// Presses each of the space-separated keys, answering all pending requests after each one.
pub fn keys(program: &mut Harness<Instructor>, fake: &mut Fake, keys: &str) {
    for key in keys.split_whitespace() {
        program.keys(key);
        program.serve(fake);
    }
}

/// Clicks the first place on the screen that shows `text`.
pub fn click_on(program: &mut Harness<Instructor>, text: &str) {
    let (column, row) = position_of(program, text);
    program.click(column, row);
}

/// Returns the column and row of the first place on the screen that shows `text`.
pub fn position_of(program: &Harness<Instructor>, text: &str) -> (u16, u16) {
    let screen = program.screen();
    let found = (0..).zip(screen.lines()).find_map(|(row, line)| Some((row, line[..line.find(text)?].chars().count())));
    let (row, column) = found.unwrap_or_else(|| panic!("`{text}` is not on the screen:\n{screen}"));
    (u16::try_from(column).unwrap(), row)
}

/// Types each text, and presses tab after it.
pub fn fill(program: &mut Harness<Instructor>, texts: &[&str]) {
    for text in texts {
        program.type_text(text);
        program.keys("tab");
    }
}

#[test]
fn features_do_not_depend_on_each_other_in_circles() {
    lectern_test_kit::screens::check_features(&std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("src"));
}
