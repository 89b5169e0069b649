//! Looks for the recorded lines in a submission's run.

use std::collections::{HashMap, HashSet};

use lectern_frontend::bundle::expected_tests::{ExpectedTest, ExpectedTests};

use super::index::{Index, is_in_word};
use super::masks::{MASK, MAX_LINE_BYTES, normalise, strip_ending, without_numbers};
use super::summaries::{Likeness, counts_tests, failure_count, likeness};
use super::words::{Side, Word, ends_with_negation, trim_name, words};
use crate::contracts::c::reports_failure;
use crate::contracts::compiler_errors::shows_failed_build;
use crate::contracts::reports::noise::tail;
use crate::contracts::reports::{Damage, Format, POINT, Reading, status};
use crate::outcome::results::Test;

const NOT_PASSED: &str = "This test was not reported as passed.";
/// The number of failures that are kept although they name no test.
const MAX_OTHER_FAILURES: usize = 20;

/// The tests that share a passing line, and what a run has said about them.
struct Group<'a> {
    tests: Vec<&'a ExpectedTest>,
    /// In order, `None` for a pass and the message for a failure.
    results: Vec<Option<String>>,
    /// True if a line is surely the failure of one of these tests.
    has_failed: bool,
}

impl Group<'_> {
    fn passes(&self) -> usize {
        self.results.iter().filter(|result| result.is_none()).count()
    }
}

/// A test whose name was printed without a verdict, and the lines since then.
struct Running {
    group: usize,
    lines: Vec<String>,
}

/// The recorded lines. Each leads to the index of its group.
#[derive(Default)]
struct Recorded<'a> {
    /// The whole lines, and whether each is a pass.
    whole: Index<'a, (usize, bool)>,
    /// The passing lines that have a mask.
    masked: Vec<(&'a str, usize)>,
    failures: Index<'a, usize>,
    announcements: Index<'a, usize>,
    names: Index<'a, usize>,
    verdicts: HashSet<&'a str>,
    ignored: HashSet<&'a str>,
    ignored_shapes: HashSet<String>,
}

#[derive(Default)]
struct Reader<'a> {
    recorded: Recorded<'a>,
    groups: Vec<Group<'a>>,
    running: Option<Running>,
    /// The group of the last result, as long as the next lines may belong to it.
    last: Option<usize>,
    failure_count: usize,
    /// The lines that report a failure, but name no test.
    other_failures: Vec<String>,
    /// True if a line has the tests' word for passing, but belongs to no test.
    has_stray_pass: bool,
    has_failed_summary: bool,
    is_ambiguous: bool,
}

/// Reads a run by the recorded lines of the `expected` tests. `ignored` has the solution's other lines with a verdict.
pub fn read(output: &str, expected: &ExpectedTests, ignored: &[String], has_succeeded: bool) -> Reading {
    let mut reader = Reader::new(expected, ignored);
    for line in output.lines() {
        reader.read_line(&normalise(line), line);
    }
    reader.end_running(has_succeeded);

    // Some tests print nothing if they fail. After a crash or a failed build, they may not have run at all.
    let fails_silently = reader.failure_count == 0 && expected.0.iter().all(|test| test.fails.is_empty());
    let has_run_all =
        fails_silently && has_succeeded && !shows_failed_build(output) && !output.contains("Segmentation fault");
    reader.finish(has_succeeded, has_run_all)
}

/// Returns the output without the passed tests, unless it has only results. A failure's reason can be on any line.
pub(crate) fn explanations(output: &str, expected: &ExpectedTests) -> String {
    let reader = Reader::new(expected, &[]);
    let mut lines = Vec::new();
    let mut has_more = false;

    for printed in output.lines().filter(|line| !line.trim().is_empty() && !line.starts_with("make: ")) {
        let line = normalise(printed);
        let end = tail(&line, MAX_LINE_BYTES);
        let result = reader.whole_line(&line);
        if result.is_some_and(|(_, is_passed)| is_passed) {
            continue;
        }

        let is_failure = result.is_some() || reader.named_failure(end).is_some() || matches!(end, "FAIL" | "FAILED");
        has_more |= !is_failure && !counts_tests(end);
        lines.push(printed);
    }
    if has_more { lines.join("\n") } else { String::new() }
}

/// Returns what a test prints before it runs the student's code, if its verdict comes after its name.
fn announcement(test: &ExpectedTest) -> Option<&str> {
    let verdict = words(&test.passes).filter(|word| word.text == test.prints).last()?;
    let starts_with_verdict = words(&test.passes).next()?.text == test.prints && verdict.side() != Side::End;
    let is_of_verdict = |letter: char| " [(".contains(letter) || !(letter.is_ascii() || is_in_word(letter));
    (!starts_with_verdict && verdict.side() != Side::Alone).then(|| verdict.before.trim_end_matches(is_of_verdict))
}

impl<'a> Reader<'a> {
    fn new(expected: &'a ExpectedTests, ignored: &'a [String]) -> Self {
        let mut groups: Vec<Group> = Vec::new();
        let mut by_line = HashMap::new();
        for test in &expected.0 {
            let index = *by_line.entry(&test.passes).or_insert(groups.len());
            if index == groups.len() {
                groups.push(Group { tests: Vec::new(), results: Vec::new(), has_failed: false });
            }
            groups[index].tests.push(test);
        }

        let firsts: Vec<(&ExpectedTest, usize)> = groups.iter().map(|group| group.tests[0]).zip(0..).collect();
        let passing = || firsts.iter().map(|&(test, group)| (test.passes.as_str(), group));
        let failing = || firsts.iter().map(|&(test, group)| (test.fails.as_str(), group));
        let whole = passing().map(|(line, group)| (line, (group, true)));
        let mut masked: Vec<_> = passing().filter(|(line, _)| line.contains(MASK)).collect();
        masked.sort_by_key(|(line, _)| std::cmp::Reverse(line.len()));

        let recorded = Recorded {
            whole: whole.chain(failing().map(|(line, group)| (line, (group, false)))).collect(),
            masked,
            failures: failing().collect(),
            announcements: firsts.iter().filter_map(|&(test, group)| Some((announcement(test)?, group))).collect(),
            names: firsts.iter().map(|&(test, group)| (test.name.as_str(), group)).collect(),
            verdicts: firsts.iter().map(|&(test, _)| test.prints.as_str()).collect(),
            ignored: ignored.iter().map(String::as_str).collect(),
            ignored_shapes: ignored.iter().map(|line| without_numbers(line)).collect(),
        };
        Self { recorded, groups, ..Self::default() }
    }

    /// Reads one normalised line. `printed` is the line as students should see it.
    fn read_line(&mut self, line: &str, printed: &str) {
        let end = tail(line, MAX_LINE_BYTES);
        let message = tail(printed.trim(), MAX_LINE_BYTES);
        // A lone verdict may be both the solution's summary and the end of a torn line.
        let is_ignored = self.recorded.ignored.contains(line) && (self.running.is_none() || line.contains(' '));

        if line.is_empty() {
            // An empty line ends nothing.
        } else if is_ignored || line.starts_with("make: ") {
            self.end_running(true);
            self.last = None;
        } else if let Some((group, is_passed)) = self.whole_line(line) {
            self.add(group, (!is_passed).then(|| message.to_owned()), true);
        } else if let Some(group) = self.recorded_failure(line) {
            self.add(group, Some(message.to_owned()), true);
        } else if let Some((group, rest)) = self.announced(line, printed) {
            self.end_running(true);
            self.running = Some(Running { group, lines: vec![tail(rest, MAX_LINE_BYTES).trim().to_owned()] });
            self.last = None;
        } else if self.is_summary(end) {
            self.end_running(true);
            self.last = None;
            self.has_failed_summary |= failure_count(end) > 0;
        } else if let Some((group, is_sure)) = self.named_failure(end).filter(|it| it.1 || self.running.is_none()) {
            self.add(group, Some(message.to_owned()), is_sure);
        } else if let Some(running) = &mut self.running {
            running.lines.push(end.to_owned());
        } else {
            self.read_other_line(end, printed);
        }
    }

    /// Returns the group whose whole line ends `line`, and whether it has passed.
    fn whole_line(&self, line: &str) -> Option<(usize, bool)> {
        let with_mask = || {
            let mut masked = self.recorded.masked.iter();
            masked.find_map(|(recorded, group)| Some(((*group, true), strip_ending(line, recorded)?)))
        };
        let ((group, is_passed), before) = self.recorded.whole.ending(line).or_else(with_mask)?;
        let test = self.groups[group].tests[0];
        if !is_passed {
            return Some((group, false));
        }

        let added = tail(if test.passes.contains(MASK) { line } else { before }, MAX_LINE_BYTES);
        let is_nameless = trim_name(&test.passes) == test.prints;
        if is_nameless && !before.is_empty() && self.is_summary(tail(line, MAX_LINE_BYTES)) {
            return None;
        }
        let starts_with_verdict = test.passes.starts_with(&test.prints);
        let is_negated = (starts_with_verdict && ends_with_negation(before, &test.prints))
            || words(added).any(|word| word.text == test.prints && word.is_negated());
        Some((group, !is_negated))
    }

    /// Returns the group whose failing line comes with a reason, or after other output.
    fn recorded_failure(&self, line: &str) -> Option<usize> {
        if let Some((group, _)) = self.recorded.failures.starting(line) {
            return Some(group);
        }

        // Only a failure that has the word for passing could be misread.
        let end = tail(line, MAX_LINE_BYTES);
        words(end).find(|word| self.recorded.verdicts.contains(word.text))?;
        self.recorded.failures.within(end).map(|(group, ..)| group)
    }

    /// Returns the group that a line announces, and the rest of the line.
    fn announced<'l>(&self, line: &'l str, printed: &str) -> Option<(usize, &'l str)> {
        // The indented lines after a failure explain it.
        let is_in_failure = self.last.is_some_and(|group| matches!(self.groups[group].results.last(), Some(Some(_))));
        let (group, rest) = self.recorded.announcements.starting(line)?;
        let has_result = self.groups[group].results.len() >= self.groups[group].tests.len();
        (!(is_in_failure && has_result && printed.starts_with([' ', '\t']))).then_some((group, rest))
    }

    fn is_summary(&self, line: &str) -> bool {
        let has_number = line.contains(|letter: char| letter.is_ascii_digit());
        counts_tests(line) || (has_number && self.recorded.ignored_shapes.contains(&without_numbers(line)))
    }

    /// Returns the group that a line names beside a word for failing, and whether the line is surely its verdict.
    fn named_failure(&self, line: &str) -> Option<(usize, bool)> {
        words(line).find(|word| word.says_failed())?;
        let (group, before, after) = self.recorded.names.within(line)?;

        let failure_in = |text| words(text).find(|word: &Word| word.says_failed());
        let failure = failure_in(before).or_else(|| failure_in(after))?;
        let is_alone = trim_name(before).is_empty() || trim_name(after).is_empty();
        let is_verdict = failure.is_loud() && failure.text != "ERROR" && failure.side() == Side::Alone;
        Some((group, is_alone && is_verdict))
    }

    fn read_other_line(&mut self, line: &str, printed: &str) {
        let is_pass = |word: Word| {
            self.recorded.verdicts.contains(word.text) && !word.is_negated() && likeness(word) != Likeness::Surely
        };
        // Other output may have run into the verdict, or even into a whole test's line.
        let has_run_in = |verdict: &&str| {
            line.strip_suffix(*verdict).is_some_and(|before| !ends_with_negation(before, verdict))
                && !verdict.contains(char::is_lowercase)
        };
        self.has_stray_pass |= words(line).any(is_pass) || self.recorded.verdicts.iter().any(has_run_in);

        if reports_failure(line) && self.other_failures.len() < MAX_OTHER_FAILURES {
            self.other_failures.push(line.to_owned());
        }

        let Some(group) = self.last.map(|group| &mut self.groups[group]) else { return };
        let test = group.tests[0];
        match group.results.last_mut() {
            // The failure may have been the student's own `FAILED`.
            Some(Some(_)) if announcement(test).is_some() && trim_name(line) == test.prints => self.is_ambiguous = true,
            Some(Some(message)) if printed.starts_with([' ', '\t']) => {
                message.extend(["\n", tail(printed.trim(), MAX_LINE_BYTES)]);
            }
            Some(None) if announcement(test).is_some() && !trim_name(line).is_empty() => {
                // The pass may have been the student's own `ok`. After any failure, a lone `FAILED` is a summary.
                let first = words(line).next().filter(|word| word.says_failed() && word.is_loud());
                let is_common = test.prints.eq_ignore_ascii_case("ok");
                self.is_ambiguous |= first.is_some_and(|word| {
                    (is_common && word.text != "ERROR") || (word.side() == Side::Alone && self.failure_count == 0)
                });
            }
            _ => self.last = None,
        }
    }

    fn add(&mut self, group: usize, failure: Option<String>, is_sure: bool) {
        self.end_running(true);
        self.failure_count += usize::from(failure.is_some());
        self.groups[group].has_failed |= failure.is_some() && is_sure;
        self.groups[group].results.push(failure);
        self.last = Some(group);
    }

    /// Finds the verdict of the running test, which other output has torn from its name.
    fn end_running(&mut self, has_ended: bool) {
        let Some(Running { group, lines }) = self.running.take() else { return };
        let test = self.groups[group].tests[0];
        let name = announcement(test).unwrap_or_default();
        let ending = test.passes[name.len()..].trim_start();
        let failing = test.fails.get(name.len()..).unwrap_or_default().trim_start();

        let is_failure = |line: &String| {
            let is_verdict = |word: Word| {
                word.says_failed() && (word.is_loud() || word.is_negated() || trim_name(word.before).is_empty())
            };
            words(line).any(is_verdict) || (!failing.is_empty() && line.ends_with(failing)) || line.ends_with("FAILED")
        };
        let is_pass = |line: &String| {
            let is_changed = |before: &str| ends_with_negation(before, ending) || is_complaint(before);
            strip_ending(line, ending).is_some_and(|before| !is_changed(before))
                && (failing.len() <= ending.len() || !line.ends_with(failing))
        };
        // `got a book` ends with `ok` too.
        let is_clear =
            |line: &String| line == ending || ending.contains(|it: char| it.is_uppercase() || !it.is_ascii());
        let is_last = |index: usize| index + 1 == lines.len() && has_ended;

        let failure = lines.iter().rposition(is_failure);
        let pass = (0..lines.len()).rfind(|at| is_pass(&lines[*at]) && (is_clear(&lines[*at]) || is_last(*at)));
        let message = |at: usize| Some(format!("{name} {}", lines[..=at].join("\n")));
        match (pass, failure) {
            (Some(pass), Some(failure)) if failure > pass || lines.iter().any(|line| reports_failure(line)) => {
                self.is_ambiguous = true;
            }
            (Some(_), _) => self.add(group, None, true),
            (None, Some(failure)) => self.add(group, message(failure), false),
            (None, None) if lines.iter().any(|line| has_word(line, &test.prints)) => self.has_stray_pass = true,
            (None, None) if is_complaint(&lines[0]) => self.add(group, message(0), false),
            (None, None) => {}
        }
    }

    fn finish(self, has_succeeded: bool, has_run_all: bool) -> Reading {
        let has_excess = self.groups.iter().any(|group| group.passes() > group.tests.len());
        let has_conflict = self.groups.iter().any(|group| group.has_failed && group.passes() >= group.tests.len());
        let has_gap = self.groups.iter().any(|group| group.results.len() < group.tests.len());
        let has_all = self.groups.iter().all(|group| group.passes() >= group.tests.len());
        let is_contradicted = has_all && has_succeeded && self.has_failed_summary;
        let damage = if self.is_ambiguous || has_conflict || is_contradicted || (has_gap && has_excess) {
            Some(Damage::Garbled)
        } else {
            (has_gap && self.has_stray_pass).then_some(Damage::Unmatched)
        };

        let mut tests = Vec::new();
        for group in self.groups {
            let mut failures = group.tests.len().saturating_sub(group.passes());
            let mut results = group.results.into_iter().filter(|result| {
                let is_kept = result.is_none() || failures > 0;
                failures -= usize::from(is_kept && result.is_some());
                is_kept
            });
            for test in group.tests {
                let Some(result) = results.next().or_else(|| has_run_all.then(|| Some(NOT_PASSED.into()))) else {
                    break;
                };
                tests.push(Test::new(&*test.name, POINT, status(result.is_none()), result.unwrap_or_default()));
            }
        }
        tests.extend(self.other_failures.into_iter().map(|line| Test::new(&*line, POINT, status(false), &*line)));

        // A run without any result has only its exit code.
        let format = if tests.is_empty() { Format::ExitCode } else { Format::Verdicts };
        Reading { damage, is_interrupted: tests.is_empty(), ..Reading::new(format, tests) }
    }
}

/// Returns true if a line has the tests' word for passing, even at the end of another word.
fn has_word(line: &str, verdict: &str) -> bool {
    let is_ending = line.strip_suffix(verdict).is_some_and(|before| !ends_with_negation(before, verdict));
    is_ending || words(line).any(|word| word.text == verdict && !word.is_negated())
}

/// Returns true for a text such as `expected 3`, which explains a failure.
fn is_complaint(text: &str) -> bool {
    let lower = text.to_lowercase();
    ["expected", "wrong", "should", "incorrect"].iter().any(|word| lower.contains(word))
}
