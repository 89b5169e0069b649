//! Matches the rows of a grades file to course members.

use std::collections::BTreeMap;

use crate::spreadsheet::{Line, fold, strip_float_suffix, unescape_formula};
use unicode_normalization::UnicodeNormalization as _;

use super::columns::Columns;
use super::{Course, Student};
use crate::sis::by_cells::IdKind;
use crate::sis::people::given_name_first;

/// Looks up course members by id or by name.
pub(crate) struct StudentIndex<'a> {
    course: &'a Course,
    /// Student indexes by lowercased account id, username, SIS id and email address.
    ids: BTreeMap<String, Vec<usize>>,
    /// Student indexes by the sorted words of their names.
    names: BTreeMap<Vec<String>, Vec<usize>>,
    /// The same, without accents.
    plain_names: BTreeMap<Vec<String>, Vec<usize>>,
}

impl<'a> StudentIndex<'a> {
    pub(crate) fn new(course: &'a Course) -> Self {
        let (mut ids, mut names): (BTreeMap<String, Vec<usize>>, BTreeMap<_, Vec<usize>>) = Default::default();
        let mut plain_names: BTreeMap<_, Vec<usize>> = BTreeMap::new();
        for (at, student) in course.students.iter().enumerate() {
            let student_ids = [&student.user_id, &student.username, &student.sis_id, &student.email];
            for id in student_ids.into_iter().filter(|id| !id.is_empty()) {
                let people = ids.entry(id.to_lowercase()).or_default();
                if !people.contains(&at) {
                    people.push(at);
                }
            }
            names.entry(sorted_words(&student.name)).or_default().push(at);
            plain_names.entry(plain_words(&student.name)).or_default().push(at);
        }
        Self { course, ids, names, plain_names }
    }

    /// Returns true if `id` identifies a course member.
    pub(crate) fn has(&self, id: &str) -> bool {
        self.ids.contains_key(&id.to_lowercase())
    }

    /// Returns the members whom `cell` identifies. If there are several, those whose id of this `kind` it is come alone.
    pub(crate) fn with_id(&self, cell: &str, kind: Option<IdKind>) -> Vec<&'a Student> {
        self.indexes_with_id(cell, kind).into_iter().map(|at| &self.course.students[at]).collect()
    }

    fn indexes_with_id(&self, cell: &str, kind: Option<IdKind>) -> Vec<usize> {
        let cell = unescape_formula(cell).to_lowercase();
        let id = strip_float_suffix(&cell).filter(|_| !self.ids.contains_key(&cell)).unwrap_or(&cell);
        let all = self.ids.get(id).cloned().unwrap_or_default();

        let is_of_kind = |at: &usize| kind.is_some_and(|kind| kind.of(&self.course.students[*at]).to_lowercase() == id);
        let of_kind: Vec<usize> = all.iter().copied().filter(is_of_kind).collect();
        if of_kind.is_empty() { all } else { of_kind }
    }

    /// Returns the members whom a row may mean, going by its columns with known headers.
    pub(super) fn candidates(&self, columns: &Columns, row: &Line) -> Vec<&'a Student> {
        let ids = columns.ids.iter().filter(|at| Some(**at) != columns.canvas_id);
        let by_id: Vec<&Student> = ids.flat_map(|at| self.with_id(row.cell(*at), None)).collect();
        let name = name(columns, row);
        if !by_id.is_empty() || name.is_empty() {
            return by_id;
        }
        self.names.get(&sorted_words(&name)).into_iter().flatten().map(|at| &self.course.students[*at]).collect()
    }

    /// Returns the member whose id, username, email address or name is `text`, or a message that says why there is none.
    pub(crate) fn with_id_or_name(&self, text: &str) -> Result<&'a Student, String> {
        let slug = &self.course.slug;
        match self.with_id(text, None)[..] {
            [] => self.with_name(text),
            [student] => Ok(student),
            _ if text.contains('@') => Err(format!("belongs to several people in {slug}; write the username")),
            _ => Err(format!("belongs to several people in {slug}; give an email address")),
        }
    }

    /// Returns the only member with this name, or a message that says why there is none. Classmates often type a name
    /// without its accents, so they only decide between members.
    pub(crate) fn with_name(&self, name: &str) -> Result<&'a Student, String> {
        let slug = &self.course.slug;
        let people = self.names.get(&sorted_words(name)).or_else(|| self.plain_names.get(&plain_words(name)));
        match people.map(Vec::as_slice) {
            Some([person]) => Ok(&self.course.students[*person]),
            Some(_) => Err(format!("is the name of several people in {slug}; give an email address")),
            None => Err(format!("matches no student of {slug}; check the spelling")),
        }
    }

    pub(super) fn by_user_id(&self, user_id: &str) -> Option<&'a Student> {
        let mut students = self.ids.get(&user_id.to_lowercase())?.iter().map(|at| &self.course.students[*at]);
        students.find(|student| student.user_id == user_id)
    }

    /// Returns the course member that a row refers to, or a message explaining why there is no match.
    pub(super) fn find(&self, columns: &Columns, row: &Line) -> Result<&'a Student, String> {
        self.find_index(columns, row).map(|at| &self.course.students[at])
    }

    fn find_index(&self, columns: &Columns, row: &Line) -> Result<usize, String> {
        let ids = columns.ids.iter().filter(|at| Some(**at) != columns.canvas_id);
        let found = self.by_ids(ids.map(|at| (row.cell(*at), columns.id_kinds.get(at).copied())))?;
        // Canvas's `ID` column normally holds Canvas's internal ids, but Lectern's own export puts account ids there.
        let by_account_id = columns.canvas_id.map(|at| row.cell(at)).and_then(|id| {
            let mut people = self.ids.get(&id.to_lowercase())?.iter();
            people.find(|person| id.eq_ignore_ascii_case(&self.course.students[**person].user_id))
        });
        match (found, by_account_id) {
            (Some((person, id)), Some(by_account_id)) if person != *by_account_id => {
                Err(format!("`{id}` and `{}` are two different people", self.course.students[*by_account_id].user_id))
            }
            (Some((person, _)), _) => self.check_name(columns, row, person),
            (None, Some(by_account_id)) => self.check_name(columns, row, *by_account_id),
            (None, None) => {
                let cells = columns.recognized.iter().map(|(at, column)| (row.cell(*at), Some(column.kind)));
                match self.by_ids(cells)? {
                    Some((person, _)) => self.check_name(columns, row, person),
                    None => self.by_name(columns, row),
                }
            }
        }
    }

    /// Returns the member whom the cells identify, with one of those cells. Fails if they identify several.
    fn by_ids<'c>(
        &self,
        cells: impl Iterator<Item = (&'c str, Option<IdKind>)>,
    ) -> Result<Option<(usize, &'c str)>, String> {
        let mut found: Option<(usize, &str)> = None;
        for (cell, kind) in cells {
            let cell = unescape_formula(cell);
            match (&self.indexes_with_id(cell, kind)[..], found) {
                ([], _) => {}
                ([person], Some((other, id))) if other != *person => {
                    return Err(format!("`{id}` and `{cell}` are two different people"));
                }
                ([person], _) => found = Some((*person, cell)),
                _ => {
                    return Err(format!(
                        "`{cell}` is an id of two people; put their usernames into a column `username`"
                    ));
                }
            }
        }
        Ok(found)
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
    fn by_name(&self, columns: &Columns, row: &Line) -> Result<usize, String> {
        let mut ids =
            columns.ids.iter().filter(|at| Some(**at) != columns.canvas_id && Some(**at) != columns.full_name);
        let has_unknown_id = ids.any(|at| !row.cell(*at).is_empty());
        let name = name(columns, row);
        if fold(&name) == "test student" {
            return Err("is Canvas's test student".into());
        }
        match self.names.get(&sorted_words(&name)).map(|people| &people[..]) {
            Some([person]) if !has_unknown_id && !name.is_empty() => self.check_namesake(columns, row, *person),
            Some([_, _, ..]) if !has_unknown_id => {
                Err(format!("is the name of several people in {}; add their usernames", self.course.slug))
            }
            _ => Err(format!("is not a student of {}", self.course.slug)),
        }
    }

    /// Returns `person`, who has the row's name, unless the row may be about somebody else with that name. An unknown
    /// cell in a recognized column only suggests this if the account has another id of that kind.
    fn check_namesake(&self, columns: &Columns, row: &Line, person: usize) -> Result<usize, String> {
        let student = &self.course.students[person];
        for (at, column) in &columns.recognized {
            let own = column.kind.of(student);
            if !own.is_empty() && !row.cell(*at).is_empty() {
                return Err(format!(
                    "may be a namesake of the student with `{own}`; if it is that student, write this id"
                ));
            }
        }
        if columns.namesakes.contains(&sorted_words(&student.name)) {
            return Err("is the name of several people in the file; add a column `username`".into());
        }
        Ok(person)
    }
}

/// Returns the folded words of a name, sorted so that their order doesn't matter.
pub(super) fn sorted_words(name: &str) -> Vec<String> {
    let mut words: Vec<String> = fold(name).split(' ').map(str::to_owned).collect();
    words.sort();
    words
}

/// Returns the [sorted words](sorted_words) of a name as an English keyboard types them.
fn plain_words(name: &str) -> Vec<String> {
    let mut plain = String::with_capacity(name.len());
    for letter in name.nfd().flat_map(char::to_lowercase) {
        match letter {
            // Unicode's block of combining diacritical marks. Other marks, such as Devanagari's, are vowels.
            '\u{300}'..='\u{36f}' => {}
            'ı' => plain.push('i'),
            'ł' => plain.push('l'),
            'ø' => plain.push('o'),
            'đ' => plain.push('d'),
            'æ' => plain.push_str("ae"),
            'ß' => plain.push_str("ss"),
            other => plain.push(other),
        }
    }
    sorted_words(&plain)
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
    let ids = columns.all_ids().filter(|at| Some(**at) != columns.full_name && Some(**at) != columns.canvas_id);
    let mut ids = ids.map(|at| unescape_formula(row.cell(*at))).filter(|id| !id.is_empty());
    // If there are several id columns, the last one is the login.
    match (ids.next_back(), name.is_empty()) {
        (Some(id), false) => format!("{name} ({id})"),
        (Some(id), true) => id.to_owned(),
        (None, _) => name,
    }
}
