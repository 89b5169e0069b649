//! Roster operations in the simulated log. They share the log with the state machine's own commands.

use super::machine::ApplyResult;
use lectern_raft::{
    Committed, CommittedKind, NodeId,
    membership::{Roster, RosterError},
};

/// The first byte of a log command is a tag, either `MACHINE` or `ROSTER`.
const MACHINE: u8 = 0;
const ROSTER: u8 = 1;
const NUMBER_BYTES: usize = 8;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RosterOp {
    /// Assigns a node number to a disk. The roster stores `metadata` with the new node.
    Enrol { disk: u64, metadata: u64 },
    /// Replaces a node's metadata, for example after the node has moved.
    Describe { node: NodeId, metadata: u64 },
    /// Makes a node give up its vote and stop leading.
    Drain { node: NodeId },
    /// Undoes a drain, so that the node may vote again.
    Restore { node: NodeId },
    /// Removes a node permanently.
    Remove { node: NodeId },
}

/// A decoded log command, addressed to either the state machine or the roster.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Command<'a> {
    Machine(&'a [u8]),
    Roster(RosterOp),
}

/// Returns the incarnation string for a joining node's disk.
pub(crate) fn incarnation(disk: u64) -> String {
    format!("disk of newcomer {disk}")
}

/// Encodes a state machine command for the log, by prepending its tag.
pub(crate) fn encode_machine_command(mut command: Vec<u8>) -> Vec<u8> {
    command.insert(0, MACHINE);
    command
}

/// Decodes a log command. Panics if the tag is unknown.
pub(crate) fn decode_command(command: &[u8]) -> Command<'_> {
    match command.split_first() {
        Some((&MACHINE, command)) => Command::Machine(command),
        Some((&ROSTER, op)) => Command::Roster(RosterOp::decode(op)),
        _ => panic!("unknown command tag"),
    }
}

/// Returns true if applying this entry may change the roster.
pub(crate) fn changes_roster(entry: &Committed) -> bool {
    match &entry.kind {
        CommittedKind::Command(command) => command.first() == Some(&ROSTER),
        CommittedKind::Configuration(_) => true,
        CommittedKind::Empty | CommittedKind::Settled => false,
    }
}

impl RosterOp {
    /// Encodes the operation as a log command.
    pub(crate) fn encode(self) -> Vec<u8> {
        let (kind, node, metadata) = match self {
            Self::Enrol { disk, metadata } => (0, disk, metadata),
            Self::Describe { node, metadata } => (1, node, metadata),
            Self::Drain { node } => (2, node, 0),
            Self::Restore { node } => (3, node, 0),
            Self::Remove { node } => (4, node, 0),
        };
        [&[ROSTER, kind][..], &node.to_be_bytes(), &metadata.to_be_bytes()].concat()
    }

    fn decode(op: &[u8]) -> Self {
        let number = |from: usize| {
            let bytes = op.get(from..).and_then(|bytes| bytes.first_chunk::<NUMBER_BYTES>());
            u64::from_be_bytes(*bytes.expect("the roster operation is not truncated"))
        };
        let (node, metadata) = (number(1), number(1 + NUMBER_BYTES));
        match op[0] {
            0 => Self::Enrol { disk: node, metadata },
            1 => Self::Describe { node, metadata },
            2 => Self::Drain { node },
            3 => Self::Restore { node },
            _ => Self::Remove { node },
        }
    }

    /// Applies the operation to a roster.
    pub(crate) fn apply(self, roster: &mut Roster) -> ApplyResult {
        let card = |card: u64| card.to_be_bytes().to_vec();
        let outcome: Result<NodeId, RosterError> = match self {
            Self::Enrol { disk, metadata: number } => roster.enrol(&incarnation(disk), card(number)),
            Self::Describe { node, metadata: number } => roster.set_metadata(node, card(number)).map(|()| node),
            Self::Drain { node } => roster.drain(node, true).map(|()| node),
            Self::Restore { node } => roster.drain(node, false).map(|()| node),
            Self::Remove { node } => roster.remove(node).map(|()| node),
        };
        let changes = *blake3::hash(&roster.encode()).as_bytes();
        ApplyResult {
            request: 0,
            kind: self.kind(),
            effective: outcome.is_ok(),
            outcome: outcome.unwrap_or(0),
            changes,
        }
    }

    const fn kind(self) -> &'static str {
        match self {
            Self::Enrol { .. } => ROSTER_OP_KINDS[0],
            Self::Describe { .. } => ROSTER_OP_KINDS[1],
            Self::Drain { .. } => ROSTER_OP_KINDS[2],
            Self::Restore { .. } => ROSTER_OP_KINDS[3],
            Self::Remove { .. } => ROSTER_OP_KINDS[4],
        }
    }
}

/// The names of all roster operations. A test suite must exercise each one at least once.
pub const ROSTER_OP_KINDS: [&str; 5] =
    ["enrol a node", "describe a node", "drain a node", "restore a node", "remove a node"];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn roster_and_machine_commands_round_trip() {
        let ops = [
            RosterOp::Enrol { disk: 7, metadata: 8 },
            RosterOp::Describe { node: 1, metadata: 2 },
            RosterOp::Drain { node: 3 },
            RosterOp::Restore { node: 4 },
            RosterOp::Remove { node: 5 },
        ];
        for op in ops {
            assert_eq!(decode_command(&op.encode()), Command::Roster(op));
        }
        assert_eq!(decode_command(&encode_machine_command(vec![1, 2])), Command::Machine(&[1, 2]));
    }
}
