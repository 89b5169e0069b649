//! Outages of the cluster, and moving the dates that they hit.

pub mod args;
pub mod command;
pub mod extending;
pub mod keys;
mod missed;
pub mod screen;
#[cfg(test)]
pub mod tests;
mod warnings;

use std::cmp::Reverse;

use lectern_client::Reason;
use lectern_frontend::session::{All, Query, Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;

const HOUR: u32 = 3_600;
/// The longest extension that can be given, in seconds.
const MAX_EXTRA_SECONDS: u32 = 28 * 24 * HOUR;

/// By default, dates up to this many seconds after an outage move too.
const DEFAULT_REACH_SECONDS: u32 = 24 * HOUR;

/// Says that a plan moves nothing.
const NOTHING_MOVES: &str = "No date is affected, or all students already have this much time.";

/// The cluster's outages, newest first. It needs no events: everything is reloaded when an outage ends.
pub type Outages = All<v1::ListOutagesRequest>;

/// Returns the past periods in which the cluster refused files, newest first.
async fn full_disks(session: &Session) -> Result<Vec<v1::Outage>> {
    session.list(v1::ListOutagesRequest { disks_full: true, ..Default::default() }).await
}

/// Merges outages and periods with full disks, newest first.
fn merged(outages: &[v1::Outage], full_disks: &[v1::Outage]) -> Vec<v1::Outage> {
    let mut all = [outages, full_disks].concat();
    all.sort_by_key(|period| Reverse(period.started_at_ms));
    all
}

/// The cluster's outages and periods with full disks, and the outage that a course's instructor most likely means.
#[derive(Clone, Debug, PartialEq)]
pub struct CourseOutages(pub String);

/// The result of [`CourseOutages`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct OutageList {
    outages: Vec<v1::Outage>,
    suggested: Option<v1::Outage>,
}

impl Query for CourseOutages {
    type Output = OutageList;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let outages = Outages::default().run(session).await?;
        let all = merged(&outages, &full_disks(session).await?);
        let Some(latest) = outages.first() else { return Ok(OutageList { outages: all, suggested: None }) };
        let suggested = match default_outage(&self.0, *latest, DEFAULT_REACH_SECONDS, session).await {
            // The preview reports this, and lets the user include fewer dates.
            Err(error) if error.is_refused_for(Reason::TooMany) => None,
            chosen => Some(chosen?),
        };
        Ok(OutageList { outages: all, suggested })
    }
}

/// Returns `latest`, unless it was a brief restart or election soon after an outage in which one of the course's dates
/// fell.
async fn default_outage(course: &str, latest: v1::Outage, reach_seconds: u32, session: &Session) -> Result<v1::Outage> {
    let extension = v1::OutageExtension { reach_seconds, ..default_extension(course, &latest) };
    let plan = session.call(v1::PlanOutageExtensionRequest { extension: Some(extension), skip_brief: true }).await?;
    Ok(plan.outage.unwrap_or(latest))
}

/// Returns the default extension for a recorded period. Full disks are no outage, so their period is stated.
fn default_extension(course: &str, outage: &v1::Outage) -> v1::OutageExtension {
    v1::OutageExtension {
        course: course.to_owned(),
        started_at_ms: outage.started_at_ms,
        ended_at_ms: outage.disks_full.then_some(outage.ended_at_ms),
        reach_seconds: DEFAULT_REACH_SECONDS,
        extra_seconds: default_extension_seconds(outage),
    }
}

/// The dates that an extension for an outage would move.
#[derive(Clone, Debug, PartialEq)]
pub struct Plan(pub v1::OutageExtension);

/// The result of [`Plan`].
#[derive(Clone, Debug, PartialEq)]
pub struct PlannedMoves {
    moved: Vec<v1::MovedDates>,
    missed: Vec<v1::MissedDate>,
    digest: String,
    /// Names the exams that would move although they hadn't opened, and the quizzes that would reopen.
    warning: Option<String>,
}

impl Query for Plan {
    type Output = PlannedMoves;
    const EVENTS: &[EventKind] =
        &[EventKind::Assignment, EventKind::ExtensionRequest, EventKind::Grading, EventKind::Submission];

    fn course(&self) -> Option<&str> {
        Some(&self.0.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let request = v1::PlanOutageExtensionRequest { extension: Some(self.0.clone()), skip_brief: false };
        let mut plan = session.call(request).await?;
        // In a large class, the work that needs attention would be lost among the students who submitted nothing.
        plan.missed.sort_by_key(|it| it.kind() == v1::MissedDateKind::NotSubmitted);
        let warning = warnings::about(&self.0.course, &plan, session).await?;
        Ok(PlannedMoves { moved: plan.moved, missed: plan.missed, digest: plan.digest, warning })
    }
}

/// Builds the request that moves the dates in `plan`. The server refuses it if other dates would move by now.
fn extend(extension: &v1::OutageExtension, plan: &PlannedMoves, reason: String) -> v1::ExtendForOutageRequest {
    v1::ExtendForOutageRequest { extension: Some(extension.clone()), digest: plan.digest.clone(), reason }
}

/// Returns the default extension for an outage, in seconds. This is the outage's duration rounded up to whole hours,
/// but at least one hour and at most 28 days.
fn default_extension_seconds(outage: &v1::Outage) -> u32 {
    let seconds = outage.ended_at_ms.abs_diff(outage.started_at_ms).div_ceil(1000);
    u32::try_from(seconds).unwrap_or(u32::MAX).div_ceil(HOUR).max(1).saturating_mul(HOUR).min(MAX_EXTRA_SECONDS)
}

/// Names the kind of a period, as a heading.
fn cause(outage: &v1::Outage) -> &'static str {
    if outage.disks_full { "Full disks" } else { "Outage" }
}

/// Says how long a period lasted, and marks one with full disks.
fn describe_length(outage: &v1::Outage) -> String {
    let note = match outage {
        v1::Outage { disks_full: true, .. } => " with full disks",
        v1::Outage { restored: true, .. } => " lost in a restore",
        _ => "",
    };
    format!("{}{note}", lectern_frontend::text::span(length_seconds(outage)))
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
