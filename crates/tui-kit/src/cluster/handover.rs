//! The dashboard's history, as one of the demo's apps leaves it to the next.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::history::Event;
use crate::widgets::series::Series;

/// What an app has seen of the cluster. Times come from this machine's clock.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Handover {
    pub(super) cluster_id: String,
    pub(super) elected_term: u64,
    pub(super) down_since_ms: Vec<(u64, i64)>,
    /// The events, oldest first.
    pub events: Vec<Event>,
    pub(super) roles: Vec<(u64, Samples)>,
    /// Committed log entries per second.
    pub writes: Samples,
    /// The leader's median time to commit a write, in microseconds.
    pub commits: Samples,
    /// The round-trip times of the status requests, in microseconds.
    pub round_trips: Samples,
}

impl Handover {
    /// Returns each server's role over time.
    pub fn roles(&self) -> BTreeMap<u64, Series> {
        self.roles.iter().map(|(number, roles)| (*number, roles.to_series())).collect()
    }
}

/// The values of a series, each with its time in Unix milliseconds.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Samples(Vec<(i64, u64)>);

impl Samples {
    pub(super) fn of(series: &Series) -> Self {
        Self(series.samples().collect())
    }

    /// Returns a series with these values.
    pub fn to_series(&self) -> Series {
        let mut series = Series::default();
        for (at_ms, value) in &self.0 {
            series.record(*at_ms, *value);
        }
        series
    }
}
