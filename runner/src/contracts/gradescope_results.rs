//! Parses Gradescope's `results.json`. See <https://gradescope-autograders.readthedocs.io/en/latest/specs/>.
//!
//! Results are parsed leniently: gradescope-utils writes `execution_time` as a string, and other tools write scores as
//! strings.

use std::borrow::Cow;
use std::sync::LazyLock;

use fancy_regex::{Captures, Regex};
use serde_json::{Map, Value};

use super::{reports, size};
use crate::outcome::formats::{to_plain, to_text};
use crate::outcome::results::{Report, Status, Test, Visibility, parse_points};

/// The maximum length of the default text format's name, such as `md`. The name is copied into each test.
const MAX_FORMAT_BYTES: usize = 64;
/// Test fields that are copied to the report unchanged.
const EXTRA_FIELDS: [&str; 5] = ["number", "tags", "name_format", "output_format", "extra_data"];

type Fields = Map<String, Value>;

/// Why `results.json` can't be used. Tests are numbered from 1.
#[derive(Debug, thiserror::Error)]
pub enum ResultsError {
    /// The file exceeds the described limit.
    #[error("results.json is too large: {0}")]
    TooLarge(String),
    /// The file has a syntax error.
    #[error("results.json is not JSON: {0}")]
    NotJson(#[from] serde_json::Error),
    /// The file is check50's, and has the described problem.
    #[error("{0}")]
    Check50(String),
    /// The top level has the wrong type.
    #[error("results.json is not an object")]
    NotObject,
    /// Ignoring such a value could show students a score that includes hidden tests.
    #[error("`tests` is not a list")]
    TestsNotList,
    /// The test with this number has the wrong type.
    #[error("test {0} is not an object")]
    TestNotObject(usize),
    /// A score has the wrong type.
    #[error("`{field}`{} is not a number", test.map_or_default(|number| format!(" of test {number}")))]
    NotNumber {
        /// The field's name.
        field: &'static str,
        /// The test's number, or `None` for the total.
        test: Option<usize>,
    },
    /// Ignoring a mistyped visibility could reveal a hidden test.
    #[error("`{field}` is {value}, but must be visible, after_due_date, after_published or hidden")]
    UnknownVisibility {
        /// The field's name.
        field: &'static str,
        /// Its value, as JSON.
        value: String,
    },
    /// There is nothing to grade.
    #[error("results.json has neither a score nor tests")]
    Empty,
}

/// Parses `results.json`, in either Gradescope's or check50's format.
pub fn parse(bytes: &[u8]) -> Result<Report, ResultsError> {
    size::check_json(bytes).map_err(ResultsError::TooLarge)?;

    // Students' output ends up in the file, and may not be UTF-8.
    let json = String::from_utf8_lossy(bytes);
    let results: Value = serde_json::from_str(&without_lone_surrogates(json.trim_start_matches('\u{feff}')))?;

    if let Some(report) = reports::check50(&results) {
        return report.map_err(ResultsError::Check50);
    }
    read_report(results.as_object().ok_or(ResultsError::NotObject)?)
}

/// Replaces each escape of half a character. Python writes those for a file name that isn't UTF-8.
fn without_lone_surrogates(json: &str) -> Cow<'_, str> {
    static ESCAPE: LazyLock<Regex> = LazyLock::new(|| {
        let form = r"(?i)\\\\|\\ud[89ab][0-9a-f]{2}\\ud[c-f][0-9a-f]{2}|(\\ud[89a-f][0-9a-f]{2})";
        Regex::new(form).expect("the regex is valid")
    });
    ESCAPE.replace_all(
        json,
        |found: &Captures<str>| if found.get(1).is_some() { "\u{fffd}".into() } else { found[0].to_owned() },
    )
}

fn read_report(results: &Fields) -> Result<Report, ResultsError> {
    let visibility = read_visibility(results, "visibility")?.unwrap_or_default();
    let tests = read_tests(results, visibility)?;
    let score = read_score(results, "score", None)?;
    if tests.is_empty() && score.is_none() {
        return Err(ResultsError::Empty);
    }

    let report = Report::from_tests(tests);
    let output = results.get("output").map_or_default(to_text);
    let format = results.get("output_format").and_then(Value::as_str).unwrap_or("simple_format");
    Ok(Report {
        score: score.unwrap_or(report.score),
        output: to_plain(&output, format).unwrap_or(output),
        visibility,
        log_visibility: read_visibility(results, "stdout_visibility")?,
        leaderboard: results.get("leaderboard").and_then(Value::as_array).cloned().unwrap_or_default(),
        extra_data: results.get("extra_data").cloned().unwrap_or_default(),
        ..report
    })
}

fn read_tests(results: &Fields, default_visibility: Visibility) -> Result<Vec<Test>, ResultsError> {
    let Some(listed) = non_null(results, "tests") else { return Ok(Vec::new()) };
    let listed = listed.as_array().ok_or(ResultsError::TestsNotList)?;
    size::check_tests(listed.len()).map_err(ResultsError::TooLarge)?;

    let mut tests = Vec::new();
    for (value, number) in listed.iter().zip(1..) {
        let fields = value.as_object().ok_or(ResultsError::TestNotObject(number))?;
        let mut test = read_test(fields, number, default_visibility)?;
        inherit_formats(&mut test, results);
        convert_to_plain(&mut test);
        tests.push(test);
    }
    Ok(tests)
}

fn read_test(fields: &Fields, number: usize, default_visibility: Visibility) -> Result<Test, ResultsError> {
    let score = read_score(fields, "score", Some(number))?.unwrap_or_default();
    let max_score = read_score(fields, "max_score", Some(number))?.unwrap_or_default();
    let status = match fields.get("status").and_then(Value::as_str) {
        Some("passed") => Status::Passed,
        Some("failed") => Status::Failed,
        _ if score >= max_score => Status::Passed,
        _ => Status::Failed,
    };

    let mut name = fields.get("name").map_or_default(to_text);
    if name.is_empty() {
        let label = fields.get("number").map_or_else(|| number.to_string(), to_text);
        name = format!("Test {label}");
    }

    let extra_fields = EXTRA_FIELDS.iter().filter_map(|name| Some(((*name).to_owned(), fields.get(*name)?.clone())));
    Ok(Test {
        name,
        score,
        max_score,
        status,
        visibility: read_visibility(fields, "visibility")?.unwrap_or(default_visibility),
        output: fields.get("output").map_or_default(to_text),
        extra_fields: extra_fields.collect(),
        ..Test::default()
    })
}

/// Gives a test the file's default text formats, unless it has its own.
fn inherit_formats(test: &mut Test, results: &Fields) {
    for (field, default_field) in [("name_format", "test_name_format"), ("output_format", "test_output_format")] {
        if let Some(format) = results.get(default_field).and_then(Value::as_str)
            && format.len() <= MAX_FORMAT_BYTES
        {
            test.extra_fields.entry(field).or_insert_with(|| format.into());
        }
    }
}

fn convert_to_plain(test: &mut Test) {
    for (text, field) in [(&mut test.name, "name_format"), (&mut test.output, "output_format")] {
        let Some(format) = test.extra_fields.get_mut(field) else { continue };
        if let Some(plain) = to_plain(text, format.as_str().unwrap_or_default()) {
            *text = plain;
            *format = "text".into();
        }
    }
}

fn read_visibility(fields: &Fields, field: &'static str) -> Result<Option<Visibility>, ResultsError> {
    let Some(value) = non_null(fields, field) else { return Ok(None) };
    match value.as_str().and_then(Visibility::from_name) {
        Some(visibility) => Ok(Some(visibility)),
        None => Err(ResultsError::UnknownVisibility { field, value: value.to_string() }),
    }
}

fn read_score(fields: &Fields, field: &'static str, test: Option<usize>) -> Result<Option<i64>, ResultsError> {
    let Some(value) = non_null(fields, field) else { return Ok(None) };
    parse_points(value).map(Some).ok_or(ResultsError::NotNumber { field, test })
}

fn non_null<'a>(fields: &'a Fields, field: &str) -> Option<&'a Value> {
    fields.get(field).filter(|value| !value.is_null())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn half_a_character_voids_no_result() {
        let report = parse(br#"{"score": 1, "output": "caf\udce9 \ud83d\ude00 \\udce9"}"#).unwrap();

        assert_eq!(report.output, "caf\u{fffd} \u{1f600} \\udce9");
    }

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
            let error = parse(result.as_bytes()).unwrap_err().to_string();
            assert!(error.contains(expected), "{result}: {error}");
        }
    }

    #[test]
    fn long_default_format_is_not_copied() {
        let result = json!({"test_output_format": "x".repeat(100_000), "tests": [{}, {}]});
        assert!(parse(result.to_string().as_bytes()).unwrap().tests.iter().all(|test| test.extra_fields.is_empty()));
    }
}
