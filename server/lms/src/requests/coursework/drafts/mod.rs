//! Drafts and their revision history. A draft is visible only to its author, or to the team for team work.
//!
//! Every save creates a new revision. If a save isn't based on the latest revision, both revisions are kept and the
//! response reports the conflict, so two devices never overwrite each other.
//!
//! The last [`limits::DRAFT_REVISIONS`] revisions are kept. Autosave can create that many revisions in two minutes, so
//! a conflicting revision is exempt from this limit. The conflicting revision is kept until a later save is based on
//! it.

use lectern_proto::internal::v1::{DraftHeadRecord, DraftRevisionRecord};
use lectern_proto::v1::{self, EventKind};

use crate::access::prelude::*;
use crate::records::{assignment, team};
use crate::rules::quizzes::exams;
use crate::rules::{team_work, usage};
use crate::store::phrases::names;

/// Saves a revision of the caller's draft.
pub(crate) fn save_draft(tx: &mut Tx<'_, '_>, request: &v1::SaveDraftRequest) -> Result<v1::SaveDraftResponse> {
    let access = tx.request_course(&request.course)?;
    let assignment_id = find_assignment(&*tx.store, &access, &request.assignment)?;
    access.require_open()?;
    validate::body(&names::the_draft(), &request.text, usize::try_from(limits::TEXT_BYTES).unwrap_or(usize::MAX))?;
    let device_label = validate::optional_line("device_label", &request.device_label)?;
    let user_id = tx.actor.user_id().to_owned();
    let team = team::team_for_assignment(&*tx.store, &assignment_id, &user_id)?;
    if team.is_some() {
        exams::require_no_running_exam(&*tx.store, &user_id)?;
    }
    let owner = team.as_ref().map_or(&*user_id, |team| UserId::new(&team.team_id)).to_owned();
    let head_key = (&*assignment_id, &*owner);
    let head = tx.store.get(tables::Drafts, head_key)?;
    let mut head =
        head.unwrap_or(DraftHeadRecord { latest_revision: 0, oldest_revision: 1, apart_revisions: Vec::new() });
    let previous_latest = head.latest_revision;
    if request.base_revision > previous_latest {
        return refuse(because::draft_changed(&request.base_revision, &previous_latest));
    }
    let pruned = advance_head(&mut head, request.base_revision);
    let revision = DraftRevisionRecord {
        revision: head.latest_revision,
        base_revision: request.base_revision,
        saved_at_ms: tx.now_ms(),
        device_label,
        text: request.text.clone(),
        writer_user_id: if team.is_some() { user_id.to_string() } else { String::new() },
    };
    for number in pruned {
        let key = (&*assignment_id, &*owner, number);
        let old = tx.store.get(tables::DraftRevisions, key)?.unwrap_or_default();
        let writer = if old.writer_user_id.is_empty() { &*user_id } else { old.writer_user_id() };
        usage::free_text(tx, access.course.id(), Some(writer), old.text.len())?;
        tx.delete(tables::DraftRevisions, key);
    }
    usage::charge_text(tx, &access.course, Some(&user_id), revision.text.len())?;
    tx.put(tables::DraftRevisions, (&assignment_id, &owner, revision.revision), &revision);
    tx.put(tables::Drafts, head_key, &head);
    if let Some(team) = &team {
        team_work::mark_started(tx, &assignment_id, team, true)?;
    }
    for member in team.map_or_else(|| vec![user_id.into()], |team| team.member_user_ids) {
        tx.event(EventKind::Draft, access.course.id(), &assignment_id, Audience::User(member));
    }
    // Leave the text out of the response. The client already has the text, and the response is stored for retries.
    let saved = Some(to_proto(&*tx.store, revision, false)?);
    Ok(v1::SaveDraftResponse {
        saved,
        conflicting_revision: (request.base_revision != previous_latest).then_some(previous_latest),
        ..v1::SaveDraftResponse::default()
    })
}

/// Advances `head` to a new revision based on `base`, and returns the numbers of the revisions to delete.
///
/// If `base` isn't the latest revision, the save conflicts with the latest revision. That revision is added to
/// `apart_revisions`, and is kept until a later save is based on it.
fn advance_head(head: &mut DraftHeadRecord, base: u64) -> Vec<u64> {
    let previous_latest = head.latest_revision;
    head.latest_revision += 1;
    let old_conflicts = std::mem::take(&mut head.apart_revisions);
    let superseded = (previous_latest > 0).then_some(previous_latest);
    let mut conflicts: Vec<u64> =
        old_conflicts.iter().copied().chain(superseded).filter(|number| *number != base).collect();
    conflicts.drain(..conflicts.len().saturating_sub(limits::DIVERGED_REVISIONS));
    let oldest = (head.latest_revision + 1).saturating_sub(limits::DRAFT_REVISIONS).max(head.oldest_revision);
    let older = old_conflicts.into_iter().filter(|number| *number < head.oldest_revision);
    let pruned = older.chain(head.oldest_revision..oldest).filter(|number| !conflicts.contains(number)).collect();
    (head.oldest_revision, head.apart_revisions) = (oldest, conflicts);
    pruned
}

/// Returns a revision of the caller's draft, or the latest if `revision` is 0. With `own`, reads the draft that the
/// caller wrote before joining a team.
pub fn get_draft(view: &View<'_>, request: &v1::GetDraftRequest) -> Result<v1::GetDraftResponse> {
    let access = CourseAccess::open_own(view.store, view.actor, &request.course)?;
    let assignment_id = find_assignment(view.store, &access, &request.assignment)?;
    let user_id = view.actor.user_id();
    let shared = readable_draft_owner(view, &access, &assignment_id)?;
    let owner = if request.own { user_id.to_owned() } else { shared };
    let head = view.store.get(tables::Drafts, (&assignment_id, &owner))?;
    let latest = head.as_ref().map_or(0, |head| head.latest_revision);
    let revision = if request.revision == 0 { latest } else { request.revision };
    let found = view.store.get(tables::DraftRevisions, (&assignment_id, &owner, revision))?;
    let found = found.ok_or_else(|| match &head {
        None => because::no_draft(&request.assignment),
        Some(head) => because::no_draft_revision(&revision, &head.oldest_revision, &head.latest_revision),
    })?;
    let mut draft = to_proto(view.store, found, true)?;
    if revision == latest {
        draft.apart_revisions = head.unwrap_or_default().apart_revisions;
    }
    if owner != user_id {
        let own = view.store.get(tables::Drafts, (&assignment_id, user_id))?;
        draft.own_revision = own.unwrap_or_default().latest_revision;
    }
    Ok(v1::GetDraftResponse { draft: Some(draft) })
}

/// Lists the stored revisions of the caller's draft, newest first, without their text.
pub fn list_draft_revisions(
    view: &View<'_>,
    request: &v1::ListDraftRevisionsRequest,
) -> Result<v1::ListDraftRevisionsResponse> {
    let access = CourseAccess::open_own(view.store, view.actor, &request.course)?;
    let assignment_id = find_assignment(view.store, &access, &request.assignment)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let owner = readable_draft_owner(view, &access, &assignment_id)?;
    let rows = (tables::DraftRevisions, (&*assignment_id, &*owner), Order::Descending);
    let (revisions, next_page_token) =
        paging::scan(view.store, rows, &page, |record| Ok(Some(to_proto(view.store, record, false)?)))?;
    Ok(v1::ListDraftRevisionsResponse { revisions, next_page_token })
}

/// Returns the id that the caller's draft is stored under: their team's id, or else their user id. A user who has left
/// the course can't read the team's draft, so their user id is returned.
fn readable_draft_owner(
    view: &View<'_>,
    access: &CourseAccess,
    assignment_id: &AssignmentId,
) -> StoreResult<UserIdBuf> {
    let user_id = view.actor.user_id();
    if access.has_left() { Ok(user_id.into()) } else { team::draft_owner(view.store, assignment_id, user_id) }
}

fn find_assignment(store: &dyn Store, access: &CourseAccess, name: &str) -> Result<AssignmentIdBuf> {
    access.require_student()?;
    Ok(assignment::open_shared(store, access, name)?.id().to_owned())
}

/// Returns true if the student, or their team, has a draft for the assignment.
pub(crate) fn has_any(store: &dyn Store, assignment_id: &AssignmentId, user_id: &UserId) -> StoreResult<bool> {
    let owner = team::draft_owner(store, assignment_id, user_id)?;
    store.contains(tables::Drafts, (assignment_id, &owner))
}

fn to_proto(store: &dyn Store, record: DraftRevisionRecord, with_text: bool) -> StoreResult<v1::DraftRevision> {
    let writer = lookup::optional_person(store, record.writer_user_id())?;
    Ok(v1::DraftRevision {
        writer,
        revision: record.revision,
        base_revision: record.base_revision,
        saved_at_ms: record.saved_at_ms,
        device_label: record.device_label,
        own_revision: 0,
        apart_revisions: Vec::new(),
        text_bytes: record.text.len() as u64,
        text: if with_text { record.text } else { String::new() },
    })
}

#[cfg(test)]
mod tests;
