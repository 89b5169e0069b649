//! Checks the workspace's layout: the crates keep to their layers, and no test is left out of the build by accident.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use lectern_tests::{RunResult, disk};
use serde_json::Value;

/// The crates in `proto/` and `crates/`, from the lowest layer up. Every other crate is above them.
const LAYERS: [&[&str]; 6] = [
    &["base", "diagnosis", "proto", "raft-protoc", "search"],
    &["documents", "grading", "rpc", "tables", "tls"],
    &["client", "course"],
    &["frontend"],
    &["tui-kit"],
    &["demo", "extract-helper", "ssh-gate"],
];

pub(crate) fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the workspace's folder")
}

/// Returns the workspace's packages, as `cargo metadata` describes them.
fn packages() -> Vec<Value> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["metadata", "--no-deps", "--offline", "--format-version=1"]).current_dir(env!("CARGO_MANIFEST_DIR"));
    let metadata = RunResult::of(&mut cargo).json();
    metadata["packages"].as_array().expect("a list of packages").clone()
}

fn targets<'a>(package: &'a Value, kind: &'a str) -> impl Iterator<Item = &'a Value> {
    package["targets"].as_array().expect("a list of targets").iter().filter(move |target| target["kind"][0] == kind)
}

fn path(value: &Value) -> PathBuf {
    value.as_str().expect("a path").into()
}

/// Returns the module name of a file or folder, or `None` if it isn't a Rust module.
fn module_name(entry: &Path) -> Option<&str> {
    let is_module = entry.extension().is_some_and(|extension| extension == "rs") || entry.join("mod.rs").exists();
    entry.file_stem()?.to_str().filter(|_| is_module)
}

/// Returns the layer of the crate in `folder`. The top-level programs share one, and the crates for tests the highest.
fn layer(folder: &Path) -> usize {
    let folder = folder.strip_prefix(root()).expect("the crate is in the workspace");
    if folder.starts_with("tests") || folder.ends_with("raft/sim") {
        return LAYERS.len() + 1;
    }
    if !folder.starts_with("crates") && !folder.starts_with("proto") {
        return LAYERS.len();
    }

    let listed = LAYERS.iter().position(|layer| layer.iter().any(|name| folder.ends_with(name)));
    listed.unwrap_or_else(|| panic!("add {} to LAYERS", folder.display()))
}

#[test]
fn crates_depend_only_on_their_layer_and_lower_ones() {
    let mut upward = Vec::new();
    for package in packages() {
        let own_layer = layer(path(&package["manifest_path"]).parent().expect("a folder"));
        for dependency in package["dependencies"].as_array().expect("a list of dependencies") {
            let Some(folder) = dependency["path"].as_str() else { continue };
            let other_layer = layer(Path::new(folder));
            let is_test_helper = dependency["kind"] == "dev" && other_layer == LAYERS.len() + 1;
            if other_layer > own_layer && !is_test_helper {
                upward.push(format!("{} depends on {}", package["name"], dependency["name"]));
            }
        }
    }
    assert!(upward.is_empty(), "{}", upward.join("\n"));
}

/// Each crate links its integration tests into one program, so a test file would never run unless `main.rs` declares it
/// as a module.
#[test]
fn every_test_file_is_compiled() {
    for package in packages() {
        let folder = path(&package["manifest_path"]).with_file_name("tests");
        let roots: Vec<PathBuf> = targets(&package, "test").map(|target| path(&target["src_path"])).collect();
        let main = fs::read_to_string(folder.join("main.rs")).unwrap_or_default();
        for entry in fs::read_dir(&folder).into_iter().flatten().flatten().map(|entry| entry.path()) {
            let Some(name) = module_name(&entry) else { continue };
            let is_compiled = roots.contains(&entry) || main.lines().any(|line| line == format!("mod {name};"));
            assert!(is_compiled, "add `mod {name};` to {}/main.rs", folder.display());
        }
    }
}

#[test]
fn every_test_program_is_run_by_the_test_script() {
    let script = include_str!("../../scripts/test");
    for package in packages() {
        for target in targets(&package, "test") {
            let name = target["name"].as_str().expect("a name");
            assert!(script.contains(&format!("--test {name}")), "scripts/test doesn't run {}", target["src_path"]);
        }
        for target in targets(&package, "bin").filter(|target| target["test"] == false) {
            let source = fs::read_to_string(path(&target["src_path"])).expect("the source is readable");
            assert!(!source.contains("#[cfg(test)]"), "{} has tests, but `test = false`", target["name"]);
        }
    }
}

/// CI must run all quick tests, so the list may name only ignored ones. This also finds a test that was renamed.
#[test]
fn long_tests_exist_and_are_ignored() {
    let mut grep = Command::new("grep");
    grep.args(["-rhF", "-A1", "--include=*.rs", "#[ignore"]);
    for package in packages() {
        let manifest = path(&package["manifest_path"]);
        let folders = ["src", "tests"].map(|name| manifest.with_file_name(name));
        grep.args(folders.iter().filter(|folder| folder.exists()));
    }
    let ignored = RunResult::of(&mut grep).ok().stdout;

    for name in include_str!("../long-tests.txt").lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let function = name.rsplit("::").next().unwrap_or(name);
        assert!(ignored.contains(&format!("fn {function}(")), "tests/long-tests.txt: {name} is not an ignored test");
    }
}

/// Returns the Rust files below a folder.
pub(crate) fn sources_in(folder: &Path) -> Vec<PathBuf> {
    assert!(folder.is_dir(), "{} is not a folder", folder.display());
    let mut files = disk::files_below(folder);
    files.retain(|path| path.extension().is_some_and(|extension| extension == "rs"));
    files
}

/// After a power cut, a rename without a sync can leave empty files under their final name.
#[test]
fn finished_files_are_published_with_a_sync() {
    // These only move files that nothing has just written, or that no later run reads.
    const MOVES: [&str; 13] = [
        "crates/frontend/src/features/coursework/starter_update/files.rs",
        "crates/frontend/src/git/starter.rs",
        "crates/base/src/atomic_file/",
        "crates/base/src/platform/",
        "runner/src/contracts/",
        "runner/src/environment/cache.rs",
        "runner/src/environment/image/default.rs",
        "runner/src/environment/image/mod.rs",
        "server/src/store/data_dir.rs",
        "server/src/store/log_db.rs",
        "server/src/store/set_aside.rs",
        "tests/",
        "tui-instructor/src/grading/similar/export.rs",
    ];
    let mut sources = Vec::new();
    for folder in packages().iter().map(|package| path(&package["manifest_path"]).with_file_name("src")) {
        if folder.exists() {
            sources.extend(sources_in(&folder));
        }
    }

    sources.retain(|path| {
        let is_test =
            path.iter().any(|name| name == "tests.rs") || path.parent().is_some_and(|it| it.ends_with("tests"));
        let is_allowed = is_test || MOVES.iter().any(|allowed| path.starts_with(root().join(allowed)));
        !is_allowed && fs::read_to_string(path).expect("a source file").contains("fs::rename")
    });
    assert!(sources.is_empty(), "use lectern_base::atomic_file::publish in {sources:?}");
}

/// A read that has timed out must not look like an empty list or an old server.
#[test]
fn apps_drop_no_error_of_a_read() {
    let apps = ["tui-student/src", "tui-instructor/src", "crates/frontend/src/features", "crates/frontend/src/git"];
    let mut dropped = Vec::new();
    for path in apps.iter().flat_map(|app| sources_in(&root().join(app))) {
        let source = fs::read_to_string(&path).expect("a source file");
        for statement in source.split([';', '{', '}']) {
            let statement: String = statement.split_whitespace().collect();
            let drops_error = [".ok()", ".unwrap_or_default()", ".unwrap_or(", ".map_or("]
                .iter()
                .any(|method| statement.contains(&format!(".await{method}")));
            // An offline copy is a file on this machine.
            if drops_error && statement.contains("session") && !statement.contains("offline::read(") {
                dropped.push(format!("{}: {statement}", path.display()));
            }
        }
    }
    assert!(dropped.is_empty(), "use `?` or `OptionalRead` in {dropped:#?}");
}
