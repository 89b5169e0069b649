//! `status --wait-healthy`, which waits until the next node of a rolling restart may be stopped.

use std::time::{Duration, Instant};

use lectern_client::cluster::{CONNECTING_SECONDS, Cluster, Condition, NodeState};
use lectern_client::{Code, Reason};
use lectern_frontend::session::{Error, Result, Session};

const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Waits until all voters are connected, and have applied everything that was committed when the wait began.
///
/// During an upgrade to a new data format, this holds only for the side that serves. The other voters must answer.
pub async fn wait(timeout: Duration, session: &Session) -> Result<Cluster> {
    let started = Instant::now();
    let mut target = None;
    loop {
        let error = match Cluster::fetch(session.client()).await {
            Ok(cluster) => match obstacle(&cluster, &mut target) {
                None => return Ok(cluster),
                Some(obstacle) => {
                    let message = format!("don't stop a node yet: {obstacle}");
                    Error::refused(Code::FailedPrecondition, Reason::Unhealthy, message)
                        .with_advice("run `lectern-monitor doctor`")
                }
            },
            Err(error) if error.is_transient() => error,
            Err(error) => return Err(error),
        };

        if started.elapsed() >= timeout {
            return Err(error);
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Says why no node should be stopped yet. `target` keeps the first commit index under a working leader, because a busy
/// cluster's latest one is always ahead of somebody.
fn obstacle(cluster: &Cluster, target: &mut Option<u64>) -> Option<String> {
    let health = cluster.health();
    if health.condition == Condition::Upgrading {
        let problem = health.problem("node").unwrap_or_default();
        return Some(format!("the cluster is {}", problem.to_lowercase()));
    }
    if !health.commits() {
        return Some("no leader commits writes".into());
    }
    let target = *target.get_or_insert_with(|| cluster.commit_index());

    let voters = cluster.voters();
    for node in health.nodes.iter().filter(|node| node.votes) {
        let status = &cluster.nodes[&node.number].status;
        let state = match node.state {
            NodeState::Down | NodeState::NoAnswer => "not answering",
            // Only upgrading the other nodes helps these.
            NodeState::OldRelease => continue,
            NodeState::Upgrading if health.serves_old_format() => continue,
            state if !state.is_up() => state.label(),
            // Until then, the health doesn't judge the node's links.
            _ if status.uptime_seconds < CONNECTING_SECONDS => NodeState::Connecting.label(),
            _ if status.applied_index < target => NodeState::Behind.label(),
            _ => continue,
        };
        return Some(format!("node {} is {state}", node.number));
    }

    let broken = health.links.iter().find(|link| link.is_broken && link.ends.iter().all(|end| voters.contains(end)))?;
    Some(format!("nodes {} and {} have no working link", broken.ends[0], broken.ends[1]))
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::{FileObstacle, GetStatusResponse, NodeStatus, UpgradeStage};

    use super::*;

    fn status(node_id: u64) -> NodeStatus {
        NodeStatus {
            node_id,
            reachable: true,
            commit_index: 50,
            applied_index: 50,
            uptime_seconds: 60,
            ..NodeStatus::default()
        }
    }

    fn healthy() -> Vec<GetStatusResponse> {
        let view = |node| GetStatusResponse {
            self_: Some(status(node)),
            leader_id: 1,
            nodes: (1..=3).map(status).collect(),
            ..GetStatusResponse::default()
        };
        (1..=3).map(view).collect()
    }

    fn own(view: &mut GetStatusResponse) -> &mut NodeStatus {
        view.self_.as_mut().unwrap()
    }

    #[test]
    fn waits_for_every_voter_and_link() {
        type Fault = fn(&mut Vec<GetStatusResponse>);
        let faults: [(Fault, Option<&str>); 6] = [
            (|views| views.truncate(2), Some("node 3 is not answering")),
            (|views| own(&mut views[2]).uptime_seconds = 1, Some("node 3 is connecting")),
            (|views| own(&mut views[2]).applied_index = 49, Some("node 3 is catching up")),
            (|views| views[1].nodes[2].large_packets_lost = true, Some("nodes 2 and 3 have no working link")),
            (|views| views[0].leader_id = 0, Some("no leader commits writes")),
            // Enlarging the disks may need a rolling restart.
            (|views| views[0].set_file_obstacle(FileObstacle::DisksFull), None),
        ];
        for (fault, expected) in faults {
            let mut views = healthy();
            fault(&mut views);
            assert_eq!(obstacle(&Cluster::from_views(&views), &mut None).as_deref(), expected);
        }
    }

    #[test]
    fn waits_for_an_upgrade_only_while_it_progresses() {
        let obstacle = |views: &[GetStatusResponse]| obstacle(&Cluster::from_views(views), &mut None);
        let upgrade = |view: &mut GetStatusResponse, old_nodes: usize| {
            own(view).set_upgrade_stage(UpgradeStage::AwaitingMajority);
            view.leader_id = 0;
            for (at, peer) in view.nodes.iter_mut().enumerate() {
                peer.has_other_format = at < old_nodes;
            }
        };

        let mut views = healthy();
        upgrade(&mut views[2], 2);
        assert_eq!(obstacle(&views), None);

        upgrade(&mut views[1], 1);
        upgrade(&mut views[2], 1);
        own(&mut views[1]).set_upgrade_stage(UpgradeStage::Converting);
        assert_eq!(obstacle(&views).unwrap(), "the cluster is paused for an upgrade: node 2 is converting the data");

        for view in &mut views[1..] {
            own(view).set_upgrade_stage(UpgradeStage::Unspecified);
            view.leader_id = 2;
            view.feature_level = 16;
        }
        assert_eq!(obstacle(&views), None);

        upgrade(&mut views[0], 0);
        for view in &mut views[1..] {
            view.nodes[0].has_other_format = false;
        }
        assert_eq!(obstacle(&views).unwrap(), "node 1 is upgrading");
    }

    #[test]
    fn later_writes_do_not_prolong_the_wait() {
        let mut views = healthy();
        own(&mut views[0]).commit_index = 60;
        assert_eq!(obstacle(&Cluster::from_views(&views), &mut Some(50)), None);
    }
}
