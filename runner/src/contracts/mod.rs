//! The supported autograder formats, called contracts: Gradescope, GitHub Classroom, Autolab, unit tests in
//! Python, Java and C, and a project's own test command. Each follows the documentation of the original system.
//!
//! An unsupported step that could affect the score is refused, because skipping it would give a plausible, wrong grade.
//!
//! Start reading at [`Contract`]. `bundle.rs` detects it, and `workspace.rs` runs its steps.

pub(crate) mod autolab;
pub(crate) mod bundle;
mod c;
mod classroom;
pub(crate) mod compiler_errors;
pub(crate) mod doctests;
pub(crate) mod expected;
mod gradescope;
mod gradescope_results;
mod helper;
pub(crate) mod history;
pub(crate) mod ignored_edits;
pub(crate) mod java;
pub(crate) mod junit;
pub(crate) mod needs;
pub(crate) mod project;
pub(crate) mod pytest;
mod pytest_batch;
pub(crate) mod redaction;
mod reports;
mod size;
pub(crate) mod student_files;
pub(crate) mod unit_tests;
pub(crate) mod wanted;
pub(crate) mod workspace;

use std::path::Path;

use lectern_frontend::bundle::classroom::parse_yaml;
use lectern_frontend::bundle::discovery::Framework;
use lectern_frontend::bundle::project::Project;
use lectern_frontend::bundle::protection::Judge;
use lectern_frontend::session::{Error, Result};

use crate::contracts::workspace::{Work, Workspace};
use crate::environment::state::StateDir;
use crate::outcome::results::Outcome;
use crate::sandbox::safe_folder::Folder;
pub use classroom::workflow_refusals;

pub use gradescope_results::{ResultsError, parse as parse_results};
pub use reports::{Damage, Format, Reading, Run, junit as parse_junit, recorded, tap as parse_tap};

/// The maximum size of a bundle's test definition file, in bytes.
pub(crate) const MAX_TEXT_BYTES: u64 = 1 << 20;

type Parsed<T> = std::result::Result<T, String>;

/// A bundle's autograder format. It defines how to run the tests and read their scores.
#[derive(Clone, Debug, PartialEq)]
pub enum Contract {
    /// `run_autograder` runs the tests and writes `results.json` or another test tool's report.
    Gradescope,
    /// `autograding.json` or `classroom.yml` lists the test commands.
    Classroom(classroom::Tests),
    /// `make` runs the tests and prints the scores.
    Autolab(autolab::Lab),
    /// The bundle has files such as `test_square.py`, and is in none of the other formats.
    Pytest,
    /// The bundle has JUnit tests, with or without a `pom.xml`.
    Junit,
    /// The bundle has unit tests in C.
    C,
    /// The bundle is a repository, and its own command runs the tests.
    Project(Project),
}

impl From<Framework> for Contract {
    fn from(framework: Framework) -> Self {
        match framework {
            Framework::Pytest => Self::Pytest,
            Framework::Junit => Self::Junit,
            Framework::C => Self::C,
        }
    }
}

impl Contract {
    /// Detects a bundle's contract from the files in `folder`. Returns `None` if no format matches.
    pub(crate) fn find(folder: &Path) -> Result<Option<Self>> {
        let open = Folder::open(folder).map_err(|error| Error::io(folder, error))?;
        if open.open_file(gradescope::PROGRAM).is_ok() {
            return Ok(Some(Self::Gradescope));
        }
        if let Some(tests) = classroom::Tests::find(&open)? {
            return Ok(Some(Self::Classroom(tests)));
        }
        Ok(autolab::Lab::find(&open)?.map(Self::Autolab))
    }

    /// Returns the project, if its own command runs the tests.
    pub fn project(&self) -> Option<&Project> {
        if let Self::Project(project) = self { Some(project) } else { None }
    }

    /// Returns the contract's name in JSON output.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Gradescope => "gradescope",
            Self::Classroom(_) => "github-classroom",
            Self::Autolab(_) => "autolab",
            Self::Pytest => "pytest",
            Self::Junit => "junit",
            Self::C => "c",
            Self::Project(_) => "project",
        }
    }

    /// Returns true if the instructor's own script runs the tests.
    pub(crate) fn is_script(&self) -> bool {
        matches!(self, Self::Gradescope | Self::Autolab(_))
    }

    /// Returns true if a result names every test, whatever was submitted.
    pub(crate) fn has_fixed_tests(&self) -> bool {
        self.has_unit_tests() || self.judge() == Judge::Runner
    }

    /// Returns true if Lectern runs each test itself.
    pub fn has_unit_tests(&self) -> bool {
        matches!(self, Self::Pytest | Self::Junit | Self::C)
    }

    /// Returns what decides whether the tests have passed.
    pub(crate) fn judge(&self) -> Judge {
        match self {
            Self::Gradescope | Self::Autolab(_) | Self::Pytest | Self::Junit | Self::C | Self::Project(_) => {
                Judge::Sandbox
            }
            Self::Classroom(tests) => tests.judge(),
        }
    }

    /// Returns the shell commands that start the tests. The commands may refer to scripts in the bundle.
    pub(crate) fn commands(&self) -> Vec<String> {
        match self {
            Self::Gradescope => vec![format!("./{}", gradescope::PROGRAM)],
            Self::Classroom(tests) => tests.commands(),
            Self::Autolab(lab) => vec![format!("make -f {}", lab.makefile)],
            Self::Pytest => vec!["python3 -m pytest".into()],
            Self::Junit => vec![junit::libraries::DOWNLOAD.into()],
            Self::C => vec!["gcc".into(), "ar".into()],
            Self::Project(project) => project::commands(project),
        }
    }

    /// Returns true if the bundle is a repository whose own commands mention its `setup.sh`.
    pub(crate) fn mentions_setup_script(&self) -> bool {
        matches!(self, Self::Classroom(tests) if tests.mentions_setup_script())
    }

    /// Returns the differences from the original system that an instructor should know about, such as skipped steps.
    pub fn notes(&self) -> Vec<String> {
        match self {
            Self::Gradescope | Self::Pytest | Self::Junit | Self::C | Self::Project(_) => Vec::new(),
            Self::Classroom(tests) => tests.notes(),
            Self::Autolab(lab) => lab.notes(),
        }
    }

    /// Returns the folder where the original system puts the submission, unless that is `/autograder/submission`.
    pub(crate) fn working_folder(&self) -> Option<&'static str> {
        match self {
            Self::Gradescope => None,
            Self::Classroom(_) => Some(classroom::WORKSPACE),
            Self::Autolab(_) => Some(autolab::DIRECTORY),
            Self::Pytest | Self::Junit | Self::C | Self::Project(_) => Some(unit_tests::DIRECTORY),
        }
    }

    /// Returns true if the bundle is visible at `/autograder/source` during a run.
    pub(crate) fn mounts_source(&self) -> bool {
        *self == Self::Gradescope
    }

    /// Installs the files that the contract needs into a new environment.
    pub(crate) fn install(&self, autograder: &Path, state: &StateDir) -> Result<()> {
        if *self == Self::Gradescope { gradescope::install(autograder, state) } else { Ok(()) }
    }

    /// Adds the files that the tests expect next to the submission.
    pub(crate) fn prepare(&self, workspace: &Workspace, work: &Work) -> Result<()> {
        match self {
            Self::Gradescope => gradescope::prepare(workspace, work),
            Self::Classroom(tests) => tests.prepare(workspace),
            Self::Autolab(lab) => lab.prepare(workspace),
            Self::Pytest => pytest::prepare(workspace),
            Self::Junit | Self::C => unit_tests::prepare(workspace),
            Self::Project(project) => project::prepare(workspace, project),
        }
    }

    /// Runs the tests and returns their outcome.
    pub(crate) fn check(&self, workspace: &Workspace) -> Result<Outcome> {
        match self {
            Self::Gradescope => gradescope::check(workspace),
            Self::Classroom(tests) => tests.check(workspace),
            Self::Autolab(lab) => lab.check(workspace),
            Self::Pytest => pytest::check(workspace),
            Self::Junit => junit::check(workspace),
            Self::C => c::check(workspace),
            Self::Project(project) => project::check(workspace, project),
        }
    }
}

/// Reads a text file from a bundle. Returns `None` if the file doesn't exist.
pub(crate) fn read_text(bundle: &Folder, name: &str) -> Result<Option<String>> {
    let bytes = bundle.read(name, MAX_TEXT_BYTES).map_err(|error| Error::io(name, error))?;
    Ok(bytes.map(|bytes| lectern_base::encoding::decode(&bytes).text.into_owned()))
}

/// Returns the text of a file in `folder`, which is empty if it can't be read.
pub(crate) fn text_of(folder: &Path, path: &str) -> String {
    Folder::open(folder).ok().and_then(|folder| read_text(&folder, path).ok()?).unwrap_or_default()
}

/// Returns the paths of the files in a folder. There are none if it can't be read.
pub(crate) fn file_paths(folder: &Path) -> Vec<String> {
    Folder::open(folder).and_then(|folder| folder.file_paths()).unwrap_or_default()
}
