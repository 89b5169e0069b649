//! How well students know each topic.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
