//! The workload: each client sends random operations to random nodes, one at a time, and records the results in
//! histories.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use crate::chaos::availability::AvailabilityTracker;
use crate::chaos::check::key::{KeyAnswer, KeyCall};
use crate::chaos::check::list::{Add, ListRead};
use crate::chaos::check::models::{RegisterOp, RegisterValue, VersionedOp, VersionedRet};
use crate::chaos::check::{Clock, Entry, Finding, Nanos};
use crate::chaos::dice::Dice;
use crate::chaos::round::{REGISTERS, Round, TrackedKey, TrackedRegister, lock};
use crate::chaos::service::{Answer, Change, Query, ReadResult, Refusal, Service, WriteResult};

/// The maximum number of tries for one write, across all nodes.
const MAX_TRIES: u64 = 6;
/// The number of idempotency keys that count as recent. Half of the replays use a recent key. The other half choose
/// from all keys, so some keys are replayed minutes after their first use.
const RECENT_KEYS: usize = 50;
/// Refusal reasons that are expected outcomes rather than violations.
const STALE_REVISION: &str = "STALE_REVISION";
const KEY_REUSED: &str = "KEY_REUSED";

/// The state that all clients share.
#[derive(Debug)]
pub struct World<S> {
    /// The system under test: a real cluster or a fake.
    pub service: S,
    /// The clock that timestamps every history.
    pub clock: Clock,
    /// Tracks acknowledged writes and the pauses between them.
    pub pulse: AvailabilityTracker,
    /// The violations found so far.
    pub findings: Mutex<Vec<Finding>>,
    /// All rounds so far. The last one is the current round.
    pub rounds: Mutex<Vec<Arc<Round>>>,
    /// The number of recorded operations.
    pub operations: AtomicU64,
    /// The number of writes with an unknown outcome.
    pub unknown: AtomicU64,
    keys: Mutex<Vec<Arc<TrackedKey>>>,
    next_value: AtomicU64,
    stop: AtomicBool,
}

/// The outcome of a write after all retries.
enum Outcome {
    Done(WriteResult),
    Refused(Refusal),
    NotDone,
    Unknown,
}

/// How a submission uses its idempotency key. It sends one request, or sends the same request twice concurrently, or
/// sends two different requests that compete for the key.
#[derive(Clone, Copy, PartialEq, Eq)]
enum KeyUsage {
    Single,
    Duplicated,
    Contested,
}

impl<S: Service> World<S> {
    /// Creates the shared state. No round is open yet.
    pub fn new(service: S) -> Self {
        Self {
            service,
            clock: Clock::start(),
            pulse: AvailabilityTracker::default(),
            findings: Mutex::default(),
            rounds: Mutex::default(),
            operations: AtomicU64::new(0),
            unknown: AtomicU64::new(0),
            keys: Mutex::default(),
            next_value: AtomicU64::new(1),
            stop: AtomicBool::new(false),
        }
    }

    /// Tells the clients to stop after their current operation.
    pub fn stop(&self) {
        self.stop.store(true, Ordering::Relaxed);
    }

    /// Returns true if the clients were told to stop.
    pub fn is_stopped(&self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }

    /// Records a violation.
    pub fn add_finding(&self, finding: Finding) {
        lock(&self.findings).push(finding);
    }

    /// Records a violation that has no history to show.
    pub fn report_violation(&self, key: &str, message: impl Into<String>) {
        self.add_finding(Finding::new(key, message, Vec::new()));
    }

    /// Opens a new round, which the clients use for their next operations. Returns the previous round.
    pub async fn next_round(&self) -> Result<Option<Arc<Round>>, String> {
        let previous = lock(&self.rounds).last().cloned();
        let number = previous.as_ref().map_or(1, |round| round.number + 1);
        let revision = self.service.open_round(number, REGISTERS).await?;
        lock(&self.rounds).push(Arc::new(Round::new(number, self.service.students(), revision)));
        Ok(previous)
    }

    /// Reads an object through one node and records the result. Returns an error if the node gave no answer.
    pub async fn read(&self, round: &Round, client: u32, node: u32, query: Query) -> Result<(), String> {
        let call = self.clock.now();
        let answer = self.service.read(node, query).await;
        let end = self.clock.now();
        match answer {
            Answer::Done(result) => {
                self.operations.fetch_add(1, Ordering::Relaxed);
                record_read(round, query, result, CallInfo { client, node, call, end });
                Ok(())
            }
            Answer::Refused(refusal) => {
                self.report_unexpected_refusal(&format!("{query:?} at node {node}"), &refusal);
                Ok(())
            }
            Answer::NotDone(why) | Answer::Unknown(why) => Err(why),
        }
    }

    /// Tries one write through the given node and records the result. Returns true if the write was acknowledged.
    pub async fn write_through(&self, round: &Round, client: u32, node: u32) -> bool {
        let value = self.next_value.fetch_add(1, Ordering::Relaxed);
        let key = ulid::Ulid::generate().to_string();
        let call = self.clock.now();
        let answer = self.service.change(node, &key, Change::Name { round: round.number, register: 0, value }).await;
        let end = match answer {
            Answer::Done(WriteResult::Name(value)) => Some((self.clock.now(), RegisterValue(value))),
            Answer::Unknown(_) => None,
            Answer::Done(_) | Answer::NotDone(_) => return false,
            Answer::Refused(refusal) => {
                self.report_unexpected_refusal(&format!("write {value} at node {node}"), &refusal);
                return false;
            }
        };
        let done = end.is_some();
        self.operations.fetch_add(1, Ordering::Relaxed);
        round.names[0].record(Entry { client, node, op: RegisterOp::Write(value), call, end });
        done
    }

    /// Records a violation for a refusal that can't be explained by any ordering of the clients' operations.
    fn report_unexpected_refusal(&self, operation: &str, refusal: &Refusal) {
        self.report_violation(operation, format!("refused without a reason: {refusal}"));
    }
}

/// The client, node, start time and end time of a call.
#[derive(Clone, Copy)]
struct CallInfo {
    client: u32,
    node: u32,
    call: Nanos,
    end: Nanos,
}

impl CallInfo {
    fn entry<O, R>(self, op: O, ret: R) -> Entry<O, R> {
        Entry { client: self.client, node: self.node, op, call: self.call, end: Some((self.end, ret)) }
    }
}

fn record_read(round: &Round, query: Query, result: ReadResult, info: CallInfo) {
    match (query, result) {
        (Query::Name { register, .. }, ReadResult::Name(value)) => {
            round.names[register as usize].record(info.entry(RegisterOp::Read, RegisterValue(value)));
        }
        (Query::Title { .. }, ReadResult::Title(version)) => {
            round.title.observe_revision(version.revision);
            round.title.record(info.entry(VersionedOp::Read, VersionedRet::At(version)));
        }
        (Query::Draft { student, .. }, ReadResult::Draft(version)) => {
            let cell = &round.drafts[student as usize];
            cell.observe_revision(version.map_or(0, |version| version.revision));
            cell.record(info.entry(VersionedOp::Read, version.map_or(VersionedRet::Absent, VersionedRet::At)));
        }
        (Query::Attempts { student, .. }, ReadResult::Attempts(values)) => {
            let CallInfo { client, node, call, end } = info;
            round.attempts[student as usize]
                .record(|list| list.reads.push(ListRead { client, node, call, end, values }));
        }
        (query, result) => unreachable!("{query:?} is never answered with {result:?}"),
    }
}

/// A workload client with its own random number generator.
pub struct Client<S> {
    world: Arc<World<S>>,
    number: u32,
    dice: Dice,
}

impl<S: Service> Client<S> {
    /// Creates a client. Its random choices are determined by `seed` and `number`.
    pub fn new(world: Arc<World<S>>, number: u32, seed: u64) -> Self {
        Self { world, number, dice: Dice::new(seed, u64::from(number) + 1) }
    }

    /// Runs random operations until `World::stop` is called.
    pub async fn work(mut self) {
        while !self.world.is_stopped() {
            let round = lock(&self.world.rounds).last().cloned();
            let entered = round.as_ref().and_then(|round| round.enter());
            let (Some(round), Some(_entered)) = (round, entered) else {
                tokio::time::sleep(Duration::from_millis(5)).await;
                continue;
            };
            self.run_random_operation(&round).await;
        }
    }

    async fn run_random_operation(&mut self, round: &Arc<Round>) {
        let students = self.world.service.students();
        // Favour low indexes so that operations often hit the same object.
        let register = self.dice.below_u32(REGISTERS).min(self.dice.below_u32(REGISTERS));
        let student = self.dice.below_u32(students).min(self.dice.below_u32(students));
        let number = round.number;
        match self.dice.below(100) {
            0..28 => self.read(round, Query::Name { round: number, register }).await,
            28..45 => self.write_name(round, register).await,
            45..53 => self.read(round, Query::Title { round: number }).await,
            53..60 => self.swap_title(round).await,
            60..70 => self.read(round, Query::Draft { round: number, student }).await,
            70..80 => self.save_draft(round, student).await,
            80..89 => self.submit(round, student).await,
            89..92 => self.repeat_old_key().await,
            _ => self.read(round, Query::Attempts { round: number, student }).await,
        }
    }

    fn random_node(&mut self) -> u32 {
        1 + self.dice.below_u32(self.world.service.nodes())
    }

    fn next_value(&self) -> u64 {
        self.world.next_value.fetch_add(1, Ordering::Relaxed)
    }

    /// Derives a separate random number generator for a concurrent request.
    fn fork_dice(&mut self) -> Dice {
        Dice::new(self.dice.roll(), 0)
    }

    async fn read(&mut self, round: &Round, query: Query) {
        let node = self.random_node();
        if self.world.read(round, self.number, node, query).await.is_err() {
            // Back off to avoid flooding a node that can't answer.
            tokio::time::sleep(self.dice.millis(5, 50)).await;
        }
    }

    /// Sends a write to random nodes, always with the same idempotency key. Stops when a node answers, or after a
    /// randomly chosen number of tries.
    async fn change(&mut self, change: Change) -> (Outcome, CallInfo) {
        let key = ulid::Ulid::generate().to_string();
        let mut info = CallInfo { client: self.number, node: 0, call: self.world.clock.now(), end: 0 };
        let mut outcome = Outcome::NotDone;
        for _ in 0..self.dice.between(1, MAX_TRIES) {
            info.node = self.random_node();
            let answer = self.world.service.change(info.node, &key, change).await;
            info.end = self.world.clock.now();
            match answer {
                Answer::Done(changed) => {
                    self.world.pulse.record_ack(info.end);
                    return (Outcome::Done(changed), info);
                }
                Answer::Refused(refusal) => return (Outcome::Refused(refusal), info),
                Answer::Unknown(_) => outcome = Outcome::Unknown,
                Answer::NotDone(_) => {}
            }
            tokio::time::sleep(self.dice.millis(5, 150)).await;
        }
        (outcome, info)
    }

    /// Records a write in a register's history. `to_ret` converts the response, or the reason for a refusal, to the
    /// model's return value. It returns `None` for an unexpected refusal.
    fn record_write<M: crate::chaos::check::Model>(
        &self,
        cell: &TrackedRegister<M>,
        op: M::Op,
        (outcome, info): (Outcome, CallInfo),
        to_ret: impl FnOnce(Result<WriteResult, &str>) -> Option<M::Ret>,
    ) {
        let operation = op.to_string();
        let CallInfo { client, node, call, end } = info;
        let ret = match outcome {
            Outcome::NotDone => return,
            Outcome::Unknown => {
                self.world.unknown.fetch_add(1, Ordering::Relaxed);
                None
            }
            Outcome::Done(changed) => to_ret(Ok(changed)),
            Outcome::Refused(refusal) => match to_ret(Err(&refusal.reason)) {
                Some(ret) => Some(ret),
                None => return self.world.report_unexpected_refusal(&format!("{operation} at node {node}"), &refusal),
            },
        };
        self.world.operations.fetch_add(1, Ordering::Relaxed);
        cell.record(Entry { client, node, op, call, end: ret.map(|ret| (end, ret)) });
    }

    async fn write_name(&mut self, round: &Round, register: u32) {
        let value = self.next_value();
        let result = self.change(Change::Name { round: round.number, register, value }).await;
        self.record_write(&round.names[register as usize], RegisterOp::Write(value), result, |answer| match answer {
            Ok(WriteResult::Name(value)) => Some(RegisterValue(value)),
            _ => None,
        });
    }

    async fn swap_title(&mut self, round: &Round) {
        let (expected, value) = (round.title.latest_revision(), self.next_value());
        let result = self.change(Change::Title { round: round.number, expected, value }).await;
        self.record_write(&round.title, VersionedOp::Swap { expected, value }, result, |answer| match answer {
            Ok(WriteResult::Title(version)) => {
                round.title.observe_revision(version.revision);
                Some(VersionedRet::At(version))
            }
            Err(STALE_REVISION) => Some(VersionedRet::Stale),
            _ => None,
        });
    }

    async fn save_draft(&mut self, round: &Round, student: u32) {
        let cell = &round.drafts[student as usize];
        let (base, value) = (cell.latest_revision(), self.next_value());
        let result = self.change(Change::Draft { round: round.number, student, base, value }).await;
        self.record_write(cell, VersionedOp::Save { base, value }, result, |answer| match answer {
            Ok(WriteResult::Draft { revision, conflict }) => {
                cell.observe_revision(revision);
                Some(VersionedRet::Saved { revision, conflict })
            }
            _ => None,
        });
    }

    /// Submits a text with a new idempotency key, using a random `KeyUsage`. If the student's list of attempts is full,
    /// reads that list instead.
    async fn submit(&mut self, round: &Arc<Round>, student: u32) {
        let key = ulid::Ulid::generate().to_string();
        let keyed = Arc::new(TrackedKey { key, round: round.number, student, history: Mutex::default() });
        if !round.attempts[student as usize].try_add_key(&keyed) {
            return self.read(round, Query::Attempts { round: round.number, student }).await;
        }
        let usage = match self.dice.below(10) {
            0..6 => KeyUsage::Single,
            6..8 => KeyUsage::Duplicated,
            _ => KeyUsage::Contested,
        };
        let (one, two, value) = (self.fork_dice(), self.fork_dice(), self.next_value());
        match usage {
            KeyUsage::Single => self.keyed(&keyed, value, one).await,
            KeyUsage::Duplicated => {
                tokio::join!(self.keyed(&keyed, value, one), self.keyed(&keyed, value, two));
            }
            KeyUsage::Contested => {
                let other = self.next_value();
                tokio::join!(self.keyed(&keyed, value, one), self.keyed(&keyed, other, two));
                self.record_append(round, &keyed, other);
            }
        }
        self.record_append(round, &keyed, value);
        lock(&self.world.keys).push(keyed);
    }

    /// Reuses an idempotency key that may be minutes old. Sends either the original request, or a different one that
    /// must be refused with `KEY_REUSED`.
    async fn repeat_old_key(&mut self) {
        let old = {
            let keys = lock(&self.world.keys);
            let among = if self.dice.chance(50) { RECENT_KEYS.min(keys.len()) } else { keys.len() };
            let back = self.dice.index(among);
            keys.len().checked_sub(1 + back).and_then(|at| keys.get(at)).cloned()
        };
        let Some(keyed) = old else { return };
        // Skip keys without a known successful request. Replaying such a key could still add an attempt to a round that
        // has ended.
        let Some(winner) = lock(&keyed.history).winner() else { return };
        let value = if self.dice.chance(70) { winner } else { self.next_value() };
        let dice = self.fork_dice();
        self.keyed(&keyed, value, dice).await;
    }

    /// Submits `value` with the given idempotency key, retrying on random nodes up to `MAX_TRIES` times. Records every
    /// call in the key's history.
    async fn keyed(&self, keyed: &TrackedKey, value: u64, mut dice: Dice) {
        let change = Change::Submit { round: keyed.round, student: keyed.student, value };
        let nodes = self.world.service.nodes();
        for _ in 0..MAX_TRIES {
            let node = 1 + dice.below_u32(nodes);
            let call = self.world.clock.now();
            let answer = self.world.service.change(node, &keyed.key, change).await;
            let end = self.world.clock.now();
            let key_answer = match answer {
                Answer::Done(WriteResult::Submit { value, position, answer }) => {
                    Some(KeyAnswer::Done { value, place: position, answer })
                }
                Answer::Done(other) => unreachable!("a submission is never answered with {other:?}"),
                Answer::Refused(refusal) if refusal.reason == KEY_REUSED => Some(KeyAnswer::Taken),
                Answer::Refused(refusal) => {
                    return self.world.report_unexpected_refusal(&format!("add {value} at node {node}"), &refusal);
                }
                Answer::Unknown(_) => None,
                Answer::NotDone(why) => Some(KeyAnswer::NotDone(why)),
            };
            let answered = matches!(key_answer, Some(KeyAnswer::Done { .. } | KeyAnswer::Taken));
            let unknown = key_answer.is_none();
            if matches!(key_answer, Some(KeyAnswer::Done { .. })) {
                self.world.pulse.record_ack(end);
            }
            self.world.operations.fetch_add(1, Ordering::Relaxed);
            let end = key_answer.map(|key_answer| (end, key_answer));
            lock(&keyed.history).calls.push(KeyCall { client: self.number, node, value, call, end });
            if answered {
                return;
            }
            self.world.unknown.fetch_add(u64::from(unknown), Ordering::Relaxed);
            tokio::time::sleep(dice.millis(5, 150)).await;
        }
    }

    /// Records a finished submission as an append to the student's list. Skips a submission that is known to have had
    /// no effect.
    fn record_append(&self, round: &Round, keyed: &TrackedKey, value: u64) {
        let history = lock(&keyed.history);
        let Some(call) = history.first_call(value) else { return };
        if history.is_preempted(value) {
            return;
        }
        let done = history.calls.iter().filter(|call| call.value == value).find_map(|call| match &call.end {
            Some((at, KeyAnswer::Done { place, .. })) => Some((call.node, *at, *place)),
            _ => None,
        });
        let node = done.map_or(0, |(node, ..)| node);
        let end = done.map(|(_, at, place)| (at, place));
        let add = Add { client: self.number, node, value, call, end };
        round.attempts[keyed.student as usize].record(|list| list.adds.push(add));
    }
}
