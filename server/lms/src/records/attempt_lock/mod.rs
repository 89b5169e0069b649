//! Limits on a student's control over which attempt counts.
//!
//! Once the assignment has closed or the grade is posted, a student may know hidden test results and feedback. From
//! then on, only staff can choose the attempt.
//!
//! A student could also choose an attempt by resubmitting it, since new work normally counts while an assignment is
//! open. So once the staff have posted a grade by hand, a new attempt may be *held* (stored without counting). An
//! attempt is held if the checker would change the posted grade, or if the attempt repeats an earlier one. New attempts
//! count again if the staff postpone a deadline or grant an extra attempt after posting.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, GradeRecord, SubmissionRecord};
use lectern_proto::v1::{Counted, OverrideSettings};

use crate::records::dates::EffectiveDates;
use crate::records::quizzes::quiz;
use crate::records::{anonymous, dates, effective_attempt, extension, grade, team, team_dates, timed};
use crate::store::prelude::*;

/// The reason why a student can no longer choose which attempt counts for their grade.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Lock {
    /// The assignment has closed for the student.
    Closed,
    /// The grade of the student or a teammate is posted.
    Posted,
}

/// Returns why a student can no longer choose which attempt counts, or `None` if they still can.
pub(crate) fn of(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    now_ms: i64,
) -> StoreResult<Option<Lock>> {
    if quiz::is_quiz(assignment) {
        return Ok(None);
    }
    if !posted_grades(store, assignment, user_id)?.is_empty() {
        return Ok(Some(Lock::Posted));
    }
    let lock_at_ms = dates::with_override(store, course, assignment, &OverrideSettings::default())?.lock_at_ms;
    let has_own_dates = assignment.overrides > 0 || timed::is_timed(assignment);
    if !has_own_dates && lock_at_ms.is_none_or(|lock_at_ms| now_ms <= lock_at_ms) {
        return Ok(None);
    }
    // Use the dates that apply to the attempt that counts now. A teammate's extension covers only the team's attempts,
    // so joining a team doesn't unlock work that the student submitted before joining.
    let counted = effective_attempt::of(store, assignment.id(), user_id)?.submission.unwrap_or_default();
    let dates = team_dates::Dates::of(store, course, assignment, user_id)?;
    Ok(dates.for_submission(&counted.team_id).is_past_lock(now_ms).then_some(Lock::Closed))
}

/// Fills in [`Counted::locked`], which tells the client that the student can no longer choose which attempt counts.
pub(crate) fn mark(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    now_ms: i64,
    counted: Counted,
) -> StoreResult<Counted> {
    Ok(Counted { locked: of(store, course, assignment, user_id, now_ms)?.is_some(), ..counted })
}

/// Returns true if any new attempt by the student would be held (stored without counting), because the checker could
/// otherwise change a grade that staff have posted.
pub(crate) fn holds_all(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<bool> {
    Ok(assignment.checker && final_grades(store, assignment, user_id)?.iter().any(follows_checker))
}

fn follows_checker(grade: &GradeRecord) -> bool {
    grade::is_by_checker(grade) || grade.by_rubric
}

/// Returns true if the student has used all of their attempts.
pub(crate) fn is_out_of_attempts(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    dates: &EffectiveDates,
) -> StoreResult<bool> {
    let allowed = assignment.settings.as_ref().map_or(0, |settings| dates.allowed_attempts(settings));
    Ok(allowed > 0 && team::attempts_used(store, assignment.id(), user_id)? >= allowed)
}

/// Returns true if the student can still submit, but posting their grade now would hold every new attempt.
///
/// Work that never closes counts as finished once it is due.
pub(crate) fn posting_would_hold(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    now_ms: i64,
) -> StoreResult<bool> {
    let post_manually = assignment.settings.as_ref().is_some_and(|settings| settings.post_manually);
    if !assignment.checker || !post_manually || quiz::has_clock(assignment) {
        return Ok(false);
    }

    let grade = store.get(tables::Grades, (assignment.id(), user_id))?;
    if !grade.is_some_and(|grade| !grade.posted && grade.attempt > 0 && follows_checker(&grade)) {
        return Ok(false);
    }

    // An extension would tell whose anonymous work it is.
    let dates = if anonymous::is_active(assignment) {
        dates::with_override(store, course, assignment, &OverrideSettings::default())?
    } else {
        dates::effective(store, course, assignment, user_id)?
    };
    let is_over = if dates.lock_at_ms.is_some() { dates.is_past_lock(now_ms) } else { dates.is_late(now_ms) };
    Ok(!is_over && !dates.excused && !is_out_of_attempts(store, assignment, user_id, &dates)?)
}

/// Returns true if the `new` attempt must be held: it is stored, but the `counted` attempt still counts for the grade.
pub(crate) fn holds(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    counted: &SubmissionRecord,
    new: &SubmissionRecord,
) -> StoreResult<bool> {
    if final_grades(store, assignment, user_id)?.is_empty() {
        return Ok(false);
    }
    if holds_all(store, assignment, user_id)? {
        return Ok(true);
    }
    let digests = file_digests(store, new)?;
    let is_same = |other: &SubmissionRecord| -> StoreResult<bool> {
        Ok(other.text_digest == new.text_digest
            && other.file_ids.len() == digests.len()
            && file_digests(store, other)? == digests)
    };
    if is_same(counted)? {
        return Ok(false);
    }
    let prefix = (assignment.id(), user_id);
    for (_, earlier) in store.records(tables::Submissions, prefix, None, Order::Descending, limits::ATTEMPTS_SCANNED)? {
        if is_same(&earlier)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns true if an update to an assignment postpones its due or closing date.
pub(crate) fn update_extends(before: &AssignmentRecord, after: &AssignmentRecord, now_ms: i64) -> bool {
    let deadlines =
        |assignment: &AssignmentRecord| dates::configured_due_and_lock(assignment, &OverrideSettings::default());
    is_postponed(deadlines(before), deadlines(after), now_ms)
}

/// Returns true if a change to an extension postpones a deadline or grants more attempts. `user_id` is empty for a
/// section's extension.
pub(crate) fn override_extends(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    before: OverrideSettings,
    after: OverrideSettings,
    now_ms: i64,
) -> StoreResult<bool> {
    let sections = if user_id.is_empty() {
        OverrideSettings::default()
    } else {
        extension::inherited(store, assignment, user_id)?
    };
    let deadlines =
        |own: OverrideSettings| dates::configured_due_and_lock(assignment, &extension::merged(own, sections));
    Ok(after.extra_attempts > before.extra_attempts || is_postponed(deadlines(before), deadlines(after), now_ms))
}

/// Compares the due and closing dates before and after a change. Returns true if either date is removed, or is moved to
/// a later time that is still in the future.
fn is_postponed(before: (Option<i64>, Option<i64>), after: (Option<i64>, Option<i64>), now_ms: i64) -> bool {
    let is_later = |old: Option<i64>, new: Option<i64>| new.unwrap_or(i64::MAX) > old.unwrap_or(i64::MAX).max(now_ms);
    is_later(before.0, after.0) || is_later(before.1, after.1)
}

/// Returns the posted grades of a student and their team. Skips scores for missing work, since they belong to no
/// attempt.
fn posted_grades(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<Vec<GradeRecord>> {
    let mut grades = Vec::new();
    for member in team::member_ids(store, assignment.id(), user_id)? {
        let grade = store.get(tables::Grades, (assignment.id(), &member))?;
        grades.extend(grade.filter(|grade| grade.posted && grade.attempt > 0));
    }
    Ok(grades)
}

/// Returns the team's grades that the staff posted by hand. Skips a grade if the staff postponed a deadline or granted
/// more attempts after posting it.
fn final_grades(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<Vec<GradeRecord>> {
    let post_manually = assignment.settings.as_ref().is_some_and(|settings| settings.post_manually);
    // Work within a student's own time always counts, even if the staff post early or reopen after posting.
    if !post_manually || quiz::has_clock(assignment) {
        return Ok(Vec::new());
    }
    let mut grades = posted_grades(store, assignment, user_id)?;
    if grades.is_empty() {
        return Ok(Vec::new());
    }
    let mut extended_at_ms = assignment.extended_at_ms;
    for member in team::member_ids(store, assignment.id(), user_id)? {
        let latest = extension::latest_time(store, assignment, &member, |record| record.extended_at_ms)?;
        extended_at_ms = extended_at_ms.max(latest);
    }
    grades.retain(|grade| extended_at_ms <= grade.posted_at_ms);
    Ok(grades)
}

/// Returns the sorted digests of an attempt's files. File names are ignored, so renaming a file doesn't make it new
/// work.
fn file_digests(store: &dyn Store, submission: &SubmissionRecord) -> StoreResult<Vec<Vec<u8>>> {
    let mut digests = Vec::with_capacity(submission.file_ids.len());
    for file_id in &submission.file_ids {
        digests.push(store.get(tables::Files, file_id)?.unwrap_or_default().digest);
    }
    digests.sort();
    Ok(digests)
}

#[cfg(test)]
mod tests;
