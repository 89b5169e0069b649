//! Keeps an outbound stream open to a peer, reconnecting when it fails.

use std::error::Error;
use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};

use lectern_proto::internal::v1::{ClockProbe, Hello, Introduction, PeerReply, Proof, peer_frame, peer_reply};
use lectern_proto::v1::ConnectFailure;
use lectern_raft::{Input, NodeId, Trust};
use lectern_rpc::internal::v1::peer_service_client::PeerServiceClient;
use lectern_tls::{Connector, Problem};
use tokio::sync::watch;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Status, Streaming};

use super::handshake::{self, Side};
use super::peer_sessions::PeerSession;
use super::send_queue::{self, Queues, SendQueue};
use super::{Hub, MAX_FRAME_BYTES, hello, history, packet_probe};
use crate::fatal;
use crate::node::REFUSED_PREFIX;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
/// A probe waits longer, to tell a stuck handshake from a slow one.
const PROBE_CONNECT_TIMEOUT: Duration = Duration::from_secs(8);
const WELCOME_TIMEOUT: Duration = Duration::from_secs(5);
const KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(1);
const KEEP_ALIVE_TIMEOUT: Duration = Duration::from_secs(2);
/// On a connection that carries entries or a snapshot, a ping waits behind all the data in the socket's buffer.
pub(super) const BULK_KEEP_ALIVE_TIMEOUT: Duration = Duration::from_secs(10);
const CLOCK_PROBE_INTERVAL: Duration = Duration::from_millis(500);
/// Clock probes with a longer round trip are too imprecise, and are ignored.
const MAX_PROBE_ROUND_TRIP_MS: u64 = 1_000;
/// With each probe, a leader sends this much on the bulk stream. It fills an Ethernet packet, so a link that drops
/// full-size packets blocks even if no large write reaches the leader.
const PADDING_BYTES: usize = 1_500;
const MIN_BACKOFF: Duration = Duration::from_millis(20);
const MAX_BACKOFF: Duration = Duration::from_millis(500);
/// The delay before retrying a rejected handshake. An operator usually has to fix the cause. A node that is waiting to
/// be admitted retries sooner.
const REJECTED_BACKOFF: Duration = Duration::from_secs(2);

/// How long a peer may keep reporting that another process has this node's ID. If the reports last longer, this process
/// considers itself a duplicate and stops. A restarted node also looks like a duplicate, but only briefly.
const DUPLICATE_TIMEOUT: Duration = Duration::from_secs(10);

/// A node that had a leader this recently may be in an election, so a recovered node can't make it stop.
const ELECTION_GRACE: Duration = Duration::from_secs(15);

/// What a connection to a peer carries.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Traffic {
    /// Heartbeats, votes and clock probes.
    Control,
    /// Entries or a snapshot.
    Bulk,
    /// A test of whether full-size packets arrive.
    Probe,
}

/// An outbound stream whose handshake both sides have accepted.
struct OpenStream {
    queues: Queues,
    replies: Streaming<PeerReply>,
    session: PeerSession,
}

/// The reason that a connection attempt or an open stream ended.
enum DialError {
    Refused,
    /// The peer's machine didn't accept the connection.
    NoAnswer(String),
    /// The peer's machine accepted the connection, but the handshake timed out.
    Stuck,
    /// The connection failed during the handshake.
    Unreachable(String),
    /// One side rejected the handshake.
    Rejected(String),
    /// The peer runs a release with another data format.
    OtherFormat {
        version: String,
        problem: String,
    },
    /// The peer is already connected to another process with this node's ID.
    Duplicate(String),
    /// The stream failed after it was established.
    Broken(String),
}

impl DialError {
    fn version_with_other_format(&self) -> Option<&str> {
        match self {
            Self::OtherFormat { version, .. } => Some(version),
            _ => None,
        }
    }

    fn connect_failure(&self) -> ConnectFailure {
        match self {
            Self::Refused => ConnectFailure::Refused,
            Self::NoAnswer(_) => ConnectFailure::NoAnswer,
            Self::Stuck => ConnectFailure::HandshakeStuck,
            _ => ConnectFailure::Unspecified,
        }
    }
}

/// Keeps a stream open to a peer, following address changes, until the peer is no longer a member.
pub(super) async fn keep_connected(
    hub: Arc<Hub>,
    peer: NodeId,
    queue: Arc<SendQueue>,
    mut address: watch::Receiver<String>,
) {
    loop {
        let current = address.borrow_and_update().clone();
        let moved = tokio::select! {
            moved = address.changed() => moved,
            () = dial(&hub, peer, &queue, &current) => return,
            never = Box::pin(packet_probe::watch(&hub, peer, &current)) => match never {},
        };
        queue.close();
        hub.shared.board.peer_connected(peer, false);
        hub.shared.inbox.push(Input::PeerLost { peer, refused: false });
        if moved.is_err() {
            tracing::info!(peer, "a peer is no longer a member");
            return;
        }
    }
}

/// Connects to one address, and reconnects forever with backoff.
async fn dial(hub: &Hub, peer: NodeId, queue: &SendQueue, address: &str) {
    let mut backoff = MIN_BACKOFF;
    let mut last_problem = String::new();
    let mut duplicate_since: Option<Instant> = None;
    loop {
        let started = Instant::now();
        let end = run_stream(hub, peer, queue, address).await;
        hub.shared.inbox.push(Input::PeerLost { peer, refused: matches!(end, DialError::Refused) });
        hub.shared.board.set_connect_failure(peer, end.connect_failure());
        hub.shared.board.set_other_format(peer, end.version_with_other_format());
        let since = matches!(end, DialError::Duplicate(_)).then(|| duplicate_since.unwrap_or_else(Instant::now));
        duplicate_since = since;
        let (problem, pause) = match end {
            DialError::Duplicate(problem) if since.is_some_and(|since| since.elapsed() >= DUPLICATE_TIMEOUT) => {
                fatal::stop(&format!("node {peer} says: {problem}"))
            }
            // Back off if the stream failed right after opening, to avoid a tight reconnect loop.
            DialError::Broken(problem) if started.elapsed() < MAX_BACKOFF => {
                (format!("lost the connection: {problem}"), backoff)
            }
            // Reconnect immediately to find out whether the peer process is gone.
            DialError::Broken(problem) => {
                backoff = MIN_BACKOFF;
                (format!("lost the connection: {problem}"), Duration::ZERO)
            }
            // Once the peer is upgraded, the pause lasts until this node has noticed.
            DialError::OtherFormat { problem, .. } => (problem, MAX_BACKOFF),
            // This node is waiting to be admitted, which doesn't take long, so retry soon.
            DialError::Rejected(problem) if !hub.shared.board.membership().1 => (problem, MAX_BACKOFF),
            DialError::Duplicate(problem) | DialError::Rejected(problem) => {
                (format!("{REFUSED_PREFIX}{problem}"), REJECTED_BACKOFF)
            }
            DialError::Refused => ("connection refused".into(), backoff),
            DialError::Stuck => ("it accepted the connection but did not answer".into(), backoff),
            DialError::NoAnswer(problem) | DialError::Unreachable(problem) => (problem, backoff),
        };
        if problem != last_problem {
            tracing::warn!(peer, address, problem, "cannot connect to a peer");
            hub.shared.board.peer_notice(peer, &problem);
            last_problem = problem;
        }
        if !pause.is_zero() {
            tokio::time::sleep(pause).await;
            backoff = (backoff * 2).min(MAX_BACKOFF);
        }
    }
}

/// Opens the streams to the peer, and runs them until one fails.
async fn run_stream(hub: &Hub, peer: NodeId, queue: &SendQueue, address: &str) -> DialError {
    let mut control = match open_stream(hub, peer, address, Traffic::Control).await {
        Ok(stream) => stream,
        Err(end) => return end,
    };
    let mut bulk = match open_stream(hub, peer, address, Traffic::Bulk).await {
        Ok(stream) => stream,
        Err(end) => return end,
    };
    tracing::info!(peer, address, "connected to a peer");
    let queues = control.queues.with_bulk_stream(&bulk.queues);
    queue.open(queues.clone());
    hub.shared.board.peer_connected(peer, true);
    let end = tokio::select! {
        end = run_clock_probes(hub, peer, &control.session, &mut control.replies, &queues) => end,
        // The peer sends nothing on the bulk stream after the handshake.
        ended = bulk.replies.message() => {
            DialError::Broken(ended.map_or_else(|status| status.message().into(), |_| "the peer closed it".into()))
        }
    };
    queue.close();
    hub.shared.board.peer_connected(peer, false);
    end
}

/// Opens a stream on a connection of its own, and performs the handshake.
async fn open_stream(hub: &Hub, peer: NodeId, address: &str, traffic: Traffic) -> Result<OpenStream, DialError> {
    let connector = hub.connector(peer);
    connector.resolve(address).await;
    let began = Instant::now();

    let opened = match connect(address, connector.clone(), traffic).await {
        Ok(channel) => introduce(hub, peer, channel, traffic).await,
        Err(error) => Err(classify(&error)),
    };
    opened.map_err(|error| match error {
        DialError::Unreachable(problem) if !connector.has_found_listener() => DialError::NoAnswer(problem),
        // The timeouts of TLS and HTTP/2 are at least this long, but their errors have no common type.
        DialError::Unreachable(_) if began.elapsed() >= CONNECT_TIMEOUT => DialError::Stuck,
        error => error,
    })
}

async fn introduce(hub: &Hub, peer: NodeId, channel: Channel, traffic: Traffic) -> Result<OpenStream, DialError> {
    let (queues, outgoing) = send_queue::queues();
    let hello = hub.introduction(peer).await.map_err(DialError::Unreachable)?;
    let hello = Hello { bulk_stream: traffic == Traffic::Bulk, ..hello };
    let own = handshake::introduction(&hello).map_err(DialError::Unreachable)?;
    queues.send(peer_frame::Kind::Introduction(own.clone()), true);
    let mut client = PeerServiceClient::new(channel).max_decoding_message_size(MAX_FRAME_BYTES);
    let Ok(response) = tokio::time::timeout(WELCOME_TIMEOUT, client.messages(outgoing)).await else {
        return Err(DialError::Stuck);
    };
    let mut replies = response.map_err(|status| classify(&status))?.into_inner();
    let session = perform_handshake(hub, peer, &own, &mut replies, &queues).await?;
    Ok(OpenStream { queues, replies, session })
}

fn classify(error: &(dyn Error + 'static)) -> DialError {
    if is_refused(error) {
        DialError::Refused
    } else if is_tls_mismatch(error) {
        // Retrying won't help until an operator fixes the certificates.
        DialError::Rejected(root_cause(error))
    } else {
        DialError::Unreachable(root_cause(error))
    }
}

pub(super) async fn connect(
    address: &str,
    connector: Connector,
    traffic: Traffic,
) -> Result<Channel, tonic::transport::Error> {
    connector.resolve(address).await;
    Endpoint::from_shared(format!("http://{address}"))?
        .connect_timeout(if traffic == Traffic::Probe { PROBE_CONNECT_TIMEOUT } else { CONNECT_TIMEOUT })
        .http2_keep_alive_interval(KEEP_ALIVE_INTERVAL)
        .keep_alive_timeout(if traffic == Traffic::Control { KEEP_ALIVE_TIMEOUT } else { BULK_KEEP_ALIVE_TIMEOUT })
        .keep_alive_while_idle(true)
        .initial_stream_window_size(4 << 20)
        .initial_connection_window_size(8 << 20)
        .connect_with_connector(connector)
        .await
}

/// Runs the caller's side of the handshake. Verifies the peer's proof, sends this node's proof, and then has the
/// replica check the peer's hello.
async fn perform_handshake(
    hub: &Hub,
    peer: NodeId,
    own: &Introduction,
    replies: &mut Streaming<PeerReply>,
    queues: &Queues,
) -> Result<PeerSession, DialError> {
    let key = &hub.shared.peer_key;
    let challenge = match next_reply(replies).await? {
        Some(peer_reply::Kind::Challenge(challenge)) => challenge,
        // This rejection is unauthenticated, so it is only shown to operators and changes no state.
        Some(peer_reply::Kind::Welcome(welcome)) if !welcome.refused.is_empty() => {
            return Err(DialError::Rejected(welcome.refused));
        }
        _ => return Err(DialError::Unreachable("it answered with something other than a challenge".into())),
    };
    let answerer = challenge.answerer.unwrap_or_default();
    if !key.verify(&challenge.proof, Side::Answerer, own, &answerer) {
        return Err(DialError::Rejected("the program there does not know the cluster's secret".into()));
    }
    let hello = handshake::decode_hello(&answerer).map_err(DialError::Rejected)?;
    if hello.node_id != peer {
        return Err(DialError::Rejected(format!("node {} answers at the address of node {peer}", hello.node_id)));
    }
    let proof = Proof { proof: key.prove(Side::Caller, own, &answerer) };
    queues.send(peer_frame::Kind::Proof(proof), true);
    let Some(peer_reply::Kind::Welcome(welcome)) = next_reply(replies).await? else {
        return Err(DialError::Unreachable("it answered with something other than a welcome".into()));
    };
    // A recovered node doesn't dial the nodes that it dropped from the cluster. A dropped node therefore learns of the
    // recovery here, when it dials the recovered node.
    hub.shared.board.set_peer_history(history::summary(&hello, hub.own.epoch));
    if welcome.removed || (hello.epoch > hub.own.epoch && !outlives_recovery(hub, hello.epoch)) {
        hub.shared.inbox.push(Input::HelloRejected { by: hello::identity(&hello) });
    }
    if welcome.twin {
        return Err(DialError::Duplicate(welcome.refused));
    }
    if let Err(problem) = hello::require_same_format(&hello, hub.own.node) {
        return Err(DialError::OtherFormat { version: hello.version, problem });
    }
    if !welcome.refused.is_empty() {
        if let Ok(greeting) = hello::to_greeting(&hello, &hub.own, false) {
            hub.shared.inbox.push(Input::RefusedBy(greeting));
        }
        return Err(DialError::Rejected(welcome.refused));
    }
    let session = key.session(own, &answerer);
    let peer_session = hub.peer_sessions.begin(Side::Caller, &hello, session).map_err(DialError::Rejected)?;
    let checked = hub.check_hello(&hello, true, hub.verified_name(peer).as_ref()).await;
    checked.map(|()| peer_session).map_err(|refused| DialError::Rejected(refused.reason))
}

/// Returns true if this node's side has had a quorum since the recovery that began `epoch`. That is remembered on disk,
/// because a node has no leader just after a restart.
fn outlives_recovery(hub: &Hub, epoch: u64) -> bool {
    let marker = hub.data.outlived_marker(epoch);
    if hub.shared.board.leader().is_some() && !marker.exists() {
        let _retried_at_next_handshake = hub.data.write_file(&marker, b"");
    }

    marker.exists() || hub.shared.board.had_leader_within(ELECTION_GRACE)
}

/// Waits for the peer's next handshake message.
async fn next_reply(replies: &mut Streaming<PeerReply>) -> Result<Option<peer_reply::Kind>, DialError> {
    match tokio::time::timeout(WELCOME_TIMEOUT, replies.message()).await {
        Ok(Ok(reply)) => Ok(reply.and_then(|reply| reply.kind)),
        Ok(Err(status)) => Err(DialError::Unreachable(status.message().into())),
        Err(_) => Err(DialError::Stuck),
    }
}

/// Sends clock probes to the peer and handles its replies, until the stream fails.
async fn run_clock_probes(
    hub: &Hub,
    peer: NodeId,
    peer_session: &PeerSession,
    replies: &mut Streaming<PeerReply>,
    queues: &Queues,
) -> DialError {
    let mut probes = tokio::time::interval(CLOCK_PROBE_INTERVAL);
    probes.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            _ = probes.tick() => {
                let board = &hub.shared.board;
                let probe = ClockProbe {
                    sent_at_monotonic_ms: hub.shared.clock.monotonic_ms(),
                    wall_ms: 0,
                    synchronised: false,
                    continuous: false,
                    applied_index: board.applied(),
                    little_room: !board.stats().disk_space().is_enough(),
                    cannot_call: !board.can_reach(peer),
                    uncallable: !hub.shared.is_reachable(),
                    links: Some(hub.link_watch.report()),
                };
                queues.send(peer_frame::Kind::Clock(probe), true);
                if board.leads() {
                    queues.send(peer_frame::Kind::Padding(vec![0; PADDING_BYTES]), false);
                }
            }
            reply = replies.message() => match reply {
                Ok(Some(PeerReply { kind: Some(peer_reply::Kind::Clock(answer)) })) => {
                    hub.shared.board.peer_heard(peer);
                    peer_session.record_contact();
                    record_clock_offset(hub, peer, &answer);
                }
                Ok(Some(_)) => {}
                Ok(None) => return DialError::Broken("the peer closed it".into()),
                Err(status) => return DialError::Broken(status.message().into()),
            },
        }
    }
}

/// Estimates the peer's clock offset from a probe reply and reports it to the replica. The peer read its system clock
/// about half a round trip ago.
fn record_clock_offset(hub: &Hub, peer: NodeId, answer: &ClockProbe) {
    let round_trip_ms = hub.shared.clock.monotonic_ms().saturating_sub(answer.sent_at_monotonic_ms);
    hub.shared.inbox.push_report(Input::RoundTrip { peer, ms: round_trip_ms });
    if round_trip_ms > MAX_PROBE_ROUND_TRIP_MS {
        return;
    }
    let half = i64::try_from(round_trip_ms / 2).expect("MAX_PROBE_ROUND_TRIP_MS fits in i64");
    let offset_ms = answer.wall_ms.saturating_add(half).saturating_sub(hub.shared.clock.now_ms());
    hub.shared.clock.observe_peer_offset(offset_ms);
    hub.shared.board.peer_clock(peer, offset_ms);
    let trust = match answer {
        ClockProbe { continuous: true, .. } => Trust::Continuous,
        ClockProbe { synchronised: true, .. } => Trust::Synchronised,
        _ => Trust::Unknown,
    };
    hub.shared.inbox.push_report(Input::ClockOffset { peer, offset_ms, trust });
}

fn is_refused(error: &(dyn Error + 'static)) -> bool {
    error_chain(error)
        .any(|cause| cause.downcast_ref::<io::Error>().is_some_and(|io| io.kind() == io::ErrorKind::ConnectionRefused))
}

/// Returns true if one side rejected the other's certificate, or if only one side uses TLS.
fn is_tls_mismatch(error: &(dyn Error + 'static)) -> bool {
    let problem = |cause: &(dyn Error + 'static)| Problem::from_io_error(cause.downcast_ref::<io::Error>()?);
    // Other TLS errors just mean that the connection broke during setup.
    error_chain(error).filter_map(problem).any(|problem| !matches!(problem, Problem::Tls(_)))
}

/// Returns the message of the error's root cause, without the context that the gRPC library adds.
pub(super) fn root_cause(error: &(dyn Error + 'static)) -> String {
    let last = error_chain(error).last();
    let message = last.and_then(|last| last.downcast_ref::<Status>()).map(|status| status.message().to_owned());
    message.filter(|message| !message.is_empty()).or_else(|| last.map(ToString::to_string)).unwrap_or_default()
}

/// Converts a call or connection error to a `Status` with the root cause as its message. A TLS mismatch always becomes
/// `FailedPrecondition`, because retrying won't help.
pub(crate) fn error_to_status(error: &(dyn Error + 'static), code: Code) -> Status {
    Status::new(if is_tls_mismatch(error) { Code::FailedPrecondition } else { code }, root_cause(error))
}

fn error_chain<'a>(error: &'a (dyn Error + 'static)) -> impl Iterator<Item = &'a (dyn Error + 'static)> {
    let next = |error: &&'a (dyn Error + 'static)| -> Option<&'a (dyn Error + 'static)> { (*error).source() };
    std::iter::successors(Some(error), next)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_show_only_root_cause() {
        let status = Status::resource_exhausted("all 64 connections of this node are in use");
        assert_eq!(root_cause(&status), "all 64 connections of this node are in use");
        assert_eq!(error_to_status(&status, status.code()).code(), Code::ResourceExhausted);
        let mut insecure = Status::unknown("transport error");
        insecure.set_source(std::sync::Arc::new(io::Error::other(Problem::SpeaksTls)));
        let converted = error_to_status(&insecure, insecure.code());
        assert_eq!(
            (converted.code(), converted.message()),
            (Code::FailedPrecondition, &*Problem::SpeaksTls.to_string())
        );
    }

    #[tokio::test]
    async fn detects_connection_refused() {
        let free = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let error = connect(&free.to_string(), Connector::plaintext(), Traffic::Control).await.unwrap_err();
        assert!(is_refused(&error), "{}", root_cause(&error));
    }
}
