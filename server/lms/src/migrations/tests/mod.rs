//! Tests of the conversion. Each test gives today's rows an old shape, and converts them.

mod grades;
mod old_log;
mod records;

use lectern_proto::internal::v1::FoundCluster;
use lectern_proto::v1::{AccountRights, CourseState, EnrollmentType};
use prost::Message;

use super::*;
use crate::fixture::Class;
use crate::store::StoreExt;
use crate::store::memory::MemoryStore;
use crate::store::overlay::Change;
use crate::store::tables::{Holds, Table};
use crate::testing::World;

impl World {
    /// Marks the state as stored by a release with this format, and converts it.
    pub(crate) fn convert_from(&mut self, format: u32) {
        self.set_old_format(format);
        while step(&mut self.store) {}
    }

    fn set_old_format(&mut self, format: u32) {
        let cluster =
            ClusterRecord { feature_level: format, last_migration: 0, ..lookup::cluster(&self.store).unwrap() };
        self.put(tables::Cluster, lookup::CLUSTER_KEY, encode(&cluster));
    }

    /// Changes every record of a table.
    pub(crate) fn edit_all<M: Message + Default, T: Holds<M>>(&mut self, table: T, change: impl Fn(&mut M)) {
        for (key, mut record) in self.store.records(table, (), None, crate::Order::Ascending, usize::MAX).unwrap() {
            change(&mut record);
            self.store.commit(vec![Change { table: table.into(), key, value: Some(encode(&record)) }]);
        }
    }

    /// Adds encoded fields to a stored record.
    fn append(&mut self, table: Table, key: Vec<u8>, fields: &[u8]) {
        let mut value = self.store.value(table, &key).unwrap().unwrap();
        value.extend(fields);
        self.store.commit(vec![Change { table, key, value: Some(value) }]);
    }
}

/// Runs one step of the conversion. Returns false if there was none left.
fn step(store: &mut MemoryStore) -> bool {
    let mut overlay = Overlay::new(store);
    let has_run = run_next(&mut overlay).unwrap();
    let changes = overlay.into_changes();
    store.commit(changes);
    has_run
}

/// Encodes a field with a number as its value. Tests use it for fields that today's records no longer have.
fn number_field(number: u32, value: i64) -> Vec<u8> {
    let mut bytes = Vec::new();
    prost::encoding::int64::encode(number, &value, &mut bytes);
    bytes
}

#[test]
fn new_cluster_is_current() {
    let mut world = World::new();
    world.store = MemoryStore::default();
    assert_eq!(is_current(&world.store), Ok(true));
    assert!(!step(&mut world.store));

    let found = FoundCluster { cluster_id: "c".into(), admin_username: "root".into(), ..FoundCluster::default() };
    world.send("", found).unwrap();
    assert_eq!(lookup::cluster(&world.store).unwrap().feature_level, FORMAT);
    assert!(!step(&mut world.store));
}

/// A conversion that is interrupted must still know which format it began with.
#[test]
fn format_changes_with_the_last_step() {
    let mut world = Class::new().world;
    world.set_old_format(9);
    for number in 0..LAST {
        let cluster = lookup::cluster(&world.store).unwrap();
        assert_eq!((cluster.feature_level, cluster.last_migration), (9, number));
        assert_eq!(is_current(&world.store), Ok(false));
        assert!(step(&mut world.store));
    }

    assert_eq!(lookup::cluster(&world.store).unwrap().feature_level, FORMAT);
    assert_eq!(is_current(&world.store), Ok(true));
}

#[test]
fn new_format_or_new_migration_alone_takes_one_step() {
    for (feature_level, last_migration) in [(FORMAT - 1, LAST), (FORMAT, LAST - 1)] {
        let mut world = World::new();
        let cluster = ClusterRecord { feature_level, last_migration, ..ClusterRecord::default() };
        world.put(tables::Cluster, lookup::CLUSTER_KEY, encode(&cluster));

        assert!(step(&mut world.store));
        assert_eq!(is_current(&world.store), Ok(true));
    }
}

#[test]
fn jobs_start_only_for_the_formats_that_need_them() {
    // The class has two running courses, each with course grades and scores to review.
    for (format, jobs) in [(8, 5), (9, 5), (10, 4), (11, 4), (15, 4)] {
        let mut world = Class::new().world;
        world.convert_from(format);
        assert_eq!(world.store.len(Table::Schedule), jobs, "format {format}");
    }
}

#[test]
fn state_below_first_format_converts_unless_a_course_is_in_use() {
    let mut empty = World::new();
    let course_id = empty.course("cs101");
    let ines = empty.person("ines", AccountRights::default());
    empty.enroll(&course_id, &ines, EnrollmentType::Instructor);
    empty.set_old_format(1);

    let published = empty.clone();
    empty.edit_all(tables::Courses, |course| course.set_state(CourseState::Unpublished));
    let mut with_student = empty.clone();
    with_student.enroll(&course_id, &ines, EnrollmentType::Student);

    for mut world in [published, with_student] {
        let message = check_age(&world.store).unwrap().unwrap_err().to_string();
        assert!(message.contains("feature level 1,") && message.contains("lectern-server 0.1"), "{message}");
        world.set_old_format(8);
        assert_eq!(check_age(&world.store), Ok(Ok(())));
    }

    assert_eq!(check_age(&empty.store), Ok(Ok(())));
    empty.convert_from(1);
    assert_eq!(is_current(&empty.store), Ok(true));
}

#[test]
fn update_keeps_fields_that_it_does_not_know() {
    #[derive(Message)]
    struct Known {
        #[prost(int64, tag = "2")]
        dropped: i64,
        #[prost(int64, tag = "3")]
        added: i64,
    }

    let record = |fields: [(u32, i64); 3]| {
        let fields = fields.into_iter().flat_map(|(number, value)| number_field(number, value));
        encode(&()).into_iter().chain(fields).collect::<Vec<u8>>()
    };
    let base = MemoryStore::default();
    let mut store = Overlay::new(&base);
    store.put(Table::Mailing, b"key".into(), record([(1, 10), (2, 20), (900, 0)]));

    rows::update(&mut store, Table::Mailing, b"key", |it: &mut Known| it.added = std::mem::take(&mut it.dropped))
        .unwrap();
    assert_eq!(store.value(Table::Mailing, b"key"), Ok(Some(record([(1, 10), (3, 20), (900, 0)]))));
}

#[test]
fn rows_beyond_the_first_batch_are_converted() {
    let mut class = Class::new();
    for number in 0..600 {
        class.world.course(&format!("course-{number}"));
    }
    class.world.convert_from(10);
    assert_eq!(class.world.store.len(Table::Schedule), 2 * 602);
}
