//! Checks peer handshakes, decides whose messages to accept, and tracks when each peer was last heard from.
//!
//! **Wiped disks.** Each node has an *incarnation*, an id created along with its disk. The first incarnation seen for
//! each peer is stored. A node that lost its disk has also lost its votes and acknowledgements, and is rejected because
//! its incarnation has changed (trap 6 in `tests/README.md`).
//!
//! That check alone isn't enough, since a wiped node could connect to a peer that never saw the node's original
//! incarnation. So an initial voter only votes and acknowledges entries once all other initial voters have *met* it,
//! i.e. accepted its handshake. All of them then know its incarnation. If the voter later returns with an empty disk,
//! at least one of them rejects it, so it never takes part.
//!
//! **Joining nodes.** A node that joins later doesn't have to wait for these handshakes, because all nodes learn its
//! incarnation from the [`Roster`]. The joining node itself has no roster yet and accepts any peer. Once it gets the
//! roster, it drops any peer with the wrong incarnation.
//!
//! **Stale disks.** A data directory restored from an old copy keeps its incarnation, but loses recent votes and
//! acknowledgements. To detect this, nodes report their applied index to each other and store the reports. A peer is
//! rejected if its log ends before an index that it reported. There are no false positives, because a node only applies
//! durable entries and never discards committed ones. However, the loss of entries after the last report goes
//! undetected. The `history` module keeps the peer out after its log has grown again.
//!
//! **Non-members.** A peer outside this node's configuration is rejected, unless the peer claims to be a member of a
//! newer configuration. In that case, this node may simply be behind.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    Batch, Greeting, Hello, HelloRejection, NodeId, format,
    membership::{Roster, Stage},
    mutation::{Mutation, mutated},
};

/// The minimum interval between disk writes of a peer's applied index. The check for stale disks assumes that any copy
/// from which a disk is restored is older than this interval.
const PERSIST_INTERVAL_MS: u64 = 10_000;

/// The cluster configuration as known to this node.
#[derive(Clone, Debug, Default)]
pub(crate) struct Membership {
    /// The log index up to which this node knows the configuration.
    pub(crate) configured_at: u64,
    /// The voters and learners. Empty on a joining node that hasn't received a configuration yet.
    pub(crate) members: Vec<NodeId>,
}

#[derive(Debug, Default)]
pub(crate) struct StoredPeers {
    /// The first incarnation seen for each peer.
    pub(crate) incarnations: BTreeMap<NodeId, String>,
    /// The last stored applied index of each peer.
    pub(crate) applied: BTreeMap<NodeId, u64>,
    /// Nodes that were removed from the configuration.
    pub(crate) removed: BTreeSet<NodeId>,
    /// If this node is an initial voter, the other initial voters that haven't accepted its handshake yet.
    pub(crate) unmet: BTreeSet<NodeId>,
}

/// This node's knowledge of its peers, both stored and in memory.
#[derive(Debug, Default)]
pub(crate) struct Peers {
    stored: StoredPeers,
    /// The incarnation that each node enrolled with, from the roster.
    enrolled: BTreeMap<NodeId, String>,
    /// Nodes that the roster lists as removed. If this node caught up from a snapshot, it may never have seen the
    /// entries that removed them.
    removed_in_roster: BTreeSet<NodeId>,
    /// Non-members that claim to be in a newer configuration, each with the log index that it reported for that
    /// configuration.
    guests: BTreeMap<NodeId, u64>,
    heard: BTreeMap<NodeId, u64>,
    /// For each peer, the highest applied index that it has reported, and the time when this node last wrote that
    /// peer's index to disk.
    reported_applied: BTreeMap<NodeId, (u64, u64)>,
}

impl Peers {
    pub(crate) fn new(stored: StoredPeers) -> Self {
        Self { stored, ..Self::default() }
    }

    /// Updates the enrolled incarnations from a new roster, and returns the peers that turn out to be impostors. A
    /// joining node accepts any peer until it has a roster, so it may have accepted the wrong incarnation.
    pub(crate) fn update_roster(&mut self, roster: &Roster) -> Vec<NodeId> {
        let before: BTreeSet<NodeId> = self.impostors().collect();
        let incarnations = roster.records().iter().filter_map(|(node, record)| {
            (record.stage != Stage::Removed).then_some((*node, record.incarnation.clone()?))
        });
        self.enrolled = incarnations.collect();
        self.removed_in_roster = roster
            .records()
            .iter()
            .filter(|(_, record)| record.stage == Stage::Removed)
            .map(|(node, _)| *node)
            .collect();
        self.impostors().filter(|node| !before.contains(node)).collect()
    }

    /// Returns the peers whose accepted incarnation differs from the one that they enrolled with.
    fn impostors(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.enrolled.keys().copied().filter(|node| self.is_impostor(*node))
    }

    fn is_impostor(&self, node: NodeId) -> bool {
        let differs = |known: &String| self.stored.incarnations.get(&node).is_some_and(|accepted| accepted != known);
        let ignored = mutated(Mutation::WipedNodeReturns) || mutated(Mutation::BelievedForEver);
        self.enrolled.get(&node).is_some_and(differs) && !ignored
    }

    /// Returns true if the node was permanently removed from the cluster.
    pub(crate) fn is_removed(&self, node: NodeId) -> bool {
        self.stored.removed.contains(&node) || self.removed_in_roster.contains(&node)
    }

    /// Checks a peer's handshake. If the peer is accepted, returns this node's hello. Any peer information that must be
    /// stored is added to `batch`.
    pub(crate) fn check_handshake(
        &mut self,
        me: &Hello,
        ours: &Membership,
        greeting: &Greeting,
        batch: &mut Batch,
    ) -> Result<Hello, HelloRejection> {
        self.check_identity(me, &greeting.hello).map_err(|reason| HelloRejection { reason, removed: false })?;
        self.check_log_length(greeting).map_err(|reason| HelloRejection { reason, removed: false })?;
        self.check_membership(me, ours, greeting)?;
        let (node, incarnation) = (greeting.hello.node, &greeting.hello.incarnation);
        // This node may previously have accepted a different incarnation under the same node number, either by mistake
        // or before a recovery. The stored applied index then describes that other disk, so discard it.
        let replaces_impostor = self.is_impostor(node);
        if replaces_impostor {
            self.stored.applied.remove(&node);
            self.reported_applied.remove(&node);
            batch.put(format::applied_key(node), format::encode_numbers(&[0]));
        }
        if replaces_impostor || !self.stored.incarnations.contains_key(&node) {
            self.stored.incarnations.insert(node, incarnation.clone());
            batch.put(format::incarnation_key(node), format::encode_text(incarnation));
        }
        if greeting.welcomed && self.stored.unmet.remove(&node) {
            batch.put(format::met_key(node), format::encode_text(""));
        }
        if ours.members.contains(&node) {
            self.guests.remove(&node);
        } else {
            self.guests.insert(node, greeting.configured_at);
        }
        Ok(me.clone())
    }

    pub(crate) fn check_identity(&self, me: &Hello, hello: &Hello) -> Result<(), String> {
        let (node, cluster, epoch) = (hello.node, &hello.cluster_id, hello.epoch);
        if *cluster != me.cluster_id {
            return Err(format!(
                "node {} belongs to cluster {:?}, not to {cluster:?}: correct the addresses",
                me.node, me.cluster_id
            ));
        }
        if epoch < me.epoch {
            return Err(format!(
                "this cluster was recovered after a lost majority and is at epoch {}; node {node} is still at epoch {epoch}: keep its \
                 data with `lectern-server set-aside`, and let it join again",
                me.epoch
            ));
        }
        if epoch > me.epoch {
            return Err(format!(
                "node {} is still at epoch {} and was left behind when the cluster was recovered: keep its data with \
                 `lectern-server set-aside`, and let it join again",
                me.node, me.epoch
            ));
        }
        if node == 0 {
            return Err("0 is no node's number: correct the configuration".to_owned());
        }
        if node == me.node {
            return Err(if hello.incarnation == me.incarnation {
                format!("node {node} has called itself: correct the address it advertises for its peers")
            } else {
                format!("there is a node {node} already: found this one under a number of its own")
            });
        }
        // The enrolled incarnation takes precedence over the first one seen.
        match self.enrolled.get(&node).or_else(|| self.stored.incarnations.get(&node)) {
            Some(known) if *known != hello.incarnation && !mutated(Mutation::WipedNodeReturns) => Err(format!(
                "node {node} has lost its disk since it was seen first, and what it had promised with it: remove it from the cluster, \
                 and let it join again under a new number"
            )),
            _ => Ok(()),
        }
    }

    /// Checks that the peer's log still reaches the highest applied index that the peer has reported.
    fn check_log_length(&self, greeting: &Greeting) -> Result<(), String> {
        let (node, durable) = (greeting.hello.node, greeting.durable);
        if self.is_impostor(node) {
            // The recorded index belongs to a different incarnation.
            return Ok(());
        }
        let stored_index = self.stored.applied.get(&node).copied().unwrap_or_default();
        let known = self.reported_applied.get(&node).map_or(stored_index, |(index, _)| stored_index.max(*index));
        if durable >= known {
            return Ok(());
        }
        Err(format!(
            "node {node} comes back with a log that ends at entry {durable}, and it had applied entry {known}: what it had confirmed is gone \
             (was its data directory restored from an old copy?). Keep all data directories, and run `lectern-monitor doctor`"
        ))
    }

    /// Records a peer's applied index. The first report is written to `batch` immediately, and later ones at most every
    /// `PERSIST_INTERVAL_MS`.
    pub(crate) fn record_applied(&mut self, node: NodeId, index: u64, now: u64, batch: &mut Batch) {
        let (reported, stored_at) = self.reported_applied.entry(node).or_default();
        *reported = index.max(*reported);
        let stored_index = self.stored.applied.entry(node).or_default();
        let due = *stored_index == 0 || now.saturating_sub(*stored_at) >= PERSIST_INTERVAL_MS;
        if *reported > *stored_index && due {
            (*stored_index, *stored_at) = (*reported, now);
            batch.put(format::applied_key(node), format::encode_numbers(&[*stored_index]));
        }
    }

    fn check_membership(&self, me: &Hello, ours: &Membership, greeting: &Greeting) -> Result<(), HelloRejection> {
        let node = greeting.hello.node;
        let outside = !ours.members.is_empty() && !ours.members.contains(&node);
        let behind = greeting.configured_at <= ours.configured_at;
        // Node numbers are never reused, so a node that was in an older configuration but isn't in ours has been
        // removed.
        if self.is_removed(node) || (outside && greeting.member && behind) {
            let reason = format!(
                "node {node} was removed from the cluster, and a number is never used twice: keep its data with \
                 `lectern-server set-aside`, and let it join under a new one"
            );
            return Err(HelloRejection { reason, removed: !mutated(Mutation::RemovedNotTold) });
        }
        if outside && !greeting.member && self.enrolled.contains_key(&node) {
            let reason =
                format!("node {node} is enrolled, and not in the configuration yet: it is let in as soon as it is");
            return Err(HelloRejection { reason, removed: false });
        }
        if outside && !greeting.member {
            let reason = format!(
                "node {node} is no member of the cluster as far as node {} knows (entry {}): let it join first",
                me.node, ours.configured_at
            );
            return Err(HelloRejection { reason, removed: false });
        }
        Ok(())
    }

    /// Returns true if messages from `node` should be processed.
    pub(crate) fn accepts_messages_from(&self, ours: &Membership, node: NodeId) -> bool {
        let guest = || self.guests.get(&node).is_some_and(|configured_at| *configured_at > ours.configured_at);
        let known = !self.is_removed(node) && !self.is_impostor(node);
        known && (ours.members.is_empty() || ours.members.contains(&node) || guest())
    }

    /// Returns true if some initial voter hasn't accepted this node yet. Until they all have, this node must not vote
    /// or acknowledge entries.
    pub(crate) fn is_unmet(&self) -> bool {
        !self.stored.unmet.is_empty() && !mutated(Mutation::UnmetAcknowledges)
    }

    /// Returns the initial voters that haven't accepted this node's handshake yet.
    pub(crate) fn unmet(&self) -> &BTreeSet<NodeId> {
        &self.stored.unmet
    }

    /// Records that `node` was permanently removed from the configuration.
    pub(crate) fn remove(&mut self, node: NodeId, batch: &mut Batch) {
        self.stored.unmet.remove(&node);
        self.guests.remove(&node);
        if self.stored.removed.insert(node) {
            batch.put(format::removed_key(node), format::encode_text(""));
        }
    }

    pub(crate) fn record_message(&mut self, node: NodeId, now: u64) {
        self.heard.insert(node, now);
    }

    pub(crate) fn record_disconnect(&mut self, node: NodeId) {
        self.heard.remove(&node);
    }

    /// Returns the time of the peer's last message, or `None` if the connection was lost after that message.
    pub(crate) fn last_heard(&self, node: NodeId) -> Option<u64> {
        self.heard.get(&node).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hello(node: NodeId, incarnation: &str) -> Hello {
        Hello { cluster_id: "c".into(), epoch: 1, node, incarnation: incarnation.into() }
    }

    fn greeting(node: NodeId, incarnation: &str) -> Greeting {
        Greeting {
            hello: hello(node, incarnation),
            configured_at: 9,
            member: true,
            durable: 9,
            welcomed: false,
            history: crate::History::default(),
        }
    }

    fn ours() -> Membership {
        Membership { configured_at: 9, members: vec![1, 2, 3] }
    }

    fn handshake(peers: &mut Peers, greeting: &Greeting) -> Result<Hello, HelloRejection> {
        peers.check_handshake(&hello(1, "a"), &ours(), greeting, &mut Batch::default())
    }

    fn rejection_reason(peers: &mut Peers, hello: Hello) -> String {
        handshake(peers, &Greeting { hello, ..greeting(2, "") }).unwrap_err().reason
    }

    /// Covers trap 6 in `tests/README.md`.
    #[test]
    fn rejects_wiped_node() {
        let mut peers = Peers::default();
        let mut batch = Batch::default();
        let accepted = peers.check_handshake(&hello(1, "a"), &ours(), &greeting(2, "b"), &mut batch);
        assert_eq!(accepted, Ok(hello(1, "a")));
        assert_eq!(batch.ops.len(), 1, "the first incarnation is remembered on disk");
        assert_eq!(handshake(&mut peers, &greeting(2, "b")), Ok(hello(1, "a")));
        assert!(rejection_reason(&mut peers, hello(2, "other")).contains("lost its disk"));
        assert!(handshake(&mut peers, &greeting(2, "b")).is_ok(), "an impostor does not lock the real one out");
        let mut reopened = Peers::new(StoredPeers {
            incarnations: [(2, "b".to_owned())].into(),
            removed: [3].into(),
            ..StoredPeers::default()
        });
        assert!(handshake(&mut reopened, &greeting(2, "other")).is_err());
        assert!(handshake(&mut reopened, &greeting(3, "x")).unwrap_err().removed);
    }

    /// Covers trap 6 in `tests/README.md`.
    #[test]
    fn initial_voter_waits_until_all_accept_it() {
        let mut peers = Peers::new(StoredPeers { unmet: [2, 3].into(), ..StoredPeers::default() });
        handshake(&mut peers, &greeting(2, "b")).unwrap();
        assert_eq!(peers.unmet(), &[2, 3].into(), "node 2 has called, and not said that it was answered");
        let welcomed = |node, incarnation| Greeting { welcomed: true, ..greeting(node, incarnation) };
        handshake(&mut peers, &welcomed(2, "b")).unwrap();
        handshake(&mut peers, &welcomed(3, "c")).unwrap();
        assert!(peers.unmet().is_empty());
        let mut refused = Peers::new(StoredPeers { unmet: [2].into(), ..StoredPeers::default() });
        handshake(&mut refused, &greeting(2, "b")).unwrap();
        handshake(&mut refused, &welcomed(2, "another")).unwrap_err();
        assert_eq!(refused.unmet(), &[2].into(), "the welcome of an impostor is none");
    }

    /// The roster identifies a peer's disk even if that peer has never connected (trap 6 in `tests/README.md`).
    #[test]
    fn checks_handshake_against_roster() {
        let mut roster = Roster::default();
        let member = |node| raft::eraftpb::ConfState { learners: vec![node], ..Default::default() };
        assert_eq!(roster.enrol("d", Vec::new()), Ok(1));
        roster.apply_conf_state(&member(1));
        assert_eq!(roster.enrol("e", Vec::new()), Ok(2));
        let mut peers = Peers::default();
        peers.update_roster(&roster);
        assert!(rejection_reason(&mut peers, hello(2, "another")).contains("lost its disk"));
        let outsider = |node, incarnation| Greeting { member: false, ..greeting(node, incarnation) };
        let me = hello(9, "z");
        let ours = Membership { configured_at: 9, members: vec![1, 9] };
        let mut check = |greeting: Greeting| peers.check_handshake(&me, &ours, &greeting, &mut Batch::default());
        assert!(check(outsider(2, "e")).unwrap_err().reason.contains("as soon as it is"));
        assert!(check(outsider(3, "f")).unwrap_err().reason.contains("let it join first"));
        roster.remove(2).unwrap();
        peers.update_roster(&roster);
        let removed = peers.check_handshake(&me, &ours, &outsider(2, "e"), &mut Batch::default()).unwrap_err();
        assert!(removed.removed, "it had never come, and never will");
        assert!(!peers.accepts_messages_from(&Membership::default(), 2));
    }

    #[test]
    fn ignores_applied_index_of_previous_incarnation() {
        let mut peers = Peers::default();
        handshake(&mut peers, &greeting(2, "b")).unwrap();
        peers.record_applied(2, 9, 0, &mut Batch::default());
        let mut roster = Roster::default();
        roster.enrol("a", Vec::new()).unwrap();
        roster.enrol("newcomer", Vec::new()).unwrap();
        assert_eq!(peers.update_roster(&roster), [2], "the one that was accepted is believed no more");
        assert!(!peers.accepts_messages_from(&ours(), 2));
        handshake(&mut peers, &Greeting { durable: 0, ..greeting(2, "newcomer") }).unwrap();
        assert!(peers.accepts_messages_from(&ours(), 2));
        assert!(handshake(&mut peers, &greeting(2, "b")).unwrap_err().reason.contains("lost its disk"));
    }

    #[test]
    fn rejects_peer_that_lost_applied_entries() {
        let mut peers = Peers::default();
        let mut batch = Batch::default();
        peers.record_applied(2, 7, 0, &mut batch);
        peers.record_applied(2, 9, 1, &mut batch);
        peers.record_applied(2, 8, 2, &mut batch);
        assert_eq!(batch.ops.len(), 1, "the first word is written down, later ones now and then");
        let old = |durable| Greeting { durable, ..greeting(2, "b") };
        assert!(handshake(&mut peers, &old(8)).unwrap_err().reason.contains("entry 8, and it had applied entry 9"));
        assert!(handshake(&mut peers, &old(9)).is_ok());
        peers.record_applied(2, 12, PERSIST_INTERVAL_MS, &mut batch);
        assert_eq!(batch.ops.len(), 2);
        let mut reopened = Peers::new(StoredPeers { applied: [(2, 12)].into(), ..StoredPeers::default() });
        assert!(!handshake(&mut reopened, &old(11)).unwrap_err().removed);
        assert!(handshake(&mut reopened, &old(12)).is_ok());
    }

    #[test]
    fn rejects_peer_with_wrong_cluster_or_epoch_or_node_number() {
        let mut peers = Peers::default();
        assert!(
            rejection_reason(&mut peers, Hello { cluster_id: "d".into(), ..hello(2, "b") })
                .contains("belongs to cluster")
        );
        assert!(rejection_reason(&mut peers, Hello { epoch: 0, ..hello(2, "b") }).contains("still at epoch 0"));
        assert!(rejection_reason(&mut peers, Hello { epoch: 2, ..hello(2, "b") }).contains("left behind"));
        assert!(rejection_reason(&mut peers, hello(1, "a")).contains("called itself"));
        assert!(rejection_reason(&mut peers, hello(1, "z")).contains("already"));
    }

    /// Covers trap 20 in `tests/README.md`.
    #[test]
    fn rejection_tells_node_it_was_removed() {
        let mut peers = Peers::default();
        peers.remove(3, &mut Batch::default());
        assert!(handshake(&mut peers, &greeting(3, "c")).unwrap_err().removed);
        // Node 4 claims that it was a member at a log index that we have already reached. Our current configuration
        // doesn't include node 4, so it must have been removed since.
        let forgotten = handshake(&mut peers, &greeting(4, "d")).unwrap_err();
        assert!(forgotten.removed && forgotten.reason.contains("new one"));
        assert!(!peers.accepts_messages_from(&ours(), 3) && !peers.accepts_messages_from(&ours(), 4));
    }

    #[test]
    fn rejects_non_member() {
        let mut peers = Peers::default();
        let stranger = Greeting { member: false, configured_at: 0, ..greeting(7, "g") };
        let refused = handshake(&mut peers, &stranger).unwrap_err();
        assert!(!refused.removed && refused.reason.contains("no member"));
        assert!(!peers.accepts_messages_from(&ours(), 7));
        assert!(peers.accepts_messages_from(&ours(), 2));
    }

    /// An unknown peer that claims to be in a newer configuration is accepted provisionally. Once this node has caught
    /// up with that configuration, it ignores the peer unless the peer really is a member.
    #[test]
    fn accepts_member_of_newer_configuration() {
        let mut peers = Peers::default();
        handshake(&mut peers, &Greeting { configured_at: 20, ..greeting(4, "d") }).unwrap();
        assert!(peers.accepts_messages_from(&ours(), 4));
        assert!(!peers.accepts_messages_from(&Membership { configured_at: 20, ..ours() }, 4));
    }

    #[test]
    fn joining_node_accepts_unknown_peers() {
        let mut peers = Peers::default();
        let nobody = Membership::default();
        peers.check_handshake(&hello(1, "a"), &nobody, &greeting(2, "b"), &mut Batch::default()).unwrap();
        assert!(peers.accepts_messages_from(&nobody, 2));
    }
}
