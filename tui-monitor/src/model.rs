//! The monitor's state: each node's latest response, the cluster view merged from those responses, the event log, and
//! the metrics of the last few minutes.

use std::collections::BTreeMap;

use lectern_client::cluster::{Health, NodeState};
use lectern_features::cluster::{Cluster, Member};
use lectern_proto::v1::{self, GetStatusResponse, LeadershipChange, NodeStatus, SnapshotTransfer};
use lectern_tui_kit::cluster::{Handover, election_ms};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::widgets::series::{Rate, Series};
use lectern_tui_kit::widgets::timeline;

use crate::doctor::{Checkup, Finding, Level, Queue};
use crate::effects::PollResult;
use crate::events::{self, EventKind, Log};

/// The state shared by all screens.
#[derive(Debug, Default)]
pub struct Model {
    live: Live,
    /// Set while the display is paused. Holds a copy of the state, and the time when the pause began, in milliseconds.
    paused: Option<(Box<Live>, i64)>,
    /// The operator's name, if the operator authenticates with a key. Keys are used on clusters without certificates.
    key_operator: Option<String>,
    /// Whether the monitor presents an operator certificate to the nodes.
    has_certificate: bool,
    is_demo: bool,
}

impl Model {
    /// Creates a model that initially polls the given addresses.
    pub fn new(addresses: Vec<String>) -> Self {
        let nodes = addresses.into_iter().map(|address| (address, Endpoint::default())).collect();
        Self { live: Live { endpoints: nodes, ..Live::default() }, ..Self::default() }
    }

    /// Sets the operator who authenticates with a key, for a cluster without certificates.
    #[must_use]
    pub fn with_key_operator(mut self, operator: Option<String>) -> Self {
        self.key_operator = operator;
        self
    }

    /// Sets whether the monitor presents a client certificate to the nodes.
    #[must_use]
    pub fn with_certificate(mut self, has_certificate: bool) -> Self {
        self.has_certificate = has_certificate;
        self
    }

    /// Sets whether the cluster is the demo's.
    #[must_use]
    pub fn with_demo(mut self, is_demo: bool) -> Self {
        self.is_demo = is_demo;
        self
    }

    /// Starts with what the demo's previous app has seen.
    #[must_use]
    pub fn with_history(mut self, earlier: Handover) -> Self {
        let live = &mut self.live;
        live.roles = earlier.roles();
        live.writes = Rate::after(earlier.writes.to_series());
        live.commits = earlier.commits.to_series();
        live.leader_round_trips = earlier.round_trips.to_series();
        live.log.extend(earlier.events.into_iter().map(events::Event::from).collect());
        self
    }

    /// Returns true if the cluster is the demo's.
    pub fn is_demo(&self) -> bool {
        self.is_demo
    }

    /// Returns true if the monitor presents a client certificate to the nodes.
    pub fn has_certificate(&self) -> bool {
        self.has_certificate
    }

    /// Returns the user's operator name, or `None` if the user is not authenticated as an operator.
    pub fn operator(&self) -> Option<&str> {
        let by_certificate = Some(self.live.cluster.operator.as_str()).filter(|name| !name.is_empty());
        by_certificate.or(self.key_operator.as_deref())
    }

    /// Returns the current state, even while the display is paused.
    pub fn live(&self) -> &Live {
        &self.live
    }

    /// Records the result of polling a node. Returns any newly discovered node addresses.
    pub fn record_answer(&mut self, answer: PollResult, at_ms: i64) -> Vec<String> {
        self.live.record_answer(answer, at_ms)
    }

    /// Records the result of `doctor`.
    pub fn record_findings(&mut self, checkup: Result<Checkup, Failure>) {
        self.live.queue = checkup.as_ref().map_or(Queue::Unknown, |checkup| checkup.queue);

        let mut findings = checkup.map(|checkup| checkup.findings);
        if self.is_demo
            && let Ok(findings) = &mut findings
        {
            findings.retain(|finding| finding.check != "backups");
            let message = "The demo needs none.".into();
            findings.push(Finding { check: "backups", level: Level::Ok, message, remedy: String::new() });
        }
        self.live.findings = Some(findings);
    }

    /// Records what the demo's class is doing.
    pub fn record_class(&mut self, state: String) {
        self.live.class = state;
    }

    /// Returns the state to display: the frozen copy while paused, otherwise the current state.
    pub fn shown(&self) -> &Live {
        self.paused.as_ref().map_or(&self.live, |(frozen, _)| frozen)
    }

    /// Returns the time to display. This is `now_ms`, or the start of the pause if the display is paused.
    pub fn shown_at(&self, now_ms: i64) -> i64 {
        self.paused.as_ref().map_or(now_ms, |(_, since)| *since)
    }

    /// Returns true if the display is paused.
    pub fn is_paused(&self) -> bool {
        self.paused.is_some()
    }

    /// Pauses or resumes the display. The model keeps recording while paused.
    pub fn toggle_pause(&mut self, now_ms: i64) {
        self.paused = match self.paused.take() {
            Some(_) => None,
            None => Some((Box::new(self.live.clone()), now_ms)),
        };
    }
}

/// The polling state of one node address.
#[derive(Clone, Debug, Default, PartialEq)]
struct Endpoint {
    /// The latest successful response.
    answer: Option<GetStatusResponse>,
    /// When the latest response arrived.
    answered_at_ms: Option<i64>,
    /// The round-trip time of the latest response, in microseconds.
    round_trip_us: Option<u64>,
    /// The error from the latest poll. `None` if that poll succeeded or the first poll is still pending.
    problem: Option<String>,
}

impl Endpoint {
    fn is_reachable(&self) -> bool {
        self.answer.is_some() && self.problem.is_none()
    }

    /// Returns true if at least one poll has finished, successfully or not.
    fn was_polled(&self) -> bool {
        self.answer.is_some() || self.problem.is_some()
    }

    fn own_status(&self) -> Option<&NodeStatus> {
        self.answer.as_ref()?.self_.as_ref()
    }
}

/// The latest known state of the cluster, with its event log and recent metrics.
#[derive(Clone, Debug, Default)]
pub struct Live {
    endpoints: BTreeMap<String, Endpoint>,
    /// The view merged from all responses. An unreachable node keeps the status it last reported.
    pub cluster: Cluster,
    /// The health of `cluster`.
    pub health: Health,
    /// When a node reported a fault that is not confirmed yet.
    doubted_since_ms: Option<i64>,
    /// Whether a leader has reported the member list at least once.
    members_confirmed: bool,
    /// The cluster view from the last time that events were generated. Comparing this older view with the current view
    /// yields the new events.
    last_logged: Cluster,
    /// The log of cluster events, such as elections.
    pub log: Log,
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

/// A row of the node table.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// The node's number, or `None` if the address has never responded.
    pub number: Option<u64>,
    /// The node's client address.
    pub address: String,
    /// The role label, such as `leader` or `unreachable`.
    pub role: &'static str,
    /// The node's health.
    pub state: NodeState,
    /// The node's membership details, or `None` if no node reports them.
    pub member: Option<v1::Member>,
    /// Whether the node responded to the latest poll.
    pub reachable: bool,
    /// Whether this node leads a majority.
    pub is_leader: bool,
    /// The term that the node last reported.
    pub term: Option<u64>,
    /// The status that the node last reported, or `None` if it has never responded.
    pub status: Option<NodeStatus>,
    /// The number of committed entries that the node has not applied yet, if known.
    pub behind: Option<u64>,
    /// When the node last responded.
    pub answered_at_ms: Option<i64>,
    /// The round-trip time of the latest response, in microseconds.
    pub round_trip_us: Option<u64>,
    /// The error from the latest poll, if it failed.
    pub problem: Option<String>,
}

impl Row {
    /// Returns the row's unique key: the node number, or the address if the number is unknown.
    pub fn key(&self) -> String {
        self.number.map_or_else(|| self.address.clone(), |number| number.to_string())
    }

    /// Returns a display name such as `node 2`, or the address if the number is unknown.
    pub fn name(&self) -> String {
        self.number.map_or_else(|| self.address.clone(), |number| format!("node {number}"))
    }
}

impl Live {
    fn record_answer(&mut self, answer: PollResult, at_ms: i64) -> Vec<String> {
        let PollResult { address, round_trip_us, result } = answer;
        let endpoint = self.endpoints.entry(address).or_default();
        match result {
            Ok(status) => {
                let node = status.self_.as_ref().map(|own| own.node_id);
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
        self.update_cluster(at_ms);
        self.members_confirmed |= self.cluster.membership.as_ref().is_some_and(|membership| membership.seen_by_leader);
        self.record_metrics(at_ms);
        let new_addresses = self.discover_addresses();
        // Only log events once every address has been polled, so that a pending first poll doesn't look like an outage.
        if self.endpoints.values().all(Endpoint::was_polled) {
            let mut events = events::between(&self.last_logged, &self.cluster, at_ms);
            for event in &mut events {
                if let (EventKind::BecameLeader { term, took_ms, .. }, Some(node)) = (&mut event.kind, event.node) {
                    // The winner has timed the election, which is usually over between two polls.
                    let answer = self.endpoint_of(node).and_then(|endpoint| endpoint.answer.as_ref());
                    *took_ms = answer.and_then(|answer| election_ms(&answer.leadership_changes, *term));
                }
            }
            self.log.extend(events);
            self.last_logged.clone_from(&self.cluster);
        }
        new_addresses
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
        if has_new_fault && !self.last_logged.nodes.is_empty() && self.endpoints.values().any(is_stale) {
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
        // Until a node answers, the roles may be those from the demo's previous app.
        self.roles.retain(|number, _| self.cluster.nodes.is_empty() || self.cluster.nodes.contains_key(number));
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
    fn endpoint_of(&self, number: u64) -> Option<&Endpoint> {
        let candidates =
            self.endpoints.values().filter(|endpoint| endpoint.own_status().is_some_and(|own| own.node_id == number));
        candidates.max_by_key(|endpoint| (endpoint.is_reachable(), endpoint.answered_at_ms))
    }

    /// Returns all polled addresses.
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

    /// Returns the table rows: the members in order of number, then the addresses that belong to no known node.
    ///
    /// Once a leader has reported the members, all other addresses are known to be stale and are left out.
    pub fn rows(&self) -> Vec<Row> {
        let members = self.cluster.nodes.iter().map(|(number, member)| self.member_row(*number, member));
        if self.members_confirmed {
            return members.collect();
        }
        let known = |address: &str| self.cluster.nodes.values().any(|member| member.status.client_address == address);
        let unidentified =
            self.endpoints.iter().filter(|(address, endpoint)| endpoint.answer.is_none() && !known(address));
        let unidentified = unidentified.map(|(address, endpoint)| Row {
            number: None,
            address: address.clone(),
            role: if endpoint.problem.is_some() { "unreachable" } else { "connecting" },
            state: NodeState::NoAnswer,
            member: None,
            reachable: false,
            is_leader: false,
            term: None,
            status: None,
            behind: None,
            answered_at_ms: None,
            round_trip_us: None,
            problem: endpoint.problem.clone(),
        });
        members.chain(unidentified).collect()
    }

    /// Returns the row with the given key.
    pub fn row(&self, key: &str) -> Option<Row> {
        self.rows().into_iter().find(|row| row.key() == key)
    }

    fn member_row(&self, number: u64, member: &Member) -> Row {
        let endpoint = self.endpoint_of(number).or_else(|| self.endpoints.get(&member.status.client_address));
        let has_responded = endpoint.and_then(Endpoint::own_status).is_some();
        let behind = self.cluster.commit_index().saturating_sub(member.status.applied_index);
        let state = self.health.state(number).unwrap_or(NodeState::NoAnswer);
        Row {
            number: Some(number),
            address: member.status.client_address.clone(),
            role: role_label(member, state),
            state,
            member: self.cluster.member(number).cloned(),
            reachable: member.reachable,
            is_leader: state == NodeState::Leader,
            term: endpoint.and_then(|endpoint| endpoint.answer.as_ref()).map(|answer| answer.term),
            status: has_responded.then(|| member.status.clone()),
            behind: has_responded.then_some(behind),
            answered_at_ms: endpoint.and_then(|endpoint| endpoint.answered_at_ms),
            round_trip_us: endpoint.filter(|_| member.reachable).and_then(|endpoint| endpoint.round_trip_us),
            problem: endpoint.and_then(|endpoint| endpoint.problem.clone()),
        }
    }

    /// Returns each member's next membership change, or the reason why that change is blocked, as
    /// `(node, degraded, description)`. Degraded members come first, since they need attention.
    pub fn pending_changes(&self) -> Vec<(u64, bool, &str)> {
        let members = self.cluster.membership.iter().flat_map(|membership| &membership.members);
        let mut next: Vec<_> =
            members.map(|member| (member.node_id, member.degraded, self.next_step(member))).collect();
        next.retain(|(.., description)| !description.is_empty());
        next.sort_by_key(|(number, degraded, _)| (!degraded, *number));
        next
    }

    /// Describes what happens next to a member. For a drained node, this says whether it can be switched off.
    pub fn next_step<'a>(&self, member: &'a v1::Member) -> &'a str {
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

    /// Returns the leadership changes that a node has seen since it started, newest first.
    pub fn leadership_changes(&self, number: u64) -> impl Iterator<Item = &LeadershipChange> {
        let answer = self.endpoint_of(number).and_then(|endpoint| endpoint.answer.as_ref());
        answer.into_iter().flat_map(|answer| answer.leadership_changes.iter().rev())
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

/// Returns a node's Raft role, or its state if the role would hide that something is wrong.
pub fn role_label(member: &Member, state: NodeState) -> &'static str {
    match state {
        NodeState::CutOff | NodeState::Stalled | NodeState::Waiting | NodeState::Connecting => state.label(),
        _ => member.role(),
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{answer, healthy_model, no_answer, without};

    #[test]
    fn discovers_each_member_address_once() {
        let mut model = Model::new(vec!["127.0.0.1:7600".into()]);
        let first = model.record_answer(answer(1, 1, 7, 10), 1_000);
        assert_eq!(first, ["127.0.0.2:7600", "127.0.0.3:7600"]);
        assert!(model.record_answer(answer(2, 1, 7, 10), 1_000).is_empty());
    }

    #[test]
    fn unreachable_node_keeps_last_status() {
        let mut model = healthy_model();
        model.record_answer(no_answer(1, "connection refused"), 5_000);
        let row = model.shown().row("1").unwrap();
        assert_eq!((row.role, row.reachable, row.is_leader), ("unreachable", false, false));
        assert_eq!(row.status.unwrap().commit_index, 1_204);
        assert_eq!((row.answered_at_ms, row.problem.as_deref()), (Some(1_000), Some("connection refused")));
    }

    /// Its peers notice the crash before the monitor's next poll does.
    #[test]
    fn crashed_node_is_never_cut_off() {
        let mut model = healthy_model();
        model.record_answer(without(answer(1, 1, 7, 1_204), &[3]), 1_400);
        model.record_answer(no_answer(3, "connection refused"), 1_500);
        model.record_answer(without(answer(2, 1, 7, 1_204), &[3]), 1_600);

        assert_eq!(model.shown().health.state(3), Some(NodeState::Down));
        assert!(model.shown().log.newest_first().all(|event| event.kind != EventKind::CutOff));
    }

    #[test]
    fn no_events_are_logged_until_all_nodes_are_polled() {
        let mut model = Model::new((1..=3).map(crate::testing::address).collect());
        model.record_answer(answer(3, 1, 7, 10), 1_000);
        model.record_answer(no_answer(2, "connection refused"), 1_100);
        assert_eq!(model.shown().log.newest_first().count(), 0);
        model.record_answer(answer(1, 1, 7, 10), 1_200);
        let messages: Vec<String> = model.shown().log.newest_first().map(events::Event::description).collect();
        assert_eq!(messages, ["Connected. Node 1 is the leader in term 7, with 2 of 3 nodes up"]);
    }

    #[test]
    fn failover_keeps_pings_and_times_election() {
        let mut model = healthy_model();
        model.record_answer(answer(1, 1, 7, 1_204), 1_500);
        model.record_answer(no_answer(1, "connection refused"), 5_000);
        let mut winner = answer(2, 2, 8, 1_204);
        let change = |(at_ms, term, leader_id)| LeadershipChange { at_ms, term, leader_id, ..Default::default() };
        winner.result.as_mut().unwrap().leadership_changes =
            [(0, 7, 1), (4_900, 8, 0), (4_968, 8, 2)].map(change).into();
        model.record_answer(winner, 5_000);
        model.record_answer(answer(3, 2, 8, 1_204), 5_000);
        let newest = model.shown().log.newest_first().next().unwrap().description();
        assert_eq!(newest, "Node 2: elected in term 8 in 68 ms, replacing node 1");
        assert_eq!(model.shown().leader_round_trips.latest(9).next(), Some(Some(400)));
    }

    /// Polls time out on a busy machine, although the leader never changes.
    #[test]
    fn election_is_logged_once() {
        let mut model = healthy_model();
        for at_ms in [5_000, 10_000, 15_000] {
            for node in 1..=3 {
                model.record_answer(no_answer(node, "no answer within 2 seconds"), at_ms);
            }
            for node in 1..=3 {
                model.record_answer(answer(node, 2, 8, 1_204), at_ms + 1_000);
            }
        }

        let count = |text: &str| model.shown().log.newest_first().filter(|it| it.description().contains(text)).count();
        assert_eq!(count("elected"), 1);
        assert_eq!(count("Node 2: still the leader in term 8"), 2);
    }

    #[test]
    fn demo_keeps_the_events_of_the_previous_app() {
        let mut earlier = Handover::default();
        let tone = lectern_tui_kit::screen::Tone::Bad;
        let message = "Server 1 (leader) went down.".into();
        earlier.events.push(lectern_tui_kit::cluster::Event { at_ms: 500, tone, message });

        let model = Model::new(Vec::new()).with_history(earlier);
        let event = model.live().log.newest_first().next().unwrap();
        assert_eq!((&*event.description(), event.severity()), ("Node 1 (leader) went down", events::Severity::Bad));
    }

    #[test]
    fn only_the_demo_needs_no_backup() {
        for (is_demo, level) in [(true, Level::Ok), (false, Level::Problem)] {
            let mut model = healthy_model().with_demo(is_demo);
            let missing =
                Finding { check: "backups", level: Level::Problem, message: String::new(), remedy: String::new() };
            model.record_findings(Ok(Checkup { findings: vec![missing], ..Checkup::default() }));
            assert_eq!(model.shown().findings.clone().unwrap().unwrap()[0].level, level);
        }
    }

    #[test]
    fn keeps_members_when_all_are_unreachable() {
        let mut model = healthy_model();
        for node in 1..=3 {
            model.record_answer(no_answer(node, "connection refused"), 5_000);
        }
        let live = model.shown();
        assert_eq!((live.cluster.leader, live.cluster.term, live.cluster.reachable()), (None, 7, 0));
        assert_eq!(live.rows().len(), 3);
    }

    #[test]
    fn node_with_two_addresses_has_one_row() {
        let mut model = healthy_model();
        let mut via_alias = answer(2, 1, 7, 1_204);
        via_alias.address = "localhost:7600".into();
        model.record_answer(via_alias, 2_000);
        model.record_answer(no_answer(2, "connection refused"), 2_500);
        let rows = model.shown().rows();
        assert_eq!(rows.len(), 3);
        assert!(rows[1].reachable, "one of its addresses answers");
    }

    #[test]
    fn hides_stale_address_once_leader_reports_members() {
        let mut model = Model::new([1, 9].map(crate::testing::address).into());
        model.record_answer(no_answer(9, "connection refused"), 1_000);
        assert_eq!(model.shown().rows().len(), 2, "all addresses are shown until members are known");
        model.record_answer(answer(1, 1, 7, 10), 1_000);
        let numbers = |model: &Model| model.shown().rows().iter().map(|row| row.number).collect::<Vec<_>>();
        assert_eq!(numbers(&model), [Some(1), Some(2), Some(3)]);
        model.record_answer(no_answer(1, "connection refused"), 2_000);
        assert_eq!(
            numbers(&model),
            [Some(1), Some(2), Some(3)],
            "the stale address stays hidden when no node responds"
        );
    }

    #[test]
    fn pausing_freezes_the_view_but_events_are_still_logged() {
        let mut model = healthy_model();
        model.toggle_pause(3_000);
        model.record_answer(no_answer(1, "connection refused"), 5_000);
        assert!(model.shown().row("1").unwrap().reachable);
        assert_eq!(model.shown_at(9_000), 3_000);
        model.toggle_pause(9_000);
        assert!(!model.shown().row("1").unwrap().reachable);
        assert_eq!(model.shown().log.newest_first().next().unwrap().at_ms, 5_000);
    }
}
