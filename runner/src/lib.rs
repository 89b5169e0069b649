//! Runs an assignment's tests on a submission in a sandbox, and collects the scores. Start at `Runner::check`.
//!
//! ```no_run
//! # use std::path::Path;
//! # use lectern_runner::{Bundle, Limits, Machine, Runner, System, Work};
//! # fn main() -> lectern_frontend::session::Result<()> {
//! let runner = Runner::new(Machine::find()?, Path::new("/var/lib/lectern-runner"), System::Host)?;
//! let bundle = Bundle::read(Path::new("autograder.zip"), runner.state())?;
//! let environment = runner.environment(&bundle, &runner.system_for(&bundle, None)?)?;
//! let outcome = runner.check(&bundle, &environment, &Work::of(Path::new("solution")), &Limits::default())?;
//! # drop(outcome); Ok(()) }
//! ```
//!
//! - A [`Bundle`] is the zip file or folder with an assignment's tests. The [`contracts`] define how to run a bundle
//!   and where to read its scores.
//! - [`Runner::environment`] builds the system that the tests run in. It runs the bundle's `setup.sh` once and caches
//!   the result. [`Runner::prepare`] also keeps the packages that the tests download.
//! - A [`System`] is the base of that environment: one of the runner's [`Images`], or the host's own files.
//! - [`sandbox`] runs a program in isolation from the rest of the machine, and stops it if it exceeds its [`Limits`].
//! - An [`Outcome`] holds the scores, or the reason why the checker itself failed.

#![cfg(target_os = "linux")]

mod authoring;
mod check;
pub mod contracts;
mod environment;
mod outcome;
mod preparation;
pub mod sandbox;

pub use authoring::findings::Findings;
pub use authoring::generate::{Example, Expected, Invocation, QUESTION_LANGUAGES, Recipe, TESTS_FILE};
pub use authoring::unsolved::Unsolved;
pub use contracts::bundle::{Bundle, INSTALL_REQUIREMENTS, unpack};
pub use contracts::compiler_errors::compiler_errors;
pub use contracts::history::History;
pub use contracts::student_files::StudentFiles;
pub use contracts::workspace::Work;
pub use environment::image::{DEFAULT_IMAGE, Image, ImageRef, Images, Mirrors};
pub use environment::layers::Environment;
pub use environment::machine::{Finding, MIN_BUBBLEWRAP_VERSION, Machine, check_requirements};
pub use environment::runner::Runner;
pub use environment::state::{ScratchDir, StateDir};
pub use environment::system::System;
pub use outcome::results::{
    MAX_TEST_OUTPUT, Origin, Outcome, Report, Status, Test, Visibility, describe_difference, parse_points,
};
pub use preparation::Correction;
pub use preparation::requirements::Sample;
pub use sandbox::capture::{Captured, MAX_RUN_OUTPUT, truncate_middle};
pub use sandbox::limits::{LimitReached, Limits, MAX_WALL_TIME};
pub use sandbox::safe_folder;
