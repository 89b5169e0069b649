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
use crate::former_cluster::FormerCluster;
use crate::init::{self, Genesis, GenesisMember};
use crate::inspect::{self, Inspect};
use crate::join::{self, Invitation};
use crate::mail::{self, MailCommand};
use crate::recover::Survivor;
use crate::services::{self, ServeOptions};
use crate::setup::{self, JoinMachine, Setup};
use crate::sign_in::SignIn;
use crate::store::{DataDir, DataDirError, SCRATCH, SEARCH};
use crate::subcommand::{CliError, UnconfirmedBackup, UsageError, print_line};
use crate::tls::Tls;
use crate::{fatal, logging, metrics, node};

/// How long to wait for running tasks when the Tokio runtime shuts down.
const RUNTIME_SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(1);

/// How long a shutdown may take before the process exits anyway. A shutdown can get stuck, for example if the disk
/// hangs.
///
/// This must be longer than the maximum election timeout plus the grace period for running calls. It must also be under
/// 90 seconds, after which systemd kills the process.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(80);

/// How often to check whether a backup or another reader has released the data directory.
const READER_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// A heading in `join --help`. It groups the options for operators who provide their own configuration and
/// certificates.
const OWN_CONFIG: &str = "With your own server.toml";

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
struct Init {
    /// Create a node in this data directory
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// The node's number
    #[arg(long, value_name = "N")]
    node: Option<u64>,
    /// An initial member's number, peer address and client address; repeat for each member
    #[arg(long, value_name = "N=HOST:PEERPORT,HOST:CLIENTPORT", value_parser = init::parse_member)]
    member: Vec<GenesisMember>,
    /// Username of the first admin
    #[arg(long, value_name = "NAME", default_value = "admin")]
    admin: String,
    /// Write the genesis to this new file
    #[arg(long, value_name = "FILE", conflicts_with = "from")]
    genesis: Option<PathBuf>,
    /// Create a node from this existing genesis file
    #[arg(long, value_name = "FILE", requires = "data", requires = "node", conflicts_with = "member")]
    from: Option<PathBuf>,
    /// Print only the first admin's one-time code
    #[arg(long, conflicts_with = "from")]
    print_code_only: bool,
}

#[derive(Debug, Args)]
struct Run {
    /// The node's server.toml
    #[arg(long, value_name = "FILE", required_unless_present_all = ["data", "client_listen", "peer_listen"])]
    config: Option<PathBuf>,
    /// Overrides `data_dir`
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Overrides `client_listen`
    #[arg(long, value_name = "HOST:PORT")]
    client_listen: Option<String>,
    /// Overrides `peer_listen`
    #[arg(long, value_name = "HOST:PORT")]
    peer_listen: Option<String>,
    /// Overrides `metrics_listen`
    #[arg(long, value_name = "HOST:PORT")]
    metrics_listen: Option<String>,
    /// If the data directory is empty, first join a cluster with this join token (@FILE reads it from a file)
    #[arg(long, value_name = "TOKEN", requires = "contact")]
    join: Option<String>,
    /// The client address of any node of the cluster being joined; can be repeated
    #[arg(long, value_name = "HOST:PORT", requires = "join")]
    contact: Vec<String>,
}

#[derive(Debug, Args)]
struct Join {
    /// The token from `lectern-monitor add node` (@FILE reads it from a file)
    #[arg(
        value_name = "TOKEN",
        requires = "host",
        required_unless_present = "token",
        conflicts_with_all = ["token", "config", "data", "client_listen", "peer_listen"]
    )]
    machine_token: Option<String>,
    /// This machine's host name or IP address, at which people and other nodes reach it
    #[arg(long, value_name = "NAME", value_parser = setup::parse_host)]
    host: Option<String>,
    #[command(flatten)]
    options: setup::Options,
    /// The join token from an operator (@FILE reads it from a file)
    #[arg(
        long,
        value_name = "TOKEN",
        requires = "contact",
        conflicts_with_all = ["host", "peer_host", "listen", "port", "trust_clock", "json", "dry_run", "no_start", "root"],
        help_heading = OWN_CONFIG
    )]
    token: Option<String>,
    /// The client address of a node in the cluster; can be repeated
    #[arg(long, value_name = "HOST:PORT", help_heading = OWN_CONFIG)]
    contact: Vec<String>,
    /// The node's server.toml
    #[arg(long, help_heading = OWN_CONFIG, value_name = "FILE", required_unless_present = "machine_token", required_unless_present_all = ["data", "client_listen", "peer_listen"])]
    config: Option<PathBuf>,
    /// Overrides `data_dir`
    #[arg(long, help_heading = OWN_CONFIG, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Overrides `client_listen`
    #[arg(long, help_heading = OWN_CONFIG, value_name = "HOST:PORT")]
    client_listen: Option<String>,
    /// Overrides `peer_listen`
    #[arg(long, help_heading = OWN_CONFIG, value_name = "HOST:PORT")]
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
struct SetAside {
    /// The stopped node's data directory
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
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

impl Init {
    fn run(self) -> Result<(), CliError> {
        if let (Some(from), Some(data), Some(node)) = (&self.from, &self.data, self.node) {
            let genesis = Genesis::load(from)?;
            init::bootstrap_node(&genesis, node, data)?;
            return print_line(&format!(
                "Created node {node} of cluster {} in {}.",
                genesis.cluster_id,
                data.display()
            ));
        }
        if self.data.is_none() && self.genesis.is_none() {
            return usage_error(
                "give --data DIR to create a node, or --genesis FILE to write a genesis for several nodes",
                "init",
            );
        }
        let members = match self.member.is_empty() {
            true if self.genesis.is_some() => return usage_error("name each first member with --member", "init"),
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
            init::bootstrap_node(&genesis, self.node.unwrap_or(first), data)?;
        }
        if self.print_code_only {
            return print_line(&code);
        }
        print_line(&format!(
            "Created cluster {}.\nOne-time code of the first admin, `{}`: {code}\nThis code is shown only once.",
            genesis.cluster_id, genesis.admin_username
        ))
    }
}

impl Join {
    fn run(self) -> Result<(), CliError> {
        let Self { machine_token, host, options, token, contact, config, data, client_listen, peer_listen } = self;
        if let Some((token, host)) = machine_token.zip(host) {
            return JoinMachine::new(&token, contact, host, options)?.run();
        }
        let invitation = Invitation { token: token.unwrap_or_default(), contacts: contact };
        let run =
            Run { config, data, client_listen, peer_listen, metrics_listen: None, join: None, contact: Vec::new() };
        let config = run.config()?;
        config.check()?;
        if let Some(existing) = join::stored_identity(&config.data_dir)? {
            let (node, cluster) = (existing.node, existing.cluster_id);
            return Err(format!("this directory belongs to node {node} of cluster {cluster} already; start it").into());
        }
        logging::start(&config.log)?;
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let identity = runtime.block_on(join::join(&config, &invitation))?;
        join::require_certificate(&config, &identity)?;
        print_line(&format!("This is now node {} of cluster {}. Start it.", identity.node, identity.cluster_id))
    }
}

impl Recover {
    fn confirm(&self, survivor: &Survivor) -> Result<(), CliError> {
        if !self.yes && !io::stdin().is_terminal() {
            return usage_error("this needs confirmation, so nothing was changed; --yes confirms it", "recover");
        }
        if !self.yes && !confirm_recovery(survivor.identity().node)? {
            return Err("nothing was changed".into());
        }
        Ok(())
    }

    fn run(self) -> Result<(), CliError> {
        let survivor = Survivor::open(&self.data)?;
        if let Some(former) = FormerCluster::load(&self.data).filter(|former| former.has_yielded) {
            print_line(&format!(
                "This node stopped because the old cluster still had a quorum.\n\
                 Recovering it gives up what that cluster accepted after entry {}.",
                former.shared_index
            ))?;
            former.warn_if_running()?;
            self.confirm(&survivor)?;
            survivor.resume(former)?;
            return print_line("Run `lectern-server set-aside` on the old cluster's nodes, then start this one.");
        }

        match survivor.preview()? {
            None => print_line("Finished the interrupted recovery of this node.")?,
            Some(prospect) => {
                print_line(&prospect.warning())?;
                survivor.former_cluster(&prospect).warn_if_running()?;
                self.confirm(&survivor)?;
                print_line(&format!("A copy from before the recovery is in {}.", survivor.keep_copy()?.display()))?;
            }
        }
        let identity = survivor.recover()?;
        print_line(&format!(
            "Node {} is now the whole cluster, at epoch {}. Start it. Then run `lectern-server set-aside` on all other \
             nodes, and let each join again. To see how: `lectern-server join --help`",
            identity.node, identity.epoch
        ))
    }
}

impl SetAside {
    fn run(self) -> Result<(), CliError> {
        if !DataDir::can_move_aside(&self.data) {
            return Err(format!("{} holds no node, so nothing was changed", self.data.display()).into());
        }
        let kept = DataDir::lock(&self.data)?.move_aside()?;
        print_line(&format!(
            "The node's data is now in {}.\nTo join again, run `lectern-monitor add node HOST` on a node of the cluster.",
            kept.display()
        ))
    }
}

/// Asks the operator to confirm the recovery by typing the node's number.
fn confirm_recovery(node: u64) -> io::Result<bool> {
    write!(io::stdout(), "Type {node} to recover node {node}, or anything else to change nothing: ")?;
    io::stdout().flush()?;
    let mut line = String::new();
    io::stdin().read_line(&mut line)?;
    Ok(line.trim() == node.to_string())
}

impl Run {
    fn run(self) -> Result<(), CliError> {
        let invitation = self.join.clone().map(|token| Invitation { token, contacts: self.contact.clone() });
        run_node(&self.config()?, invitation.as_ref())
    }

    /// Loads the configuration file, if any, and overrides its values with the command-line flags.
    fn config(self) -> Result<Config, CliError> {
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

/// Runs the node until it receives SIGTERM or SIGINT. Joins a cluster first if `invitation` is given.
fn run_node(config: &Config, invitation: Option<&Invitation>) -> Result<(), CliError> {
    let prepared = config.prepare()?;
    logging::start(&config.log)?;
    wait_for_readers(&config.data_dir)?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().thread_name("lectern").build()?;
    let result = runtime.block_on(async {
        if let Some(invitation) = invitation {
            // Joining does nothing if the directory already holds a node.
            let identity = join::join(config, invitation).await?;
            join::require_certificate(config, &identity)?;
        }
        serve(config, prepared).await
    });
    runtime.shutdown_timeout(RUNTIME_SHUTDOWN_TIMEOUT);
    result
}

/// Waits until no backup or other reader holds the data directory.
///
/// If the node exited instead of waiting, the service manager might give up restarting the node before the reader
/// finishes.
fn wait_for_readers(data_dir: &Path) -> Result<(), DataDirError> {
    let mut has_warned = false;
    DataDir::wait_for_readers(data_dir, || {
        if !std::mem::replace(&mut has_warned, true) {
            tracing::warn!(
                "a backup or another command is reading this data directory; the node starts when that ends"
            );
            notify_supervisor(Phase::Waiting("waiting until a backup of the stopped node ends"));
        }
        std::thread::sleep(READER_POLL_INTERVAL);
    })
}

async fn serve(config: &Config, prepared: Prepared) -> Result<(), CliError> {
    let Prepared { addresses, descriptors, connections } = prepared;
    // Install the signal handlers first, so that a signal during startup is not lost.
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    // SIGHUP reloads the certificates, so it must not end a node that has not loaded them yet.
    let _hangup = config.tls.as_ref().map(|_| signal(SignalKind::hangup())).transpose()?;
    let peer_listener = bind("peer_listen", addresses.peer)?;
    let client_listener = bind("client_listen", addresses.client)?;
    let metrics_endpoint = match addresses.metrics {
        Some(listen) => Some((bind("metrics_listen", listen)?, metrics::install()?)),
        None => None,
    };
    let running = node::start(config, peer_listener)?;
    running.guard().await;
    let node = running.node();
    if let Some((listener, exporter)) = metrics_endpoint {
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
        // The server first polls this shutdown future when it starts accepting clients, so the node is now ready.
        notify_supervisor(Phase::Ready);
        let _stopped_or_gone = stopped.await;
    }));
    tokio::select! {
        _ = terminate.recv() => {}
        _ = interrupt.recv() => {}
        ended = &mut serving => return Err(ended?.err().map_or_else(|| "the client listener ended".into(), Into::into)),
    }
    tracing::info!("stopping");
    notify_supervisor(Phase::Stopping);
    fatal::stop_within(
        SHUTDOWN_TIMEOUT,
        "it was told to stop, but did not finish in time; nothing acknowledged is lost",
    )?;
    running.hand_over().await;
    let _ignored = stop.send(());
    serving.await??;
    running.shutdown().await?;
    tracing::info!("stopped");
    Ok(())
}

fn notify_supervisor(phase: Phase<'_>) {
    if let Err(problem) = supervisor::notify(phase) {
        tracing::warn!(%problem, ?phase, "cannot tell the service manager");
    }
}

fn bind(key: &str, address: SocketAddr) -> Result<TcpListener, CliError> {
    crate::listener::listen(address).map_err(|error| match error.kind() {
        io::ErrorKind::AddrInUse => {
            format!("{key}: {address} is in use by another program; stop that program, or choose another port").into()
        }
        _ => format!("{key}: cannot listen on {address}: {error}").into(),
    })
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
