//! A node's full-text search index over course content. Start with `SearchIndex`, which serves queries, and `run_feed`,
//! which keeps the index up to date with the replicated state.
//!
//! ```text
//! state ──► feed.rs: what changed, compared by stamps, text out of files ──► catalogue, an index on this node's disk
//! words ──► scope (the state) ──► [`Search`] ──► judged again (the state, at a linearizable point) ──► hits
//! ```
//!
//! The index is derived from the state and stored separately. Snapshots and backups don't include the index, and it is
//! rebuilt if deleted. Searches miss recent changes until the index catches up. A node keeps serving its courses even
//! if it has no index, and survives a panic in the index (see [`is_index_thread`]).
//!
//! The index isn't replicated, because it would then have to be identical on all nodes, and would slow every write.

mod feed;
#[cfg(test)]
mod tests;

use std::cell::Cell;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use lectern_lms::search::{Candidate, Scope, Text};
use lectern_lms::{Event, Failure, Store};
use lectern_proto::v1::{self, SearchKind};
use lectern_search::SearchError;
use lectern_search::catalogue::{Catalogue, Hit, Hits, SearchScope};
use tokio::sync::Notify;

pub use feed::run_feed;

/// The number of candidates to check against the state at a time. Most searches need only one batch.
const CANDIDATE_BATCH_SIZE: usize = 60;
/// A failed search triggers an integrity check. This is the minimum time between two such checks.
const MIN_CHECK_INTERVAL: Duration = Duration::from_mins(1);

/// The location and size limit of a node's index.
#[derive(Clone, Debug)]
pub struct Options {
    /// A directory used only by the index. Its contents can be deleted while the node is stopped.
    pub directory: PathBuf,
    /// Once the index exceeds this size on disk, only titles are indexed.
    pub max_bytes: u64,
}

/// Access to the replicated state that is being indexed.
pub trait State: Send + Sync + 'static {
    /// Runs a query on a snapshot of this node's local state.
    fn read<T: Send + 'static>(
        &self,
        query: impl FnOnce(&dyn Store) -> lectern_lms::Result<T> + Send + 'static,
    ) -> impl Future<Output = Result<T, IndexError>> + Send;

    /// Extracts the pages of a [`Text::File`]. Returns `None` if the file is temporarily unreadable, or an empty list
    /// if it is permanently unreadable.
    fn pages(&self, text: Text) -> impl Future<Output = Option<Vec<v1::Page>>> + Send;

    /// Returns the free space on the index's disk, in bytes.
    fn free_bytes(&self) -> u64;

    /// Subscribes to future state changes.
    fn subscribe(&self) -> impl ChangeStream;
}

/// A subscription to state changes.
pub trait ChangeStream: Send {
    /// Waits for the next notification. Returns `None` once the node has shut down. Cancel safe.
    fn next(&mut self) -> impl Future<Output = Option<Notification>> + Send;
}

/// A notification about state changes.
#[derive(Clone, Debug)]
pub enum Notification {
    /// Something changed.
    Event(Arc<Event>),
    /// Some changes were missed.
    Missed,
}

/// An error while updating or searching the index.
#[derive(Debug, thiserror::Error)]
pub enum IndexError {
    /// An operation on the index failed.
    #[error(transparent)]
    Index(#[from] SearchError),
    /// The state cannot be read.
    #[error("the state cannot be read: {0}")]
    State(String),
    /// A blocking index task panicked or was cancelled.
    #[error("the index was cut off: {0}")]
    Task(#[from] tokio::task::JoinError),
}

impl From<Failure> for IndexError {
    fn from(failure: Failure) -> Self {
        Self::State(match failure {
            Failure::Refused(refusal) => refusal.message(),
            Failure::Store(error) => error.to_string(),
        })
    }
}

thread_local! {
    /// True while this thread is running an index operation.
    static AT_WORK: Cell<bool> = const { Cell::new(false) };
}

/// A guard that marks the current thread as running an index operation. It clears the mark when dropped, even on a
/// panic.
struct IndexThreadGuard;

impl IndexThreadGuard {
    fn begin() -> Self {
        AT_WORK.set(true);
        Self
    }
}

impl Drop for IndexThreadGuard {
    fn drop(&mut self) {
        AT_WORK.set(false);
    }
}

/// Returns true if the current thread is working on the index, in which case a panic shouldn't stop the node.
///
/// After such a panic, the caller gets an error, and the index is checked and rebuilt if needed. All nodes index the
/// same texts. If a panic stopped the node, one text that crashes the search library would take down the whole cluster.
pub fn is_index_thread() -> bool {
    AT_WORK.get() || std::thread::current().name().is_some_and(lectern_search::is_writer_thread)
}

/// Runs an index operation on Tokio's blocking thread pool.
async fn run_blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, SearchError> + Send + 'static,
) -> Result<T, IndexError> {
    let marked = move || {
        let _guard = IndexThreadGuard::begin();
        work()
    };
    Ok(tokio::task::spawn_blocking(marked).await??)
}

/// A shared handle to a node's search index. It is empty while the index isn't open.
#[derive(Default)]
pub struct SearchIndex {
    catalogue: Mutex<Option<Arc<Catalogue>>>,
    /// True once the initial scan of the state has finished.
    complete: AtomicBool,
    /// Notified when a search fails, to trigger an integrity check.
    search_failed: Notify,
    /// Purge requests are numbered consecutively. This is the number of the latest request, and `purges_done` is the
    /// number of the latest completed request.
    purges_requested: AtomicU64,
    purges_done: AtomicU64,
    /// Wakes the feed for a purge.
    purge_requested: Notify,
}

impl SearchIndex {
    /// Starts a search for content that matches `query` and is visible within `scope`. Visibility is judged only by the
    /// data in the index. Returns `None` if the index isn't open.
    pub async fn search(
        self: &Arc<Self>,
        scope: Scope,
        kinds: Vec<SearchKind>,
        query: String,
    ) -> Result<Option<Search>, IndexError> {
        let Some(catalogue) = self.current_catalogue() else { return Ok(None) };
        let finds = self.run_query(move || {
            let kinds: Vec<&'static str> = kinds.into_iter().map(kind_name).collect();
            let reader = SearchScope {
                user: &scope.user_id,
                staff_of: &scope.staff_of,
                member_of: &scope.member_of,
                now_ms: scope.now_ms,
                kinds: &kinds,
            };
            catalogue.find(&reader, &query)
        });
        Ok(Some(Search { finds: Some(finds.await?), index: self.clone() }))
    }

    /// Returns true once the initial scan has covered all content that existed when the index was opened.
    pub fn is_complete(&self) -> bool {
        self.complete.load(Ordering::Relaxed)
    }

    /// Asks the index to catch up with the state, and to remove deleted texts from the index files. Returns a ticket to
    /// pass to [`SearchIndex::is_purged`].
    pub fn request_purge(&self) -> u64 {
        let ticket = self.purges_requested.fetch_add(1, Ordering::SeqCst) + 1;
        self.purge_requested.notify_one();
        ticket
    }

    /// Returns true once the purge with this ticket has finished.
    pub fn is_purged(&self, ticket: u64) -> bool {
        self.purges_done.load(Ordering::SeqCst) >= ticket
    }

    fn current_catalogue(&self) -> Option<Arc<Catalogue>> {
        self.catalogue.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Makes an opened index available to searches.
    fn publish(&self, catalogue: Catalogue) -> Arc<Catalogue> {
        let catalogue = Arc::new(catalogue);
        *self.catalogue.lock().unwrap_or_else(PoisonError::into_inner) = Some(catalogue.clone());
        catalogue
    }

    /// Waits for running searches to finish and closes the index, so that its directory can be deleted.
    async fn close(&self, mut catalogue: Arc<Catalogue>) {
        self.complete.store(false, Ordering::Relaxed);
        *self.catalogue.lock().unwrap_or_else(PoisonError::into_inner) = None;
        let unused = loop {
            match Arc::try_unwrap(catalogue) {
                Ok(unused) => break unused,
                Err(used) => catalogue = used,
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        };
        // Stop the index's background threads, which could otherwise write into the rebuilt index.
        if let Err(error) = run_blocking(move || unused.close()).await {
            tracing::debug!(trouble = %error, "what the search index still wrote came to nothing");
        }
    }

    /// Checks the index's integrity after failed searches, and returns the error once a check fails.
    async fn wait_for_corruption(&self, catalogue: &Arc<Catalogue>) -> IndexError {
        loop {
            self.search_failed.notified().await;
            let suspect = catalogue.clone();
            if let Err(error) = run_blocking(move || suspect.check()).await {
                return error;
            }
            tokio::time::sleep(MIN_CHECK_INTERVAL).await;
        }
    }

    /// Runs a query on the index. Any failure triggers an integrity check.
    async fn run_query<T: Send + 'static>(
        &self,
        query: impl FnOnce() -> Result<T, SearchError> + Send + 'static,
    ) -> Result<T, IndexError> {
        let result = run_blocking(query).await;
        if result.is_err() {
            self.search_failed.notify_one();
        }
        result
    }
}

/// A search in progress. Its candidates must be checked against the state before they are shown to the user.
pub struct Search {
    index: Arc<SearchIndex>,
    finds: Option<Hits>,
}

impl Search {
    /// Returns the next batch of candidates, best match first. The batch is empty at the end of the results.
    pub async fn next(&mut self) -> Result<Vec<Candidate>, IndexError> {
        let Some(mut finds) = self.finds.take() else { return Ok(Vec::new()) };
        let next = self.index.run_query(move || {
            let found = finds.by_ref().take(CANDIDATE_BATCH_SIZE).collect::<Result<Vec<Hit>, SearchError>>()?;
            Ok((finds, found))
        });
        let (finds, found) = next.await?;
        self.finds = Some(finds);
        Ok(found.into_iter().map(candidate).collect())
    }
}

fn kind_name(kind: SearchKind) -> &'static str {
    match kind {
        SearchKind::Material => "material",
        SearchKind::Assignment => "assignment",
        SearchKind::Thread => "thread",
        SearchKind::Announcement => "announcement",
        SearchKind::Unspecified => "nothing",
    }
}

fn candidate(found: Hit) -> Candidate {
    let excerpt = found.excerpt.into_iter().map(|part| v1::SearchPart { text: part.text, found: part.hit });
    Candidate {
        name: found.key.split_once('/').map_or("", |(_, name)| name).to_owned(),
        course_id: found.course,
        stamp: found.stamp,
        text_stamp: found.text_stamp,
        page: found.page,
        excerpt: excerpt.collect(),
    }
}

/// Returns a document's key in the index. The key includes the course id, because names are only unique within a
/// course.
fn document_key(course_id: &str, name: &str) -> String {
    format!("{course_id}/{name}")
}
