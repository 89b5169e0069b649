//! Sends unary calls, and retries them until they succeed, are refused or reach their deadline.
//!
//! Each failed attempt is classified as a `FailureKind`. A write that may have been applied is retried with the same
//! idempotency key. A write that creates a secret has no key, so it is only retried if it definitely wasn't applied.
//! The exception is an app's sign-in, where a repeat only leaves a token that nobody has.
//!
//! An overloaded node sheds calls, and says when to repeat them. That is no failure: the call keeps its node and its
//! connection. A sign-in waits in the leader's queue in the same way.

use std::sync::OnceLock;
use std::time::Duration;

use bytes::Bytes;
use lectern_proto::MAX_REQUEST_BYTES;
use lectern_rpc::{Kind, Method};
use prost::DecodeError;
use tokio::time::Instant;
use tonic::Code;
use tonic::metadata::{Ascii, MetadataValue};

use crate::attempt::{Attempt, RawRequest, leader_hint, record_response};
use crate::backoff::{Backoff, doubled, jitter};
use crate::diagnosis::diagnose_unreachable;
use crate::error::{FailureKind, final_error};
use crate::failure::AttemptError;
use crate::node::Node;
use crate::{AnyResponse, Client, ClientError, EncodedCall, Reason, hedge};

/// Another attempt is only started if at least this much time is left. With less time, the attempt would just time out,
/// and that timeout would hide the previous error.
const MIN_ATTEMPT_TIME: Duration = Duration::from_millis(50);
/// The number of node failures (`FailureKind::NodeFailed`) after which a call gives up.
const MAX_FAILURES: u32 = 4;
/// The longest wait of a shed call, without its jitter. With it, no call sleeps for ten seconds after a rush.
const MAX_SHED_WAIT: Duration = Duration::from_secs(6);
/// The longest time that a sign-in waits before it asks for its turn again.
const MAX_QUEUE_WAIT: Duration = Duration::from_secs(10);
/// How long an app's sign-in waits if a busy node names no time, without its jitter.
const DEFAULT_QUEUE_WAIT: Duration = Duration::from_secs(4);
/// How long the leader may need for a sign-in that it has admitted during a rush.
const SIGN_IN_TIME: Duration = Duration::from_secs(7);

/// Gets the estimated wait, if there is one, whenever an app's sign-in is told to wait.
type OnWait<'a> = &'a (dyn Fn(Option<Duration>) + Sync);

/// The state that a call keeps between attempts.
struct RetryState<'a> {
    /// Set for an app's sign-in, which waits for as long as the server is busy, and is repeated if its answer is lost.
    on_wait: Option<OnWait<'a>>,
    deadline: Instant,
    backoff: Backoff,
    /// The addresses of the nodes that failed in the current round of attempts.
    avoid: Vec<String>,
    attempt: u32,
    failures: u32,
    /// How often the call was shed.
    sheds: u32,
    /// True if an earlier attempt may have applied the write.
    maybe_applied: bool,
    /// True if an attempt failed only after a long silence.
    was_kept_waiting: bool,
}

pub(crate) async fn call(
    client: &Client,
    call: &EncodedCall,
    key: Option<String>,
    on_wait: Option<OnWait<'_>>,
) -> Result<AnyResponse, ClientError> {
    let Method { path, kind } = call.method;
    let raw = RawRequest { path, kind, request: call.request.clone(), key, is_bare: false };
    let send = Box::pin(send_with_retries(client, &raw, on_wait));
    let response = if client.stays_open() { client.shared_reads().get_or_send(call, send).await } else { send.await };

    // A write that failed may still have been applied.
    if raw.kind != Kind::Read {
        client.forget_reads();
    }
    (call.decode)(response?).map_err(|error| decode_error(&raw, &error))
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
async fn send_with_retries(
    client: &Client,
    raw: &RawRequest,
    on_wait: Option<OnWait<'_>>,
) -> Result<Bytes, ClientError> {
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
        on_wait,
        deadline: started + options.call_deadline,
        backoff: Backoff::new(options.max_backoff),
        avoid: Vec::new(),
        attempt: 0,
        failures: 0,
        sheds: 0,
        maybe_applied: false,
        was_kept_waiting: false,
    };
    let mut busy = None;
    let bare_pledge = OnceLock::new();
    loop {
        let attempt = Attempt {
            client,
            raw: bare_pledge.get().unwrap_or(raw),
            key: key_value.as_ref(),
            number: state.attempt,
            started,
            deadline: state.deadline,
        };
        let node = attempt.pick_node(&state.avoid);
        let time_left = attempt.time_left();
        let began = Instant::now();
        let failure = match hedge::send(&attempt, &node, &state.avoid, &bare_pledge).await {
            Ok(response) => return Ok(response),
            Err(failure) => failure,
        };
        tracing::debug!(method = raw.path, node = node.address, message = failure.message, "an attempt failed");

        if is_queued_sign_in(raw, &failure, &state) {
            if wait_in_queue(client, &node, failure.retry_after(), &mut state).await {
                continue;
            }
            return Err(deadline_error(client, &state, &failure, raw).await);
        }

        // A shed call returns to the same node.
        if let Some(retry_after) = failure.retry_after()
            && wait_for_turn(client, retry_after, &mut state).await
        {
            busy = Some(failure);
            continue;
        }

        // After any other failure, the call ends or tries the next node.
        if let Some(error) = fatal_error(&mut state, &failure, raw) {
            return Err(error);
        }
        record_failure(client, &node, &failure, &mut state);
        state.was_kept_waiting |= began.elapsed() >= options.attempt_timeout;

        let deadline = if addresses_may_be_wrong(client, &state) {
            started + first_contact_timeout(client)
        } else {
            state.deadline
        };
        let pause = state.backoff.next_pause();
        if Instant::now() + pause + MIN_ATTEMPT_TIME >= deadline {
            // If the deadline cut this attempt short, the previous answer says more.
            let was_cut_short = !failure.has_server_reason() && time_left < options.attempt_timeout;
            let failure = busy.filter(|_| was_cut_short).unwrap_or(failure);
            client.update_link(|link| link.down(&failure.message));
            return Err(deadline_error(client, &state, &failure, raw).await);
        }
        busy = Some(failure).filter(|failure| failure.reason == Reason::Busy.as_str());
        tokio::time::sleep(pause).await;
    }
}

fn is_queued_sign_in(raw: &RawRequest, failure: &AttemptError, state: &RetryState<'_>) -> bool {
    // An app also waits for a node that has no queue, or is at another limit.
    if state.on_wait.is_some() {
        return failure.reason == Reason::Busy.as_str();
    }
    raw.kind == Kind::Secret && failure.retry_after().is_some()
}

/// Waits for a sign-in's turn. Returns false at once if the call has no time for another attempt.
async fn wait_in_queue(client: &Client, node: &Node, estimate: Option<Duration>, state: &mut RetryState<'_>) -> bool {
    // The leader gives each client a time of its own, and lets others pass a client that is late.
    let wait = estimate.unwrap_or_else(|| DEFAULT_QUEUE_WAIT + jitter(DEFAULT_QUEUE_WAIT));
    let mut turn = Instant::now() + wait.min(MAX_QUEUE_WAIT);
    let call_deadline = client.options().call_deadline;

    if state.on_wait.is_some() || client.stays_open() {
        state.deadline = turn + call_deadline;
    } else {
        // If the deadline cut an attempt short, its outcome would be unknown.
        let last_chance = state.deadline - SIGN_IN_TIME.min(call_deadline / 2);
        if Instant::now() >= last_chance {
            return false;
        }
        turn = turn.min(last_chance);
    }

    if let Some(on_wait) = state.on_wait {
        // The screen shows the wait, and needs no warning about the connection beside it.
        record_response(client, node);
        on_wait(estimate);
    } else {
        client.update_link(|link| link.busy(std::time::Instant::now()));
    }
    tokio::time::sleep_until(turn).await;
    true
}

/// Waits until a shed call may be repeated. Returns false at once if its deadline comes first.
async fn wait_for_turn(client: &Client, retry_after: Duration, state: &mut RetryState<'_>) -> bool {
    // Shedding a call costs much of what answering it would, so a call that is shed again stays away for longer.
    let wait = retry_after.saturating_mul(doubled(state.sheds)).min(MAX_SHED_WAIT);
    state.sheds += 1;

    let turn = Instant::now() + wait + jitter(wait / 2);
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
fn addresses_may_be_wrong(client: &Client, state: &RetryState<'_>) -> bool {
    // When a class opens the app at once, a node accepts connections long before it gets to their handshakes.
    let is_app = client.stays_open() || state.on_wait.is_some();
    if is_app && state.was_kept_waiting && client.nodes().has_found_listener() {
        return false;
    }

    !client.nodes().ever_answered() && state.attempt as usize >= client.nodes().addresses().len()
}

fn first_contact_timeout(client: &Client) -> Duration {
    client.options().first_contact_deadline.min(client.options().call_deadline)
}

/// Counts a failed attempt. Returns the error that ends the call, or `None` if the call should be retried.
fn fatal_error(
    state: &mut RetryState<'_>,
    failure: &AttemptError,
    RawRequest { kind, key, .. }: &RawRequest,
) -> Option<ClientError> {
    state.attempt += 1;
    match failure.kind {
        FailureKind::NotApplied if failure.reason == Reason::ServerTooOld.as_str() && !state.maybe_applied => {
            Some(ClientError::unavailable(Reason::ServerTooOld, &*failure.message))
        }
        FailureKind::NotApplied => None,
        // Repeats are limited, because each may count as a wrong guess.
        FailureKind::MaybeApplied | FailureKind::NodeFailed
            if state.on_wait.is_some() && state.failures + 1 < MAX_FAILURES =>
        {
            state.failures += 1;
            state.maybe_applied = true;
            None
        }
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
            // This isn't a node's address for clients.
            if status.code() == Code::Unimplemented && !failure.has_server_reason() {
                return Some(ClientError::unreachable(&*failure.message));
            }
            Some(final_error(status))
        }
    }
}

/// Records a failed attempt, so that the next attempt goes to another node. If the node was merely busy, it may be
/// tried again.
fn record_failure(client: &Client, node: &Node, failure: &AttemptError, state: &mut RetryState<'_>) {
    if failure.reason == Reason::Busy.as_str() {
        client.update_link(|link| link.busy(std::time::Instant::now()));
        return;
    }

    client.update_link(|link| link.retrying(std::time::Instant::now(), &failure.message));
    client.nodes().turn_away_from(&node.address);
    if !failure.has_server_reason() {
        node.record_loss();
    }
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

async fn deadline_error(
    client: &Client,
    state: &RetryState<'_>,
    failure: &AttemptError,
    raw: &RawRequest,
) -> ClientError {
    if state.maybe_applied && matches!(raw.kind, Kind::Keyed | Kind::Secret) {
        return outcome_unknown_error(failure, raw.key.clone());
    }
    let node_reason = failure.has_server_reason().then(|| failure.reason.clone());
    diagnose_unreachable(client, node_reason, &failure.message).await
}

fn outcome_unknown_error(failure: &AttemptError, key: Option<String>) -> ClientError {
    ClientError::outcome_unknown(key, &*failure.message)
}

fn metadata_value(key: &str) -> Result<MetadataValue<Ascii>, ClientError> {
    MetadataValue::try_from(key)
        .map_err(|_| ClientError::usage("an idempotency key can only contain visible ASCII characters"))
}
