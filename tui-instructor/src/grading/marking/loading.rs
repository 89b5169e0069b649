//! Loads what grading needs into the model, where it outlives the screen that asked for it.

use std::collections::VecDeque;

use lectern_proto::v1;

use super::work::{Attempt, FileContent, FileText};
use crate::app::model::{AssignmentRef, WorkRef};
use crate::app::{Cx, Job};
use crate::grading::graders::Holds;
use crate::grading::grades::Marks;
use crate::grading::rubrics::Rubric;
use crate::grading::submissions::Submissions;

/// Loads a student's submission, unless it is up to date or already loading.
pub fn ensure_work_loaded(work_ref: &WorkRef, cx: &mut Cx<'_>) {
    if cx.model.grading.needs_load(work_ref) {
        reload_work(work_ref, cx);
    }
}

/// Loads the attempt that counts, and then its files.
pub fn reload_work(work_ref: &WorkRef, cx: &mut Cx<'_>) {
    let request = cx.model.grading.start_load(work_ref);
    let work_ref = work_ref.clone();
    cx.fetch_for_model(Attempt { work_ref: work_ref.clone(), number: 0 }, move |result, cx| {
        let files = result.iter().flat_map(|work| work.shown_files().cloned()).collect();
        if cx.model.grading.finish_load(&work_ref, request, result) {
            ensure_work_loaded(&work_ref, cx);
        }
        load_files(files, cx);
    });
}

/// Loads the files one after another, so that each is shown as soon as it arrives.
fn load_files(mut files: VecDeque<v1::FileRef>, cx: &mut Cx<'_>) {
    let Some(file) = files.pop_front() else { return };
    let file_id = file.file_id.clone();
    cx.fetch_for_model(FileContent { file }, move |result, cx| {
        cx.model.grading.set_file_text(file_id, result.unwrap_or_else(FileText::Failed));
        load_files(files, cx);
    });
}

/// Loads a student's rubric scores.
pub fn load_marks(work_ref: WorkRef, cx: &mut Cx<'_>) {
    let job = Job::query(Marks { user: work_ref.user.clone(), ..work_ref.hw.request() }, move |marks, cx| {
        cx.model.grading.update_marks(&work_ref, &marks);
    });
    cx.start_for_model(job.quiet());
}

pub fn load_rubric(hw: &AssignmentRef, cx: &mut Cx<'_>) {
    let hw = hw.clone();
    cx.start_for_model(Job::query(Rubric::of(&hw), move |rubric, cx| cx.model.grading.set_rubric(&hw, rubric)).quiet());
}

/// Loads who is grading which student.
pub fn load_holds(hw: &AssignmentRef, cx: &mut Cx<'_>) {
    let hw = hw.clone();
    let job = Job::query(hw.request::<Holds>(), |holds, cx| drop(cx.model.cache.holds.insert(hw, holds)));
    cx.start_for_model(job.quiet());
}

pub fn load_submissions(hw: &AssignmentRef, cx: &mut Cx<'_>) {
    let hw = hw.clone();
    let job = Job::query(hw.request::<Submissions>(), move |mut rows, cx| cx.model.set_submissions(&hw, &mut rows));
    cx.start_for_model(job.quiet());
}
