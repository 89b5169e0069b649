//! Who grades which students.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
