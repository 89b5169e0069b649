//! Calculates and stores grades. This is the only module that writes grades.
//!
//! A command stores its *facts*, such as an attempt or an entered score, and then calls this module to *settle* the
//! student's work. Settling derives the grades from the facts and the current rules (`lectern_grading::derive`), and
//! writes any differences. The attempt that counts, each attempt's lateness and the gradebook row are caches of that
//! result. The grade record is both: its raw score and its kept score are facts, and the rest is derived.
//!
//! Every change has a [`Cause`]. A rule change only lowers a posted grade if the command explicitly allows it (gives
//! *consent*). Otherwise its score is *kept*, and the grade is shown as *frozen*.
//!
//! ```text
//! a score, an attempt ──► this file ───┐
//!                                      ├─► facts.rs (read) ─► student.rs (derive) ─► kept.rs ─► write.rs
//! a rule, a deadline ───► batches/ ────┘
//! ```

pub(crate) mod batches;
mod cause;
mod facts;
mod kept;
mod student;
mod team_limits;
mod write;

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, GradeRecord, ScheduledRecalculation};
use lectern_proto::v1::ScoreStep;

use crate::access::prelude::*;
use crate::records::gradebook_rows::Row;
use crate::records::{curves, grade};

pub(crate) use batches::{late_rules_changed, refunds_changed, rules_changed};
pub(crate) use cause::Cause;
use facts::{Facts, RuleChange, Rules, Trigger};
use student::Student;
use team_limits::TeamLimits;
use write::Summary;
pub(crate) use write::{backdate_freezes, leave_kept_score, put_grade, remove_grade};

/// Stores a new score from a grader, a rubric or tests, and returns it with its deduction.
///
/// The caller writes the audit entry and emits the event for this grade.
pub(crate) fn enter(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    record: GradeRecord,
    cause: Cause,
) -> Result<GradeRecord> {
    let user_id = record.user_id().to_owned();
    let mut is_charged = false;
    if is_retake(assignment) {
        let stored = grade::grade(&*tx.store, assignment.id(), &user_id)?;
        is_charged = !cause.is_person() && stored.is_some_and(|grade| grade.by_rubric);
    }

    settle_one(tx, course, assignment, &user_id, &Trigger::Given(&record, cause))?;
    if is_retake(assignment) && !is_charged {
        // Scoring a retake that has no submission (e.g. one on paper) charges its cost to the student's allowance, such
        // as tokens. Fewer tokens are then left to pay for late work, so recalculate the grades again.
        settle_one(tx, course, assignment, &user_id, &Trigger::Refresh)?;
    }

    Ok(grade::grade(&*tx.store, assignment.id(), &user_id)?.unwrap_or(record))
}

/// Updates a student's grades after a change to their attempts, their chosen attempt or a quiz result.
///
/// If a posted automatic score would fall, it is frozen at its current value, unless `cause` may lower it.
pub(crate) fn work_changed(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    cause: Cause,
) -> Result<()> {
    let course = tx.store.get(tables::Courses, assignment.course_id())?.unwrap_or_default();
    settle_one(tx, &course, assignment, user_id, &Trigger::Work { cause, replace_person: false })
}

/// Updates a student's grades after a person's score was removed. The work may now be missing, or get a refund.
pub(crate) fn grade_removed(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, user_id: &UserId) -> Result<()> {
    if is_retake(assignment) {
        late_rules_changed(tx, assignment.course_id(), Some(&[user_id.to_owned()].into()))?;
    }
    work_changed(tx, assignment, user_id, Cause::Rules)
}

/// Updates a quiz grade after a person has scored written answers. The quiz's score replaces a typed score, so the
/// caller must check that this is for an earlier attempt.
pub(crate) fn answers_scored(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    cause: Cause,
) -> Result<()> {
    let course = tx.store.get(tables::Courses, assignment.course_id())?.unwrap_or_default();
    settle_one(tx, &course, assignment, user_id, &Trigger::Work { cause, replace_person: true })
}

/// Recalculates one student's grade after a rule change, immediately instead of in a batch. Never lowers a posted
/// grade.
pub(crate) fn rules_changed_now(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> Result<()> {
    settle_one(tx, course, assignment, user_id, &Trigger::Rules(RuleChange::default()))
}

fn is_retake(assignment: &AssignmentRecord) -> bool {
    assignment.settings.as_ref().is_some_and(|settings| settings.retake.is_some())
}

fn settle_one(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    trigger: &Trigger<'_>,
) -> Result<()> {
    let rules = Rules::read(&*tx.store, course)?;
    let student = Student::read(&tx.view(), &rules, &mut TeamLimits::default(), user_id, &[assignment], trigger)?;

    // A new total for the same attempt moves no late days. Settling the team would price totals of the old rubric.
    let is_rescored = student.cells.iter().any(Facts::rescores_same_attempt);
    // An allowance pays for retakes before any late work, so a retake can also affect earlier submissions.
    if (is_retake(assignment) || student.affects_teammates(assignment)) && !is_rescored {
        // Queue a recalculation for this student only. `batches::take` later adds one for the teammates.
        let assignment_ids = vec![assignment.assignment_id.clone()];
        let job = ScheduledRecalculation { assignment_ids, scores_only: true, ..batches::job(course.id()) };
        batches::queue(tx, job, Some(&[user_id.to_owned()].into()))?;
    }

    let mut summary = Summary::default();
    write::student(tx, course, &student, &mut summary)?;
    summary.finish(tx, course)
}

/// Returns the grade that would result from entering `record`, without storing it. Returns `None` if the student would
/// have no grade.
pub(crate) fn derived(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    record: GradeRecord,
    cause: Cause,
) -> Result<Option<GradeRecord>> {
    let rules = Rules::read(view.store, course)?;
    let trigger = Trigger::Given(&record, cause);
    let student = Student::read(view, &rules, &mut TeamLimits::default(), record.user_id(), &[assignment], &trigger)?;

    let Some(at) = student.cells.iter().position(|cell| cell.given.is_some()) else { return Ok(None) };
    let outcome = student.derive()[at];
    Ok(student.keeper(at, outcome, 0).settle(record))
}

/// Returns the score to enter so that `points` remain after the late deduction, or `None` if there is no such valid
/// score. The deduction is calculated for `grade.attempt`.
pub(crate) fn score_before_deduction(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    grade: &GradeRecord,
    points: i64,
) -> Result<Option<i64>> {
    let typed = GradeRecord {
        automatic: false,
        skipped_curve_ids: curves::ids_for(view.store, assignment, grade.user_id())?,
        minimum: None,
        grader_user_id: view.actor.user_id().into(),
        ..grade.clone()
    };
    let typed = curves::with_raw_score(typed, points);
    let rules = Rules::read(view.store, course)?;
    let trigger = Trigger::Given(&typed, Cause::Grader);
    let student = Student::read(view, &rules, &mut TeamLimits::default(), typed.user_id(), &[assignment], &trigger)?;
    let Some(at) = student.cells.iter().position(|cell| cell.given.is_some()) else { return Ok(None) };
    let outcome = student.derive()[at];
    let Some(score) = outcome.score else { return Ok(None) };

    let max = grade::max_score(assignment);
    let by_rules = student.works[at].entered_for(&score, points, max);
    let kept_penalty = student.keeper(at, outcome, 0).former_penalty();
    let with_kept_penalty = kept_penalty.map(|penalty| points + penalty).filter(|entered| *entered <= max);

    // The student gets the better of the two penalties, so the lower raw score is the one that gives `points`.
    Ok(by_rules.into_iter().chain(with_kept_penalty).min())
}

/// Returns the allowance units that a new attempt could spend, if the balance doesn't tell. Grading that attempt
/// ends a waiver, and the units are then shared out again.
pub(crate) fn units_for_new_attempt(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> Result<Option<u32>> {
    let cell = Row::read(view.store, course.id(), user_id)?.cell(assignment.number);
    if !cell.late || !cell.late_waived {
        return Ok(None);
    }

    let rules = Rules::read(view.store, course)?;
    let waived = grade::grade(view.store, assignment.id(), user_id)?.filter(|it| it.late_waived);
    let charged = waived.map(|it| GradeRecord { late_waived: false, ..it });
    let trigger = charged.as_ref().map_or(Trigger::Refresh, |it| Trigger::Given(it, Cause::Attempt));
    let student = Student::read(view, &rules, &mut TeamLimits::default(), user_id, &[assignment], &trigger)?;
    Ok(student.units_available(assignment.number, view.now_ms))
}

/// Returns the calculation steps behind a student's stored score for each of `assignments`, in the same order. An
/// assignment without a score gets an empty list.
pub(crate) fn explain(
    view: &View<'_>,
    course: &CourseRecord,
    assignments: &[&AssignmentRecord],
    user_id: &UserId,
) -> Result<Vec<Vec<ScoreStep>>> {
    let rules = Rules::read(view.store, course)?;
    let student = Student::read(view, &rules, &mut TeamLimits::default(), user_id, assignments, &Trigger::Explain)?;
    let outcomes = student.derive();
    Ok(assignments.iter().map(|assignment| student.explain(&outcomes, assignment.number)).collect())
}

#[cfg(test)]
mod fixture;
#[cfg(test)]
mod tests;
