//! Turns English text into terms that can be compared: `Handing in` and `submit` are the same term.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::LazyLock;

use serde::Deserialize;

/// An ending stays if fewer bytes would remain.
const MIN_STEM_BYTES: usize = 3;

pub(super) static VOCABULARY: LazyLock<Vocabulary> = LazyLock::new(|| {
    let file = toml::from_str(include_str!("vocabulary.toml")).expect("the vocabulary is valid");
    Vocabulary::new(&file)
});

/// The contents of `vocabulary.toml`, which explains the fields.
#[derive(Deserialize)]
struct File {
    fillers: String,
    hints: String,
    destructive: String,
    inquiries: String,
    unstemmed: String,
    synonyms: Vec<String>,
    spellings: BTreeMap<String, Vec<String>>,
}

#[derive(Default)]
pub(super) struct Vocabulary {
    fillers: HashSet<String>,
    unstemmed: HashSet<String>,
    hints: HashSet<String>,
    destructive: HashSet<String>,
    inquiries: HashSet<String>,
    synonyms: Vec<Vec<String>>,
    /// By the first stem of a spelling: its second stem if it has one, and the word that replaces it.
    spellings: HashMap<String, Vec<(Option<String>, String)>>,
}

/// How much a word says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Class {
    Filler,
    Hint,
    Number,
    Content,
}

/// A word of a query or of a row.
#[derive(Debug)]
pub(super) struct Term {
    /// The word as it was written. A spelling such as `hand in` has two.
    pub(super) text: String,
    pub(super) stem: String,
    pub(super) class: Class,
}

/// Splits a text at everything but letters and digits.
pub(super) fn split(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty())
}

impl Vocabulary {
    fn new(file: &File) -> Self {
        let set = |words: &str| split(words).map(str::to_owned).collect();
        let base = Self {
            fillers: set(&file.fillers),
            unstemmed: set(&file.unstemmed),
            destructive: set(&file.destructive),
            inquiries: set(&file.inquiries),
            ..Self::default()
        };
        let stems = |words: &str| split(words).map(|word| base.stem(word)).collect::<Vec<_>>();

        let mut spellings: HashMap<_, Vec<_>> = HashMap::new();
        for (word, others) in &file.spellings {
            for other in others {
                let mut parts = stems(other).into_iter();
                spellings.entry(parts.next().unwrap_or_default()).or_default().push((parts.next(), word.clone()));
            }
        }

        let hints = stems(&file.hints).into_iter().collect();
        let synonyms = file.synonyms.iter().map(|line| stems(line)).collect();
        Self { hints, synonyms, spellings, ..base }
    }

    /// Returns the terms of a text that is in lower case and without accents.
    pub(super) fn terms(&self, folded: &str) -> Vec<Term> {
        let joined = folded.replace('’', "'").replace("n't", "nt");
        let mut words = split(&joined).map(|word| (word, self.stem(word))).peekable();

        let mut terms = Vec::new();
        while let Some((mut word, mut stem)) = words.next() {
            let mut text = word.to_owned();
            let next = words.peek().map(|(_, stem)| stem);
            let mut spellings = self.spellings.get(&stem).into_iter().flatten();
            if let Some((second, usual)) = spellings.find(|(second, _)| second.is_none() || second.as_ref() == next) {
                if let Some((rest, _)) = words.next_if(|_| second.is_some()) {
                    text = format!("{word} {rest}");
                }
                word = usual;
                stem = self.stem(usual);
            }
            terms.push(Term { text, class: self.class(word, &stem), stem });
        }
        terms
    }

    fn class(&self, word: &str, stem: &str) -> Class {
        if self.fillers.contains(word) {
            Class::Filler
        } else if self.hints.contains(stem) {
            Class::Hint
        } else if word.bytes().all(|byte| byte.is_ascii_digit()) {
            Class::Number
        } else {
            Class::Content
        }
    }

    /// Removes a word's inflection. Unlike a full stemmer, it keeps `accommodation` and `activity` as they are.
    fn stem(&self, word: &str) -> String {
        fn without<'w>(word: &'w str, ending: &str) -> Option<&'w str> {
            word.strip_suffix(ending).filter(|rest| rest.len() >= MIN_STEM_BYTES)
        }

        if self.unstemmed.contains(word) {
            return word.into();
        }
        if let Some(rest) = without(word, "ies").or_else(|| without(word, "ied")) {
            return format!("{rest}y");
        }
        let singular = without(word, "s").filter(|rest| !rest.ends_with('s')).unwrap_or(word);
        if self.unstemmed.contains(singular) {
            return singular.into();
        }

        let stem = ["ing", "ed", "e"].iter().find_map(|ending| without(singular, ending)).unwrap_or(singular);
        match stem.as_bytes() {
            [_, _, .., a, b] if a == b && b.is_ascii_alphabetic() => stem[..stem.len() - 1].into(),
            _ => stem.into(),
        }
    }

    /// Returns the stems that can stand for `stem`.
    pub(super) fn synonyms(&self, stem: &str) -> Vec<&str> {
        let lines = self.synonyms.iter().filter(|line| line.iter().any(|it| it == stem));
        lines.flatten().map(String::as_str).collect()
    }

    pub(super) fn is_inquiry(&self, first: &Term) -> bool {
        self.inquiries.contains(&first.text)
    }

    pub(super) fn is_destructive(&self, verb: &Term) -> bool {
        self.destructive.contains(&verb.text) || self.destructive.contains(&verb.stem)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn forms_of_a_word_are_one_term() {
        let stems = |text| VOCABULARY.terms(text).into_iter().map(|term| term.stem).collect::<Vec<_>>();
        assert_eq!(stems("quizzes grading copies classes dropped added"), stems("quiz grade copy class drop add"));
        assert_eq!(stems("hasn't handed in"), stems("not submitted"));
        assert_ne!(stems("notes"), stems("not"));
    }
}
