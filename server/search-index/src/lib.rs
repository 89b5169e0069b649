//! Finding things of the courses by their words: a node's index, and keeping it up with the state.
//!
//! ```text
//! state ──► feed.rs: what changed, compared by stamps, text out of files ──► catalogue, an index on this node's disk
//! words ──► scope (the state) ──► [`Search`] ──► judged again (the state, at a linearizable point) ──► hits
//! ```
//!
//! The index is derived from the state and lives beside it: never in a snapshot, never in a backup. If it is deleted,
//! it is rebuilt. Recent changes are left out until the index has caught up. A node serves its courses without one, and
//! goes on after a panic in it ([`is_at_work`]).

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
use lectern_search::catalogue::{Catalogue, Finds, Found, Reader};
use tokio::sync::Notify;

pub use feed::keep;

/// Candidates that the state judges at once: most searches need no more.
const AT_ONCE: usize = 60;
/// An index in doubt is looked at once in this time at most.
const BETWEEN_CHECKS: Duration = Duration::from_mins(1);

/// The location of a node's index.
#[derive(Clone, Debug)]
pub struct Options {
    /// A directory of its own. What is in it can be deleted while the node is stopped.
    pub directory: PathBuf,
    /// Above this size on disk no more text is taken in, only titles.
    pub max_bytes: u64,
}

/// The state that an index is fed from.
pub trait State: Send + Sync + 'static {
    /// Answers a question on one snapshot of the state as it is here.
    fn read<T: Send + 'static>(
        &self,
        question: impl FnOnce(&dyn Store) -> lectern_lms::Result<T> + Send + 'static,
    ) -> impl Future<Output = Result<T, Trouble>> + Send;

    /// The text by page of what [`Text::File`] names; `None` while it cannot be read. A file that never can be has no pages.
    fn pages(&self, text: Text) -> impl Future<Output = Option<Vec<v1::Page>>> + Send;

    /// Bytes of the disk that the index is on that are free.
    fn free_bytes(&self) -> u64;

    /// Changes from now on.
    fn follow(&self) -> impl Follow;
}

/// Changes of the state.
pub trait Follow: Send {
    /// The next one. Cancel safe. `None` when the node is gone.
    fn next(&mut self) -> impl Future<Output = Option<News>> + Send;
}

/// A notification about the state.
#[derive(Clone, Debug)]
pub enum News {
    /// Something changed.
    Event(Arc<Event>),
    /// Some changes were missed.
    Missed,
}

/// Why the index is behind.
#[derive(Debug, thiserror::Error)]
pub enum Trouble {
    /// The index.
    #[error(transparent)]
    Index(#[from] SearchError),
    /// The state cannot be read.
    #[error("the state cannot be read: {0}")]
    State(String),
    /// Its work was cut off.
    #[error("the index was cut off: {0}")]
    Task(#[from] tokio::task::JoinError),
}

impl From<Failure> for Trouble {
    fn from(failure: Failure) -> Self {
        Self::State(match failure {
            Failure::Refused(refusal) => refusal.message(),
            Failure::Store(error) => error.to_string(),
        })
    }
}

thread_local! {
    /// This thread works on an index.
    static AT_WORK: Cell<bool> = const { Cell::new(false) };
}

/// Marks its thread as one that works on an index, until the work is done or has panicked.
struct AtWork;

impl AtWork {
    fn begin() -> Self {
        AT_WORK.set(true);
        Self
    }
}

impl Drop for AtWork {
    fn drop(&mut self) {
        AT_WORK.set(false);
    }
}

/// Returns whether a panic in this thread is the index's own. The waiting caller gets an error, and the index is
/// checked and rebuilt if needed. Every node has the same texts, so a text that the library cannot bear must not end
/// all of them.
pub fn is_at_work() -> bool {
    AT_WORK.get() || std::thread::current().name().is_some_and(lectern_search::is_writing)
}

/// Work on the index, where blocking is fine.
async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, SearchError> + Send + 'static,
) -> Result<T, Trouble> {
    let marked = move || {
        let _at_work = AtWork::begin();
        work()
    };
    Ok(tokio::task::spawn_blocking(marked).await??)
}

/// A node's index, while it is open.
#[derive(Default)]
pub struct Finder {
    catalogue: Mutex<Option<Arc<Catalogue>>>,
    /// Everything that the state held when the index was opened was read.
    complete: AtomicBool,
    /// A search failed.
    doubted: Notify,
    /// The tickets of the latest requested purge and the latest finished one.
    purges_requested: AtomicU64,
    purges_done: AtomicU64,
    /// Wakes the feed for a purge.
    purge_requested: Notify,
}

impl Finder {
    /// Begins to look for what has these words and is for them, as far as the index knows. `None` while there is no index.
    pub async fn search(
        self: &Arc<Self>,
        scope: Scope,
        kinds: Vec<SearchKind>,
        query: String,
    ) -> Result<Option<Search>, Trouble> {
        let Some(catalogue) = self.open() else { return Ok(None) };
        let finds = self.ask(move || {
            let kinds: Vec<&'static str> = kinds.into_iter().map(kind_name).collect();
            let reader = Reader {
                user: &scope.user_id,
                staff_of: &scope.staff_of,
                member_of: &scope.member_of,
                now_ms: scope.now_ms,
                kinds: &kinds,
            };
            catalogue.find(&reader, &query)
        });
        Ok(Some(Search { finds: Some(finds.await?), finder: self.clone() }))
    }

    /// Returns whether everything that the state held when the index was opened was read.
    pub fn is_complete(&self) -> bool {
        self.complete.load(Ordering::Relaxed)
    }

    /// Asks the index to catch up with the state, and to remove deleted texts from its files. Returns a ticket for
    /// [`Finder::is_purged`].
    pub fn request_purge(&self) -> u64 {
        let ticket = self.purges_requested.fetch_add(1, Ordering::SeqCst) + 1;
        self.purge_requested.notify_one();
        ticket
    }

    /// Returns true once the purge with this ticket has finished.
    pub fn is_purged(&self, ticket: u64) -> bool {
        self.purges_done.load(Ordering::SeqCst) >= ticket
    }

    fn open(&self) -> Option<Arc<Catalogue>> {
        self.catalogue.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Lets searches use this index.
    fn offer(&self, catalogue: Catalogue) -> Arc<Catalogue> {
        let catalogue = Arc::new(catalogue);
        *self.catalogue.lock().unwrap_or_else(PoisonError::into_inner) = Some(catalogue.clone());
        catalogue
    }

    /// Ends the use of this index, so that its directory can be deleted.
    async fn take_back(&self, mut catalogue: Arc<Catalogue>) {
        self.complete.store(false, Ordering::Relaxed);
        *self.catalogue.lock().unwrap_or_else(PoisonError::into_inner) = None;
        let unused = loop {
            match Arc::try_unwrap(catalogue) {
                Ok(unused) => break unused,
                Err(used) => catalogue = used,
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        };
        // Its threads may be at work still, and would write into the next one.
        if let Err(trouble) = blocking(move || unused.close()).await {
            tracing::debug!(%trouble, "what the search index still wrote came to nothing");
        }
    }

    /// Waits until a search has failed because the index is damaged.
    async fn damage(&self, catalogue: &Arc<Catalogue>) -> Trouble {
        loop {
            self.doubted.notified().await;
            let doubted = catalogue.clone();
            if let Err(trouble) = blocking(move || doubted.check()).await {
                return trouble;
            }
            tokio::time::sleep(BETWEEN_CHECKS).await;
        }
    }

    /// A question to the index. One that fails, in whatever way, puts the index in doubt.
    async fn ask<T: Send + 'static>(
        &self,
        question: impl FnOnce() -> Result<T, SearchError> + Send + 'static,
    ) -> Result<T, Trouble> {
        let answer = blocking(question).await;
        if answer.is_err() {
            self.doubted.notify_one();
        }
        answer
    }
}

/// A search on its way. What it finds is told only once the state has judged it.
pub struct Search {
    finder: Arc<Finder>,
    finds: Option<Finds>,
}

impl Search {
    /// The next candidates, best first; none when there are no more.
    pub async fn next(&mut self) -> Result<Vec<Candidate>, Trouble> {
        let Some(mut finds) = self.finds.take() else { return Ok(Vec::new()) };
        let next = self.finder.ask(move || {
            let found = finds.by_ref().take(AT_ONCE).collect::<Result<Vec<Found>, SearchError>>()?;
            Ok((finds, found))
        });
        let (finds, found) = next.await?;
        self.finds = Some(finds);
        Ok(found.into_iter().map(candidate).collect())
    }
}

/// Returns what the index calls a kind.
fn kind_name(kind: SearchKind) -> &'static str {
    match kind {
        SearchKind::Material => "material",
        SearchKind::Assignment => "assignment",
        SearchKind::Thread => "thread",
        SearchKind::Announcement => "announcement",
        SearchKind::Unspecified => "nothing",
    }
}

fn candidate(found: Found) -> Candidate {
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

/// Things are named within their courses, and the index holds all of them.
fn key_of(course_id: &str, name: &str) -> String {
    format!("{course_id}/{name}")
}
