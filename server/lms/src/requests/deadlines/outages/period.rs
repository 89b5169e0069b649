//! The period that an extension makes up for: an outage that the cluster recorded, or one that an instructor states.
//!
//! A stated period never joins the cluster's outages, so it affects no other course and no exam clock.

use lectern_proto::internal::v1::{OutageExtensionRecord, OutageRecord, Words};
use lectern_proto::v1::OutageExtension;

use super::MAX_HISTORY;
use crate::access::prelude::*;
use crate::records::dates::{self, OUTAGE_CREDIT_MS};
use crate::store::phrases::audit_messages;

/// The longest period that an instructor can state (four weeks).
const MAX_STATED_MS: i64 = 28 * 24 * 60 * 60 * 1000;
/// A stated period may end this far in the future, because the instructor's clock may be ahead.
const CLOCK_SLACK_MS: i64 = 60_000;

#[derive(Clone, Copy)]
pub(super) struct Period {
    pub(super) outage: OutageRecord,
    pub(super) is_stated: bool,
}

impl Period {
    pub(super) fn of(view: &View<'_>, extension: &OutageExtension) -> Result<Self> {
        let started_at_ms = extension.started_at_ms;
        let Some(ended_at_ms) = extension.ended_at_ms else {
            let outage = view.store.get(tables::Outages, started_at_ms)?.ok_or_else(because::no_outage)?;
            return Ok(Self { outage, is_stated: false });
        };

        if started_at_ms < 0 || !(1..=MAX_STATED_MS).contains(&ended_at_ms.saturating_sub(started_at_ms)) {
            return refuse(because::bad_outage_period());
        }
        if ended_at_ms > view.now_ms.saturating_add(CLOCK_SLACK_MS) {
            return refuse(because::outage_not_over());
        }
        Ok(Self { outage: OutageRecord { started_at_ms, ended_at_ms, restored: false }, is_stated: true })
    }

    /// Returns the time from which a date's extra time counts. A date in an outage counts from just after it.
    pub(super) fn effective_date(&self, store: &dyn Store, date_ms: i64) -> StoreResult<i64> {
        let OutageRecord { started_at_ms, ended_at_ms, .. } = self.outage;
        if self.is_stated && (started_at_ms..=ended_at_ms).contains(&date_ms) {
            return dates::deadline_after_outages(store, ended_at_ms.saturating_add(OUTAGE_CREDIT_MS));
        }
        dates::deadline_after_outages(store, date_ms)
    }

    /// Returns the time under which the course stores this period's moved dates. A stated period shares it with any
    /// period that it overlaps, so that correcting its times doesn't give the extra time twice.
    pub(super) fn history_key(&self, store: &dyn Store, course_id: &CourseId) -> StoreResult<i64> {
        let own = self.outage;

        let overlaps =
            |other: OutageRecord| other.started_at_ms < own.ended_at_ms && own.started_at_ms < other.ended_at_ms;
        let rows: Vec<(Vec<u8>, OutageExtensionRecord)> =
            store.records(tables::OutageExtensions, course_id, None, Order::Descending, MAX_HISTORY)?;
        let mut shared = None;
        for (key, history) in rows {
            let (_, key_ms, ..) = tables::OutageExtensions.parts(&key);
            if key_ms == own.started_at_ms {
                return Ok(key_ms);
            }

            let other = match history.stated_period {
                None if self.is_stated => store.get(tables::Outages, key_ms)?,
                stated => stated,
            };
            if other.is_some_and(overlaps) {
                shared.get_or_insert(key_ms);
            }
        }
        Ok(shared.unwrap_or(own.started_at_ms))
    }

    pub(super) fn audit_text(&self) -> Words {
        let from = dates::rfc3339(self.outage.started_at_ms);
        let to = dates::rfc3339(self.outage.ended_at_ms);
        if self.is_stated { audit_messages::stated_outage(&from, &to) } else { audit_messages::outage(&from, &to) }
    }
}
