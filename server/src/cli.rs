//! The command line of `lectern-server`.

mod help;

use std::collections::BTreeMap;
use std::io::{self, IsTerminal as _, Write};
use std::net::SocketAddr;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{Args, CommandFactory as _, Parser, Subcommand};
use lectern_identity::{Providers, SignInSettings};
use lectern_manual::ManualCommand;
use lectern_metrics::supervisor::{self, Phase};
use tokio::net::TcpListener;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::oneshot;

use crate::backup::{self, Backup, Restore};
use crate::certs::{self, Certs};
use crate::config::{Config, Limits, Log, Membership, Prepared, Timing};
use crate::init::{self, Genesis, GenesisMember};
use crate::inspect::{self, Inspect};
use crate::join::{self, Invitation};
use crate::mail::{self, MailCommand};
use crate::recover::Survivor;
use crate::services::{self, ServeOptions};
use crate::sign_in::SignIn;
use crate::store::{DataDir, DataDirError, SCRATCH, SEARCH};
use crate::subcommand::{Problem, Unconfirmed, WrongUsage, say};
use crate::tls::Tls;
use crate::{fatal, logging, metrics, node};

/// Tasks that are still running get this long at the end.
const RUNTIME_PATIENCE: Duration = Duration::from_secs(1);

/// A node that was told to stop is gone after this long, even where its disk answers no more. More than the longest election and
/// the time that calls under way are given, and less than the 90 s after which systemd kills.
const LONGEST_STOP: Duration = Duration::from_secs(80);

/// The pause between two looks at whether the backup of a stopped node has ended.
const LOOKERS_PAUSE: Duration = Duration::from_secs(1);

/// One node of a Lectern cluster.
#[derive(Debug, Parser)]
#[command(
    name = "lectern-server",
    version,
    about,
    args_conflicts_with_subcommands = true,
    subcommand_negates_reqs = true
)]
pub struct Cli {
    #[command(subcommand)]
    command: Option<Command>,
    /// Without a command the node runs.
    #[command(flatten)]
    run: Run,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Create a cluster, or one node of it
    #[command(long_about = help::INIT)]
    Init(Init),
    /// Run the node
    #[command(after_long_help = help::KEYS)]
    Run(Run),
    /// Join a cluster with an empty data directory
    #[command(long_about = help::JOIN)]
    Join(Join),
    /// Recover the cluster from this stopped node, if a majority is lost for good
    #[command(long_about = help::RECOVER)]
    Recover(Recover),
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
struct Init {
    /// Create a node in this data directory
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// The node's number
    #[arg(long, value_name = "N")]
    node: Option<u64>,
    /// A first member, once for each: its number, peer address and client address
    #[arg(long, value_name = "N=HOST:PEERPORT,HOST:CLIENTPORT", value_parser = init::parse_member)]
    member: Vec<GenesisMember>,
    /// Username of the first admin
    #[arg(long, value_name = "NAME", default_value = "admin")]
    admin: String,
    /// Write the genesis to this new file
    #[arg(long, value_name = "FILE", conflicts_with = "from")]
    genesis: Option<PathBuf>,
    /// Create a node of the cluster with this genesis file
    #[arg(long, value_name = "FILE", requires = "data", requires = "node", conflicts_with = "member")]
    from: Option<PathBuf>,
    /// Print only the first admin's one-time code
    #[arg(long, conflicts_with = "from")]
    print_code_only: bool,
}

#[derive(Debug, Args)]
struct Run {
    /// server.toml
    #[arg(long, value_name = "FILE", required_unless_present_all = ["data", "client_listen", "peer_listen"])]
    config: Option<PathBuf>,
    /// Instead of `data_dir`
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Instead of `client_listen`
    #[arg(long, value_name = "HOST:PORT")]
    client_listen: Option<String>,
    /// Instead of `peer_listen`
    #[arg(long, value_name = "HOST:PORT")]
    peer_listen: Option<String>,
    /// Instead of `metrics_listen`
    #[arg(long, value_name = "HOST:PORT")]
    metrics_listen: Option<String>,
    /// If the data directory is empty, first join a cluster with this join token, or with @FILE that contains it
    #[arg(long, value_name = "TOKEN", requires = "contact")]
    join: Option<String>,
    /// The client address of a node in that cluster; may be given several times
    #[arg(long, value_name = "HOST:PORT", requires = "join")]
    contact: Vec<String>,
}

#[derive(Debug, Args)]
struct Join {
    /// The join token from an operator, or @FILE that contains it
    #[arg(long, value_name = "TOKEN")]
    token: String,
    /// The client address of a node in the cluster; may be given several times
    #[arg(long, value_name = "HOST:PORT", required = true)]
    contact: Vec<String>,
    /// server.toml
    #[arg(long, value_name = "FILE", required_unless_present_all = ["data", "client_listen", "peer_listen"])]
    config: Option<PathBuf>,
    /// Instead of `data_dir`
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Instead of `client_listen`
    #[arg(long, value_name = "HOST:PORT")]
    client_listen: Option<String>,
    /// Instead of `peer_listen`
    #[arg(long, value_name = "HOST:PORT")]
    peer_listen: Option<String>,
}

#[derive(Debug, Args)]
struct Recover {
    /// The stopped node's data directory
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
    /// Don't ask for confirmation
    #[arg(long)]
    yes: bool,
}

#[derive(Debug, Args)]
struct CheckConfig {
    /// server.toml
    #[arg(long, value_name = "FILE", default_value = "server.toml")]
    config: PathBuf,
}

/// With which code a command ends that failed.
pub fn exit_code(problem: &Problem) -> u8 {
    if problem.is::<WrongUsage>() {
        2
    } else if problem.is::<Unconfirmed>() {
        3
    } else {
        1
    }
}

impl Cli {
    /// Does what the command line says.
    pub fn run(self) -> Result<(), Problem> {
        match self.command.unwrap_or(Command::Run(self.run)) {
            Command::Init(init) => init.run(),
            Command::Run(run) => run.run(),
            Command::Join(join) => join.run(),
            Command::Recover(recover) => recover.run(),
            Command::CheckConfig(check) => {
                let config = Config::load(&check.config)?;
                config.prepare()?;
                if let Some(files) = &config.tls {
                    Tls::load(files.paths())?;
                }
                Providers::new(&config.sign_in)?;
                say(&format!("{} is valid", check.config.display()))
            }
            Command::SignIn(command) => command.run(),
            Command::Certs(certs) => say(&certs.run()?),
            Command::Backup(backup) => backup.run(),
            Command::Restore(restore) => restore.run(),
            Command::Mail(mail) => mail.run(),
            Command::Manual(manual) => Ok(io::stdout().write_all(&manual.run(Self::command(), &[])?)?),
            Command::Inspect(inspect) => inspect.run(&mut io::BufWriter::new(io::stdout().lock())),
        }
    }
}

impl Init {
    fn run(self) -> Result<(), Problem> {
        if let (Some(from), Some(data), Some(node)) = (&self.from, &self.data, self.node) {
            let genesis = Genesis::load(from)?;
            init::found_node(&genesis, node, data)?;
            return say(&format!("Created node {node} of cluster {} in {}.", genesis.cluster_id, data.display()));
        }
        if self.data.is_none() && self.genesis.is_none() {
            return usage(
                "give --data DIR to create a node, or --genesis FILE to write a genesis for several nodes",
                "init",
            );
        }
        let members = match self.member.is_empty() {
            true if self.genesis.is_some() => return usage("name each first member with --member", "init"),
            true => vec![init::parse_member(init::DEFAULT_MEMBER)?],
            false => self.member.clone(),
        };
        let (genesis, code) = Genesis::new(members, &self.admin)?;
        if let Some(path) = &self.genesis {
            let mut file = std::fs::OpenOptions::new()
                .write(true)
                .create_new(true)
                .mode(0o600)
                .open(path)
                .map_err(|error| format!("cannot write the genesis file {}: {error}", path.display()))?;
            file.write_all(genesis.to_json().as_bytes()).and_then(|()| file.sync_all())?;
        }
        if let Some(data) = &self.data {
            let first = genesis.members[0].node;
            init::found_node(&genesis, self.node.unwrap_or(first), data)?;
        }
        if self.print_code_only {
            return say(&code);
        }
        say(&format!(
            "Created cluster {}.\nOne-time code of the first admin, `{}`: {code}\nThis code is shown only once.",
            genesis.cluster_id, genesis.admin_username
        ))
    }
}

impl Join {
    fn run(self) -> Result<(), Problem> {
        let Self { token, contact, config, data, client_listen, peer_listen } = self;
        let invitation = Invitation { token, contacts: contact };
        let run =
            Run { config, data, client_listen, peer_listen, metrics_listen: None, join: None, contact: Vec::new() };
        let config = run.config()?;
        config.check()?;
        if let Some(already) = join::is_founded(&config.data_dir)? {
            let (node, cluster) = (already.node, already.cluster_id);
            return Err(format!("this directory belongs to node {node} of cluster {cluster} already; start it").into());
        }
        logging::start(&config.log)?;
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let identity = runtime.block_on(join::join(&config, &invitation))?;
        join::require_certificate(&config, &identity)?;
        say(&format!("This is now node {} of cluster {}. Start it.", identity.node, identity.cluster_id))
    }
}

impl Recover {
    fn run(self) -> Result<(), Problem> {
        let survivor = Survivor::open(&self.data)?;
        match survivor.prospect()? {
            None => say("Finished the interrupted recovery of this node.")?,
            Some(prospect) => {
                say(&prospect.warning())?;
                if !self.yes && !io::stdin().is_terminal() {
                    return usage("a person has to confirm this, so nothing was changed; --yes confirms it", "recover");
                }
                if !self.yes && !confirmed(survivor.identity().node)? {
                    return Err("nothing was changed".into());
                }
            }
        }
        let identity = survivor.recover()?;
        say(&format!(
            "Node {} is now the whole cluster, at epoch {}. Start it. Then empty the data directories of all other \
             nodes, and let each join again. To see how: `lectern-server join --help`",
            identity.node, identity.epoch
        ))
    }
}

/// A person has to type which node it is.
fn confirmed(node: u64) -> io::Result<bool> {
    write!(io::stdout(), "Type {node} to recover node {node}, or anything else to change nothing: ")?;
    io::stdout().flush()?;
    let mut line = String::new();
    io::stdin().read_line(&mut line)?;
    Ok(line.trim() == node.to_string())
}

impl Run {
    fn run(self) -> Result<(), Problem> {
        let invitation = self.join.clone().map(|token| Invitation { token, contacts: self.contact.clone() });
        run_node(&self.config()?, invitation.as_ref())
    }

    /// The file's configuration, under what the flags say.
    fn config(self) -> Result<Config, Problem> {
        let mut config = match &self.config {
            Some(path) => Config::load(path)?,
            None => Config {
                data_dir: PathBuf::new(),
                client_listen: String::new(),
                client_advertise: String::new(),
                peer_listen: String::new(),
                peer_advertise: String::new(),
                metrics_listen: None,
                trust_clock: false,
                peers: BTreeMap::new(),
                tls: None,
                log: Log::default(),
                timing: Timing::default(),
                limits: Limits::default(),
                membership: Membership::default(),
                mail: None,
                sign_in: SignInSettings::default(),
            },
        };
        config.data_dir = self.data.unwrap_or(config.data_dir);
        config.client_listen = self.client_listen.unwrap_or(config.client_listen);
        config.peer_listen = self.peer_listen.unwrap_or(config.peer_listen);
        config.metrics_listen = self.metrics_listen.or(config.metrics_listen);
        Ok(config)
    }
}

/// Runs the node until it is told to stop.
fn run_node(config: &Config, invitation: Option<&Invitation>) -> Result<(), Problem> {
    let prepared = config.prepare()?;
    logging::start(&config.log)?;
    await_lookers(&config.data_dir)?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().thread_name("lectern").build()?;
    let ran = runtime.block_on(async {
        if let Some(invitation) = invitation {
            // A directory that already holds a node is simply started.
            let identity = join::join(config, invitation).await?;
            join::require_certificate(config, &identity)?;
        }
        serve(config, prepared).await
    });
    runtime.shutdown_timeout(RUNTIME_PATIENCE);
    ran
}

/// Looking at the stopped node may take longer than a supervisor goes on starting what ends at once.
fn await_lookers(data_dir: &Path) -> Result<(), DataDirError> {
    let mut told = false;
    DataDir::await_lookers(data_dir, || {
        if !std::mem::replace(&mut told, true) {
            tracing::warn!(
                "a backup or another command is reading this data directory; the node starts when that ends"
            );
            tell_supervisor(Phase::Waiting("waiting until a backup of the stopped node ends"));
        }
        std::thread::sleep(LOOKERS_PAUSE);
    })
}

async fn serve(config: &Config, prepared: Prepared) -> Result<(), Problem> {
    let Prepared { addresses, descriptors, connections } = prepared;
    // Before anything else, so that a stop during the start is not lost.
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    let peer_listener = bind("peer_listen", addresses.peer).await?;
    let client_listener = bind("client_listen", addresses.client).await?;
    let measured = match addresses.metrics {
        Some(listen) => Some((bind("metrics_listen", listen).await?, metrics::install()?)),
        None => None,
    };
    let running = node::start(config, peer_listener)?;
    let node = running.node();
    if let Some((listener, exporter)) = measured {
        metrics::serve(exporter, listener, node.tls())?;
    }
    tracing::info!(
        node = node.node_id(),
        cluster = node.cluster_id(),
        clients = %addresses.client,
        peers = %addresses.peer,
        open_files = descriptors.allowed,
        connections = connections.total,
        "node is running"
    );
    let (stop, stopped) = oneshot::channel::<()>();
    backup::serve(running.node(), running.identity().clone(), &config.data_dir);
    let search = (config.limits.search_mib > 0).then(|| lectern_search_index::Options {
        directory: config.data_dir.join(SEARCH),
        max_bytes: config.limits.search_mib << 20,
    });
    let providers = Providers::new(&config.sign_in)?;
    let options = ServeOptions { search, providers, connections, ..ServeOptions::new(config.data_dir.join(SCRATCH)) };
    let mut serving = tokio::spawn(services::serve(node, options, client_listener, async move {
        // This runs as soon as clients are served.
        tell_supervisor(Phase::Ready);
        let _stopped_or_gone = stopped.await;
    }));
    tokio::select! {
        _ = terminate.recv() => {}
        _ = interrupt.recv() => {}
        ended = &mut serving => return Err(ended?.err().map_or_else(|| "the client listener ended".into(), Into::into)),
    }
    tracing::info!("stopping");
    tell_supervisor(Phase::Stopping);
    fatal::stop_within(LONGEST_STOP, "it was told to stop, but did not finish in time; nothing acknowledged is lost")?;
    running.hand_over().await;
    let _gone = stop.send(());
    serving.await??;
    running.shutdown().await?;
    tracing::info!("stopped");
    Ok(())
}

fn tell_supervisor(phase: Phase<'_>) {
    if let Err(problem) = supervisor::tell(phase) {
        tracing::warn!(%problem, ?phase, "cannot tell the service manager");
    }
}

async fn bind(key: &str, address: SocketAddr) -> Result<TcpListener, Problem> {
    TcpListener::bind(address).await.map_err(|error| match error.kind() {
        io::ErrorKind::AddrInUse => {
            format!("{key}: {address} is in use by another program; stop that program, or choose another port").into()
        }
        _ => format!("{key}: cannot listen on {address}: {error}").into(),
    })
}

fn usage(problem: &str, command: &str) -> Result<(), Problem> {
    Err(WrongUsage(format!("{problem}\nFor more, see `lectern-server {command} --help`")).into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_line_is_consistent() {
        <Cli as clap::CommandFactory>::command().debug_assert();
    }

    #[test]
    fn what_the_help_lays_out_fits_eighty_columns() {
        fn check(command: &clap::Command) {
            for told in [command.get_long_about(), command.get_after_long_help()].into_iter().flatten() {
                for line in told.to_string().lines().filter(|line| line.starts_with(' ')) {
                    assert!(line.chars().count() <= 80, "{line}");
                }
            }
            command.get_subcommands().for_each(check);
        }
        check(&<Cli as clap::CommandFactory>::command());
    }

    #[test]
    fn the_units_call_this_program_and_survive_a_helper_that_the_kernel_kills() {
        let node = include_str!("../../data/ops/systemd/lectern.service");
        let backup = include_str!("../../data/ops/systemd/lectern-backup.service");
        let calls = node.lines().chain(backup.lines()).filter_map(|line| line.strip_prefix("ExecStart=/usr/bin/"));
        let mut count = 0;
        for call in calls {
            let words = call.split(' ').map(|word| if word == "${BACKUP_KEEP}" { "30" } else { word });
            Cli::try_parse_from(words).unwrap_or_else(|problem| panic!("{call}: {problem}"));
            count += 1;
        }
        assert_eq!(count, 4);
        for line in ["Type=notify", "OOMPolicy=continue", "SystemCallFilter=adjtimex clock_adjtime clock_adjtime64"] {
            assert!(node.lines().any(|found| found == line), "{line}");
        }
        assert!(!node.contains("\nProtectClock="), "it could not ask whether the clock is synchronised");
    }

    #[test]
    fn flags_are_enough_to_run_and_go_before_the_file() {
        let flags =
            ["lectern-server", "run", "--data", "d", "--client-listen", "127.0.0.1:1", "--peer-listen", "127.0.0.1:2"];
        let Some(Command::Run(run)) = Cli::try_parse_from(flags).unwrap().command else { panic!("not run") };
        let config = run.config().unwrap();
        assert_eq!(config.client_listen, "127.0.0.1:1");
        assert!(config.check().is_ok());
        assert!(Cli::try_parse_from(["lectern-server", "run", "--data", "d"]).is_err());
    }

    #[test]
    fn a_node_joins_with_one_command_that_starts_it_later_too() {
        let parse = |more: &[&str]| Cli::try_parse_from([&["lectern-server"][..], more].concat());
        let cli = parse(&["--config", "s", "--join", "T", "--contact", "a:1", "--contact", "b:1"]).unwrap();
        assert!(cli.command.is_none() && cli.run.join.as_deref() == Some("T") && cli.run.contact == ["a:1", "b:1"]);
        assert!(parse(&["run", "--config", "s", "--join", "T", "--contact", "a:1"]).is_ok());
        assert!(parse(&["join", "--token", "T", "--contact", "a:1", "--config", "s"]).is_ok());
        for wrong in [&["--config", "s", "--join", "T"][..], &["--config", "s", "--contact", "a:1"], &["join"], &[]] {
            assert!(parse(wrong).is_err(), "{wrong:?}");
        }
        assert!(parse(&["recover", "--data", "d", "--yes"]).is_ok());
    }
}
