//! Shared code for the subcommands of all programs: arguments, output for people and scripts, exit codes, and common
//! subcommands. It has no screens.
//!
//! A program is a clap definition, and a function that makes calls for it:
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

pub mod archive;
pub mod args;
pub mod assignment;
pub mod bundle;
pub mod calendar;
pub mod check;
mod clean;
pub mod cluster;
mod command_line;
pub mod course;
pub mod dates;
pub mod extension;
pub mod folder;
pub mod format;
pub mod guest;
pub mod home;
pub mod ics;
pub mod input;
pub mod json;
pub mod lateness;
pub mod local_drafts;
pub mod material;
pub mod mirror_dir;
pub mod notification;
pub mod output;
pub mod packed;
pub mod pages;
pub mod people;
pub mod practice;
pub mod progress;
pub mod published;
pub mod quiz;
pub mod quiz_json;
pub mod receipt;
pub mod regrade;
pub mod rubric;
pub mod runner;
pub mod safe_filename;
pub mod scratch;
pub mod search;
mod session;
pub mod shared;
pub mod single_sign_on;
pub mod ssh;
pub mod starter;
pub mod submission;
pub mod table;
pub mod tar;
pub mod team;
pub mod text;
pub mod threads;
pub mod transfer;
pub mod tutor;
pub mod waiting;
pub mod watch;
pub mod what_if;
pub mod zone;

use std::future::Future;
use std::process::ExitCode;

pub use command_line::{no_subcommand, parse};
pub use lectern_client::ClientError as Error;
pub use session::{Connected, Session, Whereabouts};

use args::GlobalArgs;

/// The result of a subcommand.
pub type Result<T> = std::result::Result<T, Error>;

/// Runs a program: opens the session for its global options, runs the subcommand, prints an error, and returns the exit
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
    let ended = runtime.block_on(async {
        let session = Session::open(&global)?;
        let whereabouts = session.whereabouts();
        if !global.json && output::is_watched() {
            tokio::spawn(waiting::tell(session.client().clone()));
        }
        let ended = subcommand(cli, session).await;
        whereabouts.keep();
        ended
    });
    // A blocked read of standard input must not delay the end.
    runtime.shutdown_background();
    match ended {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => output::fail(&error, global.json),
    }
}
