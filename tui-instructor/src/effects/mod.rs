//! Work outside the update: what is read, what is changed, and what comes back.

mod changes;
mod reads;
mod work;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use lectern_cli::{Session, folder, local_drafts};
use lectern_extract::Notebook;
use lectern_proto::v1;
use lectern_sis::Excuse;
use lectern_tui_kit::confirmed_change::Changes;
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::screen::Cx;
use lectern_tui_kit::shared::{self, Follower, call, call_with_key, told};

use crate::commands::whole_course::Copy;
use crate::kept::{self, Typed};
use crate::model::notes::Spot;
use crate::model::{AssignmentRef, WorkRef};
use crate::program::Instructor;
use crate::{private, saving};

pub use changes::{Change, Made};
pub use reads::{Message, Read, account_sums, grade_sums, roster_sums, team_sums};
pub use work::SHOWN_FILES;

/// Keys that are held down come faster than this.
const PAUSE: Duration = Duration::from_millis(200);

/// Work outside the update.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Something is asked for.
    Read(Read),
    /// A change, with its key.
    Change {
        /// The same for each repetition.
        key: String,
        /// The change.
        change: Change,
    },
    /// A grade: repeated with the same key until the cluster has said yes or no.
    Grade {
        /// The same for each repetition.
        key: String,
        /// The work.
        place: WorkRef,
        /// The grade.
        request: v1::SetGradeRequest,
    },
    /// Marks: repeated like a grade.
    Marks {
        /// The same for each repetition.
        key: String,
        /// The work.
        place: WorkRef,
        /// The marks.
        request: v1::SetMarksRequest,
    },
    /// A comment on a line: repeated like a grade.
    Note {
        /// The same for each repetition.
        key: String,
        /// The position.
        spot: Spot,
        /// The comment.
        request: v1::CommentOnLineRequest,
    },
    /// The person is grading this work now (empty: none any more), which the other graders are shown.
    Hold(WorkRef),
    /// Reads unsaved grades of an assignment from this machine.
    Recall {
        /// The grader's username.
        username: String,
        /// For this assignment.
        hw: AssignmentRef,
    },
    /// It keeps this from now on.
    Keep {
        /// The grader's username.
        username: String,
        /// For this assignment.
        hw: AssignmentRef,
        /// The version that this program saved last.
        before: Typed,
        /// All of it.
        typed: Typed,
    },
    /// A file of a person's own is written.
    Write {
        /// The path.
        path: PathBuf,
        /// The content.
        bytes: Vec<u8>,
    },
    /// Nothing for a moment: time in which the person may go on.
    Pause,
    /// Follows changes on the server.
    Follow,
    /// Of the screens that programs share.
    Shared(shared::Effect),
}

/// The use of an item of the bank.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum QuestionUse {
    /// Quizzes may ask it.
    #[default]
    Bank,
    /// It is in the archive.
    Archive,
    /// A model drafted it, and nobody has approved it.
    Drafts,
}

/// A quiz, everyone's attempts without their questions, and how each item did.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct QuizResults {
    /// The quiz.
    pub quiz: v1::Quiz,
    /// Attempts.
    pub attempts: Vec<v1::QuizAttempt>,
    /// Items.
    pub statistics: v1::GetItemStatisticsResponse,
}

/// Files that are to be imported.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ImportFiles {
    /// A roster.
    Roster {
        /// Of this course; of every one that the files name where it is empty.
        course: String,
        /// Of this term are the courses that the files name by their codes; of any where it is empty.
        term: String,
        /// `enrollments.csv`.
        enrollments: PathBuf,
        /// `users.csv`, for people without an account.
        users: Option<PathBuf>,
        /// Students whom the files do not name leave the course.
        remove_missing: bool,
    },
    /// Accounts: `users.csv`.
    Accounts(PathBuf),
    /// The members of the teams of a set.
    Teams {
        /// Of this course.
        course: String,
        /// The set's name.
        team_set: String,
        /// A CSV file.
        file: PathBuf,
    },
    /// Questions for the bank, as Canvas or Moodle write them.
    Items {
        /// Of this course.
        course: String,
        /// A file of theirs.
        file: PathBuf,
        /// For all of them.
        topics: Vec<String>,
        /// Of all of them.
        difficulty: u32,
    },
    /// A course that is copied: no file, and shown first all the same.
    Copy(Copy),
    /// Grades: out of a file, or by what the request says without one.
    Grades {
        /// The change, without the file.
        request: Box<v1::ChangeGradesRequest>,
        /// A CSV file.
        file: Option<PathBuf>,
        /// Students who are excused with it.
        excuses: Vec<Excuse>,
    },
}

/// The preview of an import, and the exact requests that make it, because the files are read once.
#[derive(Clone, Debug, PartialEq)]
pub struct Preview {
    /// The change.
    pub change: Change,
    /// Row by row.
    pub rows: Vec<v1::ImportRow>,
    /// In numbers: `3 invited`.
    pub sums: Vec<(u32, &'static str)>,
}

/// A student's attempt, mostly the one that counts; attempt 0 where nothing was handed in.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Work {
    /// The attempt.
    pub submission: v1::Submission,
    /// The number of attempts.
    pub attempts: u32,
    /// Which one counts, and why.
    pub counted: v1::Counted,
    /// Its marks, where the assignment has a rubric.
    pub marking: Option<v1::Marking>,
    /// Its results of automatic tests, if the assignment has some.
    pub check: Option<Box<v1::Check>>,
}

/// The content of a submitted file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileText {
    /// Text, which can be shown.
    Text(String),
    /// A notebook, by its cells.
    Notebook(Notebook),
    /// Text that was taken out of it, page by page, or the names of what is in an archive: it still looks better outside.
    Pages(String),
    /// No text: to be opened outside.
    Other,
    /// Too large or damaged, with the reason.
    Refused(String),
    /// It could not be fetched.
    Failed(Failure),
}

impl Changes<Instructor> for Change {
    fn send(self, key: String, cx: &mut Cx<'_, Instructor>) -> RequestId {
        cx.request(Effect::Change { key, change: self })
    }
}

impl Effect {
    /// Returns whether it changes something: then leaving waits for it.
    pub fn is_change(&self) -> bool {
        match self {
            Self::Change { .. }
            | Self::Grade { .. }
            | Self::Marks { .. }
            | Self::Note { .. }
            | Self::Keep { .. }
            | Self::Write { .. } => true,
            Self::Read(_) | Self::Pause | Self::Follow | Self::Hold(_) | Self::Recall { .. } => false,
            Self::Shared(effect) => shared::is_change(effect),
        }
    }
}

/// The tools of effects.
pub struct Env {
    /// The person's session.
    pub session: Session,
    follower: Follower,
    /// Files are fetched one at a time, in the order in which they are wanted.
    fetching: tokio::sync::Mutex<()>,
    /// Uploads that have arrived, by the key of the change they are for.
    uploaded: Mutex<BTreeMap<String, String>>,
}

impl Env {
    /// For a session.
    pub fn new(session: Session) -> Self {
        Self {
            session,
            follower: Follower::default(),
            fetching: tokio::sync::Mutex::default(),
            uploaded: Mutex::default(),
        }
    }

    /// Uploads files for the change with this key. A change that is tried again is the same one, so that it names the same
    /// upload: what has arrived is not uploaded twice.
    async fn upload(
        &self,
        key: &str,
        course: &str,
        starter: Option<&Path>,
        paths: &[PathBuf],
        reply: &Reply<Instructor>,
    ) -> Result<String, Failure> {
        let known = self.uploaded.lock().unwrap_or_else(PoisonError::into_inner).get(key).cloned();
        if let Some(upload) = known {
            return Ok(upload);
        }
        let (files, _) = folder::handed_out(starter, paths)?;
        let on_progress = |progress| reply.send_newest(Message::Progress(progress));
        let uploaded = lectern_client::upload_files(self.session.client(), course, &files, &on_progress).await;
        let upload = told(uploaded, reply).await?;
        self.uploaded.lock().unwrap_or_else(PoisonError::into_inner).insert(key.to_owned(), upload.clone());
        Ok(upload)
    }
}

/// Does the work.
pub async fn perform(env: &Env, effect: Effect, reply: &Reply<Instructor>) {
    let session = &env.session;
    let message = match effect {
        Effect::Read(read) => reads::answer(env, read, reply).await,
        Effect::Change { key, change } => {
            let attempt = || changes::make(env, &key, change.clone(), reply);
            Message::Changed(Box::pin(reply.insist(attempt)).await.map(Box::new))
        }
        Effect::Grade { key, place, request } => {
            let attempt = || call_with_key(session, &key, request.clone(), reply);
            let waits = |failure| reply.send(Message::GradeWaits { place: place.clone(), key: key.clone(), failure });
            let result = saving::until_decided(attempt, waits, tokio::time::sleep).await;
            let result = result.map(|answer| answer.grade.unwrap_or_default());
            Message::Graded { place, key, result }
        }
        Effect::Marks { key, place, request } => {
            let attempt = || call_with_key(session, &key, request.clone(), reply);
            let waits = |failure| reply.send(Message::GradeWaits { place: place.clone(), key: key.clone(), failure });
            let result = saving::until_decided(attempt, waits, tokio::time::sleep).await.map(Box::new);
            Message::Marked { place, key, result }
        }
        Effect::Note { key, spot, request } => {
            let attempt = || call_with_key(session, &key, request.clone(), reply);
            let result = saving::until_decided(attempt, |_| std::future::ready(()), tokio::time::sleep).await;
            Message::Noted { spot, key, result: result.map(|answer| answer.comments) }
        }
        Effect::Hold(WorkRef { hw, user }) => {
            let AssignmentRef { course, assignment } = hw.clone();
            let request = v1::HoldGradingRequest { course, assignment, user, ..Default::default() };
            // The work itself shows the same, so nobody waits for this call, and its failure is not shown.
            let answer = call(session, request, reply).await;
            Message::Holds(hw, answer.map(|answer| answer.holds))
        }
        Effect::Recall { username, hw } => {
            let typed = local_drafts::read(kept::file(session, &username, &hw)).await;
            Message::Recalled(hw, typed)
        }
        Effect::Keep { username, hw, before, typed } => {
            let is_kept = kept::replace(kept::file(session, &username, &hw), before, typed).await;
            Message::Kept(hw, is_kept)
        }
        Effect::Write { path, bytes } => Message::Written(private::write(&path, &bytes).map(|()| path)),
        Effect::Pause => {
            tokio::time::sleep(PAUSE).await;
            Message::Paused
        }
        Effect::Follow => return env.follower.follow(session, reply).await,
        Effect::Shared(effect) => return shared::perform(session, effect, reply).await,
    };
    reply.send(message).await;
}
