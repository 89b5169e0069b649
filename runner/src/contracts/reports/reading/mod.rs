//! Finds the results of a project's test command, in the reports that it wrote or in what it printed.

use std::collections::{BTreeMap, BTreeSet};

use lectern_frontend::bundle::expected_tests::ExpectedTests;

use super::noise::{self, Names};
use super::recorded::{self, Samples};
use super::{Counting, POINT, ctest, jest, junit, lines, status, tap};
use crate::contracts::c::reports_failure;
use crate::outcome::results::{Status, Test};

/// The number of failed files whose reason is looked for in a TAP report.
const MAX_EXPLAINED_FILES: usize = 20;

/// Where results were found.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Format {
    /// A file with JUnit XML, TAP or Jest's JSON.
    #[default]
    Report,
    /// The lines of a `GoogleTest` program, which can also run one test alone.
    GoogleTest,
    /// The lines of `go test`, which name a subtest after its parent.
    Go,
    /// The lines of another tool that names each test, whatever its result is.
    Named,
    /// Lines with a word such as `PASS`. A failed test may have another name, or no line at all.
    Verdicts,
    /// The command's exit code, which makes all tests one.
    ExitCode,
}

/// Why a test that has run may lack its result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Damage {
    /// Other output is mixed into the results, or a report is malformed.
    Garbled,
    /// A test lacks its recorded line, and another line has the tests' word for passing.
    Unmatched,
    /// The command printed more than is kept.
    Truncated,
    /// The command succeeded, but without the tests' last line.
    Unfinished,
    /// The command succeeded without the solution's last line, and its exit code was never seen to mean anything.
    Unconfirmed,
    /// One of the instructor's tests has failed, but the solution's run lacks it.
    Unlisted,
}

/// The results in one format.
#[derive(Debug, Default)]
pub struct Reading {
    /// Where the results were found.
    pub format: Format,
    /// The tests that have a result.
    pub tests: Vec<Test>,
    /// The tests that started, but have no result.
    pub unfinished: Vec<Test>,
    /// The names of the tests that the tool has skipped.
    pub skipped: Vec<String>,
    /// True if a crash may have kept tests from running.
    pub is_interrupted: bool,
    /// True if a file of tests failed as a whole.
    pub lacks_file: bool,
    /// Why results may be lost.
    pub damage: Option<Damage>,
}

/// What a run of the test command has left.
pub struct Run<'a> {
    /// The command, as people type it.
    pub command: &'a str,
    /// The names and texts of the files that may be reports.
    pub files: &'a [(String, String)],
    /// What it printed, without colours.
    pub output: &'a str,
    /// Why the command failed, if it did.
    pub failure: Option<&'a str>,
}

impl Reading {
    pub(crate) fn new(format: Format, tests: Vec<Test>) -> Self {
        Self { format, tests, ..Self::default() }
    }

    /// Reads a run. The format is the one that has most of the `expected` tests, or else the most exact one that has
    /// any tests.
    pub fn of(run: &Run, expected: Option<&ExpectedTests>) -> Self {
        let mut names = Names::new();
        for test in expected.iter().flat_map(|list| &list.0) {
            *names.entry(&test.name).or_default() += 1;
        }

        let printed_xml = run.output.find("<testsuite").map(|start| read_xml(&run.output[start..]));
        let mut readings = vec![read_files(run.files)];
        readings.extend(printed_xml);
        readings.push(ctest::read(run.output));
        readings.extend(lines::read_all(run.output));
        readings.push(read_tap(&noise::separate_tap(run.output, &names), Format::Named));
        let damage = readings.iter().find_map(|reading| reading.damage);
        readings.retain(|reading| !reading.is_empty());
        readings.push(read_exit_code(run));

        // The first of equals wins.
        let matches = |reading: &Self| names.values().sum::<usize>() - reading.missing(&names).values().sum::<usize>();
        let best = readings.into_iter().rev().max_by_key(matches);
        let mut reading = best.expect("the exit code is always a reading");

        if reading.format == Format::ExitCode && expected.is_some() && matches(&reading) == 0 {
            reading.tests.clear();
            reading.is_interrupted = true;
        }
        if matches(&reading) == 0 {
            reading.damage = damage;
        }
        if reading.format == Format::Go {
            reading.replace_parents(&names);
        }
        reading.skipped = reading.tests.iter().filter(|test| test.is_skipped).map(|test| test.name.clone()).collect();
        reading.tests.retain(|test| !test.is_skipped && test.max_score > 0);
        for test in reading.tests.iter_mut().filter(|test| test.status == Status::Passed) {
            test.output.clear();
        }
        reading
    }

    /// Returns true if no test tool has reported these results.
    pub(crate) fn is_hand_written(&self) -> bool {
        matches!(self.format, Format::Verdicts | Format::ExitCode)
    }

    /// Reads a run that is to define hand-written tests, to see whether it passes. Further runs settle their list.
    pub(crate) fn of_hand_written(run: &Run) -> Self {
        let recording = recorded::record(Samples { solution: run.output, ..Samples::default() }).unwrap_or_default();
        if recording.tests.is_empty() {
            return read_exit_code(run);
        }

        let passed = recording.tests.into_iter().map(|test| Test::new(test.name, POINT, Status::Passed, ""));
        let failed = recording.failed.into_iter().map(|(name, line)| Test::new(name, POINT, Status::Failed, line));
        Self::new(Format::Verdicts, passed.chain(failed).collect())
    }

    /// Returns how many tests of each `expected` name haven't started.
    pub(super) fn missing<'a>(&self, expected: &Names<'a>) -> Names<'a> {
        let mut missing = expected.clone();
        for test in self.all() {
            if let Some(count) = missing.get_mut(test.name.as_str()) {
                *count = count.saturating_sub(1);
            }
        }
        missing
    }

    fn all(&self) -> impl Iterator<Item = &Test> {
        self.tests.iter().chain(&self.unfinished)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.all().next().is_none()
    }

    pub(super) fn append(&mut self, other: Self) {
        self.tests.extend(other.tests);
        self.unfinished.extend(other.unfinished);
        self.is_interrupted |= other.is_interrupted;
        self.lacks_file |= other.lacks_file;
    }

    /// Fails the last test, for a failure that no test reports.
    pub(crate) fn fail_last(&mut self, output: &str) {
        if let Some(test) = self.tests.last_mut() {
            test.status = Status::Failed;
            test.score = 0;
            test.output = format!("Every test passed, but the program then failed.\n{output}");
        }
    }

    /// Counts Go's subtests instead of their parents, unless a parent is `expected`. If a parent fails although none of
    /// its subtests does, they fail with it.
    fn replace_parents(&mut self, expected: &Names) {
        let parents_of = |test: &Test| -> Vec<String> {
            test.name.match_indices('/').map(|(end, _)| test.name[..end].to_owned()).collect()
        };
        let is_failed = |test: &&Test| test.status == Status::Failed && !test.is_skipped;
        let parents: BTreeSet<String> = self.all().flat_map(parents_of).collect();
        let explained: BTreeSet<String> = self.all().filter(is_failed).flat_map(parents_of).collect();

        let failed = self.tests.iter().filter(is_failed);
        let unexplained = failed.filter(|test| parents.contains(&test.name) && !explained.contains(&test.name));
        let unexplained: BTreeMap<_, _> = unexplained.map(|test| (test.name.clone(), test.output.clone())).collect();
        for test in &mut self.tests {
            if let Some(output) = parents_of(test).iter().find_map(|parent| unexplained.get(parent)) {
                *test = Test { is_skipped: test.is_skipped, ..Test::new(&*test.name, POINT, Status::Failed, output) };
            }
        }

        let counts = |test: &Test| !parents.contains(&test.name) || expected.contains_key(test.name.as_str());
        self.tests.retain(counts);
        self.unfinished.retain(counts);
    }
}

/// Reads all reports in the format of the first one. A tool may write the same tests in several.
fn read_files(files: &[(String, String)]) -> Reading {
    let mut all = Reading::new(Format::Report, Vec::new());
    let mut format = None;
    for (name, text) in files {
        let extension = name.rsplit('.').next();
        let reading = match extension {
            _ if format.is_some() && format != extension => continue,
            Some("xml") => read_xml(text),
            Some("tap") => read_tap(text, Format::Report),
            _ => jest::read(text).unwrap_or_default(),
        };
        all.damage = all.damage.or(reading.damage);
        if !reading.is_empty() {
            format = extension;
            all.append(reading);
        }
    }
    all
}

fn read_xml(text: &str) -> Reading {
    let (tests, error) = junit::parse(text, Status::Failed, Counting::Subtests).unwrap_or_default();
    let damage = (error.is_some() && text.contains("<testsuite")).then_some(Damage::Garbled);
    Reading { damage, ..Reading::new(Format::Report, tests) }
}

fn read_tap(text: &str, format: Format) -> Reading {
    // Any program may print `ok`, so a result needs its number or a dash.
    let is_result = |line: &str| {
        let rest = line.trim_start().trim_start_matches("not ").strip_prefix("ok ");
        rest.is_some_and(|rest| rest.starts_with(|letter: char| letter == '-' || letter.is_ascii_digit()))
    };
    let tests = if text.lines().any(is_result) { tap::tap(text).unwrap_or_default() } else { Vec::new() };

    let mut reading = Reading::new(format, tests);
    reading.is_interrupted = !text.lines().any(|line| line.starts_with("1.."));

    // Node.js reports a file as a test if it has none, or if its process ends early. The reason is in the comments.
    if !reading.tests.iter().all(is_node_file) {
        reading.tests.retain(|test| !is_node_file(test) || test.status == Status::Failed);
    }
    let mut files =
        reading.tests.iter_mut().filter(|test| is_node_file(test) && test.status == Status::Failed).peekable();
    reading.is_interrupted |= files.peek().is_some();
    for file in files.take(MAX_EXPLAINED_FILES) {
        let before = text.split_once(&format!("# Subtest: {}\n", file.name)).map_or("", |(before, _)| before);
        let mut comments: Vec<&str> = before.lines().rev().map_while(|line| line.strip_prefix("# ")).collect();
        comments.reverse();
        file.output = comments.join("\n").replace("\\#", "#");
    }
    reading
}

fn is_node_file(test: &Test) -> bool {
    !test.name.contains(' ') && matches!(test.name.rsplit_once('.'), Some((_, "js" | "mjs" | "cjs" | "ts")))
}

/// Takes the whole command as one test. A program that prints a failure may still exit with 0.
fn read_exit_code(run: &Run) -> Reading {
    let prints_failure = run.output.lines().any(|line| reports_failure(line) || recorded::names_failed_test(line));
    let is_passed = run.failure.is_none() && !prints_failure;

    let output = format!("{}\n{}", run.output.trim(), run.failure.unwrap_or_default());
    Reading::new(Format::ExitCode, vec![Test::new(run.command, POINT, status(is_passed), output.trim())])
}

#[cfg(test)]
mod tests;
