//! Chooses the total (the maximum score) for each checker version and each check result.

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, CheckRecord, CheckerVersionRecord};
use lectern_proto::v1::{CheckScores, SetCheckerRequest, TotalSource};

use crate::access::context::Tx;
use crate::records::assignment::points_possible;
use crate::records::checks::{checker, total};
use crate::rules::checks::storage;
use crate::store::phrases::because;
use crate::store::prelude::*;
use crate::store::refusal::{Result, refuse};
use crate::store::{StoreResult, limits, lookup, tables};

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

/// Records the maximum score that a new result reports. Returns the total for that result, such as the 10 in "7 out of
/// 10".
pub(crate) fn for_result(tx: &mut Tx<'_, '_>, check: &CheckRecord) -> StoreResult<i64> {
    let assignment_id = check.assignment_id();
    let version = checker::version(&*tx.store, assignment_id, check.version)?;
    let largest_before = total::largest_max_score(&*tx.store, assignment_id, &version)?;
    let source = total::source(&version);

    // Some checkers report a score without a maximum. If that score exceeds the assignment's points, the tests must be
    // worth at least that score.
    let worth = if check.max_score > 0 { check.max_score } else { check.score };
    let exceeds_points = source == TotalSource::Assignment && worth > version.total;
    let reported = if exceeds_points { worth } else { check.max_score };
    let largest = largest_before.max(reported);
    record_largest(tx, assignment_id, &version, largest)?;

    let total_before = total::of_version(&version, largest_before);
    let total = total::of_version(&version, largest);
    let is_graded = checker::settings(&version).scores() == CheckScores::Grade;
    if is_graded && 0 < total && total < check.score {
        notify_exceeded(tx, check, Notify::Once)?;
    }

    match source {
        TotalSource::Assignment if is_graded && largest > total => {
            // A grade can be at most twice the assignment's points. Tests that are worth more than that must be using a
            // different scale (e.g. 100 for a 10-point assignment), so their score isn't entered as a grade. Compare
            // the largest maximum reported so far, because most tests may have failed to load in this run. Instructors
            // are notified of each withheld grade.
            let fits = largest <= total.saturating_mul(2);
            let notify = if !fits || largest > largest_before { Notify::Always } else { Notify::Once };
            notify_exceeded(tx, check, notify)?;
            Ok(if fits { total } else { largest })
        }
        TotalSource::Assignment => Ok(total.max(worth)),
        TotalSource::Reports if total == 0 => {
            let assignment = lookup::assignment(&*tx.store, check.course_id(), assignment_id)?;
            Ok(assignment.as_ref().map_or(0, points_possible))
        }
        TotalSource::Reports if 0 < total_before && total_before < total => {
            // This result raised the total. Tell the instructors, because earlier results used a smaller one.
            notify_exceeded(tx, check, Notify::Always)?;
            Ok(total)
        }
        _ => Ok(total),
    }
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

/// Notifies the instructors that the tests are worth more points than the checker's total (its maximum score).
fn notify_exceeded(tx: &mut Tx<'_, '_>, check: &CheckRecord, notify: Notify) -> StoreResult<()> {
    let now_ms = tx.now_ms();
    storage::notify_instructors(tx, check, |checker| {
        let is_first_time = checker.total_exceeded_at_ms.is_none();
        if checker.version == check.version && (is_first_time || notify == Notify::Always) {
            checker.total_exceeded_at_ms = Some(now_ms);
        }
    })
}
