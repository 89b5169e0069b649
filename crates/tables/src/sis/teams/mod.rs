//! Imports teams from Canvas's group files, from similar lists, and from sign-up sheets.

mod layout;
mod member_columns;
mod merged_cells;
mod sign_up;
#[cfg(test)]
mod tests;

use crate::spreadsheet::{Line, to_csv_preserving_lines};

use self::layout::Layout;
pub use self::merged_cells::EmptyTeam;
use crate::sis::columns::Column;
use crate::sis::files::{File, FileError, Note, Notes, Sheet};
use crate::sis::grades::{Course, Student, StudentIndex};
use crate::sis::groups;

const HEADER: [&str; 3] = ["team", "user_id", "login_id"];
/// The longest name of a team that the server accepts.
const MAX_TEAM_BYTES: usize = 200;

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
    line: u64,
    team: String,
    user_id: String,
    login: String,
}

/// Reads a table of people and their teams. A sign-up sheet is matched against the members of `course`.
///
/// With a `group_prefix`, a cell may list several groups, and only those whose name starts with the prefix are teams.
pub fn read_teams(file: &File, course: &Course, empty: EmptyTeam, group_prefix: &str) -> Result<Teams, FileError> {
    let students = StudentIndex::new(course);
    let sheet = Sheet::open_where(file, |sheet| Layout::take(sheet, &mut sheet.lines.clone(), &students).is_ok())?;
    let mut lines = sheet.lines.clone();
    let layout = Layout::take(&sheet, &mut lines, &students)?;

    let mut notes = sheet.notes();
    layout.note_guess(&mut notes);
    merged_cells::resolve(&layout, &mut lines, empty, &mut notes);

    let has_teams = lines.iter().any(|line| !line.cell(layout.team).is_empty());
    lines.retain_mut(|line| match settle_team(&layout, line, group_prefix) {
        Ok(()) => true,
        Err(problem) => {
            notes.add_skipped(line.line, layout.subject(line), problem);
            false
        }
    });

    let is_by_id = !layout.ids.is_empty() && !lines.iter().any(|line| is_sign_up(&layout, line, &students));
    let memberships = if is_by_id {
        read_by_id(&layout, &lines, &students, &mut notes)
    } else {
        sign_up::read(&layout, &lines, &students, &mut notes)
    };

    // Canvas exports a list of ids even before there are any groups.
    if memberships.is_empty()
        && (has_teams || !is_by_id)
        && let Some(first) = notes.notes.iter().find(|note| note.left_out)
    {
        let problem =
            format!("has nobody to put into a team; on line {}, {} {}", first.line, first.subject, first.message);
        return Err(FileError { file: sheet.name.clone(), problem });
    }
    Ok(to_teams(memberships, notes.notes))
}

/// Returns true if looking up a row's ids is not enough, because it names a partner or has only an email address in them.
fn is_sign_up(layout: &Layout, line: &Line, students: &StudentIndex<'_>) -> bool {
    let Layout { ids, members, .. } = layout;
    let is_address = |cell: &str| {
        let is_id = |student: &Student| student.username.eq_ignore_ascii_case(cell) || student.sis_id == cell;
        cell.contains('@') && students.with_id_or_name(cell).is_ok_and(|student| !is_id(student))
    };
    let mut partners = members.iter().filter(|member| member.iter().all(|(at, _)| !ids.contains(at)));

    ids.iter().all(|at| is_address(line.cell(*at)))
        || partners.any(|member| sign_up::names_student(member, line, students))
}

/// Leaves the name of one team in a row's team cell. Fails if the row is malformed, or names no single team.
fn settle_team(layout: &Layout, line: &mut Line, group_prefix: &str) -> Result<(), String> {
    if let Some(problem) = layout.columns.row_error(line) {
        return Err(problem);
    }

    let cell = line.cell(layout.team);
    let is_list = layout.columns.group_lists().is_some() || !group_prefix.is_empty();
    let team = if is_list { groups::choose(cell, group_prefix).map_err(|several| several.to_string())? } else { cell };
    match team {
        // Canvas also lists people who have no group.
        _ if cell.is_empty() => Err("has no team".into()),
        _ if groups::is_nothing(cell) => Err(format!("has no team (`{cell}`)")),
        "" => Err(format!("has no group that starts with `{group_prefix}`")),
        _ if team.len() > MAX_TEAM_BYTES => Err(format!("has a team whose name is longer than {MAX_TEAM_BYTES} bytes")),
        _ => {
            line.cells[layout.team] = team.to_owned();
            Ok(())
        }
    }
}

/// Reads one member from each row. The server looks them up.
fn read_by_id(layout: &Layout, lines: &[Line], students: &StudentIndex<'_>, notes: &mut Notes<'_>) -> Vec<Membership> {
    let Layout { columns, ids, recognized, .. } = layout;
    notes.add_unread(&columns.titles, lines, |at| columns.is_read(&[Column::Team], at) || recognized.contains_key(&at));

    let others: Vec<usize> = columns.position(Column::Email).into_iter().chain(recognized.keys().copied()).collect();
    let mut memberships = Vec::new();
    for line in lines {
        let id = |column| columns.position(column).filter(|at| ids.contains(at)).map_or("", |at| line.cell(at));
        // An account that was made from a list of addresses has no id.
        let is_known = ids.iter().any(|at| students.has(line.cell(*at)));
        let (user_id, login) = match only_student(line, &others, students) {
            Some(student) if !is_known => ("", &*student.username),
            _ => (id(Column::User), id(Column::Login)),
        };
        let team = line.cell(layout.team).to_owned();
        memberships.push(Membership { line: line.line, team, user_id: user_id.into(), login: login.into() });
    }
    memberships
}

/// Returns the student whom the first of these cells identifies that fits exactly one.
fn only_student<'a>(line: &Line, columns: &[usize], students: &StudentIndex<'a>) -> Option<&'a Student> {
    columns.iter().find_map(|at| match students.with_id(line.cell(*at), None)[..] {
        [student] => Some(student),
        _ => None,
    })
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
