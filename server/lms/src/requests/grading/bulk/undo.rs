//! Undoes a bulk grade change.
//!
//! Grades that someone has edited since the change are skipped. Automatic updates to the late deduction don't count as
//! edits. Other undos don't count as edits either, so several changes can be undone in sequence. A curve is removed from
//! every grade that still has it (`kept_curves.rs`), and a cleared score returns over any automatic one (`clear.rs`).

use lectern_proto::internal::v1::{
    AssignmentRecord, BulkChangeRecord, BulkGradeRecord, CourseRecord, FrozenRecord, GradeRecord,
};

use crate::access::actor::CourseAccess;
use crate::access::context::View;
use crate::records::{anonymous, grade, team};
use crate::requests::grading::bulk::{
    Change, MAX_CHANGES, NewGrade, Plan, SkippedGrade, clear, excuses, kept_curves, old_grades,
};
use crate::rules::quizzes::adjustment;
use crate::rules::rubrics::typed_scores;
use crate::rules::settle::Cause;
use crate::rules::{saved_grades, settle};
use crate::store::phrases::{Value, audit_messages, because, rows};
use crate::store::prelude::*;
use crate::store::refusal::{Result, refuse};
use crate::store::tables::{self, Table};
use crate::store::{Order, StoreExt, decode, lookup};

pub(crate) fn plan(view: &View<'_>, access: CourseAccess, change_id: &str) -> Result<Plan> {
    let course_id = access.course.id().to_owned();
    let record = view.store.get(tables::BulkChanges, (&course_id, change_id))?;
    let Some(record) = record else {
        return refuse(because::no_grade_change_to_undo(&change_id, &access.course.slug));
    };
    if record.actor_user_id != view.actor.user_id() {
        access.require_instructor()?;
    }

    if record.undone_at_ms.is_some() {
        return refuse(because::undone_already());
    }

    let description = audit_messages::undone(&record.what_words.clone().unwrap_or_else(|| record.what.to_words()));
    let mut plan = Plan::new(access, Vec::new(), "grade.undo", description);
    let mut is_curve = false;
    for (key, bytes) in view.store.prefix(tables::BulkGrades, change_id, None, Order::Ascending, MAX_CHANGES)? {
        let (_, assignment_id, user_id) = tables::BulkGrades.parts(&key);

        // The assignment should always exist, since assignments with grades can't be deleted.
        let Some(assignment) = lookup::assignment(view.store, &course_id, assignment_id)? else { continue };
        let saved: BulkGradeRecord = decode(Table::BulkGrades, &bytes)?;
        is_curve |= saved.added_curve;
        if let Some(was_excused) = saved.was_excused {
            excuses::plan_one(view, &mut plan, &assignment, user_id, was_excused)?;
        }

        if !saved.only_excuse {
            plan_restore(view, &mut plan, &record, assignment, user_id, saved)?;
        }
    }

    if is_curve {
        kept_curves::plan_removing_copies(view, &mut plan, change_id)?;
    }

    plan.changes.sort_by(|a, b| (a.assignment, &a.student.username).cmp(&(b.assignment, &b.student.username)));
    plan.undoes = Some(record);
    Ok(plan)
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

    // A curve can end a freeze, by lifting what the rules give. Only the saved grade brings that freeze back.
    let was_frozen = saved.before.as_ref().is_some_and(|before| before.frozen.is_some());
    let has_thawed = was_frozen && current.as_ref().is_some_and(|now| now.frozen.is_none());
    // Nor can a frozen score be calculated again, because its rules are gone.
    let has_moved = was_frozen && saved.before.as_ref().map(grade::score) != current.as_ref().map(grade::score);
    // Missing work keeps no curve, but the score for its make-up may have got a copy.
    let has_copy = current.as_ref().is_some_and(|now| kept_curves::has_copy(now, &undone.change_id));
    let removes_curve = (saved.added_curve || has_copy) && !(is_untouched && (has_thawed || has_moved));
    if removes_curve && let Some(current) = &current {
        let removal = kept_curves::plan_removing(view, plan, &undone.change_id, &saved, current.clone())?;
        if removal == kept_curves::Removal::Planned {
            return Ok(());
        }
    }

    let loses_feedback = saved.before.is_none()
        && current.as_ref().is_some_and(|now| !now.feedback.is_empty() || !now.feedback_file_ids.is_empty());
    if loses_feedback || removes_curve || !is_untouched {
        let score = current.as_ref().map(grade::score);
        let reason = match current.as_ref().map(grade::changed_by) {
            None | Some("") => rows::changed_since(),
            Some(grader) => rows::changed_since_by(&lookup::person(view.store, UserId::new(grader))?.username),
        };
        if is_visible {
            plan.skipped.push(SkippedGrade { student, assignment: assignment_index, score, reason });
        }
        return Ok(());
    }

    let course = &plan.access.course;
    let assignment = &plan.assignments[assignment_index];
    let cleared_feedback = saved.before.as_ref().map(|it| it.feedback.clone()).unwrap_or_default();
    let mut saved_grade = saved.before;
    if let Some(grade) = &mut saved_grade {
        typed_scores::catch_up(assignment, grade, current.as_ref());

        let curves_changed = kept_curves::catch_up(view, undone, grade, current.as_ref())?;
        if curves_changed {
            *grade = settle::apply_curves(view, course, assignment, grade.clone())?;
        }
    }

    let restored = match saved_grade {
        Some(before) if before.points_possible.is_none() => {
            Some(old_grades::refresh(view.store, assignment, before, current.as_ref())?)
        }

        // If a change of the grading rules has frozen the grade since, keep it frozen. Undoing a bulk change doesn't
        // mean that the staff want the new rules applied.
        Some(before) if before.frozen.is_none() => match current.as_ref().and_then(|now| now.frozen) {
            Some(mark) => Some(GradeRecord { frozen: Some(FrozenRecord { rubric_score: None, ..mark }), ..before }),
            None => adjustment::with_granted(view, assignment, user_id, saved.granted, |view| {
                refresh(view, course, assignment, before, current.as_ref())
            })?,
        },
        other => other,
    };

    if let Some(granted) = saved.granted {
        plan.granted.insert(user_id.to_owned(), granted);
    }

    let after = restored.map_or(NewGrade::Removed, |before| NewGrade::Restored {
        grade: Box::new(with_details(before, current.as_ref(), cleared_feedback)),
        late_days: saved.late_days,
    });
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

/// Applies the current rules to a saved grade. If they would lower it, and their change didn't reach the posted grade
/// that took its place, nobody has agreed to that: the grade comes back frozen.
fn refresh(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    saved: GradeRecord,
    current: Option<&GradeRecord>,
) -> Result<Option<GradeRecord>> {
    let derived = settle::derived(view, course, assignment, saved.clone(), Cause::Undo)?;
    let falls = derived.as_ref().is_some_and(|it| {
        (it.attempt, it.points_possible) == (saved.attempt, saved.points_possible)
            && grade::score(it) < grade::score(&saved)
    });
    if falls && saved.posted && current.is_some_and(|now| now.posted && now.given_revision.is_none()) {
        return Ok(Some(GradeRecord { frozen: Some(FrozenRecord::default()), ..saved }));
    }

    Ok(derived)
}
