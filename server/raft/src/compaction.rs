//! Decides when to compact the log and how many entries to keep.

use crate::term_index::TermIndex;

/// The log retention policy. An entry is dropped once it is older than `age_ms`, or once the newer entries fill the
/// `bytes` or `entries` limit.
///
/// Compaction only starts when the log exceeds a size limit by an eighth, or exceeds the age limit by half. Frequent
/// compactions would be costly. Each one forces a flush of the state, and RocksDB soon has to merge the small flushed
/// files with a lot of old data.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Policy {
    /// How long to keep entries.
    pub(crate) age_ms: u64,
    /// How many bytes of entries to keep.
    pub(crate) bytes: u64,
    /// How many entries to keep.
    pub(crate) entries: u64,
    /// Above this log size, entries are dropped even if a follower that is receiving a snapshot will need them.
    pub(crate) cap_bytes: u64,
}

/// Upper bounds on the index that compaction may reach.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Bounds {
    /// The last entry that is both applied and durable on this node.
    pub(crate) safe: u64,
    /// The last index of the snapshot being sent to a follower, if any.
    pub(crate) snapshot: Option<u64>,
}

impl Bounds {
    /// Returns `through` if the log still has that entry and can safely drop it.
    pub(crate) fn requested_cut(self, term_index: &TermIndex, through: u64) -> Option<u64> {
        let bound = self.snapshot.map_or(self.safe, |snapshot| snapshot.min(self.safe));
        (term_index.truncated().0 < through && through <= bound).then_some(through)
    }
}

impl Policy {
    /// Returns the index of the last entry to drop, or `None` if no compaction is due.
    pub(crate) fn cut(self, term_index: &TermIndex, bounds: Bounds, now: u64) -> Option<u64> {
        let before = term_index.truncated().0;
        let bound = match bounds.snapshot {
            Some(snapshot) if term_index.bytes() <= self.cap_bytes => snapshot.min(bounds.safe),
            _ => bounds.safe,
        };
        if bound <= before || !self.exceeded(term_index, now) {
            return None;
        }
        let wanted = self.last_expired(term_index, now);
        let through = wanted.min(bound);
        // If `bound` limits the compaction to very few entries, skip the compaction. It wouldn't justify the cost of
        // syncing the state.
        let (dropped, left) = (through.saturating_sub(before), term_index.last() - before);
        (dropped > 0 && (through == wanted || dropped >= left / 16)).then_some(through)
    }

    fn exceeded(self, term_index: &TermIndex, now: u64) -> bool {
        let slack = |limit: u64| limit.saturating_add(limit / 8);
        term_index.last() - term_index.truncated().0 > slack(self.entries)
            || term_index.bytes() > slack(self.bytes)
            || term_index.older_than(self.age_ms.saturating_add(self.age_ms / 2), now) > term_index.truncated().0
    }

    /// Returns the index of the last entry that is outside any of the retention limits.
    fn last_expired(self, term_index: &TermIndex, now: u64) -> u64 {
        let (mut through, mut bytes) = (term_index.truncated().0, term_index.bytes());
        for size in term_index.sizes() {
            if bytes <= self.bytes {
                break;
            }
            through += 1;
            bytes -= size;
        }
        through.max(term_index.last().saturating_sub(self.entries)).max(term_index.older_than(self.age_ms, now))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LOOSE: Policy = Policy { age_ms: u64::MAX, bytes: u64::MAX, entries: u64::MAX, cap_bytes: u64::MAX };

    /// Builds a log of `count` entries starting at index 11. Each entry has 100 bytes, and the entries are one second
    /// apart.
    fn term_index(count: u64) -> TermIndex {
        let mut term_index = TermIndex::new(10, 1);
        for index in 11..11 + count {
            term_index.push(index, 1, 100, (index - 11) * 1_000);
        }
        term_index
    }

    fn cut(policy: Policy, term_index: &TermIndex, safe: u64) -> Option<u64> {
        policy.cut(term_index, Bounds { safe, snapshot: None }, 0)
    }

    #[test]
    fn compacts_only_when_well_over_limit() {
        let policy = Policy { entries: 80, ..LOOSE };
        assert_eq!(cut(policy, &term_index(90), 100), None);
        assert_eq!(cut(policy, &term_index(91), 101), Some(21));
    }

    #[test]
    fn byte_limit_triggers_compaction() {
        let policy = Policy { bytes: 800, ..LOOSE };
        assert_eq!(cut(policy, &term_index(9), 19), None);
        assert_eq!(cut(policy, &term_index(10), 20), Some(12));
    }

    #[test]
    fn age_limit_triggers_compaction() {
        let policy = Policy { age_ms: 600_000, ..LOOSE };
        let term_index = term_index(700);
        let at = |seconds: u64| policy.cut(&term_index, Bounds { safe: 710, snapshot: None }, seconds * 1_000);
        assert_eq!(at(890), None, "entries older than that are there, but few");
        assert_eq!(at(910), Some(320), "the last that came more than 600 s before");
        assert_eq!(at(10_000), Some(710), "on a quiet cluster all that is applied goes in the end");
    }

    #[test]
    fn never_compacts_past_safe_index() {
        let policy = Policy { entries: 10, ..LOOSE };
        assert_eq!(cut(policy, &term_index(50), 15), Some(15));
        assert_eq!(cut(policy, &term_index(50), 10), None);
        let old = Policy { age_ms: 1_000, ..LOOSE };
        assert_eq!(old.cut(&term_index(50), Bounds { safe: 15, snapshot: None }, 1_000_000), Some(15));
    }

    #[test]
    fn requested_compaction_keeps_needed_entries() {
        let cut = |safe, snapshot, through| Bounds { safe, snapshot }.requested_cut(&term_index(50), through);
        assert_eq!(cut(40, None, 40), Some(40));
        assert_eq!(cut(39, None, 40), None, "not applied yet");
        assert_eq!(cut(60, Some(39), 40), None, "a follower needs it after its snapshot");
        assert_eq!(cut(60, None, 10), None, "already removed");
    }

    #[test]
    fn tiny_compaction_is_deferred() {
        let policy = Policy { entries: 10, ..LOOSE };
        assert_eq!(cut(policy, &term_index(320), 29), None);
        assert_eq!(cut(policy, &term_index(320), 30), Some(30));
    }

    #[test]
    fn keeps_entries_after_snapshot_until_log_exceeds_cap() {
        let policy = Policy { entries: 10, cap_bytes: 5_000, ..LOOSE };
        let bounds = Bounds { safe: 60, snapshot: Some(15) };
        assert_eq!(policy.cut(&term_index(50), bounds, 0), Some(15));
        assert_eq!(policy.cut(&term_index(51), bounds, 0), Some(51), "the disk is not filled for one follower");
    }
}
