//! Disks that fail, fill up, rot or forget: the node says what happened and stops, and is never believed wrongly.

use std::io::Write as _;
use std::path::{Path, PathBuf};

use lectern_tests::cluster::{PATIENCE, STEADY_LEADER};
use lectern_tests::disk::SmallDisk;
use lectern_tests::load::{client, save_drafts};
use lectern_tests::{Class, Cluster, Ran, wait};

/// The disk that fills up, and what is handed in until it does.
const DISK_MIB: u32 = 48;
const ESSAY_MIB: u32 = 3;
/// Disks with room, the reserve that files leave free, and disks with less.
const ROOMY_MIB: u32 = 1_024;
const RESERVE_MIB: u32 = 512;
const SCANT_MIB: u32 = 400;

/// A follower of the cluster.
fn follower(class: &mut Class) -> u32 {
    let leader = class.cluster.await_leader();
    (1..=3).find(|node| *node != leader).expect("three nodes")
}

/// Waits until a node has stopped by itself; returns what it said.
fn await_stop(class: &mut Class, node: u32) -> String {
    wait::until(&format!("node {node} to stop"), PATIENCE, || (!class.cluster.runs(node)).then_some(()));
    let status = class.cluster.collect(node);
    assert!(!status.success(), "node {node} ended with {status}:\n{}", class.cluster.log(node));
    class.cluster.log(node)
}

/// Bytes that no compression makes smaller and no other seed repeats.
fn noise(seed: u32, mib: u32) -> Vec<u8> {
    let mut state = u64::from(seed);
    let step = || {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        state.to_be_bytes()[0]
    };
    std::iter::repeat_with(step).take((mib as usize) << 20).collect()
}

/// A class of three nodes, each of which does at every sync of its log what its file `syncN` says.
fn with_faulty_syncs(config: &str) -> Class {
    let mut cluster = Cluster::found(3);
    cluster.extra_config = config.into();
    for node in 1..=3 {
        let file = cluster.path(&format!("sync{node}"));
        std::fs::write(&file, "").expect("the folder is writable");
        cluster.node_env.push((node, "LECTERN_FAULT_LOG_SYNC".into(), format!("@{}", file.display())));
    }
    let class = Class::of(cluster);
    class.assignment("hw1", &[]);
    class
}

fn submit(class: &Class, text: &str) {
    class.student.run_with_input(&["submit", "cs101/hw1", "--text", "-"], text).ok();
}

#[test]
fn a_sync_that_fails_ends_the_process_and_what_was_acknowledged_is_there() {
    let mut class = with_faulty_syncs("");
    // First a follower, then, when it is back, the leader.
    let follower = follower(&mut class);
    for round in 1..=2 {
        let node = if round == 1 { follower } else { class.cluster.await_leader() };
        class.file(&format!("sync{node}"), "fail");
        submit(&class, &format!("while a disk fails, {round}"));
        let said = await_stop(&mut class, node);
        assert!(said.contains("lectern-server aborts:") && said.contains("Input/output error"), "{said}");
        submit(&class, &format!("without node {node}"));
        class.file(&format!("sync{node}"), "");
        class.cluster.start_node(node);
        class.cluster.await_caught_up();
    }
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 4);
    class.cluster.assert_none_stopped();
}

#[test]
fn a_leader_whose_disk_is_slow_hands_over_to_a_node_that_is_up_to_date() {
    let mut class = with_faulty_syncs(STEADY_LEADER);
    let client = client(&class.student, &class.cluster.endpoints());
    let slow = class.cluster.await_leader();
    class.file(&format!("sync{slow}"), "50-200");
    wait::until("another leader", PATIENCE, || {
        save_drafts(&client, 8, 80);
        (class.cluster.await_leader() != slow).then_some(())
    });
    let said = class.cluster.log(slow);
    assert!(said.contains("this node's disk holds up all writes: it hands leadership over to node"), "{said}");
    class.cluster.assert_none_stopped();
}

/// Hands in a file that differs from the others by its number.
fn hand_in_file(class: &Class, number: u32) -> Ran {
    let essay = class.file("essay.txt", noise(number, 1));
    class.student.run(&["submit", "cs101/hw1", &essay])
}

#[test]
fn below_the_reserve_no_file_is_taken_and_texts_grades_and_deletions_go_on() {
    let mut class = Class::on(3);
    class.assignment("hw1", &[]);
    class.instructor.run(&["material", "add", "cs101", &class.file("notes.md", "# Notes\n"), "--slug", "notes"]).ok();
    class.cluster.extra_config = format!("[limits]\ndisk_reserve_mib = {RESERVE_MIB}\n");
    (1..=3).for_each(|node| class.cluster.kill(node));
    let disks: Vec<SmallDisk> = (1..=3).map_while(|node| SmallDisk::under(&class.cluster, node, ROOMY_MIB)).collect();
    if disks.len() < 3 {
        return;
    }
    class.cluster.start_all();
    hand_in_file(&class, 1).ok();
    // Of one disk alone only leadership takes notice.
    let first = class.cluster.await_leader();
    disks[first as usize - 1].resize(SCANT_MIB);
    wait::until("another leader", PATIENCE, || (class.cluster.await_leader() != first).then_some(()));
    hand_in_file(&class, 2).ok();

    for disk in &disks {
        disk.resize(SCANT_MIB);
    }
    let refused =
        wait::until("files to be refused", PATIENCE, || Some(hand_in_file(&class, 3)).filter(|ran| ran.code != 0));
    let refused = refused.refused(1, "DISKS_FULL");
    assert!(refused["error"]["message"].as_str().is_some_and(|words| words.contains("deletions still work")));
    wait::until("the status to say so", PATIENCE, || {
        class.cluster.status().to_string().contains("MiB free, less than its reserve of 512 MiB").then_some(())
    });
    submit(&class, "a text is small");
    class.instructor.run(&["grade", "set", "cs101/hw1", "ada", "9", "--attempt", "3"]).ok();
    class.instructor.run(&["material", "remove", "cs101/notes"]).ok();

    for disk in &disks {
        disk.resize(ROOMY_MIB);
    }
    wait::until("files to be taken again", PATIENCE, || (hand_in_file(&class, 3).code == 0).then_some(()));
    class.cluster.assert_none_stopped();
}

/// Writes a file until nothing is free.
fn fill_up_with(path: &Path) {
    let mut file = std::fs::File::create(path).expect("there is room");
    let block = vec![0; 64 << 10];
    while file.write_all(&block).is_ok() {}
}

#[test]
fn a_full_disk_stops_the_node_with_what_to_do_and_room_brings_it_back() {
    let mut class = Class::on(3);
    class.assignment("hw1", &[]);
    let node = follower(&mut class);
    class.cluster.kill(node);
    let Some(disk) = SmallDisk::under(&class.cluster, node, DISK_MIB) else {
        return;
    };
    class.cluster.start_node(node);
    class.cluster.await_caught_up();
    fill_up_with(&class.cluster.data_dir(node).join("filler"));
    // RocksDB takes room for what it is about to write in advance: the first essays fit although nothing is free.
    let mut attempts = 0_u32;
    while class.cluster.runs(node) && attempts <= DISK_MIB / ESSAY_MIB {
        attempts += 1;
        let essay = class.file("essay.txt", noise(attempts, ESSAY_MIB));
        class.student.run(&["submit", "cs101/hw1", &essay]).ok();
    }
    let said = await_stop(&mut class, node);
    assert!(said.contains("lectern-server") && said.contains("the disk is full; free some space on it"), "{said}");
    submit(&class, "two are enough");
    // The filler may have taken too little: a starting node writes out what was in memory.
    disk.resize(ROOMY_MIB);
    class.cluster.start_node(node);
    class.cluster.await_caught_up();
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), attempts as usize + 1);
    class.cluster.assert_none_stopped();
}

#[test]
fn a_node_whose_disk_was_filled_by_half_a_snapshot_starts_without_it() {
    starts_without("staging/partial");
}

#[test]
fn a_node_whose_disk_was_filled_by_what_a_backup_had_kept_starts_without_it() {
    starts_without("backup/01ARZ3NDEKTSV4RRFFQ69G5FAV");
}

/// Fills a node's disk with this directory of it, which an earlier process has left.
fn starts_without(left: &str) {
    let mut class = Class::on(3);
    let node = follower(&mut class);
    class.cluster.kill(node);
    let Some(_disk) = SmallDisk::under(&class.cluster, node, DISK_MIB) else {
        return;
    };
    let left = class.cluster.data_dir(node).join(left);
    std::fs::create_dir_all(&left).expect("there is room");
    std::fs::write(left.join("CURRENT"), "MANIFEST-000004\n").expect("there is room");
    fill_up_with(&left.join("000009.blob"));
    class.cluster.start_node(node);
    class.cluster.await_caught_up();
    assert!(!left.exists());
    class.cluster.assert_none_stopped();
}

/// The largest file in a directory whose name ends so.
fn largest(dir: &Path, suffix: &str) -> PathBuf {
    let files = std::fs::read_dir(dir).expect("it is there").map(|entry| entry.expect("readable").path());
    let named = files.filter(|path| path.to_string_lossy().ends_with(suffix));
    let size = |path: &PathBuf| std::fs::metadata(path).map_or(0, |metadata| metadata.len());
    named.max_by_key(size).unwrap_or_else(|| panic!("no *{suffix} in {}", dir.display()))
}

/// Turns one bit over at each of these parts of a file.
fn rot(file: &Path, parts: impl Iterator<Item = f64>) {
    let mut bytes = std::fs::read(file).expect("it is there");
    #[allow(
        clippy::cast_precision_loss,
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "a place in a file"
    )]
    for part in parts {
        let at = (bytes.len() as f64 * part) as usize;
        bytes[at] ^= 0x10;
    }
    std::fs::write(file, bytes).expect("the folder is writable");
}

#[test]
fn a_flipped_bit_in_the_log_is_found_at_the_start_and_nothing_is_made_up() {
    let mut class = Class::on(3);
    class.assignment("hw1", &[]);
    (1..=10).for_each(|round| submit(&class, &format!("round {round}")));
    class.cluster.await_caught_up();
    let node = follower(&mut class);
    class.cluster.kill(node);
    let log = class.cluster.data_dir(node).join("log");
    rot(&largest(&log, ".log"), std::iter::once(0.5));
    class.cluster.start_node(node);
    let said = await_stop(&mut class, node);
    // A length that is too large reads like a write that was cut off. The state knows better.
    let is_damage = said.contains("Corruption") && said.contains("the disk returned damaged data");
    assert!(is_damage || said.contains("it has lost its tail"), "{said}");
    assert!(said.contains("let it join again under a new number"), "{said}");
    submit(&class, "two are enough");
}

#[test]
fn flipped_bits_in_the_state_stop_the_node_before_it_answers_wrongly() {
    let mut class = Class::on(3);
    class.assignment("hw1", &[]);
    (1..=10).for_each(|round| submit(&class, &format!("round {round}")));
    let node = follower(&mut class);
    class.cluster.await_caught_up();
    // A node that is told to stop writes everything into tables.
    assert_eq!(class.cluster.terminate(node), Some(0));
    let state = class.cluster.data_dir(node).join("state/initial");
    rot(&largest(&state, ".sst"), (0..40).map(|part| f64::from(part) / 100.0));
    class.cluster.start_node(node);
    let said = await_stop(&mut class, node);
    assert!(said.contains("Corruption") || said.contains("damaged"), "{said}");
    submit(&class, "two are enough");
}

#[test]
fn a_node_whose_state_differs_from_the_others_stops_and_they_go_on() {
    let mut class = Class::on(3);
    class.assignment("hw1", &[]);
    let node = follower(&mut class);
    class.cluster.kill(node);
    class.cluster.node_env.push((node, "LECTERN_FAULT_STATE_HASH".into(), "differs".into()));
    class.cluster.start_node(node);
    class.cluster.await_caught_up();
    let client = client(&class.student, &class.cluster.endpoints());
    // States are compared after every 1,000 entries, among nodes that are connected in that moment.
    wait::until("the comparison", PATIENCE, || {
        save_drafts(&client, 50, 1_000);
        (!class.cluster.runs(node)).then_some(())
    });
    let said = await_stop(&mut class, node);
    assert!(said.contains("lectern-server stops:") && said.contains("differs from"), "{said}");
    // As a supervisor does.
    class.cluster.start_node(node);
    let said = await_stop(&mut class, node);
    assert!(said.contains("must not be started again on its data directory"), "{said}");
    submit(&class, "two are enough");
    class.cluster.assert_none_stopped();
}
