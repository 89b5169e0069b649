use lectern_frontend::bundle::expected_tests::ExpectedTests;
use proptest::prelude::*;
use proptest::sample::{select, subsequence};

use super::*;
use crate::outcome::results::Status;

fn recorded(solution: &str, starter: &str) -> Recording {
    record(Samples { solution, again: solution, starter, code: "" }).unwrap()
}

/// Returns the names of the passed tests, or `None` if the run gets no score.
fn passed(recording: &Recording, output: &str) -> Option<Vec<String>> {
    let reading = read(output, &ExpectedTests(recording.tests.clone()), &recording.ignored, true);
    let passed = reading.tests.into_iter().filter(|test| test.status == Status::Passed);
    reading.damage.is_none().then(|| passed.map(|test| test.name).collect())
}

#[test]
fn summaries_and_logs_are_no_tests() {
    for (output, expected) in [
        ("[TEST 1] PASSED\n[TEST 2] PASSED\nAll tests passed!", &["TEST 1", "TEST 2"][..]),
        ("Test 1/2: PASSED\nTest 2/2: PASSED\n2/2 passed\nResult: PASSED", &["Test 1/2", "Test 2/2"]),
        ("[1/2] a passed\n[2/2] b passed\nAll stack tests passed", &["[1/2] a", "[2/2] b"]),
        ("1: PASS\n2: PASS\nPassed: 2, Failed: 0", &["1", "2"]),
        ("PASS: total\nPASS: ok button\nconfig loaded OK\nPASS", &["total", "ok button"]),
        ("a ... ok 🎉\nb ... ok (2 ms)\nRan 2 tests in 0.1s\nOK", &["a", "b"]),
        ("✅ a passed\n✅ b passed\nCongratulations, you passed!", &["a", "b"]),
        ("Test 1 passed: push\nTest 2 passed: pop", &["Test 1", "Test 2"]),
        ("f(1), correct\nf(2), correct\nCorrect: 5\n2 of 2 correct", &["f(1)", "f(2)"]),
        ("Test passed\nTest passed\nAll tests passed", &["Test 1", "Test 2"]),
        ("cc a.c\nAll tests passed.\nok", &[]),
        ("4 passed, 0 failed", &[]),
    ] {
        let names: Vec<String> = recorded(output, "").tests.into_iter().map(|test| test.name).collect();
        assert_eq!(names, expected, "{output}");
    }
}

#[test]
fn starter_shows_which_lines_are_tests() {
    let recording = recorded("Compiling... OK\na: PASS\nb: PASS", "Compiling... OK\na: PASS\nb: FAIL, got 0");
    let failing: Vec<&str> = recording.tests.iter().map(|test| test.fails.as_str()).collect();

    assert_eq!(failing, ["a: FAIL", "b: FAIL"]);
    assert_eq!(recording.ignored, ["Compiling... OK"]);
}

#[test]
fn failure_of_the_solution_is_found() {
    let recording = recorded("a: PASSED\nconnection failed\nb: FAILED\nFailed: 1", "");

    assert_eq!(recording.failed, [("b".to_owned(), "b: FAILED".to_owned())]);
}

#[test]
fn changed_pass_is_refused() {
    let solution = "a: 3/3 passed\nb: 2/2 passed";
    let error = record(Samples { solution, starter: "a: 0/3 passed", ..Samples::default() }).unwrap_err();

    assert!(error.to_string().contains("`a: 0/3 passed` for the starter"), "{error}");
}

#[test]
fn partial_credit_is_no_full_pass() {
    let solution = "part a: PASS (100%)\npart b: PASS (100%)";
    let recording = recorded(solution, "part a: FAIL (0%)\npart b: FAIL (0%)");

    assert_eq!(passed(&recording, solution).unwrap(), ["part a", "part b"]);
    assert_eq!(passed(&recording, "part a: PASS (100%)\npart b: PASS (50%)"), None);
}

#[test]
fn what_varies_is_masked() {
    let solution = "PASS: a with seed 17 in 0.2s\nPASS: b (3 ms)";
    let again = "PASS: b\nPASS: a with seed 4 in 1.25s";
    let recording = record(Samples { solution, again, ..Samples::default() }).unwrap();

    assert_eq!(recording.tests[0].passes, "PASS: a with seed … in #");
    assert_eq!(passed(&recording, "PASS: a with seed 99 in 12 ms\nPASS: b (1.5s)").unwrap().len(), 2);
    assert_eq!(passed(&recording, "NOT PASS: a with seed 99 in 0.1s\nPASS: b").unwrap(), ["b"]);
}

#[test]
fn unclear_run_gets_no_score() {
    let recording = recorded("push... ok\npop... ok\n2 passed, 0 failed", "push... FAILED\npop... FAILED");
    for (output, expected) in [
        ("push... lookup failed\nok\npop... x=1ok\n2 passed, 0 failed", Some(2)),
        ("push... got a book\nFAILED\npop... ok\n1 passed, 1 failed", Some(1)),
        ("push... not ok\npop... ", Some(0)),
        ("push... ok\nFAILED\npop... ok", None),
        ("push... FAILED\nok\npop... ok", None),
        ("push... ok\npop... ok\npop... FAILED", None),
        ("push... ok\npop... expected ok", None),
        ("push... ok\npop (3 items)... ok", None),
        ("push... pop... called\nok\npop... ok\n2 passed, 1 failed", None),
    ] {
        assert_eq!(passed(&recording, output).map(|names| names.len()), expected, "{output}");
    }
}

#[test]
fn torn_verdict_may_have_a_duration() {
    let solution = "push   [ OK    ] [ 0.0001 / 0.0002 CPU ]\npop   [ OK    ] [ 0.0003 / 0.0002 CPU ]";
    let recording = recorded(solution, "push   [ ERROR ]\npop   [ ERROR ]");

    for output in [
        "push   size 3\n[ OK    ] [ 0.0001 / 0.0002 CPU ]\npop   size 2\n[ ERROR ]",
        "push   size 3[ OK    ] [ 0.0001 / 0.0002 CPU ]\npop   size 2[ ERROR ]",
    ] {
        assert_eq!(passed(&recording, output).unwrap(), ["push"], "{output}");
    }
}

#[test]
fn success_needs_the_last_line() {
    let last = last_line("seed 1\n4 passed, 0 failed in 0.1s\n=====\n", "seed 2\n4 passed, 0 failed in 0.3s");

    assert!(has_line("x=1 4 passed, 0 failed in 2.0s\nbye", &last));
    assert!(!has_line("1 passed, 3 failed in 0.1s\n14 passed, 0 failed in 0.1s", &last));
    assert!(!has_line("NOT OK", "OK"));
}

/// How tests print a result. The submission's code runs at `~`.
const LAYOUTS: [&str; 6] =
    ["~VERDICT: NAME", "~[VERDICT] NAME", "~NAME: VERDICT", "NAME... ~VERDICT", "NAME: ~VERDICT", "~NAME -> VERDICT!"];
/// The words for passing and failing. Only the starter's run can explain the last two.
const WORDINGS: [[&str; 2]; 11] = [
    ["PASS", "FAIL"],
    ["PASSED", "NOT PASSED"],
    ["Passed", "Not Passed"],
    ["passed", "failed"],
    ["OK", "NOK"],
    ["OK", "Not OK"],
    ["✓", "✗"],
    ["✅", "❌"],
    ["SUCCESS", "FAILURE"],
    ["OK", "NICHT OK"],
    ["bestanden", "nicht bestanden"],
];
const NAMES: [&str; 14] = [
    "push",
    "push two",
    "double push",
    "Test 1",
    "Test 11",
    "Test 3.1",
    "Test 4/4",
    "2 * 3",
    "all small cases",
    "add(2, 3)",
    "a[0]",
    "handles error",
    "fails on empty input",
    "größe",
];

proptest! {
    #[test]
    fn names_wording_and_noise_change_no_result(
        layout in select(LAYOUTS.to_vec()),
        wording in 0..WORDINGS.len(),
        names in subsequence(NAMES.to_vec(), 4).prop_shuffle(),
        runs in prop::array::uniform4((any::<bool>(), r"((x=3|here|é = \[1, 2\]|lookup failed|z{600})[ \n]){0,2}")),
        starter_builds in any::<bool>(),
        summary in select(vec!["", "COUNT of 4 tests passed", "Passed: COUNT/4"]),
    ) {
        let [pass, fail] = WORDINGS[wording];
        let print = |results: [(bool, &str); 4]| {
            let line = |(name, (is_passed, noise)): (&&str, (bool, &str))| {
                layout.replace("VERDICT", if is_passed { pass } else { fail }).replace("NAME", name).replace('~', noise)
            };
            let count = results.iter().filter(|result| result.0).count();
            let lines: Vec<String> = names.iter().zip(results).map(line).collect();
            format!("{}\n{}", lines.join("\n"), summary.replace("COUNT", &count.to_string()))
        };

        let solution = print([(true, ""); 4]);
        let is_unusual = wording >= WORDINGS.len() - 2;
        let unsolved = [(true, ""), (false, ""), (false, ""), (false, "")];
        let starter = if starter_builds || is_unusual { print(unsolved) } else { String::new() };
        let code = format!("echo '{pass}'; echo '{fail}'");
        let recording = record(Samples { solution: &solution, again: &solution, starter: &starter, code: &code }).unwrap();
        prop_assert_eq!(recording.tests.iter().map(|test| test.name.as_str()).collect::<Vec<_>>(), names.clone());
        prop_assert!(recording.failed.is_empty());

        let output = print(runs.each_ref().map(|(is_passed, noise)| (*is_passed, noise.as_str())));
        let wanted = names.iter().zip(&runs).filter(|(_, run)| run.0).map(|(name, _)| (*name).to_owned());
        prop_assert_eq!(passed(&recording, &output), Some(wanted.collect()), "{}", output);
    }

    #[test]
    fn any_output_can_be_recorded_and_read(
        [solution, again, starter, output] in prop::array::uniform4("(PASS|ok|not |FAIL|Test |é|✓|…|[a1:./ \n\\[\\]-]){0,20}"),
    ) {
        if let Ok(recording) = record(Samples { solution: &solution, again: &again, starter: &starter, code: &starter }) {
            prop_assert!(passed(&recording, &output).unwrap_or_default().len() <= recording.tests.len());
        }
    }
}
