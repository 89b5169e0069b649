//! The grading policy of a course.

use lectern_proto::internal::v1::GradingPolicyRecord;

use crate::store::prelude::*;

/// Returns a course's grading policy, or the default policy if none was set.
pub(crate) fn read(store: &dyn Store, course_id: &CourseId) -> StoreResult<GradingPolicyRecord> {
    Ok(store.get(tables::GradingPolicies, course_id)?.unwrap_or_default())
}
