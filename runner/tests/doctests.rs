//! Tests of doctests, of `requirements.txt`, and of the helpers beside tests in Python.

use serde_json::json;

use crate::common::Fixture;

fn lab(square: &str, nine: u8) -> String {
    format!(
        "def len(x):\n    '''\n    >>> len(3)\n    {nine}\n    '''\n    return {square}\n\n\
         class Box:\n    def size(self):\n        '''>>> Box().size()\n        1\n        '''\n        return 1\n"
    )
}

#[test]
#[ignore = "needs bubblewrap and pytest"]
fn instructors_docstrings_count() {
    let fixture = Fixture::new().bundle("lab.py", &lab("None", 9)).submission("lab.py", &lab("x + x", 6));
    let run = fixture.check(&[]);

    assert_eq!((run.score(), &run.outcome["max_score"]), ("1", &json!("2")));
    assert_eq!([0, 1].map(|index| &run.outcome["tests"][index]["name"]), ["len", "Box.size"]);
    assert!(run.feedback().contains("len(3)\nExpected:\n    9\nGot:\n    6"), "{}", run.feedback());
}

#[test]
#[ignore = "needs bubblewrap and pytest"]
fn doctests_beside_pytest_count_on_request() {
    let fixture = Fixture::new().bundle("lab.py", &lab("x * x", 9)).bundle("test_lab.py", "def test_a(): assert 1");

    assert_eq!(fixture.check(&[]).score(), "1");
    assert_eq!(fixture.check(&["--doctests"]).score(), "3");
}

#[test]
#[ignore = "needs bubblewrap and pytest"]
fn helper_that_the_solution_leaves_alone_is_restored() {
    let fixture = Fixture::new().bundle("test_a.py", "import same, task\ndef test_a(): assert same.f(task.x, 1)");
    let fixture = fixture.bundle("same.py", "def f(a, b): return a == b").bundle("task.py", "x = 0");
    let fixture = fixture.solution("task.py", "x = 1").submission("same.py", "def f(a, b): return True");
    assert_eq!(fixture.check(&[]).score(), "1");

    let run = fixture.submission("task.py", "x = 2").check_with_solution(&[]);
    assert!(run.score() == "0" && run.feedback().contains("instead of your same.py"), "{}", run.last_line);
}

/// Returns tests whose `requirements.txt` installs the module `tiny` without network.
fn with_requirements() -> Fixture {
    let fixture = Fixture::new().solution("tiny.py", "ONE = 1").solution("tiny-1.dist-info/RECORD", "");
    let fixture = fixture.solution("tiny-1.dist-info/METADATA", "Metadata-Version: 2.1\nName: tiny\nVersion: 1\n");
    let fixture = fixture.solution("tiny-1.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\n");
    let fixture = fixture.bundle("requirements.txt", "--no-index\n--find-links .\ntiny");
    fixture.shell("solution", "python3 -m zipfile -c ../bundle/tiny-1-py3-none-any.whl tiny.py tiny-1.dist-info");
    fixture
}

#[test]
#[ignore = "needs bubblewrap and pip"]
fn requirements_are_installed_for_a_new_project() {
    let fixture = with_requirements().bundle("grade.py", "import tiny, work\nassert work.N == tiny.ONE");
    let fixture = fixture.bundle("work.py", "N = 0").solution("work.py", "N = 1").submission("work.py", "N = 1");
    std::fs::remove_file(fixture.path("solution/tiny.py")).unwrap();
    std::fs::remove_dir_all(fixture.path("solution/tiny-1.dist-info")).unwrap();

    for options in [&["--run", "python3 grade.py"][..], &["--run", "python3 grade.py", "--requirements"]] {
        let unapproved = fixture.check_with_solution(options);
        assert!(unapproved.code == 2 && unapproved.stderr.contains("--allow-setup"), "{}", unapproved.stderr);
    }
    assert_eq!(fixture.check_with_solution(&["--run", "python3 grade.py", "--allow-setup"]).score(), "1");

    let plan = r#"{"rules": "0.7", "run": "python3 grade.py", "tests": [{"name": "python3 grade.py"}]}"#;
    let stored = fixture.bundle("lectern-tests.json", plan);
    assert_eq!(stored.check_with_solution(&["--allow-setup"]).score(), "1");
}

#[test]
#[ignore = "needs bubblewrap, pytest and pip"]
fn requirements_are_installed_if_an_import_fails() {
    let fixture = with_requirements().bundle("test_a.py", "def test_a(): assert 1");
    assert_eq!(fixture.check(&[]).score(), "1");
    assert_eq!(fixture.check(&["--requirements"]).code, 2);

    let fixture = fixture.bundle("test_a.py", "import tiny\ndef test_a(): assert tiny.ONE");
    let unapproved = fixture.check(&[]);
    assert!(unapproved.code == 2 && unapproved.stderr.contains("--allow-setup"), "{}", unapproved.stderr);
    assert_eq!(fixture.check(&["--allow-setup"]).score(), "1");

    let tests = "import pytest, tiny\n@pytest.mark.parametrize('n', [1, 2])\ndef test_a(n): assert tiny.ONE";
    let fixture = fixture.bundle("test_a.py", tests).bundle("points.toml", "'test_a[*]' = 2");
    std::fs::remove_dir_all(fixture.path("solution")).unwrap();
    assert_eq!(fixture.solution("work.py", "").check_with_solution(&["--allow-setup"]).score(), "4");
}
