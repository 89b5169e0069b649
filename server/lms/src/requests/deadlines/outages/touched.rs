//! Finds the outages and periods with full disks for which a course's instructors may want to extend dates.
//!
//! A period touches the dates that fell in it. One that lasted longer than a restart also touches the dates that follow
//! within its own length, because students lost that time just before their deadline.

use std::ops::RangeInclusive;

use lectern_proto::internal::v1::{AssignmentRecord, OutageRecord};
use lectern_proto::v1;

use super::choice::{BRIEF_MS, deadlines};
use super::period::Period;
use super::{MAX_OVERRIDES, full_disks_to_proto, to_proto};
use crate::records::{assignment, full_disks};
use crate::store::prelude::*;

/// The maximum number of recent periods of each kind to examine.
const MAX_PERIODS: usize = 1_000;
/// No period touches a date that comes later than this after it. The default extension reaches just as far.
const MAX_REACH_MS: i64 = 24 * 60 * 60 * 1000;

/// A period, and the published assignments whose dates it touched.
pub(crate) struct TouchedDates {
    pub outage: v1::Outage,
    /// The oldest of the assignments.
    pub first: AssignmentRecord,
    /// The number of assignments.
    pub count: u32,
}

/// Returns the periods that ended since `since_ms`, touched a date of the course, and have no extension yet.
pub(crate) fn find(store: &dyn Store, course_id: &CourseId, since_ms: i64) -> Result<Vec<TouchedDates>> {
    let periods = recent_periods(store, since_ms)?;
    if periods.is_empty() {
        return Ok(Vec::new());
    }

    let mut found: Vec<TouchedDates> = Vec::new();
    let mut override_budget = MAX_OVERRIDES;
    for assignment in assignment::published_assignments(store, course_id)? {
        let dates = deadlines(store, &assignment, &mut override_budget)?;
        let published_at_ms = assignment.published_at_ms.unwrap_or(assignment.created_at_ms);
        for outage in &periods {
            if published_at_ms >= outage.ended_at_ms || dates.range(reach(outage)).next().is_none() {
                continue;
            }
            match found.iter_mut().find(|touched| touched.outage == *outage) {
                Some(touched) => touched.count += 1,
                None => found.push(TouchedDates { outage: *outage, first: assignment.clone(), count: 1 }),
            }
        }
    }

    let mut open = Vec::new();
    for touched in found {
        if !is_extended(store, course_id, &touched.outage)? {
            open.push(touched);
        }
    }
    Ok(open)
}

fn recent_periods(store: &dyn Store, since_ms: i64) -> StoreResult<Vec<v1::Outage>> {
    let outages: Vec<(Vec<u8>, OutageRecord)> =
        store.records(tables::Outages, (), None, Order::Descending, MAX_PERIODS)?;

    let mut periods: Vec<v1::Outage> = outages.iter().map(|(_, outage)| to_proto(outage)).collect();
    periods.extend(full_disks::latest(store, MAX_PERIODS)?.iter().filter_map(full_disks_to_proto));
    periods.retain(|period| period.ended_at_ms >= since_ms);
    Ok(periods)
}

/// Returns the dates that a period touches.
fn reach(outage: &v1::Outage) -> RangeInclusive<i64> {
    let length_ms = outage.ended_at_ms - outage.started_at_ms;
    let after_ms = if length_ms < BRIEF_MS { 0 } else { length_ms.min(MAX_REACH_MS) };
    outage.started_at_ms..=outage.ended_at_ms + after_ms
}

/// Returns true if dates were extended for the period, or for a stated one that overlaps it.
fn is_extended(store: &dyn Store, course_id: &CourseId, outage: &v1::Outage) -> StoreResult<bool> {
    let record = OutageRecord { started_at_ms: outage.started_at_ms, ended_at_ms: outage.ended_at_ms, restored: false };
    let key = Period { outage: record, is_stated: outage.disks_full }.history_key(store, course_id)?;
    store.contains_prefix(tables::OutageExtensions, (course_id, key))
}
