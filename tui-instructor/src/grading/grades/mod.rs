//! Setting, posting and explaining single grades.

pub mod args;
pub mod command;
mod mark;
