//! Saved comments, which graders reuse.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
