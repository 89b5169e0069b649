//! Previews a bulk grade change, and checks that a confirmed change still matches its preview.

use lectern_grading::points;
use lectern_proto::v1;
use lectern_proto::v1::change_grades_request::What;

use super::{Change, Plan, build_plan, count, effects, excuses, notes};
use crate::access::prelude::*;
use crate::records::grade;
use crate::requests::grading::recalculation::catch_up;
use crate::store::phrases;
use crate::store::phrases::rows;

/// The error for a stale preview lists at most this many recently changed grades.
const MAX_LISTED_CONFLICTS: usize = 5;

/// Previews the effect of `change_grades` without changing anything.
pub fn preview_grades(view: &View<'_>, request: &v1::ChangeGradesRequest) -> Result<v1::ChangeGradesResponse> {
    catch_up::before_preview(view, &request.course, |view| preview_plan(view, request))
}

pub(super) fn preview_plan(view: &View<'_>, request: &v1::ChangeGradesRequest) -> Result<v1::ChangeGradesResponse> {
    let plan = build_plan(view, request)?;
    let mut response = to_response(&plan, view.store)?;
    if matches!(request.what, Some(What::Csv(_))) {
        notes::annotate_import(view, &plan, &mut response.changes)?;
    }

    response.already_curved = count(plan.already_curved);
    response.changes_curves = plan.curves.is_some();
    response.is_repeated_curve = plan.is_repeated_curve;
    response.curves_removed = count(plan.changes.iter().filter(|change| change.removes_curves()).count());

    let mut unseen = Vec::new();
    for change in &plan.changes {
        if plan.hides(view.store, change)? {
            unseen.push(Some(change.student.clone()));
        }
    }

    let excuses = excuses::preview(&plan);
    effects::play(view, plan, &mut response.changes)?;
    response.changes.retain(|row| !unseen.contains(&row.student));
    response.changes.extend(excuses);
    Ok(response)
}

/// Lists the plan's changes, followed by the grades that it skips.
pub(super) fn to_response(plan: &Plan, store: &dyn Store) -> StoreResult<v1::ChangeGradesResponse> {
    let slug = |assignment: usize| plan.assignments[assignment].slug.clone();
    let is_excused = |it: &Change| grade::is_excused(store, &plan.assignments[it.assignment], &it.user_id);
    let excused: Vec<bool> = plan.changes.iter().map(is_excused).collect::<StoreResult<_>>()?;

    let changes = plan.changes.iter().zip(excused).map(|(change, excused)| v1::GradeChange {
        excused,
        line: change.line,
        student: Some(change.student.clone()),
        assignment_slug: slug(change.assignment),
        before: change.before.as_ref().map(grade::score),
        after: change.after.score(),
        ..Default::default()
    });

    let skipped = plan.skipped.iter().map(|skipped| v1::GradeChange {
        line: 0,
        student: Some(skipped.student.clone()),
        assignment_slug: slug(skipped.assignment),
        before: skipped.score,
        after: skipped.score,
        kept: phrases::render(&skipped.reason),
        ..Default::default()
    });

    Ok(v1::ChangeGradesResponse {
        changes: changes.chain(skipped).collect(),
        changed: count(plan.changes.len()),
        unchanged: count(plan.unchanged),
        plan: plan.digest(store)?,
        ..Default::default()
    })
}

/// Rejects the plan if it differs from the previewed one. The error lists the most recently changed grades and who
/// changed them. An empty `preview_digest` skips the check.
pub(super) fn require_matches_preview(store: &dyn Store, plan: &Plan, preview_digest: &[u8]) -> Result<()> {
    if preview_digest.is_empty() || preview_digest == plan.digest(store)? {
        return Ok(());
    }

    let mut latest: Vec<&Change> = plan.changes.iter().filter(|change| change.before.is_some()).collect();
    latest.sort_by_key(|change| std::cmp::Reverse(change.before.as_ref().map(|grade| grade.graded_at_ms)));

    let mut conflicts = Vec::new();
    for change in latest.into_iter().take(MAX_LISTED_CONFLICTS) {
        let Some(grade) = &change.before else { continue };
        if plan.hides(store, change)? {
            continue;
        }

        let username = &change.student.username;
        let slug = &plan.assignments[change.assignment].slug;
        let given = points::format(grade::score(grade));
        conflicts.push(match grade::changed_by(grade) {
            "" => rows::score_changed_automatically(&username, &slug, &given),
            user_id => {
                rows::score_changed(&username, &slug, &given, &lookup::person(store, UserId::new(user_id))?.username)
            }
        });
    }

    if conflicts.is_empty() {
        return refuse(because::grades_changed());
    }
    refuse(because::grades_changed_to(&phrases::joined("; ", conflicts)))
}
