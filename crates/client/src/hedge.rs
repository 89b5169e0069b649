//! Sends a submission to a second node if the first stays silent.
//!
//! The time at which a submission arrives decides whether it is late, so it can't wait until a ping has shown that its
//! node is gone. Both copies have the same idempotency key, so only one takes effect. No other call is sent twice,
//! because the copies add load just when the cluster is slow.
//!
//! If the silence comes from a slow link, further copies of a pledge leave out its content.

use std::pin::pin;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use lectern_proto::v1;
use lectern_rpc::Call as _;
use tokio::time::{sleep, timeout};

use crate::attempt::{Attempt, LARGE_REQUEST_BYTES, RawRequest};
use crate::connection::Connection;
use crate::error::FailureKind;
use crate::failure::AttemptError;
use crate::node::{Lane, Node};
use crate::{Client, Reason, small_work};

/// On a slow link, two copies of a longer text would delay each other. A pledge has the bare pledge for that case.
const MAX_TEXT_BYTES: usize = 32 << 10;
/// Lets a ping leave before the content. In the same TLS record, it would arrive no sooner.
const PING_HEAD_START: Duration = Duration::from_millis(1);

pub(crate) fn is_hedged(raw: &RawRequest) -> bool {
    match raw.path {
        v1::PledgeRequest::PATH => raw.request.len() < LARGE_REQUEST_BYTES,
        v1::SubmitRequest::PATH => raw.request.len() < MAX_TEXT_BYTES,
        _ => false,
    }
}

/// Returns how long a submission waits for its first node alone: half a second by default, which outlasts an election.
fn delay(client: &Client) -> Duration {
    client.options().attempt_timeout / 4
}

/// Sends an attempt to `node`. A small submission also goes to another node, unless that is in `avoid`.
///
/// All attempts of a call share `bare_pledge`, which is set once the content has clogged the link.
pub(crate) async fn send(
    attempt: &Attempt<'_>,
    node: &Node,
    avoid: &[String],
    bare_pledge: &OnceLock<RawRequest>,
) -> Result<Bytes, AttemptError> {
    let delay = delay(attempt.client);
    let first_copy = Attempt { raw: bare_pledge.get().unwrap_or(attempt.raw), ..*attempt };
    let is_heavy = small_work::is_heavy_pledge(first_copy.raw);
    let mut first = pin!(async {
        if is_heavy && connect(node, delay).await.is_some() {
            sleep(PING_HEAD_START).await;
        }
        first_copy.send(node).await
    });
    if !is_hedged(attempt.raw) {
        return first.await;
    }

    let watch_link = async {
        if is_heavy
            && let Some(connection) = connect(node, delay).await
            && Box::pin(is_clogged(delay, connection.ping(), connection.ping())).await
            && let Some(bare) = small_work::without_content(attempt.raw)
        {
            let _ = bare_pledge.set(bare);
        }
    };
    tokio::select! {
        biased;
        result = &mut first => return result,
        _ = async { tokio::join!(watch_link, sleep(delay)) } => {}
    }

    let nodes = attempt.client.nodes();
    let avoid = [avoid, std::slice::from_ref(&node.address)].concat();
    let other = attempt.pick_node(&avoid);
    if avoid.contains(&other.address) {
        return first.await;
    }
    let second_copy = Attempt { raw: bare_pledge.get().unwrap_or(attempt.raw), ..*attempt };
    let mut second = Box::pin(second_copy.send(&other));

    // The first answer counts. After a failure, the other copy can still succeed.
    let (first, second) = tokio::select! {
        biased;
        result = &mut first => {
            if is_answer(&result) {
                return result;
            }
            // The second node may be the one that has failed, so the next attempt doesn't wait long for it.
            let unanswered = |_| Err(AttemptError::no_response(&other.address, delay));
            (result, timeout(delay, second).await.unwrap_or_else(unanswered))
        }
        result = &mut second => {
            if is_answer(&result) {
                // The calls that follow a submission must not wait for the silent node.
                nodes.turn_away_from(&node.address);
                nodes.record_response_from(&other.address);
                return result;
            }
            (first.await, result)
        }
    };
    combine(first, second)
}

/// Returns true if the ping ahead of a request is answered in time, and the ping behind it isn't. A frozen or overloaded
/// node would treat both alike. Each gets half of `period`.
async fn is_clogged(period: Duration, ahead: impl Future<Output = bool>, behind: impl Future<Output = bool>) -> bool {
    let half = period / 2;
    let (answer, ()) = tokio::join!(timeout(half, ahead), sleep(half));
    if answer != Ok(true) {
        return false;
    }
    if timeout(half, behind).await.is_err() {
        return true;
    }

    // The request may only just have arrived, so its answer gets time too.
    sleep(half).await;
    false
}

async fn connect(node: &Node, limit: Duration) -> Option<Arc<Connection>> {
    timeout(limit, Box::pin(node.connect(Lane::Calls))).await.ok()?.ok()
}

/// Returns true if the cluster has accepted or refused the request. Another server's refusal says nothing about that.
fn is_answer(result: &Result<Bytes, AttemptError>) -> bool {
    let Err(failure) = result else { return true };
    failure.kind == FailureKind::Final && failure.has_server_reason() && failure.reason != Reason::OtherCluster.as_str()
}

/// Returns either copy's answer. Otherwise returns the first copy's failure, with what may have become of the second.
fn combine(first: Result<Bytes, AttemptError>, second: Result<Bytes, AttemptError>) -> Result<Bytes, AttemptError> {
    match (first, second) {
        (first, _) if is_answer(&first) => first,
        (_, second) if is_answer(&second) => second,
        (Err(first), Err(second)) if matches!(second.kind, FailureKind::MaybeApplied | FailureKind::NodeFailed) => {
            Err(AttemptError { kind: FailureKind::MaybeApplied, ..first })
        }
        (first, _) => first,
    }
}

#[cfg(test)]
mod tests {
    use std::future::{pending, ready};

    use super::*;

    #[tokio::test]
    async fn tells_a_slow_link_from_a_silent_node() {
        let period = Duration::from_millis(2);
        assert!(is_clogged(period, ready(true), pending()).await);
        assert!(!is_clogged(period, pending(), pending()).await, "the node is frozen");
        assert!(!is_clogged(period, ready(true), ready(true)).await, "the node has the request");
        assert!(!is_clogged(period, ready(true), ready(false)).await, "the node has crashed");
    }

    #[test]
    fn outcome_is_unknown_if_either_copy_is_unanswered() {
        let unsent = || Err(AttemptError::not_sent("node", "refused"));
        let unanswered = || Err(AttemptError::no_response("node", Duration::ZERO));
        let kind = |first, second| combine(first, second).err().map(|failure| failure.kind);

        assert_eq!(kind(unsent(), unsent()), Some(FailureKind::NotApplied));
        assert_eq!(kind(unsent(), unanswered()), Some(FailureKind::MaybeApplied));
        assert_eq!(kind(unanswered(), unsent()), Some(FailureKind::MaybeApplied));
        assert_eq!(kind(unanswered(), Ok(Bytes::new())), None);

        let stranger = AttemptError { kind: FailureKind::Final, ..AttemptError::not_sent("node", "unknown call") };
        assert_eq!(kind(unanswered(), Err(stranger)), Some(FailureKind::MaybeApplied));
    }
}
