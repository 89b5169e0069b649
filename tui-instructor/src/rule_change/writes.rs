//! The list of writes that can change grades.

use std::any::Any;

use lectern_client::EncodedCall;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::session::Session;
use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;
use lectern_proto::v1::rule_change::Request;

/// A write that can change grades.
pub trait RuleWrite: Send {
    /// Wraps a copy of the write in a `Request`, so that the server can preview its effect on grades.
    fn to_request(&self) -> Request;

    /// Sets whether the write may lower posted grades.
    fn set_lower(&mut self, lower: bool);
}

/// Implements [`RuleWrite`] for each listed request type, and generates the functions that treat all of them alike.
/// Each entry gives the variant of `Request`, and then the request type.
///
/// Requests in the `lowering` block have a `lower` field, and those in the `keeping` block don't. Those in the
/// `unreviewed` block are sent as they are. A variant that no block lists doesn't compile.
macro_rules! rule_writes {
    (
        lowering { $($name:ident, $request:ident;)* }
        keeping { $($keeping:ident, $keeping_request:ident;)* }
        unreviewed { $($unreviewed:ident;)* }
    ) => {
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

        fn downcast(request: &dyn Any) -> Option<Request> {
            None
                $(.or_else(|| request.downcast_ref::<v1::$request>().map(RuleWrite::to_request)))*
                $(.or_else(|| request.downcast_ref::<v1::$keeping_request>().map(RuleWrite::to_request)))*
        }

        /// Returns the call that sends the write.
        pub(super) fn encode(write: &Request) -> EncodedCall {
            match write {
                $(Request::$name(request) => EncodedCall::new(request),)*
                $(Request::$keeping(request) => EncodedCall::new(request),)*
                $(Request::$unreviewed(request) => EncodedCall::new(request),)*
            }
        }

        /// Returns true if the write lets posted grades fall.
        pub(super) fn may_lower(write: &Request) -> bool {
            match write {
                $(Request::$name(request) => request.lower,)*
                _ => false,
            }
        }

        /// Returns a copy of the write with its `lower` field set. That field decides whether posted grades may fall.
        pub(super) fn with_lower(write: &Request, lower: bool) -> Request {
            match write.clone() {
                $(Request::$name(request) => Request::$name(v1::$request { lower, ..request }),)*
                other => other,
            }
        }

        pub fn course(write: &Request) -> &str {
            match write {
                $(Request::$name(request) => &request.course,)*
                $(Request::$unreviewed(request) => &request.course,)*
                Request::CreateAssignment(request) => &request.course,
                Request::CreateAssignmentGroup(request) => &request.course,
                Request::DecideTimeRequest(request) => &request.course,
                Request::DeleteAssignment(request) => &request.course,
                Request::DeleteAssignmentGroup(request) => &request.course,
                Request::DeleteTeam(request) => &request.course,
                Request::ExtendForOutage(request) => request.extension.as_ref().map_or("", |it| &it.course),
                Request::GiveUnits(request) => &request.course,
                Request::PostponeDates(request) => &request.course,
                Request::SetChecker(request) => &request.course,
            }
        }

        /// Returns an empty request of each reviewed type, with the type's name.
        #[cfg(test)]
        fn examples() -> Vec<(&'static str, Box<dyn Any>)> {
            vec![
                $((stringify!($request), Box::new(v1::$request::default())),)*
                $((stringify!($keeping_request), Box::new(v1::$keeping_request::default())),)*
            ]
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
        CreateAssignment, CreateAssignmentRequest;
        CreateAssignmentGroup, CreateAssignmentGroupRequest;
        DecideTimeRequest, DecideTimeRequestRequest;
        DeleteAssignment, DeleteAssignmentRequest;
        DeleteAssignmentGroup, DeleteAssignmentGroupRequest;
        DeleteTeam, DeleteTeamRequest;
        ExtendForOutage, ExtendForOutageRequest;
        GiveUnits, GiveUnitsRequest;
        PostponeDates, PostponeDatesRequest;
        SetChecker, SetCheckerRequest;
    }
    unreviewed {
        // These change no grade. A corrected answer key only takes effect through `RegradeItem`.
        ArchiveItem;
        CreateItems;
        CreateSection;
        CreateTeamSet;
        UpdateItem;
        // These give scores instead of changing rules, and the user has seen a preview of their own.
        ChangeGrades;
        RerunChecks;
    }
}

/// Returns `request` as a write to review, or `None` if it can't change grades.
pub(super) fn recognize(request: &dyn Any) -> Option<Request> {
    match downcast(request)? {
        Request::ImportRoster(import) if import.preview => None,
        Request::ImportTeams(import) if import.preview => None,
        write => Some(write),
    }
}

/// Returns the assignment that must be published for the write to change a grade, if there is one.
pub(super) fn published_only(write: &Request) -> Option<AssignmentRef> {
    match write {
        Request::DeleteAssignment(request) => Some(AssignmentRef::new(&request.course, &request.assignment)),
        Request::SetChecker(request) => Some(AssignmentRef::new(&request.course, &request.assignment)),
        Request::SetOverride(request) => Some(AssignmentRef::new(&request.course, &request.assignment)),
        Request::SetQuiz(request) => Some(AssignmentRef::new(&request.course, &request.assignment)),
        Request::SetRubric(request) => Some(AssignmentRef::new(&request.course, &request.assignment)),
        _ => None,
    }
}

/// Returns true if the write adds, removes or edits one assignment, which changes how much work lies ahead.
pub(super) fn changes_workload(write: &Request) -> bool {
    matches!(
        write,
        Request::CreateAssignment(_)
            | Request::DeleteAssignment(_)
            | Request::SetChecker(_)
            | Request::SetQuiz(_)
            | Request::SetRubric(_)
            | Request::UpdateAssignment(_)
    )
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
        Request::CreateAssignment(request) => request.settings.as_ref().is_some_and(is_overdue),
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

/// Returns true if the work is published and past its due date, so that it can get the scores for missing work.
fn is_overdue(settings: &v1::AssignmentSettings) -> bool {
    settings.published && settings.due_at_ms.is_some_and(|due| due < jiff::Timestamp::now().as_millisecond())
}

/// Clears the settings that aren't grading rules.
fn rules(settings: v1::AssignmentSettings) -> v1::AssignmentSettings {
    v1::AssignmentSettings {
        title: String::new(),
        description: String::new(),
        topics: Vec::new(),
        published: is_overdue(&settings),
        tutor_ceiling: 0,
        tutor_notes: String::new(),
        regrades_until_ms: None,
        ..settings
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn reviews_every_rule_change_that_the_server_previews() {
        let contract = include_str!("../../../proto/lectern/v1/recalculation.proto");
        let fields =
            contract.lines().skip_while(|line| *line != "message RuleChange {").take_while(|line| *line != "}");
        let mut kinds: BTreeSet<&str> =
            fields.filter_map(|line| line.split_whitespace().next()).filter(|word| word.ends_with("Request")).collect();

        for (name, request) in examples() {
            let write = recognize(&*request).expect(name);
            assert_eq!(format!("{}Request", encode(&write).method.path.rsplit('/').next().unwrap()), name);
            kinds.remove(name);
        }

        let unreviewed: Vec<_> = kinds.iter().map(|name| name.trim_end_matches("Request")).collect();
        let expected = [
            "ArchiveItem",
            "ChangeGrades",
            "CreateItems",
            "CreateSection",
            "CreateTeamSet",
            "RerunChecks",
            "UpdateItem",
        ];
        assert_eq!(unreviewed, expected);
    }

    #[test]
    fn scores_and_previews_of_imports_are_not_reviewed() {
        assert_eq!(recognize(&v1::SetGradeRequest::default()), None);
        assert_eq!(recognize(&v1::ImportRosterRequest { preview: true, ..Default::default() }), None);
        assert_eq!(recognize(&v1::ImportTeamsRequest { preview: true, ..Default::default() }), None);
    }
}
