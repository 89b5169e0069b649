//! Names the tests that a contract runs again for their traces.

use serde::Serialize;
use serde_json::Value;

use crate::outcome::results::Test;

/// The variable that tells the recorder which of the wanted tests a whole command is.
pub(crate) const TEST_VARIABLE: &str = "LECTERN_TRACE_TEST";

/// A test to trace.
#[derive(Debug, Serialize)]
pub(crate) struct Wanted {
    pub name: String,
    /// The number of earlier tests with this name.
    #[serde(skip)]
    pub namesakes: usize,
    /// For a unit test, the tags include its file's name. For a project's test, they have its class in JUnit XML.
    tags: Vec<Value>,
}

impl Wanted {
    pub fn new(tests: &[Test], at: usize) -> Self {
        let test = &tests[at];
        Self {
            name: test.name.clone(),
            namesakes: tests[..at].iter().filter(|earlier| earlier.name == test.name).count(),
            tags: test.extra_fields.get("tags").and_then(Value::as_array).cloned().unwrap_or_default(),
        }
    }
}
