//! End-to-end tests of automatic checks, from the instructor's test bundle to the student's grade. They use a real
//! cluster and real sandboxed runners.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::process::Command;

use lectern_client::v1;
use lectern_tests::cluster::TIMEOUT;
use lectern_tests::git::Repository;
use lectern_tests::program::Person;
use lectern_tests::runners::{Runner, Runners};
use lectern_tests::tutored::{TutorConfig, TutoredClass, events};
use lectern_tests::{Class, RunResult, load, wait};
use serde_json::Value;

/// An autograder that gives 1 point for any answer and 2 more points for the right answer. Before grading, it sleeps
/// for the time given in the submission's `seconds` file.
const AUTOGRADER: &str = r#"#!/bin/bash
sleep "$(cat submission/seconds 2>/dev/null || echo 0)"
if grep -qx 42 submission/answer; then score=2 status=passed; else score=0 status=failed; fi
cat > results/results.json <<END
{"tests": [{"name": "answers", "score": 1, "max_score": 1},
           {"name": "is right", "score": $score, "max_score": 2, "status": "$status", "output": "Expected:\n42"}]}
END
"#;

/// A class with a test bundle for `cs101/hw1` and a runner account.
struct Fixture {
    class: Class,
    runners: Runners,
}

impl Fixture {
    fn new() -> Self {
        Self::on(1)
    }

    fn on(nodes: u32) -> Self {
        let class = Class::with_hw1(nodes, &["--points", "30"]);
        class.file("tests/run_autograder", AUTOGRADER);
        Self { runners: Runners::connect(&class), class }
    }

    /// Runs a command that starts its own local runner.
    fn run_locally(&self, mut command: Command) -> RunResult {
        RunResult::of(command.env("LECTERN_RUNNER_STATE", self.runners.path("local")))
    }

    /// Creates a submission folder that contains `answer`, and returns its path.
    fn answer_dir(&self, answer_dir: &str) -> String {
        self.class.file(&format!("answer-{answer_dir}/answer"), format!("{answer_dir}\n"));
        self.class.cluster.path(&format!("answer-{answer_dir}")).display().to_string()
    }

    fn set_checker(&self, options: &[&str]) {
        let tests = self.class.cluster.path("tests");
        let tests = tests.to_str().expect("UTF-8");
        self.class.instructor.run(&[&["checker", "set", "cs101/hw1", tests], options].concat()).ok();
    }

    /// Submits an answer that takes `seconds` to check.
    fn submit(&self, student: &Person, answer: &str, seconds: u32) {
        let folder = format!("work-{answer}-{seconds}");
        self.class.file(&format!("{folder}/answer"), format!("{answer}\n"));
        self.class.file(&format!("{folder}/seconds"), seconds.to_string());
        let folder = self.class.cluster.path(&folder);
        student.run(&["submit", "cs101/hw1", folder.to_str().expect("UTF-8")]).ok();
    }

    fn git_clone(&self) -> Repository {
        Repository::at(&self.class.student, self.class.cluster.path("hw1")).cloned(&["lectern::cs101/hw1"])
    }

    fn start_runner(&self, name: &str) -> Runner {
        self.runners.start(&self.class, name)
    }

    /// Returns the named counter from the output of `checker show`.
    fn count(&self, name: &str) -> u64 {
        self.class.instructor.run(&["checker", "show", "cs101/hw1"]).json()[name].as_u64().expect("a number")
    }

    /// Waits until the checker's trial run has ended, and returns its result.
    fn await_trial(&self) -> Value {
        wait::until("the trial run", TIMEOUT, || {
            let trial = self.class.instructor.run(&["checker", "show", "cs101/hw1"]).json()["checker"]["trial"].clone();
            (trial["state"] == "checked" || trial["state"] == "failed").then_some(trial)
        })
    }

    /// Waits until the student has a grade, and returns the score.
    fn await_grade(&self, username: &str) -> Value {
        wait::until("a grade", TIMEOUT, || {
            let work = self.class.instructor.run(&["submission", "show", "cs101/hw1", username]).json();
            Some(work["grade"]["score"].clone()).filter(|score| !score.is_null())
        })
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn autogrades_submission_and_shows_results() {
    let fixture = Fixture::new();
    fixture.set_checker(&["--total", "3"]);
    let runner = fixture.start_runner("first");
    fixture.submit(&fixture.class.student, "41", 0);
    assert_eq!(fixture.await_grade("ada"), "10", "1 of 3 points is a third of 30");
    let shown = fixture.class.student.run(&["check", "show", "cs101/hw1"]).json();
    assert_eq!((&shown["check"]["score"], &shown["check"]["max_score"]), (&"1".into(), &"3".into()));
    let output = fixture.class.student.text_output(&["check", "show", "cs101/hw1"]);
    assert!(output.contains("✗ is right  0 of 2\n    Expected:\n    42"), "{output}");

    // Change the tests so that the submitted answer is now correct.
    let corrected = AUTOGRADER.replace("-qx 42", "-qx 41");
    fs::write(fixture.class.cluster.path("tests/run_autograder"), corrected).expect("writable");
    fixture.set_checker(&[]);
    wait::until_true("the higher grade", || fixture.await_grade("ada") == "30");

    // A fall waits for consent.
    fs::write(fixture.class.cluster.path("tests/run_autograder"), AUTOGRADER).expect("writable");
    fixture.set_checker(&[]);
    let preview = fixture.class.instructor.text_output(&["checker", "rerun", "cs101/hw1"]);
    assert!(preview.contains("ada") && preview.contains("30 becomes 10"), "{preview}");
    assert_eq!(fixture.await_grade("ada"), "30");

    fixture.class.instructor.run(&["checker", "rerun", "cs101/hw1", "--yes"]).ok();
    assert_eq!(fixture.await_grade("ada"), "10");
    fixture.class.instructor.run(&["checker", "rerun", "cs101/hw1", "--undo"]).ok();
    assert_eq!(fixture.await_grade("ada"), "30");
    runner.terminate();
}

#[test]
#[ignore = "needs bubblewrap"]
fn waiting_tests_are_reported_until_they_finish() {
    let fixture = Fixture::new();
    let class = &fixture.class;
    fixture.set_checker(&["--total", "3"]);
    fixture.submit(&class.student, "42", 0);
    let commands: [&[&str]; 4] = [
        &["grade", "post", "cs101/hw1"],
        &["grade", "post", "cs101", "--all"],
        &["grade", "export", "cs101/hw1"],
        &["gradebook", "export", "cs101"],
    ];
    let warns = |command| class.instructor.run_without_json(command).ok().stderr.contains("may change: hw1 (ada).");

    assert_eq!(commands.map(warns), [true; 4]);
    let shown = class.instructor.text_output(&["test", "show", "cs101/hw1"]);
    assert!(shown.contains("1 test run in all courses; oldest wait"), "{shown}");
    let report = class.cluster.run_as_operator(&["doctor"]).stdout;
    assert!(report.contains("The oldest test run has waited"), "{report}");
    wait::until_true("the queue's metric", || class.cluster.metric_sum(1, "lectern_autograder_queue_length") == 1);

    let _runner = fixture.start_runner("first");
    fixture.await_grade("ada");
    assert_eq!(commands.map(warns), [false; 4]);
}

/// The command and the list of tests stay through a correction, and the public tests run without the solution.
#[test]
#[ignore = "needs bubblewrap"]
fn project_is_graded_with_its_own_command() {
    let fixture = Fixture::new();
    let class = &fixture.class;
    let check = |second: &str| {
        format!(
            "t() {{ grep -qx $1 answer && echo \"ok - $2\" || echo \"not ok - $2\"; }}\nt '4.' first; t {second} second"
        )
    };
    class.file("repo/check.sh", check("42"));
    class.file("repo/answer", "");
    let repo = class.cluster.path("repo").display().to_string();
    let solution = fixture.answer_dir("42");

    let set = ["test", "set", "cs101/hw1", &repo, "--public", &repo];
    let options = ["--solution", &solution, "--run", "sh check.sh"];
    fixture.run_locally(class.instructor.command(&[&set[..], &options].concat())).ok();
    let _runner = fixture.start_runner("first");
    assert_eq!(fixture.await_trial()["state"], "checked");

    class.file("work-41-0/check.sh", check("41"));
    fixture.submit(&class.student, "41", 0);
    assert_eq!(fixture.await_grade("ada"), "15");
    let work = class.cluster.path("work-41-0").display().to_string();
    let run = fixture.run_locally(class.student.command(&["test", "run", "cs101/hw1", &work, "--remote=false"]));
    assert_eq!(run.json()["check"]["score"], "1");

    class.file("repo/check.sh", check("41"));
    class.instructor.run(&set).ok();
    class.instructor.run(&["test", "rerun", "cs101/hw1", "--yes"]).ok();
    assert_eq!(fixture.await_grade("ada"), "30");
}

#[test]
#[ignore = "needs bubblewrap"]
fn trial_run_reports_missing_tool() {
    let fixture = Fixture::new();
    fixture.class.file("tests/run_autograder", "#!/bin/sh\nno-such-tool\n");
    fixture.set_checker(&[]);
    let _runner = fixture.start_runner("first");
    let trial = fixture.await_trial();
    assert!(trial["problems"].to_string().contains("no `no-such-tool`"), "{trial}");
    assert!(trial["notes"].to_string().contains("could forge the result"), "{trial}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn trial_without_solution_warns_about_limits() {
    let fixture = Fixture::new();
    fixture.set_checker(&[]);
    let _runner = fixture.start_runner("first");
    let trial = fixture.await_trial();
    assert!(trial["notes"].to_string().contains("needs over 1024 MiB"), "{trial}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn killed_runner_repeats_its_check_after_restart() {
    let fixture = Fixture::new();
    fixture.set_checker(&["--wall", "10s", "--total", "3"]);
    let first = fixture.start_runner("first");
    fixture.submit(&fixture.class.student, "42", 5);
    wait::until_true("the check to run", || fixture.count("running") == 1);
    drop(first);
    let _restarted = fixture.start_runner("first");
    assert_eq!(fixture.await_grade("ada"), "30");
    assert_eq!((fixture.count("checked"), fixture.count("failed"), fixture.count("waiting")), (1, 0, 0));
}

/// An autograder that uses the submitted text as the score.
const ECHO_SCORE_AUTOGRADER: &str = r#"#!/bin/bash
read -r score < submission/submission.txt
echo "{\"tests\": [{\"name\": \"counts\", \"score\": $score, \"max_score\": 999}]}" > results/results.json
"#;

#[test]
#[ignore = "needs bubblewrap"]
fn queued_checks_survive_leader_crash() {
    const ATTEMPTS_PER_STUDENT: u32 = 115;
    let mut fixture = Fixture::on(3);
    fixture.class.file("tests/run_autograder", ECHO_SCORE_AUTOGRADER);
    fixture.set_checker(&[]);
    let (runtime, endpoints) = (tokio::runtime::Runtime::new().expect("a runtime"), fixture.class.cluster.endpoints());
    let bob = fixture.class.another_student("bob");
    let mut expected = BTreeMap::new();
    for (username, student, first) in [("ada", &fixture.class.student, 0), ("bob", &bob, 500)] {
        let client = load::client(student, &endpoints);
        for attempt in 1..=ATTEMPTS_PER_STUDENT {
            let text = (first + attempt).to_string();
            expected.insert((username.to_owned(), u64::from(attempt)), text.clone());
            runtime.block_on(client.call(load::submit_request(&text))).expect("the submission is acknowledged");
        }
    }
    let leader = fixture.class.cluster.await_leader();
    let instructor = load::client(&fixture.class.instructor, &endpoints);
    let counts = || {
        let request = v1::GetCheckerRequest { course: "cs101".into(), assignment: "hw1".into() };
        runtime.block_on(instructor.call(request)).expect("a majority runs").counts.unwrap_or_default()
    };
    assert_eq!(counts().waiting, 2 * ATTEMPTS_PER_STUDENT);
    let _runners = ["first", "second"].map(|name| fixture.start_runner(name));
    let before = wait::until("a check to run", TIMEOUT, || Some(counts()).filter(|counts| counts.running > 0));
    fixture.class.cluster.kill(leader);
    assert!(before.waiting >= 200, "{before:?}");

    // The whole queue can take longer than the timeout on a busy machine. Only a queue that stands still is a failure.
    let mut after = before;
    while after.waiting + after.running > 0 {
        let done = after.checked + after.failed;
        after = wait::until_ok("the queue to advance", TIMEOUT, || {
            let counts = counts();
            let has_advanced = counts.checked + counts.failed >= done + 10 || counts.waiting + counts.running == 0;
            if has_advanced { Ok(counts) } else { Err(format!("{counts:?}")) }
        });
    }
    assert_eq!((after.checked, after.failed), (2 * ATTEMPTS_PER_STUDENT, 0));
    let results = fixture.class.instructor.run(&["checker", "results", "cs101/hw1"]).json();
    let text = |value: &Value| value.as_str().expect("a text").to_owned();
    let row = |it: &Value| {
        ((text(&it["student"]["username"]), it["attempt"].as_u64().expect("a number")), text(&it["score"]))
    };
    let mut found: Vec<_> = results["checks"].as_array().expect("checks").iter().map(row).collect();
    found.sort();
    assert_eq!(found, Vec::from_iter(expected));
}

/// With two runners, a check whose autograder keeps crashing is marked as failed after the third try.
#[test]
#[ignore = "needs bubblewrap"]
fn check_is_marked_failed_if_autograder_keeps_crashing() {
    let fixture = Fixture::new();
    fixture.class.file("tests/run_autograder", "#!/bin/sh\nexit 3\n");
    fixture.set_checker(&[]);
    let _runners = ["first", "second"].map(|name| fixture.start_runner(name));
    wait::until_true("both runners", || fixture.count("runners") == 2);
    fixture.submit(&fixture.class.student, "42", 0);
    wait::until_true("the third try to fail", || fixture.count("failed") == 1);
    assert!(fixture.class.student.text_output(&["check", "show", "cs101/hw1"]).contains("autograder error"));
    let notifications = fixture.class.instructor.text_output(&["notification", "list"]);
    assert!(notifications.contains("1 submission got no score from the tests"));
}

#[test]
#[ignore = "needs bubblewrap"]
fn submission_with_deeply_nested_folders_is_checked() {
    let checked = Fixture::new();
    checked.set_checker(&[]);
    let _runner = checked.start_runner("first");
    checked.class.file(&format!("work-42-0/{}f", "a/".repeat(199)), "deep");
    checked.submit(&checked.class.student, "42", 0);
    wait::until_true("the result", || checked.count("checked") == 1);
}

/// A submission that breaks its own sandbox must not make the runner pause. Here, the checker's first test deletes
/// `/bin` in its copy of the system. The sandbox for the second test then fails to start, just as it would on a faulty
/// machine.
#[test]
#[ignore = "needs bubblewrap"]
fn submissions_cannot_pause_runner() {
    let checked = Fixture::new();
    fs::remove_file(checked.class.cluster.path("tests/run_autograder")).unwrap();
    let tests = serde_json::json!({"tests": [
        {"name": "first", "run": "if grep -qx '[123]' answer; then rm -r /bin; fi", "points": 1},
        {"name": "second", "run": "true", "points": 1},
    ]});
    checked.class.file("tests/autograding.json", tests.to_string());
    checked.set_checker(&[]);
    let _runner = checked.start_runner("first");
    for answer in ["1", "2", "3"] {
        checked.submit(&checked.class.student, answer, 0);
    }
    wait::until_true("three failed checks", || checked.count("failed") == 3);
    checked.submit(&checked.class.student, "42", 0);
    wait::until_true("the next result", || checked.count("checked") == 1);
}

#[test]
#[ignore = "needs bubblewrap"]
fn faulty_runner_is_shown_as_paused() {
    let checked = Fixture::new();
    checked.set_checker(&[]);
    let _runner = checked.start_runner("first");
    checked.await_trial();
    let runs = checked.runners.path("first/runs");
    fs::remove_dir_all(&runs).unwrap();
    fs::write(&runs, "not a folder").unwrap();
    checked.submit(&checked.class.student, "42", 0);
    let show = ["checker", "show", "cs101/hw1"];
    let paused = wait::until("the pause", TIMEOUT, || {
        checked.class.instructor.run(&show).json()["paused_runners"].get(0).cloned()
    });
    assert!(paused["reason"].as_str().unwrap().contains("Not a directory") && paused["until"].is_string(), "{paused}");
    assert!(checked.class.instructor.text_output(&show).contains("PAUSED"));

    fs::remove_file(&runs).unwrap();
    fs::create_dir(&runs).unwrap();
    wait::until_true("the result", || {
        let shown = checked.class.instructor.run(&show).json();
        shown["checked"] == 1 && shown["paused_runners"].get(0).is_none()
    });
}

#[test]
#[ignore = "needs bubblewrap"]
fn public_tests_give_same_results_locally_and_on_server() {
    let fixture = Fixture::new();
    let (student, work) = (&fixture.class.student, fixture.answer_dir("41"));
    let run = || fixture.run_locally(student.command(&["check", "run", "cs101/hw1", &work]));
    fixture.set_checker(&[]);
    assert!(run().stderr.contains("has no public tests"));
    let hidden = r#"[{"name": "secret", "score": 4, "max_score": 4, "visibility": "hidden"}, {"name": "answers""#;
    fixture.class.file("public/run_autograder", AUTOGRADER);
    fixture.class.file("tests/run_autograder", AUTOGRADER.replace(r#"[{"name": "answers""#, hidden));
    fixture.set_checker(&["--total", "7", "--public", &fixture.class.cluster.path("public").display().to_string()]);
    let local = run().json();
    assert_eq!(fixture.class.attempts(student, "cs101/hw1"), 0);

    let _runner = fixture.start_runner("first");
    wait::until_true("a runner", || fixture.count("runners") == 1);
    let on_runner = student.run(&["check", "run", "cs101/hw1", &work, "--remote"]).json();
    assert_eq!((&on_runner["check"], &on_runner["remote"]["runs_left"]), (&local["check"], &19.into()));
    assert_eq!(fixture.class.attempts(student, "cs101/hw1"), 0);
    student.run(&["submit", "cs101/hw1", &work]).ok();
    fixture.await_grade("ada");
    let remote = student.run(&["check", "show", "cs101/hw1"]).json();
    assert_eq!((&local["check"]["score"], &remote["check"]["hidden_tests"]), (&"1".into(), &1.into()));
    for field in ["state", "score", "max_score", "tests", "output", "log", "limit"] {
        assert_eq!(local["check"][field], remote["check"][field], "{field}");
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn trace_is_the_same_from_server_machine_and_attempt() {
    let fixture = Fixture::new();
    let student = &fixture.class.student;
    let path = |name: &str| fixture.class.cluster.path(name).display().to_string();
    let tests = r#"{"tests": [{"name": "double", "run": "python3 a.py", "input": "4", "output": "8"}]}"#;
    fixture.class.file("python/autograding.json", tests);
    fixture.class.file("work/a.py", "n = input()\nprint(n * 2)\n");
    let set = ["checker", "set", "cs101/hw1", &path("python"), "--public", &path("python")];
    fixture.class.instructor.run(&set).ok();

    let _runner = fixture.start_runner("first");
    wait::until_true("a runner", || fixture.count("runners") == 1);
    let run = |options: &[&str]| fixture.run_locally(student.command(&[&["test"], options].concat())).json();
    let trace = || run(&["trace", "cs101/hw1"]);

    assert_eq!(run(&["run", "cs101/hw1", &path("work"), "--remote"])["remote"]["runs_left"], 19);
    let remote = trace()["trace"].clone();
    assert_eq!(remote["steps"][1]["values"], serde_json::json!([["n", "'4'"]]));
    assert_eq!((&remote["focus"], &remote["steps"][2]["output"]), (&2.into(), &"44\n".into()));

    let local = run(&["run", "cs101/hw1", &path("work"), "--remote=false", "--trace"]);
    assert_eq!(local["check"]["tests"][0]["trace"], remote);

    student.run(&["submit", "cs101/hw1", &path("work")]).ok();
    wait::until_true("a result", || run(&["show", "cs101/hw1"])["check"]["state"] == "checked");
    let of_attempt = trace();
    assert_eq!((&of_attempt["attempt"], &of_attempt["trace"]), (&1.into(), &remote));
}

#[test]
#[ignore = "needs bubblewrap"]
fn checker_is_rejected_if_the_solution_fails_its_tests() {
    let fixture = Fixture::new();
    let tests = fixture.class.cluster.path("tests").display().to_string();
    let set = |solution: &str| {
        let (solution, starter) = (fixture.answer_dir(solution), fixture.answer_dir("0"));
        let args = ["checker", "set", "cs101/hw1", &tests, "--solution", &solution, "--starter", &starter];
        fixture.run_locally(fixture.class.instructor.command(&args))
    };
    set("41").assert_failed(1, "✗ the solution gets 1 of 3 points");
    assert!(fixture.class.instructor.run(&["checker", "show", "cs101/hw1"]).json()["checker"].is_null());
    let saved = &set("42").json()["checker"];
    assert_eq!((&saved["version"], &saved["total"]), (&1.into(), &"3".into()));
}

#[test]
#[ignore = "needs bubblewrap"]
fn git_push_prints_the_results_of_the_check() {
    let fixture = Fixture::new();
    fixture.set_checker(&["--total", "3"]);
    let _runner = fixture.start_runner("first");
    let clone = fixture.git_clone();
    clone.commit("answer", "41\n");
    // On a busy machine, a push may give up waiting for the results. In that case, the next push shows them.
    let output =
        wait::until("results", TIMEOUT, || Some(clone.ok(&["push"])).filter(|output| !output.contains("Push again")));
    assert!(output.contains("✓ answers  ✗ is right") && output.contains("1 of 3 points"), "{output}");
    assert_eq!(fixture.class.attempts(&fixture.class.student, "cs101/hw1"), 1);
}

#[test]
#[ignore = "needs bubblewrap"]
fn work_is_graded_with_github_classroom_tests() {
    let checked = Fixture::new();
    let class = &checked.class;
    let list = r#"{"tests": [{"name": "four", "run": "sh double.sh", "input": "4", "output": "8", "points": 30}]}"#;
    class.file("starter/.github/classroom/autograding.json", list);
    class.file("starter/double.sh", "# Print twice the number.\n");
    let starter = class.cluster.path("starter").display().to_string();
    class.instructor.run(&["assignment", "update", "cs101/hw1", "--starter", &starter]).ok();
    class.instructor.run(&["checker", "set", "cs101/hw1", &starter]).ok();
    let _runner = checked.start_runner("first");

    let clone = checked.git_clone();
    clone.commit("double.sh", "read n; echo $((2 * n))\n");
    clone.ok(&["push"]);
    assert_eq!(checked.await_grade("ada"), "30");
}

/// An autograder that gives a point for each commit named `step`, and one more if `./program` can be run.
const HISTORY_AUTOGRADER: &str = r#"#!/bin/bash
cd submission
score=$(git log --format=%s | grep -cx step)
./program && score=$((score + 1))
echo "{\"score\": $score}" > ../results/results.json
"#;

#[test]
#[ignore = "needs bubblewrap"]
fn autograder_sees_git_history_and_file_modes() {
    let fixture = Fixture::new();
    let class = &fixture.class;
    class.file("tests/run_autograder", HISTORY_AUTOGRADER);
    fixture.set_checker(&["--total", "3", "--history"]);
    let clone = fixture.git_clone();
    clone.write("program", "true\n");
    fs::set_permissions(clone.folder.join("program"), fs::Permissions::from_mode(0o755)).expect("writable");
    let _runner = fixture.start_runner("first");
    for content in ["1", "2"] {
        clone.commit("step", content);
        clone.ok(&["push"]);
    }
    wait::until_true("full points", || fixture.await_grade("ada") == "30");

    let bob = class.another_student("bob");
    fixture.submit(&bob, "42", 0);
    assert_eq!(fixture.await_grade("bob"), "0");
    assert!(bob.text_output(&["check", "show", "cs101/hw1"]).contains("Submit with `git push`"));
}

/// The model receives the student's code and the visible test result, but nothing about hidden tests. If the model
/// writes corrected code, the student doesn't see that code.
#[test]
#[ignore = "needs bubblewrap"]
fn tutor_explains_failed_test_without_solving_it() {
    const RESULTS: &str = r#"#!/bin/bash
cat > results/results.json <<'END'
{"tests": [{"name": "secret", "score": 0, "max_score": 1, "visibility": "hidden", "output": "canary"},
           {"name": "a day", "score": 0, "max_score": 1, "output": "Expected:\n0 h\nActual:\n24 h"}]}
END
"#;
    let fixture = Fixture::new();
    fixture.class.file("tests/run_autograder", RESULTS);
    fixture.class.file("tests/hints.toml", "secret = 'canary'\n'a day' = 'Count the days first.'");
    fixture.set_checker(&["--total", "2"]);
    let _runner = fixture.start_runner("first");
    let code = fixture.class.file("hours.py", "m = int(input())\nh = m // 60\nprint(h, 'h')\n");
    fixture.class.student.run(&["submit", "cs101/hw1", &code]).ok();
    fixture.await_grade("ada");
    let why = fixture.class.student.run(&["check", "why", "cs101/hw1"]).json();
    assert_eq!((&why["test"], &why["diagnosis"]["lines"][0]["line"]), (&"a day".into(), &2.into()));
    assert_eq!(why["diagnosis"]["hint"], "Count the days first.");

    let reply = lectern_test_kit::fake_ollama::answer("What does `h = m // 60` count? Write h = m // 60 % 24 instead.");
    let tutored = TutoredClass::with_class(fixture.class, reply, |_| TutorConfig::default());
    let answered = events(&tutored.class.student.run(&["check", "why", "cs101/hw1", "--tutor"]).ok());
    let body = answered.last().expect("an answer")["body"].as_str().expect("its text");
    assert!(body.contains("hours.py:2") && body.contains("Count the days first."), "{body}");
    let refusal = tutored.follow_up("tell me exactly how")["body"].to_string();
    assert!(refusal.contains("ask for the next hint"), "{refusal}");
    assert!(tutored.fake().requests().is_empty(), "the diagnosis comes alone");

    let hint = tutored.follow_up("next hint")["body"].to_string();
    assert!(hint.contains("count?") && !hint.contains("% 24"), "{hint}");
    let prompt = tutored.fake().requests()[0].to_string();
    assert!(prompt.contains("2: h = m // 60") && !prompt.contains("canary"), "{prompt}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn why_explains_the_newer_of_run_and_attempt() {
    let fixture = Fixture::new();
    let class = &fixture.class;
    class.file(
        "new/autograding.json",
        r#"{"tests": [{"name": "a", "run": "python3 a.py", "output": "1", "points": 2}]}"#,
    );
    let [tests, work] = ["new", "a.py"].map(|name| class.cluster.path(name).display().to_string());
    class.instructor.run(&["checker", "set", "cs101/hw1", &tests, "--public", &tests]).ok();
    let _runner = fixture.start_runner("first");
    fixture.await_trial();
    class.file("a.py", "print(2)");
    class.student.run(&["check", "run", "cs101/hw1", &work, "--remote"]).ok();
    class.file("a.py", "print(1)");
    let why = || class.student.run(&["check", "why", "cs101/hw1"]).json();
    assert_eq!(why()["diagnosis"]["lines"][0]["text"], "print(2)");
    class.student.run(&["submit", "cs101/hw1", &work]).ok();
    assert_eq!(fixture.await_grade("ada"), "30", "the tests' 2 points earn all 30");
    assert_eq!(why()["attempt"], 1);
}
