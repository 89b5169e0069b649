//! The list of the tests that count, taken from the solution's run. It travels in the bundle, as [`EXPECTED_FILE`].

use lectern_grading::points::POINT;
use lectern_session::{Error, Result};
use serde_json::{Value, json};

/// The file with the list, at the top of a bundle.
pub const EXPECTED_FILE: &str = "lectern-tests.json";
/// An empty entry in the zip file of a bundle with a list. Runners before 0.6 would ignore the list. They refuse any
/// path that has a `.` as a part, and quote it in their error.
pub(crate) const RUNNER_GUARD: &str = "./These tests need lectern-runner 0.6 or later";

/// Returns true if a zip file's entry exists only to stop older runners.
pub fn is_runner_guard(name: &str) -> bool {
    name.ends_with(RUNNER_GUARD)
}

/// A test that the solution's run reported.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExpectedTest {
    /// The test's class or suite. It may be empty.
    pub suite: String,
    /// The test's name. Several tests may share a suite and a name.
    pub name: String,
    /// True if the test is marked as unfinished, and so has no points.
    pub is_todo: bool,
}

impl ExpectedTest {
    /// Returns what the test is worth.
    pub fn points(&self) -> i64 {
        if self.is_todo { 0 } else { POINT }
    }

    fn parse(value: &Value) -> Option<Self> {
        let mut test = Self::default();
        for (field, value) in value.as_object()? {
            match field.as_str() {
                "suite" => test.suite = value.as_str()?.into(),
                "name" => test.name = value.as_str()?.into(),
                "todo" => test.is_todo = value.as_bool()?,
                _ => return None,
            }
        }
        (!test.name.is_empty()).then_some(test)
    }

    fn to_json(&self) -> Value {
        let mut value = json!({ "name": self.name });
        if !self.suite.is_empty() {
            value["suite"] = self.suite.clone().into();
        }
        if self.is_todo {
            value["todo"] = true.into();
        }
        value
    }
}

/// The tests that count, in the order in which they are shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExpectedTests(pub Vec<ExpectedTest>);

impl ExpectedTests {
    /// Reads [`EXPECTED_FILE`]. An unknown field is an error, because a later release may grade by it.
    pub fn parse(text: &str) -> Result<Self> {
        let invalid = |why: String| Error::local_file(format!("{EXPECTED_FILE} {}", lectern_text::clean(&why)));
        let file: Value = serde_json::from_str(text.trim_start_matches('\u{feff}'))
            .map_err(|error| invalid(format!("is not JSON: {error}")))?;

        if let Some((field, _)) = file.as_object().into_iter().flatten().find(|(field, _)| *field != "tests") {
            return Err(invalid(format!("has the field `{field}`, which this version of Lectern doesn't know")));
        }
        let listed = file["tests"].as_array().filter(|tests| !tests.is_empty());
        let listed = listed.ok_or_else(|| invalid("lists no tests".into()))?;

        let parse = |value: &Value| {
            ExpectedTest::parse(value)
                .ok_or_else(|| invalid(format!("has {value}, but a test has a `name`, and maybe a `suite` and `todo`")))
        };
        listed.iter().map(parse).collect::<Result<_>>().map(Self)
    }

    /// Returns the text of [`EXPECTED_FILE`], with one test on each line.
    pub fn to_text(&self) -> String {
        let lines: Vec<String> = self.0.iter().map(|test| format!("  {}", test.to_json())).collect();
        format!("{{\"tests\": [\n{}\n]}}\n", lines.join(",\n"))
    }

    /// Returns the score for passing every test.
    pub fn total(&self) -> i64 {
        self.0.iter().map(ExpectedTest::points).sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn list_survives_its_file() {
        let plain = ExpectedTest { name: "adds \"two\"".into(), ..ExpectedTest::default() };
        let list = ExpectedTests(vec![plain, ExpectedTest { suite: "A".into(), name: "b".into(), is_todo: true }]);

        assert_eq!(ExpectedTests::parse(&list.to_text()).unwrap(), list);
        assert_eq!(list.total(), POINT);
    }

    #[test]
    fn unusable_list_is_refused() {
        for (text, reason) in [
            ("{", "is not JSON"),
            ("[]", "lists no tests"),
            (r#"{"tests": []}"#, "lists no tests"),
            (r#"{"tests": [{"name": "a"}], "run": "make"}"#, "the field `run`"),
            (r#"{"tests": [{"name": "a", "points": 2}]}"#, "a test has a `name`"),
            (r#"{"tests": ["a"]}"#, "a test has a `name`"),
        ] {
            let error = ExpectedTests::parse(text).unwrap_err().to_string();
            assert!(error.contains(reason), "{error}");
        }
    }
}
