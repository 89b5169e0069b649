//! Databases and rows for unit tests.

use std::path::Path;

use lectern_lms::{Change, Table};
use lectern_raft::{Batch, Disk as _};
use tempfile::TempDir;

use super::{AppliedMeta, Caches, LogDb, StateDb, StateWrite};
use crate::init::{self, Genesis};

pub(crate) fn caches() -> Caches {
    Caches::new(8 << 20, 8 << 20)
}

pub(crate) fn open_state(path: &Path) -> StateDb {
    StateDb::open(path, &caches()).unwrap()
}

pub(crate) fn temp_state() -> (TempDir, StateDb) {
    let temp = tempfile::tempdir().unwrap();
    let state = open_state(temp.path());
    (temp, state)
}

pub(crate) fn open_log(path: &Path) -> LogDb {
    LogDb::open(path, &caches()).unwrap()
}

pub(crate) fn put(table: Table, key: &[u8], value: &[u8]) -> Change {
    Change { table, key: key.to_vec(), value: Some(value.to_vec()) }
}

pub(crate) fn delete(table: Table, key: &[u8]) -> Change {
    Change { table, key: key.to_vec(), value: None }
}

/// Writes `changes` as the entry `index`.
pub(crate) fn write_state(state: &StateDb, index: u64, changes: Vec<Change>) {
    state.write(&StateWrite { changes, meta: AppliedMeta { index, ..AppliedMeta::default() }, members: None }).unwrap();
}

pub(crate) fn write_log(log: &LogDb, key: &[u8], value: &[u8]) {
    let mut batch = Batch::default();
    batch.put(key, value);
    log.write(&batch).unwrap();
}

/// Returns incompressible bytes, which a search finds even in a compressed file.
pub(crate) fn noise(seed: u64, length: usize) -> Vec<u8> {
    let mut bytes = vec![0; length];
    blake3::Hasher::new().update(&seed.to_be_bytes()).finalize_xof().fill(&mut bytes);
    bytes
}

/// Creates the only node of a new cluster, without starting it.
pub(crate) fn bootstrap_node(data_dir: &Path) -> Genesis {
    let member = init::parse_member(init::DEFAULT_MEMBER).unwrap();
    let (genesis, _) = Genesis::new(vec![member], "root").unwrap();
    init::bootstrap_node(&genesis, 1, data_dir).unwrap();
    genesis
}
