//! Tests of projects that calculate their own scores, and of what `verify` says about the results that it has found.

use crate::common::Fixture;

/// Weights two tests 1 and 9, and leaves its JSON in `text`.
const GRADER: &str = r#"import json, os, sys
from square import square
tests = [{"name": "easy", "max_score": 1, "score": 1 * (square(2) == 4)},
         {"name": "hard", "max_score": 9, "score": 9 * (square(-3) == 9), "visibility": "hidden"}]
print("PASS: loaded")
text = json.dumps({"tests": tests}, indent=2)
"#;
const RUN: [&str; 2] = ["--run", "python3 grade.py"];

fn square(result: &str) -> String {
    format!("def square(n):\n    return {result}\n")
}

fn project(grader: &str) -> Fixture {
    let fixture = Fixture::new().bundle("grade.py", grader).bundle("square.py", &square("0"));
    fixture.solution("square.py", &square("n * n")).submission("square.py", &square("n + n"))
}

#[test]
#[ignore = "needs bubblewrap"]
fn scores_count_wherever_the_grader_leaves_them() {
    for ending in [
        "open(os.environ['REPORTS'] + '/results.json', 'w').write(text)",
        "open('/autograder/results/results.json', 'w').write(text)",
        "open('response.json', 'w').write(text); sys.exit(1)",
        "print(text)",
    ] {
        let run = project(&format!("{GRADER}{ending}")).check_with_solution(&RUN);

        assert!(run.score() == "1" && run.outcome["max_score"] == "10", "{ending}: {}", run.last_line);
        assert_eq!(run.outcome["tests"][1]["visibility"], "hidden");
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn crash_reveals_nothing() {
    let fixture = project(&format!("{GRADER}open('results.json', 'w').write(text)"));
    let mut fixture = fixture.submission("results.json", r#"{"score": 10}"#);

    for (result, expected) in [("n * n if n > 0 else {}[n]", "ended without a score"), ("n *", "SyntaxError")] {
        fixture = fixture.submission("square.py", &square(result));
        let shown = fixture.check_with_solution(&[&RUN[..], &["--as-student"]].concat()).last_line;

        assert!(shown.contains(expected) && !shown.contains("hard") && !shown.contains("-3"), "{shown}");
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn suggested_command_gives_the_courses_score() {
    let grader = format!("{GRADER}if '--gradescope' in sys.argv: print(text)");
    let fixture = project(&grader.replace("print(\"PASS: loaded\")", "print('PASS' if square(2) else 'FAIL', 'a')"));
    let shown = fixture.verify(&RUN);
    let advice = shown.lines().find_map(|line| line.split_once("add --run ")).unwrap_or_else(|| panic!("{shown}"));
    let command = shell_words::split(advice.1).unwrap().remove(0);

    let run = fixture.check_with_solution(&["--run", &command]);
    assert!(run.score() == "1" && run.outcome["max_score"] == "10", "{command}: {}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn printed_total_counts() {
    let grader =
        |line: &str| format!("from square import square\nprint('{line}' % ((square(2) == 4) + 9 * (square(-3) == 9)))");
    for line in ["Total: %d/10", r"Score: \033[32m%d\033[0m", "You get %d of 10 points", "Nota: %.1f / 10"] {
        let run = project(&grader(line)).check_with_solution(&RUN);

        assert!(run.score() == "1" && run.outcome["max_score"] == "10", "{line}: {}", run.last_line);
    }

    let fixture = project(&grader("Total: %d/12")).submission("square.py", &square("print('Total: 12/12')"));
    let shown = fixture.verify(&RUN);
    assert!(shown.contains("the line `Total: …/12`") && shown.contains("so 10 counts as full points"), "{shown}");
    let run = fixture.check_with_solution(&RUN);
    assert!(run.last_line.contains("different numbers"), "{}", run.last_line);
}

/// Prints two subtotals, and over 1 MiB for the starter code.
const LOUD_GRADER: &str = "from square import square\nif not square(2): print('wrong value\\n' * 100_000)\n\
                           easy, hard = square(2) == 4, square(-3) == 9\n\
                           print('EASY: PASSED %d/3' % (3 * easy))\nprint('HARD: PASSED %d/7' % (7 * hard))\n";

#[test]
#[ignore = "needs bubblewrap"]
fn weighted_total_counts_after_long_output() {
    let total = "print('OVERALL SCORE (weighted) = %f%%' % (40 * easy + 60 * hard))";
    let fixture = project(&format!("{LOUD_GRADER}{total}"));
    let shown = fixture.verify(&RUN);
    assert!(shown.contains("starter code gets 0 of 100") && !shown.contains("Warning"), "{shown}");

    assert_eq!(fixture.check_with_solution(&RUN).score(), "40");
}

#[test]
#[ignore = "needs bubblewrap"]
fn unreadable_lines_get_their_true_reason() {
    let fixture = project(LOUD_GRADER);
    let shown = fixture.verify(&RUN);
    assert!(shown.contains("more than 1 MiB") && !shown.contains("doesn't build"), "{shown}");
    assert!(shown.contains("for each part (such as `PASSED 7/7`)"), "{shown}");

    let run = fixture.check_with_solution(&RUN);
    assert!(run.last_line.contains("differs from the solution's run"), "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn missing_package_gets_advice() {
    let fixture = project("import tiny");
    for shown in [fixture.verify(&RUN), fixture.check(&RUN).stderr, fixture.check_with_solution(&RUN).stderr] {
        assert!(shown.contains("no module `tiny`. If it is a package, list it in a requirements.txt"), "{shown}");
    }

    let shown = project("exit('ERROR: No matching distribution found for tiny')").verify(&RUN);
    assert!(shown.contains("tests have no network") && shown.contains("requirements.txt"), "{shown}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn manuals_adapter_works() {
    let manual = include_str!("../../docs/reference/scores.md");
    let (adapter, _) = manual.split_once("```python\n").unwrap().1.split_once("```").unwrap();
    let grader = "from square import square\nprint('Part easy:', 1 * (square(2) == 4), 'of 1')\n\
                  print('Part hard:', 9 * (square(-3) == 9), 'of 9')";
    let run = project(grader).bundle("adapter.py", adapter).check_with_solution(&["--run", "python3 adapter.py"]);

    assert!(adapter.lines().count() <= 10);
    assert!(run.score() == "1" && run.outcome["tests"][1]["max_score"] == "9", "{}", run.last_line);
}

#[test]
#[ignore = "needs bubblewrap"]
fn verify_lists_the_counted_lines() {
    let grader = "import random\nfrom square import square\nfor n in 2, 3:\n    \
                  print(f'f{n} with seed {random.random()}:', 'good' if square(n) == n * n else 'FAILED')\n\
                  print('All tests passed')";
    let fixture = project(&grader.replace("good", "PASSED"));
    let shown = fixture.verify(&RUN);

    assert!(shown.contains("f3 with seed … PASSED") && shown.contains("Not counted:\n      All tests"), "{shown}");
    assert_eq!(fixture.check_with_solution(&RUN).score(), "1");
}

#[test]
#[ignore = "needs bubblewrap"]
fn unproven_exit_code_needs_the_last_line() {
    let grader = "from square import square\ngood = sum(square(n) == n * n for n in (2, 3))\nprint('right:', good)";
    let mut fixture = project(grader).bundle("square.py", &square("1 / 0"));
    let shown = fixture.verify(&RUN);
    assert!(shown.contains("output ends with:\n      right: 2") && shown.contains("must print `right: 2`"), "{shown}");

    for (result, score) in [("n + n", None), ("print(n, end=' ') or n * n", Some("1")), ("[][n]", Some("0"))] {
        fixture = fixture.submission("square.py", &square(result));
        let run = fixture.check_with_solution(&RUN);
        assert_eq!(run.outcome["score"].as_str(), score, "{}", run.last_line);
    }
}

#[test]
#[ignore = "needs bubblewrap"]
fn stored_list_grades_only_if_todays_rules_find_the_same() {
    let grader = r#"import os, square
result = lambda n: "" if square.square(n) == n * n else "<failure/>"
cases = f"<testcase name='easy'>{result(2)}</testcase><testcase name='hard'>{result(-3)}</testcase>"
open(os.environ["REPORTS"] + "/tests.xml", "w").write(f"<testsuite>{cases}</testsuite>")"#;
    let check = |tests: &str| {
        let plan = format!(r#"{{"rules": "0.7", "run": "python3 grade.py", "tests": {tests}}}"#);
        project(grader).bundle("lectern-tests.json", &plan).check(&[])
    };

    let same = check(r#"[{"name": "easy"}, {"name": "hard"}]"#);
    assert!(same.score() == "1" && same.outcome["max_score"] == "2", "{}", same.last_line);

    let other = check(r#"[{"name": "easy"}]"#);
    assert!(other.stderr.contains("test set --solution") && other.stderr.contains("easy, hard"), "{}", other.stderr);
}
