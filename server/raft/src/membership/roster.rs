//! The replicated list of cluster members, with their node numbers, incarnations (disk ids) and desired states.
//!
//! The Raft configuration only says which nodes are voters and learners. All other member data is in the roster, which
//! is replicated state. Commands in the log change the roster. It is stored in the same batch as `applied`, and is part
//! of every snapshot. The state machine stores the roster, using [`Roster::encode`] or its own records. The state
//! machine also updates the roster when applying entries, and passes the result to the replica with
//! [`crate::Input::Roster`]. The same commands in the same order always produce the same roster.
//!
//! - *Node numbers* are assigned in log order by [`Roster::enrol`], and are never reused.
//! - *Incarnations* of enrolled nodes are known to every node, even before the enrolled node has connected to it.
//! - *Desired states* set by operators survive leader changes.
//! - *Metadata* belongs to the state machine and is opaque here. It includes a node's addresses and the digest of its
//!   join token.

use std::collections::BTreeMap;

use raft::eraftpb::ConfState;

use super::DesiredState;
use crate::{
    NodeId, OpenError,
    format::{Fields, Writer},
    members,
    mutation::{Mutation, mutated},
};

/// The stage of a node's membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// The node has a number, but has never been in the configuration.
    Enrolled,
    /// The node is in the configuration.
    Member,
    /// The node is in the configuration, but an operator has asked to remove it.
    Leaving,
    /// The node was removed permanently. Its number won't be reused.
    Removed,
}

/// The roster's record of an enrolled, current or former member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Record {
    /// The incarnation (disk id) that the node enrolled with. `None` for initial voters, which exchange their
    /// incarnations in handshakes.
    pub incarnation: Option<String>,
    /// The node's membership stage.
    pub stage: Stage,
    /// True if an operator has drained the node.
    pub drained: bool,
    /// Opaque data that the state machine keeps about the node. Cleared when the node is removed.
    pub metadata: Vec<u8>,
}

/// The replicated list of all enrolled, current and former members.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Roster {
    /// The highest node number assigned.
    last: NodeId,
    records: BTreeMap<NodeId, Record>,
}

/// The reason why a roster command was refused. Refusals are deterministic, so every replica returns the same error.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RosterError {
    /// No node has this number.
    #[error("there is no node {0} in the cluster")]
    Unknown(NodeId),
    /// The node was removed from the cluster.
    #[error(
        "node {0} was removed from the cluster, and a number is never used twice: empty its data directory and let it join again"
    )]
    Removed(NodeId),
    /// The node is being removed from the cluster.
    #[error("node {0} is to leave the cluster")]
    Leaving(NodeId),
    /// The joining node sent an empty incarnation, so its disk couldn't be told apart from others.
    #[error("a node that joins must name its disk")]
    NoIncarnation,
}

impl Roster {
    /// Assigns a number to a joining node. Enrolling the same incarnation again returns the same number, so a node can
    /// retry after a lost response. Fails if the incarnation belongs to a removed node.
    pub fn enrol(&mut self, incarnation: &str, metadata: Vec<u8>) -> Result<NodeId, RosterError> {
        if incarnation.is_empty() {
            return Err(RosterError::NoIncarnation);
        }
        let known = self.records.iter_mut().find(|(_, record)| record.incarnation.as_deref() == Some(incarnation));
        if let Some((node, record)) = known {
            if record.stage == Stage::Removed {
                return Err(RosterError::Removed(*node));
            }
            record.metadata = metadata;
            return Ok(*node);
        }
        let unused = self.records.iter().find(|(_, record)| record.stage == Stage::Removed).map(|(node, _)| *node);
        if let Some(node) = unused.filter(|_| mutated(Mutation::NumberReused)) {
            self.records.remove(&node);
            self.last = node - 1;
        }
        self.last += 1;
        let incarnation = Some(incarnation.to_owned());
        self.records.insert(self.last, Record { incarnation, stage: Stage::Enrolled, drained: false, metadata });
        Ok(self.last)
    }

    /// Replaces a node's metadata, e.g. when its address changes.
    pub fn set_metadata(&mut self, node: NodeId, metadata: Vec<u8>) -> Result<(), RosterError> {
        self.live_record_mut(node)?.metadata = metadata;
        Ok(())
    }

    /// Marks a node as drained, or clears the mark. Fails if the node is leaving.
    pub fn drain(&mut self, node: NodeId, drained: bool) -> Result<(), RosterError> {
        let record = self.live_record_mut(node)?;
        if record.stage == Stage::Leaving {
            return Err(RosterError::Leaving(node));
        }
        record.drained = drained;
        Ok(())
    }

    /// Marks a node as leaving. A node that hasn't joined yet is removed immediately.
    pub fn remove(&mut self, node: NodeId) -> Result<(), RosterError> {
        let record = self.live_record_mut(node)?;
        if record.stage == Stage::Enrolled {
            record.mark_removed();
        } else {
            record.stage = Stage::Leaving;
        }
        Ok(())
    }

    /// Updates the roster for a new Raft configuration. Nodes new to the configuration become members, and members
    /// missing from it are marked as removed.
    ///
    /// Call this method for the bootstrap configuration. Call it again for each later configuration, and store the
    /// updated roster in the batch that applies that configuration.
    pub fn apply_conf_state(&mut self, conf_state: &ConfState) {
        let members = members(conf_state);
        for node in &members {
            let founder = Record { incarnation: None, stage: Stage::Member, drained: false, metadata: Vec::new() };
            let record = self.records.entry(*node).or_insert(founder);
            record.stage = match record.stage {
                Stage::Enrolled | Stage::Member => Stage::Member,
                // The node's removal may have been requested while the change that adds it was in flight. Mark the node
                // as leaving, so that the leader removes it from the configuration.
                Stage::Leaving | Stage::Removed => Stage::Leaving,
            };
            self.last = self.last.max(*node);
        }
        for (node, record) in &mut self.records {
            if matches!(record.stage, Stage::Member | Stage::Leaving) && !members.contains(node) {
                record.mark_removed();
            }
        }
    }

    /// Marks all nodes except the survivor as removed. Call this after recovering the cluster from that survivor with
    /// [`crate::recover`].
    pub fn apply_recovery(&mut self, conf_state: &ConfState) {
        let members = members(conf_state);
        for (node, record) in &mut self.records {
            if !members.contains(node) {
                record.mark_removed();
            }
        }
        self.apply_conf_state(conf_state);
    }

    /// Returns the records of all enrolled, current and former members.
    #[must_use]
    pub fn records(&self) -> &BTreeMap<NodeId, Record> {
        &self.records
    }

    /// Returns a node's desired state, or `Stay` if the node is unknown.
    #[must_use]
    pub fn desired(&self, node: NodeId) -> DesiredState {
        match self.records.get(&node) {
            Some(Record { stage: Stage::Leaving, .. }) => DesiredState::Leave,
            Some(Record { drained: true, .. }) => DesiredState::Drained,
            _ => DesiredState::Stay,
        }
    }

    fn live_record_mut(&mut self, node: NodeId) -> Result<&mut Record, RosterError> {
        match self.records.get_mut(&node) {
            Some(record) if record.stage != Stage::Removed => Ok(record),
            Some(_) => Err(RosterError::Removed(node)),
            None => Err(RosterError::Unknown(node)),
        }
    }

    /// Serializes the roster, to be stored alongside `applied`.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let mut writer = Writer::default();
        writer.number(self.last);
        writer.number(self.records.len() as u64);
        for (node, record) in &self.records {
            let flags = u64::from(record.incarnation.is_some()) | (u64::from(record.drained) << 1);
            let stage = match record.stage {
                Stage::Enrolled => 0,
                Stage::Member => 1,
                Stage::Leaving => 2,
                Stage::Removed => 3,
            };
            writer.number(*node);
            writer.number((flags << 8) | stage);
            writer.bytes(record.incarnation.as_deref().unwrap_or_default().as_bytes());
            writer.bytes(&record.metadata);
        }
        writer.value()
    }

    /// Deserializes a roster written by [`Roster::encode`].
    pub fn decode(value: &[u8]) -> Result<Self, OpenError> {
        let mut fields = Fields::new("roster", value)?;
        let (last, count) = (fields.number()?, fields.number()?);
        let mut records = BTreeMap::new();
        for _ in 0..count {
            let (node, packed) = (fields.number()?, fields.number()?);
            let (incarnation, metadata) = (fields.text()?, fields.bytes()?.to_vec());
            let stage = match packed & 0xff {
                0 => Stage::Enrolled,
                1 => Stage::Member,
                2 => Stage::Leaving,
                3 => Stage::Removed,
                stage => {
                    return Err(OpenError::corrupt("roster", format!("stage {stage} is not known to this release")));
                }
            };
            let incarnation = ((packed >> 8) & 1 == 1).then_some(incarnation);
            records.insert(node, Record { incarnation, stage, drained: (packed >> 9) & 1 == 1, metadata });
        }
        fields.end()?;
        Ok(Self { last, records })
    }
}

impl Record {
    fn mark_removed(&mut self) {
        (self.stage, self.drained) = (Stage::Removed, false);
        self.metadata.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn conf(voters: &[NodeId], learners: &[NodeId]) -> ConfState {
        ConfState { voters: voters.to_vec(), learners: learners.to_vec(), ..ConfState::default() }
    }

    fn initial_roster() -> Roster {
        let mut roster = Roster::default();
        roster.apply_conf_state(&conf(&[1, 2, 3], &[]));
        roster
    }

    fn stage(roster: &Roster, node: NodeId) -> Stage {
        roster.records()[&node].stage
    }

    #[test]
    fn enrol_assigns_one_number_per_disk() {
        let mut roster = initial_roster();
        assert_eq!(roster.enrol("d4", b"here".to_vec()), Ok(4));
        assert_eq!(roster.enrol("d5", Vec::new()), Ok(5));
        assert_eq!(roster.enrol("d4", b"there".to_vec()), Ok(4), "it had lost the answer");
        assert_eq!(roster.records()[&4].metadata, b"there");
        assert_eq!(roster.enrol("", Vec::new()), Err(RosterError::NoIncarnation));
        roster.remove(5).unwrap();
        assert_eq!(stage(&roster, 5), Stage::Removed, "it had never joined");
        assert_eq!(roster.enrol("d5", Vec::new()), Err(RosterError::Removed(5)));
        assert_eq!(roster.enrol("another disk", Vec::new()), Ok(6), "number 5 is used up");
    }

    #[test]
    fn removed_node_number_is_not_reused() {
        let mut roster = initial_roster();
        roster.apply_conf_state(&conf(&[1, 2, 7], &[]));
        assert_eq!(stage(&roster, 3), Stage::Removed);
        roster.apply_conf_state(&conf(&[1, 2], &[]));
        assert_eq!(roster.enrol("d", Vec::new()), Ok(8));
    }

    #[test]
    fn tracks_join_drain_and_removal() {
        let mut roster = initial_roster();
        roster.enrol("d4", b"card".to_vec()).unwrap();
        roster.apply_conf_state(&conf(&[1, 2, 3], &[4]));
        assert_eq!((stage(&roster, 4), roster.desired(4)), (Stage::Member, DesiredState::Stay));
        roster.drain(4, true).unwrap();
        assert_eq!(roster.desired(4), DesiredState::Drained);
        roster.drain(4, false).unwrap();
        assert_eq!(roster.desired(4), DesiredState::Stay);
        roster.remove(4).unwrap();
        assert_eq!(roster.desired(4), DesiredState::Leave);
        assert_eq!(roster.drain(4, true), Err(RosterError::Leaving(4)));
        roster.apply_conf_state(&conf(&[1, 2, 3], &[]));
        assert_eq!((stage(&roster, 4), roster.records()[&4].metadata.len()), (Stage::Removed, 0));
        assert_eq!(roster.set_metadata(4, Vec::new()), Err(RosterError::Removed(4)));
        assert_eq!(roster.remove(9), Err(RosterError::Unknown(9)));
    }

    #[test]
    fn node_removed_while_joining_must_leave() {
        let mut roster = initial_roster();
        roster.enrol("d4", Vec::new()).unwrap();
        roster.remove(4).unwrap();
        roster.apply_conf_state(&conf(&[1, 2, 3], &[4]));
        assert_eq!((stage(&roster, 4), roster.desired(4)), (Stage::Leaving, DesiredState::Leave));
    }

    #[test]
    fn demoted_voter_is_still_a_member_in_joint_config() {
        let mut roster = initial_roster();
        let joint = ConfState {
            voters: vec![1, 2],
            voters_outgoing: vec![1, 2, 3],
            learners_next: vec![3],
            ..ConfState::default()
        };
        roster.apply_conf_state(&joint);
        assert_eq!(stage(&roster, 3), Stage::Member);
    }

    #[test]
    fn recovery_removes_other_nodes_and_keeps_numbering() {
        let mut roster = initial_roster();
        roster.enrol("d4", Vec::new()).unwrap();
        roster.apply_recovery(&conf(&[2], &[]));
        let left = roster.records().iter().filter(|(_, record)| record.stage != Stage::Removed);
        assert_eq!(left.map(|(node, _)| *node).collect::<Vec<_>>(), [2]);
        assert_eq!(roster.enrol("new", Vec::new()), Ok(5));
    }

    #[test]
    fn encoding_round_trips_and_detects_corruption() {
        let mut roster = initial_roster();
        roster.enrol("ä", b"\0card".to_vec()).unwrap();
        roster.drain(2, true).unwrap();
        roster.remove(3).unwrap();
        let value = roster.encode();
        assert_eq!(Roster::decode(&value), Ok(roster));
        assert!(Roster::decode(&value[..value.len() - 1]).is_err());
        assert!(Roster::decode(&[&value[..], &[0]].concat()).is_err());
        assert!(Roster::decode(&[9]).is_err());
        assert_eq!(Roster::decode(&Roster::default().encode()), Ok(Roster::default()));
    }
}
