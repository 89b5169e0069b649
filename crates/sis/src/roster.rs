//! Rosters: Canvas's SIS files, in a zip file or one by one, and class lists.
//!
//! A Canvas enrollment is for one section, so a person has a row for each. Its courses and sections have ids, whose
//! names are in `courses.csv` and `sections.csv`.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use lectern_table::{Line, fold, one_row_a_line};

use crate::columns::{Column, Columns};
use crate::dates::has_passed;
use crate::files::{File, Note, Notes, Refused, Sheet, unpacked};
use crate::people::{People, Person, tell_lines};

const HEADER: [&str; 8] = [
    "course_id",
    "user_id",
    "user_login_id",
    "role",
    "section_id",
    "section_name",
    "status",
    "limit_section_privileges",
];

/// A role that a course has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// Learns.
    Student,
    /// Helps.
    Ta,
    /// Runs the course.
    Teacher,
}

impl Role {
    /// As Canvas, Moodle and people call it, [folded](fold).
    fn named(name: &str) -> Option<Self> {
        match name {
            "student" | "studentenrollment" | "learner" => Some(Self::Student),
            "ta" | "taenrollment" | "teaching assistant" | "non editing teacher" => Some(Self::Ta),
            "teacher" | "teacherenrollment" | "instructor" | "lecturer" | "editing teacher" => Some(Self::Teacher),
            _ => None,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Self::Student => "student",
            Self::Ta => "ta",
            Self::Teacher => "teacher",
        }
    }
}

/// One row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Enrollment {
    /// The line of the file.
    pub line: u64,
    /// The registrar's id of the course; empty where the file is of one course.
    pub course_id: String,
    /// The person's id in the registrar's system.
    pub user_id: String,
    /// The name by which they sign in, where the file has it.
    pub login: String,
    /// None where the file has no roles: they keep the one that they have.
    pub role: Option<Role>,
    /// The registrar's id of the section; empty for none.
    pub section_id: String,
    /// Its name, where the files tell it.
    pub section_name: String,
    /// `active`, `completed`, `inactive`, `deleted` or `deleted_last_completed`.
    pub status: &'static str,
    /// Of an assistant: whether they see their sections alone, as the file says it.
    pub limited: String,
}

impl Enrollment {
    /// Returns what the row calls its person.
    pub fn who(&self) -> &str {
        if self.user_id.is_empty() { &self.login } else { &self.user_id }
    }
}

/// A course of `courses.csv`, or a section of `sections.csv`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Named {
    name: String,
    course_id: String,
}

/// The combined content of the files.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Roster {
    /// In the order of the file.
    pub enrollments: Vec<Enrollment>,
    /// People whom the files describe.
    pub people: People,
    /// Remarks.
    pub notes: Vec<Note>,
    courses: BTreeMap<String, Named>,
    sections: BTreeMap<String, Named>,
}

/// The subject of a registrar's file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    Courses,
    Sections,
    People,
    Enrollments,
    Other,
}

impl Kind {
    /// Judged by the columns, as Canvas does: names of files are anybody's.
    fn of(columns: &Columns) -> Self {
        let has = |column| columns.has(column);
        let is_other = ["group id", "observer id", "account id", "existing user id", "xlist course id", "old id"];
        if has(Column::Course) && columns.has_named("short name") {
            Self::Courses
        } else if is_other.iter().any(|name| columns.has_named(name)) {
            Self::Other
        } else if !has(Column::User) && !has(Column::Login) && !has(Column::Email) {
            if has(Column::Section) && has(Column::Name) { Self::Sections } else { Self::Other }
        } else if has(Column::Course) || has(Column::Section) || has(Column::Role) {
            Self::Enrollments
        } else {
            Self::People
        }
    }
}

/// Reads who is in which course. `enrollments` may be a zip file with all of them, or a class list; `others` are the files beside it.
/// `now` tells which enrollments are over.
pub fn read_roster(enrollments: &[File], others: &[File], now: Timestamp) -> Result<Roster, Refused> {
    let (mut roster, mut sheets) = (Roster::default(), Vec::new());
    let is_packed = |file: &File| file.bytes.starts_with(b"PK\x03\x04");
    for (files, is_main) in [(enrollments, true), (others, false)] {
        for packed in files {
            for file in unpacked(std::slice::from_ref(packed))? {
                let sheet = Sheet::open(&file)?;
                let columns = Columns::take(&sheet.name, &mut sheet.lines.clone())?;
                let kind = if is_main && !is_packed(packed) { Kind::Enrollments } else { Kind::of(&columns) };
                sheets.push((kind, sheet));
            }
        }
    }
    if !sheets.iter().any(|(kind, _)| *kind == Kind::Enrollments) {
        let file = enrollments.first().map_or_else(String::new, |file| file.name.clone());
        return Err(Refused { file, problem: "has no table of enrollments with the columns user_id and role".into() });
    }
    // Sections and courses first: enrollments go by their ids.
    sheets.sort_by_key(|(kind, _)| *kind);
    for (kind, sheet) in sheets {
        match kind {
            Kind::Courses | Kind::Sections => roster.add_names(kind, sheet)?,
            Kind::People => roster.people.add(&sheet)?,
            Kind::Enrollments => roster.add_enrollments(&sheet, now)?,
            Kind::Other => {
                let mut notes = Notes::new(&sheet.name);
                notes.once(0, "contains neither people nor courses, and was not read");
                roster.notes.extend(notes.notes);
            }
        }
    }
    let of_people = std::mem::take(&mut roster.people.notes);
    roster.notes.splice(0..0, of_people);
    Ok(roster)
}

impl Roster {
    /// Returns what the files call a course: its id, and the short name that goes with it.
    pub fn names_of_course<'a>(&'a self, course_id: &'a str) -> impl Iterator<Item = &'a str> {
        let named = self.courses.get(&course_id.to_lowercase()).map(|course| &*course.name);
        [course_id].into_iter().chain(named.filter(|name| !name.is_empty()))
    }

    /// These rows, as a cluster reads them.
    pub fn enrollments_csv<'a>(rows: impl IntoIterator<Item = &'a Enrollment>) -> Vec<u8> {
        let row = |it: &Enrollment| {
            let role = it.role.unwrap_or(Role::Student).name();
            // The cluster knows which course it is.
            let cells = ["", &it.user_id, &it.login, role, &it.section_id, &it.section_name, it.status, &it.limited];
            (it.line, cells.map(str::to_owned).to_vec())
        };
        one_row_a_line(&HEADER, rows.into_iter().map(row))
    }

    fn add_names(&mut self, kind: Kind, mut sheet: Sheet) -> Result<(), Refused> {
        let columns = Columns::take(&sheet.name, &mut sheet.lines)?;
        for line in &sheet.lines {
            let course_id = columns.cell(line, Column::Course).to_owned();
            if kind == Kind::Courses {
                let name = columns.cell(line, Column::ShortName).to_owned();
                self.courses.insert(course_id.to_lowercase(), Named { name, course_id });
            } else {
                let name = columns.cell(line, Column::Name).to_owned();
                self.sections.insert(columns.cell(line, Column::Section).to_owned(), Named { name, course_id });
            }
        }
        Ok(())
    }

    fn add_enrollments(&mut self, sheet: &Sheet, now: Timestamp) -> Result<(), Refused> {
        let mut lines = sheet.lines.clone();
        let columns = Columns::take(&sheet.name, &mut lines)?;
        if !columns.has(Column::User) && !columns.has(Column::Login) && !columns.has(Column::Email) {
            let problem = "has no column that identifies people: add `user_id`, `login_id` or `email`. Canvas's \
                           columns are course_id, user_id, role, section_id and status, such as \
                           `cs101,s1001,student,,active`";
            return Err(Refused { file: sheet.name.clone(), problem: problem.into() });
        }
        let mut notes = sheet.notes();
        let has_roles = columns.has(Column::Role) || columns.has(Column::BaseRole);
        if !has_roles {
            notes.once(0, "has no column `role`: new people become students, and the others keep their role");
        }
        // A list with names describes its people; one of ids alone speaks of people who are known.
        let names =
            [Column::FullName, Column::Name, Column::FirstName, Column::LastName, Column::SortableName, Column::Email];
        let describes_people = names.iter().any(|column| columns.has(*column));
        let behind = self.enrollments.last().map_or(0, |row| row.line);
        let names_of = |person: &Person| [person.user_id.clone(), person.login.to_lowercase()];
        let mut described: BTreeSet<String> = self.people.people.iter().flat_map(names_of).collect();
        for line in &lines {
            if let Some(problem) = columns.problem(line) {
                notes.left_out(line.line, line.cell(0), problem);
                continue;
            }
            let Some(mut row) = self.enrollment(&columns, line, now, &mut notes) else { continue };
            row.line += behind;
            let person = Person { line: row.line, ..Person::of(&columns, line) };
            let is_new = |names: &[String; 2]| names.iter().all(|name| name.is_empty() || !described.contains(name));
            if describes_people && !person.login.is_empty() && is_new(&names_of(&person)) {
                described.extend(names_of(&person));
                self.people.people.push(person);
            }
            self.enrollments.push(row);
        }
        tell_lines(&mut notes, behind);
        self.notes.extend(notes.notes);
        Ok(())
    }

    /// Returns what a row says; none where it cannot be used.
    fn enrollment(&self, columns: &Columns, line: &Line, now: Timestamp, notes: &mut Notes<'_>) -> Option<Enrollment> {
        let cell = |column| columns.cell(line, column);
        let user_id = cell(Column::User);
        let login = if cell(Column::Login).is_empty() { cell(Column::Email) } else { cell(Column::Login) };
        let who = if user_id.is_empty() { login } else { user_id };
        if who.is_empty() {
            let first = line.cells.iter().find(|cell| !cell.is_empty()).map_or("", String::as_str);
            notes.left_out(line.line, first, "has no id, username or e-mail address");
            return None;
        }
        let role = Self::role(columns, line, who, notes)?;
        let Some(mut status) = status(&fold(cell(Column::Status))) else {
            let status = cell(Column::Status);
            let message = format!("the status `{status}` is not active, completed, inactive or deleted");
            notes.left_out(line.line, who, message);
            return None;
        };
        if status == "active" && is_over(cell(Column::Start), cell(Column::End), (line.line, who), now, notes) {
            status = "completed";
        }
        let section = self.sections.get(cell(Column::Section));
        let course_id = Some(cell(Column::Course)).filter(|course| !course.is_empty());
        let named = Some(cell(Column::SectionName)).filter(|name| !name.is_empty());
        Some(Enrollment {
            line: line.line,
            course_id: course_id.or(section.map(|section| &*section.course_id)).unwrap_or_default().to_owned(),
            user_id: user_id.to_owned(),
            login: login.to_owned(),
            role,
            section_id: cell(Column::Section).to_owned(),
            section_name: named.or(section.map(|section| &*section.name)).unwrap_or_default().to_owned(),
            status,
            limited: cell(Column::Limited).to_owned(),
        })
    }

    /// The role of a row; none at all where there is none of that kind here.
    #[expect(clippy::option_option, reason = "a file without roles is another thing than a role that nobody has here")]
    fn role(columns: &Columns, line: &Line, who: &str, notes: &mut Notes<'_>) -> Option<Option<Role>> {
        let cells = [columns.cell(line, Column::Role), columns.cell(line, Column::BaseRole)];
        let told = cells.iter().find(|cell| !cell.is_empty());
        let Some(told) = told else {
            if columns.has(Column::Role) {
                notes.left_out(line.line, who, "the role is empty; write student, ta or teacher");
                return None;
            }
            return Some(None);
        };
        let role = cells.iter().find_map(|cell| Role::named(&fold(cell)));
        if role.is_none() {
            let message = format!("the role `{told}` is not student, ta or teacher, and Lectern has no others");
            notes.left_out(line.line, who, message);
        }
        role.map(Some)
    }
}

/// Returns the state of an enrolment, by the words of Canvas, Moodle and registrars, [folded](fold).
fn status(name: &str) -> Option<&'static str> {
    Some(match name {
        // The last three are Gradescope's, whose grade files have the state of the work in this column.
        "" | "active" | "enrolled" | "registered" | "current" | "invited" | "pending" | "creation pending"
        | "graded" | "ungraded" | "missing" => "active",
        "completed" | "complete" | "concluded" => "completed",
        "inactive" | "suspended" | "not current" => "inactive",
        "deleted" | "dropped" | "withdrawn" | "removed" | "cancelled" | "canceled" => "deleted",
        "deleted last completed" => "deleted_last_completed",
        _ => return None,
    })
}

/// Returns whether the dates of an enrollment say that it is over. They count where both are there, as in Canvas.
fn is_over(start: &str, end: &str, (line, who): (u64, &str), now: Timestamp, notes: &mut Notes<'_>) -> bool {
    if start.is_empty() && end.is_empty() {
        return false;
    }
    if start.is_empty() || end.is_empty() {
        notes.once(line, "start_date and end_date only count together, as in Canvas, and one of them is empty");
        return false;
    }
    let mut passed = |date: &str| {
        has_passed(date, now)
            .map_err(|problem| notes.left_out(line, who, format!("{problem}. Until then the person stays enrolled")))
    };
    let (Ok(has_begun), Ok(is_over)) = (passed(start), passed(end)) else { return false };
    if !has_begun && !is_over {
        notes.once(line, "start_date is in the future, but these people see the course as soon as it is published");
    }
    is_over
}

#[cfg(test)]
#[path = "roster_tests.rs"]
mod tests;
