//! Reads the files of an import, and reports what becomes of their rows.

use std::collections::BTreeMap;
use std::path::Path;

use lectern_client::{BadRow, Code, Reason};
use lectern_frontend::features::json;
use lectern_frontend::session::{Error, Result, Session, input};
use lectern_frontend::text;
use lectern_proto::v1::{self, ImportAction};
use lectern_tables::sis::{File, FileError, Note, Student};
use serde_json::{Map, Value, json};

use super::import::{Counts, NOTE};

/// The totals that a summary names only if they aren't 0.
const RARE_TOTALS: [&str; 2] = ["removed", "deactivated"];

/// Reads a file to import, and keeps its file name for use in messages.
pub fn read_file(path: &Path) -> Result<File> {
    Ok(File { name: display_name(path), bytes: input::read_bytes(path)? })
}

/// Returns the name by which messages refer to a file.
pub fn display_name(path: &Path) -> String {
    let name = path.file_name().filter(|name| *name != "-");
    name.map_or_else(|| "the file".into(), |name| name.to_string_lossy().into_owned())
}

/// Returns the `BAD_ROWS` error for a file that isn't the expected kind of table.
#[allow(clippy::needless_pass_by_value, reason = "`map_err` passes the error by value")]
pub fn bad_file(refused: FileError) -> Error {
    Error::refused(Code::InvalidArgument, Reason::BadRows, refused.to_string())
}

pub fn bad_rows(rows: Vec<BadRow>) -> Error {
    let message = format!("nothing was imported: {}", text::count(rows.len(), "problem", "problems"));
    let (code, reason, metadata) = (Code::InvalidArgument, Reason::BadRows.as_str().to_owned(), BTreeMap::new());
    Error::Refused { code, reason, message, metadata, rows }
}

/// Converts a note into a `BadRow` with the note's file, line and message.
pub fn bad_row(note: &Note) -> BadRow {
    let line = if note.line == 0 { String::new() } else { format!(", line {}", note.line) };
    let subject = if note.subject.is_empty() { String::new() } else { format!(" ({})", note.subject) };
    BadRow { location: format!("{}{line}{subject}", note.file), message: note.message.clone() }
}

/// Returns true if the import may skip rows. Fails if `all_or_nothing` is set and `notes` already reports skipped rows.
pub fn require_all(notes: &[Note], all_or_nothing: bool) -> Result<bool> {
    let bad: Vec<BadRow> = notes.iter().filter(|note| note.left_out).map(bad_row).collect();
    if all_or_nothing && !bad.is_empty() { Err(bad_rows(bad)) } else { Ok(!all_or_nothing) }
}

/// Fails if the server rejected every row of a non-empty import.
pub fn require_some(rows: &[v1::ImportRow]) -> Result<()> {
    if rows.is_empty() || !rows.iter().all(is_refused) {
        Ok(())
    } else {
        Err(bad_rows(rows.iter().map(refused_row).collect()))
    }
}

pub fn is_refused(row: &v1::ImportRow) -> bool {
    row.action() == ImportAction::Refused
}

pub fn refused_row(row: &v1::ImportRow) -> BadRow {
    BadRow { location: format!("line {} ({})", row.line, row.subject), message: row.message.clone() }
}

/// Returns the totals that a summary names.
pub fn counts(totals: &[(&'static str, u32)]) -> Counts {
    let shown = totals.iter().filter(|(name, count)| *count > 0 || !RARE_TOTALS.contains(name));
    shown.map(|(name, count)| (*count, *name)).collect()
}

/// Appends the notes about the files to a preview's rows.
pub fn with_notes(mut rows: Vec<v1::ImportRow>, notes: &[Note]) -> Vec<v1::ImportRow> {
    rows.extend(notes.iter().map(|note| {
        let action = if note.left_out { ImportAction::Refused.into() } else { NOTE };
        let subject = if note.subject.is_empty() { note.file.clone() } else { note.subject.clone() };
        v1::ImportRow { line: note.line, action, subject, message: note.message.clone() }
    }));
    rows
}

/// Prints the result or preview of an import: its rows, the notes about its files, and the totals.
pub fn show_import(
    rows: &[v1::ImportRow],
    totals: &[(&'static str, u32)],
    notes: &[Note],
    preview: bool,
    session: &Session,
) -> Result<()> {
    let mut value = Map::new();
    value.insert("preview".into(), preview.into());
    value.extend(totals.iter().map(|(name, count)| ((*name).to_owned(), Value::from(*count))));
    value.insert("rows".into(), rows.iter().map(json::import_row).collect());
    value.insert("notes".into(), notes_to_json(notes));
    session.show(Value::Object(value), || {
        let lines = rows.iter().map(|row| {
            let action = json::enum_name(row.action().as_str_name(), "IMPORT_ACTION");
            vec![row.line.to_string(), action, row.subject.clone(), row.message.clone()]
        });
        let table = text::table(&["line", "action", "who", ""], lines, "The files contain no rows.");
        let refused = rows.iter().filter(|row| row.action() == v1::ImportAction::Refused).count();
        let refused = Some((u32::try_from(refused).unwrap_or(u32::MAX), "refused")).filter(|(count, _)| *count > 0);
        let sums = counts(totals).into_iter().chain(refused).map(|(count, name)| format!("{count} {name}"));
        let head = if preview { "Nothing was changed. Preview" } else { "Done" };
        format!("{table}\n\n{}{head}: {}.", format_notes(notes), sums.collect::<Vec<_>>().join(", "))
    })
}

pub fn notes_to_json(notes: &[Note]) -> Value {
    let note = |note: &Note| {
        json!({
            "file": note.file, "line": note.line, "subject": note.subject, "message": note.message, "left_out": note.left_out,
        })
    };
    notes.iter().map(note).collect()
}

/// Formats the notes about imported files as text, listing skipped rows first.
pub fn format_notes(notes: &[Note]) -> String {
    let format_group = |left_out: bool, head: &str| {
        let lines = notes.iter().filter(|note| note.left_out == left_out).map(|note| {
            let BadRow { location, message } = bad_row(note);
            format!("  {}: {}\n", text::clean(&location), text::clean(&message))
        });
        let lines: String = lines.collect();
        if lines.is_empty() { lines } else { format!("{head}\n{lines}\n") }
    };
    format_group(true, "Left out:") + &format_group(false, "Please note:")
}

/// Returns a member in the form that the rows of a file are matched against.
pub fn to_student(member: v1::Enrollment) -> Student {
    let person = member.person.unwrap_or_default();
    Student {
        user_id: person.user_id,
        username: person.username,
        name: person.name,
        sis_id: member.sis_user_id,
        email: member.email,
        ..Student::default()
    }
}
