//! Runs `tests/released/script.sh`, and compares its exit codes, JSON and files with those that each release gave.
//!
//! To record a release, set `LECTERN_RECORD_WITH` to the folder of its programs and run that release's test.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs};

use lectern_lms::levels;
use lectern_tests::program::bin_dir;
use lectern_tests::wait::{self, TIMEOUT};
use lectern_tests::{Cluster, RunResult};
use serde_json::Value;

use super::{
    Release, V0_1_0, V0_2_0, V0_3_0, V0_4_0, V0_5_0, V0_6_0, V0_7_0, collect_differences, is_corrected, parse,
    read_tsv, repository,
};

/// The JSON fields that hold sentences for people. Their wording can change.
const PROSE: [&str; 2] = ["message", "advice"];

/// The content of each file that the script wrote, by path.
type Results = BTreeMap<String, Value>;

/// Runs the steps that `release` knows on a new cluster. `level` is the feature level of `programs`.
fn run(release: Release, programs: &Path, level: u32) -> Results {
    let server = programs.join("lectern-server");
    let mut cluster = Cluster::bootstrap_with_program(1, Some(server.clone()));
    cluster.programs.push((1, server));
    cluster.start_all();
    wait::until("the programs' feature level", TIMEOUT, || (cluster.status()["feature_level"] == level).then_some(()));

    let folder = tempfile::tempdir().expect("a temporary folder");
    let output = Command::new(repository("tests/released/script.sh"))
        .args([release.version, cluster.admin_code().as_str()])
        .current_dir(folder.path())
        .env("PATH", format!("{}:{}", programs.display(), env::var("PATH").expect("PATH is set")))
        .env("LECTERN_ENDPOINTS", cluster.endpoints())
        .env_remove("LECTERN_TOKEN")
        .stdin(Stdio::null())
        .output();
    RunResult::new("script.sh".into(), output.expect("the script starts")).ok();
    let mut results = Results::new();
    read_results(&folder.path().join("results"), "script", &mut results);
    results
}

fn read_results(path: &Path, name: &str, results: &mut Results) {
    if path.is_dir() {
        for entry in fs::read_dir(path).expect("the folder is readable") {
            let entry = entry.expect("the folder is readable");
            read_results(&entry.path(), &format!("{name}/{}", entry.file_name().display()), results);
        }
        return;
    }
    let text = fs::read_to_string(path).unwrap_or_else(|error| panic!("{name}: {error}"));
    let mut value = match name.rsplit('.').next() {
        Some("json" | "csv") => parse(&text, name),
        Some("exit") => text.trim().parse::<u8>().expect("an exit code").into(),
        _ => text.into(),
    };
    clear_prose(&mut value);
    results.insert(name.into(), value);
}

fn clear_prose(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(clear_prose),
        Value::Object(fields) => {
            for (name, field) in fields {
                match field {
                    Value::String(text) if PROSE.contains(&name.as_str()) => text.clear(),
                    other => clear_prose(other),
                }
            }
        }
        _ => {}
    }
}

fn differences(old: &Results, new: &Results) -> Vec<String> {
    let mut found = Vec::new();
    for (name, value) in old {
        match new.get(name) {
            Some(other) => collect_differences(value, other, name, &mut found),
            None => found.push(format!("{name}: gone")),
        }
    }
    found
}

fn record(release: Release, programs: &Path) {
    let version = Command::new(programs.join("lectern-instructor")).arg("--version").output();
    let version = RunResult::new("--version".into(), version.expect("the release's program starts")).ok().stdout;
    assert!(version.contains(release.version), "can't record {} with {version}", release.version);
    let results = run(release, programs, release.level);
    let unstable = differences(&results, &run(release, programs, release.level));
    assert!(unstable.is_empty(), "two runs differ; mask these values in volatile.sed: {unstable:#?}");
    let lines: Vec<String> = results.iter().map(|(name, value)| format!("{name}\t{value}\n")).collect();
    fs::write(release.file("script.tsv"), lines.concat()).expect("the checkout is writable");
}

fn check(release: Release) {
    if let Some(programs) = env::var_os("LECTERN_RECORD_WITH") {
        record(release, &PathBuf::from(programs));
    }
    let rows = read_tsv(&release.file("script.tsv"));
    let recorded: Results =
        rows.iter().map(|row| (row[0].clone(), serde_json::from_str(&row[1]).expect("JSON"))).collect();
    let today = run(release, &bin_dir(), levels::NEWEST);
    let mut found = differences(&recorded, &today);
    found.retain(|difference| !is_corrected(release, difference));
    let steps = today.keys().filter(|name| name.rsplit('.').next() == Some("exit"));
    found.extend(steps.filter(|name| !recorded.contains_key(*name)).map(|name| format!("{name}: never recorded")));
    assert!(found.is_empty(), "{} results differ from {}:\n{}", found.len(), release.version, found.join("\n"));
}

#[test]
#[ignore = "needs python3"]
fn same_results_as_0_1_0() {
    check(V0_1_0);
}

#[test]
#[ignore = "needs python3"]
fn same_results_as_0_2_0() {
    check(V0_2_0);
}

#[test]
#[ignore = "needs python3"]
fn same_results_as_0_3_0() {
    check(V0_3_0);
}

#[test]
#[ignore = "needs python3"]
fn same_results_as_0_4_0() {
    check(V0_4_0);
}

#[test]
#[ignore = "needs python3"]
fn same_results_as_0_5_0() {
    check(V0_5_0);
}

#[test]
#[ignore = "needs python3"]
fn same_results_as_0_6_0() {
    check(V0_6_0);
}

#[test]
#[ignore = "needs python3"]
fn same_results_as_0_7_0() {
    check(V0_7_0);
}
