//! Checks operator requests and join requests before they are written to the log.

use super::{
    Change, DesiredState, MemberRole, Observations, Settings,
    decide::{Obstacle, decide, plan_demotion},
    forecast::describe_voter_health,
    text::format_eta,
    view::View,
};
use crate::NodeId;

/// A membership request from an operator or a joining node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Request {
    /// Add a new node to the cluster.
    Join,
    /// Remove the node permanently.
    Remove(NodeId),
    /// Stop the node from leading, and move its vote to another node when possible.
    Drain(NodeId),
    /// Undo a drain, so that the node can vote and lead again.
    Restore(NodeId),
    /// Transfer leadership to the node.
    Transfer(NodeId),
}

/// The result of checking a membership request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    /// True if the request is allowed.
    pub granted: bool,
    /// A sentence or two that says what will happen, or why the request was refused.
    pub text: String,
    /// True if asking again shortly may give a different answer: the leader was elected too recently to know which
    /// nodes are healthy, or it refused because of a voter that may be about to catch up.
    pub provisional: bool,
}

/// An upper bound on the number of changes needed to fulfil a request.
const MAX_CHANGES: usize = 32;

/// A voter that has been silent for up to this many times `lag_ms` may only be slow, or be reconnecting.
const BRIEF_SILENCE_FACTOR: u64 = 3;

impl Answer {
    fn grant(text: impl Into<String>) -> Self {
        Self { granted: true, text: text.into(), provisional: false }
    }

    pub(super) fn refuse(text: impl Into<String>) -> Self {
        Self { granted: false, text: text.into(), provisional: false }
    }
}

/// Checks a request without changing anything. If the request is granted, the caller writes it to the log.
/// [`super::decide`] then carries out the request as soon as that is safe, even if the leader has changed.
#[must_use]
pub fn answer(observations: &Observations, settings: &Settings, now: u64, request: Request) -> Answer {
    let view = View { observations, settings, now };
    let (Request::Remove(node) | Request::Drain(node) | Request::Restore(node) | Request::Transfer(node)) = request
    else {
        return join(&view);
    };
    let Some(role) = observations.nodes.get(&node).map(|observed| observed.role) else {
        return Answer::refuse(format!("there is no node {node} in the cluster"));
    };
    let answer = match request {
        Request::Remove(_) => remove(&view, node, role),
        Request::Drain(_) => drain(&view, node, role),
        Request::Restore(_) => return restore(&view, node),
        Request::Transfer(_) | Request::Join => transfer(&view, node, role),
    };
    // To assess a node's health, the leader must have been in contact with a majority for `lag_ms`.
    let long_enough = |since: u64| now.saturating_sub(since) > settings.lag_ms;
    let is_new = !observations.contact_since.is_some_and(long_enough);

    // Health is only sampled at ticks. A busy leader can get the request before the tick that finds a voter healthy.
    let may_recover = match request {
        Request::Transfer(_) => may_recover_soon(&view, node),
        _ => observations.with_role(MemberRole::Voter).any(|voter| may_recover_soon(&view, voter)),
    };
    Answer { provisional: role == MemberRole::Voter && (is_new || (!answer.granted && may_recover)), ..answer }
}

/// Returns true if a node is unhealthy, but answers or has only just stopped answering.
fn may_recover_soon(view: &View, node: NodeId) -> bool {
    !view.healthy(node) && view.silent_ms(node) <= view.settings.lag_ms.saturating_mul(BRIEF_SILENCE_FACTOR)
}

fn join(view: &View) -> Answer {
    let expected = view.member_count() + view.observations.with_role(MemberRole::Enrolled).count();
    if expected >= view.settings.max_members {
        return Answer::refuse(format!(
            "there are {expected} members, the most there may be: remove one that is not needed first"
        ));
    }
    Answer::grant("it becomes a learner, and a voter once it has been healthy for a while and there is room")
}

fn remove(view: &View, node: NodeId, role: MemberRole) -> Answer {
    if view.observations.desired(node) == DesiredState::Leave {
        return Answer::grant(format!("node {node} is to leave already"));
    }
    match role {
        MemberRole::Enrolled => Answer::grant(format!("node {node} has never joined; its number is used up")),
        MemberRole::Learner => Answer::grant(format!("node {node} is a learner, and leaves at once")),
        MemberRole::Voter => match simulate_demotion(view, node, DesiredState::Leave) {
            Ok(text) => Answer::grant(text),
            Err(why) => Answer::refuse(format!("node {node} cannot be removed now: {}", explain_refusal(view, &why))),
        },
    }
}

fn drain(view: &View, node: NodeId, role: MemberRole) -> Answer {
    match (view.observations.desired(node), role) {
        (DesiredState::Leave, _) => Answer::refuse(format!("node {node} is to leave the cluster")),
        (DesiredState::Drained, _) => Answer::grant(format!("node {node} is drained already")),
        (_, MemberRole::Enrolled) => Answer::refuse(format!("node {node} has not joined yet")),
        (_, MemberRole::Learner) => Answer::grant(format!("node {node} is a learner, and stays one")),
        (_, MemberRole::Voter) => match simulate_demotion(view, node, DesiredState::Drained) {
            Ok(text) => Answer::grant(text),
            Err(Refusal::NoSuccessor) => Answer::refuse(format!(
                "node {node} cannot be drained now: {}",
                explain_refusal(view, &Refusal::NoSuccessor)
            )),
            Err(Refusal::Vote(why)) => Answer::grant(format!(
                "node {node} does not lead from now on; it keeps its vote for now: {}",
                why.reason()
            )),
        },
    }
}

fn restore(view: &View, node: NodeId) -> Answer {
    match view.observations.desired(node) {
        DesiredState::Drained => Answer::grant(format!("node {node} may vote and lead again")),
        DesiredState::Stay => Answer::grant(format!("node {node} is not drained")),
        DesiredState::Leave => {
            Answer::refuse(format!("node {node} is to leave the cluster, and a number is never used twice"))
        }
    }
}

fn transfer(view: &View, node: NodeId, role: MemberRole) -> Answer {
    if node == view.observations.leader {
        return Answer::grant(format!("node {node} leads already"));
    }
    if role != MemberRole::Voter {
        return Answer::refuse(format!("node {node} is not a voter, and only a voter can lead"));
    }
    if view.observations.desired(node) != DesiredState::Stay {
        return Answer::refuse(format!("node {node} is drained or to leave: it is not to lead"));
    }
    if !view.healthy(node) {
        return Answer::refuse(format!("node {node} does not answer or is behind: it could not take over"));
    }
    Answer::grant(format!("node {} hands leadership to node {node}", view.observations.leader))
}

/// The reason why a voter can't be removed or drained.
enum Refusal {
    /// The node is the leader, and no other voter can take over.
    NoSuccessor,
    /// The node can't give up its vote.
    Vote(Obstacle),
}

/// Simulates setting the node's desired state to `desired`, assuming that no node's health changes. Returns a
/// description of the changes up to the point where the node stops voting.
fn simulate_demotion(view: &View, node: NodeId, desired: DesiredState) -> Result<String, Refusal> {
    let mut observations = view.observations.clone();
    (observations.ready, observations.joint, observations.busy, observations.contact_since) =
        (true, false, false, Some(0));
    if let Some(observed) = observations.nodes.get_mut(&node) {
        observed.desired = desired;
    }
    let settled = Settings { settle_ms: 0, ..view.settings.clone() };
    let mut sentences = Vec::new();
    for _ in 0..MAX_CHANGES {
        let is_voter = observations.voters().contains(&node);
        let Some(change) = decide(&observations, &settled, view.now).filter(|_| is_voter) else { break };
        if matches!(change, Change::HandOver { .. }) || change.nodes().contains(&node) {
            sentences.push(change.description());
        }
        observations = change.applied_to(&observations);
    }
    if !observations.voters().contains(&node) {
        return Ok(sentences.join("; then "));
    }
    if observations.leader == node {
        return Err(Refusal::NoSuccessor);
    }
    let view = View { observations: &observations, ..*view };
    Err(Refusal::Vote(plan_demotion(&view, node).err().unwrap_or(Obstacle::NoSpare)))
}

fn explain_refusal(view: &View, refusal: &Refusal) -> String {
    match refusal {
        Refusal::NoSuccessor => {
            format!("it leads, and no other healthy voter could take over ({})", describe_voter_health(view))
        }
        Refusal::Vote(why @ Obstacle::NoSpare) => format!("{}; {}", why.reason(), spare_advice(view)),
        Refusal::Vote(why @ Obstacle::NoMajority { .. }) => {
            format!("{}; bring a voter back first", why.reason())
        }
    }
}

/// Tells the operator how to get a spare (a learner that is ready to vote): wait for a particular node to become ready,
/// or add a new node.
fn spare_advice(view: &View) -> String {
    let is_responding =
        |node: &NodeId| view.observations.nodes.get(node).is_some_and(|observed| observed.silent_since.is_none());
    let candidates =
        view.observations.with_role(MemberRole::Learner).chain(view.observations.with_role(MemberRole::Enrolled));
    let candidates = candidates.filter(|node| {
        view.observations.desired(*node) == DesiredState::Stay && is_responding(node) && !view.ready(*node)
    });
    match candidates.min_by_key(|node| view.ready_at(*node).unwrap_or(u64::MAX)) {
        Some(node) => match view.ready_at(node) {
            Some(at) => format!("node {node} will be {}: try again then", format_eta(at - view.now)),
            None => format!("try again once node {node} is ready to vote"),
        },
        None => "let another node join first, and try again once it is ready to vote".to_owned(),
    }
}
