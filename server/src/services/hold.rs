//! Hides an election from a client, by holding its write on the node that it called.
//!
//! A write that has no leader to go to waits for one. If the leader changes before it has answered, the write is sent
//! to the new leader. That is safe, because only writes that take effect at most once are held.
//!
//! Invariants:
//! * A write waits for at most [`HOLD_LIMIT`] without a leader. This node may be the one that is cut off, and the
//!   client must then try another.
//! * Once a leader may have applied the write, no error says that nothing was changed.

use std::time::Duration;

use bytes::Bytes;
use lectern_proto::v1;
use lectern_rpc::{Call as _, Kind, Method};
use tokio::sync::watch::Receiver;
use tokio::sync::{Semaphore, SemaphorePermit};
use tonic::{Code, Status};
use tonic_types::StatusExt as _;

use super::errors::{self, reasons};
use super::forward::cost_kib;
use crate::node::{Leadership, leader_lost};

/// How long a write waits for a leader. A subcommand gives up after two seconds, and then can't know that nothing was changed.
const HOLD_LIMIT: Duration = Duration::from_millis(1_800);
/// The maximum total size of the held calls, in KiB. Further calls fail at once.
const MAX_HELD_KIB: usize = 64 << 10;
/// These writes can replace the leader themselves. The old leader answers them, and the new one would refuse them.
const REPLACE_THE_LEADER: [Method; 3] =
    [v1::TransferLeaderRequest::METHOD, v1::DrainNodeRequest::METHOD, v1::RemoveNodeRequest::METHOD];

/// Returns true if a node may hold the method's calls. A secret would be created twice, and a guess counted twice.
pub(super) fn may_hold(method: Method) -> bool {
    matches!(method.kind, Kind::Keyed | Kind::Repeatable) && !REPLACE_THE_LEADER.contains(&method)
}

/// The calls that a node holds.
pub(super) struct HeldCalls {
    /// One permit is one KiB.
    room: Semaphore,
    limit: Duration,
}

impl Default for HeldCalls {
    fn default() -> Self {
        Self { room: Semaphore::new(MAX_HELD_KIB), limit: HOLD_LIMIT }
    }
}

/// How a held call has ended.
#[derive(Debug)]
pub(super) enum Held {
    /// A leader has sent this response.
    Answered(Bytes),
    /// This node was elected, and must handle the call itself.
    Elected(Delivery),
}

/// What may have become of a call's earlier sends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Delivery {
    NotApplied,
    MaybeApplied,
}

impl Delivery {
    /// Corrects an error that says that nothing was changed, unless that is true of the earlier sends too.
    pub(super) fn correct(self, error: Status) -> Status {
        // A write that ends its own session, such as signing out, is refused the second time.
        let denies_change =
            matches!(error.code(), Code::Unavailable | Code::Unauthenticated) || has_reason(&error, &[reasons::BUSY]);
        if self == Self::MaybeApplied && denies_change { errors::outcome_unknown() } else { error }
    }
}

impl HeldCalls {
    /// Forwards a call with `send` until a leader has answered it, or until `own_id` is the leader.
    pub(super) async fn forward<F: Future<Output = Result<Bytes, Status>>>(
        &self,
        own_id: u64,
        mut leadership: Receiver<Leadership>,
        request_bytes: usize,
        send: impl Fn() -> F,
    ) -> Result<Held, Status> {
        let mut delivery = Delivery::NotApplied;
        loop {
            let current = *leadership.borrow_and_update();
            if current.leader == own_id {
                return Ok(Held::Elected(delivery));
            }

            // Send the call, unless there is nobody to send it to.
            let mut error = errors::no_leader();
            if current.has_leader() {
                // A lost machine closes no connection, so only the election tells that no answer will come.
                let answer = tokio::select! {
                    biased;
                    answer = send() => answer,
                    () = next_leader(leadership.clone(), current) => Err(errors::outcome_unknown()),
                    () = leader_lost(leadership.clone(), self.limit) => return Err(errors::outcome_unknown()),
                };
                error = match answer {
                    Ok(response) => return Ok(Held::Answered(response)),
                    Err(error) => error,
                };
            }

            // Another leader can only help if this one is gone.
            if has_reason(&error, &[reasons::OUTCOME_UNKNOWN]) {
                delivery = Delivery::MaybeApplied;
            } else if !has_reason(&error, &[reasons::NO_LEADER, reasons::STOPPING]) {
                return Err(delivery.correct(error));
            }

            // Hold the call until the election is over.
            let Some(_room) = self.reserve(request_bytes) else { return Err(delivery.correct(error)) };
            if tokio::time::timeout(self.limit, next_leader(leadership.clone(), current)).await.is_err() {
                return Err(delivery.correct(error));
            }
            metrics::counter!("lectern_held_calls_total").increment(1);
        }
    }

    fn reserve(&self, request_bytes: usize) -> Option<SemaphorePermit<'_>> {
        self.room.try_acquire_many(cost_kib(request_bytes)).ok()
    }
}

/// Waits until there is a leader, in another term than `old` or where `old` had none.
async fn next_leader(mut leadership: Receiver<Leadership>, old: Leadership) {
    if leadership.wait_for(|now| now.has_leader() && *now != old).await.is_err() {
        // The node is stopping, which the caller's time limit covers.
        std::future::pending::<()>().await;
    }
}

fn has_reason(error: &Status, reasons: &[&str]) -> bool {
    error.get_details_error_info().is_some_and(|info| reasons.contains(&info.reason.as_str()))
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use tokio::sync::watch::Sender;

    use super::*;

    const OWN_ID: u64 = 9;

    /// What happens to one send.
    struct Step {
        /// The leader that this node learns of meanwhile. 0 is none.
        next_leader: Option<u64>,
        /// `None` if the leader never answers.
        answer: Option<Result<Bytes, Status>>,
    }

    fn answered() -> Step {
        Step { next_leader: None, answer: Some(Ok(Bytes::new())) }
    }

    fn failed(error: Status, next_leader: Option<u64>) -> Step {
        Step { next_leader, answer: Some(Err(error)) }
    }

    fn silent(next_leader: u64) -> Step {
        Step { next_leader: Some(next_leader), answer: None }
    }

    /// Forwards a call while node 1 leads. Returns how it ended, and the leaders that it was sent to.
    async fn forward(request_bytes: usize, steps: impl IntoIterator<Item = Step>) -> (String, Vec<u64>) {
        let calls = HeldCalls { limit: Duration::ZERO, ..HeldCalls::default() };
        let leadership = Sender::new(Leadership { term: 1, leader: 1 });
        let steps = RefCell::new(steps.into_iter());
        let sent_to = RefCell::new(Vec::new());

        let send = || {
            let step = steps.borrow_mut().next().expect("the call is sent too often");
            sent_to.borrow_mut().push(leadership.borrow().leader);
            if let Some(leader) = step.next_leader {
                leadership.send_modify(|now| *now = Leadership { term: now.term + 1, leader });
            }
            async move {
                match step.answer {
                    Some(answer) => answer,
                    None => std::future::pending().await,
                }
            }
        };
        let end = match calls.forward(OWN_ID, leadership.subscribe(), request_bytes, send).await {
            Ok(Held::Answered(_)) => "answered".to_owned(),
            Ok(Held::Elected(delivery)) => format!("elected, {delivery:?}"),
            Err(error) => error.get_details_error_info().unwrap().reason,
        };
        (end, sent_to.into_inner())
    }

    #[tokio::test]
    async fn call_follows_the_leader() {
        assert_eq!(forward(0, [silent(2), answered()]).await, ("answered".into(), vec![1, 2]));
        assert_eq!(forward(0, [failed(errors::no_leader(), Some(2)), answered()]).await.1, [1, 2]);
        assert_eq!(forward(0, [failed(errors::no_leader(), Some(OWN_ID))]).await.0, "elected, NotApplied");
        assert_eq!(forward(0, [silent(OWN_ID)]).await.0, "elected, MaybeApplied");
    }

    #[tokio::test]
    async fn refusal_is_passed_on() {
        let refusal = errors::invalid(reasons::TOO_LARGE, "");
        assert_eq!(forward(0, [failed(refusal, Some(2))]).await, ("TOO_LARGE".into(), vec![1]));
    }

    #[tokio::test]
    async fn outcome_stays_unknown_after_an_unanswered_send() {
        assert_eq!(forward(0, [failed(errors::no_leader(), None)]).await.0, "NO_LEADER");
        assert_eq!(forward(0, [silent(0)]).await.0, "OUTCOME_UNKNOWN");
        for error in [errors::no_leader(), errors::busy(""), errors::not_signed_in("")] {
            assert_eq!(forward(0, [silent(2), failed(error, None)]).await.0, "OUTCOME_UNKNOWN");
        }
    }

    #[tokio::test]
    async fn call_without_room_is_not_held() {
        let steps = [failed(errors::no_leader(), Some(2))];
        assert_eq!(forward(MAX_HELD_KIB << 10, steps).await, ("NO_LEADER".into(), vec![1]));
    }

    #[tokio::test]
    async fn call_waits_for_the_first_leader() {
        let calls = HeldCalls { limit: Duration::from_mins(5), ..HeldCalls::default() };
        let leadership = Sender::new(Leadership::default());
        let send = || async { Ok(Bytes::new()) };
        let mut call = std::pin::pin!(calls.forward(OWN_ID, leadership.subscribe(), 0, send));
        assert!(tokio::time::timeout(Duration::ZERO, &mut call).await.is_err());

        leadership.send_replace(Leadership { term: 1, leader: 1 });
        assert!(matches!(call.await, Ok(Held::Answered(_))));
    }

    #[test]
    fn secrets_and_codes_are_never_held() {
        assert!(may_hold(v1::PledgeRequest::METHOD) && may_hold(v1::PutChunkRequest::METHOD));
        assert!(!may_hold(v1::SignInRequest::METHOD) && !may_hold(v1::JoinCourseRequest::METHOD));
    }
}
