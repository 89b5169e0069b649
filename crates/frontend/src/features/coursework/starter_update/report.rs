//! Tells the student what an update did to their folder.

use std::collections::BTreeMap;
use std::path::Path;

use lectern_client::NEW_VERSIONS_DIR;
use serde_json::{Value, json};

use super::REMOVED_DIR;
use crate::features::coursework::folder::join_names;

/// How the owner of a git clone gets corrected starter files.
const PULL_ADVICE: &str = "It is a git clone. To merge corrected starter files: git pull --no-rebase origin starter";

/// What happened to a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The student's file stays, and the starter's version waits in [`NEW_VERSIONS_DIR`].
    Kept,
    /// An untouched file was replaced with its new version.
    Updated,
    /// The folder lacked the file.
    Added,
    /// An untouched file was moved into [`NEW_VERSIONS_DIR`], because it is no longer a starter file.
    Removed,
    /// A file stays, although it is no longer a starter file.
    Withdrawn,
    /// The student had edited an earlier new version, which got this name.
    SetAside,
}

/// The result of updating a working folder.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// The files that changed or need the student's attention, by name.
    pub outcomes: BTreeMap<String, Outcome>,
    /// The names of the files in attached archives.
    pub unpacked: Vec<String>,
    /// A message for each archive that could not be unpacked.
    pub problems: Vec<String>,
    /// True if this update made the folder a working folder.
    pub is_new_folder: bool,
    /// True if the folder is a git clone, and so was left alone.
    pub is_clone: bool,
}

impl Report {
    /// Returns the names of the files with this outcome.
    pub fn names(&self, outcome: Outcome) -> Vec<String> {
        self.outcomes.iter().filter(|(_, it)| **it == outcome).map(|(name, _)| name.clone()).collect()
    }

    /// Returns a line for each kind of change, most important first. `folder` is the path to show for the folder.
    pub fn lines(&self, folder: &Path) -> Vec<String> {
        if self.is_clone {
            return vec![PULL_ADVICE.into()];
        }

        let new_versions = folder.join(NEW_VERSIONS_DIR);
        let describe = |outcome: Outcome| {
            let names = self.names(outcome);
            if names.is_empty() || (outcome == Outcome::Added && self.is_new_folder) {
                return None;
            }
            let (version, no_longer) = match names.len() {
                1 => ("version is", "is no longer a starter file"),
                _ => ("versions are", "are no longer starter files"),
            };
            let names = join_names(names.into_iter());
            Some(match outcome {
                Outcome::Kept => format!(
                    "Kept your {names}. The staff's {version} in {}. Copy what you need, then delete that folder.",
                    new_versions.display()
                ),
                Outcome::Updated => format!("Updated {names}, which you hadn't edited."),
                Outcome::Added => format!("Added {names} from the starter files."),
                Outcome::Removed => {
                    format!("Moved {names}, which {no_longer}, to {}.", new_versions.join(REMOVED_DIR).display())
                }
                Outcome::SetAside => {
                    format!("Your edits to the staff's earlier version are in {names}. Save them first.")
                }
                Outcome::Withdrawn => format!("Kept {names}, which {no_longer}."),
            })
        };
        let order =
            [Outcome::Kept, Outcome::SetAside, Outcome::Updated, Outcome::Added, Outcome::Removed, Outcome::Withdrawn];
        self.problems.iter().cloned().chain(order.into_iter().filter_map(describe)).collect()
    }

    /// Converts the outcomes to JSON.
    pub fn json(&self) -> Value {
        json!({
            "added": self.names(Outcome::Added), "updated": self.names(Outcome::Updated),
            "kept": self.names(Outcome::Kept), "removed": self.names(Outcome::Removed),
            "withdrawn": self.names(Outcome::Withdrawn),
        })
    }
}
