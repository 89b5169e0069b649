//! Streams course events and cluster status. Both streams reconnect automatically.

use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use lectern_proto::v1;
use lectern_rpc::v1::cluster_service_client::ClusterServiceClient;
use lectern_rpc::v1::watch_service_client::WatchServiceClient;
use tokio::sync::mpsc;
use tokio_stream::Stream;
use tonic::{Request, Status, Streaming};

use crate::connection::Connection;
use crate::node::Node;
use crate::subscription::{Subscription, run_subscription};
use crate::{Client, ClientError};

/// The number of items to buffer for a slow reader. When the buffer is full, backpressure makes the node wait.
const CHANNEL_CAPACITY: usize = 256;
/// The longest time that a node can ask its watchers to wait before they reconnect.
const MAX_RECONNECT_WINDOW: Duration = Duration::from_secs(25);

/// An item yielded by an `EventStream`.
#[derive(Clone, Debug, PartialEq)]
pub enum WatchItem {
    /// An event saying that something changed. The caller should fetch the changed data again. Heartbeats are filtered
    /// out.
    Event(v1::WatchEvent),
    /// Some events were lost. The caller should reload everything it displays.
    Resync {
        /// Any change up to this log index may have been missed.
        index: u64,
    },
}

/// Which node serves a stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Placement {
    /// The first node that accepts it.
    Stay,
    /// A random member, which also gets the client's calls.
    Spread,
}

/// A stream of change events. If the cluster refuses the watch, the stream yields an error and ends. That refusal is
/// the only error that the stream yields.
#[derive(Debug)]
pub struct EventStream {
    items: mpsc::Receiver<Result<WatchItem, ClientError>>,
}

impl EventStream {
    pub(crate) fn start(client: Client, after_index: u64, courses: Vec<String>, placement: Placement) -> Self {
        let (sender, items) = mpsc::channel(CHANNEL_CAPACITY);
        tokio::spawn(async move {
            let subscription = EventSubscription {
                client: client.clone(),
                position: after_index,
                epoch: 0,
                courses,
                needs_resync: false,
                placement,
                is_after_heartbeat: false,
                accepts_writes: true,
                reconnect_window: Duration::ZERO,
                sender: sender.clone(),
            };
            tokio::select! {
                () = sender.closed() => {}
                () = run_subscription(client, subscription) => {}
            }
        });
        Self { items }
    }

    /// Waits for the next item. Returns `None` after an error or when the runtime shuts down.
    pub async fn next(&mut self) -> Option<Result<WatchItem, ClientError>> {
        self.items.recv().await
    }
}

impl Stream for EventStream {
    type Item = Result<WatchItem, ClientError>;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        self.items.poll_recv(context)
    }
}

/// A stream of cluster status updates.
#[derive(Debug)]
pub struct StatusStream {
    items: mpsc::Receiver<Result<v1::GetStatusResponse, ClientError>>,
}

impl StatusStream {
    pub(crate) fn start(client: Client) -> Self {
        let (sender, items) = mpsc::channel(1);
        tokio::spawn(async move {
            let subscription = StatusSubscription { client: client.clone(), sender: sender.clone() };
            tokio::select! {
                () = sender.closed() => {}
                () = run_subscription(client, subscription) => {}
            }
        });
        Self { items }
    }

    /// Waits for the next status update.
    pub async fn next(&mut self) -> Option<Result<v1::GetStatusResponse, ClientError>> {
        self.items.recv().await
    }
}

impl Stream for StatusStream {
    type Item = Result<v1::GetStatusResponse, ClientError>;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        self.items.poll_recv(context)
    }
}

struct EventSubscription {
    client: Client,
    /// The log index up to which all events have been received.
    position: u64,
    /// The cluster's epoch, from the last message that included one.
    epoch: u64,
    courses: Vec<String>,
    /// True if the stream broke before it reported a log index, so there is no position to resume from.
    needs_resync: bool,
    placement: Placement,
    /// True if the last message was a heartbeat.
    is_after_heartbeat: bool,
    /// False if the node's last status said that it is stalled, or can't forward calls to the leader.
    accepts_writes: bool,
    /// What the last heartbeat asked for.
    reconnect_window: Duration,
    sender: mpsc::Sender<Result<WatchItem, ClientError>>,
}

impl EventSubscription {
    /// Passes on a change. Returns false if nobody listens.
    async fn deliver(&self, item: WatchItem) -> bool {
        self.client.forget_reads();
        self.sender.send(Ok(item)).await.is_ok()
    }
}

impl Subscription for EventSubscription {
    type Message = v1::WatchEvent;

    async fn open(&self, node: &Node, connection: &Connection) -> Result<Streaming<v1::WatchEvent>, Status> {
        let is_app = self.placement == Placement::Spread;
        let mut request = Request::new(v1::WatchRequest {
            after_index: self.position,
            courses: self.courses.clone(),
            epoch: self.epoch,
            with_status: is_app,
            with_unread: is_app,
        });
        self.client.authorise(node, connection, request.metadata_mut()).await?;

        let stream = WatchServiceClient::new(connection.channel()).watch(request).await?.into_inner();
        if self.needs_resync && !self.deliver(WatchItem::Resync { index: 0 }).await {
            return Err(Status::cancelled("nobody listens"));
        }
        Ok(stream)
    }

    async fn on_message(&mut self, mut event: v1::WatchEvent) -> bool {
        self.needs_resync = false;
        self.is_after_heartbeat = event.kind() == v1::EventKind::Heartbeat;
        if self.is_after_heartbeat {
            self.reconnect_window = Duration::from_millis(event.reconnect_within_ms.into()).min(MAX_RECONNECT_WINDOW);
        }
        if let Some(status) = event.status.take() {
            let is_stalled = status.self_.as_ref().is_some_and(|own| own.stall.is_some());
            let is_blocked =
                status.nodes.iter().any(|node| node.node_id == status.leader_id && node.client_unreachable);
            self.accepts_writes = !is_stalled && !is_blocked;
            self.client.record_heartbeat_status(*status);
        }
        if event.epoch > 0 {
            self.epoch = event.epoch;
        }
        self.position = match event.kind() {
            // The position may move backwards here, because a recovered cluster can lose recent entries.
            v1::EventKind::Resync => event.index,
            v1::EventKind::Heartbeat => event.index.max(self.position),
            // A log entry can produce several events, so more events may follow for this entry. Only the earlier
            // entries are known to be complete.
            _ => event.index.saturating_sub(1).max(self.position),
        };
        let item = match event.kind() {
            v1::EventKind::Heartbeat => return true,
            v1::EventKind::Resync => WatchItem::Resync { index: event.index },
            _ => WatchItem::Event(event),
        };
        self.deliver(item).await
    }

    fn can_spread(&self) -> bool {
        self.placement == Placement::Spread && self.is_after_heartbeat
    }

    fn accepts_writes(&self) -> bool {
        self.accepts_writes
    }

    fn continues_with(&self, first: &v1::WatchEvent) -> bool {
        first.kind() == v1::EventKind::Heartbeat && first.epoch == self.epoch
    }

    fn reconnect_window(&self) -> Duration {
        self.reconnect_window
    }

    fn on_disconnect(&mut self) {
        self.is_after_heartbeat = false;
        // Position 0 means "start from now", so reconnecting at that position would miss the events sent while
        // disconnected.
        self.needs_resync = self.position == 0;
    }

    async fn on_refusal(&mut self, error: ClientError) {
        // Ignore the send error if the reader has been dropped.
        let _ = self.sender.send(Err(error)).await;
    }
}

struct StatusSubscription {
    client: Client,
    sender: mpsc::Sender<Result<v1::GetStatusResponse, ClientError>>,
}

impl Subscription for StatusSubscription {
    type Message = v1::GetStatusResponse;

    async fn open(&self, _node: &Node, connection: &Connection) -> Result<Streaming<v1::GetStatusResponse>, Status> {
        let stream = ClusterServiceClient::new(connection.channel()).watch_status(v1::WatchStatusRequest {}).await?;
        Ok(stream.into_inner())
    }

    async fn on_message(&mut self, status: v1::GetStatusResponse) -> bool {
        self.client.learn(&status);
        self.sender.send(Ok(status)).await.is_ok()
    }

    fn on_disconnect(&mut self) {}

    async fn on_refusal(&mut self, error: ClientError) {
        // Ignore the send error if the reader has been dropped.
        let _ = self.sender.send(Err(error)).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A recovered cluster may have lost entries, so a resync event can move the position backwards.
    #[tokio::test]
    async fn resync_rewinds_watch_position() {
        let (sender, _items) = mpsc::channel(CHANNEL_CAPACITY);
        let mut subscription = EventSubscription {
            client: Client::connect(crate::ClientOptions::new(["127.0.0.1:1"])).unwrap(),
            position: 0,
            epoch: 0,
            courses: Vec::new(),
            needs_resync: false,
            placement: Placement::Stay,
            is_after_heartbeat: false,
            accepts_writes: true,
            reconnect_window: Duration::ZERO,
            sender,
        };
        let mut positions = Vec::new();
        for (epoch, index, kind) in [
            (1, 50, v1::EventKind::Heartbeat),
            (7, 40, v1::EventKind::Resync),
            (0, 42, v1::EventKind::Grade),
            (7, 42, v1::EventKind::Heartbeat),
        ] {
            assert!(
                subscription.on_message(v1::WatchEvent { epoch, index, kind: kind.into(), ..Default::default() }).await
            );
            positions.push((subscription.epoch, subscription.position));
        }
        assert_eq!(positions, [(1, 50), (7, 40), (7, 41), (7, 42)]);

        let heartbeat = |epoch| v1::WatchEvent { epoch, kind: v1::EventKind::Heartbeat.into(), ..Default::default() };
        assert!(subscription.continues_with(&heartbeat(7)));
        assert!(!subscription.continues_with(&heartbeat(8)), "a watch never spreads to another epoch");
    }
}
