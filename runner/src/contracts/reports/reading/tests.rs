use lectern_frontend::bundle::expected_tests::ExpectedTest;
use lectern_frontend::bundle::plan::TestPlan;
use lectern_frontend::bundle::route::Route;
use lectern_frontend::bundle::test_files::TestFiles;
use proptest::prelude::*;

use super::*;

fn read(output: &str, expected: &[&str]) -> Reading {
    let list = expected.iter().map(|name| ExpectedTest { name: (*name).into(), ..ExpectedTest::default() });
    let list = ExpectedTests(list.collect());
    let run = Run { command: "make test", files: &[], output, failure: None };
    let reading = Reading::of(&run, (!expected.is_empty()).then_some(&list));
    if expected.is_empty() && reading.is_hand_written() { Reading::of_hand_written(&run) } else { reading }
}

/// Writes a passed test as `a+`, a failed one as `a-message`, and an unfinished one as `a?`.
fn summary(reading: &Reading) -> Vec<String> {
    let finished = reading.tests.iter().map(|test| {
        let sign = if test.status == Status::Passed { '+' } else { '-' };
        format!("{}{sign}{}", test.name, test.output.trim())
    });
    finished.chain(reading.unfinished.iter().map(|test| format!("{}?", test.name))).collect()
}

const GOOGLE_TEST: &str = "[ RUN      ] A.one\nnoise[       OK ] A.one (0 ms)\n[ RUN      ] A.two\na.cc:3: Failure\n\
                           [  FAILED  ] A.two (1 ms)\n[ RUN      ] A.off\n[  SKIPPED ] A.off (0 ms)\n[ RUN      ] A.end";

#[test]
fn reads_each_tools_lines() {
    let cargo = "     Running tests/a.rs (target/a-1)\ntest one ... ok\ntest two - should panic ... FAILED\n\
                 test off ... ignored, slow\n\nfailures:\n\n---- two stdout ----\nno panic\n\nfailures:\n    two\n\
                 \x20    Running unittests src/lib.rs (target/b-1)\ntest deep ... ";
    let go = "=== RUN   TestA\n=== RUN   TestA/x\n=== RUN   TestA/y\n    a_test.go:9: got 1\n--- FAIL: TestA (0.00s)\n\
              \x20   --- PASS: TestA/x (0.00s)\n    --- FAIL: TestA/y (0.00s)\n=== RUN   TestB\n--- FAIL: TestB (0.00s)\n\
              panic: todo\nFAIL\thw\t0.1s";
    let ctest = "1: Test command: /a\n1: wrong sum\n1/3 Test #1: adds two ....***Failed    0.01 sec\n\
                 2/3 Test #2: b ...........   Passed    0.00 sec\n3: [ RUN      ] A.end\n\
                 3/3 Test #3: all .........***Exception: SegFault  0.10 sec";

    for (output, expected) in [
        (GOOGLE_TEST, &["A.one+", "A.two-a.cc:3: Failure", "A.end?"][..]),
        (cargo, &["one+", "two-no panic", "deep?"]),
        (go, &["TestA/x+", "TestA/y-a_test.go:9: got 1", "TestB-panic: todo"]),
        (ctest, &["adds two-wrong sum", "b+", "A.end-The program crashed (SegFault)."]),
        ("t.c:3:one:PASS\nt.c:9:two:FAIL: Expected 1\nt.c:9:off:IGNORE\nFAIL", &["one+", "two-t.c:9: Expected 1"]),
        ("cc a.c\nok 1 - a\nok 2 - off # SKIP\nnot ok 3 - b\n1..3", &["a+", "b-"]),
        ("<testsuite><testcase name='a'/><testcase name='b'><skipped/></testcase></testsuite>", &["a+"]),
        (
            "[ OK ] push\npop ... ok\nTest 3 passed!\n✓ peek (2 ms)\n4 of 4 tests passed",
            &["push+", "pop+", "Test 3+", "peek+"],
        ),
        ("cc a.c\nAll tests passed.\nok", &["make test+cc a.c\nAll tests passed.\nok"]),
        (
            "config loaded OK\nERROR: no cache\nconnection failed",
            &["make test+config loaded OK\nERROR: no cache\nconnection failed"],
        ),
        ("test_add failed", &["make test-test_add failed"]),
        ("test a ... look\nFAILED\ntest b ... hi\nthereok\n\nfailures:\n---- a stdout ----\nok", &["a-ok", "b+"]),
        ("FAILED", &["make test-FAILED"]),
    ] {
        assert_eq!(summary(&read(output, &[])), expected);
    }
}

#[test]
fn printed_verdict_is_no_result_of_a_tool() {
    assert!(read("PASS: push\npush ... ok\nit crashed", &["push"]).is_empty());
}

#[test]
fn go_subtests_fail_with_their_parent() {
    let output = "=== RUN   TestA\n=== RUN   TestA/x\n=== NAME  TestA\n    a_test.go:9: leak\n--- FAIL: TestA (0.00s)\n\
                  \x20   --- PASS: TestA/x (0.00s)";

    assert_eq!(summary(&read(output, &["TestA/x"])), ["TestA/x-a_test.go:9: leak"]);
    assert!(summary(&read(output, &["TestA"]))[0].starts_with("TestA-"));
}

#[test]
fn jest_names_tests_after_their_groups() {
    let json = r#"{"testResults": [{"name": "b.test.js", "status": "failed", "message": "no module", "assertionResults": []},
        {"name": "a.test.js", "status": "failed", "assertionResults": [
            {"ancestorTitles": ["", "sum"], "title": "adds", "status": "failed", "failureMessages": ["got 1"]},
            {"ancestorTitles": [], "title": "off", "status": "pending", "failureMessages": null}]}]}"#;
    let files = [("tests.json".to_owned(), json.to_owned())];
    let reading = Reading::of(&Run { command: "", files: &files, output: "PASS a.test.js", failure: None }, None);

    assert_eq!(summary(&reading), ["sum::adds-got 1", "b.test.js-no module"]);
    assert!(reading.lacks_file && reading.tests[0].suite == "a.test.js");
}

#[test]
fn broken_report_is_not_guessed() {
    let reading = read("<testsuite><testcase name='push'/></b><testcase name='pop'/>", &["push", "pop"]);

    assert_eq!((passed_names(&reading).len(), reading.damage), (1, Some(Damage::Garbled)));
}

/// The summary repeats each failure, in a line that looks like a hand-written test's.
#[test]
fn google_test_keeps_message_and_parameters() {
    let output = "[ RUN      ] A.b/0\na.cc:3: Failure\n[  FAILED  ] A.b/0, where GetParam() = 3 (1 ms)\n\
                  [----------]\n[  FAILED  ] A.b/0, where GetParam() = 3";

    assert_eq!(summary(&read(output, &["A.b/0"])), ["A.b/0-a.cc:3: Failure\nGetParam() = 3"]);
}

fn passed_names(reading: &Reading) -> BTreeSet<&str> {
    reading.tests.iter().filter(|test| test.status == Status::Passed).map(|test| test.name.as_str()).collect()
}

/// How tools print a test, with their words for passing and failing. The submission's code runs at `~`.
const STYLES: [[&str; 3]; 5] = [
    ["~VERDICT 1 - NAME", "ok", "not ok"],
    ["~t.c:3:NAME:VERDICT", "PASS", "FAIL"],
    ["test NAME ... ~VERDICT", "ok", "FAILED"],
    ["=== RUN   NAME\n~--- VERDICT: NAME (0.00s)", "PASS", "FAIL"],
    ["[ RUN      ] NAME\n~[ VERDICT ] NAME (0 ms)", "      OK", " FAILED "],
];

proptest! {
    #[test]
    fn debugging_output_changes_no_result(
        [style, passed, failed] in prop::sample::select(STYLES.to_vec()),
        runs in prop::array::uniform3((any::<bool>(), r"((x=3|here|42|é: \[1, 2\]|got a book|z{600})[ \n]?){0,3}")),
    ) {
        let names = ["push", "pop", "push_two"];
        let mut lines = Vec::new();
        let mut wanted = BTreeSet::new();
        for (name, (is_passed, noise)) in names.into_iter().zip(&runs) {
            let verdict = if *is_passed { passed } else { failed };
            lines.push(style.replace("NAME", name).replace("VERDICT", verdict).replace('~', noise));
            wanted.extend(is_passed.then_some(name));
        }

        let reading = read(&lines.join("\n"), &names);
        prop_assert_eq!(passed_names(&reading), wanted);
    }

    #[test]
    fn any_output_can_be_read(lines in prop::collection::vec(
        r"(=== RUN   |--- (PASS|FAIL): |test |\[ RUN      \] |1: |1/1 Test #1: |(not )?ok 1 |FAIL: |<testsuite>)?[aé/ :.]{0,6}( \(0.0s\)| \.\.\. ok|   Passed 0.1 sec)?",
        0..12,
    )) {
        for expected in [&[][..], &["a", "a/é"]] {
            let reading = read(&lines.join("\n"), expected);
            prop_assert!(reading.tests.iter().all(|test| (test.score == POINT) == (test.status == Status::Passed)));
        }
    }

    /// The bundle's crate has no property tests of its own.
    #[test]
    fn any_command_gets_a_script(command in r#"((npm|test|run|--|go|cargo|make|jest|-t|A=é|&&|['"\\|]) ?){1,8}"#) {
        let mut files = TestFiles::default();
        files.add("package.json", &serde_json::json!({"scripts": {"test": command}}).to_string());
        let plan = TestPlan { run: Some(command), ..TestPlan::default() };

        let route = Route::find(&files, &plan, false).unwrap().unwrap();
        prop_assert!(!route.project().unwrap().scripts.test.is_empty());
    }

    /// This lives here because the bundle's crate has no property tests.
    #[test]
    fn any_code_keeps_its_lines(code in r#"(#\[test\]|#\[cfg\(test\)\]|#!\[a\]|//!?|/\*|\*/|r#*"|[{}()\[\];'"\\#é\n ]){0,24}"#) {
        let restored = lectern_frontend::bundle::project::inline_tests::restore(&code, "");
        prop_assert_eq!(restored.matches('\n').count(), code.matches('\n').count());
    }
}
