//! Tests that a missing tool or a failed download in the checker never causes a student to get 0 points.

use crate::common::{Fixture, has_pytest};
use serde_json::json;

/// A command that writes a Gradescope result with 0 points.
const ZERO: &str = r#"echo '{"tests": [{"score": 0, "max_score": 5}]}' > /autograder/results/results.json"#;

/// Returns a GitHub Classroom bundle with one test, and a submission that passes if the test runs `sh hello.sh`.
fn classroom(setup: &str, run: &str) -> Fixture {
    let list = json!({"tests": [{"name": "greets", "setup": setup, "run": run, "output": "Hello", "points": 5}]});
    Fixture::new().bundle("autograding.json", &list.to_string()).submission("hello.sh", "echo Hello")
}

#[track_caller]
fn assert_fails(fixture: &Fixture, expected: &str) {
    let output = fixture.check(&[]);
    let reason = output.outcome["reason"].as_str().unwrap_or_default();
    assert!(reason.contains(expected), "{} {}", output.last_line, output.stderr);
}

#[test]
#[ignore = "needs bubblewrap"]
fn missing_tool_in_classroom_bundle_is_reported() {
    assert_fails(&classroom("", "no-such-tool hello.sh"), "no `no-such-tool`");
    assert_fails(&classroom("no-such-tool hello.sh 2>/dev/null", "sh hello.sh"), "no `no-such-tool`");
    assert_fails(&classroom("", "/usr/bin/no-such-tool hello.sh"), "no `/usr/bin/no-such-tool`");
}

#[test]
#[ignore = "needs bubblewrap"]
fn missing_tool_in_gradescope_bundle_is_reported() {
    for command in [
        "if grep -q Hello submission/hello.sh; then no-such-tool 2>/dev/null; fi",
        "grep -q Hello submission/hello.sh && lectern-check student no-such-tool 2>/dev/null",
        "tool=no-such-tool; $tool",
    ] {
        let fixture = Fixture::new().autograder(&format!("{command}\n{ZERO}")).submission("hello.sh", "echo Hello");
        assert_fails(&fixture, "no `no-such-tool`");
    }
}

/// A missing interpreter must be reported as a failure of the checker, not as an error of the runner. The runner pauses
/// itself after three errors of its own.
#[test]
#[ignore = "needs bubblewrap"]
fn missing_interpreter_is_reported() {
    assert_fails(&Fixture::new().bundle("run_autograder", "#!/usr/bin/no-such-tool\n"), "no `/usr/bin/no-such-tool`");
}

#[test]
#[ignore = "needs bubblewrap"]
fn missing_tool_in_autolab_bundle_is_reported() {
    let makefile = "all:\n\t-@no-such-tool hello.c\n\t@echo '{\"scores\": {\"Correctness\": 0}}'\n";
    assert_fails(&Fixture::new().bundle("autograde-Makefile", makefile).submission("hello.c", ""), "no `no-such-tool`");

    let driver = "[ -s answer ] && no-such-tool answer\necho '{scores: {Sum: 0}}'";
    assert_fails(&Fixture::new().lab("autograde-Makefile", driver).submission("answer", "42"), "no `no-such-tool`");
}

#[test]
#[ignore = "needs bubblewrap"]
fn failed_download_is_reported() {
    let fixture = classroom("git clone -q https://example.invalid/tests 2>/dev/null", "sh hello.sh");
    assert_fails(&fixture, "download failed: `git clone");
}

#[test]
#[ignore = "needs bubblewrap"]
fn missing_manifest_is_not_a_failed_download() {
    for (tool, arguments) in [("pip", "install -r requirements.txt"), ("pip", "install -e ."), ("npm", "ci")] {
        let setup = format!("command -v {tool} && {tool} {arguments} || true");
        assert_eq!(classroom(&setup, "echo Bye").check(&[]).score(), "0", "{setup}");
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn student_cannot_fake_a_checker_failure() {
    let script = "echo 'sh: 1: gcc: not found'; git clone https://example.invalid/x; no-such-tool";
    assert_eq!(classroom("", "sh hello.sh").submission("hello.sh", script).check(&[]).score(), "0");
    assert_eq!(classroom("", "./never-built").check(&[]).score(), "0");
    assert_eq!(classroom("", ". ./hello.sh >/dev/null; greet").check(&[]).score(), "0");
}

#[test]
#[ignore = "needs bubblewrap"]
fn missing_tool_is_ignored_if_not_needed() {
    let script = format!("[ -n \"$DEBUG\" ] && no-such-tool\ncommand -v other-tool && other-tool\n{ZERO}");
    assert_eq!(Fixture::new().autograder(&script).check(&[]).score(), "0");
    assert_eq!(classroom("no-such-tool hello.sh || true", "sh hello.sh").check(&[]).score(), "5");
}

#[test]
#[ignore = "needs bubblewrap"]
fn tool_added_to_path_during_run_is_found() {
    let install = "mkdir /tmp/bin; echo '#!/bin/sh' > /tmp/bin/late-tool; chmod +x /tmp/bin/late-tool";
    let script = format!("{install}\nPATH+=:/tmp/bin\nlate-tool && {ZERO}");
    assert_eq!(Fixture::new().autograder(&script).check(&[]).score(), "0");
}

#[test]
#[ignore = "needs bubblewrap"]
fn missing_path_or_module_is_ignored_if_unused() {
    let script = format!(
        "[ -n \"$DEBUG\" ] && /usr/bin/no-such-tool\nlint() {{ python3 -m check50; }}\nsh submission/hello.sh\n{ZERO}"
    );
    let forged = "echo 'sh: 1: /usr/bin/no-such-tool: not found'; echo 'No module named check50'";
    assert_eq!(Fixture::new().autograder(&script).submission("hello.sh", forged).check(&[]).score(), "0");
}

#[test]
#[ignore = "needs bubblewrap"]
fn missing_python_module_is_reported() {
    let script = format!("grep -q Hello submission/hello.sh && python3 -m check50 2>/dev/null\n{ZERO}");
    assert_fails(&Fixture::new().autograder(&script).submission("hello.sh", "echo Hello"), "no `check50`");
}

/// The download only starts if the submission has the right content, so the trial run on empty files can't detect it.
#[test]
#[ignore = "needs bubblewrap"]
fn failed_download_that_depends_on_submission_is_reported() {
    let fixture = classroom("grep -q Hello hello.sh && ./pip install six", "sh hello.sh");
    assert_fails(&fixture.bundle("pip", "#!/bin/sh\necho No matching distribution found; exit 1"), "download failed");
}

#[test]
#[ignore = "needs bubblewrap"]
fn failed_download_of_indirectly_listed_package_is_reported() {
    let pip = "#!/bin/sh\nif [ -s deps ]; then echo No matching distribution found; exit 1; fi";
    for (setup, requirements) in [
        ("./pip install -r requirements.txt", "-r deps"),
        ("LIST=deps; ./pip install -r \"$LIST\"", ""),
        ("./pip install $(cat deps)", ""),
    ] {
        let fixture = classroom(setup, "sh hello.sh").bundle("pip", pip).submission("deps", "six");
        assert_fails(&fixture.submission("requirements.txt", requirements), "download failed");
    }
}

/// Returns unit tests of `square.py` that begin with `imports`, and correct work.
fn square(imports: &str) -> Fixture {
    let test = format!("{imports}\ndef test_two(): assert square.of(2) == 4\n");
    Fixture::new().bundle("test_square.py", &test).submission("square.py", "def of(n): return n * n")
}

#[test]
#[ignore = "needs bubblewrap"]
fn unknown_python_package_withholds_the_score() {
    if !has_pytest() {
        return;
    }
    let with_starter = square("import square").bundle("square.py", "import no_such_package");
    for fixture in [
        square("from no_such_package.files import Case\nimport square").bundle("square.py", "def of(n): pass"),
        square("import square, no_such_package"),
        with_starter.submission("square.py", "import no_such_package\ndef of(n): return n * n"),
    ] {
        assert_fails(&fixture, "no `no_such_package`");
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn module_that_students_write_is_not_a_package() {
    if !has_pytest() {
        return;
    }
    let cube = "import cube\ndef test_cube(): assert cube.of(2) == 8";
    assert_eq!(square("import square").bundle("test_cube.py", cube).check(&[]).score(), "1");
    assert_eq!(square("import square, cube").bundle("test-files.txt", "!cube.py").check(&[]).score(), "0");

    for own_fault in ["import no_such_package", "raise ImportError(\"No module named 'json'\")"] {
        assert_eq!(square("import json, square").submission("square.py", own_fault).check(&[]).score(), "0");
    }
}
