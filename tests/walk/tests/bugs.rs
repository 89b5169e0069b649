//! Each promise has a seeded bug that breaks it, so no check can quietly stop working.

use std::process::Command;

/// Asserts that one of the first walks from `seed` finds `bug`, and reports it as `problem`.
#[track_caller]
fn assert_found(bug: &str, seed: &str, problem: &str) {
    let mut walk = Command::new(env!("CARGO_BIN_EXE_lectern-walk"));
    let output = walk.args(["--bug", bug, "--seed", seed, "--walks", "48"]).output().unwrap();

    let report = String::from_utf8_lossy(&output.stdout);
    let failure = report.lines().find(|line| line.starts_with("FAILED")).unwrap_or_default();
    assert!(!output.status.success() && failure.contains(problem), "{report}");
}

#[test]
fn finds_offer_that_the_server_refuses() {
    assert_found("ignores-role", "1", "the app offered what the server refuses");
}

#[test]
fn finds_sentence_with_a_refused_key() {
    assert_found("spells-out-key", "0", "a sentence names the key `a`");
}

#[test]
fn finds_cut_text_without_a_marker() {
    assert_found("hides-markers", "0", "is cut without a marker");
}

#[test]
fn finds_text_whose_end_is_out_of_reach() {
    assert_found("never-scrolls", "0", "no key reaches the end");
}

#[test]
fn finds_esc_that_discards_text() {
    assert_found("never-asks", "0", "`esc` destroyed the typed word");
}

#[test]
fn finds_deletion_without_undo() {
    assert_found("forgets-undo", "0", "destroyed the typed word");
}

#[test]
fn finds_esc_that_goes_too_far() {
    assert_found("goes-back-twice", "0", "Esc doesn't return");
}

#[test]
fn finds_screen_that_waits_forever() {
    assert_found("drops-answers", "0", "the screen still waits");
}

#[test]
fn finds_panic_in_the_background() {
    assert_found("panics", "0", "panicked");
}
