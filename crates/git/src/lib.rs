//! `git push` submits, and `git clone` brings what an assignment hands out.
//!
//! For an address such as `lectern::cs101/hw1`, git runs `git-remote-lectern`, a remote helper (gitremote-helpers(7)). It
//! offers git's own services on a repository that exists for one connection:
//!
//! ```text
//! git push ── git-remote-lectern ── git receive-pack ── hooks/pre-receive ── cluster
//! ```
//!
//! The hook submits the pushed commit, and refuses the push if it cannot. So a successful push is a submission.
//!
//! `helper` speaks with git on this machine. Everything behind it also serves ssh: `lectern-ssh` calls
//! `git-remote-lectern --serve "$SSH_ORIGINAL_COMMAND"`.

mod address;
mod checks;
mod commit;
mod helper;
mod pre_receive;
mod pushed;
mod repository;
mod service;
mod submission;

use std::path::Path;
use std::process::ExitCode;

use clap::Parser;
use lectern_cli::args::GlobalArgs;
use lectern_cli::{Error, Result, Session};

use address::Address;
use service::Request;

/// Submits with `git push`, and starts with `git clone`. Git runs this program for addresses such as `lectern::cs101/hw1`.
#[derive(Parser, Debug)]
#[command(name = "git-remote-lectern", version, about, long_about = None)]
struct Cli {
    /// Answer what git asked for over ssh, such as "git-receive-pack 'cs101/hw1.git'".
    #[arg(long, value_name = "COMMAND", conflicts_with = "remote")]
    serve: Option<Request>,
    /// The name of the remote, as git gives it.
    #[arg(required_unless_present = "serve")]
    remote: Option<String>,
    /// The assignment, as git gives it.
    #[arg(required_unless_present = "serve")]
    address: Option<Address>,
}

/// The task of this call.
enum Task {
    /// Git wants to reach an assignment from this machine.
    Help(Address),
    /// Git wants to reach one over ssh.
    Serve(Request),
    /// A repository of ours has received a push.
    Receive,
}

/// Runs `git-remote-lectern`. Its repositories call it by the name of their hook.
pub fn main() -> ExitCode {
    let called = std::env::args_os().next().unwrap_or_default();
    let task = if Path::new(&called).file_name().is_some_and(|name| name == repository::HOOK) {
        Task::Receive
    } else {
        match lectern_cli::parse() {
            Ok(Cli { serve: Some(request), .. }) => Task::Serve(request),
            Ok(Cli { address, .. }) => Task::Help(address.unwrap_or_default()),
            Err(code) => return code,
        }
    };
    lectern_cli::run(task, |_| GlobalArgs::default(), run)
}

async fn run(task: Task, session: Session) -> Result<()> {
    let done = match task {
        Task::Help(Address(assignment)) => helper::run(&assignment, &session).await,
        Task::Serve(Request { service, assignment }) => service::serve(service, &assignment, &session, || {}).await,
        Task::Receive => pre_receive::run(&session).await,
    };
    done.map_err(|error| match error {
        // Other programs name their own subcommand.
        Error::NotSignedIn { message } => {
            Error::local_file(format!("{message}; sign in with `lectern-student sign-in USERNAME`"))
        }
        other => other,
    })
}
