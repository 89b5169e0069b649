//! The check of the nodes, which adds causes and remedies to the cluster's health.

use lectern_client::cluster::{Condition, Health, NodeState};
use lectern_proto::v1::{ConnectFailure, MemberStanding, NodeStatus, StallCause};

use super::checks::Report;
use super::{Facts, Level, histories};
use crate::connection::{describe_failure, describe_silence};

pub(super) fn check(facts: &Facts, report: &mut Report) -> String {
    let cluster = &facts.cluster;
    let health = cluster.health();
    let explained = histories::check(facts, report);
    if !health.can_submit() {
        let remedy = match health.condition {
            _ if !histories::forks(facts).is_empty() => "See the finding about different changes.",
            _ if !explained.is_empty() => "See the findings above.",
            _ if health.may_be_cut_off => {
                "Run `doctor` on another node. If the others work, repair this machine's network. Don't `recover` \
                 unless you know that they are gone."
            }
            Condition::Upgrading if health.upgraded_voters() < health.majority() => {
                "Start another node with the new release. See docs/operating/upgrades.md."
            }
            Condition::Upgrading => {
                "Wait with `lectern-monitor status --wait-healthy 10m`, and stop no node meanwhile."
            }
            Condition::DisksFull => "Make room on most nodes; see the findings about disks.",
            Condition::PacketsLost => {
                "Repair the links below. Meanwhile, let another node lead: `lectern-monitor transfer-leader NODE`."
            }
            Condition::Electing => "An election takes a second, so check again. If it lasts, see the other findings.",
            Condition::NoMajority | Condition::Offline => {
                "Start the other nodes. If they are gone for good, see `lectern-server recover --help`."
            }
            Condition::Partitioned => "Repair the network between the nodes. They then elect a leader by themselves.",
            _ => "See the findings below.",
        };
        report.add(Level::Problem, health.summary("node"), remedy);
    } else if facts.answers().any(has_hung_disk) {
        report.add(Level::Problem, health.summary("node"), "See the finding about disks.");
    }

    for sentence in health.upgrade_sentences() {
        report.add(Level::Warning, sentence, "Finish the upgrade in one sitting. See docs/operating/upgrades.md.");
    }

    for (number, node) in cluster.nodes.iter().filter(|(number, _)| !explained.contains(number)) {
        let NodeStatus { client_address, notice, damage, .. } = &node.status;
        if health.state(*number) == Some(NodeState::NoAnswer) {
            let message = format!("Node {number} ({client_address}) does not answer here, but its peers reach it.");
            report.add(
                Level::Problem,
                message,
                "Check again. If it lasts, open that port to everybody, and check the MTU.",
            );
            continue;
        }
        if !node.reachable {
            silence(facts, &health, &node.status, report);
            continue;
        }
        replication(facts, &health, &node.status, report);
        lost_packets(facts, *number, report);
        forwarding(facts, &node.status, report);
        if !notice.is_empty() && notice != damage {
            let remedy = format!("`journalctl -u lectern` on node {number} has the details.");
            report.add(Level::Warning, format!("Node {number} reports: {notice}."), remedy);
        }
    }
    for (number, address) in &cluster.outside {
        report.add(
            Level::Warning,
            format!("Node {number} ({address}) runs, but is no member."),
            "Stop it, and keep its data with `lectern-server set-aside`.",
        );
    }
    if cluster.nodes.len() == 2 && health.voters() == 1 {
        let remedy = "Add a third: `lectern-monitor add node HOST`.";
        report.add(Level::Warning, "Two nodes can't replace each other: only one of them votes.", remedy);
    }
    let leader = health.leader.unwrap_or_default();
    match cluster.nodes.len() {
        1 => format!("Node {leader} is the only one."),
        count => format!(
            "{count} are up, and the cluster survives the loss of {}. Leader: node {leader}.",
            health.failure_tolerance
        ),
    }
}

fn has_hung_disk(node: &NodeStatus) -> bool {
    node.stall.is_some_and(|stall| stall.cause() == StallCause::Disk)
}

/// Reports a node that answers neither `doctor` nor its peers.
fn silence(facts: &Facts, health: &Health, node: &NodeStatus, report: &mut Report) {
    let NodeStatus { node_id, client_address, notice, .. } = node;
    let failure = facts.cluster.connect_failure(*node_id);
    let (level, state) = match facts.cluster.member_status(*node_id) {
        Some(MemberStanding::Joining) => (Level::Warning, "has not finished joining"),
        _ => (Level::Problem, describe_silence(failure)),
    };
    // A node that was restored as a new cluster runs, but has other certificates.
    let refusal = notice.strip_prefix("refused: ").map(|why| format!(" Its peers report: {why}."));
    let message = format!("Node {node_id} ({client_address}) {state}.{}", refusal.unwrap_or_default());

    let first_step = match failure {
        ConnectFailure::HandshakeStuck => {
            "Check that the link carries full-size packets (MTU), and that its process isn't frozen."
        }
        ConnectFailure::NoAnswer => "Check that its machine is on, and the network and firewalls in between.",
        ConnectFailure::Refused | ConnectFailure::Unspecified => {
            "Start it and open its ports; `journalctl -u lectern` shows errors."
        }
    };
    if health.may_be_cut_off || failure == ConnectFailure::HandshakeStuck {
        return report.add(level, message, first_step);
    }
    report.add(level, message, format!("{first_step} If it is gone for good: `lectern-monitor remove {node_id}`."));
}

/// Reports a node that answers `doctor`, but that the leader or another node can't work with.
fn replication(facts: &Facts, health: &Health, node: &NodeStatus, report: &mut Report) {
    let cluster = &facts.cluster;
    let NodeStatus { node_id, peer_address, .. } = node;
    let is_joining = |number| cluster.member_status(number) == Some(MemberStanding::Joining);
    if is_joining(*node_id) || health.state(*node_id).is_some_and(NodeState::is_held_by_upgrade) {
        return;
    }

    // A node that is cut off can't connect to the healthy ones either, which is not their fault.
    let counts = |from| !is_joining(from) && (health.is_up(from) || !health.is_up(*node_id));
    let link = cluster.broken_links.iter().find(|((from, to), _)| to == node_id && counts(*from));
    let link =
        link.map(|((from, _), why)| format!("Node {from} can't connect to node {node_id}: {}.", describe_failure(why)));

    let network = format!("Check that {peer_address} and the other nodes can reach each other.");
    let packets = "Check its disk, and that its link carries full-size packets (MTU).";
    let (level, state, remedy) = match health.state(*node_id) {
        // The check of the disks reports this.
        _ if has_hung_disk(node) => return,
        Some(NodeState::CutOff) => (Level::Problem, "runs, but is cut off", network.as_str()),
        Some(NodeState::Stalled) if health.leader == Some(*node_id) => {
            (Level::Problem, "is stalled: it leads, but its entries reach no majority", packets)
        }
        Some(NodeState::Stalled) => (Level::Problem, "is stalled: it is connected, but does not replicate", packets),
        // Either end may be at fault.
        _ if link.is_some() => return report.add(Level::Problem, link.unwrap_or_default(), network.as_str()),
        Some(NodeState::Connecting) => (Level::Problem, "is still connecting", "Check again in a moment."),
        Some(NodeState::Behind) => (Level::Warning, "is catching up", "Wait for it before you stop another node."),
        _ => return,
    };
    let sentences: Vec<String> = std::iter::once(format!("Node {node_id} {state}.")).chain(link).collect();
    report.add(level, sentences.join(" "), remedy);
}

/// Reports a node's lossy links. A stuck handshake doesn't show in which direction the packets are lost.
fn lost_packets(facts: &Facts, node: u64, report: &mut Report) {
    let Some(view) = facts.cluster.views.get(&node) else { return };
    let peers = view.nodes.iter().filter(|peer| peer.large_packets_lost);
    let peers: Vec<String> = peers.map(|peer| format!("node {}", peer.node_id)).collect();
    if !peers.is_empty() {
        let message = format!("Node {node} loses full-size packets on its link to {}.", peers.join(" and to "));
        report.add(Level::Problem, message, "Check the MTU of the interfaces, switches and tunnels between them.");
    }
}

/// Reports the peers whose client port a node can't reach.
fn forwarding(facts: &Facts, node: &NodeStatus, report: &mut Report) {
    let Some(view) = facts.cluster.views.get(&node.node_id) else { return };
    for peer in view.nodes.iter().filter(|peer| peer.client_unreachable) {
        let message = format!("Node {} can't forward calls to node {}.", node.node_id, peer.node_id);
        report.add(Level::Warning, message, format!("Open {} to the other nodes.", peer.client_address));
    }
}
