//! A running node's TLS certificates. They are loaded at startup and reloaded when the files change. If a reload fails,
//! the previous certificates stay in use.
//!
//! Each new connection fetches the current configuration, so a renewed certificate or a newly trusted CA takes effect
//! with the next connection. Open connections are not affected.

mod expiry;
mod watch;

use std::sync::{Arc, PoisonError, RwLock};

use lectern_tls::{Accepts, ClientConfig, Connector, Fingerprint, Material, MaterialError, Name, Paths, ServerConfig};

pub(crate) use watch::watch_certificates;

/// A handle to a node's certificates. Clones share the same certificates.
#[derive(Clone, Debug)]
pub struct Tls(Arc<Inner>);

#[derive(Debug)]
struct Inner {
    paths: Paths,
    owner: Name,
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
        let material = Material::load(&paths)?;
        let owner = material.name().clone();
        let tls = Self(Arc::new(Inner { paths, owner, current: RwLock::new(Current::new(material)) }));
        expiry::export(&tls);
        Ok(tls)
    }

    /// Fails unless the certificate was issued to the given node of the given cluster.
    pub(crate) fn require_owner(&self, cluster: &str, node: u64) -> Result<(), MaterialError> {
        let own = Name::Node { cluster: cluster.to_owned(), node };
        if self.0.owner == own {
            return Ok(());
        }
        let path = self.0.paths.certificate.clone();
        let own = format!("node {node} of cluster {cluster}");
        Err(MaterialError::WrongName { path, found: self.0.owner.clone(), own })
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

    /// Returns whether this node's certificate has expired.
    pub(crate) fn has_expired(&self) -> bool {
        expiry::has_expired(self)
    }

    /// Returns a warning for the operator if a certificate has expired or expires soon.
    pub(crate) fn notice(&self) -> Option<String> {
        expiry::notice(self)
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
            Connector::tls(move || tls.client_config(node))
        }
    }
}
