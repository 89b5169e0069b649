//! Bulk grade changes: importing a file (`import/`), applying a rule such as a curve (`rule.rs`), clearing typed scores
//! (`clear.rs`) and undoing an earlier change (`undo.rs`).
//!
//! Each operation first builds a `Plan` without writing anything, and then applies the plan (`write.rs`). A preview does
//! the same on a copy of the state (`effects.rs`), and also returns the plan's digest. If someone grades after the preview
//! and the digest no longer matches, the change is refused.
//!
//! The replaced grades are saved, so that a single command can undo the change. See `teams.rs` for the effect on team
//! grades.

mod clear;
mod curves;
mod effects;
mod excuses;
mod history;
pub(crate) mod import;
mod notes;
mod plan;
mod preview;
pub(crate) mod rule;
pub(crate) mod teams;
pub(crate) mod undo;
mod write;

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1;
use lectern_proto::v1::change_grades_request::What;

use crate::access::prelude::*;
use crate::records::{grade, late_terms};

pub use history::list_grade_changes;
pub use notes::list_score_notes;
pub(crate) use plan::{Change, NewGrade, Plan, SkippedGrade};
pub use preview::preview_grades;
use write::apply_plan;

/// The maximum number of grades that one command can change.
const MAX_CHANGES: usize = 10_000;
/// How many of a course's most recent bulk changes can be undone.
const UNDO_HISTORY_LEN: usize = 20;

/// Applies a bulk grade change atomically. If the request is refused, no grades change.
pub(crate) fn change_grades(
    tx: &mut Tx<'_, '_>,
    request: &v1::ChangeGradesRequest,
) -> Result<v1::ChangeGradesResponse> {
    if request.preview {
        return preview::preview_plan(&tx.view(), request);
    }

    let plan = build_plan(&tx.view(), request)?;

    preview::require_matches_preview(&*tx.store, &plan, &request.plan)?;
    let reason = validate::optional_line("reason", &request.reason)?;

    let changed = plan.changes.len();
    let unchanged = plan.unchanged;
    let changes_curves = plan.curves.is_some();
    let is_repeated_curve = plan.is_repeated_curve;

    let is_empty = changed == 0 && plan.excuses.is_empty() && !changes_curves;
    let change_id = if is_empty { String::new() } else { apply_plan(tx, plan, &reason)? };
    Ok(v1::ChangeGradesResponse {
        changed: count(changed),
        unchanged: count(unchanged),
        change_id,
        changes_curves,
        is_repeated_curve,
        ..Default::default()
    })
}

/// Checks the caller's access and plans the requested operation.
fn build_plan(view: &View<'_>, request: &v1::ChangeGradesRequest) -> Result<Plan> {
    let access = view.course(&request.course, Role::Staff)?;
    access.require_open()?;

    let mut plan = match &request.what {
        Some(What::Csv(csv)) => import::plan(view, access, request, csv),
        None if !request.excuses.is_empty() => import::plan(view, access, request, &[]),
        Some(_) if !request.excuses.is_empty() => refuse(because::no_grade_change()),
        Some(What::Rule(rule)) => rule::plan(view, access, &request.assignment, rule),
        Some(What::Undo(change_id)) => undo::plan(view, access, change_id),
        Some(What::Clear(scores)) => clear::plan(view, access, &request.assignment, scores),
        None => refuse(because::no_grade_change()),
    }?;
    check_change_limit(&plan)?;

    let first_grades = plan.changes.iter().filter(|change| change.before.is_none() && change.after.score().is_some());
    let first_grades = first_grades.map(|change| (&plan.assignments[change.assignment], &*change.user_id));
    late_terms::require_graded_retakes_paid(view.store, plan.access.course.id(), first_grades)?;

    let is_for_class = matches!(&request.what, Some(What::Rule(rule)) if rule.users.is_empty());
    if !is_for_class && plan.undoes.is_none() {
        teams::mark_individual_grades(view, &mut plan)?;
    }

    // Sort the skipped grades by displayed username, as the changes are sorted. Ordering by user id would reveal
    // identities under anonymous grading.
    plan.skipped.sort_by(|a, b| (a.assignment, &a.student.username).cmp(&(b.assignment, &b.student.username)));
    Ok(plan)
}

/// Rejects a plan with more than `MAX_CHANGES` changes. An import also runs this check while it is still building the
/// plan, because the complete plan for millions of cells wouldn't fit in memory.
fn check_change_limit(plan: &Plan) -> Result<()> {
    if plan.changes.len() + plan.excuses.len() <= MAX_CHANGES {
        return Ok(());
    }
    refuse(because::too_many_grade_changes(&MAX_CHANGES))
}

fn count(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

/// Returns a published assignment by slug or id.
fn find_assignment(store: &dyn Store, access: &CourseAccess, name: &str) -> Result<AssignmentRecord> {
    if name.is_empty() {
        return Err(because::no_assignment_named().into());
    }
    grade::gradable_assignment(store, access, name)
}

#[cfg(test)]
mod tests;
