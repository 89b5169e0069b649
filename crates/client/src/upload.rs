//! Uploads files in chunks. Missing chunks are pipelined. After an error, the upload is retried as long as it
//! keeps making progress.

use std::collections::VecDeque;
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::path::{Path, PathBuf};

use bytes::Bytes;
use lectern_proto::{CHUNK_BYTES, v1};
use tokio::task::JoinSet;
use tokio::time::Instant;

use crate::backoff::Backoff;
use crate::local::{LocalFile, declare, open_regular};
use crate::node::Lane;
use crate::{Client, ClientError, Reason};

/// The number of chunks that await an answer. This is enough to fill a batch of writes that the leader commits
/// together.
const IN_FLIGHT: usize = 8;
/// The most chunks in one call. This bounds the time for which one command holds up the others.
const PACKED_CHUNKS: usize = 128;

/// The progress of a transfer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The number of bytes transferred so far.
    pub bytes_done: u64,
    /// The total number of bytes to transfer.
    pub bytes_total: u64,
}

/// A callback that receives the progress of a transfer. It is called frequently.
pub type OnProgress<'a> = &'a (dyn Fn(Progress) + Send + Sync);

/// A chunk that the cluster doesn't have yet.
#[derive(Clone, Copy, Debug)]
struct MissingChunk {
    file: u32,
    chunk: u32,
    bytes: u64,
}

/// Sends the missing chunks of an upload session. `sources` must list the files in the same order as the session does.
///
/// After a transient error, such as a leader crash, asks the cluster which chunks are still missing and continues.
/// Gives up if there is no progress for [`crate::ClientOptions::transfer_timeout`].
pub async fn upload(
    client: &Client,
    mut upload: v1::Upload,
    sources: &[LocalFile],
    progress: OnProgress<'_>,
) -> Result<(), ClientError> {
    if upload.files.len() != sources.len() {
        return Err(malformed("the session's files"));
    }
    let total: u64 = upload.files.iter().filter_map(|file| file.declaration.as_ref()).map(|file| file.size).sum();
    let mut backoff = Backoff::new(client.options().max_backoff);
    let mut last_progress = Instant::now();
    loop {
        let missing = missing_chunks(&upload);
        let left: u64 = missing.iter().map(|chunk| chunk.bytes).sum();
        let mut totals = Progress { bytes_done: total.saturating_sub(left), bytes_total: total };
        progress(totals);
        if missing.is_empty() {
            return Ok(());
        }
        let before = totals.bytes_done;
        let error = match put_all(client, &upload, missing, sources, &mut totals, progress).await {
            // The session is fetched again below, to confirm that all chunks arrived.
            Ok(()) => None,
            Err(error) if error.is_transient() || error.is_refused_for(Reason::Internal) => Some(error),
            Err(error) => return Err(error),
        };
        if totals.bytes_done > before {
            last_progress = Instant::now();
            backoff = Backoff::new(client.options().max_backoff);
        }
        if let Some(error) = error {
            if last_progress.elapsed() >= client.options().transfer_timeout {
                return Err(error);
            }
            tokio::time::sleep(backoff.next_pause()).await;
        }
        upload = match client.call(v1::GetUploadRequest { upload_id: upload.upload_id.clone() }).await {
            Ok(response) => response.upload.ok_or_else(|| malformed("an upload"))?,
            Err(error) if error.is_transient() && last_progress.elapsed() < client.options().transfer_timeout => upload,
            Err(error) => return Err(error),
        };
    }
}

/// Starts to open the connection for the missing chunks, if there are any.
pub(crate) fn connect_ahead(client: &Client, upload: &v1::Upload) {
    if upload.files.iter().any(|file| !file.missing.is_empty()) {
        let leader = client.nodes().pick(true, &[]);
        tokio::spawn(async move { leader.connect(Lane::Uploads).await });
    }
}

/// Hashes and uploads `files` for use as materials or attachments in `course`. Returns the upload id. Pass that id to
/// the call that uses the files.
pub async fn upload_files(
    client: &Client,
    course: &str,
    files: &[LocalFile],
    progress: OnProgress<'_>,
) -> Result<String, ClientError> {
    upload_declared(client, course, files, declare(files, &|_| {}).await?, progress).await
}

/// Uploads files that have already been hashed with [`declare`]. Returns the upload id.
pub async fn upload_declared(
    client: &Client,
    course: &str,
    files: &[LocalFile],
    declarations: Vec<v1::FileDeclaration>,
    progress: OnProgress<'_>,
) -> Result<String, ClientError> {
    let directory = declarations.iter().any(|file| file.name.contains('/'));
    let request = v1::BeginUploadRequest { course: course.into(), files: declarations, directory };
    let session = client.call(request).await?.upload.ok_or_else(|| malformed("an upload"))?;
    let id = session.upload_id.clone();
    upload(client, session, files, progress).await?;
    Ok(id)
}

pub(crate) fn malformed(field: &str) -> ClientError {
    ClientError::refused(tonic::Code::Internal, Reason::Internal, format!("the server's answer lacks {field}"))
}

fn missing_chunks(upload: &v1::Upload) -> VecDeque<MissingChunk> {
    let chunk_bytes = CHUNK_BYTES as u64;
    let chunks_of_file = |(file, entry): (u32, &v1::UploadFile)| {
        let size = entry.declaration.as_ref().map_or(0, |declaration| declaration.size);
        let missing = entry.missing.clone();
        missing.into_iter().map(move |chunk| {
            let begin = u64::from(chunk) * chunk_bytes;
            MissingChunk { file, chunk, bytes: size.saturating_sub(begin).min(chunk_bytes) }
        })
    };
    (0..).zip(&upload.files).flat_map(chunks_of_file).collect()
}

async fn put_all(
    client: &Client,
    upload: &v1::Upload,
    mut missing: VecDeque<MissingChunk>,
    sources: &[LocalFile],
    totals: &mut Progress,
    progress: OnProgress<'_>,
) -> Result<(), ClientError> {
    // On an error, dropping the set aborts the remaining transfers.
    let mut in_flight = JoinSet::new();
    loop {
        while in_flight.len() < IN_FLIGHT && !missing.is_empty() {
            let count = packable(&missing);
            let chunks = missing.drain(..count).map(|chunk| (chunk, sources[chunk.file as usize].path.clone()));
            in_flight.spawn(put(client.clone(), upload.upload_id.clone(), chunks.collect()));
        }
        let Some(done) = in_flight.join_next().await else { return Ok(()) };
        let bytes = done.unwrap_or_else(|error| Err(ClientError::unreachable(error.to_string())))?;
        totals.bytes_done += bytes;
        progress(*totals);
    }
}

/// Returns how many of the first chunks fit into one call.
fn packable(missing: &VecDeque<MissingChunk>) -> usize {
    let sums = missing.iter().take(PACKED_CHUNKS).scan(0, |sum, chunk| {
        *sum += chunk.bytes;
        Some(*sum)
    });
    sums.take_while(|sum| *sum <= CHUNK_BYTES as u64).count()
}

/// Sends one or more chunks in one call, and returns their size.
async fn put(client: Client, upload_id: String, chunks: Vec<(MissingChunk, PathBuf)>) -> Result<u64, ClientError> {
    let bytes = chunks.iter().map(|(chunk, _)| chunk.bytes).sum();
    let read_all = move || chunks.into_iter().map(|(chunk, path)| pack(path, chunk)).collect::<Result<Vec<_>, _>>();
    let read = tokio::task::spawn_blocking(read_all).await;
    let mut more = read.map_err(|error| ClientError::unreachable(error.to_string()))??;
    let v1::PackedChunk { file_index, chunk_index, data, digest } = more.remove(0);
    client.call(v1::PutChunkRequest { upload_id, file_index, chunk_index, data, digest, more }).await?;
    Ok(bytes)
}

fn pack(path: PathBuf, chunk: MissingChunk) -> Result<v1::PackedChunk, ClientError> {
    let data = match read_chunk(&path, chunk) {
        Ok(data) => data,
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => {
            let message = format!("{} became shorter during the upload", path.display());
            return Err(ClientError::DigestMismatch(message));
        }
        Err(error) => return Err(ClientError::io(path, error)),
    };
    let digest = blake3::hash(&data).as_bytes().to_vec();
    Ok(v1::PackedChunk { file_index: chunk.file, chunk_index: chunk.chunk, data, digest })
}

fn read_chunk(path: &Path, chunk: MissingChunk) -> io::Result<Bytes> {
    let mut file = open_regular(path)?;
    file.seek(SeekFrom::Start(u64::from(chunk.chunk) * CHUNK_BYTES as u64))?;
    let mut data = vec![0; usize::try_from(chunk.bytes).map_err(io::Error::other)?];
    file.read_exact(&mut data)?;
    Ok(data.into())
}
