//! Imports grades from Canvas, Moodle, Gradescope and nbgrader gradebooks, and from teachers' own spreadsheets.
//!
//! Columns are recognized by their headers, and those with ids or email addresses also by their cells. Students are
//! matched by any id or email address, or by name if a row has neither. Students and assignments that don't exist in the course are reported as notes.

mod columns;
mod criteria;
mod exported;
mod fill;
mod identity;
mod people;
mod rows;

use std::collections::BTreeSet;

use crate::spreadsheet::{NumberFormat, Table, fold, to_csv_preserving_lines};

use crate::sis::files::{File, FileError, Note, Notes, Sheet};
pub use criteria::{Criterion, CriterionScores};
pub use exported::{CellName, CurrentCells, EXPORTED_COLUMN, exported_cell, is_export, mark_gradebook};
pub use fill::{FillOptions, Filled, Score, fill_grades};
pub(crate) use people::StudentIndex;
use rows::StudentScores;

/// The header that marks a file's scores as before late deductions.
pub const DEDUCTION_COLUMN: &str = "late deduction (read only)";
/// The header of the raw scores in an export whose scores include curves.
pub const RAW_SCORE_COLUMN: &str = "raw score (read only)";

/// An assignment that grades can be imported for.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Assignment {
    /// The assignment's short name, such as `hw1`.
    pub slug: String,
    /// The assignment's title.
    pub title: String,
    /// The points possible, in ten-thousandths of a point.
    pub possible: i64,
    /// True if grading is anonymous. Students are then identified by numbers instead of names.
    pub anonymous: bool,
    /// The criteria of the assignment's rubric. Only used if the file is read for this assignment alone.
    pub criteria: Vec<Criterion>,
}

/// Whether a course member can receive grades.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Eligibility {
    /// The member can receive grades.
    #[default]
    Graded,
    /// The member can't receive grades. Holds the reason, such as `is inactive`.
    Ineligible(String),
}

/// A course member. The rows of the file are matched against these members.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Student {
    /// The account's id.
    pub user_id: String,
    /// The account's username.
    pub username: String,
    /// The person's full name.
    pub name: String,
    /// The person's id in the registrar's system.
    pub sis_id: String,
    /// The person's email address.
    pub email: String,
    /// Whether the person can receive grades.
    pub eligibility: Eligibility,
}

/// The course that grades are imported into.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Course {
    /// The course's short name, such as `cs101`.
    pub slug: String,
    /// The assignments that have a column in the gradebook.
    pub assignments: Vec<Assignment>,
    /// All members of the course, including those who can't receive grades.
    pub students: Vec<Student>,
}

/// A student who is to be excused from an assignment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Excuse {
    /// The line number in the file.
    pub line: u64,
    /// The account's id.
    pub user_id: String,
    /// The account's username.
    pub username: String,
    /// The assignment's short name.
    pub slug: String,
}

/// The result of reading a grades file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Grades {
    /// The scores as CSV for the server, with a `student` column and one column per assignment. Empty if the file has
    /// no usable score.
    pub csv: Vec<u8>,
    /// Whether the file has [`DEDUCTION_COLUMN`]. If so, `csv` has it too.
    pub before_deductions: bool,
    /// Whether the file is an export, whose scores included any curves before somebody edited them.
    pub may_include_curves: bool,
    /// The number of an export's cells that are left out, because they repeat the exported or the current score.
    pub unedited: u32,
    /// The scores by criterion. These students have no score in `csv`.
    pub by_criterion: Vec<CriterionScores>,
    /// The students and assignments that the file marks as excused.
    pub excuses: Vec<Excuse>,
    /// Warnings and remarks about the file.
    pub notes: Vec<Note>,
}

/// Reads grades from a file. If `only` is given, reads the grades for that one assignment. Otherwise reads the grades
/// for every assignment that has a column in the file.
pub fn read_grades(file: &File, course: &Course, only: Option<&Assignment>) -> Result<Grades, FileError> {
    read_edited_grades(file, course, only, CurrentCells::default())
}

/// Like [`read_grades`], but takes only the edited cells from one of this course's exports.
pub fn read_edited_grades(
    file: &File,
    course: &Course,
    only: Option<&Assignment>,
    current: CurrentCells,
) -> Result<Grades, FileError> {
    let sheet = open(file, course, only)?;
    let mut reader = Reader { current, ..Reader::new(&sheet, course, only) };
    let (header, rows) = reader.take_header(sheet.lines.clone());
    let columns = reader.detect_columns(&header, &rows)?;
    let unread = reader.describe_unread_columns(&header, &columns, &rows);
    let student_scores = match columns.assignment_name {
        Some(assignment_column) => reader.read_score_rows(&columns, assignment_column, &rows),
        None => reader.read_student_rows(&columns, rows),
    };
    if let Some(message) = unread {
        reader.notes.add_once(0, &message);
    }

    let has_column = |name| header.cells.iter().any(|cell| fold(cell) == fold(name));
    let may_include_curves = columns.exported.is_some() || columns.canvas_id.is_some() || has_column(RAW_SCORE_COLUMN);
    Ok(Grades { may_include_curves, ..reader.finish(student_scores, has_column(DEDUCTION_COLUMN)) })
}

/// Reads a table of grades. In a workbook, picks the first sheet with columns for students and scores.
fn open(file: &File, course: &Course, only: Option<&Assignment>) -> Result<Sheet, FileError> {
    Sheet::open_where(file, |sheet| {
        let mut reader = Reader::new(sheet, course, only);
        let (header, rows) = reader.take_header(sheet.lines.clone());
        reader.detect_columns(&header, &rows).is_ok()
    })
}

struct Reader<'a> {
    course: &'a Course,
    assignments: Vec<&'a Assignment>,
    /// The short name and [folded](fold) title of each assignment.
    titles: Vec<(&'a str, String)>,
    criteria: &'a [Criterion],
    /// The key and [folded](fold) title of each criterion.
    criterion_titles: Vec<(&'a str, String)>,
    by_criterion: Vec<CriterionScores>,
    single_assignment: bool,
    table: &'a Table,
    numbers: NumberFormat,
    notes: Notes<'a>,
    excuses: Vec<Excuse>,
    people: StudentIndex<'a>,
    /// The line number of the first score that was rounded, and the total count of rounded scores.
    rounded: Option<(u64, usize)>,
    current: CurrentCells,
    unedited: u32,
}

impl<'a> Reader<'a> {
    fn new(sheet: &'a Sheet, course: &'a Course, only: Option<&'a Assignment>) -> Self {
        let assignments: Vec<&Assignment> = only.map_or_else(|| course.assignments.iter().collect(), |only| vec![only]);
        let criteria = only.map_or(&[][..], |only| &only.criteria);
        Self {
            course,
            titles: assignments.iter().map(|&assignment| (&*assignment.slug, fold(&assignment.title))).collect(),
            criteria,
            criterion_titles: criteria.iter().map(|criterion| (&*criterion.key, fold(&criterion.title))).collect(),
            by_criterion: Vec::new(),
            assignments,
            single_assignment: only.is_some(),
            table: &sheet.table,
            numbers: NumberFormat::default(),
            notes: sheet.notes(),
            excuses: Vec::new(),
            people: StudentIndex::new(course),
            rounded: None,
            current: CurrentCells::default(),
            unedited: 0,
        }
    }

    fn finish(mut self, found: Vec<StudentScores>, before_deductions: bool) -> Grades {
        if let Some((line, count)) = self.rounded {
            let scores = if count == 1 { "1 score was".into() } else { format!("{count} scores were") };
            self.notes.add_once(line, &format!("{scores} rounded to four decimals"));
        }
        let used: BTreeSet<usize> = found.iter().flat_map(|found| found.scores.keys().copied()).collect();
        let slugs = used.iter().map(|at| &*self.assignments[*at].slug);
        let header: Vec<&str> =
            ["student"].into_iter().chain(slugs).chain(before_deductions.then_some(DEDUCTION_COLUMN)).collect();
        let rows = found.into_iter().filter(|found| !found.scores.is_empty()).map(|found| {
            let scores = used.iter().map(|at| found.scores.get(at).map_or_default(ToString::to_string));
            let cells = [found.student_id].into_iter().chain(scores).chain(before_deductions.then(String::new));
            (found.line, cells.collect())
        });
        let csv = if used.is_empty() { Vec::new() } else { to_csv_preserving_lines(&header, rows) };
        Grades {
            csv,
            before_deductions,
            may_include_curves: false,
            unedited: self.unedited,
            by_criterion: self.by_criterion,
            excuses: self.excuses,
            notes: self.notes.notes,
        }
    }
}

#[cfg(test)]
mod tests;
