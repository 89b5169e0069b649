//! The error type for text extraction.

use std::path::PathBuf;
use std::time::Duration;

/// The reason why no text could be extracted from a file. Each message says what happened and what the user can do.
#[derive(Debug, thiserror::Error)]
pub enum ExtractError {
    /// The file has no PDF header.
    #[error("this is not a PDF file; upload the PDF itself, or attach the file as it is")]
    NotAPdf,
    /// The document requires a password.
    #[error("the document is protected by a password; save it without one and upload it again")]
    Encrypted,
    /// The parser gave up, panicked or crashed, or none of the pages could be read.
    #[error("the document is damaged ({detail}); print it to a new PDF and upload that")]
    Damaged {
        /// The parser's error message, for troubleshooting.
        detail: String,
    },
    /// Reading the file took longer than [`Limits::wall`](crate::extract::Limits::wall) or
    /// [`Limits::cpu_seconds`](crate::extract::Limits::cpu_seconds) allows.
    #[error("reading the document was stopped after {:.1} s; split it or print it to a new PDF", after.as_secs_f64())]
    TimedOut {
        /// How long the child process ran.
        after: Duration,
    },
    /// The file exceeds the limit on memory, pages or extracted text.
    #[error("the document is too large to read ({detail}); split it into smaller files")]
    TooLarge {
        /// Which limit was exceeded.
        detail: String,
    },
    /// The page to draw doesn't exist.
    #[error("there is no such page; the last one is {pages}")]
    NoSuchPage {
        /// The number of pages.
        pages: u32,
    },
    /// The program `lectern-extract` is missing or not executable.
    #[error("{path} is missing or cannot be run ({source}); install lectern-extract beside the server")]
    HelperMissing {
        /// The path where the program was expected.
        path: PathBuf,
        /// The underlying I/O error.
        source: std::io::Error,
    },
    /// The file cannot be opened.
    #[error("cannot read {path} ({source})")]
    Unreadable {
        /// The path of the file.
        path: PathBuf,
        /// The underlying I/O error.
        source: std::io::Error,
    },
    /// The child process could not be run, or its output was invalid. The file is not at fault, so a retry may help.
    #[error("the document reader did not run as it should ({detail}); try again, and report it if it persists")]
    Helper {
        /// A description of the error.
        detail: String,
    },
}
