use lectern_proto::internal::v1::ClusterRecord;
use proptest::prelude::*;

use super::*;
use crate::store::encode;
use crate::store::memory::MemoryStore;

/// An operation on the tables.
#[derive(Clone, Debug)]
enum Step {
    Put(Table, Vec<u8>, u8),
    Delete(Table, Vec<u8>),
    Keep,
    Discard,
}

/// The arguments of a range read: table, from, to, ascending and limit.
type Read = (Table, Vec<u8>, Option<Vec<u8>>, bool, usize);

fn table() -> impl Strategy<Value = Table> {
    prop_oneof![Just(Table::Users), Just(Table::UsersByName), Just(Table::UsersBySis)]
}

/// Generates keys from a small set, so that steps often touch the same key.
fn key() -> impl Strategy<Value = Vec<u8>> {
    proptest::collection::vec(prop_oneof![Just(0_u8), Just(1), Just(7), Just(255)], 0..3)
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        5 => (table(), key(), any::<u8>()).prop_map(|(table, key, value)| Step::Put(table, key, value)),
        4 => (table(), key()).prop_map(|(table, key)| Step::Delete(table, key)),
        1 => Just(Step::Keep),
        1 => Just(Step::Discard),
    ]
}

fn read() -> impl Strategy<Value = Read> {
    (table(), key(), proptest::option::of(key()), any::<bool>(), 0..8_usize)
}

fn change(table: Table, key: &[u8], value: Option<u8>) -> Change {
    Change { table, key: key.to_vec(), value: value.map(|value| vec![value]) }
}

proptest! {
    #[test]
    fn overlay_reads_match_model_store(
        base in proptest::collection::vec((table(), key(), any::<u8>()), 0..12),
        steps in proptest::collection::vec(step(), 0..40),
        reads in proptest::collection::vec(read(), 1..20),
    ) {
        let mut store = MemoryStore::default();
        store.commit(base.iter().map(|(table, key, value)| change(*table, key, Some(*value))).collect());
        let mut overlay = Overlay::new(&store);
        // `kept` is the expected state of the kept layer. `model` also includes the running command's changes.
        let (mut kept, mut model) = (store.clone(), store.clone());
        for step in steps {
            match step {
                Step::Put(table, key, value) => {
                    overlay.put(table, key.clone(), vec![value]);
                    model.commit(vec![change(table, &key, Some(value))]);
                }
                Step::Delete(table, key) => {
                    overlay.delete(table, key.clone());
                    model.commit(vec![change(table, &key, None)]);
                }
                Step::Keep => {
                    overlay.keep();
                    kept = model.clone();
                }
                Step::Discard => {
                    overlay.discard();
                    model = kept.clone();
                }
            }
        }
        for (table, from, to, ascending, limit) in &reads {
            let order = if *ascending { Order::Ascending } else { Order::Descending };
            prop_assert_eq!(overlay.value(*table, from), model.value(*table, from));
            prop_assert_eq!(
                overlay.range(*table, from, to.as_deref(), order, *limit),
                model.range(*table, from, to.as_deref(), order, *limit)
            );
        }
        overlay.discard();
        let changes = overlay.into_changes();
        store.commit(changes);
        prop_assert_eq!(store, kept);
    }
}

/// A change as a tuple of table, key and value.
type ChangeTuple<'a> = (Table, &'a [u8], Option<&'a [u8]>);

#[test]
fn digest_depends_on_changes_not_their_order() {
    let store = MemoryStore::default();
    let digest = |changes: &[ChangeTuple<'_>]| {
        let mut overlay = Overlay::new(&store);
        for (table, key, value) in changes {
            match value {
                Some(value) => overlay.put(*table, key.to_vec(), value.to_vec()),
                None => overlay.delete(*table, key.to_vec()),
            }
        }
        overlay.keep()
    };
    let (a, b): (&[u8], &[u8]) = (b"a", b"b");
    let one = digest(&[(Table::Users, a, Some(b)), (Table::Users, b, None)]);
    assert_eq!(one, digest(&[(Table::Users, b, None), (Table::Users, a, Some(b))]));
    for other in [
        digest(&[]),
        digest(&[(Table::Users, a, Some(b))]),
        digest(&[(Table::Tokens, a, Some(b)), (Table::Users, b, None)]),
        digest(&[(Table::Users, a, Some(b)), (Table::Users, b, Some(b""))]),
        digest(&[(Table::Users, b"ab", Some(b"")), (Table::Users, b, None)]),
    ] {
        assert_ne!(one, other);
    }
}

#[test]
fn cached_time_follows_cluster_record() {
    let store = MemoryStore::default();
    let mut overlay = Overlay::new(&store);
    let set_time = |overlay: &mut Overlay<'_>, now_ms: i64| {
        let record = ClusterRecord { now_ms, ..ClusterRecord::default() };
        overlay.put(Table::Cluster, lookup::CLUSTER_KEY.into(), encode(&record));
    };
    assert_eq!(overlay.now_ms(), Ok(0));
    set_time(&mut overlay, 7);
    assert_eq!(overlay.now_ms(), Ok(7));
    overlay.keep();
    set_time(&mut overlay, 8);
    assert_eq!(overlay.now_ms(), Ok(8));
    overlay.discard();
    assert_eq!(overlay.now_ms(), Ok(7));
}

#[test]
fn chunks_are_hashed_by_digest() {
    let store = MemoryStore::default();
    let digest = |key: &[u8], chunk: &[u8]| {
        let mut overlay = Overlay::new(&store);
        overlay.put(Table::Chunks, key.to_vec(), chunk.to_vec());
        overlay.keep()
    };
    assert_eq!(digest(b"a", b"one"), digest(b"a", b"two"), "only the chunk's key is hashed");
    assert_ne!(digest(b"a", b"one"), digest(b"b", b"one"));
    assert_ne!(digest(b"a", b"one"), digest(b"a", b"three"));
}
