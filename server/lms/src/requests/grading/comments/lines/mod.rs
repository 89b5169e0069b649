//! Comments on individual lines of an attempt. The student sees them only once the grade for that attempt is posted.

use lectern_proto::internal::v1::{AssignmentRecord, LineCommentRecord, SubmissionRecord, Words};
use lectern_proto::v1::{self, EventKind};

use crate::access::prelude::*;
use crate::records::{anonymous, assignment, line_comments, team};
use crate::rules::{anonymity, audit, usage};
use crate::store::phrases::{Value, audit_messages, names};
use crate::store::tables::Key;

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
    let submission_key = (assignment.id(), student.user_id(), request.attempt);
    let Some(submission) = tx.store.get(tables::Submissions, submission_key)? else {
        return refuse(because::student_has_no_attempt(&student.username, &request.attempt, &assignment.slug));
    };
    let submission = team::with_text(&*tx.store, submission)?;

    // A team's comments are stored once, under one of its members.
    let holder = line_comments::holder(&*tx.store, &assignment, student.user_id(), request.attempt)?;
    let attempt_key = (assignment.id(), &*holder, request.attempt);
    let before = find_editable(tx, &access, (assignment.id(), &holder, request.attempt, &request.comment_id))?;
    let comment = requested_comment(tx, request, before.as_ref());
    let location = describe_location(&tx.view(), &assignment, student.user_id(), &submission, &comment)?;
    validate::body(&names::the_comment(), &comment.text, limits::MARK_COMMENT_BYTES)?;

    let is_new = before.is_none();
    let is_deletion = comment.text.trim().is_empty();
    let comment_id = if is_new { tx.ids.next_id() } else { request.comment_id.clone() };
    let comment_key = (assignment.id(), &*holder, request.attempt, &*comment_id);
    let freed_bytes = before.map_or(0, |before| before.text.len());
    usage::free_text(tx, assignment.course_id(), None, freed_bytes)?;

    if is_deletion {
        if is_new {
            return refuse(because::empty_comment());
        }
        tx.delete(tables::LineComments, comment_key);
    } else {
        let existing = tx.store.keys(tables::LineComments, attempt_key, limits::LINE_COMMENTS)?;
        if is_new && existing.len() >= limits::LINE_COMMENTS {
            return refuse(because::too_many_comments(&limits::LINE_COMMENTS));
        }
        usage::add_text(tx, assignment.course_id(), None, comment.text.len())?;
        tx.put(tables::LineComments, comment_key, &comment);
    }

    let nothing = Words::default();
    let subject = format!("{}/{} {}", access.course.slug, assignment.slug, student.username);
    let entry = audit::Entry::new(access.course.id(), "grade.comment", &subject)
        .before(if is_new { &nothing } else { &location })
        .after(if is_deletion { &nothing } else { &location });
    anonymity::write_audit(tx, &assignment, student.user_id(), entry)?;
    emit_events(tx, &assignment, student.user_id(), request.attempt)?;

    let comments = line_comments::all(&*tx.store, attempt_key)?;
    Ok(v1::CommentOnLineResponse { comments })
}

/// Returns the comment that `request` asks for. An edited comment keeps its location and its author.
fn requested_comment(
    tx: &Tx<'_, '_>,
    request: &v1::CommentOnLineRequest,
    before: Option<&LineCommentRecord>,
) -> LineCommentRecord {
    let text = request.text.clone();
    let written_at_ms = tx.now_ms();

    match before {
        Some(before) => LineCommentRecord { text, written_at_ms, ..before.clone() },
        None => LineCommentRecord {
            file_id: request.file_id.clone(),
            cell: request.cell,
            line: request.line,
            text,
            author_user_id: tx.actor.user_id().into(),
            written_at_ms,
        },
    }
}

/// Tells the staff that an attempt's comments have changed, and also each of its authors who may read them.
fn emit_events(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, user_id: &UserId, attempt: u32) -> Result<()> {
    let mut authors = team::co_submitters(&*tx.store, assignment.id(), user_id, attempt)?;
    authors.push(user_id.to_owned());

    for author in authors {
        let audience = if line_comments::is_visible_to_student(&*tx.store, assignment, &author, attempt)? {
            Audience::UserAndStaff(author.into())
        } else {
            Audience::StaffOf(author.into())
        };
        tx.event(EventKind::Submission, assignment.course_id(), &assignment.assignment_id, audience);
    }
    Ok(())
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

    let Some(record) = tx.store.get(tables::LineComments, key)? else {
        return refuse(because::comment_gone());
    };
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
    comment: &LineCommentRecord,
) -> Result<Words> {
    let LineCommentRecord { file_id, cell, line, .. } = comment;
    let is_on_text = file_id.is_empty();

    let name = if is_on_text {
        names::the_text()
    } else if submission.file_ids.contains(file_id) {
        let file = anonymous::files(view, assignment, user_id, std::slice::from_ref(file_id))?.pop();
        file.unwrap_or_default().name.to_words()
    } else {
        return refuse(because::file_of_other_attempt());
    };

    // Counting a file's lines would mean reading the whole file during apply.
    let last_line =
        if is_on_text { u32::try_from(submission.text.lines().count()).unwrap_or(MAX_LINE) } else { MAX_LINE };
    if !(1..=last_line).contains(line) {
        return refuse(because::no_line(&name, line, &last_line));
    }

    if *cell == 0 {
        return Ok(audit_messages::line(line, &name));
    }
    if is_on_text {
        return refuse(because::text_has_no_cells());
    }
    Ok(audit_messages::cell_line(cell, line, &name))
}

#[cfg(test)]
mod tests;
