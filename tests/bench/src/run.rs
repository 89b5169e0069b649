//! Runs the main benchmark. Each load runs on Lectern and etcd alternately. Failover and uploads are measured after the
//! loads.

use std::path::Path;
use std::time::Duration;

use lectern_rpc::v1::cluster_service_client::ClusterServiceClient;
use tokio::runtime::Runtime;
use tonic::transport::Endpoint;

use crate::caller::{Caller, Workload};
use crate::empty::{self, EmptyServer};
use crate::etcd::Etcd;
use crate::lectern::{Lectern, STUDENTS};
use crate::memory::Resident;
use crate::release::Release;
use crate::report::{Comparison, columns, format_number, load_header, load_line};
use crate::stats::{Stats, median, ratio};
use crate::system::{CONNECTIONS, NODES, READY_TIMEOUT, StopSignal, System, callers};
use crate::{BenchResult, load, machine, memory, pause, print_line, store, upload};

/// How long and how large a benchmark run is.
#[derive(Clone, Copy, Debug)]
pub struct RunSize {
    /// How many times each load runs on each system. One such repetition is called a turn.
    turns: u32,
    pub turn_duration: Duration,
    /// How many times the leader is stopped with each signal (SIGKILL and SIGTERM).
    leader_stops: u32,
    /// How much data the nodes hold when their memory use is measured.
    pub state_bytes: u64,
}

impl RunSize {
    /// A short run that takes under ten minutes.
    pub const QUICK: Self =
        Self { turns: 5, turn_duration: Duration::from_secs(2), leader_stops: 3, state_bytes: 200_000_000 };
    /// A full run. The performance targets apply to this size.
    pub const FULL: Self =
        Self { turns: 5, turn_duration: Duration::from_secs(10), leader_stops: 20, state_bytes: 1_000_000_000 };
}

/// The loads, as (name, operation, number of clients, whether clients are spread over all nodes).
const LOADS: [(&str, Workload, usize, bool); 5] = [
    ("write_1", Workload::Write, 1, false),
    ("write_128", Workload::Write, 128, false),
    ("write_512", Workload::Write, 512, false),
    ("read_leader_128", Workload::Read, 128, false),
    ("read_spread_128", Workload::Read, 128, true),
];
/// The name that selects every measurement with a speed target: all loads, the upload and storing 200 MB.
const SPEED: &str = "speed";
const UPLOAD: &str = "upload";
/// The load after which memory use is measured.
const HEAVIEST_LOAD: &str = "write_512";
const EMPTY_CALL_CLIENT_COUNTS: [usize; 2] = [1, 128];
const MB: f64 = 1e6;

/// The results of one load on one system.
struct LoadResults {
    name: &'static str,
    /// The figures of all turns combined.
    figures: Stats,
    /// Successful calls per second, for each turn.
    rates: Vec<Option<f64>>,
}

/// All results of one system (Lectern or etcd).
#[derive(Default)]
struct SystemResults {
    loads: Vec<LoadResults>,
    empty_mb: Option<f64>,
    loaded_mb: Option<f64>,
    kill_ms: Option<f64>,
    term_ms: Option<f64>,
}

/// Runs the measurements that need no large state, or `only` the loads whose names start with it. Prints results along
/// the way, and returns the comparisons.
pub fn measure(
    runtime: &Runtime,
    program: Option<&Path>,
    run_size: RunSize,
    only: Option<&str>,
) -> BenchResult<Vec<Comparison>> {
    let prefix = only.filter(|name| *name != SPEED).unwrap_or_default();
    let names: Vec<_> = LOADS.iter().map(|(load, ..)| *load).chain([UPLOAD, store::NAME]).collect();
    if !names.iter().any(|name| name.starts_with(prefix)) {
        let names = names.join(", ");
        return Err(format!("no load is called {prefix}; there are {names}, {SPEED}, {}", memory::NAME).into());
    }

    let scratch = tempfile::tempdir()?;
    print_line(&format!("disk: {}", describe_sync_latency(scratch.path())?));
    let mut lectern = Lectern::start(runtime)?;
    let mut etcd = program.map(|program| Etcd::start(runtime, program)).transpose()?;
    print_line(&format!(
        "{NODES} nodes of each system; each load over {CONNECTIONS} connections, that of one client over 1; {} turns of {} s",
        run_size.turns,
        run_size.turn_duration.as_secs()
    ));
    let mut results = [SystemResults::default(), SystemResults::default()];
    let mut systems: Vec<&mut dyn System> = vec![&mut lectern];
    if let Some(etcd) = &mut etcd {
        systems.push(etcd);
    }
    for (result, system) in results.iter_mut().zip(&systems) {
        result.empty_mb = Some(Resident::of(&**system).total);
    }

    print_line(&load_header());
    if only.is_none() {
        measure_empty_calls(runtime, run_size)?;
    }
    measure_loads(runtime, &mut systems, &mut results, run_size, prefix)?;
    let mut compared = compare_loads(&results);
    if only.is_none() {
        measure_failover_pauses(runtime, &mut systems, &mut results, run_size)?;
        compared.extend(compare_pauses_and_memory(&results));
    }
    if UPLOAD.starts_with(prefix) {
        compared.extend(measure_uploads(runtime, &mut lectern, scratch.path(), run_size)?);
    }
    print_line(&format!("disk: {}", describe_sync_latency(scratch.path())?));

    drop((lectern, etcd));
    if store::NAME.starts_with(prefix) {
        compared.push(store::measure(runtime, program, run_size.turns)?);
    }
    Ok(compared)
}

/// Uploads one file per turn. Before each upload, small writes run alone for a while to provide a baseline.
fn measure_uploads(
    runtime: &Runtime,
    lectern: &mut Lectern,
    scratch: &Path,
    run_size: RunSize,
) -> BenchResult<Vec<Comparison>> {
    let (mut latencies, mut rates) = (Vec::new(), Vec::new());
    for turn in 0..run_size.turns {
        let measured = upload::measure(lectern, runtime, scratch, run_size.turn_duration * 2, turn)?;
        // Measure the disk's write rate again for each upload, because the rate can change during a run.
        let rate = machine::sequential_rate(scratch)?;
        print_line(&load_line("upload_quiet", "lectern", &measured.baseline));
        print_line(&load_line("upload_meanwhile", "lectern", &measured.loaded));
        print_line(&format!(
            "upload: {:.1} MB/s; the nodes wrote {:.1} bytes for each byte; the disk takes {:.0} MB/s in sequence",
            measured.bytes_per_second / MB,
            measured.write_amplification,
            rate / MB
        ));
        latencies.push((measured.loaded.percentile_ms(99.0), measured.baseline.percentile_ms(99.0)));
        rates.push((Some(measured.bytes_per_second / MB), ratio(Some(rate / MB), Some(measured.write_amplification))));
    }
    Ok(vec![
        Comparison::from_turns("upload_p99", &latencies).other_as_baseline(),
        Comparison::from_turns("upload_rate", &rates).other_as_baseline(),
    ])
}

/// Measures writes and storing on this build, an older release and etcd, in turns. Returns a table of the medians.
pub fn releases(
    runtime: &Runtime,
    releases: &[Release],
    program: Option<&Path>,
    run_size: RunSize,
) -> BenchResult<String> {
    let start = |number: usize, students: usize| -> BenchResult<Box<dyn System>> {
        if let Some(release) = releases.get(number) {
            return Ok(Box::new(Lectern::of_release(runtime, release, students)?));
        }
        Ok(Box::new(Etcd::start(runtime, program.ok_or("there is no etcd")?)?))
    };
    let count = releases.len() + usize::from(program.is_some());
    let mut running: Vec<_> = (0..count).map(|number| start(number, STUDENTS)).collect::<BenchResult<_>>()?;
    let names: Vec<_> = running.iter().map(|system| system.name()).collect();
    let mut results: Vec<_> = (0..count).map(|_| SystemResults::default()).collect();

    print_line(&load_header());
    let mut systems: Vec<&mut dyn System> = Vec::new();
    for system in &mut running {
        systems.push(&mut **system);
    }
    measure_loads(runtime, &mut systems, &mut results, run_size, "write")?;
    drop(running);

    let mut store_rates = vec![Vec::new(); count];
    for _ in 0..run_size.turns {
        for (number, rates) in store_rates.iter_mut().enumerate() {
            rates.push(Some(store::rate(&mut *start(number, 0)?, runtime)?));
        }
    }
    for (result, rates) in results.iter_mut().zip(store_rates) {
        result.loads.push(LoadResults { name: store::NAME, figures: Stats::default(), rates });
    }

    let rate = |load: &LoadResults| median(load.rates.iter().flatten().copied().collect());
    let mut table = Vec::new();
    for (name, result) in names.into_iter().zip(&results) {
        let mut column = vec![("per second (this build ÷ it)", name.to_owned())];
        for (ours, theirs) in results[0].loads.iter().zip(&result.loads) {
            let factor = format_number(ratio(rate(ours), rate(theirs)));
            column.push((ours.name, format!("{} ({factor})", format_number(rate(theirs)))));
        }
        table.push(column);
    }
    Ok(columns(&table))
}

/// Compares the throughput of the two systems for each load, turn by turn.
fn compare_loads([ours, other]: &[SystemResults; 2]) -> Vec<Comparison> {
    let compared = ours.loads.iter().enumerate().map(|(index, load)| {
        let theirs = other.loads.get(index).map_or(&[][..], |load| &load.rates);
        let rate_of = |turn: usize| theirs.get(turn).copied().flatten();
        let turns: Vec<_> = load.rates.iter().enumerate().map(|(turn, rate)| (*rate, rate_of(turn))).collect();
        Comparison::from_turns(load.name, &turns)
    });
    compared.collect()
}

fn compare_pauses_and_memory([ours, other]: &[SystemResults; 2]) -> [Comparison; 4] {
    [
        Comparison::new("pause_kill", ours.kill_ms, other.kill_ms),
        Comparison::new("pause_term", ours.term_ms, other.term_ms),
        Comparison::untargeted("memory_empty", "MB", ours.empty_mb, other.empty_mb),
        Comparison::untargeted("memory_write_512", "MB", ours.loaded_mb, other.loaded_mb),
    ]
}

fn describe_sync_latency(scratch: &Path) -> BenchResult<String> {
    let syncs = machine::sync_latency(scratch)?;
    let (p50, p99) = (syncs.percentile_ms(50.0), syncs.percentile_ms(99.0));
    Ok(format!("4 KiB and fdatasync take {} ms (p50), {} ms (p99)", format_number(p50), format_number(p99)))
}

/// Measures the rate of empty gRPC calls to a single process. This is an upper bound for any server on this machine.
fn measure_empty_calls(runtime: &Runtime, run_size: RunSize) -> BenchResult<()> {
    let server = EmptyServer::start()?;
    let endpoint = Endpoint::from_shared(format!("http://{}", empty::ADDRESS))?;
    for clients in EMPTY_CALL_CLIENT_COUNTS {
        let connections = CONNECTIONS.min(clients);
        let connect = async {
            let mut connected = Vec::new();
            let deadline = tokio::time::Instant::now() + READY_TIMEOUT;
            while connected.len() < connections {
                match endpoint.connect().await {
                    Ok(channel) => connected.push(Caller::Empty(ClusterServiceClient::new(channel))),
                    Err(_) if tokio::time::Instant::now() < deadline => {
                        tokio::time::sleep(Duration::from_millis(10)).await;
                    }
                    Err(error) => return Err(error),
                }
            }
            Ok(connected)
        };
        let connected = runtime.block_on(connect)?;
        let callers = connected.iter().cycle().take(clients).cloned().collect();
        let time = lazy_sleep(run_size.turn_duration);
        let nodes = [server.pid()];
        let (figures, ()) =
            runtime.block_on(load::run(callers, Workload::Read, ("empty", Duration::ZERO), &nodes, time))?;
        print_line(&load_line(&format!("empty_{clients}"), "tonic", &figures));
    }
    Ok(())
}

/// Sleeps for `time`, counted from when the future is first polled. The timer is created that late because Tokio timers
/// can only be created inside a runtime.
async fn lazy_sleep(time: Duration) {
    tokio::time::sleep(time).await;
}

/// Runs the loads whose names start with `prefix` on each system.
fn measure_loads(
    runtime: &Runtime,
    systems: &mut [&mut dyn System],
    results: &mut [SystemResults],
    run_size: RunSize,
    prefix: &str,
) -> BenchResult<()> {
    for (name, work, clients, spread) in LOADS.into_iter().filter(|(name, ..)| name.starts_with(prefix)) {
        for result in results.iter_mut().take(systems.len()) {
            result.loads.push(LoadResults { name, figures: Stats::default(), rates: Vec::new() });
        }
        for turn in 0..run_size.turns {
            // Alternate which system goes first.
            let first = turn as usize % systems.len();
            for next in 0..systems.len() {
                let index = (first + next) % systems.len();
                let (system, result) = (&mut *systems[index], &mut results[index]);
                let leader = system.leader(runtime)?;
                let nodes: Vec<u32> = if spread { (1..=NODES).collect() } else { vec![leader] };
                let callers = callers(system, runtime, (&nodes, clients, CONNECTIONS.min(clients)))?;
                let label = format!("{name}-turn{turn}");
                let (time, processes) = (lazy_sleep(run_size.turn_duration), system.processes());
                let load = load::run(callers, work, (&label, Duration::ZERO), &processes, time);
                let (figures, ()) = runtime.block_on(load)?;
                let sum = result.loads.last_mut().ok_or("a load has figures")?;
                sum.rates.push(figures.per_second());
                sum.figures.merge(&figures);
                sum.figures.add_time_from(&figures);
                if name == HEAVIEST_LOAD {
                    let now = Resident::of(system).total;
                    result.loaded_mb = Some(result.loaded_mb.map_or(now, |before| before.max(now)));
                }
            }
        }
        for (system, result) in systems.iter().zip(results.iter()) {
            if let Some(load) = result.loads.last() {
                print_line(&load_line(name, system.name(), &load.figures));
            }
        }
    }
    Ok(())
}

fn measure_failover_pauses(
    runtime: &Runtime,
    systems: &mut [&mut dyn System],
    results: &mut [SystemResults],
    run_size: RunSize,
) -> BenchResult<()> {
    for (name, signal) in [("pause_kill", StopSignal::Kill), ("pause_term", StopSignal::Term)] {
        let mut pauses: Vec<Vec<pause::Pause>> = systems.iter().map(|_| Vec::new()).collect();
        for repetition in 0..run_size.leader_stops {
            for (system, pauses) in systems.iter_mut().zip(&mut pauses) {
                pauses.push(pause::measure_failover(&mut **system, runtime, signal, &format!("{name}{repetition}"))?);
            }
        }
        for ((system, pauses), result) in systems.iter().zip(&pauses).zip(results.iter_mut()) {
            let millis: Vec<f64> = pauses.iter().map(|pause| pause.longest.as_secs_f64() * 1_000.0).collect();
            let longest = millis.iter().copied().fold(0.0, f64::max);
            let shortest = millis.iter().copied().fold(f64::INFINITY, f64::min);
            let median_ms = median(millis);
            print_line(&format!(
                "{name:<18} {:<8} median {} ms of {} ends ({shortest:.0} to {longest:.0}); attempts made again: {} unknown, {} errors",
                system.name(),
                format_number(median_ms),
                pauses.len(),
                pauses.iter().map(|pause| pause.unknown).sum::<u64>(),
                pauses.iter().map(|pause| pause.errors).sum::<u64>(),
            ));
            if signal == StopSignal::Kill { result.kill_ms = median_ms } else { result.term_ms = median_ms }
        }
    }
    Ok(())
}
