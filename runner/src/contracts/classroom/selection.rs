//! Reduces a workflow to the tests that get a trace.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::Tests;
use super::grader::{Grader, Options, PassCondition};
use super::workflow::Action;
use crate::contracts::wanted::{TEST_VARIABLE, Wanted};

/// The time limit for one traced command.
const TIMEOUT: Duration = Duration::from_secs(15);

impl Tests {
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
