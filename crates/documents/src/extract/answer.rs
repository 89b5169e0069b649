//! The JSON lines that the child process sends to its parent. Both processes use the same version of this module, so the
//! format can change between versions.

use serde::{Deserialize, Serialize};

use crate::extract::ExtractError;

/// One line of the child's output.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged, deny_unknown_fields)]
pub enum Answer {
    /// The next page.
    Page {
        /// The page number, counted from 1 without gaps.
        page: u32,
        /// The page's sanitised text.
        text: String,
    },
    /// The final line if extraction succeeded.
    End {
        /// A summary of the extraction.
        end: End,
    },
    /// The final line if extraction failed.
    Failed {
        /// The reason for the failure.
        failed: Failure,
    },
}

/// The summary of a successful extraction.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct End {
    /// The number of pages sent.
    pub pages: u32,
}

/// The reason why the child could not read a document.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failure {
    /// The machine-readable category.
    pub kind: FailureKind,
    /// A human-readable description.
    pub detail: String,
}

/// The failures that the child can report itself, as opposed to crashes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FailureKind {
    /// The file has no PDF header.
    NotAPdf,
    /// The document requires a password.
    Encrypted,
    /// The document cannot be parsed, or none of its pages can.
    Damaged,
    /// The file cannot be opened.
    Unreadable,
    /// The document declares more pages than the limit allows.
    TooLarge,
    /// The page to draw doesn't exist. The detail is the number of pages.
    NoSuchPage,
    /// The child could not set its resource limits.
    Limits,
    /// The child could not write its output, because the process that reads the output has gone away.
    Output,
}

impl Answer {
    /// Creates the final line for a document with `pages` pages.
    pub fn end(pages: u32) -> Self {
        Self::End { end: End { pages } }
    }
}

impl Failure {
    /// Converts this failure into the error that the caller receives. `file` is the file that could not be read.
    pub fn into_error(self, file: &std::path::Path) -> ExtractError {
        match self.kind {
            FailureKind::NotAPdf => ExtractError::NotAPdf,
            FailureKind::Encrypted => ExtractError::Encrypted,
            FailureKind::Damaged => ExtractError::Damaged { detail: self.detail },
            FailureKind::Unreadable => {
                ExtractError::Unreadable { path: file.to_owned(), source: std::io::Error::other(self.detail) }
            }
            FailureKind::TooLarge => ExtractError::TooLarge { detail: self.detail },
            FailureKind::NoSuchPage => ExtractError::NoSuchPage { pages: self.detail.parse().unwrap_or(0) },
            FailureKind::Limits | FailureKind::Output => ExtractError::Helper { detail: self.detail },
        }
    }
}
