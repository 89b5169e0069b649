//! The outbox stores work on this machine until the server is reachable. Queued work is not yet submitted.
//!
//! - Each item has an owner (see [`crate::Profiles::owner`]). The owner is an account in a specific cluster. If the
//!   account is unknown, the owner is the holder of the token.
//! - Listing the outbox returns the items of all owners.
//! - An item is only sent automatically if it definitely belongs to the signed-in user. Other items must be sent or
//!   deleted by id.
//! - An item is held back if newer work was submitted from somewhere else (see `conflicts.rs`), or if it would take
//!   the last attempt from another version (see `attempts.rs`).
//!
//! Each item is a directory under `outbox` in the state directory. It contains `item.json` and copies of the files. The
//! item's name is derived from its owner and content, so identical work is queued only once. The submission's journal
//! is named in the same way (see `submit.rs`). Every retry therefore uses the same idempotency keys, and a lost
//! response can't cause a duplicate submission.

mod attempts;
pub(crate) mod conflicts;
mod direct;

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use lectern_base::platform::clock;
use serde::{Deserialize, Serialize};

use crate::local::{LocalFile, declare, open_regular};
use crate::submit::{
    MAX_JOURNAL_AGE, NewSubmission, OnStage, SubmitOutcome, content_hash, delete_journal, submit_with_journal,
};
use crate::{Client, ClientError, Dirs, Reason, now_ms, private_file, v1};

use attempts::Standing;
pub use direct::{SafetyCopy, Sent};

const ITEM_FILE: &str = "item.json";
const LOCK_FILE: &str = "lock";
/// The length of an item's id, in hexadecimal digits.
const ID_DIGITS: usize = 12;
/// How often to check whether another process is still sending an item.
const LOCK_POLL_INTERVAL: Duration = Duration::from_millis(500);

/// This machine's outbox, opened for the signed-in user.
#[derive(Clone, Debug)]
pub struct Outbox {
    dirs: Dirs,
    owner: String,
    root: PathBuf,
    /// True if a newer version follows the items without being queued.
    has_unqueued_work: bool,
}

/// An outbox item: work that is waiting to be submitted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Queued {
    /// The item's id, derived from its owner and content.
    pub id: String,
    /// The item's owner. `item.json` stores this field under its older name, `scope`.
    #[serde(rename = "scope")]
    pub owner: String,
    /// The slug or id of the course.
    pub course: String,
    /// The slug or id of the assignment.
    pub assignment: String,
    /// The submission's text, which may be empty.
    pub text: String,
    /// A note to the grader.
    pub comment: String,
    /// The names of the files in the submission.
    pub files: Vec<String>,
    /// True if the files were submitted as one directory.
    pub directory: bool,
    /// The item's position in the queue. Higher numbers are sent later.
    #[serde(default)]
    pub number: u64,
    /// When the item was queued, in Unix milliseconds according to this machine's clock. The cluster never uses this
    /// time.
    pub queued_at_ms: i64,
    /// When the user last tried to submit this work, in Unix milliseconds according to this machine's clock. At that
    /// time, this item was the newest version of the user's work.
    #[serde(default)]
    pub newest_at_ms: i64,
    /// The time in `newest_at_ms`, but measured since the machine booted. `None` if the system doesn't report its
    /// uptime.
    #[serde(default)]
    pub newest_since_start: Option<SinceStart>,
    /// The number of the attempt that was created when the previous item in the queue was submitted, or 0 if there is
    /// none. This item is newer than that attempt, regardless of timestamps.
    #[serde(default)]
    pub after_attempt: u32,
    /// The error message, if the cluster refused the item.
    #[serde(default)]
    pub problem: Option<String>,
    /// True if the item was sent but no response arrived, so the item may already have been submitted.
    #[serde(default)]
    pub uncertain: bool,
    /// When full disks first refused the files, according to this machine's clock. That set the time that counts.
    #[serde(default)]
    pledged_at_ms: Option<i64>,
    /// How the item stands beside other versions of the same work.
    #[serde(default)]
    standing: Standing,
    /// The directory that holds the item.
    #[serde(skip)]
    place: PathBuf,
}

/// A point in time, measured from the machine's boot. Includes time that the machine spent suspended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SinceStart {
    start: String,
    ms: i64,
}

impl SinceStart {
    /// Returns the current time since boot, or `None` if the system doesn't report it.
    fn now() -> Option<Self> {
        Some(Self { start: clock::boot_id()?.to_owned(), ms: i64::try_from(clock::steady().as_millis()).ok()? })
    }
}

impl Queued {
    /// Returns the milliseconds since the user last tried to submit this item.
    ///
    /// Uses the time since boot if possible. The wall clock is only a fallback, because an offline laptop's clock can
    /// be wrong by hours and then be corrected.
    fn waited_ms(&self) -> i64 {
        match (&self.newest_since_start, SinceStart::now()) {
            (Some(then), Some(now)) if then.start == now.start && then.ms <= now.ms => now.ms - then.ms,
            _ => now_ms() - self.newest_at_ms.max(self.queued_at_ms),
        }
    }

    /// Builds the submission for this item, using the outbox's copies of the files.
    pub fn to_submission(&self) -> NewSubmission {
        NewSubmission {
            course: self.course.clone(),
            assignment: self.assignment.clone(),
            text: self.text.clone(),
            comment: self.comment.clone(),
            files: self.files.iter().enumerate().map(|(index, name)| stored_file(&self.place, index, name)).collect(),
            directory: self.directory,
            push: None,
        }
    }

    fn is_old(&self) -> bool {
        let queued_at = UNIX_EPOCH + Duration::from_millis(u64::try_from(self.queued_at_ms).unwrap_or(0));
        SystemTime::now().duration_since(queued_at).is_ok_and(|age| age > MAX_JOURNAL_AGE)
    }

    fn has_same_assignment(&self, submission: &NewSubmission) -> bool {
        (&self.course, &self.assignment) == (&submission.course, &submission.assignment)
    }
}

/// Returns true if the cluster neither accepted nor refused the request, in which case the work should be queued.
/// Returns false for certificate errors.
pub fn is_cluster_unavailable(error: &ClientError) -> bool {
    match error {
        ClientError::Unreachable { reason, .. } => reason != Reason::Untrusted.as_str(),
        ClientError::OutcomeUnknown { .. } => true,
        _ => false,
    }
}

/// Returns true if work that met this error should be queued, because the cluster will take it later.
///
/// Full disks refuse only the files. Their pledge stays in the journal, so the queued work keeps its submission time.
pub fn should_queue(error: &ClientError) -> bool {
    is_cluster_unavailable(error) || error.is_refused_for(Reason::DisksFull)
}

impl Outbox {
    /// Opens this machine's outbox for `owner`.
    pub fn new(dirs: &Dirs, owner: &str) -> Self {
        Self { dirs: dirs.clone(), owner: owner.to_owned(), root: dirs.state.join("outbox"), has_unqueued_work: false }
    }

    /// Returns true if the item definitely belongs to the signed-in user.
    pub fn is_own(&self, item: &Queued) -> bool {
        item.owner == self.owner
    }

    /// Returns true if the item may be sent automatically.
    ///
    /// The item must belong to the signed-in user and must not have been refused. If the item may already have been
    /// submitted, it must also be recent enough that the cluster still remembers its idempotency keys.
    pub fn can_auto_send(&self, item: &Queued) -> bool {
        self.is_own(item) && item.problem.is_none() && !(item.uncertain && item.is_old())
    }

    /// Lists the items of all owners, in queue order.
    pub fn list(&self) -> Result<Vec<Queued>, ClientError> {
        let mut item_dirs = folders(&self.root)?;
        // Older versions stored items in a subdirectory per profile.
        for profile in item_dirs.clone() {
            item_dirs.extend(folders(&profile)?);
        }
        let items = item_dirs.iter().filter_map(|item_dir| read(item_dir).transpose());
        let mut items = items.collect::<Result<Vec<_>, _>>()?;
        items.sort_by(|a, b| (a.number, a.queued_at_ms, &a.id).cmp(&(b.number, b.queued_at_ms, &b.id)));
        Ok(items)
    }

    /// Finds an item by its id.
    pub fn find(&self, id: &str) -> Result<Queued, ClientError> {
        let found = self.list()?.into_iter().find(|item| item.id == id);
        found.ok_or_else(|| {
            ClientError::usage(format!("the outbox has no entry `{id}`; `outbox list` shows all entries"))
        })
    }

    /// If `submission` is already queued, moves its item to the back of the queue and returns that item. Reusing the
    /// item stops the same work from being submitted twice.
    pub async fn requeue_if_present(&self, submission: &NewSubmission) -> Result<Option<Queued>, ClientError> {
        if !self.list()?.iter().any(|item| self.is_own(item) && item.has_same_assignment(submission)) {
            return Ok(None);
        }
        let item_dir = self.root.join(item_id(&self.owner, submission, &declare(&submission.files, &|_| {}).await?));
        private_file::while_locked(&self.root, || Ok(self.renew(&item_dir, false)))
    }

    /// Lists the items that must be sent before `submission`, so that an older version can't become the latest attempt.
    /// If `submission` is already queued, pass its item as `item`.
    ///
    /// Returns an empty list if the outbox is unreadable, so that the submission can still go ahead.
    pub fn ahead_of(&self, submission: &NewSubmission, item: Option<&Queued>) -> Vec<Queued> {
        let mut ahead = self.list().unwrap_or_default();
        if let Some(item) = item {
            // Keep only the items ahead of `item`. If `item` was deleted, keep none.
            ahead.truncate(ahead.iter().position(|other| other.id == item.id).unwrap_or_default());
        }
        ahead.retain(|other| self.can_auto_send(other) && other.has_same_assignment(submission));
        ahead
    }

    /// Moves an item to the back of the queue. Used when the user asks to send an item by id.
    pub fn requeue(&self, item: &Queued) -> Result<Queued, ClientError> {
        private_file::while_locked(&self.root, || Ok(self.renew(&item.place, false).unwrap_or_else(|| item.clone())))
    }

    /// Queues a copy of `submission`. `cause` is the error that prevented submitting it.
    pub async fn queue(&self, submission: &NewSubmission, cause: &ClientError) -> Result<Queued, ClientError> {
        let temp_dir = self.root.join(format!(".{}", ulid::Ulid::generate()));
        private_file::make_directory(&temp_dir)?;
        let uncertain = matches!(cause, ClientError::OutcomeUnknown { .. });
        let pledged_at_ms = cause.is_refused_for(Reason::DisksFull).then(now_ms);
        let queued = match self.copy(submission, &temp_dir).await {
            Ok(item) => private_file::while_locked(&self.root, || {
                self.put(Queued { uncertain, pledged_at_ms, ..item }, &temp_dir)
            }),
            Err(error) => Err(error),
        };
        // Clean up after an error. If the directory was renamed, this does nothing.
        let _ = fs::remove_dir_all(&temp_dir);
        queued
    }

    /// Moves a new item from `temp_dir` into the outbox. If the item is already queued, calls `renew` on the existing
    /// item instead.
    fn put(&self, item: Queued, temp_dir: &Path) -> Result<Queued, ClientError> {
        if let Some(renewed) = self.renew(&item.place, item.uncertain) {
            return Ok(renewed);
        }
        // Remove any leftovers of a deleted item, which would make the rename fail.
        if let Err(error) = fs::remove_dir_all(&item.place)
            && error.kind() != io::ErrorKind::NotFound
        {
            return Err(ClientError::io(&item.place, error));
        }
        let item = Queued { number: self.next_number(&item.id), ..item };
        write(temp_dir, &item)?;
        lectern_base::atomic_file::publish(temp_dir, &item.place)
            .map_err(|error| ClientError::io(&item.place, error))?;
        Ok(item)
    }

    /// Updates an item that the user is submitting again. The item becomes the latest version, and is sent
    /// automatically even if it was refused before. Returns `None` if the item can't be read.
    fn renew(&self, item_dir: &Path, uncertain: bool) -> Option<Queued> {
        let item = read(item_dir).ok().flatten()?;
        let renewed = Queued {
            number: self.next_number(&item.id),
            queued_at_ms: if item.is_old() { now_ms() } else { item.queued_at_ms },
            newest_at_ms: now_ms(),
            newest_since_start: SinceStart::now(),
            problem: None,
            standing: Standing::Chosen,
            uncertain: uncertain || item.uncertain,
            ..item.clone()
        };
        // If the write fails, for example on a full disk, the item stays queued unchanged.
        Some(write(item_dir, &renewed).map_or(item, |()| renewed))
    }

    /// Returns the position that puts the item `id` at the back of the queue.
    fn next_number(&self, id: &str) -> u64 {
        let others = self.list().unwrap_or_default();
        others.iter().filter(|other| other.id != id).map(|other| other.number).max().unwrap_or_default() + 1
    }

    /// Copies the submission's files into the directory `to` and builds an item. The item's id is computed from the
    /// copies.
    async fn copy(&self, submission: &NewSubmission, to: &Path) -> Result<Queued, ClientError> {
        let targets: Vec<LocalFile> =
            submission.files.iter().enumerate().map(|(index, file)| stored_file(to, index, &file.name)).collect();
        for (file, target) in submission.files.iter().zip(&targets) {
            let (from, to) = (file.path.clone(), target.path.clone());
            let copied = tokio::task::spawn_blocking(move || copy_file(&from, &to)).await;
            copied.map_err(io::Error::other).flatten().map_err(|error| ClientError::io(&file.path, error))?;
        }
        let submission = NewSubmission { files: targets, ..submission.clone() };
        let id = item_id(&self.owner, &submission, &declare(&submission.files, &|_| {}).await?);
        Ok(Queued {
            place: self.root.join(&id),
            id,
            owner: self.owner.clone(),
            files: submission.files.into_iter().map(|file| file.name).collect(),
            course: submission.course,
            assignment: submission.assignment,
            text: submission.text,
            comment: submission.comment,
            directory: submission.directory,
            queued_at_ms: now_ms(),
            newest_at_ms: now_ms(),
            newest_since_start: SinceStart::now(),
            ..Queued::default()
        })
    }

    /// Submits a queued item as the signed-in user, then removes it from the outbox.
    ///
    /// Returns `None` if the item is gone or another process is sending it. If the item is refused, or newer work was
    /// submitted from elsewhere, the item stays queued and the error is recorded on it.
    pub async fn send(
        &self,
        client: &Client,
        item: &Queued,
        on_stage: OnStage<'_>,
    ) -> Result<Option<SubmitOutcome>, ClientError> {
        let Some(_lock) = try_lock_item(&item.place)? else { return Ok(None) };
        let checked = match conflicts::check_no_newer_work(client, item).await {
            Ok(()) => self.check_attempts(client, item).await,
            Err(error) => Err(error),
        };
        let sent = match checked {
            Ok(()) => {
                submit_with_journal(client, &self.dirs, &item.owner, &item.to_submission(), Some(item), None, on_stage)
                    .await
            }
            Err(error) => Err(error),
        };
        match sent {
            Ok((outcome, journal)) => {
                if let Some(submission) = &outcome.submission {
                    self.mark_later_items(item, submission.attempt);
                }
                // Remove the item before deleting the journal. If removing the item fails, the journal still exists, so
                // the item is resent with the same idempotency keys.
                self.remove(item)?;
                delete_journal(&journal);
                Ok(Some(outcome))
            }
            Err(error) => {
                // If updating the item fails, just log that failure. The cluster's error is the more important one to
                // return.
                if let Err(write_error) = self.record_failure(item, &error) {
                    tracing::debug!(error = %write_error, "how a try ended could not be noted");
                }
                Err(error)
            }
        }
    }

    /// Submits a queued item. If another process is sending the item, waits up to `call_deadline` for that process to
    /// finish.
    pub async fn send_when_unlocked(
        &self,
        client: &Client,
        item: &Queued,
        on_stage: OnStage<'_>,
    ) -> Result<Option<SubmitOutcome>, ClientError> {
        let deadline = Instant::now() + client.options().call_deadline;
        loop {
            match self.send(client, item, on_stage).await {
                Ok(None) if self.contains(item) && Instant::now() < deadline => {
                    tokio::time::sleep(LOCK_POLL_INTERVAL).await;
                }
                sent => return sent,
            }
        }
    }

    /// Records that `item` was submitted as `attempt`. Sets `after_attempt` on the later items that have the same owner
    /// and assignment.
    fn mark_later_items(&self, item: &Queued, attempt: u32) {
        let result = private_file::while_locked(&self.root, || {
            let (submission, items) = (item.to_submission(), self.list()?);
            let later = items.into_iter().skip_while(|other| other.id != item.id).skip(1);
            for other in later.filter(|other| other.owner == item.owner && other.has_same_assignment(&submission)) {
                write(&other.place, &Queued { after_attempt: attempt, ..other.clone() })?;
            }
            Ok(())
        });
        // The item has already been submitted, so only log the error.
        if let Err(error) = result {
            tracing::debug!(%error, "what is queued behind an item may be taken for older than that");
        }
    }

    /// Records on the item that sending it failed. A refusal is only recorded if the signed-in user owns the item.
    /// Otherwise, a refusal that applies to another user would stop the item from being sent for its owner.
    fn record_failure(&self, item: &Queued, error: &ClientError) -> Result<(), ClientError> {
        private_file::while_locked(&self.root, || {
            // Read the item again, because the user may have requeued it in the meantime.
            let Some(before) = read(&item.place)? else { return Ok(()) };
            let problem = (error.is_permanent_refusal() && self.is_own(item)).then(|| error.to_string());
            let uncertain = before.uncertain || matches!(error, ClientError::OutcomeUnknown { .. });
            let pledged_at_ms = before.pledged_at_ms.or_else(|| error.is_refused_for(Reason::DisksFull).then(now_ms));
            let after = Queued { problem, uncertain, pledged_at_ms, ..before.clone() };
            if after == before { Ok(()) } else { write(&item.place, &after) }
        })
    }

    /// Returns true if the item is still queued.
    pub fn contains(&self, item: &Queued) -> bool {
        item.place.join(ITEM_FILE).exists()
    }

    /// Deletes an item without submitting it.
    pub fn discard(&self, item: &Queued) -> Result<(), ClientError> {
        let Some(_lock) = try_lock_item(&item.place)? else {
            return Err(ClientError::rejected(
                Reason::WrongState,
                format!("`{}` is being submitted right now; it was not deleted", item.id),
            ));
        };
        self.remove(item)
    }

    /// Removes an item. `item.json` is deleted first, because a directory without that file no longer counts as an
    /// item.
    fn remove(&self, item: &Queued) -> Result<(), ClientError> {
        let item_dir = &item.place;
        private_file::while_locked(&self.root, || {
            fs::remove_file(item_dir.join(ITEM_FILE)).map_err(|error| ClientError::io(item_dir, error))?;
            // On a network drive, the open lock file can prevent the directory from being deleted.
            if let Err(error) = fs::remove_dir_all(item_dir) {
                tracing::debug!(place = %item_dir.display(), %error, "something is left of an item");
            }
            Ok(())
        })
    }
}

/// Copies a file and syncs the copy, so that queued work survives a power failure.
///
/// This avoids `fs::copy`, which preserves the read-only flag. A read-only copy couldn't be synced on Windows, where
/// syncing needs write access.
fn copy_file(from: &Path, to: &Path) -> io::Result<()> {
    let mode = if lectern_base::platform::fs::is_executable(from) { 0o700 } else { 0o600 };
    let mut copy = lectern_base::platform::fs::options_with_mode(mode).write(true).create_new(true).open(to)?;
    io::copy(&mut open_regular(from)?, &mut copy)?;
    copy.sync_all()
}

fn item_id(owner: &str, submission: &NewSubmission, declarations: &[v1::FileDeclaration]) -> String {
    content_hash(owner, submission, declarations)[..ID_DIGITS].to_owned()
}

fn stored_file(item_dir: &Path, index: usize, name: &str) -> LocalFile {
    LocalFile { path: item_dir.join(format!("file-{index}")), name: name.to_owned() }
}

/// Lists the subdirectories of `directory`. Skips hidden subdirectories, because they hold items that are still being
/// written.
fn folders(directory: &Path) -> Result<Vec<PathBuf>, ClientError> {
    let entries = match fs::read_dir(directory) {
        Ok(entries) => entries,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        Err(error) => return Err(ClientError::io(directory, error)),
    };
    let entries = entries.collect::<io::Result<Vec<_>>>().map_err(|error| ClientError::io(directory, error))?;
    let visible = entries.iter().filter(|entry| !entry.file_name().as_encoded_bytes().starts_with(b"."));
    Ok(visible.map(fs::DirEntry::path).filter(|path| path.is_dir()).collect())
}

/// Reads the item stored in `item_dir`, if there is one.
fn read(item_dir: &Path) -> Result<Option<Queued>, ClientError> {
    let path = item_dir.join(ITEM_FILE);
    let Some(text) = private_file::read(&path)? else { return Ok(None) };
    let item: Queued =
        serde_json::from_str(&text).map_err(|error| ClientError::local_file(format!("{}: {error}", path.display())))?;
    Ok(Some(Queued { place: item_dir.to_owned(), ..item }))
}

fn write(item_dir: &Path, item: &Queued) -> Result<(), ClientError> {
    let path = item_dir.join(ITEM_FILE);
    let text = serde_json::to_string(item).map_err(|error| ClientError::io(&path, io::Error::other(error)))?;
    private_file::replace(&path, &text)
}

/// Locks an item for sending. Returns `None` if another process holds the lock or the item is gone.
fn try_lock_item(item_dir: &Path) -> Result<Option<File>, ClientError> {
    let path = item_dir.join(LOCK_FILE);
    let lock = match File::options().create(true).truncate(false).write(true).open(&path) {
        Ok(lock) => lock,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(ClientError::io(&path, error)),
    };
    Ok((private_file::try_lock(&lock) && item_dir.join(ITEM_FILE).exists()).then_some(lock))
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Fixture {
        dir: tempfile::TempDir,
        /// The outbox of the test user, ada.
        outbox: Outbox,
    }

    impl Fixture {
        fn new() -> Self {
            let dir = tempfile::tempdir().unwrap();
            let dirs = Dirs { config: dir.path().join("config"), state: dir.path().join("state") };
            Self { outbox: Outbox::new(&dirs, "ada in C1"), dir }
        }

        fn outbox_of(&self, owner: &str) -> Outbox {
            Outbox::new(&self.outbox.dirs, owner)
        }

        fn work(&self, content: &str) -> NewSubmission {
            let path = self.dir.path().join("work.py");
            fs::write(&path, content).unwrap();
            NewSubmission {
                course: "cs101".into(),
                assignment: "hw1".into(),
                files: vec![LocalFile::new(path).unwrap()],
                ..NewSubmission::default()
            }
        }

        async fn queue_in(&self, outbox: &Outbox, content: &str) -> Queued {
            outbox.queue(&self.work(content), &ClientError::unreachable("away")).await.unwrap()
        }

        async fn queue(&self, content: &str) -> Queued {
            self.queue_in(&self.outbox, content).await
        }

        fn order(&self) -> Vec<String> {
            self.outbox.list().unwrap().into_iter().map(|item| item.id).collect()
        }
    }

    #[tokio::test]
    async fn queueing_copies_the_files_and_avoids_duplicates() {
        let fixture = Fixture::new();
        let first = fixture.queue("1").await;
        assert_eq!(fixture.queue("1").await.id, first.id);
        let second = fixture.queue("2").await;
        assert_eq!(fixture.order(), [&*first.id, &second.id]);
        assert_eq!(fs::read_to_string(&first.to_submission().files[0].path).unwrap(), "1");
        assert_eq!(fixture.outbox.find(&second.id).unwrap(), second);
        assert_eq!(fixture.outbox.find("nothing").unwrap_err().exit_code(), 2);
    }

    #[tokio::test]
    async fn only_own_items_are_sent_automatically() {
        let fixture = Fixture::new();
        let mut items = vec![fixture.queue("1").await];
        for owner in ["bob in C1", "ada in C2", "token 0123456789abcdef"] {
            items.push(fixture.queue_in(&fixture.outbox_of(owner), "1").await);
        }
        assert_eq!(fixture.outbox.list().unwrap(), items, "identical work is queued once per owner");
        for item in &items {
            let own = fixture.outbox_of(&item.owner);
            let auto_sent: Vec<_> = items.iter().filter(|other| own.can_auto_send(other)).collect();
            assert_eq!(auto_sent, [item]);
        }
        assert_eq!(fixture.outbox.ahead_of(&fixture.work("2"), None), items[..1]);
    }

    #[tokio::test]
    async fn reads_items_queued_by_older_versions() {
        let fixture = Fixture::new();
        let item_dir = fixture.outbox.root.join("default/0123456789ab");
        let item = r#"{"id":"0123456789ab","scope":"default/ada","course":"cs101","assignment":"hw1","text":"",
            "comment":"","files":["work.py"],"directory":false,"queued_at_ms":1}"#;
        private_file::replace(&item_dir.join(ITEM_FILE), item).unwrap();
        let new = fixture.queue("2").await;
        let old = fixture.outbox.find("0123456789ab").unwrap();
        assert_eq!(fixture.outbox.list().unwrap(), [old.clone(), new]);
        assert!(!fixture.outbox.can_auto_send(&old), "the old item's cluster is unknown");
        assert_eq!(old.to_submission().files[0].path, item_dir.join("file-0"));
        fixture.outbox.discard(&old).unwrap();
        assert_eq!(fixture.order().len(), 1);
    }

    #[tokio::test]
    async fn requeued_item_moves_to_the_back() {
        let fixture = Fixture::new();
        let (first, second) = (fixture.queue("1").await, fixture.queue("2").await);
        let new = fixture.work("3");
        assert_eq!(fixture.outbox.requeue_if_present(&new).await.unwrap(), None);
        assert_eq!(fixture.outbox.ahead_of(&new, None), [first.clone(), second.clone()]);

        let submission = fixture.work("1");
        let requeued = fixture.outbox.requeue_if_present(&submission).await.unwrap().unwrap();
        assert_eq!((&requeued.id, fixture.order()), (&first.id, vec![second.id.clone(), first.id.clone()]));
        assert_eq!(fixture.outbox.ahead_of(&submission, Some(&requeued)), std::slice::from_ref(&second));
        assert_eq!(fixture.outbox.ahead_of(&fixture.work("2"), Some(&second)), []);
        fixture.outbox.discard(&requeued).unwrap();
        assert_eq!(fixture.outbox.ahead_of(&submission, Some(&requeued)), []);

        let other_assignment = NewSubmission { assignment: "hw2".into(), ..fixture.work("2") };
        assert_eq!(fixture.outbox.requeue_if_present(&other_assignment).await.unwrap(), None);
        assert_eq!(fixture.outbox.ahead_of(&other_assignment, None), []);
    }

    #[tokio::test]
    async fn ignores_stray_files_and_incomplete_items() {
        let fixture = Fixture::new();
        let item = fixture.queue("1").await;
        let root = &fixture.outbox.root;
        fs::write(root.join(".DS_Store"), "").unwrap();
        fs::write(root.join("notes.txt"), "").unwrap();
        let half_made = root.join(".01K0000000000000000000000");
        fs::create_dir(&half_made).unwrap();
        fs::copy(item.place.join(ITEM_FILE), half_made.join(ITEM_FILE)).unwrap();
        assert_eq!(fixture.outbox.list().unwrap(), std::slice::from_ref(&item));
        // Simulate a partly deleted item. Its leftovers must not prevent queueing the same work again.
        fs::remove_file(item.place.join(ITEM_FILE)).unwrap();
        assert_eq!(fixture.outbox.list().unwrap(), []);
        assert_eq!(fixture.queue("1").await.id, item.id);
        assert_eq!(fixture.outbox.list().unwrap().len(), 1);
        let dir_count = fs::read_dir(root).unwrap().filter(|entry| entry.as_ref().unwrap().path().is_dir()).count();
        assert_eq!(dir_count, 2, "nothing else is left behind");
    }

    #[tokio::test]
    async fn order_of_queue_does_not_depend_on_clock() {
        let fixture = Fixture::new();
        let first = fixture.queue("1").await;
        let a_day_ahead = Queued { queued_at_ms: first.queued_at_ms + 86_400_000, ..first.clone() };
        write(&first.place, &a_day_ahead).unwrap();
        let second = fixture.queue("2").await;
        assert_eq!(fixture.order(), [&*first.id, &second.id]);
        fixture.queue("1").await;
        assert_eq!(fixture.order(), [second.id, first.id]);
    }

    /// An item isn't sent automatically if it was refused, or if it is old and may already have been submitted.
    #[tokio::test]
    async fn requeuing_unblocks_stuck_item() {
        let fixture = Fixture::new();
        let item = fixture.queue("1").await;
        let old = Queued { queued_at_ms: 0, ..item.clone() };
        assert!(fixture.outbox.can_auto_send(&item) && fixture.outbox.can_auto_send(&old));
        let refused = Queued { problem: Some("no attempts left".into()), ..item.clone() };
        for stuck in [refused, Queued { uncertain: true, ..old }] {
            write(&item.place, &stuck).unwrap();
            assert!(!fixture.outbox.can_auto_send(&fixture.outbox.find(&item.id).unwrap()));
            assert!(fixture.outbox.can_auto_send(&fixture.queue("1").await));
            write(&item.place, &stuck).unwrap();
            assert!(
                fixture
                    .outbox
                    .can_auto_send(&fixture.outbox.requeue_if_present(&fixture.work("1")).await.unwrap().unwrap())
            );
        }
    }

    #[tokio::test]
    async fn locked_item_cannot_be_sent_or_discarded() {
        let fixture = Fixture::new();
        let (item, other) = (fixture.queue("1").await, fixture.queue("2").await);
        let held = try_lock_item(&item.place).unwrap();
        assert!(held.is_some() && try_lock_item(&item.place).unwrap().is_none());
        assert_eq!(fixture.outbox.discard(&item).unwrap_err().reason(), "WRONG_STATE");
        fixture.queue("1").await;
        assert_eq!(fixture.order(), [&*other.id, &item.id], "a requeued item moves last even while locked");
        drop(held);
        fixture.outbox.discard(&item).unwrap();
        assert!(!fixture.outbox.contains(&item) && fixture.order() == [other.id]);
        assert!(try_lock_item(&item.place).unwrap().is_none());
    }

    #[test]
    fn queues_only_when_cluster_is_unavailable() {
        assert!(is_cluster_unavailable(&ClientError::unreachable("no route")));
        assert!(is_cluster_unavailable(&ClientError::outcome_unknown(None, "")));
        assert!(!is_cluster_unavailable(&ClientError::unavailable(Reason::Untrusted, "another authority")));
        assert!(!is_cluster_unavailable(&ClientError::usage("no")));
    }
}
