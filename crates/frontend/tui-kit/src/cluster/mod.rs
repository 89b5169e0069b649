//! The cluster dashboard of the student and instructor programs: a health indicator in the title line, and a panel that
//! docks beside any screen.
//!
//! `poll` gets the status, `health` interprets one response, `history` collects the responses, and `panel` draws
//! them. Nodes are called "servers" in the text shown to students and staff.

mod handover;
pub(crate) mod health;
pub(crate) mod history;
pub(crate) mod panel;
pub(crate) mod poll;
#[cfg(test)]
mod tests;

pub use handover::{Handover, Samples};
pub use history::{Event, election_ms};
