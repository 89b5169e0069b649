//! Monitors free disk space and reports it to the replica, peers and operators.
//!
//! Some space is reserved for the log and for small writes. When free space drops below the reserve, [`lectern_raft`]
//! decides which node should lead and whether files are still accepted.

use std::sync::Arc;
use std::time::Duration;

use lectern_raft::Input;
use tokio::time::MissedTickBehavior;

use super::Node;
use crate::fatal;
use crate::store::{DataDir, disk_space};

/// How often free space is measured. The files uploaded between two measurements are small compared to the reserve.
const INTERVAL: Duration = Duration::from_secs(1);
/// The node stops if a full disk has stalled the state database for this many consecutive checks.
const MAX_STALLED_CHECKS: u32 = 10;

/// Space on the data directory's disk, in bytes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct DiskSpace {
    pub(crate) free: u64,
    /// The disk's size. 0 before the first measurement, or if the OS doesn't report it.
    pub(crate) total: u64,
    /// The space that uploaded files must leave free.
    pub(crate) reserve: u64,
}

impl DiskSpace {
    /// Returns true if at least the reserve is free, or if the disk's size is unknown.
    pub(crate) fn is_enough(self) -> bool {
        self.total == 0 || self.free >= self.reserve
    }

    /// Returns a low-space warning for operators, or an empty string if there is enough space.
    pub(crate) fn notice(self) -> String {
        if self.is_enough() {
            return String::new();
        }
        format!(
            "this node's disk has {} MiB free, less than its reserve of {} MiB; free some space; \
             if too few nodes have more, the cluster accepts no files",
            self.free >> 20,
            self.reserve >> 20
        )
    }
}

/// Measures free disk space forever. Stops the node if a full disk stalls the state database.
#[allow(clippy::cast_precision_loss)] // Approximate sizes are fine for gauges.
pub(super) async fn watch(node: Node, data: Arc<DataDir>, reserve: u64) {
    metrics::gauge!("lectern_disk_reserve_bytes").set(reserve as f64);
    let mut stalled = 0;
    let mut ticks = tokio::time::interval(INTERVAL);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        ticks.tick().await;
        let data = data.clone();
        let shared = node.shared.clone();
        // Use a blocking task, so that a hung file system only stalls this loop.
        let measurement = tokio::task::spawn_blocking(move || {
            shared.stop_if_deleted();
            (disk_space(data.root()), shared.state.current().is_stalled_by_error())
        });
        let Ok(((free, total), is_stalled)) = measurement.await else { return };
        stalled = if is_stalled { stalled + 1 } else { 0 };
        if stalled >= MAX_STALLED_CHECKS {
            fatal::stop(
                "the state could not be written, and all changes wait; free some space on the disk, and start again",
            );
        }
        let space = DiskSpace { free, total, reserve };
        let board = &node.shared.board;
        board.stats().set_disk_space(space);
        node.shared.inbox.push_report(Input::DiskSpace { node: board.node(), enough: space.is_enough() });
        metrics::gauge!("lectern_disk_free_bytes").set(free as f64);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn warns_when_free_space_is_below_reserve() {
        let space = |free, total| DiskSpace { free, total, reserve: 64 << 20 };
        assert!(space(64 << 20, 1 << 30).is_enough() && space(64 << 20, 1 << 30).notice().is_empty());
        assert!(space(0, 0).is_enough(), "unknown disk space counts as enough");
        let notice = space((64 << 20) - 1, 1 << 30).notice();
        assert!(notice.contains("63 MiB free") && notice.contains("64 MiB; free some space"), "{notice}");
    }
}
