//! Documents that were damaged on purpose: each has pages or is refused, and none harms its reader.

use std::path::Path;

use crate::odd::Tally;

#[test]
fn no_damaged_document_harms_its_reader() {
    let mut tally = Tally::default();
    tally.take_changed_samples(Path::new(env!("CARGO_BIN_EXE_lectern-extract")));
    assert!(tally.harm.is_empty(), "{:#?}", tally.harm);
    assert!(tally.read > 0 && tally.refused > 0, "the changes are neither harmless nor hopeless: {tally:?}");
}

#[test]
fn harm_is_counted() {
    let mut tally = Tally::default();
    tally.take(Path::new("/nonexistent/lectern-extract"), Path::new("any.pdf"), "any");
    assert_eq!((tally.harm.len(), tally.read, tally.refused), (1, 0, 0));
}
