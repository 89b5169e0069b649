//! The current grade that a student sees, which staff get beside their own figure.

use lectern_proto::internal::v1::FinalGradeRecord;
use lectern_proto::v1::{CourseTotal, PostedGrade};

use crate::records::course_totals::Ledger;
use crate::records::gradebook_rows::Row;
use crate::store::prelude::*;

/// Adds the student's figure to the staff's `total`, if unposted scores make the two differ.
pub(crate) fn add(
    store: &dyn Store,
    ledger: &mut Ledger,
    course_id: &CourseId,
    user_id: &UserId,
    row: &Row,
    total: CourseTotal,
) -> StoreResult<CourseTotal> {
    let mut cells = ledger.assignments.iter().map(|assignment| row.cell(assignment.number));
    if !cells.any(|cell| cell.score.is_some() && !cell.posted) {
        return Ok(total);
    }

    let by_hand = FinalGradeRecord {
        percent: total.r#override,
        label: total.override_label.clone(),
        levels: total.override_levels.clone(),
        ..FinalGradeRecord::default()
    };
    let marks = ledger.marks(row, true);
    let seen = ledger.total(store, course_id, user_id, &marks, Some(by_hand))?;

    let points = |total: &CourseTotal| total.points.map(|points| points.current);
    if seen.current == total.current && seen.current_level == total.current_level && points(&seen) == points(&total) {
        return Ok(total);
    }

    let posted = PostedGrade { current: seen.current, current_level: seen.current_level, points: seen.points };
    Ok(CourseTotal { posted: Some(posted), ..total })
}
