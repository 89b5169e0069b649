//! Recognises the answer to a question that only looks up a term, such as "what does elif mean?".
//!
//! A code sample or a table with the term scores almost as well as its explanation, so the scores can't decide.

use crate::fit::NAMING;
use crate::passage::Passage;
use crate::sentences::{is_code, sentences};
use crate::terms::Stems;

const ARTICLES: [&str; 3] = ["a", "an", "the"];

/// The term that a question looks up.
pub(crate) struct Lookup(Stems);

impl Lookup {
    /// Returns `None` for any other kind of question.
    pub fn parse(question: &str) -> Option<Lookup> {
        let question = question.to_lowercase();
        let words: Vec<&str> = question.trim().trim_end_matches('?').split_whitespace().collect();
        let term = match words.as_slice() {
            ["what", "does" | "do", term @ .., "mean" | "do"]
            | ["what", "is" | "are", term @ ..]
            | ["what's" | "whats" | "define", term @ ..] => term.iter().copied(),
            _ => return None,
        };

        let term: Vec<&str> = term.skip_while(|word| ARTICLES.contains(word)).collect();
        let stems = Stems::of(&term.join(" "));
        let has_words = stems.words().next().is_some();
        has_words.then_some(Lookup(stems))
    }

    /// Returns true if a sentence starts with the term, or introduces it as a name.
    pub fn is_explained_in(&self, passage: &Passage) -> bool {
        prose(passage).iter().filter(|sentence| sentence.ends_with('.')).any(|sentence| {
            let stems = Stems::of(sentence);
            let Some((before, after)) = stems.around(&self.0) else { return false };
            let before = ARTICLES.iter().find_map(|it| before.strip_suffix(it)?.strip_suffix(' ')).unwrap_or(before);
            (before.is_empty() && !after.is_empty()) || NAMING.iter().any(|it| before.ends_with(it))
        })
    }

    /// Returns true if the heading or a sentence has the term.
    pub fn is_mentioned_in(&self, passage: &Passage) -> bool {
        prose(passage).iter().chain([&passage.title]).any(|text| Stems::of(text).contains(&self.0))
    }
}

/// Returns the sentences outside code and tables, in lower case.
fn prose(passage: &Passage) -> Vec<String> {
    let text = passage.text();
    let blocks = text.split("```").step_by(2).flat_map(|part| part.split("\n\n")).map(str::trim);
    blocks
        .filter(|block| !block.starts_with('|') && !is_code(block))
        .flat_map(sentences)
        .map(str::to_lowercase)
        .collect()
}
