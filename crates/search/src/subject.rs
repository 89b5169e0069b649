//! Measures how well a text covers the subject of a question, by checking which of the question's key words it
//! contains.

use crate::passage::Passage;
use crate::terms::{Stems, Term};
use crate::tokenizer;

/// How much a synonym counts. A related phrase counts in full, because it rarely matches by chance.
const SYNONYM_CREDIT: f32 = 0.85;
/// How much a minor term weighs, compared with another term of the same rarity.
pub(crate) const MINOR_WEIGHT: f32 = 0.2;

/// The words that say what a question is about.
#[derive(Debug, Clone, Default)]
pub struct Subject {
    pub(crate) words: Vec<SubjectWord>,
}

/// One term of a question, with its rarity in the search index.
#[derive(Debug, Clone)]
pub(crate) struct SubjectWord {
    pub term: Term,
    pub rarity: f32,
    /// True if no indexed passage has the term, in any wording.
    pub is_unknown: bool,
}

impl SubjectWord {
    fn weight(&self) -> f32 {
        if self.term.is_minor { MINOR_WEIGHT * self.rarity } else { self.rarity }
    }

    /// Returns 1 if `text` has the term, a little less if it has a synonym, and otherwise 0.
    pub fn credit(&self, text: &Stems) -> f32 {
        let credit = |it: &Stems| if self.is_synonym(it) { SYNONYM_CREDIT } else { 1.0 };
        self.term.wordings().filter(|it| text.contains(it)).map(credit).fold(0.0, f32::max)
    }

    /// Returns true if `text` has the term itself or a related phrase.
    pub fn is_worded_in(&self, text: &Stems) -> bool {
        self.term.wordings().any(|it| !self.is_synonym(it) && text.contains(it))
    }

    fn is_synonym(&self, wording: &Stems) -> bool {
        *wording != self.term.own && !wording.is_phrase()
    }
}

impl Subject {
    /// Returns the subject words of a text, all with the same weight.
    pub fn of(text: &str) -> Subject {
        let word = |stem| SubjectWord {
            term: Term { own: Stems::join(&[stem]), ..Term::default() },
            rarity: 1.0,
            is_unknown: false,
        };
        Subject { words: tokenizer::content_words(text).into_iter().map(word).collect() }
    }

    /// Returns the fraction of the subject words that `text` contains, weighted by rarity. Returns 0 if there are no
    /// subject words.
    pub fn coverage(&self, text: &str) -> f32 {
        let stems = Stems::of(text);
        self.weighted_mean(|word| word.credit(&stems))
    }

    /// Returns the weighted fraction of the subject words that occur in a passage's text or titles.
    pub(crate) fn passage_coverage(&self, passage: &Passage) -> f32 {
        self.coverage(&format!("{}\n{}\n{}", passage.material_title, passage.title, passage.text()))
    }

    pub(crate) fn weighted_mean(&self, credit: impl Fn(&SubjectWord) -> f32) -> f32 {
        let total: f32 = self.words.iter().map(SubjectWord::weight).sum();
        let found: f32 = self.words.iter().map(|word| word.weight() * credit(word)).sum();
        if total > 0.0 { found / total } else { 0.0 }
    }

    /// Returns the terms that aren't minor, or all terms if there are no others.
    pub(crate) fn main_words(&self) -> Vec<&SubjectWord> {
        let is_vague = self.words.iter().all(|word| word.term.is_minor);
        self.words.iter().filter(|word| is_vague || !word.term.is_minor).collect()
    }
}
