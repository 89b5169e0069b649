use lectern_frontend::features::cluster::{Cluster, Member};
use lectern_proto::v1::{self, GetStatusResponse, MemberStanding, NodeRole, NodeStatus, SnapshotTransfer};

use super::log::MAX_EVENTS;
use super::*;

/// Builds a view of a three-node cluster in which only the listed nodes respond. Each tuple is (node number, role,
/// reported leader, uptime in seconds).
fn cluster_view(term: u64, answers: &[(u64, NodeRole, u64, u64)]) -> Cluster {
    let views: Vec<GetStatusResponse> = answers
        .iter()
        .map(|(node_id, role, leader_id, uptime_seconds)| {
            let nodes = (1..=3).map(|node_id| NodeStatus { node_id, ..NodeStatus::default() }).collect();
            let own = NodeStatus {
                node_id: *node_id,
                role: (*role).into(),
                uptime_seconds: *uptime_seconds,
                version: "0.1.0".into(),
                ..NodeStatus::default()
            };
            GetStatusResponse { self_: Some(own), leader_id: *leader_id, term, nodes, ..GetStatusResponse::default() }
        })
        .collect();
    Cluster::from_views(&views)
}

const F: NodeRole = NodeRole::Follower;
const L: NodeRole = NodeRole::Leader;
const C: NodeRole = NodeRole::Candidate;

fn healthy() -> Cluster {
    cluster_view(7, &[(1, L, 1, 100), (2, F, 1, 100), (3, F, 1, 100)])
}

fn descriptions(log: &Log) -> Vec<String> {
    log.newest_first().map(Event::description).collect::<Vec<_>>().into_iter().rev().collect()
}

#[test]
fn logs_each_step_of_failover() {
    let views = [
        healthy(),
        cluster_view(7, &[(2, F, 1, 101), (3, F, 1, 101)]),
        cluster_view(8, &[(2, C, 0, 102), (3, F, 0, 102)]),
        cluster_view(8, &[(2, L, 2, 103), (3, F, 2, 103)]),
        cluster_view(8, &[(1, F, 2, 1), (2, L, 2, 110), (3, F, 2, 110)]),
    ];
    let mut log = Log::default();
    let mut before = Cluster::default();
    for (at_ms, after) in (0_i64..).step_by(600).zip(views) {
        // Keep the last known status of unreachable nodes, as `Model` does.
        let mut after = after;
        for (number, member) in &mut after.nodes {
            if let (false, Some(known)) = (member.reachable, before.nodes.get(number)) {
                member.status = known.status.clone();
            }
        }
        log.extend(between(&before, &after, at_ms));
        before = after;
    }
    assert_eq!(
        descriptions(&log),
        [
            "Connected. Node 1 is the leader in term 7, with 3 of 3 nodes up",
            "Node 1: unreachable",
            "Node 2: started an election in term 8",
            "No leader (it was node 1)",
            "Node 2: elected in term 8, after 0.6 seconds without a leader",
            "Node 1: restarted and reachable after 1.8 seconds",
        ]
    );
}

/// The others have moved on to term 8, while the isolated node stays in term 7.
#[test]
fn pre_vote_is_logged_with_the_nodes_own_term() {
    let mut views: Vec<_> =
        cluster_view(8, &[(1, C, 0, 101), (2, F, 0, 101), (3, C, 0, 101)]).views.into_values().collect();
    views[0].term = 7;

    let mut log = Log::default();
    log.extend(between(&healthy(), &Cluster::from_views(&views), 0));

    let logged = descriptions(&log);
    for expected in ["Node 1: started a pre-vote in term 7", "Node 3: started an election in term 8"] {
        assert!(logged.iter().any(|event| event == expected), "{logged:?}");
    }
}

#[test]
fn event_for_leader_change_includes_previous_leader() {
    let after = cluster_view(8, &[(1, F, 3, 101), (2, F, 3, 101), (3, L, 3, 101)]);
    let events = between(&healthy(), &after, 5);
    assert_eq!(
        events.iter().map(Event::description).collect::<Vec<_>>(),
        ["Node 3: elected in term 8, replacing node 1"]
    );
}

#[test]
fn omits_duration_shorter_than_polling_interval() {
    let mut log = Log::default();
    log.extend(between(&healthy(), &cluster_view(8, &[(2, F, 0, 101), (3, F, 0, 101)]), 1_000));
    log.extend(between(
        &cluster_view(8, &[(2, F, 0, 101), (3, F, 0, 101)]),
        &cluster_view(8, &[(2, L, 2, 101), (3, F, 2, 101)]),
        1_010,
    ));
    assert_eq!(descriptions(&log).last().unwrap(), "Node 2: elected in term 8, replacing node 1");
}

#[test]
fn reports_reelection_with_new_term() {
    let after = cluster_view(9, &[(1, L, 1, 101), (2, F, 1, 101), (3, F, 1, 101)]);
    assert_eq!(between(&healthy(), &after, 5)[0].description(), "Node 1: elected in term 9");
}

#[test]
fn unchanged_cluster_has_no_events() {
    assert_eq!(between(&healthy(), &healthy(), 5), []);
    assert_eq!(between(&Cluster::default(), &Cluster::default(), 5), []);
}

#[test]
fn detects_quick_restart_and_new_version() {
    let mut after = healthy();
    let status = &mut after.nodes.get_mut(&2).unwrap().status;
    status.uptime_seconds = 1;
    status.version = "0.2.0".into();
    let lines: Vec<String> = between(&healthy(), &after, 5).iter().map(Event::description).collect();
    assert_eq!(lines, ["Node 2: restarted", "Node 2: version changed from 0.1.0 to 0.2.0"]);
}

#[test]
fn reports_raised_and_cleared_notices() {
    let mut after = healthy();
    after.nodes.get_mut(&3).unwrap().status.notice = "the disk is \u{1b}[31mfull".into();
    let raised = between(&healthy(), &after, 5);
    assert_eq!(raised[0].description(), "Node 3: the disk is [31mfull");
    assert_eq!(raised[0].severity(), Severity::Bad);
    assert_eq!(between(&after, &healthy(), 6)[0].description(), "Node 3: resolved (the disk is [31mfull)");
    after.nodes.get_mut(&3).unwrap().reachable = false;
    let back = between(&after, &healthy(), 6).iter().map(Event::description).collect::<Vec<_>>();
    assert_eq!(back, ["Node 3: reachable again", "Node 3: resolved (the disk is [31mfull)"]);
}

#[test]
fn reports_verified_clock() {
    let mut before = healthy();
    before.nodes.get_mut(&1).unwrap().status.notice = "this node's clock was not compared with a majority's yet".into();
    assert_eq!(between(&before, &healthy(), 5)[0].description(), "Node 1: clock verified");
}

#[test]
fn falling_behind_and_catching_up_are_each_reported_once() {
    let with_applied = |applied: u64| {
        let mut cluster = healthy();
        for member in cluster.nodes.values_mut() {
            member.status.commit_index = 5_000;
            member.status.applied_index = 5_000;
        }
        cluster.nodes.get_mut(&2).unwrap().status.applied_index = applied;
        cluster
    };
    let mut log = Log::default();
    for (before, after) in [(5_000, 3_000), (3_000, 3_500), (3_500, 4_500), (4_500, 5_000), (4_980, 5_000)] {
        log.extend(between(&with_applied(before), &with_applied(after), 5));
    }
    assert_eq!(descriptions(&log), ["Node 2: 2000 entries behind", "Node 2: caught up"]);
}

#[test]
fn reports_start_of_snapshot_transfer() {
    let mut after = healthy();
    let transfer = SnapshotTransfer { node_id: 3, sending: true, bytes_total: 40 << 20, ..SnapshotTransfer::default() };
    after.nodes.get_mut(&1).unwrap().status.snapshots = vec![transfer];
    assert_eq!(between(&healthy(), &after, 5)[0].description(), "Node 1: sending node 3 a snapshot of 40.0 MiB");
    assert_eq!(between(&after, &after, 6), []);
}

#[test]
fn reports_nodes_joining_and_leaving() {
    let mut larger = healthy();
    larger.nodes.insert(4, larger.nodes[&1].clone());
    assert_eq!(between(&healthy(), &larger, 5)[0].description(), "Node 4: joined the cluster");
    assert_eq!(between(&larger, &healthy(), 5)[0].description(), "Node 4: left the cluster");
}

#[test]
fn reports_first_response_of_new_member() {
    let mut joined = healthy();
    let status = NodeStatus { node_id: 4, notice: "connection refused".into(), ..NodeStatus::default() };
    joined.nodes.insert(4, Member { status, reachable: false });
    let mut started = healthy();
    started.nodes.insert(4, Member { status: NodeStatus { node_id: 4, ..NodeStatus::default() }, reachable: true });
    let mut log = Log::default();
    for (before, after) in [(&healthy(), &joined), (&joined, &started), (&started, &joined), (&joined, &started)] {
        log.extend(between(before, after, 5));
    }
    assert_eq!(
        descriptions(&log),
        ["Node 4: joined the cluster", "Node 4: connected", "Node 4: unreachable", "Node 4: reachable again"]
    );
}

#[test]
fn reports_membership_changes_in_order() {
    use MemberStanding::{Learner, Leaving, Voter};
    let with = |standing: MemberStanding, drained: bool, degraded: bool, joint: bool| {
        let member = |node_id| v1::Member { node_id, standing: Voter.into(), ..v1::Member::default() };
        let third = v1::Member { standing: standing.into(), drained, degraded, ..member(3) };
        let members = vec![member(1), member(2), third];
        let membership = v1::Membership { members, joint, ..v1::Membership::default() };
        Cluster { membership: Some(membership), ..healthy() }
    };
    let views = [
        with(Learner, false, false, false),
        with(Learner, false, false, true),
        with(Voter, false, false, false),
        with(Voter, true, false, false),
        with(Learner, true, true, false),
        with(Learner, false, true, false),
        with(Leaving, false, true, false),
    ];
    let events = views.windows(2).flat_map(|pair| between(&pair[0], &pair[1], 5));
    assert_eq!(
        events.map(|event| event.description()).collect::<Vec<_>>(),
        [
            "Old and new voters both count until the membership change is complete",
            "Node 3: became a voter",
            "Node 3: drained",
            "Node 3: became a learner",
            "Node 3: unreachable for a long time; check it",
            "Node 3: restored after a drain",
            "Node 3: leaving the cluster",
        ]
    );
}

#[test]
fn oldest_events_are_dropped_from_log() {
    let mut log = Log::default();
    for at_ms in 0..1_500 {
        log.extend(vec![Event { at_ms, node: Some(1), kind: EventKind::Restarted }]);
    }
    assert_eq!(log.newest_first().count(), MAX_EVENTS);
    assert_eq!(log.newest_first().next().unwrap().at_ms, 1_499);
}
