//! Property tests for membership decisions, using random clusters and random sequences of events.

use std::collections::{BTreeMap, BTreeSet};

use lectern_raft::{
    NodeId,
    membership::{
        Change, DesiredState, MIN_VOTERS, MemberRole, NodeObservation, Observations, Request, Settings, answer, decide,
        forecast,
    },
};
use proptest::{prelude::*, strategy::ValueTree, test_runner::TestRunner};

const NOW: u64 = 1_000_000_000;

fn settings() -> impl Strategy<Value = Settings> {
    prop_oneof![Just(3), Just(5), Just(7)].prop_map(|target_voters| Settings { target_voters, ..Settings::default() })
}

/// Generates a node in any state, with timestamps on both sides of every threshold.
fn node_observations() -> impl Strategy<Value = NodeObservation> {
    let place =
        prop_oneof![5 => Just(MemberRole::Voter), 4 => Just(MemberRole::Learner), 1 => Just(MemberRole::Enrolled)];
    let desired =
        prop_oneof![8 => Just(DesiredState::Stay), 1 => Just(DesiredState::Drained), 1 => Just(DesiredState::Leave)];
    let ago = prop_oneof![0..20_000_u64, 0..400_000_u64, 0..90_000_000_u64].prop_map(|ago| NOW - ago);
    let health = prop_oneof![
        6 => ago.clone().prop_map(|since| (None, Some(since))),
        3 => ago.prop_map(|since| (Some(since), None)),
        1 => Just((None, None)),
    ];
    (place, desired, health, 90..100_u64).prop_map(|(role, desired, (silent_since, healthy_since), matched)| {
        NodeObservation { role, desired, silent_since, healthy_since, matched }
    })
}

/// Generates a cluster of up to nine nodes, with node 1 as the leader.
fn clusters() -> impl Strategy<Value = Observations> {
    let contact = prop_oneof![9 => (0..60_000_u64).prop_map(|ago| Some(NOW - ago)), 1 => Just(None)];
    let flags = (prop::bool::weighted(0.95), prop::bool::weighted(0.05), prop::bool::weighted(0.05));
    (prop::collection::vec(node_observations(), 1..10), contact, flags).prop_map(
        |(nodes, contact_since, (ready, joint, busy))| {
            let mut nodes: BTreeMap<NodeId, NodeObservation> = (1..).zip(nodes).collect();
            let leader = nodes.get_mut(&1).expect("node 1 exists");
            (leader.role, leader.silent_since, leader.healthy_since) = (MemberRole::Voter, None, Some(0));
            Observations { leader: 1, ready, joint, busy, contact_since, nodes }
        },
    )
}

/// Checks that `change` violates none of the membership safety rules.
fn check_change(observed: &Observations, settings: &Settings, now: u64, change: &Change) -> Result<(), TestCaseError> {
    prop_assert!(observed.ready && !observed.joint && !observed.busy, "one at a time, by a leader that has committed");
    prop_assert!(observed.contact_since.is_some_and(|since| since + settings.settle_ms <= now), "it has settled");
    let (before, leader) = (observed.voters(), observed.leader);
    let after = change.voters_after(&before);
    prop_assert!(after.len() >= before.len().min(MIN_VOTERS), "no fewer than three voters");
    prop_assert!(after.len() <= before.len().max(settings.target_voters), "no more than wanted");
    prop_assert!(before.len().is_multiple_of(2) || !after.len().is_multiple_of(2), "odd stays odd");
    prop_assert!(after.contains(&leader), "the leader stays a voter");
    let healthy = |node: &NodeId| *node == leader || observed.nodes[node].healthy_since.is_some();
    for voters in [&before, &after] {
        let remaining = after.iter().filter(|node| voters.contains(node) && healthy(node)).count();
        prop_assert!(remaining * 2 > voters.len(), "the healthy voters left are a majority of {voters:?}");
    }
    for node in after.difference(&before) {
        let state = &observed.nodes[node];
        let ready = state.healthy_since.is_some_and(|since| since + settings.ready_ms <= now);
        prop_assert!(
            state.role == MemberRole::Learner && state.desired == DesiredState::Stay && ready,
            "only spares are promoted"
        );
    }
    check_demotions(observed, settings, now, &(&before - &after), after.len() < before.len())?;
    match change {
        Change::HandOver { to } => {
            prop_assert!(
                observed.nodes[&leader].desired != DesiredState::Stay
                    && observed.nodes[to].desired == DesiredState::Stay
            );
            prop_assert!(healthy(to) && before.contains(to) && *to != leader);
        }
        Change::Admit { node } => prop_assert_eq!(observed.nodes[node].role, MemberRole::Enrolled),
        Change::Remove { node } => {
            let state = &observed.nodes[node];
            let gone = state.silent_since.is_some_and(|since| since + settings.forget_ms <= now);
            prop_assert!(state.role == MemberRole::Learner && (gone || state.desired == DesiredState::Leave));
        }
        Change::Promote { .. } | Change::Swap { .. } | Change::Shrink { .. } => {}
    }
    Ok(())
}

/// Checks that an online voter keeps its vote unless it is drained or leaving. There is one exception: when an operator
/// removes a voter, one other voter may be demoted to keep the number of voters odd.
fn check_demotions(
    observed: &Observations,
    settings: &Settings,
    now: u64,
    demoted: &BTreeSet<NodeId>,
    has_fewer_voters: bool,
) -> Result<(), TestCaseError> {
    let unwanted = |node: &&NodeId| {
        let state = &observed.nodes[node];
        state.desired != DesiredState::Stay
            || state.silent_since.is_some_and(|since| since + settings.replace_ms <= now)
    };
    let wanted_count = demoted.iter().filter(|node| !unwanted(node)).count();
    let removed = demoted.iter().any(|node| observed.nodes[node].desired == DesiredState::Leave);
    prop_assert!(
        wanted_count == 0 || (wanted_count == 1 && removed && has_fewer_voters),
        "{demoted:?} should keep their votes"
    );
    Ok(())
}

/// A model of a running cluster. Nodes fail and recover, operators make requests, and the leader changes the membership
/// in response.
struct Cluster {
    observed: Observations,
    settings: Settings,
    now: u64,
    down: BTreeSet<NodeId>,
    removed: BTreeSet<NodeId>,
    last_node_id: NodeId,
    /// The number of changes made so far, by kind.
    change_counts: BTreeMap<&'static str, usize>,
}

fn kind(change: &Change) -> &'static str {
    match change {
        Change::HandOver { .. } => "hand over",
        Change::Admit { .. } => "admit",
        Change::Promote { .. } => "promote",
        Change::Swap { .. } => "swap",
        Change::Shrink { .. } => "shrink",
        Change::Remove { .. } => "remove",
    }
}

#[derive(Clone, Copy, Debug)]
enum Event {
    AdvanceTime(u64),
    Down(NodeId),
    Up(NodeId),
    Enrol,
    SetDesired(NodeId, DesiredState),
}

fn events() -> impl Strategy<Value = Event> {
    let node = 1..12_u64;
    let desired =
        prop_oneof![2 => Just(DesiredState::Stay), 1 => Just(DesiredState::Drained), 1 => Just(DesiredState::Leave)];
    prop_oneof![
        4 => (0..400_000_u64).prop_map(Event::AdvanceTime),
        1 => (0..100_000_000_u64).prop_map(Event::AdvanceTime),
        2 => node.clone().prop_map(Event::Down),
        3 => node.clone().prop_map(Event::Up),
        2 => Just(Event::Enrol),
        2 => (node, desired).prop_map(|(node, desired)| Event::SetDesired(node, desired)),
    ]
}

impl Cluster {
    fn bootstrap(founders: u64, settings: Settings) -> Self {
        let founder = NodeObservation {
            role: MemberRole::Voter,
            desired: DesiredState::Stay,
            silent_since: None,
            healthy_since: Some(0),
            matched: 0,
        };
        let observed = Observations {
            leader: 1,
            ready: true,
            joint: false,
            busy: false,
            contact_since: Some(0),
            nodes: (1..=founders).map(|node| (node, founder.clone())).collect(),
        };
        Self {
            observed,
            settings,
            now: 0,
            down: BTreeSet::new(),
            removed: BTreeSet::new(),
            last_node_id: founders,
            change_counts: BTreeMap::new(),
        }
    }

    fn apply_event(&mut self, event: Event) {
        let now = self.now;
        match event {
            Event::AdvanceTime(ms) => self.now += ms,
            Event::Down(node) => {
                if let Some(state) = self.observed.nodes.get_mut(&node).filter(|_| self.down.insert(node)) {
                    (state.silent_since, state.healthy_since) = (Some(now), None);
                }
            }
            Event::Up(node) => {
                if let Some(state) = self.observed.nodes.get_mut(&node).filter(|_| self.down.remove(&node)) {
                    (state.silent_since, state.healthy_since) = (None, Some(now));
                }
            }
            Event::Enrol => {
                self.last_node_id += 1;
                let state = NodeObservation {
                    role: MemberRole::Enrolled,
                    desired: DesiredState::Stay,
                    silent_since: None,
                    healthy_since: None,
                    matched: 0,
                };
                self.observed.nodes.insert(self.last_node_id, state);
            }
            Event::SetDesired(node, desired) => {
                let is_changeable = |state: &&mut NodeObservation| {
                    state.role != MemberRole::Enrolled && state.desired != DesiredState::Leave
                };
                if let Some(state) = self.observed.nodes.get_mut(&node).filter(is_changeable) {
                    state.desired = desired;
                }
            }
        }
        self.elect();
    }

    /// Elects a new leader if the leader is down and a majority of the voters is up. Also records whether the leader is
    /// in contact with a majority.
    fn elect(&mut self) {
        let voters = self.observed.voters();
        let up: Vec<NodeId> = voters.iter().copied().filter(|node| !self.down.contains(node)).collect();
        let majority = up.len() * 2 > voters.len();
        if self.down.contains(&self.observed.leader) && majority {
            self.observed.leader = up[0];
            for (node, state) in &mut self.observed.nodes {
                let is_down = self.down.contains(node);
                (state.silent_since, state.healthy_since) =
                    if is_down { (Some(self.now), None) } else { (None, Some(self.now)) };
            }
            self.observed.contact_since = None;
        }
        let leads = !self.down.contains(&self.observed.leader) && majority;
        self.observed.contact_since = leads.then(|| self.observed.contact_since.unwrap_or(self.now));
    }

    /// Checks and applies membership changes until the leader has none left to make. Returns the number of changes.
    fn settle(&mut self) -> Result<usize, TestCaseError> {
        let mut changes = 0;
        while let Some(change) = decide(&self.observed, &self.settings, self.now) {
            check_change(&self.observed, &self.settings, self.now, &change)?;
            *self.change_counts.entry(kind(&change)).or_default() += 1;
            for node in change.nodes() {
                prop_assert!(!self.removed.contains(&node), "node {node} was removed and comes again");
            }
            let before: BTreeSet<NodeId> = self.observed.nodes.keys().copied().collect();
            self.observed = change.applied_to(&self.observed);
            self.removed.extend(before.into_iter().filter(|node| !self.observed.nodes.contains_key(node)));
            if let Change::Admit { node } = change
                && let Some(state) = self.observed.nodes.get_mut(&node)
            {
                let is_down = self.down.contains(&node);
                (state.silent_since, state.healthy_since) =
                    if is_down { (Some(self.now), None) } else { (None, Some(self.now)) };
            }
            self.elect();
            changes += 1;
            prop_assert!(changes < 100, "it never comes to rest: {:?}", self.observed);
        }
        Ok(changes)
    }

    /// Brings every node back up and runs the cluster for a minute. Returns the number of changes made.
    fn heal(&mut self) -> Result<usize, TestCaseError> {
        for node in std::mem::take(&mut self.down) {
            if let Some(state) = self.observed.nodes.get_mut(&node) {
                (state.silent_since, state.healthy_since) = (None, Some(self.now));
            }
        }
        self.elect();
        let mut changes = 0;
        for _ in 0..60 {
            self.now += 1_000;
            changes += self.settle()?;
        }
        Ok(changes)
    }

    fn count(&self, predicate: impl Fn(&NodeObservation) -> bool) -> usize {
        self.observed.nodes.values().filter(|state| predicate(state)).count()
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 20_000, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn decisions_obey_safety_rules(observed in clusters(), settings in settings()) {
        if let Some(change) = decide(&observed, &settings, NOW) {
            check_change(&observed, &settings, NOW, &change)?;
        }
    }

    /// The predicted change happens at the predicted time, and no change happens earlier.
    #[test]
    fn forecast_matches_next_decision(observed in clusters(), settings in settings()) {
        let announced = forecast(&observed, &settings, NOW).next;
        let at = announced.as_ref().map_or(u64::MAX, |next| NOW + next.in_ms);
        for time in [0, 1, 5_000, 60_000, 299_999, 10_000_000, 86_400_000].map(|ms| NOW + ms).into_iter().filter(|time| *time < at) {
            prop_assert_eq!(decide(&observed, &settings, time), None, "nothing at {} ms, announced {:?}", time - NOW, announced);
        }
        if let Some(next) = announced {
            prop_assert_eq!(decide(&observed, &settings, at), Some(next.change));
        }
    }

    #[test]
    fn voter_is_removed_if_its_removal_is_granted(observed in clusters(), settings in settings(), node in 1..10_u64) {
        let mut observed = observed;
        (observed.ready, observed.joint, observed.busy, observed.contact_since) = (true, false, false, Some(0));
        let Some(state) = observed.nodes.get(&node).filter(|state| state.role == MemberRole::Voter && state.desired != DesiredState::Leave).cloned() else {
            return Ok(());
        };
        if !answer(&observed, &settings, NOW, Request::Remove(node)).granted {
            return Ok(());
        }
        observed.nodes.insert(node, NodeObservation { desired: DesiredState::Leave, ..state });
        for _ in 0..40 {
            let Some(change) = decide(&observed, &settings, NOW) else { break };
            observed = change.applied_to(&observed);
        }
        prop_assert!(!observed.nodes.contains_key(&node), "node {node} is still there: {observed:?}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 3_000, failure_persistence: None, ..ProptestConfig::default() })]

    /// The safety rules hold after every event. Once all nodes are healthy, the membership stops changing.
    #[test]
    fn cluster_stays_safe_and_converges(
        founders in prop_oneof![Just(1_u64), Just(3), Just(5)],
        settings in settings(),
        events in prop::collection::vec(events(), 0..60),
    ) {
        let mut cluster = Cluster::bootstrap(founders, settings);
        for event in events {
            cluster.apply_event(event);
            cluster.settle()?;
            let voters = cluster.observed.voters().len();
            prop_assert!(voters >= usize::try_from(founders).unwrap().min(MIN_VOTERS));
            prop_assert!(!voters.is_multiple_of(2), "{voters} voters");
        }
        let changes = cluster.heal()?;
        prop_assert!(changes <= 40, "{changes} changes");
        let at_rest = cluster.observed.clone();
        for hours in [1, 24, 240] {
            cluster.now += hours * 3_600_000;
            prop_assert_eq!(cluster.settle()?, 0, "silent once it is at rest: {:?}", at_rest);
        }
        check_converged(&cluster)?;
    }
}

#[test]
fn generated_events_cover_every_change_kind() {
    let mut runner = TestRunner::deterministic();
    let scenarios = (prop_oneof![Just(1_u64), Just(3), Just(5)], settings(), prop::collection::vec(events(), 0..60));
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for _ in 0..500 {
        let (founders, settings, events) = scenarios.new_tree(&mut runner).unwrap().current();
        let mut cluster = Cluster::bootstrap(founders, settings);
        for event in events {
            cluster.apply_event(event);
            cluster.settle().unwrap();
        }
        for (kind, count) in cluster.change_counts {
            *counts.entry(kind).or_default() += count;
        }
    }
    assert_eq!(counts.len(), 6, "{counts:?}");
    assert!(counts.values().all(|count| *count >= 20), "{counts:?}");
}

/// Checks the final state of a healthy cluster. Every node that can join has joined, and every learner that can be
/// promoted is a voter. A drained or leaving node is still a voter only if it can't be replaced.
fn check_converged(cluster: &Cluster) -> Result<(), TestCaseError> {
    let spares = cluster.count(|state| state.role == MemberRole::Learner && state.desired == DesiredState::Stay);
    let members = cluster.count(|state| state.role != MemberRole::Enrolled);
    let voters = cluster.observed.voters();
    prop_assert!(
        cluster.count(|state| state.role == MemberRole::Enrolled) == 0 || members == cluster.settings.max_members
    );
    prop_assert_eq!(
        cluster.count(|state| state.role == MemberRole::Learner && state.desired == DesiredState::Leave),
        0
    );
    prop_assert!(voters.len() + 2 > cluster.settings.target_voters || spares < 2, "room for {spares} spares");
    let leader = cluster.observed.leader;
    let desired_states: Vec<DesiredState> = cluster
        .observed
        .nodes
        .iter()
        .filter(|(_, state)| state.role == MemberRole::Voter)
        .map(|(_, state)| state.desired)
        .collect();
    let wanted = desired_states.iter().filter(|desired| **desired == DesiredState::Stay).count();
    if wanted > 0 {
        prop_assert_eq!(cluster.observed.nodes[&leader].desired, DesiredState::Stay, "somebody else leads");
    }
    let stuck = voters.len() - wanted;
    let lacks_majority = wanted * 2 <= voters.len();
    prop_assert!(stuck == 0 || spares == 0 || lacks_majority, "{stuck} should not vote, and there are {spares} spares");
    Ok(())
}
