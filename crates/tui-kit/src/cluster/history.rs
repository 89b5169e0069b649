//! Collects status responses into the dashboard's timeline, graphs and list of events. All times come from this
//! machine's clock.

use std::collections::BTreeMap;

use lectern_client::StatusSample;
use lectern_client::cluster::{Health, NodeHealth, NodeState};
use lectern_proto::v1::{GetStatusResponse, LeadershipChange};
use serde::{Deserialize, Serialize};

use super::handover::{Handover, Samples};
use crate::screen::Tone;
use crate::text;
use crate::widgets::series::{Rate, Series};
use crate::widgets::timeline;

/// The number of events to keep.
const MAX_EVENTS: usize = 50;

/// Something that happened to the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    /// When it happened, in Unix milliseconds.
    pub at_ms: i64,
    /// Whether it is a failure or a recovery.
    pub tone: Tone,
    /// A sentence such as `Server 2 elected in 16 ms.`
    pub message: String,
}

/// The cluster's current health, and its events and metrics from the last few minutes.
#[derive(Debug, Default)]
pub(crate) struct History {
    /// The cluster's health according to the latest status poll. `None` until the first poll has finished.
    pub(crate) health: Option<Health>,
    /// The events, oldest first.
    pub(crate) events: Vec<Event>,
    /// Each server's role over time, encoded as constants such as `timeline::LEADER`.
    pub(crate) roles: BTreeMap<u64, Series>,
    /// The time of the last contact with each server that is not up. Has no entry for a server if that time is unknown.
    pub(crate) down_since_ms: BTreeMap<u64, i64>,
    /// Committed log entries per second.
    pub(crate) writes: Rate,
    /// The leader's median time to commit a write, in microseconds.
    pub(crate) commits: Series,
    /// The round-trip times of the status requests, in microseconds.
    pub(crate) round_trips: Series,
    cluster_id: String,
    /// The highest commit index seen. A later poll may report a lower index, if a follower answers it.
    commit_index: u64,
    /// The latest term whose election has been logged. Prevents logging an election twice.
    elected_term: u64,
    /// The latest term in which a status has named a leader.
    seen_term: u64,
    /// When the previous poll finished.
    polled_at_ms: Option<i64>,
}

impl History {
    /// Continues the history of the app that ran before this one.
    pub(crate) fn continuing(earlier: Handover) -> Self {
        Self {
            roles: earlier.roles(),
            writes: Rate::after(earlier.writes.to_series()),
            commits: earlier.commits.to_series(),
            round_trips: earlier.round_trips.to_series(),
            down_since_ms: earlier.down_since_ms.into_iter().collect(),
            events: earlier.events,
            cluster_id: earlier.cluster_id,
            elected_term: earlier.elected_term,
            ..Self::default()
        }
    }

    /// Returns what the next app needs to continue this history.
    pub(crate) fn hand_over(&self) -> Handover {
        Handover {
            cluster_id: self.cluster_id.clone(),
            elected_term: self.elected_term,
            down_since_ms: self.down_since_ms.clone().into_iter().collect(),
            events: self.events.clone(),
            roles: self.roles.iter().map(|(number, roles)| (*number, Samples::of(roles))).collect(),
            writes: Samples::of(self.writes.per_second()),
            commits: Samples::of(&self.commits),
            round_trips: Samples::of(&self.round_trips),
        }
    }

    /// Records the result of a poll. `None` means that no server answered.
    pub(crate) fn record(&mut self, sample: Option<&StatusSample>, now_ms: i64) {
        // A node that is still joining has no cluster id.
        let is_other_cluster =
            |status: &&GetStatusResponse| !status.cluster_id.is_empty() && status.cluster_id != self.cluster_id;
        if let Some(status) = sample.map(|sample| &sample.status).filter(is_other_cluster) {
            *self = Self { cluster_id: status.cluster_id.clone(), ..Self::default() };
        }
        let before = self.health.take();
        let health = sample
            .map_or_else(|| before.clone().unwrap_or_default().offline(), |sample| health_of(sample, before.as_ref()));
        match (before.as_ref().map(Health::is_offline), health.is_offline()) {
            (Some(false), true) => self.log(now_ms, Tone::Bad, "No server is responding.".into()),
            (Some(true), false) => self.log(now_ms, Tone::Good, "A server is responding again.".into()),
            _ => {}
        }
        if let Some(sample) = sample {
            self.record_outages(before.as_ref(), &health, sample, now_ms);
            self.record_elections(sample, now_ms);
            self.record_metrics(sample, now_ms);
        }
        self.record_roles(before.as_ref(), &health, now_ms);
        self.writes.advance_to(now_ms);
        self.commits.advance_to(now_ms);
        self.round_trips.advance_to(now_ms);
        (self.health, self.polled_at_ms) = (Some(health), Some(now_ms));
    }

    fn log(&mut self, at_ms: i64, tone: Tone, message: String) {
        let position = self.events.partition_point(|event| event.at_ms <= at_ms);
        self.events.insert(position, Event { at_ms, tone, message });
        if self.events.len() > MAX_EVENTS {
            self.events.remove(0);
        }
    }

    fn record_outages(&mut self, before: Option<&Health>, health: &Health, sample: &StatusSample, now_ms: i64) {
        for &server in &health.nodes {
            let earlier = state_of(server.number, before).filter(|state| *state != NodeState::NoAnswer);
            if server.state.is_up() {
                self.record_return(server.number, earlier, now_ms);
            } else if earlier != Some(server.state) {
                self.record_failure(server, earlier, sample, now_ms);
            }
        }
    }

    fn record_return(&mut self, number: u64, earlier: Option<NodeState>, now_ms: i64) {
        if let Some(since_ms) = self.down_since_ms.remove(&number) {
            let span = match u64::try_from((now_ms - since_ms) / 1000).unwrap_or(0) {
                seconds @ ..120 => format!("{seconds} s"),
                seconds => text::span(seconds),
            };
            self.log(now_ms, Tone::Good, format!("Server {number} is back after {span}."));
        } else if earlier.is_some_and(|state| !state.is_up()) {
            // It was never seen before, so it may have just joined.
            self.log(now_ms, Tone::Good, format!("Server {number} is up."));
        }
    }

    fn record_failure(&mut self, server: NodeHealth, earlier: Option<NodeState>, sample: &StatusSample, now_ms: i64) {
        let number = server.number;
        let what = match server.state {
            NodeState::Down if sample.others.is_some() => "went down",
            NodeState::Down => "lost contact",
            NodeState::CutOff => "is cut off",
            NodeState::Stalled => "is stalled",
            _ => return,
        };
        let role = if earlier == Some(NodeState::Leader) { " (leader)" } else { "" };
        let message = format!("Server {number}{role} {what}.");

        // One kind of failure has turned into another.
        if self.down_since_ms.contains_key(&number) {
            if earlier.is_some() {
                self.log(now_ms, Tone::Bad, message);
            }
            return;
        }

        // Use the last contact as the time of the failure, so that the failure is listed before the election that it
        // caused.
        let node = sample.status.nodes.iter().find(|node| node.node_id == number);
        let last_contact = node.and_then(|node| i64::try_from(node.last_contact_ms?).ok()).map(|ms| now_ms - ms);
        let last_seen_up = earlier.and(self.polled_at_ms);
        if let Some(since_ms) = last_contact.max(last_seen_up) {
            self.down_since_ms.insert(number, since_ms);
            self.log(since_ms, Tone::Bad, message);
        }
    }

    /// Adds an event for each new election that the status response reports, including elections from before this
    /// program started.
    fn record_elections(&mut self, sample: &StatusSample, now_ms: i64) {
        let status = &sample.status;
        let changes = &status.leadership_changes;
        let has_leader = |change: &LeadershipChange| change.leader_id != 0;
        for (at, change) in changes.iter().enumerate().filter(|(_, change)| has_leader(change)) {
            // Don't report an election for the first leader that the node saw. That leader may have been elected long
            // before the node started.
            let Some(previous) = changes[..at].iter().rposition(has_leader) else { continue };
            if change.term <= self.elected_term.max(changes[previous].term) {
                continue;
            }
            self.elected_term = change.term;
            let took = match election_ms(changes, change.term).unwrap_or(0) {
                ms @ 1..1_000 => format!(" in {ms} ms"),
                ms @ 1_000.. => format!(" in {} s", ms / 1000),
                _ => " leader".to_owned(),
            };
            let at_ms = now_ms.saturating_sub(status.now_ms.saturating_sub(change.at_ms).max(0));
            self.log(at_ms, Tone::Good, format!("Server {} elected{took}.", change.leader_id));
        }

        // A heartbeat or a restarted node doesn't know the earlier leaders. If such a status comes first, a later one
        // may still report the election.
        let Some(leader) = sample.leader() else { return };
        if self.seen_term > 0 && status.term > self.seen_term.max(self.elected_term) {
            self.log(now_ms, Tone::Good, format!("Server {leader} elected leader."));
            self.elected_term = status.term;
        }
        self.seen_term = self.seen_term.max(status.term);
    }

    fn record_metrics(&mut self, sample: &StatusSample, now_ms: i64) {
        if let Some(round_trip) = sample.round_trip {
            self.round_trips.record(now_ms, u64::try_from(round_trip.as_micros()).unwrap_or(u64::MAX));
        }
        let Some(own) = &sample.status.self_ else { return };
        self.commit_index = self.commit_index.max(own.commit_index);
        self.writes.record(now_ms, self.commit_index);
        if let Some(us) = own.commit_latency_p50_us {
            self.commits.record(now_ms, us);
        }
    }

    /// Extends each server's timeline. If a server had the same role in the previous poll, assumes that it had that
    /// role in between.
    fn record_roles(&mut self, before: Option<&Health>, health: &Health, now_ms: i64) {
        self.roles.retain(|number, _| health.state(*number).is_some());
        for server in &health.nodes {
            let roles = self.roles.entry(server.number).or_default();
            let Some(value) = timeline::mark(server.state) else {
                roles.advance_to(now_ms);
                continue;
            };
            let since_ms = self.polled_at_ms.filter(|_| state_of(server.number, before) == Some(server.state));
            roles.record_span(since_ms.unwrap_or(now_ms), now_ms, value);
        }
    }
}

/// Returns how long a node was without a leader before it saw the leader of `term`, if it knew an earlier one.
pub fn election_ms(changes: &[LeadershipChange], term: u64) -> Option<i64> {
    let won = changes.iter().position(|change| change.term == term && change.leader_id != 0)?;
    let previous = changes[..won].iter().rposition(|change| change.leader_id != 0)?;
    Some(changes[won].at_ms.saturating_sub(changes[previous + 1].at_ms)).filter(|ms| *ms > 0)
}

/// Returns the sample's health. A single node can't tell why a peer is missing, so an earlier explanation stands.
fn health_of(sample: &StatusSample, before: Option<&Health>) -> Health {
    let mut health = sample.health();
    if sample.others.is_none() {
        for server in &mut health.nodes {
            if server.state == NodeState::Down && state_of(server.number, before) == Some(NodeState::CutOff) {
                server.state = NodeState::CutOff;
            }
        }
    }
    health
}

fn state_of(number: u64, health: Option<&Health>) -> Option<NodeState> {
    health?.state(number)
}
