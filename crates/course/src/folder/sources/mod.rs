//! Assignments whose files stay in a directory of the repository, which their `source` setting names.
//!
//! `declaration.rs` parses the settings, `places.rs` knows where all sources keep their files, and `roles.rs` decides
//! who gets a file. `read/sources.rs` puts them together.

mod declaration;
mod nesting;
mod places;
mod roles;

pub(super) use declaration::{Declaration, SETTINGS, SolutionPath, Withhold};
pub(super) use nesting::{BESIDE, common_directory, nest};
pub(super) use places::{Places, is_within};
pub(super) use roles::Role;

use std::collections::BTreeMap;

use super::Folder;
use crate::kinds::{Checker, StoredFile};
use crate::merge::Difference;
use crate::parts::{Kind, PartId, Parts};

const STAMP_PREFIX: &str = "source-";
const STAMP_SUFFIX: &str = ".zip";
const STAMP_DIGITS: usize = 16;

/// The files of an assignment that has a `source`. Their names are those in a student's folder.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct AssignmentSource {
    /// The directory in the course folder.
    pub path: String,
    /// The README, if it is the task.
    pub readme: Option<String>,
    /// The command that builds the project.
    pub build: Option<String>,
    /// The command that runs the tests.
    pub run: Option<String>,
    /// The files that students get.
    pub starter: Vec<StoredFile>,
    /// The files that only the tests get. They replace starter files of the same name.
    pub withheld: Vec<StoredFile>,
    /// The files that turn the starter code into the solution.
    pub solution: Vec<StoredFile>,
    /// The files that nobody gets.
    pub left_out: Vec<String>,
    /// The data files among those that a test mentions. They are named as `withhold` would name them.
    pub missed: Vec<String>,
    /// True if students can run the tests that are among their starter files.
    pub is_public: bool,
}

impl AssignmentSource {
    /// Returns the files of the graded tests.
    pub fn tests(&self) -> Vec<StoredFile> {
        overlay(&self.starter, &self.withheld)
    }

    /// Returns the files that a student with the solution would submit.
    pub fn solved_work(&self) -> Vec<StoredFile> {
        overlay(&self.starter, &self.solution)
    }

    /// Returns the file that stands for the tests when courses are compared.
    ///
    /// The uploaded tests hold the results of the solution's run, so they can't be compared with the folder. Instead,
    /// their zip file is named after a digest of everything that went into them.
    pub fn stamp(&self) -> StoredFile {
        let inputs = (&self.build, &self.run, &self.starter, &self.withheld, &self.solution, self.is_public);
        let digest = blake3::hash(serde_json::json!(inputs).to_string().as_bytes()).to_hex();
        stamp_named(&format!("{STAMP_PREFIX}{}{STAMP_SUFFIX}", &digest[..STAMP_DIGITS]))
    }
}

fn overlay(below: &[StoredFile], above: &[StoredFile]) -> Vec<StoredFile> {
    let by_name: BTreeMap<&String, &StoredFile> = below.iter().chain(above).map(|file| (&file.name, file)).collect();
    by_name.into_values().cloned().collect()
}

fn stamp_named(name: &str) -> StoredFile {
    StoredFile::of(name, name.as_bytes())
}

/// Returns the [stamp](AssignmentSource::stamp) of uploaded tests, if the name of their zip file is one.
pub fn parse_stamp(name: &str) -> Option<StoredFile> {
    let digits = name.strip_circumfix(STAMP_PREFIX, STAMP_SUFFIX)?;
    let is_digest = digits.len() == STAMP_DIGITS && digits.bytes().all(|byte| byte.is_ascii_hexdigit());
    is_digest.then(|| stamp_named(name))
}

impl Checker {
    /// Returns true if these tests are only the stamp of a source.
    pub fn is_from_source(&self) -> bool {
        matches!(&self.tests[..], [only] if parse_stamp(&only.name).as_ref() == Some(only))
    }
}

impl Folder {
    /// Returns the sources, by their assignments' keys.
    pub fn sources(&self) -> &BTreeMap<String, AssignmentSource> {
        &self.layout.sources
    }

    /// Returns true if a path is in a source, a solution or a source's hidden tests, or is a source's README.
    pub fn is_in_source(&self, path: &str) -> bool {
        self.layout.places.contains(path)
    }
}

/// Returns true if taking the server's side of a difference would have to change one of the `sources`. `live` is the
/// server's course.
pub fn would_change_source(
    sources: &BTreeMap<String, AssignmentSource>,
    difference: &Difference,
    live: &Parts,
) -> bool {
    let PartId { kind, key } = &difference.part;
    let Some(source) = sources.get(key) else { return false };

    match (kind, difference.field()) {
        (Kind::Assignment, Some("description")) => source.readme.is_some(),
        (Kind::Assignment, Some("attachments")) | (Kind::Checker, Some("tests" | "public")) => true,
        // The tests of a deleted assignment go with its `task.md`.
        (Kind::Checker, None) => live.of_kind(Kind::Assignment).any(|part| part.id.key == *key),
        _ => false,
    }
}

#[cfg(test)]
mod tests;
