//! A running quiz or exam.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
