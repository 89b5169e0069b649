//! Chooses passages of prose, and has the tutor's model draft a question on each.

use std::collections::BTreeSet;

use lectern_documents::markdown::Section;
use lectern_frontend::session::{Result, Session};
use lectern_proto::v1;

use super::{Origin, Skip, key_of};

/// The difficulties for recalling, applying and reasoning.
const DIFFICULTIES: [u32; 3] = [1, 3, 5];
const MIN_PROSE_WORDS: usize = 25;
/// A model on a CPU spends most of its time reading the passage.
const MAX_PASSAGE_BYTES: usize = 900;

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Passage {
    origin: Origin,
    text: String,
    pub difficulty: u32,
    pub key: String,
}

/// Returns the passages that a material still needs, to have `wanted` questions at each difficulty.
pub(super) fn choose(sections: &[(Origin, Section)], wanted: usize, known: &BTreeSet<String>) -> Vec<Passage> {
    let sections: Vec<_> = sections.iter().filter(|(_, section)| explains(section)).collect();
    let count = sections.len();

    let mut chosen = Vec::new();
    for (level, difficulty) in DIFFICULTIES.into_iter().enumerate() {
        let all: Vec<Passage> =
            sections.iter().map(|(origin, section)| Passage::new(origin, section, difficulty)).collect();
        let mut used: BTreeSet<&String> = all.iter().map(|it| &it.key).filter(|key| known.contains(*key)).collect();
        let missing = wanted.saturating_sub(used.len());

        // Spread the questions over the material, and give each difficulty other sections.
        let spread =
            (0..wanted).map(|round| (round * DIFFICULTIES.len() + level) * count / (wanted * DIFFICULTIES.len()));
        let candidates = spread.chain(0..count).filter_map(|index| all.get(index));
        chosen.extend(candidates.filter(|&it| used.insert(&it.key)).take(missing).cloned());
    }
    chosen
}

/// Returns true if a section has enough prose, and neither sets a task nor lists what is to come.
fn explains(section: &Section) -> bool {
    const OTHERS: [&str; 6] = ["exercise", "homework", "objectives", "contents", "references", "further reading"];
    let heading = section.heading.to_lowercase();
    section.prose_words >= MIN_PROSE_WORDS && !OTHERS.iter().any(|word| heading.contains(word))
}

impl Passage {
    fn new(origin: &Origin, section: &Section, difficulty: u32) -> Self {
        let start = &section.text[..section.text.floor_char_boundary(MAX_PASSAGE_BYTES)];
        let end = start.rfind('\n').filter(|end| *end > start.len() / 2).unwrap_or(start.len());

        // The key leaves out the text, so that correcting a typo adds no question.
        let v1::ItemSource { material, page, section: heading, .. } = &origin.source;
        let place = if heading.is_empty() { page.to_string() } else { heading.clone() };
        let key = key_of(&format!("{material}\n{place}\n{difficulty}"));
        Self { origin: origin.clone(), text: format!("{heading}\n{}", &start[..end]), difficulty, key }
    }

    pub async fn question(
        &self,
        course: &str,
        session: &Session,
    ) -> Result<std::result::Result<v1::ItemContent, Skip>> {
        let request = v1::DraftItemsRequest {
            course: course.into(),
            material: self.origin.source.material.clone(),
            count: 1,
            difficulty: self.difficulty,
            passage: self.text.clone(),
            ..Default::default()
        };
        match session.client().draft_items(&request).await?.next().await {
            Ok(Some(v1::DraftedItem { item: Some(item), .. })) => Ok(Ok(self.origin.complete(self.key.clone(), item))),
            Ok(_) => Ok(Err(Skip::Unusable)),
            Err(error) if error.reason() == "NO_DRAFT" => Ok(Err(Skip::Unusable)),
            Err(error) => Err(error),
        }
    }
}
