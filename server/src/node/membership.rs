//! Handles membership requests from operators and joining nodes.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use lectern_proto::internal::v1::{ClusterChange, ClusterEntry, Outcome};
use lectern_proto::v1::{self, MemberStanding, NextChange};
use lectern_raft::membership::{Answer, MemberState, MemberStatus, MembershipStatus, Request};
use lectern_raft::{Input, NodeId};
use prost::Message as _;

use super::{CLUSTER_ENTRY_VERSION, Member, Members, Node, NodeError};
use crate::cluster_identity::ClusterKeys;

/// How long to wait for the replica's answer. The replica answers within one step, so only a stalled node times out.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);
/// How long to retry while the leader's answer is provisional.
const PROVISIONAL_TIMEOUT: Duration = Duration::from_secs(5);
/// The delay before asking again after a provisional answer.
const PROVISIONAL_RETRY_INTERVAL: Duration = Duration::from_millis(100);
/// How many times to try a leadership transfer. raft-rs abandons each attempt after an election timeout.
const TRANSFER_ATTEMPTS: u32 = 3;
/// How long to wait for each leadership transfer attempt.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(1);

impl Node {
    /// Checks a membership request on the leader without changing anything. The answer is provisional if the leader
    /// is new, or if a voter may be about to catch up. In that case, the request is retried for a short time.
    pub(crate) async fn ask(&self, request: Request) -> Result<Answer, NodeError> {
        let deadline = Instant::now() + PROVISIONAL_TIMEOUT;
        loop {
            let answer = self.ask_once(request).await?;
            if !answer.provisional || Instant::now() >= deadline {
                return Ok(answer);
            }
            tokio::time::sleep(PROVISIONAL_RETRY_INTERVAL).await;
        }
    }

    async fn ask_once(&self, request: Request) -> Result<Answer, NodeError> {
        self.wait_for_open_term().await?;
        let answer = self.shared.inbox.ask(request);
        match tokio::time::timeout(ANSWER_TIMEOUT, answer).await {
            Ok(Ok(Ok(answer))) => Ok(answer),
            Ok(Ok(Err(why))) => Err(self.shared.refusal(why)),
            Ok(Err(_)) => Err(NodeError::Stopping),
            Err(_) => Err(NodeError::Busy),
        }
    }

    /// Replicates a membership change, then waits until this node has applied the change and shows the change in its
    /// status. Fails unless this node is the leader.
    pub(crate) async fn propose_change(&self, change: ClusterChange) -> Result<Outcome, NodeError> {
        self.wait_for_open_term().await?;
        let (stamped_at_ms, _) = self.shared.stamp();
        let entry = ClusterEntry { version: CLUSTER_ENTRY_VERSION, stamped_at_ms, change: Some(change) };
        let permit = self.reserve_command(entry.encoded_len())?;
        let outcome = self.submit(entry.encode_to_vec(), permit).await?;
        // The Raft thread updates the membership status before answering queries. So once this query is answered, the
        // status is up to date.
        let _barrier = self.ask_once(Request::Join).await;
        Ok(outcome)
    }

    /// Transfers leadership to the node `to`, and returns true if that node is now the leader. The caller must have
    /// checked the target first.
    pub(crate) async fn transfer_leadership(&self, to: NodeId) -> bool {
        let mut changed = self.status_changed();
        let leads = || self.leader().is_some_and(|leader| leader.node_id == to);
        for _ in 0..TRANSFER_ATTEMPTS {
            if leads() {
                break;
            }
            self.shared.inbox.push(Input::Transfer { to: Some(to) });
            let handed_over = async { while !leads() && changed.changed().await.is_ok() {} };
            let _timed_out = tokio::time::timeout(TRANSFER_TIMEOUT, handed_over).await;
        }
        leads()
    }

    /// Returns the membership as applied on this node.
    pub(crate) fn members(&self) -> Arc<Members> {
        self.shared.members.borrow().clone()
    }

    /// Returns the known details of all members, including this node.
    pub(crate) fn member_details(&self) -> BTreeMap<NodeId, Member> {
        let mut all = self.shared.board.others();
        all.insert(self.node_id(), self.shared.board.own().clone());
        all
    }

    /// Returns the cluster's secret keys.
    pub(crate) fn keys(&self) -> &ClusterKeys {
        &self.shared.keys
    }

    /// Returns the cluster epoch, which increases with each recovery from a lost majority.
    pub(crate) fn epoch(&self) -> u64 {
        self.shared.epoch
    }
}

/// Converts the replica's membership status to API types: the members and the next planned change.
pub(super) fn status_to_proto(status: MembershipStatus) -> (Vec<v1::Member>, Option<NextChange>) {
    let next_change = status.next_change.map(|next| NextChange { in_ms: next.in_ms, text: next.text });
    (status.members.into_iter().map(member_to_proto).collect(), next_change)
}

fn member_to_proto(status: MemberStatus) -> v1::Member {
    let standing = match status.state {
        MemberState::Voter => MemberStanding::Voter,
        MemberState::Learner => MemberStanding::Learner,
        MemberState::Joining => MemberStanding::Joining,
        MemberState::Leaving => MemberStanding::Leaving,
    };
    v1::Member {
        node_id: status.node,
        standing: standing.into(),
        drained: status.drained,
        silent_ms: status.silent_ms,
        degraded: status.degraded,
        healthy_ms: status.healthy_ms,
        next: status.next,
    }
}
