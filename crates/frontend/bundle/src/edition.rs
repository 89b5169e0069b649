//! The releases whose rules a project's tests can follow.
//!
//! The rules choose the commands and the restored files whenever a bundle is read. The tests' names and total depend on
//! them, so a bundle keeps the rules that it was set with.

use std::io::{Read, Seek};

use zip::ZipArchive;

/// What release 0.6 took for source code. Stored tests depend on this list, so it never changes.
const SOURCES_OF_0_6: &str = "c cc cpp cs cxx go h hpp hs java js kt ml php pl py rb rs scala sh swift ts";

/// The release whose rules apply.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Edition {
    /// Only the exact spelling of a command selects its recipe. A plan that names no rules has these.
    #[default]
    V0_6,
    /// A command keeps its recipe with any arguments, and a test program can have any extension.
    V0_7,
    /// A project's own scores count first, and hand-written tests are graded by the lines of the solution's run.
    V0_8,
}

impl Edition {
    /// The rules of new tests.
    pub const NEWEST: Self = Self::V0_8;
    pub(crate) const ALL: [Self; 3] = [Self::V0_6, Self::V0_7, Self::V0_8];

    /// Returns the name in a plan.
    pub fn name(self) -> &'static str {
        match self {
            Self::V0_6 => "0.6",
            Self::V0_7 => "0.7",
            Self::V0_8 => "0.8",
        }
    }

    /// Returns the name of an empty entry for the bundle's zip file. Older runners refuse any path that has a `.` as a
    /// part, and quote it in their error.
    pub(crate) fn runner_guard(self) -> &'static str {
        match self {
            Self::V0_6 => "./These tests need lectern-runner 0.6 or later",
            Self::V0_7 => "./These tests need lectern-runner 0.7 or later",
            Self::V0_8 => "./These tests need lectern-runner 0.8 or later",
        }
    }

    /// Returns the release that an uploaded zip file asks for, if it stops older runners.
    pub fn of_zip(zip: impl Read + Seek) -> Option<Self> {
        let archive = ZipArchive::new(zip).ok()?;
        let has_entry = |guard: &str| archive.file_names_raw().any(|name| name.ends_with(guard.as_bytes()));
        Self::ALL.into_iter().find(|edition| has_entry(edition.runner_guard()))
    }

    /// Returns true if a file is in a programming language that this release knows.
    pub fn is_code(self, path: &str) -> bool {
        match self {
            Self::V0_6 => path.rsplit_once('.').is_some_and(|(_, end)| SOURCES_OF_0_6.split(' ').any(|it| it == end)),
            Self::V0_7 | Self::V0_8 => lectern_text::languages::is_code(path),
        }
    }
}
