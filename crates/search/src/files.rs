//! Storage for a tantivy index. Opens or recreates the index, commits changes atomically, and allows searches during
//! writes.

use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::{fs, io};

use tantivy::directory::MmapDirectory;
use tantivy::index::SegmentMeta;
use tantivy::indexer::{IndexWriterOptions, NoMergePolicy};
use tantivy::schema::Schema;
use tantivy::{IndexReader, IndexWriter, ReloadPolicy, Searcher, TantivyError};

use crate::error::SearchError;
use crate::merging::SegmentMergePolicy;
use crate::tokenizer;

/// The index writer's memory budget, in bytes. Readers need no budget, because they memory-map the files, and mapped
/// files only occupy memory that is otherwise free.
pub const WRITER_BYTES: usize = 20_000_000;
/// Name prefixes of tantivy's writer threads.
const WRITER_THREAD_PREFIXES: [&str; 3] = ["thrd-tantivy-index", "merge_thread_", "docstore-compressor-thread"];
/// The file that holds the index's schema version.
const VERSION_FILE: &str = "lectern-version";
/// The file in which tantivy lists the files of an index.
const META_FILE: &str = "meta.json";

/// Returns true if `thread` is the name of one of tantivy's writer threads.
pub fn is_writer_thread(thread: &str) -> bool {
    WRITER_THREAD_PREFIXES.iter().any(|name| thread.starts_with(name))
}

/// A tantivy index with its reader and writer.
pub(crate) struct IndexStorage {
    index: tantivy::Index,
    directory: Option<PathBuf>,
    reader: IndexReader,
    /// `None` after `release_writer` or a failed change. The next change opens a new writer.
    writer: Mutex<Option<IndexWriter>>,
}

impl IndexStorage {
    /// Opens the index in `directory`. Creates an empty index if none exists or the existing one has a different
    /// version. Fails if the index is damaged.
    pub fn open(directory: &Path, version: &str, schema: Schema) -> Result<Self, SearchError> {
        prepare_directory(directory, version)
            .map_err(|source| SearchError::Directory { path: directory.to_owned(), source })?;
        let open = || -> Result<Self, SearchError> {
            let mmap = MmapDirectory::open(directory).map_err(TantivyError::from)?;
            Self::new(tantivy::Index::open_or_create(mmap, schema)?, Some(directory.to_owned()))
        };
        open().map_err(|error| match error {
            SearchError::Index(source) => SearchError::Open { path: directory.to_owned(), source },
            error => error,
        })
    }

    /// Creates an empty index that is only held in memory.
    pub fn in_memory(schema: Schema) -> Result<Self, SearchError> {
        Self::new(tantivy::Index::create_in_ram(schema), None)
    }

    fn new(index: tantivy::Index, directory: Option<PathBuf>) -> Result<Self, SearchError> {
        index.tokenizers().register(tokenizer::ANALYSER, tokenizer::analyser());
        index.tokenizers().register(tokenizer::PLAIN_ANALYSER, tokenizer::plain_analyser());
        let writer = open_writer(&index)?;
        // The writer's lock now keeps other processes from writing. Verify the checksums before reading any file,
        // because tantivy panics on damaged files.
        verify_checksums(&index)?;
        let reader = index.reader_builder().reload_policy(ReloadPolicy::Manual).try_into()?;
        Ok(Self { index, directory, reader, writer: Mutex::new(Some(writer)) })
    }

    /// Runs `write`, then commits the changes and `position` atomically. `position` records how far the caller has read
    /// in its feed of changes. On success, the changes are on disk and visible to searches.
    pub fn change(
        &self,
        position: &str,
        write: impl FnOnce(&IndexWriter) -> Result<(), SearchError>,
    ) -> Result<(), SearchError> {
        let mut guard = self.writer.lock().unwrap_or_else(PoisonError::into_inner);
        // Take the writer out of the mutex, so that the writer and its uncommitted changes are dropped if an error
        // occurs.
        let mut writer = guard.take().map_or_else(|| open_writer(&self.index), Ok)?;
        write(&writer)?;
        let mut commit = writer.prepare_commit()?;
        commit.set_payload(position);
        commit.commit()?;
        *guard = Some(writer);
        Ok(self.reader.reload()?)
    }

    /// Waits for running merges, then frees the writer's threads, memory and lock. The next change opens a new writer.
    pub fn release_writer(&self) -> Result<(), SearchError> {
        let mut guard = self.writer.lock().unwrap_or_else(PoisonError::into_inner);
        Ok(guard.take().map_or(Ok(()), IndexWriter::wait_merging_threads)?)
    }

    /// Rewrites the segments that hold deleted documents, and deletes the old segment files.
    pub fn purge(&self) -> Result<(), SearchError> {
        let mut held = self.writer.lock().unwrap_or_else(PoisonError::into_inner);
        held.take().map_or(Ok(()), IndexWriter::wait_merging_threads)?;
        let mut writer = open_writer(&self.index)?;
        writer.set_merge_policy(Box::new(NoMergePolicy));
        // Keep only the segment ids and drop the metadata. Tantivy won't delete a segment's files while the segment's
        // metadata is in use.
        let segments = self.index.searchable_segment_metas()?.into_iter();
        let ids: Vec<_> = segments.filter(SegmentMeta::has_deletes).map(|segment| segment.id()).collect();
        for id in ids {
            writer.merge(&[id]).wait()?;
        }
        self.reader.reload()?;
        writer.wait_merging_threads()?;
        // Use a new writer to delete the old files. The previous writer may have been unable to delete them, because
        // its own threads could still be using the old segments.
        let writer = open_writer(&self.index)?;
        writer.garbage_collect_files().wait()?;
        Ok(writer.wait_merging_threads()?)
    }

    /// Returns the feed position saved by the last [`IndexStorage::change`]. The position survives restarts.
    pub fn position(&self) -> Result<Option<String>, SearchError> {
        Ok(self.index.load_metas()?.payload)
    }

    /// Returns a searcher over the latest commit.
    pub fn searcher(&self) -> Searcher {
        self.reader.searcher()
    }

    /// Reads every index file and verifies its checksum.
    pub fn check(&self) -> Result<(), SearchError> {
        verify_checksums(&self.index)
    }

    /// Returns the size of the index on disk, in bytes.
    pub fn bytes(&self) -> u64 {
        let files = self.directory.as_ref().and_then(|directory| fs::read_dir(directory).ok());
        let sizes = files.into_iter().flatten().flatten().filter_map(|file| file.metadata().ok());
        sizes.map(|file| file.len()).sum()
    }
}

fn open_writer(index: &tantivy::Index) -> tantivy::Result<IndexWriter> {
    let options = IndexWriterOptions::builder().memory_budget_per_thread(WRITER_BYTES).num_merge_threads(1);
    let writer: IndexWriter = index.writer_with_options(options.build())?;
    writer.set_merge_policy(Box::new(SegmentMergePolicy::default()));
    Ok(writer)
}

/// Reads every index file and verifies its checksum.
fn verify_checksums(index: &tantivy::Index) -> Result<(), SearchError> {
    match index.validate_checksum()?.into_iter().next() {
        Some(file) => Err(SearchError::Damaged(format!("{} is not as it was written", file.display()))),
        None => Ok(()),
    }
}

/// Creates the index directory, or empties it if it holds an index with a different version.
///
/// Never deletes the directory itself, because it may be a mount point. Fails if the directory holds files but no
/// index.
fn prepare_directory(directory: &Path, expected_version: &str) -> io::Result<()> {
    let version = directory.join(VERSION_FILE);
    if fs::read_to_string(&version).ok().as_deref() == Some(expected_version) {
        // Don't rewrite the version file. On a full disk, a rewrite would leave the file empty and force a rebuild.
        return Ok(());
    }
    fs::create_dir_all(directory)?;
    let entries = fs::read_dir(directory)?.collect::<io::Result<Vec<_>>>()?;
    if !entries.is_empty() && !version.exists() && !directory.join(META_FILE).exists() {
        return Err(io::Error::other("the folder holds other files; choose an empty one"));
    }
    for entry in entries.iter().filter(|entry| entry.file_name() != VERSION_FILE) {
        if entry.file_type()?.is_dir() { fs::remove_dir_all(entry.path())? } else { fs::remove_file(entry.path())? }
    }
    fs::write(version, expected_version)
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::os::unix::fs::MetadataExt as _;
    use std::time::{Duration, Instant};

    use super::*;

    #[test]
    fn opening_index_preserves_directory_and_unrelated_files() {
        let folder = tempfile::tempdir().unwrap();
        let open = |version| IndexStorage::open(folder.path(), version, Schema::builder().build());
        let token = folder.path().join("token");
        fs::write(&token, "secret").unwrap();
        assert!(open("1").is_err_and(|error| error.to_string().contains("holds other files")));
        assert_eq!(fs::read_to_string(&token).unwrap(), "secret");
        fs::remove_file(&token).unwrap();
        // Keep the directory open, so that a recreated directory can't reuse its inode number.
        let open_directory = fs::File::open(folder.path()).unwrap();
        drop(open("1").unwrap());
        drop(open("2").unwrap());
        assert_eq!(fs::metadata(folder.path()).unwrap().ino(), open_directory.metadata().unwrap().ino());
    }

    #[test]
    fn recognizes_tantivy_writer_thread_names() {
        let _index = IndexStorage::in_memory(Schema::builder().build()).unwrap();
        // Linux truncates thread names to 15 characters.
        let writer_thread_exists = || {
            let threads = fs::read_dir("/proc/self/task").unwrap().flatten();
            let mut names = threads.filter_map(|thread| fs::read_to_string(thread.path().join("comm")).ok());
            names.any(|name| name.trim_end() == &WRITER_THREAD_PREFIXES[0][..15])
        };
        // A new thread only sets its name once it is scheduled, so poll until the name appears.
        let deadline = Instant::now() + Duration::from_mins(1);
        while !writer_thread_exists() {
            assert!(Instant::now() < deadline, "no writer thread has the expected name");
            std::thread::yield_now();
        }
        assert!(is_writer_thread("merge_thread_0") && !is_writer_thread("raft"));
    }
}
