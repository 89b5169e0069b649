//! Recognizes the columns of roster, account and team files by the names that other systems use.

use std::collections::BTreeMap;

use lectern_spreadsheet::{Line, fold, is_truncated_id, strip_float_suffix};

use crate::files::{FileError, Notes};
use crate::unread::{describe_unread, unread_columns};

/// The number of leading rows that are searched for the header, since title rows may precede it.
const HEADER_SEARCH_ROWS: usize = 30;

/// The meaning of a column in a file of people, courses or sections.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Column {
    Course,
    User,
    Login,
    Role,
    BaseRole,
    Section,
    SectionName,
    Status,
    Limited,
    Start,
    End,
    FullName,
    /// A name that may be written as `Family, Given`.
    Name,
    FirstName,
    LastName,
    SortableName,
    ShortName,
    Email,
    Password,
    Team,
}

use Column::{
    BaseRole, Course, Email, End, FirstName, FullName, LastName, Limited, Login, Name, Password, Role, Section,
    SectionName, ShortName, SortableName, Start, Status, Team, User,
};

/// The accepted header names for each column, in [folded](fold) form. If a file has several headers for the same
/// column, the header that comes first in this list is used.
const NAMES: [(Column, &[&str]); 20] = [
    (Course, &["course id", "course", "course code"]),
    (
        User,
        &[
            "user id",
            "sis user id",
            "sis id",
            "student id",
            "id number",
            "student number",
            "student no",
            "matriculation number",
            "matrikelnummer",
            "mtknr",
            "banner id",
            "university id",
            "emplid",
            "sid",
            "id",
        ],
    ),
    (Login, &["login id", "user login id", "sis login id", "login", "username", "user name", "netid", "net id"]),
    (Role, &["role", "roles", "role id"]),
    (BaseRole, &["base role type"]),
    (Section, &["section id", "section", "class section"]),
    (SectionName, &["section name"]),
    (Status, &["status", "enrollment status", "enrolment status", "registration status", "reg status"]),
    (Limited, &["limit section privileges"]),
    (Start, &["start date"]),
    (End, &["end date"]),
    (FullName, &["full name"]),
    (Name, &["name", "student name", "student"]),
    (FirstName, &["first name", "firstname", "given name", "given names", "forename", "vorname"]),
    (LastName, &["last name", "lastname", "surname", "family name", "nachname"]),
    (SortableName, &["sortable name"]),
    (ShortName, &["short name", "preferred name"]),
    (Email, &["email", "email address", "e mail", "e mail address", "mail"]),
    (Password, &["password", "ssha password"]),
    (
        Team,
        &["team", "group", "team name", "group name", "team number", "group number", "team no", "group no", "team id"],
    ),
];

/// Columns that hold ids. Spreadsheets tend to convert ids to numbers.
const IDS: [Column; 4] = [Course, User, Login, Section];

/// The columns that say who a row is about.
pub(crate) const IDENTITY: [Column; 9] =
    [User, Login, Email, FullName, Name, FirstName, LastName, SortableName, ShortName];

/// The recognized columns of a table and their positions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Columns {
    positions: BTreeMap<Column, usize>,
    /// The folded names of all columns, including unrecognized ones.
    pub header: Vec<String>,
    /// The names of all columns, as the file writes them.
    pub titles: Vec<String>,
}

impl Columns {
    /// Finds and parses the header row. Removes the header and any title rows above it from `lines`, and strips the
    /// `.0` that spreadsheets add to numeric ids.
    pub(crate) fn take_header(file: &str, lines: &mut Vec<Line>) -> Result<Self, FileError> {
        let count = |line: &Line| Self::from_header(line).positions.len();
        let rows = lines.iter().take(HEADER_SEARCH_ROWS).map(count).enumerate();
        let header = rows.reduce(|best, row| if row.1 > best.1 { row } else { best }).map_or(0, |(at, _)| at);
        let columns = lines.get(header).map(Self::from_header).unwrap_or_default();
        for (column, names) in NAMES {
            let Some(position) = columns.positions.get(&column) else { continue };
            let name = &columns.header[*position];
            if columns.header.iter().filter(|other| *other == name).count() > 1 && names.contains(&&**name) {
                let problem = format!("has the column `{name}` twice; remove one");
                return Err(FileError { file: file.into(), problem });
            }
        }
        lines.drain(..(header + 1).min(lines.len()));
        for position in IDS.iter().filter_map(|column| columns.positions.get(column)) {
            let is_number =
                |line: &Line| line.cell(*position).is_empty() || strip_float_suffix(line.cell(*position)).is_some();
            if lines.iter().all(is_number) {
                for cell in lines.iter_mut().filter_map(|line| line.cells.get_mut(*position)) {
                    *cell = strip_float_suffix(cell).unwrap_or_default().to_owned();
                }
            }
        }
        Ok(columns)
    }

    fn from_header(line: &Line) -> Self {
        let header: Vec<String> = line.cells.iter().map(|cell| fold(cell)).collect();
        let find_position = |names: &[&str]| names.iter().find_map(|name| header.iter().position(|head| head == name));
        let positions = NAMES.iter().filter_map(|(column, names)| Some((*column, find_position(names)?))).collect();
        Self { positions, header, titles: line.cells.clone() }
    }

    pub(crate) fn has(&self, column: Column) -> bool {
        self.positions.contains_key(&column)
    }

    /// Returns true if a column holds ids, usernames or email addresses.
    pub(crate) fn identify_people(&self) -> bool {
        [User, Login, Email].into_iter().any(|column| self.has(column))
    }

    pub(crate) fn position(&self, column: Column) -> Option<usize> {
        self.positions.get(&column).copied()
    }

    pub(crate) fn has_named(&self, name: &str) -> bool {
        self.header.iter().any(|head| head == name)
    }

    pub(crate) fn cell<'a>(&self, line: &'a Line, column: Column) -> &'a str {
        self.positions.get(&column).map_or("", |position| line.cell(*position))
    }

    /// Adds a note that names the filled columns other than those in `read` and [`IDENTITY`].
    pub(crate) fn note_unread(&self, read: &[Column], lines: &[Line], notes: &mut Notes<'_>) {
        let is_read = |at: usize| IDENTITY.iter().chain(read).any(|column| self.positions.get(column) == Some(&at));
        if let Some(message) = describe_unread(&unread_columns(&self.titles, lines, is_read)) {
            notes.add_once(0, &message);
        }
    }

    /// Returns an error message if a row has more cells than the header, or contains an id that a spreadsheet
    /// truncated.
    pub(crate) fn row_error(&self, line: &Line) -> Option<String> {
        let (width, cells) =
            (self.header.len(), line.cells.iter().rposition(|cell| !cell.is_empty()).map_or(0, |at| at + 1));
        if cells > width {
            return Some(format!(
                "has {cells} cells, but the header has {width}; quote cells that contain a separator"
            ));
        }
        let shortened = IDS.iter().map(|column| self.cell(line, *column)).find(|cell| is_truncated_id(cell))?;
        Some(format!(
            "`{shortened}` is an id that a spreadsheet shortened; format its column as text, and save the file again"
        ))
    }
}
