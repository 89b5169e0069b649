//! Accepts connections, performs the TLS handshake if the node has certificates, and passes the connections to tonic.
//!
//! tonic's built-in TLS cannot be reconfigured while running, and does not log refused connections. This module uses
//! the node's current certificates for each new connection, and logs and counts refusals.
//!
//! Invariants:
//! * Handshakes run outside the accept loop, so a slow client cannot block others.
//! * Handshakes are limited in number and duration. One address can use at most half of the handshake slots.
//!   Further connections wait for a slot.
//! * Every connection passed to tonic carries an [`Origin`] that identifies the client.
//! * Each listener has its own [`ConnectionLimit`]. A connection over the limit gets an error for its calls, and is
//!   closed shortly afterwards.

mod connection;
mod handshake_queue;
mod last_read;
mod refusal;

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use lectern_tls::{Accepts, Name, Problem};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::runtime::Handle;
use tokio::sync::{Semaphore, mpsc};
use tokio_rustls::TlsAcceptor;
use tokio_stream::wrappers::ReceiverStream;

use crate::descriptors;
use crate::limits::{ConnectionCapacity, ConnectionLimit, Full, network};
use crate::tls::Tls;
pub(crate) use connection::{Connection, Origin};
use connection::{Lifetime, Waiting};
use handshake_queue::HandshakeQueue;
pub(crate) use last_read::LastRead;
use last_read::Watched;
pub(crate) use refusal::{Refusal, Refusals};

/// How many connections may wait to be accepted. After a failover, thousands arrive at once. The kernel lowers this to
/// its own limit, which is `net.core.somaxconn` on Linux.
const LISTEN_QUEUE: u32 = 16_384;
/// How long a connection may wait for its handshake to begin. By then, its client has given up.
const QUEUE_DEADLINE: Duration = Duration::from_secs(8);
const HANDSHAKE_DEADLINE: Duration = Duration::from_secs(5);
/// The maximum number of concurrent handshakes per listener. Together they use about 20 MiB.
const MAX_HANDSHAKES: usize = 512;
/// How long to wait for a refused client to close the connection.
const HANG_UP_DEADLINE: Duration = Duration::from_secs(1);
/// The maximum number of bytes to read and discard from a refused client.
const MAX_DRAIN_BYTES: usize = 64 << 10;
/// The number of established connections that can be queued for tonic.
const READY_QUEUE_SIZE: usize = 16;
/// How long a connection without a slot stays open, so that it can receive an error or still get a slot.
const OVERFLOW_TIMEOUT: Duration = Duration::from_secs(5);
const IDLE_CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// How long to wait after `accept` fails, for example because of too many open files.
const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(100);
/// The first byte of a TLS connection.
const TLS_HANDSHAKE: u8 = 0x16;
/// The reply to a TLS client if this node has no certificates. The reply shows both TLS libraries and human readers
/// that the node doesn't use TLS.
const NO_TLS_RESPONSE: &[u8] = b"HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\nThis node has no TLS.\n";

/// Passes established connections to tonic.
type Ready = mpsc::Sender<io::Result<Connection>>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Listener {
    /// Serves client programs, and nodes that forward client calls.
    Clients,
    /// Serves the cluster's other nodes.
    Peers,
    /// Serves metrics collectors.
    Metrics,
}

impl Listener {
    fn label(self) -> &'static str {
        match self {
            Self::Clients => "clients",
            Self::Peers => "peers",
            Self::Metrics => "metrics",
        }
    }

    fn accepts(self) -> Accepts {
        match self {
            Self::Clients => Accepts::Everybody,
            Self::Peers => Accepts::Nodes,
            Self::Metrics => Accepts::Collectors,
        }
    }

    /// Returns the maximum number of connections that have not made a call yet. On the peer listener, such connections
    /// are unauthenticated, so they may only use half of the slots.
    fn max_newcomers(self, capacity: ConnectionCapacity) -> usize {
        match self {
            Self::Clients | Self::Metrics => capacity.total,
            Self::Peers => capacity.total / 2,
        }
    }
}

/// Listens on `address`, with a long listen queue.
pub(crate) fn listen(address: SocketAddr) -> io::Result<TcpListener> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
    socket.set_reuseaddr(true)?;
    socket.bind(address)?;
    socket.listen(LISTEN_QUEUE)
}

/// Starts accepting connections, up to `capacity` at once, and returns them as a stream for `serve_with_incoming`.
/// Handshakes run on the runtime `handshakes`. Dropping the stream stops the accept loop.
pub(crate) fn incoming(
    listener: TcpListener,
    which: Listener,
    capacity: ConnectionCapacity,
    tls: Option<Tls>,
    handshakes: Handle,
) -> ReceiverStream<io::Result<Connection>> {
    let (ready, stream) = mpsc::channel(READY_QUEUE_SIZE);
    let acceptor = Acceptor::new(which, capacity, MAX_HANDSHAKES, tls);
    tokio::spawn(accept_all(listener, Arc::new(acceptor), handshakes, ready));
    ReceiverStream::new(stream)
}

/// Applies a listener's connection limits and performs its handshakes.
struct Acceptor {
    which: Listener,
    tls: Option<Tls>,
    limit: Arc<ConnectionLimit>,
    handshakes: HandshakeQueue,
    /// Limits the number of connections that have no slot and are only kept open to receive an error.
    overflow: Arc<Semaphore>,
    refusals: Refusals,
}

async fn accept_all(listener: TcpListener, acceptor: Arc<Acceptor>, handshakes: Handle, ready: Ready) {
    let mut idle_checks = tokio::time::interval(IDLE_CHECK_INTERVAL);
    idle_checks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        let accepted = tokio::select! {
            accepted = listener.accept() => accepted,
            _ = idle_checks.tick() => {
                acceptor.close_inactive();
                acceptor.handshakes.forget_idle();
                continue;
            }
            () = ready.closed() => return,
        };
        match accepted {
            Ok((tcp, from)) => acceptor.admit(tcp, from, &handshakes, &ready),
            Err(error) => {
                let advice = descriptors::advice(&error.to_string()).unwrap_or_default();
                tracing::warn!(listener = acceptor.which.label(), "cannot accept connections: {error}{advice}");
                tokio::time::sleep(ACCEPT_RETRY_DELAY).await;
            }
        }
    }
}

impl Acceptor {
    fn new(which: Listener, capacity: ConnectionCapacity, handshakes: usize, tls: Option<Tls>) -> Self {
        Self {
            which,
            tls,
            limit: ConnectionLimit::new(capacity, which.max_newcomers(capacity)),
            handshakes: HandshakeQueue::new(handshakes),
            overflow: Arc::new(Semaphore::new(descriptors::REJECTED_CONNECTIONS)),
            refusals: Refusals::new(which),
        }
    }

    /// Closes connections that have been idle for too long, or whose clients have stopped reading responses.
    fn close_inactive(&self) {
        self.refusals.record_closed("idle", self.limit.close_idle());
        self.refusals.record_closed("untaken", self.limit.close_stalled());
        if self.which == Listener::Clients {
            crate::load::set_clients(self.limit.len());
        }
        #[allow(clippy::cast_precision_loss)] // Precision loss is fine for a gauge.
        metrics::gauge!("lectern_connections", "listener" => self.which.label()).set(self.limit.len() as f64);
    }

    /// Checks a new connection against the limits, then spawns a task for the handshake.
    fn admit(self: &Arc<Self>, tcp: TcpStream, from: SocketAddr, handshakes: &Handle, ready: &Ready) {
        let Some((mut lifetime, origin)) = self.allocate_slot(from) else { return };
        let (acceptor, ready) = (Arc::clone(self), ready.clone());
        handshakes.spawn(async move {
            let queued = tokio::time::timeout(QUEUE_DEADLINE, acceptor.handshakes.enter(network(from.ip())));
            let turn = tokio::select! {
                biased;
                turn = queued => turn,
                // An evicted connection must give up its file descriptor.
                () = std::future::poll_fn(|cx| lifetime.poll_ended(cx)) => return,
            };
            let Ok(_turn) = turn else {
                acceptor.refusals.record(from, &Refusal::busy());
                return;
            };

            let result = tokio::time::timeout(HANDSHAKE_DEADLINE, acceptor.handshake(tcp, lifetime, origin)).await;
            match result.unwrap_or_else(|_| Err(Some(Refusal::handshake_timeout(HANDSHAKE_DEADLINE)))) {
                // Sending only fails if the node is shutting down.
                Ok(connection) => drop(ready.send(Ok(connection)).await),
                Err(Some(refusal)) => acceptor.refusals.record(from, &refusal),
                Err(None) => {}
            }
        });
    }

    /// Allocates a connection slot. If none is free, keeps the connection open briefly so that the client can receive
    /// an error. Returns `None` if too many connections are already being kept open without a slot.
    fn allocate_slot(&self, from: SocketAddr) -> Option<(Lifetime, Origin)> {
        let last_read = (self.which == Listener::Peers).then(LastRead::default);
        let origin = Origin { address: Some(from), last_read, ..Origin::default() };
        match self.limit.admit(from.ip()) {
            Ok(admitted) => {
                if admitted.evicted_another {
                    self.refusals.record_eviction(from);
                }
                let calls = Some(admitted.slot.calls());
                Some((Lifetime::with_slot(admitted), Origin { calls, ..origin }))
            }
            Err(full) => {
                self.refusals.record(from, &Refusal::full(full));
                let permit = Arc::clone(&self.overflow).try_acquire_owned().ok()?;
                let waiting = Waiting::new(Arc::clone(&self.limit), from.ip());
                let lifetime = Lifetime::overflow(OVERFLOW_TIMEOUT, Arc::clone(&waiting), permit);
                Some((lifetime, Origin { waiting: Some(waiting), ..origin }))
            }
        }
    }

    /// Performs the handshake. Returns `Err(None)` if the client just disconnected, as load balancer probes do.
    async fn handshake(
        &self,
        tcp: TcpStream,
        lifetime: Lifetime,
        origin: Origin,
    ) -> Result<Connection, Option<Refusal>> {
        tcp.set_nodelay(true).map_err(|_| None)?;
        let last_read = origin.last_read.clone();
        let Some(tls) = &self.tls else {
            let socket = accept_plaintext(tcp).await?;
            return Ok(Connection::new(Watched { socket, last_read }, origin, lifetime));
        };
        let config = tls.server_config(self.which.accepts());
        let stream = match TlsAcceptor::from(config).accept(Watched { socket: tcp, last_read }).into_fallible().await {
            Ok(stream) => stream,
            Err((error, _)) if error.kind() == io::ErrorKind::UnexpectedEof => return Err(None),
            Err((error, watched)) => {
                hang_up(watched.socket).await;
                return Err(Problem::from_io_error(&error).map(|problem| Refusal::of(&problem)));
            }
        };
        let name = match stream.get_ref().1.peer_certificates().and_then(<[_]>::first) {
            Some(certificate) => Some(Name::of(certificate).map_err(|untrusted| Some(Refusal::untrusted(&untrusted)))?),
            None => None,
        };
        Ok(Connection::new(stream, Origin { name, ..origin }, lifetime))
    }
}

/// Returns the error message for a client that did not get a connection slot.
fn full_message(full: Full) -> String {
    match full {
        Full::Total(total) => {
            format!("all {total} connections of this node are in use; try another node, or try again in a moment")
        }
        Full::Address(share) => {
            format!("all {share} connections for your address are in use; close some, or try another node")
        }
        Full::Newcomers(most) => {
            format!("this node has {most} new connections without a valid request; try again in a moment")
        }
    }
}

/// Closes a connection gracefully, so that the client receives the last message sent to it. Drains the input first,
/// because closing a socket with unread input makes the OS discard that message.
async fn hang_up(mut tcp: TcpStream) {
    let drain = async {
        tcp.shutdown().await?;
        let mut rest = [0; 4_096];
        let mut left = MAX_DRAIN_BYTES;
        while left > 0 {
            match tcp.read(&mut rest).await? {
                0 => break,
                count => left = left.saturating_sub(count),
            }
        }
        io::Result::Ok(())
    };
    // Give up if the client keeps sending or is unreachable.
    let _hung_up = tokio::time::timeout(HANG_UP_DEADLINE, drain).await;
}

/// Accepts a plaintext connection. If the first byte shows that the client uses TLS, replies with an error and refuses
/// the connection.
async fn accept_plaintext(mut tcp: TcpStream) -> Result<TcpStream, Option<Refusal>> {
    let mut first = [0];
    match tcp.peek(&mut first).await {
        Ok(0) | Err(_) => Err(None),
        Ok(_) if first[0] == TLS_HANDSHAKE => {
            // Ignore write errors. Even if the client never gets this reply, the refusal appears in this node's log.
            let _ignored = tcp.write_all(NO_TLS_RESPONSE).await;
            hang_up(tcp).await;
            Err(Some(Refusal::unexpected_tls()))
        }
        Ok(_) => Ok(tcp),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    #[cfg_attr(not(target_os = "linux"), ignore = "needs a second loopback address")]
    async fn stalled_handshakes_do_not_block_other_addresses() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let (ready, mut accepted) = mpsc::channel(READY_QUEUE_SIZE);
        let acceptor = Acceptor::new(Listener::Clients, ConnectionCapacity { total: 100, per_address: 100 }, 4, None);
        tokio::spawn(accept_all(listener, Arc::new(acceptor), Handle::current(), ready));
        let mut silent = Vec::new();
        for _ in 0..4 {
            silent.push(TcpStream::connect(address).await.unwrap());
        }
        let elsewhere = TcpSocket::new_v4().unwrap();
        elsewhere.bind("127.0.0.2:0".parse().unwrap()).unwrap();
        let mut caller = elsewhere.connect(address).await.unwrap();
        caller.write_all(b"PRI").await.unwrap();
        let connected = tokio::time::timeout(HANDSHAKE_DEADLINE, accepted.recv()).await;
        assert!(connected.is_ok_and(|connection| connection.is_some()), "stalled handshakes blocked another address");
    }
}
