//! The text of files by page, extracted once per file and cached within a limit.
//!
//! A cached text belongs to one file id. Equal files of two people are both parsed, so that the time of an answer does
//! not reveal what others have.
//!
//! A separate process parses a PDF, from a copy in this node's scratch directory; at most two run at once, and one per
//! file. Failures are cached as well, so that a broken file is parsed once. Parsing continues when its caller gives up:
//! programs cancel early and repeat the call, and then find the text.

use std::collections::HashMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use lectern_extract::{ExtractError, Limits, MAX_NOTEBOOK_BYTES, Notebook, NotebookError, decode, is_notebook};
use lectern_proto::internal::v1::FileRecord;
use lectern_proto::v1;
use tokio::io::AsyncWriteExt as _;
use tonic::{Code, Status};

use super::errors::{self, reasons};
use crate::limits::{ConcurrencyLimit, KeyedQuota};

/// Extractions at once, and waiting.
const AT_ONCE: usize = 2;
const QUEUED: usize = 32;
/// Of one account, under way and waiting: somebody's papers must not keep a class from reading its notes.
const READINGS_PER_ACCOUNT: usize = 8;
/// A text longer than this is not read by page.
const MAX_TEXT_FILE_BYTES: u64 = 8 << 20;
/// Text kept.
const CACHE_BYTES: usize = 64 << 20;
/// Files kept.
const CACHE_FILES: usize = 1_024;

/// The way to read a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Format {
    /// By the extractor.
    Pdf,
    /// As it is.
    Text,
    /// As it is, when it is text: what students hand in has names of all kinds.
    TextIfAny,
}

/// The final result of reading a file: its pages, or why it has none.
type Reading = Result<Arc<Vec<v1::Page>>, Arc<str>>;
/// Locked while the file is read.
type Slot = Arc<tokio::sync::Mutex<Option<Reading>>>;
type Key = (Format, String);
/// The result of fetching a chunk.
type Fetched = Result<Vec<u8>, Status>;

/// See the module.
pub struct Pages {
    scratch: PathBuf,
    cache: Arc<Mutex<Cache>>,
    limit: ConcurrencyLimit,
    own: KeyedQuota<String>,
}

#[derive(Default)]
struct Cache {
    entries: HashMap<Key, Entry>,
    uses: u64,
}

struct Entry {
    reading: Slot,
    last_use: u64,
}

impl Pages {
    /// With a scratch directory of its own, which is emptied.
    pub fn new(scratch: PathBuf) -> io::Result<Self> {
        match std::fs::remove_dir_all(&scratch) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            _ => std::fs::create_dir_all(&scratch)?,
        }
        Ok(Self {
            scratch,
            cache: Arc::default(),
            limit: ConcurrencyLimit::new("documents being read", AT_ONCE, QUEUED),
            own: KeyedQuota::new("of your document reads", READINGS_PER_ACCOUNT),
        })
    }

    /// The pages of `file` for an account, which has a few readings at a time. One that it gave up counts until it has
    /// ended.
    pub async fn for_account<F: Future<Output = Fetched> + Send + 'static>(
        &self,
        account: &str,
        format: Format,
        file: &FileRecord,
        chunk: impl Fn(Vec<u8>) -> F + Send + Sync + 'static,
    ) -> Result<Arc<Vec<v1::Page>>, Status> {
        let share = Arc::new(self.own.take(&account.to_owned())?);
        let chunk = move |digest| {
            let (share, fetching) = (Arc::clone(&share), chunk(digest));
            async move {
                let fetched = fetching.await;
                drop(share);
                fetched
            }
        };
        self.of(format, file, chunk).await
    }

    /// The pages of `file`, whose chunks `chunk` fetches by digest.
    pub async fn of<F: Future<Output = Fetched> + Send + 'static>(
        &self,
        format: Format,
        file: &FileRecord,
        chunk: impl Fn(Vec<u8>) -> F + Send + Sync + 'static,
    ) -> Result<Arc<Vec<v1::Page>>, Status> {
        let slot = lock(&self.cache).entry((format, file.file_id.clone()));
        let mut known = slot.lock_owned().await;
        let reading = if let Some(reading) = known.clone() {
            reading
        } else {
            let place = self.limit.enter().await?;
            let (file, scratch, cache) = (file.clone(), self.scratch.clone(), Arc::clone(&self.cache));
            let reading = tokio::spawn(async move {
                let _place = place;
                let reading = match format {
                    Format::Pdf => read_pdf(&file, &scratch, &chunk).await,
                    Format::Text => read_text(&file, &chunk, false).await,
                    Format::TextIfAny => read_text(&file, &chunk, true).await,
                };
                *known = reading.as_ref().ok().cloned();
                drop(known);
                lock(&cache).shrink(CACHE_BYTES, CACHE_FILES);
                reading
            });
            reading.await.map_err(|error| errors::internal(&error.to_string()))??
        };
        reading.map_err(|problem| errors::status(Code::FailedPrecondition, reasons::UNREADABLE_FILE, &*problem))
    }
}

fn lock(cache: &Mutex<Cache>) -> MutexGuard<'_, Cache> {
    cache.lock().unwrap_or_else(PoisonError::into_inner)
}

async fn read_pdf<F: Future<Output = Fetched>>(
    file: &FileRecord,
    scratch: &Path,
    chunk: &impl Fn(Vec<u8>) -> F,
) -> Result<Reading, Status> {
    let helper = lectern_extract::default_helper()
        .ok_or_else(|| errors::internal("lectern-extract is not installed beside lectern-server"))?;
    // One reading for each file at a time: nobody else has this name.
    let copy = Scratch(scratch.join(format!("{}.pdf", file.file_id)));
    write_copy(&copy.0, file, chunk).await?;
    let extracting = tokio::task::spawn_blocking(move || {
        let extracted = lectern_extract::extract_pages(&helper, &copy.0, &Limits::default());
        drop(copy);
        extracted
    });
    let extracted = extracting.await.map_err(|error| errors::internal(&error.to_string()))?;
    match extracted {
        Ok(pages) => Ok(Ok(Arc::new(pages.into_iter().map(to_proto).collect()))),
        Err(
            error
            @ (ExtractError::HelperMissing { .. } | ExtractError::Unreadable { .. } | ExtractError::Helper { .. }),
        ) => Err(errors::internal(&error.to_string())),
        Err(error) => Ok(Err(error.to_string().into())),
    }
}

/// A file that goes when it is no longer needed, however that comes about.
struct Scratch(PathBuf);

impl Drop for Scratch {
    fn drop(&mut self) {
        if let Err(error) = std::fs::remove_file(&self.0)
            && error.kind() != io::ErrorKind::NotFound
        {
            tracing::warn!(%error, "a scratch file could not be removed");
        }
    }
}

async fn write_copy<F: Future<Output = Fetched>>(
    path: &Path,
    file: &FileRecord,
    chunk: &impl Fn(Vec<u8>) -> F,
) -> Result<(), Status> {
    let failed = |error: io::Error| errors::internal(&format!("writing a scratch file: {error}"));
    let mut copy = tokio::fs::File::create(path).await.map_err(failed)?;
    for digest in &file.chunk_digests {
        copy.write_all(&chunk(digest.clone()).await?).await.map_err(failed)?;
    }
    copy.flush().await.map_err(failed)
}

async fn read_text<F: Future<Output = Fetched>>(
    file: &FileRecord,
    chunk: &impl Fn(Vec<u8>) -> F,
    strict: bool,
) -> Result<Reading, Status> {
    let is_notebook = is_notebook(&file.name);
    if is_notebook && file.size > MAX_NOTEBOOK_BYTES {
        return Ok(Err(download_instead(NotebookError::TooLarge)));
    }
    if !is_notebook && file.size > MAX_TEXT_FILE_BYTES {
        return Ok(Err(text_too_long()));
    }
    let mut bytes = Vec::with_capacity(usize::try_from(file.size).unwrap_or_default());
    for digest in &file.chunk_digests {
        bytes.extend(chunk(digest.clone()).await?);
    }
    let reading = tokio::task::spawn_blocking(move || paginate(&bytes, is_notebook, strict));
    reading.await.map_err(|error| errors::internal(&error.to_string()))
}

/// Splits a notebook or a text into pages. If `strict` is set, refuses bytes that are not text.
fn paginate(bytes: &[u8], is_notebook: bool, strict: bool) -> Reading {
    let pages = |text: &str| Arc::new(lectern_extract::paginate_text(text).into_iter().map(to_proto).collect());
    let is_too_long = |length: usize| length as u64 > MAX_TEXT_FILE_BYTES;
    match is_notebook.then(|| Notebook::read(bytes)) {
        Some(Ok(notebook)) if is_too_long(notebook.text().len()) => Err(text_too_long()),
        Some(Ok(notebook)) => Ok(pages(notebook.text())),
        Some(Err(error)) if error != NotebookError::Invalid => Err(download_instead(error)),
        _ if is_too_long(bytes.len()) => Err(text_too_long()),
        _ => match decode(bytes) {
            Some(decoded) => Ok(pages(&decoded.text)),
            None if strict => {
                Err("this file is neither text nor PDF; download it, and open it with another program".into())
            }
            None => Ok(pages(&String::from_utf8_lossy(bytes))),
        },
    }
}

fn text_too_long() -> Arc<str> {
    download_instead(format_args!("this text is longer than {} MiB", MAX_TEXT_FILE_BYTES >> 20))
}

fn download_instead(reason: impl std::fmt::Display) -> Arc<str> {
    format!("{reason}; download it to read it").into()
}

fn to_proto(page: lectern_extract::Page) -> v1::Page {
    v1::Page { number: page.number, text: page.text, scanned: page.scanned }
}

impl Cache {
    fn entry(&mut self, key: Key) -> Slot {
        self.uses += 1;
        let last_use = self.uses;
        let entry = self.entries.entry(key).or_insert_with(|| Entry { reading: Arc::default(), last_use });
        entry.last_use = last_use;
        Arc::clone(&entry.reading)
    }

    /// Drops what was used longest ago until the rest fits. What is being read at this moment stays: others wait for it.
    fn shrink(&mut self, max_bytes: usize, max_files: usize) {
        loop {
            let bytes: usize = self.entries.values().map(Entry::bytes).sum();
            if bytes <= max_bytes && self.entries.len() <= max_files {
                return;
            }
            let done = self.entries.iter().filter(|(_, entry)| Arc::strong_count(&entry.reading) == 1);
            let oldest = done.min_by_key(|(_, entry)| entry.last_use).map(|(key, _)| key.clone());
            match oldest {
                Some(key) => self.entries.remove(&key),
                None => return,
            };
        }
    }
}

impl Entry {
    fn bytes(&self) -> usize {
        match self.reading.try_lock().as_deref() {
            Ok(Some(Ok(pages))) => pages.iter().map(|page| page.text.len() + size_of::<v1::Page>()).sum(),
            Ok(Some(Err(problem))) => problem.len(),
            Ok(None) | Err(_) => 0,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::future::{Ready, ready};
    use std::sync::atomic::{AtomicUsize, Ordering};

    use tokio::sync::{Notify, Semaphore};
    use tokio::task::JoinSet;

    use super::*;

    fn file(id: &str, chunks: &[u8]) -> FileRecord {
        FileRecord {
            file_id: id.into(),
            digest: vec![7; 32],
            size: chunks.len() as u64,
            chunk_digests: chunks.iter().map(|chunk| vec![*chunk]).collect(),
            ..FileRecord::default()
        }
    }

    /// Chunks are their own digests here. `fetched` counts them.
    fn fetch(fetched: Arc<AtomicUsize>) -> impl Fn(Vec<u8>) -> Ready<Fetched> + Send + Sync + 'static {
        move |digest| {
            fetched.fetch_add(1, Ordering::Relaxed);
            ready(Ok(digest))
        }
    }

    #[tokio::test]
    async fn a_text_is_read_once_from_its_chunks_in_order() {
        let directory = tempfile::tempdir().unwrap();
        let pages = Pages::new(directory.path().join("extracts")).unwrap();
        let fetched = Arc::new(AtomicUsize::new(0));
        for _ in 0..2 {
            let read = pages.of(Format::Text, &file("one", b"abc"), fetch(fetched.clone())).await.unwrap();
            assert_eq!(read.len(), 1);
            assert_eq!(read[0].text.trim_end(), "abc");
        }
        assert_eq!(fetched.load(Ordering::Relaxed), 3);
    }

    #[tokio::test]
    async fn equal_bytes_of_two_files_are_read_twice_so_that_nobody_learns_what_others_have() {
        let directory = tempfile::tempdir().unwrap();
        let pages = Pages::new(directory.path().join("extracts")).unwrap();
        let fetched = Arc::new(AtomicUsize::new(0));
        for id in ["one", "other", "one"] {
            pages.of(Format::Text, &file(id, b"abc"), fetch(fetched.clone())).await.unwrap();
        }
        assert_eq!(fetched.load(Ordering::Relaxed), 6);
    }

    /// Has a file of one chunk read, and leaves before it is.
    async fn give_up(pages: &Pages, file: &FileRecord) {
        let (asked, disk) = (Arc::new(Notify::new()), Arc::new(Semaphore::new(0)));
        let (told, slow) = (asked.clone(), disk.clone());
        let fetch_slowly = move |digest: Vec<u8>| {
            told.notify_one();
            let slow = slow.clone();
            async move {
                drop(slow.acquire().await);
                Ok(digest)
            }
        };
        tokio::select! {
            read = pages.of(Format::Text, file, fetch_slowly) => panic!("{read:?}"),
            () = asked.notified() => {}
        }
        disk.add_permits(1);
    }

    #[tokio::test]
    async fn a_reading_goes_on_when_its_caller_gives_up_and_the_next_one_finds_it() {
        let directory = tempfile::tempdir().unwrap();
        let pages = Pages::new(directory.path().join("extracts")).unwrap();
        let one = file("one", b"a");
        give_up(&pages, &one).await;
        let fetched = Arc::new(AtomicUsize::new(0));
        let read = pages.of(Format::Text, &one, fetch(fetched.clone())).await.unwrap();
        assert_eq!((read[0].text.trim_end(), fetched.load(Ordering::Relaxed)), ("a", 0));
    }

    #[tokio::test]
    async fn what_nobody_waited_for_is_kept_within_the_same_bound() {
        let directory = tempfile::tempdir().unwrap();
        let pages = Pages::new(directory.path().join("extracts")).unwrap();
        for number in 0..=CACHE_FILES {
            give_up(&pages, &file(&number.to_string(), b"a")).await;
        }
        // All readings have ended when all of their places are free.
        let mut places = Vec::new();
        while places.len() < AT_ONCE {
            places.push(pages.limit.enter().await.unwrap());
        }
        assert_eq!(lock(&pages.cache).entries.len(), CACHE_FILES);
    }

    #[tokio::test]
    async fn a_user_who_has_many_documents_read_leaves_room_for_others() {
        let directory = tempfile::tempdir().unwrap();
        let pages = Arc::new(Pages::new(directory.path().join("extracts")).unwrap());
        let mut asked = JoinSet::new();
        for number in 0..=READINGS_PER_ACCOUNT {
            let pages = Arc::clone(&pages);
            let endless = |_| std::future::pending::<Fetched>();
            let own = file(&number.to_string(), b"a");
            asked.spawn(async move { pages.for_account("ada", Format::Text, &own, endless).await });
        }
        let refused = asked.join_next().await.unwrap().unwrap().unwrap_err();
        assert!(refused.message().contains("of your document reads"), "{refused:?}");
    }

    #[tokio::test]
    async fn of_unknown_kinds_only_text_is_read() {
        let directory = tempfile::tempdir().unwrap();
        let pages = Pages::new(directory.path().join("extracts")).unwrap();
        let program = file("main.rs", b"fn main() {}");
        let read = pages.of(Format::TextIfAny, &program, fetch(Arc::default())).await.unwrap();
        assert_eq!(read[0].text.trim_end(), "fn main() {}");
        let read = pages.of(Format::TextIfAny, &file("zip", b"PK\0"), fetch(Arc::default())).await;
        assert!(read.is_err());
    }

    #[tokio::test]
    async fn text_in_the_code_page_of_a_country_and_notebooks_are_read() {
        let directory = tempfile::tempdir().unwrap();
        let pages = Pages::new(directory.path().join("extracts")).unwrap();
        let read = async |name: &str, bytes: &[u8]| {
            let file = FileRecord { name: name.into(), ..file(name, bytes) };
            pages.of(Format::TextIfAny, &file, fetch(Arc::default())).await.unwrap()[0].text.clone()
        };
        assert_eq!(read("area.py", b"# Fl\xe4che und Gr\xf6\xdfe\n").await, "# Fläche und Größe\n");
        let cells = br#"{"cells": [{"cell_type": "code", "source": ["x = 1"]}]}"#;
        assert_eq!(read("walk.ipynb", cells).await, "-- cell 1: code --\n 1  x = 1\n");
        assert_eq!(read("broken.ipynb", b"{\"cells\": [").await, "{\"cells\": [");
    }

    #[tokio::test]
    async fn a_fetch_that_failed_is_tried_again() {
        let directory = tempfile::tempdir().unwrap();
        let pages = Pages::new(directory.path().join("extracts")).unwrap();
        let failing = |_| ready(Err(Status::unavailable("gone")));
        assert!(pages.of(Format::Text, &file("one", b"abc"), failing).await.is_err());
        assert!(pages.of(Format::Text, &file("one", b"abc"), fetch(Arc::default())).await.is_ok());
    }

    #[test]
    fn what_was_used_longest_ago_goes_first() {
        let mut cache = Cache::default();
        for digest in 0..3 {
            let page = v1::Page { number: 1, text: "x".repeat(100), scanned: false };
            let slot = cache.entry((Format::Text, digest.to_string()));
            *slot.try_lock().unwrap() = Some(Ok(Arc::new(vec![page])));
        }
        cache.entry((Format::Text, "0".to_owned()));
        cache.shrink(usize::MAX, 2);
        let mut left: Vec<&str> = cache.entries.keys().map(|(_, id)| &**id).collect();
        left.sort_unstable();
        assert_eq!(left, ["0", "2"]);
        cache.shrink(0, 2);
        assert!(cache.entries.is_empty());
    }

    #[test]
    fn notebook_limit_counts_text_without_pictures() {
        let large = "A".repeat(9 << 20);
        let read = |cells: String| paginate(format!(r#"{{"cells":[{cells}]}}"#).as_bytes(), true, true);
        let pages = read(format!(r#"{{"outputs":[{{"data":{{"image/png":"{large}"}}}}]}}"#)).unwrap();
        assert!(pages[0].text.ends_with("(a picture)\n"));
        assert!(read(format!(r#"{{"source":"{large}"}}"#)).unwrap_err().contains("longer than 8 MiB"));
        assert!(read("{},".repeat(400_000) + "{}").unwrap_err().contains("more than 20000 cells"));
    }
}
