//! Starts and stops a cluster's nodes, and explains why a node doesn't start.

use std::fs::{self, File};
use std::io::{Read as _, Seek as _, SeekFrom};
use std::net::TcpStream;
use std::time::Duration;

use lectern_client::cluster::{Cluster as ClusterView, Condition, Health};

use super::Cluster;
use crate::error::{At as _, Result, fail};
use crate::output::say;
use crate::wait;

const STOP_GRACE: Duration = Duration::from_secs(15);
/// How long to wait for the leader's list of members.
pub const MEMBERS_TIMEOUT: Duration = Duration::from_secs(3);

struct Started {
    node: u64,
    /// Where this run's part of the log begins.
    log_offset: u64,
}

impl Cluster {
    /// Starts all members that aren't running, and creates the cluster if needed.
    pub fn start(&self, size: u64, tls: bool) -> Result {
        let _lock = self.lock()?;
        let dir = self.dir.display();
        if self.nodes().is_empty() {
            self.create(size, tls)?;
        } else if tls && self.ca().is_none() {
            return fail(format!("the cluster in {dir} was created without --tls; choose another --dir"));
        }
        // A cluster that ended with its machine may still list isolated nodes.
        if !self.is_running() {
            self.clear_isolated()?;
        }
        let stopped: Vec<_> = self.members()?.into_iter().filter(|node| !self.node(*node).is_running()).collect();
        let mut left_out = Vec::new();
        self.start_nodes(&stopped, |node, remedy| {
            say(format!("Left out: {remedy}"));
            left_out.push(node);
            Ok(())
        })?;
        // Some nodes only learn from the others that they have been removed.
        for node in self.former_members(MEMBERS_TIMEOUT)?.into_iter().filter(|node| !left_out.contains(node)) {
            if stopped.contains(&node) {
                self.stop_node(node)?;
            }
            say(format!("Left out: {}", self.former_member_remedy(node)));
        }
        if stopped.is_empty() {
            say(format!("The cluster in {dir} is already running."));
        } else {
            say(format!("The cluster in {dir} is running: {}", self.client_addresses(&self.members()?)?.join(",")));
        }
        if let Some(endpoint) = self.endpoints()?.first().filter(|_| self.ca().is_some()) {
            say(format!("Connect with: lectern://{endpoint}"));
        }
        Ok(())
    }

    /// Stops all nodes, one after another.
    pub fn stop(&self) -> Result {
        let was_running = self.is_running();
        self.stop_nodes()?;
        let dir = self.dir.display();
        say(if was_running {
            format!("Stopped the cluster in {dir}.")
        } else {
            format!("The cluster in {dir} is not running.")
        });
        Ok(())
    }

    pub fn restart(&self, node: u64) -> Result {
        self.require_node(node)?;
        self.stop_node(node)?;
        let has_settled = || Ok(self.leader()?.is_some() || self.health_without_majority()?.is_some());
        self.start_until(&[node], |_, remedy| fail(remedy), has_settled)?;
        if self.former_members(MEMBERS_TIMEOUT)?.contains(&node) {
            self.stop_node(node)?;
            return fail(self.former_member_remedy(node));
        }
        say(format!("Node {node} is running."));
        if let Some(health) = self.health_without_majority()? {
            say(health.summary("node"));
        }
        Ok(())
    }

    /// Returns the cluster's health if no leader can be elected.
    fn health_without_majority(&self) -> Result<Option<Health>> {
        let client = self.client()?;
        let Ok(view) = wait::block_on(ClusterView::fetch(&client)) else { return Ok(None) };
        let health = view.health();
        Ok(matches!(health.condition, Condition::NoMajority | Condition::Partitioned).then_some(health))
    }

    pub fn kill(&self, node: u64) -> Result {
        self.require_node(node)?;
        let was_running = self.node(node).is_running();
        self.kill_node(node)?;
        say(if was_running { format!("Killed node {node}.") } else { format!("Node {node} is not running.") });
        Ok(())
    }

    pub fn kill_node(&self, node: u64) -> Result {
        self.node(node).stop(Duration::ZERO)
    }

    pub fn stop_node(&self, node: u64) -> Result {
        self.node(node).stop(STOP_GRACE)
    }

    pub fn stop_nodes(&self) -> Result {
        self.nodes().into_iter().try_for_each(|node| self.stop_node(node))?;
        self.stop_relay()
    }

    /// Starts a node unless it is running. Waits until it answers and the cluster has a leader.
    pub fn start_node(&self, node: u64) -> Result {
        self.start_nodes(&[node], |_, remedy| fail(remedy))
    }

    /// Starts nodes like [`Self::start_node`]. Calls `on_lost` with the remedy for each node that can never run again.
    pub fn start_nodes(&self, nodes: &[u64], on_lost: impl FnMut(u64, String) -> Result) -> Result {
        self.start_until(nodes, on_lost, || Ok(self.leader()?.is_some()))
    }

    fn start_until(
        &self,
        nodes: &[u64],
        mut on_lost: impl FnMut(u64, String) -> Result,
        has_settled: impl Fn() -> Result<bool>,
    ) -> Result {
        self.network()?.require_addresses(nodes)?;
        self.start_relay()?;
        let mut running = nodes.iter().map(|node| self.spawn(*node)).collect::<Result<Vec<_>>>()?;
        wait::until(&format!("a leader; see {}/node*/log", self.dir.display()), || {
            let mut all_answer = true;
            for started in &running {
                all_answer &= self.status_of(started.node)?.is_some();
            }
            for started in running.extract_if(.., |started| !self.node(started.node).is_running()) {
                on_lost(started.node, self.lost_node_remedy(&started)?)?;
            }
            if !self.is_running() {
                return fail(format!("no node in {} can run", self.dir.display()));
            }
            Ok((nodes.is_empty() || all_answer && has_settled()?).then_some(()))
        })
    }

    fn spawn(&self, node: u64) -> Result<Started> {
        let daemon = self.node(node);
        let log_offset = fs::metadata(daemon.log()).map_or(0, |log| log.len());
        if !daemon.is_running() {
            // Another cluster's answers would look like this node's. A copy of the folder even has the same cluster id.
            let address = self.client_address(node)?;
            if TcpStream::connect(&address).is_ok() {
                return fail(format!("node {node} can't start: its address {address} is in use by another program"));
            }
            self.make_paths_relative(node)?;
            daemon.start(&mut self.server()?.run(&self.config_to_run(node)?))?;
        }
        Ok(Started { node, log_offset })
    }

    /// Says what to do about a node that has stopped for good. Fails with the node's own message if it may run again.
    fn lost_node_remedy(&self, started: &Started) -> Result<String> {
        let node = started.node;
        let message = self.last_message(started)?;
        let says = |phrases: &[&str]| phrases.iter().any(|phrase| message.contains(phrase));
        let replace = |problem| {
            let add = self.hint("add");
            let remove = self.hint(&format!("remove {node}"));
            format!(
                "node {node} {problem} and can no longer run. Add a new node ({add}), then remove this one ({remove})"
            )
        };
        if says(&["was removed from the cluster", "was recovered without this node"]) {
            Ok(self.former_member_remedy(node))
        } else if says(&["differs from what a majority holds", "it has lost its tail"]) {
            Ok(replace("has damaged data"))
        } else if says(&["there is no log in this directory"]) {
            Ok(replace("has lost its data"))
        } else {
            fail(format!("node {node} stopped: {message}"))
        }
    }

    /// Returns the reason that a node gave for stopping, or else the last line of its log.
    fn last_message(&self, started: &Started) -> Result<String> {
        let path = self.node(started.node).log();
        let mut log = File::open(&path).at(&path)?;
        let mut bytes = Vec::new();
        log.seek(SeekFrom::Start(started.log_offset)).and_then(|_| log.read_to_end(&mut bytes)).at(&path)?;
        let text = String::from_utf8_lossy(&bytes);
        let reason = text.lines().rev().find_map(|line| Some(line.strip_prefix("lectern-server")?.split_once(": ")?.1));
        Ok(reason.or_else(|| text.lines().last()).unwrap_or_default().to_owned())
    }

    fn former_member_remedy(&self, node: u64) -> String {
        format!(
            "node {node} was removed from the cluster, or left out of a recovery. To move its folder away: {}",
            self.hint(&format!("remove {node}"))
        )
    }
}
