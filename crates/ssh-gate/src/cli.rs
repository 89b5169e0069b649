//! The command line, and the ways in which sshd starts this program.

use std::ffi::OsString;
use std::process::ExitCode;

use clap::{CommandFactory as _, Parser, Subcommand};
use lectern_base::manual::ManualCommand;
use lectern_client::ClusterAddress;
use lectern_frontend::session::{Error, Result, output};

use crate::{connection, install, keys, request, sandbox, sshd};

/// Serves the student program through this machine's OpenSSH: `ssh learn@HOST` and `ssh me@HOST`.
#[derive(Parser, Debug)]
#[command(name = "lectern-ssh", version, long_about = None)]
struct Cli {
    /// Print JSON for scripts.
    #[arg(long, global = true)]
    json: bool,
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand, Debug)]
enum Command {
    /// Set up this machine as a gate and print its host key fingerprints. Run as root.
    ///
    /// Asks for the secret printed by `lectern-instructor gate add NAME`, or reads it from standard input. Creates the
    /// users `learn` and `me`, the folder /etc/lectern-ssh, and one file in `/etc/ssh/sshd_config.d`. Other users are
    /// not affected.
    Install {
        /// The cluster's address: `lectern://HOST[:PORT][#sha256:FINGERPRINT]`.
        address: ClusterAddress,
        /// Maximum open connections for each of the users `learn` and `me`. One IP address can use at most half.
        #[arg(long, default_value_t = 200, value_parser = clap::value_parser!(u16).range(2..=2000))]
        connections: u16,
    },
    /// Undo `install` and close all open connections. Run as root.
    Remove,
    #[command(flatten)]
    Manual(ManualCommand),
    /// Tell sshd whether a key may connect.
    #[command(hide = true)]
    AuthorizedKey { kind: String, key: String },
    /// Set resource limits inside a sandbox, then run a program.
    #[command(hide = true)]
    Confine {
        #[arg(last = true, required = true)]
        program: Vec<OsString>,
    },
}

pub fn main() -> ExitCode {
    let arguments: Vec<OsString> = std::env::args_os().collect();
    // sshd and su run a user's shell with `-c COMMAND`, or as a login shell whose name starts with a dash.
    match &*arguments {
        [_, option, command] if option == "-c" && command == sshd::FORCED_COMMAND => {
            return finish(block_on(connection::serve()), false);
        }
        [_, option, ..] if option == "-c" => return finish(Err(request::no_shell_error()), false),
        [name] if name.as_encoded_bytes().starts_with(b"-") => return finish(Err(request::no_shell_error()), false),
        _ => {}
    }
    let Cli { json, command } = match lectern_frontend::session::parse() {
        Ok(cli) => cli,
        Err(code) => return code,
    };
    let result = match command {
        Command::Install { address, connections } => block_on(install::install(&address, connections, json)),
        Command::Remove => install::remove(json),
        Command::Manual(manual) => manual
            .run(Cli::command(), &[])
            .map(|text| output::bytes(&text))
            .map_err(|error| Error::io("the manual", error)),
        Command::AuthorizedKey { kind, key } => block_on(keys::authorize(&kind, &key)),
        Command::Confine { program } => Err(sandbox::confine(&program)),
    };
    finish(result.map(|()| ExitCode::SUCCESS), json)
}

fn block_on<T>(work: impl Future<Output = Result<T>>) -> Result<T> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|error| Error::environment(format!("the program cannot start: {error}")))?;
    let result = runtime.block_on(work);
    runtime.shutdown_background();
    result
}

fn finish(result: Result<ExitCode>, as_json: bool) -> ExitCode {
    result.unwrap_or_else(|error| output::fail(&error, as_json))
}
