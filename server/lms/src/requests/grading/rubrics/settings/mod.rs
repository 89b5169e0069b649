//! Sets and reads an assignment's rubric.

mod validation;

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, RubricRecord, ScheduledRescore};
use lectern_proto::v1::{self, Criterion, EventKind};

use crate::access::prelude::*;
use crate::records::assignment::{self, points_possible};
use crate::records::quizzes::quiz;
use crate::records::rubric;
use crate::rules::rubrics::{rescoring, typed_scores};
use crate::rules::{audit, unknown_fields};
use crate::store::phrases::names;
use crate::store::refusal::check_revision;

/// Sets an assignment's rubric, updates its points to match, and starts rescoring the existing marks.
pub(crate) fn set_rubric(tx: &mut Tx<'_, '_>, request: &v1::SetRubricRequest) -> Result<v1::SetRubricResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    let mut assignment = assignment::open(&*tx.store, &access, &request.assignment)?;
    let slug = assignment.slug.clone();
    if quiz::is_quiz(&assignment) {
        return refuse(because::quiz_takes_no_rubric(&slug));
    }
    if tx.store.contains_prefix(tables::Markings, assignment.id())? {
        // Once marks exist, changing the rubric changes grades.
        access.require_instructor()?;
    }

    let before = rubric::record(&*tx.store, &assignment)?;
    let revision = before.revision;
    check_revision(request.base_revision, revision, || Ok(because::rubric_changed(&slug, &revision)))?;
    let stored = v1::SetRubricRequest { criteria: before.criteria.clone(), ..v1::SetRubricRequest::default() };
    let completed = unknown_fields::keep(tx, request, Some(&stored))?;
    let criteria = validation::validate_criteria(&completed.criteria)?;

    audit::Entry::new(access.course.id(), "rubric.set", &format!("{}/{slug}", access.course.slug))
        .before(&describe_criteria(&before.criteria))
        .after(&describe_criteria(&criteria))
        .reason(&reason)
        .write(tx);

    let rubric = RubricRecord {
        course_id: assignment.course_id.clone(),
        assignment_id: assignment.assignment_id.clone(),
        criteria,
        revision: before.revision + 1,
    };
    tx.put(tables::Rubrics, assignment.id(), &rubric);

    let former_points = sync_assignment(tx, &mut assignment, &rubric)?;

    let rescore = ScheduledRescore {
        course_id: assignment.course_id.clone(),
        assignment_id: assignment.assignment_id.clone(),
        after_key: Vec::new(),
        actor_user_id: tx.actor.user_id().into(),
        reason,
        revision: rubric.revision,
        lower: request.lower,
        former_points,
        former_criteria: keys_and_points(before.criteria),
    };
    let scaled = scale_typed_scores(tx, &access, &assignment, &rescore)?;
    let rescored = rescoring::rescore_batch(tx, &access.course, &assignment, &rubric, &rescore)?;

    Ok(v1::SetRubricResponse {
        rubric: Some(rubric::to_proto(&access, &assignment, rubric)),
        changed: rescored.changed.saturating_add(scaled),
        more: rescored.more,
    })
}

/// Reduces criteria to what rescoring needs, because every batch of the job stores them.
fn keys_and_points(criteria: Vec<Criterion>) -> Vec<Criterion> {
    let reduce = |Criterion { key, points, .. }| Criterion { key, points, ..Criterion::default() };
    criteria.into_iter().map(reduce).collect()
}

/// Scales the typed scores to the assignment's new points, which only an instructor may do. Returns their number.
fn scale_typed_scores(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    rescore: &ScheduledRescore,
) -> Result<u32> {
    let typed = typed_scores::find(&*tx.store, assignment, rescore.former_points)?;
    if typed.is_empty() {
        return Ok(0);
    }

    access.require_instructor()?;
    typed_scores::save(tx, &access.course, assignment, &typed, rescore)?;
    Ok(u32::try_from(typed.len()).unwrap_or(u32::MAX))
}

/// Updates the assignment's points and rubric flag to match the rubric, and emits change events. Returns the former
/// points if either changed.
fn sync_assignment(
    tx: &mut Tx<'_, '_>,
    assignment: &mut AssignmentRecord,
    rubric: &RubricRecord,
) -> Result<Option<i64>> {
    let has_rubric = !rubric.criteria.is_empty();
    let former_points = points_possible(assignment);
    let possible = if has_rubric { lectern_grading::rubric::possible(&rubric.criteria) } else { former_points };
    validate::points(&names::points_of_all_criteria(), possible)?;

    let is_changed = assignment.rubric != has_rubric || former_points != possible;
    if is_changed {
        assignment.rubric = has_rubric;
        assignment.settings.get_or_insert_default().points_possible = possible;
        assignment.revision += 1;
        tx.put(tables::Assignments, (assignment.course_id(), assignment.id()), assignment);
    }

    let audience = if assignment::is_published(assignment) { Audience::Course } else { Audience::Staff };
    for kind in [EventKind::Rubric, EventKind::Assignment] {
        tx.event(kind, assignment.course_id(), &assignment.assignment_id, audience.clone());
    }

    if is_changed { Ok(Some(former_points)) } else { Ok(None) }
}

/// Returns an assignment's rubric. Students can read it once the assignment has opened for them.
pub fn get_rubric(view: &View<'_>, request: &v1::GetRubricRequest) -> Result<v1::GetRubricResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let assignment = assignment::open(view.store, &access, &request.assignment)?;
    if !assignment::is_open_to(view, &access, &assignment)? {
        return refuse(because::rubric_not_open(&assignment.slug));
    }

    let rubric = rubric::record(view.store, &assignment)?;
    Ok(v1::GetRubricResponse { rubric: Some(rubric::to_proto(&access, &assignment, rubric)) })
}

/// Formats the criteria's keys and points for the audit trail.
fn describe_criteria(criteria: &[Criterion]) -> String {
    let describe = |criterion: &Criterion| format!("{} {}", criterion.key, points::format(criterion.points));
    criteria.iter().map(describe).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests;
