//! A copy of the courses' materials in a directory.

pub mod args;
pub mod command;
