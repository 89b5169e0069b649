//! Shared command-line code for all Lectern programs: arguments, text and JSON output, exit codes, and common
//! subcommands. It has no full-screen interface.
//!
//! Start with `run` and `Session`. `args` has the shared arguments, and `output`, `text` and `json` format results.
//! Most other modules each cover one subject, such as `assignment` or `calendar`.
//!
//! A program consists of a clap definition and an async function that runs the parsed command:
//!
//! ```no_run
//! # use clap::Parser;
//! # use lectern_cli::{Result, Session, args::GlobalArgs};
//! #[derive(Parser)]
//! struct Cli {
//!     #[command(flatten)]
//!     global: GlobalArgs,
//! }
//!
//! async fn run(_cli: Cli, session: Session) -> Result<()> {
//!     let me = session.call(lectern_proto::v1::WhoAmIRequest {}).await?.user.unwrap_or_default();
//!     session.show(lectern_cli::json::user(&me), || me.username.clone())
//! }
//!
//! fn main() -> std::process::ExitCode {
//!     match lectern_cli::parse::<Cli>() {
//!         Ok(cli) => lectern_cli::run(cli, |cli| cli.global.clone(), run),
//!         Err(code) => code,
//!     }
//! }
//! ```

#![recursion_limit = "256"] // for the larger `json!` objects

pub mod archive;
pub mod args;
pub mod assignment;
pub mod attendance;
pub mod bundle;
pub mod calendar;
pub mod check;
pub mod classroom;
mod clean;
pub mod cluster;
mod command_line;
pub mod course;
pub mod course_grade;
pub mod dates;
pub mod explanation;
pub mod extension;
pub mod folder;
pub mod format;
pub mod guest;
pub mod home;
pub mod ics;
pub mod input;
pub mod json;
pub mod late_rule;
pub mod lateness;
pub mod line_ends;
pub mod local_drafts;
pub mod mail;
pub mod material;
pub mod mirror_dir;
pub mod notification;
pub mod offline;
pub mod output;
pub mod pages;
pub mod people;
pub mod practice;
pub mod preparation;
pub mod progress;
pub mod protection;
pub mod public_tests;
pub mod published;
pub mod quiz;
pub mod quiz_json;
pub mod receipt;
pub mod regrade;
pub mod remote_tests;
pub mod rubric;
pub mod runner;
pub mod safe_filename;
pub mod scratch;
pub mod search;
pub mod section;
mod session;
pub mod shared;
pub mod single_sign_on;
pub mod source;
pub mod ssh;
pub mod starter;
pub mod submission;
pub mod table;
pub mod tar;
pub mod team;
pub mod test_files;
pub mod test_rules;
pub mod text;
pub mod threads;
pub mod time_request;
pub mod transfer;
pub mod tutor;
pub mod waiting;
pub mod watch;
pub mod what_if;
pub mod zip_file;
pub mod zone;

use std::future::Future;
use std::process::ExitCode;

pub use command_line::{no_subcommand, parse};
pub use lectern_client::ClientError as Error;
pub use session::{Connected, EndpointTracker, Session};

use args::GlobalArgs;

/// The result of a subcommand.
pub type Result<T> = std::result::Result<T, Error>;

/// Runs a program: opens a session from the global options, runs the subcommand, prints any error, and returns the exit
/// code.
pub fn run<C, F>(cli: C, global: impl Fn(&C) -> GlobalArgs, subcommand: impl FnOnce(C, Session) -> F) -> ExitCode
where
    F: Future<Output = Result<()>>,
{
    let global = global(&cli);
    let runtime = match tokio::runtime::Builder::new_current_thread().enable_all().build() {
        Ok(runtime) => runtime,
        Err(error) => return output::fail(&Error::usage(format!("the program cannot start: {error}")), global.json),
    };
    let result = runtime.block_on(async {
        let session = Session::open(&global)?;
        let whereabouts = session.endpoint_tracker();
        if !global.json && output::stderr_is_terminal() {
            tokio::spawn(waiting::notify_when_stalled(session.client().clone()));
        }
        let result = subcommand(cli, session).await;
        whereabouts.save();
        result
    });
    // Don't wait for background tasks: a blocked read of standard input would delay the exit.
    runtime.shutdown_background();
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => output::fail(&error, global.json),
    }
}
