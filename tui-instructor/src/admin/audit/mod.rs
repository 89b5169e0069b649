//! Who changed what, and who read whose work.

pub mod accesses;
pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
