//! Tests that a leader which goes silent costs a student neither an error nor a second attempt. Unlike a killed process,
//! a frozen or partitioned one closes no connection.

use lectern_client::{Client, new_key, v1};
use lectern_rpc::v1::submission_service_client::SubmissionServiceClient;
use lectern_tests::cluster::TIMEOUT;
use lectern_tests::load::{client, submit_request};
use lectern_tests::program::server;
use lectern_tests::proxy::Proxy;
use lectern_tests::{Class, Cluster, wait};
use tokio::runtime::Runtime;
use tonic::{Request, Status};

/// On a busy machine, an election can take longer than a node holds a call.
const ROUNDS: usize = 5;

/// A class whose nodes reach each other through proxies.
struct Campus {
    class: Class,
    /// Each proxy, with the node that dials it and the node behind it.
    links: Vec<([u32; 2], Proxy)>,
    runtime: Runtime,
    token: String,
}

#[derive(Clone, Copy)]
enum Silence {
    Frozen,
    /// The other nodes can't reach it, but clients can.
    Partitioned,
}

impl Campus {
    fn start() -> Self {
        let mut cluster = Cluster::bootstrap(3);
        let mut links = Vec::new();
        for from in 1..=3 {
            let mut peers = vec!["[peers]".to_owned()];
            for to in (1..=3).filter(|to| *to != from) {
                let target = cluster.peer_address(to);
                let (host, _) = target.split_once(':').expect("an address has a port");
                let listen = format!("{host}:{}", 7610 + from);
                peers.push(format!("{to} = {listen:?}"));
                links.push(([from, to], Proxy::start(&listen, &target)));
            }
            cluster.node_config.push((from, peers.join("\n") + "\n"));
        }

        let class = Class::with_hw1_on(cluster);
        let token = class.student.token("plain");
        Self { class, links, runtime: Runtime::new().expect("a runtime"), token }
    }

    fn silence(&self, node: u32, silence: Silence) {
        match silence {
            Silence::Frozen => self.class.cluster.signal(node, "STOP"),
            Silence::Partitioned => self.links_of(node).for_each(Proxy::drop_everything),
        }
    }

    fn heal(&mut self, node: u32) {
        self.class.cluster.signal(node, "CONT");
        self.links_of(node).for_each(Proxy::reset);
        self.class.cluster.await_caught_up();
    }

    fn links_of(&self, node: u32) -> impl Iterator<Item = &Proxy> {
        self.links.iter().filter(move |(ends, _)| ends.contains(&node)).map(|(_, proxy)| proxy)
    }

    /// Submits with one plain gRPC call, which nothing repeats.
    fn submit_once(&self, node: u32, key: &str) -> Result<(), Status> {
        let mut request = Request::new(submit_request("done"));
        let headers = [("authorization", format!("Bearer {}", self.token)), ("idempotency-key", key.to_owned())];
        for (name, value) in headers {
            request.metadata_mut().insert(name, value.parse().expect("ASCII"));
        }

        self.runtime.block_on(async {
            let address = format!("http://{}", self.class.cluster.address(node));
            let mut service = SubmissionServiceClient::connect(address).await.expect("the node accepts");
            service.submit(request).await.map(drop)
        })
    }

    /// Returns an open app's client whose calls go to `node`.
    fn app_on(&self, node: u32) -> (Client, lectern_client::EventStream) {
        let address = self.class.cluster.address(node);
        let template = client(&self.class.student, &address);
        wait::until("an app to choose the node", TIMEOUT, || {
            let app = Client::connect(template.options().clone()).expect("the address is valid");
            let events = self.runtime.block_on(async { app.watch_and_spread() });
            self.runtime.block_on(app.call(v1::WhoAmIRequest {})).expect("the node answers");
            let is_there = matches!(&*app.link().borrow(), lectern_client::Link::Up { node, .. } if *node == address);
            is_there.then_some((app, events))
        })
    }

    fn attempts(&self) -> usize {
        self.class.attempts(&self.class.student, "cs101/hw1")
    }
}

fn assert_failover_is_hidden(silence: Silence) {
    let mut campus = Campus::start();

    // A follower passes a plain client's call on to the next leader.
    let mut rounds = 0;
    loop {
        rounds += 1;
        let leader = campus.class.cluster.await_leader();
        let follower = leader % 3 + 1;
        let key = new_key();
        campus.silence(leader, silence);
        let result = campus.submit_once(follower, &key);
        campus.heal(leader);

        let Err(error) = result else { break };
        assert!(rounds < ROUNDS, "{error}");
        wait::until("the repeated call", TIMEOUT, || campus.submit_once(follower, &key).ok());
    }
    assert_eq!(campus.attempts(), rounds);

    // An app on the leader itself sends its submission to another member.
    let leader = campus.class.cluster.await_leader();
    let (app, _events) = campus.app_on(leader);
    campus.silence(leader, silence);
    campus.runtime.block_on(app.call(submit_request("done"))).expect("the other nodes have a quorum");
    campus.heal(leader);

    assert_eq!(campus.attempts(), rounds + 1, "the old leader's copy has no effect");
    campus.class.cluster.assert_none_stopped();
}

#[test]
fn frozen_leader_is_hidden() {
    assert_failover_is_hidden(Silence::Frozen);
}

#[test]
#[ignore = "slow"]
fn partitioned_leader_is_hidden() {
    assert_failover_is_hidden(Silence::Partitioned);
}

/// Returns the cells of a node's row in the monitor's Raft log, and the index of the last one.
fn drawn_log(screen: &str, node: u32) -> Option<(Vec<char>, u64)> {
    let pane = screen.split_once("Raft log")?.1;
    let mut words = pane.split_once(&format!("node {node} "))?.1.split_whitespace();
    Some((words.next()?.chars().collect(), words.next()?.parse().ok()?))
}

/// Kills all nodes, and compares what the monitor has drawn with the entries on their disks.
fn assert_drawn_logs_are_real(cluster: &mut Cluster, screen: &str) {
    cluster.kill_all();
    for node in 1..=3 {
        let data = cluster.data_dir(node);
        let stored = server(&["inspect", "--data", data.to_str().expect("UTF-8"), "--log", "--limit", "0"]).json();
        let entries = stored["entries"].as_array().expect("entries");
        let (cells, last_index) = drawn_log(screen, node).expect("the node has a row");

        // Only the first cell of a term names it.
        let mut term = None;
        for (index, cell) in (last_index + 1 - cells.len() as u64..).zip(cells) {
            term = cell.to_digit(10).map(u64::from).or(term);
            let entry = entries.iter().find(|entry| entry["index"] == index);
            assert_eq!(entry.and_then(|entry| entry["term"].as_u64()), term, "node {node}, entry {index}:\n{screen}");
        }
    }
}

#[test]
fn monitor_draws_the_real_logs_through_a_partition() {
    let mut campus = Campus::start();
    let mut monitor = campus.class.cluster.person("lectern-monitor").full_screen().size(160, 40).start();
    let old = campus.class.cluster.await_leader();
    let other = old % 3 + 1;

    // The cut-off leader appends the submissions that it gets before it steps down.
    campus.silence(old, Silence::Partitioned);
    std::thread::scope(|scope| {
        for _ in 0..5 {
            scope.spawn(|| campus.submit_once(old, &new_key()).expect_err("no majority has it"));
        }
    });
    let key = new_key();
    wait::until("the majority to accept work", TIMEOUT, || campus.submit_once(other, &key).ok());

    monitor.wait_for_all(&["uncommitted ", "□□", &format!("Node {old} (leader) was cut off."), "2 of 3 nodes are up"]);
    let apart = monitor.screen();
    assert_eq!(drawn_log(&apart, old).expect("a row").0.last(), Some(&'□'), "{apart}");
    assert_drawn_logs_are_real(&mut campus.class.cluster, &apart);

    // The old leader starts alone behind the broken links, so that it sees its entries go.
    monitor.wait_for("No node is reachable");
    campus.class.cluster.start_all();
    monitor.wait_for("2 of 3 nodes are up");
    campus.heal(old);
    monitor.wait_for(&format!("Node {old} discarded"));
    let healed = wait::until("the three rows to agree", TIMEOUT, || {
        let screen = monitor.screen();
        let row = drawn_log(&screen, old).filter(|(cells, _)| !cells.contains(&'□'))?;
        (1..=3).all(|node| drawn_log(&screen, node).as_ref() == Some(&row)).then_some(screen)
    });
    assert_eq!(campus.attempts(), 1);
    assert_drawn_logs_are_real(&mut campus.class.cluster, &healed);
}

/// Follows the upgrade guide on a quiet cluster, whose last write is several seconds older than the leader's stop.
#[test]
#[ignore = "slow"]
fn rolling_restart_records_only_the_real_pause() {
    let mut class = Class::with_nodes(3);
    let leader = class.cluster.await_leader();
    let monitor = class.cluster.monitor();

    for node in (1..=3).filter(|node| *node != leader) {
        class.cluster.terminate(node);
        monitor.run_line("status --wait-healthy 1s").refused(1, "UNHEALTHY");
        class.cluster.start_node(node);
        monitor.run_line("status --wait-healthy 2m").ok();
    }

    let stopped_at = jiff::Timestamp::now();
    class.cluster.terminate(leader);
    // A write waits until the new leader has recorded the outage.
    class.assignment("hw1", &[]);

    let outages = class.instructor.run_line("outage list").column("outages", "began_at");
    let began_at = outages.iter().map(|time| time.parse::<jiff::Timestamp>().expect("a time")).max();
    let early = stopped_at.duration_since(began_at.expect("the handover is recorded"));
    assert!(early < jiff::SignedDuration::from_secs(4), "the outage begins {early:?} before the leader stopped");
}
