//! Changes to many grades at once: imports and curves, and undoing them.

pub mod args;
pub mod command;
pub mod criteria;
pub mod grade_file;
pub mod keys;
pub mod screen;
