//! Side effects of the full-screen program: server calls, the change stream and local files. A screen requests an
//! `Effect`, `perform` runs it, and the result comes back as a `Message`.

use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use lectern_cli::courses::home;
use lectern_cli::coursework::receipt;
use lectern_client::Call;
use lectern_proto::v1;
use lectern_session::Session;
use lectern_tui_kit::program::{RETRY_DELAY, Reply};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared::{self, ChangeWatcher, call_with_key, check_auth};

use crate::answers::PendingAnswer;
use crate::drafts::{Drafts, LocalDraft};
use crate::last_home;
use crate::model::AssignmentRef;
use crate::program::Student;

mod folder;
mod keys;
mod practice;
mod queued;
mod quizzes;
mod reads;
mod submit;

pub use folder::WorkFile;
pub use keys::KeyChange;
pub use queued::{Queued, QueuedState};
pub use reads::{Message, Read};
pub use submit::{AcceptedAttempt, PickedFile, PickedFiles, Progress, SubmitRequest, SubmitResult};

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
    /// Creates the environment for a session.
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

/// An operation that a screen asks to run in the background.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// An effect of the screens shared between programs.
    Shared(shared::Effect),
    /// Loads something.
    Read(Read),
    /// Subscribes to change events from the server.
    Follow,
    /// Adds or removes an ssh key.
    ChangeSshKeys {
        /// Idempotency key.
        key: String,
        /// The key to add or remove.
        change: KeyChange,
    },
    /// Waits, then sends `Message::Paused`.
    Pause {
        /// The delay in milliseconds.
        ms: u64,
    },
    /// Loads the home screen's data: courses, due work, notifications and recent grades.
    Home,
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
        /// The assignment that the draft is for.
        assignment_ref: AssignmentRef,
        /// The user who owns the draft.
        username: String,
    },
    /// Loads a version of the draft other than the latest.
    OtherDraft(AssignmentRef, OtherVersion),
    /// Saves a draft on this machine.
    SaveLocalDraft(AssignmentRef, LocalDraft),
    /// Saves a draft on the server.
    SaveDraft {
        /// Idempotency key.
        key: String,
        /// The assignment that the draft is for.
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
    /// Creates the working folder for an assignment in the current directory.
    StartFolder(AssignmentRef),
    /// Lists the files that would be submitted from these paths.
    ScanFiles(Vec<PathBuf>),
    /// Submits work to an assignment.
    Submit(SubmitRequest),
    /// Checks in with a room code.
    CheckIn {
        /// Idempotency key.
        key: String,
        /// The request.
        request: v1::CheckInRequest,
    },
    /// Asks for an extension.
    RequestTime {
        /// Idempotency key.
        key: String,
        /// The request.
        request: v1::RequestTimeRequest,
    },
    /// Posts a question about a failed test.
    AskAboutTest {
        /// Idempotency key.
        key: String,
        /// The new thread.
        request: v1::CreateThreadRequest,
    },
    /// Selects the attempt that counts.
    ChooseAttempt {
        /// Idempotency key.
        key: String,
        /// The assignment that the attempt belongs to.
        assignment_ref: AssignmentRef,
        /// The attempt number.
        attempt: u32,
    },
    /// Starts a quiz attempt.
    StartQuiz {
        /// Idempotency key.
        key: String,
        /// The quiz to start.
        assignment_ref: AssignmentRef,
        /// The access code, or empty if the quiz has none.
        access_code: String,
    },
    /// Reads the locally saved answers that the cluster hasn't accepted or refused yet.
    WaitingAnswers {
        /// The user taking the quiz.
        username: String,
        /// The quiz being taken.
        assignment_ref: AssignmentRef,
        /// The attempt number.
        attempt: u32,
    },
    /// Saves an answer locally while an earlier answer to the same question is still being sent.
    SaveLocalAnswer {
        /// The user taking the quiz.
        username: String,
        /// The quiz being taken.
        assignment_ref: AssignmentRef,
        /// The attempt number.
        attempt: u32,
        /// The answer in flight and the answer to send next.
        waiting: PendingAnswer,
    },
    /// Saves an answer on the server, retrying for as long as the cluster is unreachable.
    SaveAnswer {
        /// Idempotency key.
        key: String,
        /// The user taking the quiz.
        username: String,
        /// The quiz being taken.
        assignment_ref: AssignmentRef,
        /// The attempt number.
        attempt: u32,
        /// The question number.
        number: u32,
        /// The student's answer.
        answer: v1::Answer,
        /// The revision of the answer being replaced.
        base: u64,
    },
    /// Submits a quiz attempt.
    FinishQuiz {
        /// Idempotency key.
        key: String,
        /// The quiz being taken.
        assignment_ref: AssignmentRef,
        /// The attempt number.
        attempt: u32,
    },
    /// Requests a practice question.
    Practise {
        /// Idempotency key.
        key: String,
        /// The course's slug.
        course: String,
        /// The topic to practise, or empty for any topic.
        topic: String,
    },
    /// Chooses the style of the tutor's answers.
    SetStyle {
        /// Idempotency key.
        key: String,
        /// The course's slug.
        course: String,
        /// The new style.
        style: v1::ExplanationStyle,
    },
    /// Answers a practice question.
    AnswerPractice {
        /// Idempotency key.
        key: String,
        /// The course's slug.
        course: String,
        /// The question number.
        number: u32,
        /// The student's answer. An empty answer reveals the correct one.
        answer: v1::Answer,
    },
    /// Fetches an attempt's receipt and saves it on this machine.
    SaveReceipt {
        /// The assignment that the attempt belongs to.
        assignment_ref: AssignmentRef,
        /// The attempt number.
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
        /// The assignment that the item is for.
        assignment_ref: AssignmentRef,
        /// The outbox item's id.
        id: String,
    },
    /// Deletes an outbox item.
    DiscardQueued {
        /// The signed-in user.
        username: String,
        /// The outbox item's id.
        id: String,
    },
    /// Joins a team, or leaves the current one.
    SignUp {
        /// Idempotency key.
        key: String,
        /// The course's slug.
        course: String,
        /// The team set's name.
        set: String,
        /// The team to join, or `None` to leave.
        team: Option<String>,
    },
    /// Cancels an unfinished upload.
    CancelUpload {
        /// Idempotency key.
        key: String,
        /// The id of the upload's pledge.
        pledge: String,
    },
}

/// Identifies a version of a draft on the server. The latest revision is never identified this way.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OtherVersion {
    /// The revision with this number.
    Revision(u64),
    /// The text that the student wrote before joining a team.
    BeforeTeam,
}

impl fmt::Display for OtherVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Revision(revision) => write!(f, "Revision {revision}"),
            Self::BeforeTeam => f.write_str("What you wrote alone"),
        }
    }
}

/// A team set and its teams.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Teams {
    /// The team set, including the student's own team.
    pub set: v1::TeamSet,
    /// All teams in the set.
    pub teams: Vec<v1::Team>,
}

/// Returns true if the effect changes data, locally or on the server.
pub fn is_change(effect: &Effect) -> bool {
    match effect {
        Effect::Shared(effect) => shared::is_change(effect),
        Effect::ForgetHome { .. }
        | Effect::SaveLocalDraft(..)
        | Effect::SaveDraft { .. }
        | Effect::StartFolder(_)
        | Effect::Submit(_)
        | Effect::SendFromOutbox { .. }
        | Effect::DiscardQueued { .. }
        | Effect::ChangeSshKeys { .. }
        | Effect::CancelUpload { .. }
        | Effect::SignUp { .. }
        | Effect::ChooseAttempt { .. }
        | Effect::CheckIn { .. }
        | Effect::RequestTime { .. }
        | Effect::AskAboutTest { .. }
        | Effect::StartQuiz { .. }
        | Effect::SaveLocalAnswer { .. }
        | Effect::SaveAnswer { .. }
        | Effect::AnswerPractice { .. }
        | Effect::SetStyle { .. }
        | Effect::FinishQuiz { .. } => true,
        _ => false,
    }
}

/// Runs an effect and sends its results to `reply`.
#[allow(clippy::too_many_lines, reason = "one match arm per effect")]
pub async fn perform(env: &Env, effect: Effect, reply: &Reply<Student>) {
    let session = env.session();
    let message = match effect {
        Effect::Shared(effect) => return shared::perform(session, effect, reply).await,
        Effect::Follow => return env.0.follower.follow(session, reply).await,
        Effect::Read(read) => reads::answer(session, read, reply).await,
        Effect::Pause { ms } => {
            tokio::time::sleep(Duration::from_millis(ms)).await;
            Message::Paused
        }
        Effect::Home => {
            let home = check_auth(home::get(session).await, reply).await;
            reply.send(Message::Home(home.clone())).await;
            if let Ok(home) = home
                && env.0.keeps_copies
            {
                last_home::save(session, &home).await;
            }
            return;
        }
        Effect::LastHome { username } => Message::LastHome(last_home::read(session, &username).await.map(Box::new)),
        Effect::ForgetHome { username } => return last_home::forget(session, &username).await,
        Effect::OpenDraft { assignment_ref, username } => {
            let local_draft = env.0.drafts.read(session, &username, &assignment_ref).await;
            reply.send(Message::KeptDraft(local_draft)).await;
            Message::ServerDraft(reads::draft(session, assignment_ref, None, reply).await)
        }
        Effect::OtherDraft(assignment_ref, other) => {
            Message::ServerDraft(reads::draft(session, assignment_ref, Some(other), reply).await)
        }
        Effect::SaveLocalDraft(..) if !env.0.keeps_copies => Message::Kept(Ok(())),
        Effect::SaveLocalDraft(assignment_ref, local_draft) => {
            Message::Kept(env.0.drafts.save_local(session, &assignment_ref, local_draft).await)
        }
        Effect::SaveDraft { key, assignment_ref, username, text, base, start_over } => {
            let draft = LocalDraft { username, text, base, synced: true };
            Message::DraftSaved(save_draft(env, &key, &assignment_ref, draft, start_over, reply).await)
        }
        Effect::SendQueued { username } => return queued::send_all(session, &username, reply).await,
        Effect::SendFromOutbox { username, assignment_ref, id } => {
            let outcome = queued::send_one(session, &username, &id, reply).await;
            let should_retry = outcome.as_ref().is_err_and(|failure| failure.transient);
            queued::notify_queued(session, reply).await;
            reply.send(Message::HandedIn { place: assignment_ref, outcome }).await;
            if should_retry {
                queued::send_all(session, &username, reply).await;
            }
            return;
        }
        Effect::DiscardQueued { username, id } => {
            let withdrawn = queued::discard(session, &username, &id);
            queued::notify_queued(session, reply).await;
            Message::QueuedWithdrawn(withdrawn)
        }
        Effect::ChangeSshKeys { key, change } => keys::change(session, &key, change, reply).await,
        Effect::StartFolder(assignment_ref) => {
            Message::FolderStarted(check_auth(folder::start(&assignment_ref, session).await, reply).await)
        }
        Effect::ScanFiles(paths) => Message::LookedAt(submit::scan_files(paths).await),
        Effect::Submit(work) => {
            let assignment_ref = work.assignment_ref.clone();
            let outcome = submit::send(session, work, reply).await;
            // Refresh the queue whatever the outcome: the work may have been added to the outbox, or sent from it.
            queued::notify_queued(session, reply).await;
            Message::HandedIn { outcome, place: assignment_ref }
        }
        Effect::CheckIn { key, request } => {
            Message::CheckedIn(call_with_key(session, &key, request, reply).await.map(Box::new))
        }
        Effect::RequestTime { key, request } => {
            let made = call_with_key(session, &key, request, reply).await;
            Message::TimeRequested(made.map(|made| Box::new(made.request.unwrap_or_default())))
        }
        Effect::AskAboutTest { key, request } => {
            let made = call_with_key(session, &key, request, reply).await;
            Message::AskedAboutTest(made.map(|made| Box::new(made.thread.unwrap_or_default())))
        }
        Effect::ChooseAttempt { key, assignment_ref, attempt } => {
            let request = v1::ChooseAttemptRequest {
                course: assignment_ref.course,
                assignment: assignment_ref.assignment,
                attempt,
                ..Default::default()
            };
            let chosen = call_with_key(session, &key, request, reply).await;
            Message::Chosen(chosen.map(|chosen| chosen.counted.unwrap_or_default()))
        }
        Effect::StartQuiz { .. }
        | Effect::WaitingAnswers { .. }
        | Effect::SaveLocalAnswer { .. }
        | Effect::SaveAnswer { .. }
        | Effect::FinishQuiz { .. } => return quizzes::perform(env, effect, reply).await,
        Effect::Practise { .. } | Effect::AnswerPractice { .. } | Effect::SetStyle { .. } => {
            practice::perform(session, effect, reply).await
        }
        Effect::SaveReceipt { assignment_ref, attempt } => {
            let saved =
                receipt::save_for_attempt(&assignment_ref.course, &assignment_ref.assignment, attempt, session).await;
            Message::ReceiptKept(check_auth(saved, reply).await.map(|(_, path)| path))
        }
        Effect::SignUp { key, course, set: team_set, team } => Message::SignedUp(if let Some(team) = team {
            let request = v1::JoinTeamRequest { course, team_set, team };
            call_with_key(session, &key, request, reply).await.map(|_| ())
        } else {
            let request = v1::LeaveTeamRequest { course, team_set };
            call_with_key(session, &key, request, reply).await.map(|_| ())
        }),
        Effect::CancelUpload { key, pledge } => {
            let request = v1::WithdrawPledgeRequest { pledge_id: pledge };
            Message::Withdrawn(call_with_key(session, &key, request, reply).await.map(|_| ()))
        }
    };
    reply.send(message).await;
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
        course: assignment_ref.course.clone(),
        assignment: assignment_ref.assignment.clone(),
        text: draft.text.clone(),
        base_revision: guard.base(draft.base),
        device_label: session.device_label(),
    };
    let response = call_with_retries(session, key, request, reply, Message::DraftWaits).await?;
    guard.record_save(&response);
    if env.0.keeps_copies {
        drafts.mark_synced(session, assignment_ref, LocalDraft { base: guard.base(0), ..draft }).await;
    }
    Ok(response)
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
