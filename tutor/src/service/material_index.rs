//! The materials of the courses that were asked about, as text in the index.
//!
//! Nothing is put into the index beforehand: a course's materials are compared with what the cluster lists for the asker, each
//! time, and what is new or another file is read with the asker's token. All students of a course are shown the same materials,
//! so what one's list does not have is taken out of the index. What was begun is read to its end, though its asker may have left.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use lectern_client::{Client, ClientError, v1};
use lectern_search::{Asker, Audience, Change, Index, Material, Page, Passage, SearchError, Section};
use serde::{Deserialize, Serialize};
use tokio::sync::OwnedMutexGuard;

use super::asker;
use super::meaning::{self, Meaning};
use crate::quotation::Writing;
use crate::sections;

/// A file that no node could read is tried again after this.
const AGAIN: Duration = Duration::from_mins(10);

/// A course is removed from the disk when nobody has asked about it for this long. The tutor isn't told of deletions.
const KEPT: Duration = Duration::from_hours(30 * 24);
/// The time between two searches for such courses.
const CLEAN_EVERY: Duration = Duration::from_hours(1);

/// The names of assignments in the index begin with this.
const WORK: &str = "assignment ";

/// The index.
pub(super) struct MaterialIndex {
    index: Arc<Index>,
    meaning: Meaning,
    /// A folder with an empty file for each course, modified at its latest question.
    last_asked: PathBuf,
    held: Mutex<BTreeMap<String, Held>>,
    /// Files, by their digests, that no node could read, and when that was.
    unread: Mutex<HashMap<Vec<u8>, Instant>>,
    /// The index is changed by one at a time, so that what is known of it is what it holds.
    changing: tokio::sync::Mutex<()>,
    /// One course is looked through by one question at a time, each of which knows when the newest list was asked for: an
    /// older one must not take off what came since.
    courses: Mutex<HashMap<String, Arc<tokio::sync::Mutex<Option<Instant>>>>>,
}

/// The materials of a course that an asker may read, and its other texts.
#[derive(Clone, Debug)]
pub(super) struct Listed {
    materials: Vec<v1::Material>,
    texts: Vec<CourseText>,
    /// When they were asked for.
    at: Instant,
}

/// A text of a course that is no material: its syllabus, or an assignment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct CourseText {
    /// Its name in the index.
    id: String,
    title: String,
    /// Markdown; `None` until it opens for the asker.
    text: Option<String>,
}

impl CourseText {
    /// Returns whether it is an assignment.
    fn is_work(&self) -> bool {
        self.id.starts_with(WORK)
    }

    /// The texts of a course, as the asker sees them.
    pub fn all(course: &v1::Course, assignments: &[v1::Assignment]) -> Vec<CourseText> {
        let syllabus = CourseText {
            id: format!("syllabus {}", course.course_id),
            title: "Syllabus".into(),
            text: Some(course.syllabus.clone()),
        };
        let assignment = |assignment: &v1::Assignment| {
            let settings = assignment.settings.clone().unwrap_or_default();
            let text = (!assignment.content_hidden).then_some(settings.description);
            CourseText { id: format!("{WORK}{}", assignment.assignment_id), title: settings.title, text }
        };
        std::iter::once(syllabus).chain(assignments.iter().map(assignment)).collect()
    }
}

impl Listed {
    /// The whole list, whose first page was asked for `at` that moment, and these texts.
    pub async fn read(
        client: &Client,
        course: &str,
        at: Instant,
        first: v1::ListMaterialsResponse,
        texts: Vec<CourseText>,
    ) -> Result<Listed, ClientError> {
        let (mut materials, mut page_token) = (first.materials, first.next_page_token);
        while !page_token.is_empty() {
            let (course, page_size) = (course.into(), asker::ROWS_A_PAGE);
            let request = v1::ListMaterialsRequest { course, page_size, page_token, ..Default::default() };
            let mut page = client.call(request).await?;
            materials.append(&mut page.materials);
            page_token = page.next_page_token;
        }
        Ok(Listed { materials, texts, at })
    }
}

/// A material as it was put into the index.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Held {
    course: String,
    title: String,
    /// Of the file, or of the text; empty without one.
    digest: Vec<u8>,
}

/// Why nothing can be looked up.
#[derive(Debug, thiserror::Error)]
pub enum IndexingError {
    /// The cluster.
    #[error(transparent)]
    Cluster(#[from] ClientError),
    /// The index.
    #[error(transparent)]
    Index(#[from] SearchError),
    /// The index's list of its content cannot be read.
    #[error("the index does not say what it holds ({0}); delete its directory and start again")]
    Damaged(#[from] serde_json::Error),
    /// A task that reads materials, or works on the index, ended early.
    #[error("the index stopped working: {0}")]
    Stopped(#[from] tokio::task::JoinError),
}

/// Passages that were found, and the materials that they are from.
#[derive(Debug, Default)]
pub(super) struct Found {
    /// Best first.
    pub passages: Vec<Passage>,
    /// Those of materials alone: on graded work its own text helps nobody.
    pub of_materials: Vec<Passage>,
    /// The materials that were looked through, by id. Other texts have no entry.
    pub materials: HashMap<String, Shown>,
}

/// What is known of a material beside its text.
#[derive(Clone, Debug, Default)]
pub(super) struct Shown {
    /// Its slug.
    pub slug: String,
    /// How it is written.
    pub writing: Writing,
}

impl MaterialIndex {
    /// The index in a directory.
    pub fn open(directory: &Path, meaning: Meaning) -> Result<MaterialIndex, IndexingError> {
        let index = Index::open(directory)?;
        let held = match index.position()? {
            Some(text) if !text.is_empty() => serde_json::from_str(&text)?,
            _ => BTreeMap::new(),
        };
        Ok(MaterialIndex {
            index: Arc::new(index),
            meaning,
            last_asked: directory.join("last-asked"),
            held: Mutex::new(held),
            unread: Mutex::default(),
            changing: tokio::sync::Mutex::default(),
            courses: Mutex::default(),
        })
    }

    /// Returns what of the texts that are `listed` fits the first of the questions that anything fits. Assignments are
    /// looked through where the question is about work, or where nothing else has an answer.
    pub async fn look_up(
        self: &Arc<Self>,
        client: &Client,
        course: &str,
        listed: Listed,
        questions: Vec<String>,
        is_about_work: bool,
    ) -> Result<Found, IndexingError> {
        let deadline = (listed.at + meaning::PATIENCE).into();
        let turn = Arc::clone(lock(&self.courses).entry(course.to_owned()).or_default());
        let turn = turn.lock_owned().await;
        self.mark_asked(course);
        let ids = |is_wanted: fn(&CourseText) -> bool| -> Vec<String> {
            let texts = listed.texts.iter().filter(|text| text.text.is_some() && is_wanted(text));
            let materials = listed.materials.iter().map(|material| material.material_id.clone());
            materials.chain(texts.map(|text| text.id.clone())).collect()
        };
        let (own, but_work, all) = (ids(|_| false), ids(|text| !text.is_work()), ids(|_| true));
        let shown = |material: &v1::Material| {
            let is_markdown = material.kind() == v1::MaterialKind::Markdown;
            let writing = if is_markdown { Writing::Markdown } else { Writing::Plain };
            (material.material_id.clone(), Shown { slug: material.slug.clone(), writing })
        };
        let materials = listed.materials.iter().map(shown).collect();
        // A task of its own: otherwise the next asker would have the course read again from its beginning.
        tokio::spawn(Arc::clone(self).read(client.clone(), course.to_owned(), listed, turn)).await??;
        let among = |ids| self.search(course, ids, questions.clone(), deadline);
        let mut passages = if is_about_work { Vec::new() } else { among(but_work).await? };
        if passages.is_empty() {
            passages = among(all).await?;
        }
        let is_own = passages.iter().all(|passage| own.contains(&passage.material));
        let of_materials = if is_own { passages.clone() } else { among(own).await? };
        Ok(Found { passages, of_materials, materials })
    }

    /// Returns the passages of these texts for the first question that finds any.
    async fn search(
        &self,
        course: &str,
        ids: Vec<String>,
        questions: Vec<String>,
        deadline: tokio::time::Instant,
    ) -> Result<Vec<Passage>, IndexingError> {
        let (index, name) = (Arc::clone(&self.index), course.to_owned());
        let search = move || -> Result<_, SearchError> {
            // From the moment of the list on: dates were judged by the cluster.
            let asker = Asker { course: &name, now_ms: 0, among: Some(&ids) };
            for question in questions {
                let candidates = index.candidates(&asker, &question)?;
                if !candidates.passages().is_empty() {
                    return Ok(Some(candidates));
                }
            }
            Ok(None)
        };
        let Some(candidates) = tokio::task::spawn_blocking(search).await?? else { return Ok(Vec::new()) };
        Ok(self.meaning.order(course, &candidates, deadline).await)
    }

    /// Makes the embeddings of passages, if there is a model for it. Never returns.
    pub async fn keep_embedded(&self) {
        self.meaning.keep_up(&self.index).await;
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

    /// Removes the courses that nobody has asked about for the time `kept`, and purges the index's files.
    async fn clean(&self, kept: Duration) -> Result<(), IndexingError> {
        let courses: BTreeSet<String> = lock(&self.held).values().map(|held| held.course.clone()).collect();
        for course in courses {
            let turn = Arc::clone(lock(&self.courses).entry(course.clone()).or_default());
            let mut turn = turn.lock().await;
            let Ok(asked) = fs::metadata(self.marker(&course)).and_then(|file| file.modified()) else {
                // An earlier release has indexed it.
                self.mark_asked(&course);
                continue;
            };
            if asked.elapsed().is_ok_and(|unused| unused >= kept) {
                let held = lock(&self.held).clone().into_iter().filter(|(_, held)| held.course == course);
                self.put(held.map(|(id, _)| Change::Remove(id)).collect(), BTreeMap::new()).await?;
                self.meaning.forget(&course);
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

    /// Has a course in the index as it is `listed`, in its `turn`.
    async fn read(
        self: Arc<Self>,
        client: Client,
        course: String,
        listed: Listed,
        mut turn: OwnedMutexGuard<Option<Instant>>,
    ) -> Result<(), IndexingError> {
        if turn.is_none_or(|newest| newest < listed.at) {
            self.keep_up(&client, &course, &listed).await?;
            *turn = Some(listed.at);
        }
        Ok(())
    }

    /// Reads what is new, and takes off what is gone.
    async fn keep_up(&self, client: &Client, course: &str, listed: &Listed) -> Result<(), IndexingError> {
        let mut held: BTreeMap<String, Held> = lock(&self.held)
            .iter()
            .filter(|(_, one)| one.course == course)
            .map(|(id, one)| (id.clone(), one.clone()))
            .collect();
        let mut changes = Vec::new();
        // Other files have no text: what stood in the one before is gone, too.
        let materials: Vec<_> =
            listed.materials.iter().filter(|material| material.kind() != v1::MaterialKind::Other).collect();
        let texts = listed.texts.iter().map(|text| text.id.as_str());
        let known: HashSet<&str> =
            materials.iter().map(|material| material.material_id.as_str()).chain(texts).collect();
        let gone: Vec<String> = held.keys().filter(|id| !known.contains(id.as_str())).cloned().collect();
        for id in gone {
            held.remove(&id);
            changes.push(Change::Remove(id));
        }
        for CourseText { id, title, text } in &listed.texts {
            // What has not opened for this asker may be there for others.
            let Some(text) = text else { continue };
            let digest = blake3::hash(text.as_bytes()).as_bytes().to_vec();
            let now = Held { course: course.into(), title: title.clone(), digest };
            if held.get(id) != Some(&now) {
                // It has no pages.
                let page = Page { number: 0, text: text.clone() };
                let mut sections = sections::of_markdown(title, &[page]);
                // `1. Collatz` is found by `homework 2`, too.
                for section in sections.iter_mut().filter(|section| section.title != *title) {
                    section.title = format!("{title}: {}", section.title);
                }
                changes.push(Change::Put(material(course, id, title, sections)));
                held.insert(id.clone(), now);
            }
        }
        lock(&self.unread).retain(|_, tried| tried.elapsed() < AGAIN);
        for material in materials {
            let digest = material.file.as_ref().map(|file| file.digest.clone()).unwrap_or_default();
            let now = Held { course: course.into(), title: material.title.clone(), digest };
            let is_known =
                held.get(&material.material_id) == Some(&now) || lock(&self.unread).contains_key(&now.digest);
            if is_known {
                continue;
            }
            let read = asker::pages(client, course, &material.material_id).await.inspect_err(|error| {
                tracing::warn!(course, material = material.slug, "its text cannot be read: {error}");
            });
            if let Some(pages) = for_good(read)? {
                changes.push(Change::Put(text(course, material, &pages)));
                held.insert(material.material_id.clone(), now);
                continue;
            }
            lock(&self.unread).insert(now.digest, Instant::now());
            if held.remove(&material.material_id).is_some() {
                // Its earlier text is not in the file that a citation would open.
                changes.push(Change::Remove(material.material_id.clone()));
            }
        }
        if !changes.is_empty() {
            self.put(changes, held).await?;
            self.meaning.changed(course);
        }
        Ok(())
    }

    async fn put(&self, changes: Vec<Change>, held: BTreeMap<String, Held>) -> Result<(), IndexingError> {
        let _changing = self.changing.lock().await;
        let mut all = lock(&self.held).clone();
        // Other courses may have changed meanwhile: what is in the index is each course's own business.
        let course_of = |changed: &Change| match changed {
            Change::Put(material) => material.id.clone(),
            Change::Remove(id) => id.clone(),
        };
        for id in changes.iter().map(course_of) {
            match held.get(&id) {
                Some(one) => all.insert(id, one.clone()),
                None => all.remove(&id),
            };
        }
        let position = serde_json::to_string(&all)?;
        let index = Arc::clone(&self.index);
        tokio::task::spawn_blocking(move || index.apply(&changes, &position)).await??;
        *lock(&self.held) = all;
        Ok(())
    }
}

/// Returns what a file says for as long as it is this one: nothing, where it is no text. `None` where it may be read
/// next time.
fn for_good(read: Result<Vec<v1::Page>, ClientError>) -> Result<Option<Vec<v1::Page>>, ClientError> {
    match read {
        Ok(pages) => Ok(Some(pages)),
        Err(error) if error.is_refused_for("UNREADABLE_FILE") => Ok(Some(Vec::new())),
        Err(ClientError::Refused { .. }) => Ok(None),
        Err(error) => Err(error),
    }
}

/// A material's text in sections, as it is looked through.
pub(super) fn text(course: &str, listed: &v1::Material, pages: &[v1::Page]) -> Material {
    let pages: Vec<Page> = pages.iter().map(|page| Page { number: page.number, text: page.text.clone() }).collect();
    let sections = if listed.kind() == v1::MaterialKind::Markdown {
        sections::of_markdown(&listed.title, &pages)
    } else {
        sections::of_plain(&listed.title, &pages)
    };
    material(course, &listed.material_id, &listed.title, sections)
}

fn material(course: &str, id: &str, title: &str, sections: Vec<Section>) -> Material {
    // The asker's right to read it is checked for each question.
    let audience = Audience::Students { from_ms: 0 };
    Material { course: course.into(), id: id.into(), title: title.into(), audience, sections }
}

fn lock<T>(mutex: &Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use tonic::Code;

    use super::super::test_node::Node;
    use super::*;

    /// Opens an index without an embedding model.
    fn open(folder: &Path) -> MaterialIndex {
        let unused = crate::client::Client::new("http://127.0.0.1:1", AGAIN).expect("an address");
        MaterialIndex::open(folder, Meaning::new(unused, String::new(), folder.into())).expect("an index")
    }

    fn page(number: u32, text: &str) -> v1::Page {
        v1::Page { number, text: text.into(), scanned: false }
    }

    /// Returns what a node lists now.
    async fn listed(client: &Client) -> Listed {
        let at = Instant::now();
        let first = client.call(v1::ListMaterialsRequest::default()).await.expect("a list");
        Listed::read(client, "cs101", at, first, Vec::new()).await.expect("all of it")
    }

    #[tokio::test]
    async fn unused_course_leaves_the_disk() {
        const TEXT: &str = "qZ7xKw3vJp9tRb2m";
        let folder = tempfile::tempdir().expect("a folder");
        let is_on_disk = || {
            let files = fs::read_dir(folder.path()).expect("readable").flatten();
            files.filter_map(|file| fs::read(file.path()).ok()).any(|it| String::from_utf8_lossy(&it).contains(TEXT))
        };
        let index = open(folder.path());
        for (course, text) in [("cs101", TEXT), ("hist1", "Rome")] {
            let sections = sections::of_plain("Notes", &[Page { number: 1, text: text.into() }]);
            let held = Held { course: course.into(), title: "Notes".into(), digest: Vec::new() };
            let changes = vec![Change::Put(material(course, course, "Notes", sections))];
            index.put(changes, [(course.to_owned(), held)].into()).await.expect("indexed");
        }
        index.clean(KEPT).await.expect("cleaned");
        assert!(is_on_disk());
        let marker = File::create(index.marker("cs101")).expect("writable");
        marker.set_modified(std::time::SystemTime::now() - 2 * KEPT).expect("writable");
        index.clean(KEPT).await.expect("cleaned");
        assert!(!is_on_disk());
        drop(index);
        assert_eq!(lock(&open(folder.path()).held).keys().collect::<Vec<_>>(), ["hist1"]);
    }

    #[test]
    fn only_a_file_that_can_never_be_read_is_not_tried_again() {
        let refused = |code, reason| for_good(Err(ClientError::refused(code, reason, "no")));
        assert!(matches!(refused(Code::FailedPrecondition, "UNREADABLE_FILE"), Ok(Some(_))));
        for (code, reason) in [(Code::Internal, "INTERNAL"), (Code::NotFound, "NOT_FOUND")] {
            assert!(matches!(refused(code, reason), Ok(None)), "{reason}");
        }
        assert!(for_good(Err(ClientError::not_done("NO_LEADER", "away"))).is_err(), "nobody can be answered now");
    }

    #[tokio::test]
    async fn a_course_is_read_once_though_the_user_who_had_it_read_has_left() {
        let folder = tempfile::tempdir().expect("a folder");
        let material_index = Arc::new(open(folder.path()));
        let (node, client) = Node::start("A loop repeats its body.").await;
        let listed = listed(&client).await;
        tokio::select! {
            found = material_index.look_up(&client, "cs101", listed.clone(), vec!["loop".into()], false) => panic!("{found:?}"),
            () = node.is_asked() => {}
        }
        node.answer();
        let found =
            material_index.look_up(&client, "cs101", listed, vec!["loop".into()], false).await.expect("it is read");
        assert_eq!((found.passages.len(), node.times_asked()), (1, 1));
    }

    #[tokio::test]
    async fn a_question_that_finds_nothing_is_followed_by_the_next_one() {
        let folder = tempfile::tempdir().expect("a folder");
        let material_index = Arc::new(open(folder.path()));
        let (node, client) = Node::start("A loop repeats its body.").await;
        node.answer();
        let questions = ["How do I begin?", "How do I begin?\nWrite a loop."].map(String::from);
        let found = material_index.look_up(&client, "cs101", listed(&client).await, questions.into(), false).await;
        assert_eq!(found.expect("it is read").passages.len(), 1);
    }

    #[tokio::test]
    async fn an_older_list_takes_nothing_off_that_came_since() {
        let folder = tempfile::tempdir().expect("a folder");
        let material_index = Arc::new(open(folder.path()));
        let (node, client) = Node::start("A loop repeats its body.").await;
        node.answer();
        let before = Listed { materials: Vec::new(), texts: Vec::new(), at: Instant::now() };
        let listed = listed(&client).await;
        for (listed, passages) in [(listed.clone(), 1), (before, 0), (listed, 1)] {
            let found =
                material_index.look_up(&client, "cs101", listed, vec!["loop".into()], false).await.expect("it is read");
            assert_eq!(found.passages.len(), passages);
        }
        assert_eq!(node.times_asked(), 1);
    }

    #[tokio::test]
    async fn what_a_file_said_is_gone_with_it_though_the_next_one_has_no_text() {
        let folder = tempfile::tempdir().expect("a folder");
        let material_index = Arc::new(open(folder.path()));
        let (node, client) = Node::start("A loop repeats its body.").await;
        node.answer();
        let text = listed(&client).await;
        let mut slides = Listed { at: Instant::now(), ..text.clone() };
        slides.materials[0].set_kind(v1::MaterialKind::Other);
        for (listed, passages) in [(text, 1), (slides, 0)] {
            let found =
                material_index.look_up(&client, "cs101", listed, vec!["loop".into()], false).await.expect("it is read");
            assert_eq!(found.passages.len(), passages);
        }
    }

    #[tokio::test]
    async fn the_text_of_an_assignment_is_found_by_those_for_whom_it_has_opened() {
        let folder = tempfile::tempdir().expect("a folder");
        let material_index = Arc::new(open(folder.path()));
        let (node, client) = Node::start("A loop repeats its body.").await;
        node.answer();
        let course = v1::Course { syllabus: "You pass with 50 points.".into(), ..Default::default() };
        let settings = v1::AssignmentSettings { description: "Count the coins.".into(), ..Default::default() };
        let open = v1::Assignment { settings: Some(settings), ..Default::default() };
        let hidden = v1::Assignment { content_hidden: true, ..Default::default() };
        for (assignment, coins) in [(&open, 1), (&hidden, 0), (&open, 1)] {
            let texts = CourseText::all(&course, std::slice::from_ref(assignment));
            let listed = Listed { texts, ..listed(&client).await };
            for (question, passages) in [("coins", coins), ("points to pass", 1)] {
                let found =
                    material_index.look_up(&client, "cs101", listed.clone(), vec![question.into()], false).await;
                assert_eq!(found.expect("it is read").passages.len(), passages, "{question}");
            }
        }
    }

    #[test]
    fn what_is_on_the_shelf_is_known_after_a_restart() {
        let folder = tempfile::tempdir().expect("a folder");
        let held = Held { course: "cs101".into(), title: "Notes".into(), digest: vec![0xab] };
        let runtime = tokio::runtime::Builder::new_current_thread().build().expect("a runtime");
        let material = v1::Material { material_id: "m".into(), title: "Notes".into(), ..Default::default() };
        {
            let material_index = open(folder.path());
            let put = Change::Put(text("cs101", &material, &[page(1, "A loop repeats.")]));
            let known = BTreeMap::from([("m".to_owned(), held.clone())]);
            runtime.block_on(material_index.put(vec![put], known)).expect("put");
        }
        let material_index = open(folder.path());
        assert_eq!(lock(&material_index.held).get("m"), Some(&held));
        runtime.block_on(material_index.put(vec![Change::Remove("m".into())], BTreeMap::new())).expect("taken off");
        assert!(lock(&material_index.held).is_empty());
        assert_eq!(material_index.index.chunks(), 0);
    }
}
