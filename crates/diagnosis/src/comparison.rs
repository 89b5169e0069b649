//! Reads the expected and the actual output from a test's message, and lines them up.

use crate::syntax::{number, tokens};

const INPUT_LABELS: [&str; 2] = ["input", "stdin"];
const EXPECTED_LABELS: [&str; 4] = ["expected", "expected output", "correct output", "want"];
const ACTUAL_LABELS: [&str; 7] = ["actual", "actual output", "got", "but got", "your output", "received", "output"];
/// Sequences that are common in regular expressions and rare in output.
const PATTERN_SIGNS: [&str; 8] = ["\\s", "\\d", "\\w", "\\b", "\\n", "\\.", ".*", "(?"];

/// A test's comparison of two outputs.
#[derive(Debug, PartialEq, Eq)]
pub struct Comparison<'a> {
    /// The text before the comparison, such as the program's error output.
    pub preamble: &'a str,
    /// The program's input, or an empty string.
    pub input: &'a str,
    /// The expected output, or a pattern for it.
    pub expected: &'a str,
    /// The program's output.
    pub actual: &'a str,
}

impl<'a> Comparison<'a> {
    /// Parses labelled sections, as in `Expected:` and `Actual:`, or check50's `expected "a", not "b"`.
    pub fn parse(output: &'a str) -> Option<Self> {
        Self::parse_sections(output).or_else(|| {
            let (preamble, rest) = output.split_once("expected \"")?;
            let (expected, rest) = rest.split_once("\", not \"")?;
            let (actual, _) = rest.lines().next()?.rsplit_once('"')?;
            let trim = |text: &'a str| text.trim_end_matches("\\n");
            Some(Self { preamble, input: "", expected: trim(expected), actual: trim(actual) })
        })
    }

    fn parse_sections(output: &'a str) -> Option<Self> {
        let expected = find_label(output, 0, &EXPECTED_LABELS)?;
        // Look for `Actual:`, which Lectern's test runner prints, before the other labels. Otherwise, a line like
        // `Output: 3` inside the expected output could be mistaken for a label.
        let actual = find_label(output, expected.1, &ACTUAL_LABELS[..1])
            .or_else(|| find_label(output, expected.1, &ACTUAL_LABELS))
            .or_else(|| find_label(output, 0, &ACTUAL_LABELS))?;
        let input = find_label(output, 0, &INPUT_LABELS).filter(|input| input.0 < expected.0);
        let starts = [Some(expected.0), Some(actual.0), input.map(|input| input.0)];
        let section = |(_, start): (usize, usize)| {
            let end = starts.iter().flatten().copied().filter(|other| *other >= start).min();
            output[start..end.unwrap_or(output.len())].trim()
        };
        Some(Self {
            preamble: &output[..starts.iter().flatten().copied().min()?],
            input: input.map_or_default(section),
            expected: section(expected),
            actual: section(actual),
        })
    }

    /// Returns true if the expected text looks like a regular expression.
    pub fn is_pattern(&self) -> bool {
        self.expected.starts_with('^') || PATTERN_SIGNS.iter().any(|sign| self.expected.contains(sign))
    }

    /// Returns the expected output as plain text. If the test expects a regular expression, builds a sample text that
    /// matches it, with lines broken as in `actual`. Returns `None` if the expression is too general for that.
    pub fn expected_text(&self, actual: &str) -> Option<String> {
        if !self.is_pattern() {
            return Some(self.expected.into());
        }
        let mut rest = self.expected.trim_start_matches('^').trim_end_matches('$');
        let (mut text, width) = (String::new(), actual.lines().next().map_or(0, |line| tokens(line).len()));
        while let Some(c) = rest.chars().next() {
            let mut used = c.len_utf8();
            if let Some(space) = ["\\s+", "\\s*", "\\s", "\\n", " *", " +"].iter().find(|it| rest.starts_with(**it)) {
                let is_full = text.lines().last().is_some_and(|line| tokens(line).len() >= width);
                text.push(if *space == "\\n" || (space.starts_with('\\') && is_full) { '\n' } else { ' ' });
                used = space.len();
            } else if c == '(' {
                // Leave out an optional group.
                used = rest.find(')').filter(|at| rest[*at..].starts_with(")?"))? + 2;
            } else if c == '\\' {
                text.push(rest[1..].chars().next().filter(char::is_ascii_punctuation)?);
                used = 2;
            } else if "[]{}|*+?.)".contains(c) {
                return None;
            } else {
                text.push(c);
            }
            rest = &rest[used..];
        }
        Some(text)
    }
}

/// Finds the first line that starts with one of `labels` and a colon, searching from byte offset `from`. Returns the
/// offsets of that line and of the text after the colon.
fn find_label(output: &str, from: usize, labels: &[&str]) -> Option<(usize, usize)> {
    let mut start = 0;
    for line in output.split_inclusive('\n') {
        if let Some((label, _)) = line.split_once(':')
            && start >= from
            && labels.iter().any(|it| label.trim().eq_ignore_ascii_case(it))
        {
            return Some((start, start + label.len() + 1));
        }
        start += line.len();
    }
    None
}

/// Strips input prompts from the start of `actual`, unless `expected` starts with them too. Input isn't echoed in a
/// test, so a prompt ends up on the same line as the next output, as in `Minutes: 2 h`.
pub(crate) fn without_prompts<'a>(actual: &'a str, expected: &str, prompts: &[&str]) -> &'a str {
    let is_unexpected = |prompt: &str| !expected.starts_with(prompt);
    let mut rest = actual;
    while let Some(after) = prompts.iter().filter(|it| is_unexpected(it)).find_map(|prompt| rest.strip_prefix(*prompt))
    {
        rest = after.trim_start();
    }
    if rest.len() < actual.len() || !prompts.is_empty() {
        return rest;
    }
    // Outside Python, prompts are printed like any other text, so they can't be identified in the code. Guess that the
    // text up to the first `:` or `?` is a prompt.
    let first_line = |text: &'_ str| text.lines().next().unwrap_or_default().to_owned();
    // A pattern may start with the prompt as an optional group.
    let expected = expected.strip_prefix("^(").and_then(|it| it.split_once(")?")).map_or(expected, |(_, rest)| rest);
    match first_line(actual).find([':', '?']) {
        Some(at) if !first_line(expected).contains([':', '?']) && !actual[..at].contains(char::is_numeric) => {
            actual[at + 1..].trim_start()
        }
        _ => actual,
    }
}

/// Returns how many lines the program printed before the part that the test compares. Many tests ignore such leading
/// lines.
pub(crate) fn leading_lines(actual: &[&str], first_expected: &str) -> usize {
    let shape = |line: &str| -> Vec<String> {
        tokens(line)
            .iter()
            .map(|token| if number(token).is_some() { String::new() } else { token.to_lowercase() })
            .collect()
    };
    let wanted = shape(first_expected);
    let shared = |line: &str| {
        let found = shape(line);
        (found == wanted, wanted.iter().filter(|token| found.contains(token)).count())
    };
    // `max_by_key` returns the last of equal elements, so search backwards to get the first.
    (0..actual.len().min(1_000)).rev().max_by_key(|at| shared(actual[*at])).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_formats_of_common_checkers() {
        for output in [
            "Input:\n45\nExpected:\n1 h\nActual:\n2 h",
            "Expected output: 1 h\nYour output: 2 h\n",
            "Got: 2 h\nExpected: 1 h",
            "expected \"1 h\\n\", not \"2 h\\n\"",
        ] {
            let comparison = Comparison::parse(output).expect(output);
            assert_eq!((comparison.expected, comparison.actual), ("1 h", "2 h"), "{output}");
        }
        assert_eq!(Comparison::parse("a.c:1: error: expected ';'"), None);
    }

    #[test]
    fn simple_regex_is_converted_to_sample_text() {
        let text = |expected| Comparison { preamble: "", input: "", expected, actual: "" }.expected_text("1 x 200");
        assert_eq!(text(r"^(Cents: *)?2 x 200\s+1 x 50$").as_deref(), Some("2 x 200\n1 x 50"));
        assert_eq!(text(r"^\d+ x"), None);
    }

    #[test]
    fn optional_prompt_is_not_blamed() {
        assert_eq!(without_prompts("Cents: 2 x 200", "^(Cents: *)?2 x 200$", &[]), "2 x 200");
    }
}
