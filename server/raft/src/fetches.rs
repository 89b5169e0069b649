//! Tracks fetches: disk reads of uncached log entries that a follower needs. The reads run outside the replica's thread
//! (trap 10 in `tests/README.md`).

use std::collections::BTreeMap;

use raft::GetEntriesContext;

/// The maximum number of followers waiting for one fetch. Any others retry after their next heartbeat.
const MAX_WAITERS: usize = 8;
/// The maximum number of concurrent fetches.
const MAX_FETCHES: usize = 64;

/// A pending read of a range of entries.
pub(crate) struct Fetch {
    /// The first index to read.
    pub(crate) low: u64,
    /// One past the last index.
    high: u64,
    /// The raft-rs contexts waiting for these entries. They are passed back to raft-rs when the fetch completes.
    pub(crate) waiting: Vec<GetEntriesContext>,
    started_at: u64,
}

/// The pending fetches. They expire, because a fetch that never completes would block a follower forever.
#[derive(Default)]
pub(crate) struct Fetches {
    last_id: u64,
    pending: BTreeMap<u64, Fetch>,
    unsent: Vec<u64>,
}

impl Fetches {
    /// Registers raft-rs's request for the entries `[low, high)`. If a pending fetch starts at the same index, the
    /// request shares that fetch.
    pub(crate) fn request(&mut self, low: u64, high: u64, context: GetEntriesContext) {
        if let Some(fetch) = self.pending.values_mut().find(|fetch| fetch.low == low) {
            if fetch.waiting.len() < MAX_WAITERS {
                fetch.waiting.push(context);
            }
        } else if self.pending.len() < MAX_FETCHES {
            self.last_id += 1;
            self.pending.insert(self.last_id, Fetch { low, high, waiting: vec![context], started_at: 0 });
            self.unsent.push(self.last_id);
        }
    }

    /// Returns the fetches not yet sent to the driver as `(id, low, high)`, and starts their timeouts.
    pub(crate) fn take_unsent(&mut self, now: u64) -> Vec<(u64, u64, u64)> {
        let mut requests = Vec::new();
        for number in self.unsent.drain(..) {
            if let Some(fetch) = self.pending.get_mut(&number) {
                fetch.started_at = now;
                requests.push((number, fetch.low, fetch.high));
            }
        }
        requests
    }

    /// Removes and returns a pending fetch once its read has succeeded or failed. Returns `None` if the fetch was
    /// already removed.
    pub(crate) fn finish(&mut self, number: u64) -> Option<Fetch> {
        self.pending.remove(&number)
    }

    /// Drops fetches that started earlier than `before`.
    pub(crate) fn expire(&mut self, before: u64) {
        self.pending.retain(|_, fetch| fetch.started_at >= before);
    }

    /// Drops all fetches. Called when this node stops being the leader.
    pub(crate) fn clear(&mut self) {
        self.pending.clear();
        self.unsent.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fetches_are_deduplicated_and_expire() {
        let mut fetches = Fetches::default();
        fetches.request(5, 9, GetEntriesContext::empty(true));
        fetches.request(5, 9, GetEntriesContext::empty(true));
        fetches.request(7, 9, GetEntriesContext::empty(true));
        assert_eq!(fetches.take_unsent(100), vec![(1, 5, 9), (2, 7, 9)]);
        assert_eq!(fetches.finish(1).unwrap().waiting.len(), 2);
        assert!(fetches.finish(1).is_none());
        fetches.expire(101);
        assert!(fetches.finish(2).is_none());
    }
}
