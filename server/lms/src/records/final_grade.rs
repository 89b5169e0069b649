//! Final grades that the staff set by hand.

use lectern_proto::internal::v1::FinalGradeRecord;
use lectern_proto::v1::{CourseState, CourseTotal, GradingLevel};

use crate::access::actor::CourseAccess;
use crate::store::keys::{key1, key2};
use crate::store::refusal::Result;
use crate::store::{Store, StoreExt, StoreResult, paging, tables};

/// Returns the final grade that the staff set for a student, if any.
pub(crate) fn read(store: &dyn Store, course_id: &str, user_id: &str) -> StoreResult<Option<FinalGradeRecord>> {
    store.record(tables::FinalGrades, &key2(course_id, user_id))
}

/// Returns true unless the record only holds the revision of a removed grade.
pub(crate) fn is_set(record: &FinalGradeRecord) -> bool {
    record.percent.is_some() || !record.label.is_empty() || !record.levels.is_empty()
}

/// Replaces the calculated grades in `total` with the record's label or grading scheme, if it has one.
///
/// `is_lowest` is true if the course's result table gives the student its lowest grade. The student then gets the
/// scheme's lowest grade too. Otherwise, taking the course pass/fail would bypass a requirement such as a minimum exam
/// score.
pub(crate) fn relabel(mut total: CourseTotal, record: FinalGradeRecord, is_lowest: bool) -> CourseTotal {
    if !record.label.is_empty() {
        total.final_level.clone_from(&record.label);
        total.problem.clear();
    } else if !record.levels.is_empty() {
        let name = |percent: Option<i64>| {
            let reached = |level: &&GradingLevel| percent.is_some_and(|percent| level.from <= percent);
            record.levels.iter().find(reached).map(|level| level.name.clone()).unwrap_or_default()
        };
        let r#final = total.r#final.filter(|_| total.problem.is_empty()).map(|it| if is_lowest { 0 } else { it });
        (total.current_level, total.final_level) = (name(total.current), name(r#final));
    }
    CourseTotal {
        override_revision: record.revision,
        override_label: record.label,
        override_levels: record.levels,
        ..total
    }
}

/// Returns whether any student in the course has a final grade that was set by hand.
pub(crate) fn any_set(store: &dyn Store, course_id: &str) -> Result<bool> {
    let mut found = false;
    paging::each(store, tables::FinalGrades, &key1(course_id), usize::MAX, |record| {
        found |= is_set(&record);
        Ok(())
    })?;
    Ok(found)
}

/// Returns a final grade as the student sees it. The grade is hidden until the course is completed. The returned
/// revision is always 0.
pub(crate) fn visible(
    store: &dyn Store,
    access: &CourseAccess,
    user_id: &str,
) -> StoreResult<Option<FinalGradeRecord>> {
    if access.course.state() != CourseState::Completed {
        return Ok(None);
    }
    let record = read(store, &access.course.course_id, user_id)?;
    Ok(record.map(|record| FinalGradeRecord { revision: 0, ..record }))
}
