//! Tracks which nodes are low on disk space, and decides whether the cluster accepts files.
//!
//! A node stops when its disk is full. Files are replicated to every disk, so accepting them without limit would stop
//! the whole cluster, and nothing could be read or deleted. Each node therefore keeps a reserve, and reports when its
//! free space drops below that reserve. Files are then only accepted while the voters with enough space form a
//! majority. Small writes are unaffected.

use crate::{Disk, NodeId, Replica, conf_state::voters};

impl<D: Disk> Replica<D> {
    /// Records whether a node has more free disk space than its reserve.
    pub(crate) fn set_disk_space(&mut self, node: NodeId, enough: bool) {
        if enough {
            self.low_on_disk.remove(&node);
        } else {
            self.low_on_disk.insert(node);
        }
    }

    /// Returns true if no voter is low on disk space, or if a connected majority has enough space. A briefly silent
    /// peer still counts as connected, since its machine may just be busy.
    pub(crate) fn accepts_files(&self) -> bool {
        let voters = voters(&self.conf_state);
        let majority = voters.len() / 2 + 1;
        let (low, others): (Vec<_>, Vec<_>) = voters.into_iter().partition(|node| self.low_on_disk.contains(node));
        low.is_empty() || others.iter().filter(|node| self.is_in_contact(**node)).count() >= majority
    }

    /// Followers send each other no Raft messages, only link reports.
    fn is_in_contact(&self, node: NodeId) -> bool {
        node == self.config.node || self.peers.last_heard(node).is_some() || self.stalls.report(node).is_some()
    }
}
