//! The minimum that a granted regrade sets for a score from a rubric, tests or a quiz.
//!
//! Say that a regrade raises a rubric's 11 to 14. If the grader then enters those points in the criterion, the score stays
//! 14 instead of counting them twice. If a correction later gives 16, the student gets 16.

use lectern_grading::curve::CENT;
use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, GradeRecord, MinimumRecord};

use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::records::origin::Origin;
use crate::records::quizzes::quiz;
use crate::records::{curves, grade};
use crate::rules::grading::Report;
use crate::rules::settle::{self, Cause};
use crate::rules::{calculated_score, counts};
use crate::store::phrases::audit_messages;

/// Returns the minimum that regrading `before` to the raw score `granted` sets. Returns `None` if the new score is exact,
/// because it is lower, corrects a typed score, or has no calculated score beneath it.
pub(crate) fn of_regrade(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    before: &GradeRecord,
    granted: i64,
) -> Result<Option<MinimumRecord>> {
    let is_exact = Origin::of(before) == Origin::Typed && before.minimum.is_none();
    if is_exact || granted < curves::shown_raw_score(before) {
        return Ok(None);
    }

    let Some(calculated) = calculated_score::raw_score(store, assignment, before)? else { return Ok(None) };
    Ok(Some(MinimumRecord { granted, calculated, out_of: points_possible(assignment) }))
}

/// Returns the raw score, out of the assignment's current points.
pub(crate) fn raw_score(minimum: MinimumRecord, assignment: &AssignmentRecord) -> i64 {
    let MinimumRecord { granted, calculated, .. } = rescale(minimum, assignment);
    granted.max(calculated)
}

fn rescale(minimum: MinimumRecord, assignment: &AssignmentRecord) -> MinimumRecord {
    if quiz::is_quiz(assignment) {
        return minimum;
    }

    let out_of = points_possible(assignment);
    let scale = |score| points::share(score, minimum.out_of, out_of).unwrap_or(score);
    MinimumRecord { granted: scale(minimum.granted), calculated: scale(minimum.calculated), out_of }
}

/// Updates a regraded score after its marks, its test result or its quiz's key has changed. Does nothing to other scores.
pub(crate) fn follow(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    cause: Cause,
) -> Result<()> {
    let Some(before) = grade::grade(&*tx.store, assignment.id(), user_id)? else { return Ok(()) };
    let Some(stored) = before.minimum else { return Ok(()) };
    let Some(calculated) = calculated_score::raw_score(&*tx.store, assignment, &before)? else { return Ok(()) };

    let old = rescale(stored, assignment);
    if calculated == old.calculated {
        return Ok(());
    }

    let mut new = MinimumRecord { calculated, ..old };
    // If the rubric has gained or lost criteria, the regrade keeps the points that it added, and not its share.
    if assignment.rubric && stored.out_of != old.out_of && (calculated - old.calculated).abs() >= CENT {
        let added = (stored.granted - stored.calculated).min(old.granted - old.calculated);
        new.granted = (calculated + added).max(0);
    }

    let noted = GradeRecord { minimum: Some(new), ..before.clone() };
    settle::put_grade(tx, assignment, Some(&before), &noted, Cause::Details)?;

    if raw_score(new, assignment) != raw_score(old, assignment) {
        let revised = GradeRecord {
            revision: before.revision + 1,
            graded_at_ms: tx.now_ms(),
            given_at_ms: Some(grade::given_at_ms(&before)),
            given_revision: Some(before.given_revision.unwrap_or(before.revision)),
            ..noted
        };
        let after = settle::enter(tx, course, assignment, revised, cause)?;

        let student = lookup::person(&*tx.store, user_id)?;
        let reason = audit_messages::by_the_current_rules();
        let report = Report { student: &student, action: "grade.recalculate", reason: &reason };
        report.write(tx, course, assignment, Some(&before), &after)?;
    }

    // Only a person can tell whether this correction gives the granted points, or others on top of them.
    let overlaps_regrade =
        old.calculated < old.granted && new.granted == old.granted && calculated >= old.calculated + CENT;
    if overlaps_regrade && !cause.is_person() && before.attempt > 0 {
        counts::set_needs_grading(tx, assignment, user_id, true)?;
    }
    Ok(())
}
