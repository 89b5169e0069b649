//! Work that was sent after an assignment closed, which staff accept or decline.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
