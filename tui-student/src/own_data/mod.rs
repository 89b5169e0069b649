//! A copy of everything that the server stores about the student.

pub mod args;
pub mod command;
