//! The academic terms that all courses share.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
