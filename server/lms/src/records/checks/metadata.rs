//! The facts about a submission that tests can read: its time, the student's dates, and earlier attempts.

use lectern_proto::internal::v1::{AssignmentRecord, SubmissionRecord};
use lectern_proto::v1::{CheckMetadata, CheckState, CheckSubmitter, EarlierAttempt};

use crate::records::checks::{check, of_attempt};
use crate::records::dates::{self, EffectiveDates};
use crate::records::{anonymous, submission};
use crate::store::prelude::*;

/// The maximum number of earlier attempts that tests are told about.
const MAX_EARLIER_ATTEMPTS: usize = 200;

/// Adds the metadata that can affect a score, such as the due date, to the hash that becomes a check's id. Granting an
/// extension therefore changes the id, so a rerun runs the tests again instead of reusing the old result.
pub(crate) fn hash(store: &dyn Store, work: &SubmissionRecord, hasher: &mut blake3::Hasher) -> StoreResult<()> {
    let (assignment, dates) = assignment_and_dates(store, work)?;
    hasher.update(submission::user_of(work.submitter.as_ref()).as_bytes()).update(&work.attempt.to_be_bytes());
    let points = assignment.settings.map(|settings| settings.points_possible);
    for number in [Some(work.submitted_at_ms), dates.unlock_at_ms, dates.due_at_ms, dates.lock_at_ms, points] {
        hasher.update(&number.unwrap_or(i64::MIN).to_be_bytes());
    }
    Ok(())
}

/// Returns a submission's metadata, with the student's current dates.
pub(crate) fn of(store: &dyn Store, work: &SubmissionRecord) -> StoreResult<CheckMetadata> {
    let (assignment, dates) = assignment_and_dates(store, work)?;
    let user_id = submission::user_of(work.submitter.as_ref());
    let teammates = work.member_user_ids().filter(|member| *member != user_id);
    let submitters = std::iter::once(user_id).chain(teammates).map(|id| submitter(store, &assignment, id));
    let submitters = submitters.collect::<StoreResult<_>>()?;
    let settings = assignment.settings.unwrap_or_default();
    Ok(CheckMetadata {
        submitted_at_ms: work.submitted_at_ms,
        opens_at_ms: dates.unlock_at_ms.or(assignment.published_at_ms).unwrap_or(assignment.created_at_ms),
        due_at_ms: dates.due_at_ms,
        closes_at_ms: dates.lock_at_ms,
        time_zone: store.get(tables::Courses, work.course_id())?.unwrap_or_default().time_zone,
        title: settings.title,
        points: settings.points_possible,
        for_teams: !settings.team_set.is_empty(),
        submitters,
        earlier: earlier_attempts(store, work, user_id)?,
    })
}

fn assignment_and_dates(store: &dyn Store, work: &SubmissionRecord) -> StoreResult<(AssignmentRecord, EffectiveDates)> {
    let course = store.get(tables::Courses, work.course_id())?.unwrap_or_default();
    let assignment = lookup::assignment(store, work.course_id(), &work.assignment_id)?.unwrap_or_default();
    let dates = dates::effective(store, &course, &assignment, submission::user_of(work.submitter.as_ref()))?;
    Ok((assignment, dates))
}

/// Returns a student's identity as the tests see it. With anonymous grading, the tests see a pseudonym, even after the
/// names have been revealed to the graders.
fn submitter(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<CheckSubmitter> {
    let is_anonymous = assignment.settings.as_ref().is_some_and(|settings| settings.anonymous_grading);
    let mut hasher = anonymous::secret_hasher(store, "lectern 2026 a student's number for tests")?;
    hasher.update(user_id.as_bytes());
    if is_anonymous {
        hasher.update(assignment.assignment_id.as_bytes());
    }
    let number = hasher.finalize().as_bytes().first_chunk().map_or(0, |bytes| u32::from_be_bytes(*bytes)) >> 1;
    let pseudonym = format!("student-{number}@example.invalid");
    if is_anonymous {
        return Ok(CheckSubmitter {
            number,
            name: format!("Student {number}"),
            email: pseudonym,
            sis_id: String::new(),
        });
    }
    let user = store.get(tables::Users, user_id)?.and_then(|record| record.user).unwrap_or_default();
    let email = if user.email.is_empty() { pseudonym } else { user.email };
    Ok(CheckSubmitter { number, name: user.name, email, sis_id: user.sis_user_id })
}

/// Returns the student's attempts before `work`, oldest first. Only the latest of them includes its test report.
fn earlier_attempts(store: &dyn Store, work: &SubmissionRecord, user_id: &UserId) -> StoreResult<Vec<EarlierAttempt>> {
    let prefix = (work.assignment_id(), user_id);
    let own = tables::Submissions.key((work.assignment_id(), user_id, work.attempt));
    let mut attempts = Vec::new();
    for (_, earlier) in
        store.records(tables::Submissions, prefix, Some(&own), Order::Descending, MAX_EARLIER_ATTEMPTS)?
    {
        let row = of_attempt(store, work.assignment_id(), user_id, earlier.attempt)?;
        let result = row.map(|row| check(store, &row.check_id)).transpose()?.flatten();
        let result = result.filter(|result| result.state() == CheckState::Checked);
        let report = match result.as_ref().filter(|_| attempts.is_empty()) {
            Some(result) => store.get(tables::CheckReports, &result.check_id)?.and_then(|it| it.report),
            None => None,
        };
        let points = result.map(|result| result.score);
        attempts.push(EarlierAttempt { submitted_at_ms: earlier.submitted_at_ms, score: points, report });
    }
    attempts.reverse();
    Ok(attempts)
}
