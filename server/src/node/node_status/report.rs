//! Builds the `status` response for this node and its peers, including notices for operators.

use lectern_proto::v1::{
    ClusterTime, FileObstacle, GetStatusResponse, HistoryKind, NodeRole, NodeStatus, TermStart, UpgradeStage,
};
use lectern_raft::{ClockVerdict, Conflict, NodeId};

use super::{
    BoardState, Peer, REFUSED_PREFIX, ReplicaView, StatusBoard, ahead_seconds, is_reachable, milliseconds_since, role,
    seconds,
};
use crate::node::disk_monitor::DiskSpace;

impl StatusBoard {
    /// Builds the status response for `ClusterService`. `extra_notices` are included only while there is a leader.
    pub(crate) fn status(
        &self,
        now_ms: i64,
        time: ClusterTime,
        extra_notices: impl IntoIterator<Item = String>,
    ) -> GetStatusResponse {
        GetStatusResponse { time: Some(time), ..self.status_with(self.own_status(extra_notices), now_ms) }
    }

    /// Builds the status for a heartbeat. It leaves out the statistics and notices, which cost most of the time.
    pub(crate) fn summary(&self, now_ms: i64) -> GetStatusResponse {
        let state = self.lock();
        let own = NodeStatus {
            node_id: self.node,
            client_address: self.own.client_address.clone(),
            role: role(state.replica.role).into(),
            commit_index: state.replica.commit,
            reachable: true,
            stall: state.replica.stall,
            ..NodeStatus::default()
        };
        drop(state);

        let mut summary = self.status_with(own, now_ms);
        for node in &mut summary.nodes {
            node.notice.clear();
        }
        summary
    }

    fn status_with(&self, own: NodeStatus, now_ms: i64) -> GetStatusResponse {
        let state = self.lock();
        let mut nodes: Vec<NodeStatus> =
            state.peers.iter().map(|(id, peer)| peer_status(*id, peer, &state.replica)).collect();
        nodes.push(own.clone());
        nodes.sort_by_key(|node| node.node_id);
        let obstacle = match state.replica.file_obstacle {
            None => FileObstacle::Unspecified,
            Some(lectern_raft::FileObstacle::DisksFull) => FileObstacle::DisksFull,
            Some(lectern_raft::FileObstacle::LargePacketsLost) => FileObstacle::LargePacketsLost,
        };
        GetStatusResponse {
            // The service fills in the calling operator.
            operator: String::new(),
            cluster_id: self.cluster_id.clone(),
            self_: Some(own),
            leader_id: state.replica.leader,
            term: state.replica.term,
            nodes,
            now_ms,
            time: None,
            feature_level: state.feature_level,
            membership: state.membership.clone(),
            predecessor_ids: state.predecessors.clone(),
            leadership_changes: self.stats.leadership_changes(),
            file_obstacle: obstacle.into(),
            // The service adds these on request.
            events: Vec::new(),
            warnings: Vec::new(),
        }
    }

    fn own_status(&self, extra_notices: impl IntoIterator<Item = String>) -> NodeStatus {
        let mut status = NodeStatus::default();
        self.stats.fill_status(&mut status);
        let state = self.lock();
        let mut notices = own_notices(&state, &self.own.client_address, self.stats.disk_space(), self.is_upgrading());
        // Hide the extra notices while there is no leader, since operators would mistake them for the cause of the
        // outage.
        if state.replica.leader != 0 {
            notices.extend(extra_notices);
        }
        let conflicts = &state.histories.conflicts;
        let nodes_with = |kind| conflicts.keys().copied().filter(|node| conflicts[node] == kind).collect();
        status.rolled_back_nodes = nodes_with(Conflict::RolledBack);
        status.forked_nodes = nodes_with(Conflict::Forked);

        let met = state.peers.values().filter_map(|peer| peer.history.as_ref());
        let others = met.filter(|it| it.kind() == HistoryKind::Recovered || conflicts.contains_key(&it.node_id));
        status.other_histories = others.chain(&state.former_cluster).cloned().collect();

        if !conflicts.is_empty() && state.replica.leader == 0 {
            notices = vec!["a node was restored from an old copy; `lectern-monitor doctor` says what to do".into()];
        }
        notices.retain(|notice| !notice.is_empty());
        NodeStatus {
            node_id: self.node,
            client_address: self.own.client_address.clone(),
            peer_address: self.own.peer_address.clone(),
            role: role(state.replica.role).into(),
            commit_index: state.replica.commit,
            applied_index: state.applied,
            first_index: state.replica.first_index,
            last_index: state.replica.last_index,
            term_starts: state.replica.term_starts.iter().map(|&(index, term)| TermStart { index, term }).collect(),
            last_contact_ms: Some(0),
            reachable: true,
            match_index: state.replica.last_index,
            clock_offset_seconds: Some(ahead_seconds(state.replica.clock)),
            version: self.own.version.clone(),
            uptime_seconds: self.started.elapsed().as_secs(),
            notice: notices.join("; "),
            upgrade_stage: upgrade_stage(*self.upgrade_stage.borrow()).into(),
            refused_in_upgrade: state.refused_in_upgrade.clone(),
            stall: state.replica.stall,
            ..status
        }
    }
}

fn upgrade_stage(stage: Option<lectern_raft::UpgradeStage>) -> UpgradeStage {
    use lectern_raft::UpgradeStage as Stage;
    match stage {
        None => UpgradeStage::Unspecified,
        Some(Stage::AwaitingMajority) => UpgradeStage::AwaitingMajority,
        Some(Stage::Converting) => UpgradeStage::Converting,
        Some(Stage::Copying) => UpgradeStage::Copying,
        Some(Stage::AwaitingCopies) => UpgradeStage::AwaitingCopies,
    }
}

fn peer_status(id: NodeId, peer: &Peer, replica: &ReplicaView) -> NodeStatus {
    let known_role = if id == replica.leader { NodeRole::Leader } else { NodeRole::Unspecified };
    NodeStatus {
        node_id: id,
        client_address: peer.member.client_address.clone(),
        peer_address: peer.member.peer_address.clone(),
        role: match (known_role, replica.leader) {
            (NodeRole::Unspecified, 1..) if peer.connected => NodeRole::Follower.into(),
            (known, _) => known.into(),
        },
        last_contact_ms: peer.last_contact.map(milliseconds_since),
        reachable: peer.connected,
        client_unreachable: peer.connected && peer.client_unreachable,
        large_packets_lost: peer.connected && peer.large_packets_lost,
        connect_failure: peer.connect_failure.into(),
        has_other_format: peer.has_other_format,
        match_index: replica.matched.iter().find(|(node, _)| *node == id).map_or(0, |(_, matched)| *matched),
        clock_offset_seconds: peer.clock_offset_ms.map(seconds),
        version: peer.member.version.clone(),
        stall: replica.peer_stalls.iter().find(|(node, _)| *node == id).map(|(_, stall)| *stall),
        notice: if peer.connected && peer.client_unreachable {
            unreachable_notice(&peer.member.client_address)
        } else {
            peer.notice.clone()
        },
        ..NodeStatus::default()
    }
}

fn unreachable_notice(client_address: &str) -> String {
    format!(
        "other nodes can't reach this node at its client address {client_address} to forward calls; open that port, or \
         correct `client_advertise`"
    )
}

/// Returns this node's notices for operators. Some may be empty strings.
fn own_notices(state: &BoardState, client_address: &str, disk: DiskSpace, is_upgrading: bool) -> Vec<String> {
    let replica = &state.replica;
    if !replica.unmet.is_empty() {
        return vec![unmet_notice(state)];
    }
    // A node can only compare its clock with nodes of its own format. The stage of the upgrade says that it waits.
    let awaits_peers = is_upgrading && !replica.clock.compared;
    if !replica.clock.good && !awaits_peers {
        return vec![clock_notice(replica.clock)];
    }
    let unreachable = (!is_reachable(state)).then(|| unreachable_notice(client_address));
    [disk.notice()].into_iter().chain(unreachable).collect()
}

/// Explains why this node, an initial member of the cluster, doesn't vote yet. If a handshake was rejected, reports the
/// rejection. Otherwise, names a member that this node hasn't met.
fn unmet_notice(state: &BoardState) -> String {
    let unmet = &state.replica.unmet;
    let refusal = |node: &NodeId| Some((*node, state.peers.get(node)?.notice.strip_prefix(REFUSED_PREFIX)?));
    if let Some((node, why)) = unmet.iter().find_map(refusal) {
        return format!("this node does not vote, because it and node {node} refuse each other: {why}");
    }
    let missing = unmet.first().copied().unwrap_or_default();
    format!(
        "this node does not vote yet: all first members must have met once, and node {missing} has not accepted it; \
        start them all"
    )
}

/// Explains why this node's clock isn't trusted.
fn clock_notice(clock: ClockVerdict) -> String {
    if !clock.compared {
        return "this node's clock was not compared with a majority's yet; until then it neither leads nor confirms \
                times"
            .into();
    }
    let away = ahead_seconds(clock).abs();
    if away <= 1.0 {
        return "this node's clock agrees with no majority of the cluster's clocks yet, so it neither leads nor \
                confirms times; set the wrong clock (NTP)"
            .into();
    }
    format!(
        "this node's clock is {away:.1} s away from its peers', so it neither leads nor confirms times; set it (NTP)"
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::node_status::Member;

    fn notice_of(board: &StatusBoard, extra: &[&str]) -> String {
        board.status(0, ClusterTime::default(), extra.iter().copied().map(str::to_owned)).self_.unwrap().notice
    }

    #[test]
    fn extra_notices_require_a_leader() {
        let board = StatusBoard::new("c".into(), 1, Member::default());
        let notice = || notice_of(&board, &["it expires", "it was set"]);
        assert_eq!(notice(), "");
        let view = board.lock().replica.clone();
        board.set_replica(ReplicaView { leader: 2, ..view });
        assert_eq!(notice(), "it expires; it was set");
    }

    #[test]
    fn rejected_handshake_is_shown_in_bootstrap_notice() {
        let board = StatusBoard::new("c".into(), 3, Member::default());
        board.set_peers([(1, Member::default()), (2, Member::default())].into());
        let view = board.lock().replica.clone();
        board.set_replica(ReplicaView { unmet: vec![1, 2], ..view });
        let notice = || notice_of(&board, &[]);
        board.peer_notice(1, "connection refused");
        assert!(notice().contains("node 1 has not accepted it; start them all"), "{}", notice());
        board.peer_notice(2, &format!("{REFUSED_PREFIX}node 3 has lost its disk"));
        assert!(notice().ends_with("node 2 refuse each other: node 3 has lost its disk"), "{}", notice());
    }

    #[test]
    fn node_is_unreachable_when_most_peers_report_failure() {
        let board = StatusBoard::new("c".into(), 1, Member { client_address: "n1:7600".into(), ..Member::default() });
        for peer in 2..=4 {
            board.peer_introduced(peer, Member::default());
            board.peer_connected(peer, true);
        }
        board.set_reachable_from(2, false);
        assert!(
            board.is_reachable() && notice_of(&board, &[]).is_empty(),
            "one peer's failure report causes no notice"
        );
        board.set_reachable_from(3, false);
        assert!(!board.is_reachable());
        board.stats().set_disk_space(DiskSpace { free: 1, total: 3, reserve: 2 });
        let notice = notice_of(&board, &[]);
        assert!(notice.contains("client address n1:7600") && notice.contains("free some space"), "{notice}");
        board.peer_connected(3, false);
        assert!(board.is_reachable(), "a disconnected peer's report is ignored");
        board.peer_connected(4, false);
        assert!(!board.is_reachable());
        board.set_reachable_from(2, true);
        assert!(board.is_reachable());
    }
}
