//! Calculates and stores grades. This is the only module that writes grades.
//!
//! A command stores its *facts*, such as an attempt or an entered score, and then calls this module to *settle* the
//! student's work. Settling derives the grades from the facts and the current rules (`lectern_grading::derive`), and
//! writes any differences. The attempt that counts, each attempt's lateness and the gradebook row are caches of that
//! result. The grade record is both: its raw score is a fact, and the rest is derived.
//!
//! Every change has a [`Cause`]. A rule change only lowers a posted grade if the command explicitly allows it (gives
//! *consent*). Otherwise the grade is *frozen* at its current value.
//!
//! ```text
//! a score, an attempt ──► this file ───┐
//!                                      ├─► facts.rs (read) ─► student.rs (derive, freeze) ─► write.rs
//! a rule, a deadline ───► batches/ ────┘
//! ```

pub(crate) mod batches;
mod cause;
mod facts;
mod student;
mod team_limits;
mod write;

use std::collections::BTreeSet;

use lectern_grading::derive::{Score, Source, Work};
use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, CurvesRecord, GradeRecord, ScheduledRecalculation};
use lectern_proto::v1::ScoreStep;

use crate::access::context::{Tx, View};
use crate::records::assignment::points_possible;
use crate::records::gradebook_rows::Row;
use crate::records::origin::Origin;
use crate::records::{curves, grade};
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::{StoreExt, tables};

pub(crate) use batches::{late_rules_changed, points_changed, refunds_changed, rules_changed};
pub(crate) use cause::Cause;
use facts::{Facts, RuleChange, Rules, Trigger};
use student::Student;
use team_limits::TeamLimits;
use write::Summary;
pub(crate) use write::{backdate_freezes, put_grade, remove_grade};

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
    let is_retake = assignment.settings.as_ref().is_some_and(|settings| settings.retake.is_some());
    let mut is_charged = false;
    if is_retake {
        let stored = grade::grade(&*tx.store, assignment.id(), &user_id)?;
        is_charged = !cause.is_person() && stored.is_some_and(|grade| grade.by_rubric);
    }

    settle_one(tx, course, assignment, &user_id, &Trigger::Given(&record, cause))?;
    if is_retake && !is_charged {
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
    if assignment.settings.as_ref().is_some_and(|settings| settings.retake.is_some()) {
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
    if student.affects_teammates(assignment) && !is_rescored {
        // Queue a recalculation for this student only. `batches::take` later adds one for the teammates.
        let assignment_ids = vec![assignment.assignment_id.clone()];
        let job = ScheduledRecalculation { assignment_ids, scores_only: true, ..batches::job(course.id()) };
        batches::queue(tx, job, Some(&[user_id.to_owned()].into()))?;
    }

    let mut summary = Summary::default();
    write::student(tx, course, student, &mut summary)?;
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
    let Some(Tried { work, score }) = try_score(view, course, assignment, &record, cause)? else { return Ok(None) };

    let mut record = curves::with_score(record, &score);
    record.attempt = score.attempt;
    record.points_possible = Some(points_possible(assignment));
    if work.frozen.is_some() {
        record.frozen.get_or_insert_default();
    }
    Ok(Some(record))
}

/// Returns `grade` with these curves applied anew, without storing it. Its raw score and its late penalty stay.
pub(crate) fn apply_curves(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    record: &CurvesRecord,
    grade: GradeRecord,
) -> Result<GradeRecord> {
    let to_apply = curves::to_apply(record, assignment, grade.user_id(), &grade.skipped_curve_ids);
    if to_apply.is_empty() || Origin::of(&grade) == Origin::Missing {
        let raw_score = curves::raw_score(&grade);
        return Ok(curves::with_raw_score(grade, raw_score));
    }

    let mut work = Work::default();
    let mut score = Score {
        source: Source::Person,
        attempt: grade.attempt,
        entered: curves::raw_score(&grade),
        deducted: grade.points_deducted,
        curved: 0,
        waived: grade.late_waived,
        units: 0,
    };

    // The late rule only matters to a curve if it takes points.
    if score.deducted > 0 {
        let rules = Rules::read(view.store, course)?;
        let cell = Row::read(view.store, course.id(), grade.user_id())?.cell(assignment.number);
        let reading = Facts::read(view, &rules, assignment, cell, grade.user_id(), &Trigger::Refresh)?;
        score.units = reading.facts.stored_score().map_or(0, |stored| stored.units);
        work = reading.work;
    }

    // A frozen grade may keep a penalty that the late rule no longer takes, for example after an extension. The rule
    // then protects nothing from a downward curve. Both numbers are rounded, so they may differ in the last digit.
    let keeps_old_penalty = grade.frozen.is_some() && score.deducted > work.deduction(&score) + 1;
    if keeps_old_penalty {
        score.curved = to_apply.iter().fold(score.points(), |points, curve| curve.apply(points)) - score.points();
        return Ok(curves::with_score(grade, &score));
    }

    work.curves = to_apply;
    Ok(curves::with_score(grade, &work.apply_curves(score)))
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
        curve_points: 0,
        skipped_curve_ids: curves::ids_for(view.store, assignment, grade.user_id())?,
        minimum: None,
        grader_user_id: view.actor.user_id().into(),
        ..grade.clone()
    };
    let Some(Tried { work, score }) = try_score(view, course, assignment, &typed, Cause::Grader)? else {
        return Ok(None);
    };

    let max = grade::max_score(assignment);
    let with_frozen_deduction = work.frozen.map(|frozen| points + frozen.deducted).filter(|entered| *entered <= max);
    let by_rules = work.entered_for(&score, points, max);

    // A freeze can begin or end with the new score, and change its deduction. So try each candidate, the lowest first.
    let candidates: BTreeSet<i64> = by_rules.into_iter().chain(with_frozen_deduction).collect();
    for entered_score in candidates {
        let tried =
            try_score(view, course, assignment, &GradeRecord { entered_score, ..typed.clone() }, Cause::Grader)?;
        if tried.is_some_and(|tried| tried.score.points() == points) {
            return Ok(Some(entered_score));
        }
    }
    Ok(None)
}

/// What entering a score would give.
struct Tried {
    work: Work,
    score: Score,
}

fn try_score(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    record: &GradeRecord,
    cause: Cause,
) -> Result<Option<Tried>> {
    let rules = Rules::read(view.store, course)?;
    let trigger = Trigger::Given(record, cause);
    let mut student =
        Student::read(view, &rules, &mut TeamLimits::default(), record.user_id(), &[assignment], &trigger)?;

    let outcomes = student.derive();

    let Some(at) = student.cells.iter().position(|cell| cell.given.is_some()) else { return Ok(None) };
    let Some(score) = outcomes[at].score else { return Ok(None) };
    let work = student.works.swap_remove(at);
    Ok(Some(Tried { work, score }))
}

/// Returns the allowance units that a new attempt could spend, if the balance doesn't tell. Grading that attempt
/// ends a freeze or a waiver, and the units are then shared out again.
pub(crate) fn units_for_new_attempt(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> Result<Option<u32>> {
    let cell = Row::read(view.store, course.id(), user_id)?.cell(assignment.number);
    let moves_units = (cell.frozen && (cell.late || cell.late_days > 0)) || (cell.late && cell.late_waived);
    if !moves_units {
        return Ok(None);
    }

    let rules = Rules::read(view.store, course)?;
    let waived = grade::grade(view.store, assignment.id(), user_id)?.filter(|it| it.late_waived);
    let charged = waived.map(|it| GradeRecord { late_waived: false, ..it });
    let trigger = charged.as_ref().map_or(Trigger::Refresh, |it| Trigger::Given(it, Cause::Attempt));
    let student = Student::read(view, &rules, &mut TeamLimits::default(), user_id, &[assignment], &trigger)?;
    Ok(student.units_after_freeze(assignment.number, view.now_ms))
}

/// Returns the most units that a team could spend on a new attempt, if the members' balances don't tell because one of
/// them has frozen late work.
pub(crate) fn team_limit_for_new_attempt(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    allowance: &str,
    members: &[&UserId],
) -> Result<Option<u32>> {
    let mut has_frozen = false;
    for user_id in members {
        let row = Row::read(view.store, course.id(), user_id)?;
        has_frozen |= row.cells().any(|(_, cell)| cell.frozen && (cell.late || cell.late_days > 0));
    }

    if !has_frozen {
        return Ok(None);
    }

    let rules = Rules::read(view.store, course)?;
    TeamLimits::for_new_attempt(view, &rules, assignment, allowance, members).map(Some)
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
    let mut student = Student::read(view, &rules, &mut TeamLimits::default(), user_id, assignments, &Trigger::Explain)?;
    Ok(assignments.iter().map(|assignment| student.explain(assignment.number)).collect())
}

#[cfg(test)]
mod fixture;
#[cfg(test)]
mod tests;
