//! The event log. It adds durations to events, such as how long the cluster had no leader.

use std::collections::VecDeque;

use super::{Event, EventKind};

/// The shortest duration worth reporting. Anything shorter is below the polling interval, and so can't be measured
/// meaningfully.
const MIN_GAP_MS: i64 = 500;
/// The maximum number of events in the log. The oldest are dropped first.
pub(super) const MAX_EVENTS: usize = 1_000;

/// Returns `ms` if the gap is long enough to report.
fn reportable_gap(ms: i64) -> Option<i64> {
    (ms >= MIN_GAP_MS).then_some(ms)
}

/// The most recent cluster events, oldest first.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Log {
    events: VecDeque<Event>,
}

impl Log {
    /// Appends events to the log. If an event ends an outage, the outage's duration is added to the event.
    pub fn extend(&mut self, events: Vec<Event>) {
        for event in events {
            let completed = self.add_history(event);
            self.events.extend(completed);
        }
        let excess = self.events.len().saturating_sub(MAX_EVENTS);
        self.events.drain(..excess);
    }

    /// Fills in an event's details from earlier events. Returns `None` if the event says nothing new.
    fn add_history(&self, mut event: Event) -> Option<Event> {
        let Event { at_ms, node, .. } = event;
        let ended = |kind: &EventKind| {
            matches!(kind, EventKind::Unreachable | EventKind::FirstResponse | EventKind::Reconnected { .. })
        };
        if matches!(event.kind, EventKind::Reconnected { .. })
            && self.ongoing_since(node, |kind| *kind == EventKind::Joined, ended).is_some()
        {
            event.kind = EventKind::FirstResponse;
        }
        if let EventKind::BecameLeader { term, .. } = event.kind
            && self.knows_leader(node, term)
        {
            event.kind = EventKind::StillLeader { term };
        }
        // An isolated node keeps asking for votes, without raising its term.
        if matches!(event.kind, EventKind::BecameCandidate { .. })
            && self.events.iter().any(|earlier| earlier.node == node && earlier.kind == event.kind)
        {
            return None;
        }

        match &mut event.kind {
            EventKind::BecameLeader { before, after_ms, .. } => {
                if let Some((since, old_leader)) = self.leaderless_since() {
                    *after_ms = reportable_gap(at_ms - since);
                    *before = before.or(old_leader.filter(|old_leader| Some(*old_leader) != node));
                }
            }
            EventKind::Reconnected { after_ms, .. } => {
                let unreachable_since = self.ongoing_since(
                    node,
                    |kind| *kind == EventKind::Unreachable,
                    |kind| matches!(kind, EventKind::Reconnected { .. }),
                );
                *after_ms = unreachable_since.and_then(|since| reportable_gap(at_ms - since));
            }
            EventKind::Replicating => {
                let began = |kind: &EventKind| matches!(kind, EventKind::CutOff | EventKind::Stalled);
                self.ongoing_since(node, began, |kind| *kind == EventKind::Replicating)?;
            }
            EventKind::CaughtUp => {
                self.ongoing_since(
                    node,
                    |kind| matches!(kind, EventKind::Behind(_)),
                    |kind| *kind == EventKind::CaughtUp,
                )?;
            }
            _ => {}
        }
        Some(event)
    }

    /// Returns true if the log already names `node` as the leader of `wanted_term`.
    fn knows_leader(&self, node: Option<u64>, wanted_term: u64) -> bool {
        self.events.iter().any(|earlier| match earlier.kind {
            EventKind::BecameLeader { term, .. } | EventKind::StillLeader { term } => {
                earlier.node == node && term == wanted_term
            }
            EventKind::FirstSeen { leader, term, .. } => leader == node && term == wanted_term,
            _ => false,
        })
    }

    /// Returns when the cluster lost its leader, and the previous leader if known. Returns `None` if there is a leader.
    fn leaderless_since(&self) -> Option<(i64, Option<u64>)> {
        let last = self.events.iter().rev().find_map(|earlier| match earlier.kind {
            EventKind::NoLeader { before } => Some(Some((earlier.at_ms, Some(before)))),
            EventKind::FirstSeen { leader: None, .. } => Some(Some((earlier.at_ms, None))),
            EventKind::BecameLeader { .. } | EventKind::StillLeader { .. } | EventKind::FirstSeen { .. } => Some(None),
            _ => None,
        });
        last.flatten()
    }

    /// Returns the time of the node's latest event that matches `began`. Returns `None` if that event is followed by
    /// one that matches `ended`.
    fn ongoing_since(
        &self,
        node: Option<u64>,
        began: fn(&EventKind) -> bool,
        ended: fn(&EventKind) -> bool,
    ) -> Option<i64> {
        let mut node_events = self.events.iter().rev().filter(|earlier| earlier.node == node);
        let last = node_events.find(|earlier| began(&earlier.kind) || ended(&earlier.kind))?;
        began(&last.kind).then_some(last.at_ms)
    }

    /// Iterates over the events, starting with the newest.
    pub fn newest_first(&self) -> impl Iterator<Item = &Event> {
        self.events.iter().rev()
    }
}
