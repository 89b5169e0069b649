//! An established connection, wrapped for use by tonic.

use std::fmt;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use lectern_tls::{Io, Name};
use tokio::io::{AsyncRead, AsyncWrite, BufWriter, ReadBuf};
use tokio::sync::{OwnedSemaphorePermit, oneshot};
use tokio::time::Sleep;
use tonic::transport::server::Connected;

use super::LastRead;
use crate::limits::{Admitted, CallTracker, ConnectionLimit, Full, OpenCall, Slot};

/// The size of the write buffer, enough for several typical HTTP/2 frames.
const WRITE_BUFFER_BYTES: usize = 64 << 10;
/// Once this many bytes are buffered, they are flushed without waiting for other responses. Otherwise every chunk of a
/// file would be delayed.
const IMMEDIATE_FLUSH_BYTES: usize = 8 << 10;
/// If a write makes no progress for this long, the client is considered gone. HTTP/2 keep-alive is not enough, because
/// it only pings clients that send nothing.
const WRITE_TIMEOUT: Duration = Duration::from_secs(30);

/// Describes the connection that a call arrived on. Stored in each request's extensions.
#[derive(Clone, Debug, Default)]
pub(crate) struct Origin {
    pub(crate) address: Option<SocketAddr>,
    /// The name in the client's certificate. `None` without TLS, or if the client presented no certificate.
    pub(crate) name: Option<Name>,
    /// Tracks the connection's open calls. `None` if the connection was not given a slot when it was accepted.
    pub(crate) calls: Option<CallTracker>,
    /// Set if no slot was free when the connection was accepted.
    pub(crate) waiting: Option<Arc<Waiting>>,
    /// When the connection last delivered bytes. Only set on the peer listener.
    pub(crate) last_read: Option<LastRead>,
}

/// A connection that arrived while the listener was full. Each call on the connection makes a new attempt to get a slot
/// for the connection.
pub(crate) struct Waiting {
    limit: Arc<ConnectionLimit>,
    address: IpAddr,
    acquired: Mutex<Acquired>,
}

/// The slot and call tracker that a waiting connection has acquired, if any.
#[derive(Default)]
struct Acquired {
    /// The slot, stored here until the connection takes ownership of it.
    slot: Option<Admitted>,
    calls: Option<CallTracker>,
}

impl Waiting {
    pub(super) fn new(limit: Arc<ConnectionLimit>, address: IpAddr) -> Arc<Self> {
        Arc::new(Self { limit, address, acquired: Mutex::default() })
    }

    fn calls(&self) -> Result<CallTracker, Full> {
        let mut acquired = self.acquired();
        if let Some(calls) = &acquired.calls {
            return Ok(calls.clone());
        }
        let admitted = self.limit.admit(self.address)?;
        let calls = admitted.slot.calls();
        *acquired = Acquired { calls: Some(calls.clone()), slot: Some(admitted) };
        Ok(calls)
    }

    fn acquired(&self) -> MutexGuard<'_, Acquired> {
        self.acquired.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl fmt::Debug for Waiting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Waiting").field("address", &self.address).finish_non_exhaustive()
    }
}

impl Origin {
    pub(crate) fn of<Q>(request: &tonic::Request<Q>) -> Self {
        request.extensions().get::<Self>().cloned().unwrap_or_default()
    }

    #[cfg(test)]
    pub(crate) fn from(address: Option<SocketAddr>, name: Option<Name>) -> Self {
        Self { address, name, ..Self::default() }
    }

    /// Marks a call as open, so that the connection is not idle until the returned guard is dropped. Fails with a
    /// message for the client if the connection still has no slot.
    pub(crate) fn begin_call(&self) -> Result<Option<OpenCall>, String> {
        Ok(self.calls()?.as_ref().map(CallTracker::begin))
    }

    /// Returns the call tracker without opening a call. Use this for calls that only count as open once the caller has
    /// authenticated. Until then, the connection stays idle.
    pub(crate) fn calls(&self) -> Result<Option<CallTracker>, String> {
        match &self.waiting {
            Some(waiting) => waiting.calls().map(Some).map_err(super::full_message),
            None => Ok(self.calls.clone()),
        }
    }
}

/// Determines when the server closes a connection.
pub(super) enum Lifetime {
    /// The connection has a slot, and stays open until the connection limit closes it.
    Slot { close_rx: oneshot::Receiver<()>, _slot: Slot },
    /// The connection has no slot, and stays open briefly so that the client can receive an error.
    Overflow { sleep: Pin<Box<Sleep>>, waiting: Arc<Waiting>, _permit: OwnedSemaphorePermit },
    /// The connection must close.
    Ended,
}

impl Lifetime {
    pub(super) fn with_slot(admitted: Admitted) -> Self {
        Self::Slot { close_rx: admitted.close_rx, _slot: admitted.slot }
    }

    pub(super) fn overflow(deadline: Duration, waiting: Arc<Waiting>, permit: OwnedSemaphorePermit) -> Self {
        Self::Overflow { sleep: Box::pin(tokio::time::sleep(deadline)), waiting, _permit: permit }
    }

    pub(super) fn poll_ended(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        if let Self::Overflow { waiting, .. } = self {
            let slot = waiting.acquired().slot.take();
            if let Some(admitted) = slot {
                *self = Self::with_slot(admitted);
            }
        }
        let ended = match self {
            Self::Slot { close_rx, .. } => Pin::new(close_rx).poll(cx).map(|_| ()),
            Self::Overflow { sleep, .. } => sleep.as_mut().poll(cx),
            Self::Ended => Poll::Ready(()),
        };
        if ended.is_ready() {
            *self = Self::Ended;
        }
        ended
    }
}

/// A connection with buffered writes. Responses that are ready at the same time are sent together, because the `write`
/// system call usually costs more than producing a response.
pub(crate) struct Connection {
    io: BufWriter<Box<dyn Io>>,
    /// Whether the current flush has already yielded once to let other responses into the buffer.
    has_yielded: bool,
    /// The write timeout, which runs while the client is not reading.
    stalled: Option<Pin<Box<Sleep>>>,
    origin: Origin,
    lifetime: Lifetime,
}

impl Connection {
    pub(super) fn new(io: impl Io + 'static, origin: Origin, lifetime: Lifetime) -> Self {
        let io = BufWriter::with_capacity(WRITE_BUFFER_BYTES, Box::new(io) as Box<dyn Io>);
        Self { io, has_yielded: false, stalled: None, origin, lifetime }
    }

    /// Returns the result of a write unchanged, or fails if writing has made no progress for `WRITE_TIMEOUT`.
    fn with_write_timeout<T>(&mut self, written: Poll<io::Result<T>>, cx: &mut Context<'_>) -> Poll<io::Result<T>> {
        if written.is_ready() {
            self.stalled = None;
            return written;
        }
        let stalled = self.stalled.get_or_insert_with(|| Box::pin(tokio::time::sleep(WRITE_TIMEOUT)));
        ready!(stalled.as_mut().poll(cx));
        Poll::Ready(Err(io::ErrorKind::TimedOut.into()))
    }
}

impl Connected for Connection {
    type ConnectInfo = Origin;

    fn connect_info(&self) -> Origin {
        self.origin.clone()
    }
}

impl AsyncRead for Connection {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        // Report EOF, which makes HTTP/2 shut the connection down cleanly.
        if self.lifetime.poll_ended(cx).is_ready() {
            return Poll::Ready(Ok(()));
        }
        Pin::new(&mut self.io).poll_read(cx, buffer)
    }
}

impl AsyncWrite for Connection {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.io).poll_write(cx, bytes);
        self.with_write_timeout(written, cx)
    }

    /// Yields once before flushing a small buffer, so that other tasks can add their responses to the same write.
    /// Yielding wakes another thread, so a lone call's response leaves at once.
    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let is_small = (1..IMMEDIATE_FLUSH_BYTES).contains(&self.io.buffer().len());
        let is_alone = self.origin.calls.as_ref().is_some_and(|calls| calls.open_calls() <= 1);
        if is_small && !is_alone && !self.has_yielded {
            self.has_yielded = true;
            cx.waker().wake_by_ref();
            return Poll::Pending;
        }
        let flushed = Pin::new(&mut self.io).poll_flush(cx);
        let flushed = ready!(self.with_write_timeout(flushed, cx));
        self.has_yielded = false;
        Poll::Ready(flushed)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let shut_down = Pin::new(&mut self.io).poll_shutdown(cx);
        self.with_write_timeout(shut_down, cx)
    }

    /// Vectored writes are disabled so that more responses are batched. With vectored writes, h2 flushes after any
    /// response of at least 256 bytes. Without them, the threshold is 1 KiB.
    fn is_write_vectored(&self) -> bool {
        false
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicBool, Ordering};
    use std::task::{Wake, Waker};

    use super::*;

    #[derive(Default)]
    struct Woken(AtomicBool);

    impl Wake for Woken {
        fn wake(self: Arc<Self>) {
            self.0.store(true, Ordering::Relaxed);
        }
    }

    #[test]
    fn batches_small_writes() {
        let (ours, mut theirs) = tokio::io::duplex(64);
        let mut connection = Connection::new(ours, Origin::default(), Lifetime::Ended);
        let mut connection = Pin::new(&mut connection);
        let woken = Arc::new(Woken::default());
        let waker = Waker::from(woken.clone());
        let mut cx = Context::from_waker(&waker);
        let mut bytes = [0; 64];
        let mut received = ReadBuf::new(&mut bytes);

        assert!(connection.as_mut().poll_write(&mut cx, b"one, ").is_ready());
        assert!(connection.as_mut().poll_flush(&mut cx).is_pending());
        assert!(woken.0.load(Ordering::Relaxed), "the task is woken immediately");
        assert!(Pin::new(&mut theirs).poll_read(&mut cx, &mut received).is_pending());
        assert!(connection.as_mut().poll_write(&mut cx, b"two").is_ready());
        assert!(connection.as_mut().poll_flush(&mut cx).is_ready());
        assert!(Pin::new(&mut theirs).poll_read(&mut cx, &mut received).is_ready());
        assert_eq!(received.filled(), b"one, two");
    }

    #[tokio::test]
    async fn stalled_write_times_out() {
        let (ours, _theirs) = tokio::io::duplex(64);
        let mut connection = Connection::new(ours, Origin::default(), Lifetime::Ended);
        let mut cx = Context::from_waker(Waker::noop());
        assert!(Pin::new(&mut connection).poll_write(&mut cx, &[7; IMMEDIATE_FLUSH_BYTES]).is_ready());
        assert!(Pin::new(&mut connection).poll_flush(&mut cx).is_pending());
        assert!(connection.stalled.is_some(), "the stall timer is running");
        connection.stalled = Some(Box::pin(tokio::time::sleep(Duration::ZERO)));
        let flushed = std::future::poll_fn(|cx| Pin::new(&mut connection).poll_flush(cx)).await;
        assert_eq!(flushed.unwrap_err().kind(), io::ErrorKind::TimedOut);
    }

    #[test]
    fn large_write_is_flushed_immediately() {
        let (ours, _theirs) = tokio::io::duplex(IMMEDIATE_FLUSH_BYTES);
        let mut connection = Connection::new(ours, Origin::default(), Lifetime::Ended);
        let mut cx = Context::from_waker(Waker::noop());
        assert!(Pin::new(&mut connection).poll_write(&mut cx, &[7; IMMEDIATE_FLUSH_BYTES]).is_ready());
        assert!(Pin::new(&mut connection).poll_flush(&mut cx).is_ready());
    }
}
