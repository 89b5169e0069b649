//! Reads the sheets on which students sign up: a row for each student or for each team, with whatever they typed to name
//! themselves.

use std::collections::{BTreeMap, BTreeSet};

use crate::spreadsheet::{Line, unescape_formula};

use super::Membership;
use super::layout::Layout;
use super::member_columns::{Content, Member};
use crate::sis::files::Notes;
use crate::sis::grades::{Student, StudentIndex};
use crate::sis::groups::is_nothing;

/// What separates the people in one cell.
const SEPARATORS: [char; 5] = [',', ';', '\n', '&', '/'];

/// The names of each student's teams, in lower case.
type TeamsByUsername<'a> = BTreeMap<&'a str, BTreeSet<String>>;

/// Reads the members that each row lists. Adds a note for each entry that names no student, or one who has a team already.
///
/// A row with a student's id in the columns `layout.ids` decides their team, even if another row names them as a partner.
pub(super) fn read(
    layout: &Layout,
    lines: &[Line],
    students: &StudentIndex<'_>,
    notes: &mut Notes<'_>,
) -> Vec<Membership> {
    let own_rows = own_rows(layout, lines, students);
    let identified = identified_students(layout, lines, students);
    let mut memberships: Vec<Membership> = Vec::new();
    let mut by_username: BTreeMap<&str, usize> = BTreeMap::new();
    for line in lines {
        let team = line.cell(layout.team);
        let team_key = team.to_lowercase();
        let found: Vec<_> = layout
            .members
            .iter()
            .flat_map(|member| match_or_note(member, line, &team_key, students, &identified, notes))
            .collect();
        for (entry, student) in found {
            if let Some(rows) = own_rows.get(&*student.username)
                && !rows.teams.contains(&team_key)
            {
                let remark = format!("has their own row, on line {}, and joins that team", rows.first_line);
                notes.add_remark(line.line, &entry, remark);
                continue;
            }

            // Each member of a team may have filled in the form.
            if let Some(earlier) = by_username.get(&*student.username).map(|at| &memberships[*at]) {
                if earlier.team.to_lowercase() != team_key {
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

    let about_members: BTreeSet<usize> = layout.members.iter().flatten().map(|(at, _)| *at).collect();
    notes.add_unread(&layout.columns.titles, lines, |at| at == layout.team || about_members.contains(&at));
    memberships
}

/// The rows that name a student in the columns with ids.
struct OwnRows {
    first_line: u64,
    /// Their teams, in lower case.
    teams: BTreeSet<String>,
}

/// Returns, by username, the rows that name a student in the columns `layout.ids`.
fn own_rows<'a>(layout: &Layout, lines: &[Line], students: &StudentIndex<'a>) -> BTreeMap<&'a str, OwnRows> {
    let mut rows: BTreeMap<&str, OwnRows> = BTreeMap::new();
    for member in layout.members.iter().filter(|member| member.iter().any(|(at, _)| layout.ids.contains(at))) {
        for line in lines {
            for student in named_students(member, line, students) {
                let own =
                    rows.entry(&student.username).or_insert(OwnRows { first_line: line.line, teams: BTreeSet::new() });
                own.teams.insert(line.cell(layout.team).to_lowercase());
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

/// Returns the students that a row names in this member's columns.
pub(super) fn named_students<'a>(member: &Member, line: &Line, students: &StudentIndex<'a>) -> Vec<&'a Student> {
    identify(member, line, students).into_iter().filter_map(|(_, found)| found.ok()).collect()
}

/// Returns, by username, the teams in which the sheet names a student by an address, id or username.
fn identified_students<'a>(layout: &Layout, lines: &[Line], students: &StudentIndex<'a>) -> TeamsByUsername<'a> {
    let mut teams = TeamsByUsername::new();
    for line in lines {
        let entries = layout.members.iter().flat_map(|member| identify(member, line, students));
        for student in entries.filter(|(entry, _)| students.has(entry)).filter_map(|(_, found)| found.ok()) {
            teams.entry(&student.username).or_default().insert(line.cell(layout.team).to_lowercase());
        }
    }
    teams
}

/// Returns an unknown address or id among one member's entries, unless another of them is a known one.
fn unknown_id<'e>(entries: &'e [Entry<'_>], students: &StudentIndex<'_>) -> Option<&'e str> {
    if entries.iter().any(|(entry, _)| students.has(entry)) {
        return None;
    }
    entries.iter().find(|(entry, found)| found.is_err() && !entry.contains(' ')).map(|(entry, _)| &**entry)
}

/// Returns the students in one member's columns, and adds a note for every entry that matches nobody.
fn match_or_note<'a>(
    member: &Member,
    line: &Line,
    team_key: &str,
    students: &StudentIndex<'a>,
    identified: &TeamsByUsername<'_>,
    notes: &mut Notes<'_>,
) -> Vec<(String, &'a Student)> {
    let entries = identify(member, line, students);
    let first_match = entries.iter().find_map(|(_, found)| found.as_ref().ok().copied());
    let is_one_person = member.iter().all(|(_, content)| *content != Content::List);

    // An id comes before a name. This one is unknown, and the student with the name is in another team with their own.
    if is_one_person
        && let Some(student) = first_match
        && identified.get(&*student.username).is_some_and(|teams| !teams.contains(team_key))
        && let Some(id) = unknown_id(&entries, students)
    {
        let problem = format!("may be a namesake of {}, who is listed with another address or id", student.username);
        notes.add_skipped(line.line, id, problem);
        return Vec::new();
    }

    let mut matched = Vec::new();
    for (entry, found) in entries {
        match (found, first_match) {
            (Ok(student), _) => matched.push((entry, student)),
            // Students spell their names in many ways, so one match among the member's cells is enough.
            (Err(_), Some(student)) if is_one_person => {
                let remark = format!("was not recognised, and is taken to mean {}", student.username);
                notes.add_remark(line.line, &entry, remark);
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
            (text, _) if is_nothing(text) => {}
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
