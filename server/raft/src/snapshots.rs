//! Tracks the snapshots that a leader sends. A follower gets a snapshot when the entries it needs have been compacted.
//!
//! A snapshot moves through these stages: wanted → making → made → sending → installing → following. Each stage has a
//! timeout, in case a snapshot's outcome is never reported. Without the timeouts, raft-rs would then stop replicating
//! to the follower forever (trap 16 in `tests/README.md`).

use std::collections::BTreeMap;

use raft::eraftpb::ConfState;

use crate::{NodeId, SnapshotMeta, codec};

/// The stage that a follower's snapshot has reached.
#[derive(Clone, Debug, PartialEq)]
enum Stage {
    /// raft-rs has requested a snapshot, but the driver hasn't been asked for it yet.
    Wanted { at_least: u64 },
    /// The driver is creating a checkpoint.
    Making { at_least: u64, since: u64 },
    /// The checkpoint exists, but raft-rs hasn't picked it up yet.
    Made { id: String, index: u64, term: u64, conf_state: ConfState, since: u64 },
    /// The driver is streaming the checkpoint and reporting its progress.
    Sending { id: String, index: u64, progress_at: u64 },
    /// The follower has received the snapshot and is installing it.
    Installing { index: u64, since: u64 },
    /// The follower has installed the snapshot. Until the follower has caught up, the leader keeps all log entries that
    /// come after the snapshot, regardless of their age.
    Following { matched: u64, progress_at: u64 },
    /// The last attempt failed. The next one may start at `until`.
    Failed { until: u64 },
}

/// The results of timing out snapshots.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Overdue {
    /// Followers whose snapshot must be reported to raft-rs as failed.
    pub(crate) lost: Vec<NodeId>,
    /// Checkpoints to discard, because they were never picked up or their stream stalled.
    pub(crate) unused: Vec<String>,
}

/// The timeouts for a snapshot's stages, in milliseconds.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct SnapshotTimeouts {
    /// The maximum time between two progress reports of a stream. The stream's total duration is unlimited.
    pub(crate) stall: u64,
    /// The time limit for each of three stages: creating a checkpoint, waiting for raft-rs to pick it up, and
    /// installing it.
    pub(crate) stage: u64,
    /// The delay before retrying after the first failure.
    pub(crate) retry: u64,
}

/// The retry delay doubles after each failure, up to this multiple of the initial delay. Frequent retries wouldn't help
/// with a cause such as a full disk.
const MAX_BACKOFF_FACTOR: u64 = 16;

/// A leader's in-progress snapshots, by follower.
#[derive(Debug, Default)]
pub(crate) struct Snapshots {
    stages: BTreeMap<NodeId, Stage>,
    /// The number of consecutive failures for each follower.
    failures: BTreeMap<NodeId, u32>,
    now: u64,
    timeouts: SnapshotTimeouts,
    /// Checkpoints to discard. Each was superseded by a request for a newer checkpoint before it had been fully sent.
    superseded: Vec<String>,
}

impl Snapshots {
    pub(crate) fn configure(&mut self, timeouts: SnapshotTimeouts) {
        self.timeouts = timeouts;
    }

    /// Sets the current time. Called on each step.
    pub(crate) fn set_now(&mut self, now: u64) {
        self.now = now;
    }

    /// Handles a request from raft-rs for a snapshot that includes index `at_least`.
    ///
    /// Returns the checkpoint's ID, index, term and configuration if a suitable one is ready. Otherwise returns `None`,
    /// and arranges for one to be created.
    pub(crate) fn request(&mut self, to: NodeId, at_least: u64) -> Option<(String, u64, u64, ConfState)> {
        let now = self.now;
        match self.stages.get(&to) {
            Some(Stage::Made { id, index, term, conf_state, .. }) if *index >= at_least => {
                let made = (id.clone(), *index, *term, conf_state.clone());
                self.stages.insert(to, Stage::Sending { id: made.0.clone(), index: made.1, progress_at: now });
                Some(made)
            }
            Some(Stage::Failed { until }) if *until > now => None,
            Some(Stage::Wanted { .. } | Stage::Making { .. }) => None,
            // Start over with a new checkpoint, since any existing one is now useless:
            // - If it was being sent, the new request means that raft-rs has abandoned the transfer.
            // - If it was waiting to be sent, the log has since been compacted past its index.
            _ => {
                let before = self.stages.insert(to, Stage::Wanted { at_least });
                if let Some(Stage::Made { id, .. } | Stage::Sending { id, .. }) = before {
                    self.superseded.push(id);
                }
                None
            }
        }
    }

    /// Returns true if a checkpoint is on its way to the follower.
    pub(crate) fn is_sending(&self, to: NodeId) -> bool {
        matches!(self.stages.get(&to), Some(Stage::Sending { .. }))
    }

    /// Returns the checkpoints that the driver must start creating, as (follower, minimum index) pairs.
    pub(crate) fn take_wanted(&mut self) -> Vec<(NodeId, u64)> {
        let mut wanted = Vec::new();
        for (to, stage) in &mut self.stages {
            if let Stage::Wanted { at_least } = *stage {
                *stage = Stage::Making { at_least, since: self.now };
                wanted.push((*to, at_least));
            }
        }
        wanted
    }

    /// Returns and forgets the IDs of superseded checkpoints, which the driver must discard.
    pub(crate) fn take_superseded(&mut self) -> Vec<String> {
        std::mem::take(&mut self.superseded)
    }

    /// Records the result of creating a checkpoint. Returns `Err` if there is no usable checkpoint. If an unusable
    /// checkpoint must be discarded, the `Err` holds its ID.
    pub(crate) fn on_created(
        &mut self,
        to: NodeId,
        result: Result<SnapshotMeta, String>,
    ) -> Result<(), Option<String>> {
        let now = self.now;
        let Some(Stage::Making { at_least, .. }) = self.stages.get(&to) else {
            return Err(result.ok().map(|meta| meta.id));
        };
        let at_least = *at_least;
        let useful = |meta: &SnapshotMeta| meta.index >= at_least && meta.index > 0;
        match result {
            Ok(meta) if useful(&meta) => {
                let Some(conf_state) = codec::decode_conf_state(&meta.conf_state) else {
                    self.fail(to);
                    return Err(Some(meta.id));
                };
                let SnapshotMeta { id, index, term, .. } = meta;
                self.stages.insert(to, Stage::Made { id, index, term, conf_state, since: now });
                Ok(())
            }
            other => {
                self.fail(to);
                Err(other.ok().map(|meta| meta.id))
            }
        }
    }

    /// Records that the stream of the given checkpoint made progress.
    pub(crate) fn on_progress(&mut self, to: NodeId, checkpoint: &str) {
        if let Some(Stage::Sending { id, progress_at, .. }) = self.stages.get_mut(&to)
            && id == checkpoint
        {
            *progress_at = self.now;
        }
    }

    /// Records that a checkpoint's stream has ended. Returns true if the result must be reported to raft-rs, or false
    /// if the stream was already abandoned.
    pub(crate) fn sent(&mut self, to: NodeId, sent: &str, ok: bool) -> bool {
        let Some(Stage::Sending { id, index, .. }) = self.stages.get(&to) else { return false };
        if id != sent {
            return false;
        }
        let installing = Stage::Installing { index: *index, since: self.now };
        if ok {
            self.stages.insert(to, installing);
        } else {
            self.fail(to);
        }
        true
    }

    /// Records a failure and schedules a retry, with exponential backoff.
    fn fail(&mut self, to: NodeId) {
        let failures = self.failures.entry(to).or_default();
        let backoff = self.timeouts.retry.saturating_mul(MAX_BACKOFF_FACTOR.min(1 << (*failures).min(16)));
        *failures += 1;
        self.stages.insert(to, Stage::Failed { until: self.now.saturating_add(backoff) });
    }

    /// Called when a follower reconnects. Shortens its backoff to the initial retry delay, because the cause of the
    /// failure may be gone and the follower may be needed for a majority.
    pub(crate) fn on_reconnect(&mut self, to: NodeId) {
        if let Some(Stage::Failed { until }) = self.stages.get_mut(&to) {
            *until = (*until).min(self.now.saturating_add(self.timeouts.retry));
        }
    }

    /// Records that a follower's log matches the leader's log up to `matched`. The follower's snapshot is complete once
    /// `matched` reaches `committed`.
    pub(crate) fn on_matched(&mut self, to: NodeId, matched: u64, committed: u64) {
        match self.stages.get(&to) {
            Some(Stage::Installing { index, .. }) if matched >= *index => {}
            Some(Stage::Following { matched: before, .. }) if matched > *before => {}
            _ => return,
        }
        self.failures.remove(&to);
        if matched < committed {
            self.stages.insert(to, Stage::Following { matched, progress_at: self.now });
        } else {
            self.stages.remove(&to);
        }
    }

    /// Returns the highest index that may be compacted. Followers with a snapshot in progress still need the entries
    /// above it.
    pub(crate) fn compaction_limit(&self) -> Option<u64> {
        let limit = |stage: &Stage| match stage {
            Stage::Wanted { at_least } | Stage::Making { at_least, .. } => Some(*at_least),
            Stage::Made { index, .. } | Stage::Sending { index, .. } | Stage::Installing { index, .. } => Some(*index),
            Stage::Following { matched, .. } => Some(*matched),
            Stage::Failed { .. } => None,
        };
        self.stages.values().filter_map(limit).min()
    }

    /// Abandons the snapshots that have timed out.
    pub(crate) fn expire(&mut self) -> Overdue {
        let (now, SnapshotTimeouts { stall, stage: stage_timeout, .. }) = (self.now, self.timeouts);
        let timed_out = |since: u64| now.saturating_sub(since) >= stage_timeout;
        let mut overdue = Overdue::default();
        let mut failed = Vec::new();
        for (to, stage) in &mut self.stages {
            match stage {
                Stage::Sending { id, progress_at, .. } if now.saturating_sub(*progress_at) >= stall => {
                    overdue.lost.push(*to);
                    overdue.unused.push(std::mem::take(id));
                }
                Stage::Installing { since, .. } if timed_out(*since) => overdue.lost.push(*to),
                Stage::Made { id, since, .. } if timed_out(*since) => overdue.unused.push(std::mem::take(id)),
                Stage::Making { since, .. } if timed_out(*since) => {}
                _ => continue,
            }
            failed.push(*to);
        }
        for to in failed {
            self.fail(to);
        }
        self.stages.retain(|_, stage| match stage {
            Stage::Failed { until } => *until > now,
            Stage::Following { progress_at, .. } => now.saturating_sub(*progress_at) < stall,
            _ => true,
        });
        overdue
    }

    /// Abandons all snapshots when this node stops leading. Returns the checkpoints to discard, including those being
    /// sent.
    pub(crate) fn clear(&mut self) -> Vec<String> {
        self.failures.clear();
        let unused =
            |stage| if let Stage::Made { id, .. } | Stage::Sending { id, .. } = stage { Some(id) } else { None };
        std::mem::take(&mut self.stages).into_values().filter_map(unused).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn meta(index: u64) -> SnapshotMeta {
        SnapshotMeta {
            id: format!("s{index}"),
            index,
            term: 1,
            conf_state: codec::encode_conf_state(&ConfState::default()),
        }
    }

    fn making() -> Snapshots {
        let mut snapshots = Snapshots::default();
        snapshots.configure(SnapshotTimeouts { stall: 50, stage: 100, retry: 10 });
        assert_eq!(snapshots.request(3, 5), None);
        assert_eq!(snapshots.take_wanted(), vec![(3, 5)]);
        assert_eq!(snapshots.take_wanted(), vec![]);
        snapshots
    }

    #[test]
    fn snapshot_is_created_sent_and_installed() {
        let mut snapshots = making();
        assert_eq!(snapshots.compaction_limit(), Some(5));
        assert_eq!(snapshots.on_created(3, Ok(meta(9))), Ok(()));
        assert_eq!(snapshots.request(3, 5).unwrap().1, 9);
        assert_eq!(snapshots.compaction_limit(), Some(9));
        assert!(snapshots.sent(3, "s9", true));
        snapshots.on_matched(3, 8, 9);
        assert_eq!(snapshots.compaction_limit(), Some(9));
        snapshots.on_matched(3, 9, 9);
        assert_eq!(snapshots.compaction_limit(), None);
    }

    /// After sending a snapshot, the leader keeps the later log entries until the follower either catches up or stops
    /// making progress.
    #[test]
    fn log_is_kept_until_follower_catches_up() {
        let mut snapshots = sending();
        assert!(snapshots.sent(3, "s9", true));
        for (now, matched) in [(40, 9), (80, 300), (120, 400)] {
            snapshots.set_now(now);
            snapshots.on_matched(3, matched, 500);
            assert_eq!((snapshots.expire(), snapshots.compaction_limit()), (Overdue::default(), Some(matched)));
        }
        let mut stalled = sending();
        assert!(stalled.sent(3, "s9", true));
        stalled.on_matched(3, 9, 500);
        stalled.set_now(50);
        assert_eq!((stalled.expire(), stalled.compaction_limit()), (Overdue::default(), None));
        snapshots.on_matched(3, 500, 500);
        assert_eq!(snapshots.compaction_limit(), None);
    }

    #[test]
    fn failed_snapshot_is_retried_after_delay() {
        let mut snapshots = making();
        assert_eq!(snapshots.on_created(3, Err("no space".into())), Err(None));
        assert_eq!(snapshots.request(3, 5), None);
        assert_eq!(snapshots.take_wanted(), vec![]);
        snapshots.set_now(10);
        assert_eq!(snapshots.request(3, 5), None);
        assert_eq!(snapshots.take_wanted(), vec![(3, 5)]);
    }

    #[test]
    fn backoff_doubles_on_failure_and_is_reset_on_success() {
        let mut snapshots = Snapshots::default();
        snapshots.configure(SnapshotTimeouts { stall: 50, stage: 100, retry: 10 });
        let mut now = 0;
        let mut measure_backoff = |snapshots: &mut Snapshots, ok: bool| {
            assert_eq!(snapshots.request(3, 5), None);
            assert_eq!(snapshots.take_wanted(), vec![(3, 5)]);
            snapshots.on_created(3, Ok(meta(9))).unwrap();
            snapshots.request(3, 5).unwrap();
            assert!(snapshots.sent(3, "s9", ok));
            let failed_at = now;
            while snapshots.expire() == Overdue::default() && !ok && snapshots.stages.contains_key(&3) {
                now += 1;
                snapshots.set_now(now);
            }
            now - failed_at
        };
        let backoffs: Vec<u64> = (0..7).map(|_| measure_backoff(&mut snapshots, false)).collect();
        assert_eq!(backoffs, [10, 20, 40, 80, 160, 160, 160]);
        measure_backoff(&mut snapshots, true);
        snapshots.on_matched(3, 9, 9);
        assert_eq!(measure_backoff(&mut snapshots, false), 10);
    }

    #[test]
    fn backoff_is_shortened_when_follower_reconnects() {
        let mut snapshots = making();
        snapshots.failures.insert(3, 4);
        assert_eq!(snapshots.on_created(3, Err("no space".into())), Err(None));
        assert_eq!(snapshots.stages[&3], Stage::Failed { until: 160 });
        snapshots.set_now(20);
        snapshots.on_reconnect(3);
        assert_eq!(snapshots.stages[&3], Stage::Failed { until: 30 });
        snapshots.set_now(25);
        snapshots.on_reconnect(3);
        assert_eq!(
            snapshots.stages[&3],
            Stage::Failed { until: 30 },
            "one that comes again and again puts nothing off"
        );
        snapshots.on_reconnect(4);
        assert_eq!(snapshots.stages.len(), 1);
    }

    #[test]
    fn outdated_checkpoint_is_recreated_immediately() {
        let mut snapshots = making();
        // While the follower is offline, the log is compacted past the checkpoint.
        snapshots.on_created(3, Ok(meta(9))).unwrap();
        assert_eq!(snapshots.request(3, 10), None);
        assert_eq!((snapshots.take_superseded(), snapshots.take_wanted()), (vec!["s9".to_owned()], vec![(3, 10)]));
        snapshots.on_created(3, Ok(meta(12))).unwrap();
        assert_eq!(snapshots.request(3, 10).unwrap().1, 12);
    }

    /// Covers trap 16 in `tests/README.md`.
    #[test]
    fn every_snapshot_stage_times_out() {
        let mut snapshots = making();
        snapshots.set_now(100);
        assert_eq!(snapshots.expire(), Overdue::default());
        assert_eq!(snapshots.on_created(3, Ok(meta(9))), Err(Some("s9".into())), "too late to be of use");

        let mut snapshots = making();
        snapshots.on_created(3, Ok(meta(9))).unwrap();
        snapshots.set_now(100);
        assert_eq!(snapshots.expire().unused, vec!["s9"]);

        let mut snapshots = sending();
        assert!(snapshots.sent(3, "s9", true));
        snapshots.set_now(100);
        assert_eq!(snapshots.expire(), Overdue { lost: vec![3], unused: vec![] });
    }

    fn sending() -> Snapshots {
        let mut snapshots = making();
        snapshots.on_created(3, Ok(meta(9))).unwrap();
        snapshots.request(3, 5).unwrap();
        snapshots
    }

    /// Covers trap 16 in `tests/README.md`.
    #[test]
    fn stream_times_out_only_when_stalled() {
        let mut snapshots = sending();
        for now in (40..=400).step_by(40) {
            snapshots.set_now(now);
            assert_eq!(snapshots.expire(), Overdue::default(), "it moves, however long it takes");
            snapshots.on_progress(3, "s9");
        }
        snapshots.set_now(440);
        snapshots.on_progress(3, "another");
        snapshots.set_now(450);
        assert_eq!(snapshots.expire(), Overdue { lost: vec![3], unused: vec!["s9".into()] });
        assert!(!snapshots.sent(3, "s9", true), "nobody waits for it any more");
    }

    #[test]
    fn ignores_result_of_abandoned_stream() {
        let mut snapshots = sending();
        assert_eq!(snapshots.request(3, 7), None, "raft has begun again");
        assert_eq!(snapshots.take_superseded(), vec!["s9"]);
        assert_eq!(snapshots.take_wanted(), vec![(3, 7)]);
        snapshots.on_created(3, Ok(meta(12))).unwrap();
        snapshots.request(3, 7).unwrap();
        assert!(!snapshots.sent(3, "s9", false));
        assert!(snapshots.sent(3, "s12", true));
    }

    #[test]
    fn checkpoint_being_sent_is_discarded_when_leadership_is_lost() {
        assert_eq!(sending().clear(), vec!["s9"]);
    }

    #[test]
    fn rejects_checkpoint_below_requested_index() {
        let mut snapshots = making();
        assert_eq!(snapshots.on_created(3, Ok(meta(4))), Err(Some("s4".into())));
    }
}
