//! Node statistics for the `status` call: write counts, latencies, elections and snapshot transfers.

use std::collections::{BTreeMap, VecDeque};
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use lectern_proto::v1::{LeadershipChange, NodeLoad, NodeStatus, PurgeStatus, ScrubStatus, SnapshotTransfer};

use super::disk_monitor::DiskSpace;
use crate::backup::{JobStatus, LastBackup};
use crate::store::{LogDb, StateDb};
use crate::wall_clock;

/// The number of recent leadership changes to keep.
const MAX_CHANGES: usize = 64;
/// The time window for latency percentiles.
const WINDOW: Duration = Duration::from_secs(10);
/// The maximum number of latency samples in the window.
const MAX_SAMPLES: usize = 4_096;
/// With more samples than this, the latency percentiles are cached for `CACHE_TIME`. Every running client polls the
/// status, and sorting the samples for each poll would be expensive.
const MAX_UNCACHED_SAMPLES: usize = 128;
const CACHE_TIME: Duration = Duration::from_millis(250);

/// This node's statistics. Counters start at zero when the process starts.
#[derive(Default)]
pub(crate) struct Stats {
    writes: AtomicU64,
    configuration_changes: AtomicU64,
    elections: AtomicU64,
    sizes: Mutex<Sizes>,
    load: Mutex<Option<NodeLoad>>,
    last_backup: Mutex<Option<LastBackup>>,
    backup_job: Mutex<JobStatus>,
    disk_space: Mutex<DiskSpace>,
    commits: Mutex<LatencyWindow>,
    log_syncs: Mutex<LatencyWindow>,
    changes: Mutex<VecDeque<LeadershipChange>>,
    transfers: Mutex<BTreeMap<u64, Arc<Transfer>>>,
    next_transfer: AtomicU64,
    scrub: Mutex<ScrubStatus>,
    damage: Mutex<String>,
    has_data_set_aside: Mutex<bool>,
    purge: Mutex<Option<PurgeStatus>>,
}

/// The memory and disk space that a node uses, in bytes.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Sizes {
    /// The size of the log on disk.
    pub(crate) log: u64,
    /// The size of the state on disk.
    pub(crate) state: u64,
    /// Resident memory of this process.
    resident: u64,
}

impl Sizes {
    /// Measures the current sizes. Blocks on the file system.
    pub(crate) fn measure(log: &LogDb, state: &StateDb) -> Self {
        Self { log: log.size_bytes(), state: state.size_bytes(), resident: lectern_base::metrics::resident_bytes() }
    }
}

impl Stats {
    pub(crate) fn record_applied(&self, commands: u64) {
        self.writes.fetch_add(commands, Ordering::Relaxed);
    }

    /// Records the time taken to commit and apply a write that this node accepted.
    pub(crate) fn record_commit(&self, took: Duration) {
        lock(&self.commits).add(Instant::now(), took);
    }

    pub(crate) fn record_log_sync(&self, took: Duration) {
        lock(&self.log_syncs).add(Instant::now(), took);
    }

    pub(crate) fn configuration_changed(&self) {
        self.configuration_changes.fetch_add(1, Ordering::Relaxed);
    }

    /// Returns the number of configuration changes applied since the process started.
    pub(crate) fn configuration_changes(&self) -> u64 {
        self.configuration_changes.load(Ordering::Relaxed)
    }

    /// Counts an election started by this node.
    pub(crate) fn election_began(&self) {
        self.elections.fetch_add(1, Ordering::Relaxed);
    }

    /// Records a change of this node's role, term or leader.
    pub(crate) fn leadership_changed(&self, change: LeadershipChange) {
        let mut changes = lock(&self.changes);
        if changes.len() == MAX_CHANGES {
            changes.pop_front();
        }
        changes.push_back(change);
    }

    pub(crate) fn set_last_backup(&self, backup: Option<LastBackup>) {
        *lock(&self.last_backup) = backup;
    }

    pub(crate) fn set_backup_job(&self, job: JobStatus) {
        *lock(&self.backup_job) = job;
    }

    pub(crate) fn set_sizes(&self, sizes: Sizes) {
        *lock(&self.sizes) = sizes;
    }

    pub(crate) fn set_load(&self, load: NodeLoad) {
        *lock(&self.load) = Some(load);
    }

    pub(crate) fn set_disk_space(&self, space: DiskSpace) {
        *lock(&self.disk_space) = space;
    }

    pub(crate) fn disk_space(&self) -> DiskSpace {
        *lock(&self.disk_space)
    }

    pub(crate) fn set_purge(&self, status: PurgeStatus) {
        *lock(&self.purge) = Some(status);
    }

    pub(crate) fn set_scrub_status(&self, status: ScrubStatus) {
        *lock(&self.scrub) = status;
    }

    /// Registers a snapshot transfer of `full_bytes` to or from a node. The transfer appears in the status until the
    /// returned guard is dropped.
    pub(crate) fn start_transfer(self: &Arc<Self>, node_id: u64, sending: bool, full_bytes: u64) -> TransferGuard {
        let id = self.next_transfer.fetch_add(1, Ordering::Relaxed);
        let transfer = Arc::new(Transfer {
            node_id,
            sending,
            full_bytes,
            since: Instant::now(),
            started_at_ms: wall_clock::system_ms(),
            done: AtomicU64::new(0),
            total: AtomicU64::new(full_bytes),
            resumed: AtomicU32::new(0),
        });
        lock(&self.transfers).insert(id, transfer.clone());
        metrics::gauge!("lectern_snapshots_under_way", "direction" => transfer.direction()).increment(1.0);
        TransferGuard { id, transfer, stats: self.clone() }
    }

    /// Records the damage that a scrub found. An empty string clears it.
    pub(crate) fn set_damage(&self, damage: String) {
        metrics::gauge!("lectern_disk_damaged").set(u8::from(!damage.is_empty()));
        *lock(&self.damage) = damage;
    }

    pub(crate) fn damage(&self) -> String {
        lock(&self.damage).clone()
    }

    pub(crate) fn set_has_data_set_aside(&self, has_data: bool) {
        *lock(&self.has_data_set_aside) = has_data;
    }

    pub(crate) fn is_sending_snapshot(&self) -> bool {
        lock(&self.transfers).values().any(|transfer| transfer.sending)
    }

    /// Returns the recent leadership changes, oldest first.
    pub(crate) fn leadership_changes(&self) -> Vec<LeadershipChange> {
        lock(&self.changes).iter().copied().collect()
    }

    /// Copies all statistics except the leadership changes into `status`.
    pub(crate) fn fill_status(&self, status: &mut NodeStatus) {
        let now = Instant::now();
        let commits = lock(&self.commits).percentiles(now);
        let log_syncs = lock(&self.log_syncs).percentiles(now);
        status.writes_applied_total = self.writes.load(Ordering::Relaxed);
        status.commit_latency_p50_us = commits.map(|(p50, _)| p50);
        status.commit_latency_p99_us = commits.map(|(_, p99)| p99);
        status.log_sync_p50_us = log_syncs.map(|(p50, _)| p50);
        status.log_sync_p99_us = log_syncs.map(|(_, p99)| p99);
        status.elections_total = self.elections.load(Ordering::Relaxed);
        status.load = *lock(&self.load);
        let sizes = *lock(&self.sizes);
        status.log_bytes = sizes.log;
        status.state_bytes = sizes.state;
        status.resident_bytes = sizes.resident;
        let space = self.disk_space();
        status.disk_free_bytes = space.free;
        status.disk_total_bytes = space.total;
        status.disk_reserve_bytes = space.reserve;
        status.damage = self.damage();
        status.scrub = Some(*lock(&self.scrub));
        let backup = *lock(&self.last_backup);
        let job = lock(&self.backup_job).clone();
        status.maintenance = Some(lectern_proto::v1::MaintenanceStatus {
            last_backup_at_ms: backup.map(|backup| backup.at_ms),
            backup_shares_disk: backup.is_some_and(|backup| backup.shares_disk),
            backup_damaged: backup.is_some_and(|backup| backup.is_damaged),
            backup_schedule: backup.and_then(|backup| backup.schedule),
            backup_fork: backup.and_then(|backup| backup.fork),
            backup_failures: job.failures,
            backup_keeps_versions: job.keeps_versions,
            has_data_set_aside: *lock(&self.has_data_set_aside),
            ..Default::default()
        });
        status.purge.clone_from(&lock(&self.purge));
        status.snapshots = lock(&self.transfers).values().map(|transfer| transfer.status()).collect();
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

struct Transfer {
    node_id: u64,
    sending: bool,
    /// The full size of the snapshot. This many bytes are sent if the receiver has none of the data yet.
    full_bytes: u64,
    since: Instant,
    started_at_ms: i64,
    done: AtomicU64,
    /// The current estimate of the bytes that actually need to be sent.
    total: AtomicU64,
    resumed: AtomicU32,
}

impl Transfer {
    fn bytes_saved(&self) -> u64 {
        self.full_bytes.saturating_sub(self.total.load(Ordering::Relaxed))
    }

    fn status(&self) -> SnapshotTransfer {
        let done = self.done.load(Ordering::Relaxed);
        let millis = self.since.elapsed().as_millis().max(1);
        SnapshotTransfer {
            node_id: self.node_id,
            sending: self.sending,
            bytes_done: done,
            bytes_total: self.total.load(Ordering::Relaxed),
            started_at_ms: self.started_at_ms,
            bytes_saved: self.bytes_saved(),
            bytes_per_second: u64::try_from(u128::from(done) * 1_000 / millis).unwrap_or(u64::MAX),
            resumed: self.resumed.load(Ordering::Relaxed),
        }
    }

    fn direction(&self) -> &'static str {
        if self.sending { "sent" } else { "received" }
    }
}

/// Tracks the progress of a snapshot transfer. Dropping this guard removes the transfer from the status.
pub(crate) struct TransferGuard {
    id: u64,
    transfer: Arc<Transfer>,
    stats: Arc<Stats>,
}

impl TransferGuard {
    pub(crate) fn add_bytes(&self, bytes: usize) {
        self.transfer.done.fetch_add(bytes as u64, Ordering::Relaxed);
        metrics::counter!("lectern_snapshot_bytes_total", "direction" => self.transfer.direction())
            .increment(bytes as u64);
    }

    pub(crate) fn bytes_done(&self) -> u64 {
        self.transfer.done.load(Ordering::Relaxed)
    }

    /// Updates the expected total, given the number of bytes left to transfer.
    pub(crate) fn set_remaining(&self, bytes: u64) {
        self.transfer.total.store(self.bytes_done().saturating_add(bytes), Ordering::Relaxed);
    }

    /// Records that the transfer resumed after an interruption.
    pub(crate) fn resumed(&self) {
        self.transfer.resumed.fetch_add(1, Ordering::Relaxed);
        metrics::counter!("lectern_snapshots_resumed_total", "direction" => self.transfer.direction()).increment(1);
    }

    pub(crate) fn finished(&self) {
        metrics::counter!("lectern_snapshot_bytes_saved_total", "direction" => self.transfer.direction())
            .increment(self.transfer.bytes_saved());
    }
}

impl Drop for TransferGuard {
    fn drop(&mut self) {
        lock(&self.stats.transfers).remove(&self.id);
        metrics::gauge!("lectern_snapshots_under_way", "direction" => self.transfer.direction()).decrement(1.0);
    }
}

/// Recent latency samples, in microseconds.
#[derive(Default)]
struct LatencyWindow {
    samples: VecDeque<(Instant, u64)>,
    /// The latest percentiles, and when they were calculated.
    cached: Option<(Instant, (u64, u64))>,
}

impl LatencyWindow {
    fn add(&mut self, now: Instant, took: Duration) {
        if self.samples.len() == MAX_SAMPLES {
            self.samples.pop_front();
        }
        self.samples.push_back((now, u64::try_from(took.as_micros()).unwrap_or(u64::MAX)));
    }

    /// Returns the nearest-rank p50 and p99 of the window ending at `now`, or `None` if it has no samples.
    fn percentiles(&mut self, now: Instant) -> Option<(u64, u64)> {
        while self.samples.front().is_some_and(|(at, _)| now.duration_since(*at) > WINDOW) {
            self.samples.pop_front();
        }
        if let Some((at, percentiles)) = self.cached
            && self.samples.len() > MAX_UNCACHED_SAMPLES
            && now.duration_since(at) < CACHE_TIME
        {
            return Some(percentiles);
        }
        let mut micros: Vec<u64> = self.samples.iter().map(|(_, micros)| *micros).collect();
        micros.sort_unstable();
        let ranked = |percent: usize| micros.get((micros.len() * percent).div_ceil(100).saturating_sub(1)).copied();
        let percentiles = (ranked(50)?, ranked(99)?);
        self.cached = Some((now, percentiles));
        Some(percentiles)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentiles_cover_last_ten_seconds() {
        let mut recent = LatencyWindow::default();
        let start = Instant::now();
        assert_eq!(recent.percentiles(start), None);
        recent.add(start, Duration::from_secs(9));
        for micros in 1..=100 {
            recent.add(start + Duration::from_secs(1), Duration::from_micros(micros));
        }
        assert_eq!(recent.percentiles(start + Duration::from_secs(10)), Some((51, 100)));
        assert_eq!(
            recent.percentiles(start + Duration::from_secs(11)),
            Some((50, 99)),
            "the oldest sample has left the window"
        );
        assert_eq!(recent.percentiles(start + Duration::from_secs(12)), None);
    }

    #[test]
    fn percentiles_of_many_samples_are_cached() {
        let (mut recent, start) = (LatencyWindow::default(), Instant::now());
        (0..200).for_each(|_| recent.add(start, Duration::from_micros(1)));
        assert_eq!(recent.percentiles(start), Some((1, 1)));
        (0..800).for_each(|_| recent.add(start, Duration::from_micros(9)));
        assert_eq!(recent.percentiles(start), Some((1, 1)));
        assert_eq!(recent.percentiles(start + CACHE_TIME), Some((9, 9)));
    }

    #[test]
    fn latency_samples_and_leadership_history_are_bounded() {
        let (mut recent, stats) = (LatencyWindow::default(), Stats::default());
        for term in 0..MAX_SAMPLES as u64 + 10 {
            recent.add(Instant::now(), Duration::from_micros(term));
            stats.leadership_changed(LeadershipChange { term, ..LeadershipChange::default() });
        }
        assert_eq!(recent.samples.len(), MAX_SAMPLES);
        let changes = stats.leadership_changes();
        assert_eq!((changes.len(), changes.last().unwrap().term), (MAX_CHANGES, MAX_SAMPLES as u64 + 9));
    }

    #[test]
    fn active_snapshot_transfer_is_listed_in_status() {
        let stats = Arc::new(Stats::default());
        let listed = || {
            let mut node = NodeStatus::default();
            stats.fill_status(&mut node);
            node.snapshots
        };
        let progress = stats.start_transfer(3, true, 100);
        progress.add_bytes(40);
        let now = listed()[0];
        assert_eq!((now.node_id, now.bytes_done, now.bytes_total, now.bytes_saved), (3, 40, 100, 0));
        progress.set_remaining(10);
        progress.resumed();
        let now = listed()[0];
        assert_eq!((now.bytes_total, now.bytes_saved, now.resumed), (50, 50, 1));
        drop(progress);
        assert_eq!(listed(), []);
    }
}
