//! Builds the status of a cluster for tests of the dashboard.

use std::time::Duration;

use lectern_client::StatusSample;
use lectern_proto::v1::{GetStatusResponse, NodeStatus};

/// Returns the status of a cluster with nodes 1 to `size`, as its leader would report it. The nodes in `down` are
/// unreachable. If `leader` is 0, there is no leader, and the status comes from the first reachable node.
pub fn cluster_status(size: u64, leader: u64, down: &[u64]) -> StatusSample {
    let node = |node_id| NodeStatus { node_id, reachable: !down.contains(&node_id), ..NodeStatus::default() };
    let nodes: Vec<NodeStatus> = (1..=size).map(node).collect();
    let own = nodes.iter().find(|node| node.reachable && (leader == 0 || node.node_id == leader)).cloned();
    let status = GetStatusResponse { self_: own, leader_id: leader, term: 1, nodes, ..GetStatusResponse::default() };
    StatusSample { status, round_trip: Some(Duration::from_millis(2)), others: Some(Vec::new()) }
}
