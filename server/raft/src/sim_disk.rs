//! An in-memory disk that loses unsynced writes in a crash and supports fault injection.

use std::{
    cell::RefCell,
    collections::{BTreeMap, BTreeSet},
    fmt,
    ops::Bound,
    rc::Rc,
};

use crate::{Batch, Disk, DiskError, Op, Record, format, rng::Rng};

type Bytes = Rc<[u8]>;
type Table = BTreeMap<Bytes, Bytes>;

/// A write operation. Its bytes are reference-counted, so that the tables can share them.
#[derive(Clone)]
enum Change {
    Put(Bytes, Bytes),
    DeleteRange(Bytes, Bytes),
}

#[derive(Default)]
struct DiskState {
    durable: Table,
    /// The data visible to readers: `durable` plus all later writes.
    current: Table,
    unsynced: Vec<Vec<Change>>,
    faults: DiskFaults,
}

#[derive(Debug, Default)]
#[allow(clippy::struct_excessive_bools, reason = "each fault is injected independently")]
struct DiskFaults {
    full: bool,
    write_fails: bool,
    sync_fails: bool,
    read_fails: bool,
    /// The keys of records whose checksum no longer matches.
    corrupt: BTreeSet<Bytes>,
    /// The keys of records that have silently disappeared.
    missing: BTreeSet<Bytes>,
    /// The number of writes dropped by failed syncs. Readers still see these writes until the next crash.
    dropped: usize,
}

/// A simulated [`Disk`]. Clones share the same data, so the data survives when a replica crashes.
#[derive(Clone, Default)]
pub struct SimDisk(Rc<RefCell<DiskState>>);

impl fmt::Debug for SimDisk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let state = self.0.borrow();
        write!(f, "SimDisk({} records, {} writes not synced)", state.current.len(), state.unsynced.len())
    }
}

impl SimDisk {
    /// Creates an empty disk.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns an independent disk with this disk's durable data, like a hypervisor's snapshot.
    #[must_use]
    pub fn image(&self) -> Self {
        let durable = self.0.borrow().durable.clone();
        Self(Rc::new(RefCell::new(DiskState { current: durable.clone(), durable, ..DiskState::default() })))
    }

    /// Simulates a power loss, and returns the number of lost writes. A random prefix of the unsynced writes survives.
    /// Each write is atomic.
    pub fn crash(&self, rng: &mut Rng) -> usize {
        let mut state = self.0.borrow_mut();
        let unsynced = std::mem::take(&mut state.unsynced);
        let kept = usize::try_from(rng.below(unsynced.len() as u64 + 1)).expect("the write count fits in usize");
        for batch in &unsynced[..kept] {
            write(&mut state.durable, batch);
        }
        state.current = state.durable.clone();
        unsynced.len() - kept + std::mem::take(&mut state.faults.dropped)
    }

    /// Returns true if the entry at (index, term) would survive a crash now, either in the log or in a snapshot.
    pub fn holds(&self, index: u64, term: u64) -> bool {
        let state = self.0.borrow();
        let entry = state.durable.get(&*format::entry_key(index));
        if entry
            .and_then(|value| format::decode_entry(&format::entry_key(index), value).ok())
            .is_some_and(|entry| entry.term == term)
        {
            return true;
        }
        let truncated = state.durable.get(format::TRUNCATED);
        let truncated = truncated.and_then(|value| format::decode_numbers::<2>("truncated", value).ok());
        truncated.is_some_and(|[truncated, _]| truncated >= index)
    }

    /// Returns the term of each log entry by index, including unsynced entries. The first item is the last compacted
    /// entry.
    pub fn terms(&self) -> BTreeMap<u64, u64> {
        let state = self.0.borrow();
        let truncated = state.current.get(format::TRUNCATED);
        let truncated = truncated.and_then(|value| format::decode_numbers::<2>("truncated", value).ok());
        let entries = state.current.range::<[u8], _>(between(&format::entry_key(0), format::ENTRIES_END));
        let entries = entries.filter_map(|(key, value)| format::decode_entry(key, value).ok());
        let entries = entries.map(|entry| (entry.index, entry.term));
        truncated.map(|[index, term]| (index, term)).into_iter().chain(entries).collect()
    }

    /// Deletes a record behind the replica's back, to simulate an accidental deletion.
    pub fn delete_record(&self, key: &[u8]) {
        let mut state = self.0.borrow_mut();
        state.durable.remove(key);
        state.current.remove(key);
    }

    /// Sets whether the disk is full. All writes to a full disk fail.
    pub fn set_full(&self, full: bool) {
        self.0.borrow_mut().faults.full = full;
    }

    /// Makes the next write fail.
    pub fn fail_write(&self) {
        self.0.borrow_mut().faults.write_fails = true;
    }

    /// Makes the next sync fail. The pending writes will never become durable, because an operating system marks a page
    /// as clean even if writing the page failed.
    pub fn fail_sync(&self) {
        self.0.borrow_mut().faults.sync_fails = true;
    }

    /// Makes the next read of log entries fail.
    pub fn fail_read(&self) {
        self.0.borrow_mut().faults.read_fails = true;
    }

    /// Frees up space and cancels all pending I/O errors. Corrupt and missing records are not repaired.
    pub fn repair(&self) {
        let faults = &mut self.0.borrow_mut().faults;
        (faults.full, faults.write_fails, faults.sync_fails, faults.read_fails) = (false, false, false, false);
    }

    /// Returns true if the disk is full or an I/O error is pending.
    pub fn will_fail(&self) -> bool {
        let faults = &self.0.borrow().faults;
        faults.full || faults.write_fails || faults.sync_fails || faults.read_fails
    }

    /// Damages a random log record, so that reading it either fails or finds nothing. Returns the record's name, or
    /// `None` if no record was damaged.
    pub fn corrupt_random_record(&self, rng: &mut Rng) -> Option<String> {
        let mut state = self.0.borrow_mut();
        let entries = state.durable.range::<[u8], _>(between(&format::entry_key(0), format::ENTRIES_END));
        let mut keys: Vec<Bytes> = entries.map(|(key, _)| key.clone()).collect();
        if keys.is_empty() || rng.chance(300) {
            keys = [format::HARD_STATE, format::LAST, format::TRUNCATED].into_iter().map(Bytes::from).collect();
        }
        let key = rng.pick(&keys)?.clone();
        let name = format::number_of(&key)
            .filter(|_| key[0] == b'e')
            .map_or_else(|| String::from_utf8_lossy(&key).into_owned(), |index| format!("entry {index}"));
        let faults = &mut state.faults;
        if rng.chance(500) {
            faults.corrupt.insert(key)
        } else {
            faults.missing.insert(key)
        };
        Some(name)
    }

    /// Returns true if any record is corrupt or missing.
    pub fn is_damaged(&self) -> bool {
        let faults = &self.0.borrow().faults;
        !faults.corrupt.is_empty() || !faults.missing.is_empty()
    }
}

impl DiskState {
    /// Checks a key for injected damage. Returns an error if its record is corrupt, and false if the record is missing.
    fn is_readable(&self, key: &[u8]) -> Result<bool, DiskError> {
        if self.faults.corrupt.contains(key) {
            return Err(DiskError("corruption: block checksum mismatch".to_owned()));
        }
        Ok(!self.faults.missing.contains(key))
    }

    /// Clears the damage from all records that the batch overwrites or deletes.
    fn heal(&mut self, batch: &[Change]) {
        let faults = &mut self.faults;
        for marked in [&mut faults.corrupt, &mut faults.missing] {
            marked.retain(|key| {
                !batch.iter().any(|change| match change {
                    Change::Put(written, _) => written == key,
                    Change::DeleteRange(from, to) => from <= key && key < to,
                })
            });
        }
    }
}

fn between<'a>(from: &'a [u8], to: &'a [u8]) -> (Bound<&'a [u8]>, Bound<&'a [u8]>) {
    (Bound::Included(from), Bound::Excluded(to))
}

fn write(table: &mut Table, batch: &[Change]) {
    for change in batch {
        match change {
            Change::Put(key, value) => {
                table.insert(key.clone(), value.clone());
            }
            Change::DeleteRange(from, to) => {
                let keys: Vec<Bytes> = table.range::<[u8], _>(between(from, to)).map(|(key, _)| key.clone()).collect();
                for key in keys {
                    table.remove(&key);
                }
            }
        }
    }
}

impl Disk for SimDisk {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, DiskError> {
        let state = self.0.borrow();
        Ok(if state.is_readable(key)? { state.current.get(key).map(|value| value.to_vec()) } else { None })
    }

    fn scan(&self, from: &[u8], to: &[u8], max_bytes: u64) -> Result<Vec<Record>, DiskError> {
        let entries = from.first() == Some(&b'e');
        if entries && std::mem::take(&mut self.0.borrow_mut().faults.read_fails) {
            return Err(DiskError("input/output error".to_owned()));
        }
        let mut bytes = 0;
        let mut found = Vec::new();
        let state = self.0.borrow();
        for (key, value) in state.current.range::<[u8], _>(between(from, to)) {
            if !state.is_readable(key)? {
                continue;
            }
            bytes += value.len() as u64;
            found.push((key.to_vec(), value.to_vec()));
            if bytes > max_bytes {
                break;
            }
        }
        Ok(found)
    }

    fn write(&self, batch: &Batch) -> Result<(), DiskError> {
        let mut state = self.0.borrow_mut();
        if state.faults.full {
            return Err(DiskError("no space left on device".to_owned()));
        }
        if std::mem::take(&mut state.faults.write_fails) {
            return Err(DiskError("input/output error".to_owned()));
        }
        let shared = |op: &Op| match op {
            Op::Put(key, value) => Change::Put(key.as_slice().into(), value.as_slice().into()),
            Op::DeleteRange(from, to) => Change::DeleteRange(from.as_slice().into(), to.as_slice().into()),
        };
        let batch: Vec<Change> = batch.ops.iter().map(shared).collect();
        state.heal(&batch);
        write(&mut state.current, &batch);
        state.unsynced.push(batch);
        Ok(())
    }

    fn sync(&self) -> Result<(), DiskError> {
        let mut state = self.0.borrow_mut();
        let unsynced = std::mem::take(&mut state.unsynced);
        if std::mem::take(&mut state.faults.sync_fails) {
            state.faults.dropped += unsynced.len();
            return Err(DiskError("fsync: input/output error".to_owned()));
        }
        for batch in unsynced {
            write(&mut state.durable, &batch);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn put(disk: &SimDisk, key: &str) -> Result<(), DiskError> {
        let mut batch = Batch::default();
        batch.put(key, "x");
        disk.write(&batch)
    }

    fn has(disk: &SimDisk, key: &str) -> bool {
        disk.get(key.as_bytes()).unwrap().is_some()
    }

    #[test]
    fn latest_unsynced_writes_are_lost_in_a_crash() {
        let mut lost = BTreeSet::new();
        for seed in 0..20 {
            let disk = SimDisk::new();
            put(&disk, "a").unwrap();
            disk.sync().unwrap();
            put(&disk, "b").unwrap();
            put(&disk, "c").unwrap();
            lost.insert(disk.crash(&mut Rng::new(seed)));
            assert!(has(&disk, "a") && (has(&disk, "b") || !has(&disk, "c")));
        }
        assert_eq!(lost.len(), 3, "none, one and both were lost");
    }

    #[test]
    fn writes_of_failed_sync_are_lost_at_next_crash() {
        let disk = SimDisk::new();
        put(&disk, "a").unwrap();
        disk.fail_sync();
        assert!(disk.sync().is_err());
        put(&disk, "b").unwrap();
        disk.sync().unwrap();
        assert!(has(&disk, "a"));
        assert_eq!(disk.crash(&mut Rng::new(1)), 1);
        assert!(!has(&disk, "a") && has(&disk, "b"));
    }

    /// Until it is rewritten, a damaged record either returns an error or appears to be missing.
    #[test]
    fn damaged_record_is_repaired_when_rewritten() {
        let count_errors_and_missing = |seed| {
            let disk = SimDisk::new();
            put(&disk, "m/last").unwrap();
            put(&disk, "m/hard_state").unwrap();
            put(&disk, "m/truncated").unwrap();
            disk.sync().unwrap();
            disk.corrupt_random_record(&mut Rng::new(seed)).unwrap();
            assert!(disk.is_damaged());
            let keys = ["m/last", "m/hard_state", "m/truncated"];
            let read: Vec<_> = keys.iter().map(|key| disk.get(key.as_bytes())).collect();
            for key in keys {
                put(&disk, key).unwrap();
            }
            assert!(!disk.is_damaged() && keys.iter().all(|key| has(&disk, key)));
            (read.iter().filter(|read| read.is_err()).count(), read.iter().filter(|read| **read == Ok(None)).count())
        };
        let all: BTreeSet<_> = (0..20).map(count_errors_and_missing).collect();
        assert_eq!(all, [(0, 1), (1, 0)].into());
    }

    #[test]
    fn full_disk_rejects_writes_until_repaired() {
        let disk = SimDisk::new();
        disk.set_full(true);
        assert!(put(&disk, "a").unwrap_err().to_string().contains("no space"));
        disk.repair();
        put(&disk, "a").unwrap();
    }
}
