//! Reads public runs, their queue and their daily quotas. In a public run, a student tries their work against an
//! assignment's public tests without submitting it.

use lectern_proto::internal::v1::{PublicRunRecord, RunQuotaRecord};
use lectern_proto::v1::{self, CheckLease, CheckerSettings};
use lectern_proto::{DEFAULT_RUNS_PER_DAY, PUBLIC_TESTS};

use crate::records::checks::{checker, queue};
use crate::records::file;
use crate::store::prelude::*;
use crate::store::tables::Key;

/// How long a run of the public tests counts towards the user's daily quota.
pub(crate) const QUOTA_WINDOW_MS: i64 = 24 * 60 * 60 * 1000;
/// The maximum number of rows to count in each queue when calculating a run's position.
const MAX_COUNTED: usize = 1_000;

pub(crate) fn find(store: &dyn Store, run_id: &str) -> StoreResult<Option<PublicRunRecord>> {
    store.get(tables::PublicRuns, run_id)
}

/// Returns the run's key in `PublicRunQueue`. The key is only valid while the run is waiting for a runner.
pub(crate) fn queue_key(run: &PublicRunRecord) -> Key<'_, tables::PublicRunQueue> {
    (run.since_ms, &run.run_id)
}

/// Returns the key of the quota that the run counts towards.
pub(crate) fn quota_key(run: &PublicRunRecord) -> Key<'_, tables::RunQuotas> {
    (run.course_id(), run.user_id(), run.assignment_id())
}

/// Reads a quota record, keeping only the runs that began in the 24 hours up to `now_ms`. This also drops runs with a
/// future timestamp, which can exist if the cluster's clock was set back.
pub(crate) fn quota(store: &dyn Store, key: Key<'_, tables::RunQuotas>, now_ms: i64) -> StoreResult<RunQuotaRecord> {
    let mut quota = store.get(tables::RunQuotas, key)?.unwrap_or_default();
    quota.begun_at_ms.retain(|at_ms| (0..QUOTA_WINDOW_MS).contains(&(now_ms - at_ms)));
    Ok(quota)
}

/// Returns the number of runs that a user gets in 24 hours.
pub(crate) fn per_day(settings: &CheckerSettings) -> u32 {
    settings.runs_per_day.unwrap_or(DEFAULT_RUNS_PER_DAY)
}

/// Returns the run that has waited longest.
pub(crate) fn next(store: &dyn Store) -> StoreResult<Option<PublicRunRecord>> {
    let Some((key, _)) = store.range(Table::PublicRunQueue, &[], None, Order::Ascending, 1)?.pop() else {
        return Ok(None);
    };
    let (_, run_id) = tables::PublicRunQueue.parts(&key);
    find(store, run_id)
}

/// Returns the number of checks and other public runs that are queued ahead of `run`.
pub(crate) fn count_ahead(store: &dyn Store, run: &PublicRunRecord) -> StoreResult<u32> {
    let own = tables::PublicRunQueue.key(queue_key(run));
    let checks = queue::count_newest(store, MAX_COUNTED)?;
    let runs = store.range(Table::PublicRunQueue, &[], Some(&own[..]), Order::Ascending, MAX_COUNTED)?.len();
    Ok(u32::try_from(checks + runs).unwrap_or(u32::MAX))
}

/// Returns an assignment's newest checker with the public tests as its only file. Returns `None` if there are no public
/// tests, or if the checker is stopped.
pub(crate) fn tests(
    store: &dyn Store,
    course_id: &CourseId,
    assignment_id: &AssignmentId,
) -> StoreResult<Option<v1::Checker>> {
    let record = store.get(tables::Checkers, assignment_id)?;
    let Some(record) = record.filter(|it| !it.removed && !it.stopped) else { return Ok(None) };
    let course = store.get(tables::Courses, course_id)?.unwrap_or_default();
    let assignment = lookup::assignment(store, course_id, assignment_id)?.unwrap_or_default();
    let mut tests = checker::to_runner(store, &course.slug, &assignment, &checker::newest(store, &record)?)?;
    tests.files.retain(|file| file.name == PUBLIC_TESTS);
    let Some(public) = tests.files.first() else { return Ok(None) };
    // The public tests need their own approval, because an instructor can replace them while the checker's other files
    // stay approved.
    let is_approved = course.trusted_checkers || public.digest == record.approved_public_digest;
    let settings = tests.settings.get_or_insert_default();
    settings.setup_approved &= is_approved;
    settings.history = false;
    // Omit the solution and anything derived from it, since students can read the tests of this run.
    (tests.total, tests.samples, tests.approved_files) = (0, None, Vec::new());
    Ok(Some(tests))
}

/// Fills in a runner's lease with the run's files and the public tests.
pub(crate) fn fill_lease(store: &dyn Store, run: &PublicRunRecord, lease: &mut CheckLease) -> StoreResult<()> {
    lease.checker = tests(store, run.course_id(), run.assignment_id())?;
    lease.files = file::file_refs(store, &run.file_ids)?;
    lease.directory = true;
    Ok(())
}
