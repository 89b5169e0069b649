//! The academic terms that all courses share.

pub mod args;
mod columns;
pub mod command;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_frontend::session::All;
use lectern_proto::v1::{self};

pub type Terms = All<v1::ListTermsRequest>;

/// Deletes the term with this name or id.
fn delete(term: &str) -> v1::DeleteTermRequest {
    v1::DeleteTermRequest { term: term.to_owned() }
}
