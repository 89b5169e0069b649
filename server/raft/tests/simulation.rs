//! Runs simulated clusters with injected faults. `LECTERN_SIM_SEEDS` sets the number of runs.
//!
//! A failure prints its seed. Replay it with `cargo run --profile tune -p lectern-raft --example simulate -- --seed N`.

#[path = "../lab/mod.rs"]
mod lab;

use std::env;

use lab::{FULL_COVERAGE_SEEDS, cores, run_seed, run_seeds};
use lectern_raft_sim::{GrayFailure, Ledger, Options, run};

/// The default number of simulated clusters. `scripts/test --all` simulates 500, and `--long` 5,000.
const DEFAULT_SEEDS: u64 = 10;
/// Enough runs with upgrades to meet every kind of cluster.
const UPGRADE_SEEDS: u64 = 16;

fn seed_count() -> u64 {
    env::var("LECTERN_SIM_SEEDS").map_or(DEFAULT_SEEDS, |count| count.parse().expect("LECTERN_SIM_SEEDS is a number"))
}

#[test]
fn cluster_stays_safe_and_recovers_from_faults() {
    let count = seed_count();
    let mut seeds = 0..count;
    let summary = run_seeds(|| seeds.next(), cores(), &Options::default());
    let table = summary.table();
    let cpu = summary.cpu_ms_per_seed().unwrap_or_default();
    eprintln!("{table}{count} seeds in {:.1?}, {cpu:.0} ms of processor time each", summary.took);
    let first = summary.violations.first().map(|violation| {
        let replay = "cargo run --profile tune -p lectern-raft --example simulate -- --seed";
        format!("{violation}\nreplay it with: {replay} {}", violation.seed)
    });
    assert!(first.is_none(), "{}", first.unwrap_or_default());
    assert!(summary.too_easy.is_empty(), "fewer than 2,000 steps or 3 faults: seeds {:?}", summary.too_easy);
    if count >= FULL_COVERAGE_SEEDS {
        assert!(summary.missing().is_empty(), "no run met these: {:?}\n{table}", summary.missing());
    }
}

/// Only a third of the random runs have upgrades, so a few of them would miss the rarer kinds of cluster.
#[test]
fn clusters_of_every_size_convert_under_faults() {
    let mut seeds = 0..seed_count().max(UPGRADE_SEEDS);
    let options = Options { always_upgrades: true, ..Options::default() };
    let summary = run_seeds(|| seeds.next(), cores(), &options);
    assert_eq!(summary.violations.first(), None);

    let counters = &summary.counters;
    let met = [
        ("one node", counters.runs_of_one),
        ("three nodes", counters.runs_of_three),
        ("five nodes", counters.runs_of_five),
        ("a join", counters.joins),
        ("a spare that takes a vote", counters.swaps),
        ("an absent node", counters.late_upgrades),
        ("a rollback", counters.rollbacks),
        ("an abandoned conversion", counters.conversions_abandoned),
    ];
    for (situation, count) in met {
        assert!(count > 0, "no run had {situation}");
    }
}

/// A few random runs meet only some of the gray failures, so each is also played alone.
#[test]
fn writes_resume_and_elections_stay_bounded_in_gray_failures() {
    for failure in GrayFailure::ALL {
        let options = Options { gray_failure: Some(*failure), ..Options::default() };
        for seed in 0..(seed_count() / 10).max(2) {
            assert_eq!(run::<Ledger>(seed, &options).err(), None);
        }
    }
}

/// These seeds draw a shared clock fault before the first command, when no cluster could detect it.
#[test]
fn shared_clock_fault_is_not_injected_before_first_timestamp() {
    for seed in [1_798_395_475, 1_798_401_547] {
        assert_eq!(run_seed(seed, &Options::default()).err(), None);
    }
}

#[test]
fn simulation_is_deterministic() {
    let options = Options { ticks: 600, ..Options::default() };
    for seed in 0..8 {
        assert_eq!(run_seed(seed, &options), run_seed(seed, &options));
    }
}
