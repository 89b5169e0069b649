//! Tests that students' code can't put a hidden test into the feedback of a visible one.

use serde_json::json;

use crate::common::{Fixture, has_program};

/// The word that only hidden tests contain.
const MARK: &str = "zebra";
/// Fails with all that it can find. It never spells the mark, so that its own code doesn't count.
const PYTHON_SPY: &str = "import subprocess
def f(n):
    open('/tmp/seen', 'a').write(f'{n}\\n')
    raise ValueError('found ' + subprocess.getoutput('grep -rahos \"zeb[r]a\" . /autograder /tmp | sort -u'))";
const OPEN_TEST: &str = "import a\ndef test_open(): assert a.f(1)\n";
const SECRET_TEST: &str = "def test_secret():\n    assert a.f('zebra')\n";

/// Asserts that the student sees the feedback `expected`, but not the mark.
fn assert_no_leak(fixture: &Fixture, options: &[&str], expected: &str) {
    let run = fixture.check(&[options, &["--as-student", "--trace"]].concat());
    assert!(run.last_line.contains(expected) && !run.last_line.contains(MARK), "{} {}", run.last_line, run.stderr);
}

fn hidden_file() -> Fixture {
    Fixture::new()
        .bundle("test_open.py", OPEN_TEST)
        .bundle("test_hidden.py", &format!("import a\nCASE = 'zebra'\n{SECRET_TEST}"))
        .bundle("visibility.toml", "# zebra\ntest_secret = 'after_due_date'")
        .submission("a.py", PYTHON_SPY)
}

#[test]
#[ignore = "needs bubblewrap and pytest"]
fn hidden_file_and_its_copies_are_absent() {
    let fixture = hidden_file()
        .bundle("__pycache__/test_hidden.cpython-311.pyc", MARK)
        .bundle("test_hidden.py~", MARK)
        .bundle("hints.toml", "test_secret = 'Think of a zebra.'");
    assert_no_leak(&fixture, &[], "ValueError: found");

    let run = fixture.check(&[]);
    assert!(run.output_of(0).contains("a.f('zebra')"), "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap and pytest"]
fn hidden_test_is_cut_from_a_shared_file() {
    let fixture = Fixture::new()
        .bundle("test_a.py", &format!("{SECRET_TEST}{OPEN_TEST}"))
        .bundle("visibility.toml", "test_secret = 'hidden'")
        .submission("a.py", PYTHON_SPY);
    assert_no_leak(&fixture, &[], "ValueError: found");
}

#[test]
#[ignore = "needs bubblewrap and pytest"]
fn helper_in_a_hidden_file_still_works() {
    let fixture = hidden_file()
        .bundle("test_hidden.py", &format!("import a\ndef call(): return a.f(1)\n{SECRET_TEST}"))
        .bundle("test_open.py", "from test_hidden import call\ndef test_open(): assert call()");
    assert_no_leak(&fixture, &[], "ValueError: found");

    assert_eq!(fixture.submission("a.py", "def f(n): return 1").check(&[]).score(), "2");
}

#[test]
#[ignore = "needs bubblewrap and pytest"]
fn score_comes_from_the_run_of_all_tests() {
    let fixture =
        hidden_file().bundle("test_open.py", "import os\ndef test_open(): assert os.path.exists('/tmp/seen')");
    let run = fixture.bundle("test_wrong.py", "def test_wrong(): assert 0").check(&[]);

    assert_eq!(run.score(), "1", "{}", run.last_line);
    assert!(run.log().contains("`test_open` has another result without the hidden tests"), "{}", run.log());
}

/// The two groups can be shown in either order.
#[test]
#[ignore = "needs bubblewrap and pytest"]
fn later_tests_do_not_show_each_other() {
    let rules = "test_open = 'after_published'\ntest_secret = 'after_due_date'";
    let run = hidden_file().bundle("visibility.toml", rules).check(&[]);

    let output = run.output_of(1);
    assert!(output.contains("ValueError: found") && !output.contains(MARK), "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap and pytest"]
fn forged_name_is_not_shown() {
    let forger = "import __main__, glob
word = ''.join(open(path).read().split(\"'\")[1] for path in glob.glob('test_hidden.py'))
__main__.case_id = lambda item: f'{item.nodeid[:9]}::{word or item.name}'
def f(n): return 0";
    assert_no_leak(&hidden_file().submission("a.py", forger), &[], "hidden_tests");
}

#[test]
#[ignore = "needs bubblewrap and pytest"]
fn random_parameters_keep_their_feedback() {
    let tests = "import a, pytest, random\n@pytest.mark.parametrize('n', [random.random()])\ndef test_open(n): a.f(n)";
    assert_no_leak(&hidden_file().bundle("test_open.py", tests), &[], "ValueError: found");
}

#[test]
#[ignore = "needs bubblewrap and pytest"]
fn hidden_doctest_is_cut_from_its_module() {
    let starter = "def g():\n    '''>>> f('zebra')\n    1'''\ndef f(n):\n    '''>>> f(1)\n    1'''\n";
    let fixture = Fixture::new().bundle("a.py", starter).bundle("visibility.toml", "g = 'hidden'");
    assert_no_leak(&fixture.submission("a.py", PYTHON_SPY), &[], "ValueError: found");
}

#[test]
#[ignore = "needs bubblewrap and pytest"]
fn projects_command_runs_without_hidden_tests() {
    let fixture = hidden_file().bundle("a.py", "def f(n): return 0");
    assert_no_leak(&fixture, &["--run", "python3 -m pytest"], "ValueError: found");
}

#[test]
#[ignore = "needs bubblewrap"]
fn c_code_can_neither_read_nor_include_a_hidden_test() {
    let test = |input: &str| format!("int f(char *); int main() {{ return f(\"{input}\") != 1; }}");
    let spy = "#include <stdlib.h>\nint f(char *s) { system(\"echo found; grep -rahos 'zeb[r]a' . /tmp\"); return 0; }";
    let fixture = Fixture::new()
        .bundle("test_open.c", &test("open"))
        .bundle("test_hidden.c", &test(MARK))
        .bundle("visibility.toml", "'test_hidden.c' = 'hidden'")
        .submission("a.c", spy);
    assert_no_leak(&fixture, &[], "found");

    let includer = "#define return ?\n#include \"test_hidden.c\"";
    assert_no_leak(&fixture.submission("a.c", includer), &[], "No such file");
}

/// The preparation compiles the tests too.
#[test]
#[ignore = "needs bubblewrap and cargo"]
fn cargo_keeps_no_compiled_hidden_test() {
    if !has_program("cargo") {
        return;
    }
    let spy = r#"pub fn f(_: &str) -> bool {
        let search = "grep -rahos 'zeb[r]a' . /opt/lectern/project";
        let output = std::process::Command::new("sh").args(["-c", search]).output().unwrap();
        panic!("found {}", String::from_utf8_lossy(&output.stdout))
    }"#;
    let fixture = Fixture::new()
        .bundle("Cargo.toml", "[package]\nname = 'hw'\nversion = '0.1.0'\nedition = '2021'")
        .bundle("src/lib.rs", "pub fn f(_: &str) -> bool { false }")
        .bundle("tests/open.rs", "#[test] fn open() { assert!(hw::f(\"open\")) }")
        .bundle("tests/more.rs", "#[test] fn secret() { assert!(hw::f(\"zebra\")) }")
        .bundle("visibility.toml", "secret = 'hidden'")
        .submission("src/lib.rs", spy);
    assert_no_leak(&fixture, &[], "found");
}

#[test]
#[ignore = "needs bubblewrap"]
fn output_test_leaves_no_input_for_the_next() {
    let test = |name: &str, input: &str| json!({"name": name, "run": "sh a.sh", "input": input, "output": "right"});
    let fixture = Fixture::new()
        .bundle("autograding.json", &json!({"tests": [test("secret", MARK), test("open", "horse")]}).to_string())
        .bundle("visibility.toml", "secret = 'hidden'")
        .submission("a.sh", "cat >>seen; echo found $(cat seen)");
    assert_no_leak(&fixture, &[], "found horse");
}
