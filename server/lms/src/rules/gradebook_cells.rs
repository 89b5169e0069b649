//! Updates single cells of the gradebook.

use lectern_proto::internal::v1::AssignmentRecord;

use crate::access::prelude::*;
use crate::records::gradebook_rows::{Cell, Row};
use crate::rules::grade_review;

pub(crate) fn change(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    update: impl FnOnce(&mut Cell),
) -> StoreResult<()> {
    let row = Row::read(&*tx.store, assignment.course_id(), user_id)?;
    let record = row.with_updated_cell(assignment.number, update);
    tx.put(tables::GradebookRows, (assignment.course_id(), user_id), &record);
    grade_review::score_changed(tx, assignment.course_id())
}
