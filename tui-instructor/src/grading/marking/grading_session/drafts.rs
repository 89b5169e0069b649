//! Keeps a draft of each typed grade on the local disk until the cluster has saved that grade.

use super::{DraftFile, GradingSession};
use crate::app::effects::Effect;
use crate::app::model::{AssignmentRef, WorkRef};
use crate::grading::marking::grade_drafts;
use crate::grading::marking::grade_drafts::{Drafts, StoredDraft};
use crate::grading::marking::save::GradeInput;

impl GradingSession {
    /// Returns the number of typed grades that have no draft on disk, e.g. because the disk is full.
    pub fn unpersisted_grades(&self) -> usize {
        self.typed_works().filter(|work_ref| !self.persists_drafts(&work_ref.hw)).count()
    }

    /// Returns the number of line comments that the cluster refused to save and that have no draft on disk either.
    pub fn unpersisted_comments(&self) -> usize {
        self.pending_comments.refused().filter(|line_ref| !self.persists_drafts(&line_ref.work_ref.hw)).count()
    }

    pub(super) fn persists_drafts(&self, hw: &AssignmentRef) -> bool {
        self.draft_files.get(hw).is_some_and(|file| !file.failed)
    }

    /// Restores an assignment's draft grades and comments, as if the grader had just typed them. Never overwrites newer
    /// input, and does nothing if the drafts were already restored. Returns the effects that resend any restored line
    /// comments.
    pub fn restore_drafts(&mut self, hw: &AssignmentRef, drafts: Drafts) -> Vec<Effect> {
        let mut comments = Vec::new();
        if self.draft_files.contains_key(hw) {
            return comments;
        }
        for (key, draft) in &drafts {
            let work_ref = WorkRef { hw: hw.clone(), user: grade_drafts::student_of(key).into() };
            match draft {
                StoredDraft::ByRubric(marks) => self.sheets.entry(work_ref).or_default().restore_draft(marks.clone()),
                StoredDraft::Comment(comment) => {
                    comments.extend(self.pending_comments.restore_draft(work_ref, comment.clone()));
                }
                StoredDraft::Whole(_) if self.saves.contains_key(&work_ref) => {}
                StoredDraft::Whole(input) => {
                    self.inputs.entry(work_ref).or_insert_with(|| input.clone());
                }
            }
        }
        self.draft_files.insert(hw.clone(), DraftFile { drafts, writing: false, failed: false });
        if let Some(rubric) = self.rubrics.get(hw).cloned() {
            self.set_rubric(hw, rubric);
        }
        comments
    }

    /// Starts writing an assignment's draft file, and returns the old and new drafts. Returns `None` if nothing
    /// changed, if another write is in progress, or if the file hasn't been read yet.
    pub fn begin_draft_write(&mut self, hw: &AssignmentRef) -> Option<(Drafts, Drafts)> {
        let drafts = self.unsaved_drafts(hw);
        let file = self.draft_files.get_mut(hw).filter(|file| !file.writing && file.drafts != drafts)?;
        file.writing = true;
        Some((std::mem::replace(&mut file.drafts, drafts.clone()), drafts))
    }

    /// Records the outcome of writing an assignment's draft file.
    pub fn finish_draft_write(&mut self, hw: &AssignmentRef, succeeded: bool) {
        if let Some(file) = self.draft_files.get_mut(hw) {
            (file.writing, file.failed) = (false, !succeeded);
        }
    }

    /// Collects an assignment's grades and line comments that the grader has entered but the cluster may not have
    /// saved.
    pub(super) fn unsaved_drafts(&self, hw: &AssignmentRef) -> Drafts {
        let sent = self.saves.iter().filter(|(_, save)| save.is_in_flight()).map(|(work_ref, _)| work_ref);
        let work_refs = self.inputs.keys().chain(sent).filter(|work_ref| work_ref.hw == *hw);
        let whole = work_refs.map(|work_ref| (work_ref.user.clone(), StoredDraft::Whole(self.unsaved_input(work_ref))));
        let sheets = self.sheets.iter().filter(|(work_ref, _)| work_ref.hw == *hw);
        let marks = sheets.filter_map(|(work_ref, sheet)| {
            Some((work_ref.user.clone(), StoredDraft::ByRubric(sheet.unsaved_input()?)))
        });
        whole.chain(marks).chain(self.pending_comments.unsaved_drafts(hw)).collect()
    }

    /// Returns the unsaved input for a student's grade, combining a save in flight with anything typed since. The
    /// result always records which revision of the grade was being edited. If the input is restored after a restart,
    /// that revision shows whether the grade has changed in the meantime.
    pub(super) fn unsaved_input(&self, work_ref: &WorkRef) -> GradeInput {
        let mut input = self.inputs.get(work_ref).cloned().unwrap_or_default();
        if let Some(sent) = self.pending_grade(work_ref) {
            input.restore(sent);
            input.seen = self.saves.get(work_ref).map(|save| save.request.base_revision);
        }
        input.seen.get_or_insert_with(|| self.revision(work_ref));
        input
    }
}
