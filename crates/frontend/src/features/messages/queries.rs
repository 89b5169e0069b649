//! Reads threads and announcements.

use lectern_client::{Code, Reason};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;

use crate::session::args::AssignmentRef;
use crate::session::{Error, Query, Result, Session};

/// A course's threads.
#[derive(Clone, Debug, PartialEq)]
pub struct ThreadList {
    /// The course's slug.
    pub course: String,
    /// Whether to list only those that wait for an answer.
    pub open_only: bool,
}

impl Query for ThreadList {
    type Output = Vec<v1::Thread>;
    const EVENTS: &[EventKind] = &[EventKind::Thread, EventKind::ReadState];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let Self { course, open_only } = self.clone();
        let all = session.all_pages(v1::ListThreadsRequest { course, open_only, ..Default::default() }).await?;

        // An empty list would claim that nobody has asked anything.
        match closed_forum_note(&all) {
            Some(note) if all.threads.is_empty() => {
                Err(Error::refused(Code::FailedPrecondition, Reason::ExamRunning, note))
            }
            _ => Ok(all.threads),
        }
    }
}

/// Returns a sentence about the exam that has closed the forum to the student, if there is one.
pub fn closed_forum_note(list: &v1::ListThreadsResponse) -> Option<String> {
    let exam = crate::text::clean(&list.running_exam);
    (!exam.is_empty()).then(|| format!("The forum is closed to you while your exam {exam} is running."))
}

/// The threads about a quiz or an exam, oldest first.
#[derive(Clone, Debug, PartialEq)]
pub struct ExamQuestions {
    /// The quiz or exam.
    pub exam: AssignmentRef,
    /// Whether to list only those that wait for the staff.
    pub open_only: bool,
}

impl Query for ExamQuestions {
    type Output = Vec<v1::Thread>;
    const EVENTS: &[EventKind] = &[EventKind::Thread];

    fn course(&self) -> Option<&str> {
        Some(&self.exam.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let request = v1::ListThreadsRequest { open_only: self.open_only, ..self.exam.request() };

        let mut threads = session.list(request).await?;
        threads.reverse();
        Ok(threads)
    }
}

/// A thread with its messages.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Conversation {
    /// The thread.
    pub thread: v1::Thread,
    /// All its messages, oldest first.
    pub messages: Vec<v1::ThreadMessage>,
}

/// One thread with all its messages.
#[derive(Clone, Debug, PartialEq)]
pub struct ThreadMessages {
    /// The course's slug.
    pub course: String,
    /// The thread's number.
    pub number: u64,
}

impl Query for ThreadMessages {
    type Output = Conversation;
    const EVENTS: &[EventKind] = &[EventKind::Thread];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let Self { course, number } = self.clone();
        let all = session.all_pages(v1::GetThreadRequest { course, number, ..Default::default() }).await?;
        Ok(Conversation { thread: all.thread.unwrap_or_default(), messages: all.messages })
    }
}

impl ThreadMessages {
    /// Creates the query for this thread.
    pub fn of(thread: &v1::Thread) -> Self {
        Self { course: thread.course_slug.clone(), number: thread.number }
    }
}

/// A course's announcements, newest first.
#[derive(Clone, Debug, PartialEq)]
pub struct AnnouncementList {
    /// The course's slug.
    pub course: String,
    /// The maximum number.
    pub limit: usize,
}

impl Query for AnnouncementList {
    type Output = Vec<v1::Announcement>;
    const EVENTS: &[EventKind] = &[EventKind::Announcement, EventKind::ReadState];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        session.list_at_most(self.limit, v1::ListAnnouncementsRequest::of(&self.course)).await
    }
}
