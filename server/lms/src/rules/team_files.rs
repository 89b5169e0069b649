//! Decides whether a score from a file is a team's grade or an individual one.
//!
//! A file has a row for each member, and can't say which it means. Its score is individual while a teammate has another
//! score for the same work. It therefore doesn't matter whether the rows arrive in one file or in several.

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord};

use crate::access::prelude::*;
use crate::records::origin::Origin;
use crate::records::{curves, former_students, grade, team};
use crate::rules::rubrics::marking;
use crate::rules::settle::{self, Cause};

/// Returns true if this rule applies to a file's score that replaces `before`. A grade that a person made individual
/// stays so.
pub(crate) fn follows_team(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    before: Option<&GradeRecord>,
) -> StoreResult<bool> {
    Ok(applies(store, assignment)? && before.is_none_or(|it| it.from_file || !it.own))
}

fn applies(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<bool> {
    Ok(team::set_of(store, assignment.id())?.is_some())
}

/// Applies the rule to a student's team, after a file or an undo has changed or removed the student's score. Members
/// for whom `is_restored` holds stay as the undo left them.
pub(crate) fn regroup(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    is_restored: impl Fn(&UserId) -> bool,
) -> Result<()> {
    if !applies(&*tx.store, assignment)? {
        return Ok(());
    }
    let assignment_id = assignment.id();
    let mut members = team::co_authors(&*tx.store, assignment_id, user_id)?;
    members.extend(team::co_submitters(&*tx.store, assignment_id, user_id, 0)?);
    members.insert(user_id.into());
    members.retain(|member| !is_restored(member));
    for member in members {
        let Some(before) = grade::grade(&*tx.store, assignment_id, &member)?.filter(|it| it.from_file) else {
            continue;
        };
        let own = differs_from_team(&*tx.store, &before)?;
        if before.own && !own {
            marking::rejoin_team(tx, assignment, &member, before.attempt)?;
        }
        if own != before.own {
            settle::put_grade(tx, assignment, Some(&before), &GradeRecord { own, ..before.clone() }, Cause::Details)?;
        }
    }
    Ok(())
}

fn differs_from_team(store: &dyn Store, given: &GradeRecord) -> Result<bool> {
    for other in team::co_submitters(store, given.assignment_id(), given.user_id(), given.attempt)? {
        if let Some(theirs) = grade::grade(store, given.assignment_id(), &other)?
            && (theirs.from_file || !theirs.own)
            && Origin::of(&theirs) != Origin::Missing
            && theirs.attempt == given.attempt
            && !has_same_score(&theirs, given)
            && !former_students::is_former(store, given.course_id(), &other)?
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns true if two members have the same score. A factor adds less for the member with the higher late penalty, so
/// curved scores are compared without their curves too.
fn has_same_score(one: &GradeRecord, other: &GradeRecord) -> bool {
    if one.entered_score == other.entered_score {
        return true;
    }

    let are_curved = one.skipped_curve_ids.is_empty() && other.skipped_curve_ids.is_empty();
    are_curved && curves::shown_raw_score(one) == curves::shown_raw_score(other)
}
