//! A course's indexed passages, for the lookups that aren't searches.

use lectern_search::Passage;

use super::course_texts::is_material;
use crate::task::Vocabulary;

/// All passages of a course. Not every student may read all of them.
#[derive(Debug, Default)]
pub(crate) struct Corpus {
    /// The passages of each text, in reading order.
    pub passages: Vec<Passage>,
    pub vocabulary: Vocabulary,
}

impl Corpus {
    pub fn new(mut passages: Vec<Passage>) -> Corpus {
        passages.sort_by(|a, b| (&a.material, a.ordinal).cmp(&(&b.material, b.ordinal)));
        let sections = passages.chunk_by(|a, b| (&a.material, a.section) == (&b.material, b.section));
        let text = |section: &[Passage]| section.iter().map(Passage::text).collect::<Vec<_>>().join("\n");
        let sections = sections.filter(|section| is_material(&section[0].material));
        let sections: Vec<(&str, String)> = sections.map(|it| (it[0].title.as_str(), text(it))).collect();
        let vocabulary = Vocabulary::new(&sections);
        Corpus { passages, vocabulary }
    }
}
