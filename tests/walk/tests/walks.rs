//! A few fixed walks. `scripts/walk` plays fresh ones.

use std::process::Command;

/// These seeds give each user each size of terminal.
#[test]
fn apps_keep_their_promises() {
    let mut walk = Command::new(env!("CARGO_BIN_EXE_lectern-walk"));
    let output = walk.args(["--seed", "0", "--walks", "24", "--reach", "30"]).output().unwrap();

    let [report, errors] = [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes));
    assert!(output.status.success(), "{errors}{report}");
    assert!(report.ends_with("24 passed, 0 failed, from seed 0\n"), "{report}");
}
