//! Automatic tests of students' programs.

pub mod approval;
pub mod args;
pub mod command;
pub mod keys;
pub mod rerun;
pub mod results;
pub mod screen;
pub mod trial;
