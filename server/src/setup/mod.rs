//! Turns a machine into a node: `lectern-server setup` creates a cluster, and `lectern-server join TOKEN` joins one.
//!
//! ```text
//! /etc/lectern/server.toml          the configuration; written once, then the operator's
//! /etc/lectern/backup.env           where the nightly backup goes
//! /etc/lectern/backup-passphrase
//! /var/lib/lectern/                 the node's data
//! /var/lib/lectern/tls/             the CA, and the certificates that the node renews (`tls/renewal.rs`)
//! ```
//!
//! `lectern_client::setup::install` runs the installation steps. Each step checks whether its files already exist, so an
//! interrupted setup can be repeated without a separate record of progress.

mod first_node;
mod further_node;

use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener};
use std::path::PathBuf;
use std::time::{Duration, Instant};

use clap::Args;
use lectern_client::setup::{InstallArgs, Plan, any_address, files, host_and_port, local_operator, toml_string};
use lectern_client::{Client, ClientOptions, DEFAULT_PORT, Trust};
use lectern_proto::v1::GetStatusResponse;
use lectern_raft::Identity;
use lectern_tls::{Fingerprint, Material, Name};

pub(crate) use first_node::Setup;
pub(crate) use further_node::JoinMachine;

use crate::config::Config;
use crate::join::{self, JoinError};
use crate::store::{DataDirError, DiskProblem};
use crate::subcommand::CliError;
use crate::tls::renewal;

/// How long a started node may take to find a leader.
const START_TIMEOUT: Duration = Duration::from_mins(1);
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// The options that `setup` and `join` share.
#[derive(Args, Clone, Debug)]
pub(crate) struct Options {
    /// The IP address to listen on [default: all]
    #[arg(long, value_name = "IP")]
    listen: Option<IpAddr>,
    /// The port for clients; other nodes use the next one, and metrics the one after. With a port below 1024, such as
    /// 443, they use 7601 and 7602 [default: 7600]
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=65_533))]
    port: Option<u16>,
    /// The name at which other nodes replicate to this one, such as its name in a private network [default: --host]
    #[arg(long, value_name = "NAME", value_parser = parse_host)]
    peer_host: Option<String>,
    /// Trust this machine's clock although no time server sets it
    #[arg(long)]
    trust_clock: bool,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    install: InstallArgs,
}

pub(crate) fn parse_host(text: &str) -> Result<String, String> {
    if text.parse::<IpAddr>().is_ok_and(|address| address.is_unspecified()) {
        return Err("other machines can't call this address; --listen sets where the node listens".into());
    }
    if !lectern_tls::certs::is_host(text) {
        return Err("write a host name or an IP address, without a port, such as cs.example.org".into());
    }
    Ok(text.to_ascii_lowercase())
}

/// The files of a node on this machine.
struct Machine<'a> {
    host: &'a str,
    options: &'a Options,
    config_dir: PathBuf,
    config_file: PathBuf,
    data_dir: PathBuf,
    tls_dir: PathBuf,
}

/// Whether the data directory holds a node, and whether that node is running.
enum Stored {
    Nothing,
    Stopped(Identity),
    Running,
}

/// A node for which setup has written all files.
struct Installed {
    config: Config,
    cluster_id: String,
    node: u64,
    authority: Fingerprint,
}

impl<'a> Machine<'a> {
    fn new(host: &'a str, options: &'a Options) -> Self {
        let (config_dir, data_dir) =
            (options.install.path("/etc/lectern"), options.install.path(local_operator::DATA_DIR));
        let (config_file, tls_dir) = (config_dir.join("server.toml"), data_dir.join(local_operator::FOLDER));
        Self { host, options, config_dir, config_file, data_dir, tls_dir }
    }

    /// Checks the configuration and the ports, and returns the installation plan. The plan doesn't include backups.
    fn plan(&self) -> Result<Plan, CliError> {
        let addresses = self.config()?.check()?;
        if !self.config_file.exists() {
            for address in [addresses.client, addresses.peer].into_iter().chain(addresses.metrics) {
                TcpListener::bind(address)
                    .map_err(|error| format!("cannot listen on {address}: {error}; see --port and --listen"))?;
            }
        }
        Ok(Plan {
            user: Some("lectern"),
            folders: vec![self.config_dir.clone(), self.data_dir.clone()],
            paths: vec![
                (self.config_file.clone(), "the configuration"),
                (self.data_dir.clone(), "the node's data"),
                (self.tls_dir.clone(), "certificates, and the key of the CA"),
            ],
            units: vec!["lectern.service"],
            restart: false,
            command: format!("lectern-server run --config {}", self.config_file.display()),
        })
    }

    /// Loads the configuration file, or builds a new configuration if there is no file yet. Fails if an existing file
    /// contradicts the command-line options.
    fn config(&self) -> Result<Config, CliError> {
        let wanted = Config::parse(&self.config_text())?;
        let path = self.config_file.display();
        if !self.config_file.try_exists().map_err(|error| format!("cannot read {path}: {error}; use sudo"))? {
            return Ok(wanted);
        }
        let found = Config::load(&self.config_file)?;
        if found.data_dir != self.data_dir
            || found.tls.as_ref().and_then(|tls| tls.ca_dir.as_ref()) != Some(&self.tls_dir)
        {
            return Err(format!(
                "{path} was not written by this command, so nothing was changed; to keep that node, see \
                 docs/operating/setup-by-hand.md; otherwise, delete the file"
            )
            .into());
        }
        let Options { listen, port, peer_host, trust_clock, .. } = self.options;
        let split =
            |address: &str| address.rsplit_once(':').map(|(host, port)| (host.to_ascii_lowercase(), port.to_owned()));
        let parts = |address: &str| split(address).unwrap_or_default();
        let differences = [
            ("--host", parts(found.client_address()).0 != parts(wanted.client_address()).0),
            ("--port", port.is_some() && parts(&found.client_listen).1 != parts(&wanted.client_listen).1),
            ("--listen", listen.is_some() && parts(&found.client_listen).0 != parts(&wanted.client_listen).0),
            ("--peer-host", peer_host.is_some() && parts(found.peer_address()).0 != parts(wanted.peer_address()).0),
            ("--trust-clock", *trust_clock && !found.trust_clock),
        ];
        match differences.into_iter().find(|(_, differs)| *differs) {
            None => Ok(found),
            Some((option, _)) => Err(format!(
                "{path} exists, for {}, and differs from {option}; to change the node, edit that file and restart it",
                found.client_address()
            )
            .into()),
        }
    }

    fn config_text(&self) -> String {
        let listen = self.options.listen.unwrap_or_else(|| any_address(self.host));
        let local = if listen.is_loopback() { listen } else { Ipv4Addr::LOCALHOST.into() };
        let port = self.options.port.unwrap_or(DEFAULT_PORT);
        let base = if port < 1_024 { DEFAULT_PORT } else { port };
        let peer_host = self.options.peer_host.as_deref().unwrap_or(self.host);
        let tls = |name: &str| toml_string(self.tls_dir.join(name).display());
        [
            "# `lectern-server run --help` describes every key. Restart the node after a change.".to_owned(),
            format!("data_dir = {}", toml_string(self.data_dir.display())),
            format!("client_listen = \"{}\"", SocketAddr::new(listen, port)),
            format!("client_advertise = \"{}\"", host_and_port(self.host, port)),
            format!("peer_listen = \"{}\"", SocketAddr::new(listen, base + 1)),
            format!("peer_advertise = \"{}\"", host_and_port(peer_host, base + 1)),
            format!("metrics_listen = \"{}\"", SocketAddr::new(local, base + 2)),
            format!("trust_clock = {}", self.options.trust_clock),
            "\n[tls]".to_owned(),
            format!("cert = {}", tls("node.pem")),
            format!("key = {}", tls("node.key")),
            format!("ca = {}", tls("ca.pem")),
            format!("ca_dir = {}\n", toml_string(self.tls_dir.display())),
        ]
        .join("\n")
    }

    fn stored(&self) -> Result<Stored, CliError> {
        match join::stored_identity(&self.data_dir) {
            Ok(identity) => Ok(identity.map_or(Stored::Nothing, Stored::Stopped)),
            Err(JoinError::Disk(DiskProblem::DataDir(DataDirError::Locked(_)))) => Ok(Stored::Running),
            Err(error) => Err(error.into()),
        }
    }

    /// Writes the node's certificates and configuration. The node must be stopped, and must already have the CA.
    fn configure(&self, identity: &Identity) -> Result<(), CliError> {
        let config = self.config()?;
        renewal::renew(&config, &identity.cluster_id, identity.node)?;
        if !self.tls_dir.join(local_operator::NODES).exists() {
            renewal::save_addresses(&self.tls_dir, &[config.client_address().to_owned()])?;
        }
        files::read_or_create(&self.config_file, || Ok(self.config_text())).map(drop)
    }

    /// Reads the node's identity from its certificate, which also works while the node runs.
    fn installed(&self) -> Result<Installed, CliError> {
        let config = Config::load(&self.config_file)?;
        let material = Material::load(&config.tls.as_ref().ok_or("server.toml has no [tls]")?.paths())?;
        let (Name::Node { cluster, node }, Some(authority)) = (material.name().clone(), material.authority()) else {
            return Err("the node's certificate names no node".into());
        };
        Ok(Installed { config, cluster_id: cluster, node, authority })
    }
}

impl Installed {
    /// Returns the address that people connect to.
    fn address(&self) -> String {
        format!("lectern://{}#{}", self.config.client_address(), self.authority)
    }

    /// Polls this node until its status meets `condition`. Returns false on timeout.
    fn wait_until(&self, condition: impl Fn(&GetStatusResponse) -> bool) -> Result<bool, CliError> {
        let mut local = self.config.check()?.client;
        if local.ip().is_unspecified() {
            // A container may listen on both families, and yet have no IPv6 loopback address.
            local.set_ip(if local.is_ipv4() || TcpListener::bind("[::1]:0").is_err() {
                Ipv4Addr::LOCALHOST.into()
            } else {
                std::net::Ipv6Addr::LOCALHOST.into()
            });
        }
        block_on(async {
            let mut options = ClientOptions::new([local.to_string()]);
            options.trust = Trust::Fingerprint(self.authority);
            let (client, started) = (Client::connect(options)?, Instant::now());
            while started.elapsed() < START_TIMEOUT {
                if client.status_of(&local.to_string()).await.is_ok_and(|status| condition(&status)) {
                    return Ok(true);
                }
                tokio::time::sleep(POLL_INTERVAL).await;
            }
            Ok(false)
        })
    }
}

fn block_on<T>(future: impl Future<Output = Result<T, CliError>>) -> Result<T, CliError> {
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(future)
}
