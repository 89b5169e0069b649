//! Predicts the next membership change and its time, assuming that no node's health changes. The forecast calls
//! [`decide`] with future times, so it always matches the real decision.

use std::collections::BTreeMap;

use super::{
    Change, DesiredState, MemberRole, Observations, Settings,
    decide::{decide, plan_demotion},
    text::{format_duration, format_eta, nodes},
    view::View,
};
use crate::NodeId;

/// The next membership change, assuming that responding nodes keep responding and silent nodes stay silent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UpcomingChange {
    /// The time until the change, in milliseconds.
    pub in_ms: u64,
    /// The predicted change.
    pub change: Change,
    /// A description for operators, such as "node 4 becomes a voter, in 6 s".
    pub text: String,
}

/// The predicted next change, and what to expect for each node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Forecast {
    /// The next change, if one is expected.
    pub next: Option<UpcomingChange>,
    /// A short status message for each node that has something to report.
    pub nodes: BTreeMap<NodeId, String>,
}

/// Computes the [`Forecast`] as of `now`.
#[must_use]
pub fn forecast(observations: &Observations, settings: &Settings, now: u64) -> Forecast {
    let view = View { observations, settings, now };
    let next = upcoming(&view);
    let describe = |node: &NodeId| {
        let text = next
            .as_ref()
            .and_then(|next| describe_effect(next, &view, *node))
            .unwrap_or_else(|| describe_node(&view, *node));
        (*node, text)
    };
    let nodes = observations.nodes.keys().map(describe).filter(|(_, text)| !text.is_empty()).collect();
    Forecast { next, nodes }
}

/// Finds the next change. The decision can only change when a timer expires, so this tries each expiry time in order.
fn upcoming(view: &View) -> Option<UpcomingChange> {
    let View { observations, settings, now } = *view;
    let settled = observations.contact_since.map(|since| since.saturating_add(settings.settle_ms));
    let mut deadlines: Vec<u64> = settled.into_iter().chain([now]).collect();
    for node in observations.nodes.values() {
        deadlines.extend(node.healthy_since.map(|since| since.saturating_add(settings.ready_ms)));
        let silences = [settings.replace_ms, settings.forget_ms];
        deadlines.extend(node.silent_since.iter().flat_map(|since| silences.map(|ms| since.saturating_add(ms))));
    }
    deadlines.retain(|at| *at >= now);
    deadlines.sort_unstable();
    let (at, change) = deadlines.into_iter().find_map(|at| Some((at, decide(observations, settings, at)?)))?;
    let in_ms = at - now;
    let text = format!("{}, {}", change.description(), format_eta(in_ms));
    Some(UpcomingChange { in_ms, change, text })
}

/// Describes how the next change affects `node`. Returns `None` if it doesn't.
fn describe_effect(next: &UpcomingChange, view: &View, node: NodeId) -> Option<String> {
    let when = format_eta(next.in_ms);
    let silent = offline_prefix(view, node);
    let loses_vote = |leaves: bool, to: String| {
        let then = if leaves { "leaves the cluster" } else { "becomes a learner" };
        format!("{silent}{then} {when}{to}")
    };
    match &next.change {
        Change::HandOver { to } if *to == node => Some(format!("leads {when}")),
        Change::HandOver { to } if node == view.observations.leader => {
            Some(format!("hands leadership to node {to} {when}"))
        }
        Change::Admit { node: joining } if *joining == node => Some(format!("becomes a learner {when}")),
        Change::Promote { nodes } if nodes.contains(&node) => Some(format!("becomes a voter {when}")),
        Change::Swap { out, into } if *into == node => {
            Some(format!("becomes a voter {when}, in the place of node {}", out.node))
        }
        Change::Swap { out, into } if out.node == node => {
            Some(loses_vote(out.leaves, format!("; node {into} votes in its place")))
        }
        Change::Shrink { out } => {
            let out = out.iter().find(|out| out.node == node)?;
            Some(loses_vote(out.leaves, String::new()))
        }
        Change::Remove { node: leaving } if *leaving == node => Some(format!("{silent}leaves the cluster {when}")),
        _ => None,
    }
}

/// Describes the status of a node that the next change doesn't affect.
fn describe_node(view: &View, node: NodeId) -> String {
    match view.observations.nodes.get(&node).map(|observed| observed.role) {
        Some(MemberRole::Enrolled) if view.member_count() >= view.settings.max_members => {
            format!("waits: there are {} members, the most there may be", view.member_count())
        }
        Some(MemberRole::Enrolled) => format!("joins {}", wait_condition(view)),
        Some(MemberRole::Learner) => describe_learner(view, node),
        Some(MemberRole::Voter) => describe_voter(view, node),
        None => String::new(),
    }
}

fn describe_learner(view: &View, node: NodeId) -> String {
    let silent = offline_prefix(view, node);
    if view.observations.desired(node) == DesiredState::Leave {
        return format!("{silent}leaves {}", wait_condition(view));
    }
    if view.observations.desired(node) == DesiredState::Drained {
        return format!("{silent}stays without a vote while it is drained");
    }
    if !silent.is_empty() {
        return format!("{silent}removed at {}", format_duration(view.settings.forget_ms));
    }
    match view.ready_at(node) {
        None => "is catching up".to_owned(),
        Some(at) if at > view.now => format!("ready to vote {}", format_eta(at - view.now)),
        Some(_) if view.observations.voters().len() < view.settings.target_voters && view.spares().len() < 2 => {
            "ready to vote: waits for a second one, because voters come in pairs".to_owned()
        }
        Some(_) => "ready to vote in the place of one that goes offline".to_owned(),
    }
}

fn describe_voter(view: &View, node: NodeId) -> String {
    if node == view.observations.leader {
        let stays = view.observations.desired(node) == DesiredState::Stay;
        return if stays { String::new() } else { "leads on, because no other healthy voter is to stay".to_owned() };
    }
    let silent = offline_prefix(view, node);
    if view.unwanted().contains(&node) {
        let reason =
            plan_demotion(view, node).err().map_or(String::new(), |obstacle| format!(": {}", obstacle.reason()));
        return format!("{silent}keeps its vote{reason}");
    }
    if !silent.is_empty() {
        return format!("{silent}replaced after {} if a spare is healthy", format_duration(view.settings.replace_ms));
    }
    if view.healthy(node) { String::new() } else { "is catching up".to_owned() }
}

/// Describes what a pending change is waiting for: another change to finish, or a healthy majority.
fn wait_condition(view: &View) -> &'static str {
    if view.observations.busy || view.observations.joint {
        "after the change that is under way"
    } else {
        "when a majority is healthy"
    }
}

/// Returns a message prefix such as "offline 1:12; ", or an empty string if the node is responding.
fn offline_prefix(view: &View, node: NodeId) -> String {
    let silent = view.observations.nodes.get(&node).is_some_and(|observed| observed.silent_since.is_some());
    if silent && node != view.observations.leader {
        format!("offline {}; ", format_duration(view.silent_ms(node)))
    } else {
        String::new()
    }
}

/// Lists all voters and the healthy ones, to show an operator why no change can be made.
pub(super) fn describe_voter_health(view: &View) -> String {
    let voters = view.observations.voters();
    let healthy = view.healthy_of(&voters);
    format!("voters: {}; healthy: {}", nodes(&voters), nodes(&healthy))
}
