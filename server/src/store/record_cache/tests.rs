use std::collections::BTreeMap;
use std::sync::atomic::AtomicBool;

use lectern_lms::{Overlay, Store, StoreExt, encode};
use lectern_proto::internal::v1::CourseRecord;

use super::*;
use crate::store::testing::{delete, put, temp_state, write_state};

fn group(assignment: u8, user: u8) -> Vec<u8> {
    [[assignment; 26], [user; 26]].concat()
}

fn attempt(group: &[u8], number: u32) -> Vec<u8> {
    [group, &number.to_be_bytes()].concat()
}

fn last_row(store: &dyn Store, group: &[u8]) -> Option<Vec<u8>> {
    let rows = store.prefix(Table::Submissions, group, None, Order::Descending, 1).unwrap();
    rows.into_iter().next().map(|(_, value)| value)
}

#[test]
fn write_updates_only_records_already_in_cache() {
    let record_cache = RecordCache::new();
    record_cache.insert_value(Table::Users, b"a", None, 4);
    record_cache.insert_value(Table::Users, b"b", Some(b"2"), 4);
    assert_eq!(record_cache.value(Table::Users, b"a", 4), Some(None));
    let changes =
        [put(Table::Users, b"a", b"1"), delete(Table::Users, b"b"), put(Table::Users, b"never asked for", b"3")];
    record_cache.before_write(&changes, 5);
    assert_eq!(record_cache.value(Table::Users, b"a", 5), None, "the write is still in progress");
    record_cache.after_write(&changes, 5);
    assert_eq!(record_cache.value(Table::Users, b"a", 5), Some(Some(b"1".to_vec().into())));
    assert_eq!(record_cache.value(Table::Users, b"b", 5), Some(None));
    assert_eq!(record_cache.value(Table::Users, b"never asked for", 5), None);
    assert_eq!(record_cache.value(Table::UsersByName, b"a", 5), None, "cache keys are per table");
}

/// If a reader's snapshot predates a write, the reader must not see the new value and must not cache the old value.
#[test]
fn stale_reader_bypasses_cache() {
    let record_cache = RecordCache::new();
    record_cache.insert_value(Table::Users, b"a", Some(b"old"), 4);
    record_cache.before_write(&[put(Table::Users, b"a", b"new")], 5);
    assert_eq!(record_cache.value(Table::Users, b"a", 4), None, "a stale reader bypasses the cache");
    record_cache.after_write(&[put(Table::Users, b"a", b"new")], 5);
    assert_eq!(record_cache.value(Table::Users, b"a", 4), None);
    record_cache.insert_value(Table::Users, b"a", Some(b"old"), 4);
    assert_eq!(record_cache.value(Table::Users, b"a", 5), Some(Some(b"new".to_vec().into())));
}

fn course_row(syllabus: &str) -> Vec<u8> {
    encode(&CourseRecord { syllabus: syllabus.into(), ..CourseRecord::default() })
}

fn shared_course(store: &dyn Store) -> Option<Arc<CourseRecord>> {
    store.get_shared(Table::Courses, b"a".as_slice()).unwrap()
}

#[test]
fn decoded_record_is_shared_until_it_changes() {
    let (_temp, state) = temp_state();
    assert_eq!(shared_course(&state.read()), None);

    write_state(&state, 1, vec![put(Table::Courses, b"a", &course_row("old"))]);
    let earlier = state.read();
    let first = shared_course(&earlier).unwrap();
    assert!(Arc::ptr_eq(&first, &shared_course(&state.newest()).unwrap()));

    write_state(&state, 2, vec![put(Table::Courses, b"a", &course_row("new"))]);
    for _ in 0..2 {
        assert_eq!(shared_course(&earlier).unwrap().syllabus, "old");
        assert_eq!(shared_course(&state.read()).unwrap().syllabus, "new");
    }

    write_state(&state, 3, vec![delete(Table::Courses, b"a")]);
    assert_eq!(shared_course(&state.read()), None);
}

#[test]
fn unwritten_changes_hide_decoded_record() {
    let (_temp, state) = temp_state();
    write_state(&state, 1, vec![put(Table::Courses, b"a", &course_row("old"))]);
    let newest = state.newest();
    let mut overlay = Overlay::new(&newest);
    assert_eq!(shared_course(&overlay).unwrap().syllabus, "old");

    overlay.put(Table::Courses, b"a".to_vec(), course_row("new"));
    assert_eq!(shared_course(&overlay).unwrap().syllabus, "new");
    assert_eq!(shared_course(&state.read()).unwrap().syllabus, "old");

    overlay.delete(Table::Courses, b"a".to_vec());
    assert_eq!(shared_course(&overlay), None);

    overlay.discard();
    assert_eq!(shared_course(&overlay).unwrap().syllabus, "old");
}

#[test]
fn decoded_records_have_a_size_limit() {
    let (_temp, state) = temp_state();
    for (index, bytes, is_shared) in [(1, 2 * MAX_VALUE_BYTES, true), (2, MAX_SHARED_BYTES, false)] {
        write_state(&state, index, vec![put(Table::Courses, b"a", &course_row(&"x".repeat(bytes)))]);
        let first = shared_course(&state.read()).unwrap();
        let second = shared_course(&state.read()).unwrap();
        assert_eq!(Arc::ptr_eq(&first, &second), is_shared, "{bytes} bytes");
    }
}

#[test]
fn skips_large_values_and_uncached_tables() {
    let record_cache = RecordCache::new();
    record_cache.insert_value(Table::Users, b"a", Some(b"small"), 5);
    record_cache.before_write(&[put(Table::Users, b"a", &[0; MAX_VALUE_BYTES + 1])], 6);
    record_cache.after_write(&[put(Table::Users, b"a", &[0; MAX_VALUE_BYTES + 1])], 6);
    assert_eq!(record_cache.value(Table::Users, b"a", 6), None);
    for table in UNCACHED_TABLES {
        record_cache.insert_value(table, b"c", Some(b"1"), 6);
        assert_eq!(record_cache.value(table, b"c", 6), None);
    }
}

#[test]
fn large_last_row_is_not_cached() {
    let (record_cache, mine) = (RecordCache::new(), group(1, 1));
    let to = lectern_lms::prefix_end(&mine);
    let range = Range { table: Table::Submissions, from: &mine, to: to.as_deref(), order: Order::Descending, limit: 1 };
    record_cache.insert_rows(&range, &Vec::new(), 4);
    for (index, bytes, is_cached) in [(5, 100, true), (6, MAX_VALUE_BYTES, false)] {
        let attempt = [put(Table::Submissions, &attempt(&mine, index), &vec![0; bytes])];
        record_cache.before_write(&attempt, index.into());
        record_cache.after_write(&attempt, index.into());
        assert_eq!(record_cache.rows(&range, index.into()).is_some(), is_cached, "{bytes} bytes");
    }
}

#[test]
fn eviction_keeps_memory_bounded_and_hot_entries_cached() {
    let record_cache = RecordCache::new();
    record_cache.insert_value(Table::Users, b"often", Some(b"1"), 5);
    for number in 0..100_000_u32 {
        record_cache.insert_value(Table::Users, &number.to_be_bytes(), Some(&[0; 200]), 5);
        assert!(record_cache.value(Table::Users, b"often", 5).is_some(), "after {number}");
    }
    let mut bytes = 0;
    for shard in &record_cache.shards {
        let shard = shard.lock().unwrap();
        for generation in [&shard.young, &shard.old] {
            let real = generation.entries.values().map(|entry| ENTRY_BYTES + entry.content.bytes());
            assert_eq!(generation.bytes, real.sum::<usize>());
            bytes += generation.bytes;
        }
    }
    assert!((CAPACITY_BYTES / 3..=CAPACITY_BYTES + SHARDS * 2 * MAX_VALUE_BYTES).contains(&bytes), "{bytes} bytes");
}

#[test]
fn cached_last_row_is_correct_after_puts_and_deletes() {
    let (_temp, state) = temp_state();
    let (mine, other) = (group(1, 1), group(1, 2));
    let checked_last_row = |index| {
        let (newest, read) = (last_row(&state.newest(), &mine), last_row(&state.read(), &mine));
        assert_eq!(newest, read, "after {index}");
        newest
    };
    assert_eq!(checked_last_row(0), None);
    write_state(&state, 1, vec![put(Table::Submissions, &attempt(&mine, 1), b"1")]);
    assert_eq!(checked_last_row(1), Some(b"1".to_vec()));
    write_state(&state, 2, vec![put(Table::Submissions, &attempt(&other, 9), b"other")]);
    assert_eq!(checked_last_row(2), Some(b"1".to_vec()));
    let two =
        vec![put(Table::Submissions, &attempt(&mine, 2), b"2"), put(Table::Submissions, &attempt(&mine, 3), b"3")];
    write_state(&state, 3, two);
    assert_eq!(checked_last_row(3), Some(b"3".to_vec()));
    write_state(&state, 4, vec![put(Table::Submissions, &attempt(&mine, 2), b"2 again")]);
    assert_eq!(checked_last_row(4), Some(b"3".to_vec()));
    write_state(&state, 5, vec![put(Table::Submissions, &attempt(&mine, 3), b"3 again")]);
    assert_eq!(checked_last_row(5), Some(b"3 again".to_vec()));
    write_state(&state, 6, vec![delete(Table::Submissions, &attempt(&mine, 3))]);
    assert_eq!(checked_last_row(6), Some(b"2 again".to_vec()));
}

/// Most of a student's queries scan their late-work requests, and most students have none.
#[test]
fn empty_group_is_cached_until_row_is_added() {
    let (_temp, state) = temp_state();
    let (table, order, limit) = (Table::ExtensionRequestsByUser, Order::Ascending, 10_000);
    let mine = group(1, 1);
    let to = lectern_lms::prefix_end(&mine);
    let count = || state.read().prefix(table, &mine, None, order, limit).unwrap().len();
    assert_eq!(count(), 0);
    let range = Range { table, from: &mine, to: to.as_deref(), order, limit };
    assert_eq!(state.record_cache.rows(&range, 0), Some(Rows::new()));
    write_state(&state, 1, vec![put(table, &attempt(&mine, 1), b"hw1")]);
    assert_eq!(count(), 1);
    write_state(&state, 2, vec![delete(table, &attempt(&mine, 1))]);
    assert_eq!(count(), 0);
}

#[test]
fn courses_and_exams_are_cached_for_each_person() {
    for table in [Table::EnrollmentsByUser, Table::RunningExams] {
        let (_temp, state) = temp_state();
        let count = |user| state.read().prefix(table, [user; 26].as_slice(), None, Order::Ascending, 10).unwrap().len();
        assert_eq!([count(1), count(2)], [0, 0]);
        let to = lectern_lms::prefix_end(&[1; 26]);
        let range = Range { table, from: &[1; 26], to: to.as_deref(), order: Order::Ascending, limit: 10 };
        assert_eq!(state.record_cache.rows(&range, 0), Some(Rows::new()));

        write_state(&state, 1, vec![put(table, &group(1, 9), b"course")]);
        assert_eq!([count(1), count(2)], [1, 0]);

        write_state(&state, 2, vec![delete(table, &group(1, 9))]);
        assert_eq!([count(1), count(2)], [0, 0]);
    }
}

#[test]
fn question_bank_is_cached_until_a_question_changes() {
    let (_temp, state) = temp_state();
    let (table, order, limit) = (Table::Items, Order::Ascending, 1_000);
    let course = [1; 26];
    let read = || state.read().prefix(table, course.as_slice(), None, order, limit).unwrap();
    write_state(&state, 1, (0..200).map(|number| put(table, &attempt(&course, number), &[0; 100])).collect());

    let bank = read();
    let to = lectern_lms::prefix_end(&course);
    let range = Range { table, from: &course, to: to.as_deref(), order, limit };
    assert_eq!((bank.len(), state.record_cache.rows(&range, 1)), (200, Some(bank)));

    write_state(&state, 2, vec![put(table, &attempt(&course, 7), b"archived")]);
    assert_eq!(read()[7].1, b"archived");
}

#[test]
fn outages_before_a_date_are_cached_until_the_next_outage() {
    let (_temp, state) = temp_state();
    let table = Table::Outages;
    let latest_before = |store: &dyn Store, date: u8| {
        let rows = store.range(table, &[], Some(&[date]), Order::Descending, 1).unwrap();
        rows.first().map(|(key, _)| key[0])
    };
    write_state(&state, 1, vec![put(table, &[10], b"outage")]);
    let earlier = state.read();
    assert_eq!([5, 15, 25].map(|date| latest_before(&earlier, date)), [None, Some(10), Some(10)]);
    let range = Range { table, from: &[], to: Some(&[5]), order: Order::Descending, limit: 1 };
    assert_eq!(state.record_cache.rows(&range, 1), Some(Rows::new()));

    write_state(&state, 2, vec![put(table, &[20], b"outage")]);
    assert_eq!([5, 15, 25].map(|date| latest_before(&state.read(), date)), [None, Some(10), Some(20)]);
    assert_eq!(latest_before(&earlier, 25), Some(10));
}

#[test]
fn non_group_ranges_bypass_cache() {
    let (_temp, state) = temp_state();
    let mine = group(1, 1);
    write_state(&state, 1, (1..=3).map(|number| put(Table::Submissions, &attempt(&mine, number), b"x")).collect());
    let rows = |after: u32| {
        state
            .read()
            .prefix(Table::Submissions, &mine, Some(&attempt(&mine, after)), Order::Ascending, 10)
            .unwrap()
            .len()
    };
    assert_eq!([rows(0), rows(1), rows(2), rows(3)], [3, 2, 1, 0]);
    assert_eq!(state.read().prefix(Table::Submissions, &mine[..26], None, Order::Ascending, 2).unwrap().len(), 2);
}

/// A snapshot must contain either all of a batch or none of it, and be at least as new as the applied index.
#[test]
fn concurrent_readers_see_consistent_snapshots() {
    const KEYS: u8 = 8;
    const BATCHES: u64 = 4_000;
    let (_temp, state) = temp_state();
    let (mine, done) = (group(3, 4), AtomicBool::new(false));
    let batch = |index: u64| {
        let value = index.to_be_bytes();
        let mut changes: Vec<_> = (0..KEYS).map(|key| put(Table::Users, &[key], &value)).collect();
        changes.push(put(Table::Submissions, &attempt(&mine, u32::try_from(index).unwrap()), &value));
        changes
    };
    write_state(&state, 1, batch(1));
    assert_eq!(state.read().value(Table::Users, &[0]).unwrap(), Some(1_u64.to_be_bytes().to_vec()));
    let read = |seed: u64| {
        let mut reads = 0_u64;
        while !done.load(Ordering::Relaxed) || reads < 100 {
            reads += 1;
            let applied = state.applied.load(Ordering::SeqCst);
            let snapshot = state.read();
            let mut values = BTreeMap::new();
            for turn in 0..u64::from(KEYS) {
                let key = ((turn * 3 + seed + reads) % u64::from(KEYS)).to_be_bytes()[7];
                values.insert(key, snapshot.value(Table::Users, &[key]).unwrap().unwrap());
            }
            let last = last_row(&snapshot, &mine).unwrap();
            assert!(values.values().all(|value| *value == last), "{values:?} beside {last:?}");
            assert!(*last >= applied.to_be_bytes()[..], "{last:?} is older than {applied}");
        }
    };
    std::thread::scope(|threads| {
        for seed in 0..3 {
            threads.spawn(move || read(seed));
        }
        for index in 2..=BATCHES {
            write_state(&state, index, batch(index));
        }
        done.store(true, Ordering::Relaxed);
    });
    let value = state.record_cache.value(Table::Users, &[0], BATCHES);
    assert_eq!(value, Some(Some(BATCHES.to_be_bytes().to_vec().into())), "the latest write is cached");
}
