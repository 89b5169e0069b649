//! Makes a trace small enough to send and to read, by replacing runs of steps with folds.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::{Kind, NoTrace, Step, Trace, Variable, root, shorten};

/// The maximum length of a step's output, arguments or error, in characters.
const MAX_TEXT_CHARS: usize = 200;
/// A fold shows a variable as a whole if more of its parts have changed.
const MAX_CHANGES: usize = 6;

/// Which steps stay.
#[derive(Clone, Copy)]
struct Detail {
    /// The number of rounds at each end of a loop.
    rounds: usize,
    /// The number of nested calls.
    depth: usize,
    /// The number of steps on each side of the focus.
    window: usize,
}

const ALL: usize = usize::MAX;
/// The levels of detail, from the highest.
const DETAILS: [Detail; 9] = [
    Detail { rounds: 6, depth: ALL, window: ALL },
    Detail { rounds: 3, depth: ALL, window: ALL },
    Detail { rounds: 2, depth: 6, window: ALL },
    Detail { rounds: 2, depth: 4, window: ALL },
    Detail { rounds: 1, depth: 3, window: ALL },
    Detail { rounds: 1, depth: 2, window: 200 },
    Detail { rounds: 1, depth: 2, window: 40 },
    Detail { rounds: 1, depth: 1, window: 8 },
    Detail { rounds: 1, depth: 1, window: 0 },
];

impl Trace {
    /// Folds the middle of long loops, and then as much as it takes to fit into `max_bytes` of JSON. The focus stays.
    pub fn fold(mut self, max_bytes: usize) -> Result<Self, NoTrace> {
        for step in &mut self.steps {
            shorten(&mut step.output, MAX_TEXT_CHARS);
            shorten(&mut step.text, MAX_TEXT_CHARS);
        }
        self.drop_unused_files();

        let distances = self.distances_from_loop_ends();
        let mut folded = DETAILS.iter().map(|detail| self.keep_only(&self.choose(*detail, &distances)));
        folded.find(|trace| trace.to_json().len() <= max_bytes).ok_or(NoTrace::NothingRecorded)
    }

    fn drop_unused_files(&mut self) {
        let used: Vec<usize> = self.steps.iter().map(|step| step.file).collect::<BTreeSet<_>>().into_iter().collect();
        self.files = used.iter().map(|at| self.files[*at].clone()).collect();
        for step in &mut self.steps {
            step.file = used.partition_point(|at| *at < step.file);
        }
    }

    /// Returns, for each run of a loop, the steps of each round that another round or the loop's last check follows.
    fn loops(&self) -> Vec<Vec<Range<usize>>> {
        let mut starts: Vec<Vec<usize>> = Vec::new();
        let mut latest = BTreeMap::new();
        for (at, step) in self.steps.iter().enumerate().filter(|(_, step)| step.round > 0) {
            let key = (step.file, step.line, step.depth);
            if step.round == 1 || !latest.contains_key(&key) {
                latest.insert(key, starts.len());
                starts.push(Vec::new());
            }
            starts[latest[&key]].push(at);
        }
        starts.iter().map(|starts| starts.windows(2).map(|pair| pair[0]..pair[1]).collect()).collect()
    }

    /// Returns how many rounds each step is away from an end of its loops. A round counts as an end if it has the
    /// focus, or runs a line for the first time.
    fn distances_from_loop_ends(&self) -> Vec<usize> {
        let mut seen = BTreeSet::new();
        let is_new: Vec<bool> = self.steps.iter().map(|step| seen.insert((step.file, step.line))).collect();

        let mut distances = vec![0; self.steps.len()];
        for rounds in self.loops() {
            // If the recorder has folded the rest of the loop, these are not its last rounds.
            let is_cut = rounds.last().is_some_and(|last| self.steps[last.end].kind == Kind::Fold);
            for (number, round) in rounds.iter().enumerate() {
                if round.contains(&self.focus) || is_new[round.clone()].contains(&true) {
                    continue;
                }
                let distance = if is_cut { number } else { number.min(rounds.len() - 1 - number) };
                for known in &mut distances[round.clone()] {
                    *known = distance.max(*known);
                }
            }
        }
        distances
    }

    /// Returns whether each step stays. A call and its return stay if any step between them does.
    fn choose(&self, detail: Detail, distances: &[usize]) -> Vec<bool> {
        let mut stays = vec![false; self.steps.len()];
        let mut calls: Vec<usize> = Vec::new();
        for (at, step) in self.steps.iter().enumerate() {
            let outer_depth = step.outer_depth();
            calls.retain(|call| self.steps[*call].depth <= outer_depth);
            if step.kind == Kind::Call {
                calls.push(at);
            }

            let is_near = at.abs_diff(self.focus) <= detail.window;
            let is_wanted = distances[at] < detail.rounds && step.depth <= detail.depth && is_near;
            let ends_shown_call = step.kind == Kind::Return && calls.last().is_some_and(|call| stays[*call]);
            if is_wanted || ends_shown_call || at == self.focus {
                stays[at] = true;
                for call in &calls {
                    stays[*call] = true;
                }
            }
        }
        stays
    }

    fn keep_only(&self, stays: &[bool]) -> Self {
        let mut kept = Self { files: self.files.clone(), end: self.end, ..Self::default() };
        for (at, step) in self.steps.iter().enumerate() {
            let is_hidden = !stays[at] || step.kind == Kind::Fold;
            let open_fold = kept.steps.last_mut().filter(|last| last.kind == Kind::Fold);
            match open_fold {
                Some(fold) if is_hidden && fold.depth <= step.outer_depth() => fold.absorb(step),
                _ if is_hidden => {
                    let Step { file, line, .. } = *step;
                    let mut fold = Step { kind: Kind::Fold, file, line, depth: step.outer_depth(), ..Step::default() };
                    fold.absorb(step);
                    kept.steps.push(fold);
                }
                _ => kept.steps.push(step.clone()),
            }

            if at == self.focus {
                kept.focus = kept.steps.len() - 1;
            }
        }
        kept
    }
}

impl Step {
    /// Returns the depth, or for a call the depth of its caller.
    fn outer_depth(&self) -> usize {
        self.depth.saturating_sub(usize::from(self.kind == Kind::Call))
    }

    /// Adds a step to this fold.
    fn absorb(&mut self, step: &Self) {
        let is_own_loop = (step.file, step.line, step.depth) == (self.file, self.line, self.depth);
        let (count, rounds) = match step.kind {
            Kind::Fold => (step.count, step.rounds),
            _ => (1, u32::from(step.round > 0 && step.holds != Some(false))),
        };
        self.count = self.count.saturating_add(count);
        if is_own_loop {
            self.rounds = self.rounds.saturating_add(rounds);
        }

        if self.output.chars().count() <= MAX_TEXT_CHARS {
            self.output.push_str(&step.output);
            shorten(&mut self.output, MAX_TEXT_CHARS);
        }

        if step.depth == self.depth {
            for variable in &step.values {
                self.absorb_changes(step, &variable.0);
                assign(&mut self.values, variable);
            }
        }
    }

    /// Adds a step's changes to the parts of a variable, as long as the fold can list all of them.
    fn absorb_changes(&mut self, step: &Self, name: &str) {
        let is_whole = |step: &Self| step.assignments().iter().any(|(path, _)| path == name);
        let is_incomplete = is_whole(self) || is_whole(step);
        for change in step.changes_of(name) {
            // One path can contain another, so the order matters.
            self.changes.retain(|(path, _)| *path != change.0);
            self.changes.push(change.clone());
        }
        if is_incomplete || self.changes_of(name).count() > MAX_CHANGES {
            self.changes.retain(|(path, _)| root(path) != name);
        }
    }
}

fn assign(variables: &mut Vec<Variable>, new: &Variable) {
    match variables.iter_mut().find(|(name, _)| *name == new.0) {
        Some(variable) => variable.clone_from(new),
        None => variables.push(new.clone()),
    }
}
