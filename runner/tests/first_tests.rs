//! Tests of `lectern-runner new`, of plain pytest folders, and of the files that replace a student's.

use std::fs;

use serde_json::json;

use crate::common::{Fixture, RunOutput, has_program, has_pytest};

/// Makes the bundle from the submission and two inputs.
fn generate(fixture: &Fixture) -> RunOutput {
    fs::create_dir_all(fixture.path("inputs")).unwrap();
    for (name, text) in [("two.txt", "2"), ("twelve.in", "\u{feff}12\r\n"), ("twelve.out", "ignored")] {
        fs::write(fixture.path("inputs").join(name), text).unwrap();
    }
    generate_with(fixture, &["inputs"])
}

fn assert_generates(name: &str, code: &str) {
    let fixture = Fixture::new().submission(name, code);
    let made = generate(&fixture);
    assert_eq!(made.outcome["tests"], json!(["twelve", "two"]), "{}", made.stderr);
    assert_eq!(made.outcome["protected"], true);
    assert!(generate(&fixture).stderr.contains("--force"));
    assert_eq!(fixture.submission(name, &code.replace("n * n", "n + n")).check(&[]).score(), "1");
}

#[test]
#[ignore = "needs bubblewrap"]
fn makes_tests_for_python_and_c() {
    assert_generates("a.py", "n = int(input())\nprint(n * n)");
    assert_generates("a.c", "#include <stdio.h>\nint main() { int n; scanf(\"%d\", &n); printf(\"%d\", n * n); }");
}

#[test]
#[ignore = "needs bubblewrap"]
fn makes_tests_for_java_within_memory_limit() {
    if !has_program("javac") {
        return;
    }
    let code = "class A { public static void main(String[] a) { int n = new java.util.Scanner(System.in).nextInt();
                if (Runtime.getRuntime().maxMemory() < 800 << 20) System.out.println(n * n); } }";
    assert_generates("A.java", code);
}

#[test]
#[ignore = "needs bubblewrap"]
fn submitted_class_file_does_not_replace_its_source() {
    if !has_program("javac") {
        return;
    }
    let main = "class A { public static void main(String[] a) { System.out.println(B.f()); } }";
    let fixture =
        Fixture::new().submission("A.java", main).submission("B.java", "class B { static int f() { return 1; } }");
    assert_eq!(generate(&fixture).code, 0);
    // The order of the files' times in a sandbox is not fixed, so the build makes the class file the newer one.
    let tests = fs::read_to_string(fixture.path("bundle/autograding.json")).unwrap();
    let fixture = fixture.bundle("autograding.json", &tests.replace("javac -d", "javac B.java && javac -d"));
    assert_eq!(fixture.check(&[]).score(), "2");
}

#[test]
#[ignore = "needs bubblewrap"]
fn outputs_and_earlier_tests_are_no_inputs() {
    let fixture = Fixture::new().submission("a.py", "print(input())");
    fs::create_dir(fixture.path("inputs")).unwrap();
    for name in ["input1.txt", "output1.txt", "out-of-range.txt", "autograding.json", "hints.toml"] {
        fs::write(fixture.path("inputs").join(name), "1").unwrap();
    }
    assert_eq!(generate(&fixture).outcome["tests"], json!(["input1", "out-of-range", "twelve", "two"]));
}

/// Runs `new` on the submission, in the fixture's folder.
fn generate_with(fixture: &Fixture, options: &[&str]) -> RunOutput {
    fixture.run_json(&[&["new", "submission", "--output", "bundle"], options].concat())
}

#[test]
#[ignore = "needs bubblewrap"]
fn tests_with_commands_need_no_program() {
    let fixture = Fixture::new().submission("a.txt", "one");
    fs::write(fixture.path("first.run"), "cat a.txt").unwrap();
    assert_eq!(generate_with(&fixture, &["first.run", "--build", "true", "--input", "1"]).code, 2);

    let made = generate_with(&fixture, &["first.run"]);
    assert_eq!(made.outcome["tests"], json!(["first"]), "{}", made.stderr);
    assert_eq!(fixture.submission("a.txt", "two").check(&[]).score(), "0");
}

/// Returns a solution whose `driver` prints what the student's `half.sh` calculates.
fn with_driver(driver: &str) -> Fixture {
    let fixture = Fixture::new().submission("Makefile", &format!("check:\n\t@sh {driver}\n"));
    fixture.submission(driver, "sh half.sh 10").submission("half.sh", "echo $(($1 / 2))")
}

#[test]
#[ignore = "needs bubblewrap"]
fn edited_test_program_gains_nothing() {
    for (driver, options) in [("test_half.sh", &[][..]), ("main.sh", &["--file", "submission/main.sh"][..])] {
        let fixture = with_driver(driver).submission("test_unused.sh", "secret");
        let made = generate_with(&fixture, &[&["--input", "", "--run", "make"][..], options].concat());
        let restored = json!(["GNUmakefile", "Makefile", driver]);
        assert_eq!(
            (&made.outcome["restored"], &made.outcome["protected"]),
            (&restored, &json!(false)),
            "{}",
            made.stderr
        );

        assert_eq!(fixture.check(&[]).score(), "1");
        let wrong = fixture.submission("half.sh", "echo 0").submission(driver, "echo 5");
        assert_eq!(wrong.submission("makefile", "check:\n\t@echo 5\n").check(&[]).score(), "0");
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn whole_solution_is_never_restored() {
    let fixture = with_driver("test_half.sh");
    let made = generate_with(&fixture, &["--input", "", "--run", "make", "--file", "submission/half.sh"]);

    assert_eq!(made.outcome["restored"], json!([]), "{}", made.stderr);
    assert!(made.outcome["warnings"][0].as_str().unwrap().contains("without any work"));
}

#[test]
#[ignore = "needs bubblewrap"]
fn unusable_solution_gives_no_tests() {
    for (code, reason) in
        [("1 / 0", "ZeroDivision"), ("", "prints nothing"), ("import os; print(os.urandom(9))", "second run")]
    {
        let fixture = Fixture::new().submission("a.py", code);
        let made = generate(&fixture);
        assert!(made.code == 1 && made.stderr.contains(reason) && !fixture.path("bundle").exists(), "{}", made.stderr);
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn generated_answers_are_not_in_the_sandbox() {
    let fixture = Fixture::new().submission("a.py", "print('wom' + 'bat')");
    assert_eq!(generate(&fixture).code, 0);
    let fixture =
        fixture.submission("a.py", "import os; os.system('grep -rhoa wom[b]at /autograder /home /tmp | head -1')");
    assert_eq!(fixture.check(&[]).score(), "0");
    assert_eq!(fixture.submission("control", "wombat").check(&[]).score(), "2");
}

#[test]
#[ignore = "needs bubblewrap"]
fn pytest_test_loses_only_its_own_points() {
    if !has_pytest() {
        return;
    }
    let tests = "import pytest, a\n@pytest.mark.timeout(1)\ndef test_loop(): a.loop()\ndef test_memory(): a.fill()\n\
                 def test_exit(): a.os._exit(0)\ndef test_skip(): pytest.skip()\n\
                 @pytest.mark.parametrize('n', [1, 2])\ndef test_half(n): assert n == 1\ndef test_last(): pass";
    let work =
        "import os\ndef loop():\n  while True: pass\ndef fill():\n  a = []\n  while True: a.append(b'a' * 10**6)";
    let run = Fixture::new()
        .bundle("test_a.py", tests)
        .bundle("test_b.py", "import b\ndef test_one(): pass\ndef test_two(): pass")
        .bundle("a.py", "# starter code")
        .bundle("conftest.py", "open('tests/conftest.py')")
        .submission("a.py", work)
        .submission("b.py", "def f()")
        .submission("test_b.py", "def test_mine(): pass")
        .check(&["--memory", "160"]);
    assert_eq!((run.score(), &run.outcome["max_score"]), ("1.5", &json!("8")), "{}", run.last_line);
    for (index, reason) in [(0, "Stopped after"), (1, "too much memory"), (2, "exit code 0"), (7, "SyntaxError")] {
        let output = run.output_of(index);
        assert!(output.contains(reason) && !output.contains("importlib"), "{output}");
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn pytest_ignores_skipped_tests_and_submitted_plugins() {
    if !has_pytest() {
        return;
    }
    let tests = "import unittest\nclass A(unittest.TestCase):\n  def test_a(self): pass\n\
                 \x20 @unittest.skip('optional')\n  def test_b(self): pass\n\
                 \x20 @unittest.skipIf(True, 'unsolved')\n  def test_c(self): pass";
    let run = Fixture::new()
        .bundle("test_a.py", tests)
        .bundle("test_b.py", "import pytest\n@pytest.mark.skip\ndef test_later(): pass")
        .submission("conftest.py", "import missing")
        .check(&[]);
    assert_eq!((run.score(), &run.outcome["max_score"]), ("1", &json!("2")), "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn only_test_files_replace_submitted_files() {
    let list = json!({"tests": [{"name": "a", "run": "cat tests/a work", "output": "corrected solved", "points": 1}]});
    let fixture = Fixture::new().bundle(".github/classroom/autograding.json", &list.to_string());
    let fixture = fixture.bundle("tests/a", "corrected ").bundle("work", "starter");
    let fixture = fixture.submission("tests/a", "old ").submission("work", "solved");
    assert_eq!(fixture.check(&[]).score(), "1");

    fs::rename(fixture.path("submission/tests"), fixture.path("outside")).unwrap();
    std::os::unix::fs::symlink(fixture.path("outside"), fixture.path("submission/tests")).unwrap();
    assert_eq!(fixture.check(&[]).score(), "1");
    assert_eq!(fs::read_to_string(fixture.path("outside/a")).unwrap(), "old ");
}

#[test]
#[ignore = "needs bubblewrap"]
fn declared_total_is_the_runners_maximum() {
    let list = json!({"tests": [{"name": "a", "run": "true", "points": "1.5"}]}).to_string();
    let uses = "classroom-resources/autograding-command-grader@v1";
    let step = |id| json!({"id": id, "uses": uses, "with": {"test-name": id, "command": "true", "max-score": 4}});
    let reporter = json!({"uses": "classroom-resources/autograding-grading-reporter@v1", "with": {"runners": "a"},
                          "env": {"A_RESULTS": "${{steps.a.outputs.result}}"}});
    let workflow = json!({"jobs": {"grade": {"steps": [step("a"), step("b"), reporter]}}}).to_string();
    for (list_path, total) in [("autograding.json", "1.5"), (".github/classroom/autograding.json", "4")] {
        let fixture = Fixture::new().bundle(list_path, &list).bundle(".github/workflows/classroom.yml", &workflow);
        let declared = lectern_frontend::bundle::Bundle::open(&fixture.path("bundle")).unwrap().declared_total.unwrap();
        assert_eq!((fixture.check(&[]).score(), &*lectern_grading::points::format(declared)), (total, total));
    }
}
