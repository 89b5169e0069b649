//! Downloads. A file is written under a hidden name, continued after a break, verified, and only then given its name.

use std::fs;
use std::io::{self, SeekFrom};
use std::path::{Path, PathBuf};
use std::time::Duration;

use lectern_proto::{CHUNK_BYTES, v1};
use lectern_rpc::v1::file_service_client::FileServiceClient;
use tokio::fs::File;
use tokio::io::{AsyncReadExt as _, AsyncSeekExt as _, AsyncWriteExt as _};
use tokio::time::{Instant, timeout};
use tonic::{Request, Status};

use crate::backoff::Backoff;
use crate::call::{describe, in_time};
use crate::diagnosis::why_unreachable;
use crate::error::{Verdict, final_error, judge, reason_of};
use crate::nodes::Node;
use crate::partial_file::{hidden_beside, in_the_way, put_in_place};
use crate::upload::{OnProgress, Progress, SLOW_LINE, malformed};
use crate::{Client, ClientError, private_file};

/// The shortest time after which a silent node counts as dead. If a download has to wait for its turn, the node says so every
/// five seconds.
const SILENCE: Duration = Duration::from_secs(10);

/// Downloads a file to `destination`, which must not exist unless `overwrite`. The bytes go to a hidden file beside it,
/// which is verified and then renamed. After a break, this call or a later one continues the download.
pub async fn download(
    client: &Client,
    file_id: &str,
    destination: &Path,
    overwrite: bool,
    progress: OnProgress<'_>,
) -> Result<v1::FileRef, ClientError> {
    if !overwrite && destination.symlink_metadata().is_ok() {
        return Err(in_the_way(destination));
    }
    let mut part = Part::open(destination, file_id).await?;
    let mut backoff = Backoff::new(client.options().max_backoff);
    let mut avoid = Vec::new();
    let mut patient: Option<Client> = None;
    let file = loop {
        client.discover();
        let caller = patient.as_ref().unwrap_or(client);
        let node = caller.nodes().pick(false, &avoid);
        let (before, begun) = (part.bytes, Instant::now());
        let interruption = match part.fetch(caller, &node, file_id, progress).await {
            Ok(file) => {
                let leader = caller.leader();
                client.update_link(|link| link.up(&node.address, leader.as_deref()));
                break file;
            }
            Err(Interruption::Local(error)) => return Err(error),
            Err(Interruption::Remote(status)) => status,
        };
        if judge(&interruption) == Verdict::Final {
            return Err(final_error(&interruption));
        }
        client.update_link(|link| link.retrying(std::time::Instant::now(), interruption.message()));
        if part.bytes > before {
            backoff = Backoff::new(client.options().max_backoff);
        }
        let chunks = |bytes: u64| bytes / CHUNK_BYTES as u64;
        let silence = begun.max(part.heard).elapsed();
        if chunks(part.bytes) <= chunks(before) && silence >= client.options().attempt_timeout {
            // The line may be so slow that a chunk takes longer than a node is waited for.
            patient = patient.or_else(|| client.patient(SLOW_LINE).ok());
        }
        if part.heard.elapsed() >= patience(client) {
            return Err(why_unreachable(client, reason_of(&interruption), interruption.message()).await);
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

/// Returns how long a download continues without hearing from a node.
fn patience(client: &Client) -> Duration {
    let options = client.options();
    if client.nodes().ever_answered() { options.transfer_patience } else { options.first_contact_deadline }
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

/// The part of a file that has arrived.
struct Part {
    path: PathBuf,
    file: File,
    hasher: blake3::Hasher,
    bytes: u64,
    /// The time of the last message. A node also sends one while a download waits for its turn.
    heard: Instant,
}

impl Part {
    /// Opens what an earlier attempt left, in whole chunks.
    async fn open(destination: &Path, file_id: &str) -> Result<Self, ClientError> {
        let (path, file) = own_part(destination, file_id)?;
        let opened = async {
            let mut file = File::from_std(file);
            let whole = file.metadata().await?.len() / CHUNK_BYTES as u64 * CHUNK_BYTES as u64;
            file.set_len(whole).await?;
            let mut hasher = blake3::Hasher::new();
            let mut buffer = vec![0; CHUNK_BYTES];
            loop {
                let read = file.read(&mut buffer).await?;
                if read == 0 {
                    return Ok((file, hasher, whole));
                }
                hasher.update(&buffer[..read]);
            }
        };
        let (file, hasher, bytes) = opened.await.map_err(|error: io::Error| ClientError::io(&path, error))?;
        Ok(Self { path, file, hasher, bytes, heard: Instant::now() })
    }

    /// Reads from one node until the end of the file.
    async fn fetch(
        &mut self,
        client: &Client,
        node: &Node,
        file_id: &str,
        progress: OnProgress<'_>,
    ) -> Result<v1::FileRef, Interruption> {
        self.back_to_whole_chunks().await.map_err(Interruption::Local)?;
        let begins_within = client.options().attempt_timeout;
        let silence = begins_within.max(SILENCE);
        let late = |patience| move |_| Status::unavailable(format!("{}: {}", node.address, in_time(patience)));
        let unreachable =
            |error: tonic::transport::Error| Status::unavailable(format!("{}: {}", node.address, describe(&error)));
        let (number, channel) = node.channel().await.map_err(unreachable)?;
        let asked = async {
            let mut request = Request::new(v1::DownloadRequest { file_id: file_id.into(), offset: self.bytes });
            client.authorise(node, (number, &channel), request.metadata_mut()).await?;
            FileServiceClient::new(channel).download(request).await
        };
        let asked = timeout(begins_within, asked).await.map_err(late(begins_within));
        let mut stream = match asked {
            Ok(Ok(response)) => response.into_inner(),
            Ok(Err(status)) | Err(status) => {
                if reason_of(&status).is_none() {
                    node.forget(number).await;
                }
                return Err(status.into());
            }
        };
        client.nodes().answered(&node.address);
        let mut file: Option<v1::FileRef> = None;
        while let Some(message) = timeout(silence, stream.message()).await.map_err(late(silence))?? {
            self.heard = Instant::now();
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

    /// Cuts the file to whole chunks, because a stream starts at one. A chunk that broke off is fetched again.
    async fn back_to_whole_chunks(&mut self) -> Result<(), ClientError> {
        let whole = self.bytes / CHUNK_BYTES as u64 * CHUNK_BYTES as u64;
        if whole == self.bytes {
            return Ok(());
        }
        let rewound = async {
            self.file.flush().await?;
            self.file.set_len(whole).await?;
            self.file.seek(SeekFrom::Start(0)).await?;
            let mut hasher = blake3::Hasher::new();
            let mut buffer = vec![0; CHUNK_BYTES];
            loop {
                let read = self.file.read(&mut buffer).await?;
                if read == 0 {
                    return Ok(hasher);
                }
                hasher.update(&buffer[..read]);
            }
        };
        self.hasher = rewound.await.map_err(|error: io::Error| ClientError::io(&self.path, error))?;
        self.bytes = whole;
        Ok(())
    }

    /// Verifies the file and gives it its name.
    async fn finish(mut self, destination: &Path, overwrite: bool, file: &v1::FileRef) -> Result<(), ClientError> {
        if self.bytes != file.size || self.hasher.finalize().as_bytes()[..] != file.digest[..] {
            // It is useless to a later attempt.
            let _ = fs::remove_file(&self.path);
            let message = format!("{} arrived damaged", file.name);
            return Err(ClientError::DigestMismatch { message });
        }
        let stored = async {
            self.file.flush().await?;
            self.file.sync_all().await
        };
        stored.await.map_err(|error: io::Error| ClientError::io(destination, error))?;
        put_in_place(&self.path, destination, overwrite)
    }
}

/// Opens the hidden file for a download and locks it. Another process that downloads the same file gets another one,
/// since two writers would spoil it.
fn own_part(destination: &Path, file_id: &str) -> Result<(PathBuf, fs::File), ClientError> {
    if destination.file_name().is_none() {
        return Err(ClientError::local_file(format!("{} is not the name of a file", destination.display())));
    }
    let safe_id: String = file_id.chars().filter(char::is_ascii_alphanumeric).collect();
    let mut options = fs::File::options();
    options.read(true).write(true).create(true).truncate(false);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    let mut number = 1;
    loop {
        let path = hidden_beside(destination, &format!("{safe_id}.{number}.part"));
        let part = options.open(&path).map_err(|error| ClientError::io(&path, error))?;
        // A file that is gone by now was finished while it was opened.
        if private_file::take(&part) && path.exists() {
            return Ok((path, part));
        }
        number += 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn two_who_fetch_the_same_file_at_once_do_not_write_into_one() {
        let dir = tempfile::tempdir().unwrap();
        let destination = dir.path().join("notes.pdf");
        let mut first = Part::open(&destination, "F1").await.unwrap();
        first.append(b"half of it").await.unwrap();
        first.file.flush().await.unwrap();
        let second = Part::open(&destination, "F1").await.unwrap();
        assert_ne!(first.path, second.path);
        assert_eq!(fs::read(&first.path).unwrap(), b"half of it");
    }
}
