//! The command line of `lectern-server`.
//!
//! Start with [`Cli::run`], which hands each subcommand to its file. The file `run.rs` starts the node itself. The
//! folders `backup/`, `setup/`, `mail/` and `inspect/` hold their own subcommands.

mod certs;
mod help;
mod init;
mod join;
mod recover;
mod run;
mod sign_in;

use std::io::{self, Write as _};
use std::path::PathBuf;

use crate::identity::Providers;
use clap::{Args, CommandFactory as _, Parser, Subcommand};
use lectern_base::manual::ManualCommand;

use crate::backup::{self, Backup, Restore};
use crate::config::Config;
use crate::inspect::{self, Inspect};
use crate::mail::{self, MailCommand};
use crate::setup::Setup;
use crate::subcommand::{CliError, UnconfirmedBackup, UsageError, print_line};
use crate::tls::Tls;
use crate::{fatal, node};
use certs::Certs;
use init::Init;
use join::Join;
use recover::{Recover, SetAside};
use run::Run;
use sign_in::SignIn;

/// One node of a Lectern cluster.
#[derive(Debug, Parser)]
#[command(name = "lectern-server", version, args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub struct Cli {
    #[command(subcommand)]
    command: Option<Command>,
    /// Runs the node if no subcommand is given.
    #[command(flatten)]
    run: Run,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Set up this machine as the first node of a new cluster
    #[command(long_about = help::SETUP)]
    Setup(Setup),
    /// Create a cluster, or one node of it, without certificates and configuration
    #[command(long_about = help::INIT)]
    Init(Init),
    /// Run the node
    #[command(after_long_help = help::KEYS)]
    Run(Run),
    /// Join a cluster with an empty data directory
    #[command(long_about = help::JOIN, override_usage = help::JOIN_USAGE)]
    Join(Join),
    /// Recover the cluster from this stopped node, if a majority is permanently lost
    #[command(long_about = help::RECOVER)]
    Recover(Recover),
    /// Keep a stopped node's data in a subfolder, so that the machine can join again
    #[command(long_about = help::SET_ASIDE)]
    SetAside(SetAside),
    /// Check a configuration
    #[command(after_long_help = help::KEYS)]
    CheckConfig(CheckConfig),
    /// Test the settings of your institution's sign-in
    #[command(subcommand)]
    SignIn(SignIn),
    /// Create and renew the certificates of a cluster
    #[command(subcommand, long_about = certs::HELP)]
    Certs(Certs),
    /// Back up a node, running or stopped
    #[command(long_about = backup::HELP)]
    Backup(Backup),
    /// Create a new cluster from a backup
    #[command(long_about = backup::RESTORE_HELP)]
    Restore(Restore),
    /// Test the mail server
    #[command(subcommand, long_about = mail::HELP)]
    Mail(MailCommand),
    /// Print the data of a stopped node as JSON
    #[command(long_about = inspect::HELP)]
    Inspect(Inspect),
    #[command(flatten)]
    Manual(ManualCommand),
}

#[derive(Debug, Args)]
struct CheckConfig {
    /// The server.toml to check
    #[arg(long, value_name = "FILE", default_value = "server.toml")]
    config: PathBuf,
}

/// Returns the process exit code for a failed command.
pub fn exit_code(problem: &CliError) -> u8 {
    if problem.is::<UsageError>() {
        2
    } else if problem.is::<UnconfirmedBackup>() {
        3
    } else if problem.downcast_ref().is_some_and(node::StartError::is_permanent) {
        fatal::permanent_exit_code()
    } else {
        1
    }
}

impl Cli {
    /// Runs the given subcommand, or runs the node if there is none.
    pub fn run(self) -> Result<(), CliError> {
        match self.command.unwrap_or(Command::Run(self.run)) {
            Command::Setup(setup) => setup.run(),
            Command::Init(init) => init.run(),
            Command::Run(run) => run.run(),
            Command::Join(join) => join.run(),
            Command::Recover(recover) => recover.run(),
            Command::SetAside(set_aside) => set_aside.run(),
            Command::CheckConfig(check) => {
                let config = Config::load(&check.config)?;
                config.prepare()?;
                if let Some(files) = &config.tls {
                    Tls::load(files.paths())?;
                }
                Providers::new(&config.sign_in)?;
                print_line(&format!("{} is valid", check.config.display()))
            }
            Command::SignIn(command) => command.run(),
            Command::Certs(certs) => print_line(&certs.run()?),
            Command::Backup(backup) => backup.run(),
            Command::Restore(restore) => restore.run(),
            Command::Mail(mail) => mail.run(),
            Command::Manual(manual) => Ok(io::stdout().write_all(&manual.run(Self::command(), &[])?)?),
            Command::Inspect(inspect) => inspect.run(&mut io::BufWriter::new(io::stdout().lock())),
        }
    }
}

fn usage_error(problem: &str, command: &str) -> Result<(), CliError> {
    Err(UsageError(format!("{problem}\nFor more, see `lectern-server {command} --help`")).into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clap_definition_is_valid() {
        <Cli as clap::CommandFactory>::command().debug_assert();
    }

    #[test]
    fn indented_help_fits_80_columns() {
        fn check(command: &clap::Command) {
            for help_text in [command.get_long_about(), command.get_after_long_help()].into_iter().flatten() {
                for line in help_text.to_string().lines().filter(|line| line.starts_with(' ')) {
                    assert!(line.chars().count() <= 80, "{line}");
                }
            }
            command.get_subcommands().for_each(check);
        }
        check(&<Cli as clap::CommandFactory>::command());
    }

    /// The command lines in the systemd units must parse. The node's unit must also keep the node running if the kernel
    /// kills a helper process.
    #[test]
    fn systemd_units_are_valid() {
        let node = include_str!("../../../data/ops/systemd/lectern.service");
        let backup = include_str!("../../../data/ops/systemd/lectern-backup.service");
        let calls = node.lines().chain(backup.lines()).filter_map(|line| line.strip_prefix("ExecStart=/usr/bin/"));
        let mut count = 0;
        for call in calls {
            let mut call = call.to_owned();
            for (name, value) in backup.lines().filter_map(|line| line.strip_prefix("Environment=")?.split_once('=')) {
                call = call.replace(&format!("${{{name}}}"), value);
            }
            Cli::try_parse_from(call.split(' ')).unwrap_or_else(|problem| panic!("{call}: {problem}"));
            count += 1;
        }
        assert_eq!(count, 4);
        for line in ["Type=notify", "OOMPolicy=continue", "SystemCallFilter=adjtimex clock_adjtime clock_adjtime64"] {
            assert!(node.lines().any(|found| found == line), "{line}");
        }
        assert!(!node.contains("\nProtectClock="), "ProtectClock would block the clock sync check");
    }

    #[test]
    fn run_accepts_flags_without_config_file() {
        let flags =
            ["lectern-server", "run", "--data", "d", "--client-listen", "127.0.0.1:1", "--peer-listen", "127.0.0.1:2"];
        let Some(Command::Run(run)) = Cli::try_parse_from(flags).unwrap().command else { panic!("not run") };
        let config = run.config().unwrap();
        assert_eq!(config.client_listen, "127.0.0.1:1");
        assert!(config.check().is_ok());
        assert!(Cli::try_parse_from(["lectern-server", "run", "--data", "d"]).is_err());
    }

    #[test]
    fn parses_join_and_recover_arguments() {
        let parse = |more: &[&str]| Cli::try_parse_from([&["lectern-server"][..], more].concat());
        let cli = parse(&["--config", "s", "--join", "T", "--contact", "a:1", "--contact", "b:1"]).unwrap();
        assert!(cli.command.is_none() && cli.run.join.as_deref() == Some("T") && cli.run.contact == ["a:1", "b:1"]);
        assert!(parse(&["run", "--config", "s", "--join", "T", "--contact", "a:1"]).is_ok());
        assert!(parse(&["join", "--token", "T", "--contact", "a:1", "--config", "s"]).is_ok());
        assert!(parse(&["join", "T", "--host", "n2", "--root", "r"]).is_ok());
        assert!(parse(&["join", "T"]).is_err());
        assert!(parse(&["join", "--token", "T", "--config", "s"]).is_err());
        assert!(parse(&["join", "--token", "T", "--contact", "a:1", "--config", "s", "--dry-run"]).is_err());
        for invalid_args in
            [&["--config", "s", "--join", "T"][..], &["--config", "s", "--contact", "a:1"], &["join"], &[]]
        {
            assert!(parse(invalid_args).is_err(), "{invalid_args:?}");
        }
        assert!(parse(&["recover", "--data", "d", "--yes"]).is_ok());
    }
}
