//! Runs `tests/released/script.sh`, and compares its exit codes, JSON and files with those that the last release gave.
//!
//! To record that release, set `LECTERN_RECORD_WITH` to the folder of its programs and run the test.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs};

use lectern_tests::program::bin_dir;
use lectern_tests::{Cluster, RunResult};
use serde_json::Value;

use super::{LATEST, collect_differences, is_corrected, parse, read_tsv, repository};

/// The JSON fields that hold sentences for people. Their wording can change.
const PROSE: [&str; 2] = ["message", "advice"];

/// The content of each file that the script wrote, by path.
type Results = BTreeMap<String, Value>;

/// Runs the script on a new cluster, with the programs in a folder.
fn run(programs: &Path) -> Results {
    let server = programs.join("lectern-server");
    let mut cluster = Cluster::bootstrap_with_program(1, Some(server.clone()));
    cluster.programs.push((1, server));
    cluster.start_all();

    let folder = tempfile::tempdir().expect("a temporary folder");
    let mut script = Command::new(repository("tests/released/script.sh"));
    script.arg(cluster.admin_code()).current_dir(folder.path()).stdin(Stdio::null());
    script.env("PATH", format!("{}:{}", programs.display(), env::var("PATH").expect("PATH is set")));
    script.env("LECTERN_ENDPOINTS", cluster.endpoints()).env_remove("LECTERN_TOKEN");
    RunResult::of(&mut script).ok();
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

fn record(programs: &Path) {
    let version = RunResult::of(Command::new(programs.join("lectern-instructor")).arg("--version")).ok().stdout;
    assert!(version.contains(LATEST.version), "can't record {} with {version}", LATEST.version);
    let results = run(programs);
    let unstable = differences(&results, &run(programs));
    assert!(unstable.is_empty(), "two runs differ; mask these values in volatile.sed: {unstable:#?}");
    let lines: Vec<String> = results.iter().map(|(name, value)| format!("{name}\t{value}\n")).collect();
    fs::write(LATEST.file("script.tsv"), lines.concat()).expect("the checkout is writable");
}

#[test]
#[ignore = "needs python3"]
fn same_results_as_last_release() {
    if let Some(programs) = env::var_os("LECTERN_RECORD_WITH") {
        record(&PathBuf::from(programs));
    }
    let rows = read_tsv(&LATEST.file("script.tsv"));
    let recorded: Results =
        rows.iter().map(|row| (row[0].clone(), serde_json::from_str(&row[1]).expect("JSON"))).collect();
    let today = run(&bin_dir());
    let mut found = differences(&recorded, &today);
    found.retain(|difference| !is_corrected(LATEST, difference));
    let steps = today.keys().filter(|name| name.rsplit('.').next() == Some("exit"));
    found.extend(steps.filter(|name| !recorded.contains_key(*name)).map(|name| format!("{name}: never recorded")));
    assert!(found.is_empty(), "{} results differ from {}:\n{}", found.len(), LATEST.version, found.join("\n"));
}
