//! The list of writes that can change grades.

use lectern_features::coursework::assignment;
use lectern_proto::v1;
use lectern_proto::v1::rule_change::Request;
use lectern_session::Session;
use lectern_session::args::AssignmentRef;

/// A write that can change grades.
pub trait RuleWrite: Send {
    /// Wraps a copy of the write in a `Request`, so that the server can preview its effect on grades.
    fn to_request(&self) -> Request;

    /// Sets whether the write may lower posted grades.
    fn set_lower(&mut self, lower: bool);
}

/// Implements [`RuleWrite`] for each listed request type, and generates `with_lower` and `course`. Each
/// entry gives the variant of `Request`, and then the request type. Requests in the `lowering`
/// block have a `lower` field, and those in the `keeping` block don't.
macro_rules! rule_writes {
    (lowering { $($name:ident, $request:ident;)* } keeping { $($keeping:ident, $keeping_request:ident;)* }) => {
        $(impl RuleWrite for v1::$request {
            fn to_request(&self) -> Request {
                Request::$name(self.clone())
            }

            fn set_lower(&mut self, lower: bool) {
                self.lower = lower;
            }
        })*

        $(impl RuleWrite for v1::$keeping_request {
            fn to_request(&self) -> Request {
                Request::$keeping(self.clone())
            }

            fn set_lower(&mut self, _lower: bool) {}
        })*

        /// Returns true if a screen sends a write that can change grades without a preview.
        #[cfg(test)]
        pub fn is_unreviewed(operation: &lectern_tui_kit::operation::Operation<crate::app::Instructor>) -> bool {
            $(operation.get::<v1::$request>().is_some())||* || $(operation.get::<v1::$keeping_request>().is_some())||*
        }

        /// Returns a copy of the write with its `lower` field set. That field decides whether posted grades may fall.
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
                Request::ArchiveItem(request) => &request.course,
                Request::ChangeGrades(request) => &request.course,
                Request::CreateAssignment(request) => &request.course,
                Request::CreateAssignmentGroup(request) => &request.course,
                Request::CreateItems(request) => &request.course,
                Request::CreateSection(request) => &request.course,
                Request::CreateTeamSet(request) => &request.course,
                Request::DeleteAssignment(request) => &request.course,
                Request::DeleteAssignmentGroup(request) => &request.course,
                Request::DecideTimeRequest(request) => &request.course,
                Request::DeleteTeam(request) => &request.course,
                Request::ExtendForOutage(request) => request.extension.as_ref().map_or("", |it| &it.course),
                Request::GiveUnits(request) => &request.course,
                Request::PostponeDates(request) => &request.course,
                Request::RerunChecks(request) => &request.course,
                Request::SetChecker(request) => &request.course,
                Request::UpdateItem(request) => &request.course,
            }
        }
    };
}

rule_writes! {
    lowering {
        ImportRoster, ImportRosterRequest;
        ImportTeams, ImportTeamsRequest;
        RecalculateGrades, RecalculateGradesRequest;
        RegradeItem, RegradeItemRequest;
        SetOverride, SetOverrideRequest;
        SetQuiz, SetQuizRequest;
        SetRubric, SetRubricRequest;
        SetTeam, SetTeamRequest;
        UpdateAssignment, UpdateAssignmentRequest;
        UpdateAssignmentGroup, UpdateAssignmentGroupRequest;
        UpdateCourse, UpdateCourseRequest;
        UpdateEnrollment, UpdateEnrollmentRequest;
        UpdateGradingPolicy, UpdateGradingPolicyRequest;
    }
    keeping {
        CreateAssignmentGroup, CreateAssignmentGroupRequest;
        DecideTimeRequest, DecideTimeRequestRequest;
        DeleteTeam, DeleteTeamRequest;
        ExtendForOutage, ExtendForOutageRequest;
        GiveUnits, GiveUnitsRequest;
        PostponeDates, PostponeDatesRequest;
        SetChecker, SetCheckerRequest;
    }
}

/// Returns false if the write clearly changes no grading rule, for example if it only sets a title. The caller can then
/// skip the preview, which is expensive because it reads every student's grades.
pub(super) async fn may_change_rules(write: &Request, session: &Session) -> bool {
    match write {
        Request::UpdateCourse(request) => request.grace_seconds.is_some() || request.time_zone.is_some(),
        Request::UpdateEnrollment(request) => {
            let returns =
                request.state() == v1::EnrollmentState::Active || request.r#type() == v1::EnrollmentType::Student;
            returns || request.section.is_some() || !request.more_sections.is_empty()
        }
        // The first weight takes every assignment outside a weighted group out of the course grade.
        Request::CreateAssignmentGroup(request) => request.settings.as_ref().is_some_and(|it| it.weight > 0),
        Request::DecideTimeRequest(request) => request.grant,
        Request::SetQuiz(request) => request.base_revision > 0,
        Request::SetChecker(request) => request.settings.is_some() || request.stopped == Some(false),
        // New students have no grades yet, so an import only affects grades if it updates an existing enrolment.
        Request::ImportRoster(request) => {
            let Ok(planned) = session.call(v1::ImportRosterRequest { preview: true, ..request.clone() }).await else {
                return true;
            };
            planned.rows.iter().any(|row| row.action() == v1::ImportAction::Update)
        }
        Request::UpdateAssignment(request) => {
            let target = AssignmentRef { course: request.course.clone(), assignment: request.assignment.clone() };
            // If the assignment can't be read, go on to the preview. It will fail too, and report the error.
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
        // Publishing work that is already overdue gives the scores for missing work.
        published: settings.published
            && settings.due_at_ms.is_some_and(|due| due < jiff::Timestamp::now().as_millisecond()),
        tutor_ceiling: 0,
        tutor_notes: String::new(),
        regrades_until_ms: None,
        ..settings
    }
}
