//! Reads hand-written tests that have their own word for passing, as in `get_bit(1): correct` or `SUCCESS: push`.
//!
//! Any program may print these words, so they define tests only if nothing else does. A failure can have any wording.

use lectern_bundle::expected_tests::ExpectedTests;

use super::noise::{self, Names};
use super::reading::{Damage, Format, Reading};
use super::verdicts::is_summary;
use super::{POINT, status};
use crate::outcome::results::Test;

const WORDS: [&str; 6] = ["correct", "pass", "passes", "success", "successful", "succeeded"];
const SEPARATORS: [char; 9] = [' ', '\t', ',', '.', ':', '-', '[', ']', '!'];
/// A single line is more likely a summary, and earns no partial credit anyway.
const MIN_TESTS: usize = 2;

fn is_word(word: &str) -> bool {
    // `PASS` is one of the usual verdicts.
    word != "PASS" && WORDS.iter().any(|known| known.eq_ignore_ascii_case(word))
}

/// Returns the name and the word in a passed test's line.
pub(crate) fn parse(line: &str) -> Option<(&str, &str)> {
    let line = line.trim_matches(SEPARATORS);
    let last = line.rsplit_once(SEPARATORS).filter(|(_, word)| is_word(word));
    // `Correct: 5` usually shows the value that was expected.
    let first = line.split_once([':', ']']).filter(|(word, _)| is_word(word) && !word.eq_ignore_ascii_case("correct"));

    let (name, word) = last.or(first.map(|(word, name)| (name, word)))?;
    let name = name.trim_matches(SEPARATORS);
    let is_no_result = [" not", "n't", " should", " be"].iter().any(|end| name.to_lowercase().ends_with(end));
    (name.contains(char::is_alphabetic) && !is_summary(name) && !is_no_result).then_some((name, word))
}

/// Returns the tests in the output of a solution.
pub(crate) fn define(output: &str) -> Option<Reading> {
    let tests: Vec<Test> = output.lines().filter_map(parse).map(|(name, _)| result(name, true, "")).collect();
    (tests.len() >= MIN_TESTS).then(|| Reading::new(Format::Verdicts, tests))
}

/// Reads a submission's run. Returns `None` unless these words have defined the `expected` tests.
pub(crate) fn read(output: &str, expected: &ExpectedTests, has_succeeded: bool) -> Option<Reading> {
    if expected.0.len() < MIN_TESTS || !expected.0.iter().all(|test| is_word(&test.prints)) {
        return None;
    }
    let mut names = Names::new();
    for test in &expected.0 {
        *names.entry(&test.name).or_default() += 1;
    }
    let mut words: Vec<&str> = expected.0.iter().map(|test| test.prints.as_str()).collect();
    words.sort_unstable();
    words.dedup();

    let mut reading = Reading::new(Format::Verdicts, Vec::new());
    let mut stray_words = 0_usize;
    for line in output.lines() {
        // Other output can come before the name, or before a leading word.
        let from_words = words.iter().filter_map(|word| line.rfind(word)).map(|start| &line[start..]);
        let results = std::iter::once(line).chain(from_words).filter_map(parse);
        match results.filter(|(_, word)| words.contains(word)).find_map(|(name, _)| noise::ending(name, &names)) {
            Some(name) => reading.tests.push(result(name, true, "")),
            None => stray_words += usize::from(words.iter().any(|word| ends_with_verdict(line, word))),
        }
    }

    let mut missing = reading.missing(&names);
    for name in passed_after_output(output, &names, &words, has_succeeded) {
        let Some(count) = missing.get_mut(name).filter(|count| **count > 0) else { continue };
        *count -= 1;
        stray_words = stray_words.saturating_sub(1);
        reading.tests.push(result(name, true, ""));
    }

    if stray_words > 0 && missing.values().any(|count| *count > 0) {
        reading.damage = Some(Damage::Garbled);
    } else if has_succeeded {
        let failed = missing.into_iter().flat_map(|(name, count)| std::iter::repeat_n(name, count));
        reading.tests.extend(failed.map(|name| result(name, false, "This test was not reported as passed.")));
    }
    Some(reading)
}

/// Returns the tests whose word follows their name after other lines. It must be alone in the test's last line, because
/// an earlier one may be the submission's own.
fn passed_after_output<'a>(output: &'a str, names: &Names, words: &[&str], has_succeeded: bool) -> Vec<&'a str> {
    let ends_test = |next: &&str| is_summary(next) || noise::announced(next, names).is_some();
    let mut lines = output.lines().map(str::trim).filter(|line| !line.is_empty()).peekable();
    let mut running = None;
    let mut passed = Vec::new();

    while let Some(line) = lines.next() {
        if let Some((name, _)) = noise::announced(line, names) {
            running = Some(name);
        } else if words.contains(&line.trim_matches(SEPARATORS)) {
            let is_last = lines.peek().map_or(has_succeeded, ends_test);
            passed.extend(running.take().filter(|_| is_last));
        }
    }
    passed
}

/// Returns true if a line ends with `word`, and neither negates it nor counts tests.
fn ends_with_verdict(line: &str, word: &str) -> bool {
    let Some(before) = line.trim_end_matches(SEPARATORS).strip_suffix(word) else { return false };
    let before = before.to_lowercase();
    let is_count = before.ends_with(' ') && is_summary(&before);
    !is_count && !["in", "un", "not ", "n't "].iter().any(|negation| before.ends_with(negation))
}

fn result(name: &str, is_passed: bool, output: &str) -> Test {
    Test::new(name, POINT, status(is_passed), output)
}

#[cfg(test)]
mod tests {
    use lectern_bundle::expected_tests::ExpectedTest;
    use proptest::prelude::*;

    use super::*;

    /// Returns the number of passed tests, or `None` if the results are garbled.
    fn passed(output: &str, word: &str) -> Option<usize> {
        let test = |name: &str| ExpectedTest { name: name.into(), prints: word.into(), ..ExpectedTest::default() };
        let reading = read(output, &ExpectedTests(vec![test("push"), test("pop")]), true).unwrap();
        reading.damage.is_none().then(|| reading.tests.iter().filter(|test| test.score > 0).count())
    }

    #[test]
    fn only_the_recorded_word_passes() {
        assert_eq!(passed("x=1 push, correct\npop: incorrect\n1 of 2 correct", "correct"), Some(1));
        assert_eq!(passed("push: not correct\npop: success", "correct"), Some(0));
        assert_eq!(passed("x=1SUCCESS: push\nFAILURE: pop", "SUCCESS"), Some(1));
    }

    #[test]
    fn word_may_follow_other_lines() {
        for (output, expected) in [
            ("push: x=1\npass\npop: here\nx=2\n\npass\nAll tests passed.", Some(2)),
            ("push: x=1\npass\npop: x=2\nexpected 1, but got 2", Some(1)),
            ("push: x=1\npass\nexpected 2, but got 1\npop: pass", None),
            ("push: x=1\npop called\npass\npop: pass", None),
            ("push: x=1\nsecond pass\npop: pass", None),
        ] {
            assert_eq!(passed(output, "pass"), expected, "{output}");
        }
    }

    proptest! {
        #[test]
        fn any_output_can_be_read(output in "(push|correct|not|[é:\\] \n]){0,12}") {
            prop_assert!(passed(&output, "correct").unwrap_or(0) <= output.matches("correct").count());
        }
    }
}
