//! End-to-end tests of connection and open-file limits. An overloaded node must keep serving, and must log the
//! connections that it rejects.

use std::io::Write as _;
use std::net::TcpStream;
use std::time::Duration;

use lectern_proto::v1::{GetStatusRequest, WatchRequest, WatchStatusRequest};
use lectern_rpc::v1::cluster_service_client::ClusterServiceClient;
use lectern_rpc::v1::watch_service_client::WatchServiceClient;
use lectern_tests::cluster::{STEADY_LEADER, TIMEOUT};
use lectern_tests::{Class, Cluster};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use tonic::metadata::{Ascii, MetadataValue};
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Request};

/// The open-file limit for the nodes under test.
const OPEN_FILES: u32 = 1_024;
/// The bytes that start an HTTP/2 connection: the client preface and an empty SETTINGS frame.
const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\x00\x00\x00\x04\x00\x00\x00\x00\x00";

/// Opens `count` connections that send a valid HTTP/2 preface and then stay idle.
fn open_idle_connections(address: &str, count: usize) -> Vec<TcpStream> {
    // An ordinary user's limit on open files starts at 1,024, which is too few.
    let maximum = getrlimit(Resource::Nofile).maximum;
    setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum }).expect("the limit can rise to its maximum");
    let connect = |_| {
        let mut stream = TcpStream::connect(address).expect("the node accepts");
        stream.write_all(PREFACE).expect("the preface is sent");
        stream
    };
    (0..count).map(connect).collect()
}

fn term(cluster: &Cluster) -> u64 {
    cluster.status()["term"].as_u64().expect("a term")
}

#[test]
#[ignore = "slow"]
fn flood_of_idle_connections_does_not_block_node() {
    const IDLE_CONNECTIONS: usize = 1_500;
    let mut cluster = Cluster::bootstrap(3);
    cluster.open_files = Some(OPEN_FILES);
    cluster.extra_config = STEADY_LEADER.into();
    let mut class = Class::with_hw1_on(cluster);
    let leader = class.cluster.await_leader();
    let before = term(&class.cluster);
    // Flood both the client port and the peer port of the leader.
    let idle_clients = open_idle_connections(&class.cluster.address(leader), IDLE_CONNECTIONS);
    let idle_peers = open_idle_connections(&class.cluster.peer_address(leader), 200);
    let student = class.student.via(&class.cluster.address(leader));
    for round in 1..=5 {
        student.submit_text("cs101/hw1", &format!("round {round}")).ok();
    }
    assert_eq!(class.attempts(&student, "cs101/hw1"), 5);
    // Count both closed and refused connections. Whether a connection is closed or refused depends on how fast the
    // connections arrive.
    let [closed, refused] = ["closed", "refused"].map(|outcome| {
        class.cluster.metric_sum(leader, &format!("lectern_{outcome}_connections_total{{listener=\"clients\""))
    });
    assert!(closed + refused >= 900, "made room {closed} times, refused {refused}:\n{}", class.cluster.metrics(leader));
    let log = class.cluster.log(leader);
    assert!(log.contains("too many connections") || log.contains("connections of this node are in use"), "{log}");
    assert!(!log.contains("Too many open files"), "{log}");
    assert_eq!((class.cluster.await_leader(), term(&class.cluster)), (leader, before), "no election:\n{log}");
    drop((idle_clients, idle_peers));
    class.cluster.assert_none_stopped();
}

#[test]
#[ignore = "slow"]
fn refuses_connections_until_slot_is_free() {
    let mut cluster =
        Cluster::bootstrap(1).with_config("[limits]\nmax_connections = 4\nmax_connections_per_address = 4\n").started();
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    runtime.block_on(async {
        let address = format!("http://{}", cluster.address(1));
        let connect = || async {
            let endpoint = Endpoint::from_shared(address.clone()).expect("an address");
            ClusterServiceClient::new(endpoint.connect().await.expect("the node accepts"))
        };
        let status = |mut client: ClusterServiceClient<Channel>| async move {
            client.get_status(GetStatusRequest::default()).await
        };
        let mut watching = Vec::new();
        let deadline = tokio::time::Instant::now() + TIMEOUT;
        while watching.len() < 4 {
            // Retry, because `lectern-monitor` was just used to wait for a leader and may still hold a connection for a
            // moment.
            assert!(tokio::time::Instant::now() < deadline, "only {} connections were accepted", watching.len());
            let mut client = connect().await;
            let Ok(stream) = client.watch_status(WatchStatusRequest {}).await else { continue };
            watching.push((stream.into_inner(), client));
        }
        let refused = status(connect().await).await.expect_err("all four connection slots are in use");
        assert_eq!(refused.code(), Code::ResourceExhausted, "{refused}");
        assert!(
            refused.message().contains("all 4 connections") && refused.message().contains("are in use"),
            "{refused}"
        );
        for (stream, _) in &mut watching {
            assert!(stream.message().await.expect("connections with active calls stay open").is_some());
        }
        watching.pop();
        loop {
            assert!(tokio::time::Instant::now() < deadline, "the connection slot was not released");
            if status(connect().await).await.is_ok() {
                break;
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    });
    cluster.await_log(1, "all 4 connections");
    cluster.assert_none_stopped();
}

#[test]
#[ignore = "slow"]
fn watchers_cannot_use_up_all_connections() {
    let class = Class::with_config(1, "[limits]\nmax_connections = 8\nmax_connections_per_address = 8\n");
    class.assignment("hw1", &[]);
    let authorization: MetadataValue<Ascii> =
        format!("Bearer {}", class.student.token("programs")).parse().expect("ASCII");
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let watching = runtime.block_on(async {
        let endpoint = Endpoint::from_shared(format!("http://{}", class.cluster.address(1))).expect("an address");
        let mut watching = Vec::new();
        for _ in 0..40 {
            let mut program = WatchServiceClient::new(endpoint.connect().await.expect("the node accepts"));
            let mut request = Request::new(WatchRequest::default());
            request.metadata_mut().insert("authorization", authorization.clone());
            if let Ok(stream) = program.watch(request).await {
                watching.push((stream, program));
            }
        }
        watching
    });
    assert_eq!(watching.len(), 6, "watches may use exactly 3/4 of the slots");
    class.student.submit_text("cs101/hw1", "while all of them watch").ok();
}

#[test]
#[ignore = "slow"]
fn node_does_not_start_if_limit_on_open_files_is_too_low() {
    let mut cluster = Cluster::bootstrap(1);
    cluster.open_files = Some(100);
    cluster.start_node(1);
    cluster.await_exit(1);
    assert!(cluster.log(1).contains("may open 100 files, but a node needs 448"), "{}", cluster.log(1));
}
