//! Screens for listing, reading and writing threads and announcements. Students and staff use the same screens. A
//! staff-only action is either kept in a separate action group, or shows students a message that only staff can use it.

mod announcements;
mod compose_drafts;
mod labels;
mod messages;
mod moderation;
pub mod preview;
mod theirs;
mod thread;
mod threads;
mod tutor;
mod write;

use std::path::Path;

pub use announcements::{ANNOUNCE, ANNOUNCEMENT, AnnouncementScreen, Announcements, STAFF_ANNOUNCEMENTS};
pub use compose_drafts::Unsent;
use lectern_client::{ClientError, Code, Reason, new_key};
use lectern_frontend::features::messages::threads::AnnouncementList;
pub use lectern_frontend::features::messages::threads::Conversation;
use lectern_frontend::session::{Query, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;
pub use moderation::{MODERATION, Moderation};
pub use thread::{THREAD, ThreadScreen};
pub use threads::{ASK, THREADS, Threads};
pub use tutor::{PendingAnswer, TutorUpdate};
pub use write::{WRITE, WriteScreen};

use super::{SharedScreens, check_auth};
use crate::action::{EDITING, LIST, READER_MOVES, ROWS, Scope};
use crate::operation::Job;
use crate::program::Reply;
use crate::remote::{Failure, RequestId};
use crate::screen::Cx;

/// The scope of [`Threads`] as a standalone screen. A program that shows the list in a tab passes a different scope.
pub const THREADS_SCOPE: Scope = Scope { name: "threads", title: "Threads", groups: &[&THREADS, &LIST] };
/// The scope of [`ThreadScreen`].
pub const THREAD_SCOPE: Scope = Scope { name: "thread", title: "Thread", groups: &[&THREAD, &EDITING, &READER_MOVES] };
/// The scope of [`Moderation`].
pub const MODERATION_SCOPE: Scope =
    Scope { name: "moderation", title: "Hiding messages", groups: &[&MODERATION, &ROWS] };
/// The scope of [`Announcements`] for students.
pub const ANNOUNCEMENTS_SCOPE: Scope = Scope { name: "announcements", title: "Announcements", groups: &[&LIST] };
/// The scope of [`AnnouncementScreen`] for students.
pub const ANNOUNCEMENT_SCOPE: Scope = Scope { name: "announcement", title: "Announcement", groups: &[&READER_MOVES] };
/// The scope of [`AnnouncementScreen`] for staff.
pub const STAFF_ANNOUNCEMENT_SCOPE: Scope =
    Scope { name: "announcement", title: "Announcement", groups: &[&ANNOUNCEMENT, &READER_MOVES] };
/// The scope of [`WriteScreen`].
pub const WRITE_SCOPE: Scope = Scope { name: "write", title: "Writing", groups: &[&WRITE, &EDITING] };

/// The role of the user who is viewing the threads and announcements.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// A student, who can ask questions and read posts addressed to the course.
    Student,
    /// A staff member, who can answer and close threads and post announcements.
    Staff,
}

/// The effects of the thread and announcement screens.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Ask the tutor to answer the last message of a thread.
    AskTutor(v1::AskRequest),
    /// Load an unsent draft from this machine.
    LoadDraft {
        /// The author's username.
        username: String,
        /// A change that identifies the draft's subject, such as the thread being answered.
        about: Change,
    },
    /// Save a draft on this machine without sending it.
    SaveDraft {
        /// The author's username.
        username: String,
        /// The idempotency key to use when the draft is sent.
        key: String,
        /// The change that contains the draft's text.
        change: Change,
    },
    /// Delete a draft from this machine.
    DeleteDraft {
        /// The author's username.
        username: String,
        /// The draft's idempotency key.
        key: String,
        /// A change that identifies the draft's subject.
        about: Change,
    },
    /// Send a change to the cluster.
    Change {
        /// The author's username.
        username: String,
        /// The idempotency key, which stays the same across retries.
        key: String,
        /// The change to send.
        change: Change,
    },
}

/// A write to a thread or an announcement.
#[derive(Clone, Debug, PartialEq)]
pub enum Change {
    /// Ask a question.
    Ask(v1::CreateThreadRequest),
    /// Publish a question with its answer.
    Publish {
        /// The number of the thread that the question comes from. This isn't sent to the server.
        from: u64,
        /// The new thread.
        request: v1::CreateThreadRequest,
    },
    /// Request a regrade.
    AskRegrade(v1::RequestRegradeRequest),
    /// Add a message to a thread.
    Reply(v1::ReplyThreadRequest),
    /// Resolve or reopen a thread.
    SetState(v1::SetThreadStateRequest),
    /// Hand a question over from the tutor to the staff.
    HandOver(v1::AskInstructorRequest),
    /// Endorse a tutor's answer, or withdraw the endorsement.
    Endorse(v1::EndorseAnswerRequest),
    /// Post an announcement.
    Announce(v1::CreateAnnouncementRequest),
    /// Edit an announcement.
    Edit(v1::UpdateAnnouncementRequest),
}

/// The results of the thread and announcement effects.
#[derive(Clone, Debug, PartialEq)]
#[allow(clippy::large_enum_variant, reason = "only a few messages exist at a time")]
pub enum Message {
    /// An update from the tutor while it answers.
    Tutor(TutorUpdate),
    /// The draft found on this machine, if any.
    DraftLoaded(Option<Unsent>),
    /// Reports that the outgoing text was saved on this machine as a draft. Holds the draft's idempotency key.
    DraftSaved(String),
    /// The result of sending a change.
    Changed(Result<ChangeResult, Failure>),
}

/// The names of a course's sections that have students. An announcement can be for one of them.
#[derive(Clone, Debug, PartialEq)]
pub struct Audiences {
    /// The course's slug.
    pub course: String,
}

impl Query for Audiences {
    type Output = Vec<String>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output, ClientError> {
        let sections = session.call(v1::ListSectionsRequest { course: self.course.clone() }).await?.sections;
        Ok(sections.into_iter().filter(|section| section.students > 0).map(|section| section.name).collect())
    }
}

/// Marks a thread or an announcement as read. It runs as a query, so that quitting doesn't wait for it. If it is lost,
/// the item is marked when the user next opens it.
#[derive(Clone, Debug, PartialEq)]
pub struct MarkSeen(pub v1::MarkReadRequest);

impl Query for MarkSeen {
    type Output = ();
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<(), ClientError> {
        session.call(self.0.clone()).await.map(drop)
    }
}

/// One announcement.
#[derive(Clone, Debug, PartialEq)]
pub struct AnnouncementDetails {
    /// The course's slug.
    pub course: String,
    /// The announcement's id.
    pub id: String,
}

impl Query for AnnouncementDetails {
    type Output = v1::Announcement;
    const EVENTS: &[EventKind] = &[EventKind::Announcement];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output, ClientError> {
        let all = AnnouncementList { course: self.course.clone(), limit: usize::MAX }.run(session).await?;
        let found = all.into_iter().find(|it| it.announcement_id == self.id);
        found.ok_or_else(|| ClientError::refused(Code::NotFound, Reason::NotFound, "the announcement was deleted"))
    }
}

/// The result of a successful change.
#[derive(Clone, Debug, PartialEq)]
pub enum ChangeResult {
    /// The created or updated thread.
    Thread(v1::Thread),
    /// A message was added to a thread.
    Message {
        /// The updated thread.
        thread: Box<v1::Thread>,
        /// The new message.
        message: Box<v1::ThreadMessage>,
    },
    /// The message whose endorsement was added or withdrawn.
    Endorsed(v1::ThreadMessage),
    /// The created or edited announcement.
    Announcement(v1::Announcement),
}

/// Returns true if the effect is a write that must finish before the program quits.
pub fn is_change(effect: &Effect) -> bool {
    matches!(effect, Effect::Change { .. } | Effect::SaveDraft { .. } | Effect::DeleteDraft { .. })
}

/// Performs a thread or announcement effect and sends the result, if any, to `reply`.
pub async fn perform<P: SharedScreens>(session: &Session, effect: Effect, reply: &Reply<P>) {
    let message = match effect {
        Effect::AskTutor(request) => Message::Tutor(stream_tutor_answer(session, request, reply).await),
        Effect::LoadDraft { username, about } => {
            let Some(file) = compose_drafts::file(session, &username, &about) else { return };
            Message::DraftLoaded(compose_drafts::load_latest(file).await)
        }
        Effect::SaveDraft { username, key, change } => {
            if let Some(file) = compose_drafts::file(session, &username, &change) {
                compose_drafts::save(&file, &key, &change).await;
            }
            return;
        }
        Effect::DeleteDraft { username, key, about } => {
            if let Some(file) = compose_drafts::file(session, &username, &about) {
                compose_drafts::delete(&file, &key).await;
            }
            return;
        }
        Effect::Change { username, key, change } => {
            Message::Changed(send(session, &username, &key, &change, reply).await)
        }
    };
    reply.send(P::message(super::Message::Discussion(message))).await;
}

impl<P: SharedScreens> Cx<'_, P> {
    /// Marks a thread or an announcement as read, and ignores a failure.
    pub fn mark_seen(&mut self, request: v1::MarkReadRequest) {
        self.start_for_model(Job::query(MarkSeen(request), |(), _| {}).quiet());
    }

    /// Sends a change on behalf of the signed-in user.
    fn send_change(&mut self, key: String, send_change: Change) -> RequestId {
        let username = P::account(self.model).username.clone();
        self.request_discussion(Effect::Change { username, key, change: send_change })
    }
}

/// Loads an announcement, and opens it.
pub fn open_announcement<P: SharedScreens>(course: &str, id: &str, cx: &mut Cx<'_, P>) {
    let query = AnnouncementDetails { course: course.to_owned(), id: id.to_owned() };
    cx.start(Job::query(query, |announcement, cx| cx.push(AnnouncementScreen::new(announcement, P::ROLE))));
}

/// Asks the tutor and streams its progress to `reply`. Returns the final event or the error.
async fn stream_tutor_answer<P: SharedScreens>(
    session: &Session,
    request: v1::AskRequest,
    reply: &Reply<P>,
) -> TutorUpdate {
    let mut stream = match check_auth(session.client().ask_tutor(request).await, reply).await {
        Ok(stream) => stream,
        Err(failure) => return TutorUpdate::Failed(failure),
    };
    loop {
        match stream.next().await {
            Ok(Some(done @ v1::ask_event::Event::Done(_))) => return TutorUpdate::Event(done),
            Ok(Some(event)) => {
                let message = Message::Tutor(TutorUpdate::Event(event));
                reply.send(P::message(super::Message::Discussion(message))).await;
            }
            Ok(None) => return TutorUpdate::Failed(Failure::local("the connection was lost during the answer")),
            Err(error) => return TutorUpdate::Failed(error.into()),
        }
    }
}

/// Sends a change. If the change contains text, a draft stays on this machine until the cluster has accepted the
/// change.
async fn send<P: SharedScreens>(
    session: &Session,
    username: &str,
    key: &str,
    change: &Change,
    reply: &Reply<P>,
) -> Result<ChangeResult, Failure> {
    let attempt = || async move { check_auth(call_change(session, key, change.clone()).await, reply).await };
    let Some(file) = compose_drafts::file(session, username, change) else {
        return reply.retry_if_closed(attempt).await;
    };
    let _in_flight = compose_drafts::InFlightGuard::new(key);
    save_draft(&file, key, change, reply).await;
    let result = reply.retry_if_closed(attempt).await;
    let is_undecided = result.as_ref().is_err_and(|failure| failure.transient);
    // The cluster remembers the idempotency keys of refused requests, so a refused draft needs a new key before the
    // draft is sent again.
    if !is_undecided && (result.is_ok() || save_draft(&file, &new_key(), change, reply).await) {
        compose_drafts::delete(&file, key).await;
    }
    result
}

/// Saves a draft on this machine and notifies the requesting screen. Returns false if the draft couldn't be saved.
async fn save_draft<P: SharedScreens>(file: &Path, key: &str, change: &Change, reply: &Reply<P>) -> bool {
    let is_saved = compose_drafts::save(file, key, change).await;
    if is_saved {
        reply.send(P::message(super::Message::Discussion(Message::DraftSaved(key.into())))).await;
    }
    is_saved
}

async fn call_change(session: &Session, key: &str, change: Change) -> Result<ChangeResult, ClientError> {
    let client = session.client();
    Ok(match change {
        Change::Ask(request) | Change::Publish { request, .. } => {
            ChangeResult::Thread(client.call_with_key(key, request).await?.thread.unwrap_or_default())
        }
        Change::AskRegrade(request) => {
            ChangeResult::Thread(client.call_with_key(key, request).await?.thread.unwrap_or_default())
        }
        Change::SetState(request) => {
            ChangeResult::Thread(client.call_with_key(key, request).await?.thread.unwrap_or_default())
        }
        Change::Reply(request) => {
            let response = client.call_with_key(key, request).await?;
            ChangeResult::Message {
                thread: Box::new(response.thread.unwrap_or_default()),
                message: Box::new(response.message.unwrap_or_default()),
            }
        }
        Change::HandOver(request) => {
            ChangeResult::Thread(client.call_with_key(key, request).await?.thread.unwrap_or_default())
        }
        Change::Endorse(request) => {
            ChangeResult::Endorsed(client.call_with_key(key, request).await?.message.unwrap_or_default())
        }
        Change::Announce(request) => {
            ChangeResult::Announcement(client.call_with_key(key, request).await?.announcement.unwrap_or_default())
        }
        Change::Edit(request) => {
            ChangeResult::Announcement(client.call_with_key(key, request).await?.announcement.unwrap_or_default())
        }
    })
}
