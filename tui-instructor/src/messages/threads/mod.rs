//! Reading, answering and moderating a course's threads.

pub mod args;
pub mod command;
