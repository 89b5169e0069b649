//! Works out which columns of a file of teams name the team, and which its members.

use std::collections::BTreeSet;

use crate::spreadsheet::Line;

use super::member_columns::{self, Content, Member};
use super::sign_up;
use crate::sis::by_cells::{self, IdColumns};
use crate::sis::columns::{Column, Columns, IDENTITY};
use crate::sis::files::{FileError, Notes, Sheet};
use crate::sis::grades::{Student, StudentIndex};

const NEEDS_COLUMNS: &str =
    "needs a column `team`, and columns for its members, such as `email`, `login_id` or `member 1`";

/// The columns of a file of teams.
pub(super) struct Layout {
    pub columns: Columns,
    /// The position of the team's column.
    pub team: usize,
    /// The columns whose header says that they hold students' ids or usernames.
    pub ids: Vec<usize>,
    /// The columns that identify a row's only student, going by their cells. They are part of `members`.
    pub recognized: IdColumns,
    pub members: Vec<Member>,
    /// The recognised cells that named another student than the rest of their row, with their lines.
    disputed: Vec<(u64, String)>,
}

impl Layout {
    /// Finds the columns, and removes the header from `lines`. A sign-up sheet may repeat its headers for each member.
    pub(super) fn take(sheet: &Sheet, lines: &mut Vec<Line>, students: &StudentIndex<'_>) -> Result<Self, FileError> {
        let refused = |problem: String| FileError { file: sheet.name.clone(), problem };
        let columns = Columns::take_header_with_repeats(&sheet.name, lines, &IDENTITY)?;
        let team = columns.position(Column::Team).ok_or_else(|| refused(NEEDS_COLUMNS.into()))?;

        let ids = id_columns(&columns, lines, students);
        let mut members = member_columns::find(&columns, &ids);
        if members.len() > 1 || members.iter().flatten().any(|(_, content)| *content == Content::List) {
            return Ok(Self { columns, team, ids, recognized: IdColumns::new(), members, disputed: Vec::new() });
        }

        // Each row is about one student, whom further columns may identify.
        let mut member = members.pop().unwrap_or_else(|| name_columns(&columns));
        let known: Vec<Vec<&Student>> =
            lines.iter().map(|line| sign_up::named_students(&member, line, students)).collect();
        let own: Vec<usize> = member.iter().map(|(at, _)| *at).collect();
        let taken: BTreeSet<usize> = own.iter().copied().chain([team]).collect();
        let candidates = (0..columns.titles.len()).filter(|at| !taken.contains(at));
        let advice = "name the columns of a team's members `member 1`, `member 2` and so on";
        let recognized = by_cells::id_columns(&columns.titles, lines, candidates, &own, &known, students)
            .map_err(|contradiction| refused(format!("{contradiction}; {advice}")))?;

        let disputed = take_disputed(lines, &recognized, &known, students);
        member.extend(recognized.keys().map(|at| (*at, Content::Person)));
        if member.is_empty() {
            return Err(refused(NEEDS_COLUMNS.into()));
        }
        Ok(Self { columns, team, ids, recognized, members: vec![member], disputed })
    }

    /// Adds a note if nothing but its cells says that a column holds the members, and one for each disputed cell.
    pub(super) fn note_guess(&self, notes: &mut Notes<'_>) {
        for (line, cell) in &self.disputed {
            notes.add_remark(*line, cell, "is another student than the rest of the row names, and was not read");
        }
        if let Some(at) = self.recognized.keys().next()
            && self.recognized.values().all(|column| column.is_guess)
        {
            notes.add_once(0, &format!("the students were recognised by the column `{}`", self.columns.titles[*at]));
        }
    }

    /// Returns the cell by which a note calls a row: the first that identifies a member, or else the first with any text.
    pub(super) fn subject<'a>(&self, line: &'a Line) -> &'a str {
        let people = self.members.iter().flatten().filter(|(_, content)| *content != Content::NamePart);
        let mut cells = people.map(|(at, _)| line.cell(*at)).chain(line.cells.iter().map(String::as_str));
        cells.find(|cell| !cell.is_empty()).unwrap_or_default()
    }
}

/// Empties the recognised cells that name another student than the one who is `known` for their row, and returns them.
/// A row is about one student, so such a cell must not add a second.
fn take_disputed(
    lines: &mut [Line],
    recognized: &IdColumns,
    known: &[Vec<&Student>],
    students: &StudentIndex<'_>,
) -> Vec<(u64, String)> {
    let mut disputed = Vec::new();
    for (line, own) in lines.iter_mut().zip(known).filter(|(_, own)| !own.is_empty()) {
        for &at in recognized.keys() {
            let named = students.with_id(line.cell(at), None);
            let is_own = named.iter().any(|student| own.iter().any(|it| it.user_id == student.user_id));
            if !named.is_empty() && !is_own {
                disputed.push((line.line, std::mem::take(&mut line.cells[at])));
            }
        }
    }
    disputed
}

/// Returns the positions of the columns with students' ids or usernames. Microsoft Forms numbers its responses in a
/// column `ID`, which is not one of them. A translated header only counts if its cells confirm it.
fn id_columns(columns: &Columns, lines: &[Line], students: &StudentIndex<'_>) -> Vec<usize> {
    let position = |column| columns.position(column).filter(|_| !columns.is_translated(column));
    let is_plain_id = position(Column::User).is_some_and(|at| columns.header[at] == "id");
    let is_anybodys = |line: &Line| students.has(columns.cell(line, Column::User));
    let has_members = !member_columns::find(columns, &[]).is_empty();
    if is_plain_id && position(Column::Login).is_none() && has_members && !lines.iter().any(is_anybodys) {
        return Vec::new();
    }
    [Column::User, Column::Login].into_iter().filter_map(position).collect()
}

/// Returns the columns with a student's name, in a file whose headers aren't English.
fn name_columns(columns: &Columns) -> Member {
    let kinds = [
        (Column::FullName, Content::Name),
        (Column::FirstName, Content::NamePart),
        (Column::LastName, Content::NamePart),
    ];
    kinds.into_iter().filter_map(|(column, content)| Some((columns.position(column)?, content))).collect()
}
