//! Imports teams from Canvas's group files and similar lists.

use lectern_spreadsheet::to_csv_preserving_lines;

use crate::columns::{Column, Columns};
use crate::files::{File, FileError, Note, Sheet};

/// The result of reading a team list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Teams {
    /// The teams as CSV for the server, with the columns `team`, `user_id` and `login_id`.
    pub csv: Vec<u8>,
    /// Warnings and remarks about the file.
    pub notes: Vec<Note>,
}

/// Reads a table of people and their teams.
pub fn read_teams(file: &File) -> Result<Teams, FileError> {
    let sheet = Sheet::open(file)?;
    let mut lines = sheet.lines.clone();
    let columns = Columns::take_header(&sheet.name, &mut lines)?;
    let mut notes = sheet.notes();
    let has_people = columns.has(Column::User) || columns.has(Column::Login);
    if !columns.has(Column::Team) || !has_people {
        let problem = "needs the columns `team` and `login_id` (or `user_id`), such as `Alpha,ada`";
        return Err(FileError { file: sheet.name.clone(), problem: problem.into() });
    }
    let mut rows = Vec::new();
    for line in &lines {
        let cells = [Column::Team, Column::User, Column::Login].map(|column| columns.cell(line, column).to_owned());
        match columns.row_error(line) {
            Some(problem) => notes.add_skipped(line.line, line.cell(0), problem),
            // Canvas also lists people who have no group.
            None if cells[0].is_empty() => notes.add_skipped(line.line, line.cell(0), "has no team"),
            None => rows.push((line.line, cells.to_vec())),
        }
    }
    columns.note_unread(&[Column::Team], &lines, &mut notes);
    Ok(Teams { csv: to_csv_preserving_lines(&["team", "user_id", "login_id"], rows), notes: notes.notes })
}
