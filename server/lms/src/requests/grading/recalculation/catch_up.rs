//! Finishes a course's running recalculations before a command that builds on their result.
//!
//! Otherwise the result would depend on how far the batches had got. Posting would freeze the grades that they had not
//! reached, a curve would use a mean of old and new scores, and one change of rules would get the consent of another.
//! Points that were typed for an edited rubric would be scaled as if they were for the old one.

use lectern_proto::internal::v1::ScheduleRecord;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::schedule_record::What;

use crate::access::prelude::*;
use crate::records::recalculation;
use crate::requests::quizzes::regrade;
use crate::rules::checks::{outcome, walk};
use crate::rules::rubrics::rescoring;
use crate::rules::settle;
use crate::rules::settle::batches::{self, Consent};
use crate::rules::{deadline_sweep, preview};
use crate::store::refusal::Failure;

/// The most work that one command takes over, in the units of scheduled jobs. It is about 1,000 grades, because
/// submissions wait meanwhile. What remains goes on in batches, and freezes a grade when in doubt.
const MAX_WORK: usize = 40_000;
/// The least work that one job counts as.
const MIN_JOB_WORK: usize = 200;

/// What the caller is about to do.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Purpose {
    GiveScore,
    Other,
}

/// Runs the pending jobs that `body` builds on.
pub(crate) fn before_command(tx: &mut Tx<'_, '_>, body: &Body) -> Result<()> {
    let course = match body {
        Body::ChangeGrades(request) => &request.course,
        Body::DecideRegrade(request) => &request.course,
        Body::GiveFeedback(request) => &request.course,
        Body::GiveUnits(request) => &request.course,
        Body::ImportRoster(request) => &request.course,
        Body::ImportTeams(request) => &request.course,
        Body::PostGrades(request) => &request.course,
        Body::PostponeDates(request) => &request.course,
        Body::RecalculateGrades(request) => &request.course,
        Body::RegradeItem(request) => &request.course,
        Body::SetChecker(request) => &request.course,
        Body::SetGrade(request) => &request.course,
        Body::SetMarks(request) => &request.course,
        Body::SetOverride(request) => &request.course,
        Body::SetQuiz(request) => &request.course,
        Body::SetRubric(request) => &request.course,
        Body::SetTeam(request) => &request.course,
        Body::UpdateAssignment(request) => &request.course,
        Body::UpdateAssignmentGroup(request) => &request.course,
        Body::UpdateCourse(request) => &request.course,
        Body::UpdateEnrollment(request) => &request.course,
        Body::UpdateGradingPolicy(request) => &request.course,
        _ => return Ok(()),
    };
    let purpose = match body {
        Body::DecideRegrade(_) | Body::GiveFeedback(_) | Body::SetGrade(_) | Body::SetMarks(_) => Purpose::GiveScore,
        _ => Purpose::Other,
    };

    run_jobs(tx, course, purpose)
}

/// Runs the pending jobs between two steps of one command.
pub(crate) fn before_next_step(tx: &mut Tx<'_, '_>, course: &str) -> Result<()> {
    run_jobs(tx, course, Purpose::Other)
}

/// Runs a preview on the state that its command would start from.
pub(crate) fn before_preview<T>(
    view: &View<'_>,
    course: &str,
    query: impl FnOnce(&View<'_>) -> Result<T>,
) -> Result<T> {
    preview::run(view, |tx| {
        run_jobs(tx, course, Purpose::Other)?;
        query(&View { store: &*tx.store, ..*view })
    })
}

/// Runs the course's pending jobs, up to [`MAX_WORK`].
fn run_jobs(tx: &mut Tx<'_, '_>, course: &str, purpose: Purpose) -> Result<()> {
    let access = match tx.course(course, Role::Staff) {
        Ok(access) => access,
        // The command's handler decides whether to refuse.
        Err(Failure::Refused(_)) => return Ok(()),
        Err(failure) => return Err(failure),
    };
    // For a teaching assistant who is limited to some sections, the jobs run only before a score.
    if access.is_limited() && purpose != Purpose::GiveScore {
        return Ok(());
    }

    let mut work = 0;
    while work < MAX_WORK {
        let next = recalculation::next_job(&*tx.store, access.course.id(), tx.now_ms(), Order::Ascending)?;
        let Some((key, job)) = next else { break };

        tx.delete_row(tables::Schedule, key);
        work += run_job(tx, job)?.max(MIN_JOB_WORK);
        // Start what the job has queued now, or it would get the consent of the command.
        batches::start(tx, Consent::Withheld)?;
    }

    if work > 0 {
        settle::backdate_freezes(tx)?;
    }
    Ok(())
}

/// Runs one batch of a job. Returns the work done, in the units of [`MAX_WORK`].
fn run_job(tx: &mut Tx<'_, '_>, job: ScheduleRecord) -> Result<usize> {
    Ok(match job.what {
        Some(What::Recalculation(job)) => batches::run(tx, job)?,
        Some(What::Recheck(job)) => deadline_sweep::run(tx, tx.now_ms(), &job)? * batches::WEIGHT,
        Some(What::Regrade(job)) => regrade::run(tx, &job)? * batches::WEIGHT,
        Some(What::Rescore(job)) => rescoring::run(tx, &job)? * batches::WEIGHT,
        Some(What::CheckWalk(job)) => walk::run_batch(tx, &job)?,
        Some(What::CheckOutcome(job)) => outcome::run_batch(tx, &job)?,
        _ => 0,
    })
}
