//! Resumable downloads. Data is written to a hidden file, which is renamed only after its digest has been verified.

use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, io};

use lectern_proto::{CHUNK_BYTES, v1};
use lectern_rpc::v1::file_service_client::FileServiceClient;
use tokio::fs::File;
use tokio::io::{AsyncReadExt as _, AsyncSeekExt as _, AsyncWriteExt as _};
use tokio::time::{Instant, timeout};
use tonic::{Request, Status};

use crate::backoff::Backoff;
use crate::diagnosis::diagnose_unreachable;
use crate::error::{FailureKind, classify_failure, final_error, server_reason};
use crate::failure::timeout_message;
use crate::node::Node;
use crate::partial_file::{file_exists_error, move_into_place, temp_path_for};
use crate::upload::{OnProgress, Progress, malformed};
use crate::{Client, ClientError, private_file};

/// The minimum time to wait for a message before treating the node as dead. A live node sends a message every five
/// seconds while a download waits in its queue.
const MIN_IDLE_TIMEOUT: Duration = Duration::from_secs(10);

/// Downloads a file to `destination`, which must not exist unless `overwrite` is set.
///
/// The data is written to a hidden file in the same directory. That file is verified and then renamed. An interrupted
/// transfer is resumed, either by this call or by a later one.
pub async fn download(
    client: &Client,
    file_id: &str,
    destination: &Path,
    overwrite: bool,
    progress: OnProgress<'_>,
) -> Result<v1::FileRef, ClientError> {
    if !overwrite && destination.symlink_metadata().is_ok() {
        return Err(file_exists_error(destination));
    }
    let mut part = PartialFile::open(destination, file_id).await?;
    let mut backoff = Backoff::new(client.options().max_backoff);
    let mut avoid = Vec::new();
    let mut node_failures = 0;
    let mut slow_link_client: Option<Client> = None;
    let file = loop {
        client.discover();
        let caller = slow_link_client.as_ref().unwrap_or(client);
        let node = caller.nodes().pick(false, &avoid);
        caller.nodes().resolve(&node, caller.options().call_deadline).await;
        let (before, started) = (part.bytes, Instant::now());
        let interruption = match part.fetch(caller, &node, file_id, progress).await {
            Ok(file) => {
                let leader = caller.leader();
                client.update_link(|link| link.up(&node.address, leader.as_deref()));
                break file;
            }
            Err(Interruption::Local(error)) => return Err(error),
            Err(Interruption::Remote(status)) => status,
        };
        let kind = classify_failure(&interruption);
        // A file that is damaged on every node stays damaged, so don't wait for the transfer's timeout.
        let has_node_failed = kind == FailureKind::NodeFailed && server_reason(&interruption).is_some();
        node_failures = if has_node_failed && part.bytes == before { node_failures + 1 } else { 0 };
        if kind == FailureKind::Final || node_failures > 2 * caller.addresses().len() {
            return Err(final_error(&interruption));
        }
        client.update_link(|link| link.retrying(std::time::Instant::now(), interruption.message()));
        if part.bytes > before {
            backoff = Backoff::new(client.options().max_backoff);
        }
        let chunks = |bytes: u64| bytes / CHUNK_BYTES as u64;
        let idle_time = started.max(part.last_message_at).elapsed();
        if chunks(part.bytes) <= chunks(before) && idle_time >= client.options().attempt_timeout {
            // The network may be so slow that one chunk takes longer than the timeout. Switch to longer timeouts.
            slow_link_client = slow_link_client.or_else(|| client.with_longer_timeouts().ok());
        }
        if part.last_message_at.elapsed() >= stall_timeout(client) {
            return Err(diagnose_unreachable(client, server_reason(&interruption), interruption.message()).await);
        }
        if avoid.len() + 1 >= client.addresses().len() {
            avoid.clear();
        }
        avoid.push(node.address.clone());
        tokio::time::sleep(backoff.next_pause()).await;
    };
    part.finish(destination, overwrite, &file).await?;
    Ok(file)
}

/// Returns how long a download keeps retrying without a message from any node.
fn stall_timeout(client: &Client) -> Duration {
    let options = client.options();
    if client.nodes().ever_answered() { options.transfer_timeout } else { options.first_contact_deadline }
}

/// The reason why a stream ended early.
enum Interruption {
    Local(ClientError),
    Remote(Status),
}

impl From<Status> for Interruption {
    fn from(status: Status) -> Self {
        Self::Remote(status)
    }
}

/// A partly downloaded file.
struct PartialFile {
    path: PathBuf,
    file: File,
    hasher: blake3::Hasher,
    bytes: u64,
    /// When the last message arrived. This includes the messages that a node sends while the download waits in its
    /// queue.
    last_message_at: Instant,
}

impl PartialFile {
    /// Opens or creates the partial file. Keeps the complete chunks from any earlier download.
    async fn open(destination: &Path, file_id: &str) -> Result<Self, ClientError> {
        let (path, file) = lock_partial_file(destination, file_id)?;
        let mut file = File::from_std(file);
        let io_error = |error| ClientError::io(&path, error);
        let bytes = whole_chunks(file.metadata().await.map_err(io_error)?.len());
        let hasher = truncate_and_hash(&mut file, bytes).await.map_err(io_error)?;
        Ok(Self { path, file, hasher, bytes, last_message_at: Instant::now() })
    }

    /// Downloads the rest of the file from one node.
    async fn fetch(
        &mut self,
        client: &Client,
        node: &Node,
        file_id: &str,
        progress: OnProgress<'_>,
    ) -> Result<v1::FileRef, Interruption> {
        self.truncate_to_whole_chunks().await.map_err(Interruption::Local)?;
        let start_timeout = client.options().attempt_timeout;
        let idle_timeout = start_timeout.max(MIN_IDLE_TIMEOUT);
        let timed_out = |since: Instant| {
            move |_| Status::unavailable(format!("{}: {}", node.address, timeout_message(since.elapsed())))
        };
        let connection = node.connect_for_stream().await?;
        let start = async {
            let mut request = Request::new(v1::DownloadRequest { file_id: file_id.into(), offset: self.bytes });
            client.authorise(node, &connection, request.metadata_mut()).await?;
            FileServiceClient::new(connection.channel()).download(request).await
        };
        let result = timeout(start_timeout, start).await.map_err(timed_out(self.last_message_at));
        let mut stream = match result {
            Ok(Ok(response)) => response.into_inner(),
            Ok(Err(status)) | Err(status) => {
                if server_reason(&status).is_none() {
                    connection.check_later();
                }
                return Err(status.into());
            }
        };
        client.nodes().record_response_from(&node.address);
        let mut file: Option<v1::FileRef> = None;
        while let Some(message) =
            timeout(idle_timeout, stream.message()).await.map_err(timed_out(self.last_message_at))??
        {
            self.last_message_at = Instant::now();
            file = message.file.or(file);
            self.append(&message.data).await.map_err(Interruption::Local)?;
            let bytes_total = file.as_ref().map_or(self.bytes, |file| file.size);
            progress(Progress { bytes_done: self.bytes, bytes_total });
        }
        let file = file.ok_or_else(|| Interruption::Local(malformed("the file's name and digest")))?;
        if self.bytes < file.size {
            return Err(Status::unavailable(format!("{}: the stream ended early", node.address)).into());
        }
        Ok(file)
    }

    async fn append(&mut self, data: &[u8]) -> Result<(), ClientError> {
        self.file.write_all(data).await.map_err(|error| ClientError::io(&self.path, error))?;
        self.hasher.update(data);
        self.bytes += data.len() as u64;
        Ok(())
    }

    /// Truncates the file to a whole number of chunks, because a download stream must start at a chunk boundary. The
    /// incomplete chunk is downloaded again.
    async fn truncate_to_whole_chunks(&mut self) -> Result<(), ClientError> {
        let whole = whole_chunks(self.bytes);
        if whole == self.bytes {
            return Ok(());
        }
        self.hasher =
            truncate_and_hash(&mut self.file, whole).await.map_err(|error| ClientError::io(&self.path, error))?;
        self.bytes = whole;
        Ok(())
    }

    /// Verifies the file's size and digest, then moves it to `destination`.
    async fn finish(mut self, destination: &Path, overwrite: bool, file: &v1::FileRef) -> Result<(), ClientError> {
        if self.bytes != file.size || self.hasher.finalize().as_bytes()[..] != file.digest[..] {
            // Delete the corrupt file, so that a later download doesn't resume from it.
            let _ = fs::remove_file(&self.path);
            let message = format!("{} arrived damaged", file.name);
            return Err(ClientError::DigestMismatch(message));
        }
        let stored = async {
            self.file.flush().await?;
            self.file.sync_all().await
        };
        stored.await.map_err(|error: io::Error| ClientError::io(destination, error))?;
        move_into_place(&self.path, destination, overwrite)
    }
}

fn whole_chunks(bytes: u64) -> u64 {
    bytes / CHUNK_BYTES as u64 * CHUNK_BYTES as u64
}

/// Cuts the file off after `length` bytes, and reads it to its new end.
async fn truncate_and_hash(file: &mut File, length: u64) -> io::Result<blake3::Hasher> {
    file.flush().await?;
    file.set_len(length).await?;
    file.rewind().await?;

    let mut hasher = blake3::Hasher::new();
    let mut buffer = vec![0; CHUNK_BYTES];
    while let read @ 1.. = file.read(&mut buffer).await? {
        hasher.update(&buffer[..read]);
    }
    Ok(hasher)
}

/// Opens and locks the hidden file for a download. If another process holds the lock, uses a different file name,
/// because two writers would corrupt the file.
fn lock_partial_file(destination: &Path, file_id: &str) -> Result<(PathBuf, fs::File), ClientError> {
    if destination.file_name().is_none() {
        return Err(ClientError::local_file(format!("{} is not the name of a file", destination.display())));
    }
    let safe_id: String = file_id.chars().filter(char::is_ascii_alphanumeric).collect();
    let mut options = lectern_base::platform::fs::private_options();
    options.read(true).write(true).create(true).truncate(false);
    let mut number = 1;
    loop {
        let path = temp_path_for(destination, &format!("{safe_id}.{number}.part"));
        let part = options.open(&path).map_err(|error| ClientError::io(&path, error))?;
        // If the path no longer exists, another process finished this download while we were opening the file.
        if private_file::try_lock(&part) && path.exists() {
            return Ok((path, part));
        }
        number += 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn concurrent_downloads_use_separate_files() {
        let dir = tempfile::tempdir().unwrap();
        let destination = dir.path().join("notes.pdf");
        let mut first = PartialFile::open(&destination, "F1").await.unwrap();
        first.append(b"half of it").await.unwrap();
        first.file.flush().await.unwrap();
        let second = PartialFile::open(&destination, "F1").await.unwrap();
        assert_ne!(first.path, second.path);
        assert_eq!(fs::read(&first.path).unwrap(), b"half of it");
    }
}
