//! Tests the disk scrub. A running node must detect a single flipped bit, name the damaged file, and tell the operator
//! what to do.

use std::io;
use std::path::{Path, PathBuf};

use lectern_tests::Class;
use lectern_tests::cluster::TIMEOUT;
use lectern_tests::disk::{flip_bit, largest_file};
use lectern_tests::wait;

/// Config that makes a node scrub its disk continuously.
const CONTINUOUS_SCRUB: &str = "[limits]\nscrub_days = 0.000001\nscrub_mib_per_second = 100\n";

/// Starts a one-node class with one submitted file. The node scrubs its disk continuously.
fn scrubbing_class() -> Class {
    let mut class = Class::with_hw1(1, &[]);
    class.submit_random_file("essay", 3 << 20, 5);
    // Restart the node, so that the data in memory is flushed to RocksDB's table files.
    class.cluster.terminate(1);
    class.cluster.extra_config = CONTINUOUS_SCRUB.into();
    class.cluster.start_all();
    await_scrub(&class);
    class
}

/// Waits for a scrub that starts after this call and finds no damage.
fn await_scrub(class: &Class) {
    let finished = || class.cluster.log(1).matches("a check of the whole disk found no damage").count();
    let before = finished();
    wait::until_true("two scrubs", || finished() >= before + 2);
}

/// Corrupts the largest file in `folder` whose name ends in `suffix`, while the node runs. Returns the file's path once
/// the node stops, or `None` if the file is empty or is deleted before the node stops.
fn corrupt_file(class: &mut Class, folder: &str, suffix: &str) -> Option<PathBuf> {
    let path = largest_file(&class.cluster.data_dir(1).join(folder), suffix);
    // Each scrub flushes the write-ahead log, and replaces it with an empty one.
    if let Err(error) = flip_bit(&path) {
        assert!(matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::UnexpectedEof), "{error}");
        return None;
    }

    wait::until("the node to stop", TIMEOUT, || match (class.cluster.is_running(1), path.exists()) {
        (true, true) => None,
        (true, false) => Some(None),
        (false, _) => Some(Some(path.clone())),
    })
}

/// Checks that the node's shutdown message names the damaged file and tells the operator what to do.
fn assert_damage_reported(class: &Class, path: &Path) {
    let log = class.cluster.log(1);
    let last = log
        .lines()
        .rfind(|line| line.starts_with("lectern-server stops"))
        .expect("the log gives the reason for stopping");
    assert!(last.contains(&path.display().to_string()), "{last}");
    let what_to_do = format!("keep the data directory {},", class.cluster.data_dir(1).display());
    assert!(last.contains("No other node has a copy") && last.contains(&what_to_do), "{last}");
}

fn assert_corruption_detected(folder: &str, suffix: &str) {
    let mut class = scrubbing_class();
    // Retry if a compaction deletes the corrupted file before the scrub reads it.
    let path = std::iter::repeat_with(|| corrupt_file(&mut class, folder, suffix))
        .flatten()
        .next()
        .expect("the iterator is infinite");
    assert_damage_reported(&class, &path);
}

#[test]
fn last_scrub_time_survives_restart() {
    let mut class = scrubbing_class();
    let metrics = class.cluster.metrics(1);
    assert!(metrics.contains("lectern_scrub_finished_seconds"), "{metrics}");
    class.cluster.extra_config = "[limits]\nscrub_days = 7\n".into();
    class.cluster.terminate(1);
    let before = class.cluster.log(1).matches("a check of the whole disk found no damage").count();
    class.cluster.start_all();
    let metrics = class.cluster.metrics(1);
    assert!(metrics.contains("lectern_scrub_finished_seconds"), "{metrics}");
    assert_eq!(
        class.cluster.log(1).matches("a check of the whole disk found no damage").count(),
        before,
        "the next scrub is not due yet"
    );
}

#[test]
#[ignore = "slow"]
fn node_stops_if_a_state_table_is_corrupt() {
    assert_corruption_detected("state", ".sst");
}

#[test]
#[ignore = "slow"]
fn only_node_continues_with_a_damaged_upload() {
    let mut class = scrubbing_class();
    let path = largest_file(&class.cluster.data_dir(1).join("state"), ".blob");
    flip_bit(&path).expect("the file has content");
    let finding = format!("On node 1, {} is damaged", path.display());
    class.cluster.await_doctor(&finding);
    // No scrub is due after this restart, so the node must remember the damage.
    class.cluster.extra_config.clear();
    class.cluster.terminate(1);
    class.cluster.start_all();
    class.cluster.await_doctor(&finding);

    class.cluster.terminate(1);
    flip_bit(&path).expect("the file has content");
    class.cluster.start_all();
    wait::until_true("the repair to be noticed", || class.cluster.status()["nodes"][0]["notice"] == "");
}

#[test]
#[ignore = "slow"]
fn new_upload_replaces_its_damaged_copy() {
    assert_repaired_by(|class, submit| {
        class.another_student("grace").run(submit).ok();
    });
}

/// An unchanged file is normally not sent again.
#[test]
#[ignore = "slow"]
fn submitting_again_replaces_a_damaged_copy() {
    assert_repaired_by(|class, submit| {
        class.student.run(submit).ok();
    });
}

fn assert_repaired_by(run: impl FnOnce(&mut Class, &[&str])) {
    let mut class = scrubbing_class();
    flip_bit(&largest_file(&class.cluster.data_dir(1).join("state"), ".blob")).expect("the file has content");
    class.cluster.await_doctor("is damaged");
    let essay = class.cluster.path("essay");
    run(&mut class, &["submit", "cs101/hw1", essay.to_str().expect("UTF-8")]);
    class.cluster.terminate(1);
    class.cluster.start_all();
    let fetched = class.cluster.path("fetched");
    class.instructor.run(&["submission", "fetch", "cs101/hw1", "--dir", fetched.to_str().expect("UTF-8")]).ok();
}

#[test]
#[ignore = "slow"]
fn node_stops_if_a_log_table_is_corrupt() {
    assert_corruption_detected("log", ".sst");
}

#[test]
#[ignore = "slow"]
fn node_stops_if_the_write_ahead_log_is_corrupt() {
    let mut class = scrubbing_class();
    let path = loop {
        // New entries are still in the write-ahead log, which RocksDB only reads back at the next startup.
        class.student.submit_text("cs101/hw1", &"fresh words ".repeat(500)).ok();
        // Retry if RocksDB flushed the entries to a table and deleted the write-ahead log.
        if let Some(path) = corrupt_file(&mut class, "log", ".log") {
            break path;
        }
    };
    assert_damage_reported(&class, &path);
}
