use lectern_grading::points::POINT;
use serde_json::{Value, json};

use super::*;

fn find(results: &Value) -> Found {
    search::at(&Scores { place: "a".into(), ..Scores::default() }, &[("a".to_owned(), results.to_string())], "")
        .unwrap()
}

fn recorded(solution: &Value) -> Report {
    let ended = Ended { output: String::new(), failure: None, limit_reached: None, is_cut: false, scores: None };
    match record(find(solution), &ended) {
        Outcome::Checked(report) => report,
        other => panic!("{other:?}"),
    }
}

fn grade(solution: &Value, submission: &Value) -> Result<Report, Vec<String>> {
    let solution = recorded(solution);
    let found = find(submission);
    align(found.report.unwrap(), found.has_total, solution.results.scores().unwrap(), &list(&solution.tests))
}

fn test(name: &str, score: i64, max_score: i64) -> Value {
    json!({"name": name, "score": score, "max_score": max_score})
}

#[test]
fn total_is_what_correct_work_gets() {
    for (solution, total) in [
        (json!({"tests": [test("a", 2, 2), test("bonus", 1, 0)]}), 2),
        (json!({"score": 3, "tests": [test("a", 2, 2), test("bonus", 1, 0)]}), 2),
        (json!({"score": 100, "tests": [test("a", 2, 2)]}), 100),
        (json!({"tests": [{"score": 2}, {"score": "3"}]}), 5),
        (json!({"score": 7}), 7),
        (json!({"score": 2, "max_score": 2, "tests": [test("a", 2, 2), test("optional", 0, 1)]}), 2),
    ] {
        let report = recorded(&solution);
        assert_eq!((report.max_score, report.origin), (total * POINT, Origin::Explicit), "{solution}");
    }

    for solution in [json!({"tests": [test("a", 1, 2)]}), json!({"score": 1, "max_score": 2})] {
        assert_eq!(recorded(&solution).origin, Origin::NoTests, "{solution}");
    }
}

#[test]
fn tests_are_those_of_the_solution() {
    let solution = json!({"tests": [test("a", 1, 1), test("a", 2, 2), test("b (4/4)", 4, 4)]});
    for (tests, scores, total) in [
        (json!([test("a", 0, 1), test("a", 2, 2), test("b (1/4)", 1, 4)]), &[0, 2, 1][..], 3),
        (json!([test("a", 1, 1)]), &[1, 0, 0], 1),
        (json!([test("b (4/4)", 4, 4), test("style", -1, 0)]), &[0, 0, 4, -1], 3),
    ] {
        let report = grade(&solution, &json!({"tests": tests})).unwrap();
        let found: Vec<i64> = report.tests.iter().map(|test| test.score / POINT).collect();

        assert_eq!((&found[..], report.score, report.max_score), (scores, total * POINT, 7 * POINT), "{tests}");
        assert_eq!(report.tests[2].name, "b (4/4)");
    }

    assert_eq!(grade(&solution, &json!({"tests": [test("mine", 9, 9)]})).unwrap_err(), ["mine"]);
    assert_eq!(grade(&solution, &json!({"score": 5, "tests": [test("all", 5, 7)]})).unwrap().score, 5 * POINT);
}

#[test]
fn crash_shows_no_hidden_test() {
    let hidden = json!({"name": "large", "score": 9, "max_score": 9, "visibility": "after_published"});
    let solution = json!({"tests": [test("small", 1, 1), hidden]});
    let crash = json!({"tests": [test("large", 0, 0), test("error in large(111)", 0, 0), test("small", 0, 1)]});
    let report = grade(&solution, &crash).unwrap();

    let shown: Vec<_> = report.tests.iter().map(|test| (test.visibility.name(), test.status.name())).collect();
    assert_eq!(shown[..2], [("visible", "failed"), ("after_published", "failed")]);
    assert_eq!(shown[2].0, "after_published");
}
