//! Runs the manual's example of a notebook with Otter. It downloads Otter from the machine's package index.

use serde_json::json;

use crate::common::{Fixture, system_can};

const MANUAL: &str = include_str!("../../docs/reference/projects.md");
const SETUP: &str = "python3 -m pip install otter-grader==7.0.0 ipykernel";
const RUN: &str = r#"otter run lab.ipynb --autograder autograder.zip --output-dir "$REPORTS""#;

fn notebook(code: &str) -> String {
    let cell =
        json!({"cell_type": "code", "id": "a", "metadata": {}, "source": code, "outputs": [], "execution_count": null});
    json!({"cells": [cell], "metadata": {}, "nbformat": 4, "nbformat_minor": 5}).to_string()
}

/// Returns a test in the OK format. See <https://otter-grader.readthedocs.io/en/latest/test_files/python.html>.
fn question(name: &str, points: u32, example: &str) -> String {
    let suite = json!({"cases": [{"code": example}], "type": "doctest"});
    format!("OK_FORMAT = True\ntest = {}", json!({"name": name, "points": points, "suites": [suite]}))
}

#[test]
#[ignore = "needs bubblewrap and a package index"]
fn otter_scores_a_notebook() {
    assert!(MANUAL.contains(SETUP) && MANUAL.contains(RUN));
    if !system_can("python3 -m pip index versions otter-grader") {
        return;
    }

    let fixture = Fixture::new()
        .bundle("setup.sh", SETUP)
        .bundle("lab.ipynb", &notebook("square = half = ..."))
        .bundle("otter_config.json", r#"{"show_hidden": true}"#)
        .bundle("tests/q1.py", &question("q1", 3, ">>> square(3)\n9"))
        .bundle("tests/q2.py", &question("q2", 1, ">>> half(4)\n2"))
        .solution("lab.ipynb", &notebook("square = lambda n: n * n\nhalf = lambda n: n // 2"))
        .submission("lab.ipynb", &notebook("square = lambda n: n * n\nhalf = lambda n: n"));
    let pack = "python3 -m zipfile -c autograder.zip otter_config.json tests && rm -r otter_config.json tests";
    fixture.shell("bundle", pack);

    let run = fixture.check_with_solution(&["--run", RUN, "--allow-setup"]);
    assert_eq!((run.score(), &run.outcome["max_score"]), ("3", &json!("4")));
}
