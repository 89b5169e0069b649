//! The Raft log, stored on a [`Disk`]. Handles bootstrap, startup checks, appends and truncation, and caches entries
//! that aren't durable yet.
//!
//! Invariants (the trap numbers refer to `tests/README.md`):
//! - Entries are contiguous from `truncated.0 + 1` to `last`, and their terms never decrease.
//! - A conflicting tail is replaced atomically. One batch deletes it, writes the new entries and updates the last index
//!   (trap 8).
//! - An entry stays in the cache at least until its write is durable (trap 9). Uncached entries are on disk, and no
//!   pending write touches them.

use std::{cell::RefCell, collections::VecDeque};

use raft::eraftpb::{ConfState, Entry, EntryType, HardState};

use crate::{
    Batch, Disk, DiskError, Hello, NodeId, OpenError, Origin, Record,
    codec::sorted,
    conversion::Settlements,
    fetches::Fetches,
    format::{self, entry_key},
    mutation::{Mutation, mutated},
    peers::StoredPeers,
    snapshots::Snapshots,
    term_index::TermIndex,
};

/// A node's identity, written to its disk at bootstrap. It has the same four fields as the node's handshake.
pub type Identity = Hello;

/// The state machine's durable progress. The caller reads it at startup.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Applied {
    /// The index of the last applied entry.
    pub index: u64,
    /// The term of the last applied entry.
    pub term: u64,
    /// The cluster configuration as of the last applied entry.
    pub conf_state: ConfState,
    /// The state's format, and the conversion that it comes from.
    pub origin: Origin,
}

/// The number of bytes to read at a time when scanning the log.
pub(crate) const SCAN_BYTES: u64 = 4 << 20;

/// Creates a new log on `disk` and syncs it.
///
/// All initial voters start from the same snapshot at index 1 and term 1. This snapshot holds only the configuration. A
/// configuration at index 0 would let a joining node elect itself (trap 2 in `tests/README.md`). A joining node passes
/// an empty `voters` list and gets an empty log for the leader to fill.
///
/// Fails if the disk already has a log or `voters` is invalid.
pub fn bootstrap_log<D: Disk>(disk: &D, identity: &Identity, voters: &[NodeId]) -> Result<(), OpenError> {
    let start = u64::from(!voters.is_empty() && !mutated(Mutation::FoundedAtZero));
    bootstrap_at(disk, identity, voters, (start, start))
}

/// Creates the log for the first node of a restored cluster. The log starts as if the restored state were a snapshot,
/// with this node as the only voter.
///
/// `index` and `term` identify the state's last applied entry. Like [`bootstrap_log`], this syncs the disk and fails if
/// a log already exists.
pub fn bootstrap_restored_log<D: Disk>(disk: &D, identity: &Identity, index: u64, term: u64) -> Result<(), OpenError> {
    if index == 0 || term == 0 {
        return Err(OpenError::InvalidBootstrap("the restored state has applied nothing".to_owned()));
    }
    bootstrap_at(disk, identity, &[identity.node], (index, term))
}

/// Creates a log that starts after the entry `(index, term)`.
fn bootstrap_at<D: Disk>(
    disk: &D,
    identity: &Identity,
    voters: &[NodeId],
    (index, term): (u64, u64),
) -> Result<(), OpenError> {
    if let Some(existing) = load_identity(disk)? {
        return Err(OpenError::AlreadyBootstrapped(existing));
    }
    if let Some(error) = OpenError::check_bootstrap(identity.node, voters) {
        return Err(error);
    }
    let mut batch = Batch::default();
    batch.put(format::IDENTITY, format::encode_identity(identity));
    batch.put(format::TRUNCATED, format::encode_numbers(&[index, term]));
    batch.put(format::LAST, format::encode_numbers(&[index]));
    if !voters.is_empty() {
        let conf_state = sorted(ConfState { voters: voters.to_vec(), ..ConfState::default() });
        batch.put(format::BOOTSTRAP, format::encode_conf_state(&conf_state));
        let hard_state = HardState { term, vote: 0, commit: index };
        batch.put(format::HARD_STATE, format::encode_hard_state(&hard_state));
    }
    disk.write(&batch)?;
    disk.sync()?;
    Ok(())
}

/// Returns the identity of the node that owns the log, or `None` if the disk has no log.
pub fn load_identity<D: Disk>(disk: &D) -> Result<Option<Identity>, OpenError> {
    disk.get(format::IDENTITY)?.map(|value| format::decode_identity(&value)).transpose()
}

/// Returns the name of the state directory from the last installed snapshot, or `None` if the original directory is
/// still in use.
pub fn state_directory<D: Disk>(disk: &D) -> Result<Option<String>, OpenError> {
    disk.get(format::STATE)?.map(|value| format::decode_text("state directory", &value)).transpose()
}

/// Reads a required record of `COUNT` numbers. `record` names it in error messages.
pub(crate) fn read_numbers<D: Disk, const COUNT: usize>(
    disk: &D,
    key: &[u8],
    record: &str,
) -> Result<[u64; COUNT], OpenError> {
    let value = disk.get(key)?.ok_or_else(|| OpenError::corrupt(record, "it is missing"))?;
    format::decode_numbers(record, &value)
}

/// Fails if the log ends before the applied index. Such a log has lost its tail (trap 27 in `tests/README.md`).
pub fn require_applied<D: Disk>(disk: &D, applied: u64) -> Result<(), OpenError> {
    let [last] = read_numbers(disk, format::LAST, "last")?;
    if applied > last { Err(OpenError::LostTail { commit: applied, last }) } else { Ok(()) }
}

/// Returns the starting point for a new state machine: the bootstrap snapshot on an initial voter, or an empty state on
/// a joining node.
pub fn bootstrap_state<D: Disk>(disk: &D) -> Result<Applied, OpenError> {
    match disk.get(format::BOOTSTRAP)? {
        Some(value) => {
            let start = u64::from(!mutated(Mutation::FoundedAtZero));
            let conf_state = format::decode_conf_state(&value)?;
            Ok(Applied { index: start, term: start, conf_state, origin: Origin::default() })
        }
        None => Ok(Applied::default()),
    }
}

/// A cached entry, which may not be durable yet. `write` is the number of the disk write that stores it.
struct Cached {
    write: u64,
    entry: Entry,
    bytes: u64,
}

/// The Raft log: entries on disk, plus an in-memory cache of the most recent ones.
pub(crate) struct Log<D> {
    pub(crate) disk: D,
    pub(crate) term_index: TermIndex,
    pub(crate) settlements: Settlements,
    pub(crate) hard_state: HardState,
    /// True if the commit index in `hard_state` hasn't been written to disk yet.
    commit_dirty: bool,
    /// The configuration at startup. Only used by `initial_state`.
    pub(crate) conf_state: ConfState,
    cache: VecDeque<Cached>,
    cached_bytes: u64,
    cache_limit: u64,
    durable: u64,
    /// The time of the current step. An entry's age is measured from when it was added to this log.
    pub(crate) now: u64,
    pub(crate) snapshots: RefCell<Snapshots>,
    pub(crate) fetches: RefCell<Fetches>,
    /// The first disk error, if any. Once this is set, the log's contents can't be trusted (trap 7 in
    /// `tests/README.md`).
    failure: RefCell<Option<String>>,
    /// The result of a completed async fetch, kept while raft-rs retries its read.
    pub(crate) fetched_entries: RefCell<Vec<Entry>>,
}

impl<D: Disk> Log<D> {
    /// Opens the log, reading and validating every entry.
    pub(crate) fn open(
        disk: D,
        identity: &Identity,
        applied: &Applied,
        cache_limit: u64,
        now: u64,
    ) -> Result<Self, OpenError> {
        let on_disk = load_identity(&disk)?.ok_or(OpenError::NotBootstrapped)?;
        if on_disk != *identity {
            return Err(OpenError::IdentityMismatch {
                disk: Box::new(on_disk),
                configured: Box::new(identity.clone()),
            });
        }
        let [index, term] = read_numbers(&disk, format::TRUNCATED, "truncated")?;
        let [last] = read_numbers(&disk, format::LAST, "last")?;
        let mut hard_state = match disk.get(format::HARD_STATE)? {
            Some(value) => format::decode_hard_state(&value)?,
            None => HardState::default(),
        };
        let (term_index, settlements) = index_entries(&disk, index, term, now)?;
        // If the hard state's term is below the last entry's term, the hard state is missing or outdated. Refuse to
        // start, because the node may have forgotten its vote and could vote twice in one term.
        if hard_state.term < term_index.last_term() {
            return Err(OpenError::corrupt(
                "hard state",
                format!("it is gone or older than entry {}", term_index.last()),
            ));
        }
        recover(&term_index, last, &mut hard_state, applied)?;
        Ok(Self {
            disk,
            term_index,
            settlements,
            hard_state,
            commit_dirty: false,
            conf_state: applied.conf_state.clone(),
            cache: VecDeque::new(),
            cached_bytes: 0,
            cache_limit,
            durable: 0,
            now,
            snapshots: RefCell::default(),
            fetches: RefCell::default(),
            failure: RefCell::default(),
            fetched_entries: RefCell::default(),
        })
    }

    /// Returns the index of the first cached entry, or the last index + 1 if the cache is empty.
    pub(crate) fn cached_from(&self) -> u64 {
        self.cache.front().map_or(self.term_index.last() + 1, |cached| cached.entry.index)
    }

    /// Returns a lower bound on the total size of the entries that aren't durable yet.
    pub(crate) fn bytes_ahead_of_disk(&self) -> u64 {
        self.cached_bytes.saturating_sub(self.cache_limit)
    }

    /// Adds entries and hard state to the in-memory log, as part of the disk write numbered `write`.
    ///
    /// Returns the index of the first replaced entry, or `None` if no conflicting tail was truncated. Also returns the
    /// batch that the caller must write.
    pub(crate) fn append(
        &mut self,
        write: u64,
        entries: Vec<Entry>,
        hard_state: Option<&HardState>,
    ) -> (Option<u64>, Batch) {
        let mut batch = Batch::default();
        let mut truncate_from = None;
        if let Some(first) = entries.first().map(|entry| entry.index) {
            assert!(
                first > self.term_index.truncated().0 && first <= self.term_index.last() + 1,
                "appended entries must not leave a gap or overlap compacted entries"
            );
            if first <= self.term_index.last() {
                truncate_from = Some(first);
                if !mutated(Mutation::TailLeftBehind) {
                    batch.delete_range(entry_key(first), format::ENTRIES_END);
                }
                self.truncate_from(first);
            }
            for entry in entries {
                let value = format::encode_entry(&entry);
                let bytes = value.len() as u64;
                index_entry(&mut self.term_index, &entry, bytes, self.now);
                self.settlements.note(&entry);
                batch.put(entry_key(entry.index), value);
                self.cached_bytes += bytes;
                self.cache.push_back(Cached { write, entry, bytes });
            }
            batch.put(format::LAST, format::encode_numbers(&[self.term_index.last()]));
        }
        if let Some(hard_state) = hard_state {
            self.hard_state = *hard_state;
            self.commit_dirty = false;
            batch.put(format::HARD_STATE, format::encode_hard_state(hard_state));
        }
        (truncate_from, batch)
    }

    /// Records a new commit index, but defers writing it until the next append. Losing the index in a crash is safe,
    /// because startup raises the commit index to the applied index.
    pub(crate) fn commit_later(&mut self, hard_state: HardState) {
        self.hard_state = hard_state;
        self.commit_dirty = true;
    }

    /// Returns the hard state if its commit index hasn't been written to disk yet.
    pub(crate) fn unwritten_hard_state(&self) -> Option<HardState> {
        self.commit_dirty.then_some(self.hard_state)
    }

    fn truncate_from(&mut self, index: u64) {
        self.term_index.truncate_from(index);
        self.settlements.truncate_from(index);
        while let Some(cached) = self.cache.pop_back_if(|cached| cached.entry.index >= index) {
            self.cached_bytes -= cached.bytes;
        }
    }

    /// Marks all writes up to and including `write` as durable, and evicts their entries while the cache is over its
    /// limit.
    pub(crate) fn persisted(&mut self, write: u64) {
        self.durable = self.durable.max(write);
        let (durable, limit) = (self.durable, self.cache_limit);
        while self.cached_bytes > limit {
            let Some(cached) = self.cache.pop_front_if(|cached| cached.write <= durable) else { break };
            self.cached_bytes -= cached.bytes;
        }
    }

    /// Discards entries up to and including `through`. Returns the batch that deletes them from disk.
    pub(crate) fn compact(&mut self, through: u64) -> Batch {
        let first = self.term_index.truncated().0 + 1;
        let mut batch = Batch::default();
        for (start, term) in self.term_index.term_starts().take_while(|(start, _)| *start <= through) {
            batch.put(format::term_key(term), format::encode_numbers(&[start]));
        }
        self.term_index.compact(through);
        while let Some(cached) = self.cache.pop_front_if(|cached| cached.entry.index <= through) {
            self.cached_bytes -= cached.bytes;
        }
        let (index, term) = self.term_index.truncated();
        batch.put(format::TRUNCATED, format::encode_numbers(&[index, term]));
        batch.delete_range(entry_key(first), entry_key(through + 1));
        batch
    }

    /// Returns the index at which the next term after `term` began, if this node has compacted such an entry.
    pub(crate) fn compacted_term_start_after(&self, term: u64) -> Result<Option<u64>, OpenError> {
        let records = self.disk.scan(&format::term_key(term + 1), format::TERMS_END, 1)?;
        records.first().map(|(_, value)| format::decode_numbers("term", value).map(|[start]| start)).transpose()
    }

    /// Builds the batch that switches to a staged snapshot. The batch deletes all entries and makes the snapshot the
    /// current state.
    pub(crate) fn snapshot_switch_batch(id: &str, index: u64, term: u64, hard_state: &HardState) -> Batch {
        let mut batch = Batch::default();
        batch.delete_range(entry_key(0), format::ENTRIES_END);
        batch.put(format::TRUNCATED, format::encode_numbers(&[index, term]));
        batch.put(format::LAST, format::encode_numbers(&[index]));
        batch.put(format::HARD_STATE, format::encode_hard_state(hard_state));
        batch.put(format::STATE, format::encode_text(id));
        batch
    }

    /// Resets the log to start after the snapshot. Called once the switch batch is durable.
    pub(crate) fn reset_to_snapshot(&mut self, index: u64, term: u64, hard_state: HardState) {
        self.cache.clear();
        self.cached_bytes = 0;
        self.term_index = TermIndex::new(index, term);
        self.settlements = Settlements::default();
        self.hard_state = hard_state;
        self.commit_dirty = false;
    }

    /// Reads entries in `[low, high)`. Stops after about `max_bytes`, but always reads at least one entry. On a disk
    /// error, returns no entries and saves the error for [`Log::failure`].
    pub(crate) fn read(&self, low: u64, high: u64, max_bytes: u64) -> Vec<Entry> {
        let mut entries = Vec::new();
        let mut bytes = 0;
        let cached_from = self.cached_from();
        if low < cached_from {
            let disk_high = high.min(cached_from);
            match read_disk(&self.disk, low, disk_high, max_bytes) {
                Ok((read, size)) => (entries, bytes) = (read, size),
                Err(error) => {
                    self.fail(error.to_string());
                    return Vec::new();
                }
            }
            if low + (entries.len() as u64) < disk_high {
                return entries;
            }
        }
        let skip = low.max(cached_from) - cached_from;
        for cached in self.cache.iter().skip(usize::try_from(skip).unwrap_or(usize::MAX)) {
            bytes += cached.bytes;
            if cached.entry.index >= high || (bytes > max_bytes && !entries.is_empty()) {
                break;
            }
            entries.push(cached.entry.clone());
        }
        entries
    }

    /// Returns the entries in `[low, high)` that the completed fetch has read. Returns an empty list if the fetch
    /// doesn't include `low`.
    pub(crate) fn fetched(&self, low: u64, high: u64) -> Vec<Entry> {
        let read = self.fetched_entries.borrow();
        let from = read.partition_point(|entry| entry.index < low);
        let wanted = read[from..].iter().take_while(|entry| entry.index < high);
        if read.get(from).is_some_and(|entry| entry.index == low) { wanted.cloned().collect() } else { Vec::new() }
    }

    /// Returns true if entry `low` isn't cached and must be read from disk.
    pub(crate) fn needs_disk(&self, low: u64) -> bool {
        low < self.cached_from()
    }

    /// Records a disk error. Only the first error is kept.
    pub(crate) fn fail(&self, problem: String) {
        self.failure.borrow_mut().get_or_insert(problem);
    }

    /// Returns the first disk error, if any.
    pub(crate) fn failure(&self) -> Option<String> {
        self.failure.borrow().clone()
    }
}

/// Reads entries in `[low, high)` to serve an [`crate::Effect::FetchEntries`]. Can run on any thread, concurrently with
/// the replica.
pub fn read_entries<D: Disk>(disk: &D, low: u64, high: u64) -> Result<Vec<Entry>, OpenError> {
    read_disk(disk, low, high, u64::MAX).map(|(entries, _)| entries)
}

/// Reads entries in `[low, high)` from disk. Stops after about `max_bytes`, but always reads at least one entry. Also
/// returns the number of bytes read.
fn read_disk<D: Disk>(disk: &D, low: u64, high: u64, max_bytes: u64) -> Result<(Vec<Entry>, u64), OpenError> {
    let (mut entries, mut bytes) = (Vec::new(), 0);
    for (key, value) in disk.scan(&entry_key(low), &entry_key(high), max_bytes)? {
        let entry = format::decode_entry(&key, &value)?;
        if entry.index != low + entries.len() as u64 {
            return Err(OpenError::corrupt(format!("entry {}", low + entries.len() as u64), "it is missing"));
        }
        bytes += value.len() as u64;
        if bytes > max_bytes && !entries.is_empty() {
            break;
        }
        entries.push(entry);
    }
    if entries.is_empty() {
        return Err(OpenError::corrupt(format!("entry {low}"), "it is missing"));
    }
    Ok((entries, bytes))
}

/// Scans every entry for the term index and the settlements. Fails if an entry is missing or a term decreases.
fn index_entries<D: Disk>(disk: &D, index: u64, term: u64, now: u64) -> Result<(TermIndex, Settlements), OpenError> {
    let mut term_index = TermIndex::new(index, term);
    let mut settlements = Settlements::default();
    loop {
        let next = term_index.last() + 1;
        let chunk = disk.scan(&entry_key(next), format::ENTRIES_END, SCAN_BYTES)?;
        if chunk.is_empty() {
            return Ok((term_index, settlements));
        }
        for (key, value) in chunk {
            let entry = format::decode_entry(&key, &value)?;
            if entry.index != term_index.last() + 1 {
                return Err(OpenError::corrupt(format!("entry {}", term_index.last() + 1), "it is missing"));
            }
            if entry.term < term_index.last_term() {
                return Err(OpenError::corrupt(
                    format!("entry {}", entry.index),
                    "its term is lower than the one before",
                ));
            }
            index_entry(&mut term_index, &entry, value.len() as u64, now);
            settlements.note(&entry);
        }
    }
}

/// Appends an entry to the term index, marking it if it is a configuration change.
fn index_entry(term_index: &mut TermIndex, entry: &Entry, bytes: u64, now: u64) {
    term_index.push(entry.index, entry.term, bytes, now);
    if entry.get_entry_type() != EntryType::EntryNormal {
        term_index.mark_conf_change();
    }
}

/// Checks that the log, hard state and applied state are consistent. Raises the commit index to the applied index (trap
/// 5 in `tests/README.md`).
fn recover(term_index: &TermIndex, last: u64, hard_state: &mut HardState, applied: &Applied) -> Result<(), OpenError> {
    let known = hard_state.commit.max(last);
    if known > term_index.last() && !mutated(Mutation::LostTailAccepted) {
        return Err(OpenError::LostTail { commit: known, last: term_index.last() });
    }
    if last < term_index.last() {
        return Err(OpenError::corrupt("last", format!("it says {last}, but there is an entry {}", term_index.last())));
    }
    if applied.index < term_index.truncated().0 {
        return Err(OpenError::AppliedBehind { applied: applied.index, truncated: term_index.truncated().0 });
    }
    if applied.index > 0 && term_index.term(applied.index) != Some(applied.term) {
        let first = term_index.truncated().0 + 1;
        return Err(OpenError::AppliedAhead { applied: applied.index, term: applied.term, first, last });
    }
    if !mutated(Mutation::CommitNotRecovered) {
        hard_state.commit = hard_state.commit.max(applied.index);
    }
    Ok(())
}

/// Loads the stored information about the peers of node `me`.
pub(crate) fn load_peers<D: Disk>(disk: &D, me: NodeId) -> Result<StoredPeers, OpenError> {
    let mut peers = StoredPeers::default();
    for (key, value) in scan_all(disk, format::INCARNATIONS)? {
        peers.incarnations.insert(node_id_from_key(&key)?, format::decode_text("incarnation", &value)?);
    }
    for (key, value) in scan_all(disk, format::APPLIED)? {
        let [applied] = format::decode_numbers("applied by a peer", &value)?;
        peers.applied.insert(node_id_from_key(&key)?, applied);
    }
    for (key, _) in scan_all(disk, format::REMOVED)? {
        peers.removed.insert(node_id_from_key(&key)?);
    }
    peers.unmet = bootstrap_state(disk)?.conf_state.voters.into_iter().filter(|voter| *voter != me).collect();
    peers.unmet.retain(|founder| !peers.removed.contains(founder));
    for (key, _) in scan_all(disk, format::MET)? {
        peers.unmet.remove(&node_id_from_key(&key)?);
    }
    Ok(peers)
}

pub(crate) fn node_id_from_key(key: &[u8]) -> Result<NodeId, OpenError> {
    format::number_of(key).ok_or_else(|| OpenError::corrupt("peer", "its key is not a node"))
}

pub(crate) fn scan_all<D: Disk>(disk: &D, (from, to): (&[u8], &[u8])) -> Result<Vec<Record>, DiskError> {
    disk.scan(from, to, u64::MAX)
}

#[cfg(test)]
mod tests {
    use raft::{GetEntriesContext, Storage as _};

    use super::*;
    use crate::SimDisk;

    #[test]
    fn restored_log_starts_after_applied_index() {
        let identity = Hello { cluster_id: "new".into(), epoch: 1, node: 1, incarnation: "i".into() };
        let disk = SimDisk::new();
        assert!(matches!(bootstrap_restored_log(&disk, &identity, 0, 0), Err(OpenError::InvalidBootstrap(_))));
        bootstrap_restored_log(&disk, &identity, 40, 3).unwrap();
        let alone = ConfState { voters: vec![1], ..ConfState::default() };
        let applied = Applied { index: 40, term: 3, conf_state: alone, origin: Origin::default() };
        let log = Log::open(&disk, &identity, &applied, 0, 0).unwrap();
        assert_eq!((log.term_index.truncated(), log.term_index.last(), log.hard_state.commit), ((40, 3), 40, 40));
        assert!(Log::open(&disk, &identity, &Applied { index: 41, ..applied }, 0, 0).is_err());
        require_applied(&disk, 40).unwrap();
        assert!(matches!(require_applied(&disk, 41), Err(OpenError::LostTail { commit: 41, last: 40 })));
        assert!(matches!(bootstrap_restored_log(&disk, &identity, 40, 3), Err(OpenError::AlreadyBootstrapped(_))));
    }

    fn entries(indexes: std::ops::RangeInclusive<u64>, term: u64) -> Vec<Entry> {
        let data = |index: u64| format!("{index}@{term}").into_bytes();
        indexes.map(|index| Entry { index, term, data: data(index), ..Entry::default() }).collect()
    }

    fn identity() -> Identity {
        Hello { cluster_id: "c".into(), epoch: 1, node: 1, incarnation: "i".into() }
    }

    fn log(disk: &SimDisk) -> Log<SimDisk> {
        bootstrap_log(disk, &identity(), &[1, 2, 3]).unwrap();
        Log::open(disk.clone(), &identity(), &bootstrap_state(disk).unwrap(), 0, 0).unwrap()
    }

    fn terms(log: &Log<SimDisk>) -> Vec<u64> {
        log.read(2, log.term_index.last() + 1, u64::MAX).iter().map(|entry| entry.term).collect()
    }

    /// Covers trap 9 in `tests/README.md`.
    #[test]
    fn entries_stay_cached_until_durable() {
        let disk = SimDisk::new();
        let mut log = log(&disk);
        let (_, first) = log.append(1, entries(2..=4, 1), None);
        assert_eq!(terms(&log), [1, 1, 1], "nothing is on the disk yet");
        let (truncated, second) = log.append(2, entries(3..=3, 2), None);
        assert_eq!(truncated, Some(3));
        disk.write(&first).unwrap();
        log.persisted(1);
        assert!(log.needs_disk(2) && !log.needs_disk(3), "entry 3 of the first write was replaced since");
        assert_eq!(terms(&log), [1, 2]);
        disk.write(&second).unwrap();
        log.persisted(2);
        assert_eq!(terms(&log), [1, 2]);
        assert_eq!(log.failure(), None);
    }

    /// Covers trap 8 in `tests/README.md`.
    #[test]
    fn replaced_tail_is_deleted_from_disk() {
        let disk = SimDisk::new();
        let mut log = log(&disk);
        let hard_state = HardState { term: 2, vote: 0, commit: 1 };
        let (_, first) = log.append(1, entries(2..=6, 1), None);
        let (_, second) = log.append(2, entries(3..=4, 2), Some(&hard_state));
        disk.write(&first).unwrap();
        disk.write(&second).unwrap();
        let reopened = Log::open(disk.clone(), &identity(), &bootstrap_state(&disk).unwrap(), 0, 0).unwrap();
        assert_eq!((reopened.term_index.last(), terms(&reopened)), (4, vec![1, 2, 2]));
    }

    #[test]
    fn compaction_deletes_entries_and_read_obeys_size_limit() {
        let disk = SimDisk::new();
        let mut log = log(&disk);
        let (_, batch) = log.append(1, entries(2..=9, 1), None);
        disk.write(&batch).unwrap();
        log.persisted(1);
        disk.write(&log.compact(5)).unwrap();
        assert_eq!(log.term_index.truncated(), (5, 1));
        assert_eq!(log.read(6, 10, 1).len(), 1, "at least one");
        assert_eq!(log.read(6, 10, u64::MAX).len(), 4);
        assert!(disk.get(&entry_key(5)).unwrap().is_none());
    }

    /// raft-rs only omits the size limit when it searches for configuration changes. That search only needs the entry
    /// types.
    #[test]
    fn entry_data_is_omitted_when_reading_without_size_limit() {
        let disk = SimDisk::new();
        let mut log = log(&disk);
        let mut many = entries(2..=5, 1);
        many[1].set_entry_type(EntryType::EntryConfChange);
        log.append(1, many, None);
        log.persisted(1);
        let returned = log.entries(2, 6, None, GetEntriesContext::empty(false)).unwrap();
        let changes = returned.iter().map(|entry| entry.get_entry_type() != EntryType::EntryNormal);
        assert_eq!(changes.collect::<Vec<_>>(), [false, true, false, false]);
        assert!(returned.iter().all(|entry| entry.data.is_empty()), "the disk holds none of them");
        assert_eq!(log.failure(), None);
    }

    #[test]
    fn read_error_is_recorded() {
        let disk = SimDisk::new();
        let mut log = log(&disk);
        let (_, batch) = log.append(1, entries(2..=3, 1), None);
        disk.write(&batch).unwrap();
        log.persisted(1);
        disk.delete_record(&entry_key(2));
        assert!(log.read(2, 4, u64::MAX).is_empty());
        assert!(log.failure().unwrap().contains("entry 2"));
    }

    #[test]
    fn bootstrap_rejects_bad_voters_and_existing_log() {
        let disk = SimDisk::new();
        for voters in [&[2, 3][..], &[1, 1, 2], &[0, 1]] {
            assert!(matches!(bootstrap_log(&disk, &identity(), voters), Err(OpenError::InvalidBootstrap(_))));
        }
        assert_eq!(load_identity(&disk), Ok(None));
        bootstrap_log(&disk, &identity(), &[]).unwrap();
        assert_eq!(bootstrap_state(&disk), Ok(Applied::default()), "a joiner begins with nothing");
        assert!(matches!(bootstrap_log(&disk, &identity(), &[1]), Err(OpenError::AlreadyBootstrapped(_))));
    }
}
