//! Tests the upgrade to a release with the same data format. Today's server plays both releases.
//!
//! `released/conversion.rs` tests a change of the format, and so does `scripts/upgrade-drill --old FILE`.

use lectern_tests::program::bin;
use lectern_tests::upgrade::upgrade;

#[test]
#[ignore = "long drill"]
fn same_format_rolls_without_pause() {
    let report = upgrade(3, &bin("lectern-server"));
    assert!(report.acknowledged >= 500, "{report:?}");
    assert_eq!((report.lost, report.duplicated, report.pauses), (0, 0, 0), "{report:?}");
}
