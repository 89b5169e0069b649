//! Works out which columns of a grades file identify students, and which hold each assignment's scores.

use std::collections::{BTreeMap, BTreeSet};

use crate::spreadsheet::{Line, Lines, fold, normalize_width, unescape_formula};

use super::{Reader, exported};
use crate::sis::by_cells::{self, IdColumns, IdKind};
use crate::sis::files::FileError;
use crate::sis::translations;
use crate::sis::unread::{describe_unread, unread_columns};

/// Headers of id columns, [folded](fold). Each cell is looked up among all of the students' ids.
const IDS: [&str; 22] = [
    "sis user id",
    "user id",
    "sis login id",
    "login id",
    "login",
    "username",
    "user name",
    "netid",
    "email",
    "email address",
    "e mail",
    "student",
    "student id",
    "sid",
    "id number",
    "student number",
    "matriculation number",
    "matrikelnummer",
    "mtknr",
    "banner id",
    "number",
    "id",
];
/// Headers of name columns.
const FULL_NAMES: [&str; 4] = ["student", "full name", "name", "student name"];
const FIRST_NAMES: [&str; 4] = ["first name", "firstname", "given name", "vorname"];
const LAST_NAMES: [&str; 4] = ["last name", "lastname", "surname", "nachname"];
/// Headers of score columns, used when the assignment is already known. The first match in this list wins.
const SCORES: [&str; 11] =
    ["raw score", "total score", "score", "grade", "points", "total", "mark", "result", "scores", "grades", "marks"];
/// Headers of columns that hold the points possible.
const POSSIBLE: [&str; 4] = ["max points", "max score", "maximum grade", "out of"];
/// Header suffixes of Canvas's and Moodle's total columns.
const TOTALS: [&str; 13] = [
    "current score",
    "final score",
    "current points",
    "final points",
    "current grade",
    "final grade",
    "unposted current score",
    "unposted final score",
    "override score",
    "override grade",
    "override status",
    "course total",
    "category total",
];
/// Headers of other known columns that hold no scores.
const OTHERS: [&str; 26] = [
    "section",
    "sections",
    "section name",
    "root account",
    "integration id",
    "notes",
    "institution",
    "department",
    "identifier",
    "status",
    "last downloaded from this course",
    "last modified submission",
    "last modified grade",
    "grade can be changed",
    "feedback comments",
    "submission id",
    "submission time",
    "lateness h m s",
    "total lateness h m s",
    "view count",
    "submission count",
    "assignment",
    "duedate",
    "timestamp",
    "late submission penalty",
    "comment",
];
/// The header suffix of the Gradescope columns that hold the maximum points.
const MAX_POINTS: &str = " - max points";
const GRADESCOPE_SUFFIXES: [&str; 3] = [MAX_POINTS, " - submission time", " - lateness (h:m:s)"];
/// Header suffixes of Moodle's columns that hold no points.
const MOODLE_SUFFIXES: [&str; 3] = ["(percentage)", "(letter)", "(feedback)"];
/// Header suffixes of the columns that Lectern and Moodle calculate from the scores.
const CALCULATED_SUFFIXES: [&str; 4] = ["(read only)", "(calculated)", "(percentage)", "(letter)"];
/// Words in the headers of columns with comments.
const COMMENT_WORDS: [&str; 4] = ["feedback", "comment", "note", "remark"];

/// The note about a second column for one assignment.
pub(super) const REPEATED_COLUMN: &str = "is for the same assignment as an earlier column";

/// The positions of the recognized columns in a grades file.
#[derive(Debug, Default)]
pub(super) struct Columns {
    pub width: usize,
    /// The columns whose header says that they hold ids.
    pub ids: Vec<usize>,
    /// The kind of id that such a header names. It decides if one student's id is another's username.
    pub id_kinds: BTreeMap<usize, IdKind>,
    /// The other columns whose cells identify the students.
    pub recognized: IdColumns,
    /// The names that several people in the file have, as sorted words.
    pub namesakes: BTreeSet<Vec<String>>,
    /// The column with Canvas's internal ids. These ids mean nothing to Lectern, but could be mistaken for student ids.
    pub canvas_id: Option<usize>,
    pub full_name: Option<usize>,
    /// All columns that may hold a full name. `student` often holds usernames, with the names beside it.
    pub full_names: Vec<usize>,
    pub first_name: Option<usize>,
    pub last_name: Option<usize>,
    /// The score columns, as (column index, assignment index).
    pub scores: Vec<(usize, usize)>,
    /// The columns with scores by criterion, as (column index, criterion index).
    pub criteria: Vec<(usize, usize)>,
    /// The columns that hold the points possible, as (column index, assignment index).
    pub possible: Vec<(usize, usize)>,
    /// The column that names each row's assignment, in files with one score per row.
    pub assignment_name: Option<usize>,
    /// The column with nbgrader's submission time.
    pub timestamp: Option<usize>,
    /// The column in which Lectern's export repeats each row's scores.
    pub exported: Option<usize>,
}

impl Columns {
    /// Returns all columns with ids, however they were found.
    pub(super) fn all_ids(&self) -> impl DoubleEndedIterator<Item = &usize> {
        self.ids.iter().chain(self.recognized.keys())
    }

    pub(super) fn has_students(&self) -> bool {
        self.all_ids().next().is_some() || self.full_name.is_some() || self.last_name.is_some()
    }

    /// Returns true if a column says who a row is about.
    pub(super) fn identifies(&self, at: usize) -> bool {
        [self.full_name, self.first_name, self.last_name].contains(&Some(at))
            || self.ids.binary_search(&at).is_ok()
            || self.recognized.contains_key(&at)
    }

    fn contains(&self, at: usize) -> bool {
        let single = [self.canvas_id, self.assignment_name];
        let mut numbers = self.scores.iter().chain(&self.criteria).chain(&self.possible);
        // The submission time only tells nbgrader's missing work from its zeros.
        let is_nbgrader_time = self.assignment_name.is_some() && self.timestamp == Some(at);

        single.contains(&Some(at))
            || self.identifies(at)
            || self.full_names.contains(&at)
            || numbers.any(|(column, _)| *column == at)
            || is_nbgrader_time
    }
}

impl Reader<'_> {
    /// Splits `lines` into the header row and the rows below it. Drops any title rows above the header.
    pub(super) fn take_header(&self, mut lines: Lines) -> (Line, Lines) {
        let is_known = |cell: &&String| {
            let name = fold(cell);
            let known = [&IDS[..], &FULL_NAMES, &FIRST_NAMES, &LAST_NAMES, &SCORES, &POSSIBLE, &OTHERS];
            let matches = |titles: &[(&str, String)]| !matching(cell, titles).is_empty();
            !name.is_empty()
                && (known.iter().any(|names| names.contains(&&*name))
                    || matches(&self.titles)
                    || matches(&self.criterion_titles))
        };
        // Among rows that name equally many columns, the one with more English names wins.
        let rank = |line: &Line| {
            let english = line.cells.iter().filter(is_known).count();
            let names: Vec<String> = line.cells.iter().map(|cell| fold(cell)).collect();
            (english + translations::find(&names).len(), english)
        };
        let at = by_cells::header_row(&lines, rank);
        let rows = lines.split_off((at + 1).min(lines.len()));
        let mut header = lines.pop().unwrap_or_default();
        header.cells.iter_mut().for_each(|name| *name = normalize_width(name));
        (header, rows)
    }

    /// Returns the indexes of the assignments that a column header may refer to.
    pub(super) fn matching_assignments(&self, head: &str) -> Vec<usize> {
        matching(head, &self.titles)
    }

    /// Finds the columns, of which there may be none. Only fails if it is unclear which of them identify the students.
    pub(super) fn find_columns(&mut self, header: &Line, rows: &[Line]) -> Result<Columns, FileError> {
        let names: Vec<String> = header.cells.iter().map(|cell| fold(cell)).collect();
        let find = |wanted: &[&str]| wanted.iter().find_map(|name| names.iter().position(|head| head == name));
        let is_canvas_export = find(&["sis login id", "sis user id"]).is_some();
        let mut columns = Columns {
            width: names.len(),
            canvas_id: find(&["id"]).filter(|_| is_canvas_export),
            full_name: find(&FULL_NAMES),
            full_names: (0..names.len()).filter(|at| FULL_NAMES.contains(&&*names[*at])).collect(),
            first_name: find(&FIRST_NAMES),
            last_name: find(&LAST_NAMES),
            ids: (0..names.len()).filter(|at| IDS.contains(&&*names[*at])).collect(),
            id_kinds: names.iter().enumerate().filter_map(|(at, name)| Some((at, id_kind(name)?))).collect(),
            assignment_name: find(&["assignment"]).filter(|_| find(&POSSIBLE).is_some() && find(&SCORES).is_some()),
            timestamp: find(&["timestamp"]),
            exported: exported::find_column(&names),
            ..Columns::default()
        };
        self.identify_students(header, &names, rows, &mut columns)?;
        if columns.assignment_name.is_none() {
            self.find_scores(header, &names, &mut columns, rows);
        } else if let Some(at) = find(&SCORES) {
            columns.scores = vec![(at, 0)];
            columns.possible = find(&POSSIBLE).map(|at| (at, 0)).into_iter().collect();
        }
        Ok(columns)
    }

    /// Finds the columns. Fails unless there are both students and scores.
    pub(super) fn detect_columns(&mut self, header: &Line, rows: &[Line]) -> Result<Columns, FileError> {
        let columns = self.find_columns(header, rows)?;
        let has_generic_scores = header.cells.iter().any(|head| SCORES.contains(&&*fold(head)));
        let refused = |problem: &str| FileError { file: self.notes.file.into(), problem: problem.into() };
        match (columns.has_students(), columns.scores.is_empty() && columns.criteria.is_empty()) {
            (true, false) => Ok(columns),
            (false, false) => Err(refused("has no column with students; name one `student`")),
            (true, true) if !self.criteria.is_empty() => {
                let keys: Vec<&str> = self.criteria.iter().map(|criterion| &*criterion.key).collect();
                let keys = keys.join(", ");
                Err(refused(&format!("has no column with scores; name one `score`, or use the rubric's keys: {keys}")))
            }
            (true, true) if !self.single_assignment && has_generic_scores => Err(refused(&format!(
                "doesn't say which assignment its scores are for; name it in the command, such as {}/hw1",
                self.course.slug
            ))),
            (true, true) => Err(refused(
                "has no column with scores; name one `score`, or use the short name of a published assignment",
            )),
            (false, true) => Err(refused("needs a column `student` and one of scores, such as `student,hw1`")),
        }
    }

    /// Returns true if a header names a column of scores or of their maximum.
    pub(super) fn names_scores(&self, head: &str) -> bool {
        let name = fold(head);
        SCORES.contains(&&*name)
            || POSSIBLE.contains(&&*name)
            || !self.matching_assignments(head).is_empty()
            || !matching(head, &self.criterion_titles).is_empty()
    }

    fn find_scores(&mut self, header: &Line, names: &[String], columns: &mut Columns, rows: &[Line]) {
        for (at, head) in header.cells.iter().enumerate() {
            let lower = head.to_lowercase();
            if let Some(title) = lower.strip_suffix(MAX_POINTS) {
                let assignments = self.matching_assignments(title);
                columns.possible.extend(assignments.first().map(|assignment| (at, *assignment)));
            }
        }
        if self.single_assignment {
            let find = |wanted: &[&str]| wanted.iter().find_map(|name| names.iter().position(|head| head == name));
            // Use a column named after the assignment if there is one. Otherwise use a generic column such as `score`.
            let assignment_column = header
                .cells
                .iter()
                .position(|head| !self.matching_assignments(head).is_empty() && !self.names_criterion(header, head));
            columns.scores.extend(assignment_column.or_else(|| find(&SCORES)).map(|at| (at, 0)));
            columns.possible.extend(find(&POSSIBLE).map(|at| (at, 0)));
            if columns.scores.is_empty()
                && let Some(maximum) = find(&translations::MAXIMUM_GRADE).filter(|at| *at > 0)
                && names[maximum - 1].split(' ').next().is_some_and(|word| translations::GRADE.contains(&word))
            {
                columns.scores.push((maximum - 1, 0));
                columns.possible.push((maximum, 0));
            }
            self.find_criteria(header, columns, rows);
            return;
        }
        let labelled = by_cells::labelled_columns(&header.cells);
        for (at, head) in header.cells.iter().enumerate() {
            if columns.identifies(at) || names[at].is_empty() {
                continue;
            }
            match &self.matching_assignments(head)[..] {
                [] if labelled.contains(&at) => {}
                [] => self.report_unmatched_column(header.line, head, at, rows),
                [assignment] if columns.scores.iter().all(|(_, other)| other != assignment) => {
                    columns.scores.push((at, *assignment));
                }
                [_] => self.notes.add_skipped(header.line, head, REPEATED_COLUMN),
                _ => {
                    let message = "is the title of several assignments; use the short name of one";
                    self.notes.add_skipped(header.line, head, message);
                }
            }
        }
    }

    /// Returns true if the column header `head` ends with a criterion's key in parentheses, as in Lectern's export by
    /// criterion.
    ///
    /// The gradebook export writes an assignment's short name the same way. If a name could be either, it is read as a
    /// criterion only if the file has the column `score (read only)`, which identifies the export by criterion.
    fn names_criterion(&self, header: &Line, head: &str) -> bool {
        let ends_with_key = |key: &str| head.ends_with(&format!("({key})"));
        let is_by_criterion = header.cells.iter().any(|cell| cell == "score (read only)");
        self.criteria.iter().any(|criterion| ends_with_key(&criterion.key))
            && (is_by_criterion || !self.assignments.iter().any(|assignment| ends_with_key(&assignment.slug)))
    }

    /// Finds the columns that are named after the rubric's criteria. If the file has no column with totals, also
    /// reports the other columns with numbers, since a misspelled criterion would leave every grade incomplete.
    fn find_criteria(&mut self, header: &Line, columns: &mut Columns, rows: &[Line]) {
        let mut unmatched = Vec::new();
        for (at, head) in header.cells.iter().enumerate() {
            let is_total = columns.scores.iter().any(|(column, _)| *column == at);
            if columns.identifies(at) || is_total || head.ends_with("(read only)") {
                continue;
            }
            match matching(head, &self.criterion_titles)[..] {
                [criterion] if columns.criteria.iter().all(|(_, other)| *other != criterion) => {
                    columns.criteria.push((at, criterion));
                }
                _ if OTHERS.contains(&&*fold(head)) || POSSIBLE.contains(&&*fold(head)) => {}
                _ if rows.iter().any(|row| self.numbers.read(row.cell(at), Some(1)).is_ok()) => unmatched.push(head),
                _ => {}
            }
        }
        if columns.scores.is_empty() && !columns.criteria.is_empty() {
            for head in unmatched {
                let message = "matches no criterion of the rubric, or one that has a column already";
                self.notes.add_skipped(header.line, head, message);
            }
        }
    }

    /// Describes the filled columns that were not read. Leaves out those that have a note of their own, and those that
    /// the exporting system has calculated.
    pub(super) fn describe_unread_columns(&self, header: &Line, columns: &Columns, rows: &[Line]) -> Option<String> {
        let on_header = self.notes.notes.iter().filter(|note| note.line == header.line);
        let noted: BTreeSet<&str> = on_header.map(|note| &*note.subject).collect();
        let is_covered = |at: usize| {
            let head = &header.cells[at];
            columns.contains(at)
                || noted.contains(&**head)
                || is_moodle_extra(head)
                || is_calculated(head, columns.canvas_id.is_some())
        };

        let unread = unread_columns(&header.cells, rows, is_covered);
        let mut message = describe_unread(&unread)?;
        if unread.iter().any(|name| COMMENT_WORDS.iter().any(|word| fold(name).contains(word))) {
            message.push_str(
                "; `feedback upload` saves comments, from a sheet with the columns username, score and feedback",
            );
        }
        Some(message)
    }

    /// Adds a note about a column that contains numbers but matches no assignment. Ignores known non-score columns,
    /// such as totals.
    fn report_unmatched_column(&mut self, line: u64, head: &str, at: usize, rows: &[Line]) {
        let is_known = OTHERS.contains(&&*fold(head)) || is_total(head) || is_moodle_extra(head);
        let is_read_only =
            rows.iter().take(3).any(|row| row.cell(at).starts_with('(')) || head.ends_with("(read only)");
        let lower = head.to_lowercase();
        let is_score_metadata = lower.ends_with("_feedback")
            || MOODLE_SUFFIXES.iter().chain(&GRADESCOPE_SUFFIXES).any(|suffix| lower.ends_with(suffix));
        let has_numbers = rows.iter().any(|row| row.cell(at).contains(|c: char| c.is_ascii_digit()));
        if has_numbers && !is_known && !is_read_only && !is_score_metadata {
            let message = format!(
                "is not a published assignment of {}; to import the column, name it with the short name of one",
                self.course.slug
            );
            self.notes.add_skipped(line, head, message);
        }
    }
}

/// Returns the kind of id that a folded header names, if it is specific.
fn id_kind(name: &str) -> Option<IdKind> {
    match name {
        "sis login id" | "login id" | "login" | "username" | "user name" | "netid" => Some(IdKind::Username),
        "sis user id"
        | "user id"
        | "student id"
        | "sid"
        | "id number"
        | "student number"
        | "matriculation number"
        | "matrikelnummer"
        | "mtknr"
        | "banner id" => Some(IdKind::SisId),
        _ => None,
    }
}

/// Returns true for the header of one of Canvas's or Moodle's totals.
fn is_total(head: &str) -> bool {
    let name = fold_without_suffix(head);
    TOTALS.iter().any(|total| name.ends_with(total))
}

/// Returns true for the header of Moodle's course total, or of the time of its export.
fn is_moodle_extra(head: &str) -> bool {
    translations::MOODLE_EXTRAS.contains(&&*fold_without_suffix(head))
}

/// Folds a header without a suffix such as `(Real)`.
fn fold_without_suffix(head: &str) -> String {
    fold(head.rsplit_once('(').map_or(head, |(before, _)| before))
}

/// Returns true for the header of a column that follows from the scores.
fn is_calculated(head: &str, is_canvas_export: bool) -> bool {
    let lower = head.to_lowercase();
    // In an instructor's own sheet, `Final score` may be the final exam. Canvas's overrides are typed.
    let is_exported = (is_canvas_export && !lower.starts_with("override")) || lower.ends_with("(real)");

    (is_exported && is_total(head)) || CALCULATED_SUFFIXES.iter().any(|suffix| lower.ends_with(suffix))
}

/// Returns the indexes of the assignments or criteria that a column header may refer to. `titles` holds their short
/// names and folded titles.
///
/// A header with a short name matches one assignment. Examples are `hw1`, and `Homework 1 (hw1)` in Lectern's own
/// export. A header with only a title can match several assignments. Examples are `Homework 1`, Canvas's
/// `Homework 1 (5381)` and Moodle's `Assignment: Homework 1 (Real)`.
pub(super) fn matching(head: &str, titles: &[(&str, String)]) -> Vec<usize> {
    let head = unescape_formula(head);
    let (title, in_brackets) = match head.strip_suffix(')').and_then(|rest| rest.rsplit_once('(')) {
        Some((title, in_brackets)) => (title.trim_end(), in_brackets.trim()),
        None => (head, ""),
    };
    // In Lectern's export, the header of a calculated column is `NAME (calculated)`.
    if MOODLE_SUFFIXES.contains(&&*format!("({})", in_brackets.to_lowercase())) || in_brackets == "calculated" {
        return Vec::new();
    }
    let slugs = [head, in_brackets];
    if let Some(at) = titles.iter().position(|(slug, _)| slugs.iter().any(|name| name.eq_ignore_ascii_case(slug))) {
        return vec![at];
    }
    let without_type_prefix = |title: &str| title.split_once(':').map_or(String::new(), |(_, title)| fold(title));
    // Try to match the whole header first, then parts of it.
    for name in [fold(head), fold(title), without_type_prefix(head), without_type_prefix(title)] {
        let matching: Vec<usize> = (0..titles.len()).filter(|at| !name.is_empty() && titles[*at].1 == name).collect();
        if !matching.is_empty() {
            return matching;
        }
    }
    Vec::new()
}
