//! Explains how a student's scores came about, step by step.

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::{self, ScoreStepKind};

use crate::access::prelude::*;
use crate::records::gradebook_rows::Row;
use crate::records::{anonymous, assignment, submission};
use crate::rules::settle;

/// Explains a student's scores. Students get only their own posted scores. While an assignment is graded anonymously,
/// staff must specify the assignment and identify the student by anonymous number.
pub fn explain_scores(view: &View<'_>, request: &v1::ExplainScoresRequest) -> Result<v1::ExplainScoresResponse> {
    let access = CourseAccess::open_own(view.store, view.actor, &request.course)?;

    let Subject { user_id, assignments } = Subject::of(view, &access, request)?;
    let row = Row::read(view.store, access.course.id(), &user_id)?;
    let oversees = access.oversees(view.store, &user_id)?;

    let mut visible = Vec::new();
    for assignment in &assignments {
        let cell = row.cell(assignment.number);
        if cell.score.is_some() && (oversees || cell.posted) {
            visible.push(assignment);
        }
    }
    let explanations = settle::explain(view, &access.course, &visible, &user_id)?;

    let mut scores = Vec::new();
    for (assignment, mut steps) in visible.into_iter().zip(explanations) {
        if steps.is_empty() {
            continue;
        }
        if oversees && anonymous::is_active(assignment) {
            steps.retain(|step| !may_identify_student(step));
        }

        scores.push(v1::ScoreExplanation {
            assignment_id: assignment.assignment_id.clone(),
            assignment_slug: assignment.slug.clone(),
            steps,
        });
    }
    Ok(v1::ExplainScoresResponse { scores })
}

/// The student and the assignments that a request asks about.
struct Subject {
    user_id: UserIdBuf,
    assignments: Vec<AssignmentRecord>,
}

impl Subject {
    fn of(view: &View<'_>, access: &CourseAccess, request: &v1::ExplainScoresRequest) -> Result<Self> {
        if !request.assignment.is_empty() {
            let assignment = assignment::open(view.store, access, &request.assignment)?;
            let user_id = submission::resolve_user_for_assignment(view, access, &assignment, &request.user)?;
            return Ok(Self { user_id, assignments: vec![assignment] });
        }

        let mut assignments = assignment::visible_assignments(view.store, access)?;
        if access.is_staff() {
            assignments.retain(|assignment| !anonymous::is_active(assignment));
        }
        let user_id = submission::resolve_user(view, access, &request.user)?;
        Ok(Self { user_id, assignments })
    }
}

/// Returns true if a step shows the student's individual dates, late days or excuse.
fn may_identify_student(step: &v1::ScoreStep) -> bool {
    matches!(step.kind(), ScoreStepKind::Late | ScoreStepKind::Spent | ScoreStepKind::Excused)
}
