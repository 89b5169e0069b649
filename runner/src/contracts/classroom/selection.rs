//! Reduces a workflow to the tests that get a trace, or to those whose feedback students see.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::Tests;
use super::grader::{Grader, Options, PassCondition};
use super::workflow::{Action, JobStep};
use crate::contracts::wanted::{TEST_VARIABLE, Wanted};
use crate::outcome::results::{Status, Test};

/// The time limit for one traced command.
const TIMEOUT: Duration = Duration::from_secs(15);

impl Tests {
    /// Returns the workflow in which hidden output tests do nothing, so that a program can't save their input for a
    /// later test. Other hidden tests stay, because they may build the program. Returns `None` if no visible test
    /// follows a hidden output test.
    pub(crate) fn without_hidden_inputs(&self, is_hidden: &dyn Fn(&Test) -> bool) -> Option<Self> {
        let mut tests = self.clone();
        let steps = tests.workflow.jobs.iter_mut().flat_map(|job| &mut job.steps);
        let graders = steps.flat_map(JobStep::graders_mut);

        let mut has_skipped = false;
        let mut is_exposed = false;
        for (grader, points) in graders.zip(self.points(0)) {
            if !is_hidden(&Test::new(&*grader.name, points, Status::Failed, "")) {
                is_exposed |= has_skipped;
            } else if !matches!(grader.condition, PassCondition::Succeeds | PassCondition::Pytest) {
                grader.run = "true".into();
                grader.input.clear();
                grader.condition = PassCondition::Succeeds;
                grader.options = Options::default();
                has_skipped = true;
            }
        }
        is_exposed.then_some(tests)
    }

    /// Returns the workflow with only the wanted tests. Its scripts and setup commands stay, because they may install
    /// what those tests need.
    pub(crate) fn only(&self, wanted: &[Wanted]) -> Self {
        let mut seen: BTreeMap<String, usize> = BTreeMap::new();
        let mut setups = BTreeSet::new();
        let mut select = |grader: &mut Grader| {
            let namesakes = seen.entry(grader.name.clone()).or_default();
            let index = wanted.iter().position(|it| it.name == grader.name && it.namesakes == *namesakes);
            *namesakes += 1;

            let has_new_setup = !grader.setup.is_empty() && setups.insert(grader.setup.clone());
            grader.options = Options::default();
            grader.timeout = grader.timeout.min(TIMEOUT);
            if grader.condition == PassCondition::Pytest {
                // The recorder selects among pytest's own tests.
                return true;
            }

            // A failure would make the workflow skip later steps.
            grader.condition = PassCondition::Succeeds;
            grader.run = match index {
                Some(index) => format!("export {TEST_VARIABLE}={index}\n(\n{}\n) || true", grader.run),
                None => "true".into(),
            };
            index.is_some() || has_new_setup
        };

        let mut tests = self.clone();
        for job in &mut tests.workflow.jobs {
            job.steps.retain_mut(|step| match &mut step.action {
                Action::Run { .. } => true,
                Action::Grader(grader) => select(grader),
                Action::List(graders) => {
                    graders.retain_mut(&mut select);
                    true
                }
            });
        }
        tests
    }
}
