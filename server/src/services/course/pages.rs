//! Extracts the text of files page by page, and renders pages as images. The text and the images are kept in bounded
//! caches.
//!
//! The caches are keyed by file id. If two people upload identical files, each file is parsed separately, so that
//! response times don't reveal which files other people have.
//!
//! PDFs and Word documents are parsed in a child process, from a copy in this node's scratch directory. At most two
//! extraction or rendering jobs run at a time, and concurrent requests for the same result share one job. Parse
//! failures are cached too, so a broken file is only parsed once. Parsing continues if the caller cancels: clients time
//! out early and retry, and the retry finds the cached text.

use std::collections::HashMap;
use std::hash::Hash;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use lectern_base::encoding::decode;
use lectern_documents::extract::{
    ExtractError, Limits, MAX_NOTEBOOK_BYTES, Notebook, NotebookError, PageImage, is_docx, is_notebook,
};
use lectern_proto::internal::v1::FileRecord;
use lectern_proto::v1;
use tokio::io::AsyncWriteExt as _;
use tonic::{Code, Status};

use crate::limits::{ConcurrencyLimit, KeyedQuota};
use crate::services::errors::{self, reasons};

/// The maximum number of extractions that run concurrently. Up to `MAX_QUEUED` more can wait.
const MAX_CONCURRENT: usize = 2;
const MAX_QUEUED: usize = 32;
/// The maximum number of running and queued extractions per account, so that one user can't block a whole class.
const MAX_EXTRACTIONS_PER_ACCOUNT: usize = 8;
/// The size of the largest text file that is split into pages.
const MAX_TEXT_FILE_BYTES: u64 = 8 << 20;
/// The maximum total size of the cached text, and of the cached images.
const CACHE_BYTES: usize = 64 << 20;
const CACHE_FILES: usize = 1_024;

/// How to extract the text of a file. This is ignored for Word documents, which are recognized by their file name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Format {
    /// Parse the file as a PDF, in the extractor process.
    Pdf,
    /// Decode the file as text, replacing invalid bytes if necessary.
    Text,
    /// Decode the file as text, but fail if it is binary. Used for submissions, whose file names can be anything.
    DetectText,
}

/// A result that can be cached: a value, or the reason why the file is unreadable.
type Cached<V> = Result<Arc<V>, Arc<str>>;
/// A file's pages.
type Extraction = Cached<Vec<v1::Page>>;
/// Holds one result. Stays locked while the result is computed.
type Slot<V> = Arc<tokio::sync::Mutex<Option<Cached<V>>>>;
type TextCache = Cache<(Format, String), Vec<v1::Page>>;
type ImageCache = Cache<(PageImage, String), Vec<u8>>;
type FetchResult = Result<Vec<u8>, Status>;

/// Extracts and caches the text of files, page by page.
pub struct Pages {
    scratch: PathBuf,
    cache: Arc<Mutex<TextCache>>,
    images: Arc<Mutex<ImageCache>>,
    limit: ConcurrencyLimit,
    account_quota: KeyedQuota<String>,
}

struct Cache<K, V> {
    entries: HashMap<K, Entry<V>>,
    use_counter: u64,
}

impl<K, V> Default for Cache<K, V> {
    fn default() -> Self {
        Self { entries: HashMap::new(), use_counter: 0 }
    }
}

struct Entry<V> {
    slot: Slot<V>,
    last_use: u64,
}

/// A value whose size counts against the limit of a cache.
trait ByteSize {
    fn bytes(&self) -> usize;
}

impl ByteSize for Vec<v1::Page> {
    fn bytes(&self) -> usize {
        self.iter().map(|page| page.text.len() + size_of::<v1::Page>()).sum()
    }
}

impl ByteSize for Vec<u8> {
    fn bytes(&self) -> usize {
        self.len()
    }
}

impl Pages {
    /// Creates an empty cache. Deletes everything in `scratch`, so that directory must not be used for anything else.
    pub fn new(scratch: PathBuf) -> io::Result<Self> {
        match std::fs::remove_dir_all(&scratch) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            _ => std::fs::create_dir_all(&scratch)?,
        }
        Ok(Self {
            scratch,
            cache: Arc::default(),
            images: Arc::default(),
            limit: ConcurrencyLimit::new("documents being read", MAX_CONCURRENT, MAX_QUEUED),
            account_quota: KeyedQuota::new("of your document reads", MAX_EXTRACTIONS_PER_ACCOUNT),
        })
    }

    /// Returns the pages of `file`, counting the extraction against the quota of `account`. If the caller cancels, the
    /// extraction still counts until it finishes.
    pub async fn for_account<F: Future<Output = FetchResult> + Send + 'static>(
        &self,
        account: &str,
        format: Format,
        file: &FileRecord,
        fetch_chunk: impl Fn(Vec<u8>) -> F + Send + Sync + 'static,
    ) -> Result<Arc<Vec<v1::Page>>, Status> {
        let quota_slot = Arc::new(self.account_quota.take(&account.to_owned())?);
        let fetch_with_quota = move |digest| {
            let (quota_slot, fetching) = (Arc::clone(&quota_slot), fetch_chunk(digest));
            async move {
                let fetched = fetching.await;
                drop(quota_slot);
                fetched
            }
        };
        self.get(format, file, fetch_with_quota).await
    }

    /// Returns the pages of `file`, extracting them if they aren't cached. `fetch_chunk` loads a chunk by its digest.
    pub async fn get<F: Future<Output = FetchResult> + Send + 'static>(
        &self,
        format: Format,
        file: &FileRecord,
        fetch_chunk: impl Fn(Vec<u8>) -> F + Send + Sync + 'static,
    ) -> Result<Arc<Vec<v1::Page>>, Status> {
        let key = (format, file.file_id.clone());
        let (file, scratch) = (file.clone(), self.scratch.clone());
        let extract = async move {
            match format {
                _ if is_docx(&file.name) => read_document(&file, "docx", &scratch, &fetch_chunk).await,
                Format::Pdf => read_document(&file, "pdf", &scratch, &fetch_chunk).await,
                Format::Text => read_text(&file, &fetch_chunk, false).await,
                Format::DetectText => read_text(&file, &fetch_chunk, true).await,
            }
        };
        self.get_or_compute(&self.cache, key, extract).await
    }

    /// Returns a page of a PDF, or a picture, as a PNG image. Drawing it counts against the quota of `account`.
    pub async fn image<F: Future<Output = FetchResult> + Send + 'static>(
        &self,
        account: &str,
        wanted: PageImage,
        file: &FileRecord,
        fetch_chunk: impl Fn(Vec<u8>) -> F + Send + Sync + 'static,
    ) -> Result<Arc<Vec<u8>>, Status> {
        let quota_slot = self.account_quota.take(&account.to_owned())?;
        let key = (wanted, file.file_id.clone());
        let (file, scratch) = (file.clone(), self.scratch.clone());
        let draw = async move {
            let _quota_slot = quota_slot;
            let copy = ScratchFile::copy(&file, "image", &scratch, &fetch_chunk).await?;
            run_helper(copy, move |helper, path| {
                lectern_documents::extract::render_page(helper, path, wanted, &Limits::default())
            })
            .await
        };
        self.get_or_compute(&self.images, key, draw).await
    }

    /// Returns the cached value for `key`, or runs `compute`. Once started, `compute` finishes even if the caller
    /// cancels.
    async fn get_or_compute<K, V>(
        &self,
        cache: &Arc<Mutex<Cache<K, V>>>,
        key: K,
        compute: impl Future<Output = Result<Cached<V>, Status>> + Send + 'static,
    ) -> Result<Arc<V>, Status>
    where
        K: Clone + Eq + Hash + Send + 'static,
        V: ByteSize + Send + Sync + 'static,
    {
        let slot = lock(cache).entry(key);
        let mut cached = slot.lock_owned().await;
        let result = if let Some(result) = cached.clone() {
            result
        } else {
            let permit = self.limit.enter().await?;
            let cache = Arc::clone(cache);
            let computing = tokio::spawn(async move {
                let _permit = permit;
                let result = compute.await;
                *cached = result.as_ref().ok().cloned();
                drop(cached);
                lock(&cache).shrink(CACHE_BYTES, CACHE_FILES);
                result
            });
            computing.await.map_err(|error| errors::internal(&error.to_string()))??
        };
        result.map_err(|problem| errors::status(Code::FailedPrecondition, reasons::UNREADABLE_FILE, &*problem))
    }
}

fn lock<T>(cache: &Mutex<T>) -> MutexGuard<'_, T> {
    cache.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Extracts a document's text. The extractor chooses its parser by `extension`.
async fn read_document<F: Future<Output = FetchResult>>(
    file: &FileRecord,
    extension: &str,
    scratch: &Path,
    fetch_chunk: &impl Fn(Vec<u8>) -> F,
) -> Result<Extraction, Status> {
    let copy = ScratchFile::copy(file, extension, scratch, fetch_chunk).await?;
    run_helper(copy, |helper, path| {
        let pages = lectern_documents::extract::extract_pages(helper, path, &Limits::default())?;
        Ok(pages.into_iter().map(to_proto).collect())
    })
    .await
}

/// Calls `run` with the path of the extractor program and the path of `copy`. Only errors caused by the file's content
/// are returned as a cacheable result.
async fn run_helper<V: Send + 'static>(
    copy: ScratchFile,
    run: impl FnOnce(&Path, &Path) -> Result<V, ExtractError> + Send + 'static,
) -> Result<Cached<V>, Status> {
    let helper = lectern_documents::extract::default_helper().ok_or_else(|| {
        errors::internal("lectern-extract is still being built, or not installed beside lectern-server")
    })?;
    let running = tokio::task::spawn_blocking(move || {
        let result = run(&helper, &copy.0);
        drop(copy);
        result
    });
    match running.await.map_err(|error| errors::internal(&error.to_string()))? {
        Ok(value) => Ok(Ok(Arc::new(value))),
        Err(error) => file_problem(&error).map(Err),
    }
}

/// If the file's content caused the error, returns a message to cache. Any other error is returned as `Err` and isn't
/// cached, so the next read tries again.
fn file_problem(error: &ExtractError) -> Result<Arc<str>, Status> {
    match error {
        // A file that is slow to parse would have hit the CPU time limit. Hitting the wall-clock limit instead means
        // that the machine is overloaded.
        ExtractError::TimedOut { after } if *after >= Limits::default().wall => {
            Err(errors::busy("this server is too busy to read the document; try again in a minute"))
        }
        ExtractError::HelperMissing { .. } | ExtractError::Unreadable { .. } | ExtractError::Helper { .. } => {
            Err(errors::internal(&error.to_string()))
        }
        _ => Ok(error.to_string().into()),
    }
}

/// A temporary file that is deleted on drop.
struct ScratchFile(PathBuf);

impl ScratchFile {
    /// Copies `file` into the directory `scratch`, under a unique name.
    async fn copy<F: Future<Output = FetchResult>>(
        file: &FileRecord,
        extension: &str,
        scratch: &Path,
        fetch_chunk: &impl Fn(Vec<u8>) -> F,
    ) -> Result<Self, Status> {
        static COPIES: AtomicU64 = AtomicU64::new(0);
        let copy = Self(scratch.join(format!("{}.{extension}", COPIES.fetch_add(1, Ordering::Relaxed))));
        write_copy(&copy.0, file, fetch_chunk).await?;
        Ok(copy)
    }
}

impl Drop for ScratchFile {
    fn drop(&mut self) {
        if let Err(error) = std::fs::remove_file(&self.0)
            && error.kind() != io::ErrorKind::NotFound
        {
            tracing::warn!(%error, "a scratch file could not be removed");
        }
    }
}

async fn write_copy<F: Future<Output = FetchResult>>(
    path: &Path,
    file: &FileRecord,
    fetch_chunk: &impl Fn(Vec<u8>) -> F,
) -> Result<(), Status> {
    let failed = |error: io::Error| errors::internal(&format!("writing a scratch file: {error}"));
    let mut copy = tokio::fs::File::create(path).await.map_err(failed)?;
    for digest in &file.chunk_digests {
        copy.write_all(&fetch_chunk(digest.clone()).await?).await.map_err(failed)?;
    }
    copy.flush().await.map_err(failed)
}

async fn read_text<F: Future<Output = FetchResult>>(
    file: &FileRecord,
    fetch_chunk: &impl Fn(Vec<u8>) -> F,
    strict: bool,
) -> Result<Extraction, Status> {
    let is_notebook = is_notebook(&file.name);
    if is_notebook && file.size > MAX_NOTEBOOK_BYTES {
        return Ok(Err(download_instead(NotebookError::TooLarge)));
    }
    if !is_notebook && file.size > MAX_TEXT_FILE_BYTES {
        return Ok(Err(text_too_long()));
    }
    let mut bytes = Vec::with_capacity(usize::try_from(file.size).unwrap_or_default());
    for digest in &file.chunk_digests {
        bytes.extend(fetch_chunk(digest.clone()).await?);
    }
    let is_page = lectern_lms::files::is_page(file);
    let reading = tokio::task::spawn_blocking(move || {
        if is_page { Ok(paginate_page(&bytes)) } else { paginate(&bytes, is_notebook, strict) }
    });
    reading.await.map_err(|error| errors::internal(&error.to_string()))
}

/// Splits a Markdown material into pages. Its comments are left out for staff too, so that the reader, search and the
/// tutor agree on page numbers.
fn paginate_page(bytes: &[u8]) -> Arc<Vec<v1::Page>> {
    let text = decode(bytes).text;
    let pages = lectern_documents::extract::paginate_text(&lectern_documents::markdown::without_comments(&text));
    Arc::new(pages.into_iter().map(to_proto).collect())
}

/// Splits a notebook or a text file into pages. If `strict` is set, rejects binary data.
fn paginate(bytes: &[u8], is_notebook: bool, strict: bool) -> Extraction {
    let pages =
        |text: &str| Arc::new(lectern_documents::extract::paginate_text(text).into_iter().map(to_proto).collect());
    let is_too_long = |length: usize| length as u64 > MAX_TEXT_FILE_BYTES;
    match is_notebook.then(|| Notebook::read(bytes)) {
        Some(Ok(notebook)) if is_too_long(notebook.text().len()) => Err(text_too_long()),
        Some(Ok(notebook)) => Ok(pages(notebook.text())),
        Some(Err(error)) if error != NotebookError::Invalid => Err(download_instead(error)),
        _ if is_too_long(bytes.len()) => Err(text_too_long()),
        _ => match decode(bytes).unless_binary() {
            Some(text) => Ok(pages(&text)),
            None if strict => {
                Err("this file is not text, PDF or .docx; download it, and open it with another program".into())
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

fn to_proto(page: lectern_documents::extract::Page) -> v1::Page {
    v1::Page { number: page.number, text: page.text, scanned: page.scanned }
}

impl<K: Clone + Eq + Hash, V: ByteSize> Cache<K, V> {
    fn entry(&mut self, key: K) -> Slot<V> {
        self.use_counter += 1;
        let last_use = self.use_counter;
        let entry = self.entries.entry(key).or_insert_with(|| Entry { slot: Arc::default(), last_use });
        entry.last_use = last_use;
        Arc::clone(&entry.slot)
    }

    /// Evicts the least recently used entries until the cache is within both limits. Entries that are in use are kept,
    /// because other calls may be waiting for them.
    fn shrink(&mut self, max_bytes: usize, max_files: usize) {
        loop {
            let bytes: usize = self.entries.values().map(Entry::bytes).sum();
            if bytes <= max_bytes && self.entries.len() <= max_files {
                return;
            }
            let idle = self.entries.iter().filter(|(_, entry)| Arc::strong_count(&entry.slot) == 1);
            let oldest = idle.min_by_key(|(_, entry)| entry.last_use).map(|(key, _)| key.clone());
            match oldest {
                Some(key) => self.entries.remove(&key),
                None => return,
            };
        }
    }
}

impl<V: ByteSize> Entry<V> {
    fn bytes(&self) -> usize {
        match self.slot.try_lock().as_deref() {
            Ok(Some(Ok(value))) => value.bytes(),
            Ok(Some(Err(problem))) => problem.len(),
            Ok(None) | Err(_) => 0,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::future::{Ready, ready};
    use std::sync::atomic::AtomicUsize;

    use tokio::sync::{Notify, Semaphore};
    use tokio::task::JoinSet;

    use super::*;

    #[test]
    fn overload_is_not_blamed_on_file() {
        let wall = Limits::default().wall;
        assert!(file_problem(&ExtractError::TimedOut { after: wall }).is_err());
        assert!(file_problem(&ExtractError::TimedOut { after: wall / 2 }).unwrap().contains("split it"));
    }

    fn file(id: &str, chunks: &[u8]) -> FileRecord {
        FileRecord {
            file_id: id.into(),
            digest: vec![7; 32],
            size: chunks.len() as u64,
            chunk_digests: chunks.iter().map(|chunk| vec![*chunk]).collect(),
            ..FileRecord::default()
        }
    }

    /// Returns a fake chunk fetcher that uses each digest as the chunk's content. The fetcher counts its calls in
    /// `fetched`.
    fn fetch(fetched: Arc<AtomicUsize>) -> impl Fn(Vec<u8>) -> Ready<FetchResult> + Send + Sync + 'static {
        move |digest| {
            fetched.fetch_add(1, Ordering::Relaxed);
            ready(Ok(digest))
        }
    }

    #[tokio::test]
    async fn text_is_extracted_once_and_cached() {
        let directory = tempfile::tempdir().unwrap();
        let pages = Pages::new(directory.path().join("extracts")).unwrap();
        let fetched = Arc::new(AtomicUsize::new(0));
        for _ in 0..2 {
            let read = pages.get(Format::Text, &file("one", b"abc"), fetch(fetched.clone())).await.unwrap();
            assert_eq!(read.len(), 1);
            assert_eq!(read[0].text.trim_end(), "abc");
        }
        assert_eq!(fetched.load(Ordering::Relaxed), 3);
    }

    /// If identical files shared a cache entry, response times would reveal which files other people have.
    #[tokio::test]
    async fn identical_files_are_cached_separately() {
        let directory = tempfile::tempdir().unwrap();
        let pages = Pages::new(directory.path().join("extracts")).unwrap();
        let fetched = Arc::new(AtomicUsize::new(0));
        for id in ["one", "other", "one"] {
            pages.get(Format::Text, &file(id, b"abc"), fetch(fetched.clone())).await.unwrap();
        }
        assert_eq!(fetched.load(Ordering::Relaxed), 6);
    }

    /// Starts extracting a single-chunk file, then cancels the call before the extraction finishes.
    async fn start_and_cancel(pages: &Pages, file: &FileRecord) {
        let (fetch_started, disk) = (Arc::new(Notify::new()), Arc::new(Semaphore::new(0)));
        let (notifier, slow) = (fetch_started.clone(), disk.clone());
        let fetch_slowly = move |digest: Vec<u8>| {
            notifier.notify_one();
            let slow = slow.clone();
            async move {
                drop(slow.acquire().await);
                Ok(digest)
            }
        };
        tokio::select! {
            read = pages.get(Format::Text, file, fetch_slowly) => panic!("{read:?}"),
            () = fetch_started.notified() => {}
        }
        disk.add_permits(1);
    }

    #[tokio::test]
    async fn extraction_continues_after_caller_cancels() {
        let directory = tempfile::tempdir().unwrap();
        let pages = Pages::new(directory.path().join("extracts")).unwrap();
        let one = file("one", b"a");
        start_and_cancel(&pages, &one).await;
        let fetched = Arc::new(AtomicUsize::new(0));
        let read = pages.get(Format::Text, &one, fetch(fetched.clone())).await.unwrap();
        assert_eq!((read[0].text.trim_end(), fetched.load(Ordering::Relaxed)), ("a", 0));
    }

    #[tokio::test]
    async fn cancelled_extractions_respect_cache_limit() {
        let directory = tempfile::tempdir().unwrap();
        let pages = Pages::new(directory.path().join("extracts")).unwrap();
        for number in 0..=CACHE_FILES {
            start_and_cancel(&pages, &file(&number.to_string(), b"a")).await;
        }
        // Acquire every permit, which waits for all extractions to finish.
        let mut permits = Vec::new();
        while permits.len() < MAX_CONCURRENT {
            permits.push(pages.limit.enter().await.unwrap());
        }
        assert_eq!(lock(&pages.cache).entries.len(), CACHE_FILES);
    }

    #[tokio::test]
    async fn extractions_are_limited_per_account() {
        let directory = tempfile::tempdir().unwrap();
        let pages = Arc::new(Pages::new(directory.path().join("extracts")).unwrap());
        let mut calls = JoinSet::new();
        for number in 0..=MAX_EXTRACTIONS_PER_ACCOUNT {
            let pages = Arc::clone(&pages);
            let endless = |_| std::future::pending::<FetchResult>();
            let document = file(&number.to_string(), b"a");
            calls.spawn(async move { pages.for_account("ada", Format::Text, &document, endless).await });
        }
        let refused = calls.join_next().await.unwrap().unwrap().unwrap_err();
        assert!(refused.message().contains("of your document reads"), "{refused:?}");
    }

    #[tokio::test]
    async fn text_detection_rejects_binary_files() {
        let directory = tempfile::tempdir().unwrap();
        let pages = Pages::new(directory.path().join("extracts")).unwrap();
        let program = file("main.rs", b"fn main() {}");
        let read = pages.get(Format::DetectText, &program, fetch(Arc::default())).await.unwrap();
        assert_eq!(read[0].text.trim_end(), "fn main() {}");
        let read = pages.get(Format::DetectText, &file("zip", b"PK\0"), fetch(Arc::default())).await;
        assert!(read.is_err());
    }

    #[tokio::test]
    async fn decodes_legacy_encodings_and_notebooks() {
        let directory = tempfile::tempdir().unwrap();
        let pages = Pages::new(directory.path().join("extracts")).unwrap();
        let read = async |name: &str, bytes: &[u8]| {
            let file = FileRecord { name: name.into(), ..file(name, bytes) };
            pages.get(Format::DetectText, &file, fetch(Arc::default())).await.unwrap()[0].text.clone()
        };
        assert_eq!(read("area.py", b"# Fl\xe4che und Gr\xf6\xdfe\n").await, "# Fläche und Größe\n");
        let cells = br#"{"cells": [{"cell_type": "code", "source": ["x = 1"]}]}"#;
        assert_eq!(read("walk.ipynb", cells).await, "-- cell 1: code --\n 1  x = 1\n");
        assert_eq!(read("broken.ipynb", b"{\"cells\": [").await, "{\"cells\": [");
    }

    #[tokio::test]
    async fn failed_fetch_is_not_cached() {
        let directory = tempfile::tempdir().unwrap();
        let pages = Pages::new(directory.path().join("extracts")).unwrap();
        let failing = |_| ready(Err(Status::unavailable("gone")));
        assert!(pages.get(Format::Text, &file("one", b"abc"), failing).await.is_err());
        assert!(pages.get(Format::Text, &file("one", b"abc"), fetch(Arc::default())).await.is_ok());
    }

    #[test]
    fn evicts_least_recently_used_first() {
        let mut cache = TextCache::default();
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
    fn pictures_do_not_count_toward_notebook_size_limit() {
        let large = "A".repeat(9 << 20);
        let read = |cells: String| paginate(format!(r#"{{"cells":[{cells}]}}"#).as_bytes(), true, true);
        let pages = read(format!(r#"{{"outputs":[{{"data":{{"image/png":"{large}"}}}}]}}"#)).unwrap();
        assert!(pages[0].text.ends_with("(a picture)\n"));
        assert!(read(format!(r#"{{"source":"{large}"}}"#)).unwrap_err().contains("longer than 8 MiB"));
        assert!(read("{},".repeat(400_000) + "{}").unwrap_err().contains("more than 20000 cells"));
    }
}
