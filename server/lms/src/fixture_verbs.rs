//! Short verbs for the requests that many tests send to `cs101`.
//!
//! A verb leaves the fields that it doesn't name at their defaults. To set another field, pass the whole request to
//! [`Class::send`] or [`Class::ask`].

use lectern_proto::{POINT, v1};

use crate::fixture::{Class, RunResult, cs101, on};

/// A user who changes the class, as in `class.by("ines").post_grades("hw1")`.
pub(crate) struct Sender<'a> {
    class: &'a mut Class,
    who: &'a str,
}

/// A user who looks at the class, as in `class.view_of("ada").my_grades()`.
pub(crate) struct Reader<'a> {
    class: &'a Class,
    who: &'a str,
}

impl Class {
    pub(crate) fn by<'a>(&'a mut self, who: &'a str) -> Sender<'a> {
        Sender { class: self, who }
    }

    pub(crate) fn view_of<'a>(&'a self, who: &'a str) -> Reader<'a> {
        Reader { class: self, who }
    }
}

fn owned(names: &[&str]) -> Vec<String> {
    names.iter().map(|&name| name.to_owned()).collect()
}

impl Sender<'_> {
    pub(crate) fn set_course_state(self, state: v1::CourseState) -> RunResult<v1::UpdateCourseResponse> {
        self.class.send(self.who, v1::UpdateCourseRequest { state: Some(state.into()), ..cs101() })
    }

    pub(crate) fn enroll(self, user: &str, kind: v1::EnrollmentType) -> RunResult<v1::EnrollResponse> {
        self.class.send(self.who, v1::EnrollRequest { user: user.into(), r#type: kind.into(), ..cs101() })
    }

    pub(crate) fn set_enrollment_state(
        self,
        user: &str,
        state: v1::EnrollmentState,
    ) -> RunResult<v1::UpdateEnrollmentResponse> {
        let request = v1::UpdateEnrollmentRequest { user: user.into(), state: Some(state.into()), ..cs101() };
        self.class.send(self.who, request)
    }

    pub(crate) fn set_team(self, team_set: &str, team: &str, members: &[&str]) -> RunResult<v1::SetTeamResponse> {
        let request =
            v1::SetTeamRequest { team_set: team_set.into(), team: team.into(), members: owned(members), ..cs101() };
        self.class.send(self.who, request)
    }

    pub(crate) fn create_assignment(
        self,
        slug: &str,
        settings: v1::AssignmentSettings,
    ) -> RunResult<v1::CreateAssignmentResponse> {
        let request = v1::CreateAssignmentRequest { slug: slug.into(), settings: Some(settings), ..cs101() };
        self.class.send(self.who, request)
    }

    /// Applies `change` to the settings that the instructor sees, and saves them on top of the current revision.
    pub(crate) fn update_assignment(
        self,
        assignment: &str,
        change: impl FnOnce(&mut v1::AssignmentSettings),
    ) -> RunResult<v1::UpdateAssignmentResponse> {
        let v1::Assignment { mut settings, revision, .. } = self.class.view_of("ines").assignment(assignment).unwrap();
        change(settings.as_mut().unwrap());
        self.class.send(self.who, v1::UpdateAssignmentRequest { settings, revision, ..on(assignment) })
    }

    pub(crate) fn save_draft(self, assignment: &str, text: &str) -> RunResult<v1::SaveDraftResponse> {
        self.class.send(self.who, v1::SaveDraftRequest { text: text.into(), ..on(assignment) })
    }

    pub(crate) fn submit(self, assignment: &str, text: &str) -> RunResult<v1::SubmitResponse> {
        self.class.send(self.who, v1::SubmitRequest { text: text.into(), ..on(assignment) })
    }

    pub(crate) fn choose_attempt(self, assignment: &str, attempt: u32) -> RunResult<v1::ChooseAttemptResponse> {
        self.class.send(self.who, v1::ChooseAttemptRequest { attempt, ..on(assignment) })
    }

    pub(crate) fn accept_late_work(self, request_id: String) -> RunResult<v1::DecideExtensionRequestResponse> {
        self.class.send(self.who, v1::DecideExtensionRequestRequest { request_id, accept: true, ..cs101() })
    }

    /// Gives a first grade, in whole points, to a student who has submitted nothing.
    pub(crate) fn grade(self, assignment: &str, user: &str, points: i64) -> RunResult<v1::SetGradeResponse> {
        self.class.send(self.who, v1::SetGradeRequest { user: user.into(), score: points * POINT, ..on(assignment) })
    }

    /// Gives a first grade, in whole points, to an attempt.
    pub(crate) fn grade_attempt(
        self,
        assignment: &str,
        user: &str,
        attempt: u32,
        points: i64,
    ) -> RunResult<v1::SetGradeResponse> {
        let request = v1::SetGradeRequest { user: user.into(), attempt, score: points * POINT, ..on(assignment) };
        self.class.send(self.who, request)
    }

    pub(crate) fn post_grades(self, assignment: &str) -> RunResult<v1::PostGradesResponse> {
        self.class.send(self.who, v1::PostGradesRequest { ..on(assignment) })
    }

    pub(crate) fn hide_grades(self, assignment: &str) -> RunResult<v1::PostGradesResponse> {
        self.class.send(self.who, v1::PostGradesRequest { hide: true, ..on(assignment) })
    }

    pub(crate) fn post_grades_of(self, assignment: &str, users: &[&str]) -> RunResult<v1::PostGradesResponse> {
        self.class.send(self.who, v1::PostGradesRequest { users: owned(users), ..on(assignment) })
    }

    pub(crate) fn announce(self, title: &str, body: &str) -> RunResult<v1::CreateAnnouncementResponse> {
        self.class.send(self.who, v1::CreateAnnouncementRequest { title: title.into(), body: body.into(), ..cs101() })
    }

    pub(crate) fn create_thread(
        self,
        title: &str,
        body: &str,
        visibility: v1::ThreadVisibility,
    ) -> RunResult<v1::CreateThreadResponse> {
        let request = v1::CreateThreadRequest {
            title: title.into(),
            body: body.into(),
            visibility: visibility.into(),
            ..cs101()
        };
        self.class.send(self.who, request)
    }

    pub(crate) fn reply(self, number: u64, body: &str) -> RunResult<v1::ReplyThreadResponse> {
        self.class.send(self.who, v1::ReplyThreadRequest { number, body: body.into(), ..cs101() })
    }

    pub(crate) fn mark_thread_read(self, number: u64) -> RunResult<v1::MarkReadResponse> {
        self.class.send(self.who, v1::MarkReadRequest { thread_number: number, ..cs101() })
    }
}

impl Reader<'_> {
    pub(crate) fn home(self) -> RunResult<v1::GetHomeResponse> {
        self.class.ask(self.who, &v1::GetHomeRequest {})
    }

    pub(crate) fn notifications(self) -> RunResult<Vec<v1::Notification>> {
        Ok(self.class.ask(self.who, &v1::ListNotificationsRequest::default())?.notifications)
    }

    pub(crate) fn unread_notifications(self) -> RunResult<Vec<v1::Notification>> {
        let request = v1::ListNotificationsRequest { unread_only: true, ..Default::default() };
        Ok(self.class.ask(self.who, &request)?.notifications)
    }

    pub(crate) fn materials(self) -> RunResult<Vec<v1::Material>> {
        Ok(self.class.ask(self.who, &v1::ListMaterialsRequest { ..cs101() })?.materials)
    }

    pub(crate) fn assignments(self) -> RunResult<Vec<v1::Assignment>> {
        Ok(self.class.ask(self.who, &v1::ListAssignmentsRequest { ..cs101() })?.assignments)
    }

    pub(crate) fn assignment(self, assignment: &str) -> RunResult<v1::Assignment> {
        Ok(self.class.ask(self.who, &v1::GetAssignmentRequest { ..on(assignment) })?.assignment.unwrap())
    }

    pub(crate) fn attempts(self, assignment: &str) -> RunResult<v1::ListAttemptsResponse> {
        self.class.ask(self.who, &v1::ListAttemptsRequest { ..on(assignment) })
    }

    pub(crate) fn submissions(self, assignment: &str) -> RunResult<Vec<v1::SubmissionSummary>> {
        Ok(self.class.ask(self.who, &v1::ListSubmissionsRequest { ..on(assignment) })?.submissions)
    }

    pub(crate) fn my_submission(self, assignment: &str) -> RunResult<v1::GetSubmissionResponse> {
        self.class.ask(self.who, &v1::GetSubmissionRequest { ..on(assignment) })
    }

    pub(crate) fn submission_of(self, assignment: &str, user: &str) -> RunResult<v1::GetSubmissionResponse> {
        self.class.ask(self.who, &v1::GetSubmissionRequest { user: user.into(), ..on(assignment) })
    }

    pub(crate) fn my_grades(self) -> RunResult<v1::ListMyGradesResponse> {
        self.class.ask(self.who, &v1::ListMyGradesRequest { ..cs101() })
    }

    pub(crate) fn gradebook(self) -> RunResult<v1::GetGradebookResponse> {
        self.class.ask(self.who, &v1::GetGradebookRequest { ..cs101() })
    }

    pub(crate) fn threads(self) -> RunResult<Vec<v1::Thread>> {
        Ok(self.class.ask(self.who, &v1::ListThreadsRequest { ..cs101() })?.threads)
    }

    pub(crate) fn thread(self, number: u64) -> RunResult<v1::GetThreadResponse> {
        self.class.ask(self.who, &v1::GetThreadRequest { number, ..cs101() })
    }

    pub(crate) fn audit(self) -> RunResult<Vec<v1::AuditEntry>> {
        Ok(self.class.ask(self.who, &v1::ListAuditRequest { ..cs101() })?.entries)
    }
}
