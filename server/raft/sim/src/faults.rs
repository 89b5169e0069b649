//! Injects faults into the simulated cluster, and ends them again.

use lectern_raft::{Failpoint, Input, NodeId, Role, membership::MIN_VOTERS};

use crate::{
    checks::{Halt, Outcome, ensure},
    machine::Machine,
    network::NetworkQuality,
    node::Node,
    plan::{FaultKind, MemberChange},
    world::{Event, World},
};

/// A scheduled event that starts or ends a fault.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Fault {
    /// Injects a random fault and schedules the next one.
    Next,
    /// Pauses a random node until all faults are healed.
    Outage,
    Restart(NodeId),
    /// Restarts the node with an empty disk, under its old node number.
    RestartWiped(NodeId),
    /// Removes all network partitions.
    HealNetwork,
    /// Corrects the node's clock.
    HealClock(NodeId),
    /// Frees up space on the node's full disk.
    FreeDisk(NodeId),
}

impl<M: Machine> World<M> {
    /// Handles a scheduled event that starts or ends a fault.
    pub(crate) fn fault(&mut self, fault: Fault) -> Outcome {
        match fault {
            // Once all faults have been healed, inject no new ones. Any remaining partition is meant to be permanent.
            Fault::Next | Fault::HealNetwork if self.healed => Ok(()),
            Fault::Next => {
                let (kind, next) = self.plan.next(&mut self.rng);
                self.schedule(next, Event::Fault(Fault::Next));
                self.checks.counters.faults += 1;
                self.random_fault(kind)
            }
            Fault::Outage => {
                let node = self.pick_victim();
                self.log_event(|| format!("node {node} is paused until everything is healed"));
                self.node(node).paused_until = u64::MAX;
                Ok(())
            }
            Fault::Restart(node) => {
                if !self.nodes[&node].is_up() {
                    self.checks.counters.restarts += 1;
                    self.log_event(|| format!("node {node} starts again"));
                }
                self.start(node)
            }
            Fault::RestartWiped(node) if self.nodes[&node].is_up() || !self.may_damage(node) => self.start(node),
            Fault::RestartWiped(node) => {
                self.checks.counters.disks_lost += 1;
                self.log_event(|| format!("node {node} starts again with an empty disk"));
                // If the cluster had only one initial voter, bootstrapping that node as a voter again would create a
                // second cluster. It restarts as a joining node instead.
                let initial_voters: Vec<NodeId> = (1..=self.plan.nodes).filter(|_| self.plan.nodes > 1).collect();
                self.node(node).wipe(&initial_voters);
                self.start(node)
            }
            Fault::HealNetwork => {
                self.network.heal();
                self.log_event(|| "the network is whole again".to_owned());
                Ok(())
            }
            Fault::HealClock(node) => self.set_clock(node, 0),
            Fault::FreeDisk(node) => {
                self.nodes[&node].disk.set_full(false);
                Ok(())
            }
        }
    }

    /// Injects a fault of the given kind into a random node or the network.
    fn random_fault(&mut self, random_fault: FaultKind) -> Outcome {
        let node = self.pick_victim();
        match random_fault {
            FaultKind::Crash => self.crash(node, "crashes"),
            FaultKind::CrashSeveral | FaultKind::CrashAll => self.crash_several(random_fault == FaultKind::CrashAll),
            FaultKind::Failpoint => self.arm_failpoint(node),
            FaultKind::LoseDisk => self.lose_disk(node),
            FaultKind::Partition => self.partition_network(None, false),
            FaultKind::OneWayPartition => self.partition_network(None, true),
            FaultKind::Isolate => self.partition_network(Some(node), false),
            FaultKind::BreakConnection => {
                let others: Vec<NodeId> = self.ids().into_iter().filter(|other| *other != node).collect();
                let Some(other) = self.rng.pick(&others).copied() else { return Ok(()) };
                self.checks.counters.connections_broken += 1;
                self.log_event(|| format!("the connection between nodes {node} and {other} breaks"));
                self.break_connection(node, other);
            }
            FaultKind::FlakyNetwork => self.degrade_network(),
            FaultKind::Pause | FaultKind::LongPause => self.pause(node, random_fault == FaultKind::LongPause),
            FaultKind::SlowDisk => {
                self.checks.counters.slow_disks += 1;
                let length = 500 + self.rng.below(3_000);
                self.log_event(|| format!("the disk of node {node} is slow for {length} ms"));
                self.node(node).slow_until = self.now + length;
            }
            FaultKind::LowDiskSpace => {
                self.checks.counters.little_room += 1;
                let length = 500 + self.rng.below(3_000);
                self.log_event(|| format!("the disk of node {node} has little room for {length} ms"));
                self.announce_disk_space(node, false, 0);
                self.announce_disk_space(node, true, length);
            }
            FaultKind::FullDisk
            | FaultKind::WriteError
            | FaultKind::SyncError
            | FaultKind::ReadError
            | FaultKind::CorruptRecord => {
                self.break_disk(node, random_fault);
            }
            FaultKind::WrongClock => return self.inject_clock_fault(node),
            FaultKind::Transfer => {
                self.checks.counters.transfers += 1;
                let to = self.rng.chance(500).then_some(node);
                return self.ids().iter().try_for_each(|id| self.feed(*id, Input::Transfer { to }));
            }
        }
        Ok(())
    }

    /// Picks a random node for the next fault, with a bias towards the leader.
    pub(crate) fn pick_victim(&mut self) -> NodeId {
        let ids = self.ids();
        let leaders: Vec<NodeId> = ids.iter().copied().filter(|id| self.nodes[id].role.role == Role::Leader).collect();
        let choice = if leaders.is_empty() || !self.rng.chance(350) { ids } else { leaders };
        *self.rng.pick(&choice).expect("the cluster has at least one node")
    }

    /// Kills a node and schedules its restart after a random delay.
    fn crash(&mut self, node: NodeId, how: &str) {
        self.kill(node, how);
        let long = self.rng.chance(250);
        let downtime = 20 + self.rng.below(if long { 4_000 } else { 700 });
        self.schedule(downtime, Event::Fault(Fault::Restart(node)));
    }

    /// Kills a node and schedules its restart. If the cluster can tolerate losing the node's data, the node restarts
    /// with an empty disk.
    pub(crate) fn lose_disk(&mut self, node: NodeId) {
        let wiped = self.nodes[&node].is_up() && self.may_damage(node) && self.all_have_met();
        self.kill(node, "crashes");
        let downtime = 20 + self.rng.below(700);
        let restart = if wiped { Fault::RestartWiped(node) } else { Fault::Restart(node) };
        self.schedule(downtime, Event::Fault(restart));
    }

    fn crash_several(&mut self, all: bool) {
        let mut ids = self.ids();
        while !all && ids.len() > 2 && self.rng.chance(500) {
            let at = self.rng.below(ids.len() as u64);
            ids.remove(usize::try_from(at).expect("the index fits in usize"));
        }
        let counters = &mut self.checks.counters;
        *(if all { &mut counters.crashes_of_all } else { &mut counters.crashes_of_several }) += 1;
        for id in ids {
            self.crash(id, "crashes with others");
        }
    }

    /// Kills a node's process and notifies its peers. `how` describes the crash for the event log.
    pub(crate) fn kill(&mut self, node: NodeId, how: &str) {
        if !self.nodes[&node].is_up() {
            return;
        }
        self.checks.counters.crashes += 1;
        let rng = &mut self.rng;
        let lost = self.nodes.get_mut(&node).map_or(0, |node| node.crash(rng));
        self.checks.counters.writes_lost += lost;
        self.log_event(|| format!("node {node} {how} and loses {lost} writes"));
        self.abandon_requests(node);
        self.connections.retain(|(from, to)| *from != node && *to != node);
        for peer in self.ids().into_iter().filter(|peer| *peer != node) {
            self.network.reset_connection(node, peer);
            self.network.reset_connection(peer, node);
            let (delay, refused) = (1 + self.rng.below(20), self.rng.chance(800));
            self.schedule(delay, Event::Input { node: peer, input: Input::PeerLost { peer: node, refused } });
        }
    }

    /// Arms a random failpoint, so that the node later crashes between two steps of its driver.
    fn arm_failpoint(&mut self, node: NodeId) {
        let point = *self.rng.pick(Failpoint::ALL).expect("Failpoint::ALL is not empty");
        let times = match point {
            Failpoint::Stepped | Failpoint::Sent | Failpoint::Replied => 1 + self.rng.below(40),
            Failpoint::PersistWritten | Failpoint::PersistSynced | Failpoint::BeforeApply | Failpoint::StateWritten => {
                1 + self.rng.below(5)
            }
            _ => 1,
        };
        self.node(node).armed_failpoint = Some((point, times));
    }

    /// Called when a node's driver reaches a failpoint. Crashes the node if that failpoint is armed and its countdown
    /// reaches zero.
    pub(crate) fn failpoint(&mut self, id: NodeId, failpoint: Failpoint) -> Outcome {
        let node = self.node(id);
        match &mut node.armed_failpoint {
            Some((at, times)) if *at == failpoint => *times -= 1,
            _ => return Ok(()),
        }
        if node.armed_failpoint.is_some_and(|(_, times)| times > 0) {
            return Ok(());
        }
        self.checks.counters.record_failpoint_crash(failpoint.name());
        self.crash(id, &format!("dies {}", failpoint.name()));
        Err(Halt::Died)
    }

    /// Handles a node that stops itself. Checks that the node was either removed from the cluster or had a disk
    /// failure.
    pub(crate) fn on_stop(&mut self, id: NodeId, reason: &str) -> Outcome {
        if self.checks.members.has_removal_notice(id) && reason.contains("was removed from the cluster") {
            self.checks.counters.removals_told += 1;
            self.kill(id, &format!("stops ({reason})"));
            self.node(id).retired = true;
            if self.rng.chance(500) {
                // Simulate an operator who empties the node's directory and adds the node to the cluster again.
                self.schedule(300, Event::MemberChange(MemberChange::Join));
            }
            return Err(Halt::Died);
        }
        if self.nodes[&id].rolled_back && reason.contains("it has lost its tail") {
            self.kill(id, &format!("stops ({reason})"));
            self.node(id).beyond_repair = true;
            return Err(Halt::Died);
        }
        let node = &self.nodes[&id];
        ensure(node.failure_expected || node.is_damaged(), || format!("node {id} stops: {reason}"))?;
        self.checks.counters.stops += 1;
        self.crash(id, &format!("stops ({reason})"));
        Err(Halt::Died)
    }

    /// Tells all nodes whether `node` has enough disk space. The delay for each node is `after` milliseconds, plus some
    /// jitter.
    fn announce_disk_space(&mut self, node: NodeId, enough: bool, after: u64) {
        for id in self.ids() {
            let delay = after + self.rng.below(20);
            self.schedule(delay, Event::Input { node: id, input: Input::DiskSpace { node, enough } });
        }
    }

    fn break_disk(&mut self, node: NodeId, kind: FaultKind) {
        if kind == FaultKind::CorruptRecord && !self.may_damage(node) {
            return;
        }
        self.node(node).failure_expected = true;
        let (disk, counters) = (self.nodes[&node].disk.clone(), &mut self.checks.counters);
        let description = match kind {
            FaultKind::FullDisk => {
                counters.full_disks += 1;
                disk.set_full(true);
                let length = 200 + self.rng.below(2_500);
                self.schedule(length, Event::Fault(Fault::FreeDisk(node)));
                format!("is full for {length} ms")
            }
            FaultKind::WriteError => {
                counters.write_errors += 1;
                disk.fail_write();
                "will fail at the next write".to_owned()
            }
            FaultKind::SyncError => {
                counters.sync_errors += 1;
                disk.fail_sync();
                "will fail at the next sync".to_owned()
            }
            FaultKind::ReadError => {
                counters.read_errors += 1;
                disk.fail_read();
                "will fail at the next read".to_owned()
            }
            _ => {
                let Some(record) = disk.corrupt_random_record(&mut self.rng) else { return };
                counters.rotten_records += 1;
                format!("has rotted: {record}")
            }
        };
        self.log_event(|| format!("the disk of node {node} {description}"));
    }

    /// Returns true if this node's data can be destroyed while leaving a majority of undamaged nodes.
    pub(crate) fn may_damage(&self, node: NodeId) -> bool {
        if self.plan.churn.is_some() {
            return self.may_damage_member(node);
        }
        let others = self.nodes.iter().filter(|(id, other)| **id != node && other.is_damaged()).count();
        !self.nodes[&node].is_damaged() && others < (self.nodes.len() - 1) / 2
    }

    /// Returns true if this member's disk may be damaged in a run with membership changes.
    ///
    /// At most one member may be damaged. Otherwise, five voters with two damaged disks could shrink to three voters,
    /// two of them damaged.
    fn may_damage_member(&self, node: NodeId) -> bool {
        let members = self.checks.members.all();
        let damaged = |node: &NodeId| self.nodes.get(node).is_some_and(Node::is_damaged);
        self.checks.members.fewest_voters() >= MIN_VOTERS && members.contains(&node) && !members.iter().any(damaged)
    }

    /// Returns true once all initial voters have completed handshakes with each other. A cluster that loses a disk
    /// before then has to be bootstrapped again.
    pub(crate) fn all_have_met(&mut self) -> bool {
        let met = |node: &Node<M>| node.status().is_some_and(|status| status.unmet.is_empty());
        self.all_met = self.all_met || self.nodes.values().all(|node| node.joined || node.is_damaged() || met(node));
        self.all_met
    }

    fn degrade_network(&mut self) {
        self.checks.counters.storms += 1;
        let drop_permille = self.rng.below(150);
        let duplicate_permille = self.rng.below(100);
        let max_delay_ms = if self.rng.chance(200) { 200 } else { 30 };
        let delay_ms = 1 + self.rng.below(max_delay_ms);
        self.log_event(|| {
            format!("of 1000 messages {drop_permille} are lost, {duplicate_permille} come twice; up to {delay_ms} ms")
        });
        self.network.quality = NetworkQuality { drop_permille, duplicate_permille, delay_ms };
    }

    fn pause(&mut self, node: NodeId, long: bool) {
        let counters = &mut self.checks.counters;
        *(if long { &mut counters.long_pauses } else { &mut counters.pauses }) += 1;
        let length = if long { 1_500 + self.rng.below(5_000) } else { 50 + self.rng.below(800) };
        self.log_event(|| format!("node {node} is paused for {length} ms"));
        self.node(node).paused_until = self.now + length;
    }

    fn partition_network(&mut self, isolated: Option<NodeId>, one_way: bool) {
        let counters = &mut self.checks.counters;
        *(if one_way { &mut counters.one_way_partitions } else { &mut counters.partitions }) += 1;
        let ids = self.ids();
        let side: Vec<NodeId> = match isolated {
            Some(node) => vec![node],
            None => ids.iter().copied().filter(|_| self.rng.chance(400)).collect(),
        };
        self.network.partition(&side, &ids, one_way);
        let length = 50 + self.rng.below(2_500);
        self.log_event(|| {
            format!("{side:?} cut off {} for {length} ms", if one_way { "one way" } else { "both ways" })
        });
        self.schedule(length, Event::Fault(Fault::HealNetwork));
    }

    fn inject_clock_fault(&mut self, node: NodeId) -> Outcome {
        if !self.all_clocks_are_right() {
            return Ok(());
        }
        self.checks.counters.clock_faults += 1;
        // A new cluster takes its first timestamp from the majority of its clocks. Until then, it has no earlier time
        // that could reveal a shared error.
        let has_cluster_time = self.nodes.values().any(|node| node.state.machine.now_ms() > 0);
        if !self.has_too_few_clocks() && self.rng.chance(300) && has_cluster_time {
            return self.inject_shared_clock_fault(node);
        }
        let (length, error_ms) = (200 + self.rng.below(2_500), self.draw_clock_fault());
        self.log_event(|| format!("the clock of node {node} is {error_ms} ms off for {length} ms"));
        self.schedule(length, Event::Fault(Fault::HealClock(node)));
        self.set_clock(node, error_ms)
    }

    /// Gives every node except `correct_node` the same clock error, as a faulty shared host or time server would.
    fn inject_shared_clock_fault(&mut self, correct_node: NodeId) -> Outcome {
        self.checks.counters.clocks_wrong_alike += 1;
        let (length, error_ms) = (200 + self.rng.below(5_000), self.draw_shared_clock_fault());
        let wrong: Vec<NodeId> = self.ids().into_iter().filter(|id| *id != correct_node).collect();
        self.log_event(|| format!("the clocks of nodes {wrong:?} are {error_ms} ms off for {length} ms"));
        wrong.into_iter().try_for_each(|node| {
            self.schedule(length, Event::Fault(Fault::HealClock(node)));
            self.set_clock(node, error_ms)
        })
    }
}
