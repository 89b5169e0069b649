//! Outbound frames for one peer: an urgent queue, a bulk queue, and the stream that drains them.

use std::pin::Pin;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll};

use lectern_proto::internal::v1::{PeerFrame, peer_frame::Kind};
use tokio::sync::mpsc;
use tokio_stream::Stream;

const MAX_URGENT_FRAMES: usize = 1_024;
const MAX_BULK_FRAMES: usize = 1_024;
/// The maximum number of bytes in one peer's bulk queue. An empty queue accepts a frame of any size.
const MAX_BULK_BYTES: usize = 32 << 20;

/// Holds the queues of the currently open stream to a peer, if any.
#[derive(Default)]
pub(super) struct SendQueue {
    queues: Mutex<Option<Queues>>,
}

/// The sending end of one stream's queues.
#[derive(Clone)]
pub(super) struct Queues {
    urgent: mpsc::Sender<PeerFrame>,
    bulk: mpsc::Sender<PeerFrame>,
    bulk_bytes: Arc<AtomicUsize>,
    /// True if the last bulk frame was dropped. Further bulk frames are then rejected until the queue is empty.
    has_gap: Arc<AtomicBool>,
}

/// The receiving end of the queues, used as the request stream of a `Messages` call. Yields urgent frames first.
pub(super) struct Outgoing {
    urgent: mpsc::Receiver<PeerFrame>,
    bulk: mpsc::Receiver<PeerFrame>,
    bulk_bytes: Arc<AtomicUsize>,
}

pub(super) fn queues() -> (Queues, Outgoing) {
    let (urgent, urgent_out) = mpsc::channel(MAX_URGENT_FRAMES);
    let (bulk, bulk_out) = mpsc::channel(MAX_BULK_FRAMES);
    let bulk_bytes = Arc::new(AtomicUsize::new(0));
    let outgoing = Outgoing { urgent: urgent_out, bulk: bulk_out, bulk_bytes: bulk_bytes.clone() };
    (Queues { urgent, bulk, bulk_bytes, has_gap: Arc::default() }, outgoing)
}

impl Queues {
    /// Returns queues that send urgent frames on this stream, and all others on the stream of `bulk`.
    pub(super) fn with_bulk_stream(&self, bulk: &Self) -> Self {
        Self { urgent: self.urgent.clone(), ..bulk.clone() }
    }

    /// Queues a frame. Returns false if the queue is full or the stream is closed.
    ///
    /// The peer can't use log entries that follow a gap. So once a bulk frame has been dropped, all further bulk frames
    /// are rejected until the queue is empty. The peer's next response tells this node where to resume.
    pub(super) fn send(&self, kind: Kind, urgent: bool) -> bool {
        let bytes = frame_bytes(&kind);
        let frame = PeerFrame { kind: Some(kind) };
        if urgent {
            return self.urgent.try_send(frame).is_ok();
        }
        let queued_bytes = self.bulk_bytes.fetch_add(bytes, Ordering::AcqRel);
        let has_capacity = queued_bytes + bytes <= MAX_BULK_BYTES && !self.has_gap.load(Ordering::Acquire);
        let sent = (queued_bytes == 0 || has_capacity) && self.bulk.try_send(frame).is_ok();
        self.has_gap.store(!sent, Ordering::Release);
        if !sent {
            self.bulk_bytes.fetch_sub(bytes, Ordering::AcqRel);
        }
        sent
    }
}

impl SendQueue {
    /// Sends all further frames to a new stream's queues. Called once the peer has accepted the handshake.
    pub(super) fn open(&self, queues: Queues) {
        *self.queues.lock().unwrap_or_else(PoisonError::into_inner) = Some(queues);
    }

    /// Drops the queues after the stream has ended. Frames that were still queued are lost.
    pub(super) fn close(&self) {
        *self.queues.lock().unwrap_or_else(PoisonError::into_inner) = None;
    }

    /// Queues a frame. Returns `Some(false)` if the queue is full, and `None` if no stream is open. In the `None` case,
    /// the replica already knows that the peer is unreachable.
    pub(super) fn send(&self, kind: Kind, urgent: bool) -> Option<bool> {
        let queues = self.queues.lock().unwrap_or_else(PoisonError::into_inner);
        queues.as_ref().map(|queues| queues.send(kind, urgent))
    }
}

impl Stream for Outgoing {
    type Item = PeerFrame;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<PeerFrame>> {
        if let Poll::Ready(frame) = self.urgent.poll_recv(context) {
            return Poll::Ready(frame);
        }
        let bulk = self.bulk.poll_recv(context);
        if let Poll::Ready(Some(PeerFrame { kind: Some(kind) })) = &bulk {
            self.bulk_bytes.fetch_sub(frame_bytes(kind), Ordering::AcqRel);
        }
        bulk
    }
}

fn frame_bytes(kind: &Kind) -> usize {
    if let Kind::Raft(bytes) = kind { bytes.len() } else { 0 }
}

#[cfg(test)]
mod tests {
    use tokio_stream::StreamExt;

    use super::*;

    fn raft(byte: u8, size: usize) -> Kind {
        Kind::Raft(vec![byte; size])
    }

    async fn next_byte(outgoing: &mut Outgoing) -> u8 {
        match outgoing.next().await.unwrap().kind.unwrap() {
            Kind::Raft(bytes) => bytes[0],
            other => panic!("not a raft message: {other:?}"),
        }
    }

    #[tokio::test]
    async fn sends_urgent_frames_first() {
        let queue = SendQueue::default();
        assert_eq!(queue.send(raft(0, 1), true), None);
        let (queues, mut outgoing) = queues();
        queue.open(queues);
        for (byte, urgent) in [(1, false), (2, false), (3, true), (4, true)] {
            assert_eq!(queue.send(raft(byte, 1), urgent), Some(true));
        }
        for expected in [3, 4, 1, 2] {
            assert_eq!(next_byte(&mut outgoing).await, expected);
        }
        queue.close();
        assert!(outgoing.next().await.is_none());
    }

    /// An empty queue still accepts one frame that exceeds the limit.
    #[tokio::test]
    async fn bulk_queue_is_limited_in_bytes() {
        let (queues, mut outgoing) = queues();
        assert!(queues.send(raft(1, MAX_BULK_BYTES + 1), false));
        assert!(!queues.send(raft(2, 1), false));
        assert!(queues.send(raft(3, 1), true));
        assert_eq!(next_byte(&mut outgoing).await, 3);
        assert_eq!(next_byte(&mut outgoing).await, 1);
        assert!(queues.send(raft(4, 1), false));
    }

    #[tokio::test]
    async fn bulk_queue_rejects_frames_after_overflow_until_it_is_empty() {
        let (queues, mut outgoing) = queues();
        assert!(queues.send(raft(1, MAX_BULK_BYTES - 1), false) && queues.send(raft(2, 1), false));
        assert!(!queues.send(raft(3, 1), false), "the queue is full");
        assert_eq!(next_byte(&mut outgoing).await, 1);
        assert!(!queues.send(raft(4, 1), false), "frames are rejected until the queue drains");
        assert_eq!(next_byte(&mut outgoing).await, 2);
        assert!(queues.send(raft(5, 1), false));
    }

    #[test]
    fn bulk_queue_has_room_for_all_in_flight_messages() {
        let hello =
            lectern_raft::Hello { cluster_id: "c".into(), epoch: 1, node: 1, incarnation: "a disk's name".into() };
        let config = lectern_raft::Config::new(hello);
        // The largest message is a full batch of entries or a file chunk, plus some overhead.
        let message_bytes = usize::try_from(config.max_message_bytes).unwrap() + 4_096;
        let (queues, _outgoing) = queues();
        assert!((0..config.max_in_flight_messages).all(|_| queues.send(raft(0, message_bytes), false)));
    }
}
