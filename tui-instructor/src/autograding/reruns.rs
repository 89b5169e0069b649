//! The operations of a rerun, which tests all work again before any grade changes.

use std::time::Duration;

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change, Query, Result, Session};
use lectern_proto::v1::{self, EventKind, RerunAction};

use super::get;
use crate::grading::score_notes;
use crate::rule_change::{self, Impact};

pub const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// What the staff are told after asking to test one attempt again.
pub const RETEST_QUEUED: &str = "Testing it again. The new result replaces the old one, but lowers no posted grade.";

/// An assignment's last rerun.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RerunStatus {
    /// The current version of the tests.
    pub version: u32,
    /// The number of runners that are working.
    pub runners: u32,
    pub rerun: Option<v1::Rerun>,
    /// What applying it does to grades. Only set if it is ready.
    pub impact: Option<Impact>,
    /// Names the scores that it doesn't change. Only set if it is ready.
    pub left_alone: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RerunPhase {
    None,
    /// The tests changed before it was applied.
    Outdated,
    Checking,
    /// It can be applied.
    Ready,
    /// The server is applying or undoing it.
    Updating,
    Applied,
    Undone,
}

impl RerunStatus {
    pub fn phase(&self) -> RerunPhase {
        match &self.rerun {
            None => RerunPhase::None,
            Some(rerun) if rerun.busy && (rerun.applied || rerun.undone) => RerunPhase::Updating,
            Some(rerun) if rerun.undone => RerunPhase::Undone,
            Some(rerun) if rerun.applied => RerunPhase::Applied,
            Some(rerun) if rerun.version != self.version => RerunPhase::Outdated,
            Some(rerun) if rerun.busy || rerun.done < rerun.total => RerunPhase::Checking,
            Some(_) => RerunPhase::Ready,
        }
    }
}

/// Previews how applying a rerun would change grades. The test results alone don't show this, because a score that a
/// grader typed overrides the tests, and late work loses points.
pub async fn preview_rerun(target: &AssignmentRef, rerun_id: &str, session: &Session) -> Result<Impact> {
    let apply =
        [v1::rule_change::Request::RerunChecks(rerun_request(target, RerunAction::Apply, rerun_id, String::new()))];
    rule_change::preview(&apply, true, session).await
}

/// Builds the request for one step of a rerun.
pub fn rerun_request(
    target: &AssignmentRef,
    action: RerunAction,
    rerun_id: &str,
    reason: String,
) -> v1::RerunChecksRequest {
    v1::RerunChecksRequest { action: action.into(), rerun_id: rerun_id.into(), reason, ..target.request() }
}

/// An assignment's last rerun, with its effect on grades if it is ready.
#[derive(Clone, Debug, PartialEq)]
pub struct LastRerun {
    pub hw: AssignmentRef,
    /// Whether to pause before reading.
    pub is_poll: bool,
}

impl Query for LastRerun {
    type Output = RerunStatus;
    const EVENTS: &[EventKind] = &[EventKind::Assignment, EventKind::Grade];

    fn course(&self) -> Option<&str> {
        Some(&self.hw.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        if self.is_poll {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        let found = get(&self.hw, session).await?;
        let version = found.checker.map_or(0, |checker| checker.version);
        let mut status =
            RerunStatus { version, runners: found.runners, rerun: found.rerun, impact: None, left_alone: None };
        if let (RerunPhase::Ready, Some(rerun)) = (status.phase(), &status.rerun) {
            status.impact = Some(Box::pin(preview_rerun(&self.hw, &rerun.rerun_id, session)).await?);
            status.left_alone = score_notes::left_alone(&self.hw, session).await;
        }
        Ok(status)
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct StartRerun {
    pub hw: AssignmentRef,
    /// The id of a rerun of earlier tests, which is discarded first.
    pub outdated: Option<String>,
    /// The reason, for the audit trail.
    pub reason: String,
}

impl Change for StartRerun {
    type Output = v1::Rerun;

    async fn apply(self, session: &Session) -> Result<v1::Rerun> {
        if let Some(id) = &self.outdated {
            session.call(rerun_request(&self.hw, RerunAction::Drop, id, self.reason.clone())).await?;
        }
        Ok(session.call(rerun_request(&self.hw, RerunAction::Start, "", self.reason)).await?.rerun.unwrap_or_default())
    }
}
