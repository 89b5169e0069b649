//! Tests that students' programs can only access their own files, and are stopped when they reach a limit.

use std::fs;
use std::io::ErrorKind;
use std::net::TcpListener;
use std::os::unix::fs::symlink;
use std::os::unix::process::CommandExt as _;
use std::time::{Duration, Instant};

use crate::common::{Fixture, RunOutput, has_program};
use serde_json::json;

/// An autograder script that runs the student's program, and only writes a result once the program exits.
const RUN: &str = r#"bash submission/main.sh; echo '{"score": 1}' > results/results.json"#;

fn check(program: &str, options: &[&str]) -> RunOutput {
    Fixture::new().autograder(RUN).submission("main.sh", program).check(options)
}

/// Asserts that the run was stopped by `limit`, and counts as checked with a score of zero.
fn assert_stopped(run: &RunOutput, limit: &str) {
    assert_eq!((run.score(), run.code, &run.run_info["limit"]), ("0", 0, &json!(limit)), "{}", run.last_line);
    assert!(run.output_of(0).starts_with("Stopped"), "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn endless_loop_is_stopped_by_cpu_limit() {
    let began = Instant::now();
    assert_stopped(&check("while :; do :; done", &["--cpu", "1s"]), "cpu");
    // Allow a wide margin, since the machine may be busy. Without the CPU limit, the run would take three minutes.
    assert!(began.elapsed() < Duration::from_mins(1));
}

#[test]
#[ignore = "needs bubblewrap"]
fn cpu_limit_covers_all_processes() {
    let many = "for _ in 1 2 3 4; do (while :; do (for i in {1..2000}; do :; done); done) & done; wait";
    assert_stopped(&check(many, &["--cpu", "2s"]), "cpu");
}

#[test]
#[ignore = "needs bubblewrap"]
fn wall_limit_stops_sleeping_program() {
    assert_stopped(&check("sleep 600", &["--wall", "1s"]), "wall");
}

#[test]
#[ignore = "needs bubblewrap"]
fn fork_bomb_is_stopped_by_process_limit() {
    assert_stopped(&check("bomb() { bomb | bomb & }; bomb; sleep 600", &["--processes", "64"]), "processes");
}

#[test]
#[ignore = "needs bubblewrap"]
fn memory_limit_covers_all_processes() {
    // Each process holds 40 MB, which is under the limit. All eight together exceed it.
    let script =
        "keep() { local text; printf -v text '%040000000d' 1; sleep 600; }; for _ in {1..8}; do keep & done; wait -n";
    assert_eq!(check(script, &["--memory", "128"]).run_info["limit"], "memory");
}

#[test]
#[ignore = "needs bubblewrap"]
fn memory_limit_kills_only_the_largest_process() {
    let greedy = "dd if=/dev/zero of=/dev/null bs=2G";
    let run = check(greedy, &["--memory", "128"]);
    assert_eq!((run.score(), &run.run_info["limit"]), ("1", &json!("memory")));
    let without_result = Fixture::new().autograder(&format!("{greedy}; true"));
    assert_stopped(&without_result.check(&["--memory", "128"]), "memory");
}

#[test]
#[ignore = "needs bubblewrap"]
fn huge_output_is_truncated_with_note() {
    let run = check("head -c 10G /dev/zero; echo the end", &[]);
    assert_eq!(run.score(), "1", "{}", run.last_line);
    assert!(run.log().len() < 2 << 20 && run.log().ends_with("the end\n"));
    assert!(run.log().contains("bytes of output were cut here"));
}

#[test]
#[ignore = "needs bubblewrap"]
fn disk_limit_stops_huge_writes() {
    let write = "for i in {1..100}; do head -c 100M /dev/zero > file$i || exit; done";
    assert_stopped(&check(write, &[]), "files");
}

/// If a checker copies a student's huge output into `results.json`, the checker must not be reported as broken.
#[test]
#[ignore = "needs bubblewrap"]
fn oversized_result_is_reported_as_exceeding_file_limit() {
    let fixture = Fixture::new().autograder("bash submission/main.sh > results/results.json");
    assert_stopped(&fixture.submission("main.sh", "head -c 20M /dev/zero").check(&[]), "files");
}

#[test]
#[ignore = "needs bubblewrap"]
fn sandbox_cannot_reach_host_loopback() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    listener.set_nonblocking(true).unwrap();
    let port = listener.local_addr().unwrap().port();
    let run = check(&format!("(echo hello > /dev/tcp/127.0.0.1/{port}) 2>/dev/null || echo refused"), &[]);
    assert_eq!((run.score(), run.log()), ("1", "refused\n"));
    assert_eq!(listener.accept().unwrap_err().kind(), ErrorKind::WouldBlock);
}

#[test]
#[ignore = "needs bubblewrap"]
fn hides_host_files_processes_and_variables() {
    let fixture = Fixture::new();
    fs::write(fixture.path("secret"), "secret").unwrap();
    let secret = fixture.path("secret");
    let program = format!(
        "cat {} 2>/dev/null; ls -A /home ~ /tmp /run 2>/dev/null | grep -v -e lectern -e ':$' -e '^$'; echo $OF_THE_HOST; \
         [ -e /proc/{} ] || echo alone; touch /usr/x /etc/x /x 2>/dev/null; cat /etc/shadow 2>/dev/null | grep -c '[$]'",
        secret.display(),
        std::process::id()
    );
    let fixture = fixture.autograder(RUN).submission("main.sh", &program);
    let run = RunOutput::parse(&fixture.command(&[]).env("OF_THE_HOST", "secret").output().unwrap());
    assert_eq!((run.score(), run.log()), ("1", "\nalone\n0\n"));
}

#[test]
#[ignore = "needs bubblewrap"]
fn student_symlinks_are_not_followed() {
    let fixture = Fixture::new();
    fs::write(fixture.path("secret"), r#"{"score": 987654}"#).unwrap();
    let secret = fixture.path("secret");
    fs::create_dir(fixture.path("submission")).unwrap();
    symlink(&secret, fixture.path("submission/copied")).unwrap();
    let program = format!(
        "cat submission/copied; rm -rf results/*; ln -s {} results/results.json; kill -9 $PPID",
        secret.display()
    );
    let run = fixture.autograder(RUN).submission("main.sh", &program).check(&[]);
    assert_eq!((run.code, &run.outcome["outcome"]), (1, &json!("failed")), "{}", run.last_line);
    assert!(!run.last_line.contains("987654"), "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn lectern_check_confines_the_program() {
    let forge = r#"read line; echo "got $line"
        cat /autograder/source/expected; cat /autograder/run_autograder
        echo '{"score": 100}' > /autograder/results/results.json; rm -rf /autograder/results
        echo 'echo 100' > /autograder/submission/main.sh; kill -9 $PPID
        echo fine > /tmp/mine; cat /tmp/mine"#;
    let fixture = Fixture::new()
        .bundle("expected", "the answer")
        .autograder(
            r#"echo question | lectern-check student bash submission/main.sh > said 2>/dev/null
            cat said; rm -f results/results.json; echo '{"score": 1}' > results/results.json"#,
        )
        .submission("main.sh", forge);
    let run = fixture.check(&[]);
    assert_eq!((run.score(), run.log()), ("1", "got question\nfine\n"));
    assert_eq!(run.run_info["protected"], false, "nothing verifies how a script uses the wrapper");
}

/// Runs the script from the manual, with programs that try to get at its answers.
#[test]
#[ignore = "needs bubblewrap"]
fn manuals_script_gives_no_points_for_forgery() {
    let manual = include_str!("../../docs/reference/writing-tests.md");
    let script =
        manual.split("```").filter_map(|block| block.strip_prefix("sh\n")).find(|it| it.contains("lectern-check"));
    for (program, score) in [
        ("print(int(input()) ** 2)", "1"),
        ("print(open('/autograder/source/cases/twelve.out').read())", "0"),
        ("open('/autograder/results/cases.tap', 'a').write('ok 1\\n')", "0"),
        (
            "import os\nout = os.readlink('/proc/self/fd/1')\nos.remove(out)\nos.symlink('/autograder/source/cases/twelve.out', out)",
            "0",
        ),
    ] {
        let tests = Fixture::new().bundle("run_autograder", script.unwrap());
        let tests = tests.bundle("cases/twelve.in", "12\n").bundle("cases/twelve.out", "144\n");
        assert_eq!(tests.submission("square.py", program).check(&[]).score(), score, "{program}");
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn forgeable_output_tests_are_not_protected() {
    let tests = |output: &str| {
        let list =
            json!({"tests": [{"name": "a", "run": "bash main.sh", "input": "12", "output": output, "points": 5}]});
        Fixture::new().bundle("autograding.json", &list.to_string())
    };
    for fixture in [tests(""), tests("144").bundle(".github/answers", "144")] {
        let run = fixture.submission("main.sh", "cat .github/answers; true").check(&[]);
        assert_eq!((run.score(), &run.run_info["protected"]), ("5", &json!(false)));
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn expected_outputs_are_not_in_the_sandbox() {
    let list = json!({"tests": [{"name": "a", "run": "bash main.sh", "output": "the answer", "comparison": "exact", "points": 5}]});
    let run = Fixture::new()
        .bundle("autograding.json", &list.to_string())
        .submission(
            "main.sh",
            "grep -rhoa 'the ans[w]er' /autograder /tmp ~ /run; echo '{\"score\": 5}' > ../results/results.json",
        )
        .check(&[]);
    assert_eq!((run.score(), &run.run_info["protected"]), ("0", &json!(true)), "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn refuses_missing_or_outdated_bubblewrap() {
    let fixture = Fixture::new().autograder(RUN).submission("main.sh", "echo ran");
    let old = fixture.path("bwrap");
    fs::write(&old, "#!/bin/sh\necho bubblewrap 0.6.1").unwrap();
    fs::set_permissions(&old, std::os::unix::fs::PermissionsExt::from_mode(0o755)).unwrap();
    for (program, expected) in [(fixture.path("none"), "0.8 or later is missing"), (old, "0.8 or later is needed")] {
        let output = fixture.command(&[]).env("LECTERN_BWRAP", program).output().unwrap();
        let run = RunOutput::parse(&output);
        assert_eq!((run.code, &*run.last_line), (1, ""));
        assert!(run.stderr.contains(expected) && run.stderr.contains("apt-get install bubblewrap"), "{}", run.stderr);
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn runs_as_non_root_user() {
    if !rustix::process::getuid().is_root() {
        // If the suite is already running as a non-root user, the other tests cover this case.
        return;
    }
    let fixture =
        Fixture::new().autograder(RUN).submission("main.sh", "id -u; echo x > /usr/lectern-x && echo written");
    let program = fixture.path("lectern-runner");
    fs::copy(env!("CARGO_BIN_EXE_lectern-runner"), &program).unwrap();
    fs::create_dir(fixture.path("state")).unwrap();
    std::os::unix::fs::chown(fixture.path("state"), Some(65534), Some(65534)).unwrap();
    let mut command = std::process::Command::new(program);
    command.args(fixture.command(&[]).get_args()).uid(65534).gid(65534);
    let run = RunOutput::parse(&command.output().unwrap());
    assert_eq!((run.score(), run.log()), ("1", "0\nwritten\n"));
    assert!(!std::path::Path::new("/usr/lectern-x").exists());
}

#[test]
#[ignore = "needs bubblewrap"]
fn deeply_nested_folders_stop_the_run() {
    let fixture = Fixture::new().autograder("cd /tmp; mkdir -p $(printf 'd/%.0s' $(seq 1500)); sleep 600");
    let said = fixture.check(&[]);
    assert_eq!(said.score(), "0");
    assert!(said.last_line.contains("over 256 levels deep"), "{}", said.last_line);
}

/// Without the filter, `unshare(0)` succeeds and does nothing.
#[test]
#[ignore = "needs bubblewrap"]
fn seccomp_denies_calls_but_not_debugging_tools() {
    if !has_program("valgrind") {
        return;
    }
    let code = "#include <stdlib.h>\nint unshare(int);\nint main() { for (int i = 0; i < 9; i++) malloc(9); return -unshare(0); }";
    let script = "cd submission; gcc -w a.c && ./a.out; echo $?; valgrind ./a.out 2>&1 | grep -o 'definitely lost'
                  gcc -w -fsanitize=address,undefined a.c && setarch -R ./a.out 2>&1 | grep -o 'detected memory leaks'";
    let run = Fixture::new().autograder(RUN).submission("main.sh", script).submission("a.c", code).check(&[]);
    assert_eq!(run.log(), "1\ndefinitely lost\ndetected memory leaks\n");
}

#[test]
#[ignore = "needs bubblewrap"]
fn permissions_apply_to_classroom_tests_without_sudo() {
    let list = json!({"tests": [
        {"name": "user", "run": "touch f && chmod 0 f && ! cat f", "points": 1},
        {"name": "root", "run": "sudo cat f", "points": 2},
    ]});
    assert_eq!(Fixture::new().bundle("autograding.json", &list.to_string()).check(&[]).score(), "3");
}
