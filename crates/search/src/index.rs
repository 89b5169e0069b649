//! A node's passage index. It is updated as materials change and can be searched at any time.

use std::path::Path;

use tantivy::{IndexWriter, Term};

use crate::candidates::Candidates;
use crate::chunk::{Chunk, chunks};
use crate::error::SearchError;
use crate::files::IndexStorage;
use crate::material::{Audience, Material};
use crate::passage::Passage;
use crate::query::{Asker, Search};
use crate::schema::{self, Fields};

/// A change to the indexed materials.
#[derive(Debug, Clone)]
pub enum Change {
    /// Adds a material, or replaces the material with the same id.
    Put(Material),
    /// Removes the material with this id.
    Remove(String),
}

/// A passage index, on disk or in memory. It can be shared between threads. Changes run one at a time and don't block
/// searches.
pub struct Index {
    files: IndexStorage,
    fields: Fields,
}

impl Index {
    /// Opens the index in `directory`. Creates an empty index if none exists or the existing one has a different
    /// version. Fails if the index is damaged.
    pub fn open(directory: &Path) -> Result<Index, SearchError> {
        let (schema, fields) = schema::schema();
        Ok(Index { files: IndexStorage::open(directory, schema::VERSION, schema)?, fields })
    }

    /// Creates an empty index that is only held in memory.
    pub fn in_memory() -> Result<Index, SearchError> {
        let (schema, fields) = schema::schema();
        Ok(Index { files: IndexStorage::in_memory(schema)?, fields })
    }

    /// Applies `changes` atomically and saves `position`. `position` records how far the caller has read in its feed of
    /// changes. On success, the changes are on disk and visible to searches.
    pub fn apply(&self, changes: &[Change], position: &str) -> Result<(), SearchError> {
        self.files.change(position, |writer| changes.iter().try_for_each(|change| self.write(writer, change)))
    }

    /// Removes deleted and replaced texts from the index's files.
    pub fn purge(&self) -> Result<(), SearchError> {
        self.files.purge()
    }

    fn write(&self, writer: &IndexWriter, change: &Change) -> Result<(), SearchError> {
        let id = match change {
            Change::Put(material) => &material.id,
            Change::Remove(id) => id,
        };
        writer.delete_term(Term::from_field_text(self.fields.material, id));
        let Change::Put(material) = change else { return Ok(()) };
        let Audience::Students { from_ms } = material.audience else {
            return Err(SearchError::StaffOnly { material: id.clone() });
        };
        let readable: Vec<Chunk> = chunks(material).into_iter().filter(|chunk| !chunk.is_data()).collect();
        let documents = schema::documents(&self.fields, material, from_ms, &readable);
        for document in documents.map_err(|error| SearchError::Damaged(error.to_string()))? {
            writer.add_document(document)?;
        }
        Ok(())
    }

    /// Returns the feed position saved by the last [`Index::apply`]. The position survives restarts.
    pub fn position(&self) -> Result<Option<String>, SearchError> {
        self.files.position()
    }

    /// Returns the number of indexed chunks across all courses.
    pub fn chunks(&self) -> u64 {
        self.files.searcher().num_docs()
    }

    /// Returns up to `crate::MAX_RESULTS` passages that match a question, best first. Only searches materials that the
    /// asker may see.
    pub fn search(&self, asker: &Asker<'_>, question: &str) -> Result<Vec<Passage>, SearchError> {
        Ok(self.candidates(asker, question)?.rank_by_keywords())
    }

    /// Returns up to [`crate::MAX_CANDIDATES`] candidate passages, from which [`Index::search`] picks its results.
    pub fn candidates(&self, asker: &Asker<'_>, question: &str) -> Result<Candidates, SearchError> {
        Search { searcher: &self.files.searcher(), fields: &self.fields }.run(asker, question)
    }

    /// Returns every passage of a course, including unreleased ones. Use them only to prepare searches, and never show
    /// them to users.
    pub fn passages(&self, course: &str) -> Result<Vec<Passage>, SearchError> {
        Search { searcher: &self.files.searcher(), fields: &self.fields }.all(course)
    }
}
