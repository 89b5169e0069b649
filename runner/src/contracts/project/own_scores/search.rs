//! Finds the scores that a project's command has written or printed, in the format of Gradescope's `results.json`.
//! See <https://gradescope-autograders.readthedocs.io/en/latest/specs/#output-format>.

use lectern_bundle::results::{LINE, PRINTED};
use lectern_grading::points;
use serde_json::{Deserializer, Value};

use super::total_line;
use crate::contracts::gradescope_results::{self, ResultsError};
use crate::contracts::size::check_json;
use crate::outcome::results::{Report, parse_points};

/// The place that the manual names.
pub(crate) const IN_REPORTS: &str = "$REPORTS/results.json";
/// The place that a program for Gradescope writes to.
pub(crate) const AS_ON_GRADESCOPE: &str = "/autograder/results/results.json";
/// What the name of a file with only a total must have. The students' program may save a `score` too.
const FILE_WORDS: [&str; 2] = ["result", "grade"];

/// The scores of one run.
#[derive(Debug)]
pub(crate) struct Found {
    /// The path of the file, or [`PRINTED`].
    pub place: String,
    /// The JSON, as the command wrote it.
    pub text: String,
    pub report: Result<Report, ResultsError>,
    /// True if the scores have their own total, which replaces the sum of the tests.
    pub has_total: bool,
    /// The maximum of that total. Gradescope ignores it, but many graders write it.
    pub max_score: Option<i64>,
}

impl Found {
    fn new(place: &str, text: &str) -> Self {
        let value = to_value(text);
        Self {
            place: place.into(),
            text: text.into(),
            report: gradescope_results::parse(text.as_bytes()),
            has_total: !value["score"].is_null(),
            max_score: parse_points(&value["max_score"]).filter(|points| *points > 0),
        }
    }
}

fn to_value(text: &str) -> Value {
    let text = text.trim_start_matches('\u{feff}');
    check_json(text.as_bytes()).ok().and_then(|()| serde_json::from_str(text).ok()).unwrap_or_default()
}

/// Looks for scores in the solution's run. `files` has the places and texts of the JSON files that it wrote.
pub(crate) fn anywhere(files: &[(String, String)], output: &str) -> Option<Found> {
    let is_usual = |place: &str| [IN_REPORTS, AS_ON_GRADESCOPE].contains(&place);
    let has_scores = |(place, text): &&(String, String)| {
        let value = to_value(text);
        let has_name = place.starts_with('$') || FILE_WORDS.iter().any(|word| place.to_lowercase().contains(word));
        has_scored_tests(&value) || (has_name && has_total(&value))
    };
    let file = files.iter().find(|(place, _)| is_usual(place)).or_else(|| files.iter().find(has_scores));
    if let Some((place, text)) = file {
        return Some(Found::new(place, text));
    }

    let (text, value) = last_printed(output)?;
    let is_clear = has_scored_tests(&value) || !value["max_score"].is_null() || output.trim_end().ends_with(text);
    is_clear.then(|| Found::new(PRINTED, text))
}

/// Returns the scores in the `place` where the solution's run had them.
pub(crate) fn at(place: &str, files: &[(String, String)], output: &str) -> Option<Found> {
    if let Some(line) = place.strip_prefix(LINE) {
        let score = points::format(total_line::read(line, output)?);
        return Some(Found::new(place, &format!(r#"{{"score": {score}}}"#)));
    }
    if place == PRINTED {
        return last_printed(output).map(|(text, _)| Found::new(PRINTED, text));
    }
    files.iter().find(|(own, _)| own == place).map(|(_, text)| Found::new(place, text))
}

fn has_scored_tests(value: &Value) -> bool {
    let is_scored =
        |test: &Value| !test["max_score"].is_null() || (!test["score"].is_null() && test["name"].is_string());
    value["tests"].as_array().is_some_and(|tests| tests.iter().any(is_scored))
}

/// Returns true for an object with a total. One with a name is a single test.
fn has_total(value: &Value) -> bool {
    parse_points(&value["score"]).is_some() && (value["name"].is_null() || value["tests"].is_array())
}

/// Returns the last JSON object with scores in a command's output.
fn last_printed(output: &str) -> Option<(&str, Value)> {
    let mut found = None;
    let mut rest = output;
    while let Some(start) = rest.find('{') {
        rest = &rest[start..];
        let mut values = Deserializer::from_str(rest).into_iter::<Value>();
        let starts_object = rest[1..].trim_start().starts_with('"');
        let Some(Ok(value)) = starts_object.then(|| values.next()).flatten() else {
            rest = &rest[1..];
            continue;
        };

        let (text, after) = rest.split_at(values.byte_offset());
        // The tests of a list that was cut short are no results.
        let is_in_list = after.trim_start().starts_with([',', ']']);
        if !is_in_list && (has_scored_tests(&value) || has_total(&value)) {
            found = Some((text, value));
        }
        rest = after;
    }
    found
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const SCORES: &str = r#"{"tests": [{"name": "a", "score": 1, "max_score": 2}]}"#;

    #[test]
    fn finds_scores_but_no_other_json() {
        let place = |path: &str, text: &str, output: &str| {
            anywhere(&[(path.to_owned(), text.to_owned())], output).map(|found| found.place)
        };

        assert_eq!(place("out/report.json", SCORES, "").unwrap(), "out/report.json");
        assert_eq!(place(IN_REPORTS, "{", SCORES).unwrap(), IN_REPORTS);
        assert_eq!(place("grade.json", r#"{"score": 3}"#, "").unwrap(), "grade.json");
        assert_eq!(place("a.json", "", &format!("x={{1}} {SCORES}\nmake: done")).unwrap(), PRINTED);
        assert_eq!(place("save.json", r#"{"score": 3}"#, "{\"score\": 3}\nPASS: saves"), None);
        assert_eq!(place("results.json", r#"{"tests": [{"name": "a", "outcome": "passed"}]}"#, ""), None);
        assert_eq!(place("a.json", "", r#"{"tests": [{"score": 1, "max_score": 1}, {"sco"#), None);
    }

    #[test]
    fn last_printed_scores_count() {
        let found = at(PRINTED, &[], &format!("{{\"score\": 9}}\n{SCORES}")).unwrap();

        assert_eq!((found.text.as_str(), found.has_total), (SCORES, false));
    }

    proptest! {
        #[test]
        fn any_output_can_be_searched(output in r#"(\{|\}|"score":|"tests":|[\[\]1é," \n]){0,16}"#) {
            prop_assert!(anywhere(&[], &output).is_none_or(|found| output.contains(&found.text)));
        }
    }
}
