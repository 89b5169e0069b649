//! Detects two processes running as the same node, which happens when a data directory is copied.
//!
//! Each process generates a *boot ID* at startup. While one process of a node is connected and active, any other
//! process of that node is rejected. Otherwise, each process would acknowledge entries that the other lacks. Once the
//! first process is gone, the next process is accepted as a restart of the node.
//!
//! A process's log never shrinks while the process runs. So a log position reported on one stream is valid for all of
//! that process's streams.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use lectern_raft::NodeId;

/// A process counts as gone after it has been silent for this long, since its machine may have died without closing the
/// connections. This duration is longer than a stream's keep-alive timeout.
const GONE_AFTER: Duration = Duration::from_secs(4);

/// Tracks the current process of each peer.
#[derive(Debug, Default)]
pub(super) struct DuplicateProcesses {
    known: HashMap<NodeId, PeerProcess>,
}

#[derive(Debug)]
struct PeerProcess {
    boot: Vec<u8>,
    /// The address that the process reported, for error messages.
    address: String,
    /// The highest applied index that the process has reported.
    applied: u64,
    /// The number of open streams to and from the process.
    streams: u32,
    last_heard: Instant,
}

impl DuplicateProcesses {
    /// Registers a new stream for a process. Fails if another process of the same node is active.
    pub(super) fn open_stream(&mut self, node: NodeId, boot: &[u8], address: &str, now: Instant) -> Result<(), String> {
        match self.known.get_mut(&node) {
            Some(known) if known.boot == boot => {
                known.streams += 1;
                known.last_heard = now;
                Ok(())
            }
            Some(known) if known.streams > 0 && now.duration_since(known.last_heard) < GONE_AFTER => Err(format!(
                "another process is node {node} already, at {}: both use copies of one data directory. Stop this one, \
                 empty its data directory, and let it join as a new node",
                known.address
            )),
            _ => {
                let (boot, address) = (boot.to_vec(), address.to_owned());
                self.known.insert(node, PeerProcess { boot, address, applied: 0, streams: 1, last_heard: now });
                Ok(())
            }
        }
    }

    pub(super) fn record_contact(&mut self, node: NodeId, boot: &[u8], now: Instant) {
        if let Some(known) = self.known.get_mut(&node).filter(|known| known.boot == boot) {
            known.last_heard = now;
        }
    }

    pub(super) fn record_applied(&mut self, node: NodeId, boot: &[u8], index: u64) {
        if let Some(known) = self.known.get_mut(&node).filter(|known| known.boot == boot) {
            known.applied = known.applied.max(index);
        }
    }

    /// Returns the highest applied index that the process has reported, or 0 if the process is unknown.
    pub(super) fn applied(&self, node: NodeId, boot: &[u8]) -> u64 {
        self.known.get(&node).filter(|known| known.boot == boot).map_or(0, |known| known.applied)
    }

    pub(super) fn close_stream(&mut self, node: NodeId, boot: &[u8]) {
        if let Some(known) = self.known.get_mut(&node).filter(|known| known.boot == boot) {
            known.streams = known.streams.saturating_sub(1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_duplicate_but_allows_restart() {
        let mut duplicates = DuplicateProcesses::default();
        let now = Instant::now();
        assert_eq!(duplicates.open_stream(2, b"one", "10.0.0.2:7601", now), Ok(()));
        assert_eq!(
            duplicates.open_stream(2, b"one", "10.0.0.2:7601", now),
            Ok(()),
            "the same process can open a second stream"
        );
        let refused = duplicates.open_stream(2, b"two", "10.0.0.9:7601", now).unwrap_err();
        assert!(refused.contains("10.0.0.2:7601"), "{refused}");
        duplicates.close_stream(2, b"two");
        duplicates.close_stream(2, b"one");
        assert!(duplicates.open_stream(2, b"two", "", now).is_err(), "the first process still has an open stream");
        duplicates.close_stream(2, b"one");
        assert_eq!(duplicates.open_stream(2, b"two", "10.0.0.2:7601", now), Ok(()));
        duplicates.close_stream(2, b"one");
        assert!(duplicates.open_stream(2, b"one", "", now).is_err(), "a stale close doesn't affect the new process");
    }

    #[test]
    fn applied_index_is_tracked_per_process() {
        let mut duplicates = DuplicateProcesses::default();
        let now = Instant::now();
        duplicates.record_applied(2, b"one", 7);
        assert_eq!(duplicates.applied(2, b"one"), 0, "an unconnected process is not tracked");
        duplicates.open_stream(2, b"one", "", now).unwrap();
        duplicates.record_applied(2, b"one", 7);
        duplicates.record_applied(2, b"one", 5);
        duplicates.close_stream(2, b"one");
        duplicates.open_stream(2, b"one", "", now).unwrap();
        assert_eq!(
            (duplicates.applied(2, b"one"), duplicates.applied(2, b"two"), duplicates.applied(3, b"one")),
            (7, 0, 0)
        );
        duplicates.close_stream(2, b"one");
        duplicates.open_stream(2, b"two", "", now).unwrap();
        assert_eq!(duplicates.applied(2, b"two"), 0, "a new process doesn't inherit the applied index");
    }

    #[test]
    fn silent_process_is_replaced_after_timeout() {
        let mut duplicates = DuplicateProcesses::default();
        let now = Instant::now();
        duplicates.open_stream(2, b"one", "", now).unwrap();
        duplicates.record_contact(2, b"one", now + Duration::from_secs(2));
        assert!(duplicates.open_stream(2, b"two", "", now + GONE_AFTER).is_err());
        assert!(duplicates.open_stream(2, b"two", "", now + Duration::from_secs(2) + GONE_AFTER).is_ok());
    }
}
