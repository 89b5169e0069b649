//! Sets and reads marks, the scores for individual rubric criteria.

mod criterion;
mod edit;
mod queries;

use lectern_proto::internal::v1::{AssignmentRecord, MarkingRecord};
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::quizzes::quiz;
use crate::records::{anonymous, grade, marking, team};
use crate::rules::team_grades;

use edit::mark_one;
pub use queries::{criterion_grader, get_marking};
pub(crate) use queries::{find_criterion, marking};

/// Sets the marks for rubric criteria on one attempt. Each change must be based on the current revision of the mark
/// that it changes. For a team submission, the marks are copied to the teammates.
pub(crate) fn set_marks(tx: &mut Tx<'_, '_>, request: &v1::SetMarksRequest) -> Result<v1::SetMarksResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let assignment = grade::gradable_assignment(&*tx.store, &access, &request.assignment)?;
    // Call `require_marks` before looking up the student. Refusals are recorded, and a different order could produce a
    // different refusal, so the order must not change.
    require_marks(&assignment, request)?;

    let student = anonymous::student_by_name(&tx.view(), &access, &assignment, &request.user)?;
    let edited = marking::read(&*tx.store, &assignment, student.user_id(), request.attempt)?;
    let response = mark_one(tx, &access, &assignment, &student, request)?;

    let attempt = response.marking.as_ref().map_or(0, |marking| marking.attempt);
    let user_id = student.user_id().to_owned();
    let has_individual_grade = grade::grade(&*tx.store, assignment.id(), &user_id)?.is_some_and(|grade| grade.own);
    let teammates =
        if has_individual_grade { Vec::new() } else { team::graded_with(&*tx.store, &assignment, &user_id, attempt)? };

    for teammate in teammates {
        let teammate_marking = marking::read(&*tx.store, &assignment, &teammate, attempt)?.unwrap_or_default();
        let mut teammate_request = request.clone();
        for change in &mut teammate_request.marks {
            let mark = teammate_marking.marks.iter().find(|mark| mark.criterion == change.criterion);
            change.base_revision = mark.map_or(0, |mark| mark.revision);
        }

        if let Some(overall) = &mut teammate_request.overall {
            overall.base_revision = teammate_marking.overall_revision;
        }
        if let Some(edited) = edited.as_ref() {
            keep_differences(&mut teammate_request, edited, &teammate_marking);
        }

        let student = team_grades::teammate(&tx.view(), &assignment, &teammate)?;
        mark_one(tx, &access, &assignment, &student, &teammate_request)?;
    }
    Ok(response)
}

/// Makes a teammate's request pass on only what the grader changed in `edited`. A waiver or an import can give the
/// members of a team different adjustments and waivers.
fn keep_differences(request: &mut v1::SetMarksRequest, edited: &MarkingRecord, theirs: &MarkingRecord) {
    let Some(overall) = &mut request.overall else { return };
    if theirs.marks.is_empty() {
        return;
    }

    overall.adjustment += theirs.adjustment - edited.adjustment;
    if overall.waive_late == edited.waive_late {
        overall.waive_late = theirs.waive_late;
    }
}

/// Refuses the request if the assignment has nothing to mark, or if the request has no changes.
fn require_marks(assignment: &AssignmentRecord, request: &v1::SetMarksRequest) -> Result<()> {
    if !assignment.rubric && !quiz::is_quiz(assignment) {
        return refuse(because::no_rubric(&assignment.slug));
    }
    if request.marks.is_empty() && request.overall.is_none() {
        return refuse(because::no_rubric_scores());
    }
    Ok(())
}

#[cfg(test)]
mod tests;
