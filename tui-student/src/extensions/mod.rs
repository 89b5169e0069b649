//! Asking for more time.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;
