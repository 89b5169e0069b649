//! The page that builds an assignment or a quiz.
//!
//! `blueprint` loads everything that the assignment consists of, `outline` lists its parts, and `screen` shows them beside
//! the student's view. Each part has a form, which saves it at once.

pub mod blueprint;
mod criterion;
pub mod io_tests;
pub mod keys;
mod outline;
mod picker;
pub mod question;
pub mod quiz;
mod screen;
mod slots;
mod test_form;

pub use outline::Part;
pub use screen::BuilderScreen;
