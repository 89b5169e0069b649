//! The feed of the search index. It keeps the index up to date on a thread of its own, one thing after the other.
//!
//! At the start, and after missed changes, everything is compared by stamps, and differences are read. In between,
//! events name what to read. Errors are logged and the work is tried again; a damaged index is rebuilt.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use lectern_lms::search::{self, Head, Text, Thing, Touched, VisibleTo};
use lectern_lms::{Event, Store};
use lectern_search::catalogue::{self, Catalogue, Change, Item, Stamps};
use lectern_search::{Page, SearchError, WRITER_BYTES};
use tokio::task::coop::unconstrained;
use tokio::time::Instant;

use crate::{Finder, Follow, News, Options, State, Trouble, blocking, key_of, kind_name};

/// Events gather for so long before they are read: a burst of them is one commit, and the index is not woken by each.
const PAUSE: Duration = Duration::from_millis(200);
/// Without changes for so long, the index rests.
const CALM: Duration = Duration::from_secs(2);
/// After something went wrong.
const RETRY: Duration = Duration::from_secs(30);
/// The pause before things that could not be read, or had no room, are tried again.
const REVISIT: Duration = if cfg!(test) { Duration::from_millis(300) } else { Duration::from_mins(10) };
/// While everything is compared, events are looked at so often.
const MEANWHILE: Duration = if cfg!(test) { Duration::ZERO } else { Duration::from_secs(5) };
/// The memory of a commit, in bytes, and the memory of a thing beside its text.
const COMMIT_BYTES: usize = 4 << 20;
const HEAD_BYTES: usize = 1 << 10;
/// Text of one thing, in bytes: what is beyond it is not found.
const TEXT_BYTES: usize = 16 << 20;
/// Bytes that are left free on the disk: the state needs them more.
const LEFT_FREE: u64 = 1 << 30;
/// Courses and things looked at in one read.
const COURSES: usize = 100;
const THINGS: usize = 500;

/// Opens the index and keeps it up, until the state ends.
pub async fn keep(finder: Arc<Finder>, state: impl State, options: Options) {
    let mut rebuild = false;
    loop {
        let directory = options.directory.clone();
        let trouble = match blocking(move || open(&directory, rebuild)).await {
            Ok(catalogue) => {
                let catalogue = finder.offer(catalogue);
                let feeder = Feeder { finder: &finder, state: &state, options: &options, catalogue: &catalogue };
                let ended = tokio::select! {
                    ended = feeder.feed() => ended,
                    damage = finder.damage(&catalogue) => Err(damage),
                };
                let Err(trouble) = ended else { return };
                finder.take_back(catalogue).await;
                rebuild = true;
                trouble
            }
            Err(trouble) => {
                // Whatever makes the library panic when it is opened would do so again.
                rebuild |= matches!(trouble, Trouble::Task(_));
                trouble
            }
        };
        tracing::warn!(%trouble, "search is unavailable until its index is rebuilt");
        tokio::time::sleep(RETRY).await;
    }
}

/// Opens the index, and rebuilds one that cannot be used.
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
    finder: &'a Finder,
    state: &'a S,
    options: &'a Options,
    catalogue: &'a Arc<Catalogue>,
}

/// Why following ended.
enum End {
    /// Everything is to be compared again.
    Missed,
    /// The state is gone.
    Gone,
}

/// Changes that are committed together.
#[derive(Default)]
struct Batch {
    changes: Vec<Change>,
    bytes: usize,
    /// No more text is taken in.
    is_full: bool,
    /// Something is not in the index for want of room, or because it could not be read.
    left_out: bool,
}

impl<S: State> Feeder<'_, S> {
    /// Feeds until the state ends or the index fails.
    async fn feed(&self) -> Result<(), Trouble> {
        loop {
            match self.follow().await {
                Ok(End::Gone) => return Ok(()),
                Ok(End::Missed) => {}
                Err(trouble @ Trouble::State(_)) => {
                    tracing::warn!(%trouble, "the search index is behind; everything is compared again soon");
                    tokio::time::sleep(RETRY).await;
                }
                Err(trouble) => return Err(trouble),
            }
        }
    }

    /// Compares everything, then follows events until some are missed.
    async fn follow(&self) -> Result<End, Trouble> {
        // Before the comparison: what happens during it comes twice, which does no harm.
        let mut news = self.state.follow();
        let purge = self.finder.purges_requested.load(Ordering::SeqCst);
        let compared = self.compare_all(&mut news).await?;
        if !self.finder.is_purged(purge) {
            self.index(Catalogue::purge).await?;
            self.finder.purges_done.store(purge, Ordering::SeqCst);
        }
        self.finder.complete.store(true, Ordering::Relaxed);
        let Some(left_out) = compared else { return Ok(End::Missed) };
        // A moment, and no time without news: there is always news where people work.
        let mut revisit = left_out.then(|| Instant::now() + REVISIT);
        let mut rest = Some(Instant::now() + CALM);
        loop {
            let first = tokio::select! {
                first = news.next() => first,
                () = self.finder.purge_requested.notified() => return Ok(End::Missed),
                () = until(revisit) => return Ok(End::Missed),
                () = until(rest) => {
                    self.index(Catalogue::rest).await?;
                    rest = None;
                    continue;
                }
            };
            let Some(first) = first else { return Ok(End::Gone) };
            let Some(events) = burst(first, &mut news).await else { return Ok(End::Missed) };
            let Some(left_out) = self.take(events).await? else { continue };
            if left_out && revisit.is_none() {
                revisit = Some(Instant::now() + REVISIT);
            }
            rest = Some(Instant::now() + CALM);
        }
    }

    /// Looks at what a burst of events is about. Whether something was left out; `None` where it is about nothing that is searched.
    async fn take(&self, events: Vec<Arc<Event>>) -> Result<Option<bool>, Trouble> {
        let (courses, things) = self.state.read(move |store| about(store, &events)).await?;
        if courses.is_empty() && things.is_empty() {
            return Ok(None);
        }
        let mut batch = self.batch().await?;
        for (course, thing) in things.into_iter().filter(|(course, _)| !courses.contains(course)) {
            let key = key_of(&course, &thing.name());
            let wanted = key.clone();
            let known = self.index(move |catalogue| catalogue.stamps_of(&wanted)).await?;
            let of = course.clone();
            match self.state.read(move |store| search::head(store, &of, &thing)).await? {
                Some(head) => self.put(&mut batch, &course, head, known.as_ref()).await?,
                None if known.is_some() => batch.changes.push(Change::Remove(key)),
                None => {}
            }
        }
        for course in courses {
            self.compare(&mut batch, &course).await?;
        }
        self.commit(&mut batch).await?;
        Ok(Some(batch.left_out))
    }

    /// Compares all courses. Whether something was left out; `None` where events were missed meanwhile.
    async fn compare_all(&self, news: &mut impl Follow) -> Result<Option<bool>, Trouble> {
        let mut gone = self.index(Catalogue::courses).await?;
        let mut batch = self.batch().await?;
        let mut after: Option<String> = None;
        let (mut looked, mut missed) = (Instant::now(), false);
        loop {
            let from = after.clone();
            let courses = self.state.read(move |store| Ok(search::courses(store, from.as_deref(), COURSES)?)).await?;
            let Some(last) = courses.last().cloned() else { break };
            for course in courses {
                gone.remove(&course);
                self.compare(&mut batch, &course).await?;
                // At first all files are read, which takes hours. What is new is found before that.
                if looked.elapsed() >= MEANWHILE
                    && let Ok(Some(first)) = tokio::time::timeout(Duration::ZERO, news.next()).await
                {
                    self.commit(&mut batch).await?;
                    match burst(first, news).await {
                        Some(events) => batch.left_out |= self.take(events).await? == Some(true),
                        None => missed = true,
                    }
                    looked = Instant::now();
                }
            }
            after = Some(last);
        }
        batch.changes.extend(gone.into_iter().map(Change::RemoveCourse));
        self.commit(&mut batch).await?;
        Ok((!missed).then_some(batch.left_out))
    }

    /// Reads what the index does not have as it is now.
    async fn compare(&self, batch: &mut Batch, course: &str) -> Result<(), Trouble> {
        let of = course.to_owned();
        let mut known: BTreeMap<String, Stamps> = self.index(move |catalogue| catalogue.stamps(&of)).await?;
        let of = course.to_owned();
        let things = self.state.read(move |store| search::things(store, &of)).await?;
        for some in things.chunks(THINGS) {
            let (of, some) = (course.to_owned(), some.to_vec());
            let heads = self.state.read(move |store| {
                let heads = some.iter().map(|thing| search::head(store, &of, thing));
                heads.filter_map(Result::transpose).collect::<lectern_lms::Result<Vec<Head>>>()
            });
            for head in heads.await? {
                let known = known.remove(&key_of(course, &head.thing.name()));
                self.put(batch, course, head, known.as_ref()).await?;
            }
        }
        batch.changes.extend(known.into_keys().map(Change::Remove));
        Ok(())
    }

    /// Takes a thing in, where the index does not have it so.
    async fn put(&self, batch: &mut Batch, course: &str, head: Head, known: Option<&Stamps>) -> Result<(), Trouble> {
        let same_text = known.is_some_and(|known| known.text == head.text_stamp);
        let same_head = known.is_some_and(|known| known.stamp == head.stamp);
        if same_text && same_head {
            return Ok(());
        }
        let is_full = !same_text && batch.is_full;
        if is_full && same_head && known.is_some_and(|known| known.text.is_empty()) {
            batch.left_out = true;
            return Ok(());
        }
        // Without its stamp a text is read again when there is room, or when the file can be read.
        let (text, text_stamp) = match same_text {
            true => (None, head.text_stamp),
            false if is_full => (Some(Vec::new()), String::new()),
            false => {
                let (pages, stamp) = self.text(course, &head.thing).await?.unwrap_or_default();
                (Some(pages), stamp)
            }
        };
        batch.left_out |= text_stamp.is_empty();
        batch.bytes += HEAD_BYTES + text.iter().flatten().map(|page| page.text.len()).sum::<usize>();
        batch.changes.push(Change::Put(Item {
            course: course.to_owned(),
            key: key_of(course, &head.thing.name()),
            kind: kind_name(head.thing.kind()),
            stamp: head.stamp,
            text_stamp,
            seen: match head.seen {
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

    async fn batch(&self) -> Result<Batch, Trouble> {
        Ok(Batch { is_full: self.is_full().await?, ..Batch::default() })
    }

    async fn commit(&self, batch: &mut Batch) -> Result<(), Trouble> {
        batch.bytes = 0;
        let changes = std::mem::take(&mut batch.changes);
        if !changes.is_empty() {
            self.index(move |catalogue| catalogue.apply(changes)).await?;
            batch.is_full = self.is_full().await?;
        }
        Ok(())
    }

    /// Returns whether the index has no room for more text. It looks at all files: once a commit, and not for each
    /// thing.
    #[allow(clippy::cast_precision_loss)] // Sizes for a gauge.
    async fn is_full(&self) -> Result<bool, Trouble> {
        let (bytes, passages) = self.index(|catalogue| Ok((catalogue.bytes(), catalogue.passages()))).await?;
        let is_full = bytes > self.options.max_bytes || self.state.free_bytes() < LEFT_FREE;
        metrics::gauge!("lectern_search_full").set(f64::from(u8::from(is_full)));
        metrics::gauge!("lectern_search_index_bytes").set(bytes as f64);
        metrics::gauge!("lectern_search_passages").set(passages as f64);
        metrics::gauge!("lectern_search_writer_bytes").set(WRITER_BYTES as f64);
        Ok(is_full)
    }

    /// The text of a thing, empty where it has none, and its stamp; `None` where it cannot be read at the moment.
    async fn text(&self, course: &str, thing: &Thing) -> Result<Option<(Vec<Page>, String)>, Trouble> {
        let (of, which) = (course.to_owned(), thing.clone());
        // Both at one moment: the stamp of a text that was changed and changed back would stand for the one in between.
        let both = self.state.read(move |store| {
            let stamp = search::head(store, &of, &which)?.map(|head| head.text_stamp);
            Ok((search::text(store, &of, &which)?, stamp.unwrap_or_default()))
        });
        let (text, stamp) = both.await?;
        let pages = match text {
            None => return Ok(Some((Vec::new(), stamp))),
            Some(Text::Pages(pages)) => pages,
            Some(file) => match self.state.pages(file).await {
                Some(pages) => pages,
                None => return Ok(None),
            },
        };
        let mut room = TEXT_BYTES;
        let pages = pages.into_iter().map_while(|page| {
            room = room.checked_sub(page.text.len())?;
            Some(Page { number: page.number, text: page.text })
        });
        Ok(Some((pages.collect(), stamp)))
    }

    /// Asks or changes the index where blocking is fine.
    async fn index<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Catalogue) -> Result<T, SearchError> + Send + 'static,
    ) -> Result<T, Trouble> {
        let catalogue = self.catalogue.clone();
        blocking(move || work(&catalogue)).await
    }
}

/// Waits for that moment; for ever without one.
async fn until(moment: Option<Instant>) {
    match moment {
        Some(moment) => tokio::time::sleep_until(moment).await,
        None => std::future::pending().await,
    }
}

/// The events that come shortly after the first; `None` where some were missed.
async fn burst(first: News, news: &mut impl Follow) -> Option<Vec<Arc<Event>>> {
    tokio::time::sleep(PAUSE).await;
    let mut events = Vec::new();
    let mut next = Some(first);
    while let Some(heard) = next {
        match heard {
            News::Event(event) => events.push(event),
            News::Missed => return None,
        }
        // Takes all waiting work: giving way to others in between would fall behind under many writes.
        next = tokio::select! {
            biased;
            heard = unconstrained(news.next()) => heard,
            () = std::future::ready(()) => None,
        };
    }
    Some(events)
}

/// Courses to compare as a whole, and things to look at.
type About = (BTreeSet<String>, BTreeSet<(String, Thing)>);

fn about(store: &dyn Store, events: &[Arc<Event>]) -> lectern_lms::Result<About> {
    let mut about = About::default();
    for event in events.iter().filter(|event| !event.course_id.is_empty()) {
        match search::touched(store, event)? {
            Touched::Nothing => {}
            Touched::Course => drop(about.0.insert(event.course_id.clone())),
            Touched::Things(things) => {
                about.1.extend(things.into_iter().map(|thing| (event.course_id.clone(), thing)));
            }
        }
    }
    Ok(about)
}

#[cfg(test)]
mod tests {
    use lectern_lms::Audience;
    use lectern_proto::v1::EventKind;
    use tokio::sync::mpsc;

    use super::*;

    struct Told(mpsc::UnboundedReceiver<News>);

    impl Follow for Told {
        async fn next(&mut self) -> Option<News> {
            self.0.recv().await
        }
    }

    #[tokio::test]
    async fn a_burst_is_read_whole_however_busy_the_machine_is() {
        const CHANGES: u64 = 1_000;
        let (tell, told) = mpsc::unbounded_channel();
        for index in 1..=CHANGES {
            let (kind, audience) = (EventKind::ReadState, Audience::Admins);
            let event = Event { index, kind, course_id: String::new(), id: String::new(), at_ms: 0, audience };
            tell.send(News::Event(Arc::new(event))).unwrap();
        }
        // Others that give way to this one wait for their next turn.
        let busy = tokio::spawn(async {
            loop {
                std::thread::sleep(Duration::from_millis(20));
                tokio::task::yield_now().await;
            }
        });
        let mut news = Told(told);
        let first = news.next().await.unwrap();
        let events = burst(first, &mut news).await.unwrap();
        assert_eq!(events.last().map(|event| event.index), Some(CHANGES));
        busy.abort();
    }
}
