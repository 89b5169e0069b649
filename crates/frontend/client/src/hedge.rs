//! Sends a submission to a second node if the first stays silent.
//!
//! The time at which a submission arrives decides whether it is late, so it can't wait until a ping has shown that its
//! node is gone. Both copies have the same idempotency key, so only one takes effect. No other call is sent twice,
//! because the copies add load just when the cluster is slow.

use std::pin::pin;
use std::time::Duration;

use bytes::Bytes;
use lectern_proto::v1;
use lectern_rpc::Call as _;
use tokio::time::timeout;

use crate::attempt::{Attempt, LARGE_REQUEST_BYTES, RawRequest};
use crate::error::FailureKind;
use crate::failure::AttemptError;
use crate::node::Node;
use crate::{Client, Reason};

/// On a slow link, two copies of a longer text would delay each other. A pledge has the bare pledge for that case.
const MAX_TEXT_BYTES: usize = 32 << 10;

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
pub(crate) async fn send(attempt: &Attempt<'_>, node: &Node, avoid: &[String]) -> Result<Bytes, AttemptError> {
    let mut first = pin!(attempt.send(node));
    if !is_hedged(attempt.raw) {
        return first.await;
    }
    let delay = delay(attempt.client);
    if let Ok(result) = timeout(delay, &mut first).await {
        return result;
    }

    let nodes = attempt.client.nodes();
    let avoid = [avoid, std::slice::from_ref(&node.address)].concat();
    let other = attempt.pick_node(&avoid);
    if avoid.contains(&other.address) {
        return first.await;
    }
    let mut second = Box::pin(attempt.send(&other));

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
