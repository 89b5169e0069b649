//! Finds and normalises the numbers in a text. `1,200`, `1200.0` and `$1200` have the same value, as do `seven` and
//! `7`.

use crate::fingerprint::tokenizer::has_no_spaces;

/// A number found in a text, with its position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Number {
    /// The normalised value: the shortest decimal form, without separators. Fractions such as `1/2` are kept as
    /// written.
    pub value: String,
    /// The byte offset where the number starts.
    pub start: usize,
    /// The byte offset just past the number.
    pub end: usize,
}

const NUMBER_WORDS: &[&str] = &[
    "zero",
    "one",
    "two",
    "three",
    "four",
    "five",
    "six",
    "seven",
    "eight",
    "nine",
    "ten",
    "eleven",
    "twelve",
    "thirteen",
    "fourteen",
    "fifteen",
    "sixteen",
    "seventeen",
    "eighteen",
    "nineteen",
    "twenty",
];
const TENS: &[(&str, u32)] =
    &[("thirty", 30), ("forty", 40), ("fifty", 50), ("sixty", 60), ("seventy", 70), ("eighty", 80), ("ninety", 90)];

/// Returns the numbers in a text, in order. Recognises digits and simple English number words.
pub fn numbers(text: &str) -> Vec<Number> {
    let mut found = Vec::new();
    let mut at = 0;
    while let Some(c) = text[at..].chars().next() {
        let length = if c.is_ascii_digit() {
            let length = number_len(&text[at..]);
            let value = normalise(&text[at..at + length]);
            found.push(Number { value, start: at, end: at + length });
            length
        } else if c.is_alphabetic() && !has_no_spaces(c) {
            let ends = |c: char| !c.is_alphanumeric() || has_no_spaces(c);
            let length = text[at..].find(ends).unwrap_or(text.len() - at);
            if let Some(value) = parse_number_word(&text[at..at + length]) {
                found.push(Number { value, start: at, end: at + length });
            }
            length
        } else {
            c.len_utf8()
        };
        at += length;
    }
    found
}

/// Returns the length in bytes of the number at the start of `text`, including any thousands separators, decimals and
/// denominator.
fn number_len(text: &str) -> usize {
    let bytes = text.as_bytes();
    let is_digit = |at: usize| bytes.get(at).is_some_and(u8::is_ascii_digit);
    let skip_digits = |mut at: usize| {
        while is_digit(at) || (bytes.get(at) == Some(&b',') && (1..=3).all(|n| is_digit(at + n)) && !is_digit(at + 4)) {
            at += 1;
        }
        at
    };
    let mut end = skip_digits(0);
    for separator in *b"./" {
        if bytes.get(end) == Some(&separator) && is_digit(end + 1) {
            end = skip_digits(end + 1);
        }
    }
    end
}

fn normalise(written: &str) -> String {
    let plain: String = written.chars().filter(|c| *c != ',').collect();
    if plain.contains('/') {
        return plain;
    }
    plain.parse().map_or(plain, format_number)
}

/// Formats a value like `Number::value`: rounded to four decimal places, without trailing zeros.
pub fn format_number(value: f64) -> String {
    let rounded = (value * 1e4).round() / 1e4;
    // Format -0 as 0, so that the two compare equal.
    format!("{}", if rounded == 0.0 { 0.0 } else { rounded })
}

fn parse_number_word(word: &str) -> Option<String> {
    let lower = word.to_lowercase();
    let small = NUMBER_WORDS.iter().position(|known| *known == lower).map(|n| n.to_string());
    small.or_else(|| TENS.iter().find(|(known, _)| *known == lower).map(|(_, n)| n.to_string()))
}
