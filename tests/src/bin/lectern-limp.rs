//! Measures how much one degraded ("limping") node slows down writes in a cluster of three. The faults are tested in
//! turn: the node is paused, has a slow disk (as follower or leader), can't send, or can't receive. With `--full-load`,
//! the program instead counts the elections in a healthy cluster under full load. The program starts its own cluster.
//!
//! ```text
//! lectern-limp                      each kind of limp for 20 seconds, each between two quiet times
//! lectern-limp --full-load 300      five minutes of as much work as the machine does
//! ```
//!
//! The last line of the output is a JSON object. Exits with 1 if the p99 write latency is more than the baseline
//! multiplied by `--within`. Also exits with 1 if the number of elections under full load exceeds `--elections`.

use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use clap::Parser;
use lectern_client::{Client, ClientOptions, Secret, v1};
use lectern_tests::proxy::Proxy;
use lectern_tests::{Class, Cluster};
use serde_json::{Map, Value, json};

/// The node that faults are injected into.
const FAULTY_NODE: u32 = 3;
/// The delay added to each sync on a slow disk, as a range in milliseconds.
const SLOW_DISK: &str = "50-200";
/// A new leader waits at least this long before it hands over leadership, even if its disk is slow.
const MIN_LEADER_TENURE: Duration = Duration::from_secs(10);

/// Measure how much a degraded node slows down a cluster.
#[derive(Parser)]
struct Args {
    /// The duration of each baseline phase and each fault phase.
    #[arg(long, default_value_t = 20, value_name = "SECONDS")]
    seconds: u64,
    /// The number of clients that write at the same time.
    #[arg(long, default_value_t = 8)]
    writers: usize,
    /// The highest acceptable p99 latency, as a multiple of the baseline.
    #[arg(long, default_value_t = 1.5)]
    within: f64,
    /// Count elections under full load for this long, instead of injecting faults.
    #[arg(long, value_name = "SECONDS")]
    full_load: Option<u64>,
    /// The highest acceptable number of elections under full load.
    #[arg(long, default_value_t = 1, value_name = "NUMBER")]
    elections: u64,
}

/// The start time and latency of each acknowledged write.
type Writes = Arc<Mutex<Vec<(Instant, Duration)>>>;

/// A way to degrade the faulty node, and to restore it.
struct Fault {
    name: &'static str,
    /// Whether the faulty node must be the leader when the fault begins.
    on_leader: bool,
    begin: fn(&Field),
    end: fn(&Field),
}

const FAULTS: [Fault; 5] = [
    Fault {
        name: "stopped",
        on_leader: false,
        begin: |bench| bench.class.cluster.signal(FAULTY_NODE, "STOP"),
        end: |bench| bench.class.cluster.signal(FAULTY_NODE, "CONT"),
    },
    Fault { name: "slow_disk", on_leader: false, begin: Field::slow_down_disk, end: Field::restore_disk },
    Fault { name: "slow_leader", on_leader: true, begin: Field::slow_down_disk, end: Field::restore_disk },
    Fault { name: "mute", on_leader: false, begin: Field::mute, end: Field::heal },
    Fault { name: "deaf", on_leader: false, begin: Field::deafen, end: Field::heal },
];

/// A three-node cluster, together with the state that is shared by the writers. All peer connections of the faulty node
/// go through proxies.
struct Field {
    class: Class,
    /// The proxies for connections from the faulty node to its peers.
    outbound_proxies: Vec<Proxy>,
    /// The proxies for connections from the peers to the faulty node.
    inbound_proxies: Vec<Proxy>,
    sync_file: String,
    /// The token of the student account that all writers use.
    token: Secret,
    writes: Writes,
}

fn main() -> ExitCode {
    let args = Args::parse();
    let runtime = match tokio::runtime::Runtime::new() {
        Ok(runtime) => runtime,
        Err(error) => {
            eprintln!("error: {error}");
            return ExitCode::from(2);
        }
    };
    let mut bench = Field::prepare();
    let stop = Arc::new(AtomicBool::new(false));
    let writers = args.full_load.map_or(args.writers, |_| args.writers.max(64));
    let writing: Vec<_> = (0..writers).map(|number| runtime.spawn(bench.writer(number, &stop))).collect();
    let (result, good) = match args.full_load {
        Some(seconds) => bench.under_full_load(Duration::from_secs(seconds), args.elections),
        None => bench.measure_faults(Duration::from_secs(args.seconds), args.within),
    };
    stop.store(true, Ordering::Relaxed);
    runtime.block_on(async {
        for writer in writing {
            writer.await.expect("no writer panics");
        }
    });
    bench.class.cluster.assert_none_stopped();
    print_result(&result);
    if good { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

#[allow(clippy::print_stdout, reason = "the program prints its results")]
fn print_result(result: &Value) {
    println!("{result}");
}

impl Field {
    fn prepare() -> Self {
        let mut cluster = Cluster::bootstrap(3);
        let sync_file = cluster.path("sync").to_str().expect("UTF-8").to_owned();
        std::fs::write(&sync_file, "").expect("the folder is writable");
        cluster.node_env.push((FAULTY_NODE, "LECTERN_FAULT_LOG_SYNC".into(), format!("@{sync_file}")));
        let proxy_address = |address: String, to: u32, from: u32| {
            address.replace(&format!(".{to}:7601"), &format!(".{}:7601", 10 * from + to))
        };
        let (mut outbound_proxies, mut inbound_proxies) = (Vec::new(), Vec::new());
        let mut peers = String::from("[peers]\n");
        for other in [1, 2] {
            let direct = cluster.peer_address(other);
            let through = proxy_address(direct.clone(), other, FAULTY_NODE);
            outbound_proxies.push(Proxy::start(&through, &direct));
            let line = format!("{other} = {through:?}\n");
            peers.push_str(&line);
            let direct = cluster.peer_address(FAULTY_NODE);
            let through = proxy_address(direct.clone(), FAULTY_NODE, other);
            inbound_proxies.push(Proxy::start(&through, &direct));
            cluster.node_config.push((other, format!("[peers]\n{FAULTY_NODE} = {through:?}\n")));
        }
        cluster.node_config.push((FAULTY_NODE, peers));
        let class = Class::with_cluster(cluster);
        class.assignment("hw1", &[]);
        let token = Secret::new(class.student.token("writers"));
        Self { class, outbound_proxies, inbound_proxies, sync_file, token, writes: Writes::default() }
    }

    /// Returns a task that saves drafts in a loop until `stop` is set.
    fn writer(&self, number: usize, stop: &Arc<AtomicBool>) -> impl Future<Output = ()> + Send + use<> {
        let endpoints = self.class.cluster.endpoints();
        let client = Client::connect(ClientOptions::new(endpoints.split(',')).with_token(Some(self.token.clone())))
            .expect("addresses");
        let (writes, stop) = (Arc::clone(&self.writes), Arc::clone(stop));
        async move {
            let mut round = 0_u64;
            while !stop.load(Ordering::Relaxed) {
                round += 1;
                let request = v1::SaveDraftRequest {
                    course: "cs101".into(),
                    assignment: "hw1".into(),
                    text: format!("writer {number}, round {round}"),
                    ..Default::default()
                };
                let began = Instant::now();
                match client.call(request).await {
                    Ok(_) => {
                        let mut writes = writes.lock().unwrap_or_else(PoisonError::into_inner);
                        writes.push((began, began.elapsed()));
                    }
                    Err(error) => eprintln!("writer {number}: {error}"),
                }
            }
        }
    }

    /// Compares the latency during each fault with a baseline taken before and after the fault. Returns the results,
    /// and whether every latency is at most `within` times its baseline.
    fn measure_faults(&mut self, time: Duration, within: f64) -> (Value, bool) {
        self.measure(Duration::from_secs(2));
        let (mut limps, mut good) = (Map::new(), true);
        for Fault { name, on_leader, begin, end } in FAULTS {
            if on_leader {
                self.make_faulty_node_leader();
            } else {
                self.make_faulty_node_follower();
            }
            let before = self.measure(time);
            begin(self);
            let term = self.term();
            let limping = self.measure(time);
            let elections = self.term() - term;
            end(self);
            self.class.cluster.await_caught_up();
            let after = self.measure(time);
            let quiet = percentile([before, after].concat(), 99);
            let (writes, p99) = (limping.len(), percentile(limping, 99));
            let ratio = p99.as_secs_f64() / quiet.as_secs_f64();
            good &= ratio <= within && writes > 0;
            eprintln!(
                "{name}: p99 {p99:.1?}, quiet {quiet:.1?}: {ratio:.2} times, {writes} writes, {elections} elections"
            );
            let figures = json!({
                "quiet_p99_ms": milliseconds(quiet), "p99_ms": milliseconds(p99), "ratio": (ratio * 100.0).round() / 100.0,
                "writes": writes, "elections": elections,
            });
            limps.insert(name.into(), figures);
        }
        (json!({"limps": limps, "within": within, "good": good}), good)
    }

    fn under_full_load(&mut self, time: Duration, max_elections: u64) -> (Value, bool) {
        self.measure(Duration::from_secs(2));
        let term = self.term();
        let writes = self.measure(time);
        let elections = self.term() - term;
        let (count, p50, p99) = (writes.len(), percentile(writes.clone(), 50), percentile(writes, 99));
        eprintln!("{count} writes in {time:.0?}: p50 {p50:.1?}, p99 {p99:.1?}, {elections} elections");
        let good = elections <= max_elections && count > 0;
        let figures = json!({
            "seconds": time.as_secs(), "writes": count, "p50_ms": milliseconds(p50), "p99_ms": milliseconds(p99),
            "elections": elections,
        });
        (json!({"full_load": figures, "most_elections": max_elections, "good": good}), good)
    }

    /// Sleeps for `time`, and returns the latencies of the writes that finished meanwhile.
    fn measure(&self, time: Duration) -> Vec<Duration> {
        let began = Instant::now();
        std::thread::sleep(time);
        let mut writes = self.writes.lock().unwrap_or_else(PoisonError::into_inner);
        // Select writes by their end time, so that a write in flight when a fault begins counts towards that fault.
        let taken = writes.drain(..).filter(|(at, took)| *at + *took >= began);
        taken.map(|(_, took)| took).collect()
    }

    /// Restarts the faulty node until another node is the leader.
    fn make_faulty_node_follower(&mut self) {
        while self.class.cluster.await_leader() == FAULTY_NODE {
            self.class.cluster.terminate(FAULTY_NODE);
            self.class.cluster.start_node(FAULTY_NODE);
            self.class.cluster.await_caught_up();
        }
    }

    /// Makes the faulty node the leader, and waits until it has led long enough to be allowed to hand over leadership.
    fn make_faulty_node_leader(&mut self) {
        while self.class.cluster.await_leader() != FAULTY_NODE {
            self.class.cluster.run_as_operator(&["transfer-leader", &FAULTY_NODE.to_string(), "--yes"]);
        }
        self.measure(MIN_LEADER_TENURE);
    }

    fn slow_down_disk(&self) {
        std::fs::write(&self.sync_file, SLOW_DISK).expect("the folder is writable");
    }

    fn restore_disk(&self) {
        std::fs::write(&self.sync_file, "").expect("the folder is writable");
    }

    /// Drops everything that the faulty node sends. It can still receive.
    fn mute(&self) {
        self.outbound_proxies.iter().for_each(Proxy::drop_requests);
        self.inbound_proxies.iter().for_each(Proxy::drop_replies);
    }

    /// Drops everything that is sent to the faulty node. It can still send.
    fn deafen(&self) {
        self.outbound_proxies.iter().for_each(Proxy::drop_replies);
        self.inbound_proxies.iter().for_each(Proxy::drop_requests);
    }

    fn heal(&self) {
        self.outbound_proxies.iter().chain(&self.inbound_proxies).for_each(Proxy::reset);
    }

    fn term(&self) -> u64 {
        self.class.cluster.status()["term"].as_u64().expect("a term")
    }
}

/// Returns the nearest-rank percentile, or zero if `times` is empty.
fn percentile(mut times: Vec<Duration>, percent: usize) -> Duration {
    times.sort_unstable();
    let rank = (times.len() * percent).div_ceil(100).saturating_sub(1);
    times.get(rank).copied().unwrap_or_default()
}

fn milliseconds(time: Duration) -> f64 {
    (time.as_secs_f64() * 10_000.0).round() / 10.0
}
