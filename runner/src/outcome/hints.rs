//! Adds the instructor's hints to failed tests. Bundles of every format define their hints in `hints.toml`.
//!
//! A hint becomes the first line of the test's output. It therefore has the same visibility as the test, and clients of
//! every release can show it.

use std::collections::BTreeMap;

use lectern_diagnosis::HINT_PREFIX;

use crate::outcome::results::{Status, Test};

pub(crate) const HINTS_FILE: &str = "hints.toml";
const MAX_HINT_CHARS: usize = 1_000;

/// Hints by test name. A name such as `sort*` matches all tests whose names start with `sort`.
#[derive(Clone, Debug, Default)]
pub(crate) struct Hints(BTreeMap<String, String>);

impl Hints {
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        let hints: BTreeMap<String, String> = toml::from_str(text)
            .map_err(|error| format!("{HINTS_FILE} needs lines like \"test name\" = \"hint\": {error}"))?;
        match hints.iter().find(|(_, hint)| hint.chars().count() > MAX_HINT_CHARS) {
            Some((name, _)) => Err(format!("{HINTS_FILE}: the hint for `{name}` is over {MAX_HINT_CHARS} characters")),
            None => Ok(Self(hints)),
        }
    }

    /// Adds a hint to each failed test. An exact name match wins, followed by the longest matching pattern.
    pub(crate) fn add_to(&self, tests: &mut [Test]) {
        for test in tests.iter_mut().filter(|test| test.status == Status::Failed) {
            let matching = self.0.iter().filter(|(pattern, _)| test.matches(pattern));
            let hint = self.0.get(&test.name).or(matching.max_by_key(|(name, _)| name.len()).map(|(_, hint)| hint));
            if let Some(hint) = hint.filter(|hint| !hint.trim().is_empty()) {
                let hint = hint.split_whitespace().collect::<Vec<_>>().join(" ");
                test.output = format!("{HINT_PREFIX}{hint}\n{}", test.output);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use lectern_diagnosis::split_hint;

    use super::*;

    #[test]
    fn failed_tests_get_most_specific_hint() {
        let hints = Hints::parse("'*' = 'Any.'\n'sum*' = 'Sums.'\n'sum: zero' = '''Think of\n0.'''").unwrap();
        let mut tests = ["sum: zero", "sum: one", "max"].map(|name| Test::new(name, 1, Status::Failed, "out")).to_vec();
        tests.push(Test::new("sum: two", 1, Status::Passed, "out"));
        hints.add_to(&mut tests);
        let found: Vec<_> = tests.iter().map(|test| split_hint(&test.output)).collect();
        assert_eq!(found, [Some("Think of 0."), Some("Sums."), Some("Any."), None].map(|hint| (hint, "out")));
    }

    #[test]
    fn rejects_hint_that_is_not_a_string() {
        assert!(Hints::parse("sum = 3").unwrap_err().contains("\"test name\" = \"hint\""));
    }
}
