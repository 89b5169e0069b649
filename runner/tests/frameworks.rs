//! Tests of the layouts that courses keep their tests in. `scripts/junit-drill` covers Java, which needs downloads.

use std::fs;

use lectern_runner::{Bundle, Limits, Machine, Runner, System};
use serde_json::json;

use crate::common::{Fixture, has_pytest};

#[test]
#[ignore = "needs bubblewrap"]
fn c_test_file_loses_only_its_own_points() {
    let test = |call: &str| format!("#include <assert.h>\n#include \"a.h\"\nint main() {{ assert({call} == 1); }}");
    let fixture = Fixture::new()
        .bundle("include/a.h", "int f(void); int g(void);")
        .bundle("src/a.c", "int f(void) { return 0; }")
        .bundle("tests/f.c", &test("f()"))
        .bundle("tests/g.c", &test("g()"))
        .submission("a.c", "int f(void) { return 1; } int main() {}");
    let run = fixture.check(&[]);
    assert!(run.score() == "1" && run.last_line.contains("undefined reference"), "{}", run.last_line);

    let run = fixture.submission("a.c", "int f(void) { return 1 }").check(&[]);
    assert_eq!((run.score(), &run.outcome["max_score"]), ("0", &json!("2")));
    assert!(run.output_of(0).contains("a.c:1:"), "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn c_test_gets_its_own_exercises_headers_and_functions() {
    let test = "#include <malloc.h>\n#include <string.h>\nint main() { return f() != ONE + TWO; }";
    let run = Fixture::new()
        .bundle("a/other.c", "int f(void) { return 0; }")
        .bundle("b/lib.h", "int g(void);")
        .bundle("b/malloc.h", "#define ONE 1")
        .bundle("b/strings.h", "#define TWO 2\nint f(void);")
        .bundle("b/tests/strings_tests.c", test)
        .submission("b/strings.c", "int f(void) { return 3; }")
        .check(&[]);
    assert_eq!(run.score(), "1", "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn hidden_test_stays_hidden_if_import_fails() {
    if !has_pytest() {
        return;
    }

    let run = Fixture::new()
        .bundle("test.py", "import a\ndef test_open(): assert a\ndef test_secret(): assert a")
        .bundle("visibility.toml", "'*secret' = 'after_published'")
        .check(&["--as-student"]);
    assert_eq!(run.outcome["check"]["hidden_tests"], 1, "{} {}", run.last_line, run.stderr);
    assert!(run.last_line.contains("test_open") && !run.last_line.contains("test_secret"));
}

#[test]
#[ignore = "needs bubblewrap"]
fn new_tests_take_commands_files_and_exit_codes() {
    let code =
        "#include <stdio.h>\nint main(int n, char **v) { if (n < 2) return 3; putchar(getc(fopen(v[1], \"r\"))); }";
    let fixture = Fixture::new().submission("first.c", code);
    fs::create_dir(fixture.path("cases")).unwrap();
    for (name, text) in
        [("1.run", "./first cases/1.in"), ("1.in", "xy"), ("1.out", "y"), ("1.desc", ""), ("2.args", "")]
    {
        fs::write(fixture.path("cases").join(name), text).unwrap();
    }

    let made = fixture.run_json(&["new", "submission", "cases", "--output", "bundle"]);
    let lists = ["tests", "data_files", "left_out"].map(|name| &made.outcome[name]);
    assert_eq!(json!(lists), json!([["1", "2"], ["cases/1.in"], ["1.desc"]]), "{}", made.stderr);
    assert!(made.last_line.contains("`1` expects another output"), "{}", made.last_line);

    let fixture = fixture.submission("first.c", &code.replace("return 3", "return 0"));
    assert_eq!(fixture.check(&[]).score(), "1");

    // A submitted program must not stand in for code that doesn't compile.
    let fixture = fixture.submission("first.c", "int").submission("first", "#!/bin/sh\nexit 3");
    assert_eq!(fixture.check(&[]).score(), "0");
}

#[test]
#[ignore = "needs bubblewrap"]
fn junit_downloads_nothing_unasked() {
    let run = Fixture::new().bundle("ATest.java", "class ATest { @Test void a() {} }").check(&[]);
    assert!(run.code == 2 && run.stderr.contains("--allow-setup"), "{}", run.stderr);
}

#[test]
#[ignore = "needs bubblewrap"]
fn unit_tests_ignore_unfinished_c_starter() {
    let fixture = Fixture::new()
        .bundle("cache.c", "int f(void) { return unfinished; }")
        .bundle("server.c", "int main() {\nreturn later; }")
        .bundle("tests/f.c", "int f(void); int main() { return f() != 1; }")
        .submission("server.c", "int main() {\r\nreturn later; }");
    let run = fixture.check(&[]);
    assert!(run.score() == "0" && run.last_line.contains("cache.c:1:"), "{}", run.last_line);

    let fixture = fixture.submission("cache.c", "int f(void) { return 1; }");
    assert_eq!(fixture.check(&[]).score(), "1");

    // The student's own mistake still counts.
    let run = fixture.submission("server.c", "int main() { return 0 }").check(&[]);
    assert!(run.score() == "0" && run.last_line.contains("server.c:1:"), "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn unit_tests_find_python_file_without_folders() {
    if !has_pytest() {
        return;
    }

    // The tests import both `circle` and `shapes.circle`, so the student's file must not replace the second.
    let tests = "import shapes.square, shapes.circle, circle\ndef test_square(): assert shapes.square.SIDES == 4\n\
                 def test_circle(): assert (circle.SIDES, shapes.circle.SIDES) == (0, 1)";
    let run = Fixture::new()
        .bundle("shapes/square.py", "SIDES = None")
        .bundle("shapes/circle.py", "SIDES = 1")
        .bundle("tests/test_shapes.py", tests)
        .submission("square.py", "SIDES = 4")
        .submission("circle.py", "SIDES = 0")
        .check(&[]);
    assert_eq!(run.score(), "2", "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn unit_tests_list_only_the_solutions_failures() {
    let fixture = Fixture::new()
        .bundle("a.h", "int f(void);")
        .bundle("tests/good.c", "int f(void); int main() { return f() != 1; }")
        .bundle("tests/bad.c", "int f(void); int main() { return f() != 2; }")
        .submission("a.c", "int f(void) { return 1; }");
    let run = fixture.run_json(&["verify", "bundle", "submission"]);

    let step = &run.outcome["steps"][0];
    assert_eq!(step["found"], "the solution gets 1 of 2 points", "{}", run.stderr);
    let detail = step["detail"].as_str().unwrap();
    assert!(detail.contains("✗ bad") && !detail.contains("good"), "{detail}");
}

/// A plugin may give two tests the same title. Titles also bypass patterns that name the functions.
#[test]
#[ignore = "needs bubblewrap"]
fn pytest_plugin_cannot_rename_tests() {
    if !has_pytest() {
        return;
    }

    let fixture = Fixture::new()
        .bundle("conftest.py", "def pytest_itemcollected(item): item._nodeid = 'it works'")
        .bundle("test_a.py", "def test_open(): pass\ndef test_secret(): pass")
        .bundle("visibility.toml", "test_secret = 'after_published'");
    let run = fixture.check(&[]);

    assert_eq!(run.score(), "2", "{}", run.last_line);
    assert_eq!(run.outcome["tests"][0]["name"], "test_open");
    assert_eq!(run.outcome["tests"][1]["visibility"], "after_published");
}

/// The files' alphabetical order must not decide which definition is tested.
#[test]
#[ignore = "needs bubblewrap"]
fn c_test_prefers_the_students_function() {
    let fixture = Fixture::new()
        .bundle("src/lab.c", "int f(void) { return 0; }")
        .bundle("tests/f.c", "int f(void); int main() { return f() != 1; }")
        .submission("work.c", "int f(void) { return 1; }");
    let run = fixture.check(&[]);
    assert_eq!(run.score(), "1", "{}", run.last_line);

    let run = fixture
        .submission("src/lab.c", "int f(void) { return 1; }")
        .submission("backup.c", "int f(void) { return 2; }")
        .check(&[]);
    assert_eq!(run.score(), "1", "{}", run.last_line);
}

/// With a solution in the tests' folder, a student who submits any unrelated file gets full points.
#[test]
#[ignore = "needs bubblewrap"]
fn trial_finds_solution_beside_unit_tests() {
    for (result, is_solved) in [(0, false), (1, true)] {
        let fixture = Fixture::new()
            .bundle("src/lab.c", &format!("int f(void) {{ return {result}; }}"))
            .bundle("tests/f.c", "int f(void); int main() { return f() != 1; }")
            .submission("src/lab.c", "int f(void) { return 1; }");
        let runner = Runner::new(Machine::find().unwrap(), &fixture.path("state"), System::Host).unwrap();
        let bundle = Bundle::read(&fixture.path("bundle"), runner.state()).unwrap();
        let environment = runner.environment(&bundle, &System::Host).unwrap();

        let solution = fixture.path("submission");
        let samples = (Some(solution.as_path()), None);
        let findings = runner.try_checker(&bundle, &environment, samples, &[], &Limits::default()).unwrap();

        assert!(findings.problems.is_empty(), "{findings:?}");
        assert_eq!(findings.notes.iter().any(|note| note.contains("gets full points")), is_solved, "{findings:?}");
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn misnamed_python_file_is_pointed_out() {
    if !has_pytest() {
        return;
    }

    let fixture = Fixture::new()
        .bundle("cash_box.py", "total = 0")
        .bundle("test_box.py", "import cash_box\ndef test_total(): assert cash_box.total == 1")
        .submission("CashBox.py", "total = 1");
    let run = fixture.check(&["--as-student"]);
    assert!(
        run.last_line.contains("The tests use cash_box.py, but the work seems to be in CashBox.py"),
        "{}",
        run.last_line
    );

    let run = fixture.submission("cash_box.py", "total = 1").check(&[]);
    assert_eq!(run.score(), "1", "{}", run.last_line);
    assert!(!run.last_line.contains("CashBox"), "{}", run.last_line);
}
