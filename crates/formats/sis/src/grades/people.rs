//! Matches the rows of a grades file to course members.

use std::collections::BTreeMap;

use lectern_spreadsheet::{Line, fold, strip_float_suffix, unescape_formula};

use super::columns::Columns;
use super::{Course, Student};
use crate::people::given_name_first;

/// Looks up course members by id or by name.
pub(crate) struct StudentIndex<'a> {
    course: &'a Course,
    /// Student indexes by lowercased account id, username, SIS id and email address.
    ids: BTreeMap<String, Vec<usize>>,
    /// Student indexes by the sorted words of their names.
    names: BTreeMap<Vec<String>, Vec<usize>>,
}

impl<'a> StudentIndex<'a> {
    pub(crate) fn new(course: &'a Course) -> Self {
        let (mut ids, mut names): (BTreeMap<String, Vec<usize>>, BTreeMap<_, Vec<usize>>) = Default::default();
        for (at, student) in course.students.iter().enumerate() {
            let student_ids = [&student.user_id, &student.username, &student.sis_id, &student.email];
            for id in student_ids.into_iter().filter(|id| !id.is_empty()) {
                let people = ids.entry(id.to_lowercase()).or_default();
                if !people.contains(&at) {
                    people.push(at);
                }
            }
            names.entry(sorted_words(&student.name)).or_default().push(at);
        }
        Self { course, ids, names }
    }

    /// Returns true if `id` identifies a course member.
    pub(crate) fn has(&self, id: &str) -> bool {
        self.ids.contains_key(&id.to_lowercase())
    }

    /// Returns the member whose id, username, email address or name is `text`, or a message that says why there is none.
    pub(crate) fn with_id_or_name(&self, text: &str) -> Result<&'a Student, String> {
        match self.ids.get(&text.to_lowercase()).map(Vec::as_slice) {
            Some([person]) => Ok(&self.course.students[*person]),
            Some(_) => Err(format!("belongs to several people in {}; write the username", self.course.slug)),
            None => self.with_name(text),
        }
    }

    /// Returns the only member with this name, or a message that says why there is none.
    pub(crate) fn with_name(&self, name: &str) -> Result<&'a Student, String> {
        let slug = &self.course.slug;
        match self.names.get(&sorted_words(name)).map(Vec::as_slice) {
            Some([person]) => Ok(&self.course.students[*person]),
            Some(_) => Err(format!("is the name of several people in {slug}; give an email address")),
            None => Err(format!("matches no student of {slug}; check the spelling")),
        }
    }

    /// Returns the student with this account id.
    pub(super) fn by_user_id(&self, user_id: &str) -> Option<&'a Student> {
        let mut students = self.ids.get(&user_id.to_lowercase())?.iter().map(|at| &self.course.students[*at]);
        students.find(|student| student.user_id == user_id)
    }

    /// Returns the course member that a row refers to, or a message explaining why there is no match.
    pub(super) fn find(&self, columns: &Columns, row: &Line) -> Result<&'a Student, String> {
        self.find_index(columns, row).map(|at| &self.course.students[at])
    }

    fn find_index(&self, columns: &Columns, row: &Line) -> Result<usize, String> {
        let (mut found, mut has_unknown_id): (Option<(usize, &str)>, bool) = (None, false);
        for at in columns.ids.iter().filter(|at| Some(**at) != columns.canvas_id) {
            let cell = unescape_formula(row.cell(*at));
            if cell.is_empty() {
                continue;
            }
            let is_name = Some(*at) == columns.full_name;
            let people = self.ids.get(&cell.to_lowercase()).or_else(|| self.ids.get(strip_float_suffix(cell)?));
            match people.map(|people| &people[..]) {
                Some([person]) => match found {
                    Some((other, id)) if other != *person => {
                        return Err(format!("`{id}` and `{cell}` are two different people"));
                    }
                    _ => found = Some((*person, cell)),
                },
                Some(_) => return Err(format!("`{cell}` is an id of two people; use their usernames")),
                None => has_unknown_id |= !is_name,
            }
        }
        // Canvas's `ID` column normally holds Canvas's internal ids, but Lectern's own export puts account ids there.
        let by_account_id = columns.canvas_id.and_then(|at| self.ids.get(&row.cell(at).to_lowercase()));
        let matches_account_id = |person: &&usize| {
            row.cell(columns.canvas_id.unwrap_or(0)).eq_ignore_ascii_case(&self.course.students[**person].user_id)
        };
        let by_account_id = by_account_id.and_then(|people| people.iter().find(matches_account_id));
        match (found, by_account_id) {
            (Some((person, id)), Some(by_account_id)) if person != *by_account_id => {
                Err(format!("`{id}` and `{}` are two different people", self.course.students[*by_account_id].user_id))
            }
            (Some((person, _)), _) => self.check_name(columns, row, person),
            (None, Some(by_account_id)) => self.check_name(columns, row, *by_account_id),
            (None, None) => self.by_name(columns, row, has_unknown_id),
        }
    }

    /// Returns `person`, unless the row has a classmate's name beside their id. An unknown name is accepted, because
    /// systems spell names differently.
    fn check_name(&self, columns: &Columns, row: &Line, person: usize) -> Result<usize, String> {
        let cell = |at: &usize| unescape_formula(row.cell(*at));
        let parts: Vec<&str> = columns.first_name.iter().chain(&columns.last_name).map(cell).collect();
        let names = columns.full_names.iter().map(cell).filter(|name| !self.has(name)).map(given_name_first);
        for name in names.chain([parts.join(" ")]).filter(|name| !fold(name).is_empty()) {
            if self.names.get(&sorted_words(&name)).is_some_and(|people| !people.contains(&person)) {
                let own = &self.course.students[person].name;
                return Err(format!(
                    "has the id of {own} but the name of {name}; check that all columns were sorted together"
                ));
            }
        }
        Ok(person)
    }

    /// Matches a row by name, if exactly one course member has that name. A row with an unknown id never matches,
    /// because the id shows that the row refers to someone outside the course.
    fn by_name(&self, columns: &Columns, row: &Line, has_unknown_id: bool) -> Result<usize, String> {
        let name = name(columns, row);
        if fold(&name) == "test student" {
            return Err("is Canvas's test student".into());
        }
        match self.names.get(&sorted_words(&name)).map(|people| &people[..]) {
            Some([person]) if !has_unknown_id && !name.is_empty() => Ok(*person),
            Some([_, _, ..]) if !has_unknown_id => {
                Err(format!("is the name of several people in {}; add their usernames", self.course.slug))
            }
            _ => Err(format!("is not a student of {}", self.course.slug)),
        }
    }
}

/// Returns the folded words of a name, sorted so that their order doesn't matter.
fn sorted_words(name: &str) -> Vec<String> {
    let mut words: Vec<String> = fold(name).split(' ').map(str::to_owned).collect();
    words.sort();
    words
}

/// Returns the name in a row, with the given name first.
pub(super) fn name(columns: &Columns, row: &Line) -> String {
    let cell = |at: Option<usize>| at.map_or("", |at| unescape_formula(row.cell(at)));
    let full = given_name_first(cell(columns.full_name));
    if full.is_empty() {
        format!("{} {}", cell(columns.first_name), cell(columns.last_name)).trim().to_owned()
    } else {
        full
    }
}

/// Describes a row's student for messages, such as `Ada Lovelace (ada)`.
pub(super) fn label(columns: &Columns, row: &Line) -> String {
    let name = name(columns, row);
    let ids = columns.ids.iter().filter(|at| Some(**at) != columns.full_name && Some(**at) != columns.canvas_id);
    let mut ids = ids.map(|at| unescape_formula(row.cell(*at))).filter(|id| !id.is_empty());
    // If there are several id columns, the last one is the login.
    match (ids.next_back(), name.is_empty()) {
        (Some(id), false) => format!("{name} ({id})"),
        (Some(id), true) => id.to_owned(),
        (None, _) => name,
    }
}
