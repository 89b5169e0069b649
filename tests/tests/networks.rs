//! Tests a cluster whose nodes are connected badly.

use std::io::{Read as _, Write as _};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::thread;
use std::time::Duration;

use lectern_client::{Client, ClientOptions};
use lectern_tests::cluster::{QUICK_MEMBERSHIP, STEADY_LEADER, TIMEOUT, make_file};
use lectern_tests::{Class, Cluster, wait};
use tokio::runtime::Runtime;

/// The node can call the others, so it keeps asking for votes.
#[test]
#[ignore = "long drill"]
fn voter_that_hears_nobody_is_reported_and_replaced() {
    let mut cluster = Cluster::bootstrap(3).with_config(QUICK_MEMBERSHIP).started();
    let closed = cluster.peer_address(3).replace(":7601", ":7609");
    for node in [1, 2, 4] {
        cluster.node_config.push((node, format!("[peers]\n3 = {closed:?}\n")));
    }
    for node in [1, 2] {
        cluster.restart(node);
    }
    cluster.await_doctor("Node 3 runs, but is cut off");
    cluster.add_node();
    cluster.await_voters(&[1, 2, 4]);
}

/// The demo's relay forwards to the reported address. If that were the relay's own, it would connect to itself.
#[test]
fn node_reports_advertised_address_of_peer_that_it_has_not_met() {
    let mut cluster = Cluster::bootstrap(3);
    let advertised = cluster.peer_address(2);
    let relay = advertised.replace(":7601", ":7701");
    cluster.node_config.push((1, format!("[peers]\n2 = {relay:?}\n")));
    cluster.start_node(1);

    let runtime = Runtime::new().unwrap();
    let _context = runtime.enter();
    let client = Client::connect(ClientOptions::new([cluster.address(1)])).unwrap();
    let peer = wait::until("node 1 to list node 2", TIMEOUT, || {
        let status = runtime.block_on(client.status()).ok()?;
        status.nodes.into_iter().find(|node| node.node_id == 2)
    });

    assert_eq!(peer.peer_address, advertised);
}

/// Forwards each connection at 40 kB/s, so that a file's chunk takes longer than the shortest election timeout.
fn start_slow_link(listen: &str, target: String) {
    let listener = TcpListener::bind(listen).unwrap();
    thread::spawn(move || {
        for caller in listener.incoming().flatten() {
            let Ok(node) = TcpStream::connect(&target) else { continue };
            for (mut from, mut to) in [(caller.try_clone().unwrap(), node.try_clone().unwrap()), (node, caller)] {
                thread::spawn(move || {
                    let mut buffer = [0; 4096];
                    while let Ok(count @ 1..) = from.read(&mut buffer)
                        && to.write_all(&buffer[..count]).is_ok()
                    {
                        thread::sleep(Duration::from_micros(25 * count as u64));
                    }
                    let _ = to.shutdown(Shutdown::Both);
                });
            }
        }
    });
}

#[test]
#[ignore = "long drill"]
fn upload_does_not_delay_heartbeats() {
    let mut cluster = Cluster::bootstrap(3);
    let route = |node| {
        let slow = cluster.peer_address(node).replace(":7601", ":7609");
        start_slow_link(&slow, cluster.peer_address(node));
        format!("{node} = {slow:?}\n")
    };
    cluster.extra_config = format!("{STEADY_LEADER}[peers]\n{}", [1, 2, 3].map(route).concat());
    let class = Class::with_cluster(cluster);
    let slides = class.cluster.path("slides.bin");
    make_file(&slides, 256 << 10, 1);
    let term = class.cluster.status()["term"].clone();
    class.instructor.run(&["material", "add", "cs101", slides.to_str().unwrap()]).ok();
    assert_eq!(class.cluster.status()["term"], term);
}
