//! `lectern-server run`, which starts the node, serves clients, and stops on a signal.

use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::identity::Providers;
use clap::Args;
use lectern_base::metrics::supervisor::{self, Phase};
use tokio::net::TcpListener;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::oneshot;

use crate::config::{Config, Prepared};
use crate::join::{self, Invitation};
use crate::services::{self, ServeOptions};
use crate::store::{DataDir, DataDirError, SCRATCH, SEARCH};
use crate::subcommand::CliError;
use crate::{backup, fatal, logging, metrics, node};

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

#[derive(Debug, Args)]
pub(super) struct Run {
    /// The node's server.toml
    #[arg(long, value_name = "FILE", required_unless_present_all = ["data", "client_listen", "peer_listen"])]
    pub(super) config: Option<PathBuf>,
    /// Overrides `data_dir`
    #[arg(long, value_name = "DIR")]
    pub(super) data: Option<PathBuf>,
    /// Overrides `client_listen`
    #[arg(long, value_name = "HOST:PORT")]
    pub(super) client_listen: Option<String>,
    /// Overrides `peer_listen`
    #[arg(long, value_name = "HOST:PORT")]
    pub(super) peer_listen: Option<String>,
    /// Overrides `metrics_listen`
    #[arg(long, value_name = "HOST:PORT")]
    pub(super) metrics_listen: Option<String>,
    /// If the data directory is empty, first join a cluster with this join token (@FILE reads it from a file)
    #[arg(long, value_name = "TOKEN", requires = "contact")]
    pub(super) join: Option<String>,
    /// The client address of any node of the cluster being joined; can be repeated
    #[arg(long, value_name = "HOST:PORT", requires = "join")]
    pub(super) contact: Vec<String>,
}

impl Run {
    pub(super) fn run(self) -> Result<(), CliError> {
        let invitation = self.join.clone().map(|token| Invitation { token, contacts: self.contact.clone() });
        run_node(&self.config()?, invitation.as_ref())
    }

    /// Loads the configuration file, if any, and overrides its values with the command-line flags.
    pub(super) fn config(self) -> Result<Config, CliError> {
        let mut config = match &self.config {
            Some(path) => Config::load(path)?,
            None => Config::default(),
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
    let search = (config.limits.search_mib > 0).then(|| crate::search_index::Options {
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
