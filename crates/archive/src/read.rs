//! Reads an untrusted archive. The whole archive is verified before any of its content is used.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Read, Seek, Write};

use lectern_proto::MAX_FILE_BYTES;
use zip::ZipArchive;

use crate::check;
use crate::course::{Course, KINDS};
use crate::kinds::StoredFile;
use crate::manifest::{Entry, FILES_DIR, FORMAT, MANIFEST, Manifest, RECORD_DIR, VERSION};
use crate::{Problem, Result};

/// The maximum number of files in an archive.
const MAX_ENTRIES: usize = 200_000;
/// The maximum size of the manifest and of each course JSON file.
const MAX_JSON_BYTES: u64 = 64 * 1024 * 1024;
/// The maximum size of a file under `record/`.
const MAX_RECORD_BYTES: u64 = 1024 * 1024 * 1024;
/// The maximum total size of the unpacked archive.
const MAX_BYTES: u64 = 256 * 1024 * 1024 * 1024;

/// An open archive that has been fully verified against its manifest.
pub struct Archive<R> {
    zip: ZipArchive<R>,
    course: Course,
    digest: blake3::Hash,
    records: BTreeSet<String>,
}

impl<R: Read + Seek> Archive<R> {
    /// Opens an archive and verifies all of its files. `progress` is called with the number of bytes read so far and
    /// the total number of bytes.
    pub fn open(reader: R, mut progress: impl FnMut(u64, u64)) -> Result<Self> {
        let not_an_archive = |why: String| Problem::new("the file", format!("it is not an exported course: {why}"));
        let mut zip = ZipArchive::new(reader).map_err(|error| not_an_archive(error.to_string()))?;
        if zip.len() > MAX_ENTRIES {
            return Err(not_an_archive(format!("it contains more than {MAX_ENTRIES} files")));
        }
        if zip.has_duplicate_names()
            || zip.has_overlapping_entries().map_err(|error| not_an_archive(error.to_string()))?
        {
            return Err(not_an_archive("two of its files have the same place".into()));
        }
        let text = read_all(&mut zip, MANIFEST, MAX_JSON_BYTES)?;
        let digest = blake3::hash(&text);
        let entries = parse_manifest(&text)?;
        let names: Vec<String> = file_names(&zip)?;
        if let Some(unlisted) = names.iter().find(|name| *name != MANIFEST && !entries.contains_key(&**name)) {
            return Err(Problem::new(
                escape_name(unlisted),
                "the manifest does not name this file, so the archive was changed; export the course again",
            ));
        }
        let total = entries.values().map(|entry| entry.size).sum();
        let (mut done, mut texts) = (0, BTreeMap::new());
        for entry in entries.values() {
            let mut text = Vec::new();
            let is_course_json = KINDS.contains(&&*entry.path);
            let mut on_chunk = |bytes: &[u8]| {
                if is_course_json {
                    text.extend_from_slice(bytes);
                }
                done += bytes.len() as u64;
                progress(done, total);
                Ok(())
            };
            stream_verified(&mut zip, entry, &mut on_chunk)?;
            if is_course_json {
                texts.insert(entry.path.clone(), text);
            }
        }
        let course = Course::from_files(|path| Ok(texts.remove(path)))?;
        check::course(&course)?;
        for file in course.files() {
            match entries.get(&format!("{FILES_DIR}{}", file.digest)) {
                Some(entry) if entry.size == file.size => {}
                _ => {
                    return Err(Problem::new(&file.name, "the archive lacks this file; export the course again"));
                }
            }
        }
        let records = entries.keys().filter_map(|path| record_kind(path)).collect();
        Ok(Self { zip, course, digest, records })
    }

    /// Returns the course in the archive.
    pub fn course(&self) -> &Course {
        &self.course
    }

    /// Returns the kinds of records in the archive, such as `people`, `grades` and `work`. Records are never imported.
    pub fn records(&self) -> &BTreeSet<String> {
        &self.records
    }

    /// Returns the manifest's digest. This identifies the whole archive, since the manifest lists the digest of every
    /// file.
    pub fn digest(&self) -> [u8; 32] {
        *self.digest.as_bytes()
    }

    /// Writes one of the course's files to `writer`, verifying its digest again.
    pub fn extract(&mut self, file: &StoredFile, mut writer: impl Write) -> Result<()> {
        let entry = Entry { path: format!("{FILES_DIR}{}", file.digest), size: file.size, digest: file.digest.clone() };
        stream_verified(&mut self.zip, &entry, &mut |bytes| writer.write_all(bytes))?;
        Ok(writer.flush()?)
    }
}

/// Parses and validates the manifest. Returns its entries by path.
fn parse_manifest(text: &[u8]) -> Result<BTreeMap<String, Entry>> {
    let bad = |message: String| Problem::new(MANIFEST, message);
    let manifest: Manifest = serde_json::from_slice(text).map_err(|error| bad(error.to_string()))?;
    if manifest.format != FORMAT {
        return Err(bad(format!("this is an archive of another kind: {}", escape_name(&manifest.format))));
    }
    if manifest.version > VERSION {
        let version = manifest.version;
        return Err(bad(format!(
            "the archive has version {version}, but this release reads up to {VERSION}; update Lectern"
        )));
    }
    let (mut entries, mut total) = (BTreeMap::new(), 0_u64);
    for entry in manifest.entries {
        let limit = size_limit(&entry.path)
            .ok_or_else(|| bad(format!("this release does not know `{}`; update Lectern", escape_name(&entry.path))))?;
        total = total.saturating_add(entry.size);
        if entry.size > limit || total > MAX_BYTES {
            let (path, one, all) = (escape_name(&entry.path), limit >> 20, MAX_BYTES >> 30);
            return Err(bad(format!(
                "`{path}` is larger than the limit when unpacked: {one} MiB, or {all} GiB in all"
            )));
        }
        // Stored files are looked up by name, so the name must match the digest.
        if entry.path.strip_prefix(FILES_DIR).is_some_and(|digest| digest != entry.digest) {
            return Err(bad(format!("`{}` does not match the digest in its name", escape_name(&entry.path))));
        }
        if let Some(duplicate) = entries.insert(entry.path.clone(), entry) {
            return Err(bad(format!("`{}` occurs twice", escape_name(&duplicate.path))));
        }
    }
    Ok(entries)
}

/// Returns the maximum size of the file at `path`, or `None` if the path isn't allowed in an archive.
fn size_limit(path: &str) -> Option<u64> {
    if KINDS.contains(&path) {
        return Some(MAX_JSON_BYTES);
    }
    if let Some(digest) = path.strip_prefix(FILES_DIR) {
        return check::is_digest(digest).then_some(MAX_FILE_BYTES);
    }
    let record = path.strip_prefix(RECORD_DIR)?;
    // Allow the characters of usernames, and of anonymous grading aliases such as `anon~4821`.
    let is_name = |part: &str| {
        !part.is_empty()
            && !part.starts_with('.')
            && part.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._@+-~".contains(&byte))
    };
    record.split('/').all(is_name).then_some(MAX_RECORD_BYTES)
}

/// Returns the kind of record that a path holds, such as `work` for `record/work/hw1/ada.json`.
fn record_kind(path: &str) -> Option<String> {
    let first = path.strip_prefix(RECORD_DIR)?.split('/').next()?;
    Some(first.strip_suffix(".json").unwrap_or(first).to_owned())
}

fn file_names<R: Read + Seek>(zip: &ZipArchive<R>) -> Result<Vec<String>> {
    let name = |raw: &[u8]| {
        let lossy_name = String::from_utf8_lossy(raw);
        std::str::from_utf8(raw)
            .map(str::to_owned)
            .map_err(|_| Problem::new(escape_name(&lossy_name), "its name is not UTF-8"))
    };
    zip.file_names_raw().map(name).collect()
}

fn read_all<R: Read + Seek>(zip: &mut ZipArchive<R>, path: &str, limit: u64) -> Result<Vec<u8>> {
    let file = zip.by_name(path).map_err(|error| Problem::new(path, format!("it can't be read: {error}")))?;
    let mut bytes = Vec::new();
    // The sizes in the archive are not trusted.
    file.take(limit + 1).read_to_end(&mut bytes).map_err(|error| Problem::new(path, error.to_string()))?;
    if bytes.len() as u64 > limit {
        Err(Problem::new(path, format!("it is larger than the limit when unpacked: {} MiB", limit >> 20)))
    } else {
        Ok(bytes)
    }
}

/// Streams a file to `on_chunk` and verifies the file against its manifest entry. `on_chunk` never receives more bytes
/// than the entry declares.
fn stream_verified<R: Read + Seek>(
    zip: &mut ZipArchive<R>,
    entry: &Entry,
    on_chunk: &mut dyn FnMut(&[u8]) -> std::io::Result<()>,
) -> Result<()> {
    let entry_error = |message: String| Problem::new(escape_name(&entry.path), message);
    let file = zip.by_name(&entry.path).map_err(|error| entry_error(format!("it can't be read: {error}")))?;
    let mut file = file.take(entry.size + 1);
    let (mut hasher, mut size, mut buffer) = (blake3::Hasher::new(), 0, vec![0; 256 * 1024]);
    loop {
        let read = file.read(&mut buffer).map_err(|error| entry_error(format!("it is damaged: {error}")))?;
        if read == 0 {
            break;
        }
        size += read as u64;
        if size > entry.size {
            break;
        }
        hasher.update(&buffer[..read]);
        on_chunk(&buffer[..read])?;
    }
    if size == entry.size && hasher.finalize().to_hex().as_str() == entry.digest {
        return Ok(());
    }
    Err(entry_error("it does not match the manifest; get the archive again, or export the course again".into()))
}

/// Truncates and escapes an untrusted name for use in an error message.
fn escape_name(name: &str) -> String {
    name.chars().take(100).flat_map(char::escape_debug).collect()
}

#[cfg(test)]
#[path = "read_tests.rs"]
mod tests;
