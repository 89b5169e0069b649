//! The list of the tests that count, taken from the solution's run. It travels in the bundle's [plan](crate::bundle::plan).

use lectern_grading::points::{self, POINT};
use serde_json::{Value, json};

use crate::bundle::results::{parse_maximum, parse_visibility};
use crate::session::{Error, Result};

/// A test that the solution's run reported.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExpectedTest {
    /// The test's class or suite. It may be empty.
    pub suite: String,
    /// The test's name. Several tests may share a suite and a name.
    pub name: String,
    /// True if the test is marked as unfinished, and so has no points.
    pub is_todo: bool,
    /// What a hand-written test prints once it has passed: the word after its name, or the last line of a command that
    /// is one test. It may be empty.
    pub prints: String,
    /// The whole line of a hand-written test that has passed. `…` stands for any text. It may be empty.
    pub passes: String,
    /// How that line starts if the test fails. It is empty unless the starter code has shown that.
    pub fails: String,
    /// What the project's own scores give for the test.
    pub max_score: Option<i64>,
    /// When those scores let students see the test. It is empty if they do at once.
    pub visibility: String,
}

impl ExpectedTest {
    /// Returns what the test is worth.
    pub fn points(&self) -> i64 {
        if self.is_todo { 0 } else { self.max_score.unwrap_or(POINT) }
    }

    fn parse(value: &Value) -> Option<Self> {
        let mut test = Self::default();
        for (field, value) in value.as_object()? {
            match field.as_str() {
                "suite" => test.suite = value.as_str()?.into(),
                "name" => test.name = value.as_str()?.into(),
                "todo" => test.is_todo = value.as_bool()?,
                "prints" => test.prints = value.as_str()?.into(),
                "passes" => test.passes = value.as_str()?.into(),
                "fails" => test.fails = value.as_str()?.into(),
                "max_score" => test.max_score = Some(parse_maximum(value)?),
                "visibility" => test.visibility = parse_visibility(value)?,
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
        if let Some(max_score) = self.max_score {
            value["max_score"] = points::format(max_score).into();
        }

        let texts = [
            ("prints", &self.prints),
            ("passes", &self.passes),
            ("fails", &self.fails),
            ("visibility", &self.visibility),
        ];
        for (field, text) in texts.into_iter().filter(|(_, text)| !text.is_empty()) {
            value[field] = text.clone().into();
        }
        value
    }
}

/// The tests that count, in the order in which they are shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExpectedTests(pub Vec<ExpectedTest>);

impl ExpectedTests {
    /// Reads the list. The message of an error goes on from the file's name.
    pub(crate) fn from_json(list: &Value) -> Result<Self> {
        let listed = list.as_array().filter(|tests| !tests.is_empty());
        let listed = listed.ok_or_else(|| Error::local_file("lists no tests"))?;

        let parse = |value: &Value| {
            let rule = "a test has a `name`, and only the other fields that `verify --record-tests` writes";
            ExpectedTest::parse(value).ok_or_else(|| Error::local_file(format!("has {value}, but {rule}")))
        };
        listed.iter().map(parse).collect::<Result<_>>().map(Self)
    }

    pub(crate) fn to_json(&self) -> Vec<Value> {
        self.0.iter().map(ExpectedTest::to_json).collect()
    }

    /// Returns the score for passing every test.
    pub fn total(&self) -> i64 {
        self.0.iter().map(ExpectedTest::points).fold(0, i64::saturating_add)
    }
}
