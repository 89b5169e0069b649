//! The error type for search indexes.

use std::path::PathBuf;

/// An error while opening, updating or searching an index.
#[derive(Debug, thiserror::Error)]
pub enum SearchError {
    /// The index could not be opened.
    #[error(
        "the search index in {path} cannot be opened ({source}); delete the directory and start again, and it is built \
         again"
    )]
    Open {
        /// The index's directory.
        path: PathBuf,
        /// The underlying tantivy error.
        source: tantivy::TantivyError,
    },
    /// The index directory could not be created or cleared.
    #[error("the search index in {path} cannot be written: {source}")]
    Directory {
        /// The index's directory.
        path: PathBuf,
        /// The underlying I/O error.
        source: std::io::Error,
    },
    /// An update or search failed in tantivy.
    #[error("the search index failed: {0}")]
    Index(#[from] tantivy::TantivyError),
    /// The caller tried to index staff-only material, which students must never see.
    #[error("{material} is for staff alone and does not belong in the index that answers students")]
    StaffOnly {
        /// The material's id.
        material: String,
    },
    /// The index's stored data is corrupt.
    #[error("the search index is damaged ({0}); delete the index and start again")]
    Damaged(String),
}

impl SearchError {
    /// Returns true if the index couldn't be opened only because another writer holds its lock.
    pub fn is_in_use(&self) -> bool {
        matches!(self, Self::Open { source: tantivy::TantivyError::LockFailure(..), .. })
    }
}
