//! Faults under which writes commit, but files don't get in. The health must say so, and a leader must hand over for
//! lost packets only if they are large.

use std::time::{Duration, Instant};

use lectern_client::cluster::{Cluster, Condition, Health};

use super::{ActiveFault, Nemesis, Undo, format_nodes, new_active_fault};
use crate::chaos::dice::Dice;
use crate::chaos::round::lock;
use crate::chaos::service::{Answer, Service};

/// How long the cluster may take to react. It allows for a busy machine, and for a leader that has just given way.
const REACTION_TIME: Duration = Duration::from_mins(1);
const CHECK_INTERVAL: Duration = Duration::from_millis(250);
/// Each follower probes the leader several times in this period.
const STEADY_LOSS_TIME: Duration = Duration::from_secs(30);
/// The end of a leader's log line about a handover for large packets.
const HANDOVER_NOTICE: &str = "MTU): it hands leadership over";

impl<S: Service> Nemesis<S> {
    /// Takes all disks below their reserve. Files must be refused, while all other writes go on.
    pub(super) async fn fill_disks_to_reserve(&self) -> Result<ActiveFault, String> {
        self.leader_of_healthy_cluster().await?;
        for node in 1..=self.nodes.count() {
            lock(&self.cluster).fill_disk_to_reserve(node)?;
        }

        let fault = "all disks are below their reserve";
        if let Err(why) = self.await_on_every_node(Condition::DisksFull).await {
            self.world.report_violation("health", format!("{fault}, but {why}"));
        }
        Ok(new_active_fault(self.require_progress(fault.into()).await, [], Undo::FreeDisks))
    }

    /// Makes room again. Files must then get in without a restart.
    pub(super) async fn free_disks(&self) -> Result<(), String> {
        for node in 1..=self.nodes.count() {
            lock(&self.cluster).free_disk(node)?;
        }
        self.await_on_every_node(Condition::Working).await.map_err(|why| format!("the disks have room, but {why}"))
    }

    /// Drops the large packets that are sent to the leader. Another node must take over.
    pub(super) async fn drop_large_packets_to_leader(&self) -> Result<ActiveFault, String> {
        let leader = self.leader_with_sound_links().await?;
        self.network.drop_large_to(leader);

        let fault = format!("large packets to node {leader} are lost");
        let begun = Instant::now();
        while self.nodes.leader().await.is_none_or(|now| now == leader) {
            if begun.elapsed() > REACTION_TIME {
                let why = format!("{fault}, but no other node took over within {REACTION_TIME:?}");
                self.world.report_violation("progress", why);
                return Ok(new_active_fault(fault, [leader], Undo::PassLarge));
            }
            tokio::time::sleep(CHECK_INTERVAL).await;
        }

        let description = self.require_progress(format!("{fault}; replaced after {:.1?}", begun.elapsed())).await;
        Ok(new_active_fault(description, [leader], Undo::PassLarge))
    }

    /// Drops packets of every size at random, on the leader's links or on all. No leader may blame the large ones.
    pub(super) async fn drop_packets_steadily(&mut self, dice: &mut Dice) -> Result<ActiveFault, String> {
        let leader = self.leader_with_sound_links().await?;
        let nodes = if dice.chance(50) { vec![leader] } else { (1..=self.nodes.count()).collect() };
        let percent = dice.between(5, 20);
        let earlier = lock(&self.cluster).count_in_logs(HANDOVER_NOTICE);

        self.network.set_loss(nodes.iter().map(|node| (*node, percent)).collect())?;
        tokio::time::sleep(STEADY_LOSS_TIME).await;

        let fault = format!("{percent}% of the packets of {} are lost for {STEADY_LOSS_TIME:?}", format_nodes(&nodes));
        if lock(&self.cluster).count_in_logs(HANDOVER_NOTICE) > earlier {
            let why = format!("{fault}, and a leader handed over as if only large ones were");
            self.world.report_violation("leadership", why);
        }
        Ok(new_active_fault(fault, nodes, Undo::ClearLoss))
    }

    /// Waits until the probes have forgotten earlier faults, and returns the leader.
    async fn leader_with_sound_links(&self) -> Result<u32, String> {
        let begun = Instant::now();
        while !self.health().await.is_whole() {
            if begun.elapsed() > REACTION_TIME {
                return Err("the cluster has not recovered from earlier faults".into());
            }
            tokio::time::sleep(CHECK_INTERVAL).await;
        }
        self.leader_of_healthy_cluster().await
    }

    async fn health(&self) -> Health {
        let mut views = Vec::new();
        for node in 1..=self.nodes.count() {
            views.extend(self.nodes.status(node).await);
        }
        Cluster::from_views(&views).health()
    }

    /// Waits until each node alone reports `expected`, as it would to an app's header, and an upload there agrees.
    async fn await_on_every_node(&self, expected: Condition) -> Result<(), String> {
        let begun = Instant::now();
        for node in 1..=self.nodes.count() {
            while let Err(why) = self.check_node(node, expected).await {
                if begun.elapsed() > REACTION_TIME {
                    return Err(why);
                }
                tokio::time::sleep(CHECK_INTERVAL).await;
            }
        }
        Ok(())
    }

    async fn check_node(&self, node: u32, expected: Condition) -> Result<(), String> {
        let status = self.nodes.status(node).await;
        let condition = Cluster::from_views(status.as_slice()).health_for_users().condition;
        if condition != expected {
            return Err(format!("node {node} reports `{}`", condition.name()));
        }

        match (expected, self.world.service.begin_upload(node).await) {
            (Condition::Working, Answer::Done(())) => Ok(()),
            (Condition::DisksFull, Answer::Refused(refusal)) if refusal.reason == "DISKS_FULL" => Ok(()),
            (_, answer) => Err(format!("node {node} answers an upload with {answer:?}")),
        }
    }
}
