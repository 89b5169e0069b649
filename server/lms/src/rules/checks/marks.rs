//! Fills in rubric scores (marks) from check results.

use std::collections::BTreeMap;

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord, MarkRecord, MarkingRecord, RubricRecord};

use crate::access::prelude::*;
use crate::records::{grade, marking, rubric};
use crate::rules::checks::scores::{self, Work};
use crate::rules::grading::Report;
use crate::rules::rubrics::{half_scored, score};

/// Stores `points_by_criterion` as the checker's rubric scores. Clears the checker's scores for all other criteria.
/// Criteria that a person has scored are left alone.
///
/// As in manual grading, the rubric total becomes the grade, unless a person has set the grade directly.
pub(crate) fn fill(tx: &mut Tx<'_, '_>, work: &Work<'_>, points_by_criterion: &BTreeMap<String, i64>) -> Result<()> {
    let assignment = work.assignment;
    let user_id = work.student.user_id();
    if !assignment.rubric {
        return Ok(());
    }

    let stored = marking::read(&*tx.store, assignment, user_id, work.attempt)?;
    let has_old_scores = stored.as_ref().is_some_and(|stored| stored.marks.iter().any(is_checker_score));
    if points_by_criterion.is_empty() && !has_old_scores {
        return Ok(());
    }

    let rubric = rubric::record(&*tx.store, assignment)?;
    let before = grade::grade(&*tx.store, assignment.id(), user_id)?;

    let old_marking = match &stored {
        Some(stored) => stored.clone(),
        None => marking::new_marking(assignment, user_id, work.attempt, before.as_ref()),
    };
    let mut marking = old_marking.clone();
    update_marks(tx.now_ms(), &rubric, &mut marking, points_by_criterion);
    let is_graded = update_grade(tx, work, &rubric, &old_marking, &mut marking, before.as_ref())?;

    if marking.marks != old_marking.marks {
        let report = Report { student: &work.student, action: "grade.mark", reason: &work.reason };
        report.audit(tx, work.course, assignment, &format_marks(&old_marking), &format_marks(&marking))?;
    }
    if marking != old_marking {
        score::put(tx, stored.as_ref(), &marking)?;
    }
    score::update_grading_queue(tx, assignment, &marking, is_graded)
}

/// Sets, changes or removes the grade to match the new marks. Returns true if the attempt needs no more grading.
fn update_grade(
    tx: &mut Tx<'_, '_>,
    work: &Work<'_>,
    rubric: &RubricRecord,
    old_marking: &MarkingRecord,
    marking: &mut MarkingRecord,
    before: Option<&GradeRecord>,
) -> Result<bool> {
    let (sum, is_complete) = score::total(rubric, marking);
    let total = (sum + marking.adjustment).clamp(0, grade::max_score(work.assignment));
    let (_, was_complete) = score::total(rubric, old_marking);
    let is_empty = marking.marks.iter().all(|mark| mark.cleared);

    match before {
        Some(before) if score::is_from_marking(Some(before), marking) => {
            if is_complete && !is_empty {
                if before.raw_score != Some(total) {
                    save_total(tx, work, total, marking, Some(before))?;
                }
                return Ok(true);
            }

            if before.raw_score.is_some() {
                take_total(tx, work, marking, before)?;
            }
            Ok(false)
        }
        // A person who has begun to score the counted attempt waits only for the tests.
        Some(before) if is_complete && !was_complete && is_begun(marking) && before.attempt != work.attempt => {
            let becomes_grade = score::may_set_grade(&*tx.store, marking, Some(before))?;
            if becomes_grade {
                save_total(tx, work, total, marking, Some(before))?;
            }
            Ok(becomes_grade)
        }
        // A person's overall grade stays. If it is for this attempt, the unscored criteria don't need grading.
        Some(before) if !grade::is_machine_graded(before) => Ok(before.attempt == work.attempt),
        _ => {
            let becomes_grade = is_complete && !is_empty;
            if becomes_grade {
                save_total(tx, work, total, marking, before)?;
            }
            Ok(becomes_grade)
        }
    }
}

/// Takes back a total, because the tests no longer score every criterion. A person's feedback moves to the marking.
fn take_total(tx: &mut Tx<'_, '_>, work: &Work<'_>, marking: &mut MarkingRecord, before: &GradeRecord) -> Result<()> {
    if grade::is_machine_graded(before) {
        return scores::withdraw(tx, work, before);
    }

    if half_scored::take_total(tx, work.course, work.assignment, before, work.cause.may_lower(), &work.reason)? {
        marking.feedback.clone_from(&before.feedback);
    }
    Ok(())
}

fn is_begun(marking: &MarkingRecord) -> bool {
    marking.marks.iter().any(|mark| !is_by_checker(mark) && !mark.cleared)
}

/// Saves the rubric's total as the grade. If that replaces `before`, the feedback moves from the marking to the grade.
fn save_total(
    tx: &mut Tx<'_, '_>,
    work: &Work<'_>,
    total: i64,
    marking: &mut MarkingRecord,
    before: Option<&GradeRecord>,
) -> Result<()> {
    let rubric_grade = if score::is_from_marking(before, marking) { before } else { None };
    let feedback = match rubric_grade {
        Some(grade) => grade.feedback.clone(),
        None if marking.feedback.is_empty() => scores::comment(before).cloned().unwrap_or_default(),
        None => marking.feedback.clone(),
    };
    let grader_user_id = match rubric_grade {
        Some(grade) if !grade.grader_user_id.is_empty() => grade.grader_user_id.clone(),
        _ => score::last_grader(marking),
    };

    let details = score::GradeDetails {
        course: work.course,
        assignment: work.assignment,
        student: &work.student,
        grader_user_id: UserId::new(&grader_user_id),
        adjusted_by_user_id: UserId::EMPTY,
        action: "grade.check",
        reason: &work.reason,
        cause: work.cause,
    };
    let saved = score::save_grade(tx, &details, (total, feedback), marking, before)?;

    if score::is_from_marking(Some(&saved), marking) {
        marking.feedback.clear();
    }
    Ok(())
}

/// Updates the checker's rubric scores after the rubric has changed. They are shares of each criterion's points.
pub(crate) fn rescale(
    tx: &Tx<'_, '_>,
    assignment: &AssignmentRecord,
    rubric: &RubricRecord,
    marking: &mut MarkingRecord,
) -> Result<()> {
    if marking.marks.iter().any(is_by_checker)
        && let Some(points) = scores::points_by_criterion(&*tx.store, assignment, marking.user_id(), marking.attempt)?
    {
        update_marks(tx.now_ms(), rubric, marking, &points);
    }
    Ok(())
}

/// Updates the checker's rubric scores in `marking`, skipping criteria that a person has scored.
fn update_marks(
    now_ms: i64,
    rubric: &RubricRecord,
    marking: &mut MarkingRecord,
    points_by_criterion: &BTreeMap<String, i64>,
) {
    for criterion in &rubric.criteria {
        let old = marking.marks.iter_mut().find(|mark| mark.criterion == criterion.key);
        let old_points = match &old {
            Some(old) if !is_by_checker(old) => continue,
            Some(old) if !old.cleared => Some(old.points),
            _ => None,
        };
        let points = points_by_criterion.get(&criterion.key).copied();
        if points == old_points {
            continue;
        }

        let new = MarkRecord {
            criterion: criterion.key.clone(),
            points: points.unwrap_or(0),
            by_hand: points.is_some(),
            cleared: points.is_none(),
            marked_at_ms: now_ms,
            revision: 1,
            ..MarkRecord::default()
        };
        match old {
            Some(old) => *old = MarkRecord { comment: old.comment.clone(), revision: old.revision + 1, ..new },
            None => marking.marks.push(new),
        }
    }
}

/// Returns true if the checker set or cleared the mark.
fn is_by_checker(mark: &MarkRecord) -> bool {
    mark.grader_user_id.is_empty()
}

fn is_checker_score(mark: &MarkRecord) -> bool {
    is_by_checker(mark) && !mark.cleared
}

/// Formats the checker's rubric scores for the audit trail, such as `tests 3; hidden 1.5`.
fn format_marks(marking: &MarkingRecord) -> String {
    let scored = marking.marks.iter().filter(|mark| is_checker_score(mark));
    let parts: Vec<String> = scored.map(|mark| format!("{} {}", mark.criterion, points::format(mark.points))).collect();
    parts.join("; ")
}
