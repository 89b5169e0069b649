//! Tests one attempt again, for example after a flaky test. The attempt shows its old result until the new one arrives.

use lectern_proto::internal::v1::{
    AssignmentRecord, AttemptRerunRecord, CheckedAttemptRecord, CheckerRecord, CourseRecord, SubmissionRecord,
};
use lectern_proto::v1::{CheckState, EventKind};

use crate::access::prelude::*;
use crate::records::checks::{check, checker, has_ended, of_attempt};
use crate::records::{submission, team};
use crate::rules::checks::walk::switch_results;
use crate::rules::checks::{removal, scores, storage};

/// Queues a new check for `work` and for the teammates' copies of it, even if equal work has a result.
pub(crate) fn start(tx: &mut Tx<'_, '_>, record: &CheckerRecord, work: &SubmissionRecord) -> Result<()> {
    let assignment_id = record.assignment_id();
    let version = checker::newest(&*tx.store, record)?;
    let check_id = tx.ids.next_id();

    let student_id = submission::user_of(work.submitter.as_ref());
    let mut user_ids = vec![student_id.to_owned()];
    user_ids.extend(team::co_submitters(&*tx.store, assignment_id, student_id, work.attempt)?);

    for user_id in &user_ids {
        let key = (assignment_id, &**user_id, work.attempt);
        let Some(own) = tx.store.get(tables::Submissions, key)? else { continue };
        let row = of_attempt(&*tx.store, assignment_id, user_id, work.attempt)?.unwrap_or_default();
        require_idle(tx, record, &row)?;

        removal::detach_from_last_rerun(tx, (user_id, work.attempt), &row, "")?;
        storage::link(tx, check_id.clone(), &version, &own, false)?;
        let rerun = AttemptRerunRecord { check_id: check_id.clone(), ..AttemptRerunRecord::default() };
        tx.put(tables::CheckedAttempts, key, &CheckedAttemptRecord { rerun: Some(rerun), ..row });
    }
    Ok(())
}

/// Refuses if another result for the attempt is on its way, or waits in an open rerun.
fn require_idle(tx: &Tx<'_, '_>, record: &CheckerRecord, row: &CheckedAttemptRecord) -> Result<()> {
    let own = row.rerun.clone().unwrap_or_default();
    let rerun = record.rerun.as_ref();
    let is_in_open_rerun = rerun.is_some_and(|it| it.rerun_id == own.rerun_id && !it.applied) && !own.applied;

    let is_waiting = check(&*tx.store, &row.check_id)?.is_some_and(|it| !has_ended(&it));
    let is_retested = row.rerun.is_some() && own.rerun_id.is_empty();
    if is_waiting || is_retested || (is_in_open_rerun && !own.counted) || rerun.is_some_and(|it| it.busy) {
        return refuse(because::attempt_is_being_tested());
    }
    if is_in_open_rerun {
        return refuse(because::retest_awaits_consent());
    }
    Ok(())
}

/// Returns true if the check with this id tests the attempt again.
pub(super) fn is_retest(row: &CheckedAttemptRecord, check_id: &str) -> bool {
    row.rerun.as_ref().is_some_and(|it| it.rerun_id.is_empty() && it.check_id == check_id)
}

/// Shows the new outcome, unless it is a failure and the attempt has a result.
pub(super) fn finish(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    (user_id, attempt): (&UserId, u32),
    before: CheckedAttemptRecord,
) -> Result<()> {
    let new_id = before.rerun.clone().unwrap_or_default().check_id;
    let has_result = |id: &str| check(&*tx.store, id).map(|it| it.is_some_and(|it| it.state() == CheckState::Checked));
    let is_new_scored = has_result(&new_id)?;
    let was_scored = has_result(&before.check_id)?;

    let mut row = before;
    if is_new_scored || !was_scored {
        switch_results::update_counts(tx, assignment.id(), &row.check_id, &new_id)?;
        let former_check_id = std::mem::replace(&mut row.check_id, new_id);
        row.rerun = Some(AttemptRerunRecord { former_check_id, ..AttemptRerunRecord::default() });
    }
    removal::detach_from_last_rerun(tx, (user_id, attempt), &row, "")?;
    row.rerun = None;
    tx.put(tables::CheckedAttempts, (assignment.id(), user_id, attempt), &row);

    let occasion = if was_scored { scores::Occasion::Review } else { scores::Occasion::Result(attempt) };
    scores::update_grade(tx, course, assignment, user_id, occasion)?;
    tx.event(EventKind::Submission, course.id(), &assignment.assignment_id, Audience::UserAndStaff(user_id.into()));
    Ok(())
}
