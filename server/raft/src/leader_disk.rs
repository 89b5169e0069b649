//! Detects when the leader's own disk is slower than its followers' disks.
//!
//! raft-rs only releases an entry for applying once the entry is committed *and* durable on this node. A write is only
//! answered after it is applied. So every write waits for the leader's disk, even if a majority of the nodes stored the
//! entry long ago. A follower's slow disk causes no such delay.

/// Tracks how long the leader's disk has been delaying writes. Reset each time the node becomes leader.
#[derive(Debug, Default)]
pub(crate) struct LeaderDisk {
    /// The commit index at the last tick.
    committed: u64,
    /// True if the commit index had advanced at the last tick.
    commit_advanced: bool,
    /// The total time that committed entries have waited for this disk. Reset when a write becomes durable without
    /// delay.
    delay_ms: u64,
    /// The earliest time at which a problem with the leader's disk may trigger a leadership transfer.
    pub(crate) cooldown_until: Option<u64>,
}

impl LeaderDisk {
    /// Records the commit index and the durable index at a tick. Returns how long the disk has been delaying all
    /// writes.
    ///
    /// The delay is reset when new entries become durable within a tick of being committed. Idle ticks don't reset the
    /// delay.
    pub(crate) fn observe(&mut self, committed: u64, durable: u64, tick_ms: u64) -> u64 {
        if durable < self.committed {
            self.delay_ms = self.delay_ms.saturating_add(tick_ms);
        } else if self.commit_advanced {
            self.delay_ms = 0;
        }
        self.commit_advanced = committed > self.committed;
        self.committed = committed;
        self.delay_ms
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the delay after each `(committed, durable)` sample, with 20 ms between samples.
    fn delays(samples: &[(u64, u64)]) -> Vec<u64> {
        let mut leader_disk = LeaderDisk::default();
        samples.iter().map(|(committed, durable)| leader_disk.observe(*committed, *durable, 20)).collect()
    }

    #[test]
    fn lag_under_one_tick_is_ignored() {
        assert_eq!(delays(&[(5, 4), (9, 7), (14, 12), (20, 18)]), [0; 4]);
    }

    #[test]
    fn delay_accumulates_until_writes_are_timely() {
        assert_eq!(delays(&[(5, 4), (8, 4), (9, 7), (9, 8), (9, 9), (12, 12), (12, 12)]), [0, 20, 40, 60, 60, 60, 0]);
    }

    #[test]
    fn detects_slow_disk_with_sequential_writes() {
        let write =
            |index: u64| [(index, index - 1), (index, index - 1), (index, index - 1), (index, index), (index, index)];
        assert_eq!(delays(&[write(5), write(6), write(7)].concat()).last(), Some(&120));
    }
}
