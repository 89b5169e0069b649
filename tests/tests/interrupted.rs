//! Tests a node that is killed while joining, or whose setup files are damaged. An interrupted join can be repeated. A
//! node that can't start reports why it can't.

use std::fs;
use std::path::PathBuf;
use std::process::Stdio;

use lectern_tests::cluster::QUICK_MEMBERSHIP;
use lectern_tests::program::kill_after;
use lectern_tests::{Cluster, RunResult};

/// The delays between starting a process and killing it, in milliseconds.
const KILL_DELAYS_MS: [u64; 8] = [0, 5, 15, 30, 60, 120, 250, 500];

#[test]
#[ignore = "slow"]
fn node_killed_repeatedly_while_joining_is_added_once() {
    let mut cluster = Cluster::bootstrap(1).with_config(QUICK_MEMBERSHIP).started();
    let (node, mut join) = cluster.prepare_join();
    for delay_ms in KILL_DELAYS_MS {
        kill_after(&mut join, delay_ms);
    }
    join.stdout(Stdio::piped()).stderr(Stdio::piped());
    let last = RunResult::of(&mut join);
    let joined = last.stdout.contains(&format!("This is now node {node} of cluster"));
    let already_joined = last.stderr.contains(&format!("this directory belongs to node {node} of cluster"));
    assert!(joined || already_joined, "{} {}", last.stdout, last.stderr);
    // Kill the node once more while it is catching up.
    cluster.start_node(node);
    cluster.restart(node);
    cluster.await_member(node);
    let members = cluster.members();
    assert_eq!(members["members"].as_array().map(Vec::len), Some(2), "retried joins add only one member: {members}");
    cluster.assert_none_stopped();
}

/// Waits for a node to exit with code 1, and returns the last line of its log.
fn await_stop(cluster: &mut Cluster, node: u32) -> String {
    assert_eq!(cluster.await_exit(node).code(), Some(1), "{}", cluster.log(node));
    cluster.log(node).lines().last().unwrap_or_default().to_owned()
}

/// Empties, truncates and deletes `file` in turn, and asserts that the node refuses to start and prints `advice` each
/// time. Then restores the file and restarts the node.
fn assert_damage_is_reported(cluster: &mut Cluster, node: u32, file: &PathBuf, advice: &str) {
    let original = fs::read(file).expect("the file exists");
    let damages: [(&str, &dyn Fn()); 3] = [
        ("it is empty", &|| fs::write(file, "").expect("the file is writable")),
        ("EOF", &|| fs::write(file, &original[..original.len() / 2]).expect("the file is writable")),
        ("", &|| fs::remove_file(file).expect("the file can be deleted")),
    ];
    cluster.kill(node);
    for (problem, damage) in damages {
        damage();
        cluster.start_node(node);
        let message = await_stop(cluster, node);
        assert!(message.contains(problem) && message.contains(advice), "{message}");
    }
    fs::write(file, &original).expect("the file is writable");
    cluster.restart_and_catch_up(node);
}

#[test]
#[ignore = "slow"]
fn node_reports_damaged_genesis_or_join_file() {
    let mut cluster = Cluster::bootstrap(1).with_config(QUICK_MEMBERSHIP).started();
    let joined = cluster.add_node();
    cluster.await_caught_up();
    let file = cluster.data_dir(joined).join("joined.json");
    assert_damage_is_reported(&mut cluster, joined, &file, "join again");
    let file = cluster.data_dir(1).join("genesis.json");
    assert_damage_is_reported(&mut cluster, 1, &file, "from the data directory of another such node");
    cluster.assert_none_stopped();
}
