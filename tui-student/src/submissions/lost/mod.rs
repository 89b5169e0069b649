//! Finds the work that was lost when the server was restored from a backup, by comparing it with the saved receipts.
//!
//! A restored cluster records the time since its backup as an outage. Only receipts from that period can be missing, so
//! work that was deleted on purpose, such as an old course's, is never called lost.
//!
//! Nothing is submitted again. That would give the work today's time, and the files may have changed.

pub mod command;
pub mod screen;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::path::PathBuf;

use lectern_client::Reason;
use lectern_client::receipt::{self, Receipt};
use lectern_frontend::features::coursework::submission;
use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1::{self, EventKind};

use crate::app::model::AssignmentRef;

/// What a student should do about lost work.
const ADVICE: &str = "Send the staff each receipt, and the work exactly as you submitted it. They can enter it with its \
                      original time. If you submit it again yourself, it gets today's time.";

/// A submission that has a receipt on this machine, but is missing from the server.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Lost {
    pub assignment_ref: AssignmentRef,
    /// The attempt's number before the restore.
    pub attempt: u32,
    /// The time that counted for the work.
    pub submitted_at_ms: i64,
    /// Whether that time was late.
    pub was_late: bool,
    /// The names of the files, followed by `text` if there was one.
    pub contents: Vec<String>,
    /// The file that holds the receipt.
    pub receipt: PathBuf,
    /// When the restored server started.
    pub restored_at_ms: i64,
}

impl Lost {
    /// Returns true if `attempt` makes up for this work: it is this work, or is newer and no worse off for lateness.
    fn is_covered_by(&self, attempt: &v1::Submission) -> bool {
        let is_newer = attempt.submitted_at_ms > self.submitted_at_ms;
        attempt.submitted_at_ms == self.submitted_at_ms || (is_newer && (self.was_late || !attempt.late))
    }
}

/// The signed-in user's lost work, oldest first. It calls the server only if the server was restored.
#[derive(Clone, Debug, PartialEq)]
pub struct LostWork;

impl Query for LostWork {
    type Output = Vec<Lost>;
    const EVENTS: &[EventKind] = &[EventKind::Submission];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let receipts = receipts_before_restore(session)?;
        if receipts.is_empty() {
            return Ok(Vec::new());
        }

        let user = session.call(v1::WhoAmIRequest {}).await?.user.unwrap_or_default();
        let outages = session.list(v1::ListOutagesRequest::default()).await?;
        let own = receipts.into_iter().filter(|(receipt, _)| belongs_to(receipt, &user));
        let candidates: Vec<Lost> = own.filter_map(|(receipt, path)| candidate(&receipt, path, &outages)).collect();

        let mut attempts = BTreeMap::new();
        let mut lost = Vec::new();
        for work in candidates {
            let stored = match attempts.entry(work.assignment_ref.clone()) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(unknown) => unknown.insert(stored_attempts(&work.assignment_ref, session).await?),
            };
            if !stored.iter().any(|attempt| work.is_covered_by(attempt)) {
                lost.push(work);
            }
        }
        lost.sort_by_key(|work| work.submitted_at_ms);
        Ok(lost)
    }
}

/// Returns the ids of the clusters that the profile's cluster was restored from.
fn predecessor_ids(session: &Session) -> Result<Vec<String>> {
    let profile = session.profiles().profile(&session.identity().profile)?;
    Ok(profile.map_or_default(|profile| profile.predecessor_ids))
}

/// Returns the saved receipts that those clusters signed. Damaged files are left to `receipt list`, which reports them.
fn receipts_before_restore(session: &Session) -> Result<Vec<(Receipt, PathBuf)>> {
    let cluster_ids = predecessor_ids(session)?;
    if cluster_ids.is_empty() {
        return Ok(Vec::new());
    }

    let mut found = Vec::new();
    for path in receipt::list_saved(session.profiles().dirs(), &session.identity().profile)? {
        if let Ok(signed) = receipt::read(&path)
            && cluster_ids.iter().any(|id| signed.receipt.field("cluster") == Some(id.as_str()))
        {
            found.push((signed.receipt, path));
        }
    }
    Ok(found)
}

/// Matches the username or the id, because the restore may have undone a renaming or the account's creation.
fn belongs_to(receipt: &Receipt, user: &v1::User) -> bool {
    let student = receipt.field("student").unwrap_or_default();
    student.split(' ').any(|name| name == user.username || name == user.user_id)
}

/// Describes a receipt's work, if it was stored at a time that the cluster knows only as an outage.
fn candidate(receipt: &Receipt, path: PathBuf, outages: &[v1::Outage]) -> Option<Lost> {
    let stored_at_ms = time_field(receipt, "stored")?;
    let outage = outages.iter().find(|it| (it.started_at_ms..=it.ended_at_ms).contains(&stored_at_ms))?;

    // A file's line holds its digest, its size and its name.
    let files = receipt.fields().filter(|(name, _)| *name == "file").filter_map(|(_, line)| line.splitn(3, ' ').nth(2));
    let text = receipt.field("text").map(|_| "text");
    Some(Lost {
        assignment_ref: AssignmentRef::new(receipt.field("course")?, receipt.field("assignment")?),
        attempt: receipt.field("attempt")?.parse().ok()?,
        submitted_at_ms: time_field(receipt, "handed in")?,
        was_late: receipt.field("late") == Some("yes"),
        contents: files.chain(text).map(str::to_owned).collect(),
        receipt: path,
        restored_at_ms: outage.ended_at_ms,
    })
}

fn time_field(receipt: &Receipt, name: &str) -> Option<i64> {
    Some(receipt.field(name)?.parse::<jiff::Timestamp>().ok()?.as_millisecond())
}

async fn stored_attempts(assignment: &AssignmentRef, session: &Session) -> Result<Vec<v1::Submission>> {
    match submission::attempts(assignment, "", session).await {
        // The assignment, or the student's place in the course, is newer than the backup.
        Err(error) if error.is_refused_for(Reason::NotFound) => Ok(Vec::new()),
        found => Ok(found?.attempts),
    }
}
