//! Adds the compared values to Vitest's failures.
//!
//! The tests' names come from its JSON report, which leaves the values out. Only its JUnit report has them. See
//! <https://vitest.dev/guide/reporters#combining-reporters>.

use std::collections::{BTreeMap, VecDeque};

use crate::contracts::reports::junit;
use crate::outcome::results::{Status, Test};

/// The JUnit report. With its usual extension, it would be read as a second list of tests.
const REPORT: &str = "vitest.junit";

/// Replaces each failure's message with the fuller one, if `files` has the JUnit report.
pub(super) fn add_values(tests: &mut [Test], files: &[(String, String)]) {
    let Some((_, xml)) = files.iter().find(|(name, _)| name == REPORT) else { return };

    let mut messages: BTreeMap<(String, String), VecDeque<String>> = BTreeMap::new();
    for test in junit(xml).unwrap_or_default().into_iter().filter(is_failure) {
        messages.entry(identify(&test)).or_default().push_back(test.output);
    }

    for test in tests.iter_mut().filter(|test| is_failure(test)) {
        let message = messages.get_mut(&identify(test)).and_then(VecDeque::pop_front);
        if let Some(message) = message.filter(|message| !message.trim().is_empty()) {
            test.output = message;
        }
    }
}

fn is_failure(test: &Test) -> bool {
    test.status == Status::Failed && !test.is_skipped
}

/// Returns a test's file and its name, as the JUnit report spells it.
fn identify(test: &Test) -> (String, String) {
    (test.suite.clone(), test.name.replace("::", " > "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failure_gets_only_its_own_values() {
        let case = |file: &str, value: &str| {
            format!(r#"<testcase classname="{file}" name="trips &gt; back"><failure>+ {value}</failure></testcase>"#)
        };
        let xml = format!("<testsuite>{}{}</testsuite>", case("hidden.test.js", "secret"), case("a.test.js", "Porto"));
        let failed = |name: &str| Test { suite: "a.test.js".into(), ..Test::new(name, 1, Status::Failed, "short") };
        let mut tests = [failed("trips::back"), failed("trips::forth")];

        add_values(&mut tests, &[(REPORT.into(), xml)]);

        assert_eq!((tests[0].name.as_str(), tests[0].output.trim()), ("trips::back", "+ Porto"));
        assert_eq!(tests[1].output, "short");
    }
}
