//! The words that a course's materials use, which tell a task's own words from those of its topic.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use lectern_search::content_words;

use super::Stems;
use super::numbers::{Step, steps};

/// A word is frequent if it is in at least this many sections.
const MIN_SECTIONS: usize = 3;
/// In a large course, it must be in one of this many sections.
const SECTIONS_PER_USE: usize = 30;

/// The words of a course's materials.
#[derive(Clone, Debug, Default)]
pub struct Vocabulary {
    /// The words of headings and topics.
    pub concepts: Stems,
    /// The words that several sections use.
    pub(super) frequent: Stems,
    /// All words.
    pub(super) used: Stems,
    /// The words of each section, and its arithmetic.
    pub(super) sections: Arc<[(Stems, HashSet<Step>)]>,
}

impl Vocabulary {
    /// Collects the words of sections, each given as its heading and its text.
    pub fn new(sections: &[(&str, String)]) -> Vocabulary {
        let concepts = sections.iter().flat_map(|(heading, _)| content_words(heading)).collect();
        let read = |(_, text): &(&str, String)| (content_words(text).into_iter().collect(), steps(text));
        let sections: Arc<[(Stems, HashSet<Step>)]> = sections.iter().map(read).collect();
        let mut uses = HashMap::<String, usize>::new();
        for stem in sections.iter().flat_map(|(words, _)| words) {
            *uses.entry(stem.clone()).or_default() += 1;
        }
        let needed = MIN_SECTIONS.max(sections.len() / SECTIONS_PER_USE);
        let frequent = uses.iter().filter(|(_, count)| **count >= needed).map(|(stem, _)| stem.clone()).collect();
        Vocabulary { concepts, frequent, used: uses.into_keys().collect(), sections }
    }

    /// If only one section uses a word, returns that section's arithmetic. A task can refer to it by that word.
    pub(super) fn formula_of(&self, stem: &str) -> Option<&HashSet<Step>> {
        let mut using = self.sections.iter().filter(|(words, _)| words.contains(stem));
        using.next().filter(|_| using.next().is_none()).map(|(_, formula)| formula)
    }

    /// Returns the groups of `words` that occur together in a section.
    pub(super) fn groups_of(&self, words: &Stems) -> Vec<Stems> {
        let group = |(section, _): &(Stems, _)| words.iter().filter(|it| section.contains(*it)).cloned().collect();
        self.sections.iter().map(group).filter(|group: &Stems| !group.is_empty()).collect()
    }

    pub(super) fn teaches(&self, stem: &str) -> bool {
        self.concepts.contains(stem) || self.frequent.contains(stem)
    }

    /// Returns true if a message seems to be in another language than the course.
    pub fn is_foreign(&self, message: &str) -> bool {
        let is_word = |stem: &&String| stem.starts_with(char::is_alphabetic);
        let all = lectern_search::stemmed(message).iter().filter(is_word).count();
        let unknown = content_words(message).iter().filter(is_word).filter(|it| !self.used.contains(*it)).count();
        unknown >= 3 && unknown * 5 > all * 3
    }
}
