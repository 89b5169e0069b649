//! Reopens attempts. For a section or the whole class, it leaves out students who may have gone home.

use lectern_proto::v1::ExamineeState;
use lectern_proto::{Release, v1};
use lectern_session::args::AssignmentRef;
use lectern_session::{Change, Error, Query as _, Result, Session};
use lectern_text as text;

use super::{Examinees, usernames};

/// Lets students continue their latest attempt.
#[derive(Clone, Debug, PartialEq)]
pub struct Reopen(pub(super) v1::ReopenQuizAttemptsRequest);

/// The students to leave out of a section or the whole class.
#[derive(Clone, Copy)]
pub(super) struct LeaveOut {
    pub(super) finished: bool,
    pub(super) earlier_sittings: bool,
}

impl Reopen {
    /// Creates the change. With 0 seconds, each student gets the time that they had left.
    pub(super) fn new(
        quiz: &AssignmentRef,
        whom: v1::ExamineeSelection,
        seconds: u32,
        leave_out: LeaveOut,
        reason: String,
    ) -> Self {
        let AssignmentRef { course, assignment } = quiz.clone();
        let is_for_room = whom.users.is_empty();
        Self(v1::ReopenQuizAttemptsRequest {
            course,
            assignment,
            selection: Some(whom),
            seconds,
            reason,
            skip_finished: is_for_room && leave_out.finished,
            skip_earlier_sittings: is_for_room && leave_out.earlier_sittings,
        })
    }
}

impl Change for Reopen {
    type Output = v1::ReopenQuizAttemptsResponse;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        let Self(mut request) = self;
        if session.supports(Release::V0_6).await? {
            return session.call(request).await;
        }

        // An older server leaves nobody out, and can't tell sittings apart.
        request.skip_earlier_sittings = false;
        if std::mem::take(&mut request.skip_finished) {
            return reopen_timed_out_by_name(request, session).await;
        }
        session.call(request).await
    }
}

async fn reopen_timed_out_by_name(
    request: v1::ReopenQuizAttemptsRequest,
    session: &Session,
) -> Result<v1::ReopenQuizAttemptsResponse> {
    let hw = AssignmentRef::new(&request.course, &request.assignment);
    let section = request.selection.clone().unwrap_or_default().section;
    let room = Examinees { hw, section }.run(session).await?.examinees;
    let in_state = |state: ExamineeState| room.iter().filter(|it| it.state() == state).cloned().collect::<Vec<_>>();

    let users = usernames(&in_state(ExamineeState::TimedOut));
    if users.is_empty() {
        return Err(Error::usage(
            "none of these students has run out of time; add time, or include those who finished",
        ));
    }

    let selection = Some(v1::ExamineeSelection { users, ..Default::default() });
    let reopened = session.call(v1::ReopenQuizAttemptsRequest { selection, ..request }).await?;
    Ok(v1::ReopenQuizAttemptsResponse { finished: in_state(ExamineeState::Submitted), ..reopened })
}

/// Returns the sentences to show after reopening. They warn if students may have seen their results, and name up to
/// `max_names` students for each reason why some were left out.
pub(super) fn describe_reopening(done: &v1::ReopenQuizAttemptsResponse, max_names: usize) -> Vec<String> {
    let attempts = text::count(done.examinees.len(), "attempt", "attempts");
    let mut sentences = vec![format!("Reopened {attempts}. The time is running.")];

    let saw_results = done.examinees.iter().filter(|it| it.sees_results).count();
    if saw_results > 0 {
        sentences.push(format!("{} could see their results.", text::count(saw_results, "student", "students")));
    }

    for (left_out, why) in [(&done.finished, "finished"), (&done.earlier_sittings, "were in an earlier sitting")] {
        if !left_out.is_empty() {
            sentences.push(format!("Left out because they {why}: {}.", list_names(left_out, max_names)));
        }
    }
    sentences
}

fn list_names(examinees: &[v1::Examinee], max_names: usize) -> String {
    let mut names = usernames(examinees);
    names.sort_unstable();

    let more = names.len().saturating_sub(max_names);
    names.truncate(max_names);
    if more == 0 { names.join(", ") } else { format!("{} and {more} more", names.join(", ")) }
}
