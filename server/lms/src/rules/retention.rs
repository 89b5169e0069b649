//! Deletes students' work some months after a course is completed.
//!
//! Each completed course has a schedule entry for its deletion time. When the entry runs, it checks the retention rule
//! again, because the rule may have changed. After a backup is restored, an overdue entry runs immediately.

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{CourseRecord, CourseRetentionRecord, ScheduledRetention};
use lectern_proto::v1::EventKind;

use crate::access::prelude::*;
use crate::records::retention;
use crate::rules::audit::Entry;
use crate::rules::{deletion, schedule};
use crate::store::phrases::audit_messages;

/// The number of courses to reschedule per batch after the cluster-wide retention rule changes.
const BATCH: usize = 100;

/// Schedules the deletion of a course's work, if the retention rule calls for one.
pub(crate) fn schedule_deletion(tx: &mut Tx<'_, '_>, course: &CourseRecord) -> StoreResult<()> {
    if let Some(at_ms) = retention::deletes_at_ms(&*tx.store, course)? {
        let entry = ScheduledRetention { course_id: course.course_id.clone(), all_after: false };
        add_schedule_entry(tx, at_ms, entry);
    }
    Ok(())
}

/// Reschedules the deletions of all courses. Called after the cluster-wide retention rule changes.
pub(crate) fn reschedule_all(tx: &mut Tx<'_, '_>) {
    add_schedule_entry(tx, tx.now_ms(), ScheduledRetention { course_id: String::new(), all_after: true });
}

fn add_schedule_entry(tx: &mut Tx<'_, '_>, at_ms: i64, entry: ScheduledRetention) {
    let id = [b"retention ", entry.course_id.as_bytes(), &[u8::from(entry.all_after)]].concat();
    schedule::at(tx, at_ms.max(tx.now_ms()), &id, What::Retention(entry));
}

/// Runs a retention entry: starts deleting a course's work if that is due, or reschedules the next batch of courses.
///
/// Returns the number of courses examined.
pub(crate) fn run(tx: &mut Tx<'_, '_>, entry: &ScheduledRetention) -> StoreResult<usize> {
    if entry.all_after {
        return reschedule_batch(tx, &entry.course_id);
    }
    let Some(course) = tx.store.get(tables::Courses, entry.course_id())? else { return Ok(0) };
    match retention::deletes_at_ms(&*tx.store, &course)? {
        Some(at_ms) if at_ms <= tx.now_ms() => delete(tx, course)?,
        // The deletion was postponed. An entry for the new time already exists, unless the rule has only just changed.
        Some(_) => schedule_deletion(tx, &course)?,
        None => {}
    }
    Ok(1)
}

fn reschedule_batch(tx: &mut Tx<'_, '_>, after: &str) -> StoreResult<usize> {
    let after = Some(after.as_bytes()).filter(|after| !after.is_empty());
    let courses = tx.store.records(tables::Courses, (), after, Order::Ascending, BATCH)?;
    for (_, course) in &courses {
        schedule_deletion(tx, course)?;
    }
    if let Some((_, last)) = courses.last().filter(|_| courses.len() == BATCH) {
        add_schedule_entry(tx, tx.now_ms(), ScheduledRetention { course_id: last.course_id.clone(), all_after: true });
    }
    Ok(courses.len())
}

fn delete(tx: &mut Tx<'_, '_>, mut course: CourseRecord) -> StoreResult<()> {
    let deleted_at_ms = Some(tx.now_ms());
    course.retention = Some(CourseRetentionRecord { deleted_at_ms, ..course.retention.unwrap_or_default() });
    tx.put(tables::Courses, course.id(), &course);
    tx.event(EventKind::Course, course.id(), &course.course_id, Audience::Course);
    Entry::new(course.id(), "course.work", &course.slug).after(&audit_messages::work_begins_to_go()).write(tx);
    deletion::begin(tx, &deletion::Scope::Everybody { course_id: course.id(), with_grades: false })
}
