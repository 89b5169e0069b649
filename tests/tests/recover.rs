//! Tests `lectern-server recover`, which rebuilds a cluster from one surviving node after a majority is permanently
//! lost.

use lectern_client::WatchItem;
use lectern_tests::cluster::{QUICK_MEMBERSHIP, TIMEOUT};
use lectern_tests::load::client;
use lectern_tests::program::server;
use lectern_tests::{Class, Cluster, wait};
use tokio::runtime::Runtime;

/// The survivor becomes a one-node cluster. An old member that comes back stops itself, and new nodes can join.
#[test]
#[ignore = "slow"]
fn recovers_cluster_from_one_survivor() {
    let mut class = Class::with_hw1_on(Cluster::bootstrap(3).with_config(QUICK_MEMBERSHIP));
    class.student.submit_text("cs101/hw1", "before the fire").ok();
    class.cluster.await_caught_up();
    class.cluster.kill_all();
    class.cluster.wipe(1);
    class.cluster.retire(1);

    let data = class.cluster.data_dir(2);
    let recover = ["recover", "--data", data.to_str().expect("UTF-8")];
    let unconfirmed = server(&recover);
    unconfirmed.assert_failed(2, "nothing was changed");
    for expected in ["Recover node 2 only if", "The others (1, 3) are given up"] {
        assert!(unconfirmed.stdout.contains(expected), "`{expected}` is missing: {}", unconfirmed.stdout);
    }
    let done = server(&[&recover[..], &["--yes"]].concat()).ok();
    assert!(done.stdout.contains("Node 2 is now the whole cluster"), "{}", done.stdout);
    class.cluster.start_node(2);
    let via_survivor = class.student.via(&class.cluster.address(2));
    via_survivor.submit_text("cs101/hw1", "after it").ok();
    assert_eq!(class.attempts(&via_survivor, "cs101/hw1"), 2);

    // A client program that stayed open during the recovery may have seen changes that the survivor lacks. That program
    // must resync.
    let client = client(&via_survivor, &class.cluster.address(2));
    let expected = Runtime::new().expect("a runtime").block_on(async {
        let mut changes = client.watch(1_000_000, Vec::new());
        tokio::time::timeout(TIMEOUT, changes.next()).await
    });
    assert!(matches!(expected, Ok(Some(Ok(WatchItem::Resync { .. })))), "{expected:?}");

    // Node 3's data is unchanged, so it still considers itself a member of the old three-node cluster.
    class.cluster.start_node(3);
    assert!(!class.cluster.await_exit(3).success());
    let log = class.cluster.log(3);
    for expected in ["the cluster was recovered without this node", "let it join again under a new number"] {
        assert!(log.contains(expected), "`{expected}` is missing:\n{log}");
    }
    class.cluster.retire(3);
    assert_eq!([class.cluster.add_node(), class.cluster.add_node()], [4, 5], "node ids are never reused");
    class.cluster.await_voters(&[2, 4, 5]);
    class.cluster.await_caught_up();
    class.cluster.kill(2);
    let via_new_node = class.student.via(&class.cluster.address(5));
    assert_eq!(class.attempts(&via_new_node, "cs101/hw1"), 2, "the new nodes have the survivor's data");
}

/// The operator believes that nodes 1 and 2 are lost, but they were only out of reach.
#[test]
#[ignore = "slow"]
fn recovered_node_yields_to_live_majority() {
    let mut cluster = Cluster::start();
    cluster.await_caught_up();
    cluster.kill(3);
    let data = cluster.data_dir(3);
    let recover = ["recover", "--yes", "--data", data.to_str().expect("UTF-8")];

    wait::until_true("the preview to warn", || {
        server(&["recover", "--data", recover[3]]).stderr.contains("is still running")
    });
    server(&recover).ok();
    cluster.start_node(3);

    assert!(!cluster.await_exit(3).success());
    assert!(cluster.log(3).contains("two histories"), "{}", cluster.log(3));
    assert!(cluster.is_running(1) && cluster.is_running(2));

    // The operator can still choose the recovered history.
    cluster.kill(1);
    cluster.kill(2);
    server(&recover).ok();
    cluster.start_node(3);
    cluster.await_doctor("Node 3 is the only one");
}
