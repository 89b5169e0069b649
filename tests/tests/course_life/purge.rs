//! Tests that deleted text is removed from every file on every node and runner.
//!
//! The test scans the files for the deleted text. RocksDB and the search index compress their files, so a scan could
//! miss compressed text. Each text here is therefore random, because compression leaves random text unchanged. Any 12
//! consecutive bytes of a text count as a match. Two control checks show that the scan works. Before the deletion, the
//! scan must find each text. After the deletion, the scan must still find a classmate's texts in the rewritten files.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use lectern_tests::cluster::TIMEOUT;
use lectern_tests::program::Person;
use lectern_tests::runners::Runners;
use lectern_tests::{Class, disk, wait};
use memchr::memmem::Finder;

const AUTOGRADER: &str = r#"#!/bin/bash
echo "{\"tests\": [{\"name\": \"a\", \"score\": 1, \"max_score\": 1, \"output\": \"$(rev submission/small)\"}]}" \
  > results/results.json
"#;

/// Returns a random-looking word of 36 characters, derived from `name`.
fn word(name: &str) -> String {
    format!("w{}", &blake3::hash(name.as_bytes()).to_hex()[..35])
}

/// Returns the files under `folder` that contain a part of `word`.
fn files_with(folder: &Path, word: &str) -> Vec<PathBuf> {
    let parts: Vec<Finder<'_>> = word.as_bytes().chunks(12).map(Finder::new).collect();
    let mut files = disk::files_below(folder);
    // Ignore errors, because a running node may delete files at any time.
    files.retain(|path| fs::read(path).is_ok_and(|bytes| parts.iter().any(|part| part.find(&bytes).is_some())));
    files
}

/// Returns the top-level folders of a node's data directory, such as `log`, that contain a part of `word`.
fn folders_with(class: &Class, node: u32, word: &str) -> BTreeSet<String> {
    let root = class.cluster.data_dir(node);
    let top = |path: PathBuf| path.strip_prefix(&root).ok()?.iter().next()?.to_str().map(str::to_owned);
    files_with(&root, word).into_iter().filter_map(top).collect()
}

#[track_caller]
fn assert_gone(folder: &Path, words: &[String]) {
    for word in words {
        assert_eq!(files_with(folder, word), [] as [PathBuf; 0], "{word} of {words:?}");
    }
}

/// A student whose username, name and texts are random words.
struct Student {
    username: String,
    /// The words that must also appear in the search index's files. Thread titles are left out, because the index
    /// stores only their search terms, not their text. Those terms share index segments with the words listed here, so
    /// checking these words is enough.
    searchable: Vec<String>,
    /// All of the student's random words.
    words: Vec<String>,
}

impl Student {
    fn new(class: &Class, seed: &str) -> Self {
        let [username, name, text, small, large, draft, title, question, reply] =
            ["username", "name", "text", "small", "large", "draft", "title", "question", "reply"]
                .map(|part| word(&format!("{seed} {part}")));
        let person: Person = class.cluster.account(&class.admin, &username, &name).with_program("lectern-student");
        class.instructor.run(&["roster", "add", "cs101", &username]).ok();
        // The content of a small submitted file is stored in a RocksDB table file. The content of a large one is stored
        // in a blob file.
        class.file(&format!("{seed}/small"), &small);
        let filler: String = (0..200).map(|line| word(&format!("{seed} {line}")) + "\n").collect();
        class.file(&format!("{seed}/large"), format!("{large}\n{filler}"));
        person.run(&["submit", "cs101/hw1", class.cluster.path(seed).to_str().expect("UTF-8")]).ok();
        person.submit_text("cs101/essay", &text).ok();
        person.run(&["draft", "save", "cs101/essay", &class.file(&format!("{seed}.md"), &draft)]).ok();
        person.run(&["thread", "ask", "cs101", "--title", &title, "--body", &question]).ok();
        person.run(&["thread", "reply", "cs101/1", "--body", &reply]).ok();
        let output: String = small.chars().rev().collect();
        wait::until_true("the check", || person.run(&["check", "show", "cs101/hw1"]).stdout.contains(&output));
        let searchable = vec![question, reply];
        let words = [&[username.clone(), name, text, small, large, draft, title, output][..], &searchable].concat();
        Self { username, searchable, words }
    }

    /// Waits until every word is found in the node's `state` folder and in the `also_in` folders. The searchable words
    /// must also be found in the node's search index.
    fn await_on_disk(&self, class: &Class, node: u32, also_in: &[&str]) {
        for word in &self.words {
            let index = self.searchable.contains(word).then_some("search");
            let expected: Vec<&str> = also_in.iter().copied().chain(["state"]).chain(index).collect();
            wait::until_ok(&format!("{word} on node {node}"), TIMEOUT, || {
                let found = folders_with(class, node, word);
                if expected.iter().all(|folder| found.contains(*folder)) { Ok(()) } else { Err(format!("{found:?}")) }
            });
        }
    }
}

fn is_purged(class: &Class, node: u32) -> bool {
    class.cluster.data_dir(node).join("last-purge").exists()
}

#[test]
#[ignore = "needs bubblewrap"]
fn purge_removes_deleted_text_from_all_files() {
    let mut class = Class::with_hw1(3, &[]);
    class.assignment("essay", &[]);
    class.file("tests/run_autograder", AUTOGRADER);
    let runners = Runners::connect(&class);
    class.instructor.run(&["checker", "set", "cs101/hw1", class.cluster.path("tests").to_str().expect("UTF-8")]).ok();
    let runner = runners.start(&class, "runner");
    class.student.run(&["thread", "ask", "cs101", "--title", "Room?", "--body", "Where do we meet?"]).ok();
    let (erased, classmate) = (Student::new(&class, "erased"), Student::new(&class, "classmate"));
    // A runner deletes its copy of the submission after each check.
    assert_gone(&runners.path("runner"), &erased.words);
    runner.terminate();

    // Restart the nodes, so that RocksDB writes all of its data to table and blob files.
    class.cluster.await_caught_up();
    for node in 1..=3 {
        class.cluster.terminate(node);
    }
    class.cluster.start_all();
    for node in 1..=3 {
        erased.await_on_disk(&class, node, &["log"]);
    }

    // Node 3 is down during the erasure and the purge. It also has leftovers of a snapshot that it never installed.
    class.cluster.terminate(3);
    let partial = class.cluster.data_dir(3).join("staging/partial");
    fs::create_dir_all(&partial).expect("writable");
    fs::write(partial.join("000001.blob"), erased.words.concat()).expect("writable");
    class.cluster.await_leader();
    class.admin.run(&["account", "erase", &erased.username, "--with-work", "--reason", "asked", "--yes"]).ok();
    assert_ne!(class.cluster.monitor().run(&["purge"]).code, 0, "only operators may purge");
    let unfinished = class.cluster.run_as_operator(&["purge"]);
    let error = unfinished.refused(4, "NOT_YET").to_string();
    assert!(error.contains("(node 3: does not answer)"), "{error}");
    for node in [1, 2] {
        assert_gone(&class.cluster.data_dir(node), &erased.words);
        classmate.await_on_disk(&class, node, &[]);
    }
    class.cluster.start_node(3);
    wait::until_true("the purge of node 3", || is_purged(&class, 3));
    assert_gone(&class.cluster.data_dir(3), &erased.words);
    classmate.await_on_disk(&class, 3, &[]);
    let download = class.cluster.path("download");
    let args = ["submission", "fetch", "cs101/hw1", "--dir", download.to_str().expect("UTF-8")];
    class.instructor.run(&args).ok();
    assert_eq!(files_with(&download, &word("classmate large")).len(), 1, "the rewritten file is intact");

    // Deleting the course also deletes the classmate's work, but not their account.
    for username in ["ada", &classmate.username] {
        class.instructor.run(&["grade", "final", "cs101", username, "I"]).ok();
    }
    class.instructor.run(&["course", "complete", "cs101"]).ok();
    class.admin.run(&["course", "delete", "cs101", "--with-work", "--yes"]).ok();
    assert_eq!(class.cluster.run_as_operator(&["purge"]).json()["done"], true);
    for node in 1..=3 {
        assert_gone(&class.cluster.data_dir(node), &classmate.words[2..]);
    }
    class.cluster.assert_none_stopped();
}
