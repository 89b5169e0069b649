//! The scripts, as a newcomer runs them.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use lectern_tests::cluster::{PATIENCE, QUICK_MEMBERSHIP};
use lectern_tests::{Launch, Person, Ran, wait};
use serde_json::Value;

fn script(name: &str, args: &[&str]) -> Ran {
    script_among(&[], name, args)
}

fn path_of(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../scripts").join(name)
}

fn target_dir() -> PathBuf {
    lectern_tests::program::bin_dir().parent().expect("target/release is below target").to_owned()
}

/// Runs it where these commands answer so.
fn script_among(commands: &[(&str, &str)], name: &str, args: &[&str]) -> Ran {
    let mut command = Command::new(path_of(name));
    command
        .args(args)
        .env("CARGO_TARGET_DIR", target_dir())
        .env("LECTERN_SKIP_BUILD", "1")
        // As somebody has them who works with another cluster.
        .envs([("LECTERN_TOKEN", "lct_of_another_cluster"), ("LECTERN_OPERATOR", "ada")])
        // As bash hands functions on.
        .envs(commands.iter().map(|(name, says)| (format!("BASH_FUNC_{name}%%"), format!("() {{ echo '{says}'; }}"))))
        .stdin(std::process::Stdio::null());
    Ran::new(format!("scripts/{name} {}", args.join(" ")), command.output().expect("the script starts"))
}

fn last_line(ran: Ran) -> Value {
    let ran = ran.ok();
    let line = ran.stdout.lines().last().unwrap_or_default();
    serde_json::from_str(line).unwrap_or_else(|error| panic!("`{}`: {error}: {}", ran.command, ran.stdout))
}

/// Checks that the demo's student finds a term under way, each thing once, and that its instructor may create a course.
fn assert_a_term_is_under_way(demo: &Value) {
    let nodes: Vec<&str> = demo["nodes"].as_array().expect("nodes").iter().filter_map(Value::as_str).collect();
    let accounts = Path::new(demo["dir"].as_str().expect("a folder")).join("accounts");
    let person = |program, account| Person::new(program, &accounts.join(account), &nodes.join(","));
    let student = person("lectern-student", "student");
    let count = |args: &[&str], list: &str| student.run(args).json()[list].as_array().map(Vec::len);
    assert_eq!(count(&["announcement", "list", "cs101"], "announcements"), Some(2));
    assert_eq!(count(&["thread", "show", "cs101/1"], "messages"), Some(2), "a question and its answer");
    assert_eq!(count(&["submission", "list", "cs101/hello"], "attempts"), Some(1));
    let feedback = student.told(&["submission", "show", "cs101/hello"]);
    assert!(feedback.contains("4 of 5 (posted)") && feedback.contains("hello.py, line 4 (Marguerite"), "{feedback}");
    let quiz = student.told(&["quiz", "attempt", "cs101/quiz1"]);
    assert!(quiz.contains("3 of 5 points"), "{quiz}");
    student.run(&["practice", "next", "cs101"]).ok();
    let create = ["course", "create", "cs102", "--code", "CS 102", "--title", "A course of one's own"];
    person("lectern-instructor", "instructor").run(&create).ok();
}

#[test]
fn the_demo_comes_up_twice_survives_a_kill_and_leaves_no_process_behind() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let path = dir.path().join("demo");
    let dir = path.to_str().expect("UTF-8");
    let demo = ["--no-tui", "--json", "--dir", dir];
    let first = last_line(script("demo", &demo));
    assert_eq!(first["nodes"].as_array().map(Vec::len), Some(3), "{first}");
    for account in ["student", "instructor", "admin"] {
        assert!(first["accounts"][account]["password"].as_str().is_some_and(|it| it.len() >= 10), "{first}");
    }
    // As if it had been interrupted when the administrator's code was used up.
    std::fs::remove_file(path.join("accounts/admin/active")).expect("the administrator was activated");
    assert_eq!(last_line(script("demo", &demo)), first, "run twice, it says the same");
    assert_a_term_is_under_way(&first);
    let status = || last_line(script("cluster", &["status", "--json", "--dir", dir]));
    let leader = wait::until("a leader", PATIENCE, || status()["leader"].as_u64()).to_string();
    script("cluster", &["kill", &leader, "--dir", dir]).ok();
    script("cluster", &["restart", &leader, "--dir", dir]).ok();
    wait::until("all nodes to answer", PATIENCE, || {
        status()["nodes"].as_array()?.iter().all(|node| node["reachable"] == true).then_some(())
    });
    let config = path.join(format!("node{leader}/server.toml"));
    let sound = std::fs::read_to_string(&config).expect("the node's configuration");
    std::fs::write(&config, format!("nonsense = true\n{sound}")).expect("it can be written");
    let dead = script("cluster", &["restart", &leader, "--dir", dir]);
    assert!(dead.code == 1 && dead.stderr.contains("stopped"), "a node that died at once: {}", dead.stderr);
    std::fs::write(&config, sound).expect("it can be written");
    script("cluster", &["restart", &leader, "--dir", dir]).ok();
    script("demo", &["--stop", "--dir", dir]).ok();
    script("demo", &["--stop", "--dir", dir]).ok();
    wait::until("nodes and tutor to be gone", PATIENCE, || {
        let left = Command::new("pgrep").args(["-f", &format!("lectern-.*{dir}")]).output().expect("pgrep runs");
        left.stdout.is_empty().then_some(())
    });
}

#[test]
fn who_starts_what_is_being_started_is_told() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let path = dir.path().to_str().expect("UTF-8");
    for (name, command) in [("demo", "--no-tui"), ("cluster", "start"), ("cluster", "add")] {
        let first = File::create(dir.path().join(format!("{name}.lock"))).expect("the folder is writable");
        first.lock().expect("nobody else has it");
        let second = script(name, &[command, "--dir", path]);
        assert!(second.code == 1 && second.stderr.contains(&format!("another scripts/{name} ")), "{}", second.stderr);
    }
}

#[test]
fn what_a_build_leaves_running_does_not_keep_others_from_starting() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let mut start = Command::new(path_of("cluster"));
    start.args(["start", "--dir"]).arg(dir.path()).env("CARGO_TARGET_DIR", target_dir()).env("LIBCLANG_PATH", "/");
    start.env("BASH_FUNC_cargo%%", "() { if { true >&9; } 2>/dev/null; then echo 'It has the lock.'; fi; false; }");
    let ran = Ran::new("scripts/cluster start".into(), start.output().expect("the script starts"));
    assert!(ran.stderr.contains("the build failed") && !ran.stderr.contains("It has the lock."), "{}", ran.stderr);
}

#[test]
fn what_another_checkout_has_built_is_not_taken_for_this_one() {
    let target = tempfile::tempdir().expect("a temporary folder");
    let cleans = || {
        let mut certs = Command::new(path_of("certs"));
        certs.env("CARGO_TARGET_DIR", target.path()).env("LIBCLANG_PATH", "/");
        certs.env("BASH_FUNC_cargo%%", "() { echo \"cargo $*\"; [[ $* == *clean* ]]; }");
        let ran = Ran::new("scripts/certs".into(), certs.output().expect("the script starts"));
        ran.stderr.contains("clean --profile release --locked --workspace")
    };
    assert!(!cleans(), "nothing is built yet");
    let built_from = target.path().join("release/.checkout");
    assert!(built_from.exists());
    std::fs::write(built_from, "/another/checkout\n").expect("the folder is writable");
    assert!(cleans());
    assert!(!cleans(), "the last build was of this checkout");
}

#[test]
fn who_waits_for_a_build_sees_it_and_can_end_it() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let certs = Launch::new(&path_of("certs"), dir.path())
        .env("CARGO_TARGET_DIR", target_dir())
        // The library is known only by this variable; without it another one would be installed.
        .env("LIBCLANG_PATH", "/")
        // One process, as cargo is: a signal that came between two would end neither.
        .env("BASH_FUNC_cargo%%", "() { exec sh -c 'echo \"cargo $*.\"; exec sleep 600' cargo \"$@\"; }");
    let mut terminal = certs.start();
    terminal.wait_for("cargo --config scripts/fast-build.toml build");
    terminal.keys("ctrl-c");
    assert!(terminal.exit().signal.is_some() && !terminal.screen().contains("error"), "{}", terminal.screen());
    let failed = certs.env("BASH_FUNC_cargo%%", "() { false; }").command().output();
    let failed = Ran::new("scripts/certs".into(), failed.expect("the script starts"));
    assert!(failed.code == 1 && failed.stderr.contains("the build failed"), "{}", failed.stderr);
}

/// Calls `scripts/test`, ends it once its two lanes run, and says whether all that has the pipe is gone then.
const CALLER: &str = r#"mkfifo lanes
    "$0" 3>lanes >&2 &
    exec 4<lanes
    for lane in 1 2; do read -r _ <&4 || exit; done
    kill $!
    read -r -t 30 _ <&4 || gone=$?
    wait $!
    echo "goes on: $gone""#;

#[test]
fn a_user_who_ends_the_tests_ends_what_they_run_and_not_who_has_called_them() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let mut caller = Command::new("bash");
    caller.args(["-c", CALLER]).arg(path_of("test")).current_dir(dir.path()).process_group(0);
    caller.env("CARGO_TARGET_DIR", target_dir()).env("TMPDIR", dir.path()).env("LIBCLANG_PATH", "/");
    // Nothing is built, and the lanes do not end by themselves.
    caller.env(
        "BASH_FUNC_cargo%%",
        "() { case $* in *'--test end_to_end'* | *'--test integration'*) echo runs >&3; sleep 600 ;; esac; }",
    );
    caller.env("BASH_FUNC_cargo-deny%%", "() { :; }").env("BASH_FUNC_typos%%", "() { :; }");
    let ran = Ran::new("scripts/test, and kill".into(), caller.output().expect("bash starts"));
    assert_eq!(ran.ok().stdout, "goes on: 1\n", "the pipe has an end");
}

/// Runs `scripts/test NAME` with a cargo whose end-to-end tests print `output`.
fn summary_of(output: &str, ci: &str) -> Ran {
    let mut test = Command::new(path_of("test"));
    test.arg("name")
        .env("CARGO_TARGET_DIR", target_dir())
        .env("LIBCLANG_PATH", "/")
        .env("CI", ci)
        .env("OUTPUT", output);
    test.env("BASH_FUNC_cargo%%", r#"() { case $* in *'--test end_to_end'*' name') echo "$OUTPUT" ;; esac; }"#);
    Ran::new("scripts/test name".into(), test.output().expect("the script starts"))
}

#[test]
fn summary_counts_and_names_skipped_tests() {
    let output = "SKIPPED ssh::login: needs root\nSKIPPED ssh::login: needs root\ntest slow ... ignored\n\
                  test result: ok. 3 passed; 0 failed; 1 ignored";
    let summary = "SKIPPED ssh::login: needs root\nSKIPPED slow: ignored\n\n2 passed, 0 failed, 2 skipped\n";
    let stdout = summary_of(output, "").ok().stdout;
    assert!(stdout.ends_with(summary), "{stdout}");
    assert_eq!(summary_of(output, "true").code, 1, "CI must not accept an ignored test");
}

#[test]
fn filter_without_matches_fails() {
    assert_eq!(summary_of("test result: ok. 0 passed; 0 failed; 0 ignored", "").code, 1);
}

/// Each package below the workspace's, and the features that it is built with.
fn features(edges: &str) -> BTreeMap<String, BTreeSet<String>> {
    let mut tree = Command::new(env!("CARGO"));
    tree.args(["tree", "--workspace", "--locked", "--offline", "--prefix=none", "--format={p}|{f}", "--edges", edges]);
    tree.current_dir(env!("CARGO_MANIFEST_DIR"));
    let told = Ran::new(format!("cargo tree --edges {edges}"), tree.output().expect("cargo starts")).ok().stdout;
    let mut features = BTreeMap::<_, BTreeSet<_>>::new();
    for (package, with) in told.lines().filter_map(|line| line.trim_end_matches(" (*)").split_once('|')) {
        features.entry(package.to_owned()).or_default().insert(with.to_owned());
    }
    features
}

#[test]
fn programs_are_not_compiled_again_for_being_built_without_the_tests() {
    let with_tests = features("normal,dev");
    let mut twice = features("normal");
    twice.retain(|package, features| with_tests.get(package) != Some(&*features));
    assert!(twice.is_empty(), "tests/Cargo.toml has to ask for what tests add to the features of {twice:?}");
}

#[test]
fn an_authority_does_not_retire_while_nodes_need_it_unless_they_are_to_be_shut_out() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let path = dir.path().to_str().expect("UTF-8");
    let certs = |args: &[&str]| script("certs", &[args, &["--dir", path]].concat());
    certs(&["ca", "--cluster", "C1"]).ok();
    certs(&["node", "--node", "1"]).ok();
    certs(&["node", "--node", "2"]).ok();
    certs(&["operator", "--name", "ada"]).ok();
    certs(&["ca", "--renew"]).ok();
    certs(&["node", "--node", "1", "--renew"]).ok();
    let refused = certs(&["ca", "--retire"]);
    assert!(refused.code == 1 && refused.stderr.contains("of node 2, operator ada,"), "{}", refused.stderr);
    assert!(certs(&["show"]).ok().stdout.contains("2 authorities are trusted"));
    certs(&["ca", "--retire", "--shut-out"]).ok();
    assert!(certs(&["show"]).ok().stdout.contains("no other authority is trusted"));
}

/// The cluster of one in a folder, changed so that it notices soon who comes and goes, and running.
fn start_quick(dir: &Path, more: &[&str]) {
    let path = dir.to_str().expect("UTF-8");
    script("cluster", &[&["start", "--nodes", "1", "--dir", path], more].concat()).ok();
    script("cluster", &["stop", "--dir", path]).ok();
    let config = dir.join("node1/server.toml");
    let as_founded = std::fs::read_to_string(&config).expect("the node's configuration");
    std::fs::write(&config, format!("{as_founded}\n{QUICK_MEMBERSHIP}")).expect("it can be written");
    script("cluster", &["start", "--dir", path]).ok();
}

/// Waits until these nodes and no others vote and answer, as `status --json` says.
fn await_voters(dir: &str, voters: &[u64]) {
    wait::until(&format!("the voters {voters:?}"), PATIENCE, || {
        let status = last_line(script("cluster", &["status", "--json", "--dir", dir]));
        let nodes = status["nodes"].as_array()?;
        let numbers: Vec<u64> = nodes.iter().filter_map(|node| node["node"].as_u64()).collect();
        let well = |node: &Value| node["standing"] == "voter" && node["reachable"] == true;
        (status["leader"].is_u64() && numbers == voters && nodes.iter().all(well)).then_some(())
    });
}

#[test]
fn a_cluster_of_one_grows_and_a_node_that_is_removed_is_replaced() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let path = dir.path().to_str().expect("UTF-8");
    start_quick(dir.path(), &[]);
    for _ in 0..2 {
        script("cluster", &["add", "--dir", path]).ok();
    }
    await_voters(path, &[1, 2, 3]);
    let lonely = script("cluster", &["remove", "3", "--dir", path]);
    assert!(lonely.code == 1 && lonely.stderr.contains("let another node join first"), "{}", lonely.stderr);
    script("cluster", &["add", "--dir", path]).ok();
    // The spare takes over when it has been healthy for a moment.
    wait::until("node 1 to be let go", PATIENCE, || {
        (script("cluster", &["remove", "1", "--dir", path]).code == 0).then_some(())
    });
    assert!(dir.path().join("removed/node1/data").is_dir() && !dir.path().join("node1").exists());
    await_voters(path, &[2, 3, 4]);
    script("cluster", &["kill", "4", "--dir", path]).ok();
    script("cluster", &["restart", "4", "--dir", path]).ok();
    script("cluster", &["stop", "--dir", path]).ok();
    script("cluster", &["start", "--dir", path]).ok();
    await_voters(path, &[2, 3, 4]);
    // A number is never given again.
    script("cluster", &["add", "--dir", path]).ok();
    wait::until("node 5 to be let go", PATIENCE, || {
        (script("cluster", &["remove", "5", "--delete-data", "--dir", path]).code == 0).then_some(())
    });
    assert!(!dir.path().join("node5").exists() && !dir.path().join("removed/node5").exists());
    script("cluster", &["add", "--dir", path]).ok();
    assert!(dir.path().join("node6").is_dir());
    // Removed by somebody else while it was down.
    script("cluster", &["kill", "6", "--dir", path]).ok();
    let endpoints = script("cluster", &["address", "--dir", path]).ok().stdout;
    let operator = Person::new("lectern-monitor", &dir.path().join("operator"), endpoints.trim());
    let key = dir.path().join("node2/data");
    let remove = ["remove", "6", "--yes", "--wait=1m", "--operator-key", key.to_str().expect("UTF-8")];
    wait::until("node 6 to be let go", PATIENCE, || (operator.run(&remove).code == 0).then_some(()));
    // It runs for a moment where nobody has told it yet.
    let stranger = wait::until("node 6 not to run", PATIENCE, || {
        Some(script("cluster", &["restart", "6", "--dir", path])).filter(|ran| ran.code != 0)
    });
    let says = |words: &str| stranger.stderr.contains(words);
    assert!(stranger.code == 1 && !says("node 6 runs") && says("remove 6"), "{}", stranger.stderr);
    script("cluster", &["stop", "--dir", path]).ok();
}

#[test]
fn a_node_that_is_added_to_a_secured_cluster_gets_a_certificate() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let path = dir.path().to_str().expect("UTF-8");
    start_quick(dir.path(), &["--tls"]);
    script("cluster", &["add", "--dir", path]).ok();
    script("cluster", &["add", "--dir", path]).ok();
    await_voters(path, &[1, 2, 3]);
    assert!(dir.path().join("certs/node-3.pem").is_file());
    script("cluster", &["stop", "--dir", path]).ok();
}

#[test]
fn a_cluster_is_the_same_by_every_way_to_its_folder() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let (folder, link) = (dir.path().join("folder"), dir.path().join("link"));
    std::fs::create_dir(&folder).expect("the folder is writable");
    std::os::unix::fs::symlink(&folder, &link).expect("the folder is writable");
    let (folder, link) = (folder.to_str().expect("UTF-8"), link.to_str().expect("UTF-8"));
    script("cluster", &["start", "--nodes", "1", "--dir", link]).ok();
    let told = script("cluster", &["stop", "--dir", folder]).ok().stderr;
    // Cleans up if the test fails.
    script("cluster", &["stop", "--dir", link]).ok();
    assert!(told.contains("Stopped the cluster"), "{told}");
}

#[test]
fn a_copied_cluster_runs_on_its_own_data() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let (first, copy) = (dir.path().join("first"), dir.path().join("copy"));
    let cluster = |command: &str, folder: &Path| {
        script("cluster", &[command, "--nodes", "1", "--tls", "--dir", folder.to_str().expect("UTF-8")]).ok()
    };
    cluster("start", &first);
    cluster("stop", &first);
    // As the scripts of the first release wrote it.
    let config = first.join("node1/server.toml");
    let relative = std::fs::read_to_string(&config).expect("the node's configuration");
    let here = first.canonicalize().expect("it is there");
    let here = here.display();
    let absolute =
        relative.replace("\"data\"", &format!("\"{here}/node1/data\"")).replace("\"..", &format!("\"{here}"));
    assert!(!absolute.contains("\"..") && absolute != relative, "{absolute}");
    for text in [absolute, relative] {
        std::fs::write(&config, text).expect("it can be written");
        let copied = Command::new("cp").arg("-R").args([&first, &copy]).status().expect("cp runs");
        assert!(copied.success());
        let aside = dir.path().join("aside");
        std::fs::rename(&first, &aside).expect("nobody uses it");
        cluster("start", &copy);
        cluster("stop", &copy);
        std::fs::rename(&aside, &first).expect("nobody uses it");
        std::fs::remove_dir_all(&copy).expect("nobody uses it");
    }
}

#[test]
fn wrong_arguments_are_told_and_nothing_starts() {
    for (name, args) in [
        ("cluster", &["dance"][..]),
        ("cluster", &["kill"]),
        ("cluster", &["remove"]),
        ("demo", &["--maybe"]),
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
fn on_macos_a_cluster_says_which_addresses_the_system_has_to_be_told_of() {
    let dir = tempfile::tempdir().expect("a temporary folder");
    let macos = [("uname", "Darwin"), ("ifconfig", "lo0: inet 127.0.0.1 netmask 0xff000000")];
    let ran = script_among(&macos, "cluster", &["start", "--dir", dir.path().to_str().expect("UTF-8")]);
    assert_eq!(ran.code, 1, "{}", ran.stderr);
    let told: Vec<&str> = ran.stderr.lines().filter(|line| line.contains("ifconfig")).map(str::trim).collect();
    assert_eq!(told, ["sudo ifconfig lo0 alias 127.0.0.2", "sudo ifconfig lo0 alias 127.0.0.3"]);
}

#[test]
fn a_machine_without_make_gets_it_before_anything_is_built() {
    let library = Path::new(env!("CARGO_MANIFEST_DIR")).join("../scripts/lib.sh");
    let asked = r#". "$0"; install_command; printf '\n'; PATH=/nowhere; missing_tools"#;
    let mut command = Command::new("bash");
    // As on Debian, whose compilers come without it.
    command.args(["-c", asked]).arg(library).env("BASH_FUNC_apt-get%%", "() { :; }");
    let told = Ran::new("missing_tools".into(), command.output().expect("bash runs")).ok().stdout;
    let (install, missing) = told.split_once('\n').expect("a line for each");
    assert!(install.ends_with(" make") && missing.lines().any(|tool| tool == "make"), "{told}");
}
