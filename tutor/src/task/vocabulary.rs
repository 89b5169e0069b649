//! The words that a course's materials use, which tell a task's own words from those of its topic.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use lectern_search::{content_words, stemmed};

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
    pub(super) is_english: bool,
}

impl Vocabulary {
    /// Collects the words of sections, each given as its heading and its text.
    pub fn new(sections: &[(&str, String)]) -> Vocabulary {
        let is_english = is_english(sections);
        let concepts = sections.iter().flat_map(|(heading, _)| content_words(heading)).collect();
        let read = |(_, text): &(&str, String)| (content_words(text).into_iter().collect(), steps(text));
        let sections: Arc<[(Stems, HashSet<Step>)]> = sections.iter().map(read).collect();
        let mut uses = HashMap::<String, usize>::new();
        for stem in sections.iter().flat_map(|(words, _)| words) {
            *uses.entry(stem.clone()).or_default() += 1;
        }
        let needed = MIN_SECTIONS.max(sections.len() / SECTIONS_PER_USE);
        let frequent = uses.iter().filter(|(_, count)| **count >= needed).map(|(stem, _)| stem.clone()).collect();
        Vocabulary { concepts, frequent, used: uses.into_keys().collect(), sections, is_english }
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

    /// Returns true if the materials use this stem.
    pub fn has(&self, stem: &str) -> bool {
        self.used.contains(stem)
    }

    pub(super) fn teaches(&self, stem: &str) -> bool {
        self.concepts.contains(stem) || self.frequent.contains(stem)
    }

    /// Returns true if a message seems to be in another language than the course.
    pub fn is_foreign(&self, message: &str) -> bool {
        let (unknown, all) = self.count_unknown(message);
        unknown >= 3 && unknown * 5 > all * 3
    }

    /// Returns true if the course is in English, and a message may not be. A needless translation only costs time, so
    /// this takes less evidence than [`Self::is_foreign`].
    pub fn needs_translation(&self, message: &str) -> bool {
        // Pasted code can outweigh the question beside it.
        let prose: String = message.split_inclusive('\n').filter(|line| !line.contains(['=', '('])).collect();
        let is_unknown = |text: &str| {
            let (unknown, all) = self.count_unknown(text);
            unknown >= 2 && unknown * 2 > all
        };
        self.is_english && (is_unknown(message) || is_unknown(&prose))
    }

    /// Returns how many words of `text` the materials never use, and how many it has.
    fn count_unknown(&self, text: &str) -> (usize, usize) {
        let is_word = |stem: &&String| stem.starts_with(char::is_alphabetic);
        let unknown = content_words(text).iter().filter(is_word).filter(|it| !self.used.contains(*it)).count();
        (unknown, stemmed(text).iter().filter(is_word).count())
    }
}

/// Returns true if at least one word in six is a common English one, such as "the".
fn is_english(sections: &[(&str, String)]) -> bool {
    const SAMPLES: usize = 50;
    let sample = sections.iter().step_by(sections.len() / SAMPLES + 1);
    let text = sample.map(|(_, text)| text.as_str()).collect::<Vec<_>>().join("\n");
    content_words(&text).len() * 6 <= stemmed(&text).len() * 5
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn translates_only_into_language_of_course() {
        let english = Vocabulary::new(&[("", "A loop repeats its body, and can print the total.".into())]);
        for message in ["Was ist Rekursion?", "什么是循环", "Warum falsch?\ntotal = total + total\nprint(total)"] {
            assert!(english.needs_translation(message), "{message}");
        }
        assert!(!english.needs_translation("What is polymorphism?"));
        let german = Vocabulary::new(&[("", "Eine Schleife wiederholt ihren Block in jeder Runde.".into())]);
        assert!(!german.needs_translation("Was ist Rekursion?"));
    }
}
