//! Reads the lines in which test tools print their results. To support another tool's lines, add a row.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use fancy_regex::Regex;

use super::reading::{Format, Reading};
use super::{POINT, noise, status};
use crate::outcome::results::Test;

/// Only the end of a longer line is searched for a result.
const MAX_LINE_BYTES: usize = 2_000;
/// Matches no line.
const NEVER: &str = r"^\b\B";

/// The regular expressions for one tool. Each captures the test's or suite's `name`.
struct Row {
    format: Format,
    /// Starts a suite.
    suite: &'static str,
    /// Starts a test. The following lines are its output.
    start: &'static str,
    /// Says that the following lines are a test's output.
    output: &'static str,
    /// Ends a test. It captures `passed` or `skipped` unless the test failed, and may capture a `message`.
    result: &'static str,
    /// Ends the running test after its own output, which may look like a result too. The last one counts.
    verdict: &'static str,
    /// Ends the output of the last test.
    end: &'static str,
}

const ROWS: [Row; 4] = [
    // <https://google.github.io/googletest/advanced.html#running-test-programs-advanced-options>
    Row {
        format: Format::GoogleTest,
        suite: NEVER,
        start: r"^\[ RUN      \] (?<name>\S+)",
        output: NEVER,
        result: r"\[ +(?:(?<passed>OK)|(?<skipped>SKIPPED)|FAILED) +\] (?<name>[^\s,]+)(?:, where (?<parameters>.*))? \(\d+ ms\)$",
        verdict: NEVER,
        end: r"^\[-{10}\]|^make(?:\[\d+\])?: ",
    },
    // <https://doc.rust-lang.org/rustc/tests/index.html>
    Row {
        format: Format::Named,
        suite: r"^ +Running (?:unittests )?(?<name>\S+) \(",
        start: r"^test (?<name>\S+)(?: - should panic)? \.\.\. ",
        output: r"^---- (?<name>\S+) stdout ----$",
        result: r"^test (?<name>\S+)(?: - should panic)? \.\.\. (?:(?<passed>ok)|(?<skipped>ignored.*)|FAILED)$",
        verdict: r"(?:(?<passed>ok)|FAILED)$",
        end: r"^(?:failures:$|test result: |error: )",
    },
    // <https://pkg.go.dev/cmd/test2json>
    Row {
        format: Format::Go,
        suite: NEVER,
        start: r"=== RUN +(?<name>\S+)$",
        output: r"=== (?:CONT|NAME|PAUSE) +(?<name>\S+)$",
        result: r"--- (?:(?<passed>PASS)|(?<skipped>SKIP)|FAIL): (?<name>\S+) \([\d.]+s\)$",
        verdict: NEVER,
        end: r"^(?:PASS$|FAIL\b|ok\s|exit status )",
    },
    // <https://github.com/ThrowTheSwitch/Unity/blob/master/docs/UnityGettingStartedGuide.md>
    Row {
        format: Format::Named,
        suite: NEVER,
        start: NEVER,
        output: NEVER,
        result: r"(?<place>[^\s:]+:\d+):(?<name>\w+):(?:(?<passed>PASS)|(?<skipped>IGNORE)|FAIL)(?:: *(?<message>.*))?$",
        verdict: NEVER,
        end: "",
    },
];

static COMPILED: LazyLock<[[Regex; 6]; 4]> = LazyLock::new(|| {
    let compile = |pattern| Regex::new(pattern).expect("the regex is valid");
    ROWS.map(|row| [row.suite, row.start, row.output, row.result, row.verdict, row.end].map(compile))
});

/// Reads `output` in each format.
pub(super) fn read_all(output: &str) -> impl Iterator<Item = Reading> {
    (0..ROWS.len()).map(|index| read(index, output))
}

/// Reads `output` as that of a `GoogleTest` program.
pub(super) fn read_google_test(output: &str) -> Reading {
    read(0, output)
}

/// The tests that have started or ended, in order.
#[derive(Default)]
struct Progress {
    /// Each test, and whether it has a result.
    tests: Vec<(Test, bool)>,
    /// The index of the latest test with each name.
    latest: BTreeMap<String, usize>,
    suite: String,
    /// The test that the next lines belong to.
    current: Option<usize>,
}

impl Progress {
    fn start(&mut self, name: &str) -> usize {
        let test = Test { suite: self.suite.clone(), ..Test::new(name, POINT, status(false), "") };
        self.tests.push((test, false));
        self.latest.insert(name.to_owned(), self.tests.len() - 1);
        self.tests.len() - 1
    }

    fn finish(&mut self, result: &fancy_regex::Captures<str>) {
        let part = |name: &str| result.name(name).map(|group| group.as_str());
        let name = part("name").unwrap_or_default();
        let open = self.latest.get(name).copied().filter(|index| !self.tests[*index].1);
        let index = open.unwrap_or_else(|| self.start(name));

        let (test, has_result) = &mut self.tests[index];
        *has_result = true;
        test.is_skipped = part("skipped").is_some();
        if part("passed").is_some() {
            test.status = status(true);
            test.score = POINT;
        }
        if let (Some(place), Some(message)) = (part("place"), part("message")) {
            test.output = format!("{place}: {message}");
        }
        if let Some(parameters) = part("parameters") {
            test.output.extend([parameters, "\n"]);
        }

        // Go prints a panic after the results of a subtest and of its parents.
        let is_failed_child = |current: &usize| {
            let (child, _) = &self.tests[*current];
            child.score == 0 && child.name.strip_prefix(name).is_some_and(|rest| rest.starts_with('/'))
        };
        self.current = self.current.filter(is_failed_child).or(Some(index));
    }
}

fn name_in<'a>(regex: &Regex, line: &'a str) -> Option<&'a str> {
    Some(regex.captures(line).ok()??.name("name")?.as_str())
}

fn read(index: usize, output: &str) -> Reading {
    let [suite, start, heading, result, verdict, end] = &COMPILED[index];
    let mut progress = Progress::default();
    let mut running = None;

    for line in output.lines() {
        let searched = noise::tail(line, MAX_LINE_BYTES);

        if let Ok(Some(result)) = result.captures(searched) {
            progress.finish(&result);
            running = None;
        } else if let Some(name) = name_in(start, searched) {
            progress.current = Some(progress.start(name));
            running = progress.current;
        } else if let Some(name) = name_in(heading, searched) {
            progress.current = progress.latest.get(name).copied();
        } else if let Some(name) = name_in(suite, searched) {
            name.clone_into(&mut progress.suite);
            progress.current = None;
        } else if end.is_match(searched).unwrap_or_default() {
            progress.current = None;
            running = None;
        } else if let Some(current) = progress.current {
            progress.tests[current].0.output.extend([line, "\n"]);
        }

        if let (Some(index), Ok(Some(verdict))) = (running, verdict.captures(searched)) {
            let (test, has_result) = &mut progress.tests[index];
            let status = status(verdict.name("passed").is_some());
            *test = Test { suite: test.suite.clone(), ..Test::new(&*test.name, POINT, status, "") };
            *has_result = true;
        }
    }

    let mut reading = Reading::new(ROWS[index].format, Vec::new());
    for (test, has_result) in progress.tests {
        if has_result { &mut reading.tests } else { &mut reading.unfinished }.push(test);
    }
    let has_panic = reading.format == Format::Go && output.lines().any(|line| line.starts_with("panic: "));
    reading.is_interrupted = has_panic || !reading.unfinished.is_empty();
    reading
}
