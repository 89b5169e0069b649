//! The part of the log that is kept: a span of time, up to a number of bytes.

use crate::term_index::TermIndex;

/// The policy: an entry goes once it is older than `age_ms`, or beyond the newest `bytes` or `entries`, whichever comes
/// first. Nothing happens until a limit is exceeded by an eighth, that of time by half: each cut needs the state in tables,
/// and small ones are soon merged, with much that is old.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Policy {
    /// Milliseconds to keep.
    pub(crate) age_ms: u64,
    /// Bytes to keep.
    pub(crate) bytes: u64,
    /// Entries to keep.
    pub(crate) entries: u64,
    /// Bytes above which even a snapshot under way holds nothing back.
    pub(crate) cap_bytes: u64,
}

/// The limits of compaction.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Bounds {
    /// The last entry that is applied and durable here.
    pub(crate) safe: u64,
    /// The last index of a snapshot under way, if there is one.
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
    /// The last entry to give up at `now`.
    pub(crate) fn cut(self, term_index: &TermIndex, bounds: Bounds, now: u64) -> Option<u64> {
        let before = term_index.truncated().0;
        let bound = match bounds.snapshot {
            Some(snapshot) if term_index.bytes() <= self.cap_bytes => snapshot.min(bounds.safe),
            _ => bounds.safe,
        };
        if bound <= before || !self.exceeded(term_index, now) {
            return None;
        }
        let wanted = self.beyond(term_index, now);
        let through = wanted.min(bound);
        // A cut that a bound keeps tiny is not worth a sync of the state.
        let (given_up, left) = (through.saturating_sub(before), term_index.last() - before);
        (given_up > 0 && (through == wanted || given_up >= left / 16)).then_some(through)
    }

    fn exceeded(self, term_index: &TermIndex, now: u64) -> bool {
        let slack = |limit: u64| limit.saturating_add(limit / 8);
        term_index.last() - term_index.truncated().0 > slack(self.entries)
            || term_index.bytes() > slack(self.bytes)
            || term_index.older_than(self.age_ms.saturating_add(self.age_ms / 2), now) > term_index.truncated().0
    }

    /// The last entry beyond a limit.
    fn beyond(self, term_index: &TermIndex, now: u64) -> u64 {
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

    /// Entries of 100 bytes after the tenth, one each second.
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
    fn nothing_is_cut_before_a_limit_is_well_exceeded() {
        let policy = Policy { entries: 80, ..LOOSE };
        assert_eq!(cut(policy, &term_index(90), 100), None);
        assert_eq!(cut(policy, &term_index(91), 101), Some(21));
    }

    #[test]
    fn bytes_count_as_well() {
        let policy = Policy { bytes: 800, ..LOOSE };
        assert_eq!(cut(policy, &term_index(9), 19), None);
        assert_eq!(cut(policy, &term_index(10), 20), Some(12));
    }

    #[test]
    fn ten_minutes_of_log_are_kept() {
        let policy = Policy { age_ms: 600_000, ..LOOSE };
        let term_index = term_index(700);
        let at = |seconds: u64| policy.cut(&term_index, Bounds { safe: 710, snapshot: None }, seconds * 1_000);
        assert_eq!(at(890), None, "entries older than that are there, but few");
        assert_eq!(at(910), Some(320), "the last that came more than 600 s before");
        assert_eq!(at(10_000), Some(710), "on a quiet cluster all that is applied goes in the end");
    }

    #[test]
    fn the_bound_is_never_passed() {
        let policy = Policy { entries: 10, ..LOOSE };
        assert_eq!(cut(policy, &term_index(50), 15), Some(15));
        assert_eq!(cut(policy, &term_index(50), 10), None);
        let old = Policy { age_ms: 1_000, ..LOOSE };
        assert_eq!(old.cut(&term_index(50), Bounds { safe: 15, snapshot: None }, 1_000_000), Some(15));
    }

    #[test]
    fn requested_cut_respects_bounds() {
        let cut = |safe, snapshot, through| Bounds { safe, snapshot }.requested_cut(&term_index(50), through);
        assert_eq!(cut(40, None, 40), Some(40));
        assert_eq!(cut(39, None, 40), None, "not applied yet");
        assert_eq!(cut(60, Some(39), 40), None, "a follower needs it after its snapshot");
        assert_eq!(cut(60, None, 10), None, "already removed");
    }

    #[test]
    fn a_tiny_cut_waits() {
        let policy = Policy { entries: 10, ..LOOSE };
        assert_eq!(cut(policy, &term_index(320), 29), None);
        assert_eq!(cut(policy, &term_index(320), 30), Some(30));
    }

    #[test]
    fn what_follows_a_snapshot_under_way_is_kept_up_to_the_cap() {
        let policy = Policy { entries: 10, cap_bytes: 5_000, ..LOOSE };
        let bounds = Bounds { safe: 60, snapshot: Some(15) };
        assert_eq!(policy.cut(&term_index(50), bounds, 0), Some(15));
        assert_eq!(policy.cut(&term_index(51), bounds, 0), Some(51), "the disk is not filled for one follower");
    }
}
