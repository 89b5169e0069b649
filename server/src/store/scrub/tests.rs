use std::fs;
use std::io::{Read as _, Seek as _, SeekFrom, Write as _};

use lectern_lms::{Store as _, Table};
use lectern_raft::Disk as _;

use super::*;
use crate::store::record_files::has_extension;
use crate::store::testing::{caches, noise, open_log, open_state, put, write_log, write_state};

/// Creates a state in `<data>/state/s` with 200 users and eight chunks, all flushed to table and blob files.
fn state_dir(data: &Path) -> PathBuf {
    let dir = data.join("state").join("s");
    let state = open_state(&dir);
    let users = (0..200_u64).map(|user| put(Table::Users, &user.to_be_bytes(), &noise(user, 100)));
    let chunks = (0..8).map(|chunk| noise(chunk, 30_000));
    let chunks = chunks.map(|chunk| put(Table::Chunks, blake3::hash(&chunk).as_bytes(), &chunk));
    write_state(&state, 0, users.chain(chunks).collect());
    for column in STATE_COLUMNS {
        state.db.flush_cf(state.column(column)).unwrap();
    }
    dir
}

fn scrub_state(dir: &Path) -> Result<usize, ScrubProblem> {
    let state = StateDb::open(dir, &caches())
        .map_err(|problem| ScrubProblem::Unreadable { path: dir.into(), problem: problem.to_string() })?;
    let copy = state.scrub_copy(&dir.with_extension("copy"))?;
    copy.check_filters()?;
    let mut bytes = 0;
    for column in STATE_COLUMNS {
        let mut after = None;
        loop {
            let step = copy.read(column, after.as_deref(), 5_000)?;
            bytes += step.bytes;
            after = step.last_key;
            if after.is_none() {
                break;
            }
        }
    }
    Ok(bytes)
}

/// Flips one bit in the middle of a file.
fn flip(path: &Path) {
    flip_at(path, fs::metadata(path).unwrap().len() / 2);
}

fn flip_at(path: &Path, at: u64) {
    let mut file = fs::File::options().read(true).write(true).open(path).unwrap();
    let mut byte = [0];
    file.seek(SeekFrom::Start(at)).unwrap();
    file.read_exact(&mut byte).unwrap();
    file.seek(SeekFrom::Start(at)).unwrap();
    file.write_all(&[byte[0] ^ 1]).unwrap();
}

fn largest(dir: &Path, filter: impl Fn(&str) -> bool) -> PathBuf {
    files(dir, filter).unwrap().into_iter().max_by_key(|path| fs::metadata(path).unwrap().len()).unwrap()
}

fn assert_error_names_file(problem: &ScrubProblem, damaged: &Path) {
    let message = problem.to_string();
    assert!(message.contains(&damaged.display().to_string()), "{message}");
}

fn assert_reads_are_correct(dir: &Path, flipped_at: u64) {
    let state = open_state(dir);
    for user in 0..200_u64 {
        let found = state.read().value(Table::Users, &user.to_be_bytes());
        assert_eq!(found, Ok(Some(noise(user, 100))), "with a flipped bit at {flipped_at}");
    }
    assert_eq!(state.read().value(Table::Users, &200_u64.to_be_bytes()), Ok(None));
}

#[test]
fn scrub_reads_all_of_healthy_state() {
    let temp = tempfile::tempdir().unwrap();
    assert!(scrub_state(&state_dir(temp.path())).unwrap() > 8 * 30_000 + 200 * 100);
}

#[test]
fn reports_corrupt_table_file() {
    let temp = tempfile::tempdir().unwrap();
    let dir = state_dir(temp.path());
    let table = largest(&dir, |name| has_extension(name, "sst"));
    flip(&table);
    assert_error_names_file(&scrub_state(&dir).unwrap_err(), &table);
}

#[test]
fn damaged_reads_stay_counted_until_a_scrub_finds_no_damage() {
    let temp = tempfile::tempdir().unwrap();
    let dir = state_dir(temp.path());
    flip(&largest(&dir, |name| has_extension(name, "sst")));
    let state = open_state(&dir);
    assert_eq!(state.damaged_reads(), 0);
    let failed = |user: &u64| state.read().value(Table::Users, &user.to_be_bytes()).is_err();
    let failed = (0..200).filter(failed).count() as u64;
    assert!(failed > 0 && state.damaged_reads() == failed, "{failed} reads failed");
    state.note_damage();
    state.note_clean_scrub(failed);
    assert_eq!(state.damaged_reads(), 1, "damage noted during the scrub stays counted");
}

/// Copies a database's files to another directory, since opening a database can modify them.
fn copy_database(dir: &Path, to: &Path) -> PathBuf {
    let copy = to.join("state").join("s");
    fs::create_dir_all(&copy).unwrap();
    for file in files(dir, |_| true).unwrap() {
        fs::copy(&file, copy.join(file.file_name().unwrap())).unwrap();
    }
    copy
}

#[test]
#[ignore = "slow"]
fn flipped_bits_in_table_are_detected_or_harmless() {
    const STEPS: u64 = 97;
    let temp = tempfile::tempdir().unwrap();
    let dir = state_dir(temp.path());
    let table = largest(&dir, |name| has_extension(name, "sst"));
    let length = fs::metadata(&table).unwrap().len();
    let mut harmless = 0;
    for at in (0..length).step_by(usize::try_from(length / STEPS).unwrap()) {
        let temp = tempfile::tempdir().unwrap();
        let copy = copy_database(&dir, temp.path());
        flip_at(&copy.join(table.file_name().unwrap()), at);
        // If the damage prevents opening a file, RocksDB reports an error. That error also counts as detecting the
        // damage.
        if scrub_state(&copy).is_ok() {
            harmless += 1;
            assert_reads_are_correct(&copy, at);
        }
    }
    // The bloom filter is about 1% of this table. RocksDB ignores a damaged filter, so flipped bits in the filter go
    // unnoticed.
    assert!(harmless <= 2, "{harmless} of {STEPS} bit flips went undetected");
    scrub_state(&copy_database(&dir, &temp.path().join("good"))).unwrap();
}

#[test]
fn reports_corrupt_blob_file() {
    let temp = tempfile::tempdir().unwrap();
    let dir = state_dir(temp.path());
    let blobs = largest(&dir, is_blob_file);
    assert_eq!(check_blob_file(&blobs, |_| ()).unwrap(), None);
    flip(&blobs);
    assert_error_names_file(&scrub_state(&dir).unwrap_err(), &blobs);
}

/// All of RocksDB's checksums are valid here, so only rehashing the chunk finds the problem.
#[test]
fn detects_chunk_with_wrong_digest() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path().join("state").join("s");
    let state = open_state(&dir);
    write_state(&state, 0, vec![put(Table::Chunks, &[7; 32], &noise(1, 9_000))]);
    let problem = state.scrub_copy(&temp.path().join("copy")).unwrap().read(CHUNKS, None, 1 << 20).unwrap_err();
    assert!(problem.to_string().contains("digest"), "{problem}");
}

#[test]
fn detects_log_corruption_before_and_after_flush() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path().join("log");
    let log = open_log(&dir);
    for entry in 0..300_u64 {
        write_log(&log, &entry.to_be_bytes(), &noise(entry, 1_000));
    }
    log.sync().unwrap();
    // A log that is still being written must not be reported as damaged.
    let mut read = 0;
    for path in logs(&dir).unwrap() {
        scrub_log(&path, |bytes| read += bytes).unwrap();
    }
    assert!(read > 300_000, "{read}");
    let newest = largest(&dir, is_log);
    let whole = fs::read(&newest).unwrap();
    for cut in [0, 1, 6, 7, 8, 40_000, whole.len() - 1] {
        let growing = temp.path().join("log").join("999999.log");
        fs::write(&growing, &whole[..cut]).unwrap();
        scrub_log(&growing, |_| ()).unwrap();
    }
    flip(&newest);
    assert_error_names_file(&scrub_log(&newest, |_| ()).unwrap_err(), &newest);

    log.db.flush().unwrap();
    let scrub = || {
        let copy = log.scrub_copy(&temp.path().join("copy"))?;
        copy.read(DEFAULT_COLUMN_FAMILY_NAME, None, usize::MAX).map(|step| step.bytes)
    };
    assert!(scrub().unwrap() > 300_000);
    let table = largest(&dir, |name| has_extension(name, "sst"));
    flip(&table);
    assert_error_names_file(&scrub().unwrap_err(), &table);
    assert!(!temp.path().join("copy").exists());
}
