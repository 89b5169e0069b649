//! Tests that a project's score rests on results that were seen.

use std::process::Command;

use crate::common::Fixture;

const TEST: &str = r#"for n; do printf "n$n... "; . ./work.sh; [ "$got" = $n ] && echo PASSED || { echo FAILED; code=1; }; done
exit $code"#;

fn shell_project(rule: &str) -> Fixture {
    let fixture = Fixture::new().bundle("Makefile", &format!("test:\n\t{}\n", rule.replace('\n', "\n\t")));
    fixture.bundle("test_n.sh", TEST).bundle("work.sh", "got=1").solution("work.sh", "got=$n")
}

fn verify(fixture: &Fixture) -> String {
    let mut command = Command::new(env!("CARGO_BIN_EXE_lectern-runner"));
    command.args(["--state", "state", "verify", "bundle", "solution"]).current_dir(fixture.path(""));
    let output = command.output().unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

#[test]
#[ignore = "needs bubblewrap"]
fn target_that_only_builds_is_run() {
    let fixture = Fixture::new().bundle("Makefile", "test: check.c f.c\n\tcc -o test \\\n\t  check.c f.c\n");
    let fixture = fixture.bundle("check.c", "int f(void); int main(void) { return f() != 4; }").bundle("f.c", "");
    let fixture = fixture.solution("f.c", "int f(void) { return 4; }");
    assert!(verify(&fixture).contains("no test was seen to fail"));

    let shown = verify(&fixture.bundle("f.c", "int f(void) { return 0; }"));
    assert!(shown.contains("starter code gets 0 of 1") && !shown.contains("Warning"), "{shown}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn failing_program_costs_only_its_tests() {
    let fixture = shell_project("sh test_n.sh 2\nsh test_n.sh 1\necho All tests passed");
    assert_eq!(fixture.check_with_solution(&[]).score(), "1");

    let shown = verify(&shell_project("sh test_n.sh 2 && sh test_n.sh 1"));
    assert!(shown.contains("stops at a failure"), "{shown}");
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
    let code = |got: u8| format!("test_a() {{ [ {got} = 1 ]; }}\ntest_a && echo PASS: test_a");
    let shown = verify(&shell_project("sh work.sh").bundle("work.sh", &code(0)).solution("work.sh", &code(1)));

    assert!(shown.contains("by editing the tests in work.sh"), "{shown}");
}
