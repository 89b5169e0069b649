//! Fetches the cluster's status with as few calls as possible, for programs that thousands of people run at once.

use std::time::{Duration, Instant};

use lectern_proto::v1::{GetStatusResponse, Member, NodeStatus};

use crate::{Client, ClientError};

/// How long a node that failed to answer stays at the end of the list of nodes to ask. Without this, a leader that is
/// blocked by a firewall would delay every probe.
const AVOID_FOR: Duration = Duration::from_secs(40);

/// A new leader has not heard from anybody yet, so a shorter silence means nothing.
const MAX_SILENCE_MS: u64 = 2_000;

/// Returns false if the leader reports that a member neither acknowledges entries nor makes progress on a snapshot.
/// Automatic membership counts the same silence.
pub fn is_replicating(member: &Member) -> bool {
    member.silent_ms.is_none_or(|ms| ms < MAX_SILENCE_MS)
}

/// Returns the leader, if the node that sent `status` is in contact with one.
fn leader_of(status: &GetStatusResponse) -> Option<&NodeStatus> {
    status.nodes.iter().find(|node| node.node_id == status.leader_id && node.reachable)
}

/// One node's view of the cluster.
#[derive(Clone, Debug, PartialEq)]
pub struct StatusSample {
    /// The node's response.
    pub status: GetStatusResponse,
    /// How long the response took. `None` if it came with a heartbeat.
    pub round_trip: Option<Duration>,
}

impl StatusSample {
    /// Returns the leader, if the node that answered is in contact with one.
    pub fn leader(&self) -> Option<u64> {
        leader_of(&self.status).map(|leader| leader.node_id)
    }

    fn reachable_nodes(&self) -> usize {
        self.status.nodes.iter().filter(|node| node.reachable).count()
    }
}

/// Asks one node for the cluster's status. Other nodes are only asked if that node fails or has no leader.
#[derive(Debug)]
pub struct StatusProbe {
    client: Client,
    /// The addresses that didn't answer recently, each with the time of the failure.
    failed: Vec<(String, Instant)>,
}

impl StatusProbe {
    /// Creates a probe that shares the client's connections.
    pub fn new(client: Client) -> Self {
        Self { client, failed: Vec::new() }
    }

    /// Fetches the status from the node that serves this client's reads, or from the leader if `prefer_leader` is set.
    /// Only the leader knows the commit latency and the followers' progress.
    ///
    /// If that node knows of no leader, it may be on the minority side of a partition, so the other nodes are asked
    /// too. If none knows of a leader, returns the view of the node that reaches the most peers. Fails if no node
    /// answers.
    pub async fn sample(&mut self, prefer_leader: bool) -> Result<StatusSample, ClientError> {
        self.failed.retain(|(_, at)| at.elapsed() < AVOID_FOR);
        let mut addresses = self.client.addresses();
        let first = self.client.nodes().pick(prefer_leader, &[]).address.clone();
        addresses.sort_by_key(|address| (self.failed.iter().any(|(failed, _)| failed == address), *address != first));

        let mut best = Err(ClientError::usage("no node is known"));
        for address in addresses {
            let started = Instant::now();
            let result = self.client.status_of(&address).await;
            self.failed.retain(|(failed, _)| *failed != address);
            match result.map(|status| StatusSample { status, round_trip: Some(started.elapsed()) }) {
                Ok(sample) if sample.leader().is_some() => return Ok(sample),
                Ok(sample) => {
                    let is_better = |best: &StatusSample| sample.reachable_nodes() > best.reachable_nodes();
                    if best.as_ref().map_or(true, is_better) {
                        best = Ok(sample);
                    }
                }
                Err(error) => {
                    self.failed.push((address, Instant::now()));
                    best = best.or(Err(error));
                }
            }
        }
        best
    }
}
