//! Builds the grade for an imported score.
//!
//! A final score for late work normally waives the late penalty, so that nothing is deducted twice. A score before
//! deductions gets the penalty, as a typed score does.

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord};

use super::{Reader, ScoreKind};
use crate::records::{curves, effective_attempt, grade, lateness};
use crate::requests::grading::bulk::Plan;
use crate::rules::settle::{self, Cause};
use crate::rules::typed_score::TypedScore;
use crate::rules::{earlier_attempts, team_files, waiver};
use crate::store::prelude::*;

/// Who has waived the late penalty of an attempt.
#[derive(Clone, Copy, PartialEq, Eq)]
enum WaivedBy {
    Nobody,
    /// An import of final scores.
    Import,
    Grader,
}

impl WaivedBy {
    /// `is_stored` says whether the attempt itself has a waiver, which counts while it has no grade.
    fn of(before: Option<&GradeRecord>, attempt: u32, is_stored: bool) -> Self {
        match before.filter(|grade| grade.attempt == attempt) {
            Some(grade) if is_waived_by_import(grade) => Self::Import,
            Some(grade) if grade.late_waived => Self::Grader,
            None if is_stored => Self::Grader,
            _ => Self::Nobody,
        }
    }
}

impl Reader<'_> {
    /// Builds the grade for an imported score.
    pub(super) fn new_grade(
        &self,
        plan: &Plan,
        assignment: &AssignmentRecord,
        user_id: &UserId,
        before: Option<&GradeRecord>,
        score: i64,
    ) -> Result<GradeRecord> {
        let attempt = self.attempt_for(assignment, user_id, before)?;
        let typed = TypedScore { score, attempt, keep_curve: self.keep_curve };
        let mut grade = self.on_time_grade(assignment, user_id, before, typed)?;

        let graded = self.view.store.get(tables::Submissions, (assignment.id(), user_id, attempt))?;
        if graded.as_ref().is_some_and(|graded| graded.resubmission.is_some()) {
            // A final score replaces the earlier one. A raw score earns its share.
            grade.waived_by_final = self.score_kind == ScoreKind::Final;
            grade.late_waived = grade.waived_by_final || before.is_some_and(|it| is_waived_by_grader(it, attempt));

            let typed = GradeRecord { grader_user_id: self.view.actor.user_id().into(), ..grade.clone() };
            let derived = settle::derived(self.view, &plan.access.course, assignment, typed, Cause::Grader)?;
            return Ok(GradeRecord { grader_user_id: String::new(), ..derived.unwrap_or(grade) });
        }

        if graded.as_ref().is_some_and(lateness::is_late) {
            let is_stored = waiver::is_stored(self.view.store, assignment, user_id, attempt)?;
            let waived_by = WaivedBy::of(before, attempt, is_stored);
            if self.may_deduct(waived_by)
                && let Some(penalized) = self.with_late_penalty(plan, assignment, grade.clone())?
            {
                return Ok(penalized);
            }

            grade.late_waived = true;
            if waived_by != WaivedBy::Grader {
                grade.waived_by_final = true;
            }
        }

        let record = curves::read(self.view.store, assignment)?;
        Ok(curves::apply(&record, assignment, grade))
    }

    /// Builds the grade without a late penalty or a waiver. The curves are yet to be applied.
    fn on_time_grade(
        &self,
        assignment: &AssignmentRecord,
        user_id: &UserId,
        before: Option<&GradeRecord>,
        typed: TypedScore,
    ) -> Result<GradeRecord> {
        let store = self.view.store;
        let TypedScore { score, attempt, .. } = typed;
        let skipped_curve_ids = typed.skipped_curves(store, assignment, user_id, before)?;
        let before = before.cloned().unwrap_or_default();

        // A check-in would replace a score that is still marked as an absence, and a 0 doesn't mean present.
        let check_in = before.check_in.clone().filter(|mark| mark.present && score > 0);

        let grade = GradeRecord {
            user_id: user_id.into(),
            late_waived: false,
            attempt,
            grader_user_id: String::new(),
            automatic: false,
            by_rubric: false,
            skipped_curve_ids,
            minimum: None,
            waived_by_final: false,
            imported_score: Some(score),
            from_file: team_files::follows_team(store, assignment, Some(&before))?,
            check_in,
            earlier_totals: earlier_attempts::totals(&before, attempt),
            ..before
        };
        Ok(curves::with_raw_score(grade, score))
    }

    /// Returns true if the late penalty may apply to an imported score.
    fn may_deduct(&self, waived_by: WaivedBy) -> bool {
        match waived_by {
            WaivedBy::Nobody => true,
            // Raw scores correct an earlier import of the same file as final scores, so they end its waivers.
            WaivedBy::Import => matches!(self.score_kind, ScoreKind::Raw | ScoreKind::MayBeRaw),
            WaivedBy::Grader => false,
        }
    }

    /// Returns the attempt that an imported score is for.
    ///
    /// A final score corrects the previous grade, and later submissions stay in the grading queue. A score before
    /// deductions is for the attempt that counts, like a typed one. So is a score over one for missing work.
    fn attempt_for(
        &self,
        assignment: &AssignmentRecord,
        user_id: &UserId,
        before: Option<&GradeRecord>,
    ) -> Result<u32> {
        Ok(match before {
            Some(before) if before.attempt > 0 && self.score_kind.may_be_final() => before.attempt,
            _ => effective_attempt::attempt(self.view.store, assignment.id(), user_id)?,
        })
    }

    /// Applies the late penalty and the curves to `on_time`, which holds the file's score. Returns `None` if the penalty must be waived.
    fn with_late_penalty(
        &self,
        plan: &Plan,
        assignment: &AssignmentRecord,
        on_time: GradeRecord,
    ) -> Result<Option<GradeRecord>> {
        let view = self.view;
        let course = &plan.access.course;
        let typed = GradeRecord { grader_user_id: view.actor.user_id().into(), ..on_time };
        let score = typed.entered_score;
        let is_before_deductions = self.score_kind != ScoreKind::Final;

        let entered = if is_before_deductions {
            Some(score)
        } else {
            waiver::raw_score_of_final(view, course, assignment, &typed, score)?
        };

        let Some(entered_score) = entered else { return Ok(None) };

        let typed = curves::with_raw_score(typed, entered_score);
        let Some(penalized) = settle::derived(view, course, assignment, typed, Cause::Grader)? else { return Ok(None) };

        let uncurved = grade::score(&penalized) - penalized.curve_points;
        if !is_before_deductions && uncurved != score {
            return Ok(None);
        }
        Ok(Some(GradeRecord { grader_user_id: String::new(), ..penalized }))
    }
}

/// Returns true if an import of final scores waived the late penalty, rather than a grader.
pub(super) fn is_waived_by_import(grade: &GradeRecord) -> bool {
    grade.late_waived && grade.waived_by_final
}

fn is_waived_by_grader(grade: &GradeRecord, attempt: u32) -> bool {
    WaivedBy::of(Some(grade), attempt, false) == WaivedBy::Grader
}
