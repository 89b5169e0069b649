//! The `lectern-server` commands that create and run the nodes of a local cluster.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::error::Result;
use crate::files;
use crate::network::Network;
use crate::program::Run as _;

/// The path of a `lectern-server` program, of this or an earlier release.
///
/// Its methods work on a cluster's folder, which holds `genesis.json`, `admin-code` and `certs/`.
pub struct Server(pub PathBuf);

impl Server {
    /// Creates a cluster of `size` nodes in `dir`. `data_dir` says where each node keeps its data.
    pub fn create_cluster(
        &self,
        dir: &Path,
        network: &Network,
        size: u64,
        data_dir: impl Fn(u64) -> PathBuf,
    ) -> Result {
        let mut init = Command::new(&self.0);
        init.args(["init", "--admin", "admin", "--print-code-only", "--genesis"]).arg(dir.join("genesis.json"));
        for node in 1..=size {
            init.args(["--member", &format!("{node}={},{}", network.peer(node), network.client(node))]);
        }
        files::write(&dir.join("admin-code"), &init.run()?)?;
        (1..=size).try_for_each(|node| self.create_node(dir, node, &data_dir(node)))
    }

    /// Creates the data directory of one of the cluster's first nodes.
    pub fn create_node(&self, dir: &Path, node: u64, data_dir: &Path) -> Result {
        let mut init = Command::new(&self.0);
        init.args(["init", "--from"]).arg(dir.join("genesis.json"));
        init.args(["--node", &node.to_string(), "--data"]).arg(data_dir).run().map(drop)
    }

    /// Creates the cluster's certificate authority, and certificates for its first `size` nodes.
    pub fn create_certificates(&self, dir: &Path, network: &Network, size: u64) -> Result {
        self.certs(dir, &["ca"]).arg("--genesis").arg(dir.join("genesis.json")).run()?;
        (1..=size).try_for_each(|node| self.certify_node(dir, network, node))
    }

    /// Creates a node's certificate.
    pub fn certify_node(&self, dir: &Path, network: &Network, node: u64) -> Result {
        self.certs(dir, &["node", "--node", &node.to_string(), "--host", &network.host(node)]).run().map(drop)
    }

    /// Returns the fingerprint by which programs recognise the cluster.
    pub fn fingerprint(&self, dir: &Path) -> Result<String> {
        self.certs(dir, &["show", "--print-fingerprint-only"]).run()
    }

    /// Returns a `certs` subcommand for the cluster's certificate authority.
    pub fn certs(&self, dir: &Path, arguments: &[&str]) -> Command {
        let mut certs = Command::new(&self.0);
        certs.arg("certs").args(arguments).arg("--dir").arg(dir.join("certs"));
        certs
    }

    /// Returns the command that runs a node.
    pub fn run(&self, config: &Path) -> Command {
        let mut run = Command::new(&self.0);
        // All nodes have this machine's clock, so there is no other clock to confirm it.
        run.args(["run", "--config"]).arg(config).env("LECTERN_TRUST_CLOCK", "1");
        run
    }
}
