//! Automatic tests from an instructor's bundle to a student's grade: a real cluster, and real runners with sandboxes.

use std::collections::BTreeMap;
use std::fs;
use std::process::Command;

use lectern_client::v1;
use lectern_tests::cluster::PATIENCE;
use lectern_tests::program::Person;
use lectern_tests::runners::{Runner, Runners};
use lectern_tests::{Class, Ran, load, wait};
use serde_json::Value;

/// Gives 2 points for the right answer and 1 for any, and takes as long as the work says.
const AUTOGRADER: &str = r#"#!/bin/bash
sleep "$(cat submission/seconds 2>/dev/null || echo 0)"
if grep -qx 42 submission/answer; then score=2 status=passed; else score=0 status=failed; fi
cat > results/results.json <<END
{"tests": [{"name": "answers", "score": 1, "max_score": 1},
           {"name": "is right", "score": $score, "max_score": 2, "status": "$status", "output": "Expected:\n42"}]}
END
"#;

/// A class, with tests for `cs101/hw1` and the account of a runner.
struct Checked {
    class: Class,
    runners: Runners,
}

impl Checked {
    fn new() -> Self {
        Self::on(1)
    }

    fn on(nodes: u32) -> Self {
        let class = Class::on(nodes);
        class.assignment("hw1", &["--points", "30"]);
        class.file("tests/run_autograder", AUTOGRADER);
        Self { runners: Runners::connect(&class), class }
    }

    /// Runs a command that starts a runner of its own.
    fn locally(&self, mut command: Command) -> Ran {
        let output = command.env("LECTERN_RUNNER_STATE", self.runners.path("local")).output().expect("it starts");
        Ran::new(format!("{command:?}"), output)
    }

    /// Writes a folder with an answer. Returns its path.
    fn answer(&self, answer: &str) -> String {
        self.class.file(&format!("answer-{answer}/answer"), format!("{answer}\n"));
        self.class.cluster.path(&format!("answer-{answer}")).display().to_string()
    }

    fn set(&self, options: &[&str]) {
        let tests = self.class.cluster.path("tests");
        let tests = tests.to_str().expect("UTF-8");
        self.class.instructor.run(&[&["checker", "set", "cs101/hw1", tests], options].concat()).ok();
    }

    /// Submits an answer that takes some seconds to check.
    fn submit(&self, student: &Person, answer: &str, seconds: u32) {
        let folder = format!("work-{answer}-{seconds}");
        self.class.file(&format!("{folder}/answer"), format!("{answer}\n"));
        self.class.file(&format!("{folder}/seconds"), seconds.to_string());
        let folder = self.class.cluster.path(&folder);
        student.run(&["submit", "cs101/hw1", folder.to_str().expect("UTF-8")]).ok();
    }

    fn runner(&self, name: &str) -> Runner {
        self.runners.start(&self.class, name)
    }

    /// Returns a number of `checker show`.
    fn count(&self, name: &str) -> u64 {
        self.class.instructor.run(&["checker", "show", "cs101/hw1"]).json()[name].as_u64().expect("a number")
    }

    /// Waits for the grade of a student.
    fn grade(&self, username: &str) -> Value {
        wait::until("a grade", PATIENCE, || {
            let work = self.class.instructor.run(&["submission", "show", "cs101/hw1", username]).json();
            Some(work["grade"]["score"].clone()).filter(|score| !score.is_null())
        })
    }
}

#[test]
fn a_submission_gets_its_grade_and_the_student_sees_why() {
    let checked = Checked::new();
    checked.set(&["--total", "3"]);
    let runner = checked.runner("first");
    checked.submit(&checked.class.student, "41", 0);
    assert_eq!(checked.grade("ada"), "10", "1 of 3 points is a third of 30");
    let seen = checked.class.student.run(&["check", "show", "cs101/hw1"]).json();
    assert_eq!((&seen["check"]["score"], &seen["check"]["max_score"]), (&"1".into(), &"3".into()));
    let told = checked.class.student.told(&["check", "show", "cs101/hw1"]);
    assert!(told.contains("✗ is right  0 of 2\n    Expected:\n    42"), "{told}");

    // The wrong answer becomes the right one.
    let corrected = AUTOGRADER.replace("-qx 42", "-qx 41");
    fs::write(checked.class.cluster.path("tests/run_autograder"), corrected).expect("writable");
    checked.set(&[]);
    let preview = checked.class.instructor.run(&["checker", "rerun", "cs101/hw1"]).json();
    assert_eq!((&preview["rerun"]["up"], &preview["rerun"]["applied"]), (&1.into(), &false.into()));
    assert_eq!(checked.grade("ada"), "10");
    checked.class.instructor.run(&["checker", "rerun", "cs101/hw1", "--yes"]).ok();
    assert_eq!(checked.grade("ada"), "30");
    checked.class.instructor.run(&["checker", "rerun", "cs101/hw1", "--undo"]).ok();
    assert_eq!(checked.grade("ada"), "10");
    runner.terminate();
}

#[test]
fn the_work_of_a_runner_that_is_killed_is_checked_once_it_is_back() {
    let checked = Checked::new();
    checked.set(&["--wall", "10s", "--total", "3"]);
    let first = checked.runner("first");
    checked.submit(&checked.class.student, "42", 5);
    wait::until("the check to run", PATIENCE, || (checked.count("running") == 1).then_some(()));
    drop(first);
    let _again = checked.runner("first");
    assert_eq!(checked.grade("ada"), "30");
    assert_eq!((checked.count("checked"), checked.count("failed"), checked.count("waiting")), (1, 0, 0));
}

/// Gives as many points as the text says.
const COUNTS: &str = r#"#!/bin/bash
read -r score < submission/submission.txt
echo "{\"tests\": [{\"name\": \"counts\", \"score\": $score, \"max_score\": 999}]}" > results/results.json
"#;

#[test]
fn no_job_is_lost_when_the_leader_is_killed_with_200_waiting() {
    const EACH: u32 = 115;
    let mut checked = Checked::on(3);
    checked.class.file("tests/run_autograder", COUNTS);
    checked.set(&[]);
    let (runtime, endpoints) = (tokio::runtime::Runtime::new().expect("a runtime"), checked.class.cluster.endpoints());
    let bob = checked.class.another_student("bob");
    let mut expected = BTreeMap::new();
    for (username, student, first) in [("ada", &checked.class.student, 0), ("bob", &bob, 500)] {
        let client = load::client(student, &endpoints);
        for attempt in 1..=EACH {
            let (course, assignment, text) = ("cs101".into(), "hw1".into(), (first + attempt).to_string());
            expected.insert((username.to_owned(), u64::from(attempt)), text.clone());
            let request = v1::SubmitRequest { course, assignment, text, ..Default::default() };
            runtime.block_on(client.call(request)).expect("it is acknowledged");
        }
    }
    let leader = checked.class.cluster.await_leader();
    let instructor = load::client(&checked.class.instructor, &endpoints);
    let counts = || {
        let request = v1::GetCheckerRequest { course: "cs101".into(), assignment: "hw1".into() };
        runtime.block_on(instructor.call(request)).expect("a majority runs").counts.unwrap_or_default()
    };
    assert_eq!(counts().waiting, 2 * EACH);
    let _runners = ["first", "second"].map(|name| checked.runner(name));
    let before = wait::until("a check to run", PATIENCE, || Some(counts()).filter(|counts| counts.running > 0));
    checked.class.cluster.kill(leader);
    assert!(before.waiting >= 200, "{before:?}");

    let after = wait::until("an empty queue", PATIENCE, || Some(counts()).filter(|it| it.waiting + it.running == 0));
    assert_eq!((after.checked, after.failed), (2 * EACH, 0));
    let results = checked.class.instructor.run(&["checker", "results", "cs101/hw1"]).json();
    let text = |value: &Value| value.as_str().expect("a text").to_owned();
    let row = |it: &Value| {
        ((text(&it["student"]["username"]), it["attempt"].as_u64().expect("a number")), text(&it["score"]))
    };
    let mut found: Vec<_> = results["checks"].as_array().expect("checks").iter().map(row).collect();
    found.sort();
    assert_eq!(found, Vec::from_iter(expected));
}

#[test]
fn with_two_runners_work_that_breaks_the_tests_could_not_be_checked() {
    let checked = Checked::new();
    checked.class.file("tests/run_autograder", "#!/bin/sh\nexit 3\n");
    checked.set(&[]);
    let _runners = ["first", "second"].map(|name| checked.runner(name));
    wait::until("both runners", PATIENCE, || (checked.count("runners") == 2).then_some(()));
    checked.submit(&checked.class.student, "42", 0);
    wait::until("the third try to fail", PATIENCE, || (checked.count("failed") == 1).then_some(()));
    assert!(checked.class.student.told(&["check", "show", "cs101/hw1"]).contains("says nothing about the work"));
    assert!(checked.class.instructor.told(&["notification", "list"]).contains("1 submission could not be checked"));
}

#[test]
fn deep_submission_is_checked() {
    let checked = Checked::new();
    checked.set(&[]);
    let _runner = checked.runner("first");
    checked.class.file(&format!("work-42-0/{}f", "a/".repeat(199)), "deep");
    checked.submit(&checked.class.student, "42", 0);
    wait::until("the result", PATIENCE, || (checked.count("checked") == 1).then_some(()));
}

/// Deleting its own folder makes the second sandbox fail to start, just as a faulty machine would.
#[test]
fn submissions_cannot_pause_runner() {
    let checked = Checked::new();
    fs::remove_file(checked.class.cluster.path("tests/run_autograder")).unwrap();
    let tests = serde_json::json!({"tests": [
        {"name": "first", "run": "grep -qx 42 answer || rm -r /autograder/submission", "points": 1},
        {"name": "second", "run": "true", "points": 1},
    ]});
    checked.class.file("tests/autograding.json", tests.to_string());
    checked.set(&[]);
    let _runner = checked.runner("first");
    for answer in ["1", "2", "3"] {
        checked.submit(&checked.class.student, answer, 0);
    }
    wait::until("three failed checks", PATIENCE, || (checked.count("failed") == 3).then_some(()));
    checked.submit(&checked.class.student, "42", 0);
    wait::until("the next result", PATIENCE, || (checked.count("checked") == 1).then_some(()));
}

#[test]
fn faulty_runner_is_shown_as_paused() {
    let checked = Checked::new();
    checked.set(&[]);
    let _runner = checked.runner("first");
    wait::until("the runner", PATIENCE, || (checked.count("runners") == 1).then_some(()));
    let runs = checked.runners.path("first/runs");
    fs::remove_dir_all(&runs).unwrap();
    fs::write(&runs, "not a folder").unwrap();
    for answer in ["1", "2", "3"] {
        checked.submit(&checked.class.student, answer, 0);
    }
    let show = ["checker", "show", "cs101/hw1"];
    let paused = wait::until("the pause", PATIENCE, || {
        checked.class.instructor.run(&show).json()["paused_runners"].get(0).cloned()
    });
    assert!(paused["reason"].as_str().unwrap().contains("Not a directory") && paused["until"].is_string(), "{paused}");
    assert!(checked.class.instructor.told(&show).contains("PAUSED"));
}

#[test]
fn public_tests_say_the_same_on_a_students_machine_as_after_submitting() {
    let checked = Checked::new();
    let (student, work) = (&checked.class.student, checked.answer("41"));
    let run = || checked.locally(student.command(&["check", "run", "cs101/hw1", &work]));
    checked.set(&[]);
    assert!(run().stderr.contains("has no public tests"));
    let hidden = r#"[{"name": "secret", "score": 4, "max_score": 4, "visibility": "hidden"}, {"name": "answers""#;
    checked.class.file("public/run_autograder", AUTOGRADER);
    checked.class.file("tests/run_autograder", AUTOGRADER.replace(r#"[{"name": "answers""#, hidden));
    checked.set(&["--public", &checked.class.cluster.path("public").display().to_string()]);
    let here = run().json();
    assert_eq!(checked.class.attempts(student, "cs101/hw1"), 0);

    let _runner = checked.runner("first");
    student.run(&["submit", "cs101/hw1", &work]).ok();
    checked.grade("ada");
    let there = student.run(&["check", "show", "cs101/hw1"]).json();
    assert_eq!((&here["check"]["score"], &there["check"]["hidden_tests"]), (&"1".into(), &1.into()));
    for field in ["state", "score", "max_score", "tests", "output", "log", "limit"] {
        assert_eq!(here["check"][field], there["check"][field], "{field}");
    }
}

#[test]
fn tests_that_the_solution_fails_are_not_set() {
    let checked = Checked::new();
    let tests = checked.class.cluster.path("tests").display().to_string();
    let set = |solution: &str| {
        let (solution, starter) = (checked.answer(solution), checked.answer("0"));
        let args = ["checker", "set", "cs101/hw1", &tests, "--solution", &solution, "--starter", &starter];
        checked.locally(checked.class.instructor.command(&args))
    };
    let refused = set("41");
    assert!(refused.code == 1 && refused.stderr.contains("✗ the solution gets 1 of 3 points"), "{}", refused.stderr);
    assert!(checked.class.instructor.run(&["checker", "show", "cs101/hw1"]).json()["checker"].is_null());
    let checker = &set("42").json()["checker"];
    assert_eq!((&checker["version"], &checker["total"]), (&1.into(), &"3".into()));
}

#[test]
fn a_push_answers_with_the_results_of_the_tests() {
    let checked = Checked::new();
    checked.set(&["--total", "3"]);
    let _runner = checked.runner("first");
    let git = |folder: &str, args: &[&str]| {
        let output = checked.class.student.git(&checked.class.cluster.path(folder), args).output().expect("git starts");
        Ran::new(format!("git {}", args.join(" ")), output).ok().stderr
    };
    git("", &["clone", "lectern::cs101/hw1"]);
    checked.class.file("hw1/answer", "41\n");
    git("hw1", &["add", "answer"]);
    git("hw1", &["commit", "--message", "Answer"]);
    // On a busy machine a push gives up waiting, and the next one shows the results.
    let told =
        wait::until("results", PATIENCE, || Some(git("hw1", &["push"])).filter(|told| !told.contains("Push again")));
    assert!(told.contains("remote: ✓ answers  ✗ is right") && told.contains("remote: 1 of 3 points"), "{told}");
    assert_eq!(checked.class.attempts(&checked.class.student, "cs101/hw1"), 1);
}

#[test]
fn classroom_template_is_graded() {
    let checked = Checked::new();
    let class = &checked.class;
    let list = r#"{"tests": [{"name": "four", "run": "sh double.sh", "input": "4", "output": "8", "points": 30}]}"#;
    class.file("starter/.github/classroom/autograding.json", list);
    class.file("starter/double.sh", "# Print twice the number.\n");
    let starter = class.cluster.path("starter").display().to_string();
    class.instructor.run(&["assignment", "update", "cs101/hw1", "--starter", &starter]).ok();
    class.instructor.run(&["checker", "set", "cs101/hw1", &starter]).ok();
    let _runner = checked.runner("first");

    let git = |folder: &str, args: &[&str]| {
        let output = class.student.git(&class.cluster.path(folder), args).output().expect("git starts");
        Ran::new(format!("git {}", args.join(" ")), output).ok();
    };
    git("", &["clone", "lectern::cs101/hw1"]);
    class.file("hw1/double.sh", "read n; echo $((2 * n))\n");
    git("hw1", &["commit", "--all", "--message", "Solve"]);
    git("hw1", &["push"]);
    assert_eq!(checked.grade("ada"), "30");
}
