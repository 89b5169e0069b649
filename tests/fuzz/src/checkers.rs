//! Fuzz targets for the runner: bundles of tests, and the reports that tests write.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;

use lectern_runner::contracts::{parse_junit, parse_results, parse_tap};
use lectern_runner::{Bundle, Report, StateDir};

use crate::files::split_files;

/// The files that a bundle's format gives a meaning to. Other names in the input never reach the disk.
const BUNDLE_FILES: [&str; 13] = [
    "ATest.java",
    "autograde-Makefile",
    "autograding.json",
    "classroom.yml",
    "hints.toml",
    "lab.yml",
    "pytest.ini",
    "run_autograder",
    "setup.sh",
    "test-files.txt",
    "test_a.c",
    "test_a.py",
    "visibility.toml",
];

/// Reads a bundle without running it. See [`split_files`] for the input.
pub(crate) fn bundle(bytes: &[u8]) {
    let dir = tempfile::Builder::new().permissions(Permissions::from_mode(0o755)).tempdir().expect("a folder");
    let state = StateDir::open(&dir.path().join("state")).expect("the folder is writable");
    let source = dir.path().join("bundle");
    fs::create_dir(&source).expect("the folder is writable");
    let text = String::from_utf8_lossy(bytes);
    for (name, content) in split_files(&text).into_iter().filter(|(name, _)| BUNDLE_FILES.contains(name)) {
        fs::write(source.join(name), content).expect("the folder is writable");
    }
    if let Ok(bundle) = Bundle::read(&source, &state) {
        assert!(bundle.contract.notes().iter().all(|note| !note.is_empty()));
    }
}

/// Parses a report in each format. Formats without points must give each test all of its points or none.
pub(crate) fn test_report(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    for test in [parse_junit(&text), parse_tap(&text)].into_iter().flatten().flatten() {
        assert!([0, test.max_score].contains(&test.score), "{test:?}");
    }
    drop(parse_results(bytes).map(Report::truncate_outputs));
}
