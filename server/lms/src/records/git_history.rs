//! Reads the attempts that form a student's git history, and the git packs that store their commits.
//!
//! A team's history consists of the team's attempts, including those from before a member joined. It never includes
//! what a member submitted alone, because anyone who joined the team could then read that work.

use lectern_proto::internal::v1::{FileRecord, GitRecord, SubmissionRecord};
use lectern_proto::v1;

use crate::records::{file, submission, team};
use crate::store::prelude::*;

/// The maximum length of a chain of git packs. Each pack builds on the earlier ones, so restoring a commit needs them
/// all.
const MAX_CHAIN: usize = 20;
/// The number of attempts that are read at a time when looking for a file.
const BATCH: usize = 50;

/// Returns the latest attempt of the student's team. If there is none, returns the student's own latest attempt.
pub(crate) fn head(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    user_id: &UserId,
) -> StoreResult<Option<SubmissionRecord>> {
    let mut attempts = Vec::new();
    if let Some(team) = team::team_for_assignment(store, assignment_id, user_id)? {
        for member in team.member_user_ids() {
            attempts.extend(submission::latest(store, assignment_id, member)?.filter(|it| it.team_id == team.team_id));
        }
    }
    match attempts.into_iter().max_by_key(|it| it.attempt) {
        Some(latest) => Ok(Some(latest)),
        None => submission::latest(store, assignment_id, user_id),
    }
}

/// Returns the attempt before `attempt`. Each team member has their own copy of a team's attempt, and all copies give
/// the same result.
pub(crate) fn previous(store: &dyn Store, attempt: &SubmissionRecord) -> StoreResult<Option<SubmissionRecord>> {
    let previous_of = |user_id: &UserId| -> StoreResult<Option<SubmissionRecord>> {
        let id = attempt.assignment_id();
        let key = tables::Submissions.key((id, user_id, attempt.attempt));
        let rows = store.records(tables::Submissions, (id, user_id), Some(&key), Order::Descending, 1)?;
        Ok(rows.into_iter().next().map(|(_, record)| record))
    };
    if attempt.team_id.is_empty() {
        return previous_of(submission::user_of(attempt.submitter.as_ref()));
    }
    let mut attempts = Vec::new();
    for member in attempt.member_user_ids() {
        attempts.extend(previous_of(member)?.filter(|it| it.team_id == attempt.team_id));
    }
    Ok(attempts.into_iter().max_by_key(|it| it.attempt))
}

/// Returns the file ids of the git packs that hold a commit's history, oldest first.
pub(crate) fn pack_ids(git: &GitRecord) -> Vec<String> {
    if git.pack_file_id.is_empty() {
        return Vec::new();
    }
    git.base_file_ids.iter().chain([&git.pack_file_id]).cloned().collect()
}

/// Returns the file id of the git pack that was uploaded with a submission or late-work request, without the earlier
/// packs that it builds on. The slice is empty if there is no pack.
pub(crate) fn own_pack(git: Option<&GitRecord>) -> &[String] {
    git.filter(|git| !git.pack_file_id.is_empty()).map_or(&[], |git| std::slice::from_ref(&git.pack_file_id))
}

/// Returns true if the student's next git pack may build on the packs of `attempt`, instead of repeating their content.
///
/// Packs that build on each other must belong to the same student or the same team members. That way, whoever can read
/// the last pack can read the others, and erasing a person never deletes a pack that somebody else needs.
pub(crate) fn is_extendable(store: &dyn Store, attempt: &SubmissionRecord, user_id: &UserId) -> StoreResult<bool> {
    let length = attempt.git.as_ref().map_or(0, |git| pack_ids(git).len());
    let mut team = team::team_for_assignment(store, attempt.assignment_id(), user_id)?.unwrap_or_default();
    team.member_user_ids.sort();
    Ok((1..MAX_CHAIN).contains(&length)
        && attempt.team_id == team.team_id
        && attempt.member_user_ids == team.member_user_ids)
}

/// Returns true if the user's current team submitted the file. A new member needs such files to clone the team's work.
pub(crate) fn is_team_file(store: &dyn Store, file: &FileRecord, user_id: &UserId) -> StoreResult<bool> {
    let Some(team) = team::team_for_assignment(store, AssignmentId::new(&file.used_by_id), user_id)? else {
        return Ok(false);
    };
    let (prefix, mut after) = ((AssignmentId::new(&file.used_by_id), file.owner_user_id()), None::<Vec<u8>>);
    loop {
        let mut rows = store.records(tables::Submissions, prefix, after.as_deref(), Order::Descending, BATCH)?;
        let has_file =
            |it: &SubmissionRecord| it.file_ids.iter().chain(own_pack(it.git.as_ref())).any(|id| *id == file.file_id);
        if let Some((_, attempt)) = rows.iter().find(|(_, attempt)| has_file(attempt)) {
            return Ok(attempt.team_id == team.team_id);
        }
        let Some((key, _)) = rows.pop() else { return Ok(false) };
        after = Some(key);
    }
}

/// Converts a submission's commit and git packs to their API message.
pub(crate) fn to_proto(store: &dyn Store, git: &GitRecord) -> StoreResult<v1::GitHistory> {
    Ok(v1::GitHistory {
        commit: git.commit.clone(),
        packs: file::file_refs(store, &pack_ids(git))?,
        master: git.master,
    })
}
