//! Writes an archive, one file at a time.

use std::collections::BTreeSet;
use std::io::{Read, Seek, Write};

use serde::Serialize;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, DateTime, ZipWriter};

use crate::course::Course;
use crate::kinds::StoredFile;
use crate::manifest::{Entry, FILES_DIR, FORMAT, MANIFEST, Manifest, RECORD_DIR, VERSION};
use crate::{Problem, Result};

/// The Unix permissions of files in the archive: readable by everyone.
const FILE_MODE: u32 = 0o644;
/// Files of at least this size need ZIP64 headers.
const ZIP64_THRESHOLD: u64 = u32::MAX as u64;

/// Writes a course archive. Add the stored files and any records, then call `finish`.
pub struct Writer<W: Write + Seek> {
    zip: ZipWriter<W>,
    entries: Vec<Entry>,
    paths: BTreeSet<String>,
}

impl<W: Write + Seek> Writer<W> {
    /// Starts an archive and writes the course's JSON files. The caller must then add the stored files.
    pub fn new(output: W, course: &Course) -> Result<Self> {
        let mut writer = Self { zip: ZipWriter::new(output), entries: Vec::new(), paths: BTreeSet::new() };
        for (path, text) in course.to_files()? {
            writer.add(path.to_owned(), text.len() as u64, &*text)?;
        }
        Ok(writer)
    }

    /// Adds one of the course's stored files, unless it was already added. Fails if the content from `reader` doesn't
    /// match the digest or size in `file`.
    pub fn file(&mut self, file: &StoredFile, reader: impl Read) -> Result<()> {
        let path = format!("{FILES_DIR}{}", file.digest);
        if self.paths.contains(&path) {
            return Ok(());
        }
        let written = self.add(path, file.size, reader)?;
        if written.digest == file.digest && written.size == file.size {
            return Ok(());
        }
        Err(Problem::new(&file.name, "it does not match its digest"))
    }

    /// Returns true if a file with this digest was already added.
    pub fn has_file(&self, digest: &str) -> bool {
        self.paths.contains(&format!("{FILES_DIR}{digest}"))
    }

    /// Adds a JSON file under `record/`. Records are for reference only and are never imported.
    pub fn record(&mut self, path: &str, value: &impl Serialize) -> Result<()> {
        let mut text = serde_json::to_vec_pretty(value).map_err(|error| Problem::new(path, error.to_string()))?;
        text.push(b'\n');
        self.add(format!("{RECORD_DIR}{path}"), text.len() as u64, &*text).map(|_| ())
    }

    fn add(&mut self, path: String, size: u64, mut reader: impl Read) -> Result<Entry> {
        let options = SimpleFileOptions::default()
            .compression_method(CompressionMethod::Deflated)
            .last_modified_time(DateTime::default())
            .unix_permissions(FILE_MODE)
            .large_file(size >= ZIP64_THRESHOLD);
        self.zip.start_file(&*path, options).map_err(std::io::Error::from)?;
        let (mut hasher, mut size, mut buffer) = (blake3::Hasher::new(), 0, vec![0; 256 * 1024]);
        loop {
            let read = reader.read(&mut buffer)?;
            if read == 0 {
                break;
            }
            hasher.update(&buffer[..read]);
            self.zip.write_all(&buffer[..read])?;
            size += read as u64;
        }
        let entry = Entry { path, size, digest: hasher.finalize().to_hex().to_string() };
        self.paths.insert(entry.path.clone());
        self.entries.push(entry.clone());
        Ok(entry)
    }

    /// Writes the manifest and returns the underlying writer. The archive is invalid until this is called.
    pub fn finish(mut self) -> Result<W> {
        let manifest = Manifest { format: FORMAT.into(), version: VERSION, entries: std::mem::take(&mut self.entries) };
        let text = serde_json::to_vec_pretty(&manifest).map_err(|error| Problem::new(MANIFEST, error.to_string()))?;
        self.add(MANIFEST.to_owned(), text.len() as u64, &*text)?;
        Ok(self.zip.finish().map_err(std::io::Error::from)?)
    }
}
