//! Reads a student's attempts and the versions of the starter files from the cluster.

use lectern_client::Reason;
use lectern_proto::v1;

use crate::features::coursework::{assignment, starter, timed, transfer};
use crate::session::args::AssignmentRef;
use crate::session::{Error, Result, Session};
use crate::text;

/// A submission made by `git push` has a comment that consists of this prefix and the commit id.
pub const COMMENT_PREFIX: &str = "git commit ";

/// A student's attempts, newest first. Older attempts are loaded on demand.
pub struct History {
    request: v1::GetHistoryRequest,
    /// All pages of the paginated response that were loaded so far, joined together.
    loaded: v1::GetHistoryResponse,
}

impl History {
    /// Reads the attempts of `user`, or of the caller if `user` is empty. The history ends at the attempt numbered
    /// `attempt`, or at the latest attempt if `attempt` is 0.
    pub async fn read(assignment: &AssignmentRef, user: &str, attempt: u32, session: &Session) -> Result<Self> {
        session.require_token()?;
        let AssignmentRef { course, assignment: slug } = assignment.clone();
        let request = v1::GetHistoryRequest { course, assignment: slug, user: user.into(), attempt, before: 0 };
        let loaded = session.call(request.clone()).await?;
        if loaded.starters.is_empty() {
            let found = assignment::get(assignment, session).await?;
            if timed::awaits_start(&found) {
                let program = if crate::session::guest::is_on() { "ssh -t me@HOST" } else { "lectern-student" };
                let message = format!("{assignment} has a time limit; start it first: {program} start {assignment}");
                return Err(Error::rejected(Reason::NotUnlocked, message));
            }
            assignment::require_starter(&found)?;

            let opens = text::optional_time(found.mine.and_then(|mine| mine.unlock_at_ms));
            return Err(Error::rejected(
                Reason::NotUnlocked,
                format!("{assignment} is not open yet; it opens at {opens}"),
            ));
        }
        Ok(Self { request, loaded })
    }

    /// Keeps these versions of the starter files in the caller's history. Call this before serving their commits.
    pub async fn mark_fetched(&self, assignment: &AssignmentRef, session: &Session) {
        starter::mark_fetched(assignment, &self.loaded, session).await;
    }

    /// Returns the newest attempt.
    pub fn latest(&self) -> Option<&v1::HistoryAttempt> {
        self.loaded.attempts.first()
    }

    /// Returns the attempt at `index`, counted from the newest, or `None` if there are fewer attempts.
    pub async fn attempt(&mut self, index: usize, session: &Session) -> Result<Option<v1::HistoryAttempt>> {
        while index >= self.loaded.attempts.len()
            && self.loaded.has_earlier
            && let Some(before) = self.loaded.attempts.last().map(|oldest| oldest.attempt)
        {
            let page = session.call(v1::GetHistoryRequest { before, ..self.request.clone() }).await?;
            self.loaded.has_earlier = page.has_earlier;
            self.loaded.attempts.extend(page.attempts);
        }
        Ok(self.loaded.attempts.get(index).cloned())
    }

    /// Returns the versions of the starter files, oldest first. There is at least one.
    pub fn starters(&self) -> &[v1::StarterVersion] {
        &self.loaded.starters
    }

    /// Returns the local name and hexadecimal digest of each starter file, from every version except the current one.
    pub fn earlier_starter_files(&self) -> Vec<(String, String)> {
        let files = self.starters().iter().rev().skip(1).flat_map(|version| &version.files);
        let describe = |file: &v1::FileRef| (transfer::local_name_with_slashes(&file.name), text::hex(&file.digest));
        files.map(describe).collect()
    }

    /// Returns the index of the starter version that was current when an attempt was submitted.
    pub fn starter_of(&self, attempt: &v1::HistoryAttempt) -> usize {
        self.starters().iter().rposition(|version| version.since_ms < attempt.submitted_at_ms).unwrap_or(0)
    }

    /// Returns true if the latest attempt also belongs to the student's teammates.
    pub fn is_shared(&self) -> bool {
        self.loaded.shared
    }

    /// Returns true if an earlier push went to the branch `master`.
    pub fn pushed_to_master(&self) -> bool {
        self.loaded.attempts.iter().any(|it| it.git.as_ref().is_some_and(|git| git.master))
    }

    /// Returns true if the student's clones might use the branch name `master`. That includes any student with a
    /// stored push that names no branch.
    pub fn uses_master(&self) -> bool {
        self.pushed_to_master() || self.loaded.attempts.iter().any(|it| it.git.is_none() && pushed_commit(it).is_some())
    }
}

/// Returns the id of the commit that was pushed as this attempt. Falls back to the submission's comment, because some
/// stored attempts have the id only there.
pub fn pushed_commit(attempt: &v1::HistoryAttempt) -> Option<&str> {
    let commit = attempt.git.as_ref().map(|git| &*git.commit).or(attempt.comment.strip_prefix(COMMENT_PREFIX))?;
    (matches!(commit.len(), 40 | 64) && commit.bytes().all(|digit| digit.is_ascii_hexdigit())).then_some(commit)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The commit id is parsed from a comment that students control, and is then passed to git as an argument.
    #[test]
    fn commit_id_in_submission_comment_is_validated() {
        let commit = "2be396420af1c9de0000000000000000deadbeef";
        let attempt = |comment: &str| v1::HistoryAttempt { comment: comment.into(), ..Default::default() };
        assert_eq!(pushed_commit(&attempt(&format!("git commit {commit}"))), Some(commit));
        for comment in ["", commit, "git commit --all", &format!("git commit {commit} and more")] {
            assert_eq!(pushed_commit(&attempt(comment)), None, "{comment}");
        }
    }
}
