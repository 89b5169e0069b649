//! A checker's total: the score that earns all of an assignment's points.
//!
//! The maximum score in a test report can't serve as the total, because it shrinks when some tests fail to load. Each
//! result stores the total that applied when the result arrived. A new total therefore changes existing grades only
//! after a rerun.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{CheckRecord, CheckerVersionRecord};
use lectern_proto::v1::TotalSource;

use crate::records::checks::{check, checker};
use crate::store::prelude::*;
use crate::store::{Order, Store, StoreExt, StoreResult, tables};

/// The maximum number of attempts to scan when looking for results that were stored before totals were recorded.
const MAX_ATTEMPTS_SEARCHED: usize = 20_000;

/// Returns the total for a check's score: the 10 in "7 out of 10".
pub(crate) fn of_check(check: &CheckRecord) -> i64 {
    if check.total > 0 { check.total } else { check.max_score }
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
    if let Some(largest) = checker::version(store, assignment_id, version.bundle)?.largest_max_score {
        return Ok(largest);
    }
    // Below feature level 10, the highest maximum score wasn't recorded, so find it by scanning the results.
    let prefix = assignment_id;
    let versions = store.records(tables::CheckerVersions, prefix, None, Order::Ascending, usize::MAX)?;
    let same_files: BTreeSet<u32> =
        versions.iter().filter(|(_, other)| other.bundle == version.bundle).map(|(_, other)| other.version).collect();
    let mut largest = 0;
    for row in store.scan(tables::CheckedAttempts, prefix, MAX_ATTEMPTS_SEARCHED)? {
        if let Some(check) = check(store, &row.check_id)?.filter(|check| same_files.contains(&check.version)) {
            largest = largest.max(check.max_score);
        }
    }
    Ok(largest)
}
