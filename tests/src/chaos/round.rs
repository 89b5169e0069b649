//! A round is a set of short-lived keys and their histories. Clients only use a key for a few seconds, so the key's
//! history stays short enough to search. Every key is read once more at the end of the run.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::sync::{OwnedRwLockReadGuard, OwnedRwLockWriteGuard, RwLock};

use crate::chaos::check::key::{self, KeyHistory};
use crate::chaos::check::list::{self, ListHistory};
use crate::chaos::check::models::{Register, Version, Versioned};
use crate::chaos::check::{Entry, Finding, Model, shrink};
use crate::chaos::service::Query;

/// The number of plain registers per round. Each register is a user's name.
pub const REGISTERS: u32 = 4;

/// The maximum number of idempotency keys per list of attempts. The list is often read in full, so it has to fit in one
/// page.
const MAX_KEYS_PER_LIST: usize = 200;

/// A register of model `M`, with its recorded history.
#[derive(Debug)]
pub struct TrackedRegister<M: Model> {
    name: String,
    model: M,
    history: Mutex<Vec<Entry<M::Op, M::Ret>>>,
    /// The highest revision that any client has seen. Only versioned registers use this.
    latest_revision: AtomicU64,
}

impl<M: Model> TrackedRegister<M> {
    fn new(name: String, model: M) -> Self {
        Self { name, model, history: Mutex::default(), latest_revision: AtomicU64::new(0) }
    }

    /// Appends an operation to the history.
    pub fn record(&self, entry: Entry<M::Op, M::Ret>) {
        lock(&self.history).push(entry);
    }

    fn operations(&self) -> usize {
        lock(&self.history).len()
    }

    /// Returns the highest revision that any client has seen.
    pub fn latest_revision(&self) -> u64 {
        self.latest_revision.load(Ordering::Relaxed)
    }

    /// Records that a client has seen `revision`.
    pub fn observe_revision(&self, revision: u64) {
        self.latest_revision.fetch_max(revision, Ordering::Relaxed);
    }

    fn verify(&self, results: &mut VerifyResults) {
        let history = lock(&self.history);
        let (finding, undecided) = shrink::check_and_shrink(&self.name, &self.model, &history);
        results.findings.extend(finding);
        results.undecided += u64::from(undecided);
        results.count(history.len());
    }
}

/// One student's attempts in a round: the list's history, and the idempotency keys used to append to it.
#[derive(Debug)]
pub struct Attempts {
    name: String,
    list: Mutex<ListHistory>,
    keys: Mutex<Vec<Arc<TrackedKey>>>,
}

impl Attempts {
    /// Records an append or a read by passing the list's history to the given closure.
    pub fn record(&self, record: impl FnOnce(&mut ListHistory)) {
        record(&mut lock(&self.list));
    }

    /// Registers a new idempotency key. If the list already has `MAX_KEYS_PER_LIST` keys, registers nothing and returns
    /// false.
    pub fn try_add_key(&self, tracked: &Arc<TrackedKey>) -> bool {
        let mut keys = lock(&self.keys);
        let has_capacity = keys.len() < MAX_KEYS_PER_LIST;
        if has_capacity {
            keys.push(Arc::clone(tracked));
        }
        has_capacity
    }

    fn verify(&self, results: &mut VerifyResults) {
        let mut history = lock(&self.list).clone();
        let keys = lock(&self.keys);
        for tracked in keys.iter() {
            let calls = lock(&tracked.history);
            results.findings.extend(key::check_key(&format!("{}, key {}", self.name, tracked.key), &calls));
            results.count(calls.calls.len());
            // If another request used the key first, an unanswered append can't have taken effect. Drop that append, so
            // that finding its value in the list counts as a violation.
            history.adds.retain(|add| add.end.is_some() || !calls.is_preempted(add.value));
            for call in &calls.calls {
                history.calls_by_value.entry(call.value).or_insert_with(|| calls.rows());
            }
        }
        results.findings.extend(list::check_list(&self.name, &history));
        results.count(history.reads.len());
    }
}

/// An idempotency key and the calls made with it.
#[derive(Debug)]
pub struct TrackedKey {
    /// The idempotency key as it is sent to the cluster.
    pub key: String,
    /// The number of the round that the key belongs to.
    pub round: u32,
    /// The student who uses the key.
    pub student: u32,
    /// The calls made with the key.
    pub history: Mutex<KeyHistory>,
}

/// The combined results of verifying several histories.
#[derive(Debug, Default)]
pub struct VerifyResults {
    /// The violations found.
    pub findings: Vec<Finding>,
    /// The number of keys for which the linearizability search gave up.
    pub undecided: u64,
    /// The number of operations verified.
    pub operations: u64,
    /// The number of keys verified.
    pub keys: u64,
}

impl VerifyResults {
    fn count(&mut self, operations: usize) {
        self.operations += u64::try_from(operations).unwrap_or(u64::MAX);
        self.keys += 1;
    }

    /// Merges `other` into these results.
    pub fn add(&mut self, other: Self) {
        self.findings.extend(other.findings);
        self.undecided += other.undecided;
        self.operations += other.operations;
        self.keys += other.keys;
    }
}

/// The keys that clients use during one round, with their histories.
#[derive(Debug)]
pub struct Round {
    /// The round's number.
    pub number: u32,
    /// The users' names, which act as plain registers.
    pub names: Vec<TrackedRegister<Register>>,
    /// The assignment's title, which acts as a compare-and-set register.
    pub title: TrackedRegister<Versioned>,
    /// A draft for each student.
    pub drafts: Vec<TrackedRegister<Versioned>>,
    /// The attempts of each student.
    pub attempts: Vec<Attempts>,
    gate: Arc<RwLock<()>>,
}

impl Round {
    /// Creates a round whose assignment starts at `title_revision`.
    pub fn new(number: u32, students: u32, title_revision: u64) -> Self {
        let name = |register| TrackedRegister::new(format!("round {number}, name {register}"), Register::default());
        let draft =
            |student| TrackedRegister::new(format!("round {number}, draft of student {student}"), Versioned::default());
        let attempts = |student| Attempts {
            name: format!("round {number}, attempts of student {student}"),
            list: Mutex::default(),
            keys: Mutex::default(),
        };
        let title = Versioned::new(Version { revision: title_revision, value: 0 });
        let title = TrackedRegister::new(format!("round {number}, title"), title);
        title.observe_revision(title_revision);
        Self {
            number,
            names: (0..REGISTERS).map(name).collect(),
            title,
            drafts: (0..students).map(draft).collect(),
            attempts: (0..students).map(attempts).collect(),
            gate: Arc::default(),
        }
    }

    /// Returns a guard that a client holds during an operation, or `None` if the round is closed.
    pub fn enter(&self) -> Option<OwnedRwLockReadGuard<()>> {
        Arc::clone(&self.gate).try_read_owned().ok()
    }

    /// Waits for all running operations to finish. No new operation can start while the returned guard is held.
    pub async fn close(&self) -> OwnedRwLockWriteGuard<()> {
        Arc::clone(&self.gate).write_owned().await
    }

    /// Returns a read request for every register and list in the round.
    pub fn all_reads(&self) -> Vec<Query> {
        let round = self.number;
        let students = u32::try_from(self.drafts.len()).unwrap_or(0);
        let names = (0..REGISTERS).map(move |register| Query::Name { round, register });
        let drafts = (0..students).map(move |student| Query::Draft { round, student });
        let attempts = (0..students).map(move |student| Query::Attempts { round, student });
        names.chain([Query::Title { round }]).chain(drafts).chain(attempts).collect()
    }

    /// Returns the number of operations recorded on the round's registers.
    pub fn operations(&self) -> usize {
        let names: usize = self.names.iter().map(TrackedRegister::operations).sum();
        let drafts: usize = self.drafts.iter().map(TrackedRegister::operations).sum();
        names + drafts + self.title.operations()
    }

    /// Verifies the history recorded so far for every key.
    pub fn verify(&self) -> VerifyResults {
        let mut results = VerifyResults::default();
        self.names.iter().for_each(|register| register.verify(&mut results));
        self.title.verify(&mut results);
        self.drafts.iter().for_each(|register| register.verify(&mut results));
        self.attempts.iter().for_each(|attempts| attempts.verify(&mut results));
        results
    }
}

/// Locks a mutex, ignoring poisoning. Only use this for data that stays valid if a thread panics while holding the
/// lock.
pub fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
