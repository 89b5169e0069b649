//! Runs simulator seeds in parallel, on either the LMS state machine or a simple ledger. Shared by the tests and the
//! `simulate` example.

#![allow(dead_code, reason = "the tests and the example use different parts of this module")]

mod lms;

use std::{
    fs,
    panic::{self, PanicHookInfo},
    sync::Mutex,
    thread,
    time::{Duration, Instant},
};

use lectern_raft::Failpoint;
use lectern_raft_sim::{Counters, Ledger, Machine as _, Options, ROSTER_OP_KINDS, Report, Violation, run};

pub use lms::Lms;

/// One out of every `LEDGER_EVERY` seeds uses the ledger state machine, which runs faster and for more ticks. The rest
/// use the LMS.
const LEDGER_EVERY: u64 = 4;
/// No more seeds are started once this many have failed.
const MAX_VIOLATIONS: usize = 5;
/// A run of at least this many seeds must cover every kind of fault.
pub const FULL_COVERAGE_SEEDS: u64 = 4_000;
/// Kernel clock ticks per second, the unit of CPU times in `/proc`.
const KERNEL_TICKS: f64 = 100.0;

/// Runs the simulation for one seed. The seed also selects the state machine.
pub fn run_seed(seed: u64, options: &Options) -> Result<Report, Violation> {
    if is_ledger(seed) { run::<Ledger>(seed, options) } else { run::<Lms>(seed, options) }
}

/// Returns the name of the state machine that `seed` selects.
pub fn machine_name(seed: u64) -> &'static str {
    if is_ledger(seed) { "a ledger" } else { "the domain" }
}

fn is_ledger(seed: u64) -> bool {
    seed % LEDGER_EVERY == LEDGER_EVERY - 1
}

/// The combined results of running many seeds.
#[derive(Default)]
pub struct Summary {
    pub seeds: u64,
    pub counters: Counters,
    pub violations: Vec<Violation>,
    /// Seeds whose runs had too few steps or faults to be a useful test.
    pub too_easy: Vec<u64>,
    pub took: Duration,
    /// The CPU time used, if the operating system reports it.
    pub cpu: Option<Duration>,
}

impl Summary {
    /// Returns the expected events that did not occur in any run.
    pub fn missing(&self) -> Vec<String> {
        let kinds: Vec<&'static str> = Lms::kinds().into_iter().chain(Ledger::kinds()).chain(ROSTER_OP_KINDS).collect();
        self.counters.missing(Failpoint::ALL, &kinds)
    }

    /// Returns the average CPU time per seed, in milliseconds.
    pub fn cpu_ms_per_seed(&self) -> Option<f64> {
        self.cpu.map(|cpu| cpu.as_secs_f64() * 1_000.0 / to_f64(self.seeds.max(1)))
    }

    /// Formats the counters, one per line.
    pub fn table(&self) -> String {
        let line = |(name, count): &(String, u64)| format!("{count:>12} {name}\n");
        self.counters.table().iter().map(line).collect::<Vec<_>>().concat()
    }
}

#[allow(clippy::cast_precision_loss, reason = "only used for display")]
fn to_f64(count: u64) -> f64 {
    count as f64
}

/// Uses `threads` threads to run every seed that `next` yields.
pub fn run_seeds(next: impl FnMut() -> Option<u64> + Send, threads: usize, options: &Options) -> Summary {
    let (start, cpu) = (Instant::now(), cpu_time());
    let (next, summary) = (Mutex::new(next), Mutex::new(Summary::default()));
    let should_stop = || summary.lock().expect("the lock is not poisoned").violations.len() >= MAX_VIOLATIONS;
    let next_seed = || if should_stop() { None } else { (next.lock().expect("the lock is not poisoned"))() };
    thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(|| {
                while let Some(seed) = next_seed() {
                    let result = run_seed(seed, options);
                    let mut summary = summary.lock().expect("the lock is not poisoned");
                    summary.seeds += 1;
                    match result {
                        Ok(report) => {
                            summary.counters.add(&report.counters);
                            if report.counters.steps < 2_000 || report.counters.faults < 3 {
                                summary.too_easy.push(seed);
                            }
                        }
                        Err(violation) => summary.violations.push(violation),
                    }
                }
            });
        }
    });
    let mut summary = summary.into_inner().expect("the lock is not poisoned");
    summary.violations.sort_by_key(|violation| violation.seed);
    summary.took = start.elapsed();
    summary.cpu = cpu.zip(cpu_time()).map(|(before, after)| after.saturating_sub(before));
    summary
}

/// Returns the number of available CPU cores, or 1 if it is unknown.
pub fn cores() -> usize {
    thread::available_parallelism().map_or(1, Into::into)
}

/// Suppresses panic output from the unnamed worker threads. A run that panics is already reported as a violation with
/// the panic message.
pub fn silence_panics() {
    let default_hook = panic::take_hook();
    panic::set_hook(Box::new(move |info: &PanicHookInfo<'_>| {
        if thread::current().name().is_some() {
            default_hook(info);
        }
    }));
}

/// Returns the CPU time that this process has used so far.
fn cpu_time() -> Option<Duration> {
    let stat = fs::read_to_string("/proc/self/stat").ok()?;
    let after_name = stat.rsplit_once(')')?.1;
    let ticks = |at: usize| after_name.split_whitespace().nth(at)?.parse::<f64>().ok();
    Some(Duration::from_secs_f64((ticks(11)? + ticks(12)?) / KERNEL_TICKS))
}
