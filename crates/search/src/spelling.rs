//! Corrects misspelled words in a question, such as `dictionry`, `fucntion` or `whileloop`. Only words that aren't in
//! the index are corrected.

use std::collections::BTreeMap;

use tantivy::collector::Count;
use tantivy::query::PhraseQuery;
use tantivy::schema::Field;
use tantivy::{Searcher, Term};

use crate::error::SearchError;
use crate::synonyms::synonyms;
use crate::tokenizer::WordKind;
use crate::{terms, tokenizer};

/// Only words of at least this length are corrected. A shorter word has too many possible corrections that differ from
/// it by one letter.
const MIN_WORD_LEN: usize = 5;
/// The number of letters at the start of a word that are assumed to be correct.
const FIXED_PREFIX_LEN: usize = 2;
/// The minimum length of each part when splitting two words that were typed as one.
const MIN_PART_LEN: usize = 3;
/// The maximum number of unknown words that the corrector examines in one question. The limit is needed because pasted
/// code contains many unknown words.
const MAX_UNKNOWN_WORDS: usize = 4;

/// A spelling corrector that uses the terms of one index field as its dictionary.
pub(crate) struct SpellingCorrector<'a> {
    pub searcher: &'a Searcher,
    pub field: Field,
}

impl SpellingCorrector<'_> {
    /// Returns the question with each unknown word corrected, if a single typo explains the word.
    pub fn corrected(&self, question: &str) -> Result<String, SearchError> {
        let (mut corrected, mut copied, mut unknown) = (String::new(), 0, 0);
        for (word, start, end) in tokenizer::words(question) {
            let is_plain = word.len() >= MIN_WORD_LEN && word.bytes().all(|byte| byte.is_ascii_lowercase());
            let is_subject = tokenizer::classify(&word) == WordKind::Subject
                && synonyms(&word).is_empty()
                && !terms::is_listed(&word);
            // Identifiers such as `KeyError` are already searched by their parts.
            let is_identifier = question[start..end].chars().skip(1).any(char::is_uppercase);
            if !is_plain || !is_subject || is_identifier || start < copied {
                continue;
            }
            if self.searcher.doc_freq(&self.term(&word))? > 0 {
                continue;
            }
            if let Some(correction) = self.find_correction(&word)? {
                corrected.extend([&question[copied..start], &correction]);
                copied = end;
            }
            unknown += 1;
            if unknown == MAX_UNKNOWN_WORDS {
                break;
            }
        }
        Ok(corrected + &question[copied..])
    }

    /// Returns the most common indexed word that is one typo away from `word`. Failing that, tries to split `word` into
    /// two words that are adjacent somewhere in the index.
    fn find_correction(&self, word: &str) -> Result<Option<String>, SearchError> {
        let known = self.stems_with_prefix(&word[..FIXED_PREFIX_LEN])?;
        // Stemming is slow, so first filter the candidates by prefix. A word always starts with its own stem, except
        // perhaps for the stem's last letter.
        let prefixes: Vec<&str> = known.keys().map(|stem| &stem[..stem.len() - 1]).collect();
        let near = typo_candidates(word)
            .into_iter()
            .filter(|candidate| prefixes.iter().any(|start| candidate.starts_with(start)));
        let counted = near.filter_map(|candidate| Some((*known.get(&tokenizer::stem(&candidate))?, candidate)));
        if let Some((_, correction)) = counted.max() {
            return Ok(Some(correction));
        }
        for at in MIN_PART_LEN..=word.len() - MIN_PART_LEN {
            let (first, second) = word.split_at(at);
            if self.searcher.doc_freq(&self.term(second))? == 0 {
                continue;
            }
            if self.searcher.search(&PhraseQuery::new(vec![self.term(first), self.term(second)]), &Count)? > 0 {
                return Ok(Some(format!("{first} {second}")));
            }
        }
        Ok(None)
    }

    /// Returns the indexed stems that start with `prefix`, each with the number of chunks that contain it.
    fn stems_with_prefix(&self, prefix: &str) -> Result<BTreeMap<String, u32>, SearchError> {
        let mut stems = BTreeMap::new();
        for segment in self.searcher.segment_readers() {
            let index = segment.inverted_index(self.field)?;
            let range = index.terms().range().ge(prefix).lt(format!("{prefix}{{"));
            let mut stream = range.into_stream().map_err(tantivy::TantivyError::from)?;
            while let Some((stem, info)) = stream.next() {
                if stem.len() >= MIN_WORD_LEN - 1 && stem.is_ascii() {
                    *stems.entry(String::from_utf8_lossy(stem).into_owned()).or_default() += info.doc_freq;
                }
            }
        }
        Ok(stems)
    }

    fn term(&self, word: &str) -> Term {
        Term::from_field_text(self.field, &tokenizer::stem(word))
    }
}

/// Returns the strings that become `word` if one letter is doubled, omitted, or swapped with the next.
///
/// Wrong or extra letters are not corrected. Correcting them would turn too many unrelated words into words from the
/// course, such as `world` into `word`.
fn typo_candidates(word: &str) -> Vec<String> {
    let mut candidates = Vec::new();
    for at in FIXED_PREFIX_LEN..=word.len() {
        let (head, tail) = word.split_at(at);
        candidates.extend(('a'..='z').map(|letter| format!("{head}{letter}{tail}")));
        if tail.starts_with(&head[at - 1..]) {
            candidates.push(format!("{head}{}", &tail[1..]));
        }
        if tail.len() > 1 {
            candidates.push(format!("{head}{}{}{}", &tail[1..2], &tail[..1], &tail[2..]));
        }
    }
    candidates
}
