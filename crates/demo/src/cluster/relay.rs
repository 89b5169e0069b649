//! Cuts nodes off from each other while they keep running.
//!
//! While the file `relay/isolated` exists, nodes start with a copy of their configuration that sends their traffic
//! through a relay process. That process cuts the links of the nodes that the file lists. Stopping the cluster ends it.
//!
//! Firewall rules would need root, and would outlive the demo.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use toml_edit::{table, value};

use super::Cluster;
use crate::daemon::Daemon;
use crate::error::{At as _, Result, fail};
use crate::links::Links;
use crate::output::say;
use crate::program::Run as _;
use crate::{files, wait};

/// A node reads its peers' addresses once, so it is given those of nodes that may be added later, up to this number.
const MAX_NODE: u64 = 64;
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// How often the relay asks for members that have joined from outside the folder.
const MEMBERS_INTERVAL: Duration = Duration::from_secs(5);
const STATUS_TIMEOUT: Duration = Duration::from_secs(2);
/// Relaying a heartbeat costs CPU time, so relayed nodes tick more slowly than the default.
const TICK_MS: i64 = 40;

/// Returns the port on which `node` reaches its peers' hosts.
fn port(node: u64) -> u16 {
    7700_u16.saturating_add(u16::try_from(node).unwrap_or(u16::MAX))
}

impl Cluster {
    fn relay(&self) -> Daemon {
        Daemon { program: "lectern-demo", dir: self.dir.join("relay") }
    }

    fn isolated_path(&self) -> PathBuf {
        self.relay().dir.join("isolated")
    }

    fn relayed_config_path(&self, node: u64) -> PathBuf {
        self.node(node).dir.join("relayed.toml")
    }

    /// Makes nodes that start from now on use the relay.
    pub fn use_relay(&self) -> Result {
        if self.isolated_path().exists() { Ok(()) } else { files::write(&self.isolated_path(), "") }
    }

    /// Starts the relay if it is in use and isn't running.
    pub(super) fn start_relay(&self) -> Result {
        if !self.isolated_path().exists() || self.relay().is_running() {
            return Ok(());
        }
        let mut command = self.installation.command("lectern-demo")?;
        command.env("TOKIO_WORKER_THREADS", "1");
        // A daemon is recognised by a path in its own folder.
        self.relay().start(command.args(["--relay", "--dir"]).arg(self.relay().dir.join("..")))
    }

    pub(super) fn stop_relay(&self) -> Result {
        self.relay().stop(Duration::ZERO)?;
        remove_if_present(self.isolated_path())
    }

    /// Returns the configuration file to start a node with.
    pub(super) fn config_to_run(&self, node: u64) -> Result<PathBuf> {
        let path = self.relayed_config_path(node);
        if !self.isolated_path().exists() {
            return remove_if_present(path).map(|()| self.config_path(node));
        }
        let network = self.network()?;
        let mut config = self.config(node)?;
        if !config.contains_key("timing") {
            config["timing"] = table();
            config["timing"]["tick_ms"] = value(TICK_MS);
        }
        config["peers"] = table();
        for peer in (1..=MAX_NODE).filter(|peer| *peer != node) {
            config["peers"][peer.to_string()] = value(format!("{}:{}", network.host(peer), port(node)));
        }
        files::write(&path, &format!("# Generated at each start. Edit server.toml instead.\n{config}"))?;
        Ok(path)
    }

    /// Returns the isolated nodes, or `None` if the relay is not in use.
    pub(super) fn isolated(&self) -> Option<Vec<u64>> {
        let list = files::read(&self.isolated_path()).ok()?;
        Some(list.split_whitespace().filter_map(|node| node.parse().ok()).collect())
    }

    /// Runs the relay until it is stopped or its folder is gone.
    pub fn run_relay(&self) -> Result {
        let network = self.network()?;
        let links = Links::default();
        let mut open = BTreeSet::new();
        let mut targets = BTreeMap::new();
        let client = self.client()?;
        let mut asked_at = Instant::now();

        while let Some(isolated) = self.isolated() {
            links.isolate(isolated);

            let nodes = self.nodes();
            targets.extend(nodes.iter().map(|node| (*node, network.peer(*node))));
            if asked_at.elapsed() >= MEMBERS_INTERVAL {
                let status = wait::block_on(async { tokio::time::timeout(STATUS_TIMEOUT, client.status()).await });
                if let Ok(Ok(status)) = status {
                    let members = status.nodes.into_iter().filter(|it| it.node_id <= MAX_NODE);
                    targets.extend(members.map(|it| (it.node_id, it.peer_address)).filter(|(_, to)| !to.is_empty()));
                }
                asked_at = Instant::now();
            }

            for &node in &nodes {
                for (&peer, target) in &targets {
                    if peer != node && open.insert((node, peer)) {
                        links.open_one(&network, node, peer, port(node), target.clone())?;
                    }
                }
            }
            std::thread::sleep(POLL_INTERVAL);
        }
        Ok(())
    }

    /// Cuts a node's links to all other nodes. Programs still reach it.
    pub fn isolate(&self, node: u64) -> Result {
        self.require_node(node)?;
        if !self.node(node).is_running() {
            return fail(format!("node {node} is not running"));
        }
        self.move_to_relay()?;
        let path = self.isolated_path();
        files::write(&path, &format!("{} {node}", files::read(&path)?))?;
        say(format!("Node {node} is cut off from the other nodes."));
        Ok(())
    }

    pub(super) fn clear_isolated(&self) -> Result {
        if self.isolated_path().exists() { files::write(&self.isolated_path(), "") } else { Ok(()) }
    }

    /// Restores all links.
    pub fn heal(&self) -> Result {
        self.require_nodes()?;
        self.clear_isolated()?;
        self.start_relay()?;
        say("All nodes are reconnected.");
        Ok(())
    }

    /// Restarts the nodes that don't use the relay yet, and gives the leader its role back.
    fn move_to_relay(&self) -> Result {
        let nodes = self.nodes();
        if nodes.last().is_some_and(|node| *node > MAX_NODE) {
            return fail(format!("nodes can't be isolated in a cluster with numbers above {MAX_NODE}"));
        }
        let is_direct = |node: &&u64| self.node(**node).is_running() && !self.relayed_config_path(**node).exists();
        let direct: Vec<_> = nodes.iter().filter(is_direct).collect();
        if direct.is_empty() {
            return self.start_relay();
        }

        let _lock = self.lock()?;
        let leader = self.require_leader()?;
        if self.leader()?.is_some_and(|status| status.nodes.iter().any(|it| !nodes.contains(&it.node_id))) {
            return fail(format!("nodes can only be isolated if all members are in {}", self.dir.display()));
        }
        say("Restarting the nodes in turn, so that their links can be cut …");
        self.use_relay()?;
        for &node in direct {
            self.stop_node(node)?;
            self.start_node(node)?;
        }
        wait::until(&format!("node {leader} to lead again"), || {
            let mut transfer = self.operator(&["transfer-leader", &leader.to_string(), "--yes"])?;
            Ok((self.require_leader()? == leader || transfer.run().is_ok()).then_some(()))
        })
    }
}

fn remove_if_present(path: PathBuf) -> Result {
    if path.exists() { fs::remove_file(&path).at(path) } else { Ok(()) }
}
