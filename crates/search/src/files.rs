//! The files of an index: opened or rebuilt, changed completely or not at all, and readable during changes.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use tantivy::directory::MmapDirectory;
use tantivy::index::SegmentMeta;
use tantivy::indexer::{IndexWriterOptions, NoMergePolicy};
use tantivy::schema::Schema;
use tantivy::{IndexReader, IndexWriter, ReloadPolicy, Searcher, TantivyError};

use crate::error::SearchError;
use crate::merging::Merging;
use crate::words;

/// The memory of a writer. Readers map files, which takes memory only while some is free.
pub const WRITER_BYTES: usize = 20_000_000;
/// The names of the library's writing threads begin with these.
const WRITING: [&str; 3] = ["thrd-tantivy-index", "merge_thread_", "docstore-compressor-thread"];
/// The file with the version of the fields.
const VERSION_FILE: &str = "lectern-version";
/// The file in which the library lists the files of an index.
const LIST_OF_FILES: &str = "meta.json";

/// Returns whether a thread of that name is one in which an index is written.
pub fn is_writing(thread: &str) -> bool {
    WRITING.iter().any(|name| thread.starts_with(name))
}

pub(crate) struct Files {
    index: tantivy::Index,
    directory: Option<PathBuf>,
    reader: IndexReader,
    /// `None` while the index rests.
    writer: Mutex<Option<IndexWriter>>,
}

impl Files {
    /// Opens the index in `directory`, or makes an empty one there: when there is none, or one of another version. One that is damaged
    /// is refused.
    pub fn open(directory: &Path, version: &str, schema: Schema) -> Result<Self, SearchError> {
        prepare(directory, version).map_err(|source| SearchError::Directory { path: directory.to_owned(), source })?;
        let open = || -> Result<Self, SearchError> {
            let mmap = MmapDirectory::open(directory).map_err(TantivyError::from)?;
            Self::new(tantivy::Index::open_or_create(mmap, schema)?, Some(directory.to_owned()))
        };
        open().map_err(|error| match error {
            SearchError::Index(source) => SearchError::Open { path: directory.to_owned(), source },
            error => error,
        })
    }

    /// An index that is gone with the process.
    pub fn in_memory(schema: Schema) -> Result<Self, SearchError> {
        Self::new(tantivy::Index::create_in_ram(schema), None)
    }

    fn new(index: tantivy::Index, directory: Option<PathBuf>) -> Result<Self, SearchError> {
        index.tokenizers().register(words::ANALYSER, words::analyser());
        index.tokenizers().register(words::PLAIN, words::plain());
        let writer = open_writer(&index)?;
        // No other process writes from here on. The files are compared before any of them is read, because the library
        // panics on damaged ones.
        compare(&index)?;
        let reader = index.reader_builder().reload_policy(ReloadPolicy::Manual).try_into()?;
        Ok(Self { index, directory, reader, writer: Mutex::new(Some(writer)) })
    }

    /// Makes changes, all or none, and notes the position in the feed that they lead to. When this returns, searches find
    /// them and they are on disk.
    pub fn change(
        &self,
        position: &str,
        make: impl FnOnce(&IndexWriter) -> Result<(), SearchError>,
    ) -> Result<(), SearchError> {
        let mut held = self.writer.lock().unwrap_or_else(PoisonError::into_inner);
        // One that fails is dropped, and with it what it was told.
        let mut writer = held.take().map_or_else(|| open_writer(&self.index), Ok)?;
        make(&writer)?;
        let mut commit = writer.prepare_commit()?;
        commit.set_payload(position);
        commit.commit()?;
        *held = Some(writer);
        Ok(self.reader.reload()?)
    }

    /// Lets go of the threads, the memory and the lock that wait for changes, until there is one. Waits for files that are being merged.
    pub fn rest(&self) -> Result<(), SearchError> {
        let mut held = self.writer.lock().unwrap_or_else(PoisonError::into_inner);
        Ok(held.take().map_or(Ok(()), IndexWriter::wait_merging_threads)?)
    }

    /// Rewrites the segments that hold deleted documents, and deletes their files.
    pub fn purge(&self) -> Result<(), SearchError> {
        let mut held = self.writer.lock().unwrap_or_else(PoisonError::into_inner);
        held.take().map_or(Ok(()), IndexWriter::wait_merging_threads)?;
        let mut writer = open_writer(&self.index)?;
        writer.set_merge_policy(Box::new(NoMergePolicy));
        // The library keeps the files of a segment while its metadata is in use.
        let segments = self.index.searchable_segment_metas()?.into_iter();
        let ids: Vec<_> = segments.filter(SegmentMeta::has_deletes).map(|segment| segment.id()).collect();
        for id in ids {
            writer.merge(&[id]).wait()?;
        }
        self.reader.reload()?;
        writer.wait_merging_threads()?;
        // The first writer's threads may have referred to the old segments until they ended.
        let writer = open_writer(&self.index)?;
        writer.garbage_collect_files().wait()?;
        Ok(writer.wait_merging_threads()?)
    }

    /// The position that the last [`Files::change`] led to, also before the process was started again.
    pub fn position(&self) -> Result<Option<String>, SearchError> {
        Ok(self.index.load_metas()?.payload)
    }

    /// The index as it is now.
    pub fn searcher(&self) -> Searcher {
        self.reader.searcher()
    }

    /// Reads every file and compares its checksum.
    pub fn check(&self) -> Result<(), SearchError> {
        compare(&self.index)
    }

    /// Ends the use of the index: nothing writes into its directory any more when this returns.
    pub fn close(self) -> Result<(), SearchError> {
        self.rest()
    }

    /// Bytes on disk.
    pub fn bytes(&self) -> u64 {
        let files = self.directory.as_ref().and_then(|directory| fs::read_dir(directory).ok());
        let sizes = files.into_iter().flatten().flatten().filter_map(|file| file.metadata().ok());
        sizes.map(|file| file.len()).sum()
    }
}

fn open_writer(index: &tantivy::Index) -> tantivy::Result<IndexWriter> {
    let options = IndexWriterOptions::builder().memory_budget_per_thread(WRITER_BYTES).num_merge_threads(1);
    let writer: IndexWriter = index.writer_with_options(options.build())?;
    writer.set_merge_policy(Box::new(Merging::default()));
    Ok(writer)
}

/// Reads every file and compares its checksum.
fn compare(index: &tantivy::Index) -> Result<(), SearchError> {
    match index.validate_checksum()?.into_iter().next() {
        Some(file) => Err(SearchError::Damaged(format!("{} is not as it was written", file.display()))),
        None => Ok(()),
    }
}

/// Makes the directory, and empties it if the index in it was made for other fields. The directory itself stays, since it can be a
/// mount point, and so does whatever is no index.
fn prepare(directory: &Path, wanted: &str) -> io::Result<()> {
    let version = directory.join(VERSION_FILE);
    if fs::read_to_string(&version).ok().as_deref() == Some(wanted) {
        // Written only once: writing it again on a full disk would leave it empty, and the index would be rebuilt.
        return Ok(());
    }
    fs::create_dir_all(directory)?;
    let entries = fs::read_dir(directory)?.collect::<io::Result<Vec<_>>>()?;
    if !entries.is_empty() && !version.exists() && !directory.join(LIST_OF_FILES).exists() {
        return Err(io::Error::other("the folder holds other files; choose an empty one"));
    }
    for entry in entries.iter().filter(|entry| entry.file_name() != VERSION_FILE) {
        if entry.file_type()?.is_dir() { fs::remove_dir_all(entry.path())? } else { fs::remove_file(entry.path())? }
    }
    fs::write(version, wanted)
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::os::unix::fs::MetadataExt as _;
    use std::time::{Duration, Instant};

    use super::*;

    #[test]
    fn the_folder_of_an_index_and_the_files_of_others_stay() {
        let folder = tempfile::tempdir().unwrap();
        let open = |version| Files::open(folder.path(), version, Schema::builder().build());
        let token = folder.path().join("token");
        fs::write(&token, "secret").unwrap();
        assert!(open("1").is_err_and(|error| error.to_string().contains("holds other files")));
        assert_eq!(fs::read_to_string(&token).unwrap(), "secret");
        fs::remove_file(&token).unwrap();
        // Held open, its number is given to no other.
        let held = fs::File::open(folder.path()).unwrap();
        drop(open("1").unwrap());
        drop(open("2").unwrap());
        assert_eq!(fs::metadata(folder.path()).unwrap().ino(), held.metadata().unwrap().ino());
    }

    #[test]
    fn threads_that_write_are_known_by_the_names_that_the_library_gives_them() {
        let _index = Files::in_memory(Schema::builder().build()).unwrap();
        // The system keeps the first fifteen letters.
        let is_there = || {
            let threads = fs::read_dir("/proc/self/task").unwrap().flatten();
            let mut names = threads.filter_map(|thread| fs::read_to_string(thread.path().join("comm")).ok());
            names.any(|name| name.trim_end() == &WRITING[0][..15])
        };
        // A thread gives itself its name, when its turn comes.
        let deadline = Instant::now() + Duration::from_mins(1);
        while !is_there() {
            assert!(Instant::now() < deadline, "the library calls its threads something else");
            std::thread::yield_now();
        }
        assert!(is_writing("merge_thread_0") && !is_writing("raft"));
    }
}
