//! The index of one node: fed with materials as they change, asked at any time.

use std::path::Path;

use tantivy::{IndexWriter, Term};

use crate::candidates::Candidates;
use crate::chunk::{Chunk, chunks};
use crate::error::SearchError;
use crate::files::Files;
use crate::material::{Audience, Material};
use crate::passage::Passage;
use crate::query::{Asker, Search};
use crate::schema::{self, Fields};

/// A change of the materials.
#[derive(Debug, Clone)]
pub enum Change {
    /// A material is new, or is now as it stands here.
    Put(Material),
    /// A material, by id, is gone.
    Remove(String),
}

/// An index on disk, or in memory. Shared between threads; changes are serialised, searches are not held up by them.
pub struct Index {
    files: Files,
    fields: Fields,
}

impl Index {
    /// Opens the index in `directory`, or makes an empty one there: when there is none, or one of another version. One that is damaged
    /// is refused.
    pub fn open(directory: &Path) -> Result<Index, SearchError> {
        let (schema, fields) = schema::schema();
        Ok(Index { files: Files::open(directory, schema::VERSION, schema)?, fields })
    }

    /// An index that is gone with the process.
    pub fn in_memory() -> Result<Index, SearchError> {
        let (schema, fields) = schema::schema();
        Ok(Index { files: Files::in_memory(schema)?, fields })
    }

    /// Makes changes, all or none, and the position in the feed that they lead to. When this returns, searches find them
    /// and they are on disk.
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

    /// The position that the last [`Index::apply`] led to, also before the process was started again.
    pub fn position(&self) -> Result<Option<String>, SearchError> {
        self.files.position()
    }

    /// Returns how many chunks there are, of all courses.
    pub fn chunks(&self) -> u64 {
        self.files.searcher().num_docs()
    }

    /// The passages that fit a question best, best first, among those that the asker may see: [`crate::KEPT`] at most.
    pub fn search(&self, asker: &Asker<'_>, question: &str) -> Result<Vec<Passage>, SearchError> {
        Ok(self.candidates(asker, question)?.by_words())
    }

    /// Finds the passages that [`Index::search`] chooses from: [`crate::CANDIDATES`] at most.
    pub fn candidates(&self, asker: &Asker<'_>, question: &str) -> Result<Candidates, SearchError> {
        Search { searcher: &self.files.searcher(), fields: &self.fields }.run(asker, question)
    }

    /// Returns every passage of a course, released or not. They are for preparing searches, and must not be shown.
    pub fn passages(&self, course: &str) -> Result<Vec<Passage>, SearchError> {
        Search { searcher: &self.files.searcher(), fields: &self.fields }.all(course)
    }
}
