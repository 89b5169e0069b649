//! Full-text search that finds the passages of course material relevant to a question. Start with `Index`, which
//! indexes `Material` and returns ranked `Passage` values.
//!
//! ```text
//! Material (sections, pages) ──► chunks ──► tantivy, one index a node, on disk
//! question ──► words, corrected and weighed ──► 20 candidates that the asker may see ──► 5 passages, at most 2 of a section
//!                                                  (the caller can add their similarity in meaning)
//! ```
//!
//! The [`catalogue`] is a separate index for keyword search.
//!
//! Invariants:
//! - A passage's text is copied verbatim from the material, page by page ([`Part`]), so quotations are exact.
//! - Access control is part of the query, not a filter on its results. Passages that belong to another course or aren't
//!   released yet are never scored, counted or read.
//! - Staff-only material is never indexed. [`Index::apply`] rejects it.
//! - The index is derived data and can be deleted at any time. [`Index::position`] reports how far indexing has
//!   progressed.
//! - There is no query syntax, so any text is a valid question.

mod candidates;
pub mod catalogue;
mod chunk;
mod error;
mod fence;
mod files;
mod fit;
mod index;
mod lookup;
mod material;
mod merging;
mod passage;
mod query;
mod rank;
mod schema;
mod sentences;
mod similarity;
mod spelling;
mod subject;
mod symbols;
mod synonyms;
mod terms;
#[cfg(test)]
mod tests;
mod tokenizer;

pub use candidates::{Candidates, MAX_RESULTS, pieces};
pub use chunk::{Chunk, OVERLAP_WORDS, Part, TARGET_WORDS, chunks};
pub use error::SearchError;
pub use fence::{FenceTracker, LineKind};
pub use files::{WRITER_BYTES, is_writer_thread};
pub use index::{Change, Index};
pub use material::{Audience, Material, Page, Section};
pub use passage::Passage;
pub use query::{Asker, MAX_CANDIDATES};
pub use sentences::{is_code, sentences};
pub use similarity::question_similarity;
pub use subject::Subject;
pub use terms::subject_stems;
pub use tokenizer::{content_words, stemmed, without_accents};
