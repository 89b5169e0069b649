//! An archive with questions: an export of a quiz, or of a whole course. Nothing is unpacked on disk, and what is read is bounded.

use std::collections::HashSet;
use std::io::{Read, Seek};

use zip::ZipArchive;

use crate::Problem;
use crate::encoding::{Decoded, decode};
use crate::imported::{Location, Note};
use crate::limits::{MAX_ELEMENTS, MAX_QUESTIONS, too_many_elements, too_many_questions};
use crate::xml::{self, Element};

/// One file, unpacked.
const MAX_FILE_BYTES: u64 = 16 * 1024 * 1024;
/// All that is read of them: one file can be named a thousand times.
const MAX_BYTES: u64 = 128 * 1024 * 1024;
/// Files in the archive. A course has thousands.
const MAX_FILES: usize = 100_000;
const MANIFEST: &str = "imsmanifest.xml";
/// The ending of Canvas's own files in the export of a course. Those that the manifest names say less.
const WHOLE: &str = ".xml.qti";

/// An archive that is read.
pub(super) struct Package<R> {
    zip: ZipArchive<R>,
    /// Sorted.
    names: Vec<String>,
    /// The same names, sorted by their bytes from the end.
    by_suffix: Vec<String>,
    room: u64,
}

/// A file with questions.
pub(super) struct Document {
    pub name: String,
    pub root: Element,
    /// The parts that could not be read, while other questions could.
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
            names.filter(|name| !name.starts_with("__MACOSX/") && !name.ends_with('/')).collect();
        names.sort_unstable();
        let mut by_suffix = names.clone();
        by_suffix.sort_unstable_by(|one, other| one.bytes().rev().cmp(other.bytes().rev()));
        Ok(Self { zip, names, by_suffix, room: MAX_BYTES })
    }

    /// The files with questions, by their names.
    pub(super) fn sources(&mut self) -> Result<Vec<String>, String> {
        let mut sources: Vec<String> = self.names.iter().filter(|name| name.ends_with(WHOLE)).cloned().collect();
        let is_manifest = |name: &&String| name.rsplit('/').next() == Some(MANIFEST);
        // A folder that was packed by hand stands around everything.
        let manifest = self.names.iter().filter(is_manifest).min_by_key(|name| name.len()).cloned();
        let Some(manifest) = manifest else {
            return if sources.is_empty() { self.unlisted() } else { Ok(sources) };
        };
        let base = manifest.strip_suffix(MANIFEST).unwrap_or_default().to_owned();
        let listed = self.text(&manifest).and_then(|text| xml::parse(&text).map_err(|problem| problem.to_string()));
        let listed = listed.map_err(|why| format!("{manifest}: {why}"))?;
        let resources = listed.all("resource");
        let of_questions = |resource: &&&Element| {
            let kind = resource.attribute("type");
            kind.starts_with("imsqti") && !kind.contains("v2p") && !kind.contains("v3p")
        };
        let mut seen: HashSet<String> = sources.iter().cloned().collect();
        for resource in resources.iter().filter(of_questions) {
            let whole = format!("/{}{WHOLE}", resource.attribute("identifier"));
            if self.ending_with(&whole).is_some() {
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
        if sources.is_empty() { self.unlisted() } else { Ok(sources) }
    }

    /// Without a manifest, every XML file may have questions.
    fn unlisted(&mut self) -> Result<Vec<String>, String> {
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

    /// The description of the quiz in a file, which Canvas keeps in another one.
    pub(super) fn description(&mut self, name: &str) -> Option<(String, Element)> {
        const META: &str = "assessment_meta.xml";
        let (folder, file) = name.rsplit_once('/').unwrap_or(("", name));
        let quiz = file.strip_suffix(WHOLE).unwrap_or_default();
        let of_quiz = format!("{quiz}/{META}");
        let beside = if folder.is_empty() { META.to_owned() } else { format!("{folder}/{META}") };
        let in_quiz_folder = if quiz.is_empty() { None } else { self.ending_with(&of_quiz) };
        let path = in_quiz_folder.or_else(|| self.named(&beside))?.clone();
        let root = xml::parse(&self.text(&path).ok()?).ok()?;
        Some((path, root))
    }

    /// The name of the file that a question shows, by the path that it has there.
    pub(super) fn find(&self, path: &str) -> Option<String> {
        let in_any_folder = |path: &str| self.named(path).or_else(|| self.ending_with(&format!("/{path}")));
        let file = path.rsplit('/').next().filter(|file| !file.is_empty())?;
        in_any_folder(path).or_else(|| in_any_folder(file)).cloned()
    }

    fn named(&self, name: &str) -> Option<&String> {
        self.names.binary_search_by(|own| own.as_str().cmp(name)).ok().map(|index| &self.names[index])
    }

    /// Returns a name that ends with `suffix`.
    fn ending_with(&self, suffix: &str) -> Option<&String> {
        let first = self.by_suffix.partition_point(|name| name.bytes().rev().lt(suffix.bytes().rev()));
        self.by_suffix.get(first).filter(|name| name.ends_with(suffix))
    }

    fn text(&mut self, name: &str) -> Result<String, String> {
        Ok(decode(&self.bytes(name)?).text.into_owned())
    }

    /// A file. Its size is taken from what may still be read.
    fn bytes(&mut self, name: &str) -> Result<Vec<u8>, String> {
        let file =
            self.zip.by_name(name).map_err(|_| "this file is missing from the archive; export it again".to_owned())?;
        let (mut bytes, most) = (Vec::new(), MAX_FILE_BYTES.min(self.room));
        // The sizes that the archive names may be wrong.
        file.take(most + 1).read_to_end(&mut bytes).map_err(|error| format!("this file can't be read: {error}"))?;
        let size = bytes.len() as u64;
        // A file that is refused has cost time too.
        self.room = self.room.saturating_sub(size);
        if size > most {
            let (one, all) = (MAX_FILE_BYTES >> 20, MAX_BYTES >> 20);
            return Err(format!("this file unpacks to more than {one} MiB, or all files together to more than {all}"));
        }
        Ok(bytes)
    }
}

/// Reads a file with questions, which has no name without an archive.
pub(super) fn read(name: &str, bytes: &[u8]) -> Result<Document, Problem> {
    let Decoded { text, doubt } = decode(bytes);
    let mut document = document(name, &text)?;
    document.notes.extend(doubt.map(|doubt| note(name, doubt.line, doubt.message, 0)));
    Ok(document)
}

fn note(file: &str, line: usize, message: String, left_out: usize) -> Note {
    Note { place: Location { file: file.to_owned(), line }, message, left_out }
}

/// Parses a file. If it is broken somewhere, its questions are read one by one.
fn document(name: &str, text: &str) -> Result<Document, Problem> {
    let problem = match xml::parse(text) {
        Ok(root) => return Ok(Document { name: name.to_owned(), root, notes: Vec::new() }),
        Err(problem) => problem,
    };
    let (mut root, mut notes) = (Element { name: "questestinterop".into(), ..Element::default() }, Vec::new());
    let (mut rest, mut line, mut elements) = (text, 1, 0);
    while let Some(start) = find_item(rest) {
        line += crate::newlines(&rest.as_bytes()[..start]);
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
        line += crate::newlines(&rest.as_bytes()[..end]);
        rest = &rest[end..];
    }
    if root.children.is_empty() { Err(problem) } else { Ok(Document { name: name.to_owned(), root, notes }) }
}

/// Returns the position of the next `item` tag.
fn find_item(text: &str) -> Option<usize> {
    let mut tags = text.match_indices("<item");
    tags.find(|(at, tag)| text[at + tag.len()..].starts_with([' ', '>', '\n'])).map(|(at, _)| at)
}
