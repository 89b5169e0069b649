//! Saves feedback on a grade without touching its score, its origin or its frozen state.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, GradeRecord};
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::quizzes::written;
use crate::records::{grade, marking};
use crate::rules::rubrics::score;
use crate::rules::settle::{self, Cause};
use crate::rules::typed_score::TypedScore;
use crate::rules::{grading, usage};
use crate::store::phrases::Value;

/// Returns true if `request` repeats the stored score only because `SetGrade` can't send feedback without one.
///
/// If it repeats the feedback too, the grader means the score, and it becomes theirs.
pub(crate) fn is_alone(before: &GradeRecord, request: &v1::SetGradeRequest) -> bool {
    let repeats_score = TypedScore::of(request).repeats(before);
    let keeps_waiver = request.waive_late == before.late_waived;
    let rejoins_team = before.own && !request.only_this_student;
    repeats_score && keeps_waiver && !rejoins_team && request.feedback != before.feedback
}

/// New feedback for one student.
pub(crate) struct Feedback<'a> {
    pub(crate) course: &'a CourseRecord,
    pub(crate) assignment: &'a AssignmentRecord,
    pub(crate) student: &'a v1::PersonRef,
    pub(crate) text: &'a str,
    pub(crate) reason: &'a dyn Value,
}

impl Feedback<'_> {
    /// Stores the feedback with the grade, and with the rubric scores or written answers of the graded attempt.
    pub(crate) fn save(&self, tx: &mut Tx<'_, '_>, before: &GradeRecord) -> Result<GradeRecord> {
        self.save_with_marking(tx, before)?;
        self.save_with_grade(tx, before)
    }

    /// Stores the feedback with the marking, if the graded attempt has rubric scores or written answers.
    fn save_with_marking(&self, tx: &mut Tx<'_, '_>, grade: &GradeRecord) -> Result<()> {
        let user_id = grade.user_id();
        let stored = marking::read(&*tx.store, self.assignment, user_id, grade.attempt)?;
        if stored.is_none() && written::attempt(&*tx.store, self.assignment, user_id, grade.attempt)?.is_none() {
            return Ok(());
        }

        let mut marking = match &stored {
            Some(stored) => stored.clone(),
            None => marking::new_marking(self.assignment, user_id, grade.attempt, Some(grade)),
        };
        marking.overall_revision += 1;
        // Once the marks have become the grade, only the grade holds the feedback.
        if !grade.by_rubric {
            marking.feedback = self.text.into();
        }

        Ok(score::put(tx, stored.as_ref(), &marking)?)
    }

    /// Stores the feedback with the grade only.
    pub(crate) fn save_with_grade(&self, tx: &mut Tx<'_, '_>, before: &GradeRecord) -> Result<GradeRecord> {
        let after = GradeRecord {
            feedback: self.text.into(),
            revision: before.revision + 1,
            graded_at_ms: tx.now_ms(),
            given_at_ms: Some(grade::given_at_ms(before)),
            given_revision: None,
            // The score is still that of the earlier revision, so the bulk change that set it can still be undone.
            restored_revision: before.restored_revision.or(before.given_revision).or(Some(before.revision)),
            ..before.clone()
        };

        usage::free_text(tx, self.course.id(), None, before.feedback.len())?;
        usage::add_text(tx, self.course.id(), None, after.feedback.len())?;
        settle::put_grade(tx, self.assignment, Some(before), &after, Cause::Details)?;

        let report = grading::Report { student: self.student, action: "grade.set", reason: self.reason };
        report.write(tx, self.course, self.assignment, Some(before), &after)?;
        Ok(after)
    }
}
