//! An open connection to a node, and whether it still works.
//!
//! A lost machine closes no connection, so it looks like a slow one. Only a ping tells them apart: a busy node answers
//! it long before it answers a call. Leaving a node that is merely slow would add a handshake and a repeated call to the
//! load.

use std::error::Error as _;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use http::uri::PathAndQuery;
use lectern_proto::v1;
use lectern_rpc::BytesCodec;
use lectern_rpc::v1::cluster_service_client::ClusterServiceClient;
use tokio::sync::{OnceCell, watch};
use tokio::time::Instant;
use tonic::transport::Channel;
use tonic::{Request, Status};

use crate::ClientOptions;
use crate::backoff::doubled;
use crate::uplink::Uplink;

/// The cheapest call that a node serves, from gRPC's Health Checking Protocol. tonic can't send an HTTP/2 ping on demand.
const PING_PATH: &str = "/grpc.health.v1.Health/Check";
/// The encoded answer with the status `NOT_SERVING`.
const NOT_SERVING: &[u8] = &[0x08, 0x02];

/// An unanswered ping lengthens the timeout of later ones for this time.
const MISS_MEMORY: Duration = Duration::from_mins(2);

/// A node's answer to a ping.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Pong {
    Serving,
    /// The node has no leader, is stalled, or stops.
    NotServing,
}

/// How long a client's connections wait for a ping.
///
/// On a slow link, a ping can be stuck behind a large request or response. The timeout therefore doubles with each
/// ping that goes unanswered, until the call gets through.
#[derive(Debug)]
pub(crate) struct PingTimes {
    /// How long a call waits before the first ping: a second by default.
    pub(crate) silence: Duration,
    /// Four seconds by default.
    first_timeout: Duration,
    /// When the recent pings went unanswered.
    misses: Mutex<Vec<Instant>>,
}

impl PingTimes {
    pub(crate) fn new(options: &ClientOptions) -> Self {
        let attempt_timeout = options.attempt_timeout;
        Self { silence: attempt_timeout / 2, first_timeout: attempt_timeout * 2, misses: Mutex::default() }
    }

    pub(crate) fn timeout(&self) -> Duration {
        self.first_timeout * doubled(u32::try_from(self.recent_misses().len()).unwrap_or(u32::MAX))
    }

    fn recent_misses(&self) -> MutexGuard<'_, Vec<Instant>> {
        let mut misses = self.misses.lock().unwrap_or_else(PoisonError::into_inner);
        misses.retain(|at| at.elapsed() < MISS_MEMORY);
        misses
    }
}

/// A connection, which all calls to its node share.
#[derive(Debug)]
pub(crate) struct Connection {
    channel: Channel,
    /// Only a connection for large requests has one.
    uplink: Option<Arc<Uplink>>,
    ping_times: Arc<PingTimes>,
    first_status: OnceCell<v1::GetStatusResponse>,
    /// When the node last answered anything.
    heard_at: Mutex<Option<Instant>>,
    /// Held during a ping, so that waiting calls share one.
    pinging: tokio::sync::Mutex<()>,
    /// True once a ping has gone unanswered.
    is_dead: watch::Sender<bool>,
}

impl Connection {
    pub(crate) fn new(channel: Channel, uplink: Option<Arc<Uplink>>, ping_times: Arc<PingTimes>) -> Self {
        Self {
            channel,
            uplink,
            ping_times,
            first_status: OnceCell::new(),
            heard_at: Mutex::default(),
            pinging: tokio::sync::Mutex::default(),
            is_dead: watch::Sender::new(false),
        }
    }

    pub(crate) fn channel(&self) -> Channel {
        self.channel.clone()
    }

    pub(crate) fn uplink(&self) -> Option<&Uplink> {
        self.uplink.as_deref()
    }

    /// Returns the node's status, which is fetched once per connection.
    pub(crate) async fn first_status(&self) -> Result<&v1::GetStatusResponse, Status> {
        let fetch = async || {
            let response = ClusterServiceClient::new(self.channel()).get_status(v1::GetStatusRequest::default()).await;
            response.map(tonic::Response::into_inner)
        };
        self.first_status.get_or_try_init(fetch).await
    }

    pub(crate) fn record_answer(&self) {
        *self.heard_at.lock().unwrap_or_else(PoisonError::into_inner) = Some(Instant::now());
    }

    pub(crate) fn is_dead(&self) -> bool {
        *self.is_dead.borrow()
    }

    /// Waits until any user of the connection finds it dead.
    pub(crate) async fn found_dead(&self) {
        let _ = self.is_dead.subscribe().wait_for(|is_dead| *is_dead).await;
    }

    /// Waits until the connection is found dead, and pings it meanwhile. Without an uplink, each pause
    /// is twice as long as the last, so that a long wait adds little load.
    pub(crate) async fn ping_until_dead(&self) {
        let pings = async {
            if let Some(uplink) = self.uplink() {
                uplink.fallen_silent().await;
                return self.record_death(true);
            }

            let mut silence = self.ping_times.silence;
            loop {
                let since = Instant::now();
                tokio::time::sleep(silence).await;
                if !self.check(since).await {
                    return;
                }
                silence *= 2;
            }
        };
        tokio::select! {
            () = pings => {}
            () = self.found_dead() => {}
        }
    }

    /// Finds out in the background whether the connection is dead.
    pub(crate) fn check_later(self: Arc<Self>) {
        tokio::spawn(async move { self.check(Instant::now()).await });
    }

    /// Pings the node, unless it has answered `since`. Returns false if the connection is dead.
    async fn check(&self, since: Instant) -> bool {
        let ping_if_silent = async {
            let _turn = self.pinging.lock().await;
            if !self.was_heard(since) {
                self.ping().await;
            }
        };
        let has_timed_out = tokio::time::timeout(self.ping_times.timeout(), ping_if_silent).await.is_err();
        if self.was_heard(since) {
            return true;
        }

        self.record_death(has_timed_out);
        false
    }

    fn record_death(&self, has_timed_out: bool) {
        let was_dead = self.is_dead.send_replace(true);
        if has_timed_out && !was_dead {
            self.ping_times.recent_misses().push(Instant::now());
        }
    }

    /// Waits for the answer to a ping. Returns `None` if the connection breaks.
    pub(crate) async fn ping(&self) -> Option<Pong> {
        let mut grpc = tonic::client::Grpc::new(self.channel());
        grpc.ready().await.ok()?;

        let result = grpc.unary(Request::new(Bytes::new()), PathAndQuery::from_static(PING_PATH), BytesCodec).await;
        // A refusal is an answer too. Only the transport's errors have a source.
        if result.as_ref().is_err_and(|status| status.source().is_some()) {
            return None;
        }

        self.record_answer();
        let is_denied = result.is_ok_and(|response| response.into_inner() == NOT_SERVING);
        Some(if is_denied { Pong::NotServing } else { Pong::Serving })
    }

    fn was_heard(&self, since: Instant) -> bool {
        self.heard_at.lock().unwrap_or_else(PoisonError::into_inner).is_some_and(|at| at >= since)
    }
}

#[cfg(test)]
mod tests {
    use tonic::transport::Endpoint;

    use super::*;

    #[tokio::test]
    async fn unanswered_ping_doubles_the_timeout_once() {
        let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let endpoint = Endpoint::from_shared(format!("http://{}", silent.local_addr().unwrap())).unwrap();
        let options = ClientOptions { attempt_timeout: Duration::from_millis(5), ..ClientOptions::new([""; 0]) };
        let ping_times = Arc::new(PingTimes::new(&options));
        let connection = Connection::new(endpoint.connect_lazy(), None, Arc::clone(&ping_times));

        tokio::join!(connection.ping_until_dead(), connection.ping_until_dead());

        assert!(connection.is_dead());
        assert_eq!(ping_times.timeout(), ping_times.first_timeout * 2);
    }
}
