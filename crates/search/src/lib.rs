//! Finding the passages of a course's material that a question is about.
//!
//! ```text
//! Material (sections, pages) ──► chunks ──► tantivy, one index a node, on disk
//! question ──► words, corrected and weighed ──► 20 candidates that the asker may see ──► 5 passages, at most 2 of a section
//!                                                  (the caller can add their similarity in meaning)
//! ```
//!
//! The [`catalogue`], an index of its own, finds text that contains typed words.
//!
//! Invariants
//! - A passage's text is cut out of the material's pages unchanged, page by page ([`Part`]): what is quoted is there.
//! - Who may see what is part of the query, not of what is done with its results: a passage of another course, or one
//!   that is not released at the asker's moment, is never scored, counted or read.
//! - What no student ever sees is not in the index at all: [`Index::apply`] refuses it.
//! - The index is derived. It can be deleted at any time; [`Index::position`] says up to where it was fed.
//! - A question is never parsed: any text is a question.

mod alike;
mod candidates;
pub mod catalogue;
mod chunk;
mod error;
mod files;
mod index;
#[cfg(test)]
mod index_tests;
mod material;
mod merging;
mod passage;
mod query;
mod rank;
mod same;
mod schema;
mod sentences;
mod spelling;
mod words;

pub use candidates::{Candidates, KEPT, pieces};
pub use chunk::{Chunk, OVERLAP_WORDS, Part, TARGET_WORDS, chunks};
pub use error::SearchError;
pub use files::{WRITER_BYTES, is_writing};
pub use index::{Change, Index};
pub use material::{Audience, Material, Page, Section};
pub use passage::Passage;
pub use query::{Asker, CANDIDATES};
pub use same::sameness;
pub use sentences::sentences;
pub use words::{content_words, stemmed, without_accents};
