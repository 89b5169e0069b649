//! A course's materials, and the modules that order them.

pub mod args;
pub mod command;
pub mod keys;
pub mod module_args;
pub mod openings;
pub mod screen;
