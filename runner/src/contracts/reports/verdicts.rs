//! Reads lines such as `PASS: push` and `pop ... FAILED`, which many small tools and hand-written test programs print.
//!
//! This reader is frozen, because stored tests depend on it. New tests are [recorded](super::recorded) instead.

use std::sync::LazyLock;

use fancy_regex::{Captures, Regex};

use super::noise::{self, Finding, Names};
use super::reading::{Damage, Format, Reading};
use super::{POINT, other_words, status};
use crate::outcome::results::Test;

const MAX_LINE_BYTES: usize = 500;
const VERDICT: &str = r"(?:(?<passed>(?i:passed)|PASS|OK|ok|[✓✔])|(?i:failed)|FAIL|[✗✘✕])";
/// What may follow a result: its duration, or the progress.
const SUFFIX: &str = r"(?: +[\[(]?[<\d./ ]+(?:m?s|%|CPU )[\])]?)?";

/// A verdict before the name, one after it, and one that follows other output in its line.
static FORMS: LazyLock<[Regex; 3]> = LazyLock::new(|| {
    let first = format!(r"^[\[ ]*{VERDICT} *[\]: ][ :-]*(?<name>.+?){SUFFIX}$");
    let last = format!(r"^(?<name>.+?)(?<gap>[ .:\[-]+)(?:{VERDICT}|ERROR)[ \]!.]*{SUFFIX}$");
    let inside = format!(r"(?:(?<passed>PASS)|FAIL)(?:ED)? *[\]:][ :-]*(?<name>.+?){SUFFIX}$");
    [first, last, inside].map(|form| Regex::new(&form).expect("the regex is valid"))
});

/// A verdict that other output has run into. It counts only before an expected name.
static AFTER_NOISE: LazyLock<Regex> = LazyLock::new(|| {
    let form = format!(
        r"^.*(?:(?<passed>PASS(?:ED)?|Passed|OK|[✓✔])|FAIL(?:ED)?|Failed|[✗✘✕]) *[\]: ][ :-]*(?<name>.+?){SUFFIX}$"
    );
    Regex::new(&form).expect("the regex is valid")
});

/// The words that summaries such as `All 3 tests passed` consist of.
const SUMMARY_WORDS: [&str; 18] = [
    "all",
    "assertions",
    "cases",
    "checks",
    "errors",
    "fail",
    "failed",
    "failures",
    "of",
    "out",
    "pass",
    "passed",
    "result",
    "skipped",
    "some",
    "test",
    "tests",
    "total",
];

/// A test whose name was printed, with what followed up to the next test.
struct Announced<'a> {
    name: &'a str,
    lines: Vec<&'a str>,
}

/// Reads the verdicts. A name with other output around it is cut down to an `expected` one.
pub(super) fn read(output: &str, expected: &Names, has_succeeded: bool) -> Reading {
    let mut tests: Vec<Test> = Vec::new();
    let mut ended = Vec::new();
    let mut running: Option<Announced> = None;
    let mut is_in_failure = false;
    let mut may_be_noise = false;
    let mut damage = None;

    for line in output.lines() {
        let text = line.trim();
        let is_skipped = expected.is_empty() && text.len() > MAX_LINE_BYTES;
        let end = if is_skipped { "" } else { noise::tail(text, MAX_LINE_BYTES) };
        let mut result = parse(end);

        if !expected.is_empty() && result.is_none_or(|(name, _)| !expected.contains_key(name)) {
            let is_explanation =
                is_in_failure && line.starts_with([' ', '\t']) && result.is_none() && !text.contains("...");
            let after_noise = parse_as(&AFTER_NOISE, end).filter(|(name, _)| expected.contains_key(*name));
            if after_noise.is_some() && !["NOT ", "echo "].iter().any(|word| end.contains(word)) {
                result = after_noise;
            } else if let Some((name, rest)) = noise::announced(text, expected).filter(|_| !is_explanation) {
                ended.extend(running.replace(Announced { name, lines: vec![rest] }));
                is_in_failure = false;
                continue;
            } else if let Some((name, is_passed)) = &mut result {
                *name = expected_part(name, *is_passed, expected).unwrap_or(name);
            }
        }

        if result.is_some_and(|(name, _)| expected.contains_key(name)) {
            ended.extend(running.take());
        }
        if let Some(test) = &mut running {
            test.lines.push(text);
        } else if let Some((name, is_passed)) = result {
            tests.push(Test::new(name, POINT, status(is_passed), if is_passed { "" } else { end }));
            is_in_failure = !is_passed;
            may_be_noise = expected.contains_key(name) && (text.contains("...") || text.starts_with(name));
        } else if may_be_noise && contradicts_last(text, &tests) {
            tests.pop();
            damage = Some(Damage::Garbled);
            may_be_noise = false;
            is_in_failure = false;
        } else if let Some(test) = tests.last_mut().filter(|_| is_in_failure && line.starts_with([' ', '\t'])) {
            test.output.extend(["\n", end]);
        } else {
            is_in_failure = false;
            may_be_noise &= !ends_program(text);
        }
    }

    let mut reading = Reading { damage, ..Reading::new(Format::Verdicts, tests) };
    let announced = ended.iter().map(|test| (test, true)).chain(running.iter().map(|test| (test, has_succeeded)));
    add_announced(&mut reading, announced, expected);
    reading
}

/// Returns true if a line is a second, different verdict on the last test. The first may then be the submission's own
/// `ok`. After any failure, a lone `FAILED` is a summary.
fn contradicts_last(line: &str, tests: &[Test]) -> bool {
    match line.to_ascii_uppercase().as_str() {
        "PASSED" | "PASS" | "OK" => tests.last().is_some_and(|test| test.score == 0),
        "FAILED" | "FAIL" => tests.iter().all(|test| test.score > 0),
        _ => false,
    }
}

/// Returns true for a line such as `Out of 5 tests run:`. A verdict after it belongs to the next program.
fn ends_program(line: &str) -> bool {
    line.contains(" tests") && is_summary(line.trim_end_matches([':', '.']).trim_end_matches(" run"))
}

/// Adds the results of the `announced` tests that have none yet. Each comes with whether it is known to have ended.
fn add_announced<'a>(
    reading: &mut Reading,
    announced: impl Iterator<Item = (&'a Announced<'a>, bool)>,
    expected: &Names,
) {
    let mut missing = reading.missing(expected);
    for (test, has_ended) in announced {
        let Some(count) = missing.get_mut(test.name).filter(|count| **count > 0) else { continue };
        match noise::find_verdict(&test.lines, has_ended) {
            Finding::Nothing => {}
            Finding::Garbled => reading.damage = Some(Damage::Garbled),
            Finding::Result(status) => {
                *count -= 1;
                let verdict = test.lines.iter().position(|line| noise::explains_failure(line)).unwrap_or(0);
                let output = format!("{}{}", test.name, test.lines[..=verdict].join("\n"));
                reading.tests.push(Test::new(test.name, POINT, status, output));
            }
        }
    }
}

/// Returns the name in a result's line, and whether the test has passed.
fn parse(line: &str) -> Option<(&str, bool)> {
    parse_as(FORMS.iter().find(|form| form.is_match(line).unwrap_or_default())?, line)
}

fn parse_as<'a>(form: &Regex, line: &'a str) -> Option<(&'a str, bool)> {
    let result = form.captures(line).ok()??;
    let name = result.name("name")?.as_str();
    (!is_summary(name) && !is_sentence(&result)).then(|| (name, result.name("passed").is_some()))
}

/// Returns the output without the passed tests, unless it has only results. A failure's reason can be on any line.
pub(crate) fn explanations(output: &str) -> String {
    let mut lines = Vec::new();
    let mut has_more = false;
    for line in output.lines().filter(|line| !line.trim().is_empty() && !line.starts_with("make: ")) {
        let end = noise::tail(line.trim(), MAX_LINE_BYTES);
        let result = parse(end).or_else(|| other_words::parse(end).map(|(name, _)| (name, true)));
        has_more |= result.is_none() && !is_summary(line) && !matches!(line.trim(), "FAIL" | "FAILED");
        if result.is_none_or(|(_, is_passed)| !is_passed) {
            lines.push(line);
        }
    }
    if has_more { lines.join("\n") } else { String::new() }
}

/// Returns true for the rest of a line that counts tests. `Test 3` names one.
pub(super) fn is_summary(name: &str) -> bool {
    let name = name.to_lowercase();
    let is_numbered =
        name.strip_prefix("test").is_some_and(|rest| rest.trim_start_matches([' ', '#', '_']).parse::<u32>().is_ok());
    let words: Vec<&str> = name.split(|letter: char| !letter.is_alphabetic()).filter(|word| !word.is_empty()).collect();
    let has_plural = words.iter().any(|word| matches!(*word, "tests" | "cases" | "checks" | "assertions"));
    let has_count = name.contains(|letter: char| letter.is_ascii_digit());

    let is_only_summary = words.iter().all(|word| SUMMARY_WORDS.contains(word));
    let is_counted = (has_plural || has_count) && is_only_summary && !is_numbered;
    is_counted || (has_plural && name.starts_with("all ")) || matches!(name.as_str(), "all" | "test" | "result")
}

/// Returns true for a line such as `config loaded OK`, which any program may log.
fn is_sentence(result: &Captures<str>) -> bool {
    let part = |name: &str| result.name(name).map_or("", |group| group.as_str());
    part("gap") == " " && part("passed").eq_ignore_ascii_case("ok")
}

/// Finds an `expected` name in the name of a result. Other output may come before it, and a failure's reason after it.
fn expected_part<'a>(name: &'a str, is_passed: bool, expected: &Names) -> Option<&'a str> {
    let mut before_reason = name.rmatch_indices([' ', ':', ',']).map(|(end, _)| &name[..end]);
    before_reason.find(|part| !is_passed && expected.contains_key(*part)).or_else(|| noise::ending(name, expected))
}
