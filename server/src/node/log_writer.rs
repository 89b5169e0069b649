//! Writes the Raft log to disk, using group commit.
//!
//! Queued `Persist` requests are merged into one batch and one sync. Requests that arrive during a sync wait for the
//! next batch. If no sync is running, a request is written immediately. All writes to the log database go through this
//! thread, in the order that the replica issued them.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, Sender};
use std::time::Instant;

use lectern_raft::{Batch, Disk, Failpoint, Input, Persist};

use super::Shared;
use super::apply_thread::{ApplyWork, InstallRequest};
use crate::store::LogDb;
use crate::{fatal, faults};

/// Merging of `Persist` requests stops once a batch reaches this size.
const MAX_MERGED_BYTES: usize = 16 << 20;

/// A write to the log database, requested by the replica.
pub(super) enum LogWork {
    Persist(Persist),
    Compact { through: u64, batch: Batch },
    Install { id: String, index: u64, switch: Batch },
}

pub(super) struct LogWriter {
    pub(super) log: LogDb,
    pub(super) shared: Arc<Shared>,
    pub(super) apply: Sender<ApplyWork>,
}

impl LogWriter {
    /// Serves writes until the Raft thread exits.
    pub(super) fn run(self, incoming: &Receiver<LogWork>) {
        let mut waiting = VecDeque::new();
        while let Ok(first) = incoming.recv() {
            waiting.push_back(first);
            waiting.extend(incoming.try_iter());
            while let Some(work) = waiting.pop_front() {
                match work {
                    LogWork::Persist(persist) => self.persist(persist, &mut waiting),
                    LogWork::Compact { through, batch } => self.compact(through, &batch),
                    LogWork::Install { id, index, switch } => self.install(id, index, &switch),
                }
            }
        }
    }

    fn persist(&self, first: Persist, waiting: &mut VecDeque<LogWork>) {
        let Persist { mut number, mut must_sync, mut batch, .. } = first;
        let mut bytes = batch.bytes();
        while bytes < MAX_MERGED_BYTES
            && let Some(LogWork::Persist(_)) = waiting.front()
            && let Some(LogWork::Persist(next)) = waiting.pop_front()
        {
            number = next.number;
            must_sync |= next.must_sync;
            bytes += next.batch.bytes();
            batch.append(next.batch);
        }
        if !batch.ops.is_empty() {
            self.write(&batch);
        }
        faults::point(Failpoint::PersistWritten);
        if must_sync {
            self.sync();
        }
        faults::point(Failpoint::PersistSynced);
        self.shared.inbox.push(Input::Persisted(number));
    }

    /// Deletes compacted entries. They are no longer needed after a crash, because the flusher has already synced the
    /// state (trap 24 in `server/raft/tests/README.md`). The deletion isn't urgent, so it becomes durable with the next
    /// sync.
    fn compact(&self, through: u64, batch: &Batch) {
        self.write(batch);
        faults::point(Failpoint::CompactWritten);
        self.shared.inbox.push(Input::Compacted { through });
    }

    /// Switches to a staged snapshot. First the apply thread drains its queue and opens the snapshot. Then one synced
    /// batch commits the switch, and the apply thread continues on the new state.
    fn install(&self, id: String, index: u64, switch: &Batch) {
        let (opened, is_opened) = mpsc::channel();
        let (switched, is_switched) = mpsc::channel();
        let installing = InstallRequest { id, index, opened, is_switched };
        if self.apply.send(ApplyWork::Install(installing)).is_err() || is_opened.recv().is_err() {
            // The apply thread has exited, so the process is ending. The old state remains current.
            return;
        }
        faults::point(Failpoint::InstallDrained);
        self.write(switch);
        faults::point(Failpoint::SwitchWritten);
        self.sync();
        faults::point(Failpoint::Switched);
        let _ignored = switched.send(());
    }

    fn write(&self, batch: &Batch) {
        if let Err(problem) = self.log.write(batch) {
            self.shared.stop_if_deleted();
            fatal::stop(&problem.to_string());
        }
    }

    fn sync(&self) {
        let began = Instant::now();
        if let Err(problem) = self.log.sync() {
            fatal::abort(&problem.to_string());
        }
        self.shared.stop_if_deleted();
        let took = began.elapsed();
        metrics::histogram!("lectern_log_fsync_seconds").record(took.as_secs_f64());
        self.shared.board.stats().record_log_sync(took);
    }
}
