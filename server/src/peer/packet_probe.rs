//! Finds a link that drops only full-size packets, for the cluster's health and for the choice of its leader
//! (`server/raft/src/packet_loss.rs`).
//!
//! A follower sends little, so such a fault would stay hidden until it leads. A lost packet blocks its connection for
//! good, so each probe opens its own. The probe calls a method that doesn't exist, which any release refuses as soon as
//! it has read the headers.

use std::convert::Infallible;
use std::time::{Duration, Instant};

use bytes::Bytes;
use lectern_raft::{Input, NodeId, PacketProbe};
use lectern_rpc::BytesCodec;
use tokio::time::{sleep, timeout};
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::transport::Channel;
use tonic::{Code, Request};

use super::Hub;
use super::dialer::{self, Traffic};

const PATH: &str = "/lectern.internal.v1.PeerService/PacketProbe";
/// The time between probes of a sound link. An election or a lossy link to the leader brings the next one forward.
const INTERVAL: Duration = Duration::from_secs(30);
/// The time between probes of the link to the leader or of a faulty link, and after an unclear result.
const RETRY_INTERVAL: Duration = Duration::from_secs(5);
/// Keeps probes out of an election's way, and limits their rate.
const MIN_PAUSE: Duration = Duration::from_secs(1);
/// How long the large call runs alone.
const HEAD_START: Duration = Duration::from_secs(2);
const PROBE_TIMEOUT: Duration = Duration::from_secs(10);
/// A handshake that fails only after this long was stuck. Certificates make its packets large, too.
const STUCK_AFTER: Duration = Duration::from_secs(4);
/// Fills even a jumbo frame.
const LARGE_BYTES: usize = 9_000;
/// Fits into a packet on any link.
const SMALL_BYTES: usize = 900;

/// Probes the link to a peer regularly, and publishes each clear result.
pub(super) async fn watch(hub: &Hub, peer: NodeId, address: &str) -> Infallible {
    let mut leadership = hub.shared.board.watch_leadership();
    let mut leader_link_lossy = hub.link_watch.leader_link_lossy.subscribe();
    loop {
        sleep(MIN_PAUSE).await;
        let is_leader = leadership.borrow_and_update().leader == peer;
        leader_link_lossy.mark_unchanged();

        let mut result = probe(hub, peer, address).await;
        if result.is_some_and(|it| it.is_lossy) {
            // Random loss can hold up one connection for seconds.
            result = probe(hub, peer, address).await;
        }
        if let Some(result) = result {
            hub.shared.board.set_large_packets_lost(peer, result.is_lossy);
            hub.shared.inbox.push(Input::Probed(result));
            if is_leader && result.is_lossy {
                hub.link_watch.leader_link_lossy.send_replace(());
            }
        }

        let may_rest = !is_leader && result.is_some_and(|it| !it.is_lossy);
        tokio::select! {
            () = sleep(if may_rest { INTERVAL } else { RETRY_INTERVAL }) => {}
            _ = leadership.changed() => {}
            _ = leader_link_lossy.changed(), if may_rest => {}
        }
    }
}

/// Probes the link once. Returns `None` if the result is unclear.
async fn probe(hub: &Hub, peer: NodeId, address: &str) -> Option<PacketProbe> {
    let began = Instant::now();
    let is_lossy = timeout(PROBE_TIMEOUT, loses_large_packets(hub, peer, address)).await.ok()??;
    Some(PacketProbe { peer, is_lossy, age_ms: u64::try_from(began.elapsed().as_millis()).ok()? })
}

/// Returns whether the same bytes in small calls overtake a large call. A slow link or a busy peer delays the small
/// calls more. Returns `None` if the link has another fault.
async fn loses_large_packets(hub: &Hub, peer: NodeId, address: &str) -> Option<bool> {
    if !hub.shared.board.is_peer_connected(peer) {
        return None;
    }

    let connector = hub.connector(peer);
    let began = Instant::now();
    let Ok(channel) = dialer::connect(address, connector.clone(), Traffic::Probe).await else {
        // The open streams show that the peer runs, and that small packets pass.
        let is_stuck = connector.has_found_listener() && began.elapsed() >= STUCK_AFTER;
        return (is_stuck && hub.shared.board.is_peer_connected(peer)).then_some(true);
    };
    let large = call(channel, LARGE_BYTES);

    let small = async {
        sleep(HEAD_START).await;
        let channel = dialer::connect(address, connector, Traffic::Bulk).await.ok()?;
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
