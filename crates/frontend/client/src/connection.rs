//! An open connection to a node, and whether it still works.
//!
//! A lost machine closes no connection, so it looks like a slow one. Only a ping tells them apart: a busy node answers
//! it long before it answers a call. Leaving a node that is merely slow would add a handshake and a repeated call to the
//! load.

use std::error::Error as _;
use std::sync::{Arc, Mutex, PoisonError};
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

/// The cheapest call that a node serves, from gRPC's Health Checking Protocol. tonic can't send an HTTP/2 ping on demand.
const PING_PATH: &str = "/grpc.health.v1.Health/Check";

/// A connection, which all calls to its node share.
#[derive(Debug)]
pub(crate) struct Connection {
    channel: Channel,
    cluster_ids: OnceCell<Vec<String>>,
    /// When the node last answered anything.
    heard_at: Mutex<Option<Instant>>,
    /// Held during a ping, so that waiting calls share one.
    pinging: tokio::sync::Mutex<()>,
    /// True once a ping has gone unanswered.
    is_dead: watch::Sender<bool>,
}

impl Connection {
    pub(crate) fn new(channel: Channel) -> Self {
        Self {
            channel,
            cluster_ids: OnceCell::new(),
            heard_at: Mutex::default(),
            pinging: tokio::sync::Mutex::default(),
            is_dead: watch::Sender::new(false),
        }
    }

    pub(crate) fn channel(&self) -> Channel {
        self.channel.clone()
    }

    /// Returns the id of the node's cluster, followed by the ids of the clusters that it was restored from.
    pub(crate) async fn cluster_ids(&self) -> Result<&[String], Status> {
        let fetch = async || {
            let response = ClusterServiceClient::new(self.channel()).get_status(v1::GetStatusRequest {}).await;
            let status = response?.into_inner();
            Ok::<_, Status>([status.cluster_id].into_iter().chain(status.predecessor_ids).collect())
        };
        Ok(self.cluster_ids.get_or_try_init(fetch).await?)
    }

    /// Records that the node has answered.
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

    /// Waits until the connection is found dead, and pings it meanwhile. The first ping follows `silence`, and each
    /// pause is twice as long as the last, so that a long wait adds little load.
    pub(crate) async fn ping_until_dead(&self, mut silence: Duration, ping_timeout: Duration) {
        let pings = async {
            loop {
                let since = Instant::now();
                tokio::time::sleep(silence).await;
                if !self.check(since, ping_timeout).await {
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
    pub(crate) fn check_later(self: Arc<Self>, ping_timeout: Duration) {
        tokio::spawn(async move { self.check(Instant::now(), ping_timeout).await });
    }

    /// Pings the node, unless it has answered `since`. Returns false if the connection is dead.
    async fn check(&self, since: Instant, ping_timeout: Duration) -> bool {
        let ping_if_silent = async {
            let _turn = self.pinging.lock().await;
            if !self.was_heard(since) {
                self.ping().await;
            }
        };
        let _ = tokio::time::timeout(ping_timeout, ping_if_silent).await;

        let is_alive = self.was_heard(since);
        if !is_alive {
            self.is_dead.send_replace(true);
        }
        is_alive
    }

    /// Returns true once the node has answered a ping, or false if the connection breaks.
    pub(crate) async fn ping(&self) -> bool {
        let mut grpc = tonic::client::Grpc::new(self.channel());
        if grpc.ready().await.is_err() {
            return false;
        }

        let result = grpc.unary(Request::new(Bytes::new()), PathAndQuery::from_static(PING_PATH), BytesCodec).await;
        // A refusal is an answer too. Only the transport's errors have a source.
        let is_answered = result.err().is_none_or(|status| status.source().is_none());
        if is_answered {
            self.record_answer();
        }
        is_answered
    }

    fn was_heard(&self, since: Instant) -> bool {
        self.heard_at.lock().unwrap_or_else(PoisonError::into_inner).is_some_and(|at| at >= since)
    }
}
