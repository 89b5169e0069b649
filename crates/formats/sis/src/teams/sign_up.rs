//! Reads the sheets on which students sign up: a row for each student or for each team, with whatever they typed to name
//! themselves.

use std::collections::BTreeMap;

use lectern_spreadsheet::{Line, unescape_formula};

use super::Membership;
use super::member_columns::{Content, Member};
use crate::columns::{Column, Columns};
use crate::files::Notes;
use crate::grades::{Student, StudentIndex};
use crate::unread::{describe_unread, unread_columns};

/// What separates the people in one cell.
const SEPARATORS: [char; 5] = [',', ';', '\n', '&', '/'];
/// What students type if they have no partner.
const NOBODY: [&str; 4] = ["", "-", "none", "n/a"];

/// Reads the members that each row lists. Adds a note for each entry that names no student, or one who has a team already.
///
/// A row with a student's id in the columns `ids` decides their team, even if another row names them as a partner.
pub(super) fn read(
    columns: &Columns,
    members: &[Member],
    ids: &[usize],
    lines: &[Line],
    students: &StudentIndex<'_>,
    notes: &mut Notes<'_>,
) -> Vec<Membership> {
    let own_rows = own_rows(members, ids, lines, students);
    let mut memberships: Vec<Membership> = Vec::new();
    let mut by_username: BTreeMap<&str, usize> = BTreeMap::new();
    for line in lines {
        let team = columns.cell(line, Column::Team);
        let found: Vec<_> = members.iter().flat_map(|member| match_or_note(member, line, students, notes)).collect();
        for (entry, student) in found {
            if let Some(rows) = own_rows.get(&*student.username)
                && rows.iter().all(|row| columns.cell(row, Column::Team).to_lowercase() != team.to_lowercase())
            {
                let remark = format!("has their own row, on line {}, and joins that team", rows[0].line);
                notes.add_remark(line.line, &entry, remark);
                continue;
            }

            // Each member of a team may have filled in the form.
            if let Some(earlier) = by_username.get(&*student.username).map(|at| &memberships[*at]) {
                if earlier.team.to_lowercase() != team.to_lowercase() {
                    let problem = format!("is also in {}, on line {}, and stays there", earlier.team, earlier.line);
                    notes.add_skipped(line.line, &entry, problem);
                }
                continue;
            }

            by_username.insert(&student.username, memberships.len());
            let login = student.username.clone();
            memberships.push(Membership { line: line.line, team: team.to_owned(), user_id: String::new(), login });
        }
    }

    let is_about_member = |at| members.iter().flatten().any(|(column, _)| *column == at);
    let is_read = |at| columns.position(Column::Team) == Some(at) || is_about_member(at);
    if let Some(message) = describe_unread(&unread_columns(&columns.titles, lines, is_read)) {
        notes.add_once(0, &message);
    }
    memberships
}

/// Returns, by username, the rows that name a student in the columns `ids`.
fn own_rows<'a, 'b>(
    members: &[Member],
    ids: &[usize],
    lines: &'b [Line],
    students: &StudentIndex<'a>,
) -> BTreeMap<&'a str, Vec<&'b Line>> {
    let mut rows: BTreeMap<&str, Vec<&Line>> = BTreeMap::new();
    for member in members.iter().filter(|member| member.iter().any(|(at, _)| ids.contains(at))) {
        for line in lines {
            for student in identify(member, line, students).into_iter().filter_map(|(_, found)| found.ok()) {
                rows.entry(student.username.as_str()).or_default().push(line);
            }
        }
    }
    rows
}

/// What a student typed, and who that is.
type Entry<'a> = (String, Result<&'a Student, String>);

/// Returns true if a row names a student in this member's columns.
pub(super) fn names_student(member: &Member, line: &Line, students: &StudentIndex<'_>) -> bool {
    identify(member, line, students).iter().any(|(_, found)| found.is_ok())
}

/// Returns the students in one member's columns, and adds a note for every entry that matches nobody.
fn match_or_note<'a>(
    member: &Member,
    line: &Line,
    students: &StudentIndex<'a>,
    notes: &mut Notes<'_>,
) -> Vec<(String, &'a Student)> {
    let entries = identify(member, line, students);
    let first_match = entries.iter().find_map(|(_, found)| found.as_ref().ok().copied());

    let mut matched = Vec::new();
    for (entry, found) in entries {
        match (found, first_match) {
            (Ok(student), _) => matched.push((entry, student)),
            // Students spell their names in many ways, so one match among the member's cells is enough.
            (Err(_), Some(student)) if member.iter().all(|(_, content)| *content != Content::List) => {
                notes.add_remark(
                    line.line,
                    &entry,
                    format!("was not recognised, and is taken to mean {}", student.username),
                );
            }
            (Err(problem), _) => notes.add_skipped(line.line, &entry, problem),
        }
    }
    matched
}

/// Finds the people that a row names in one member's columns.
fn identify<'a>(member: &Member, line: &Line, students: &StudentIndex<'a>) -> Vec<Entry<'a>> {
    let cell = |at: usize| unescape_formula(line.cell(at)).trim();
    let mut entries = Vec::new();
    let mut name_parts = Vec::new();
    for (at, content) in member {
        match (cell(*at), content) {
            (text, _) if NOBODY.iter().any(|word| text.eq_ignore_ascii_case(word)) => {}
            (text, Content::List) => return read_list(text, students),
            (text, Content::NamePart) => name_parts.push(text),
            (text, Content::Name) if !text.contains('@') => entries.push((text.to_owned(), students.with_name(text))),
            (text, _) => entries.extend(read_person(text, students)),
        }
    }
    if !name_parts.is_empty() {
        let name = name_parts.join(" ");
        entries.push((name.clone(), students.with_name(&name)));
    }
    entries
}

fn read_list<'a>(cell: &str, students: &StudentIndex<'a>) -> Vec<Entry<'a>> {
    // The comma in `Lovelace, Ada` separates nobody.
    if let Ok(student) = students.with_name(cell) {
        return vec![(cell.to_owned(), Ok(student))];
    }

    let parts = cell.split(SEPARATORS).flat_map(|part| part.split(" and ")).map(str::trim);
    parts.filter(|part| !part.is_empty()).flat_map(|part| read_person(part, students)).collect()
}

/// Looks up the email addresses in a text such as `Ada <ada@example.org>`, or else the text itself.
fn read_person<'a>(text: &str, students: &StudentIndex<'a>) -> Vec<Entry<'a>> {
    let words = text.split(|c: char| c.is_whitespace() || "<>(),;".contains(c));
    let mut identifiers: Vec<&str> = words.filter(|word| word.contains('@')).collect();
    if identifiers.is_empty() {
        identifiers.push(text);
    }

    identifiers.into_iter().map(|it| (it.to_owned(), students.with_id_or_name(it))).collect()
}
