//! Tests of a three-node cluster in one process. The nodes use real disks and sockets, but don't serve the public API.

use std::collections::BTreeSet;
use std::future::Future;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use lectern_lms::lookup;
use lectern_proto::internal::v1::{Advance, Command, command::Body};
use lectern_proto::v1::PutChunkRequest;
use lectern_raft::read_entries;
use lectern_server::config::Config;
use lectern_server::init::{self, Genesis, GenesisMember};
use lectern_server::node::{self, Feed, MAX_COMMAND_BYTES, Node, NodeError, Running};
use lectern_server::store::{Caches, LogDb};
use prost::Message;
use tempfile::TempDir;
use tokio::net::TcpListener;
use tokio::runtime::Runtime;

use crate::eventually;
use crate::loopback::Net;

/// Long election timeouts, so that the leader survives a pause of several seconds. For tests that aren't about
/// elections.
const STEADY_LEADER: &str = "[timing]\nelection_ticks_min = 200\nelection_ticks_max = 400\n";

/// A node with its own runtime, so that all of its tasks can be stopped together.
struct TestNode {
    runtime: Runtime,
    running: Running,
}

struct Cluster {
    dir: TempDir,
    genesis: Genesis,
    peers: Vec<SocketAddr>,
    nodes: Vec<Option<TestNode>>,
    keep_entries: u64,
    /// The `[timing]` section of the nodes' configuration, or empty for the defaults.
    timing: &'static str,
}

impl Drop for Cluster {
    /// Stops the nodes before their data directories are deleted. Otherwise the nodes would report a damaged disk.
    fn drop(&mut self) {
        for TestNode { runtime, running } in self.nodes.iter_mut().filter_map(Option::take) {
            let _failed = runtime.block_on(running.shutdown());
            runtime.shutdown_timeout(Duration::from_secs(5));
        }
    }
}

impl Cluster {
    /// Creates and starts a three-node cluster. Each log retains about `keep_entries` entries.
    fn start(keep_entries: u64) -> Self {
        Self::start_with(keep_entries, "")
    }

    /// Starts a cluster with long election timeouts, so that the leader doesn't change.
    fn start_steady(keep_entries: u64) -> Self {
        Self::start_with(keep_entries, STEADY_LEADER)
    }

    fn start_with(keep_entries: u64, timing: &'static str) -> Self {
        let mut cluster = Self::bootstrap(keep_entries);
        cluster.timing = timing;
        (1..=3).for_each(|node| cluster.start_node(node));
        cluster
    }

    /// Initialises the data directories of three nodes, without starting them.
    fn bootstrap(keep_entries: u64) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let net = Net::next();
        let peers: Vec<SocketAddr> = (1..=3).map(|node| net.address(node, 7601)).collect();
        let members = (1..).zip(&peers).map(|(node, peer)| GenesisMember {
            node,
            peer_address: peer.to_string(),
            client_address: format!("client-of-node-{node}:7600"),
        });
        let (genesis, _) = Genesis::new(members.collect(), "admin").unwrap();
        for node in 1..=3 {
            init::bootstrap_node(&genesis, node, &data_dir(dir.path(), node)).unwrap();
        }
        Self { dir, genesis, peers, nodes: vec![None, None, None], keep_entries, timing: "" }
    }

    /// Wipes the node's data directory and initialises it again from the original genesis.
    fn replace_disk(&self, node: u64) {
        let data = data_dir(self.dir.path(), node);
        std::fs::remove_dir_all(&data).unwrap();
        init::bootstrap_node(&self.genesis, node, &data).unwrap();
    }

    /// Returns the operator notice that `node` shows for the node `about`.
    fn notice(&self, node: u64, about: u64) -> String {
        let nodes = self.node(node).status().nodes;
        nodes.into_iter().find(|status| status.node_id == about).map_or_default(|status| status.notice)
    }

    fn start_node(&mut self, node: u64) {
        let slot = slot(node);
        let config: Config = toml::from_str(&format!(
            "data_dir = \"{}\"\nclient_listen = \"127.0.0.1:1\"\nclient_advertise = \"client-of-node-{node}:7600\"\n\
             peer_listen = \"{}\"\n{}[limits]\nlog_keep_entries = {}\n",
            data_dir(self.dir.path(), node).display(),
            self.peers[slot],
            self.timing,
            self.keep_entries,
        ))
        .unwrap();
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build().unwrap();
        let running = runtime.block_on(async {
            let listener = TcpListener::bind(self.peers[slot]).await.unwrap();
            node::start(&config, listener).unwrap()
        });
        self.nodes[slot] = Some(TestNode { runtime, running });
    }

    fn stop_node(&mut self, node: u64) {
        self.block_on(node, self.nodes[slot(node)].as_ref().expect("the node runs").running.hand_over());
        self.stop_without_handover(node);
    }

    fn stop_without_handover(&mut self, node: u64) {
        let TestNode { runtime, running } = self.nodes[slot(node)].take().expect("the node runs");
        runtime.block_on(running.shutdown()).unwrap();
        runtime.shutdown_timeout(Duration::from_secs(5));
    }

    fn node(&self, node: u64) -> Node {
        self.nodes[slot(node)].as_ref().expect("the node runs").running.node()
    }

    fn block_on<T>(&self, node: u64, future: impl Future<Output = T>) -> T {
        self.nodes[slot(node)].as_ref().expect("the node runs").runtime.block_on(future)
    }

    fn running(&self) -> Vec<u64> {
        (1..=3).filter(|node| self.nodes[slot(*node)].is_some()).collect()
    }

    /// Waits until all running nodes agree on a running leader that accepts commands.
    fn await_leader(&self) -> u64 {
        self.await_leader_of(&self.running())
    }

    /// Waits until the given nodes agree that one of them is the leader, and that leader accepts commands.
    fn await_leader_of(&self, nodes: &[u64]) -> u64 {
        eventually("a leader", || {
            let leaders: Vec<_> = nodes.iter().map(|node| self.node(*node).leader()).collect();
            let leader = leaders[0].as_ref()?.node_id;
            let agreed = leaders.iter().flatten().all(|other| other.node_id == leader) && !leaders.contains(&None);
            (agreed && nodes.contains(&leader) && self.advance(leader).is_ok()).then_some(leader)
        })
    }

    fn advance(&self, node: u64) -> Result<(), NodeError> {
        self.block_on(node, advance(&self.node(node)))
    }

    fn applied(&self, node: u64) -> u64 {
        self.node(node).status().self_.unwrap().applied_index
    }

    /// Proposes a command of the maximum size, retrying until it is applied. On a busy machine, such a command can
    /// cause a leader change.
    fn apply_large_command(&self) {
        eventually("a large command to be applied", || {
            let leader = self.await_leader();
            self.block_on(leader, self.node(leader).propose(large_command())).ok()
        });
    }

    /// Reads the cluster id on a node with a linearizable read. Retries, since the leader may change.
    fn cluster_id(&self, node: u64) -> String {
        eventually("a read", || {
            let read = self.block_on(node, self.node(node).read(|store, _| lookup::cluster(store).unwrap().cluster_id));
            read.ok()
        })
    }
}

fn slot(node: u64) -> usize {
    usize::try_from(node - 1).unwrap()
}

fn data_dir(root: &Path, node: u64) -> PathBuf {
    root.join(format!("node{node}"))
}

async fn advance(node: &Node) -> Result<(), NodeError> {
    let command = Command { body: Some(Body::Advance(Advance::default())), ..Command::default() };
    node.propose(command).await.map(|_| ())
}

#[test]
fn cluster_survives_restart_of_all_nodes() {
    let mut cluster = Cluster::start(1_000);
    let leader = cluster.await_leader();
    let id = cluster.node(1).cluster_id().to_owned();
    for node in 1..=3 {
        eventually("the founding", || (cluster.cluster_id(node) == id).then_some(()));
    }
    let before = cluster.applied(leader);
    for node in 1..=3 {
        cluster.stop_node(node);
    }
    for node in 1..=3 {
        cluster.start_node(node);
    }
    cluster.await_leader();
    for node in 1..=3 {
        assert_eq!(cluster.cluster_id(node), id);
        assert!(cluster.applied(node) >= before);
    }
}

#[test]
#[ignore = "slow"]
fn shutdown_with_pending_read_closes_database() {
    let mut cluster = Cluster::start_steady(1_000);
    let leader = cluster.await_leader();
    cluster.advance(leader).unwrap();
    for follower in (1..=3).filter(|node| *node != leader) {
        cluster.stop_node(follower);
    }
    drop(cluster.node(leader).read(|_, _| ()));
    cluster.stop_without_handover(leader);
    // RocksDB can't open a database twice in one process, so this start fails if the database is still open.
    cluster.start_node(leader);
    assert!(cluster.applied(leader) > 0);
}

#[test]
fn first_election_waits_for_all_nodes() {
    let mut cluster = Cluster::bootstrap(1_000);
    cluster.start_node(1);
    cluster.start_node(2);
    for node in [1, 2] {
        eventually("the wait for node 3", || cluster.notice(node, node).contains("node 3").then_some(()));
        assert_eq!(cluster.node(node).leader(), None);
    }
    cluster.start_node(3);
    cluster.await_leader();
    // Once all three nodes have met, two are enough to elect a leader.
    cluster.stop_node(3);
    cluster.stop_node(2);
    cluster.start_node(2);
    cluster.await_leader();
}

/// A wiped node must not rejoin under its old id (see trap 6 in server/raft/tests/README.md).
#[test]
fn trap_6_rejects_node_with_wiped_disk() {
    let mut cluster = Cluster::start(1_000);
    cluster.await_leader();
    cluster.stop_node(3);
    cluster.replace_disk(3);
    cluster.start_node(3);
    for node in [1, 2] {
        eventually("the refusal", || cluster.notice(3, node).contains("lost its disk").then_some(()));
    }
    // The wiped node can't form a majority with the last healthy node, either.
    let leader = cluster.await_leader_of(&[1, 2]);
    cluster.stop_node(leader);
    let remaining = if leader == 1 { 2 } else { 1 };
    eventually("the end of leadership", || cluster.node(remaining).leader().is_none().then_some(()));
    assert_eq!(cluster.applied(3), 1, "node 3 has applied only the bootstrap entry");
    assert_eq!(cluster.advance(remaining), Err(NodeError::NoLeader));
}

#[test]
fn each_term_starts_by_recording_leaderless_time() {
    let mut cluster = Cluster::start(100_000);
    for _ in 0..3 {
        // Propose a command on every status change. A new leader then receives a command as early as possible, but must
        // still write the term's opening command first.
        for node in 1..=3 {
            let eager = cluster.node(node);
            let mut changed = eager.status_changed();
            cluster.nodes[slot(node)].as_ref().expect("the node runs").runtime.spawn(async move {
                while changed.changed().await.is_ok() {
                    let _not_the_leader = advance(&eager).await;
                }
            });
        }
        let leader = cluster.await_leader();
        cluster.stop_node(leader);
        cluster.await_leader();
        cluster.start_node(leader);
    }
    let leader = cluster.await_leader();
    let target = cluster.applied(leader);
    eventually("node 1 to have all of it", || (cluster.applied(1) >= target).then_some(()));
    (1..=3).for_each(|node| cluster.stop_node(node));
    let log = LogDb::open(&data_dir(cluster.dir.path(), 1).join("log"), &Caches::new(8 << 20, 8 << 20)).unwrap();
    let mut terms = BTreeSet::new();
    let commands = read_entries(&log, 2, u64::MAX).unwrap().into_iter().filter(|entry| !entry.data.is_empty());
    for entry in commands {
        // Entries about the cluster itself have no body. Don't skip them: they must not be the first command of a term
        // either.
        let body = Command::decode(&entry.data[..]).unwrap().body;
        if terms.insert(entry.term) {
            let opening = matches!(
                body,
                Some(Body::FoundCluster(_) | Body::Advance(Advance { leaderless_since_ms: Some(_), .. }))
            );
            assert!(opening, "term {} begins with {body:?}", entry.term);
        }
    }
    assert!(terms.len() >= 4, "{terms:?}");
}

#[test]
#[ignore = "slow"]
fn follower_redirects_to_leader() {
    let cluster = Cluster::start_steady(1_000);
    let leader = cluster.await_leader();
    let other = if leader == 1 { 2 } else { 1 };
    let refused = cluster.advance(other).unwrap_err();
    let NodeError::NotLeader { leader: Some(named) } = refused else { panic!("not NotLeader: {refused}") };
    assert_eq!(named.node_id, leader);
    assert_eq!(named.client_address, format!("client-of-node-{leader}:7600"));
    assert!(!named.is_self);
}

#[test]
fn leader_hands_over_before_stopping() {
    let mut cluster = Cluster::start_steady(1_000);
    let leader = cluster.await_leader();
    let old = cluster.nodes[slot(leader)].as_ref().expect("the node runs");
    old.runtime.block_on(old.running.hand_over());
    let still_leads = old.running.node().leader().is_some_and(|leader| leader.is_self);
    assert!(!still_leads, "nobody took over while the old leader still ran");
    assert_eq!(cluster.advance(leader), Err(NodeError::Stopping));
    cluster.stop_node(leader);
    assert_ne!(cluster.await_leader(), leader);
}

/// Returns the largest command that a node accepts. It is mostly padding, so it is cheap to apply.
fn large_command() -> Command {
    let large = |bytes| Command {
        request_hash: vec![7; bytes],
        body: Some(Body::Advance(Advance::default())),
        id_seed: ulid::Ulid::generate().to_string(),
        ..Command::default()
    };
    // Leave space for the version and timestamp, which the node adds.
    let overhead = 64;
    large(MAX_COMMAND_BYTES - large(0).encoded_len() - overhead)
}

/// gRPC's message size limit must not block a follower, even one that is catching up (see trap 21 in
/// server/raft/tests/README.md).
#[test]
#[ignore = "slow"]
fn trap_21_largest_commands_reach_followers() {
    let mut cluster = Cluster::start_steady(10_000);
    cluster.await_leader();
    cluster.stop_node(3);
    (0..4).for_each(|_| cluster.apply_large_command());
    let target = cluster.applied(cluster.await_leader());
    cluster.start_node(3);
    eventually("node 3 to catch up", || (cluster.applied(3) >= target).then_some(()));
    assert!(cluster.node(3).status().self_.unwrap().first_index < target - 4, "node 3 should catch up from the log");
    cluster.apply_large_command();
    let leader = cluster.await_leader();
    let target = cluster.applied(leader);
    eventually("all to follow", || (1..=3).all(|node| cluster.applied(node) >= target).then_some(()));
    let too_large = Command { request_hash: vec![7; MAX_COMMAND_BYTES], ..large_command() };
    assert_eq!(cluster.block_on(leader, cluster.node(leader).propose(too_large)).unwrap_err(), NodeError::TooLarge);
}

#[test]
#[ignore = "slow"]
fn small_command_overtakes_queued_chunks() {
    const CHUNKS: usize = 120;
    const SMALL: &str = "01K4ZZZZZZZZZZZZZZZZZZZZZ1";
    let mut cluster = Cluster::start_steady(10_000);
    let leader = cluster.await_leader();
    let node = cluster.node(leader);
    cluster.block_on(leader, async {
        let mut chunks = tokio::task::JoinSet::new();
        for _ in 0..CHUNKS {
            let node = node.clone();
            let request = PutChunkRequest { data: vec![7; 256 << 10].into(), ..PutChunkRequest::default() };
            let command = Command { body: Some(Body::PutChunk(request)), ..Command::default() };
            chunks.spawn(async move { node.propose(command).await });
        }
        // Wait for one chunk to be applied, so that the upload is in progress.
        chunks.join_next().await.unwrap().unwrap().unwrap();
        let small =
            Command { body: Some(Body::Advance(Advance::default())), id_seed: SMALL.into(), ..Command::default() };
        node.propose(small).await.unwrap();
        chunks.join_all().await.into_iter().for_each(|answer| drop(answer.unwrap()));
    });
    cluster.stop_node(leader);
    let log = LogDb::open(&data_dir(cluster.dir.path(), leader).join("log"), &Caches::new(8 << 20, 8 << 20)).unwrap();
    let entries = read_entries(&log, 2, u64::MAX).unwrap();
    let commands: Vec<_> = entries.iter().filter_map(|entry| Command::decode(&entry.data[..]).ok()).collect();
    let small = commands.iter().position(|command| command.id_seed == SMALL).unwrap();
    let is_chunk = |command: &&Command| matches!(command.body, Some(Body::PutChunk(_)));
    let before = commands[..small].iter().filter(is_chunk).count();
    assert_eq!(commands.iter().filter(is_chunk).count(), CHUNKS);
    assert!(before < CHUNKS / 2, "{before} chunks came first");
}

/// The lagging node also tells its watchers to resync, since they missed the events that the snapshot covers.
#[test]
#[ignore = "slow"]
fn lagging_node_catches_up_by_snapshot() {
    let mut cluster = Cluster::start_steady(200);
    cluster.await_leader();
    cluster.stop_node(3);
    let leader = cluster.await_leader();
    let node = cluster.node(leader);
    cluster.block_on(leader, async {
        for _ in 0..30 {
            let calls: Vec<_> = (0..100)
                .map(|_| {
                    let node = node.clone();
                    tokio::spawn(async move { advance(&node).await })
                })
                .collect();
            for call in calls {
                call.await.unwrap().unwrap();
            }
        }
    });
    let target = cluster.applied(leader);
    eventually("the leader's compaction", || {
        (cluster.node(leader).status().self_.unwrap().first_index > 2_000).then_some(())
    });
    cluster.start_node(3);
    let mut watcher = cluster.node(3).subscribe(1);
    eventually("node 3 to catch up", || (cluster.applied(3) >= target).then_some(()));
    assert!(cluster.node(3).status().self_.unwrap().first_index > 2_000, "node 3 should catch up by snapshot");
    assert!(matches!(cluster.block_on(3, watcher.next()), Some(Feed::Resync(_))));
    let leader = cluster.await_leader();
    cluster.advance(leader).unwrap();
    cluster.stop_node(3);
    cluster.start_node(3);
    cluster.await_leader();
    assert!(cluster.applied(3) >= target);
}
