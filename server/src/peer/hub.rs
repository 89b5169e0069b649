//! Manages this node's peer connections, handshakes and outbound messages.

use std::collections::{BTreeMap, HashMap};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};
use std::time::Duration;

use lectern_proto::internal::v1::{self as wire, peer_frame::Kind};
use lectern_raft::membership::Stage;
use lectern_raft::{HelloRejection, Input, NodeId};
use lectern_tls::{Connector, Name};
use tokio::runtime::Handle;
use tokio::sync::{oneshot, watch};
use tokio::task::AbortHandle;

use super::hello::LogStatus;
use super::link_watch::LinkWatch;
use super::peer_sessions::PeerSessions;
use super::send_queue::SendQueue;
use super::{dialer, hello, history, send_snapshot};
use crate::node::{Member, Members, Shared};
use crate::store::DataDir;
use crate::tls;

/// How long to wait for the replica to check a hello. The replica answers within one step, so only a stalled node times
/// out.
const REPLICA_TIMEOUT: Duration = Duration::from_secs(2);

/// The maximum number of peers whose last rejection reason is remembered.
const MAX_REFUSED: usize = 64;

type HelloResult = Result<lectern_raft::Hello, HelloRejection>;

/// The outbound link to one peer. Dropping it stops the peer's dialer task.
struct Link {
    queue: Arc<SendQueue>,
    address: watch::Sender<String>,
    /// The peer's address in the member list. Empty if this node doesn't know the peer as a member.
    listed_address: String,
}

impl Link {
    /// Sets the peer's address. The dialer reconnects if the address changed.
    fn set_address(&self, address: &str) {
        self.address.send_if_modified(|known| {
            let moved = *known != address;
            address.clone_into(known);
            moved
        });
    }
}

/// Peer addresses from sources other than the replicated roster.
pub(crate) struct PeerAddresses {
    /// The members at the time the cluster was created or this node joined.
    pub(crate) known: BTreeMap<NodeId, Member>,
    /// Addresses from the configuration file. They override all others.
    pub(crate) configured: BTreeMap<NodeId, String>,
}

/// Holds the links to all peers, and the handshakes that are waiting for the replica.
pub(crate) struct Hub {
    pub(super) shared: Arc<Shared>,
    pub(super) data: Arc<DataDir>,
    pub(super) own: lectern_raft::Hello,
    addresses: PeerAddresses,
    links: RwLock<BTreeMap<NodeId, Link>>,
    /// A counter that numbers the handshakes, so that a late result from the replica can't complete the wrong
    /// handshake.
    handshakes: AtomicU64,
    pending_handshakes: Mutex<HashMap<u64, oneshot::Sender<HelloResult>>>,
    /// The last rejection reason for each peer.
    refused: Mutex<BTreeMap<NodeId, String>>,
    /// The number of each peer's newest inbound stream.
    inbound: Mutex<HashMap<NodeId, u64>>,
    pub(crate) link_watch: LinkWatch,
    pub(super) peer_sessions: Arc<PeerSessions>,
    /// Held while staging a snapshot, so that only one stream stages at a time.
    pub(super) staging: tokio::sync::Mutex<()>,
    /// The clients' runtime, which also transfers snapshots.
    pub(super) runtime: Handle,
    /// Runs the links (`own_thread.rs`).
    peer_runtime: Handle,
}

impl Hub {
    /// Creates a hub without links. `own` is the local replica's identity. Must be called within the clients' runtime.
    pub(crate) fn new(
        shared: Arc<Shared>,
        data: Arc<DataDir>,
        own: lectern_raft::Hello,
        addresses: PeerAddresses,
        peer_runtime: Handle,
    ) -> Arc<Self> {
        Arc::new(Self {
            shared,
            data,
            own,
            addresses,
            links: RwLock::default(),
            handshakes: AtomicU64::new(0),
            pending_handshakes: Mutex::default(),
            refused: Mutex::default(),
            inbound: Mutex::default(),
            link_watch: LinkWatch::default(),
            peer_sessions: PeerSessions::new(),
            staging: tokio::sync::Mutex::default(),
            runtime: Handle::current(),
            peer_runtime,
        })
    }

    /// Updates the links to match `members`. Also keeps the links to peers that dialed this node but aren't listed yet.
    /// If a joining node's roster is still empty, the node dials the members listed in its join response.
    pub(crate) fn update_members(self: &Arc<Self>, members: &Members) {
        let present = self.resolve_peers(members);
        self.shared.board.set_peers(present.iter().map(|(node, (_, member))| (*node, member.clone())).collect());
        let wanted: BTreeMap<NodeId, String> = present
            .into_iter()
            // Don't dial a peer that isn't in the Raft configuration yet. That peer dials this node instead.
            .filter(|(_, (stage, _))| *stage != Stage::Enrolled)
            .map(|(node, (_, member))| (node, self.address_to_dial(node, &member.peer_address).to_owned()))
            .filter(|(_, address)| !address.is_empty())
            .collect();
        let mut links = self.links_mut();
        links.retain(|peer, link| {
            wanted.contains_key(peer) || (link.listed_address.is_empty() && !members.has_left(*peer))
        });
        for (peer, address) in wanted {
            match links.get_mut(&peer) {
                // Keep the link as it is, since the peer may have reported a newer address.
                Some(link) if link.listed_address == address => {}
                Some(link) => {
                    link.set_address(&address);
                    link.listed_address = address;
                }
                None => {
                    links.insert(peer, self.spawn_link(peer, address));
                }
            }
        }
    }

    /// Dials an accepted peer at the address in its hello, unless the configuration overrides that address. This node
    /// may not know the address yet, if it was offline when the peer joined or moved. Without a link to the peer, this
    /// node couldn't reply if the peer became leader.
    pub(super) fn dial_back(self: &Arc<Self>, hello: &wire::Hello) {
        let peer = hello.node_id;
        let address = self.address_to_dial(peer, &hello.peer_address);
        if address.is_empty() {
            return;
        }
        let mut links = self.links_mut();
        if let Some(link) = links.get(&peer) {
            link.set_address(address);
        } else if !self.shared.members.borrow().has_left(peer) {
            links.insert(peer, Link { listed_address: String::new(), ..self.spawn_link(peer, address.to_owned()) });
        }
    }

    /// Returns the peer's address in `[peers]`, or else the advertised one. A configured address may work only from this
    /// node, so it is never reported to others.
    fn address_to_dial<'a>(&'a self, peer: NodeId, advertised: &'a str) -> &'a str {
        self.addresses.configured.get(&peer).map_or(advertised, String::as_str)
    }

    /// Creates a link to a peer and spawns its dialer task.
    fn spawn_link(self: &Arc<Self>, peer: NodeId, address: String) -> Link {
        metrics::gauge!("lectern_peer_reachable", "peer" => peer.to_string()).increment(0.0);
        metrics::counter!("lectern_peer_messages_dropped_total", "peer" => peer.to_string()).increment(0);
        let (sender, receiver) = watch::channel(address.clone());
        let link = Link { queue: Arc::default(), address: sender, listed_address: address };
        self.peer_runtime.spawn(dialer::keep_connected(self.clone(), peer, link.queue.clone(), receiver));
        link
    }

    /// Returns all other members, with the addresses that they advertise.
    fn resolve_peers(&self, members: &Members) -> BTreeMap<NodeId, (Stage, Member)> {
        let known = &self.addresses.known;
        let mut present = members.present();
        if present.is_empty() {
            present = known.iter().map(|(node, member)| (*node, (Stage::Member, member.clone()))).collect();
        }
        present.remove(&self.own.node);
        for (node, (_, member)) in &mut present {
            // If the member hasn't reported its own details yet, use the details that this node started with.
            if let Some(known) = known.get(node).filter(|_| member.peer_address.is_empty()) {
                *member = known.clone();
            }
        }
        present
    }

    /// Queues a Raft message, or drops it if the queue is full. The replica only learns of a dropped message from the
    /// peer's response, after the queue has drained. If the replica were told immediately, it would resend everything
    /// that is still queued.
    pub(crate) fn send(&self, to: NodeId, bytes: Vec<u8>, urgent: bool) {
        let queued = self.links().get(&to).and_then(|link| link.queue.send(Kind::Raft(bytes), urgent));
        if queued == Some(false) {
            metrics::counter!("lectern_peer_messages_dropped_total", "peer" => to.to_string()).increment(1);
        }
    }

    /// Sends this node's hash chain value at log index `index` to all peers.
    pub(crate) fn broadcast_state_hash(&self, index: u64, hash: [u8; 32]) {
        for link in self.links().values() {
            let _not_connected =
                link.queue.send(Kind::StateHash(wire::StateHash { index, hash: hash.to_vec() }), false);
        }
    }

    /// Streams a checkpoint to a peer in the background. When the transfer ends, sends `SnapshotSent` to the replica
    /// and calls `done` with the ID. Neither happens if the task is aborted.
    pub(crate) fn send_snapshot(
        self: &Arc<Self>,
        to: NodeId,
        id: String,
        message: Vec<u8>,
        done: impl FnOnce(String) + Send + 'static,
    ) -> AbortHandle {
        let hub = self.clone();
        let sending = self.runtime.spawn(async move {
            let sent = send_snapshot::send(&hub, to, &id, message).await;
            match &sent {
                Ok(bytes) => tracing::info!(to, id, bytes, "sent a snapshot"),
                Err(problem) => tracing::warn!(to, id, problem, "could not send a snapshot"),
            }
            hub.shared.inbox.push(Input::SnapshotSent { to, id: id.clone(), ok: sent.is_ok() });
            done(id);
        });
        sending.abort_handle()
    }

    /// Deletes a partially received snapshot if its transfer was abandoned.
    pub(crate) fn drop_stale_snapshot(&self) {
        let Ok(_guard) = self.staging.try_lock() else { return };
        if let Err(problem) = self.data.drop_stale_partial() {
            tracing::warn!(%problem, "could not delete an unfinished snapshot");
        }
    }

    /// Deletes a partially received snapshot, unless its transfer is still in progress.
    pub(crate) fn drop_partial_snapshot(&self) -> std::io::Result<()> {
        let Ok(_turn) = self.staging.try_lock() else { return Ok(()) };
        self.data.delete_partial()
    }

    /// Passes the replica's decision on a hello to the waiting handshake.
    pub(crate) fn resolve_handshake(&self, connection: u64, result: HelloResult) {
        if let Some(waiting) = self.pending_handshakes().remove(&connection) {
            let _gave_up = waiting.send(result);
        }
    }

    /// Asks the replica to check a peer's hello, and records the peer's details if the hello is accepted. `welcomed` is
    /// true if the peer has accepted this node's hello. `certified` is the name in the connection's certificate.
    pub(super) async fn check_hello(
        &self,
        hello: &wire::Hello,
        welcomed: bool,
        certified: Option<&Name>,
    ) -> Result<(), HelloRejection> {
        let reject = |reason| HelloRejection { reason, removed: false };
        self.require_certified(hello, certified).map_err(reject)?;
        let mut greeting = hello::to_greeting(hello, &self.own, welcomed).map_err(reject)?;
        let connection = self.handshakes.fetch_add(1, Ordering::Relaxed);
        let (result_tx, result_rx) = oneshot::channel();
        self.pending_handshakes().insert(connection, result_tx);
        self.peer_sessions.with_durable_index(hello, |durable| {
            greeting.durable = durable;
            self.shared.inbox.push(Input::Hello { connection, greeting });
        });
        let result = tokio::time::timeout(REPLICA_TIMEOUT, result_rx).await;
        self.pending_handshakes().remove(&connection);
        match result {
            Ok(Ok(Ok(_))) => {
                self.shared.board.peer_introduced(hello.node_id, hello::member(hello));
                Ok(())
            }
            Ok(Ok(Err(refused))) => Err(refused),
            Ok(Err(_)) | Err(_) => Err(reject("the node is too busy for a handshake; try again".into())),
        }
    }

    /// Rejects a peer whose hello doesn't match its certificate. Always succeeds if TLS is off.
    pub(super) fn require_certified(&self, hello: &wire::Hello, certified: Option<&Name>) -> Result<(), String> {
        if self.shared.tls.is_some() { hello::require_certified(hello, certified) } else { Ok(()) }
    }

    /// Records why a peer was rejected. Returns true if the reason differs from the previous one.
    pub(super) fn is_new_rejection(&self, peer: NodeId, reason: &str) -> bool {
        let mut refused = self.refused.lock().unwrap_or_else(PoisonError::into_inner);
        if refused.get(&peer).is_some_and(|before| before == reason) {
            return false;
        }
        // Bound the map, since a caller can claim any node ID.
        if refused.len() >= MAX_REFUSED {
            refused.clear();
        }
        refused.insert(peer, reason.to_owned());
        true
    }

    fn links(&self) -> RwLockReadGuard<'_, BTreeMap<NodeId, Link>> {
        self.links.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn links_mut(&self) -> RwLockWriteGuard<'_, BTreeMap<NodeId, Link>> {
        self.links.write().unwrap_or_else(PoisonError::into_inner)
    }

    fn pending_handshakes(&self) -> MutexGuard<'_, HashMap<u64, oneshot::Sender<HelloResult>>> {
        self.pending_handshakes.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Builds this node's hello for a peer.
    pub(super) async fn introduction(&self, to: NodeId) -> Result<wire::Hello, String> {
        let board = &self.shared.board;
        let mut changed = board.changed();
        // If the node has just started, wait for the replica's first step.
        let started = async {
            loop {
                if let Some(durable_index) = board.durable_index() {
                    return durable_index;
                }
                let _never_closed = changed.changed().await;
            }
        };
        let durable_index = tokio::time::timeout(REPLICA_TIMEOUT, started).await.map_err(|_| "the node is starting")?;
        let (configured_at, member) = board.membership();
        let log_status = LogStatus { configured_at, member, durable_index };
        let hello = hello::introduce(&self.own, self.peer_sessions.boot(), board.own(), log_status, to);
        Ok(wire::Hello { history: Some(history::encode(board.history_for(to))), ..hello })
    }

    /// Closes the streams of a peer that was removed, or that is using the ID of a different node. The next connection
    /// to or from that peer needs a new handshake.
    pub(crate) fn disconnect(&self, peer: NodeId) {
        hang_up(&self.links(), peer);
        self.new_inbound(peer);
    }

    /// Returns the connector for dialing a peer, with TLS if it is configured.
    pub(super) fn connector(&self, peer: NodeId) -> Connector {
        tls::connector(self.shared.tls.as_ref(), peer)
    }

    /// Returns the certificate name that TLS verifies when dialing `peer`, or `None` if TLS is off.
    pub(super) fn verified_name(&self, peer: NodeId) -> Option<Name> {
        let name = || Name::Node { cluster: self.own.cluster_id.clone(), node: peer };
        self.shared.tls.as_ref().map(|_| name())
    }

    pub(super) fn address(&self, peer: NodeId) -> Option<String> {
        self.links().get(&peer).map(|link| link.address.borrow().clone())
    }

    /// Registers a new inbound stream from a peer and returns its number. The peer's older streams then close.
    pub(super) fn new_inbound(&self, peer: NodeId) -> u64 {
        let mut inbound = self.inbound.lock().unwrap_or_else(PoisonError::into_inner);
        let number = inbound.entry(peer).or_default();
        *number += 1;
        *number
    }

    /// Returns the number of the peer's newest inbound control stream.
    pub(super) fn newest_inbound(&self, peer: NodeId) -> u64 {
        self.inbound.lock().unwrap_or_else(PoisonError::into_inner).get(&peer).copied().unwrap_or_default()
    }
}

/// Closes the stream to a peer, so that its dialer reconnects. Only [`Hub::update_members`] decides which peers are
/// dialed.
fn hang_up(links: &BTreeMap<NodeId, Link>, peer: NodeId) {
    if let Some(link) = links.get(&peer) {
        // Signal an address change, which makes the dialer reconnect.
        link.address.send_modify(|_| {});
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn dialer_reconnects_after_hang_up() {
        let (address, mut dialed) = watch::channel("10.0.0.4:7601".to_owned());
        let links = BTreeMap::from([(4, Link { queue: Arc::default(), address, listed_address: String::new() })]);
        hang_up(&links, 4);
        assert!(dialed.changed().await.is_ok(), "the dialer was not told to reconnect");
        assert_eq!(*dialed.borrow(), "10.0.0.4:7601");
    }
}
