//! The state machine that the simulated replicas apply their commands to.

use std::collections::BTreeMap;

use lectern_raft::{
    Applied, Committed, CommittedKind, encode_conf_state,
    membership::Roster,
    mutation::{Mutation, mutated},
};

use crate::roster_ops::{self, Command};

/// A command and its position in the log.
#[derive(Clone, Copy, Debug)]
pub struct LoggedCommand<'a> {
    /// The index of the log entry.
    pub index: u64,
    /// The term of the log entry.
    pub term: u64,
    /// The encoded command.
    pub command: &'a [u8],
}

/// The result of applying one command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApplyResult {
    /// The client's request number, or 0 if the command didn't come from a client.
    pub request: u64,
    /// The name of this kind of command, for the counters.
    pub kind: &'static str,
    /// True if the command took effect. False for a retry of a request that already took effect.
    pub effective: bool,
    /// A hash of the response to the client. It must be the same for every retry.
    pub outcome: u64,
    /// A hash of the changes that the command made.
    pub changes: [u8; 32],
}

/// A deterministic state machine for the simulator. It must be cheap to clone.
///
/// Each command carries the client's request number, which distinguishes a retry from a new request.
pub trait Machine: Clone + Default {
    /// Applies commands in order, as one batch.
    fn apply(&mut self, batch: &[LoggedCommand<'_>]) -> Vec<ApplyResult>;

    /// Builds the command for a request, stamped with `stamp_ms`. The requested operation depends only on `request`.
    /// `attempt` is different on every call.
    fn command(request: u64, attempt: u64, stamp_ms: i64) -> Vec<u8>;

    /// Builds a command that only advances time, or returns `None` if the machine has no such command. At the start of
    /// a term, `since_ms` is the time of the previous command.
    fn time_command(attempt: u64, stamp_ms: i64, since_ms: Option<i64>) -> Option<Vec<u8>>;

    /// Returns true if any scheduled work is due at `now_ms`.
    fn is_due(&self, now_ms: i64) -> bool;

    /// Returns the time of the last applied command.
    fn now_ms(&self) -> i64;

    /// Returns true if the request has taken effect.
    fn holds(&self, request: u64) -> bool;

    /// Checks the state against `effective`. That map holds the log index of each request that the nodes reported as
    /// having taken effect.
    fn audit(&self, effective: &BTreeMap<u64, u64>) -> Result<(), String>;

    /// Returns the names of all kinds of commands.
    fn kinds() -> Vec<&'static str>;
}

/// A minimal state machine that records the log index at which each request took effect.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ledger {
    requests: BTreeMap<u64, u64>,
    now_ms: i64,
}

const NUMBER_BYTES: usize = 8;

impl Machine for Ledger {
    fn apply(&mut self, batch: &[LoggedCommand<'_>]) -> Vec<ApplyResult> {
        let mut results = Vec::with_capacity(batch.len());
        for LoggedCommand { index, command, .. } in batch {
            let number = |from: usize| command.get(from..).and_then(|bytes| bytes.first_chunk::<NUMBER_BYTES>());
            let request = number(0).map_or(0, |bytes| u64::from_be_bytes(*bytes));
            self.now_ms = self.now_ms.max(number(NUMBER_BYTES).map_or(0, |bytes| i64::from_be_bytes(*bytes)));
            let at = *self.requests.entry(request).or_insert(*index);
            let changes = *blake3::hash(command).as_bytes();
            results.push(ApplyResult { request, kind: "ledger entry", effective: at == *index, outcome: at, changes });
        }
        results
    }

    fn command(request: u64, attempt: u64, stamp_ms: i64) -> Vec<u8> {
        let mut command = request.to_be_bytes().to_vec();
        command.extend_from_slice(&stamp_ms.to_be_bytes());
        command.resize(2 * NUMBER_BYTES + usize::try_from(attempt % 200).unwrap_or(0), 0);
        command
    }

    fn time_command(_: u64, _: i64, _: Option<i64>) -> Option<Vec<u8>> {
        None
    }

    fn is_due(&self, _: i64) -> bool {
        false
    }

    fn now_ms(&self) -> i64 {
        self.now_ms
    }

    fn holds(&self, request: u64) -> bool {
        self.requests.contains_key(&request)
    }

    fn audit(&self, effective: &BTreeMap<u64, u64>) -> Result<(), String> {
        let mismatch = effective.iter().find(|(request, index)| self.requests.get(*request) != Some(*index));
        mismatch.map_or(Ok(()), |(request, index)| {
            Err(format!("request {request} took effect at {index}, and is not there"))
        })
    }

    fn kinds() -> Vec<&'static str> {
        vec!["ledger entry"]
    }
}

/// A node's applied state: the state machine, plus the metadata that the driver stores with it.
#[derive(Clone, Debug)]
pub(crate) struct State<M> {
    pub(crate) machine: M,
    pub(crate) applied: Applied,
    /// The members of the cluster.
    pub(crate) roster: Roster,
    /// The hash chain over all applied entries.
    pub(crate) chain: [u8; 32],
}

/// The result of applying an entry: its command's result, if any, and the new value of the hash chain.
pub(crate) type AppliedEntry = (Option<ApplyResult>, [u8; 32]);

impl<M: Machine> State<M> {
    pub(crate) fn new(applied: Applied) -> Self {
        let mut roster = Roster::default();
        roster.apply_conf_state(&applied.conf_state);
        Self { machine: M::default(), applied, roster, chain: [0; 32] }
    }

    /// Applies entries as one batch, including any configuration change (trap 18 in `tests/README.md`).
    ///
    /// Batch boundaries differ between nodes, so the hash chain is extended once per entry.
    pub(crate) fn apply(&mut self, entries: &[Committed]) -> Vec<AppliedEntry> {
        let mut batch = Vec::with_capacity(entries.len());
        for entry in entries {
            if let CommittedKind::Command(data) = &entry.kind
                && let Command::Machine(command) = roster_ops::decode_command(data)
            {
                batch.push(LoggedCommand { index: entry.index, term: entry.term, command });
            }
        }
        let mut results = self.machine.apply(&batch).into_iter();
        entries.iter().map(|entry| self.finish_entry(entry, &mut results)).collect()
    }

    fn finish_entry(&mut self, entry: &Committed, results: &mut impl Iterator<Item = ApplyResult>) -> AppliedEntry {
        let mut hasher = blake3::Hasher::new();
        hasher.update(&self.chain).update(&entry.index.to_be_bytes()).update(&entry.term.to_be_bytes());
        let mut command_result = None;
        match &entry.kind {
            CommittedKind::Command(data) => {
                let result = match roster_ops::decode_command(data) {
                    Command::Machine(_) => results.next().expect("the state machine returns one result per command"),
                    Command::Roster(order) => order.apply(&mut self.roster),
                };
                hasher.update(&result.changes);
                command_result = Some(result);
            }
            CommittedKind::Empty => {}
            CommittedKind::Settled => self.applied.origin.is_tentative = false,
            CommittedKind::Configuration(conf_state) => {
                hasher.update(&encode_conf_state(conf_state));
                self.roster.apply_conf_state(conf_state);
                if !mutated(Mutation::ConfigurationApart) {
                    self.applied.conf_state = conf_state.clone();
                }
            }
        }
        self.chain = *hasher.finalize().as_bytes();
        (self.applied.index, self.applied.term) = (entry.index, entry.term);
        (command_result, self.chain)
    }
}
