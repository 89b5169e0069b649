//! Keeps track of one run: the steps that are left, what was saved, and what went wrong.

use std::collections::{BTreeMap, VecDeque};
use std::mem::discriminant;

use lectern_client::Reason;
use lectern_text::{clean, count};

use super::{Input, Outcome, Skip, Step};

/// After this many failures in a row, the cause is the machine and not a material.
const MAX_FAILURES_IN_A_ROW: usize = 2;

#[derive(Debug, Default)]
pub(super) struct Progress {
    steps: VecDeque<Step>,
    total: usize,
    has_model: bool,
    failures_in_a_row: usize,
    pub drafted: Vec<u32>,
    pub skipped: BTreeMap<Skip, usize>,
    pub notes: Vec<String>,
    /// Why the run is incomplete, if it is.
    pub problem: Option<String>,
}

impl Progress {
    pub fn new(steps: Vec<Step>, notes: Vec<String>) -> Self {
        Self { total: steps.len(), steps: steps.into(), notes, ..Self::default() }
    }

    /// Returns the step to do now.
    pub fn step(&self) -> Option<Step> {
        self.steps.front().cloned()
    }

    /// Records the result of the current step.
    pub fn finish(&mut self, outcome: Outcome) {
        self.has_model |= self.steps.pop_front().is_some_and(|step| matches!(step.input, Input::Prose(_)));
        self.failures_in_a_row = 0;
        self.drafted.extend(outcome.drafted);
        for reason in outcome.skipped {
            *self.skipped.entry(reason).or_default() += 1;
        }
    }

    /// Records that the current step failed. Examples don't need a model, nor prose a runner, so the other kind goes on.
    pub fn fail(&mut self, reason: &str, message: &str) {
        let Some(step) = self.steps.pop_front() else { return };
        let message = message.trim_end_matches('.');
        self.failures_in_a_row += 1;

        let lacks_model = !self.has_model && [Reason::NoTutor.as_str(), "NO_MODEL"].contains(&reason);
        if lacks_model {
            self.notes.push("No questions on prose: no tutor with a language model answers.".into());
        } else if self.problem.is_none() {
            self.problem = Some(format!("{}: {message}", clean(&step.title)));
        }

        if lacks_model || self.failures_in_a_row >= MAX_FAILURES_IN_A_ROW {
            self.steps.retain(|other| discriminant(&other.input) != discriminant(&step.input));
            self.failures_in_a_row = 0;
        }
    }

    /// Says what is being done, or at the end how many drafts were saved.
    pub fn status(&self) -> String {
        let Some(step) = self.steps.front() else {
            return match self.drafted.len() {
                0 => "No new drafts.".into(),
                drafts => format!("Drafted {}.", count(drafts, "question", "questions")),
            };
        };
        let work = match &step.input {
            Input::Examples(examples) => format!("running {}", count(examples.len(), "example", "examples")),
            Input::Prose(passage) => format!("asking the model for difficulty {}", passage.difficulty),
        };
        format!("[{}/{}] {}: {work}", self.total + 1 - self.steps.len(), self.total, clean(&step.title))
    }
}
