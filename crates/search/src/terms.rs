//! Splits a question into its terms, each with the other wordings that a page may use for it.

use std::collections::HashMap;
use std::sync::LazyLock;

use crate::synonyms::synonyms;
use crate::tokenizer::{self, WordKind};

/// The length of the longest phrase in `related.txt`, in words.
const MAX_PHRASE_WORDS: usize = 8;

/// The entries of `related.txt`, by what students say. Related terms are looser than synonyms: they help to find a
/// page, but don't make two questions the same.
static RELATED: LazyLock<HashMap<String, Related>> = LazyLock::new(|| {
    let mut entries = HashMap::<String, Related>::new();
    for line in include_str!("related.txt").lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let (said, written) = line.split_once(" => ").unwrap_or((line, ""));
        for phrase in said.trim_start_matches("~ ").split(", ") {
            let key = Stems::of(phrase).0 + if phrase.ends_with('?') { "?" } else { "" };
            let entry = entries.entry(key).or_default();
            entry.is_minor |= line.starts_with('~');
            entry.wordings.extend(written.split_terminator(", ").map(Stems::of));
        }
    }
    entries
});

#[derive(Clone, Default)]
struct Related {
    wordings: Vec<Stems>,
    is_minor: bool,
}

/// The stems of a text, with a space around each, so that a phrase can be found as a substring.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Stems(String);

impl Stems {
    pub fn of(text: &str) -> Stems {
        Stems::join(&tokenizer::stemmed(text))
    }

    pub fn join(stems: &[String]) -> Stems {
        Stems(format!(" {} ", stems.join(" ")))
    }

    pub fn words(&self) -> impl Iterator<Item = &str> {
        self.0.split_whitespace()
    }

    pub fn is_phrase(&self) -> bool {
        self.words().nth(1).is_some()
    }

    pub fn contains(&self, phrase: &Stems) -> bool {
        self.0.contains(&phrase.0)
    }

    /// Returns the stems before and after the first occurrence of a phrase.
    pub fn around(&self, phrase: &Stems) -> Option<(&str, &str)> {
        self.0.split_once(&phrase.0)
    }
}

/// A word or phrase that says what a question is about.
#[derive(Clone, Debug, Default)]
pub(crate) struct Term {
    /// The student's wording.
    pub own: Stems,
    /// Synonyms and related terms.
    pub others: Vec<Stems>,
    /// True for a number, or a word like "basically" that says little about the subject.
    pub is_minor: bool,
}

impl Term {
    /// Returns true for a term like `|>` or `'a`.
    pub fn is_symbol(&self) -> bool {
        self.own.words().all(|word| !word.starts_with(char::is_alphanumeric))
    }

    pub fn wordings(&self) -> impl Iterator<Item = &Stems> {
        std::iter::once(&self.own).chain(&self.others)
    }
}

/// Returns true if `related.txt` lists a word, which is therefore no typo.
pub(crate) fn is_listed(word: &str) -> bool {
    RELATED.contains_key(&Stems::of(word).0)
}

/// Returns true if a word says little about a question's subject.
pub(crate) fn is_minor(word: &str) -> bool {
    RELATED.get(&Stems::of(word).0).is_some_and(|it| it.is_minor)
}

/// Returns the stems that name a question's subject. Numbers and words like "basically" are left out.
pub fn subject_stems(question: &str) -> Vec<String> {
    let names_subject = |word: &String| {
        tokenizer::classify(word) == WordKind::Subject && word.contains(char::is_alphabetic) && !is_minor(word)
    };
    let words = tokenizer::words(question).into_iter().map(|(word, ..)| word);
    words.filter(names_subject).map(|word| tokenizer::stem(&word)).collect()
}

/// Returns the distinct terms among a question's normalized words.
pub(crate) fn terms(words: &[&str]) -> Vec<Term> {
    let stems: Vec<String> = words.iter().map(|word| tokenizer::stem(word)).collect();
    let mut found: Vec<Term> = Vec::new();
    let mut at = 0;
    while let Some(word) = words.get(at) {
        let (length, related) = longest_entry(&stems[at..]).unwrap_or((1, Related::default()));
        let mut term =
            Term { own: Stems::join(&stems[at..at + length]), others: related.wordings, is_minor: related.is_minor };
        at += length;

        if length == 1 {
            if tokenizer::classify(word) != WordKind::Subject {
                continue;
            }
            let is_letter = word.len() == 1 && word.starts_with(char::is_alphabetic);
            let is_number = word.contains(char::is_numeric) && !word.contains(char::is_alphabetic);
            term.is_minor |= is_letter || is_number;
            term.others.extend(synonyms(word).iter().copied().map(Stems::of));
        }

        term.others.retain(|other| *other != term.own);
        term.others.sort();
        term.others.dedup();
        if found.iter().all(|known| known.own != term.own) {
            found.push(term);
        }
    }
    found
}

/// Returns the longest entry that `stems` start with, and its length.
fn longest_entry(stems: &[String]) -> Option<(usize, Related)> {
    if let Some(entry) = RELATED.get(&(Stems::join(stems).0 + "?")) {
        return Some((stems.len(), entry.clone()));
    }
    let entry_of = |length: usize| Some((length, RELATED.get(&Stems::join(&stems[..length]).0)?.clone()));
    (1..=stems.len().min(MAX_PHRASE_WORDS)).rev().find_map(entry_of)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn main_terms(question: &str) -> Vec<String> {
        let words: Vec<&str> = question.split(' ').collect();
        terms(&words).into_iter().filter(|it| !it.is_minor).map(|it| it.own.0.trim().to_owned()).collect()
    }

    #[test]
    fn phrases_count_as_one_term() {
        assert_eq!(main_terms("how does a for loop basically work"), ["for loop"]);
        assert_eq!(main_terms("what is a loop"), ["is a loop"]);
        assert_eq!(main_terms("what is a loop guard"), ["loop", "guard"]);
    }

    #[test]
    fn wish_for_a_length_is_not_the_subject() {
        for wish in ["answer in two sentences", "keep it short", "briefly", "in depth", "step by step"] {
            assert_eq!(main_terms(&format!("what is a heap {wish}")), ["heap"], "{wish}");
        }
    }

    #[test]
    fn every_entry_can_match() {
        for (said, related) in &*RELATED {
            assert!((1..=MAX_PHRASE_WORDS).contains(&said.split_whitespace().count()), "{said}");
            assert!(related.wordings.iter().all(|it| it.words().next().is_some()), "{said}");
        }
    }
}
