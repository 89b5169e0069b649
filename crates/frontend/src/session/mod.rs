//! What every Lectern program runs on: its options, its connection to the cluster, input and output, and the
//! [operations](operation) that its subcommands and screens share.
//!
//! A program consists of a clap definition and an async function that runs the parsed command:
//!
//! ```no_run
//! # use clap::Parser;
//! # use lectern_frontend::session::{Result, Session, args::GlobalArgs};
//! #[derive(Parser)]
//! struct Cli {
//!     #[command(flatten)]
//!     global: GlobalArgs,
//! }
//!
//! async fn run(_cli: Cli, session: Session) -> Result<()> {
//!     let me = session.call(lectern_proto::v1::WhoAmIRequest {}).await?.user.unwrap_or_default();
//!     session.show(serde_json::json!({ "username": me.username }), || me.username.clone())
//! }
//!
//! fn main() -> std::process::ExitCode {
//!     match lectern_frontend::session::parse::<Cli>() {
//!         Ok(cli) => lectern_frontend::session::run(cli, |cli| cli.global.clone(), run),
//!         Err(code) => code,
//!     }
//! }
//! ```

pub mod args;
mod command_line;
mod connection;
pub mod guest;
pub mod input;
pub mod operation;
mod optional_read;
pub mod output;
pub mod pages;
pub mod progress;
mod review;
mod screen_link;
pub mod waiting;

use std::future::Future;
use std::process::ExitCode;

use args::GlobalArgs;
pub use command_line::{no_subcommand, parse, parse_or_complete};
pub use connection::{Connected, EndpointTracker, Session};
pub use lectern_client::ClientError as Error;
pub use operation::{All, Change, Query};
pub use optional_read::{OptionalRead, could_not_read};
pub use review::{Review, Reviewer};
pub use screen_link::{Observer, RetryMemory};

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
