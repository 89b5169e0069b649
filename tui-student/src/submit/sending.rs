//! Effects for submitting work. They scan the files, then retry the submission until the cluster accepts or refuses it.

use std::path::PathBuf;
use std::sync::atomic::{AtomicI64, Ordering};

use lectern_client::outbox::Outbox;
use lectern_client::{LocalFile, NewSubmission, STARTER_FILE, Skipped, Stage, Walk, walk_directory};
use lectern_frontend::features::coursework::assignment::accepts_file;
use lectern_frontend::features::coursework::folder::Junk;
use lectern_frontend::features::coursework::{folder, starter};
use lectern_frontend::session::{Error, Session};
use lectern_proto::v1;
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::remote::Failure;

use super::delivered::{Attempt, Delivered};
use super::delivery::Delivery;
use crate::app::effects::Message;
use crate::app::model::AssignmentRef;
use crate::app::program::Student;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SubmitRequest {
    pub assignment_ref: AssignmentRef,
    /// The user who is submitting.
    pub username: String,
    /// The submission's text, or empty if there is none.
    pub text: String,
    /// A note to the grader.
    pub comment: String,
    /// A list of files, or a single directory.
    pub paths: Vec<PathBuf>,
    /// Whether to include files that are rarely part of the work, such as `node_modules`, when submitting a directory.
    pub with_junk: bool,
    /// Files with other extensions are left out. Empty means that none is.
    pub allowed_extensions: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PickedFile {
    /// The file's name in the submission.
    pub name: String,
    pub size: u64,
}

/// The result of scanning the paths selected for submission.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PickedFiles {
    pub files: Vec<PickedFile>,
    /// Whether the files are submitted as a directory.
    pub directory: bool,
    /// The files left out, and why.
    pub skipped: Vec<String>,
    /// Files in a directory that are rarely part of the work, such as `node_modules`.
    pub junk: Vec<Junk>,
    /// A hint to show if there are too many files. It names the folder with the most files and explains how to exclude
    /// that folder.
    pub largest_folder_hint: Option<String>,
}

impl PickedFiles {
    /// Leaves out the files whose type the assignment doesn't accept, and returns their names. Returns `None` and
    /// changes nothing if no work would be left.
    pub fn leave_out_unaccepted(&mut self, settings: &v1::AssignmentSettings) -> Option<Vec<String>> {
        let is_work = |file: &PickedFile| !folder::is_junk(&self.junk, &file.name);
        let (accepted, others): (Vec<_>, Vec<_>) =
            self.files.iter().cloned().partition(|file| accepts_file(&file.name, settings));
        if !accepted.iter().any(is_work) {
            return None;
        }
        let mut names: Vec<String> = others.into_iter().filter(is_work).map(|file| file.name).collect();

        // Junk without an accepted file can't be included any more.
        let has_files =
            |junk: &Junk| accepted.iter().any(|file| folder::is_junk(std::slice::from_ref(junk), &file.name));
        names.extend(self.junk.extract_if(.., |junk| !has_files(junk)).map(|junk| junk.name));
        self.files = accepted;
        Some(names)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Progress {
    /// The files are being hashed. Contains the number of bytes read so far.
    Reading(u64),
    /// The cluster has recorded the files' digests.
    Pledged {
        /// When the digests were recorded, in milliseconds.
        at_ms: i64,
        /// Whether the assignment had already closed.
        after_lock: bool,
    },
    Uploading {
        /// The number of bytes uploaded so far.
        done: u64,
        /// The total number of bytes to upload.
        total: u64,
    },
    /// The upload is complete, and the submission is being recorded.
    Submitting,
    /// Submitting failed temporarily and is being retried.
    Waiting {
        /// The error from the last try.
        failure: Failure,
        /// Whether the work is in the outbox, so that the user can safely quit.
        queued: bool,
        /// The submission time, if the cluster has already set it.
        pledged_at_ms: Option<i64>,
        /// Whether an older version of the work is queued too.
        has_older_version: bool,
    },
    /// The submission's progress could not be saved on this machine, so the submission can't resume after an
    /// interruption.
    LocalSaveFailed(Failure),
}

/// The outcome of work that the cluster has stored.
#[derive(Clone, Debug, PartialEq)]
pub enum SubmitResult {
    /// The work was accepted as an attempt.
    Submission(Box<AcceptedAttempt>),
    /// The work arrived after the assignment closed, and was stored as a late-work request.
    LateWorkRequest,
}

/// An attempt that the cluster has accepted.
#[derive(Clone, Debug, PartialEq)]
pub struct AcceptedAttempt {
    pub submission: v1::Submission,
    /// The attempt that now counts.
    pub counted: v1::Counted,
    /// The path of the signed receipt, or the error that prevented saving it.
    pub receipt: Result<PathBuf, Failure>,
}

/// Collects the files at `paths`, which is a list of files or a single directory. The returned flag is true for a
/// directory.
fn collect(paths: &[PathBuf]) -> Result<(Walk, bool), Error> {
    if let Some(path) = folder::directory_among(paths)? {
        let mut walk = walk_directory(path)?;
        folder::add_named(&mut walk, path, paths)?;
        let passwords = folder::leave_out_passwords(&mut walk.files, paths);
        let skip =
            |name| Skipped { path: path.join(name), reason: "may hold passwords; choose it too to send it".into() };
        walk.skipped.extend(passwords.into_iter().map(skip));

        // Ignore errors in the folder's `.lectern.toml`. They must not prevent a submission.
        if path.join(STARTER_FILE).is_file()
            && let Ok(Some(started)) = starter::find(path)
        {
            let (left_out, work): (Vec<_>, Vec<_>) = walk.files.into_iter().partition(|file| started.leaves_out(file));
            walk.files = work;
            let skip = |file: LocalFile| Skipped { path: file.path, reason: "not part of your work".into() };
            walk.skipped.extend(left_out.into_iter().map(skip));
        }
        return Ok((walk, true));
    }
    let files: Result<Vec<LocalFile>, _> = paths.iter().map(LocalFile::new).collect();
    Ok((Walk { files: files?, ..Walk::default() }, false))
}

/// Lists the files that would be submitted from `paths`, and those that would be skipped.
pub async fn scan_files(paths: Vec<PathBuf>) -> Result<PickedFiles, Failure> {
    let scanned = tokio::task::spawn_blocking(move || {
        let (walk, directory) = collect(&paths)?;
        let skipped = walk.skipped.iter().map(|skipped| format!("{}: {}", skipped.path.display(), skipped.reason));
        let skipped = skipped.chain(walk.ignored.iter().map(|ignored| format!("{ignored}, by .gitignore"))).collect();
        let junk = if directory { folder::find_junk(walk.files.iter().map(|file| &*file.name)) } else { Vec::new() };
        let largest_folder_hint = folder::largest_folder_hint(&walk.files).filter(|_| directory);
        let mut files = Vec::new();
        for file in walk.files {
            let size = std::fs::metadata(&file.path).map_err(|error| Error::io(&file.path, error))?.len();
            files.push(PickedFile { name: file.name, size });
        }
        Ok::<_, Error>(PickedFiles { files, directory, skipped, junk, largest_folder_hint })
    });
    scanned.await.map_err(|error| Failure::local(error.to_string()))?.map_err(Failure::from)
}

/// Submits work, retrying while the cluster is unavailable. The client's journal lets each try resume where the
/// previous one stopped.
pub async fn send(session: &Session, request: SubmitRequest, reply: &Reply<Student>) -> Result<SubmitResult, Failure> {
    let SubmitRequest { assignment_ref, username, text, comment, paths, with_junk, allowed_extensions } = request;
    let scanned = tokio::task::spawn_blocking(move || collect(&paths)).await;
    let (walk, directory) = scanned.map_err(|error| Failure::local(error.to_string()))?.map_err(Failure::from)?;
    let mut files = walk.files;
    if directory && !with_junk {
        let junk = folder::find_junk(files.iter().map(|file| &*file.name));
        files.retain(|file| !folder::is_junk(&junk, &file.name));
    }
    let settings = v1::AssignmentSettings { allowed_extensions, ..Default::default() };
    files.retain(|file| accepts_file(&file.name, &settings));

    let work = NewSubmission {
        course: assignment_ref.course,
        assignment: assignment_ref.assignment,
        text,
        comment,
        files,
        directory,
        push: None,
    };
    let pledged_at_ms = AtomicI64::new(0);
    let on_stage = |stage: Stage<'_>| {
        let progress = match stage {
            // Don't use `send_lossy`. With that method, a later update could replace this warning before the user sees
            // it.
            Stage::JournalFailed(problem) => {
                let (reply, warning) = (reply.clone(), Progress::LocalSaveFailed(problem.into()));
                tokio::spawn(async move { reply.send(Message::Progress(warning)).await });
                return;
            }
            Stage::Digesting { bytes } => Progress::Reading(bytes),
            Stage::Pledged(pledge) => {
                pledged_at_ms.store(pledge.pledged_at_ms, Ordering::Relaxed);
                Progress::Pledged { at_ms: pledge.pledged_at_ms, after_lock: pledge.after_lock }
            }
            Stage::Uploading(progress) => {
                Progress::Uploading { done: progress.bytes_done, total: progress.bytes_total }
            }
            Stage::Submitting => Progress::Submitting,
        };
        reply.send_lossy(Message::Progress(progress));
    };
    let outbox = Outbox::new(session.profiles().dirs(), &session.owner_of(&username));
    Delivery { session, reply, outbox, work, on_stage: &on_stage, pledged_at_ms: &pledged_at_ms }.run().await
}

/// Converts the cluster's response into a `SubmitResult`. For an accepted attempt, also fetches and saves the receipt.
pub async fn finish_submission(
    response: lectern_client::SubmitOutcome,
    session: &Session,
) -> Result<SubmitResult, Failure> {
    let Delivered::Attempt(attempt) = Delivered::record(response, session).await? else {
        return Ok(SubmitResult::LateWorkRequest);
    };

    let Attempt { submission, counted, receipt } = *attempt;
    let receipt = receipt.map(|(_, path)| path).map_err(Failure::from);
    Ok(SubmitResult::Submission(Box::new(AcceptedAttempt {
        submission,
        counted: counted.unwrap_or_default(),
        receipt,
    })))
}
