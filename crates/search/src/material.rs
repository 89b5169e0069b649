//! The index's input: a course material with its sections, pages and audience.

use serde::{Deserialize, Serialize};

/// The people who may see a material.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Audience {
    /// The course's students, once the material is released.
    Students {
        /// The release time in Unix milliseconds, or 0 if always visible. If the material and its module have different
        /// release times, this is the later one.
        from_ms: i64,
    },
    /// Staff only, such as model solutions, answer keys and hidden tests. The index rejects these materials.
    Staff,
}

/// The text of one page of a section.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Page {
    /// The page number shown to readers, starting at 1.
    pub number: u32,
    /// The page's text, or only the part that belongs to this section.
    pub text: String,
}

/// Consecutive pages under one heading.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Section {
    /// The section's heading, or the material's title if the material has no sections.
    pub title: String,
    /// The section's pages, in order.
    pub pages: Vec<Page>,
}

/// The current version of a course material.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Material {
    /// The course that the material belongs to.
    pub course: String,
    /// The material's id, unique across all courses.
    pub id: String,
    /// The material's title.
    pub title: String,
    /// The people who may see the material.
    pub audience: Audience,
    /// The material's text, by section.
    pub sections: Vec<Section>,
}
