//! Finds the scores that a project's command has written or printed, in the format of Gradescope's `results.json`.
//! See <https://gradescope-autograders.readthedocs.io/en/latest/specs/#output-format>.

use std::collections::BTreeSet;

use lectern_frontend::bundle::results::{LINE, PRINTED, Scores};
use lectern_grading::points;
use serde_json::{Deserializer, Value};

use super::total_line;
use crate::contracts::gradescope_results::{self, ResultsError};
use crate::contracts::project::is_only_crash;
use crate::contracts::size::check_json;
use crate::outcome::results::{Report, parse_points};

/// The place that the manual names.
pub(crate) const IN_REPORTS: &str = "$REPORTS/results.json";
/// The place that a program for Gradescope writes to.
pub(crate) const AS_ON_GRADESCOPE: &str = "/autograder/results/results.json";
/// What the name of a file with only a total must have. The students' program may save a `score` too.
const FILE_WORDS: [&str; 2] = ["result", "grade"];
/// The top-level fields of Gradescope's format, which a grader may write only for some work.
const KNOWN_FIELDS: [&str; 12] = [
    "execution_time",
    "extra_data",
    "leaderboard",
    "max_score",
    "output",
    "output_format",
    "score",
    "stdout_visibility",
    "test_name_format",
    "test_output_format",
    "tests",
    "visibility",
];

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
    /// The top-level fields, if the scores were printed.
    pub fields: BTreeSet<String>,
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
            fields: if place == PRINTED { fields(&value).map(str::to_owned).collect() } else { BTreeSet::new() },
        }
    }
}

fn fields(value: &Value) -> impl Iterator<Item = &str> {
    value.as_object().into_iter().flatten().map(|(field, _)| field.as_str())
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

    let (text, value) = printed(output).pop()?;
    let is_clear = has_scored_tests(&value) || !value["max_score"].is_null() || output.trim_end().ends_with(text);
    is_clear.then(|| Found::new(PRINTED, text))
}

/// Returns the scores in the place where the solution's run had them.
pub(crate) fn at(scores: &Scores, files: &[(String, String)], output: &str) -> Option<Found> {
    let place = scores.place.as_str();
    if let Some(line) = place.strip_prefix(LINE) {
        let score = points::format(total_line::read(line, output)?);
        return Some(Found::new(place, &format!(r#"{{"score": {score}}}"#)));
    }
    if place == PRINTED {
        return graders_own(scores, output).map(|text| Found::new(PRINTED, text));
    }
    files.iter().find(|(own, _)| own == place).map(|(_, text)| Found::new(place, text))
}

/// Returns the printed scores that are surely the grader's, because the submission prints to the same place.
fn graders_own<'a>(scores: &Scores, output: &'a str) -> Option<&'a str> {
    let mut candidates = printed(output);
    candidates.retain(|(_, value)| has_shape(value, scores));

    let (text, last) = candidates.pop()?;
    let after = output.rsplit(text).next().unwrap_or_default();
    let is_clear =
        candidates.iter().all(|(_, other)| *other == last) && (has_scored_tests(&last) || !is_only_crash(after));
    is_clear.then_some(text)
}

/// Returns true if JSON has the shape of the solution's scores. A grader that gives up may print only a score of 0.
fn has_shape(value: &Value, scores: &Scores) -> bool {
    let is_known = |field: &str| KNOWN_FIELDS.contains(&field) || scores.fields.contains(field);
    let has = |field: &&str| !scores.fields.contains(*field) || !value[*field].is_null();
    let is_zero = parse_points(&value["score"]).is_some_and(|score| score <= 0);
    (has_scored_tests(value) || fields(value).all(is_known)) && (is_zero || ["tests", "max_score"].iter().all(has))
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

/// Returns the JSON objects with scores in a command's output.
fn printed(output: &str) -> Vec<(&str, Value)> {
    let mut found = Vec::new();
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
            found.push((text, value));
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
    fn only_the_graders_own_json_counts() {
        let stray = r#"{"player": "red", "score": 8}"#;
        let total = r#"{"score": 3, "max_score": 9}"#;
        let crash = "Traceback (most recent call last):";

        for (solution, output, expected) in [
            (SCORES, format!("{{\"score\": 9}}\n{SCORES}\n{stray}"), Some(SCORES)),
            (SCORES, format!("{stray}\n{crash}"), None),
            (SCORES, r#"{"score": 8}"#.to_owned(), None),
            (SCORES, r#"{"score": 0, "output": "no file"}"#.to_owned(), Some(r#"{"score": 0, "output": "no file"}"#)),
            (total, format!("{stray}\n{total}\n{{\"score\": 9}}"), Some(total)),
            (total, format!("{total}\n{}", total.replace('3', "9")), None),
            (total, format!("{total}\n{crash}"), None),
        ] {
            let Found { place, fields, .. } = anywhere(&[], solution).unwrap();
            let found = at(&Scores { place, fields, ..Scores::default() }, &[], &output);
            assert_eq!(found.map(|found| found.text).as_deref(), expected, "{output}");
        }
    }

    proptest! {
        #[test]
        fn any_output_can_be_searched(output in r#"(\{|\}|"score":|"tests":|[\[\]1é," \n]){0,16}"#) {
            prop_assert!(anywhere(&[], &output).is_none_or(|found| output.contains(&found.text)));
        }
    }
}
