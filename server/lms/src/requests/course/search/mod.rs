//! Search: provides the documents for the search index, and checks the index's results.
//!
//! The index is stored outside the replicated state and can be out of date, so its results aren't trusted. Each result
//! names a document and carries that document's stamps (version fingerprints) from the time of indexing. See
//! [`DocumentMeta`]. [`check_candidates`] keeps a result only if the caller may see the document now and the document
//! hasn't changed since it was indexed.
//!
//! An assignment's title is visible before the assignment opens, but its text isn't. People's names aren't indexed, so
//! search can't reveal who asked anonymously. Hidden messages and messages awaiting approval aren't indexed either.
//! Only the kinds of document in [`DocumentId`] are indexed, so quiz questions, solutions, grades and submissions are
//! not.

use std::collections::BTreeMap;

use lectern_documents::markdown::without_comments;
use lectern_proto::internal::v1::{FileRecord, ThreadMessageRecord};
use lectern_proto::v1::{self, CourseState, MaterialKind, SearchKind, ThreadVisibility};

use crate::access::context::Event;
use crate::access::prelude::*;
use crate::records::{assignment, extension};
use crate::requests::course::materials;
use crate::requests::messages::{announcements, threads};
use crate::store::decode;
use crate::store::hex::to_hex;
use crate::store::ids::is_id;
use crate::store::refusal::Failure;

/// The maximum number of a user's courses to search. The latest courses are used.
const MAX_COURSES: usize = 200;
/// The maximum number of a course's threads to scan, newest first, when looking up a thread by id.
const MAX_THREADS: usize = 50_000;
/// Roughly how many bytes of a thread's text to index. In a longer thread, only the latest messages are indexed.
const MAX_THREAD_BYTES: usize = 1 << 20;
const BATCH_SIZE: usize = 50;
/// The maximum number of matching pages to return for one document, such as a book.
const MAX_PAGES_PER_DOCUMENT: usize = 3;

/// Identifies a searchable document within its course.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum DocumentId {
    /// A material, by its id.
    Material(String),
    /// An assignment, by its id.
    Assignment(String),
    /// A thread, by its number.
    Thread(u64),
    /// An announcement, by its id.
    Announcement(String),
}

/// The people who may see a document.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum VisibleTo {
    /// Everyone in the course, starting at `from_ms`.
    ByCourse {
        /// When the document becomes visible, in Unix milliseconds.
        from_ms: i64,
    },
    /// The user with this id, and the staff.
    ByPerson(String),
    /// Only the staff.
    ByStaff,
}

/// A document's metadata, which is available without loading its text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DocumentMeta {
    /// The document that this metadata describes.
    pub document: DocumentId,
    /// The document's title.
    pub title: String,
    /// The people who may see the document.
    pub visible_to: VisibleTo,
    /// Until this time, only the staff may read the text. In Unix milliseconds.
    pub text_from_ms: i64,
    /// A digest of the title, the visibility and `text_from_ms`, used to detect changes.
    pub stamp: String,
    /// A value that changes whenever the text changes. Never empty.
    pub text_stamp: String,
}

/// The text of a document.
#[derive(Clone, Debug, PartialEq)]
pub enum Text {
    /// Text split into pages. A thread has one page per message.
    Pages(Vec<v1::Page>),
    /// A file whose text must still be extracted.
    File(MaterialKind, FileRecord),
}

/// The documents that an event may have changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Touched {
    /// Only these documents.
    Documents(Vec<DocumentId>),
    /// Any document in the course.
    Course,
    /// No searchable document.
    Nothing,
}

/// A result from the search index that hasn't been checked against the current state yet.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Candidate {
    /// The course's id.
    pub course_id: String,
    /// The document's [`DocumentId::name`].
    pub name: String,
    /// The [`DocumentMeta::stamp`] at the time of indexing.
    pub stamp: String,
    /// The [`DocumentMeta::text_stamp`] at the time of indexing.
    pub text_stamp: String,
    /// The matching page, or 0 if only the title matched.
    pub page: u32,
    /// The text around the match.
    pub excerpt: Vec<v1::SearchPart>,
}

/// The courses that a search covers, and the user who is searching.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scope {
    /// The id of the user who is searching.
    pub user_id: String,
    /// The time of the search, in Unix milliseconds.
    pub now_ms: i64,
    /// The ids of the courses in which the user is on the staff.
    pub staff_of: Vec<String>,
    /// The ids of the user's other courses.
    pub member_of: Vec<String>,
}

impl DocumentId {
    /// Returns the kind of document.
    pub fn kind(&self) -> SearchKind {
        match self {
            Self::Material(_) => SearchKind::Material,
            Self::Assignment(_) => SearchKind::Assignment,
            Self::Thread(_) => SearchKind::Thread,
            Self::Announcement(_) => SearchKind::Announcement,
        }
    }

    /// Returns a name that is unique within the course: a letter for the kind, followed by the id or thread number.
    pub fn name(&self) -> String {
        match self {
            Self::Material(id) => format!("m{id}"),
            Self::Assignment(id) => format!("a{id}"),
            Self::Thread(number) => format!("t{number}"),
            Self::Announcement(id) => format!("n{id}"),
        }
    }

    /// Parses a name produced by `name`. Returns `None` if it is malformed.
    pub fn from_name(name: &str) -> Option<Self> {
        let (kind, rest) = name.split_at_checked(1)?;
        let id = || is_id(rest).then(|| rest.to_owned());
        match kind {
            "m" => id().map(Self::Material),
            "a" => id().map(Self::Assignment),
            "n" => id().map(Self::Announcement),
            "t" => rest.parse().ok().map(Self::Thread),
            _ => None,
        }
    }
}

/// Returns the courses that the caller can search. If `course` isn't empty, returns only that course.
pub fn scope(view: &View<'_>, course: &str) -> Result<Scope> {
    let user_id = view.actor.user()?.user_id.clone();
    let mut scope = Scope { user_id, now_ms: view.now_ms, ..Scope::default() };
    for access in enrollment::open_courses(view, course, MAX_COURSES)? {
        let courses = if access.is_staff() { &mut scope.staff_of } else { &mut scope.member_of };
        courses.push(access.course.course_id);
    }
    Ok(scope)
}

/// Search results, best first. Holds at most a few pages per document. A title match is kept only if none of the
/// document's pages matched.
#[derive(Clone, Debug, Default)]
pub struct Hits(Vec<v1::SearchHit>);

impl Hits {
    /// Appends the next results, skipping duplicates and pages over the limit per document.
    pub fn add(&mut self, next: Vec<v1::SearchHit>) {
        for hit in next {
            self.add_one(hit);
        }
    }

    pub(crate) fn add_one(&mut self, hit: v1::SearchHit) {
        let document_key =
            |it: &v1::SearchHit| (it.kind, it.course_slug.clone(), it.id.clone(), it.slug.clone(), it.thread_number);
        let wanted = document_key(&hit);
        let mut same_document: Vec<&mut v1::SearchHit> =
            self.0.iter_mut().filter(|it| document_key(it) == wanted).collect();
        match same_document.first_mut() {
            None => self.0.push(hit),
            Some(title) if title.page == 0 => **title = hit,
            Some(_) => {
                let is_known = same_document.iter().any(|it| it.page == hit.page);
                // Return one hit per thread. Users read a thread as a whole, and many hits from a long thread would
                // crowd out other results.
                let max_hits = if hit.kind() == SearchKind::Thread { 1 } else { MAX_PAGES_PER_DOCUMENT };
                if hit.page > 0 && !is_known && same_document.len() < max_hits {
                    self.0.push(hit);
                }
            }
        }
    }

    /// Returns the number of hits.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns true if there are no hits.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the first `limit` hits.
    pub fn into_first(mut self, limit: usize) -> Vec<v1::SearchHit> {
        self.0.truncate(limit);
        self.0
    }
}

/// Returns the candidates that the caller may see now and that haven't changed since they were indexed.
pub fn check_candidates(view: &View<'_>, candidates: Vec<Candidate>) -> Result<Vec<v1::SearchHit>> {
    let mut access_by_course: BTreeMap<String, Option<CourseAccess>> = BTreeMap::new();
    let mut hits = Vec::new();
    for candidate in candidates {
        if !access_by_course.contains_key(&candidate.course_id) {
            let access = match CourseAccess::open(view.store, view.actor, &candidate.course_id) {
                Ok(access) => Some(access),
                Err(Failure::Refused(_)) => None,
                Err(error) => return Err(error),
            };
            access_by_course.insert(candidate.course_id.clone(), access);
        }
        let access = access_by_course.get(&candidate.course_id).and_then(Option::as_ref);
        if let (Some(access), Some(document)) = (access, DocumentId::from_name(&candidate.name)) {
            hits.extend(check_candidate(view, access, &document, candidate)?);
        }
    }
    Ok(hits)
}

fn check_candidate(
    view: &View<'_>,
    access: &CourseAccess,
    document: &DocumentId,
    candidate: Candidate,
) -> Result<Option<v1::SearchHit>> {
    let Some(meta) = document_meta(view.store, access.course.id(), document)? else { return Ok(None) };
    let in_text = candidate.page > 0;
    if meta.stamp != candidate.stamp || (in_text && meta.text_stamp != candidate.text_stamp) {
        return Ok(None);
    }
    let mut hit = v1::SearchHit {
        kind: document.kind().into(),
        course_slug: access.course.slug.clone(),
        title: meta.title,
        page: candidate.page,
        excerpt: candidate.excerpt,
        ..v1::SearchHit::default()
    };
    let visible = match document {
        DocumentId::Material(id) => {
            hit.id.clone_from(id);
            let record = view.store.get(tables::Materials, (access.course.id(), id))?;
            hit.slug = record.unwrap_or_default().slug;
            materials::is_visible(view, access, id)?
        }
        DocumentId::Assignment(id) => match lookup::assignment(view.store, access.course.id(), id)? {
            Some(assignment) => {
                hit.slug.clone_from(&assignment.slug);
                assignment::is_visible(view.store, access, &assignment)?
                    && (!in_text || assignment::is_open_to(view, access, &assignment)?)
            }
            None => false,
        },
        DocumentId::Thread(number) => {
            hit.thread_number = *number;
            threads::is_visible(view, access, *number)?
        }
        DocumentId::Announcement(id) => {
            hit.id.clone_from(id);
            let record = view.store.get(tables::Announcements, (access.course.id(), id))?;
            record.map_or(Ok(false), |record| announcements::is_visible(view.store, access, &record))?
        }
    };
    Ok(visible.then_some(hit))
}

/// Returns the documents that must be reindexed after an event.
pub fn touched(store: &dyn Store, event: &Event) -> StoreResult<Touched> {
    use v1::EventKind;
    let id = || event.id.clone();
    let documents = match event.kind {
        EventKind::Material => vec![DocumentId::Material(id())],
        EventKind::Assignment | EventKind::Grading => vec![DocumentId::Assignment(id())],
        EventKind::Announcement => vec![DocumentId::Announcement(id())],
        // An empty id means that many threads were deleted at once.
        EventKind::Thread if event.id.is_empty() => return Ok(Touched::Course),
        EventKind::Thread => find_thread(store, event.course_id(), &event.id)?.into_iter().collect(),
        // A module's release time also applies to its materials.
        EventKind::Module => return Ok(Touched::Course),
        // A course event only affects the index if the course was deleted.
        EventKind::Course if is_deleted(store, event.course_id())? => return Ok(Touched::Course),
        _ => return Ok(Touched::Nothing),
    };
    Ok(Touched::Documents(documents))
}

fn is_deleted(store: &dyn Store, course_id: &CourseId) -> StoreResult<bool> {
    Ok(lookup::course(store, course_id)?.is_none_or(|course| course.state() == CourseState::Deleted))
}

/// Finds a thread by its id, which is how events refer to threads. Threads are keyed by number, so this scans the
/// course's threads. The scan starts with the newest threads, which change most often.
pub(crate) fn find_thread(store: &dyn Store, course_id: &CourseId, thread_id: &str) -> StoreResult<Option<DocumentId>> {
    let (prefix, mut after) = (course_id, None);
    for _ in 0..MAX_THREADS / BATCH_SIZE {
        let rows = store.records(tables::Threads, prefix, after.as_deref(), Order::Descending, BATCH_SIZE)?;
        let last_batch = rows.len() < BATCH_SIZE;
        for (key, thread) in rows {
            if thread.thread_id == thread_id {
                return Ok(Some(DocumentId::Thread(thread.number)));
            }
            after = Some(key);
        }
        if last_batch {
            break;
        }
    }
    Ok(None)
}

/// Returns up to `limit` of the server's course ids, starting after the id `after`.
pub fn courses(store: &dyn Store, after: Option<&str>, limit: usize) -> StoreResult<Vec<String>> {
    let rows = store.prefix(tables::Courses, (), after.map(str::as_bytes), Order::Ascending, limit)?;
    Ok(rows.into_iter().map(|(key, _)| String::from_utf8_lossy(&key).into_owned()).collect())
}

/// Returns all searchable documents in a course. A deleted course has none.
pub fn documents(store: &dyn Store, course_id: &CourseId) -> Result<Vec<DocumentId>> {
    let mut documents = Vec::new();
    if is_deleted(store, course_id)? {
        return Ok(documents);
    }
    let all = usize::MAX;
    paging::each(store, tables::Materials, course_id, all, |it| {
        documents.push(DocumentId::Material(it.material_id));
        Ok(())
    })?;
    paging::each(store, tables::Assignments, course_id, all, |it| {
        if !it.deleted {
            documents.push(DocumentId::Assignment(it.assignment_id));
        }
        Ok(())
    })?;
    paging::each(store, tables::Threads, course_id, all, |it| {
        documents.push(DocumentId::Thread(it.number));
        Ok(())
    })?;
    paging::each(store, tables::Announcements, course_id, all, |it| {
        documents.push(DocumentId::Announcement(it.announcement_id));
        Ok(())
    })?;
    Ok(documents)
}

/// Returns a document's current metadata, or `None` if the document no longer exists.
pub fn document_meta(store: &dyn Store, course_id: &CourseId, document: &DocumentId) -> Result<Option<DocumentMeta>> {
    let fields = match document {
        DocumentId::Material(id) => material_meta(store, course_id, id)?,
        DocumentId::Assignment(id) => assignment_meta(store, course_id, id)?,
        DocumentId::Thread(number) => {
            let record = store.get(tables::Threads, (course_id, *number))?;
            record.map(|it| {
                let visible_to = match it.visibility() {
                    ThreadVisibility::Course => VisibleTo::ByCourse { from_ms: 0 },
                    _ => VisibleTo::ByPerson(it.author_user_id),
                };
                // Adding, approving, correcting or hiding a message updates `updated_at_ms`. That timestamp alone can
                // miss a change, because cluster time can stand still after a node's clock has run ahead.
                let version = (it.message_count, it.updated_at_ms, it.held_answers, it.hidden_messages);
                (it.title, visible_to, 0, digest(&format!("{version:?}")))
            })
        }
        DocumentId::Announcement(id) => {
            let record = store.get(tables::Announcements, (course_id, id))?;
            record.map(|it| {
                // The creation time is fixed and every edit increments the revision, so the sum changes with every
                // edit.
                let version = it.created_at_ms + i64::from(it.revision);
                (it.title, VisibleTo::ByCourse { from_ms: 0 }, 0, format!("{version}.uncommented"))
            })
        }
    };
    Ok(fields.map(|(title, visible_to, text_from_ms, text_stamp)| {
        let stamp = digest(&format!("{title}\n{visible_to:?}\n{text_from_ms}"));
        DocumentMeta { document: document.clone(), title, visible_to, text_from_ms, stamp, text_stamp }
    }))
}

/// Returns a short hash of `text`, for use as a stamp.
fn digest(text: &str) -> String {
    to_hex(&blake3::hash(text.as_bytes()).as_bytes()[..12])
}

/// A document's title, visibility, `text_from_ms` and text stamp.
type MetaFields = (String, VisibleTo, i64, String);

fn material_meta(store: &dyn Store, course_id: &CourseId, id: &str) -> Result<Option<MetaFields>> {
    let Some(it) = store.get(tables::Materials, (course_id, id))? else { return Ok(None) };
    let module = store.get(tables::Modules, (course_id, &it.module_id))?;
    let module_release_ms = module.and_then(|record| record.module).and_then(|module| module.release_at_ms);
    let from_ms = it.release_at_ms.max(module_release_ms).unwrap_or(0);
    // A different stamp makes the index read a file again.
    let file = if it.kind() == MaterialKind::Other { store.get(tables::Files, &it.file_id)? } else { None };
    let stamp = match it.kind() {
        // Earlier releases garbled the formulas of PDFs.
        MaterialKind::Pdf => format!("{}.formulas", it.file_id),
        // Earlier releases indexed the comments of pages.
        MaterialKind::Markdown => format!("{}.uncommented", it.file_id),
        // Earlier releases indexed the comments of notebooks, and no text of Word documents.
        _ if has_extension(file.as_ref(), "ipynb") => format!("{}.uncommented", it.file_id),
        _ if has_extension(file.as_ref(), "docx") => format!("{}.docx", it.file_id),
        _ => it.file_id,
    };
    Ok(Some((it.title, VisibleTo::ByCourse { from_ms }, from_ms, stamp)))
}

fn has_extension(file: Option<&FileRecord>, wanted: &str) -> bool {
    file.and_then(|file| file.name.rsplit_once('.'))
        .is_some_and(|(_, extension)| extension.eq_ignore_ascii_case(wanted))
}

fn assignment_meta(store: &dyn Store, course_id: &CourseId, id: &str) -> Result<Option<MetaFields>> {
    let Some(it) = lookup::assignment(store, course_id, id)? else { return Ok(None) };
    let settings = it.settings.clone().unwrap_or_default();
    let visible_to =
        if assignment::is_published(&it) { VisibleTo::ByCourse { from_ms: 0 } } else { VisibleTo::ByStaff };
    // Use the earliest time at which the assignment opens for any student, taking extensions into account.
    // `check_candidate` later checks whether the assignment has opened for the caller.
    let extensions = extension::of_assignment(store, &it)?;
    let extension_opens = extensions.values().filter_map(|it| it.unlock).map(|unlock| unlock.at_ms.unwrap_or(0));
    let opens = extension_opens.chain([settings.unlock_at_ms.unwrap_or(0)]).min().unwrap_or(0);
    let text = digest(&without_comments(&settings.description));
    Ok(Some((settings.title, visible_to, opens, text)))
}

/// Returns a document's current text, or `None` if the document no longer exists or has no text.
pub fn text(store: &dyn Store, course_id: &CourseId, document: &DocumentId) -> Result<Option<Text>> {
    let one_page = |text: String| {
        Text::Pages(vec![v1::Page { number: 1, text: without_comments(&text).into_owned(), scanned: false }])
    };
    Ok(match document {
        DocumentId::Material(id) => {
            let Some(record) = store.get(tables::Materials, (course_id, id))? else { return Ok(None) };
            let file = store.get(tables::Files, &record.file_id)?;
            file.map(|file| Text::File(record.kind(), file))
        }
        DocumentId::Assignment(id) => lookup::assignment(store, course_id, id)?
            .and_then(|it| it.settings)
            .map(|settings| one_page(settings.description)),
        DocumentId::Thread(number) => {
            let record = store.get(tables::Threads, (course_id, *number))?;
            record.map(|thread| messages(store, &thread.thread_id)).transpose()?.map(Text::Pages)
        }
        DocumentId::Announcement(id) => announcements::body(store, course_id, id)?.map(one_page),
    })
}

/// Returns a thread's latest messages, oldest first. Omits messages that are hidden or await the staff's approval.
fn messages(store: &dyn Store, thread_id: &str) -> StoreResult<Vec<v1::Page>> {
    let (prefix, mut after) = (thread_id, None);
    let (mut pages, mut bytes) = (Vec::new(), 0);
    loop {
        let rows = store.prefix(tables::ThreadMessages, prefix, after.as_deref(), Order::Descending, BATCH_SIZE)?;
        let last_batch = rows.len() < BATCH_SIZE;
        for (key, value) in rows {
            let message: ThreadMessageRecord = decode(Table::ThreadMessages, &value)?;
            after = Some(key);
            if !message.held && message.hidden_by_user_id.is_empty() {
                bytes += message.body.len();
                pages.push(v1::Page { number: message.number, text: message.body, scanned: false });
            }
        }
        if last_batch || bytes >= MAX_THREAD_BYTES {
            pages.reverse();
            return Ok(pages);
        }
    }
}

#[cfg(test)]
mod tests;
