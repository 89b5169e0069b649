//! Decides which attempt counts. That attempt is graded, and is used by the gradebook and the late policy.
//!
//! The latest on-time attempt counts. If no attempt was on time, the latest attempt counts. So a late attempt never
//! automatically replaces an on-time one: both are kept, and the student can choose. A choice lasts until the student
//! chooses again or submits on time. Once the assignment has closed or the grade is posted, only staff can choose
//! (`attempt_lock/`).
//!
//! "Latest" refers to the submission time, not the arrival time. A slow upload doesn't replace work that was submitted
//! after the upload began. Likewise, if a moved due date makes an older attempt on time, that alone doesn't make it
//! replace newer work.
//!
//! By default, the last attempt to arrive counts. A record ([`Table::Counted`]) is only stored for exceptions to this
//! default.

use lectern_proto::internal::v1::{AssignmentRecord, CountedRecord, SubmissionRecord, Words};
use lectern_proto::v1::{Counted, CountsBecause};

use crate::access::prelude::*;
use crate::records::quizzes::{quiz, results};
use crate::records::{grade, lateness, submission};
use crate::store::phrases::{self, audit_messages};

/// A summary of a student's attempts at an assignment.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct EffectiveAttempt {
    /// The attempt that counts, or `None` if nothing was submitted.
    pub submission: Option<SubmissionRecord>,
    /// The number of the attempt that counts, and the reason why it counts.
    pub counted: Counted,
    /// The total number of attempts.
    pub attempts: u32,
}

/// Returns which of a student's attempts at an assignment counts.
pub fn of(store: &dyn Store, assignment_id: &AssignmentId, user_id: &UserId) -> StoreResult<EffectiveAttempt> {
    let Some(latest) = submission::latest(store, assignment_id, user_id)? else {
        return Ok(EffectiveAttempt::default());
    };
    let attempts = latest.attempt;
    let record = store.get(tables::Counted, (assignment_id, user_id))?;
    let chosen_by = record.as_ref().map_or(0, |record| record.chosen_by);
    let (submission, because, chosen_at_ms) = match record {
        None => (Some(latest), CountsBecause::Latest, None),
        Some(CountedRecord { attempt, chosen_at_ms, kept, .. }) => {
            let submission = store.get(tables::Submissions, (assignment_id, user_id, attempt))?;
            let because = match (kept, chosen_at_ms) {
                (true, _) => CountsBecause::Kept,
                (false, Some(_)) => CountsBecause::Chosen,
                (false, None) => submission.as_ref().map_or_default(default_reason),
            };
            (submission, because, chosen_at_ms)
        }
    };
    let attempt = submission.as_ref().map_or(0, |submission| submission.attempt);
    let counted = Counted { attempt, because: because.into(), chosen_at_ms, chosen_by, locked: false };
    Ok(EffectiveAttempt { submission, counted, attempts })
}

/// Returns the attempt that counts, as far as the caller is allowed to know.
///
/// For a quiz, knowing which attempt counts would reveal which attempt scored better. So if the student can't see the
/// scores or the grade yet, this returns the latest attempt instead, with an empty `counted`.
pub(crate) fn visible(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> Result<EffectiveAttempt> {
    let effective = of(view.store, assignment.id(), user_id)?;
    if access.is_staff() || effective.attempts < 2 || !quiz::is_quiz(assignment) {
        return Ok(effective);
    }
    let grade = grade::grade(view.store, assignment.id(), user_id)?;
    let is_posted = grade.is_some_and(|grade| grade.posted);
    if is_posted || results::are_scores_shown(view, &access.course, assignment, user_id)? {
        return Ok(effective);
    }
    let submission = submission::latest(view.store, assignment.id(), user_id)?;
    Ok(EffectiveAttempt { submission, counted: Counted::default(), ..effective })
}

/// Returns the number of the attempt that counts, or 0 if nothing was submitted.
pub(crate) fn attempt(store: &dyn Store, assignment_id: &AssignmentId, user_id: &UserId) -> StoreResult<u32> {
    Ok(of(store, assignment_id, user_id)?.counted.attempt)
}

/// Returns a sort key for attempts. On-time attempts rank above late ones, and newer attempts above older ones.
pub(crate) fn rank(submission: &SubmissionRecord) -> (bool, i64, u32) {
    (!lateness::is_late(submission), submission.submitted_at_ms, submission.attempt)
}

/// Returns the reason why an attempt counts if the student hasn't chosen one.
pub(crate) fn default_reason(submission: &SubmissionRecord) -> CountsBecause {
    if lateness::is_late(submission) { CountsBecause::Latest } else { CountsBecause::OnTime }
}

/// Returns whether the `Counted` table has a record for this student's attempts. There is a record if the student made
/// a choice, or if the attempt that counts wasn't the last to arrive.
pub(crate) fn is_stored(effective: &EffectiveAttempt) -> bool {
    effective.counted.attempt != effective.attempts || effective.counted.chosen_at_ms.is_some()
}

/// Describes for the audit trail which attempt counts and why.
pub(crate) fn describe(counted: &Counted) -> Words {
    let counts = match counted.because() {
        CountsBecause::Chosen => audit_messages::chosen_counts,
        CountsBecause::OnTime => audit_messages::on_time_counts,
        CountsBecause::Kept => audit_messages::kept_counts,
        CountsBecause::Latest | CountsBecause::Unspecified => audit_messages::latest_counts,
    };
    counts(&counted.attempt)
}

/// Describes the counted attempt for the audit trail, such as `attempt 2 counts: the latest; late by 30 hours, 2 late
/// days`.
pub(crate) fn describe_lateness(effective: &EffectiveAttempt) -> Words {
    let lateness = effective.submission.as_ref().map_or_default(lateness::describe);
    phrases::joined("; ", vec![describe(&effective.counted), lateness])
}

#[cfg(test)]
mod tests;
