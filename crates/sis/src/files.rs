//! Files that were handed over, and what is to be said of them.

use std::collections::BTreeSet;
use std::io::{Cursor, Read as _};

use lectern_table::{Csv, Doubt, Lines, check_size};
use zip::ZipArchive;

/// Bytes that the tables in one zip file may unpack to.
const UNPACKED: u64 = 64 << 20;
/// The maximum number of files in a zip file.
const MEMBERS: usize = 1000;

/// A file by its name in messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct File {
    /// Such as `enrollments.csv`.
    pub name: String,
    /// Its content.
    pub bytes: Vec<u8>,
}

/// Why nothing of a file can be used.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{file} {problem}")]
pub struct Refused {
    /// Its name.
    pub file: String,
    /// The rest of the sentence.
    pub problem: String,
}

/// Notes on a file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Note {
    /// The file's name.
    pub file: String,
    /// The line; 0 for the whole file.
    pub line: u64,
    /// Whom or what the line is about, as the file calls it.
    pub subject: String,
    /// In words.
    pub message: String,
    /// Something that was meant is not done.
    pub left_out: bool,
}

/// Remarks about one file.
pub(crate) struct Notes<'a> {
    pub file: &'a str,
    pub notes: Vec<Note>,
    /// The messages of [`Notes::once`].
    seen: BTreeSet<String>,
}

impl<'a> Notes<'a> {
    pub(crate) fn new(file: &'a str) -> Self {
        Self { file, notes: Vec::new(), seen: BTreeSet::new() }
    }

    fn add(&mut self, line: u64, subject: &str, message: String, left_out: bool) {
        self.notes.push(Note { file: self.file.into(), line, subject: subject.into(), message, left_out });
    }

    /// Something that was meant cannot be done.
    pub(crate) fn left_out(&mut self, line: u64, subject: &str, message: impl Into<String>) {
        self.add(line, subject, message.into(), true);
    }

    /// Something is done in a way that should be known. Said once, of the first line.
    pub(crate) fn once(&mut self, line: u64, message: &str) {
        if self.seen.insert(message.into()) {
            self.add(line, "", message.into(), false);
        }
    }
}

/// The rows of a file that is a table.
pub(crate) struct Sheet {
    pub name: String,
    pub delimiter: u8,
    pub lines: Lines,
    doubt: Option<Doubt>,
}

impl Sheet {
    pub(crate) fn open(file: &File) -> Result<Self, Refused> {
        let refused =
            |problem: lectern_table::Problem| Refused { file: file.name.clone(), problem: problem.to_string() };
        let csv = Csv::open(&file.bytes).map_err(refused)?;
        let lines = csv.clean_lines().map_err(refused)?;
        Ok(Self { name: file.name.clone(), delimiter: csv.delimiter(), lines, doubt: csv.doubt().cloned() })
    }

    /// Remarks about it, beginning with letters that may be wrong.
    pub(crate) fn notes(&self) -> Notes<'_> {
        let mut notes = Notes::new(&self.name);
        if let Some(Doubt { line, message }) = &self.doubt {
            notes.once(*line as u64, message);
        }
        notes
    }
}

/// The files, with those in zip files in their place.
pub(crate) fn unpacked(files: &[File]) -> Result<Vec<File>, Refused> {
    let mut all = Vec::new();
    for file in files {
        let refused = |problem: String| Refused { file: file.name.clone(), problem };
        let is_packed = file.bytes.starts_with(b"PK\x03\x04");
        let archive = is_packed.then(|| ZipArchive::new(Cursor::new(&*file.bytes)).ok()).flatten();
        if archive.as_ref().is_some_and(|archive| archive.len() > MEMBERS) {
            return Err(refused(format!("has more than {MEMBERS} files; pack only the tables")));
        }
        // Workbooks are zip files, too, and are refused by their name.
        let Some(members) = archive.and_then(members).filter(|members| !members.is_empty()) else {
            all.push(file.clone());
            continue;
        };
        if members.iter().map(|member| member.bytes.len() as u64).sum::<u64>() > UNPACKED {
            return Err(refused(format!("unpacks to more than {} MiB; split it into smaller files", UNPACKED >> 20)));
        }
        check_size(members.iter().map(|member| &*member.bytes)).map_err(|problem| refused(problem.to_string()))?;
        all.extend(members);
    }
    Ok(all)
}

/// The tables in a zip file; none where it cannot be read. Reads at most one byte more than [`UNPACKED`].
fn members(mut archive: ZipArchive<Cursor<&[u8]>>) -> Option<Vec<File>> {
    let (mut members, mut room) = (Vec::new(), UNPACKED + 1);
    for at in 0..archive.len() {
        let member = archive.by_index(at).ok()?;
        let path = member.name().ok()?.replace('\\', "/");
        let name = path.rsplit('/').next().unwrap_or_default().to_owned();
        let is_table = [".csv", ".txt", ".tsv"].iter().any(|end| name.to_lowercase().ends_with(end));
        // Macs put a file of their own beside each.
        if !is_table || name.starts_with('.') || path.starts_with("__MACOSX/") {
            continue;
        }
        let mut bytes = Vec::new();
        member.take(room).read_to_end(&mut bytes).ok()?;
        room -= bytes.len() as u64;
        members.push(File { name, bytes });
    }
    Some(members)
}
