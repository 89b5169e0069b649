//! Tests that work which the tests never saw gets no score, and that all other work keeps its score.

use crate::common::{Fixture, RunOutput, has_pytest};

const CHECK: &str = r#"for n in 0 2; do [ "$(sh square.sh $n)" = $((n * n)) ] && echo "PASS: n$n" || echo "FAIL: n$n"; done
[ "$(sh half.sh 4)" = 2 ] && echo "PASS: half" || echo "FAIL: half""#;
const SQUARE: &str = "echo $(($1 * $1))";
const HALF: &str = "echo $(($1 / 2))";

/// Returns a project whose starter code passes one of three tests.
fn project() -> Fixture {
    let starter = Fixture::new().bundle("check.sh", CHECK).bundle("square.sh", "echo 0").bundle("half.sh", "echo 0");
    starter.solution("square.sh", SQUARE).solution("half.sh", HALF)
}

fn check(fixture: &Fixture) -> RunOutput {
    fixture.check_with_solution(&["--run", "sh check.sh"])
}

fn reason(run: &RunOutput) -> &str {
    assert_eq!(run.outcome["unreadable"], true, "{} {}", run.last_line, run.stderr);
    run.outcome["reason"].as_str().unwrap()
}

#[test]
#[ignore = "needs bubblewrap"]
fn submission_without_student_files_gets_no_score() {
    for (name, expected) in [
        ("square (1).sh", "The tests use square.sh, but the work seems to be in square (1).sh."),
        ("mine.sh", "The tests use half.sh, square.sh, but the submission has only mine.sh."),
        ("hw.zip", "The tests use half.sh, square.sh, but the submission is the archive hw.zip, which isn't unpacked."),
    ] {
        assert_eq!(reason(&check(&project().submission(name, SQUARE))), expected);
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn untouched_starter_is_scored_unless_it_has_a_copy() {
    let fixture = project().submission("square.sh", "echo 0");
    assert_eq!(check(&fixture).score(), "1");

    assert!(reason(&check(&fixture.submission("square (1).sh", SQUARE))).contains("square (1).sh"));
}

#[test]
#[ignore = "needs bubblewrap"]
fn starter_file_that_stood_in_is_named() {
    let run = check(&project().submission("square.sh", SQUARE).submission("Half.sh", HALF));

    assert_eq!(run.score(), "2");
    assert!(run.feedback().contains("You didn't submit half.sh, so the starter code was used."), "{}", run.feedback());
    assert!(run.feedback().contains("seems to be in Half.sh"), "{}", run.feedback());
}

/// Without a solution, the helper looks like the file that students write.
#[test]
#[ignore = "needs bubblewrap"]
fn wrong_work_in_a_new_file_keeps_its_zero() {
    if !has_pytest() {
        return;
    }

    let test = "import hw, shapes, reference\ndef test_area(): assert hw.area == 4";
    let fixture = Fixture::new().bundle("test_hw.py", test).bundle("shapes.py", "").bundle("reference.py", "");
    let run = fixture.submission("hw.py", "area = 3").check(&[]);

    assert_eq!(run.score(), "0");
    assert!(!run.feedback().contains("reference.py"), "{}", run.feedback());
}

#[test]
#[ignore = "needs bubblewrap"]
fn limit_before_any_result_gets_no_score() {
    let fixture = project().submission("square.sh", "while :; do :; done");
    let options = ["--run", "sh check.sh", "--cpu", "1s"];
    assert!(reason(&fixture.check_with_solution(&options)).ends_with("No test had a result yet."));
}

#[test]
#[ignore = "needs bubblewrap"]
fn python_results_before_an_endless_loop_count() {
    let script = "import hw\nfor n in 1, 2, 3: print('PASS:' if hw.same(n) == n else 'FAIL:', f'n{n}')";
    let fixture = Fixture::new().bundle("check.py", script).bundle("hw.py", "def same(n): return 0");
    let fixture = fixture.solution("hw.py", "def same(n): return n");
    let fixture = fixture.submission("hw.py", "def same(n):\n    while n == 3: pass\n    return n");

    assert_eq!(fixture.check_with_solution(&["--run", "python3 check.py", "--cpu", "1s"]).score(), "2");
}

#[test]
#[ignore = "needs bubblewrap"]
fn input_at_import_gets_advice() {
    if !has_pytest() {
        return;
    }

    let test = "import unittest, hw\nclass T(unittest.TestCase):\n    def test_one(self): self.assertEqual(hw.one, 1)";
    let fixture = Fixture::new().bundle("test_hw.py", test).bundle("hw.py", "one = 0").solution("hw.py", "one = 1");
    let fixture = fixture.submission("hw.py", "one = 1\ndef main(): input()\nmain()");

    for options in [&[][..], &["--run", "python3 -m pytest"], &["--run", "python3 -m unittest"]] {
        let feedback = fixture.check_with_solution(options).feedback();
        assert!(feedback.contains(r#"if __name__ == "__main__":"#) && !feedback.contains("`-s`"), "{feedback}");
    }
}
