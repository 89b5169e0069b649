//! Receives a peer's snapshot and stages it next to the current state. Rows and missing chunks are written, verified
//! and synced before the replica is notified. If the stream fails, the received data is kept so that the next stream
//! can resume.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use lectern_proto::internal::v1::{
    SnapshotFrame, SnapshotHave, SnapshotPiece, SnapshotReply, SnapshotRows, SnapshotRowsEnd, SnapshotStart,
    SnapshotWant, snapshot_frame, snapshot_reply,
};
use lectern_raft::{Failpoint, Input};
use prost::Message as _;
use tokio::sync::mpsc;
use tonic::{Status, Streaming};

use super::Hub;
use super::service::{Caller, HANDSHAKE_DEADLINE};
use crate::listener::Refusal;
use crate::node::TransferGuard;
use crate::store::{LOG_RESERVE_BYTES, Staging, StagingProblem, StateDb, disk_space};
use crate::{fatal, faults};

/// The number of frames to buffer while waiting for the disk.
const FRAMES_AHEAD: usize = 8;
/// The number of chunks to request and sync at a time. A crash loses at most this many chunks.
const CHUNK_BATCH_SIZE: usize = 64;
/// How long to wait for the staging lock. If an earlier stream broke, that stream releases the lock within this time.
const STAGING_LOCK_TIMEOUT: Duration = Duration::from_secs(5);
/// How often to check whether the replica has decided about an earlier snapshot.
const DECISION_POLL_INTERVAL: Duration = Duration::from_millis(50);
/// How often to tell the sender that this node is making progress.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(1);

/// The channel for replies to the sender.
pub(super) type Replies = mpsc::Sender<Result<SnapshotReply, Status>>;

enum ReceiveError {
    /// The snapshot was refused. Resending it wouldn't help.
    Refused(String),
    /// The snapshot was refused. The received data is deleted, because the data is damaged or is filling the disk.
    Discarded(String),
    /// The stream failed, or another snapshot is being staged. The sender can retry and resume.
    Broken(String),
}

impl From<StagingProblem> for ReceiveError {
    fn from(problem: StagingProblem) -> Self {
        match &problem {
            // The damage is in this node's current state rather than in the incoming snapshot.
            StagingProblem::CurrentState(store) if store.is_damage() => fatal::stop(&store.to_string()),
            problem if problem.is_full() => Self::Discarded(format!(
                "the receiver's disk is full; free some space on it, and the snapshot is sent again; the received part \
                 was deleted ({problem})"
            )),
            StagingProblem::Store(store) if store.is_damage() => Self::Discarded(format!(
                "the receiver's disk returned damaged data; the received part of the snapshot was deleted; check that \
                 disk ({})",
                store.message_without_advice()
            )),
            _ => Self::Refused(problem.to_string()),
        }
    }
}

/// Receives one snapshot from an authenticated peer, and notifies the replica once it is staged.
pub(super) async fn receive(hub: Arc<Hub>, mut frames: Streaming<SnapshotFrame>, caller: Caller, replies: Replies) {
    let start = match read_start(&hub, &mut frames).await {
        Ok(start) => start,
        Err(refusal) => {
            caller.log_refusal(&refusal);
            // This refusal can occur if the sender's message stream has just failed. The sender will then reconnect and
            // resume the same snapshot.
            let _gone = replies.send(Err(Status::unauthenticated(refusal.reason()))).await;
            return;
        }
    };
    let _open = caller.mark_authenticated();
    let last = match stage_snapshot(&hub, start, frames, &caller, &replies).await {
        Ok(()) => Ok(SnapshotReply { kind: Some(snapshot_reply::Kind::Staged(true)) }),
        Err(ReceiveError::Refused(problem) | ReceiveError::Discarded(problem)) => {
            tracing::warn!(problem, "did not stage a snapshot");
            Ok(SnapshotReply { kind: Some(snapshot_reply::Kind::Problem(problem)) })
        }
        Err(ReceiveError::Broken(problem)) => {
            tracing::warn!(problem, "a snapshot is not complete yet");
            Err(Status::unavailable(problem))
        }
    };
    let _gone = replies.send(last).await;
}

/// Reads the first frame, and verifies that a connected peer signed it.
async fn read_start(hub: &Hub, frames: &mut Streaming<SnapshotFrame>) -> Result<SnapshotStart, Refusal> {
    let first = tokio::time::timeout(HANDSHAKE_DEADLINE, frames.message()).await;
    match first {
        Err(_) => Err(Refusal::unproven("it did not say in time what snapshot it has")),
        Ok(Err(status)) => Err(Refusal::unproven(status.message())),
        Ok(Ok(Some(SnapshotFrame { kind: Some(snapshot_frame::Kind::Start(signed)) }))) => {
            hub.peer_sessions.verify_snapshot_start(&signed).map_err(|problem| Refusal::unproven(&problem))
        }
        Ok(Ok(_)) => Err(Refusal::unproven("it did not begin with what snapshot it has")),
    }
}

async fn stage_snapshot(
    hub: &Arc<Hub>,
    start: SnapshotStart,
    frames: Streaming<SnapshotFrame>,
    caller: &Caller,
    replies: &Replies,
) -> Result<(), ReceiveError> {
    let hello = start.hello.clone().unwrap_or_default();
    hub.check_hello(&hello, false, caller.certificate_name())
        .await
        .map_err(|refused| ReceiveError::Refused(refused.reason))?;
    let SnapshotStart { snapshot_id: id, raft_message, row_bytes, chunk_bytes, .. } = start;
    if !is_valid_snapshot_id(&id) {
        return Err(ReceiveError::Refused("the snapshot's id is not a plain name".into()));
    }
    let lock = tokio::time::timeout(STAGING_LOCK_TIMEOUT, hub.staging.lock()).await;
    let _guard = lock.map_err(|_| ReceiveError::Broken("another snapshot is being received".into()))?;
    if hub.data.staging(&id).exists() || hub.data.state(&id).exists() {
        // The snapshot is already staged and the replica has been notified. The sender just missed the reply.
        return Ok(());
    }
    // The previous leader's snapshot may have arrived just now. Wait until the replica has installed or declined it,
    // because its files can be reused in both cases.
    let is_decided = async {
        while hub.data.has_staged() {
            tokio::time::sleep(DECISION_POLL_INTERVAL).await;
        }
    };
    let _undecided = tokio::time::timeout(STAGING_LOCK_TIMEOUT, is_decided).await;
    tracing::info!(from = hello.node_id, id, row_bytes, chunk_bytes, "receiving a snapshot");
    let progress = hub.shared.board.stats().start_transfer(hello.node_id, false, row_bytes.saturating_add(chunk_bytes));
    let work_done = Arc::new(AtomicU64::new(0));
    let (pieces, incoming) = mpsc::channel(FRAMES_AHEAD);
    let receiver = Receiver {
        hub: hub.clone(),
        id: id.clone(),
        row_bytes,
        chunk_bytes,
        incoming,
        replies: replies.clone(),
        progress,
        work_done: work_done.clone(),
    };
    let staging = tokio::task::spawn_blocking(move || receiver.run());
    forward(frames, pieces, replies, &work_done).await;
    staging.await.map_err(|error| ReceiveError::Refused(error.to_string()))??;
    tracing::info!(from = hello.node_id, id, "staged a snapshot");
    faults::point(Failpoint::SnapshotStaged);
    hub.shared.inbox.push(Input::SnapshotStaged { id, from: hello.node_id, bytes: raft_message });
    Ok(())
}

/// Forwards frames to the staging thread until that thread finishes or the stream ends. Periodically tells the sender
/// that staging is making progress.
async fn forward(
    mut frames: Streaming<SnapshotFrame>,
    pieces: mpsc::Sender<snapshot_frame::Kind>,
    replies: &Replies,
    work_done: &AtomicU64,
) {
    let mut ticks = tokio::time::interval(PROGRESS_INTERVAL);
    let mut last_reported = 0;
    loop {
        tokio::select! {
            frame = frames.message() => match frame {
                Ok(Some(SnapshotFrame { kind: Some(kind) })) => {
                    if pieces.send(kind).await.is_err() {
                        return;
                    }
                }
                Ok(Some(SnapshotFrame { kind: None })) => {}
                Ok(None) | Err(_) => return,
            },
            () = pieces.closed() => return,
            _ = ticks.tick() => {
                let done = work_done.load(Ordering::Relaxed);
                if done != last_reported {
                    last_reported = done;
                    let _channel_full = replies.try_send(Ok(SnapshotReply { kind: None }));
                }
            }
        }
    }
}

/// Writes an incoming snapshot to disk, on a blocking thread.
struct Receiver {
    hub: Arc<Hub>,
    id: String,
    row_bytes: u64,
    chunk_bytes: u64,
    incoming: mpsc::Receiver<snapshot_frame::Kind>,
    replies: Replies,
    progress: TransferGuard,
    work_done: Arc<AtomicU64>,
}

impl Receiver {
    fn run(mut self) -> Result<(), ReceiveError> {
        let data = self.hub.data.clone();
        let staged = self.stage();
        if let Err(ReceiveError::Discarded(_)) = &staged
            && let Err(problem) = data.delete_partial()
        {
            tracing::warn!(%problem, "could not delete an unfinished snapshot");
        }
        staged?;
        data.complete_partial(&self.id)
            .map_err(|error| ReceiveError::Refused(format!("cannot name the snapshot: {error}")))?;
        self.progress.finished();
        Ok(())
    }

    fn stage(&mut self) -> Result<(), ReceiveError> {
        let current = self.hub.shared.state.current();
        let mut staging = Staging::open(&self.hub.data.partial(), &current, self.work_done.clone())?;
        let have = staging.begin(&self.id)?;
        self.require_free_space(self.min_remaining_bytes(&have, &current))?;
        if have.row_bytes > 0 {
            tracing::info!(id = self.id, bytes = have.row_bytes, "continuing an unfinished snapshot");
            self.progress.resumed();
        }
        let received = self.receive_rows(&staging, have).and_then(|()| {
            staging.copy_chunks(&current)?;
            self.receive_chunks(&staging)
        });
        drop(current);
        if let Err(end) = received {
            // Flush the received data so that the next stream can resume. If the flush fails, the data is sent again.
            if !matches!(end, ReceiveError::Discarded(_))
                && let Err(problem) = staging.flush()
            {
                tracing::warn!(%problem, "an unfinished snapshot was deleted");
            }
            return Err(end);
        }
        Ok(staging.finish()?)
    }

    /// Returns a lower bound on the bytes still to receive. File chunks that this node already has needn't be sent, so
    /// the bound assumes that the whole current state consists of such chunks.
    fn min_remaining_bytes(&self, have: &SnapshotHave, current: &StateDb) -> u64 {
        let rows = self.row_bytes.saturating_sub(have.row_bytes);
        rows.saturating_add(self.chunk_bytes.saturating_sub(current.size_bytes()))
    }

    /// Checks that the disk has room for `bytes` more bytes. If a snapshot filled the disk, the node couldn't write its
    /// log and would stop.
    fn require_free_space(&self, bytes: u64) -> Result<(), ReceiveError> {
        let (free, total) = disk_space(self.hub.data.root());
        // Skip the check if the file system doesn't report its size.
        if total == 0 || bytes.saturating_add(LOG_RESERVE_BYTES) <= free {
            return Ok(());
        }
        let mib = |bytes: u64| bytes.div_ceil(1 << 20);
        Err(ReceiveError::Discarded(format!(
            "the receiver's disk has {} MiB free, but the rest of the snapshot needs {} MiB, and the log {} MiB more; \
             free some space on it, and the snapshot is sent again",
            free >> 20,
            mib(bytes),
            mib(LOG_RESERVE_BYTES)
        )))
    }

    fn receive_rows(&mut self, staging: &Staging, mut have: SnapshotHave) -> Result<(), ReceiveError> {
        self.progress.set_remaining(self.row_bytes.saturating_sub(have.row_bytes).saturating_add(self.chunk_bytes));
        self.reply(snapshot_reply::Kind::Have(have.clone()))?;
        loop {
            match self.next_frame()? {
                snapshot_frame::Kind::Piece(SnapshotPiece { rows, digest }) => {
                    if blake3::hash(&rows).as_bytes()[..] != digest[..] {
                        return Err(StagingProblem::Damaged("a piece of the snapshot").into());
                    }
                    let bad = |error| ReceiveError::Refused(format!("a piece of the snapshot cannot be read: {error}"));
                    let before = have.row_bytes;
                    staging.add_rows(SnapshotRows::decode(&rows[..]).map_err(bad)?, &mut have)?;
                    self.progress.add_bytes(usize::try_from(have.row_bytes - before).unwrap_or(usize::MAX));
                }
                snapshot_frame::Kind::RowsEnd(SnapshotRowsEnd { rows, digest }) => {
                    return Ok(staging.check_rows(rows, &digest)?);
                }
                _ => {
                    return Err(ReceiveError::Refused(
                        "the snapshot's rows are followed by something else than their end".into(),
                    ));
                }
            }
        }
    }

    fn receive_chunks(&mut self, staging: &Staging) -> Result<(), ReceiveError> {
        let mut missing_bytes = staging.missing_bytes()?;
        self.require_free_space(missing_bytes)?;
        self.progress.set_remaining(missing_bytes);
        let mut after: Option<Vec<u8>> = None;
        loop {
            let missing = staging.missing_after(after.as_deref(), CHUNK_BATCH_SIZE)?;
            let Some((last, _)) = missing.last() else { return Ok(()) };
            after = Some(last.clone());
            staging.flush()?;
            let digests = missing.iter().map(|(digest, _)| digest.clone()).collect();
            self.reply(snapshot_reply::Kind::Want(SnapshotWant { digests, missing_bytes }))?;
            for (digest, length) in missing {
                match self.next_frame()? {
                    snapshot_frame::Kind::Chunk(chunk) if chunk.digest == digest => {
                        staging.add_chunk(&digest, &chunk.data)?;
                        self.progress.add_bytes(chunk.data.len());
                    }
                    _ => return Err(ReceiveError::Refused("a chunk came that was not asked for".into())),
                }
                missing_bytes = missing_bytes.saturating_sub(length);
            }
        }
    }

    fn next_frame(&mut self) -> Result<snapshot_frame::Kind, ReceiveError> {
        self.incoming
            .blocking_recv()
            .ok_or_else(|| ReceiveError::Broken("the stream ended before the snapshot did".into()))
    }

    fn reply(&self, kind: snapshot_reply::Kind) -> Result<(), ReceiveError> {
        let sent = self.replies.blocking_send(Ok(SnapshotReply { kind: Some(kind) }));
        sent.map_err(|_| ReceiveError::Broken("the sender is gone".into()))
    }
}

/// Returns true if `id` is a safe directory name that can't collide with a reserved name.
fn is_valid_snapshot_id(id: &str) -> bool {
    (1..=64).contains(&id.len()) && id.bytes().all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_unsafe_snapshot_ids() {
        assert!(is_valid_snapshot_id(&ulid::Ulid::generate().to_string()));
        for id in ["", "..", "A/B", ".HIDDEN", "partial", "initial"] {
            assert!(!is_valid_snapshot_id(id), "{id}");
        }
    }
}
