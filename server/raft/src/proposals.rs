//! Tracks this node's uncommitted proposals, identified by log index and term.
//!
//! If this node loses leadership, the outcome of these proposals is unknown: the next leader may commit or replace them
//! (trap 15 in `tests/README.md`).

use std::collections::BTreeMap;

use crate::{Refused, Reply, RequestId};

#[derive(Debug)]
struct Pending {
    term: u64,
    id: RequestId,
    bytes: u64,
}

/// How a committed entry relates to this node's proposals.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    /// The entry is this node's proposal.
    Ours(RequestId),
    /// A different entry was committed at the index of this node's proposal.
    Replaced(RequestId),
    /// This node had no proposal at that index.
    Foreign,
}

/// The pending proposals, limited by count and total size.
#[derive(Debug)]
pub(crate) struct Proposals {
    pending: BTreeMap<u64, Pending>,
    bytes: u64,
    max_count: usize,
    max_bytes: u64,
}

impl Proposals {
    pub(crate) fn new(max_count: usize, max_bytes: u64) -> Self {
        Self { pending: BTreeMap::new(), bytes: 0, max_count, max_bytes }
    }

    /// Returns the number of pending proposals.
    pub(crate) fn count(&self) -> usize {
        self.pending.len()
    }

    /// Returns the total size of the pending proposals in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns `Busy` if another proposal of this size would exceed a limit.
    pub(crate) fn admit(&self, bytes: u64) -> Result<(), Refused> {
        let full = self.pending.len() >= self.max_count || self.bytes.saturating_add(bytes) > self.max_bytes;
        if full { Err(Refused::Busy) } else { Ok(()) }
    }

    /// Records that a proposal was appended to the log at `index` in `term`.
    pub(crate) fn appended(&mut self, id: RequestId, index: u64, term: u64, bytes: u64) -> Reply {
        let before = self.pending.insert(index, Pending { term, id, bytes });
        assert!(before.is_none(), "a leader appends at each index once");
        self.bytes += bytes;
        Reply::Appended { id, index, term }
    }

    /// Resolves the proposal at `index`, if any, now that an entry from `term` has been committed there.
    pub(crate) fn committed(&mut self, index: u64, term: u64) -> Outcome {
        let Some(pending) = self.pending.remove(&index) else { return Outcome::Foreign };
        self.bytes -= pending.bytes;
        if pending.term == term { Outcome::Ours(pending.id) } else { Outcome::Replaced(pending.id) }
    }

    /// Drops all pending proposals and replies that their outcome is unknown. Called when leadership is lost.
    pub(crate) fn abandon(&mut self) -> Vec<Reply> {
        self.bytes = 0;
        std::mem::take(&mut self.pending)
            .into_values()
            .map(|pending| Reply::OutcomeUnknown { id: pending.id })
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn matches_proposals_by_index_and_term() {
        let mut proposals = Proposals::new(10, 100);
        proposals.appended(1, 5, 2, 10);
        proposals.appended(2, 6, 2, 10);
        assert_eq!(proposals.committed(4, 2), Outcome::Foreign);
        assert_eq!(proposals.committed(5, 2), Outcome::Ours(1));
        assert_eq!(proposals.committed(6, 3), Outcome::Replaced(2));
        assert_eq!((proposals.count(), proposals.bytes()), (0, 0));
    }

    /// Covers trap 15 in `tests/README.md`.
    #[test]
    fn lost_leadership_leaves_outcomes_unknown() {
        let mut proposals = Proposals::new(10, 100);
        proposals.appended(1, 5, 2, 10);
        assert_eq!(proposals.abandon(), vec![Reply::OutcomeUnknown { id: 1 }]);
        assert_eq!(proposals.committed(5, 2), Outcome::Foreign);
    }

    #[test]
    fn limits_proposal_count_and_size() {
        let mut proposals = Proposals::new(2, 100);
        assert_eq!(proposals.admit(101), Err(Refused::Busy));
        proposals.appended(1, 5, 2, 60);
        assert_eq!(proposals.admit(41), Err(Refused::Busy));
        assert_eq!(proposals.admit(40), Ok(()));
        proposals.appended(2, 6, 2, 1);
        assert_eq!(proposals.admit(1), Err(Refused::Busy));
    }
}
