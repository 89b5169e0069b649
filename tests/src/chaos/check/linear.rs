//! Searches for a linearization, using Wing and Gong's algorithm with Lowe's memoization.
//!
//! The search orders the operations one at a time. A remaining operation may come next if it was invoked before the
//! earliest response among the remaining operations.
//!
//! Two partial orderings that contain the same operations and reach the same state can continue in the same ways. So
//! each (operation set, state) pair is explored only once. A read that matches the current state is placed next,
//! without trying alternatives. A read changes nothing, so placing it early can't rule out a valid order.

use std::collections::HashSet;
use std::fmt;
use std::hash::Hash;

use super::history::{Entry, Nanos};

/// How many (operation set, state) pairs the search visits before it gives up with `Verdict::Undecided`.
const MAX_VISITED: usize = 4_000_000;

/// The recorded operations on one key of model `M`.
pub type History<M> = Vec<Entry<<M as Model>::Op, <M as Model>::Ret>>;

/// A sequential specification: how a key behaves if operations run one at a time.
pub trait Model: Clone {
    /// The key's state. It must include everything that affects later responses.
    type State: Clone + Eq + Hash;
    /// An operation on the key.
    type Op: Clone + fmt::Display;
    /// The response to an operation.
    type Ret: Clone + fmt::Display;

    /// Returns the state before the first operation.
    fn initial(&self) -> Self::State;

    /// Applies `op` to `state` and returns the new state, or `None` if the response `ret` is impossible in `state`. If
    /// `ret` is `None`, the operation took effect but its response was lost.
    fn step(&self, state: &Self::State, op: &Self::Op, ret: Option<&Self::Ret>) -> Option<Self::State>;

    /// Returns true if `op` never changes the state.
    fn is_read(op: &Self::Op) -> bool;

    /// Speeds up the search by inferring the outcome of unanswered operations from the rest of the history. The
    /// returned history must be linearizable if and only if the input is.
    fn infer_outcomes(&self, history: History<Self>) -> (Self, History<Self>) {
        (self.clone(), history)
    }

    /// Shrinks a history by removing the operation at the given index, along with all operations that observed that
    /// operation's effect. A linearizable history must stay linearizable. Returns `None` if the operation can't be
    /// removed.
    fn without(_history: &[Entry<Self::Op, Self::Ret>], _index: usize) -> Option<History<Self>> {
        None
    }
}

/// The result of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Some order of the operations explains all responses.
    Linearizable,
    /// No order of the operations explains all responses.
    Violation,
    /// The search reached its limit and gave up. The history doesn't count as linearizable.
    Undecided,
}

/// Checks whether the history of one key is linearizable.
pub fn check<M: Model>(model: &M, history: &[Entry<M::Op, M::Ret>]) -> Verdict {
    // An unanswered read carries no information.
    let relevant = history.iter().filter(|entry| entry.end.is_some() || !M::is_read(&entry.op)).cloned().collect();
    let (model, mut entries) = model.infer_outcomes(relevant);
    // Sort unanswered operations last, so that they are only tried when nothing else fits.
    entries.sort_by_key(|entry| (entry.end.is_none(), entry.call, entry.deadline()));
    Search {
        model: &model,
        answered: entries.iter().take_while(|entry| entry.end.is_some()).count(),
        entries: &entries,
    }
    .run()
}

struct Search<'a, M: Model> {
    model: &'a M,
    entries: &'a [Entry<M::Op, M::Ret>],
    /// The number of answered operations, which come first in `entries`.
    answered: usize,
}

/// One level of the depth-first search.
struct Frame<S> {
    state: S,
    taken: OpSet,
    /// The number of answered operations that are not yet ordered.
    remaining: usize,
    candidates: Vec<usize>,
    next: usize,
}

impl<M: Model> Search<'_, M> {
    fn run(&self) -> Verdict {
        let taken = OpSet::empty(self.entries.len());
        let mut stack = vec![self.frame(self.model.initial(), taken, self.answered)];
        let mut visited = HashSet::new();
        while let Some(frame) = stack.last_mut() {
            if frame.remaining == 0 {
                return Verdict::Linearizable;
            }
            let Some(&index) = frame.candidates.get(frame.next) else {
                stack.pop();
                continue;
            };
            frame.next += 1;
            let entry = &self.entries[index];
            let Some(state) = self.model.step(&frame.state, &entry.op, entry.ret()) else { continue };
            if M::is_read(&entry.op) {
                frame.next = frame.candidates.len();
            }
            let taken = frame.taken.with(index);
            let remaining = frame.remaining - usize::from(index < self.answered);
            if !visited.insert((taken.clone(), state.clone())) {
                continue;
            }
            if visited.len() > MAX_VISITED {
                return Verdict::Undecided;
            }
            let next = self.frame(state, taken, remaining);
            stack.push(next);
        }
        Verdict::Violation
    }

    fn frame(&self, state: M::State, taken: OpSet, remaining: usize) -> Frame<M::State> {
        let candidates = self.candidates(&taken);
        Frame { state, taken, remaining, candidates, next: 0 }
    }

    /// Returns the operations that may come next: reads first, then other answered operations, then unanswered ones.
    fn candidates(&self, taken: &OpSet) -> Vec<usize> {
        let mut earliest = Nanos::MAX;
        let mut found = Vec::new();
        for (index, entry) in self.entries[..self.answered].iter().enumerate().skip(taken.first_missing()) {
            if entry.call > earliest {
                break;
            }
            if !taken.contains(index) {
                earliest = earliest.min(entry.deadline());
                found.push(index);
            }
        }
        found.retain(|index| self.entries[*index].call <= earliest);
        found.sort_by_key(|index| !M::is_read(&self.entries[*index].op));
        let unanswered = (self.answered..self.entries.len()).take_while(|index| self.entries[*index].call <= earliest);
        found.extend(unanswered.filter(|index| !taken.contains(*index)));
        found
    }
}

/// A bit set of operation indexes.
#[derive(Clone, PartialEq, Eq, Hash)]
struct OpSet(Box<[u64]>);

impl OpSet {
    fn empty(capacity: usize) -> Self {
        Self(vec![0; capacity.div_ceil(64)].into())
    }

    fn contains(&self, index: usize) -> bool {
        self.0[index / 64] >> (index % 64) & 1 == 1
    }

    fn with(&self, index: usize) -> Self {
        let mut with = self.clone();
        with.0[index / 64] |= 1 << (index % 64);
        with
    }

    /// Returns the lowest index that is not in the set, or the number of bits if the set is full.
    fn first_missing(&self) -> usize {
        let full = self.0.iter().take_while(|word| **word == u64::MAX).count();
        full * 64 + self.0.get(full).map_or(0, |word| word.trailing_ones() as usize)
    }
}
