//! Builds the excerpt that is shown for a search hit.

use super::find::Part;
use crate::tokenizer;

/// The number of words to show before the first match in an excerpt.
const CONTEXT_WORDS: usize = 8;
/// The length of an excerpt, in words.
const EXCERPT_WORDS: usize = 30;

/// Returns an excerpt around the densest cluster of matches, split into matching and non-matching parts. `is_match` is
/// called with each word's stem and the word itself.
pub(super) fn around(text: &str, is_match: impl Fn(&str, &str) -> bool) -> Vec<Part> {
    let all = tokenizer::words(text);
    let hits: Vec<bool> =
        tokenizer::stemmed(text).iter().zip(&all).map(|(stem, (word, ..))| is_match(stem, word)).collect();
    let Some(first) = densest(&hits) else { return Vec::new() };
    let from = first.saturating_sub(CONTEXT_WORDS);
    let to = (from + EXCERPT_WORDS).min(all.len());
    let (mut parts, mut at) = (Vec::new(), all[from].1);
    for ((_, start, end), hit) in all[from..to].iter().zip(&hits[from..to]) {
        // Skip overlapping matches. For example, `KeyError` also yields the words `key` and `error`.
        if *hit && *start >= at {
            push(&mut parts, &text[at..*start], false);
            push(&mut parts, &text[*start..*end], true);
            at = *end;
        }
    }
    push(&mut parts, &text[at..all[to - 1].2.max(at)], false);
    parts
}

/// Returns the index of the first hit in the densest cluster. That cluster is the span with the most hits among all
/// spans that fit in an excerpt.
fn densest(hits: &[bool]) -> Option<usize> {
    let hits_from =
        |at: usize| hits[at..(at + EXCERPT_WORDS - CONTEXT_WORDS).min(hits.len())].iter().filter(|hit| **hit).count();
    let positions = (0..hits.len()).filter(|at| hits[*at]);
    positions.max_by_key(|at| (hits_from(*at), std::cmp::Reverse(*at)))
}

/// Appends a part with its whitespace collapsed to single spaces. Skips empty text.
fn push(parts: &mut Vec<Part>, text: &str, hit: bool) {
    if !text.is_empty() {
        parts.push(Part { text: collapse_whitespace(text), hit });
    }
}

fn collapse_whitespace(text: &str) -> String {
    let mut line = String::with_capacity(text.len());
    for c in text.chars() {
        match c.is_whitespace() {
            true if line.ends_with(' ') => {}
            true => line.push(' '),
            false => line.push(c),
        }
    }
    line
}

#[cfg(test)]
mod tests {
    use super::*;

    fn marked_excerpt(text: &str, wanted: &str) -> String {
        let parts = around(text, |_, word| word == wanted);
        parts.into_iter().map(|part| if part.hit { format!("[{}]", part.text) } else { part.text }).collect()
    }

    #[test]
    fn excerpt_has_highlighted_matches_and_their_context() {
        let before: Vec<String> = (0..40).map(|n| format!("w{n}")).collect();
        let text = format!("{} A Loop\nends; a loop. {}", before.join(" "), before.join(" "));
        let shown = marked_excerpt(&text, "loop");
        assert!(shown.starts_with("w33 w34") && shown.contains("A [Loop] ends; a [loop]. w0"), "{shown}");
    }

    #[test]
    fn excerpt_is_empty_without_match() {
        assert_eq!(marked_excerpt("", "loop"), "");
        assert_eq!(marked_excerpt("while", "loop"), "");
    }

    proptest::proptest! {
        #[test]
        fn excerpt_is_substring_of_text(text in ".{0,300}", wanted in "[a-z]{1,2}") {
            let parts = around(&text, |_, word| word.contains(&wanted));
            let whole: String = parts.into_iter().map(|part| part.text).collect();
            proptest::prop_assert!(collapse_whitespace(&text).contains(&whole));
        }
    }
}
