//! Injects faults into the running cluster, and heals them again.
//!
//! To add a fault, add a variant to [`Kind`] and a match arm to `inject`. If the fault needs a new way of healing, also
//! add a variant to `Undo`. Node replacement is in the `replacement` module.

mod blocked_files;
mod gray_failures;
mod older_disks;
mod promise;
mod replacement;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use lectern_raft::Failpoint;

use crate::chaos::call::Nodes;
use crate::chaos::cluster::Cluster;
use crate::chaos::dice::Dice;
use crate::chaos::network::{Addresses, Cuts, Network};
use crate::chaos::plan::{Episode, Fault, Kind};
use crate::chaos::round::lock;
use crate::chaos::service::Service;
use crate::chaos::workload::World;

/// How long to wait for a node to exit or to start.
const NODE_TIMEOUT: Duration = Duration::from_secs(30);
/// How long to wait after freeing space on a full disk. If the disk error is going to make the node exit, the node
/// exits on its next write. That write happens within this time.
const FREE_DISK_WAIT: Duration = Duration::from_secs(2);
/// How long to keep writing to a full disk while waiting for the node to exit.
const FILL_TIMEOUT: Duration = Duration::from_secs(10);
const LEADER_TIMEOUT: Duration = Duration::from_secs(3);
/// The failpoints at which nodes are crashed. Every node reaches them regularly.
const FAILPOINTS: [Failpoint; 8] = [
    Failpoint::Stepped,
    Failpoint::Sent,
    Failpoint::PersistWritten,
    Failpoint::PersistSynced,
    Failpoint::BeforeApply,
    Failpoint::StateWritten,
    Failpoint::StateSynced,
    Failpoint::CompactWritten,
];
/// How often to poll while waiting for a node.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// The action that heals a fault.
#[derive(Debug)]
enum Undo {
    Start(Vec<u32>),
    Resume(u32),
    HealPartition,
    ClearLoss,
    ClearDelay,
    PassLarge,
    ResumeDisk(u32),
    FreeDisk(u32),
    FreeDisks,
    ResetClocks(Vec<u32>),
    Nothing,
}

/// A fault that has been injected and not yet healed.
#[derive(Debug)]
struct ActiveFault {
    description: String,
    /// The nodes that may be unavailable while the fault is active.
    affected: BTreeSet<u32>,
    undo: Undo,
}

/// Counts of the faults in a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FaultCounts {
    /// The number of injected faults, by kind.
    pub injected: BTreeMap<&'static str, u64>,
    /// The number of faults that could not be injected, by kind and reason.
    pub failed: BTreeMap<String, u64>,
}

/// Injects and heals faults. The name comes from Jepsen.
pub struct Nemesis<S> {
    world: Arc<World<S>>,
    cluster: Arc<Mutex<Cluster>>,
    network: Network,
    nodes: Nodes,
    addresses: Addresses,
    /// The counts of the faults injected so far.
    pub fault_counts: FaultCounts,
}

impl<S: Service> Nemesis<S> {
    /// Creates a nemesis that has injected no faults yet.
    pub fn new(
        world: Arc<World<S>>,
        cluster: Arc<Mutex<Cluster>>,
        network: Network,
        nodes: Nodes,
        addresses: Addresses,
    ) -> Self {
        Self { world, cluster, network, nodes, addresses, fault_counts: FaultCounts::default() }
    }

    /// Describes how network partitions are implemented in this run.
    pub fn partition_method(&self) -> &'static str {
        self.network.partition_method()
    }

    /// Runs one episode: waits until its quiet period is over, injects its faults, leaves them active for a while, and
    /// heals them.
    pub async fn run_episode(&mut self, episode: &Episode) {
        tokio::time::sleep(episode.quiet).await;
        let since = self.world.clock.now();
        let mut active = Vec::new();
        for fault in &episode.faults {
            match self.inject(fault).await {
                Ok(active_fault) => {
                    *self.fault_counts.injected.entry(fault.kind.name()).or_default() += 1;
                    self.log(&format!("{}: {}", fault.kind, active_fault.description));
                    active.push(active_fault);
                }
                Err(why) => self.record_failure(fault.kind, &why),
            }
        }
        if active.is_empty() {
            return;
        }
        tokio::time::sleep(episode.hold).await;
        let mut dice = Dice::new(episode.faults[0].seed, 1);
        if episode.faults.iter().all(|fault| promise::holds_under(fault.kind)) {
            self.sometimes_test_promise(&mut dice).await;
        }
        let affected: BTreeSet<u32> =
            active.iter().flat_map(|active_fault| active_fault.affected.iter().copied()).collect();
        while let Some(active_fault) = active.pop() {
            if let Err(why) = self.undo_fault(active_fault.undo).await {
                self.world.report_violation("the end of a fault", why);
            }
        }
        if affected.len() > minority(self.nodes.count()) {
            self.world.pulse.record_majority_outage(since, self.world.clock.now());
        }
        self.log("healed");
        self.sometimes_test_promise(&mut dice).await;
    }

    fn log(&self, message: &str) {
        eprintln!("{:>7.1} s  {message}", Duration::from_nanos(self.world.clock.now()).as_secs_f64());
    }

    fn record_failure(&mut self, kind: Kind, why: &str) {
        self.log(&format!("{kind} could not be injected: {why}"));
        *self.fault_counts.failed.entry(format!("{kind}: {why}")).or_default() += 1;
    }

    /// Injects a fault, choosing its target nodes and parameters from the fault's seed.
    async fn inject(&mut self, fault: &Fault) -> Result<ActiveFault, String> {
        let mut dice = Dice::new(fault.seed, 0);
        match fault.kind {
            Kind::KillLeader => self.kill(vec![self.leader().await?]),
            Kind::KillOne => self.kill(vec![self.random_node(&mut dice)?]),
            Kind::KillMajority => {
                let running = self.shuffled_nodes(&mut dice);
                self.kill(running.into_iter().take(minority(self.nodes.count()) + 1).collect())
            }
            Kind::KillAll => self.kill(self.shuffled_nodes(&mut dice)),
            Kind::Failpoint => {
                let node = if dice.chance(50) { self.leader().await? } else { self.random_node(&mut dice)? };
                let at = FAILPOINTS[dice.index(FAILPOINTS.len())];
                self.crash_at(node, at, dice.between(1, 20)).await
            }
            Kind::PauseLeader => self.pause(self.leader().await?),
            Kind::PauseOne => self.pause(self.random_node(&mut dice)?),
            Kind::IsolateLeader => {
                let leader = self.leader().await?;
                self.split(&BTreeSet::from([leader]))
            }
            Kind::Split => {
                let count = 1 + dice.index(2);
                let isolated =
                    self.shuffled_nodes(&mut dice).into_iter().take(count.min(minority(self.nodes.count()))).collect();
                self.split(&isolated)
            }
            Kind::OneWay => {
                let node = if dice.chance(60) { self.leader().await? } else { self.random_node(&mut dice)? };
                self.one_way(node, dice.chance(50))
            }
            Kind::Loss => self.drop_packets(&mut dice),
            Kind::Delay => Ok(self.delay(&mut dice)),
            Kind::DiskFull => {
                let node = if dice.chance(50) { self.leader().await? } else { self.random_node(&mut dice)? };
                self.fill_disk(node).await
            }
            Kind::LargePackets => self.drop_large_packets(dice.chance(50)).await,
            Kind::DisksBelowReserve => self.fill_disks_to_reserve().await,
            Kind::LargePacketsToLeader => self.drop_large_packets_to_leader().await,
            Kind::SteadyLoss => self.drop_packets_steadily(&mut dice).await,
            Kind::DiskHang => self.hang_disk().await,
            Kind::ClockJump => self.jump_clock(&mut dice).await,
            Kind::RollingRestart => self.restart_all(&mut dice).await,
            Kind::RollingReplacement => self.replace_all().await,
            Kind::OlderDisks => self.restore_older_disks(&mut dice).await,
        }
    }

    async fn leader(&self) -> Result<u32, String> {
        let begun = Instant::now();
        while begun.elapsed() < LEADER_TIMEOUT {
            if let Some(leader) = self.nodes.leader().await {
                return Ok(leader);
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        Err("nobody leads at the moment".into())
    }

    fn shuffled_nodes(&self, dice: &mut Dice) -> Vec<u32> {
        let mut running = lock(&self.cluster).running();
        dice.shuffle(&mut running);
        running
    }

    fn random_node(&self, dice: &mut Dice) -> Result<u32, String> {
        self.shuffled_nodes(dice).first().copied().ok_or_else(|| "no node runs".into())
    }

    fn kill(&self, nodes: Vec<u32>) -> Result<ActiveFault, String> {
        let mut cluster = lock(&self.cluster);
        nodes.iter().try_for_each(|node| cluster.kill(*node))?;
        Ok(new_active_fault(format!("{} killed", format_nodes(&nodes)), nodes.clone(), Undo::Start(nodes)))
    }

    /// Makes a node crash when it reaches the failpoint `at` for the `times`-th time, and waits for it to exit.
    async fn crash_at(&self, node: u32, at: Failpoint, times: u64) -> Result<ActiveFault, String> {
        lock(&self.cluster).set_failpoint(node, at, times)?;
        let status = self.poll_until(|cluster| cluster.poll_exit(node)).await;
        lock(&self.cluster).clear_failpoint(node)?;
        if status.is_none() {
            return Err(format!("a node did not come to the place `{}`", at.code()));
        }
        Ok(new_active_fault(format!("node {node} died {}", at.name()), [node], Undo::Start(vec![node])))
    }

    fn pause(&self, node: u32) -> Result<ActiveFault, String> {
        lock(&self.cluster).pause(node, true)?;
        Ok(new_active_fault(format!("node {node} stopped"), [node], Undo::Resume(node)))
    }

    fn split(&mut self, isolated: &BTreeSet<u32>) -> Result<ActiveFault, String> {
        let mut cuts = Cuts::new();
        for one in isolated {
            for other in (1..=self.nodes.count()).filter(|other| !isolated.contains(other)) {
                cuts.extend([(*one, other), (other, *one)]);
            }
        }
        self.network.cut(cuts)?;
        let nodes: Vec<u32> = isolated.iter().copied().collect();
        Ok(new_active_fault(format!("{} cut off from the others", format_nodes(&nodes)), nodes, Undo::HealPartition))
    }

    fn one_way(&mut self, node: u32, cut_outgoing: bool) -> Result<ActiveFault, String> {
        let others = (1..=self.nodes.count()).filter(|other| *other != node);
        self.network.cut(others.map(|other| if cut_outgoing { (node, other) } else { (other, node) }).collect())?;
        let description = if cut_outgoing { "is not heard" } else { "hears nobody" };
        Ok(new_active_fault(format!("node {node} {description}"), [node], Undo::HealPartition))
    }

    fn drop_packets(&mut self, dice: &mut Dice) -> Result<ActiveFault, String> {
        let percent = dice.between(3, 25);
        let nodes = if dice.chance(50) { (1..=self.nodes.count()).collect() } else { vec![self.random_node(dice)?] };
        self.network.set_loss(nodes.iter().map(|node| (*node, percent)).collect())?;
        let description = format!("{percent} of a hundred packets of {} are lost", format_nodes(&nodes));
        Ok(new_active_fault(description, nodes, Undo::ClearLoss))
    }

    fn delay(&mut self, dice: &mut Dice) -> ActiveFault {
        let min = dice.millis(5, 150);
        let max = min + dice.millis(0, 100);
        let node = dice.chance(50).then(|| 1 + dice.below_u32(self.nodes.count()));
        self.network.delay(node, min, max);
        let (who, affected) = match node {
            Some(node) => (format!("of and for node {node}"), vec![node]),
            None => ("of every node".into(), (1..=self.nodes.count()).collect()),
        };
        new_active_fault(format!("words {who} come {min:?} to {max:?} late"), affected, Undo::ClearDelay)
    }

    /// Fills a node's disk, then writes until the node notices that the disk is full. This takes a while, because the
    /// database preallocates space.
    async fn fill_disk(&self, node: u32) -> Result<ActiveFault, String> {
        lock(&self.cluster).fill_disk(node)?;
        let begun = Instant::now();
        let others: Vec<u32> = (1..=self.nodes.count()).filter(|other| *other != node).collect();
        for other_node in others.iter().cycle() {
            if !lock(&self.cluster).is_alive(node) || begun.elapsed() > FILL_TIMEOUT {
                break;
            }
            self.world.service.write_ballast(*other_node).await;
        }
        let noticed = if lock(&self.cluster).is_alive(node) { "has not noticed yet" } else { "ended" };
        let description = format!("node {node} has no room on its disk, and {noticed} after {:.1?}", begun.elapsed());
        Ok(new_active_fault(description, [node], Undo::FreeDisk(node)))
    }

    async fn jump_clock(&mut self, dice: &mut Dice) -> Result<ActiveFault, String> {
        let size = i64::try_from(dice.between(1_500, 3_600_000)).unwrap_or(0);
        let offset = if dice.chance(50) { size } else { -size };
        let nodes = match dice.below(3) {
            0 => vec![self.leader().await?],
            1 => vec![self.random_node(dice)?],
            // Shift all clocks. In this case the offset is limited to a minute below, because cluster time won't go
            // back when the clocks are reset.
            _ => (1..=self.nodes.count()).collect(),
        };
        let offset = if nodes.len() == 1 { offset } else { offset % 60_000 };
        let cluster = lock(&self.cluster);
        nodes.iter().try_for_each(|node| cluster.set_clock(*node, offset))?;
        let description = format!("the clock of {} is set by {offset} ms", format_nodes(&nodes));
        Ok(new_active_fault(description, nodes.clone(), Undo::ResetClocks(nodes)))
    }

    /// Restarts the nodes one at a time, stopping each with SIGTERM.
    async fn restart_all(&mut self, dice: &mut Dice) -> Result<ActiveFault, String> {
        for node in self.shuffled_nodes(dice) {
            lock(&self.cluster).terminate(node)?;
            let status = self.poll_until(|cluster| cluster.poll_exit(node)).await;
            let may_exit = lock(&self.cluster).is_exit_allowed(node);
            let how = status.map_or_else(|| "did not end".into(), |status| format!("ended with {status}"));
            if !may_exit && !status.is_some_and(|status| status.success()) {
                self.world.report_violation(&format!("node {node}"), format!("on SIGTERM it {how}"));
            }
            lock(&self.cluster).start(node)?;
            if !may_exit && let Err(why) = self.await_status(node).await {
                self.world.report_violation(&format!("node {node}"), why);
            }
        }
        Ok(new_active_fault("every node ended and started in turn".into(), [], Undo::Nothing))
    }

    async fn poll_until<T>(&self, condition: impl Fn(&mut Cluster) -> Option<T>) -> Option<T> {
        let begun = Instant::now();
        while begun.elapsed() < NODE_TIMEOUT {
            if let Some(found) = condition(&mut lock(&self.cluster)) {
                return Some(found);
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        None
    }

    /// Waits until each of `nodes` has applied an entry beyond the present end of all their logs. A restarted node
    /// first replays its log, so the time limit starts again whenever the slowest node advances.
    async fn await_new_entry(&self, nodes: &[u32]) -> Result<(), String> {
        let mut advanced_at = Instant::now();
        let mut slowest = None;
        let mut last = None;
        while advanced_at.elapsed() < NODE_TIMEOUT {
            let mut statuses = Vec::new();
            for node in nodes {
                statuses.extend(self.nodes.status(*node).await.and_then(|status| status.self_));
            }
            if statuses.len() == nodes.len() {
                last = last.or_else(|| statuses.iter().map(|status| status.last_index).max());
                let applied = statuses.iter().map(|status| status.applied_index).min();
                if applied > last {
                    return Ok(());
                }
                if applied > slowest {
                    slowest = applied;
                    advanced_at = Instant::now();
                }
            }
            tokio::time::sleep(POLL_INTERVAL * 5).await;
        }
        Err(format!("{} applied nothing new within {NODE_TIMEOUT:?}", format_nodes(nodes)))
    }

    /// Waits until a node responds to a status request.
    async fn await_status(&self, node: u32) -> Result<(), String> {
        let begun = Instant::now();
        while begun.elapsed() < NODE_TIMEOUT {
            if self.nodes.status(node).await.is_some() {
                return Ok(());
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        Err(format!("it did not answer within {NODE_TIMEOUT:?} of its start"))
    }

    async fn undo_fault(&mut self, undo: Undo) -> Result<(), String> {
        match undo {
            Undo::Start(nodes) => nodes.into_iter().try_for_each(|node| lock(&self.cluster).start(node)),
            Undo::Resume(node) => lock(&self.cluster).pause(node, false),
            Undo::HealPartition => self.network.cut(Cuts::new()),
            Undo::ClearLoss => self.network.set_loss(Vec::new()),
            Undo::ClearDelay => {
                self.network.clear_delay();
                Ok(())
            }
            Undo::PassLarge => {
                self.network.pass_large();
                Ok(())
            }
            Undo::ResumeDisk(node) => lock(&self.cluster).hang_disk(node, false),
            Undo::FreeDisk(node) => self.free_disk(node).await,
            Undo::FreeDisks => self.free_disks().await,
            Undo::ResetClocks(nodes) => nodes.into_iter().try_for_each(|node| lock(&self.cluster).set_clock(node, 0)),
            Undo::Nothing => Ok(()),
        }
    }

    /// Frees space on a node's disk and restarts the node. The node is restarted even if it is still running, because
    /// an earlier write error could still make it fail.
    async fn free_disk(&mut self, node: u32) -> Result<(), String> {
        lock(&self.cluster).free_disk(node)?;
        tokio::time::sleep(FREE_DISK_WAIT).await;
        if lock(&self.cluster).is_alive(node) {
            self.log(&format!("node {node} went on with a full disk"));
            lock(&self.cluster).terminate(node)?;
            if self.poll_until(|cluster| cluster.poll_exit(node)).await.is_none() {
                return Err(format!("node {node} did not end on SIGTERM after its disk had been full"));
            }
        } else {
            self.log(&format!("node {node} had ended for want of room"));
        }
        let mut cluster = lock(&self.cluster);
        cluster.start(node)?;
        cluster.disallow_exit(node);
        Ok(())
    }

    /// Heals the network, clocks and disks, and resumes or restarts all nodes, regardless of which faults were
    /// injected.
    pub fn heal(&mut self) -> Result<(), String> {
        self.network.clear_delay();
        self.network.pass_large();
        self.network.set_loss(Vec::new())?;
        self.network.cut(Cuts::new())?;
        for node in 1..=self.nodes.count() {
            let mut cluster = lock(&self.cluster);
            cluster.set_clock(node, 0)?;
            cluster.hang_disk(node, false)?;
            cluster.undo_roll_back(node)?;
            cluster.pause(node, false)?;
            cluster.free_disk(node)?;
            cluster.start(node)?;
            cluster.disallow_exit(node);
        }
        Ok(())
    }
}

/// Returns how many nodes can fail without the cluster losing its majority.
fn minority(nodes: u32) -> usize {
    (nodes as usize - 1) / 2
}

fn new_active_fault(description: String, affected: impl IntoIterator<Item = u32>, undo: Undo) -> ActiveFault {
    ActiveFault { description, affected: affected.into_iter().collect(), undo }
}

fn format_nodes(nodes: &[u32]) -> String {
    let mut nodes = nodes.to_vec();
    nodes.sort_unstable();
    let list = nodes.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
    if nodes.len() == 1 { format!("node {list}") } else { format!("nodes {list}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn computes_minority_and_formats_node_lists() {
        assert_eq!((minority(3), minority(5)), (1, 2));
        assert_eq!(format_nodes(&[2]), "node 2");
        assert_eq!(format_nodes(&[3, 1]), "nodes 1, 3");
    }
}
