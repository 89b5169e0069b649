//! Builds the request that changes some parts of a grade and keeps the rest.

use lectern_proto::v1;

/// Completes `edit` from the `current` grade. Returns `None` if neither has a score for the attempt.
pub fn complete(
    edit: v1::PrepareGradeRequest,
    counted_attempt: u32,
    current: Option<&v1::Grade>,
) -> Option<v1::SetGradeRequest> {
    let mut kept = if let Some(score) = edit.score {
        with_score(current, score, edit.attempt.unwrap_or(counted_attempt))
    } else {
        let grade = current.filter(|grade| edit.attempt.is_none_or(|attempt| attempt == grade.attempt))?;
        with_score(current, grade.raw_score(), grade.attempt)
    };

    // A score that comes alone is a raw score, even if it repeats a final one.
    let is_only_score = edit.feedback.is_none() && edit.waive_late.is_none() && edit.only_this_student.is_none();
    if is_only_score && let Some(current) = current {
        kept.keep_curve = true;
        kept.waive_late &= !current.waived_by_final;
    }

    Some(v1::SetGradeRequest {
        course: edit.course,
        assignment: edit.assignment,
        user: edit.user,
        feedback: edit.feedback.unwrap_or(kept.feedback),
        base_revision: edit.base_revision.unwrap_or(kept.base_revision),
        reason: edit.reason,
        waive_late: edit.waive_late.unwrap_or(kept.waive_late),
        only_this_student: edit.only_this_student.unwrap_or(kept.only_this_student),
        keep_curve: edit.keep_curve || (kept.keep_curve && !edit.is_final),
        is_final: edit.is_final,
        ..kept
    })
}

/// Changes only the score of the `current` grade. A waived late penalty stays waived, unless the attempt is another.
///
/// The caller fills in the course, the assignment and the student.
pub fn with_score(current: Option<&v1::Grade>, score: i64, attempt: u32) -> v1::SetGradeRequest {
    let keep_curve = is_new_score(current, score, attempt);
    let current = current.cloned().unwrap_or_default();
    // A raw score in place of a final one pays its late penalty again.
    let ends_waiver = keep_curve && current.waived_by_final;
    v1::SetGradeRequest {
        score,
        attempt,
        base_revision: current.revision,
        waive_late: current.late_waived && current.attempt == attempt && !ends_waiver,
        only_this_student: current.own,
        feedback: current.feedback,
        keep_curve,
        ..Default::default()
    }
}

/// Returns false if `score` repeats the raw score of `current`. A new score gets the curves, and a repeated one stays as
/// it is, even if it was final.
pub fn is_new_score(current: Option<&v1::Grade>, score: i64, attempt: u32) -> bool {
    let Some(current) = current else { return true };
    let is_for_missing_work = current.automatic && current.attempt == 0;
    is_for_missing_work || current.attempt != attempt || current.raw_score() != score
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn new_score_keeps_the_waiver_only_for_the_same_attempt() {
        let current = v1::Grade {
            attempt: 1,
            revision: 4,
            late_waived: true,
            own: true,
            feedback: "Good.".into(),
            ..Default::default()
        };
        let set = |attempt| with_score(Some(&current), 7, attempt);
        assert!(set(1).waive_late && !set(2).waive_late);
        assert_eq!((set(2).base_revision, &*set(2).feedback, set(2).only_this_student), (4, "Good.", true));
    }
}
