//! Reads an untrusted archive. The whole archive is verified before any of its content is used.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Read, Seek, Write};

use lectern_proto::MAX_FILE_BYTES;
use zip::ZipArchive;

use crate::course::{Course, KINDS};
use crate::folder::{self, Location, Source, Today};
use crate::kinds::StoredFile;
use crate::manifest::{Entry, FILES_DIR, FORMAT, MANIFEST, Manifest, RECORD_DIR, VERSION};
use crate::{Problem, Result, check, normalize};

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
    released_by_hand: Vec<String>,
    entries: BTreeMap<String, Entry>,
    /// Where the content of each of the course's files is, by digest.
    contents: BTreeMap<String, Location>,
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
        let mut manifest: Manifest =
            serde_json::from_slice(&text).map_err(|it| Problem::new(MANIFEST, it.to_string()))?;
        let released_by_hand = std::mem::take(&mut manifest.released_by_hand);
        let (version, entries) = check_manifest(manifest)?;
        let names: Vec<String> = file_names(&zip)?;
        if let Some(unlisted) = names.iter().find(|name| *name != MANIFEST && !entries.contains_key(&**name)) {
            let message = "the manifest does not name this file, so the archive was changed; export the course again";
            return Err(Problem::new(escape_name(unlisted), message));
        }
        let total = entries.values().map(|entry| entry.size).sum();
        let (mut done, mut texts) = (0, BTreeMap::new());
        for entry in entries.values() {
            let mut text = Vec::new();
            let is_course_json = version == 1 && KINDS.contains(&&*entry.path);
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
        let (course, contents) = if version == 1 {
            read_version_1(texts, &entries)?
        } else {
            let folder = folder::read(&mut Zipped { zip: &mut zip, entries: &entries }, &Today::default());
            let folder = folder.map_err(|mut problems| problems.remove(0))?;
            (folder.course, folder.contents)
        };
        let records = entries.keys().filter_map(|path| record_kind(path)).collect();
        Ok(Self { zip, course, digest, records, released_by_hand, entries, contents })
    }

    /// Returns the course in the archive.
    pub fn course(&self) -> &Course {
        &self.course
    }

    /// Returns true if a module or material was hidden until the staff released it.
    pub fn was_released_by_hand(&self, part: &crate::PartId) -> bool {
        self.released_by_hand.contains(&part.name())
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
        let found = self.contents.get(&file.digest).and_then(|it| Some((self.entries.get(&it.path)?, it.offset)));
        let (entry, mut to_skip) = found.ok_or_else(|| missing_file(file))?;
        stream_verified(&mut self.zip, entry, &mut |bytes| {
            let skipped = to_skip.min(bytes.len());
            to_skip -= skipped;
            writer.write_all(&bytes[skipped..])
        })?;
        Ok(writer.flush()?)
    }
}

/// The course folder in an archive.
struct Zipped<'a, R> {
    zip: &'a mut ZipArchive<R>,
    entries: &'a BTreeMap<String, Entry>,
}

impl<R: Read + Seek> Source for Zipped<'_, R> {
    fn paths(&self) -> Vec<String> {
        self.entries.keys().cloned().collect()
    }

    fn read(&mut self, path: &str) -> std::io::Result<Vec<u8>> {
        read_all(self.zip, path, MAX_FILE_BYTES).map_err(std::io::Error::other)
    }

    fn is_executable(&self, path: &str) -> bool {
        self.entries.get(path).is_some_and(|entry| entry.executable)
    }
}

/// Builds a course from the JSON files of version 1. Also returns where its files are.
fn read_version_1(
    mut texts: BTreeMap<String, Vec<u8>>,
    entries: &BTreeMap<String, Entry>,
) -> Result<(Course, BTreeMap<String, Location>)> {
    let mut course = Course::from_files(|path| Ok(texts.remove(path)))?;
    normalize(&mut course);
    if let Some(fault) = check::course(&course).into_iter().next() {
        return Err(fault.into());
    }
    let mut contents = BTreeMap::new();
    for file in course.files() {
        let path = format!("{FILES_DIR}{}", file.digest);
        if entries.get(&path).is_none_or(|entry| entry.size != file.size) {
            return Err(missing_file(file));
        }
        contents.insert(file.digest.clone(), Location { path, offset: 0 });
    }
    Ok((course, contents))
}

fn missing_file(file: &StoredFile) -> Problem {
    Problem::new(&file.name, "the archive lacks this file; export the course again")
}

/// Parses and validates the manifest. Returns the archive's version, and its entries by path.
fn check_manifest(manifest: Manifest) -> Result<(u32, BTreeMap<String, Entry>)> {
    let bad = |message: String| Problem::new(MANIFEST, message);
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
        let limit = size_limit(manifest.version, &entry.path)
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
    Ok((manifest.version, entries))
}

/// Returns the maximum size of the file at `path`, or `None` if the path isn't allowed in an archive.
fn size_limit(version: u32, path: &str) -> Option<u64> {
    if KINDS.contains(&path) {
        return Some(if version == 1 { MAX_JSON_BYTES } else { MAX_RECORD_BYTES });
    }
    if version != 1 && folder::is_course_path(path) {
        return Some(MAX_FILE_BYTES);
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
    let name = |raw: &[u8]| match str::from_utf8(raw) {
        Ok(name) => Ok(name.to_owned()),
        Err(_) => Err(Problem::new(escape_name(&String::from_utf8_lossy(raw)), "its name is not UTF-8")),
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
mod tests;
