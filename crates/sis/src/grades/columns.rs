//! The columns of a table of grades: which hold people, which hold scores, and of which assignments.

use lectern_table::{Line, Lines, fold, narrow, unguarded};

use super::Reader;
use crate::files::Refused;

/// Rows above a table that may be titles.
const TITLES: usize = 30;
/// Columns with ids, [folded](fold). Whose they are is found out by looking for them.
const IDS: [&str; 20] = [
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
    "number",
    "id",
];
/// Columns with names.
const FULL_NAMES: [&str; 4] = ["student", "full name", "name", "student name"];
const FIRST_NAMES: [&str; 4] = ["first name", "firstname", "given name", "vorname"];
const LAST_NAMES: [&str; 4] = ["last name", "lastname", "surname", "nachname"];
/// Columns of scores, where it is known of which assignment. The first that is there counts: what lateness costs is for the course's own
/// policy to say.
const SCORES: [&str; 8] = ["raw score", "total score", "score", "grade", "points", "total", "mark", "result"];
/// Columns with the points that a score is of.
const POSSIBLE: [&str; 3] = ["max points", "max score", "maximum grade"];
/// The endings of Canvas's and Moodle's columns of totals.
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
/// Other columns of theirs that hold no scores.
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
/// The ending of Gradescope's columns of maximum points.
const MAX_POINTS: &str = " - max points";
const OF_GRADESCOPE: [&str; 3] = [MAX_POINTS, " - submission time", " - lateness (h:m:s)"];
/// The endings of Moodle's columns that hold no points.
const OF_MOODLE: [&str; 3] = ["(percentage)", "(letter)", "(feedback)"];

/// The content of a file's columns.
#[derive(Debug, Default)]
pub(super) struct Columns {
    pub width: usize,
    pub ids: Vec<usize>,
    /// Canvas's own ids say nothing here, though they may look like somebody's.
    pub of_canvas: Option<usize>,
    pub full_name: Option<usize>,
    pub first_name: Option<usize>,
    pub last_name: Option<usize>,
    /// Column, and which of the assignments.
    pub scores: Vec<(usize, usize)>,
    /// The points that the scores of an assignment are of: in which column, and of which assignment.
    pub possible: Vec<(usize, usize)>,
    /// The name of the assignment that a row is of, where each row has one score.
    pub each: Option<usize>,
    /// When work was submitted, as nbgrader writes it.
    pub timestamp: Option<usize>,
}

impl Reader<'_> {
    /// The names of the columns, which titles may stand above, and the rows below them.
    pub(super) fn take_header(&self, mut lines: Lines) -> (Line, Lines) {
        let is_known = |cell: &&String| {
            let name = fold(cell);
            let known = [&IDS[..], &FULL_NAMES, &FIRST_NAMES, &LAST_NAMES, &SCORES, &POSSIBLE, &OTHERS];
            !name.is_empty() && (known.iter().any(|names| names.contains(&&*name)) || !self.meant_by(cell).is_empty())
        };
        let count = |line: &Line| line.cells.iter().filter(is_known).count();
        let rows = lines.iter().take(TITLES).map(count).enumerate();
        let (at, known) = rows.reduce(|best, row| if row.1 > best.1 { row } else { best }).unwrap_or((0, 0));
        // In a language that is not known here, the names stand where the table begins.
        let widest = lines.iter().map(|line| line.cells.len()).max().unwrap_or(0);
        let begins =
            lines.iter().position(|line| line.cells.iter().filter(|cell| !cell.is_empty()).count() * 2 > widest);
        let at = if known == 0 { begins.unwrap_or(0) } else { at };
        let rows = lines.split_off((at + 1).min(lines.len()));
        let mut header = lines.pop().unwrap_or_default();
        header.cells.iter_mut().for_each(|name| *name = narrow(name));
        (header, rows)
    }

    /// The assignments that the name of a column may stand for. There is one with a short name: `hw1`, or `Homework 1 (hw1)` as our own
    /// export has it. Several can have the title: `Homework 1`, `Homework 1 (5381)` in Canvas, `Assignment: Homework 1 (Real)` in
    /// Moodle.
    pub(super) fn meant_by(&self, head: &str) -> Vec<usize> {
        let head = unguarded(head);
        let (title, in_brackets) = match head.strip_suffix(')').and_then(|rest| rest.rsplit_once('(')) {
            Some((title, in_brackets)) => (title.trim_end(), in_brackets.trim()),
            None => (head, ""),
        };
        if OF_MOODLE.contains(&&*format!("({})", in_brackets.to_lowercase())) {
            return Vec::new();
        }
        let all = || self.assignments.iter().enumerate();
        let slugs = [head, in_brackets];
        if let Some((at, _)) = all().find(|(_, it)| slugs.iter().any(|name| name.eq_ignore_ascii_case(&it.slug))) {
            return vec![at];
        }
        let behind_kind = |title: &str| title.split_once(": ").map_or(String::new(), |(_, title)| fold(title));
        // An exact title counts more than the parts of a name.
        for name in [fold(head), fold(title), behind_kind(head), behind_kind(title)] {
            let meant: Vec<usize> =
                (0..self.titles.len()).filter(|at| !name.is_empty() && self.titles[*at] == name).collect();
            if !meant.is_empty() {
                return meant;
            }
        }
        Vec::new()
    }

    pub(super) fn columns(&mut self, header: &Line, rows: &[Line]) -> Result<Columns, Refused> {
        let names: Vec<String> = header.cells.iter().map(|cell| fold(cell)).collect();
        let find = |wanted: &[&str]| wanted.iter().find_map(|name| names.iter().position(|head| head == name));
        let is_canvass = find(&["sis login id", "sis user id"]).is_some();
        let mut columns = Columns {
            width: names.len(),
            of_canvas: find(&["id"]).filter(|_| is_canvass),
            full_name: find(&FULL_NAMES),
            first_name: find(&FIRST_NAMES),
            last_name: find(&LAST_NAMES),
            ids: (0..names.len()).filter(|at| IDS.contains(&&*names[*at])).collect(),
            each: find(&["assignment"]).filter(|_| find(&POSSIBLE).is_some() && find(&SCORES).is_some()),
            timestamp: find(&["timestamp"]),
            ..Columns::default()
        };
        if columns.ids.is_empty() && columns.full_name.is_none() && columns.last_name.is_none() {
            columns.ids = self.columns_with_people(rows, names.len());
        }
        if columns.each.is_none() {
            self.find_scores(header, &names, &mut columns, rows);
        } else if let Some(at) = find(&SCORES) {
            columns.scores = vec![(at, 0)];
            columns.possible = find(&POSSIBLE).map(|at| (at, 0)).into_iter().collect();
        }
        let refused = |problem: &str| Refused { file: self.notes.file.into(), problem: problem.into() };
        let has_people = !columns.ids.is_empty() || columns.full_name.is_some() || columns.last_name.is_some();
        match (has_people, columns.scores.is_empty()) {
            (true, false) => Ok(columns),
            (false, false) => Err(refused("has no column with students; name one `student`")),
            (true, true) => Err(refused(
                "has no column with scores; name one `score`, or use the short name of a published assignment",
            )),
            (false, true) => Err(refused("needs a column `student` and one of scores, such as `student,hw1`")),
        }
    }

    /// The columns whose cells are ids of people here, whatever they are called.
    fn columns_with_people(&self, rows: &[Line], width: usize) -> Vec<usize> {
        let people = |at: usize| rows.iter().filter(|row| self.people.has(row.cell(at))).count();
        (0..width).filter(|at| people(*at) * 2 > rows.len()).collect()
    }

    fn find_scores(&mut self, header: &Line, names: &[String], columns: &mut Columns, rows: &[Line]) {
        for (at, head) in header.cells.iter().enumerate() {
            let lower = head.to_lowercase();
            if let Some(title) = lower.strip_suffix(MAX_POINTS) {
                let of = self.meant_by(title);
                columns.possible.extend(of.first().map(|of| (at, *of)));
            }
        }
        if self.is_named {
            let find = |wanted: &[&str]| wanted.iter().find_map(|name| names.iter().position(|head| head == name));
            // The assignment's own name tells more than `score`.
            let own = header.cells.iter().position(|head| !self.meant_by(head).is_empty());
            columns.scores.extend(own.or_else(|| find(&SCORES)).map(|at| (at, 0)));
            columns.possible.extend(find(&POSSIBLE).map(|at| (at, 0)));
            return;
        }
        for (at, head) in header.cells.iter().enumerate() {
            let names_people = [columns.full_name, columns.first_name, columns.last_name].contains(&Some(at));
            if names_people || columns.ids.contains(&at) || names[at].is_empty() {
                continue;
            }
            match &self.meant_by(head)[..] {
                [] => self.tell_unused(header.line, head, at, rows),
                [assignment] if columns.scores.iter().all(|(_, other)| other != assignment) => {
                    columns.scores.push((at, *assignment));
                }
                [_] => self.notes.left_out(header.line, head, "is for the same assignment as an earlier column"),
                _ => self.notes.left_out(
                    header.line,
                    head,
                    "is the title of several assignments; use the short name of one",
                ),
            }
        }
    }

    /// Names a column with numbers that belong to nothing here.
    fn tell_unused(&mut self, line: u64, head: &str, at: usize, rows: &[Line]) {
        let name = fold(head.rsplit_once('(').map_or(head, |(before, _)| before));
        let is_known = OTHERS.contains(&&*fold(head)) || TOTALS.iter().any(|total| name.ends_with(total));
        let is_read_only = rows.iter().take(3).any(|row| row.cell(at).starts_with('('));
        let lower = head.to_lowercase();
        let is_beside_scores = lower.ends_with("_feedback")
            || OF_MOODLE.iter().chain(&OF_GRADESCOPE).any(|suffix| lower.ends_with(suffix));
        let has_numbers = rows.iter().any(|row| row.cell(at).contains(|c: char| c.is_ascii_digit()));
        if has_numbers && !self.is_named && !is_known && !is_read_only && !is_beside_scores {
            let message = format!(
                "is not a published assignment of {}; to import the column, name it with the short name of one",
                self.course.slug
            );
            self.notes.left_out(line, head, message);
        }
    }
}
