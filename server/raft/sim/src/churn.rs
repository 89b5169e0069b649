//! Simulates membership churn. New nodes enrol and start with empty disks. Operators drain, restore and remove nodes,
//! and transfer leadership. Nodes lose their disks, or stay offline long enough to lose their votes.
//!
//! As in the real server, a request is checked by the leader and written to the log if granted. Occasionally a refused
//! request is written anyway. This simulates a production cluster that changes between the check and the write.

use raft::eraftpb::EntryType;

use lectern_raft::{
    Committed, CommittedKind, Effect, Hello, Input, NodeId, Role,
    membership::{Request, Settings, Stage},
};

use crate::{
    checks::{Outcome, ensure},
    faults::Fault,
    machine::Machine,
    members::ProposedChange,
    node::{Delivery, Node, ProposalKind},
    plan::MemberChange,
    roster_ops::{self, Command, RosterOp},
    world::{CLUSTER, Event, World},
};

impl<M: Machine> World<M> {
    /// Performs a random membership action and schedules the next one.
    pub(crate) fn run_operator(&mut self) -> Outcome {
        let Some(churn) = self.plan.churn.as_ref().filter(|_| !self.healed) else { return Ok(()) };
        let (action, next) = churn.next(&mut self.rng);
        self.schedule(next, Event::Operator);
        self.change_members(action)
    }

    pub(crate) fn change_members(&mut self, action: MemberChange) -> Outcome {
        if self.healed {
            return Ok(());
        }
        let node = self.random_member();
        match action {
            MemberChange::Join => self.ask_to_join(),
            MemberChange::Remove => self.order(Request::Remove(node), RosterOp::Remove { node }),
            MemberChange::Drain => self.order(Request::Drain(node), RosterOp::Drain { node }),
            MemberChange::Restore => self.order(Request::Restore(node), RosterOp::Restore { node }),
            MemberChange::Transfer => self.hand_over(node),
            MemberChange::Describe => {
                let metadata = self.rng.next_u64();
                self.write_order(RosterOp::Describe { node, metadata })
            }
            MemberChange::Offline => {
                self.take_offline(node);
                Ok(())
            }
            MemberChange::LoseDisk => {
                self.lose_disk(node);
                Ok(())
            }
            MemberChange::LoseMajority => self.lose_majority(),
        }
    }

    /// Picks a running leader that has committed in its term, to send a request to.
    fn ready_leader(&mut self) -> Option<NodeId> {
        let leads = |node: &&Node<M>| node.is_up() && node.role.ready && node.paused_until <= self.now;
        let leaders: Vec<NodeId> = self.nodes.values().filter(leads).map(|node| node.config.node).collect();
        self.rng.pick(&leaders).copied()
    }

    /// Picks a random member, with a bias towards the leader.
    fn random_member(&mut self) -> NodeId {
        let present = self.ids();
        let members: Vec<NodeId> =
            self.checks.members.all().into_iter().filter(|node| present.contains(node)).collect();
        let leaders = members.iter().copied().filter(|node| self.nodes[node].role.role == Role::Leader);
        let leaders: Vec<NodeId> = leaders.collect();
        let choice = if leaders.is_empty() || !self.rng.chance(250) { members } else { leaders };
        self.rng.pick(&choice).copied().unwrap_or(present[0])
    }

    /// Sends a join request for a new disk, or repeats an earlier request as if its response had been lost.
    fn ask_to_join(&mut self) -> Outcome {
        let max_nodes = self.plan.churn.as_ref().map_or(0, |churn| churn.max_nodes);
        let is_retry = self.joiner_disks > 0 && (self.rng.chance(200) || self.nodes.len() >= max_nodes);
        let disk = if is_retry { 1 + self.rng.below(self.joiner_disks) } else { self.joiner_disks + 1 };
        if self.nodes.len() >= max_nodes && !is_retry {
            return Ok(());
        }
        self.joiner_disks = self.joiner_disks.max(disk);
        let metadata = self.rng.below(1 << 16);
        self.order(Request::Join, RosterOp::Enrol { disk, metadata })
    }

    /// Asks the leader to check `request`, and proposes `order` if the request is granted. Occasionally proposes
    /// `order` even after a refusal.
    fn order(&mut self, request: Request, order: RosterOp) -> Outcome {
        let Some(leader) = self.ready_leader() else { return Ok(()) };
        let answer = self.nodes[&leader].replica.as_ref().and_then(|replica| replica.check_request(request).ok());
        let Some(answer) = answer else { return Ok(()) };
        if answer.granted {
            self.checks.counters.requests_granted += 1;
        } else {
            self.checks.counters.requests_declined += 1;
            if !self.rng.chance(150) {
                return Ok(());
            }
        }
        self.log_event(|| format!("node {leader} is to write {order:?}: {}", answer.text));
        self.write_order_at(leader, order)
    }

    fn write_order(&mut self, order: RosterOp) -> Outcome {
        let leader = self.ready_leader();
        leader.map_or(Ok(()), |leader| self.write_order_at(leader, order))
    }

    fn write_order_at(&mut self, leader: NodeId, order: RosterOp) -> Outcome {
        let id = self.clients.next_id();
        self.clients.add_internal_proposal(id, leader);
        self.deliver(leader, Delivery::Propose { id, kind: ProposalKind::Roster(order) })
    }

    fn hand_over(&mut self, to: NodeId) -> Outcome {
        let Some(leader) = self.ready_leader() else { return Ok(()) };
        let answer =
            self.nodes[&leader].replica.as_ref().and_then(|replica| replica.check_request(Request::Transfer(to)).ok());
        if answer.is_none_or(|answer| !answer.granted) {
            return Ok(());
        }
        self.checks.counters.transfers += 1;
        self.feed(leader, Input::Transfer { to: Some(to) })
    }

    /// Pauses or stops a node for so long that it loses its vote, and sometimes for so long that it is removed.
    fn take_offline(&mut self, node: NodeId) {
        let Some(Settings { replace_ms, forget_ms, .. }) = self.plan.churn.as_ref().map(|churn| churn.settings.clone())
        else {
            return;
        };
        let at_least = if self.rng.chance(250) { replace_ms + forget_ms } else { replace_ms };
        let length = at_least + self.rng.below(replace_ms);
        self.checks.counters.absences += 1;
        if self.rng.chance(300) {
            self.log_event(|| format!("node {node} stands still for {length} ms"));
            self.node(node).paused_until = self.now + length;
            return;
        }
        self.kill(node, &format!("is switched off for {length} ms"));
        self.node(node).offline_until = self.now + length;
        self.schedule(length, Event::Fault(Fault::Restart(node)));
    }

    /// Updates the expected roster when an entry is applied for the first time, and handles any new enrolment.
    pub(crate) fn on_first_apply(&mut self, id: NodeId, entry: &Committed) -> Outcome {
        let roster = &self.nodes[&id].state.roster;
        match &entry.kind {
            CommittedKind::Configuration(_) => self.checks.members.roster = roster.clone(),
            CommittedKind::Command(command) => {
                let Command::Roster(order) = roster_ops::decode_command(command) else { return Ok(()) };
                self.checks.members.roster = roster.clone();
                if let RosterOp::Enrol { disk, .. } = order {
                    return self.on_enrolled(disk);
                }
            }
            CommittedKind::Empty | CommittedKind::Settled => {}
        }
        Ok(())
    }

    /// Checks the node number assigned to a newly enrolled disk, and schedules the node's startup.
    fn on_enrolled(&mut self, disk: u64) -> Outcome {
        let incarnation = roster_ops::incarnation(disk);
        let records = self.checks.members.roster.records().iter();
        let mut known = records.filter(|(_, record)| record.incarnation.as_ref() == Some(&incarnation));
        let Some((node, _)) = known.next().map(|(node, record)| (*node, record.stage)) else { return Ok(()) };
        self.checks.members.check_node_number(node, &incarnation)?;
        let started = self.nodes.get(&node).is_some_and(|node| node.config.hello.incarnation == incarnation);
        // About 5% of enrolled nodes never start.
        if !started && !self.rng.chance(50) {
            let long = self.rng.chance(200);
            let delay = 10 + self.rng.below(if long { 5_000 } else { 300 });
            self.schedule(delay, Event::StartJoiner { node, disk });
        }
        Ok(())
    }

    /// Starts a joining node with an empty log.
    pub(crate) fn start_joiner(&mut self, id: NodeId, disk: u64) -> Outcome {
        let incarnation = roster_ops::incarnation(disk);
        let before = self.nodes.get(&id);
        if before.is_some_and(|node| node.config.hello.incarnation.starts_with(&incarnation)) {
            return Ok(());
        }
        let life = before.map_or(0, |node| node.generation + 1);
        let synchronous = self.rng.chance(self.plan.synchronous_permille);
        let hello = Hello { cluster_id: CLUSTER.to_owned(), epoch: self.epoch, node: id, incarnation };
        let mut node = Node::new(self.plan.config_for(hello), &[], synchronous);
        node.set_format(self.upgrades.led);
        (node.generation, node.joined) = (life, true);
        node.skew = i64::try_from(self.rng.below(self.plan.skew_ms + 1)).unwrap_or(0);
        node.system_clock = node.skew;
        self.log_event(|| format!("node {id} joins, on an empty disk"));
        self.nodes.insert(id, node);
        // Align this node's ticks with those of the other nodes, since periodic work runs at multiples of the tick
        // interval.
        let tick = self.nodes[&id].config.tick_ms;
        self.schedule(tick - self.now % tick, Event::Tick(id));
        self.start(id)
    }

    /// If a leader is about to write a configuration change, checks that the change is safe.
    pub(crate) fn check_changes(&self, id: NodeId, effect: &Effect) -> Outcome {
        let (Effect::Persist(persist), Some(churn)) = (effect, &self.plan.churn) else { return Ok(()) };
        let node = &self.nodes[&id];
        let entries = persist.entries();
        let changes = entries.iter().filter(|entry| entry.entry_type != EntryType::EntryNormal as i32);
        for entry in changes.filter(|entry| node.leads_in(entry.term)) {
            let Some(status) = node.status() else { return Ok(()) };
            let proposed = ProposedChange {
                leader: id,
                entry,
                conf_state: &status.conf_state,
                led_ms: self.now - node.ready_since,
                settle_ms: churn.settings.settle_ms,
            };
            let lag = churn.settings.lag_ms;
            let heard = |peer: NodeId| node.last_heard.get(&peer).is_some_and(|at| self.now - at <= lag);
            proposed.check(heard)?;
        }
        Ok(())
    }

    /// Checks that a node stops leading once it knows that it was removed (trap 3 in `tests/README.md`).
    pub(crate) fn check_removed_leader(&self, id: NodeId) -> Outcome {
        let node = &self.nodes[&id];
        if node.role.role != Role::Leader || !self.checks.members.is_removed(id) {
            return Ok(());
        }
        let Some(status) = node.status() else { return Ok(()) };
        ensure(status.is_member() || status.role != Role::Leader, || format!("node {id} was removed, and leads on"))
    }

    /// Returns true if the membership has stabilized:
    ///
    /// - The configuration isn't joint.
    /// - No running node is waiting to join, unless the cluster is full.
    /// - No more spares can be promoted.
    /// - No unwanted node can be removed, replaced or relieved of leadership.
    pub(crate) fn is_membership_stable(&self) -> bool {
        let Some(churn) = &self.plan.churn else { return true };
        let (members, settings) = (&self.checks.members, &churn.settings);
        let conf = &members.current;
        let leads = |node: &&Node<M>| node.is_up() && node.role.ready && self.isolated_node != Some(node.config.node);
        let Some(leader) = self.nodes.values().find(leads) else { return false };
        let sound = |node: &NodeId| self.is_healthy(*node);
        let stays = |node: &NodeId| {
            members.roster.records().get(node).is_some_and(|record| record.stage == Stage::Member && !record.drained)
        };
        let waiting = members
            .roster
            .records()
            .iter()
            .any(|(node, record)| record.stage == Stage::Enrolled && self.nodes.get(node).is_some_and(Node::is_up));
        let leaving = conf
            .learners
            .iter()
            .any(|node| members.roster.records().get(node).is_some_and(|record| record.stage == Stage::Leaving));
        let spares = conf.learners.iter().filter(|node| sound(node) && stays(node)).count();
        let voters = conf.voters.len();
        let more = if voters.is_multiple_of(2) { 1 } else { 2 };
        let can_promote = voters + more <= settings.target_voters && spares >= more;
        let silent = |node: &NodeId| !self.nodes.get(node).is_some_and(Node::is_up);
        let unwanted = |node: &&NodeId| **node != leader.config.node && (silent(node) || !stays(node));
        // A voter can be replaced if the other healthy voters form a majority without it.
        let is_replaceable =
            |node: &&NodeId| conf.voters.iter().filter(|voter| voter != node && sound(voter)).count() > voters / 2;
        let can_swap = spares > 0 && conf.voters.iter().filter(unwanted).any(|node| is_replaceable(&node));
        let successor = |node: &NodeId| *node != leader.config.node && sound(node) && stays(node);
        let leader_can_stay = stays(&leader.config.node) || !conf.voters.iter().any(successor);
        let full = members.all().len() >= settings.max_members;
        conf.voters_outgoing.is_empty()
            && (!waiting || full)
            && !leaving
            && !can_promote
            && !can_swap
            && leader_can_stay
    }
}
