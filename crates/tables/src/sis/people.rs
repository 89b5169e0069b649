//! Imports people from Canvas's `users.csv` and from class lists.

use crate::spreadsheet::{Line, to_csv_preserving_lines};

use crate::sis::columns::{Column, Columns};
use crate::sis::files::{File, FileError, Note, Notes, Sheet, expand_zips};

const HEADER: [&str; 6] = ["user_id", "login_id", "full_name", "email", "status", "sortable_name"];
/// Name suffixes. A comma before one of these doesn't mean that the name is written as `Family, Given`.
const SUFFIXES: [&str; 8] = ["jr", "jr.", "sr", "sr.", "ii", "iii", "iv", "phd"];

/// A person from an imported file, who may need an account.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Person {
    /// The line number in the file.
    pub line: u64,
    /// The person's id in the registrar's system.
    pub user_id: String,
    /// The username to sign in with. Defaults to the email address.
    pub login: String,
    /// The full name. Defaults to the login.
    pub name: String,
    /// The name with the family name first. Empty if the file doesn't identify the family name.
    pub sortable_name: String,
    /// The email address.
    pub email: String,
    /// The account status given in the file.
    pub status: String,
}

impl Person {
    pub(crate) fn from_row(columns: &Columns, line: &Line) -> Self {
        let cell = |column| columns.cell(line, column).to_owned();
        let email = cell(Column::Email);
        let login = Some(cell(Column::Login)).filter(|login| !login.is_empty()).unwrap_or_else(|| email.clone());
        let name = name(columns, line).unwrap_or_else(|| login.clone());
        let sortable_name = sortable_name(columns, line);
        Self { line: line.line, user_id: cell(Column::User), login, name, sortable_name, email, status: String::new() }
    }
}

/// Returns the person's name from the first non-empty name column, with the given name first.
fn name(columns: &Columns, line: &Line) -> Option<String> {
    let cell = |column| columns.cell(line, column);
    let parts = format!("{} {}", cell(Column::FirstName), cell(Column::LastName));
    let names = [
        cell(Column::FullName).to_owned(),
        parts.trim().to_owned(),
        given_name_first(cell(Column::Name)),
        given_name_first(cell(Column::SortableName)),
        cell(Column::ShortName).to_owned(),
    ];
    names.into_iter().find(|name| !name.is_empty())
}

/// Returns the person's name with the family name first. The name comes from the sortable name column, from the first
/// and last name columns, or from a full name that contains a comma.
fn sortable_name(columns: &Columns, line: &Line) -> String {
    let cell = |column| columns.cell(line, column);
    let parts = match (cell(Column::LastName), cell(Column::FirstName)) {
        ("", _) => String::new(),
        (last, "") => last.to_owned(),
        (last, first) => format!("{last}, {first}"),
    };
    let name = Some(cell(Column::Name)).filter(|name| given_name_first(name) != **name).unwrap_or_default();
    let names = [cell(Column::SortableName).to_owned(), parts, name.to_owned()];
    names.into_iter().find(|name| !name.is_empty()).unwrap_or_default()
}

/// Converts `Lovelace, Ada` to `Ada Lovelace`. Other names are returned unchanged.
pub(crate) fn given_name_first(name: &str) -> String {
    match name.split_once(',') {
        Some((family, given)) if !given.contains(',') && !SUFFIXES.contains(&&*given.trim().to_lowercase()) => {
            format!("{} {}", given.trim(), family.trim()).trim().to_owned()
        }
        _ => name.to_owned(),
    }
}

/// The result of reading files of people.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct People {
    /// The people, in file order.
    pub people: Vec<Person>,
    /// Warnings and remarks about the files.
    pub notes: Vec<Note>,
}

impl People {
    /// Returns the people that match `filter` as CSV for the server.
    pub fn to_csv(&self, filter: impl Fn(&Person) -> bool) -> Vec<u8> {
        let row = |it: &Person| {
            let cells = [&it.user_id, &it.login, &it.name, &it.email, &it.status, &it.sortable_name];
            (it.line, cells.map(Clone::clone).to_vec())
        };
        to_csv_preserving_lines(&HEADER, self.people.iter().filter(|it| filter(it)).map(row))
    }

    pub(crate) fn add(&mut self, sheet: &Sheet) -> Result<(), FileError> {
        let mut notes = sheet.notes();
        let mut lines = sheet.lines.clone();
        let columns = Columns::take_header(&sheet.name, &mut lines)?;
        if !columns.has(Column::Login) && !columns.has(Column::Email) {
            let problem = "has no column with usernames: it needs the columns user_id, login_id, full_name and email, \
                           such as `s1001,ada,Ada Lovelace,ada@example.org`";
            return Err(FileError { file: sheet.name.clone(), problem: problem.into() });
        }
        let line_offset = self.people.last().map_or(0, |person| person.line);
        for line in &lines {
            if let Some(problem) = columns.row_error(line) {
                notes.add_skipped(line.line, line.cell(0), problem);
                continue;
            }
            if !columns.cell(line, Column::Password).is_empty() {
                notes.add_once(line.line, "passwords in the file are not used; people set their own");
            }
            let person = Person::from_row(&columns, line);
            let status = columns.cell(line, Column::Status).to_lowercase();
            self.people.push(Person { line: line_offset + line.line, status, ..person });
        }
        columns.note_guess(&mut notes);
        notes.add_unread(&columns.titles, &lines, |at| columns.is_read(&[Column::Status, Column::Password], at));
        note_line_offset(&mut notes, line_offset);
        self.notes.extend(notes.notes);
        Ok(())
    }
}

/// Adds a note if a file's line numbers are offset because another file precedes it.
pub(crate) fn note_line_offset(notes: &mut Notes<'_>, line_offset: u64) {
    if line_offset > 0 {
        notes.add_once(0, &format!("its line numbers start at {}", line_offset + 1));
    }
}

/// Reads accounts from Canvas's `users.csv` or a similar list of people.
pub fn read_people(files: &[File]) -> Result<People, FileError> {
    let mut people = People::default();
    for file in expand_zips(files)? {
        people.add(&Sheet::open(&file)?)?;
    }
    Ok(people)
}
