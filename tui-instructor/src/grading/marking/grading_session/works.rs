//! Caches submissions and prefetches them for the grader. The oldest submissions are evicted first.

use lectern_proto::v1;
use lectern_tui_kit::remote::{Failure, Remote, RequestId};

use super::GradingSession;
use crate::app::model::{AssignmentRef, WorkRef};
use crate::grading::marking::work::{FileText, Work};

/// The maximum number of cached submissions. Evicted ones are reloaded when needed. Typed input and saves in flight are
/// never evicted.
const MAX_CACHED_WORKS: usize = 64;

impl GradingSession {
    /// Marks an assignment's cached submissions as stale, so that each is reloaded when next needed.
    pub fn expire(&mut self, hw: &AssignmentRef) {
        self.expired.extend(self.works.keys().filter(|work_ref| work_ref.hw == *hw).cloned());
    }

    /// Returns a student's submission and its loading state, if it has been requested.
    pub fn work(&self, work_ref: &WorkRef) -> Option<&Remote<Work>> {
        self.works.get(work_ref)
    }

    /// Replaces the line comments of a cached submission, but only if the cached attempt is `attempt`.
    pub fn set_line_comments(&mut self, work_ref: &WorkRef, attempt: u32, comments: Vec<v1::LineComment>) {
        let work = self.works.get_mut(work_ref).and_then(Remote::value_mut);
        if let Some(work) = work.filter(|work| work.submission.attempt == attempt) {
            work.submission.line_comments = comments;
        }
    }

    pub fn file_text(&self, file_id: &str) -> Option<&FileText> {
        self.file_texts.get(file_id)
    }

    /// Returns false if a submission is up to date or already loading.
    pub fn needs_load(&self, work_ref: &WorkRef) -> bool {
        match self.works.get(work_ref) {
            None => true,
            // A submission has only one load in progress at a time. If the submission expires during that load, it is
            // reloaded afterwards.
            Some(work) => !work.is_loading() && (work.value().is_none() || self.expired.contains(work_ref)),
        }
    }

    /// Records that a submission was requested, and evicts the oldest submissions if the cache is full. Returns the id
    /// for [`GradingSession::finish_load`].
    pub fn start_load(&mut self, work_ref: &WorkRef) -> RequestId {
        self.loads += 1;
        let request = RequestId(self.loads);
        self.expired.remove(work_ref);
        self.works.entry(work_ref.clone()).or_default().start(request);
        self.load_order.retain(|other| other != work_ref);
        self.load_order.push(work_ref.clone());
        while self.load_order.len() > MAX_CACHED_WORKS {
            let oldest = self.load_order.remove(0);
            if let Some(work) = self.works.remove(&oldest).and_then(|work| work.value().cloned()) {
                for file in &work.submission.files {
                    if !self.has_file(&file.file_id) {
                        self.file_texts.remove(&file.file_id);
                    }
                }
            }
        }
        request
    }

    /// Stores a loaded submission. Returns true if the submission expired while it was loading and therefore must be
    /// loaded again.
    pub fn finish_load(&mut self, work_ref: &WorkRef, request: RequestId, result: Result<Work, Failure>) -> bool {
        let marking = result.as_ref().ok().and_then(|work| work.marking.clone());
        let is_ungraded = result.as_ref().is_ok_and(|work| work.submission.grade.is_none());
        if let Some(grade) = result.as_ref().ok().and_then(|work| work.submission.grade.as_ref()) {
            self.update_grade(work_ref, grade);
        }
        // An earlier request could return an older attempt.
        let is_current = self.works.get_mut(work_ref).is_some_and(|work| work.finish(request, result));
        if let Some(marking) = marking.filter(|_| is_current) {
            let is_quiz = marking.of_answers;
            self.sheets.entry(work_ref.clone()).or_default().switch_attempt(marking);
            if is_quiz {
                self.move_input_to_sheet(work_ref);
            }
        }
        if is_current && is_ungraded {
            self.forget_grade(work_ref);
        }
        is_current && self.expired.contains(work_ref)
    }

    /// Stores a file's content, but only if a cached submission contains the file.
    pub fn set_file_text(&mut self, file_id: String, text: FileText) {
        if self.has_file(&file_id) {
            self.file_texts.insert(file_id, text);
        }
    }

    /// Returns true if any cached submission contains the file. Team members' submissions share their files.
    pub(super) fn has_file(&self, file_id: &str) -> bool {
        let works = self.works.values().filter_map(Remote::value);
        works.flat_map(|work| &work.submission.files).any(|file| file.file_id == file_id)
    }
}
