//! Hides the parts of a line that vary between runs, such as a duration.

use std::sync::LazyLock;

use fancy_regex::Regex;

use super::words::ends_with_negation;

/// Stands for any text in a recorded line.
pub(super) const MASK: char = '…';
/// Stands for a duration or an address. Every run's lines get it, so it needs no wildcard.
const VALUE: &str = "#";
/// A longer line is no test's.
pub(super) const MAX_LINE_BYTES: usize = 500;

/// A duration or the progress in brackets at the end of a line. Some tools print it only for slow tests. Progress has
/// square brackets, and `(50%)` may be partial credit.
static TRAILER: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r" ?(?:[\[(][<0-9./ ]+(?:[mnuµ]?s|secs?|seconds?|CPU )[\])]|\[[0-9. ]+%\])$")
        .expect("the regex is valid")
});
/// A duration, a pointer or Valgrind's process number.
static VALUES: LazyLock<Regex> = LazyLock::new(|| {
    let durations =
        r"[0-9]+\.[0-9]+(?:e-[0-9]+)? ?(?:[mnuµ]?s|secs?|seconds?)\b|[0-9]+ ?(?:[mnuµ]s|[a-z]{4,5}seconds)\b";
    Regex::new(&format!("{durations}|0x[0-9a-f]{{9,}}|==[0-9]+==")).expect("the regex is valid")
});

/// Returns a line with single spaces, and without the values that are known to vary.
pub(super) fn normalise(line: &str) -> String {
    // A carriage return starts the line again.
    let shown = line.trim_end().rsplit('\r').next().unwrap_or_default();
    let text = shown.split_whitespace().collect::<Vec<_>>().join(" ");
    let text = text.replace('\u{fe0f}', "").replace(MASK, "...");
    if !text.contains(|letter: char| letter.is_ascii_digit()) {
        return text;
    }

    let (start, end) = text.split_at(text.ceil_char_boundary(text.len().saturating_sub(2 * MAX_LINE_BYTES)));
    let end = match TRAILER.find(end) {
        Ok(Some(trailer)) => &end[..trailer.start()],
        _ => end,
    };
    format!("{start}{}", VALUES.try_replacen(end, 0, VALUE).unwrap_or(end.into()))
}

/// Returns the normalised lines of `output` that could be a test's.
pub(super) fn split(output: &str) -> Vec<String> {
    output.lines().map(normalise).filter(|line| !line.is_empty() && line.len() <= MAX_LINE_BYTES).collect()
}

/// Returns a line with `#` for each number.
pub(super) fn without_numbers(line: &str) -> String {
    let mut shape = String::new();
    for letter in line.chars() {
        if !letter.is_ascii_digit() {
            shape.push(letter);
        } else if !shape.ends_with('#') {
            shape.push('#');
        }
    }
    shape
}

/// Returns `line` with a mask for the words that differ in the `other` run.
pub(super) fn mask(line: &str, other: &str) -> String {
    let mut words: Vec<&str> = line.split(' ').collect();
    let others: Vec<&str> = other.split(' ').collect();
    let mask = MASK.to_string();

    if words.len() == others.len() {
        for (word, _) in words.iter_mut().zip(others).filter(|(word, other)| **word != *other) {
            *word = &mask;
        }
    } else {
        let start = words.iter().zip(&others).take_while(|(word, other)| word == other).count();
        let ends = words[start..].iter().rev().zip(others[start..].iter().rev());
        let end = words.len() - ends.take_while(|(word, other)| word == other).count();
        words.splice(start..end, [mask.as_str()]);
    }
    words.join(" ")
}

/// Returns what comes before a recorded line, if `line` ends with it.
pub(super) fn strip_ending<'a>(line: &'a str, recorded: &str) -> Option<&'a str> {
    let mut parts = recorded.rsplit(MASK);
    let mut rest = line.strip_suffix(parts.next()?)?;
    for part in parts {
        rest = &rest[..rest.rfind(part)?];
    }
    Some(rest)
}

/// Returns the last line with text in a run's output, masked by a second run.
pub(crate) fn last_line(output: &str, again: &str) -> String {
    let last = |output: &str| {
        let mut lines = output.lines().rev().filter(|line| !line.starts_with("make")).map(normalise);
        lines.find(|line| line.contains(char::is_alphanumeric)).unwrap_or_default()
    };
    let (line, other) = (last(output), last(again));
    let line = if line == other { line } else { mask(&line, &other) };
    line[line.ceil_char_boundary(line.len().saturating_sub(MAX_LINE_BYTES))..].to_owned()
}

/// Returns true if `output` has a recorded line. Other output may come before it.
pub(crate) fn has_line(output: &str, recorded: &str) -> bool {
    let is_digit = |letter: char| letter.is_ascii_digit();
    let changes_meaning = |before: &str| {
        ends_with_negation(before, recorded) || (before.ends_with(is_digit) && recorded.starts_with(is_digit))
    };
    let is_match = |line: String| strip_ending(&line, recorded).is_some_and(|before| !changes_meaning(before));
    recorded.is_empty() || output.lines().map(normalise).any(is_match)
}
