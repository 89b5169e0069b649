//! Tests nodes that join, leave, are replaced and come back while the cluster is in use.

use lectern_tests::cluster::{QUICK_MEMBERSHIP, TIMEOUT};
use lectern_tests::load::Load;
use lectern_tests::{Class, Cluster, wait};

const WRITERS: usize = 3;

/// Starts a class with one assignment on a cluster that reacts quickly to membership changes.
fn class(nodes: u32) -> Class {
    Class::with_hw1_on(Cluster::bootstrap(nodes).with_config(QUICK_MEMBERSHIP))
}

fn await_health(cluster: &Cluster, node: u32) {
    wait::until_true(&format!("node {node} to be healthy"), || cluster.member(node)["health"] == "healthy");
}

/// Kills a node, then waits until it is shown as degraded and the cluster's voters are `voters`.
fn kill_and_await_demotion(cluster: &mut Cluster, node: u32, voters: &[u32]) {
    cluster.kill(node);
    wait::until_true(&format!("node {node} to be shown as degraded"), || cluster.member(node)["degraded"] == true);
    cluster.await_voters(voters);
}

#[test]
#[ignore = "slow"]
fn resizing_cluster_under_load_loses_no_writes() {
    let mut class = class(1);
    let load = Load::start(&class, WRITERS);
    // Voters are added in pairs, so the second node only gets a vote once a third node has joined.
    class.cluster.add_node();
    class.cluster.add_node();
    class.cluster.await_voters(&[1, 2, 3]);
    load.await_more();
    class.cluster.add_node();
    class.cluster.add_node();
    class.cluster.await_voters(&[1, 2, 3, 4, 5]);
    load.await_more();
    // Remove node 1, which may be the leader. Another node then becomes a learner, so that the number of voters stays
    // odd. Remove that learner too.
    class.cluster.remove_node(1);
    let demoted = *class.cluster.members_with_status("learner").first().expect("one became a learner");
    load.await_more();
    class.cluster.remove_node(demoted);
    let remaining: Vec<u32> = (2..=5).filter(|node| *node != demoted).collect();
    class.cluster.await_voters(&remaining);
    class.cluster.assert_none_stopped();
    let acknowledged = load.finish();
    assert!(acknowledged > 100, "too few writes were acknowledged: {acknowledged}");
}

#[test]
#[ignore = "slow"]
fn replacing_all_nodes_loses_no_writes() {
    let mut class = class(3);
    let load = Load::start(&class, WRITERS);
    // Give the student's program no endpoints, so that it must find the cluster through the addresses that it saved
    // earlier.
    let student = class.student.via("");
    for old in 1..=3 {
        let new = class.cluster.add_node();
        class.cluster.remove_node(old);
        let voters: Vec<u32> = (old + 1..=new).collect();
        class.cluster.await_voters(&voters);
        student.with_program("lectern-monitor").run(&["status"]).ok();
        student.run(&["whoami"]).ok();
        load.await_more();
    }
    class.cluster.await_voters(&[4, 5, 6]);
    class.cluster.await_caught_up();
    class.cluster.assert_none_stopped();
    load.finish();
}

#[test]
#[ignore = "slow"]
fn node_removal_completes_after_leader_crash() {
    let mut class = class(3);
    let load = Load::start(&class, WRITERS);
    let spare = class.cluster.add_node();
    let leader = class.cluster.await_leader();
    let leaving = (1..=3).find(|node| *node != leader).expect("three nodes");
    class.cluster.retry_as_operator(&["remove", &leaving.to_string(), "--yes"]);
    class.cluster.kill(leader);
    // Don't use `await_leader`: it treats a stopped node as a failure, and the leaving node may already have exited.
    let is_new = |node: &u64| *node != u64::from(leader);
    wait::until("another leader", TIMEOUT, || class.cluster.status()["leader"].as_u64().filter(is_new));
    // The spare node may have taken over the killed leader's vote. In that case, the old leader restarts and takes over
    // the vote of the node that is being removed.
    class.cluster.start_node(leader);
    // The removal must complete without the operator repeating the command.
    wait::until_true("the node to have left", || class.cluster.member(leaving).is_null());
    class.cluster.retire(leaving);
    load.await_more();
    let voters: Vec<u32> = (1..=3).filter(|node| *node != leaving).chain([spare]).collect();
    class.cluster.await_voters(&voters);
    class.cluster.assert_none_stopped();
    load.finish();
}

#[test]
#[ignore = "slow"]
fn removed_and_wiped_nodes_are_refused() {
    let mut class = class(3);
    let added = class.cluster.add_node();
    class.cluster.remove_node(added);
    class.cluster.start_node(added);
    class.cluster.await_exit(added);
    let log = class.cluster.log(added);
    for expected in ["removed from the cluster", "keep its data with `lectern-server set-aside`"] {
        assert!(log.contains(expected), "`{expected}` is missing:\n{log}");
    }
    // Wipe a node's disk and bootstrap it again with its old node ID.
    let leader = class.cluster.await_leader();
    let wiped = (1..=3).find(|node| *node != leader).expect("three nodes");
    class.cluster.kill(wiped);
    class.cluster.wipe(wiped);
    class.cluster.reinit_node(wiped);
    class.cluster.start_node(wiped);
    wait::until_true("the others to refuse the wiped node", || {
        let log = class.cluster.log(wiped);
        log.contains("disk") && log.contains("join")
    });
    // The wiped node has no vote, so it can't form a majority with the leader.
    let other = (1..=3).find(|node| *node != leader && *node != wiped).expect("three nodes");
    class.cluster.kill(other);
    wait::until_true("the leader to have lost its majority", || class.cluster.status()["leader"].is_null());
    class.cluster.start_node(other);
    class.cluster.await_leader();
}

#[test]
fn spare_replaces_offline_voter() {
    let mut class = class(3);
    let spare = class.cluster.add_node();
    let leader = class.cluster.await_leader();
    let offline = (1..=3).find(|node| *node != leader).expect("three nodes");
    let voters: Vec<u32> = (1..=3).filter(|node| *node != offline).chain([spare]).collect();
    kill_and_await_demotion(&mut class.cluster, offline, &voters);
    // The leader and the spare now form a majority, so writes succeed even with a second node down.
    let other = (1..=3).find(|node| *node != offline && *node != leader).expect("three nodes");
    class.cluster.kill(other);
    class.student.submit_text("cs101/hw1", "with the spare's vote").ok();
    class.cluster.start_node(other);
    // Wait until `other` is healthy again. Otherwise the `offline` node could take over the vote of `other` when
    // `offline` restarts.
    await_health(&class.cluster, other);
    class.cluster.start_node(offline);
    wait::until_true("the node to return as a healthy learner", || {
        let member = class.cluster.member(offline);
        member["standing"] == "learner" && member["health"] == "healthy"
    });
    class.cluster.await_caught_up();
    class.cluster.assert_none_stopped();
}

/// Also checks that membership commands ask for confirmation and are recorded in the history.
#[test]
#[ignore = "slow"]
fn membership_commands_require_an_operator() {
    let mut class = class(3);
    let cluster = &mut class.cluster;
    cluster.join_token();
    let refused = |args: &[&str], reason: &str, code: i32| cluster.monitor().run(args).refused(code, reason);
    refused(&["drain", "2", "--yes"], "NOT_AN_OPERATOR", 1);
    refused(&["members", "token", "list"], "NOT_AN_OPERATOR", 1);
    assert!(cluster.members()["members"].as_array().is_some_and(|all| all.len() == 3), "anyone can list the members");
    (1..=3).for_each(|node| await_health(cluster, node));
    // Without `--yes` the command fails, because there is no terminal to ask for confirmation.
    cluster.run_as_operator(&["drain", "2"]).refused(2, "USAGE");
    cluster.run_as_operator(&["remove", "9", "--yes"]).refused(1, "MEMBERSHIP");
    let last = cluster.run_as_operator(&["remove", "3", "--yes"]).refused(1, "MEMBERSHIP");
    assert!(last["error"]["message"].as_str().is_some_and(|why| why.contains("let another node join first")), "{last}");

    wait::until_true("leadership to move to another node", || {
        let leader = cluster.await_leader();
        let moved = cluster.retry_as_operator(&["transfer-leader", "--yes"]);
        assert_eq!(moved["done"], true, "{moved}");
        moved["node"] != leader
    });
    let drained = cluster.await_leader().to_string();
    cluster.retry_as_operator(&["drain", &drained, "--yes"]);
    wait::until_true("another leader", || cluster.await_leader().to_string() != drained);
    let number: u32 = drained.parse().expect("a number");
    wait::until_true("the node to be shown as drained", || cluster.member(number)["drained"] == true);
    cluster.run_as_operator(&["transfer-leader", &drained, "--yes"]).refused(1, "MEMBERSHIP");
    cluster.run_as_operator(&["restore", &drained]).ok();
    assert_eq!(cluster.member(number)["drained"], false, "the restore is visible immediately");
    cluster.retry_as_operator(&["transfer-leader", &drained, "--yes"]);

    let events = cluster.run_as_operator(&["members", "history"]).json();
    let by_ada = events["events"].as_array().into_iter().flatten().filter(|event| event["operator"] == "ada").count();
    assert!(by_ada >= 3, "expected token, drain and restore events: {events}");
    let tokens = cluster.run_as_operator(&["members", "token", "list"]).json();
    let id = tokens["tokens"][0]["token_id"].as_str().expect("a token").to_owned();
    cluster.run_as_operator(&["members", "token", "revoke", &id]).ok();
}

#[test]
#[ignore = "slow"]
fn newly_elected_leader_can_transfer_leadership() {
    let mut class = class(3);
    let cluster = &mut class.cluster;
    cluster.join_token();
    for _ in 0..3 {
        let killed = cluster.kill_leader();
        let leader = cluster.await_leader();
        let third = (1..=3).find(|node| *node != leader && *node != killed).expect("three nodes");
        // Request the transfer immediately, without retries.
        let moved = cluster.run_as_operator(&["transfer-leader", &third.to_string(), "--yes"]).json();
        assert_eq!(moved["done"], true, "{moved}");
        cluster.restart_and_catch_up(killed);
    }
    cluster.assert_none_stopped();
}

/// Operators authenticate with a certificate, and each new node gets its own certificate.
#[test]
#[ignore = "slow"]
fn membership_changes_work_over_tls() {
    let mut cluster = Cluster::bootstrap_with_tls(1).with_config(QUICK_MEMBERSHIP).started();
    cluster.monitor().run(&["members", "token", "create"]).refused(1, "NOT_AN_OPERATOR");
    let status = cluster.run_as_operator(&["status"]).json();
    assert_eq!(status["operator"], "ada", "{status}");
    for _ in 0..2 {
        cluster.add_node();
    }
    cluster.await_voters(&[1, 2, 3]);
    // Operator commands must also work through a node that forwards them to the leader.
    let leader = cluster.await_leader();
    let next = (1..=3).find(|node| *node != leader).expect("three nodes");
    wait::until_true("the leadership transfer", || {
        cluster.retry_as_operator(&["transfer-leader", &next.to_string(), "--yes"]);
        cluster.await_leader() == next
    });
    let spare = cluster.add_node();
    cluster.remove_node(leader);
    let voters: Vec<u32> = (1..=spare).filter(|node| *node != leader).collect();
    cluster.await_voters(&voters);
    cluster.assert_none_stopped();
}
