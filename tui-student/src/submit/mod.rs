//! Submitting work, and queuing it while the server is unreachable.

pub mod args;
pub mod command;
mod delivered;
mod delivery;
mod file_warning;
pub mod files;
pub mod keys;
pub mod outbox;
pub mod screen;
pub mod sending;
#[cfg(test)]
pub mod tests;
