//! Work outside the update: calls, the stream of changes, files of this machine.

use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use lectern_cli::{Session, home, receipt};
use lectern_client::Call;
use lectern_proto::v1;
use lectern_tui_kit::program::{BETWEEN_TRIES, Reply};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared::{self, Follower, call_with_key, told};

use crate::answers::Waiting;
use crate::drafts::{Drafts, LocalDraft};
use crate::last_home;
use crate::model::AssignmentRef;
use crate::program::Student;

mod keys;
mod practice;
mod queued;
mod quizzes;
mod reads;
mod submit;

pub use keys::KeyChange;
pub use queued::{Queued, QueuedState};
pub use reads::{Message, Read};
pub use submit::{HandedIn, Offer, Picked, PickedFiles, Progress, Stored};

/// The tools of effects. Cheap to clone.
#[derive(Clone)]
pub struct Env(Arc<Inner>);

struct Inner {
    session: Session,
    follower: Follower,
    drafts: Drafts,
}

impl Env {
    /// For a session.
    pub fn new(session: Session) -> Self {
        Self(Arc::new(Inner { session, follower: Follower::default(), drafts: Drafts::default() }))
    }

    /// The session.
    pub fn session(&self) -> &Session {
        &self.0.session
    }
}

/// The effects that screens ask for.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Of the shared screens.
    Shared(shared::Effect),
    /// Loads something.
    Read(Read),
    /// Hear of changes on the server from now on.
    Follow,
    /// Add or remove one.
    ChangeSshKeys {
        /// Idempotency key.
        key: String,
        /// The change.
        change: KeyChange,
    },
    /// Let some time pass.
    Pause {
        /// The duration.
        ms: u64,
    },
    /// Courses, what is due, what is new, latest grades.
    Home,
    /// The home as this machine keeps it.
    LastHome {
        /// The username.
        username: String,
    },
    /// Keep it no longer.
    ForgetHome {
        /// The username.
        username: String,
    },
    /// The draft as this machine has it, and as the server has it.
    OpenDraft {
        /// Of which assignment.
        place: AssignmentRef,
        /// The username.
        username: String,
    },
    /// Another text beside it.
    OtherDraft(AssignmentRef, Other),
    /// Keep a draft on this machine.
    KeepDraft(AssignmentRef, LocalDraft),
    /// Save a draft on the server.
    SaveDraft {
        /// Idempotency key.
        key: String,
        /// Of which assignment.
        place: AssignmentRef,
        /// The username.
        username: String,
        /// The text.
        text: String,
        /// The revision it was written on.
        base: u64,
        /// The server has another draft than the one that was saved before.
        start_over: bool,
    },
    /// See what files are to be handed in.
    LookAt(Vec<PathBuf>),
    /// Hand in.
    HandIn(Offer),
    /// Say which attempt counts.
    Choose {
        /// Idempotency key.
        key: String,
        /// Of which assignment.
        place: AssignmentRef,
        /// The attempt.
        attempt: u32,
    },
    /// Begin an attempt.
    StartQuiz {
        /// Idempotency key.
        key: String,
        /// Of which quiz.
        place: AssignmentRef,
        /// Empty where there is none.
        access_code: String,
    },
    /// The answers of an attempt that this machine saved, and the cluster has not decided on.
    WaitingAnswers {
        /// The username.
        username: String,
        /// Of which quiz.
        place: AssignmentRef,
        /// The attempt.
        attempt: u32,
    },
    /// Keep on this machine what waits for an answer that is on its way.
    KeepAnswer {
        /// The username.
        username: String,
        /// Of which quiz.
        place: AssignmentRef,
        /// The attempt.
        attempt: u32,
        /// Both.
        waiting: Waiting,
    },
    /// Keep an answer, however long the cluster is away.
    SaveAnswer {
        /// Idempotency key.
        key: String,
        /// Whose.
        username: String,
        /// Of which quiz.
        place: AssignmentRef,
        /// The attempt.
        attempt: u32,
        /// The question.
        number: u32,
        /// The answer.
        answer: v1::Answer,
        /// The revision of the answer that it replaces.
        base: u64,
    },
    /// Hand an attempt in.
    FinishQuiz {
        /// Idempotency key.
        key: String,
        /// Of which quiz.
        place: AssignmentRef,
        /// The attempt.
        attempt: u32,
    },
    /// Ask for a question to practise with.
    Practise {
        /// Idempotency key.
        key: String,
        /// The course.
        course: String,
        /// Empty: any.
        topic: String,
    },
    /// Answer it.
    AnswerPractice {
        /// Idempotency key.
        key: String,
        /// The course.
        course: String,
        /// The question.
        number: u32,
        /// Empty: show what is right.
        answer: v1::Answer,
    },
    /// Get an attempt's receipt, and keep it on this machine.
    KeepReceipt {
        /// Of which assignment.
        place: AssignmentRef,
        /// The attempt.
        attempt: u32,
    },
    /// Send what was queued while the cluster was away.
    SendQueued {
        /// Whose.
        username: String,
    },
    /// Send queued work now.
    SendFromOutbox {
        /// Whose.
        username: String,
        /// The assignment it is for.
        place: AssignmentRef,
        /// Its id.
        id: String,
    },
    /// Delete queued work.
    WithdrawQueued {
        /// Whose.
        username: String,
        /// Its id.
        id: String,
    },
    /// Join a team, or leave one's own.
    SignUp {
        /// Idempotency key.
        key: String,
        /// The course's slug.
        course: String,
        /// The set's name.
        set: String,
        /// The team to join; none to leave.
        team: Option<String>,
    },
    /// Give up an upload that was not finished.
    Withdraw {
        /// Idempotency key.
        key: String,
        /// The pledge.
        pledge: String,
    },
}

/// A text that is kept beside the latest revision of a draft.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Other {
    /// Another revision of it.
    Revision(u64),
    /// The text that the person wrote alone, before they joined a team.
    Alone,
}

impl fmt::Display for Other {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Revision(revision) => write!(f, "Revision {revision}"),
            Self::Alone => f.write_str("What you wrote alone"),
        }
    }
}

/// A set, and its teams.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Teams {
    /// The set, with one's own team.
    pub set: v1::TeamSet,
    /// All of them.
    pub teams: Vec<v1::Team>,
}

/// Returns whether an effect changes something, here or on the server.
pub fn is_change(effect: &Effect) -> bool {
    match effect {
        Effect::Shared(effect) => shared::is_change(effect),
        Effect::ForgetHome { .. }
        | Effect::KeepDraft(..)
        | Effect::SaveDraft { .. }
        | Effect::HandIn(_)
        | Effect::SendFromOutbox { .. }
        | Effect::WithdrawQueued { .. }
        | Effect::ChangeSshKeys { .. }
        | Effect::Withdraw { .. }
        | Effect::SignUp { .. }
        | Effect::Choose { .. }
        | Effect::StartQuiz { .. }
        | Effect::KeepAnswer { .. }
        | Effect::SaveAnswer { .. }
        | Effect::AnswerPractice { .. }
        | Effect::FinishQuiz { .. } => true,
        _ => false,
    }
}

/// Does the work.
#[allow(clippy::too_many_lines, reason = "a case for each effect")]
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
            let home = told(home::get(session).await, reply).await;
            reply.send(Message::Home(home.clone())).await;
            if let Ok(home) = home {
                last_home::keep(session, &home).await;
            }
            return;
        }
        Effect::LastHome { username } => Message::LastHome(last_home::read(session, &username).await.map(Box::new)),
        Effect::ForgetHome { username } => return last_home::forget(session, &username).await,
        Effect::OpenDraft { place, username } => {
            let kept = env.0.drafts.read(session, &username, &place).await;
            reply.send(Message::KeptDraft(kept)).await;
            Message::ServerDraft(reads::draft(session, place, None, reply).await)
        }
        Effect::OtherDraft(place, other) => {
            Message::ServerDraft(reads::draft(session, place, Some(other), reply).await)
        }
        Effect::KeepDraft(place, kept) => Message::Kept(env.0.drafts.keep(session, &place, kept).await),
        Effect::SaveDraft { key, place, username, text, base, start_over } => {
            let draft = LocalDraft { username, text, base, synced: true };
            Message::DraftSaved(save_draft(env, &key, &place, draft, start_over, reply).await)
        }
        Effect::SendQueued { username } => return queued::send_all(session, &username, reply).await,
        Effect::SendFromOutbox { username, place, id } => {
            let outcome = queued::send_one(session, &username, &id, reply).await;
            let goes_on = outcome.as_ref().is_err_and(|failure| failure.transient);
            queued::tell(session, reply).await;
            reply.send(Message::HandedIn { place, outcome }).await;
            if goes_on {
                queued::send_all(session, &username, reply).await;
            }
            return;
        }
        Effect::WithdrawQueued { username, id } => {
            let withdrawn = queued::withdraw(session, &username, &id);
            queued::tell(session, reply).await;
            Message::QueuedWithdrawn(withdrawn)
        }
        Effect::ChangeSshKeys { key, change } => keys::change(session, &key, change, reply).await,
        Effect::LookAt(paths) => Message::LookedAt(submit::look_at(paths).await),
        Effect::HandIn(offer) => {
            let place = offer.place.clone();
            let outcome = submit::send(session, offer, reply).await;
            // Whatever came of it: it may have been queued, and it may have been sent from there.
            queued::tell(session, reply).await;
            Message::HandedIn { outcome, place }
        }
        Effect::Choose { key, place, attempt } => {
            let request = v1::ChooseAttemptRequest {
                course: place.course,
                assignment: place.assignment,
                attempt,
                ..Default::default()
            };
            let chosen = call_with_key(session, &key, request, reply).await;
            Message::Chosen(chosen.map(|chosen| chosen.counted.unwrap_or_default()))
        }
        Effect::StartQuiz { .. }
        | Effect::WaitingAnswers { .. }
        | Effect::KeepAnswer { .. }
        | Effect::SaveAnswer { .. }
        | Effect::FinishQuiz { .. } => return quizzes::perform(env, effect, reply).await,
        Effect::Practise { .. } | Effect::AnswerPractice { .. } => practice::perform(session, effect, reply).await,
        Effect::KeepReceipt { place, attempt } => {
            let kept = receipt::of_attempt(&place.course, &place.assignment, attempt, session).await;
            Message::ReceiptKept(told(kept, reply).await.map(|(_, path)| path))
        }
        Effect::SignUp { key, course, set: team_set, team } => Message::SignedUp(if let Some(team) = team {
            let request = v1::JoinTeamRequest { course, team_set, team };
            call_with_key(session, &key, request, reply).await.map(|_| ())
        } else {
            let request = v1::LeaveTeamRequest { course, team_set };
            call_with_key(session, &key, request, reply).await.map(|_| ())
        }),
        Effect::Withdraw { key, pledge } => {
            let request = v1::WithdrawPledgeRequest { pledge_id: pledge };
            Message::Withdrawn(call_with_key(session, &key, request, reply).await.map(|_| ()))
        }
    };
    reply.send(message).await;
}

/// Saves a draft on the server after the saves before it. That it is there is noted here, too: its screen may be closed
/// by then.
async fn save_draft(
    env: &Env,
    key: &str,
    place: &AssignmentRef,
    draft: LocalDraft,
    start_over: bool,
    reply: &Reply<Student>,
) -> Result<v1::SaveDraftResponse, Failure> {
    let (session, drafts) = (env.session(), &env.0.drafts);
    let mut turn = drafts.turn_to_save(&draft.username, place).await;
    if start_over {
        turn.forget();
    }
    let request = v1::SaveDraftRequest {
        course: place.course.clone(),
        assignment: place.assignment.clone(),
        text: draft.text.clone(),
        base_revision: turn.base(draft.base),
        device_label: session.device_label(),
    };
    let response = until_taken(session, key, request, reply, Message::DraftWaits).await?;
    turn.saved(&response);
    drafts.arrived(session, place, LocalDraft { base: turn.base(0), ..draft }).await;
    Ok(response)
}

/// Repeats a change with its key until the cluster takes or refuses it; tells meanwhile why it waits.
async fn until_taken<Q: Call>(
    session: &Session,
    key: &str,
    request: Q,
    reply: &Reply<Student>,
    waits: impl Fn(Failure) -> Message,
) -> Result<Q::Response, Failure> {
    loop {
        match call_with_key(session, key, request.clone(), reply).await {
            Err(failure) if failure.transient => reply.send_newest(waits(failure)),
            answer => return answer,
        }
        tokio::time::sleep(BETWEEN_TRIES).await;
    }
}
