//! Recalculates grades after a rubric changes.
//!
//! Markings are rescored in batches. The first batch runs immediately, and the rest run from the schedule. Every
//! changed grade gets an entry in the audit log.

use lectern_grading::points;
use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{
    AssignmentRecord, CheckWalk, CourseRecord, GradeRecord, MarkingRecord, RubricRecord, ScheduledRecalculation,
    ScheduledRescore, Words,
};

use crate::access::prelude::*;
use crate::records::{anonymous, curves, effective_attempt, grade, rubric};
use crate::rules::rubrics::{half_scored, score};
use crate::rules::settle::{Cause, batches};
use crate::rules::{checks, minimum, schedule};
use crate::store::phrases::audit_messages;

/// The maximum number of markings per batch.
const BATCH: usize = 200;

/// The result of rescoring one batch.
pub(crate) struct Rescored {
    /// The number of grades that changed.
    pub(crate) changed: u32,
    /// Whether another batch has been scheduled.
    pub(crate) more: bool,
    scanned: usize,
}

/// Runs a scheduled batch and returns the number of markings read. Does nothing if the rubric has changed again.
pub(crate) fn run(tx: &mut Tx<'_, '_>, job: &ScheduledRescore) -> Result<usize> {
    let Some(course) = tx.store.get(tables::Courses, job.course_id())? else { return Ok(0) };
    let key = (job.course_id(), job.assignment_id());
    let Some(assignment) = tx.store.get(tables::Assignments, key)? else { return Ok(0) };

    let rubric = rubric::record(&*tx.store, &assignment)?;
    if rubric.revision != job.revision {
        follow_points(tx, &ScheduledRescore { lower: false, ..job.clone() })?;
        return Ok(0);
    }

    Ok(rescore_batch(tx, &course, &assignment, &rubric, job)?.scanned)
}

/// Rescores the batch of markings after `job.after_key`, and schedules the next batch if there may be more.
pub(crate) fn rescore_batch(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    rubric: &RubricRecord,
    job: &ScheduledRescore,
) -> Result<Rescored> {
    let after = if job.after_key.is_empty() { None } else { Some(&*job.after_key) };
    let size = tx.store.batch_size(BATCH);
    let rows = tx.store.records(tables::Markings, assignment.id(), after, Order::Ascending, size)?;
    let reason = reason(&*tx.store, job)?;

    let mut markings: Vec<&MarkingRecord> = rows.iter().map(|(_, marking)| marking).collect();
    if anonymous::is_active(assignment) {
        anonymous::shuffle(&*tx.store, assignment, &mut markings, |marking| &marking.user_id)?;
    }

    let mut changed = 0;
    for marking in markings {
        if rescore(tx, course, assignment, rubric, marking, job, &reason)? {
            changed += 1;
        }
    }

    let more = rows.len() == size;
    if more && let Some((last, _)) = rows.last() {
        let next = ScheduledRescore { after_key: last.clone(), ..job.clone() };
        let id = [b"rescore ", &**last].concat();
        schedule::at(tx, tx.now_ms(), &id, What::Rescore(next));
    } else {
        follow_points(tx, job)?;
        follow_tests(tx, assignment)?;
    }

    Ok(Rescored { changed, more, scanned: rows.len() })
}

/// Returns the reason that the audit trail gives for each changed grade.
pub(super) fn reason(store: &dyn Store, job: &ScheduledRescore) -> Result<Words> {
    let username = lookup::person(store, job.actor_user_id())?.username;
    Ok(match &*job.reason {
        "" => audit_messages::rubric_changed_by(&username),
        reason => audit_messages::rubric_changed_because(&username, &reason),
    })
}

/// Queues the recalculation for the assignment's new points. It comes last, because it would otherwise take the new
/// late deduction from totals of the old rubric.
fn follow_points(tx: &mut Tx<'_, '_>, job: &ScheduledRescore) -> Result<()> {
    if job.former_points.is_none() {
        return Ok(());
    }

    let recalculation = ScheduledRecalculation {
        assignment_ids: vec![job.assignment_id.clone()],
        lower: job.lower,
        ..batches::job(job.course_id())
    };
    Ok(batches::queue(tx, recalculation, None)?)
}

/// Lets the tests' results score the new criteria, or the whole work if the rubric was removed.
fn follow_tests(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord) -> Result<()> {
    if assignment.checker { checks::walk::begin(tx, assignment, CheckWalk::Review, "") } else { Ok(()) }
}

/// Rescores one marking against the current rubric. Returns true if the grade changed.
fn rescore(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    rubric: &RubricRecord,
    before: &MarkingRecord,
    job: &ScheduledRescore,
    reason: &Words,
) -> Result<bool> {
    let grade = grade::grade(&*tx.store, assignment.id(), before.user_id())?;
    if rubric.criteria.is_empty() {
        // The rubric was removed. Keep the grade, and take graded work out of the grading queue.
        let is_graded = grade.is_some_and(|grade| grade.attempt == before.attempt);
        score::update_grading_queue(tx, assignment, before, is_graded)?;
        return Ok(false);
    }

    let mut marking = follow_criteria(rubric, before, job);
    checks::marks::rescale(tx, assignment, rubric, &mut marking)?;

    let (points, complete) = score::total(rubric, &marking);
    let is_rubric_grade = score::is_from_marking(grade.as_ref(), &marking);

    // If the tests completed the marking, they left a person's grade alone, and so does this edit.
    let keeps_person = was_complete(before, job) && grade.as_ref().is_some_and(|it| !grade::is_machine_graded(it));
    let becomes_grade =
        complete && !keeps_person && should_become_grade(tx, &marking, grade.as_ref(), was_complete(before, job))?;
    if !is_rubric_grade && !becomes_grade {
        if marking != *before {
            score::put(tx, Some(before), &marking)?;
        }
        if grade.as_ref().is_some_and(|it| it.minimum.is_some() && it.attempt == marking.attempt) {
            score::update_grading_queue(tx, assignment, &marking, complete)?;
            minimum::follow(tx, course, assignment, marking.user_id(), Cause::of_rules(job.lower))?;
        }
        return Ok(false);
    }

    let rubric_grade = if is_rubric_grade { grade.as_ref() } else { None };
    if !complete && let Some(grade) = rubric_grade {
        score::put(tx, Some(before), &marking)?;
        score::update_grading_queue(tx, assignment, &marking, false)?;

        // Consent to this edit doesn't cover a total that an earlier one has frozen.
        let has_consent = job.lower && grade.raw_score.is_some();
        return half_scored::take_total(tx, course, assignment, grade, has_consent, reason);
    }

    let score = (points + marking.adjustment).clamp(0, grade::max_score(assignment));
    let mut grade_changes = rubric_grade.is_none_or(|grade| grade.raw_score != Some(score));

    if grade_changes {
        let student = lookup::person(&*tx.store, marking.user_id())?;
        let grader_user_id =
            rubric_grade.map_or_else(|| score::last_grader(&marking), |grade| grade.grader_user_id.clone());
        let feedback = rubric_grade.map_or_else(|| marking.feedback.clone(), |grade| grade.feedback.clone());
        let details = score::GradeDetails {
            course,
            assignment,
            student: &student,
            grader_user_id: UserId::new(&grader_user_id),
            adjusted_by_user_id: job.actor_user_id(),
            action: "grade.rubric",
            reason,
            cause: Cause::of_rules(job.lower),
        };

        let saved = score::save_grade(tx, &details, (score, feedback), &marking, grade.as_ref())?;
        if !score::is_from_marking(Some(&saved), &marking) {
            // The total may not replace the stored grade, so the work stays in the grading queue.
            score::put(tx, Some(before), &marking)?;
            return Ok(false);
        }

        grade_changes = curves::shown_raw_score(&saved) == score;
        marking.feedback.clear();
    }
    if marking != *before {
        score::put(tx, Some(before), &marking)?;
    }

    score::update_grading_queue(tx, assignment, &marking, complete)?;
    Ok(grade_changes)
}

/// Returns true if the marking scored every criterion of the former rubric.
fn was_complete(marking: &MarkingRecord, job: &ScheduledRescore) -> bool {
    !job.former_criteria.is_empty() && job.former_criteria.iter().all(|it| score::mark_of(marking, &it.key).is_some())
}

/// Returns the marking with its scores for the current criteria. Typed points keep their share of their criterion, and
/// the adjustment keeps its share of the criteria that remain.
fn follow_criteria(rubric: &RubricRecord, before: &MarkingRecord, job: &ScheduledRescore) -> MarkingRecord {
    let mut marking = before.clone();
    let mut old_sum = 0;
    let mut new_sum = 0;
    for criterion in &rubric.criteria {
        let former = job.former_criteria.iter().find(|it| it.key == criterion.key).map(|it| it.points);
        if let Some(former) = former {
            old_sum += former;
            new_sum += criterion.points;
        }

        for mark in marking.marks.iter_mut().filter(|mark| mark.criterion == criterion.key) {
            let scaled = former.and_then(|former| points::share(mark.points, former, criterion.points));
            mark.points = scaled.unwrap_or(mark.points);
            score::recalculate(criterion, mark);
        }
    }

    if let Some(scaled) = points::share(marking.adjustment.abs(), old_sum, new_sum) {
        marking.adjustment = scaled * marking.adjustment.signum();
    }
    marking
}

/// Returns true if a complete marking should become the grade, although the current grade wasn't calculated from it.
///
/// This happens when the only unscored criterion is removed from the rubric. The attempt that counts then replaces an
/// automatic grade, or that of another attempt. Any other attempt only gives a first grade, and only if a person scored it.
fn should_become_grade(
    tx: &Tx<'_, '_>,
    marking: &MarkingRecord,
    grade: Option<&GradeRecord>,
    was_complete: bool,
) -> Result<bool> {
    let counted = effective_attempt::attempt(&*tx.store, marking.assignment_id(), marking.user_id())?;
    if counted != marking.attempt {
        return Ok(grade.is_none() && !was_complete && marking.attempt > 0 && !score::last_grader(marking).is_empty());
    }
    Ok(grade.is_none_or(|grade| grade.automatic || grade.attempt != marking.attempt))
}

#[cfg(test)]
mod tests;
