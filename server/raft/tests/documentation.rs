//! Checks that every test named in the documentation exists.

use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};

/// The number of known raft-rs and `RocksDB` pitfalls ("traps") listed in `tests/README.md`.
const TRAP_COUNT: u32 = 30;
fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// Recursively collects the names of all Rust functions and golden scripts under `folder`.
fn collect_names(folder: &Path, names: &mut BTreeSet<String>) {
    for entry in fs::read_dir(folder).unwrap().map(Result::unwrap) {
        let (path, name) = (entry.path(), entry.file_name().to_string_lossy().into_owned());
        if entry.file_type().unwrap().is_dir() {
            if name != "target" && !name.starts_with('.') {
                collect_names(&path, names);
            }
        } else if folder.ends_with("raft/tests/scripts") {
            names.insert(name);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            let text = fs::read_to_string(&path).unwrap();
            let functions = text.split("fn ").skip(1).filter_map(|rest| rest.split(['(', '<']).next());
            names.extend(functions.map(str::to_owned));
        }
    }
}

/// Returns the words in backticks that look like test names.
fn test_names_in(text: &str) -> impl Iterator<Item = &str> {
    let is_name = |word: &&str| word.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_'));
    text.split('`').skip(1).step_by(2).filter(is_name)
}

#[test]
fn every_trap_in_readme_has_existing_tests() {
    let mut existing = BTreeSet::new();
    collect_names(&root(), &mut existing);
    let text = fs::read_to_string(root().join("server/raft/tests/README.md")).unwrap();
    for trap in 1..=TRAP_COUNT {
        let row = text.lines().find(|line| line.starts_with(&format!("| {trap} ")));
        let row = row.unwrap_or_else(|| panic!("trap {trap} has no row"));
        assert!(test_names_in(row.split('|').nth(2).unwrap()).next().is_some(), "trap {trap} names no test");
    }
    let missing: Vec<&str> =
        test_names_in(&text).filter(|name| name.contains('_') && !existing.contains(*name)).collect();
    assert!(missing.is_empty(), "these tests do not exist: {missing:?}");
}
