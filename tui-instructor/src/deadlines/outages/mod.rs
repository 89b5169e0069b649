//! Outages of the cluster, and moving the dates that they hit.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_proto::v1;
use lectern_proto::v1::EventKind;
use lectern_session::{Query, Result, Session};

const HOUR: u32 = 3_600;
/// The longest extension that can be given, in seconds.
const MAX_EXTRA_SECONDS: u32 = 28 * 24 * HOUR;

/// Says that a plan moves nothing.
const NOTHING_MOVES: &str = "No date is affected, or all students already have this much time.";

/// The cluster's outages, newest first. It needs no events: everything is reloaded when an outage ends.
#[derive(Clone, Debug, PartialEq)]
pub struct Outages;

impl Query for Outages {
    type Output = Vec<v1::Outage>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        session.list(v1::ListOutagesRequest::default()).await
    }
}

/// The dates that an extension for an outage would move.
#[derive(Clone, Debug, PartialEq)]
pub struct Plan(pub v1::OutageExtension);

impl Query for Plan {
    type Output = v1::PlanOutageExtensionResponse;
    const EVENTS: &[EventKind] = &[EventKind::Assignment, EventKind::Grading];

    fn course(&self) -> Option<&str> {
        Some(&self.0.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        session.call(v1::PlanOutageExtensionRequest { extension: Some(self.0.clone()), skip_brief: false }).await
    }
}

/// Builds the request that moves the dates in `plan`. The server refuses it if other dates would move by now.
fn extend(
    extension: &v1::OutageExtension,
    plan: &v1::PlanOutageExtensionResponse,
    reason: String,
) -> v1::ExtendForOutageRequest {
    v1::ExtendForOutageRequest { extension: Some(extension.clone()), digest: plan.digest.clone(), reason }
}

/// Returns the default extension for an outage, in seconds. This is the outage's duration rounded up to whole hours,
/// but at least one hour and at most 28 days.
fn default_extension_seconds(outage: &v1::Outage) -> u32 {
    let seconds = outage.ended_at_ms.abs_diff(outage.started_at_ms).div_ceil(1000);
    u32::try_from(seconds).unwrap_or(u32::MAX).div_ceil(HOUR).max(1).saturating_mul(HOUR).min(MAX_EXTRA_SECONDS)
}

fn length_seconds(outage: &v1::Outage) -> u64 {
    outage.ended_at_ms.abs_diff(outage.started_at_ms) / 1000
}

/// Says whose dates move: a student's, named by `name`, a section's or everyone's.
fn whose(dates: &v1::MovedDates, name: impl FnOnce(&v1::PersonRef) -> String) -> String {
    match &dates.student {
        Some(student) => name(student),
        None if dates.section.is_empty() => "everyone".into(),
        None => format!("all of {}", dates.section),
    }
}
