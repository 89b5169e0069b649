//! Keeps track of one run: the steps that are left, what was saved, and what went wrong.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::mem::discriminant;

use lectern_client::Reason;
use lectern_frontend::text::count;

use super::review::count_both;
use super::{Generated, Input, Outcome, Skip, Step};

/// After this many failures in a row, the cause is the machine and not a material.
const MAX_FAILURES_IN_A_ROW: usize = 2;

#[derive(Debug, Default)]
pub(super) struct Progress {
    steps: VecDeque<Step>,
    known: BTreeSet<String>,
    example_steps: usize,
    prose_steps: usize,
    has_model: bool,
    failures_in_a_row: usize,
    /// The questions whose variants are still to be saved.
    with_variants: Vec<Generated>,
    pub drafted: Vec<u32>,
    pub variants: Vec<u32>,
    pub skipped: BTreeMap<Skip, usize>,
    pub notes: Vec<String>,
    /// Why the run is incomplete, if it is.
    pub problem: Option<String>,
}

impl Progress {
    pub fn new(steps: Vec<Step>, known: BTreeSet<String>, notes: Vec<String>) -> Self {
        let prose_steps = steps.iter().filter(|step| matches!(step.input, Input::Prose(_))).count();
        let example_steps = steps.len() - prose_steps;
        Self { steps: steps.into(), known, example_steps, prose_steps, notes, ..Self::default() }
    }

    /// Returns the step to do now.
    pub fn step(&self) -> Option<Step> {
        self.steps.front().map(|step| Step { known: self.known.clone(), ..step.clone() })
    }

    /// Records the result of the current step.
    pub fn finish(&mut self, outcome: Outcome) {
        let step = self.steps.pop_front();
        self.has_model |= step.as_ref().is_some_and(|step| matches!(step.input, Input::Prose(_)));
        if let Some(Step { input: Input::Examples(language, _), .. }) = &step
            && outcome.skipped.contains(&Skip::NoCompiler)
            && !self.skipped.contains_key(&Skip::NoCompiler)
        {
            self.notes
                .push(format!("{} examples need {}. Install it, and generate again.", language.title, language.tools));
        }

        self.failures_in_a_row = 0;
        self.known = outcome.known;
        self.drafted.extend(outcome.drafted);
        self.variants.extend(outcome.variants);
        self.with_variants.extend(outcome.with_variants);
        for reason in outcome.skipped {
            *self.skipped.entry(reason).or_default() += 1;
        }

        if let Some(step) = step {
            self.queue_variants(step.course);
        }
    }

    /// Makes the variants the next step once all examples have run, so that they are numbered after their questions.
    fn queue_variants(&mut self, course: String) {
        let has_examples = self.steps.iter().any(|step| matches!(step.input, Input::Examples(..)));
        if !has_examples && !self.with_variants.is_empty() {
            let input = Input::Variants(std::mem::take(&mut self.with_variants));
            self.steps.push_front(Step { course, title: "Variants".into(), input, known: BTreeSet::new() });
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
            self.problem = Some(format!("{}: {message}", step.title));
        }

        if lacks_model || self.failures_in_a_row >= MAX_FAILURES_IN_A_ROW {
            self.steps.retain(|other| discriminant(&other.input) != discriminant(&step.input));
            self.failures_in_a_row = 0;
        }
        self.queue_variants(step.course);
    }

    /// Says how many drafts a finished run saved, and why it saved no more.
    pub fn summary(&self) -> String {
        let mut sentences = vec![self.status()];
        let skipped: Vec<String> =
            self.skipped.iter().map(|(reason, times)| format!("{} ({times})", reason.label())).collect();
        if !skipped.is_empty() {
            sentences.push(format!("Skipped: {}.", skipped.join("; ")));
        }
        sentences.extend(self.notes.iter().cloned());
        sentences.join(" ")
    }

    /// Says what is being done, or at the end how many drafts were saved.
    pub fn status(&self) -> String {
        let Some(step) = self.steps.front() else {
            return match (self.drafted.len(), self.variants.len()) {
                (0, 0) => "No new drafts.".into(),
                (questions, variants) => format!("Drafted {}.", count_both(questions, "question", variants)),
            };
        };

        // The two kinds are counted apart, because there may be no model.
        let (total, work) = match &step.input {
            Input::Variants(_) => return "Looking for questions that lack their variants".into(),
            Input::Examples(_, examples) => {
                (self.example_steps, format!("running {}", count(examples.len(), "example", "examples")))
            }
            Input::Prose(passage) => {
                (self.prose_steps, format!("asking the model for difficulty {}", passage.difficulty))
            }
        };
        let left = self.steps.iter().filter(|other| discriminant(&other.input) == discriminant(&step.input)).count();
        format!("[{}/{total}] {}: {work}", total + 1 - left, step.title)
    }
}
