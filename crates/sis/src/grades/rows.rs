//! The rows of a table of grades, cell by cell.

use std::collections::{BTreeMap, BTreeSet};

use lectern_table::{Line, Lines, Number, Numbers, fold, unguarded};

use super::columns::Columns;
use super::people::label;
use super::{Assignment, Eligibility, Excuse, Reader};

/// The beginning of a student's name while names are hidden.
const NUMBER: &str = "anon~";

/// The scores of a student.
pub(super) struct Found {
    pub line: u64,
    /// The account's id, or a number where names are hidden.
    pub who: String,
    /// By assignment.
    pub scores: BTreeMap<usize, Number>,
}

impl Reader<'_> {
    /// The scores of a table with a row for each student.
    pub(super) fn rows(&mut self, columns: &Columns, rows: Lines) -> Vec<Found> {
        let cells = rows.iter().flat_map(|row| columns.scores.iter().map(move |(at, _)| row.cell(*at)));
        self.numbers = Numbers::of(cells, self.delimiter);
        let mut found: Vec<Found> = Vec::new();
        let mut seen: BTreeMap<String, u64> = BTreeMap::new();
        for row in rows {
            let has_scores = columns.scores.iter().any(|(at, _)| !is_nothing(row.cell(*at)));
            if !has_scores || (found.is_empty() && self.is_of_the_header(columns, &row)) {
                continue;
            }
            if let Some(problem) = Self::overfull(columns, &row) {
                self.notes.left_out(row.line, &label(columns, &row), problem);
                continue;
            }
            let Some(who) = self.who(columns, &row) else { continue };
            if let Some(first) = seen.get(&who) {
                self.notes.left_out(
                    row.line,
                    &label(columns, &row),
                    format!("is on line {first} already, which counts"),
                );
                continue;
            }
            seen.insert(who.clone(), row.line);
            let mut scores = BTreeMap::new();
            for (at, assignment) in &columns.scores {
                let of = columns.possible.iter().find(|(_, of)| of == assignment).map(|(at, _)| row.cell(*at));
                if let Some(score) = self.score(&row, row.cell(*at), *assignment, of, &who, columns) {
                    scores.insert(*assignment, score);
                }
            }
            found.push(Found { line: row.line, who, scores });
        }
        found
    }

    /// The scores of a table with a row for each student and assignment: nbgrader's.
    pub(super) fn one_score_a_row(&mut self, columns: &Columns, each: usize, rows: &[Line]) -> Vec<Found> {
        let score_at = columns.scores.first().map_or(0, |(at, _)| *at);
        let possible_at = columns.possible.first().map(|(at, _)| *at);
        self.numbers = Numbers::of(rows.iter().map(|row| row.cell(score_at)), self.delimiter);
        let mut names: Vec<&str> = rows.iter().map(|row| row.cell(each)).filter(|name| !name.is_empty()).collect();
        names.sort_unstable();
        names.dedup();
        let (mut found, mut others): (BTreeMap<String, Found>, BTreeSet<&str>) = Default::default();
        for row in rows {
            let name = row.cell(each);
            let assignment = match &self.meant_by(name)[..] {
                [assignment] => *assignment,
                // Of a file with one assignment the person has said which it is.
                _ if self.is_named && names.len() == 1 => 0,
                _ => {
                    if !self.is_named && others.insert(name) {
                        let message =
                            format!("is not a published assignment of {}; import it with its name", self.course.slug);
                        self.notes.left_out(row.line, name, message);
                    }
                    continue;
                }
            };
            let was_submitted = columns.timestamp.is_none_or(|at| !row.cell(at).is_empty());
            let is_zero = self.numbers.read(row.cell(score_at), None).is_ok_and(|score| score.value == 0);
            if !was_submitted && is_zero {
                self.notes.once(
                    row.line,
                    "a 0 without a timestamp is nbgrader's sign for missing work, so it is not imported",
                );
                continue;
            }
            if is_nothing(row.cell(score_at)) {
                continue;
            }
            let Some(who) = self.who(columns, row) else { continue };
            let of = possible_at.map(|at| row.cell(at));
            if let Some(score) = self.score(row, row.cell(score_at), assignment, of, &who, columns) {
                let entry = found.entry(who.clone()).or_insert(Found { line: row.line, who, scores: BTreeMap::new() });
                entry.scores.insert(assignment, score);
            }
        }
        let mut found: Vec<Found> = found.into_values().collect();
        found.sort_by_key(|found| found.line);
        found
    }

    /// Returns whether a row above the first student belongs to the header: Canvas's points possible, units, how grades
    /// are posted. The points are compared with those of today.
    fn is_of_the_header(&mut self, columns: &Columns, row: &Line) -> bool {
        let mut ids = columns.ids.iter().filter(|at| Some(**at) != columns.full_name).map(|at| row.cell(*at));
        let name = columns.full_name.map_or("", |at| row.cell(at));
        let is_of_points = fold(name) == "points possible";
        let is_nobodys = ids.all(str::is_empty) && (name.is_empty() || is_of_points);
        if !is_nobodys {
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

    fn compare_possible(&mut self, line: u64, assignment: &Assignment, there: Number) {
        if there.value != assignment.possible {
            let here = Number { value: assignment.possible, rounded: false };
            let slug = &assignment.slug;
            let message = format!("{slug} has {there} points in the file and {here} here; the scores were not scaled");
            self.notes.once(line, &message);
        }
    }

    fn overfull(columns: &Columns, row: &Line) -> Option<String> {
        let cells = row.cells.iter().rposition(|cell| !cell.is_empty()).map_or(0, |at| at + 1);
        let width = columns.width;
        (cells > width)
            .then(|| format!("has {cells} cells, but the header has {width}; quote cells that contain a separator"))
    }

    /// Whom a row is about; said where that is nobody who gets grades.
    fn who(&mut self, columns: &Columns, row: &Line) -> Option<String> {
        if let [(_, only)] = &columns.scores[..]
            && columns.each.is_none()
            && self.assignments[*only].anonymous
        {
            let number = columns.ids.iter().map(|at| unguarded(row.cell(*at))).find(|cell| cell.starts_with(NUMBER));
            if number.is_none() {
                let message = "is not a number such as anon~4821; names are hidden until the grades are posted";
                self.notes.left_out(row.line, &label(columns, row), message);
            }
            return number.map(str::to_owned);
        }
        let subject = label(columns, row);
        match self.people.find(columns, row) {
            Ok(student) => match &student.standing {
                Eligibility::Graded => return Some(student.user_id.clone()),
                Eligibility::Not(why) => {
                    self.notes.left_out(row.line, &subject, format!("{why} in {}", self.course.slug));
                }
            },
            Err(why) => self.notes.left_out(row.line, &subject, why),
        }
        None
    }

    /// The score in a cell; none for excused work, and where it cannot be used.
    fn score(
        &mut self,
        row: &Line,
        cell: &str,
        assignment: usize,
        possible: Option<&str>,
        who: &str,
        columns: &Columns,
    ) -> Option<Number> {
        if is_nothing(cell) {
            return None;
        }
        let it = self.assignments[assignment];
        let subject = format!("{} {}", label(columns, row), it.slug);
        if it.anonymous && (columns.scores.len() > 1 || columns.each.is_some()) {
            self.notes.left_out(
                row.line,
                &subject,
                "is graded anonymously; import it in a file of its own, with numbers instead of names",
            );
            return None;
        }
        if matches!(&*fold(cell), "ex" | "excused") {
            if it.anonymous {
                self.notes.left_out(
                    row.line,
                    &subject,
                    "is excused in the file, but names are hidden; excuse the student with `extend set --excused \
                     true`",
                );
            } else {
                let username = self.people.by_user_id(who);
                let username = username.map(|student| student.username.clone()).unwrap_or_default();
                self.excuses.push(Excuse { line: row.line, user_id: who.into(), username, slug: it.slug.clone() });
            }
            return None;
        }
        // The cluster takes twice the points for a slip of the fingers.
        let most = it.possible.saturating_mul(2);
        match self.numbers.read(cell, Some(most).filter(|most| *most > 0)) {
            Ok(score) if most > 0 && score.value > most => {
                let possible = Number { value: it.possible, rounded: false };
                self.notes.left_out(
                    row.line,
                    &subject,
                    format!("{score} is more than twice the {possible} points of the assignment"),
                );
                None
            }
            Ok(score) => {
                if let Some(Ok(possible)) =
                    possible.filter(|cell| !cell.is_empty()).map(|cell| self.numbers.read(cell, None))
                {
                    self.compare_possible(row.line, it, possible);
                }
                if score.rounded {
                    self.rounded = Some(self.rounded.map_or((row.line, 1), |(line, count)| (line, count + 1)));
                }
                Some(score)
            }
            Err(why) => {
                self.notes.left_out(row.line, &subject, format!("`{cell}` {why}"));
                None
            }
        }
    }
}

/// A cell that says nothing of a score: empty, Moodle's dash, and Canvas's word for work that is not the student's.
fn is_nothing(cell: &str) -> bool {
    matches!(&*cell.to_lowercase(), "" | "-" | "–" | "—" | "n/a")
}
