//! Tests that a deliberately corrupted PDF either yields pages or is rejected, and never crashes or hangs the caller.

use std::path::Path;

use crate::odd::Tally;

#[test]
#[ignore = "slow"]
fn extractor_survives_corrupted_pdfs() {
    let mut tally = Tally::default();
    tally.check_mutated_samples(Path::new(env!("CARGO_BIN_EXE_lectern-extract")));
    assert!(tally.failures.is_empty(), "{:#?}", tally.failures);
    assert!(tally.read > 0 && tally.refused > 0, "expected both readable and rejected mutants: {tally:?}");
}

#[test]
fn missing_extractor_program_counts_as_failure() {
    let mut tally = Tally::default();
    tally.check(Path::new("/nonexistent/lectern-extract"), Path::new("any.pdf"), "any");
    assert_eq!((tally.failures.len(), tally.read, tally.refused), (1, 0, 0));
}
