//! Lets staff see an assignment or take a quiz as a student. It happens on this computer, and nothing is saved.

mod attempt;
pub mod command;
pub mod page;
mod screen;

pub use screen::REHEARSAL_SCOPE;

use crate::app::Cx;
use crate::assignments::blueprint::Blueprint;

/// Starts a quiz with a new draw, or shows any other assignment's page.
pub fn open(blueprint: &Blueprint, cx: &mut Cx<'_>) {
    if blueprint.quiz.is_some() {
        cx.push(screen::RehearsalScreen::new(blueprint, cx.now_ms));
    } else {
        cx.push(page::PageScreen::new(blueprint.clone()));
    }
}
