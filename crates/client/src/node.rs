//! One node of the cluster, and the client's connections to it.

use std::io;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use http::Uri;
use hyper_util::rt::TokioIo;
use lectern_tls::{Connector, Io};
use tonic::Status;
use tonic::codegen::Service;
use tonic::transport::Endpoint;

use crate::connection::{Connection, PingTimes};
use crate::failure::root_cause;
use crate::uplink::Uplink;
use crate::{ChannelSource, ClientError, ClientOptions};

/// Connecting goes on for this many times the connect timeout, which makes the 20 seconds of gRPC's Connection Backoff
/// Protocol. Callers wait for less. If each of them started again, no handshake with a busy node would ever finish.
const CONNECTING_FACTOR: u32 = 10;
/// A stream waits for its connection for this many times the connect timeout, which suffices on a slow network.
pub(crate) const STREAM_CONNECT_FACTOR: u32 = 4;
/// An open app pings a silent node after this many times the timeout of an attempt. By default, the watch's heartbeat
/// is overdue by then. Quicker pings would be most of a class's traffic.
const OPEN_APP_PING_FACTOR: u32 = 8;
/// An open app waits this many times the timeout of an attempt for the answer to that ping.
const OPEN_APP_PONG_FACTOR: u32 = 3;

/// Which of a node's connections a call uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Lane {
    Calls,
    /// Large requests, which would hold up other calls and keep-alives on a slow link.
    Uploads,
}

/// A cluster node, with connections that are opened on first use.
#[derive(Debug)]
pub(crate) struct Node {
    pub(crate) address: String,
    endpoint: Endpoint,
    connector: Connector,
    /// See [`ClientOptions::channel`].
    channel: Option<ChannelSource>,
    /// The connection of each [`Lane`].
    slots: [Arc<Slot>; 2],
    /// When the node last failed to answer.
    lost_at: Mutex<Option<Instant>>,
    connect_timeout: Duration,
    attempt_timeout: Duration,
    /// True if the client belongs to an open app. Shared by all nodes.
    stays_open: Arc<AtomicBool>,
    ping_times: Arc<PingTimes>,
}

#[derive(Debug, Default)]
struct Slot {
    connection: Mutex<Option<Arc<Connection>>>,
    /// Held while connecting, so that concurrent calls share one connection.
    connecting: Arc<tokio::sync::Mutex<()>>,
    /// True if the connection was asked for since [`Node::close_unused`].
    was_used: AtomicBool,
}

impl Slot {
    /// Returns the connection, unless it is dead.
    fn connection(&self) -> MutexGuard<'_, Option<Arc<Connection>>> {
        let mut connection = self.connection.lock().unwrap_or_else(PoisonError::into_inner);
        connection.take_if(|connection| connection.is_dead());
        connection
    }

    fn get(&self) -> Option<Arc<Connection>> {
        self.connection().clone()
    }
}

impl Node {
    pub(crate) fn new(
        address: &str,
        connector: Connector,
        stays_open: Arc<AtomicBool>,
        ping_times: Arc<PingTimes>,
        options: &ClientOptions,
    ) -> Result<Arc<Self>, ClientError> {
        let endpoint = Endpoint::from_shared(format!("http://{address}"))
            .and_then(|endpoint| endpoint.user_agent(options.user_agent.clone()))
            .map_err(|error| ClientError::usage(format!("{address:?} is not an address: {error}")))?;

        Ok(Arc::new(Self {
            address: address.into(),
            endpoint,
            connector,
            channel: options.channel.clone(),
            slots: Default::default(),
            lost_at: Mutex::default(),
            connect_timeout: options.connect_timeout,
            attempt_timeout: options.attempt_timeout,
            stays_open,
            ping_times,
        }))
    }

    /// A stopped or partitioned node doesn't answer keep-alive pings, so streams from it fail instead of hanging.
    fn endpoint_with_pings(&self) -> Endpoint {
        let (interval, timeout) = if self.stays_open.load(Ordering::Relaxed) {
            (self.attempt_timeout * OPEN_APP_PING_FACTOR, self.attempt_timeout * OPEN_APP_PONG_FACTOR)
        } else {
            (self.attempt_timeout, self.attempt_timeout)
        };
        let endpoint = self.endpoint.clone().http2_keep_alive_interval(interval);
        endpoint.keep_alive_timeout(timeout.max(Duration::from_secs(1)))
    }

    /// Waits for the first lookup of the node's name.
    pub(crate) async fn resolve(&self) {
        if !self.is_connected() {
            self.connector.resolve(&self.address).await;
        }
    }

    /// Returns the lane's connection, connecting first if needed. If it breaks, pass it to [`Node::drop_connection`].
    pub(crate) async fn connect(&self, lane: Lane) -> Result<Arc<Connection>, tonic::transport::Error> {
        let slot = Arc::clone(&self.slots[lane as usize]);
        slot.was_used.store(true, Ordering::Relaxed);
        let turn = Arc::clone(&slot.connecting).lock_owned().await;
        if let Some(connection) = slot.get() {
            return Ok(connection);
        }

        // Keep connecting if this caller gives up, so that the next attempt doesn't start from the beginning.
        let ping_times = Arc::clone(&self.ping_times);
        let is_measured = lane == Lane::Uploads && self.channel.is_none();
        let uplink = is_measured.then(|| Arc::new(Uplink::new(Arc::clone(&ping_times))));
        let endpoint = if is_measured { self.endpoint.clone() } else { self.endpoint_with_pings() };
        let limit = self.connect_timeout * CONNECTING_FACTOR;
        let connector = TimedConnector { inner: self.connector.clone(), limit, uplink: uplink.clone() };
        let local = self.channel.as_ref().map(|source| source.open(&self.address));
        let connecting = tokio::spawn(async move {
            let _turn = turn;
            let channel = match local {
                Some(opening) => opening.await?,
                None => endpoint.connect_with_connector(connector).await?,
            };
            let connection = Arc::new(Connection::new(channel, uplink, ping_times));
            *slot.connection() = Some(Arc::clone(&connection));
            Ok(connection)
        });

        match connecting.await {
            Ok(result) => result,
            Err(error) if error.is_panic() => std::panic::resume_unwind(error.into_panic()),
            // The runtime is shutting down, and is about to drop this task too.
            Err(_) => std::future::pending().await,
        }
    }

    /// Returns the connection for a streaming call, or the status with which that call fails.
    pub(crate) async fn connect_for_stream(&self) -> Result<Arc<Connection>, Status> {
        let limit = self.connect_timeout * STREAM_CONNECT_FACTOR;
        match tokio::time::timeout(limit, self.connect(Lane::Calls)).await {
            Ok(Ok(connection)) => Ok(connection),
            Ok(Err(error)) => {
                let mut status = Status::unavailable(format!("{}: {}", self.address, root_cause(&error)));
                status.set_source(Arc::new(error));
                Err(status)
            }
            Err(_) => Err(Status::unavailable(format!("{}: no connection in time", self.address))),
        }
    }

    #[cfg(test)]
    pub(crate) fn pretend_to_connect(&self) {
        let connection = Connection::new(self.endpoint.connect_lazy(), None, Arc::clone(&self.ping_times));
        *self.slots[Lane::Calls as usize].connection() = Some(Arc::new(connection));
    }

    /// Returns the connection for calls, if it is open.
    pub(crate) fn connection(&self) -> Option<Arc<Connection>> {
        self.slots[Lane::Calls as usize].get()
    }

    pub(crate) fn is_connected(&self) -> bool {
        self.connection().is_some()
    }

    /// Records that the node didn't answer, so that an open app tries the others first.
    pub(crate) fn record_loss(&self) {
        *self.lost_at.lock().unwrap_or_else(PoisonError::into_inner) = Some(Instant::now());
    }

    pub(crate) fn lost_at(&self) -> Option<Instant> {
        *self.lost_at.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Closes the connections once their calls have ended. The next call opens a new one.
    pub(crate) fn close(&self) {
        for slot in &self.slots {
            *slot.connection() = None;
        }
    }

    /// Closes the lane's connection if nothing has asked for it since the last call of this function.
    pub(crate) fn close_unused(&self, lane: Lane) {
        let slot = &self.slots[lane as usize];
        if !slot.was_used.swap(false, Ordering::Relaxed) {
            *slot.connection() = None;
        }
    }

    /// Drops a broken connection, unless a newer connection has already replaced it.
    pub(crate) fn drop_connection(&self, broken: &Connection) {
        for slot in &self.slots {
            slot.connection().take_if(|connection| std::ptr::eq(Arc::as_ptr(connection), broken));
        }
    }
}

/// A connector with a time limit. tonic's own limit gives an error that doesn't tell that nothing was sent.
#[derive(Clone)]
struct TimedConnector {
    inner: Connector,
    limit: Duration,
    uplink: Option<Arc<Uplink>>,
}

impl Service<Uri> for TimedConnector {
    type Response = TokioIo<Box<dyn Io>>;
    type Error = io::Error;
    type Future = Pin<Box<dyn Future<Output = io::Result<Self::Response>> + Send>>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.inner.poll_ready(context)
    }

    fn call(&mut self, uri: Uri) -> Self::Future {
        let connecting = tokio::time::timeout(self.limit, self.inner.call(uri));
        let timed_out = |_| io::Error::new(io::ErrorKind::TimedOut, "no connection in time");
        let uplink = self.uplink.clone();
        Box::pin(async move {
            let socket = connecting.await.map_err(timed_out)??.into_inner();
            let stream: Box<dyn Io> = match uplink {
                Some(uplink) => Box::new(uplink.attach(socket)),
                None => Box::new(socket),
            };
            Ok(TokioIo::new(stream))
        })
    }
}
