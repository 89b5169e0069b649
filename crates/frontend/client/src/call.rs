//! Sends unary calls: picks a node, applies timeouts and retries failed attempts.
//!
//! Each failed attempt is classified as a `FailureKind`. A write that may have been applied is retried with the same
//! idempotency key. A write that creates a secret has no key, so it is only retried if it definitely wasn't applied.
//!
//! An overloaded node sheds calls, and says when to repeat them. That is no failure: the call keeps its node and its
//! connection.

use std::error::Error;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http::uri::PathAndQuery;
use lectern_proto::{MAX_REQUEST_BYTES, contract};
use lectern_rpc::{BytesCodec, Call, Kind};
use lectern_tls::Problem;
use prost::DecodeError;
use tokio::time::Instant;
use tonic::metadata::{Ascii, MetadataMap, MetadataValue};
use tonic::{Code, ConnectError, Request, Status};
use tonic_types::StatusExt as _;

use crate::backoff::{Backoff, jitter, uniform};
use crate::diagnosis::diagnose_unreachable;
use crate::error::{FailureKind, UNKNOWN_CALL, classify_failure, final_error, server_reason};
use crate::issuer::{TokenDecision, other_cluster_status};
use crate::node::Node;
use crate::{AnyResponse, Client, ClientError, EncodedCall, Reason, Secret, patience};

/// The response header that holds the leader's client address.
const LEADER_HEADER: &str = "lectern-leader";
/// The maximum size of a response.
const MAX_RESPONSE_BYTES: usize = 32 * 1024 * 1024;
/// Another attempt is only started if at least this much time is left. With less time, the attempt would just time out,
/// and that timeout would hide the previous error.
const MIN_ATTEMPT_TIME: Duration = Duration::from_millis(50);
/// The maximum length of a token. Valid tokens are much shorter than this. A longer token would make a header that
/// nodes don't accept.
const MAX_TOKEN_BYTES: usize = 1024;
/// The number of node failures (`FailureKind::NodeFailed`) after which a call gives up.
const MAX_FAILURES: u32 = 4;
/// The longest wait that a node can ask for.
const MAX_RETRY_AFTER: Duration = Duration::from_secs(10);
/// A request of this size that timed out may still be clogging its connection.
const LARGE_REQUEST_BYTES: usize = 128 << 10;
/// The share of a crowd's autosaves that open a connection to the leader. The others are forwarded until there is one,
/// so that a new leader doesn't get all handshakes at once.
const CONNECTING_SHARE: f64 = 0.1;

/// A failed attempt.
struct AttemptError {
    kind: FailureKind,
    /// The gRPC status, if the attempt got one.
    status: Option<Status>,
    /// The machine-readable reason.
    reason: String,
    /// The human-readable message.
    message: String,
}

impl AttemptError {
    fn connect_failed(address: &str, error: &(dyn Error + 'static)) -> Self {
        let message = format!("{address}: {}", root_cause(error));
        Self {
            kind: FailureKind::NotApplied,
            status: None,
            reason: connect_failure_reason(error).as_str().into(),
            message,
        }
    }

    fn connect_timed_out(address: &str) -> Self {
        let message = format!("{address}: no connection in time");
        Self { kind: FailureKind::NotApplied, status: None, reason: Reason::Unreachable.as_str().into(), message }
    }

    /// Creates the error for when a node's cluster id can't be fetched. The id is fetched before the actual call, so
    /// that call was never sent.
    fn cluster_check_failed(address: &str, status: &Status) -> Self {
        let message = format!("{address}: {}", status_message(status));
        Self { kind: FailureKind::NotApplied, status: None, reason: Reason::Unreachable.as_str().into(), message }
    }

    fn no_response(message: String) -> Self {
        Self { kind: FailureKind::MaybeApplied, status: None, reason: Reason::Unreachable.as_str().into(), message }
    }

    fn from_status(status: Status, address: &str) -> Self {
        // If connecting or certificate verification failed, the request can't have changed anything.
        if is_connect_error(&status) || connect_failure_reason(&status) == Reason::Untrusted {
            return Self::connect_failed(address, &status);
        }
        let kind = classify_failure(&status);
        let node_reason = server_reason(&status);
        let message = if node_reason.is_some() {
            status.message().into()
        } else {
            format!("{address}: {}", status_message(&status))
        };
        Self {
            kind,
            reason: node_reason.unwrap_or_else(|| Reason::Unreachable.as_str().into()),
            message,
            status: Some(status),
        }
    }

    /// Returns how long to wait, if the node shed the call.
    fn retry_after(&self) -> Option<Duration> {
        let status = self.status.as_ref()?;
        if !status.get_details_error_info()?.metadata.contains_key(lectern_rpc::SHED_KEY) {
            return None;
        }
        Some(status.get_details_retry_info()?.retry_delay?.min(MAX_RETRY_AFTER))
    }

    /// Returns true if the error's `reason` came from a node, which shows that the connection works.
    fn has_server_reason(&self) -> bool {
        self.reason != Reason::Unreachable.as_str() && self.reason != Reason::Untrusted.as_str()
    }
}

/// The state that a call keeps between attempts.
struct RetryState {
    deadline: Instant,
    backoff: Backoff,
    /// The addresses of the nodes that failed in the current round of attempts.
    avoid: Vec<String>,
    attempt: u32,
    failures: u32,
    /// True if an earlier attempt may have applied the write.
    maybe_applied: bool,
    /// True if an attempt failed only after a long silence.
    was_kept_waiting: bool,
}

/// An encoded request with its idempotency key.
struct RawRequest {
    path: &'static str,
    kind: Kind,
    request: Bytes,
    key: Option<String>,
}

impl RawRequest {
    /// Returns true if an idle node answers at once, so that a slow answer is a sign of load.
    fn is_quick(&self) -> bool {
        matches!(self.kind, Kind::Read | Kind::Keyed)
            && self.request.len() < LARGE_REQUEST_BYTES
            && timeout_factor(self.path, 0) == 1
    }
}

pub(crate) async fn call(client: &Client, call: &EncodedCall, key: Option<String>) -> Result<AnyResponse, ClientError> {
    let raw = RawRequest { path: call.method.path, kind: call.method.kind, request: call.request.clone(), key };
    let response = Box::pin(send_with_retries(client, &raw)).await?;
    (call.decode)(response).map_err(|error| decode_error(&raw, &error))
}

/// Creates the error for a response that can't be decoded. If the request was a write, the server has still applied it.
fn decode_error(raw: &RawRequest, error: &DecodeError) -> ClientError {
    let message = format!("this program cannot read the server's answer ({error}); both may need the same release");
    match raw.kind {
        Kind::Keyed => ClientError::outcome_unknown(raw.key.clone(), message),
        _ => ClientError::unreachable(message),
    }
}

/// Sends the request, retrying until it succeeds, fails permanently or reaches its deadline.
async fn send_with_retries(client: &Client, raw: &RawRequest) -> Result<Bytes, ClientError> {
    let bytes = raw.request.len();
    if bytes > MAX_REQUEST_BYTES {
        let (size, limit) = (bytes.div_ceil(1 << 20), MAX_REQUEST_BYTES >> 20);
        let message = format!("this is {size} MiB, and a request can have {limit} MiB; send less at a time");
        return Err(ClientError::refused(Code::InvalidArgument, Reason::TooLarge, message));
    }
    client.discover();
    if raw.kind == Kind::Read {
        client.wait_for_reader().await;
    }

    let options = client.options();
    let key_value = raw.key.as_deref().map(metadata_value).transpose()?;
    let started = Instant::now();
    let mut state = RetryState {
        deadline: started + options.call_deadline,
        backoff: Backoff::new(options.max_backoff),
        avoid: Vec::new(),
        attempt: 0,
        failures: 0,
        maybe_applied: false,
        was_kept_waiting: false,
    };
    let mut busy = None;
    loop {
        let node = pick_node(client, raw, &state.avoid);
        client.nodes().resolve(&node, state.deadline.saturating_duration_since(Instant::now())).await;
        let time_limit = next_attempt_timeout(client, raw, &state);
        let was_connected = node.is_connected();
        let attempt_began = Instant::now();
        let failure = match attempt(client, &node, raw, key_value.as_ref(), time_limit, state.deadline).await {
            Ok(response) => {
                if raw.is_quick() && response.len() < LARGE_REQUEST_BYTES {
                    record_latency(client, &node, attempt_began.elapsed(), was_connected);
                }
                return Ok(response);
            }
            Err(failure) => failure,
        };
        tracing::debug!(method = raw.path, node = node.address, message = failure.message, "an attempt failed");
        if let Some(retry_after) = failure.retry_after() {
            node.record_busy();
            client.crowd().record_wait(retry_after, std::time::Instant::now());
            if wait_for_turn(client, retry_after, &mut state).await {
                busy = Some(failure);
                continue;
            }
        }

        if let Some(error) = fatal_error(&mut state, &failure, raw) {
            return Err(error);
        }
        record_failure(client, &node, &failure, &mut state);
        state.was_kept_waiting |= attempt_began.elapsed() >= options.attempt_timeout;
        let deadline = if addresses_may_be_wrong(client, &state) {
            started + first_contact_timeout(client)
        } else {
            state.deadline
        };
        let pause = state.backoff.next_pause();
        if Instant::now() + pause + MIN_ATTEMPT_TIME >= deadline {
            // If the deadline cut this attempt short, the previous answer says more.
            let was_cut_short = !failure.has_server_reason() && time_limit < options.attempt_timeout;
            let failure = busy.filter(|_| was_cut_short).unwrap_or(failure);
            client.update_link(|link| link.down(&failure.message));
            return Err(deadline_error(client, &state, &failure, raw).await);
        }
        busy = Some(failure).filter(|failure| failure.reason == Reason::Busy.as_str());
        tokio::time::sleep(pause).await;
    }
}

/// Records what the time of a quick call says about the node's load.
fn record_latency(client: &Client, node: &Node, took: Duration, was_connected: bool) {
    let is_slow = took > client.options().attempt_timeout / 2;
    if is_slow {
        node.record_busy();
    }
    // Connecting takes a few round trips even without load.
    if was_connected || is_slow {
        client.crowd().record_call(took, std::time::Instant::now());
    }
}

/// Picks the node for the next attempt.
fn pick_node(client: &Client, raw: &RawRequest, avoid: &[String]) -> Arc<Node> {
    // Autosaves repeat, so a connection to the leader costs less than forwarding them all.
    let is_autosave = raw.path == crate::v1::SaveDraftRequest::PATH;
    let wants_leader = is_autosave && (!client.is_in_crowd() || uniform() < CONNECTING_SHARE);
    if raw.kind == Kind::Keyed && raw.request.len() < LARGE_REQUEST_BYTES && !wants_leader {
        client.nodes().pick_connected(avoid)
    } else {
        client.nodes().pick(raw.kind != Kind::Read, avoid)
    }
}

/// Waits until a shed call may be repeated. Returns false at once if its deadline comes first.
async fn wait_for_turn(client: &Client, retry_after: Duration, state: &mut RetryState) -> bool {
    let turn = Instant::now() + retry_after + jitter(retry_after / 2);
    if client.stays_open() {
        // The screen says that the server is busy. An error would only make the user ask again.
        state.deadline = turn + client.options().call_deadline;
    } else if turn + MIN_ATTEMPT_TIME >= state.deadline {
        return false;
    }

    client.update_link(|link| link.busy(std::time::Instant::now()));
    tokio::time::sleep_until(turn).await;
    true
}

/// Returns true if every address has been tried and no node has ever responded, which suggests a wrong address.
fn addresses_may_be_wrong(client: &Client, state: &RetryState) -> bool {
    // When a class opens the app at once, a node accepts connections long before it gets to their handshakes.
    if client.stays_open() && state.was_kept_waiting && client.nodes().has_found_listener() {
        return false;
    }

    !client.nodes().ever_answered() && state.attempt as usize >= client.nodes().addresses().len()
}

fn first_contact_timeout(client: &Client) -> Duration {
    client.options().first_contact_deadline.min(client.options().call_deadline)
}

/// Returns the timeout for the next attempt. The timeout grows with each attempt, so that a slow cluster isn't sent the
/// same call over and over.
fn next_attempt_timeout(client: &Client, raw: &RawRequest, state: &RetryState) -> Duration {
    let remaining = state.deadline.saturating_duration_since(Instant::now());
    if raw.kind == Kind::Secret {
        remaining
    } else {
        remaining.min(client.options().attempt_timeout * timeout_factor(raw.path, state.attempt))
    }
}

/// Returns the factor by which to multiply the configured timeout for this attempt.
fn timeout_factor(path: &str, attempt: u32) -> u32 {
    // Drawing a PDF page can take seconds. An early retry would only make another node start the same work.
    // A chunk shares its link with the other chunks in flight, and an early retry would send them all again.
    let extra_doublings = match path {
        crate::v1::RenderPageRequest::PATH => 3,
        crate::v1::PutChunkRequest::PATH => 2,
        _ => 0,
    };
    2u32.pow((attempt + extra_doublings).min(4))
}

/// Counts a failed attempt. Returns the error that ends the call, or `None` if the call should be retried.
fn fatal_error(
    state: &mut RetryState,
    failure: &AttemptError,
    RawRequest { kind, key, .. }: &RawRequest,
) -> Option<ClientError> {
    state.attempt += 1;
    match failure.kind {
        FailureKind::NotApplied => None,
        FailureKind::MaybeApplied if *kind == Kind::Secret => {
            Some(ClientError::outcome_unknown(None, &*failure.message))
        }
        FailureKind::MaybeApplied => {
            state.maybe_applied = true;
            None
        }
        FailureKind::NodeFailed => {
            state.failures += 1;
            if *kind == Kind::Secret || state.failures >= MAX_FAILURES {
                return Some(match &failure.status {
                    // The node may have failed after the write reached the log.
                    _ if *kind == Kind::Keyed => outcome_unknown_error(failure, key.clone()),
                    Some(status) if failure.has_server_reason() => final_error(status),
                    _ => ClientError::unreachable(&*failure.message),
                });
            }
            state.maybe_applied = true;
            None
        }
        FailureKind::Final => {
            let status = failure.status.as_ref()?;
            // An earlier attempt at this write may have succeeded and ended the session, with its response lost.
            if state.maybe_applied && *kind == Kind::Keyed && status.code() == Code::Unauthenticated {
                return Some(outcome_unknown_error(failure, key.clone()));
            }
            // Either this isn't a node's client address, or the node runs an older release.
            if status.code() == Code::Unimplemented && !failure.has_server_reason() {
                return Some(ClientError::unreachable(&*failure.message));
            }
            Some(final_error(status))
        }
    }
}

/// Records a failed attempt, so that the next attempt goes to another node. If the node was merely busy, it may be
/// tried again.
fn record_failure(client: &Client, node: &Node, failure: &AttemptError, state: &mut RetryState) {
    if failure.reason == Reason::Busy.as_str() {
        client.update_link(|link| link.busy(std::time::Instant::now()));
        return;
    }

    client.update_link(|link| link.retrying(std::time::Instant::now(), &failure.message));
    client.nodes().forget_leader(&node.address);
    client.nodes().forget_reader(&node.address);
    // Once every node has failed, start a new round.
    if state.avoid.len() + 1 >= client.nodes().addresses().len() {
        state.avoid.clear();
    }
    state.avoid.push(node.address.clone());
    // If the response names another node as the leader, record that leader, unless a call to it has already failed in
    // this round. If the response names no leader, the node may still learn of one before the next attempt.
    if let Some(leader) = failure.status.as_ref().and_then(|status| leader_hint(status.metadata()))
        && leader != node.address
        && !state.avoid.contains(&leader)
    {
        client.nodes().set_leader(&leader, client.options());
    }
}

async fn deadline_error(client: &Client, state: &RetryState, failure: &AttemptError, raw: &RawRequest) -> ClientError {
    if state.maybe_applied && raw.kind == Kind::Keyed {
        return outcome_unknown_error(failure, raw.key.clone());
    }
    let node_reason = failure.has_server_reason().then(|| failure.reason.clone());
    diagnose_unreachable(client, node_reason, &failure.message).await
}

fn outcome_unknown_error(failure: &AttemptError, key: Option<String>) -> ClientError {
    ClientError::outcome_unknown(key, &*failure.message)
}

async fn attempt(
    client: &Client,
    node: &Arc<Node>,
    raw: &RawRequest,
    key: Option<&MetadataValue<Ascii>>,
    time_limit: Duration,
    deadline: Instant,
) -> Result<Bytes, AttemptError> {
    // All calls share one connection. Without this timeout, a call might have to wait while every call ahead of it
    // tries to connect and fails.
    let connect_timeout = time_limit.clamp(client.options().connect_timeout, client.options().connect_timeout * 2);
    let connecting = tokio::time::timeout(connect_timeout + MIN_ATTEMPT_TIME, node.channel());
    let (connection_id, channel) = match connecting.await {
        Ok(connected) => connected.map_err(|error| AttemptError::connect_failed(&node.address, &error))?,
        Err(_) => return Err(AttemptError::connect_timed_out(&node.address)),
    };
    let token = match tokio::time::timeout(time_limit, client.token_for(node, connection_id, &channel)).await {
        Ok(Ok(token)) => token,
        Ok(Err(status)) => {
            node.drop_connection(connection_id).await;
            return Err(AttemptError::cluster_check_failed(&node.address, &status));
        }
        Err(_) => {
            node.drop_connection_if_dead(connection_id, channel.clone(), client.options().attempt_timeout * 2);
            return Err(AttemptError::connect_timed_out(&node.address));
        }
    };
    let is_withheld = matches!(token, TokenDecision::Withheld);
    let mut call = Request::new(raw.request.clone());
    let authorised = match &token {
        TokenDecision::Allowed(token) => attach_token(call.metadata_mut(), token.as_ref()),
        // Don't send a write to a cluster other than the one it was meant for.
        TokenDecision::Withheld if raw.kind == Kind::Keyed => Err(other_cluster_status(&node.address)),
        TokenDecision::Withheld => Ok(()),
    };
    authorised.map_err(|status| AttemptError::from_status(status, &node.address))?;
    if let Some(operator) = &client.options().operator {
        operator.sign(raw.path, &raw.request, call.metadata_mut());
    }
    if let Some(pass) = &client.options().gate_pass {
        // If the ssh gate's pass isn't a valid header value, send an empty pass, which the cluster rejects. Omitting
        // the header instead would let an ssh guest sign in with full rights.
        let mut pass = MetadataValue::try_from(pass.expose()).unwrap_or_else(|_| MetadataValue::from_static(""));
        pass.set_sensitive(true);
        call.metadata_mut().insert(lectern_rpc::gate::PASS, pass);
    }
    if let Some(key) = key {
        call.metadata_mut().insert("idempotency-key", key.clone());
    }
    if let Some(known) = contract::header(raw.path).and_then(|known| MetadataValue::try_from(known).ok()) {
        call.metadata_mut().insert(contract::HEADER, known);
    }
    let mut grpc = tonic::client::Grpc::new(channel.clone()).max_decoding_message_size(MAX_RESPONSE_BYTES);
    let sent = async {
        grpc.ready().await.map_err(|error| AttemptError::connect_failed(&node.address, &error))?;
        let result = grpc.unary(call, PathAndQuery::from_static(raw.path), BytesCodec).await;
        result.map_err(|status| match final_error(&status) {
            ClientError::NotSignedIn { .. } if is_withheld => {
                AttemptError::from_status(other_cluster_status(&node.address), &node.address)
            }
            _ => AttemptError::from_status(status, &node.address),
        })
    };
    let result = tokio::select! {
        biased;
        result = sent => Some(result),
        () = patience::run_out(client, node, &channel, time_limit, deadline) => None,
    };
    let Some(result) = result else {
        if raw.request.len() < LARGE_REQUEST_BYTES {
            node.drop_connection_if_dead(connection_id, channel, client.options().attempt_timeout * 2);
        } else {
            node.drop_connection(connection_id).await;
        }
        return Err(AttemptError::no_response(format!("{}: {}", node.address, timeout_message(time_limit))));
    };
    match result {
        Ok(response) => {
            if let Some(leader) = leader_hint(response.metadata()) {
                client.nodes().set_leader(&leader, client.options());
            }
            record_response(client, node);
            Ok(response.into_inner())
        }
        Err(failure) => {
            if failure.has_server_reason() {
                client.nodes().record_contact();
                if failure.kind == FailureKind::Final {
                    record_response(client, node);
                }
            } else if failure.kind != FailureKind::Final {
                node.drop_connection(connection_id).await;
            }
            Err(failure)
        }
    }
}

/// Records that `node` responded, and marks the connection as up.
fn record_response(client: &Client, node: &Node) {
    client.nodes().record_response_from(&node.address);
    let leader = client.nodes().leader();
    client.update_link(|link| link.up(&node.address, leader.as_deref()));
}

/// Adds the token, if there is one, to a call's `authorization` header.
pub(crate) fn attach_token(metadata: &mut MetadataMap, token: Option<&Secret>) -> Result<(), Status> {
    let Some(token) = token else { return Ok(()) };
    if token.expose().len() > MAX_TOKEN_BYTES {
        return Err(Status::unauthenticated("this token is too long to be valid; sign in again"));
    }
    let mut value = MetadataValue::try_from(format!("Bearer {}", token.expose()))
        .map_err(|_| Status::unauthenticated("the token contains invalid characters; sign in again"))?;
    value.set_sensitive(true);
    metadata.insert("authorization", value);
    Ok(())
}

fn metadata_value(key: &str) -> Result<MetadataValue<Ascii>, ClientError> {
    MetadataValue::try_from(key)
        .map_err(|_| ClientError::usage("an idempotency key can only contain visible ASCII characters"))
}

fn leader_hint(metadata: &MetadataMap) -> Option<String> {
    metadata.get(LEADER_HEADER)?.to_str().ok().filter(|leader| !leader.is_empty()).map(Into::into)
}

/// Returns true if the call failed while connecting, in which case the request was never sent.
pub(crate) fn is_connect_error(status: &Status) -> bool {
    let mut cause = status.source();
    while let Some(error) = cause {
        if error.is::<ConnectError>() {
            return true;
        }
        cause = error.source();
    }
    false
}

/// Classifies a connection failure: `UNTRUSTED` for a certificate problem, and `UNREACHABLE` otherwise.
pub(crate) fn connect_failure_reason(error: &(dyn Error + 'static)) -> Reason {
    let mut cause = Some(error);
    while let Some(error) = cause {
        let problem = error.downcast_ref::<io::Error>().and_then(Problem::from_io_error);
        if problem.is_some_and(|problem| !matches!(problem, Problem::Tls(_))) {
            return Reason::Untrusted;
        }
        cause = error.source();
    }
    // The HTTP/2 layer keeps only the message of the error that broke the connection, so compare the text.
    if root_cause(error) == Problem::SpeaksTls.to_string() { Reason::Untrusted } else { Reason::Unreachable }
}

/// Returns the error message for a request that timed out after `timeout`.
pub(crate) fn timeout_message(timeout: Duration) -> String {
    match timeout.as_millis() {
        ..500 => "no answer in time".into(),
        millis => format!("no answer in {}.{} s", millis / 1000, millis % 1000 / 100),
    }
}

/// Returns a human-readable message for a status. Falls back to explaining the status code if there is no useful
/// message.
pub(crate) fn status_message(status: &Status) -> String {
    match (status.code(), server_reason(status)) {
        (_, Some(_)) => status.message().into(),
        (Code::Unimplemented, None) => UNKNOWN_CALL.into(),
        (Code::Unknown | Code::Internal, None) => {
            let cause = root_cause(status);
            format!("it does not answer like a node ({cause}); check that this is a node's address for clients")
        }
        _ if status.message().is_empty() => status.code().to_string(),
        _ => status.message().into(),
    }
}

/// Returns the message of the innermost error, which is the most specific: "connection refused" instead of "transport
/// error".
pub(crate) fn root_cause(error: &(dyn Error + 'static)) -> String {
    let mut cause = error;
    while let Some(source) = cause.source() {
        cause = source;
    }
    cause.to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::v1;

    #[test]
    fn page_rendering_starts_with_longer_timeout() {
        let factors = |path| [0, 1, 9].map(|attempt| timeout_factor(path, attempt));
        assert_eq!(factors(v1::WhoAmIRequest::PATH), [1, 2, 16]);
        assert_eq!(factors(v1::RenderPageRequest::PATH), [8, 16, 16]);
    }
}
