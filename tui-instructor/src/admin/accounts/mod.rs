//! The server's user accounts.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
