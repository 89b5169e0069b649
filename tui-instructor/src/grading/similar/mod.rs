//! The `similar` subcommands, which export submissions for the JPlag plagiarism detector and show the similar passages
//! that it finds.
//!
//! The server stores nothing about a comparison until a staff member opens a case. However, these commands fetch the
//! submissions, and the server records those reads as usual.

pub mod args;
pub mod command;
mod compare;
mod export;
mod identical;
mod jplag;
pub mod keys;
mod layout;
mod pairs;
mod readable;
mod report;
pub mod screen;
#[cfg(test)]
pub mod tests;
mod work;

pub use compare::{CompareOptions, Comparison, ListedPair};
pub use pairs::{PairDetails, Passages, case_request, describe_range, percent};
pub use report::{LineRange, Passage};
