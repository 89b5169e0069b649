//! Determines how long students' work is kept after a course is completed. A course can have its own setting. Otherwise
//! the cluster-wide rule applies.

use lectern_proto::internal::v1::{CourseRecord, RetentionRecord};
use lectern_proto::v1::CourseState;

use crate::records::dates;
use crate::store::{Store, StoreExt, StoreResult, tables};

/// The key of the only record in [`tables::Retention`].
pub(crate) const RULE: &str = "rule";
/// The notice period of four weeks. Instructors are warned this long before a course's work is deleted. After a rule
/// changes, no work is deleted until this period has passed.
pub(crate) const NOTICE_MS: i64 = 28 * 24 * 60 * 60 * 1000;

/// Returns the cluster-wide retention rule. By default, work is kept forever.
pub(crate) fn rule(store: &dyn Store) -> StoreResult<RetentionRecord> {
    Ok(store.get(tables::Retention, RULE)?.unwrap_or_default())
}

/// Returns when a course's work will be deleted. Returns `None` if the course isn't completed, its work is kept
/// forever, or deletion has already started.
pub(crate) fn deletes_at_ms(store: &dyn Store, course: &CourseRecord) -> StoreResult<Option<i64>> {
    let own = course.retention.unwrap_or_default();
    let completed_at_ms = course.completed_at_ms.filter(|_| course.state() == CourseState::Completed);
    let Some(completed_at_ms) = completed_at_ms.filter(|_| own.deleted_at_ms.is_none()) else { return Ok(None) };
    let rule = rule(store)?;
    let (months, set_at_ms) = match own.months {
        Some(0) => return Ok(None),
        // A change to the cluster-wide rule can lower the minimum retention period. So that change restarts the notice
        // period even for a course with its own setting.
        Some(months) => (months.max(rule.least_months), rule.set_at_ms.max(own.set_at_ms)),
        None if rule.months == 0 => return Ok(None),
        None => (rule.months, rule.set_at_ms.max(own.set_at_ms)),
    };
    Ok(Some(dates::months_after(completed_at_ms, months).max(set_at_ms.saturating_add(NOTICE_MS))))
}

/// Returns whether deletion of the course's work has started.
pub(crate) fn is_deleted(course: &CourseRecord) -> bool {
    course.retention.is_some_and(|retention| retention.deleted_at_ms.is_some())
}
