//! Plans a change of an assignment's curves: a new one (`new_curve.rs`), its extension to more scores (`like_class.rs`),
//! its scaling and its undo. Each replaces the assignment's list of curves, and the grades follow from that.
//!
//! A planned curve has no `change_id` until it is written.

pub(super) mod like_class;
pub(super) mod new_curve;

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{
    AssignmentRecord, BulkChangeRecord, CurveRecord, CurveScalingRecord, CurvesChangeRecord, CurvesRecord, GradeRecord,
};

use super::{Change, NewGrade, Plan};
use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::records::{anonymous, curves, grade};
use crate::rules;
use crate::rules::settle::{self, Cause};

/// Plans to give the plan's only assignment these curves, and each of its grades the score that follows.
fn replace(view: &View<'_>, plan: &mut Plan, record: CurvesRecord) -> Result<()> {
    let assignment = plan.assignments[0].clone();
    let mut planned = BTreeSet::new();
    for change in &mut plan.changes {
        planned.insert(change.user_id.clone());
        if let NewGrade::Grade(after) | NewGrade::Restored(after) = &mut change.after {
            **after = curves::apply(&record, &assignment, (**after).clone());
        }
    }

    paging::each(view.store, tables::Grades, assignment.id(), limits::STUDENTS_COUNTED, |before| {
        if planned.contains(before.user_id()) {
            return Ok(());
        }

        let after = curves::apply(&record, &assignment, before.clone());
        if after.curve_points != before.curve_points {
            add_change(view, plan, before, after)?;
        }
        Ok(())
    })?;

    unskip_curved(plan);
    plan.curves = Some(record);
    Ok(())
}

/// Plans to write a grade that differs only in its curves.
fn add_change(view: &View<'_>, plan: &mut Plan, before: GradeRecord, after: GradeRecord) -> Result<()> {
    let user_id = before.user_id().to_owned();
    let student = anonymous::person(view, &plan.assignments[0], &user_id)?;
    let after = NewGrade::Curved(Box::new(after));
    plan.changes.push(Change { line: 0, user_id, student, assignment: 0, before: Some(before), after });
    Ok(())
}

/// Removes the students whose curves change from the list of skipped ones.
fn unskip_curved(plan: &mut Plan) {
    let curved = plan.changes.iter().filter(|change| matches!(change.after, NewGrade::Curved(_)));
    let curved: BTreeSet<_> = curved.map(|change| &change.student.user_id).collect();
    plan.skipped.retain(|skipped| !curved.contains(&skipped.student.user_id));
}

/// Plans to scale the curves, because the class's typed scores are scaled from `former_points`.
pub(super) fn plan_scaling(view: &View<'_>, plan: &mut Plan, former_points: i64) -> Result<()> {
    let assignment = &plan.assignments[0];
    let points = points_possible(assignment);
    let has_factor = points > 0 && points != former_points;
    let mut record = curves::read(view.store, assignment)?;
    if record.curves.is_empty() || !has_factor || !rules::curves::follow_typed_scores(view.store, assignment)? {
        return Ok(());
    }

    for curve in &mut record.curves {
        rules::curves::rebase(curve, points, former_points);
    }
    record.scalings.push(CurveScalingRecord { change_id: String::new(), former_points, points });
    replace(view, plan, record)
}

/// Plans to take back what a bulk change did to an assignment's curves, if anything.
pub(super) fn plan_undo(view: &View<'_>, plan: &mut Plan, undone: &BulkChangeRecord) -> Result<()> {
    if let Some(change) = &undone.curves {
        return plan_redo(view, plan, change);
    }

    let change_id = &*undone.change_id;
    let course_id = plan.access.course.id();
    let Some((assignment_id, mut record)) = changed_by(view.store, course_id, change_id)? else { return Ok(()) };
    let Some(assignment) = lookup::assignment(view.store, course_id, &assignment_id)? else { return Ok(()) };

    record.curves.retain(|curve| curve.change_id != change_id && curve.original_change_id != change_id);
    if let Some(position) = record.scalings.iter().position(|scaling| scaling.change_id == change_id) {
        let scaling = record.scalings.remove(position);

        // Ids sort by time.
        for curve in record.curves.iter_mut().filter(|curve| origin_id(curve) < change_id) {
            rules::curves::rebase(curve, scaling.former_points, scaling.points);
        }
    }

    plan.assignments = vec![assignment];
    replace(view, plan, record)
}

/// Plans to bring back the curves that an undo has replaced. Refuses if they or the points have changed since.
fn plan_redo(view: &View<'_>, plan: &mut Plan, change: &CurvesChangeRecord) -> Result<()> {
    let assignment = lookup::assignment(view.store, plan.access.course.id(), &change.assignment_id)?;
    let Some(assignment) = assignment else { return Ok(()) };
    let has_new_points = points_possible(&assignment) != change.points_possible;
    if has_new_points || curves::read(view.store, &assignment)? != change.after.clone().unwrap_or_default() {
        return refuse(because::curves_changed(&assignment.slug));
    }

    plan.assignments = vec![assignment];
    replace(view, plan, change.before.clone().unwrap_or_default())
}

/// Returns the id of the bulk change that first gave a curve to anybody.
fn origin_id(curve: &CurveRecord) -> &str {
    if curve.original_change_id.is_empty() { &curve.change_id } else { &curve.original_change_id }
}

/// Returns the assignment whose curves a bulk change has added or scaled, with those curves. Returns `None` once that
/// was undone.
pub(super) fn changed_by(
    store: &dyn Store,
    course_id: &CourseId,
    change_id: &str,
) -> StoreResult<Option<(AssignmentIdBuf, CurvesRecord)>> {
    for (key, record) in store.records(tables::Curves, course_id, None, Order::Ascending, usize::MAX)? {
        let adds = record.curves.iter().any(|curve| curve.change_id == change_id);
        let scales = record.scalings.iter().any(|scaling| scaling.change_id == change_id);
        if adds || scales {
            let (_, assignment_id) = tables::Curves.parts(&key);
            return Ok(Some((assignment_id.to_owned(), record)));
        }
    }
    Ok(None)
}

/// Stores the plan's curves, and gives the new ones the id of their bulk change. For an undo, returns what it replaces.
pub(super) fn write(tx: &mut Tx<'_, '_>, plan: &Plan, change_id: &str) -> StoreResult<Option<CurvesChangeRecord>> {
    let Some(mut record) = plan.curves.clone() else { return Ok(None) };
    let assignment = &plan.assignments[0];
    let before = Some(curves::read(&*tx.store, assignment)?);

    let curve_ids = record.curves.iter_mut().map(|curve| &mut curve.change_id);
    let scaling_ids = record.scalings.iter_mut().map(|scaling| &mut scaling.change_id);
    for id in curve_ids.chain(scaling_ids).filter(|id| id.is_empty()) {
        change_id.clone_into(id);
    }
    rules::curves::put(tx, assignment, &record);

    if plan.undoes.is_none() {
        return Ok(None);
    }
    let after = Some(curves::read(&*tx.store, assignment)?);
    let assignment_id = assignment.assignment_id.clone();
    Ok(Some(CurvesChangeRecord { assignment_id, before, after, points_possible: points_possible(assignment) }))
}

/// Writes a grade whose curves have changed, and returns it. Like a new late penalty, that is no edit: it keeps no earlier
/// import from being undone.
pub(super) fn write_grade(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: &GradeRecord,
    planned: &GradeRecord,
) -> Result<GradeRecord> {
    let after = GradeRecord {
        revision: before.revision + 1,
        graded_at_ms: tx.now_ms(),
        given_revision: Some(before.given_revision.unwrap_or(before.revision)),
        given_at_ms: Some(grade::given_at_ms(before)),
        ..planned.clone()
    };

    settle::put_grade(tx, assignment, Some(before), &after, Cause::Grader)?;
    Ok(after)
}
