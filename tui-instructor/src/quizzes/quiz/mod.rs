//! Quizzes: their settings, results and regrades.

pub mod args;
pub mod command;
pub mod form;
pub mod keys;
pub mod screen;
