use lectern_proto::v1::{LeadershipChange, Membership, UpgradeStage};

use super::*;

/// Returns the responses of a cluster that has settled after its faults. A leader of 0 is none.
fn views(size: u64, leader: u64, down: &[u64], broken: &[[u64; 2]]) -> Vec<GetStatusResponse> {
    let reaches = |from: u64, to: u64| !down.contains(&to) && !broken.contains(&[from.min(to), from.max(to)]);
    let view = |own: u64| {
        let node = |node_id| NodeStatus {
            node_id,
            reachable: reaches(own, node_id),
            notice: if reaches(own, node_id) { String::new() } else { "refused".into() },
            last_contact_ms: Some(10),
            uptime_seconds: 60,
            version: "0.7.0".into(),
            ..NodeStatus::default()
        };
        let member = |node_id| Member {
            node_id,
            standing: MemberStanding::Voter.into(),
            silent_ms: (own == leader && !reaches(own, node_id)).then_some(9_000),
            ..Member::default()
        };
        GetStatusResponse {
            self_: Some(node(own)),
            leader_id: if reaches(own, leader) { leader } else { 0 },
            nodes: (1..=size).map(node).collect(),
            membership: Some(Membership { members: (1..=size).map(member).collect(), ..Membership::default() }),
            ..GetStatusResponse::default()
        }
    };
    (1..=size).filter(|node| !down.contains(node)).map(view).collect()
}

fn describe(health: &Health) -> String {
    let states: Vec<&str> = health.nodes.iter().map(|node| node.state.label()).collect();
    format!("{}: {}", health.condition.name(), states.join(", "))
}

fn story(views: &[GetStatusResponse]) -> String {
    describe(&Cluster::from_views(views).health())
}

fn own(view: &mut GetStatusResponse) -> &mut NodeStatus {
    view.self_.as_mut().unwrap()
}

fn stall(view: &mut GetStatusResponse, cause: StallCause) {
    own(view).stall = Some(Stall { cause: cause.into(), duration_ms: 9_000 });
}

fn silence(leader: &mut GetStatusResponse, node: usize) {
    leader.membership.as_mut().unwrap().members[node - 1].silent_ms = Some(9_000);
}

#[test]
fn tells_crashes_from_partitions() {
    let isolated = [[1, 3], [2, 3]];
    assert_eq!(story(&views(3, 1, &[3], &[])), "working: leader, follower, down");
    assert_eq!(story(&views(3, 1, &[], &isolated)), "working: leader, follower, cut off");
    assert_eq!(story(&views(3, 3, &[], &isolated)), "electing: waiting, waiting, cut off");
    assert_eq!(story(&views(3, 1, &[2, 3], &[])), "no_majority: waiting, down, down");
    assert_eq!(story(&views(3, 0, &[2], &isolated)), "partitioned: cut off, down, cut off");
    assert_eq!(story(&[]), "offline: ");
}

/// Returns the responses during an upgrade. `upgraded` has the nodes with the new format, and their stages.
fn upgrade_views(size: u64, leader: u64, down: &[u64], upgraded: &[(u64, UpgradeStage)]) -> Vec<GetStatusResponse> {
    let stage_of = |node: u64| upgraded.iter().find(|(number, _)| *number == node).map(|(_, stage)| *stage);
    let pairs = (1..=size).flat_map(|one| (one + 1..=size).map(move |other| [one, other]));
    let across: Vec<_> = pairs.filter(|[one, other]| stage_of(*one).is_some() != stage_of(*other).is_some()).collect();

    let mut views = views(size, leader, down, &across);
    for view in &mut views {
        view.feature_level = 15;
        let Some(stage) = stage_of(own(view).node_id) else { continue };
        own(view).set_upgrade_stage(stage);
        if matches!(stage, UpgradeStage::Unspecified | UpgradeStage::AwaitingCopies) {
            view.feature_level = 16;
        }
        for peer in &mut view.nodes {
            peer.has_other_format = stage_of(peer.node_id).is_none();
        }
    }
    views
}

#[test]
fn says_what_an_upgrade_waits_for() {
    use UpgradeStage::{AwaitingCopies, AwaitingMajority, Converting, Copying, Unspecified as Done};
    let steps = [
        (
            upgrade_views(3, 1, &[], &[(3, AwaitingMajority)]),
            "working: leader, follower, upgrading",
            "2 of 3 nodes are up. One more failure stops submissions. Node 3 is upgraded and waiting. Upgrading the \
             next voter begins the pause.",
        ),
        (
            upgrade_views(3, 0, &[2], &[(3, AwaitingMajority)]),
            "upgrading: old release, down, upgrading",
            "Paused for an upgrade: 1 of 3 nodes is up with the new release, and 2 are needed. Nobody can submit.",
        ),
        (
            upgrade_views(3, 0, &[], &[(2, AwaitingMajority), (3, AwaitingMajority)]),
            "upgrading: old release, upgrading, upgrading",
            "Paused for an upgrade: the upgraded nodes are electing a leader. Nobody can submit.",
        ),
        (
            upgrade_views(3, 2, &[], &[(2, Converting), (3, Copying)]),
            "upgrading: old release, upgrading, upgrading",
            "Paused for an upgrade: node 2 is converting the data. Nobody can submit.",
        ),
        (
            upgrade_views(3, 2, &[], &[(2, AwaitingCopies), (3, Copying)]),
            "upgrading: old release, upgrading, upgrading",
            "Paused for an upgrade: node 3 is copying the converted data. Nobody can submit.",
        ),
        (
            upgrade_views(3, 2, &[], &[(2, Done), (3, Done)]),
            "working: old release, leader, follower",
            "2 of 3 nodes are up. One more failure stops submissions. Node 1 is still on the old release, and can't \
             take part.",
        ),
        (
            upgrade_views(3, 2, &[], &[(1, Copying), (2, Done), (3, Done)]),
            "working: upgrading, leader, follower",
            "2 of 3 nodes are up. One more failure stops submissions. Node 1 is copying the converted data.",
        ),
        (
            upgrade_views(5, 1, &[], &[(5, AwaitingMajority)]),
            "working: leader, follower, follower, follower, upgrading",
            "4 of 5 nodes are up. Submissions continue if one more fails. Node 5 is upgraded and waiting. 1 more can \
             be upgraded before the pause.",
        ),
        (
            upgrade_views(5, 1, &[], &[(4, AwaitingMajority), (5, AwaitingMajority)]),
            "working: leader, follower, follower, upgrading, upgrading",
            "3 of 5 nodes are up. One more failure stops submissions. Nodes 4 and 5 are upgraded and waiting. \
             Upgrading the next voter begins the pause.",
        ),
    ];
    for (views, states, words) in steps {
        let cluster = Cluster::from_views(&views);
        let health = cluster.health();
        assert_eq!(describe(&health), states);
        assert_eq!([vec![health.summary("node")], health.upgrade_sentences()].concat().join(" "), words);
        assert_eq!(cluster.leader.is_some(), health.can_submit(), "{states}");
        assert!(!health.has_broken_link() && cluster.broken_links.is_empty(), "{states}");
    }
}

#[test]
fn broken_link_between_followers_costs_the_tolerance() {
    let health = Cluster::from_views(&views(3, 1, &[], &[[2, 3]])).health();
    assert_eq!(health.summary("node"), "All 3 nodes are up. One failure stops submissions.");
    assert_eq!(health.broken_links_sentence().unwrap(), "No working link between 2 and 3.");
}

/// A leader with such a link steps down, and then follows without any trouble.
#[test]
fn follower_that_loses_large_packets_costs_one_voter() {
    let mut views = views(5, 2, &[], &[]);
    for peer in &mut views[0].nodes[1..] {
        peer.large_packets_lost = true;
    }

    let health = Cluster::from_views(&views).health();
    assert!(health.can_submit() && health.has_broken_link());
    assert_eq!(health.failure_tolerance, 1);
}

#[test]
fn leader_that_cannot_commit_gets_the_blame() {
    let mut reported = views(3, 1, &[], &[]);
    stall(&mut reported[0], StallCause::Replication);
    assert_eq!(story(&reported), "stalled: stalled, follower, follower");

    let mut older = views(3, 1, &[], &[]);
    silence(&mut older[0], 2);
    assert_eq!(story(&older), "working: leader, stalled, follower");
    silence(&mut older[0], 3);
    assert_eq!(story(&older), "stalled: stalled, follower, follower");
}

#[test]
fn hung_disk_gets_the_blame() {
    let mut single = views(1, 1, &[], &[]);
    stall(&mut single[0], StallCause::Disk);
    assert_eq!(story(&single), "stalled: stalled");

    let mut two = views(3, 1, &[3], &[]);
    stall(&mut two[0], StallCause::Replication);
    stall(&mut two[1], StallCause::Disk);
    assert_eq!(story(&two), "stalled: leader, stalled, down");
}

#[test]
fn cluster_works_only_if_files_get_in() {
    let mut views = views(3, 1, &[], &[]);
    views[1].set_file_obstacle(FileObstacle::DisksFull);
    assert_eq!(story(&views), "working: leader, follower, follower", "the leader knows best");
    assert_eq!(Cluster::from_views(&views[1..2]).health_for_users().condition, Condition::DisksFull);

    views[0].set_file_obstacle(FileObstacle::DisksFull);
    let health = Cluster::from_views(&views).health();
    assert!(health.commits() && !health.can_submit());
    assert_eq!(health.summary("node"), "The nodes' disks are full. Nobody can submit files.");

    views[0].set_file_obstacle(FileObstacle::LargePacketsLost);
    assert_eq!(story(&views), "packets_lost: leader, follower, follower");

    stall(&mut views[0], StallCause::Replication);
    assert_eq!(story(&views), "stalled: stalled, follower, follower");
}

#[test]
fn silent_majority_may_work_elsewhere() {
    let summary = |failures: [ConnectFailure; 2]| {
        let mut views = views(3, 0, &[2, 3], &[]);
        views[0].nodes[1].set_connect_failure(failures[0]);
        views[0].nodes[2].set_connect_failure(failures[1]);
        Cluster::from_views(&views).health().summary("node")
    };

    assert_eq!(
        summary([ConnectFailure::NoAnswer, ConnectFailure::HandshakeStuck]),
        "No majority answers here: only 1 of 3 nodes. This machine may be cut off from the others."
    );
    assert!(summary([ConnectFailure::NoAnswer, ConnectFailure::Refused]).ends_with("Nobody can submit."));

    // Old connections can outlast a fault that stops new ones, and keep this node from hearing of the leader.
    assert!(Cluster::from_views(&views(3, 0, &[], &[])[..1]).health().may_be_cut_off);
}

#[test]
fn returning_node_is_not_a_fault() {
    let mut restarted = views(3, 1, &[], &[[1, 3], [2, 3]]);
    own(&mut restarted[2]).uptime_seconds = 0;
    assert_eq!(story(&restarted), "working: leader, follower, connecting");

    let mut healed = views(3, 1, &[], &[]);
    silence(&mut healed[0], 3);
    healed[2].leadership_changes.push(LeadershipChange::default());
    assert_eq!(story(&healed), "working: leader, follower, connecting");
}

#[test]
fn election_is_blocked_if_every_voter_gives_a_reason() {
    let mut views = views(3, 0, &[3], &[]);
    own(&mut views[0]).notice = "it has not met node 3".into();
    assert_eq!(story(&views), "electing: waiting, waiting, down");
    own(&mut views[1]).notice = "it has not met node 3".into();
    assert_eq!(story(&views), "blocked: waiting, waiting, down");
}

#[test]
fn one_heartbeat_speaks_for_the_cluster() {
    let mut heartbeat = views(3, 1, &[], &[]).remove(1);
    *own(&mut heartbeat) = NodeStatus { node_id: 2, commit_index: 9_000, ..NodeStatus::default() };

    let cluster = Cluster::from_views(&[heartbeat]);
    assert_eq!(describe(&cluster.health_for_users()), "working: leader, follower, follower");
    assert_eq!(describe(&cluster.health()), "working: no answer, follower, no answer");
}

#[test]
fn follower_passes_on_the_leaders_stall() {
    let mut heartbeat = views(3, 1, &[], &[]).remove(1);
    heartbeat.nodes[0].stall = Some(Stall::default());

    let health = Cluster::from_views(&[heartbeat]).health_for_users();
    assert_eq!(describe(&health), "stalled: stalled, follower, follower");
}

#[test]
fn follower_passes_on_a_hung_disk() {
    let mut heartbeat = views(3, 1, &[], &[]).remove(1);
    heartbeat.nodes[2].stall = Some(Stall { cause: StallCause::Disk.into(), duration_ms: 0 });

    let health = Cluster::from_views(&[heartbeat]).health_for_users();
    assert_eq!(describe(&health), "working: leader, follower, stalled");
}

/// Tries every set of broken links between five nodes, with and without a crash.
#[test]
fn promises_hold_in_every_partition() {
    let pairs: Vec<[u64; 2]> = (1..=5).flat_map(|one| (one + 1..=5).map(move |other| [one, other])).collect();
    for bits in 0..2_048_u32 {
        let broken: Vec<_> = (0..10_usize).filter(|bit| bits & (1 << bit) != 0).map(|bit| pairs[bit]).collect();
        let down = if bits < 1_024 { 0 } else { 5 };
        let can_lead = |node: u64, victim: u64| {
            let runs = |it: u64| it != down && it != victim;
            let votes = (1..=5).filter(|&it| runs(it) && !broken.contains(&[node.min(it), node.max(it)]));
            runs(node) && votes.count() >= 3
        };
        let survives = |victim| (1..=5).any(|node| can_lead(node, victim));

        let cluster = Cluster::from_views(&views(5, 1, &[down], &broken));
        let health = cluster.health();
        assert_eq!(health, cluster.health_for_users(), "{broken:?}");
        assert_eq!(health.can_submit(), can_lead(1, 0), "{broken:?}");
        assert_eq!(health.condition == Condition::Partitioned, !survives(0), "{broken:?}");
        assert!(health.failure_tolerance == 0 || (1..=5).all(survives), "{broken:?}");
    }
}
