//! The instructor program's effects: reads, changes and file I/O. An effect runs outside the event loop, and reports
//! its result in messages.

mod changes;
mod consent;
mod daily;
mod reads;

use crate::app::model::{AssignmentRef, WorkRef};
use crate::app::program::{Instructor};
use crate::grading::{marking};
use crate::grading::marking::grade_drafts::{Drafts};
use crate::grading::marking::line_comments::{LineRef};
use crate::rule_change::{Plan};
use crate::ui::{private_files};
use lectern_cli::coursework::{folder};
use lectern_proto::{v1};
use lectern_session::{Session};
use lectern_tui_kit::confirmed_change::{SendChange};
use lectern_tui_kit::program::{Reply};
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::screen::{Cx};
use lectern_tui_kit::shared::{ChangeWatcher, check_auth, self};
use std::collections::{BTreeMap};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration};

pub use changes::{Change, Made};
pub use daily::TypedScore;
pub use reads::{Message, Read, account_counts, grade_counts, roster_counts, team_counts};

/// How long `Effect::Pause` waits. This is longer than the repeat interval of a key that is held down.
const PAUSE_DURATION: Duration = Duration::from_millis(200);
/// How long `Effect::Poll` waits.
const POLL_INTERVAL: Duration = Duration::from_secs(5);

/// How long `Effect::Cooldown` waits.
const COOLDOWN_DURATION: Duration = Duration::from_secs(3);

/// An operation that runs in the background and reports back with a message.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::large_enum_variant, reason = "a key press creates only a few effects")]
pub enum Effect {
    /// Reads data from the cluster.
    Read(Read),
    /// Makes a change on the cluster.
    Change {
        /// The idempotency key, reused for every retry.
        key: String,
        /// The change to make.
        change: Change,
    },
    /// Saves a grade, retrying with the same key until the cluster accepts or refuses the grade.
    Grade {
        /// The idempotency key, reused for every retry.
        key: String,
        /// The student and assignment being graded.
        work_ref: WorkRef,
        /// The grade to save.
        request: v1::SetGradeRequest,
    },
    /// Saves rubric scores, retrying with the same key until the cluster accepts or refuses them.
    Marks {
        /// The idempotency key, reused for every retry.
        key: String,
        /// The student and assignment being graded.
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
    /// Writes a new local file that only the user can read.
    WriteFile {
        /// The file to create. It must not exist yet.
        path: PathBuf,
        /// The file's contents.
        bytes: Vec<u8>,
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

/// Whether a question in the question bank is active, archived or a draft.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum QuestionUse {
    /// The question is available for quizzes.
    #[default]
    Bank,
    /// The question is archived.
    Archive,
    /// A language model drafted the question, and nobody has approved it yet.
    Drafts,
}

/// The input of an import or other bulk change, which is previewed before it is applied.
#[derive(Clone, Debug, PartialEq)]
pub enum ImportFiles {
    /// A course roster.
    Roster {
        /// The course to import into. If empty, people are imported into every course that the files name.
        course: String,
        /// The term in which to look up the files' course codes. If empty, any term matches.
        term: String,
        /// The path of `enrollments.csv`.
        enrollments: PathBuf,
        /// The path of `users.csv`, needed for people who have no account yet.
        users: Option<PathBuf>,
        /// Whether to remove students who aren't listed in the files.
        remove_missing: bool,
    },
    /// Accounts from a `users.csv` file.
    Accounts(PathBuf),
    /// The team memberships of a team set.
    Teams {
        /// The course that the team set belongs to.
        course: String,
        /// The team set's name.
        team_set: String,
        /// The CSV file with the memberships.
        file: PathBuf,
    },
}

/// The preview of an import. The preview includes the `Change` that applies the import, so the files are only read
/// once.
#[derive(Clone, Debug, PartialEq)]
pub struct Preview {
    /// The change to send if the user confirms.
    pub change: Change,
    /// The outcome for each row.
    pub rows: Vec<v1::ImportRow>,
    /// Summary counts with their labels, such as `3 invited`.
    pub counts: Vec<(u32, &'static str)>,
}

impl SendChange<Instructor> for Change {
    fn send(self, key: String, cx: &mut Cx<'_, Instructor>) -> RequestId {
        cx.request(Effect::Change { key, change: self })
    }
}

impl Effect {
    /// Returns true if the effect changes something. The program waits for such effects before it exits.
    pub fn is_change(&self) -> bool {
        match self {
            Self::Change { .. }
            | Self::Grade { .. }
            | Self::Marks { .. }
            | Self::LineComment { .. }
            | Self::SaveDrafts { .. }
            | Self::WriteFile { .. } => true,
            Self::Read(_)
            | Self::Pause
            | Self::Poll
            | Self::Cooldown
            | Self::Follow
            | Self::Hold(_)
            | Self::LoadDrafts { .. } => false,
            Self::Shared(effect) => shared::is_change(effect),
        }
    }
}

/// The resources shared by all running effects.
pub struct Env {
    /// The user's session with the cluster.
    pub session: Session,
    follower: ChangeWatcher,
    /// The ids of completed uploads, keyed by the idempotency key of the change that needed the upload.
    uploaded: Mutex<BTreeMap<String, String>>,
    /// The user's decisions about changes of rules, by idempotency key.
    plans: Mutex<BTreeMap<String, Plan>>,
}

impl Env {
    /// Creates the environment for a session.
    pub fn new(session: Session) -> Self {
        Self { session, follower: ChangeWatcher::default(), uploaded: Mutex::default(), plans: Mutex::default() }
    }

    /// Uploads the files that a change needs, and returns the upload id. `key` is the change's idempotency key. A retry
    /// of the change reuses the completed upload, so the retry sends an identical request.
    async fn upload(
        &self,
        key: &str,
        course: &str,
        starter: Option<&Path>,
        paths: &[PathBuf],
        reply: &Reply<Instructor>,
    ) -> Result<String, Failure> {
        self.upload_listed(key, course, async { Ok(folder::collect_attachments(starter, paths)?.0) }, reply).await
    }

    /// Uploads the files that `list` returns, unless the change with this `key` has uploaded them already.
    async fn upload_listed(
        &self,
        key: &str,
        course: &str,
        list: impl Future<Output = lectern_session::Result<Vec<lectern_client::LocalFile>>>,
        reply: &Reply<Instructor>,
    ) -> Result<String, Failure> {
        let cached = self.uploaded.lock().unwrap_or_else(PoisonError::into_inner).get(key).cloned();
        if let Some(upload) = cached {
            return Ok(upload);
        }
        let files = check_auth(list.await, reply).await?;
        let on_progress = |progress| reply.send_lossy(Message::Progress(progress));
        let uploaded = lectern_client::upload_files(self.session.client(), course, &files, &on_progress).await;
        let upload = check_auth(uploaded, reply).await?;
        self.uploaded.lock().unwrap_or_else(PoisonError::into_inner).insert(key.to_owned(), upload.clone());
        Ok(upload)
    }
}

/// Runs an effect and sends its result to the event loop.
pub async fn perform(env: &Env, effect: Effect, reply: &Reply<Instructor>) {
    let session = &env.session;
    let message = match effect {
        Effect::Read(read) => reads::answer(env, read, reply).await,
        Effect::Change { key, change: Change::Several(changes) } => {
            Message::Changed(Box::pin(daily::make_several(env, &key, changes, reply)).await.map(Box::new))
        }
        Effect::Change { key, change } => {
            let attempt = || consent::make(env, &key, change.clone(), reply);
            Message::Changed(Box::pin(reply.retry_if_closed(attempt)).await.map(Box::new))
        }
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
        Effect::WriteFile { path, bytes } => {
            Message::Written(private_files::write(&path, &bytes).map(|()| std::path::absolute(&path).unwrap_or(path)))
        }
        Effect::Pause => {
            tokio::time::sleep(PAUSE_DURATION).await;
            Message::Paused
        }
        Effect::Cooldown => {
            tokio::time::sleep(COOLDOWN_DURATION).await;
            Message::Paused
        }
        Effect::Poll => {
            tokio::time::sleep(POLL_INTERVAL).await;
            Message::Paused
        }
        Effect::Follow => return env.follower.follow(session, reply).await,
        Effect::Shared(effect) => return shared::perform(session, effect, reply).await,
    };
    reply.send(message).await;
}
