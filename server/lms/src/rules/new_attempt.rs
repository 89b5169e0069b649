//! Stores a new attempt, and updates the counts, the gradebook and the check queue.

use lectern_proto::internal::v1::{AssignmentRecord, SubmissionRecord, UploadRecord};
use lectern_proto::v1::{Counted, EventKind};

use crate::access::prelude::*;
use crate::records::effective_attempt::{self, EffectiveAttempt};
use crate::records::quizzes::quiz;
use crate::records::submission;
use crate::rules::settle::Cause;
use crate::rules::{anonymity, checks, counts, gradebook_cells, settle, what_counts};

/// A student's validated work: text, files or both.
pub(crate) struct Work {
    /// The submitted text, or empty if there is none.
    pub text: String,
    /// The completed upload session, if files were submitted.
    pub session: Option<UploadRecord>,
    /// Whether the files form a single directory.
    pub directory: bool,
    /// A note to the grader.
    pub comment: String,
    /// The submission time, which decides lateness. If the upload was pledged, this is the time of the pledge.
    pub at_ms: i64,
}

/// Stores a submission as its submitter's next attempt, stamped with the current log index and term. Returns the stored
/// record and the attempt that now counts.
///
/// `before` describes the submitter's existing attempts. A team's members share one sequence of attempt numbers, so a
/// team submission is passed in with its number already set.
pub(crate) fn add_attempt(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: &EffectiveAttempt,
    mut submission: SubmissionRecord,
) -> Result<(SubmissionRecord, Counted)> {
    let user_id = submission::user_of(submission.submitter.as_ref()).to_owned();
    let assignment_id = submission.assignment_id().to_owned();
    anonymity::assign_number(tx, assignment, &user_id)?;
    submission.attempt = submission.attempt.max(before.attempts + 1);
    submission.index = tx.context.index;
    submission.term = tx.context.term;
    submission.unconfirmed_at_ms = submission.unconfirmed_at_ms.or(tx.context.unconfirmed_at_ms);
    let mut counted = match what_counts::hold_new(tx, assignment, &user_id, before, &submission)? {
        Some(counted) => counted,
        None => what_counts::decide_for_new_attempt(tx, &user_id, before, &submission),
    };
    let is_counted = counted.attempt == submission.attempt;
    tx.put(tables::Submissions, (&assignment_id, &user_id, submission.attempt), &submission);
    if before.attempts == 0 {
        counts::first_attempt(tx, &assignment_id)?;
    }
    let mut needs_settling = submission.late || !is_counted || depends_on_attempts(assignment);
    gradebook_cells::change(tx, assignment, &user_id, |cell| {
        cell.attempts = submission.attempt;
        cell.needs_grading |= is_counted;
        needs_settling |= cell.late || cell.wants_late_days || cell.score.is_some();
    })?;
    if is_counted {
        counts::update_grading_queue(tx, assignment, &user_id, true)?;
    }
    checks::arrival::queue_check(tx, assignment, &submission)?;
    // Skip deriving the grade in the common case: work that is on time and ungraded. A quiz's grade is derived
    // separately, once the attempt is scored.
    if needs_settling && !quiz::is_quiz(assignment) {
        settle::work_changed(tx, assignment, &user_id, Cause::Attempt)?;
        let settled = effective_attempt::of(&*tx.store, &assignment_id, &user_id)?.counted;
        counted = Counted { locked: counted.locked, ..settled };
        submission =
            tx.store.get(tables::Submissions, (&assignment_id, &user_id, submission.attempt))?.unwrap_or(submission);
    }
    tx.event(EventKind::Submission, submission.course_id(), &assignment_id, Audience::UserAndStaff(user_id.into()));
    Ok((submission, counted))
}

/// Returns true if even an attempt that is on time can change a score, an allowance or which attempt counts.
fn depends_on_attempts(assignment: &AssignmentRecord) -> bool {
    assignment.checker || assignment.settings.as_ref().is_some_and(|it| it.points_for_submitting || it.retake.is_some())
}
