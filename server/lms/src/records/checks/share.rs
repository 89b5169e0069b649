//! Reads the result of an attempt's check as a score and its total.

use lectern_proto::internal::v1::{AssignmentRecord, CheckRecord};
use lectern_proto::v1::{CheckScores, CheckState};

use crate::records::checks::{check, checker, of_attempt, total};
use crate::store::prelude::*;

/// Returns an attempt's check result as `(score, total)`, if there is a result.
pub(crate) fn of_result(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> StoreResult<Option<(i64, i64)>> {
    Ok(result(store, assignment, user_id, attempt)?.map(|result| (result.score, total::of_check(&result))))
}

/// Returns an attempt's check result as `(score, total)`, but only if the result can be used as the grade.
pub(crate) fn of_grade(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> StoreResult<Option<(i64, i64)>> {
    let Some(result) = result(store, assignment, user_id, attempt)? else { return Ok(None) };
    let version = checker::version(store, assignment.id(), result.version)?;
    let sets_grade = checker::settings(&version).scores() == CheckScores::Grade
        && !(result.total > 0 && (assignment.rubric || total::is_unknown(&result, &version)));
    Ok(sets_grade.then(|| (result.score, total::of_check(&result))))
}

fn result(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> StoreResult<Option<CheckRecord>> {
    let Some(row) = of_attempt(store, assignment.id(), user_id, attempt)? else { return Ok(None) };
    let check = check(store, &row.check_id)?;
    Ok(check.filter(|check| check.state() == CheckState::Checked && total::of_check(check) > 0))
}
