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
/// The time between probes of a sound link. An election brings the next one forward.
const INTERVAL: Duration = Duration::from_secs(30);
/// The time between probes of a faulty link, or after an unclear result.
const RETRY_INTERVAL: Duration = Duration::from_secs(5);
/// Keeps probes out of an election's way, and limits their rate.
const MIN_PAUSE: Duration = Duration::from_secs(1);
/// How long the large call runs alone.
const HEAD_START: Duration = Duration::from_secs(2);
const PROBE_TIMEOUT: Duration = Duration::from_secs(10);
/// Fills even a jumbo frame.
const LARGE_BYTES: usize = 9_000;
/// Fits into a packet on any link.
const SMALL_BYTES: usize = 900;

/// Probes the link to a peer regularly, and publishes each clear result.
pub(super) async fn watch(hub: &Hub, peer: NodeId, address: &str) -> Infallible {
    let mut leadership = hub.shared.board.watch_leadership();
    let probe = || timeout(PROBE_TIMEOUT, loses_large_packets(hub, peer, address));
    loop {
        sleep(MIN_PAUSE).await;
        leadership.mark_unchanged();

        let mut verdict = probe().await.unwrap_or_default();
        if verdict == Some(true) {
            // Random loss can hold up one connection for seconds.
            verdict = probe().await.unwrap_or_default();
        }
        if let Some(is_lossy) = verdict {
            hub.shared.board.set_large_packets_lost(peer, is_lossy);
        }

        let pause = if verdict == Some(false) { INTERVAL } else { RETRY_INTERVAL };
        let _ = timeout(pause, leadership.changed()).await;
    }
}

/// Returns whether the same bytes in small calls overtake a large call. A slow link or a busy peer delays the small
/// calls more. Returns `None` if the link has another fault.
async fn loses_large_packets(hub: &Hub, peer: NodeId, address: &str) -> Option<bool> {
    if !hub.shared.board.is_peer_connected(peer) {
        return None;
    }
    let connect = || dialer::connect(address, hub.connector(peer), Traffic::Bulk);
    let large = call(connect().await.ok()?, LARGE_BYTES);

    let small = async {
        sleep(HEAD_START).await;
        let channel = connect().await.ok()?;
        // Header compression would leave out a repeated value.
        for number in 0..LARGE_BYTES / SMALL_BYTES {
            call(channel.clone(), SMALL_BYTES + number).await?;
        }
        Some(true)
    };
    tokio::select! {
        biased;
        answer = large => answer.map(|()| false),
        verdict = small => verdict,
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
