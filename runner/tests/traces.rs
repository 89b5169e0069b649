//! Tests of the traces of failed Python tests.

use std::fs;

use lectern_diagnosis::SourceFile;
use lectern_diagnosis::trace::{End, Kind, NoTrace, Trace, summary};
use lectern_proto::MAX_TRACE_BYTES;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::common::{Fixture, has_program, has_pytest};

#[derive(Deserialize)]
struct Bugs {
    bugs: Vec<Bug>,
}

#[derive(Deserialize)]
struct Bug {
    name: String,
    code: String,
    input: Option<String>,
    output: Option<String>,
    pytest: Option<String>,
    doctest: Option<String>,
    summary: String,
}

/// Returns the tests that the student sees.
fn traced_tests(fixture: &Fixture) -> Vec<Value> {
    let run = fixture.check(&["--as-student", "--trace"]);
    run.outcome["check"]["tests"].as_array().unwrap_or_else(|| panic!("{} {}", run.last_line, run.stderr)).clone()
}

fn trace(test: &Value) -> Result<Trace, NoTrace> {
    Trace::parse(&test["trace"].to_string())
}

/// Returns a bundle with a test `NAME` for each program `NAME.py`. It expects an output that none prints.
fn programs(programs: &[(&str, &str)]) -> Fixture {
    let test = |(name, _): &(&str, &str)| json!({"name": name, "run": format!("python3 {name}.py"), "output": "right"});
    let tests: Vec<Value> = programs.iter().map(test).collect();
    let fixture = Fixture::new().bundle("autograding.json", &json!({ "tests": tests }).to_string());
    programs.iter().fold(fixture, |fixture, (name, code)| fixture.submission(&format!("{name}.py"), code))
}

fn assert_summaries(mut fixture: Fixture, bugs: &[&Bug]) {
    let file = |bug: &&Bug| SourceFile { name: format!("{}.py", bug.name), text: bug.code.clone() };
    let files: Vec<SourceFile> = bugs.iter().map(file).collect();
    for file in &files {
        fixture = fixture.submission(&file.name, &file.text);
    }

    let tests = traced_tests(&fixture);
    let summarise = |test: &Value| {
        let trace = trace(test).unwrap_or_else(|reason| panic!("{reason}: {test}"));
        (trace.files[0].clone(), summary(&trace, &files, test["output"].as_str().unwrap()))
    };
    let mut found: Vec<_> = tests.iter().map(summarise).collect();
    let mut expected: Vec<_> = bugs.iter().map(|bug| (file(bug).name, bug.summary.trim().to_owned())).collect();
    found.sort();
    expected.sort();
    assert_eq!(found, expected);
}

fn bugs() -> Vec<Bug> {
    toml::from_str::<Bugs>(include_str!("bugs.toml")).unwrap().bugs
}

#[test]
#[ignore = "needs bubblewrap"]
fn traces_show_bugs_in_programs() {
    let bugs = bugs();
    let bugs: Vec<&Bug> = bugs.iter().filter(|bug| bug.input.is_some()).collect();
    let test = |bug: &&Bug| {
        // The limit shortens the endless loop of the run that gives the verdict.
        let run = format!("[ $LECTERN_TRACE_TEST ] || ulimit -t 1; python3 {}.py", bug.name);
        json!({"name": bug.name, "run": run, "input": bug.input, "output": bug.output})
    };
    let tests: Vec<Value> = bugs.iter().map(test).collect();
    assert_summaries(Fixture::new().bundle("autograding.json", &json!({ "tests": tests }).to_string()), &bugs);
}

#[test]
#[ignore = "needs bubblewrap"]
fn traces_show_bugs_in_functions() {
    if !has_pytest() {
        return;
    }

    let bugs = bugs();
    let tested: Vec<&Bug> = bugs.iter().filter(|bug| bug.pytest.is_some()).collect();
    let tests: Vec<&str> = tested.iter().filter_map(|bug| bug.pytest.as_deref()).collect();
    assert_summaries(Fixture::new().bundle("test_all.py", &tests.concat()), &tested);

    let documented: Vec<&Bug> = bugs.iter().filter(|bug| bug.doctest.is_some()).collect();
    let add = |fixture: Fixture, bug: &&Bug| fixture.bundle(&format!("{}.py", bug.name), bug.doctest.as_ref().unwrap());
    assert_summaries(documented.iter().fold(Fixture::new(), add), &documented);
}

#[test]
#[ignore = "needs bubblewrap"]
fn extreme_programs_get_bounded_traces() {
    let fixture = programs(&[
        ("recursion", "def f(n):\n    return n * f(n - 1)\nf(3)"),
        ("syntax", "x = 1\nif x\n    print(x)"),
        ("long", "total = 0\nfor i in range(10_000):\n    total += i\nprint(total)"),
        ("late", "for i in range(900):\n    share = 1 / (800 - i)"),
        ("tree", "def f(n):\n    return n if n < 2 else f(n - 1) + f(n - 2)\nprint(f(18))"),
        ("doubling", "text = 'a'\nwhile len(text) < 2 ** 25:\n    text += text"),
        ("rude", "class A:\n    def __repr__(self):\n        exit()\na = A()\na.x = [a]\nprint('end')"),
        ("killed", "import os\nos._exit(3)"),
        ("ninth", "print(1)"),
    ]);
    let tests = traced_tests(&fixture);
    assert!(
        tests.iter().filter_map(|test| test.get("trace")).map(|it| it.to_string().len()).sum::<usize>()
            <= MAX_TRACE_BYTES
    );

    let expected = [
        (End::Crashed, 2, "RecursionError"),
        (End::Crashed, 2, "SyntaxError"),
        (End::Finished, 4, "printed \"49995000\""),
        (End::Crashed, 2, "i = 800"),
        (End::Finished, 3, "printed \"2584\""),
        (End::Stopped, 3, ""),
        (End::Finished, 6, "printed \"end\""),
    ];
    for (test, (end, line, effect)) in tests.iter().zip(expected) {
        let trace = trace(test).unwrap();
        let step = &trace.steps[trace.focus];
        assert_eq!((trace.end, step.line), (end, line), "{test}");
        assert!(step.effects().join("; ").contains(effect), "{test}");
    }
    assert_eq!(trace(&tests[7]), Err(NoTrace::NothingRecorded));
    assert!(tests[8].get("trace").is_none());
}

#[test]
#[ignore = "needs bubblewrap"]
fn traces_show_changed_parts_and_shared_objects() {
    let fixture = programs(&[
        ("cell", "board = [[0] * 20 for _ in range(20)]\nboard[9][8] = 7"),
        ("rows", "board = [[0] * 8] * 8\nboard[0][3] = 7"),
        ("field", "class A:\n    items = []\n    __eq__ = exit\na = A()\na.items.append(1)"),
        ("read", "class A:\n    items = []\n    def all(self):\n        return self.items\nA().all()"),
        ("default", "def add(bag=[]):\n    bag.append(1)\nadd()"),
    ]);
    let expected = [
        "board[9][8] = 7",
        "board[0][3] = 7; board[0], board[1] and 6 more are the same object",
        "a.items = [1]; a.items and A.items are the same object",
        "called all(self=A(items=[])); self.items and A.items are the same object",
        "bag = [1]; bag and the default argument are the same object",
    ];
    for (test, effects) in traced_tests(&fixture).iter().zip(expected) {
        assert!(trace(test).unwrap().steps.iter().any(|step| step.effects().join("; ") == effects), "{test}");
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn trace_is_a_separate_run_of_visible_tests() {
    // The program counts its runs in a file, and would pass under a tracer.
    let code =
        "import sys\nopen('runs', 'a').write('x')\nprint('right' if sys.gettrace() else '', open('runs').read())";
    let fixture = programs(&[("secret", code), ("open", code)]).bundle("visibility.toml", "secret = 'hidden'");

    let mut tests = traced_tests(&fixture);
    let steps = trace(&tests[0]).unwrap().steps;
    assert_eq!(steps.last().unwrap().output, "right x\n");

    tests[0].as_object_mut().unwrap().remove("trace");
    assert_eq!(json!(tests), fixture.check(&["--as-student"]).outcome["check"]["tests"]);
}

#[test]
#[ignore = "needs bubblewrap"]
fn crash_in_pytest_is_traced() {
    if !has_pytest() {
        return;
    }

    let tests = "import pytest, a\n@pytest.mark.parametrize('n', [1, 0])\ndef test_share(n): assert a.share(n)";
    let fixture = Fixture::new()
        .bundle("test_a.py", tests)
        .bundle("test_b.py", "import b\ndef test_loads(): pass")
        .submission("test_a.py", tests)
        .submission("a.py", "def share(n):\n    return 6 // n")
        .submission("b.py", "size = 1\nprint(length)");
    let tests = traced_tests(&fixture);

    assert!(tests[0].get("trace").is_none(), "it passed");
    for (test, file, error) in [(&tests[1], "a.py", "ZeroDivisionError"), (&tests[2], "b.py", "NameError")] {
        let trace = trace(test).unwrap();
        let step = &trace.steps[trace.focus];
        assert_eq!((&trace.files[..], trace.end, step.kind), (&[file.to_owned()][..], End::Crashed, Kind::Error));
        assert!(step.text.starts_with(error), "{test}");
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn trace_follows_earlier_visible_tests() {
    if !has_pytest() {
        return;
    }

    let tests = "import a
def test_double(): assert a.double(2) == 5
class TestSecret:
    def test_double(self): assert a.double(4242) == 0
def test_first_call(): assert a.double(1) == 2 and a.calls == [1]
def test_few_calls(): assert len(a.calls) < 3";
    let fixture = Fixture::new()
        .bundle("test_a.py", tests)
        .bundle("visibility.toml", "'TestSecret::test_double' = 'hidden'")
        .submission("a.py", "calls = []\ndef double(n):\n    calls.append(n)\n    return 2 * n");
    let tests = traced_tests(&fixture);

    assert_eq!(tests.len(), 3);
    for (test, calls) in tests.iter().zip(["[2]", "[2, 1]"]) {
        let json = trace(test).unwrap().to_json();
        assert!(json.contains(calls) && !json.contains("4242"), "{json}");
    }
    assert_eq!(trace(&tests[2]), Err(NoTrace::Passes), "it only fails after the hidden test");
}

#[test]
#[ignore = "needs bubblewrap"]
fn other_work_says_why_it_has_no_trace() {
    let fixture = programs(&[("a", "")]);
    fs::rename(fixture.path("submission/a.py"), fixture.path("submission/a.c")).unwrap();
    assert_eq!(trace(&traced_tests(&fixture)[0]), Err(NoTrace::OtherLanguage));

    let results = r#"echo '{"tests": [{"name": "a", "score": 0, "max_score": 1}]}' > /autograder/results/results.json"#;
    let fixture = Fixture::new().autograder(results).submission("a.py", "");
    assert_eq!(trace(&traced_tests(&fixture)[0]), Err(NoTrace::Script));
}

#[test]
#[ignore = "needs bubblewrap and pytest"]
fn own_pytest_command_gets_traces() {
    if !has_program("pytest-3") {
        return;
    }
    let tests = "from f import f\nclass TestF:\n    def test_a(self):\n        assert f(2) == 4\n";
    let fixture = Fixture::new().bundle("tests/test_f.py", tests).bundle("f.py", "def f(n): pass");
    let fixture = fixture.submission("f.py", "def f(n):\n    return n\n");
    let run = fixture.check(&["--as-student", "--trace", "--run", "python3 -m pytest -q tests"]);

    assert!(trace(&run.outcome["check"]["tests"][0]).is_ok(), "{} {}", run.last_line, run.stderr);
}
