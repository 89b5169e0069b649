//! Reads log entries from disk when a follower needs entries that the replica no longer has in memory. Runs on its own
//! thread, because the Raft thread must not block on disk I/O.

use std::sync::Arc;
use std::sync::mpsc::Receiver;

use lectern_raft::{Failpoint, Input, read_entries};

use super::Shared;
use crate::faults;
use crate::store::LogDb;

/// A request to read the log entries in `[low, high)`.
pub(super) struct Fetch {
    pub(super) number: u64,
    pub(super) low: u64,
    pub(super) high: u64,
}

pub(super) struct Fetcher {
    pub(super) log: LogDb,
    pub(super) shared: Arc<Shared>,
}

impl Fetcher {
    /// Handles fetch requests until the Raft thread exits. If a read fails, the error is passed to the replica, since
    /// the entries may simply have been compacted.
    pub(super) fn run(self, incoming: &Receiver<Fetch>) {
        while let Ok(Fetch { number, low, high }) = incoming.recv() {
            let result = read_entries(&self.log, low, high).map_err(|problem| problem.to_string());
            faults::point(Failpoint::EntriesRead);
            self.shared.inbox.push(Input::EntriesFetched { fetch: number, result });
        }
    }
}
