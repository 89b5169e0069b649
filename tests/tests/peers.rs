//! Tests peer authentication without certificates: callers without the cluster secret, replayed handshakes, and copies
//! of a node's data directory.

use std::io::Write as _;
use std::net::TcpStream;
use std::time::{Duration, Instant};

use lectern_proto::internal::v1::{Hello, Introduction, PeerFrame, Proof, peer_frame, peer_reply};
use lectern_rpc::internal::v1::peer_service_client::PeerServiceClient;
use lectern_tests::cluster::{STEADY_LEADER, TIMEOUT};
use lectern_tests::disk::copy;
use lectern_tests::proxy::Proxy;
use lectern_tests::{Class, Cluster, wait};
use prost::Message as _;
use serde_json::Value;
use tokio_stream::StreamExt as _;

const WRONG_SECRET: &str = "does not know the cluster's secret";
/// The metric that counts refused peer connections whose caller didn't prove that it knows the cluster secret.
const REFUSED_PEERS_METRIC: &str = "lectern_refused_connections_total{listener=\"peers\",reason=\"unproven\"}";

fn genesis(cluster: &Cluster) -> Value {
    let text = std::fs::read_to_string(cluster.path("genesis.json")).expect("bootstrap wrote genesis.json");
    serde_json::from_str(&text).expect("JSON")
}

fn text<'a>(genesis: &'a Value, key: &str) -> &'a str {
    genesis[key].as_str().expect("a text")
}

/// Derives the key that nodes use to authenticate each other, like `ClusterKeys::peer_key`.
fn peer_key(genesis: &Value) -> [u8; 32] {
    let secret = lectern_lms::from_hex(text(genesis, "cluster_secret")).expect("hexadecimal");
    let mut hasher = blake3::Hasher::new_derive_key("lectern 2026-11 proof between nodes");
    hasher.update(text(genesis, "cluster_id").as_bytes()).update(&secret);
    *hasher.finalize().as_bytes()
}

fn proof(key: &[u8; 32], label: &str, caller: &Introduction, answerer: &Introduction) -> Vec<u8> {
    let mut hasher = blake3::Hasher::new_keyed(key);
    for part in [label.as_bytes(), &caller.hello, &caller.nonce, &answerer.hello, &answerer.nonce] {
        hasher.update(&(part.len() as u64).to_be_bytes()).update(part);
    }
    hasher.finalize().as_bytes().to_vec()
}

/// Performs the peer handshake with `key`, and returns the node's refusal message (empty if the handshake was
/// accepted). Also asserts that the node's own proof matches `key` if and only if `is_correct_key` is true.
async fn handshake(address: &str, hello: Hello, key: [u8; 32], is_correct_key: bool) -> String {
    let (frames, out) = tokio::sync::mpsc::channel(4);
    let send = |kind| frames.try_send(PeerFrame { kind: Some(kind) }).expect("the channel has capacity");
    let caller = Introduction { hello: hello.encode_to_vec(), nonce: vec![7; 32] };
    send(peer_frame::Kind::Introduction(caller.clone()));
    let mut client = PeerServiceClient::connect(format!("http://{address}")).await.expect("the node listens");
    let mut replies =
        client.messages(tokio_stream::wrappers::ReceiverStream::new(out)).await.expect("it answers").into_inner();
    let mut next = async || replies.next().await.expect("a reply").expect("no error").kind;
    let Some(peer_reply::Kind::Challenge(challenge)) = next().await else { panic!("no challenge") };
    let answerer = challenge.answerer.expect("an introduction");
    assert_eq!(challenge.proof == proof(&key, "answers", &caller, &answerer), is_correct_key);
    send(peer_frame::Kind::Proof(Proof { proof: proof(&key, "calls", &caller, &answerer) }));
    match next().await {
        Some(peer_reply::Kind::Welcome(welcome)) => welcome.refused,
        other => panic!("no welcome but {other:?}"),
    }
}

fn count_log_lines(cluster: &Cluster, node: u32, parts: &[&str]) -> usize {
    cluster.log(node).lines().filter(|line| parts.iter().all(|part| line.contains(part))).count()
}

/// Counts the lines in a node's log that contain all of `parts`, and waits until that count exceeds `before`.
fn await_more_lines(cluster: &Cluster, node: u32, parts: &[&str], before: usize) {
    wait::until_true(&format!("a line with {parts:?} in the log of node {node}"), || {
        count_log_lines(cluster, node, parts) > before
    });
}

fn await_line(cluster: &Cluster, node: u32, parts: &[&str]) {
    await_more_lines(cluster, node, parts, 0);
}

/// The refusal is logged and counted, and no secret appears in the logs or metrics.
#[test]
#[ignore = "slow"]
fn peer_without_cluster_secret_is_refused() {
    let mut cluster = Cluster::bootstrap(3);
    for node in 1..=3 {
        cluster.node_env.push((node, "LECTERN_LOG".into(), "trace".into()));
    }
    cluster.extra_config = STEADY_LEADER.into();
    cluster.start_all();
    let genesis = genesis(&cluster);
    let hello = Hello {
        format: lectern_proto::FORMAT,
        cluster_id: text(&genesis, "cluster_id").into(),
        epoch: 1,
        node_id: 3,
        incarnation: "of a stranger".into(),
        to_node_id: 1,
        boot: b"of a stranger".to_vec(),
        ..Hello::default()
    };
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let address = cluster.peer_address(1);
    let term = cluster.status()["term"].clone();
    assert_eq!(runtime.block_on(handshake(&address, hello.clone(), [9; 32], false)), format!("it {WRONG_SECRET}"));
    await_line(&cluster, 1, &["refused a connection", "peers", WRONG_SECRET, "127."]);
    assert_eq!(cluster.metric_sum(1, REFUSED_PEERS_METRIC), 1, "{}", cluster.metrics(1));
    // With the right secret, the same handshake is refused for a different reason: node 3 is already running as another
    // process.
    let refusal = runtime.block_on(handshake(&address, hello, peer_key(&genesis), true));
    assert!(refusal.contains("another process is node 3"), "{refusal}");
    assert_eq!(cluster.status()["term"], term, "the Raft term is unchanged");
    for node in 1..=3 {
        let (log, metrics) = (cluster.log(node), cluster.metrics(node));
        assert!(log.contains(" TRACE "), "trace logging is enabled");
        for secret in [text(&genesis, "cluster_secret"), text(&genesis, "admin_code_hash")] {
            assert!(
                !log.contains(secret) && !metrics.contains(secret),
                "node {node} leaked a secret in its log or metrics"
            );
        }
    }
    cluster.assert_none_stopped();
}

#[test]
#[ignore = "slow"]
fn replayed_handshake_is_refused() {
    let mut cluster = Cluster::bootstrap(3);
    let direct = cluster.peer_address(1);
    let proxy_address = direct.replace(".1:7601", ".9:7601");
    let proxy = Proxy::start(&proxy_address, &direct);
    cluster.node_config.push((2, format!("[peers]\n1 = {proxy_address:?}\n")));
    cluster.start_all();
    await_line(&cluster, 2, &["connected to a peer", &proxy_address]);

    // A handshake names its sender's address. The connections that probe the packet size have none.
    let sender = cluster.peer_address(2);
    let has_handshake = |bytes: &[u8]| String::from_utf8_lossy(bytes).contains(&sender);
    let bytes = wait::until("the proxy to record peer traffic", TIMEOUT, || {
        proxy.requests().into_iter().find(|bytes| bytes.len() > 1_000 && has_handshake(bytes))
    });
    let mut replay = TcpStream::connect(&direct).expect("the node listens");
    replay.write_all(&bytes).expect("it reads");
    let refusal = ["refused a connection", "peers", WRONG_SECRET];
    await_line(&cluster, 1, &refusal);
    assert_eq!(count_log_lines(&cluster, 1, &refusal), 1);
    cluster.assert_none_stopped();
}

/// The second process exits, and the original node keeps working.
#[test]
#[ignore = "slow"]
fn duplicate_node_process_is_refused() {
    let mut class = Class::with_hw1(3, &[]);
    class.cluster.kill(3);
    let data = class.cluster.path("copy");
    copy(&class.cluster.data_dir(3), &data);
    class.cluster.restart_and_catch_up(3);
    let mut twin = class.cluster.start_outsider(77, &data);
    let ended = wait::until("the copy to stop", TIMEOUT, || twin.0.try_wait().expect("the process can be polled"));
    let output = class.cluster.log(77);
    assert_eq!(ended.code(), Some(1), "{output}");
    assert!(
        output.contains("another process is node 3 already") && output.contains("copies of one data directory"),
        "{output}"
    );
    for node in [1, 2] {
        await_line(&class.cluster, node, &["ERROR", "refused a peer", "another process is node 3"]);
    }
    // The original node 3 is still a voter, so it forms a majority with node 2.
    class.cluster.kill(1);
    class.student.submit_text("cs101/hw1", "with the first").ok();
    class.cluster.assert_none_stopped();
}

/// Opens snapshot streams on a separate connection and never sends anything. Reconnects whenever the node closes the
/// streams.
async fn open_silent_streams(address: String) {
    loop {
        if let Ok(mut client) = PeerServiceClient::connect(format!("http://{address}")).await {
            let silent = |mut client: PeerServiceClient<_>| async move {
                let replies = client.snapshot(tokio_stream::pending()).await;
                if let Ok(replies) = replies {
                    let mut replies = replies.into_inner();
                    while let Ok(Some(_)) = replies.message().await {}
                }
            };
            let second = silent(client.clone());
            let ended = client.snapshot(tokio_stream::pending());
            tokio::select! {
                _ = async { tokio::join!(second, ended) } => {}
                () = tokio::time::sleep(TIMEOUT) => {}
            }
        }
        tokio::time::sleep(Duration::from_millis(250)).await;
    }
}

/// Also checks that the unauthenticated connections don't flood the log.
#[test]
#[ignore = "slow"]
fn silent_connections_do_not_block_peers() {
    let mut cluster = Cluster::start();
    let leader = cluster.await_leader();
    let behind = if leader == 3 { 2 } else { 3 };
    cluster.kill(behind);
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let address = cluster.peer_address(leader);
    let flood_start = Instant::now();
    for _ in 0..60 {
        runtime.spawn(open_silent_streams(address.clone()));
    }
    await_line(&cluster, leader, &["refused a connection", "peers"]);
    // The node's log already has the expected lines from its first run, so wait for additional ones.
    let (running, connected) = (["node is running"], ["connected to a peer", &address]);
    let before = [count_log_lines(&cluster, behind, &running), count_log_lines(&cluster, behind, &connected)];
    cluster.start_node(behind);
    await_more_lines(&cluster, behind, &running, before[0]);
    let begun = Instant::now();
    await_more_lines(&cluster, behind, &connected, before[1]);
    // The node must connect long before the silent clients give up.
    assert!(begun.elapsed() < TIMEOUT / 5, "it took {:?}", begun.elapsed());
    cluster.await_caught_up();
    wait::until_true("the silent connections to be counted", || cluster.metric_sum(leader, REFUSED_PEERS_METRIC) > 0);
    let log = cluster.log(leader);
    let logged = log.lines().filter(|line| line.contains("refused a connection") || line.contains("snapshot")).count();
    // The silent clients connect about twenty times a second, but the node must log only about one line a second.
    let max_lines = 40 + usize::try_from(flood_start.elapsed().as_secs()).expect("few");
    assert!(logged < max_lines, "{logged} lines about strangers:\n{log}");
    cluster.assert_none_stopped();
}

/// An unauthenticated caller must not be able to make a node buffer a large message.
#[test]
#[ignore = "slow"]
fn oversized_peer_introduction_is_refused() {
    let mut cluster = Cluster::start();
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let first_reply = runtime.block_on(async {
        let mut client =
            PeerServiceClient::connect(format!("http://{}", cluster.peer_address(1))).await.expect("the node listens");
        let caller = Introduction { hello: vec![0; 1 << 20], nonce: vec![7; 32] };
        let frame = PeerFrame { kind: Some(peer_frame::Kind::Introduction(caller)) };
        let mut replies = client.messages(tokio_stream::iter([frame])).await.expect("it answers").into_inner();
        replies.message().await.expect("a word").and_then(|reply| reply.kind)
    });
    let Some(peer_reply::Kind::Welcome(welcome)) = first_reply else { panic!("no welcome but {first_reply:?}") };
    assert!(welcome.refused.contains("did not introduce itself"), "{}", welcome.refused);
    cluster.assert_none_stopped();
}
