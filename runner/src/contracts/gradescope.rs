//! Runs Gradescope bundles. See <https://gradescope-autograders.readthedocs.io/en/latest/specs/> and
//! <https://gradescope-autograders.readthedocs.io/en/latest/submission_metadata/>.
//!
//! Results are parsed leniently: gradescope-utils writes `execution_time` as a string, and other tools write scores as
//! strings.

use std::path::Path;

use lectern_session::{Error, Result};
use serde_json::{Map, Value, json};

use super::formats::to_plain;
use super::{Parsed, reports, size};
use crate::check::{Step, Work, Workspace, describe_failure};
use crate::process::shell;
use crate::safe_folder::Folder;
use crate::{LimitReached, Outcome, Report, StateDir, Status, Test, Visibility, parse_points};

/// The program that runs the tests.
pub const PROGRAM: &str = "run_autograder";
/// The maximum size of `results.json`, in bytes. Also limits the size of `run_autograder`.
const MAX_RESULT_BYTES: u64 = 16 << 20;
/// The maximum length of the default text format's name, such as `md`. The name is copied into each test.
const MAX_FORMAT_BYTES: usize = 64;
/// Test fields that are copied to the report unchanged.
const EXTRA_FIELDS: [&str; 5] = ["number", "tags", "name_format", "output_format", "extra_data"];

/// Copies `run_autograder` from `/autograder/source` to `/autograder`. If it is a script, converts Windows line endings
/// so that a shell can run it.
pub fn install(autograder: &Path, state: &StateDir) -> Result<()> {
    let source = autograder.join("source");
    let read = Folder::open(&source).and_then(|source| source.read(PROGRAM, MAX_RESULT_BYTES));
    let mut content = read.map_err(|error| Error::io(source.join(PROGRAM), error))?.unwrap_or_default();
    if content.starts_with(b"#!") {
        content.retain(|byte| *byte != b'\r');
    }
    state.write(&autograder.join(PROGRAM), &content, true)
}

/// Writes `submission_metadata.json`.
pub fn prepare(workspace: &Workspace, work: &Work) -> Result<()> {
    let default_content = || placeholder_metadata().to_string().into_bytes();
    let content = work.metadata.map_or_else(default_content, <[u8]>::to_vec);
    workspace.state().write(&workspace.autograder().join("submission_metadata.json"), &content, false)
}

/// Returns metadata with all documented fields. The name and dates are placeholders, so that identical files get
/// identical results.
fn placeholder_metadata() -> Value {
    json!({
        "id": 1,
        "created_at": "2000-01-02T00:00:00.000000+00:00",
        "assignment": {
            "due_date": "2000-01-03T00:00:00.000000+00:00",
            "group_size": null,
            "group_submission": false,
            "id": 1,
            "course_id": 1,
            "late_due_date": null,
            "release_date": "2000-01-01T00:00:00.000000+00:00",
            "title": "Assignment",
            "total_points": "0.0",
        },
        "submission_method": "upload",
        "users": [{"email": "student@example.com", "id": 1, "name": "Student"}],
        "previous_submissions": [],
    })
}

/// Runs `run_autograder` and parses its result.
pub fn check(workspace: &Workspace) -> Result<Outcome> {
    let ended = workspace.run(Step {
        // Start the script through a shell. Otherwise, if the script's interpreter were missing, the sandbox would
        // appear to be broken.
        command: shell(format!("exec /autograder/{PROGRAM}")),
        directory: "/autograder",
        input: Vec::new(),
        merge_stderr: true,
        limits: None,
    })?;
    let (files, mut limit_reached) = (workspace.files()?, ended.limit_reached);
    let parsed = match files.read("results/results.json", MAX_RESULT_BYTES) {
        Ok(Some(bytes)) => parse(&bytes),
        Ok(None) => reports::find(&files, workspace.bundle.is_legacy),
        Err(error) => {
            // Checkers copy the student's output into the result, so treat an oversized result as the submission's
            // fault.
            if error.kind() == std::io::ErrorKind::FileTooLarge {
                limit_reached = limit_reached.or(Some(LimitReached::Files));
            }
            Err(format!("results.json can't be used: {error}"))
        }
    };
    Ok(match parsed {
        Ok(report) => Outcome::Checked(Report { log: ended.output.text(), limit_reached, ..report }),
        Err(reason) => {
            let failure = describe_failure(&ended).map(|failure| format!(" {failure}")).unwrap_or_default();
            Outcome::without_result(
                limit_reached,
                &ended.output,
                format!("The checker has no result: {reason}.{failure}"),
            )
        }
    })
}

/// Parses `results.json`, in either Gradescope's or check50's format.
pub fn parse(bytes: &[u8]) -> Parsed<Report> {
    let too_large = |why: String| format!("results.json is too large: {why}");
    size::check_json(bytes).map_err(too_large)?;
    // Students' output ends up in the file, and may not be UTF-8.
    let json = String::from_utf8_lossy(bytes);
    let result: Value = serde_json::from_str(json.trim_start_matches('\u{feff}'))
        .map_err(|error| format!("results.json is not JSON: {error}"))?;
    if let Some(report) = reports::check50(&result) {
        return report;
    }
    let Value::Object(result) = result else { return Err("results.json is not an object".into()) };
    let visibility = |fields: &Map<String, Value>, name: &str| match fields.get(name) {
        None | Some(Value::Null) => Ok(None),
        Some(value) => value
            .as_str()
            .and_then(Visibility::from_name)
            .map(Some)
            // Reject unknown values, so that a typo can't reveal a hidden test.
            .ok_or_else(|| {
                format!("`{name}` is {value}, but must be visible, after_due_date, after_published or hidden")
            }),
    };
    let default_visibility = visibility(&result, "visibility")?.unwrap_or_default();
    let is_format = |value: &&Value| value.as_str().is_some_and(|format| format.len() <= MAX_FORMAT_BYTES);
    let formats =
        ["name_format", "output_format"].map(|name| (name, result.get(&format!("test_{name}")).filter(is_format)));
    size::check_tests(result.get("tests").and_then(Value::as_array).map_or(0, Vec::len)).map_err(too_large)?;
    let mut tests = Vec::new();
    let listed: &[Value] = match result.get("tests") {
        None | Some(Value::Null) => &[],
        // Reject a `tests` value that isn't a list. If the value were ignored, students could see a score that includes
        // hidden tests.
        Some(listed) => listed.as_array().ok_or("`tests` is not a list")?,
    };
    for (at, test) in listed.iter().enumerate() {
        let Value::Object(fields) = test else { return Err(format!("test {} is not an object", at + 1)) };
        let mut test =
            read_test(fields, at).map_err(|field| format!("`{field}` of test {} is not a number", at + 1))?;
        test.visibility = visibility(fields, "visibility")?.unwrap_or(default_visibility);
        for (name, format) in formats {
            if let (None, Some(format)) = (test.extra_fields.get(name), format) {
                test.extra_fields.insert(name.into(), format.clone());
            }
        }
        for (text, field) in [(&mut test.name, "name_format"), (&mut test.output, "output_format")] {
            let Some(format) = test.extra_fields.get_mut(field) else { continue };
            if let Some(plain) = to_plain(text, format.as_str().unwrap_or_default()) {
                (*text, *format) = (plain, "text".into());
            }
        }
        tests.push(test);
    }
    let score = score(&result, "score").map_err(|field| format!("`{field}` is not a number"))?;
    if tests.is_empty() && score.is_none() {
        return Err("results.json has neither a score nor tests".into());
    }
    let report = Report::from_tests(tests);
    let output = text(result.get("output"));
    let format = result.get("output_format").and_then(Value::as_str).unwrap_or("simple_format");
    Ok(Report {
        score: score.unwrap_or(report.score),
        output: to_plain(&output, format).unwrap_or(output),
        visibility: default_visibility,
        log_visibility: visibility(&result, "stdout_visibility")?,
        leaderboard: result.get("leaderboard").and_then(Value::as_array).cloned().unwrap_or_default(),
        ..report
    })
}

fn read_test(fields: &Map<String, Value>, index: usize) -> std::result::Result<Test, &'static str> {
    let (score, max_score) = (score(fields, "score")?, score(fields, "max_score")?);
    let number = fields.get("number").map_or_else(|| (index + 1).to_string(), |number| text(Some(number)));
    let name = text(fields.get("name"));
    let has_full_score = score.unwrap_or_default() >= max_score.unwrap_or_default();
    let status = match fields.get("status").and_then(Value::as_str) {
        Some("passed") => Status::Passed,
        Some("failed") => Status::Failed,
        _ if has_full_score => Status::Passed,
        _ => Status::Failed,
    };
    let extra_fields = EXTRA_FIELDS.iter().filter_map(|name| Some(((*name).to_owned(), fields.get(*name)?.clone())));
    Ok(Test {
        name: if name.is_empty() { format!("Test {number}") } else { name },
        score: score.unwrap_or_default(),
        max_score: max_score.unwrap_or_default(),
        status,
        output: text(fields.get("output")),
        extra_fields: extra_fields.collect(),
        ..Test::default()
    })
}

/// Parses an optional score field. If the field is invalid, returns its name as the error.
fn score(fields: &Map<String, Value>, name: &'static str) -> std::result::Result<Option<i64>, &'static str> {
    match fields.get(name) {
        None | Some(Value::Null) => Ok(None),
        Some(value) => parse_points(value).map(Some).ok_or(name),
    }
}

/// Converts a JSON value to a string. Some checkers write numbers in text fields.
fn text(value: Option<&Value>) -> String {
    match value {
        None | Some(Value::Null) => String::new(),
        Some(Value::String(text)) => text.clone(),
        Some(other) => other.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A result that uses every field in Gradescope's documentation.
    const ALL_FIELDS: &str = r#"{"score": 44.0, "execution_time": "136", "output": "whole", "output_format": "simple_format",
        "test_output_format": "text", "test_name_format": "md", "visibility": "after_due_date",
        "stdout_visibility": "visible", "extra_data": {},
        "tests": [
            {"score": 2.0, "max_score": 2.0, "status": "passed", "name": "Your name here", "name_format": "text",
             "number": "1.1", "output": "long", "output_format": "html", "tags": ["tag1"], "visibility": "visible",
             "extra_data": {"a": 1}},
            {"score": "1.5", "max_score": 3}],
        "leaderboard": [{"name": "Accuracy", "value": 0.926}, {"name": "Time", "value": 15.1, "order": "asc"}]}"#;

    #[test]
    fn parses_all_documented_fields() {
        let report = parse(ALL_FIELDS.as_bytes()).unwrap();
        assert_eq!((report.score, report.max_score, &*report.output), (440_000, 50_000, "whole"));
        assert_eq!((report.log_visibility, report.leaderboard.len()), (Some(Visibility::Visible), 2));
        let [first, second] = &report.tests[..] else { panic!("{report:?}") };
        assert_eq!((&*first.name, first.score, first.visibility), ("Your name here", 20_000, Visibility::Visible));
        assert_eq!(
            Value::Object(first.extra_fields.clone()),
            json!({"number": "1.1", "tags": ["tag1"], "name_format": "text", "output_format": "text", "extra_data": {"a": 1}})
        );
        assert_eq!((&*second.name, second.score, second.status), ("Test 2", 15_000, Status::Failed));
        assert_eq!((second.visibility, &second.extra_fields["name_format"]), (Visibility::AfterDueDate, &json!("md")));
    }

    #[test]
    fn test_without_score_is_worth_no_points() {
        let report =
            parse(br#"{"tests": [{"name": "Style", "status": "failed"}, {"name": "Compiles", "status": "passed"}]}"#);
        let tests = report.unwrap().tests;
        assert_eq!((tests[0].status, tests[1].status, tests[1].max_score), (Status::Failed, Status::Passed, 0));
    }

    #[test]
    fn converts_formats_to_text() {
        let result = json!({"output": "<b>a</b>\nb", "test_output_format": "html",
            "tests": [{"output": "1 &lt; 2"}, {"output": "<b>", "output_format": "text"}]});
        let report = parse(format!("\u{feff}{result}").as_bytes()).unwrap();
        assert_eq!([&*report.output, &report.tests[0].output, &report.tests[1].output], ["a\nb", "1 < 2", "<b>"]);
    }

    #[test]
    fn rejects_malformed_results() {
        for (result, expected) in [
            ("{", "not JSON"),
            ("[]", "not an object"),
            (r#"{"score": 1, "tests": {"a": {"visibility": "hidden"}}}"#, "not a list"),
            (r#"{"tests": []}"#, "neither a score nor tests"),
            (r#"{"score": "many"}"#, "`score` is not a number"),
            (r#"{"tests": [{"score": 1}, {"score": {}}]}"#, "`score` of test 2"),
            (r#"{"score": 1, "visibility": "hiden"}"#, "must be visible"),
        ] {
            let error = parse(result.as_bytes()).unwrap_err();
            assert!(error.contains(expected), "{result}: {error}");
        }
    }

    #[test]
    fn long_default_format_is_not_copied() {
        let result = json!({"test_output_format": "x".repeat(100_000), "tests": [{}, {}]});
        assert!(parse(result.to_string().as_bytes()).unwrap().tests.iter().all(|test| test.extra_fields.is_empty()));
    }
}
