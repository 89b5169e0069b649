//! Syncs the state database to disk. This happens periodically, and also before each log compaction, since compaction
//! deletes the entries needed to rebuild the state (trap 24 in `server/raft/tests/README.md`). Runs on its own thread,
//! so that log writes never wait for the state database.

use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender};
use std::time::Duration;

use lectern_raft::{Batch, Failpoint};

use super::Shared;
use super::log_writer::LogWork;
use crate::{fatal, faults};

/// The maximum time between state syncs. After a crash, a node reapplies the entries since the last sync.
const FLUSH_INTERVAL: Duration = Duration::from_mins(5);

/// A reason to sync the state now.
pub(super) enum Flush {
    /// The membership changed. The state must be synced, because recovering a cluster from a stopped node reads the
    /// member list from that node's tables.
    Members,
    /// Log entries up to and including `through` are about to be deleted.
    Compact { through: u64, batch: Batch },
}

pub(super) struct Flusher {
    pub(super) shared: Arc<Shared>,
    pub(super) log: Sender<LogWork>,
}

impl Flusher {
    /// Serves flushes until the Raft thread exits. The replica requests one compaction at a time, and never installs a
    /// snapshot during a compaction. The state being synced is therefore always the current state.
    pub(super) fn run(self, incoming: &Receiver<Flush>) {
        loop {
            let request = match incoming.recv_timeout(FLUSH_INTERVAL) {
                Ok(request) => Some(request),
                Err(RecvTimeoutError::Timeout) => None,
                Err(RecvTimeoutError::Disconnected) => return,
            };
            match self.shared.state.current().sync() {
                Err(problem) if problem.is_full() => fatal::stop(&problem.to_string()),
                Err(problem) => fatal::abort(&problem.to_string()),
                Ok(()) => {}
            }
            if let Some(Flush::Compact { through, batch }) = request {
                faults::point(Failpoint::StateSynced);
                let _ignored = self.log.send(LogWork::Compact { through, batch });
            }
        }
    }
}
