//! Models for the linearizability search: a plain register, and a register with revision numbers.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use super::history::{Entry, Nanos};
use super::linear::{History, Model};

/// Stands in for data that could not be parsed as a value. No client ever writes it.
pub const UNPARSABLE: u64 = u64::MAX;

/// A register that holds the last value written. Every write must use a unique value.
#[derive(Clone, Debug, Default)]
pub struct Register {
    /// The value before the first write.
    pub initial: u64,
}

/// An operation on a [`Register`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RegisterOp {
    /// Reads the value.
    Read,
    /// Sets the value.
    Write(u64),
}

/// The response of a [`Register`]: its value after the operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RegisterValue(pub u64);

impl fmt::Display for RegisterOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Read => f.write_str("read"),
            Self::Write(value) => write!(f, "write {value}"),
        }
    }
}

impl fmt::Display for RegisterValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_value(f, self.0)
    }
}

fn write_value(f: &mut fmt::Formatter<'_>, value: u64) -> fmt::Result {
    if value == UNPARSABLE { f.write_str("something nobody wrote") } else { write!(f, "{value}") }
}

impl Model for Register {
    type State = u64;
    type Op = RegisterOp;
    type Ret = RegisterValue;

    fn initial(&self) -> u64 {
        self.initial
    }

    fn step(&self, state: &u64, op: &RegisterOp, ret: Option<&RegisterValue>) -> Option<u64> {
        let after = match op {
            RegisterOp::Read => *state,
            RegisterOp::Write(value) => *value,
        };
        ret.is_none_or(|RegisterValue(returned)| *returned == after).then_some(after)
    }

    fn is_read(op: &RegisterOp) -> bool {
        *op == RegisterOp::Read
    }

    /// If an unanswered write's value was read, the write took effect before that read returned. If nobody read the
    /// value, the write is removed from the history, since any valid order stays valid without that write.
    fn infer_outcomes(&self, history: History<Self>) -> (Self, History<Self>) {
        let mut first_read_at: BTreeMap<u64, Nanos> = BTreeMap::new();
        for entry in &history {
            if let (RegisterOp::Read, Some((at, RegisterValue(value)))) = (&entry.op, &entry.end) {
                let first = first_read_at.entry(*value).or_insert(*at);
                *first = (*first).min(*at);
            }
        }
        let inferred = history.into_iter().filter_map(|mut entry| {
            if let (RegisterOp::Write(value), None) = (&entry.op, &entry.end) {
                entry.end = Some((*first_read_at.get(value)?, RegisterValue(*value)));
            }
            Some(entry)
        });
        (self.clone(), inferred.collect())
    }

    /// Removes a write together with all reads of its value.
    fn without(history: &[Entry<RegisterOp, RegisterValue>], index: usize) -> Option<History<Self>> {
        let RegisterOp::Write(removed) = history[index].op else { return None };
        let has_removed_value = |entry: &&Entry<RegisterOp, RegisterValue>| match &entry.op {
            RegisterOp::Write(value) => *value == removed,
            RegisterOp::Read => entry.ret() == Some(&RegisterValue(removed)),
        };
        Some(history.iter().filter(|entry| !has_removed_value(entry)).cloned().collect())
    }
}

/// A register whose revision increases by one with each write. Every write must use a unique value.
#[derive(Clone, Debug, Default)]
pub struct Versioned {
    /// The revision and value before the first write. Revision 0 means that the register is empty.
    pub initial: Version,
    /// The revisions that are known to have been created by a particular write. A write that is still unanswered can't
    /// have created one of these revisions.
    claimed: BTreeSet<u64>,
}

/// A value and its revision number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Version {
    /// The revision number, counted from 1.
    pub revision: u64,
    /// The written value.
    pub value: u64,
}

/// An operation on a [`Versioned`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum VersionedOp {
    /// Reads the latest version.
    Read,
    /// Compare-and-set: writes `value` if the latest revision is `expected`.
    Swap {
        /// The revision that the client expects to be the latest.
        expected: u64,
        /// The new value.
        value: u64,
    },
    /// Writes `value` even if `base` is outdated. The response then reports the conflict.
    Save {
        /// The revision that the client based its change on.
        base: u64,
        /// The new value.
        value: u64,
    },
}

/// The response of a [`Versioned`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum VersionedRet {
    /// The latest version, returned by a read or a successful swap.
    At(Version),
    /// A read found the register empty.
    Absent,
    /// A swap failed because the expected revision is not the latest.
    Stale,
    /// A save succeeded.
    Saved {
        /// The revision that the save created.
        revision: u64,
        /// The previous revision, if it differs from the save's `base`.
        conflict: Option<u64>,
    },
}

impl Versioned {
    /// Creates a register that starts at `initial`.
    #[must_use]
    pub fn new(initial: Version) -> Self {
        Self { initial, claimed: BTreeSet::new() }
    }
}

impl fmt::Display for VersionedOp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Read => f.write_str("read"),
            Self::Swap { expected, value } => write!(f, "swap revision {expected} for {value}"),
            Self::Save { base, value } => write!(f, "save {value} on revision {base}"),
        }
    }
}

impl fmt::Display for VersionedRet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::At(Version { revision, value }) => {
                write!(f, "revision {revision}: ")?;
                write_value(f, *value)
            }
            Self::Absent => f.write_str("nothing there"),
            Self::Stale => f.write_str("another revision is the latest"),
            Self::Saved { revision, conflict: None } => write!(f, "revision {revision}"),
            Self::Saved { revision, conflict: Some(other) } => write!(f, "revision {revision}, after {other}"),
        }
    }
}

impl Model for Versioned {
    type State = Version;
    type Op = VersionedOp;
    type Ret = VersionedRet;

    fn initial(&self) -> Version {
        self.initial
    }

    fn step(&self, state: &Version, op: &VersionedOp, ret: Option<&VersionedRet>) -> Option<Version> {
        let next = |value| Version { revision: state.revision + 1, value };
        let (after, answer) = match *op {
            VersionedOp::Read if state.revision == 0 => (*state, VersionedRet::Absent),
            VersionedOp::Read => (*state, VersionedRet::At(*state)),
            VersionedOp::Swap { expected, .. } if expected != state.revision => (*state, VersionedRet::Stale),
            VersionedOp::Swap { value, .. } => (next(value), VersionedRet::At(next(value))),
            VersionedOp::Save { base, .. } if base > state.revision => return None,
            VersionedOp::Save { base, value } => {
                let conflict = (base != state.revision).then_some(state.revision);
                (next(value), VersionedRet::Saved { revision: next(value).revision, conflict })
            }
        };
        match ret {
            Some(returned) => (*returned == answer).then_some(after),
            // An unanswered operation only matters if it changes the state. It can't create a revision that another
            // write is known to have created.
            None => (after != *state && !self.claimed.contains(&after.revision)).then_some(after),
        }
    }

    fn is_read(op: &VersionedOp) -> bool {
        *op == VersionedOp::Read
    }

    /// Infers the responses of unanswered writes. If a read returned such a write's value, the read shows which
    /// revision the write created. The write must also have taken effect before that read returned. This method also
    /// collects the revisions that a known write created, since no other write can have created them.
    fn infer_outcomes(&self, history: History<Self>) -> (Self, History<Self>) {
        let mut first_reads: BTreeMap<u64, (Nanos, Version)> = BTreeMap::new();
        let mut claimed = BTreeSet::new();
        for entry in &history {
            match &entry.end {
                Some((at, VersionedRet::At(version))) => {
                    let first = first_reads.entry(version.value).or_insert((*at, *version));
                    first.0 = first.0.min(*at);
                    claimed.insert(version.revision);
                }
                Some((_, VersionedRet::Saved { revision, .. })) => {
                    claimed.insert(*revision);
                }
                Some((_, VersionedRet::Absent | VersionedRet::Stale)) | None => {}
            }
        }
        let inferred = history.into_iter().map(|mut entry| {
            let (VersionedOp::Swap { value, .. } | VersionedOp::Save { value, .. }) = &entry.op else { return entry };
            if entry.end.is_none()
                && let Some((at, version)) = first_reads.get(value)
            {
                entry.end = Some((*at, expected_response(&entry.op, *version)));
            }
            entry
        });
        let inferred = inferred.collect();
        (Self { initial: self.initial, claimed }, inferred)
    }
}

/// Returns the response that `op` would have received if it created `version`.
fn expected_response(op: &VersionedOp, version: Version) -> VersionedRet {
    match *op {
        VersionedOp::Save { base, .. } => {
            let before = version.revision.saturating_sub(1);
            VersionedRet::Saved { revision: version.revision, conflict: (base != before).then_some(before) }
        }
        VersionedOp::Swap { .. } | VersionedOp::Read => VersionedRet::At(version),
    }
}
