//! Per-assignment counts of the students who have submitted and who have been graded.

use lectern_proto::internal::v1::AssignmentCountsRecord;

use crate::store::prelude::*;

/// Returns an assignment's counts, or zeros if none are stored.
pub fn of(store: &dyn Store, assignment_id: &AssignmentId) -> StoreResult<AssignmentCountsRecord> {
    Ok(store.get(tables::AssignmentCounts, assignment_id)?.unwrap_or_default())
}
