use std::cell::Cell;

use lectern_lms::{Change, Store as _, Table, to_hex};

use super::*;
use crate::store::testing::{noise, open_state, temp_state, write_state};

const SMALL: usize = 100;
const LARGE: usize = 10_000;

fn write(state: &StateDb, table: Table, key: &[u8], value: Option<Vec<u8>>) {
    write_state(state, 0, vec![Change { table, key: key.to_vec(), value }]);
}

/// Returns the names of the files that contain the first 16 bytes of `value`, either raw or in hexadecimal.
fn files_with(dir: &Path, value: &[u8]) -> Vec<String> {
    let needles = [value[..16].to_vec(), to_hex(&value[..16]).to_uppercase().into_bytes()];
    let has = |path: &PathBuf| {
        let bytes = fs::read(path).unwrap_or_default();
        needles.iter().any(|needle| bytes.windows(needle.len()).any(|window| window == needle))
    };
    let paths = files(dir, |_| true).unwrap().into_iter().filter(has);
    paths.map(|path| path.file_name().unwrap().to_string_lossy().into_owned()).collect()
}

/// The deleted key must also vanish from RocksDB's metadata. The manifest lists it as the last key of a table file, and
/// the info log mentions it as the boundary of a compacted range.
#[test]
fn purging_removes_deleted_keys_and_values_from_disk() {
    let (temp, state) = temp_state();
    let (name, text, kept) = (noise(1, 16), noise(2, SMALL), noise(3, SMALL));
    write(&state, Table::UsersByName, &name, Some(text.clone()));
    state.db.compact_range_cf(state.column(TABLES), None::<&[u8]>, None::<&[u8]>);
    write(&state, Table::Courses, b"kept", Some(kept.clone()));
    state.db.compact_range_cf(state.column(TABLES), None::<&[u8]>, None::<&[u8]>);
    write(&state, Table::UsersByName, &name, None);
    assert!(files_with(temp.path(), &name).iter().any(|file| file.starts_with("MANIFEST")));
    assert_eq!(files_with(temp.path(), &text).len(), 1);

    state.purge(&|_| Ok(())).unwrap();
    assert_eq!((files_with(temp.path(), &name), files_with(temp.path(), &text)), (vec![], vec![]));
    assert_eq!(files_with(temp.path(), &kept).len(), 1);
    drop(state);
    assert_eq!(open_state(temp.path()).newest().value(Table::Courses, b"kept").unwrap(), Some(kept));
}

#[test]
fn only_affected_blob_files_are_copied_by_purge() {
    let (temp, state) = temp_state();
    // Write three blob files with two chunks each. Chunk 6 is so small that RocksDB stores it in a table file instead.
    let chunk = |number: u8| noise(number.into(), if number == 6 { SMALL } else { LARGE });
    for number in 0..7 {
        write(&state, Table::Chunks, &[number], Some(chunk(number)));
        if number % 2 == 1 {
            state.sync().unwrap();
        }
    }
    state.sync().unwrap();
    for number in [2, 6] {
        assert_eq!(files_with(temp.path(), &chunk(number)).len(), 1);
        write(&state, Table::Chunks, &[number], None);
    }
    let copied = Cell::new(0);
    let pace = |bytes| {
        copied.set(copied.get() + bytes);
        Ok(())
    };
    state.purge(&pace).unwrap();
    assert_eq!(copied.get(), LARGE);
    drop(state);
    let state = open_state(temp.path());
    for number in 0..7 {
        let is_kept = ![2, 6].contains(&number);
        assert_eq!(files_with(temp.path(), &chunk(number)).len(), usize::from(is_kept), "chunk {number}");
        assert_eq!(state.newest().value(Table::Chunks, &[number]).unwrap(), is_kept.then(|| chunk(number)));
    }
}

/// The first compaction skips the file, as it does if an automatic compaction has just moved that file.
#[test]
fn skipped_file_is_compacted_again() {
    let (temp, state) = temp_state();
    write(&state, Table::Users, b"ada", Some(noise(1, SMALL)));
    state.sync().unwrap();

    let list = || {
        let mut live = state.db.live_files().unwrap();
        live.retain(|file| file.column_family_name == TABLES);
        Ok(live)
    };
    let tries = Cell::new(0);
    let compact = |live: &[LiveFile]| {
        tries.set(tries.get() + 1);
        if tries.get() == 1 { Ok(()) } else { state.compact_by_range(TABLES, live, &|_| Ok(())) }
    };
    let old = rewrite_all(temp.path(), list, compact).unwrap();

    assert_eq!(old.len(), 1);
    assert_eq!(tries.get(), 2);
    wait_for_removal(&old, &|_| Ok(())).unwrap();
}

/// If the purge didn't wait, its compaction would keep the old value for the reader.
#[test]
fn purge_waits_for_older_readers() {
    let (temp, state) = temp_state();
    let text = noise(1, SMALL);
    write(&state, Table::Users, b"ada", Some(text.clone()));
    let reader = Cell::new(Some(state.read()));
    write(&state, Table::Users, b"ada", None);
    let polls = Cell::new(0);
    let pace = |_| {
        polls.set(polls.get() + 1);
        if polls.get() == 5 {
            drop(reader.take());
        }
        Ok(())
    };
    state.purge(&pace).unwrap();
    assert_eq!(files_with(temp.path(), &text), [""; 0]);
}

#[test]
#[ignore = "slow"]
fn interrupted_purge_can_be_repeated() {
    for steps in 0..8 {
        let (temp, state) = temp_state();
        for number in 0..3_u8 {
            write(&state, Table::Chunks, &[number], Some(noise(number.into(), LARGE)));
        }
        state.sync().unwrap();
        write(&state, Table::Chunks, &[1], None);
        let left = Cell::new(steps);
        let pace = |_| if left.replace(left.get() - 1) > 0 { Ok(()) } else { Err(PurgeError::Interrupted) };
        assert!(matches!(state.purge(&pace), Err(PurgeError::Interrupted)));
        drop(state);
        let state = open_state(temp.path());
        state.purge(&|_| Ok(())).unwrap();
        assert_eq!(files_with(temp.path(), &noise(1, LARGE)), [""; 0], "after {steps} steps");
        assert_eq!(state.newest().value(Table::Chunks, &[2]).unwrap(), Some(noise(2, LARGE)));
    }
}
