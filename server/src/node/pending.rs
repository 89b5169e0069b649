//! Tracks calls that are waiting for a response from the replica or the apply thread.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use foldhash::HashMap;
use lectern_raft::RequestId;
use tokio::sync::{OwnedSemaphorePermit, oneshot};

use super::NodeError;

/// A bounded set of pending calls of one kind. A call stays in the set until it is answered, even if its caller has
/// stopped waiting, because the replica still holds the request.
pub(crate) struct Pending<T> {
    calls: Mutex<HashMap<RequestId, Call<T>>>,
    next_id: AtomicU64,
    limit: usize,
}

struct Call<T> {
    answer: OnAnswer<T>,
    /// The capacity reserved for the call, released when it is answered.
    _permit: Option<OwnedSemaphorePermit>,
}

/// A callback that receives a call's result. It runs directly on the thread that resolves the call.
type OnAnswer<T> = Box<dyn FnOnce(Result<T, NodeError>) + Send>;

/// A handle for awaiting the result of a pending call.
pub(crate) struct Ticket<T> {
    pub(crate) id: RequestId,
    answer: oneshot::Receiver<Result<T, NodeError>>,
}

impl<T> Pending<T> {
    pub(crate) fn new(limit: usize) -> Self {
        Self { calls: Mutex::new(HashMap::default()), next_id: AtomicU64::new(1), limit }
    }

    /// Registers a call that holds `permit` until it is answered. Returns `Busy` if too many calls are pending. The
    /// caller must pass the request to the replica, since only an answer removes the call.
    pub(crate) fn register(&self, permit: Option<OwnedSemaphorePermit>) -> Result<Ticket<T>, NodeError>
    where
        T: Send + 'static,
    {
        let (sender, answer) = oneshot::channel();
        let send_answer = move |answer| {
            let _caller_gone = sender.send(answer);
        };
        Ok(Ticket { id: self.on_answer(permit, send_answer)?, answer })
    }

    /// Like [`Pending::register`], but passes the result to a callback. The callback must return quickly.
    pub(crate) fn on_answer(
        &self,
        permit: Option<OwnedSemaphorePermit>,
        answer: impl FnOnce(Result<T, NodeError>) + Send + 'static,
    ) -> Result<RequestId, NodeError> {
        let id = self.next_id.fetch_add(1, Ordering::Relaxed);
        let mut calls = self.lock();
        if calls.len() >= self.limit {
            return Err(NodeError::Busy);
        }
        calls.insert(id, Call { answer: Box::new(answer), _permit: permit });
        Ok(id)
    }

    /// Completes a call with its result. The caller may already have stopped waiting.
    pub(crate) fn resolve(&self, id: RequestId, answer: Result<T, NodeError>) {
        let call = self.lock().remove(&id);
        if let Some(call) = call {
            (call.answer)(answer);
        }
    }

    /// Returns true if the call hasn't been answered yet.
    pub(crate) fn is_pending(&self, id: RequestId) -> bool {
        self.lock().contains_key(&id)
    }

    pub(crate) fn len(&self) -> usize {
        self.lock().len()
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, HashMap<RequestId, Call<T>>> {
        self.calls.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<T> Ticket<T> {
    /// Waits for the result. Fails with `on_timeout()` after `timeout`, or with `on_shutdown` if the node stops first.
    /// In both cases a proposal may already be in the log.
    pub(crate) async fn wait(
        self,
        timeout: Duration,
        on_timeout: impl FnOnce() -> NodeError,
        on_shutdown: NodeError,
    ) -> Result<T, NodeError> {
        match tokio::time::timeout(timeout, self.answer).await {
            Ok(Ok(answer)) => answer,
            Ok(Err(_)) => Err(on_shutdown),
            Err(_) => Err(on_timeout()),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use tokio::sync::Semaphore;

    use super::*;

    #[test]
    fn returns_busy_at_limit() {
        let pending = Pending::<()>::new(1);
        let first = pending.register(None).unwrap();
        assert_eq!(pending.register(None).map(|ticket| ticket.id).unwrap_err(), NodeError::Busy);
        pending.resolve(first.id, Ok(()));
        assert_eq!(pending.len(), 0);
        pending.register(None).unwrap();
    }

    #[test]
    fn abandoned_call_holds_permit_until_answered() {
        let (pending, capacity) = (Pending::<()>::new(2), Arc::new(Semaphore::new(10)));
        let taken = capacity.clone().try_acquire_many_owned(7).unwrap();
        let ticket = pending.register(Some(taken)).unwrap();
        let id = ticket.id;
        drop(ticket);
        assert_eq!(capacity.available_permits(), 3, "the proposal still holds its capacity");
        pending.resolve(id, Err(NodeError::OutcomeUnknown));
        assert_eq!(capacity.available_permits(), 10);
    }

    #[tokio::test]
    async fn each_call_gets_its_own_answer() {
        let pending = Pending::new(2);
        let (one, two) = (pending.register(None).unwrap(), pending.register(None).unwrap());
        pending.resolve(two.id, Ok("two"));
        pending.resolve(one.id, Ok("one"));
        let deadline = Duration::from_secs(5);
        assert_eq!(one.wait(deadline, || NodeError::NoQuorum, NodeError::Stopping).await, Ok("one"));
        assert_eq!(two.wait(deadline, || NodeError::NoQuorum, NodeError::Stopping).await, Ok("two"));
    }

    #[tokio::test]
    async fn outcome_is_unknown_after_shutdown() {
        let pending = Pending::<()>::new(1);
        let ticket = pending.register(None).unwrap();
        drop(pending);
        let ended = ticket.wait(Duration::from_secs(5), || NodeError::NoQuorum, NodeError::OutcomeUnknown).await;
        assert_eq!(ended, Err(NodeError::OutcomeUnknown));
    }
}
