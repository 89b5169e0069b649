//! Recognizes the columns of roster, account and team files by the names that other systems use. A column of
//! email addresses is also recognized by its cells.

use std::collections::{BTreeMap, BTreeSet};

use crate::spreadsheet::{Line, fold, is_truncated_id, strip_float_suffix};

use crate::sis::by_cells::{self, is_address};
use crate::sis::files::{FileError, Notes};
use crate::sis::translations;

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

/// The columns that hold a name, or a part of it.
pub(crate) const NAME_COLUMNS: [Column; 5] = [FullName, Name, FirstName, LastName, SortableName];

/// The recognized columns of a table and their positions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Columns {
    positions: BTreeMap<Column, usize>,
    /// The columns that were found by a [translated](translations) header.
    translated: BTreeSet<Column>,
    /// True if the column of email addresses was found by its cells alone.
    is_email_guessed: bool,
    /// The folded names of all columns, including unrecognized ones.
    pub header: Vec<String>,
    /// The names of all columns, as the file writes them.
    pub titles: Vec<String>,
}

impl Columns {
    /// Finds and parses the header row. Removes the header and any title rows above it from `lines`, and strips the
    /// `.0` that spreadsheets add to numeric ids.
    pub(crate) fn take_header(file: &str, lines: &mut Vec<Line>) -> Result<Self, FileError> {
        let mut columns = Self::take_header_with_repeats(file, lines, &[])?;
        if !columns.has(Login) && !columns.has(Email) && !columns.is_english_list_of_ids() {
            columns.find_addresses(lines).map_err(|problem| FileError { file: file.into(), problem })?;
        }
        Ok(columns)
    }

    /// Like [`Self::take_header`], but goes by headers alone, and allows those of `repeatable` to occur several times.
    pub(crate) fn take_header_with_repeats(
        file: &str,
        lines: &mut Vec<Line>,
        repeatable: &[Column],
    ) -> Result<Self, FileError> {
        let header = by_cells::header_row(lines, Self::header_rank);
        let columns = lines.get(header).map_or_default(Self::from_header);
        for (column, _) in NAMES.iter().filter(|(column, _)| !repeatable.contains(column)) {
            let Some(position) = columns.positions.get(column) else { continue };
            let name = &columns.header[*position];
            if columns.header.iter().filter(|other| *other == name).count() > 1 {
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

    /// Returns how many columns a row names in any language, and how many in English. A row with an address is a person,
    /// even if their role is `student`.
    fn header_rank(line: &Line) -> (usize, usize) {
        let columns = Self::from_header(line);
        if !columns.identify_people() && line.cells.iter().any(|cell| is_address(cell)) {
            return (0, 0);
        }
        (columns.positions.len(), columns.positions.len() - columns.translated.len())
    }

    fn from_header(line: &Line) -> Self {
        let header: Vec<String> = line.cells.iter().map(|cell| fold(cell)).collect();
        let find_position = |names: &[&str]| names.iter().find_map(|name| header.iter().position(|head| head == name));
        let positions = NAMES.iter().filter_map(|(column, names)| Some((*column, find_position(names)?))).collect();
        let mut columns = Self { positions, header, titles: line.cells.clone(), ..Self::default() };

        columns.add_translations();
        columns
    }

    /// Adds the columns with translated headers, where the English ones leave a gap. A list whose English headers give
    /// people their usernames keeps giving them the same accounts.
    fn add_translations(&mut self) {
        let has_whole_name = [FullName, Name, SortableName].into_iter().any(|column| self.has(column));
        let has_usernames = self.has(Login) || self.has(Email);
        for (column, at) in translations::find(&self.header) {
            let is_needless = match column {
                User | Login | Email => has_usernames,
                FullName | FirstName | LastName => has_whole_name,
                _ => false,
            };
            if !is_needless && !self.has(column) {
                self.positions.insert(column, at);
                self.translated.insert(column);
            }
        }

        // Beside `Vorname`, the German `Name` is the family name.
        if self.has_named("vorname")
            && !self.has(LastName)
            && let Some(at) = self.positions.remove(&Name)
        {
            self.positions.insert(LastName, at);
        }
    }

    /// Returns true if the list has ids, and no translated header. An unknown header is then no foreign word for `email`,
    /// and its addresses may be anybody's.
    fn is_english_list_of_ids(&self) -> bool {
        self.has(User) && self.translated.is_empty()
    }

    /// Looks for the column of email addresses among those with an unknown header.
    fn find_addresses(&mut self, lines: &[Line]) -> Result<(), String> {
        let is_unknown = |at: &usize| !self.positions.values().any(|known| known == at);
        let at = match by_cells::address_column(&self.titles, lines, (0..self.titles.len()).filter(is_unknown)) {
            Ok(Some(at)) => at,
            Err(contradiction) if !self.has(User) => {
                return Err(format!("{contradiction}; name the one with the people's own addresses `email`"));
            }
            Ok(None) | Err(_) => return Ok(()),
        };
        if is_address(&self.titles[at]) {
            return Err("has no header; add a first line that names the columns, such as `name,email`".into());
        }

        if !self.is_shared(lines, at) {
            self.positions.insert(Email, at);
            self.is_email_guessed = true;
        }
        Ok(())
    }

    /// Returns true if people with different ids have the same cell in a column, such as their adviser's address.
    fn is_shared(&self, lines: &[Line], at: usize) -> bool {
        let mut holders = BTreeMap::new();
        let mut ids = lines.iter().map(|line| (line.cell(at), self.cell(line, User)));
        ids.any(|(cell, id)| !cell.is_empty() && *holders.entry(cell).or_insert(id) != id)
    }

    /// Reads the sections from the column with this title. Returns its position, or `None` if there is no such column.
    pub(crate) fn use_as_sections(&mut self, title: &str) -> Option<usize> {
        let name = fold(title);
        let at = self.header.iter().position(|head| *head == name)?;
        self.positions.remove(&SectionName);
        self.positions.insert(Section, at);
        Some(at)
    }

    /// Returns the position of the column that lists all groups of a person, as Moodle's does.
    pub(crate) fn group_lists(&self) -> Option<usize> {
        self.position(Team).filter(|at| translations::GROUPS.contains(&&*self.header[*at]))
    }

    pub(crate) fn is_translated(&self, column: Column) -> bool {
        self.translated.contains(&column)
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

    /// Adds notes if the email addresses were found by their cells alone, or the names beside them may have been missed.
    pub(crate) fn note_guess(&self, notes: &mut Notes<'_>) {
        let Some(at) = self.position(Email) else { return };
        if self.is_email_guessed {
            notes.add_once(0, &format!("the column `{}` was read as `email`", self.titles[at]));
        }

        let is_foreign = self.is_email_guessed || self.is_translated(Email);
        if is_foreign && !NAME_COLUMNS.into_iter().any(|column| self.has(column)) {
            let message =
                "has no column `name`, or `first name` and `last name`: new people are named by their address";
            notes.add_once(0, message);
        }
    }

    /// Returns true if the column at this position is among `read` or [`IDENTITY`].
    pub(crate) fn is_read(&self, read: &[Column], at: usize) -> bool {
        IDENTITY.iter().chain(read).any(|column| self.position(*column) == Some(at))
    }

    /// Returns an error message if a row has more cells than the header, or contains an id that a spreadsheet
    /// truncated.
    pub(crate) fn row_error(&self, line: &Line) -> Option<String> {
        if let Some(problem) = extra_cells_error(line, self.header.len()) {
            return Some(problem);
        }
        let shortened = IDS.iter().map(|column| self.cell(line, *column)).find(|cell| is_truncated_id(cell))?;
        Some(format!(
            "`{shortened}` is an id that a spreadsheet shortened; format its column as text, and save the file again"
        ))
    }
}

/// Returns an error message if a row has more cells than the header's `width`.
pub(crate) fn extra_cells_error(line: &Line, width: usize) -> Option<String> {
    let cells = line.cells.iter().rposition(|cell| !cell.is_empty()).map_or(0, |at| at + 1);
    (cells > width)
        .then(|| format!("has {cells} cells, but the header has {width}; quote cells that contain a separator"))
}
