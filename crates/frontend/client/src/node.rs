//! One node of the cluster, and the client's connection to it.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use lectern_proto::v1;
use lectern_rpc::v1::cluster_service_client::ClusterServiceClient;
use tonic::Status;
use tonic::transport::{Channel, Endpoint};

use crate::connect::TimedConnector;
use crate::error::server_reason;
use crate::{ClientError, ClientOptions};

/// How long a node counts as busy after it has shed a call or answered slowly.
const BUSY_MEMORY: Duration = Duration::from_secs(30);
/// An open app pings a silent node after this many times the timeout of an attempt. By default, the watch's heartbeat
/// is overdue by then. Quicker pings would be most of a class's traffic.
const OPEN_APP_PING_FACTOR: u32 = 8;
/// An open app waits this many times the timeout of an attempt for the answer to a ping. Less would break the
/// connections to a node that is merely busy.
const OPEN_APP_PONG_FACTOR: u32 = 3;

/// A cluster node, with a connection that is opened on first use.
#[derive(Debug)]
pub(crate) struct Node {
    pub(crate) address: String,
    endpoint: Endpoint,
    connector: TimedConnector,
    /// The current connection and its id. The id increases with each reconnect. The lock is held while connecting, so
    /// that concurrent calls share one connection.
    channel: Arc<tokio::sync::Mutex<(u64, Option<Channel>)>>,
    /// The cluster ids that the node reported, cached with the id of the connection they arrived on.
    cluster_ids: tokio::sync::Mutex<(u64, Vec<String>)>,
    /// True while a probe tests the connection.
    is_probing: AtomicBool,
    /// When the node last proved to be slow but working.
    busy_at: Mutex<Option<Instant>>,
    /// Held while a slow call asks whether the node works, so that the others wait for its answer.
    pub(crate) health_check: tokio::sync::Mutex<()>,
    attempt_timeout: Duration,
    /// True if the client belongs to an open app. Shared by all nodes.
    stays_open: Arc<AtomicBool>,
}

impl Node {
    pub(crate) fn new(
        address: &str,
        connector: TimedConnector,
        stays_open: Arc<AtomicBool>,
        options: &ClientOptions,
    ) -> Result<Arc<Self>, ClientError> {
        let endpoint = Endpoint::from_shared(format!("http://{address}"))
            .and_then(|endpoint| endpoint.user_agent(options.user_agent.clone()))
            .map_err(|error| ClientError::usage(format!("{address:?} is not an address: {error}")))?;

        Ok(Arc::new(Self {
            address: address.into(),
            endpoint,
            connector,
            channel: Arc::default(),
            cluster_ids: tokio::sync::Mutex::default(),
            is_probing: AtomicBool::new(false),
            busy_at: Mutex::default(),
            health_check: tokio::sync::Mutex::default(),
            attempt_timeout: options.attempt_timeout,
            stays_open,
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
            self.connector.inner.resolve(&self.address).await;
        }
    }

    /// Returns the connection and its id, connecting first if needed. If the connection fails, pass the id to
    /// [`Node::drop_connection`].
    pub(crate) async fn channel(&self) -> Result<(u64, Channel), tonic::transport::Error> {
        let mut slot = Arc::clone(&self.channel).lock_owned().await;
        if let (connection_id, Some(channel)) = &*slot {
            return Ok((*connection_id, channel.clone()));
        }

        // Keep connecting if this caller gives up, so that the next attempt doesn't start from the beginning.
        let endpoint = self.endpoint_with_pings();
        let connector = self.connector.clone();
        let connecting = tokio::spawn(async move {
            let channel = endpoint.connect_with_connector(connector).await?;
            *slot = (slot.0 + 1, Some(channel.clone()));
            Ok::<_, tonic::transport::Error>((slot.0, channel))
        });

        match connecting.await {
            Ok(result) => result,
            Err(error) if error.is_panic() => std::panic::resume_unwind(error.into_panic()),
            // The runtime is shutting down, and is about to drop this task too.
            Err(_) => std::future::pending().await,
        }
    }

    /// Returns the id of the node's cluster, followed by the ids of the clusters that this cluster was restored from.
    /// The result is cached per connection.
    pub(crate) async fn cluster_ids(&self, connection_id: u64, channel: &Channel) -> Result<Vec<String>, Status> {
        let mut cached = self.cluster_ids.lock().await;
        if cached.0 != connection_id {
            let response = ClusterServiceClient::new(channel.clone()).get_status(v1::GetStatusRequest {}).await;
            let status = response?.into_inner();
            *cached = (connection_id, [status.cluster_id].into_iter().chain(status.predecessor_ids).collect());
        }
        Ok(cached.1.clone())
    }

    #[cfg(test)]
    pub(crate) async fn pretend_to_connect(&self) {
        *self.channel.lock().await = (1, Some(self.endpoint.connect_lazy()));
    }

    pub(crate) fn is_connected(&self) -> bool {
        self.channel.try_lock().is_ok_and(|slot| slot.1.is_some())
    }

    /// Records that the node is slow, but works.
    pub(crate) fn record_busy(&self) {
        *self.busy_at.lock().unwrap_or_else(PoisonError::into_inner) = Some(Instant::now());
    }

    /// Returns true if the node has recently proved to be slow but working.
    pub(crate) fn is_busy(&self) -> bool {
        self.busy_at.lock().unwrap_or_else(PoisonError::into_inner).is_some_and(|at| at.elapsed() < BUSY_MEMORY)
    }

    /// Closes the connection once its calls have ended. The next call opens a new one.
    pub(crate) fn release_connection(&self) {
        if let Ok(mut slot) = self.channel.try_lock() {
            slot.1 = None;
        }
    }

    /// Probes a connection in the background after a call timed out, and drops it unless the node answers in time.
    /// Reconnecting to a node that is merely slow would add a handshake to its load.
    pub(crate) fn drop_connection_if_dead(self: &Arc<Self>, connection_id: u64, channel: Channel, limit: Duration) {
        if self.is_busy() || self.is_probing.swap(true, Ordering::Relaxed) {
            return;
        }

        let node = Arc::clone(self);
        tokio::spawn(async move {
            let mut cluster = ClusterServiceClient::new(channel);
            let is_alive = match tokio::time::timeout(limit, cluster.get_status(v1::GetStatusRequest {})).await {
                Ok(Ok(_)) => true,
                Ok(Err(status)) => server_reason(&status).is_some(),
                Err(_) => false,
            };
            if !is_alive {
                node.drop_connection(connection_id).await;
            }
            node.is_probing.store(false, Ordering::Relaxed);
        });
    }

    /// Drops a failed connection, unless a newer connection has already replaced it.
    pub(crate) async fn drop_connection(&self, connection_id: u64) {
        let mut slot = self.channel.lock().await;
        if slot.0 == connection_id {
            slot.1 = None;
            self.connector.forget_speed();
        }
    }
}
