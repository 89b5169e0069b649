//! Comments on individual lines of an attempt. The student sees them only once the grade for that attempt is posted.

use lectern_proto::internal::v1::{AssignmentRecord, LineCommentRecord, SubmissionRecord, Words};
use lectern_proto::v1::{self, EventKind};

use crate::access::actor::{CourseAccess, Role};
use crate::access::context::{Audience, Tx, View};
use crate::records::{anonymous, assignment, line_comments, team};
use crate::rules::{anonymity, audit, usage};
use crate::store::phrases::{Value, because, names, trail};
use crate::store::prelude::*;
use crate::store::refusal::{Result, refuse};
use crate::store::tables::Key;
use crate::store::{StoreExt, limits, lookup, tables, validate};

/// The highest line number accepted for a comment on a file.
const MAX_LINE: u32 = 100_000_000;

/// Creates, edits or deletes a line comment. Empty text deletes the comment.
pub(crate) fn comment_on_line(
    tx: &mut Tx<'_, '_>,
    request: &v1::CommentOnLineRequest,
) -> Result<v1::CommentOnLineResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let assignment = assignment::open(&*tx.store, &access, &request.assignment)?;
    let student = anonymous::student_by_name(&tx.view(), &access, &assignment, &request.user)?;
    let key = (assignment.id(), student.user_id(), request.attempt);
    let Some(submission) = tx.store.get(tables::Submissions, key)? else {
        return refuse(because::student_has_no_attempt(&student.username, &request.attempt, &assignment.slug));
    };
    let submission = team::with_text(&*tx.store, submission)?;
    let holder = line_comments::holder(&*tx.store, &assignment, student.user_id(), request.attempt)?;
    let before = find_editable(tx, &access, (assignment.id(), &holder, request.attempt, &request.comment_id))?;
    let file_id = before.as_ref().map_or(&request.file_id, |before| &before.file_id);
    let (cell, line) = before.as_ref().map_or((request.cell, request.line), |before| (before.cell, before.line));
    let location = describe_location(&tx.view(), &assignment, student.user_id(), &submission, file_id, (cell, line))?;
    validate::body(&names::the_comment(), &request.text, limits::MARK_COMMENT_BYTES)?;
    let comment_id = if before.is_some() { request.comment_id.clone() } else { tx.ids.next_id() };
    let comment_key = (assignment.id(), &*holder, request.attempt, &*comment_id);
    usage::free_text(tx, assignment.course_id(), None, before.as_ref().map_or(0, |before| before.text.len()))?;
    if request.text.trim().is_empty() {
        if before.is_none() {
            return refuse(because::empty_comment());
        }
        tx.delete(tables::LineComments, comment_key);
    } else {
        let existing =
            tx.store.keys(tables::LineComments, (assignment.id(), &*holder, request.attempt), limits::LINE_COMMENTS)?;
        if before.is_none() && existing.len() >= limits::LINE_COMMENTS {
            return refuse(because::too_many_comments(&limits::LINE_COMMENTS));
        }
        let record = LineCommentRecord {
            file_id: file_id.clone(),
            cell,
            line,
            text: request.text.clone(),
            author_user_id: before.as_ref().map_or(tx.actor.user_id(), |before| before.author_user_id()).into(),
            written_at_ms: tx.now_ms(),
        };
        usage::add_text(tx, assignment.course_id(), None, record.text.len())?;
        tx.put(tables::LineComments, comment_key, &record);
    }
    let entry = audit::Entry {
        course_id: access.course.id(),
        action: "grade.comment",
        subject: &format!("{}/{} {}", access.course.slug, assignment.slug, student.username),
        before: &before.as_ref().map_or_else(Words::default, |_| location.clone()),
        after: &if request.text.trim().is_empty() { Words::default() } else { location.clone() },
        reason: &"",
    };
    anonymity::write_audit(tx, &assignment, student.user_id(), entry)?;
    let mut readers = team::co_submitters(&*tx.store, assignment.id(), student.user_id(), request.attempt)?;
    readers.push(student.user_id().to_owned());
    for reader in readers {
        let is_visible = line_comments::is_visible_to_student(&*tx.store, &assignment, &reader, request.attempt)?;
        let audience =
            if is_visible { Audience::UserAndStaff(reader.into()) } else { Audience::StaffOf(reader.into()) };
        tx.event(EventKind::Submission, assignment.course_id(), &assignment.assignment_id, audience);
    }
    let comments = line_comments::all(&*tx.store, (assignment.id(), &holder, request.attempt))?;
    Ok(v1::CommentOnLineResponse { comments })
}

/// Looks up the comment to edit, or returns `None` if `comment_id` is empty. Instructors can edit any comment, other
/// graders only their own.
fn find_editable(
    tx: &Tx<'_, '_>,
    access: &CourseAccess,
    key: Key<'_, tables::LineComments>,
) -> Result<Option<LineCommentRecord>> {
    let (.., comment_id) = key;
    if comment_id.is_empty() {
        return Ok(None);
    }
    let record = tx.store.get(tables::LineComments, key)?;
    let record = record.ok_or_else(because::comment_gone)?;
    if record.author_user_id != tx.actor.user_id() && !access.is_instructor() {
        let author = lookup::person(&*tx.store, record.author_user_id())?.name;
        return refuse(because::not_your_comment(&author));
    }
    Ok(Some(record))
}

/// Describes a comment's location, e.g. `line 3 of minutes.py` or `cell 2, line 3 of walk.ipynb`. Refuses if the
/// attempt has no such line.
fn describe_location(
    view: &View<'_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    submission: &SubmissionRecord,
    file_id: &str,
    (cell, line): (u32, u32),
) -> Result<Words> {
    let (lines, name) = if file_id.is_empty() {
        (u32::try_from(submission.text.lines().count()).unwrap_or(MAX_LINE), names::the_text())
    } else if submission.file_ids.iter().any(|id| id == file_id) {
        let file = anonymous::files(view, assignment, user_id, &[file_id.to_owned()])?.pop();
        (MAX_LINE, file.map(|file| file.name).unwrap_or_default().to_words())
    } else {
        return refuse(because::file_of_other_attempt());
    };
    if !(1..=lines).contains(&line) {
        return refuse(because::no_line(&name, &line, &lines));
    }
    match cell {
        0 => Ok(trail::line(&line, &name)),
        _ if file_id.is_empty() => refuse(because::text_has_no_cells()),
        cell => Ok(trail::cell_line(&cell, &line, &name)),
    }
}

#[cfg(test)]
mod tests;
