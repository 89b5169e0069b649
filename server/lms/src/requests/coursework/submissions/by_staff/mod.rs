//! Submissions that the staff make for a student, such as work that arrived by mail.

use lectern_proto::internal::v1::{FileUse, StaffSubmissionRecord, SubmissionRecord};
use lectern_proto::v1;

use super::{SubmissionTarget, check_files, check_texts, require_files};
use crate::access::prelude::*;
use crate::records::{anonymous, dates, grade, submission};
use crate::requests::coursework::uploads;
use crate::rules::{anonymity, audit, stored_files, team_work, usage};
use crate::store::phrases::audit_messages;

/// Submits work on a student's behalf, as their next attempt. It is tested, graded and checked for similarity like any
/// other submission.
///
/// The assignment's submission types and file limits apply, but its attempt limit doesn't. Its dates only decide
/// whether the work is late.
pub(crate) fn submit_for_student(
    tx: &mut Tx<'_, '_>,
    request: &v1::SubmitForStudentRequest,
) -> Result<v1::SubmitForStudentResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let assignment = grade::gradable_assignment(&*tx.store, &access, &request.assignment)?;
    if anonymous::is_active(&assignment) {
        // Only instructors may do this under anonymous grading, because whoever submits the work knows whose it is.
        access.require_instructor()?;
    }
    let student = enrollment::require_student(&*tx.store, &access, &request.user)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    if reason.is_empty() {
        return refuse(because::staff_submission_needs_reason());
    }
    let at_ms = request.submitted_at_ms.unwrap_or(tx.now_ms());
    dates::check_time("submitted_at_ms", Some(at_ms))?;
    if at_ms > tx.now_ms() {
        return refuse(because::submitted_in_future(&dates::rfc3339(at_ms)));
    }
    let dates = dates::effective(&*tx.store, &access.course, &assignment, student.user_id())?;
    let target = SubmissionTarget { access: access.into(), assignment: assignment.into(), dates };

    if request.text.is_empty() && request.upload_id.is_empty() {
        return refuse(because::nothing_to_submit());
    }
    check_texts(&target, &request.text, "")?;
    let (file_ids, directory) = store_upload(tx, &target, request, student.user_id())?;
    let SubmissionTarget { access, assignment, .. } = &target;
    usage::add_text(tx, assignment.course_id(), Some(student.user_id()), request.text.len())?;
    let record = SubmissionRecord {
        submission_id: tx.ids.next_id(),
        course_id: assignment.course_id.clone(),
        assignment_id: assignment.assignment_id.clone(),
        submitter: Some(submission::by_user(student.user_id())),
        submitted_at_ms: at_ms,
        stamped_at_ms: tx.now_ms(),
        due_at_ms: dates.due_at_ms,
        late: dates.is_late(at_ms),
        text: request.text.clone(),
        text_digest: submission::text_digest(&request.text),
        file_ids,
        directory,
        idempotency_key: tx.idempotency_key.clone(),
        by_staff: Some(StaffSubmissionRecord { user_id: tx.actor.user_id().into(), reason: reason.clone() }),
        ..SubmissionRecord::default()
    };
    let (record, counted) = team_work::submit(tx, assignment, record)?;

    let subject = format!("{}/{} {}", access.course.slug, assignment.slug, student.username);
    let entry = audit::Entry::new(assignment.course_id(), "submission.by-staff", &subject)
        .after(&audit_messages::submitted_by_staff(&record.attempt, &dates::rfc3339(at_ms)))
        .reason(&reason);
    anonymity::write_audit(tx, assignment, student.user_id(), entry)?;
    Ok(v1::SubmitForStudentResponse {
        student: Some(student),
        attempt: record.attempt,
        submitted_at_ms: at_ms,
        late: record.late,
        counted: Some(counted),
    })
}

/// Turns the caller's upload into the student's files. Returns their ids, and whether they form a directory.
fn store_upload(
    tx: &mut Tx<'_, '_>,
    target: &SubmissionTarget,
    request: &v1::SubmitForStudentRequest,
    user_id: &UserId,
) -> Result<(Vec<String>, bool)> {
    if request.upload_id.is_empty() {
        return Ok((Vec::new(), false));
    }
    let session = uploads::course_session(tx, target.assignment.course_id(), &request.upload_id)?;
    let directory = request.directory || session.files.iter().any(|file| file.name.contains('/'));
    require_files(target, directory)?;
    check_files(target, &session.files)?;
    let mut file_ids = Vec::new();
    for file in stored_files::finish_upload(tx, &session, FileUse::Submission, &target.assignment.assignment_id)? {
        file_ids.push(file.file_id.clone());
        stored_files::give_to_student(tx, file, user_id)?;
    }
    Ok((file_ids, directory))
}

#[cfg(test)]
mod tests;
