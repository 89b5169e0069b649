//! Reads the header of a grade file: which columns identify students, and which hold scores.

use lectern_grading::points;
use lectern_proto::internal::v1::AssignmentRecord;

use super::cells::{read_points, without_quote};
use super::{Columns, IdKind, Reader, ScoreColumn, ScoreKind};
use crate::access::actor::CourseAccess;
use crate::records::assignment::{self, points_possible};
use crate::requests::people::sis::Line;
use crate::store::phrases::rows;

/// The lowercase headers of columns that identify a student, most reliable first.
const ID_COLUMNS: [(&str, IdKind); 10] = [
    ("id", IdKind::Account),
    ("sis user id", IdKind::Sis),
    ("sis_user_id", IdKind::Sis),
    ("user_id", IdKind::Sis),
    ("sis login id", IdKind::Username),
    ("login_id", IdKind::Username),
    ("login", IdKind::Username),
    ("username", IdKind::Username),
    ("email", IdKind::Username),
    ("student", IdKind::Any),
];

/// Canvas gradebook columns that hold neither a student id nor a grade.
const IGNORED_COLUMNS: [&str; 5] = ["section", "root account", "integration id", "notes", "full_name"];

/// The header suffixes of Canvas's total columns.
const TOTAL_SUFFIXES: [&str; 10] = [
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
];

/// The headers accepted for the score column when the request specifies the assignment.
const SCORE_COLUMNS: [&str; 4] = ["score", "grade", "points", "total"];
/// The header that marks a file's scores as before late deductions. `grade export` writes it.
const DEDUCTION_COLUMN: &str = "late deduction (read only)";

impl Reader<'_> {
    /// Parses the header row. Returns the id and score columns, and the assignments that have a score column.
    pub(super) fn parse_header(
        &mut self,
        access: &CourseAccess,
        header: &Line,
        points_row: Option<&Line>,
        requested: Option<AssignmentRecord>,
        published: Vec<AssignmentRecord>,
    ) -> (Columns, Vec<AssignmentRecord>) {
        let mut columns = Columns::default();
        let mut found: Vec<AssignmentRecord> = Vec::new();
        let is_read_only = |column: usize| {
            points_row
                .and_then(|row| row.cells.get(column))
                .is_some_and(|cell| cell.eq_ignore_ascii_case("(read only)"))
        };

        for (column, head) in header.cells.iter().enumerate() {
            let lower = head.to_lowercase();
            if let Some((_, id)) = ID_COLUMNS.iter().find(|(name, _)| *name == lower) {
                columns.ids.push((column, *id));
                continue;
            }

            if lower == DEDUCTION_COLUMN {
                if self.score_kind.may_be_final() {
                    self.score_kind = ScoreKind::Exported;
                }
                continue;
            }

            let is_calculated = is_read_only(column) || TOTAL_SUFFIXES.iter().any(|total| lower.ends_with(total));
            let candidates = match &requested {
                Some(requested) if SCORE_COLUMNS.contains(&&*lower) => vec![requested],
                Some(requested) => matching_assignments(head, std::slice::from_ref(requested)),
                None if is_calculated => Vec::new(),
                None => matching_assignments(head, &published),
            };

            let assignment = match &candidates[..] {
                [assignment] => *assignment,
                [] => {
                    let is_known = head.is_empty() || is_calculated || IGNORED_COLUMNS.contains(&&*lower);
                    if !is_known && requested.is_none() {
                        self.add_problem(header.line, head, rows::unknown_column(&access.course.slug));
                    }
                    continue;
                }
                _ => {
                    self.add_problem(header.line, head, rows::ambiguous_column());
                    continue;
                }
            };

            if found.iter().any(|it| it.assignment_id == assignment.assignment_id) {
                self.add_problem(header.line, head, rows::repeated_column());
                continue;
            }

            columns.scores.push(ScoreColumn { position: column, assignment: found.len() });
            found.push(assignment.clone());
        }

        // Canvas uses the `Student` column for display names, so ignore that column if the file has other id columns.
        if columns.ids.iter().any(|(_, id)| *id != IdKind::Any) {
            columns.ids.retain(|(_, id)| *id != IdKind::Any);
        }
        if columns.ids.is_empty() {
            self.add_problem(header.line, "", rows::no_student_column());
        }

        if columns.scores.is_empty() && self.problems.is_empty() {
            self.add_problem(header.line, "", rows::no_score_column());
        }
        (columns, found)
    }

    /// Checks that the "Points Possible" row matches each assignment's current maximum points, because the file's
    /// scores are relative to that row.
    pub(super) fn check_points_possible(
        &mut self,
        points_row: &Line,
        columns: &Columns,
        assignments: &[AssignmentRecord],
    ) {
        for column in &columns.scores {
            let assignment = &assignments[column.assignment];
            let cell = points_row.cells.get(column.position).map_or("", String::as_str);
            let current_points = points_possible(assignment);
            if !cell.is_empty() && read_points(cell) != Ok(current_points) {
                self.add_problem(
                    points_row.line,
                    &assignment.slug,
                    rows::other_points(&cell, &points::format(current_points)),
                );
            }
        }
    }
}

/// Returns the assignments that match a column header.
///
/// The header is matched by slug first, which finds at most one assignment. Examples are `hw1`, and `Homework 1 (hw1)`
/// from Lectern's export. Otherwise the header is matched by title, which can find several assignments. Examples are
/// `Homework 1`, and `Homework 1 (5381)` from Canvas's export, where the number is Canvas's id.
fn matching_assignments<'a>(head: &str, assignments: &'a [AssignmentRecord]) -> Vec<&'a AssignmentRecord> {
    let head = without_quote(head);
    let (before, in_brackets) = head.strip_suffix(')').and_then(|rest| rest.rsplit_once('(')).unwrap_or((head, ""));
    let matches_slug =
        |it: &&AssignmentRecord| [head, in_brackets].iter().any(|name| name.eq_ignore_ascii_case(&it.slug));
    if let Some(named) = assignments.iter().find(matches_slug) {
        return vec![named];
    }

    let has_canvas_id = !in_brackets.is_empty() && in_brackets.bytes().all(|byte| byte.is_ascii_digit());
    let title = if has_canvas_id { before.trim_end() } else { head };
    assignments.iter().filter(|it| [head, title].contains(&assignment::title(it))).collect()
}
