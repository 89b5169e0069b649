//! The retry journal, which makes it safe to rerun a command after its response was lost.
//!
//! A write's idempotency key is saved to a file before the request is sent, and the file is deleted when the response
//! arrives. If the file still exists when the same command runs again, the outcome of the first attempt is unknown. The
//! next step depends on the kind of write:
//!
//! - **A write that adds something**, such as an announcement or extra time, would add it twice if it were sent as a new
//!   request. Instead, the first attempt is resent with its original key, and its response is returned.
//! - **A write that creates a secret** has no idempotency key. The lost secret is revoked and a new one is created.
//! - **Any other write** is safe to repeat, so it is sent as a new request. If the first attempt succeeded, the new
//!   request may be refused, for example because a name is now taken or a file is already deleted. In that case, the
//!   first attempt's response is returned.
//!
//! Submissions use a separate journal (see `submit.rs`).

use std::fs::{self, File};
use std::io::{Read as _, Seek as _, Write as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use lectern_rpc::Call;
use prost::Message as _;

use crate::client::new_key;
use crate::{AnyResponse, Client, ClientError, Dirs, EncodedCall, Reason, now_ms, private_file};

/// How long an attempt can be resumed by repeating its command. After this time, an identical command is probably meant
/// as a new write, such as a reminder that is posted every day.
const MAX_ATTEMPT_AGE: Duration = Duration::from_hours(12);
/// The maximum difference between an attempt's start time and a secret's creation time. Beyond this difference, the
/// secret isn't attributed to the attempt. The start time comes from the local clock, and the creation time from the
/// cluster's clock.
const MAX_CLOCK_SKEW_MS: i64 = 60 * 60 * 1000;

/// An on-disk journal of one user's writes that haven't received a response yet.
#[derive(Clone, Debug)]
pub struct RetryJournal {
    folder: PathBuf,
    owner: String,
}

/// The result of a write sent through the retry journal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WriteOutcome<R> {
    /// The cluster's response.
    pub response: R,
    /// If an earlier attempt was resumed, the time when that attempt started, in Unix milliseconds.
    pub continued_from_ms: Option<i64>,
}

impl WriteOutcome<AnyResponse> {
    fn into_message<Q: Call>(self) -> WriteOutcome<Q::Response> {
        WriteOutcome { response: self.response.into_message::<Q>(), continued_from_ms: self.continued_from_ms }
    }
}

/// The result of creating a secret, such as a token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CreatedSecret<R> {
    /// The cluster's response, which contains the secret.
    pub response: R,
    /// The ids of the secrets that were revoked. An earlier attempt created these secrets, but the response to that
    /// attempt was lost.
    pub revoked: Vec<String>,
}

/// An existing secret, as listed by the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedSecret {
    /// The secret's id.
    pub id: String,
    /// The creation time, in Unix milliseconds.
    pub created_at_ms: i64,
    /// True if the secret has been used at least once.
    pub is_used: bool,
}

/// A request that was sent but hasn't received a response.
#[derive(Clone, PartialEq, prost::Message)]
struct Attempt {
    #[prost(string, tag = "1")]
    key: String,
    #[prost(bytes = "vec", tag = "2")]
    request: Vec<u8>,
    #[prost(int64, tag = "3")]
    began_at_ms: i64,
    /// The ids of the secrets that existed before this attempt.
    #[prost(string, repeated, tag = "4")]
    existing_ids: Vec<String>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct Attempts {
    #[prost(message, repeated, tag = "1")]
    attempts: Vec<Attempt>,
}

/// The pending attempts for one write, backed by a file that this process has locked.
struct Entry {
    path: PathBuf,
    file: Option<File>,
    attempts: Vec<Attempt>,
    save_error: Option<ClientError>,
}

impl RetryJournal {
    /// Opens the journal for `owner` (see [`crate::Profiles::owner`]).
    pub fn new(dirs: &Dirs, owner: &str) -> Self {
        Self { folder: dirs.state.join("retries"), owner: owner.to_owned() }
    }

    /// Sends a write through the journal. `command_id` must be identical each time the same command is run.
    pub async fn change<Q: Call>(
        &self,
        client: &Client,
        command_id: &[u8],
        request: Q,
    ) -> Result<WriteOutcome<Q::Response>, ClientError> {
        Ok(self.change_encoded(client, command_id, &EncodedCall::new(&request)).await?.into_message::<Q>())
    }

    /// Does the work of [`Self::change`] for a call that is already encoded.
    pub async fn change_encoded(
        &self,
        client: &Client,
        command_id: &[u8],
        call: &EncodedCall,
    ) -> Result<WriteOutcome<AnyResponse>, ClientError> {
        let mut entry = self.entry(call.method.path, command_id);
        if call.is_additive
            && let Some(outcome) = entry.resume_earlier(client, call).await?
        {
            return Ok(outcome);
        }
        entry.send(client, call).await
    }

    /// Sends a write whose request depends on the cluster's state.
    ///
    /// An earlier attempt may have changed that state, so any earlier attempt is resumed first. `prepare` is only
    /// called to build a new request if no earlier attempt succeeds.
    pub async fn change_once<Q: Call>(
        &self,
        client: &Client,
        command_id: &[u8],
        prepare: impl AsyncFnOnce() -> Result<Q, ClientError>,
    ) -> Result<WriteOutcome<Q::Response>, ClientError> {
        let mut entry = self.entry(Q::PATH, command_id);
        if let Some(outcome) = entry.resume_earlier(client, &EncodedCall::new(&Q::default())).await? {
            return Ok(outcome.into_message::<Q>());
        }
        let request = prepare().await?;
        Ok(entry.send(client, &EncodedCall::new(&request)).await?.into_message::<Q>())
    }

    /// Creates a secret that the cluster returns only once.
    ///
    /// If an earlier attempt created a secret but the response was lost, nobody knows that secret. The lost secret is
    /// revoked before the new one is created. `list` must return the existing secrets that the request could have
    /// created.
    pub async fn create_secret<Q: Call>(
        &self,
        client: &Client,
        command_id: &[u8],
        request: Q,
        list: impl AsyncFnOnce() -> Result<Vec<ListedSecret>, ClientError>,
        revoke: impl AsyncFn(&str) -> Result<(), ClientError>,
    ) -> Result<CreatedSecret<Q::Response>, ClientError> {
        let mut entry = self.entry(Q::PATH, command_id);
        let mut listed = list().await?;
        let revoked: Vec<String> =
            entry.attempts.last().and_then(|lost| lost.find_created_secret(&listed)).into_iter().collect();
        for id in &revoked {
            match revoke(id).await {
                Err(error) if !error.is_permanent_refusal() => return Err(error),
                // Ignore a permanent refusal, since the secret may already be gone.
                _ => {}
            }
        }
        listed.retain(|secret| !revoked.contains(&secret.id));
        let existing_ids = listed.into_iter().map(|secret| secret.id).collect();
        entry.attempts = vec![Attempt { began_at_ms: now_ms(), existing_ids, ..Attempt::default() }];
        entry.save();
        match client.call(request).await {
            Ok(response) => {
                entry.attempts.clear();
                Ok(CreatedSecret { response, revoked })
            }
            Err(error) => {
                // A node can fail with an internal error after it has created the secret.
                let may_exist =
                    matches!(error, ClientError::OutcomeUnknown { .. }) || error.is_refused_for(Reason::Internal);
                if may_exist {
                    entry.sync();
                } else {
                    entry.attempts.clear();
                }
                Err(error)
            }
        }
    }

    /// Opens the journal entry for a write. If another process is running the same command right now, this run counts
    /// as a separate write and gets its own entry.
    fn entry(&self, method: &str, command_id: &[u8]) -> Entry {
        let mut hasher = blake3::Hasher::new();
        for part in [self.owner.as_bytes(), method.as_bytes(), command_id] {
            hasher.update(&(part.len() as u64).to_le_bytes());
            hasher.update(part);
        }
        let name = &hasher.finalize().to_hex()[..32];
        delete_expired(&self.folder);
        Entry::open(&self.folder, name).unwrap_or_else(|error| Entry {
            path: self.folder.join(name),
            file: None,
            attempts: Vec::new(),
            save_error: Some(error),
        })
    }
}

impl Attempt {
    fn is_recent(&self) -> bool {
        now_ms().saturating_sub(self.began_at_ms) < i64::try_from(MAX_ATTEMPT_AGE.as_millis()).unwrap_or(i64::MAX)
    }

    /// Returns the id of the secret that this attempt created. Returns `None` if there are several candidates, to avoid
    /// revoking the wrong one.
    fn find_created_secret(&self, listed: &[ListedSecret]) -> Option<String> {
        let is_candidate = |it: &&ListedSecret| {
            let difference_ms = it.created_at_ms.saturating_sub(self.began_at_ms).saturating_abs();
            !it.is_used && !self.existing_ids.contains(&it.id) && difference_ms <= MAX_CLOCK_SKEW_MS
        };
        let mut candidates = listed.iter().filter(is_candidate);
        candidates.next().filter(|_| candidates.next().is_none()).map(|secret| secret.id.clone())
    }
}

impl Entry {
    fn open(folder: &Path, name: &str) -> Result<Self, ClientError> {
        private_file::make_directory(folder)?;
        let mut options = lectern_base::platform::fs::private_options();
        options.read(true).write(true).create(true).truncate(false);
        let mut number = 1;
        loop {
            let path = folder.join(format!("{name}.{number}"));
            let mut file = options.open(&path).map_err(|error| ClientError::io(&path, error))?;
            // Another process may have finished its write and deleted the file after we opened it.
            if private_file::try_lock(&file) && path.exists() {
                let mut bytes = Vec::new();
                file.read_to_end(&mut bytes).map_err(|error| ClientError::io(&path, error))?;
                // If the file is corrupt, the machine stopped while writing it. The request wasn't sent yet, so the
                // contents can be ignored.
                let mut attempts = Attempts::decode(&*bytes).unwrap_or_default().attempts;
                attempts.retain(Attempt::is_recent);
                return Ok(Self { path, file: Some(file), attempts, save_error: None });
            }
            number += 1;
        }
    }

    /// Resends earlier attempts with their original keys, and returns the first successful response. Attempts that are
    /// permanently refused are discarded. `call` only names the method.
    async fn resume_earlier(
        &mut self,
        client: &Client,
        call: &EncodedCall,
    ) -> Result<Option<WriteOutcome<AnyResponse>>, ClientError> {
        while let Some(earlier) = self.attempts.first() {
            let earlier_call = EncodedCall { request: earlier.request.clone().into(), ..*call };
            match client.call_encoded(Some(&earlier.key), &earlier_call).await {
                Ok(response) => {
                    let continued_from_ms = Some(earlier.began_at_ms);
                    self.attempts.clear();
                    return Ok(Some(WriteOutcome { response, continued_from_ms }));
                }
                Err(error) if error.is_permanent_refusal() => drop(self.attempts.remove(0)),
                Err(error) => return Err(error),
            }
        }
        Ok(None)
    }

    async fn send(&mut self, client: &Client, call: &EncodedCall) -> Result<WriteOutcome<AnyResponse>, ClientError> {
        let key = new_key();
        let attempt =
            Attempt { key: key.clone(), request: call.request.to_vec(), began_at_ms: now_ms(), ..Attempt::default() };
        self.attempts.push(attempt);
        self.save();
        let error = match client.call_encoded(Some(&key), call).await {
            Ok(response) => {
                self.attempts.clear();
                return Ok(WriteOutcome { response, continued_from_ms: None });
            }
            Err(error @ ClientError::OutcomeUnknown { .. }) => return Err(self.sync_after_error(error)),
            Err(error) => error,
        };
        // This attempt had no effect. It may have been refused because an earlier attempt already made the change.
        self.attempts.pop();
        if error.is_permanent_refusal()
            && let Some(outcome) = self.resume_earlier(client, call).await?
        {
            return Ok(WriteOutcome { continued_from_ms: None, ..outcome });
        }
        self.save();
        Err(error)
    }

    /// Writes the attempts to the file without syncing the file. Call [`Self::sync`] afterwards if the attempts must
    /// survive a crash.
    fn save(&mut self) {
        let Some(file) = &mut self.file else { return };
        let bytes = Attempts { attempts: self.attempts.clone() }.encode_to_vec();
        let written = file.set_len(0).and_then(|()| file.rewind()).and_then(|()| file.write_all(&bytes));
        self.save_error = written.err().map(|error| ClientError::io(&self.path, error));
    }

    fn sync(&mut self) {
        let synced = self.file.as_ref().map_or(Ok(()), File::sync_all);
        if let Err(error) = synced {
            self.save_error.get_or_insert_with(|| ClientError::io(&self.path, error));
        }
    }

    /// Syncs the attempts to disk after a lost response, and returns `error`. If the attempts couldn't be saved, the
    /// error also warns that rerunning the command isn't safe.
    fn sync_after_error(&mut self, error: ClientError) -> ClientError {
        self.sync();
        match &self.save_error {
            None => error,
            Some(problem) => error.with_advice(format!(
                "check whether it was made before you repeat it: this attempt could not be saved ({problem})"
            )),
        }
    }
}

impl Drop for Entry {
    /// Deletes the file if no attempts are pending.
    fn drop(&mut self) {
        if self.attempts.is_empty()
            && self.file.is_some()
            && let Err(error) = fs::remove_file(&self.path)
        {
            tracing::debug!(path = %self.path.display(), %error, "a journal entry could not be deleted");
            self.save();
        }
    }
}

/// Deletes journal files that are too old to be resumed.
fn delete_expired(folder: &Path) {
    let Ok(files) = fs::read_dir(folder) else { return };
    for file in files.flatten() {
        let written = file.metadata().and_then(|metadata| metadata.modified());
        if written.is_ok_and(|at| at.elapsed().is_ok_and(|age| age > MAX_ATTEMPT_AGE)) {
            // Ignore errors, since the next command will try again.
            let _ = fs::remove_file(file.path());
        }
    }
}
