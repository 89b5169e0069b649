//! Tests of projects that bring their own test command.

use std::process::Command;

use serde_json::json;

use crate::common::{Fixture, has_program};

const MAKEFILE: &str = "test: check.c square.c\n\tcc -o /tmp/check check.c square.c\n\t/tmp/check\n";
const CHECK: &str = r#"#include <stdio.h>
#include "square.h"
int main(void) {
    for (int n = 2; n <= 4; n++) printf("%s: n=%d\n", same(square(n), n * n) ? "PASS" : "FAIL", n);
}"#;
const HEADER: &str = "int square(int);\n#define same(a, b) ((a) == (b))\n";

fn square(body: &str) -> String {
    format!("int square(int n) {{ {body} }}")
}

fn make_project() -> Fixture {
    let fixture = Fixture::new().bundle("Makefile", MAKEFILE).bundle("check.c", CHECK).bundle("square.h", HEADER);
    fixture.bundle("square.c", &square("return 0;")).solution("square.c", &square("return n * n;"))
}

#[test]
#[ignore = "needs bubblewrap"]
fn edits_to_the_instructors_files_gain_nothing() {
    let forged = "test:\n\t@for n in 2 3 4 5; do echo PASS: n=$$n; done\n";
    let fixture = make_project().submission("square.c", &square("return n + n;"));
    let fixture = fixture.submission("Makefile", forged).submission("GNUmakefile", forged).submission("test", "");
    let run = fixture.submission("square.h", &HEADER.replace("==", "!= -")).check_with_solution(&[]);

    assert_eq!((run.score(), &run.outcome["max_score"]), ("1", &json!("3")));
    let feedback = run.feedback();
    assert!(feedback.contains("used instead of your Makefile, square.h."), "{feedback}");
    assert!(feedback.contains("ignored: GNUmakefile, test."), "{feedback}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn added_files_neither_earn_points_nor_skip_the_tests() {
    let makefile = "test:\n\t@for file in test_*.sh; do sh $$file || exit; done\n";
    let fixture =
        Fixture::new().bundle("Makefile", makefile).bundle("test_a.sh", "grep -q 9 answer").bundle("answer", "");
    let fixture = fixture.solution("answer", "9").submission("test/notes.txt", "").submission("test_mine.sh", "false");
    let fixture = fixture.submission("answer", "8");
    assert_eq!(fixture.check_with_solution(&[]).score(), "0");

    assert_eq!(fixture.submission("answer", "9").check_with_solution(&[]).score(), "1");
}

#[test]
#[ignore = "needs bubblewrap"]
fn renamed_file_does_not_bring_its_starter_back() {
    let makefile = MAKEFILE.replace("check.c square.c\n\t/", "*.c\n\t/").replace("test: check.c square.c", "test:");
    let fixture = make_project().bundle("Makefile", &makefile).submission("Makefile", &makefile);

    assert_eq!(fixture.submission("mine.c", &square("return n * n;")).check_with_solution(&[]).score(), "3");
}

/// The repository's files stand in for those that a submission lacks.
#[test]
#[ignore = "needs bubblewrap"]
fn solved_classroom_repository_is_refused() {
    let tests = r#"{"tests": [{"name": "a", "run": "sh a.sh", "points": 1}]}"#;
    let fixture = Fixture::new().bundle(".github/classroom/autograding.json", tests).bundle("a.sh", "true");
    let output = fixture.run(&["verify", "bundle", "bundle"]);

    assert!(String::from_utf8_lossy(&output.stdout).contains("✗ an empty submission gets full points"), "{output:?}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn students_may_extend_a_header_that_the_list_gives_them() {
    let code = format!("#include \"square.h\"\n{}", square("return TIMES(n, n);"));
    let fixture = make_project().submission("square.c", &code);
    let fixture = fixture.submission("square.h", &format!("{HEADER}#define TIMES(a, b) a * b"));
    assert_eq!(fixture.check_with_solution(&[]).score(), "0");

    assert_eq!(fixture.bundle("test-files.txt", "!square.h").check_with_solution(&[]).score(), "3");
}

#[test]
#[ignore = "needs bubblewrap"]
fn broken_work_loses_only_what_it_prevents() {
    let mut fixture = make_project();
    for (body, score, message) in [
        ("return n * n", "0", "square.c:1: error: expected"),
        ("return n == 4 ? *(volatile int *) 0 : n * n;", "2", "crashed (Segmentation fault)"),
    ] {
        fixture = fixture.submission("square.c", &square(body));
        let run = fixture.check_with_solution(&[]);

        assert!(run.score() == score && run.feedback().contains(message), "{}", run.last_line);
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn tests_that_cannot_grade_are_refused() {
    let failing = make_project().solution("square.c", &square("return 4;"));
    let always_passing = make_project().bundle("Makefile", "test:\n\ttrue\n");

    for (run, reason) in [
        (failing.check_with_solution(&[]), "The solution fails `n=3`"),
        (always_passing.check_with_solution(&[]), "An empty submission gets full points"),
        (make_project().check(&[]), "needs your solution"),
    ] {
        assert!(run.code == 1 && run.stderr.contains(reason), "{}", run.stderr);
    }
}

/// Two options stand in for a recipe, and a failed build shows its message in any language.
#[test]
#[ignore = "needs bubblewrap"]
fn any_tool_works_with_two_commands() {
    let report = r#"case=$(sh square.sh 3 | grep -qx 9 || echo '<failure>not 9</failure>')
echo "<testsuite><testcase name='three'>$case</testcase><testcase name='loads'/></testsuite>" >out.xml"#;
    let fixture = Fixture::new().bundle("check.sh", report).bundle("square.sh", "");
    let mut fixture = fixture.solution("square.sh", "echo $(($1 * $1))");
    fixture = fixture.submission("fake.xml", "<testcase name='three'/>");

    for (code, score, message) in [("echo 6", "1", "not 9"), ("if then", "0", "square.sh: line 1: syntax error")] {
        fixture = fixture.submission("square.sh", code);
        let run = fixture.check_with_solution(&["--build", "bash -n square.sh", "--run", "sh check.sh"]);

        assert!(run.score() == score && run.feedback().contains(message), "{}", run.last_line);
    }
}

#[test]
#[ignore = "needs bubblewrap and Node.js"]
fn starter_defines_the_tests_without_a_solution() {
    let tests = "const test = require('node:test'), assert = require('node:assert'), square = require('./square');\n\
                 for (const n of [2, 3]) test(`n=${n}`, () => assert.equal(square(n), n * n));";
    let fixture = Fixture::new().bundle("package.json", r#"{"scripts": {"test": "node --test"}}"#);
    let fixture = fixture.bundle("square.test.js", tests).bundle("square.js", "module.exports = () => {};");
    let fixture = fixture.bundle("visibility.toml", "'n=3' = 'hidden'");
    let fixture = fixture.submission("square.js", "module.exports = (n) => n + n;");
    let run = fixture.submission("mine.test.js", "require('node:test')('n=3', () => {});").check(&[]);

    assert_eq!((run.score(), &run.outcome["max_score"]), ("1", &json!("2")));
    assert_eq!(run.outcome["tests"][1]["visibility"], "hidden");
}

/// The solved project is also the tests' folder, which is when a cache could best keep the solution.
#[test]
#[ignore = "needs bubblewrap and CMake"]
fn dependency_is_compiled_once_and_the_solution_never() {
    if !has_program("cmake") {
        return;
    }
    let manifest = "cmake_minimum_required(VERSION 3.14)\nproject(hw C)\ninclude(FetchContent)\nenable_testing()\n\
                    FetchContent_Declare(same URL ${CMAKE_SOURCE_DIR}/tests/same.tar)\nFetchContent_MakeAvailable(same)\n\
                    add_executable(check tests/check.c square.c)\ntarget_link_libraries(check same)\nadd_test(nine check)";
    let check = "int square(int), same(int, int); int main(void) { return !same(square(3), 9); }";
    let solved = format!("const char *mark = \"only in the solution\"; {}", square("return n * n;"));
    let fixture = Fixture::new().bundle("CMakeLists.txt", manifest).bundle("tests/check.c", check);
    let fixture = fixture.bundle("square.c", &solved).submission("square.c", &square("return 9;"));

    let fixture = fixture.solution("same/CMakeLists.txt", "add_library(same same.c)");
    let fixture = fixture.solution("same/same.c", "int same(int a, int b) { return a == b; }");
    fixture.shell("solution", "tar -cf ../bundle/tests/same.tar same");

    let bundle = fixture.path("bundle").display().to_string();
    let unapproved = fixture.check(&["--run=ctest", "--prepare-with", &bundle]);
    assert!(unapproved.code == 2 && unapproved.stderr.contains("--allow-setup"), "{}", unapproved.stderr);
    assert_eq!(fixture.check(&["--run=ctest", "--allow-setup", "--prepare-with", &bundle]).score(), "1");

    let find = |words: &[&str]| Command::new(words[0]).arg(fixture.path("state")).args(&words[1..]).output().unwrap();
    assert!(!find(&["find", "-name", "libsame.a"]).stdout.is_empty());
    assert_eq!(String::from_utf8_lossy(&find(&["grep", "-rl", "-e", "only in the solution"]).stdout), "");
}

#[test]
#[ignore = "needs bubblewrap and cargo"]
fn rust_tests_beside_the_code_are_restored() {
    if !has_program("cargo") {
        return;
    }
    let code = |body: &str, nine: u8| {
        let tests = format!("#[test] fn a() {{ assert_eq!(f(3), {nine}); }} #[test] fn b() {{ assert_eq!(f(2), 4); }}");
        format!("pub fn f(n: u64) -> u64 {{ {body} }}\n#[cfg(test)]\nmod tests {{ use super::f; {tests} }}")
    };
    let fixture = Fixture::new().bundle("Cargo.toml", "[package]\nname = 'hw'\nversion = '0.1.0'\nedition = '2021'");
    let mut fixture = fixture.bundle("src/lib.rs", &code("todo!()", 9)).solution("src/lib.rs", &code("n * n", 9));

    for (body, message) in [("n + n", "right: 9"), ("if n == 3 { f(n) + 1 } else { 4 }", "overflowed its stack")] {
        fixture = fixture.submission("lib.rs", &code(body, 6));
        let run = fixture.check_with_solution(&[]);

        // Debian 12's Rust puts the values in backticks.
        let feedback = run.feedback().replace('`', "");
        assert!(run.score() == "1" && feedback.contains(message), "{}", run.last_line);
    }
}

#[test]
#[ignore = "needs bubblewrap and Go"]
fn panic_in_go_costs_one_test() {
    if !has_program("go") {
        return;
    }
    let tests = "package hw\nimport \"testing\"\nfunc TestA(t *testing.T) { F(0) }\nfunc TestB(t *testing.T) { F(1) }";
    let code = |body: &str| format!("package hw\nfunc F(n int) int {{ {body} }}");
    let fixture = Fixture::new().bundle("go.mod", "module hw\ngo 1.19").bundle("f_test.go", tests);
    let fixture = fixture.bundle("f.go", &code("panic(1)")).solution("f.go", &code("return n"));
    assert!(fixture.check(&[]).stderr.contains("needs your solution"));

    let run = fixture.submission("f.go", &code("return 1 / n")).check_with_solution(&[]);
    assert!(run.score() == "1" && run.feedback().contains("at f.go:2"), "{}", run.last_line);
}
