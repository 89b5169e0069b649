//! Git support: students submit work with `git push`, and get the starter files and their work with `git clone`.
//!
//! For an address such as `lectern::cs101/hw1`, git runs the remote helper `git-remote-lectern` (see
//! gitremote-helpers(7)). For each connection, the helper rebuilds the student's repository in a temporary folder and
//! runs git's standard services on it:
//!
//! ```text
//! git push ── git-remote-lectern ── git receive-pack ── hooks/pre-receive ── cluster
//! ```
//!
//! The hook submits the pushed commit's files, with a pack of its history. If the submission fails, the hook rejects
//! the push, so every successful push has been submitted.
//!
//! Start with the `service` module, which serves one connection. When git runs locally, the `helper` module calls
//! `service`. Over ssh, `lectern-ssh` starts `service` by running `git-remote-lectern --serve "$SSH_ORIGINAL_COMMAND"`.
//! `history` reads the attempts, and `rebuild` and `starter` turn them into commits.
//! The `pre_receive` module implements the hook, and the `submission` module submits the commit.

mod address;
mod checks;
mod commit;
mod export;
mod helper;
mod history;
mod local;
mod pack;
mod pre_receive;
mod pushed;
mod rebuild;
mod repository;
mod service;
mod starter;
mod submission;
mod team_change;
mod verdict;

use std::path::Path;
use std::process::ExitCode;

use address::Address;
use clap::Parser;
pub use export::save_history;
use lectern_client::Reason;
use service::Caller;
pub use service::{Request, Service};

use crate::features::coursework::sitting::footer::run_with_footer;
use crate::session::args::GlobalArgs;
use crate::session::{Error, Result, Session};

/// Submit work with `git push` and get it back with `git clone`. Git runs this program for addresses such as
/// `lectern::cs101/hw1`.
#[derive(Parser, Debug)]
#[command(name = "git-remote-lectern", version, long_about = None)]
struct Cli {
    /// Serve a git command received over ssh, such as "git-receive-pack 'cs101/hw1.git'".
    #[arg(long, value_name = "COMMAND", conflicts_with = "remote")]
    serve: Option<Request>,
    /// The name of the remote (passed by git).
    #[arg(required_unless_present = "serve")]
    remote: Option<String>,
    /// The assignment (passed by git).
    #[arg(required_unless_present = "serve")]
    address: Option<Address>,
}

/// The mode that the program was invoked in.
enum Mode {
    /// Act as the remote helper for git on this machine. Holds the remote's name and address.
    RemoteHelper(String, Address),
    /// Serve a git command received over ssh.
    Serve(Request),
    /// Act as the `pre-receive` hook of a temporary repository.
    PreReceiveHook,
}

/// Runs `git-remote-lectern`. Acts as the `pre-receive` hook when invoked under that name.
pub fn main() -> ExitCode {
    lectern_base::platform::process::run_main(start)
}

fn start() -> ExitCode {
    let argv0 = std::env::args_os().next().unwrap_or_default();
    let mode = if Path::new(&argv0).file_stem().is_some_and(|name| name == repository::HOOK) {
        Mode::PreReceiveHook
    } else {
        match crate::session::parse() {
            Ok(Cli { serve: Some(request), .. }) => Mode::Serve(request),
            Ok(Cli { remote, address, .. }) => {
                Mode::RemoteHelper(remote.unwrap_or_default(), address.unwrap_or_default())
            }
            Err(code) => return code,
        }
    };
    if matches!(mode, Mode::PreReceiveHook) {
        // The program that started the hook prints the footer.
        let hook = |mode, session| async move { run(mode, &session).await };
        return crate::session::run(mode, |_| GlobalArgs::default(), hook);
    }
    run_with_footer(&GlobalArgs::default(), async |session| run(mode, session).await)
}

async fn run(mode: Mode, session: &Session) -> Result<()> {
    let result = match mode {
        Mode::RemoteHelper(remote, Address(assignment)) => helper::run(remote, &assignment, session).await,
        Mode::Serve(Request { service, assignment }) => {
            service::serve(service, &assignment, &Caller::over_ssh(), session, || {}).await
        }
        Mode::PreReceiveHook => pre_receive::run(session).await,
    };
    result.map_err(|error| match error {
        // This program has no sign-in subcommand, so point the user to `lectern-student`.
        Error::NotSignedIn(message) => {
            Error::rejected(Reason::NotSignedIn, format!("{message}; sign in with `lectern-student sign-in USERNAME`"))
        }
        other => other,
    })
}
