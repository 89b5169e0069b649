//! Runs every fuzz target on its seed files and on random mutations of them.
//!
//! The mutations are the same in every run. For a longer search with new ones, set `LECTERN_FUZZ_SECONDS` to the time per
//! target. `LECTERN_FUZZ_TARGETS` selects targets, separated by commas. Run it with `scripts/test no_target_fails`.

use std::path::Path;
use std::time::Instant;
use std::{env, fs, panic};

use lectern_fuzz::{TARGETS, Target, target};
use proptest::prelude::*;
use proptest::sample::select;
use proptest::strategy::ValueTree as _;
use proptest::test_runner::TestRunner;

use crate::mutation::mutations;

/// The number of mutated inputs per target, unless a time is given.
const CASES: usize = 128;

/// Reads the seed files of a target, and adds the empty input if there are none.
fn seeds(name: &str) -> Vec<Vec<u8>> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("seeds").join(name);
    let files = fs::read_dir(&folder).map(|entries| entries.map(|entry| fs::read(entry.unwrap().path()).unwrap()));
    let mut seeds = files.map_or_else(|_| vec![Vec::new()], Iterator::collect);
    seeds.sort();
    seeds
}

/// Returns the first input on which a target fails.
fn find_failure(name: &str, run: Target, seconds: Option<u64>) -> Option<Vec<u8>> {
    let mut runner = if seconds.is_some() { TestRunner::default() } else { TestRunner::deterministic() };
    let (seeds, started) = (seeds(name), Instant::now());
    let strategy = (select(seeds.clone()), mutations());
    let has_budget = |case: &usize| seconds.map_or(*case < CASES, |seconds| started.elapsed().as_secs() < seconds);
    let mutated = (0..).take_while(has_budget).map(|_| {
        let (mut bytes, mutations) = strategy.new_tree(&mut runner).unwrap().current();
        for mutation in mutations {
            mutation.apply(&mut bytes);
        }
        bytes
    });
    let mut tried = 0;
    let failure = seeds.into_iter().chain(mutated).find(|bytes| {
        tried += 1;
        panic::catch_unwind(|| run(bytes)).is_err()
    });
    eprintln!("{name}: {tried} inputs in {:.1?}", started.elapsed());
    failure
}

#[test]
#[ignore = "slow"]
fn no_target_fails_on_seeds_or_mutations() {
    let seconds = env::var("LECTERN_FUZZ_SECONDS").ok().map(|text| text.parse().expect("a number of seconds"));
    let names = env::var("LECTERN_FUZZ_TARGETS").unwrap_or_else(|_| TARGETS.map(|(name, _)| name).join(","));
    let mut failures = Vec::new();
    for name in names.split(',') {
        let Some(input) = find_failure(name, target(name), seconds) else { continue };
        let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("found-{name}"));
        fs::write(&path, input).unwrap();
        failures.push(path);
    }
    assert!(failures.is_empty(), "targets fail on these inputs: {failures:#?}");
}

#[test]
fn each_target_has_its_own_name() {
    assert!(TARGETS.is_sorted_by(|one, next| one.0 < next.0));
}
