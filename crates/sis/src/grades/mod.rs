//! Grades out of a table: the gradebooks of Canvas, Moodle, Gradescope and nbgrader, and what teachers keep.
//!
//! Columns are known by their names, people by any id, address or, where the file has nothing else, name. Students and assignments are
//! those of the course: what the file calls otherwise becomes a note.

mod columns;
mod people;
mod rows;

use lectern_table::{Numbers, fold, one_row_a_line};

use crate::files::{File, Note, Notes, Refused, Sheet};
use people::People;
use rows::Found;

/// An assignment that grades may be of.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Assignment {
    /// Its short name.
    pub slug: String,
    /// Its title.
    pub title: String,
    /// The points that it gives, in ten-thousandths.
    pub possible: i64,
    /// Its students go by numbers.
    pub anonymous: bool,
}

/// The participants of a course, and which of them get grades.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Eligibility {
    /// They do.
    #[default]
    Graded,
    /// They do not, for this reason: `is inactive`.
    Not(String),
}

/// Somebody in a course.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Student {
    /// The account's id.
    pub user_id: String,
    /// The account's name.
    pub username: String,
    /// Their name.
    pub name: String,
    /// Their id in the registrar's system.
    pub sis_id: String,
    /// Their address.
    pub email: String,
    /// Whether they get grades.
    pub standing: Eligibility,
}

/// A course, for which a file is read.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Course {
    /// Its short name.
    pub slug: String,
    /// Those that have a column in the gradebook.
    pub assignments: Vec<Assignment>,
    /// Everyone in it.
    pub students: Vec<Student>,
}

/// A student who is to be excused from an assignment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Excuse {
    /// The line of the file.
    pub line: u64,
    /// The account's id.
    pub user_id: String,
    /// The account's name.
    pub username: String,
    /// The assignment's short name.
    pub slug: String,
}

/// The result of reading a file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Grades {
    /// A column `student`, and one for each assignment, as a cluster reads them. Empty where the file has no score that can be used.
    pub csv: Vec<u8>,
    /// Work that the file calls excused.
    pub excuses: Vec<Excuse>,
    /// Remarks.
    pub notes: Vec<Note>,
}

/// Reads grades: of one assignment where it is `named`, and otherwise of all that have a column.
pub fn read_grades(file: &File, course: &Course, named: Option<&Assignment>) -> Result<Grades, Refused> {
    let mut sheet = Sheet::open(file)?;
    let lines = std::mem::take(&mut sheet.lines);
    let mut reader = Reader::new(&sheet, course, named);
    let (header, rows) = reader.take_header(lines);
    let columns = reader.columns(&header, &rows)?;
    let found = match columns.each {
        Some(each) => reader.one_score_a_row(&columns, each, &rows),
        None => reader.rows(&columns, rows),
    };
    Ok(reader.finish(found))
}

/// A file that is being read.
struct Reader<'a> {
    course: &'a Course,
    assignments: Vec<&'a Assignment>,
    /// The [folded](fold) title of each assignment.
    titles: Vec<String>,
    is_named: bool,
    delimiter: u8,
    numbers: Numbers,
    notes: Notes<'a>,
    excuses: Vec<Excuse>,
    people: People<'a>,
    rounded: Option<(u64, usize)>,
}

impl<'a> Reader<'a> {
    fn new(sheet: &'a Sheet, course: &'a Course, only: Option<&'a Assignment>) -> Self {
        let assignments: Vec<&Assignment> = only.map_or_else(|| course.assignments.iter().collect(), |only| vec![only]);
        Self {
            course,
            titles: assignments.iter().map(|assignment| fold(&assignment.title)).collect(),
            assignments,
            is_named: only.is_some(),
            delimiter: sheet.delimiter,
            numbers: Numbers::default(),
            notes: sheet.notes(),
            excuses: Vec::new(),
            people: People::of(course),
            rounded: None,
        }
    }

    fn finish(mut self, found: Vec<Found>) -> Grades {
        if let Some((line, count)) = self.rounded {
            let scores = if count == 1 { "1 score was".into() } else { format!("{count} scores were") };
            self.notes.once(line, &format!("{scores} rounded to four decimals"));
        }
        let mut used: Vec<usize> = found.iter().flat_map(|found| found.scores.keys().copied()).collect();
        used.sort_unstable();
        used.dedup();
        let slugs = used.iter().map(|at| &*self.assignments[*at].slug);
        let header: Vec<&str> = ["student"].into_iter().chain(slugs).collect();
        let rows = found.into_iter().filter(|found| !found.scores.is_empty()).map(|found| {
            let scores = used.iter().map(|at| found.scores.get(at).map(ToString::to_string).unwrap_or_default());
            (found.line, [found.who].into_iter().chain(scores).collect())
        });
        let csv = if used.is_empty() { Vec::new() } else { one_row_a_line(&header, rows) };
        Grades { csv, excuses: self.excuses, notes: self.notes.notes }
    }
}

#[cfg(test)]
mod tests;
