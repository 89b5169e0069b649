//! Keeps the work of a student's former team out of their new team's submission.

use lectern_proto::v1;
use serde::{Deserialize, Serialize};

use crate::features::coursework::assignment;
use crate::git::history::pushed_commit;
use crate::session::args::AssignmentRef;
use crate::session::{Result, Session};
use crate::text;

/// A student's move to another team, after the former team had submitted.
#[derive(Debug, Serialize, Deserialize)]
pub struct TeamChange {
    /// Names both teams, as the start of a message.
    pub summary: String,
    /// The commits that former teams pushed.
    pub commits: Vec<String>,
    /// True if no attempt of the new team counts for the student yet.
    pub is_recent: bool,
}

impl TeamChange {
    /// Returns the caller's change of teams, if there was one.
    pub async fn read(assignment: &AssignmentRef, session: &Session) -> Result<Option<Self>> {
        let Some(team) = assignment::get(assignment, session).await?.team else { return Ok(None) };
        let attempts = session.list(assignment.request::<v1::ListAttemptsRequest>());
        let mut former_name = None;
        let mut commits = Vec::new();
        let mut is_recent = false;
        for attempt in attempts.await? {
            // Work whose authors have all moved to the new team is still their own.
            let former = attempt.team.filter(|it| {
                it.team_id != team.team_id && it.members.iter().any(|member| !team.members.contains(member))
            });
            is_recent = former.is_some();
            if let Some(former) = former {
                let attempt = v1::HistoryAttempt { comment: attempt.comment, ..Default::default() };
                commits.extend(pushed_commit(&attempt).map(str::to_owned));
                former_name = Some(former.name);
            }
        }
        let summary = |former| text::clean(&format!("your team changed from {former} to {}", team.name));
        Ok(former_name.map(|former| Self { summary: summary(former), commits, is_recent }))
    }
}

/// What to do with a clone that holds a former team's work.
pub const ADVICE: &str = "Clone the assignment again, into a new folder, and copy only your own work there";
