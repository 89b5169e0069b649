//! Runs the tests of an assignment on a submission, in a sandbox, and reads their scores.
//!
//! ```no_run
//! # use std::path::Path;
//! # use lectern_runner::{Bundle, Limits, Machine, Runner, System, Work};
//! # fn main() -> lectern_cli::Result<()> {
//! let runner = Runner::new(Machine::find()?, Path::new("/var/lib/lectern-runner"), System::Host)?;
//! let bundle = Bundle::read(Path::new("autograder.zip"), runner.state())?;
//! let environment = runner.environment(&bundle)?;
//! let outcome = runner.check(&bundle, &environment, &Work::of(Path::new("solution")), &Limits::default())?;
//! # drop(outcome); Ok(()) }
//! ```
//!
//! - [`Bundle`] is what a course brings, and [`contracts`] say how it is run and where its scores are.
//! - [`Runner::environment`] is the system that the tests see. A bundle's `setup.sh` runs in it once.
//! - [`sandbox`] starts a program that sees nothing else, and [`Limits`] stop it.
//! - An [`Outcome`] is the scores, or the reason why the checker itself failed.

pub mod beneath;
mod bundle;
mod capture;
mod cgroup;
mod check;
pub mod contracts;
mod environment;
mod limits;
mod machine;
mod process;
mod results;
pub mod sandbox;
mod state;
mod system;
mod tools;
mod usage;

pub use bundle::Bundle;
pub use capture::{Captured, MOST_OF_A_RUN, MOST_OF_A_TEST, shortened};
pub use check::{Runner, Work};
pub use environment::Environment;
pub use limits::{LONGEST, Limits, Reached};
pub use machine::{Finding, Machine, OLDEST_BUBBLEWRAP, findings};
pub use results::{Outcome, Report, Status, Test, Visibility, difference, points};
pub use state::{Scratch, State};
pub use system::System;
