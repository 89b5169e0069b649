//! Sends typed grades to the cluster and handles the responses.

use lectern_client::Reason;
use lectern_frontend::text::format::parse_points;
use lectern_grading::grade_edit;
use lectern_proto::v1;
use lectern_tui_kit::remote::Failure;

use super::GradingSession;
use crate::app::effects::Effect;
use crate::app::model::{AssignmentRef, WorkRef};
use crate::grading::marking::save::{ParsedGrade, Save, SaveState};

impl GradingSession {
    /// Validates the grade that was typed for a student, and returns the effect that saves the grade.
    ///
    /// Returns `None` if nothing was typed, the grade is unchanged, or the grade was queued behind a save in flight. If
    /// the input can't be saved, keeps the input and returns an error message for the user.
    pub fn start_save(&mut self, work_ref: &WorkRef) -> Result<Option<Effect>, String> {
        if let Some(rubric) = self.rubric_of(work_ref) {
            let (rubric, attempt) = (rubric.clone(), self.shown_attempt(work_ref));
            return match self.sheets.get_mut(work_ref) {
                Some(sheet) => sheet.start_save(work_ref, &rubric, attempt),
                None => Ok(None),
            };
        }
        let Some(input) = self.inputs.get(work_ref) else { return Ok(None) };
        let typed = self.score(work_ref);
        if typed.trim().is_empty() {
            if input.feedback.as_ref().is_none_or(|feedback| feedback.trim().is_empty())
                && !self.grades.contains_key(work_ref)
            {
                self.inputs.remove(work_ref);
                return Ok(None);
            }
            return Err("Not saved yet: the score is missing.".into());
        }
        let score = parse_points(typed.trim())
            .map_err(|_| format!("Not saved: `{typed}` is not a number such as 7 or 7.5."))?;
        let Some(attempt) = input.attempt.or_else(|| self.shown_attempt(work_ref)) else {
            return Err(
                "The submission is not loaded yet. What you typed is kept, and saved once you have seen it.".into()
            );
        };
        if !self.is_rubric_loaded(&work_ref.hw) {
            return Err("Not saved yet: the rubric is not loaded.".into());
        }

        let base_revision = input.seen.unwrap_or_else(|| self.revision(work_ref));
        let (individual, waived) = (self.is_individual(work_ref), self.is_waived(work_ref));
        let parsed = ParsedGrade { score, feedback: self.feedback(work_ref), attempt, individual, waived };
        self.inputs.remove(work_ref);
        if let Some(save) = self.saves.get_mut(work_ref).filter(|save| save.is_in_flight()) {
            save.next = (save.sent_grade() != parsed).then_some(parsed);
            return Ok(None);
        }
        if self.grades.get(work_ref).is_some_and(|grade| parsed.matches(grade)) {
            return Ok(None);
        }
        Ok(Some(self.send_grade(work_ref, parsed, base_revision)))
    }

    pub(super) fn send_grade(&mut self, work_ref: &WorkRef, parsed: ParsedGrade, base_revision: u64) -> Effect {
        let request = v1::SetGradeRequest {
            course: work_ref.hw.course.clone(),
            assignment: work_ref.hw.assignment.clone(),
            user: work_ref.user.clone(),
            score: parsed.score,
            feedback: parsed.feedback,
            attempt: parsed.attempt,
            base_revision,
            reason: String::new(),
            waive_late: parsed.waived,
            only_this_student: parsed.individual,
            keep_curve: grade_edit::is_new_score(self.grades.get(work_ref), parsed.score, parsed.attempt),
            is_final: false,
        };
        let key = lectern_client::new_key();
        let save = Save { key: key.clone(), request: request.clone(), state: SaveState::Pending, next: None };
        self.saves.insert(work_ref.clone(), save);
        Effect::Grade { key, work_ref: work_ref.clone(), request }
    }

    /// Records that a save failed with a transient error and is being retried.
    pub fn set_waiting(&mut self, work_ref: &WorkRef, key: &str, failure: Failure) {
        if let Some(save) = self.saves.get_mut(work_ref).filter(|save| save.key == key) {
            save.state = SaveState::Waiting(failure);
        } else if let Some(sheet) = self.sheets.get_mut(work_ref) {
            sheet.set_waiting(key, failure);
        }
    }

    /// Handles the cluster's response to a grade save. Returns the effect for the next queued save, if any.
    pub fn finish_grade_save(
        &mut self,
        work_ref: &WorkRef,
        key: &str,
        result: Result<v1::Grade, Failure>,
    ) -> Option<Effect> {
        if let Ok(grade) = &result {
            self.update_grade(work_ref, grade);
        }
        let save = self.saves.get_mut(work_ref).filter(|save| save.key == key)?;
        match result {
            Ok(grade) => {
                save.state = SaveState::Saved;
                let next = save.next.take();
                // Input typed while this save was in flight builds on the saved grade, so advance the input's base
                // revision.
                if let Some(input) = self.inputs.get_mut(work_ref) {
                    input.seen = input.seen.max(Some(grade.revision));
                }
                next.map(|next| self.send_grade(work_ref, next, grade.revision))
            }
            Err(failure) => {
                let refused = save.next.take().unwrap_or_else(|| save.sent_grade());
                let attempt_required = failure.has_reason(Reason::AttemptRequired);
                // Once the grader has been told about a conflict, the next save is based on the newest grade.
                let is_conflict = attempt_required || failure.has_reason(Reason::StaleRevision);
                let base_revision = (!is_conflict).then_some(save.request.base_revision);
                save.state = SaveState::Failed(failure);
                let input = self.inputs.entry(work_ref.clone()).or_default();
                input.restore(refused);
                // If the student has submitted again, the next save applies to whichever attempt is shown when that
                // save starts.
                input.attempt.take_if(|_| attempt_required);
                input.seen = base_revision;
                None
            }
        }
    }

    /// Handles the cluster's response to saving rubric scores. Returns the effect for the next queued save, if any.
    pub fn finish_marks_save(
        &mut self,
        work_ref: &WorkRef,
        key: &str,
        result: Result<v1::SetMarksResponse, Failure>,
    ) -> Option<Effect> {
        match result.as_ref().map(|response| &response.grade) {
            Ok(Some(grade)) => self.update_grade(work_ref, grade),
            // Clearing every criterion removes the grade.
            Ok(None) => drop(self.grades.remove(work_ref)),
            Err(_) => {}
        }
        let marking = result.map(|answer| answer.marking.unwrap_or_default());
        let sheet = self.sheets.get_mut(work_ref)?;
        let has_queued = sheet.finish_save(key, marking.as_ref().map_err(Clone::clone));
        if has_queued { self.start_save(work_ref).ok().flatten() } else { None }
    }

    /// Returns the state of the latest save for a student.
    pub fn save_state(&self, work_ref: &WorkRef) -> Option<&SaveState> {
        match self.sheet(work_ref) {
            Some(sheet) => sheet.state(),
            None => self.saves.get(work_ref).map(|save| &save.state),
        }
    }

    pub fn saves_in_flight(&self, hw: &AssignmentRef) -> usize {
        let marks = self.sheets.iter().filter(|(work_ref, sheet)| work_ref.hw == *hw && sheet.is_in_flight()).count();
        self.saves.iter().filter(|(work_ref, save)| work_ref.hw == *hw && save.is_in_flight()).count() + marks
    }
}
