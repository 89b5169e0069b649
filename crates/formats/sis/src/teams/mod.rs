//! Imports teams from Canvas's group files, from similar lists, and from sign-up sheets.

mod member_columns;
mod merged_cells;
mod sign_up;
#[cfg(test)]
mod tests;

use lectern_spreadsheet::{Line, to_csv_preserving_lines};

use self::member_columns::Member;
pub use self::merged_cells::EmptyTeam;
use crate::columns::{Column, Columns};
use crate::files::{File, FileError, Note, Notes, Sheet};
use crate::grades::{Course, Student, StudentIndex};

const HEADER: [&str; 3] = ["team", "user_id", "login_id"];

/// The result of reading a team list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Teams {
    /// The teams as CSV for the server, with the columns `team`, `user_id` and `login_id`.
    pub csv: Vec<u8>,
    /// Warnings and remarks about the file.
    pub notes: Vec<Note>,
    /// For each row of `csv`, its line there and its line in the file. They differ if a line lists several members.
    lines: Vec<(u64, u64)>,
}

impl Teams {
    /// Returns the line of the file that a line of `csv` comes from.
    pub fn file_line(&self, csv_line: u64) -> u64 {
        self.lines.binary_search_by_key(&csv_line, |(line, _)| *line).map_or(csv_line, |at| self.lines[at].1)
    }
}

/// One member of one team.
struct Membership {
    /// The line number in the file.
    line: u64,
    team: String,
    user_id: String,
    login: String,
}

/// Reads a table of people and their teams. A sign-up sheet is matched against the members of `course`.
pub fn read_teams(file: &File, course: &Course, empty: EmptyTeam) -> Result<Teams, FileError> {
    let sheet = Sheet::open_where(file, |sheet| {
        Columns::take_header(&sheet.name, &mut sheet.lines.clone()).is_ok_and(|columns| lists_teams(&columns))
    })?;
    let mut lines = sheet.lines.clone();
    let columns = Columns::take_header(&sheet.name, &mut lines)?;
    if !lists_teams(&columns) {
        let problem = "needs a column `team`, and columns for its members, such as `email`, `login_id` or `member 1`";
        return Err(FileError { file: sheet.name.clone(), problem: problem.into() });
    }

    let mut notes = sheet.notes();
    let students = StudentIndex::new(course);
    let ids = id_columns(&columns, &lines, &students);
    let members = member_columns::find(&columns, &ids);
    merged_cells::resolve(&columns, &mut lines, empty, &mut notes);

    lines.retain(|line| is_usable(&columns, line, &mut notes));
    if !ids.is_empty() && !lines.iter().any(|line| is_sign_up(line, &ids, &members, &students)) {
        let memberships = read_by_id(&columns, &lines, &mut notes);
        return Ok(to_teams(memberships, notes.notes));
    }

    let memberships = sign_up::read(&columns, &members, &ids, &lines, &students, &mut notes);
    if memberships.is_empty()
        && let Some(first) = notes.notes.iter().find(|note| note.left_out)
    {
        let problem =
            format!("has nobody to put into a team; on line {}, {} {}", first.line, first.subject, first.message);
        return Err(FileError { file: sheet.name.clone(), problem });
    }
    Ok(to_teams(memberships, notes.notes))
}

/// Returns the positions of the columns with students' ids or usernames. Microsoft Forms numbers its responses in a
/// column `ID`, which is not one of them.
fn id_columns(columns: &Columns, lines: &[Line], students: &StudentIndex<'_>) -> Vec<usize> {
    let is_plain_id = columns.position(Column::User).is_some_and(|at| columns.header[at] == "id");
    let is_anybodys = |line: &Line| students.has(columns.cell(line, Column::User));
    if is_plain_id && !columns.has(Column::Login) && has_members(columns) && !lines.iter().any(is_anybodys) {
        return Vec::new();
    }
    [Column::User, Column::Login].into_iter().filter_map(|column| columns.position(column)).collect()
}

/// Returns true if looking up a row's ids is not enough, because it names a partner or has only an email address in them.
fn is_sign_up(line: &Line, ids: &[usize], members: &[Member], students: &StudentIndex<'_>) -> bool {
    let is_address = |cell: &str| {
        let is_id = |student: &Student| student.username.eq_ignore_ascii_case(cell) || student.sis_id == cell;
        cell.contains('@') && students.with_id_or_name(cell).is_ok_and(|student| !is_id(student))
    };
    let mut partners = members.iter().filter(|member| member.iter().all(|(at, _)| !ids.contains(at)));

    ids.iter().all(|at| is_address(line.cell(*at)))
        || partners.any(|member| sign_up::names_student(member, line, students))
}

fn has_members(columns: &Columns) -> bool {
    !member_columns::find(columns, &[]).is_empty()
}

fn has_ids(columns: &Columns) -> bool {
    columns.has(Column::User) || columns.has(Column::Login)
}

fn lists_teams(columns: &Columns) -> bool {
    columns.has(Column::Team) && (has_ids(columns) || has_members(columns))
}

/// Returns true if a row is well-formed and names a team. Otherwise adds a note.
fn is_usable(columns: &Columns, line: &Line, notes: &mut Notes<'_>) -> bool {
    if let Some(problem) = columns.row_error(line) {
        notes.add_skipped(line.line, line.cell(0), problem);
        return false;
    }

    // Canvas also lists people who have no group.
    if columns.cell(line, Column::Team).is_empty() {
        notes.add_skipped(line.line, first_entry(line), "has no team");
        return false;
    }
    true
}

/// Returns a row's first cell that isn't empty.
fn first_entry(line: &Line) -> &str {
    line.cells.iter().find(|cell| !cell.is_empty()).map_or("", String::as_str)
}

/// Reads one member from each row. The server looks them up.
fn read_by_id(columns: &Columns, lines: &[Line], notes: &mut Notes<'_>) -> Vec<Membership> {
    columns.note_unread(&[Column::Team], lines, notes);

    let membership = |line: &Line| Membership {
        line: line.line,
        team: columns.cell(line, Column::Team).to_owned(),
        user_id: columns.cell(line, Column::User).to_owned(),
        login: columns.cell(line, Column::Login).to_owned(),
    };
    lines.iter().map(membership).collect()
}

fn to_teams(memberships: Vec<Membership>, notes: Vec<Note>) -> Teams {
    let mut rows = Vec::new();
    let mut lines = Vec::new();
    // The header is line 1.
    let mut csv_line = 1;
    for member in memberships {
        csv_line = member.line.max(csv_line + 1);
        lines.push((csv_line, member.line));
        rows.push((csv_line, vec![member.team, member.user_id, member.login]));
    }

    Teams { csv: to_csv_preserving_lines(&HEADER, rows), notes, lines }
}
