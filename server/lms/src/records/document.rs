//! A course's texts as students get them: without HTML comments, in which staff keep notes and answers.
//!
//! Only queries may use this module for students. If apply did, a new version of the Markdown parser could make nodes
//! differ.

use std::borrow::Cow;
use std::num::NonZeroUsize;
use std::sync::{Arc, LazyLock, Mutex, PoisonError};

use lectern_documents::markdown::{Format, MAX_DOCUMENT_BYTES, Pictures, without_comments};
use lectern_proto::internal::v1::{FileRecord, FileUse};
use lectern_proto::v1;
use lru::LruCache;

use crate::access::actor::CourseAccess;
use crate::records::file;
use crate::store::tables::{self, Table};
use crate::store::{Store, StoreError, StoreExt, StoreResult};

const CACHED_FILES: NonZeroUsize = NonZeroUsize::new(32_768).unwrap();

type Cache = LruCache<(Format, Vec<u8>), Arc<Summary>>;

/// Saves a list of materials from reading every page. The key is the content's digest, so no entry is ever out of date.
static SUMMARIES: LazyLock<Mutex<Cache>> = LazyLock::new(|| Mutex::new(LruCache::new(CACHED_FILES)));

/// The facts that are derived from a document's content.
pub(crate) struct Summary {
    pub pictures: Pictures,
    /// The size and digest of a page without its comments, if it has any.
    redacted: Option<(u64, blake3::Hash)>,
}

/// Returns a task, syllabus or announcement as the caller may read it.
pub(crate) fn text_for(access: &CourseAccess, markdown: &str) -> String {
    if access.is_staff() { markdown.into() } else { without_comments(markdown).into_owned() }
}

/// Returns the reference to a material's file, with the size and digest of what the caller would download.
pub(crate) fn file_ref_for(store: &dyn Store, access: &CourseAccess, file_id: &str) -> StoreResult<v1::FileRef> {
    let mut reference = file::file_ref(store, file_id)?;
    if let Some(file) = store.get(tables::Files, file_id)?
        && let Some((size, digest)) = redaction(store, access, &file)?
    {
        reference.size = size;
        reference.digest = digest.as_bytes().to_vec();
    }
    Ok(reference)
}

/// Returns the size and digest of [`redacted_content`], if the caller gets that instead of the stored file.
pub(crate) fn redaction(
    store: &dyn Store,
    access: &CourseAccess,
    file: &FileRecord,
) -> StoreResult<Option<(u64, blake3::Hash)>> {
    if access.is_staff() || !is_page(file) {
        return Ok(None);
    }
    Ok(summary(store, file)?.and_then(|summary| summary.redacted))
}

/// Returns true if the file is a material in Markdown.
pub fn is_page(file: &FileRecord) -> bool {
    file.r#use() == FileUse::Material && Format::of(&file.name) == Some(Format::Page)
}

/// Returns a page without its comments, in UTF-8.
pub(crate) fn redacted_content(store: &dyn Store, file: &FileRecord) -> StoreResult<Vec<u8>> {
    Ok(without_comments(&read(store, file)?).into_owned().into_bytes())
}

/// Returns a file's summary, or `None` if the file is too large or isn't a document.
pub(crate) fn summary(store: &dyn Store, file: &FileRecord) -> StoreResult<Option<Arc<Summary>>> {
    let Some(format) = Format::of(&file.name).filter(|_| file.size <= MAX_DOCUMENT_BYTES) else { return Ok(None) };
    let cache = || SUMMARIES.lock().unwrap_or_else(PoisonError::into_inner);
    let key = (format, file.digest.clone());
    if let Some(summary) = cache().get(&key) {
        return Ok(Some(Arc::clone(summary)));
    }
    let text = read(store, file)?;
    let redacted = match (format == Format::Page).then(|| without_comments(&text)) {
        Some(Cow::Owned(kept)) => Some((kept.len() as u64, blake3::hash(kept.as_bytes()))),
        _ => None,
    };
    let summary = Arc::new(Summary { pictures: Pictures::of(&text, format), redacted });
    cache().put(key, Arc::clone(&summary));
    Ok(Some(summary))
}

fn read(store: &dyn Store, file: &FileRecord) -> StoreResult<String> {
    let mut bytes = Vec::new();
    for digest in &file.chunk_digests {
        let chunk = store.get_raw(tables::Chunks, digest)?.filter(|chunk| blake3::hash(chunk) == digest[..]);
        bytes.extend(chunk.ok_or_else(|| StoreError::Damaged {
            table: Table::Chunks,
            problem: "a chunk does not match its digest".into(),
        })?);
    }
    Ok(lectern_base::encoding::decode(&bytes).text.into_owned())
}
