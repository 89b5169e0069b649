//! Finds the students who missed a date that an extension would move, so that the instructor sees whom it helps.

use lectern_proto::internal::v1::{AssignmentRecord, EnrollmentRecord};
use lectern_proto::v1::{MissedDate, MissedDateKind};

use super::DateChange;
use crate::access::prelude::*;
use crate::records::{anonymous, assignment, dates, effective_attempt, extension, late_work, lateness};

const MAX_MISSED: usize = 10_000;

/// Lists late work first within each assignment. `moves` must hold the changes of one assignment next to each other.
pub(super) fn find(view: &View<'_>, access: &CourseAccess, moves: &[DateChange]) -> Result<Vec<MissedDate>> {
    let mut students = enrollment::of_course(view.store, access.course.id())?;
    students.retain(enrollment::is_graded_student);

    let mut found = Vec::new();
    for changes in moves.chunk_by(|a, b| a.summary.assignment_id == b.summary.assignment_id) {
        let assignment = &changes[0].assignment;
        let takes_work = assignment.settings.as_ref().is_some_and(dates::takes_submissions);
        if !takes_work || !assignment::is_published(assignment) || found.len() >= MAX_MISSED {
            continue;
        }

        let mut missed = Vec::new();
        for student in &students {
            missed.extend(of_student(view, access, changes, student)?);
        }
        missed.sort_by_cached_key(|it| (it.kind, it.student.as_ref().map(|student| student.username.clone())));
        found.extend(missed);
    }
    found.truncate(MAX_MISSED);
    Ok(found)
}

/// Returns how a student missed their date, if it passed after they enrolled and one of `changes` moves it.
fn of_student(
    view: &View<'_>,
    access: &CourseAccess,
    changes: &[DateChange],
    student: &EnrollmentRecord,
) -> Result<Option<MissedDate>> {
    let assignment = &changes[0].assignment;
    let user_id = student.user_id();
    let overrides = extension::in_effect(view.store, assignment, user_id)?;
    if overrides.excused {
        return Ok(None);
    }

    let (due, lock) = dates::configured_due_and_lock(assignment, &overrides);
    let while_enrolled = student.created_at_ms..=view.now_ms;
    let due = due.filter(|due_ms| while_enrolled.contains(due_ms));
    let lock = lock.filter(|lock_ms| while_enrolled.contains(lock_ms));
    let mut summaries = changes.iter().map(|change| &change.summary);
    let due_change = summaries.clone().find(|it| due.is_some() && it.due_at_ms == due);
    if due_change.is_none() && !summaries.any(|it| lock.is_some() && it.lock_at_ms == lock) {
        return Ok(None);
    }

    let submission = effective_attempt::of(view.store, assignment.id(), user_id)?.submission;
    let grace_ms = i64::from(dates::grace_seconds(&access.course, assignment)) * 1000;
    let kind = match (&submission, due_change.and_then(|it| it.new_due_at_ms)) {
        _ if has_late_work_request(view, assignment, user_id)? => MissedDateKind::LateWorkRequest,
        (None, _) => MissedDateKind::NotSubmitted,
        (Some(work), Some(new_due_ms)) if lateness::is_late(work) => {
            if work.submitted_at_ms <= new_due_ms + grace_ms {
                MissedDateKind::LateUntilExtended
            } else {
                MissedDateKind::StillLate
            }
        }
        (Some(_), _) => return Ok(None),
    };

    let mut missed = MissedDate { assignment_slug: assignment.slug.clone(), kind: kind.into(), ..Default::default() };
    // A name beside a submission's time would show whose anonymous work it is.
    if !anonymous::is_active(assignment) {
        missed.student = Some(lookup::person(view.store, user_id)?);
        missed.submitted_at_ms = submission.map(|work| work.submitted_at_ms);
    }
    Ok(Some(missed))
}

fn has_late_work_request(view: &View<'_>, assignment: &AssignmentRecord, user_id: &UserId) -> Result<bool> {
    let pending = late_work::pending_assignment_ids(view.store, assignment.course_id(), user_id)?;
    Ok(pending.contains(&assignment.assignment_id))
}
