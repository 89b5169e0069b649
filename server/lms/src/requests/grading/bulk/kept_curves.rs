//! Adds a curve to a grade, and removes it again. The raw score and its origin stay, so corrections still reach it.
//!
//! A grade keeps a list of its curves, each with the id of the bulk change that added it. For example, a raw 70 with a
//! curve of +5 shows 75. If the raw score is corrected to 72, it shows 77, and undoing the curve then leaves 72.

use lectern_proto::internal::v1::{
    AssignmentRecord, BulkChangeRecord, BulkGradeRecord, CurveRecord, CurvedRecord, GradeRecord,
};

use crate::access::context::{Tx, View};
use crate::records::origin::Origin;
use crate::records::{anonymous, curves, grade};
use crate::requests::grading::bulk::{Change, NewGrade, Plan};
use crate::rules::saved_grades;
use crate::rules::settle::{self, Cause};
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::{StoreExt, limits, paging, tables};

/// A grade that gains or loses a curve without effect on today's score, for example because it is at the cap. It counts
/// as unchanged, and keeps its revision.
pub(super) struct QuietChange {
    before: GradeRecord,
    after: GradeRecord,
}

/// The result of [`plan_removing`].
#[derive(PartialEq, Eq)]
pub(super) enum Removal {
    /// The plan removes the curve from the score.
    Planned,
    /// The score no longer has the curve. If a typed score replaced it, the plan removes it from the replaced score.
    NotOnScore,
}

/// Returns the assignment of a plan that adds or removes a curve. Such a plan has exactly one.
fn curved_assignment(plan: &Plan) -> &AssignmentRecord {
    &plan.assignments[0]
}

/// Returns false if a curve must overwrite the score instead. That is so for missing work, whose curve ends when the work
/// arrives, and for grades that still follow the rules of an older release.
pub(super) fn can_keep(grade: &GradeRecord) -> bool {
    Origin::of(grade) != Origin::Missing && grade.points_possible.is_some() && grade.quiz_curve.is_none()
}

/// Plans to give a grade the curves of `after`. If its score stays, it counts as changed only with `is_listed`.
pub(super) fn plan_adding(
    view: &View<'_>,
    plan: &mut Plan,
    before: GradeRecord,
    after: GradeRecord,
    is_listed: bool,
) -> Result<()> {
    let after = settle::apply_curves(view, &plan.access.course, curved_assignment(plan), after)?;
    if !is_listed && grade::score(&after) == grade::score(&before) {
        plan.unchanged += 1;
        plan.quiet_changes.push(QuietChange { before, after });
        return Ok(());
    }
    add_change(view, plan, before, GradeRecord { restored_revision: None, ..after })
}

/// Plans to remove the curve that `change_id` added. `saved` is what that change saved for an undo.
pub(super) fn plan_removing(
    view: &View<'_>,
    plan: &mut Plan,
    change_id: &str,
    saved: &BulkGradeRecord,
    before: GradeRecord,
) -> Result<Removal> {
    let remaining = without_change(view, &before, change_id, saved)?;
    if remaining == before.curved {
        // Clearing the typed score that dropped the curve must not bring it back.
        let mut after = before.clone();
        if let Some(replaced) = &mut after.replaced {
            replaced.curved = curves::only(replaced.curved.as_ref(), |curve| !comes_from(curve, change_id));
            plan.quiet_changes.push(QuietChange { before, after });
        }
        return Ok(Removal::NotOnScore);
    }

    let after = curves::with_raw_score(before.clone(), curves::raw_score(&before), remaining);
    let mut after = settle::apply_curves(view, &plan.access.course, curved_assignment(plan), after)?;

    let uncurved = saved.before.clone().unwrap_or_default();
    let was_added_quietly = uncurved.revision == saved.revision;
    if was_added_quietly && grade::score(&after) == grade::score(&before) {
        plan.quiet_changes.push(QuietChange { before, after });
        return Ok(Removal::Planned);
    }

    after.restored_revision = None;
    if saved_grades::is_untouched(saved, Some(&before)) {
        // The grade is as it was, so the bulk change before the curve can be undone next. That undo looks for the
        // revision that it wrote: the one an earlier undo restored, else the one that gave the score, else the last one.
        after.restored_revision = uncurved.restored_revision.or(uncurved.given_revision).or(Some(uncurved.revision));
        after.own = uncurved.own;
        after.from_file = uncurved.from_file;
        restore_dropped(view, &mut after, &uncurved)?;
    }
    add_change(view, plan, before, after)?;
    Ok(Removal::Planned)
}

/// Plans to remove the copies of a curve from the grades that got their scores after it.
pub(super) fn plan_removing_copies(view: &View<'_>, plan: &mut Plan, change_id: &str) -> Result<()> {
    let assignment_id = curved_assignment(plan).id().to_owned();
    paging::each(view.store, tables::Grades, &*assignment_id, limits::STUDENTS_COUNTED, |grade| {
        if has_copy(&grade, change_id)
            && !view.store.contains(tables::BulkGrades, (change_id, &*assignment_id, grade.user_id()))?
        {
            plan_removing(view, plan, change_id, &BulkGradeRecord::default(), grade)?;
        }
        Ok(())
    })
}

/// Returns true if the grade has, or has dropped, a copy of the curve that `change_id` added.
pub(super) fn has_copy(grade: &GradeRecord, change_id: &str) -> bool {
    let mut all = grade.curved.iter().chain(curves::dropped(grade)).flat_map(|curved| &curved.curves);
    all.any(|curve| curve.original_change_id == change_id)
}

/// Returns true if the bulk change added this curve, or the one that it is a copy of.
fn comes_from(curve: &CurveRecord, change_id: &str) -> bool {
    curve.change_id == change_id || curve.original_change_id == change_id
}

/// Returns the grade's curves without those of `change_id`. A curve that it replaced returns, unless that was undone.
fn without_change(
    view: &View<'_>,
    grade: &GradeRecord,
    change_id: &str,
    saved: &BulkGradeRecord,
) -> Result<Option<CurvedRecord>> {
    let mut curved = curves::of_grade(grade);
    if let Some(replaced) = &saved.replaced_curve
        && !is_undone(view, grade, &replaced.change_id)?
        && let Some(curve) = curved.curves.iter_mut().find(|curve| curve.change_id == change_id)
    {
        curve.clone_from(replaced);
    }
    Ok(curves::only(Some(&curved), |curve| !comes_from(curve, change_id)))
}

/// Lets `grade` remember the curves that `saved` had dropped, apart from those that were undone since.
fn restore_dropped(view: &View<'_>, grade: &mut GradeRecord, saved: &GradeRecord) -> Result<()> {
    let Some(dropped) = curves::dropped(saved) else { return Ok(()) };
    let mut remaining = Vec::new();
    for curve in &dropped.curves {
        if !is_undone(view, grade, &curve.change_id)? {
            remaining.push(curve);
        }
    }

    grade.replaced.get_or_insert_default().curved = curves::only(Some(dropped), |curve| remaining.contains(&curve));
    Ok(())
}

fn is_undone(view: &View<'_>, grade: &GradeRecord, change_id: &str) -> Result<bool> {
    let record = view.store.get(tables::BulkChanges, (grade.course_id(), change_id))?;
    Ok(record.is_some_and(|record| record.undone_at_ms.is_some()))
}

/// Gives a grade that was saved by `change` the curves that were added since, and removes those that were undone since.
/// Returns true if its curves must be applied again.
pub(super) fn catch_up(
    view: &View<'_>,
    change: &BulkChangeRecord,
    saved: &mut GradeRecord,
    current: Option<&GradeRecord>,
) -> Result<bool> {
    let dropped = saved.replaced.as_ref().and_then(|replaced| replaced.curved.as_ref());
    let mut undone_ids = Vec::new();
    for curve in saved.curved.iter().chain(dropped).flat_map(|curved| &curved.curves) {
        let record = view.store.get(tables::BulkChanges, (saved.course_id(), &*curve.change_id))?;
        if record.is_some_and(|record| record.undone_at_ms > Some(change.at_ms)) {
            undone_ids.push(curve.change_id.clone());
        }
    }

    let remaining =
        |curved: Option<&CurvedRecord>| curves::only(curved, |curve| !undone_ids.contains(&curve.change_id));
    if let Some(replaced) = &mut saved.replaced {
        replaced.curved = remaining(replaced.curved.as_ref());
    }
    let mut curved = remaining(saved.curved.as_ref());

    // Ids sort by time.
    let later = curves::only(current.and_then(|now| now.curved.as_ref()), |curve| curve.change_id > change.change_id);
    if can_keep(saved)
        && let Some(later) = later
    {
        let earlier = curved.get_or_insert(CurvedRecord { out_of: later.out_of, ..CurvedRecord::default() });
        earlier.curves.retain(|curve| !later.curves.contains(curve));
        for curve in &later.curves {
            let key = (&*curve.change_id, saved.assignment_id(), saved.user_id());
            if let Some(replaced) = view.store.get(tables::BulkGrades, key)?.and_then(|row| row.replaced_curve) {
                earlier.curves.retain(|curve| curve.change_id != replaced.change_id);
            }
        }
        earlier.curves.extend(later.curves);
    }

    if curved == saved.curved {
        return Ok(false);
    }
    *saved = curves::with_raw_score(saved.clone(), curves::raw_score(saved), curved);
    Ok(true)
}

/// Plans to write a grade that differs only in its curves.
pub(super) fn add_change(view: &View<'_>, plan: &mut Plan, before: GradeRecord, mut after: GradeRecord) -> Result<()> {
    // Naming a person on an automatic score would turn it into a typed one.
    after.adjusted_by_user_id =
        if Origin::of(&before).is_person() { view.actor.user_id().into() } else { String::new() };

    let user_id = before.user_id().to_owned();
    let student = anonymous::person(view, curved_assignment(plan), &user_id)?;
    let after = NewGrade::Curved(Box::new(after));
    plan.changes.push(Change { line: 0, user_id, student, assignment: 0, before: Some(before), after });
    Ok(())
}

/// Writes a grade whose curves have changed, and returns it.
pub(super) fn write(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: &GradeRecord,
    planned: &GradeRecord,
    change_id: &str,
) -> Result<GradeRecord> {
    let mut after = GradeRecord {
        revision: before.revision + 1,
        graded_at_ms: tx.now_ms(),
        given_revision: None,
        given_at_ms: Some(grade::given_at_ms(before)),
        ..planned.clone()
    };

    let added_curve = name_new_curves(&mut after, change_id);
    if added_curve {
        let posts = grade::posts_manual_grades(&*tx.store, assignment)?;
        (after.posted, after.posted_at_ms) = grade::posting_state(posts, Some(before), tx.now_ms());
    }

    settle::put_grade(tx, assignment, Some(before), &after, Cause::Grader)?;
    Ok(after)
}

/// Writes the plan's quiet changes, and saves them for an undo.
pub(super) fn write_quiet_changes(tx: &mut Tx<'_, '_>, plan: &Plan, change_id: &str) -> Result<()> {
    for QuietChange { before, after } in &plan.quiet_changes {
        let assignment = curved_assignment(plan);
        let mut after = after.clone();
        let added_curve = name_new_curves(&mut after, change_id);
        settle::put_grade(tx, assignment, Some(before), &after, Cause::Details)?;

        let replaced_curve = plan.replaced_curves.get(before.user_id()).cloned();
        let saved = BulkGradeRecord {
            revision: after.revision,
            added_curve,
            replaced_curve,
            ..saved_grades::save(tx, Some(before))?
        };
        tx.put(tables::BulkGrades, (change_id, assignment.id(), after.user_id()), &saved);
    }
    Ok(())
}

/// Stores a repeated curve that changes no score. That is no bulk change, so the curve keeps the id of the first one.
pub(super) fn renew(tx: &mut Tx<'_, '_>, plan: &Plan) -> Result<()> {
    for QuietChange { before, after } in &plan.quiet_changes {
        let Some(replaced) = plan.replaced_curves.get(before.user_id()) else { continue };
        let mut after = after.clone();
        name_new_curves(&mut after, &replaced.change_id);
        settle::put_grade(tx, curved_assignment(plan), Some(before), &after, Cause::Details)?;
    }
    Ok(())
}

/// Gives the planned curves the id of their bulk change. Returns false if the grade has no new curve.
fn name_new_curves(grade: &mut GradeRecord, change_id: &str) -> bool {
    let mut has_new = false;
    for curve in grade.curved.iter_mut().flat_map(|curved| &mut curved.curves) {
        if curve.change_id.is_empty() {
            curve.change_id = change_id.into();
            has_new = true;
        }
    }
    has_new
}
