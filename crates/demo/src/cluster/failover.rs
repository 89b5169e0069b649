//! Kills a cluster's leader, and brings it back.

use std::time::Duration;

use super::Cluster;
use crate::error::{Result, fail};
use crate::output::say;
use crate::program::Run as _;
use crate::wait;

const ELECTION_TIMEOUT: Duration = Duration::from_secs(10);

impl Cluster {
    /// Kills the leader, and starts it again after `down`, or at once after Ctrl-C. Returns its number.
    pub fn failover(&self, down: Duration) -> Result<u64> {
        let _lock = self.lock()?;
        let leader = self.require_local_leader()?;
        say(format!("Node {leader} is the leader."));
        wait::catch_interrupts();
        self.kill(leader)?;
        let outage = self.await_leader().and_then(|next| {
            match next {
                Some(next) => say(format!("Node {next} is the new leader.")),
                None => say("The other nodes have no majority."),
            }
            say(format!("Node {leader} starts again in {} s …", down.as_secs()));
            wait::pause(down)
        });
        self.start_node(leader).and(outage)?;
        say(format!("Node {leader} is back."));
        Ok(leader)
    }

    /// Returns the leader, and fails if it can't be killed from here.
    pub fn require_local_leader(&self) -> Result<u64> {
        let leader = self.require_leader()?;
        if !self.node(leader).is_running() {
            return fail(format!("the leader, node {leader}, is not in {}", self.dir.display()));
        }
        Ok(leader)
    }

    /// Fails if a member is down or isolated, because losing the leader too could cost the quorum.
    pub fn require_all_up(&self) -> Result {
        let isolated = self.isolated().unwrap_or_default();
        for node in self.members()? {
            if !self.node(node).is_running() {
                return fail(format!("server {node} is already down. Restart it with S in the monitor"));
            }
            if isolated.contains(&node) {
                return fail(format!("server {node} is cut off. Reconnect it with H in the monitor"));
            }
        }
        Ok(())
    }

    /// Makes a node in this folder the leader, because other nodes can't be killed from here.
    pub fn lead_here(&self) -> Result {
        let leader = self.require_leader()?;
        if self.nodes().contains(&leader) {
            return Ok(());
        }
        let elsewhere = format!("node {leader}, is not in {}", self.dir.display());
        for node in self.members()? {
            if self.operator(&["transfer-leader", &node.to_string(), "--yes"])?.run().is_ok() {
                say(format!("The leader, {elsewhere}. Node {node} leads for the drill."));
                return Ok(());
            }
        }
        fail(format!("the leader, {elsewhere}; make one of its nodes the leader: lectern-monitor transfer-leader N"))
    }

    fn await_leader(&self) -> Result<Option<u64>> {
        Ok(wait::within(ELECTION_TIMEOUT, || self.leader())?.map(|status| status.leader_id))
    }

    pub(super) fn require_leader(&self) -> Result<u64> {
        let none = || fail(format!("the cluster in {} has no leader; see {}", self.dir.display(), self.hint("status")));
        self.await_leader()?.map_or_else(none, Ok)
    }
}
