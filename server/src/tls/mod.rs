//! A running node's TLS certificates. They are loaded at startup and reloaded when the files change. If a reload fails,
//! the previous certificates stay in use.
//!
//! Each new connection fetches the current configuration, so a renewed certificate or a newly trusted CA takes effect
//! with the next connection. Open connections are not affected.

mod expiry;
pub(crate) mod renewal;
mod watch;

use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, PoisonError, RwLock};

use lectern_proto::v1::MaintenanceStatus;
use lectern_tls::certs::Authority;
use lectern_tls::{Accepts, ClientConfig, Connector, Fingerprint, Material, MaterialError, Name, Paths, ServerConfig};

use crate::subcommand::CliError;

pub(crate) use watch::watch_certificates;

pub(crate) const CA_DAYS: u32 = 3_650;
pub(crate) const NODE_DAYS: u32 = 365;
pub(crate) const OPERATOR_DAYS: u32 = 90;

/// A handle to a node's certificates. Clones share the same certificates.
#[derive(Clone, Debug)]
pub struct Tls(Arc<Inner>);

#[derive(Debug)]
struct Inner {
    paths: Paths,
    owner: Name,
    /// The folder with the CA's key, if the node has one.
    ca_dir: Option<PathBuf>,
    /// Whether the CA in `ca_dir` was usable when it was last opened.
    has_ca_key: AtomicBool,
    current: RwLock<Arc<Current>>,
}

/// The certificates for new connections.
#[derive(Debug)]
struct Current {
    material: Material,
    for_clients: Arc<ServerConfig>,
    for_peers: Arc<ServerConfig>,
    for_collectors: Arc<ServerConfig>,
}

impl Current {
    fn new(material: Material) -> Arc<Self> {
        let for_clients = material.server_config(Accepts::Everybody);
        let for_peers = material.server_config(Accepts::Nodes);
        let for_collectors = material.server_config(Accepts::Collectors);
        Arc::new(Self { material, for_clients, for_peers, for_collectors })
    }
}

impl Tls {
    /// Loads the certificates and the key from `paths`.
    pub fn load(paths: Paths) -> Result<Self, MaterialError> {
        Self::with_authority(paths, None)
    }

    /// Loads the certificates and the key of a node that may also have the CA's key, in `ca_dir`.
    pub(crate) fn with_authority(paths: Paths, ca_dir: Option<PathBuf>) -> Result<Self, MaterialError> {
        let material = Material::load(&paths)?;
        let has_ca_key = AtomicBool::new(ca_dir.is_some());
        let owner = material.name().clone();
        let tls =
            Self(Arc::new(Inner { paths, owner, ca_dir, has_ca_key, current: RwLock::new(Current::new(material)) }));
        expiry::export(&tls);
        Ok(tls)
    }

    pub(crate) fn require_owner(&self, cluster: &str, node: u64) -> Result<(), MaterialError> {
        let own = Name::Node { cluster: cluster.to_owned(), node };
        if self.0.owner == own {
            return Ok(());
        }
        let path = self.0.paths.certificate.clone();
        let own = format!("node {node} of cluster {cluster}");
        Err(MaterialError::WrongName { path, found: self.0.owner.clone(), own })
    }

    /// Opens the CA for signing certificates. Returns `None` if this node isn't configured to hold the CA's key.
    pub(crate) fn open_authority(&self) -> Option<Result<Authority, CliError>> {
        let opened = renewal::open_authority(self.0.ca_dir.as_ref()?, self.0.owner.cluster());
        self.0.has_ca_key.store(opened.is_ok(), Ordering::Relaxed);
        Some(opened)
    }

    /// Adds the certificates' expiry times to a status.
    pub(crate) fn fill_status(&self, status: &mut MaintenanceStatus) {
        let current = self.current();
        let mut expiries = current.material.expiries().iter().map(|(_, seconds)| seconds.saturating_mul(1_000));
        status.certificate_expires_at_ms = expiries.next();
        status.ca_expires_at_ms = expiries.min();
        status.has_ca_key = self.0.has_ca_key.load(Ordering::Relaxed);
    }

    /// Reloads the files. On error, the current certificates stay in use.
    fn reload(&self) -> Result<(), MaterialError> {
        let material = Material::load(&self.0.paths)?;
        if *material.name() != self.0.owner {
            let path = self.0.paths.certificate.clone();
            let own = format!("{} of cluster {}", self.0.owner.describe(), self.0.owner.cluster());
            return Err(MaterialError::WrongName { path, found: material.name().clone(), own });
        }
        *self.0.current.write().unwrap_or_else(PoisonError::into_inner) = Current::new(material);
        expiry::export(self);
        Ok(())
    }

    /// Returns the current TLS configuration for an incoming connection.
    pub(crate) fn server_config(&self, accepts: Accepts) -> Arc<ServerConfig> {
        let current = self.current();
        match accepts {
            Accepts::Everybody => current.for_clients.clone(),
            Accepts::Nodes => current.for_peers.clone(),
            Accepts::Collectors => current.for_collectors.clone(),
        }
    }

    /// Returns the fingerprint of the CA that this node's certificate chains to.
    pub(crate) fn authority(&self) -> Option<Fingerprint> {
        self.current().material.authority()
    }

    fn client_config(&self, node: u64) -> Arc<ClientConfig> {
        self.current().material.client_config(node)
    }

    fn current(&self) -> Arc<Current> {
        self.0.current.read().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

/// Returns a connector for calling `node`. With `tls`, the connector accepts only that node's certificate. Without
/// `tls`, it connects in plain text.
pub(crate) fn connector(tls: Option<&Tls>, node: u64) -> Connector {
    match tls {
        None => Connector::plaintext(),
        Some(tls) => {
            let tls = tls.clone();
            Connector::tls(move || tls.client_config(node)).without_proxy()
        }
    }
}
