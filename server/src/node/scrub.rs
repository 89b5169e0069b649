//! The disk scrubber. It periodically reads all of this node's data at a throttled rate, so that corruption is found
//! while other nodes still have good copies.

use std::fs;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use lectern_proto::v1::ScrubStatus;
use lectern_raft::decode_conf_state;

use super::Shared;
use crate::store::{DataDir, LOG_COLUMNS, LogDb, STATE_COLUMNS, ScrubCopy, ScrubProblem, logs, scrub_log};
use crate::throttle::Throttle;
use crate::{fatal, wall_clock};

/// The number of bytes to read at a time.
const PIECE_BYTES: usize = 256 << 10;
/// The scrub takes a new database copy after reading this many bytes, because an old copy keeps obsolete files on disk.
const COPY_BYTES: usize = 1 << 30;
/// The name prefix of a database copy. Copies left behind by a crash are deleted along with the checkpoints.
const COPY_DIR_NAME: &str = "scrub";
/// How often to check whether a scrub is due or the node is stopping.
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// The delay before retrying a scrub that couldn't finish.
const RETRY_MS: i64 = 10 * 60 * 1_000;

pub(super) struct Scrubber {
    pub(super) shared: Arc<Shared>,
    pub(super) data: Arc<DataDir>,
    pub(super) log: LogDb,
    /// The time from the end of one scrub to the start of the next. 0 disables periodic scrubs.
    pub(super) interval_ms: i64,
    pub(super) throttle: Throttle,
}

/// The scrub was interrupted because the node is stopping.
struct Stopped;

impl Scrubber {
    /// Runs until the node stops.
    pub(super) fn run(self) {
        let mut status = ScrubStatus { finished_at_ms: self.last_finished(), ..ScrubStatus::default() };
        let mut not_before_ms = status.finished_at_ms.map_or(0, |finished| finished.saturating_add(self.interval_ms));
        let mut damage_checked_at_ms = 0;
        if let Ok(damage) = fs::read_to_string(self.data.damage_marker()) {
            self.report_damage(damage);
        }
        while !self.shared.is_stopped() {
            self.shared.board.stats().set_scrub_status(status);
            // If the clock was set back, don't delay the scrub by more than one interval.
            let now_ms = wall_clock::system_ms();
            let is_due = |interval_ms: i64, at_ms: i64| {
                interval_ms > 0 && !(now_ms + 1..=now_ms.saturating_add(interval_ms)).contains(&at_ms)
            };
            let damaged_reads = self.shared.state.current().damaged_reads();
            let is_suspect = damaged_reads > 0 && is_due(RETRY_MS, damage_checked_at_ms + RETRY_MS);
            if !is_suspect && !is_due(self.interval_ms, not_before_ms) {
                std::thread::sleep(POLL_INTERVAL);
                continue;
            }
            if is_suspect {
                tracing::error!(damaged_reads, "this node read damaged data, so it checks its whole disk now");
                damage_checked_at_ms = now_ms;
            }
            let bytes_total = self.log.size_bytes() + self.shared.state.current().size_bytes();
            let running = ScrubStatus { running: true, bytes_done: 0, bytes_total, ..status };
            match self.scrub_all(running) {
                Ok(Ok(())) => {
                    let finished_at_ms = wall_clock::system_ms();
                    status.finished_at_ms = Some(finished_at_ms);
                    not_before_ms = finished_at_ms.saturating_add(self.interval_ms);
                    self.save_finish_time(finished_at_ms);
                    self.shared.state.current().note_clean_scrub(damaged_reads);
                    self.forget_damage();
                }
                Ok(Err(Stopped)) => return,
                Err(ref problem @ ScrubProblem::Damaged(ref damage)) => {
                    self.handle_damage(&damage.path, &problem.to_string());
                    damage_checked_at_ms = wall_clock::system_ms();
                    not_before_ms = damage_checked_at_ms.saturating_add(self.interval_ms);
                }
                Err(problem) => {
                    tracing::warn!(%problem, "cannot check this node's disk; will try again later");
                    not_before_ms = now_ms.saturating_add(RETRY_MS.min(self.interval_ms));
                }
            }
        }
    }

    /// Records damage on the disk, and stops the node so that it can be replaced. The only voter can't be replaced, so
    /// it continues if the damage is confined to uploaded files.
    fn handle_damage(&self, path: &Path, description: &str) {
        if let Err(problem) = self.data.write_file(&self.data.damage_marker(), description.as_bytes()) {
            tracing::error!(%problem, "cannot note the damage for the next start");
        }
        // Uploaded files are checked last, so everything else is intact.
        let holds_uploads = !path.starts_with(self.data.log()) && path.extension().is_some_and(|it| it == "blob");
        if !holds_uploads || !self.is_only_voter() {
            fatal::stop_for_good(&format!("{description}. {}", self.advice()));
        }
        tracing::error!("{description}. This node continues, and refuses only the affected files. {}", self.advice());
        self.report_damage(description.to_owned());
    }

    /// Shows damage in the status, and has the disk checked again until the damage is gone.
    fn report_damage(&self, description: String) {
        self.shared.board.stats().set_damage(description);
        self.shared.state.current().note_damage();
    }

    fn forget_damage(&self) {
        self.shared.board.stats().set_damage(String::new());
        // If the marker stays, the next start checks the disk again.
        let _ignored = fs::remove_file(self.data.damage_marker());
    }

    fn is_only_voter(&self) -> bool {
        let conf_state = self.shared.state.current().meta().ok().and_then(|meta| decode_conf_state(&meta.conf_state));
        conf_state.is_some_and(|conf_state| conf_state.voters == [self.shared.board.node()])
    }

    /// Returns recovery advice for the operator. In a single-node cluster, the damaged data is the only copy.
    fn advice(&self) -> String {
        let data = self.data.root().display();
        if self.shared.board.others().is_empty() || self.is_only_voter() {
            return format!(
                "No other node has a copy: keep the data directory {data}, check this disk, and restore the newest \
                 backup (`lectern-server restore --help`)"
            );
        }
        format!(
            "The other nodes have good copies: check this disk, remove the data directory {data}, and let this node \
             join again under a new number"
        )
    }

    fn scrub_all(&self, mut status: ScrubStatus) -> Result<Result<(), Stopped>, ScrubProblem> {
        let state_dir = self.shared.state.current().path().to_path_buf();
        for dir in [self.data.log(), state_dir] {
            for log in logs(&dir)? {
                scrub_log(&log, |bytes| self.record_progress(&mut status, bytes))?;
                if self.shared.is_stopped() {
                    return Ok(Err(Stopped));
                }
            }
        }
        // Each copy has a unique name, so that a purge can wait until a specific copy is deleted.
        let at = || self.data.snapshot(&format!("{COPY_DIR_NAME}-{}", ulid::Ulid::generate()));
        let log = || self.log.scrub_copy(&at());
        // Look up the current state database each time a copy is made. Holding on to it would keep it open after a
        // snapshot has replaced it.
        let state = || self.shared.state.current().scrub_copy(&at());
        if self.scrub_tables(&mut status, &LOG_COLUMNS, log)?.is_err()
            || self.scrub_tables(&mut status, &STATE_COLUMNS, state)?.is_err()
        {
            return Ok(Err(Stopped));
        }
        tracing::info!(bytes = status.bytes_done, "a check of the whole disk found no damage");
        Ok(Ok(()))
    }

    fn scrub_tables(
        &self,
        status: &mut ScrubStatus,
        columns: &[&str],
        copy: impl Fn() -> Result<ScrubCopy, ScrubProblem>,
    ) -> Result<Result<(), Stopped>, ScrubProblem> {
        let (mut current, mut read) = (copy()?, 0);
        current.check_filters()?;
        for column in columns {
            let mut after: Option<Vec<u8>> = None;
            loop {
                let piece = current.read(column, after.as_deref(), PIECE_BYTES)?;
                self.record_progress(status, piece.bytes);
                if self.shared.is_stopped() {
                    return Ok(Err(Stopped));
                }
                after = piece.last_key;
                if after.is_none() {
                    break;
                }
                read += piece.bytes;
                if read >= COPY_BYTES {
                    // Drop the old copy first, so that only one copy is open at a time.
                    drop(current);
                    (current, read) = (copy()?, 0);
                }
            }
        }
        Ok(Ok(()))
    }

    fn record_progress(&self, status: &mut ScrubStatus, bytes: usize) {
        self.throttle.acquire(bytes);
        status.bytes_done += bytes as u64;
        // The scrub also reads data that was written after it began, so it can exceed the original total.
        status.bytes_total = status.bytes_total.max(status.bytes_done);
        metrics::counter!("lectern_scrub_bytes_total").increment(bytes as u64);
        self.shared.board.stats().set_scrub_status(*status);
    }

    fn last_finished(&self) -> Option<i64> {
        let finished = fs::read_to_string(self.data.last_scrub()).ok()?.trim().parse().ok();
        finished.inspect(|finished| set_finished_gauge(*finished))
    }

    fn save_finish_time(&self, finished_at_ms: i64) {
        set_finished_gauge(finished_at_ms);
        let path = self.data.last_scrub();
        if let Err(problem) = self.data.write_file(Path::new(&path), format!("{finished_at_ms}\n").as_bytes()) {
            tracing::warn!(%problem, "cannot note that the disk check finished; the next one will come early");
        }
    }
}

#[allow(clippy::cast_precision_loss)] // An approximate time is fine for a gauge.
fn set_finished_gauge(at_ms: i64) {
    metrics::gauge!("lectern_scrub_finished_seconds").set(at_ms as f64 / 1_000.0);
}
