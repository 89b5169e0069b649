//! Reads the points that GitHub Classroom's tests declare. The runner reads workflows with the same functions.

use serde_json::Value;

/// The name suffix of GitHub Classroom's reporter action, which adds up the scores of the test steps.
pub const REPORTER: &str = "/autograding-grading-reporter";

/// Returns a step's `uses:` value in lower case and without its version, such as `actions/checkout`.
pub fn action_name(step: &Value) -> String {
    step["uses"].as_str().unwrap_or_default().split('@').next().unwrap_or_default().to_ascii_lowercase()
}

/// Returns true if the step runs tests.
pub fn is_test(step: &Value) -> bool {
    let action = action_name(step);
    action == "education/autograding"
        || ["io", "command", "python"].iter().any(|kind| action.contains(&format!("/autograding-{kind}-grader")))
}

/// Returns the step's id in lower case.
pub fn step_id(step: &Value) -> String {
    step["id"].as_str().unwrap_or_default().to_ascii_lowercase()
}

/// Returns the ids of the steps whose scores GitHub Classroom's reporter action adds up. The list is empty if the job
/// has no reporter step, or a misconfigured one.
pub fn reported_ids(steps: &[Value]) -> Vec<String> {
    let mut ids = Vec::new();
    for reporter in steps.iter().filter(|step| action_name(step).ends_with(REPORTER)) {
        for runner in reporter["with"]["runners"].as_str().unwrap_or_default().split(',') {
            let result = reporter["env"][format!("{}_RESULTS", runner.trim().to_uppercase())].as_str();
            let id = result.and_then(|result| result.split_once("steps.")?.1.split_once('.'));
            let Some((id, _)) = id else { return Vec::new() };
            ids.push(id.to_ascii_lowercase());
        }
    }
    ids
}

/// Parses YAML 1.2, in which `yes`, `no` and `on` are text.
pub fn parse_yaml(text: &str) -> Result<Value, String> {
    let options = serde_saphyr::options! { strict_booleans: true };
    serde_saphyr::from_str_with_options(text, options).map_err(|error| error.to_string())
}

/// Parses a JSON number or string as points, rounded to ten-thousandths of a point.
pub fn parse_points(value: &Value) -> Option<i64> {
    let number = match value {
        Value::Number(number) => number.as_f64()?,
        Value::String(text) => text.trim().parse().ok()?,
        _ => return None,
    };
    lectern_grading::points::parse(&format!("{number:.4}")).ok()
}

/// Returns the score for passing every test of a workflow, or of the `list` in `autograding.json` if the workflow has
/// no tests. Returns `None` if they declare no points, or can't be read.
pub fn declared_total(workflow: Option<&str>, list: Option<&str>) -> Option<i64> {
    let list: Value = list.and_then(|text| serde_json::from_str(text).ok()).unwrap_or_default();
    let of_list = list["tests"].as_array().into_iter().flatten().filter_map(|test| parse_points(&test["points"]));
    let of_list = of_list.fold(0, i64::saturating_add);
    let workflow = workflow.map(parse_yaml).transpose().ok()?.unwrap_or_default();
    let mut points = Vec::new();
    for steps in workflow["jobs"].as_object().into_iter().flatten().filter_map(|(_, job)| job["steps"].as_array()) {
        let reported = reported_ids(steps);
        for step in steps.iter().filter(|step| is_test(step)) {
            let is_reported = reported.is_empty() || reported.contains(&step_id(step));
            let own = parse_points(&step["with"]["max-score"]).filter(|_| is_reported).unwrap_or_default();
            points.push(if action_name(step) == "education/autograding" { of_list } else { own });
        }
    }
    Some(points.into_iter().reduce(i64::saturating_add).unwrap_or(of_list)).filter(|total| *total > 0)
}
