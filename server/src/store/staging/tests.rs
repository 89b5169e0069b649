use lectern_lms::{Store as _, Table};
use lectern_proto::internal::v1::SnapshotRow;

use super::*;
use crate::store::testing::{caches, open_state, put};
use crate::store::{AppliedMeta, SnapshotSource, StateWrite, resume_position};

fn bytes_of_chunk(number: u8) -> Vec<u8> {
    vec![number; 20_000]
}

fn digest_of_chunk(number: u8) -> Vec<u8> {
    blake3::hash(&bytes_of_chunk(number)).as_bytes().to_vec()
}

/// Creates a state with the given chunks and 500 users whose values start with `name`.
fn state(path: &Path, name: &str, chunks: &[u8]) -> StateDb {
    let state = open_state(path);
    let users = (0..500_u32).map(|user| put(Table::Users, &user.to_be_bytes(), format!("{name} {user}").as_bytes()));
    let chunks = chunks.iter().map(|number| put(Table::Chunks, &digest_of_chunk(*number), &bytes_of_chunk(*number)));
    let meta = AppliedMeta { index: 7, term: 2, conf_state: name.into(), chain: [1; 32], ..AppliedMeta::default() };
    state.write(&StateWrite { changes: users.chain(chunks).collect(), meta, members: Some(name.into()) }).unwrap();
    state
}

fn source(state: &StateDb, path: &Path) -> SnapshotSource {
    state.checkpoint(path).unwrap();
    SnapshotSource::open(path, &caches()).unwrap()
}

/// Sends up to `pieces` more batches of rows, resuming from `have`. Returns true if the source ran out of rows.
fn send_rows(source: &SnapshotSource, staging: &Staging, have: &mut SnapshotHave, pieces: usize) -> bool {
    for _ in 0..pieces {
        let Some((table, rows)) = source.rows_after(resume_position(have).as_ref(), 1_000).unwrap() else {
            return true;
        };
        let rows = rows.into_iter().map(|(key, value)| SnapshotRow { key, value }).collect();
        staging.add_rows(SnapshotRows { table: table.into(), rows }, have).unwrap();
    }
    false
}

/// Starts staging the snapshot `id`, checks that none of its rows are staged yet, and sends them all.
fn send_all_rows(source: &SnapshotSource, staging: &mut Staging, id: &str) {
    let mut have = staging.begin(id).unwrap();
    assert_eq!(have, SnapshotHave::default());
    assert!(send_rows(source, staging, &mut have, usize::MAX));
    assert_eq!(have.row_bytes, source.summarize(|_| ()).unwrap().0.bytes);
}

/// Sends the missing chunks and returns how many were sent.
fn send_chunks(source: &SnapshotSource, staging: &Staging) -> usize {
    let missing = staging.missing_after(None, usize::MAX).unwrap();
    assert_eq!(missing.iter().map(|(_, length)| length).sum::<u64>(), staging.missing_bytes().unwrap());
    for (digest, _) in &missing {
        staging.add_chunk(digest, &source.chunk(digest).unwrap().unwrap()).unwrap();
    }
    missing.len()
}

fn chunks_in(state: &StateDb) -> Vec<u8> {
    let is_here = |number: &u8| {
        let (digest, newest) = (digest_of_chunk(*number), state.newest());
        let here = newest.value(Table::Chunks, &digest).unwrap() == Some(bytes_of_chunk(*number));
        assert_eq!(state.lists_chunk(&digest).unwrap(), here, "the index matches the stored chunks");
        here
    };
    (0..=255).filter(is_here).collect()
}

#[test]
fn fetches_missing_chunks_and_drops_stale_ones() {
    let temp = tempfile::tempdir().unwrap();
    let own = state(&temp.path().join("own"), "old", &[1, 2, 3]);
    let source = source(&state(&temp.path().join("peer"), "new", &[2, 3, 4, 5]), &temp.path().join("checkpoint"));
    let path = temp.path().join("partial");
    let mut staging = Staging::open(&path, &own, Arc::default()).unwrap();
    send_all_rows(&source, &mut staging, "one");
    let (sum, chunk_bytes) = source.summarize(|_| ()).unwrap();
    staging.check_rows(sum.rows, &sum.digest).unwrap();
    assert_eq!(chunk_bytes, 80_000);
    assert_eq!(staging.missing_bytes().unwrap(), 40_000);
    assert_eq!(send_chunks(&source, &staging), 2);
    staging.finish().unwrap();

    let staged = open_state(&path);
    assert_eq!(staged.meta().unwrap().conf_state, b"new");
    assert_eq!(staged.members().unwrap().as_deref(), Some(&b"new"[..]));
    assert_eq!(staged.newest().value(Table::Users, &[0, 0, 1, 0]).unwrap().as_deref(), Some(&b"new 256"[..]));
    assert_eq!(chunks_in(&staged), [2, 3, 4, 5]);
    assert_eq!(chunks_in(&own), [1, 2, 3], "the live state is unchanged");
}

#[test]
fn transfer_resumes_from_last_flush() {
    let temp = tempfile::tempdir().unwrap();
    let own = state(&temp.path().join("own"), "old", &[1]);
    let source = source(&state(&temp.path().join("peer"), "new", &[1, 2, 3]), &temp.path().join("checkpoint"));
    let path = temp.path().join("partial");
    let mut staging = Staging::open(&path, &own, Arc::default()).unwrap();
    let mut have = staging.begin("one").unwrap();
    assert!(!send_rows(&source, &staging, &mut have, 4));
    staging.flush().unwrap();
    let flushed = have.clone();
    // A crash loses these rows, because the state has no write-ahead log.
    assert!(!send_rows(&source, &staging, &mut have, 2));
    simulate_crash(staging, &path);

    let mut staging = Staging::open(&path, &own, Arc::default()).unwrap();
    let mut have = staging.begin("one").unwrap();
    assert_eq!(have, flushed);
    assert!(send_rows(&source, &staging, &mut have, usize::MAX));
    let (sum, _) = source.summarize(|_| ()).unwrap();
    staging.check_rows(sum.rows, &sum.digest).unwrap();
    let missing = staging.missing_after(None, usize::MAX).unwrap();
    staging.add_chunk(&missing[0].0, &source.chunk(&missing[0].0).unwrap().unwrap()).unwrap();
    staging.flush().unwrap();
    drop(staging);

    // For a different snapshot the rows are sent again, but the chunk already received is kept.
    let mut staging = Staging::open(&path, &own, Arc::default()).unwrap();
    send_all_rows(&source, &mut staging, "two");
    assert_eq!(send_chunks(&source, &staging), 1);
    staging.check_rows(sum.rows, &sum.digest).unwrap();
    staging.finish().unwrap();
    assert_eq!(chunks_in(&open_state(&path)), [1, 2, 3]);
}

/// Simulates a crash. Closing the database flushes its data, so this function then restores the files as they were
/// before the database was closed.
fn simulate_crash(staging: Staging, path: &Path) {
    let copy = path.with_extension("copy");
    fs::create_dir(&copy).unwrap();
    for entry in fs::read_dir(path).unwrap() {
        let entry = entry.unwrap();
        fs::copy(entry.path(), copy.join(entry.file_name())).unwrap();
    }
    drop(staging);
    fs::remove_dir_all(path).unwrap();
    fs::rename(copy, path).unwrap();
}

#[test]
fn reuses_chunks_added_to_live_state() {
    let temp = tempfile::tempdir().unwrap();
    let own = state(&temp.path().join("own"), "old", &[1]);
    let source = source(&state(&temp.path().join("peer"), "new", &[1, 2, 3]), &temp.path().join("checkpoint"));
    let mut staging = Staging::open(&temp.path().join("partial"), &own, Arc::default()).unwrap();
    let later = state(&temp.path().join("later"), "later", &[1, 2]);
    send_all_rows(&source, &mut staging, "one");
    staging.copy_chunks(&later).unwrap();
    assert_eq!(staging.missing_after(None, 10).unwrap(), [(digest_of_chunk(3), 20_000)]);
}

#[test]
fn rejects_damaged_or_incomplete_snapshot() {
    let temp = tempfile::tempdir().unwrap();
    let own = state(&temp.path().join("own"), "old", &[1]);
    let source = source(&state(&temp.path().join("peer"), "new", &[2]), &temp.path().join("checkpoint"));
    let mut staging = Staging::open(&temp.path().join("partial"), &own, Arc::default()).unwrap();
    send_all_rows(&source, &mut staging, "one");
    let (sum, _) = source.summarize(|_| ()).unwrap();
    let row = SnapshotRow { key: b"conf_state".to_vec(), value: b"neW".to_vec() };
    let rows = SnapshotRows { table: SnapshotTable::Meta.into(), rows: vec![row] };
    staging.add_rows(rows, &mut SnapshotHave::default()).unwrap();
    assert!(matches!(staging.check_rows(sum.rows, &sum.digest), Err(StagingProblem::Damaged(_))));
    assert!(matches!(staging.add_chunk(&digest_of_chunk(2), b"other"), Err(StagingProblem::Damaged(_))));
    assert!(matches!(staging.finish(), Err(StagingProblem::Damaged(_))), "a chunk is missing");
}

#[test]
fn unreadable_staging_directory_is_reset() {
    let temp = tempfile::tempdir().unwrap();
    let own = state(&temp.path().join("own"), "old", &[1]);
    let path = temp.path().join("partial");
    fs::create_dir(&path).unwrap();
    fs::write(path.join("CURRENT"), "MANIFEST-000007\n").unwrap();
    let mut staging = Staging::open(&path, &own, Arc::default()).unwrap();
    assert_eq!(staging.begin("one").unwrap(), SnapshotHave::default());
}
