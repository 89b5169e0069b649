//! The instructor program's effects: work that guards unsent grades, timers and streams. An effect runs outside the
//! event loop, and reports its result in messages. Other reads and writes are operations of their features.

use std::time::Duration;

use lectern_frontend::session::Session;
use lectern_proto::v1;
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::shared::{self, ChangeWatcher};

use crate::app::model::{AssignmentRef, WorkRef};
use crate::app::program::Instructor;
use crate::grading::marking;
use crate::grading::marking::grade_drafts::Drafts;
use crate::grading::marking::line_comments::LineRef;
use crate::rule_change::Prompt;

/// How long `Effect::Pause` waits. This is longer than the repeat interval of a key that is held down.
const PAUSE_DURATION: Duration = Duration::from_millis(200);
/// How long `Effect::Poll` waits.
const POLL_INTERVAL: Duration = Duration::from_secs(5);

/// How long `Effect::Cooldown` waits.
const COOLDOWN_DURATION: Duration = Duration::from_secs(3);

/// Work that runs in the background and reports back with a message.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Saves a grade, retrying with the same key until the cluster accepts or refuses the grade.
    Grade {
        /// The idempotency key, reused for every retry.
        key: String,
        work_ref: WorkRef,
        /// The grade to save.
        request: v1::SetGradeRequest,
    },
    /// Saves rubric scores, retrying with the same key until the cluster accepts or refuses them.
    Marks {
        /// The idempotency key, reused for every retry.
        key: String,
        work_ref: WorkRef,
        /// The rubric scores to save.
        request: v1::SetMarksRequest,
    },
    /// Saves a line comment, retrying with the same key until the cluster accepts or refuses the comment.
    LineComment {
        /// The idempotency key, reused for every retry.
        key: String,
        /// The line being commented on.
        line_ref: LineRef,
        /// The comment to save.
        request: v1::CommentOnLineRequest,
    },
    /// Places a hold, which shows other graders that the user is grading this student's work. An empty username
    /// releases the hold.
    Hold(WorkRef),
    /// Loads an assignment's unsaved grades from the local disk.
    LoadDrafts {
        /// The grader's username.
        username: String,
        /// The assignment whose drafts are loaded.
        hw: AssignmentRef,
    },
    /// Writes an assignment's unsaved grades to the local disk.
    SaveDrafts {
        /// The grader's username.
        username: String,
        /// The assignment that the drafts belong to.
        hw: AssignmentRef,
        /// The drafts that this process wrote last time. `drafts` replaces them.
        before: Drafts,
        /// All of the assignment's current drafts.
        drafts: Drafts,
    },
    /// Waits briefly and then replies. Used to debounce key presses.
    Pause,
    /// Waits a few seconds and then replies. Limits how often costly reads are repeated.
    Cooldown,
    /// Waits a few seconds and then replies. Used to reload data for which the server sends no events.
    Poll,
    /// Subscribes to change events from the server.
    Follow,
    /// An effect of the screens that are shared with the other programs.
    Shared(shared::Effect),
}

/// What an effect or an operation reports to the event loop.
#[derive(Clone, Debug, PartialEq)]
#[allow(clippy::large_enum_variant, reason = "messages are few, and each is handled at once")]
pub enum Message {
    /// The progress or result of saving grades and drafts.
    Marking(marking::effects::Message),
    /// A timer has ended.
    Paused,
    /// A change of rules waits for the user's consent.
    Prompt(Box<Prompt>),
    /// A message of the screens that are shared with the other programs.
    Shared(shared::Message),
}

impl Effect {
    /// Returns true if the effect changes something. The program waits for such effects before it exits.
    pub fn is_change(&self) -> bool {
        match self {
            Self::Grade { .. } | Self::Marks { .. } | Self::LineComment { .. } | Self::SaveDrafts { .. } => true,
            Self::Pause | Self::Poll | Self::Cooldown | Self::Follow | Self::Hold(_) | Self::LoadDrafts { .. } => false,
            Self::Shared(effect) => shared::is_change(effect),
        }
    }
}

/// The resources shared by all running effects.
pub struct Env {
    /// The user's session with the cluster.
    pub session: Session,
    follower: ChangeWatcher,
}

impl Env {
    /// Creates the environment for a session.
    pub fn new(session: Session) -> Self {
        Self { session, follower: ChangeWatcher::default() }
    }
}

/// Runs an effect and sends its result to the event loop.
pub async fn perform(env: &Env, effect: Effect, reply: &Reply<Instructor>) {
    let session = &env.session;
    let message = match effect {
        Effect::Grade { key, work_ref, request } => {
            marking::effects::save_grade(key, work_ref, request, session, reply).await
        }
        Effect::Marks { key, work_ref, request } => {
            marking::effects::save_marks(key, work_ref, request, session, reply).await
        }
        Effect::LineComment { key, line_ref, request } => {
            marking::effects::save_line_comment(key, line_ref, request, session, reply).await
        }
        Effect::Hold(work_ref) => marking::effects::hold(work_ref, session, reply).await,
        Effect::LoadDrafts { username, hw } => marking::effects::load_drafts(&username, hw, session).await,
        Effect::SaveDrafts { username, hw, before, drafts } => {
            marking::effects::save_drafts(&username, hw, before, drafts, session).await
        }
        Effect::Pause => wait(PAUSE_DURATION).await,
        Effect::Cooldown => wait(COOLDOWN_DURATION).await,
        Effect::Poll => wait(POLL_INTERVAL).await,
        Effect::Follow => return env.follower.follow(session, reply).await,
        Effect::Shared(effect) => return shared::perform(session, effect, reply).await,
    };
    reply.send(message).await;
}

async fn wait(duration: Duration) -> Message {
    tokio::time::sleep(duration).await;
    Message::Paused
}
