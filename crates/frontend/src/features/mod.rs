//! The features that several programs have, by subject: their queries, subcommands, wording and JSON. It has no
//! full-screen interface.

pub mod account;
pub mod checks;
pub mod cluster;
pub mod courses;
pub mod coursework;
pub mod deadlines;
pub mod grading;
pub mod json;
pub mod messages;
pub mod quizzes;
