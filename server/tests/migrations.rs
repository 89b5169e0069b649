//! Runs the migrations on the term that each release stored, and replays that term's log.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::process;

use lectern_lms::memory::MemoryStore;
use lectern_lms::shapes::ValueShape;
use lectern_lms::{ALL_TABLES, Change, Order, Overlay, Store, StoreExt, Table, migrations, record_body, tables};
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{Command, Outcome, outcome};
use lectern_raft::eraftpb::{Entry, EntryType};
use lectern_server::store::StoppedNode;
use prost::Message as _;
use prost_reflect::{DescriptorPool, DynamicMessage, Value};

/// What the migrations may change: the fields of a table's records, by number. An empty list stands for a table without
/// records.
const DECLARED: &[(Table, &[u32])] = &[
    // `feature_level` and `last_migration`
    (Table::Cluster, &[2, 5]),
    // `recalculation`, `cleanup` and `grade_review`
    (Table::Schedule, &[140, 1061, 1480]),
    // `keeps_level_10` and `keeps_level_15`
    (Table::GradingPolicies, &[1481, 2620]),
    // `largest_max_score`
    (Table::CheckerVersions, &[1022]),
    // `off` and the former `knows_all_kinds`
    (Table::MailPeople, &[1, 5]),
    (Table::IdempotencyByTime, &[]),
    // The former `listed_until_ms`
    (Table::OutcomeRounds, &[3]),
    // The former `back_at_ms`, and `absences`
    (Table::Enrollments, &[503, 1460]),
    // `team_id` and `member_user_ids`
    (Table::ExtensionRequests, &[15, 16]),
    // `by_rubric`; the former `points_possible`, `frozen`, `curved`, `replaced`, `typed_total`, `unscaled` and
    // `quiz_curve`; the fields that replace them
    (Table::Grades, &[140, 400, 141, 1200, 1201, 1460, 1461, 1540, 2400, 2401, 2403, 2406, 2407, 2408, 2409, 2410]),
    (Table::Curves, &[1]),
    // `adjustment` and the former `granted_points`
    (Table::Markings, &[6, 1400]),
    // `before`, and the former `late_days`, `replaced_curve` and `granted`
    (Table::BulkGrades, &[1, 3, 1400, 1401]),
    // `rerun`
    (Table::CheckedAttempts, &[4]),
    // `began` and `only_drafts`
    (Table::Teams, &[4, 255]),
];

/// The data of a release's second node, whose log is complete in every stored term.
struct Term {
    version: String,
    state: MemoryStore,
    log: Vec<Entry>,
}

fn stored_terms() -> Vec<Term> {
    let releases = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/released")).unwrap();
    let folders = releases.map(|entry| entry.unwrap().path()).filter(|path| path.join("term.tar.gz").exists());
    let terms: Vec<Term> = folders.map(|folder| read_term(&folder)).collect();
    assert!(terms.len() >= 7, "a release's term is missing");
    terms
}

fn read_term(folder: &Path) -> Term {
    let dir = tempfile::tempdir().unwrap();
    let mut tar = process::Command::new("tar");
    tar.arg("-xzf").arg(folder.join("term.tar.gz")).arg("-C").arg(dir.path());
    assert!(tar.status().unwrap().success());

    let node = StoppedNode::open(&dir.path().join("node2/data")).unwrap();
    let database = node.state().unwrap().unwrap();
    let mut state = MemoryStore::default();
    for &table in ALL_TABLES {
        let changes = rows(&database.newest(), table).into_iter();
        state.commit(changes.map(|(key, value)| Change { table, key, value: Some(value) }).collect());
    }

    let entries = lectern_raft::inspect_entries(&node.log, 0, u64::MAX).unwrap();
    let log = entries.into_iter().map(|(_, entry)| entry.unwrap()).collect();
    Term { version: folder.file_name().unwrap().to_string_lossy().into(), state, log }
}

fn rows(store: &dyn Store, table: Table) -> BTreeMap<Vec<u8>, Vec<u8>> {
    store.range(table, &[], None, Order::Ascending, usize::MAX).unwrap().into_iter().collect()
}

/// Decodes a stored record, with the fields that today's message doesn't have. A missing row gives an empty record.
fn decode(pool: &DescriptorPool, name: &str, value: Option<&Vec<u8>>) -> DynamicMessage {
    let descriptor = pool.get_message_by_name(&format!("lectern.internal.v1.{name}")).unwrap();
    let body = value.map_or(&[][..], |value| record_body(value).unwrap());
    DynamicMessage::decode(descriptor, body).unwrap()
}

/// Returns each field of a record as text, by number.
fn fields(record: &DynamicMessage) -> BTreeSet<(u32, String)> {
    let known = record.fields().map(|(field, value)| (field.number(), format!("{value:?}")));
    let unknown = record.unknown_fields().map(|field| (field.number(), format!("{field:?}")));
    known.chain(unknown).collect()
}

fn has_unknown_fields(value: &Value) -> bool {
    match value {
        Value::Message(message) => {
            message.unknown_fields().next().is_some() || message.fields().any(|(_, value)| has_unknown_fields(value))
        }
        Value::List(items) => items.iter().any(has_unknown_fields),
        Value::Map(items) => items.values().any(has_unknown_fields),
        _ => false,
    }
}

/// Today's rules would drop an unknown field as soon as they rewrite its record.
#[test]
#[ignore = "needs the bundled RocksDB"]
fn migrations_change_only_declared_fields_and_leave_none_unknown() {
    let pool = DescriptorPool::decode(lectern_proto::DESCRIPTORS).unwrap();
    for Term { version, state, .. } in stored_terms() {
        assert_eq!(migrations::check_age(&state), Ok(Ok(())), "{version}");
        assert_eq!(migrations::is_current(&state), Ok(false), "{version}");
        let mut converted = Overlay::new(&state);
        while migrations::run_next(&mut converted).unwrap() {}

        for &table in ALL_TABLES {
            let before = rows(&state, table);
            let after = rows(&converted, table);
            let declared = DECLARED.iter().find(|(it, _)| *it == table).map(|(_, numbers)| *numbers);
            assert!(before == after || declared.is_some(), "{version}: {table:?} has changed");

            let ValueShape::Record(name) = table.shape().value else { continue };
            assert!(before.keys().all(|key| after.contains_key(key)), "{version}: {table:?} has lost a row");
            for (key, value) in &after {
                let record = decode(&pool, name, Some(value));
                if before.get(key) != Some(value) {
                    let old_fields = fields(&decode(&pool, name, before.get(key)));
                    for (number, _) in old_fields.symmetric_difference(&fields(&record)) {
                        assert!(declared.unwrap().contains(number), "{version}: field {number} of {name} has changed");
                    }
                }
                assert!(!has_unknown_fields(&Value::Message(record)), "{version}: a {name} has an unknown field");
            }
        }
    }
}

fn is_student_work(body: &Body) -> bool {
    matches!(
        body,
        Body::Pledge(_)
            | Body::PutChunk(_)
            | Body::Submit(_)
            | Body::SaveDraft(_)
            | Body::StartQuizAttempt(_)
            | Body::SaveAnswer(_)
            | Body::FinishQuizAttempt(_)
    )
}

fn is_refusal(outcome: &Outcome) -> bool {
    matches!(outcome.result, Some(outcome::Result::Refusal(_)))
}

/// Returns the log indexes of the commands that the release refused, according to the outcomes that it kept for retries.
fn refused_by_release(state: &MemoryStore) -> BTreeSet<u64> {
    let records = state.scan(tables::Idempotency, (), usize::MAX).unwrap();
    let refused = records.iter().filter(|record| is_refusal(&Outcome::decode(&*record.outcome).unwrap()));
    refused.map(|record| record.index).collect()
}

/// After a crash of all nodes of a young cluster, only the logs have its data.
#[test]
#[ignore = "needs the bundled RocksDB"]
fn whole_log_replays_without_refusing_student_work() {
    for Term { version, state, log } in stored_terms() {
        let refused_before = refused_by_release(&state);
        let empty = MemoryStore::default();
        let mut replayed = Overlay::new(&empty);
        let mut accepted = 0;

        for entry in log.iter().filter(|entry| entry.get_entry_type() == EntryType::EntryNormal) {
            let applied = migrations::replay(entry.index, entry.term, &entry.data, &mut replayed).unwrap();
            if !Command::decode(&*entry.data).unwrap().body.as_ref().is_some_and(is_student_work) {
                continue;
            }

            if is_refusal(&applied.outcome) {
                assert!(refused_before.contains(&entry.index), "{version}, entry {}: {applied:?}", entry.index);
            } else {
                accepted += 1;
            }
        }

        assert!(accepted > 0, "{version} has logged no work");
        for table in [Table::Submissions, Table::DraftRevisions, Table::QuizAttempts] {
            assert!(rows(&state, table).keys().eq(rows(&replayed, table).keys()), "{version}: {table:?}");
        }
    }
}
