//! Asks a cluster's nodes for their state.

use std::process::Command;
use std::time::Duration;

use lectern_client::{Client, ClientOptions, Trust, v1};

use super::Cluster;
use crate::error::{At as _, Result};
use crate::wait;

impl Cluster {
    /// Returns a client that knows all nodes in the folder.
    pub fn client(&self) -> Result<Client> {
        self.client_of(&self.require_nodes()?)
    }

    fn client_of(&self, nodes: &[u64]) -> Result<Client> {
        let mut options = ClientOptions::new(self.client_addresses(nodes)?);
        if let Some(ca) = self.ca() {
            options.trust = Trust::from_file(&ca).at(&ca)?;
        }
        let _runtime = wait::RUNTIME.enter();
        Ok(Client::connect(options)?)
    }

    pub(super) fn client_addresses(&self, nodes: &[u64]) -> Result<Vec<String>> {
        nodes.iter().map(|node| self.client_address(*node)).collect()
    }

    /// Returns a node's own view of the cluster, if it answers.
    pub fn status_of(&self, node: u64) -> Result<Option<v1::GetStatusResponse>> {
        Ok(wait::block_on(self.client_of(&[node])?.status()).ok())
    }

    /// Returns the view of the newest leader that answers. It can be a node outside this folder.
    pub fn leader(&self) -> Result<Option<v1::GetStatusResponse>> {
        let client = self.client()?;
        let answers = wait::block_on(client.statuses()).into_iter().filter_map(|(_, status)| status.ok());
        let newest = answers.filter(|status| status.leader_id != 0).max_by_key(|status| status.term);
        let leader = newest.and_then(|status| status.nodes.into_iter().find(|node| node.node_id == status.leader_id));
        Ok(leader.and_then(|leader| {
            let status = wait::block_on(client.status_of(&leader.client_address)).ok()?;
            (status.leader_id == leader.node_id).then_some(status)
        }))
    }

    /// Returns the nodes in the folder that were removed from the cluster, or left out of a recovery. Returns none if
    /// no leader says so within `timeout`.
    pub(super) fn former_members(&self, timeout: Duration) -> Result<Vec<u64>> {
        let from_leader = || Ok(self.leader()?.and_then(|status| status.membership).filter(|it| it.seen_by_leader));
        let Some(membership) = wait::within(timeout, from_leader)? else { return Ok(Vec::new()) };
        let is_member = |node: &u64| membership.members.iter().any(|member| member.node_id == *node);
        Ok(self.nodes().into_iter().filter(|node| !is_member(node)).collect())
    }

    /// Returns the nodes in the folder that aren't known to have left.
    pub(super) fn members(&self) -> Result<Vec<u64>> {
        let former = self.former_members(Duration::ZERO)?;
        Ok(self.nodes().into_iter().filter(|node| !former.contains(node)).collect())
    }

    /// Returns the members' addresses as programs need them. With TLS, each ends in the cluster's fingerprint.
    pub fn endpoints(&self) -> Result<Vec<String>> {
        let addresses = self.client_addresses(&self.members()?)?;
        if self.ca().is_none() {
            return Ok(addresses);
        }
        let fingerprint = self.server()?.fingerprint(&self.dir)?;
        Ok(addresses.iter().map(|address| format!("{address}#{fingerprint}")).collect())
    }

    /// Returns a `lectern-monitor` command for this cluster, which ignores the user's own profiles.
    pub fn monitor(&self, arguments: &[&str]) -> Result<Command> {
        let mut monitor = self.installation.command("lectern-monitor")?;
        monitor.args(arguments).args(["--endpoint", &self.client_addresses(&self.members()?)?.join(",")]);
        monitor.envs(["LECTERN_CONFIG_DIR", "LECTERN_STATE_DIR"].map(|name| (name, self.dir.join("script"))));
        monitor.envs(self.ca().map(|ca| ("LECTERN_CA", ca)));
        Ok(monitor)
    }
}
