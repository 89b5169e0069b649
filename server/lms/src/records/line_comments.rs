//! Comments on individual lines of a submission.

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1;

use crate::access::actor::CourseAccess;
use crate::access::context::View;
use crate::records::{assignment, grade, team};
use crate::store::keys::{ID_BYTES, key3};
use crate::store::refusal::Result;
use crate::store::{Order, Store, StoreExt, StoreResult, limits, lookup, tables};

/// Returns the key prefix of an attempt's comments. Comments on a team submission are stored once, under the member
/// with the lowest user id.
pub(crate) fn key_prefix(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &str,
    attempt: u32,
) -> StoreResult<Vec<u8>> {
    let others = team::co_submitters(store, &assignment.assignment_id, user_id, attempt)?;
    let first = others.iter().map(String::as_str).chain([user_id]).min().unwrap_or(user_id);
    Ok(key3(&assignment.assignment_id, first, attempt))
}

/// Returns whether the student can see the comments on an attempt. The assignment must be published, and the grade for
/// that attempt must be posted.
pub(crate) fn is_visible_to_student(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &str,
    attempt: u32,
) -> Result<bool> {
    let grade = grade::grade(store, &assignment.assignment_id, user_id)?;
    Ok(assignment::is_published(assignment) && grade.is_some_and(|grade| grade.posted && grade.attempt == attempt))
}

/// Returns the comments on an attempt, or an empty list if the caller may not see them.
pub(crate) fn visible(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    user_id: &str,
    attempt: u32,
) -> Result<Vec<v1::LineComment>> {
    let own = view.actor.user_id() == user_id;
    if access.is_staff() || (own && is_visible_to_student(view.store, assignment, user_id, attempt)?) {
        return Ok(all(view.store, &key_prefix(view.store, assignment, user_id, attempt)?)?);
    }
    Ok(Vec::new())
}

pub(crate) fn all(store: &dyn Store, prefix: &[u8]) -> StoreResult<Vec<v1::LineComment>> {
    let rows = store.records(tables::LineComments, prefix, None, Order::Ascending, limits::LINE_COMMENTS)?;
    let mut comments = Vec::new();
    for (key, record) in rows {
        comments.push(v1::LineComment {
            comment_id: String::from_utf8_lossy(&key[key.len() - ID_BYTES..]).into_owned(),
            file_id: record.file_id,
            cell: record.cell,
            line: record.line,
            text: record.text,
            author: Some(lookup::person(store, &record.author_user_id)?),
            written_at_ms: record.written_at_ms,
        });
    }
    comments.sort_by(|a, b| (&a.file_id, a.cell, a.line).cmp(&(&b.file_id, b.cell, b.line)));
    Ok(comments)
}
