//! Detects events by comparing two successive views of the cluster.

use lectern_client::cluster::{Condition, NodeState};
use lectern_frontend::features::cluster::{Cluster, Member};
use lectern_proto::v1::{self, MemberStanding, NodeRole, NodeStatus};

use super::{Event, EventKind};

/// A node has fallen behind if its applied index is more than this many entries below the commit index.
const BEHIND_THRESHOLD: u64 = 1_000;
/// A node has caught up once its applied index is within this many entries of the commit index.
const CAUGHT_UP_THRESHOLD: u64 = 10;

/// Returns the events that happened between two views of the cluster. A leader change comes last, after the node events
/// that explain the change.
pub fn between(before: &Cluster, after: &Cluster, at_ms: i64) -> Vec<Event> {
    if after.nodes.is_empty() {
        return Vec::new();
    }
    let cluster_event = |kind| Event { at_ms, node: None, kind };
    if before.nodes.is_empty() {
        let answering = (after.reachable(), after.nodes.len());
        return vec![cluster_event(EventKind::FirstSeen { leader: after.leader, term: after.term, answering })];
    }
    let health_before = before.health();
    let health_after = after.health();
    let mut events = Vec::new();
    for (number, member) in &after.nodes {
        let status_events = match before.nodes.get(number) {
            Some(earlier) => status_changes(earlier, member, (before, after)),
            None => vec![EventKind::Joined],
        };
        let membership = before.member(*number).zip(after.member(*number));
        let mut membership = membership.map_or_default(|(before, after)| membership_changes(before, after));
        // The leader isn't meant to reach a node with another data format.
        if health_after.state(*number).is_some_and(NodeState::is_held_by_upgrade) {
            membership.retain(|kind| *kind != EventKind::Degraded);
        }
        let state = state_change(health_before.state(*number), health_after.state(*number));
        let kinds = status_events.into_iter().chain(state).chain(membership);
        events.extend(kinds.map(|kind| Event { at_ms, node: Some(*number), kind }));
    }
    let is_joint = |cluster: &Cluster| cluster.membership.as_ref().is_some_and(|membership| membership.joint);
    if is_joint(after) && !is_joint(before) {
        events.push(cluster_event(EventKind::JointConsensus));
    }
    let left = before.nodes.keys().filter(|number| !after.nodes.contains_key(number));
    events.extend(left.map(|number| Event { at_ms, node: Some(*number), kind: EventKind::Left }));
    match (before.leader, after.leader) {
        (Some(leader), None) => events.push(cluster_event(EventKind::NoLeader { before: leader })),
        (earlier, Some(leader)) if earlier != Some(leader) || after.term > before.term => {
            let kind = EventKind::BecameLeader {
                term: after.term,
                before: earlier.filter(|old| *old != leader),
                after_ms: None,
                took_ms: None,
            };
            events.push(Event { at_ms, node: Some(leader), kind });
        }
        _ => {}
    }
    events
}

/// Returns the event for a node that becomes impaired, or replicates again.
fn state_change(before: Option<NodeState>, after: Option<NodeState>) -> Option<EventKind> {
    let replicates = |state: NodeState| state.is_up() && state != NodeState::Waiting;
    match (before?, after?) {
        (old, new) if old == new => None,
        (_, NodeState::CutOff) => Some(EventKind::CutOff),
        (_, NodeState::Stalled) => Some(EventKind::Stalled),
        // The node's return is an event of its own.
        (NodeState::Down | NodeState::NoAnswer, _) => None,
        (old, new) => (replicates(new) && !replicates(old)).then_some(EventKind::Replicating),
    }
}

/// Returns the term that a node reports, or the cluster's if it didn't answer. An isolated node stays in an old term.
fn own_term(cluster: &Cluster, node: u64) -> u64 {
    cluster.views.get(&node).map_or(cluster.term, |view| view.term)
}

/// Returns the events implied by a change in one node's status.
fn status_changes(before: &Member, after: &Member, clusters: (&Cluster, &Cluster)) -> Vec<EventKind> {
    let (old, new) = (&before.status, &after.status);
    if !after.reachable {
        return if before.reachable { vec![EventKind::Unreachable] } else { Vec::new() };
    }
    let restarted = new.uptime_seconds < old.uptime_seconds;
    let mut changes = Vec::new();
    if !before.reachable {
        changes.push(EventKind::Reconnected { restarted, after_ms: None });
    } else if restarted {
        changes.push(EventKind::Restarted);
    }
    if !old.version.is_empty() && new.version != old.version {
        changes.push(EventKind::VersionChanged { now: new.version.clone(), before: old.version.clone() });
    }
    // A candidate gets no votes while a quorum follows a leader, or while there is no quorum.
    if new.role() == NodeRole::Candidate && clusters.1.health().condition == Condition::Electing {
        let term = own_term(clusters.1, new.node_id);
        let is_pre_vote = term <= own_term(clusters.0, new.node_id);
        if old.role() != NodeRole::Candidate || !is_pre_vote {
            changes.push(EventKind::BecameCandidate { term, is_pre_vote });
        }
    }
    if new.notice != old.notice {
        // If the node has never responded, its old status came from its peers. In that case, don't report the old
        // notice as cleared. A status from peers always has an uptime of 0.
        let is_self_reported = before.reachable || old.uptime_seconds > 0;
        let cleared =
            (is_self_reported && !old.notice.is_empty()).then(|| EventKind::NoticeCleared(old.notice.clone()));
        let raised = (!new.notice.is_empty()).then(|| EventKind::Notice(new.notice.clone()));
        changes.extend(cleared.into_iter().chain(raised));
    }
    let is_sending =
        |status: &NodeStatus, to: u64| status.snapshots.iter().any(|known| known.sending && known.node_id == to);
    let started = new.snapshots.iter().filter(|transfer| transfer.sending && !is_sending(old, transfer.node_id));
    changes.extend(
        started.map(|transfer| EventKind::SendingSnapshot { to: transfer.node_id, bytes: transfer.bytes_total }),
    );
    let lag = |cluster: &Cluster, member: &Member| cluster.commit_index().saturating_sub(member.status.applied_index);
    let (old_lag, new_lag) = (lag(clusters.0, before), lag(clusters.1, after));
    if old_lag <= BEHIND_THRESHOLD && new_lag > BEHIND_THRESHOLD {
        changes.push(EventKind::Behind(new_lag));
    } else if old_lag > CAUGHT_UP_THRESHOLD && new_lag <= CAUGHT_UP_THRESHOLD && old_lag > new_lag {
        changes.push(EventKind::CaughtUp);
    }
    changes
}

/// Returns the events implied by a change in one node's membership.
fn membership_changes(before: &v1::Member, after: &v1::Member) -> Vec<EventKind> {
    use MemberStanding::{Joining, Learner, Leaving, Voter};
    let role_change = match (before.standing(), after.standing()) {
        (Learner | Joining, Voter) => Some(EventKind::BecameVoter),
        (Voter | Leaving, Learner) => Some(EventKind::BecameLearner),
        (Voter | Learner | Joining, Leaving) => Some(EventKind::StartedLeaving),
        _ => None,
    };
    let drained = match (before.drained, after.drained) {
        (false, true) => Some(EventKind::Drained),
        (true, false) => Some(EventKind::Restored),
        _ => None,
    };
    let degraded = (after.degraded && !before.degraded).then_some(EventKind::Degraded);
    role_change.into_iter().chain(drained).chain(degraded).collect()
}
