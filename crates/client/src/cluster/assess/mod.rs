//! Calculates the cluster's health from the responses of one, some or all nodes.
//!
//! Having a leader is not enough. Writes commit only if that leader is connected to a majority whose disks work, and
//! which acknowledges its entries. Files also need room on the disks, and a link that carries large packets.

use std::collections::BTreeSet;

use lectern_proto::v1::{
    ConnectFailure, FileObstacle, GetStatusResponse, Member, MemberStanding, NodeStatus, Stall, StallCause,
};

use super::{CONNECTING_SECONDS, Cluster, Condition, Health, NodeHealth, NodeState, PeerLink, Upgrade};

/// A new leader has not heard from anybody yet, so a shorter silence means nothing.
const MAX_SILENCE_MS: u64 = 2_000;
/// A node is behind if it lacks more log entries than this.
const MAX_LAG: u64 = 1_000;

/// Returns false if the leader reports that a member neither acknowledges entries nor makes progress on a snapshot.
/// Automatic membership counts the same silence.
pub fn is_replicating(member: &Member) -> bool {
    member.silent_ms.is_none_or(|ms| ms < MAX_SILENCE_MS)
}

/// Whose word shows that a node is up.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Witness {
    Itself,
    Peers,
}

pub(super) fn health(cluster: &Cluster, witness: Witness) -> Health {
    let upgrade = Upgrade::of(&cluster.views);
    let mut facts = Facts { cluster, upgrade: &upgrade, voters: cluster.voters(), running: BTreeSet::new() };
    let takes_part = |node: &u64| facts.runs(*node) && !facts.is_upgrading(*node) && !facts.is_left_behind(*node);
    facts.running = cluster.nodes.keys().copied().filter(takes_part).collect();
    let leader = facts.leader();

    let assess = |&number: &u64| {
        let state = match leader {
            _ if cluster.reachable() == 0 => NodeState::NoAnswer,
            _ if facts.is_upgrading(number) => NodeState::Upgrading,
            _ if facts.is_left_behind(number) => NodeState::OldRelease,
            _ if !facts.running.contains(&number) => NodeState::Down,
            _ if witness == Witness::Itself && facts.own(number).is_none() => NodeState::NoAnswer,
            _ if facts.has_hung_disk(number) => NodeState::Stalled,
            Some(leader) => facts.state_under(leader, number),
            None => facts.state_without_leader(number),
        };
        NodeHealth { number, state, votes: facts.voters.contains(&number) }
    };
    let nodes: Vec<NodeHealth> = cluster.nodes.keys().map(assess).collect();

    let condition = facts.condition(leader);
    let links = facts.links();
    let spare = usable_voters(&nodes, &links).saturating_sub(facts.voters.len() / 2 + 1);
    let has_quorum =
        matches!(condition, Condition::Working | Condition::DisksFull | Condition::PacketsLost | Condition::Electing);
    let failure_tolerance = if has_quorum { spare } else { 0 };
    let sees_no_leader = witness == Witness::Itself && leader.is_none() && condition != Condition::Offline;
    let may_be_cut_off = sees_no_leader && facts.is_majority(|voter| facts.may_run_unseen(voter));
    Health { condition, leader, nodes, links, failure_tolerance, may_be_cut_off, upgrade }
}

/// Counts the voters that could carry on after a failure. One that is behind can't store new entries yet.
fn usable_voters(nodes: &[NodeHealth], links: &[PeerLink]) -> usize {
    let usable = nodes.iter().filter(|node| node.votes && node.state.is_up() && node.state != NodeState::Behind);
    let mut usable: BTreeSet<u64> = usable.map(|node| node.number).collect();

    // Two voters that can't connect can't elect each other, so only one of them counts.
    let broken = || links.iter().filter(|link| link.is_broken).map(|link| link.ends);
    let faults = |node: u64| broken().filter(|ends| ends.contains(&node)).count();
    for [one, other] in broken() {
        if usable.contains(&one) && usable.contains(&other) {
            let worse = if faults(one) > faults(other) { one } else { other };
            usable.remove(&worse);
        }
    }
    usable.len()
}

struct Facts<'a> {
    cluster: &'a Cluster,
    upgrade: &'a Upgrade,
    voters: BTreeSet<u64>,
    /// The nodes that run, except those that an upgrade holds back.
    running: BTreeSet<u64>,
}

/// Conclusions.
impl Facts<'_> {
    fn condition(&self, leader: Option<u64>) -> Condition {
        if self.cluster.reachable() == 0 {
            return Condition::Offline;
        }
        if let Some(leader) = leader {
            return match self.file_obstacle(leader) {
                _ if !self.commits(leader) => Condition::Stalled,
                FileObstacle::Unspecified => Condition::Working,
                FileObstacle::DisksFull => Condition::DisksFull,
                FileObstacle::LargePacketsLost => Condition::PacketsLost,
            };
        }

        if !self.is_majority(|voter| self.running.contains(&voter)) {
            if self.upgrade.stages.is_empty() { Condition::NoMajority } else { Condition::Upgrading }
        } else if !self.voters.iter().any(|voter| self.reaches_majority(*voter)) {
            Condition::Partitioned
        } else if !self.voters.iter().any(|voter| self.can_lead(*voter)) {
            Condition::Stalled
        } else if self.voters.intersection(&self.running).all(|voter| self.has_notice(*voter)) {
            Condition::Blocked
        } else {
            Condition::Electing
        }
    }

    /// Returns the newest leader that anybody names. Nodes still name one for a moment after it has failed.
    fn leader(&self) -> Option<u64> {
        let views = &self.cluster.views;
        let of_running = self.running.iter().filter_map(|node| views.get(node));
        let newest = of_running.filter(|view| view.leader_id != 0).max_by_key(|view| view.term);
        let leader = self.cluster.leader.or(newest.map(|view| view.leader_id))?;

        let is_backed = self.is_majority(|voter| self.are_linked(leader, voter) && self.accepts(voter, leader));
        (is_backed && self.accepts(leader, leader)).then_some(leader)
    }

    /// Returns true if the node has the old format, and too few voters still have it to form a majority.
    fn is_left_behind(&self, node: u64) -> bool {
        let old_nodes = &self.upgrade.old_nodes;
        let may_be_old = |voter| old_nodes.contains(&voter) || (self.own(voter).is_none() && self.runs(voter));
        old_nodes.contains(&node) && !self.is_majority(may_be_old)
    }

    fn state_under(&self, leader: u64, node: u64) -> NodeState {
        if node == leader {
            return if self.fails_to_replicate(leader) { NodeState::Stalled } else { NodeState::Leader };
        }

        if !self.are_linked(leader, node) {
            self.cut_off(node)
        } else if self.is_silent(leader, node) && self.commits(leader) {
            if self.has_just_found_leader(node) { NodeState::Connecting } else { NodeState::Stalled }
        } else if self.lag(leader, node) > MAX_LAG {
            NodeState::Behind
        } else if self.voters.contains(&node) {
            NodeState::Follower
        } else {
            NodeState::Spare
        }
    }

    fn state_without_leader(&self, node: u64) -> NodeState {
        let has_all_links = self.voters.intersection(&self.running).all(|voter| self.are_linked(node, *voter));
        if has_all_links || self.reaches_majority(node) { NodeState::Waiting } else { self.cut_off(node) }
    }

    fn cut_off(&self, node: u64) -> NodeState {
        match self.own(node) {
            None => NodeState::Down,
            Some(_) if self.is_new(node) => NodeState::Connecting,
            Some(_) => NodeState::CutOff,
        }
    }

    fn links(&self) -> Vec<PeerLink> {
        let is_settled = |node: &u64| self.own(*node).is_some() && !self.is_new(*node);
        let settled: Vec<u64> = self.running.iter().copied().filter(is_settled).collect();
        let mut links = Vec::new();
        for (at, &one) in settled.iter().enumerate() {
            for &other in &settled[at + 1..] {
                let is_lossy = self.loses_large_packets(one, other) || self.loses_large_packets(other, one);
                links.push(PeerLink { ends: [one, other], is_broken: is_lossy || !self.are_linked(one, other) });
            }
        }

        links.sort_by_key(|link| !link.is_broken);
        links
    }

    fn commits(&self, leader: u64) -> bool {
        self.can_lead(leader) && !self.fails_to_replicate(leader)
    }

    /// Returns true if nothing commits although a majority is in order, which puts the blame on the leader. Older
    /// releases report no stall, only their silent followers.
    fn fails_to_replicate(&self, leader: u64) -> bool {
        let acknowledges = |voter| {
            self.are_linked(leader, voter) && (!self.is_silent(leader, voter) || self.has_just_found_leader(voter))
        };
        let reports_stall = self.stall(leader).is_some();
        self.can_lead(leader) && (reports_stall || !self.is_majority(acknowledges))
    }

    fn can_lead(&self, node: u64) -> bool {
        !self.has_hung_disk(node)
            && self.is_majority(|voter| self.are_linked(node, voter) && !self.has_hung_disk(voter))
    }

    fn reaches_majority(&self, node: u64) -> bool {
        self.is_majority(|voter| self.are_linked(node, voter))
    }

    fn is_majority(&self, counts: impl Fn(u64) -> bool) -> bool {
        self.voters.iter().filter(|voter| counts(**voter)).count() * 2 > self.voters.len()
    }
}

/// What the nodes report.
impl Facts<'_> {
    /// Returns what a node says about itself, if it has answered.
    fn own(&self, node: u64) -> Option<&NodeStatus> {
        self.cluster.nodes.get(&node).filter(|member| member.reachable).map(|member| &member.status)
    }

    /// Returns what `observer` says about `node`.
    fn seen(&self, observer: u64, node: u64) -> Option<&NodeStatus> {
        self.cluster.views.get(&observer)?.nodes.iter().find(|peer| peer.node_id == node)
    }

    fn is_upgrading(&self, node: u64) -> bool {
        self.upgrade.stages.contains_key(&node)
    }

    fn runs(&self, node: u64) -> bool {
        let hears_it = |observer: &u64| self.seen(*observer, node).is_some() && !self.has_lost(*observer, node);
        // A leader notices a frozen process before the others do.
        let misses_it = |leader: &u64| self.is_silent(*leader, node) && self.has_lost(*leader, node);

        let views = &self.cluster.views;
        self.own(node).is_some() || (views.keys().any(hears_it) && !views.keys().any(misses_it))
    }

    /// Returns true if a node doesn't answer this machine, but may run. Only a refused connection shows that it doesn't.
    fn may_run_unseen(&self, node: u64) -> bool {
        let failure = self.cluster.connect_failure(node);
        let times_out = matches!(failure, ConnectFailure::NoAnswer | ConnectFailure::HandshakeStuck);
        self.own(node).is_none() && (times_out || self.running.contains(&node))
    }

    fn are_linked(&self, one: u64, other: u64) -> bool {
        let both_run = self.running.contains(&one) && self.running.contains(&other);
        both_run && (one == other || !(self.has_lost(one, other) || self.has_lost(other, one)))
    }

    fn has_lost(&self, observer: u64, node: u64) -> bool {
        if self.cluster.broken_links.contains_key(&(observer, node)) {
            return true;
        }
        let Some(seen) = self.seen(observer, node) else { return false };

        // A frozen process or a firewall leaves the connection open for some seconds.
        if self.is_silent(observer, node) {
            let is_heard = seen.reachable && seen.last_contact_ms.is_some_and(|ms| ms < MAX_SILENCE_MS);
            return !is_heard || !self.accepts(node, observer);
        }
        !seen.reachable && self.own(node).is_none()
    }

    fn loses_large_packets(&self, from: u64, to: u64) -> bool {
        self.seen(from, to).is_some_and(|seen| seen.large_packets_lost)
    }

    fn is_silent(&self, leader: u64, node: u64) -> bool {
        let membership = self.cluster.views.get(&leader).and_then(|view| view.membership.as_ref());
        let member = membership.and_then(|it| it.members.iter().find(|member| member.node_id == node));
        !member.is_none_or(is_replicating)
    }

    /// Returns false if the node names another leader, or none.
    fn accepts(&self, node: u64, leader: u64) -> bool {
        self.cluster.views.get(&node).is_none_or(|view| view.leader_id == leader)
    }

    /// Returns the stall that a node reports. An app's header hears from only one node, which passes on the others'.
    fn stall(&self, node: u64) -> Option<Stall> {
        match self.own(node) {
            Some(own) => own.stall,
            None => self.cluster.views.keys().find_map(|observer| self.seen(*observer, node)?.stall),
        }
    }

    /// Returns what keeps files out, according to the leader, or else to one of its followers.
    fn file_obstacle(&self, leader: u64) -> FileObstacle {
        let views = &self.cluster.views;
        let view = views.get(&leader).or_else(|| views.values().find(|view| view.leader_id == leader));
        view.map_or_default(GetStatusResponse::file_obstacle)
    }

    fn has_hung_disk(&self, node: u64) -> bool {
        self.stall(node).is_some_and(|stall| stall.cause() == StallCause::Disk)
    }

    fn has_notice(&self, node: u64) -> bool {
        self.own(node).is_some_and(|own| !own.notice.is_empty())
    }

    /// Returns true if a node has had no time to connect to its peers.
    fn is_new(&self, node: u64) -> bool {
        self.own(node).is_some_and(|own| own.uptime_seconds < CONNECTING_SECONDS)
            || self.cluster.member_status(node) == Some(MemberStanding::Joining)
    }

    /// The leader refreshes its verdict only once a second, so it still calls such a node silent.
    fn has_just_found_leader(&self, node: u64) -> bool {
        let Some(view) = self.cluster.views.get(&node) else { return false };
        view.leadership_changes.last().is_some_and(|change| view.now_ms.abs_diff(change.at_ms) < MAX_SILENCE_MS)
    }

    fn lag(&self, leader: u64, node: u64) -> u64 {
        // The leader reports 0 for a follower that hasn't replied yet.
        let matched = self.seen(leader, node).map(|seen| seen.match_index).filter(|index| *index > 0);
        // A heartbeat's status has no version and no applied index.
        let applied = self.own(node).filter(|own| !own.version.is_empty()).map(|own| own.applied_index);
        let reached = applied.or(matched);
        reached.map_or(0, |index| self.cluster.commit_index().saturating_sub(index))
    }
}

#[cfg(test)]
mod tests;
