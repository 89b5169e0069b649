//! Runs every fuzz target on its seed files and on random mutations of them.

use std::fs;
use std::path::Path;

use lectern_fuzz::{TARGETS, target};
use proptest::prelude::*;
use proptest::test_runner::TestRunner;

/// Reads the seed files of a target.
fn seeds(name: &str) -> Vec<Vec<u8>> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("seeds").join(name);
    let files = fs::read_dir(&folder).map(|entries| entries.map(|entry| fs::read(entry.unwrap().path()).unwrap()));
    files.map(Iterator::collect).unwrap_or_default()
}

#[test]
fn no_target_fails_on_seeds_or_mutations() {
    for (name, run) in TARGETS {
        let seeds = seeds(name);
        for seed in &seeds {
            run(seed);
        }
        let text = prop_oneof![any::<Vec<u8>>(), any::<String>().prop_map(String::into_bytes)];
        let mutation = (any::<prop::sample::Index>(), any::<prop::sample::Index>(), 0_usize..8, text);
        let config = ProptestConfig { cases: 256, failure_persistence: None, ..ProptestConfig::default() };
        let result = TestRunner::new(config).run(&mutation, |(which, at, removed, inserted)| {
            let mut bytes = if seeds.is_empty() { Vec::new() } else { which.get(&seeds).clone() };
            let at = at.index(bytes.len() + 1);
            let end = (at + removed).min(bytes.len());
            bytes.splice(at..end, inserted);
            run(&bytes);
            Ok(())
        });
        result.unwrap_or_else(|error| panic!("{name}: {error}"));
    }
}

#[test]
fn each_target_has_libfuzzer_binary() {
    let programs = Path::new(env!("CARGO_MANIFEST_DIR")).join("libfuzzer/fuzz_targets");
    let mut binary_names: Vec<String> = fs::read_dir(programs)
        .unwrap()
        .map(|entry| entry.unwrap().path().file_stem().unwrap().to_str().unwrap().to_owned())
        .collect();
    binary_names.sort();
    assert_eq!(binary_names, TARGETS.map(|(name, _)| name));
    assert_eq!(TARGETS.map(|(name, run)| (name, run as usize)), TARGETS.map(|(name, _)| (name, target(name) as usize)));
}
