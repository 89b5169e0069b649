//! Points for attending a class.

pub mod args;
pub mod command;
pub mod keys;
pub mod meeting;
pub mod screen;
