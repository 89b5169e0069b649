//! Queries for regrade requests: lists, counts and outcomes.

use lectern_proto::internal::v1::{RegradeRecord, RegradedMember, ThreadRecord};
use lectern_proto::v1::{self, PersonRef, RegradeState};

use super::{affected_students, assignee, is_active};
use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::records::{earn_back, grade};
use crate::requests::messages::threads;

/// The maximum number of open requests to count per course.
const MAX_COUNTED: usize = 1_000;

/// Lists a course's regrade requests, newest first. Staff get all requests that they can see, plus counts. Students get
/// the requests about their own grades.
pub fn list_regrades(view: &View<'_>, request: &v1::ListRegradesRequest) -> Result<v1::ListRegradesResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let prefix = access.course.id();

    let to_visible_proto = |thread: ThreadRecord| {
        if thread.regrade.is_none() || !threads::may_see(view, &access, &thread)? {
            return Ok(None);
        }
        threads::to_proto(view, &access, &thread).map(Some)
    };
    let pick_open = |key: &[u8], _: &[u8]| {
        let Some(record) = view.store.get(tables::Threads, tables::OpenRegrades.parts(key))? else { return Ok(None) };
        let Some(thread) = to_visible_proto(record)? else { return Ok(None) };
        let is_mine = thread.regrade.as_ref().is_some_and(|regrade| regrade.mine);
        if request.mine && !is_mine {
            return Ok(None);
        }
        Ok(Some(thread))
    };

    let (regrades, next_page_token) = if request.open_only || request.mine {
        paging::collect(view.store, tables::OpenRegrades, prefix, Order::Descending, &page, pick_open)?
    } else {
        paging::scan(view.store, (tables::Threads, prefix, Order::Descending), &page, to_visible_proto)?
    };

    let counts = if access.is_staff() { counts(view, &access)? } else { Counts::default() };
    Ok(v1::ListRegradesResponse { regrades, next_page_token, open: counts.open, mine: counts.mine })
}

/// The number of open regrade requests in a course.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Counts {
    /// Open requests that the caller can see.
    pub open: u32,
    /// Open requests that are assigned to the caller.
    pub mine: u32,
}

/// Counts a course's open regrade requests. The caller must be on the staff.
pub(crate) fn counts(view: &View<'_>, access: &CourseAccess) -> Result<Counts> {
    let requests = view.store.scan(tables::OpenRegrades, access.course.id(), MAX_COUNTED)?;

    let mut counts = Counts::default();
    for request in requests {
        if !access.oversees(view.store, request.student_user_id())? {
            continue;
        }
        counts.open += 1;

        let teammates = request.team_user_ids.iter().map(|id| UserId::new(id));
        let students = std::iter::once(request.student_user_id()).chain(teammates);
        if assignee::is_caller(view, access, request.routed_to_user_id(), students)? {
            counts.mine += 1;
        }
    }
    Ok(counts)
}

/// Converts a thread's regrade request, if any, to its API form. Students see the scores only while the grade is
/// posted, and never see the assignee.
pub(crate) fn to_proto(view: &View<'_>, access: &CourseAccess, thread: &ThreadRecord) -> Result<Option<v1::Regrade>> {
    let Some(regrade) = &thread.regrade else { return Ok(None) };
    let member = shown_member(view, access, thread, regrade);
    let grade = grade::grade(view.store, thread.assignment_id(), member.user_id())?;
    let assignment = lookup::assignment(view.store, thread.course_id(), &thread.assignment_id)?;
    let is_resolved = !is_active(regrade);

    let mut proto = v1::Regrade {
        state: RegradeState::Active.into(),
        outcome: regrade.outcome,
        criterion: regrade.criterion.clone(),
        points_possible: assignment.as_ref().map_or(0, points_possible),
        decided_by: lookup::optional_person(view.store, regrade.decided_by_user_id())?,
        team: visible_teammates(view, access, thread)?,
        ..v1::Regrade::default()
    };
    if is_resolved {
        proto.set_state(RegradeState::Resolved);
        proto.decided_at_ms = Some(regrade.decided_at_ms);
    }

    let is_posted = grade.as_ref().is_some_and(|grade| grade.posted);
    if access.is_staff() || is_posted {
        proto.score_before = Some(member.score_before);
        if is_resolved {
            proto.score_after = Some(member.score_after);
        }
        if let Some(grade) = &grade {
            proto.entered_score = Some(grade::score(grade) + grade.points_deducted);
            proto.points_deducted = grade.points_deducted;
            proto.curve_points = grade.curve_points;
            proto.is_resubmission =
                earn_back::resubmission(view.store, grade.assignment_id(), grade.user_id(), grade.attempt)?.is_some();
        }
    }

    if access.is_staff() {
        let routed_to = regrade.routed_to_user_id();
        if assignee::may_decide(view.store, access, routed_to, affected_students(thread))? {
            proto.routed_to = Some(lookup::person(view.store, routed_to)?);
        }
        proto.mine = !is_resolved && assignee::is_caller(view, access, routed_to, affected_students(thread))?;
        proto.grade_revision = grade.map_or(0, |grade| grade.revision);
    }
    Ok(Some(proto))
}

/// Returns the student whose scores the caller is shown. Late deductions can differ within a team, so each member sees
/// their own scores. The staff see the requester's.
fn shown_member(
    view: &View<'_>,
    access: &CourseAccess,
    thread: &ThreadRecord,
    regrade: &RegradeRecord,
) -> RegradedMember {
    if !access.is_staff()
        && let Some(caller) = regrade.team.iter().find(|member| member.user_id == view.actor.user_id())
    {
        return caller.clone();
    }

    RegradedMember {
        user_id: thread.author_user_id.clone(),
        score_before: regrade.score_before,
        score_after: regrade.score_after,
        raw_score_after: regrade.raw_score_after,
    }
}

/// Returns the requester's teammates who are affected by the request. Omits teammates whom the caller can't see.
fn visible_teammates(view: &View<'_>, access: &CourseAccess, thread: &ThreadRecord) -> Result<Vec<PersonRef>> {
    let mut team = Vec::new();
    for user_id in affected_students(thread).skip(1) {
        if access.sees_user(view.store, user_id)? {
            team.push(lookup::person(view.store, user_id)?);
        }
    }
    Ok(team)
}
