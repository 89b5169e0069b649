//! A course's assignments.

pub mod args;
pub mod command;
pub mod keys;
pub mod list;
pub mod screen;
