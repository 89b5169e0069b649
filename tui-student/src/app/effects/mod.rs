//! The background work that is more than an operation: the change stream, timers, local files, and the steps that
//! guard drafts, submissions and quiz answers. A screen requests an `Effect`, and the result comes back as a `Message`.

mod message;

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use lectern_client::Call;
use lectern_frontend::session::Session;
use lectern_proto::v1;
use lectern_tui_kit::program::{RETRY_DELAY, Reply};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared;
use lectern_tui_kit::shared::{ChangeWatcher, call_with_key, check_auth};
pub use message::Message;

use crate::app::model::AssignmentRef;
use crate::app::program::Student;
use crate::drafts::{self, Drafts, LocalDraft};
use crate::home::cache;
use crate::quizzes::answers::{self, AnswerRequest, AttemptRef, PendingAnswer};
use crate::submit::sending::SubmitRequest;
use crate::submit::{outbox, sending};

/// The shared state that effects need in order to run. Cheap to clone.
#[derive(Clone)]
pub struct Env(Arc<Inner>);

struct Inner {
    session: Session,
    follower: ChangeWatcher,
    drafts: Drafts,
    /// Whether the home and drafts are copied to this machine's disk.
    keeps_copies: bool,
}

impl Env {
    pub fn new(session: Session) -> Self {
        Self::with_copies(session, true)
    }

    /// Creates an environment that saves the home and drafts on this machine only if `keeps_copies` is set.
    pub fn with_copies(session: Session, keeps_copies: bool) -> Self {
        Self(Arc::new(Inner { session, follower: ChangeWatcher::default(), drafts: Drafts::default(), keeps_copies }))
    }

    /// Returns the session used for server calls.
    pub fn session(&self) -> &Session {
        &self.0.session
    }
}

/// Work that a screen asks to run in the background.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// An effect of the screens shared between programs.
    Shared(shared::Effect),
    /// Subscribes to change events from the server.
    Follow,
    /// Waits, then sends `Message::Paused`.
    Pause {
        /// The delay in milliseconds.
        ms: u64,
    },
    /// Caches the home screen's data on disk.
    SaveHome(Box<v1::GetHomeResponse>),
    /// Reads the cached home data from disk.
    LastHome {
        /// The user whose cache to read.
        username: String,
    },
    /// Clears the cached home data.
    ForgetHome {
        /// The user whose cache to clear.
        username: String,
    },
    /// Loads the local draft, then the server's draft. Sends a message for each.
    OpenDraft {
        assignment_ref: AssignmentRef,
        /// The user who owns the draft.
        username: String,
    },
    /// Loads the server's draft again.
    ReloadDraft(AssignmentRef),
    /// Saves a draft on this machine.
    SaveLocalDraft(AssignmentRef, LocalDraft),
    /// Saves a draft on the server.
    SaveDraft {
        key: String,
        assignment_ref: AssignmentRef,
        /// The user who owns the draft.
        username: String,
        /// The draft's full text.
        text: String,
        /// The server revision that the text is based on.
        base: u64,
        /// Whether the server has switched to a different draft, such as a team's draft, since the last save.
        start_over: bool,
    },
    /// Lists the files that would be submitted from these paths.
    ScanFiles(Vec<PathBuf>),
    /// Submits work to an assignment.
    Submit(SubmitRequest),
    /// Starts a quiz attempt.
    StartQuiz {
        key: String,
        /// The quiz to start.
        assignment_ref: AssignmentRef,
        /// The access code, or empty if the quiz has none.
        access_code: String,
    },
    /// Reads the locally saved answers that the cluster hasn't accepted or refused yet.
    WaitingAnswers(AttemptRef),
    /// Saves an answer locally while an earlier answer to the same question is still being sent.
    SaveLocalAnswer(AttemptRef, PendingAnswer),
    /// Saves an answer on the server, retrying for as long as the cluster is unreachable.
    SaveAnswer(AttemptRef, AnswerRequest),
    /// Submits a quiz attempt.
    FinishQuiz {
        key: String,
        /// The quiz being taken.
        assignment_ref: AssignmentRef,
        attempt: u32,
    },
    /// Sends the work that was queued while the cluster was unreachable.
    SendQueued {
        /// The user whose work to send.
        username: String,
    },
    /// Sends one outbox item now.
    SendFromOutbox {
        /// The user to submit as.
        username: String,
        assignment_ref: AssignmentRef,
        /// The outbox item's id.
        id: String,
    },
}

/// Returns true if the effect changes data, locally or on the server.
pub fn is_change(effect: &Effect) -> bool {
    match effect {
        Effect::Shared(effect) => shared::is_change(effect),
        Effect::ForgetHome { .. }
        | Effect::SaveLocalDraft(..)
        | Effect::SaveDraft { .. }
        | Effect::Submit(_)
        | Effect::SendFromOutbox { .. }
        | Effect::StartQuiz { .. }
        | Effect::SaveLocalAnswer(..)
        | Effect::SaveAnswer(..)
        | Effect::FinishQuiz { .. } => true,
        _ => false,
    }
}

/// Runs an effect and sends its results to `reply`.
pub async fn perform(env: &Env, effect: Effect, reply: &Reply<Student>) {
    let session = env.session();
    let message = match effect {
        Effect::Shared(effect) => return shared::perform(session, effect, reply).await,
        Effect::Follow => return env.0.follower.follow(session, reply).await,
        Effect::Pause { ms } => {
            tokio::time::sleep(Duration::from_millis(ms)).await;
            Message::Paused
        }
        Effect::SaveHome(_) if !env.0.keeps_copies => return,
        Effect::SaveHome(home) => return cache::save(session, &home).await,
        Effect::LastHome { username } => Message::LastHome(cache::read(session, &username).await.map(Box::new)),
        Effect::ForgetHome { username } => return cache::forget(session, &username).await,
        Effect::OpenDraft { assignment_ref, username } => {
            let local_draft = env.0.drafts.read(session, &username, &assignment_ref).await;
            reply.send(Message::KeptDraft(local_draft)).await;
            server_draft(session, &assignment_ref, reply).await
        }
        Effect::ReloadDraft(assignment_ref) => server_draft(session, &assignment_ref, reply).await,
        Effect::SaveLocalDraft(..) if !env.0.keeps_copies => Message::Kept(Ok(())),
        Effect::SaveLocalDraft(assignment_ref, local_draft) => {
            Message::Kept(env.0.drafts.save_local(session, &assignment_ref, local_draft).await)
        }
        Effect::SaveDraft { key, assignment_ref, username, text, base, start_over } => {
            let draft = LocalDraft { username, text, base, synced: true };
            Message::DraftSaved(save_draft(env, &key, &assignment_ref, draft, start_over, reply).await)
        }
        Effect::SendQueued { username } => return outbox::send_all(session, &username, reply).await,
        Effect::SendFromOutbox { username, assignment_ref, id } => {
            let outcome = outbox::send_one(session, &username, &id, reply).await;
            let should_retry = outcome
                .as_ref()
                .is_err_and(|failure| failure.transient || failure.has_reason(lectern_client::Reason::DisksFull));
            outbox::notify_queued(session, reply).await;
            reply.send(Message::HandedIn { place: assignment_ref, outcome }).await;
            if should_retry {
                outbox::send_all(session, &username, reply).await;
            }
            return;
        }
        Effect::ScanFiles(paths) => Message::LookedAt(sending::scan_files(paths).await),
        Effect::Submit(work) => {
            let assignment_ref = work.assignment_ref.clone();
            let outcome = sending::send(session, work, reply).await;
            // Refresh the queue whatever the outcome: the work may have been added to the outbox, or sent from it.
            outbox::notify_queued(session, reply).await;
            Message::HandedIn { outcome, place: assignment_ref }
        }
        Effect::StartQuiz { key, assignment_ref, access_code } => {
            let request = v1::StartQuizAttemptRequest { access_code, ..assignment_ref.request() };
            Message::QuizStarted(call_with_key(session, &key, request, reply).await)
        }
        Effect::WaitingAnswers(attempt) => {
            Message::WaitingAnswers(answers::read(answers::file(session, &attempt)).await)
        }
        Effect::SaveLocalAnswer(attempt, waiting) => {
            return answers::save(answers::file(session, &attempt), waiting).await;
        }
        Effect::SaveAnswer(attempt, sent) => return save_answer(session, &attempt, sent, reply).await,
        Effect::FinishQuiz { key, assignment_ref, attempt } => {
            let request = v1::FinishQuizAttemptRequest { attempt, ..assignment_ref.request() };
            let done = call_with_retries(session, &key, request, reply, Message::AnswerWaits).await;
            Message::QuizFinished(done.map(|done| done.attempt.unwrap_or_default()))
        }
    };
    reply.send(message).await;
}

async fn server_draft(session: &Session, assignment_ref: &AssignmentRef, reply: &Reply<Student>) -> Message {
    Message::ServerDraft(check_auth(drafts::find(assignment_ref, 0, false, session).await, reply).await)
}

/// Saves a draft on the server, after any earlier saves. Also marks the local copy as synced, because the draft screen
/// may be closed by the time the save finishes.
async fn save_draft(
    env: &Env,
    key: &str,
    assignment_ref: &AssignmentRef,
    draft: LocalDraft,
    start_over: bool,
    reply: &Reply<Student>,
) -> Result<v1::SaveDraftResponse, Failure> {
    let (session, drafts) = (env.session(), &env.0.drafts);
    let mut guard = drafts.lock_for_save(&draft.username, assignment_ref).await;
    if start_over {
        guard.reset();
    }
    let request = v1::SaveDraftRequest {
        text: draft.text.clone(),
        base_revision: guard.base(draft.base),
        device_label: session.device_label(),
        ..assignment_ref.request()
    };
    let response = call_with_retries(session, key, request, reply, Message::DraftWaits).await?;
    guard.record_save(&response);
    if env.0.keeps_copies {
        drafts.mark_synced(session, assignment_ref, LocalDraft { base: guard.base(0), ..draft }).await;
    }
    Ok(response)
}

/// Sends an answer, and keeps a copy on disk until the cluster accepts or refuses the answer. The request and the
/// disk write run concurrently, so a slow disk doesn't delay the request or the reply.
async fn save_answer(session: &Session, attempt: &AttemptRef, sent: AnswerRequest, reply: &Reply<Student>) {
    let file = answers::file(session, attempt);
    let request = v1::SaveAnswerRequest {
        attempt: attempt.number,
        number: sent.number,
        answer: Some(sent.answer.clone()),
        base_revision: sent.base,
        ..attempt.quiz.request()
    };
    let (key, last) = (sent.key.clone(), sent.answer.clone());
    let sending = async {
        let saved = call_with_retries(session, &key, request, reply, Message::AnswerWaits).await;
        reply.send(Message::AnswerSaved(saved.clone())).await;
        saved.map(|_| ())
    };
    let ((), decision) = tokio::join!(answers::save(file.clone(), PendingAnswer { sent, last }), sending);
    answers::record_response(file, key, decision).await;
}

/// Retries a write with the same idempotency key until the cluster accepts or refuses it. Reports each transient
/// failure as a `retry_message`.
async fn call_with_retries<Q: Call>(
    session: &Session,
    key: &str,
    request: Q,
    reply: &Reply<Student>,
    retry_message: impl Fn(Failure) -> Message,
) -> Result<Q::Response, Failure> {
    loop {
        match call_with_key(session, key, request.clone(), reply).await {
            Err(failure) if failure.transient => reply.send_lossy(retry_message(failure)),
            answer => return answer,
        }
        tokio::time::sleep(RETRY_DELAY).await;
    }
}
