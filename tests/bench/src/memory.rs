//! Measures the memory use of nodes with a large state. The systems run one at a time, and each is created, filled with
//! data and restarted before it is measured.

use std::path::Path;
use std::time::Duration;

use tokio::runtime::Runtime;

use crate::caller::Workload;
use crate::etcd::Etcd;
use crate::lectern::{FILE_BYTES, Lectern};
use crate::report::Comparison;
use crate::run::RunSize;
use crate::system::{CONNECTIONS, NODES, StopSignal, System, callers};
use crate::{BenchResult, load, machine, print_line};

/// The name that selects this benchmark in `--only`.
pub const NAME: &str = "memory";
/// The names of the report's two rows: memory use after a restart, and memory use after a period of small writes.
const ROWS: [&str; 2] = ["memory_idle", "memory_load"];
/// The number of clients. The `write_128` load uses the same number.
const CLIENTS: usize = 128;
/// The number of small writes that follow the large values. etcd keeps its log in memory until the next snapshot, and
/// takes a snapshot after this many entries. Without the small writes, etcd's nodes would hold every large value twice:
/// in the database and in the log.
const SMALL_WRITES: u64 = 100_000;
/// The bytes of memory needed per byte of state while etcd is being filled, summed over all nodes. The figure includes
/// the in-memory log and uncollected garbage.
const MEMORY_PER_STATE_BYTE: u64 = 10;
/// The wait between a restart and the measurement, since allocators hold on to freed memory for a while.
const SETTLE_TIME: Duration = Duration::from_secs(15);
const MB: f64 = 1e6;

/// The average resident memory per node, in MB.
#[derive(Clone, Copy, Debug)]
pub struct Resident {
    pub total: f64,
    anonymous: f64,
    file_backed: f64,
}

impl Resident {
    /// Measures the current memory use of a system's nodes.
    #[allow(clippy::cast_precision_loss, reason = "the value is only displayed")]
    pub fn of(system: &dyn System) -> Self {
        let nodes = system.processes();
        let mean = |bytes: fn(u32) -> u64| {
            nodes.iter().map(|process| bytes(*process)).sum::<u64>() as f64 / MB / nodes.len().max(1) as f64
        };
        Self {
            total: mean(machine::resident_bytes),
            anonymous: mean(machine::anonymous_bytes),
            file_backed: mean(machine::mapped_bytes),
        }
    }
}

/// Measures each system in turn, printing progress. Returns the comparisons for the report.
pub fn measure(runtime: &Runtime, etcd: Option<&Path>, extent: RunSize) -> BenchResult<Vec<Comparison>> {
    let bytes = state_size_for_memory(extent.state_bytes, machine::available_bytes());
    let ours = measure_system(&mut Lectern::start(runtime)?, runtime, (bytes, extent.turn_duration))?;
    let other = etcd
        .map(|program| measure_system(&mut Etcd::start(runtime, program)?, runtime, (bytes, extent.turn_duration)))
        .transpose()?;
    Ok(compare(ours, other, bytes))
}

/// Reduces the wanted state size until the state fits in the available memory. The result is a multiple of
/// `FILE_BYTES`, and is at least `FILE_BYTES`.
fn state_size_for_memory(wanted: u64, available: u64) -> u64 {
    let file = u64::from(FILE_BYTES);
    (available / MEMORY_PER_STATE_BYTE / file * file).clamp(file, wanted)
}

fn compare(ours: [Resident; 2], other: Option<[Resident; 2]>, bytes: u64) -> Vec<Comparison> {
    let note = format!("with {} MB of state", bytes / 1_000_000);
    let row = |(at, name): (usize, &&str)| {
        Comparison::new(name, Some(ours[at].total), other.map(|other| other[at].total)).with_note(&note)
    };
    ROWS.iter().enumerate().map(row).collect()
}

/// Fills a system with `bytes` of state and restarts its nodes. Returns the nodes' memory use when idle and after a
/// period of writes.
fn measure_system(
    system: &mut dyn System,
    runtime: &Runtime,
    (bytes, turn): (u64, Duration),
) -> BenchResult<[Resident; 2]> {
    let filled = system.fill(runtime, bytes)?.as_secs();
    let mut writes = 0;
    while writes < SMALL_WRITES {
        writes += write(system, runtime, &format!("after{writes}"), turn)?;
    }
    let name = system.name();
    print_line(&format!("{NAME:<18} {name:<8} {} MB in {filled} s, then {writes} small writes", bytes / 1_000_000));
    for node in 1..=NODES {
        system.stop_node(node, StopSignal::Term)?;
        system.restore(runtime)?;
    }
    std::thread::sleep(SETTLE_TIME);
    let idle = Resident::of(system);
    write(system, runtime, "load", turn)?;
    let usage = [idle, Resident::of(system)];
    for (row, Resident { total, anonymous, file_backed }) in ROWS.iter().zip(usage) {
        print_line(&format!(
            "{row:<18} {name:<8} {total:.0} MB a node: {anonymous:.0} MB anonymous, {file_backed:.0} MB of files"
        ));
    }
    Ok(usage)
}

/// Runs one turn of small writes and returns the number acknowledged.
fn write(system: &mut dyn System, runtime: &Runtime, label: &str, turn: Duration) -> BenchResult<u64> {
    let leader = system.leader(runtime)?;
    let callers = callers(system, runtime, (&[leader], CLIENTS, CONNECTIONS))?;
    let time = async { tokio::time::sleep(turn).await };
    let (stats, ()) = runtime.block_on(load::run(callers, Workload::Write, (label, Duration::ZERO), &[], time))?;
    match stats.count() {
        0 => Err(format!("{} took no write within {} s", system.name(), turn.as_secs()).into()),
        count => Ok(count),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GB: u64 = 1_000_000_000;

    #[test]
    fn state_size_shrinks_to_fit_memory() {
        assert_eq!([state_size_for_memory(GB, 24 * GB), state_size_for_memory(GB, 10 * GB)], [GB; 2]);
        assert_eq!(state_size_for_memory(GB, 8 * GB - 1), 700_000_000);
        assert_eq!(state_size_for_memory(GB, 0), 100_000_000);
    }

    /// Also checks that each row of the report has a note with the state size.
    #[test]
    fn compares_total_resident_memory() {
        let usage = |total| [Resident { total, anonymous: total, file_backed: 0.0 }; 2];
        let rows = compare(usage(100.0), Some(usage(400.0)), 200_000_000);
        let wanted = ROWS.map(|name| Comparison::new(name, Some(100.0), Some(400.0)).with_note("with 200 MB of state"));
        assert_eq!(rows, wanted);
        assert!(rows.iter().all(|row| row.met() == Some(true)));
        assert!(compare(usage(100.0), None, GB).iter().all(|row| row.met().is_none()));
    }
}
