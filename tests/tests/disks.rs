//! End-to-end tests of disks that fail, fill up, corrupt data or lose data. The node must report the problem and stop
//! rather than serve wrong data.

use std::io::Write as _;
use std::path::Path;

use lectern_tests::cluster::{STEADY_LEADER, TIMEOUT, random_bytes};
use lectern_tests::disk::{SmallDisk, largest_file};
use lectern_tests::load::{client, save_drafts};
use lectern_tests::{Class, Cluster, RunResult, wait};
use tonic::transport::Endpoint;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;

/// The size of the disk that the tests fill up.
const DISK_MIB: u32 = 48;
/// The size of each file submitted to fill the disk.
const ESSAY_MIB: u32 = 3;
/// A disk size that leaves more free space than the reserve.
const LARGE_DISK_MIB: u32 = 1_024;
/// The cluster refuses files when the free space falls below this reserve.
const RESERVE_MIB: u32 = 512;
/// A disk size that is smaller than the reserve.
const BELOW_RESERVE_MIB: u32 = 400;

/// Waits for a node to exit with an error, and returns its log.
fn await_stop(class: &mut Class, node: u32) -> String {
    let status = class.cluster.await_exit(node);
    assert!(!status.success(), "node {node} ended with {status}:\n{}", class.cluster.log(node));
    class.cluster.log(node)
}

/// Starts a class on three nodes with fault injection for log syncs. At every sync, node N reads the file `syncN`. That
/// file can tell the node to fail or delay the sync.
fn with_faulty_syncs(config: &str) -> Class {
    let mut cluster = Cluster::bootstrap(3);
    cluster.extra_config = config.into();
    for node in 1..=3 {
        let file = cluster.path(&format!("sync{node}"));
        std::fs::write(&file, "").expect("the folder is writable");
        cluster.node_env.push((node, "LECTERN_FAULT_LOG_SYNC".into(), format!("@{}", file.display())));
    }
    Class::with_hw1_on(cluster)
}

fn submit(class: &Class, text: &str) {
    class.student.submit_text("cs101/hw1", text).ok();
}

#[test]
#[ignore = "slow"]
fn node_stops_without_losing_data_when_a_sync_fails() {
    let mut class = with_faulty_syncs("");
    // First make a follower's sync fail. Once the follower has recovered, make the leader's sync fail.
    let follower = class.cluster.await_follower();
    for round in 1..=2 {
        let node = if round == 1 { follower } else { class.cluster.await_leader() };
        class.file(&format!("sync{node}"), "fail");
        submit(&class, &format!("while a disk fails, {round}"));
        let output = await_stop(&mut class, node);
        assert!(output.contains("lectern-server aborts:") && output.contains("Input/output error"), "{output}");
        submit(&class, &format!("without node {node}"));
        class.file(&format!("sync{node}"), "");
        class.cluster.restart_and_catch_up(node);
    }
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 4);
    class.cluster.assert_none_stopped();
}

#[test]
#[ignore = "slow"]
fn leader_with_slow_disk_transfers_leadership() {
    let mut class = with_faulty_syncs(STEADY_LEADER);
    let client = client(&class.student, &class.cluster.endpoints());
    let slow = class.cluster.await_leader();
    class.file(&format!("sync{slow}"), "50-200");
    wait::until_true("another leader", || {
        save_drafts(&client, 8, 80);
        class.cluster.await_leader() != slow
    });
    let output = class.cluster.log(slow);
    assert!(output.contains("this node's disk holds up all writes: it hands leadership over to node"), "{output}");
    class.cluster.assert_none_stopped();
}

/// Asks a node's gRPC health service.
fn is_serving(cluster: &Cluster, node: u32) -> bool {
    let endpoint = Endpoint::from_shared(format!("http://{}", cluster.address(node))).expect("an address");
    let response = tokio::runtime::Runtime::new().expect("a runtime").block_on(async {
        let channel = endpoint.connect().await.expect("the node listens");
        HealthClient::new(channel).check(HealthCheckRequest::default()).await.expect("an answer")
    });
    response.get_ref().status() == ServingStatus::Serving
}

#[test]
#[ignore = "slow"]
fn hung_disk_of_a_single_server_is_an_outage() {
    let mut cluster = Cluster::bootstrap(1);
    let fault = format!("@{}", cluster.path("sync1").display());
    cluster.node_env.push((1, "LECTERN_FAULT_LOG_SYNC".into(), fault));
    let class = Class::with_hw1_on(cluster);
    let outages = || class.instructor.run_line("outage list").column("outages", "began_at").len();
    let earlier = outages();

    class.file("sync1", "hang");
    let waiting = class.instructor.start_line("course edit cs101 --title Waiting");
    class.cluster.await_log(1, "this node's disk hangs");
    wait::until_true("the health check to fail", || !is_serving(&class.cluster, 1));
    class.file("sync1", "");
    waiting.finish().ok();

    submit(&class, "the disk is back");
    assert!(is_serving(&class.cluster, 1));
    assert!(outages() > earlier);
}

/// Submits a 1 MiB file of random data generated from `seed`.
fn submit_file(class: &Class, seed: u32) -> RunResult {
    let essay = class.file("essay.txt", random_bytes(1 << 20, seed.into()));
    class.student.run(&["submit", "cs101/hw1", &essay])
}

/// When a disk's free space falls below the reserved amount, text submissions, grades and deletions still work.
#[test]
#[ignore = "needs root"]
fn only_files_are_refused_when_disk_space_is_low() {
    let mut class = Class::with_hw1(3, &[]);
    class.instructor.run(&["material", "add", "cs101", &class.file("notes.md", "# Notes\n"), "--slug", "notes"]).ok();
    class.cluster.extra_config = format!("[limits]\ndisk_reserve_mib = {RESERVE_MIB}\n");
    class.cluster.kill_all();
    let disks: Vec<SmallDisk> =
        (1..=3).map_while(|node| SmallDisk::for_node(&class.cluster, node, LARGE_DISK_MIB)).collect();
    if disks.len() < 3 {
        return;
    }
    class.cluster.start_all();
    submit_file(&class, 1).ok();
    // If only the leader is low on space, leadership moves and files are still accepted.
    let first = class.cluster.await_leader();
    disks[first as usize - 1].resize(BELOW_RESERVE_MIB);
    wait::until_true("another leader", || class.cluster.await_leader() != first);
    submit_file(&class, 2).ok();

    for disk in &disks {
        disk.resize(BELOW_RESERVE_MIB);
    }
    // Each try needs a new file, because one that the cluster has accepted is not sent again.
    let mut seed = 2;
    let refused = wait::until("files to be refused", TIMEOUT, || {
        seed += 1;
        Some(submit_file(&class, seed)).filter(|result| result.code != 0)
    });
    let refused = refused.refused(1, "DISKS_FULL");
    assert!(refused["error"]["message"].as_str().is_some_and(|message| message.contains("queued on this machine")));
    let pledged = class.student.run(&["submission", "list", "cs101/hw1"]).json()["pledges"][0]["pledged_at"].clone();
    assert!(pledged.is_string(), "the refused work has its submission time");
    wait::until_true("the status to report low disk space", || {
        class.cluster.status().to_string().contains("MiB free, less than its reserve of 512 MiB")
    });
    let health = class.cluster.status()["health"].clone();
    assert!(health["condition"] == "disks_full" && health["can_submit"] == false, "{health}");
    let leader = class.cluster.await_leader();
    class.cluster.await_metric(leader, r#"lectern_files_blocked{cause="disks_full"} 1"#);
    assert_eq!(class.cluster.metric_sum(leader, "lectern_files_blocked"), 1);
    assert!(is_serving(&class.cluster, leader));
    // Newer work for the same assignment would hold back the queued file.
    class.assignment("hw2", &[]);
    class.student.submit_text("cs101/hw2", "a text is small").ok();
    class.instructor.run(&["grade", "set", "cs101/hw1", "ada", "9", "--attempt", "2"]).ok();
    class.instructor.run(&["material", "remove", "cs101/notes"]).ok();

    for disk in &disks {
        disk.resize(LARGE_DISK_MIB);
    }
    let sent = wait::until("files to be accepted again", TIMEOUT, || {
        Some(class.student.run(&["outbox", "send"])).filter(|result| result.code == 0)
    });
    let attempts = class.student.run(&["submission", "list", "cs101/hw1"]).json();
    let latest = attempts["attempts"].as_array().and_then(|all| all.last()).expect("attempts");
    assert_eq!(latest["submitted_at"], pledged, "{}", sent.stdout);
    wait::until_true("the period to be recorded", || {
        !class.instructor.run_line("outage list").column("full_disks", "began_at").is_empty()
    });
    class.cluster.assert_none_stopped();
}

fn fill_disk(path: &Path) {
    let mut file = std::fs::File::create(path).expect("the disk has free space");
    let block = vec![0; 64 << 10];
    while file.write_all(&block).is_ok() {}
}

/// The node's last message tells the operator to free some space. The node catches up again once there is enough space.
#[test]
#[ignore = "needs root"]
fn node_with_full_disk_is_down_until_space_is_freed() {
    let mut class = Class::with_hw1(3, &[]);
    let node = class.cluster.await_follower();
    class.cluster.kill(node);
    let Some(disk) = SmallDisk::for_node(&class.cluster, node, DISK_MIB) else {
        return;
    };
    class.cluster.restart_and_catch_up(node);
    fill_disk(&class.cluster.data_dir(node).join("filler"));
    // RocksDB preallocates space, so the first few essays fit even though the disk is full.
    let mut attempts = 0_u32;
    while class.cluster.is_running(node) && attempts <= DISK_MIB / ESSAY_MIB {
        attempts += 1;
        let essay = class.file("essay.txt", random_bytes((ESSAY_MIB as usize) << 20, attempts.into()));
        class.student.run(&["submit", "cs101/hw1", &essay]).ok();
    }
    let output = await_stop(&mut class, node);
    assert!(
        output.contains("lectern-server") && output.contains("the disk is full; free some space on it"),
        "{output}"
    );
    submit(&class, "two are enough");
    // Enlarge the disk. Deleting the filler file may not free enough space, because a starting node flushes the data
    // that it previously held in memory.
    disk.resize(LARGE_DISK_MIB);
    class.cluster.restart_and_catch_up(node);
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), attempts as usize + 1);
    class.cluster.assert_none_stopped();
}

#[test]
#[ignore = "needs root"]
fn startup_deletes_partial_snapshot_on_full_disk() {
    assert_startup_deletes("staging/partial");
}

#[test]
#[ignore = "needs root"]
fn startup_deletes_backup_checkpoint_on_full_disk() {
    assert_startup_deletes("backup/01ARZ3NDEKTSV4RRFFQ69G5FAV");
}

/// Fills a node's disk with files in the directory `leftover`, as if an earlier process had left that directory behind.
/// Checks that the node deletes the directory and starts successfully.
fn assert_startup_deletes(leftover: &str) {
    let mut class = Class::with_nodes(3);
    let node = class.cluster.await_follower();
    class.cluster.kill(node);
    let Some(_disk) = SmallDisk::for_node(&class.cluster, node, DISK_MIB) else {
        return;
    };
    let leftover = class.cluster.data_dir(node).join(leftover);
    std::fs::create_dir_all(&leftover).expect("the disk has free space");
    std::fs::write(leftover.join("CURRENT"), "MANIFEST-000004\n").expect("the disk has free space");
    fill_disk(&leftover.join("000009.blob"));
    class.cluster.restart_and_catch_up(node);
    assert!(!leftover.exists());
    class.cluster.assert_none_stopped();
}

/// Flips one bit at each of the `positions`, which are fractions of the file's length.
fn flip_bits(file: &Path, positions: impl Iterator<Item = f64>) {
    let mut bytes = std::fs::read(file).expect("the path exists");
    #[allow(
        clippy::cast_precision_loss,
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "the offset is within a small file"
    )]
    for fraction in positions {
        let offset = (bytes.len() as f64 * fraction) as usize;
        bytes[offset] ^= 0x10;
    }
    std::fs::write(file, bytes).expect("the folder is writable");
}

#[test]
#[ignore = "slow"]
fn node_stops_at_startup_if_its_log_is_corrupt() {
    let mut class = Class::with_hw1(3, &[]);
    (1..=10).for_each(|round| submit(&class, &format!("round {round}")));
    class.cluster.await_caught_up();
    let node = class.cluster.await_follower();
    class.cluster.kill(node);
    let log = class.cluster.data_dir(node).join("log");
    flip_bits(&largest_file(&log, ".log"), std::iter::once(0.5));
    class.cluster.start_node(node);
    let output = await_stop(&mut class, node);
    // A corrupted record length can look like a truncated write. In that case, the node notices that its state is ahead
    // of its log.
    let is_damage = output.contains("Corruption") && output.contains("the disk returned damaged data");
    assert!(is_damage || output.contains("it has lost its tail"), "{output}");
    assert!(output.contains("let it join again under a new number"), "{output}");
    submit(&class, "two are enough");
}

#[test]
#[ignore = "slow"]
fn node_stops_if_its_state_is_corrupt() {
    let mut class = Class::with_hw1(3, &[]);
    (1..=10).for_each(|round| submit(&class, &format!("round {round}")));
    let node = class.cluster.await_follower();
    class.cluster.await_caught_up();
    // A clean shutdown flushes all state to SST files.
    assert_eq!(class.cluster.terminate(node), Some(0));
    let state = class.cluster.data_dir(node).join("state/initial");
    flip_bits(&largest_file(&state, ".sst"), (0..40).map(|part| f64::from(part) / 100.0));
    class.cluster.start_node(node);
    let output = await_stop(&mut class, node);
    assert!(output.contains("Corruption") || output.contains("damaged"), "{output}");
    submit(&class, "two are enough");
}

#[test]
#[ignore = "slow"]
fn diverged_node_stops_while_cluster_continues() {
    let mut class = Class::with_hw1(3, &[]);
    let node = class.cluster.await_follower();
    class.cluster.kill(node);
    class.cluster.node_env.push((node, "LECTERN_FAULT_STATE_HASH".into(), "differs".into()));
    class.cluster.restart_and_catch_up(node);
    let client = client(&class.student, &class.cluster.endpoints());
    // Nodes compare states every 1,000 entries, but only with peers that are connected at that moment.
    wait::until_true("the comparison", || {
        save_drafts(&client, 50, 1_000);
        !class.cluster.is_running(node)
    });
    let output = await_stop(&mut class, node);
    assert!(output.contains("lectern-server stops:") && output.contains("differs from"), "{output}");
    // Restart the node, as a process supervisor would.
    class.cluster.start_node(node);
    let output = await_stop(&mut class, node);
    assert!(output.contains("must not be started again on its data directory"), "{output}");
    submit(&class, "two are enough");
    class.cluster.assert_none_stopped();
}
