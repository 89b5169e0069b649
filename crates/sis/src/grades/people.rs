//! The people of a course, and whom a row of a table is about.

use std::collections::BTreeMap;

use lectern_table::{Line, fold, unguarded, whole_id};

use super::columns::Columns;
use super::{Course, Student};
use crate::people::in_order;

/// Everyone, by what files call them.
pub(super) struct People<'a> {
    course: &'a Course,
    /// By ids, names and addresses in lower case.
    ids: BTreeMap<String, Vec<usize>>,
    /// By the words of their names.
    names: BTreeMap<Vec<String>, Vec<usize>>,
}

impl<'a> People<'a> {
    pub(super) fn of(course: &'a Course) -> Self {
        let (mut ids, mut names): (BTreeMap<String, Vec<usize>>, BTreeMap<_, Vec<usize>>) = Default::default();
        for (at, student) in course.students.iter().enumerate() {
            let own = [&student.user_id, &student.username, &student.sis_id, &student.email];
            for id in own.into_iter().filter(|id| !id.is_empty()) {
                let people = ids.entry(id.to_lowercase()).or_default();
                if !people.contains(&at) {
                    people.push(at);
                }
            }
            names.entry(words(&student.name)).or_default().push(at);
        }
        Self { course, ids, names }
    }

    /// Returns whether this is an id of somebody here.
    pub(super) fn has(&self, id: &str) -> bool {
        self.ids.contains_key(&id.to_lowercase())
    }

    /// Returns the student with this account id.
    pub(super) fn by_user_id(&self, user_id: &str) -> Option<&'a Student> {
        let mut students = self.ids.get(&user_id.to_lowercase())?.iter().map(|at| &self.course.students[*at]);
        students.find(|student| student.user_id == user_id)
    }

    /// The person whom a row is about, or why it is nobody here.
    pub(super) fn find(&self, columns: &Columns, row: &Line) -> Result<&'a Student, String> {
        self.place(columns, row).map(|at| &self.course.students[at])
    }

    fn place(&self, columns: &Columns, row: &Line) -> Result<usize, String> {
        let (mut found, mut has_id): (Option<(usize, &str)>, bool) = (None, false);
        for at in columns.ids.iter().filter(|at| Some(**at) != columns.of_canvas) {
            let cell = unguarded(row.cell(*at));
            if cell.is_empty() {
                continue;
            }
            let is_name = Some(*at) == columns.full_name;
            let people = self.ids.get(&cell.to_lowercase()).or_else(|| self.ids.get(whole_id(cell)?));
            match people.map(|people| &people[..]) {
                Some([person]) => match found {
                    Some((other, id)) if other != *person => {
                        return Err(format!("`{id}` and `{cell}` are two different people"));
                    }
                    _ => found = Some((*person, cell)),
                },
                Some(_) => return Err(format!("`{cell}` is an id of two people; use their usernames")),
                None => has_id |= !is_name,
            }
        }
        // Canvas has ids of its own, and our export has ours in their place.
        let own = columns.of_canvas.and_then(|at| self.ids.get(&row.cell(at).to_lowercase()));
        let is_ours = |person: &&usize| {
            row.cell(columns.of_canvas.unwrap_or(0)).eq_ignore_ascii_case(&self.course.students[**person].user_id)
        };
        let own = own.and_then(|people| people.iter().find(is_ours));
        match (found, own) {
            (Some((person, id)), Some(own)) if person != *own => {
                Err(format!("`{id}` and `{}` are two different people", self.course.students[*own].user_id))
            }
            (Some((person, _)), _) => Ok(person),
            (None, Some(own)) => Ok(*own),
            (None, None) => self.by_name(columns, row, has_id),
        }
    }

    /// Names alone tell who somebody is where nobody else here is called so. An id that nobody has is another person's.
    fn by_name(&self, columns: &Columns, row: &Line, has_id: bool) -> Result<usize, String> {
        let name = name(columns, row);
        if fold(&name) == "test student" {
            return Err("is Canvas's test student".into());
        }
        match self.names.get(&words(&name)).map(|people| &people[..]) {
            Some([person]) if !has_id && !name.is_empty() => Ok(*person),
            Some([_, _, ..]) if !has_id => {
                Err(format!("is the name of several people in {}; add their usernames", self.course.slug))
            }
            _ => Err(format!("is not a student of {}", self.course.slug)),
        }
    }
}

/// The words of a name, in whatever order they stand.
fn words(name: &str) -> Vec<String> {
    let mut words: Vec<String> = fold(name).split(' ').map(str::to_owned).collect();
    words.sort();
    words
}

fn name(columns: &Columns, row: &Line) -> String {
    let cell = |at: Option<usize>| at.map_or("", |at| unguarded(row.cell(at)));
    let full = in_order(cell(columns.full_name));
    if full.is_empty() {
        format!("{} {}", cell(columns.first_name), cell(columns.last_name)).trim().to_owned()
    } else {
        full
    }
}

/// Returns what a row calls its student: `Ada Lovelace (ada)`.
pub(super) fn label(columns: &Columns, row: &Line) -> String {
    let name = name(columns, row);
    let ids = columns.ids.iter().filter(|at| Some(**at) != columns.full_name && Some(**at) != columns.of_canvas);
    let mut ids = ids.map(|at| unguarded(row.cell(*at))).filter(|id| !id.is_empty());
    // Of several the last is the one by which they sign in.
    match (ids.next_back(), name.is_empty()) {
        (Some(id), false) => format!("{name} ({id})"),
        (Some(id), true) => id.to_owned(),
        (None, _) => name,
    }
}
