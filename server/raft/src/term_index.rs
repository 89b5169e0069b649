//! An in-memory index of the log. It holds each entry's term, size and approximate age, and marks configuration
//! changes. It doesn't hold the entries' data.

use std::collections::VecDeque;

/// The granularity of entry ages, in milliseconds. Entries appended within one such interval share a timestamp, to save
/// memory.
const AGE_STEP_MS: u64 = 1_000;

/// Metadata for all entries after the last compacted one. Terms never decrease along a log, so a term is stored once
/// for each run of consecutive entries that share it.
#[derive(Clone, Debug)]
pub(crate) struct TermIndex {
    truncated: (u64, u64),
    /// The first index and the term of each run of entries with the same term, in log order.
    runs: VecDeque<(u64, u64)>,
    sizes: VecDeque<u64>,
    bytes: u64,
    /// The first index and the start time of each run of entries appended within one `AGE_STEP_MS`.
    ages: VecDeque<(u64, u64)>,
    /// The indexes of the configuration changes, in ascending order.
    conf_changes: VecDeque<u64>,
}

impl TermIndex {
    /// Creates an index for an empty log that starts after the given entry.
    pub(crate) fn new(index: u64, term: u64) -> Self {
        Self {
            truncated: (index, term),
            runs: VecDeque::new(),
            sizes: VecDeque::new(),
            bytes: 0,
            ages: VecDeque::new(),
            conf_changes: VecDeque::new(),
        }
    }

    /// Returns the index and term of the last compacted entry.
    pub(crate) fn truncated(&self) -> (u64, u64) {
        self.truncated
    }

    /// Returns the index of the last entry.
    pub(crate) fn last(&self) -> u64 {
        self.truncated.0 + self.sizes.len() as u64
    }

    pub(crate) fn last_term(&self) -> u64 {
        self.runs.back().map_or(self.truncated.1, |run| run.1)
    }

    /// Returns the total size of all entries, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns the size of each entry, in log order.
    pub(crate) fn sizes(&self) -> impl Iterator<Item = u64> + '_ {
        self.sizes.iter().copied()
    }

    /// Returns the term of an entry in the log, or of the last compacted entry.
    pub(crate) fn term(&self, index: u64) -> Option<u64> {
        if index == self.truncated.0 {
            return Some(self.truncated.1);
        }
        if index < self.truncated.0 || index > self.last() {
            return None;
        }
        let after = self.runs.partition_point(|run| run.0 <= index);
        self.runs.get(after.checked_sub(1)?).map(|run| run.1)
    }

    /// Returns the first index and the number of each term that begins in the log.
    pub(crate) fn term_starts(&self) -> impl Iterator<Item = (u64, u64)> + '_ {
        self.runs.iter().copied().filter(|(_, term)| *term > self.truncated.1)
    }

    /// Returns the first index in the log and the number of the last `count` terms, oldest first.
    pub(crate) fn last_terms(&self, count: usize) -> Vec<(u64, u64)> {
        self.runs.range(self.runs.len().saturating_sub(count)..).copied().collect()
    }

    /// Finds the longest prefix of `low..high` that fits in `max_bytes`, and returns its exclusive end. The prefix
    /// always includes at least one entry.
    pub(crate) fn fit(&self, low: u64, high: u64, max_bytes: u64) -> u64 {
        let skip = usize::try_from(low - self.truncated.0 - 1).unwrap_or(usize::MAX);
        let mut bytes = 0_u64;
        let mut end = low;
        for size in self.sizes.iter().skip(skip) {
            bytes = bytes.saturating_add(*size);
            if end >= high || (bytes > max_bytes && end > low) {
                break;
            }
            end += 1;
        }
        end.max(low + 1)
    }

    /// Returns the index of the last entry appended more than `age` milliseconds before `now`. If there is none,
    /// returns the last compacted index.
    pub(crate) fn older_than(&self, age: u64, now: u64) -> u64 {
        let Some(limit) = now.checked_sub(age) else { return self.truncated.0 };
        let first_young = self.ages.partition_point(|(_, since)| since.saturating_add(AGE_STEP_MS) <= limit);
        if first_young == 0 {
            return self.truncated.0;
        }
        self.ages.get(first_young).map_or_else(|| self.last(), |(first, _)| first - 1)
    }

    /// Appends an entry, recording `now` as its arrival time. Entries loaded from disk count as arriving when the log
    /// is opened.
    pub(crate) fn push(&mut self, index: u64, term: u64, bytes: u64, now: u64) {
        assert_eq!(index, self.last() + 1, "entry indexes must be contiguous");
        assert!(term >= self.last_term(), "entry terms must not decrease");
        if self.runs.is_empty() || self.last_term() != term {
            self.runs.push_back((index, term));
        }
        if self.ages.back().is_none_or(|(_, since)| now.saturating_sub(*since) >= AGE_STEP_MS) {
            self.ages.push_back((index, now));
        }
        self.sizes.push_back(bytes);
        self.bytes += bytes;
    }

    /// Marks the last entry as a configuration change.
    pub(crate) fn mark_conf_change(&mut self) {
        self.conf_changes.push_back(self.last());
    }

    pub(crate) fn is_conf_change(&self, index: u64) -> bool {
        self.conf_changes.binary_search(&index).is_ok()
    }

    /// Removes the entry at `index` and all later entries.
    pub(crate) fn truncate_from(&mut self, index: u64) {
        while self.last() >= index {
            let Some(bytes) = self.sizes.pop_back() else { break };
            self.bytes -= bytes;
        }
        while self.runs.pop_back_if(|run| run.0 >= index).is_some() {}
        while self.ages.pop_back_if(|age| age.0 >= index).is_some() {}
        while self.conf_changes.pop_back_if(|change| *change >= index).is_some() {}
    }

    /// Removes all entries up to and including `through`.
    pub(crate) fn compact(&mut self, through: u64) {
        let term = self.term(through).expect("the compaction index is in the log");
        while self.truncated.0 < through {
            let bytes = self.sizes.pop_front().expect("every entry has a recorded size");
            self.bytes -= bytes;
            self.truncated.0 += 1;
        }
        self.truncated.1 = term;
        while self.runs.get(1).is_some_and(|run| run.0 <= through + 1) {
            self.runs.pop_front();
        }
        while self.ages.get(1).is_some_and(|age| age.0 <= through + 1) {
            self.ages.pop_front();
        }
        while self.conf_changes.pop_front_if(|change| *change <= through).is_some() {}
        if self.sizes.is_empty() {
            self.runs.clear();
            self.ages.clear();
        }
        for (first, _) in self.runs.front_mut().into_iter().chain(self.ages.front_mut()) {
            *first = (*first).max(through + 1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn term_index() -> TermIndex {
        let mut term_index = TermIndex::new(4, 1);
        for (index, term) in [(5, 1), (6, 2), (7, 2), (8, 5)] {
            term_index.push(index, term, 10 * index, 2_000 * index);
        }
        term_index
    }

    fn terms(term_index: &TermIndex) -> Vec<Option<u64>> {
        (3..=9).map(|index| term_index.term(index)).collect()
    }

    #[test]
    fn term_lookup_includes_last_compacted_entry() {
        assert_eq!(terms(&term_index()), vec![None, Some(1), Some(1), Some(2), Some(2), Some(5), None]);
    }

    #[test]
    fn truncated_tail_can_be_replaced() {
        let mut term_index = term_index();
        term_index.truncate_from(7);
        assert_eq!((term_index.last(), term_index.last_term(), term_index.bytes()), (6, 2, 110));
        term_index.push(7, 3, 1, 60_000);
        assert_eq!(term_index.term(7), Some(3));
    }

    #[test]
    fn compaction_keeps_term_of_last_removed_entry() {
        let mut compacted = term_index();
        compacted.compact(6);
        assert_eq!(compacted.truncated(), (6, 2));
        assert_eq!(terms(&compacted), vec![None, None, None, Some(2), Some(2), Some(5), None]);
        assert_eq!(compacted.bytes(), 150);
        compacted.compact(8);
        assert_eq!(
            (compacted.truncated(), compacted.last(), compacted.last_term(), compacted.bytes()),
            ((8, 5), 8, 5, 0)
        );
        compacted.push(9, 5, 1, 20_000);
        assert_eq!(compacted.term(9), Some(5));
    }

    /// Ages are only accurate to `AGE_STEP_MS`, so they are rounded down.
    #[test]
    fn entry_age_is_never_overestimated() {
        let mut term_index = term_index();
        let older = |term_index: &TermIndex, now| term_index.older_than(5_000, now);
        assert_eq!(older(&term_index, 4_999), 4);
        assert_eq!(older(&term_index, 15_999), 4, "entry 5 came at 10 s, or up to a second later");
        assert_eq!(older(&term_index, 16_000), 5);
        assert_eq!(older(&term_index, 22_000), 8);
        term_index.push(9, 5, 1, 16_500);
        assert_eq!(older(&term_index, 22_000), 9, "entries 8 and 9 are of one step");
        term_index.truncate_from(7);
        assert_eq!(older(&term_index, 60_000), 6);
        term_index.push(7, 5, 1, 58_000);
        assert_eq!(older(&term_index, 60_000), 6, "what replaced a tail is as young as it is");
        term_index.compact(5);
        assert_eq!((older(&term_index, 15_000), older(&term_index, 60_000)), (5, 6));
        term_index.compact(7);
        assert_eq!(older(&term_index, 600_000), 7);
    }

    #[test]
    fn conf_change_marks_are_removed_with_their_entries() {
        let mut term_index = TermIndex::new(4, 1);
        for index in 5..=9 {
            term_index.push(index, 1, 1, 0);
            if index % 2 == 1 {
                term_index.mark_conf_change();
            }
        }
        let changes =
            |term_index: &TermIndex| (5..=9).filter(|index| term_index.is_conf_change(*index)).collect::<Vec<_>>();
        assert_eq!(changes(&term_index), [5, 7, 9]);
        term_index.truncate_from(8);
        term_index.compact(5);
        assert_eq!(changes(&term_index), [7]);
    }

    /// The range always includes at least one entry, even if that entry exceeds the limit.
    #[test]
    fn range_is_shortened_to_fit_size_limit() {
        let term_index = term_index();
        assert_eq!(term_index.fit(5, 9, 1), 6);
        assert_eq!(term_index.fit(5, 9, 110), 7);
        assert_eq!(term_index.fit(5, 7, 10_000), 7);
        assert_eq!(term_index.fit(5, 99, 10_000), 9);
    }
}
