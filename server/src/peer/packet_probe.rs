//! Finds a link that drops only full-size packets, for the cluster's health.
//!
//! A follower sends little, so such a fault would stay hidden until it leads. A lost packet blocks its connection for
//! good, so each probe opens its own. The probe calls a method that doesn't exist, which any release refuses as soon as
//! it has read the headers.

use std::convert::Infallible;
use std::time::Duration;

use bytes::Bytes;
use lectern_raft::NodeId;
use lectern_rpc::BytesCodec;
use tokio::time::{sleep, timeout};
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::transport::Channel;
use tonic::{Code, Request};

use super::Hub;
use super::dialer::{self, Traffic};

const PATH: &str = "/lectern.internal.v1.PeerService/PacketProbe";
const INTERVAL: Duration = Duration::from_secs(5);
/// A link that takes longer for a small call is too busy to judge.
const SMALL_TIMEOUT: Duration = Duration::from_secs(1);
const LARGE_TIMEOUT: Duration = Duration::from_secs(3);
/// Fills even a jumbo frame.
const PADDING_BYTES: usize = 9_000;

/// Probes the link to a peer regularly, and publishes each clear result.
pub(super) async fn watch(hub: &Hub, peer: NodeId, address: &str) -> Infallible {
    loop {
        sleep(INTERVAL).await;

        let mut verdict = loses_large_packets(hub, peer, address).await;
        if verdict == Some(true) {
            // The peer may have frozen between the two calls.
            verdict = loses_large_packets(hub, peer, address).await;
        }
        if let Some(is_lossy) = verdict {
            hub.shared.board.set_large_packets_lost(peer, is_lossy);
        }
    }
}

/// Returns whether a large call gets stuck where a small one passes. Returns `None` if the link has another fault.
async fn loses_large_packets(hub: &Hub, peer: NodeId, address: &str) -> Option<bool> {
    if !hub.shared.board.is_peer_connected(peer) {
        return None;
    }
    let connecting = dialer::connect(address, hub.connector(peer), Traffic::Bulk);
    let channel = timeout(LARGE_TIMEOUT, connecting).await.ok()?.ok()?;
    timeout(SMALL_TIMEOUT, call(channel.clone(), 1)).await.ok()??;

    match timeout(LARGE_TIMEOUT, call(channel, PADDING_BYTES)).await {
        Ok(answer) => answer.map(|()| false),
        Err(_) => Some(true),
    }
}

/// Waits for the peer's answer. Returns `None` if the connection breaks.
async fn call(channel: Channel, padding_bytes: usize) -> Option<()> {
    let mut request = Request::new(Bytes::new());
    // Header compression keeps eight bits for an X.
    request.metadata_mut().insert("padding", "X".repeat(padding_bytes).parse().ok()?);

    let mut grpc = Grpc::new(channel);
    grpc.ready().await.ok()?;
    let refusal = grpc.unary(request, PathAndQuery::from_static(PATH), BytesCodec).await.err()?;
    (refusal.code() == Code::Unimplemented).then_some(())
}
