//! The gRPC service for inbound connections from peers.

use std::sync::Arc;
use std::time::Duration;

use lectern_proto::internal::v1::{
    Challenge, ClockProbe, Hello, PeerFrame, PeerReply, Proof, SnapshotFrame, SnapshotReply, Welcome, peer_frame,
    peer_reply,
};
use lectern_raft::{HelloRejection, Input, NodeId, Trust};
use lectern_rpc::internal::v1::peer_service_server::{PeerService, PeerServiceServer};
use lectern_tls::Name;
use tokio::net::TcpListener;
use tokio::runtime::Handle;
use tokio::sync::mpsc;
use tokio_stream::StreamExt;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status, Streaming};
use tower::util::MapRequestLayer;

use super::handshake::{self, Side};
use super::peer_sessions::PeerSession;
use super::unproven::{self, AuthFlag};
use super::{Hub, MAX_FRAME_BYTES, dialer, history, link_watch, receive_snapshot};
use crate::descriptors::PEER_CONNECTIONS;
use crate::limits::{CallTracker, ConnectionCapacity, OpenCall};
use crate::listener::{Listener, Origin, Refusal, Refusals, incoming};

pub(super) const HANDSHAKE_DEADLINE: Duration = Duration::from_secs(5);
/// Connection limits for the peer port. Unauthenticated connections count too. One address may use all of the
/// connections, because on loopback all nodes share an address.
const CONNECTION_LIMITS: ConnectionCapacity =
    ConnectionCapacity { total: PEER_CONNECTIONS, per_address: PEER_CONNECTIONS };
/// The maximum number of concurrent calls per connection. A node only makes one call per connection.
const STREAMS_PER_CONNECTION: u32 = 4;
const MAX_HEADER_BYTES: u32 = 16 << 10;
/// The largest HTTP/2 frame that a peer may send. Each frame costs a system call, and the default is only 16 KiB.
const HTTP2_FRAME_BYTES: u32 = 128 << 10;
/// The maximum number of queued replies per stream.
const REPLY_CHANNEL_CAPACITY: usize = 16;

/// Serves peers on `listener` until the process exits.
pub(crate) async fn serve(hub: Arc<Hub>, listener: TcpListener) -> Result<(), tonic::transport::Error> {
    let connections = incoming(listener, Listener::Peers, CONNECTION_LIMITS, hub.shared.tls.clone(), Handle::current());
    let service = PeerServiceServer::new(PeerServer { hub, refusals: Arc::new(Refusals::new(Listener::Peers)) })
        .max_decoding_message_size(MAX_FRAME_BYTES)
        .max_encoding_message_size(MAX_FRAME_BYTES);
    tonic::transport::Server::builder()
        .http2_keepalive_interval(Some(Duration::from_secs(1)))
        .http2_keepalive_timeout(Some(dialer::BULK_KEEP_ALIVE_TIMEOUT))
        .initial_stream_window_size(4 << 20)
        .initial_connection_window_size(8 << 20)
        .max_frame_size(HTTP2_FRAME_BYTES)
        .max_concurrent_streams(STREAMS_PER_CONNECTION)
        .http2_max_header_list_size(MAX_HEADER_BYTES)
        .layer(MapRequestLayer::new(unproven::limit_body))
        .add_service(service)
        .serve_with_incoming(connections)
        .await
}

struct PeerServer {
    hub: Arc<Hub>,
    refusals: Arc<Refusals>,
}

#[tonic::async_trait]
impl PeerService for PeerServer {
    type MessagesStream = tokio_stream::adapters::Map<ReceiverStream<PeerReply>, fn(PeerReply) -> ReplyResult>;

    async fn messages(&self, request: Request<Streaming<PeerFrame>>) -> Result<Response<Self::MessagesStream>, Status> {
        let caller = self.caller(&request)?;
        let (replies, out) = mpsc::channel(REPLY_CHANNEL_CAPACITY);
        let (hub, frames) = (self.hub.clone(), request.into_inner());
        tokio::spawn(InboundStream { hub, caller, frames, replies }.run());
        Ok(Response::new(ReceiverStream::new(out).map(Ok as fn(PeerReply) -> ReplyResult)))
    }

    type SnapshotStream = ReceiverStream<Result<SnapshotReply, Status>>;

    async fn snapshot(
        &self,
        request: Request<Streaming<SnapshotFrame>>,
    ) -> Result<Response<Self::SnapshotStream>, Status> {
        // Receive the snapshot in a separate task. The gRPC call is dropped if the sender disconnects, but the data
        // received so far must still be saved.
        let caller = self.caller(&request)?;
        let (replies, out) = mpsc::channel(REPLY_CHANNEL_CAPACITY);
        self.hub.runtime.spawn(receive_snapshot::receive(self.hub.clone(), request.into_inner(), caller, replies));
        Ok(Response::new(ReceiverStream::new(out)))
    }
}

impl PeerServer {
    /// Returns the request's caller. Fails if the connection limit leaves no slot for this connection.
    fn caller<Q>(&self, request: &Request<Q>) -> Result<Caller, Status> {
        let origin = Origin::of(request);
        let calls = origin.calls().map_err(Status::resource_exhausted)?;
        Ok(Caller { origin, calls, authenticated: AuthFlag::of(request), refusals: Arc::clone(&self.refusals) })
    }
}

/// The remote end of an inbound peer connection. It may not be authenticated yet.
pub(super) struct Caller {
    origin: Origin,
    calls: Option<CallTracker>,
    authenticated: AuthFlag,
    refusals: Arc<Refusals>,
}

impl Caller {
    pub(super) fn certificate_name(&self) -> Option<&Name> {
        self.origin.name.as_ref()
    }

    /// Marks the caller as an authenticated node, which lifts the request size limit. The connection counts as active
    /// until the returned guard is dropped.
    pub(super) fn mark_authenticated(&self) -> Option<OpenCall> {
        self.authenticated.set();
        self.calls.as_ref().map(CallTracker::begin)
    }

    /// Logs a refusal. The logging is rate-limited, because anyone can fail authentication any number of times.
    pub(super) fn log_refusal(&self, refusal: &Refusal) {
        if let Some(from) = self.origin.address {
            self.refusals.record(from, refusal);
        }
    }
}

type ReplyResult = Result<PeerReply, Status>;

struct InboundStream {
    hub: Arc<Hub>,
    caller: Caller,
    frames: Streaming<PeerFrame>,
    replies: mpsc::Sender<PeerReply>,
}

enum HandshakeError {
    /// The caller didn't prove that it is a node of this cluster.
    Unauthenticated(Refusal),
    /// The caller is an authenticated node, but the replica rejected it.
    Refused(NodeId, HelloRejection),
    /// Another process is already connected with the caller's node ID.
    DuplicateProcess(String),
}

impl InboundStream {
    async fn run(mut self) {
        match self.perform_handshake().await {
            Ok((hello, peer_session, _open)) => {
                let from = hello.node_id;
                let stream_number =
                    if hello.bulk_stream { self.hub.newest_inbound(from) } else { self.hub.new_inbound(from) };
                if hello.bulk_stream
                    && let Some(last_read) = self.caller.origin.last_read.clone()
                {
                    self.hub.link_watch.watch(from, last_read);
                }
                reply(&self.replies, peer_reply::Kind::Welcome(Welcome::default()));
                self.receive_frames(&hello, stream_number, &peer_session).await;
            }
            Err(error) => self.reject(error),
        }
    }

    /// Performs the handshake. Both sides prove that they know the cluster's secret, then the replica decides whether
    /// to accept the caller.
    async fn perform_handshake(&mut self) -> Result<(Hello, PeerSession, Option<OpenCall>), HandshakeError> {
        let unproven = |reason: &str| HandshakeError::Unauthenticated(Refusal::unproven(reason));
        let starting = |reason: String| HandshakeError::Unauthenticated(Refusal::starting(&reason));
        let Some(peer_frame::Kind::Introduction(caller)) = self.next_handshake_frame().await else {
            let reason = "it did not introduce itself; if it is a node, run compatible releases";
            return Err(unproven(reason));
        };
        let hello = handshake::decode_hello(&caller).map_err(|problem| unproven(&problem))?;
        let from = hello.node_id;
        let hub = Arc::clone(&self.hub);
        hub.require_certified(&hello, self.caller.certificate_name()).map_err(|problem| unproven(&problem))?;
        let key = &hub.shared.peer_key;
        let own_hello = hub.introduction(from).await.map_err(starting)?;
        let answerer = handshake::introduction(&own_hello).map_err(starting)?;
        let proof = key.prove(Side::Answerer, &caller, &answerer);
        let challenge = Challenge { answerer: Some(answerer.clone()), proof };
        reply(&self.replies, peer_reply::Kind::Challenge(challenge));
        let Some(peer_frame::Kind::Proof(Proof { proof })) = self.next_handshake_frame().await else {
            return Err(unproven("it did not prove that it knows the cluster's secret"));
        };
        if !key.verify(&proof, Side::Caller, &caller, &answerer) {
            return Err(unproven("it does not know the cluster's secret"));
        }
        let open = self.caller.mark_authenticated();
        let session = key.session(&caller, &answerer);
        let peer_session =
            hub.peer_sessions.begin(Side::Answerer, &hello, session).map_err(HandshakeError::DuplicateProcess)?;
        let greeted = hub.check_hello(&hello, false, self.caller.certificate_name()).await;
        greeted.map_err(|away| HandshakeError::Refused(from, away))?;
        hub.dial_back(&hello);
        Ok((hello, peer_session, open))
    }

    async fn next_handshake_frame(&mut self) -> Option<peer_frame::Kind> {
        let frame = tokio::time::timeout(HANDSHAKE_DEADLINE, self.frames.message()).await.ok()?.ok()??;
        frame.kind
    }

    fn reject(&self, error: HandshakeError) {
        let address = self.caller.origin.address.map(tracing::field::display);
        let welcome = match error {
            HandshakeError::Unauthenticated(refusal) => {
                self.caller.log_refusal(&refusal);
                Welcome { refused: refusal.reason().into(), ..Welcome::default() }
            }
            HandshakeError::Refused(from, HelloRejection { reason, removed }) => {
                // Only log the reason if it has changed, since a node waiting to be admitted retries twice a second.
                if self.hub.is_new_rejection(from, &reason) {
                    tracing::warn!(from, address, reason, "refused a peer");
                }
                Welcome { refused: reason, removed, ..Welcome::default() }
            }
            HandshakeError::DuplicateProcess(reason) => {
                tracing::error!(address, reason, "refused a peer");
                Welcome { refused: reason, twin: true, ..Welcome::default() }
            }
        };
        reply(&self.replies, peer_reply::Kind::Welcome(welcome));
    }

    /// Passes the peer's frames to the replica in order, until the stream breaks or is replaced by a newer stream.
    async fn receive_frames(&mut self, hello: &Hello, stream_number: u64, peer_session: &PeerSession) {
        let from = hello.node_id;
        let hub = Arc::clone(&self.hub);
        while let Ok(Some(frame)) = self.frames.message().await {
            if hub.newest_inbound(from) != stream_number {
                return;
            }
            hub.shared.board.peer_heard(from);
            peer_session.record_contact();
            match frame.kind {
                Some(peer_frame::Kind::Raft(bytes)) => {
                    let size = bytes.len();
                    hub.shared.inbox.push_from_peer(Input::Message { from, bytes }, size).await;
                }
                Some(peer_frame::Kind::Clock(mut probe)) => {
                    peer_session.record_applied(probe.applied_index);
                    hub.shared.board.peer_applied(from, probe.applied_index);
                    hub.shared.inbox.push_report(Input::PeerApplied { peer: from, index: probe.applied_index });
                    let sighting = history::sighting(hello, probe.applied_index);
                    hub.shared.inbox.push_report(Input::PeerSeen { peer: from, sighting });
                    hub.shared.inbox.push_report(Input::DiskSpace { node: from, enough: !probe.little_room });
                    hub.shared.board.set_reachable_from(from, !probe.cannot_call);
                    hub.shared.inbox.push_report(Input::Callable { node: from, callable: !probe.uncallable });
                    if let Some(report) = probe.links.take() {
                        hub.shared
                            .inbox
                            .push_report(Input::Links { peer: from, report: link_watch::from_wire(report) });
                    }
                    let clock = &hub.shared.clock;
                    let trust = clock.trust(clock.system_ahead_ms());
                    let (synchronised, continuous) = (trust >= Trust::Synchronised, trust == Trust::Continuous);
                    let answer = ClockProbe { wall_ms: clock.system_ms(), synchronised, continuous, ..probe };
                    reply(&self.replies, peer_reply::Kind::Clock(answer));
                }
                Some(peer_frame::Kind::StateHash(chain)) => {
                    peer_session.record_applied(chain.index);
                    if let Ok(hash) = chain.hash.try_into() {
                        hub.shared.inbox.push(Input::StateHash { node: from, index: chain.index, hash });
                    }
                }
                // Ignore padding, repeated handshake frames, and unknown frames from a newer release.
                Some(peer_frame::Kind::Introduction(_) | peer_frame::Kind::Proof(_) | peer_frame::Kind::Padding(_))
                | None => {}
            }
        }
    }
}

/// Sends a reply, or drops it if the channel is full. The peer repeats unanswered probes.
fn reply(replies: &mpsc::Sender<PeerReply>, kind: peer_reply::Kind) {
    let _dropped = replies.try_send(PeerReply { kind: Some(kind) });
}
