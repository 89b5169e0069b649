//! Queries for submissions and attempts, and the command that chooses which attempt counts.

use lectern_proto::internal::v1::{AssignmentRecord, CountedRecord};
use lectern_proto::v1::{self, ChosenBy, Counted, EventKind};

use crate::access::prelude::*;
use crate::records::attempt_lock::{self, Lock};
use crate::records::effective_attempt::{self, EffectiveAttempt};
use crate::records::quizzes::quiz;
use crate::records::{anonymous, assignment, queue, submission, team};
use crate::requests::grading::rubrics;
use crate::rules::{anonymity, audit, earlier_attempts, late_cost, what_counts};

/// Returns a single attempt. Students can get their own attempts, and staff can get any student's.
pub fn get_submission(view: &View<'_>, request: &v1::GetSubmissionRequest) -> Result<v1::GetSubmissionResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let assignment = assignment::open(view.store, &access, &request.assignment)?;
    let user_id = submission::resolve_user_for_assignment(view, &access, &assignment, &request.user)?;
    let EffectiveAttempt { submission, counted, attempts } =
        effective_attempt::visible(view, &access, &assignment, &user_id)?;
    let found = match request.attempt {
        0 => submission,
        attempt => view.store.get(tables::Submissions, (assignment.id(), &user_id, attempt))?,
    };
    let submission = found.ok_or_else(|| match attempts {
        0 => because::nothing_submitted(&assignment.slug),
        _ => because::no_such_attempt(&request.attempt, &assignment.slug, &attempts),
    })?;
    let marking = rubrics::marking(view, &access, &assignment, &user_id, submission.attempt)?;
    let submission = Some(submission::to_proto(view, &access, &assignment, submission)?);
    let counted = attempt_lock::mark(view.store, &access.course, &assignment, &user_id, view.now_ms, counted)?;
    let counted = Some(counted).filter(|counted| counted.attempt > 0);
    Ok(v1::GetSubmissionResponse { submission, attempts, counted, marking })
}

/// Returns a student's attempts, oldest first, and their uploads in progress.
pub fn list_attempts(view: &View<'_>, request: &v1::ListAttemptsRequest) -> Result<v1::ListAttemptsResponse> {
    let access = CourseAccess::open_own(view.store, view.actor, &request.course)?;
    let assignment = assignment::open(view.store, &access, &request.assignment)?;
    let user_id = submission::resolve_user_for_assignment(view, &access, &assignment, &request.user)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let rows = (tables::Submissions, (assignment.id(), &*user_id), Order::Ascending);
    let (attempts, next_page_token) = paging::scan(view.store, rows, &page, |record| {
        Ok(Some(submission::to_proto(view, &access, &assignment, record)?))
    })?;
    let mut pledges = Vec::new();
    for pledge in submission::open_pledges(view, assignment.id(), &user_id)? {
        let pledge = submission::pledge_to_proto(view.store, &pledge)?;
        pledges.push(anonymous::pledge(view, &assignment, &user_id, pledge)?);
    }
    let counted = effective_attempt::visible(view, &access, &assignment, &user_id)?.counted;
    let counted = attempt_lock::mark(view.store, &access.course, &assignment, &user_id, view.now_ms, counted)?;
    let counted = Some(counted).filter(|counted| counted.attempt > 0);
    Ok(v1::ListAttemptsResponse { attempts, next_page_token, pledges, counted })
}

/// Lists an assignment's students, each with the attempt that counts. Includes students who have never signed in.
/// Requires staff.
///
/// With `needs_grading`, only lists submissions that await a grade. In that mode, an empty assignment name selects all
/// assignments.
pub fn list_submissions(view: &View<'_>, request: &v1::ListSubmissionsRequest) -> Result<v1::ListSubmissionsResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let (submissions, next_page_token) = match (request.needs_grading, &*request.assignment) {
        (true, "") => queue::of_course(view, &access, &page)?,
        (true, name) => queue::of_assignment(view, &access, &assignment::open(view.store, &access, name)?, &page)?,
        (false, name) => {
            let assignment = assignment::open(view.store, &access, name)?;
            if anonymous::is_active(&assignment) {
                anonymous::submissions(view, &access, &assignment, false, &page)?
            } else {
                let rows = (tables::Enrollments, access.course.id(), Order::Ascending);
                paging::scan(view.store, rows, &page, |member| {
                    submission::summary(view, &access, &assignment, &member)
                })?
            }
        }
    };
    Ok(v1::ListSubmissionsResponse { submissions, next_page_token })
}

/// A choice of the attempt that counts.
struct Choice {
    /// The attempt's number, or 0 to remove the choice.
    attempt: u32,
    by: ChosenBy,
    reason: String,
}

/// Chooses the attempt that counts. Students can choose for themselves until the assignment closes or the grade is
/// posted. Staff must specify the student.
pub(crate) fn choose_attempt(
    tx: &mut Tx<'_, '_>,
    request: &v1::ChooseAttemptRequest,
) -> Result<v1::ChooseAttemptResponse> {
    let by_staff = !request.user.is_empty();
    let access = tx.course(&request.course, if by_staff { Role::Staff } else { Role::Student })?;
    let assignment = assignment::open(&*tx.store, &access, &request.assignment)?;
    if quiz::is_quiz(&assignment) {
        return Err(because::quiz_chooses_itself(&assignment.slug).into());
    }
    let (user_id, by, reason) = if by_staff {
        let reason = validate::optional_line("reason", &request.reason)?;
        (named_student(tx, &access, &assignment, request)?, ChosenBy::Staff, reason)
    } else {
        require_unlocked(tx, &access, &assignment)?;
        // Check that the student can still pay for a late attempt. The attempt spent no units while it didn't count, so
        // the student may have spent them on other work.
        let user_id = tx.actor.user_id();
        let key = (assignment.id(), user_id, request.attempt);
        if let Some(chosen) = tx.store.get(tables::Submissions, key)?.filter(|chosen| chosen.late) {
            late_cost::require_lateness_paid(&tx.view(), &access.course, &assignment, user_id, chosen.submitted_at_ms)?;
        }
        (tx.actor.user_id().to_owned(), ChosenBy::Unspecified, String::new())
    };
    let choice = Choice { attempt: request.attempt, by, reason };
    let others = chosen_with(&*tx.store, &access, assignment.id(), &user_id, &choice)?;
    let counted = choose(tx, &access, &assignment, &user_id, &choice)?;
    for other in others {
        choose(tx, &access, &assignment, &other, &choice)?;
    }
    let counted = attempt_lock::mark(&*tx.store, &access.course, &assignment, &user_id, tx.now_ms(), counted)?;
    Ok(v1::ChooseAttemptResponse { counted: Some(counted) })
}

/// Returns the other authors of the chosen attempt for whom the choice applies too.
///
/// A student chooses for their current team. The staff also choose for former teammates who still share the work, and
/// for members in other sections, because the grade will reach those too.
fn chosen_with(
    store: &dyn Store,
    access: &CourseAccess,
    assignment_id: &AssignmentId,
    user_id: &UserId,
    choice: &Choice,
) -> Result<Vec<UserIdBuf>> {
    let attempt =
        if choice.attempt == 0 { submission::attempts_used(store, assignment_id, user_id)? } else { choice.attempt };
    let team = team::member_ids(store, assignment_id, user_id)?;
    let reaches_authors = choice.by == ChosenBy::Staff;
    let mut others = Vec::new();
    for other in team::co_submitters(store, assignment_id, user_id, attempt)? {
        let applies = if reaches_authors {
            team.contains(&other) || team::same_submission_counts(store, assignment_id, user_id, &other)?
        } else {
            team.contains(&other) && access.sees_user(store, &other)?
        };
        others.extend(applies.then_some(other));
    }
    Ok(others)
}

/// Returns the id of the student that a staff member is choosing for. Refuses if the student has no such attempt.
fn named_student(
    tx: &Tx<'_, '_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    request: &v1::ChooseAttemptRequest,
) -> Result<UserIdBuf> {
    let student = anonymous::student_by_name(&tx.view(), access, assignment, &request.user)?;
    let key = (assignment.id(), student.user_id(), request.attempt);
    if request.attempt > 0 && !tx.store.contains(tables::Submissions, key)? {
        return Err(because::student_has_no_attempt(&student.username, &request.attempt, &assignment.slug).into());
    }
    Ok(student.user_id().to_owned())
}

/// Refuses a student's own choice once the assignment has closed or the grade is posted.
fn require_unlocked(tx: &Tx<'_, '_>, access: &CourseAccess, assignment: &AssignmentRecord) -> Result<()> {
    match attempt_lock::of(&*tx.store, &access.course, assignment, tx.actor.user_id(), tx.now_ms())? {
        Some(Lock::Closed) => Err(because::choice_after_closing(&assignment.slug).into()),
        Some(Lock::Posted) => Err(because::choice_after_posting(&assignment.slug).into()),
        None => Ok(()),
    }
}

fn choose(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    choice: &Choice,
) -> Result<Counted> {
    let record = choice_record(tx, assignment, user_id, choice)?;
    let (before, after) = what_counts::choose(tx, assignment, user_id, record)?;
    if after.counted.attempt != before.counted.attempt {
        earlier_attempts::bring_back(tx, &access.course, assignment, user_id)?;
    }

    let username = lookup::person(&*tx.store, user_id)?.username;
    let subject = format!("{}/{} {username}", access.course.slug, assignment.slug);
    let entry = audit::Entry::new(access.course.id(), "submission.choose", &subject)
        .before(&effective_attempt::describe(&before.counted))
        .after(&effective_attempt::describe(&after.counted))
        .reason(&choice.reason);
    anonymity::write_audit(tx, assignment, user_id, entry)?;
    let audience = Audience::UserAndStaff(user_id.into());
    tx.event(EventKind::Submission, access.course.id(), &assignment.assignment_id, audience);
    Ok(after.counted)
}

/// Returns the record to store for a choice of attempt, or `None` if the choice is cleared.
fn choice_record(
    tx: &Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    choice: &Choice,
) -> Result<Option<CountedRecord>> {
    let (slug, attempt) = (&assignment.slug, choice.attempt);
    let attempts = submission::attempts_used(&*tx.store, assignment.id(), user_id)?;
    if attempts == 0 {
        return Err(because::nothing_submitted(&slug).into());
    }
    if attempt > attempts {
        return Err(because::no_such_attempt(&attempt, &slug, &attempts).with("attempts", attempts).into());
    }
    if attempt == 0 {
        return Ok(None);
    }
    // A student who joined a team later doesn't share the team's earlier submissions.
    if !tx.store.contains(tables::Submissions, (assignment.id(), user_id, attempt))? {
        return Err(because::no_attempt_of_yours(&attempt, &slug).into());
    }
    let (chosen_at_ms, chosen_by) = (Some(tx.now_ms()), choice.by.into());
    Ok(Some(CountedRecord { attempt, chosen_at_ms, chosen_by, kept: false }))
}
