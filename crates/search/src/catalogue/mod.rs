//! Finding things by their words: materials with their pages, assignments, threads, announcements.
//!
//! The catalogue finds text that contains the typed words, the last of which may be unfinished. [`crate::Index`] finds
//! passages that answer a question instead. Each node has one catalogue, on disk, for all courses.
//!
//! Invariants
//! - Who may see what is part of the query: what is not for the reader is never scored, counted or read. It is only a first
//!   judgement, by what was known when a thing was put in: the caller judges each hit again, by the state.
//! - Each thing has a stamp of what it says. A caller that compares the stamp of a hit with that of the thing as it is now shows no
//!   words that are gone.
//! - The index is derived, and can be deleted at any time.

mod best;
mod excerpt;
mod find;
mod schema;
#[cfg(test)]
mod tests;
mod typed;

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::path::Path;

use tantivy::collector::DocSetCollector;
use tantivy::query::TermQuery;
use tantivy::schema::{IndexRecordOption, Value};
use tantivy::{DocAddress, IndexWriter, Searcher, TantivyDocument, Term};

use crate::chunk;
use crate::error::SearchError;
use crate::files::Files;
use crate::material::{Audience, Material, Page, Section};

pub use find::{Finds, Found, Part, Reader};
use schema::Fields;

/// Bytes of a piece at most. What is read of a text for each hit stays small, also where it has no spaces to be cut at: data on one
/// line, or Chinese.
const PIECE_BYTES: usize = 8 << 10;

/// The people who may see a thing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum VisibleTo {
    /// Everyone in the course, from this moment on (Unix milliseconds).
    ByCourse {
        /// The moment.
        from_ms: i64,
    },
    /// One person and the staff.
    ByPerson(String),
    /// The staff.
    ByStaff,
}

/// A thing that can be found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Item {
    /// Its course.
    pub course: String,
    /// Its name in the index, unique among all courses.
    pub key: String,
    /// The kind of thing: a word that searches can ask for.
    pub kind: &'static str,
    /// Of everything that is said here but the text.
    pub stamp: String,
    /// Of the text.
    pub text_stamp: String,
    /// The people who may see it.
    pub seen: VisibleTo,
    /// Before this moment nobody but the staff reads its text (Unix milliseconds).
    pub text_from_ms: i64,
    /// Its title.
    pub title: String,
    /// Its text by page; `None` keeps what the index has of it.
    pub text: Option<Vec<Page>>,
}

/// A change.
#[derive(Clone, Debug)]
pub enum Change {
    /// A thing is new, or is now so.
    Put(Item),
    /// A thing, by its key, is gone.
    Remove(String),
    /// A course, by its id, is gone with everything in it.
    RemoveCourse(String),
}

/// The stamps of a thing as the index has it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stamps {
    /// See [`Item::stamp`].
    pub stamp: String,
    /// See [`Item::text_stamp`].
    pub text: String,
}

/// The index. Shared between threads; searches are not held up by changes.
pub struct Catalogue {
    files: Files,
    fields: Fields,
}

impl Catalogue {
    /// Opens the index in `directory`, or makes an empty one there: when there is none, or one of another version. One that is damaged
    /// is refused.
    pub fn open(directory: &Path) -> Result<Self, SearchError> {
        let (schema, fields) = schema::schema();
        Ok(Self { files: Files::open(directory, schema::VERSION, schema)?, fields })
    }

    /// An index that is gone with the process.
    pub fn in_memory() -> Result<Self, SearchError> {
        let (schema, fields) = schema::schema();
        Ok(Self { files: Files::in_memory(schema)?, fields })
    }

    /// Makes changes, all or none. When this returns, searches find them and they are on disk.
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
                    Some(pages) => pieces(pages),
                    None => self.kept(searcher, &item.key)?,
                };
                writer.delete_term(Term::from_field_text(self.fields.key, &item.key));
                for document in schema::documents(&self.fields, &item, pieces) {
                    writer.add_document(document)?;
                }
            }
        }
        Ok(())
    }

    /// The text that the index has of a thing.
    fn kept(&self, searcher: &Searcher, key: &str) -> Result<Vec<Page>, SearchError> {
        let mut pieces = BTreeMap::new();
        for address in having(searcher, Term::from_field_text(self.fields.key, key))? {
            let document: TantivyDocument = searcher.doc(address)?;
            let text = document.get_first(self.fields.body).and_then(|value| value.as_str()).unwrap_or_default();
            let number = |field| document.get_first(field).and_then(|value| value.as_u64()).unwrap_or_default();
            if !text.is_empty() {
                let page = u32::try_from(number(self.fields.page)).unwrap_or(u32::MAX);
                pieces.insert(number(self.fields.place), Page { number: page, text: text.to_owned() });
            }
        }
        Ok(pieces.into_values().collect())
    }

    /// Returns what the index has of a course: the stamps of each thing by its key.
    pub fn stamps(&self, course: &str) -> Result<BTreeMap<String, Stamps>, SearchError> {
        let searcher = self.files.searcher();
        let heads = having(&searcher, Term::from_field_text(self.fields.head_of, course))?;
        heads.into_iter().map(|address| Ok(self.stamps_at(&searcher, address)?)).collect()
    }

    /// Returns what the index has of one thing; `None` where it has nothing.
    pub fn stamps_of(&self, key: &str) -> Result<Option<Stamps>, SearchError> {
        let searcher = self.files.searcher();
        let one = having(&searcher, Term::from_field_text(self.fields.key, key))?.into_iter().next();
        Ok(one.map(|address| self.stamps_at(&searcher, address)).transpose()?.map(|(_, stamps)| stamps))
    }

    fn stamps_at(&self, searcher: &Searcher, address: DocAddress) -> tantivy::Result<(String, Stamps)> {
        let document: TantivyDocument = searcher.doc(address)?;
        let text = |field| document.get_first(field).and_then(|value| value.as_str()).unwrap_or_default().to_owned();
        Ok((text(self.fields.key), Stamps { stamp: text(self.fields.stamp), text: text(self.fields.text_stamp) }))
    }

    /// The courses that something is known of.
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

    /// Passages that have all the words that are typed, best first, a few of each thing. The last word may be the
    /// beginning of one; what stands between quotation marks stands together.
    pub fn find(&self, reader: &Reader<'_>, typed: &str) -> Result<Finds, SearchError> {
        Finds::new(self.files.searcher(), self.fields, reader, typed)
    }

    /// Removes deleted and replaced texts from the index's files.
    pub fn purge(&self) -> Result<(), SearchError> {
        self.files.purge()
    }

    /// Reads every file and compares its checksum.
    pub fn check(&self) -> Result<(), SearchError> {
        self.files.check()
    }

    /// Lets go of the threads, the memory and the lock that wait for changes, until there is one. Searches go on.
    pub fn rest(&self) -> Result<(), SearchError> {
        self.files.rest()
    }

    /// Ends the use of the index: nothing writes into its directory any more when this returns.
    pub fn close(self) -> Result<(), SearchError> {
        self.files.close()
    }

    /// Passages that the index holds.
    pub fn passages(&self) -> u64 {
        self.files.searcher().num_docs()
    }

    /// Bytes of its files on disk.
    pub fn bytes(&self) -> u64 {
        self.files.bytes()
    }
}

/// The documents that have a term.
fn having(searcher: &Searcher, term: Term) -> tantivy::Result<HashSet<DocAddress>> {
    searcher.search(&TermQuery::new(term, IndexRecordOption::Basic), &DocSetCollector)
}

/// Pages in pieces that are small enough for all words of a search to be close together, none of them over two pages.
fn pieces(pages: Vec<Page>) -> Vec<Page> {
    let sections = pages.into_iter().map(|page| Section { title: String::new(), pages: vec![page] }).collect();
    let audience = Audience::Staff;
    let (course, id, title) = (String::new(), String::new(), String::new());
    let mut pieces = Vec::new();
    for part in chunk::chunks(&Material { course, id, title, audience, sections }).into_iter().flat_map(|it| it.parts) {
        pieces.extend(bounded(&part.text).into_iter().map(|text| Page { number: part.page, text: text.to_owned() }));
    }
    pieces
}

/// A text in pieces of at most [`PIECE_BYTES`], cut between words where there is a place for it.
fn bounded(text: &str) -> Vec<&str> {
    let (mut pieces, mut rest) = (Vec::new(), text);
    while rest.len() > PIECE_BYTES {
        let most = rest.floor_char_boundary(PIECE_BYTES);
        let between_words = rest[..most].rfind(|c: char| !c.is_alphanumeric()).filter(|at| *at > 0);
        let (piece, after) = rest.split_at(between_words.unwrap_or(most));
        pieces.push(piece);
        rest = after;
    }
    pieces.push(rest);
    pieces
}
