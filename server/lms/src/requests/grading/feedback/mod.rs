//! Bulk feedback: saves grades, comments and files that graders prepared in a folder outside Lectern.
//!
//! Each row sets one student's grade through `grades::set_grade`, so the usual grading rules apply, and can attach
//! files to the grade. A preview runs the same code (see `rules/preview.rs`), so it always matches the real result.

mod files;

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord, RowProblem};
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::{anonymous, curves, grade};
use crate::requests::grading::grades;
use crate::rules::feedback::Feedback;
use crate::rules::settle::Cause;
use crate::rules::typed_score::TypedScore;
use crate::rules::{preview, settle, team_files};
use crate::store::refusal::{Failure, Refusal, bad_row};

pub(crate) use files::{is_visible_to_staff, is_visible_to_student};

/// Whether the feedback files have been uploaded or, in a preview, only declared.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FileState {
    Uploaded,
    OnlyDeclared,
}

/// Saves the feedback for all students in the request. If any row is refused, nothing is saved.
pub(crate) fn give_feedback(
    tx: &mut Tx<'_, '_>,
    request: &v1::GiveFeedbackRequest,
) -> Result<v1::GiveFeedbackResponse> {
    apply_feedback(tx, request, FileState::Uploaded)
}

/// Returns the response that `give_feedback` would give, and its effects on other work, without saving anything.
pub fn preview_feedback(view: &View<'_>, request: &v1::PreviewFeedbackRequest) -> Result<v1::GiveFeedbackResponse> {
    let given = request.feedback.clone().unwrap_or_default();
    preview::run(view, |tx| {
        let mut response = apply_feedback(tx, &given, FileState::OnlyDeclared)?;
        let access = tx.course(&given.course, Role::Staff)?;
        let assignment = grade::gradable_assignment(tx.store, &access, &given.assignment)?;

        // The name beside another assignment's score would tell whose anonymous work has changed.
        if !anonymous::is_active(&assignment) {
            preview::recalculate(tx)?;
            let students = response.changes.iter().filter_map(|change| change.student.as_ref());
            let listed = students.map(|student| tables::Grades.key((assignment.id(), student.user_id()))).collect();
            response.other_changes = preview::other_changes(view, tx, &access, listed)?;
        }
        Ok(response)
    })
}

fn apply_feedback(
    tx: &mut Tx<'_, '_>,
    request: &v1::GiveFeedbackRequest,
    file_state: FileState,
) -> Result<v1::GiveFeedbackResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let assignment = grade::gradable_assignment(tx.store, &access, &request.assignment)?;
    if request.students.len() > limits::FEEDBACK_STUDENTS {
        return refuse(because::too_much_feedback(&limits::FEEDBACK_STUDENTS));
    }

    let batch = Batch {
        access: &access,
        assignment: &assignment,
        reason: &request.reason,
        keep_curve: request.keep_curve,
        file_state,
    };
    let mut seen = BTreeSet::new();
    let mut changes = Vec::new();
    let mut problems = Vec::new();
    // Go on after a refused row, so that the grader learns of all problems at once.
    for (line, row) in (1..).zip(&request.students) {
        match batch.apply_row(tx, row, &mut seen) {
            Ok(change) => changes.push(change),
            Err(Failure::Refused(refusal)) => problems.push(bad_row(line, &*row.user, refusal.words)),
            Err(failure @ Failure::Store(_)) => return Err(failure),
        }
    }

    if !problems.is_empty() {
        return refuse(bad_rows_refusal(problems));
    }
    Ok(v1::GiveFeedbackResponse { changes, other_changes: Vec::new() })
}

/// Returns a refusal that quotes the first of `problems`, and lists them all. There must be at least one.
fn bad_rows_refusal(problems: Vec<RowProblem>) -> Refusal {
    let count = problems.len();
    let first = &problems[0];
    let refusal = because::bad_feedback(&count, &first.subject, &first.words.clone().unwrap_or_default());
    Refusal { rows: problems, ..refusal.with("rows", count) }
}

/// What the rows of one request have in common.
struct Batch<'a> {
    access: &'a CourseAccess,
    assignment: &'a AssignmentRecord,
    reason: &'a str,
    keep_curve: bool,
    file_state: FileState,
}

impl Batch<'_> {
    /// Saves one student's score, feedback and files. `seen` collects the ids of the students in the rows so far.
    fn apply_row(
        &self,
        tx: &mut Tx<'_, '_>,
        row: &v1::StudentFeedback,
        seen: &mut BTreeSet<String>,
    ) -> Result<v1::FeedbackChange> {
        let assignment = self.assignment;
        let student = anonymous::student_by_name(&tx.view(), self.access, assignment, &row.user)?;
        if !seen.insert(student.user_id.clone()) {
            return refuse(because::named_twice());
        }

        let shown = anonymous::person(&tx.view(), assignment, student.user_id())?;
        let stored = grade::grade(tx.store, assignment.id(), student.user_id())?;
        let stored = stored.as_ref();
        let before = stored.map(|stored| grade::to_proto(tx.store, assignment, stored)).transpose()?;

        // Whatever the row leaves out stays as it is.
        let Some(score) = row.score.or(stored.map(|stored| stored.entered_score)) else {
            return refuse(because::feedback_without_score());
        };
        let current_feedback = before.as_ref().map_or("", |grade| &grade.feedback);
        let current_files = before.as_ref().map_or_default(|grade| &grade.feedback_files[..]);
        let feedback = row.feedback.as_deref().unwrap_or(current_feedback);

        let keeps_score = stored.is_some_and(|stored| repeats_score(row, stored, self.keep_curve));
        let keeps_feedback = stored.is_some_and(|stored| stored.feedback == feedback);
        let keeps_files = !row.replace_files || files::are_same(&row.files, current_files);
        if keeps_score && keeps_feedback && keeps_files {
            return Ok(v1::FeedbackChange { student: Some(shown), after: before.clone(), before, changed: false });
        }

        // A raw score in place of a final one pays its late penalty again.
        let ends_waiver = self.keep_curve && !keeps_score && stored.is_some_and(|stored| stored.waived_by_final);
        let request = v1::SetGradeRequest {
            course: self.access.course.course_id.clone(),
            assignment: assignment.assignment_id.clone(),
            user: row.user.clone(),
            score,
            feedback: feedback.into(),
            attempt: row.attempt,
            base_revision: row.base_revision,
            reason: self.reason.into(),
            // A waived late deduction applies to one attempt, and doesn't carry over to later ones.
            waive_late: !ends_waiver
                && stored.is_some_and(|stored| stored.late_waived && stored.attempt == row.attempt),
            // The feedback folder has a row for each team member, so don't apply this grade to the whole team.
            only_this_student: tx.store.contains(tables::TeamAssignments, assignment.id())?,
            keep_curve: self.keep_curve,
            is_final: false,
        };
        let mut after = if keeps_score && let Some(stored) = stored {
            Some(self.save_feedback_only(tx, &student, &request, stored)?)
        } else {
            self.save_grade(tx, student.user_id(), &request, stored)?
        };

        if !keeps_files && let Some(after) = &mut after {
            after.feedback_files = match self.file_state {
                FileState::Uploaded => files::replace(tx, assignment, student.user_id(), row)?,
                FileState::OnlyDeclared => row.files.iter().map(files::to_file_ref).collect(),
            };
        }
        Ok(v1::FeedbackChange { student: Some(shown), before, after, changed: true })
    }

    /// Saves the feedback without the score, so that a score from a rubric, a quiz or tests doesn't become a typed one.
    fn save_feedback_only(
        &self,
        tx: &mut Tx<'_, '_>,
        student: &v1::PersonRef,
        request: &v1::SetGradeRequest,
        before: &GradeRecord,
    ) -> Result<v1::Grade> {
        validate::body("feedback", &request.feedback, limits::BODY_BYTES)?;
        let reason = validate::optional_line("reason", &request.reason)?;
        grade::check_revision(tx.store, request.base_revision, Some(before))?;

        let feedback = Feedback {
            course: &self.access.course,
            assignment: self.assignment,
            student,
            text: &request.feedback,
            reason: &reason,
        };
        let saved = feedback.save(tx, before)?;
        grade::to_proto(tx.store, self.assignment, &saved)
    }

    /// Saves the score and the feedback. Teammates who get equal scores keep sharing their grade.
    fn save_grade(
        &self,
        tx: &mut Tx<'_, '_>,
        user_id: &UserId,
        request: &v1::SetGradeRequest,
        before: Option<&GradeRecord>,
    ) -> Result<Option<v1::Grade>> {
        let mut after = grades::set_grade(tx, request)?.grade;

        if team_files::follows_team(tx.store, self.assignment, before)? {
            let is_shared = share_if_equal(tx, self.assignment, user_id)?;
            if is_shared && let Some(after) = &mut after {
                after.own = false;
            }
        }
        Ok(after)
    }
}

/// Returns true if `row` leaves the stored score as it is.
fn repeats_score(row: &v1::StudentFeedback, stored: &GradeRecord, keep_curve: bool) -> bool {
    let Some(score) = row.score else { return true };
    if keep_curve && score != curves::shown_raw_score(stored) {
        return false;
    }
    TypedScore { score, attempt: row.attempt, keep_curve: false }.repeats(stored)
}

/// Makes a student's new grade the team's grade, unless a teammate has another score. Returns true if it did.
fn share_if_equal(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, user_id: &UserId) -> Result<bool> {
    let Some(given) = grade::grade(tx.store, assignment.id(), user_id)? else { return Ok(false) };

    let imported = GradeRecord { from_file: true, ..given.clone() };
    settle::put_grade(tx, assignment, Some(&given), &imported, Cause::Details)?;
    team_files::regroup(tx, assignment, user_id, |_| false)?;

    let regrouped = grade::grade(tx.store, assignment.id(), user_id)?;
    Ok(regrouped.is_some_and(|grade| !grade.own))
}

#[cfg(test)]
mod tests;
