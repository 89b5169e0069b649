//! The grading session: loaded submissions, typed scores and feedback, and saves in flight to the cluster.
//!
//! Invariants:
//! - Typed input is never lost, however fast the grader moves on. The input stays in a [`GradeInput`] until it moves
//!   into a [`Save`]. If the save is refused, the input moves back.
//! - At most one save per student is in flight. A later save waits for the one in flight to finish, and then sends the
//!   newest input.
//! - All retries of a save use the same idempotency key, so the save is applied exactly once.
//! - A save is based on the revision that the grade had when the grader began typing. So a save never silently
//!   overwrites another grader's change.

mod drafts;
mod saving;
mod typing;
mod works;

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::v1;
use lectern_tui_kit::remote::Remote;

use super::line_comments::PendingComments;
use super::save::{GradeInput, Save, SaveState};
use super::sheet::Sheet;
use crate::app::model::{AssignmentRef, WorkRef};
use crate::grading::marking::grade_drafts::Drafts;
use crate::grading::marking::work::{FileText, Work};

/// The state of a student's grade, as shown in the student list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GradeState {
    /// Nothing was typed, and there is no grade.
    Blank,
    /// A grade exists.
    Graded,
    /// Only some rubric criteria have a score, so there is no grade yet.
    Partial,
    /// Input was typed but hasn't been sent to the cluster.
    Typed,
    /// A save is in flight.
    Pending,
    /// A save failed with a transient error, and is being retried.
    Waiting,
    /// The grade was saved in this session.
    Saved,
    /// The cluster refused the save.
    Failed,
}

/// Tracks loaded submissions, typed input and saves for all assignments being graded.
#[derive(Default)]
pub struct GradingSession {
    works: BTreeMap<WorkRef, Remote<Work>>,
    /// The keys of `works` in request order. The oldest is evicted first.
    load_order: Vec<WorkRef>,
    /// The number of loads that were started. It tells their responses apart.
    loads: u64,
    file_texts: BTreeMap<String, FileText>,
    /// The newest known grade of each student.
    grades: BTreeMap<WorkRef, v1::Grade>,
    inputs: BTreeMap<WorkRef, GradeInput>,
    saves: BTreeMap<WorkRef, Save>,
    /// Loaded submissions that may have changed on the server.
    expired: BTreeSet<WorkRef>,
    rubrics: BTreeMap<AssignmentRef, v1::Rubric>,
    /// The rubric scores of submissions that have been loaded.
    sheets: BTreeMap<WorkRef, Sheet>,
    /// The keys of the criteria that have a score, according to the submission list.
    scored_criteria: BTreeMap<WorkRef, Vec<String>>,
    /// The students whose grade the cluster refused. A student is only listed once the user has been told about the
    /// refusal.
    pub refused: BTreeSet<WorkRef>,
    /// Line comments that the cluster hasn't saved yet.
    pub pending_comments: PendingComments,
    /// The state of each assignment's draft file, once it has been read from disk.
    draft_files: BTreeMap<AssignmentRef, DraftFile>,
}

/// The state of an assignment's draft file on the local disk.
struct DraftFile {
    drafts: Drafts,
    writing: bool,
    /// Whether the last write failed.
    failed: bool,
}

impl GradingSession {
    /// Returns the number of grades that are typed but not yet sent to the cluster.
    pub fn typed_count(&self) -> usize {
        self.typed_works().count()
    }

    fn typed_works(&self) -> impl Iterator<Item = &WorkRef> {
        let marked = self.sheets.iter().filter(|(_, sheet)| sheet.is_typed()).map(|(work_ref, _)| work_ref);
        self.inputs.keys().chain(marked)
    }

    /// Returns the number of grade saves in flight.
    pub fn saving_count(&self) -> usize {
        let marks = self.sheets.values().filter(|sheet| sheet.is_in_flight()).count();
        self.saves.values().filter(|save| save.is_in_flight()).count() + marks
    }

    /// Stores an assignment's rubric. If the rubric has criteria, overall scores typed before the rubric arrived are
    /// discarded. Typed feedback is kept.
    pub fn set_rubric(&mut self, hw: &AssignmentRef, rubric: v1::Rubric) {
        if !rubric.criteria.is_empty() {
            let typed: Vec<WorkRef> = self.inputs.keys().filter(|work_ref| work_ref.hw == *hw).cloned().collect();
            for work_ref in typed {
                self.move_input_to_sheet(&work_ref);
            }
        }
        self.rubrics.insert(hw.clone(), rubric);
    }

    /// Moves the feedback and late waiver that were typed for a student into that student's rubric sheet. Discards the
    /// typed overall score. Used when the work turns out to be graded by criteria.
    fn move_input_to_sheet(&mut self, work_ref: &WorkRef) {
        let Some(input) = self.inputs.remove(work_ref) else { return };
        let sheet = self.sheets.entry(work_ref.clone()).or_default();
        if let Some(waived) = input.waived {
            sheet.waive(waived, input.attempt);
        }
        if let Some(feedback) = input.feedback {
            sheet.type_feedback(feedback, Some(sheet.revision(None)), input.attempt);
        }
    }

    /// Returns an assignment's rubric, or `None` if it has no rubric or the rubric isn't loaded yet.
    pub fn rubric(&self, hw: &AssignmentRef) -> Option<&v1::Rubric> {
        self.rubrics.get(hw).filter(|rubric| !rubric.criteria.is_empty())
    }

    /// Returns the rubric for a student's work. For a quiz, each written answer in the attempt is one criterion. For
    /// other work, returns the assignment's rubric.
    pub fn rubric_of(&self, work_ref: &WorkRef) -> Option<&v1::Rubric> {
        self.sheets.get(work_ref).and_then(Sheet::answers).or_else(|| self.rubric(&work_ref.hw))
    }

    /// Returns true if the assignment's rubric has been loaded, even if it is empty.
    pub fn is_rubric_loaded(&self, hw: &AssignmentRef) -> bool {
        self.rubrics.contains_key(hw)
    }

    /// Returns a student's rubric scores, or `None` if there is no rubric.
    pub fn sheet(&self, work_ref: &WorkRef) -> Option<&Sheet> {
        self.rubric_of(work_ref).and_then(|_| self.sheets.get(work_ref))
    }

    /// Returns a student's rubric sheet for editing, along with the attempt currently shown.
    pub fn edit_sheet(&mut self, work_ref: &WorkRef) -> (&mut Sheet, Option<u32>) {
        let attempt = self.shown_attempt(work_ref);
        (self.sheets.entry(work_ref.clone()).or_default(), attempt)
    }

    /// Stores the rubric scores and the resulting grade received from the cluster.
    pub fn update_marks(&mut self, work_ref: &WorkRef, answer: &v1::GetMarkingResponse) {
        if let Some(marking) = &answer.marking {
            self.sheets.entry(work_ref.clone()).or_default().update_saved(marking);
        }
        if let Some(grade) = &answer.grade {
            self.update_grade(work_ref, grade);
        }
    }

    /// Stores a grade received from the cluster, unless a newer revision is already known.
    pub fn update_grade(&mut self, work_ref: &WorkRef, grade: &v1::Grade) {
        let known = self.grades.entry(work_ref.clone()).or_default();
        if grade.revision >= known.revision {
            known.clone_from(grade);
        }
    }

    /// Forgets a student's grade when the cluster reports no grade, since the grade may have been removed. Keeps the
    /// grade if this session has saved it or is saving it, because the cluster may have responded before that save was
    /// applied.
    fn forget_grade(&mut self, work_ref: &WorkRef) {
        if matches!(self.save_state(work_ref), None | Some(SaveState::Failed(_))) {
            self.grades.remove(work_ref);
        }
    }

    /// Updates grades and scored criteria from an assignment's submission list.
    pub fn update_from_submissions(&mut self, hw: &AssignmentRef, rows: &[v1::SubmissionSummary]) {
        for row in rows {
            let Some(person) = &row.submitter else { continue };
            let work_ref = WorkRef { hw: hw.clone(), user: person.username.clone() };
            self.scored_criteria.insert(work_ref.clone(), row.marked.clone());
            match &row.grade {
                Some(grade) => self.update_grade(&work_ref, grade),
                None => self.forget_grade(&work_ref),
            }
        }
    }

    /// Returns a student's newest known grade.
    pub fn grade(&self, work_ref: &WorkRef) -> Option<&v1::Grade> {
        self.grades.get(work_ref)
    }

    /// Returns the unsent input for a student who is graded without a rubric.
    pub fn input(&self, work_ref: &WorkRef) -> Option<&GradeInput> {
        self.inputs.get(work_ref)
    }

    /// Returns the revision of the newest known grade, or 0 if there is none.
    fn revision(&self, work_ref: &WorkRef) -> u64 {
        self.grades.get(work_ref).map_or(0, |grade| grade.revision)
    }

    /// Returns the number of criteria without a score, if the work is partially scored.
    pub fn unscored_criteria(&self, work_ref: &WorkRef) -> Option<usize> {
        let criteria = &self.rubric_of(work_ref)?.criteria;
        let left = match (self.sheets.get(work_ref), self.scored_criteria.get(work_ref)) {
            (Some(sheet), _) => criteria.iter().filter(|it| !sheet.mark(&it.key).given).count(),
            (None, Some(scored)) => criteria.iter().filter(|it| !scored.contains(&it.key)).count(),
            (None, None) => return None,
        };
        (left > 0 && left < criteria.len()).then_some(left)
    }

    pub fn grade_state(&self, work_ref: &WorkRef) -> GradeState {
        match (self.save_state(work_ref), self.is_typed(work_ref)) {
            (Some(SaveState::Failed(_)), true) => GradeState::Failed,
            (_, true) => GradeState::Typed,
            (Some(SaveState::Pending), _) => GradeState::Pending,
            (Some(SaveState::Waiting(_)), _) => GradeState::Waiting,
            _ if self.unscored_criteria(work_ref).is_some() => GradeState::Partial,
            (Some(SaveState::Saved), _) => GradeState::Saved,
            _ if self.grades.contains_key(work_ref) => GradeState::Graded,
            _ => GradeState::Blank,
        }
    }
}
