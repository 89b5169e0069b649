//! Scales the scores that people typed or imported when a rubric changes the assignment's points.

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, GradeRecord, ScheduledRescore};

use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::records::origin::Origin;
use crate::records::{anonymous, grade};
use crate::rules::grading::Report;
use crate::rules::rubrics::rescoring;
use crate::rules::settle::{self, Cause};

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
    if Origin::of(&before) != Origin::Typed || grade::was_typed_for(&before, possible) {
        return None;
    }

    let total = before.raw_score();
    let scaled = points::share(total, former, possible)?;
    if scaled == total && before.curve_points == 0 {
        return None;
    }

    Some(Scaled { before, score: scaled })
}

/// Scales a saved grade that an undo brings back, if the rubric has changed the points in the meantime.
pub(crate) fn catch_up(assignment: &AssignmentRecord, saved: &mut GradeRecord) {
    let possible = points_possible(assignment);
    if !assignment.rubric || possible <= 0 || possible == saved.points_possible {
        return;
    }

    if let Some(Scaled { score, .. }) = scale(assignment, saved.clone(), saved.points_possible) {
        saved.raw_score = Some(score.min(grade::max_score(assignment)));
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
        let scaled = GradeRecord {
            revision: before.revision + 1,
            given_revision: None,
            restored_revision: None,
            graded_at_ms: tx.now_ms(),
            given_at_ms: Some(grade::given_at_ms(before)),
            adjusted_by_user_id: job.actor_user_id.clone(),
            raw_score: Some(*score),
            ..before.clone()
        };

        let after = settle::enter(tx, course, assignment, scaled, Cause::of_rules(job.lower))?;
        let student = lookup::person(&*tx.store, before.user_id())?;
        let report = Report { student: &student, action: "grade.rubric", reason: &reason };
        report.write(tx, course, assignment, Some(before), &after)?;
    }
    Ok(())
}
