//! Decides how long an attempt waits for its answer.
//!
//! Giving up on a node that is merely slow repeats the call and opens another connection. If a whole class does that,
//! the retries become the load. So an open app waits longer for a node that is known to work.

use std::time::Duration;

use lectern_proto::v1;
use lectern_rpc::v1::cluster_service_client::ClusterServiceClient;
use tokio::time::{Instant, sleep_until, timeout_at};
use tonic::transport::Channel;

use crate::Client;
use crate::node::Node;
use crate::status_probe::leader_of;

/// A working node gets this many times the timeout of a first attempt.
pub(crate) const WORKING_NODE_FACTOR: u32 = 4;

/// Returns the factor for timeouts after which a client would connect to another node. In a crowd, the other nodes are
/// just as slow.
pub(crate) fn crowd_factor(client: &Client) -> u32 {
    if client.is_in_crowd() { WORKING_NODE_FACTOR } else { 1 }
}

/// Returns when an attempt with this `time_limit` should be given up. It gets no extra time beyond its call's `deadline`.
pub(crate) async fn run_out(client: &Client, node: &Node, channel: &Channel, time_limit: Duration, deadline: Instant) {
    let began = Instant::now();
    let usual_end = began + time_limit;
    let latest_end = deadline.min(began + client.options().attempt_timeout * WORKING_NODE_FACTOR);

    if client.stays_open() && usual_end < latest_end {
        // Ask halfway, so that a dead node is still left at the usual time.
        sleep_until(began + time_limit / 2).await;
        let _ = timeout_at(usual_end, check_health(client, node, channel)).await;
        sleep_until(usual_end).await;
        if node.is_busy() {
            sleep_until(latest_end).await;
        }
    }
    sleep_until(usual_end).await;
}

/// Finds out whether a slow node works, unless that is already known.
async fn check_health(client: &Client, node: &Node, channel: &Channel) {
    let _turn = node.health_check.lock().await;
    if !node.is_busy() && keeps_leader(channel, client.leader()).await {
        node.record_busy();
    }
}

/// Returns true if the node answers, and is in contact with the leader at `expected`, or with any if none is known.
/// After an election, the call may be stuck on its way to the old leader.
async fn keeps_leader(channel: &Channel, expected: Option<String>) -> bool {
    let Ok(status) = ClusterServiceClient::new(channel.clone()).get_status(v1::GetStatusRequest {}).await else {
        return false;
    };
    leader_of(status.get_ref()).is_some_and(|leader| expected.is_none_or(|address| address == leader.client_address))
}
