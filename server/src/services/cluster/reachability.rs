//! Checks that this node can reach the other nodes at their client addresses. Calls are forwarded to the leader at its
//! client address.
//!
//! Raft traffic uses a separate listener. If a firewall or a wrong `client_advertise` blocked a leader's client
//! address, that node would remain leader while every forwarded call failed. Each node therefore probes the others
//! periodically and reports the results. An unreachable leader then hands over leadership. The reports also tell the
//! leader which possible successors are unreachable.

use std::collections::HashMap;
use std::time::Duration;

use crate::services::Api;

const INTERVAL: Duration = Duration::from_secs(3);
/// The number of consecutive failed probes before a node is reported as unreachable. This keeps a node that restarts
/// quickly from being reported.
const FAILURE_THRESHOLD: u32 = 3;

/// Probes the other nodes until this node stops.
pub(in crate::services) async fn run(api: Api) {
    let mut stopping = api.stopping();
    tokio::select! {
        () = probe_peers(&api) => {}
        _ = stopping.wait_for(|stopping| *stopping) => {}
    }
}

async fn probe_peers(api: &Api) {
    let mut failures: HashMap<u64, u32> = HashMap::new();
    loop {
        tokio::time::sleep(INTERVAL).await;
        for peer in api.node.connected() {
            let is_reachable = api.forwarder.is_reachable(&peer).await;
            let count = failures.entry(peer.node_id).or_default();
            *count = if is_reachable { 0 } else { count.saturating_add(1) };
            if *count == FAILURE_THRESHOLD {
                tracing::warn!(
                    node = peer.node_id,
                    address = peer.client_address,
                    "a node can't be reached at its client address, so calls can't be forwarded to it"
                );
            }
            api.node.record_peer_call(peer.node_id, *count < FAILURE_THRESHOLD);
        }
    }
}
