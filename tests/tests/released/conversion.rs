//! Tests the conversion on small clusters that earlier releases left behind in a bad moment.

use std::fs;

use lectern_raft::Failpoint;
use lectern_tests::Cluster;
use lectern_tests::cluster::STEADY_LEADER;

use super::{Release, V0_1_0, V0_5_0, V0_8_0, read_tsv};

/// Node 3 stopped first, and lacks two thirds of the writes.
const LAGGING: &str = "lagging.tar.gz";
/// All nodes were killed during writes, which are therefore only in their logs.
const KILLED: &str = "killed.tar.gz";

/// The timing of a node that starts an election long before the nodes with [`STEADY_LEADER`] do.
const EAGER_LEADER: &str = "[timing]\ntick_ms = 60\nelection_ticks_min = 15\nelection_ticks_max = 20\n";

#[derive(Clone, Copy, Debug)]
enum Role {
    Leader,
    Follower,
}

/// The steps of a conversion, and the node that takes each one.
const STEPS: [(Role, Failpoint); 13] = [
    (Role::Leader, Failpoint::ConversionBegun),
    (Role::Leader, Failpoint::Converted),
    (Role::Leader, Failpoint::SwitchWritten),
    (Role::Leader, Failpoint::Switched),
    (Role::Leader, Failpoint::StateWritten),
    (Role::Leader, Failpoint::SnapshotMade),
    (Role::Leader, Failpoint::SnapshotLeft),
    (Role::Leader, Failpoint::Settled),
    (Role::Follower, Failpoint::SnapshotStaged),
    (Role::Follower, Failpoint::InstallDrained),
    (Role::Follower, Failpoint::SwitchWritten),
    (Role::Follower, Failpoint::Switched),
    (Role::Follower, Failpoint::Settled),
];

fn unpack(release: Release, archive: &str) -> Cluster {
    let mut cluster = Cluster::unpack(&release.file(archive));
    let stored_at_ms = fs::read_to_string(cluster.path("stored-at-ms")).expect("the archive has its time");
    cluster.set_clocks_back(stored_at_ms.trim().parse().expect("a number"));
    cluster
}

/// Asserts that the cluster has every write that the old release acknowledged. See `record-clusters.sh`.
fn assert_has_acknowledged_writes(cluster: &Cluster) {
    let ada = cluster.stored_person("lectern-student", "ada");
    let bob = cluster.stored_person("lectern-student", "bob");
    let instructor = cluster.stored_person("lectern-instructor", "instructor");
    let quiz = bob.run_line("quiz attempt cs1/quiz").json();
    let gradebook = instructor.run_line("gradebook show cs1").json();
    let grades = &gradebook["rows"][0];
    assert_eq!(grades["student"]["username"], "ada");

    let writes = read_tsv(&cluster.path("acknowledged.tsv"));
    assert!(writes.len() > 30, "{writes:?}");
    for write in &writes {
        let [kind, round] = write.as_slice() else { panic!("two columns: {write:?}") };
        let cell = &grades["cells"][format!("hw{round}")];
        match kind.as_str() {
            "submission" => {
                ada.run_line(&format!("submission download cs1/hw{round} --dir hw{round}")).ok();
                assert_eq!(ada.read(&format!("hw{round}/work.txt")), format!("submission {round}\n"));
                assert_eq!(cell["attempts"], 1, "{write:?}");
            }
            "draft" => {
                let draft = bob.run_line(&format!("draft show cs1/hw{round}")).json();
                assert_eq!(draft["text"], format!("draft {round}\n"));
            }
            "answer" => {
                let number: usize = round.parse().expect("a number");
                assert_eq!(quiz["questions"][number - 1]["answer"]["text"], *round, "{write:?}");
            }
            "grade" => assert_eq!(cell["score"], *round, "{write:?}"),
            _ => panic!("unknown write {write:?}"),
        }
    }
}

/// Starts the nodes that don't run, and checks what they hold once the conversion has finished.
fn finish_conversion(mut cluster: Cluster) {
    cluster.start_all();
    assert_has_acknowledged_writes(&cluster);
    cluster.assert_rows_match();
}

#[test]
#[ignore = "needs the bundled RocksDB"]
fn cluster_with_lagging_node_loses_nothing() {
    for release in [V0_1_0, V0_5_0, V0_8_0] {
        finish_conversion(unpack(release, LAGGING));
    }
}

#[test]
#[ignore = "needs the bundled RocksDB"]
fn killed_cluster_loses_nothing() {
    for release in [V0_1_0, V0_5_0, V0_8_0] {
        finish_conversion(unpack(release, KILLED));
    }
}

#[test]
#[ignore = "needs the bundled RocksDB"]
fn lone_upgraded_node_leaves_its_data_untouched() {
    let mut cluster = unpack(V0_8_0, KILLED);
    let before = cluster.inspect(1);
    cluster.start_node(1);

    let waiting = "Paused for an upgrade: 1 of 3 nodes is up with the new release, and 2 are needed.";
    cluster.await_doctor(waiting);
    let status = cluster.status();
    assert_eq!(status["health"]["condition"], "upgrading", "{status}");
    assert_eq!(status["feature_level"], V0_8_0.format, "{status}");
    assert!(cluster.monitor().text_output(&["status"]).starts_with(waiting));
    cluster.monitor().run(&["status", "--wait-healthy", "1s"]).refused(1, "UNHEALTHY");

    let ada = cluster.stored_person("lectern-student", "ada");
    ada.write("late.txt", "written during the pause");
    ada.run_line("submit cs1/hw1 late.txt --timeout 1s").refused(5, "QUEUED");

    assert_eq!(cluster.terminate(1), Some(0), "{}", cluster.log(1));
    let after = cluster.inspect(1);
    assert_eq!(after["state"], before["state"]);
    assert!(after["tables"] == before["tables"], "the rows have changed");
}

#[test]
#[ignore = "needs the bundled RocksDB"]
fn late_node_copies_converted_state() {
    let mut cluster = unpack(V0_5_0, LAGGING);
    cluster.start_node(1);
    cluster.start_node(3);
    cluster.await_leader();
    let instructor = cluster.stored_person("lectern-instructor", "instructor");
    instructor.run_line("announcement post cs1 --title Upgraded --body 'Node 2 has missed this.'").ok();

    cluster.start_node(2);
    cluster.monitor().run(&["status", "--wait-healthy", "5m"]).ok();

    // Without node 1, the late node is part of every majority.
    cluster.kill(1);
    assert_eq!(instructor.run_line("announcement list cs1").column("announcements", "title"), ["Upgraded"]);
    assert_has_acknowledged_writes(&cluster);
    cluster.assert_rows_match();
}

/// Makes `leader` win the first election, and kills it or a follower at a step of the conversion.
fn crash_and_finish(leader: u32, role: Role, failpoint: Failpoint) {
    eprintln!("Node {leader} leads, and the {role:?} dies {}.", failpoint.name());

    // These nodes have equal logs and states, so each can win the election, and none hands over.
    let mut cluster = unpack(V0_1_0, KILLED);
    let timing = |node| (node, if node == leader { EAGER_LEADER } else { STEADY_LEADER }.to_owned());
    cluster.node_config = (1..=3).map(timing).collect();
    let victim = match role {
        Role::Leader => leader,
        Role::Follower => leader % 3 + 1,
    };
    cluster.node_env.push((victim, "LECTERN_FAULT_DIE_AT".into(), format!("{}:1", failpoint.code())));
    (1..=3).for_each(|node| cluster.start_node(node));

    cluster.await_exit(victim);
    let log = cluster.log(victim);
    assert!(log.contains(&format!("it was told to die {} ", failpoint.name())), "{log}");

    cluster.node_env.pop();
    cluster.node_config.clear();
    finish_conversion(cluster);
}

#[test]
#[ignore = "needs the bundled RocksDB"]
fn conversion_survives_crashes() {
    crash_and_finish(1, Role::Leader, Failpoint::Switched);
    crash_and_finish(2, Role::Follower, Failpoint::SwitchWritten);
    crash_and_finish(3, Role::Leader, Failpoint::Settled);
}

#[test]
#[ignore = "needs the bundled RocksDB"]
fn conversion_survives_crash_at_each_step() {
    for leader in 1..=3 {
        for (role, failpoint) in STEPS {
            crash_and_finish(leader, role, failpoint);
        }
    }
}
