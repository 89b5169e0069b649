//! Determines whether a command allows posted grades to be lowered.

use lectern_proto::internal::v1::command::Body;

/// Returns true if the command lets a change of rules lower posted grades.
pub(crate) fn allows_lowering(body: &Body) -> bool {
    match body {
        Body::UpdateAssignment(request) => request.lower,
        Body::UpdateGradingPolicy(request) => request.lower,
        Body::UpdateAssignmentGroup(request) => request.lower,
        Body::SetOverride(request) => request.lower,
        Body::UpdateEnrollment(request) => request.lower,
        Body::UpdateCourse(request) => request.lower,
        Body::SetTeam(request) => request.lower,
        Body::ImportTeams(request) => request.lower,
        Body::ImportRoster(request) => request.lower,
        Body::SetQuiz(request) => request.lower,
        Body::SetRubric(request) => request.lower,
        Body::RegradeItem(request) => request.lower,
        Body::RecalculateGrades(request) => request.lower,
        _ => false,
    }
}
