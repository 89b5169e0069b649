//! Tracks in-flight writes to the log's disk, and the effects that must wait for them.

use std::collections::VecDeque;

use crate::{Batch, Effect};

/// A disk is considered failed if it goes this long without completing any pending write. A disk that is merely slow
/// still completes some writes.
const MAX_SYNC_MS: u64 = 5_000;

/// Effects that are held back until a write is durable.
struct Held {
    write: u64,
    /// The number of the raft-rs Ready that the write belongs to, if any.
    ready: Option<u64>,
    effects: Vec<Effect>,
}

/// Assigns numbers to writes, and holds back messages until the writes they depend on are durable (trap 7 in
/// `tests/README.md`).
#[derive(Default)]
pub(crate) struct Writes {
    issued: u64,
    durable: u64,
    /// The value of `durable` at the previous tick. `stalled_ms` is how long `durable` has stayed the same while writes
    /// were pending.
    durable_at_last_tick: u64,
    stalled_ms: u64,
    /// The number of the last write that changed the term or vote.
    vote_write: u64,
    /// The time at which `vote_write` was issued. Other voters may still be syncing their votes until `voting_until`.
    voted_at: u64,
    voting_until: u64,
    held: VecDeque<Held>,
    /// Peer records that are waiting to be written. They aren't part of any `Ready`, so they get a separate write.
    pub(crate) peer_records: Batch,
    /// Handshake replies that must wait until `peer_records` is durable.
    pub(crate) peer_replies: Vec<Effect>,
}

impl Writes {
    /// Allocates the number for a new write.
    pub(crate) fn issue(&mut self) -> u64 {
        self.issued += 1;
        self.issued
    }

    /// Returns the number of the last issued write.
    pub(crate) fn issued(&self) -> u64 {
        self.issued
    }

    /// Records that the given write changes the term or vote.
    pub(crate) fn record_vote_write(&mut self, write: u64, now: u64) {
        self.vote_write = write;
        (self.voted_at, self.voting_until) = (now, u64::MAX);
    }

    /// Returns the number of the last write that changed the term or vote.
    pub(crate) fn vote_write(&self) -> u64 {
        self.vote_write
    }

    /// Returns true if votes in the latest election may still be delayed by disk syncs. An election takes two syncs in
    /// a row: first this node syncs its vote, then the other voters sync theirs.
    pub(crate) fn is_voting(&self, now: u64) -> bool {
        now < self.voting_until && self.is_making_progress()
    }

    /// Updates the time for which the disk has been stalled. Called on every tick.
    pub(crate) fn tick(&mut self, tick_ms: u64) {
        let progressing = self.idle() || self.durable > self.durable_at_last_tick;
        self.stalled_ms = if progressing { 0 } else { self.stalled_ms.saturating_add(tick_ms) };
        self.durable_at_last_tick = self.durable;
    }

    /// Returns true if the disk is still completing writes, however slowly.
    pub(crate) fn is_making_progress(&self) -> bool {
        self.stalled_ms < MAX_SYNC_MS
    }

    /// Returns how long pending writes have waited without any of them completing.
    pub(crate) fn stalled_ms(&self) -> u64 {
        self.stalled_ms
    }

    pub(crate) fn is_durable(&self, write: u64) -> bool {
        write <= self.durable
    }

    /// Returns true if no writes are in flight.
    pub(crate) fn idle(&self) -> bool {
        self.durable == self.issued
    }

    /// Holds back `effects` until `write` is durable. `release` then returns the effects together with `ready`, the
    /// number of the `Ready` to report to raft-rs.
    pub(crate) fn hold(&mut self, write: u64, ready: Option<u64>, effects: Vec<Effect>) {
        assert!(write <= self.issued, "can't wait for a write that was never issued");
        self.held.push_back(Held { write, ready, effects });
    }

    /// Records that all writes up to and including `write` are durable.
    pub(crate) fn persisted(&mut self, write: u64, now: u64) {
        assert!(write <= self.issued, "write {write} was never issued, the last is {}", self.issued);
        if self.voting_until == u64::MAX && write >= self.vote_write {
            // Assume that the other voters' syncs take as long as ours did. Cap the estimate at `MAX_SYNC_MS`, since a
            // longer sync time means that this process was paused.
            self.voting_until = now.saturating_add(now.saturating_sub(self.voted_at).min(MAX_SYNC_MS));
        }
        self.durable = self.durable.max(write);
    }

    /// Releases the effects whose writes are now durable. Also returns the number of the last Ready that became
    /// durable.
    pub(crate) fn release(&mut self) -> (Option<u64>, Vec<Effect>) {
        let (mut ready, mut effects) = (None, Vec::new());
        let durable = self.durable;
        while let Some(held) = self.held.pop_front_if(|held| held.write <= durable) {
            ready = held.ready.or(ready);
            effects.extend(held.effects);
        }
        (ready, effects)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Covers trap 7 in `tests/README.md`.
    #[test]
    fn effects_are_held_until_write_is_durable() {
        let mut writes = Writes::default();
        let (first, second) = (writes.issue(), writes.issue());
        writes.hold(first, Some(10), vec![Effect::Stop("a".into())]);
        writes.hold(second, Some(11), vec![]);
        writes.hold(second, Some(12), vec![Effect::Stop("b".into())]);
        assert!(matches!(writes.release(), (None, effects) if effects.is_empty()));
        writes.persisted(first, 0);
        assert!(matches!(writes.release(), (Some(10), effects) if effects.len() == 1));
        assert!(!writes.idle());
        writes.persisted(second, 0);
        assert!(matches!(writes.release(), (Some(12), effects) if effects.len() == 1));
        assert!(writes.idle());
    }

    /// After syncing its own vote, a node gives the other voters as much time as its own sync took, up to
    /// `MAX_SYNC_MS`.
    #[test]
    fn wait_for_other_votes_is_capped() {
        let mut writes = Writes::default();
        let mut vote_wait_end = |issued: u64, durable: u64| {
            let write = writes.issue();
            writes.record_vote_write(write, issued);
            assert!(writes.is_voting(durable));
            writes.persisted(write, durable);
            (durable..=durable + 2 * MAX_SYNC_MS).find(|now| !writes.is_voting(*now))
        };
        assert_eq!(vote_wait_end(100, 100), Some(100));
        assert_eq!(vote_wait_end(1_000, 1_300), Some(1_600));
        assert_eq!(vote_wait_end(2_000, 30_000_000), Some(30_000_000 + MAX_SYNC_MS));
    }

    #[test]
    fn distinguishes_slow_disk_from_failed_disk() {
        let mut writes = Writes::default();
        let (first, _) = (writes.issue(), writes.issue());
        writes.tick(MAX_SYNC_MS - 1);
        assert!(writes.is_making_progress());
        writes.persisted(first, 0);
        writes.tick(MAX_SYNC_MS);
        writes.tick(MAX_SYNC_MS - 1);
        assert!(writes.is_making_progress(), "the first write took long, and ended");
        writes.tick(1);
        assert!(!writes.is_making_progress());
    }
}
