//! Handlers for commands and queries, with one module per subject.

pub mod admin;
pub mod checks;
pub mod course;
pub mod coursework;
pub mod deadlines;
pub mod grading;
pub mod messages;
pub mod people;
pub mod quizzes;
pub mod results;
