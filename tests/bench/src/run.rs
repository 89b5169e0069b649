//! One run: every load on either system in turn, then what has a shape of its own.

use std::path::Path;
use std::time::Duration;

use lectern_rpc::v1::cluster_service_client::ClusterServiceClient;
use tokio::runtime::Runtime;
use tonic::transport::Endpoint;

use crate::caller::{Caller, Work};
use crate::empty::{self, EmptyServer};
use crate::etcd::Etcd;
use crate::figures::{Figures, median, ratio};
use crate::lectern::Lectern;
use crate::memory::Resident;
use crate::report::{Comparison, load_head, load_line, shown};
use crate::system::{CONNECTIONS, End, NODES, PATIENCE, System, callers};
use crate::{Outcome, load, machine, memory, pause, say, upload};

/// The extent of a measurement.
#[derive(Clone, Copy, Debug)]
pub struct Extent {
    /// Turns of each load on each system.
    turns: u32,
    /// The duration of one turn.
    pub turn: Duration,
    /// Ends of a leader, by each signal.
    ends: u32,
    /// The size of the state of nodes whose memory is measured.
    pub state_bytes: u64,
}

impl Extent {
    /// Under ten minutes.
    pub const QUICK: Self = Self { turns: 5, turn: Duration::from_secs(2), ends: 3, state_bytes: 200_000_000 };
    /// The extent for which the targets are set.
    pub const FULL: Self = Self { turns: 5, turn: Duration::from_secs(10), ends: 20, state_bytes: 1_000_000_000 };
}

/// A load: its name, what is done, by how many, and whether over all nodes.
const LOADS: [(&str, Work, usize, bool); 5] = [
    ("write_1", Work::Write, 1, false),
    ("write_128", Work::Write, 128, false),
    ("write_512", Work::Write, 512, false),
    ("read_leader_128", Work::Read, 128, false),
    ("read_spread_128", Work::Read, 128, true),
];
/// All loads, and the upload: what has a target of speed.
const SPEED: &str = "speed";
const UPLOAD: &str = "upload";
/// After this load memory is looked at.
const HEAVIEST: &str = "write_512";
const EMPTY_CLIENTS: [usize; 2] = [1, 128];
const MB: f64 = 1e6;

/// One load on one system.
struct Load {
    name: &'static str,
    /// Of all turns.
    figures: Figures,
    /// Answered calls a second, of each turn.
    rates: Vec<Option<f64>>,
}

/// The results of one system.
#[derive(Default)]
struct Side {
    loads: Vec<Load>,
    empty_mb: Option<f64>,
    loaded_mb: Option<f64>,
    kill_ms: Option<f64>,
    term_ms: Option<f64>,
}

/// Measures all that needs no large state, printing as it goes; what is compared comes back.
pub fn all(runtime: &Runtime, etcd: Option<&Path>, extent: Extent) -> Outcome<Vec<Comparison>> {
    let scratch = tempfile::tempdir()?;
    say(&format!("disk: {}", disk(scratch.path())?));
    let mut lectern = Lectern::start(runtime)?;
    let mut etcd = etcd.map(|program| Etcd::start(runtime, program)).transpose()?;
    say(&format!(
        "{NODES} nodes of each system; each load over {CONNECTIONS} connections, that of one client over 1; {} turns of {} s",
        extent.turns,
        extent.turn.as_secs()
    ));
    let mut sides = vec![Side::default(), Side::default()];
    let mut systems: Vec<&mut dyn System> = vec![&mut lectern];
    if let Some(etcd) = &mut etcd {
        systems.push(etcd);
    }
    for (side, system) in sides.iter_mut().zip(&systems) {
        side.empty_mb = Some(Resident::of(&**system).all);
    }
    say(&load_head());
    ceiling(runtime, extent)?;
    loads(runtime, &mut systems, &mut sides, extent, "")?;
    pauses(runtime, &mut systems, &mut sides, extent)?;
    let uploads = uploads(runtime, &mut lectern, scratch.path(), extent)?;
    say(&format!("disk: {}", disk(scratch.path())?));
    let mut compared = compare_loads(&sides);
    compared.extend(compare(&sides[0], &sides[1]));
    compared.extend(uploads);
    Ok(compared)
}

/// Uploads a file in each turn, with a quiet time before it.
fn uploads(runtime: &Runtime, lectern: &mut Lectern, scratch: &Path, extent: Extent) -> Outcome<Vec<Comparison>> {
    let (mut latencies, mut rates) = (Vec::new(), Vec::new());
    for turn in 0..extent.turns {
        let seen = upload::measure(lectern, runtime, scratch, extent.turn * 2, turn)?;
        // The disk's rate is taken beside the upload: it may change within a run.
        let rate = machine::sequential_rate(scratch)?;
        say(&load_line("upload_quiet", "lectern", &seen.quiet));
        say(&load_line("upload_meanwhile", "lectern", &seen.meanwhile));
        say(&format!(
            "upload: {:.1} MB/s; the nodes wrote {:.1} bytes for each byte; the disk takes {:.0} MB/s in sequence",
            seen.bytes_per_second / MB,
            seen.copies,
            rate / MB
        ));
        latencies.push((seen.meanwhile.percentile_ms(99.0), seen.quiet.percentile_ms(99.0)));
        rates.push((Some(seen.bytes_per_second / MB), ratio(Some(rate / MB), Some(seen.copies))));
    }
    Ok(vec![
        Comparison::of_turns("upload_p99", &latencies).by_itself(),
        Comparison::of_turns("upload_rate", &rates).by_itself(),
    ])
}

/// Measures the loads whose names begin with `name`, printing as it goes.
pub fn only(runtime: &Runtime, etcd: Option<&Path>, extent: Extent, name: &str) -> Outcome<Vec<Comparison>> {
    let name = if name == SPEED { "" } else { name };
    if ![UPLOAD].into_iter().chain(LOADS.map(|(load, ..)| load)).any(|load| load.starts_with(name)) {
        let names: Vec<_> = LOADS.iter().map(|(load, ..)| *load).chain([UPLOAD, SPEED, memory::NAME]).collect();
        return Err(format!("no load is called {name}; there are {}", names.join(", ")).into());
    }
    let scratch = tempfile::tempdir()?;
    let mut lectern = Lectern::start(runtime)?;
    let mut etcd = etcd.map(|program| Etcd::start(runtime, program)).transpose()?;
    let mut systems: Vec<&mut dyn System> = vec![&mut lectern];
    if let Some(etcd) = &mut etcd {
        systems.push(etcd);
    }
    say(&load_head());
    let mut sides = [Side::default(), Side::default()];
    loads(runtime, &mut systems, &mut sides, extent, name)?;
    let mut compared = compare_loads(&sides);
    if UPLOAD.starts_with(name) {
        compared.extend(uploads(runtime, &mut lectern, scratch.path(), extent)?);
    }
    Ok(compared)
}

/// Compares each turn on one system with that on the other.
fn compare_loads(sides: &[Side]) -> Vec<Comparison> {
    let [ours, other] = sides else { return Vec::new() };
    let compared = ours.loads.iter().enumerate().map(|(at, load)| {
        let theirs = other.loads.get(at).map_or(&[][..], |load| &load.rates);
        let rate_of = |turn: usize| theirs.get(turn).copied().flatten();
        let turns: Vec<_> = load.rates.iter().enumerate().map(|(turn, rate)| (*rate, rate_of(turn))).collect();
        Comparison::of_turns(load.name, &turns)
    });
    compared.collect()
}

fn compare(ours: &Side, other: &Side) -> [Comparison; 4] {
    [
        Comparison::new("pause_kill", ours.kill_ms, other.kill_ms),
        Comparison::new("pause_term", ours.term_ms, other.term_ms),
        Comparison::untargeted("memory_empty", "MB", ours.empty_mb, other.empty_mb),
        Comparison::untargeted("memory_write_512", "MB", ours.loaded_mb, other.loaded_mb),
    ]
}

fn disk(scratch: &Path) -> Outcome<String> {
    let syncs = machine::sync_latency(scratch)?;
    let (p50, p99) = (syncs.percentile_ms(50.0), syncs.percentile_ms(99.0));
    Ok(format!("4 KiB and fdatasync take {} ms (p50), {} ms (p99)", shown(p50), shown(p99)))
}

/// Measures the rate of empty calls to one process, the most that any server could reach here.
fn ceiling(runtime: &Runtime, extent: Extent) -> Outcome<()> {
    let server = EmptyServer::start()?;
    let endpoint = Endpoint::from_shared(format!("http://{}", empty::ADDRESS))?;
    for clients in EMPTY_CLIENTS {
        let connections = CONNECTIONS.min(clients);
        let connect = async {
            let mut connected = Vec::new();
            let deadline = tokio::time::Instant::now() + PATIENCE;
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
        let time = tokio_sleep(extent.turn);
        let nodes = [server.process()];
        let (figures, ()) =
            runtime.block_on(load::run(callers, Work::Read, ("empty", Duration::ZERO), &nodes, time))?;
        say(&load_line(&format!("empty_{clients}"), "tonic", &figures));
    }
    Ok(())
}

/// A sleep that begins when it is first awaited: timers want a runtime that is there only then.
async fn tokio_sleep(time: Duration) {
    tokio::time::sleep(time).await;
}

/// The loads whose names begin with `only`.
fn loads(
    runtime: &Runtime,
    systems: &mut [&mut dyn System],
    sides: &mut [Side],
    extent: Extent,
    only: &str,
) -> Outcome<()> {
    for (name, work, clients, spread) in LOADS.into_iter().filter(|(name, ..)| name.starts_with(only)) {
        for side in sides.iter_mut().take(systems.len()) {
            side.loads.push(Load { name, figures: Figures::default(), rates: Vec::new() });
        }
        for turn in 0..extent.turns {
            // Each system goes first in every second turn.
            let first = turn as usize % systems.len();
            for next in 0..systems.len() {
                let at = (first + next) % systems.len();
                let (system, side) = (&mut *systems[at], &mut sides[at]);
                let leader = system.leader(runtime)?;
                let nodes: Vec<u32> = if spread { (1..=NODES).collect() } else { vec![leader] };
                let callers = callers(system, runtime, (&nodes, clients, CONNECTIONS.min(clients)))?;
                let label = format!("{name}-turn{turn}");
                let (time, processes) = (tokio_sleep(extent.turn), system.processes());
                let load = load::run(callers, work, (&label, Duration::ZERO), &processes, time);
                let (figures, ()) = runtime.block_on(load)?;
                let sum = side.loads.last_mut().ok_or("a load has figures")?;
                sum.rates.push(figures.per_second());
                sum.figures.join(&figures);
                sum.figures.passed_as(&figures);
                if name == HEAVIEST {
                    let now = Resident::of(system).all;
                    side.loaded_mb = Some(side.loaded_mb.map_or(now, |before| before.max(now)));
                }
            }
        }
        for (system, side) in systems.iter().zip(sides.iter()) {
            if let Some(load) = side.loads.last() {
                say(&load_line(name, system.name(), &load.figures));
            }
        }
    }
    Ok(())
}

fn pauses(runtime: &Runtime, systems: &mut [&mut dyn System], sides: &mut [Side], extent: Extent) -> Outcome<()> {
    for (name, how) in [("pause_kill", End::Kill), ("pause_term", End::Term)] {
        let mut seen: Vec<Vec<pause::Pause>> = systems.iter().map(|_| Vec::new()).collect();
        for end in 0..extent.ends {
            for (system, seen) in systems.iter_mut().zip(&mut seen) {
                seen.push(pause::around(&mut **system, runtime, how, &format!("{name}{end}"))?);
            }
        }
        for ((system, seen), side) in systems.iter().zip(&seen).zip(sides.iter_mut()) {
            let millis: Vec<f64> = seen.iter().map(|pause| pause.longest.as_secs_f64() * 1_000.0).collect();
            let longest = millis.iter().copied().fold(0.0, f64::max);
            let shortest = millis.iter().copied().fold(f64::INFINITY, f64::min);
            let middle = median(millis);
            say(&format!(
                "{name:<18} {:<8} median {} ms of {} ends ({shortest:.0} to {longest:.0}); attempts made again: {} unknown, {} errors",
                system.name(),
                shown(middle),
                seen.len(),
                seen.iter().map(|pause| pause.unknown).sum::<u64>(),
                seen.iter().map(|pause| pause.errors).sum::<u64>(),
            ));
            if how == End::Kill { side.kill_ms = middle } else { side.term_ms = middle }
        }
    }
    Ok(())
}
