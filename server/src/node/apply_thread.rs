//! The apply thread, which applies committed entries to the state, replies to proposals and publishes events.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::{Receiver, Sender};
use std::time::{Duration, Instant};

use bytes::Bytes;
use lectern_lms::{Event, Overlay, lookup, migrations};
use lectern_proto::internal::v1::{ClusterEntry, ClusterRecord, Outcome};
use lectern_raft::{Committed, CommittedKind, Failpoint, Input, RequestId, decode_conf_state, encode_conf_state};
use prost::Message as _;

use super::members::{EntryContext, Members};
use super::snapshots::SnapshotWork;
use super::{CLUSTER_ENTRY_VERSION, Shared};
use crate::peer::Hub;
use crate::store::{AppliedMeta, Caches, DataDir, StateDb, StateWrite};
use crate::{fatal, faults};

/// A batch is written once its commands reach this total size.
const BATCH_BYTES: usize = 4 << 20;
/// A batch is also written once it has taken this long. Small commands can be slow, and until the write no caller gets
/// an answer and the applied index stands still.
const BATCH_TIME: Duration = Duration::from_millis(100);
/// The number of entries between comparisons of the replicas' hash chains.
const COMPARE_EVERY: u64 = 1_000;

/// A message to the apply thread. Messages are processed in order.
pub(super) enum ApplyWork {
    Entries(Vec<Committed>),
    Install(InstallRequest),
}

/// A request to switch to a staged snapshot. The apply thread coordinates the switch with the log writer.
pub(super) struct InstallRequest {
    pub(super) id: String,
    pub(super) index: u64,
    /// Signals that all earlier entries are applied and the staged state is open.
    pub(super) opened: Sender<()>,
    /// Receives a signal once the switch is durable.
    pub(super) is_switched: Receiver<()>,
}

pub(super) struct Applier {
    pub(super) shared: Arc<Shared>,
    pub(super) hub: Arc<Hub>,
    pub(super) data: Arc<DataDir>,
    pub(super) caches: Caches,
    pub(super) snapshots: Sender<SnapshotWork>,
    pub(super) meta: AppliedMeta,
    pub(super) members: Members,
}

/// The notifications to send once a batch is written.
#[derive(Default)]
struct BatchEffects {
    outcomes: Vec<(RequestId, Outcome)>,
    events: Vec<Event>,
    hashes: Vec<(u64, [u8; 32])>,
    now_ms: Option<i64>,
    /// The term of the last command in the batch.
    term: u64,
    members_changed: bool,
    /// Whether the batch settled a conversion.
    has_settled: bool,
    /// Whether the batch ended early, before a command that panicked.
    has_panicked: bool,
}

impl Applier {
    /// Processes messages until the raft thread and the log writer have dropped their senders.
    pub(super) fn run(mut self, incoming: &Receiver<ApplyWork>) {
        let mut waiting: Option<ApplyWork> = None;
        loop {
            let Some(work) = waiting.take().or_else(|| incoming.recv().ok()) else { return };
            match work {
                ApplyWork::Install(request) => self.install(request),
                ApplyWork::Entries(mut entries) => {
                    let mut bytes: usize = entries.iter().map(command_bytes).sum();
                    while bytes < BATCH_BYTES
                        && let Ok(next) = incoming.try_recv()
                    {
                        match next {
                            ApplyWork::Entries(more) => {
                                bytes += more.iter().map(command_bytes).sum::<usize>();
                                entries.extend(more);
                            }
                            install @ ApplyWork::Install(_) => {
                                waiting = Some(install);
                                break;
                            }
                        }
                    }
                    self.apply(entries);
                }
            }
        }
    }

    /// Applies entries in as few batches as the limits on size and time allow.
    fn apply(&mut self, entries: Vec<Committed>) {
        let mut entries = VecDeque::from(entries);
        while !entries.is_empty() {
            let began = Instant::now();
            self.apply_batch(next_batch(&mut entries, || began.elapsed()));
        }
    }

    fn apply_batch(&mut self, entries: impl Iterator<Item = Committed>) {
        faults::point(Failpoint::BeforeApply);
        let state = self.shared.state.current();
        let newest = state.newest();
        let mut overlay = Overlay::new(&newest);
        let mut effects = BatchEffects::default();
        let (mut count, mut commands) = (0_usize, 0_u64);
        for entry in entries {
            count += 1;
            commands += u64::from(matches!(entry.kind, CommittedKind::Command(_)));
            let before = (self.meta.index, self.meta.term);
            self.apply_entry(entry, &mut overlay, &mut effects);
            if effects.has_panicked {
                overlay.discard();
                (self.meta.index, self.meta.term) = before;
                break;
            }
        }
        metrics::histogram!("lectern_apply_batch_entries").record(usize_as_f64(count));
        metrics::counter!("lectern_applied_entries_total").increment(count as u64);

        let feature_level = cluster(&overlay).feature_level;
        let members = effects.members_changed.then(|| self.members.encode());
        let write = StateWrite { changes: overlay.into_changes(), meta: self.meta.clone(), members };
        if let Err(problem) = state.write(&write) {
            fatal::stop(&problem.to_string());
        }
        if effects.has_panicked {
            stop_before_entry(&state, self.meta.index + 1);
        }
        faults::point(Failpoint::StateWritten);
        if effects.has_settled {
            finish_upgrade(&state);
        }
        self.shared.board.stats().record_applied(commands);
        self.publish(effects, feature_level);
        // Save the applied index after replying. The saved index is only used to detect a truncated log, so callers
        // need not wait for this write.
        if let Err(problem) = state.save_highest_applied() {
            fatal::stop(&problem.to_string());
        }
    }

    fn apply_entry(&mut self, entry: Committed, overlay: &mut Overlay<'_>, effects: &mut BatchEffects) {
        let Committed { index, term, kind, proposal } = entry;
        assert_eq!(index, self.meta.index + 1, "entries must be applied once, in order");
        self.meta.index = index;
        self.meta.term = term;
        match kind {
            CommittedKind::Empty => {}
            CommittedKind::Settled => {
                self.meta.origin.is_tentative = false;
                effects.has_settled = true;
            }
            CommittedKind::Configuration(conf_state) => {
                let before = decode_conf_state(&self.meta.conf_state).unwrap_or_default();
                let now_ms = cluster(overlay).now_ms;
                self.members.apply_conf_change(EntryContext { index, now_ms }, &before, &conf_state);
                self.meta.conf_state = encode_conf_state(&conf_state);
                metrics::counter!("lectern_membership_changes_total").increment(1);
                self.shared.board.stats().configuration_changed();
                self.hash_members(effects);
            }
            CommittedKind::Command(command) => {
                if let Some(entry) = cluster_entry(index, &command) {
                    let now_ms = cluster(overlay).now_ms.max(entry.stamped_at_ms);
                    let outcome = self.members.apply(EntryContext { index, now_ms }, entry.change.unwrap_or_default());
                    effects.outcomes.extend(proposal.map(|id| (id, outcome)));
                    self.hash_members(effects);
                } else {
                    self.apply_command(index, term, command.into(), proposal, overlay, effects);
                }
                effects.term = term;
            }
        }
        // Another node's tentative state may come from another conversion, and then has another hash.
        if index % COMPARE_EVERY == 0 && !self.meta.origin.is_tentative {
            effects.hashes.push((index, faults::reported_hash(self.meta.chain)));
        }
    }

    fn apply_command(
        &mut self,
        index: u64,
        term: u64,
        command: Bytes,
        proposal: Option<RequestId>,
        overlay: &mut Overlay<'_>,
        effects: &mut BatchEffects,
    ) {
        let applied = fatal::contain(|| {
            faults::panic_at(&command);
            if self.meta.origin.is_tentative {
                migrations::replay(index, term, &command, overlay)
            } else {
                lectern_lms::apply_buffer(index, term, command, overlay)
            }
        });
        let Some(applied) = applied else {
            effects.has_panicked = true;
            return;
        };
        match applied {
            Ok(applied) => {
                self.meta.chain = extend_chain(&self.meta.chain, index, &applied.changes_digest);
                effects.now_ms = Some(applied.now_ms);
                effects.events.extend(applied.events);
                effects.outcomes.extend(proposal.map(|id| (id, applied.outcome)));
            }
            Err(problem) => fatal::stop(&problem.to_string()),
        }
    }

    /// Adds the membership to the hash chain, since the replicas must also agree on the membership.
    fn hash_members(&mut self, effects: &mut BatchEffects) {
        let digest = blake3::hash(&self.members.encode());
        self.meta.chain = extend_chain(&self.meta.chain, self.meta.index, digest.as_bytes());
        effects.members_changed = true;
    }

    /// Publishes a membership change to watchers, the peer hub and the replica. The replica must receive the new roster
    /// before being told that the change has been applied.
    fn publish_members(&self) {
        let shared = &self.shared;
        shared.members.send_replace(Arc::new(self.members.clone()));
        self.hub.update_members(&self.members);
        shared.inbox.push(Input::Roster(self.members.roster().clone()));
    }

    /// Sends a batch's replies, events and hashes after the batch has been written.
    fn publish(&self, effects: BatchEffects, feature_level: u32) {
        let shared = &self.shared;
        if let Some(now_ms) = effects.now_ms {
            shared.set_applied_time(now_ms);
        }
        let state_ms = shared.applied_now_ms.load(Ordering::Acquire);
        shared.leader_contact.command_applied(effects.term, state_ms);
        shared.board.set_applied(self.meta.index, feature_level);
        if effects.members_changed {
            self.publish_members();
        }
        // Only wake the raft thread if a read is waiting. Nothing else needs the applied index urgently.
        shared.inbox.push_lazy(Input::Applied { index: self.meta.index }, || shared.reads.len() > 0);
        for (id, outcome) in effects.outcomes {
            shared.proposals.resolve(id, Ok(outcome));
        }
        shared.events.publish(effects.events, self.meta.index);
        for (index, hash) in effects.hashes {
            shared.inbox.push(Input::StateHash { node: shared.board.node(), index, hash });
            self.hub.broadcast_state_hash(index, hash);
        }
    }

    /// Opens the staged snapshot, waits until the switch is durable, and then replaces the current state.
    fn install(&mut self, request: InstallRequest) {
        let InstallRequest { id, index, opened, is_switched } = request;
        let path = match self.data.promote_staged(&id) {
            Ok(path) => path,
            Err(problem) => fatal::stop(&format!("cannot install the snapshot {id}: {problem}")),
        };
        let (state, meta, members) = match open_state(&path, &self.caches) {
            Ok(opened) => opened,
            Err(problem) => fatal::stop(&problem),
        };
        assert_eq!(meta.index, index, "the staged snapshot's index differs from the announced index");
        let read = lookup::cluster(&state.newest());
        let read = read.and_then(|cluster| Ok((cluster, lookup::predecessors(&state.newest())?)));
        let (cluster, predecessors) = match read {
            Ok(read) => read,
            Err(problem) => fatal::stop(&problem.to_string()),
        };
        if opened.send(()).is_err() || is_switched.recv().is_err() {
            return;
        }
        (self.meta, self.members) = (meta, members);
        let old = self.shared.state.replace(state);
        tracing::info!(id, index, "installed a snapshot");
        metrics::counter!("lectern_snapshots_installed_total").increment(1);
        self.shared.set_applied_time(cluster.now_ms);
        self.shared.board.set_applied(index, cluster.feature_level);
        self.shared.board.set_predecessors(predecessors);
        self.shared.events.resync(index);
        self.shared.inbox.push(Input::SnapshotInstalled { id, origin: self.meta.origin });
        self.publish_members();
        let _ending = self.snapshots.send(SnapshotWork::Retire(old));
    }
}

/// Takes the entries of one batch, at least one, as they are applied. `elapsed` returns the batch's age.
fn next_batch(entries: &mut VecDeque<Committed>, elapsed: impl Fn() -> Duration) -> impl Iterator<Item = Committed> {
    let mut bytes = 0;
    std::iter::from_fn(move || {
        if bytes >= BATCH_BYTES || (bytes > 0 && elapsed() >= BATCH_TIME) {
            return None;
        }

        let entry = entries.pop_front()?;
        bytes += command_bytes(&entry);
        Some(entry)
    })
}

/// Syncs a state that has just been settled, so that a crash doesn't send the node back to waiting.
fn finish_upgrade(state: &StateDb) {
    if let Err(problem) = state.sync() {
        fatal::stop(&problem.to_string());
    }
    tracing::info!("a majority has the converted data, so the upgrade is complete");
    faults::point(Failpoint::Settled);
}

/// Stops the node because an entry panics. The state is synced first, so that a backup has all earlier entries.
fn stop_before_entry(state: &StateDb, index: u64) -> ! {
    if let Err(problem) = state.sync() {
        fatal::stop(&problem.to_string());
    }
    fatal::stop_for_good(&format!(
        "entry {index} cannot be applied because of a bug. All earlier entries are saved. Keep the data directory, and \
         see \"An entry stops every node\" in docs/operating/emergencies.md"
    ))
}

fn open_state(path: &std::path::Path, caches: &Caches) -> Result<(Arc<StateDb>, AppliedMeta, Members), String> {
    let state = StateDb::open(path, caches).map_err(|problem| problem.to_string())?;
    let meta = state.meta().map_err(|problem| problem.to_string())?;
    let members = Members::load(&state, &meta).map_err(|problem| problem.to_string())?;
    Ok((Arc::new(state), meta, members))
}

/// Decodes `entry` as a change to the cluster itself. Returns `None` for ordinary commands.
fn cluster_entry(index: u64, entry: &[u8]) -> Option<ClusterEntry> {
    // If the bytes can't be decoded here, they aren't a valid command either, so the entry will be skipped.
    let entry = ClusterEntry::decode(entry).ok().filter(|entry| entry.change.is_some())?;
    if entry.version != CLUSTER_ENTRY_VERSION {
        fatal::stop(&format!(
            "entry {index} about the cluster has format {}, and this program knows {CLUSTER_ENTRY_VERSION}; run the newer \
             lectern-server",
            entry.version
        ));
    }
    Some(entry)
}

/// Reads the cluster record from the state. Stops the process if the read fails.
fn cluster(overlay: &Overlay<'_>) -> ClusterRecord {
    match lookup::cluster(overlay) {
        Ok(cluster) => cluster,
        Err(problem) => fatal::stop(&problem.to_string()),
    }
}

/// Extends the hash chain by one entry. Every command is hashed separately, because batch boundaries can differ between
/// nodes.
fn extend_chain(chain: &[u8; 32], index: u64, changes: &[u8; 32]) -> [u8; 32] {
    let mut hasher = blake3::Hasher::new();
    hasher.update(chain).update(&index.to_be_bytes()).update(changes);
    *hasher.finalize().as_bytes()
}

fn command_bytes(entry: &Committed) -> usize {
    if let CommittedKind::Command(command) = &entry.kind { command.len() } else { 0 }
}

#[allow(clippy::cast_precision_loss)] // Precision loss is fine for a histogram.
fn usize_as_f64(count: usize) -> f64 {
    count as f64
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    /// Returns the batches of five commands that each have `bytes` bytes and take `cost` to apply.
    fn batches(bytes: usize, cost: Duration) -> Vec<Vec<u64>> {
        let command =
            |index| Committed { index, term: 1, kind: CommittedKind::Command(vec![0; bytes]), proposal: None };
        let mut entries: VecDeque<_> = (1..=5).map(command).collect();
        let mut batches = Vec::new();

        while !entries.is_empty() {
            let elapsed = Cell::new(Duration::ZERO);
            let mut batch = Vec::new();
            for entry in next_batch(&mut entries, || elapsed.get()) {
                elapsed.set(elapsed.get() + cost);
                batch.push(entry.index);
            }
            batches.push(batch);
        }
        batches
    }

    #[test]
    fn batch_ends_at_size_or_time_limit() {
        let pairs = [vec![1, 2], vec![3, 4], vec![5]];

        assert_eq!(batches(100, Duration::ZERO), [vec![1, 2, 3, 4, 5]]);
        assert_eq!(batches(BATCH_BYTES / 2, Duration::ZERO), pairs);
        assert_eq!(batches(100, BATCH_TIME / 2), pairs);
    }
}
