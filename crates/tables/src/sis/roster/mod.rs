//! Imports rosters from class lists and from Canvas's SIS files, zipped or separate.
//!
//! A Canvas enrollment covers one section, so a person has one row per section. Rows refer to courses and sections by
//! id. The names of the courses and sections are in `courses.csv` and `sections.csv`.

mod section_column;

use std::collections::{BTreeMap, BTreeSet};

use crate::spreadsheet::{Line, fold, to_csv_preserving_lines};
use jiff::Timestamp;

pub use self::section_column::SectionColumn;
use crate::sis::columns::{Column, Columns, NAME_COLUMNS};
use crate::sis::dates::has_passed;
use crate::sis::files::{File, FileError, Note, Notes, Sheet, expand_zips, is_zip};
use crate::sis::people::{People, Person, note_line_offset};
use crate::sis::shared_ids::IdHolders;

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

/// The columns that describe a person's place in a course.
const ENROLLMENT_COLUMNS: [Column; 9] = [
    Column::Course,
    Column::Role,
    Column::BaseRole,
    Column::Section,
    Column::SectionName,
    Column::Status,
    Column::Limited,
    Column::Start,
    Column::End,
];

/// A person's role in a course.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// A student.
    Student,
    /// A teaching assistant.
    Ta,
    /// An instructor.
    Teacher,
}

impl Role {
    /// Parses a [folded](fold) role name as used by Canvas, Moodle or a handwritten list.
    fn from_name(name: &str) -> Option<Self> {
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

/// One row of a roster: a person's enrollment in a course or section.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Enrollment {
    /// The line number in the file.
    pub line: u64,
    /// The registrar's course id. Empty if the file covers a single course.
    pub course_id: String,
    /// The person's id in the registrar's system.
    pub user_id: String,
    /// The username to sign in with. Empty if the file has none.
    pub login: String,
    /// The role, or `None` if the file has no roles. If `None`, an existing member keeps their role.
    pub role: Option<Role>,
    /// The registrar's section id. Empty if there is no section.
    pub section_id: String,
    /// The section's name. Empty if the files don't include it.
    pub section_name: String,
    /// `active`, `completed`, `inactive`, `deleted` or `deleted_last_completed`.
    pub status: &'static str,
    /// Whether a teaching assistant can see only their own sections. Holds `true`, `false`, or the file's text if that is
    /// neither.
    pub limited: String,
}

impl Enrollment {
    /// Returns the person's SIS id, or their login if the row has no id.
    pub fn identifier(&self) -> &str {
        if self.user_id.is_empty() { &self.login } else { &self.user_id }
    }
}

/// A course from `courses.csv` or a section from `sections.csv`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct CourseOrSection {
    name: String,
    course_id: String,
}

/// The combined contents of all roster files.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Roster {
    /// The enrollments, in file order.
    pub enrollments: Vec<Enrollment>,
    /// The people whose account details appear in the files.
    pub people: People,
    /// Warnings and remarks about the files.
    pub notes: Vec<Note>,
    courses: BTreeMap<String, CourseOrSection>,
    sections: BTreeMap<String, CourseOrSection>,
}

/// The kind of records that an SIS file contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum FileKind {
    Courses,
    Sections,
    People,
    Enrollments,
    Other,
}

impl FileKind {
    /// Detects a file's kind from its columns, as Canvas does. File names are arbitrary.
    fn detect(columns: &Columns) -> Self {
        let has = |column| columns.has(column);
        let unsupported_headers =
            ["group id", "observer id", "account id", "existing user id", "xlist course id", "old id"];
        if has(Column::Course) && columns.has_named("short name") {
            Self::Courses
        } else if unsupported_headers.iter().any(|name| columns.has_named(name)) {
            Self::Other
        } else if !columns.identify_people() {
            if has(Column::Section) && has(Column::Name) { Self::Sections } else { Self::Other }
        } else if has(Column::Course) || has(Column::Section) || has(Column::Role) {
            Self::Enrollments
        } else {
            Self::People
        }
    }
}

/// Reads course enrollments.
///
/// `enrollments` holds class lists, or zip files with a full SIS export. `others` holds accompanying files, such as
/// `users.csv`. `now` determines which enrollments have ended.
pub fn read_roster(enrollments: &[File], others: &[File], now: Timestamp) -> Result<Roster, FileError> {
    read_roster_with_sections(enrollments, others, &SectionColumn::default(), now)
}

/// Like [`read_roster`], but the user names the column that holds the sections.
pub fn read_roster_with_sections(
    enrollments: &[File],
    others: &[File],
    sections: &SectionColumn,
    now: Timestamp,
) -> Result<Roster, FileError> {
    let (mut roster, mut sheets) = (Roster::default(), Vec::new());
    for (files, is_main) in [(enrollments, true), (others, false)] {
        for input in files {
            for file in expand_zips(std::slice::from_ref(input))? {
                let sheet = Sheet::open(&file)?;
                let columns = Columns::take_header(&sheet.name, &mut sheet.lines.clone())?;
                let kind = if is_main && !is_zip(input) { FileKind::Enrollments } else { FileKind::detect(&columns) };
                sheets.push((kind, sheet));
            }
        }
    }
    if !sheets.iter().any(|(kind, _)| *kind == FileKind::Enrollments) {
        let file = enrollments.first().map_or_default(|file| file.name.clone());
        let problem = "has no table of enrollments with the columns user_id and role";
        return Err(FileError { file, problem: problem.into() });
    }
    // Read courses and sections first, because enrollments refer to their ids.
    sheets.sort_by_key(|(kind, _)| *kind);
    let mut holders = IdHolders::default();
    for (kind, sheet) in sheets {
        match kind {
            FileKind::Courses | FileKind::Sections => roster.add_names(kind, sheet)?,
            FileKind::People => roster.people.add(&sheet)?,
            FileKind::Enrollments => roster.add_enrollments(&sheet, sections, now, &mut holders)?,
            FileKind::Other => {
                let mut notes = Notes::new(&sheet.name);
                notes.add_once(0, "contains neither people nor courses, and was not read");
                roster.notes.extend(notes.notes);
            }
        }
    }
    let people_notes = std::mem::take(&mut roster.people.notes);
    roster.notes.splice(0..0, people_notes);
    Ok(roster)
}

impl Roster {
    /// Returns the names that the files use for a course: its id, and its short name if there is one.
    pub fn names_of_course<'a>(&'a self, course_id: &'a str) -> impl Iterator<Item = &'a str> {
        let short_name = self.courses.get(&course_id.to_lowercase()).map(|course| &*course.name);
        [course_id].into_iter().chain(short_name.filter(|name| !name.is_empty()))
    }

    /// Returns `rows` as CSV for the server.
    pub fn enrollments_csv<'a>(rows: impl IntoIterator<Item = &'a Enrollment>) -> Vec<u8> {
        let row = |it: &Enrollment| {
            let role = it.role.unwrap_or(Role::Student).name();
            // Leave the course id empty. The server already knows the course.
            let cells = ["", &it.user_id, &it.login, role, &it.section_id, &it.section_name, it.status, &it.limited];
            (it.line, cells.map(str::to_owned).to_vec())
        };
        to_csv_preserving_lines(&HEADER, rows.into_iter().map(row))
    }

    fn add_names(&mut self, kind: FileKind, mut sheet: Sheet) -> Result<(), FileError> {
        let columns = Columns::take_header(&sheet.name, &mut sheet.lines)?;
        for line in &sheet.lines {
            let course_id = columns.cell(line, Column::Course).to_owned();
            if kind == FileKind::Courses {
                let name = columns.cell(line, Column::ShortName).to_owned();
                self.courses.insert(course_id.to_lowercase(), CourseOrSection { name, course_id });
            } else {
                let name = columns.cell(line, Column::Name).to_owned();
                self.sections
                    .insert(columns.cell(line, Column::Section).to_owned(), CourseOrSection { name, course_id });
            }
        }
        Ok(())
    }

    fn add_enrollments(
        &mut self,
        sheet: &Sheet,
        sections: &SectionColumn,
        now: Timestamp,
        holders: &mut IdHolders,
    ) -> Result<(), FileError> {
        let mut lines = sheet.lines.clone();
        let mut columns = Columns::take_header(&sheet.name, &mut lines)?;
        if !columns.identify_people() {
            let problem = "has no column that identifies people: add `user_id`, `login_id` or `email`. Canvas's \
                           columns are course_id, user_id, role, section_id and status, such as \
                           `cs101,s1001,student,,active`";
            return Err(FileError { file: sheet.name.clone(), problem: problem.into() });
        }
        let mut notes = sheet.notes();
        columns.note_guess(&mut notes);
        sections.apply(&mut columns, &mut lines, &mut notes)?;
        let has_roles = columns.has(Column::Role) || columns.has(Column::BaseRole);
        if !has_roles {
            notes.add_once(0, "has no column `role`: new people become students, and the others keep their role");
        }
        // A class list with names or email addresses can introduce people who have no account yet. A list with only ids
        // refers to existing accounts.
        let describes_people = columns.has(Column::Email) || NAME_COLUMNS.into_iter().any(|column| columns.has(column));
        let line_offset = self.enrollments.last().map_or(0, |row| row.line);
        // One person's id can be another's username, so the two are kept apart.
        let mut ids: BTreeSet<String> = self.people.people.iter().map(|person| person.user_id.clone()).collect();
        let mut logins: BTreeSet<String> =
            self.people.people.iter().map(|person| person.login.to_lowercase()).collect();
        for line in &lines {
            if let Some(problem) = columns.row_error(line) {
                notes.add_skipped(line.line, line.cell(0), problem);
                continue;
            }
            let Some(mut row) = self.parse_enrollment(&columns, line, now, &mut notes) else { continue };
            row.line += line_offset;
            let person = Person { line: row.line, ..Person::from_row(&columns, line) };
            if let Some(problem) = holders.register(&person) {
                notes.add_skipped(line.line, &person.name, problem);
                continue;
            }
            let login = person.login.to_lowercase();
            let is_described = logins.contains(&login) || (!person.user_id.is_empty() && ids.contains(&person.user_id));
            if describes_people && !login.is_empty() && !is_described {
                ids.insert(person.user_id.clone());
                logins.insert(login);
                self.people.people.push(person);
            }
            self.enrollments.push(row);
        }
        notes.add_unread(&columns.titles, &lines, |at| columns.is_read(&ENROLLMENT_COLUMNS, at));
        note_line_offset(&mut notes, line_offset);
        self.notes.extend(notes.notes);
        Ok(())
    }

    /// Parses one enrollment row. Adds a note and returns `None` if the row is unusable.
    fn parse_enrollment(
        &self,
        columns: &Columns,
        line: &Line,
        now: Timestamp,
        notes: &mut Notes<'_>,
    ) -> Option<Enrollment> {
        let cell = |column| columns.cell(line, column);
        let user_id = cell(Column::User);
        let login = if cell(Column::Login).is_empty() { cell(Column::Email) } else { cell(Column::Login) };
        let identifier = if user_id.is_empty() { login } else { user_id };
        if identifier.is_empty() {
            let first = line.cells.iter().find(|cell| !cell.is_empty()).map_or("", String::as_str);
            notes.add_skipped(line.line, first, "has no id, username or e-mail address");
            return None;
        }
        let role = Self::parse_role(columns, line, identifier, notes)?;
        let status_name = fold(cell(Column::Status));
        if status_name.replace(' ', "").contains("waitlist") {
            notes.add_remark(line.line, identifier, "people on the waiting list are not enrolled");
            return None;
        }
        let Some(mut status) = parse_status(&status_name) else {
            let status = cell(Column::Status);
            let message = format!("the status `{status}` is not active, completed, inactive or deleted");
            notes.add_skipped(line.line, identifier, message);
            return None;
        };
        if status == "active" && is_over(cell(Column::Start), cell(Column::End), (line.line, identifier), now, notes) {
            status = "completed";
        }
        let section = self.sections.get(cell(Column::Section));
        let course_id = Some(cell(Column::Course)).filter(|course| !course.is_empty());
        let section_name = Some(cell(Column::SectionName)).filter(|name| !name.is_empty());
        Some(Enrollment {
            line: line.line,
            course_id: course_id.or(section.map(|section| &*section.course_id)).unwrap_or_default().to_owned(),
            user_id: user_id.to_owned(),
            login: login.to_owned(),
            role,
            section_id: cell(Column::Section).to_owned(),
            section_name: section_name.or(section.map(|section| &*section.name)).unwrap_or_default().to_owned(),
            status,
            limited: normalize_bool(cell(Column::Limited)).to_owned(),
        })
    }

    /// Parses a row's role. Returns `Some(None)` if the file has no roles. Adds a note and returns `None` if the role
    /// is empty or unsupported.
    #[expect(clippy::option_option, reason = "distinguishes a file without roles from an invalid role")]
    fn parse_role(columns: &Columns, line: &Line, identifier: &str, notes: &mut Notes<'_>) -> Option<Option<Role>> {
        let cells = [columns.cell(line, Column::Role), columns.cell(line, Column::BaseRole)];
        let Some(role_name) = cells.iter().find(|cell| !cell.is_empty()) else {
            if columns.has(Column::Role) {
                notes.add_skipped(line.line, identifier, "the role is empty; write student, ta or teacher");
                return None;
            }
            return Some(None);
        };
        let role = cells.iter().find_map(|cell| Role::from_name(&fold(cell)));
        if role.is_none() {
            let message = format!("the role `{role_name}` is not student, ta or teacher, and Lectern has no others");
            notes.add_skipped(line.line, identifier, message);
        }
        role.map(Some)
    }
}

/// Converts a [folded](fold) enrollment status from Canvas, Moodle or a registrar to the status that the server
/// expects.
fn parse_status(name: &str) -> Option<&'static str> {
    let has_word = |words: &[&str]| name.split(' ').any(|word| words.contains(&word));
    Some(match name {
        // Gradescope's grade files put the submission's state, such as `graded`, in the status column. The German
        // statuses come from the campus management system HIS.
        "" | "active" | "enrolled" | "registered" | "current" | "invited" | "pending" | "creation pending"
        | "graded" | "ungraded" | "missing" | "angemeldet" | "zugelassen" => "active",
        "completed" | "complete" | "concluded" => "completed",
        "inactive" | "suspended" | "not current" => "inactive",
        "deleted" | "dropped" | "withdrawn" | "removed" | "cancelled" | "canceled" | "abgemeldet" | "storniert" => {
            "deleted"
        }
        "deleted last completed" => "deleted_last_completed",
        // Banner lets each university name its own statuses, such as `**Web Registered**`, `Drop (Web)` and
        // `Withdrawn-WF`, so match them by keyword.
        _ if has_word(&["not", "no", "non", "un", "de", "pending"]) => return None,
        _ if has_word(&["drop", "dropped", "withdraw", "withdrawn", "withdrawal", "cancel", "cancelled"]) => "deleted",
        _ if has_word(&["registered", "readd", "reinstated", "audit", "auditor"]) => "active",
        _ => return None,
    })
}

/// Converts the truth values that Canvas accepts (`value_to_boolean` in its `lib/canvas/plugin.rb`) to `true` or
/// `false`. Other text is returned unchanged.
fn normalize_bool(cell: &str) -> &str {
    match &*cell.to_lowercase() {
        "yes" | "y" | "t" | "on" => "true",
        "no" | "n" | "f" | "off" => "false",
        _ => cell,
    }
}

/// Returns true if an enrollment's end date has passed. As in Canvas, the end date is ignored unless a start date is
/// also set.
fn is_over(start: &str, end: &str, (line, identifier): (u64, &str), now: Timestamp, notes: &mut Notes<'_>) -> bool {
    if start.is_empty() && end.is_empty() {
        return false;
    }
    if start.is_empty() || end.is_empty() {
        notes.add_once(line, "start_date and end_date only count together, as in Canvas, and one of them is empty");
        return false;
    }
    let mut passed = |date: &str| {
        has_passed(date, now).map_err(|problem| {
            notes.add_skipped(line, identifier, format!("{problem}. Until then the person stays enrolled"));
        })
    };
    let (Ok(has_begun), Ok(is_over)) = (passed(start), passed(end)) else { return false };
    if !has_begun && !is_over {
        notes.add_once(line, "start_date is in the future, but these people see the course as soon as it is published");
    }
    is_over
}

#[cfg(test)]
mod tests;
