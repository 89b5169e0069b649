//! The leader's membership loop. On each tick, the leader decides on a change and proposes it. Once the entry commits,
//! the leader checks that the change took effect.

use std::collections::BTreeMap;

use super::{
    Answer, Change, MemberRole, NodeObservation, Observations, Request, Roster, Stage, answer, decide,
    health::{InFlight, TickSample},
};
use crate::{
    CommittedKind, Disk, Effect, NodeId, Refused, Replica, members,
    mutation::{Mutation, mutated},
};

impl<D: Disk> Replica<D> {
    /// Checks a request from an operator or a joining node, without changing anything. See [`crate::membership`].
    ///
    /// Fails unless this node is the leader and has committed an entry in its term, since only such a leader knows
    /// which nodes are healthy.
    pub fn check_request(&self, request: Request) -> Result<Answer, Refused> {
        if !self.role.ready {
            let leader = if self.role.leader == self.config.node { 0 } else { self.role.leader };
            return Err(Refused::NotLeader { leader });
        }
        let answer = answer(&self.observations(), &self.config.membership, self.now, request);
        match request {
            Request::Transfer(to) if answer.granted && to != self.config.node => {
                let unfit = self.unfit_to_lead(to).map(|why| Answer::refuse(format!("node {to} may not lead: {why}")));
                Ok(unfit.unwrap_or(answer))
            }
            _ => Ok(answer),
        }
    }

    /// Stores the state machine's latest roster. Disconnects any peer whose incarnation differs from the one in the
    /// roster.
    pub(crate) fn set_roster(&mut self, roster: Roster) {
        for peer in self.peers.update_roster(&roster) {
            self.notice(format!(
                "node {peer} was believed before it was known which disk joined under this number: it was another one"
            ));
            self.effects.push(Effect::Disconnect { peer });
        }
        self.roster = roster;
    }

    /// Updates peer health and starts the next membership change, if any. Called on every tick.
    pub(crate) fn reconcile(&mut self) {
        if !self.role.ready {
            return self.health.reset();
        }
        let others = self.matched();
        self.health.tick(&TickSample {
            now: self.now,
            voters: [&self.conf_state.voters, &self.conf_state.voters_outgoing],
            others: &others,
            leader: self.config.node,
            commit: self.raw.raft.raft_log.committed,
            last_index: self.raw.raft.raft_log.last_index(),
            silence_ms: self.config.silence_ms(),
            lag_ms: self.config.membership.lag_ms,
        });
        // Skip building the observations: `decide` returns nothing while the leader is busy.
        if self.busy() {
            return;
        }
        if let Some(change) = decide(&self.observations(), &self.config.membership, self.now) {
            self.start_change(change);
        }
    }

    fn start_change(&mut self, change: Change) {
        if let Change::HandOver { to } = change {
            // raft-rs silently abandons a transfer after an election timeout. If this node is still the leader then, it
            // retries the transfer later.
            self.health.backoff_until = self.now + self.config.membership.retry_ms;
            self.notice(format!("this node is not to lead any more: {}", change.description()));
            return self.raw.transfer_leader(to);
        }
        let Some(entry) = change.to_conf_change() else { return };
        if mutated(Mutation::ChangesTwice) {
            // This deliberate bug proposes a second change while the first is pending. Make raft-rs forget the first
            // change, or it would replace the second with an empty entry.
            self.raw.raft.pending_conf_index = 0;
        }
        let proposed = self.admit(0).is_ok() && self.raw.propose_conf_change(Vec::new(), entry).is_ok();
        if proposed {
            let (index, term) = (self.raw.raft.raft_log.last_index(), self.raw.raft.term);
            self.health.in_flight = Some(InFlight { index, term, change });
        } else {
            self.health.backoff_until = self.now + self.config.membership.retry_ms;
        }
    }

    /// Called for each committed entry. If the in-flight change was proposed at this index, checks whether the change
    /// took effect. The check is needed because raft-rs silently replaces a refused change with an empty entry (trap 4
    /// in `tests/README.md`).
    pub(crate) fn confirm_change(&mut self, index: u64, term: u64, kind: &CommittedKind) {
        let Some(proposed) = self.health.in_flight.take_if(|proposed| proposed.index == index) else { return };
        let done =
            matches!(kind, CommittedKind::Configuration(conf_state) if proposed.change.is_reflected_in(conf_state));
        if done && term == proposed.term {
            return self.notice(format!("membership: {}", proposed.change.description()));
        }
        self.health.backoff_until = self.now + self.config.membership.retry_ms;
        self.notice(format!("membership: it was refused that {}; it is tried again", proposed.change.description()));
    }

    /// Returns this leader's current observations of the cluster.
    pub(crate) fn observations(&self) -> Observations {
        let (me, matched) = (self.config.node, self.matched());
        let observe = |node: NodeId, role: MemberRole| {
            let (silent_since, healthy_since) =
                if node == me { (None, Some(0)) } else { self.health.peer_health(node) };
            let matched = matched.get(&node).copied().unwrap_or_default();
            (node, NodeObservation { role, desired: self.roster.desired(node), silent_since, healthy_since, matched })
        };
        let mut nodes = BTreeMap::new();
        for node in members(&self.conf_state) {
            let learner_sets = [&self.conf_state.learners, &self.conf_state.learners_next];
            let learner = learner_sets.into_iter().any(|learners| learners.contains(&node));
            nodes.extend([observe(node, if learner { MemberRole::Learner } else { MemberRole::Voter })]);
        }
        for node in self.pending_joiners().filter(|node| !nodes.contains_key(node)).collect::<Vec<_>>() {
            nodes.extend([observe(node, MemberRole::Enrolled)]);
        }
        Observations {
            leader: me,
            ready: self.role.ready,
            joint: !self.conf_state.voters_outgoing.is_empty(),
            busy: self.busy(),
            contact_since: self.health.contact_since(),
            nodes,
        }
    }

    /// Returns true if no new change may start. That is the case if a change is in flight or has just failed, if the
    /// roster is outdated, or if the clock isn't trusted.
    fn busy(&self) -> bool {
        let raft = &self.raw.raft;
        if mutated(Mutation::ChangesTwice) {
            return !self.clock_verdict().good;
        }
        let backing_off = self.now < self.health.backoff_until;
        let in_flight = self.health.in_flight.is_some() || raft.has_pending_conf() || raft.lead_transferee.is_some();
        // If the roster lacks a member, either the roster is older than the configuration, or the state machine doesn't
        // keep a roster.
        let outdated = || members(&self.conf_state).iter().any(|node| !self.roster.records().contains_key(node));
        backing_off || in_flight || outdated() || !self.clock_verdict().good
    }

    /// Returns the enrolled nodes that haven't been added to the configuration yet.
    pub(crate) fn pending_joiners(&self) -> impl Iterator<Item = NodeId> + '_ {
        let enrolled = self.roster.records().iter().filter(|(_, record)| record.stage == Stage::Enrolled);
        enrolled.map(|(node, _)| *node).filter(|node| !self.peers.is_removed(*node))
    }

    /// Returns how far each peer has come. One that lacks the converted state can use none of its entries.
    fn matched(&self) -> BTreeMap<NodeId, u64> {
        let others = members(&self.conf_state).into_iter().filter(|node| *node != self.config.node);
        let usable = |node| if self.shares_state_with(node) { self.matched_index(node) } else { 0 };
        others.map(|node| (node, usable(node))).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Config, Hello, Input, OpenError, SimDisk, bootstrap_log, bootstrap_state, membership::Settings};

    fn open(membership: Settings) -> Result<(Replica<SimDisk>, Vec<Effect>), OpenError> {
        let hello = Hello { cluster_id: "c".into(), epoch: 1, node: 1, incarnation: "i".into() };
        let disk = SimDisk::new();
        bootstrap_log(&disk, &hello, &[1])?;
        let applied = bootstrap_state(&disk)?;
        let config = Config { membership, ..Config::new(hello) };
        Replica::open(config, disk, applied, 1, &slog::Logger::root(slog::Discard, slog::o!()), 0)
    }

    /// Immediately reports every `Persist` and `Apply` effect as complete, until the replica has no more effects.
    fn settle(replica: &mut Replica<SimDisk>, mut effects: Vec<Effect>) {
        while !effects.is_empty() {
            let mut inputs = Vec::new();
            for effect in effects {
                match effect {
                    Effect::Persist(persist) => inputs.push(Input::Persisted(persist.number)),
                    Effect::Apply(entries) => {
                        inputs.extend(entries.last().map(|last| Input::Applied { index: last.index }));
                    }
                    _ => {}
                }
            }
            effects = if inputs.is_empty() { Vec::new() } else { replica.step(inputs, 0) };
        }
    }

    fn roster() -> Roster {
        let mut roster = Roster::default();
        roster.apply_conf_state(&raft::eraftpb::ConfState { voters: vec![1], ..Default::default() });
        roster
    }

    #[test]
    fn makes_no_changes_without_roster() {
        let (mut replica, effects) = open(Settings::default()).unwrap();
        settle(&mut replica, effects);
        assert!(replica.status().ready && replica.observations().busy);
        replica.step([Input::Roster(roster())], 0);
        assert!(!replica.observations().busy);
    }

    /// Covers trap 4 in `tests/README.md`.
    #[test]
    fn refused_change_is_reported_and_retried() {
        let (mut replica, effects) = open(Settings::default()).unwrap();
        settle(&mut replica, effects);
        replica.step([Input::Roster(roster())], 0);
        let (index, term) = (replica.raw.raft.raft_log.last_index() + 1, replica.raw.raft.term);
        replica.health.in_flight = Some(InFlight { index, term, change: Change::Admit { node: 4 } });
        // raft-rs treats an empty change as a request to leave a joint configuration. The configuration isn't joint, so
        // raft-rs refuses the change and appends an empty entry instead.
        let nothing = Input::Configure { id: 1, change: raft::eraftpb::ConfChangeV2::default() };
        let effects = replica.step([nothing], 0);
        assert!(replica.observations().busy, "one change at a time");
        settle(&mut replica, effects);
        let last = replica.status().notices.pop().unwrap();
        assert_eq!(last, "membership: it was refused that node 4 joins as a learner; it is tried again");
        assert!(replica.health.in_flight.is_none() && replica.observations().busy, "not at once");
        replica.now += replica.config.membership.retry_ms;
        assert!(!replica.observations().busy);
    }

    #[test]
    fn open_rejects_invalid_settings() {
        let settings = Settings { target_voters: 2, ..Settings::default() };
        let refused = open(settings).map(|_| ()).unwrap_err();
        assert!(matches!(refused, OpenError::Config(why) if why.contains("target_voters is 2")));
    }
}
