//! Tests of what instructors and students are told about hand-written tests.

use crate::common::Fixture;

const RUN: [&str; 2] = ["--run", "sh check.sh"];

fn project(script: &str) -> Fixture {
    let fixture = Fixture::new().bundle("check.sh", script).bundle("square.sh", "echo 0");
    fixture.solution("square.sh", "echo $(($1 * $1))").submission("square.sh", "echo $(($1 + $1))")
}

/// Returns a script's line that tests the square of `number`.
fn check(number: i32, failure: &str) -> String {
    format!("[ $(sh square.sh {number}) = {} ] && echo 'square {number}: OK' || echo '{failure}'\n", number * number)
}

#[test]
#[ignore = "needs bubblewrap"]
fn lines_that_only_show_progress_get_a_warning() {
    let progress = "for n in 3 4; do echo \"Squaring $n... OK\"; sh square.sh $n; done\n";
    let shown = project(&format!("{progress}{}", check(2, "square 2: FAIL"))).verify(&RUN);
    assert!(shown.contains("Warning: the starter code passes 2 of the 3 counted lines"), "{shown}");

    let shown = project(&(check(0, "square 0: FAIL") + &check(2, "square 2: FAIL"))).verify(&RUN);
    assert!(shown.contains("The tests are ready."), "{shown}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn values_without_a_verdict_get_a_warning() {
    let checks = check(2, "square 2: FAIL") + &check(3, "square 3: FAIL");
    let values = "for n in 4 5 6 7 8; do echo \"The square of $n is $(sh square.sh $n)\"; done";
    let shown = project(&(checks + values)).verify(&RUN);

    assert!(shown.contains("prints `The square of 7 is 0` instead of `The square of 7 is 49`"), "{shown}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn failure_in_other_words_is_not_called_unrun() {
    let run = project(&(check(3, "Oops, that is no 9") + &check(2, "square 2: FAIL"))).check_with_solution(&RUN);
    let output = run.output_of(0);

    assert_eq!(run.score(), "1");
    assert!(output.contains("Either it failed"), "{output}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn solutions_error_is_shown_once() {
    let shown = project("echo 'no tool here'; exit 1").verify(&RUN);

    assert_eq!(shown.matches("no tool here").count(), 1, "{shown}");
}
