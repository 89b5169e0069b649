//! The words with which people say that a test has passed or failed.

use super::index::is_in_word;

const PASS_MARKS: [&str; 5] = ["✓", "✔", "✅", "☑", "√"];
const FAIL_MARKS: [&str; 6] = ["✗", "✘", "✕", "✖", "❌", "×"];
const PASS_WORDS: [&str; 9] =
    ["passed", "pass", "ok", "okay", "passes", "correct", "success", "successful", "succeeded"];
const FAIL_WORDS: [&str; 9] =
    ["failed", "fail", "fails", "failure", "error", "incorrect", "unsuccessful", "wrong", "nok"];
const NEGATIONS: [&str; 5] = ["not", "no", "non", "never", "t"];
/// The negations that are written in one word with the verdict.
const PREFIXES: [&str; 5] = ["n", "in", "un", "non", "not"];
/// The words before a value that merely looks like a verdict.
const BEFORE_VALUES: [&str; 8] = ["expected", "expecting", "should", "be", "actual", "got", "output", "returned"];

/// Where a word is in its line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Side {
    Middle,
    Start,
    End,
    /// The line names no test.
    Alone,
}

/// A word or a mark, with the rest of its line.
#[derive(Clone, Copy, Debug)]
pub(super) struct Word<'a> {
    pub before: &'a str,
    pub text: &'a str,
    pub after: &'a str,
}

/// Returns the words and marks of a line.
pub(super) fn words(line: &str) -> impl Iterator<Item = Word<'_>> {
    let mut position = 0;
    std::iter::from_fn(move || {
        let start = position + line[position..].find(|letter: char| is_in_word(letter) || !letter.is_ascii())?;
        let rest = &line[start..];
        let first = rest.chars().next()?;
        let length =
            if is_in_word(first) { rest.find(|it| !is_in_word(it)).unwrap_or(rest.len()) } else { first.len_utf8() };
        position = start + length;
        Some(Word { before: &line[..start], text: &rest[..length], after: &rest[length..] })
    })
}

impl<'a> Word<'a> {
    pub fn side(self) -> Side {
        match (trim_name(self.before).is_empty(), trim_name(self.after).is_empty()) {
            (true, true) => Side::Alone,
            (true, false) => Side::Start,
            (false, true) => Side::End,
            (false, false) => Side::Middle,
        }
    }

    /// Returns the name of the test that this word is the verdict on.
    pub fn name(self) -> &'a str {
        trim_name(if self.side() == Side::Start { self.after } else { self.before })
    }

    /// Returns the line without this word.
    pub fn rest(self) -> String {
        format!("{} {}", trim_name(self.before), trim_name(self.after)).trim().to_owned()
    }

    /// Returns true if only spaces set the word apart, as in a sentence.
    pub fn is_in_sentence(self) -> bool {
        let is_gap = |letter: char| letter.is_ascii() && ".:-[]|=>,".contains(letter);
        let has_gap_before = self.before.trim_end().ends_with(is_gap);
        let has_gap_after = self.after.trim_start().starts_with(|letter| is_gap(letter) || letter == '(');
        !self.is_mark() && !has_gap_before && (self.side() == Side::End || !has_gap_after)
    }

    pub fn is_mark(self) -> bool {
        PASS_MARKS.contains(&self.text) || FAIL_MARKS.contains(&self.text)
    }

    /// Returns true for a mark, or a word in capitals.
    pub fn is_loud(self) -> bool {
        !self.text.contains(char::is_lowercase)
    }

    pub fn is_negated(self) -> bool {
        ends_with_negation(self.before, self.text)
    }

    fn is_pass_word(self) -> bool {
        PASS_MARKS.contains(&self.text) || PASS_WORDS.iter().any(|word| word.eq_ignore_ascii_case(self.text))
    }

    pub fn says_passed(self) -> bool {
        self.is_pass_word() && !self.is_negated()
    }

    pub fn says_failed(self) -> bool {
        let is_fail_word = FAIL_WORDS.iter().any(|word| word.eq_ignore_ascii_case(self.text));
        is_fail_word || FAIL_MARKS.contains(&self.text) || (self.is_pass_word() && self.is_negated())
    }

    /// Returns true if a program is unlikely to print this word in this place, except as a verdict.
    pub fn is_clear(self) -> bool {
        let is_passed = self.text.eq_ignore_ascii_case("passed");
        let is_usual = self.is_mark() || matches!(self.text, "PASS" | "PASSED");
        let is_ok = self.text.eq_ignore_ascii_case("ok");
        match self.side() {
            Side::Alone => is_usual || is_passed,
            Side::Start => is_usual || is_passed || is_ok,
            Side::End => is_usual || is_passed || (is_ok && !self.is_in_sentence()),
            Side::Middle => is_usual || ((is_passed || self.text == "OK") && !self.is_in_sentence()),
        }
    }

    /// Returns true in a line such as `expected: OK` or `Correct: 5`, which shows a value.
    pub fn is_value(self) -> bool {
        let name = trim_name(self.before).rsplit(' ').next().unwrap_or_default();
        let follows_label = BEFORE_VALUES.iter().any(|label| label.eq_ignore_ascii_case(name)) && !self.is_loud_pass();
        follows_label || (self.side() == Side::Start && self.text.eq_ignore_ascii_case("correct"))
    }

    fn is_loud_pass(self) -> bool {
        self.is_mark() || self.text.eq_ignore_ascii_case("passed") || self.text == "PASS"
    }
}

/// Returns true if the text `before` a verdict turns it into its opposite.
pub(super) fn ends_with_negation(before: &str, verdict: &str) -> bool {
    let spaced = before.strip_suffix([' ', '_', '-']);
    let start = spaced.unwrap_or(before);
    let (earlier, last) = start.split_at(start.trim_end_matches(char::is_alphabetic).len());
    let is_one_of = |known: &[&str]| known.iter().any(|word| word.eq_ignore_ascii_case(last));

    if spaced.is_some() {
        // A lone `t` is the end of `didn't`.
        is_one_of(&NEGATIONS) && (last.len() > 1 || earlier.ends_with(['\'', '’']))
    } else {
        is_one_of(&PREFIXES) && (verdict.starts_with(char::is_lowercase) || last.starts_with(char::is_uppercase))
    }
}

/// Removes what decorates a name, such as dots, colons and emoji.
pub(super) fn trim_name(text: &str) -> &str {
    let is_decoration = |letter: char| " .:,!|*=>".contains(letter) || !(letter.is_ascii() || is_in_word(letter));
    let mut name = text;
    loop {
        let mut trimmed = name.trim_start_matches(|letter| is_decoration(letter) || "])".contains(letter));
        trimmed = trimmed.trim_end_matches(|letter| is_decoration(letter) || "[(-".contains(letter));
        if ["- ", "--", "->"].iter().any(|dash| trimmed.starts_with(dash)) {
            trimmed = trimmed.trim_start_matches('-');
        }
        if trimmed.find(']').is_none_or(|at| at + 1 == trimmed.len()) {
            trimmed = trimmed.trim_start_matches('[');
        }
        if !trimmed.contains('[') {
            trimmed = trimmed.trim_end_matches(']');
        }
        if trimmed.len() == name.len() {
            return name;
        }
        name = trimmed;
    }
}
