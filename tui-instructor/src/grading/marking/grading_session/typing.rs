//! Records typed scores and feedback, and decides which values to display.

use lectern_frontend::text::format::points;
use lectern_tui_kit::remote::Remote;

use super::GradingSession;
use crate::app::model::WorkRef;
use crate::grading::marking::save::{GradeInput, ParsedGrade, Save, SaveState};
use crate::grading::marking::sheet::Sheet;

impl GradingSession {
    /// Returns a `GradeInput` with nothing typed in it. It records only the displayed attempt and the current revision.
    ///
    /// Without a rubric, the recorded revision is the grade's revision. With a rubric, it is the revision of
    /// `criterion`, or the overall revision if `criterion` is `None`. The revision is left unset while a save is in
    /// flight, because new input builds on that save's result.
    pub fn empty_input(&self, work_ref: &WorkRef, criterion: Option<&str>) -> GradeInput {
        let attempt = self.shown_attempt(work_ref);
        let is_settled = !self.save_state(work_ref).is_some_and(SaveState::is_in_flight);
        let revision = match self.rubric_of(work_ref) {
            Some(_) => Some(self.sheets.get(work_ref).map_or(0, |sheet| sheet.revision(criterion))),
            None => attempt.map(|_| self.revision(work_ref)),
        };
        GradeInput { attempt, seen: revision.filter(|_| is_settled), ..GradeInput::default() }
    }

    /// Returns the input for a student's grade, creating it if needed. Also forgets any refused save, since the grader
    /// has chosen to keep editing.
    pub(super) fn input_mut(&mut self, work_ref: &WorkRef) -> &mut GradeInput {
        if matches!(self.saves.get(work_ref), Some(Save { state: SaveState::Failed(_), .. })) {
            self.saves.remove(work_ref);
        }
        let empty = self.empty_input(work_ref, None);
        self.inputs.entry(work_ref.clone()).or_insert(empty)
    }

    pub fn type_score(&mut self, work_ref: &WorkRef, score: String) {
        self.input_mut(work_ref).score = Some(score);
    }

    /// Toggles whether the grade applies to this student only or to their whole team.
    pub fn toggle_individual(&mut self, work_ref: &WorkRef) {
        let individual = !self.is_individual(work_ref);
        self.input_mut(work_ref).alone = Some(individual);
    }

    /// Toggles whether the late deduction is waived.
    pub fn toggle_waived(&mut self, work_ref: &WorkRef) {
        let waived = !self.is_waived(work_ref);
        if self.rubric_of(work_ref).is_some() {
            let (sheet, attempt) = self.edit_sheet(work_ref);
            return sheet.waive(waived, attempt);
        }
        self.input_mut(work_ref).waived = Some(waived);
    }

    /// Sets the typed feedback. `initial` holds the attempt and revision that were current when the grader began
    /// typing.
    pub fn type_feedback(&mut self, work_ref: &WorkRef, feedback: String, initial: &GradeInput) {
        if feedback == self.feedback(work_ref) {
            return;
        }
        if self.rubric_of(work_ref).is_some() {
            return self.edit_sheet(work_ref).0.type_feedback(feedback, initial.seen, initial.attempt);
        }
        self.inputs.entry(work_ref.clone()).or_insert_with(|| initial.clone());
        self.input_mut(work_ref).feedback = Some(feedback);
    }

    /// Discards a student's typed input, so that the saved grade is shown again.
    pub fn discard(&mut self, work_ref: &WorkRef) {
        self.inputs.remove(work_ref);
        if let Some(sheet) = self.sheets.get_mut(work_ref) {
            sheet.discard();
        }
    }

    /// Returns true if there is unsent input for a student.
    pub fn is_typed(&self, work_ref: &WorkRef) -> bool {
        self.inputs.contains_key(work_ref) || self.sheets.get(work_ref).is_some_and(Sheet::is_typed)
    }

    /// Returns the attempt that the typed input applies to.
    pub fn typed_attempt(&self, work_ref: &WorkRef) -> Option<u32> {
        let input = self.inputs.get(work_ref).and_then(|input| input.attempt);
        input.or_else(|| self.sheets.get(work_ref).and_then(Sheet::typed_attempt))
    }

    /// Returns the score to display: the typed one, else the one in flight, else the saved one.
    pub fn score(&self, work_ref: &WorkRef) -> String {
        if let (Some(rubric), Some(sheet)) = (self.rubric_of(work_ref), self.sheets.get(work_ref))
            && (sheet.is_typed() || sheet.is_in_flight())
        {
            let (score, complete) = sheet.total(rubric);
            return if complete { points(score.max(0)) } else { String::new() };
        }
        if let Some(score) = self.inputs.get(work_ref).and_then(|input| input.score.clone()) {
            return score;
        }
        match (self.pending_grade(work_ref), self.grades.get(work_ref)) {
            (Some(parsed), _) => points(parsed.score),
            (None, Some(grade)) => points(grade.raw_score()),
            (None, None) => String::new(),
        }
    }

    /// Returns the score to display in lists. Unlike `score`, this method applies the late deduction to a saved score.
    pub fn list_score(&self, work_ref: &WorkRef) -> String {
        let is_unsaved = self.is_typed(work_ref) || self.save_state(work_ref).is_some_and(SaveState::is_in_flight);
        match self.grades.get(work_ref) {
            Some(grade) if !is_unsaved => points(grade.score),
            _ => self.score(work_ref),
        }
    }

    /// Returns the feedback to display: the typed text, else the text in flight, else the saved text.
    pub fn feedback(&self, work_ref: &WorkRef) -> String {
        if let Some(sheet) = self.sheet(work_ref) {
            return sheet.feedback();
        }
        if let Some(feedback) = self.inputs.get(work_ref).and_then(|input| input.feedback.clone()) {
            return feedback;
        }
        match (self.pending_grade(work_ref), self.grades.get(work_ref)) {
            (Some(parsed), _) => parsed.feedback,
            (None, Some(grade)) => grade.feedback.clone(),
            (None, None) => String::new(),
        }
    }

    /// Returns true if the grade applies to this student only, rather than to their whole team.
    pub fn is_individual(&self, work_ref: &WorkRef) -> bool {
        let typed = self.inputs.get(work_ref).and_then(|input| input.alone);
        let latest = || self.pending_grade(work_ref).map(|parsed| parsed.individual);
        typed.or_else(latest).unwrap_or_else(|| self.grades.get(work_ref).is_some_and(|grade| grade.own))
    }

    /// Returns true if the late deduction is waived for the attempt being graded.
    pub fn is_waived(&self, work_ref: &WorkRef) -> bool {
        if let Some(sheet) = self.sheet(work_ref) {
            return sheet.is_waived();
        }
        let attempt = self.typed_attempt(work_ref).or_else(|| self.shown_attempt(work_ref));
        let typed = self.inputs.get(work_ref).and_then(|input| input.waived);
        let latest = || {
            self.pending_grade(work_ref).filter(|parsed| Some(parsed.attempt) == attempt).map(|parsed| parsed.waived)
        };
        let known = || self.grades.get(work_ref).is_some_and(|it| it.late_waived && Some(it.attempt) == attempt);
        typed.or_else(latest).unwrap_or_else(known)
    }

    /// Returns the grade that is queued for saving, or else the one in flight.
    pub(super) fn pending_grade(&self, work_ref: &WorkRef) -> Option<ParsedGrade> {
        let save = self.saves.get(work_ref).filter(|save| save.is_in_flight())?;
        Some(save.next.clone().unwrap_or_else(|| save.sent_grade()))
    }

    /// Returns the number of the attempt being shown, if the submission is loaded.
    pub(super) fn shown_attempt(&self, work_ref: &WorkRef) -> Option<u32> {
        self.works.get(work_ref).and_then(Remote::value).map(|work| work.submission.attempt)
    }
}
