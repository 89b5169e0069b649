//! The check queue: picks the next check to run, and calculates queue positions.
//!
//! Courses are served round-robin. Within a course, each student has one slot for their newest attempt, and keeps that
//! slot when submitting again. Older attempts run after everyone's newest attempt. No student gets a second turn until
//! all other students have had their first. Reruns start only when no other checks are waiting.
//!
//! Runs of the public tests have their own table. They go after the newest attempts, and before everything else.

use std::collections::BTreeMap;
use std::ops::Range;

use lectern_proto::internal::v1::CheckRecord;
use lectern_proto::v1::{CheckState, QueueStatus};

use crate::records::checks::{check, checker};
use crate::store::keys::ID_BYTES;
use crate::store::prefix_end;
use crate::store::prelude::*;
use crate::store::tables::Key;

/// The queue's priority classes. Each queue key starts with its class.
const INTERACTIVE: u32 = 0;
const RERUNS: u32 = 1;
/// The lane of each student's newest attempt. Superseded attempts have higher lanes.
const NEWEST_LANE: u32 = 0;
/// The length of the class prefix in a queue key.
const CLASS_BYTES: usize = size_of::<u32>();
/// The number of queue rows to read at a time.
const BATCH: usize = 16;
/// The limit on the rows and courses counted for the queue's length, or for a position in it.
const MAX_COUNTED: usize = 10_000;

/// Returns true if the check is waiting for a runner.
pub(crate) fn is_waiting(check: &CheckRecord) -> bool {
    check.state() == CheckState::Waiting
}

/// Returns true if the check is neither a superseded attempt nor a rerun.
pub(crate) fn is_newest(check: &CheckRecord) -> bool {
    !check.rerun && check.lane == NEWEST_LANE
}

/// Returns the length and the oldest wait of the autograder's queue, over all courses.
pub fn status(store: &dyn Store, now_ms: i64) -> StoreResult<QueueStatus> {
    let checks = store.range(Table::CheckQueue, &[], None, Order::Ascending, MAX_COUNTED)?;
    let runs = store.range(Table::PublicRunQueue, &[], None, Order::Ascending, MAX_COUNTED)?;

    let checks_since = checks.iter().filter_map(|(key, _)| {
        let (class, _, _, since_ms, _) = tables::CheckQueue.parts(key);
        (class == INTERACTIVE).then_some(since_ms)
    });
    let runs_since = runs.first().map(|(key, _)| tables::PublicRunQueue.parts(key).0);

    Ok(QueueStatus {
        length: u32::try_from(MAX_COUNTED.min(checks.len() + runs.len())).unwrap_or(u32::MAX),
        oldest_wait_ms: checks_since.chain(runs_since).min().map(|since_ms| (now_ms - since_ms).max(0)),
    })
}

/// Returns the check's key in the queue table, which determines its position.
pub(crate) fn key(check: &CheckRecord) -> Key<'_, tables::CheckQueue> {
    let class = if check.rerun { RERUNS } else { INTERACTIVE };
    (class, check.course_id(), check.lane, check.since_ms, &check.check_id)
}

/// Returns the id of the course that was served last, or an empty string if none has been served yet.
pub(crate) fn last_course_id(store: &dyn Store) -> StoreResult<CourseIdBuf> {
    Ok(store.get(tables::CheckRunners, UserId::NONE)?.unwrap_or_default().last_course_id().to_owned())
}

/// Returns a course's sort key in the round-robin order, which starts just after the course that was served `last`.
pub(crate) fn turn(course_id: &[u8], last: &CourseId) -> (bool, Vec<u8>) {
    (course_id <= last.as_bytes(), course_id.to_vec())
}

/// The next check in the queue.
pub(crate) enum Next {
    /// The check is ready to run.
    Ready(CheckRecord),
    /// The check can't run, because its checker is stopped or awaiting approval.
    HeldBack(CheckRecord),
}

/// Returns the next check. Checks for which `skip` returns true are left for other runners. Reads at most `row_budget`
/// rows, and reduces the budget by the number of rows read.
pub(crate) fn next(
    store: &dyn Store,
    skip: impl Fn(&CheckRecord) -> bool,
    row_budget: &mut usize,
) -> StoreResult<Option<Next>> {
    let last_course_id = last_course_id(store)?;
    for class in [INTERACTIVE, RERUNS] {
        let (begin, end) = (tables::CheckQueue.prefix(class), tables::CheckQueue.prefix(class + 1));
        // Start after the course that was served last, then wrap around.
        let middle = prefix_end(&tables::CheckQueue.prefix((class, &*last_course_id))).unwrap_or_else(|| end.clone());
        for (from, to) in [(&middle, &end), (&begin, &middle)] {
            if let Some(found) = next_between(store, (from, to), &skip, row_budget)? {
                return Ok(Some(found));
            }
        }
    }
    Ok(None)
}

/// Returns the next check that is a student's newest attempt. The arguments are those of [`next`].
pub(crate) fn next_newest(
    store: &dyn Store,
    skip: impl Fn(&CheckRecord) -> bool,
    mut row_budget: usize,
) -> StoreResult<Option<Next>> {
    for lane in newest_lanes(store)? {
        if let Some(found) = next_between(store, (&lane.start, &lane.end), &skip, &mut row_budget)? {
            return Ok(Some(found));
        }
    }
    Ok(None)
}

/// Counts the waiting checks that are a student's newest attempt, up to `limit`.
pub(crate) fn count_newest(store: &dyn Store, limit: usize) -> StoreResult<usize> {
    let mut count = 0;
    for lane in newest_lanes(store)? {
        count += store.range(Table::CheckQueue, &lane.start, Some(&lane.end), Order::Ascending, limit - count)?.len();
    }
    Ok(count)
}

/// Returns the key range of each course's newest attempts, in the order of the courses' turns.
fn newest_lanes(store: &dyn Store) -> StoreResult<Vec<Range<Vec<u8>>>> {
    let last = last_course_id(store)?;
    let end = tables::CheckQueue.prefix(RERUNS);
    let mut from = tables::CheckQueue.prefix(INTERACTIVE);

    let mut lanes = BTreeMap::new();
    while let Some((key, _)) = store.range(Table::CheckQueue, &from, Some(&end), Order::Ascending, 1)?.pop() {
        let (_, course_id, ..) = tables::CheckQueue.parts(&key);
        let start_of = |lane: u32| tables::CheckQueue.prefix((INTERACTIVE, course_id, lane));
        lanes.insert(turn(course_id.as_bytes(), &last), start_of(NEWEST_LANE)..start_of(NEWEST_LANE + 1));
        from = prefix_end(&key[..CLASS_BYTES + ID_BYTES]).unwrap_or_else(|| end.clone());
    }
    Ok(lanes.into_values().collect())
}

fn next_between(
    store: &dyn Store,
    (from, to): (&[u8], &[u8]),
    skip: &impl Fn(&CheckRecord) -> bool,
    row_budget: &mut usize,
) -> StoreResult<Option<Next>> {
    let mut from = from.to_vec();
    while *row_budget > 0 && *from < *to {
        let wanted = BATCH.min(*row_budget);
        let rows = store.range(Table::CheckQueue, &from, Some(to), Order::Ascending, wanted)?;
        let is_last = rows.len() < wanted;
        *row_budget -= rows.len();
        for (key, _) in rows {
            let (.., check_id) = tables::CheckQueue.parts(&key);
            if let Some(check) = check(store, check_id)? {
                let checker_record = store.get(tables::Checkers, check.assignment_id())?.unwrap_or_default();
                let version = checker::version(store, check.assignment_id(), check.version)?;
                if checker::is_held_back(&checker_record, &version) {
                    return Ok(Some(Next::HeldBack(check)));
                }
                if !skip(&check) {
                    return Ok(Some(Next::Ready(check)));
                }
            }
            from = key;
            from.push(0);
        }
        if is_last {
            break;
        }
    }
    Ok(None)
}

/// Returns the number of checks ahead of this waiting check, assuming that no more are added.
pub(crate) fn count_ahead(store: &dyn Store, check: &CheckRecord) -> StoreResult<u32> {
    let (own, last) = (tables::CheckQueue.key(key(check)), last_course_id(store)?);
    let (class, course) = own.split_at(CLASS_BYTES);
    let course = &course[..ID_BYTES];
    let count = |from: &[u8], to: Option<&[u8]>, limit: usize| -> StoreResult<usize> {
        Ok(store.range(Table::CheckQueue, from, to, Order::Ascending, limit)?.len())
    };
    let in_other_classes = if check.rerun { count(&[], Some(class), MAX_COUNTED)? } else { 0 };
    let in_course = count(&[class, course].concat(), Some(&own), MAX_COUNTED)?;
    let (mut ahead, mut from) = (in_other_classes + in_course, class.to_vec());
    let end = prefix_end(class);
    while ahead < MAX_COUNTED {
        let Some((first, _)) = store.range(Table::CheckQueue, &from, end.as_deref(), Order::Ascending, 1)?.pop() else {
            break;
        };
        let prefix = &first[..CLASS_BYTES + ID_BYTES];
        let after = prefix_end(prefix).unwrap_or_default();
        let other = &prefix[CLASS_BYTES..];
        if other != course {
            ahead += count(prefix, Some(&after), in_course + usize::from(turn(other, &last) < turn(course, &last)))?;
        }
        from = after;
    }
    Ok(u32::try_from(ahead).unwrap_or(u32::MAX))
}
