//! Keeps the search index up to date. The feed runs on its own thread and indexes one document at a time.
//!
//! At startup and after missed events, a full scan compares each document's stamps (content digests) with the stamps in
//! the index. The scan reindexes the documents whose stamps differ. At all other times, events identify the documents
//! to reindex. If an error occurs, the feed logs the error and retries. A corrupt index is rebuilt.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use lectern_lms::prelude::*;
use lectern_lms::search::{self, DocumentId, DocumentMeta, Text, Touched, VisibleTo};
use lectern_lms::{Event, Store};
use lectern_search::catalogue::{self, Catalogue, Change, Item, Stamps};
use lectern_search::{Page, SearchError, WRITER_BYTES};
use tokio::task::coop::unconstrained;
use tokio::time::Instant;

use crate::search_index::{
    ChangeStream, IndexError, Notification, Options, SearchIndex, State, document_key, kind_name, run_blocking,
};

/// How long to collect events before indexing them, so that a burst needs only one wakeup and one commit.
const DEBOUNCE_DELAY: Duration = Duration::from_millis(200);
/// After this long without changes, the index releases its writer's threads and memory.
const IDLE_TIMEOUT: Duration = Duration::from_secs(2);
const RETRY_DELAY: Duration = Duration::from_secs(30);
/// The longest delay before retrying skipped documents. A document is skipped if it is unreadable or the index is full.
const RESCAN_DELAY: Duration = if cfg!(test) { Duration::from_millis(300) } else { Duration::from_mins(10) };
/// How often to process new events during a full scan.
const EVENT_POLL_INTERVAL: Duration = if cfg!(test) { Duration::ZERO } else { Duration::from_secs(5) };
/// A batch is committed once it holds this many bytes.
const COMMIT_BYTES: usize = 4 << 20;
/// The estimated memory for one document, excluding its text.
const HEAD_BYTES: usize = 1 << 10;
/// The maximum text to index per document, in bytes. Text beyond this limit isn't searchable.
const MAX_TEXT_BYTES: usize = 16 << 20;
/// The disk space to leave free for the replicated state. The state takes priority over the index.
const MIN_FREE_BYTES: u64 = 1 << 30;
const COURSES_PER_READ: usize = 100;
const DOCUMENTS_PER_READ: usize = 500;

/// Opens the index and keeps it up to date until the node shuts down. Rebuilds the index if it stops working.
pub async fn run_feed(search_index: Arc<SearchIndex>, state: impl State, options: Options) {
    let mut rebuild = false;
    loop {
        let directory = options.directory.clone();
        let error = match run_blocking(move || open(&directory, rebuild)).await {
            Ok(catalogue) => {
                let catalogue = search_index.publish(catalogue);
                let feeder = Feeder {
                    search_index: &search_index,
                    state: &state,
                    options: &options,
                    catalogue: &catalogue,
                    started: Instant::now(),
                };
                let result = tokio::select! {
                    result = feeder.feed() => result,
                    corruption = search_index.wait_for_corruption(&catalogue) => Err(corruption),
                };
                let Err(error) = result else { return };
                search_index.close(catalogue).await;
                rebuild = true;
                error
            }
            Err(error) => {
                // If opening the index panicked, the next attempt would panic too, so rebuild the index.
                rebuild |= matches!(error, IndexError::Task(_));
                error
            }
        };
        tracing::warn!(trouble = %error, "search is unavailable until its index is rebuilt");
        tokio::time::sleep(RETRY_DELAY).await;
    }
}

/// Opens the index. Deletes and recreates it if it is unusable or `rebuild` is set.
fn open(directory: &Path, rebuild: bool) -> Result<Catalogue, SearchError> {
    if !rebuild {
        match Catalogue::open(directory) {
            Ok(catalogue) => return Ok(catalogue),
            Err(error) if error.is_in_use() => return Err(error),
            Err(error) => tracing::warn!(%error, "the search index is rebuilt"),
        }
    }
    if directory.exists() {
        std::fs::remove_dir_all(directory)
            .map_err(|source| SearchError::Directory { path: directory.to_owned(), source })?;
    }
    Catalogue::open(directory)
}

struct Feeder<'a, S> {
    search_index: &'a SearchIndex,
    state: &'a S,
    options: &'a Options,
    catalogue: &'a Arc<Catalogue>,
    started: Instant,
}

enum StopReason {
    /// Events were missed, or skipped documents are due for a retry.
    RescanNeeded,
    Shutdown,
}

/// Changes that are committed together.
#[derive(Default)]
struct Batch {
    changes: Vec<Change>,
    bytes: usize,
    /// True if the index has no space for more text, so only titles are added.
    is_full: bool,
    /// True if some text was skipped because the index was full or the text was unreadable.
    skipped: bool,
}

impl<S: State> Feeder<'_, S> {
    /// Updates the index until the node shuts down or the index fails.
    async fn feed(&self) -> Result<(), IndexError> {
        loop {
            match self.follow().await {
                Ok(StopReason::Shutdown) => return Ok(()),
                Ok(StopReason::RescanNeeded) => {}
                Err(error @ IndexError::State(_)) => {
                    tracing::warn!(trouble = %error, "the search index is behind; everything is compared again soon");
                    tokio::time::sleep(RETRY_DELAY).await;
                }
                Err(error) => return Err(error),
            }
        }
    }

    /// Returns when to retry skipped documents. The delay starts short and doubles, because a new node's document reader
    /// may be installed a little later.
    fn next_rescan(&self) -> Instant {
        Instant::now() + self.started.elapsed().clamp(RESCAN_DELAY / 20, RESCAN_DELAY)
    }

    /// Runs a full scan, then indexes events until another scan is needed or the node shuts down.
    async fn follow(&self) -> Result<StopReason, IndexError> {
        // Subscribe before scanning. Changes made during the scan may be processed twice, which is harmless.
        let mut notifications = self.state.subscribe();
        let purge = self.search_index.purges_requested.load(Ordering::SeqCst);
        let scanned = self.scan_all(&mut notifications).await?;
        if !self.search_index.is_purged(purge) {
            self.with_catalogue(Catalogue::purge).await?;
            self.search_index.purges_done.store(purge, Ordering::SeqCst);
        }
        self.search_index.complete.store(true, Ordering::Relaxed);
        let Some(skipped) = scanned else { return Ok(StopReason::RescanNeeded) };
        // If any text was skipped, schedule a rescan for a fixed time. Waiting for a pause in the events would postpone
        // the rescan forever on a busy server.
        let mut rescan_at = skipped.then(|| self.next_rescan());
        let mut idle_at = Some(Instant::now() + IDLE_TIMEOUT);
        loop {
            let first = tokio::select! {
                first = notifications.next() => first,
                () = self.search_index.purge_requested.notified() => return Ok(StopReason::RescanNeeded),
                () = wait_until(rescan_at) => return Ok(StopReason::RescanNeeded),
                () = wait_until(idle_at) => {
                    self.with_catalogue(Catalogue::release_writer).await?;
                    idle_at = None;
                    continue;
                }
            };
            let Some(first) = first else { return Ok(StopReason::Shutdown) };
            let Some(events) = collect_burst(first, &mut notifications).await else {
                return Ok(StopReason::RescanNeeded);
            };
            let Some(skipped) = self.index_events(events).await? else { continue };
            if skipped && rescan_at.is_none() {
                rescan_at = Some(self.next_rescan());
            }
            idle_at = Some(Instant::now() + IDLE_TIMEOUT);
        }
    }

    /// Reindexes the documents affected by the events. Returns whether any text was skipped, or `None` if the events
    /// affect nothing searchable.
    async fn index_events(&self, events: Vec<Arc<Event>>) -> Result<Option<bool>, IndexError> {
        let (courses, things) = self.state.read(move |store| affected_by(store, &events)).await?;
        if courses.is_empty() && things.is_empty() {
            return Ok(None);
        }
        let mut batch = self.new_batch().await?;
        for (course, thing) in things.into_iter().filter(|(course, _)| !courses.contains(course)) {
            let key = document_key(&course, &thing.name());
            let wanted = key.clone();
            let known = self.with_catalogue(move |catalogue| catalogue.stamps_of(&wanted)).await?;
            let course_id = course.clone();
            match self.state.read(move |store| search::document_meta(store, CourseId::new(&course_id), &thing)).await? {
                Some(head) => self.put(&mut batch, &course, head, known.as_ref()).await?,
                None if known.is_some() => batch.changes.push(Change::Remove(key)),
                None => {}
            }
        }
        for course in courses {
            self.scan_course(&mut batch, &course).await?;
        }
        self.commit(&mut batch).await?;
        Ok(Some(batch.skipped))
    }

    /// Scans all courses and brings the index up to date. Returns whether any text was skipped, or `None` if events
    /// were missed during the scan.
    async fn scan_all(&self, notifications: &mut impl ChangeStream) -> Result<Option<bool>, IndexError> {
        let mut deleted_courses = self.with_catalogue(Catalogue::courses).await?;
        let mut batch = self.new_batch().await?;
        let mut after: Option<String> = None;
        let (mut last_poll, mut missed) = (Instant::now(), false);
        loop {
            let from = after.clone();
            let courses =
                self.state.read(move |store| Ok(search::courses(store, from.as_deref(), COURSES_PER_READ)?)).await?;
            let Some(last) = courses.last().cloned() else { break };
            for course in courses {
                deleted_courses.remove(&course);
                self.scan_course(&mut batch, &course).await?;
                // The first scan reads every file, which can take hours. Process events meanwhile, so that new content
                // is searchable sooner.
                if last_poll.elapsed() >= EVENT_POLL_INTERVAL
                    && let Ok(Some(first)) = tokio::time::timeout(Duration::ZERO, notifications.next()).await
                {
                    self.commit(&mut batch).await?;
                    match collect_burst(first, notifications).await {
                        Some(events) => batch.skipped |= self.index_events(events).await? == Some(true),
                        None => missed = true,
                    }
                    last_poll = Instant::now();
                }
            }
            after = Some(last);
        }
        batch.changes.extend(deleted_courses.into_iter().map(Change::RemoveCourse));
        self.commit(&mut batch).await?;
        Ok((!missed).then_some(batch.skipped))
    }

    /// Scans one course. Adds its new and changed documents to the batch, and removes deleted ones.
    async fn scan_course(&self, batch: &mut Batch, course: &str) -> Result<(), IndexError> {
        let course_id = course.to_owned();
        let mut known: BTreeMap<String, Stamps> =
            self.with_catalogue(move |catalogue| catalogue.stamps(&course_id)).await?;
        let course_id = course.to_owned();
        let things = self.state.read(move |store| search::documents(store, CourseId::new(&course_id))).await?;
        for chunk in things.chunks(DOCUMENTS_PER_READ) {
            let (course_id, chunk) = (course.to_owned(), chunk.to_vec());
            let heads = self.state.read(move |store| {
                let heads = chunk.iter().map(|thing| search::document_meta(store, CourseId::new(&course_id), thing));
                heads.filter_map(Result::transpose).collect::<lectern_lms::Result<Vec<DocumentMeta>>>()
            });
            for head in heads.await? {
                let known = known.remove(&document_key(course, &head.document.name()));
                self.put(batch, course, head, known.as_ref()).await?;
            }
        }
        batch.changes.extend(known.into_keys().map(Change::Remove));
        Ok(())
    }

    /// Adds a document to the batch, unless the index is already up to date. `known` holds the stamps (content digests)
    /// of the document's indexed version, if there is one.
    async fn put(
        &self,
        batch: &mut Batch,
        course: &str,
        head: DocumentMeta,
        known: Option<&Stamps>,
    ) -> Result<(), IndexError> {
        let same_text = known.is_some_and(|known| known.text == head.text_stamp);
        let same_head = known.is_some_and(|known| known.stamp == head.stamp);
        if same_text && same_head {
            return Ok(());
        }
        let is_full = !same_text && batch.is_full;
        if is_full && same_head && known.is_some_and(|known| known.text.is_empty()) {
            batch.skipped = true;
            return Ok(());
        }
        // If the text is skipped, store an empty stamp in place of its digest. A later scan then sees a mismatch and
        // tries again.
        let (text, text_stamp) = match same_text {
            true => (None, head.text_stamp),
            false if is_full => (Some(Vec::new()), String::new()),
            false => {
                let (pages, stamp) = self.read_text(course, &head.document).await?.unwrap_or_default();
                (Some(pages), stamp)
            }
        };
        batch.skipped |= text_stamp.is_empty();
        batch.bytes += HEAD_BYTES + text.iter().flatten().map(|page| page.text.len()).sum::<usize>();
        batch.changes.push(Change::Put(Item {
            course: course.to_owned(),
            key: document_key(course, &head.document.name()),
            kind: kind_name(head.document.kind()),
            stamp: head.stamp,
            text_stamp,
            visible_to: match head.visible_to {
                VisibleTo::ByCourse { from_ms } => catalogue::VisibleTo::ByCourse { from_ms },
                VisibleTo::ByPerson(user) => catalogue::VisibleTo::ByPerson(user),
                VisibleTo::ByStaff => catalogue::VisibleTo::ByStaff,
            },
            text_from_ms: head.text_from_ms,
            title: head.title,
            text,
        }));
        if batch.bytes >= COMMIT_BYTES { self.commit(batch).await } else { Ok(()) }
    }

    async fn new_batch(&self) -> Result<Batch, IndexError> {
        Ok(Batch { is_full: self.is_full().await?, ..Batch::default() })
    }

    async fn commit(&self, batch: &mut Batch) -> Result<(), IndexError> {
        batch.bytes = 0;
        let changes = std::mem::take(&mut batch.changes);
        if !changes.is_empty() {
            self.with_catalogue(move |catalogue| catalogue.apply(changes)).await?;
            batch.is_full = self.is_full().await?;
        }
        Ok(())
    }

    /// Returns true if the index has no space for more text. This inspects every index file, so call it once per commit
    /// rather than per document.
    #[allow(clippy::cast_precision_loss)] // The sizes are only used for gauges.
    async fn is_full(&self) -> Result<bool, IndexError> {
        let (bytes, passages) =
            self.with_catalogue(|catalogue| Ok((catalogue.bytes(), catalogue.passage_count()))).await?;
        let is_full = bytes > self.options.max_bytes || self.state.free_bytes() < MIN_FREE_BYTES;
        metrics::gauge!("lectern_search_full").set(f64::from(u8::from(is_full)));
        metrics::gauge!("lectern_search_index_bytes").set(bytes as f64);
        metrics::gauge!("lectern_search_passages").set(passages as f64);
        metrics::gauge!("lectern_search_writer_bytes").set(WRITER_BYTES as f64);
        Ok(is_full)
    }

    /// Reads a document's pages (possibly none) and the stamp of its text. Returns `None` if the text is temporarily
    /// unreadable.
    async fn read_text(&self, course: &str, thing: &DocumentId) -> Result<Option<(Vec<Page>, String)>, IndexError> {
        let (course_id, document) = (course.to_owned(), thing.clone());
        // Read the text and its stamp (digest) from the same snapshot. Otherwise, an edit between the two reads could
        // pair the new text with the old stamp. If the edit were then undone, the stamp would match again, and the
        // wrong text would stay in the index.
        let text_and_stamp = self.state.read(move |store| {
            let stamp = search::document_meta(store, CourseId::new(&course_id), &document)?.map(|head| head.text_stamp);
            Ok((search::text(store, CourseId::new(&course_id), &document)?, stamp.unwrap_or_default()))
        });
        let (text, stamp) = text_and_stamp.await?;
        let pages = match text {
            None => return Ok(Some((Vec::new(), stamp))),
            Some(Text::Pages(pages)) => pages,
            Some(file) => match self.state.pages(file).await {
                Some(pages) => pages,
                None => return Ok(None),
            },
        };
        let mut remaining_bytes = MAX_TEXT_BYTES;
        let pages = pages.into_iter().map_while(|page| {
            remaining_bytes = remaining_bytes.checked_sub(page.text.len())?;
            Some(Page { number: page.number, text: page.text })
        });
        Ok(Some((pages.collect(), stamp)))
    }

    /// Runs an operation on the index, on a blocking thread.
    async fn with_catalogue<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Catalogue) -> Result<T, SearchError> + Send + 'static,
    ) -> Result<T, IndexError> {
        let catalogue = self.catalogue.clone();
        run_blocking(move || work(&catalogue)).await
    }
}

/// Sleeps until the deadline, or forever if there is none.
async fn wait_until(deadline: Option<Instant>) {
    match deadline {
        Some(deadline) => tokio::time::sleep_until(deadline).await,
        None => std::future::pending().await,
    }
}

/// Collects `first` and the events that arrive shortly after it. Returns `None` if any events were missed.
async fn collect_burst(first: Notification, notifications: &mut impl ChangeStream) -> Option<Vec<Arc<Event>>> {
    tokio::time::sleep(DEBOUNCE_DELAY).await;
    let mut events = Vec::new();
    let mut next = Some(first);
    while let Some(notification) = next {
        match notification {
            Notification::Event(event) => events.push(event),
            Notification::Missed => return None,
        }
        // Drain all queued events without yielding to other tasks. Yielding would make the index fall behind under
        // heavy writes.
        next = tokio::select! {
            biased;
            notification = unconstrained(notifications.next()) => notification,
            () = std::future::ready(()) => None,
        };
    }
    Some(events)
}

/// The courses to rescan in full, and the individual documents to reindex. Each document is paired with its course id.
type Affected = (BTreeSet<String>, BTreeSet<(String, DocumentId)>);

fn affected_by(store: &dyn Store, events: &[Arc<Event>]) -> lectern_lms::Result<Affected> {
    let mut affected = Affected::default();
    for event in events.iter().filter(|event| !event.course_id.is_empty()) {
        match search::touched(store, event)? {
            Touched::Nothing => {}
            Touched::Course => drop(affected.0.insert(event.course_id.clone())),
            Touched::Documents(things) => {
                affected.1.extend(things.into_iter().map(|thing| (event.course_id.clone(), thing)));
            }
        }
    }
    Ok(affected)
}

#[cfg(test)]
mod tests {
    use lectern_lms::Audience;
    use lectern_proto::v1::EventKind;
    use tokio::sync::mpsc;

    use super::*;

    struct ChannelStream(mpsc::UnboundedReceiver<Notification>);

    impl ChangeStream for ChannelStream {
        async fn next(&mut self) -> Option<Notification> {
            self.0.recv().await
        }
    }

    #[tokio::test]
    async fn collects_whole_burst_under_load() {
        const CHANGES: u64 = 1_000;
        let (tx, rx) = mpsc::unbounded_channel();
        for index in 1..=CHANGES {
            let (kind, audience) = (EventKind::ReadState, Audience::Admins);
            let event = Event { index, kind, course_id: String::new(), id: String::new(), at_ms: 0, audience };
            tx.send(Notification::Event(Arc::new(event))).unwrap();
        }
        // Hog the runtime, so that any task that yields has to wait for its next turn.
        let busy = tokio::spawn(async {
            loop {
                std::thread::sleep(Duration::from_millis(20));
                tokio::task::yield_now().await;
            }
        });
        let mut notifications = ChannelStream(rx);
        let first = notifications.next().await.unwrap();
        let events = collect_burst(first, &mut notifications).await.unwrap();
        assert_eq!(events.last().map(|event| event.index), Some(CHANGES));
        busy.abort();
    }
}
