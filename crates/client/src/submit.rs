//! Submits work in three steps: pledge, upload and submit. The pledge declares the file digests and sets the submission
//! time. If the command is interrupted, running it again resumes the submission. Small work travels inside the pledge,
//! which is then the only step (`small_work.rs`).
//!
//! Before anything is sent, the idempotency keys for the pledge and the submission are written to a journal file. The
//! file is named after a hash of the work. A rerun finds the journal and repeats the pledge with the same key, which
//! preserves the original submission time. The rerun then uploads the missing chunks and submits with the saved
//! submission key, so only one submission is created.
//!
//! The journal is deleted once the cluster has responded. If the disk is full, the work is submitted without a journal
//! and the caller is notified.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime};

use lectern_proto::v1;
use lectern_rpc::receipt::to_hex;
use serde::{Deserialize, Serialize};

use crate::client::new_key;
use crate::local::{LocalFile, declare};
use crate::outbox::{Queued, conflicts};
use crate::upload::{Progress, connect_ahead, malformed, upload};
use crate::{Client, ClientError, Dirs, Reason, private_file, small_work};

/// How long to keep a journal. Servers forget idempotency keys after seven days, so an older journal is useless.
pub(crate) const MAX_JOURNAL_AGE: Duration = Duration::from_hours(7 * 24);
/// How many times to try submitting while the cluster keeps reporting missing chunks. The chunks are uploaded again
/// between tries.
const MAX_SUBMIT_CALLS: u32 = 3;

/// The work that a student wants to submit for an assignment.
#[derive(Clone, Debug, Default)]
pub struct NewSubmission {
    /// The slug or id of the course.
    pub course: String,
    /// The slug or id of the assignment.
    pub assignment: String,
    /// The submission's text. May be empty.
    pub text: String,
    /// A note to the grader.
    pub comment: String,
    /// The files to upload. May be empty.
    pub files: Vec<LocalFile>,
    /// True if the files are submitted as a single directory.
    pub directory: bool,
    /// Set if the files come from `git push`.
    pub push: Option<NewPush>,
}

/// The commit that a submission's files come from. See [`v1::GitPush`].
#[derive(Clone, Debug)]
pub struct NewPush {
    /// The commit's id.
    pub commit: String,
    /// The id of the latest submission that the commit builds on, or empty if there is none.
    pub follows: String,
    /// The git packfile with the commit's history, if there is one.
    pub pack: Option<LocalFile>,
    /// An earlier attempt whose git objects are left out of the packfile, or 0 if there is none.
    pub base_attempt: u32,
    /// True if the branch is called `master`.
    pub master: bool,
}

impl NewSubmission {
    /// Returns true if the submission has a git packfile that the cluster left out of this pledge.
    pub fn is_pack_left_out(&self, pledge: &v1::Pledge) -> bool {
        self.pack().is_some() && pledge.upload.as_ref().is_some_and(|upload| upload.files.len() == self.files.len())
    }

    fn pack(&self) -> Option<&LocalFile> {
        self.push.as_ref()?.pack.as_ref()
    }
}

/// The progress of a submission.
#[derive(Clone, Copy, Debug)]
pub enum Stage<'a> {
    /// The files are being hashed.
    Digesting {
        /// The number of bytes hashed so far.
        bytes: u64,
    },
    /// The journal can't be saved or read. If this run is interrupted, the next one will start from scratch.
    JournalFailed(&'a ClientError),
    /// The cluster has recorded the file digests. This moment counts as the submission time.
    Pledged(&'a v1::Pledge),
    /// The files are being uploaded.
    Uploading(Progress),
    /// All files are uploaded, and the submit request is being sent.
    Submitting,
}

/// A callback that receives the progress of a submission.
pub type OnStage<'a> = &'a (dyn Fn(Stage<'_>) + Send + Sync);

/// The result of submitting. Either `submission` or `extension_request` is set.
#[derive(Clone, Debug, Default)]
pub struct SubmitOutcome {
    /// The new submission, if the assignment accepted it.
    pub submission: Option<v1::Submission>,
    /// The late-work request, if the assignment was closed.
    pub extension_request: Option<v1::ExtensionRequest>,
    /// The attempt that now counts for the grade.
    pub counted: Option<v1::Counted>,
    /// True if this resumed an earlier run of the same command.
    pub resumed: bool,
}

/// A submission's idempotency keys, and the file they are saved in.
struct Journal {
    path: PathBuf,
    keys: Keys,
    /// True once a failure to write the journal has been reported. Later failures aren't reported.
    failure_reported: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Keys {
    pledge_key: String,
    submit_key: String,
    #[serde(default)]
    pledge_id: String,
    #[serde(default)]
    digests: Vec<String>,
}

/// In-memory fallback for keys that couldn't be written to disk, indexed by journal path.
static UNWRITTEN: Mutex<BTreeMap<PathBuf, Keys>> = Mutex::new(BTreeMap::new());

fn unwritten() -> MutexGuard<'static, BTreeMap<PathBuf, Keys>> {
    UNWRITTEN.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Submits `work`, resuming an earlier run if there is one. Each `owner` (see [`crate::Profiles::owner`]) has separate
/// journals, even for identical files.
pub async fn submit_work(
    client: &Client,
    dirs: &Dirs,
    owner: &str,
    work: &NewSubmission,
    on_stage: OnStage<'_>,
) -> Result<SubmitOutcome, ClientError> {
    let (outcome, journal) = submit_keeping_journal(client, dirs, owner, work, on_stage).await?;
    delete_journal(&journal);
    Ok(outcome)
}

/// Like [`submit_work`], but returns the journal's path instead of deleting it.
pub(crate) async fn submit_keeping_journal(
    client: &Client,
    dirs: &Dirs,
    owner: &str,
    work: &NewSubmission,
    on_stage: OnStage<'_>,
) -> Result<(SubmitOutcome, PathBuf), ClientError> {
    let (outcome, journal) = submit_with_journal(client, dirs, owner, work, None, None, on_stage).await?;
    if !outcome.resumed || !is_superseded(client, work, &outcome).await {
        return Ok((outcome, journal));
    }
    delete_journal(&journal);
    submit_with_journal(client, dirs, owner, work, None, None, on_stage).await
}

/// Submits `work` with idempotency keys derived from `key_seed`. Calls with the same seed create only one submission,
/// even from different machines.
pub async fn submit_work_once(
    client: &Client,
    dirs: &Dirs,
    owner: &str,
    work: &NewSubmission,
    key_seed: &str,
    on_stage: OnStage<'_>,
) -> Result<SubmitOutcome, ClientError> {
    let (outcome, journal) = submit_with_journal(client, dirs, owner, work, None, Some(key_seed), on_stage).await?;
    delete_journal(&journal);
    Ok(outcome)
}

/// Returns true if the attempt in `outcome` is no longer the latest. In that case, resumed work must be submitted again
/// to become the latest attempt. Returns false if the latest attempt can't be looked up.
async fn is_superseded(client: &Client, work: &NewSubmission, outcome: &SubmitOutcome) -> bool {
    let Some(submission) = &outcome.submission else { return false };
    let request = v1::GetSubmissionRequest {
        course: work.course.clone(),
        assignment: work.assignment.clone(),
        ..v1::GetSubmissionRequest::default()
    };
    client.call(request).await.is_ok_and(|found| found.attempts > submission.attempt)
}

/// Submits `work` and returns the outcome and the journal's path. Until the caller deletes the journal, submitting the
/// same work again returns this same submission.
///
/// If the work comes from the outbox, `queued` is its item. After uploading the files, this function checks the item
/// for conflicts, and fails if the cluster has newer work. If `key_seed` is given, the idempotency keys are derived
/// from that seed.
pub(crate) async fn submit_with_journal(
    client: &Client,
    dirs: &Dirs,
    owner: &str,
    work: &NewSubmission,
    queued: Option<&Queued>,
    key_seed: Option<&str>,
    on_stage: OnStage<'_>,
) -> Result<(SubmitOutcome, PathBuf), ClientError> {
    let declarations = declare(&work.files, &|bytes| on_stage(Stage::Digesting { bytes })).await?;
    let path = journal_path(dirs, &content_hash(owner, work, &declarations), key_seed);
    delete_old_journals(&dirs.state.join("uploads"));
    let (mut journal, mut resumed) = match Journal::read(&path, on_stage) {
        Some(journal) => (journal, true),
        None => (Journal::begin(&path, key_seed, &declarations, on_stage), false),
    };
    // Queued work is checked for conflicts between the steps. A seed's keys may have been used for all three steps
    // already.
    let allows_one_step = !work.files.is_empty() && queued.is_none() && key_seed.is_none();
    let content = if allows_one_step { small_work::read(work, &declarations).await } else { None };

    let mut started_over = false;
    loop {
        let outcome =
            Box::pin(try_submit(client, &mut journal, work, &declarations, content.clone(), queued, on_stage)).await;
        match outcome {
            Ok(response) => {
                let v1::SubmitResponse { submission, extension_request, counted } = response;
                if submission.is_some() {
                    crate::outbox::Outbox::new(dirs, owner).drop_replaced_by(work);
                }
                return Ok((SubmitOutcome { submission, extension_request, counted, resumed }, path));
            }
            // Start over with new keys, at most once. This is needed if the upload expired, either between runs or
            // while the machine was asleep. It is also needed if the keys were derived from a seed, because the cluster
            // may replay an old refusal that no longer applies.
            Err(error)
                if !started_over
                    && (must_start_over(&error, resumed) || (key_seed.is_some() && error.is_permanent_refusal())) =>
            {
                withdraw_if_behind(client, &error, &journal.keys).await;
                delete_journal(&path);
                journal = Journal::begin(&path, None, &declarations, on_stage);
                (resumed, started_over) = (false, true);
            }
            Err(error) => {
                let changed =
                    matches!(error, ClientError::DigestMismatch(_)) || error.is_refused_for(Reason::DigestMismatch);
                if changed || error.is_refused_for(Reason::NewerWork) {
                    withdraw(client, &journal.keys.pledge_id).await;
                }
                withdraw_if_behind(client, &error, &journal.keys).await;
                // After a permanent refusal, these keys can't be used to retry. After other errors, keep the keys for
                // the next run.
                if changed || error.is_permanent_refusal() {
                    delete_journal(&path);
                }
                return Err(error);
            }
        }
    }
}

/// Withdraws a pledge that won't be completed, for example because the files have changed. An abandoned pledge would
/// reserve disk space until it expires.
async fn withdraw(client: &Client, pledge_id: &str) {
    if pledge_id.is_empty() {
        return;
    }
    let request = v1::WithdrawPledgeRequest { pledge_id: pledge_id.into() };
    if let Err(error) = client.call(request).await {
        tracing::debug!(%error, "a pledge could not be withdrawn; it ends by itself");
    }
}

/// Withdraws the pledge if a git push was refused because another submission arrived first.
async fn withdraw_if_behind(client: &Client, error: &ClientError, keys: &Keys) {
    if error.is_refused_for(Reason::StaleRevision) {
        withdraw(client, &keys.pledge_id).await;
    }
}

/// Returns true if `error` means that the pledge has expired or that the journal's keys are no longer usable.
fn must_start_over(error: &ClientError, resumed: bool) -> bool {
    let is_stale_journal =
        || [Reason::NotFound, Reason::KeyReused, Reason::WrongState].into_iter().any(|it| error.is_refused_for(it));
    error.is_refused_for(Reason::UploadExpired) || (resumed && is_stale_journal())
}

async fn try_submit(
    client: &Client,
    journal: &mut Journal,
    work: &NewSubmission,
    declarations: &[v1::FileDeclaration],
    content: Option<v1::PledgedContent>,
    queued: Option<&Queued>,
    on_stage: OnStage<'_>,
) -> Result<v1::SubmitResponse, ClientError> {
    if !work.files.is_empty() {
        let response = pledge(client, &journal.keys, work, declarations, content).await?;
        let pledge = response.pledge.ok_or_else(|| malformed("the upload"))?;
        on_stage(Stage::Pledged(&pledge));
        if let Some(submitted) = response.submitted {
            return Ok(small_work::with_texts(submitted, work));
        }

        journal.keys.pledge_id.clone_from(&pledge.pledge_id);
        journal.save(on_stage);
        let session = pledge.upload.ok_or_else(|| malformed("the upload"))?;
        connect_ahead(client, &session);
        match upload_missing(client, session.upload_id, work, on_stage).await {
            // Submitting consumes the upload. A missing upload may therefore mean that an earlier submit call succeeded
            // but its response was lost. Submitting with the same key below returns that response.
            Err(error) if error.is_refused_for(Reason::NotFound) => {}
            result => result?,
        }
        if let Some(item) = queued {
            // Newer work may have been submitted during the upload.
            conflicts::check_no_newer_work(client, item).await?;
        }
    }
    for _ in 1..MAX_SUBMIT_CALLS {
        match submit(client, &journal.keys, work, on_stage).await {
            Err(error) if error.is_refused_for(Reason::ChunksMissing) && !work.files.is_empty() => {
                // Retrying with the same key would only return the same refusal, so use a new key.
                journal.keys.submit_key = new_key();
                journal.save(on_stage);
                let again = pledge(client, &journal.keys, work, declarations, None).await?;
                let session = again.pledge.and_then(|it| it.upload).ok_or_else(|| malformed("the upload"))?;
                upload_missing(client, session.upload_id, work, on_stage).await?;
            }
            result => return result,
        }
    }
    submit(client, &journal.keys, work, on_stage).await
}

async fn pledge(
    client: &Client,
    keys: &Keys,
    work: &NewSubmission,
    declarations: &[v1::FileDeclaration],
    content: Option<v1::PledgedContent>,
) -> Result<v1::PledgeResponse, ClientError> {
    let pack = declare(work.pack().cloned().as_slice(), &|_| {}).await?.pop();
    let push = work.push.clone().map(|NewPush { commit, follows, base_attempt, master, .. }| v1::GitPush {
        commit,
        follows,
        pack,
        base_attempt,
        master,
    });
    let request = v1::PledgeRequest {
        push,
        content,
        course: work.course.clone(),
        assignment: work.assignment.clone(),
        files: declarations.to_vec(),
        directory: work.directory,
        text_digest: digest(&work.text),
        comment_digest: digest(&work.comment),
    };
    client.call_with_key(&keys.pledge_key, request).await
}

/// Returns the BLAKE3 digest of `text`, or an empty vector if `text` is empty.
fn digest(text: &str) -> Vec<u8> {
    if text.is_empty() { Vec::new() } else { blake3::hash(text.as_bytes()).as_bytes().to_vec() }
}

/// Uploads the chunks that are still missing. Fetches the upload's current state first, because a repeated pledge
/// returns its original response, whose list of missing chunks may be out of date.
async fn upload_missing(
    client: &Client,
    upload_id: String,
    work: &NewSubmission,
    on_stage: OnStage<'_>,
) -> Result<(), ClientError> {
    let session = client.call(v1::GetUploadRequest { upload_id }).await?;
    let session = session.upload.ok_or_else(|| malformed("an upload"))?;
    // The pack is the upload's last file, if the cluster accepted it.
    let pack = work.pack().filter(|_| session.files.len() > work.files.len());
    let sources: Vec<LocalFile> = work.files.iter().chain(pack).cloned().collect();
    upload(client, session, &sources, &|progress| on_stage(Stage::Uploading(progress))).await
}

async fn submit(
    client: &Client,
    keys: &Keys,
    work: &NewSubmission,
    on_stage: OnStage<'_>,
) -> Result<v1::SubmitResponse, ClientError> {
    on_stage(Stage::Submitting);
    let request = v1::SubmitRequest {
        course: work.course.clone(),
        assignment: work.assignment.clone(),
        text: work.text.clone(),
        pledge_id: keys.pledge_id.clone(),
        comment: work.comment.clone(),
    };
    client.call_with_key(&keys.submit_key, request).await
}

fn journal_path(dirs: &Dirs, content: &str, key_seed: Option<&str>) -> PathBuf {
    let file = key_seed.map_or_else(|| content.to_owned(), |key_seed| derived_key(content, key_seed));
    dirs.state.join("uploads").join(format!("{file}.json"))
}

/// Derives a deterministic idempotency key from `purpose` and `key_seed`.
fn derived_key(purpose: &str, key_seed: &str) -> String {
    blake3::Hasher::new()
        .update(purpose.as_bytes())
        .update(&[0])
        .update(key_seed.as_bytes())
        .finalize()
        .to_hex()
        .to_string()
}

/// Returns a hash that identifies a submission by its owner, assignment and content.
pub(crate) fn content_hash(owner: &str, work: &NewSubmission, declarations: &[v1::FileDeclaration]) -> String {
    let mut hasher = blake3::Hasher::new();
    let mut field = |bytes: &[u8]| {
        hasher.update(&(bytes.len() as u64).to_le_bytes());
        hasher.update(bytes);
    };
    for text in [owner, &work.course, &work.assignment, &work.text, &work.comment] {
        field(text.as_bytes());
    }
    field(&[u8::from(work.directory)]);
    for file in declarations {
        field(file.name.as_bytes());
        field(&file.digest);
    }
    hasher.finalize().to_hex().to_string()
}

impl Journal {
    /// Starts a journal and saves it before anything is sent. The keys are derived from `key_seed` if given, and are
    /// random otherwise.
    fn begin(path: &Path, key_seed: Option<&str>, declarations: &[v1::FileDeclaration], on_stage: OnStage<'_>) -> Self {
        let key = |purpose: &str| key_seed.map_or_else(new_key, |key_seed| derived_key(purpose, key_seed));
        let keys = Keys {
            pledge_key: key("pledge"),
            submit_key: key("submit"),
            pledge_id: String::new(),
            digests: declarations.iter().map(|file| to_hex(&file.digest)).collect(),
        };
        let mut journal = Self { path: path.into(), keys, failure_reported: false };
        journal.save(on_stage);
        journal
    }

    /// Loads the keys of an earlier try, from memory or from disk. A corrupt journal is treated as missing. A read
    /// error is reported through `on_stage`.
    fn read(path: &Path, on_stage: OnStage<'_>) -> Option<Self> {
        let in_memory = unwritten().get(path).cloned();
        if let Some(keys) = in_memory {
            let mut journal = Self { path: path.into(), keys, failure_reported: false };
            // Try saving again, since the disk may have free space now.
            journal.save(on_stage);
            return Some(journal);
        }
        let text = private_file::read(path).unwrap_or_else(|error| {
            on_stage(Stage::JournalFailed(&error));
            None
        });
        let keys = serde_json::from_str(&text?).ok()?;
        Some(Self { path: path.into(), keys, failure_reported: false })
    }

    /// Writes the keys to disk. On failure, keeps them in memory and reports the first error through `on_stage`.
    fn save(&mut self, on_stage: OnStage<'_>) {
        let text = serde_json::to_string(&self.keys);
        let written = text
            .map_err(|error| ClientError::io(&self.path, std::io::Error::other(error)))
            .and_then(|text| private_file::replace(&self.path, &text));
        let Err(error) = written else {
            unwritten().remove(&self.path);
            return;
        };
        unwritten().insert(self.path.clone(), self.keys.clone());
        if !std::mem::replace(&mut self.failure_reported, true) {
            on_stage(Stage::JournalFailed(&error));
        }
    }
}

pub(crate) fn delete_journal(path: &Path) {
    unwritten().remove(path);
    if let Err(error) = fs::remove_file(path) {
        tracing::debug!(path = %path.display(), %error, "a journal could not be removed");
    }
}

fn delete_old_journals(directory: &Path) {
    let Ok(entries) = fs::read_dir(directory) else { return };
    for entry in entries.flatten() {
        let written = entry.metadata().and_then(|metadata| metadata.modified());
        let is_old = |at: SystemTime| at.elapsed().is_ok_and(|age| age > MAX_JOURNAL_AGE);
        if written.is_ok_and(is_old) {
            delete_journal(&entry.path());
        }
    }
}
