//! Keeps a course's formulas valid.
//!
//! A change is only refused if it introduces new errors. A formula can also stop fitting the course without being
//! edited, for example when a group gets more assignments than the formula has weights. Staff are then warned.

use std::mem::discriminant;

use lectern_grading::formula::{self, ErrorKind};
use lectern_grading::results::{self, FormulaProblem, Occasion, TableError};
use lectern_grading::{Percent, points};
use lectern_proto::POINT;
use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::{AssignmentSettings, GradingPolicy};

use crate::access::prelude::*;
use crate::records::admission;
use crate::records::outline::StoredOutline;
use crate::store::refusal::Refusal;

/// The maximum size of a formula in bytes. The parser has a lower limit in characters.
const MAX_FORMULA_BYTES: usize = 4 * formula::MAX_LENGTH;

/// Validates a new grading policy's calculated columns, result table and grading scheme. Also trims whitespace from the
/// names, labels and formulas in `after`.
pub(crate) fn check_policy(
    store: &dyn Store,
    course_id: &CourseId,
    before: &GradingPolicy,
    after: &mut GradingPolicy,
) -> Result<()> {
    for column in &mut after.columns {
        column.name = validate::line("name", &column.name)?;
        column.formula = trimmed(&column.formula)?;
    }
    for row in &mut after.results {
        row.label = validate::line("label", &row.label)?;
        row.condition = trimmed(&row.condition)?;
    }

    check_table(after)?;
    if after.levels != before.levels {
        check_scheme(before, after)?;
    }
    if after.columns == before.columns && after.results == before.results {
        return Ok(());
    }

    let course = StoredOutline::read(store, course_id)?;
    check_column_names(&course, before, after)?;
    check_formulas(course, before, after)
}

/// Refuses a new column that has the name of a group or an assignment. A formula couldn't tell them apart.
fn check_column_names(course: &StoredOutline, before: &GradingPolicy, after: &GradingPolicy) -> Result<()> {
    for column in &after.columns {
        let is_new = before.columns.iter().all(|old| old.name != column.name);
        let names_group = course.groups.iter().any(|group| group.slug == column.name);
        let names_assignment = course.assignments.iter().any(|assignment| assignment.slug == column.name);
        if is_new && (names_group || names_assignment) {
            return refuse(because::column_name_taken(&column.name));
        }
    }
    Ok(())
}

/// Refuses the policy `after` if it gives any formula a new problem.
fn check_formulas(mut course: StoredOutline, before: &GradingPolicy, after: &GradingPolicy) -> Result<()> {
    let old_problems = course.problems();
    course.policy = after.clone();
    course.bind(Occasion::Saved);
    let problems = course.problems_since(&old_problems);

    // A mistake in what the user just typed comes first, because it may cause the other problems.
    if let Some(problem) = problems.iter().find(|problem| is_in_edited_formula(problem, before)) {
        return refuse(bad_formula(problem));
    }
    if let Some(problem) = problems.first() {
        check_no_lost_name(problem)?;
        return refuse(bad_formula(problem));
    }
    Ok(())
}

fn is_in_edited_formula(problem: &FormulaProblem, before: &GradingPolicy) -> bool {
    let is_prerequisite = matches!(problem.place, results::Place::Prerequisite(_));
    let is_old_column = before.columns.iter().any(|column| column.formula == problem.formula);
    let is_old_condition = before.results.iter().any(|row| row.condition == problem.formula);
    !is_prerequisite && !is_old_column && !is_old_condition
}

/// Validates and trims an assignment's prerequisite. `before` is `None` for a new assignment.
pub(crate) fn check_prerequisite(
    store: &dyn Store,
    access: &CourseAccess,
    slug: &str,
    before: Option<&AssignmentRecord>,
    settings: &mut AssignmentSettings,
) -> Result<()> {
    // Collapse whitespace. Clients edit a prerequisite in a one-line field, and must be able to send it back unchanged.
    settings.prerequisite = trimmed(&settings.prerequisite)?.split_whitespace().collect::<Vec<_>>().join(" ");
    if settings.prerequisite == before.map_or("", admission::prerequisite) {
        return Ok(());
    }
    access.require_instructor()?;

    let mut course = StoredOutline::read(store, access.course.id())?;
    let changed =
        AssignmentRecord { slug: slug.into(), settings: Some(settings.clone()), ..AssignmentRecord::default() };
    match course.assignments.iter_mut().find(|assignment| assignment.slug == slug) {
        Some(assignment) => assignment.settings = changed.settings,
        None => course.assignments.push(changed),
    }

    let place = results::Place::Prerequisite(slug.into());
    match course.problems().iter().find(|problem| problem.place == place) {
        Some(problem) => refuse(bad_formula(problem)),
        None => Ok(()),
    }
}

/// Refuses to delete the assignment or group with the given id if a formula names it.
pub(crate) fn check_deletion(store: &dyn Store, course_id: &CourseId, id: &str) -> Result<()> {
    let mut course = StoredOutline::read(store, course_id)?;
    let old_problems = course.problems();
    course.groups.retain(|group| group.group_id != id);
    course.assignments.retain(|assignment| assignment.assignment_id != id);

    course.problems_since(&old_problems).iter().try_for_each(check_no_lost_name)
}

fn trimmed(formula: &str) -> Result<String> {
    validate::body("formula", formula, MAX_FORMULA_BYTES)?;
    Ok(formula.trim().into())
}

fn check_table(policy: &GradingPolicy) -> Result<()> {
    let Err(error) = results::check_table(policy) else { return Ok(()) };
    refuse(match error {
        TableError::TooMany => because::too_many_formulas(&results::MAX_COLUMNS, &results::MAX_ROWS),
        TableError::ColumnName(name) => because::bad_column_name(&name, &formula::MAX_NAME),
        TableError::DuplicateColumn(name) => because::column_name_taken(&name),
        TableError::Label(label) => because::bad_result_label(&label, &results::MAX_LABEL),
        TableError::UnknownColumn(label) => because::label_names_no_column(&label),
        TableError::NoScheme => because::letter_needs_scheme(&results::LETTER),
        TableError::Unconditional(label) => because::result_without_condition(&label),
        TableError::NoLastRow => because::no_last_result(),
    })
}

/// Refuses a changed grading scheme if the result table doesn't use it, or if its boundaries appear to be in points
/// instead of percentages.
fn check_scheme(before: &GradingPolicy, after: &GradingPolicy) -> Result<()> {
    let Some(top) = after.levels.first() else { return Ok(()) };

    let is_unused = !after.results.is_empty() && after.results.iter().all(|row| row.label != results::LETTER);
    if is_unused && after.results == before.results {
        return refuse(because::scheme_unused(&results::LETTER));
    }

    if results::is_out_of_reach(after, Percent(top.from)) && before.levels.first() != Some(top) {
        let boundary = points::format(top.from * (POINT / 100));
        return refuse(because::scheme_out_of_reach(&top.name, &boundary));
    }
    Ok(())
}

fn bad_formula(problem: &FormulaProblem) -> Refusal {
    let FormulaProblem { place, formula, error } = problem;
    let position = error.position(formula);
    let excerpt = error.excerpt(formula);
    because::bad_formula(&place.to_string(), &position, &error.to_string(), &excerpt).with("position", position)
}

/// Refuses a change if `problem` shows that it removes a column, group or assignment that a formula still uses.
fn check_no_lost_name(problem: &FormulaProblem) -> Result<()> {
    match &problem.error.kind {
        ErrorKind::UnknownName { name, .. } => refuse(because::formula_uses(&problem.place.to_string(), name)),
        _ => Ok(()),
    }
}

impl StoredOutline {
    fn problems(&self) -> Vec<FormulaProblem> {
        results::problems(&self.policy, &self.outline())
    }

    /// Returns the problems that are not among `old`.
    fn problems_since(&self, old: &[FormulaProblem]) -> Vec<FormulaProblem> {
        let mut problems = self.problems();
        problems.retain(|problem| !old.iter().any(|old| is_same_problem(old, problem)));
        problems
    }
}

/// Compares only the kinds of the errors, because their details can change while the mistake stays the same.
fn is_same_problem(a: &FormulaProblem, b: &FormulaProblem) -> bool {
    a.place == b.place && a.formula == b.formula && discriminant(&a.error.kind) == discriminant(&b.error.kind)
}
