//! Runs the real chaos clients and checkers against an in-memory store. A correct store must pass, and each deliberate
//! flaw must be detected.

use std::collections::{BTreeMap, HashMap};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use lectern_tests::chaos::check::Finding;
use lectern_tests::chaos::check::models::Version;
use lectern_tests::chaos::dice::Dice;
use lectern_tests::chaos::round::lock;
use lectern_tests::chaos::service::{Answer, Change, Query, ReadResult, Refusal, Service, WriteResult};
use lectern_tests::chaos::workload::{Client, World};

/// The number of operations per round. This is enough to trigger flaws that affect 1 in 100 operations.
const OPERATIONS: u64 = 2_500;
const ROUNDS: u32 = 2;
const CLIENTS: u32 = 12;
/// How many runs to try before concluding that a flaw isn't detected.
const MAX_RUNS: u32 = 5;

/// A deliberate bug in the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Flaw {
    Nothing,
    /// Node 3 serves reads from an outdated copy of the tables.
    StaleReads,
    /// Some name writes are acknowledged but not stored.
    LostNames,
    /// Some submissions are acknowledged but not stored.
    LostTexts,
    /// Title writes ignore the expected revision.
    BlindSwaps,
    /// If a write's response is lost, the retry applies the write again.
    AppliedTwice,
    /// A different request can reuse an idempotency key.
    SharedKeys,
    /// A write is reported as not done, but is applied anyway.
    FalseNotDone,
    /// Some reads return values that were never written.
    InventedValues,
}

#[derive(Clone, Default)]
struct Tables {
    names: BTreeMap<(u32, u32), u64>,
    titles: BTreeMap<u32, Version>,
    drafts: BTreeMap<(u32, u32), Version>,
    attempts: BTreeMap<(u32, u32), Vec<u64>>,
}

struct State {
    tables: Tables,
    /// The outdated copy that node 3 reads from with `Flaw::StaleReads`.
    stale_tables: Tables,
    keys: HashMap<String, (Change, Result<WriteResult, Refusal>)>,
    dice: Dice,
}

/// An in-memory stand-in for a cluster of three nodes.
struct Store {
    flaw: Flaw,
    state: Mutex<State>,
}

/// The simulated network outcome of a write.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Delivery {
    Answered,
    /// The write is applied, but its response is lost.
    AnswerLost,
    /// The request is lost, so the write isn't applied and the caller gets no response.
    CallLost,
    /// The write isn't applied, and the caller is told so.
    Rejected,
}

impl Store {
    fn new(flaw: Flaw) -> Self {
        let state = State {
            tables: Tables::default(),
            stale_tables: Tables::default(),
            keys: HashMap::new(),
            dice: Dice::new(1, 0),
        };
        Self { flaw, state: Mutex::new(state) }
    }

    /// Sleeps briefly, so that calls overlap and each call takes effect at some point between its start and its end.
    async fn network_delay(&self) {
        let millis = lock(&self.state).dice.millis(0, 2);
        tokio::time::sleep(millis).await;
    }
}

fn refused(reason: &str) -> Refusal {
    Refusal { reason: reason.into(), message: String::new() }
}

impl State {
    /// Decides whether the network delivers a write and its response. For about 1 in 40 keys, the first call is applied
    /// but no call ever gets a response.
    fn pick_delivery(&mut self, key: &str) -> Delivery {
        if key.bytes().map(u64::from).sum::<u64>().is_multiple_of(40) {
            return if self.keys.contains_key(key) { Delivery::CallLost } else { Delivery::AnswerLost };
        }
        match self.dice.below(100) {
            0..2 => Delivery::AnswerLost,
            2 => Delivery::CallLost,
            3 => Delivery::Rejected,
            _ => Delivery::Answered,
        }
    }

    /// Applies a write at most once per idempotency key.
    fn apply(&mut self, flaw: Flaw, key: &str, change: Change) -> Result<WriteResult, Refusal> {
        match self.keys.get(key) {
            Some((first, outcome)) if *first == change => return outcome.clone(),
            Some(_) if flaw != Flaw::SharedKeys => return Err(refused("KEY_REUSED")),
            Some(_) | None => {}
        }
        if self.dice.chance(10) {
            self.stale_tables = self.tables.clone();
        }
        let outcome = self.execute(flaw, change);
        self.keys.insert(key.into(), (change, outcome.clone()));
        outcome
    }

    fn execute(&mut self, flaw: Flaw, change: Change) -> Result<WriteResult, Refusal> {
        let lost = self.dice.chance(2);
        match change {
            Change::Name { round, register, value } => {
                if !(flaw == Flaw::LostNames && lost) {
                    self.tables.names.insert((round, register), value);
                }
                Ok(WriteResult::Name(value))
            }
            Change::Title { round, expected, value } => {
                let title = self.tables.titles.entry(round).or_default();
                if title.revision != expected && flaw != Flaw::BlindSwaps {
                    return Err(refused("STALE_REVISION"));
                }
                *title = Version { revision: expected + 1, value };
                Ok(WriteResult::Title(*title))
            }
            Change::Draft { round, student, base, value } => {
                let draft = self.tables.drafts.entry((round, student)).or_default();
                let conflict = (draft.revision != base).then_some(draft.revision);
                *draft = Version { revision: draft.revision + 1, value };
                Ok(WriteResult::Draft { revision: draft.revision, conflict })
            }
            Change::Submit { round, student, value } => {
                let attempts = self.tables.attempts.entry((round, student)).or_default();
                attempts.push(value);
                let position = u64::try_from(attempts.len()).expect("the length fits in u64");
                if flaw == Flaw::LostTexts && lost {
                    attempts.pop();
                }
                Ok(WriteResult::Submit { value, position, answer: format!("{value} at {position}").into_bytes() })
            }
        }
    }
}

impl Service for Store {
    fn nodes(&self) -> u32 {
        3
    }

    fn students(&self) -> u32 {
        2
    }

    async fn open_round(&self, round: u32, registers: u32) -> Result<u64, String> {
        let mut state = lock(&self.state);
        for register in 0..registers {
            state.tables.names.insert((round, register), 0);
        }
        state.tables.titles.insert(round, Version { revision: 1, value: 0 });
        state.stale_tables = state.tables.clone();
        Ok(1)
    }

    async fn change(&self, _node: u32, key: &str, change: Change) -> Answer<WriteResult> {
        self.network_delay().await;
        let answer = {
            let mut state = lock(&self.state);
            let delivery = state.pick_delivery(key);
            let done = match delivery {
                Delivery::Answered | Delivery::AnswerLost => Some(state.apply(self.flaw, key, change)),
                Delivery::Rejected if self.flaw == Flaw::FalseNotDone => Some(state.apply(self.flaw, key, change)),
                Delivery::CallLost | Delivery::Rejected => None,
            };
            if delivery == Delivery::AnswerLost && self.flaw == Flaw::AppliedTwice {
                state.keys.remove(key);
            }
            match (delivery, done) {
                (Delivery::Answered, Some(Ok(changed))) => Answer::Done(changed),
                (Delivery::Answered, Some(Err(refusal))) => Answer::Refused(refusal),
                (Delivery::Rejected, _) => Answer::NotDone("NO_LEADER".into()),
                _ => Answer::Unknown("no answer".into()),
            }
        };
        self.network_delay().await;
        answer
    }

    async fn write_ballast(&self, _node: u32) {}

    async fn begin_upload(&self, _node: u32) -> Answer<()> {
        Answer::Done(())
    }

    async fn read(&self, node: u32, query: Query) -> Answer<ReadResult> {
        self.network_delay().await;
        let seen = {
            let mut state = lock(&self.state);
            let invented = self.flaw == Flaw::InventedValues && state.dice.chance(1);
            let behind = self.flaw == Flaw::StaleReads && node == 3;
            let tables = if behind { &state.stale_tables } else { &state.tables };
            match query {
                Query::Name { .. } if invented => ReadResult::Name(9_000_000),
                Query::Name { round, register } => ReadResult::Name(tables.names[&(round, register)]),
                Query::Title { round } => ReadResult::Title(tables.titles[&round]),
                Query::Draft { round, student } => ReadResult::Draft(tables.drafts.get(&(round, student)).copied()),
                Query::Attempts { round, student } => {
                    ReadResult::Attempts(tables.attempts.get(&(round, student)).cloned().unwrap_or_default())
                }
            }
        };
        self.network_delay().await;
        Answer::Done(seen)
    }
}

/// Runs the workload against a store with the given flaw, checks the histories, and returns the violations.
async fn run_workload(flaw: Flaw) -> Vec<Finding> {
    let world = Arc::new(World::new(Store::new(flaw)));
    world.next_round().await.expect("the next round starts");
    let clients: Vec<_> =
        (1..=CLIENTS).map(|number| tokio::spawn(Client::new(Arc::clone(&world), number, 5).work())).collect();
    for round in 1..=ROUNDS {
        while world.operations.load(Ordering::Relaxed) < OPERATIONS * u64::from(round) {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        if round < ROUNDS {
            let previous = world.next_round().await.expect("the next round starts").expect("a previous round exists");
            drop(previous.close().await);
        }
    }
    world.stop();
    for client in clients {
        client.await.expect("no client panics");
    }
    let rounds = lock(&world.rounds).clone();
    for round in &rounds {
        for query in round.all_reads() {
            for node in 1..=3 {
                world.read(round, 0, node, query).await.expect("the read succeeds");
            }
        }
    }
    let mut findings = lock(&world.findings).clone();
    for round in &rounds {
        let checked = round.verify();
        assert_eq!(checked.undecided, 0);
        assert!(checked.operations > 1_000, "{}", checked.operations);
        findings.extend(checked.findings);
    }
    findings
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn correct_store_passes() {
    let findings = run_workload(Flaw::Nothing).await;
    assert!(findings.is_empty(), "{}", findings[0]);
}

/// Returns the violations whose key contains `part`, and panics if there are none. Runs the workload up to `MAX_RUNS`
/// times, because a flaw only shows when clients happen to use the same object.
async fn expect_findings(flaw: Flaw, part: &str) -> Vec<Finding> {
    let mut last = Vec::new();
    for _ in 0..MAX_RUNS {
        last = run_workload(flaw).await;
        let matching: Vec<Finding> = last.iter().filter(|finding| finding.key.contains(part)).cloned().collect();
        if !matching.is_empty() {
            return matching;
        }
    }
    panic!("{flaw:?} was not found out at any {part}: {last:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn detects_stale_reads_of_all_object_kinds() {
    let findings = expect_findings(Flaw::StaleReads, "round").await;
    for part in ["name", "title", "draft", "attempts"] {
        assert!(findings.iter().any(|finding| finding.key.contains(part)), "no stale {part}");
    }
    let name = findings.iter().find(|finding| finding.key.contains("name")).expect("a name");
    assert!(name.rows.len() <= 6, "the counterexample is not minimal: {name}");
    assert!(name.rows.iter().any(|row| row.node == 3), "the node that was stale is shown: {name}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn detects_lost_changes_to_names() {
    expect_findings(Flaw::LostNames, "name").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn detects_lost_submissions() {
    expect_findings(Flaw::LostTexts, "attempts").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn detects_swaps_that_ignore_revision() {
    expect_findings(Flaw::BlindSwaps, "title").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn detects_writes_applied_twice() {
    let findings = expect_findings(Flaw::AppliedTwice, "attempts").await;
    assert!(findings.iter().any(|finding| finding.message.contains("there twice")), "{}", findings[0]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn detects_reused_idempotency_keys() {
    let findings = expect_findings(Flaw::SharedKeys, "key").await;
    assert!(findings.iter().any(|finding| finding.message.contains("two requests had an effect")), "{}", findings[0]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn detects_rejected_writes_that_took_effect() {
    expect_findings(Flaw::FalseNotDone, "attempts").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn detects_reads_of_unwritten_values() {
    expect_findings(Flaw::InventedValues, "name").await;
}
