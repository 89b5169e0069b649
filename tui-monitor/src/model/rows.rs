//! The rows of the node table.

use lectern_client::cluster::NodeState;
use lectern_frontend::features::cluster::Member;
use lectern_proto::v1::{self, NodeStatus};

use super::live::{Endpoint, Live};

#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// The node's number, or `None` if the address has never responded.
    pub number: Option<u64>,
    /// The node's client address.
    pub address: String,
    /// The role label, such as `leader` or `unreachable`.
    pub role: &'static str,
    pub state: NodeState,
    /// The node's membership details, or `None` if no node reports them.
    pub member: Option<v1::Member>,
    /// Whether the node responded to the latest poll.
    pub reachable: bool,
    /// Whether this node leads a majority.
    pub is_leader: bool,
    /// The term that the node last reported.
    pub term: Option<u64>,
    /// The status that the node last reported, or `None` if it has never responded.
    pub status: Option<NodeStatus>,
    /// The number of committed entries that the node has not applied yet, if known.
    pub behind: Option<u64>,
    pub answered_at_ms: Option<i64>,
    /// The round-trip time of the latest response, in microseconds.
    pub round_trip_us: Option<u64>,
    /// The error from the latest poll, if it failed.
    pub problem: Option<String>,
}

impl Row {
    /// Returns the row's unique key: the node number, or the address if the number is unknown.
    pub fn key(&self) -> String {
        self.number.map_or_else(|| self.address.clone(), |number| number.to_string())
    }

    /// Returns a display name such as `node 2`, or the address if the number is unknown.
    pub fn name(&self) -> String {
        self.number.map_or_else(|| self.address.clone(), |number| format!("node {number}"))
    }
}

impl Live {
    /// Returns the table rows: the members in order of number, then the addresses that belong to no known node.
    ///
    /// Once a leader has reported the members, all other addresses are known to be stale and are left out.
    pub fn rows(&self) -> Vec<Row> {
        let members = self.cluster.nodes.iter().map(|(number, member)| self.member_row(*number, member));
        if self.members_confirmed {
            return members.collect();
        }
        let known = |address: &str| self.cluster.nodes.values().any(|member| member.status.client_address == address);
        let unidentified =
            self.endpoints.iter().filter(|(address, endpoint)| endpoint.answer.is_none() && !known(address));
        let unidentified = unidentified.map(|(address, endpoint)| Row {
            number: None,
            address: address.clone(),
            role: if endpoint.problem.is_some() { "unreachable" } else { "connecting" },
            state: NodeState::NoAnswer,
            member: None,
            reachable: false,
            is_leader: false,
            term: None,
            status: None,
            behind: None,
            answered_at_ms: None,
            round_trip_us: None,
            problem: endpoint.problem.clone(),
        });
        members.chain(unidentified).collect()
    }

    pub fn row(&self, key: &str) -> Option<Row> {
        self.rows().into_iter().find(|row| row.key() == key)
    }

    fn member_row(&self, number: u64, member: &Member) -> Row {
        let endpoint = self.endpoint_of(number).or_else(|| self.endpoints.get(&member.status.client_address));
        let has_responded = endpoint.and_then(Endpoint::own_status).is_some();
        let behind = self.cluster.commit_index().saturating_sub(member.status.applied_index);
        let state = self.health.state(number).unwrap_or(NodeState::NoAnswer);
        Row {
            number: Some(number),
            address: member.status.client_address.clone(),
            role: role_label(member, state),
            state,
            member: self.cluster.member(number).cloned(),
            reachable: member.reachable,
            is_leader: state == NodeState::Leader,
            term: endpoint.and_then(|endpoint| endpoint.answer.as_ref()).map(|answer| answer.term),
            status: has_responded.then(|| member.status.clone()),
            behind: has_responded.then_some(behind),
            answered_at_ms: endpoint.and_then(|endpoint| endpoint.answered_at_ms),
            round_trip_us: endpoint.filter(|_| member.reachable).and_then(|endpoint| endpoint.round_trip_us),
            problem: endpoint.and_then(|endpoint| endpoint.problem.clone()),
        }
    }
}

/// Returns a node's Raft role, or its state if the role would hide that something is wrong.
pub fn role_label(member: &Member, state: NodeState) -> &'static str {
    match state {
        NodeState::CutOff | NodeState::Stalled | NodeState::Waiting | NodeState::Connecting => state.label(),
        _ if state.is_held_by_upgrade() => state.label(),
        _ => member.role(),
    }
}
