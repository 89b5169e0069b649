//! Students' requests for a regrade.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
