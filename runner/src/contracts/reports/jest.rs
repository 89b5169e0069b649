//! Reads the JSON report of Jest, which Vitest writes too. See <https://jestjs.io/docs/configuration#testresultsprocessor-string>.

use serde::Deserialize;

use super::reading::{Format, Reading};
use super::{POINT, status};
use crate::outcome::results::Test;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Report {
    test_results: Vec<File>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct File {
    name: String,
    status: String,
    #[serde(default)]
    message: String,
    assertion_results: Vec<Case>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Case {
    ancestor_titles: Vec<String>,
    title: String,
    status: String,
    #[serde(default)]
    failure_messages: Option<Vec<String>>,
}

/// Returns `None` if the text is no such report.
pub(super) fn read(json: &str) -> Option<Reading> {
    let mut report: Report = serde_json::from_str(json).ok()?;
    // Jest runs the slowest files first.
    report.test_results.sort_by(|one, other| one.name.cmp(&other.name));

    let mut reading = Reading::new(Format::Report, Vec::new());
    for file in report.test_results {
        if file.status == "failed" && file.assertion_results.iter().all(|case| case.status != "failed") {
            reading.lacks_file = true;
            reading.tests.push(Test::new(&*file.name, POINT, status(false), file.message));
        }

        for case in file.assertion_results {
            let titles = case.ancestor_titles.iter().chain([&case.title]).filter(|title| !title.is_empty());
            let name = titles.map(String::as_str).collect::<Vec<_>>().join("::");
            let message = case.failure_messages.unwrap_or_default().join("\n");
            let is_skipped = !matches!(case.status.as_str(), "passed" | "failed");

            let test = Test::new(name, POINT, status(case.status == "passed"), message);
            reading.tests.push(Test { suite: file.name.clone(), is_skipped, ..test });
        }
    }
    Some(reading)
}
