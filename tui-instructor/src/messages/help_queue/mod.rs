//! Office hours: the help queue, its tickets, and the answers that staff attach to tests.

pub mod alerts;
pub mod args;
pub mod command;
pub mod form;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;
mod ticket;
mod wording;

use lectern_client::Reason;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change, OptionalRead as _, Query, Result, Session};
use lectern_proto::v1::{self, EventKind, Presence, TicketAction};

/// Gives a ticket's student and their teammates all points for its assignment, and finishes the ticket.
#[derive(Clone, Debug, PartialEq)]
pub struct CheckOff {
    course: String,
    ticket: v1::Ticket,
}

impl Change for CheckOff {
    type Output = v1::HandleTicketsResponse;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        let Self { course, ticket } = self;
        let mark = v1::MarkAttendanceRequest {
            course: course.clone(),
            assignment: ticket.assignment_slug,
            users: ticket.student.into_iter().chain(ticket.teammates).map(|it| it.username).collect(),
            presence: Presence::Present.into(),
            ..Default::default()
        };
        // The server's advice is about attendance, which the user didn't ask for.
        session.call(mark).await.map_err(|error| {
            let needs_grading = [Reason::WrongType, Reason::WrongState].into_iter().any(|it| error.is_refused_for(it));
            if needs_grading { error.if_refused("grade it instead of checking it off") } else { error }
        })?;
        session.call(handle(&course, TicketAction::Finish, vec![ticket.number])).await
    }
}

/// Builds the request that handles these tickets, or else all that the user has taken.
fn handle(course: &str, action: TicketAction, numbers: Vec<u64>) -> v1::HandleTicketsRequest {
    v1::HandleTicketsRequest { course: course.to_owned(), action: action.into(), numbers }
}

/// Builds the request that attaches an answer to a test. An empty text deletes the answer.
fn set_answer(hw: &AssignmentRef, test: &str, answer: String) -> v1::SetTestAnswerRequest {
    v1::SetTestAnswerRequest { test: test.to_owned(), text: answer, ..hw.request() }
}

/// An assignment's tests that have an answer, followed by the others that students fail most.
#[derive(Clone, Debug, PartialEq)]
pub struct AnswerableTests(pub AssignmentRef);

/// A row of [`AnswerableTests`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct AnswerableTest {
    name: String,
    /// The number of students who fail it, if it is among the tests that fail most.
    failing: Option<u32>,
    answer: Option<v1::TestAnswer>,
}

impl Query for AnswerableTests {
    type Output = Vec<AnswerableTest>;
    const EVENTS: &[EventKind] = &[EventKind::HelpQueue];

    fn course(&self) -> Option<&str> {
        Some(&self.0.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let AssignmentRef { course, assignment } = self.0.clone();
        let request =
            v1::ListTestAnswersRequest { course: course.clone(), assignment: assignment.clone(), ..Default::default() };
        let answers = session.call(request).await?.answers;
        let activity = session.call(v1::GetActivityRequest { course, assignment }).await.if_available()?;

        let answered = |it: v1::TestAnswer| AnswerableTest { name: it.test.clone(), failing: None, answer: Some(it) };
        let mut tests: Vec<AnswerableTest> = answers.into_iter().map(answered).collect();
        for failed in activity.unwrap_or_default().failed_tests {
            let failing = Some(failed.students);
            match tests.iter_mut().find(|test| test.name == failed.name) {
                Some(test) => test.failing = failing,
                None => tests.push(AnswerableTest { name: failed.name, failing, answer: None }),
            }
        }
        Ok(tests)
    }
}

/// Who came to a course's office hours.
pub type Visits = v1::GetHelpStatisticsRequest;
