//! Dates for team assignments. If one member gets later dates or extra attempts, the whole team gets them.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord};
use lectern_proto::v1::{OverriddenDate, OverrideSettings};

use crate::records::dates::{self, EffectiveDates};
use crate::records::extension;
use crate::records::team::{self, member_ids, team_for_assignment};
use crate::store::prelude::*;

/// A student's dates with and without their team members' extensions.
///
/// The team's dates only apply to work submitted with that team. Joining a team later doesn't make a student's earlier
/// work less late.
pub(crate) struct Dates {
    team_id: String,
    of_team: EffectiveDates,
    own: EffectiveDates,
}

impl Dates {
    pub(crate) fn of(
        store: &dyn Store,
        course: &CourseRecord,
        assignment: &AssignmentRecord,
        user_id: &UserId,
    ) -> StoreResult<Self> {
        let of_team = dates::effective(store, course, assignment, user_id)?;
        let Some(team) = team_for_assignment(store, assignment.id(), user_id)? else {
            return Ok(Self { team_id: String::new(), of_team, own: of_team });
        };
        Ok(Self { team_id: team.team_id, of_team, own: own_dates(store, course, assignment, user_id)? })
    }

    /// Returns the dates for work submitted by the given team. `team_id` is empty for individual work.
    pub(crate) fn for_submission(&self, team_id: &str) -> &EffectiveDates {
        if team_id == self.team_id { &self.of_team } else { &self.own }
    }

    /// Returns the dates for work that `author_ids` made as the given team. Their extensions move the due date, even if
    /// the team has changed since.
    pub(crate) fn for_authors(
        &self,
        store: &dyn Store,
        course: &CourseRecord,
        assignment: &AssignmentRecord,
        team_id: &str,
        author_ids: &[String],
    ) -> StoreResult<EffectiveDates> {
        if assignment.overrides == 0 {
            return Ok(*self.for_submission(team_id));
        }
        let mut dates = self.own;
        for author_id in author_ids {
            let theirs = own_dates(store, course, assignment, UserId::new(author_id))?;
            dates.due_at_ms = dates.due_at_ms.zip(theirs.due_at_ms).map(|(one, other)| one.max(other));
        }
        Ok(dates)
    }
}

/// Returns a student's dates without the extensions of their teammates.
fn own_dates(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> StoreResult<EffectiveDates> {
    dates::with_override(store, course, assignment, &extension::of_student(store, assignment, user_id)?)
}

/// Returns the `member_ids` for whom work that `sender_id` submits at `at_ms` counts.
///
/// It leaves out members who already have work without the sender, and became the sender's teammates only after their
/// own due date. A new partner's late submission would otherwise replace that work and its grade.
pub(crate) fn without_finished(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    sender_id: &UserId,
    member_ids: Vec<UserIdBuf>,
    at_ms: i64,
) -> StoreResult<Vec<UserIdBuf>> {
    if member_ids.len() < 2 {
        return Ok(member_ids);
    }
    let mut kept = Vec::new();
    for user_id in member_ids {
        let dates = own_dates(store, course, assignment, &user_id)?;
        let together_ms = teammates_since_ms(store, assignment, &user_id, sender_id)?;
        let is_finished = user_id != sender_id
            && together_ms.is_some_and(|together_ms| dates.is_late(together_ms.min(at_ms)))
            && team::has_work_without(store, assignment.id(), &user_id, sender_id)?;
        kept.extend((!is_finished).then_some(user_id));
    }
    Ok(kept)
}

/// Returns when two members of a team became teammates, or `None` if both joined before release 0.4.
fn teammates_since_ms(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    other_id: &UserId,
) -> StoreResult<Option<i64>> {
    let joined_at_ms = |user_id: &UserId| -> StoreResult<Option<i64>> {
        let joins = team_for_assignment(store, assignment.id(), user_id)?.unwrap_or_default().joins;
        Ok(joins.iter().find(|join| join.user_id == user_id).map(|join| join.at_ms))
    };
    Ok(joined_at_ms(user_id)?.max(joined_at_ms(other_id)?))
}

/// Merges a student's extension with the extensions of the members who became their teammates by their own due date.
/// The student may have relied on these, but was already overdue when the others came.
pub(crate) fn relied_on(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> StoreResult<OverrideSettings> {
    let dates = own_dates(store, course, assignment, user_id)?;
    let mut in_time = Vec::new();
    for other in member_ids(store, assignment.id(), user_id)? {
        if !teammates_since_ms(store, assignment, user_id, &other)?.is_some_and(|since_ms| dates.is_late(since_ms)) {
            in_time.push(other);
        }
    }
    merge_members(store, assignment, user_id, extension::of_student(store, assignment, user_id)?, in_time)
}

/// Merges a student's extension with their team members' extensions, taking the most generous dates and the most extra
/// attempts. Excusing a student doesn't excuse the rest of the team.
pub(crate) fn most_generous(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    own: OverrideSettings,
) -> StoreResult<OverrideSettings> {
    merge_members(store, assignment, user_id, own, member_ids(store, assignment.id(), user_id)?)
}

fn merge_members(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    own: OverrideSettings,
    member_ids: impl IntoIterator<Item = UserIdBuf>,
) -> StoreResult<OverrideSettings> {
    let mut merged = own;
    let settings = assignment.settings.clone().unwrap_or_default();
    for other in member_ids.into_iter().filter(|other| other != user_id) {
        let theirs = extension::of_student(store, assignment, &other)?;
        merged = OverrideSettings {
            // An unset opening date counts as the earliest, and an unset due or closing date as the latest.
            unlock: earlier(merged.unlock, theirs.unlock, settings.unlock_at_ms),
            due: later(merged.due, theirs.due, settings.due_at_ms),
            lock: later(merged.lock, theirs.lock, settings.lock_at_ms),
            extra_attempts: merged.extra_attempts.max(theirs.extra_attempts),
            ..merged
        };
    }
    Ok(merged)
}

fn later(
    one: Option<OverriddenDate>,
    other: Option<OverriddenDate>,
    default_ms: Option<i64>,
) -> Option<OverriddenDate> {
    let at = |date: Option<OverriddenDate>| date.map_or(default_ms, |date| date.at_ms).unwrap_or(i64::MAX);
    if at(other) > at(one) { other.or(Some(OverriddenDate { at_ms: default_ms })) } else { one }
}

fn earlier(
    one: Option<OverriddenDate>,
    other: Option<OverriddenDate>,
    default_ms: Option<i64>,
) -> Option<OverriddenDate> {
    let at = |date: Option<OverriddenDate>| date.map_or(default_ms, |date| date.at_ms).unwrap_or(i64::MIN);
    if at(other) < at(one) { other.or(Some(OverriddenDate { at_ms: default_ms })) } else { one }
}
