//! Sends a submission a second time if its node is silent, or can't serve.
//!
//! The time at which a submission arrives decides whether it is late, so it can't wait until its connection is found
//! dead. Both copies have the same idempotency key, so only one takes effect. A slow answer alone causes no copy,
//! because that would add a handshake and a write just when the cluster is overloaded.
//!
//! Silence may also come from a slow link, where a ping waits behind the submission. So the copy of a heavy pledge is
//! then *bare*: it leaves out the content, and takes another connection.

use std::pin::pin;
use std::sync::OnceLock;
use std::time::Duration;

use bytes::Bytes;
use lectern_proto::v1;
use lectern_rpc::Call as _;
use prost::Message as _;
use tokio::time::{sleep, timeout};

use crate::Reason;
use crate::attempt::{Attempt, LARGE_REQUEST_BYTES, RawRequest};
use crate::connection::Pong;
use crate::error::FailureKind;
use crate::failure::AttemptError;
use crate::node::{Lane, Node};

/// On a slow link, two copies of a longer text would delay each other. A pledge has the bare pledge for that case.
const MAX_TEXT_BYTES: usize = 32 << 10;
/// A pledge up to this size fits into TCP's initial window, so its content hardly delays it.
const LIGHT_PLEDGE_BYTES: usize = 8 << 10;

pub(crate) fn is_hedged(raw: &RawRequest) -> bool {
    match raw.path {
        v1::PledgeRequest::PATH => raw.request.len() < LARGE_REQUEST_BYTES && !raw.is_bare,
        v1::SubmitRequest::PATH => raw.request.len() < MAX_TEXT_BYTES,
        _ => false,
    }
}

/// Sends an attempt to `node`. If that doesn't serve, a small submission also goes to a node that isn't in `avoid`.
///
/// All attempts of a call share `bare_pledge`. Once it is set, they leave out the content too.
pub(crate) async fn send(
    attempt: &Attempt<'_>,
    node: &Node,
    avoid: &[String],
    bare_pledge: &OnceLock<RawRequest>,
) -> Result<Bytes, AttemptError> {
    let mut first = pin!(attempt.send(node));
    if !is_hedged(attempt.raw) {
        return first.await;
    }

    // Half a second by default, which outlasts an election.
    let delay = attempt.client.options().attempt_timeout / 4;
    let last_answer = tokio::select! {
        biased;
        result = &mut first => return result,
        last_answer = Box::pin(until_not_serving(node, delay)) => last_answer,
    };

    // An answered ping shows that the content isn't stuck on the link.
    let raw = match without_content(attempt.raw) {
        Some(bare) if last_answer.is_none() => bare_pledge.get_or_init(|| bare),
        _ => attempt.raw,
    };
    let nodes = attempt.client.nodes();
    let second_copy = Attempt { raw, ..*attempt };
    let avoid = [avoid, std::slice::from_ref(&node.address)].concat();
    let other = second_copy.pick_node(&avoid);
    // A bare pledge has a connection of its own, so it overtakes the content even on the same node.
    if avoid.contains(&other.address) && !raw.is_bare {
        return first.await;
    }
    let mut second = Box::pin(second_copy.send(&other));

    // The first answer counts. After a failure, the other copy can still succeed.
    let (first, second) = tokio::select! {
        biased;
        result = &mut first => {
            if is_answer(&result) {
                return result;
            }
            // The second node may be the one that has failed, so the next attempt doesn't wait long for it.
            let unanswered = |_| Err(AttemptError::no_response(&other.address, attempt.started.elapsed()));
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

/// Waits until the node has not confirmed for `limit` that it serves, and returns its last answer in that time.
///
/// Each pause between two checks is twice as long as the last, so that a long wait adds little load.
async fn until_not_serving(node: &Node, limit: Duration) -> Option<Pong> {
    let first_pause = limit / 10;
    let mut pause = first_pause;
    loop {
        sleep(pause).await;
        pause *= 2;

        let mut last_answer = None;
        let confirmation = async {
            loop {
                last_answer = ping(node).await;
                if last_answer == Some(Pong::Serving) {
                    return;
                }
                sleep(first_pause).await;
            }
        };
        if timeout(limit, confirmation).await.is_err() {
            return last_answer;
        }
    }
}

async fn ping(node: &Node) -> Option<Pong> {
    node.connect(Lane::Calls).await.ok()?.ping().await
}

/// Returns the bare form of a pledge whose content a slow link can hold up.
fn without_content(raw: &RawRequest) -> Option<RawRequest> {
    if raw.path != v1::PledgeRequest::PATH || raw.request.len() <= LIGHT_PLEDGE_BYTES {
        return None;
    }

    let mut pledge = v1::PledgeRequest::decode(raw.request.clone()).ok()?;
    pledge.content.take()?;
    Some(RawRequest { request: pledge.encode_to_vec().into(), key: raw.key.clone(), is_bare: true, ..*raw })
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
    use super::*;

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
