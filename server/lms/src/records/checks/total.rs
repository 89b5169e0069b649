//! A checker's total: the score that earns all of an assignment's points.
//!
//! The maximum score in a test report can't serve as the total, because it shrinks when some tests fail to load. Each
//! result stores the total that applied when the result arrived. A new total therefore changes existing grades only
//! after a rerun.

use lectern_proto::internal::v1::{CheckRecord, CheckerVersionRecord};
use lectern_proto::v1::TotalSource;

use crate::records::checks::checker;
use crate::store::prelude::*;

/// Returns the total for a check's score: the 10 in "7 out of 10".
pub(crate) fn of_check(check: &CheckRecord) -> i64 {
    if check.total > 0 { check.total } else { check.max_score }
}

/// Returns true if a result gives no grade until an instructor says what the tests are worth.
pub(crate) fn is_unknown(check: &CheckRecord, version: &CheckerVersionRecord) -> bool {
    check.lacks_total || (version.total_source() == TotalSource::Assignment && check.total > version.total)
}

/// Returns how a checker version's total score is determined. The default is to take it from the test reports.
pub(crate) fn source(version: &CheckerVersionRecord) -> TotalSource {
    match version.total_source() {
        TotalSource::Unspecified => TotalSource::Reports,
        source => source,
    }
}

/// Returns the score that earns full points with this checker version, or 0 if that isn't known yet.
/// `largest_max_score` is the highest maximum score that the version's tests have reported.
pub(crate) fn of_version(version: &CheckerVersionRecord, largest_max_score: i64) -> i64 {
    if source(version) == TotalSource::Reports { version.total.max(largest_max_score) } else { version.total }
}

/// Returns the highest maximum score reported by any check that used this version's files.
pub(crate) fn largest_max_score(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    version: &CheckerVersionRecord,
) -> StoreResult<i64> {
    Ok(checker::version(store, assignment_id, version.bundle)?.largest_max_score())
}
