//! Writes a planned bulk change, and saves the grades that it replaces.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{AssignmentRecord, BulkChangeRecord, GradeRecord, ScheduledRecalculation};
use lectern_proto::v1::EventKind;

use super::{Change, MAX_CHANGES, NewGrade, Plan, UNDO_HISTORY_LEN, clear, count, curves, excuses, rule};
use crate::access::prelude::*;
use crate::records::gradebook_rows::Row;
use crate::records::{self, assignment, effective_attempt, grade, team};
use crate::rules::checks::scores;
use crate::rules::rubrics::marking;
use crate::rules::settle::{Cause, batches};
use crate::rules::{anonymity, audit, counts, earlier_attempts, saved_grades, settle, team_files, usage, waiver};
use crate::store::phrases;
use crate::store::phrases::audit_messages;

/// Applies the plan and returns the id of the new bulk change.
pub(super) fn apply_plan(tx: &mut Tx<'_, '_>, plan: Plan, reason: &str) -> Result<String> {
    let change_id = tx.ids.next_id();
    let course_id = plan.access.course.id().to_owned();
    let prior_event_count = tx.events.len();
    let grades = count(plan.changes.len() + plan.excuses.len());
    queue_recalculation(tx, &plan)?;

    let replaced_curves = curves::write(tx, &plan, &change_id)?;

    let mut posted_changes = Vec::new();
    for change in &plan.changes {
        let after = apply_change(tx, &plan, change, &change_id, reason)?;
        if change.before.iter().chain(&after).any(|grade| grade.posted) {
            posted_changes.push(change);
        }
    }

    if plan.action != rule::ACTION {
        regroup_teams(tx, &plan)?;
    }

    // Discard the events emitted for the individual grades. Instead, emit one event per student who can see a change,
    // plus a few events for the staff.
    tx.events.truncate(prior_event_count);
    excuses::apply(tx, &plan.access, plan.excuses, &change_id, reason)?;
    for change in posted_changes {
        let assignment_id = &plan.assignments[change.assignment].assignment_id;
        tx.event(EventKind::Grade, &course_id, assignment_id, Audience::User(change.user_id.to_string()));
    }

    for assignment in &plan.assignments {
        tx.event(EventKind::Grade, &course_id, &assignment.assignment_id, Audience::Staff);
    }

    tx.event(EventKind::Audit, &course_id, "", Audience::Staff);

    if let Some(undone) = plan.undoes {
        let undone = BulkChangeRecord { undone_at_ms: Some(tx.now_ms()), ..undone };
        tx.put(tables::BulkChanges, (&course_id, &undone.change_id), &undone);
    }

    let (what, what_words) = phrases::to_stored(plan.description);
    let record = BulkChangeRecord {
        change_id: change_id.clone(),
        at_ms: tx.now_ms(),
        actor_user_id: tx.actor.user_id().into(),
        what,
        grades,
        undone_at_ms: None,
        what_words,
        curves: replaced_curves,
    };
    tx.put(tables::BulkChanges, (&course_id, &change_id), &record);
    prune_history(tx, &course_id)?;
    Ok(change_id)
}

/// Changes one grade, saves the old one and writes the audit entry. Returns the new grade.
fn apply_change(
    tx: &mut Tx<'_, '_>,
    plan: &Plan,
    change: &Change,
    change_id: &str,
    reason: &str,
) -> Result<Option<GradeRecord>> {
    let course = &plan.access.course;
    let assignment = &plan.assignments[change.assignment];
    let before = change.before.as_ref();

    let mut saved = saved_grades::save(before);
    let after = write_grade(tx, plan, change)?;
    saved.revision = after.as_ref().map_or(0, |grade| grade.revision);
    saved.added_curve = matches!(change.after, NewGrade::Curved(_));
    if matches!(change.after, NewGrade::Cleared(None)) {
        // The feedback goes with the grade, so an undo needs it too.
        saved.before = before.cloned();
    }

    if !follows_from_curves(change) {
        tx.put(tables::BulkGrades, (change_id, assignment.id(), &change.user_id), &saved);
    }

    // A curve holds back no test results, unlike a typed score.
    if plan.undoes.is_some() && !matches!(change.after, NewGrade::Curved(_)) {
        scores::restore_grade(tx, course, assignment, &change.user_id)?;
    }

    let subject = format!("{}/{} {}", course.slug, assignment.slug, change.student.username);
    let entry = audit::Entry::new(course.id(), plan.action, &subject)
        .before(&before.map_or_default(grade::describe))
        .after(&after.as_ref().map_or_else(audit_messages::no_grade, grade::describe))
        .reason(&reason);
    anonymity::write_audit(tx, assignment, &change.user_id, entry)?;
    Ok(after)
}

/// Returns true if removing the curve gives the earlier grade again, so that an undo needn't save it.
fn follows_from_curves(change: &Change) -> bool {
    let (Some(before), NewGrade::Curved(after)) = (&change.before, &change.after) else { return false };
    before.skipped_curve_ids == after.skipped_curve_ids
}

/// Decides anew which imported scores are a team's. Grades that an undo has restored stay as they were.
fn regroup_teams(tx: &mut Tx<'_, '_>, plan: &Plan) -> Result<()> {
    let mut restored: BTreeSet<(usize, UserIdBuf)> = BTreeSet::new();
    if plan.undoes.is_some() {
        restored.extend(plan.changes.iter().map(|change| (change.assignment, change.user_id.clone())));
    }

    for change in &plan.changes {
        let is_restored = |user_id: &UserId| restored.contains(&(change.assignment, user_id.into()));
        team_files::regroup(tx, &plan.assignments[change.assignment], &change.user_id, is_restored)?;
    }
    Ok(())
}

/// Writes or removes one grade. Returns the new grade, or `None` if it was removed.
fn write_grade(tx: &mut Tx<'_, '_>, plan: &Plan, change: &Change) -> Result<Option<GradeRecord>> {
    let course = &plan.access.course;
    let assignment = &plan.assignments[change.assignment];
    let before = change.before.as_ref();
    let revision = grade::next_revision(&*tx.store, assignment.id(), &change.user_id, before)?;

    // Only clearing a score, and undoing that, removes or adds feedback.
    let old_bytes = before.map_or(0, |grade| grade.feedback.len());
    let new_bytes = match &change.after {
        NewGrade::Cleared(None) => 0,
        NewGrade::Restored(grade) => grade.feedback.len(),
        _ => old_bytes,
    };

    if old_bytes != new_bytes {
        usage::free_text(tx, assignment.course_id(), None, old_bytes)?;
        usage::add_text(tx, assignment.course_id(), None, new_bytes)?;
    }

    let after = match &change.after {
        NewGrade::Curved(planned) => {
            let Some(before) = before else { return Ok(None) };
            return curves::write_grade(tx, assignment, before, planned).map(Some);
        }
        NewGrade::Cleared(planned) => {
            let Some(typed) = before else { return Ok(None) };
            return clear::write(tx, course, assignment, typed, planned.as_deref());
        }
        NewGrade::Removed => {
            settle::remove_grade(tx, assignment, &change.user_id, before, Cause::Undo)?;
            None
        }
        NewGrade::Restored(grade) => {
            let restored = GradeRecord {
                revision,
                // Naming the user who ran the undo would make a score for missing work look as if a person had set it.
                adjusted_by_user_id: if grade.automatic {
                    grade.adjusted_by_user_id.clone()
                } else {
                    tx.actor.user_id().into()
                },
                given_revision: grade.given_revision.and(Some(revision)),
                restored_revision: Some(grade.restored_revision.or(grade.given_revision).unwrap_or(grade.revision)),
                ..(**grade).clone()
            };
            Some(store(tx, assignment, change, restored, Cause::Undo)?)
        }
        NewGrade::Grade(planned) => {
            let given = GradeRecord { revision, ..complete_record(tx, assignment, change, planned)? };
            let stored = store(tx, assignment, change, given, Cause::Grader)?;
            if let Some(before) = before {
                earlier_attempts::keep_feedback(tx, assignment, before, stored.attempt)?;
            }
            Some(stored)
        }
    };

    if let Some(typed) = after.as_ref().filter(|after| !after.by_rubric && before.is_some_and(|it| it.by_rubric)) {
        marking::keep_feedback(tx, assignment, typed)?;
    }
    waiver::follow_grade(tx, assignment, before, after.as_ref())?;
    Ok(after)
}

/// Fills in who gave a planned score and when, and whether it is posted.
fn complete_record(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    change: &Change,
    planned: &GradeRecord,
) -> Result<GradeRecord> {
    let before = change.before.as_ref();
    let posts = grade::posts_manual_grades(&*tx.store, assignment)?;
    let (posted, posted_at_ms) = grade::posting_state(posts, before, tx.now_ms());
    let mut record = GradeRecord {
        course_id: assignment.course_id.clone(),
        assignment_id: assignment.assignment_id.clone(),
        user_id: change.user_id.to_string(),
        adjusted_by_user_id: tx.actor.user_id().into(),
        given_at_ms: before.map(grade::given_at_ms),
        graded_at_ms: tx.now_ms(),
        posted,
        posted_at_ms,
        member_user_ids: Vec::new(),
        points_possible: assignment::points_possible(assignment),
        given_revision: None,
        restored_revision: None,
        by_rubric: false,
        ..planned.clone()
    };

    if planned.grader_user_id.is_empty() && !planned.automatic {
        record.grader_user_id = tx.actor.user_id().into();
        record.given_at_ms = None;
        record.adjusted_by_user_id.clear();
    }

    if !planned.automatic {
        record.member_user_ids =
            team::members_for_grade(&*tx.store, assignment.id(), &change.user_id, planned.attempt)?;
    }
    Ok(record)
}

/// Stores a new or restored grade, and updates the grading queue.
fn store(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    change: &Change,
    grade: GradeRecord,
    cause: Cause,
) -> Result<GradeRecord> {
    let counted = effective_attempt::attempt(&*tx.store, assignment.id(), &change.user_id)?;
    let is_complete = !records::marking::lacks_criterion(&*tx.store, assignment, &grade)?;
    settle::put_grade(tx, assignment, change.before.as_ref(), &grade, cause)?;

    let is_graded = is_complete && grade.attempt == counted;
    counts::set_needs_grading(tx, assignment, &change.user_id, counted > 0 && !is_graded)?;
    Ok(grade)
}

/// Queues a recalculation for the students whose other grades the plan may affect.
fn queue_recalculation(tx: &mut Tx<'_, '_>, plan: &Plan) -> StoreResult<()> {
    let is_undo = plan.undoes.is_some();
    let is_retake = |it: &AssignmentRecord| it.settings.as_ref().is_some_and(|settings| settings.retake.is_some());
    let mut students = BTreeSet::new();
    for change in &plan.changes {
        let assignment = &plan.assignments[change.assignment];
        let cell = Row::read(&*tx.store, assignment.course_id(), &change.user_id)?.cell(assignment.number);
        // A curve moves no late days.
        if matches!(change.after, NewGrade::Curved(_)) {
            continue;
        }
        if is_undo || is_retake(assignment) || cell.late || cell.wants_late_days {
            students.insert(change.user_id.clone());
        }
    }

    let mut assignment_ids: Vec<String> = plan.assignments.iter().map(|it| it.assignment_id.clone()).collect();
    if is_undo {
        for (assignment_id, user_id) in plan.excuses.keys() {
            students.insert(UserIdBuf::new(user_id.clone()));
            if !assignment_ids.contains(assignment_id) {
                assignment_ids.push(assignment_id.clone());
            }
        }
    }

    // An undo also takes back the late days that the change passed on to other work. If it removes the grade of a
    // retake, the refund can go to any work.
    if is_undo && plan.assignments.iter().any(is_retake) {
        settle::late_rules_changed(tx, plan.access.course.id(), Some(&students))?;
    }

    let job = ScheduledRecalculation {
        assignment_ids,
        lower: is_undo,
        scores_only: !is_undo,
        ..batches::job(plan.access.course.id())
    };
    batches::queue(tx, job, Some(&students))
}

/// Deletes the course's oldest bulk change and its saved grades if the history exceeds `UNDO_HISTORY_LEN`. A curve
/// stays, because only its undo removes it.
fn prune_history(tx: &mut Tx<'_, '_>, course_id: &CourseId) -> StoreResult<()> {
    let newest = tx.store.prefix(tables::BulkChanges, course_id, None, Order::Descending, UNDO_HISTORY_LEN + 1)?;
    for (key, _) in newest.into_iter().skip(UNDO_HISTORY_LEN) {
        let (_, change_id) = tables::BulkChanges.parts(&key);
        if curves::changed_by(&*tx.store, course_id, change_id)?.is_some() {
            continue;
        }

        for row in tx.store.keys(tables::BulkGrades, change_id, MAX_CHANGES)? {
            tx.delete_row(tables::BulkGrades, row);
        }
        tx.delete_row(tables::BulkChanges, key);
    }
    Ok(())
}
