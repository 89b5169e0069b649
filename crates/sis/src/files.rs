//! Input files, zip extraction, and the notes and errors that an import reports.

use std::collections::BTreeSet;
use std::io::{Cursor, Read as _};

use lectern_table::{Csv, EncodingWarning, Lines, check_size};
use zip::ZipArchive;

/// The limit on the total unpacked size of the tables in one zip file.
const MAX_UNPACKED_BYTES: u64 = 64 << 20;
/// The maximum number of files in a zip file.
const MAX_ZIP_ENTRIES: usize = 1000;

/// A file to import.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct File {
    /// The name to use in messages, such as `enrollments.csv`.
    pub name: String,
    /// The file's contents.
    pub bytes: Vec<u8>,
}

/// An error that makes a whole file unusable.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{file} {problem}")]
pub struct FileError {
    /// The file's name.
    pub file: String,
    /// The problem, phrased to follow the file name, such as "is empty".
    pub problem: String,
}

/// A warning or remark about an imported file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Note {
    /// The file's name.
    pub file: String,
    /// The line number, or 0 if the note applies to the whole file.
    pub line: u64,
    /// The person or column that the note is about, as named in the file.
    pub subject: String,
    /// The message for the user.
    pub message: String,
    /// True if some of the file's data was not imported.
    pub left_out: bool,
}

/// Collects the notes for one file.
#[expect(clippy::struct_field_names, reason = "`notes` is the name that the importers' results use")]
pub(crate) struct Notes<'a> {
    pub file: &'a str,
    pub notes: Vec<Note>,
    /// The messages that [`Notes::add_once`] has already recorded.
    seen: BTreeSet<String>,
}

impl<'a> Notes<'a> {
    pub(crate) fn new(file: &'a str) -> Self {
        Self { file, notes: Vec::new(), seen: BTreeSet::new() }
    }

    fn add(&mut self, line: u64, subject: &str, message: String, left_out: bool) {
        self.notes.push(Note { file: self.file.into(), line, subject: subject.into(), message, left_out });
    }

    /// Records that a row, column or cell was not imported.
    pub(crate) fn add_skipped(&mut self, line: u64, subject: &str, message: impl Into<String>) {
        self.add(line, subject, message.into(), true);
    }

    /// Records an informational note, unless the same message was already recorded.
    pub(crate) fn add_once(&mut self, line: u64, message: &str) {
        if self.seen.insert(message.into()) {
            self.add(line, "", message.into(), false);
        }
    }
}

/// A parsed CSV file.
pub(crate) struct Sheet {
    pub name: String,
    pub delimiter: u8,
    pub lines: Lines,
    encoding_warning: Option<EncodingWarning>,
}

impl Sheet {
    pub(crate) fn open(file: &File) -> Result<Self, FileError> {
        let refused =
            |problem: lectern_table::CsvError| FileError { file: file.name.clone(), problem: problem.to_string() };
        let csv = Csv::open(&file.bytes).map_err(refused)?;
        let lines = csv.clean_lines().map_err(refused)?;
        Ok(Self {
            name: file.name.clone(),
            delimiter: csv.delimiter(),
            lines,
            encoding_warning: csv.encoding_warning().cloned(),
        })
    }

    /// Creates the list of notes for this file. The list starts with a warning if the file's characters may have been
    /// decoded incorrectly.
    pub(crate) fn notes(&self) -> Notes<'_> {
        let mut notes = Notes::new(&self.name);
        if let Some(EncodingWarning { line, message }) = &self.encoding_warning {
            notes.add_once(*line as u64, message);
        }
        notes
    }
}

/// Returns `files` with each zip file replaced by the tables that it contains.
pub(crate) fn expand_zips(files: &[File]) -> Result<Vec<File>, FileError> {
    let mut all = Vec::new();
    for file in files {
        let refused = |problem: String| FileError { file: file.name.clone(), problem };
        let is_zip = file.bytes.starts_with(b"PK\x03\x04");
        let archive = is_zip.then(|| ZipArchive::new(Cursor::new(&*file.bytes)).ok()).flatten();
        if archive.as_ref().is_some_and(|archive| archive.len() > MAX_ZIP_ENTRIES) {
            return Err(refused(format!("has more than {MAX_ZIP_ENTRIES} files; pack only the tables")));
        }
        // Spreadsheet workbooks are zip files too. Don't unpack them: a workbook is rejected later, and that error
        // should show the workbook's own file name.
        let Some(members) = archive.and_then(extract_tables).filter(|members| !members.is_empty()) else {
            all.push(file.clone());
            continue;
        };
        if members.iter().map(|member| member.bytes.len() as u64).sum::<u64>() > MAX_UNPACKED_BYTES {
            return Err(refused(format!(
                "unpacks to more than {} MiB; split it into smaller files",
                MAX_UNPACKED_BYTES >> 20
            )));
        }
        check_size(members.iter().map(|member| &*member.bytes)).map_err(|problem| refused(problem.to_string()))?;
        all.extend(members);
    }
    Ok(all)
}

/// Returns the tables in a zip file, or `None` if it can't be read. Unpacks at most [`MAX_UNPACKED_BYTES`] plus one
/// byte.
fn extract_tables(mut archive: ZipArchive<Cursor<&[u8]>>) -> Option<Vec<File>> {
    let (mut members, mut room) = (Vec::new(), MAX_UNPACKED_BYTES + 1);
    for at in 0..archive.len() {
        let member = archive.by_index(at).ok()?;
        let path = member.name().ok()?.replace('\\', "/");
        let name = path.rsplit('/').next().unwrap_or_default().to_owned();
        let is_table = [".csv", ".txt", ".tsv"].iter().any(|end| name.to_lowercase().ends_with(end));
        // macOS adds a hidden metadata file for each file in the archive.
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
