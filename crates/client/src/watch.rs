//! Streams course events. The stream reconnects automatically.

use std::time::Duration;

use lectern_proto::v1;
use lectern_rpc::v1::watch_service_client::WatchServiceClient;
use tokio::sync::mpsc;
use tonic::{Request, Status, Streaming};

use crate::connection::Connection;
use crate::node::Node;
use crate::subscription::run_subscription;
use crate::{Client, ClientError};

/// The number of items to buffer for a slow reader. When the buffer is full, backpressure makes the node wait.
const CHANNEL_CAPACITY: usize = 256;
/// The longest time that a node can ask its watchers to wait before they reconnect.
const MAX_RECONNECT_WINDOW: Duration = Duration::from_secs(25);

type ItemSender = mpsc::Sender<Result<WatchItem, ClientError>>;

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
            let subscription = Subscription::new(client.clone(), after_index, courses, placement, sender.clone());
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

/// A subscription to the events, whose stream is reopened whenever it breaks.
pub(crate) struct Subscription {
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
    pub(crate) accepts_writes: bool,
    /// The time over which the last heartbeat asked the watchers to spread their return.
    pub(crate) reconnect_window: Duration,
    sender: ItemSender,
}

impl Subscription {
    fn new(client: Client, after_index: u64, courses: Vec<String>, placement: Placement, sender: ItemSender) -> Self {
        Self {
            client,
            position: after_index,
            epoch: 0,
            courses,
            needs_resync: false,
            placement,
            is_after_heartbeat: false,
            accepts_writes: true,
            reconnect_window: Duration::ZERO,
            sender,
        }
    }

    /// Passes on a change. Returns false if nobody listens.
    async fn deliver(&self, item: WatchItem) -> bool {
        self.client.forget_reads();
        self.sender.send(Ok(item)).await.is_ok()
    }

    /// Opens the stream on a connection to `node`.
    pub(crate) async fn open(&self, node: &Node, connection: &Connection) -> Result<Streaming<v1::WatchEvent>, Status> {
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

    /// Forwards a message to the reader. Returns false if the reader has been dropped.
    pub(crate) async fn on_message(&mut self, mut event: v1::WatchEvent) -> bool {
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

    /// Returns true if the stream spreads the load, and its node has just confirmed that it is up to date. Another node
    /// can then take over without repeating or missing a message.
    pub(crate) fn can_spread(&self) -> bool {
        self.placement == Placement::Spread && self.is_after_heartbeat
    }

    /// Returns true if a stream that starts with this message continues the same history at the same position.
    pub(crate) fn continues_with(&self, first: &v1::WatchEvent) -> bool {
        first.kind() == v1::EventKind::Heartbeat && first.epoch == self.epoch
    }

    /// Called when the stream breaks, before reconnecting.
    pub(crate) fn on_disconnect(&mut self) {
        self.is_after_heartbeat = false;
        // Position 0 means "start from now", so reconnecting at that position would miss the events sent while
        // disconnected.
        self.needs_resync = self.position == 0;
    }

    /// Forwards the cluster's refusal to the reader.
    pub(crate) async fn on_refusal(&self, error: ClientError) {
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
        let client = Client::connect(crate::ClientOptions::new(["127.0.0.1:1"])).unwrap();
        let mut subscription = Subscription::new(client, 0, Vec::new(), Placement::Stay, sender);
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
