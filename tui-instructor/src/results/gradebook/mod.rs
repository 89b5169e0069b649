//! The gradebook and its exports.

pub mod args;
pub mod command;
pub mod fill;
pub mod keys;
pub mod screen;
pub mod statistics;
