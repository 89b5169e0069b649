//! Contracts: the autograders that courses bring, each as its own system documents it.

mod autolab;
mod classroom;
mod gradescope;
mod reports;
mod size;

use std::path::Path;

use lectern_cli::{Error, Result};

use crate::beneath::Folder;
use crate::check::{Stage, Work};
use crate::{Outcome, State};

/// The largest list of tests that is read.
const MOST_OF_A_TEXT: u64 = 1 << 20;

/// The parsed value, or why it cannot be read.
type Parsed<T> = std::result::Result<T, String>;

/// The contract of a bundle: how its tests are run, and where their scores are.
#[derive(Clone, Debug, PartialEq)]
pub enum Contract {
    /// `run_autograder` writes `results.json`, or a report of another tool.
    Gradescope,
    /// A list of commands in `autograding.json` or `classroom.yml`.
    Classroom(classroom::Tests),
    /// `make` prints the scores.
    Autolab(autolab::Lab),
}

impl Contract {
    /// Finds the contract of a folder.
    pub(crate) fn find(folder: &Path) -> Result<Option<Self>> {
        let open = Folder::open(folder).map_err(|error| Error::io(folder, error))?;
        if open.file(gradescope::PROGRAM).is_ok() {
            return Ok(Some(Self::Gradescope));
        }
        if let Some(tests) = classroom::Tests::find(&open)? {
            return Ok(Some(Self::Classroom(tests)));
        }
        Ok(autolab::Lab::find(&open)?.map(Self::Autolab))
    }

    /// Returns the name for scripts.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Gradescope => "gradescope",
            Self::Classroom(_) => "github-classroom",
            Self::Autolab(_) => "autolab",
        }
    }

    /// Tells whether students' code can neither read the tests nor write the result. `starts_students`: the bundle starts their
    /// programs with `lectern-check student`.
    pub(crate) fn is_protected(&self, starts_students: bool) -> bool {
        match self {
            Self::Gradescope | Self::Autolab(_) => starts_students,
            Self::Classroom(tests) => tests.are_protected(),
        }
    }

    /// Returns the shell commands that start the tests. They may name scripts of the bundle.
    pub(crate) fn commands(&self) -> Vec<String> {
        match self {
            Self::Gradescope => vec![format!("./{}", gradescope::PROGRAM)],
            Self::Classroom(tests) => tests.commands(),
            Self::Autolab(_) => vec![format!("make -f {}", autolab::MAKEFILE)],
        }
    }

    /// Tells whether a run sees the bundle in `/autograder/source`.
    pub(crate) fn shows_tests(&self) -> bool {
        *self == Self::Gradescope
    }

    /// Puts the contract's own files into a new environment.
    pub(crate) fn install(&self, autograder: &Path, state: &State) -> Result<()> {
        if *self == Self::Gradescope { gradescope::install(autograder, state) } else { Ok(()) }
    }

    /// Puts files beside a submission.
    pub(crate) fn prepare(&self, stage: &Stage, work: &Work) -> Result<()> {
        match self {
            Self::Gradescope => gradescope::prepare(stage, work),
            Self::Classroom(tests) => tests.prepare(stage),
            Self::Autolab(lab) => lab.prepare(stage),
        }
    }

    /// Runs the tests.
    pub(crate) fn check(&self, stage: &Stage) -> Result<Outcome> {
        match self {
            Self::Gradescope => gradescope::check(stage),
            Self::Classroom(tests) => tests.check(stage),
            Self::Autolab(lab) => lab.check(stage),
        }
    }
}

/// Reads a text of a bundle, if it is there.
fn read(bundle: &Folder, name: &str) -> Result<Option<String>> {
    let bytes = bundle.read(name, MOST_OF_A_TEXT).map_err(|error| Error::io(name, error))?;
    Ok(bytes.map(|bytes| String::from_utf8_lossy(&bytes).into_owned()))
}
