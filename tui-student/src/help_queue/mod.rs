//! Waiting for a person in office hours. Joining needs a connection, so it never goes through the outbox.

pub mod args;
pub mod command;
pub mod form;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;
pub mod turn;
mod wording;

use lectern_client::LocalFile;
use lectern_frontend::features::checks::remote_tests::RemoteRun;
use lectern_frontend::features::coursework::starter;
use lectern_frontend::session::{Change, Query, Result, Session, guest};
use lectern_proto::v1::{self, EventKind, TicketState};

use crate::app::model::AssignmentRef;
use crate::ui::in_background;

/// What a student needs help with.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Topic {
    pub course: String,
    /// The assignment's slug, or empty.
    pub assignment: String,
    /// The failing test, or empty for the first one.
    pub test: String,
}

impl Topic {
    fn assignment_ref(&self) -> AssignmentRef {
        AssignmentRef::new(&self.course, &self.assignment)
    }

    async fn preview(&self, session: &Session) -> Result<v1::PreviewTicketResponse> {
        let Self { course, assignment, test } = self.clone();
        session.call(v1::PreviewTicketRequest { course, assignment, test }).await
    }

    /// Returns the files of the assignment's working folder, if it has one on this machine.
    async fn working_files(&self, session: &Session) -> Result<Vec<LocalFile>> {
        let name = self.assignment_ref();
        let Some(path) = starter::locate(&name, session).await else { return Ok(Vec::new()) };

        in_background(move || match starter::at(&path, &name)? {
            Some(folder) => Ok(folder.work_files()?.0),
            None => Ok(Vec::new()),
        })
        .await
    }

    fn to_request(&self) -> v1::JoinHelpQueueRequest {
        let Self { course, assignment, test } = self.clone();
        v1::JoinHelpQueueRequest { course, assignment, test, ..Default::default() }
    }
}

/// What a ticket about a topic would carry.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Sharing {
    /// What the server would attach, and the staff's answers.
    pub preview: v1::PreviewTicketResponse,
    /// The working files that the student could send instead of their submission.
    pub files: Vec<LocalFile>,
}

impl Query for Topic {
    type Output = Sharing;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Sharing> {
        let preview = self.preview(session).await?;
        let takes_files = !self.assignment.is_empty() && preview.files_refusal.is_empty() && !guest::is_on();
        let files = if takes_files { self.working_files(session).await? } else { Vec::new() };
        Ok(Sharing { preview, files })
    }
}

/// Joins a queue. The student must have agreed to send the files.
#[derive(Clone, Debug, PartialEq)]
pub struct Join {
    /// The request, without a run.
    pub request: v1::JoinHelpQueueRequest,
    /// The working files to share. They are tested like those of `test run`.
    pub files: Vec<LocalFile>,
}

impl Change for Join {
    type Output = v1::Ticket;

    async fn apply(self, session: &Session) -> Result<v1::Ticket> {
        let Self { request, files } = self;
        if files.is_empty() {
            return Ok(session.call(request).await?.ticket.unwrap_or_default());
        }

        let name = AssignmentRef::new(&request.course, &request.assignment);
        let run = session.once("run", Box::pin(RemoteRun::begin(&name, files, session))).await?;
        let run_id = session.once("upload", Box::pin(run.upload(session))).await?;
        let joined = session.call(v1::JoinHelpQueueRequest { run_id, ..request }).await;

        // Without an answer, the ticket may exist and need the files.
        if joined.as_ref().is_err_and(lectern_frontend::session::Error::is_permanent_refusal) {
            run.cancel(session).await;
        }
        Ok(joined?.ticket.unwrap_or_default())
    }
}

fn set_state(course: &str, state: TicketState) -> v1::UpdateTicketRequest {
    v1::UpdateTicketRequest { course: course.to_owned(), state: state.into(), seat: None }
}
