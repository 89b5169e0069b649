//! The Raft thread's input queue.

use std::collections::VecDeque;
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::time::Instant;

use lectern_raft::membership::{Answer, Request};
use lectern_raft::{Input, Refused};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, oneshot};

/// The maximum total size of queued peer messages. At this limit, peer streams aren't read until the replica catches
/// up, which applies backpressure to the senders.
const MAX_PEER_BYTES: usize = 96 << 20;

/// A queue that the Raft thread drains in batches. Pushing never blocks, except that peer messages first wait for
/// capacity.
pub(crate) struct Inbox {
    queue: Mutex<Queue>,
    wake: Condvar,
    peer_capacity: Arc<Semaphore>,
}

#[derive(Default)]
struct Queue {
    inputs: VecDeque<QueuedInput>,
    proposals: VecDeque<QueuedInput>,
    reads: VecDeque<QueuedInput>,
    questions: Vec<Question>,
    /// True while the Raft thread is waiting for input.
    sleeping: bool,
    /// The kinds of input that currently don't wake the Raft thread.
    batching: Batching,
}

/// The kinds of input that are being batched, and so don't wake the Raft thread.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Batching {
    /// Proposals stay in the inbox until batching ends.
    pub(crate) proposals: bool,
    /// Reads stay in the inbox until another kind of input arrives. The queued reads would have to wait for earlier
    /// reads anyway.
    pub(crate) reads: bool,
}

/// A read-only membership query for the replica.
pub(crate) struct Question {
    pub(crate) request: Request,
    pub(crate) answer: oneshot::Sender<Result<Answer, Refused>>,
}

/// A queued input. If the input is a peer message, it uses inbox capacity until the replica has processed it.
pub(crate) struct QueuedInput {
    input: Input,
    permit: Option<OwnedSemaphorePermit>,
}

impl QueuedInput {
    /// Returns the input and its capacity permit. Drop the permit after the replica has processed the input.
    pub(crate) fn into_parts(self) -> (Input, Option<OwnedSemaphorePermit>) {
        (self.input, self.permit)
    }
}

impl Inbox {
    pub(crate) fn new() -> Self {
        Self { queue: Mutex::default(), wake: Condvar::new(), peer_capacity: Arc::new(Semaphore::new(MAX_PEER_BYTES)) }
    }

    /// Queues an input without a capacity check. Use it for inputs that are rare or already limited by the sender.
    pub(crate) fn push(&self, input: Input) {
        self.enqueue(QueuedInput { input, permit: None });
    }

    /// Queues a periodic report without waking the Raft thread, which handles it when it next wakes for its ticks.
    pub(crate) fn push_report(&self, input: Input) {
        self.push_lazy(input, || false);
    }

    /// Queues an input, but only wakes the Raft thread if `is_awaited` returns true.
    pub(crate) fn push_lazy(&self, input: Input, is_awaited: impl FnOnce() -> bool) {
        let mut queue = self.queue.lock().unwrap_or_else(PoisonError::into_inner);
        queue.inputs.push_back(QueuedInput { input, permit: None });
        drop(queue);
        // Queue the input before calling `is_awaited`, to avoid a race. A caller may start waiting just after
        // `is_awaited` returns false, and the input must already be in the queue by then.
        if is_awaited() {
            self.wake.notify_one();
        }
    }

    /// Queues a peer's message, first waiting until `bytes` of capacity are free.
    pub(crate) async fn push_from_peer(&self, input: Input, bytes: usize) {
        let bytes = u32::try_from(bytes.clamp(64, MAX_PEER_BYTES)).expect("the limit fits in 32 bits");
        let permit = self.peer_capacity.clone().acquire_many_owned(bytes).await.ok();
        self.enqueue(QueuedInput { input, permit });
    }

    /// Queues a query for the replica, which answers after its next step.
    pub(crate) fn ask(&self, request: Request) -> oneshot::Receiver<Result<Answer, Refused>> {
        let (answer, receiver) = oneshot::channel();
        self.queue.lock().unwrap_or_else(PoisonError::into_inner).questions.push(Question { request, answer });
        self.wake.notify_one();
        receiver
    }

    fn enqueue(&self, queued: QueuedInput) {
        let mut queue = self.queue.lock().unwrap_or_else(PoisonError::into_inner);
        if matches!(queued.input, Input::Transfer { .. }) {
            // Move queued proposals ahead of the leadership transfer, since they would be refused once the transfer
            // starts.
            let Queue { inputs, proposals, .. } = &mut *queue;
            inputs.append(proposals);
        }
        let batching = queue.batching;
        let (target, is_batched) = match queued.input {
            Input::Propose { .. } => (&mut queue.proposals, batching.proposals),
            Input::Read { .. } => (&mut queue.reads, batching.reads),
            _ => (&mut queue.inputs, false),
        };
        target.push_back(queued);
        if queue.sleeping && !is_batched {
            queue.sleeping = false;
            drop(queue);
            self.wake.notify_one();
        }
    }

    /// Blocks until there is work or `until` is reached, then returns the queued inputs and queries. Proposals stay
    /// queued while they are being batched.
    pub(crate) fn drain(&self, until: Instant, batching: Batching) -> (VecDeque<QueuedInput>, Vec<Question>) {
        let mut queue = self.queue.lock().unwrap_or_else(PoisonError::into_inner);
        queue.batching = batching;
        loop {
            let remaining = until.saturating_duration_since(Instant::now());
            let has_proposals = !batching.proposals && !queue.proposals.is_empty();
            let has_reads = !batching.reads && !queue.reads.is_empty();
            let has_others = !queue.inputs.is_empty() || !queue.questions.is_empty();
            if has_proposals || has_reads || has_others || remaining.is_zero() {
                queue.sleeping = false;
                let mut inputs = std::mem::take(&mut queue.inputs);
                inputs.append(&mut queue.reads);
                if has_proposals {
                    inputs.append(&mut queue.proposals);
                }
                return (inputs, std::mem::take(&mut queue.questions));
            }
            queue.sleeping = true;
            queue = self.wake.wait_timeout(queue, remaining).unwrap_or_else(PoisonError::into_inner).0;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    const NOTHING: Batching = Batching { proposals: false, reads: false };
    const PROPOSALS: Batching = Batching { proposals: true, ..NOTHING };
    const READS: Batching = Batching { reads: true, ..NOTHING };

    #[test]
    fn drain_returns_all_inputs_in_order() {
        let inbox = Inbox::new();
        for id in 0..3 {
            inbox.push(Input::Read { id });
        }
        let (waiting, _) = inbox.drain(Instant::now() + Duration::from_secs(5), NOTHING);
        let inputs: Vec<_> = waiting.into_iter().map(|waiting| waiting.input).collect();
        assert!(matches!(inputs[..], [Input::Read { id: 0 }, Input::Read { id: 1 }, Input::Read { id: 2 }]));
        assert!(inbox.drain(Instant::now(), NOTHING).0.is_empty());
    }

    #[test]
    fn batched_proposals_do_not_block_reads() {
        let inbox = Inbox::new();
        inbox.push(Input::Propose { id: 1, data: vec![1] });
        inbox.push(Input::Read { id: 2 });
        let soon = Instant::now() + Duration::from_secs(5);
        assert!(matches!(inbox.drain(soon, PROPOSALS).0.pop_front().unwrap().input, Input::Read { id: 2 }));
        assert!(inbox.drain(Instant::now(), PROPOSALS).0.is_empty());
        assert!(matches!(inbox.drain(soon, NOTHING).0.pop_front().unwrap().input, Input::Propose { id: 1, .. }));
    }

    #[test]
    fn batched_reads_do_not_wake_raft_thread() {
        let inbox = Inbox::new();
        inbox.push(Input::Read { id: 1 });
        let soon = Instant::now() + Duration::from_millis(20);
        assert_eq!(inbox.drain(soon, READS).0.len(), 1);
        assert!(Instant::now() >= soon, "a read alone doesn't end the wait");
        inbox.push(Input::Read { id: 2 });
        inbox.push(Input::Tick);
        assert_eq!(inbox.drain(Instant::now() + Duration::from_secs(5), READS).0.len(), 2);
    }

    #[test]
    fn queued_proposals_precede_leadership_transfer() {
        let inbox = Inbox::new();
        inbox.push(Input::Propose { id: 1, data: vec![1] });
        inbox.push(Input::Transfer { to: None });
        let inputs: Vec<_> =
            inbox.drain(Instant::now(), PROPOSALS).0.into_iter().map(|waiting| waiting.input).collect();
        assert!(matches!(inputs[..], [Input::Propose { id: 1, .. }, Input::Transfer { to: None }]));
    }

    #[test]
    fn membership_query_wakes_raft_thread() {
        let inbox = Inbox::new();
        let _answer = inbox.ask(Request::Join);
        let (inputs, questions) = inbox.drain(Instant::now() + Duration::from_secs(5), NOTHING);
        assert!(inputs.is_empty());
        assert_eq!(questions.into_iter().map(|question| question.request).collect::<Vec<_>>(), [Request::Join]);
    }

    #[test]
    fn capacity_is_released_when_input_is_dropped() {
        let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
        let inbox = Inbox::new();
        for _ in 0..3 {
            let message = Input::Message { from: 1, bytes: Vec::new() };
            runtime.block_on(inbox.push_from_peer(message, MAX_PEER_BYTES));
            assert_eq!(inbox.drain(Instant::now(), NOTHING).0.len(), 1);
        }
    }
}
