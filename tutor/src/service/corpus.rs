//! A course's indexed passages, for the lookups that aren't searches.

use std::collections::{HashMap, HashSet};

use lectern_search::{Passage, content_words};

use super::course_texts::is_material;
use crate::task::{Stems, Vocabulary};

/// A word is frequent if it is in at least this many sections.
const MIN_SECTIONS: usize = 3;
/// In a large course, it must be in one of this many sections.
const SECTIONS_PER_USE: usize = 30;

/// All passages of a course. Not every student may read all of them.
#[derive(Debug, Default)]
pub(super) struct Corpus {
    /// The passages of each text, in reading order.
    pub passages: Vec<Passage>,
    pub vocabulary: Vocabulary,
}

impl Corpus {
    pub fn new(mut passages: Vec<Passage>) -> Corpus {
        passages.sort_by(|a, b| (&a.material, a.ordinal).cmp(&(&b.material, b.ordinal)));
        let sections = passages.chunk_by(|a, b| (&a.material, a.section) == (&b.material, b.section));
        let sections: Vec<&[Passage]> = sections.filter(|section| is_material(&section[0].material)).collect();
        let mut concepts = Stems::new();
        let mut uses = HashMap::<String, usize>::new();
        for section in &sections {
            concepts.extend(content_words(&section[0].title));
            for stem in section.iter().flat_map(|passage| content_words(&passage.text())).collect::<HashSet<_>>() {
                *uses.entry(stem).or_default() += 1;
            }
        }
        let needed = MIN_SECTIONS.max(sections.len() / SECTIONS_PER_USE);
        let frequent = uses.iter().filter(|(_, count)| **count >= needed).map(|(stem, _)| stem.clone()).collect();
        Corpus { passages, vocabulary: Vocabulary { concepts, frequent, used: uses.into_keys().collect() } }
    }
}
