//! A course's question bank.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
