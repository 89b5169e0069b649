//! Test fixtures for a cluster of three nodes, in which node 1 is the leader in term 7.

use lectern_frontend::features::cluster::Cluster;
use lectern_proto::v1::{
    ClusterEvent, GetStatusResponse, LeadershipChange, Member, MemberStanding, Membership, NodeLoad, NodeRole,
    NodeStatus, TermStart,
};

use crate::effects::PollResult;
use crate::model::Model;

/// The time at which tests start: 1 December 2025, 23:59 UTC.
pub const START_MS: i64 = 1_764_633_540_000;

/// Returns a node's client address.
pub fn address(node: u64) -> String {
    format!("127.0.0.{node}:7600")
}

/// Returns the status that a healthy node reports about itself.
pub fn status(node: u64, leader: u64, commit: u64) -> NodeStatus {
    let role = if node == leader { NodeRole::Leader } else { NodeRole::Follower };
    NodeStatus {
        node_id: node,
        client_address: address(node),
        peer_address: format!("127.0.0.{node}:7601"),
        role: role.into(),
        commit_index: commit,
        applied_index: commit,
        first_index: 1,
        last_index: commit,
        reachable: true,
        match_index: commit,
        clock_offset_seconds: Some(0.003),
        version: "0.1.0".into(),
        uptime_seconds: 11_040,
        disk_free_bytes: 12 << 30,
        disk_total_bytes: 40 << 30,
        resident_bytes: 120 << 20,
        last_contact_ms: Some(0),
        elections_total: 2,
        log_bytes: 3 << 20,
        state_bytes: 17 << 20,
        log_sync_p50_us: Some(900),
        log_sync_p99_us: Some(4_200),
        commit_latency_p50_us: (node == leader).then_some(3_100),
        commit_latency_p99_us: (node == leader).then_some(8_000),
        term_starts: vec![TermStart { index: 1, term: 7 }],
        load: Some(NodeLoad { cpu_percent: 12.0, calls_per_second: 48.0, clients: 30 + node, ..NodeLoad::default() }),
        ..NodeStatus::default()
    }
}

/// Returns a successful poll result from `node`, in a cluster of three voters.
pub fn answer(node: u64, leader: u64, term: u64, commit: u64) -> PollResult {
    let others = (1..=3).map(|other| NodeStatus { last_contact_ms: Some(80 * other), ..status(other, leader, commit) });
    let view = GetStatusResponse {
        operator: String::new(),
        cluster_id: "lectern".into(),
        self_: Some(status(node, leader, commit)),
        leader_id: leader,
        term,
        nodes: others.collect(),
        now_ms: START_MS,
        feature_level: 1,
        leadership_changes: vec![LeadershipChange {
            at_ms: START_MS - 60_000,
            term,
            role: status(node, leader, commit).role,
            leader_id: leader,
        }],
        ..GetStatusResponse::default()
    };
    let answer = PollResult { address: address(node), round_trip_us: 300 + 100 * node, result: Ok(Box::new(view)) };
    with_members(answer, (1..=3).map(|node| member(node, MemberStanding::Voter)).collect())
}

/// Returns a healthy member, as reported by the leader.
pub fn member(node_id: u64, standing: MemberStanding) -> Member {
    Member { node_id, standing: standing.into(), healthy_ms: Some(60_000), ..Member::default() }
}

/// Replaces the member list in a poll result. If the new list has the responding node as a learner, that node's own
/// role is set to learner too.
pub fn with_members(mut answer: PollResult, members: Vec<Member>) -> PollResult {
    let Ok(view) = &mut answer.result else { return answer };
    let (leader, own) = (view.leader_id, view.self_.as_mut().expect("the view includes the node's own status"));
    let role = |member: &Member, role: NodeRole| {
        if member.standing() == MemberStanding::Learner { NodeRole::Learner } else { role }
    };
    if let Some(member) = members.iter().find(|member| member.node_id == own.node_id) {
        own.role = role(member, own.role()).into();
    }
    let seen_by_leader = own.node_id == leader;
    let known = members.iter().map(|member| NodeStatus {
        last_contact_ms: member.silent_ms.or(Some(80 * member.node_id)),
        ..status(member.node_id, leader, own.commit_index)
    });
    view.nodes = known.collect();
    let mut membership = Membership { members, seen_by_leader, target_voters: 5, ..Membership::default() };
    if !seen_by_leader {
        for member in &mut membership.members {
            (member.silent_ms, member.healthy_ms, member.degraded) = (None, None, false);
            member.next.clear();
        }
    }
    view.membership = Some(membership);
    answer
}

/// Makes the responding node report that it can't connect to the `lost` nodes.
pub fn without(mut answer: PollResult, lost: &[u64]) -> PollResult {
    let Ok(view) = &mut answer.result else { return answer };
    for peer in view.nodes.iter_mut().filter(|peer| lost.contains(&peer.node_id)) {
        peer.reachable = false;
        peer.notice = "connection refused".into();
    }
    answer
}

/// Makes the responding node report these events.
pub fn with_events(mut answer: PollResult, events: &[ClusterEvent]) -> PollResult {
    if let Ok(view) = &mut answer.result {
        view.events = events.to_vec();
    }
    answer
}

/// Returns a failed poll result for `node`.
pub fn no_answer(node: u64, problem: &str) -> PollResult {
    PollResult { address: address(node), round_trip_us: 0, result: Err(problem.into()) }
}

/// Returns a model in which all three nodes have responded.
pub fn healthy_model() -> Model {
    let mut model = Model::new((1..=3).map(address).collect());
    for node in 1..=3 {
        model.record_answer(answer(node, 1, 7, 1_204), 1_000);
    }
    model
}

/// Returns the cluster as `nodes` describe it, when all of them follow `leader` and know these members.
pub fn cluster_of(nodes: &[u64], leader: u64, members: &[Member]) -> Cluster {
    let answers = nodes.iter().map(|node| with_members(answer(*node, leader, 7, 10), members.to_vec()));
    Cluster::from_views(&answers.filter_map(|answer| answer.result.ok()).map(|view| *view).collect::<Vec<_>>())
}
