//! A cluster whose nodes all live in one folder:
//!
//! ```text
//! network  genesis.json  admin-code  certs/     the cluster
//! node1/{server.toml, data/, log, pid}          each node
//! relay/  node1/relayed.toml                    only while links can be cut
//! last-number  removed/                         nodes that have left
//! ```

mod config;
mod failover;
mod lifecycle;
mod members;
mod relay;
mod status;

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use crate::daemon::Daemon;
use crate::error::{At as _, Result, fail};
use crate::files;
use crate::installation::Installation;
use crate::network::Network;
use crate::server::Server;

/// A cluster's folder, which may still be empty.
pub struct Cluster {
    pub installation: Installation,
    pub dir: PathBuf,
}

impl Cluster {
    pub fn open(installation: &Installation, dir: &Path) -> Result<Self> {
        Ok(Self { installation: installation.clone(), dir: files::create_dir(dir)? })
    }

    /// Returns the numbers of the nodes in the folder, in order.
    pub fn nodes(&self) -> Vec<u64> {
        let number = |entry: fs::DirEntry| entry.file_name().to_str()?.strip_prefix("node")?.parse().ok();
        let mut nodes: Vec<u64> = fs::read_dir(&self.dir).into_iter().flatten().flatten().filter_map(number).collect();
        nodes.sort_unstable();
        nodes
    }

    pub fn node(&self, node: u64) -> Daemon {
        Daemon { program: "lectern-server", dir: self.dir.join(format!("node{node}")) }
    }

    pub fn is_running(&self) -> bool {
        self.nodes().into_iter().any(|node| self.node(node).is_running())
    }

    pub fn network(&self) -> Result<Network> {
        let path = self.dir.join("network");
        if !path.exists() {
            files::write(&path, &Network::for_dir(&self.dir).0)?;
        }
        files::read(&path).map(Network)
    }

    /// Creates the cluster without starting it. Its files are moved into place only when all of them exist.
    pub fn create(&self, size: u64, tls: bool) -> Result {
        files::require_space(&self.dir, 512)?;
        let server = self.server()?;
        let network = self.network()?;
        let staging = tempfile::tempdir_in(&self.dir).at(&self.dir)?;
        let node_dir = |node| staging.path().join(format!("node{node}"));
        for node in 1..=size {
            files::write(&node_dir(node).join(config::FILE), &config::initial(&network, node, tls))?;
        }
        server.create_cluster(staging.path(), &network, size, |node| node_dir(node).join("data"))?;
        if tls {
            server.create_certificates(staging.path(), &network, size)?;
        }
        for name in ["genesis.json", "admin-code"].into_iter().chain(tls.then_some("certs")) {
            files::rename(&staging.path().join(name), &self.dir.join(name))?;
        }
        (1..=size).try_for_each(|node| files::rename(&node_dir(node), &self.node(node).dir))
    }

    fn server(&self) -> Result<Server> {
        self.installation.path("lectern-server").map(Server)
    }

    /// Returns the certificate authority's file, if the cluster uses TLS.
    pub fn ca(&self) -> Option<PathBuf> {
        Some(self.dir.join("certs/ca.pem")).filter(|path| path.exists())
    }

    /// Keeps other launchers from starting, adding or failing over nodes.
    pub fn lock(&self) -> Result<File> {
        files::lock(&self.dir, "cluster", &self.installation.name_of("cluster"))
    }

    fn hint(&self, arguments: &str) -> String {
        self.installation.hint("cluster", arguments, &self.dir)
    }

    /// Returns the nodes, and fails if there are none.
    fn require_nodes(&self) -> Result<Vec<u64>> {
        let nodes = self.nodes();
        if nodes.is_empty() {
            return fail(format!(
                "there is no cluster in {}; create one with {}",
                self.dir.display(),
                self.hint("start")
            ));
        }
        Ok(nodes)
    }

    fn require_node(&self, node: u64) -> Result {
        let nodes = self.require_nodes()?;
        if nodes.contains(&node) {
            return Ok(());
        }
        let numbers: Vec<_> = nodes.iter().map(u64::to_string).collect();
        fail(format!("there is no node {node} in {}, only: {}", self.dir.display(), numbers.join(" ")))
    }
}
