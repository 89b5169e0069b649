//! A course's sections.

pub mod args;
pub mod command;
