//! Crashes real nodes at each failpoint that the Raft simulator uses. After each Raft step, a node carries out a series
//! of effects. The failpoints are located between these effects.
//!
//! Students submit throughout, and every acknowledged submission must end up stored exactly once.

use lectern_raft::Failpoint;
use lectern_tests::cluster::{STEADY_LEADER, TIMEOUT, make_file};
use lectern_tests::load::Load;
use lectern_tests::{Class, wait};

/// The failpoints that leaders and followers reach in normal operation. Each failpoint is paired with the number of
/// times that a node must reach it before crashing.
const NORMAL_OPERATION: [(Failpoint, u32); 10] = [
    (Failpoint::Stepped, 40),
    (Failpoint::Sent, 20),
    (Failpoint::PersistWritten, 5),
    (Failpoint::PersistSynced, 5),
    (Failpoint::BeforeApply, 5),
    (Failpoint::StateWritten, 5),
    (Failpoint::Replied, 2),
    (Failpoint::StateSynced, 1),
    (Failpoint::CompactWritten, 1),
    (Failpoint::ClockMoved, 1),
];
/// The failpoints that a starting node reaches while it connects to its peers.
const STARTUP: [Failpoint; 2] = [Failpoint::Welcomed, Failpoint::RoleTold];
/// The failpoints of a leader that sends a snapshot to a lagging node.
const SNAPSHOT_SEND: [Failpoint; 3] = [Failpoint::SnapshotMade, Failpoint::SnapshotLeft, Failpoint::SnapshotDiscarded];
/// The failpoints of a node that installs a snapshot.
const SNAPSHOT_INSTALL: [Failpoint; 4] =
    [Failpoint::SnapshotStaged, Failpoint::InstallDrained, Failpoint::SwitchWritten, Failpoint::Switched];
/// The failpoint that a leader reaches when it reads entries from disk for a lagging follower.
const LOG_READ: [Failpoint; 1] = [Failpoint::EntriesRead];

/// The failpoints of a conversion, which `released/conversion.rs` tests.
const CONVERSION: [Failpoint; 3] = [Failpoint::ConversionBegun, Failpoint::Converted, Failpoint::Settled];

const WRITERS: usize = 4;
/// The size of a file that is submitted while a node is down. The file makes the snapshot transfer take a few seconds.
const FILE_BYTES: usize = 12 << 20;

/// A three-node cluster under write load. Node N reads its failpoint from the file `dieN`.
struct Fixture {
    class: Class,
    load: Load,
}

impl Fixture {
    fn new(limits: &str) -> Self {
        let mut class = Class::with_hw1(3, &[]);
        class.assignment("files", &[]);
        // Avoid unplanned elections. A failpoint for the leader is set on one node only, so that node must stay the
        // leader.
        class.cluster.extra_config = format!("[limits]\n{limits}\n{STEADY_LEADER}");
        for node in 1..=3 {
            for (variable, name) in [("LECTERN_FAULT_DIE_AT", "die"), ("LECTERN_FAULT_CLOCK_OFFSET_MS", "clock")] {
                let file = class.file(&format!("{name}{node}"), "");
                class.cluster.node_env.push((node, variable.into(), format!("@{file}")));
            }
            class.cluster.restart(node);
            class.cluster.await_caught_up();
        }
        let load = Load::start(&class, WRITERS);
        Self { class, load }
    }

    /// Returns the leader, followed by the two followers.
    fn roles(&mut self) -> [u32; 3] {
        let leader = self.class.cluster.await_leader();
        [leader, leader % 3 + 1, (leader + 1) % 3 + 1]
    }

    /// Makes `node` crash when it reaches `failpoint` for the `times`-th time.
    fn set_failpoint(&self, node: u32, failpoint: Failpoint, times: u32) {
        self.class.file(&format!("die{node}"), format!("{}:{times}", failpoint.code()));
    }

    /// Waits for `node` to crash at `failpoint`, then clears the failpoint and restarts the node.
    fn restart_after_crash(&mut self, node: u32, failpoint: Failpoint) {
        let cluster = &mut self.class.cluster;
        cluster.await_exit(node);
        let log = cluster.log(node);
        // Other threads may have logged more lines after the crash message.
        let last = log.lines().rfind(|line| line.starts_with("lectern-server ")).unwrap_or_default();
        assert!(
            last.contains(&format!("it was told to die {} ", failpoint.name())),
            "node {node} did not exit at the failpoint: {last}"
        );
        self.class.file(&format!("die{node}"), "");
        self.class.cluster.start_node(node);
    }

    /// Waits until writes succeed again and all running nodes have caught up.
    fn recover(&mut self) {
        self.load.await_more();
        self.class.cluster.await_caught_up();
    }

    /// Kills a node and waits until the leader has compacted entries that the node lacks. The node will then need a
    /// snapshot.
    fn kill_until_snapshot_needed(&mut self, node: u32) {
        let last_index = self.class.cluster.node_status(node).expect("it runs").last_index;
        self.class.cluster.kill(node);
        let [leader, ..] = self.roles();
        wait::until("the leader to compact its log", TIMEOUT, || {
            (self.class.cluster.node_status(leader)?.first_index > last_index + 1).then_some(())
        });
    }

    /// Checks that no node has stopped and that every acknowledged submission is stored exactly once.
    fn finish(mut self) {
        self.class.cluster.assert_none_stopped();
        assert!(self.load.finish() > 0);
    }
}

#[test]
#[ignore = "long drill"]
fn tests_cover_every_failpoint() {
    let normal = NORMAL_OPERATION.map(|(failpoint, _)| failpoint);
    let tried = [&normal[..], &STARTUP, &SNAPSHOT_SEND, &SNAPSHOT_INSTALL, &LOG_READ, &CONVERSION].concat();
    let missing: Vec<_> = Failpoint::ALL.iter().filter(|failpoint| !tried.contains(failpoint)).collect();
    assert!(missing.is_empty(), "{missing:?}");
}

#[test]
#[ignore = "long drill"]
fn crash_in_normal_operation_loses_no_data() {
    let mut fixture = Fixture::new("log_keep_entries = 100");
    for (failpoint, times) in NORMAL_OPERATION {
        for role in 0..2 {
            let node = fixture.roles()[role];
            fixture.set_failpoint(node, failpoint, times);
            if failpoint == Failpoint::ClockMoved {
                // The node corrects a 100 ms offset gradually, which triggers this failpoint.
                fixture.class.file(&format!("clock{node}"), "100");
            }
            if failpoint == Failpoint::Replied {
                // A follower only sends replies when clients read from it, so send reads to this node. The last read
                // gets no reply, because the node crashes.
                let student = fixture.class.student.via(&fixture.class.cluster.address(node));
                wait::until_true(&format!("node {node} to have answered {times} times"), || {
                    student.run(&["submission", "list", "cs101/files"]);
                    !fixture.class.cluster.is_running(node)
                });
            }
            fixture.restart_after_crash(node, failpoint);
            fixture.class.file(&format!("clock{node}"), "");
            fixture.recover();
        }
    }
    for failpoint in STARTUP {
        let [_, node, _] = fixture.roles();
        fixture.class.cluster.kill(node);
        fixture.set_failpoint(node, failpoint, 1);
        fixture.class.cluster.start_node(node);
        fixture.restart_after_crash(node, failpoint);
        fixture.recover();
    }
    fixture.finish();
}

#[test]
#[ignore = "long drill"]
fn crash_during_snapshot_loses_no_data() {
    let mut fixture = Fixture::new("log_keep_entries = 100\nsnapshot_mib_per_second = 2");
    for failpoint in SNAPSHOT_INSTALL {
        let [_, behind, _] = fixture.roles();
        fixture.kill_until_snapshot_needed(behind);
        fixture.set_failpoint(behind, failpoint, 1);
        fixture.class.cluster.start_node(behind);
        fixture.restart_after_crash(behind, failpoint);
        fixture.recover();
    }
    for (failpoint, seed) in SNAPSHOT_SEND.into_iter().zip(1..) {
        let [_, behind, _] = fixture.roles();
        fixture.kill_until_snapshot_needed(behind);
        let file = fixture.class.cluster.path("large.bin");
        make_file(&file, FILE_BYTES, seed);
        fixture.class.student.run(&["submit", "cs101/files", file.to_str().expect("UTF-8")]).ok();
        let leader = fixture.class.cluster.await_leader();
        fixture.set_failpoint(leader, failpoint, 1);
        fixture.class.cluster.start_node(behind);
        if failpoint == Failpoint::SnapshotDiscarded {
            // When a leader loses leadership, it discards any snapshot that it is sending. To trigger this, transfer
            // leadership while the snapshot is being sent.
            wait::until("a part of the snapshot", TIMEOUT, || {
                let snapshots = fixture.class.cluster.node_status(behind)?.snapshots;
                snapshots.iter().any(|snapshot| snapshot.bytes_done > 1 << 20).then_some(())
            });
            let third = 6 - leader - behind;
            wait::until_true("leadership to be handed over", || {
                fixture.class.cluster.run_as_operator(&["transfer-leader", &third.to_string(), "--yes"]);
                !fixture.class.cluster.is_running(leader)
            });
        }
        fixture.restart_after_crash(leader, failpoint);
        fixture.recover();
    }
    fixture.finish();
}

#[test]
#[ignore = "long drill"]
fn crash_while_leader_reads_log_loses_no_data() {
    let mut fixture = Fixture::new("log_keep_seconds = 600");
    let [_, behind, next] = fixture.roles();
    fixture.class.cluster.kill(behind);
    fixture.load.await_more();
    // Restart the future leader, so that it has to read the older entries from disk.
    fixture.class.cluster.restart(next);
    fixture.recover();
    fixture.class.cluster.retry_as_operator(&["transfer-leader", &next.to_string(), "--yes"]);
    for failpoint in LOG_READ {
        fixture.set_failpoint(next, failpoint, 1);
        fixture.class.cluster.start_node(behind);
        fixture.restart_after_crash(next, failpoint);
    }
    fixture.recover();
    fixture.finish();
}
