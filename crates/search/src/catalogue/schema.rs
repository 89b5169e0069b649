//! The catalogue's tantivy schema, and the conversion of items to documents.

use tantivy::TantivyDocument;
use tantivy::schema::{
    FAST, Field, INDEXED, IndexRecordOption, STORED, STRING, Schema, TextFieldIndexing, TextOptions,
};

use super::{Item, VisibleTo};
use crate::material::Page;
use crate::tokenizer::{ANALYSER, PLAIN_ANALYSER};

/// The version of the schema and analysers. An index with a different version is rebuilt.
pub(super) const VERSION: &str = "catalogue 5";

/// The `visible_to` value for items that everyone in the course may see.
pub(super) const COURSE: &str = "course";
/// The `visible_to` value for staff-only items. No query searches for this value, because staff can see everything in
/// their course.
const STAFF: &str = "staff";

/// The name of [`Fields::item_hash`] in the index.
pub(super) const ITEM_HASH_FIELD: &str = "thing";

/// Handles to the schema's fields.
#[derive(Clone, Copy, Debug)]
pub(super) struct Fields {
    pub course: Field,
    pub key: Field,
    /// A hash of the item's key, used to group passages by item while collecting results.
    pub item_hash: Field,
    pub kind: Field,
    /// The course id, set only in each item's first document. Used to list the items of a course.
    pub head_of: Field,
    pub visible_to: Field,
    pub from_ms: Field,
    pub stamp: Field,
    pub text_stamp: Field,
    pub title: Field,
    pub body: Field,
    /// The unstemmed title and body, used for prefix and phrase matches.
    pub plain: Field,
    pub page: Field,
    /// The document's position within its item, starting at 0.
    pub ordinal: Field,
}

pub(super) fn schema() -> (Schema, Fields) {
    let mut builder = Schema::builder();
    let text = |analyser, record| {
        let indexing = TextFieldIndexing::default().set_tokenizer(analyser).set_index_option(record);
        TextOptions::default().set_indexing_options(indexing)
    };
    let stemmed = || text(ANALYSER, IndexRecordOption::WithFreqs);
    let fields = Fields {
        course: builder.add_text_field("course", STRING | STORED),
        key: builder.add_text_field("key", STRING | STORED),
        item_hash: builder.add_u64_field(ITEM_HASH_FIELD, FAST),
        kind: builder.add_text_field("kind", STRING),
        head_of: builder.add_text_field("head_of", STRING),
        visible_to: builder.add_text_field("seen", STRING),
        from_ms: builder.add_i64_field("from_ms", INDEXED | FAST),
        stamp: builder.add_text_field("stamp", STORED),
        text_stamp: builder.add_text_field("text_stamp", STORED),
        title: builder.add_text_field("title", stemmed()),
        body: builder.add_text_field("body", stemmed() | STORED),
        plain: builder.add_text_field("plain", text(PLAIN_ANALYSER, IndexRecordOption::WithFreqsAndPositions)),
        page: builder.add_u64_field("page", STORED),
        ordinal: builder.add_u64_field("place", STORED),
    };
    (builder.build(), fields)
}

/// Builds an item's documents: one with only the title, and one for each piece of text. With the title document, users
/// can find an item before its text is released.
pub(super) fn documents(fields: &Fields, item: &Item, pieces: Vec<Page>) -> Vec<TantivyDocument> {
    let head = Page { number: 0, text: String::new() };
    let all = std::iter::once(head).chain(pieces);
    all.zip(0_u64..).map(|(piece, ordinal)| document(fields, item, &piece, ordinal)).collect()
}

fn document(fields: &Fields, item: &Item, piece: &Page, ordinal: u64) -> TantivyDocument {
    let mut document = TantivyDocument::default();
    let (visible_to, from_ms) = match &item.visible_to {
        VisibleTo::ByCourse { from_ms } => (COURSE, *from_ms),
        VisibleTo::ByPerson(user) => (user.as_str(), 0),
        VisibleTo::ByStaff => (STAFF, 0),
    };
    let from_ms = if ordinal == 0 { from_ms } else { from_ms.max(item.text_from_ms) };
    document.add_text(fields.course, &item.course);
    document.add_text(fields.key, &item.key);
    document.add_u64(fields.item_hash, hash_key(&item.key));
    document.add_text(fields.kind, item.kind);
    document.add_text(fields.visible_to, visible_to);
    document.add_i64(fields.from_ms, from_ms);
    document.add_text(fields.stamp, &item.stamp);
    document.add_text(fields.text_stamp, &item.text_stamp);
    document.add_text(fields.title, &item.title);
    document.add_text(fields.plain, &item.title);
    document.add_u64(fields.page, piece.number.into());
    document.add_u64(fields.ordinal, ordinal);
    if ordinal == 0 {
        document.add_text(fields.head_of, &item.course);
    } else {
        document.add_text(fields.body, &piece.text);
        document.add_text(fields.plain, &piece.text);
    }
    document
}

fn hash_key(key: &str) -> u64 {
    blake3::hash(key.as_bytes()).as_bytes()[..8].iter().fold(0, |number, byte| (number << 8) | u64::from(*byte))
}
