//! Tests that run the program without a terminal, clock or network. Each test sends key presses, then checks the
//! resulting effects and rendered screens.

mod attempts;
mod builder;
mod changes;
mod checks;
mod classroom;
mod consent;
mod daily;
pub mod fake;
mod final_grades;
mod flows;
mod formulas;
mod grading;
mod guide;
mod late;
mod marking;
mod people;
mod pictures;
mod quizzes;
mod random;
mod situations;
mod slow;
mod tasks;
mod teams;
mod writing;

use lectern_tui_kit::shared::account;
use lectern_tui_kit::testkit::Harness;

use crate::effects::Message;
use crate::model::Model;
use crate::program::Instructor;
use crate::screens::home::HomeScreen;
use fake::{Fake, NOW, Scenario};

/// Returns the model of a signed-in user.
fn signed_in() -> Model {
    Model { account: account::State::signed_in("grace"), me: Some(fake::me()), ..Model::default() }
}

/// Starts the program on the home screen, with its initial requests still unanswered.
fn at_home() -> Harness<Instructor> {
    Harness::new(signed_in(), HomeScreen::default(), NOW)
}

/// Starts the program on the home screen and answers all its initial requests.
fn settled(fake: &mut Fake) -> Harness<Instructor> {
    let mut program = at_home();
    program.settle(|effect| fake.answer(effect));
    program
}

/// Answers all pending requests, passing each response through `alter` first.
fn settle_altered(program: &mut Harness<Instructor>, fake: &mut Fake, alter: impl Fn(&mut Message)) {
    program.settle(|effect| {
        let mut messages = fake.answer(effect)?;
        for message in &mut messages {
            alter(message);
        }
        Some(messages)
    });
}

/// Starts the program against a fake cluster with sample data, and presses the given keys.
fn start_and_press(pressed: &str) -> (Harness<Instructor>, Fake) {
    let mut fake = Fake::new(Scenario::Busy);
    let mut program = settled(&mut fake);
    keys(&mut program, &mut fake, pressed);
    (program, fake)
}

/// Presses each of the space-separated keys, answering all pending requests after each one.
fn keys(program: &mut Harness<Instructor>, fake: &mut Fake, keys: &str) {
    for key in keys.split_whitespace() {
        program.keys(key);
        program.settle(|effect| fake.answer(effect));
    }
}

/// Clicks the first place on the screen that shows `text`.
fn click_on(program: &mut Harness<Instructor>, text: &str) {
    let screen = program.screen();
    let found = (0..).zip(screen.lines()).find_map(|(row, line)| Some((row, line[..line.find(text)?].chars().count())));
    let (row, column) = found.unwrap_or_else(|| panic!("`{text}` is not on the screen:\n{screen}"));
    program.click(u16::try_from(column).unwrap(), row);
}

/// Types each text, and presses tab after it.
fn fill(program: &mut Harness<Instructor>, texts: &[&str]) {
    for text in texts {
        program.type_text(text);
        program.keys("tab");
    }
}
