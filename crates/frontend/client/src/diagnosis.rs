//! Works out why a call got no response. The last attempt's error may be a mere timeout, which doesn't reveal the
//! cause. This module therefore asks every node for its status.

use std::collections::BTreeSet;
use std::time::Duration;

use lectern_proto::v1::GetStatusResponse;

use crate::{Client, ClientError, Reason};

/// How long to wait for each node's status.
const STATUS_TIMEOUT: Duration = Duration::from_secs(1);

/// Builds the error for a call that has run out of retries. `reason` is the reason that a node gave, if any. `message`
/// is the last attempt's error message.
pub(crate) async fn diagnose_unreachable(client: &Client, reason: Option<String>, message: &str) -> ClientError {
    let reason = reason.unwrap_or_else(|| Reason::Unreachable.as_str().into());
    if matches!(Reason::named(&reason), Some(Reason::Unreachable | Reason::NoLeader | Reason::NoQuorum)) {
        let views = client
            .statuses_within(STATUS_TIMEOUT)
            .await
            .into_iter()
            .filter_map(|(_, view)| view.ok())
            .collect::<Vec<_>>();
        if let Some((reason, message)) = diagnose_cluster(&views) {
            return ClientError::unavailable(reason, message);
        }
    }

    // An address at which a node has answered is not wrong.
    let is_address_right = reason == Reason::Unreachable.as_str() && client.nodes().ever_answered();
    let advice = is_address_right.then(|| "the server is busy or out of reach; try again in a moment".into());
    ClientError::Unreachable { reason, message: message.into(), advice }
}

/// Returns an error reason and message if the nodes' statuses show that the cluster has no majority or no leader.
fn diagnose_cluster(views: &[GetStatusResponse]) -> Option<(Reason, String)> {
    let answered = views.iter().filter_map(|view| view.self_.as_ref()).map(|node| node.node_id);
    let answered = answered.collect::<BTreeSet<_>>().len();
    let members = views.iter().map(|view| view.nodes.len()).max().unwrap_or(0).max(answered);
    let verb = if answered == 1 { "answers" } else { "answer" };
    if answered == 0 {
        None
    } else if answered * 2 <= members {
        Some((Reason::NoQuorum, format!("no majority: {answered} of {members} nodes {verb}")))
    } else if views.iter().all(|view| view.leader_id == 0) {
        Some((Reason::NoLeader, format!("no leader: {answered} of {members} nodes {verb}, and none of them leads")))
    } else {
        None
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::NodeStatus;

    use super::*;

    fn view(node_id: u64, leader_id: u64) -> GetStatusResponse {
        let own = NodeStatus { node_id, ..NodeStatus::default() };
        let nodes = (1..=3).map(|node_id| NodeStatus { node_id, ..NodeStatus::default() }).collect();
        GetStatusResponse { self_: Some(own), leader_id, nodes, ..GetStatusResponse::default() }
    }

    #[test]
    fn distinguishes_no_quorum_from_no_leader() {
        let (reason, message) = diagnose_cluster(&[view(1, 1)]).unwrap();
        assert_eq!((reason, &*message), (Reason::NoQuorum, "no majority: 1 of 3 nodes answers"));
        assert_eq!(
            diagnose_cluster(&[view(1, 0), view(1, 0)]).unwrap().0,
            Reason::NoQuorum,
            "one node under two addresses"
        );
        assert_eq!(diagnose_cluster(&[view(1, 0), view(2, 0)]).unwrap().0, Reason::NoLeader);
        assert_eq!(diagnose_cluster(&[view(1, 2), view(2, 2)]), None);
        assert_eq!(diagnose_cluster(&[]), None);
    }
}
