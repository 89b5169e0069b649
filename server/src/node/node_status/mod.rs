//! The status of this node and its peers. The node's threads write it, and the `status` call reads it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use lectern_proto::v1::{ConnectFailure, Membership, NodeRole, OtherHistory, Stall, StallCause};
use lectern_raft::{ClockVerdict, FileObstacle, Histories, History, NodeId, Role, UpgradeStage};
use tokio::sync::watch;

use super::stats::Stats;
use super::{Contact, Leadership};

mod report;

/// The prefix of a peer's notice when either side rejected the handshake.
pub(crate) const REFUSED_PREFIX: &str = "refused: ";

/// A member's addresses and version, from the configuration or from its handshake.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Member {
    pub(crate) client_address: String,
    pub(crate) peer_address: String,
    pub(crate) version: String,
    pub(crate) max_feature_level: u32,
}

/// A copy of the replica's status after its last step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ReplicaView {
    pub(crate) role: Role,
    pub(crate) term: u64,
    pub(crate) leader: NodeId,
    /// True if this node is the leader and has committed an entry in its term.
    pub(crate) ready: bool,
    pub(crate) commit: u64,
    pub(crate) first_index: u64,
    pub(crate) last_index: u64,
    /// The first index and the number of the log's newest terms.
    pub(crate) term_starts: Vec<(u64, u64)>,
    /// The last log index that is durable on this node. `None` before the first step.
    pub(crate) durable_index: Option<u64>,
    /// Each peer's match index. Only set on the leader.
    pub(crate) matched: Vec<(NodeId, u64)>,
    /// The result of comparing this node's clock with its peers'.
    pub(crate) clock: ClockVerdict,
    pub(crate) file_obstacle: Option<FileObstacle>,
    /// The log index up to which this node knows the configuration.
    pub(crate) configured_at: u64,
    /// True if this node is a member as of `configured_at`.
    pub(crate) member: bool,
    /// The cluster's initial members that haven't accepted this node's handshake yet.
    pub(crate) unmet: Vec<NodeId>,
    pub(crate) stall: Option<Stall>,
    /// The stalls that peers have reported to this node.
    pub(crate) peer_stalls: Vec<(NodeId, Stall)>,
}

#[derive(Default)]
#[allow(clippy::struct_excessive_bools, reason = "the observations are independent")]
struct Peer {
    /// The peer's details. They come from the roster until the peer completes a handshake.
    member: Member,
    introduced: bool,
    connected: bool,
    last_contact: Option<Instant>,
    /// The applied index that the peer last reported.
    applied: Option<u64>,
    clock_offset_ms: Option<i64>,
    /// True if this node can't reach the peer's client address.
    client_unreachable: bool,
    /// True if only this node's small packets reach the peer.
    large_packets_lost: bool,
    connect_failure: ConnectFailure,
    /// True if the last handshake showed that the peer runs a release with another data format.
    has_other_format: bool,
    notice: String,
    /// Where the peer's history ended in its last handshake. Only reported if it differs from this node's.
    history: Option<OtherHistory>,
}

struct BoardState {
    replica: ReplicaView,
    applied: u64,
    feature_level: u32,
    peers: BTreeMap<NodeId, Peer>,
    /// The peers that report that they can't reach this node's client address.
    unreachable_from: BTreeSet<NodeId>,
    membership: Option<Membership>,
    predecessors: Vec<String>,
    refused_in_upgrade: Vec<String>,
    histories: Histories,
    former_cluster: Option<OtherHistory>,
    leader_lost_at: Option<Instant>,
}

/// The status of this node and its peers, shared between threads.
pub(crate) struct StatusBoard {
    cluster_id: String,
    node: NodeId,
    own: Member,
    started: Instant,
    state: Mutex<BoardState>,
    stats: Arc<Stats>,
    changed: watch::Sender<()>,
    leadership: watch::Sender<Leadership>,
    serving: watch::Sender<bool>,
    upgrade_stage: watch::Sender<Option<UpgradeStage>>,
}

impl StatusBoard {
    pub(crate) fn new(cluster_id: String, node: NodeId, own: Member) -> Self {
        let replica = ReplicaView {
            role: Role::Follower,
            term: 0,
            leader: 0,
            ready: false,
            commit: 0,
            first_index: 0,
            last_index: 0,
            term_starts: Vec::new(),
            durable_index: None,
            matched: Vec::new(),
            clock: ClockVerdict { offset_ms: 0, compared: true, agreed: true, good: true, confirmed: false },
            file_obstacle: None,
            configured_at: 0,
            member: false,
            unmet: Vec::new(),
            stall: None,
            peer_stalls: Vec::new(),
        };
        let state = BoardState {
            replica,
            applied: 0,
            feature_level: 0,
            peers: BTreeMap::new(),
            unreachable_from: BTreeSet::new(),
            membership: None,
            predecessors: Vec::new(),
            refused_in_upgrade: Vec::new(),
            histories: Histories::default(),
            former_cluster: None,
            leader_lost_at: None,
        };
        Self {
            cluster_id,
            node,
            own,
            started: Instant::now(),
            state: Mutex::new(state),
            stats: Arc::default(),
            changed: watch::Sender::new(()),
            leadership: watch::Sender::default(),
            serving: watch::Sender::new(false),
            upgrade_stage: watch::Sender::new(None),
        }
    }

    fn lock(&self) -> MutexGuard<'_, BoardState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn node(&self) -> NodeId {
        self.node
    }

    pub(crate) fn cluster_id(&self) -> &str {
        &self.cluster_id
    }

    pub(crate) fn stats(&self) -> &Arc<Stats> {
        &self.stats
    }

    /// Returns this node's own addresses and version.
    pub(crate) fn own(&self) -> &Member {
        &self.own
    }

    /// Subscribes to status changes. Each write to the cluster notifies the receiver several times. The passing of time
    /// alone causes no notification.
    pub(crate) fn changed(&self) -> watch::Receiver<()> {
        self.changed.subscribe()
    }

    pub(crate) fn watch_leadership(&self) -> watch::Receiver<Leadership> {
        self.leadership.subscribe()
    }

    /// Subscribes to whether this node has a leader and isn't stalled.
    pub(crate) fn watch_serving(&self) -> watch::Receiver<bool> {
        self.serving.subscribe()
    }

    /// Records the replica's status after a step.
    pub(crate) fn set_replica(&self, view: ReplicaView) {
        let leadership = Leadership { term: view.term, leader: view.leader };
        let is_serving = leadership.has_leader() && view.stall.is_none() && !self.is_upgrading();
        self.serving.send_if_modified(|current| std::mem::replace(current, is_serving) != is_serving);
        {
            let mut state = self.lock();
            if state.replica == view {
                return;
            }
            if state.replica.leader != 0 && !leadership.has_leader() {
                state.leader_lost_at = Some(Instant::now());
            }
            state.replica = view;
        }
        self.leadership.send_if_modified(|current| std::mem::replace(current, leadership) != leadership);
        self.changed.send_replace(());
    }

    /// Records what an upgrade is waiting for.
    pub(crate) fn set_upgrade_stage(&self, stage: Option<UpgradeStage>) {
        if self.upgrade_stage.send_if_modified(|current| std::mem::replace(current, stage) != stage) {
            if let Some(stage) = stage {
                tracing::info!(?stage, "this node serves no clients until its data is upgraded");
            }
            self.changed.send_replace(());
        }
    }

    /// Returns true while an upgrade keeps this node from using its state.
    pub(crate) fn is_upgrading(&self) -> bool {
        self.upgrade_stage.borrow().is_some()
    }

    /// Waits until no upgrade keeps this node from using its state.
    pub(crate) async fn upgraded(&self) {
        let mut stage = self.upgrade_stage.subscribe();
        let _never_closed = stage.wait_for(Option::is_none).await;
    }

    /// Records the commands of the old log that the last upgrade refused.
    pub(crate) fn set_refused_in_upgrade(&self, commands: Vec<String>) {
        self.lock().refused_in_upgrade = commands;
    }

    /// Records the version of a peer with another data format, or `None` if the last attempt to connect met no such peer.
    pub(crate) fn set_other_format(&self, peer: NodeId, version: Option<&str>) {
        if self.lock().peers.get(&peer).is_none_or(|known| known.has_other_format == version.is_some()) {
            return;
        }

        self.update_peer(peer, |known| {
            known.has_other_format = version.is_some();
            if let Some(version) = version {
                version.clone_into(&mut known.member.version);
            }
        });
    }

    /// Records what the replica knows about the nodes' histories.
    pub(crate) fn set_histories(&self, histories: Histories) {
        self.lock().histories = histories;
    }

    /// Records where a peer's history ends, from an authenticated handshake.
    pub(crate) fn set_peer_history(&self, history: OtherHistory) {
        self.update_peer(history.node_id, |known| known.history = Some(history));
    }

    /// Records whether the cluster that this one replaced has a quorum.
    pub(crate) fn set_former_cluster(&self, history: Option<OtherHistory>) {
        self.lock().former_cluster = history;
    }

    /// Returns true if this node has a leader, or had one within `period`.
    pub(crate) fn had_leader_within(&self, period: Duration) -> bool {
        let state = self.lock();
        state.replica.leader != 0 || state.leader_lost_at.is_some_and(|at| at.elapsed() < period)
    }

    /// Returns true if this node's disk hangs, or if it leads and its entries reach no majority.
    pub(crate) fn is_stalled(&self) -> bool {
        self.lock().replica.stall.is_some()
    }

    /// Returns the history for a handshake with `peer`.
    pub(crate) fn history_for(&self, peer: NodeId) -> History {
        self.lock().histories.for_peer(peer)
    }

    pub(crate) fn set_applied(&self, applied: u64, feature_level: u32) {
        {
            let mut state = self.lock();
            state.applied = applied;
            state.feature_level = feature_level;
        }
        self.changed.send_replace(());
    }

    /// Records the IDs of the clusters that the state was restored from. These IDs only change when the state is
    /// replaced.
    pub(crate) fn set_predecessors(&self, cluster_ids: Vec<String>) {
        self.lock().predecessors = cluster_ids;
    }

    /// Replaces the known peers with the peers in the roster. Details from a peer's own handshake take precedence.
    pub(crate) fn set_peers(&self, members: BTreeMap<NodeId, Member>) {
        {
            let mut state = self.lock();
            state.peers.retain(|peer, _| members.contains_key(peer));
            for (node, member) in members {
                let peer = state.peers.entry(node).or_default();
                if !peer.introduced {
                    peer.member = member;
                }
            }
        }
        self.changed.send_replace(());
    }

    /// Records the membership as the replica sees it.
    pub(crate) fn set_membership(&self, membership: Membership) {
        {
            let mut state = self.lock();
            if state.membership.as_ref() == Some(&membership) {
                return;
            }
            state.membership = Some(membership);
        }
        self.changed.send_replace(());
    }

    /// Returns the self-reported details of this node and of every peer that has completed a handshake.
    pub(crate) fn introduced(&self) -> BTreeMap<NodeId, Member> {
        let state = self.lock();
        let others = state.peers.iter().filter(|(_, peer)| peer.introduced);
        others.map(|(node, peer)| (*node, peer.member.clone())).chain([(self.node, self.own.clone())]).collect()
    }

    /// Returns the known details of all other members.
    pub(crate) fn others(&self) -> BTreeMap<NodeId, Member> {
        self.lock().peers.iter().map(|(node, peer)| (*node, peer.member.clone())).collect()
    }

    /// Returns the feature level of the applied state.
    pub(crate) fn feature_level(&self) -> u32 {
        self.lock().feature_level
    }

    /// Records a peer's details from an accepted handshake.
    pub(crate) fn peer_introduced(&self, peer: NodeId, member: Member) {
        // The peer may belong to a configuration that this node doesn't know yet.
        self.lock().peers.entry(peer).or_default();
        self.update_peer(peer, |known| {
            known.member = member;
            known.introduced = true;
            known.last_contact = Some(Instant::now());
        });
    }

    pub(crate) fn peer_connected(&self, peer: NodeId, connected: bool) {
        metrics::gauge!("lectern_peer_reachable", "peer" => peer.to_string()).set(f64::from(u8::from(connected)));
        self.update_peer(peer, |known| {
            known.connected = connected;
            if connected {
                known.notice.clear();
                known.has_other_format = false;
                known.connect_failure = ConnectFailure::Unspecified;
                known.last_contact = Some(Instant::now());
            }
        });
    }

    /// Returns true if this node's streams to the peer are open.
    pub(crate) fn is_peer_connected(&self, peer: NodeId) -> bool {
        self.lock().peers.get(&peer).is_some_and(|known| known.connected)
    }

    /// Records whether this node's full-size packets to a peer get lost.
    pub(crate) fn set_large_packets_lost(&self, peer: NodeId, are_lost: bool) {
        if self.lock().peers.get(&peer).is_none_or(|known| known.large_packets_lost == are_lost) {
            return;
        }

        if are_lost {
            tracing::warn!(peer, "the link to a peer loses full-size packets; check the network's MTU");
        }
        self.update_peer(peer, |known| known.large_packets_lost = are_lost);
    }

    /// Records how far the last attempt to connect to a peer got.
    pub(crate) fn set_connect_failure(&self, peer: NodeId, failure: ConnectFailure) {
        if self.lock().peers.get(&peer).is_some_and(|known| known.connect_failure != failure) {
            self.update_peer(peer, |known| known.connect_failure = failure);
        }
    }

    /// Records a notice about a peer for operators.
    pub(crate) fn peer_notice(&self, peer: NodeId, notice: &str) {
        self.update_peer(peer, |known| notice.clone_into(&mut known.notice));
    }

    pub(crate) fn peer_heard(&self, peer: NodeId) {
        if let Some(known) = self.lock().peers.get_mut(&peer) {
            known.last_contact = Some(Instant::now());
        }
    }

    pub(crate) fn peer_applied(&self, peer: NodeId, index: u64) {
        if let Some(known) = self.lock().peers.get_mut(&peer) {
            known.applied = Some(index);
        }
    }

    /// Records how far a peer's clock is ahead of this node's.
    pub(crate) fn peer_clock(&self, peer: NodeId, offset_ms: i64) {
        self.update_peer(peer, |known| known.clock_offset_ms = Some(offset_ms));
    }

    /// Returns the connected peers whose client address is known.
    pub(crate) fn connected(&self) -> Vec<Contact> {
        let state = self.lock();
        let connected = state.peers.iter().filter(|(_, peer)| peer.connected && !peer.member.client_address.is_empty());
        connected.filter_map(|(node, _)| self.contact_in(&state, *node)).collect()
    }

    /// Records whether calls to a peer's client address succeed.
    pub(crate) fn set_peer_reachable(&self, peer: NodeId, reachable: bool) {
        self.update_peer(peer, |known| known.client_unreachable = !reachable);
    }

    /// Returns true unless the last call to the peer's client address failed.
    pub(crate) fn can_reach(&self, peer: NodeId) -> bool {
        !self.lock().peers.get(&peer).is_some_and(|known| known.client_unreachable)
    }

    /// Records a peer's report of whether it can reach this node's client address.
    pub(crate) fn set_reachable_from(&self, peer: NodeId, reachable: bool) {
        let mut state = self.lock();
        if reachable {
            state.unreachable_from.remove(&peer);
        } else {
            state.unreachable_from.insert(peer);
        }
    }

    /// Returns true unless most connected peers fail to reach this node's client address.
    pub(crate) fn is_reachable(&self) -> bool {
        is_reachable(&self.lock())
    }

    /// Returns the result of the last clock comparison.
    pub(crate) fn clock(&self) -> ClockVerdict {
        self.lock().replica.clock
    }

    /// Returns true if this node's clock is confirmed, so that it may advance cluster time.
    pub(crate) fn is_time_confirmed(&self) -> bool {
        self.clock().confirmed
    }

    /// Returns what keeps files out although writes commit. The status and the metrics both report this.
    pub(crate) fn file_obstacle(&self) -> Option<FileObstacle> {
        self.lock().replica.file_obstacle
    }

    /// Returns true if the cluster has enough disk space to accept files.
    pub(crate) fn accepts_files(&self) -> bool {
        self.file_obstacle() != Some(FileObstacle::DisksFull)
    }

    fn update_peer(&self, peer: NodeId, change: impl FnOnce(&mut Peer)) {
        if let Some(known) = self.lock().peers.get_mut(&peer) {
            change(known);
        }
        self.changed.send_replace(());
    }

    /// Returns the log index up to which this node knows the Raft configuration, and whether this node is a member at
    /// that index.
    pub(crate) fn membership(&self) -> (u64, bool) {
        let state = self.lock();
        (state.replica.configured_at, state.replica.member)
    }

    /// Returns the last durable log index, or `None` if the replica hasn't started yet.
    pub(crate) fn durable_index(&self) -> Option<u64> {
        self.lock().replica.durable_index
    }

    /// Returns the last log index that the state machine has applied.
    pub(crate) fn applied(&self) -> u64 {
        self.lock().applied
    }

    /// Returns an upper bound on how stale this node's state is, in milliseconds.
    ///
    /// If this node has applied as many entries as the leader, the bound is the time since the leader's last message.
    /// Otherwise the bound is `last_command_ms`, the age of the last applied command. Returns `None` if there is no
    /// leader, or if this node is behind and its clock is wrong.
    pub(crate) fn state_age_ms(&self, last_command_ms: u64) -> Option<u64> {
        let state = self.lock();
        let replica = &state.replica;
        let (heard_ms, leader_index) = if replica.leader == self.node {
            (0, Some(replica.commit))
        } else {
            let leader = state.peers.get(&replica.leader)?;
            (milliseconds_since(leader.last_contact?), leader.applied)
        };
        if leader_index.is_some_and(|index| state.applied >= index) {
            return Some(heard_ms);
        }
        replica.clock.agreed.then_some(last_command_ms)
    }

    pub(crate) fn term(&self) -> u64 {
        self.lock().replica.term
    }

    pub(crate) fn leader(&self) -> Option<Contact> {
        let state = self.lock();
        self.contact_in(&state, state.replica.leader)
    }

    pub(crate) fn leads(&self) -> bool {
        self.lock().replica.leader == self.node
    }

    /// Returns a node's contact details, or `None` for node ID 0.
    pub(crate) fn contact(&self, node_id: NodeId) -> Option<Contact> {
        self.contact_in(&self.lock(), node_id)
    }

    fn contact_in(&self, state: &BoardState, node_id: NodeId) -> Option<Contact> {
        let is_self = node_id == self.node;
        let client_address = if is_self {
            self.own.client_address.clone()
        } else {
            state.peers.get(&node_id).map_or_default(|peer| peer.member.client_address.clone())
        };
        (node_id != 0).then_some(Contact { node_id, client_address, is_self })
    }
}

pub(super) fn role(role: Role) -> NodeRole {
    match role {
        Role::Leader => NodeRole::Leader,
        Role::Follower => NodeRole::Follower,
        Role::Candidate => NodeRole::Candidate,
        Role::Learner => NodeRole::Learner,
    }
}

/// Returns true unless most connected peers fail to reach this node. If only one of several peers fails, the cause is
/// probably that peer's firewall.
fn is_reachable(state: &BoardState) -> bool {
    let connected = state.peers.iter().filter(|(_, peer)| peer.connected).map(|(node, _)| node);
    let (failing, others): (Vec<&u64>, Vec<&u64>) = connected.partition(|node| state.unreachable_from.contains(*node));
    failing.len() <= others.len()
}

fn milliseconds_since(at: Instant) -> u64 {
    u64::try_from(at.elapsed().as_millis()).unwrap_or(u64::MAX)
}

/// Returns how many seconds this node's clock is ahead of the voters' median clock.
pub(super) fn ahead_seconds(clock: ClockVerdict) -> f64 {
    -seconds(clock.offset_ms)
}

#[allow(clippy::cast_precision_loss)] // Clock offsets are far below 2^52 ms.
pub(super) fn seconds(milliseconds: i64) -> f64 {
    milliseconds as f64 / 1_000.0
}

/// Converts a stall for the status. The duration is in whole seconds, so that the status doesn't change with every tick.
pub(super) fn stall(stall: lectern_raft::Stall) -> Stall {
    let cause = match stall.cause {
        lectern_raft::StallCause::Disk => StallCause::Disk,
        lectern_raft::StallCause::Replication => StallCause::Replication,
    };
    Stall { cause: cause.into(), duration_ms: stall.duration_ms / 1_000 * 1_000 }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A balancer must avoid a stalled node. With full disks it would have no node left, although most calls work.
    #[test]
    fn stall_ends_serving_but_full_disks_do_not() {
        let board = StatusBoard::new("c".into(), 1, Member::default());
        let serving = board.watch_serving();
        let view = ReplicaView { leader: 1, ..board.lock().replica.clone() };
        assert!(!*serving.borrow());

        board.set_replica(ReplicaView { file_obstacle: Some(FileObstacle::DisksFull), ..view.clone() });
        assert!(*serving.borrow());

        board.set_replica(ReplicaView { stall: Some(Stall::default()), ..view });
        assert!(!*serving.borrow());
    }

    /// Recent contact with the leader doesn't make the state fresh while entries are missing.
    #[test]
    fn lagging_node_measures_staleness_from_last_command() {
        const DAY_MS: u64 = 86_400_000;
        let board = StatusBoard::new("c".into(), 1, Member::default());
        assert_eq!(board.state_age_ms(0), None, "there is no leader");
        let view = board.lock().replica.clone();
        board.set_replica(ReplicaView { leader: 2, commit: 40, ..view.clone() });
        board.set_applied(40, 1);
        board.peer_introduced(2, Member::default());
        assert_eq!(board.state_age_ms(DAY_MS), Some(DAY_MS), "the leader hasn't reported its applied index");
        board.peer_applied(2, 900);
        assert_eq!(board.state_age_ms(DAY_MS), Some(DAY_MS), "the node is waiting for a snapshot");
        board.set_applied(900, 1);
        assert!(board.state_age_ms(DAY_MS).is_some_and(|age| age < DAY_MS));
        board.set_replica(ReplicaView { leader: 1, commit: 901, ..view });
        assert_eq!(board.state_age_ms(7), Some(7), "the leader has unapplied entries");
    }
}
