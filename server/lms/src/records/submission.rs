//! Reads submissions and pledges. A pledge declares a submission whose files are still being uploaded.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{
    AssignmentRecord, EnrollmentRecord, PledgeRecord, SubmissionRecord, Submitter, submitter,
};
use lectern_proto::v1::{self, WorkflowState};

use crate::access::prelude::*;
use crate::records::checks::{pending, unscored};
use crate::records::effective_attempt::{self, EffectiveAttempt};
use crate::records::gradebook_rows::Row;
use crate::records::quizzes::{attempt, quiz};
use crate::records::{
    anonymous, assigned_grader, attempt_lock, audience, dates, earn_back, grade, lateness, line_comments, marking,
    team, upload,
};

/// Returns a student's latest attempt.
pub fn latest(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    user_id: &UserId,
) -> StoreResult<Option<SubmissionRecord>> {
    let prefix = (assignment_id, user_id);
    let rows = store.records(tables::Submissions, prefix, None, Order::Descending, 1)?;
    Ok(rows.into_iter().next().map(|(_, record)| record))
}

/// Returns how many attempts a student has made. Reads the number from the end of the latest attempt's key.
pub fn attempts_used(store: &dyn Store, assignment_id: &AssignmentId, user_id: &UserId) -> StoreResult<u32> {
    let prefix = (assignment_id, user_id);
    let rows = store.prefix(tables::Submissions, prefix, None, Order::Descending, 1)?;
    Ok(rows.first().and_then(|(key, _)| key.last_chunk()).map_or(0, |number| u32::from_be_bytes(*number)))
}

/// Returns a student's unexpired pledges, oldest first.
pub fn open_pledges(view: &View<'_>, assignment_id: &AssignmentId, user_id: &UserId) -> StoreResult<Vec<PledgeRecord>> {
    let prefix = (assignment_id, user_id);
    let rows = view.store.scan(tables::Pledges, prefix, limits::OPEN_UPLOADS)?;
    let mut open = Vec::new();
    for pledge in rows {
        if upload::expiry_ms(view.store, pledge.expires_at_ms, view.now_ms)? >= view.now_ms {
            open.push(pledge);
        }
    }
    Ok(open)
}

/// Returns whether the student or anyone in their team is still uploading a pledged submission.
pub(crate) fn is_uploading(view: &View<'_>, assignment_id: &AssignmentId, user_id: &UserId) -> StoreResult<bool> {
    for member in team::member_ids(view.store, assignment_id, user_id)? {
        if !open_pledges(view, assignment_id, &member)?.is_empty() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns the ids of all students with an unexpired pledge or a quiz attempt in progress for the assignment. A pledge
/// covers the student's whole team.
pub(crate) fn users_in_progress(view: &View<'_>, assignment_id: &AssignmentId) -> Result<BTreeSet<UserIdBuf>> {
    let mut users = BTreeSet::new();
    let limit = limits::STUDENTS_COUNTED;
    paging::each(view.store, tables::Pledges, assignment_id, limit, |pledge| {
        if upload::expiry_ms(view.store, pledge.expires_at_ms, view.now_ms)? >= view.now_ms {
            users.extend(team::member_ids(view.store, assignment_id, user_of(pledge.submitter.as_ref()))?);
        }
        Ok(())
    })?;
    users.extend(attempt::users_with_open_attempt(view.store, assignment_id, UserId::EMPTY, limit)?);
    Ok(users)
}

/// Returns the submitter's user id, or an empty string if the submitter is a team.
pub fn user_of(submitter: Option<&Submitter>) -> &UserId {
    UserId::new(match submitter.and_then(|submitter| submitter.kind.as_ref()) {
        Some(submitter::Kind::UserId(user_id)) => user_id,
        Some(submitter::Kind::TeamId(_)) | None => "",
    })
}

/// Converts a submission to its API message. Includes the grade if the caller may see it.
pub fn to_proto(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    record: SubmissionRecord,
) -> Result<v1::Submission> {
    let record = team::with_text(view.store, record)?;
    let user_id = user_of(record.submitter.as_ref());
    let (due_at_ms, late) = (anonymous::due_at_ms(view, assignment, &record), lateness::is_late(&record));
    view.record_read(access, assignment.id(), user_id);
    // During anonymous grading, hide that staff submitted on the student's behalf. The reason that they gave would
    // identify the student.
    let is_anonymous = access.is_staff() && anonymous::is_active(assignment);
    let by_staff = match record.by_staff.as_ref().filter(|_| !is_anonymous) {
        Some(it) => Some(v1::StaffSubmission {
            staff: Some(lookup::person(view.store, it.user_id())?),
            reason: it.reason.clone(),
        }),
        None => None,
    };
    Ok(v1::Submission {
        receipt: String::new(),
        // Staff could compare the late days with the students' balances.
        late_days: if is_anonymous { 0 } else { late_days_used(view, access, assignment, &record)? },
        by_staff,
        team: anonymous::team(view, access, assignment, user_id, Some(&record))?,
        submitter: Some(anonymous::person(view, assignment, user_id)?),
        line_comments: line_comments::visible(view, access, assignment, user_id, record.attempt)?,
        grade: grade::visible_grade(view, access, assignment, user_id)?,
        files: anonymous::files(view, assignment, user_id, &record.file_ids)?,
        submission_id: record.submission_id,
        assignment_id: record.assignment_id,
        course_slug: access.course.slug.clone(),
        assignment_slug: assignment.slug.clone(),
        attempt: record.attempt,
        submitted_at_ms: record.submitted_at_ms,
        due_at_ms,
        late,
        text: record.text,
        text_digest: record.text_digest,
        directory: record.directory,
        comment: record.comment,
        index: record.index,
        term: record.term,
        stamped_at_ms: record.stamped_at_ms,
        unconfirmed_at_ms: record.unconfirmed_at_ms,
        resubmits_attempt: record.resubmission.map_or(0, |it| it.first_attempt),
    })
}

/// Returns the late days that an attempt takes from the student's balance. The record also holds days that only lower
/// the deduction of a superseded or excused attempt, and those would reveal an unposted score.
///
/// While a student may not know which attempt of a quiz counts, the days are shown with the latest attempt.
fn late_days_used(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    record: &SubmissionRecord,
) -> Result<u32> {
    if record.late_days == 0 && !quiz::is_quiz(assignment) {
        return Ok(record.late_days);
    }
    let user_id = user_of(record.submitter.as_ref());
    let counted = effective_attempt::visible(view, access, assignment, user_id)?.submission;
    if counted.is_none_or(|counted| counted.attempt != record.attempt) {
        return Ok(0);
    }
    Ok(Row::read(view.store, assignment.course_id(), user_id)?.cell(assignment.number).late_days)
}

/// Converts a pledge to its API message, including the state of its upload.
pub(crate) fn pledge_to_proto(store: &dyn Store, pledge: &PledgeRecord) -> StoreResult<v1::Pledge> {
    let session = store.get(tables::Uploads, &pledge.upload_id)?;
    Ok(v1::Pledge {
        pledge_id: pledge.pledge_id.clone(),
        pledged_at_ms: pledge.pledged_at_ms,
        expires_at_ms: pledge.expires_at_ms,
        upload: session.map(|session| upload::to_proto(store, &session)).transpose()?,
        after_lock: pledge.after_lock,
    })
}

/// Resolves `user` to a student's id, for a request about that student's work on an assignment. While grading is
/// anonymous, staff must identify the student by the student's anonymous number.
pub(crate) fn resolve_user_for_assignment(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    user: &str,
) -> Result<UserIdBuf> {
    if access.is_staff()
        && let Some(user_id) = lookup::anonymous_user(view.store, assignment.id(), user)?
        && access.oversees(view.store, &user_id)?
    {
        return Ok(user_id);
    }
    let user_id = resolve_user(view, access, user)?;
    if user_id != view.actor.user_id() {
        anonymous::require_names_shown(assignment)?;
    }
    Ok(user_id)
}

/// Resolves `user` to the id of the user whose work is requested. An empty `user` means the caller. Only staff may
/// request someone else's work, and only for a course member that they oversee.
pub(crate) fn resolve_user(view: &View<'_>, access: &CourseAccess, user: &str) -> Result<UserIdBuf> {
    let me = view.actor.user()?;
    if user.is_empty() || user == me.user_id || user.to_lowercase() == me.username {
        return Ok(me.id().to_owned());
    }
    access.require_staff()?;
    let found = lookup::user(view.store, user)?.and_then(|record| record.user);
    if let Some(found) = found
        && view.store.contains(tables::Enrollments, (access.course.id(), found.id()))?
        && access.oversees(view.store, found.id())?
    {
        return Ok(found.id().to_owned());
    }
    Err(because::nobody_called(&user, &access.course.slug).into())
}

/// Summarises a student's status for an assignment. Returns `None` if the user isn't a student who receives grades, if
/// the assignment is for other sections, or if the caller can't see the user.
pub(crate) fn summary(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    enrollment: &EnrollmentRecord,
) -> Result<Option<v1::SubmissionSummary>> {
    if !enrollment::is_graded_student(enrollment) || !access.sees(enrollment) {
        return Ok(None);
    }
    let user_id = enrollment.user_id();
    if !audience::includes(view.store, assignment, user_id)? {
        return Ok(None);
    }
    let EffectiveAttempt { submission, counted, attempts } =
        effective_attempt::of(view.store, assignment.id(), user_id)?;
    let grade = grade::visible_grade(view, access, assignment, user_id)?;
    let needs_grading = view.store.contains(tables::NeedsGrading, (assignment.id(), user_id))?;
    let state = match (&submission, &grade) {
        (_, Some(_)) if !needs_grading => WorkflowState::Graded,
        (Some(_), _) => WorkflowState::Submitted,
        (None, _) => WorkflowState::Unsubmitted,
    };
    let dates = dates::effective(view.store, &access.course, assignment, user_id)?;
    let settings = assignment.settings.clone().unwrap_or_default();
    let uploading = is_uploading(view, assignment.id(), user_id)?;
    let taking_quiz = attempt::has_open_attempt(view.store, assignment.id(), user_id)?;
    Ok(Some(v1::SubmissionSummary {
        assignment_id: assignment.assignment_id.clone(),
        assignment_slug: assignment.slug.clone(),
        submitter: Some(anonymous::person(view, assignment, user_id)?),
        state: state.into(),
        attempts,
        submitted_at_ms: submission.as_ref().map(|submission| submission.submitted_at_ms),
        late: earn_back::is_work_late(view.store, submission.as_ref())?,
        missing: attempts == 0 && !uploading && !taking_quiz && dates.is_missing(&settings, view.now_ms),
        assignment_title: settings.title,
        uploading,
        grade,
        graded_by: assigned_grader::grader_of(view.store, assignment, user_id)?,
        marked: marking::marked_criteria(view.store, assignment, user_id, counted.attempt)?,
        counted: Some(counted),
        team: anonymous::team(view, access, assignment, user_id, submission.as_ref())?,
        excused: grade::is_excused(view.store, assignment, user_id)?,
        awaits_tests: pending::awaits_tests(view.store, assignment, user_id, counted)?,
        unscored: unscored::awaits_staff(view.store, assignment, user_id, counted, attempts)?,
        can_improve: access.is_staff()
            && attempt_lock::posting_would_hold(view.store, &access.course, assignment, user_id, view.now_ms)?,
        has_left: !enrollment::is_current_student(enrollment) && !anonymous::is_active(assignment),
    }))
}

pub(crate) fn by_user(user_id: &UserId) -> Submitter {
    Submitter { kind: Some(submitter::Kind::UserId(user_id.into())) }
}

/// Returns the BLAKE3 digest of a text, or an empty digest if the text is empty.
pub(crate) fn text_digest(text: &str) -> Vec<u8> {
    if text.is_empty() { Vec::new() } else { blake3::hash(text.as_bytes()).as_bytes().to_vec() }
}
