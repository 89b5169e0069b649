//! Chooses the total (the maximum score) for each checker version and each check result.

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, CheckRecord, CheckerVersionRecord};
use lectern_proto::v1::{CheckScores, SetCheckerRequest, TotalSource};

use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::records::checks::{checker, total};
use crate::rules::checks::storage;

/// The total of a checker version, and where it comes from.
pub(crate) struct Total {
    pub(crate) points: i64,
    pub(crate) source: TotalSource,
}

/// Returns the total for a new checker version. `previous` is the version being replaced.
pub(crate) fn for_version(
    tx: &Tx<'_, '_>,
    assignment: &AssignmentRecord,
    previous: Option<&CheckerVersionRecord>,
    request: &SetCheckerRequest,
    has_same_files: bool,
) -> Result<Total> {
    let is_valid = |total: &i64| (1..=limits::MAX_POINTS).contains(total);
    if !request.total.iter().chain(&request.solution_max_score).all(is_valid) {
        return refuse(because::bad_checker_total(&points::format(limits::MAX_POINTS)));
    }

    // An instructor's total outranks the solution's, even if it was given for an earlier version.
    if let Some(points) = request.total {
        return Ok(Total { points, source: TotalSource::Instructor });
    }
    if let Some(previous) = previous
        && previous.total_source() == TotalSource::Instructor
    {
        return Ok(Total { points: previous.total, source: TotalSource::Instructor });
    }
    if let Some(points) = request.solution_max_score {
        return Ok(Total { points, source: TotalSource::Solution });
    }

    if let Some(previous) = previous {
        let largest = total::largest_max_score(&*tx.store, assignment.id(), previous)?;
        let points = total::of_version(previous, largest);
        let source = total::source(previous);

        let has_upload = request.settings.as_ref().is_some_and(|settings| !settings.upload_id.is_empty());
        // A maximum score taken from the checker's reports stays valid only while the test files are unchanged.
        let is_reported = source == TotalSource::Reports && has_same_files && points > 0;
        if !has_upload || is_reported || source == TotalSource::Solution {
            return Ok(Total { points, source });
        }
    }

    let points = points_possible(assignment);
    let source = if points == 0 { TotalSource::Reports } else { TotalSource::Assignment };
    Ok(Total { points, source })
}

/// Gives a new result its total, such as the 10 in "7 out of 10", and records the maximum score that it reports.
pub(crate) fn add_to_result(tx: &mut Tx<'_, '_>, check: &mut CheckRecord) -> StoreResult<()> {
    let version = checker::version(&*tx.store, check.assignment_id(), check.version)?;
    let largest_before = total::largest_max_score(&*tx.store, check.assignment_id(), &version)?;
    let source = total::source(&version);

    // Some checkers report a score without a maximum. If that score exceeds the assignment's points, the tests must be
    // worth at least that score.
    let is_above_points = source == TotalSource::Assignment && check.max_score <= 0 && check.score > version.total;
    let reported = if is_above_points { check.score } else { check.max_score };
    let largest = largest_before.max(reported);
    record_largest(tx, check.assignment_id(), &version, largest)?;

    let total_before = total::of_version(&version, largest_before);
    check.total = total::of_version(&version, largest);
    let scores = checker::settings(&version).scores();
    if scores == CheckScores::Grade && 0 < check.total && check.total < check.score {
        notify_exceeded(tx, check, Notify::Once)?;
    }

    match source {
        // The largest maximum so far decides, because some tests may have failed to load in this run.
        TotalSource::Assignment if largest > 0 && largest != check.total => {
            check.total = largest;
            check.lacks_total = true;
            if scores != CheckScores::Shown {
                notify_exceeded(tx, check, Notify::Always)?;
            }
        }
        TotalSource::Reports if check.total == 0 => {
            let assignment = lookup::assignment(&*tx.store, check.course_id(), check.assignment_id())?;
            check.total = assignment.as_ref().map_or(0, points_possible);
        }
        TotalSource::Reports if 0 < total_before && total_before < check.total => {
            // This result raised the total. Tell the instructors, because earlier results used a smaller one.
            notify_exceeded(tx, check, Notify::Always)?;
        }
        _ => {}
    }
    Ok(())
}

/// Stores the largest maximum score with the version that holds the test files. All versions with those files share it.
fn record_largest(
    tx: &mut Tx<'_, '_>,
    assignment_id: &AssignmentId,
    version: &CheckerVersionRecord,
    largest: i64,
) -> StoreResult<()> {
    let mut bundle = checker::version(&*tx.store, assignment_id, version.bundle)?;
    if bundle.largest_max_score != Some(largest) {
        bundle.largest_max_score = Some(largest);
        tx.put(tables::CheckerVersions, (assignment_id, bundle.version), &bundle);
    }
    Ok(())
}

/// Whether to repeat a notification that the instructors already got.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Notify {
    Once,
    Always,
}

/// Notifies the instructors that the tests' points don't fit the checker's total.
fn notify_exceeded(tx: &mut Tx<'_, '_>, check: &CheckRecord, notify: Notify) -> StoreResult<()> {
    let now_ms = tx.now_ms();
    storage::notify_instructors(tx, check, |checker| {
        let is_first_time = checker.total_exceeded_at_ms.is_none();
        if checker.version == check.version && (is_first_time || notify == Notify::Always) {
            checker.total_exceeded_at_ms = Some(now_ms);
        }
    })
}
