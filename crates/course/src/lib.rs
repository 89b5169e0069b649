//! A course as files: a folder that people edit, and an archive of that folder.
//!
//! Start with [`Course`], which holds a course's contents and rules.
//!
//! * [`folder`] reads and writes a course as a folder. docs/reference/course-folder.md describes the format.
//! * [`Writer`] and [`Archive`] write and read that folder as a zip file, with a manifest of digests.
//! * [`Parts`] is a course as a flat list, which [`merge`] compares with another course and with their [`Base`].
//! * [`settings`] declares the settings that flags, forms and the folder share.
//! * [`Shift`] moves a course's dates to a new term.
//!
//! Output is deterministic. References use keys instead of ids, so a course works in any cluster. Input is untrusted:
//! reading succeeds only if the course is valid and all of its references resolve.
//!
//! This crate doesn't use the clock or the network.

mod base;
pub mod canvas;
mod check;
mod contract;
mod course;
pub mod folder;
mod keys;
mod kinds;
mod last_sync;
mod late_rule;
mod manifest;
pub mod merge;
mod normalize;
mod parts;
pub mod questions;
mod read;
mod refusals;
mod renames;
pub mod settings;
mod shift;
#[cfg(test)]
mod testing;
mod values;
mod write;

pub use base::{Base, Ids, Uncommitted};
pub use check::{MAX_TITLE_BYTES, course as check};
pub use course::Course;
pub use keys::{MAX_SLUG_CHARS, ServerIds, match_keys, slugify, title_from};
pub use kinds::{
    About, Announcement, Assignment, Checker, Column, Comment, Group, Item, LatePolicy, Level, Material, Module, Moved,
    Override, Policy, Quiz, Rubric, Section, StoredFile, TeamSet, Units,
};
pub use last_sync::LastSync;
pub use manifest::{FORMAT, VERSION};
pub use normalize::normalize;
pub use parts::{Fault, Fields, Kind, NEW_ACCESS_CODE, Part, PartId, Parts, VARIANT_OF};
pub use read::Archive;
pub use renames::{Rename, renames};
pub use shift::{Shift, first_date};
pub use write::Writer;

pub use lectern_proto::NEVER;

/// An error while reading or writing a folder or an archive.
#[derive(Debug, thiserror::Error)]
pub enum Problem {
    /// The content is invalid or doesn't match the manifest.
    #[error("{place}: {message}")]
    Bad {
        /// Where the problem is: a file and possibly a line, or a part of the course.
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

impl From<Fault> for Problem {
    fn from(fault: Fault) -> Self {
        Self::new(fault.part.to_string(), fault.message)
    }
}

/// The result of functions in this crate.
pub type Result<T> = std::result::Result<T, Problem>;
