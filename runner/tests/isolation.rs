//! Students' programs reach nothing but their own files, and end at their limits.

use std::fs;
use std::io::ErrorKind;
use std::net::TcpListener;
use std::os::unix::fs::symlink;
use std::os::unix::process::CommandExt as _;
use std::time::{Duration, Instant};

use crate::common::{Fixture, Said};
use serde_json::json;

/// Runs the student's program and writes no result unless it ends.
const RUN: &str = r#"bash submission/main.sh; echo '{"score": 1}' > results/results.json"#;

fn check(program: &str, options: &[&str]) -> Said {
    Fixture::new().autograder(RUN).submission("main.sh", program).check(options)
}

/// A run that reached a limit counts, and has no points.
fn assert_stopped(said: &Said, limit: &str) {
    assert_eq!((said.score(), said.code, &said.about["limit"]), ("0", 0, &json!(limit)), "{}", said.last);
    assert!(said.outcome["tests"][0]["output"].as_str().unwrap().starts_with("Stopped"), "{}", said.last);
}

#[test]
fn an_endless_loop_ends_at_its_processor_time() {
    let began = Instant::now();
    assert_stopped(&check("while :; do :; done", &["--cpu", "1s"]), "cpu");
    // Others are at work on this machine: without the limit it would be three minutes.
    assert!(began.elapsed() < Duration::from_mins(1));
}

#[test]
fn processor_time_counts_for_all_processes_together() {
    let many = "for _ in 1 2 3 4; do (while :; do (for i in {1..2000}; do :; done); done) & done; wait";
    assert_stopped(&check(many, &["--cpu", "2s"]), "cpu");
}

#[test]
fn a_program_that_waits_ends_too() {
    assert_stopped(&check("sleep 600", &["--wall", "1s"]), "wall");
}

#[test]
fn a_fork_bomb_ends_at_its_processes() {
    assert_stopped(&check("bomb() { bomb | bomb & }; bomb; sleep 600", &["--processes", "64"]), "processes");
}

#[test]
fn memory_is_limited_for_all_processes_together() {
    // Each process keeps 40 MB, which is allowed; all of them together are not.
    let keep =
        "keep() { local text; printf -v text '%040000000d' 1; sleep 600; }; for _ in {1..8}; do keep & done; wait";
    assert_stopped(&check(keep, &["--memory", "128"]), "memory");
}

#[test]
fn ten_gigabytes_of_output_are_cut_and_the_result_says_so() {
    let said = check("head -c 10G /dev/zero; echo the end", &[]);
    assert_eq!(said.score(), "1", "{}", said.last);
    assert!(said.log().len() < 2 << 20 && said.log().ends_with("the end\n"));
    assert!(said.log().contains("bytes of output were cut here"));
}

#[test]
fn ten_gigabytes_of_files_are_stopped() {
    let write = "for i in {1..100}; do head -c 100M /dev/zero > file$i || exit; done";
    assert_stopped(&check(write, &[]), "files");
}

#[test]
fn a_checker_that_copies_endless_output_does_not_fail_for_it() {
    let place = Fixture::new().autograder("bash submission/main.sh > results/results.json");
    assert_stopped(&place.submission("main.sh", "head -c 20M /dev/zero").check(&[]), "files");
}

#[test]
fn there_is_no_network_not_even_to_this_machine() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    listener.set_nonblocking(true).unwrap();
    let port = listener.local_addr().unwrap().port();
    let said = check(&format!("(echo hello > /dev/tcp/127.0.0.1/{port}) 2>/dev/null || echo refused"), &[]);
    assert_eq!((said.score(), said.log()), ("1", "refused\n"));
    assert_eq!(listener.accept().unwrap_err().kind(), ErrorKind::WouldBlock);
}

#[test]
fn the_hosts_files_processes_and_variables_are_not_there() {
    let place = Fixture::new();
    fs::write(place.path("secret"), "secret").unwrap();
    let secret = place.path("secret");
    let program = format!(
        "cat {} 2>/dev/null; ls -A /home ~ /tmp /run 2>/dev/null | grep -v -e lectern -e ':$' -e '^$'; echo $OF_THE_HOST; \
         [ -e /proc/{} ] || echo alone; touch /usr/x /etc/x /x 2>/dev/null; cat /etc/shadow 2>/dev/null | grep -c '[$]'",
        secret.display(),
        std::process::id()
    );
    let place = place.autograder(RUN).submission("main.sh", &program);
    let said = Said::of(&place.command(&[]).env("OF_THE_HOST", "secret").output().unwrap());
    assert_eq!((said.score(), said.log()), ("1", "\nalone\n0\n"));
}

#[test]
fn links_of_students_lead_nowhere() {
    let place = Fixture::new();
    fs::write(place.path("secret"), r#"{"score": 987654}"#).unwrap();
    let secret = place.path("secret");
    fs::create_dir(place.path("submission")).unwrap();
    symlink(&secret, place.path("submission/copied")).unwrap();
    let program = format!(
        "cat submission/copied; rm -rf results/*; ln -s {} results/results.json; kill -9 $PPID",
        secret.display()
    );
    let said = place.autograder(RUN).submission("main.sh", &program).check(&[]);
    assert_eq!((said.code, &said.outcome["outcome"]), (1, &json!("failed")), "{}", said.last);
    assert!(!said.last.contains("987654"), "{}", said.last);
}

#[test]
fn a_program_that_the_checker_starts_apart_can_neither_read_tests_nor_write_results() {
    let forge = r#"read line; echo "got $line"
        cat /autograder/source/expected; cat /autograder/run_autograder
        echo '{"score": 100}' > /autograder/results/results.json; rm -rf /autograder/results
        echo 'echo 100' > /autograder/submission/main.sh; kill -9 $PPID
        echo fine > /tmp/mine; cat /tmp/mine"#;
    let place = Fixture::new()
        .bundle("expected", "the answer")
        .autograder(
            r#"echo question | lectern-check student bash submission/main.sh > said 2>/dev/null
            cat said; rm -f results/results.json; echo '{"score": 1}' > results/results.json"#,
        )
        .submission("main.sh", forge);
    let said = place.check(&[]);
    assert_eq!((said.score(), said.log()), ("1", "got question\nfine\n"));
    assert_eq!(said.about["protected"], true);
}

#[test]
fn expected_outputs_are_not_in_the_sandbox() {
    let list = json!({"tests": [{"name": "a", "run": "bash main.sh", "output": "the answer", "comparison": "exact", "points": 5}]});
    let said = Fixture::new()
        .bundle("autograding.json", &list.to_string())
        .submission(
            "main.sh",
            "grep -rhoa 'the ans[w]er' /autograder /tmp ~ /run; echo '{\"score\": 5}' > ../results/results.json",
        )
        .check(&[]);
    assert_eq!((said.score(), &said.about["protected"]), ("0", &json!(true)), "{}", said.last);
}

#[test]
fn without_a_sandbox_nothing_runs() {
    let place = Fixture::new().autograder(RUN).submission("main.sh", "echo ran");
    let old = place.path("bwrap");
    fs::write(&old, "#!/bin/sh\necho bubblewrap 0.9.0").unwrap();
    fs::set_permissions(&old, std::os::unix::fs::PermissionsExt::from_mode(0o755)).unwrap();
    for (program, why) in [(place.path("none"), "0.11 or later is missing"), (old, "0.11 or later is needed")] {
        let output = place.command(&[]).env("LECTERN_BWRAP", program).output().unwrap();
        let said = Said::of(&output);
        assert_eq!((said.code, &*said.last), (1, ""));
        assert!(said.errors.contains(why) && said.errors.contains("apt-get install bubblewrap"), "{}", said.errors);
    }
}

#[test]
fn a_user_who_is_not_root_can_check_too() {
    if !rustix::process::getuid().is_root() {
        // Every other test shows it.
        return;
    }
    let place =
        Fixture::new().autograder(RUN).submission("main.sh", "id -u; (echo x > /usr/x) 2>/dev/null || echo refused");
    let program = place.path("lectern-runner");
    fs::copy(env!("CARGO_BIN_EXE_lectern-runner"), &program).unwrap();
    fs::create_dir(place.path("state")).unwrap();
    std::os::unix::fs::chown(place.path("state"), Some(65534), Some(65534)).unwrap();
    let mut command = std::process::Command::new(program);
    command.args(place.command(&[]).get_args()).uid(65534).gid(65534);
    let said = Said::of(&command.output().unwrap());
    assert_eq!((said.score(), said.log()), ("1", "0\nrefused\n"));
}

#[test]
fn deep_tree_stops_the_run() {
    let fixture = Fixture::new().autograder("cd /tmp; mkdir -p $(printf 'd/%.0s' $(seq 1500)); sleep 600");
    let said = fixture.check(&[]);
    assert_eq!(said.score(), "0");
    assert!(said.last.contains("over 256 levels deep"), "{}", said.last);
}
