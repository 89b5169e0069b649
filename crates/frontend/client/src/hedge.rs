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

use crate::Client;
use crate::attempt::{Attempt, LARGE_REQUEST_BYTES};
use crate::error::FailureKind;
use crate::failure::AttemptError;
use crate::node::Node;

const HEDGED_PATHS: [&str; 2] = [v1::PledgeRequest::PATH, v1::SubmitRequest::PATH];

/// Returns how long a submission waits for its first node alone: half a second by default, which outlasts an election.
fn delay(client: &Client) -> Duration {
    client.options().attempt_timeout / 4
}

/// Sends an attempt to `node`. A small submission also goes to another node, unless that is in `avoid`.
pub(crate) async fn send(attempt: &Attempt<'_>, node: &Node, avoid: &[String]) -> Result<Bytes, AttemptError> {
    let mut first = pin!(attempt.send(node));
    if !HEDGED_PATHS.contains(&attempt.raw.path) || attempt.raw.request.len() >= LARGE_REQUEST_BYTES {
        return first.await;
    }
    if let Ok(result) = tokio::time::timeout(delay(attempt.client), &mut first).await {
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
            (result, second.await)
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

/// Returns true if the cluster has accepted or refused the request.
fn is_answer(result: &Result<Bytes, AttemptError>) -> bool {
    result.as_ref().err().is_none_or(|failure| failure.kind == FailureKind::Final)
}

/// Returns either copy's answer. Otherwise returns the first copy's failure, with what may have become of the second.
fn combine(first: Result<Bytes, AttemptError>, second: Result<Bytes, AttemptError>) -> Result<Bytes, AttemptError> {
    match (first, second) {
        (Err(_), second) if is_answer(&second) => second,
        (Err(first), Err(second)) if first.kind == FailureKind::NotApplied => {
            Err(AttemptError { kind: second.kind, ..first })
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
    }
}
