//! Imports grades from a CSV file. The file can use Canvas's gradebook columns, as the export does, or have one student
//! column and one column per assignment.
//!
//! An imported score is final, so no late deduction applies, unless the file has a late deduction column or the request
//! says that its scores are or may be raw. Empty cells and cells that match the current grade are ignored, which means that
//! reimporting an export changes nothing. Students can be identified by any id in the file.
//! If a row has several ids, they must agree. Feedback and posting status are preserved.
//!
//! An anonymously graded assignment needs its own file, which identifies students by their anonymous numbers. Names in
//! that file are never looked up. Otherwise, a duplicate-student error for a name and a number would reveal that the
//! number belongs to that student.

mod cells;
mod header;
mod new_grade;
mod scores;
mod students;
mod teams;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{AssignmentRecord, RowProblem, Words};
use lectern_proto::v1::{ChangeGradesRequest, PersonRef};

use crate::access::prelude::*;
use crate::records::{anonymous, assignment};
use crate::requests::grading::bulk::{Plan, check_change_limit, excuses, find_assignment};
use crate::requests::people::sis::{self, Line};
use crate::store::phrases;
use crate::store::phrases::{audit_messages, names, rows};
use crate::store::refusal::bad_row;

/// The first cell of the Canvas row that lists each assignment's maximum points.
const POINTS_POSSIBLE_LABEL: &str = "points possible";
/// The label with which Canvas marks assignments whose grades are posted manually. The label appears in a row above
/// "Points Possible".
const MANUAL_POSTING_LABEL: &str = "manual posting";

/// The kind of student id in a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum IdKind {
    Account,
    Sis,
    Username,
    /// Any of the other kinds, or a student's anonymous number.
    Any,
}

/// The positions of a file's id and score columns.
#[derive(Default)]
struct Columns {
    ids: Vec<(usize, IdKind)>,
    scores: Vec<ScoreColumn>,
}

/// The column that holds one assignment's scores.
struct ScoreColumn {
    position: usize,
    /// An index into `Plan::assignments`.
    assignment: usize,
}

/// What the scores in a file already include.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ScoreKind {
    /// The scores that students see. Nothing more is deducted.
    Final,
    /// Scores with curves but before late deductions, as `grade export` writes them.
    Exported,
    /// Scores before late deductions, because the request says that they are raw.
    Raw,
    /// Raw or final scores. Those that are neither of the stored ones are taken as raw.
    MayBeRaw,
}

impl ScoreKind {
    fn of(request: &ChangeGradesRequest) -> Self {
        match (request.raw_scores, request.may_be_raw) {
            (true, _) => Self::Raw,
            (false, true) => Self::MayBeRaw,
            (false, false) => Self::Final,
        }
    }

    /// Returns true if the file may hold the scores that the gradebook shows.
    fn may_be_final(self) -> bool {
        matches!(self, Self::Final | Self::MayBeRaw)
    }
}

/// The student that a row is about.
struct Student {
    user_id: UserIdBuf,
    /// The student as shown to the caller. Anonymized if the assignment is graded anonymously.
    person: PersonRef,
}

/// Plans the scores in `csv`, and the request's excuses.
pub(crate) fn plan(view: &View<'_>, access: CourseAccess, request: &ChangeGradesRequest, csv: &[u8]) -> Result<Plan> {
    let mut plan = if csv.is_empty() && !request.excuses.is_empty() {
        Plan::new(access, Vec::new(), "grade.import", Words::default())
    } else {
        plan_scores(view, access, request, csv)?
    };
    excuses::plan(view, &mut plan, &request.excuses)?;

    let mut slugs: Vec<&str> = Vec::new();
    for (index, assignment) in plan.assignments.iter().enumerate() {
        if plan.changes.iter().any(|change| change.assignment == index) {
            slugs.push(&assignment.slug);
        }
    }
    for excuse in plan.excuses.values() {
        if !slugs.contains(&&*excuse.slug) {
            slugs.push(&excuse.slug);
        }
    }

    plan.description = audit_messages::imported_from_file(&slugs.join(", "));
    Ok(plan)
}

fn plan_scores(view: &View<'_>, access: CourseAccess, request: &ChangeGradesRequest, csv: &[u8]) -> Result<Plan> {
    let requested = match &*request.assignment {
        "" => None,
        name => Some(find_assignment(view.store, &access, name)?),
    };

    let mut lines = sis::lines(&names::the_file(), csv)?.into_iter();
    let header = lines.next().ok_or_else(because::empty_grade_file)?;
    let mut rows: Vec<Line> = lines.collect();

    let is_posting_row =
        |row: &Line| row.cells.iter().all(|cell| cell.is_empty() || cell.eq_ignore_ascii_case(MANUAL_POSTING_LABEL));
    if rows.first().is_some_and(is_posting_row) {
        rows.remove(0);
    }

    let points_row = match rows.first() {
        Some(first) if first.cells.iter().any(|cell| cell.eq_ignore_ascii_case(POINTS_POSSIBLE_LABEL)) => {
            Some(rows.remove(0))
        }
        _ => None,
    };

    let mut reader = Reader {
        view,
        score_kind: ScoreKind::of(request),
        keep_curve: request.keep_curve,
        problems: Vec::new(),
        first_lines: BTreeMap::new(),
        team_scores: BTreeMap::new(),
    };

    let published = assignment::published_assignments(view.store, access.course.id())?;
    let (columns, assignments) = reader.parse_header(&access, &header, points_row.as_ref(), requested, published);
    if let Some(points_row) = &points_row {
        reader.check_points_possible(points_row, &columns, &assignments);
    }

    let mut plan = Plan::new(access, assignments, "grade.import", Words::default());

    // Rows can only be read if the header is valid.
    if reader.problems.is_empty() {
        for row in &rows {
            reader.read_row(&mut plan, &columns, row, header.cells.len())?;
            check_change_limit(&plan)?;
        }
    }

    if !reader.problems.is_empty() {
        return Err(sis::bad_rows(reader.problems).into());
    }

    reader.score_teammates(&mut plan)?;
    Ok(plan)
}

/// Reads a file and collects its problems, so that one refusal can list them all.
struct Reader<'a> {
    view: &'a View<'a>,
    score_kind: ScoreKind,
    /// Whether a grade's curves apply to its new score.
    keep_curve: bool,
    problems: Vec<RowProblem>,
    /// The line on which each student first appeared, by user id.
    first_lines: BTreeMap<UserIdBuf, u64>,
    /// The file's scores for team work, by index into `Plan::assignments` and student.
    team_scores: BTreeMap<(usize, UserIdBuf), i64>,
}

impl Reader<'_> {
    fn add_problem(&mut self, line: u64, subject: &str, message: Words) {
        self.problems.push(bad_row(line, subject, message));
    }

    /// Adds the changes in one row to the plan, or records what is wrong with the row.
    fn read_row(&mut self, plan: &mut Plan, columns: &Columns, row: &Line, width: usize) -> Result<()> {
        let is_named = !row.cells.iter().any(|cell| anonymous::is_anonymous_username(cell));
        let is_blank = |cell: &String| cell.is_empty() || (is_named && cell.eq_ignore_ascii_case("ex"));
        let has_scores =
            columns.scores.iter().any(|column| row.cells.get(column.position).is_some_and(|cell| !is_blank(cell)));
        if !has_scores && anonymous_assignment(plan).is_some() {
            // Skip rows without scores. For an anonymous assignment, the export has only names and excuses.
            return Ok(());
        }

        let mut errors = Vec::new();
        if row.cells.len() > width {
            errors.push(rows::too_many_cells(&row.cells.len(), &width));
        }

        let student = if errors.is_empty() { self.identify_student(plan, columns, row, &mut errors)? } else { None };
        let subject = match &student {
            Some(student) => student.person.username.clone(),
            None => students::first_id(columns, row),
        };

        if let Some(student) = student {
            if let Some(first) = self.first_lines.get(&student.user_id) {
                errors.push(rows::same_student(first));
            } else {
                self.first_lines.insert(student.user_id.clone(), row.line);
                self.read_scores(plan, columns, row, &student, &mut errors)?;
            }
        }

        if !errors.is_empty() {
            self.add_problem(row.line, &subject, phrases::joined("; ", errors));
        }
        Ok(())
    }
}

/// Returns the plan's assignment if the plan has only one assignment and it is graded anonymously. In that case, the
/// file identifies students by their anonymous numbers.
fn anonymous_assignment(plan: &Plan) -> Option<&AssignmentRecord> {
    match &plan.assignments[..] {
        [assignment] if anonymous::is_active(assignment) => Some(assignment),
        _ => None,
    }
}
