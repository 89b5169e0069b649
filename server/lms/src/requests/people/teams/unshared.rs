//! Finds the work that a student's team must submit again, because a submission counts only for those who were members
//! at the time.

use lectern_proto::internal::v1::{AssignmentRecord, TeamRecord};
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::{assignment, audience, dates, grade, submission, team};

/// Returns the assignments that only a part of the caller's team has submitted.
pub(super) fn of_caller(view: &View<'_>, access: &CourseAccess, set_id: &str) -> Result<Vec<v1::UnsharedWork>> {
    let Some(team) = team::team_in_set(view.store, set_id, view.actor.user_id())? else { return Ok(Vec::new()) };

    let mut all = Vec::new();
    for assignment in assignment::published_assignments(view.store, access.course.id())? {
        let uses_set = assignment.settings.as_ref().is_some_and(|settings| settings.team_set == set_id);
        if uses_set && assignment::is_visible(view.store, access, &assignment)? {
            all.extend(of_assignment(view, access, &assignment, &team)?);
        }
    }
    Ok(all)
}

fn of_assignment(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    team: &TeamRecord,
) -> Result<Option<v1::UnsharedWork>> {
    let caller = view.actor.user_id();
    let dates = dates::effective(view.store, &access.course, assignment, caller)?;
    let is_on_time = !dates.is_late(view.now_ms) && !dates.is_past_lock(view.now_ms);

    let mut has_work = false;
    let mut left_out = Vec::new();
    for member in team.member_user_ids() {
        if let Some(latest) = submission::latest(view.store, assignment.id(), member)? {
            // What a member submitted with other partners is not this team's work.
            has_work |= latest.team_id == team.team_id || latest.member_user_ids.len() <= 1;
            continue;
        }

        // Joining a team must not reveal a classmate's missed deadlines or excuses.
        let is_shown =
            if member == caller { !dates.excused } else { is_on_time && access.sees_user(view.store, member)? };
        if is_shown && needs_work(view, assignment, member)? {
            left_out.push(lookup::person(view.store, member)?);
        }
    }
    if !has_work || left_out.is_empty() {
        return Ok(None);
    }

    let allowed = assignment.settings.as_ref().map_or(0, |settings| dates.allowed_attempts(settings));
    let has_attempts = allowed == 0 || team::attempts_used(view.store, assignment.id(), caller)? < allowed;
    Ok(Some(v1::UnsharedWork {
        assignment_slug: assignment.slug.clone(),
        left_out,
        can_submit: is_on_time && has_attempts,
    }))
}

/// Returns true if the student has the assignment, and no grader has posted a score for them.
fn needs_work(view: &View<'_>, assignment: &AssignmentRecord, user_id: &UserId) -> Result<bool> {
    Ok(team::enrollment_matches(view.store, assignment.course_id(), user_id, enrollment::is_graded_student)?
        && audience::includes(view.store, assignment, user_id)?
        && grade::grade(view.store, assignment.id(), user_id)?.is_none_or(|grade| grade.automatic || !grade.posted))
}
