//! Tests snapshot transfer to a node that is too far behind to catch up from the log, including interrupted transfers.

use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use lectern_client::v1;
use lectern_tests::cluster::{STEADY_LEADER, TIMEOUT};
use lectern_tests::disk::SmallDisk;
use lectern_tests::{Class, Cluster, wait};

const MIB: usize = 1 << 20;
/// The size of the file submitted while all nodes are running.
const OLD_BYTES: usize = 12 * MIB;
/// The size of the file submitted while one node is down.
const NEW_BYTES: usize = 48 * MIB;
/// An upper bound on the size of a snapshot without its file chunks.
const ROWS_BYTES: u64 = 2 * MIB as u64;
/// The maximum number of tries to interrupt a snapshot transfer. A transfer only takes a few seconds, so on a busy
/// machine it may finish before the test interrupts it. It is unlikely to finish early on every try.
const MAX_TRIES: usize = 5;

/// The message that a node logs once it has received a whole snapshot.
const STAGED: &str = "staged a snapshot";

struct Fixture {
    class: Class,
    behind: u32,
}

impl Fixture {
    /// Creates a three-node cluster with one stopped follower that needs a snapshot. All nodes have `old.bin`, but only
    /// the two running nodes have `new.bin`. The running nodes have trimmed the log entries that the follower needs.
    fn new() -> Self {
        let config = format!("[limits]\nlog_keep_mib = 24\nsnapshot_mib_per_second = 6\n{STEADY_LEADER}");
        let mut class = Class::with_hw1_on(Cluster::bootstrap(3).with_config(&config));
        class.submit_random_file("old.bin", OLD_BYTES, 1);
        class.cluster.await_caught_up();
        let behind = class.cluster.await_follower();
        class.cluster.terminate(behind);
        class.submit_random_file("new.bin", NEW_BYTES, 2);
        Self { class, behind }
    }

    /// Creates a fixture, starts the lagging node, and calls `fault` once that node has received `bytes` of the
    /// snapshot. Starts over if the transfer finishes first.
    fn interrupted(bytes: usize, fault: impl Fn(&mut Cluster, u32)) -> (Self, v1::SnapshotTransfer) {
        let interrupt = || {
            let mut fixture = Self::new();
            fixture.class.cluster.start_node(fixture.behind);
            let transfer = fixture.await_received(bytes as u64)?;
            fault(&mut fixture.class.cluster, fixture.behind);
            let is_in_time = !fixture.class.cluster.log(fixture.behind).contains(STAGED);
            is_in_time.then_some((fixture, transfer))
        };
        std::iter::repeat_with(interrupt)
            .take(MAX_TRIES)
            .flatten()
            .next()
            .expect("a snapshot transfer is interrupted in time")
    }

    /// Waits until the lagging node has received at least `bytes` of a snapshot. Returns `None` if the transfer
    /// finished before it could be observed.
    fn await_received(&self, bytes: u64) -> Option<v1::SnapshotTransfer> {
        wait::until("a part of the snapshot", TIMEOUT, || {
            let snapshots = self.class.cluster.node_status(self.behind).unwrap_or_default().snapshots;
            let part = snapshots.into_iter().find(|transfer| !transfer.sending && transfer.bytes_done >= bytes);
            part.map(Some).or_else(|| self.class.cluster.log(self.behind).contains(STAGED).then_some(None))
        })
    }

    /// Returns the value of a counter metric on a node.
    fn counter(&self, node: u32, metric: &str) -> u64 {
        self.class.cluster.metric_sum(node, metric)
    }

    /// Checks that the lagging node catches up and serves both files correctly.
    fn assert_caught_up(&mut self) {
        self.class.cluster.await_caught_up();
        let student = self.class.student.via(&self.class.cluster.address(self.behind));
        for (attempt, name) in [("1", "old.bin"), ("2", "new.bin")] {
            let folder = self.class.cluster.path(&format!("fetched{attempt}"));
            let into = folder.to_str().expect("UTF-8");
            student.run(&["submission", "fetch", "cs101/hw1", "--attempt", attempt, "--dir", into]).ok();
            let read = |folder: &Path| std::fs::read(folder.join(name)).expect("the file is there");
            let submitted = read(self.class.cluster.path(name).parent().expect("a folder"));
            assert!(read(&folder) == submitted, "{name} differs from the submitted file");
        }
        self.class.cluster.assert_none_stopped();
    }
}

#[test]
fn snapshot_sends_only_missing_chunks() {
    let (mut fixture, transfer) = Fixture::interrupted(4 * MIB, |_, _| {});
    assert!(transfer.bytes_saved >= OLD_BYTES as u64, "{transfer:?}");
    assert!(transfer.bytes_total < NEW_BYTES as u64 + ROWS_BYTES, "{transfer:?}");
    assert!(transfer.bytes_per_second <= 7 * MIB as u64, "{transfer:?}");
    fixture.assert_caught_up();
    let received = fixture.counter(fixture.behind, "lectern_snapshot_bytes_total{direction=\"received\"}");
    assert!((NEW_BYTES as u64..NEW_BYTES as u64 + ROWS_BYTES).contains(&received), "{received}");
    let saved = fixture.counter(fixture.behind, "lectern_snapshot_bytes_saved_total{direction=\"received\"}");
    assert!((OLD_BYTES as u64..OLD_BYTES as u64 + ROWS_BYTES).contains(&saved), "{saved}");
}

#[test]
#[ignore = "long drill"]
fn transfer_resumes_after_receiver_crash() {
    let (mut fixture, _) = Fixture::interrupted(36 * MIB, Cluster::kill);
    let leader = fixture.class.cluster.await_leader();
    fixture.class.cluster.start_node(fixture.behind);
    fixture.assert_caught_up();
    let log = fixture.class.cluster.log(fixture.behind);
    assert!(log.contains("continuing an unfinished snapshot"), "{log}");
    assert_eq!(fixture.counter(leader, "lectern_snapshots_made_total"), 1, "the snapshot is reused");
    assert!(fixture.counter(leader, "lectern_snapshots_resumed_total{direction=\"sent\"}") >= 1);
    // Allow for data that is sent twice: the data in flight when the node was killed, and chunks that were not yet
    // durable.
    let sent = fixture.counter(leader, "lectern_snapshot_bytes_total{direction=\"sent\"}");
    assert!(sent < (NEW_BYTES + 24 * MIB) as u64, "{sent}");
}

#[test]
#[ignore = "long drill"]
fn received_chunks_are_reused_after_leader_change() {
    let (mut fixture, _) = Fixture::interrupted(36 * MIB, |cluster, _| {
        let killed = cluster.kill_leader();
        cluster.start_node(killed);
    });
    fixture.assert_caught_up();
    let received = fixture.counter(fixture.behind, "lectern_snapshot_bytes_total{direction=\"received\"}");
    assert!(received < (NEW_BYTES + 24 * MIB) as u64, "{received}");
    wait::until_true("leftover snapshot files to be removed", || {
        let count_entries = |parent: &str| {
            let folder = fixture.class.cluster.data_dir(fixture.behind).join(parent);
            std::fs::read_dir(folder).expect("a folder").count()
        };
        count_entries("staging") == 0 && count_entries("state") == 1
    });
}

#[test]
#[ignore = "needs root"]
fn snapshot_waits_for_free_disk_space() {
    let mut fixture = Fixture::new();
    let data = fixture.class.cluster.data_dir(fixture.behind);
    let Some(disk) = SmallDisk::for_node(&fixture.class.cluster, fixture.behind, 96) else {
        return;
    };
    fixture.class.cluster.start_node(fixture.behind);
    fixture.class.cluster.await_log(fixture.behind, "MiB free, but the rest of the snapshot needs");
    wait::until_true("the partial snapshot to be removed", || !data.join("staging/partial").exists());
    fixture.class.cluster.assert_none_stopped();
    assert!(fixture.class.cluster.node_status(fixture.behind).is_some(), "the node keeps running");
    disk.resize(512);
    fixture.assert_caught_up();
}

#[test]
#[ignore = "long drill"]
fn corrupt_partial_snapshot_is_discarded() {
    let (mut fixture, _) = Fixture::interrupted(24 * MIB, Cluster::kill);
    let partial = fixture.class.cluster.data_dir(fixture.behind).join("staging/partial");
    let mut corrupted = 0;
    for entry in std::fs::read_dir(&partial).expect("something came") {
        let path = entry.expect("readable").path();
        // Skip files with several hard links, because they are shared with the node's current state.
        let is_unshared = std::fs::metadata(&path).is_ok_and(|metadata| metadata.nlink() == 1);
        if is_unshared && path.extension().is_some_and(|ending| ending == "sst") {
            let mut bytes = std::fs::read(&path).expect("readable");
            let stride = bytes.len() / 64 + 1;
            bytes.iter_mut().step_by(stride).for_each(|byte| *byte ^= 0x10);
            std::fs::write(&path, bytes).expect("the folder is writable");
            corrupted += 1;
        }
    }
    assert!(corrupted > 0, "no snapshot table to corrupt in {}", partial.display());
    fixture.class.cluster.start_node(fixture.behind);
    fixture.assert_caught_up();
    let log = fixture.class.cluster.log(fixture.behind);
    assert!(
        log.contains("returned damaged data; the received part of the snapshot was deleted")
            || log.contains("an unfinished snapshot can't be used; starting again"),
        "{log}"
    );
}

#[test]
#[ignore = "long drill"]
fn installation_of_snapshot_survives_crash() {
    let mut fixture = Fixture::new();
    fixture.class.cluster.start_node(fixture.behind);
    // The first kill may come after the switch to the snapshot, and before the node has logged it. The next start
    // then deletes the former state instead.
    for messages in [&[STAGED][..], &["installed a snapshot", "state/initial"]] {
        wait::until_true(messages[0], || {
            let log = fixture.class.cluster.log(fixture.behind);
            messages.iter().any(|message| log.contains(message))
        });
        fixture.class.cluster.restart(fixture.behind);
    }
    fixture.assert_caught_up();
}
