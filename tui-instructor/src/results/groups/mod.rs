//! Assignment groups, with their weights and drop rules.

pub mod args;
pub mod command;
pub mod form;
pub mod keys;
pub mod screen;
