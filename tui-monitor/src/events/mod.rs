//! Cluster events, such as elections and restarts. The monitor detects them by comparing successive views of the
//! cluster, and keeps them in a log.

mod compare;
mod log;

use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::{cluster, text};

pub use compare::between;
pub use log::Log;

/// A change that the monitor observed in the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// When the monitor saw the event, in Unix milliseconds.
    pub at_ms: i64,
    /// The affected node, or `None` for a cluster-wide event.
    pub node: Option<u64>,
    /// The kind of event.
    pub kind: EventKind,
}

/// The kind of an event, with its details.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EventKind {
    /// The monitor saw the cluster for the first time.
    FirstSeen {
        /// The leader at that time.
        leader: Option<u64>,
        /// The Raft term at that time.
        term: u64,
        /// The number of reachable nodes and the total number of nodes.
        answering: (usize, usize),
    },
    /// A majority of nodes no longer agrees on a leader.
    NoLeader {
        /// The previous leader.
        before: u64,
    },
    /// The node became the leader.
    BecameLeader {
        /// The term in which it leads.
        term: u64,
        /// The previous leader, if it is known.
        before: Option<u64>,
        /// How long the cluster had no leader, in milliseconds, if the monitor observed that period.
        after_ms: Option<i64>,
        /// How long the winner took once it had noticed that there was no leader, in milliseconds.
        took_ms: Option<i64>,
    },
    /// A majority confirms the leader again, and there was no election in between.
    StillLeader {
        /// The term in which it leads.
        term: u64,
    },
    /// The node became a candidate in an election or a pre-vote.
    BecameCandidate {
        /// The node's own term.
        term: u64,
        /// A pre-vote only asks whether the node could win, so it doesn't raise the term.
        is_pre_vote: bool,
    },
    /// The node stopped responding.
    Unreachable,
    /// The node answers the monitor, but has lost the leader or the majority.
    CutOff,
    /// The node is connected, but completes no write.
    Stalled,
    /// The node is no longer cut off or stalled.
    Replicating,
    /// The node is responding again.
    Reconnected {
        /// Whether the node restarted while it was unreachable.
        restarted: bool,
        /// How long the node was unreachable, in milliseconds, if known.
        after_ms: Option<i64>,
    },
    /// The node responded for the first time since it joined.
    FirstResponse,
    /// The node restarted between two polls, so it never appeared unreachable.
    Restarted,
    /// The node's software version changed.
    VersionChanged {
        /// The new version.
        now: String,
        /// The previous version.
        before: String,
    },
    /// The node reported a notice for operators.
    Notice(String),
    /// The node no longer reports this notice.
    NoticeCleared(String),
    /// The node has fallen behind by the given number of log entries.
    Behind(u64),
    /// The node has caught up.
    CaughtUp,
    /// The node started sending a snapshot to another node.
    SendingSnapshot {
        /// The receiving node.
        to: u64,
        /// The snapshot's size in bytes.
        bytes: u64,
    },
    /// The node joined the cluster.
    Joined,
    /// The node left the cluster.
    Left,
    /// The node became a voter.
    BecameVoter,
    /// The node was demoted to a learner.
    BecameLearner,
    /// The node is leaving the cluster.
    StartedLeaving,
    /// An operator has drained the node.
    Drained,
    /// An operator has restored the node after a drain.
    Restored,
    /// The node has been unreachable for so long that an operator should check it.
    Degraded,
    /// The cluster entered joint consensus: both the old and the new voters count until the membership change
    /// completes.
    JointConsensus,
    /// The demo's previous app saw something happen.
    Earlier {
        /// The description.
        message: String,
        /// Whether it was a failure or a recovery.
        severity: Severity,
    },
}

/// The severity of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Severity {
    /// The event is informational.
    Info,
    /// The cluster or a node has recovered.
    Good,
    /// The event needs an operator's attention.
    Bad,
}

impl From<cluster::Event> for Event {
    fn from(event: cluster::Event) -> Self {
        // The other apps call a node a server, and write whole sentences.
        let message =
            text::clean(event.message.trim_end_matches('.')).replace("Server", "Node").replace("server", "node");
        let severity = if event.tone == Tone::Bad { Severity::Bad } else { Severity::Good };
        Self { at_ms: event.at_ms, node: None, kind: EventKind::Earlier { message, severity } }
    }
}

impl Event {
    /// Describes the event, for example `Node 2: elected in term 8, after 0.4 seconds without a leader`.
    pub fn description(&self) -> String {
        match self.node {
            Some(node) => format!("Node {node}: {}", self.kind.describe_for_node()),
            None => self.kind.describe_for_cluster(),
        }
    }

    /// Returns the event's severity, which determines its colour in the log.
    pub fn severity(&self) -> Severity {
        match &self.kind {
            EventKind::NoLeader { .. }
            | EventKind::Unreachable
            | EventKind::CutOff
            | EventKind::Stalled
            | EventKind::Notice(_)
            | EventKind::Behind(_)
            | EventKind::Degraded
            | EventKind::FirstSeen { leader: None, .. } => Severity::Bad,
            EventKind::BecameLeader { .. }
            | EventKind::StillLeader { .. }
            | EventKind::Reconnected { .. }
            | EventKind::FirstResponse
            | EventKind::Replicating
            | EventKind::NoticeCleared(_)
            | EventKind::CaughtUp => Severity::Good,
            EventKind::Earlier { severity, .. } => *severity,
            _ => Severity::Info,
        }
    }
}

impl EventKind {
    fn describe_for_cluster(&self) -> String {
        match self {
            Self::FirstSeen { leader, term, answering: (up, all) } => {
                let led = leader.map_or("There is no leader".into(), |leader| format!("Node {leader} is the leader"));
                format!("Connected. {led} in term {term}, with {up} of {all} nodes up")
            }
            Self::NoLeader { before } => format!("No leader (it was node {before})"),
            Self::JointConsensus => "Old and new voters both count until the membership change is complete".into(),
            other => other.describe_for_node(),
        }
    }

    fn describe_for_node(&self) -> String {
        match self {
            Self::BecameLeader { term, before, after_ms, took_ms } => {
                let gap = after_ms.map(|ms| format!(", after {} without a leader", format_duration(ms)));
                let before = before.map(|before| format!(", replacing node {before}"));
                // A long election was a wait for a majority, which `gap` describes.
                let took = took_ms.filter(|ms| *ms < 1_000).map_or_default(|ms| format!(" in {ms} ms"));
                format!("elected in term {term}{took}{}", gap.or(before).unwrap_or_default())
            }
            Self::StillLeader { term } => format!("still the leader in term {term}"),
            Self::BecameCandidate { term, is_pre_vote: true } => format!("started a pre-vote in term {term}"),
            Self::BecameCandidate { term, is_pre_vote: false } => format!("started an election in term {term}"),
            Self::Unreachable => "unreachable".into(),
            Self::Reconnected { restarted, after_ms } => {
                let how = if *restarted { "restarted and reachable" } else { "reachable again" };
                let gap = after_ms.map(|ms| format!(" after {}", format_duration(ms)));
                format!("{how}{}", gap.unwrap_or_default())
            }
            Self::CutOff => "cut off".into(),
            Self::Stalled => "stalled".into(),
            Self::Replicating => "replicating again".into(),
            Self::FirstResponse => "connected".into(),
            Self::Restarted => "restarted".into(),
            Self::VersionChanged { now, before } => {
                format!("version changed from {} to {}", text::clean(before), text::clean(now))
            }
            Self::Notice(notice) => text::clean(notice.strip_prefix("this node's ").unwrap_or(notice)),
            Self::NoticeCleared(notice) if notice.starts_with("this node's clock") => "clock verified".into(),
            Self::NoticeCleared(notice) => format!("resolved ({})", text::clean(notice)),
            Self::Behind(entries) => format!("{entries} entries behind"),
            Self::CaughtUp => "caught up".into(),
            Self::SendingSnapshot { to, bytes } => format!("sending node {to} a snapshot of {}", text::size(*bytes)),
            Self::Joined => "joined the cluster".into(),
            Self::Left => "left the cluster".into(),
            Self::BecameVoter => "became a voter".into(),
            Self::BecameLearner => "became a learner".into(),
            Self::StartedLeaving => "leaving the cluster".into(),
            Self::Drained => "drained".into(),
            Self::Restored => "restored after a drain".into(),
            Self::Degraded => "unreachable for a long time; check it".into(),
            Self::Earlier { message, .. } => message.clone(),
            Self::FirstSeen { .. } | Self::NoLeader { .. } | Self::JointConsensus => self.describe_for_cluster(),
        }
    }
}

/// Formats a duration given in milliseconds, for example `0.4 seconds`, `12 seconds` or `3 minutes 2 seconds`.
pub fn format_duration(ms: i64) -> String {
    if ms < 10_000 {
        return format!("{}.{} seconds", ms / 1000, ms % 1000 / 100);
    }
    text::span(u64::try_from(ms / 1000).unwrap_or(0))
}

#[cfg(test)]
mod tests;
