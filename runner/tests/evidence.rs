//! Tests that a project's score rests on results that were seen.

use crate::common::{Fixture, has_program};

const TEST: &str = r#"for n; do printf "n$n... "; . ./work.sh; [ "$got" = $n ] && echo PASSED || { echo FAILED; code=1; }; done
exit $code"#;

fn shell_project(rule: &str) -> Fixture {
    let fixture = Fixture::new().bundle("Makefile", &format!("test:\n\t{}\n", rule.replace('\n', "\n\t")));
    fixture.bundle("test_n.sh", TEST).bundle("work.sh", "got=1").solution("work.sh", "got=$n")
}

fn verify(fixture: &Fixture) -> String {
    let output = fixture.run(&["verify", "bundle", "solution"]);
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

#[test]
#[ignore = "needs bubblewrap"]
fn target_that_only_builds_is_run() {
    let fixture = Fixture::new().bundle("Makefile", "test: check.c f.c\n\tcc -o test \\\n\t  check.c f.c\n");
    let fixture = fixture.bundle("check.c", "int f(void); int main(void) { return f() != 4; }").bundle("f.c", "");
    let fixture = fixture.solution("f.c", "int f(void) { return 4; }");
    let shown = verify(&fixture);
    assert!(shown.contains("no test was seen to fail"), "{shown}");
    // `course apply` shows this warning too, and has no such option.
    assert!(!shown.contains("--starter"), "{shown}");

    let shown = verify(&fixture.bundle("f.c", "int f(void) { return 0; }"));
    assert!(shown.contains("starter code gets 0 of 1") && !shown.contains("Warning"), "{shown}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn failing_program_costs_only_its_tests() {
    let fixture = shell_project("sh test_n.sh 2\nsh test_n.sh 1\necho All tests passed");
    assert_eq!(fixture.check_with_solution(&[]).score(), "1");

    let shown = verify(&shell_project("sh test_n.sh 2 && sh test_n.sh 1"));
    assert!(shown.contains("stops at a failure") && !shown.contains("are ready"), "{shown}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn comparison_without_a_verdict_gets_a_warning() {
    let silent = verify(&shell_project("sh test_n.sh 1 2\ndiff work.sh work.sh"));
    assert!(silent.contains("may still pass 1 of 2 tests"), "{silent}");

    let named = verify(&shell_project("sh test_n.sh 1 2\ndiff work.sh work.sh && echo PASS: same || echo FAIL: same"));
    assert!(named.contains("3 of 3") && !named.contains("without a verdict"), "{named}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn assertion_beside_comparisons_is_no_editable_test() {
    let makefile = "test:\n\tpython3 work.py 1 | diff - 1.ans\n\tpython3 work.py 2 | diff - 2.ans\n";
    let fixture = Fixture::new().bundle("Makefile", makefile).bundle("1.ans", "1\n").bundle("2.ans", "2\n");
    let fixture = fixture.bundle("work.py", "import sys\nassert sys.argv\nprint(1)");

    let shown = verify(&fixture.solution("work.py", "import sys\nprint(sys.argv[1])"));
    assert!(shown.contains("starter code gets 0 of 1") && !shown.contains("by editing"), "{shown}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn failure_may_have_a_reason_or_another_word() {
    for (passed, failed) in
        [("n$n...passed!", "n$n...failed ASSERT got"), ("test $n: passed", "test $n: $n.out incorrect")]
    {
        let test = format!(r#"for n; do . ./work.sh; [ $got = $n ] && echo "{passed}" || echo "{failed}"; done"#);
        let shown = verify(&shell_project("sh test_n.sh 1 2 3").bundle("test_n.sh", &test));
        assert!(shown.contains("starter code gets 1 of 3") && !shown.contains("Warning"), "{shown}");
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn own_score_gets_a_warning() {
    let shown = verify(&shell_project("sh test_n.sh 1 2\n@echo Total: 10/10"));
    assert!(shown.contains("prints its own score (`Total: 10/10`)"), "{shown}");
}

/// With `make -i`, the second line would pass any work.
#[test]
#[ignore = "needs bubblewrap"]
fn verdict_after_a_failed_command_earns_nothing() {
    let fixture = shell_project("sh test_n.sh 2 >/dev/null\necho PASS: two\nsh test_n.sh 3");

    assert_eq!(fixture.check_with_solution(&[]).score(), "0");
}

#[test]
#[ignore = "needs bubblewrap"]
fn unreadable_results_get_no_score() {
    let mut fixture = shell_project("sh test_n.sh 1 2 777").bundle("visibility.toml", "n777 = 'hidden'");
    for (code, reason) in [("echo FAILED", "garbled"), ("printf '%0800000d\\n' 0", "1 MiB")] {
        fixture = fixture.submission("work.sh", &format!("got=$n; {code}"));
        let run = fixture.check_with_solution(&["--as-student"]);

        assert_eq!(run.outcome["check"]["unreadable"], true, "{}", run.last_line);
        assert!(run.last_line.contains(reason) && !run.last_line.contains("777"), "{}", run.last_line);
    }

    let exiting = fixture.submission("work.sh", "got=1; [ $n = 1 ] || exit 0");
    assert_eq!(exiting.check_with_solution(&[]).score(), "1");
}

#[test]
#[ignore = "needs bubblewrap"]
fn explanation_is_shown_unless_tests_are_hidden() {
    let fixture = shell_project("sh test_n.sh 2 3").submission("work.sh", "echo; echo wanted $n");
    assert!(fixture.check_with_solution(&[]).feedback().contains("wanted 3"));

    let run = fixture.bundle("visibility.toml", "n3 = 'hidden'").check_with_solution(&["--as-student"]);
    assert!(run.code == 0 && !run.last_line.contains("wanted 3"), "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn tests_in_the_students_file_get_a_warning() {
    for (rule, code) in [
        ("sh work.sh", "testOne() { [ GOT = 1 ]; }\ntestOne && echo PASS: testOne"),
        ("sh work.sh", "[ GOT = 1 ] && echo PASS: 'is one'"),
        ("python3 -m doctest work.sh", ">>> GOT\n1"),
    ] {
        let fixture = shell_project(rule).bundle("work.sh", &code.replace("GOT", "0"));
        let shown = verify(&fixture.solution("work.sh", &code.replace("GOT", "1")));

        assert!(shown.contains("by editing the tests in work.sh"), "{shown}");
    }
}

#[test]
#[ignore = "needs bubblewrap and pytest"]
fn python_tests_count_one_by_one() {
    const TESTS: &str = "import unittest, work\nclass T(unittest.TestCase):\n  def test_a(self): assert work.f(1)\n  \
                         def test_b(self): assert work.f(2)\nif __name__ == '__main__': unittest.main()";
    let fixture = Fixture::new().bundle("Makefile", "test:\n\tpython3 -m pytest -x\n").bundle("test_work.py", TESTS);
    let fixture = fixture.bundle("work.py", "def f(n): pass").solution("work.py", "def f(n): return n");
    let fixture = fixture.submission("work.py", "def f(n):\n  print('FAILED')\n  return n == 2");

    for command in ["make test", "python3 -m unittest -f", "python3 test_work.py"] {
        let run = fixture.check_with_solution(&["--run", command]);
        assert!(run.score() == "1" && run.outcome["max_score"] == "2", "{command}: {}", run.last_line);
    }
}

/// Without a solution to compare with, only the output tells wrong work from a runner that lacks something.
#[test]
#[ignore = "needs bubblewrap"]
fn failure_before_the_first_name_is_a_result() {
    let plan = r#"{"rules": "0.8", "tests": [{"name": "sum"}]}"#;
    let printing = |line: &str| {
        let fixture = shell_project(&format!("echo '{line}'; false")).bundle("lectern-tests.json", plan);
        fixture.submission("work.sh", "got=2").check(&[])
    };

    let wrong = printing("FAILED: 2 is too small");
    assert!(wrong.score() == "0" && wrong.feedback().contains("stopped at a failure"), "{}", wrong.last_line);
    let broken = printing("FAILED: libm.so: No such file");
    assert!(broken.last_line.contains("None of the expected tests ran"), "{}", broken.last_line);
}

#[test]
#[ignore = "needs bubblewrap and CMake"]
fn outdated_tool_is_named() {
    if !has_program("cmake") {
        return;
    }
    let fixture = Fixture::new().bundle("CMakeLists.txt", "cmake_minimum_required(VERSION 99.0)").bundle("f.c", "");
    let shown = fixture.solution("f.c", "int f;").verify(&[]);

    assert!(shown.contains("needs a newer tool"), "{shown}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn crash_of_the_starter_proves_nothing() {
    let shown = verify(&shell_project("sh work.sh").bundle("work.sh", "kill -SEGV $$"));

    assert!(shown.contains("no test was seen to fail") && !shown.contains("--starter"), "{shown}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn failed_assertion_is_no_failed_build() {
    let starter = "got=1; [ $n = 1 ] || trap 'echo Error: t.c:9: assertion failed: n == 2' EXIT";
    let shown = verify(&shell_project("sh test_n.sh 1 2").bundle("work.sh", starter));

    assert!(shown.contains("starter code gets 1 of 2") && !shown.contains("Warning"), "{shown}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn check_that_only_prints_its_failure_counts() {
    let check = |code: &str| {
        let work = format!("got=$n; trap '{code}' EXIT");
        shell_project("sh test_n.sh 1 2").submission("work.sh", &work).check_with_solution(&[])
    };

    assert_eq!(check("echo FAIL: leak; exit 1").score(), "1");
    assert_eq!(check("echo FAIL: leak").outcome["unreadable"], true);
    assert_eq!(check("echo lookup failed").score(), "2");
}

#[test]
#[ignore = "needs bubblewrap"]
fn only_the_tests_own_word_passes() {
    for (code, score) in [("echo ok; got=2", "1"), ("echo input ok; exit 0", "0"), ("echo cache OK; got=$n", "3")] {
        let run = shell_project("sh test_n.sh 1 2 3").submission("work.sh", code).check_with_solution(&[]);

        assert_eq!(run.score(), score, "{code}");
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn doubtful_exit_code_gets_no_score() {
    let check = |code: &str| {
        let fixture = shell_project("sh test_n.sh").bundle("test_n.sh", "n=2; . ./work.sh; [ $got = 2 ] && echo Done");
        fixture.submission("work.sh", code).check_with_solution(&[])
    };

    for code in ["exit 0", "got=2; echo 'FAIL'"] {
        assert_eq!(check(code).outcome["unreadable"], true, "{code}");
    }
    assert_eq!(check("got=2; printf here").score(), "1");
    assert_eq!(check("got=3; echo 'FAIL'").score(), "0");
}

#[test]
#[ignore = "needs bubblewrap"]
fn driver_with_its_own_words_is_read() {
    let driver = r#"for n in 1 2; do . ./work.sh; [ $got = $n ] && echo "f($n), correct" || echo "wanted $n"; done"#;
    let run = shell_project("sh test_n.sh").bundle("test_n.sh", driver).check_with_solution(&[]);

    assert!(run.score() == "1" && run.feedback().contains("wanted 2"), "{}", run.last_line);
}
