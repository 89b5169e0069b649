//! Lists the nodes of a Raft configuration.

use std::collections::BTreeSet;

use raft::eraftpb::ConfState;

use crate::NodeId;

/// Returns all voters in ascending order, including the outgoing voters of a joint configuration.
pub(crate) fn voters(conf_state: &ConfState) -> Vec<NodeId> {
    let both = [&conf_state.voters, &conf_state.voters_outgoing];
    both.into_iter().flatten().copied().collect::<BTreeSet<_>>().into_iter().collect()
}

/// Returns all voters and learners in ascending order, including both halves of a joint configuration.
pub fn members(conf_state: &ConfState) -> Vec<NodeId> {
    let all = [&conf_state.voters, &conf_state.voters_outgoing, &conf_state.learners, &conf_state.learners_next];
    all.into_iter().flatten().copied().collect::<BTreeSet<_>>().into_iter().collect()
}
