//! Works out why a call got no response. The last attempt's error may be a mere timeout, which doesn't reveal the
//! cause. This module therefore asks every node for its status.

use std::time::Duration;

use crate::cluster::{Cluster, Condition};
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
        if let Some(error) = diagnose_cluster(&Cluster::from_views(&views), &reason) {
            return error;
        }
    }

    // An address at which a node has answered is not wrong.
    let is_address_right = reason == Reason::Unreachable.as_str() && client.nodes().ever_answered();
    let advice = is_address_right.then(|| "the server is busy or out of reach; try again in a moment".into());
    ClientError::Unreachable { reason, message: message.into(), advice }
}

/// Returns an error if the cluster's health explains the failure. `reason` is the one that the call would report.
fn diagnose_cluster(cluster: &Cluster, reason: &str) -> Option<ClientError> {
    let (voters, answered) = cluster.voter_counts();
    let count = format!("{answered} of {voters} nodes {}", if answered == 1 { "answers" } else { "answer" });
    let lasting = |reason: &str, message: String| {
        let advice = Some("try again later, and tell the operator if it lasts".into());
        Some(ClientError::Unreachable { reason: reason.into(), message, advice })
    };

    match cluster.health().condition {
        Condition::Offline => None,
        Condition::Upgrading => lasting(Reason::NoLeader.as_str(), "the server is paused for an upgrade".into()),
        _ if answered * 2 <= voters => {
            Some(ClientError::unavailable(Reason::NoQuorum, format!("no majority: {count}")))
        }
        Condition::Working | Condition::DisksFull | Condition::PacketsLost | Condition::NoMajority => None,
        Condition::Stalled => {
            // With this reason, the message follows `cannot reach the server:`.
            let subject = if reason == Reason::Unreachable.as_str() { "it" } else { "the server" };
            lasting(reason, format!("{subject} is stalled, and can't save changes"))
        }
        Condition::Partitioned => {
            lasting(Reason::NoLeader.as_str(), format!("no majority: {count}, but they can't reach each other"))
        }
        Condition::Electing | Condition::Blocked => {
            Some(ClientError::unavailable(Reason::NoLeader, format!("no leader: {count}, and none of them leads")))
        }
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::{GetStatusResponse, NodeStatus};

    use super::*;

    fn view(node_id: u64, leader_id: u64) -> GetStatusResponse {
        let own = NodeStatus { node_id, ..NodeStatus::default() };
        let nodes = (1..=3).map(|node_id| NodeStatus { node_id, ..NodeStatus::default() }).collect();
        GetStatusResponse { self_: Some(own), leader_id, nodes, ..GetStatusResponse::default() }
    }

    fn diagnose(views: &[GetStatusResponse]) -> Option<ClientError> {
        diagnose_cluster(&Cluster::from_views(views), "UNREACHABLE")
    }

    #[test]
    fn distinguishes_no_quorum_from_no_leader() {
        let error = diagnose(&[view(1, 1)]).unwrap();
        assert_eq!((error.reason(), &*error.to_string()), ("NO_QUORUM", "no majority: 1 of 3 nodes answers"));
        assert_eq!(diagnose(&[view(1, 0), view(1, 0)]).unwrap().reason(), "NO_QUORUM", "one node under two addresses");
        assert_eq!(diagnose(&[view(1, 0), view(2, 0)]).unwrap().reason(), "NO_LEADER");
        assert!(diagnose(&[view(1, 2), view(2, 2)]).is_none());
        assert!(diagnose(&[]).is_none());
    }

    #[test]
    fn partition_is_no_election() {
        let mut cluster = Cluster::from_views(&[view(1, 0), view(2, 0)]);
        cluster.broken_links.insert((1, 2), "refused".into());

        let error = diagnose_cluster(&cluster, "NO_LEADER").unwrap();
        assert_eq!(error.to_string(), "no majority: 2 of 3 nodes answer, but they can't reach each other");
        assert!(!error.advice().contains("electing"));
    }
}
