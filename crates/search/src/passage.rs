//! The passages that a search returns.

use crate::chunk::Part;

/// A passage of a course material that matched a question.
#[derive(Debug, Clone, PartialEq)]
pub struct Passage {
    /// The material's id.
    pub material: String,
    /// The material's title.
    pub material_title: String,
    /// The title of the section that contains the passage.
    pub title: String,
    /// The section's index in the material, starting at 0.
    pub section: u32,
    /// The chunk's index in the material, starting at 0.
    pub ordinal: u32,
    /// The BLAKE3 hash of `parts`. Used to detect that a cited passage has changed.
    pub hash: String,
    /// The original text, split by page.
    pub parts: Vec<Part>,
    /// The relevance score. Only comparable between results of the same search.
    pub score: f32,
}

impl Passage {
    /// Returns false if the passage is part of a summary, a schedule or a list of exercises.
    pub fn explains(&self) -> bool {
        !crate::rank::is_overview(&self.title)
    }

    /// Returns the passage's text, without the title.
    pub fn text(&self) -> String {
        let texts: Vec<&str> = self.parts.iter().map(|part| part.text.as_str()).collect();
        texts.join("\n")
    }

    /// Returns the number of the page on which the passage starts.
    pub fn page(&self) -> u32 {
        self.parts.first().map_or(1, |part| part.page)
    }
}

pub(crate) fn hash(parts: &[Part]) -> String {
    let mut hasher = blake3::Hasher::new();
    for part in parts {
        hasher.update(&part.page.to_le_bytes());
        hasher.update(&(part.text.len() as u64).to_le_bytes());
        hasher.update(part.text.as_bytes());
    }
    hasher.finalize().to_hex().to_string()
}
