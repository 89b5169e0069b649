//! What two runs of the same code have in common.

use std::collections::BTreeSet;

use crate::outcome::results::{Report, Status};

/// A report without its points, and without what varies between runs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Fingerprint {
    /// The names of the tests that passed and are worth something.
    pub passed: BTreeSet<String>,
    /// A digest of what the tests printed.
    output: [u8; 32],
}

impl Fingerprint {
    pub fn of(report: &Report) -> Self {
        let texts = report.tests.iter().map(|test| &test.output).chain([&report.log]);
        let mut digest = blake3::Hasher::new();
        // Durations, addresses and temporary names have digits.
        for word in texts.flat_map(|text| text.split_whitespace()).filter(|word| !word.contains(char::is_numeric)) {
            digest.update(word.as_bytes());
        }

        let passed = report.tests.iter().filter(|test| test.status == Status::Passed && test.score > 0);
        Self { passed: passed.map(|test| test.name.clone()).collect(), output: digest.finalize().into() }
    }
}
