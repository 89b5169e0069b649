//! Comments on individual lines of a submission.

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::{assignment, grade, team};

/// Returns the user under whom an attempt's comments are stored. Comments on a team submission are stored once, under
/// the member with the lowest user id.
pub(crate) fn holder(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> StoreResult<UserIdBuf> {
    let others = team::co_submitters(store, assignment.id(), user_id, attempt)?;
    Ok(others.into_iter().fold(user_id.to_owned(), Ord::min))
}

/// Returns whether the student can see the comments on an attempt. The assignment must be published, and the grade for
/// that attempt must be posted.
pub(crate) fn is_visible_to_student(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> Result<bool> {
    let grade = grade::grade(store, assignment.id(), user_id)?;
    Ok(assignment::is_published(assignment) && grade.is_some_and(|grade| grade.posted && grade.attempt == attempt))
}

/// Returns the comments on an attempt, or an empty list if the caller may not see them.
pub(crate) fn visible(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> Result<Vec<v1::LineComment>> {
    let own = view.actor.user_id() == user_id;
    if access.is_staff() || (own && is_visible_to_student(view.store, assignment, user_id, attempt)?) {
        let holder = holder(view.store, assignment, user_id, attempt)?;
        return Ok(all(view.store, (assignment.id(), &holder, attempt))?);
    }
    Ok(Vec::new())
}

pub(crate) fn all(store: &dyn Store, prefix: (&AssignmentId, &UserId, u32)) -> StoreResult<Vec<v1::LineComment>> {
    let rows = store.records(tables::LineComments, prefix, None, Order::Ascending, limits::LINE_COMMENTS)?;
    let mut comments = Vec::new();
    for (key, record) in rows {
        comments.push(v1::LineComment {
            comment_id: tables::LineComments.parts(&key).3.into(),
            author: Some(lookup::person(store, record.author_user_id())?),
            file_id: record.file_id,
            cell: record.cell,
            line: record.line,
            text: record.text,
            written_at_ms: record.written_at_ms,
        });
    }
    comments.sort_by(|a, b| (&a.file_id, a.cell, a.line).cmp(&(&b.file_id, b.cell, b.line)));
    Ok(comments)
}
