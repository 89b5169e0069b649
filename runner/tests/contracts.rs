//! Tests that Gradescope, GitHub Classroom and Autolab bundles run unmodified, and that their results are reported.

use std::fs;

use crate::common::{Fixture, has_program};
use lectern_runner::{Bundle, Machine, Runner, System};
use serde_json::json;

/// An autograder script that reports one test with full points.
const FULL_SCORE: &str = r#"echo '{"tests": [{"name": "hours", "score": 5, "max_score": 5}]}' > results/results.json"#;

#[test]
#[ignore = "needs bubblewrap"]
fn last_line_contains_only_outcome() {
    let run = Fixture::new().autograder(FULL_SCORE).check(&[]);
    assert_eq!(
        run.last_line,
        r#"{"outcome":"checked","score":"5","max_score":"5","tests":[{"name":"hours","score":"5","max_score":"5","status":"passed","visibility":"visible"}]}"#,
        "{}",
        run.stderr
    );
    assert_eq!(
        (run.code, &run.run_info["contract"], &run.run_info["protected"]),
        (0, &json!("gradescope"), &json!(false))
    );
}

/// Also checks that the bundle stays protected, since the student's program can't read `hints.toml`.
#[test]
#[ignore = "needs bubblewrap"]
fn failed_test_starts_with_hint() {
    let tests = r#"{"tests": [{"name": "list", "run": "ls", "output": "nothing", "comparison": "exact"}]}"#;
    let fixture = Fixture::new().bundle("autograding.json", tests).bundle("hints.toml", "list = 'Look again.'");
    let run = fixture.submission("a.txt", "").check(&[]);
    let output = "Hint from your instructor: Look again.\nExpected:\nnothing\nActual:\na.txt";
    assert_eq!((&run.outcome["tests"][0]["output"], &run.run_info["protected"]), (&json!(output), &json!(true)));
}

#[test]
#[ignore = "needs bubblewrap"]
fn gradescope_bundle_sees_expected_paths() {
    let fixture = Fixture::new().submission("a.txt", "work").bundle("data/expected", "work").autograder(
        r#"set -e
        [ "$PWD" = /autograder ]
        cmp submission/a.txt source/data/expected
        cp submission/a.txt source/copied; touch /tmp/x ~/x; echo more >> source/data/expected
        grep -q '"submission_method"' submission_metadata.json
        echo '{"score": "4.5", "output": "fine"}' > /autograder/results/results.json"#,
    );
    for _ in 0..2 {
        let run = fixture.check(&[]);
        assert_eq!((run.score(), run.log()), ("4.5", ""), "no state carries over between runs");
        assert_eq!(run.run_info["output"], "fine");
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn accepts_zip_with_enclosing_folder() {
    let fixture = Fixture::new().autograder(FULL_SCORE);
    let zip = fixture.path("hw1.zip");
    let mut archive = zip::ZipWriter::new(fs::File::create(&zip).unwrap());
    let crlf_script = fs::read_to_string(fixture.path("bundle/run_autograder")).unwrap().replace('\n', "\r\n");
    archive.start_file("hw1/run_autograder", zip::write::SimpleFileOptions::default()).unwrap();
    std::io::Write::write_all(&mut archive, crlf_script.as_bytes()).unwrap();
    archive.finish().unwrap();
    fs::remove_dir_all(fixture.path("bundle")).unwrap();
    fs::rename(zip, fixture.path("bundle")).unwrap();
    assert_eq!(fixture.check(&[]).score(), "5");
}

#[test]
#[ignore = "needs bubblewrap"]
fn missing_result_is_checker_failure() {
    let run = Fixture::new().autograder("echo broken; exit 3").check(&[]);
    assert_eq!((run.code, &run.outcome["outcome"]), (1, &json!("failed")), "{}", run.stderr);
    assert!(run.outcome["reason"].as_str().unwrap().contains("exit code 3"), "{}", run.last_line);
    assert_eq!(run.outcome["output"], "broken\n");
}

#[test]
#[ignore = "needs bubblewrap"]
fn accepts_junit_report_as_result() {
    let xml = r#"<testsuite><testcase name="a"/><testcase name="b"><failure message="no"/></testcase></testsuite>"#;
    let run = Fixture::new().autograder(&format!("echo '{xml}' > results/report.xml")).check(&[]);
    assert_eq!((run.score(), &run.outcome["max_score"]), ("1", &json!("2")));
}

#[test]
#[ignore = "needs bubblewrap"]
fn crash_affects_only_one_test() {
    let list = json!({"tests": [
        {"name": "crashes", "run": "sh crash.sh", "output": "5", "points": 2},
        {"name": "hours", "setup": "echo built > built", "run": "sh add.sh", "input": "2 3", "output": "5",
         "comparison": "exact", "points": 3},
        {"name": "is built", "run": "test -e built", "points": "1"},
    ]});
    let run = Fixture::new()
        .bundle("autograding.json", &list.to_string())
        .submission("crash.sh", "kill -SEGV $$")
        .submission("add.sh", "read a b; echo $((a + b))")
        .check(&[]);
    assert_eq!((run.score(), &run.outcome["max_score"]), ("4", &json!("6")), "{}", run.last_line);
    assert!(run.output_of(0).contains("crashed (signal 11)"), "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn submitted_file_is_renamed_for_autolab() {
    let run = Fixture::new()
        .bundle("autograde-Makefile", "all:\n\t@sh hello.c\n")
        .bundle(
            "hello.yml",
            "general:\n  handin_filename: hello.c\nproblems:\n- name: Correctness\n  max_score: 100.0\n",
        )
        .submission("ada_hello.c", r#"echo '{"scores": {"Correctness": 80}}'"#)
        .check(&[]);
    assert_eq!((run.score(), &run.outcome["max_score"]), ("80", &json!("100")), "{}", run.last_line);
}

/// Later runs reuse the files that `setup.sh` created, and can't change them.
#[test]
#[ignore = "needs bubblewrap"]
fn setup_runs_once_after_approval() {
    let fixture = Fixture::new()
        .bundle("setup.sh", "ls /gradescope && date +%s%N | tee /usr/local/made ~/made /autograder/source/made")
        .autograder(
            r#"cmp /usr/local/made ~/made && cmp ~/made source/made || exit 1
            echo changed > ~/made; made=$(cat /usr/local/made); echo other > /usr/local/made || exit 2
            printf '{"score": 1, "output": "%s"}' "$made" > results/results.json"#,
        );
    let refused = fixture.check(&[]);
    assert_eq!(refused.code, 2, "{}", refused.last_line);
    assert!(refused.stderr.contains("--allow-setup"), "{}", refused.stderr);
    let first = fixture.check(&["--allow-setup"]);
    assert_eq!(first.score(), "1");
    let second = fixture.check(&[]);
    assert_eq!((second.score(), &second.run_info["output"]), ("1", &first.run_info["output"]));
}

#[test]
#[ignore = "needs bubblewrap"]
fn failed_setup_is_reported_and_not_cached() {
    let fixture = Fixture::new().bundle("setup.sh", "echo no such package; exit 4").autograder(FULL_SCORE);
    for _ in 0..2 {
        let run = fixture.check(&["--allow-setup"]);
        assert_eq!(run.code, 1);
        assert!(run.stderr.contains("exit code 4") && run.stderr.contains("no such package"), "{}", run.stderr);
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn running_twice_detects_flaky_tests() {
    let random = r#"printf '{"tests": [{"name": "fast", "score": %d}]}' 0x$(head -c7 /proc/sys/kernel/random/uuid) > results/results.json"#;
    let run = Fixture::new().autograder(random).check(&["--twice"]);
    assert_eq!(run.code, 1);
    assert!(run.stderr.contains("disagree: `fast` got "), "{}", run.stderr);
    assert_eq!(Fixture::new().autograder(FULL_SCORE).check(&["--twice"]).code, 0);
}

/// Skips any language whose toolchain isn't installed, and prints a note about it.
#[test]
#[ignore = "needs bubblewrap"]
fn runs_python_c_and_java_programs() {
    let hello = [
        ("python3", "hello.py", "print('hello')", "", "python3 hello.py"),
        (
            "gcc",
            "hello.c",
            "#include <stdio.h>\nint main(void) { puts(\"hello\"); }",
            // The sanitizer reserves far more memory than the limit, but uses little of it.
            "gcc -fsanitize=address hello.c -o hello",
            "./hello",
        ),
        (
            "javac",
            "Hello.java",
            "class Hello { public static void main(String[] a) { System.out.println(\"hello\"); } }",
            "javac Hello.java",
            "java Hello",
        ),
    ];
    let (mut fixture, mut tests) = (Fixture::new(), Vec::new());
    for (tool, file, content, setup, run) in hello {
        if !has_program(tool) {
            continue;
        }
        fixture = fixture.submission(file, content);
        tests.push(
            json!({"name": tool, "setup": setup, "run": run, "output": "hello", "comparison": "exact", "points": 1}),
        );
    }
    let count = tests.len().to_string();
    let output = fixture.bundle("autograding.json", &json!({"tests": tests}).to_string()).check(&[]);
    assert_eq!(output.score(), count, "{}", output.last_line);
}

/// Returns a workflow with `steps`, followed by a test that runs `command` for 4 points.
fn workflow(steps: &serde_json::Value, command: &str) -> String {
    let mut steps = steps.as_array().unwrap().clone();
    let with = json!({"test-name": "works", "command": command, "max-score": 4});
    steps.push(json!({"uses": "classroom-resources/autograding-command-grader@v1", "with": with}));
    json!({"env": {"WORD": "job"}, "jobs": {"grade": {"steps": steps}}}).to_string()
}

#[test]
#[ignore = "needs bubblewrap"]
fn steps_pass_values_to_later_steps() {
    let steps = json!([
        {"id": "a", "run": "mkdir bin; echo $PWD/bin >>$GITHUB_PATH; echo X=$WORD >>$GITHUB_ENV; echo y=2 >>$GITHUB_OUTPUT"},
        {"run": "false", "continue-on-error": true},
        {"run": "exit 1", "if": "failure()"},
        {"run": "echo \"echo $X ${{ steps.a.outputs.y }} $CI\" >tool; chmod +x tool", "working-directory": "bin"},
    ]);
    let command = r#"[ "$(tool)" = "job 2 true" ] && [ "$PWD" = ${{ github.workspace }} ] && ./windows.sh"#;
    let fixture = Fixture::new().bundle("classroom.yml", &workflow(&steps, command));
    fs::write(fixture.path("bundle/windows.sh"), "\u{feff}#!/bin/sh\r\ntrue\r\n").unwrap();
    let run = fixture.check(&[]);
    assert_eq!(run.score(), "4", "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn failed_step_fails_later_tests() {
    let steps = json!([{"name": "Build", "run": "echo syntax error; false; true"}]);
    let run = Fixture::new().bundle("classroom.yml", &workflow(&steps, "true")).check(&[]);
    assert_eq!((run.score(), &run.outcome["max_score"]), ("0", &json!("4")));
    assert!(run.last_line.contains("syntax error\\nThe step `Build` failed"), "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn listed_tests_default_to_one_point_each() {
    let steps = "jobs: {a: {steps: [{run: touch built}, {uses: education/autograding@v1}]}}";
    let list = json!({"tests": [{"name": "a", "run": "test -e built"}, {"name": "b", "run": "false"}]});
    let fixture = Fixture::new().bundle(".github/workflows/grade.yaml", steps);
    let run = fixture.bundle(".github/classroom/autograding.json", &list.to_string()).check(&[]);
    assert_eq!((run.score(), &run.outcome["max_score"]), ("1", &json!("2")));
}

/// If a step could replace the folder with a symlink, the next step's mount would follow that link on the host.
#[test]
#[ignore = "needs bubblewrap"]
fn step_cannot_replace_submission_folder() {
    let steps = json!([{"run": "mv /autograder/submission /autograder/old && ln -s / /autograder/submission; true"}]);
    let fixture = Fixture::new().bundle("classroom.yml", &workflow(&steps, "test -e a.txt"));
    assert_eq!(fixture.submission("a.txt", "").check(&[]).score(), "4");
}

#[test]
#[ignore = "needs bubblewrap"]
fn autolab_lab_and_handin_can_be_tar_files() {
    let fixture = Fixture::new()
        .bundle("lab/autograde-Makefile", "all:\r\n\t@tar -xOf handin.tar a.txt\r\n\t@echo '{scores: {Sum: 3}}'\r\n")
        .bundle("lab/lab.yml", "general: {handin_filename: handin.tar}\nproblems: [{name: Sum, max_score: 5}]")
        .submission("a.txt", "feedback\n");
    fixture.shell(".", "tar -cf lab.tar -C bundle lab; rm -r bundle; mv lab.tar bundle");
    let run = fixture.check(&[]);
    assert_eq!((run.score(), &run.run_info["output"]), ("3", &json!("feedback")));
}

#[test]
#[ignore = "needs bubblewrap"]
fn submitted_makefile_does_not_replace_driver() {
    let makefile = |score| format!("all:\n\t@echo '{{scores: {{Sum: {score}}}}}'\n");
    let fixture = Fixture::new().bundle("autograde-Makefile", &makefile(1)).submission("makefile", &makefile(9));
    assert_eq!(fixture.check(&[]).score(), "1");
}

#[test]
#[ignore = "needs bubblewrap"]
fn autolab_archive_keeps_submitted_makefile() {
    for (name, unpack) in [("a.tgz", "tar -xf a.tgz -C src"), ("a.zip", "python3 -m zipfile -e a.zip src")] {
        let fixture = Fixture::new()
            .bundle("autograde-Makefile", &format!("all:\n\tmkdir src && {unpack} && make -sC src\n"))
            .bundle("lab.yml", &format!("general:\n  handin_filename: {name}"))
            .submission("Makefile", "all:\n\tcat src/score\n")
            .submission("src/score", "{scores: {Sum: 3}}");
        assert_eq!(fixture.check(&[]).score(), "3", "{name}");
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn condition_sees_earlier_steps() {
    let steps = json!([
        {"id": "java", "uses": "actions/setup-java@v4"},
        {"id": "old", "run": "echo ::set-output name=found::yes; false", "continue-on-error": "${{ true }}"},
        {"run": "touch built", "if": "steps.java.outcome == 'success' && steps.old.outputs.found == 'yes'"},
    ]);
    assert_eq!(Fixture::new().bundle("classroom.yml", &workflow(&steps, "test -e built")).check(&[]).score(), "4");
}

/// Returns a bundle with the Python grader, whose `*_test.py` files have a passed, a failed and a skipped test.
///
/// Few systems have pytest. A stand-in joins the test files into its report, and ends with `exit_code`.
fn python_grader(exit_code: u8) -> Fixture {
    let with = json!({"max-score": 6, "setup-command": "export PATH=$PWD/bin:$PATH; false"});
    let step = json!({"name": "all", "uses": "classroom-resources/autograding-python-grader@v1", "with": with});
    let pytest = format!("#!/bin/sh\nreport=${{4#--junitxml=}}; shift 4; cat \"$@\" >$report; exit {exit_code}");
    Fixture::new()
        .bundle("classroom.yml", &json!({"jobs": {"a": {"steps": [step]}}}).to_string())
        .bundle("bin/python3", &pytest)
        .bundle("a_test.py", "<testcase name='a'/><testcase name='b'><failure/></testcase>")
        .bundle("more tests/c_test.py", "<testcase name='c'><skipped message='no garbage collection'/></testcase>")
        .submission("test_own.py", "<testcase name='d'/>")
}

#[test]
#[ignore = "needs bubblewrap"]
fn python_grader_shares_points() {
    assert_eq!(python_grader(1).check(&[]).score(), "4");
    assert_eq!(python_grader(2).check(&[]).score(), "0", "pytest was interrupted");
}

#[test]
#[ignore = "needs bubblewrap"]
fn all_junit_reports_count() {
    let fixture = Fixture::new().autograder(
        r#"cd results; echo '<testcase name="a"/>' | tee a.xml b.xml; echo '<testcase time="0"/>' >c.xml; echo ok >d.tap"#,
    );
    let run = fixture.check(&[]);
    assert_eq!((run.score(), &run.outcome["max_score"]), ("2", &json!("3")));
}

#[test]
#[ignore = "needs bubblewrap"]
fn autolab_accepts_plain_makefile() {
    assert_eq!(Fixture::new().lab("Makefile", "echo '{scores: {Sum: 3}}'").check(&[]).score(), "3");
}

#[test]
#[ignore = "needs bubblewrap"]
fn repository_runs_its_own_setup_script() {
    let workflow = workflow(&json!([{"run": "./setup.sh"}]), "test -e built");
    let fixture = Fixture::new().bundle(".github/workflows/classroom.yml", &workflow).bundle("setup.sh", "cp a built");
    assert_eq!(fixture.submission("a", "").check(&[]).score(), "4");
}

/// Scripts that restrict permissions run `find /`, and stop if it fails.
#[test]
#[ignore = "needs bubblewrap"]
fn find_succeeds_in_proc() {
    assert_eq!(Fixture::new().autograder(&format!("find /proc -maxdepth 3 && {FULL_SCORE}")).check(&[]).score(), "5");
}

#[test]
#[ignore = "needs bubblewrap"]
fn autolab_packs_archive_of_other_format() {
    let fixture = Fixture::new()
        .bundle("autograde-Makefile", "all:\n\ttar -xOf handin.tar data.zip\n")
        .bundle("lab.yml", "general:\n  handin_filename: handin.tar")
        .submission("data.zip", "{scores: {Sum: 3}}");
    assert_eq!(fixture.check(&[]).score(), "3");
}

fn read_bundle(fixture: &Fixture) -> Bundle {
    let runner = Runner::new(Machine::find().unwrap(), &fixture.path("state"), System::Host).unwrap();
    Bundle::read(&fixture.path("bundle"), runner.state()).unwrap()
}

#[test]
#[ignore = "needs bubblewrap"]
fn setup_script_is_prepared_when_needed() {
    for (command, script, is_prepared) in [
        ("chmod +x setup.sh", "make", true),
        ("chmod +x setup.sh && sudo bash -e setup.sh", "make", false),
        ("./setup.sh", "[ -e /opt/tool ] || curl -o /opt/tool $URL", true),
    ] {
        let workflow = workflow(&json!([{"run": command}]), "true");
        let fixture = Fixture::new().bundle(".github/workflows/classroom.yml", &workflow).bundle("setup.sh", script);
        assert_eq!(read_bundle(&fixture).setup.is_some(), is_prepared, "{command}");
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn detects_mention_of_metadata() {
    for (script, expected) in [("cat submission_metadata.json", true), ("pip install six", false)] {
        let fixture = Fixture::new().autograder(script);
        assert_eq!(read_bundle(&fixture).mentions_metadata, expected, "{script}");
    }
}
