//! Grants, denies, reassigns or withdraws an active regrade request.

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, RegradeRecord, ThreadRecord, Words};
use lectern_proto::v1::{self, RegradeOutcome, ThreadState};

use super::new_score::{self, NewScore};
use super::{affected_students, assignee, granted, is_active, put_open};
use crate::access::prelude::*;
use crate::records::{assignment, grade};
use crate::requests::messages::threads;
use crate::rules::audit;
use crate::store::phrases::{audit_messages, names};

/// Grants or denies a regrade request. Only the assignee or an instructor can decide.
///
/// To grant the request, the caller must either pass a new score or have changed the grade already.
pub(crate) fn decide_regrade(
    tx: &mut Tx<'_, '_>,
    request: &v1::DecideRegradeRequest,
) -> Result<v1::DecideRegradeResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let mut thread = threads::visible_thread(&tx.view(), &access, request.number)?;
    let regrade = regrade_to_decide(&tx.view(), &access, &thread)?;
    threads::check_message(&request.body)?;
    let assignment = assignment::open(&*tx.store, &access, &thread.assignment_id)?;

    if let Some(score) = NewScore::of(request)? {
        new_score::set(tx, &access, &assignment, &thread, score, request)?;
    }

    let current_grade = grade::grade(&*tx.store, assignment.id(), thread.author_user_id())?;
    let score_after = current_grade.as_ref().map_or(regrade.score_before, grade::score);
    if request.grant && score_after == regrade.score_before {
        return refuse(because::same_score(&points::format(score_after)));
    }

    let outcome = if request.grant { RegradeOutcome::Granted } else { RegradeOutcome::Denied };
    resolve(tx, &mut thread, outcome, score_after)?;
    if request.grant {
        granted::record_raw_scores(&*tx.store, &assignment, &mut thread)?;
    }

    let score_text = points::format(score_after);
    let decision =
        if request.grant { audit_messages::granted(&score_text) } else { audit_messages::denied(&score_text) };
    audit::Entry::new(access.course.id(), "regrade.decide", &audit_subject(tx, &access, &assignment, &thread)?)
        .before(&points::format(regrade.score_before))
        .after(&decision)
        .write(tx);

    let (thread, _) = threads::add_message(tx, &access, thread, &request.body)?;
    Ok(v1::DecideRegradeResponse { thread: Some(threads::to_proto(&tx.view(), &access, &thread)?) })
}

/// Reassigns a regrade request to another staff member, or to the instructors. Only the assignee or an instructor can
/// do this.
pub(crate) fn route_regrade(
    tx: &mut Tx<'_, '_>,
    request: &v1::RouteRegradeRequest,
) -> Result<v1::RouteRegradeResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let mut thread = threads::visible_thread(&tx.view(), &access, request.number)?;
    let mut regrade = regrade_to_decide(&tx.view(), &access, &thread)?;
    let routed_to = assignee::by_name(&*tx.store, &access, &thread, &request.user)?;
    let assignment = assignment::open(&*tx.store, &access, &thread.assignment_id)?;

    audit::Entry::new(access.course.id(), "regrade.route", &audit_subject(tx, &access, &assignment, &thread)?)
        .before(&assignee::label(&*tx.store, regrade.routed_to_user_id())?)
        .after(&assignee::label(&*tx.store, UserId::new(&routed_to))?)
        .write(tx);

    regrade.routed_to_user_id = routed_to;
    thread.regrade = Some(regrade);
    thread.updated_at_ms = tx.now_ms();
    put_open(tx, &thread);
    threads::put(tx, &thread);

    Ok(v1::RouteRegradeResponse { thread: Some(threads::to_proto(&tx.view(), &access, &thread)?) })
}

/// Withdraws a regrade request when the requester resolves its thread. Refuses any other change to the thread's state.
pub(crate) fn withdraw(tx: &mut Tx<'_, '_>, thread: &mut ThreadRecord, new_state: ThreadState) -> Result<()> {
    let regrade = thread.regrade.clone().unwrap_or_default();
    if !is_active(&regrade) {
        return refuse(because::regrade_decided());
    }
    if new_state != ThreadState::Resolved || thread.author_user_id != tx.actor.user_id() {
        return refuse(because::not_yours_to_withdraw());
    }

    resolve(tx, thread, RegradeOutcome::Withdrawn, regrade.score_before)
}

/// Records the outcome of a request and resolves its thread. The caller must store the thread.
fn resolve(tx: &mut Tx<'_, '_>, thread: &mut ThreadRecord, outcome: RegradeOutcome, score_after: i64) -> Result<()> {
    let mut regrade = thread.regrade.clone().unwrap_or_default();
    for member in &mut regrade.team {
        let grade = grade::grade(&*tx.store, thread.assignment_id(), member.user_id())?;
        member.score_after = match outcome {
            RegradeOutcome::Withdrawn => member.score_before,
            _ => grade.as_ref().map_or(member.score_before, grade::score),
        };
    }

    regrade.set_outcome(outcome);
    regrade.score_after = score_after;
    regrade.decided_by_user_id = tx.actor.user_id().into();
    regrade.decided_at_ms = tx.now_ms();

    thread.regrade = Some(regrade);
    thread.set_state(ThreadState::Resolved);
    tx.delete(tables::OpenRegrades, (thread.course_id(), thread.number));
    Ok(())
}

/// Returns the thread's regrade request. Refuses unless it is active, and the caller is its assignee or an instructor.
fn regrade_to_decide(view: &View<'_>, access: &CourseAccess, thread: &ThreadRecord) -> Result<RegradeRecord> {
    let Some(regrade) = &thread.regrade else {
        return refuse(because::not_a_regrade(&access.course.slug, &thread.number));
    };
    if !is_active(regrade) {
        return refuse(because::regrade_already(&outcome_label(regrade.outcome())));
    }

    if !assignee::is_caller(view, access, regrade.routed_to_user_id(), affected_students(thread))? {
        access.require_instructor()?;
    }
    Ok(regrade.clone())
}

fn audit_subject(
    tx: &Tx<'_, '_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    thread: &ThreadRecord,
) -> Result<String> {
    let username = lookup::person(&*tx.store, thread.author_user_id())?.username;
    Ok(format!("{}/{} {username}", access.course.slug, assignment.slug))
}

fn outcome_label(outcome: RegradeOutcome) -> Words {
    match outcome {
        RegradeOutcome::Granted => names::state_granted(),
        RegradeOutcome::Denied => names::state_denied(),
        RegradeOutcome::Withdrawn => names::state_withdrawn(),
        RegradeOutcome::Unspecified => names::state_active(),
    }
}
