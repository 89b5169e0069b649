//! Chooses the outage that an instructor means if they name none.
//!
//! Every restart and election is an outage, and a real failure is often followed by a few of them. Such a brief outage
//! is skipped if an extension for the failure reaches past it.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{AssignmentRecord, OutageExtensionRecord, OutageRecord, OverrideRecord};

use super::{Dates, MAX_HISTORY, MAX_OVERRIDES, is_still_applicable};
use crate::records::assignment;
use crate::store::prelude::*;

/// A restart or an election is shorter than this. On an idle server, an outage is dated up to a minute too early.
pub(super) const BRIEF_MS: i64 = 120_000;
/// The maximum number of recent outages to examine.
const MAX_OUTAGES: usize = 5_000;

/// Returns the start of the outage that began at `latest_ms`, or of an earlier one if that outage is to be skipped.
pub(super) fn skip_brief(store: &dyn Store, course_id: &CourseId, latest_ms: i64, reach_ms: i64) -> Result<i64> {
    if !store.get(tables::Outages, latest_ms)?.as_ref().is_some_and(is_brief) {
        return Ok(latest_ms);
    }

    let rows = store.records(tables::Outages, (), None, Order::Descending, MAX_OUTAGES)?;
    let outages: Vec<OutageRecord> = rows.into_iter().map(|(_, outage)| outage).collect();
    let dates = CourseDates::read(store, course_id)?;
    let with_dates: Vec<&OutageRecord> = outages.iter().filter(|outage| dates.fall_in(outage)).collect();

    let yields_to = |outage: &OutageRecord, earlier: &OutageRecord| {
        let reach = earlier.started_at_ms + 1..=earlier.ended_at_ms.saturating_add(reach_ms);
        // Of two brief outages that each held a date, the later one is meant.
        let is_equally_bad = is_brief(earlier) && dates.fall_in(outage);
        is_brief(outage) && reach.contains(&outage.started_at_ms) && !is_equally_bad
    };
    let mut candidates = outages.iter().filter(|outage| outage.started_at_ms <= latest_ms);
    let chosen = candidates.find(|outage| !with_dates.iter().any(|earlier| yields_to(outage, earlier)));
    Ok(chosen.map_or(latest_ms, |outage| outage.started_at_ms))
}

fn is_brief(outage: &OutageRecord) -> bool {
    outage.ended_at_ms - outage.started_at_ms < BRIEF_MS
}

/// Returns an assignment's due and closing dates, including those of students and sections. Reads at most
/// `override_budget` extensions, and subtracts them from it.
pub(super) fn deadlines(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    override_budget: &mut usize,
) -> Result<BTreeSet<i64>> {
    let own = Dates::of_assignment(assignment);
    let mut dates: BTreeSet<i64> = own.due.into_iter().chain(own.lock).collect();

    let count = (*override_budget).min(assignment.overrides as usize);
    *override_budget -= count;
    paging::each(store, tables::Overrides, assignment.id(), count, |extension: OverrideRecord| {
        let settings = extension.settings.unwrap_or_default();
        if !settings.excused && is_still_applicable(store, &extension)? {
            dates.extend(settings.due.into_iter().chain(settings.lock).filter_map(|date| date.at_ms));
        }
        Ok(())
    })?;
    Ok(dates)
}

/// A course's due and closing dates, including those of students and sections.
#[derive(Default)]
struct CourseDates {
    /// The current dates, and what they were before extensions for outages. An extension thus doesn't change the choice.
    all: BTreeSet<i64>,
    /// The dates that such extensions have set.
    extended: BTreeSet<i64>,
}

impl CourseDates {
    fn read(store: &dyn Store, course_id: &CourseId) -> Result<Self> {
        let mut dates = Self::default();
        paging::each(store, tables::OutageExtensions, course_id, MAX_HISTORY, |it: OutageExtensionRecord| {
            dates.all.extend(it.due_from_ms.into_iter().chain(it.lock_from_ms));
            dates.extended.extend(it.due_to_ms.into_iter().chain(it.lock_to_ms));
            Ok(())
        })?;

        let mut override_budget = MAX_OVERRIDES;
        paging::each(store, tables::Assignments, course_id, assignment::MAX_ASSIGNMENTS, |it: AssignmentRecord| {
            if it.deleted {
                return Ok(());
            }
            dates.all.extend(deadlines(store, &it, &mut override_budget)?);
            Ok(())
        })?;
        Ok(dates)
    }

    /// Returns true if a date fell in the outage. A restart that hits an extended date is no reason to extend it again.
    fn fall_in(&self, outage: &OutageRecord) -> bool {
        let mut held = self.all.range(outage.started_at_ms..).take_while(|date| **date <= outage.ended_at_ms);
        held.any(|date| !is_brief(outage) || !self.extended.contains(date))
    }
}
