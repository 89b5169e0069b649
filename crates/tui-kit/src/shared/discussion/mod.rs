//! Screens for listing, reading and writing threads and announcements. Students and staff use the same screens. A
//! staff-only action is either kept in a separate action group, or shows students a message that only staff can use it.

mod announcements;
mod compose_drafts;
mod labels;
mod messages;
mod moderation;
mod theirs;
mod thread;
mod threads;
mod tutor;
mod write;

use std::path::Path;

use lectern_cli::messages::published;
use lectern_client::{ClientError, new_key};
use lectern_proto::v1;
use lectern_session::Session;

pub use announcements::{ANNOUNCEMENT, AnnouncementScreen, Announcements, STAFF_ANNOUNCEMENTS};
pub use compose_drafts::Unsent;
pub use moderation::{MODERATION, Moderation};
pub use thread::{THREAD, ThreadScreen};
pub use threads::{THREADS, Threads};
pub use tutor::{PendingAnswer, TutorUpdate};
pub use write::{WRITE, WriteScreen};

use super::{SharedScreens, call, check_auth, list_all};
use crate::action::{EDITING, LIST, READER_MOVES, ROWS, Scope};
use crate::confirmed_change::SendChange;
use crate::program::Reply;
use crate::remote::{Failure, RequestId};
use crate::screen::{Cx, Tone};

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

/// The number of items to request at once, which is the maximum page size.
const PAGE_SIZE: u32 = 500;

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
    /// Load a course's threads.
    Threads {
        /// The course's slug.
        course: String,
    },
    /// Load a thread with all its messages.
    Thread {
        /// The course's slug.
        course: String,
        /// The thread's number.
        number: u64,
    },
    /// Ask the tutor to answer the last message of a thread.
    AskTutor(v1::AskRequest),
    /// Load a material that an answer cites.
    Cited {
        /// The course's slug.
        course: String,
        /// The material's id.
        material: String,
        /// The page to open.
        page: u32,
    },
    /// Load a course's announcements.
    Announcements {
        /// The course's slug.
        course: String,
    },
    /// Load the names of the sections that an announcement can be for.
    Sections {
        /// The course's slug.
        course: String,
    },
    /// Load one announcement.
    Announcement {
        /// The course's slug.
        course: String,
        /// The announcement's id.
        id: String,
    },
    /// Mark a thread or announcement as read. This is best effort: if the request is lost, the item is marked the next
    /// time the user opens it.
    MarkRead(v1::MarkReadRequest),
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
    /// Hide or unhide a message.
    Hide(v1::HideMessageRequest),
    /// Make a thread private.
    MakePrivate(v1::MakeThreadPrivateRequest),
    /// Post an announcement.
    Announce(v1::CreateAnnouncementRequest),
    /// Edit an announcement.
    Edit(v1::UpdateAnnouncementRequest),
    /// Delete an announcement.
    Delete(v1::DeleteAnnouncementRequest),
}

/// The results of the thread and announcement effects.
#[derive(Clone, Debug, PartialEq)]
pub enum Message {
    /// The threads of a course.
    Threads(Result<Vec<v1::Thread>, Failure>),
    /// One thread with its messages.
    Thread(Result<Conversation, Failure>),
    /// An update from the tutor while it answers.
    Tutor(TutorUpdate),
    /// A material that an answer cites, and the page to open.
    Cited(Result<(v1::Material, u32), Failure>),
    /// The announcements of a course.
    Announcements(Result<Vec<v1::Announcement>, Failure>),
    /// The names of a course's sections that have students.
    Sections(Result<Vec<String>, Failure>),
    /// A single announcement.
    Announcement(Result<v1::Announcement, Failure>),
    /// The result of marking an item as read.
    Marked(Result<(), Failure>),
    /// The draft found on this machine, if any.
    DraftLoaded(Option<Unsent>),
    /// Reports that the outgoing text was saved on this machine as a draft. Holds the draft's idempotency key.
    DraftSaved(String),
    /// The result of sending a change.
    Changed(Result<ChangeResult, Failure>),
}

async fn load_sections(session: &Session, course: String) -> lectern_session::Result<Vec<String>> {
    lectern_cli::courses::section::require_audiences(session).await?;
    let sections = session.call(v1::ListSectionsRequest { course }).await?.sections;
    Ok(sections.into_iter().filter(|section| section.students > 0).map(|section| section.name).collect())
}

/// A thread with its messages.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Conversation {
    /// The thread.
    pub thread: v1::Thread,
    /// All its messages, oldest first.
    pub messages: Vec<v1::ThreadMessage>,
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
    /// The announcement was deleted.
    Deleted,
}

/// Returns true if the effect is a write that must finish before the program quits.
pub fn is_change(effect: &Effect) -> bool {
    matches!(effect, Effect::Change { .. } | Effect::SaveDraft { .. } | Effect::DeleteDraft { .. })
}

/// Performs a thread or announcement effect and sends the result, if any, to `reply`.
pub async fn perform<P: SharedScreens>(session: &Session, effect: Effect, reply: &Reply<P>) {
    let message = match effect {
        Effect::AskTutor(request) => Message::Tutor(stream_tutor_answer(session, request, reply).await),
        Effect::Cited { course, material, page } => {
            let found = call(session, v1::GetMaterialRequest { course, material }, reply).await;
            Message::Cited(found.map(|found| (found.material.unwrap_or_default(), page)))
        }
        Effect::Threads { course } => {
            let request = |page_token| v1::ListThreadsRequest {
                course: course.clone(),
                page_size: PAGE_SIZE,
                page_token,
                ..Default::default()
            };
            Message::Threads(list_all(session, request, reply).await)
        }
        Effect::Thread { course, number } => {
            Message::Thread(check_auth(load_conversation(session, course, number).await, reply).await)
        }
        Effect::Announcements { course } => {
            let request =
                |page_token| v1::ListAnnouncementsRequest { course: course.clone(), page_size: PAGE_SIZE, page_token };
            Message::Announcements(list_all(session, request, reply).await)
        }
        Effect::Sections { course } => Message::Sections(check_auth(load_sections(session, course).await, reply).await),
        Effect::Announcement { course, id } => {
            let request =
                |page_token| v1::ListAnnouncementsRequest { course: course.clone(), page_size: PAGE_SIZE, page_token };
            let found = list_all(session, request, reply).await.and_then(|all| {
                let found = all.into_iter().find(|it| it.announcement_id == id);
                found.ok_or_else(|| Failure::local("the announcement was deleted"))
            });
            Message::Announcement(found)
        }
        Effect::MarkRead(request) => Message::Marked(call(session, request, reply).await.map(|_| ())),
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

impl<P: SharedScreens> SendChange<P> for Change {
    fn send(self, key: String, cx: &mut Cx<'_, P>) -> RequestId {
        cx.send_change(key, self)
    }
}

impl<P: SharedScreens> Cx<'_, P> {
    /// Sends a change on behalf of the signed-in user.
    fn send_change(&mut self, key: String, send_change: Change) -> RequestId {
        let username = P::account(self.model).username.clone();
        self.request_discussion(Effect::Change { username, key, change: send_change })
    }
}

/// Opens a loaded announcement, or shows the error if loading failed.
pub(super) fn open_announcement<P: SharedScreens>(found: Result<v1::Announcement, Failure>, cx: &mut Cx<'_, P>) {
    match found {
        Ok(announcement) => cx.push(AnnouncementScreen::new(announcement, P::ROLE)),
        Err(failure) => cx.toast(Tone::Bad, failure.sentence()),
    }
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
            Ok(None) => return TutorUpdate::Failed(Failure::local("it went away before the answer was done")),
            Err(error) => return TutorUpdate::Failed(error.into()),
        }
    }
}

async fn load_conversation(session: &Session, course: String, number: u64) -> Result<Conversation, ClientError> {
    let mut conversation = Conversation::default();
    let mut page_token = String::new();
    loop {
        let request = v1::GetThreadRequest { course: course.clone(), number, page_size: PAGE_SIZE, page_token };
        let mut page = session.call(request).await?;
        conversation.messages.append(&mut page.messages);
        conversation.thread = page.thread.unwrap_or_default();
        if page.next_page_token.is_empty() {
            return Ok(conversation);
        }
        page_token = page.next_page_token;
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
        Change::Ask(request) => {
            ChangeResult::Thread(client.call_with_key(key, request).await?.thread.unwrap_or_default())
        }
        Change::Publish { request, .. } => {
            ChangeResult::Thread(published::check_published(client.call_with_key(key, request).await?)?)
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
        Change::Hide(request) => {
            ChangeResult::Thread(client.call_with_key(key, request).await?.thread.unwrap_or_default())
        }
        Change::MakePrivate(request) => {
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
        Change::Delete(request) => {
            client.call_with_key(key, request).await?;
            ChangeResult::Deleted
        }
    })
}
