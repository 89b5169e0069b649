//! Tests for `lectern-runner verify`.

use std::fs;

use crate::common::Fixture;

/// An autograder script that runs the submitted file `work` and uses its output as the score out of 5.
const TESTS: &str = r#"score=$(sh submission/work) || exit 1
echo "{\"tests\": [{\"name\": \"hours\", \"score\": $score, \"max_score\": 5}]}" > results/results.json"#;

/// Runs `verify` with the given solution and starter scripts. Returns the messages of the unmet conditions.
fn problems(solution: &str, starter: &str) -> Vec<String> {
    let fixture = Fixture::new().autograder(TESTS).submission("work", solution);
    fs::create_dir(fixture.path("starter")).unwrap();
    fs::write(fixture.path("starter/work"), starter).unwrap();
    let run = fixture.run_json(&["verify", "--processes=20", "--starter", "starter", "bundle", "submission"]);
    let steps = run.outcome["steps"].as_array().unwrap_or_else(|| panic!("{}", run.stderr));
    let unmet = steps.iter().filter(|step| step["met"] == false);
    let problems: Vec<String> = unmet.map(|step| step["found"].as_str().unwrap().to_owned()).collect();
    assert_eq!((steps.len(), run.code), (3, i32::from(!problems.is_empty())));
    problems
}

#[test]
#[ignore = "needs bubblewrap"]
fn solution_must_get_full_points() {
    assert_eq!(problems("echo 5", "echo 0"), [""; 0]);
    assert_eq!(problems("echo 4", "echo 0"), ["the solution gets 4 of 5 points"]);
}

#[test]
#[ignore = "needs bubblewrap"]
fn starter_must_finish_without_full_points() {
    assert_eq!(problems("echo 5", "exit 1"), ["the starter code gets no result, because the tests don't work"]);
    assert_eq!(problems("echo 5", "for n in $(seq 40); do sleep 9 & done; wait"), ["the starter code reaches a limit"]);
    assert_eq!(problems("echo 5", "echo 5"), ["the starter code gets 5 of 5 points, so the tests ask for nothing"]);
}

#[test]
#[ignore = "needs bubblewrap"]
fn two_runs_must_agree() {
    let random =
        "echo $((5 + 0x$(head -c4 /proc/sys/kernel/random/uuid))).$((0x$(head -c3 /proc/sys/kernel/random/uuid)))";
    let found = problems(random, "echo 0");
    assert!(found.len() == 1 && found[0].starts_with("two runs disagree: `hours` got"), "{found:?}");
}

#[test]
#[ignore = "needs bubblewrap"]
fn expected_test_must_exist() {
    let fixture = Fixture::new().autograder(TESTS).submission("work", "echo 5");
    for (name, code) in [("hours", 0), ("huors", 1)] {
        let output = fixture.run(&["verify", "--expect-test", name, "bundle", "submission"]);
        assert_eq!(output.status.code(), Some(code), "{output:?}");
    }
}
