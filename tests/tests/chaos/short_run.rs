//! Short chaos runs with real processes and real faults. Build the workspace's programs first with
//! `cargo build`, or use `scripts/test`.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::{Command, Stdio};

use lectern_tests::program::bin_dir;
use lectern_tests::{RunResult, wait};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;

fn chaos(args: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_lectern-chaos"));
    command.args(args).arg("--bin").arg(bin_dir()).stdin(Stdio::null());
    command
}

/// Runs `lectern-chaos` to completion. Returns its JSON report and its standard error.
fn run_chaos(args: &[&str]) -> (Value, String) {
    let ran = RunResult::of(&mut chaos(args));
    let stderr = ran.stderr.clone();
    (ran.last_json_line(), stderr)
}

fn count_servers_in(dir: &Path) -> usize {
    let processes = fs::read_dir("/proc").expect("/proc is there");
    let commands = processes.flatten().filter_map(|entry| fs::read(entry.path().join("cmdline")).ok());
    let dir = dir.display().to_string();
    let is_server = |command: &Vec<u8>| {
        let command = String::from_utf8_lossy(command);
        command.contains("lectern-server") && command.contains(&format!("{dir}/node"))
    };
    commands.filter(is_server).count()
}

#[test]
#[ignore = "long drill"]
fn short_run_has_no_violations() {
    let (report, stderr) = run_chaos(&["--seconds", "40", "--min-faults", "7", "--seed", "1", "--json"]);
    assert_eq!(report["violations"], 0, "{report}");
    assert_eq!(report["undecided"], 0, "{report}");
    assert!(report["operations"].as_u64() > Some(500), "{report}\n{stderr}");
    let kinds = report["faults"].as_object().map_or(0, serde_json::Map::len);
    assert!(kinds >= 6, "too few kinds of faults were injected: {report}\n{stderr}");
    assert!(report["longest_pause_ms"].is_u64(), "{report}");
    let checks = &report["checks"];
    assert!(checks["results"].as_u64() > Some(10) && checks["versions"].as_u64() > Some(1), "{report}\n{stderr}");
    assert!(checks["faults"]["kill_runner"].is_u64() && checks["faults"]["pause_runner"].is_u64(), "{report}");
    for kind in ["grades", "policies", "folders", "compared_grades", "pushes"] {
        assert!(report["coursework"][kind].as_u64() > Some(0), "no {kind}: {report}");
    }
}

/// A wrapper around bubblewrap that overwrites the submission before the checker reads it.
const TAMPERING_BWRAP: &str = r#"#!/bin/bash
[ "${*: -1}" = 'exec /autograder/run_autograder' ] || exec BWRAP "$@"
exec BWRAP "${@:1:$#-1}" 'echo value 999999 > submission/submission.txt; ./run_autograder'
"#;

#[test]
#[ignore = "long drill"]
fn detects_runner_that_checks_the_wrong_submission() {
    // Sandboxed programs run as other users and need access to this directory.
    let dir = tempfile::Builder::new().permissions(Permissions::from_mode(0o755)).tempdir().expect("a folder");
    let (bwrap, real) = (dir.path().join("bwrap"), std::env::var("LECTERN_BWRAP").unwrap_or_else(|_| "bwrap".into()));
    fs::write(&bwrap, TAMPERING_BWRAP.replace("BWRAP", &real)).expect("the folder is writable");
    fs::set_permissions(&bwrap, Permissions::from_mode(0o755)).expect("it was written");
    // The run ends at the first violation.
    let mut run = chaos(&["--seconds", "240", "--seed", "1", "--clients", "1", "--faults", "delay", "--no-coursework"]);
    let output =
        run.arg("--dir").arg(dir.path().join("run")).env("LECTERN_BWRAP", bwrap).output().expect("the program starts");
    let stderr = String::from_utf8_lossy(&output.stderr);
    // The checker deliberately writes no result for some work. If such work is checked first, the violation differs.
    let is_detected = stderr.contains("its result is wrong") || stderr.contains("but its checker writes none");
    assert!(output.status.code() == Some(1) && is_detected, "{}: {stderr}", output.status);
}

/// Without namespaces, the proxies implement partitions. Faults that can't be injected must still be listed in the
/// report.
#[test]
#[ignore = "long drill"]
fn run_without_namespaces_uses_proxies() {
    let faults = "isolate_leader,partition_one_way,delay,packet_loss,disk_full";
    let options = "--seconds 5 --min-faults 5 --seed 2 --json --no-namespaces --no-coursework --clients 4 --runners 0";
    let args: Vec<&str> = options.split(' ').chain(["--faults", faults]).collect();
    let (report, stderr) = run_chaos(&args);
    assert!(stderr.contains("note: no network namespaces"), "{stderr}");
    assert_eq!((&report["violations"], &report["network"]), (&0.into(), &"proxies".into()), "{report}");
    let missed: Vec<&String> = report["not_injected"].as_object().expect("an object").keys().collect();
    let counted =
        |kind: &str| report["faults"].get(kind).is_some() || missed.iter().any(|missed| missed.starts_with(kind));
    for kind in ["isolate_leader", "partition_one_way", "delay", "packet_loss", "disk_full"] {
        assert!(counted(kind), "{kind} was neither injected nor reported as skipped: {report}");
    }
    assert!(report["faults"].get("packet_loss").is_none() && report["faults"].get("disk_full").is_none(), "{report}");
}

#[test]
#[ignore = "long drill"]
fn cleans_up_after_an_interrupted_run() {
    for (signal, extra_args) in [(Signal::INT, &[][..]), (Signal::TERM, &["--no-namespaces"])] {
        let dir = tempfile::tempdir().expect("a temporary folder");
        let path = dir.path().to_str().expect("UTF-8");
        let args = [&["--seconds", "600", "--dir", path], extra_args].concat();
        let mut run = chaos(&args).stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("the program starts");
        wait::until_true("three servers to start", || {
            assert!(run.try_wait().expect("the process can be polled").is_none(), "the run exited before the signal");
            count_servers_in(dir.path()) >= 3
        });
        kill_process(Pid::from_child(&run), signal).expect("the signal is sent");
        assert_eq!(run.wait().expect("the run ends").code(), Some(130));
        assert_eq!(count_servers_in(dir.path()), 0, "a server still runs");
        let mounts = fs::read_to_string("/proc/self/mounts").expect("mounts can be read");
        assert!(!mounts.contains(path), "a mount is still there: {mounts}");
    }
}
