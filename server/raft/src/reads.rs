//! Linearizable reads using Raft's `ReadIndex`.
//!
//! Reads are batched into rounds, and only one round is in flight at a time. A round asks the leader for a single read
//! index, which covers all reads that were waiting when the round began. Reads that arrive later wait for the next
//! round.
//!
//! This module avoids three of the traps in `tests/README.md`:
//! - raft-rs silently drops a request if there is no leader, or if the leader hasn't committed in its term yet.
//!   Unanswered rounds are therefore retried (trap 11).
//! - raft-rs merges requests that have the same context, so each request gets a unique one (trap 12).
//! - A read is only served once the state machine has applied its read index (trap 14).

use std::collections::BTreeMap;

use crate::{
    NodeId, Refused, Reply, RequestId,
    mutation::{Mutation, mutated},
};

/// A batch of reads that share one read index, and are waiting for the leader to provide it.
///
/// Retries can cause several `ReadIndex` requests per round, numbered from `first` upwards. The response to any of
/// these requests is valid for the whole round, because each request was sent after the reads arrived.
#[derive(Debug)]
struct Round {
    first: u64,
    reads: Vec<Waiting>,
    /// The time of the last request. `None` means that the request should be resent immediately.
    sent_at: Option<u64>,
}

#[derive(Clone, Copy, Debug)]
struct Waiting {
    id: RequestId,
    since: u64,
}

/// The pending reads. Each is queued for the next round, is in the current round, or is waiting for its read index to
/// be applied.
#[derive(Debug)]
pub(crate) struct Reads {
    node: NodeId,
    boot_id: u64,
    counter: u64,
    limit: usize,
    retry_ms: u64,
    timeout_ms: u64,
    queue: Vec<Waiting>,
    round: Option<Round>,
    /// Reads that are waiting for their read index to be applied, keyed by that index.
    by_read_index: BTreeMap<u64, Vec<Waiting>>,
    waiting_for_apply: usize,
    leaderless_since: Option<u64>,
}

impl Reads {
    /// Creates an empty read queue. `boot_id` must differ on each start of the node, so that responses from before a
    /// restart are ignored.
    pub(crate) fn new(node: NodeId, boot_id: u64, limit: usize, retry_ms: u64, timeout_ms: u64) -> Self {
        Self {
            node,
            boot_id,
            counter: 0,
            limit,
            retry_ms,
            timeout_ms,
            queue: Vec::new(),
            round: None,
            by_read_index: BTreeMap::new(),
            waiting_for_apply: 0,
            leaderless_since: None,
        }
    }

    /// Returns the number of unanswered reads.
    pub(crate) fn pending(&self) -> usize {
        self.queue.len() + self.waiting_for_apply + self.in_flight()
    }

    /// Returns the number of reads in the current round.
    pub(crate) fn in_flight(&self) -> usize {
        self.round.as_ref().map_or(0, |round| round.reads.len())
    }

    /// Queues a read. Returns a `Busy` refusal if too many reads are pending.
    pub(crate) fn push(&mut self, id: RequestId, now: u64) -> Option<Reply> {
        if self.pending() >= self.limit {
            return Some(Reply::ReadRefused { id, why: Refused::Busy });
        }
        self.queue.push(Waiting { id, since: now });
        None
    }

    /// Returns the context for a `ReadIndex` request, if one should be sent now. `reachable` is true if this node knows
    /// of a leader that could respond.
    pub(crate) fn next_request(&mut self, reachable: bool, now: u64) -> Option<Vec<u8>> {
        if !reachable {
            return None;
        }
        match &mut self.round {
            Some(_) if mutated(Mutation::ReadsNotRepeated) => return None,
            Some(round) if round.sent_at.is_some_and(|asked| now.saturating_sub(asked) < self.retry_ms) => return None,
            Some(round) => round.sent_at = Some(now),
            None if self.queue.is_empty() => return None,
            None => {
                let reads = std::mem::take(&mut self.queue);
                self.round = Some(Round { first: self.counter + 1, reads, sent_at: Some(now) });
            }
        }
        self.counter += 1;
        let number = if mutated(Mutation::EqualReadContexts) { u64::MAX } else { self.counter };
        let parts = [self.node, self.boot_id, number];
        Some(parts.iter().flat_map(|part| part.to_be_bytes()).collect())
    }

    /// Schedules an immediate retry of the current round, since a request sent to the old leader is lost.
    pub(crate) fn leader_changed(&mut self) {
        if let Some(round) = &mut self.round {
            round.sent_at = None;
        }
    }

    /// Handles the leader's response with the read `index`. Ignores responses that don't belong to the current round.
    pub(crate) fn confirmed(&mut self, context: &[u8], index: u64) {
        let (chunks, _) = context.as_chunks();
        let mut parts = chunks.iter().copied().map(u64::from_be_bytes);
        let ours = parts.next() == Some(self.node) && parts.next() == Some(self.boot_id);
        let Some(number) = parts.next().filter(|_| ours) else { return };
        if let Some(round) = self.round.take_if(|round| number >= round.first) {
            self.waiting_for_apply += round.reads.len();
            self.by_read_index.entry(index).or_default().extend(round.reads);
        }
    }

    /// Returns replies for all reads whose read index is at or below `applied`.
    pub(crate) fn applied(&mut self, applied: u64) -> Vec<Reply> {
        let mut replies = Vec::new();
        while let Some(point) = self
            .by_read_index
            .first_entry()
            .filter(|point| *point.key() <= applied || mutated(Mutation::ReadsNotAwaited))
        {
            let (index, reads) = point.remove_entry();
            self.waiting_for_apply -= reads.len();
            replies.extend(reads.into_iter().map(|read| Reply::ReadReady { id: read.id, index }));
        }
        replies
    }

    /// Refuses reads that have timed out. A read times out after `timeout_ms` without a leader, or after
    /// `2 * timeout_ms` even with a leader.
    ///
    /// Reads that already have a read index also time out, since an isolated node may never receive the entries up to
    /// that index.
    pub(crate) fn expire(&mut self, leader: NodeId, now: u64) -> Vec<Reply> {
        let leaderless = if leader == 0 { Some(*self.leaderless_since.get_or_insert(now)) } else { None };
        self.leaderless_since = leaderless;
        let timeout_ms = self.timeout_ms;
        let timed_out = |read: &Waiting| {
            let waited = now.saturating_sub(read.since);
            let no_leader = leaderless.is_some_and(|since| now.saturating_sub(since) >= timeout_ms);
            waited >= 2 * timeout_ms || (waited >= timeout_ms && no_leader)
        };
        let mut refused = Vec::new();
        let mut remove_expired = |reads: &mut Vec<Waiting>| {
            refused.extend(reads.extract_if(.., |read| timed_out(read)).map(|read| read.id));
        };
        remove_expired(&mut self.queue);
        if let Some(round) = &mut self.round {
            remove_expired(&mut round.reads);
        }
        self.round.take_if(|round| round.reads.is_empty());
        if !mutated(Mutation::ReadsWaitForever) {
            self.by_read_index.values_mut().for_each(&mut remove_expired);
            self.by_read_index.retain(|_, reads| !reads.is_empty());
            self.waiting_for_apply = self.by_read_index.values().map(Vec::len).sum();
        }
        refused.into_iter().map(|id| Reply::ReadRefused { id, why: Refused::NotLeader { leader } }).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reads() -> Reads {
        Reads::new(1, 77, 3, 500, 1_000)
    }

    #[test]
    fn new_reads_are_batched_into_next_round() {
        let mut reads = reads();
        assert_eq!(reads.push(10, 0), None);
        let first = reads.next_request(true, 0).unwrap();
        reads.push(11, 1);
        reads.push(12, 2);
        assert_eq!(reads.next_request(true, 3), None, "one round at a time");
        assert_eq!(reads.push(13, 3), Some(Reply::ReadRefused { id: 13, why: Refused::Busy }));
        reads.confirmed(&first, 5);
        assert_eq!(reads.applied(4), vec![], "trap 14: not before its point is applied");
        assert_eq!(reads.applied(5), vec![Reply::ReadReady { id: 10, index: 5 }]);
        let second = reads.next_request(true, 4).unwrap();
        assert_ne!(first, second, "trap 12: no context twice");
        reads.confirmed(&first, 6);
        assert_eq!(reads.applied(9), vec![], "an answer to the first round says nothing about the second");
        reads.confirmed(&second, 7);
        assert_eq!(reads.applied(9).len(), 2);
        assert_eq!(reads.pending(), 0);
    }

    /// Covers trap 11 in `tests/README.md`.
    #[test]
    fn retries_unanswered_read_request() {
        let mut reads = reads();
        reads.push(1, 0);
        assert_eq!(reads.next_request(false, 0), None);
        let first = reads.next_request(true, 10).unwrap();
        assert_eq!(reads.next_request(true, 509), None);
        let again = reads.next_request(true, 510).unwrap();
        assert_ne!(first, again);
        reads.confirmed(&first, 3);
        assert_eq!(reads.applied(3).len(), 1, "a late answer serves as well");
        reads.confirmed(&again, 4);
        assert_eq!(reads.applied(9), vec![]);
    }

    #[test]
    fn leader_change_triggers_immediate_retry() {
        let mut reads = reads();
        reads.push(1, 1_000);
        reads.next_request(true, 1_000).unwrap();
        reads.leader_changed();
        assert!(reads.next_request(true, 1_001).is_some());
    }

    #[test]
    fn reads_time_out_without_leader() {
        let mut reads = reads();
        reads.push(1, 0);
        assert_eq!(reads.expire(0, 0), vec![]);
        assert_eq!(reads.expire(0, 999), vec![]);
        assert_eq!(reads.expire(0, 1_000), vec![Reply::ReadRefused { id: 1, why: Refused::NotLeader { leader: 0 } }]);
        reads.push(2, 1_000);
        reads.next_request(true, 1_000);
        assert_eq!(reads.expire(3, 2_999), vec![]);
        assert_eq!(reads.expire(3, 3_000), vec![Reply::ReadRefused { id: 2, why: Refused::NotLeader { leader: 3 } }]);
        assert_eq!(reads.pending(), 0);
    }

    #[test]
    fn read_expires_if_its_index_is_never_applied() {
        let mut reads = reads();
        reads.push(1, 0);
        let context = reads.next_request(true, 0).unwrap();
        reads.confirmed(&context, 9);
        assert_eq!(reads.expire(3, 1_999), vec![]);
        assert_eq!(reads.expire(3, 2_000), vec![Reply::ReadRefused { id: 1, why: Refused::NotLeader { leader: 3 } }]);
        assert_eq!((reads.pending(), reads.applied(9)), (0, vec![]));
    }

    #[test]
    fn ignores_response_from_before_restart() {
        let mut old = Reads::new(1, 76, 3, 500, 1_000);
        old.push(1, 0);
        let context = old.next_request(true, 0).unwrap();
        let mut reads = reads();
        reads.push(1, 0);
        reads.next_request(true, 0);
        reads.confirmed(&context, 9);
        reads.confirmed(b"short", 9);
        assert_eq!(reads.applied(9), vec![]);
    }
}
