//! Copies a team's submissions to each of its members.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{AssignmentRecord, SubmissionRecord, TeamRecord};
use lectern_proto::v1::Counted;

use crate::access::prelude::*;
use crate::records::team::{self, member_ids, set_of, team_for_assignment};
use crate::records::{effective_attempt, git_history, submission, team_dates};
use crate::rules::resubmissions::Arrival;
use crate::rules::{new_attempt, stored_files};

/// Adds a submission as the next attempt of the submitter and all their teammates.
///
/// Returns the submitter's copy, and which of their attempts now counts.
pub(crate) fn submit(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    submission: SubmissionRecord,
) -> Result<(SubmissionRecord, Counted)> {
    let submitter_id = submission::user_of(submission.submitter.as_ref());
    // The staff can date work back to a time when the teams were different.
    let at_ms = if submission.by_staff.is_some() { tx.now_ms() } else { submission.submitted_at_ms };
    let (team_id, member_user_ids) = start_team_of(tx, assignment, submitter_id, at_ms)?;
    submit_for_recorded_team(tx, assignment, SubmissionRecord { team_id, member_user_ids, ..submission })
}

/// Adds a submission for the team members recorded in it, even if the team has changed since.
pub(crate) fn submit_for_recorded_team(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    submission: SubmissionRecord,
) -> Result<(SubmissionRecord, Counted)> {
    let (id, submitter_id) = (assignment.id(), submission::user_of(submission.submitter.as_ref()).to_owned());
    let resubmitted = Arrival::of(tx, assignment, &submission)?;
    if submission.team_id.is_empty() {
        return add_copy(tx, assignment, submission, resubmitted);
    }
    let mut members = BTreeSet::from([submitter_id.clone()]);
    for user_id in submission.member_user_ids() {
        if let Some(arrival) = resubmitted
            && !arrival.includes(&*tx.store, assignment, user_id)?
        {
            continue;
        }
        if team::enrollment_matches(&*tx.store, assignment.course_id(), user_id, enrollment::is_current_student)? {
            members.insert(user_id.to_owned());
        }
    }
    stored_files::share(tx, &submission.file_ids, &members)?;
    stored_files::share(tx, git_history::own_pack(submission.git.as_ref()), &members)?;
    let mut recorded_and_current_members = member_ids(&*tx.store, id, &submitter_id)?;
    recorded_and_current_members.extend(members.iter().cloned());
    let shared = SubmissionRecord {
        attempt: team::max_attempts_used(&*tx.store, id, &recorded_and_current_members)? + 1,
        member_user_ids: members.iter().map(UserIdBuf::to_string).collect(),
        ..submission
    };
    let mut submitter_result = None;
    for user_id in &members {
        let mut copy = SubmissionRecord { submitter: Some(submission::by_user(user_id)), ..shared.clone() };
        if *user_id != submitter_id {
            // Only the submitter's copy stores the text and comment.
            (copy.text, copy.comment, copy.words_of_user_id) = (String::new(), String::new(), submitter_id.to_string());
            team::remove_reason(&mut copy);
        }
        let added = add_copy(tx, assignment, copy, resubmitted)?;
        if *user_id == submitter_id {
            submitter_result = Some(added);
        }
    }
    Ok(submitter_result.expect("the submitter is a member"))
}

/// Stores one student's copy of a submission as their next attempt.
fn add_copy(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    mut copy: SubmissionRecord,
    resubmitted: Option<Arrival>,
) -> Result<(SubmissionRecord, Counted)> {
    if let Some(arrival) = resubmitted {
        copy = arrival.accept(tx, assignment, copy)?;
    }

    let before = effective_attempt::of(&*tx.store, assignment.id(), submission::user_of(copy.submitter.as_ref()))?;
    new_attempt::add_attempt(tx, assignment, &before, copy)
}

/// Marks the student's team as having started work. Returns its id, and the members who share work sent at `at_ms`.
///
/// Both are empty if the student works alone.
pub(crate) fn start_team_of(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    at_ms: i64,
) -> StoreResult<(String, Vec<String>)> {
    let Some(team) = team_for_assignment(&*tx.store, assignment.id(), user_id)? else {
        return Ok((String::new(), Vec::new()));
    };
    mark_started(tx, assignment.id(), &team, false)?;
    let course = tx.store.get(tables::Courses, assignment.course_id())?.unwrap_or_default();
    let members = team.member_user_ids().map(UserId::to_owned).collect();
    let members = team_dates::without_finished(&*tx.store, &course, assignment, user_id, members, at_ms)?;
    Ok((team.team_id, members.into_iter().map(String::from).collect()))
}

/// Marks a team as having started work. After that, students can't leave the team on their own. They can still join it
/// while `only_drafts` holds.
pub(crate) fn mark_started(
    tx: &mut Tx<'_, '_>,
    assignment_id: &AssignmentId,
    team: &TeamRecord,
    only_drafts: bool,
) -> StoreResult<()> {
    if (!team.began || (team.only_drafts && !only_drafts))
        && let Some(set_id) = set_of(&*tx.store, assignment_id)?
    {
        tx.put(tables::Teams, (&set_id, &team.team_id), &TeamRecord { began: true, only_drafts, ..team.clone() });
    }
    Ok(())
}
