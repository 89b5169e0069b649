//! The academic terms that all courses share.

pub mod args;
mod columns;
pub mod command;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_frontend::session::All;
use lectern_proto::v1;

pub type Terms = All<v1::ListTermsRequest>;
