//! Validates and applies a change to the mark of one criterion.

use lectern_grading::points;
use lectern_proto::internal::v1::{MarkRecord, MarkingRecord, RubricRecord};
use lectern_proto::v1::{Criterion, MarkChange, Scoring};

use crate::access::prelude::*;
use crate::rules::rubrics::score;
use crate::store::phrases::names;
use crate::store::refusal::Refusal;

/// Validates one change and applies it to the marking.
pub(super) fn apply_change(
    tx: &Tx<'_, '_>,
    rubric: &RubricRecord,
    marking: &mut MarkingRecord,
    change: &MarkChange,
) -> Result<()> {
    let key = &change.criterion;
    let Some(criterion) = rubric.criteria.iter().find(|criterion| criterion.key == *key) else {
        let known: Vec<&str> = rubric.criteria.iter().map(|criterion| &*criterion.key).collect();
        return refuse(because::no_criterion_among(&key, &known.join(", ")));
    };

    let index = marking.marks.iter().position(|mark| mark.criterion == *key);
    let before = index.map(|index| &marking.marks[index]);
    let revision = before.map_or(0, |mark| mark.revision);
    if change.base_revision != revision {
        let refusal = stale_mark_refusal(&*tx.store, &criterion.title, before)?;
        return Err(refusal.with("criterion", key).with("revision", revision).into());
    }
    check_change(criterion, change)?;

    let mut mark = MarkRecord {
        criterion: key.clone(),
        levels: if change.clear || change.points.is_some() { Vec::new() } else { change.levels.clone() },
        points: change.points.unwrap_or(0),
        by_hand: change.points.is_some() && !change.clear,
        comment: change.comment.clone(),
        grader_user_id: tx.actor.user_id().into(),
        marked_at_ms: tx.now_ms(),
        revision: revision + 1,
        cleared: change.clear,
    };
    score::recalculate(criterion, &mut mark);

    // Editing only the comment doesn't make the caller the criterion's grader.
    if let Some(old) = before
        && old.comment != mark.comment
        && has_same_score(old, &mark)
    {
        mark.grader_user_id.clone_from(&old.grader_user_id);
    }

    match index {
        Some(index) => marking.marks[index] = mark,
        None => marking.marks.push(mark),
    }
    Ok(())
}

fn has_same_score(old: &MarkRecord, new: &MarkRecord) -> bool {
    old.points == new.points && old.cleared == new.cleared && old.levels == new.levels
}

/// Checks that the levels, points and comment of a change are valid for the criterion.
fn check_change(criterion: &Criterion, change: &MarkChange) -> Result<()> {
    let key = &change.criterion;
    if let Some(unknown) = change.levels.iter().find(|level| !criterion.levels.iter().any(|it| it.key == **level)) {
        return refuse(because::no_level(&key, &unknown));
    }

    let single_level = criterion.scoring() == Scoring::One;
    if single_level && change.levels.len() > 1 {
        return refuse(because::one_level(&key, &change.levels.len()));
    }
    if single_level && !change.clear && change.levels.is_empty() && change.points.is_none() {
        return refuse(because::level_or_points(&key));
    }

    if let Some(given) = change.points
        && !(0..=criterion.points).contains(&given)
    {
        let given = points::format(given);
        let max = points::format(criterion.points);
        return refuse(because::criterion_points(&key, &max, &given));
    }

    validate::body(&names::comment_on(&key), &change.comment, limits::MARK_COMMENT_BYTES)
}

/// Returns the refusal for a stale revision, naming the grader who changed the mark in the meantime.
fn stale_mark_refusal(store: &dyn Store, title: &str, mark: Option<&MarkRecord>) -> StoreResult<Refusal> {
    let Some(mark) = mark else {
        return Ok(because::criterion_without_score(&title));
    };
    if mark.grader_user_id.is_empty() {
        return Ok(because::checker_scored(&title, &points::format(mark.points)));
    }

    let grader = lookup::person(store, mark.grader_user_id())?;
    let name = &grader.name;
    let username = &grader.username;
    let refusal = if mark.cleared {
        because::rubric_score_cleared(&name, &username, &title)
    } else {
        because::rubric_score_given(&name, &username, &title, &points::format(mark.points))
    };

    let refusal = refusal.with("changed_by", grader.username);
    Ok(refusal.with("changed_at_ms", mark.marked_at_ms))
}
