//! Merges the nodes' journals into one history, and puts it into words. The monitor and the apps' panel both show it.
//!
//! Several nodes witness one incident, and each sees only a part. While the leader finds a node silent, that node
//! knows that it is cut off. The history has the incident once, with the best cause that any node gives.

use std::collections::{BTreeMap, BTreeSet};

use lectern_client::cluster::{Health, NodeState};
use lectern_frontend::text;
use lectern_proto::v1::{ClusterEvent, ClusterEventKind as Kind};

use crate::screen::Tone;
use crate::widgets::series::{BUCKET_MS, MAX_BUCKETS, Series};
use crate::widgets::timeline;

/// Two reports that are closer than this describe the same moment.
const SAME_MOMENT_MS: i64 = 5_000;
/// How long after an outage a node's trouble still belongs to it.
const AFTERMATH_MS: i64 = 60_000;

/// What has happened to the cluster, oldest first.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Events {
    events: Vec<ClusterEvent>,
    /// The nodes whose failure has not ended.
    failures: BTreeMap<u64, Failure>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
struct Failure {
    since_ms: i64,
    /// The position of its latest event.
    latest: usize,
}

impl Events {
    /// Merges the journals of some nodes.
    pub fn merge<'a>(journals: impl IntoIterator<Item = &'a Vec<ClusterEvent>>) -> Self {
        let mut reports: Vec<ClusterEvent> = journals.into_iter().flatten().cloned().collect();
        reports.sort_by_key(|report| (report.at_ms, report.kind, report.node_id));
        reports.dedup();

        let mut merged = Self::default();
        let mut terms = BTreeSet::new();
        let mut low_disks = BTreeSet::new();
        let mut member_changes = BTreeSet::new();
        let mut former_members = BTreeSet::new();
        for report in reports {
            let node = report.node_id;
            match report.kind() {
                _ if former_members.contains(&node) => {}
                Kind::Unspecified => {}
                Kind::Elected if !terms.insert(report.term) => {}
                // The first witness has the best time.
                kind if changes_members(kind) && !member_changes.insert((report.kind, node, report.count)) => {}
                Kind::DiskLow if !low_disks.insert(node) => {}
                Kind::DiskFreed if !low_disks.remove(&node) => {}
                Kind::Started | Kind::StartedAfterCrash => merged.add_start(report),
                Kind::Back => merged.add_return(report),
                Kind::Left => {
                    former_members.insert(node);
                    merged.events.push(report);
                }
                kind if is_failure(kind) => merged.add_failure(report),
                _ => merged.events.push(report),
            }
        }

        merged.events.retain(|event| event.kind() != Kind::Unspecified);
        merged
    }

    fn add_failure(&mut self, report: ClusterEvent) {
        let next = self.events.len();
        let failure = self.failures.entry(report.node_id).or_insert(Failure { since_ms: report.at_ms, latest: next });

        // The kinds of failures are numbered by how much they say about the cause.
        if let Some(known) = self.events.get_mut(failure.latest).filter(|known| is_failure(known.kind())) {
            if report.at_ms.saturating_sub(known.at_ms) < SAME_MOMENT_MS {
                known.kind = known.kind.max(report.kind);
                known.was_leader |= report.was_leader;
            }
            if report.kind <= known.kind {
                return;
            }
        }
        failure.latest = next;
        self.events.push(report);
    }

    fn add_start(&mut self, report: ClusterEvent) {
        if let Some(failure) = self.failures.get_mut(&report.node_id) {
            // The node's machine was off, so it refused no connection.
            let known = &mut self.events[failure.latest];
            if known.kind() == Kind::Silent {
                known.set_kind(Kind::Down);
            }
            failure.latest = self.events.len();
        }
        self.events.push(report);
    }

    fn add_return(&mut self, report: ClusterEvent) {
        let Some(failure) = self.failures.remove(&report.node_id) else { return };

        // The return says all about a start that led straight to it.
        let latest = &mut self.events[failure.latest];
        if !is_failure(latest.kind()) && report.at_ms.saturating_sub(latest.at_ms) < SAME_MOMENT_MS {
            latest.set_kind(Kind::Unspecified);
        }
        self.events.push(ClusterEvent { duration_ms: report.at_ms.saturating_sub(failure.since_ms), ..report });
    }

    /// Iterates over the events, starting with the newest.
    pub fn newest_first(&self) -> impl Iterator<Item = &ClusterEvent> {
        self.events.iter().rev()
    }

    /// Returns the time of the last incident, and a description that says how it ended.
    pub fn last_incident(&self) -> Option<(i64, String)> {
        let trouble = self.newest_first().find(|event| tone(event) == Tone::Bad)?;

        // Nodes that return slowly from an outage are a part of it.
        let mut recent = self.newest_first().take_while(|it| trouble.at_ms.saturating_sub(it.at_ms) < AFTERMATH_MS);
        if let Some(outage) = recent
            .find(|event| event.kind() == Kind::Outage)
            .filter(|_| is_about_health(trouble) || trouble.kind() == Kind::Outage)
        {
            return Some((outage.at_ms, format!("Nobody could submit for up to {}.", duration(outage))));
        }

        let later = self.newest_first().take_while(|event| *event != trouble);
        let is_end = |event: &&ClusterEvent| matches!(event.kind(), Kind::Back | Kind::Left);
        let end = later.filter(|event| event.node_id == trouble.node_id).filter(is_end).last();
        let end = end.map_or_default(|end| match end.kind() {
            Kind::Back => format!(" Back after {}.", duration(end)),
            _ => " It has been removed.".into(),
        });
        Some((trouble.at_ms, describe(trouble, "Node") + &end))
    }

    /// Returns when a node failed, if it hasn't come back.
    pub fn failed_at_ms(&self, node: u64) -> Option<i64> {
        self.failures.get(&node).map(|failure| failure.since_ms)
    }

    /// Reconstructs the timeline of the members' roles up to `now_ms`, on a clock that is `ahead_ms` ahead of the nodes'.
    pub fn roles(&self, health: &Health, now_ms: i64, ahead_ms: i64) -> BTreeMap<u64, Series> {
        let timeline_of = |node: u64| {
            let mut roles = Series::default();
            for buckets_ago in (1..MAX_BUCKETS).rev() {
                let at_ms = now_ms - buckets_ago * BUCKET_MS;
                if let Some(mark) = self.state_at(node, at_ms.saturating_sub(ahead_ms), health).and_then(timeline::mark)
                {
                    roles.record(at_ms, mark);
                }
            }
            roles
        };
        health.nodes.iter().map(|node| (node.number, timeline_of(node.number))).collect()
    }

    fn state_at(&self, node: u64, at_ms: i64, health: &Health) -> Option<NodeState> {
        let (before, after) = self.events.split_at(self.events.partition_point(|event| event.at_ms <= at_ms));
        let next_own =
            after.iter().find(|event| event.node_id == node && is_about_health(event)).map(ClusterEvent::kind);
        let last_own =
            before.iter().rfind(|event| event.node_id == node && is_about_health(event)).map(ClusterEvent::kind);

        match last_own {
            Some(Kind::Down | Kind::Stopped | Kind::Silent | Kind::Frozen) => return Some(NodeState::Down),
            Some(Kind::CutOff) => return Some(NodeState::CutOff),
            Some(Kind::Stalled) => return Some(NodeState::Stalled),
            // The node is new, or nobody saw when it stopped.
            _ if matches!(next_own, Some(Kind::Started | Kind::Joined)) => return None,
            _ => {}
        }

        let is_outage = |event: &ClusterEvent| {
            event.kind() == Kind::Outage && event.at_ms.saturating_sub(event.duration_ms) <= at_ms
        };
        if after.iter().any(is_outage) {
            let has_crashed = next_own == Some(Kind::StartedAfterCrash);
            return Some(if has_crashed { NodeState::Down } else { NodeState::Waiting });
        }

        let last_election = before.iter().rfind(|event| event.kind() == Kind::Elected);
        let next_change = after.iter().find(|event| event.kind() == Kind::Elected || event.was_leader);
        let leader = match (last_election, next_change) {
            (Some(elected), _) => Some(elected.node_id),
            (None, Some(change)) => change.was_leader.then_some(change.node_id),
            (None, None) => health.leader,
        };
        Some(if leader? == node { NodeState::Leader } else { NodeState::Follower })
    }
}

fn is_failure(kind: Kind) -> bool {
    (Kind::Silent..=Kind::Stopped).contains(&kind)
}

fn changes_members(kind: Kind) -> bool {
    (Kind::Joined..=Kind::Recovered).contains(&kind)
}

fn is_about_health(event: &ClusterEvent) -> bool {
    (Kind::Started..=Kind::Back).contains(&event.kind()) || event.kind() == Kind::Joined
}

/// Returns whether an event is trouble, the end of trouble, or neither.
pub fn tone(event: &ClusterEvent) -> Tone {
    match event.kind() {
        Kind::Stopped => Tone::Plain,
        Kind::StartedAfterCrash | Kind::Outage | Kind::Restored | Kind::Recovered | Kind::DiskLow => Tone::Bad,
        Kind::Back | Kind::Elected | Kind::DiskFreed => Tone::Good,
        kind if is_failure(kind) => Tone::Bad,
        _ => Tone::Plain,
    }
}

fn duration(event: &ClusterEvent) -> String {
    match event.duration_ms.unsigned_abs() / 1000 {
        seconds @ ..120 => format!("{seconds} s"),
        seconds => text::span(seconds),
    }
}

/// Describes an event in a sentence. `noun` is "Node" for operators, and otherwise "Server".
pub fn describe(event: &ClusterEvent, noun: &str) -> String {
    let duration = duration(event);
    let what = match event.kind() {
        // An outage is measured from the last write before it, and an idle cluster writes rarely.
        Kind::Outage => return format!("End of an outage of up to {duration}."),
        Kind::Restored => return format!("Restored from a backup that was {duration} old."),
        Kind::Started => "started".into(),
        Kind::StartedAfterCrash => "started after a crash or power cut".into(),
        Kind::Silent => "stopped answering".into(),
        Kind::Stalled => "stalled, and completed no write".into(),
        Kind::CutOff => "was cut off".into(),
        Kind::Frozen => "froze".into(),
        Kind::Down => "went down".into(),
        Kind::Stopped => "was stopped".into(),
        Kind::Back => format!("is back after {duration}"),
        // A long election was a wait for a majority, which is an event of its own.
        Kind::Elected if (1..1_000).contains(&event.duration_ms) => {
            format!("elected in {} ms (term {})", event.duration_ms, event.term)
        }
        Kind::Elected => format!("elected (term {})", event.term),
        Kind::Discarded => {
            format!("discarded {}", text::count(event.count, "uncommitted entry", "uncommitted entries"))
        }
        Kind::Snapshot => format!("got a snapshot of {}", text::size(event.count)),
        Kind::Upgraded => format!("now runs version {}", text::clean(&event.version)),
        Kind::DiskLow => "ran out of disk space".into(),
        Kind::DiskFreed => "has enough disk space again".into(),
        Kind::Joined => "joined the cluster".into(),
        Kind::BecameVoter => "became a voter".into(),
        Kind::BecameLearner => "became a learner".into(),
        Kind::Drained => "was drained".into(),
        Kind::Undrained => "is no longer drained".into(),
        Kind::Leaving => "is being removed".into(),
        Kind::Left => "was removed from the cluster".into(),
        Kind::Recovered => "was recovered as the only member".into(),
        Kind::Unspecified => "changed".into(),
    };

    let role = if event.was_leader { " (leader)" } else { "" };
    format!("{noun} {}{role} {what}.", event.node_id)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::testkit::cluster_status;

    fn journal(reports: &[(i64, Kind, u64)]) -> Vec<ClusterEvent> {
        let report = |&(second, kind, node): &(i64, Kind, u64)| ClusterEvent {
            term: if kind == Kind::Elected { node } else { 0 },
            was_leader: node == 1 && is_failure(kind),
            ..ClusterEvent::new(kind, node, second * 1000)
        };
        reports.iter().map(report).collect()
    }

    fn story(journals: &[&[(i64, Kind, u64)]]) -> Vec<String> {
        let journals: Vec<_> = journals.iter().map(|reports| journal(reports)).collect();
        Events::merge(&journals).events.iter().map(|event| describe(event, "Node")).collect()
    }

    #[test]
    fn crash_is_told_once_by_any_of_its_witnesses() {
        let victim =
            [(24, Kind::StartedAfterCrash, 1), (25, Kind::Back, 1), (25, Kind::Back, 2), (25, Kind::DiskFreed, 1)];
        let winner = [(10, Kind::Down, 1), (11, Kind::Elected, 2), (25, Kind::Back, 1)];
        let other = [(10, Kind::Down, 1), (12, Kind::Elected, 2), (26, Kind::Back, 1)];

        let expected = ["Node 1 (leader) went down.", "Node 2 elected (term 2).", "Node 1 is back after 15 s."];
        assert_eq!(story(&[&victim, &winner, &other]), expected);
        assert_eq!(story(&[&winner]), expected);
    }

    #[test]
    fn silent_node_explains_itself() {
        let leader = [(10, Kind::Silent, 3), (70, Kind::Back, 3)];
        for (own, cause) in [
            (&[][..], "stopped answering"),
            (&[(11, Kind::CutOff, 3)], "was cut off"),
            (&[(9, Kind::Frozen, 3)], "froze"),
            (&[(69, Kind::StartedAfterCrash, 3)], "went down"),
        ] {
            let story = story(&[&leader, own]);
            assert_eq!((story.len(), &story[0]), (2, &format!("Node 3 {cause}.")));
        }
    }

    #[test]
    fn start_without_contact_ends_no_failure() {
        let reports = journal(&[(10, Kind::Down, 3), (20, Kind::StartedAfterCrash, 3), (22, Kind::Stopped, 3)]);
        let events = Events::merge([&reports]);
        assert_eq!((events.events.len(), events.failed_at_ms(3)), (3, Some(10_000)));
    }

    #[test]
    fn replacement_is_told_once() {
        let first = [(10, Kind::Down, 2), (30, Kind::Joined, 4), (50, Kind::Left, 2)];
        let slower = [(31, Kind::Joined, 4), (60, Kind::Left, 2)];
        let expected = ["Node 2 went down.", "Node 4 joined the cluster.", "Node 2 was removed from the cluster."];
        assert_eq!(story(&[&slower, &first]), expected);
    }

    #[test]
    fn last_incident_says_how_it_ended() {
        let mut reports = journal(&[(10, Kind::Frozen, 3), (56, Kind::Back, 3)]);
        assert_eq!(Events::merge([&reports]).last_incident(), Some((10_000, "Node 3 froze. Back after 46 s.".into())));

        reports.push(ClusterEvent { duration_ms: 90_000, ..ClusterEvent::new(Kind::Outage, 0, 200_000) });
        reports.extend(journal(&[(205, Kind::Silent, 2), (230, Kind::Back, 2)]));
        let outage = Some((200_000, "Nobody could submit for up to 90 s.".into()));
        assert_eq!(Events::merge([&reports]).last_incident(), outage);
    }

    #[test]
    fn timeline_is_reconstructed() {
        let reports =
            journal(&[(6, Kind::CutOff, 1), (8, Kind::Elected, 2), (12, Kind::Back, 1), (14, Kind::Joined, 3)]);
        let roles = Events::merge([&reports]).roles(&cluster_status(3, 2, &[]).health(), 1_018_000, 1_000_000);

        let ctx = crate::render_context::RenderContext::new(crate::theme::ThemeName::Mono, false);
        let row = |node| ratatui::text::Line::from(timeline::spans(&roles[&node], 8, &ctx)).to_string();
        assert_eq!([1, 2, 3].map(row), ["██///━━━", "━━·█████", "······━━"]);
    }

    proptest! {
        #[test]
        fn any_reports_give_an_ordered_history(reports in prop::collection::vec((any::<i64>(), 0..28, 0..3_u64), 0..60)) {
            let report = |(at_ms, kind, node_id)| ClusterEvent { at_ms, kind, node_id, duration_ms: at_ms, ..ClusterEvent::default() };
            let events = Events::merge([&reports.into_iter().map(report).collect()]);

            prop_assert!(events.events.is_sorted_by_key(|event| event.at_ms));
            prop_assert!(events.events.iter().all(|event| describe(event, "Node").ends_with('.')));
            prop_assert_eq!(events.roles(&cluster_status(2, 1, &[]).health(), 0, 0).len(), 2);
        }
    }
}
