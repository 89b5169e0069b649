//! Runs the jobs in the replicated schedule, such as expiring uploads and tokens, deleting unreferenced chunks,
//! releasing content and ending quiz attempts.
//!
//! Schedule entries are never cancelled. Instead, a running job first checks its target, and does nothing if the target
//! has ended or been rescheduled.
//!
//! Background jobs have no due time (`LOW_PRIORITY`). They only run when an `Advance` has capacity left after the due
//! jobs. This way, quizzes end on time even while many files are being deleted.

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{AssignmentRecord, ScheduleRecord, ScheduledRelease};
use lectern_proto::v1::EventKind;

use crate::access::prelude::*;
use crate::records::{assignment, upload};
use crate::requests::admin::{auth, time_correction};
use crate::requests::coursework::{submissions, uploads};
use crate::requests::quizzes::regrade;
use crate::rules::checks::{leases, outcome, public_runs, walk};
use crate::rules::quizzes::closing;
use crate::rules::rubrics::rescoring;
use crate::rules::schedule::{self, LOW_PRIORITY};
use crate::rules::{deadline_sweep, stored_files};
use crate::store::decode;

/// The maximum number of entries and chunks handled by one `Advance`. With this limit, applying an `Advance` only takes
/// milliseconds, however large the backlog is.
const WORK_PER_ADVANCE: usize = 2_000;
/// The maximum number of schedule entries read by one `Advance`.
pub(crate) const ENTRIES_PER_ADVANCE: usize = 50;
/// The length of the timestamp at the start of a schedule key.
const TIME_BYTES: usize = 8;

/// Returns the time when the next job is due. The leader proposes an `Advance` at that time.
pub fn next_due(store: &dyn Store) -> StoreResult<Option<i64>> {
    let first = store.range(Table::Schedule, &[], None, Order::Ascending, 1)?;
    Ok(first.first().map(|(key, _)| time_of(key)))
}

/// Runs the jobs that are due, followed by background jobs, up to a shared work limit.
pub(crate) fn run_due(tx: &mut Tx<'_, '_>) -> Result<()> {
    let from = tables::Schedule.prefix(LOW_PRIORITY + 1);
    let until = tables::Schedule.prefix(tx.now_ms().saturating_add(1));
    let mut due = tx.store.range(Table::Schedule, &from, Some(&until), Order::Ascending, ENTRIES_PER_ADVANCE)?;
    let remaining = ENTRIES_PER_ADVANCE - due.len();
    due.extend(tx.store.range(Table::Schedule, &[], Some(&from), Order::Ascending, remaining)?);
    let mut work = 0;
    for (key, bytes) in due {
        if work >= WORK_PER_ADVANCE {
            break;
        }
        let entry: ScheduleRecord = decode(Table::Schedule, &bytes)?;
        tx.delete_row(tables::Schedule, key.clone());
        work += 1 + run(tx, time_of(&key), entry)?;
    }
    Ok(())
}

/// Runs one job. Returns the units of work it did, not counting the schedule entry itself.
fn run(tx: &mut Tx<'_, '_>, time_ms: i64, entry: ScheduleRecord) -> Result<usize> {
    match entry.what {
        Some(What::UploadId(id)) => expire_upload(tx, &id),
        Some(What::TokenId(id)) => expire_token(tx, &id).map(|()| 0),
        Some(What::ChunkDigest(digest)) => Ok(stored_files::collect_chunk(tx, &digest).map(|()| 0)?),
        Some(What::Release(release)) => announce_release(tx, time_ms, &release).map(|()| 0),
        Some(What::Recheck(entry)) => deadline_sweep::run(tx, time_ms, &entry),
        Some(What::Recalculation(entry)) => crate::rules::settle::batches::run(tx, entry),
        Some(What::GradeReview(entry)) => crate::rules::grade_review::run(tx, &entry),
        Some(What::QuizEnd(entry)) => closing::run(tx, &entry).map(|()| 1),
        Some(What::QuizWatch(entry)) => closing::reschedule_batch(tx, &entry),
        Some(What::Regrade(entry)) => regrade::run(tx, &entry),
        Some(What::Rescore(entry)) => rescoring::run(tx, &entry),
        Some(What::Erasure(entry)) => crate::requests::admin::erasure::run_batch(tx, &entry),
        Some(What::Numbering(entry)) => Ok(crate::rules::anonymity::continue_numbering(tx, &entry)?),
        Some(What::Purge(entry)) => Ok(crate::rules::purge::run_batch(tx, &entry)?),
        Some(What::TimeMark(entry)) => time_correction::run_batch(tx, &entry),
        Some(What::LeaseEnd(entry)) => Ok(leases::expire_if_due(tx, &entry).map(|()| 1)?),
        Some(What::CheckOutcome(entry)) => outcome::run_batch(tx, &entry),
        Some(What::CheckWalk(entry)) => walk::run_batch(tx, &entry),
        Some(What::PublicRunId(id)) => Ok(public_runs::watch(tx, &id).map(|()| 1)?),
        Some(What::RunQuotaKey(key)) => Ok(public_runs::expire_quota(tx, key).map(|()| 0)?),
        Some(What::HelpQueue(entry)) => Ok(crate::rules::help_queue::run(tx, time_ms, &entry)?),
        Some(What::Retention(entry)) => Ok(crate::rules::retention::run(tx, &entry)?),
        Some(What::Deletion(entry)) => crate::rules::deletion::run_batch(tx, &entry),
        Some(What::Redaction(entry)) => Ok(crate::rules::deletion::answers::run(tx, entry)?),
        Some(What::Cleanup(entry)) => Ok(crate::rules::deletion::cleanup::run(tx, &entry)?),
        Some(What::DiskPurge(_)) => Ok(crate::rules::disk_purge::run(tx).map(|()| 1)?),
        None => Ok(0),
    }
}

fn expire_upload(tx: &mut Tx<'_, '_>, upload_id: &str) -> Result<usize> {
    let Some(session) = tx.store.get(tables::Uploads, upload_id)? else {
        return Ok(0);
    };
    let end_ms = upload::expiry_ms(tx.store, session.expires_at_ms, tx.now_ms())?;
    if end_ms >= tx.now_ms() {
        let what = What::UploadId(upload_id.into());
        schedule::at(tx, end_ms + 1, upload_id.as_bytes(), what);
        return Ok(0);
    }
    if !session.pledge_id.is_empty() {
        submissions::delete_pledge(tx, &session.pledge_id)?;
    }
    Ok(uploads::drop_session(tx, &session)?)
}

fn expire_token(tx: &mut Tx<'_, '_>, token_id: &[u8]) -> Result<()> {
    let token = tx.store.get(tables::Tokens, token_id)?;
    if let Some(token) = token.filter(|token| token.expires_at_ms <= tx.now_ms()) {
        auth::drop_token(tx, &token);
    }
    Ok(())
}

fn announce_release(tx: &mut Tx<'_, '_>, time_ms: i64, release: &ScheduledRelease) -> Result<()> {
    let (course_id, id) = (release.course_id(), &release.id);
    let key = (course_id, id.as_str());
    if let Some(material) = tx.store.get(tables::Materials, key)? {
        if material.release_at_ms == Some(time_ms) {
            let audience = crate::requests::course::materials::audience(tx, &material)?;
            tx.event(EventKind::Material, course_id, id, audience);
        }
    } else if let Some(assignment) = tx.store.get(tables::Assignments, (course_id, AssignmentId::new(id)))? {
        // The job may have been scheduled for an extension's date, so don't compare the job's time with the
        // assignment's dates. A spurious event only makes clients read the assignment again.
        if is_published(&assignment) {
            tx.event(EventKind::Assignment, course_id, id, Audience::Course);
        }
    } else if let Some(module) = tx.store.get(tables::Modules, key)?
        && module.module.is_some_and(|module| module.release_at_ms == Some(time_ms))
    {
        tx.event(EventKind::Module, course_id, id, Audience::Course);
    }
    Ok(())
}

/// Returns true if the assignment is published and not deleted.
fn is_published(assignment: &AssignmentRecord) -> bool {
    !assignment.deleted && assignment::is_published(assignment)
}

fn time_of(key: &[u8]) -> i64 {
    let bytes = key.get(..TIME_BYTES).and_then(|bytes| <[u8; TIME_BYTES]>::try_from(bytes).ok());
    i64::try_from(u64::from_be_bytes(bytes.expect("schedule keys start with a timestamp"))).unwrap_or(i64::MAX)
}
