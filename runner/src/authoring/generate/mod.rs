//! Makes output tests from a solution and inputs. The result is one `autograding.json`, which never enters a sandbox.

mod example;
mod questions;
mod recipe;

use std::path::Path;
use std::time::Instant;

use lectern_frontend::session::{Error, Result};
use lectern_frontend::text;
use serde_json::{Value, json};

use crate::contracts::bundle::Bundle;
use crate::contracts::unit_tests::DIRECTORY;
use crate::contracts::workspace::{Step, Work, Workspace, describe_failure, has_crashed};
use crate::contracts::{MAX_TEXT_BYTES, java};
use crate::environment::image::ImageRef;
use crate::environment::runner::Runner;
use crate::outcome::results::BUILD_TEST;
use crate::sandbox::capture::truncate_middle;
use crate::sandbox::limits::Limits;
use crate::sandbox::process::{ProgramResult, shell};
pub use example::{Example, Expected, Invocation};
pub use questions::QUESTION_LANGUAGES;
pub use recipe::Recipe;

/// The name of the file with the tests.
pub const TESTS_FILE: &str = "autograding.json";

impl Recipe {
    /// Returns the text of [`TESTS_FILE`], with one point for each example.
    pub fn to_tests(&self, examples: &[Example]) -> Result<String> {
        let to_test = |build| json!({"name": BUILD_TEST, "run": build, "required": true, "timeout": 2, "points": 0});
        let runs = examples.iter().map(|example| example.to_json(&self.run));
        let tests: Value = self.build.iter().map(to_test).chain(runs).collect();

        let text = format!("{:#}\n", json!({ "tests": tests }));
        if text.len() as u64 > MAX_TEXT_BYTES {
            return Err(Error::autograder("the inputs and outputs have over 1 MiB together. Use smaller ones"));
        }
        Ok(text)
    }
}

impl Runner {
    /// Runs the solution in a sandbox with the data files of `draft`, and fills in what it did for each example. Returns
    /// warnings.
    pub fn record(
        &self,
        recipe: &Recipe,
        solution: &Path,
        draft: &Bundle,
        examples: &mut Vec<Example>,
        image: Option<&ImageRef>,
    ) -> Result<Vec<String>> {
        let limits = Limits::default();
        let environment = self.environment(draft, &self.system_for(draft, image)?)?;
        let mut workspace = Workspace::new(self, draft, &environment, &Work::of(solution), &limits)?;
        java::limit_heap(&mut workspace)?;

        if let Some(build) = &recipe.build {
            let ended = run(&workspace, build, "")?;
            if describe_failure(&ended).is_some() {
                return Err(failure("doesn't compile", build, &ended));
            }
        }

        let mut warnings = Vec::new();
        for mut example in std::mem::take(examples) {
            record_example(&workspace, recipe, &mut example)?;
            let surprises = example.surprises().join(" and ");
            if example.output.contains(['\0', char::REPLACEMENT_CHARACTER]) {
                example.is_binary = true;
                record_example(&workspace, recipe, &mut example)?;
            }

            let name = &example.name;
            if example.output.len() as u64 > MAX_TEXT_BYTES {
                warnings.push(format!("`{name}` is left out, because its output is over 1 MiB."));
                continue;
            }
            if !surprises.is_empty() {
                warnings.push(format!(
                    "`{name}` expects another {surprises}. The test takes your solution's, so check it."
                ));
            }
            examples.push(example);
        }

        require_behaviour(examples)?;
        Ok(warnings)
    }
}

fn record_example(workspace: &Workspace, recipe: &Recipe, example: &mut Example) -> Result<()> {
    if !example.setup.is_empty() {
        run(workspace, &example.setup, "")?;
    }

    let command = example.command(&recipe.run);
    let began = Instant::now();
    let ended = run(workspace, &command, &example.input)?;
    if has_crashed(&ended) {
        return Err(failure(&format!("fails on the input `{}`", example.name), &command, &ended));
    }

    example.elapsed = began.elapsed();
    example.output = ended.output.text();
    example.errors = ended.errors.text();
    example.exit_code = ended.code;
    Ok(())
}

/// Fails if the runs can't tell the solution from a broken or empty program.
fn require_behaviour(examples: &[Example]) -> Result<()> {
    let Some(first) = examples.first() else {
        return Err(Error::autograder("every output is over 1 MiB. Use smaller inputs"));
    };

    if examples.iter().all(|it| it.exit_code != 0 && it.expected.exit_code != Some(it.exit_code)) {
        let printed = text::clean_body(&truncate_middle(&format!("{}{}", first.output, first.errors), 4_000));
        return Err(Error::autograder(format!(
            "the solution fails on every input. On `{}`, it ended with exit code {}.\n{}",
            first.name,
            first.exit_code,
            printed.trim_end()
        )));
    }
    if examples.iter().all(|it| it.output.trim().is_empty() && it.exit_code == 0 && !it.compares_errors()) {
        return Err(Error::autograder(
            "the solution prints nothing, so an empty program would pass. To test functions, use unit tests",
        ));
    }
    Ok(())
}

fn run(workspace: &Workspace, line: &str, input: &str) -> Result<ProgramResult> {
    let command = shell(line);
    workspace.run(Step { command, directory: DIRECTORY, input: input.into(), merge_stderr: false, limits: None })
}

fn failure(problem: &str, line: &str, ended: &ProgramResult) -> Error {
    let reason = describe_failure(ended).unwrap_or_default();
    let errors = text::clean_body(&truncate_middle(&ended.errors.text(), 4_000));
    Error::autograder(format!("the solution {problem}. `{line}`: {reason}\n{errors}").trim_end().to_owned())
}
