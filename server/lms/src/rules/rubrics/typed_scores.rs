//! Scales the scores that people typed or imported when a rubric changes the assignment's points.

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, FrozenRecord, GradeRecord, ScheduledRescore};

use crate::access::context::Tx;
use crate::records::assignment::points_possible;
use crate::records::origin::Origin;
use crate::records::{anonymous, curves, grade};
use crate::rules::grading::Report;
use crate::rules::rubrics::{rescoring, score};
use crate::rules::settle::{self, Cause};
use crate::store::phrases::because;
use crate::store::prelude::*;
use crate::store::refusal::{Result, refuse};
use crate::store::{Store, limits, lookup, paging, tables};

/// A typed grade, and its score out of the new points.
pub(crate) struct Scaled {
    before: GradeRecord,
    score: i64,
}

/// Returns the typed grades that need another score to keep their share, now that the points are no longer `former`.
/// Refuses if one of them is too high to have been meant for those points.
pub(crate) fn find(store: &dyn Store, assignment: &AssignmentRecord, former: Option<i64>) -> Result<Vec<Scaled>> {
    let possible = points_possible(assignment);
    let mut found = Vec::new();
    let Some(former) = former else { return Ok(found) };
    if possible <= 0 {
        return Ok(found);
    }

    paging::each(store, tables::Grades, assignment.id(), limits::STUDENTS_COUNTED, |before| {
        found.extend(scale(assignment, before, former));
        Ok(())
    })?;

    if found.iter().any(|it| it.score > grade::max_score(assignment)) {
        return refuse(because::rubric_over_unscaled_score(&points::format(former)));
    }

    if anonymous::is_active(assignment) {
        anonymous::shuffle(store, assignment, &mut found, |it| &it.before.user_id)?;
    }
    Ok(found)
}

/// Scales one grade from the `former` points. Returns `None` if it wasn't typed, or needs no change.
fn scale(assignment: &AssignmentRecord, before: GradeRecord, former: i64) -> Option<Scaled> {
    let possible = points_possible(assignment);
    // A score that was never scaled is right again if the points that it was typed for return.
    if Origin::of(&before) != Origin::Typed || grade::unscaled_deduction(&before, possible).is_some() {
        return None;
    }

    let total = score::total_of(&before);
    let scaled = points::share(total, former, possible)?;
    if scaled == total && before.curve_points == 0 {
        return None;
    }

    Some(Scaled { before, score: scaled })
}

/// Scales a saved grade that an undo brings back, if the rubric has changed the points in the meantime.
pub(crate) fn catch_up(assignment: &AssignmentRecord, saved: &mut GradeRecord, current: Option<&GradeRecord>) {
    let possible = points_possible(assignment);
    let Some(former) = saved.points_possible else { return };
    if !assignment.rubric || possible <= 0 || possible == former {
        return;
    }
    let Some(Scaled { before, score }) = scale(assignment, saved.clone(), former) else { return };

    let score = score.min(grade::max_score(assignment));

    // The restored grade inherits a freeze from the one that it replaces.
    let returns_frozen = before.frozen.is_some() || current.is_some_and(|now| now.frozen.is_some());
    let scaled =
        if returns_frozen { scale_frozen(before, former, possible) } else { curves::with_raw_score(before, score) };
    *saved = GradeRecord { unscaled: None, ..scaled };
}

/// Scales a frozen grade. No rule recalculates it, so its late penalty and what its curves add are scaled too.
fn scale_frozen(grade: GradeRecord, former: i64, possible: i64) -> GradeRecord {
    // A curve can be negative.
    let share = |value: i64| points::share(value.abs(), former, possible).map_or(value, |it| it * value.signum());

    GradeRecord {
        entered_score: share(grade.entered_score),
        points_deducted: share(grade.points_deducted),
        points_possible: Some(possible),
        curve_points: share(grade.curve_points),
        frozen: grade.frozen.map(|mark| FrozenRecord { rubric_score: mark.rubric_score.map(share), ..mark }),
        ..grade
    }
}

/// Stores the scaled scores. It does so at once, because a later batch couldn't tell which points a score is out of.
pub(crate) fn save(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    grades: &[Scaled],
    job: &ScheduledRescore,
) -> Result<()> {
    let reason = rescoring::reason(&*tx.store, job)?;
    for Scaled { before, score } in grades {
        if before.points_possible.is_none() {
            // A grade from before release 0.3 doesn't record its points, and keeps its deduction.
            let frozen = Some(FrozenRecord::default());
            let dated = GradeRecord { points_possible: job.former_points, frozen, ..before.clone() };
            settle::put_grade(tx, assignment, Some(before), &dated, Cause::Details)?;
        }

        let scaled = GradeRecord {
            revision: before.revision + 1,
            given_revision: None,
            restored_revision: None,
            graded_at_ms: tx.now_ms(),
            given_at_ms: Some(grade::given_at_ms(before)),
            adjusted_by_user_id: job.actor_user_id.clone(),
            unscaled: None,
            ..curves::with_raw_score(before.clone(), *score)
        };

        let after = settle::enter(tx, course, assignment, scaled, Cause::of_rules(job.lower))?;
        let student = lookup::person(&*tx.store, before.user_id())?;
        let report = Report { student: &student, action: "grade.rubric", reason: &reason };
        report.write(tx, course, assignment, Some(before), &after)?;
    }
    Ok(())
}
