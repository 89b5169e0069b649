//! Compares clusters that hold few and many submissions.
//!
//! The clusters take turns running the same workload. The benchmark also measures restart time, the time to catch up
//! from a snapshot, write latency during RocksDB compactions, and disk usage.

mod past;

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

use clap::Args;
use lectern_client::{Client, ClientOptions, v1};
use lectern_tests::load::client;
use lectern_tests::wait;
use tokio::runtime::Runtime;

use crate::caller::{TEXT_BYTES, Workload};
use crate::lectern::Lectern;
use crate::machine::DiskWatch;
use crate::report::{Comparison, format_number, json_line, load_header, load_line, table};
use crate::seeder::{Seeder, actor};
use crate::stats::{Stats, ratio};
use crate::system::{NODES, System as _, callers};
use crate::{BenchResult, load, machine, print_line};

/// How many times each workload runs on each cluster.
const TURNS: u32 = 4;
/// The number of clients. It is kept low so that latencies reflect the cluster's speed rather than time spent in
/// queues.
const CLIENTS: usize = 4;
/// The number of writers used to trigger RocksDB compactions.
const BULK_WRITERS: usize = 32;
/// The number of compactions that the writers must trigger.
const COMPACTIONS: usize = 4;
/// The number of log entries that nodes keep. A node that falls further behind needs a snapshot.
const KEPT_ENTRIES: u32 = 20_000;
/// The timeout is long because transferring a million submissions to a node is slow.
const TIMEOUT: Duration = Duration::from_mins(20);
/// Compactions count as finished once the nodes' total CPU usage drops below this percentage of one core.
const IDLE_CPU_PERCENT: f64 = 15.0;
const POLL_INTERVAL: Duration = Duration::from_secs(1);
const MB: f64 = 1e6;

/// Compare clusters that hold few and many submissions.
#[derive(Args)]
pub struct Growth {
    /// Number of submissions in each cluster. The first cluster is the baseline.
    #[arg(long, value_delimiter = ',', default_values_t = [10_000, 1_000_000])]
    objects: Vec<u32>,
    /// Duration of each turn, in seconds.
    #[arg(long, default_value_t = 5)]
    seconds: u64,
    /// Print the results as JSON on the last line.
    #[arg(long)]
    json: bool,
}

/// A cluster filled with a given number of submissions, and its measurements.
struct FilledCluster {
    objects: u32,
    lectern: Lectern,
    /// The size of one node's state on disk.
    state_bytes: f64,
    writes: Stats,
    /// Reads on the leader, then on each follower.
    reads: [Stats; NODES as usize],
    compacting: Stats,
    compactions: usize,
    /// The disk's sync latencies, measured by this program during the compactions.
    syncs: Stats,
    /// The number of bytes that all nodes wrote to disk during the compactions, divided by the number of bytes
    /// submitted.
    write_amplification: f64,
    restart: Duration,
    catch_up: Duration,
}

impl Growth {
    /// Runs the benchmark and prints the results.
    pub fn run(&self, runtime: &Runtime) -> BenchResult<()> {
        let mut clusters = self
            .objects
            .iter()
            .map(|objects| FilledCluster::fill(runtime, *objects))
            .collect::<BenchResult<Vec<_>>>()?;
        print_line(&load_header());
        for turn in 0..TURNS as usize {
            for next in 0..clusters.len() {
                let at = (turn + next) % clusters.len();
                clusters[at].run_turn(runtime, turn, Duration::from_secs(self.seconds))?;
            }
        }
        for it in &mut clusters {
            it.compact(runtime)?;
            it.measure_recovery(runtime)?;
            it.report();
        }
        if let Some(stored) = storage_overhead(&clusters) {
            print_line(&format!("one node stores {stored:.2} bytes for each byte of text"));
        }
        let compared = compare(&clusters);
        print_line(&table(&compared));
        if self.json {
            print_line(&json_line(&compared));
        }
        Ok(())
    }
}

/// Returns the bytes of state stored per byte of submitted text. Subtracts the smallest cluster's size from the largest
/// cluster's size, so that the users and courses in both clusters don't count.
fn storage_overhead(clusters: &[FilledCluster]) -> Option<f64> {
    let [first, .., last] = clusters else { return None };
    let text = f64::from(last.objects.checked_sub(first.objects).filter(|more| *more > 0)?) * float(TEXT_BYTES as u64);
    Some((last.state_bytes - first.state_bytes) / text)
}

/// Compares the largest cluster with the smallest.
fn compare(clusters: &[FilledCluster]) -> Vec<Comparison> {
    let [first, .., last] = clusters else { return Vec::new() };
    let p50 = |stats: &Stats| stats.percentile_ms(50.0);
    let read_rates = last.reads.iter().zip(&first.reads).map(|(many, few)| (many.per_second(), few.per_second()));
    let share = |&(many, few): &(Option<f64>, Option<f64>)| ratio(many, few).unwrap_or(0.0);
    let (many, few) = read_rates.min_by(|one, other| share(one).total_cmp(&share(other))).unwrap_or_default();
    vec![
        Comparison::against("growth_write_p50", p50(&last.writes), p50(&first.writes)),
        Comparison::against("growth_read_p50", p50(&last.reads[0]), p50(&first.reads[0])),
        Comparison::against("growth_write_rate", last.writes.per_second(), first.writes.per_second()),
        Comparison::against("growth_read_rate", many, few).with_note("on the node that slows down most"),
        Comparison::against("compaction_p99.9", last.compacting.percentile_ms(99.9), p50(&last.compacting)),
    ]
}

impl FilledCluster {
    /// Starts a cluster that holds the benchmark's course and some past courses. The past courses contain `objects`
    /// submissions in total.
    fn fill(runtime: &Runtime, objects: u32) -> BenchResult<Self> {
        let mut lectern = Lectern::start_with(runtime, &format!("[limits]\nlog_keep_entries = {KEPT_ENTRIES}\n"))?;
        let cluster = &mut lectern.class.cluster;
        let admin = client(&lectern.class.admin, &cluster.endpoints());
        let admin = actor(admin.options().token.as_ref().ok_or("the administrator is signed in")?)?;
        let began = Instant::now();
        let mut stock = Seeder::open(cluster)?;
        past::write(&mut stock, &admin, objects)?;
        stock.close(cluster)?;
        let fill_time = began.elapsed();
        cluster.start_all();
        cluster.await_caught_up();
        let mut filled_cluster = Self {
            objects,
            lectern,
            state_bytes: 0.0,
            writes: Stats::default(),
            reads: Default::default(),
            compacting: Stats::default(),
            compactions: 0,
            syncs: Stats::default(),
            write_amplification: 0.0,
            restart: Duration::ZERO,
            catch_up: Duration::ZERO,
        };
        filled_cluster.settle();
        filled_cluster.state_bytes = float(dir_size(&filled_cluster.lectern.class.cluster.data_dir(1).join("state"))?);
        print_line(&format!(
            "{objects} submissions: made in {:.0} s, {:.1} MB of state a node",
            fill_time.as_secs_f64(),
            filled_cluster.state_bytes / MB,
        ));
        Ok(filled_cluster)
    }

    /// Waits until all compactions have finished.
    fn settle(&self) {
        let nodes = self.lectern.processes();
        let cpu_seconds = || nodes.iter().map(|process| machine::cpu_seconds(*process)).sum::<f64>();
        wait::until("compactions to end", TIMEOUT, || {
            let before = cpu_seconds();
            std::thread::sleep(POLL_INTERVAL);
            (100.0 * (cpu_seconds() - before) / POLL_INTERVAL.as_secs_f64() < IDLE_CPU_PERCENT).then_some(())
        });
    }

    /// Runs one turn of writes on the leader, and one turn of reads on each node.
    fn run_turn(&mut self, runtime: &Runtime, turn: usize, time: Duration) -> BenchResult<()> {
        let leader = self.lectern.leader(runtime)?;
        let processes = self.lectern.processes();
        let nodes = (leader..=NODES).chain(1..leader);
        let reads = nodes.zip(&mut self.reads).map(|(node, sum)| (Workload::Read, node, sum));
        for (workload, node, sum) in [(Workload::Write, leader, &mut self.writes)].into_iter().chain(reads) {
            let callers = callers(&self.lectern, runtime, (&[node], CLIENTS, CLIENTS))?;
            let (label, time) = (format!("{workload:?}{turn}"), async { tokio::time::sleep(time).await });
            let (stats, ()) =
                runtime.block_on(load::run(callers, workload, (&label, Duration::ZERO), &processes, time))?;
            sum.merge(&stats);
            sum.add_time_from(&stats);
        }
        Ok(())
    }

    /// Writes until memtables have been flushed and compacted several times.
    fn compact(&mut self, runtime: &Runtime) -> BenchResult<()> {
        let leader = self.lectern.leader(runtime)?;
        let processes = self.lectern.processes();
        let written = || processes.iter().map(|process| machine::written_bytes(*process)).sum::<u64>();
        let callers = callers(&self.lectern, runtime, (&[leader], BULK_WRITERS, BULK_WRITERS))?;
        let disk = DiskWatch::start(&self.lectern.class.cluster.path(""));
        let (began, written_before, before) = (Instant::now(), written(), self.compactions_of(leader));
        let compacted = async {
            while self.compactions_of(leader) < before + COMPACTIONS && began.elapsed() < TIMEOUT {
                tokio::time::sleep(POLL_INTERVAL).await;
            }
        };
        let load = load::run(callers, Workload::Write, ("compact", Duration::ZERO), &processes, compacted);
        let (stats, ()) = runtime.block_on(load)?;
        self.compactions = self.compactions_of(leader) - before;
        self.write_amplification = float(written() - written_before) / float(stats.count() * TEXT_BYTES as u64);
        (self.compacting, self.syncs) = (stats, disk.finish()?);
        Ok(())
    }

    /// Counts the finished compactions in the RocksDB log of a node's state.
    fn compactions_of(&self, node: u32) -> usize {
        let log = self.lectern.class.cluster.data_dir(node).join("state/initial/LOG");
        let text = fs::read(log).unwrap_or_default();
        String::from_utf8_lossy(&text).matches("\"event\": \"compaction_finished\"").count()
    }

    /// Measures a follower's recovery time in two cases. First, the follower restarts immediately. Second, it restarts
    /// after missing more entries than the log keeps.
    fn measure_recovery(&mut self, runtime: &Runtime) -> BenchResult<()> {
        let leader = self.lectern.leader(runtime)?;
        let follower = (1..=NODES).find(|node| *node != leader).ok_or("there is one node alone")?;
        self.lectern.class.cluster.terminate(follower);
        self.restart = self.start(runtime, leader, follower)?;
        let missed_from = self.status(runtime, follower)?.applied_index;
        self.lectern.class.cluster.terminate(follower);
        let callers = callers(&self.lectern, runtime, (&[leader], BULK_WRITERS, BULK_WRITERS))?;
        let clients = self.client(leader)?;
        let address = self.lectern.class.cluster.address(leader);
        let until_truncated = async {
            let deadline = Instant::now() + TIMEOUT;
            loop {
                let first = clients.status_of(&address).await?.self_.unwrap_or_default().first_index;
                if first > missed_from + 1 {
                    return Ok(());
                }
                if Instant::now() > deadline {
                    return Err("the log was not cut".into());
                }
                tokio::time::sleep(POLL_INTERVAL).await;
            }
        };
        let load = load::run(callers, Workload::Write, ("missed", Duration::ZERO), &[], until_truncated);
        let (_, truncated): (_, BenchResult<()>) = runtime.block_on(load)?;
        truncated?;
        self.catch_up = self.start(runtime, leader, follower)?;
        Ok(())
    }

    /// Starts a node and returns how long the node takes to reach the leader's current commit index.
    fn start(&mut self, runtime: &Runtime, leader: u32, node: u32) -> BenchResult<Duration> {
        let committed = self.status(runtime, leader)?.commit_index;
        let began = Instant::now();
        self.lectern.class.cluster.start_node(node);
        wait::until("the node to catch up", TIMEOUT, || {
            (self.status(runtime, node).ok()?.applied_index >= committed).then_some(())
        });
        Ok(began.elapsed())
    }

    fn client(&self, node: u32) -> BenchResult<Client> {
        Ok(Client::connect(ClientOptions::new([self.lectern.class.cluster.address(node)]))?)
    }

    fn status(&self, runtime: &Runtime, node: u32) -> BenchResult<v1::NodeStatus> {
        let address = self.lectern.class.cluster.address(node);
        let response = runtime.block_on(self.client(node)?.status_of(&address))?;
        response.self_.ok_or_else(|| "a node says nothing of itself".into())
    }

    fn report(&self) {
        let load = |name: &str, stats: &Stats| print_line(&load_line(name, &self.objects.to_string(), stats));
        load("write", &self.writes);
        for (name, reads) in ["read", "read_follower", "read_follower"].iter().zip(&self.reads) {
            load(name, reads);
        }
        load("write_compacting", &self.compacting);
        let syncs = format_number(self.syncs.percentile_ms(99.9));
        print_line(&format!(
            "{} submissions: {} compactions meanwhile (p99.9 of the disk's own syncs: {syncs} ms), {:.1} bytes written for each \
             byte of text by all nodes together; a node is back after {} s, and has caught up by a snapshot after {} s",
            self.objects,
            self.compactions,
            self.write_amplification,
            format_number(Some(self.restart.as_secs_f64())),
            format_number(Some(self.catch_up.as_secs_f64())),
        ));
    }
}

#[allow(clippy::cast_precision_loss, reason = "bytes of a disk are far below 2^52")]
fn float(bytes: u64) -> f64 {
    bytes as f64
}

/// Returns the total size of the files in a folder, including its subfolders.
fn dir_size(folder: &Path) -> BenchResult<u64> {
    let mut sum = 0;
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        sum += if entry.file_type()?.is_dir() { dir_size(&entry.path())? } else { entry.metadata()?.len() };
    }
    Ok(sum)
}
