//! Keyword search over materials, assignments, threads and announcements.
//!
//! The catalogue finds text that contains all words of a query, where the last word may be incomplete. To find passages
//! that answer a question, use [`crate::Index`] instead. Each node has one catalogue on disk for all courses.
//!
//! Invariants:
//! - Access control is part of the query, so items that the user may not see are never scored, counted or read. The
//!   index only knows an item's visibility at indexing time, so the caller must check each hit against the current
//!   state.
//! - Each item has stamps that fingerprint its content. The caller compares a hit's stamps with the item's current ones
//!   to avoid showing outdated text.
//! - The index is derived data and can be deleted at any time.

mod best;
mod excerpt;
mod find;
mod schema;
mod terms;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::path::Path;

use tantivy::collector::DocSetCollector;
use tantivy::query::TermQuery;
use tantivy::schema::{IndexRecordOption, Value};
use tantivy::{DocAddress, IndexWriter, Searcher, TantivyDocument, Term};

use crate::chunk;
use crate::error::SearchError;
use crate::files::IndexStorage;
use crate::material::{Page, Section};

pub use find::{Hit, Hits, Part, SearchScope};
use schema::Fields;

/// The maximum size of an indexed piece of text. It bounds the number of bytes read per hit, even for text without
/// spaces, such as Chinese or a long line of data.
const MAX_PIECE_BYTES: usize = 8 << 10;

/// The users who may see an item.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum VisibleTo {
    /// Everyone in the course, once the item is released.
    ByCourse {
        /// The release time, in Unix milliseconds.
        from_ms: i64,
    },
    /// The user with this id, and the course staff.
    ByPerson(String),
    /// Only the course staff.
    ByStaff,
}

/// A searchable item, such as a material, assignment, thread or announcement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Item {
    /// The id of the item's course.
    pub course: String,
    /// The item's key in the index. It must be unique across all courses.
    pub key: String,
    /// The item's type, which searches can filter by.
    pub kind: &'static str,
    /// A fingerprint of the item's title, visibility and release times.
    pub stamp: String,
    /// A fingerprint of the item's text.
    pub text_stamp: String,
    /// The users who may see the item.
    pub visible_to: VisibleTo,
    /// The release time of the text, in Unix milliseconds. Until then, only staff can search the text.
    pub text_from_ms: i64,
    /// The item's title, which is searched along with the text.
    pub title: String,
    /// The item's text, by page. `None` keeps the text that is already indexed.
    pub text: Option<Vec<Page>>,
}

/// An update to the catalogue.
#[derive(Clone, Debug)]
pub enum Change {
    /// Adds an item, or replaces the item with the same key.
    Put(Item),
    /// Removes the item with this key.
    Remove(String),
    /// Removes all items of the course with this id.
    RemoveCourse(String),
}

/// The fingerprints of an item at the time it was indexed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stamps {
    /// See [`Item::stamp`].
    pub stamp: String,
    /// See [`Item::text_stamp`].
    pub text: String,
}

/// The keyword search index. It can be shared between threads, and updates don't block searches.
pub struct Catalogue {
    files: IndexStorage,
    fields: Fields,
}

impl Catalogue {
    /// Opens the index in `directory`. Creates an empty index if there is none, or if the existing one has a different
    /// version. Fails if the index is damaged.
    pub fn open(directory: &Path) -> Result<Self, SearchError> {
        let (schema, fields) = schema::schema();
        Ok(Self { files: IndexStorage::open(directory, schema::VERSION, schema)?, fields })
    }

    /// Creates an empty in-memory index.
    pub fn in_memory() -> Result<Self, SearchError> {
        let (schema, fields) = schema::schema();
        Ok(Self { files: IndexStorage::in_memory(schema)?, fields })
    }

    /// Applies changes atomically. When this returns, they are on disk and visible to searches.
    pub fn apply(&self, changes: Vec<Change>) -> Result<(), SearchError> {
        let searcher = self.files.searcher();
        self.files.change("", |writer| changes.into_iter().try_for_each(|change| self.write(writer, &searcher, change)))
    }

    fn write(&self, writer: &IndexWriter, searcher: &Searcher, change: Change) -> Result<(), SearchError> {
        match change {
            Change::Remove(key) => drop(writer.delete_term(Term::from_field_text(self.fields.key, &key))),
            Change::RemoveCourse(course) => {
                writer.delete_term(Term::from_field_text(self.fields.course, &course));
            }
            Change::Put(mut item) => {
                let pieces = match item.text.take() {
                    Some(pages) => split_pages(pages),
                    None => self.indexed_pieces(searcher, &item.key)?,
                };
                writer.delete_term(Term::from_field_text(self.fields.key, &item.key));
                for document in schema::documents(&self.fields, &item, pieces) {
                    writer.add_document(document)?;
                }
            }
        }
        Ok(())
    }

    /// Returns the pieces of text currently indexed for an item, in order.
    fn indexed_pieces(&self, searcher: &Searcher, key: &str) -> Result<Vec<Page>, SearchError> {
        let mut pieces = BTreeMap::new();
        for address in documents_with_term(searcher, Term::from_field_text(self.fields.key, key))? {
            let document: TantivyDocument = searcher.doc(address)?;
            let text = document.get_first(self.fields.body).and_then(|value| value.as_str()).unwrap_or_default();
            let number = |field| document.get_first(field).and_then(|value| value.as_u64()).unwrap_or_default();
            if !text.is_empty() {
                let page = u32::try_from(number(self.fields.page)).unwrap_or(u32::MAX);
                pieces.insert(number(self.fields.ordinal), Page { number: page, text: text.to_owned() });
            }
        }
        Ok(pieces.into_values().collect())
    }

    /// Returns the stamps of all indexed items in a course, by item key.
    pub fn stamps(&self, course: &str) -> Result<BTreeMap<String, Stamps>, SearchError> {
        let searcher = self.files.searcher();
        let heads = documents_with_term(&searcher, Term::from_field_text(self.fields.head_of, course))?;
        heads.into_iter().map(|address| Ok(self.stamps_at(&searcher, address)?)).collect()
    }

    /// Returns an item's stamps, or `None` if the item isn't indexed.
    pub fn stamps_of(&self, key: &str) -> Result<Option<Stamps>, SearchError> {
        let searcher = self.files.searcher();
        let first = documents_with_term(&searcher, Term::from_field_text(self.fields.key, key))?.into_iter().next();
        Ok(first.map(|address| self.stamps_at(&searcher, address)).transpose()?.map(|(_, stamps)| stamps))
    }

    fn stamps_at(&self, searcher: &Searcher, address: DocAddress) -> tantivy::Result<(String, Stamps)> {
        let document: TantivyDocument = searcher.doc(address)?;
        let text = |field| document.get_first(field).and_then(|value| value.as_str()).unwrap_or_default().to_owned();
        Ok((text(self.fields.key), Stamps { stamp: text(self.fields.stamp), text: text(self.fields.text_stamp) }))
    }

    /// Returns the ids of the courses that have items in the index.
    pub fn courses(&self) -> Result<BTreeSet<String>, SearchError> {
        let mut courses = BTreeSet::new();
        for segment in self.files.searcher().segment_readers() {
            let terms = segment.inverted_index(self.fields.head_of)?;
            let mut stream = terms.terms().stream().map_err(tantivy::TantivyError::from)?;
            while stream.advance() {
                courses.extend(std::str::from_utf8(stream.key()).map(str::to_owned));
            }
        }
        Ok(courses)
    }

    /// Finds the passages that contain all words of `query`, best first, with at most a few passages per item. The last
    /// word also matches as a prefix. Words in quotation marks must match as a phrase.
    pub fn find(&self, scope: &SearchScope<'_>, query: &str) -> Result<Hits, SearchError> {
        Hits::new(self.files.searcher(), self.fields, scope, query)
    }

    /// Removes deleted and replaced texts from the index's files.
    pub fn purge(&self) -> Result<(), SearchError> {
        self.files.purge()
    }

    /// Verifies the checksums of all index files.
    pub fn check(&self) -> Result<(), SearchError> {
        self.files.check()
    }

    /// Releases the index writer's threads, memory and lock until the next change. Searches keep working.
    pub fn release_writer(&self) -> Result<(), SearchError> {
        self.files.release_writer()
    }

    /// Closes the index. When this returns, nothing writes to its directory any more.
    pub fn close(self) -> Result<(), SearchError> {
        self.files.release_writer()
    }

    /// Returns the number of indexed passages. Each item's title counts as one passage.
    pub fn passage_count(&self) -> u64 {
        self.files.searcher().num_docs()
    }

    /// Returns the size of the index on disk, in bytes.
    pub fn bytes(&self) -> u64 {
        self.files.bytes()
    }
}

/// Returns the addresses of all documents that contain a term.
fn documents_with_term(searcher: &Searcher, term: Term) -> tantivy::Result<HashSet<DocAddress>> {
    searcher.search(&TermQuery::new(term, IndexRecordOption::Basic), &DocSetCollector)
}

/// Splits pages into small pieces, so that a search only matches words that are close together. A piece never spans two
/// pages.
fn split_pages(pages: Vec<Page>) -> Vec<Page> {
    let sections = pages.into_iter().map(|page| Section { title: String::new(), pages: vec![page] });
    let mut pieces = Vec::new();
    for part in sections.flat_map(|section| chunk::split_section(&section)).flatten() {
        let texts = split_by_size(&part.text).into_iter();
        pieces.extend(texts.map(|text| Page { number: part.page, text: text.to_owned() }));
    }
    pieces
}

/// Splits a text into pieces of at most [`MAX_PIECE_BYTES`], at word boundaries if possible.
fn split_by_size(text: &str) -> Vec<&str> {
    let (mut pieces, mut rest) = (Vec::new(), text);
    while rest.len() > MAX_PIECE_BYTES {
        let limit = rest.floor_char_boundary(MAX_PIECE_BYTES);
        let between_words = rest[..limit].rfind(|c: char| !c.is_alphanumeric()).filter(|at| *at > 0);
        let (piece, after) = rest.split_at(between_words.unwrap_or(limit));
        pieces.push(piece);
        rest = after;
    }
    pieces.push(rest);
    pieces
}
