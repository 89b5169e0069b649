//! Keeps the stream of events open: reconnects when it breaks, and moves an open app's stream to a random member.

use std::sync::Arc;
use std::time::Duration;

use lectern_proto::v1::WatchEvent;
use tonic::{Status, Streaming};

use crate::attempt::record_response;
use crate::backoff::{Backoff, jitter};
use crate::connection::Connection;
use crate::error::{FailureKind, classify_failure, final_error, server_reason};
use crate::failure::plain_cause;
use crate::node::Node;
use crate::watch::Subscription;
use crate::{Client, Link, Reason};

/// How long to wait for a message before treating the node as dead. Nodes send a heartbeat every 15 seconds.
const IDLE_TIMEOUT: Duration = Duration::from_secs(35);
/// How often a stream tries to reach its member, once after each heartbeat. While a class arrives, members answer too
/// slowly, and a single try would leave most clients on the node whose address they were given.
const MOVE_TRIES: u32 = 8;

/// A stream that is open on a node.
struct OpenStream {
    node: Arc<Node>,
    connection: Arc<Connection>,
    messages: Streaming<WatchEvent>,
}

/// Keeps a subscription open, reconnecting with backoff. Stops when the cluster refuses the subscription or the reader
/// is dropped.
pub(crate) async fn run_subscription(client: Client, mut subscription: Subscription) {
    let max_backoff = client.options().max_backoff;
    let mut backoff = Backoff::new(max_backoff);
    let mut avoid = Vec::new();
    // True if the previous node responded with BUSY. That response shows that the cluster is reachable, even if the
    // next node fails.
    let mut previous_node_was_busy = false;
    let mut move_tries = MOVE_TRIES;
    loop {
        // Read from a node until the stream ends.
        client.discover();
        let mut node = client.nodes().pick(false, &avoid);
        let mut delivered = false;
        let ended = Box::pin(read_from(&client, &mut node, &mut subscription, &mut move_tries, &mut delivered)).await;
        client.release_reads();
        let Err(status) = ended else { return };
        if classify_failure(&status) == FailureKind::Final {
            subscription.on_refusal(final_error(&status)).await;
            return;
        }
        subscription.on_disconnect();

        // Choose the next node. One that has only lacked a quorum gets another try, because a slow election ends the
        // streams on all nodes, and their apps would merely swap places.
        let reason = server_reason(&status).as_deref().and_then(Reason::named);
        let is_node_gone = matches!(reason, None | Some(Reason::Stopping));
        if is_node_gone {
            node.record_loss();
        }
        if delivered {
            backoff = Backoff::new(max_backoff);
            move_tries = 0;
        }
        if delivered || avoid.len() + 1 >= client.addresses().len() {
            avoid.clear();
        }
        if is_node_gone || !delivered {
            avoid.push(node.address.clone());
        }
        if reason != Some(Reason::Busy) {
            client.nodes().turn_away_from(&node.address);
        }

        // All of a node's apps lose it at the same moment, so each waits for a random time. Its user needn't know,
        // because calls don't wait, and the next stream catches up.
        if delivered && client.stays_open() {
            tokio::time::sleep(jitter(subscription.reconnect_window.max(max_backoff))).await;
            continue;
        }

        if reason == Some(Reason::Busy) {
            // The node has reached its limit of watches but still serves calls, so report the link as up.
            let leader = client.leader();
            client.update_link(|link| !matches!(link, Link::Up { .. }) && link.up(&node.address, leader.as_deref()));
            previous_node_was_busy = true;
        } else if !std::mem::take(&mut previous_node_was_busy) {
            let message = plain_cause(&client, &status).unwrap_or(status.message());
            client.update_link(|link| link.retrying(std::time::Instant::now(), message));
        }
        tokio::time::sleep(backoff.next_pause()).await;
    }
}

/// Reads from `node` until the stream breaks, and updates `node` if the stream moves. Returns `Ok` if the
/// subscription's reader has been dropped.
async fn read_from(
    client: &Client,
    node: &mut Arc<Node>,
    subscription: &mut Subscription,
    move_tries: &mut u32,
    delivered: &mut bool,
) -> Result<(), Status> {
    let mut stream = open(client, node, subscription).await?;
    record_response(client, node);

    let mut has_just_tried = false;
    loop {
        let is_moving = *move_tries > 0 && !has_just_tried && subscription.can_spread();
        let next_message = async {
            // Give the move time to finish. The new stream repeats what is left unread here.
            if is_moving {
                tokio::time::sleep(client.options().move_time()).await;
            }
            stream.next_message().await
        };
        let message = tokio::select! {
            biased;
            // A message cancels a slow move, which starts again after the next heartbeat.
            message = next_message => {
                has_just_tried = false;
                message?
            }
            moved = open_on_random_member(client, node, subscription), if is_moving => {
                has_just_tried = true;
                *move_tries -= 1;
                let Some((moved_stream, heartbeat)) = moved else {
                    finish_move(client, node, move_tries);
                    continue;
                };
                leave(client, node);
                stream = moved_stream;
                *node = Arc::clone(&stream.node);
                finish_move(client, node, move_tries);
                heartbeat
            }
        };

        *delivered = true;
        if !subscription.on_message(message).await {
            return Ok(());
        }
        // After a failed call, the node gets calls again once it has proved to be healthy.
        if subscription.can_spread() && subscription.accepts_writes && !has_just_tried {
            client.nodes().set_own_node(&node.address);
            client.nodes().close_unused(&node.address);
        }
    }
}

/// Opens the subscription's stream on `node`. An open app waits for as long as the node answers pings.
async fn open(client: &Client, node: &Arc<Node>, subscription: &Subscription) -> Result<OpenStream, Status> {
    let options = client.options();
    client.nodes().resolve(node, options.call_deadline).await;
    let limit =
        if client.stays_open() { options.call_deadline } else { options.connect_timeout + options.attempt_timeout };

    within(limit, node, async {
        let connection = node.connect_for_stream().await?;
        let opened = tokio::select! {
            biased;
            opened = subscription.open(node, &connection) => opened,
            () = connection.ping_until_dead() => Err(no_answer(node)),
        };
        let messages = opened.inspect_err(|status| drop_if_broken(node, &connection, status))?;
        Ok(OpenStream { node: Arc::clone(node), connection, messages })
    })
    .await
}

impl OpenStream {
    async fn next_message(&mut self) -> Result<WatchEvent, Status> {
        let message = tokio::select! {
            biased;
            message = within(IDLE_TIMEOUT, &self.node, self.messages.message()) => message,
            () = self.connection.found_dead() => Err(no_answer(&self.node)),
        };
        let ended = || Status::unavailable(format!("{}: the node ended the stream", self.node.address));
        let message = message.and_then(|message| message.ok_or_else(ended));
        match &message {
            Ok(_) => self.connection.record_answer(),
            Err(status) => drop_if_broken(&self.node, &self.connection, status),
        }
        message
    }
}

/// Drops the connection unless `status` comes from a node that stays.
fn drop_if_broken(node: &Node, connection: &Connection, status: &Status) {
    if server_reason(status).is_none_or(|reason| reason == Reason::Stopping.as_str()) {
        node.drop_connection(connection);
    }
}

/// Closes the connection to a member that the stream has left. Otherwise the one whose address a class was given would
/// keep a connection for everybody.
fn leave(client: &Client, node: &Node) {
    if client.nodes().members().contains(&node.address) {
        node.close();
    }
}

/// Sends the client's calls to `node`, and ends the tries if it is the client's first choice.
fn finish_move(client: &Client, node: &Node, move_tries: &mut u32) {
    if client.nodes().shuffled_members().first().is_some_and(|member| member.address == node.address) {
        *move_tries = 0;
    }
    client.nodes().set_own_node(&node.address);
    client.release_reads();
}

/// Tries the members in random order, and returns the first that continues the stream, with its first message. Returns
/// `None` if `current` comes first, or if no member answers.
async fn open_on_random_member(
    client: &Client,
    current: &Node,
    subscription: &Subscription,
) -> Option<(OpenStream, WatchEvent)> {
    // Only some heartbeats name the members.
    if client.nodes().members().is_empty() {
        client.status_of(&current.address).await.ok()?;
    }

    for member in client.nodes().shuffled_members() {
        if member.address == current.address {
            break;
        }
        // Opening a watch is a linearizable read, so a member that is cut off or far behind doesn't answer in time.
        let start = async {
            let mut stream = open(client, &member, subscription).await?;
            let first = stream.next_message().await?;
            Ok((stream, first))
        };
        if let Ok((stream, first)) =
            within(client.options().connect_timeout + client.options().attempt_timeout, &member, Box::pin(start)).await
            && subscription.continues_with(&first)
        {
            return Some((stream, first));
        }
    }
    None
}

async fn within<T>(limit: Duration, node: &Node, call: impl Future<Output = Result<T, Status>>) -> Result<T, Status> {
    tokio::time::timeout(limit, call).await.map_err(|_| no_answer(node))?
}

fn no_answer(node: &Node) -> Status {
    Status::unavailable(format!("{}: no answer in time", node.address))
}
