//! A unary call: the choice of the node, the time limits, and the retries.
//!
//! Each attempt ends in one of four ways (`Verdict`). A change that may have been made is repeated with the same key. A
//! change that makes a secret has no key: it is repeated only if it certainly was not made.

use std::error::Error;
use std::io;
use std::time::Duration;

use bytes::Bytes;
use http::uri::PathAndQuery;
use lectern_proto::MAX_REQUEST_BYTES;
use lectern_proto::contract;
use lectern_rpc::{BytesCodec, Call, Kind};
use lectern_tls::Problem;
use prost::{DecodeError, Message as _};
use tokio::time::Instant;
use tonic::metadata::{Ascii, MetadataMap, MetadataValue};
use tonic::{Code, ConnectError, Request, Status};

use crate::backoff::Backoff;
use crate::diagnosis::why_unreachable;
use crate::error::{UNREACHABLE, Verdict, final_error, judge, reason_of};
use crate::issuer::{TokenFor, other_cluster};
use crate::nodes::Node;
use crate::{Client, ClientError, Secret};

/// The reason if certificates did not fit, on either side.
pub(crate) const UNTRUSTED: &str = "UNTRUSTED";
/// The header with the leader's client address.
const LEADER: &str = "lectern-leader";
/// The largest response that is read.
const MAX_ANSWER_BYTES: usize = 32 * 1024 * 1024;
/// Each attempt has at least this long. A shorter one could only fail, and would hide the earlier failure.
const SHORTEST_ATTEMPT: Duration = Duration::from_millis(50);
/// Tokens are much shorter. Nodes do not read longer headers.
const MAX_TOKEN_BYTES: usize = 1024;
/// The number of nodes that are tried after failures of their own.
const MAX_FAILURES: u32 = 4;

/// A failed attempt.
struct AttemptError {
    verdict: Verdict,
    /// The status, if there is one.
    status: Option<Status>,
    /// The reason for programs.
    reason: String,
    /// The problem for people.
    message: String,
}

impl AttemptError {
    fn not_reached(address: &str, error: &(dyn Error + 'static)) -> Self {
        let message = format!("{address}: {}", describe(error));
        Self { verdict: Verdict::NotDone, status: None, reason: reason_not_reached(error).into(), message }
    }

    fn not_connected(address: &str) -> Self {
        let message = format!("{address}: no connection in time");
        Self { verdict: Verdict::NotDone, status: None, reason: UNREACHABLE.into(), message }
    }

    /// The node did not say which cluster it belongs to.
    fn not_begun(address: &str, status: &Status) -> Self {
        let message = format!("{address}: {}", words(status));
        Self { verdict: Verdict::NotDone, status: None, reason: UNREACHABLE.into(), message }
    }

    fn no_answer(message: String) -> Self {
        Self { verdict: Verdict::Unknown, status: None, reason: UNREACHABLE.into(), message }
    }

    fn of(status: Status, address: &str) -> Self {
        // A peer that is not recognised as a node has changed nothing.
        if never_left(&status) || reason_not_reached(&status) == UNTRUSTED {
            return Self::not_reached(address, &status);
        }
        let verdict = judge(&status);
        let own_word = reason_of(&status);
        let message =
            if own_word.is_some() { status.message().into() } else { format!("{address}: {}", words(&status)) };
        Self { verdict, reason: own_word.unwrap_or_else(|| UNREACHABLE.into()), message, status: Some(status) }
    }

    /// Tells whether a node itself gave the reason: then the connection works.
    fn is_own_word(&self) -> bool {
        self.reason != UNREACHABLE && self.reason != UNTRUSTED
    }
}

/// The state over all attempts of a call.
struct RetryState {
    deadline: Instant,
    backoff: Backoff,
    /// Nodes that failed in this round.
    avoid: Vec<String>,
    attempt: u32,
    failures: u32,
    /// An attempt may have made the change.
    unknown: bool,
}

/// An encoded request. The code that sends it is compiled once instead of once for each method.
struct RawRequest {
    path: &'static str,
    kind: Kind,
    request: Bytes,
    key: Option<String>,
}

pub(crate) async fn call<Q: Call>(
    client: &Client,
    request: Q,
    key: Option<String>,
) -> Result<Q::Response, ClientError> {
    let raw = RawRequest { path: Q::PATH, kind: Q::KIND, request: request.encode_to_vec().into(), key };
    let answer = Box::pin(carry(client, &raw)).await?;
    <Q::Response>::decode(answer).map_err(|problem| unreadable(&raw, &problem))
}

/// Makes the error for a response that this program cannot read. A change was made nevertheless.
fn unreadable(raw: &RawRequest, problem: &DecodeError) -> ClientError {
    let message = format!("this program cannot read the server's answer ({problem}); both may need the same release");
    match raw.kind {
        Kind::Keyed => ClientError::outcome_unknown(raw.key.clone(), message),
        _ => ClientError::unreachable(message),
    }
}

async fn carry(client: &Client, raw: &RawRequest) -> Result<Bytes, ClientError> {
    let bytes = raw.request.len();
    if bytes > MAX_REQUEST_BYTES {
        let (size, most) = (bytes.div_ceil(1 << 20), MAX_REQUEST_BYTES >> 20);
        let message = format!("this is {size} MiB, and a request can have {most} MiB; send less at a time");
        return Err(ClientError::refused(Code::InvalidArgument, "TOO_LARGE", message));
    }
    client.discover();
    let options = client.options();
    let key_value = raw.key.as_deref().map(metadata_value).transpose()?;
    let begun = Instant::now();
    let mut state = RetryState {
        deadline: begun + options.call_deadline,
        backoff: Backoff::new(options.max_backoff),
        avoid: Vec::new(),
        attempt: 0,
        failures: 0,
        unknown: false,
    };
    loop {
        let node = client.nodes().pick(raw.kind != Kind::Read, &state.avoid);
        let patience = attempt_patience(client, raw.kind, &state);
        let failure = match attempt(client, &node, raw, key_value.as_ref(), patience).await {
            Ok(response) => return Ok(response),
            Err(failure) => failure,
        };
        tracing::debug!(method = raw.path, node = node.address, message = failure.message, "an attempt failed");
        if let Some(error) = verdict(&mut state, &failure, raw) {
            return Err(error);
        }
        note_failure(client, &node, &failure, &mut state);
        let deadline = if may_be_wrong(client, &state) { begun + first_contact(client) } else { state.deadline };
        let pause = state.backoff.next_pause();
        if Instant::now() + pause + SHORTEST_ATTEMPT >= deadline {
            client.update_link(|link| link.down(&failure.message));
            return Err(gave_up(client, &state, &failure, raw).await);
        }
        tokio::time::sleep(pause).await;
    }
}

/// Tells whether the addresses may be wrong: each was tried, and no node ever answered.
fn may_be_wrong(client: &Client, state: &RetryState) -> bool {
    !client.nodes().ever_answered() && state.attempt as usize >= client.nodes().addresses().len()
}

fn first_contact(client: &Client) -> Duration {
    client.options().first_contact_deadline.min(client.options().call_deadline)
}

/// Returns the time limit of the next attempt. It grows with each attempt, so that a slow cluster does not get the same
/// call again and again.
fn attempt_patience(client: &Client, kind: Kind, state: &RetryState) -> Duration {
    let left = state.deadline.saturating_duration_since(Instant::now());
    if kind == Kind::Secret {
        left
    } else {
        left.min(client.options().attempt_timeout * 2u32.pow(state.attempt.min(4)))
    }
}

/// Decides whether the call ends with an error, or is repeated.
fn verdict(
    state: &mut RetryState,
    failure: &AttemptError,
    RawRequest { kind, key, .. }: &RawRequest,
) -> Option<ClientError> {
    state.attempt += 1;
    match failure.verdict {
        Verdict::NotDone => None,
        Verdict::Unknown if *kind == Kind::Secret => Some(ClientError::outcome_unknown(None, &*failure.message)),
        Verdict::Unknown => {
            state.unknown = true;
            None
        }
        Verdict::Failed => {
            state.failures += 1;
            if *kind == Kind::Secret || state.failures >= MAX_FAILURES {
                return Some(match &failure.status {
                    // A node can fail after the change is in the log.
                    _ if *kind == Kind::Keyed => unknown(failure, key.clone()),
                    Some(status) if failure.is_own_word() => final_error(status),
                    _ => ClientError::unreachable(&*failure.message),
                });
            }
            state.unknown = true;
            None
        }
        Verdict::Final => {
            let status = failure.status.as_ref()?;
            // The lost change may be the one that ended the sign-in.
            if state.unknown && *kind == Kind::Keyed && status.code() == Code::Unauthenticated {
                return Some(unknown(failure, key.clone()));
            }
            // This is not the address of a node for clients, or an older release runs there.
            if status.code() == Code::Unimplemented && !failure.is_own_word() {
                return Some(ClientError::unreachable(&*failure.message));
            }
            Some(final_error(status))
        }
    }
}

/// Notes that another node is to be tried next.
fn note_failure(client: &Client, node: &Node, failure: &AttemptError, state: &mut RetryState) {
    client.update_link(|link| link.retrying(std::time::Instant::now(), &failure.message));
    if failure.reason == "BUSY" {
        return;
    }
    client.nodes().leader_failed(&node.address);
    // If all nodes failed, start again with the first.
    if state.avoid.len() + 1 >= client.nodes().addresses().len() {
        state.avoid.clear();
    }
    state.avoid.push(node.address.clone());
    // A node without a leader can know one by the next attempt. The leader that another node names is used.
    if let Some(leader) = failure.status.as_ref().and_then(|status| leader_in(status.metadata()))
        && leader != node.address
        && !state.avoid.contains(&leader)
    {
        client.nodes().set_leader(&leader, client.options());
    }
}

async fn gave_up(client: &Client, state: &RetryState, failure: &AttemptError, raw: &RawRequest) -> ClientError {
    if state.unknown && raw.kind == Kind::Keyed {
        return unknown(failure, raw.key.clone());
    }
    let own_word = failure.is_own_word().then(|| failure.reason.clone());
    why_unreachable(client, own_word, &failure.message).await
}

fn unknown(failure: &AttemptError, key: Option<String>) -> ClientError {
    ClientError::outcome_unknown(key, &*failure.message)
}

async fn attempt(
    client: &Client,
    node: &Node,
    raw: &RawRequest,
    key: Option<&MetadataValue<Ascii>>,
    patience: Duration,
) -> Result<Bytes, AttemptError> {
    // All calls share one connection. They must not wait for one failure after another.
    let connecting = tokio::time::timeout(client.options().connect_timeout + SHORTEST_ATTEMPT, node.channel());
    let (number, channel) = match connecting.await {
        Ok(connected) => connected.map_err(|error| AttemptError::not_reached(&node.address, &error))?,
        Err(_) => return Err(AttemptError::not_connected(&node.address)),
    };
    let token = match tokio::time::timeout(patience, client.token_for(node, number, &channel)).await {
        Ok(Ok(token)) => token,
        asked => {
            node.forget(number).await;
            return Err(match asked {
                Ok(Err(status)) => AttemptError::not_begun(&node.address, &status),
                _ => AttemptError::not_connected(&node.address),
            });
        }
    };
    let is_withheld = matches!(token, TokenFor::Withheld);
    let mut call = Request::new(raw.request.clone());
    let authorised = match &token {
        TokenFor::Sent(token) => put_token(call.metadata_mut(), token.as_ref()),
        // Another cluster has no use for a change that belongs to this one.
        TokenFor::Withheld if raw.kind == Kind::Keyed => Err(other_cluster(&node.address)),
        TokenFor::Withheld => Ok(()),
    };
    authorised.map_err(|status| AttemptError::of(status, &node.address))?;
    if let Some(operator) = &client.options().operator {
        operator.sign(raw.path, &raw.request, call.metadata_mut());
    }
    if let Some(pass) = &client.options().gate_pass {
        // The cluster refuses an empty pass. Without any, a guest would sign in with all rights.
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
    let mut grpc = tonic::client::Grpc::new(channel).max_decoding_message_size(MAX_ANSWER_BYTES);
    let sent = async {
        grpc.ready().await.map_err(|error| AttemptError::not_reached(&node.address, &error))?;
        let answer = grpc.unary(call, PathAndQuery::from_static(raw.path), BytesCodec).await;
        answer.map_err(|status| match final_error(&status) {
            ClientError::NotSignedIn { .. } if is_withheld => {
                AttemptError::of(other_cluster(&node.address), &node.address)
            }
            _ => AttemptError::of(status, &node.address),
        })
    };
    let answer = tokio::time::timeout(patience, sent)
        .await
        .unwrap_or_else(|_| Err(AttemptError::no_answer(format!("{}: {}", node.address, in_time(patience)))));
    match answer {
        Ok(response) => {
            if let Some(leader) = leader_in(response.metadata()) {
                client.nodes().set_leader(&leader, client.options());
            }
            heard_from(client, node);
            Ok(response.into_inner())
        }
        Err(failure) => {
            if failure.is_own_word() {
                client.nodes().note_answer();
                if failure.verdict == Verdict::Final {
                    heard_from(client, node);
                }
            } else if failure.verdict != Verdict::Final {
                node.forget(number).await;
            }
            Err(failure)
        }
    }
}

/// Notes that a node answered.
fn heard_from(client: &Client, node: &Node) {
    client.nodes().answered(&node.address);
    let leader = client.nodes().leader();
    client.update_link(|link| link.up(&node.address, leader.as_deref()));
}

/// Puts a token into a call's metadata.
pub(crate) fn put_token(metadata: &mut MetadataMap, token: Option<&Secret>) -> Result<(), Status> {
    let Some(token) = token else { return Ok(()) };
    if token.expose().len() > MAX_TOKEN_BYTES {
        return Err(Status::unauthenticated("this token is too long to be valid; sign in again"));
    }
    let mut value = MetadataValue::try_from(format!("Bearer {}", token.expose()))
        .map_err(|_| Status::unauthenticated("the token contains characters that no token has; sign in again"))?;
    value.set_sensitive(true);
    metadata.insert("authorization", value);
    Ok(())
}

fn metadata_value(key: &str) -> Result<MetadataValue<Ascii>, ClientError> {
    MetadataValue::try_from(key)
        .map_err(|_| ClientError::usage("an idempotency key can only contain visible ASCII characters"))
}

fn leader_in(metadata: &MetadataMap) -> Option<String> {
    metadata.get(LEADER)?.to_str().ok().filter(|leader| !leader.is_empty()).map(Into::into)
}

/// Tells whether the request certainly stayed on this machine, because there was no connection.
pub(crate) fn never_left(status: &Status) -> bool {
    let mut cause = status.source();
    while let Some(error) = cause {
        if error.is::<ConnectError>() {
            return true;
        }
        cause = error.source();
    }
    false
}

/// Returns why there was no connection: the network, or certificates.
pub(crate) fn reason_not_reached(error: &(dyn Error + 'static)) -> &'static str {
    let mut cause = Some(error);
    while let Some(error) = cause {
        let problem = error.downcast_ref::<io::Error>().and_then(Problem::in_error);
        if problem.is_some_and(|problem| !matches!(problem, Problem::Tls(_))) {
            return UNTRUSTED;
        }
        cause = error.source();
    }
    // HTTP/2 keeps the message of the error that broke a connection, but not the error.
    if describe(error) == Problem::SpeaksTls.to_string() { UNTRUSTED } else { UNREACHABLE }
}

/// Says that no answer came for so long.
pub(crate) fn in_time(patience: Duration) -> String {
    match patience.as_millis() {
        ..500 => "no answer in time".into(),
        millis => format!("no answer in {}.{} s", millis / 1000, millis % 1000 / 100),
    }
}

/// Describes a status. If it has no message, its code is explained.
pub(crate) fn words(status: &Status) -> String {
    match (status.code(), reason_of(status)) {
        (_, Some(_)) => status.message().into(),
        (Code::Unimplemented, None) => {
            "it does not know this call; check that this is a node's address for clients".into()
        }
        (Code::Unknown | Code::Internal, None) => {
            let cause = describe(status);
            format!("it does not answer like a node ({cause}); check that this is a node's address for clients")
        }
        _ if status.message().is_empty() => status.code().to_string(),
        _ => status.message().into(),
    }
}

/// Returns the innermost cause, which says most: "connection refused" instead of "transport error".
pub(crate) fn describe(error: &(dyn Error + 'static)) -> String {
    let mut cause = error;
    while let Some(source) = cause.source() {
        cause = source;
    }
    cause.to_string()
}
