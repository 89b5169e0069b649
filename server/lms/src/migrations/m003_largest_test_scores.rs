//! Before format 10, a set of test files didn't record the largest maximum score that its tests had reported. Finds
//! that score in the results.

use std::collections::BTreeMap;

use prost::Message;

use crate::migrations::rows;
use crate::store::overlay::Overlay;
use crate::store::tables::Table;
use crate::store::{StoreExt, StoreResult};

#[derive(Message)]
struct Version {
    #[prost(uint32, tag = "1")]
    number: u32,
    /// The version that uploaded the test files.
    #[prost(uint32, tag = "3")]
    bundle: u32,
    #[prost(int64, optional, tag = "1022")]
    largest_max_score: Option<i64>,
}

#[derive(Message)]
struct CheckedAttempt {
    #[prost(string, tag = "1")]
    check_id: String,
}

#[derive(Message)]
struct Check {
    #[prost(uint32, tag = "4")]
    version: u32,
    #[prost(int64, tag = "18")]
    max_score: i64,
}

pub(super) fn run(store: &mut Overlay<'_>, _format: u32) -> StoreResult<()> {
    rows::each(store, Table::Checkers, &[], |store, key, ()| update_checker(store, key))
}

fn update_checker(store: &mut Overlay<'_>, assignment_id: &[u8]) -> StoreResult<()> {
    let mut bundle_by_version = BTreeMap::new();
    let mut largest_by_bundle = BTreeMap::new();
    rows::each(store, Table::CheckerVersions, assignment_id, |_, _, version: Version| {
        bundle_by_version.insert(version.number, version.bundle);
        if version.number == version.bundle && version.largest_max_score.is_none() {
            largest_by_bundle.insert(version.bundle, 0);
        }
        Ok(())
    })?;
    if largest_by_bundle.is_empty() {
        return Ok(());
    }

    rows::each(store, Table::CheckedAttempts, assignment_id, |store, _, attempt: CheckedAttempt| {
        let check: Option<Check> = store.get(Table::Checks, attempt.check_id.as_bytes())?;
        if let Some(check) = check
            && let Some(bundle) = bundle_by_version.get(&check.version)
            && let Some(largest) = largest_by_bundle.get_mut(bundle)
        {
            *largest = check.max_score.max(*largest);
        }
        Ok(())
    })?;

    for (bundle, largest) in largest_by_bundle {
        let key = [assignment_id, &bundle.to_be_bytes()].concat();
        rows::update(store, Table::CheckerVersions, &key, |it: &mut Version| it.largest_max_score = Some(largest))?;
    }
    Ok(())
}
