//! Tests what decides the points: `points.toml`, the decorators of gradescope-utils, and the tool's own count.

use serde_json::json;

use crate::common::{Fixture, has_program};

const RIGHT: &str = "def square(n):\n    return n * n\n";
/// Right for 0 and 2 only.
const WRONG: &str = "def square(n):\n    return n + n\n";
const TESTS: &str = "import pytest
from square import square
def test_zero(): assert square(0) == 0
@pytest.mark.parametrize('n', [2, 3])
def test_large(n): assert square(n) == n * n
def test_bonus(): assert square(2) == 4
";
const DECORATED: &str = "import unittest
from gradescope_utils.autograder_utils.decorators import weight, visibility, partial_credit
from square import square
class Squares(unittest.TestCase):
    @weight(1)
    def test_two(self): self.assertEqual(square(2), 4)
    @weight(4)
    @visibility('hidden')
    def test_three(self): self.assertEqual(square(3), 9)
";

fn unit_tests(tests: &str) -> Fixture {
    Fixture::new().bundle("test_square.py", tests).solution("square.py", RIGHT).submission("square.py", WRONG)
}

#[test]
#[ignore = "needs bubblewrap and pytest"]
fn points_file_changes_the_sheet() {
    if !has_program("pytest-3") {
        return;
    }
    for (weights, expected) in [
        ("", ["2.5", "3"]),
        ("test_large = 6", ["5", "8"]),
        ("test_large = { points = 6, all_or_nothing = true }", ["2", "8"]),
        ("test_bonus = { points = 2, extra_credit = true }", ["3.5", "2"]),
    ] {
        let fixture = unit_tests(TESTS).bundle("points.toml", weights);
        for run in [fixture.check(&[]), fixture.check_with_solution(&[])] {
            assert_eq!(json!([run.score(), run.outcome["max_score"]]), json!(expected), "{weights}");
        }
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn pattern_that_matches_nothing_is_refused() {
    let run = unit_tests(TESTS).bundle("points.toml", "test_big = 6").check(&[]);

    assert!(run.last_line.contains("`test_big` in points.toml matches no test"), "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap and pytest"]
fn test_inside_a_string_is_not_counted() {
    if !has_program("pytest-3") {
        return;
    }
    let run = unit_tests(&format!("{TESTS}EXAMPLE = '''\ndef test_quoted(): pass\n'''\n")).check(&[]);

    assert_eq!(json!([run.score(), run.outcome["max_score"]]), json!(["2.5", "3"]));
}

#[test]
#[ignore = "needs bubblewrap and pytest"]
fn run_that_finds_other_tests_needs_the_solution() {
    if !has_program("pytest-3") {
        return;
    }
    let fixture = unit_tests(&format!("{TESTS}globals()['test_made'] = lambda: None\n"));

    assert_ne!(fixture.check(&[]).outcome["outcome"], "checked");
    assert_eq!(fixture.check_with_solution(&[]).outcome["max_score"], "4");
}

#[test]
#[ignore = "needs bubblewrap and pytest"]
fn decorators_give_weights_and_hide_tests() {
    if !has_program("pytest-3") {
        return;
    }
    let package = "weight = visibility = partial_credit = lambda value: lambda test: test";
    let fixture = unit_tests(DECORATED).bundle("gradescope_utils/autograder_utils/decorators.py", package);
    let run = fixture.check(&[]);

    assert_eq!(json!([run.score(), run.outcome["max_score"]]), json!(["1", "5"]));
    assert!(!fixture.check(&["--as-student"]).last_line.contains("test_three"));
}

#[test]
#[ignore = "needs bubblewrap"]
fn decorator_that_cannot_be_honoured_is_refused() {
    for decorator in ["@partial_credit(4)", "@weight(2 * 2)"] {
        let run = unit_tests(&DECORATED.replace("@weight(4)", decorator)).check(&[]);

        assert!(run.code != 0 && run.last_line.contains(decorator), "{decorator}: {}", run.last_line);
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn titles_that_contradict_the_count_are_refused() {
    let tool =
        "echo '  gives the correct sum'; echo '  sorts'; echo '  is correct for 0'; echo '3 examples, 0 failures'";
    let fixture = Fixture::new().bundle("spec.sh", tool).solution("work", "").submission("work", "");
    let run = fixture.check_with_solution(&["--run", "sh spec.sh"]);

    let said = format!("{} {}", run.last_line, run.stderr);
    assert!(said.contains("`3 examples, 0 failures`") && said.contains("JUnit"), "{said}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn grader_that_needs_a_terminal_gets_one() {
    let grader =
        "stty size > /dev/null || exit 1\n[ \"$(cat work)\" = 1 ] && echo 'PASS a' || echo 'FAIL a'; echo 'PASS b'";
    let fixture = Fixture::new().bundle("grade.sh", grader).solution("work", "1").submission("work", "0");
    let run = fixture.check_with_solution(&["--run", "sh grade.sh"]);

    assert_eq!(json!([run.score(), run.outcome["max_score"]]), json!(["1", "2"]));
}

/// Catch2 reports a test that passes without an assertion in the same way.
#[test]
#[ignore = "needs bubblewrap"]
fn failure_that_the_sheet_lacks_gives_no_score() {
    let tool = r#"def test(name, passes): return "" if passes else f"<testcase name='{name}'><failure/></testcase>"
print("<testsuite><testcase name='loads'/>", test("is one", open("work").read() == "1"), "</testsuite>")"#;
    let fixture =
        Fixture::new().bundle("tests/run.py", tool).bundle("work", "").solution("work", "1").submission("work", "0");
    let run = fixture.check_with_solution(&["--run", "test -s work && python3 tests/run.py"]);

    assert!(run.outcome["score"].is_null() && run.last_line.contains("is one"), "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap and gcc"]
fn project_may_set_its_own_sanitizer_options() {
    if !has_program("make") {
        return;
    }
    let makefile = "check:\n\tcc -fsanitize=address work.c\n\tASAN_OPTIONS=detect_leaks=0 ./a.out\n";
    let work = "int main(void) { return 0; }";
    let fixture = Fixture::new().bundle("Makefile", makefile).solution("work.c", work).submission("work.c", work);

    assert_eq!(fixture.check_with_solution(&[]).score(), "1");
}
