//! Writes Lectern's scores into a gradebook file exported from Canvas or Moodle, so that the file can be imported there
//! again.
//!
//! Only the score cells change, because Canvas and Moodle rely on the rest of the file:
//!
//! - Canvas (`lib/gradebook_importer.rb`) finds assignments by the id in `Title (123)`, and students by its own ids. It
//!   reads `EX` as excused, and sets an assignment's points from the row `Points Possible`.
//! - Moodle (`grade/import/csv/classes/load_data.php`) reads points only, and rejects the whole file if a cell holds
//!   anything but a number or `-`.
//!
//! Both delete a grade if its cell is empty, so a cell is left alone if Lectern has no score for it.

mod new_columns;
mod receiver;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use crate::spreadsheet::{Line, Number, fold};

use self::receiver::{OutOfRange, Receiver, check_range, is_canvas_export, possible_row};
use super::columns::{Columns, REPEATED_COLUMN};
use super::people::label;
use super::rows::has_student;
use super::{Assignment, Course, Eligibility, Reader, Student};
use crate::sis::files::{File, FileError, Note};

/// The maximum number of usernames listed in the warning about students who are missing from the file.
const MAX_NAMES: usize = 10;
/// Canvas's importer skips a column if its header contains one of these.
const CANVAS_TOTALS: [&str; 8] = [
    "Current Score",
    "Current Points",
    "Current Grade",
    "Final Score",
    "Final Points",
    "Final Grade",
    "Override Score",
    "Override Grade",
];

/// A student's result in an assignment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Score {
    /// A score, in ten-thousandths of a point.
    Points(i64),
    /// The student is excused.
    Excused,
}

/// How to fill in a file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FillOptions {
    /// Whether to write the nearest score from 0 to the maximum, instead of one outside that range.
    pub cap: bool,
    /// Whether to append a column for each graded assignment that has none. Only Canvas's files allow this.
    pub add_columns: bool,
}

/// A gradebook file exported from Canvas or Moodle, with Lectern's scores filled in.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Filled {
    /// The file's rows, from its first non-empty row.
    pub rows: Vec<Vec<String>>,
    /// The file's delimiter, or `None` if it was a workbook.
    pub delimiter: Option<u8>,
    /// The indexes of the columns that received scores.
    pub score_columns: Vec<usize>,
    /// The cells that were written, as assignment short name and user id.
    pub written: BTreeSet<(String, String)>,
    /// The number of written scores that the other system will not import. Each has a note.
    pub unacceptable: usize,
    /// Warnings about scores that could not be written, or that the other system will not import.
    pub notes: Vec<Note>,
}

/// A column that receives an assignment's scores.
struct Target<'a> {
    column: usize,
    assignment: &'a Assignment,
    /// The column that holds the assignment's maximum score, if the file repeats it in every row. Moodle's grading
    /// worksheet does that.
    possible_column: Option<usize>,
}

/// The rows of the new file, by their line in the old one.
type Output = BTreeMap<u64, Vec<String>>;

/// Fills `scores` into `file`. The scores are keyed by assignment short name and user id. If `only` is given, fills in
/// that assignment alone. Its column may then have a generic header such as `Grade`.
pub fn fill_grades(
    file: &File,
    course: &Course,
    only: Option<&Assignment>,
    scores: &BTreeMap<(String, String), Score>,
    options: FillOptions,
) -> Result<Filled, FileError> {
    let sheet = super::open(file, course, only)?;
    let mut reader = Reader::new(&sheet, course, only);
    let (mut header, mut rows) = reader.take_header(sheet.lines.clone());
    let mut output: Output = sheet.table.lines().into_iter().map(|it| (it.line, it.cells)).collect();
    let graded: BTreeSet<&str> = scores.keys().map(|(slug, _)| &**slug).collect();
    // Detect the decimal separator from all cells, because a new gradebook has numbers only in its totals.
    reader.numbers = sheet.table.number_format(rows.iter().flat_map(|row| &row.cells).map(String::as_str));

    if options.add_columns {
        if !is_canvas_export(&header, &rows) {
            let problem = "is not a gradebook of Canvas, so columns can't be added. In Moodle, create the grade items, \
                           and export again";
            return Err(FileError { file: file.name.clone(), problem: problem.into() });
        }
        reader.append_columns(&graded, &mut header, &mut rows, &mut output);
    }

    let columns = reader.columns_to_fill(&header, &rows)?;
    let targets = reader.targets(&columns, &header, &rows);
    let mut writer = Writer {
        receiver: Receiver::detect(&header, &rows, &columns),
        columns: &columns,
        possible_row: possible_row(&rows),
        lock_column: header.cells.iter().position(|head| fold(head) == "grade can be changed"),
        cap: options.cap,
        out_of_range: 0,
        reader,
    };

    let mut written = BTreeSet::new();
    let mut listed = BTreeSet::new();
    let mut locked = 0;
    for row in rows.iter().filter(|row| has_student(&columns, row)) {
        let Some(student) = writer.student(row) else { continue };
        listed.insert(&*student.user_id);
        for target in &targets {
            let key = (target.assignment.slug.clone(), student.user_id.clone());
            let Some(text) = scores.get(&key).and_then(|score| writer.cell(*score, target, row)) else { continue };
            locked += usize::from(writer.note_if_locked(target, row));

            let cells = output.entry(row.line).or_default();
            cells.resize(cells.len().max(columns.width), String::new());
            cells[target.column] = text;
            written.insert(key);
        }
    }

    let Writer { mut reader, receiver, out_of_range, .. } = writer;
    if out_of_range > 0
        && let Some(warning) = receiver.warning()
    {
        reader.notes.add_once(0, &warning);
    }
    reader.note_missing(&columns, &listed, &graded, receiver == Receiver::Canvas && !options.add_columns);
    Ok(Filled {
        rows: output.into_values().collect(),
        delimiter: sheet.table.delimiter(),
        score_columns: targets.iter().map(|target| target.column).collect(),
        written,
        unacceptable: out_of_range + locked,
        notes: reader.notes.notes,
    })
}

/// Turns scores into the cells of one file, and notes those that won't arrive.
struct Writer<'a, 'f> {
    reader: Reader<'a>,
    receiver: Receiver,
    columns: &'f Columns,
    possible_row: Option<&'f Line>,
    /// The column of Moodle's worksheet that says whether a grade can be changed.
    lock_column: Option<usize>,
    cap: bool,
    /// The number of written scores that are out of the receiver's range.
    out_of_range: usize,
}

impl<'a> Writer<'a, '_> {
    /// Returns a row's student. Adds a note if there is none.
    fn student(&mut self, row: &Line) -> Option<&'a Student> {
        let found = self.reader.people.find(self.columns, row);
        if let Err(why) = &found {
            let message = format!("{} {why}; the row is left as it is", label(self.columns, row));
            self.reader.notes.add_once(row.line, &message);
        }
        found.ok()
    }

    /// Returns the text for a score's cell. Returns `None` if the file can't hold the score, e.g. "excused" in a Moodle
    /// file.
    fn cell(&mut self, score: Score, target: &Target<'_>, row: &Line) -> Option<String> {
        let problem = match score {
            _ if row.cell(target.column) == "N/A" => "is not assigned to this student in the file",
            Score::Excused if self.receiver == Receiver::Canvas => return Some("EX".into()),
            Score::Excused => "is excused, which the file can't express; exclude the grade there by hand",
            Score::Points(points) => {
                let (scaled, maximum) = self.scale(points, target, row)?;
                let value = self.limit(scaled, maximum, target, row);
                return Some(self.reader.numbers.write(Number { value, rounded: false }));
            }
        };
        let subject = self.subject(target, row);
        self.reader.notes.add_skipped(row.line, &subject, problem);
        None
    }

    /// Scales a score to the file's points. Also returns the maximum there, which is taken to be the assignment's if the
    /// file doesn't say.
    fn scale(&mut self, points: i64, target: &Target<'_>, row: &Line) -> Option<(i64, Option<i64>)> {
        let Assignment { slug, possible, .. } = target.assignment;
        let cell = target.possible_column.map(|at| row.cell(at)).or(self.possible_row.map(|it| it.cell(target.column)));
        let in_file = cell.and_then(|cell| self.reader.numbers.read(cell, None).ok());
        let Some(in_file) = in_file.filter(|in_file| in_file.value > 0) else {
            if *possible == 0 && self.receiver != Receiver::Canvas {
                let message = format!("{slug} has 0 points here; check that its maximum in Moodle allows the scores");
                self.reader.notes.add_once(0, &message);
            }
            return Some((points, (*possible > 0).then_some(*possible)));
        };
        if in_file.value == *possible || *possible <= 0 {
            return Some((points, Some(in_file.value)));
        }

        let here = Number { value: *possible, rounded: false };
        self.reader.notes.add_once(0, &format!("{slug} is scaled from {here} to the file's {in_file} points"));
        let possible = i128::from(*possible);
        let scaled = i64::try_from((i128::from(points) * i128::from(in_file.value) + possible / 2) / possible).ok()?;
        Some((scaled, Some(in_file.value)))
    }

    /// Returns the score to write. Adds a note if it was capped, or if the receiver won't accept it.
    fn limit(&mut self, score: i64, maximum: Option<i64>, target: &Target<'_>, row: &Line) -> i64 {
        let Some(OutOfRange { nearest, problem }) = check_range(score, maximum) else { return score };
        let subject = self.subject(target, row);
        if self.cap {
            self.reader.notes.add_remark(row.line, &subject, format!("{problem}, and was capped"));
            return nearest;
        }

        if self.receiver != Receiver::Canvas {
            self.reader.notes.add_remark(row.line, &subject, problem);
            self.out_of_range += 1;
        }
        score
    }

    /// Adds a note and returns true if Moodle's worksheet says that the row's grade can't be changed.
    fn note_if_locked(&mut self, target: &Target<'_>, row: &Line) -> bool {
        let is_locked = self.lock_column.is_some_and(|at| row.cell(at).eq_ignore_ascii_case("no"));
        if is_locked {
            let subject = self.subject(target, row);
            let message = "is locked or overridden in Moodle's gradebook, so Moodle will skip it";
            self.reader.notes.add_remark(row.line, &subject, message);
        }
        is_locked
    }

    fn subject(&self, target: &Target<'_>, row: &Line) -> String {
        format!("{} {}", label(self.columns, row), target.assignment.slug)
    }
}

impl<'a> Reader<'a> {
    /// Finds the columns of students and scores. Fails unless the file has a row for each student.
    fn columns_to_fill(&mut self, header: &Line, rows: &[Line]) -> Result<Columns, FileError> {
        let columns = self.find_columns(header, rows)?;
        for note in self.notes.notes.iter_mut().filter(|note| note.left_out) {
            let cause =
                if note.message == REPEATED_COLUMN { REPEATED_COLUMN } else { "matches no single assignment by title" };
            note.message = format!("{cause}, and is left as it is");
            note.left_out = false;
        }
        if columns.has_students() && columns.assignment_name.is_none() && !columns.scores.is_empty() {
            return Ok(columns);
        }

        let advice = if is_canvas_export(header, rows) {
            "To let Canvas create the assignments, add their columns (--add-columns)"
        } else {
            "Export the grades from Canvas, or from Moodle as `Real`. For a file with a single column of scores, add \
             --assignment"
        };
        let slug = &self.course.slug;
        let problem =
            format!("needs a column of students, and one with the title of a published assignment of {slug}. {advice}");
        Err(FileError { file: self.notes.file.into(), problem })
    }

    /// Returns the columns that can receive scores, and adds a note for each that can't.
    fn targets(&mut self, columns: &Columns, header: &Line, rows: &[Line]) -> Vec<Target<'a>> {
        let mut targets = Vec::new();
        for &(column, index) in &columns.scores {
            let (head, assignment) = (header.cell(column), self.assignments[index]);
            if assignment.anonymous {
                self.notes.add_skipped(header.line, head, "is graded anonymously; post its grades first");
            } else if rows.iter().any(|row| row.cell(column).ends_with('%')) {
                self.notes.add_skipped(header.line, head, "holds percentages; export the grades as points");
            } else if columns.canvas_id.is_some() && CANVAS_TOTALS.iter().any(|total| head.contains(total)) {
                self.notes.add_skipped(header.line, head, "is skipped by Canvas as a total; rename the assignment");
            } else {
                if possible_row(rows).is_some_and(|row| row.cell(column).contains("read only")) {
                    self.notes.add_remark(header.line, head, "is read only in Canvas, which will skip its scores");
                }
                let possible_column = columns.possible.iter().find(|(_, of)| *of == index).map(|(at, _)| *at);
                targets.push(Target { column, assignment, possible_column });
            }
        }
        targets
    }

    /// Adds notes about graded assignments that have no column, and about students who have no row.
    fn note_missing(&mut self, columns: &Columns, listed: &BTreeSet<&str>, graded: &BTreeSet<&str>, can_add: bool) {
        let or_add = if can_add { ", or add the column (--add-columns)" } else { "" };
        for (index, assignment) in self.assignments.iter().enumerate() {
            if graded.contains(&*assignment.slug) && columns.scores.iter().all(|(_, other)| *other != index) {
                let title = &assignment.title;
                let message = format!("has no column of points; create `{title}` there and export again{or_add}");
                self.notes.add_skipped(0, &assignment.slug, message);
            }
        }
        let students = self.course.students.iter().filter(|student| student.eligibility == Eligibility::Graded);
        let missing: Vec<&str> = students.filter(|it| !listed.contains(&*it.user_id)).map(|it| &*it.username).collect();
        if !missing.is_empty() {
            let more = missing.len().checked_sub(MAX_NAMES).filter(|more| *more > 0);
            let more = more.map_or_default(|more| format!(" and {more} more"));
            let names = missing[..missing.len().min(MAX_NAMES)].join(", ");
            self.notes.add_skipped(0, "", format!("has no row for {names}{more}"));
        }
    }
}
