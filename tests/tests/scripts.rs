//! Tests the shell scripts in `scripts/` by running them as a new user would.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use lectern_tests::cluster::{QUICK_MEMBERSHIP, TIMEOUT};
use lectern_tests::{Launch, Person, RunResult, disk, wait};
use serde_json::Value;

/// With these variables, a script installs no library and leaves the checkout's choice of RocksDB alone.
const OWN_LIBRARIES: [(&str, &str); 3] = [("LIBCLANG_PATH", "/"), ("ROCKSDB_LIB_DIR", "/"), ("ROCKSDB_COMPILE", "")];

fn script(name: &str, args: &[&str]) -> RunResult {
    let mut command = lectern_tests::program::script(name);
    // Simulate a user whose environment is set up for another cluster.
    command.args(args).envs([("LECTERN_TOKEN", "lct_of_another_cluster"), ("LECTERN_OPERATOR", "ada")]);
    RunResult::of(&mut command)
}

fn script_path(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../scripts").join(name)
}

fn target_dir() -> PathBuf {
    lectern_tests::program::bin_dir().parent().expect("the programs are below the target directory").to_owned()
}

/// Checks that the demo student sees the sample course's activity without duplicates, and that the demo instructor can
/// create a course.
fn assert_demo_is_populated(demo: &Value) {
    let nodes: Vec<&str> = demo["nodes"].as_array().expect("nodes").iter().filter_map(Value::as_str).collect();
    let accounts = Path::new(demo["dir"].as_str().expect("a folder")).join("accounts");
    let person = |program, account| Person::new(program, &accounts.join(account), &nodes.join(","));
    let student = person("lectern-student", "student");
    let count = |args: &[&str], list: &str| student.run(args).json()[list].as_array().map(Vec::len);
    assert_eq!(count(&["notification", "list", "--unread"], "notifications"), Some(5));
    assert_eq!(count(&["announcement", "list", "cs101"], "announcements"), Some(2));
    assert_eq!(count(&["thread", "show", "cs101/1"], "messages"), Some(2), "a question and its answer");
    assert_eq!(count(&["submission", "list", "cs101/hello"], "attempts"), Some(1));
    let feedback = student.text_output(&["submission", "show", "cs101/hello"]);
    assert!(feedback.contains("4 of 5 (posted)") && feedback.contains("hello.py, line 4 (Marguerite"), "{feedback}");
    let quiz = student.text_output(&["quiz", "attempt", "cs101/quiz1"]);
    assert!(quiz.contains("3 of 5 points"), "{quiz}");
    student.run(&["practice", "next", "cs101"]).ok();
    let create = ["course", "create", "cs102", "--code", "CS 102", "--title", "A course of one's own"];
    let instructor = person("lectern-instructor", "instructor");
    instructor.run(&create).ok();
    let hw1 = instructor.run(&["submission", "list", "cs101/hw1"]).json();
    let submitted = hw1["submissions"].as_array().expect("a list").iter().filter(|row| row["attempts"] != 0);
    assert_eq!(submitted.count(), 30);
    assert!(instructor.text_output(&["late-work", "list", "cs101"]).contains("vera.tresnakova"));
    assert_eq!(instructor.run(&["thread", "list", "cs101"]).json()["threads"].as_array().map(Vec::len), Some(31));
    assert!(accounts.join("class/complete").exists(), "a step of the class failed");
}

/// Leaves out the classmates' work, which takes most of a demo's start. The test of the demo's monitor checks it.
fn leave_out_classmates(demo: &Path) {
    std::fs::create_dir_all(demo.join("accounts/class")).expect("the folder is writable");
    File::create(demo.join("accounts/class/complete")).expect("the folder is writable");
}

/// The demo's `env` file gives each app its account, even in a shell that was set up for another server.
fn assert_shell_is_signed_in(demo: &Path) {
    let line = "source ~/env; lectern-student whoami; lectern-instructor whoami; act admin lectern-instructor whoami";
    let bash = Launch::new(Path::new("bash"), demo).arg("-ec").arg(line).env("LECTERN_TOKEN", "for another server");
    let said = RunResult::of(&mut bash.command()).ok().stdout;

    for username in ["(zoe.adelwart)", "(marguerite.lindqvistosei)", "(admin)"] {
        assert!(said.contains(username), "{said}");
    }
}

/// In the demo's shell, the doctor sees what the demo's monitor sees: it is an operator, and expects no backups.
fn assert_shell_has_the_demos_doctor(demo: &Path) {
    let line = "source ~/env; lectern-monitor doctor";
    let bash = Launch::new(Path::new("bash"), demo).arg("-ec").arg(line);
    let said = RunResult::of(&mut bash.command()).stdout;

    assert!(said.contains("The demo needs none.") && !said.contains("only operators"), "{said}");
}

/// Starting the demo twice gives the same result. The demo survives a killed leader, and stopping it leaves no process
/// behind.
#[test]
fn demo_starts_restarts_and_stops_cleanly() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let path = dir.path().join("demo");
    let dir = path.to_str().expect("UTF-8");
    leave_out_classmates(&path);

    let demo = ["--no-tui", "--json", "--dir", dir];
    let first = script("demo", &demo).last_json_line();
    assert_eq!(first["nodes"].as_array().map(Vec::len), Some(3), "{first}");
    for account in ["student", "instructor", "ta", "admin"] {
        assert!(first["accounts"][account]["password"].as_str().is_some_and(|it| it.len() >= 10), "{first}");
    }
    // Simulate a run that was interrupted just after it used the administrator's one-time code.
    std::fs::remove_file(path.join("accounts/admin/active")).expect("the administrator was activated");
    assert_eq!(script("demo", &demo).last_json_line(), first, "a second run prints the same output");
    assert_shell_is_signed_in(&path);
    assert_shell_has_the_demos_doctor(&path);

    let pids = || [1, 2, 3].map(|node| std::fs::read(path.join(format!("node{node}/pid"))).expect("the node runs"));
    let before = pids();
    script("cluster", &["isolate", "3", "--dir", dir]).ok();
    script("cluster", &["heal", "--dir", dir]).ok();
    assert_eq!(pids(), before, "isolating a node restarts nothing");

    let status = || script("cluster", &["status", "--json", "--dir", dir]).last_json_line();
    let leader = wait::until("a leader", TIMEOUT, || status()["leader"].as_u64()).to_string();
    script("cluster", &["kill", &leader, "--dir", dir]).ok();
    script("cluster", &["restart", &leader, "--dir", dir]).ok();
    wait::until("all nodes to answer", TIMEOUT, || {
        status()["nodes"].as_array()?.iter().all(|node| node["reachable"] == true).then_some(())
    });
    let config = path.join(format!("node{leader}/server.toml"));
    let original = std::fs::read_to_string(&config).expect("the node's configuration");
    std::fs::write(&config, format!("nonsense = true\n{original}")).expect("the file is writable");
    script("cluster", &["restart", &leader, "--dir", dir]).assert_failed(1, "stopped");
    std::fs::write(&config, original).expect("the file is writable");
    script("cluster", &["restart", &leader, "--dir", dir]).ok();
    assert_ne!(processes_in(dir), 0);
    script("demo", &["--stop", "--dir", dir]).ok();
    assert_eq!(processes_in(dir), 0);
    script("demo", &["--stop", "--dir", dir]).ok();
}

#[test]
#[ignore = "slow"]
fn demo_without_sandbox_suggests_no_tests() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let path = dir.path().to_str().expect("UTF-8");
    leave_out_classmates(dir.path());

    let mut demo = lectern_tests::program::script("demo");
    demo.args(["--no-tui", "--dir", path]).env("LECTERN_BWRAP", "/nowhere");
    let said = RunResult::of(&mut demo).ok().stderr;

    let launch = Launch::new(&lectern_tests::program::bin("lectern-demo"), dir.path());
    let mut student = launch.arg("--switch").arg("--dir").arg(path).size(80, 24).start();
    student.wait_for_all(&["Homework 1", "ask the tutor", "K kill the leader", "autograder is off"]);
    let screen = student.screen();
    script("demo", &["--stop", "--dir", path]).ok();

    assert!(said.contains("The autograder is off") && said.contains("install bubblewrap"), "{said}");
    assert!(said.contains("submission show") && !said.contains("test show"), "{said}");
    assert!(!screen.contains("trace your bug"), "{screen}");
}

#[test]
fn isolated_leader_is_replaced_and_returns() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let dir = dir.path().to_str().expect("UTF-8");
    let cluster = |args: &[&str]| script("cluster", &[args, &["--dir", dir]].concat());
    let status = || cluster(&["status", "--json"]).last_json_line();
    let followers = |status: &Value| {
        status["nodes"].as_array().expect("nodes").iter().filter(|it| it["role"] == "follower").count()
    };
    cluster(&["start", "--tls"]).ok();
    let old = wait::until("a leader", TIMEOUT, || status()["leader"].as_u64());
    cluster(&["isolate", &old.to_string()]).ok();
    wait::until("another leader, and the old one to campaign in vain", TIMEOUT, || {
        let status = status();
        let is_candidate = status["nodes"].as_array()?.iter().any(|node| node["role"] == "candidate");
        (status["leader"].as_u64()? != old && is_candidate).then_some(())
    });
    cluster(&["heal"]).ok();
    wait::until_true("the old leader to follow", || followers(&status()) == 2);
    cluster(&["stop"]).ok();
    assert_eq!(processes_in(dir), 0);
}

#[test]
#[ignore = "long drill"]
fn demo_monitor_breaks_nodes_and_loses_nothing() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let path = dir.path().to_str().expect("UTF-8");
    script("demo", &["--no-tui", "--dir", path]).ok();
    assert_demo_is_populated(&script("demo", &["--no-tui", "--json", "--dir", path]).last_json_line());

    let launch = Launch::new(&lectern_tests::program::bin("lectern-demo"), dir.path());
    let mut monitor = launch.arg("--open=monitor").arg("--dir").arg(path).size(120, 40).start();
    monitor.wait_for_all(&["All 3 nodes are up", "students are submitting"]);
    for (key, text) in [
        ("K", "went down"),
        ("S", "All 3 nodes are up"),
        ("I", "2 of 3 nodes are up"),
        ("H", "All 3 nodes are up"),
        ("A", "All 4 nodes are up"),
        ("W", " 0 lost, 0 duplicated"),
        (">", "All 4 servers are up"),
        ("K", "Killed server"),
        ("down", " 0 lost, 0 duplicated"),
        (">", "w grade homework"),
    ] {
        monitor.keys(key);
        monitor.wait_for(text);
    }
    monitor.keys("q");
    monitor.exit();

    let failover = script("demo", &["--failover", "--dir", path]).ok().stderr;
    assert!(failover.contains("is the new leader") && failover.contains(" 0 lost, 0 doubled"), "{failover}");
    script("demo", &["--stop", "--dir", path]).ok();
    wait::until_true("all processes to end", || processes_in(path) == 0);
}

/// Counts the processes whose command line names `dir`.
fn processes_in(dir: &str) -> usize {
    let processes = std::fs::read_dir("/proc").expect("this is Linux").flatten();
    let lines = processes.filter_map(|process| std::fs::read_to_string(process.path().join("cmdline")).ok());
    lines.filter(|line| line.contains(dir)).count()
}

#[test]
#[ignore = "long drill"]
fn tour_loses_nothing_and_cleans_up() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let path = dir.path().to_str().expect("UTF-8");
    let tour = script("demo", &["--tour", "--dir", path]).ok().stdout;
    for text in
        ["no leader", "installs a snapshot", "the voters are", "4 / 5", " 0 lost, 0 doubled", "Both are on time"]
    {
        assert!(tour.contains(text), "{text}: {tour}");
    }
    let last_difficulties: Vec<_> =
        tour.lines().filter_map(|line| line.split_once("   mastery")?.0.chars().last()).collect();
    assert!(matches!(last_difficulties[..], [weak, strong] if weak < strong), "{tour}");
    assert_eq!((processes_in(path), dir.path().read_dir().expect("the folder exists").count()), (0, 0));
}

#[test]
#[ignore = "long drill"]
fn drill_stops_the_cluster_that_it_started() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let path = dir.path().to_str().expect("UTF-8");
    let report = script("cluster", &["drill", "--json", "--tls", "--dir", path]).last_json_line();
    let fields: Vec<_> = report.as_object().expect("an object").keys().collect();
    assert_eq!(fields, ["acknowledged", "lost", "doubled", "unknown", "longest_pause_ms", "killed"]);
    assert!(report["acknowledged"] != 0 && report["lost"] == 0, "{report}");
    assert_eq!(processes_in(path), 0);
}

/// Nobody should wait for a first build to read the help, or to learn of a typo.
#[test]
fn help_and_usage_errors_need_no_build() {
    let target = tempfile::tempdir().expect("a temporary folder");
    for (name, argument, code, text) in [
        ("demo", "--help", 0, "usage: scripts/demo"),
        ("demo", "--print-bin", 0, "/debug"),
        ("demo", "--tuor", 2, "--tuor"),
        ("cluster", "help", 0, "usage: scripts/cluster"),
        ("cluster", "begin", 2, "begin"),
    ] {
        let mut command = Command::new(script_path(name));
        command.arg(argument).env("CARGO_TARGET_DIR", target.path()).env("BASH_FUNC_cargo%%", "() { false; }");
        let ran = RunResult::of(&mut command);
        assert!(ran.code == code && [&ran.stdout, &ran.stderr].iter().any(|it| it.contains(text)), "{ran:?}");
    }
}

#[test]
fn nothing_is_installed_without_consent() {
    let mut bash = Command::new("bash");
    bash.args(["-c", r#". "$0"; . "$1"; install_packages /nowhere=slapd"#]);
    bash.args(["lib/common.sh", "lib/test-tools.sh"].map(script_path))
        .env_remove("LECTERN_INSTALL")
        .stdin(std::process::Stdio::null());
    bash.envs(["apt-get", "sudo", "env"].map(|name| (format!("BASH_FUNC_{name}%%"), "() { echo INSTALLING; }")));
    for (ci, installs) in [("", false), ("true", true)] {
        let ran = RunResult::of(bash.env("CI", ci));
        assert_eq!((ran.code == 0, ran.stderr.contains("INSTALLING")), (installs, installs), "{ran:?}");
    }
}

#[test]
fn refuses_concurrent_start() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let path = dir.path().to_str().expect("UTF-8");
    for (name, command) in [("demo", "--no-tui"), ("cluster", "start"), ("cluster", "add")] {
        let first = File::create(dir.path().join(format!("{name}.lock"))).expect("the folder is writable");
        first.lock().expect("the lock is free");
        script(name, &[command, "--dir", path]).assert_failed(1, &format!("another scripts/{name} "));
    }
}

#[test]
fn cleans_build_output_of_another_checkout() {
    let target = tempfile::tempdir().expect("a temporary folder");
    let cleans = || {
        let mut certs = Command::new(script_path("certs"));
        certs.env("CARGO_TARGET_DIR", target.path()).envs(OWN_LIBRARIES);
        certs.env("BASH_FUNC_cargo%%", "() { echo \"cargo $*\"; [[ $* == *clean* ]]; }");
        let ran = RunResult::of(&mut certs);
        ran.stderr.contains("clean --profile dev --locked --workspace")
    };
    assert!(!cleans(), "nothing is built yet");
    let built_from = target.path().join("debug/.checkout");
    assert!(built_from.exists());
    std::fs::write(built_from, "/another/checkout\n").expect("the folder is writable");
    assert!(cleans());
    assert!(!cleans(), "the last build was of this checkout");
}

#[test]
fn build_is_visible_and_interruptible() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let certs = Launch::new(&script_path("certs"), dir.path())
        .env("CARGO_TARGET_DIR", target_dir())
        .env("LIBCLANG_PATH", "/")
        .env("ROCKSDB_LIB_DIR", "/")
        // The stub uses `exec` to stay a single process, like cargo. If it ran two processes in turn, a signal could
        // arrive in the gap between them. That signal would stop neither process.
        .env("BASH_FUNC_cargo%%", "() { exec sh -c 'echo \"cargo $*.\"; exec sleep 600' cargo \"$@\"; }");
    let mut terminal = certs.start();
    terminal.wait_for("cargo build");
    terminal.keys("ctrl-c");
    assert!(terminal.exit().signal.is_some() && !terminal.screen().contains("error"), "{}", terminal.screen());
    let mut failing = certs.env("BASH_FUNC_cargo%%", "() { false; }").command();
    RunResult::of(&mut failing).assert_failed(1, "the build failed");
}

/// A shell script that starts `scripts/test` and kills it once its four lanes are running. `scripts/test` and its
/// children inherit an open pipe. The shell script uses that pipe to report whether all of them have exited.
const CALLER_SCRIPT: &str = r#"mkfifo lanes
    "$0" 3>lanes >&2 &
    exec 4<lanes
    for lane in 1 2 3 4; do read -r _ <&4 || exit; done
    kill $!
    timeout 300 cat <&4 >/dev/null && echo 'every lane has ended'
    wait $!
    echo 'the caller goes on'"#;

/// Killing `scripts/test` stops the processes that the script started, but leaves the calling shell running.
#[test]
fn killing_test_script_stops_only_its_children() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let mut caller = Command::new("bash");
    caller.args(["-c", CALLER_SCRIPT]).arg(script_path("test")).current_dir(dir.path()).process_group(0);
    caller.env("CARGO_TARGET_DIR", target_dir()).env("TMPDIR", dir.path()).envs(OWN_LIBRARIES);
    // Stub out cargo, so that nothing is built and the lanes run until they are killed. A lane starts no further
    // process after it has reported, because one that starts during the kill could miss the signal.
    caller.env("BASH_FUNC_cargo%%", r#"() { [ "$1" != test ] || sh -c 'echo runs >&3; exec sleep 600'; }"#);
    let ran = RunResult::of(&mut caller);
    assert_eq!(ran.ok().stdout, "every lane has ended\nthe caller goes on\n");
}

/// Runs `scripts/test NAME` with a stub for cargo. The stub prints `output` as the output of the end-to-end tests.
fn summary_of(output: &str) -> RunResult {
    let mut test = Command::new(script_path("test"));
    test.arg("name").env("CARGO_TARGET_DIR", target_dir()).envs(OWN_LIBRARIES).env("OUTPUT", output);
    test.env("BASH_FUNC_cargo%%", r#"() { case $* in *'--test end_to_end'*' name') echo "$OUTPUT" ;; esac; }"#);
    RunResult::of(&mut test)
}

#[test]
fn skipped_tests_are_counted_and_named_in_summary() {
    let output = "SKIPPED ssh::login: needs root\nSKIPPED ssh::login: needs root\ntest slow ... ignored, long drill\n\
                  test result: ok. 3 passed; 0 failed; 2 ignored";
    let summary = "SKIPPED ssh::login: needs root\n\n\
                   2 tests are slow or need more tools; scripts/test --all runs them too.\n\
                   2 passed, 0 failed, 3 skipped\n";
    let stdout = summary_of(output).ok().stdout;
    assert!(stdout.ends_with(summary), "{stdout}");
}

#[test]
fn script_fails_if_no_test_matches_the_filter() {
    assert_eq!(summary_of("test result: ok. 0 passed; 0 failed; 0 ignored").code, 1);
}

/// Returns the features of each package in the workspace's dependency tree. `edges` is passed to `cargo tree --edges`.
fn features(edges: &str) -> BTreeMap<String, BTreeSet<String>> {
    let mut tree = Command::new(env!("CARGO"));
    tree.args(["tree", "--workspace", "--locked", "--offline", "--prefix=none", "--format={p}|{f}", "--edges", edges]);
    tree.current_dir(env!("CARGO_MANIFEST_DIR"));
    let output = RunResult::of(&mut tree).ok().stdout;
    let mut features = BTreeMap::<_, BTreeSet<_>>::new();
    for (package, enabled) in output.lines().filter_map(|line| line.trim_end_matches(" (*)").split_once('|')) {
        features.entry(package.to_owned()).or_default().insert(enabled.to_owned());
    }
    features
}

/// If dev-dependencies changed any package's features, building the programs without the tests would compile them a
/// second time.
#[test]
fn dev_dependencies_do_not_change_features() {
    let with_tests = features("normal,dev");
    let mut mismatched = features("normal");
    mismatched.retain(|package, features| with_tests.get(package) != Some(&*features));
    assert!(mismatched.is_empty(), "tests/Cargo.toml must enable the test-only features of {mismatched:?}");
}

#[test]
fn retiring_ca_in_use_requires_flag() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let path = dir.path().to_str().expect("UTF-8");
    let certs = |args: &[&str]| script("certs", &[args, &["--dir", path]].concat());
    certs(&["ca", "--cluster", "C1"]).ok();
    certs(&["node", "--node", "1"]).ok();
    certs(&["node", "--node", "2"]).ok();
    certs(&["operator", "--name", "ada"]).ok();
    certs(&["ca", "--renew"]).ok();
    certs(&["node", "--node", "1", "--renew"]).ok();
    certs(&["ca", "--retire"]).assert_failed(1, "of node 2, operator ada,");
    assert!(certs(&["show"]).ok().stdout.contains("2 authorities are trusted"));
    certs(&["ca", "--retire", "--shut-out"]).ok();
    assert!(certs(&["show"]).ok().stdout.contains("no other authority is trusted"));
}

/// Starts a one-node cluster in `dir`, configured to react quickly when nodes join or leave.
fn start_with_quick_membership(dir: &Path, options: &[&str]) {
    let path = dir.to_str().expect("UTF-8");
    script("cluster", &[&["start", "--nodes", "1", "--dir", path], options].concat()).ok();
    script("cluster", &["stop", "--dir", path]).ok();
    let config = dir.join("node1/server.toml");
    let original = std::fs::read_to_string(&config).expect("the node's configuration");
    std::fs::write(&config, format!("{original}\n{QUICK_MEMBERSHIP}")).expect("the file is writable");
    script("cluster", &["start", "--dir", path]).ok();
}

/// Waits until `status --json` shows that there is a leader and that the cluster's nodes are exactly `voters`. Each of
/// these nodes must be reachable and have a vote.
fn await_voters(dir: &str, voters: &[u64]) {
    wait::until(&format!("the voters {voters:?}"), TIMEOUT, || {
        let status = script("cluster", &["status", "--json", "--dir", dir]).last_json_line();
        let nodes = status["nodes"].as_array()?;
        let numbers: Vec<u64> = nodes.iter().filter_map(|node| node["node"].as_u64()).collect();
        let is_healthy_voter = |node: &Value| node["standing"] == "voter" && node["reachable"] == true;
        (status["leader"].is_u64() && numbers == voters && nodes.iter().all(is_healthy_voter)).then_some(())
    });
}

#[test]
#[ignore = "slow"]
fn cluster_script_adds_and_removes_nodes() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let path = dir.path().to_str().expect("UTF-8");
    start_with_quick_membership(dir.path(), &[]);
    for _ in 0..2 {
        script("cluster", &["add", "--dir", path]).ok();
    }
    await_voters(path, &[1, 2, 3]);
    script("cluster", &["remove", "3", "--dir", path]).assert_failed(1, "let another node join first");
    script("cluster", &["add", "--dir", path]).ok();
    // Retry, because the spare node must be healthy for a short time before it can replace node 1.
    wait::until_true("node 1 to be removed", || script("cluster", &["remove", "1", "--dir", path]).code == 0);
    assert!(dir.path().join("removed/node1/data").is_dir() && !dir.path().join("node1").exists());
    await_voters(path, &[2, 3, 4]);
    script("cluster", &["kill", "4", "--dir", path]).ok();
    script("cluster", &["restart", "4", "--dir", path]).ok();
    script("cluster", &["stop", "--dir", path]).ok();
    script("cluster", &["start", "--dir", path]).ok();
    await_voters(path, &[2, 3, 4]);
    // Node numbers are never reused.
    script("cluster", &["add", "--dir", path]).ok();
    wait::until_true("node 5 to be removed", || {
        script("cluster", &["remove", "5", "--delete-data", "--dir", path]).code == 0
    });
    assert!(!dir.path().join("node5").exists() && !dir.path().join("removed/node5").exists());
    script("cluster", &["add", "--dir", path]).ok();
    assert!(dir.path().join("node6").is_dir());
    // Remove node 6 while it is down, using the monitor instead of the script.
    script("cluster", &["kill", "6", "--dir", path]).ok();
    let endpoints = script("cluster", &["address", "--dir", path]).ok().stdout;
    let operator = Person::new("lectern-monitor", &dir.path().join("operator"), endpoints.trim());
    let key = dir.path().join("node2/data");
    let remove = ["remove", "6", "--yes", "--wait=1m", "--operator-key", key.to_str().expect("UTF-8")];
    wait::until_true("node 6 to be removed", || operator.run(&remove).code == 0);
    // Retry, because node 6 can run briefly before it learns of its removal.
    let failed_restart = wait::until("the restart of node 6 to fail", TIMEOUT, || {
        Some(script("cluster", &["restart", "6", "--dir", path])).filter(|ran| ran.code != 0)
    });
    let stderr_has = |text: &str| failed_restart.stderr.contains(text);
    assert!(
        failed_restart.code == 1 && !stderr_has("node 6 runs") && stderr_has("remove 6"),
        "{}",
        failed_restart.stderr
    );
    script("cluster", &["stop", "--dir", path]).ok();
}

#[test]
#[ignore = "slow"]
fn node_added_to_tls_cluster_gets_certificate() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let path = dir.path().to_str().expect("UTF-8");
    start_with_quick_membership(dir.path(), &["--tls"]);
    script("cluster", &["add", "--dir", path]).ok();
    script("cluster", &["add", "--dir", path]).ok();
    await_voters(path, &[1, 2, 3]);
    assert!(dir.path().join("certs/node-3.pem").is_file());
    script("cluster", &["stop", "--dir", path]).ok();
}

#[test]
#[ignore = "slow"]
fn cluster_script_resolves_symlinked_dir() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let (folder, link) = (dir.path().join("folder"), dir.path().join("link"));
    std::fs::create_dir(&folder).expect("the folder is writable");
    std::os::unix::fs::symlink(&folder, &link).expect("the folder is writable");
    let (folder, link) = (folder.to_str().expect("UTF-8"), link.to_str().expect("UTF-8"));
    script("cluster", &["start", "--nodes", "1", "--dir", link]).ok();
    let stderr = script("cluster", &["stop", "--dir", folder]).ok().stderr;
    // Stop the cluster even if the previous command didn't.
    script("cluster", &["stop", "--dir", link]).ok();
    assert!(stderr.contains("Stopped the cluster"), "{stderr}");
}

#[test]
#[ignore = "slow"]
fn copied_cluster_uses_its_own_data() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let (first, copy) = (dir.path().join("first"), dir.path().join("copy"));
    let cluster = |command: &str, folder: &Path| {
        script("cluster", &[command, "--nodes", "1", "--tls", "--dir", folder.to_str().expect("UTF-8")]).ok()
    };
    cluster("start", &first);
    cluster("stop", &first);
    // Also test a config with absolute paths, as written by the first release's scripts.
    let config = first.join("node1/server.toml");
    let relative = std::fs::read_to_string(&config).expect("the node's configuration");
    let here = first.canonicalize().expect("the path exists");
    let here = here.display();
    let absolute =
        relative.replace("\"data\"", &format!("\"{here}/node1/data\"")).replace("\"..", &format!("\"{here}"));
    assert!(!absolute.contains("\"..") && absolute != relative, "{absolute}");
    for text in [absolute, relative] {
        std::fs::write(&config, text).expect("the file is writable");
        disk::copy(&first, &copy);
        let aside = dir.path().join("aside");
        std::fs::rename(&first, &aside).expect("the folder is not in use");
        cluster("start", &copy);
        cluster("stop", &copy);
        std::fs::rename(&aside, &first).expect("the folder is not in use");
        std::fs::remove_dir_all(&copy).expect("the folder is not in use");
    }
}

#[test]
#[ignore = "slow"]
fn copy_of_running_cluster_does_not_start() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let (first, copy) = (dir.path().join("first"), dir.path().join("copy"));
    let cluster = |command: &str, folder: &Path| {
        script("cluster", &[command, "--nodes", "1", "--dir", folder.to_str().expect("UTF-8")])
    };
    cluster("start", &first).ok();
    cluster("stop", &first).ok();
    disk::copy(&first, &copy);
    cluster("start", &first).ok();
    let refused = cluster("start", &copy);
    cluster("stop", &first).ok();
    refused.assert_failed(1, "is in use by another program");
}

#[test]
fn scripts_reject_invalid_arguments() {
    for (name, args) in [
        ("cluster", &["dance"][..]),
        ("cluster", &["kill"]),
        ("cluster", &["remove"]),
        ("demo", &["--maybe"]),
        ("demo", &["--open", "tutor"]),
        ("demo-push", &["--maybe"]),
        ("cluster", &["start", "--nodes", "0"]),
        ("chaos", &["--nodes", "4"]),
    ] {
        let ran = script(name, args);
        assert_eq!(ran.code, 2, "`{}`: {}", ran.command, ran.stderr);
        assert!(ran.stderr.starts_with("error: "), "{}", ran.stderr);
    }
}

#[test]
fn make_is_installed_if_missing() {
    let library = Path::new(env!("CARGO_MANIFEST_DIR")).join("../scripts/lib/common.sh");
    let snippet = r#". "$0"; install_command; printf '\n'; PATH=/nowhere; missing_tools"#;
    let mut command = Command::new("bash");
    // Simulate Debian, where installing a compiler doesn't install make.
    command.args(["-c", snippet]).arg(library).env("BASH_FUNC_apt-get%%", "() { :; }");
    let output = RunResult::of(&mut command).ok().stdout;
    let (install, missing) = output.split_once('\n').expect("the output has at least two lines");
    assert!(install.ends_with(" make") && missing.lines().any(|tool| tool == "make"), "{output}");
}
