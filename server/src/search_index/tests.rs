//! Tests that the search index keeps up with the state, and that users only find content they may see.

use std::sync::atomic::AtomicU64;

use lectern_lms::prelude::*;
use lectern_lms::search::{self, Hits};
use lectern_lms::testing::World;
use lectern_lms::{Audience, Change, Table, encode, tables};
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{FileRecord, MaterialRecord};
use lectern_proto::v1::{AccountRights, EnrollmentType, EventKind, MaterialKind, ThreadVisibility};
use tokio::sync::{Semaphore, broadcast};

use super::*;

/// How long to wait for the index to catch up. Generous, since the machine may be busy.
const TIMEOUT: Duration = Duration::from_mins(5);

/// A fake node for the index to follow. Holds a course and publishes its changes like a real node.
#[derive(Clone)]
struct FakeNode {
    world: Arc<Mutex<World>>,
    notifications: broadcast::Sender<Notification>,
    free_bytes: Arc<AtomicU64>,
    free_bytes_calls: Arc<AtomicU64>,
    /// Each file read takes a permit, so a test can block reads by withholding permits.
    file_permits: Arc<Semaphore>,
    /// The number of file reads that have started.
    file_reads: Arc<AtomicU64>,
}

struct Subscription(broadcast::Receiver<Notification>);

impl State for FakeNode {
    async fn read<T: Send + 'static>(
        &self,
        query: impl FnOnce(&dyn Store) -> lectern_lms::Result<T> + Send + 'static,
    ) -> Result<T, IndexError> {
        Ok(query(&self.world.lock().unwrap().store)?)
    }

    async fn pages(&self, _text: Text) -> Option<Vec<v1::Page>> {
        self.file_reads.fetch_add(1, Ordering::Relaxed);
        self.file_permits.acquire().await.unwrap().forget();
        None
    }

    fn free_bytes(&self) -> u64 {
        self.free_bytes_calls.fetch_add(1, Ordering::Relaxed);
        self.free_bytes.load(Ordering::Relaxed)
    }

    fn subscribe(&self) -> impl ChangeStream {
        Subscription(self.notifications.subscribe())
    }
}

impl ChangeStream for Subscription {
    async fn next(&mut self) -> Option<Notification> {
        match self.0.recv().await {
            Ok(notification) => Some(notification),
            Err(broadcast::error::RecvError::Lagged(_)) => Some(Notification::Missed),
            Err(broadcast::error::RecvError::Closed) => None,
        }
    }
}

impl FakeNode {
    /// Creates the course `cs101`, with instructor `ines` and students `ada` and `bob`.
    fn new() -> Self {
        let mut world = World::new();
        let course_id = world.course("cs101");
        for (name, kind) in
            [("ines", EnrollmentType::Instructor), ("ada", EnrollmentType::Student), ("bob", EnrollmentType::Student)]
        {
            let user_id = world.person(name, AccountRights::default());
            world.enroll(&course_id, &user_id, kind);
        }
        let free_bytes = Arc::new(AtomicU64::new(u64::MAX));
        let (world, notifications) = (Arc::new(Mutex::new(world)), broadcast::channel(1_000).0);
        let (free_bytes_calls, file_reads, file_permits) =
            (Arc::default(), Arc::default(), Arc::new(Semaphore::new(0)));
        Self { world, notifications, free_bytes, free_bytes_calls, file_permits, file_reads }
    }

    /// Adds a course with one material, which the index has to read from a file.
    fn add_course(&self, slug: &str) {
        let mut world = self.world.lock().unwrap();
        let (course_id, material_id, file_id) = (world.course(slug), world.id(), world.id());
        let file = FileRecord { file_id: file_id.clone(), ..FileRecord::default() };
        let material_key = tables::Materials.key((CourseId::new(&course_id), &material_id));
        let file_key = tables::Files.key(&file_id);
        let kind = MaterialKind::Text.into();
        let material = MaterialRecord { material_id, course_id, file_id, kind, ..MaterialRecord::default() };
        let row = |table, key, value| Change { table, key, value: Some(value) };
        let rows =
            vec![row(Table::Materials, material_key, encode(&material)), row(Table::Files, file_key, encode(&file))];
        world.store.commit(rows);
    }

    /// Applies a command as the given user. Publishes its events only if `notify` is true.
    fn run(&self, username: &str, body: Body, notify: bool) {
        let mut world = self.world.lock().unwrap();
        let outcome = world.run_with_key(username, "", body);
        assert!(format!("{outcome:?}").contains("Response"), "{outcome:?}");
        for event in world.events.drain(..).filter(|_| notify) {
            let _no_subscribers = self.notifications.send(Notification::Event(Arc::new(event)));
        }
    }

    fn create_thread(&self, username: &str, title: &str, visibility: ThreadVisibility, notify: bool) {
        let request = v1::CreateThreadRequest {
            course: "cs101".into(),
            title: title.into(),
            body: "How does merge sort stay stable?".into(),
            visibility: visibility.into(),
            ..v1::CreateThreadRequest::default()
        };
        self.run(username, Body::CreateThread(request), notify);
    }

    fn announce(&self, title: &str, notify: bool) {
        let request = v1::CreateAnnouncementRequest {
            course: "cs101".into(),
            title: title.into(),
            body: "Merge conflicts are on Monday.".into(),
            ..Default::default()
        };
        self.run("ines", Body::CreateAnnouncement(request), notify);
    }

    /// Spawns a task that keeps publishing events which don't affect the index.
    fn spawn_unrelated_events(&self) -> tokio::task::JoinHandle<()> {
        let (kind, audience) = (EventKind::ReadState, Audience::Admins);
        let event = Event { index: 0, kind, course_id: String::new(), id: String::new(), at_ms: 0, audience };
        let (notifications, event) = (self.notifications.clone(), Arc::new(event));
        tokio::spawn(async move {
            while notifications.send(Notification::Event(event.clone())).is_ok() {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        })
    }

    /// Searches as the given user, the way the search service does. Returns the sorted titles of the hits.
    async fn search_titles(&self, finder: &Arc<SearchIndex>, username: &str, query: &str) -> Vec<String> {
        let scope = self.world.lock().unwrap().query(username, |view| search::scope(view, "")).unwrap();
        let Ok(Some(mut search)) = finder.search(scope, Vec::new(), query.to_owned()).await else { return Vec::new() };
        let mut hits = Hits::default();
        loop {
            let candidates = search.next().await.unwrap();
            if candidates.is_empty() {
                break;
            }
            let visible =
                self.world.lock().unwrap().query(username, |view| search::check_candidates(view, candidates)).unwrap();
            hits.add(visible);
        }
        let mut titles: Vec<String> = hits.into_first(1_000).into_iter().map(|hit| hit.title).collect();
        titles.sort();
        titles
    }

    /// Waits until the user's search returns exactly the expected titles.
    async fn await_titles(&self, finder: &Arc<SearchIndex>, username: &str, query: &str, expected: &[&str]) {
        let waiting = async {
            while self.search_titles(finder, username, query).await != expected {
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
        };
        let is_found = tokio::time::timeout(TIMEOUT, waiting).await.is_ok();
        assert!(
            is_found,
            "{username} finds {:?} for `{query}`, and not {expected:?}",
            self.search_titles(finder, username, query).await
        );
    }
}

async fn wait_until(condition: impl Fn() -> bool) {
    let waiting = async {
        while !condition() {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::time::timeout(TIMEOUT, waiting).await.unwrap();
}

/// Starts an index in `directory` that follows the node. Returns its search handle and its task.
fn start_index(node: &FakeNode, directory: &std::path::Path) -> (Arc<SearchIndex>, tokio::task::JoinHandle<()>) {
    start_index_with_limit(node, directory, 1 << 30)
}

/// Starts an index that is limited to `max_bytes`.
fn start_index_with_limit(
    node: &FakeNode,
    directory: &std::path::Path,
    max_bytes: u64,
) -> (Arc<SearchIndex>, tokio::task::JoinHandle<()>) {
    let finder = Arc::new(SearchIndex::default());
    let options = Options { directory: directory.join("search"), max_bytes };
    (finder.clone(), tokio::spawn(run_feed(finder, node.clone(), options)))
}

#[tokio::test(flavor = "multi_thread")]
async fn users_find_only_visible_content() {
    let (node, directory) = (FakeNode::new(), tempfile::tempdir().unwrap());
    node.create_thread("bob", "Mine", ThreadVisibility::Private, true);
    let (finder, _index_task) = start_index(&node, directory.path());
    node.await_titles(&finder, "bob", "merge", &["Mine"]).await;
    node.create_thread("ada", "Ours", ThreadVisibility::Course, true);
    node.announce("Git", true);
    node.await_titles(&finder, "bob", "merge", &["Git", "Mine", "Ours"]).await;
    assert_eq!(node.search_titles(&finder, "ada", "merge").await, ["Git", "Ours"]);
    assert_eq!(node.search_titles(&finder, "ines", "merge stable").await, ["Mine", "Ours"]);
    assert!(finder.is_complete());
    let announced = node.world.lock().unwrap().query("ada", |view| {
        let request = v1::ListAnnouncementsRequest { course: "cs101".into(), ..Default::default() };
        lectern_lms::announcements::list_announcements(view, &request)
    });
    let announcement_id = announced.unwrap().announcements.remove(0).announcement_id;
    let delete = v1::DeleteAnnouncementRequest { course: "cs101".into(), announcement_id };
    node.run("ines", Body::DeleteAnnouncement(delete), false);
    assert_eq!(
        node.search_titles(&finder, "ada", "merge").await,
        ["Ours"],
        "stale index hits are filtered by the current state"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn catches_up_on_missed_events() {
    let (node, directory) = (FakeNode::new(), tempfile::tempdir().unwrap());
    let (finder, index_task) = start_index(&node, directory.path());
    node.announce("First", true);
    node.await_titles(&finder, "ada", "merge", &["First"]).await;
    node.announce("Second", false);
    node.notifications.send(Notification::Missed).unwrap();
    node.await_titles(&finder, "ada", "merge", &["First", "Second"]).await;
    index_task.abort();
    let _aborted = index_task.await;
    drop(finder);
    node.announce("Third", false);
    let (finder, _index_task) = start_index(&node, directory.path());
    node.await_titles(&finder, "ada", "merge", &["First", "Second", "Third"]).await;
}

/// The index only reopens its writer when searchable content changes.
#[tokio::test(flavor = "multi_thread")]
async fn writer_lock_is_released_when_index_is_idle() {
    let (node, directory) = (FakeNode::new(), tempfile::tempdir().unwrap());
    node.announce("First", true);
    let (finder, _index_task) = start_index(&node, directory.path());
    node.await_titles(&finder, "ada", "merge", &["First"]).await;
    // Tantivy holds this lock while an index writer is open.
    let lock = std::fs::File::open(directory.path().join("search/.tantivy-writer.lock")).unwrap();
    let _busy = node.spawn_unrelated_events();
    wait_until(|| lock.try_lock().is_ok()).await;
    lock.unlock().unwrap();
    node.announce("Second", true);
    node.await_titles(&finder, "ada", "merge", &["First", "Second"]).await;
}

/// Also checks that index threads are recognised, so that a panic in one doesn't stop the node.
#[tokio::test]
async fn index_panic_is_returned_as_error() {
    assert!(!is_index_thread());
    assert!(run_blocking(|| Ok(is_index_thread())).await.unwrap());
    let error = run_blocking(|| -> Result<(), SearchError> { panic!("a text that it cannot bear") }).await.unwrap_err();
    assert!(matches!(error, IndexError::Task(_)), "{error}");
    assert!(
        !tokio::task::spawn_blocking(is_index_thread).await.unwrap(),
        "the index thread flag is reset after a panic"
    );
    let tantivy_thread = std::thread::Builder::new().name("merge_thread_0".into()).spawn(is_index_thread).unwrap();
    assert!(tantivy_thread.join().unwrap());
}

#[tokio::test(flavor = "multi_thread")]
async fn rebuilds_damaged_index_on_restart() {
    let (node, directory) = (FakeNode::new(), tempfile::tempdir().unwrap());
    node.announce("First", true);
    let (finder, index_task) = start_index(&node, directory.path());
    node.await_titles(&finder, "ada", "merge", &["First"]).await;
    index_task.abort();
    let _aborted = index_task.await;
    drop(finder);
    for file in std::fs::read_dir(directory.path().join("search")).unwrap() {
        let path = file.unwrap().path();
        if path.extension().is_some() {
            std::fs::write(path, "not what it was").unwrap();
        }
    }
    let (finder, _index_task) = start_index(&node, directory.path());
    node.await_titles(&finder, "ada", "merge", &["First"]).await;
}

/// A full index still accepts titles. The documents' text is indexed later, once the size limit is raised.
#[tokio::test(flavor = "multi_thread")]
async fn only_titles_are_indexed_when_index_is_full() {
    let (node, directory) = (FakeNode::new(), tempfile::tempdir().unwrap());
    node.announce("Git", true);
    let (finder, index_task) = start_index_with_limit(&node, directory.path(), 0);
    node.await_titles(&finder, "ada", "git", &["Git"]).await;
    assert_eq!(node.search_titles(&finder, "ada", "merge").await, [""; 0]);
    index_task.abort();
    let _aborted = index_task.await;
    drop(finder);
    let (finder, _index_task) = start_index(&node, directory.path());
    node.await_titles(&finder, "ada", "merge", &["Git"]).await;
}

/// Text that was skipped for lack of disk space is retried, even while unrelated events keep arriving.
#[tokio::test(flavor = "multi_thread")]
async fn indexes_skipped_text_once_disk_has_space() {
    let (node, directory) = (FakeNode::new(), tempfile::tempdir().unwrap());
    node.free_bytes.store(0, Ordering::Relaxed);
    node.announce("Git", true);
    let (finder, _index_task) = start_index(&node, directory.path());
    node.await_titles(&finder, "ada", "git", &["Git"]).await;
    assert_eq!(node.search_titles(&finder, "ada", "merge").await, [""; 0]);
    node.free_bytes.store(u64::MAX, Ordering::Relaxed);
    let _busy = node.spawn_unrelated_events();
    node.await_titles(&finder, "ada", "merge", &["Git"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn free_space_is_not_checked_per_document() {
    const DOCUMENTS: u64 = 500;
    let (node, directory) = (FakeNode::new(), tempfile::tempdir().unwrap());
    node.free_bytes.store(0, Ordering::Relaxed);
    for number in 0..DOCUMENTS {
        node.announce(&format!("Git {number}"), false);
    }
    let (finder, _index_task) = start_index(&node, directory.path());
    wait_until(|| finder.is_complete()).await;
    let calls = node.free_bytes_calls.load(Ordering::Relaxed);
    assert!(calls < DOCUMENTS / 2, "{calls} times");
}

#[tokio::test(flavor = "multi_thread")]
async fn indexes_new_content_during_initial_scan() {
    let (node, directory) = (FakeNode::new(), tempfile::tempdir().unwrap());
    node.add_course("cs102");
    node.add_course("cs103");
    let (finder, _index_task) = start_index(&node, directory.path());
    wait_until(|| node.file_reads.load(Ordering::Relaxed) == 1).await;
    node.announce("Git", true);
    node.file_permits.add_permits(1);
    node.await_titles(&finder, "ada", "merge", &["Git"]).await;
    assert!(!finder.is_complete(), "the file of cs103 is not indexed yet");
}
