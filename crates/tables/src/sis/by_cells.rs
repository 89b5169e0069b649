//! Recognises the columns that identify people by their cells, so that the language of a header doesn't matter.
//!
//! A column of addresses or usernames can also name somebody else, such as a grader or a partner. So it only counts if it
//! agrees with what the rest of each row says, and columns that contradict each other are reported.

use std::collections::BTreeMap;
use std::ptr;

use crate::spreadsheet::{Line, fold, unescape_formula};

use crate::sis::columns::Column;
use crate::sis::grades::{Eligibility, Student, StudentIndex};
use crate::sis::translations;

/// A column may name another student than the rest of its row once for every so many rows in which it names the same.
const AGREEMENTS_PER_MISTAKE: usize = 4;

/// The number of leading rows that are searched for the header, since title rows may precede it.
const HEADER_SEARCH_ROWS: usize = 30;

/// The starts of words with which a header names somebody else than the row's own student.
#[rustfmt::skip]
const OTHER_PEOPLE: [&str; 16] = [
    "adviser", "advisor", "assessor", "emergency", "grader", "guardian", "instructor", "marker", "mentor", "parent",
    "partner", "reviewer", "supervisor", "teacher", "teammate", "tutor",
];

/// The field of an account that a column holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum IdKind {
    Address,
    SisId,
    Username,
}

impl IdKind {
    /// Returns the student's id of this kind, which may be empty.
    pub(crate) fn of(self, student: &Student) -> &str {
        match self {
            Self::Address if student.email.is_empty() && is_address(&student.username) => &student.username,
            Self::Address => &student.email,
            Self::SisId => &student.sis_id,
            Self::Username => &student.username,
        }
    }
}

/// A column whose cells identify students.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct IdColumn {
    pub kind: IdKind,
    /// True if neither the header nor the rest of any row confirms that the column is about the row's own student.
    pub is_guess: bool,
}

/// The columns that identify students, by position.
pub(crate) type IdColumns = BTreeMap<usize, IdColumn>;

/// The titles of two columns that could each say who a row is about, but name different people.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("names different people in the columns `{0}` and `{1}`")]
pub(crate) struct Contradiction(String, String);

/// Returns true if a cell holds one email address and nothing else.
pub(crate) fn is_address(cell: &str) -> bool {
    let Some((local, domain)) = cell.split_once('@') else { return false };
    let is_separator = |c: char| c.is_whitespace() || "<>(),;:/".contains(c);
    !local.is_empty() && domain.contains('.') && !domain.contains('@') && !cell.contains(is_separator)
}

/// Returns true if most of a column's filled cells are email addresses.
pub(crate) fn holds_addresses(rows: &[Line], at: usize) -> bool {
    2 * filled(rows, at).filter(|cell| is_address(cell)).count() > filled(rows, at).count()
}

/// Returns the index of the header. `rank` returns how many columns a row names in any language, and how many in English.
pub(crate) fn header_row(lines: &[Line], rank: impl Fn(&Line) -> (usize, usize)) -> usize {
    let rows = lines.iter().take(HEADER_SEARCH_ROWS).map(rank).enumerate();
    let best = rows.reduce(|best, row| if row.1 > best.1 { row } else { best });
    best.filter(|(_, (known, _))| *known > 0).map_or_else(|| first_full_row(lines), |(at, _)| at)
}

/// Returns the index of the first row in which most cells are filled. It is the header if no title is known.
fn first_full_row(lines: &[Line]) -> usize {
    let widest = lines.iter().map(|line| line.cells.len()).max().unwrap_or(0);
    let is_full = |line: &Line| 2 * line.cells.iter().filter(|cell| !cell.is_empty()).count() > widest;
    lines.iter().position(is_full).unwrap_or(0)
}

/// Finds the column of email addresses among `candidates`, in a list of people who may have no account yet.
pub(crate) fn address_column(
    titles: &[String],
    rows: &[Line],
    candidates: impl Iterator<Item = usize>,
) -> Result<Option<usize>, Contradiction> {
    let own = candidates.filter(|at| !names_other_person(&titles[*at]));
    let mut columns = own.filter(|at| is_mostly_filled(rows, *at) && holds_addresses(rows, *at));
    let Some(first) = columns.next() else { return Ok(None) };

    // Usernames are often addresses too.
    let differs = |at: &usize| rows.iter().any(|row| !row.cell(*at).eq_ignore_ascii_case(row.cell(first)));
    match columns.find(differs) {
        Some(other) => Err(Contradiction(titles[first].clone(), titles[other].clone())),
        None => Ok(Some(first)),
    }
}

/// Finds the columns among `candidates` that hold the addresses, ids or usernames of the rows' students.
///
/// `own` are the columns whose header says that they identify a row's student. `known` has an entry for each row: the
/// members whom those columns may mean.
pub(crate) fn id_columns(
    titles: &[String],
    rows: &[Line],
    candidates: impl Iterator<Item = usize>,
    own: &[usize],
    known: &[Vec<&Student>],
    students: &StudentIndex<'_>,
) -> Result<IdColumns, Contradiction> {
    let labelled = labelled_columns(titles);
    let mut columns = IdColumns::new();
    let mut first: Option<(usize, Vec<Vec<&Student>>)> = None;
    for at in candidates {
        let named: Vec<Vec<&Student>> = rows.iter().map(|row| students.with_id(row.cell(at), None)).collect();
        let is_labelled = labelled.contains(&at);
        let Some(kind) = kind_of(rows, at, &named, is_labelled) else { continue };

        let agreement = Agreement::between(&named, known);
        let is_guess = !is_labelled && agreement.same == 0;
        if (!is_labelled && !agreement.holds()) || (is_guess && !is_mostly_filled(rows, at)) {
            continue;
        }

        // That no id or name is known doesn't make a row its reviewer's.
        if is_guess && first.is_none() && (names_other_person(&titles[at]) || is_about_others(rows, own, &named)) {
            continue;
        }

        if let Some((other, by_other)) = &first
            && !Agreement::between(&named, by_other).holds()
        {
            return Err(Contradiction(titles[*other].clone(), titles[at].clone()));
        }
        first.get_or_insert((at, named));
        columns.insert(at, IdColumn { kind, is_guess });
    }
    Ok(columns)
}

/// Returns true if, in most rows, the columns `own` can't describe the member whom another column has `named`.
fn is_about_others(rows: &[Line], own: &[usize], named: &[Vec<&Student>]) -> bool {
    let mut agreement = Agreement::default();
    for (row, members) in rows.iter().zip(named) {
        let cells: Vec<&str> = own.iter().map(|at| row.cell(*at)).filter(|cell| !cell.is_empty()).collect();
        if cells.is_empty() || members.is_empty() {
            continue;
        }

        if cells.iter().any(|cell| members.iter().any(|member| may_describe(cell, member))) {
            agreement.same += 1;
        } else {
            agreement.different += 1;
        }
    }
    agreement.different > agreement.same
}

/// Returns true if a cell that identifies nobody shares a word with the member's name, or may be what their account lacks.
fn may_describe(cell: &str, member: &Student) -> bool {
    // An account that was made from a list of addresses may have no username or name of its own.
    if is_address(&member.username) {
        return true;
    }
    if is_address(cell) {
        return member.email.is_empty();
    }
    if member.sis_id.is_empty() && cell.contains(|c: char| c.is_ascii_digit()) {
        return true;
    }

    let name = fold(&member.name);
    fold(cell).split(' ').any(|word| name.split(' ').any(|own| own == word))
}

fn names_other_person(title: &str) -> bool {
    fold(title).split(' ').any(|word| OTHER_PEOPLE.iter().any(|other| word.starts_with(other)))
}

/// Returns the positions of the columns whose header says, in another language, that they identify people.
pub(crate) fn labelled_columns(titles: &[String]) -> Vec<usize> {
    let header: Vec<String> = titles.iter().map(|title| fold(title)).collect();
    let identifies = |column: &Column| matches!(column, Column::User | Column::Login | Column::Email);
    translations::find(&header).into_iter().filter(|(column, _)| identifies(column)).map(|(_, at)| at).collect()
}

/// Returns what a column holds, or `None` if it doesn't identify students. `named` has the members that each cell names.
///
/// One known address is enough, because a file may cover more than this course. Other cells, such as numbers, can equal
/// an id by chance.
fn kind_of(rows: &[Line], at: usize, named: &[Vec<&Student>], is_labelled: bool) -> Option<IdKind> {
    if !named.iter().flatten().any(|member| member.eligibility == Eligibility::Graded) {
        return None;
    }
    if holds_addresses(rows, at) {
        return Some(IdKind::Address);
    }

    let matches = named.iter().filter(|members| !members.is_empty()).count();
    if !is_labelled && 2 * matches <= filled(rows, at).count() {
        return None;
    }

    let is_username = |(row, members): &(&Line, &Vec<&Student>)| {
        members.iter().any(|member| member.username.eq_ignore_ascii_case(row.cell(at)))
    };
    let usernames = rows.iter().zip(named).filter(is_username).count();
    Some(if usernames == matches { IdKind::Username } else { IdKind::SisId })
}

fn filled(rows: &[Line], at: usize) -> impl Iterator<Item = &str> {
    rows.iter().map(move |row| unescape_formula(row.cell(at))).filter(|cell| !cell.is_empty())
}

fn is_mostly_filled(rows: &[Line], at: usize) -> bool {
    2 * filled(rows, at).count() >= rows.len()
}

/// The numbers of rows in which two ways to identify students give the same student, and different ones.
#[derive(Default)]
struct Agreement {
    same: usize,
    different: usize,
}

impl Agreement {
    fn between(one: &[Vec<&Student>], other: &[Vec<&Student>]) -> Self {
        let mut agreement = Self::default();
        for (one, other) in one.iter().zip(other).filter(|(one, other)| !one.is_empty() && !other.is_empty()) {
            if one.iter().any(|student| other.iter().any(|it| ptr::eq(*it, *student))) {
                agreement.same += 1;
            } else {
                agreement.different += 1;
            }
        }
        agreement
    }

    fn holds(&self) -> bool {
        self.same >= AGREEMENTS_PER_MISTAKE * self.different
    }
}
