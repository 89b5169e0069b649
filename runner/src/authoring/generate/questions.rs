//! Turns the Python examples of a course's notes into "What does this print?" questions, by running them in a sandbox.

use lectern_session::{Error, Result};
use serde_json::{Value, json};

use super::{TESTS_FILE, run};
use crate::contracts::bundle::Bundle;
use crate::contracts::workspace::{Work, Workspace, describe_failure};
use crate::environment::runner::Runner;
use crate::sandbox::capture::truncate_middle;
use crate::sandbox::limits::Limits;

const SCRIPTS: [(&str, &str); 3] = [
    ("questions.py", include_str!("questions/questions.py")),
    ("programs.py", include_str!("questions/programs.py")),
    ("runs.py", include_str!("questions/runs.py")),
];
const COMMAND: &str = "python3 -B -S questions.py";

impl Runner {
    /// Returns a JSON list with a question for each example, or the reason why it has none. An example may use the
    /// names that earlier ones define.
    pub fn make_questions(&self, examples: &[String]) -> Result<Value> {
        let state = self.state();
        let scripts = state.create_scratch()?;
        for (name, text) in SCRIPTS {
            state.write(&scripts.path().join(name), text.as_bytes(), false)?;
        }

        // A workspace needs a bundle, which also chooses the system.
        let folder = state.create_scratch()?;
        let tests = json!({ "tests": [{ "name": "examples", "run": COMMAND, "points": 1 }] });
        state.write(&folder.path().join(TESTS_FILE), tests.to_string().as_bytes(), false)?;
        let bundle = Bundle::read(folder.path(), state)?;

        let limits = Limits::default();
        let environment = self.environment(&bundle, &self.system_for(&bundle, None)?)?;
        let workspace = Workspace::new(self, &bundle, &environment, &Work::of(scripts.path()), &limits)?;
        let ended = run(&workspace, COMMAND, &json!(examples).to_string())?;
        if let Some(reason) = describe_failure(&ended) {
            let errors = lectern_text::clean_body(&truncate_middle(&ended.errors.text(), 1_000));
            return Err(Error::autograder(format!("Python failed in the sandbox: {reason}\n{errors}")));
        }

        serde_json::from_str(&ended.output.text())
            .map_err(|error| Error::autograder(format!("the examples' results can't be read: {error}")))
    }
}
