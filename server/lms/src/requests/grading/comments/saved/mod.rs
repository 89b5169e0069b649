//! A course's library of reusable comments. Each comment is either private to one grader or shared with all graders.

use lectern_proto::internal::v1::SavedCommentRecord;
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::rules::usage;
use crate::store::phrases::names;

/// The owner under which the comments for all graders are stored.
const SHARED: &UserId = UserId::NONE;

/// A comment, with the key of its row.
struct StoredComment {
    key: Vec<u8>,
    record: SavedCommentRecord,
}

/// Adds a comment to the library, or updates an existing one.
pub(crate) fn save_comment(tx: &mut Tx<'_, '_>, request: &v1::SaveCommentRequest) -> Result<v1::SaveCommentResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let course_id = access.course.id();
    if request.text.trim().is_empty() {
        return refuse(because::empty_saved_comment());
    }
    validate::body(&names::the_comment(), &request.text, limits::MARK_COMMENT_BYTES)?;

    let mut record = SavedCommentRecord {
        text: request.text.clone(),
        author_user_id: tx.actor.user_id().into(),
        saved_at_ms: tx.now_ms(),
    };
    let comment_id = if request.comment_id.is_empty() {
        tx.ids.next_id()
    } else {
        // The owner is part of the key, so sharing a comment moves it to another row.
        let before = find_editable(tx, &access, &request.comment_id)?;
        record.author_user_id.clone_from(&before.record.author_user_id);
        remove(tx, course_id, before)?;
        request.comment_id.clone()
    };

    let owner = if request.shared { SHARED.to_owned() } else { tx.actor.user_id().to_owned() };
    let existing = tx.store.keys(tables::SavedComments, (course_id, &*owner), limits::SAVED_COMMENTS)?;
    if existing.len() >= limits::SAVED_COMMENTS {
        return refuse(because::too_many_saved_comments(&limits::SAVED_COMMENTS));
    }

    usage::add_text(tx, course_id, None, record.text.len())?;
    tx.put(tables::SavedComments, (course_id, &owner, &comment_id), &record);

    let comment = to_proto(&*tx.store, &owner, comment_id, record)?;
    Ok(v1::SaveCommentResponse { comment: Some(comment) })
}

/// Deletes a comment from the library. Feedback that already uses the comment is not affected.
pub(crate) fn delete_comment(
    tx: &mut Tx<'_, '_>,
    request: &v1::DeleteCommentRequest,
) -> Result<v1::DeleteCommentResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let comment = find_editable(tx, &access, &request.comment_id)?;
    remove(tx, access.course.id(), comment)?;
    Ok(v1::DeleteCommentResponse {})
}

/// Lists the caller's private comments, followed by the shared ones.
pub fn list_comments(view: &View<'_>, request: &v1::ListCommentsRequest) -> Result<v1::ListCommentsResponse> {
    let access = view.course(&request.course, Role::Staff)?;

    let mut comments = Vec::new();
    for owner in [view.actor.user_id(), SHARED] {
        let prefix = (access.course.id(), owner);
        let rows = view.store.records(tables::SavedComments, prefix, None, Order::Ascending, limits::SAVED_COMMENTS)?;
        for (key, record) in rows {
            let (.., comment_id) = tables::SavedComments.parts(&key);
            comments.push(to_proto(view.store, owner, comment_id.to_owned(), record)?);
        }
    }
    Ok(v1::ListCommentsResponse { comments })
}

/// Looks up a comment that the caller may edit. Graders can edit their own comments. Instructors can also edit any
/// shared comment.
fn find_editable(tx: &Tx<'_, '_>, access: &CourseAccess, comment_id: &str) -> Result<StoredComment> {
    let caller = tx.actor.user_id();
    for owner in [caller, SHARED] {
        let key = (access.course.id(), owner, comment_id);
        let Some(record) = tx.store.get(tables::SavedComments, key)? else { continue };

        if record.author_user_id != caller && !access.is_instructor() {
            let author = lookup::person(&*tx.store, record.author_user_id())?.name;
            return refuse(because::not_your_comment(&author));
        }
        return Ok(StoredComment { key: tables::SavedComments.key(key), record });
    }

    refuse(because::no_saved_comment())
}

fn remove(tx: &mut Tx<'_, '_>, course_id: &CourseId, comment: StoredComment) -> Result<()> {
    usage::free_text(tx, course_id, None, comment.record.text.len())?;
    tx.delete_row(tables::SavedComments, comment.key);
    Ok(())
}

fn to_proto(
    store: &dyn Store,
    owner: &UserId,
    comment_id: String,
    record: SavedCommentRecord,
) -> StoreResult<v1::SavedComment> {
    Ok(v1::SavedComment {
        comment_id,
        author: Some(lookup::person(store, record.author_user_id())?),
        text: record.text,
        shared: owner == SHARED,
        saved_at_ms: record.saved_at_ms,
    })
}

#[cfg(test)]
mod tests;
