//! Answers in one call everything that a grader needs to know around a `SetGrade`.

use lectern_grading::grade_edit;
use lectern_proto::v1;
use lectern_proto::v1::score_write::Request;

use super::score_write;
use crate::access::prelude::*;
use crate::records::{assignment, effective_attempt, grade, submission};
use crate::requests::grading::bulk;
use crate::store::refusal::Failure;

/// Builds and previews the write that changes some parts of a grade. Staff only.
pub fn prepare_grade(view: &View<'_>, request: &v1::PrepareGradeRequest) -> Result<v1::PrepareGradeResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let assignment = assignment::open(view.store, &access, &request.assignment)?;
    let user_id = submission::resolve_user_for_assignment(view, &access, &assignment, &request.user)?;

    let grade = grade::visible_grade(view, &access, &assignment, &user_id)?;
    let counted_attempt = effective_attempt::attempt(view.store, assignment.id(), &user_id)?;
    let mut response = v1::PrepareGradeResponse {
        write: grade_edit::complete(request.clone(), counted_attempt, grade.as_ref()),
        grade,
        counted_attempt,
        is_team_work: assignment.settings.as_ref().is_some_and(|settings| !settings.team_set.is_empty()),
        ..Default::default()
    };
    let Some(write) = response.write.clone() else { return Ok(response) };

    let notes = v1::ListScoreNotesRequest {
        course: write.course.clone(),
        assignment: write.assignment.clone(),
        user: write.user.clone(),
    };
    let read_notes = |after: &View<'_>| bulk::list_score_notes(after, &notes);
    match score_write::preview_and_read(view, &access, &Request::SetGrade(write), read_notes) {
        Ok((preview, listed)) => {
            response.preview = Some(preview);
            response.notes = listed.notes;
        }
        // The write decides the outcome. It may resume an earlier try, after which its preview is refused.
        Err(Failure::Refused(_)) => {}
        Err(failure) => return Err(failure),
    }
    Ok(response)
}
