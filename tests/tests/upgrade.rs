//! Tests a rolling upgrade. One server binary plays both the old and the new release, by running with different maximum
//! feature levels.
//!
//! To test an upgrade from a real older binary, run `scripts/upgrade-drill --old FILE`.

use lectern_lms::levels::{FLOOR, NEWEST};
use lectern_tests::upgrade::{Release, upgrade};

/// Upgrades the nodes one at a time under load. Afterwards, the old release must refuse to run on the upgraded state.
#[test]
#[ignore = "long drill"]
fn rolling_upgrade_loses_no_submissions() {
    let release = |level| Release { program: None, max_level: Some(level) };
    let outcome = upgrade(3, &release(FLOOR), &release(NEWEST));
    assert!(outcome.acknowledged >= 200, "{outcome:?}");
    assert_eq!((outcome.lost, outcome.duplicated, outcome.levels), (0, 0, (FLOOR, NEWEST)), "{outcome:?}");
    let downgrade_error = outcome.downgrade_error.expect("the level was raised");
    let expected_levels = [format!("feature level {NEWEST}"), format!("applies up to {FLOOR}")];
    assert!(expected_levels.iter().all(|level| downgrade_error.contains(level)), "{downgrade_error}");
    assert!(downgrade_error.contains("run the release that the other nodes run"), "{downgrade_error}");
}
