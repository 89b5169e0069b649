//! Converts the term simulator's stories, as release 0.8.0 stored them. They hold the oddest grades that it could give.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use flate2::read::GzDecoder;
use lectern_lms::memory::MemoryStore;
use lectern_lms::{ALL_TABLES, Change, Order, Overlay, StoreExt as _, jobs, lookup, migrations, tables};
use lectern_proto::COMMAND_VERSION;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{Advance, Command, GradeRecord};
use prost::Message as _;

/// Takes one length-delimited part from the front of `bytes`.
fn take<'a>(bytes: &mut &'a [u8]) -> &'a [u8] {
    let length = prost::decode_length_delimiter(&mut *bytes).unwrap();
    bytes.split_off(..length).unwrap()
}

/// Returns each story's name and state. `tests/released/README.md` describes the file.
fn stories() -> Vec<(String, MemoryStore)> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/released/0.8.0/stories.gz");
    let mut bytes = Vec::new();
    GzDecoder::new(File::open(path).unwrap()).read_to_end(&mut bytes).unwrap();
    let tables: BTreeMap<Vec<u8>, _> = ALL_TABLES.iter().map(|table| (format!("{table:?}").into(), *table)).collect();

    let mut stories = Vec::new();
    let mut rest = &*bytes;
    while !rest.is_empty() {
        let name = String::from_utf8(take(&mut rest).into()).unwrap();
        let mut rows = take(&mut rest);
        let mut changes = Vec::new();
        while !rows.is_empty() {
            let table = tables[take(&mut rows)];
            changes.push(Change { table, key: take(&mut rows).into(), value: Some(take(&mut rows).into()) });
        }

        let mut state = MemoryStore::default();
        state.commit(changes);
        stories.push((name, state));
    }
    stories
}

fn convert(state: &mut MemoryStore) {
    let mut overlay = Overlay::new(&*state);
    while migrations::run_next(&mut overlay).unwrap() {}
    let changes = overlay.into_changes();
    state.commit(changes);
}

/// Runs the jobs that the migrations have scheduled. No time passes.
fn run_jobs(state: &mut MemoryStore) {
    let now_ms = lookup::cluster(&*state).unwrap().now_ms;
    let mut index = 1_000_000;
    while jobs::next_due(&*state).unwrap().is_some_and(|due_ms| due_ms <= now_ms) {
        index += 1;
        let command = Command {
            version: COMMAND_VERSION,
            stamped_at_ms: now_ms,
            id_seed: format!("7{index:025}"),
            body: Some(Body::Advance(Advance::default())),
            ..Command::default()
        };

        let mut overlay = Overlay::new(&*state);
        lectern_lms::apply(index, 2, &command.encode_to_vec(), &mut overlay).unwrap();
        let changes = overlay.into_changes();
        state.commit(changes);
    }
}

fn grades(state: &MemoryStore) -> Vec<(Vec<u8>, GradeRecord)> {
    state.records(tables::Grades, (), None, Order::Ascending, usize::MAX).unwrap()
}

/// Returns each score, and whether it is posted.
fn scores(state: &MemoryStore) -> BTreeMap<Vec<u8>, (i64, bool)> {
    let score = |grade: GradeRecord| (grade.entered_score - grade.points_deducted, grade.posted);
    grades(state).into_iter().map(|(key, grade)| (key, score(grade))).collect()
}

#[test]
fn upgrade_changes_no_score_of_any_story() {
    let mut compared = 0;
    let mut has_pin = false;
    for (name, mut state) in stories() {
        let before = scores(&state);
        convert(&mut state);
        assert_eq!(scores(&state), before, "{name}, after the migrations");

        run_jobs(&mut state);
        assert_eq!(scores(&state), before, "{name}, after the jobs");

        compared += before.len();
        has_pin |= grades(&state).iter().any(|(_, grade)| grade.is_pinned && grade.is_frozen);
    }

    assert!(compared > 500, "only {compared} scores");
    assert!(has_pin, "no story needs a pin, so this test can't fail");
}
