//! Reads a QTI zip archive exported from a quiz or a whole course. Files are unpacked in memory only, with size limits.

use std::collections::HashSet;
use std::io::{Read, Seek};

use zip::ZipArchive;

use crate::questions::Problem;
use crate::questions::encoding::{Decoded, decode};
use crate::questions::imported::{Location, Note};
use crate::questions::limits::{MAX_ELEMENTS, MAX_QUESTIONS, too_many_elements, too_many_questions};
use crate::questions::xml::{self, Element};

/// The maximum unpacked size of a single file.
const MAX_FILE_BYTES: u64 = 16 * 1024 * 1024;
/// The maximum number of bytes unpacked in total. This limit is needed because a manifest can refer to the same file
/// any number of times.
const MAX_TOTAL_BYTES: u64 = 128 * 1024 * 1024;
/// The maximum number of files in the archive. A course export can have thousands.
const MAX_FILES: usize = 100_000;
const MANIFEST: &str = "imsmanifest.xml";
/// The suffix of Canvas's native question files in a course export. The native files are more detailed than the files
/// listed in the manifest.
const CANVAS_SUFFIX: &str = ".xml.qti";

pub(super) struct Package<R> {
    zip: ZipArchive<R>,
    /// The names of the files in the archive, sorted.
    names: Vec<String>,
    /// A copy of `names`, sorted by comparing bytes from last to first.
    by_suffix: Vec<String>,
    remaining_bytes: u64,
}

/// A parsed XML file that contains questions.
pub(super) struct Document {
    pub name: String,
    pub root: Element,
    /// Problems that affected only part of the file, such as a malformed question.
    pub notes: Vec<Note>,
}

impl<R: Read + Seek> Package<R> {
    pub(super) fn open(source: R) -> Result<Self, String> {
        let zip =
            ZipArchive::new(source).map_err(|error| format!("this is not a zip file ({error}); download it again"))?;
        if zip.len() > MAX_FILES {
            return Err(format!("the archive contains {} files, more than {MAX_FILES}", zip.len()));
        }
        let names = zip.file_names().filter_map(|name| Some(name.ok()?.into_owned()));
        let mut names: Vec<String> =
            names.filter(|name| !lectern_base::file_kind::is_clutter(name) && !name.ends_with('/')).collect();
        names.sort_unstable();
        let mut by_suffix = names.clone();
        by_suffix.sort_unstable_by(|one, other| one.bytes().rev().cmp(other.bytes().rev()));
        Ok(Self { zip, names, by_suffix, remaining_bytes: MAX_TOTAL_BYTES })
    }

    /// Returns the paths of the files that contain questions.
    pub(super) fn sources(&mut self) -> Result<Vec<String>, String> {
        let mut sources: Vec<String> =
            self.names.iter().filter(|name| name.ends_with(CANVAS_SUFFIX)).cloned().collect();
        let is_manifest = |name: &&String| name.rsplit('/').next() == Some(MANIFEST);
        // An archive that was zipped by hand may have an extra top-level folder.
        let manifest = self.names.iter().filter(is_manifest).min_by_key(|name| name.len()).cloned();
        let Some(manifest) = manifest else {
            return if sources.is_empty() { self.scan_for_sources() } else { Ok(sources) };
        };
        let base = manifest.strip_suffix(MANIFEST).unwrap_or_default().to_owned();
        let listed = self.text(&manifest).and_then(|text| xml::parse(&text).map_err(|problem| problem.to_string()));
        let listed = listed.map_err(|error| format!("{manifest}: {error}"))?;
        let resources = listed.descendants("resource");
        let is_qti1 = |resource: &&&Element| {
            let kind = resource.attribute("type");
            kind.starts_with("imsqti") && !kind.contains("v2p") && !kind.contains("v3p")
        };
        let mut seen: HashSet<String> = sources.iter().cloned().collect();
        for resource in resources.iter().filter(is_qti1) {
            let canvas_file = format!("/{}{CANVAS_SUFFIX}", resource.attribute("identifier"));
            if self.ending_with(&canvas_file).is_some() {
                continue;
            }
            let file = resource.child("file").map_or_else(|| resource.attribute("href"), |file| file.attribute("href"));
            let path = format!("{base}{file}");
            if seen.insert(path.clone()) {
                sources.push(path);
            }
        }
        if sources.is_empty() && resources.iter().any(|resource| resource.attribute("type").starts_with("imsqti")) {
            return Err("its questions are in QTI 2; export them as QTI 1.2".into());
        }
        if sources.is_empty() { self.scan_for_sources() } else { Ok(sources) }
    }

    /// Finds question files without using a manifest, by checking the content of every XML file.
    fn scan_for_sources(&mut self) -> Result<Vec<String>, String> {
        if self.names.iter().any(|name| name == "word/document.xml") {
            return Err("this is a Word document; export the questions from the system that has them".into());
        }
        let candidates: Vec<String> =
            self.names.iter().filter(|name| name.to_lowercase().ends_with(".xml")).cloned().collect();
        let mut sources = Vec::new();
        for name in candidates {
            if self.text(&name).is_ok_and(|text| text.contains("<questestinterop")) {
                sources.push(name);
            }
        }
        if sources.is_empty() { Err("the archive contains no QTI 1.2 questions".into()) } else { Ok(sources) }
    }

    pub(super) fn document(&mut self, name: &str) -> Result<Document, String> {
        let bytes = self.bytes(name)?;
        read(name, &bytes).map_err(|problem| problem.to_string())
    }

    /// Finds and parses the metadata file that holds a Canvas quiz's description. `name` is the path of the quiz file.
    /// Returns the metadata file's path and root element.
    pub(super) fn description(&mut self, name: &str) -> Option<(String, Element)> {
        const META: &str = "assessment_meta.xml";
        let (folder, file) = name.rsplit_once('/').unwrap_or(("", name));
        let quiz = file.strip_suffix(CANVAS_SUFFIX).unwrap_or_default();
        let quiz_meta = format!("{quiz}/{META}");
        let sibling_meta = if folder.is_empty() { META.to_owned() } else { format!("{folder}/{META}") };
        let in_quiz_folder = if quiz.is_empty() { None } else { self.ending_with(&quiz_meta) };
        let path = in_quiz_folder.or_else(|| self.named(&sibling_meta))?.clone();
        let root = xml::parse(&self.text(&path).ok()?).ok()?;
        Some((path, root))
    }

    /// Finds the file in the archive for a path that a question refers to. If the path isn't found, matches on the file
    /// name alone.
    pub(super) fn find(&self, path: &str) -> Option<String> {
        let in_any_folder = |path: &str| self.named(path).or_else(|| self.ending_with(&format!("/{path}")));
        let file = path.rsplit('/').next().filter(|file| !file.is_empty())?;
        in_any_folder(path).or_else(|| in_any_folder(file)).cloned()
    }

    fn named(&self, name: &str) -> Option<&String> {
        self.names.binary_search_by(|own| own.as_str().cmp(name)).ok().map(|index| &self.names[index])
    }

    /// Returns the name of any file in the archive whose name ends with `suffix`.
    fn ending_with(&self, suffix: &str) -> Option<&String> {
        let first = self.by_suffix.partition_point(|name| name.bytes().rev().lt(suffix.bytes().rev()));
        self.by_suffix.get(first).filter(|name| name.ends_with(suffix))
    }

    fn text(&mut self, name: &str) -> Result<String, String> {
        Ok(decode(&self.bytes(name)?).text.into_owned())
    }

    /// Unpacks a file, and counts its size against the total limit.
    fn bytes(&mut self, name: &str) -> Result<Vec<u8>, String> {
        let file =
            self.zip.by_name(name).map_err(|_| "this file is missing from the archive; export it again".to_owned())?;
        let (mut bytes, limit) = (Vec::new(), MAX_FILE_BYTES.min(self.remaining_bytes));
        // Limit the read itself, because the sizes declared in the archive may be wrong.
        file.take(limit + 1).read_to_end(&mut bytes).map_err(|error| format!("this file can't be read: {error}"))?;
        let size = bytes.len() as u64;
        // Count the bytes even if the file is then rejected, because unpacking them took time.
        self.remaining_bytes = self.remaining_bytes.saturating_sub(size);
        if size > limit {
            let (file_mib, total_mib) = (MAX_FILE_BYTES >> 20, MAX_TOTAL_BYTES >> 20);
            return Err(format!(
                "this file unpacks to more than {file_mib} MiB, or all files together to more than {total_mib}"
            ));
        }
        Ok(bytes)
    }
}

/// Decodes and parses a question file. `name` is its path in the archive, or empty for a standalone file.
pub(super) fn read(name: &str, bytes: &[u8]) -> Result<Document, Problem> {
    let Decoded { text, warning } = decode(bytes);
    let mut document = parse_document(name, &text)?;
    document.notes.extend(warning.map(|doubt| note(name, doubt.line, doubt.message, 0)));
    Ok(document)
}

fn note(file: &str, line: usize, message: String, left_out: usize) -> Note {
    Note { location: Location { file: file.to_owned(), line }, message, left_out }
}

/// Parses a question file. If the XML is malformed, parses each item separately and skips the broken ones.
fn parse_document(name: &str, text: &str) -> Result<Document, Problem> {
    let problem = match xml::parse(text) {
        Ok(root) => return Ok(Document { name: name.to_owned(), root, notes: Vec::new() }),
        Err(problem) => problem,
    };
    let (mut root, mut notes) = (Element { name: "questestinterop".into(), ..Element::default() }, Vec::new());
    let (mut rest, mut line, mut elements) = (text, 1, 0);
    while let Some(start) = find_item(rest) {
        line += crate::questions::count_newlines(&rest.as_bytes()[..start]);
        rest = &rest[start..];
        let Some(end) = rest.find("</item>").map(|end| end + "</item>".len()) else { break };
        match xml::parse(&rest[..end]) {
            Ok(item) => {
                elements += item.count();
                root.children.push(Element { line, ..item });
            }
            Err(problem) => {
                let message = format!("a question was left out: {}", problem.message);
                notes.push(note(name, line + problem.line - 1, message, 1));
            }
        }
        if elements > MAX_ELEMENTS {
            return Err(too_many_elements());
        }
        if root.children.len() + notes.len() > MAX_QUESTIONS {
            return Err(too_many_questions());
        }
        line += crate::questions::count_newlines(&rest.as_bytes()[..end]);
        rest = &rest[end..];
    }
    if root.children.is_empty() { Err(problem) } else { Ok(Document { name: name.to_owned(), root, notes }) }
}

/// Returns the position of the next `item` tag.
fn find_item(text: &str) -> Option<usize> {
    let mut tags = text.match_indices("<item");
    tags.find(|(at, tag)| text[at + tag.len()..].starts_with([' ', '>', '\n'])).map(|(at, _)| at)
}
