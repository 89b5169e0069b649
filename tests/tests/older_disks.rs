//! Tests nodes that come back with older copies of their disks, as after restoring a virtual machine.

use std::fs;
use std::time::{Duration, Instant};

use lectern_tests::cluster::QUICK_MEMBERSHIP;
use lectern_tests::program::server;
use lectern_tests::{Class, Cluster, disk};

fn submit(class: &Class) {
    class.student.submit_text("cs101/hw1", "work").ok();
}

/// Returns a class in which `nodes` are stopped, and have disks from before all submissions. Also returns the number
/// of submissions.
fn roll_back(nodes: &[u32]) -> (Class, usize) {
    let mut class = Class::with_hw1_on(Cluster::bootstrap(3).with_config(QUICK_MEMBERSHIP));
    class.cluster.await_caught_up();
    for node in nodes {
        class.cluster.kill(*node);
        let data = class.cluster.data_dir(*node);
        disk::copy(&data, &data.with_extension("old"));
    }
    class.cluster.start_all();
    // Nodes report their progress twice a second, and store the reports every two seconds.
    let begun = Instant::now();
    let mut submitted = 0;
    while submitted < 6 || begun.elapsed() < Duration::from_secs(4) {
        submit(&class);
        class.cluster.await_caught_up();
        submitted += 1;
    }
    for node in nodes {
        class.cluster.kill(*node);
        class.cluster.wipe(*node);
        let data = class.cluster.data_dir(*node);
        fs::rename(data.with_extension("old"), data).unwrap();
    }
    (class, submitted)
}

fn await_stop(cluster: &mut Cluster, node: u32) -> Option<i32> {
    let status = cluster.await_exit(node);
    assert!(cluster.log(node).contains("restored from an old copy: it has lost its tail"), "{}", cluster.log(node));
    status.code()
}

#[test]
#[ignore = "slow"]
fn majority_continues_without_restored_node() {
    let (mut class, submitted) = roll_back(&[3]);
    class.cluster.start_node(3);
    assert_eq!(await_stop(&mut class.cluster, 3), Some(1));
    submit(&class);
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), submitted + 1);
    class.cluster.await_doctor("Node 3 was restored from an old copy");

    class.cluster.node_env.push((3, "LECTERN_PERMANENT_EXIT_CODE".into(), "78".into()));
    class.cluster.start_node(3);
    assert_eq!(await_stop(&mut class.cluster, 3), Some(78));
}

/// The good node is away until the logs of the other two are longer than its own.
#[test]
#[ignore = "long drill"]
fn restored_majority_overwrites_nothing() {
    let (mut class, submitted) = roll_back(&[2, 3]);
    class.cluster.kill(1);
    for node in [2, 3] {
        class.cluster.start_node(node);
    }
    (0..submitted + 5).for_each(|_| submit(&class));
    class.cluster.start_node(1);
    for node in [2, 3] {
        await_stop(&mut class.cluster, node);
    }
    class.cluster.await_doctor("`lectern-server recover` on one that was not restored");

    class.cluster.kill(1);
    let preview = server(&["recover", "--data", class.cluster.data_dir(2).to_str().unwrap()]);
    assert!((preview.stdout + &preview.stderr).contains("THIS NODE was restored from an old copy"));
    server(&["recover", "--yes", "--data", class.cluster.data_dir(1).to_str().unwrap()]).ok();
    server(&["set-aside", "--data", class.cluster.data_dir(2).to_str().unwrap()]).ok();
    for node in [1, 2] {
        let copy = fs::read_dir(class.cluster.data_dir(node).join("set-aside")).unwrap().next().unwrap().unwrap();
        server(&["inspect", "--data", copy.path().to_str().unwrap()]).ok();
    }
    class.cluster.start_node(1);
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), submitted);
    class.cluster.await_doctor("Node 1 keeps data from before a recovery");
}
