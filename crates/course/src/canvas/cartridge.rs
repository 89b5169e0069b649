//! Reads a Canvas export, which is a zip file in the IMS Common Cartridge format. The zip is untrusted, so sizes and
//! file counts are limited, and its paths are only used to look up its own entries.

use std::collections::{BTreeMap, HashMap};
use std::io::{Read, Seek};

use crate::questions::{Element, percent_decode};
use lectern_proto::MAX_FILE_BYTES;
use zip::ZipArchive;

use crate::folder::file_name;
use crate::{Problem, Result};

pub(super) const MANIFEST: &str = "imsmanifest.xml";
const MAX_FILES: usize = 100_000;
/// The maximum size of the unpacked export. This is a course's default quota.
const MAX_BYTES: u64 = 50 << 30;
/// The maximum size of a page or an XML file.
const MAX_TEXT_BYTES: u64 = 16 << 20;
/// The maximum combined size of all pages and XML files. A file that is read twice counts twice.
const MAX_TOTAL_TEXT_BYTES: u64 = 256 << 20;
/// The maximum number of elements in all XML files, not counting questions.
const MAX_ELEMENTS: usize = 2_000_000;

/// The opened zip file of a Canvas export.
pub(super) struct Cartridge<R> {
    zip: ZipArchive<R>,
    /// The files by their path, relative to the manifest.
    entries: BTreeMap<String, Entry>,
    text_bytes: u64,
    elements: usize,
}

struct Entry {
    index: usize,
    size: u64,
    is_read: bool,
}

/// A resource in the manifest, such as a page, a file or a quiz.
pub(super) struct Resource {
    pub id: String,
    pub kind: String,
    /// The paths of its files, the main one first.
    pub files: Vec<String>,
    /// The identifiers of the resources that this one depends on, such as the one with a quiz's settings.
    pub dependencies: Vec<String>,
    /// True if this is a fallback copy of another resource, exported for an LMS that can't read the original's format.
    pub is_fallback: bool,
    /// True if the manifest marks it as meant for instructors only.
    pub is_for_staff: bool,
}

impl Resource {
    pub(super) fn is_quiz(&self) -> bool {
        self.kind.starts_with("imsqti")
    }

    pub(super) fn main_file(&self) -> &str {
        self.files.first().map_or(&self.id, |path| path)
    }

    pub(super) fn file_named(&self, name: &str) -> Option<&String> {
        self.files.iter().find(|path| file_name(path) == name)
    }

    /// Returns the file paths of the resources listed in `self.dependencies`.
    pub(super) fn dependent_files<'a>(&self, by_id: &HashMap<&str, &'a Self>) -> Vec<&'a String> {
        // Canvas writes only one dependency, with two files. Cap both counts, so that the work stays proportional to
        // the manifest's size.
        let resources = self.dependencies.iter().take(10).filter_map(|id| by_id.get(id.as_str()).copied());
        resources.flat_map(|resource| resource.files.iter().take(10)).collect()
    }
}

impl<R: Read + Seek> Cartridge<R> {
    pub(super) fn open(reader: R) -> Result<Self> {
        let refuse = |message: String| Problem::new("the file", message);
        let damaged = |error: zip::result::ZipError| refuse(format!("it is not a zip file, or is damaged ({error})"));
        let mut zip = ZipArchive::new(reader).map_err(damaged)?;
        if zip.len() > MAX_FILES {
            return Err(refuse(format!("it contains more than {MAX_FILES} files")));
        }
        if zip.has_overlapping_entries().map_err(damaged)? {
            return Err(refuse("two of its files overlap; export the course again".into()));
        }
        let (mut all, mut total) = (Vec::new(), 0_u64);
        for index in 0..zip.len() {
            let file = zip.by_index_data(index).map_err(damaged)?;
            // Canvas writes file names in UTF-8, but doesn't set the zip's UTF-8 flag, so decode the raw bytes.
            let path = String::from_utf8_lossy(file.name_raw()).replace('\\', "/");
            total = total.saturating_add(file.size());
            if !(path.ends_with('/') || lectern_base::file_kind::Junk::System.matches(&path)) {
                all.push((path, Entry { index, size: file.size(), is_read: false }));
            }
        }
        if total > MAX_BYTES {
            return Err(refuse(format!("it unpacks to more than {} GiB", MAX_BYTES >> 30)));
        }
        // If somebody unpacked the export and zipped it again, its files are inside an extra folder. Treat the folder
        // with the manifest as the root.
        let manifests = all.iter().map(|(path, _)| path).filter(|path| file_name(path) == MANIFEST);
        let Some(root) = manifests.min_by_key(|path| path.len()).and_then(|path| path.strip_suffix(MANIFEST)) else {
            return Err(refuse(format!(
                "it is not a Canvas export, because it has no {MANIFEST}. In Canvas, use \
                 Settings → Export Course Content"
            )));
        };
        let root = root.to_owned();
        let entries = all.into_iter().filter_map(|(path, entry)| Some((path.strip_prefix(&root)?.to_owned(), entry)));
        Ok(Self { zip, entries: entries.collect(), text_bytes: 0, elements: 0 })
    }

    pub(super) fn resources(&self, manifest: &Element) -> Vec<Resource> {
        // Try three spellings of each `href`: unchanged (as Canvas writes it), percent-decoded (as Common Cartridge
        // specifies), and with `_` for the characters that get replaced when an export is unpacked on Windows.
        let path = |href: &str| {
            let paths = [href.to_owned(), percent_decode(href), href.replace(['|', ':', '?', '*', '"', '<', '>'], "_")];
            paths.into_iter().find(|path| self.entries.contains_key(path)).unwrap_or_else(|| href.to_owned())
        };
        let resource = |element: &Element| {
            let own = element.attribute("href");
            let children = |name: &'static str| element.children.iter().filter(move |child| child.name == name);
            let others = children("file").map(|file| file.attribute("href")).filter(|href| *href != own);
            let roles = element.descendants("intendedEndUserRole");
            Resource {
                id: element.attribute("identifier").into(),
                kind: element.attribute("type").into(),
                files: std::iter::once(own).chain(others).filter(|href| !href.is_empty()).map(path).collect(),
                dependencies: children("dependency").map(|it| it.attribute("identifierref").to_owned()).collect(),
                is_fallback: element.child("variant").is_some(),
                is_for_staff: !roles.is_empty() && roles.iter().all(|role| role.value("value") == "Instructor"),
            }
        };
        let listed = manifest.child("resources").map(|resources| resources.children.iter());
        listed.into_iter().flatten().map(resource).collect()
    }

    /// Returns true if the file exists and is not empty.
    pub(super) fn has_content(&self, path: &str) -> bool {
        self.entries.get(path).is_some_and(|entry| entry.size > 0)
    }

    /// Marks a file as read without reading it, so that `unread` doesn't list it.
    pub(super) fn ignore(&mut self, path: &str) {
        if let Some(entry) = self.entries.get_mut(path) {
            entry.is_read = true;
        }
    }

    /// Returns true if the file was read or ignored.
    pub(super) fn is_read(&self, path: &str) -> bool {
        self.entries.get(path).is_some_and(|entry| entry.is_read)
    }

    /// Returns the paths of the files that were neither read nor ignored, and are not empty.
    pub(super) fn unread(&self) -> Vec<String> {
        let unread = self.entries.iter().filter(|(_, entry)| !entry.is_read && entry.size > 0);
        unread.map(|(path, _)| path.clone()).collect()
    }

    /// Returns the bytes of a file that becomes a material.
    pub(super) fn file(&mut self, path: &str) -> std::result::Result<Vec<u8>, String> {
        self.unpack(path, MAX_FILE_BYTES)
    }

    /// Returns the bytes of a page or an XML file.
    pub(super) fn text_bytes(&mut self, path: &str) -> std::result::Result<Vec<u8>, String> {
        self.check_budget().map_err(|problem| problem.to_string())?;
        self.text_bytes +=
            self.entries.get(path).map(|entry| entry.size).filter(|size| *size <= MAX_TEXT_BYTES).unwrap_or(0);
        self.unpack(path, MAX_TEXT_BYTES)
    }

    pub(super) fn xml(&mut self, path: &str) -> std::result::Result<Element, String> {
        let root = crate::questions::read_xml(&self.text_bytes(path)?).map_err(|problem| problem.to_string())?;
        self.elements += root.count();
        Ok(root)
    }

    /// Fails if the pages and XML files read so far exceed `MAX_TOTAL_TEXT_BYTES` or `MAX_ELEMENTS`.
    pub(super) fn check_budget(&self) -> Result<()> {
        if self.text_bytes <= MAX_TOTAL_TEXT_BYTES && self.elements <= MAX_ELEMENTS {
            return Ok(());
        }
        let mib = MAX_TOTAL_TEXT_BYTES >> 20;
        let message = format!("it has more than {mib} MiB of text or {MAX_ELEMENTS} XML elements; export less at once");
        Err(Problem::new("the file", message))
    }

    fn unpack(&mut self, path: &str, limit: u64) -> std::result::Result<Vec<u8>, String> {
        let entry = self.entries.get_mut(path).ok_or("the export names this file, but doesn't contain it")?;
        entry.is_read = true;
        if entry.size > limit {
            return Err(format!("it is larger than {} MiB", limit >> 20));
        }
        let file = self.zip.by_index(entry.index).map_err(|error| format!("it can't be read: {error}"))?;
        let mut bytes = Vec::new();
        // The size limits were checked against the declared sizes, so a file must not unpack to more than it declares.
        file.take(entry.size + 1).read_to_end(&mut bytes).map_err(|error| format!("it is damaged: {error}"))?;
        if bytes.len() as u64 == entry.size { Ok(bytes) } else { Err("it is damaged: its size is wrong".into()) }
    }
}
