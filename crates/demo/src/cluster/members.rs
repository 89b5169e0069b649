//! Adds nodes to a cluster, and removes them.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{fs, io};

use serde::Deserialize;

use super::lifecycle::MEMBERS_TIMEOUT;
use super::{Cluster, config};
use crate::error::{At as _, Result, fail};
use crate::files;
use crate::output::say;
use crate::program::Run as _;

/// The part of a node's `joined.json` that the launcher reads.
#[derive(Deserialize)]
struct Joined {
    node: u64,
}

impl Cluster {
    pub fn add(&self) -> Result {
        let node = self.add_node()?;
        say(format!("Node {node} joined: {}", self.client_address(node)?));
        Ok(())
    }

    /// Adds a node, and returns its number once it is a member. Continues an interrupted attempt.
    pub fn add_node(&self) -> Result<u64> {
        let _lock = self.lock()?;
        let model = self.require_nodes()?[0];
        files::require_space(&self.dir, 256)?;
        let network = self.network()?;
        let expected = self.last_number() + 1;
        network.require_addresses(&[expected])?;
        self.make_paths_relative(model)?;
        let joining = self.dir.join("joining");
        let configure = |node| files::write(&joining.join(config::FILE), &self.config_like(model, node)?);
        configure(expected)?;
        let node = self.join(&joining)?;
        configure(node)?;
        if self.ca().is_some() && !self.dir.join(format!("certs/node-{node}.pem")).exists() {
            self.server()?.certify_node(&self.dir, &network, node)?;
        }
        files::write(&self.dir.join("last-number"), &node.to_string())?;
        files::rename(&joining, &self.node(node).dir)?;
        self.start_node(node)?;
        self.operator(&["members", "await", &node.to_string(), "--as", "learner", "--within", "5m"])?.run()?;
        Ok(node)
    }

    /// Joins with the configuration in `dir`, and returns the number that the cluster chose.
    fn join(&self, dir: &Path) -> Result<u64> {
        let token = dir.join("token");
        let create = ["members", "token", "create", "--label", "scripts/cluster add", "--print-token-only"];
        files::write(&token, &self.operator(&create)?.run()?)?;
        let mut join = self.installation.command("lectern-server")?;
        join.args(["join", "--config"]).arg(dir.join(config::FILE)).arg("--data").arg(dir.join("data"));
        join.args(["--token", &format!("@{}", token.display())]);
        for address in self.client_addresses(&self.nodes())? {
            join.args(["--contact", &address]);
        }
        let outcome = join.run();
        fs::remove_file(&token).at(&token)?;
        let record = dir.join("data/joined.json");
        let joined = files::read(&record).and_then(|text| serde_json::from_str::<Joined>(&text).at(&record));
        // With TLS the command fails after joining, because the node has no certificate with its number yet.
        joined.map(|joined| joined.node).map_err(|unreadable| outcome.err().unwrap_or(unreadable))
    }

    pub fn remove(&self, node: u64, delete_data: bool) -> Result {
        self.require_node(node)?;
        if self.former_members(MEMBERS_TIMEOUT)?.contains(&node) {
            say(format!("Node {node} was removed from the cluster already."));
        } else {
            self.operator(&["remove", &node.to_string(), "--yes", "--wait=3m"])?.stdout(io::stderr()).show()?;
        }
        files::write(&self.dir.join("last-number"), &self.last_number().to_string())?;
        self.stop_node(node)?;
        let dir = self.node(node).dir;
        if delete_data {
            fs::remove_dir_all(&dir).at(&dir)?;
            say(format!("Removed node {node} and its data."));
        } else {
            let kept = files::create_dir(&self.dir.join("removed"))?.join(format!("node{node}"));
            files::rename(&dir, &kept)?;
            say(format!("Removed node {node}. Its data is in {}.", kept.display()));
        }
        Ok(())
    }

    /// Returns the highest number that a node has had. Numbers are never reused.
    fn last_number(&self) -> u64 {
        let recorded = files::read(&self.dir.join("last-number")).ok().and_then(|text| text.parse().ok());
        self.nodes().into_iter().chain(recorded).max().unwrap_or_default()
    }

    /// Returns a `lectern-monitor` command with an operator's rights.
    pub fn operator(&self, arguments: &[&str]) -> Result<Command> {
        let mut monitor = self.monitor(arguments)?;
        if self.ca().is_some() {
            let certificate = self.operator_certificate()?;
            monitor.arg("--cert").arg(&certificate).arg("--key").arg(certificate.with_extension("key"));
        } else {
            monitor.arg("--operator-key").arg(self.operator_key()?).args(["--operator", "scripts"]);
        }
        Ok(monitor)
    }

    /// Returns the file with the operator's certificate for a cluster with TLS, and issues it if it is missing.
    pub fn operator_certificate(&self) -> Result<PathBuf> {
        let certificate = self.dir.join("certs/operator-scripts.pem");
        if !certificate.exists() {
            self.server()?.certs(&self.dir, &["operator", "--name", "scripts"]).run()?;
        }
        Ok(certificate)
    }

    /// Returns the file with the operator's key, which a cluster without TLS has on every node.
    pub fn operator_key(&self) -> Result<PathBuf> {
        let mut keys = self.members()?.into_iter().map(|node| self.node(node).dir.join("data/operator.key"));
        match keys.find(|key| key.exists()) {
            Some(key) => Ok(key),
            None => fail(format!("no node in {} has an operator.key in its data", self.dir.display())),
        }
    }
}
