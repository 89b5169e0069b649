//! The tutor's search index of course materials and other course texts.
//!
//! Courses are indexed on demand. For each question, the index is compared with the materials that the cluster lists
//! for the student who asked. New and changed files are fetched with that student's token. Once started, indexing runs
//! to completion even if the student disconnects.
//!
//! A search only covers the texts in the asker's own listing. All students of a course see the same materials, so a
//! material is removed from the index as soon as a listing lacks it. Other texts may be for one section only, and stay
//! until no listing has had them for a day.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use lectern_client::{Client, ClientError, Reason, v1};
use lectern_documents::material_text::Format;
use lectern_frontend::session::pages::{Item, PAGE_SIZE, Page as _, PageRequest};
use lectern_search::{Asker, Audience, Candidates, Change, Index, Material, Page, Passage, SearchError, Section};
use serde::{Deserialize, Serialize};
use tokio::sync::OwnedMutexGuard;

use super::corpus::Corpus;
use super::course_texts::CourseText;
use super::material_text::fetch_pages;
use super::quotation::TextFormat;
use super::sections;
use super::semantic_ranker::{Ranking, SemanticRanker};
use crate::model::lock;
use crate::task::Vocabulary;

/// How long to wait before retrying a file that no node could read.
const UNREADABLE_RETRY_DELAY: Duration = Duration::from_mins(10);

/// A course is removed from the disk when nobody has asked about it for this long. The time limit is needed because the
/// tutor isn't told when the cluster deletes a course.
const KEPT: Duration = Duration::from_hours(30 * 24);
/// How often to look for unused courses to remove.
const CLEAN_EVERY: Duration = Duration::from_hours(1);

/// How long a course text stays in the index after it last appeared in any student's listing.
const UNLISTED_TEXT_KEPT: Duration = Duration::from_hours(24);

/// A full-text index of course texts, kept in sync with the cluster.
pub(crate) struct MaterialIndex {
    index: Arc<Index>,
    ranker: SemanticRanker,
    /// A folder with an empty file for each course. The file's modification time is the time of the course's latest
    /// question.
    last_asked: PathBuf,
    /// The texts that are currently in the index, by id.
    indexed: Mutex<BTreeMap<String, IndexedText>>,
    /// The digests of files that no node could read, with the time of the failure.
    unreadable: Mutex<HashMap<Vec<u8>, Instant>>,
    /// When each course text was last in a listing, by id.
    last_listed: Mutex<HashMap<String, Instant>>,
    /// The passages of each course, until one of its texts changes.
    corpora: Mutex<HashMap<String, Arc<Corpus>>>,
    /// Serializes index updates, so that `indexed` always matches the index's contents.
    update_lock: tokio::sync::Mutex<()>,
    /// A lock per course, so that only one question syncs the course at a time. Each lock also stores the request time
    /// of the newest listing that has been applied to the index. That time is checked so that an older listing can't
    /// remove newer materials.
    course_locks: Mutex<HashMap<String, Arc<tokio::sync::Mutex<Option<Instant>>>>>,
}

/// The materials and other course texts that one student may read.
#[derive(Clone, Debug)]
pub(crate) struct CourseListing {
    pub materials: Vec<v1::Material>,
    texts: Vec<CourseText>,
    /// When the listing was requested from the cluster.
    requested_at: Instant,
}

impl CourseListing {
    /// Builds the full listing by fetching the pages that follow `first`. `requested_at` is when the first page was
    /// requested.
    pub async fn read(
        client: &Client,
        course: &str,
        requested_at: Instant,
        first: v1::ListMaterialsResponse,
        texts: Vec<CourseText>,
    ) -> Result<CourseListing, ClientError> {
        let request = v1::ListMaterialsRequest { course: course.into(), ..Default::default() };
        let materials = complete_list(client, request, first).await?;
        Ok(CourseListing { materials, texts, requested_at })
    }
}

/// Returns the items on the first `page` of a list, and on all pages after it.
pub(crate) async fn complete_list<R: PageRequest>(
    client: &Client,
    request: R,
    mut page: R::Response,
) -> Result<Vec<Item<R>>, ClientError> {
    let mut all = Vec::new();
    loop {
        let (items, token) = page.parts();
        all.append(items);
        if token.is_empty() {
            return Ok(all);
        }

        let next = request.page(token.into(), PAGE_SIZE);
        page = client.call(next).await?;
    }
}

/// Identifies the version of a text that is in the index.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct IndexedText {
    course: String,
    title: String,
    /// The digest of the file or text. Empty if the material has no file.
    digest: Vec<u8>,
}

/// An error while updating or searching the index.
#[derive(Debug, thiserror::Error)]
pub enum IndexingError {
    /// A call to the cluster failed.
    #[error(transparent)]
    Cluster(#[from] ClientError),
    /// The search index failed.
    #[error(transparent)]
    Index(#[from] SearchError),
    /// The stored list of indexed texts can't be parsed.
    #[error("the index does not say what it holds ({0}); delete its directory and start again")]
    Damaged(#[from] serde_json::Error),
    /// A background indexing or search task panicked or was cancelled.
    #[error("the index stopped working: {0}")]
    Stopped(#[from] tokio::task::JoinError),
}

/// The passages that match a question, and the materials that were searched.
#[derive(Debug, Default)]
pub(crate) struct SearchResults {
    /// The matching passages.
    pub ranking: Ranking,
    /// The materials that were searched, keyed by id. Other course texts have no entry.
    pub materials: HashMap<String, MaterialInfo>,
}

/// When to search the descriptions of assignments.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Assignments {
    /// Together with the other texts.
    Included,
    /// Only if nothing else matches.
    AsFallback,
    /// Never. Quoting the task doesn't help a student who is stuck on it.
    Excluded,
}

/// The details needed to cite and quote a material.
#[derive(Clone, Debug, Default)]
pub(crate) struct MaterialInfo {
    /// The material's slug.
    pub slug: String,
    /// Whether the text is Markdown or plain text.
    pub writing: TextFormat,
}

impl MaterialIndex {
    /// Opens or creates the index in `directory`.
    pub fn open(directory: &Path, ranker: SemanticRanker) -> Result<MaterialIndex, IndexingError> {
        let index = Index::open(directory)?;
        let indexed = match index.position()? {
            Some(text) if !text.is_empty() => serde_json::from_str(&text)?,
            _ => BTreeMap::new(),
        };
        Ok(MaterialIndex {
            index: Arc::new(index),
            ranker,
            last_asked: directory.join("last-asked"),
            indexed: Mutex::new(indexed),
            unreadable: Mutex::default(),
            corpora: Mutex::default(),
            last_listed: Mutex::default(),
            update_lock: tokio::sync::Mutex::default(),
            course_locks: Mutex::default(),
        })
    }

    /// Syncs the course with `listing`, and returns the texts that the student can search.
    pub async fn sync(
        self: &Arc<Self>,
        client: &Client,
        course: &str,
        listing: CourseListing,
    ) -> Result<Searchable<'_>, IndexingError> {
        let course_lock = Arc::clone(lock(&self.course_locks).entry(course.to_owned()).or_default());
        let course_lock = course_lock.lock_owned().await;
        self.mark_asked(course);
        let to_info = |material: &v1::Material| {
            let writing = if is_markdown(material) { TextFormat::Markdown } else { TextFormat::Plain };
            (material.material_id.clone(), MaterialInfo { slug: material.slug.clone(), writing })
        };
        let materials: HashMap<_, _> = listing.materials.iter().map(to_info).collect();
        let texts = |is_assignment: bool| {
            let readable = listing.texts.iter().filter(|text| text.text.is_some());
            readable.filter(move |text| text.is_assignment() == is_assignment).map(|text| text.id.clone())
        };
        let other_ids = materials.keys().cloned().chain(texts(false)).collect();
        let assignment_ids = texts(true).collect();
        // Sync in a separate task that survives a disconnect. Otherwise the next question would have to fetch the whole
        // course again.
        tokio::spawn(Arc::clone(self).sync_if_newer(client.clone(), course.to_owned(), listing, course_lock)).await??;
        let corpus = self.corpus(course).await?;
        Ok(Searchable { index: self, course: course.to_owned(), corpus, materials, other_ids, assignment_ids })
    }

    async fn corpus(&self, course: &str) -> Result<Arc<Corpus>, IndexingError> {
        if let Some(corpus) = lock(&self.corpora).get(course) {
            return Ok(Arc::clone(corpus));
        }
        // Without the lock, an update could finish between reading the passages and caching them.
        let _guard = self.update_lock.lock().await;
        let index = Arc::clone(&self.index);
        let name = course.to_owned();
        let corpus = Arc::new(tokio::task::spawn_blocking(move || index.passages(&name).map(Corpus::new)).await??);
        lock(&self.corpora).insert(course.into(), Arc::clone(&corpus));
        Ok(corpus)
    }

    /// Keeps the passages' embeddings up to date, if an embedding model is available. Never returns.
    pub async fn run_embedding_loop(&self) {
        self.ranker.run(&self.index).await;
    }

    /// Removes unused courses and deleted texts from the disk, every hour. Never returns.
    pub async fn keep_clean(&self) {
        loop {
            if let Err(error) = self.clean(KEPT).await {
                tracing::warn!("could not remove unused courses from the index: {error}");
            }
            tokio::time::sleep(CLEAN_EVERY).await;
        }
    }

    /// Removes each course that nobody has asked about for `kept` or longer. Also purges deleted texts from the index's
    /// files.
    async fn clean(&self, kept: Duration) -> Result<(), IndexingError> {
        let courses: BTreeSet<String> = lock(&self.indexed).values().map(|held| held.course.clone()).collect();
        for course in courses {
            let turn = Arc::clone(lock(&self.course_locks).entry(course.clone()).or_default());
            let mut turn = turn.lock().await;
            let Ok(asked) = fs::metadata(self.marker(&course)).and_then(|file| file.modified()) else {
                // Without a marker file, the course counts as unused from now on.
                self.mark_asked(&course);
                continue;
            };
            if asked.elapsed().is_ok_and(|unused| unused >= kept) {
                let held = lock(&self.indexed).clone().into_iter().filter(|(_, held)| held.course == course);
                self.apply_changes(held.map(|(id, _)| Change::Remove(id)).collect(), BTreeMap::new()).await?;
                self.ranker.forget(&course);
                *turn = None;
            }
        }
        let index = Arc::clone(&self.index);
        Ok(tokio::task::spawn_blocking(move || index.purge()).await??)
    }

    fn marker(&self, course: &str) -> PathBuf {
        self.last_asked.join(blake3::hash(course.as_bytes()).to_hex().as_str())
    }

    fn mark_asked(&self, course: &str) {
        if let Err(error) = fs::create_dir_all(&self.last_asked).and_then(|()| File::create(self.marker(course))) {
            tracing::warn!(course, "could not record the time of a question: {error}");
        }
    }

    /// Syncs the course with `listing`, unless a listing at least as recent was already applied.
    async fn sync_if_newer(
        self: Arc<Self>,
        client: Client,
        course: String,
        listing: CourseListing,
        mut last_synced: OwnedMutexGuard<Option<Instant>>,
    ) -> Result<(), IndexingError> {
        if last_synced.is_none_or(|newest| newest < listing.requested_at) {
            self.sync_course(&client, &course, &listing).await?;
            *last_synced = Some(listing.requested_at);
        }
        Ok(())
    }

    /// Indexes new and changed texts, and removes texts that are no longer listed.
    async fn sync_course(&self, client: &Client, course: &str, listing: &CourseListing) -> Result<(), IndexingError> {
        let mut indexed: BTreeMap<String, IndexedText> = lock(&self.indexed)
            .iter()
            .filter(|(_, entry)| entry.course == course)
            .map(|(id, entry)| (id.clone(), entry.clone()))
            .collect();
        let mut changes = Vec::new();
        // Treat materials without text as unlisted. Then, if a material's readable file was replaced by
        // an unreadable one, the old text is removed from the index.
        let materials: Vec<_> = listing.materials.iter().filter(|material| Format::of(material).is_some()).collect();
        let known: HashSet<&str> = materials.iter().map(|material| material.material_id.as_str()).collect();
        let gone: Vec<String> = {
            let mut last_listed = lock(&self.last_listed);
            last_listed.retain(|_, at| at.elapsed() < UNLISTED_TEXT_KEPT);
            last_listed.extend(listing.texts.iter().map(|text| (text.id.clone(), Instant::now())));
            let is_gone = |id: &&String| !known.contains(id.as_str()) && !last_listed.contains_key(id.as_str());
            indexed.keys().filter(is_gone).cloned().collect()
        };
        for id in gone {
            indexed.remove(&id);
            changes.push(Change::Remove(id));
        }
        for text in &listing.texts {
            // The assignment hasn't opened for this student. Leave it in the index, since it may be open for other
            // students.
            let Some(digest) = text.digest() else { continue };
            let current = IndexedText { course: course.into(), title: text.title.clone(), digest };
            if indexed.get(&text.id) != Some(&current) {
                changes.push(Change::Put(new_search_material(course, &text.id, &text.title, text.sections())));
                indexed.insert(text.id.clone(), current);
            }
        }
        lock(&self.unreadable).retain(|_, tried| tried.elapsed() < UNREADABLE_RETRY_DELAY);
        for material in materials {
            let digest = versioned_digest(material);
            let current = IndexedText { course: course.into(), title: material.title.clone(), digest };
            let is_known = indexed.get(&material.material_id) == Some(&current)
                || lock(&self.unreadable).contains_key(&current.digest);
            if is_known {
                continue;
            }
            let read = fetch_pages(client, course, material).await.inspect_err(|error| {
                tracing::warn!(course, material = material.slug, "its text cannot be read: {error}");
            });
            if let Some(pages) = classify_read(read)? {
                changes.push(Change::Put(to_search_material(course, material, &pages)));
                indexed.insert(material.material_id.clone(), current);
                continue;
            }
            lock(&self.unreadable).insert(current.digest, Instant::now());
            if indexed.remove(&material.material_id).is_some() {
                // The new file can't be read yet. Remove the old file's text, because a citation of the old text would
                // lead the student to the new file.
                changes.push(Change::Remove(material.material_id.clone()));
            }
        }
        if !changes.is_empty() {
            self.apply_changes(changes, indexed).await?;
            self.ranker.mark_changed(course);
        }
        Ok(())
    }

    /// Applies `changes` to the index, and stores the updated list of indexed texts along with the changes.
    async fn apply_changes(
        &self,
        changes: Vec<Change>,
        indexed: BTreeMap<String, IndexedText>,
    ) -> Result<(), IndexingError> {
        let _guard = self.update_lock.lock().await;
        let mut all = lock(&self.indexed).clone();
        // Other courses may have been synced in the meantime, so update only the changed entries.
        let id_of = |changed: &Change| match changed {
            Change::Put(material) => material.id.clone(),
            Change::Remove(id) => id.clone(),
        };
        for id in changes.iter().map(id_of) {
            if let Some(text) = indexed.get(&id).or(all.get(&id)) {
                lock(&self.corpora).remove(&text.course);
            }
            match indexed.get(&id) {
                Some(entry) => all.insert(id, entry.clone()),
                None => all.remove(&id),
            };
        }
        let position = serde_json::to_string(&all)?;
        let index = Arc::clone(&self.index);
        tokio::task::spawn_blocking(move || index.apply(&changes, &position)).await??;
        *lock(&self.indexed) = all;
        Ok(())
    }
}

/// The indexed texts that one student may read.
pub(crate) struct Searchable<'a> {
    index: &'a MaterialIndex,
    course: String,
    corpus: Arc<Corpus>,
    materials: HashMap<String, MaterialInfo>,
    assignment_ids: Vec<String>,
    /// The ids of all texts other than assignments.
    other_ids: Vec<String>,
}

impl Searchable<'_> {
    /// Returns the words of the course's materials.
    pub fn vocabulary(&self) -> &Vocabulary {
        &self.corpus.vocabulary
    }

    /// Returns the passages that match and that the student may read, except those of assignments.
    pub fn passages(&self, matches: impl Fn(&Passage) -> bool) -> Vec<Passage> {
        self.corpus.passages.iter().filter(|it| matches(it) && self.other_ids.contains(&it.material)).cloned().collect()
    }

    /// Returns the passages for the first of `questions` that is on topic.
    pub async fn search(
        &self,
        questions: Vec<String>,
        assignments: Assignments,
    ) -> Result<SearchResults, IndexingError> {
        let Searchable { assignment_ids, other_ids, .. } = self;
        let all_ids = [other_ids.as_slice(), assignment_ids.as_slice()].concat();
        let scopes = match assignments {
            Assignments::Included => vec![all_ids],
            Assignments::AsFallback => vec![other_ids.clone(), all_ids],
            Assignments::Excluded => vec![other_ids.clone()],
        };
        self.search_in(questions, scopes).await
    }

    /// Searches each scope in turn, until one has a passage on the topic. A scope lists the ids of texts that the
    /// student may read.
    pub async fn search_in(
        &self,
        questions: Vec<String>,
        scopes: Vec<Vec<String>>,
    ) -> Result<SearchResults, IndexingError> {
        let Searchable { index: owner, course, materials, .. } = self;
        let (index, name) = (Arc::clone(&owner.index), course.clone());
        let search = move || -> Result<Option<Candidates>, SearchError> {
            let mut off_topic = None;
            for ids in &scopes {
                // The time doesn't matter here: the cluster already checked the dates when it produced the listing.
                let asker = Asker { course: &name, now_ms: 0, allowed_materials: Some(ids) };
                for question in &questions {
                    let candidates = index.candidates(&asker, question)?;
                    if candidates.is_on_topic() {
                        return Ok(Some(candidates));
                    }
                    if off_topic.is_none() && !candidates.passages().is_empty() {
                        off_topic = Some(candidates);
                    }
                }
            }
            Ok(off_topic)
        };
        let ranking = match tokio::task::spawn_blocking(search).await?? {
            Some(candidates) => owner.ranker.rank(course, &candidates).await,
            None => Ranking::default(),
        };
        Ok(SearchResults { ranking, materials: materials.clone() })
    }
}

/// Decides whether the result of reading a file is final.
///
/// Returns the pages to index, which are empty if the file is permanently unreadable. Returns `None` if the read should
/// be retried later.
fn classify_read(read: Result<Vec<v1::Page>, ClientError>) -> Result<Option<Vec<v1::Page>>, ClientError> {
    match read {
        Ok(text) => Ok(Some(text)),
        Err(error) if error.is_refused_for(Reason::UnreadableFile) => Ok(Some(Vec::new())),
        Err(ClientError::Refused { .. }) => Ok(None),
        Err(error) => Err(error),
    }
}

/// Converts a material and its pages to the index's format, split into sections.
pub(crate) fn to_search_material(course: &str, source: &v1::Material, pages: &[v1::Page]) -> Material {
    let pages: Vec<Page> = pages.iter().map(|page| Page { number: page.number, text: page.text.clone() }).collect();
    let sections = if is_markdown(source) {
        sections::split_markdown(&source.title, &pages)
    } else {
        sections::split_plain(&source.title, &pages)
    };
    new_search_material(course, &source.material_id, &source.title, sections)
}

/// Returns the digest of a material's file. For a PDF or Word document, the extractor's version is appended, so that
/// text from an earlier extractor counts as changed.
fn versioned_digest(material: &v1::Material) -> Vec<u8> {
    let mut digest = material.file.as_ref().map_or_default(|file| file.digest.clone());
    match Format::of(material) {
        Some(Format::Pdf | Format::Word) => digest.push(lectern_documents::extract::TEXT_VERSION),
        Some(Format::Markdown | Format::Notebook) => digest.push(super::markup::VERSION),
        Some(Format::Plain) | None => {}
    }
    digest
}

fn is_markdown(material: &v1::Material) -> bool {
    Format::of(material).is_some_and(Format::is_markdown)
}

fn new_search_material(course: &str, id: &str, title: &str, sections: Vec<Section>) -> Material {
    // Make the text visible to every student in the index, because access is checked separately for each question.
    let audience = Audience::Students { from_ms: 0 };
    Material { course: course.into(), id: id.into(), title: title.into(), audience, sections }
}

#[cfg(test)]
mod tests {
    use tonic::Code;

    use super::super::test_node::Node;
    use super::*;

    /// Opens an index without an embedding model.
    fn open(folder: &Path) -> MaterialIndex {
        MaterialIndex::open(folder, SemanticRanker::new(None, String::new(), folder.into())).expect("an index")
    }

    /// An index, and a node with one material.
    struct Fixture {
        index: Arc<MaterialIndex>,
        node: Node,
        client: Client,
        _folder: tempfile::TempDir,
    }

    impl Fixture {
        async fn new(text: &'static str) -> Fixture {
            let folder = tempfile::tempdir().unwrap();
            let (node, client) = Node::start(text).await;
            Fixture { index: Arc::new(open(folder.path())), node, client, _folder: folder }
        }

        /// Fetches the current listing from the node.
        async fn listing(&self) -> CourseListing {
            let requested_at = Instant::now();
            let first = self.client.call(v1::ListMaterialsRequest::default()).await.unwrap();
            CourseListing::read(&self.client, "cs101", requested_at, first, Vec::new()).await.unwrap()
        }

        async fn look_up(&self, listing: &CourseListing, questions: &[&str]) -> Vec<Passage> {
            let searchable = self.index.sync(&self.client, "cs101", listing.clone()).await.unwrap();
            let questions = questions.iter().map(ToString::to_string).collect();
            searchable.search(questions, Assignments::AsFallback).await.unwrap().ranking.passages
        }
    }

    /// An announcement for one section stays in the index, but other sections can't find it.
    #[tokio::test]
    async fn finds_only_listed_announcements_and_answers() {
        let fixture = Fixture::new("A loop repeats its body.").await;
        let course = v1::Course { slug: "cs101".into(), ..Default::default() };
        let moved =
            v1::Announcement { title: "Lab moved".into(), body: "Go to room 204.".into(), ..Default::default() };
        let answer = v1::StaffAnswer { number: 7, question: "May we use divmod?".into(), answer: "Yes.".into() };
        let texts = vec![CourseText::announcement(&moved, "Thu 1 Jan"), CourseText::staff_answer(&course, answer)];
        let listing = CourseListing { texts, ..fixture.listing().await };
        for (question, title) in
            [("which room", "Announcement of Thu 1 Jan"), ("divmod", "Staff-approved answer in cs101/7")]
        {
            let found = fixture.look_up(&listing, &[question]).await;
            assert_eq!(found[0].material_title, title);
        }
        let other_section = fixture.listing().await;
        assert_eq!(fixture.look_up(&other_section, &["which room"]).await, []);
        assert_eq!(lock(&fixture.index.indexed).len(), 3);
        lock(&fixture.index.last_listed).clear();
        fixture.look_up(&fixture.listing().await, &[]).await;
        assert_eq!(lock(&fixture.index.indexed).len(), 1);
    }

    #[tokio::test]
    async fn unused_course_is_deleted_from_disk() {
        const TEXT: &str = "qZ7xKw3vJp9tRb2m";
        let folder = tempfile::tempdir().expect("a folder");
        let is_on_disk = || {
            let files = fs::read_dir(folder.path()).expect("readable").flatten();
            files.filter_map(|file| fs::read(file.path()).ok()).any(|it| String::from_utf8_lossy(&it).contains(TEXT))
        };
        let index = open(folder.path());
        for (course, text) in [("cs101", TEXT), ("hist1", "Rome")] {
            let sections = sections::split_plain("Notes", &[Page { number: 1, text: text.into() }]);
            let held = IndexedText { course: course.into(), title: "Notes".into(), digest: Vec::new() };
            let changes = vec![Change::Put(new_search_material(course, course, "Notes", sections))];
            index.apply_changes(changes, [(course.to_owned(), held)].into()).await.expect("indexed");
        }
        index.clean(KEPT).await.expect("cleaned");
        assert!(is_on_disk());
        let marker = File::create(index.marker("cs101")).expect("writable");
        marker.set_modified(std::time::SystemTime::now() - 2 * KEPT).expect("writable");
        index.clean(KEPT).await.expect("cleaned");
        assert!(!is_on_disk());
        drop(index);
        assert_eq!(lock(&open(folder.path()).indexed).keys().collect::<Vec<_>>(), ["hist1"]);
    }

    #[test]
    fn failed_read_is_retried_unless_file_is_unreadable() {
        let refused = |code, reason| classify_read(Err(ClientError::refused(code, reason, "no")));
        assert!(matches!(refused(Code::FailedPrecondition, Reason::UnreadableFile), Ok(Some(_))));
        for (code, reason) in [(Code::Internal, Reason::Internal), (Code::NotFound, Reason::NotFound)] {
            assert!(matches!(refused(code, reason), Ok(None)), "{reason:?}");
        }
        assert!(
            classify_read(Err(ClientError::unavailable(Reason::NoLeader, "away"))).is_err(),
            "an unavailable cluster is an error"
        );
    }

    #[tokio::test]
    async fn indexing_continues_after_student_disconnects() {
        let fixture = Fixture::new("A loop repeats its body.").await;
        let listing = fixture.listing().await;
        fixture.node.allow_reads(false);
        tokio::select! {
            found = fixture.look_up(&listing, &["loop"]) => panic!("{found:?}"),
            () = fixture.node.wait_for_read() => {}
        }
        fixture.node.allow_reads(true);
        let found = fixture.look_up(&listing, &["loop"]).await;
        assert_eq!((found.len(), fixture.node.read_count()), (1, 1));
    }

    #[tokio::test]
    async fn formula_placeholder_becomes_page_reference() {
        let fixture = Fixture::new("The matrix is ⟦formula⟧.\n⟦picture⟧").await;
        let found = fixture.look_up(&fixture.listing().await, &["matrix"]).await;
        let passages = format!("{found:?}");
        assert!(passages.contains("is (formula on page 1).") && !passages.contains('⟦'), "{passages}");
    }

    #[tokio::test]
    async fn pdf_from_earlier_extractor_is_read_again() {
        let fixture = Fixture::new("A byte has 28 values.").await;
        // This digest lacks the extractor's version.
        let held = IndexedText { course: "cs101".into(), title: String::new(), digest: Vec::new() };
        lock(&fixture.index.indexed).insert("notes".into(), held);
        let mut listing = fixture.listing().await;
        listing.materials[0].set_kind(v1::MaterialKind::Pdf);
        fixture.index.sync_course(&fixture.client, "cs101", &listing).await.expect("the index syncs");
        fixture.index.sync_course(&fixture.client, "cs101", &listing).await.expect("the index syncs");
        assert_eq!(fixture.node.read_count(), 1);
    }

    #[tokio::test]
    async fn search_falls_back_to_next_question() {
        let fixture = Fixture::new("A loop repeats its body.").await;
        let questions = ["How do I begin?", "How do I begin?\nWrite a loop."];
        let found = fixture.look_up(&fixture.listing().await, &questions).await;
        assert_eq!(found.len(), 1);
    }

    #[tokio::test]
    async fn stale_listing_does_not_remove_materials() {
        let fixture = Fixture::new("A loop repeats its body.").await;
        let before = CourseListing { materials: Vec::new(), texts: Vec::new(), requested_at: Instant::now() };
        let listing = fixture.listing().await;
        for (listing, passages) in [(listing.clone(), 1), (before, 0), (listing, 1)] {
            let found = fixture.look_up(&listing, &["loop"]).await;
            assert_eq!(found.len(), passages);
        }
        assert_eq!(fixture.node.read_count(), 1);
    }

    #[tokio::test]
    async fn old_text_is_removed_when_new_file_has_no_text() {
        let fixture = Fixture::new("A loop repeats its body.").await;
        let text = fixture.listing().await;
        let mut slides = CourseListing { requested_at: Instant::now(), ..text.clone() };
        slides.materials[0].set_kind(v1::MaterialKind::Other);
        for (listing, passages) in [(text, 1), (slides, 0)] {
            let found = fixture.look_up(&listing, &["loop"]).await;
            assert_eq!(found.len(), passages);
        }
    }

    #[tokio::test]
    async fn unopened_assignment_is_not_searchable() {
        let fixture = Fixture::new("A loop repeats its body.").await;
        let course = v1::Course { syllabus: "You pass with 50 points.".into(), ..Default::default() };
        let settings = v1::AssignmentSettings { description: "Count the coins.".into(), ..Default::default() };
        let open = v1::Assignment { settings: Some(settings), ..Default::default() };
        let hidden = v1::Assignment { content_hidden: true, ..Default::default() };
        for (assignment, coins) in [(&open, 1), (&hidden, 0), (&open, 1)] {
            let texts = CourseText::all(&course, std::slice::from_ref(assignment));
            let listing = CourseListing { texts, ..fixture.listing().await };
            for (question, passages) in [("coins", coins), ("points to pass", 1)] {
                let found = fixture.look_up(&listing, &[question]).await;
                assert_eq!(found.len(), passages, "{question}");
            }
        }
    }

    #[tokio::test]
    async fn list_of_indexed_texts_survives_restart() {
        let folder = tempfile::tempdir().expect("a folder");
        let indexed = IndexedText { course: "cs101".into(), title: "Notes".into(), digest: vec![0xab] };
        let sections = sections::split_plain("Notes", &[Page { number: 1, text: "A loop repeats.".into() }]);
        let put = Change::Put(new_search_material("cs101", "m", "Notes", sections));
        open(folder.path()).apply_changes(vec![put], [("m".to_owned(), indexed.clone())].into()).await.unwrap();

        let reopened = open(folder.path());
        assert_eq!(lock(&reopened.indexed).get("m"), Some(&indexed));
        reopened.apply_changes(vec![Change::Remove("m".into())], BTreeMap::new()).await.unwrap();
        assert!(lock(&reopened.indexed).is_empty());
        assert_eq!(reopened.index.chunks(), 0);
    }

    #[test]
    fn docx_digest_includes_extractor_version() {
        for (name, digest) in [("notes.docx", vec![lectern_documents::extract::TEXT_VERSION]), ("notes.txt", vec![])] {
            let file = Some(v1::FileRef { name: name.into(), ..Default::default() });
            assert_eq!(versioned_digest(&v1::Material { file, ..Default::default() }), digest);
        }
    }
}
