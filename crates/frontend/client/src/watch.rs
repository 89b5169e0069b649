//! Streams course events and cluster status. Both streams reconnect automatically.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use lectern_proto::v1;
use lectern_rpc::v1::cluster_service_client::ClusterServiceClient;
use lectern_rpc::v1::watch_service_client::WatchServiceClient;
use tokio::sync::mpsc;
use tokio_stream::Stream;
use tonic::transport::Channel;
use tonic::{Request, Status, Streaming};

use crate::backoff::{Backoff, jitter};
use crate::call::root_cause;
use crate::error::{FailureKind, classify_failure, final_error, server_reason};
use crate::node::Node;
use crate::patience::{WORKING_NODE_FACTOR, crowd_factor};
use crate::{Client, ClientError, Link, Reason};

/// How long to wait for a message before treating the node as dead. Nodes send a heartbeat every 15 seconds.
const IDLE_TIMEOUT: Duration = Duration::from_secs(35);
/// The number of items to buffer for a slow reader. When the buffer is full, backpressure makes the node wait.
const CHANNEL_CAPACITY: usize = 256;
/// How long reads and events wait for the stream to move to a random member.
pub(crate) const MOVE_TIME: Duration = Duration::from_secs(1);
/// How often a stream tries to reach its member, once after each heartbeat. While a class arrives, members answer too
/// slowly, and a single try would leave most clients on the node whose address they were given.
const MOVE_TRIES: u32 = 8;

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
    /// A random member, which also gets the client's reads.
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

/// A subscription to a server stream, which is reopened whenever it breaks.
trait Subscription: Send + Sync {
    type Message: Send;

    /// An open app that has lost its node waits for up to this many times the longest backoff before it reconnects.
    const RETURN_FACTOR: u32 = 1;

    /// Opens the stream on `node`.
    fn open(
        &self,
        client: &Client,
        node: &Node,
    ) -> impl Future<Output = Result<Streaming<Self::Message>, Status>> + Send;

    /// Forwards a message to the reader. Returns false if the reader has been dropped.
    fn on_message(&mut self, message: Self::Message) -> impl Future<Output = bool> + Send;

    /// Returns true if the stream spreads the load, and its node has just confirmed that it is up to date. Another node
    /// can then take over without repeating or missing a message.
    fn can_spread(&self) -> bool {
        false
    }

    /// Returns true if a stream that starts with this message continues the same history at the same position.
    fn continues_with(&self, _first: &Self::Message) -> bool {
        false
    }

    /// Called when the stream breaks, before reconnecting.
    fn on_disconnect(&mut self);

    /// Forwards the cluster's refusal to the reader.
    fn on_refusal(&mut self, error: ClientError) -> impl Future<Output = ()> + Send;
}

/// Keeps a subscription open, reconnecting with backoff. Stops when the cluster refuses the subscription or the reader
/// is dropped.
async fn run_subscription<F: Subscription>(client: Client, mut subscription: F) {
    let mut backoff = Backoff::new(client.options().max_backoff);
    let mut avoid = Vec::new();
    // True if the previous node responded with BUSY. That response shows that the cluster is reachable, even if the
    // next node fails.
    let mut previous_node_was_busy = false;
    let mut random_member: Option<Arc<Node>> = None;
    let mut open_factor = 1;
    loop {
        client.discover();
        let has_chosen = random_member.is_some();
        let mut node = random_member.take().unwrap_or_else(|| client.nodes().pick(false, &avoid));
        let mut delivered = false;
        let ended = read_from(&client, &mut node, &mut subscription, has_chosen, open_factor, &mut delivered).await;
        client.release_reads();
        client.nodes().forget_reader(&node.address);
        let Err(status) = ended else { return };
        if classify_failure(&status) == FailureKind::Final {
            subscription.on_refusal(final_error(&status)).await;
            return;
        }
        subscription.on_disconnect();
        if delivered && client.stays_open() {
            random_member = next_member(&client, &node, &status);
            wait_to_reconnect(&client, random_member.as_deref(), F::RETURN_FACTOR).await;
            avoid.clear();
        }

        if server_reason(&status).as_deref() == Some(Reason::Busy.as_str()) {
            // The node has reached its limit of watches but still serves calls, so report the link as up.
            let leader = client.leader();
            client.update_link(|link| !matches!(link, Link::Up { .. }) && link.up(&node.address, leader.as_deref()));
            previous_node_was_busy = true;
        } else if !std::mem::take(&mut previous_node_was_busy) {
            client.update_link(|link| link.retrying(std::time::Instant::now(), status.message()));
        }
        if delivered {
            backoff = Backoff::new(client.options().max_backoff);
        }
        // A busy cluster would never finish opening a class's streams if every try were as short as the first.
        let has_slow_node = client.nodes().all().iter().any(|node| node.is_busy());
        open_factor = if has_slow_node { WORKING_NODE_FACTOR } else { crowd_factor(&client) };
        if avoid.len() + 1 >= client.addresses().len() {
            avoid.clear();
        }
        avoid.push(node.address.clone());
        tokio::time::sleep(backoff.next_pause()).await;
    }
}

/// Chooses where an open app goes after its stream on `lost` has ended with `status`.
fn next_member(client: &Client, lost: &Arc<Node>, status: &Status) -> Option<Arc<Node>> {
    // A slow election ends the streams on all nodes, and their crowds would only swap places.
    if client.is_in_crowd() && server_reason(status).as_deref() == Some(Reason::NoLeader.as_str()) {
        return Some(Arc::clone(lost));
    }
    client.nodes().shuffled_members().into_iter().find(|member| member.address != lost.address)
}

/// Waits for a random time, because all of a node's clients lose it at the same moment.
async fn wait_to_reconnect(client: &Client, member: Option<&Node>, backoff_factor: u32) {
    if let Some(member) = member {
        // A call that can't wait then opens the connection that the stream will use.
        client.nodes().set_reader(&member.address);
    }
    let usual_window = client.options().max_backoff * backoff_factor;
    tokio::time::sleep(jitter(usual_window)).await;

    // A crowd needs longer for its handshakes, but an app whose call has reached the member has made its own.
    let Some(member) = member else { return };
    let rest = client.crowd().reconnect_window().saturating_sub(usual_window);
    let mut link = client.link();
    let connected = link.wait_for(|link| matches!(link, Link::Up { node, .. } if *node == member.address));
    let _ = tokio::time::timeout(jitter(rest), connected).await;
}

/// Reads from `node` until the stream breaks, and updates `node` if the stream moves. Returns `Ok` if the
/// subscription's reader has been dropped.
async fn read_from<F: Subscription>(
    client: &Client,
    node: &mut Arc<Node>,
    subscription: &mut F,
    mut has_chosen: bool,
    open_factor: u32,
    delivered: &mut bool,
) -> Result<(), Status> {
    client.nodes().resolve(node, client.options().call_deadline).await;
    let open_timeout = (client.options().connect_timeout + client.options().attempt_timeout) * open_factor;
    let mut stream = within(open_timeout, node, subscription.open(client, node)).await?;
    client.nodes().record_response_from(&node.address);
    let leader = client.leader();
    client.update_link(|link| link.up(&node.address, leader.as_deref()));

    let mut tries_left = if has_chosen { 0 } else { MOVE_TRIES };
    let mut has_just_tried = false;
    loop {
        let is_moving = tries_left > 0 && !has_just_tried && subscription.can_spread();
        let message = tokio::select! {
            biased;
            // A message cancels a slow move, which starts again after the next heartbeat.
            message = within(IDLE_TIMEOUT, node, next_message(&mut stream, is_moving)) => message?,
            moved = open_on_random_member(client, node, subscription), if is_moving => {
                if let Some((member, moved_stream)) = moved {
                    leave(client, node);
                    (*node, stream) = (member, moved_stream);
                }
                has_chosen = true;
                has_just_tried = true;
                tries_left = if is_first_choice(client, node) { 0 } else { tries_left - 1 };
                client.nodes().set_reader(&node.address);
                client.release_reads();
                continue;
            }
        };
        let message =
            message.ok_or_else(|| Status::unavailable(format!("{}: the node ended the stream", node.address)))?;
        *delivered = true;
        has_just_tried = false;
        if !subscription.on_message(message).await {
            return Ok(());
        }
        // After a failed read, the node gets reads again once it has proved to be healthy.
        if has_chosen && subscription.can_spread() {
            client.nodes().set_reader(&node.address);
        }
    }
}

/// Closes the connection to a member that the stream has left. Otherwise the one whose address a class was given would
/// keep a connection for everybody.
fn leave(client: &Client, node: &Node) {
    if client.nodes().members().contains(&node.address) {
        node.release_connection();
    }
}

fn is_first_choice(client: &Client, node: &Node) -> bool {
    client.nodes().shuffled_members().first().is_some_and(|member| member.address == node.address)
}

/// Reads a message, after giving a move time to finish. The new stream repeats what is left unread here.
async fn next_message<M>(stream: &mut Streaming<M>, is_moving: bool) -> Result<Option<M>, Status> {
    if is_moving {
        tokio::time::sleep(MOVE_TIME).await;
    }
    stream.message().await
}

/// Tries the members in random order, and returns the first that continues the stream. Returns `None` if `current`
/// comes first, or if no member answers.
async fn open_on_random_member<F: Subscription>(
    client: &Client,
    current: &Node,
    subscription: &F,
) -> Option<(Arc<Node>, Streaming<F::Message>)> {
    if client.nodes().members().is_empty() {
        client.status_of(&current.address).await.ok()?;
    }

    let connect_timeout = client.options().connect_timeout * crowd_factor(client);
    let attempt_timeout = client.options().attempt_timeout * crowd_factor(client);
    for member in client.nodes().shuffled_members() {
        if member.address == current.address {
            break;
        }
        client.nodes().resolve(&member, client.options().call_deadline).await;
        // Opening a watch is a linearizable read, so a member that is cut off or far behind doesn't answer in time.
        if within(connect_timeout, &member, connection(&member)).await.is_ok()
            && let Ok(mut stream) = within(attempt_timeout / 2, &member, subscription.open(client, &member)).await
            && let Ok(Some(first)) = within(attempt_timeout, &member, stream.message()).await
            && subscription.continues_with(&first)
        {
            return Some((member, stream));
        }
    }
    None
}

async fn within<T>(limit: Duration, node: &Node, call: impl Future<Output = Result<T, Status>>) -> Result<T, Status> {
    let timed_out = |_| Status::unavailable(format!("{}: no answer in time", node.address));
    tokio::time::timeout(limit, call).await.map_err(timed_out)?
}

async fn connection(node: &Node) -> Result<(u64, Channel), Status> {
    let connected = node.channel().await;
    connected.map_err(|error| Status::unavailable(format!("{}: {}", node.address, root_cause(&error))))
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
    sender: mpsc::Sender<Result<WatchItem, ClientError>>,
}

impl Subscription for EventSubscription {
    type Message = v1::WatchEvent;

    // A class's handshakes would otherwise delay its submissions. The events wait in the node's buffer.
    const RETURN_FACTOR: u32 = 3;

    async fn open(&self, client: &Client, node: &Node) -> Result<Streaming<v1::WatchEvent>, Status> {
        let request = v1::WatchRequest { after_index: self.position, courses: self.courses.clone(), epoch: self.epoch };
        let mut request = Request::new(request);
        let (number, channel) = connection(node).await?;
        client.authorise(node, (number, &channel), request.metadata_mut()).await?;
        let stream = WatchServiceClient::new(channel).watch(request).await?.into_inner();
        if self.needs_resync && self.sender.send(Ok(WatchItem::Resync { index: 0 })).await.is_err() {
            return Err(Status::cancelled("nobody listens"));
        }
        Ok(stream)
    }

    async fn on_message(&mut self, event: v1::WatchEvent) -> bool {
        self.needs_resync = false;
        self.is_after_heartbeat = event.kind() == v1::EventKind::Heartbeat;
        if self.can_spread() {
            self.client.crowd().record_size(event.crowd_size);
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
        self.sender.send(Ok(item)).await.is_ok()
    }

    fn can_spread(&self) -> bool {
        self.placement == Placement::Spread && self.is_after_heartbeat
    }

    fn continues_with(&self, first: &v1::WatchEvent) -> bool {
        first.kind() == v1::EventKind::Heartbeat && first.epoch == self.epoch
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

    async fn open(&self, _client: &Client, node: &Node) -> Result<Streaming<v1::GetStatusResponse>, Status> {
        let (_, channel) = connection(node).await?;
        let stream = ClusterServiceClient::new(channel).watch_status(v1::WatchStatusRequest {}).await?;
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
