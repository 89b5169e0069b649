//! Teams: their members, and the submissions and grades that the members share.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{
    AssignmentRecord, CourseRecord, EnrollmentRecord, GradeRecord, SubmissionRecord, TeamRecord, TeamSetRecord,
};
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::{absence, anonymous, effective_attempt, grade, submission};
use crate::store::phrases::{Value, names};

/// Returns a course's team sets, oldest first.
pub(crate) fn sets(store: &dyn Store, course_id: &CourseId) -> StoreResult<Vec<TeamSetRecord>> {
    let limit = limits::TEAM_SETS;
    store.scan(tables::TeamSets, course_id, limit)
}

/// Looks up a team set by name or id.
pub(crate) fn find_set(store: &dyn Store, course: &CourseRecord, name: &str) -> Result<TeamSetRecord> {
    let sets = sets(store, course.id())?;
    let names: Vec<String> = sets.iter().map(|set| set.name.clone()).collect();
    sets.into_iter().find(|set| set.name == name || set.set_id == name).ok_or_else(|| {
        let known = if names.is_empty() { names::none_yet() } else { names.join(", ").to_words() };
        because::no_team_set(&name, &course.slug, &known).into()
    })
}

/// Resolves a team set's name or id to its id. An empty name means no team set, and returns an empty id.
pub(crate) fn set_id(store: &dyn Store, course: &CourseRecord, name: &str) -> Result<String> {
    if name.is_empty() { Ok(String::new()) } else { Ok(find_set(store, course, name)?.set_id) }
}

/// Returns the id of an assignment's team set, or `None` if it isn't a team assignment.
pub(crate) fn set_of(store: &dyn Store, assignment_id: &AssignmentId) -> StoreResult<Option<String>> {
    let set_id = store.get_raw(tables::TeamAssignments, assignment_id)?;
    Ok(set_id.map(|id| String::from_utf8_lossy(&id).into_owned()))
}

pub(crate) fn team(store: &dyn Store, set_id: &str, team_id: &str) -> StoreResult<Option<TeamRecord>> {
    store.get(tables::Teams, (set_id, team_id))
}

pub(crate) fn team_in_set(store: &dyn Store, set_id: &str, user_id: &UserId) -> StoreResult<Option<TeamRecord>> {
    match store.get_raw(tables::TeamsByMember, (set_id, user_id))? {
        Some(team_id) => team(store, set_id, &String::from_utf8_lossy(&team_id)),
        None => Ok(None),
    }
}

/// Returns a student's team for an assignment, if they have one.
pub(crate) fn team_for_assignment(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    user_id: &UserId,
) -> StoreResult<Option<TeamRecord>> {
    match set_of(store, assignment_id)? {
        Some(set_id) => team_in_set(store, &set_id, user_id),
        None => Ok(None),
    }
}

/// Returns the ids of a student's team members for an assignment, including the student. Without a team, returns only
/// the student.
pub(crate) fn member_ids(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    user_id: &UserId,
) -> StoreResult<BTreeSet<UserIdBuf>> {
    let mut members: BTreeSet<UserIdBuf> = match team_for_assignment(store, assignment_id, user_id)? {
        Some(team) => team.member_user_ids().map(UserId::to_owned).collect(),
        None => BTreeSet::new(),
    };
    members.insert(user_id.to_owned());
    Ok(members)
}

/// Returns the id that a student's draft is stored under: the team id, or the user id if they have no team.
pub(crate) fn draft_owner(store: &dyn Store, assignment_id: &AssignmentId, user_id: &UserId) -> StoreResult<UserIdBuf> {
    Ok(team_for_assignment(store, assignment_id, user_id)?
        .map_or_else(|| user_id.to_owned(), |team| UserIdBuf::new(team.team_id)))
}

/// Converts a team to its API message, listing only the members that the caller may see.
pub(crate) fn to_proto(store: &dyn Store, access: &CourseAccess, team: &TeamRecord) -> StoreResult<v1::Team> {
    let mut members = Vec::with_capacity(team.member_user_ids.len());
    for user_id in team.member_user_ids() {
        if access.sees_user(store, user_id)? {
            members.push(lookup::person(store, user_id)?);
        }
    }
    Ok(v1::Team { team_id: team.team_id.clone(), name: team.name.clone(), members, revision: team.revision })
}

/// Returns a student's team for an assignment, listing only the members that the caller may see.
pub(crate) fn visible_team(
    store: &dyn Store,
    access: &CourseAccess,
    assignment_id: &AssignmentId,
    user_id: &UserId,
) -> StoreResult<Option<v1::Team>> {
    team_for_assignment(store, assignment_id, user_id)?.map(|team| to_proto(store, access, &team)).transpose()
}

/// Returns a team set's name, or an empty string if there is no such set.
pub(crate) fn set_name(store: &dyn Store, course_id: &CourseId, set_id: &str) -> StoreResult<String> {
    if set_id.is_empty() {
        return Ok(String::new());
    }
    let set = store.get(tables::TeamSets, (course_id, set_id))?;
    Ok(set.unwrap_or_default().name)
}

/// Refuses to change an assignment's team set once the assignment has submissions or drafts.
pub(crate) fn check_set(store: &dyn Store, before: &AssignmentRecord, set_id: &str, has_work: bool) -> Result<()> {
    let old = before.settings.as_ref().map_or("", |settings| &settings.team_set);
    if old == set_id {
        return Ok(());
    }
    let drafts = store.prefix(tables::Drafts, before.id(), None, Order::Ascending, 1)?;
    if !has_work && drafts.is_empty() {
        return Ok(());
    }
    refuse(because::teams_are_fixed(&before.slug))
}

/// Returns whether the user has an enrolment in the course that satisfies `predicate`.
pub(crate) fn enrollment_matches(
    store: &dyn Store,
    course_id: &CourseId,
    user_id: &UserId,
    predicate: impl Fn(&EnrollmentRecord) -> bool,
) -> StoreResult<bool> {
    Ok(enrollment::find(store, course_id, user_id)?.is_some_and(|enrollment| predicate(&enrollment)))
}

/// Returns how many attempts a student's team has used. This is the highest number that any one member has used, so
/// adding a member gives the team no extra attempts.
pub(crate) fn attempts_used(store: &dyn Store, assignment_id: &AssignmentId, user_id: &UserId) -> StoreResult<u32> {
    max_attempts_used(store, assignment_id, &member_ids(store, assignment_id, user_id)?)
}

pub(crate) fn max_attempts_used(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    members: &BTreeSet<UserIdBuf>,
) -> StoreResult<u32> {
    let mut max = 0;
    for member in members {
        max = max.max(submission::attempts_used(store, assignment_id, member)?);
    }
    Ok(max)
}

/// Fills in a team submission's text and comment, which are stored in only one member's record.
pub(crate) fn with_text(store: &dyn Store, mut record: SubmissionRecord) -> StoreResult<SubmissionRecord> {
    if record.words_of_user_id.is_empty() {
        return Ok(record);
    }
    remove_reason(&mut record);
    let key = (record.assignment_id(), record.words_of_user_id(), record.attempt);
    let written: SubmissionRecord = store.get(tables::Submissions, key)?.unwrap_or_default();
    Ok(SubmissionRecord { text: written.text, comment: written.comment, ..record })
}

/// Removes the reason why staff made a submission, which is private to one student and the staff. Returns true if there
/// was one.
pub(crate) fn remove_reason(record: &mut SubmissionRecord) -> bool {
    let Some(by_staff) = &mut record.by_staff else { return false };
    !std::mem::take(&mut by_staff.reason).is_empty()
}

/// Returns the team that made a submission, with the members it had at the time. Lists only the members that the caller
/// may see.
pub(crate) fn of_submission(
    store: &dyn Store,
    access: &CourseAccess,
    record: &SubmissionRecord,
) -> StoreResult<Option<v1::Team>> {
    if record.team_id.is_empty() {
        return Ok(None);
    }
    let Some(set_id) = set_of(store, record.assignment_id())? else { return Ok(None) };
    let name = team(store, &set_id, &record.team_id)?.unwrap_or_default().name;
    let team_at_submission = TeamRecord {
        team_id: record.team_id.clone(),
        name,
        member_user_ids: record.member_user_ids.clone(),
        ..TeamRecord::default()
    };
    to_proto(store, access, &team_at_submission).map(Some)
}

/// Returns the other students who share the given attempt with this student. For attempt 0, returns the other
/// members who have submitted nothing, of the team that was graded or else of the current team.
pub(crate) fn co_submitters(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    user_id: &UserId,
    attempt: u32,
) -> StoreResult<Vec<UserIdBuf>> {
    if set_of(store, assignment_id)?.is_none() {
        return Ok(Vec::new());
    }
    let mut others = Vec::new();
    if attempt == 0 {
        for other in graded_team(store, assignment_id, user_id)?.into_iter().filter(|other| other != user_id) {
            if submission::attempts_used(store, assignment_id, &other)? == 0
                && graded_team(store, assignment_id, &other)?.iter().any(|member| member == user_id)
            {
                others.push(other);
            }
        }
        return Ok(others);
    }
    let read = |user_id: &UserId| store.get(tables::Submissions, (assignment_id, user_id, attempt));
    let own: SubmissionRecord = read(user_id)?.unwrap_or_default();
    for other in own.member_user_ids().filter(|other| *other != user_id) {
        let theirs: SubmissionRecord = read(other)?.unwrap_or_default();
        if theirs.submission_id == own.submission_id {
            others.push(other.to_owned());
        }
    }
    Ok(others)
}

/// Returns the team that a student's work without a submission belongs to. Once it has a grade or a rubric score, new
/// teams don't change it.
fn graded_team(store: &dyn Store, assignment_id: &AssignmentId, user_id: &UserId) -> StoreResult<Vec<UserIdBuf>> {
    match stored_team(store, assignment_id, user_id)? {
        Some(members) => Ok(members.into_iter().map(UserIdBuf::new).collect()),
        None => Ok(member_ids(store, assignment_id, user_id)?.into_iter().collect()),
    }
}

fn stored_team(store: &dyn Store, assignment_id: &AssignmentId, user_id: &UserId) -> StoreResult<Option<Vec<String>>> {
    let mut members = store.get(tables::Grades, (assignment_id, user_id))?.unwrap_or_default().member_user_ids;
    if members.is_empty() {
        let marking = store.get(tables::Markings, (assignment_id, user_id, 0))?;
        members = marking.unwrap_or_default().member_user_ids;
    }
    Ok((!members.is_empty()).then_some(members))
}

/// Returns true if a student has work that `other_id` had no part in: the submission that counts, or else work that was
/// scored without a submission.
pub(crate) fn has_work_without(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    user_id: &UserId,
    other_id: &UserId,
) -> StoreResult<bool> {
    let authors = match effective_attempt::of(store, assignment_id, user_id)?.submission {
        Some(submission) => Some(submission.member_user_ids),
        None => stored_team(store, assignment_id, user_id)?,
    };
    Ok(authors.is_some_and(|authors| authors.iter().all(|author| author != other_id)))
}

/// Returns the members to store with a person's grade or rubric scores for this attempt. A submission names its members
/// itself.
pub(crate) fn members_for_grade(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    user_id: &UserId,
    attempt: u32,
) -> StoreResult<Vec<String>> {
    if attempt > 0 || set_of(store, assignment_id)?.is_none() {
        return Ok(Vec::new());
    }
    Ok(graded_team(store, assignment_id, user_id)?.into_iter().map(String::from).collect())
}

/// Returns the members of all teams that this student has submitted the assignment with.
pub(crate) fn co_authors(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    user_id: &UserId,
) -> StoreResult<BTreeSet<UserIdBuf>> {
    if set_of(store, assignment_id)?.is_none() {
        return Ok(BTreeSet::new());
    }
    let prefix = (assignment_id, user_id);
    let attempts = store.records(tables::Submissions, prefix, None, Order::Descending, limits::ATTEMPTS_SCANNED)?;
    Ok(attempts.into_iter().flat_map(|(_, attempt)| attempt.member_user_ids).map(UserIdBuf::new).collect())
}

/// Returns the other team members who get the same grade when this student's attempt is graded.
///
/// A member is included if all of these hold:
/// - They have no individual grade.
/// - If they have left the course, they took part in the attempt, already have its grade, or left after the due date.
/// - Their current grade is for this attempt, this attempt counts for them, or the same submission counts for both.
pub(crate) fn graded_with(
    store: &dyn Store,

    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> Result<Vec<UserIdBuf>> {
    let (assignment_id, mut members) = (assignment.id(), Vec::new());
    for other in co_submitters(store, assignment_id, user_id, attempt)? {
        let theirs = grade::grade(store, assignment_id, &other)?;
        let has_own = theirs.as_ref().is_some_and(|grade| grade.own);
        let is_for_attempt = theirs.is_some_and(|grade| grade.attempt == attempt);
        let graded = attempt > 0
            || is_for_attempt
            || absence::left_after_due(store, assignment, &other)?
            || enrollment_matches(store, assignment.course_id(), &other, enrollment::is_graded_student)?;
        let counts_for_them = attempt > 0 && effective_attempt::attempt(store, assignment_id, &other)? == attempt;
        if !has_own
            && graded
            && (is_for_attempt || counts_for_them || same_submission_counts(store, assignment_id, user_id, &other)?)
        {
            members.push(other);
        }
    }
    Ok(members)
}

/// Returns true if the same submission counts for both students, who once submitted together. This stops being true if
/// one student leaves the team and either of them submits again.
pub(crate) fn same_submission_counts(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    user_id: &UserId,
    other_id: &UserId,
) -> StoreResult<bool> {
    let counts = |user_id: &UserId| -> StoreResult<Option<String>> {
        Ok(effective_attempt::of(store, assignment_id, user_id)?.submission.map(|submission| submission.submission_id))
    };
    Ok(counts(user_id)? == counts(other_id)?)
}

/// Returns the other team members' grades for the same submission as `grade`. Individual grades aren't shared, so they
/// are left out.
pub(crate) fn shared_grades(store: &dyn Store, grade: &GradeRecord) -> Result<Vec<GradeRecord>> {
    let mut grades = Vec::new();
    if grade.own {
        return Ok(grades);
    }
    for other in co_submitters(store, grade.assignment_id(), grade.user_id(), grade.attempt)? {
        let theirs = grade::grade(store, grade.assignment_id(), &other)?;
        grades.extend(theirs.filter(|theirs| !theirs.own && theirs.attempt == grade.attempt));
    }
    Ok(grades)
}

/// Returns whether another team member represents this student in the grading queue. A team is listed once, under the
/// first member that the grader can see.
pub(crate) fn is_represented_by_teammate(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> StoreResult<bool> {
    let assignment_id = assignment.id();
    if set_of(view.store, assignment_id)?.is_none() {
        return Ok(false);
    }
    let attempt = effective_attempt::attempt(view.store, assignment_id, user_id)?;
    for other in co_submitters(view.store, assignment_id, user_id, attempt)? {
        // Students who left the course aren't in the queue, so they can't represent their team.
        let enrollment = enrollment::find(view.store, assignment.course_id(), &other)?;
        let is_listed = enrollment.is_some_and(|it| enrollment::is_graded_student(&it) && access.sees(&it));
        let needs_grading = view.store.contains(tables::NeedsGrading, (assignment_id, &other))?;
        if is_listed
            && needs_grading
            && anonymous::comes_before(view.store, assignment, &other, user_id)?
            && effective_attempt::attempt(view.store, assignment_id, &other)? == attempt
        {
            return Ok(true);
        }
    }
    Ok(false)
}
