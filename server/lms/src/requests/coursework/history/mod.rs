//! Returns a student's submission history, from which `git-remote-lectern` rebuilds their git repository. The history
//! is written by `rules/pushes.rs`.

use lectern_proto::internal::v1::{AssignmentRecord, SubmissionRecord};
use lectern_proto::v1;
use prost::Message as _;

use crate::access::prelude::*;
use crate::records::{anonymous, assignment, file, git_history, starter, submission, team};
use crate::rules::starter_versions;
use crate::store::paging::PAGE_BYTES;

/// Returns a page of a student's attempts, newest first, and the versions of the starter files. A page ends early at an
/// attempt that has git packs.
pub fn get_history(view: &View<'_>, request: &v1::GetHistoryRequest) -> Result<v1::GetHistoryResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let assignment = assignment::open(view.store, &access, &request.assignment)?;
    let user_id = submission::resolve_user_for_assignment(view, &access, &assignment, &request.user)?;
    if anonymous::hides_identity(view, &assignment, &user_id) {
        return refuse(because::anonymous_history(&assignment.slug));
    }
    let mut response = v1::GetHistoryResponse::default();
    if request.before == 0 && assignment::is_open_to(view, &access, &assignment)? {
        let versions = if access.is_staff() && user_id == view.actor.user_id() {
            starter::all_versions(view.store, &assignment)?
        } else {
            starter::versions_of(view.store, &assignment, &user_id)?
        };
        response.needs_fetch_mark =
            !access.is_staff() && !starter::unfetched(view.store, &assignment, &user_id, &versions)?.is_empty();
        response.starters = starter::to_protos(view.store, &assignment, versions)?;
    }
    let team = team::team_for_assignment(view.store, assignment.id(), &user_id)?;
    let is_of_team = |attempt: &SubmissionRecord| team.as_ref().is_some_and(|team| team.team_id == attempt.team_id);
    let mut next = first_attempt(view, &assignment, &user_id, request.attempt)?;
    response.shared =
        next.as_ref().is_some_and(is_of_team) && team.as_ref().is_some_and(|team| team.member_user_ids.len() > 1);
    let (mut bytes, mut is_full) = (0, false);
    while let Some(attempt) = next {
        if !may_read(view, &access, &attempt, &user_id, is_of_team(&attempt))? {
            break;
        }
        if is_full {
            response.has_earlier = true;
            break;
        }
        next = git_history::previous(view.store, &attempt)?;
        if request.before == 0 || attempt.attempt < request.before {
            view.record_read(&access, assignment.id(), &user_id);
            let entry = to_proto(view, attempt, &user_id)?;
            bytes += entry.encoded_len();
            is_full = bytes >= PAGE_BYTES || entry.git.as_ref().is_some_and(|git| !git.packs.is_empty());
            response.attempts.push(entry);
        }
    }
    Ok(response)
}

/// Keeps the current starter files in the caller's history. Does nothing for staff, who get every version.
pub(crate) fn mark_starter_fetched(
    tx: &mut Tx<'_, '_>,
    request: &v1::MarkStarterFetchedRequest,
) -> Result<v1::MarkStarterFetchedResponse> {
    let access = CourseAccess::open(&*tx.store, &tx.actor, &request.course)?;
    let assignment = assignment::open(&*tx.store, &access, &request.assignment)?;
    if !access.is_staff() && assignment::is_open_to(&tx.view(), &access, &assignment)? {
        let user_id = tx.actor.user_id().to_owned();
        starter_versions::mark_fetched(tx, &assignment, &user_id)?;
    }
    Ok(v1::MarkStarterFetchedResponse {})
}

/// Returns the student's attempt with this number, or the head of their history if the number is 0.
fn first_attempt(
    view: &View<'_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> Result<Option<SubmissionRecord>> {
    let id = assignment.id();
    if attempt == 0 {
        return Ok(git_history::head(view.store, id, user_id)?);
    }
    let Some(found) = view.store.get(tables::Submissions, (id, user_id, attempt))? else {
        let attempts = submission::attempts_used(view.store, id, user_id)?;
        return refuse(because::no_such_attempt(&attempt, &assignment.slug, &attempts));
    };
    Ok(Some(found))
}

/// Returns true if the caller may read an attempt in the history of student `user_id`.
///
/// Only attempts that a team submitted without this student are restricted. The student may read one if they are now in
/// that team. Staff may read one if they oversee any of its authors.
fn may_read(
    view: &View<'_>,
    access: &CourseAccess,
    attempt: &SubmissionRecord,
    user_id: &UserId,
    is_of_current_team: bool,
) -> StoreResult<bool> {
    if attempt.team_id.is_empty() || attempt.member_user_ids.iter().any(|member| member == user_id) {
        return Ok(true);
    }
    if !access.is_staff() {
        return Ok(is_of_current_team);
    }
    for member in attempt.member_user_ids() {
        if access.oversees(view.store, member)? {
            return Ok(true);
        }
    }
    Ok(false)
}

fn to_proto(view: &View<'_>, attempt: SubmissionRecord, user_id: &UserId) -> StoreResult<v1::HistoryAttempt> {
    let attempt = team::with_text(view.store, attempt)?;
    Ok(v1::HistoryAttempt {
        extendable: git_history::is_extendable(view.store, &attempt, user_id)?,
        files: file::file_refs(view.store, &attempt.file_ids)?,
        git: attempt.git.as_ref().map(|git| git_history::to_proto(view.store, git)).transpose()?,
        submission_id: attempt.submission_id,
        attempt: attempt.attempt,
        submitted_at_ms: attempt.submitted_at_ms,
        text: attempt.text,
        comment: attempt.comment,
    })
}

#[cfg(test)]
mod tests;
