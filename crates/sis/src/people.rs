//! People: `users.csv` of Canvas, and the names in class lists.

use lectern_table::{Line, one_row_a_line};

use crate::columns::{Column, Columns};
use crate::files::{File, Note, Notes, Refused, Sheet, unpacked};

const HEADER: [&str; 6] = ["user_id", "login_id", "full_name", "email", "status", "sortable_name"];
/// The suffixes that may follow a comma in a name whose family name is last.
const SUFFIXES: [&str; 8] = ["jr", "jr.", "sr", "sr.", "ii", "iii", "iv", "phd"];

/// Somebody who may need an account.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Person {
    /// The line of the file.
    pub line: u64,
    /// Their id in the registrar's system.
    pub user_id: String,
    /// The name by which they sign in: their address where the file has no other.
    pub login: String,
    /// Their name; their login where the file has none.
    pub name: String,
    /// Their name with the family's first; empty where the file does not say which part that is.
    pub sortable_name: String,
    /// Their address.
    pub email: String,
    /// The state of the account in the file.
    pub status: String,
}

impl Person {
    pub(crate) fn of(columns: &Columns, line: &Line) -> Self {
        let cell = |column| columns.cell(line, column).to_owned();
        let email = cell(Column::Email);
        let login = Some(cell(Column::Login)).filter(|login| !login.is_empty()).unwrap_or_else(|| email.clone());
        let name = name(columns, line).unwrap_or_else(|| login.clone());
        let sortable_name = sortable_name(columns, line);
        Self { line: line.line, user_id: cell(Column::User), login, name, sortable_name, email, status: String::new() }
    }
}

/// The first name that the file has, in the order in which one reads it.
fn name(columns: &Columns, line: &Line) -> Option<String> {
    let cell = |column| columns.cell(line, column);
    let parts = format!("{} {}", cell(Column::FirstName), cell(Column::LastName));
    let names = [
        cell(Column::FullName).to_owned(),
        parts.trim().to_owned(),
        in_order(cell(Column::Name)),
        in_order(cell(Column::SortableName)),
        cell(Column::ShortName).to_owned(),
    ];
    names.into_iter().find(|name| !name.is_empty())
}

/// The name as the file sorts it: in a column of its own, in parts, or with a comma.
fn sortable_name(columns: &Columns, line: &Line) -> String {
    let cell = |column| columns.cell(line, column);
    let parts = match (cell(Column::LastName), cell(Column::FirstName)) {
        ("", _) => String::new(),
        (last, "") => last.to_owned(),
        (last, first) => format!("{last}, {first}"),
    };
    let name = Some(cell(Column::Name)).filter(|name| in_order(name) != **name).unwrap_or_default();
    let names = [cell(Column::SortableName).to_owned(), parts, name.to_owned()];
    names.into_iter().find(|name| !name.is_empty()).unwrap_or_default()
}

/// `Lovelace, Ada` as `Ada Lovelace`.
pub(crate) fn in_order(name: &str) -> String {
    match name.split_once(',') {
        Some((family, given)) if !given.contains(',') && !SUFFIXES.contains(&&*given.trim().to_lowercase()) => {
            format!("{} {}", given.trim(), family.trim()).trim().to_owned()
        }
        _ => name.to_owned(),
    }
}

/// The people of a file, and what is to be said of it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct People {
    /// In the order of the file.
    pub people: Vec<Person>,
    /// Remarks.
    pub notes: Vec<Note>,
}

impl People {
    /// Those who are wanted, as a cluster reads them.
    pub fn to_csv(&self, wanted: impl Fn(&Person) -> bool) -> Vec<u8> {
        let row = |it: &Person| {
            (
                it.line,
                [&it.user_id, &it.login, &it.name, &it.email, &it.status, &it.sortable_name].map(Clone::clone).to_vec(),
            )
        };
        one_row_a_line(&HEADER, self.people.iter().filter(|it| wanted(it)).map(row))
    }

    pub(crate) fn add(&mut self, sheet: &Sheet) -> Result<(), Refused> {
        let mut notes = sheet.notes();
        let mut lines = sheet.lines.clone();
        let columns = Columns::take(&sheet.name, &mut lines)?;
        if !columns.has(Column::Login) && !columns.has(Column::Email) {
            let problem = "has no column with usernames: it needs the columns user_id, login_id, full_name and email, \
                           such as `s1001,ada,Ada Lovelace,ada@example.org`";
            return Err(Refused { file: sheet.name.clone(), problem: problem.into() });
        }
        let behind = self.people.last().map_or(0, |person| person.line);
        for line in &lines {
            if let Some(problem) = columns.problem(line) {
                notes.left_out(line.line, line.cell(0), problem);
                continue;
            }
            if !columns.cell(line, Column::Password).is_empty() {
                notes.once(line.line, "passwords in the file are not used; people set their own");
            }
            let person = Person::of(&columns, line);
            let status = columns.cell(line, Column::Status).to_lowercase();
            self.people.push(Person { line: behind + line.line, status, ..person });
        }
        tell_lines(&mut notes, behind);
        self.notes.extend(notes.notes);
        Ok(())
    }
}

/// Says how the lines of a further file are counted.
pub(crate) fn tell_lines(notes: &mut Notes<'_>, behind: u64) {
    if behind > 0 {
        notes.once(0, &format!("its line numbers start at {}", behind + 1));
    }
}

/// Reads accounts out of Canvas's `users.csv`, or another list of people.
pub fn read_people(files: &[File]) -> Result<People, Refused> {
    let mut people = People::default();
    for file in unpacked(files)? {
        people.add(&Sheet::open(&file)?)?;
    }
    Ok(people)
}
