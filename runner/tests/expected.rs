//! Tests of scripts whose tests are defined by the solution's run.

use std::fs;

use lectern_frontend::bundle::plan::PLAN_FILE;
use lectern_runner::{Bundle, Limits, Machine, Outcome, Runner, System, Work};
use serde_json::json;

use crate::common::Fixture;

/// Builds the submission with a test program, and lets the student's `more.tap` stand for tests of their own.
const SCRIPT: &str = "gcc -o /tmp/tests source/tests.c submission/square.c || exit
cat submission/more.tap >results/a.tap
/tmp/tests >>results/a.tap";
const TESTS: &str = r#"#include <stdio.h>
int square(int);
int main(void) {
    for (int n = 2; n <= 4; n++, fflush(stdout)) printf("%s - n=%d\n", square(n) == n * n ? "ok" : "not ok", n);
}"#;

fn square(body: &str) -> String {
    format!("int square(int n) {{ {body} }}")
}

/// Returns a bundle with its list of tests, and the solution as the submission.
fn recorded(script: &str) -> Fixture {
    let fixture = Fixture::new().autograder(script).bundle("tests.c", TESTS);
    let fixture = fixture.submission("square.c", &square("return n * n;"));

    let output =
        fixture.run(&["--json", "verify", "bundle", "submission", "--record-tests", &format!("bundle/{PLAN_FILE}")]);
    assert!(output.status.success(), "{output:?}");
    fixture
}

#[test]
#[ignore = "needs bubblewrap"]
fn own_tests_earn_nothing() {
    let fixture = recorded(SCRIPT).submission("square.c", &square("return n + n;"));
    let run = fixture.submission("more.tap", "ok - mine\nok - n=3\n").check(&[]);

    assert_eq!((run.score(), &run.outcome["max_score"]), ("1", &json!("3")));
    assert_eq!(run.run_info["output"], "2 other tests passed. Only your instructor's tests earn points.");
}

#[test]
#[ignore = "needs bubblewrap"]
fn broken_work_loses_only_what_it_prevents() {
    let mut fixture = recorded(SCRIPT);
    let solution = fixture.path("solution").display().to_string();
    fs::rename(fixture.path("submission"), &solution).unwrap();

    for (code, score, message) in [
        (square("return n * n"), "0", "square.c:1: error: expected"),
        ("int other;".into(), "0", "undefined reference to `square'"),
        (square("return n == 4 ? *(volatile int *) 0 : n * n;"), "2", "crashed (Segmentation fault)"),
    ] {
        fixture = fixture.submission("square.c", &code);
        let run = fixture.check(&["--prepare-with", &solution]);

        assert_eq!((run.score(), &run.outcome["max_score"]), (score, &json!("3")));
        assert!(run.output_of(2).contains(message), "{}", run.last_line);
    }
}

/// A course folder uploads no solution that could show whether the runner is at fault.
#[test]
#[ignore = "needs bubblewrap"]
fn without_a_solution_only_own_errors_give_0() {
    let fixture = recorded(SCRIPT).autograder(&SCRIPT.replace("||", "-lmissing ||"));
    assert_eq!(fixture.check(&[]).outcome["outcome"], "failed");

    assert_eq!(fixture.submission("square.c", &square("return n * n")).check(&[]).score(), "0");
}

#[test]
#[ignore = "needs bubblewrap"]
fn printed_error_reveals_no_hidden_test() {
    let code = square(r#"if (n == 4) { puts("square.c:1: error: hidden input 4"); exit(0); } return n * n;"#);
    let fixture = recorded(SCRIPT).bundle("visibility.toml", "'n=4' = 'hidden'");
    let run = fixture.submission("square.c", &format!("int puts(const char *); void exit(int); {code}")).check(&[]);

    assert!(run.score() == "2" && !run.last_line.contains("hidden input"), "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn explicit_scores_stay() {
    let explicit = r#"echo '{"tests": [{"name": "a", "score": 7, "max_score": 7}]}' >results/results.json"#;
    assert!(!recorded(explicit).path("bundle").join(PLAN_FILE).exists());

    assert_eq!(recorded(SCRIPT).autograder(explicit).check(&[]).score(), "7");
}

#[test]
#[ignore = "needs bubblewrap"]
fn list_is_not_in_the_sandbox() {
    let run = recorded(SCRIPT).autograder("ls source; echo 'ok - n=2' >results/a.tap").check(&[]);

    assert!(run.log().contains("tests.c") && !run.log().contains(PLAN_FILE), "{}", run.log());
}

/// Without a list, only the top-level results count.
#[test]
#[ignore = "needs bubblewrap"]
fn prepared_try_counts_the_solutions_subtests() {
    let fixture = Fixture::new().autograder("cp submission/a.tap results");
    let fixture = fixture.submission("a.tap", "    ok 1 - a\n    not ok 2 - b\nnot ok 1 - all\nok 2 - x\nok 3 - y");
    let fixture = fixture.solution("a.tap", "    ok 1 - a\n    ok 2 - b\nok 1 - all");
    let [starter, solution] = ["submission", "solution"].map(|name| fixture.path(name).display().to_string());

    let run = fixture.check(&["--prepare-with", &starter, "--prepare-with", &solution]);
    assert_eq!((run.score(), &run.outcome["max_score"]), ("1", &json!("2")));
    let run = fixture.check(&[]);
    assert_eq!((run.score(), &run.outcome["max_score"]), ("2", &json!("3")));
}

#[test]
#[ignore = "needs bubblewrap"]
fn nobody_gets_0_if_the_solution_does_not_build_either() {
    for (script, is_graded) in [(SCRIPT.to_owned(), true), (SCRIPT.replace("||", "-lmissing ||"), false)] {
        let fixture = recorded(SCRIPT).autograder(&script);
        let solution = fixture.path("submission");
        let work = fixture.path("work");
        fs::create_dir(&work).unwrap();
        fs::write(work.join("square.c"), "broken").unwrap();

        let runner = Runner::new(Machine::find().unwrap(), &fixture.path("state"), System::Host).unwrap();
        let upload = lectern_frontend::bundle::Bundle::open(&fixture.path("bundle")).unwrap();
        let bundle = Bundle::read(upload.upload_path(), runner.state()).unwrap();
        let environment = runner.environment(&bundle, &System::Host).unwrap();
        let work = Work { solution: Some(&solution), ..Work::of(&work) };

        let outcome = runner.check(&bundle, &environment, &work, &Limits::default()).unwrap();
        assert_eq!(matches!(outcome, Outcome::Checked(_)), is_graded, "{outcome:?}");
    }
}
