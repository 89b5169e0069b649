//! Chooses the lines of the solution's run that are tests, and finds their failing lines in the starter's run.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use lectern_frontend::bundle::expected_tests::ExpectedTest;

use super::index::Index;
use super::masks::{self, split, without_numbers};
use super::summaries::{Likeness, counts_tests, fraction, likeness};
use super::words::{Side, Word, trim_name, words};
use crate::contracts::c::reports_failure;

/// A word that any program may print needs this many lines to define tests.
const MIN_TESTS: usize = 2;
const MAX_IGNORED_LINES: usize = 100;
/// The length of a verdict such as `DID NOT PASS`.
const MAX_VERDICT_WORDS: usize = 3;
/// Results of the code under test, which are no verdicts.
const VALUES: [&str; 6] = ["true", "false", "none", "null", "nil", "nan"];

/// What the instructor's own runs have printed.
#[derive(Clone, Copy, Debug, Default)]
pub struct Samples<'a> {
    /// The solution's output.
    pub solution: &'a str,
    /// The output of a second run of the solution, or an empty string.
    pub again: &'a str,
    /// The output for unsolved work.
    pub starter: &'a str,
    /// The tests' source code. It tells their own words from the starter's debugging output.
    pub code: &'a str,
}

/// The hand-written tests of a solution's run.
#[derive(Debug, Default)]
pub struct Recording {
    /// The tests that have passed.
    pub tests: Vec<ExpectedTest>,
    /// The other lines with a verdict.
    pub ignored: Vec<String>,
    /// The names and lines of the tests that the solution fails.
    pub failed: Vec<(String, String)>,
}

/// A test's line differs in the starter's run, and still reads as a pass.
#[derive(Debug, thiserror::Error)]
#[error(
    "A test prints `{solution}` for the solution, but `{starter}` for the starter code. Lectern can't tell whether \
     that is a pass. Let each test print one fixed line if it passes, or write your own scores."
)]
pub struct ChangedLine {
    solution: String,
    starter: String,
}

/// A line of the solution's run that says that something has passed.
#[derive(Clone, Copy)]
struct Candidate<'a> {
    line: &'a str,
    verdict: Word<'a>,
}

/// What the lines of one test program have in common.
type Form<'a> = (&'a str, Side, bool);

fn form(word: Word<'_>) -> Form<'_> {
    (word.text, word.side(), word.is_in_sentence())
}

/// What the starter's run has printed in place of a test's passing line.
#[derive(Default)]
struct Twins<'a> {
    /// The words for failing, by the passing line.
    failures: HashMap<&'a str, &'a str>,
    /// The lines that still read as a pass, by the passing line.
    changes: HashMap<&'a str, &'a str>,
}

/// Returns the tests in the solution's output. It may have none.
pub fn record(samples: Samples) -> Result<Recording, ChangedLine> {
    let lines = split(samples.solution);
    let starter = split(samples.starter);
    let known: HashSet<&str> = lines.iter().map(String::as_str).collect();
    let unsolved: Vec<&str> = starter.iter().map(String::as_str).filter(|line| !known.contains(line)).collect();
    let in_starter: HashSet<&str> = starter.iter().map(String::as_str).collect();

    let mut all = candidates(&lines, Word::says_passed);
    let mut twins = Twins::find(&all, &unsolved, samples.code);
    let mut counted = choose(&all, &twins, &in_starter);
    if counted.is_empty()
        && let Some(own) = own_verdict(&lines, &unsolved, samples.code)
    {
        all = candidates(&lines, |word| word.says_passed() || (word.text == own && word.side() != Side::Middle));
        twins = Twins::find(&all, &unsolved, samples.code);
        counted = all.iter().copied().filter(|it| it.verdict.text == own && !counts_tests(it.line)).collect();
    }

    let passing = masked(&counted, &split(samples.again), &known);
    for (test, passes) in counted.iter().zip(&passing) {
        let changed = twins.changes.get(test.line).filter(|line| masks::strip_ending(line, passes).is_none());
        if let Some(changed) = changed.filter(|_| !in_starter.contains(test.line)) {
            return Err(ChangedLine { solution: test.line.into(), starter: (*changed).into() });
        }
    }

    let counted_lines: HashSet<&str> = counted.iter().map(|it| it.line).collect();
    let others = || lines.iter().filter(|line| !counted_lines.contains(line.as_str()));
    let failed = if counted.is_empty() { Vec::new() } else { failed_tests(others(), &counted) };
    let mut seen = HashSet::new();
    let ignored = others().filter(|line| has_verdict(line) && seen.insert(*line)).take(MAX_IGNORED_LINES);
    Ok(Recording { tests: to_tests(&counted, passing, &twins), ignored: ignored.cloned().collect(), failed })
}

fn has_verdict(line: &str) -> bool {
    reports_failure(line)
        || words(line).any(|word| word.says_passed() && (word.is_clear() || word.side() != Side::Middle))
}

/// Returns the lines with a verdict. A name may have such a word too, so the form that most lines share wins.
fn candidates<'a>(lines: &'a [String], is_verdict: impl Fn(Word<'a>) -> bool) -> Vec<Candidate<'a>> {
    let counts = count(lines.iter().flat_map(|line| words(line)).filter(|word| is_verdict(*word)).map(form));

    let to_candidate = |line: &'a String| {
        let verdicts = words(line).filter(|word| is_verdict(*word));
        let verdict =
            verdicts.max_by_key(|word| (counts[&form(*word)], word.is_clear(), !word.is_mark(), word.side()))?;
        // In `FAIL: is ok`, the other word is the verdict.
        let is_failure = |word: Word| word.says_failed() && word.is_loud() && word.side() != Side::Middle;
        let is_outweighed = counts[&form(verdict)] == 1 && !verdict.is_loud() && words(line).any(is_failure);
        (!is_outweighed).then_some(Candidate { line, verdict })
    };
    lines.iter().filter_map(to_candidate).collect()
}

/// Returns the candidates that are tests.
fn choose<'a>(all: &[Candidate<'a>], twins: &Twins, in_starter: &HashSet<&str>) -> Vec<Candidate<'a>> {
    let has_twin = |it: &Candidate| twins.failures.contains_key(it.line);
    let named: Vec<Candidate> = all.iter().copied().filter(|it| it.verdict.side() != Side::Alone).collect();
    let named: Vec<Candidate> = named.into_iter().filter(|it| !it.verdict.is_value() || has_twin(it)).collect();
    let mut tests = without_summaries(&named, twins);

    // Any program may log `config loaded OK`.
    let forms = count(tests.iter().map(|it| form(it.verdict)));
    let clear = tests.iter().filter(|it| it.verdict.is_clear()).count();
    tests.retain(|it| it.verdict.is_clear() || has_twin(it) || forms[&form(it.verdict)] >= MIN_TESTS.max(clear));

    // A step such as `Compiling... OK` has a word of its own, and succeeds for unsolved work.
    let uses = count(tests.iter().map(|it| it.verdict.text));
    if uses.values().any(|lines| *lines >= MIN_TESTS) {
        tests.retain(|it| uses[it.verdict.text] > 1 || !in_starter.contains(it.line));
    }
    if tests.is_empty() { nameless(all, in_starter) } else { tests }
}

fn count<T: Ord>(items: impl Iterator<Item = T>) -> BTreeMap<T, usize> {
    let mut counts = BTreeMap::new();
    for item in items {
        *counts.entry(item).or_default() += 1;
    }
    counts
}

/// Drops the summaries. A line that only resembles one stays if it is written like the tests around it.
fn without_summaries<'a>(all: &[Candidate<'a>], twins: &Twins) -> Vec<Candidate<'a>> {
    let likenesses: Vec<Likeness> = all.iter().map(|it| likeness(it.verdict)).collect();
    let with = |wanted: Likeness| all.iter().zip(&likenesses).filter(move |it| *it.1 == wanted).map(|it| it.0);
    let forms: BTreeSet<Form> = with(Likeness::No).map(|it| form(it.verdict)).collect();
    let shapes: HashSet<String> = with(Likeness::No).map(|it| without_numbers(it.line)).collect();
    let shows_progress = with(Likeness::No).any(|it| fraction(it.line) == Some(false));
    let is_only_kind = forms.is_empty() && with(Likeness::Maybe).count() >= MIN_TESTS;
    let is_numbered = with(Likeness::Bare).any(|it| matches!(it.verdict.name(), "0" | "1"))
        && with(Likeness::Bare).any(|it| it.verdict.name() == "2");
    let last = all.iter().zip(&likenesses).rposition(|(_, it)| matches!(it, Likeness::No | Likeness::Maybe));

    let is_test = |index: usize, it: &Candidate| {
        let is_like_tests = forms.contains(&form(it.verdict));
        let is_number = it.verdict.name().starts_with(|letter: char| letter.is_ascii_digit());
        match likenesses[index] {
            Likeness::No => true,
            _ if shapes.contains(&without_numbers(it.line)) => true,
            Likeness::Maybe => {
                let is_progress = shows_progress && fraction(it.line).is_some();
                let is_labelled = !it.verdict.is_in_sentence() || it.verdict.side() == Side::Start;
                is_only_kind || (is_like_tests && (is_labelled || is_progress)) || twins.failures.contains_key(it.line)
            }
            Likeness::Bare if is_number && is_numbered => true,
            // A summary comes after its tests.
            Likeness::Bare => is_like_tests && Some(index) < last && !it.verdict.is_in_sentence(),
            Likeness::Surely => false,
        }
    };
    all.iter().enumerate().filter(|(index, it)| is_test(*index, it)).map(|(_, it)| *it).collect()
}

/// Returns the tests of a program that prints the same line for each, such as `Test passed`.
fn nameless<'a>(all: &[Candidate<'a>], in_starter: &HashSet<&str>) -> Vec<Candidate<'a>> {
    let is_lone_failure = |line: &&str| words(line).any(|word| word.says_failed() && word.side() == Side::Alone);
    let can_fail = in_starter.iter().any(is_lone_failure);
    let is_nameless = |it: &&Candidate| it.verdict.side() == Side::Alone || likeness(it.verdict) == Likeness::Bare;
    let is_verdict = |it: &&Candidate| it.verdict.is_clear() || can_fail;

    let lines = count(all.iter().filter(is_nameless).filter(is_verdict).map(|it| it.line));
    let most = lines.into_iter().filter(|(_, times)| *times >= MIN_TESTS).max_by_key(|(_, times)| *times);
    all.iter().copied().filter(|it| most.is_some_and(|(line, _)| line == it.line)).collect()
}

/// Finds a verdict in other words or another language. The tests' code has it, and unsolved work gets another word of
/// that code in its place, which the solution never gets.
fn own_verdict<'a>(lines: &'a [String], unsolved: &[&str], code: &str) -> Option<&'a str> {
    let is_word = |word: Word| word.text.contains(char::is_alphabetic) && !VALUES.contains(&&*word.text.to_lowercase());
    let edges = |line: &'a String| words(line).filter(|word| matches!(word.side(), Side::Start | Side::End));
    let edges: Vec<Word> = lines.iter().flat_map(edges).filter(|word| is_word(*word)).collect();
    let counts = count(edges.iter().map(|word| word.text));
    let in_solution: HashSet<&str> = lines.iter().map(|line| trim_name(line)).collect();

    let most = counts.values().copied().max().filter(|most| *most >= MIN_TESTS)?;
    let repeated = edges.iter().filter(|word| counts[word.text] == most);
    let names: Index<Word> = repeated.map(|word| (word.name(), *word)).collect();
    let mut replaced = Vec::new();
    for line in unsolved.iter().filter(|line| !in_solution.contains(trim_name(line))) {
        let Some((word, before, after)) = names.within(line) else { continue };
        let (other, unchanged) = if word.side() == Side::Start { (before, after) } else { (after, before) };
        let other = trim_name(other);
        let is_new = !counts.contains_key(other) && other.contains(char::is_alphabetic);
        if is_new && trim_name(unchanged).is_empty() && is_own_text(other, code) && is_own_text(word.text, code) {
            replaced.push((word.text, other));
        }
    }

    // A failure has one wording, while wrong values differ.
    let ((word, _), _) = count(replaced.iter().copied()).into_iter().max_by_key(|(_, times)| *times)?;
    let others: BTreeSet<&str> = replaced.iter().filter(|it| it.0 == word).map(|it| it.1).collect();
    (others.len() == 1).then_some(word)
}

/// Returns true if a few words come from the tests themselves.
fn is_own_text(text: &str, code: &str) -> bool {
    let is_short = text.split(' ').count() <= MAX_VERDICT_WORDS && !text.contains(|it: char| it.is_ascii_digit());
    !text.is_empty() && is_short && code.contains(text)
}

impl<'a> Twins<'a> {
    fn find(all: &[Candidate<'a>], unsolved: &[&'a str], code: &str) -> Self {
        let with_name = || all.iter().filter(|it| it.verdict.side() != Side::Alone);
        let names: Index<&Candidate> = with_name().map(|it| (it.verdict.name(), it)).collect();
        let mut own_texts: HashMap<&str, bool> = HashMap::new();
        let mut twins = Self::default();

        for line in unsolved {
            let Some((test, before, after)) = names.within(line) else { continue };
            let is_first = test.verdict.side() == Side::Start;
            let other = trim_name(if is_first { before } else { after });
            let mut is_own = |text: &'a str| *own_texts.entry(text).or_insert_with(|| is_own_text(text, code));

            let failure = words(other).take(MAX_VERDICT_WORDS).find(|word| word.says_failed());
            let failure = failure.map(|word| (&other[..word.before.len() + word.text.len()], word));
            let keeps_word = words(other).any(|word| word.text == test.verdict.text);
            let is_noise = line.ends_with(test.line) || (keeps_word && line.starts_with(test.verdict.before));
            match failure {
                Some((wording, word))
                    if (word.is_loud() && word.before.is_empty()) || word.is_negated() || is_own(wording) =>
                {
                    twins.failures.entry(test.line).or_insert(wording);
                }
                _ if other != test.verdict.text && is_own(other) => {
                    twins.failures.entry(test.line).or_insert(other);
                }
                _ if keeps_word && !is_noise => {
                    twins.changes.insert(test.line, line);
                }
                _ => {}
            }
        }

        // In `add: 1/3 passed`, the name itself has changed.
        let shapes: HashMap<String, &str> = with_name().map(|it| (without_numbers(it.line), it.line)).collect();
        for line in unsolved {
            twins.changes.extend(shapes.get(&without_numbers(line)).map(|passing| (*passing, *line)));
        }
        twins
    }
}

/// Returns the passing lines, with a mask for what differs in a second run. `known` has all lines of the first.
fn masked(tests: &[Candidate], again: &[String], known: &HashSet<&str>) -> Vec<String> {
    let repeated: HashSet<&str> = again.iter().map(String::as_str).collect();
    let verdicts: HashSet<&str> = tests.iter().map(|it| it.verdict.text).collect();
    let is_changed_test = |line: &&String| {
        !known.contains(line.as_str()) && words(line).any(|it| verdicts.contains(it.text)) && !counts_tests(line)
    };
    let mut changed = again.iter().filter(is_changed_test);

    let to_line = |test: &Candidate| {
        let other = if repeated.contains(test.line) { None } else { changed.next() };
        let masked = other.map(|other| masks::mask(test.line, other));
        // A test that fails in the second run must not lose its verdict.
        masked.filter(|line| words(line).any(|it| it.text == test.verdict.text)).unwrap_or_else(|| test.line.into())
    };
    tests.iter().map(to_line).collect()
}

fn to_tests(counted: &[Candidate], passing: Vec<String>, twins: &Twins) -> Vec<ExpectedTest> {
    // A test that the starter passes fails in the same words as the others.
    let mut by_form: HashMap<Form, &str> = HashMap::new();
    for test in counted {
        if let Some(failure) = twins.failures.get(test.line) {
            by_form.entry(form(test.verdict)).or_insert(failure);
        }
    }
    let distinct: BTreeSet<(&str, &str)> = counted.iter().map(|it| (it.verdict.name(), it.line)).collect();
    let namesakes = count(distinct.iter().map(|(name, _)| *name));

    let mut tests = Vec::new();
    for ((test, passes), number) in counted.iter().zip(passing).zip(1..) {
        let same = |word: &Word| word.text == test.verdict.text && word.side() == test.verdict.side();
        let verdict = words(&passes).filter(same).last().unwrap_or(test.verdict);
        let name = match verdict.name() {
            name if name.is_empty() || name.eq_ignore_ascii_case("test") => format!("Test {number}"),
            _ if namesakes[test.verdict.name()] > 1 => verdict.rest(),
            name => name.to_owned(),
        };

        let failure = twins.failures.get(test.line).or(by_form.get(&form(test.verdict)));
        let after = if verdict.side() == Side::Start { verdict.after } else { "" };
        // Tests that differ only after their verdict would share one failing line.
        let failure = failure.filter(|_| namesakes[test.verdict.name()] == 1);
        let fails = failure.map_or_default(|failure| format!("{}{failure}{after}", verdict.before));
        let prints = verdict.text.to_owned();
        tests.push(ExpectedTest { name, prints, fails, passes, ..ExpectedTest::default() });
    }
    tests
}

/// Returns the lines that report a failure in the way that the `tests` report a pass.
fn failed_tests<'a>(lines: impl Iterator<Item = &'a String>, tests: &[Candidate]) -> Vec<(String, String)> {
    let places: HashSet<(Side, bool)> =
        tests.iter().map(|it| (it.verdict.side(), it.verdict.is_in_sentence())).collect();
    let is_failure = |word: &Word| {
        let is_verdict = word.is_mark() || word.is_negated() || word.text.to_lowercase().starts_with("fail");
        let is_like_tests = places.contains(&(word.side(), word.is_in_sentence()));
        word.says_failed() && is_verdict && (is_like_tests || word.is_loud()) && word.side() != Side::Alone
    };
    let to_failure = |line: &String| {
        let word = words(line).find(is_failure)?;
        matches!(likeness(word), Likeness::No | Likeness::Maybe).then(|| (word.name().to_owned(), line.clone()))
    };
    lines.filter(|line| !counts_tests(line)).filter_map(to_failure).collect()
}
