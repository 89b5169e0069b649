//! Storing an attempt, with all that follows from it.

use lectern_proto::internal::v1::{AssignmentRecord, SubmissionRecord, UploadRecord};
use lectern_proto::v1::{self, EventKind};

use crate::access::context::{Audience, Tx};
use crate::records::effective_attempt::EffectiveAttempt;
use crate::records::{lateness, submission};
use crate::rules::{anonymity, checks, counts, gradebook_cells, what_counts};
use crate::store::keys::key3;
use crate::store::{StoreResult, tables};

/// The checked work of a student: a text, files, or both.
pub(crate) struct Work {
    /// The text as it came; empty without one.
    pub text: String,
    /// The complete upload, where there is one.
    pub session: Option<UploadRecord>,
    /// The files are one directory.
    pub directory: bool,
    /// A note to the grader.
    pub comment: String,
    /// The time that judges it: the pledge's where there was one.
    pub at_ms: i64,
}

/// Adds a submission as the next attempt of its submitter, whose attempts stood like this `before`, at this command's place in the
/// log; what counts with it. The attempts of a team are numbered together: then it has its number.
pub(crate) fn add_attempt(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: &EffectiveAttempt,
    mut submission: SubmissionRecord,
) -> StoreResult<(SubmissionRecord, v1::Counted)> {
    let user_id = submission::user_of(submission.submitter.as_ref()).to_owned();
    let assignment_id = submission.assignment_id.clone();
    anonymity::give_number(tx, assignment, &user_id)?;
    submission.attempt = submission.attempt.max(before.attempts + 1);
    submission.index = tx.context.index;
    submission.term = tx.context.term;
    submission.unconfirmed_at_ms = submission.unconfirmed_at_ms.or(tx.context.unconfirmed_at_ms);
    let counted = match what_counts::hold_new(tx, assignment, &user_id, before, &submission)? {
        Some(counted) => counted,
        None => what_counts::take_new(tx, &user_id, before, &submission),
    };
    let counts = counted.attempt == submission.attempt;
    if counts {
        submission.late_days = lateness::days_spent(&*tx.store, assignment, &user_id, &submission)?;
    }
    tx.put(tables::Submissions, key3(&assignment_id, &user_id, submission.attempt), &submission);
    if before.attempts == 0 {
        counts::first_attempt(tx, &assignment_id)?;
    }
    gradebook_cells::change(tx, assignment, &user_id, |cell| {
        cell.attempts = submission.attempt;
        if counts {
            cell.take_counted(&submission);
        }
    })?;
    if counts {
        counts::set_needs_grading(tx, assignment, &user_id, true)?;
    }
    let counted = checks::arrival::expect(tx, assignment, &submission, counted)?;
    tx.event(EventKind::Submission, &submission.course_id, &assignment_id, Audience::UserAndStaff(user_id));
    Ok((submission, counted))
}
