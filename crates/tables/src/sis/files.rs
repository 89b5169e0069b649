//! Input files, zip extraction, and the notes and errors that an import reports.

use std::collections::BTreeSet;
use std::io::{Cursor, Read as _};

use crate::spreadsheet::{EncodingWarning, Line, Lines, Table, TableError, check_size, is_workbook};
use zip::ZipArchive;

use crate::sis::columns::Columns;
use crate::sis::unread::{describe_unread, unread_columns};

/// The limit on the total unpacked size of the tables in one zip file.
const MAX_UNPACKED_BYTES: u64 = 64 << 20;
const MAX_ZIP_ENTRIES: usize = 1000;
const MAX_ZIP_WORKBOOKS: usize = 4;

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
#[expect(clippy::struct_field_names, reason = "matches the `notes` field of the import results")]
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

    /// Records why a row that has no mistake was not imported.
    pub(crate) fn add_remark(&mut self, line: u64, subject: &str, message: impl Into<String>) {
        self.add(line, subject, message.into(), false);
    }

    /// Records an informational note, unless the same message was already recorded.
    pub(crate) fn add_once(&mut self, line: u64, message: &str) {
        if self.seen.insert(message.into()) {
            self.add(line, "", message.into(), false);
        }
    }

    /// Names the filled columns for which `is_read` is false.
    pub(crate) fn add_unread(&mut self, titles: &[String], lines: &[Line], is_read: impl Fn(usize) -> bool) {
        if let Some(message) = describe_unread(&unread_columns(titles, lines, is_read)) {
            self.add_once(0, &message);
        }
    }
}

/// A parsed CSV file, or a sheet of a workbook.
pub(crate) struct Sheet {
    pub name: String,
    /// The table as it is in the file.
    pub table: Table,
    /// The cleaned rows.
    pub lines: Lines,
    /// The names of the workbook's other sheets.
    other_sheets: Vec<String>,
}

impl Sheet {
    /// Reads a table of people. In a workbook, picks the first sheet with a column that identifies people.
    pub(crate) fn open(file: &File) -> Result<Self, FileError> {
        Self::open_where(file, |sheet| {
            Columns::take_header(&sheet.name, &mut sheet.lines.clone()).is_ok_and(|columns| columns.identify_people())
        })
    }

    /// Reads a table. In a workbook, picks the first sheet for which `is_usable` is true, or else the first sheet.
    pub(crate) fn open_where(file: &File, is_usable: impl Fn(&Self) -> bool) -> Result<Self, FileError> {
        let refused = |problem: TableError| FileError { file: file.name.clone(), problem: problem.to_string() };
        let mut sheets = Vec::new();
        for table in Table::open_all(&file.bytes).map_err(refused)? {
            let lines = between_his_markers(table.clean_lines().map_err(refused)?);
            sheets.push(Self { name: file.name.clone(), table, lines, other_sheets: Vec::new() });
        }
        let index = match sheets.len() {
            0 => return Err(refused(TableError::Empty)),
            1 => 0,
            _ => sheets.iter().position(is_usable).unwrap_or(0),
        };
        let sheet = sheets.remove(index);
        Ok(Self { other_sheets: sheets.iter().map(|other| other.table.sheet_name.clone()).collect(), ..sheet })
    }

    /// Creates the list of notes for this file. The list starts with a warning if the file's characters may have been
    /// decoded incorrectly, or if other sheets were ignored.
    pub(crate) fn notes(&self) -> Notes<'_> {
        let mut notes = Notes::new(&self.name);
        if let Some(EncodingWarning { line, message }) = self.table.encoding_warning() {
            notes.add_once(*line as u64, message);
        }
        if !self.other_sheets.is_empty() {
            let (read, others) = (&self.table.sheet_name, self.other_sheets.join("`, `"));
            notes.add_once(0, &format!("only the sheet `{read}` was read, not `{others}`"));
        }
        notes
    }
}

/// Returns the rows between the markers `startHISsheet` and `endHISsheet`. HIS, a German campus management system, puts
/// them around the table in its exam sheets. Other tables are returned unchanged.
fn between_his_markers(mut lines: Lines) -> Lines {
    let has = |line: &Line, marker: &str| line.cells.iter().any(|cell| cell.eq_ignore_ascii_case(marker));
    if let Some(start) = lines.iter().position(|line| has(line, "startHISsheet")) {
        lines.drain(..=start);
        lines.truncate(lines.iter().position(|line| has(line, "endHISsheet")).unwrap_or(lines.len()));
    }
    lines
}

/// Returns true for a zip file that is not a workbook.
pub(crate) fn is_zip(file: &File) -> bool {
    file.bytes.starts_with(b"PK\x03\x04") && !is_workbook(&file.bytes)
}

/// Returns `files` with each zip file replaced by the tables that it contains.
pub(crate) fn expand_zips(files: &[File]) -> Result<Vec<File>, FileError> {
    let mut all = Vec::new();
    for file in files {
        let refused = |problem: String| FileError { file: file.name.clone(), problem };
        let archive = is_zip(file).then(|| ZipArchive::new(Cursor::new(&*file.bytes)).ok()).flatten();
        if archive.as_ref().is_some_and(|archive| archive.len() > MAX_ZIP_ENTRIES) {
            return Err(refused(format!("has more than {MAX_ZIP_ENTRIES} files; pack only the tables")));
        }
        let Some(members) = archive.and_then(extract_tables).filter(|members| !members.is_empty()) else {
            all.push(file.clone());
            continue;
        };
        if members.iter().map(|member| member.bytes.len() as u64).sum::<u64>() > MAX_UNPACKED_BYTES {
            let mib = MAX_UNPACKED_BYTES >> 20;
            return Err(refused(format!("unpacks to more than {mib} MiB; split it into smaller files")));
        }
        check_size(members.iter().map(|member| &*member.bytes)).map_err(|problem| refused(problem.to_string()))?;
        // Each workbook has its own size limits, so their number must be limited too.
        if members.iter().filter(|member| is_workbook(&member.bytes)).count() > MAX_ZIP_WORKBOOKS {
            return Err(refused(format!("has more than {MAX_ZIP_WORKBOOKS} workbooks; pack only those to import")));
        }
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
        let is_table =
            [".csv", ".txt", ".tsv", ".xlsx", ".xls", ".ods"].iter().any(|end| name.to_lowercase().ends_with(end));
        if !is_table || name.starts_with('.') || lectern_base::file_kind::is_clutter(&path) {
            continue;
        }
        let mut bytes = Vec::new();
        member.take(room).read_to_end(&mut bytes).ok()?;
        room -= bytes.len() as u64;
        members.push(File { name, bytes });
    }
    Some(members)
}
