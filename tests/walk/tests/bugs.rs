//! Each promise has a seeded bug that breaks it, so no check can quietly stop working.

use std::process::Command;

use clap::ValueEnum as _;
use lectern_walk::Bug;

#[test]
fn walks_find_every_seeded_bug() {
    for bug in Bug::value_variants() {
        let value = bug.to_possible_value().unwrap();
        let mut walk = Command::new(env!("CARGO_BIN_EXE_lectern-walk"));
        let output = walk.args(["--bug", value.get_name(), "--seed", "0", "--walks", "48"]).output().unwrap();

        let report = String::from_utf8_lossy(&output.stdout);
        assert!(!output.status.success() && report.ends_with("found the seeded bug.\n"), "{bug:?}:\n{report}");
    }
}
