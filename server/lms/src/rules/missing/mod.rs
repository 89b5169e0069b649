//! The missing-work policy, which automatically scores work that wasn't submitted by its due date.
//!
//! An assignment's students are checked at the earliest time when work can be missing (`deadline_sweep/`). A student
//! gets the policy's score if their own due date has passed, they have no grade, and they aren't excused. Students with
//! a later date (from an extension, an outage or a longer grace period) are checked again at that date. Students who
//! were not enrolled on the due date get no score.
//!
//! `settle/` gives the score, and removes it if the work is submitted or turns out not to be missing. A score that a
//! person has set in the meantime is kept.

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, Words};

use crate::access::prelude::*;
use crate::records::dates::{self, EffectiveDates};
use crate::records::quizzes::attempt;
use crate::records::{absence, anonymous, assignment, grade, missed_work, policy, submission, team, upload};
use crate::rules::{audit, deadline_sweep};
use crate::store::phrases::audit_messages;

/// How often to recheck students who are still taking a quiz.
const QUIZ_RECHECK_MS: i64 = 60_000;

/// Schedules a sweep for the moment when work with this due date becomes late, if the course has a missing-work policy.
pub(crate) fn schedule_sweep(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    due_at_ms: Option<i64>,
) -> StoreResult<()> {
    let Some(due_at_ms) = due_at_ms else { return Ok(()) };
    let policy = policy::read(&*tx.store, assignment.course_id())?.policy.unwrap_or_default();
    if policy.missing_percent.is_none() {
        return Ok(());
    }

    let course = tx.store.get(tables::Courses, assignment.course_id())?.unwrap_or_default();
    let grace_ms = i64::from(dates::grace_seconds(&course, assignment)) * 1000;
    deadline_sweep::sweep_at(tx, assignment, due_at_ms.saturating_add(grace_ms + 1));
    Ok(())
}

/// Schedules a check of one student whose own time ended at `ended_ms`, unless they have submitted.
pub(crate) fn schedule_check(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    ended_ms: i64,
) -> StoreResult<()> {
    let policy = policy::read(&*tx.store, assignment.course_id())?.policy.unwrap_or_default();
    if policy.missing_percent.is_some() && submission::attempts_used(&*tx.store, assignment.id(), user_id)? == 0 {
        deadline_sweep::sweep_student_at(tx, assignment, user_id, ended_ms + 1);
    }
    Ok(())
}

/// Checks a student and their team at once, because an upload has ended without giving them an attempt.
pub(crate) fn upload_ended(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, user_id: &UserId) -> Result<()> {
    let ended_ms = tx.now_ms() - 1;
    for member in team::member_ids(&*tx.store, assignment.id(), user_id)? {
        schedule_check(tx, assignment, &member, ended_ms)?;
    }
    Ok(())
}

/// Schedules a sweep for every published assignment in a course. Called when the policy changes.
pub(crate) fn schedule_all_sweeps(tx: &mut Tx<'_, '_>, course_id: &CourseId) -> Result<()> {
    for assignment in assignment::published_assignments(&*tx.store, course_id)? {
        let due = assignment.settings.as_ref().and_then(|settings| settings.due_at_ms);
        schedule_sweep(tx, &assignment, due)?;
    }
    Ok(())
}

/// The decision about a student whose work may be missing.
pub(crate) enum Verdict {
    /// No score is needed: the work is never due, or was due before the student joined.
    NotMissing,
    /// Check the student again at this time.
    RecheckAt(i64),
    /// The work is missing and gets the policy's score.
    Missing,
}

/// Decides whether work is missing. The student must have no attempt, grade or excuse.
pub(crate) fn classify(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> Result<Verdict> {
    let Some(settings) = &assignment.settings else { return Ok(Verdict::NotMissing) };
    if !dates::takes_submissions(settings) {
        return Ok(Verdict::NotMissing);
    }

    let dates = dates::effective(view.store, course, assignment, user_id)?;
    let Some(due) = dates.due_at_ms else { return Ok(Verdict::NotMissing) };
    if !dates.is_missing(settings, view.now_ms) {
        return Ok(Verdict::RecheckAt(due.saturating_add(dates.grace_ms + 1)));
    }
    if was_away_when_due(view.store, assignment, &dates, user_id)? {
        return Ok(Verdict::NotMissing);
    }

    // A quiz attempt in progress will be submitted when it ends.
    if attempt::has_open_attempt(view.store, assignment.id(), user_id)? {
        return Ok(Verdict::RecheckAt(next_quiz_recheck(view.now_ms)));
    }
    // If an upload is in progress, wait until it expires before deciding.
    if let Some(expires_at_ms) = last_upload_expiry_ms(view, assignment, user_id)? {
        return Ok(Verdict::RecheckAt(expires_at_ms + 1));
    }
    Ok(Verdict::Missing)
}

/// Returns when the last unfinished upload of the student or their team expires, or `None` if there is none.
fn last_upload_expiry_ms(view: &View<'_>, assignment: &AssignmentRecord, user_id: &UserId) -> Result<Option<i64>> {
    let mut latest_ms = None;
    for member in team::member_ids(view.store, assignment.id(), user_id)? {
        for pledge in submission::open_pledges(view, assignment.id(), &member)? {
            let expires_at_ms = upload::expiry_ms(view.store, pledge.expires_at_ms, view.now_ms)?;
            latest_ms = latest_ms.max(Some(expires_at_ms));
        }
    }
    Ok(latest_ms)
}

/// Returns true if the student was not enrolled when the work became overdue, or when their team submitted it.
fn was_away_when_due(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    dates: &EffectiveDates,
    user_id: &UserId,
) -> StoreResult<bool> {
    let enrollment = enrollment::find(store, assignment.course_id(), user_id)?.unwrap_or_default();
    if let Some(overdue_ms) = overdue_at_ms(assignment, dates)
        && absence::was_away(&enrollment, overdue_ms)
    {
        return Ok(true);
    }
    missed_work::team_submitted_without(store, assignment, &enrollment)
}

/// Returns true if a student who has a score for missing work must lose it, because the due date has moved to a time
/// when they were not enrolled.
pub(crate) fn is_moved_into_absence(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    dates: &EffectiveDates,
    user_id: &UserId,
) -> StoreResult<bool> {
    let enrollment = enrollment::find(store, assignment.course_id(), user_id)?.unwrap_or_default();
    let Some(overdue_ms) = overdue_at_ms(assignment, dates) else { return Ok(false) };
    Ok(absence::was_surely_away(&enrollment, overdue_ms))
}

/// Returns when the work became overdue. Staff can publish work after its due date, and it is then overdue at once.
fn overdue_at_ms(assignment: &AssignmentRecord, dates: &EffectiveDates) -> Option<i64> {
    let grace_end_ms = dates.due_at_ms?.saturating_add(dates.grace_ms);

    let set_at_ms = assignment.published_at_ms.unwrap_or(assignment.created_at_ms);
    Some(grace_end_ms.max(set_at_ms))
}

/// Returns the time at which to recheck students who are taking a quiz.
///
/// The time is rounded up so that these students share one sweep. With separate times, each student would trigger a
/// sweep of the course, and each of those sweeps would again trigger one sweep per student.
fn next_quiz_recheck(now_ms: i64) -> i64 {
    (now_ms / QUIZ_RECHECK_MS + 1) * QUIZ_RECHECK_MS
}

/// Audits that these students got `score` for missing work.
pub(crate) fn audit_scored(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    students: &[String],
    score: i64,
) -> Result<()> {
    if students.is_empty() {
        return Ok(());
    }

    let names = describe_students(&*tx.store, assignment, students)?;
    let before = audit_messages::no_grade_for(&students.len());
    let after = audit_messages::score_of(&points::format(score), &names);
    write_audit(tx, course, assignment, &before, &after, &audit_messages::nothing_submitted_when_due());
    Ok(())
}

/// Audits that these students' scores for missing work were removed.
pub(crate) fn audit_removed(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    students: &[String],
    reason: &Words,
) -> Result<()> {
    if students.is_empty() {
        return Ok(());
    }

    let names = describe_students(&*tx.store, assignment, students)?;
    write_audit(tx, course, assignment, &audit_messages::for_missing_work(&names), &audit_messages::no_grade(), reason);
    Ok(())
}

/// Lists the students for the audit trail. Under anonymous grading, only says how many students there are.
fn describe_students(store: &dyn Store, assignment: &AssignmentRecord, students: &[String]) -> Result<Words> {
    if anonymous::is_active(assignment) {
        return Ok(audit_messages::students(&students.len()));
    }
    grade::names_for_audit(store, students.iter())
}

/// Writes a single audit entry for all students in a batch.
fn write_audit(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    before: &Words,
    after: &Words,
    reason: &Words,
) {
    let subject = format!("{}/{}", course.slug, assignment.slug);
    audit::Entry::new(course.id(), "grade.missing", &subject).before(before).after(after).reason(reason).write(tx);
}

#[cfg(test)]
mod tests;
