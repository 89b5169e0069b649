//! Decides on the next membership change, if any, from the leader's current observations.

use std::collections::BTreeSet;

use super::{Change, DesiredState, MIN_VOTERS, MemberRole, Observations, Settings, text::nodes, view::View};
use crate::{
    NodeId,
    mutation::{Mutation, mutated},
};

/// The reason why a voter that should lose its vote can't be demoted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Obstacle {
    /// No spare can replace the voter, and too few voters would remain without it.
    NoSpare,
    /// The remaining `healthy` voters would be too few for a majority. The field `of` holds the set of voters in which
    /// a majority is needed.
    NoMajority { healthy: BTreeSet<NodeId>, of: BTreeSet<NodeId> },
}

impl Obstacle {
    /// Returns the reason as a clause to embed in a message.
    pub(super) fn reason(&self) -> String {
        match self {
            Self::NoSpare => "no spare is ready to take its place".to_owned(),
            Self::NoMajority { healthy, of } => {
                format!("the healthy voters that would be left ({}) are no majority of {}", nodes(healthy), nodes(of))
            }
        }
    }
}

/// Returns the membership change to make now, if any.
///
/// This is a pure function. It uses the first rule that matches:
///
/// | rule | condition | action |
/// |---|---|---|
/// | guard | no commit in this term, majority reached under `settle_ms` ago, joint, or a change in flight | none |
/// | hand over | the leader is drained or leaving, and a healthy voter is neither | transfer leadership |
/// | leave | a learner is leaving | remove it |
/// | admit | a node is enrolled, and the cluster isn't full | add it as a learner |
/// | swap | a voter is offline for `replace_ms`, drained or leaving, and there is a spare | swap them |
/// | shrink | no spare, at least five voters, and two are unwanted (or an operator removes one) | drop two voters |
/// | promote | two spares are ready, and `target_voters` allows two more | promote both |
/// | forget | a learner is silent for `forget_ms`, and isn't drained | remove it |
///
/// A change is only returned if the remaining healthy voters can commit it on their own. They must be a majority of
/// both the old and the new voters.
#[must_use]
pub fn decide(observations: &Observations, settings: &Settings, now: u64) -> Option<Change> {
    let view = View { observations, settings, now };
    if !may_act(&view) {
        return None;
    }
    hand_over(&view)
        .or_else(|| leave(&view))
        .or_else(|| admit(&view))
        .or_else(|| view.unwanted().into_iter().find_map(|node| plan_demotion(&view, node).ok()))
        .or_else(|| promote(&view))
        .or_else(|| forget(&view))
}

fn may_act(view: &View) -> bool {
    let observations = view.observations;
    let settled =
        observations.contact_since.is_some_and(|since| since.saturating_add(view.settings.settle_ms) <= view.now)
            || mutated(Mutation::ChangesUnsettled);
    let leader_is_voter =
        observations.nodes.get(&observations.leader).is_some_and(|leader| leader.role == MemberRole::Voter);
    observations.ready && settled && leader_is_voter && !observations.joint && !observations.busy
}

fn hand_over(view: &View) -> Option<Change> {
    let unwanted = view.observations.desired(view.observations.leader) != DesiredState::Stay
        && !mutated(Mutation::LeaderDismissed);
    let to = unwanted.then(|| view.successor()).flatten()?;
    check_safe(view, Change::HandOver { to }).ok()
}

fn leave(view: &View) -> Option<Change> {
    let node = view
        .observations
        .with_role(MemberRole::Learner)
        .find(|node| view.observations.desired(*node) == DesiredState::Leave)?;
    check_safe(view, Change::Remove { node }).ok()
}

fn admit(view: &View) -> Option<Change> {
    let node = view.observations.with_role(MemberRole::Enrolled).next()?;
    let has_capacity = view.member_count() < view.settings.max_members;
    has_capacity.then(|| check_safe(view, Change::Admit { node }).ok()).flatten()
}

/// Returns the change that takes the vote away from `node`, which must not be the leader.
pub(super) fn plan_demotion(view: &View, node: NodeId) -> Result<Change, Obstacle> {
    let (voters, out) = (view.observations.voters().len(), view.outgoing_voter(node));
    if let Some(into) = view.spares().first().copied() {
        return check_safe(view, Change::Swap { out, into });
    }
    // There is no spare, so reduce the number of voters. The result must be odd: drop one voter if the current number
    // is even, or two if it is odd.
    if voters.is_multiple_of(2) && voters > MIN_VOTERS {
        return check_safe(view, Change::Shrink { out: vec![out] });
    }
    let partner = if voters >= MIN_VOTERS + 2 { view.demotion_partner(node) } else { None };
    let partner = partner.ok_or(Obstacle::NoSpare)?;
    check_safe(view, Change::Shrink { out: vec![out, view.outgoing_voter(partner)] })
}

fn promote(view: &View) -> Option<Change> {
    let voters = view.observations.voters().len();
    let more = if voters.is_multiple_of(2) { 1 } else { 2 };
    let mut nodes = view.spares();
    if voters + more > view.settings.target_voters || nodes.len() < more {
        return None;
    }
    nodes.truncate(more);
    check_safe(view, Change::Promote { nodes }).ok()
}

fn forget(view: &View) -> Option<Change> {
    let gone = |node: &NodeId| view.silent_ms(*node) >= view.settings.forget_ms && !view.healthy(*node);
    // A drained learner is under maintenance and is expected to come back.
    let is_drained = |node: &NodeId| view.observations.desired(*node) == DesiredState::Drained;
    let node = view.observations.with_role(MemberRole::Learner).find(|node| gone(node) && !is_drained(node))?;
    check_safe(view, Change::Remove { node }).ok()
}

/// Returns the change if the remaining healthy voters can commit it on their own. They must be a majority of both the
/// old and the new voters.
fn check_safe(view: &View, change: Change) -> Result<Change, Obstacle> {
    let before = view.observations.voters();
    let after = change.voters_after(&before);
    let healthy = view.healthy_of(&after);
    for voters in [before, after] {
        if healthy.intersection(&voters).count() <= voters.len() / 2 && !mutated(Mutation::ChangesUnsafely) {
            return Err(Obstacle::NoMajority { healthy: &healthy & &voters, of: voters });
        }
    }
    Ok(change)
}
