//! Redoes the deletions that earlier releases left incomplete. The first migration starts this job.
//!
//! Those releases kept the threads and drafts of deleted courses. They also kept the attempts that an erased person had
//! made before joining a team, and they never purged the disks.

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{AuditRecord, ScheduledCleanup};
use lectern_proto::v1::CourseState;

use crate::access::prelude::*;
use crate::records::retention;
use crate::rules::deletion::{self, Scope, answers};
use crate::rules::{disk_purge, schedule};
use crate::store::limits::IDEMPOTENCY_MS;
use crate::store::phrases::audit_messages;

/// The number of courses or audit entries that one step reads.
const BATCH: usize = 200;

fn reschedule(tx: &mut Tx<'_, '_>, job: ScheduledCleanup) {
    schedule::at(tx, schedule::LOW_PRIORITY, b"cleanup", What::Cleanup(job));
}

/// Redoes the deletions found in the next batch of courses or audit entries. Returns the amount of work done.
pub(crate) fn run(tx: &mut Tx<'_, '_>, job: &ScheduledCleanup) -> StoreResult<usize> {
    let after = Some(&*job.after_key).filter(|key| !key.is_empty());
    let mut keys = if job.in_audit { erasures(tx, after)? } else { courses(tx, after)? };
    let count = keys.len();
    match keys.pop() {
        Some(after_key) if count == BATCH => reschedule(tx, ScheduledCleanup { in_audit: job.in_audit, after_key }),
        _ if !job.in_audit => reschedule(tx, ScheduledCleanup { in_audit: true, after_key: Vec::new() }),
        _ => {}
    }
    Ok(count)
}

/// Redoes the deletions found in the next batch of courses. Returns the keys of the rows read.
fn courses(tx: &mut Tx<'_, '_>, after: Option<&[u8]>) -> StoreResult<Vec<Vec<u8>>> {
    let rows = tx.store.records(tables::Courses, (), after, Order::Ascending, BATCH)?;
    for (_, course) in &rows {
        if course.state() == CourseState::Deleted {
            deletion::start(tx, &Scope::Everybody { course_id: course.id(), with_grades: true }, true)?;
            let last_entry = tx.store.records(tables::Audit, course.id(), None, Order::Descending, 1)?;
            if let Some((_, entry)) = last_entry.first().filter(|(_, entry)| is_recent(tx, entry)) {
                answers::begin(tx, UserId::EMPTY, vec![course.course_id.clone()], entry.index)?;
            }
        } else if retention::is_deleted(course) {
            disk_purge::schedule_next(tx)?;
        }
    }
    Ok(rows.into_iter().map(|(key, _)| key).collect())
}

/// Redoes the erasures found in the next batch of cluster-wide audit entries. Returns the keys of the rows read.
fn erasures(tx: &mut Tx<'_, '_>, after: Option<&[u8]>) -> StoreResult<Vec<Vec<u8>>> {
    let rows = tx.store.records(tables::Audit, CourseId::NONE, after, Order::Ascending, BATCH)?;
    for (_, entry) in rows.iter().filter(|(_, entry)| entry.action == "account.erase") {
        // The entry's subject is the erased user's pseudonym.
        let Some(user) = lookup::user(&*tx.store, &entry.subject)?.and_then(|record| record.user) else { continue };
        let enrollments = enrollment::of_user(&*tx.store, user.id())?;
        let course_ids: Vec<String> = enrollments.into_iter().map(|enrollment| enrollment.course_id).collect();
        if entry.after_words == Some(audit_messages::erased_with_work()) {
            for course_id in &course_ids {
                deletion::start(tx, &Scope::Person { course_id: CourseId::new(course_id), user_id: user.id() }, true)?;
            }
        }
        if is_recent(tx, entry) {
            answers::begin(tx, user.id(), course_ids, entry.index)?;
        }
        disk_purge::schedule_next(tx)?;
    }
    Ok(rows.into_iter().map(|(key, _)| key).collect())
}

/// Returns true if the audited deletion is recent enough that responses from before it may still be stored for retries.
/// Such responses need redacting.
fn is_recent(tx: &Tx<'_, '_>, entry: &AuditRecord) -> bool {
    entry.at_ms > tx.now_ms() - 2 * IDEMPOTENCY_MS
}
