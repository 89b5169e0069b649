//! The purge thread. When the replicated state machine requests a purge, this thread removes deleted data from all of
//! this node's files.
//!
//! A purge is recorded as done only after its last step. If the node restarts midway, the purge starts over.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use lectern_lms::disk_purge;
use lectern_proto::v1::PurgeStatus;
use lectern_raft::Input;

use super::Node;
use crate::peer::Hub;
use crate::store::{DataDir, LogDb, Pace, PurgeError, StateDb, wait_until};
use crate::throttle::Throttle;
use crate::wall_clock;

/// The time between two checks for a new purge.
const POLL: Duration = Duration::from_millis(500);
/// The delay before retrying a failed purge. A new purge request ends the delay early.
const RETRY: Duration = Duration::from_mins(10);
/// How long a leader delays a purge so that a connected follower can receive the log entries. If the follower is still
/// behind after this time, it gets a snapshot instead.
const FOLLOWER_TIMEOUT: Duration = Duration::from_secs(30);

pub(super) struct Purger {
    pub(super) node: Node,
    pub(super) hub: Arc<Hub>,
    pub(super) data: Arc<DataDir>,
    pub(super) log: LogDb,
    /// Limits the rate at which chunks are copied.
    pub(super) throttle: Throttle,
}

impl Purger {
    /// Runs until the node stops.
    pub(super) fn run(self) {
        let shared = &self.node.shared;
        let mut done = self.load().unwrap_or_default();
        self.publish(&done, "");
        // The log index of the purge request that last failed, and when to retry it.
        let mut retry: Option<(u64, Instant)> = None;
        while !shared.is_stopped() {
            std::thread::sleep(POLL);
            if self.node.is_upgrading() {
                continue;
            }

            let state = shared.state.current();
            // Ignore read errors here. If the state is unreadable, the apply thread will stop the node.
            let Ok(index) = disk_purge::requested_index(&state.read()) else { continue };
            if index <= done.purged_index || retry.is_some_and(|(failed, at)| failed == index && Instant::now() < at) {
                continue;
            }
            tracing::info!(index, "purging deleted data from the disk");
            match self.purge(&state, &done).and_then(|()| self.save(index)) {
                Ok(status) => {
                    tracing::info!(index, "purged deleted data from the disk");
                    done = status;
                    self.publish(&done, "");
                    self.node.set_purge_notice(String::new());
                }
                Err(PurgeError::Interrupted) => {}
                Err(error) => {
                    tracing::warn!(%error, "could not purge deleted data; will try again");
                    retry = Some((index, Instant::now() + RETRY));
                    self.publish(&done, &format!("failed: {error}"));
                    self.node.set_purge_notice(format!("deleted data is still on this node's disk: {error}"));
                }
            }
        }
    }

    fn purge(&self, state: &Arc<StateDb>, done: &PurgeStatus) -> Result<(), PurgeError> {
        let shared = &self.node.shared;
        let pace = |bytes| {
            self.throttle.acquire(bytes);
            let is_replaced = !Arc::ptr_eq(state, &shared.state.current());
            if shared.is_stopped() || is_replaced { Err(PurgeError::Interrupted) } else { Ok(()) }
        };
        self.publish(done, "rewriting the state");
        state.purge(&pace)?;
        self.publish(done, "truncating the log");
        self.log.purge(&pace, |index| self.truncate_log(index, &pace))?;
        self.publish(done, "rewriting the search index");
        self.purge_search_index(&pace)?;
        self.publish(done, "waiting for a backup, snapshot or disk check");
        self.wait_for_copies(state, &pace)?;
        pace(0)
    }

    /// Asks the replica to drop the log entries up to `index`. A leader first waits for its connected followers to
    /// receive those entries.
    fn truncate_log(&self, index: u64, pace: Pace<'_>) -> Result<(), PurgeError> {
        let deadline = Instant::now() + FOLLOWER_TIMEOUT;
        wait_until(pace, || {
            let is_behind = self.node.status().nodes.iter().any(|node| node.reachable && node.match_index < index);
            Ok(!self.node.leads() || !is_behind || Instant::now() > deadline)
        })?;
        self.node.shared.inbox.push(Input::CompactThrough { index });
        Ok(())
    }

    fn purge_search_index(&self, pace: Pace<'_>) -> Result<(), PurgeError> {
        let finder = &self.node.shared.finder;
        wait_until(pace, || Ok(finder.get().is_some()))?;
        // Even if search is disabled on this node, an old search index may still exist.
        let Some(Some(finder)) = finder.get() else { return Ok(self.data.delete_index()?) };
        let ticket = finder.request_purge();
        wait_until(pace, || Ok(finder.is_purged(ticket)))
    }

    /// Waits until all existing temporary copies of the database (for backups, snapshots or disk checks) are deleted.
    /// They may have hard links to files from before the purge. Copies made later can't have such links.
    fn wait_for_copies(&self, state: &StateDb, pace: Pace<'_>) -> Result<(), PurgeError> {
        // RocksDB writes a checkpoint to NAME.tmp and then renames it to NAME, so watch both paths.
        let names = |path: PathBuf| [path.clone(), path.with_extension("")];
        let copies: Vec<PathBuf> = self.data.temporary_copies()?.into_iter().flat_map(names).collect();
        let received = self.data.staging("");
        wait_until(pace, || {
            self.hub.drop_partial_snapshot()?;
            // A received snapshot moves from the staging directory to the state directory. Check them in that order, so
            // that a snapshot isn't missed if it moves between the checks.
            Ok(!copies.iter().any(|path| path.exists()) && is_empty(&received) && self.data.states()? == [state.path()])
        })
    }

    fn publish(&self, done: &PurgeStatus, step: &str) {
        metrics::gauge!("lectern_purge_pending").set(f64::from(u8::from(!step.is_empty())));
        if done.purged_index > 0 || !step.is_empty() {
            self.node.shared.board.stats().set_purge(PurgeStatus { step: step.into(), ..done.clone() });
        }
    }

    /// Reads the record of the last purge. If the record is missing, the node purges again, which is harmless.
    fn load(&self) -> Option<PurgeStatus> {
        let text = fs::read_to_string(self.data.last_purge()).ok()?;
        let (index, time) = text.trim().split_once(' ')?;
        Some(PurgeStatus { purged_index: index.parse().ok()?, finished_at_ms: time.parse().ok(), step: String::new() })
    }

    fn save(&self, index: u64) -> Result<PurgeStatus, PurgeError> {
        let now_ms = wall_clock::system_ms();
        self.data.write_file(&self.data.last_purge(), format!("{index} {now_ms}\n").as_bytes())?;
        Ok(PurgeStatus { purged_index: index, finished_at_ms: Some(now_ms), step: String::new() })
    }
}

fn is_empty(folder: &Path) -> bool {
    fs::read_dir(folder).is_ok_and(|mut entries| entries.next().is_none())
}
