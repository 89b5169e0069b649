//! Reports tests that this machine can't run.

use std::io::Write as _;

/// Reports that the current test skips all or part of its work. `scripts/test` uses these reports to count and list the
/// skipped tests.
///
/// Panics if `CI` is set, because a test that CI starts must do all of its work.
pub fn skip(reason: &str) {
    assert!(std::env::var_os("CI").is_none_or(|value| value.is_empty()), "CI must not skip this test: {reason}");
    let thread = std::thread::current();
    let line = format!("SKIPPED {}: {reason}\n", thread.name().unwrap_or("a test"));
    // Write to stderr directly. A skipped test counts as passing, so the test harness would hide the output of
    // `eprintln!`.
    std::io::stderr().write_all(line.as_bytes()).expect("standard error is writable");
}
