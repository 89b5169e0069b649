//! Turns the examples of a course's notes into "What does this print?" questions, by running them in a sandbox.
//!
//! The scripts in `questions/` do the work there. Start reading at `questions.py`.

use std::time::Duration;

use lectern_frontend::session::{Error, Result};
use serde_json::{Value, json};

use super::{TESTS_FILE, run};
use crate::contracts::bundle::Bundle;
use crate::contracts::workspace::{Work, Workspace, describe_failure};
use crate::environment::runner::Runner;
use crate::sandbox::capture::truncate_middle;
use crate::sandbox::limits::Limits;

/// The languages whose examples become questions. The first is the default.
pub const QUESTION_LANGUAGES: [&str; 2] = ["python", "java"];

const SCRIPTS: [(&str, &str); 14] = [
    ("feedback.py", include_str!("questions/feedback.py")),
    ("language.py", include_str!("questions/language.py")),
    ("questions.py", include_str!("questions/questions.py")),
    ("variants.py", include_str!("questions/variants.py")),
    ("java/LecternExamples.java", include_str!("questions/java/LecternExamples.java")),
    ("java/LecternTrace.java", include_str!("questions/java/LecternTrace.java")),
    ("java/__init__.py", include_str!("questions/java/__init__.py")),
    ("java/machine.py", include_str!("questions/java/machine.py")),
    ("java/places.py", include_str!("questions/java/places.py")),
    ("java/programs.py", include_str!("questions/java/programs.py")),
    ("python/__init__.py", include_str!("questions/python/__init__.py")),
    ("python/places.py", include_str!("questions/python/places.py")),
    ("python/programs.py", include_str!("questions/python/programs.py")),
    ("python/runs.py", include_str!("questions/python/runs.py")),
];
const COMMAND: &str = "python3 -B -S questions.py";
/// The file in `/tmp` that takes the results, which may be longer than a program's output can be.
const RESULTS_FILE: &str = "questions.json";
const MAX_RESULTS_BYTES: u64 = 64 << 20;
/// The time for one material, which may be a whole book. The scripts limit each example's run.
const TIMEOUT: Duration = Duration::from_mins(20);

impl Runner {
    /// Returns a JSON list with a question and its variants for each example, or the reason why it has none. An
    /// example may use the names that earlier ones define.
    pub fn make_questions(&self, language: &str, examples: &[String]) -> Result<Value> {
        let state = self.state();
        let scripts = state.create_scratch()?;
        for language in QUESTION_LANGUAGES {
            state.create_folder(&scripts.path().join(language))?;
        }
        for (name, text) in SCRIPTS {
            state.write(&scripts.path().join(name), text.as_bytes(), false)?;
        }

        // A workspace needs a bundle, which also chooses the system.
        let folder = state.create_scratch()?;
        let tests = json!({ "tests": [{ "name": "examples", "run": COMMAND, "points": 1 }] });
        state.write(&folder.path().join(TESTS_FILE), tests.to_string().as_bytes(), false)?;
        let bundle = Bundle::read(folder.path(), state)?;

        let limits = Limits::default().with_timeout(TIMEOUT);
        let environment = self.environment(&bundle, &self.system_for(&bundle, None)?)?;
        let workspace = Workspace::new(self, &bundle, &environment, &Work::of(scripts.path()), &limits)?;
        let command = format!("{COMMAND} {} >/tmp/{RESULTS_FILE}", shell_words::quote(language));
        let ended = run(&workspace, &command, &json!(examples).to_string())?;
        if let Some(reason) = describe_failure(&ended) {
            let errors = lectern_frontend::text::clean_body(&truncate_middle(&ended.errors.text(), 1_000));
            return Err(Error::autograder(format!("the examples can't be run in the sandbox: {reason}\n{errors}")));
        }

        let results = workspace.temporary()?.read(RESULTS_FILE, MAX_RESULTS_BYTES);
        let results = results.map_err(|error| Error::io("the examples' results", error))?;
        serde_json::from_slice(&results.unwrap_or_default())
            .map_err(|error| Error::autograder(format!("the examples' results can't be read: {error}")))
    }
}
