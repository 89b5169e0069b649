//! The second phase of a run: all faults are healed, and the cluster must then make progress.
//!
//! In some runs, one node stays partitioned, possibly in only one direction. These runs check that a permanently
//! unreachable node can't block the others.

use lectern_raft::NodeId;

use crate::{
    checks::{Outcome, ensure},
    machine::Machine,
    network::NetworkQuality,
    node::Node,
    world::{Work, World},
};

impl<M: Machine> World<M> {
    /// Ends all faults for the rest of the run. Data that was destroyed stays lost.
    pub(crate) fn heal(&mut self) -> Outcome {
        self.log_event(|| "everything is healed".to_owned());
        self.healed = true;
        self.checks.counters.disk_hand_overs =
            self.nodes.values().filter_map(Node::status).map(|status| status.disk_hand_overs).sum();
        self.drop_next_snapshot = self.rng.chance(500);
        self.network.heal();
        self.network.quality = NetworkQuality { drop_permille: 0, duplicate_permille: 0, delay_ms: 3 };
        self.maybe_isolate_node();
        self.expect_progress();
        for id in self.ids() {
            self.finish_upgrade(id);
        }
        for id in self.ids() {
            let now = self.now;
            let node = self.node(id);
            node.disk.repair();
            (node.paused_until, node.slow_until, node.armed_failpoint) = (now, now, None);
            node.offline_until = 0;
            self.schedule_work(0, id, Work::Wake);
            self.start(id)?;
            self.set_clock(id, 0)?;
        }
        Ok(())
    }

    /// Sometimes partitions one node permanently, blocking its incoming messages, its outgoing messages or both.
    fn maybe_isolate_node(&mut self) {
        let node = self.pick_victim();
        let possible = self.may_damage(node);
        if !self.rng.chance(self.plan.leave_out_permille) || !possible {
            return;
        }
        self.checks.counters.left_out += 1;
        self.isolated_node = Some(node);
        let ids = self.ids();
        let others: Vec<NodeId> = ids.iter().copied().filter(|id| *id != node).collect();
        let direction = self.rng.below(3);
        if direction != 0 {
            self.network.partition(&[node], &ids, true);
        }
        if direction != 1 {
            self.network.partition(&others, &ids, true);
        }
        let how = ["hears nobody", "is heard by nobody", "is cut off"][usize::try_from(direction).unwrap_or(0)];
        self.log_event(|| format!("all but node {node}, which {how} from now on"));
    }

    /// Returns true if the cluster has recovered. All healthy members must have applied a write made after the faults
    /// were healed, along with all earlier writes. Requests from before the healing must have been answered, and the
    /// membership must be stable.
    pub(crate) fn has_recovered(&self) -> bool {
        let Some(last) = self.clients.write_after_healing else { return false };
        let caught_up = !self.healthy_members().any(|node| node.state.applied.index < last);
        caught_up && self.clients.all_answered() && self.is_membership_stable()
    }

    /// Returns the last index of the shortest log among the healthy members.
    pub(crate) fn shortest_log(&self) -> u64 {
        let logs = self.healthy_members().map(|node| node.status().map_or(0, |status| status.last_index));
        logs.min().unwrap_or_default()
    }

    /// Returns the members that are required to catch up after the healing.
    fn healthy_members(&self) -> impl Iterator<Item = &Node<M>> {
        let members = self.checks.members.all();
        self.nodes.values().filter(move |node| members.contains(&node.config.node) && self.is_healthy(node.config.node))
    }

    /// Returns true if the node still has its data, isn't retired and isn't permanently partitioned.
    pub(crate) fn is_healthy(&self, id: NodeId) -> bool {
        let gone = |node: &Node<M>| node.wiped || node.beyond_repair || node.retired;
        self.isolated_node != Some(id) && self.nodes.get(&id).is_some_and(|node| !gone(node))
    }

    /// Runs the final checks. Every healthy member must hold all acknowledged writes, and must not hold any write that
    /// didn't take effect.
    pub(crate) fn audit(&self) -> Outcome {
        let falsely_removed = self.checks.members.find_false_removal_notice();
        ensure(falsely_removed.is_none(), || {
            format!("node {falsely_removed:?} was told that it was removed, and was not")
        })?;
        for node in self.healthy_members() {
            let (id, machine) = (node.config.node, &node.state.machine);
            let lost = self.clients.acknowledged().iter().find(|request| {
                // A recently acknowledged command may not have reached this node yet.
                let at = self.checks.effective.get(*request).copied();
                at.is_none_or(|at| at <= node.state.applied.index) && !machine.holds(**request)
            });
            ensure(lost.is_none(), || {
                format!(
                    "request {} was acknowledged, and node {id} does not hold it",
                    lost.copied().unwrap_or_default()
                )
            })?;
            let applied = |(_, index): &(&u64, &u64)| **index <= node.state.applied.index;
            let effective = self.checks.effective.iter().filter(applied).map(|(request, index)| (*request, *index));
            machine.audit(&effective.collect()).map_err(|problem| format!("node {id}: {problem}"))?;
        }
        Ok(())
    }

    pub(crate) fn why_no_progress(&self) -> String {
        let describe = |(id, node): (&NodeId, &Node<M>)| {
            let Some(status) = node.status() else { return format!("{id}: down") };
            let (first, last) = (status.first_index, status.last_index);
            format!(
                "{id}: {:?} in term {} of leader {}, log {first}..={last}, commit {}, applied {} ({} by the core){}, \
                 {:?}, unmet {:?}, clock {:?}, {:?}, notices {:?}",
                status.role,
                status.term,
                status.leader,
                status.commit,
                node.state.applied.index,
                status.applied,
                if status.installing { ", installing" } else { "" },
                node.state.applied.origin,
                status.unmet,
                status.clock,
                status.peers,
                status.notices,
            )
        };
        let nodes: Vec<String> = self.nodes.iter().map(describe).collect();
        format!(
            "healed, but no progress: last write {:?}, all answered: {}, at rest: {}, {:?}, {:?}\n{}",
            self.clients.write_after_healing,
            self.clients.all_answered(),
            self.is_membership_stable(),
            self.checks.members.current,
            self.checks.members.roster.records(),
            nodes.join("\n")
        )
    }
}
