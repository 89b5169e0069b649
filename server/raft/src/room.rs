//! Room on the nodes' disks, and whether the cluster may take files.
//!
//! A node whose disk is full stops. Files fill all disks alike, and a cluster that takes them to the end stops as a whole:
//! nothing can be read any more, and nothing deleted. So each node has a reserve, and says when less is free. From then on it
//! counts as one that will stop: files are taken only while the others are a majority. What is small goes on.

use crate::{Disk, NodeId, Replica, conf_state::voters};

impl<D: Disk> Replica<D> {
    /// A node has more than its reserve, or less.
    pub(crate) fn room(&mut self, node: NodeId, enough: bool) {
        if enough {
            self.cramped.remove(&node);
        } else {
            self.cramped.insert(node);
        }
    }

    /// Returns whether a majority is there that has room. A node that says nothing for a moment is there: its machine
    /// may be busy.
    pub(crate) fn takes_files(&self) -> bool {
        let voters = voters(&self.conf_state);
        let majority = voters.len() / 2 + 1;
        let (cramped, others): (Vec<_>, Vec<_>) = voters.into_iter().partition(|node| self.cramped.contains(node));
        let is_there = |node: &NodeId| *node == self.config.node || self.peers.last_heard(*node).is_some();
        cramped.is_empty() || others.iter().filter(|node| is_there(node)).count() >= majority
    }
}
