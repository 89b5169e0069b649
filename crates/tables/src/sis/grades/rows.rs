//! Reads the scores from the rows of a grades file.

use std::collections::{BTreeMap, BTreeSet};

use crate::spreadsheet::{Line, Lines, Number, fold, unescape_formula};

use super::columns::Columns;
use super::people::{label, name};
use super::{Assignment, CellName, Eligibility, Excuse, Reader};
use crate::sis::columns::extra_cells_error;

/// The prefix of the numbers that replace students' names in anonymous grading.
const ANONYMOUS_PREFIX: &str = "anon~";

/// One student's scores.
pub(super) struct StudentScores {
    pub line: u64,
    /// The account's id, or the student's anonymous number.
    pub student_id: String,
    /// The scores by assignment index.
    pub scores: BTreeMap<usize, Number>,
}

impl Reader<'_> {
    /// Reads a table with one row per student.
    pub(super) fn read_student_rows(&mut self, columns: &Columns, rows: Lines) -> Vec<StudentScores> {
        let score_columns = || columns.scores.iter().chain(&columns.criteria);
        let cells = rows.iter().flat_map(|row| score_columns().map(move |(at, _)| row.cell(*at)));
        self.numbers = self.table.number_format(cells);
        let mut found: Vec<StudentScores> = Vec::new();
        let mut seen: BTreeMap<String, u64> = BTreeMap::new();
        for row in rows {
            let has_scores = score_columns().any(|(at, _)| !is_blank_score(row.cell(*at)));
            if !has_scores || (found.is_empty() && self.is_extra_header_row(columns, &row)) {
                continue;
            }
            if let Some(problem) = extra_cells_error(&row, columns.width) {
                self.notes.add_skipped(row.line, &label(columns, &row), problem);
                continue;
            }
            let Some(student_id) = self.resolve_student(columns, &row) else { continue };
            if let Some(first) = seen.get(&student_id) {
                let message = format!("is on line {first} already, which counts");
                self.notes.add_skipped(row.line, &label(columns, &row), message);
                continue;
            }
            seen.insert(student_id.clone(), row.line);
            let mut scores = BTreeMap::new();
            let totals = if self.read_criteria(columns, &row, &student_id) { &[][..] } else { &columns.scores };
            for (at, assignment) in totals {
                let of = columns.possible.iter().find(|(_, of)| of == assignment).map(|(at, _)| row.cell(*at));
                if let Some(score) = self.score(&row, row.cell(*at), *assignment, of, &student_id, columns) {
                    scores.insert(*assignment, score);
                }
            }
            found.push(StudentScores { line: row.line, student_id, scores });
        }
        found
    }

    /// Reads a table with one row per student and assignment, as exported by nbgrader.
    pub(super) fn read_score_rows(
        &mut self,
        columns: &Columns,
        assignment_column: usize,
        rows: &[Line],
    ) -> Vec<StudentScores> {
        let score_at = columns.scores.first().map_or(0, |(at, _)| *at);
        let possible_at = columns.possible.first().map(|(at, _)| *at);
        self.numbers = self.table.number_format(rows.iter().map(|row| row.cell(score_at)));
        let names: BTreeSet<&str> =
            rows.iter().map(|row| row.cell(assignment_column)).filter(|name| !name.is_empty()).collect();
        let (mut found, mut others): (BTreeMap<String, StudentScores>, BTreeSet<&str>) = Default::default();
        for row in rows {
            let name = row.cell(assignment_column);
            let assignment = match &self.matching_assignments(name)[..] {
                [assignment] => *assignment,
                // The file has scores for only one assignment, and the user has specified the assignment to import them
                // into.
                _ if self.single_assignment && names.len() == 1 => 0,
                _ => {
                    if !self.single_assignment && others.insert(name) {
                        let message =
                            format!("is not a published assignment of {}; import it with its name", self.course.slug);
                        self.notes.add_skipped(row.line, name, message);
                    }
                    continue;
                }
            };
            let was_submitted = columns.timestamp.is_none_or(|at| !row.cell(at).is_empty());
            let is_zero = self.numbers.read(row.cell(score_at), None).is_ok_and(|score| score.value == 0);
            if !was_submitted && is_zero {
                let message = "a 0 without a timestamp is nbgrader's sign for missing work, so it is not imported";
                self.notes.add_once(row.line, message);
                continue;
            }
            if is_blank_score(row.cell(score_at)) {
                continue;
            }
            let Some(student_id) = self.resolve_student(columns, row) else { continue };
            let possible = possible_at.map(|at| row.cell(at));
            if let Some(score) = self.score(row, row.cell(score_at), assignment, possible, &student_id, columns) {
                let first = StudentScores { line: row.line, student_id: student_id.clone(), scores: BTreeMap::new() };
                let entry = found.entry(student_id).or_insert(first);
                if let Some(earlier) = entry.scores.insert(assignment, score) {
                    let message = format!("replaces the score {earlier} that an earlier row has for {name}");
                    self.notes.add_remark(row.line, &label(columns, row), message);
                }
            }
        }
        let mut found: Vec<StudentScores> = found.into_values().collect();
        found.sort_by_key(|found| found.line);
        found
    }

    /// Returns true if a row above the first student is an extra header row, such as Canvas's rows for points possible,
    /// units or posting policy. Adds a note if the row's points possible for an assignment differ from those in
    /// Lectern.
    fn is_extra_header_row(&mut self, columns: &Columns, row: &Line) -> bool {
        if has_student(columns, row) {
            return false;
        }
        for (at, assignment) in &columns.scores {
            let (cell, assignment) = (row.cell(*at), self.assignments[*assignment]);
            if let Ok(possible) = self.numbers.read(cell, Some(assignment.possible)) {
                self.compare_possible(row.line, assignment, possible);
            }
        }
        true
    }

    fn compare_possible(&mut self, line: u64, assignment: &Assignment, in_file: Number) {
        if in_file.value != assignment.possible {
            let in_course = Number { value: assignment.possible, rounded: false };
            let slug = &assignment.slug;
            let message =
                format!("{slug} has {in_file} points in the file and {in_course} here; the scores were not scaled");
            self.notes.add_once(line, &message);
        }
    }

    /// Returns the account id or anonymous number of a row's student. Adds a note and returns `None` if the row matches
    /// no student who can receive grades.
    fn resolve_student(&mut self, columns: &Columns, row: &Line) -> Option<String> {
        let only = match columns.scores[..] {
            [(_, only)] => Some(only),
            _ => self.single_assignment.then_some(0),
        };
        // The gradebook shows excuses by name, even while an assignment is anonymous.
        let is_named_excuse = columns.criteria.is_empty()
            && columns.scores.iter().any(|(at, _)| is_excuse(row.cell(*at)))
            && self.people.find(columns, row).is_ok();
        if !is_named_excuse
            && columns.assignment_name.is_none()
            && only.is_some_and(|only| self.assignments[only].anonymous)
        {
            let mut ids = columns.ids.iter().map(|at| unescape_formula(row.cell(*at)));
            let number = ids.find(|cell| cell.starts_with(ANONYMOUS_PREFIX));
            if number.is_none() {
                let message = "is not a number such as anon~4821; names are hidden until the grades are posted";
                self.notes.add_skipped(row.line, &label(columns, row), message);
            }
            return number.map(str::to_owned);
        }
        let problem = match self.people.find(columns, row) {
            Ok(student) => match &student.eligibility {
                Eligibility::Graded => return Some(student.user_id.clone()),
                Eligibility::Ineligible(why) => format!("{why} in {}", self.course.slug),
            },
            Err(why) => why,
        };
        self.notes.add_skipped(row.line, &label(columns, row), problem);
        None
    }

    /// Parses the score in a cell. Returns `None` if the cell is blank, unedited, excused or invalid. Records excused
    /// work, and adds a note for an invalid score.
    fn score(
        &mut self,
        row: &Line,
        cell: &str,
        assignment: usize,
        possible: Option<&str>,
        student_id: &str,
        columns: &Columns,
    ) -> Option<Number> {
        if is_blank_score(cell) {
            return None;
        }

        let target = self.assignments[assignment];
        for name in [CellName::Shown(&target.slug), CellName::Entered(&target.slug)] {
            if !self.should_import(columns, row, student_id, name, cell) {
                return None;
            }
        }

        let problem = if is_excuse(cell) && student_id.starts_with(ANONYMOUS_PREFIX) {
            "is excused in the file, but names are hidden; excuse the student with `extend set --excused true`".into()
        } else if is_excuse(cell) {
            let username = self.people.by_user_id(student_id).map_or_default(|student| student.username.clone());
            let slug = target.slug.clone();
            self.excuses.push(Excuse { line: row.line, user_id: student_id.into(), username, slug });
            return None;
        } else if target.anonymous && (columns.scores.len() > 1 || columns.assignment_name.is_some()) {
            "is graded anonymously; import it in a file of its own, with numbers instead of names".into()
        } else {
            match self.points(row.line, cell, target, possible) {
                Ok(score) => return Some(score),
                Err(problem) => problem,
            }
        };
        self.notes.add_skipped(row.line, &format!("{} {}", label(columns, row), target.slug), problem);
        None
    }

    /// Parses a number of points, or says what is wrong with it. `possible` is the row's cell with the points possible.
    fn points(&mut self, line: u64, cell: &str, target: &Assignment, possible: Option<&str>) -> Result<Number, String> {
        // The server assumes a typo if a score is more than twice the assignment's maximum points.
        let max_score = Some(target.possible.saturating_mul(2)).filter(|max_score| *max_score > 0);
        let score = self.numbers.read(cell, max_score).map_err(|why| format!("`{cell}` {why}"))?;
        if max_score.is_some_and(|max_score| score.value > max_score) {
            let possible = Number { value: target.possible, rounded: false };
            return Err(format!("{score} is more than twice the {possible} points of the assignment"));
        }

        if let Some(Ok(possible)) = possible.map(|cell| self.numbers.read(cell, None)) {
            self.compare_possible(line, target, possible);
        }
        if score.rounded {
            self.rounded.get_or_insert((line, 0)).1 += 1;
        }
        Ok(score)
    }
}

/// Returns true if a row has an id or a name. Canvas's row with the points possible has neither.
pub(super) fn has_student(columns: &Columns, row: &Line) -> bool {
    let mut ids = columns.all_ids().filter(|at| Some(**at) != columns.full_name).map(|at| row.cell(*at));
    ids.any(|id| !id.is_empty()) || !matches!(&*fold(&name(columns, row)), "" | "points possible")
}

pub(super) fn is_excuse(cell: &str) -> bool {
    matches!(&*fold(cell), "ex" | "excused")
}

/// Returns true if a cell has no score: it is empty, a dash (Moodle), or `N/A` (Canvas, for work not assigned to the
/// student).
pub(super) fn is_blank_score(cell: &str) -> bool {
    matches!(&*cell.to_lowercase(), "" | "-" | "–" | "—" | "n/a")
}
