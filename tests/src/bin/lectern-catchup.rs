//! Measures how a snapshot transfer affects a three-node cluster that holds gigabytes of submitted files. One node is
//! stopped, and is restarted once the log no longer has the entries that the node needs.
//!
//! There are two scenarios. In the first, the stopped node has none of the files. In the second, it has all but the
//! newest files. Each scenario measures the latency of small writes during the catch-up, and compares it with the
//! latency just before the catch-up.

use std::error::Error;
use std::fs;
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use clap::Parser;
use lectern_client::{Client, ClientOptions, v1};
use lectern_tests::cluster::{Cluster, make_file};
use lectern_tests::load::client;
use lectern_tests::{Class, wait};
use serde_json::{Value, json};
use tokio::runtime::Runtime;

type Outcome<T> = Result<T, Box<dyn Error + Send + Sync>>;

const MIB: u64 = 1 << 20;
/// The size of each submitted file.
const FILE_MIB: u64 = 64;
/// The number of files per student. This limit keeps each student below the quota of 1 GiB.
const FILES_PER_STUDENT: u64 = 12;
/// The number of programs that save drafts during the measurement.
const WRITERS: usize = 4;
/// The interval between one program's draft saves.
const WRITE_INTERVAL: Duration = Duration::from_millis(40);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// This timeout is long because uploading and transferring gigabytes is slow.
const TIMEOUT: Duration = Duration::from_hours(1);
/// The node that is stopped and has to catch up.
const LAGGING_NODE: u32 = 3;
/// The JSON keys of the two scenarios. Each key says which files the node has when it restarts.
const SCENARIOS: [&str; 2] = ["it_has_nothing", "it_has_all_but_the_newest"];

/// Measure how a node catches up from a snapshot. Data is written to the temporary directory (TMPDIR).
#[derive(Parser)]
struct Args {
    /// MiB of files to submit during the node's first outage.
    #[arg(long, default_value_t = 2_176)]
    whole_mib: u64,
    /// MiB of files to submit during the node's second outage.
    #[arg(long, default_value_t = 128)]
    part_mib: u64,
    /// How long to measure the baseline latency, in seconds.
    #[arg(long, default_value_t = 30)]
    quiet_seconds: u64,
    /// A line to add to the `[limits]` section of the nodes' configuration. Can be repeated.
    #[arg(long = "limit")]
    limits: Vec<String>,
}

#[allow(clippy::print_stdout, reason = "the program prints its results")]
fn main() -> ExitCode {
    match measure(&Args::parse()) {
        Ok((figures, good)) => {
            println!("{figures:#}");
            if good { ExitCode::SUCCESS } else { ExitCode::FAILURE }
        }
        Err(error) => {
            eprintln!("error: the measurement could not be made: {error}");
            ExitCode::from(2)
        }
    }
}

/// Runs both scenarios. Returns the results, and whether they meet the targets.
fn measure(args: &Args) -> Outcome<(Value, bool)> {
    let mut cluster = Cluster::bootstrap(3);
    cluster.extra_config = format!("[limits]\nlog_keep_mib = 64\n{}\n", args.limits.join("\n"));
    let mut bench = Benchmark {
        class: Class::with_cluster(cluster),
        runtime: Runtime::new()?,
        submitted_files: 0,
        writers: Vec::new(),
    };
    bench.class.assignment("work", &[]);
    // Drafts of different people wait for each other, which would hide a delay.
    let student = bench.class.another_student("writer");
    for _ in 0..WRITERS {
        bench.writers.push(client(&student, &bench.class.cluster.endpoints()));
    }
    let mut figures = serde_json::Map::new();
    let mut good = true;
    for (scenario, mib) in SCENARIOS.into_iter().zip([args.whole_mib, args.part_mib]) {
        bench.fall_behind(mib)?;
        let (found, is_good) = bench.catch_up(Duration::from_secs(args.quiet_seconds))?;
        figures.insert(scenario.into(), found);
        good &= is_good;
    }
    Ok((Value::Object(figures), good))
}

struct Benchmark {
    class: Class,
    runtime: Runtime,
    /// The number of files submitted so far.
    submitted_files: u64,
    writers: Vec<Client>,
}

/// A node's memory use and snapshot progress, sampled during the catch-up.
#[derive(Default)]
struct NodeStats {
    resident_before: u64,
    resident_peak: u64,
    transfer: v1::SnapshotTransfer,
}

impl NodeStats {
    fn record(&mut self, status: &v1::NodeStatus) {
        if self.resident_before == 0 {
            self.resident_before = status.resident_bytes;
        }
        self.resident_peak = self.resident_peak.max(status.resident_bytes);
        if let Some(transfer) = status.snapshots.first() {
            self.transfer = *transfer;
        }
    }

    fn memory_growth_mib(&self) -> f64 {
        mib(self.resident_peak.saturating_sub(self.resident_before))
    }
}

impl Benchmark {
    /// Submits at least `mib` MiB of new, unique files, using new student accounts.
    fn submit_files(&mut self, mib: u64) -> Outcome<()> {
        let files: Vec<u64> = (0..mib.div_ceil(FILE_MIB)).map(|file| self.submitted_files + file).collect();
        self.submitted_files += files.len() as u64;
        for batch in files.chunks(usize::try_from(FILES_PER_STUDENT)?) {
            let student = self.class.another_student(&format!("student{}", batch[0]));
            for file in batch {
                let path = self.class.cluster.path("work.bin");
                // Each file gets its own seed, so that no two files share a chunk.
                make_file(&path, usize::try_from(FILE_MIB * MIB)?, 2 * file + 1);
                student.run(&["submit", "cs101/work", path.to_str().ok_or("the folder's name is not UTF-8")?]).ok();
                fs::remove_file(path)?;
            }
        }
        Ok(())
    }

    fn status(&self, node: u32) -> Option<v1::NodeStatus> {
        let address = self.class.cluster.address(node);
        let client = Client::connect(ClientOptions::new([address.clone()])).ok()?;
        self.runtime.block_on(client.status_of(&address)).ok()?.self_
    }

    /// Stops the lagging node and submits `mib` MiB of files. Then waits until the leader has compacted its log past
    /// the lagging node's last applied entry.
    fn fall_behind(&mut self, mib: u64) -> Outcome<()> {
        self.class.cluster.await_caught_up();
        let missed_from = self.status(LAGGING_NODE).ok_or("the node is gone")?.applied_index;
        self.class.cluster.terminate(LAGGING_NODE);
        let leader = self.class.cluster.await_leader();
        self.submit_files(mib)?;
        wait::until("the leader to compact its log", TIMEOUT, || {
            (self.status(leader)?.first_index > missed_from).then_some(())
        });
        Ok(())
    }

    /// Measures the baseline, then restarts the lagging node and measures its catch-up while small writes continue.
    /// Returns the results, and whether they meet the targets.
    fn catch_up(&mut self, quiet_time: Duration) -> Outcome<(Value, bool)> {
        let leader = self.class.cluster.await_leader();
        let quiet = self.write_during(|| std::thread::sleep(quiet_time));
        let elections_before = self.elections();
        let (mut sender, mut receiver) = (NodeStats::default(), NodeStats::default());
        sender.record(&self.status(leader).ok_or("the leader is gone")?);
        let target = self.status(leader).ok_or("the leader is gone")?.commit_index;
        let sent_before = self.class.cluster.metric_sum(leader, "lectern_snapshot_bytes_total{direction=\"sent\"}");
        self.class.cluster.start_node(LAGGING_NODE);
        let began = Instant::now();
        let loaded = self.write_during(|| {
            wait::until("the node to catch up", TIMEOUT, || {
                if let Some(status) = self.status(leader) {
                    sender.record(&status);
                }
                let status = self.status(LAGGING_NODE)?;
                receiver.record(&status);
                std::thread::sleep(POLL_INTERVAL);
                (status.applied_index >= target).then_some(())
            });
        });
        let seconds = began.elapsed().as_secs_f64();
        let sent =
            self.class.cluster.metric_sum(leader, "lectern_snapshot_bytes_total{direction=\"sent\"}") - sent_before;
        let elections = self.elections() - elections_before;
        let p99_factor = loaded.p99_ms() / quiet.p99_ms();
        let good =
            elections == 0 && p99_factor <= 2.0 && sender.memory_growth_mib().max(receiver.memory_growth_mib()) <= 64.0;
        let figures = json!({
            "seconds": rounded(seconds),
            "sent_mib": mib(sent),
            "saved_mib": mib(receiver.transfer.bytes_saved),
            "mib_per_second": rounded(mib(sent) / seconds),
            "elections": elections,
            "quiet": quiet.figures(),
            "while_it_catches_up": loaded.figures(),
            "p99_factor": rounded(p99_factor),
            "sender_grew_mib": sender.memory_growth_mib(),
            "receiver_grew_mib": receiver.memory_growth_mib(),
        });
        Ok((figures, good))
    }

    /// Returns the total number of elections started by the reachable nodes.
    fn elections(&self) -> u64 {
        (1..=3).filter_map(|node| Some(self.status(node)?.elections_total)).sum()
    }

    /// Keeps the writers saving drafts until `meanwhile` returns. Returns the sorted latencies.
    fn write_during(&self, meanwhile: impl FnOnce()) -> Latencies {
        let stop = Arc::new(AtomicBool::new(false));
        let latencies = Arc::new(Mutex::new(Latencies::default()));
        let writers: Vec<_> = self
            .writers
            .iter()
            .map(|client| self.runtime.spawn(write(client.clone(), stop.clone(), latencies.clone())))
            .collect();
        meanwhile();
        stop.store(true, Ordering::Relaxed);
        for writer in writers {
            self.runtime.block_on(writer).expect("no writer panics");
        }
        let mut latencies = std::mem::take(&mut *latencies.lock().expect("no writer panics"));
        latencies.millis.sort_by(f64::total_cmp);
        latencies
    }
}

/// The latencies of small writes.
#[derive(Default)]
struct Latencies {
    millis: Vec<f64>,
    failed: u64,
}

impl Latencies {
    fn percentile(&self, percent: usize) -> f64 {
        let rank = (self.millis.len() * percent).div_ceil(100).saturating_sub(1);
        self.millis.get(rank).copied().unwrap_or(f64::NAN)
    }

    fn p99_ms(&self) -> f64 {
        self.percentile(99)
    }

    fn figures(&self) -> Value {
        json!({
            "writes": self.millis.len(),
            "failed": self.failed,
            "p50_ms": rounded(self.percentile(50)),
            "p99_ms": rounded(self.p99_ms()),
            "longest_ms": rounded(self.percentile(100)),
        })
    }
}

async fn write(client: Client, stop: Arc<AtomicBool>, latencies: Arc<Mutex<Latencies>>) {
    let mut ticks = tokio::time::interval(WRITE_INTERVAL);
    let mut round = 0_u64;
    while !stop.load(Ordering::Relaxed) {
        ticks.tick().await;
        round += 1;
        let request = v1::SaveDraftRequest {
            course: "cs101".into(),
            assignment: "work".into(),
            text: format!("round {round}"),
            ..Default::default()
        };
        let began = Instant::now();
        let saved = client.call(request).await;
        let mut latencies = latencies.lock().expect("no writer panics");
        match saved {
            Ok(_) => latencies.millis.push(began.elapsed().as_secs_f64() * 1_000.0),
            Err(_) => latencies.failed += 1,
        }
    }
}

#[allow(clippy::cast_precision_loss, reason = "only used for display")]
fn mib(bytes: u64) -> f64 {
    rounded(bytes as f64 / MIB as f64)
}

fn rounded(number: f64) -> f64 {
    (number * 10.0).round() / 10.0
}
