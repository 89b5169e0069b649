//! Reading an archive that somebody sent: checked as a whole before anything of it is used.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Read, Seek, Write};

use lectern_proto::MAX_FILE_BYTES;
use zip::ZipArchive;

use crate::check;
use crate::course::{Course, KINDS};
use crate::kinds::StoredFile;
use crate::manifest::{Entry, FILES, FORMAT, MANIFEST, Manifest, RECORD, VERSION};
use crate::{Problem, Result};

/// Files in an archive.
const MAX_ENTRIES: usize = 200_000;
/// One file of JSON.
const MAX_JSON_BYTES: u64 = 64 * 1024 * 1024;
/// A record of everybody's work.
const MAX_RECORD_BYTES: u64 = 1024 * 1024 * 1024;
/// All of it, unpacked.
const MAX_BYTES: u64 = 256 * 1024 * 1024 * 1024;

/// An archive whose every byte was compared with its manifest.
pub struct Archive<R> {
    zip: ZipArchive<R>,
    course: Course,
    digest: blake3::Hash,
    records: BTreeSet<String>,
}

impl<R: Read + Seek> Archive<R> {
    /// Reads all of it once. `progress` hears how many bytes of how many were looked at.
    pub fn open(from: R, mut progress: impl FnMut(u64, u64)) -> Result<Self> {
        let no_archive = |why: String| Problem::new("the file", format!("it is not an exported course: {why}"));
        let mut zip = ZipArchive::new(from).map_err(|error| no_archive(error.to_string()))?;
        if zip.len() > MAX_ENTRIES {
            return Err(no_archive(format!("it contains more than {MAX_ENTRIES} files")));
        }
        if zip.has_duplicate_names() || zip.has_overlapping_entries().map_err(|error| no_archive(error.to_string()))? {
            return Err(no_archive("two of its files have the same place".into()));
        }
        let text = read_all(&mut zip, MANIFEST, MAX_JSON_BYTES)?;
        let digest = blake3::hash(&text);
        let entries = entries(&text)?;
        let names: Vec<String> = names(&zip)?;
        if let Some(stranger) = names.iter().find(|name| *name != MANIFEST && !entries.contains_key(&**name)) {
            return Err(Problem::new(
                clean(stranger),
                "the manifest does not name this file, so the archive was changed; export the course again",
            ));
        }
        let total = entries.values().map(|entry| entry.size).sum();
        let (mut done, mut texts) = (0, BTreeMap::new());
        for entry in entries.values() {
            let mut text = Vec::new();
            let is_kind = KINDS.contains(&&*entry.path);
            let mut keep = |bytes: &[u8]| {
                if is_kind {
                    text.extend_from_slice(bytes);
                }
                done += bytes.len() as u64;
                progress(done, total);
                Ok(())
            };
            stream(&mut zip, entry, &mut keep)?;
            if is_kind {
                texts.insert(entry.path.clone(), text);
            }
        }
        let course = Course::from_files(|path| Ok(texts.remove(path)))?;
        check::course(&course)?;
        for file in course.files() {
            match entries.get(&format!("{FILES}{}", file.digest)) {
                Some(entry) if entry.size == file.size => {}
                _ => {
                    return Err(Problem::new(&file.name, "the archive lacks this file; export the course again"));
                }
            }
        }
        let records = entries.keys().filter_map(|path| record_of(path)).collect();
        Ok(Self { zip, course, digest, records })
    }

    /// Returns what is in it.
    pub fn course(&self) -> &Course {
        &self.course
    }

    /// Returns what else it holds, which is kept and not read again: `people`, `grades`, `work`.
    pub fn records(&self) -> &BTreeSet<String> {
        &self.records
    }

    /// Of the manifest, and so of everything: what the archive is known by.
    pub fn digest(&self) -> [u8; 32] {
        *self.digest.as_bytes()
    }

    /// Writes one of the course's files, checked once more.
    pub fn extract(&mut self, file: &StoredFile, mut to: impl Write) -> Result<()> {
        let entry = Entry { path: format!("{FILES}{}", file.digest), size: file.size, digest: file.digest.clone() };
        stream(&mut self.zip, &entry, &mut |bytes| to.write_all(bytes))?;
        Ok(to.flush()?)
    }
}

/// Returns what the manifest says, by path.
fn entries(text: &[u8]) -> Result<BTreeMap<String, Entry>> {
    let bad = |message: String| Problem::new(MANIFEST, message);
    let manifest: Manifest = serde_json::from_slice(text).map_err(|error| bad(error.to_string()))?;
    if manifest.format != FORMAT {
        return Err(bad(format!("this is an archive of another kind: {}", clean(&manifest.format))));
    }
    if manifest.version > VERSION {
        let version = manifest.version;
        return Err(bad(format!(
            "the archive has version {version}, but this release reads up to {VERSION}; update Lectern"
        )));
    }
    let (mut entries, mut total) = (BTreeMap::new(), 0_u64);
    for entry in manifest.entries {
        let limit = limit(&entry.path)
            .ok_or_else(|| bad(format!("this release does not know `{}`; update Lectern", clean(&entry.path))))?;
        total = total.saturating_add(entry.size);
        if entry.size > limit || total > MAX_BYTES {
            let (path, one, all) = (clean(&entry.path), limit >> 20, MAX_BYTES >> 30);
            return Err(bad(format!(
                "`{path}` is larger than the limit when unpacked: {one} MiB, or {all} GiB in all"
            )));
        }
        // A file is asked for by the digest that it is named by.
        if entry.path.strip_prefix(FILES).is_some_and(|digest| digest != entry.digest) {
            return Err(bad(format!("`{}` does not match the digest in its name", clean(&entry.path))));
        }
        if let Some(twice) = entries.insert(entry.path.clone(), entry) {
            return Err(bad(format!("`{}` occurs twice", clean(&twice.path))));
        }
    }
    Ok(entries)
}

/// Returns how large a file at this place may be; none where there is no such place.
fn limit(path: &str) -> Option<u64> {
    if KINDS.contains(&path) {
        return Some(MAX_JSON_BYTES);
    }
    if let Some(digest) = path.strip_prefix(FILES) {
        return check::is_digest(digest).then_some(MAX_FILE_BYTES);
    }
    let record = path.strip_prefix(RECORD)?;
    // Of usernames, and of the numbers that stand for them in anonymous grading: `anon~4821`.
    let is_name = |part: &str| {
        !part.is_empty()
            && !part.starts_with('.')
            && part.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._@+-~".contains(&byte))
    };
    record.split('/').all(is_name).then_some(MAX_RECORD_BYTES)
}

/// Returns what a file among the records belongs to: `work` for `record/work/hw1/ada.json`.
fn record_of(path: &str) -> Option<String> {
    let first = path.strip_prefix(RECORD)?.split('/').next()?;
    Some(first.strip_suffix(".json").unwrap_or(first).to_owned())
}

fn names<R: Read + Seek>(zip: &ZipArchive<R>) -> Result<Vec<String>> {
    let name = |raw: &[u8]| {
        let place = String::from_utf8_lossy(raw);
        std::str::from_utf8(raw).map(str::to_owned).map_err(|_| Problem::new(clean(&place), "its name is not UTF-8"))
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

/// Hands out a file's bytes, and compares them with its entry: no more of them than it says.
fn stream<R: Read + Seek>(
    zip: &mut ZipArchive<R>,
    entry: &Entry,
    to: &mut dyn FnMut(&[u8]) -> std::io::Result<()>,
) -> Result<()> {
    let here = |message: String| Problem::new(clean(&entry.path), message);
    let file = zip.by_name(&entry.path).map_err(|error| here(format!("it can't be read: {error}")))?;
    let mut file = file.take(entry.size + 1);
    let (mut hasher, mut size, mut buffer) = (blake3::Hasher::new(), 0, vec![0; 256 * 1024]);
    loop {
        let read = file.read(&mut buffer).map_err(|error| here(format!("it is damaged: {error}")))?;
        if read == 0 {
            break;
        }
        size += read as u64;
        if size > entry.size {
            break;
        }
        hasher.update(&buffer[..read]);
        to(&buffer[..read])?;
    }
    if size == entry.size && hasher.finalize().to_hex().as_str() == entry.digest {
        return Ok(());
    }
    Err(here("it does not match the manifest; get the archive again, or export the course again".into()))
}

/// A name out of the archive, for a message.
fn clean(name: &str) -> String {
    name.chars().take(100).flat_map(char::escape_debug).collect()
}

#[cfg(test)]
#[path = "read_tests.rs"]
mod tests;
