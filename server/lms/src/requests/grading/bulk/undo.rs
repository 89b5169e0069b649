//! Undoes a bulk grade change.
//!
//! Grades that someone has edited since the change are skipped. Automatic updates to the late deduction don't count as
//! edits. Other undos don't count as edits either, so several changes can be undone in sequence. A curve is removed from
//! the assignment (`curves/`), and a cleared score returns over any automatic one (`clear.rs`).

use lectern_proto::internal::v1::{
    AssignmentRecord, BulkChangeRecord, BulkGradeRecord, CourseRecord, GradeRecord, MarkRecord, Words,
};

use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::records::origin::Origin;
use crate::records::{anonymous, grade, marking, team};
use crate::requests::grading::bulk::{Change, MAX_CHANGES, NewGrade, Plan, clear, curves, excuses};
use crate::rules::rubrics::typed_scores;
use crate::rules::settle::Cause;
use crate::rules::{calculated_score, saved_grades, settle};
use crate::store::decode;
use crate::store::phrases::{Value, audit_messages, rows};

pub(crate) fn plan(view: &View<'_>, access: CourseAccess, change_id: &str) -> Result<Plan> {
    let course_id = access.course.id().to_owned();
    let Some(record) = view.store.get(tables::BulkChanges, (&course_id, change_id))? else {
        return refuse(because::no_grade_change_to_undo(&change_id, &access.course.slug));
    };
    if record.actor_user_id != view.actor.user_id() {
        access.require_instructor()?;
    }

    // A curve is in effect again if its undo was undone.
    if record.undone_at_ms.is_some() && curves::changed_by(view.store, &course_id, change_id)?.is_none() {
        return refuse(because::undone_already());
    }

    if record.what_words.as_ref().is_some_and(is_change_of_points) {
        return refuse(because::scaled_with_points());
    }

    let description = audit_messages::undone(&record.what_words.clone().unwrap_or_else(|| record.what.to_words()));
    let mut plan = Plan::new(access, Vec::new(), "grade.undo", description);
    for (key, bytes) in view.store.prefix(tables::BulkGrades, change_id, None, Order::Ascending, MAX_CHANGES)? {
        let (_, assignment_id, user_id) = tables::BulkGrades.parts(&key);

        // The assignment should always exist, since assignments with grades can't be deleted.
        let Some(assignment) = lookup::assignment(view.store, &course_id, assignment_id)? else { continue };
        let saved: BulkGradeRecord = decode(Table::BulkGrades, &bytes)?;
        if let Some(was_excused) = saved.was_excused {
            excuses::plan_one(view, &mut plan, &assignment, user_id, was_excused)?;
        }

        if !saved.only_excuse {
            plan_restore(view, &mut plan, &record, assignment, user_id, saved)?;
        }
    }

    curves::plan_undo(view, &mut plan, &record)?;

    plan.changes.sort_by(|a, b| (a.assignment, &a.student.username).cmp(&(b.assignment, &b.student.username)));
    plan.undoes = Some(record);
    Ok(plan)
}

/// Notes that a scaling came with new points. Its undo would leave the former scores out of those points.
pub(crate) fn mark_as_change_of_points(tx: &mut Tx<'_, '_>, course: &str, change_id: &str) -> Result<()> {
    let course = lookup::course(&*tx.store, course)?.unwrap_or_default();
    let Some(mut record) = tx.store.get(tables::BulkChanges, (course.id(), change_id))? else { return Ok(()) };

    record.what_words = record.what_words.map(|words| audit_messages::with_new_points(&words));
    tx.put(tables::BulkChanges, (course.id(), change_id), &record);
    Ok(())
}

fn is_change_of_points(description: &Words) -> bool {
    // A phrase's name never changes, so it identifies the kind of change.
    description.phrase == audit_messages::with_new_points(&"").phrase
}

fn plan_restore(
    view: &View<'_>,
    plan: &mut Plan,
    undone: &BulkChangeRecord,
    assignment: AssignmentRecord,
    user_id: &UserId,
    saved: BulkGradeRecord,
) -> Result<()> {
    let is_visible = plan.access.sees_user(view.store, user_id)?;
    if !is_visible && !was_shared_with_visible(view, &plan.access, &saved)? {
        return refuse(because::undo_outside_your_sections());
    }

    let current = grade::grade(view.store, assignment.id(), user_id)?;
    let student = anonymous::person(view, &assignment, user_id)?;
    let assignment_index = plan.assignments.iter().position(|it| it.assignment_id == assignment.assignment_id);
    let assignment_index = assignment_index.unwrap_or_else(|| {
        plan.assignments.push(assignment);
        plan.assignments.len() - 1
    });

    let is_untouched = saved_grades::is_untouched(&saved, current.as_ref())
        || clear::is_still_cleared(view.store, undone, &plan.assignments[assignment_index], current.as_ref())?;

    // An edited grade loses the curve together with the rest of the class.
    if saved.added_curve && !is_untouched {
        return Ok(());
    }

    // A scaling doesn't reach a cleared score, so nobody knows what it is worth out of other points.
    let assignment = &plan.assignments[assignment_index];
    let is_cleared = current.as_ref().is_none_or(|now| !grade::is_typed(assignment, now));
    let has_other_points = |before: &GradeRecord| before.points_possible != points_possible(assignment);
    if is_cleared
        && !assignment.rubric
        && saved.before.as_ref().is_some_and(|before| grade::is_typed(assignment, before) && has_other_points(before))
    {
        if is_visible {
            plan.skip(student, assignment_index, current.as_ref(), rows::points_changed_since());
        }
        return Ok(());
    }

    let loses_feedback = saved.before.is_none()
        && current.as_ref().is_some_and(|now| !now.feedback.is_empty() || !now.feedback_file_ids.is_empty());
    if loses_feedback || !is_untouched {
        let reason = match current.as_ref().map(grade::changed_by) {
            None | Some("") => rows::changed_since(),
            Some(grader) => rows::changed_since_by(&lookup::person(view.store, UserId::new(grader))?.username),
        };
        if is_visible {
            plan.skip(student, assignment_index, current.as_ref(), reason);
        }
        return Ok(());
    }

    let course = &plan.access.course;
    let assignment = &plan.assignments[assignment_index];
    let cleared_feedback = saved.before.as_ref().map_or_default(|it| it.feedback.clone());
    let marked_since = newer_total(view, course, assignment, saved.before.as_ref(), current.as_ref())?;
    let restored = match saved.before {
        Some(before) => refresh(view, course, assignment, before, current.as_ref())?,
        None => None,
    };

    let after = match (marked_since, restored) {
        (Some(total), _) => total,
        (None, None) => NewGrade::Removed,
        (None, Some(before)) => NewGrade::Restored(Box::new(with_details(before, current.as_ref(), cleared_feedback))),
    };
    plan.changes.push(Change {
        line: 0,
        user_id: user_id.into(),
        student,
        assignment: assignment_index,
        before: current,
        after,
    });
    Ok(())
}

/// If the rubric was scored beneath the imported score, returns what it now gives in place of the `saved` grade.
fn newer_total(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    saved: Option<&GradeRecord>,
    current: Option<&GradeRecord>,
) -> Result<Option<NewGrade>> {
    let is_typed = |grade: &GradeRecord| Origin::of(grade) == Origin::Typed;
    let Some(imported) = current.filter(|current| is_typed(current)) else { return Ok(None) };
    if !assignment.rubric || saved.is_some_and(|saved| is_typed(saved) || saved.attempt != imported.attempt) {
        return Ok(None);
    }

    let marking = marking::read(view.store, assignment, imported.user_id(), imported.attempt)?.unwrap_or_default();
    let is_marked_since =
        |mark: &MarkRecord| !mark.grader_user_id.is_empty() && mark.marked_at_ms >= grade::given_at_ms(imported);
    let saved_total = saved.filter(|saved| saved.by_rubric).and_then(|saved| saved.raw_score);
    let total = calculated_score::raw_score(view.store, assignment, imported)?;
    if total == saved_total || (total.is_none() && !marking.marks.iter().any(is_marked_since)) {
        return Ok(None);
    }

    let beneath = calculated_score::beneath(view, course, assignment, imported)?;
    Ok(Some(NewGrade::Cleared(beneath.map(Box::new))))
}

/// Returns true if the saved grade was that of a team with a member whom the caller sees. Clearing reaches such grades.
fn was_shared_with_visible(view: &View<'_>, access: &CourseAccess, saved: &BulkGradeRecord) -> Result<bool> {
    let Some(grade) = &saved.before else { return Ok(false) };
    if grade.own {
        return Ok(false);
    }

    for teammate in team::co_submitters(view.store, grade.assignment_id(), grade.user_id(), grade.attempt)? {
        if access.sees_user(view.store, &teammate)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns a saved grade with the current feedback, or else with the feedback that was cleared together with it.
fn with_details(saved: GradeRecord, current: Option<&GradeRecord>, cleared_feedback: String) -> GradeRecord {
    let mut restored = saved_grades::with_current_details(saved, current);
    if restored.feedback.is_empty() {
        restored.feedback = cleared_feedback;
    }
    restored
}

/// Calculates a saved grade from its facts and the current rules.
fn refresh(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    mut saved: GradeRecord,
    current: Option<&GradeRecord>,
) -> Result<Option<GradeRecord>> {
    // Nobody has agreed to stricter rules that have frozen the grade in its place, or haven't reached it.
    let lacks_consent = current.is_none_or(|now| now.is_frozen || (now.posted && now.given_revision.is_none()));
    if saved.kept.is_none() && saved.posted && lacks_consent {
        saved.kept = Some(grade::to_kept(&saved, 0));
    }

    // The rubric has gained a criterion since, so its former total is only a kept score.
    if saved.by_rubric && calculated_score::raw_score(view.store, assignment, &saved)?.is_none() {
        saved.kept = saved.kept.or_else(|| Some(grade::to_kept(&saved, 0)));
        saved.raw_score = None;
    }

    typed_scores::catch_up(assignment, &mut saved);
    settle::derived(view, course, assignment, saved, Cause::Undo)
}
