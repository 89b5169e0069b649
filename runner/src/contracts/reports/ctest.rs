//! Reads what `ctest --verbose` prints. See <https://cmake.org/cmake/help/latest/manual/ctest.1.html>.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use fancy_regex::Regex;

use super::reading::{Format, Reading};
use super::{POINT, lines, status};
use crate::outcome::results::{Status, Test};

static RESULT: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"^ *\d+/\d+ +Test +#(?<number>\d+): (?<name>.+?) \.*(?:   |\*\*\*)(?<verdict>[A-Z].*?) +[\d.]+ sec$")
        .expect("the regex is valid")
});
/// The starts of the lines with which `CTest` introduces a test.
const INTRODUCTIONS: [&str; 4] = ["Test command: ", "Working Directory: ", "Test timeout computed", "Environment var"];

/// Reads the results. A `GoogleTest` program counts with each of its own tests.
pub(super) fn read(output: &str) -> Reading {
    let mut reading = Reading::new(Format::Named, Vec::new());
    let mut printed: BTreeMap<&str, String> = BTreeMap::new();

    for line in output.lines() {
        if let Ok(Some(result)) = RESULT.captures(line) {
            let text = printed.remove(&result["number"]).unwrap_or_default();
            add(&mut reading, &result["name"], &result["verdict"], &text);
        } else if let Some((number, text)) = line.split_once(": ").filter(|(number, _)| number.parse::<u32>().is_ok())
            && !INTRODUCTIONS.iter().any(|start| text.starts_with(start))
        {
            printed.entry(number).or_default().extend([text, "\n"]);
        }
    }

    // A limit has stopped CTest in the middle of these programs.
    if output.lines().any(|line| line.starts_with("1: Test command: ") || line.starts_with("    Start ")) {
        for text in printed.values() {
            reading.append(lines::read_google_test(text));
            reading.is_interrupted = true;
        }
    }
    reading
}

fn add(reading: &mut Reading, name: &str, verdict: &str, printed: &str) {
    let is_passed = verdict == "Passed";
    let explanation = match verdict.strip_prefix("Exception: ") {
        Some(signal) => format!("The program crashed ({signal})."),
        None if verdict == "Timeout" => "Stopped because it took too long.".into(),
        None => String::new(),
    };

    let mut inner = lines::read_google_test(printed);
    if inner.is_empty() {
        let test = Test::new(name, POINT, status(is_passed), format!("{printed}{explanation}"));
        reading.tests.push(Test { is_skipped: matches!(verdict, "Skipped" | "Not Run (Disabled)"), ..test });
        return;
    }

    for mut test in std::mem::take(&mut inner.unfinished) {
        test.output.push_str(&explanation);
        inner.tests.push(test);
    }
    // A sanitizer can fail a program after its last test.
    if !is_passed && inner.tests.iter().all(|test| test.status == Status::Passed) {
        inner.fail_last(&format!("{printed}{explanation}"));
    }
    reading.append(inner);
}
