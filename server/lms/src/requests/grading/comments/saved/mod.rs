//! A course's library of reusable comments. Each comment is either private to one grader or shared with all graders.

use lectern_proto::internal::v1::SavedCommentRecord;
use lectern_proto::v1;

use crate::access::actor::{CourseAccess, Role};
use crate::access::context::{Tx, View};
use crate::rules::usage;
use crate::store::phrases::{because, names};
use crate::store::prelude::*;
use crate::store::refusal::{Result, refuse};
use crate::store::{Order, Store, StoreExt, StoreResult, limits, lookup, tables, validate};

/// Adds a comment to the library, or updates an existing one.
pub(crate) fn save_comment(tx: &mut Tx<'_, '_>, request: &v1::SaveCommentRequest) -> Result<v1::SaveCommentResponse> {
    let access = staff_access(tx, &request.course)?;
    if request.text.trim().is_empty() {
        return refuse(because::empty_saved_comment());
    }
    validate::body(&names::the_comment(), &request.text, limits::MARK_COMMENT_BYTES)?;
    let owner = if request.shared { UserId::NONE } else { tx.actor.user_id() }.to_owned();
    let mut record = SavedCommentRecord {
        text: request.text.clone(),
        author_user_id: tx.actor.user_id().into(),
        saved_at_ms: tx.now_ms(),
    };
    let mut comment_id = request.comment_id.clone();
    if comment_id.is_empty() {
        comment_id = tx.ids.next_id();
    } else {
        let (key, before) = find_editable(tx, &access, &comment_id)?;
        record.author_user_id = before.author_user_id;
        usage::free_text(tx, access.course.id(), None, before.text.len())?;
        tx.delete_row(tables::SavedComments, key);
    }
    let prefix = (access.course.id(), &*owner);
    let existing = tx.store.prefix(tables::SavedComments, prefix, None, Order::Ascending, limits::SAVED_COMMENTS)?;
    if existing.len() >= limits::SAVED_COMMENTS {
        return refuse(because::too_many_saved_comments(&limits::SAVED_COMMENTS));
    }
    usage::add_text(tx, access.course.id(), None, record.text.len())?;
    tx.put(tables::SavedComments, (access.course.id(), &owner, &comment_id), &record);
    let comment = to_proto(&*tx.store, comment_id, record, request.shared)?;
    Ok(v1::SaveCommentResponse { comment: Some(comment) })
}

/// Deletes a comment from the library. Feedback that already uses the comment is not affected.
pub(crate) fn delete_comment(
    tx: &mut Tx<'_, '_>,
    request: &v1::DeleteCommentRequest,
) -> Result<v1::DeleteCommentResponse> {
    let access = staff_access(tx, &request.course)?;
    let (key, before) = find_editable(tx, &access, &request.comment_id)?;
    usage::free_text(tx, access.course.id(), None, before.text.len())?;
    tx.delete_row(tables::SavedComments, key);
    Ok(v1::DeleteCommentResponse {})
}

/// Lists the caller's private comments, followed by the shared ones.
pub fn list_comments(view: &View<'_>, request: &v1::ListCommentsRequest) -> Result<v1::ListCommentsResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    access.require_staff()?;
    let mut comments = Vec::new();
    for (owner, shared) in [(view.actor.user_id(), false), (UserId::NONE, true)] {
        let prefix = (access.course.id(), owner);
        let rows = view.store.records(tables::SavedComments, prefix, None, Order::Ascending, limits::SAVED_COMMENTS)?;
        for (key, record) in rows {
            let comment_id = tables::SavedComments.parts(&key).2.to_owned();
            comments.push(to_proto(view.store, comment_id, record, shared)?);
        }
    }
    Ok(v1::ListCommentsResponse { comments })
}

fn staff_access(tx: &Tx<'_, '_>, course: &str) -> Result<CourseAccess> {
    let access = tx.course(course, Role::Staff)?;
    Ok(access)
}

/// Looks up a comment that the caller may edit, and returns its key and record. Graders can edit their own comments.
/// Instructors can also edit any shared comment.
fn find_editable(tx: &Tx<'_, '_>, access: &CourseAccess, comment_id: &str) -> Result<(Vec<u8>, SavedCommentRecord)> {
    let me = tx.actor.user_id();
    for owner in [me, UserId::NONE] {
        let key = (access.course.id(), owner, comment_id);
        let Some(record) = tx.store.get(tables::SavedComments, key)? else { continue };
        if record.author_user_id == me || access.is_instructor() {
            return Ok((tables::SavedComments.key(key), record));
        }
        let author = lookup::person(&*tx.store, record.author_user_id())?.name;
        return refuse(because::not_your_comment(&author));
    }
    Err(because::no_saved_comment().into())
}

fn to_proto(
    store: &dyn Store,
    comment_id: String,
    record: SavedCommentRecord,
    shared: bool,
) -> StoreResult<v1::SavedComment> {
    let author = Some(lookup::person(store, record.author_user_id())?);
    Ok(v1::SavedComment { comment_id, text: record.text, shared, author, saved_at_ms: record.saved_at_ms })
}

#[cfg(test)]
mod tests;
