//! The list of writes that can change grades.

use lectern_cli::args::AssignmentRef;
use lectern_cli::{Session, assignment};
use lectern_proto::v1::{self, rule_change::Request};

use crate::effects::Change;

/// A write that can change grades.
pub trait RuleWrite: Send {
    /// Returns the write as part of a preview.
    fn to_request(&self) -> Request;

    /// Sets whether the write may lower posted grades.
    fn set_lower(&mut self, lower: bool);
}

/// Implements [`RuleWrite`] for each request, and the functions that dispatch on them. An entry has the name of the
/// variant in `Request` and `Change`, and the type of the request.
macro_rules! rule_writes {
    ($($name:ident, $request:ident;)*) => {
        $(impl RuleWrite for v1::$request {
            fn to_request(&self) -> Request {
                Request::$name(self.clone())
            }

            fn set_lower(&mut self, lower: bool) {
                self.lower = lower;
            }
        })*

        /// Returns the write in a screen's change, if it can change grades.
        pub fn in_change(change: &mut Change) -> Option<&mut dyn RuleWrite> {
            match change {
                $(Change::$name(request) => Some(request),)*
                Change::ReplaceAttachments { request, .. } => Some(request),
                Change::DeleteTeam(request) => Some(request),
                Change::PostponeDates(request) => Some(request),
                _ => None,
            }
        }

        /// Returns a copy of the write that may or may not lower posted grades.
        pub(super) fn with_lower(write: &Request, lower: bool) -> Request {
            match write.clone() {
                $(Request::$name(request) => Request::$name(v1::$request { lower, ..request }),)*
                other => other,
            }
        }

        /// Returns the course that the write belongs to.
        pub fn course(write: &Request) -> &str {
            match write {
                $(Request::$name(request) => &request.course,)*
                Request::ChangeGrades(request) => &request.course,
                Request::DeleteTeam(request) => &request.course,
                Request::PostponeDates(request) => &request.course,
                Request::RerunChecks(request) => &request.course,
                Request::UpdateItem(request) => &request.course,
            }
        }
    };
}

rule_writes! {
    RecalculateGrades, RecalculateGradesRequest;
    RegradeItem, RegradeItemRequest;
    SetOverride, SetOverrideRequest;
    SetRubric, SetRubricRequest;
    SetTeam, SetTeamRequest;
    UpdateAssignment, UpdateAssignmentRequest;
    UpdateAssignmentGroup, UpdateAssignmentGroupRequest;
    UpdateCourse, UpdateCourseRequest;
    UpdateEnrollment, UpdateEnrollmentRequest;
    UpdateGradingPolicy, UpdateGradingPolicyRequest;
}

/// Deleting a team never lowers a posted grade.
impl RuleWrite for v1::DeleteTeamRequest {
    fn to_request(&self) -> Request {
        Request::DeleteTeam(self.clone())
    }

    fn set_lower(&mut self, _lower: bool) {}
}

/// More time never lowers a posted grade.
impl RuleWrite for v1::PostponeDatesRequest {
    fn to_request(&self) -> Request {
        Request::PostponeDates(self.clone())
    }

    fn set_lower(&mut self, _lower: bool) {}
}

/// Returns false if the write clearly changes no rule, such as a new title. A preview reads every student's grades, so
/// it is worth skipping.
pub(super) async fn may_change_rules(write: &Request, session: &Session) -> bool {
    match write {
        Request::UpdateCourse(request) => request.grace_seconds.is_some() || request.time_zone.is_some(),
        Request::UpdateEnrollment(request) => request.section.is_some() || !request.more_sections.is_empty(),
        Request::UpdateAssignment(request) => {
            let target = AssignmentRef { course: request.course.clone(), assignment: request.assignment.clone() };
            // If this read fails, so does the preview, which reports the error.
            let Ok(current) = assignment::get(&target, session).await else { return true };
            current.settings.map(rules) != request.settings.clone().map(rules)
        }
        _ => true,
    }
}

/// Clears the settings that aren't grading rules.
fn rules(settings: v1::AssignmentSettings) -> v1::AssignmentSettings {
    v1::AssignmentSettings {
        title: String::new(),
        description: String::new(),
        topics: Vec::new(),
        published: false,
        tutor_ceiling: 0,
        regrades_until_ms: None,
        ..settings
    }
}
