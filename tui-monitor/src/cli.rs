//! The monitor's command-line options and subcommands.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Parser, Subcommand, ValueEnum};
use lectern_client::{OwnCertificate, is_operator_name};
use lectern_frontend::session::args::{GLOBAL_OPTIONS, GlobalArgs, duration};
use lectern_tui_kit::guide::GuideCommand;
use lectern_tui_kit::settings::TuiArgs;

use crate::model::UNNAMED_OPERATOR;

const AFTER_HELP: &str = "\
The monitor finds the nodes at --endpoint, else at LECTERN_ENDPOINTS (separated
by commas), else at the address that `lectern-student connect` or
`lectern-instructor connect` saved, else at 127.0.0.1:7600. One node that
answers is enough to find the others.

With sudo on a node that `lectern-server setup` or `join` created, the monitor
is an operator of that node's cluster, unless you name a cluster or credentials.

Environment:
  LECTERN_ENDPOINTS, LECTERN_PROFILE, LECTERN_CA     which cluster
  LECTERN_CERT, LECTERN_KEY, LECTERN_NODE_DIR        the options with these names
  LECTERN_OPERATOR_KEY, LECTERN_OPERATOR             the options with these names
  LECTERN_CONFIG_DIR, LECTERN_STATE_DIR              settings, saved connections
  NO_COLOR                                           no colours

Exit codes:
  0  done
  1  refused, or a problem with a file on this machine
  2  wrong use, or a question that needs a person to answer it
  4  no node or no majority answers, or it was not done in time
  6  it may or may not have been done";

/// Watch and manage a Lectern cluster.
///
/// Without a subcommand the monitor opens full screen. It needs no sign-in, and works even if the cluster has no
/// majority.
#[derive(Parser, Debug)]
#[command(name = "lectern-monitor", version, propagate_version = true, after_long_help = AFTER_HELP)]
pub struct Cli {
    /// Options shared by all subcommands.
    #[command(flatten)]
    pub global: GlobalArgs,
    /// The operator's credentials.
    #[command(flatten)]
    pub operator: OperatorArgs,
    /// Options for full-screen mode.
    #[command(flatten)]
    pub tui: TuiArgs,
    /// The subcommand to run. Without one, the monitor opens full screen.
    #[command(subcommand)]
    pub command: Option<Command>,
}

/// The operator's credentials. These are either a certificate from `lectern-server certs operator` or, in a cluster
/// without TLS, the key from a node's data directory.
#[derive(Args, Clone, Debug, Default)]
#[command(next_help_heading = GLOBAL_OPTIONS)]
pub struct OperatorArgs {
    /// An operator's certificate, from `lectern-server certs operator`.
    #[arg(long, global = true, value_name = "FILE", env = "LECTERN_CERT", hide_env = true, requires = "key")]
    pub cert: Option<PathBuf>,
    /// The certificate's private key.
    #[arg(long, global = true, value_name = "FILE", env = "LECTERN_KEY", hide_env = true, requires = "cert")]
    pub key: Option<PathBuf>,
    /// For a cluster without TLS: a node's data directory, or the operator.key file in it.
    #[arg(long, global = true, value_name = "FILE", env = "LECTERN_OPERATOR_KEY", hide_env = true)]
    pub operator_key: Option<PathBuf>,
    /// The name to record in the change history if you have no certificate. Defaults to your local user name.
    #[arg(long, global = true, value_name = "NAME", env = "LECTERN_OPERATOR", hide_env = true)]
    pub operator: Option<String>,
    /// The data directory of a node whose cluster and credentials to use. Defaults to /var/lib/lectern.
    #[arg(long, global = true, value_name = "DIR", env = "LECTERN_NODE_DIR", hide_env = true)]
    pub node_dir: Option<PathBuf>,
}

impl Cli {
    /// Returns true if the command, or full-screen mode, also works without operator credentials.
    pub fn works_without_credentials(&self) -> bool {
        matches!(self.command, None | Some(Command::Doctor)) || !self.uses_credentials()
    }

    /// Returns true if the command can use operator credentials. Full-screen mode uses credentials for node commands,
    /// but can also run without credentials.
    pub fn uses_credentials(&self) -> bool {
        match &self.command {
            Some(
                Command::Status { .. }
                | Command::Watch { .. }
                | Command::History
                | Command::Address
                | Command::Guide(_),
            ) => false,
            Some(Command::Members { command }) => {
                matches!(command, Some(MembersCommand::History | MembersCommand::Token(_)))
            }
            None | Some(_) => true,
        }
    }
}

impl OperatorArgs {
    /// Returns the paths of the certificate and its key, if both were given.
    pub fn certificate_files(&self) -> Option<(PathBuf, PathBuf)> {
        self.cert.clone().zip(self.key.clone())
    }

    /// Checks the certificate locally. Returns the reason why nodes would reject it, if there is one.
    pub fn certificate_error(&self) -> Option<String> {
        let (certificate, key) = self.certificate_files()?;
        OwnCertificate::load_valid(&certificate, &key).err().map(|error| error.to_string())
    }

    /// Returns the operator key's path and the operator's name, if `--operator-key` was given.
    pub fn key_and_name(&self) -> Option<(PathBuf, String)> {
        let user = || {
            std::env::var("USER").ok().filter(|name| is_operator_name(name)).unwrap_or_else(|| UNNAMED_OPERATOR.into())
        };
        let name = self.operator.clone().unwrap_or_else(user);
        self.operator_key.clone().map(|key| (key, name))
    }
}

/// The arguments shared by `drain`, `restore` and `remove`.
#[derive(Args, Clone, Copy, Debug)]
pub struct NodeCommandArgs {
    /// The node's number.
    #[arg(value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    pub node: u64,
    /// Don't ask for confirmation.
    #[arg(long)]
    pub yes: bool,
}

/// The `--wait` option of commands that finish in the background.
#[derive(Args, Clone, Copy, Debug, Default)]
pub struct WaitArg {
    /// Wait for the change to finish, and fail if it takes longer than TIME (five minutes if omitted).
    #[arg(long, value_name = "TIME", value_parser = duration, num_args = 0..=1, require_equals = true, default_missing_value = "5m")]
    pub wait: Option<Duration>,
}

/// Subcommands for members and join tokens.
#[derive(Subcommand, Debug)]
pub enum MembersCommand {
    /// List the latest changes to the cluster's members, and who made them.
    History,
    /// Wait until a node has joined the cluster, and fail on timeout.
    Await {
        /// The node's number.
        #[arg(value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
        node: u64,
        /// The role to wait for. Waiting for a learner also accepts a voter.
        #[arg(long = "as", value_enum, default_value_t = MemberRole::Learner)]
        standing: MemberRole,
        /// How long to wait.
        #[arg(long, value_name = "TIME", default_value = "5m", value_parser = duration)]
        within: Duration,
    },
    /// Manage the tokens that new nodes use to join.
    #[command(subcommand)]
    Token(TokenCommand),
}

/// The role that `members await` waits for.
#[derive(ValueEnum, Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberRole {
    /// The node gets all data, but has no vote.
    Learner,
    /// The node has a vote.
    Voter,
}

/// Subcommands for join tokens.
#[derive(Subcommand, Debug)]
pub enum TokenCommand {
    /// Create a token. It is shown once.
    ///
    /// If the nodes hold the CA's key, a machine that joins with the token gets that key too.
    Create {
        /// A label, such as the name of the new machine.
        #[arg(long)]
        label: Option<String>,
        /// How many nodes can join with the token.
        #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=100))]
        uses: u32,
        /// How long the token is valid, at most 30 days.
        #[arg(long, value_name = "TIME", default_value = "1h", value_parser = parse_lifetime)]
        expires: Duration,
        /// Print only the token.
        #[arg(long)]
        print_token_only: bool,
    },
    /// List the tokens, without their secrets.
    List,
    /// Revoke a token, so that no more nodes can join with it.
    Revoke {
        /// The token's id from `list`, or a prefix of the id.
        token: String,
    },
}

/// The monitor's subcommands.
#[derive(Subcommand, Debug)]
pub enum Command {
    /// Print the state of the cluster once.
    Status {
        /// Wait up to this long for a majority to agree on a leader, and fail on timeout.
        #[arg(long, value_name = "TIME", value_parser = duration)]
        wait_leader: Option<Duration>,
        /// Wait up to this long until the next node may be stopped: all voters are connected and have caught up.
        #[arg(long, value_name = "TIME", value_parser = duration, conflicts_with = "wait_leader")]
        wait_healthy: Option<Duration>,
    },
    /// Check nodes, clocks, certificates, disks, backups, versions, runners and tutors.
    ///
    /// Each finding names its remedy. The exit code is 1 if there is a problem, and 0 if there are only warnings.
    /// Checking runners and tutors needs an operator's credentials.
    Doctor,
    /// Print the address to give to new users. It names all nodes, so it works while one is down.
    Address,
    /// Print the command with which a new machine joins as a node, a tutor or a runner.
    ///
    /// The command holds a join token, which works once. `members token` lists and revokes tokens.
    Add(crate::add::AddArgs),
    /// Print the state of the cluster when it changes, until interrupted.
    Watch {
        /// How often to ask the nodes.
        #[arg(long, value_name = "TIME", default_value = "1s", value_parser = duration)]
        every: Duration,
    },
    /// Print the last week's failures, elections, outages, snapshots, upgrades and changes of members.
    History,
    /// List the members of the cluster, their health, and the next change.
    Members {
        /// Without a subcommand, the members are listed.
        #[command(subcommand)]
        command: Option<MembersCommand>,
    },
    /// Drain a node before you work on its machine.
    ///
    /// The node gives up any leadership. It also gives up its vote once another node can replace it as a voter.
    Drain {
        /// The node to drain.
        #[command(flatten)]
        order: NodeCommandArgs,
        /// Whether to wait until the node neither leads nor votes.
        #[command(flatten)]
        wait: WaitArg,
    },
    /// Restore a drained node.
    Restore {
        /// The node to restore.
        #[command(flatten)]
        order: NodeCommandArgs,
    },
    /// Remove a node from the cluster permanently. Its number is never reused.
    Remove {
        /// The node to remove.
        #[command(flatten)]
        order: NodeCommandArgs,
        /// Whether to wait until the node has left.
        #[command(flatten)]
        wait: WaitArg,
    },
    /// Make another voter the leader.
    TransferLeader {
        /// The new leader; by default the voter with the latest data.
        #[arg(value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
        node: Option<u64>,
        /// Don't ask for confirmation.
        #[arg(long)]
        yes: bool,
    },
    /// Set the cluster's time from the nodes' clocks.
    ///
    /// First correct the nodes' clocks (NTP). Receipts dated in the future are marked as having a wrong time.
    CorrectTime {
        /// Also mark as wrong all receipts dated since this time, such as 2026-12-24T10:00:00Z.
        #[arg(long, value_name = "TIME", value_parser = parse_timestamp)]
        false_since: Option<i64>,
        /// Don't ask for confirmation.
        #[arg(long)]
        yes: bool,
    },
    /// Remove deleted data from the files of all nodes now.
    ///
    /// Nodes also do this automatically at the next full hour after an erasure or a deletion. The command waits for
    /// every node, and fails if one does not answer. Such a node purges its files when it is back online.
    Purge {
        /// Fail if the nodes are not done after this time. The purge continues anyway.
        #[arg(long, value_name = "TIME", default_value = "1h", value_parser = duration)]
        within: Duration,
    },
    /// Create a one-time code for an administrator who can't sign in.
    ///
    /// The code is shown once. The administrator uses it to set a new password with
    /// `lectern-instructor activate USERNAME`. Setting the password ends their other sessions, and reactivates the
    /// account if it is suspended.
    AdminCode {
        /// The administrator's username.
        username: String,
        /// Create the account if it does not exist.
        #[arg(long)]
        new: bool,
    },
    /// Subcommands that print key bindings, shell completions and manual pages.
    #[command(flatten)]
    Guide(GuideCommand),
}

/// Parses a date and time with a UTC offset into Unix milliseconds.
fn parse_timestamp(text: &str) -> Result<i64, String> {
    let example = "write a date, a time and an offset, such as 2026-12-24T10:00:00Z";
    text.parse::<jiff::Timestamp>().map(jiff::Timestamp::as_millisecond).map_err(|_| example.to_owned())
}

/// Parses a token's lifetime. Rejects zero, which the leader would treat as the default lifetime.
pub fn parse_lifetime(text: &str) -> Result<Duration, String> {
    let length = duration(text)?;
    if length.is_zero() {
        Err("a token needs some time to be used; write a time such as 1h".into())
    } else {
        Ok(length)
    }
}

#[cfg(test)]
mod tests {
    use lectern_test_kit::screens::check_released_commands;

    use super::*;

    #[test]
    fn released_subcommands_and_options_are_accepted() {
        let program = <Cli as clap::CommandFactory>::command();
        check_released_commands(&program, concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/released").as_ref());
    }

    #[test]
    fn global_options_have_own_help_heading() {
        let program = <Cli as clap::CommandFactory>::command();
        let (global, own): (Vec<_>, Vec<_>) = program.get_arguments().partition(|option| option.is_global_set());
        assert!(global.iter().all(|option| option.get_help_heading() == Some(GLOBAL_OPTIONS)), "{global:?}");
        assert!(own.iter().all(|option| option.get_help_heading() != Some(GLOBAL_OPTIONS)), "{own:?}");
    }

    /// `LECTERN_OPERATOR` may be set permanently, so `status` must still work with an operator name but no key.
    #[test]
    fn accepts_operator_name_without_key() {
        let cli = Cli::try_parse_from(["lectern-monitor", "status", "--operator", "ada"]).unwrap();
        assert!(cli.operator.key_and_name().is_none());
    }

    #[test]
    fn rejects_zero_token_lifetime() {
        let parse = |expires| {
            Cli::try_parse_from(["lectern-monitor", "members", "token", "create", "--expires", expires]).map(drop)
        };
        for zero in ["0s", "0ms", "0"] {
            assert!(parse(zero).unwrap_err().to_string().contains("needs some time"), "{zero}");
        }
        assert!(parse("90m").is_ok());
    }
}
