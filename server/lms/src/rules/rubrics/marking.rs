//! Updates the rubric marking when a grader sets a total score directly.

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord, MarkingRecord};
use lectern_proto::v1;

use crate::access::context::Tx;
use crate::records::{marking, rubric};
use crate::rules::rubrics::score;
use crate::store::refusal::Result;

/// Updates the marking after a grader sets a total score directly.
///
/// If every criterion is scored, the difference between the grader's score and the rubric total is stored as an
/// adjustment. Returns true in that case, meaning that the grade is still calculated from the rubric.
pub(crate) fn apply_total_score(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &str,
    attempt: u32,
    request: &v1::SetGradeRequest,
) -> Result<bool> {
    if !assignment.rubric {
        return Ok(false);
    }
    let rubric = rubric::record(&*tx.store, assignment)?;
    let stored = marking::read(&*tx.store, assignment, user_id, attempt)?;
    let mut marking = stored.clone().unwrap_or_else(|| marking::new_marking(assignment, user_id, attempt, None));
    let (sum, complete) = score::total(&rubric, &marking);
    marking.overall_revision += 1;
    marking.waive_late = request.waive_late;
    if complete {
        marking.adjustment = request.score - sum;
        marking.feedback.clear();
    } else {
        marking.feedback.clone_from(&request.feedback);
    }
    score::put(tx, stored.as_ref(), &marking)?;
    Ok(complete)
}

/// Copies a grade's feedback to its marking, because the grade no longer follows the rubric scores.
pub(crate) fn keep_feedback(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, grade: &GradeRecord) -> Result<()> {
    if let Some(stored) = marking::read(&*tx.store, assignment, &grade.user_id, grade.attempt)? {
        score::put(tx, Some(&stored), &MarkingRecord { feedback: grade.feedback.clone(), ..stored.clone() })?;
    }
    Ok(())
}
