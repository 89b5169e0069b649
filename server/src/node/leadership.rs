//! Who leads, as far as this node knows, and how long the node hides an election from its clients.

use std::time::Duration;

use lectern_raft::NodeId;
use tokio::sync::watch::Receiver;

/// How long a node may lack a leader before it sends its clients elsewhere. An ordinary election is shorter, and must
/// neither fail their calls nor make them reconnect.
pub(crate) const ELECTION_LIMIT: Duration = Duration::from_secs(2);

/// A term and its leader.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Leadership {
    pub(crate) term: u64,
    /// 0 if no leader is known.
    pub(crate) leader: NodeId,
}

impl Leadership {
    pub(crate) fn has_leader(&self) -> bool {
        self.leader != 0
    }
}

/// Waits until the node has had no leader for `limit`, or has stopped.
pub(crate) async fn leader_lost(mut leadership: Receiver<Leadership>, limit: Duration) {
    while leadership.wait_for(|now| !now.has_leader()).await.is_ok() {
        if tokio::time::timeout(limit, leadership.wait_for(Leadership::has_leader)).await.is_err() {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn leader_is_lost_only_without_leader() {
        let (leadership, receiver) = tokio::sync::watch::channel(Leadership { term: 1, leader: 1 });
        let mut lost = std::pin::pin!(leader_lost(receiver, Duration::ZERO));
        leadership.send_replace(Leadership { term: 2, leader: 2 });
        assert!(tokio::time::timeout(Duration::ZERO, &mut lost).await.is_err());

        leadership.send_replace(Leadership { term: 3, leader: 0 });
        assert!(tokio::time::timeout(Duration::from_mins(1), lost).await.is_ok());
    }
}
