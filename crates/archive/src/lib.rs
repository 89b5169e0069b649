//! Exports a course to an archive file, and reads it back for import.
//!
//! Start with `Course`, which holds an archive's contents. `Writer` writes an archive, `Archive` reads and verifies
//! one, and `Shift` moves a course's dates to a new term.
//!
//! An archive is a zip file:
//!
//! ```text
//! course.json  groups.json  policy.json  modules.json  …   one file a kind, left out where there are none
//! files/9f2c…                                              the files themselves, each once, by their BLAKE3 digest
//! record/…                                                 people, work and grades, kept and never read again
//! manifest.json                                            format, version, and size and digest of all of them
//! ```
//!
//! * Output is deterministic: an archive doesn't record when or where it was created.
//! * References use slugs (or positions, for modules) instead of ids, so an archive works in any cluster.
//! * Input is untrusted. [`Archive::open`] verifies every file against the manifest and the size limits. It only
//!   succeeds if the [`Course`] is complete and all of its references resolve.
//! * Files are streamed. Only the course's JSON is held in memory.
//!
//! To add a new kind of content, add a struct in `kinds.rs` and a line in `course.rs`. Older releases reject an archive
//! that contains an unknown kind.
//!
//! The caller provides the readers and writers. This crate doesn't use the clock or the network.

pub mod canvas;
mod check;
mod contract;
mod course;
mod kinds;
mod late_rule;
mod manifest;
mod read;
mod shift;
mod values;
mod write;

pub use course::{Course, KINDS};
pub use kinds::{
    About, Announcement, Assignment, Column, Comment, Group, Item, LatePolicy, Level, Material, Module, Moved,
    Override, Policy, Quiz, Rubric, Section, StoredFile, TeamSet, Units,
};
pub use manifest::{FORMAT, VERSION};
pub use read::Archive;
pub use shift::{Shift, first_date};
pub use write::Writer;

/// An error while reading or writing an archive.
#[derive(Debug, thiserror::Error)]
pub enum Problem {
    /// The content is invalid or doesn't match the manifest.
    #[error("{place}: {message}")]
    Bad {
        /// Where the problem is: a file in the archive, and possibly an entry in that file.
        place: String,
        /// A description of the problem, with advice if there is any.
        message: String,
    },
    /// The underlying reader or writer failed.
    #[error(transparent)]
    Io(#[from] std::io::Error),
}

impl Problem {
    pub(crate) fn new(location: impl Into<String>, message: impl Into<String>) -> Self {
        Self::Bad { place: location.into(), message: message.into() }
    }
}

/// The result of functions in this crate.
pub type Result<T> = std::result::Result<T, Problem>;
