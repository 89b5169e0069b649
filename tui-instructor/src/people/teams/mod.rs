//! Teams of students who submit work together.

pub mod args;
pub mod command;
pub mod keys;
pub mod latecomers;
pub mod screen;
