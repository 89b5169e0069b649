//! A node that missed more than the log keeps: what travels to it, and what happens when that breaks.

use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use lectern_client::{Client, ClientOptions, v1};
use lectern_tests::cluster::{PATIENCE, STEADY_LEADER, make_file};
use lectern_tests::disk::SmallDisk;
use lectern_tests::{Class, Cluster, wait};
use tokio::runtime::Runtime;

const MIB: usize = 1 << 20;
/// Handed in while every node runs.
const OLD_BYTES: usize = 12 * MIB;
/// Handed in while one is away.
const NEW_BYTES: usize = 48 * MIB;
/// Everything but chunks.
const ROWS_BYTES: u64 = 2 * MIB as u64;
/// A snapshot is on its way for some seconds. A machine that is busy for as long may miss them all, but not so often.
const TRIES: usize = 5;

/// The log line of a node that has received a whole snapshot.
const STAGED: &str = "staged a snapshot";

struct Scene {
    class: Class,
    behind: u32,
    runtime: Runtime,
}

impl Scene {
    /// Three nodes have the old file; two of them have the new one, and a log that begins after it.
    fn new() -> Self {
        let mut cluster = Cluster::found(3);
        cluster.extra_config = format!("[limits]\nlog_keep_mib = 24\nsnapshot_mib_per_second = 6\n{STEADY_LEADER}");
        let mut class = Class::of(cluster);
        class.assignment("hw1", &[]);
        hand_in(&class, "old.bin", OLD_BYTES, 1);
        class.cluster.await_caught_up();
        let leader = class.cluster.await_leader();
        let behind = if leader == 3 { 2 } else { 3 };
        class.cluster.terminate(behind);
        hand_in(&class, "new.bin", NEW_BYTES, 2);
        Self { class, behind, runtime: Runtime::new().expect("a runtime") }
    }

    /// The same, with so many bytes of the snapshot at the node that is behind when it is dealt the blow.
    fn interrupted(bytes: usize, blow: impl Fn(&mut Cluster, u32)) -> (Self, v1::SnapshotTransfer) {
        let interrupt = || {
            let mut scene = Self::new();
            scene.class.cluster.start_node(scene.behind);
            let transfer = scene.await_received(bytes as u64)?;
            blow(&mut scene.class.cluster, scene.behind);
            let is_in_time = !scene.class.cluster.log(scene.behind).contains(STAGED);
            is_in_time.then_some((scene, transfer))
        };
        std::iter::repeat_with(interrupt).take(TRIES).flatten().next().expect("a snapshot that is on its way")
    }

    /// A node's own view.
    fn status(&self, node: u32) -> Option<v1::NodeStatus> {
        let address = self.class.cluster.address(node);
        let client = Client::connect(ClientOptions::new([address.clone()])).expect("an address");
        self.runtime.block_on(client.status_of(&address)).ok()?.self_
    }

    /// Waits until so many bytes of a snapshot are at the node that is behind; none where all of them were before
    /// anybody looked.
    fn await_received(&self, bytes: u64) -> Option<v1::SnapshotTransfer> {
        wait::until("a part of the snapshot", PATIENCE, || {
            let snapshots = self.status(self.behind).unwrap_or_default().snapshots;
            let part = snapshots.into_iter().find(|transfer| !transfer.sending && transfer.bytes_done >= bytes);
            part.map(Some).or_else(|| self.class.cluster.log(self.behind).contains(STAGED).then_some(None))
        })
    }

    /// Returns what a node has counted.
    fn counted(&self, node: u32, metric: &str) -> u64 {
        self.class.cluster.counted(node, metric)
    }

    /// The node that was behind has everything, and answers from it.
    fn assert_complete(&mut self) {
        self.class.cluster.await_caught_up();
        let here = self.class.student.through(&self.class.cluster.address(self.behind));
        for (attempt, name) in [("1", "old.bin"), ("2", "new.bin")] {
            let folder = self.class.cluster.path(&format!("fetched{attempt}"));
            let into = folder.to_str().expect("UTF-8");
            here.run(&["submission", "fetch", "cs101/hw1", "--attempt", attempt, "--dir", into]).ok();
            let read = |folder: &Path| std::fs::read(folder.join(name)).expect("the file is there");
            let handed_in = read(self.class.cluster.path(name).parent().expect("a folder"));
            assert!(read(&folder) == handed_in, "{name} is not what was handed in");
        }
        self.class.cluster.assert_none_stopped();
    }
}

fn hand_in(class: &Class, name: &str, bytes: usize, seed: u64) {
    let path = class.cluster.path(name);
    make_file(&path, bytes, seed);
    class.student.run(&["submit", "cs101/hw1", path.to_str().expect("UTF-8")]).ok();
}

#[test]
fn a_node_that_fell_behind_gets_only_the_chunks_that_it_does_not_have() {
    let (mut scene, transfer) = Scene::interrupted(4 * MIB, |_, _| {});
    assert!(transfer.bytes_saved >= OLD_BYTES as u64, "{transfer:?}");
    assert!(transfer.bytes_total < NEW_BYTES as u64 + ROWS_BYTES, "{transfer:?}");
    assert!(transfer.bytes_per_second <= 7 * MIB as u64, "{transfer:?}");
    scene.assert_complete();
    let received = scene.counted(scene.behind, "lectern_snapshot_bytes_total{direction=\"received\"}");
    assert!((NEW_BYTES as u64..NEW_BYTES as u64 + ROWS_BYTES).contains(&received), "{received}");
    let saved = scene.counted(scene.behind, "lectern_snapshot_bytes_saved_total{direction=\"received\"}");
    assert!((OLD_BYTES as u64..OLD_BYTES as u64 + ROWS_BYTES).contains(&saved), "{saved}");
}

#[test]
fn a_transfer_goes_on_where_it_stopped_after_the_receiver_was_killed() {
    let (mut scene, _) = Scene::interrupted(36 * MIB, Cluster::kill);
    let leader = scene.class.cluster.await_leader();
    scene.class.cluster.start_node(scene.behind);
    scene.assert_complete();
    let log = scene.class.cluster.log(scene.behind);
    assert!(log.contains("continuing an unfinished snapshot"), "{log}");
    assert_eq!(scene.counted(leader, "lectern_snapshots_made_total"), 1, "it is the same snapshot");
    assert!(scene.counted(leader, "lectern_snapshots_resumed_total{direction=\"sent\"}") >= 1);
    // The part under way when it was killed was sent twice, and so were chunks that were not durable yet.
    let sent = scene.counted(leader, "lectern_snapshot_bytes_total{direction=\"sent\"}");
    assert!(sent < (NEW_BYTES + 24 * MIB) as u64, "{sent}");
}

#[test]
fn another_leaders_snapshot_goes_on_with_the_chunks_of_the_first_ones() {
    let (mut scene, _) = Scene::interrupted(36 * MIB, |cluster, _| {
        let killed = cluster.kill_leader();
        cluster.start_node(killed);
    });
    scene.assert_complete();
    let received = scene.counted(scene.behind, "lectern_snapshot_bytes_total{direction=\"received\"}");
    assert!(received < (NEW_BYTES + 24 * MIB) as u64, "{received}");
    wait::until("nothing to be left over", PATIENCE, || {
        let left = |parent: &str| {
            let folder = scene.class.cluster.data_dir(scene.behind).join(parent);
            std::fs::read_dir(folder).expect("a folder").count()
        };
        (left("staging") == 0 && left("state") == 1).then_some(())
    });
}

#[test]
fn a_node_without_room_for_a_snapshot_goes_on_and_gets_it_when_there_is_room() {
    let mut scene = Scene::new();
    let data = scene.class.cluster.data_dir(scene.behind);
    let Some(disk) = SmallDisk::under(&scene.class.cluster, scene.behind, 96) else {
        return;
    };
    scene.class.cluster.start_node(scene.behind);
    wait::until("the refusal", PATIENCE, || {
        let log = scene.class.cluster.log(scene.behind);
        (log.contains("MiB free, but the rest of the snapshot needs")).then_some(())
    });
    wait::until("nothing of it to be left", PATIENCE, || (!data.join("staging/partial").exists()).then_some(()));
    scene.class.cluster.assert_none_stopped();
    assert!(scene.status(scene.behind).is_some(), "it goes on");
    disk.resize(512);
    scene.assert_complete();
}

#[test]
fn damage_in_what_came_of_a_snapshot_costs_that_part_and_not_the_node() {
    let (mut scene, _) = Scene::interrupted(24 * MIB, Cluster::kill);
    let partial = scene.class.cluster.data_dir(scene.behind).join("staging/partial");
    let mut rotten = 0;
    for entry in std::fs::read_dir(&partial).expect("something came") {
        let path = entry.expect("readable").path();
        // Files with another name are the state's own.
        let own = std::fs::metadata(&path).is_ok_and(|metadata| metadata.nlink() == 1);
        if own && path.extension().is_some_and(|ending| ending == "sst") {
            let mut bytes = std::fs::read(&path).expect("readable");
            let part = bytes.len() / 64 + 1;
            bytes.iter_mut().step_by(part).for_each(|byte| *byte ^= 0x10);
            std::fs::write(&path, bytes).expect("the folder is writable");
            rotten += 1;
        }
    }
    assert!(rotten > 0, "no table of the snapshot's own in {}", partial.display());
    scene.class.cluster.start_node(scene.behind);
    scene.assert_complete();
    let log = scene.class.cluster.log(scene.behind);
    assert!(
        log.contains("returned damaged data; the received part of the snapshot was deleted")
            || log.contains("an unfinished snapshot can't be used; starting again"),
        "{log}"
    );
}

#[test]
fn a_node_that_is_killed_while_it_installs_a_snapshot_comes_back_with_it() {
    let mut scene = Scene::new();
    scene.class.cluster.start_node(scene.behind);
    for word in [STAGED, "installed a snapshot"] {
        // The second may have happened before the first kill.
        wait::until(word, PATIENCE, || scene.class.cluster.log(scene.behind).contains(word).then_some(()));
        scene.class.cluster.kill(scene.behind);
        scene.class.cluster.start_node(scene.behind);
    }
    scene.assert_complete();
}
