//! Lists the nodes of a Raft configuration.

use std::collections::BTreeSet;

use raft::eraftpb::ConfState;

use crate::NodeId;

/// Every voter of a configuration, of both halves while it is joint, in order.
pub(crate) fn voters(conf_state: &ConfState) -> Vec<NodeId> {
    let both = [&conf_state.voters, &conf_state.voters_outgoing];
    both.into_iter().flatten().copied().collect::<BTreeSet<_>>().into_iter().collect()
}

/// Every node of a configuration, in order: voters of both halves, learners and learners to be.
pub(crate) fn members(conf_state: &ConfState) -> Vec<NodeId> {
    let all = [&conf_state.voters, &conf_state.voters_outgoing, &conf_state.learners, &conf_state.learners_next];
    all.into_iter().flatten().copied().collect::<BTreeSet<_>>().into_iter().collect()
}
