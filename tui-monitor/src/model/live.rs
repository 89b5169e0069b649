//! Merges the nodes' responses into one view of the cluster, and records its events and metrics.

use std::collections::BTreeMap;

use lectern_client::cluster::{Health, NodeState};
use lectern_frontend::features::cluster::{Cluster, Member};
use lectern_proto::v1::{self, GetStatusResponse, NodeStatus, NodeWarning, SnapshotTransfer};
use lectern_tui_kit::cluster::events::Events;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::widgets::series::{Rate, Series};
use lectern_tui_kit::widgets::timeline;

use crate::doctor::{Finding, Queue};
use crate::effects::PollResult;

/// The polling state of one node address.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Endpoint {
    /// The latest successful response.
    pub(super) answer: Option<GetStatusResponse>,
    /// When the latest response arrived.
    pub(super) answered_at_ms: Option<i64>,
    /// The round-trip time of the latest response, in microseconds.
    pub(super) round_trip_us: Option<u64>,
    /// The error from the latest poll. `None` if that poll succeeded or the first poll is still pending.
    pub(super) problem: Option<String>,
}

impl Endpoint {
    fn is_reachable(&self) -> bool {
        self.answer.is_some() && self.problem.is_none()
    }

    /// Returns true if at least one poll has finished, successfully or not.
    fn was_polled(&self) -> bool {
        self.answer.is_some() || self.problem.is_some()
    }

    pub(super) fn own_status(&self) -> Option<&NodeStatus> {
        self.answer.as_ref()?.self_.as_ref()
    }
}

/// The latest known state of the cluster, with its event log and recent metrics.
#[derive(Clone, Debug, Default)]
pub struct Live {
    pub(super) endpoints: BTreeMap<String, Endpoint>,
    /// The view merged from all responses. An unreachable node keeps the status it last reported.
    pub cluster: Cluster,
    /// The health of `cluster`.
    pub health: Health,
    /// When a node reported a fault that is not confirmed yet.
    doubted_since_ms: Option<i64>,
    /// Whether a leader has reported the member list at least once.
    pub(super) members_confirmed: bool,
    /// True once every address has been polled. Until then, a slow answer would look like a failure.
    pub is_complete: bool,
    /// The history, merged from the nodes' latest responses.
    pub events: Events,
    /// Committed entries per second.
    pub writes: Rate,
    /// The median time to commit and apply a write, as reported by the leader, in microseconds.
    pub commits: Series,
    /// Round-trip times of the monitor's status requests by node number, in microseconds.
    pub round_trips: BTreeMap<u64, Series>,
    /// Round-trip times to whichever node led at the time, in microseconds.
    pub leader_round_trips: Series,
    /// The latest result of `doctor`.
    pub findings: Option<Result<Vec<Finding>, Failure>>,
    /// The autograder's queue at the latest run of `doctor`.
    pub queue: Queue,
    /// What the demo's class is doing.
    pub class: String,
    /// Role history by node number, as the constants of [`timeline`].
    pub roles: BTreeMap<u64, Series>,
}

impl Live {
    pub(super) fn new(addresses: Vec<String>) -> Self {
        let endpoints = addresses.into_iter().map(|address| (address, Endpoint::default())).collect();
        Self { endpoints, ..Self::default() }
    }

    pub(super) fn record_answer(&mut self, answer: PollResult, at_ms: i64) -> Vec<String> {
        let PollResult { address, round_trip_us, result } = answer;
        let was_offline = self.health.is_offline();
        let endpoint = self.endpoints.entry(address).or_default();
        let mut has_news = false;
        match result {
            Ok(status) => {
                let node = status.self_.as_ref().map(|own| own.node_id);
                has_news = endpoint.answer.as_ref().is_none_or(|earlier| earlier.events != status.events);
                *endpoint = Endpoint {
                    answer: Some(*status),
                    answered_at_ms: Some(at_ms),
                    round_trip_us: Some(round_trip_us),
                    problem: None,
                };
                if let Some(node) = node {
                    self.round_trips.entry(node).or_default().record(at_ms, round_trip_us);
                    if self.cluster.leader == Some(node) {
                        self.leader_round_trips.record(at_ms, round_trip_us);
                    }
                }
            }
            Err(problem) => endpoint.problem = Some(problem),
        }
        if has_news {
            let answers = self.endpoints.values().filter_map(|endpoint| endpoint.answer.as_ref());
            self.events = Events::merge(answers.map(|answer| &answer.events));
        }
        self.update_cluster(at_ms);
        self.members_confirmed |= self.cluster.membership.as_ref().is_some_and(|membership| membership.seen_by_leader);
        let new_addresses = self.discover_addresses();

        // The events say what happened while this monitor saw nothing.
        if !self.is_complete || was_offline {
            self.reconstruct_roles(at_ms);
        }
        self.is_complete |= self.endpoints.values().all(Endpoint::was_polled);
        self.record_metrics(at_ms);
        new_addresses
    }

    fn reconstruct_roles(&mut self, at_ms: i64) {
        let Some(newest_ms) = self.cluster.views.values().map(|view| view.now_ms).max() else { return };
        self.roles = self.events.roles(&self.health, at_ms, at_ms.saturating_sub(newest_ms));
    }

    /// Adopts the latest responses. A new fault of a running node or link first needs a fresh one from every node,
    /// because a mix of responses from before and after a crash looks like a partition.
    fn update_cluster(&mut self, at_ms: i64) {
        let cluster = self.merged_view();
        let health = cluster.health();

        let since_ms = self.doubted_since_ms.take().unwrap_or(at_ms);
        let is_stale = |it: &Endpoint| it.is_reachable() && it.answered_at_ms < Some(since_ms);
        let has_new_fault = health.links.iter().any(|link| link.is_broken && !self.health.links.contains(link))
            || health.nodes.iter().any(|node| node.state.is_impaired() && !self.health.nodes.contains(node));
        if has_new_fault && self.is_complete && self.endpoints.values().any(is_stale) {
            self.doubted_since_ms = Some(since_ms);
            return;
        }

        self.cluster = cluster;
        self.health = health;
    }

    /// Merges the nodes' latest responses into one view of the cluster.
    fn merged_view(&self) -> Cluster {
        let answering = self.endpoints.values().filter(|endpoint| endpoint.is_reachable());
        let views: Vec<GetStatusResponse> = answering.filter_map(|endpoint| endpoint.answer.clone()).collect();
        let mut cluster = Cluster::from_views(&views);
        cluster.term = cluster.term.max(self.cluster.term);
        if views.is_empty() {
            // No node is responding, so keep the last known members. The next membership change is unknown.
            cluster.nodes.clone_from(&self.cluster.nodes);
            cluster.membership = self.cluster.membership.clone().map(without_leader_fields);
            cluster.nodes.values_mut().for_each(|member| member.reachable = false);
        }
        for (number, member) in cluster.nodes.iter_mut().filter(|(_, member)| !member.reachable) {
            if let Some(own) = self.endpoint_of(*number).and_then(Endpoint::own_status) {
                *member = Member { status: own.clone(), reachable: false };
            }
        }
        cluster
    }

    fn record_metrics(&mut self, at_ms: i64) {
        if self.cluster.reachable() > 0 {
            self.writes.record(at_ms, self.cluster.commit_index());
        } else {
            self.writes.advance_to(at_ms);
        }
        let leader = self.cluster.leader.and_then(|leader| self.cluster.nodes.get(&leader));
        match leader.filter(|leader| leader.reachable).and_then(|leader| leader.status.commit_latency_p50_us) {
            Some(us) => self.commits.record(at_ms, us),
            None => self.commits.advance_to(at_ms),
        }
        self.round_trips.values_mut().for_each(|series| series.advance_to(at_ms));
        self.leader_round_trips.advance_to(at_ms);
        self.roles.retain(|number, _| self.cluster.nodes.contains_key(number));
        for (number, member) in &self.cluster.nodes {
            let was_polled = self.endpoints.get(&member.status.client_address).is_some_and(Endpoint::was_polled);
            if !member.reachable && !was_polled && self.endpoint_of(*number).is_none() {
                continue;
            }

            let roles = self.roles.entry(*number).or_default();
            match self.health.state(*number).and_then(timeline::mark) {
                Some(mark) => roles.record(at_ms, mark),
                None => roles.advance_to(at_ms),
            }
        }
    }

    /// Adds endpoints for members that are not polled yet, and returns their addresses.
    fn discover_addresses(&mut self) -> Vec<String> {
        let polled: Vec<u64> =
            self.endpoints.values().filter_map(Endpoint::own_status).map(|own| own.node_id).collect();
        let members = self.cluster.nodes.iter().filter(|(number, _)| !polled.contains(number));
        let unknown = members.map(|(_, member)| member.status.client_address.clone());
        let unknown: Vec<String> =
            unknown.filter(|address| !address.is_empty() && !self.endpoints.contains_key(address)).collect();
        self.endpoints.extend(unknown.iter().map(|address| (address.clone(), Endpoint::default())));
        unknown
    }

    /// Returns a node's endpoint. If the node has several addresses, prefers a reachable one.
    pub(super) fn endpoint_of(&self, number: u64) -> Option<&Endpoint> {
        let candidates =
            self.endpoints.values().filter(|endpoint| endpoint.own_status().is_some_and(|own| own.node_id == number));
        candidates.max_by_key(|endpoint| (endpoint.is_reachable(), endpoint.answered_at_ms))
    }

    pub fn addresses(&self) -> impl Iterator<Item = &str> {
        self.endpoints.keys().map(String::as_str)
    }

    /// Returns true if any poll has finished, successfully or not.
    pub fn any_polled(&self) -> bool {
        self.endpoints.values().any(Endpoint::was_polled)
    }

    /// Returns the first address whose latest poll failed, with the error.
    pub fn first_problem(&self) -> Option<(&str, &str)> {
        self.endpoints.iter().find_map(|(address, endpoint)| Some((address.as_str(), endpoint.problem.as_deref()?)))
    }

    /// Returns each member's next membership change, or the reason why that change is blocked, as
    /// `(node, degraded, description)`. Degraded members come first, since they need attention.
    pub fn pending_changes(&self) -> Vec<(u64, bool, String)> {
        let members = self.cluster.membership.iter().flat_map(|membership| &membership.members);
        let mut next: Vec<_> =
            members.map(|member| (member.node_id, member.degraded, self.next_step_with_state(member))).collect();
        next.retain(|(.., description)| !description.is_empty());
        next.sort_by_key(|(number, degraded, _)| (!degraded, *number));
        next
    }

    /// Returns [`Self::next_step`], but calls a node that still answers "stalled" or "cut off" instead of "offline".
    pub fn next_step_with_state(&self, member: &v1::Member) -> String {
        let next = self.next_step(member);
        let after_offline = next.strip_prefix("offline ").and_then(|rest| rest.split_once("; "));
        match (self.health.state(member.node_id), after_offline) {
            (Some(state), Some((_, step))) if state.is_impaired() => format!("is {}; {step}", state.label()),
            _ => next.into(),
        }
    }

    /// Describes what happens next to a member. For a drained node, this says whether it can be switched off.
    pub fn next_step<'a>(&self, member: &'a v1::Member) -> &'a str {
        // A leader calls healthy nodes offline if it is stalled, or if they have another data format.
        let is_held = self.health.state(member.node_id).is_some_and(NodeState::is_held_by_upgrade);
        if member.next.starts_with("offline ") && (is_held || self.health.is_up(member.node_id)) {
            return "";
        }

        let cluster = &self.cluster;
        let Some((leader, membership)) = cluster.leader.zip(cluster.membership.as_ref()) else { return &member.next };
        let is_voter = |it: &v1::Member| it.standing() == v1::MemberStanding::Voter;
        let is_drained = member.drained && (is_voter(member) || member.standing() == v1::MemberStanding::Learner);
        if !is_drained || !self.health.is_up(member.node_id) {
            return &member.next;
        }
        let can_lead = |it: &v1::Member| is_voter(it) && !it.drained && self.health.is_up(it.node_id);
        if leader == member.node_id {
            let has_successor = membership.members.iter().any(can_lead);
            return if has_successor { "is drained and about to transfer leadership" } else { &member.next };
        }
        match self.health.failure_tolerance {
            _ if membership.joint => &member.next,
            _ if !is_voter(member) => "can be switched off; it has no vote",
            0 => "is drained, but switching it off now would stop submissions",
            1 => "can be switched off; one more failure would then stop submissions",
            _ => "can be switched off; submissions would survive one more failure",
        }
    }

    /// Returns the reachable nodes' notices for operators, as `(node, notice)`.
    pub fn notices(&self) -> impl Iterator<Item = (u64, &str)> {
        let members =
            self.cluster.nodes.iter().filter(|(_, member)| member.reachable && !member.status.notice.is_empty());
        members.map(|(number, member)| (*number, member.status.notice.as_str()))
    }

    /// Returns the snapshot transfers in progress, as `(sender, progress)`. The figures come from the sender.
    pub fn transfers(&self) -> impl Iterator<Item = (u64, &SnapshotTransfer)> {
        let members = self.cluster.nodes.iter().filter(|(_, member)| member.reachable);
        members.flat_map(|(number, member)| {
            member.status.snapshots.iter().filter(|transfer| transfer.sending).map(|transfer| (*number, transfer))
        })
    }

    /// Returns the last warnings of a node's log, newest first. Only operators get any.
    pub fn warnings(&self, number: u64) -> impl Iterator<Item = &NodeWarning> {
        let answer = self.endpoint_of(number).and_then(|endpoint| endpoint.answer.as_ref());
        answer.into_iter().flat_map(|answer| answer.warnings.iter().rev())
    }

    /// Returns how many entries a node lacks. A second's writes don't count while it replicates, because nodes answer
    /// at slightly different moments.
    pub fn lag(&self, row: &super::Row) -> u64 {
        const IN_STEP: u64 = 10;
        let behind = row.behind.unwrap_or(0);
        let in_flight = self.writes.per_second().last().unwrap_or(0).max(IN_STEP);
        if row.state.is_up() && behind <= in_flight { 0 } else { behind }
    }

    /// Returns since when a node hasn't answered, even if it failed before the monitor started.
    pub fn down_since_ms(&self, row: &super::Row) -> Option<i64> {
        row.answered_at_ms.or_else(|| self.events.failed_at_ms(row.number?))
    }

    /// Returns the status of node `number` as seen by each other reachable node, as `(observer, status)`.
    pub fn seen_by(&self, number: u64) -> Vec<(u64, NodeStatus)> {
        let answering = self.endpoints.values().filter(|endpoint| endpoint.is_reachable());
        let mut views: BTreeMap<u64, NodeStatus> = BTreeMap::new();
        for answer in answering.filter_map(|endpoint| endpoint.answer.as_ref()) {
            let Some(own) = answer.self_.as_ref().filter(|own| own.node_id != number) else { continue };
            if let Some(seen) = answer.nodes.iter().find(|node| node.node_id == number) {
                views.insert(own.node_id, seen.clone());
            }
        }
        views.into_iter().collect()
    }
}

/// Clears the membership fields that only a leader can report.
fn without_leader_fields(mut membership: v1::Membership) -> v1::Membership {
    membership.seen_by_leader = false;
    membership.next_change = None;
    for member in &mut membership.members {
        (member.silent_ms, member.healthy_ms, member.degraded) = (None, None, false);
        member.next.clear();
    }
    membership
}
