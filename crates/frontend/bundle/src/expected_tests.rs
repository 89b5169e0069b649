//! The list of the tests that count, taken from the solution's run. It travels in the bundle's [plan](crate::plan).

use lectern_grading::points::POINT;
use lectern_session::{Error, Result};
use serde_json::{Value, json};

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
                "prints" => test.prints = value.as_str()?.into(),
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
        if !self.prints.is_empty() {
            value["prints"] = self.prints.clone().into();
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
            let rule = "a test has a `name`, and maybe `suite`, `todo` and `prints`";
            ExpectedTest::parse(value).ok_or_else(|| Error::local_file(format!("has {value}, but {rule}")))
        };
        listed.iter().map(parse).collect::<Result<_>>().map(Self)
    }

    pub(crate) fn to_json(&self) -> Vec<Value> {
        self.0.iter().map(ExpectedTest::to_json).collect()
    }

    /// Returns the score for passing every test.
    pub fn total(&self) -> i64 {
        self.0.iter().map(ExpectedTest::points).sum()
    }
}
