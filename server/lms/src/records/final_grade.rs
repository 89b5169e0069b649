//! Final grades that the staff set by hand. The same record holds the stored grades of a completed course.

use lectern_grading::results::{CourseGrade, Standing};
use lectern_proto::internal::v1::FinalGradeRecord;
use lectern_proto::v1::{CourseState, GradingLevel};

use crate::access::prelude::*;

/// Returns the final grade that the staff set for a student, if any.
pub(crate) fn read(store: &dyn Store, course_id: &CourseId, user_id: &UserId) -> StoreResult<Option<FinalGradeRecord>> {
    store.get(tables::FinalGrades, (course_id, user_id))
}

/// Returns true if the record holds a grade that the staff set.
pub(crate) fn is_set(record: &FinalGradeRecord) -> bool {
    record.percent.is_some() || !record.label.is_empty() || !record.levels.is_empty()
}

/// Replaces the calculated grades with the record's label or grading scheme, if it has one.
pub(crate) fn relabel(mut grade: CourseGrade, record: FinalGradeRecord) -> CourseGrade {
    let total = &mut grade.total;
    if !record.label.is_empty() {
        total.final_level.clone_from(&record.label);
        total.problem.clear();
        total.unmet_excuses.clear();
        total.empty_groups.clear();
    } else if !record.levels.is_empty() {
        let name = |standing, score| own_level(&record.levels, standing, score).map_or_default(|it| it.name.clone());
        total.current_level = name(grade.current_standing, total.current);
        total.final_level = name(grade.final_standing.filter(|_| total.problem.is_empty()), total.r#final);
    }
    total.override_revision = record.revision;
    total.override_label = record.label;
    total.override_levels = record.levels;
    grade
}

/// Returns a student's level in their own scheme, such as pass/fail. The result table decides whether it is the lowest,
/// so that pass/fail neither bypasses a minimum exam score nor fails an A.
fn own_level(levels: &[GradingLevel], standing: Option<Standing>, score: Option<i64>) -> Option<&GradingLevel> {
    let lowest = levels.len().checked_sub(1)?;
    let by_score = score.map(|score| levels.iter().position(|level| level.from <= score).unwrap_or(lowest));
    levels.get(match standing? {
        Standing::Fails => lowest,
        Standing::Passes => by_score.unwrap_or(lowest).min(lowest.saturating_sub(1)),
        Standing::ByScore => by_score?,
    })
}

/// Returns whether any student in the course has a final grade that was set by hand.
pub(crate) fn any_set(store: &dyn Store, course_id: &CourseId) -> Result<bool> {
    let mut found = false;
    paging::each(store, tables::FinalGrades, course_id, usize::MAX, |record| {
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
    user_id: &UserId,
) -> StoreResult<Option<FinalGradeRecord>> {
    if access.course.state() != CourseState::Completed {
        return Ok(None);
    }
    let record = read(store, access.course.id(), user_id)?;
    Ok(record.map(|record| FinalGradeRecord { revision: 0, ..record }))
}
